// Gives each fenced `faultscope` block of the page an embed, as its next sibling. A framework may own the block, so it is hidden
// rather than removed, and by a style sheet, since hydration would report an attribute.

import { isNumbers, readBlock, textOf } from './block-text.js';
import { yieldToSvelte, yieldToVue } from './hydration.js';

const BLOCKS =
  '.language-faultscope, .lang-faultscope, .highlight-faultscope, .src-faultscope, pre.faultscope, code.faultscope, ' +
  '[data-language=faultscope], [data-lang=faultscope], pre[lang=faultscope]';
// The boxes that Marp, Pandoc, Quarto, Starlight, rustdoc and Rspress draw around code.
const WRAPPERS =
  'pre, marp-pre, div.sourceCode, .code-copy-outer-scaffold, .code-with-filename, ' +
  '.expressive-code > figure, .example-wrap, .rp-codeblock';
const ANCHORS = '[id], a[name]';
const REPLACED = `:is(${BLOCKS}, ${WRAPPERS}, table):has(+ fault-scope[data-from-block])`;
const LINK_TARGET = `${REPLACED}:is(${ANCHORS}, :has(${ANCHORS}))`;
// A link's target keeps an empty box above its embed, to which browsers and routers can scroll.
// In a layer, these override even the page's important rules.
const HIDING_RULES = `@layer {
  ${REPLACED}:not(${ANCHORS}, :has(${ANCHORS})) { display: none !important }
  ${LINK_TARGET} { position: absolute !important; inset: auto !important; contain: strict !important;
    width: 0 !important; height: 0 !important; min-width: 0 !important; min-height: 0 !important;
    margin: 0 !important; padding: 0 !important; overflow: hidden !important; display: block !important }
  ${LINK_TARGET}, ${LINK_TARGET} * { visibility: hidden !important; transition: none !important } }`;

/**
 * Returns the table that only puts line numbers beside a block, if there is one.
 * @param {HTMLElement} block
 */
const numberingTable = (block) => {
  const table = block.parentElement.closest('td')?.closest('table');
  const cells = table?.rows.length === 1 ? [...table.rows[0].cells] : [];
  const holdsOnlyBlock = cells.length === 2 && textOf(cells[1]).trim() === textOf(block).trim();
  return holdsOnlyBlock && isNumbers(cells[0]) ? table : undefined;
};

/** @param {HTMLElement} block @returns {HTMLElement} */
const withWrappers = (block) => {
  const wrapper = block.parentElement.closest(WRAPPERS) ?? numberingTable(block);
  return wrapper ? withWrappers(wrapper) : block;
};

const findBlocks = () =>
  new Set(
    [...document.querySelectorAll(BLOCKS)]
      .filter((block) => !block.parentElement.closest(`${BLOCKS}, fault-scope`))
      .map(withWrappers),
  );

/**
 * Returns whether the page's address names a block, or a part of it.
 * @param {HTMLElement} block
 */
const isLinkTarget = (block) =>
  [block, ...block.querySelectorAll(ANCHORS)].some((element) => {
    const name = element.id || element.getAttribute('name');
    return name && new URL(`about:blank#${name}`).hash === location.hash;
  });

/**
 * Returns whether a block is an item of a flex box or grid. Its empty box is then at the start of that, and not at its embed.
 * @param {HTMLElement} block
 */
const isItem = (block) => /flex|grid/.test(getComputedStyle(block.parentElement).display);

/**
 * Returns whether the reader is at a block, or on the way to it after following a link from another page.
 * @param {HTMLElement} block
 */
const isDestination = (block) => {
  const { top, bottom } = block.getBoundingClientRect();
  const [navigation] = /** @type {PerformanceNavigationTiming[]} */ (
    performance.getEntriesByType('navigation')
  );
  return bottom > 0 && (top < innerHeight || navigation?.type === 'navigate');
};

/**
 * Replaces the page's blocks, now and whenever they change.
 * @param {() => boolean} isEnabled Whether embeds can load in this page.
 */
export const watchBlocks = (isEnabled) => {
  const hidingSheet = new CSSStyleSheet();
  hidingSheet.replaceSync(HIDING_RULES);
  // Each block's embed, and the state of the block when it was last read.
  /** @type {Map<HTMLElement, { embed: HTMLElement, version?: string }>} */
  const replacements = new Map();

  /** @param {Node} root */
  const withdraw = (root) => {
    for (const { embed } of replacements.values()) if (root.contains(embed)) embed.remove();
  };
  const guardAgainstSvelte = yieldToSvelte(withdraw);
  let isVueAwaited = false;

  /** @param {HTMLElement} block */
  const scrollToBlock = (block) => (isItem(block) ? replacements.get(block).embed : block).scrollIntoView();

  /** @param {HTMLElement} block */
  const replace = (block) => {
    if (!replacements.has(block)) {
      replacements.set(block, { embed: document.createElement('fault-scope') });
      guardAgainstSvelte(block);
    }
    const replacement = replacements.get(block);
    // The theme's style sheets may load until the page is complete.
    const [{ embed }, version] = [replacement, document.readyState + block.innerHTML];
    if (replacement.version !== version) {
      replacement.version = version;
      // The block is read with its own styles. It is hidden again before the browser can paint it.
      embed.removeAttribute('data-from-block');
      const text = readBlock(block);
      embed.setAttribute('data-from-block', '');
      if (embed.getAttribute('source') !== text) embed.setAttribute('source', text);
    }
    if (embed.previousSibling !== block) block.after(embed);
  };

  const removeStaleEmbeds = (/** @type {Set<HTMLElement>} */ blocks) => {
    for (const block of replacements.keys()) if (!blocks.has(block)) replacements.delete(block);
    // A page that is restored from a copy, as by Turbo or htmx, has copies of the embeds too.
    const current = new Set([...replacements.values()].map(({ embed }) => embed));
    for (const embed of document.querySelectorAll('fault-scope[data-from-block]'))
      if (!current.has(embed)) embed.remove();
  };

  const update = () => {
    if (document.readyState === 'loading' || !isEnabled()) return;
    const blocks = findBlocks();
    removeStaleEmbeds(blocks);
    if (blocks.size === 0) return;
    if (!isVueAwaited) yieldToVue(withdraw);
    isVueAwaited = true;
    // The embeds above a link's target are taller than their blocks, and move it.
    const target = [...blocks].find(
      (block) => !replacements.get(block)?.embed.isConnected && isLinkTarget(block) && isDestination(block),
    );
    // The page may have replaced the list.
    if (!document.adoptedStyleSheets.includes(hidingSheet))
      document.adoptedStyleSheets = [...document.adoptedStyleSheets, hidingSheet];
    for (const block of blocks) replace(block);
    if (target) scrollToBlock(target);
  };

  const followLink = () => {
    const target = [...replacements.keys()].find(isLinkTarget);
    if (target?.isConnected && isItem(target)) scrollToBlock(target);
  };
  addEventListener('hashchange', followLink);
  // Neither a router nor a link to the current address fires that event.
  addEventListener('click', ({ target }) => {
    const link = target instanceof Element && target.closest('a[href]');
    if (link) setTimeout(() => link.href === location.href && followLink());
  });

  let isScheduled = false;
  const scheduleUpdate = () => {
    if (isScheduled) return;
    isScheduled = true;
    setTimeout(() => {
      isScheduled = false;
      update();
    });
  };
  new MutationObserver(scheduleUpdate).observe(document, {
    childList: true,
    characterData: true,
    subtree: true,
  });
  document.addEventListener('readystatechange', scheduleUpdate);
  scheduleUpdate();
};
