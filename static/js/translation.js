// Keeps the app's nodes consistent under a browser's page translation.
//
// Yew holds on to the nodes that it has created, and assumes that nothing else touches them. A translator replaces text
// nodes with `font` elements, merges or rewrites them, and reorders the elements within a sentence. Yew would then
// change text that is no longer shown, and panic when it inserts a node before one that is gone.
//
// The build therefore routes the app's changes through the three members below (see `xtask/src/dom_calls.rs`). They
// record each element's children as the app knows them, and undo the translation of a sentence just before the app
// changes it. The translator then sees new text, and translates it again. Other sentences stay translated.

/** @typedef {ChildNode & { data?: string, localName?: string, translate?: boolean }} AppNode An element or a text. */

{
  // The elements that a translator treats as part of the surrounding sentence.
  const INLINE_TAGS = new Set(
    'a abbr b button code dfn em i kbd label mark small span strong sub sup u'.split(' '),
  );
  /** @type {[WeakMap<Node, AppNode>, WeakMap<Node, AppNode[]>, WeakMap<Node, string>]} */
  const [parents, children, texts] = [new WeakMap(), new WeakMap(), new WeakMap()];
  // The elements that are known to be intact. A translator cannot run until the app's current microtask ends.
  const checked = new Set();

  /** @param {AppNode} node */
  const hasOwnText = (node) => !texts.has(node) || node.data === texts.get(node);

  // Gives an element the children and texts that the app expects.
  /** @param {AppNode} element */
  const restore = (element) => {
    const expected = children.get(element);
    if (!expected?.length || checked.has(element)) return;
    if (checked.size === 0) queueMicrotask(() => checked.clear());
    checked.add(element);
    /** @param {Node} node */
    const isOwn = (node) => parents.get(node) === element;
    // Other scripts may add nodes too, but not with translatable text.
    const actual = [...element.childNodes].filter(
      (/** @type {AppNode} */ node) => isOwn(node) || (node.translate !== false && node.textContent),
    );
    if (
      actual.length === expected.length &&
      expected.every((node, index) => node === actual[index] && hasOwnText(node))
    )
      return;
    for (const node of actual) if (!isOwn(node)) node.remove();
    let next = null;
    for (const node of [...expected].reverse()) {
      // Moving an element would take the focus from it.
      if (/** @type {Node} */ (node.parentNode) !== element || node.nextSibling !== next)
        element.insertBefore(node, next);
      if (!hasOwnText(node)) node.data = texts.get(node);
      if (INLINE_TAGS.has(node.localName)) restore(node);
      next = node;
    }
  };

  // Restores an element and the sentence around it, because a translation moves words across inline elements.
  /** @param {AppNode | undefined} element */
  const restoreSentence = (element) => {
    restore(element);
    if (INLINE_TAGS.has(element?.localName)) restoreSentence(parents.get(element));
  };

  // Prepares for moving or removing a node, and takes it out of its parent's record.
  /** @param {AppNode} node */
  const release = (node) => {
    const parent = parents.get(node);
    if (!parent) return;
    restoreSentence(parent);
    const siblings = children.get(parent);
    siblings.splice(siblings.indexOf(node), 1);
    parents.delete(node);
  };

  /** @type {ThisType<AppNode> & Record<string, unknown>} */
  const members = {
    /** @param {AppNode} node @param {AppNode | null} next */
    appInsertBefore(node, next) {
      restoreSentence(this);
      release(node);
      this.insertBefore(node, next);
      const siblings = children.get(this) ?? children.set(this, []).get(this);
      siblings.splice(parents.has(next) ? siblings.indexOf(next) : siblings.length, 0, node);
      parents.set(node, this);
      if (node.nodeType === Node.TEXT_NODE) texts.set(node, node.data);
      return node;
    },
    /** @param {AppNode} node */
    appRemoveChild(node) {
      release(node);
      return this.removeChild(node);
    },
    /** @param {string} text */
    set appNodeValue(text) {
      restoreSentence(parents.get(this));
      this.nodeValue = text;
      texts.set(this, this.data);
    },
  };
  Object.defineProperties(Node.prototype, Object.getOwnPropertyDescriptors(members));
}
