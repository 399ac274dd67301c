// Resolves the colours of the host page. No pixel is read, because a browser that resists fingerprinting returns random ones.

/** @typedef {number[]} Rgba Red, green and blue from 0 to 255, and the opacity from 0 to 1. */

/**
 * Converts a computed colour in any CSS syntax, or returns nothing if the browser cannot.
 * @param {HTMLElement} converter An element of the document that nothing else styles.
 * @param {string} color
 * @returns {Rgba | undefined}
 */
export const resolveColor = (converter, color) => {
  const isRgb = color.startsWith('rgb');
  // Extensions that recolour a page leave this property alone.
  if (!isRgb)
    converter.style.cssText = `forced-color-adjust: none; flood-color: color-mix(in srgb, ${color}, ${color})`;
  const computed = isRgb ? color : converter.style.floodColor && getComputedStyle(converter).floodColor;
  const channels = /^(?:rgba?\(|color\(srgb )(.*)\)$/.exec(computed)?.[1].split(/[\s,/]+/);
  if (!channels) return undefined;
  const [red, green, blue, opacity = 1] = channels.map((channel) => Number(channel) || 0);
  const scale = computed.startsWith('rgb') ? 1 : 255;
  return [...[red, green, blue].map((channel) => Math.min(Math.max(channel * scale, 0), 255)), opacity];
};

/**
 * Lays colours over each other, without those that are unknown. Returns the result, unless it is mostly transparent.
 * @param {...(Rgba | undefined)} layers
 * @returns {Rgb | undefined}
 */
export const blend = (...layers) => {
  // The channels are multiplied by the opacity, which is the last of them.
  let sum = [0, 0, 0, 0];
  for (const [red, green, blue, opacity] of layers.filter(Boolean))
    sum = [red, green, blue, 1].map((channel, index) => channel * opacity + sum[index] * (1 - opacity));
  return sum[3] >= 0.5 ? sum.slice(0, 3).map((channel) => Math.round(channel / sum[3])) : undefined;
};

/**
 * Returns a colour's lightness, from 0 to 1.
 * @param {Rgb} color
 */
export const lightness = ([red, green, blue]) => (0.2126 * red + 0.7152 * green + 0.0722 * blue) / 255;

/**
 * Returns the background colours of an element and its ancestors, outermost first.
 * @param {Element | undefined} element
 * @returns {string[]}
 */
export const backgroundsOf = (element) => {
  if (!element) return [];
  const parent =
    element.assignedSlot ?? element.parentElement ?? /** @type {ShadowRoot} */ (element.getRootNode()).host;
  return [...backgroundsOf(parent), getComputedStyle(element).backgroundColor];
};
