// Wraps CodeMirror, which the build prepends, for `../code_panel.rs`.

globalThis.faultscopeEditor = (parent, onInput) => {
  const run = () => onInput(undefined);
  parent.translate = false;
  const editor = CodeMirror(parent, {
    mode: 'javascript',
    theme: 'faultscope',
    lineNumbers: true,
    lineWrapping: true,
    matchBrackets: true,
    tabSize: 2,
    extraKeys: {
      'Ctrl-Enter': run,
      'Cmd-Enter': run,
      'Ctrl-/': 'toggleComment',
      'Cmd-/': 'toggleComment',
      Tab: () => editor.execCommand(editor.somethingSelected() ? 'indentMore' : 'insertSoftTab'),
      'Shift-Tab': 'indentLess',
      // Tab indents, so the keyboard needs another way out.
      Esc: () => parent.nextElementSibling.querySelector('button').focus(),
    },
  });
  // A scrollable region must be reachable by keyboard.
  editor.getScrollerElement().tabIndex = 0;
  let isUpdating = false;
  let mark = '';
  /** @type {object | false} */
  let markedLine;
  editor.on('changes', () => isUpdating || onInput(editor.getValue()));
  // Typing must not trigger the page's shortcuts.
  parent.addEventListener('keydown', (event) => event.stopPropagation());
  new ResizeObserver(() => editor.refresh()).observe(parent);

  return {
    /** @type {(text: string, label: string, isReadOnly: boolean, line: number, isError: boolean) => void} */
    update(text, label, isReadOnly, line, isError) {
      if (editor.getOption('screenReaderLabel') !== label) editor.setOption('screenReaderLabel', label);
      if (editor.getOption('readOnly') !== isReadOnly) editor.setOption('readOnly', isReadOnly);
      if (text.replace(/\r\n?/g, '\n') !== editor.getValue()) {
        isUpdating = true;
        editor.setValue(text);
        // Undoing would put another program into this draft.
        editor.clearHistory();
        isUpdating = false;
        mark = '';
      }
      if (mark === `${line} ${isError}`) return;
      mark = `${line} ${isError}`;
      if (markedLine) editor.removeLineClass(markedLine, 'background');
      markedLine =
        line > 0 && editor.addLineClass(line - 1, 'background', isError ? 'error-line' : 'handler-line');
      if (markedLine && isError) editor.scrollIntoView({ line: editor.getLineNumber(markedLine), ch: 0 }, 40);
    },
  };
};
