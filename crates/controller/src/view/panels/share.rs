//! Snippets that embed a run in another page, and what a link leaves out.

use askama::Template;
use faultscope_framework::render::spacetime::TimeWindow;
use faultscope_framework::run::link;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::{Lang, fill, format_list};
use faultscope_lab::units::format_scaled;
use faultscope_sim::RunSpec;

use crate::lesson::RECORDER_PARAM;
use crate::{strings, url};

/// The virtual time that a shared clip or animation shows before the first move, in microseconds.
const LEAD_IN_US: u64 = 50_000;

/// Attributes of the `<fault-scope>` element, and their values.
pub type Attributes = Vec<(&'static str, String)>;

/// What the side panel shows of the user's own progress, which no link holds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ShownProgress {
    /// Whether an exercise has given a hint.
    pub has_hints: bool,
    /// Whether a challenge of *Play* is marked as met.
    pub has_met_challenges: bool,
}

/// Returns a sentence on what the page may show and the run's link does not hold, if there is anything.
pub fn omission_note(session: &Session, progress: ShownProgress, lang: Lang) -> Option<String> {
    let parts = [
        (!session.saved_branches().is_empty(), strings::LINK_OMITS_BRANCHES),
        (progress.has_hints, strings::LINK_OMITS_HINTS),
        (progress.has_met_challenges, strings::LINK_OMITS_CHALLENGES),
        (session.traits().has_editor && !session.settings().needs_file(), strings::LINK_OMITS_DRAFT),
        (session.panels().iter().any(|panel| panel == RECORDER_PARAM), strings::LINK_OMITS_RECORDING),
        (session.world().is_manual(), strings::LINK_OMITS_CARD_PLACES),
        (!session.link_holds_view(), strings::LINK_OMITS_VIEW),
    ];
    let omitted = parts.iter().filter(|(applies, _)| *applies).map(|(_, part)| part.get(lang).to_owned());
    let omitted = Vec::from_iter(omitted);
    (!omitted.is_empty()).then(|| fill!(strings::LINK_OMITS, lang, what = format_list(&omitted, lang)))
}

/// Returns the time of the user's first move in microseconds or, if the run only has those of its link, of its first action.
fn first_move_us(session: &Session) -> Option<u64> {
    // The actions that remain after undoing everything are those of the link.
    let actions_in_link = session.undo_points().last().map_or(0, |(action_count, _)| action_count);
    session.run().actions().get(actions_in_link).map(|first| first.time.at_us)
}

/// Returns the span that exports cover by default: from just before the first move, if one has been played, to the cursor.
pub fn default_window(session: &Session) -> TimeWindow {
    let window = TimeWindow::around_cursor(session);
    match first_move_us(session) {
        Some(at_us) if at_us <= session.now_us() => {
            TimeWindow { from_us: at_us.saturating_sub(LEAD_IN_US), ..window }
        }
        _ => window,
    }
}

/// Returns the run and the attributes of a clip that starts before the first move and ends at the cursor.
pub fn clip(session: &Session) -> (String, Attributes) {
    let spec = RunSpec { cursor: None, panels: Vec::new(), ..session.spec_without_fingerprint() };
    let time = |at_us: u64| format!("{}ms", format_scaled(at_us, 3));
    let start_us = first_move_us(session).unwrap_or(0).saturating_sub(LEAD_IN_US);
    let mut options = Attributes::new();
    if start_us > 0 {
        options.push(("start", time(start_us)));
    }
    // A clip that ends at its last action would not show the effect.
    if session.now_us() > spec.actions.last().map_or(0, |last| last.time.at_us) {
        options.push(("end", time(session.now_us())));
    }
    (link::encode_link(&spec), options)
}

/// Returns the content of a fenced block: the run, then one attribute per line.
pub fn block_text(run: &str, options: &Attributes) -> String {
    options.iter().fold(run.to_owned(), |text, (name, value)| format!("{text}\n{name} {value}"))
}

fn folder_of(base_url: &str) -> &str {
    base_url.rfind('/').map_or("", |end| &base_url[..=end])
}

/// Returns an iframe snippet that embeds the run. Every copy of the site has an embed page, but the single file has none.
pub fn iframe_snippet(
    base_url: &str,
    has_embed_page: bool,
    run: &str,
    options: &Attributes,
    title: &str,
) -> String {
    let mut page = if has_embed_page {
        format!("{}embed.html", folder_of(base_url))
    } else {
        format!("{base_url}?embed")
    };
    for (name, value) in options {
        let separator = if page.contains('?') { "&" } else { "?" };
        page.extend([separator, name, "=", value]);
    }
    Iframe { url: &(page + &url::fragment(run)), title }.to_string()
}

/// Returns the script's tag, and a block as HTML that Markdown processors leave alone.
pub fn element_snippet(base_url: &str, block: &str) -> String {
    Element { folder: folder_of(base_url), block: block.trim_end() }.to_string()
}

#[derive(Template)]
#[template(path = "iframe.html")]
struct Iframe<'a> {
    url: &'a str,
    title: &'a str,
}

#[derive(Template)]
#[template(path = "element.html")]
struct Element<'a> {
    /// The URL of the site's folder.
    folder: &'a str,
    block: &'a str,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn iframe_snippet_escapes_attributes() {
        let html = iframe_snippet(
            "https://a.b/c",
            false,
            "x:y;r1&\"",
            &vec![("end", "1s".to_owned())],
            "2 \"phases\"",
        );
        assert!(html.contains("src=\"https://a.b/c?embed&#38;end=1s#x:y;r1&#38;%22\""), "{html}");
        assert!(html.contains("title=\"Faultscope: 2 &#34;phases&#34;\""), "{html}");
    }

    #[test]
    fn clip_starts_before_the_first_action_and_ends_at_the_cursor() {
        let lab = faultscope_catalogue::lab("raft").unwrap();
        let run = format!("{}:{};r1;s42;@400000crash.n2", lab.id, lab.variants[0].info().id);
        let mut session = faultscope_catalogue::open(&format!("{run};t110")).unwrap();
        for (now_us, lines) in [(900_500, "start 350ms\nend 900.5ms"), (400_000, "start 350ms")] {
            session.advance(now_us, u64::MAX);
            let (spec, options) = clip(&session);
            assert_eq!(block_text(&spec, &options), format!("{run}\n{lines}"));
        }
    }

    #[test]
    fn animation_starts_just_before_the_users_first_move() {
        let mut session = faultscope_catalogue::open("raft:basic;r1;s42;@1000crash.n5").unwrap();
        session.advance(400_000, u64::MAX);
        assert_eq!(default_window(&session).from_us, 0);
        for (number, until_us) in [(1, 900_000), (2, 3_000_000)] {
            session
                .apply_action(faultscope_sim::Action::crash(faultscope_core::NodeId::server(number)))
                .unwrap();
            session.advance(until_us, u64::MAX);
            let window = default_window(&session);
            assert!(window.from_us == 350_000 && window.contains(until_us), "{window:?}");
            assert_eq!(clip(&session).1[0], ("start", "350ms".to_owned()));
        }
    }

    #[test]
    fn element_script_is_sibling_of_page() {
        for base_url in ["https://a.b/c/", "https://a.b/c/index.html", "https://a.b/c/faultscope.html"] {
            let html = element_snippet(base_url, "x:y");
            assert!(
                html.starts_with(
                    "<script src=\"https://a.b/c/fault-scope.js\" async></script>\n\n<pre class=\"faultscope\">\nx:y\n</pre>"
                ),
                "{html}"
            );
        }
    }
}
