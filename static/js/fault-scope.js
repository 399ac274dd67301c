// Defines <fault-scope>, which embeds a run or lesson in any page, and turns fenced `faultscope` blocks into such
// elements. docs/authors.md describes the attributes, methods and events.
//
// The element shows a card, which a click replaces with an iframe of the same size, so the layout does not shift. The
// card of a built-in lesson or opening run has its first frame; see `crates/site/src/first_frames/embed.rs`.
// `static/js/embed-frame.js` is the other end of the iframe's messages. An iframe that is out of view stops at once, and is
// unloaded after a while to free its memory; it resumes where it was.

/**
 * @typedef {Record<'play' | 'run' | 'lesson' | 'practice' | 'retry' | 'start' | 'empty', string>
 *   & Record<'steps' | 'missing' | Mistake, (...values: unknown[]) => string>} Strings
 * @typedef {'attribute' | 'height' | 'url'} Mistake
 * @typedef {Record<string, string> & { invalid?: [Mistake, ...unknown[]] }} Options
 * @typedef {{ resolve?: (value?: unknown) => void, reject?: (reason: Error) => void }} Resolvers
 * @typedef {Resolvers & {
 *   commands: Map<number, Resolvers>, ready?: Promise<unknown>, frame?: HTMLIFrameElement, origin?: string, blobUrl?: string,
 *   hasGreeted?: boolean, isReady?: boolean, isVisible?: boolean, preferences?: string,
 * }} Player
 * @typedef {{
 *   url?: string, kind?: string, image?: HTMLImageElement, layout?: string,
 *   lesson?: { title: string, sentence: string, stepCount: number },
 * }} Picture
 */

