//! How an embed belongs to its page: its colours, size, loading, scrolling and printing.

use faultscope_scene::theme::{Color, contrast};

use super::embed::EmbedFixture;
use crate::prelude::*;

checks![
    Once(colors_and_font_follow_the_page),
    Once(colors_are_resolved_without_pixels),
    Once(figure_starts_if_a_color_cannot_be_resolved),
    Once(text_keeps_its_contrast_in_any_colors),
    Once(embed_fits_any_container),
    Once(embed_loads_near_the_viewport_without_moving_anything),
    Once(canvas_is_released_out_of_view_and_restored_unchanged),
    Once(embed_in_view_loads_first),
    Once(figure_is_requested_in_four_rounds),
    Once(figure_lacks_no_style_of_the_full_page),
    Once(only_a_looping_clip_plays_unasked),
    Once(swipe_from_a_node_scrolls_the_page),
    Once(dark_page_prints_a_light_picture),
    Once(restored_page_has_one_embed_per_block),
    Once(header_that_forbids_frames_is_named),
    Once(block_is_sent_whole_if_the_element_cannot_read_it)
];

const FIGURE: &str = "<fault-scope source='lab ring\ncontrol add-server'></fault-scope>";

/// Opens a page, and defines `player`, its first embed, and `frame()`, that embed's window.
fn open(fixture: &EmbedFixture, html: &str, view: View) -> Page {
    let mut page =
        fixture.open_html(&format!("<meta name=viewport content='width=device-width'>{html}"), view);
    page.eval(
        "window.player = document.querySelector('fault-scope'), window.frame = () => frameOf('fault-scope').contentWindow, true",
    );
    page
}

fn colors_and_font_follow_the_page() {
    let fixture = EmbedFixture::new();
    let html = format!(
        "<body style='color: #102030; font-family: monospace; --faultscope-node-1: #800040'>
         <aside style='background: rgb(0 0 255 / 0.2)'>{FIGURE}</aside>"
    );
    let mut page = open(&fixture, &html, View::WITH_PIXELS);
    page.eval(
        "window.style = () => getComputedStyle(frame().document.body);
         window.paints = (...color) => {
             const canvas = frame().document.querySelector('canvas');
             const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
             return new Uint32Array(data.buffer).includes(new Uint32Array(Uint8Array.of(...color, 255).buffer)[0]);
         }, true",
    );
    page.wait_for("player.ready && paints(128, 0, 64) && paints(16, 32, 48)");
    assert_eq!(
        page.eval("[style().backgroundColor, style().color, style().fontFamily.split(',')[0], frameOf('fault-scope').clientTop]"),
        json!(["rgb(204, 204, 255)", "rgb(16, 32, 48)", "monospace", 0])
    );
    page.eval("document.body.style = 'color: #f0f0e0; background: #000'");
    page.wait_for("style().backgroundColor === 'rgb(0, 0, 51)' && paints(240, 240, 224)");
    // This changes neither the theme nor any element.
    page.eval(
        "document.adoptedStyleSheets = [new CSSStyleSheet()], document.adoptedStyleSheets[0].insertRule('aside { --faultscope-node-2: lime }')",
    );
    page.wait_for("paints(0, 255, 0)");
    page.finish();
}

fn colors_are_resolved_without_pixels() {
    let fixture = EmbedFixture::new();
    // A browser that resists fingerprinting returns such bytes.
    let scramble = "<script>CanvasRenderingContext2D.prototype.getImageData = () => ({ data: [9, 200, 77, 3] })</script>";
    let mut page = open(&fixture, &format!("{scramble}{FIGURE}"), View::DESKTOP);
    page.wait_for("player.ready");
    for (color, expected) in [
        ("#123", "rgb(17, 34, 51)"),
        ("oklch(0.929 0.013 255.508)", "rgb(226, 232, 240)"),
        ("lab(0 0 0 / 0.8)", "rgb(51, 51, 51)"),
        ("color(display-p3 0 1 0)", "rgb(0, 255, 0)"),
        ("color(srgb none 0.4 1)", "rgb(0, 102, 255)"),
    ] {
        page.eval(&format!("document.body.style.background = '{color}'"));
        page.wait_for(&format!("getComputedStyle(frame().document.body).backgroundColor === '{expected}'"));
    }
    page.finish();
}

