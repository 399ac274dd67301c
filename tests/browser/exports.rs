//! Exported files, checked with the programs that consume them, and importing runs from files.

use faultscope_export::{AnimationOptions, Timeline};
use faultscope_framework::render::spacetime::TimeWindow;
use faultscope_lab::appearance::RenderOptions;

use super::embed::EmbedFixture;
use super::harness::{is_exhaustive, serve};
use crate::prelude::*;

checks![
    SampleLabs(exports_match_cli_and_are_standalone),
    Once(png_export_has_double_resolution),
    Once(gif_export_is_loaded_on_demand_and_decodes),
    Once(video_export_has_its_duration_and_is_seekable),
    Once(export_can_be_cancelled_and_explains_a_missing_encoder),
    Once(exports_refuse_a_scrambled_canvas),
    Once(download_in_a_frame_offers_another_way),
    Once(share_sheet_imports_run_file),
    Once(animation_respects_reduced_motion),
    Once(mermaid_parses_export_of_every_lesson),
    Once(dropped_run_file_opens_on_any_page)
];

/// A script that captures downloads instead of saving them.
pub(super) const CAPTURE_DOWNLOADS_JS: &str = "(() => {
    window.blobs = [];
    const create = URL.createObjectURL.bind(URL);
    URL.createObjectURL = blob => { window.blobs.push(blob); return create(blob); };
    HTMLAnchorElement.prototype.click = function () { window.downloadName = this.download; };
    return true;
})()";

/// Clicks an export button and returns the file's name and contents.
pub(crate) fn download(page: &mut Page, export: &str) -> (String, String) {
    page.eval("window.blobs.length = 0, true");
    page.click(&format!("[data-export={export}]"));
    page.wait_for("window.blobs.length === 1");
    let text = page.eval("window.blobs[0].text()").as_str().expect("the download should be text").to_owned();
    (page.eval("window.downloadName").as_str().expect("the download should have a name").to_owned(), text)
}

fn open_share(lab: &Lab, cursor: u64) -> Page {
    let mut page = open_at(lab, cursor, View::DESKTOP);
    page.eval(CAPTURE_DOWNLOADS_JS);
    choose_from_menu(&mut page, ".share");
    page.wait_for("document.querySelector('.downloads')");
    page
}

fn capture_output(write: impl FnOnce(&mut dyn std::io::Write) -> std::io::Result<()>) -> String {
    let mut bytes = Vec::new();
    write(&mut bytes).unwrap();
    String::from_utf8(bytes).unwrap()
}

fn exports_match_cli_and_are_standalone(lab: &'static Lab) {
    let mut page = open_share(lab, 120);
    let shown =
        "[...document.querySelectorAll('.downloads button')].filter(it => it.checkVisibility()).length";
    assert_eq!(page.eval(shown), 5, "only the pictures and the animation should be offered at first");
    page.click(".more-exports summary");
    assert_downloads_match_cli(&mut page, lab);
    assert_svgs_are_standalone(&mut page, lab);
    page.finish();
}

fn assert_downloads_match_cli(page: &mut Page, lab: &Lab) {
    let session = faultscope_catalogue::open(&spec_at_step(lab, current_step(page))).unwrap();
    let step_count = session.len();
    let (name, run) = download(page, "run");
    assert_eq!(name, format!("{}-{}-s7-run.run", lab.id, lab.variants[0].info().id));
    assert_eq!(run, faultscope_export::run_file(&session));
    assert_eq!(
        download(page, "events").1,
        capture_output(|out| faultscope_export::events(&session, step_count, out)),
        "{}",
        lab.id
    );
    assert_eq!(
        download(page, "states").1,
        capture_output(|out| faultscope_export::states(&session, step_count, out)),
        "{}",
        lab.id
    );
    assert_eq!(
        download(page, "history").1,
        capture_output(|out| faultscope_export::history(&session, step_count, out))
    );
    assert_eq!(
        download(page, "shiviz").1,
        capture_output(|out| faultscope_export::shiviz(&session, step_count, Lang::En, out)),
        "{}",
        lab.id
    );
}

