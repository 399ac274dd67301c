//! A browser's page translation, which rewrites the nodes that Yew has rendered.

use crate::prelude::*;

checks![Once(translated_page_has_the_same_text_as_the_original)];

const TRANSLATORS_JS: &str = include_str!("translators.js");

/// The lesson's next move: an answer if a question is open, and otherwise the main button.
const CONTINUE_JS: &str = "(document.querySelector('.prompt .option:enabled')
    ?? document.querySelector('.lesson-nav .primary'))?.click()";

/// Presses the space bar for the page, since a focused button would take the real key.
const TOGGLE_PLAY_JS: &str =
    "document.body.dispatchEvent(new KeyboardEvent('keydown', { key: ' ', bubbles: true }))";

/// A page that a translator, if any, processes after every change.
struct Visit {
    page: Page,
    translator: Option<&'static str>,
    /// The page's characters after each change.
    snapshots: Vec<Value>,
}

impl Visit {
    fn record(&mut self) {
        self.page.settle();
        if let Some(name) = self.translator {
            self.page.eval(&format!("translatePage('{name}')"));
        }
        self.snapshots.push(self.page.eval("pageCharacters()"));
    }

    fn click(&mut self, selector: &str) {
        self.page.wait_for(&format!("document.querySelector('{selector}')"));
        self.record();
        self.page.eval(&format!("document.querySelector('{selector}').click()"));
        self.record();
    }

    /// Records during a pause, because the panels lag behind a playing run by a varying number of frames.
    fn play(&mut self, duration_ms: u32) {
        self.page.advance(duration_ms);
        if app_data(&mut self.page, "playing") == "false" {
            return self.record();
        }
        self.page.eval(TOGGLE_PLAY_JS);
        self.page.wait_for("document.querySelector('.app').dataset.playing === 'false'");
        self.record();
        self.page.eval(TOGGLE_PLAY_JS);
    }
}

/// Goes through a lesson, *Play*, a practice question and the home page, and returns the snapshots.
fn visit(translator: Option<&'static str>) -> Vec<Value> {
    let page = Page::open_with_script("?lesson=first-election#raft", View::DESKTOP, TRANSLATORS_JS);
    let mut visit = Visit { page, translator, snapshots: Vec::new() };
    visit.page.wait_for("document.querySelector('.lesson-nav')");
    for _ in 0..16 {
        visit.play(250);
        visit.page.eval(CONTINUE_JS);
    }
    visit.page.set_hash("raft:basic;r1;s42;t60");
    wait_for_step(&mut visit.page, 60);
    visit.page.set_hash("play:raft");
    visit.click(".direct-controls button:enabled");
    (0..4).for_each(|_| visit.play(250));
    visit.page.set_hash("practice:ring/join/1");
    visit.click(".figure-choice button");
    visit.click(".question-check");
    visit.page.set_hash("");
    visit.click(".home-page .toolbar button[lang^=zh]");
    visit.click(".home-page .toolbar button[lang=en]");
    if let Some(name) = translator {
        let untouched = visit.page.eval(&format!("translatePage('{name}')"));
        assert_eq!(untouched, 0, "text that does not change should stay translated");
        assert_eq!(
            text_content(&mut visit.page, ".hero h1 i"),
            "LEARN DISTRIBUTED SYSTEMS BY BREAKING THEM.",
            "the page should be translatable"
        );
    }
    visit.page.finish();
    visit.snapshots
}

fn translated_page_has_the_same_text_as_the_original() {
    let original = visit(None);
    for translator in ["replacing", "overwriting"] {
        for (index, (translated, original)) in visit(Some(translator)).iter().zip(&original).enumerate() {
            assert_eq!(translated, original, "{translator}, snapshot {index}");
        }
    }
}