fn figure_starts_if_a_color_cannot_be_resolved() {
    let fixture = EmbedFixture::new();
    let unknown = "<script>getComputedStyle = () => ({ color: 'future(1)', backgroundColor: '' })</script>";
    let mut page = open(&fixture, &format!("{unknown}{FIGURE}"), View::DESKTOP);
    page.wait_for("player.ready && frame().document.documentElement.dataset.theme === 'light'");
    page.finish();
}

fn text_keeps_its_contrast_in_any_colors() {
    let fixture = EmbedFixture::new();
    let mut page = open(&fixture, FIGURE, View::DESKTOP);
    page.wait_for("player.ready");
    let texts =
        ["ink", "ink-2", "quiet", "accent", "danger", "ok", "warn", "owner-1", "epoch-1-ink", "epoch-2-ink"];
    let fills = ["owner-1-fill", "owner-2-fill", "epoch-1", "epoch-2", "danger-fill"];
    let mut pairs = vec![
        ("on-accent", "accent-fill"),
        ("on-key", "key"),
        ("danger", "danger-fill"),
        ("epoch-1-ink", "epoch-1"),
    ];
    pairs.extend(texts.into_iter().flat_map(|text| [(text, "sheet"), (text, "sunk")]));
    pairs.extend(fills.into_iter().flat_map(|fill| [("ink", fill), ("ink-2", fill), ("quiet", fill)]));
    page.eval(
        "window.token = name => getComputedStyle(frame().document.body).getPropertyValue('--' + name), true",
    );
    let colors = ["#ffffff", "#000000", "#767676", "#ff0000", "#7fd1c7"];
    for (background, chosen) in
        colors.into_iter().flat_map(|background| colors.map(|chosen| (background, chosen)))
    {
        let properties =
            ["accent", "node-1", "danger"].map(|name| format!("--faultscope-{name}: {chosen}")).join(";");
        page.eval(&format!(
            "document.body.style = 'background: {background}; color: {chosen}; {properties}'"
        ));
        page.wait_for(&format!("token('sheet') === '{background}' && token('accent-fill') === '{chosen}'"));
        let values = page.eval(&format!("{}.map(pair => pair.map(token))", json!(pairs)));
        for (index, pair) in pairs.iter().enumerate() {
            let [text, fill] = [0, 1].map(|side| {
                let hex = values[index][side].as_str().unwrap().trim_start_matches('#');
                let [_, red, green, blue] = u32::from_str_radix(hex, 16).unwrap().to_be_bytes();
                Color { red, green, blue, alpha: 255 }
            });
            assert!(contrast(text, fill) >= 4.5, "{pair:?} with {chosen} on {background}: {}", values[index]);
        }
    }
    page.finish();
}

fn embed_fits_any_container() {
    let fixture = EmbedFixture::new();
    let html = format!(
        "<meta name=viewport content='width=device-width'><body style='max-width: 700px'>{FIGURE}
         <div style='display: grid; grid-template-columns: 1fr 1fr'>{FIGURE}{FIGURE}</div>
         <div style='display: flex'><div>{FIGURE}</div>{FIGURE}</div>
         <div style='display: flex; flex-direction: column; align-items: center'>{FIGURE}</div>
         <table><tr><td>{FIGURE}<td>{FIGURE}</table><figure style='width: fit-content'>{FIGURE}</figure>"
    );
    for (view, height) in [(View::DESKTOP, 480), (View::PHONE, 540)] {
        let mut page = fixture.open_cards(&html, view);
        let misfits = page.eval(
            "(column => [...document.querySelectorAll('fault-scope')].map(it => it.getBoundingClientRect().toJSON())
                .filter(it => it.right > column.right || it.width < 0.45 * column.width))(document.body.getBoundingClientRect())",
        );
        assert_eq!(misfits, json!([]));
        assert_eq!(page.eval("document.querySelector('fault-scope').offsetHeight"), height);
        page.finish();
    }
}

