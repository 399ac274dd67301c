// Gives an embed the colours and the font of its host page, and draws the pictures that replace its canvases in print and out
// of view. Only the embed page and the single-file build contain this script, after their style sheet.
// `static/js/fault-scope.js` measures the host.

if (document.documentElement.dataset.embed !== undefined) {
  const root = document.documentElement;
  // WCAG 2.2, criteria 1.4.3 and 1.4.6.
  const [TEXT_CONTRAST, ENHANCED_CONTRAST] = [4.5, 7];
  const [BLACK, WHITE] = [
    [0, 0, 0],
    [255, 255, 255],
  ];
  const NUMBERS = [1, 2, 3, 4, 5, 6, 7, 8];
  // The texts that belong to a picture: its sentence, and the names of runs that are side by side.
  const PICTURE_TEXTS = '.narration, .figure-sentence, :is(.diagram, .figure) > .name';
  // The time out of view after which canvases are released.
  const RELEASE_DELAY_MS = 1000;

  /** @param {Rgb} color */
  const toHex = (color) => `#${color.map((channel) => channel.toString(16).padStart(2, '0')).join('')}`;
  /** @param {Rgb} from @param {Rgb} to @param {number} fraction */
  const mix = (from, to, fraction) =>
    from.map((channel, index) => Math.round(channel + fraction * (to[index] - channel)));
  /** @param {Rgb} color */
  const luminance = (color) => {
    const [red, green, blue] = color.map((channel) =>
      channel <= 10 ? channel / 255 / 12.92 : ((channel / 255 + 0.055) / 1.055) ** 2.4,
    );
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
  };
  /** @param {Rgb} one @param {Rgb} other */
  const contrast = (one, other) => {
    const ratio = (luminance(one) + 0.05) / (luminance(other) + 0.05);
    return Math.max(ratio, 1 / ratio);
  };
  // Returns black or white, whichever is more legible. One of them has a contrast of at least 4.58 with any colour.
  /** @param {Rgb} background */
  const strongestOn = (background) =>
    contrast(WHITE, background) > contrast(BLACK, background) ? WHITE : BLACK;

  // Moves `color` towards `limit` no further than is needed for a contrast of `ratio` with each of `others`.
  /** @param {Rgb} color @param {Rgb} limit @param {Rgb[]} others @param {number} ratio */
  const withContrast = (color, limit, others, ratio) => {
    for (let percent = 0; percent < 100; percent++) {
      const mixed = mix(color, limit, percent / 100);
      if (others.every((other) => contrast(mixed, other) >= ratio)) return mixed;
    }
    return limit;
  };

  const themeProbe = document.head.appendChild(document.createElement('meta'));
  // Returns a token's value in `static/css/tokens.css`.
  /** @param {string} name @param {string} theme */
  const defaultToken = (name, theme) => {
    if (themeProbe.dataset.theme !== theme) themeProbe.dataset.theme = theme;
    return getComputedStyle(themeProbe).getPropertyValue(`--${name}`).trim();
  };
  const [defaultFont, defaultSerifFont] = ['sans', 'serif'].map((name) => defaultToken(name, 'light'));

  // Returns the value of every token, by the name of its custom property, for the page's elements and for diagrams.
  /** @param {HostAppearance} host */
  const deriveTokens = ({ theme, font, colors: chosen }) => {
    /** @param {string} name @param {string} theme */
    const defaultColor = (name, theme) =>
      defaultToken(name, theme)
        .match(/\w\w/g)
        .map((digits) => parseInt(digits, 16));
    const sheet = chosen.background ?? defaultColor('sheet', theme);
    const strongest = strongestOn(sheet);
    const isDark = strongest === WHITE;
    /** @param {string} name */
    const standard = (name) => defaultColor(name, isDark ? 'dark' : 'light');
    /** @param {string} name */
    const standardContrast = (name) => contrast(standard(name), standard('sheet'));
    // On a background of medium lightness, a fill must not use up the contrast that its text needs.
    const fillContrast = Math.min(ENHANCED_CONTRAST, contrast(strongest, sheet));
    /** @param {Rgb} color */
    const fill = (color) => withContrast(color, strongestOn(strongest), [strongest], fillContrast);
    /** @param {Rgb} color @param {number} fraction */
    const tint = (color, fraction) => fill(mix(sheet, color, isDark ? 1.35 * fraction : fraction));
    /** @param {string} name */
    const gray = (name) => withContrast(sheet, strongest, [sheet], standardContrast(name));
    /** @param {string} name */
    const mark = (name) =>
      withContrast(standard(name), strongest, [sheet], Math.min(TEXT_CONTRAST, standardContrast(name)));
    const [sunk, paper] = ['sunk', 'paper'].map((name) => fill(gray(name)));
    /** @param {Rgb} color @param {...Rgb} fills */
    const text = (color, ...fills) =>
      withContrast(color, strongest, [sheet, paper, sunk, ...fills], TEXT_CONTRAST);

    /** @type {Record<string, Rgb>} */
    const colors = { sheet, sunk, paper: sheet, 'node-down': sunk, 'on-key': sheet };
    for (const name of ['hair', 'rule', 'control', 'hatch', 'link', 'dot']) colors[name] = gray(name);
    /** @type {Record<string, Rgb>} */
    const fills = {};
    for (const number of NUMBERS) {
      const [own, owner, epoch] = [chosen[`node-${number}`], `owner-${number}`, `epoch-${number}`];
      fills[`${owner}-fill`] = tint(own ?? standard(owner), 0.2);
      fills[epoch] = own ? tint(own, 0.2) : fill(standard(epoch));
      colors[owner] = own ? text(own) : mark(owner);
      colors[`${epoch}-ink`] = text(own ?? standard(`${epoch}-ink`), fills[epoch]);
      colors[`kind-${number}`] = mark(`kind-${number}`);
    }
    for (const name of ['ok', 'warn', 'danger']) {
      const color = chosen[name] ?? standard(name);
      fills[`${name}-fill`] = tint(color, 0.12);
      colors[name] = text(color, fills[`${name}-fill`]);
    }
    const accent = chosen.accent ?? standard('accent');
    // A wash is translucent, and has a fourth channel.
    const washes = Object.entries({
      wash: accent,
      'wash-2': accent,
      'warn-wash': colors.warn,
      'danger-wash': colors.danger,
    }).map(([name, color]) => {
      const alpha = standard(name)[3];
      const isLegible = contrast(mix(sheet, color, alpha / 255), strongest) >= fillContrast;
      colors[name] = [...(isLegible ? color : strongestOn(strongest)), alpha];
      return mix(sheet, colors[name], alpha / 255);
    });
    const backgrounds = [...Object.values(fills), ...washes];
    const ink = text(chosen.text ?? standard('ink'), ...backgrounds);
    Object.assign(colors, fills, {
      ink,
      key: ink,
      'ink-2': text(mix(ink, sheet, 0.2), ...backgrounds),
      quiet: text(mix(ink, sheet, 0.35), ...backgrounds),
      accent: text(accent, ...washes),
      'accent-fill': accent,
      'on-accent': contrast(sheet, accent) >= TEXT_CONTRAST ? sheet : strongestOn(accent),
    });
    const page = Object.fromEntries(
      Object.entries(colors).map(([name, color]) => [`--${name}`, toHex(color)]),
    );
    page['--sans'] = page['--serif'] = font ? `${font},${defaultFont}` : defaultFont;
    page['--mono'] = defaultToken('mono', theme);
    // A diagram shades areas with `--paper`, and fills its buttons with `--accent`.
    return { page, diagram: { ...page, '--paper': toHex(paper), '--on-accent': toHex(sheet) } };
  };

  // The Content Security Policy forbids style elements.
  const styles = new CSSStyleSheet();
  styles.replaceSync(`
    @media screen and (forced-colors: none) { :root:root:root {} }
    @media print { :root:root:root { color-scheme: light } body:has(> .printed-picture) > #app { opacity: 0 } }
    @media screen { .printed-picture { display: none } }
    .printed-picture { position: fixed; inset: 0; line-height: 1.2 }`);
  document.adoptedStyleSheets = [...document.adoptedStyleSheets, styles];
  const [screenRule, printRule] = [0, 1].map(
    (index) => /** @type {CSSMediaRule} */ (styles.cssRules[index]).cssRules[0],
  );

  // Defines the page's tokens in `rule`, and returns those of diagrams.
  /** @param {CSSRule} rule @param {HostAppearance} appearance */
  const defineTokens = (rule, appearance) => {
    const { page, diagram } = deriveTokens(appearance);
    const { style } = /** @type {CSSStyleRule} */ (rule);
    for (const [name, value] of Object.entries(page)) style.setProperty(name, value);
    return diagram;
  };

  /** @type {HostAppearance | undefined} */
  let host;
  /** @param {string} json */
  const followHost = (json) => {
    host = JSON.parse(json);
    const tokens = defineTokens(screenRule, host);
    faultscopeHost.tokens = () => tokens;
    // The app answers this event by painting the canvas again.
    for (const canvas of document.querySelectorAll('canvas'))
      canvas.dispatchEvent(new Event('contextrestored'));
  };
  const definePrintTokens = () =>
    defineTokens(printRule, {
      ...host,
      theme: 'light',
      colors: { ...host?.colors, background: WHITE, text: undefined },
    });

  /** @param {string} text */
  const escapeXml = (text) => text.replace(/[<&"]/g, (character) => `&#${character.charCodeAt(0)};`);

  // Returns a canvas's scene as SVG, or nothing if it is no diagram. `src/components/diagram/pointer.rs` fills in the markup.
  /** @param {Element} canvas */
  const sceneOf = (canvas) => {
    const request = Object.assign(new Event('faultscope-svg'), { svg: '' });
    canvas.dispatchEvent(request);
    return request.svg;
  };

  /** @param {string} markup @param {Record<string, string>} tokens */
  const withTokens = (markup, tokens) => {
    // A diagram is laid out for the default font, and SVG cannot condense only the labels that are too wide.
    /** @type {Record<string, string>} */
    const values = {
      ...tokens,
      '--host-font': tokens['--sans'],
      '--sans': defaultFont,
      '--serif': defaultSerifFont,
    };
    return markup.replace(/"var\((--[\w-]+)\)"/g, (_, name) => `"${escapeXml(values[name])}"`);
  };

  // Returns the diagrams and their texts as SVG, placed as they are in the frame, or nothing if there is no diagram.
  /** @param {Record<string, string>} tokens */
  const picture = (tokens) => {
    /** @param {Element} element */
    const place = (element) => {
      const { x, y, width, height } = element.getBoundingClientRect();
      return `x="${x}" y="${y}" width="${width}" height="${height}"`;
    };
    /** @param {string} selector */
    const shown = (selector) =>
      [...document.querySelectorAll(selector)].filter((element) => element.offsetWidth > 1);
    const diagrams = shown('canvas')
      .map((canvas) => {
        const svg = sceneOf(canvas);
        return svg && `<svg ${place(canvas)}>${svg}</svg>`;
      })
      .join('');
    const texts = shown(PICTURE_TEXTS)
      .map((element) => {
        const { fontSize, fontWeight, textAlign } = getComputedStyle(element);
        return (
          `<foreignObject ${place(element)} overflow="visible" color="var(--ink)" font-family="var(--host-font)" font-size="${fontSize}" font-weight="${fontWeight}">` +
          `<div xmlns="http://www.w3.org/1999/xhtml" align="${textAlign}">${escapeXml(element.textContent)}</div></foreignObject>`
        );
      })
      .join('');
    const content = withTokens(diagrams + texts, tokens);
    return (
      diagrams &&
      `<svg xmlns="http://www.w3.org/2000/svg" width="100%" height="100%" viewBox="0 0 ${innerWidth} ${innerHeight}">${content}</svg>`
    );
  };

  // A canvas has the colours and the size of the screen. The shadow root keeps the page's rules from the picture.
  const printed = Object.assign(document.createElement('div'), { className: 'printed-picture' });
  printed.attachShadow({ mode: 'open' });
  addEventListener('beforeprint', () => {
    printed.shadowRoot.innerHTML = picture(definePrintTokens());
    if (printed.shadowRoot.firstChild) document.body.append(printed);
  });
  addEventListener('afterprint', () => printed.remove());

  // A canvas can be out of view while an edge of its frame is not.
  /** @type {WeakMap<Element, boolean>} */
  const intersects = new WeakMap();
  const intersections = new IntersectionObserver((entries) => {
    for (const { target, isIntersecting } of entries) intersects.set(target, isIntersecting);
    syncCanvases();
  });
  /** @param {Element} canvas */
  const isOutOfView = (canvas) => root.hasAttribute('data-offscreen') || intersects.get(canvas) === false;

  // At a phone's pixel density, a canvas that has played holds about 25 MB. The frame learns of its return only after it is
  // visible, so the scene stays as a background.
  const releaseCanvases = () => {
    const theme =
      root.dataset.theme ?? (matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light');
    const tokens = faultscopeHost.tokens() ?? deriveTokens({ theme, font: defaultFont, colors: {} }).diagram;
    for (const canvas of document.querySelectorAll('canvas')) {
      const svg = isOutOfView(canvas) && withTokens(sceneOf(canvas), tokens);
      if (!svg) continue;
      canvas.style.background = `url("data:image/svg+xml,${encodeURIComponent(svg)}") 0 0 / 100% 100%`;
      canvas.width = canvas.height = 0;
    }
  };

  /** @type {number | undefined} */
  let releaseTimer;
  const syncCanvases = () => {
    clearTimeout(releaseTimer);
    const canvases = [...document.querySelectorAll('canvas')];
    if (canvases.some(isOutOfView)) releaseTimer = setTimeout(releaseCanvases, RELEASE_DELAY_MS);
    for (const canvas of canvases) {
      intersections.observe(canvas);
      if (isOutOfView(canvas) || !canvas.style.backgroundImage) continue;
      canvas.dispatchEvent(new Event('faultscope-restore'));
      canvas.style.removeProperty('background');
    }
  };
  // The app paints a released canvas if its size or pixel density changes, and the background would show through.
  new MutationObserver((changes) => {
    for (const { target } of changes) {
      if (!(target instanceof HTMLCanvasElement) || target.width === 0) continue;
      target.style.removeProperty('background');
      syncCanvases();
    }
  }).observe(root, { subtree: true, attributeFilter: ['width'] });
  document.addEventListener('visibilitychange', syncCanvases);
  // A new size, appearance or command changes the scene even out of view.
  for (const type of ['resize', 'message']) addEventListener(type, syncCanvases);

  addEventListener('message', ({ source, data }) => {
    if (source !== parent || parent === window) return;
    if (data?.faultscope === 'appearance') followHost(data.json);
    const screen = data?.faultscope === 'picture' && host && picture(faultscopeHost.tokens());
    // Without a picture the frame stays loaded, so a practice question keeps its answer and streak.
    if (screen)
      parent.postMessage({ faultscope: 'picture', screen, print: picture(definePrintTokens()) }, '*');
  });

  const initial =
    window.name.startsWith('faultscope?') && new URLSearchParams(root.dataset.embed).get('appearance');
  if (initial) followHost(initial);
}
