// Reads a block of code as its reader sees it. Themes add line numbers, buttons and labels, and make lines into elements.
// These are told from the code by what they are and how they are displayed, never by a class name.
//
// `innerText` cannot do this: it keeps gutters and buttons, and ignores all styles while a tab or slide is hidden.

const NOT_TEXT =
  'button, select, textarea, svg, script, style, [role=button], [onclick], [aria-hidden=true], [href="#"], [href^="javascript:"]';

/**
 * Returns a node's text without that of controls, whatever its styles.
 * @param {Node} node
 * @returns {string}
 */
export const textOf = (node) => {
  if (node instanceof Text) return node.data;
  return node instanceof Element && !node.matches(NOT_TEXT) ? [...node.childNodes].map(textOf).join('') : '';
};

/**
 * Returns whether an element holds only line numbers, such as `7`, `7.` or a column of them.
 * @param {Element} element
 */
export const isNumbers = (element) => /^[\s.:|│]*\d[\d\s.:|│]*$/.test(textOf(element));

/** @param {Element} element */
const isLanguageLabel = ({ textContent }) => /^\s*faultscope\s*$/i.test(textContent);

/**
 * Returns whether an element takes a line of its own, as opposed to a place beside its siblings.
 * @param {Node | null} node
 */
const isLine = (node) => {
  if (!(node instanceof Element)) return false;
  const [style, outer] = [node, node.parentElement].map((element) => getComputedStyle(element));
  const isInRow = outer.display.endsWith('flex') && outer.flexDirection.startsWith('row');
  return !isInRow && !/^(inline|contents|table-cell|none)/.test(style.display);
};

/**
 * Returns whether an element among the code is a control, is hidden, cannot be selected, or stands apart from the lines.
 * @param {Element} element
 */
const isAddition = (element) => {
  const parent = element.parentElement;
  const [style, outer] = [getComputedStyle(element), getComputedStyle(parent)];
  // The whole block may have such a value, as on a hidden slide.
  /** @param {string} property @param {string} value */
  const sets = (property, value) =>
    style.getPropertyValue(property) === value && outer.getPropertyValue(property) !== value;
  // Elsewhere, such elements may be the lines themselves.
  const isInPlainText = [...parent.childNodes].some((node) => node instanceof Text && node.data.trim());
  const isClickable = parent.matches('pre') && !element.matches('[href]') && sets('cursor', 'pointer');
  return (
    element.matches(NOT_TEXT) ||
    style.display === 'none' ||
    style.opacity === '0' ||
    style.float === 'right' ||
    /absolute|fixed/.test(style.position) ||
    sets('visibility', 'hidden') ||
    sets('font-size', '0px') ||
    sets('user-select', 'none') ||
    sets('-webkit-user-select', 'none') ||
    (isInPlainText && (element.matches('div, p, header, footer') || isClickable))
  );
};

/**
 * Returns whether white space only indents the markup between lines or cells.
 * @param {Text} node
 */
const isLayoutSpace = ({ data, parentElement, previousSibling, nextSibling }) => {
  if (/[^ \t\n]/.test(data)) return false;
  const { display, whiteSpace } = getComputedStyle(parentElement);
  const isCollapsed = /^(normal|nowrap)$/.test(whiteSpace) || /\n[ \t]+$/.test(data);
  return /table(-row.*)?$/.test(display) || (isCollapsed && [previousSibling, nextSibling].some(isLine));
};

/**
 * Returns the elements that hold a block's code. Whatever is outside them, such as a title, is not part of it.
 * @param {Element} block
 */
const codeElements = (block) =>
  ['pre code', 'pre', 'code']
    .map((selector) =>
      [...block.querySelectorAll(selector)].filter((code) => !isNumbers(code) && !isLanguageLabel(code)),
    )
    .find((found) => found.length > 0) ?? [block];

/**
 * Returns the text of a block, which must be in the document.
 * @param {Element} block
 */
export const readBlock = (block) => {
  const codes = codeElements(block);
  let [text, root] = ['', codes[0]];
  while (!codes.every((code) => root.contains(code))) root = root.parentElement;
  // Whether the end of an element has just ended a line, so that a line break after it adds none.
  let hasEndedLine = false;
  // The length of the text after the last line break that stands for markup. The block's last line needs none.
  let markupEnd = 0;
  // The first line number's kind of element.
  /** @type {string | undefined} */
  let gutterKind;
  const isAtLineStart = () => !text || text.endsWith('\n');

  /** @param {string} part */
  const write = (part) => {
    text += hasEndedLine ? part.replace(/^\n/, '') : part;
    hasEndedLine &&= !part;
  };

  // No block starts with a number, but a later line may, so a number there must look like the first.
  /** @param {Element} element */
  const isGutter = (element) => {
    const isColumn = /\d\s+\d/.test(element.textContent);
    if (!isNumbers(element) || (!isColumn && [...element.children].some(isNumbers))) return false;
    const kind = `${element.localName}.${element.classList[0]}`;
    if (!text.trim()) gutterKind ??= kind;
    return kind === gutterKind || !text.trim();
  };

  /** @param {Element} element */
  const readElement = (element) => {
    if (isAddition(element) || (isAtLineStart() && (isGutter(element) || isLanguageLabel(element)))) return;
    if (element.matches('br')) {
      write('\n');
      markupEnd = text.length;
      return;
    }
    const [{ display }, hasOwnLine] = [getComputedStyle(element), isLine(element)];
    if (hasOwnLine) {
      if (!isAtLineStart()) text += '\n';
      hasEndedLine = false;
    }
    const start = text.length;
    readChildren(element);
    const isEmpty = text.length === start;
    if (hasOwnLine && (!isAtLineStart() || (isEmpty && /^(list-item|table-row)$/.test(display)))) {
      text += '\n';
      [hasEndedLine, markupEnd] = [true, text.length];
    } else if (display === 'inline-block' && !isEmpty && isAtLineStart()) {
      hasEndedLine = true;
    }
  };

  /** @param {Element} parent */
  const readChildren = (parent) => {
    const isCode = codes.some((code) => code.contains(parent));
    for (const node of parent.childNodes) {
      if (node instanceof Element) readElement(node);
      else if (node instanceof Text && !isLayoutSpace(node))
        write(isCode ? node.data : node.data.replace(/[^\n]/g, ''));
    }
  };

  readChildren(root);
  // Highlighters keep indentation and empty lines with no-break and zero-width spaces.
  return text
    .slice(0, markupEnd === text.length ? -1 : undefined)
    .replace(/^[ \u00a0\u200b]+/gm, (indent) => indent.replaceAll('\u200b', '').replaceAll('\u00a0', ' '));
};