fn embed_loads_near_the_viewport_without_moving_anything() {
    let fixture = EmbedFixture::new();
    let html = "<input id=field><p style='height: 3000px'></p><fault-scope lab=raft lesson=first-election></fault-scope>";
    let mut page = open(&fixture, html, View::DESKTOP);
    // The element learns of its position after the first frame.
    page.settle();
    page.settle();
    let mut requests = page.requests();
    requests.retain(|url| url.starts_with(&format!("{}faultscope/", fixture.site.url())));
    assert_eq!(requests, [format!("{}faultscope/fault-scope.js", fixture.site.url())]);

    let state = "[scrollY, document.body.offsetHeight, document.activeElement.id]";
    let before = page.eval(&format!(
        "new MutationObserver(() => window.wasEmpty ||= !player.ready && !cardOf('fault-scope'))
            .observe(player.shadowRoot, {{ childList: true, subtree: true }});
         field.focus(), scrollTo(0, player.offsetTop - innerHeight - 200), {state}"
    ));
    page.wait_for("!cardOf('fault-scope') && ['[data-painted]', '.lesson-nav'].every(it => frame().document.querySelector(it))");
    assert_eq!(page.eval(state), before);
    assert_eq!(page.eval("wasEmpty"), false);
    page.finish();
}

fn canvas_is_released_out_of_view_and_restored_unchanged() {
    let fixture = EmbedFixture::new();
    let view = View { reduced_motion: true, ..View::WITH_PIXELS };
    let mut page = open(&fixture, &format!("<body style='padding-bottom: 4000px'>{FIGURE}"), view);
    page.wait_for("player.ready && (window.canvas = frame().document.querySelector('[data-painted]'))");
    page.eval("player.act('crash.n2').then(() => player.pause())");
    page.advance(1000);
    let state = "[canvas.toDataURL(), canvas.style.background, player.currentRun]";
    let (before, height) = (page.eval(state), page.eval("canvas.clientHeight"));
    page.eval("scrollTo(0, 3000)");
    page.fast_forward_until("canvas.width === 0");
    assert_eq!(page.eval("canvas.clientHeight"), height);
    page.eval("Object.assign(new Image(), { src: canvas.style.backgroundImage.slice(5, -2) }).decode()");
    page.eval("frame().dispatchEvent(new Event('beforeprint'))");
    page.wait_for("frame().document.querySelector('.printed-picture').shadowRoot.querySelector('text')");
    page.eval("scrollTo(0, 0)");
    page.wait_for("canvas.width > 0");
    assert!(page.eval(state) == before, "the picture should be unchanged");
    page.finish();
}

fn embed_in_view_loads_first() {
    let fixture = EmbedFixture::new();
    let html = format!("<div style='position: absolute; top: 110vh'>{FIGURE}</div><main>{FIGURE}</main>");
    let mut page = open(&fixture, &format!("<div hidden>{FIGURE}</div>"), View::DESKTOP);
    // A busy parser could pause between the two.
    page.eval(&format!("document.body.innerHTML = {}", json!(html)));
    page.wait_for("document.querySelector('fault-scope').ready");
    page.eval(
        "window.first = frameOf('main fault-scope').contentWindow.performance,
         window.main = first.getEntriesByType('resource').find(it => it.name.includes('_bg.wasm')), true",
    );
    let is_first = "first.timeOrigin + main.responseEnd < frameOf('div fault-scope').contentWindow.performance.timeOrigin";
    assert_eq!(page.eval(is_first), true);
    page.finish();
}

fn figure_is_requested_in_four_rounds() {
    let fixture = EmbedFixture::new();
    let mut page = open(&fixture, FIGURE, View::DESKTOP);
    page.wait_for("player.ready");
    // After the element's script and the frame come the scripts, and then all that the app needs.
    let late = page.eval(
        "(files => {
            const named = (pattern) => files.filter(it => pattern.test(it.name));
            const after = (first, others) => named(others).filter(it => it.startTime > named(first)[0].responseEnd);
            const [{ domContentLoadedEventStart }] = frame().performance.getEntriesByType('navigation');
            const lateData = named(/wasm|narrator|figure.css/).filter(it => it.startTime > domContentLoadedEventStart);
            return [...after(/embed.js/, /embed-start|page.js|tokens.css/), ...lateData].map(it => it.name);
        })(frame().performance.getEntriesByType('resource'))",
    );
    assert_eq!(late, json!([]));
    page.finish();
}