(() => {
  if (customElements.get('fault-scope')) return;

  // A module has no `currentScript`.
  const CURRENT_SCRIPT = /** @type {HTMLScriptElement | null} */ (document.currentScript);
  const SCRIPT = CURRENT_SCRIPT?.src.includes('fault-scope') ? CURRENT_SCRIPT
    : /** @type {HTMLScriptElement} */ (document.querySelector('script[src*="fault-scope."]')) ?? CURRENT_SCRIPT;
  // The build inserts each lab's title in English and Chinese.
  /** @type {Record<string, [english: string, chinese: string]>} */
  const LAB_TITLES = {};
  /** @type {Record<'en' | 'zh-CN', Strings>} */
  const STRINGS = {
    en: {
      play: 'Play', run: 'Interactive simulation', lesson: 'Interactive lesson', practice: 'Practice questions', retry: 'Try again',
      start: 'Start the lesson', steps: (count) => `A lesson in ${count} ${count === 1 ? 'step' : 'steps'}`,
      missing: (url) => `Cannot load ${url}. Check that the file is deployed, and that the host allows its scripts.`,
      empty: 'This embed names no run or lesson. Set “run”, “lab” or “lesson-src”.',
      attribute: (line, name) => `line ${line}: unknown attribute “${name}”. If this is a lesson, it lacks a “step” line.`,
      height: (line, value) => `line ${line}: invalid height “${value}”; expected a number of pixels such as 400`,
      url: (name, value) => `Invalid “${name}”: “${value}”. Use a relative path, or an http:, https: or blob: URL. Only a local page may use file:.`,
    },
    'zh-CN': {
      play: '播放', run: '交互式模拟', lesson: '交互式课程', practice: '练习题', retry: '重试',
      start: '开始学习', steps: (count) => `本课共 ${count} 步`,
      missing: (url) => `无法加载 ${url}。请确认文件已部署，且站点允许运行其中的脚本。`,
      empty: '未指定运行或课程。请设置“run”“lab”或“lesson-src”。',
      attribute: (line, name) => `第 ${line} 行：未知属性“${name}”。如果这是课程，则缺少“step”行。`,
      height: (line, value) => `第 ${line} 行：高度“${value}”无效，应为像素数，例如 400`,
      url: (name, value) => `“${name}”无效：“${value}”。请使用相对路径，或 http:、https:、blob: URL。只有本地页面可以使用 file:。`,
    },
  };
  // The attributes that a fenced block may set, with and without steps. `crates/cli/src/markdown.rs` has the same lists.
  const DISPLAY_ATTRIBUTES = ['caption', 'poster', 'poster-dark', 'loading', 'height', 'lang', 'theme', 'clip', 'loop'];
  const BLOCK_ATTRIBUTES = ['run', 'lab', 'lesson', 'lesson-src', 'start', 'end', 'speed', 'title', ...DISPLAY_ATTRIBUTES];
  const URL_ATTRIBUTES = ['src', 'single', 'lesson-src', 'poster', 'poster-dark'];
  const SOURCE_CHILD = 'pre, script[type="text/faultscope"]';
  // A slide of reveal.js, which Quarto also uses, or of Marp.
  const SLIDE = '.reveal .slides section, [data-marpit-svg] section';
  const MIN_HEIGHT_ON_SLIDE_PX = 160;
  // On a slide, the player is laid out at a height in this range, and scaled to the space that it has.
  const [MIN_LAYOUT_HEIGHT_PX, MAX_LAYOUT_HEIGHT_PX] = [400, 640];
  // The greatest width at which the player has the layout of a phone.
  const MAX_NARROW_WIDTH_PX = 560;
  const UNLOAD_DELAY_MS = 3000;
  // The time that a loaded frame has to announce itself. Its message may arrive after the load event.
  const HELLO_TIMEOUT_MS = 1500;
  const STYLE = `
    :host { display: block; margin: 1em 0; contain: layout; }
    :host([data-on-slide]) { margin: 12px 0; width: 100%; }
    :host([hidden]), ::slotted(pre) { display: none !important; }
    /* Height follows width, with extra space for a lesson, and is the same before and after loading. */
    .viewport { position: relative; width: 100%; aspect-ratio: 4 / 3; min-height: 500px; max-height: 640px; outline: 0; break-inside: avoid; }
    .viewport.lesson { min-height: 640px; }
    .viewport.sized { aspect-ratio: auto; height: var(--height); min-height: 0; max-height: none; }
    :host([data-on-slide]) .viewport { aspect-ratio: auto; height: var(--room, 400px); min-height: 0; max-height: none; font-size: 20px; overflow: clip; }
    :host([data-on-slide]) .sized { max-height: var(--height); }
    :host([data-on-slide]) .viewport > * { width: calc(100% / var(--scale, 1)); height: calc(100% / var(--scale, 1)); scale: var(--scale); transform-origin: 0 0; }
    :host([data-on-slide]) .caption { font-size: .6em; }
    button { all: unset; cursor: pointer; }
    /* The transition reports any change of text colour. */
    .viewport > * { box-sizing: border-box; position: absolute; inset: 0; width: 100%; height: 100%; transition: color 1ms;
      border: 1px solid color-mix(in srgb, currentColor 24%, transparent); border-radius: 4px; }
    .card, .text { display: flex; flex-direction: column; align-items: center; justify-content: center; gap: 12px; }
    .card { overflow: hidden; container-type: size; text-align: center; overflow-wrap: anywhere; background: color-mix(in srgb, currentColor 3%, transparent); }
    .card > :is(.text, span) { padding: 0 24px; }
    b { font-size: 1.5em; line-height: 1.25; }
    button:focus-visible { outline: 3px solid currentColor; outline-offset: 2px; }
    .card button { padding: 8px 16px; border: 1px solid; border-radius: 4px; }
    img { position: absolute; inset: 0; width: 100%; height: 100%; object-fit: contain; }
    img[hidden], .sentence, .start, .brand, [data-picture=poster] :is(b, span) { display: none; }
    svg { position: relative; width: 64px; height: 64px; margin: 8px; border-radius: 50%; background: #1b1d20; fill: #fffefb; box-shadow: 0 0 0 2px #fffefb; }
    button:hover svg { background: #000; }
    /* A first frame has the layout and the colours of the player; see static/css/tokens.css. */
    .card:is([data-picture=run], [data-picture=lesson]) { --paper: #f7f5f0; --sheet: #fffefb; --ink: #1b1d20; --quiet: #63676c; --accent: #0b6473;
      background: var(--sheet); font: 14px/20px "Helvetica Neue", "Segoe UI", Helvetica, Arial, sans-serif; text-align: start; print-color-adjust: exact; }
    .card[data-picture][data-theme=dark] { --paper: #15171b; --sheet: #0f1114; --ink: #ece9e2; --quiet: #95969a; --accent: #6cc7d3; }
    :is([data-picture=run], [data-picture=lesson]) .text { position: absolute; box-sizing: border-box; justify-content: start; background: var(--paper); color: var(--quiet); }
    :is([data-picture=run], [data-picture=lesson]) b { font-size: 16px; color: var(--ink); }
    [data-picture=run] img { height: calc(100% - 56px); }
    [data-picture=run] .text { inset: auto 0 0; height: 56px; flex-direction: row; padding: 0 12px; white-space: nowrap; }
    [data-picture=run] :is(b, span) { overflow: hidden; text-overflow: ellipsis; }
    [data-picture=run] span { flex: 1; }
    .card[data-picture=run] svg { order: -1; flex: none; width: 44px; height: 44px; margin: 0; background: var(--accent); fill: var(--sheet); box-shadow: none; }
    [data-picture=lesson] img { height: calc(100% - 240px); }
    [data-picture=lesson] .text { inset: auto 0 0; height: 240px; align-items: start; gap: 2px; padding: 16px; }
    [data-picture=lesson] svg { display: none; }
    [data-picture=lesson] .sentence { display: -webkit-box; -webkit-box-orient: vertical; -webkit-line-clamp: 4; overflow: hidden; margin: 10px 0 auto;
      color: var(--ink); font: 18px/25px "Iowan Old Style", "Palatino Linotype", Palatino, Charter, Georgia, serif; }
    [data-picture=lesson] .sentence:lang(zh) { font-family: inherit; }
    [data-picture=lesson] .start { display: block; padding: 12px 24px; border: 1px solid transparent; border-radius: 6px; background: var(--ink); color: var(--sheet); font-size: 15px; font-weight: 600; }
    [data-picture=lesson]:hover .start { background: var(--accent); }
    @container (width > ${MAX_NARROW_WIDTH_PX}px) and (aspect-ratio >= 1) {
      [data-picture=lesson] img { left: clamp(264px, 38%, 400px); width: calc(100% - clamp(264px, 38%, 400px)); height: 100%; }
      [data-picture=lesson] .text { inset: 0 auto 0 0; width: clamp(264px, 38%, 400px); height: auto; padding: 24px 22px 18px; }
      [data-picture=lesson] .sentence { -webkit-line-clamp: 10; margin: auto 0 22px; font-size: 22px; line-height: 30px; }
      [data-picture=lesson] .brand { display: block; margin-top: auto; padding-top: 12px; }
    }
    .caption { display: block; margin-top: 8px; font-size: .9em; text-align: center; }
    @media print { .card { color: #000; background: none; } svg { display: none; } }`;

  /**
   * @template {Tag} Name
   * @param {Name} name
   * @param {Partial<HTMLElementTagNameMap[Name]>} [properties]
   * @param {...(Node | string)} children
   */
  const create = (name, properties, ...children) => {
    const element = Object.assign(document.createElement(name), properties);
    element.append(...children);
    return element;
  };

  // Sets an element's text if it is new, which leaves a browser's translation of it in place.
  /** @param {HTMLElement} element @param {string} text */
  const setText = (element, text) => {
    if (element.dataset.text !== text) element.textContent = element.dataset.text = text;
  };

  // Resolves a URL, or returns nothing if it is malformed or has another scheme, which could run code in this page.
  // Browsers silently ignore a web page's request for a local file.
  /** @param {string} text @param {string | URL} base */
  const allowedUrl = (text, base = document.baseURI) => {
    try {
      const url = new URL(text, base);
      const isAllowed = url.protocol === 'file:' ? document.baseURI.startsWith('file:') : /^(https?|blob):$/.test(url.protocol);
      return isAllowed ? url : undefined;
    } catch {
      return undefined;
    }
  };

  // Measures a colour's lightness (0 to 1) and whether it is mostly opaque. Painting it handles every CSS colour
  // syntax.
  const context = create('canvas', { width: 1, height: 1 }).getContext('2d', { willReadFrequently: true });
  /** @param {string} color */
  const measureColor = (color) => {
    context.clearRect(0, 0, 1, 1);
    context.fillStyle = color;
    context.fillRect(0, 0, 1, 1);
    const [red, green, blue, alpha] = context.getImageData(0, 0, 1, 1).data;
    return { light: (0.2126 * red + 0.7152 * green + 0.0722 * blue) / 255, covers: alpha > 127 };
  };

  // Removes the indentation that all lines share, and the line break after an opening tag.
  /** @param {string} text */
  const dedent = (text) => {
    const indent = Math.min(...[...text.matchAll(/^[ \t]*(?=\S)/gm)].map(([spaces]) => spaces.length));
    return text.replace(/^\r?\n/, '').split('\n').map((line) => line.slice(indent)).join('\n');
  };

  // Encodes a lesson as `crates/framework/src/run/lesson_link.rs` describes.
  /** @param {string} text */
  const lessonLink = (text) => {
    const bytes = new TextEncoder().encode(text);
    const base64 = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));
    return `lesson=${bytes.length}.${base64.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '')}`;
  };

  // Returns the commands that bring a new frame to `state`. A lesson step that was still playing starts again.
  /** @param {EmbedState} state */
  const resumeCommands = ({ run, step, timeUs, paused, ended, speed, lesson, clipUs }) => [
    speed !== null && `speed ${speed}`,
    lesson && `lesson-step ${lesson.step}`,
    ...(lesson?.isAnimating ? [paused && 'pause'] : [
      lesson && 'skip',
      Number.isInteger(lesson?.choice) ? `choose ${lesson.choice}` : lesson && ended && 'reveal',
      lesson && ended && 'next',
      Number.isInteger(clipUs) ? `clip-time ${clipUs}` : `restore ${run} ${step} ${timeUs}`,
      !paused && 'play',
    ]),
  ].filter(Boolean);

  /** @param {HTMLElement} element */
  const childrenOf = (element) => /** @type {HTMLElement[]} */ ([...element.children]);

  // Returns the height that a slide has for its content. Lengths on a slide are those before the deck scales it.
  /** @param {HTMLElement} slide */
  const availableHeight = (slide) => {
    const style = getComputedStyle(slide);
    // A slide of reveal.js grows with its content. The deck has the limit, which may be a percentage.
    const configured = style.getPropertyValue('--slide-height');
    const height = configured.endsWith('px') ? parseFloat(configured) : (slide.closest('.slides') ?? slide).clientHeight;
    // Quarto positions footnotes over the bottom of the slide.
    const notes = childrenOf(slide).find((child) => child.matches('aside') && !isInFlow(child) && child.offsetTop > height / 2);
    return (notes?.offsetTop ?? height - parseFloat(style.paddingBottom)) - parseFloat(style.paddingTop);
  };

  /** @param {HTMLElement} element */
  const isInFlow = (element) => element.offsetHeight > 0 && !/absolute|fixed/.test(getComputedStyle(element).position);

  // Returns an element's children, looking through those without a box of their own, such as Quarto's columns.
  /** @param {HTMLElement} element @returns {HTMLElement[]} */
  const childBoxes = (element) => childrenOf(element)
    .flatMap((child) => (/^(inline|contents)$/.test(getComputedStyle(child).display) && child.querySelector('div, fault-scope') ? childBoxes(child) : child));

  // Measures a slide's content. Unlike `scrollHeight`, this ignores headers, footers and vertical centring.
  /** @param {HTMLElement} slide */
  const contentHeight = (slide) => {
    const edges = childBoxes(slide).filter(isInFlow).flatMap((child) => {
      const { marginTop, marginBottom } = getComputedStyle(child);
      return [child.offsetTop - parseFloat(marginTop), child.offsetTop + Math.max(child.scrollHeight, child.offsetHeight + parseFloat(marginBottom))];
    });
    return Math.max(...edges) - Math.min(...edges);
  };

  // Gives the viewports on a slide the greatest height at which the slide does not overflow, and returns it. A binary
  // search needs no knowledge of whether they are above or beside each other and the text.
  /** @param {HTMLElement} slide @param {HTMLElement[]} viewports */
  const fitViewports = (slide, viewports) => {
    /** @param {number} height */
    const measureAt = (height) => {
      for (const { style } of viewports) style.setProperty('--room', `${height}px`);
      return contentHeight(slide);
    };
    const available = availableHeight(slide);
    let low = getComputedStyle(slide).overflowY === 'auto' ? MIN_LAYOUT_HEIGHT_PX : MIN_HEIGHT_ON_SLIDE_PX;
    // Another column may overflow whatever the embeds do.
    const limit = Math.max(available, measureAt(low));
    for (let high = available; high - low >= 2;) {
      const middle = Math.floor((low + high) / 2);
      if (measureAt(middle) <= limit) low = middle;
      else high = middle;
    }
    measureAt(low);
    for (const { style, offsetHeight } of viewports) {
      const layoutHeight = Math.min(Math.max(offsetHeight, MIN_LAYOUT_HEIGHT_PX), MAX_LAYOUT_HEIGHT_PX);
      style.setProperty('--scale', String(offsetHeight / layoutHeight || 1));
    }
    return low;
  };

  class FaultScope extends HTMLElement {
    static observedAttributes = [...BLOCK_ATTRIBUTES, 'source', 'src', 'sandbox', 'single', 'load'];
    // The URL of the site's directory, unless an element has `src`.
    static baseUrl = SCRIPT?.src ? new URL('./', SCRIPT.src).href : './';

    #viewport = create('div', { className: 'viewport', tabIndex: -1 });
    #caption = create('slot', { className: 'caption' });
    #connection = new AbortController();
    // The attributes, those of the source, and the source itself if it is a lesson. `invalid` holds the first mistake
    // among them, as a key of STRINGS and its arguments.
    /** @type {Options} */
    #options = {};
    // The current attempt to run: its frame, a promise that it is ready, and the commands that await a reply.
    /** @type {Player | null} */
    #player = null;
    // The latest state, which outlives an unloaded frame.
    /** @type {EmbedState | null} */
    #state = null;
    // A picture of the unloaded frame, for printing.
    /** @type {string | null} */
    #snapshotUrl = null;
    // The card's picture: its URL, its kind, its image and, once it has loaded, its layout and the texts of its lesson.
    /** @type {Picture} */
    #picture = {};
    // Whether the element has been laid out. Until then, its width is unknown, and a module may still set `baseUrl`.
    #isLaidOut = false;
    #isIntersecting = false;
    /** @type {number | undefined} */
    #unloadTimer;
    #nextCommandId = 0;

    constructor() {
      super();
      const root = this.attachShadow({ mode: 'open' });
      const sheet = new CSSStyleSheet();
      sheet.replaceSync(STYLE);
      root.adoptedStyleSheets = [sheet]; // The page's CSP may forbid style elements.
      root.append(this.#viewport, this.#caption);
      // Outside the shadow root, a slide show cannot see that these keys press a button, and would turn the page.
      this.#viewport.addEventListener('keydown', (event) => {
        if (/** @type {Element} */ (event.target).matches('button') && [' ', 'Enter'].includes(event.key)) event.stopPropagation();
      });
    }

    // No method may have the name of an attribute: React and Vue would overwrite it with the attribute's value.
    play() { return this.#command('play'); }
    pause() { return this.#command('pause'); }
    /** @param {string} action */
    act(action) { return this.#command(`act ${action}`); }
    next() { return this.#command('next'); }
    previous() { return this.#command('previous'); }
    reset() { return this.#command('reset'); }
    /** @param {{ step?: number, time?: number | string, lessonStep?: number }} target */
    async seek({ step, time, lessonStep } = {}) {
      if (step !== undefined) return this.#command(`step ${step}`);
      if (lessonStep !== undefined) return this.#command(`lesson-step ${lessonStep}`);
      if (time === undefined) throw new TypeError('seek needs a step, a time or a lessonStep');
      return this.#command(`time ${typeof time === 'number' ? `${time.toFixed(6)}s` : time}`);
    }

    get ready() { return this.#state !== null; }
    get paused() { return this.#state?.paused ?? true; }
    get ended() { return this.#state?.ended ?? false; }
    get currentTime() { return (this.#state?.timeUs ?? 0) / 1e6; }
    get currentStep() { return this.#state?.step ?? 0; }
    get currentRun() { return this.#state?.run ?? null; }
    get lessonStep() { return this.#state?.lesson?.step ?? null; }
    get verdicts() { return this.#state?.verdicts ?? []; }
    get source() { return this.getAttribute('source'); }
    set source(text) { this.setAttribute('source', text ?? ''); }

    connectedCallback() {
      this.#connection = new AbortController();
      const { signal } = this.#connection;
      const intersections = new IntersectionObserver((entries) => {
        [this.#isLaidOut, this.#isIntersecting] = [true, entries.at(-1).isIntersecting];
        this.#updateCard();
        this.#syncVisibility();
      });
      intersections.observe(this);
      // The parser may not have reached the children yet.
      const children = new MutationObserver(() => this.#configure());
      children.observe(this, { childList: true, characterData: true, subtree: true });
      for (const observer of [intersections, children]) signal.addEventListener('abort', () => observer.disconnect());
      addEventListener('message', (event) => this.#onMessage(event), { signal });
      addEventListener('resize', () => this.#updateCard(), { signal });
      this.#watchPage(signal);
      this.#configure();
      this.#watchSlide(signal);
    }

    disconnectedCallback() {
      this.#connection.abort();
      this.#isIntersecting = false;
      if (this.#player) this.#showCard(new Error('the element was removed'));
    }

    attributeChangedCallback() {
      if (this.isConnected) this.#configure();
    }

    // Reads the attributes and the source, and starts over if they name something else.
    #configure() {
      /** @param {Options} options */
      const identity = ({ caption, title, poster, loading, load, height, lang, theme, 'poster-dark': _, ...rest }) => JSON.stringify(rest);
      const before = this.#options;
      const options = this.#readOptions();
      this.#options = options;
      const badUrl = URL_ATTRIBUTES.find((name) => options[name] && !allowedUrl(options[name]));
      // A lesson's link names it in the query.
      options.lesson ??= /^[^#]*[?&](?:lesson|story)=([\w-]+)/.exec(options.run ?? '')?.[1];
      if (badUrl) options.invalid ??= ['url', badUrl, options[badUrl].slice(0, 100)];
      const height = Number.parseInt(options.height, 10);
      this.#viewport.style.setProperty('--height', `${height}px`);
      this.#viewport.classList.toggle('sized', height > 0);
      this.#viewport.classList.toggle('lesson', this.#kind() !== 'run');
      this.#caption.textContent = options.caption ?? '';
      /** @param {Node & Partial<Pick<Element, 'matches'>>} node */
      const hasCaption = (node) => !node.matches?.(SOURCE_CHILD) && node.nodeType !== Node.COMMENT_NODE && node.textContent.trim();
      // White space between the tags would suppress the slot's fallback content.
      this.#caption.name = [...this.childNodes].some(hasCaption) ? '' : 'unused';
      this.#caption.style.display = this.#caption.name && !options.caption ? 'none' : '';
      const wasLoaded = this.#player !== null;
      if (identity(before) !== identity(options)) {
        [this.#state, this.#snapshotUrl] = [null, null];
        this.#showCard(new Error('the embed was replaced'));
        if (wasLoaded && !options.invalid) this.#load();
      } else if (!this.#viewport.firstChild) {
        this.#showCard();
      }
      this.#syncPreferences();
      this.#syncVisibility();
    }

    #readOptions() {
      const names = FaultScope.observedAttributes.filter((name) => this.hasAttribute(name));
      /** @type {Options} */
      const options = Object.fromEntries(names.map((name) => [name, this.getAttribute(name)]));
      const source = dedent(options.source ?? this.querySelector(SOURCE_CHILD)?.textContent ?? '');
      /** @param {string} name @param {string} value @param {number} index */
      const set = (name, value, index) => {
        if (name === 'height' && !/^[1-9]\d*(px)?$/.test(value)) options.invalid ??= ['height', index + 1, value];
        else options[name] = value;
      };
      if (/^step\s*$/m.test(source)) {
        // An attribute leaves a blank line, so that errors in the lesson keep their line numbers.
        const lessonText = source.split('\n').map((line, index) => {
          const [, name, value] = /^(\S*)\s*(.*)/.exec(line.trimEnd());
          if (!DISPLAY_ATTRIBUTES.includes(name)) return line;
          set(name, value, index);
          return '';
        }).join('\n');
        return Object.assign(options, { lessonText });
      }
      const lines = source.split('\n').map((line) => line.trim());
      const first = lines.findIndex((line) => line && !line.startsWith('# '));
      lines.forEach((line, index) => {
        const [, name, value] = /^(\S*)\s*(.*)/.exec(line);
        if (!line || line.startsWith('# ')) return;
        if (BLOCK_ATTRIBUTES.includes(name)) set(name, value, index);
        else if (index === first && !value) options.run = name;
        else options.invalid ??= ['attribute', index + 1, name];
      });
      return options;
    }

    // Describes the mistake in the options, if any.
    #mistake() {
      const [key, ...values] = this.#options.invalid ?? [];
      return key && this.#strings()[key](...values);
    }

    // Returns what the element shows, as a key of STRINGS.
    #kind() {
      const { lessonText, lesson, run } = this.#options;
      if (lessonText || lesson || this.#lessonUrl() || run?.includes('lesson=')) return this.#isSet('clip') ? 'run' : 'lesson';
      return run?.includes('practice:') ? 'practice' : 'run';
    }

    #lessonUrl() {
      return this.#options['lesson-src'];
    }

    /** @param {string} name */
    #isSet(name) {
      return name in this.#options && this.#options[name] !== 'false';
    }

    // Removes any frame, failing its pending commands with `reason`, and shows `content` instead.
    /** @param {HTMLElement} content @param {Error} [reason] */
    #replace(content, reason) {
      const player = this.#player;
      this.#player = null;
      clearTimeout(this.#unloadTimer);
      this.#unloadTimer = undefined;
      for (const { reject } of player ? [player, ...player.commands.values()] : []) reject(reason);
      if (player?.blobUrl) URL.revokeObjectURL(player.blobUrl);
      this.#setContent(content);
    }

    // Shows `content`, which takes the focus if the previous content had it.
    /** @param {HTMLElement} content */
    #setContent(content) {
      const hadFocus = this.#viewport.firstChild?.contains(this.shadowRoot.activeElement);
      this.#viewport.replaceChildren(content);
      if (hadFocus) (this.#viewport.querySelector('button, iframe') ?? this.#viewport).focus({ preventScroll: true });
    }

    /** @param {Error} [reason] */
    #showCard(reason) {
      if (this.#options.invalid) return this.#showError(this.#mistake());
      if (!this.#player && this.#viewport.querySelector('button.card')) return this.#updateCard();
      const icon = document.createElementNS('http://www.w3.org/2000/svg', 'svg');
      icon.setAttribute('viewBox', '0 0 64 64');
      icon.appendChild(document.createElementNS(icon.namespaceURI, 'path')).setAttribute('d', 'M25 19l22 13-22 13z');
      const [sentence, start] = ['sentence', 'start'].map((name) => create('span', { id: name, className: name }));
      const text = create('div', { className: 'text' }, create('b'), create('span'), sentence, start, icon, create('span', { className: 'brand' }, 'Faultscope'));
      const card = create('button', { type: 'button', className: 'card' }, text);
      card.setAttribute('aria-describedby', sentence.id);
      this.#picture = {};
      card.addEventListener('click', () => this.#load({ isClicked: true }));
      this.#replace(card, reason);
      this.#updateCard();
    }

    #updateCard() {
      const alert = this.#options.invalid && this.#viewport.querySelector('span');
      if (alert && alert.textContent !== this.#mistake()) alert.textContent = this.#mistake();
      const card = this.#viewport.querySelector('button.card');
      if (!card) return;
      const [strings, theme] = [this.#strings(), this.#theme()];
      const poster = this.#snapshotUrl || (theme === 'dark' && this.#options['poster-dark']) || this.#options.poster;
      const url = poster || (this.#isLaidOut ? this.#firstFrameUrl() : undefined);
      // A clip may start anywhere in its lesson, so it takes only the title from the lesson's first frame.
      const kind = poster ? 'poster' : this.#isSet('clip') ? 'title' : this.#kind();
      if (url !== this.#picture.url || kind !== this.#picture.kind) this.#loadPicture(card, url, kind);
      const { image, layout = '', lesson } = this.#picture;
      const source = !poster && theme === 'dark' ? `${url}#dark` : url;
      if (image && image.getAttribute('src') !== source) image.src = source;
      if (image) image.hidden = !layout;

      const [title, lab] = [this.#title(), this.#labTitle()];
      const [heading, subheading, sentence, start] = card.querySelectorAll('b, span');
      Object.assign(card.dataset, { theme, picture: layout });
      card.lang = this.#language();
      card.setAttribute('aria-label', `${layout === 'lesson' ? strings.start : strings.play}: ${title}`);
      setText(heading, title);
      setText(subheading, layout && lesson ? strings.steps(lesson.stepCount) : [title !== lab && lab, strings[this.#kind()]].filter(Boolean).join(' · '));
      setText(sentence, layout && lesson ? lesson.sentence : '');
      setText(start, strings.start);
    }

    // Returns the URL of the first frame, if the site has one of the element's lesson or of exactly its run.
    #firstFrameUrl() {
      const { lessonText, lesson, start, end, single } = this.#options;
      const [, lab, variant] = /^([\w-]+)(:[\w-]+)?$/.exec(this.#fragment()) ?? [];
      // The single-file build may be the only file that is deployed.
      if (!Object.hasOwn(LAB_TITLES, lab) || lessonText || this.#lessonUrl() || single !== undefined) return undefined;
      if (lesson ? !/^[\w-]+$/.test(lesson) : variant || start || end || this.#isSet('clip')) return undefined;
      const isNarrow = lesson || childrenOf(this.#viewport)[0].offsetWidth <= MAX_NARROW_WIDTH_PX;
      const name = `${lesson ? `lessons/${lesson}` : 'opening'}.${isNarrow ? 'narrow' : 'wide'}.${this.#language()}`;
      return allowedUrl(`frames/embeds/${lab}/${name}.svg`, this.#siteUrl() ?? 'about:blank')?.href;
    }

    // Replaces the card's picture, if any. The card shows only its title until the new one has loaded, or if that fails.
    /** @param {HTMLElement} card @param {string | undefined} url @param {string} kind */
    #loadPicture(card, url, kind) {
      card.querySelector('img')?.remove();
      /** @type {Picture} */
      const picture = { url, kind, image: url ? create('img', { alt: '' }) : undefined };
      this.#picture = picture;
      if (!url) return;
      card.prepend(picture.image);
      picture.image.addEventListener('load', async () => {
        // A local page cannot read the texts, nor can another origin without CORS headers. It still shows the picture.
        if (['lesson', 'title'].includes(kind) && !url.startsWith('file:')) {
          picture.lesson = await fetch(url, { cache: 'force-cache' }).then((response) => response.text())
            .then((markup) => JSON.parse(/<metadata>(.*)<\/metadata>/.exec(markup)[1]))
            .catch((reason) => console.debug('fault-scope: cannot read the texts of the lesson:', reason));
        }
        picture.layout = kind === 'title' ? '' : kind;
        this.#updateCard();
      }, { once: true });
    }

    /** @param {string} message */
    #showError(message) {
      const retry = create('button', { type: 'button' }, this.#strings().retry);
      retry.addEventListener('click', () => this.#load({ isClicked: true }));
      const text = create('span', { role: 'alert' }, message);
      this.#replace(create('div', { className: 'card' }, text, this.#options.invalid ? '' : retry), new Error(message));
      this.#reportError(message);
    }

    /** @param {string} message */
    #reportError(message) {
      console.warn(`fault-scope: ${message}`);
      // Like a media element's, this event does not bubble; it would look like an uncaught exception.
      this.dispatchEvent(new CustomEvent('error', { detail: { message } }));
    }

    // Starts the player unless it is running, and returns a promise that it is ready.
    #load({ isClicked = false } = {}) {
      if (this.#player) return this.#player.ready;
      /** @type {Player} */
      const player = { commands: new Map() };
      this.#player = player;
      player.ready = new Promise((resolve, reject) => Object.assign(player, { resolve, reject }));
      // The error is also shown in place, so callers need not handle it.
      player.ready.catch(() => {});
      this.#link()
        .then((link) => this.#player === player && this.#openFrame(player, link, isClicked))
        .catch((error) => this.#player === player && this.#showError(error.message));
      return player.ready;
    }

    // Returns the frame's URL fragment.
    async #link() {
      const { lessonText } = this.#options;
      if (lessonText) return lessonLink(lessonText);
      if (this.#lessonUrl()) return lessonLink(await this.#fetchText(this.#lessonUrl(), (text) => !/^\s*</.test(text)));
      if (!this.#fragment()) throw new Error(this.#strings().empty);
      return this.#fragment();
    }

    // Returns the run spec or lab that the attributes name.
    #fragment() {
      const link = (this.#options.run || this.#options.lab || '').trim();
      return link.slice(link.indexOf('#') + 1);
    }

    // Fetches a file. Development servers answer with their home page if it is missing, hence `isValid`.
    /** @param {string | URL} path @param {(text: string) => boolean} isValid @param {string | URL} reportedUrl */
    async #fetchText(path, isValid, reportedUrl = new URL(path, document.baseURI)) {
      const text = await fetch(path).then((response) => (response.ok ? response.text() : ''), () => '');
      if (!text || !isValid(text)) throw new Error(this.#strings().missing(reportedUrl));
      return text;
    }

    /** @param {Player} player @param {string} link @param {boolean} isClicked */
    #openFrame(player, link, isClicked) {
      const options = this.#options;
      const params = new URLSearchParams({ managed: '', theme: this.#theme(), lang: this.#language() });
      for (const name of ['start', 'end', 'speed']) if (options[name]) params.set(name, options[name]);
      if (options.lesson) params.set('lesson', options.lesson);
      if (this.#isSet('clip')) params.set('clip', options.clip);
      if (this.#isSet('loop')) params.set('loop', '');
      const loopsAtOnce = this.#isSet('loop') && !matchMedia('(prefers-reduced-motion: reduce)').matches;
      if (this.#state) for (const command of resumeCommands(this.#state)) params.append('resume', command);
      else if (isClicked || loopsAtOnce) params.set('play', '');

      const pageUrl = this.#pageUrl();
      const frame = create('iframe', { name: `faultscope?${params}`, title: this.#title(), allow: 'clipboard-write' });
      player.frame = frame;
      if ('sandbox' in options) frame.setAttribute('sandbox', options.sandbox);
      frame.src = `${pageUrl}#${link}`;
      const isSilent = () => this.#player === player && !player.hasGreeted;
      // A CDN may serve pages as plain text. The single-file build then runs from a blob, which needs no other file.
      const recover = async () => {
        if (player.blobUrl || pageUrl.startsWith('blob:')) throw new Error(this.#strings().missing(pageUrl));
        const page = await this.#fetchText(new URL('faultscope.html', pageUrl), (text) => text.includes('id="program"'), pageUrl);
        if (!isSilent()) return;
        // A blob has this page's origin, which only this page's host and the script's may use.
        const isTrusted = [location.href, FaultScope.baseUrl].some((url) => allowedUrl(url)?.origin === new URL(pageUrl).origin);
        const sandbox = options.sandbox ?? 'allow-scripts allow-downloads allow-popups';
        if (!isTrusted) frame.setAttribute('sandbox', sandbox.replace(/allow-same-origin/gi, ' '));
        player.blobUrl = URL.createObjectURL(new Blob([page], { type: 'text/html' }));
        frame.src = `${player.blobUrl}#${link}`;
      };
      frame.addEventListener('load', () => {
        // Transfer focus from the card, unless the user moved it during loading.
        if (this.shadowRoot.activeElement === frame) frame.contentWindow.focus();
        setTimeout(() => isSilent() && recover().catch((error) => isSilent() && this.#showError(error.message)), HELLO_TIMEOUT_MS);
      });
      // Safari does not focus a button that is clicked.
      const takesFocus = isClicked && (this.shadowRoot.activeElement || document.activeElement === document.body);
      this.#setContent(frame);
      if (takesFocus) frame.focus();
    }

    // Returns the URL of the site's directory or of a page in it, unless that is invalid.
    #siteUrl() {
      const url = allowedUrl(this.#options.src || FaultScope.baseUrl);
      if (url && !/(\/|\.html)$/.test(url.pathname)) url.pathname += '/';
      return url;
    }

    // Returns the URL to load. A frame with an opaque origin cannot load modules without CORS headers.
    #pageUrl() {
      const { src, sandbox, single } = this.#options;
      if (single?.startsWith('blob:')) return single;
      const fail = () => {
        throw new Error(this.#strings().url(src ? 'src' : 'baseUrl', src || FaultScope.baseUrl));
      };
      const baseUrl = this.#siteUrl() ?? fail();
      const hasOrigin = self.origin !== 'null' && (sandbox === undefined || /\ballow-same-origin\b/.test(sandbox));
      const isSingleFile = !hasOrigin || baseUrl.protocol === 'file:' || single !== undefined;
      return (allowedUrl(isSingleFile ? single || 'faultscope.html' : 'embed.html', baseUrl) ?? fail()).href;
    }

    /** @param {string} faultscope @param {object} [fields] */
    #post(faultscope, fields) {
      const player = this.#player;
      if (player?.hasGreeted) player.frame.contentWindow?.postMessage({ faultscope, ...fields }, player.origin === 'null' ? '*' : player.origin);
    }

    /** @param {string} command */
    async #command(command) {
      if (!this.isConnected) throw new Error('the element is not in a document');
      if (this.#options.invalid) throw new Error(this.#mistake());
      // A frame that is in use stays loaded.
      clearTimeout(this.#unloadTimer);
      this.#unloadTimer = undefined;
      const ready = this.#load();
      const player = this.#player;
      await ready;
      if (this.#player !== player) throw new Error('the embed was replaced');
      const id = this.#nextCommandId++;
      await new Promise((resolve, reject) => {
        player.commands.set(id, { resolve, reject });
        this.#post('command', { id, command });
      });
    }

    /** @param {MessageEvent} event */
    #onMessage({ source, origin, data }) {
      const player = this.#player;
      if (!player?.frame || source !== player.frame.contentWindow) return;
      if (origin !== 'null' && origin !== new URL(player.frame.src).origin) return;
      const command = player.commands.get(data?.id);
      switch (data?.faultscope) {
        case 'hello':
          Object.assign(player, { hasGreeted: true, origin, isVisible: undefined });
          break;
        case 'state':
          this.#onState(player, data.state);
          break;
        case 'done':
          player.commands.delete(data.id);
          if (data.error) command?.reject(new Error(data.error));
          else command?.resolve();
          break;
        case 'error':
          player.reject(new Error(data.message));
          this.#reportError(String(data.message));
          break;
        case 'picture':
          if (this.#isVisible() || !this.#unloadTimer) break;
          this.#snapshotUrl = `data:image/svg+xml,${encodeURIComponent(data.svg)}`;
          this.#showCard(new Error('the embed was unloaded'));
          break;
        case 'release':
          this.#releaseFocus(data.key);
          break;
      }
      this.#syncVisibility();
    }

    /** @param {Player} player @param {EmbedState} state */
    #onState(player, state) {
      const before = this.#state;
      this.#state = state;
      if (!player.isReady) Object.assign(player, { isReady: true, preferences: undefined });
      this.#syncPreferences();
      player.resolve();
      // reveal.js and its plugins would mistake `ready` for the deck's own event.
      /** @param {string} type */
      const bubbles = (type) => type !== 'ready' || !this.closest('.reveal');
      /** @param {string} type @param {object} [detail] */
      const emit = (type, detail) => this.dispatchEvent(new CustomEvent(type, { detail, bubbles: bubbles(type), composed: true }));
      const { lesson } = state;
      if (!before) emit('ready');
      if (state.paused !== (before?.paused ?? true)) emit(state.paused ? 'pause' : 'play');
      if (state.timeUs !== before?.timeUs || state.step !== before?.step) emit('timeupdate');
      if (lesson && lesson.step !== before?.lesson?.step) {
        emit('lessonstep', { step: lesson.step, count: lesson.count, text: lesson.text });
      }
      for (const verdict of state.verdicts.filter(({ violated }) => violated)) {
        if (!before?.verdicts.some((old) => old.property === verdict.property && old.violated)) emit('violation', verdict);
      }
      if (lesson?.isGoalReached && !before?.lesson?.isGoalReached) emit('goal');
      if (state.ended && !before?.ended) emit('ended');
    }

    // Moves the focus out of the frame and repeats a paging key, which slide shows listen for on the document.
    /** @param {string} key */
    #releaseFocus(key) {
      if (this.shadowRoot.activeElement !== this.#player.frame) return;
      this.#viewport.focus({ preventScroll: true });
      const keyCode = { PageUp: 33, PageDown: 34 }[key];
      if (!keyCode) return;
      const event = new KeyboardEvent('keydown', { key, code: key, keyCode, which: keyCode, bubbles: true, cancelable: true });
      if (this.dispatchEvent(event)) scrollBy(0, (key === 'PageUp' ? -0.9 : 0.9) * innerHeight);
    }

    // A slide show may hide a slide without moving it out of the viewport.
    #isVisible() {
      return this.#isIntersecting && (this.checkVisibility?.({ opacityProperty: true, visibilityProperty: true }) ?? true);
    }

    #syncVisibility() {
      const [player, isVisible] = [this.#player, this.#isVisible()];
      const { loading = SCRIPT?.dataset.loading, load } = this.#options;
      // A slide that was left must not keep the keyboard.
      if (!isVisible && this.shadowRoot.activeElement && this.closest(SLIDE)) {
        /** @type {HTMLElement} */ (this.shadowRoot.activeElement).blur();
      }
      if (!player) {
        const isWanted = this.#snapshotUrl || loading === 'lazy' || load === 'view';
        if (isVisible && isWanted && this.#viewport.querySelector('button.card')) this.#load();
        return;
      }
      if (player.hasGreeted && player.isVisible !== isVisible) {
        player.isVisible = isVisible;
        this.#post('visible', { isVisible });
      }
      if (isVisible) {
        clearTimeout(this.#unloadTimer);
        this.#unloadTimer = undefined;
      } else if (player.isReady && player.commands.size === 0) {
        this.#unloadTimer ??= setTimeout(() => this.#post('picture'), UNLOAD_DELAY_MS);
      }
    }

    // Fits the element to its slide, if any, whenever the slide is displayed or its content changes size.
    /** @param {AbortSignal} signal */
    #watchSlide(signal) {
      const slide = this.closest(SLIDE);
      if (!this.toggleAttribute('data-on-slide', Boolean(slide))) return;
      /** @type {number | undefined} */
      let height;
      const fit = () => {
        if (!this.offsetWidth) return;
        const embeds = [...slide.querySelectorAll('fault-scope')].filter((embed) => #viewport in embed);
        const before = height;
        height = fitViewports(slide, embeds.map((embed) => embed.#viewport));
        // This makes reveal.js centre the slide again.
        if (height !== before) dispatchEvent(new Event('resize'));
      };
      // Resizing an observed element within the callback is reported as an error.
      const observer = new ResizeObserver(() => requestAnimationFrame(fit));
      for (const node of [this, slide.closest('.slides') ?? slide, ...childBoxes(slide)]) observer.observe(node);
      signal.addEventListener('abort', () => observer.disconnect());
      fit();
    }

    // Watches for changes of theme, language and visibility. However a page switches themes, its text colour changes.
    /** @param {AbortSignal} signal */
    #watchPage(signal) {
      // Check again on the next frame: a change reverted within one frame fires no transition event.
      const check = () => {
        this.#syncPreferences();
        this.#syncVisibility();
      };
      const sync = () => {
        check();
        requestAnimationFrame(check);
      };
      const observer = new MutationObserver(sync);
      for (let node = this.parentElement; node; node = node.parentElement) observer.observe(node, { attributes: true });
      observer.observe(document.documentElement, { attributes: true });
      observer.observe(document.head, { attributes: true, childList: true, subtree: true });
      signal.addEventListener('abort', () => observer.disconnect());
      matchMedia('(prefers-color-scheme: dark)').addEventListener('change', sync, { signal });
      // Catches all other colour changes, including animated ones; see the transition in STYLE.
      for (const node of [document, this.shadowRoot]) {
        for (const type of ['transitionend', 'transitioncancel']) node.addEventListener(type, sync, { signal });
      }
    }

    #syncPreferences() {
      const player = this.#player;
      this.#updateCard();
      if (!player?.hasGreeted) return;
      const values = [this.#theme(), this.#language()];
      if (player.preferences === String(values)) return;
      player.preferences = String(values);
      for (const value of values) this.#post('preference', { value });
    }

    #theme() {
      const requested = this.#options.theme;
      if (requested === 'light' || requested === 'dark') return requested;
      const textLightness = measureColor(getComputedStyle(this).color).light;
      /** @param {Element} node */
      const parentOf = (node) => node.parentElement ?? /** @type {ShadowRoot} */ (node.getRootNode()).host;
      for (let node = /** @type {Element} */ (this); node; node = parentOf(node)) {
        const background = measureColor(getComputedStyle(node).backgroundColor);
        if (background.covers) return textLightness > background.light ? 'dark' : 'light';
      }
      // The background is the browser default or an image, so assume that the text contrasts with it.
      const scheme = getComputedStyle(this).colorScheme;
      const isDark = scheme.includes('dark') && (!scheme.includes('light') || matchMedia('(prefers-color-scheme: dark)').matches);
      return textLightness > (isDark ? 0.4 : 0.7) ? 'dark' : 'light';
    }

    #language() {
      const requested = this.#options.lang || this.closest('[lang]')?.lang || navigator.language;
      return /^zh(?![a-z])/i.test(requested) ? 'zh-CN' : 'en';
    }

    #strings() {
      return STRINGS[this.#language()];
    }

    #labTitle() {
      const spec = this.#options.lessonText?.match(/^run\s+(\S+)/m)?.[1] ?? this.#fragment();
      const id = spec.slice(spec.indexOf('#') + 1).replace('practice:', '').split(/[:/]/)[0].trim();
      return Object.hasOwn(LAB_TITLES, id) ? LAB_TITLES[id][this.#language() === 'en' ? 0 : 1] : undefined;
    }

    #title() {
      const [, inline, block = ''] = this.#options.lessonText?.match(/^title\b(.*)((?:\r?\n .*)*)/m) ?? [];
      /** @param {string} key */
      const text = (key) => block.match(new RegExp(`^ +${key}: *(.*)`, 'm'))?.[1];
      const lessonTitle = text(this.#language().slice(0, 2)) || inline?.trim() || text('text') || text('(?:en|zh)');
      return this.getAttribute('aria-label') || this.#options.title || lessonTitle || this.#picture.lesson?.title || this.#labTitle() || 'Faultscope';
    }
  }

  customElements.define('fault-scope', FaultScope);

  // Fenced blocks. A framework may own the block, so it is hidden rather than removed.
  const BLOCKS = '.language-faultscope, .highlight-faultscope, pre.faultscope, code.faultscope, [data-language=faultscope], pre[lang=faultscope]';
  // The boxes that Marp, Pandoc and Quarto draw around code.
  const WRAPPERS = 'pre, marp-pre, div.sourceCode, .code-copy-outer-scaffold, .code-with-filename';
  /** @type {Map<HTMLElement, HTMLElement & { source: string }>} */
  const embeds = new Map();

  /** @param {HTMLElement} block @returns {HTMLElement} */
  const withWrappers = (block) => {
    const wrapper = block.parentElement.closest(WRAPPERS);
    return wrapper ? withWrappers(wrapper) : block;
  };

  /** @param {HTMLElement} block */
  const blockText = (block) => {
    const code = (block.querySelector('code') ?? block.querySelector('.code pre') ?? block.querySelector('pre') ?? block).cloneNode(true);
    for (const number of code.querySelectorAll('.linenos')) number.remove();
    // Some highlighters make each line an element, without a line break in the text.
    const lines = [...code.querySelectorAll('.token-line, .ec-line')];
    if (lines.length) return lines.map((line) => line.textContent.replaceAll('\n', '')).join('\n');
    for (const lineBreak of code.querySelectorAll('br')) lineBreak.replaceWith('\n');
    return code.textContent;
  };

  const upgradeBlocks = () => {
    // Docusaurus and VitePress report an error if the page changes before they hydrate it. Hydrating changes the
    // document, which calls this function again.
    const isHydrating = document.documentElement.dataset.hasHydrated === 'false'
      || (globalThis.__VP_SITE_DATA__ && !document.getElementById('app')?.__vue_app__);
    if (isHydrating || document.readyState === 'loading') return;
    const outermost = [...document.querySelectorAll(BLOCKS)].filter((block) => !block.parentElement.closest(`${BLOCKS}, fault-scope`));
    const blocks = new Set(outermost.map(withWrappers));
    for (const [block, embed] of embeds) {
      if (blocks.has(block)) continue;
      embed.remove();
      embeds.delete(block);
      block.style.removeProperty('display');
    }
    for (const block of blocks) {
      if (!embeds.has(block)) embeds.set(block, document.createElement('fault-scope'));
      const [embed, text] = [embeds.get(block), blockText(block)];
      if (embed.source !== text) embed.source = text;
      block.style.setProperty('display', 'none', 'important');
      if (!embed.isConnected) block.after(embed);
    }
  };

  let isUpgradeScheduled = false;
  const scheduleUpgrade = () => {
    if (isUpgradeScheduled) return;
    isUpgradeScheduled = true;
    setTimeout(() => {
      isUpgradeScheduled = false;
      upgradeBlocks();
    });
  };
  const changes = { childList: true, characterData: true, subtree: true, attributeFilter: ['data-has-hydrated'] };
  new MutationObserver(scheduleUpgrade).observe(document.documentElement, changes);
  document.addEventListener('readystatechange', scheduleUpgrade);
  scheduleUpgrade();
})();
