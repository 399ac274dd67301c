//! Lessons by other authors: recorded in the page, carried in a link or a file, and embedded.

use faultscope_lesson::import;

use super::embed::EmbedFixture;
use crate::prelude::*;

checks![
    Once(recorded_lesson_survives_a_reload_and_plays_from_its_link),
    Once(dropped_lesson_opens_as_plain_text),
    Once(fenced_blocks_of_each_highlighter_are_upgraded),
    Once(markup_of_each_host_becomes_a_figure),
    Once(errors_are_shown_in_place),
    Once(lesson_fits_a_documentation_column)
];

const LESSON: &str = "title Our outage
run raft:basic;r1;s42;servers=3;clients=0
name n2 Virginia

step
  until any.role = leader as L
  pace instant
  text: {L} leads <b>now</b>.
";

const NARRATION: &str = "document.querySelector('.narration')?.textContent";

fn add_caption(page: &mut Page, text: &str) {
    let count = page.eval("document.querySelectorAll('.captions li').length");
    page.click(".add-caption");
    page.wait_for(&format!(
        "document.activeElement === document.querySelectorAll('.captions textarea')[{count}]"
    ));
    page.type_text(text);
    page.wait_for(&format!("document.querySelector('#lesson-block')?.value.includes('{text}')"));
}

fn recorded_lesson_survives_a_reload_and_plays_from_its_link() {
    let mut page =
        Page::open_in_new_context("#raft:basic;r1;s42;servers=3;@400000crash.n2;t30", View::DESKTOP);
    choose_from_menu(&mut page, ".share");
    page.wait_for("document.querySelector('.sheet .record')");
    page.click(".sheet .record");
    page.wait_for("document.querySelector('.recorder')");
    add_caption(&mut page, "Before");
    page.eval("document.activeElement.blur(), true");
    page.key("End");
    page.wait_for("Number(document.querySelector('.app').dataset.nowUs) > 400000");
    // Stop between two steps, at a time that a link does not store.
    page.key("Space");
    page.wait_for("document.querySelector('.app').dataset.playing === 'true'");
    page.advance(100);
    page.key("Space");
    page.wait_for("document.querySelector('.app').dataset.playing === 'false'");
    let now_us = page.eval("document.querySelector('.app').dataset.nowUs");
    add_caption(&mut page, "After");
    let block = page.eval("document.querySelector('#lesson-block').value");
    assert!(block.as_str().unwrap().contains("  until time >= 400ms\n  do crash.n2\n"), "{block}");

    page.fast_forward_until("location.hash.includes('record')");
    page.eval("window.isBefore = true, setTimeout(() => location.reload()), true");
    page.wait_for("!window.isBefore && document.querySelector('#lesson-block')");
    assert_eq!(page.eval("document.querySelector('#lesson-block').value"), block);
    page.fast_forward_until(&format!("document.querySelector('.app').dataset.nowUs === {now_us}"));
    page.click(".names summary");
    page.click(".names label:nth-of-type(2) input");
    page.type_text("Oslo");
    page.wait_for("faultscope_scene_svg().includes('Oslo')");
    let (link, step) =
        ("document.querySelector('#lesson-link').value", "document.querySelector('.app').dataset.step");
    let (link, recorded_step) = (page.eval(link), page.eval(step));

    page.click(".preview-lesson");
    page.wait_for(&format!("{NARRATION} === 'Before'"));
    page.click(".end-preview");
    page.wait_for(&format!("document.querySelector('.recorder') && {step} === {recorded_step}"));
    assert_eq!(page.eval("document.querySelector('.diverging')"), Value::Null);

    page.eval(&format!("location.href = {link}, true"));
    page.wait_for(&format!(
        "{NARRATION} === 'Before' && document.querySelector('.user-content')?.checkVisibility()"
    ));
    page.finish();
}

fn dropped_lesson_opens_as_plain_text() {
    let mut page = Page::open("", View::DESKTOP);
    let drop_file = |page: &mut Page, text: &str| {
        page.eval(&format!(
            "(dataTransfer => {{
                dataTransfer.items.add(new File([{}], 'own.lesson'));
                return document.body.dispatchEvent(new DragEvent('drop', {{ dataTransfer, bubbles: true, cancelable: true }}));
            }})(new DataTransfer())",
            Value::from(text)
        ));
    };
    drop_file(&mut page, &LESSON.replace("until", "untl"));
    page.wait_for("document.querySelector('.error-card')?.textContent.includes('line 6')");
    drop_file(&mut page, LESSON);
    page.wait_for(&format!(
        "{NARRATION} === 'Virginia leads <b>now</b>.' && document.querySelector('.user-content')"
    ));
    page.wait_for("faultscope_scene_svg().includes('Virginia')");
    // The address bar keeps the lesson.
    page.fast_forward_until("location.hash.includes('plesson_lesson_1')");
    let link = page.eval("location.hash.slice(1)");
    assert_eq!(import::resolve_link(link.as_str().unwrap()).unwrap().1.as_deref(), Some(LESSON));
    page.finish();
}

fn escape(text: &str) -> String {
    text.replace('<', "&lt;")
}