fn png_export_has_double_resolution() {
    let mut page = open_share(raft(), 60);
    page.click("[data-export=picture-2x]");
    page.wait_for("window.blobs.some(it => it.type === 'image/png') && window.downloadName");
    let name = page.eval("window.downloadName");
    assert_eq!(name, format!("raft-{}-s7-picture-2x.png", raft().variants[0].info().id));
    let png_info = page.eval(
        "createImageBitmap(window.blobs.find(it => it.type === 'image/png')).then(picture => {
            const canvas = new OffscreenCanvas(picture.width, picture.height);
            const context = canvas.getContext('2d');
            context.drawImage(picture, 0, 0);
            const { data } = context.getImageData(0, 0, picture.width, picture.height);
            return [picture.width, picture.height, new Set(new Uint32Array(data.buffer)).size > 20];
        })",
    );
    assert_eq!(png_info, json!([1520, 1040, true]), "the PNG should be double size and not blank");
    page.finish();
}

/// Opens the share sheet with a short time span. Returns the page and the animation's duration in milliseconds, for
/// frames of `frame_ms`.
fn open_short_animation(frame_ms: u32) -> (Page, u32) {
    let mut page = open_share(raft(), 20);
    for (id, value) in [("span-from", 1), ("span-until", 3)] {
        page.eval(&format!(
            "Object.assign(document.getElementById('{id}'), {{ value: {value} }})
                .dispatchEvent(new InputEvent('input', {{ bubbles: true }}))"
        ));
    }
    page.settle();
    let session = faultscope_catalogue::open(&spec_at_step(raft(), 20)).expect("the run should open");
    let timing = AnimationOptions::new(TimeWindow { from_us: 1_000, until_us: 3_000 });
    let timeline = Timeline::of_run(&session, &timing, &RenderOptions::default(), frame_ms, None);
    (page, timeline.remaining_frames() * timeline.frame_ms())
}

fn gif_export_is_loaded_on_demand_and_decodes() {
    let (mut page, duration_ms) = open_short_animation(faultscope_export::GIF_FRAME_MS);
    let requests = page.requests();
    assert!(
        !requests.iter().any(|url| url.contains("/gif-") || url.contains("video-encoder")),
        "{requests:?}"
    );
    page.click("[data-format=gif]");
    page.wait_for("window.downloadName?.endsWith('-s7-animation.gif')");
    let decoded = page.eval(
        "(async () => {
            const decoder = new ImageDecoder({ data: await window.blobs.at(-1).arrayBuffer(), type: 'image/gif' });
            await decoder.tracks.ready;
            const context = new OffscreenCanvas(800, 568).getContext('2d');
            let durationUs = 0, size;
            for (let frameIndex = 0; frameIndex < decoder.tracks.selectedTrack.frameCount; frameIndex++) {
                const { image } = await decoder.decode({ frameIndex });
                [durationUs, size] = [durationUs + image.duration, [image.displayWidth, image.displayHeight]];
                context.drawImage(image, 0, 0);
                image.close();
            }
            const { data } = context.getImageData(0, 0, 800, 568);
            return [size, durationUs / 1000, [...data.slice(0, 4)], new Set(new Uint32Array(data.buffer)).size > 20];
        })()",
    );
    assert_eq!(decoded, json!([[800, 568], duration_ms / 10 * 10, [255, 254, 251, 255], true]));
    page.finish();
}

fn video_export_has_its_duration_and_is_seekable() {
    let (mut page, duration_ms) = open_short_animation(40);
    page.click("[data-format=video]");
    // Encoding takes real time, and then Mediabunny waits for one short timer.
    page.wait_for("await harness.advance(50), /-s7-animation\\.(mp4|webm)$/.test(window.downloadName)");
    let url = page.eval(
        "new Promise(resolve => Object.assign(new FileReader(), { onload: event => resolve(event.target.result) })
            .readAsDataURL(window.blobs.at(-1)))",
    );
    // The site's Content Security Policy allows no media.
    page.navigate_to_blank();
    let played = page.eval(&format!(
        "(async () => {{
            const video = Object.assign(document.createElement('video'), {{ src: {url} }});
            const next = name => new Promise((resolve, onerror) => Object.assign(video, {{ [name]: resolve, onerror }}));
            await next('onloadeddata');
            video.currentTime = video.duration / 2;
            await next('onseeked');
            return [video.videoWidth, video.videoHeight, video.currentTime > 0, Math.abs(1000 * video.duration - {duration_ms}) < 20];
        }})()"
    ));
    assert_eq!(played, json!([1600, 1136, true, true]));
    page.finish();
}

