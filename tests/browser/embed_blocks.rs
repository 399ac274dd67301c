//! How the embeds' script reads a page's blocks, and that it leaves the page working as before.

use super::embed::EmbedFixture;
use crate::prelude::*;

checks![
    Once(block_is_read_as_its_reader_sees_it),
    Once(numbers_and_indentation_of_a_block_are_kept),
    Once(figure_has_its_authors_names_however_they_are_typed),
    Once(plain_page_keeps_its_nodes_and_can_fold_a_figure),
    Once(link_to_a_block_leads_to_its_figure),
    Once(lesson_file_must_be_utf8)
];

/// Whether no node of the page has a redefined property by which scripts walk a document.
pub(crate) const HAS_OWN_NODES_JS: &str = "(function check(node) {
    return ['nextSibling', 'nodeType'].every(name => !Object.hasOwn(node, name)) && [...node.childNodes].every(check);
})(document)";

const BLOCK: &str = "lab raft\nnames a, b, c\n\ncontrol crash-leader";

fn block_is_read_as_its_reader_sees_it() {
    let fixture = EmbedFixture::new();
    let themes = include_str!("themes.html");
    let misread = format!(
        "[...document.querySelectorAll('section')]
            .map(it => [it.title, ...[...it.querySelectorAll('fault-scope')].map(it => it.source.trim())])
            .filter(([_, ...sources]) => sources.length !== 1 || sources[0] !== {})",
        json!(BLOCK)
    );
    // A tab or slide that is not shown has the same blocks.
    for style in ["", "display: none", "opacity: 0"] {
        let html = format!("<main style='{style}'>{themes}</main>");
        let mut page = fixture.open_cards(&html, View::DESKTOP);
        assert_eq!(page.eval(&misread), json!([]), "{style}");
        let shown = "[...document.querySelectorAll('section')].map(it => it.innerText.trim()).join('')";
        if style.is_empty() {
            // A theme's script may run last.
            page.eval("for (const it of document.querySelectorAll('pre')) it.insertAdjacentHTML('beforeend', '<button>copy</button>')");
            page.settle();
            assert_eq!(page.eval(&misread), json!([]), "with buttons");
            assert_eq!(page.eval(shown), "", "no line number or label should remain");
        }
        page.finish();
    }
}

fn numbers_and_indentation_of_a_block_are_kept() {
    let fixture = EmbedFixture::new();
    let html = "<div style='visibility: hidden; user-select: none; cursor: pointer'>
        <pre class=faultscope><i>1</i>step\n<i>2</i>&nbsp;&nbsp;<u>text:</u> <b>2</b> of\n<i>3</i><b>    3</b> servers</pre></div>";
    let mut page = fixture.open_cards(html, View::DESKTOP);
    assert_eq!(
        page.eval("document.querySelector('fault-scope').source"),
        "step\n  text: 2 of\n    3 servers"
    );
    page.finish();
}

fn figure_has_its_authors_names_however_they_are_typed() {
    let fixture = EmbedFixture::new();
    for html in [
        "<pre class=faultscope>lab&nbsp;raft\nnames&nbsp;oslo，paris，madrid\ncontrol&nbsp;crash-leader</pre>",
        "<fault-scope><div><pre>lab raft\nnames oslo, paris, madrid\ncontrol crash-leader\n<i style='position: absolute'>Copy</i></pre>
         <button>Copy</button></div></fault-scope>",
    ] {
        let mut page = fixture.open_html(html, View::DESKTOP);
        page.wait_for("document.querySelector('fault-scope').ready");
        let run = page.eval("document.querySelector('fault-scope').currentRun");
        assert!(run.as_str().unwrap().contains("n1=oslo;n2=paris;n3=madrid"), "{html}: {run}");
        assert_eq!(page.eval("document.body.innerText.trim()"), "", "{html}");
        page.finish();
    }
}

fn plain_page_keeps_its_nodes_and_can_fold_a_figure() {
    let fixture = EmbedFixture::new();
    // The comments are those of a framework that only ran on the server.
    let content =
        format!("<!--[--><h2>A</h2><pre class=faultscope>{BLOCK}</pre><p>Text</p><h2>B</h2><!--]-->");
    let mut page = fixture.open_cards(&format!("<main id=app>{content}</main>"), View::DESKTOP);
    assert_eq!(page.eval(HAS_OWN_NODES_JS), true);
    // This is how jQuery's `nextUntil` walks.
    page.eval(
        "for (let node = app.querySelector('h2').nextSibling; node.localName !== 'h2'; node = node.nextSibling)
            if (node.nodeType === 1) node.style.display = 'none'",
    );
    assert_eq!(page.eval("app.querySelector('fault-scope').checkVisibility()"), false);
    let markup =
        "app.innerHTML.replace(/<fault-scope.*fault-scope>| style=\".*?\"/gs, '').replaceAll('\"', '')";
    assert_eq!(page.eval(markup), content);
    page.finish();
}

fn link_to_a_block_leads_to_its_figure() {
    let fixture = EmbedFixture::new();
    let is_at = |index: usize| {
        format!(
            "Math.abs(document.querySelectorAll('fault-scope')[{index}]?.getBoundingClientRect().top) <= 20"
        )
    };
    for layout in ["block", "grid"] {
        let html = format!(
            "<a id=link href=#fig3 style='position: fixed'>Figure 3</a><main style='display: {layout}; padding: 900px 0'>
             <pre class=faultscope>{BLOCK}</pre><pre class=faultscope><code id=图2>{BLOCK}</code></pre>
             <pre class=faultscope id=fig3 tabindex=0>{BLOCK}</pre><p>Text</p></main>"
        );
        let mut page = fixture.open_cards(&html, View::DESKTOP);
        page.set_hash("#图2");
        page.wait_for(&is_at(1));
        // The second click does not change the address.
        for _ in 0..2 {
            page.eval("scrollTo(0, 0)");
            page.click("#link");
            page.wait_for(&is_at(2));
        }
        assert_eq!(
            page.eval("fig3.focus(), [document.activeElement === fig3, fig3.innerText]"),
            json!([false, ""])
        );
        page.navigate_to_blank();
        page.navigate(&format!("{}host.html#fig3", fixture.site.url()));
        page.wait_for(&is_at(2));
        page.finish();
    }
}

fn lesson_file_must_be_utf8() {
    let fixture = EmbedFixture::new();
    let lesson = "title A\nrun raft:basic;r1;s42\nname n1 Zürich\nstep\n  until time >= 1ms\n  text: B";
    let windows_1252: Vec<u8> = lesson.chars().map(|character| u8::try_from(character).unwrap()).collect();
    let utf16 = format!("\u{feff}{lesson}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    let with_mark = format!("\u{feff}{lesson}").into_bytes();
    let mut page = fixture.open_cards("<fault-scope></fault-scope>", View::DESKTOP);
    let refusal = "invalid UTF-8; save the file as UTF-8";
    for (name, bytes, expected) in
        [("a", windows_1252, refusal), ("b", utf16, refusal), ("c", with_mark, "Zürich")]
    {
        fs::write(fixture.folder.path().join(format!("{name}.lesson")), bytes).unwrap();
        let outcome = page.eval(&format!(
            "(it => (it.setAttribute('lesson-src', '{name}.lesson'), it.pause())
                .then(() => frameOf('fault-scope').contentWindow.faultscope_scene_svg(), error => error.message))(document.querySelector('fault-scope'))"
        ));
        assert!(outcome.as_str().unwrap().contains(expected), "{name}: {outcome}");
    }
    page.finish();
}