fn figure_lacks_no_style_of_the_full_page() {
    let fixture = EmbedFixture::new();
    let mut page = open(&fixture, FIGURE, View { reduced_motion: true, ..View::DESKTOP });
    page.wait_for("player.ready && frame().document.querySelector('.diagram-list button')");
    page.eval("frame().document.querySelector('.diagram-list button').click(), player.pause()");
    page.wait_for("frame().document.querySelector('.popover .context-action')");
    page.advance(1000);
    let changed = page.eval(
        "(async ({ document, getComputedStyle }) => {
            const styles = () => [...document.querySelectorAll('body, body *')].map(it => {
                const style = getComputedStyle(it);
                return [it.className, [...style].map(name => style.getPropertyValue(name)).join()];
            });
            const before = styles();
            await new Promise(onload => document.head.append(
                Object.assign(document.createElement('link'), { rel: 'stylesheet', href: 'faultscope.css', onload })));
            return styles().filter((it, index) => it[1] !== before[index][1]).map(it => it[0]);
        })(frame())",
    );
    assert_eq!(changed, json!([]));
    page.finish();
}

fn only_a_looping_clip_plays_unasked() {
    let fixture = EmbedFixture::new();
    let html = "<div style='display: flex'><fault-scope lab=raft lesson=first-election loop></fault-scope>
        <fault-scope lab=raft lesson=first-election clip></fault-scope><fault-scope lab=raft loop></fault-scope>
        <fault-scope source='lab ring\ncontrol add-server' loop></fault-scope></div>";
    let players = "[...document.querySelectorAll('fault-scope')]";
    for reduced_motion in [false, true] {
        let mut page = open(&fixture, html, View { reduced_motion, ..View::DESKTOP });
        page.wait_for(&format!("{players}.every(it => it.ready)"));
        assert_eq!(
            page.eval(&format!("{players}.map(it => it.paused)")),
            json!([true, true, reduced_motion, true])
        );
        if !reduced_motion {
            let button = "frame().document.querySelector('.lesson-nav .primary')";
            page.wait_for(&format!("{button}.textContent === 'Play'"));
            page.eval(&format!(
                "player.addEventListener('play', () => window.hasPlayed = true), {button}.click()"
            ));
            page.wait_for(&format!("window.hasPlayed && {button}.textContent === 'Next'"));
        }
        page.finish();
    }
}

fn swipe_from_a_node_scrolls_the_page() {
    let fixture = EmbedFixture::new();
    let mut page = open(&fixture, &format!("<body style='padding: 200px 0 2000px'>{FIGURE}"), View::PHONE);
    page.wait_for("player.ready && JSON.parse(frame().faultscope_targets()).n1");
    page.settle();
    let run = page.eval("player.currentRun");
    let node = page.eval(
        "(([x, y]) => [x + player.offsetLeft, y + player.offsetTop])(JSON.parse(frame().faultscope_targets()).n1)",
    );
    let [x, y] = [0, 1].map(|axis| node[axis].as_f64().unwrap());
    page.swipe((x, y), (x, y - 180.0));
    page.wait_for("scrollY > 100");
    assert_eq!(page.eval("player.currentRun"), run);
    page.finish();
}

fn dark_page_prints_a_light_picture() {
    let fixture = EmbedFixture::new();
    let html = format!("<body style='background: #111; color: #eee; padding-bottom: 4000px'>{FIGURE}");
    let mut page = open(&fixture, &html, View::DESKTOP);
    page.wait_for("player.ready && frame().document.querySelector('[data-painted]')");
    page.eval(
        "frame().addEventListener('beforeprint', () => window.printed = frame().document.querySelector('.printed-picture').shadowRoot.innerHTML)",
    );
    page.call("Page.printToPDF", json!({}));
    page.eval("scrollTo(0, 3000)");
    page.fast_forward_until("cardOf('fault-scope')?.querySelector('.printed').naturalWidth > 0");
    for markup in ["printed", "decodeURIComponent(cardOf('fault-scope').querySelector('.printed').src)"] {
        let found = page.eval(&format!(
            "['#ffffff', '#1b1d20', 'foreignObject', '#111111'].map(it => {markup}.includes(it))"
        ));
        assert_eq!(found, json!([true, true, true, false]), "{markup}");
    }
    page.finish();
}