fn fenced_blocks_of_each_highlighter_are_upgraded() {
    let (fixture, text) = (EmbedFixture::new(), escape(LESSON.trim_end()));
    let lines: Vec<String> =
        text.lines().map(|line| format!("<span class=token-line>{line}<br></span>")).collect();
    let lines = lines.concat();
    let html = format!(
        "<pre><code class=language-faultscope>{text}</code></pre>
         <pre data-lang=faultscope><code class=lang-faultscope>{text}</code></pre>
         <pre class='src src-faultscope'>{text}</pre>
         <div class=highlight-faultscope><div class=highlight><pre>{text}</pre></div></div>
         <div class=language-faultscope><span class=lang>faultscope</span><pre><code>{text}</code></pre></div>
         <div class=language-faultscope><pre class=language-faultscope><code>{lines}</code></pre></div><main></main>"
    );
    let mut page = fixture.open_cards(&html, View::DESKTOP);
    let sources = page.eval("[...document.querySelectorAll('fault-scope')].map(it => it.source)");
    assert_eq!(sources, json!(vec![LESSON.trim_end(); 6]));
    assert_eq!(page.eval("[...document.querySelectorAll('pre')].some(it => it.checkVisibility())"), false);
    // Client-side navigation replaces the blocks.
    page.eval(
        "document.querySelectorAll('body > pre, body > div').forEach(it => it.remove()),
         document.querySelector('main').innerHTML = '<pre class=faultscope>raft\\nstart 20ms\\ncaption A clip</pre>', true",
    );
    page.wait_for("document.querySelectorAll('fault-scope').length === 1");
    assert_eq!(
        page.eval("(it => it.pause().then(() => it.currentTime))(document.querySelector('fault-scope'))"),
        0.02
    );
    page.finish();
}

/// Each file in `hosts` has what a generator made of one block: as a fence, as `<pre>`, or both.
fn markup_of_each_host_becomes_a_figure() {
    let files = fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/hosts")).unwrap();
    let html = String::from_iter(files.map(|file| fs::read_to_string(file.unwrap().path()).unwrap()));
    let fixture = EmbedFixture::new();
    let mut page = fixture.open_cards(&html, View::DESKTOP);
    let text_without_script =
        format!("new DOMParser().parseFromString({}, 'text/html').body.textContent", json!(html));
    assert_eq!(page.eval("document.body.textContent"), page.eval(&text_without_script));
    let sources = page.eval("[...document.querySelectorAll('fault-scope')].map(it => it.source.trim())");
    assert_eq!(
        sources,
        json!(vec!["lab raft\nnames a, b, c\n\ncontrol crash-leader"; html.matches("<pre").count()])
    );
    assert_eq!(
        page.eval(
            "[...document.querySelectorAll('pre, button, .example-wrap')].some(it => it.checkVisibility())"
        ),
        false
    );
    page.finish();
}

fn errors_are_shown_in_place() {
    let fixture = EmbedFixture::new();
    fs::write(fixture.folder.path().join("never.lesson"), LESSON.replace(" as L", " and time >= 99s as L"))
        .unwrap();
    let source = |text: String| format!("<fault-scope><pre>\n{}</pre></fault-scope>", escape(&text));
    let cases = [
        (source(LESSON.replace("until", "untl")), "line 6: unexpected keyword".to_owned()),
        (source(LESSON.replace("servers=3", "srevers=3")), "line 2: ".to_owned()),
        (source(LESSON.replace("any.role = leader", "time >= 99s")), "line 6: unexpected “as”".to_owned()),
        (source("raft\nstrat 1s".to_owned()), "line 2: unknown keyword “strat”".to_owned()),
        (
            "<fault-scope lesson-src=never.lesson></fault-scope>".to_owned(),
            "line 6: “any.role = leader and time >= 99s".to_owned(),
        ),
        (
            "<fault-scope lesson-src=no.lesson></fault-scope>".to_owned(),
            format!("{}no.lesson", fixture.site.url()),
        ),
        (
            "<fault-scope lab=raft lesson=ours></fault-scope>".to_owned(),
            "no lesson or puzzle “ours”".to_owned(),
        ),
        (
            "<fault-scope height=640 lab=raft start=2s end=1s></fault-scope>".to_owned(),
            "after its start".to_owned(),
        ),
    ];
    let mut page =
        fixture.open_cards(&cases.iter().map(|(html, _)| &**html).collect::<String>(), View::DESKTOP);
    for (html, part) in cases {
        let message = page.eval("document.querySelector('fault-scope').play().catch(error => error.message)");
        assert!(message.as_str().is_some_and(|message| message.contains(&part)), "{html}: {message}");
        page.wait_for(&format!(
            "(cardOf('fault-scope') ?? inside('fault-scope').body).innerText.includes({message})"
        ));
        let is_in_view = "(inside('fault-scope')?.querySelector('[role=alert]').getBoundingClientRect().bottom ?? 0) <= 640";
        assert_eq!(page.eval(is_in_view), true, "{html}");
        page.eval("document.querySelector('fault-scope').remove(), true");
    }
    let errors = page.close();
    assert!(errors.iter().all(|error| error.contains("no.lesson") || error.contains("/ours.")), "{errors:?}");
}

fn lesson_fits_a_documentation_column() {
    let fixture = EmbedFixture::new();
    let html = format!("<body style='width:700px'><fault-scope><pre>{}</pre></fault-scope>", escape(LESSON));
    let mut page = fixture.open_html(&html, View::DESKTOP);
    page.eval("document.querySelector('fault-scope').play()");
    page.wait_for("inside('fault-scope')?.querySelector('.lesson:not(.animating) .lesson-nav')");
    let shown = page.eval(
        "(find => [find('.lesson h2').textContent, getComputedStyle(find('.lesson h2')).clipPath, find('.diagram-canvas').clientWidth >= 430,
            find('.user-content').checkVisibility(), find('.lesson').innerText.includes('Leave')])
         (selector => inside('fault-scope').querySelector(selector))",
    );
    assert_eq!(shown, json!(["Our outage", "none", true, false, false]));
    page.eval("document.querySelector('fault-scope').next()");
    assert_eq!(page.eval("document.querySelector('fault-scope').ended"), true);
    page.eval("inside('fault-scope').querySelector('.lesson-end .btn:last-child').click(), true");
    page.wait_for("inside('fault-scope').querySelector('.lesson-nav')");
    page.finish();
}