fn export_can_be_cancelled_and_explains_a_missing_encoder() {
    let (mut page, _) = open_short_animation(faultscope_export::GIF_FRAME_MS);
    // The export cannot get past a slice until the test lets it.
    page.eval("window.nextTask = faultscopeHost.nextTask, true");
    page.eval("faultscopeHost.nextTask = () => new Promise(resolve => { window.resume = resolve; }), true");
    page.click("[data-format=gif]");
    page.wait_for(
        "document.querySelector('.animation-downloads progress')?.value > 0 || void window.resume?.()",
    );
    assert_eq!(page.eval("document.querySelector('[data-format=gif]').textContent"), "Cancel");
    page.click("[data-format=gif]");
    page.eval("window.resume(), window.resume = null, true");
    page.wait_for("!document.querySelector('.animation-downloads progress')");
    assert_eq!(page.eval("window.resume"), Value::Null, "the export should have ended");
    page.eval("faultscopeHost.nextTask = nextTask, delete window.VideoEncoder");
    page.click("[data-format=video]");
    page.wait_for(
        "document.querySelector('.animation-downloads .error-text').textContent.includes('no video encoder')",
    );
    assert_eq!(page.eval("window.blobs.length"), 0);
    page.finish();
}

/// Returns a script that flips these bits of each byte that is read from a canvas.
fn scramble_canvas_js(bits: u8) -> String {
    format!(
        "window.readPixels ??= CanvasRenderingContext2D.prototype.getImageData;
        CanvasRenderingContext2D.prototype.getImageData = function (...area) {{
            const pixels = readPixels.apply(this, area);
            pixels.data.set(pixels.data.map(it => it ^ {bits}));
            return pixels;
        }}, true"
    )
}

fn exports_refuse_a_scrambled_canvas() {
    for button in ["[data-export=picture-2x]", "[data-format=gif]", "[data-format=video]"] {
        let mut page = open_share(raft(), 20);
        page.eval(&scramble_canvas_js(0x55));
        page.click(button);
        page.wait_for("document.querySelector('.downloads').textContent.includes('Export SVG instead')");
        assert_eq!(page.eval("window.blobs.length"), 0, "{button}");
        assert!(download(&mut page, "picture").1.contains("<svg"));
        // Noise in the lowest bit is invisible.
        page.eval(&scramble_canvas_js(1));
        page.click("[data-export=picture-2x]");
        page.wait_for("window.downloadName.endsWith('.png')");
        page.finish();
    }
}

fn download_in_a_frame_offers_another_way() {
    let mut page = open_share(raft(), 20);
    let (name, text) = download(&mut page, "picture");
    assert_eq!(page.eval("document.querySelector('.manual-save')"), Value::Null, "only a frame needs it");
    page.finish();

    let fixture = EmbedFixture::new();
    let frame = format!(
        "<!doctype html><link rel=icon href=data:,><iframe sandbox='allow-scripts allow-same-origin allow-forms allow-popups'
            width=1200 height=700 src='faultscope/#{}'></iframe>",
        spec_at_step(raft(), 20)
    );
    fs::write(fixture.folder.path().join("frame.html"), frame).unwrap();
    let url = format!("{}frame.html", fixture.site.url());
    let mut page = Page::open_url(&fixture.site.origin(), &url, View::DESKTOP);
    let find = |selector: &str| format!("frames[0].document.querySelector('{selector}')");
    let press = |page: &mut Page, selector: &str| {
        page.wait_for(&find(selector));
        page.eval(&format!("{}.click()", find(selector)));
    };
    page.wait_for(&find("canvas[data-painted]"));
    press(&mut page, ".toolbar .share");
    press(&mut page, "[data-export=picture]");
    press(&mut page, ".manual-save summary");
    let offered = page.eval(&format!("{}.value", find(".manual-save textarea")));
    // The picture names the site's address, which differs.
    let shapes = |svg: &str| svg.matches('<').count();
    assert_eq!(shapes(offered.as_str().unwrap()), shapes(&text));
    page.wait_for(&format!("{}.textContent.includes('{name}')", find(".manual-save label")));
    press(&mut page, ".manual-save .copy");
    page.wait_for(&format!("{}.textContent", find(".manual-save [role=status]")));
    assert_eq!(
        page.eval(&format!("(it => it.selectionEnd === it.value.length)({})", find(".manual-save textarea"))),
        true
    );

    press(&mut page, "[data-export=picture-2x]");
    page.wait_for(&format!("{}.value === frames[0].location.href", find(".manual-save textarea")));
    press(&mut page, ".manual-save > button");
    page.wait_for(&format!("!{}", find(".manual-save")));
    drop(page.close()); // The browser reports the blocked downloads in the console.
}

