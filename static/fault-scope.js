// <fault-scope> embeds a Faultscope run in any page. It shows a poster, which a click replaces with an iframe of the
// same size, so the layout does not shift. The iframe follows the page's theme and language, and handles keys only
// while focused. The mouse wheel always scrolls the host page.
//
//   run="raft:basic;r1;s42"   run spec or link
//   lab="raft"                lab to open instead of a run
//   lesson="first-election"   lesson to open (alias: `story`)
//   lang, theme               override the page's language and theme
//   poster="picture.svg"      poster image
//   height="480"              height in pixels (default: derived from the width)
//   src="https://…/"          base URL of Faultscope (default: this script's directory)
//   sandbox="allow-scripts"   iframe sandbox; without `allow-same-origin`, loads the single-file build
//   single="faultscope.html"  file name of the single-file build
//   load="view"               loads the run when it scrolls into view

(() => {
  const BASE_URL = new URL('./', document.currentScript?.src ?? document.baseURI).href;
  const STRINGS = {
    en: { play: 'Play this run', title: 'Faultscope', all: 'A run of a distributed system' },
    'zh-CN': { play: '播放这次运行', title: 'Faultscope', all: '一次分布式系统的运行' },
  };
  const STYLE = `
    :host { display: block; position: relative; contain: layout; }
    :host([hidden]) { display: none; }
    button { all: unset; display: block; position: relative; cursor: pointer; overflow: hidden; }
    /* Height follows width, with extra space for a lesson, and is the same before and after loading. */
    button, iframe { box-sizing: border-box; display: block; width: 100%; aspect-ratio: 4 / 3; min-height: 500px; max-height: 640px; }
    :host(:is([lesson], [story])) :is(button, iframe) { min-height: 640px; }
    :host([height]) :is(button, iframe) { aspect-ratio: auto; height: var(--height); min-height: 0; max-height: none; }
    /* The transition reports any change of text colour. */
    button, iframe { transition: color 1ms; border: 1px solid color-mix(in srgb, currentColor 24%, transparent); border-radius: 4px; }
    button:focus-visible { outline: 3px solid currentColor; outline-offset: 2px; }
    img { display: block; width: 100%; height: 100%; object-fit: contain; }
    .play-icon { position: absolute; left: 50%; top: 50%; width: 64px; height: 64px; margin: -32px 0 0 -32px; border-radius: 50%;
      background: #1b1d20; box-shadow: 0 0 0 2px #fffefb; }
    .play-icon path { fill: #fffefb; }
    button:hover .play-icon { background: #000; }`;

  // Measures a colour's lightness (0 to 1) and whether it is mostly opaque. Painting it handles every CSS colour
  // syntax.
  const canvas = Object.assign(document.createElement('canvas'), { width: 1, height: 1 });
  const context = canvas.getContext('2d', { willReadFrequently: true });
  const measureColor = (color) => {
    context.clearRect(0, 0, 1, 1);
    context.fillStyle = color;
    context.fillRect(0, 0, 1, 1);
    const [red, green, blue, alpha] = context.getImageData(0, 0, 1, 1).data;
    return { light: (0.2126 * red + 0.7152 * green + 0.0722 * blue) / 255, covers: alpha > 127 };
  };

  class FaultScope extends HTMLElement {
    static observedAttributes = ['run', 'lab', 'lesson', 'story', 'src', 'poster', 'lang', 'theme', 'height', 'sandbox', 'single'];
    #frame = null;
    #sentPreferences = '';
    #abortController = new AbortController();

    connectedCallback() {
      if (!this.shadowRoot) {
        const root = this.attachShadow({ mode: 'open', delegatesFocus: true });
        const sheet = new CSSStyleSheet();
        sheet.replaceSync(STYLE);
        root.adoptedStyleSheets = [sheet]; // The page's CSP may forbid style elements.
      }
      this.#abortController = new AbortController();
      this.#updateHeight();
      this.#showPoster();
      this.#watchPage();
      addEventListener('message', (event) => this.#onMessage(event), { signal: this.#abortController.signal });
    }

    disconnectedCallback() {
      this.#abortController.abort();
      this.#frame = null;
      this.shadowRoot.replaceChildren();
    }

    attributeChangedCallback(name, oldValue, newValue) {
      if (!this.shadowRoot || !this.isConnected || oldValue === newValue) return;
      if (name === 'height') this.#updateHeight();
      else if (name === 'theme' || name === 'lang') this.#syncPreferences();
      else if (this.#frame) this.load();
      else this.#showPoster();
    }

    // Loads the run. The host page may call this; clicking the poster calls it and starts playback.
    load({ focus = false, play = false } = {}) {
      const frame = document.createElement('iframe');
      const params = new URLSearchParams({ theme: this.#theme(), lang: this.#language() });
      const lesson = this.getAttribute('lesson') || this.getAttribute('story');
      if (lesson) params.set('lesson', lesson);
      if (play) params.set('play', '');
      const sandbox = this.getAttribute('sandbox');
      if (sandbox !== null) frame.setAttribute('sandbox', sandbox);
      frame.allow = 'clipboard-write';
      frame.title = this.#label();
      frame.src = `${this.#pageUrl()}?embed&${params}#${this.#runSpec()}`;
      // Transfer focus from the poster, unless the user moved it during loading.
      const keepFocus = () => this.shadowRoot.activeElement === frame && frame.contentWindow.focus();
      if (focus) frame.addEventListener('load', keepFocus, { once: true });
      this.#sentPreferences = `${this.#theme()} ${this.#language()}`;
      this.#frame = frame;
      this.shadowRoot.replaceChildren(frame);
      if (focus) frame.focus();
    }

    #showPoster() {
      const button = document.createElement('button');
      button.type = 'button';
      button.setAttribute('aria-label', `${this.#strings().play}: ${this.#label()}`);
      const image = document.createElement('img');
      image.alt = '';
      this.#setBackground(image);
      image.src = this.#posterUrl();
      // Fall back to the lab's default poster, and hide the image if that also fails.
      image.addEventListener('error', () => {
        if (image.src === this.#defaultPosterUrl()) image.hidden = true;
        else image.src = this.#defaultPosterUrl();
      });
      const icon = document.createElementNS('http://www.w3.org/2000/svg', 'svg');
      icon.setAttribute('class', 'play-icon');
      icon.setAttribute('viewBox', '0 0 64 64');
      const path = document.createElementNS(icon.namespaceURI, 'path');
      path.setAttribute('d', 'M25 19l22 13-22 13z');
      icon.append(path);
      button.append(image, icon);
      button.addEventListener('click', () => this.load({ focus: true, play: true }));
      this.shadowRoot.replaceChildren(button);
      if (this.getAttribute('load') === 'view') this.#loadInView();
    }

    #loadInView() {
      const observer = new IntersectionObserver((entries) => {
        if (!entries.some((entry) => entry.isIntersecting)) return;
        observer.disconnect();
        if (!this.#frame && this.isConnected) this.load();
      });
      observer.observe(this);
      this.#abortController.signal.addEventListener('abort', () => observer.disconnect());
    }

    // Watches for theme changes. However a page switches themes, its text colour changes.
    #watchPage() {
      // Check again on the next frame: a change reverted within one frame fires no transition event.
      const sync = () => {
        this.#syncPreferences();
        requestAnimationFrame(() => this.#syncPreferences());
      };
      const { signal } = this.#abortController;
      const observer = new MutationObserver(sync);
      for (const element of [document.documentElement, document.body]) observer.observe(element, { attributes: true });
      observer.observe(document.head, { attributes: true, childList: true, subtree: true });
      signal.addEventListener('abort', () => observer.disconnect());
      matchMedia('(prefers-color-scheme: dark)').addEventListener('change', sync, { signal });
      // Catches all other colour changes, including animated ones; see the transition in STYLE.
      for (const node of [document, this.shadowRoot]) {
        for (const type of ['transitionend', 'transitioncancel']) node.addEventListener(type, sync, { signal });
      }
    }

    #syncPreferences() {
      const [theme, lang] = [this.#theme(), this.#language()];
      if (!this.#frame) {
        const image = this.shadowRoot.querySelector('img');
        if (image) this.#setBackground(image);
        if (image && image.src !== this.#posterUrl()) image.src = this.#posterUrl();
        return;
      }
      if (this.#sentPreferences === `${theme} ${lang}`) return;
      this.#sentPreferences = `${theme} ${lang}`;
      for (const preference of [theme, lang]) this.#frame.contentWindow?.postMessage({ faultscope: 'wish', wish: preference }, '*');
    }

    #onMessage({ source, origin, data }) {
      if (!this.#frame || source !== this.#frame.contentWindow) return;
      if (origin !== 'null' && origin !== new URL(this.#pageUrl()).origin) return;
      if (data?.faultscope === 'started') {
        this.#sentPreferences = '';
        this.#syncPreferences();
      }
    }

    // Returns the URL to load. An iframe with an opaque origin cannot load modules without CORS headers.
    #pageUrl() {
      const baseUrl = new URL(this.getAttribute('src') || BASE_URL, document.baseURI);
      const sandbox = this.getAttribute('sandbox');
      const hasOrigin = self.origin !== 'null' && (sandbox === null || /\ballow-same-origin\b/.test(sandbox));
      const isSingleFile = !hasOrigin || baseUrl.protocol === 'file:' || this.hasAttribute('single');
      return isSingleFile ? new URL(this.getAttribute('single') || 'faultscope.html', baseUrl).href : baseUrl.href;
    }

    #runSpec() {
      const run = (this.getAttribute('run') || this.getAttribute('lab') || '').trim();
      return run.slice(run.indexOf('#') + 1);
    }

    #posterUrl() {
      const poster = this.getAttribute('poster');
      return poster ? new URL(poster, document.baseURI).href : this.#defaultPosterUrl();
    }

    // Fills the area around the poster with the diagram's background colour.
    #setBackground(image) {
      image.style.background = this.#theme() === 'dark' ? '#0f1114' : '#fffefb';
    }

    // Returns the URL of the lab's poster for the current theme.
    #defaultPosterUrl() {
      const lab = this.getAttribute('lab') || this.#runSpec().split(':')[0];
      const baseUrl = new URL(this.getAttribute('src') || BASE_URL, document.baseURI);
      return new URL(`posters/${encodeURIComponent(lab)}${this.#theme() === 'dark' ? '.dark' : ''}.svg`, baseUrl).href;
    }

    #theme() {
      const requested = this.getAttribute('theme');
      if (requested === 'light' || requested === 'dark') return requested;
      const textLightness = measureColor(getComputedStyle(this).color).light;
      for (let node = this; node; node = node.parentElement ?? node.getRootNode().host) {
        const background = measureColor(getComputedStyle(node).backgroundColor);
        if (background.covers) return textLightness > background.light ? 'dark' : 'light';
      }
      // The background is the browser default or an image, so assume that the text contrasts with it.
      const scheme = getComputedStyle(this).colorScheme;
      const isDark = scheme.includes('dark') && (!scheme.includes('light') || matchMedia('(prefers-color-scheme: dark)').matches);
      return textLightness > (isDark ? 0.4 : 0.7) ? 'dark' : 'light';
    }

    #language() {
      const requested = this.closest('[lang]')?.lang || navigator.language;
      return /^zh(?![a-z])/i.test(requested) ? 'zh-CN' : 'en';
    }

    #strings() {
      return STRINGS[this.#language()];
    }

    #label() {
      return this.getAttribute('aria-label') || this.getAttribute('title') || `${this.#strings().title}: ${this.#strings().all}`;
    }

    #updateHeight() {
      const height = Number.parseInt(this.getAttribute('height') ?? '', 10);
      this.style.setProperty('--height', height > 0 ? `${height}px` : '480px');
    }
  }

  if (!customElements.get('fault-scope')) customElements.define('fault-scope', FaultScope);
})();