fn restored_page_has_one_embed_per_block() {
    let fixture = EmbedFixture::new();
    let mut page = fixture.open_cards("<pre class=faultscope>raft:basic</pre>", View::DESKTOP);
    for restore in [
        "document.body.replaceWith(document.body.cloneNode(true))",
        "document.body.innerHTML += ''",
        "document.documentElement.replaceWith(document.documentElement.cloneNode(true))",
    ] {
        page.eval(restore);
        page.settle();
        assert_eq!(page.eval("document.querySelectorAll('fault-scope').length"), 1, "{restore}");
    }
    // The document lacks its icon for a moment.
    let errors = page.close();
    assert!(errors.iter().all(|error| error.contains("favicon.ico")), "{errors:?}");
}

fn header_that_forbids_frames_is_named() {
    let fixture = EmbedFixture::new();
    // The test server cannot send these headers, so a silent page and `fetch` stand in for it.
    fs::write(fixture.folder.path().join("faultscope/embed.html"), "<!doctype html>").unwrap();
    let mut page = fixture.open_cards(FIGURE, View::DESKTOP);
    let respond = |name: &str, value: &str| {
        format!("fetch = async () => new Response('', {{ headers: {} }})", json!({ name: value }))
    };
    let own_policy = "document.head.insertAdjacentHTML('beforeend', `<meta http-equiv=Content-Security-Policy content=\"frame-src 'none'\">`)";
    for (setup, expected) in [
        (respond("X-Frame-Options", "DENY"), "“X-Frame-Options: DENY”"),
        (respond("Content-Security-Policy", "img-src *; frame-ancestors 'none'"), "frame-ancestors 'none'”"),
        (respond("X-Frame-Options", "SAMEORIGIN"), "Check that the file is deployed"),
        (own_policy.to_owned(), "frame-src”"),
    ] {
        page.eval(&format!(
            "{setup}, window.failure = '', document.querySelector('fault-scope').play().catch(error => failure = error.message), true"
        ));
        page.fast_forward_until("failure");
        let message = page.eval("failure");
        assert!(message.as_str().unwrap().contains(expected), "{setup}: {message}");
    }
    drop(page.close()); // The blocked frame causes expected console errors.
}

fn block_is_sent_whole_if_the_element_cannot_read_it() {
    let fixture = EmbedFixture::new();
    fs::write(fixture.folder.path().join("faultscope/embed.html"), "<!doctype html>").unwrap();
    let mut page = open(&fixture, "<fault-scope lab=ring></fault-scope>", View::DESKTOP);
    for (source, appended) in [
        ("lab raft\ncaption A\nset servers 3", Some("")),
        ("control", Some("\nlab ring")),
        ("raft:basic\nname n1 A", Some("")),
        ("lab rafts", Some("")),
        ("lab raft\nlab saga", Some("")),
        ("raft\nlab saga", Some("")),
        ("lab raft\nstep\n  text: A", Some("")),
        ("lab ring\nlesson raft/first-election", Some("")),
        ("raft/first-election\nloop", Some("")),
        ("lab raft\nlesson first-election\nclip\nloop", None),
        ("lab raft\nend 1s", None),
        ("run raft\nname n1 A\nstep\n  control write\n  do heal", None),
    ] {
        page.eval(&format!("player.source = {}", json!(source)));
        page.wait_for("frame().location.hash && frame().document.readyState === 'complete'");
        let sent = page.eval(
            "frame().location.hash.startsWith('#block=') ? atob(frame().location.hash.split('.')[1]) : null",
        );
        assert_eq!(sent, json!(appended.map(|line| format!("{source}{line}"))));
    }
    page.finish();
}