fn share_sheet_imports_run_file() {
    let last = LABS[LABS.len() - 1];
    let mut page = open_share(raft(), 20);
    let choose_file = |page: &mut Page, text: &str| {
        page.eval(&format!(
            "(() => {{
                const files = new DataTransfer();
                files.items.add(new File([{}], 'some.run'));
                const input = document.querySelector('.open-file input[type=file]');
                input.files = files.files;
                return input.dispatchEvent(new Event('change', {{ bubbles: true }}));
            }})()",
            Value::from(text)
        ))
    };
    let filtered = page.eval("document.querySelector('input[type=file][accept]')");
    assert_eq!(filtered, Value::Null, "iOS would not offer a file whose extension it does not know");
    choose_file(&mut page, "nowhere:x");
    page.wait_for("document.querySelector('.open-file .error-text').textContent.includes('nowhere')");
    assert_eq!(current_step(&mut page), 20, "an invalid file should leave the run unchanged");
    choose_file(&mut page, &spec_at_step(last, 21));
    wait_for_lab(&mut page, last.id);
    page.wait_for("document.querySelector('.app').dataset.step === '21'");
    page.finish();
}

/// Parses SVG in the browser. Returns the parse error (null if none) and the element count.
fn parse_svg(page: &mut Page, text: &str) -> (Value, u64) {
    let quoted = Value::from(text);
    let result = page.eval(&format!(
        "(() => {{
            const parsed = new DOMParser().parseFromString({quoted}, 'image/svg+xml');
            const error = parsed.querySelector('parsererror');
            return [error && error.textContent, parsed.querySelectorAll('*').length];
        }})()"
    ));
    (result[0].clone(), result[1].as_u64().unwrap())
}

fn assert_svgs_are_standalone(page: &mut Page, lab: &Lab) {
    let files = ["picture", "spacetime", "animation"].map(|export| (export, download(page, export)));

    // The site's Content Security Policy would apply to the images' style sheets.
    page.navigate_to_blank();
    for (export, (name, text)) in files {
        assert!(name.ends_with(&format!("-{export}.svg")), "{name}");
        let (parse_error, elements) = parse_svg(page, &text);
        assert_eq!(parse_error, Value::Null, "{}: {export}", lab.id);
        assert!(elements > 20, "{}: {export} has {elements} elements", lab.id);
        let width = page.eval(&format!(
            "new Promise((resolve, reject) => {{
                    const image = new Image();
                    image.onload = () => resolve(image.naturalWidth);
                    image.onerror = () => reject(new Error('not shown'));
                    image.src = 'data:image/svg+xml;charset=utf-8,' + encodeURIComponent({});
                }})",
            Value::from(text.as_str())
        ));
        assert!(width.as_u64().is_some_and(|width| width >= 700), "{}: {export}: {width}", lab.id);
    }
    let malformed = parse_svg(page, "<svg xmlns='http://www.w3.org/2000/svg'><g></svg>").0;
    assert!(malformed.is_string(), "malformed XML should be rejected");
}

fn animation_respects_reduced_motion() {
    let lab = raft();
    let session = faultscope_catalogue::open(&spec_at_step(lab, 120)).unwrap();
    let mut page = open_share(lab, 120);
    let (_, animation) = download(&mut page, "animation");
    assert!(TimeWindow::around_cursor(&session).from_us < TimeWindow::around_cursor(&session).until_us);

    // Inline the SVG to inspect its computed styles, in a blank page because the site's CSP blocks foreign
    // style sheets.
    page.navigate_to_blank();
    let count_animations = |page: &mut Page| {
        let result = page.eval(&format!(
            "(() => {{
                document.querySelector('#exported-animation')?.remove();
                const holder = document.createElement('div');
                holder.id = 'exported-animation';
                holder.innerHTML = {};
                document.body.append(holder);
                const moving = [...holder.querySelectorAll('.frames > *')].filter(it => getComputedStyle(it).getPropertyValue('--k'));
                const running = moving.filter(it => getComputedStyle(it).animationName !== 'none').length;
                return [moving.length, running];
            }})()",
            Value::from(animation.as_str())
        ));
        (result[0].as_u64().unwrap(), result[1].as_u64().unwrap())
    };
    let (groups, running) = count_animations(&mut page);
    assert!(groups > 50 && running == groups, "{running} of {groups} groups move");
    page.set_view(View { reduced_motion: true, ..View::DESKTOP });
    let (groups, running) = count_animations(&mut page);
    assert!(groups > 50 && running == 0, "{running} of {groups} groups animate despite reduced motion");
    page.finish();
}

