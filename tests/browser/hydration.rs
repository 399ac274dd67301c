//! A host page that Vue or React hydrates has the same text with and without the embeds' script, whichever runs first.
//!
//! `tests/integration/hosts.test.mjs` checks the same with Svelte, which needs a compiler, and with whole site generators.

use super::embed::EmbedFixture;
use super::embed_blocks::HAS_OWN_NODES_JS;
use super::site_fixtures::copy_dir;
use crate::prelude::*;

checks![Once(text_survives_hydration)];

/// Whether each block is hidden and followed by its embed, and there is no other embed.
const HAS_EMBEDS_JS: &str = "(blocks =>
    blocks.every(it => !it.checkVisibility() && it.nextSibling?.source === it.textContent && it.nextSibling.nodeType === 1)
    && blocks.length === document.querySelectorAll('fault-scope').length
)([...document.querySelectorAll('pre')])";

#[derive(Clone, Copy, Debug, PartialEq)]
enum Loader {
    Absent,
    First,
    Last,
}

fn add_loader(page: &mut Page) {
    page.eval("addLoader(), true");
    page.wait_for(HAS_EMBEDS_JS);
    assert_eq!(page.eval(HAS_OWN_NODES_JS), true);
}

/// Returns the page's text after hydration, and after client-side navigation. Fails if the framework reports a mismatch.
fn texts(fixture: &EmbedFixture, query: &str, loader: Loader) -> [Value; 2] {
    let url = format!("{}hydration.html?{query}", fixture.site.url());
    let mut page = Page::open_url(&fixture.site.origin(), &url, View::DESKTOP);
    page.wait_for("window.addLoader");
    if loader == Loader::First {
        add_loader(&mut page);
    }
    page.eval("hydrate(), true");
    page.wait_for("window.showSecond");
    if loader == Loader::Last {
        add_loader(&mut page);
    }
    let read = |page: &mut Page| {
        if loader != Loader::Absent {
            page.wait_for(HAS_EMBEDS_JS);
        }
        page.eval("root.textContent")
    };
    let hydrated = read(&mut page);
    page.eval("showSecond(), true");
    page.wait_for("root.textContent.includes('Second')");
    let navigated = read(&mut page);
    page.finish();
    [hydrated, navigated]
}

fn text_survives_hydration() {
    let fixture = EmbedFixture::new();
    let packages = std::env::var_os("FAULTSCOPE_FRAMEWORKS").expect(
        "FAULTSCOPE_FRAMEWORKS should list the frameworks' directories; run `cargo xtask test browser`",
    );
    for package in std::env::split_paths(&packages) {
        copy_dir(&package, fixture.folder.path());
    }
    fs::write(fixture.folder.path().join("hydration.html"), include_str!("hydration.html")).unwrap();
    for framework in ["vue-static", "vue", "react"] {
        for blocks in [1, 5] {
            let query = format!("framework={framework}&blocks={blocks}");
            let expected = texts(&fixture, &query, Loader::Absent);
            for loader in [Loader::First, Loader::Last] {
                assert_eq!(texts(&fixture, &query, loader), expected, "{query}, {loader:?}");
            }
        }
    }
}
