// Keeps the blocks' embeds out of a framework's way while it hydrates a server-rendered page, which it may do at any time.
//
// Vue, React and Svelte pair the page's nodes with their own by position, so an extra one would make them delete or overwrite
// the author's text. Preact only removes it. No node of the page is changed to prevent this: React is made to skip an embed,
// and for the other two the embeds leave the page until the framework's task is over.
//
// A shadow root on a block's wrapper would also hide its embed, but from the page's styles and scripts too, so that
// `fault-scope { --faultscope-accent: … }` and `querySelector('fault-scope')` would not find it. Nor can a `<pre>` have one.

/**
 * @typedef {(root: Node) => void} Withdraw Removes the embeds within a node. They return in a later task.
 * @typedef {{ flags: number, return: Fiber | null, memoizedProps?: { dangerouslySetInnerHTML?: object } }} Fiber
 */

// React's flag on a tree that it has not finished hydrating.
const HYDRATING = 4096;

/** @param {Node | null} node @returns {Node[]} */
const withAncestors = (node) => (node ? [node, ...withAncestors(node.parentNode)] : []);

/** @param {Node} node @returns {Fiber | undefined} */
const fiberOf = (node) => Object.entries(node).find(([key]) => /^__react(Fiber|Container)\$/.test(key))?.[1];

/** @param {Fiber | null} fiber @returns {boolean} */
const isHydrating = (fiber) => Boolean(fiber && (fiber.flags & HYDRATING || isHydrating(fiber.return)));

/** @param {Node} block */
const awaitsReact = (block) => {
  const owner = withAncestors(block).find(fiberOf);
  if (!owner) return false;
  // React does not look into markup that it was given as a string.
  return owner === block
    ? isHydrating(fiberOf(block))
    : !fiberOf(owner).memoizedProps?.dangerouslySetInnerHTML;
};

/**
 * Makes React skip a block's embed, as it does any node that is no element, text or comment, until it has hydrated the block.
 * @param {CustomElementConstructor} elementClass
 */
export const hideFromReact = (elementClass) =>
  Object.defineProperty(elementClass.prototype, 'nodeType', {
    get() {
      const isHidden = this.hasAttribute('data-from-block') && awaitsReact(this.previousSibling);
      return isHidden ? Node.PROCESSING_INSTRUCTION_NODE : Node.ELEMENT_NODE;
    },
  });

/**
 * Withdraws the embeds of each component that Vue is about to hydrate. Call this once.
 * @param {Withdraw} withdraw
 */
export const yieldToVue = (withdraw) => {
  // Through this list, the copies of Vue in a page tell each other which component is being set up.
  if (!window.__VUE_INSTANCE_SETTERS__)
    Object.defineProperty(window, '__VUE_INSTANCE_SETTERS__', {
      value: [],
      writable: true,
      configurable: true,
    });
  window.__VUE_INSTANCE_SETTERS__.push((component) => {
    // Only hydration gives a component a node before it is mounted. That of a fragment is a comment before its nodes.
    const node = component?.isMounted === false && component.vnode.el;
    if (node?.isConnected) withdraw(node instanceof Element ? node : node.parentNode);
  });
  // Vue's build for a script tag lacks that list, but sets a flag when it creates its first application.
  const awaitGlobalBuild = () => {
    if (!window.Vue || '__VUE__' in window) return;
    /** @param {boolean} value */
    const set = (value) => {
      Object.defineProperty(window, '__VUE__', { value, writable: true });
      withdraw(document);
    };
    Object.defineProperty(window, '__VUE__', { set, configurable: true });
  };
  document.addEventListener('load', awaitGlobalBuild, { capture: true });
  awaitGlobalBuild();
};

/**
 * Calls `listener` when a copy of Svelte has loaded, which adds its version to a global set.
 * @param {() => void} listener
 */
const onSvelte = (listener) => {
  window.__svelte ??= {};
  window.__svelte.v ??= new Set();
  const versions = window.__svelte.v;
  if (versions.size > 0) return listener();
  const add = versions.add.bind(versions);
  versions.add = (version) => {
    listener();
    return add(version);
  };
};

/**
 * Returns a function that takes a block, and has its embed withdrawn when Svelte starts to hydrate the block.
 * @param {Withdraw} withdraw
 * @returns {(block: Element) => void}
 */
export const yieldToSvelte = (withdraw) => {
  // The signal in each element that Svelte may hydrate.
  /** @type {WeakMap<Node, Comment>} */
  const signals = new WeakMap();

  // Svelte first reads comments until it finds the server's mark, so it reads one that stands before the mark.
  /** @param {Comment} mark @param {Comment} signal */
  const addSignal = (mark, signal) => {
    const get = () => {
      const parent = signal.parentElement;
      if (!parent) return '';
      withdraw(parent);
      for (const inner of parent.querySelectorAll('*')) signals.get(inner)?.remove();
      // Svelte has yet to go on from this comment.
      queueMicrotask(() => signal.remove());
      return '';
    };
    mark.before(Object.defineProperties(signal, { data: { get }, nodeValue: { get } }));
  };

  return (block) => {
    for (const parent of withAncestors(block.parentNode)) {
      const mark = [...parent.childNodes].find((node) => node instanceof Comment && node.textContent === '[');
      if (!mark || signals.has(parent)) continue;
      signals.set(parent, new Comment());
      // Vue writes the same mark, and would take the signal for a node of its own.
      onSvelte(() => addSignal(/** @type {Comment} */ (mark), signals.get(parent)));
    }
  };
};