fn mermaid_parses_export_of_every_lesson() {
    let folder = std::env::var_os("FAULTSCOPE_MERMAID")
        .expect("FAULTSCOPE_MERMAID should name the Mermaid directory; run `cargo xtask test browser`");
    let site = serve(folder.into());
    let mut page = Page::open_url(&site.origin(), &site.url(), View::DESKTOP);
    page.wait_for("typeof mermaid === 'object'");
    let diagram_type = |page: &mut Page, text: &str| {
        let result = page.eval(&format!(
            "mermaid.parse({}).then(found => found.diagramType, error => 'refused: ' + error)",
            Value::from(text)
        ));
        result.as_str().unwrap().to_owned()
    };
    // Parsing is slow and each line is a statement, so skip lines that differ from earlier ones only in numbers.
    let mut seen = std::collections::BTreeSet::new();
    let mut parsed = 0;
    for lab in LABS {
        let lessons = lab.lessons.iter().map(|source| Lesson::parse(source.text).unwrap().run);
        for run in lessons.chain([spec_at_step(lab, 0).parse().unwrap()]) {
            let mut session = faultscope_catalogue::open_spec(&run).unwrap();
            session.play_ahead(3_000_000, 20_000);
            for lang in Lang::ALL {
                let text = capture_output(|out| {
                    faultscope_export::mermaid(&session, session.len(), lang, out).map(|_| ())
                });
                let (header, body) = text.split_once('\n').unwrap();
                let mut is_new = |line: &str| seen.insert(line.replace(|ch: char| ch.is_ascii_digit(), ""));
                let lines: Vec<&str> = body.lines().filter(|line| is_new(line) || is_exhaustive()).collect();
                if !lines.is_empty() {
                    let text = format!("{header}\n{}\n", lines.join("\n"));
                    assert_eq!(diagram_type(&mut page, &text), "sequence", "{run}");
                    let malformed = text.replacen("->>", "-", 1);
                    assert!(
                        text == malformed || diagram_type(&mut page, &malformed).starts_with("refused"),
                        "{run}"
                    );
                    parsed += 1;
                }
            }
        }
    }
    assert!(parsed >= 2 * LABS.len());
    page.finish();
}

/// Drops a file on the page. `bytes` is a JavaScript expression for its contents.
fn drop_file(page: &mut Page, bytes: &str) {
    page.eval(&format!(
        "(() => {{
            const dataTransfer = new DataTransfer();
            dataTransfer.items.add(new File([{bytes}], 'some.run'));
            const drop = new DragEvent('drop', {{ bubbles: true, cancelable: true, dataTransfer }});
            document.querySelector('.app').dispatchEvent(drop);
            return drop.defaultPrevented;
        }})()"
    ));
}

fn dropped_run_file_opens_on_any_page() {
    let (first, last) = (raft(), LABS[LABS.len() - 1]);
    let mut page = Page::open("", View::DESKTOP);
    drop_file(&mut page, &Value::from(format!("\u{feff}#{}\r\n", spec_at_step(first, 33))).to_string());
    wait_for_lab(&mut page, first.id);
    assert_eq!(current_step(&mut page), 33);
    drop_file(&mut page, &Value::from(spec_at_step(last, 21)).to_string());
    wait_for_lab(&mut page, last.id);
    page.wait_for("document.querySelector('.app').dataset.step === '21'");
    // An invalid file shows an error and leaves the run unchanged.
    drop_file(&mut page, "new Uint8Array([137, 80, 78, 71, 0, 255])");
    page.wait_for("document.querySelector('.error-card')?.innerText.includes('UTF-8')");
    drop_file(&mut page, "new Uint8Array(300 * 1024)");
    page.wait_for("document.querySelector('.error-card')?.innerText.includes('256 KB')");
    drop_file(&mut page, "'nowhere:x'");
    page.wait_for("document.querySelector('.error-card')?.innerText.includes('nowhere')");
    assert_eq!(current_step(&mut page), 21);
    page.finish();
}
