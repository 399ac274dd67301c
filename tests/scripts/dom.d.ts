// More precise types for the DOM. Our selectors match HTML elements, and many of them name the element's tag.

type Tag = keyof HTMLElementTagNameMap;
type SelectorOf<Name extends Tag> = Name | `${Name}[${string}]` | `${Name}.${string}`;

interface ParentNode {
  querySelector(selector: `${string} a`): HTMLAnchorElement;
  querySelector<Name extends Tag>(selector: SelectorOf<Name>): HTMLElementTagNameMap[Name];
  querySelector<Found extends HTMLElement = HTMLElement>(selector: string): Found;
  querySelectorAll(selector: `${string} a`): NodeListOf<HTMLAnchorElement>;
  querySelectorAll<Name extends Tag>(selector: SelectorOf<Name>): NodeListOf<HTMLElementTagNameMap[Name]>;
  querySelectorAll<Found extends HTMLElement = HTMLElement>(selector: string): NodeListOf<Found>;
}

interface Element {
  closest<Name extends Tag>(selector: SelectorOf<Name>): HTMLElementTagNameMap[Name];
  closest(selector: string): HTMLElement;
  cloneNode(isDeep?: boolean): this;
}

interface DocumentFragment {
  cloneNode(isDeep?: boolean): this;
}
