//! URLs and history entries. The fragment holds the displayed run's spec, and an empty one means the home page.
//!
//! A fragment can also be a short link:
//!
//! | Fragment | Opens |
//! |---|---|
//! | `#raft` | The lab, at its opening scenario |
//! | `#raft/first-election` | A lesson |
//! | `#play:raft`, `#play:raft:prevote` | *Play*, for the lab or one of its variants |

use faultscope_catalogue::OPENINGS;
use faultscope_catalogue::places::{PLAY_PREFIX, Place};
use faultscope_framework::run::session::{SavedBranch, Session};
use faultscope_framework::run::view::View;
use faultscope_lab::Lab;
use faultscope_lab::i18n::Lang;
use faultscope_lesson::import::decode_fragment;
use faultscope_practice::setup;

use crate::intent::{Overlay, Tab};
use crate::panel_params;

/// What precedes the topic in the home page's fragment.
pub const HOME_PREFIX: &str = "home:";

/// A run as the browser's history stores it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HistoryEntry {
    /// The URL fragment, with its `#`. It holds only the current branch.
    pub fragment: String,
    /// What is not on the screen, such as the undo history and the inactive branches. It survives a reload and back navigation,
    /// but does not carry over to a new tab.
    pub state: String,
}

impl HistoryEntry {
    /// Creates the entry for a run as it is now.
    pub fn new(session: &Session) -> Self {
        Self { fragment: fragment(&session.displayed_link()), state: serialize_state(session) }
    }
}

/// Serialises the page's state, and then the inactive branches, one per line: the run spec, a tab and the name.
fn serialize_state(session: &Session) -> String {
    let mut state = session.page_state.clone();
    for branch in session.saved_branches() {
        state += &format!("\n{}\t{}", branch.run, branch.name.unwrap_or_default());
    }
    state
}

/// Restores [`HistoryEntry::state`] into a session. Skips invalid lines, which may come from another build.
pub fn restore_state(session: &mut Session, serialized: &str) {
    let parse_line = |line: &str| {
        let (run, name) = line.split_once('\t')?;
        Some(SavedBranch {
            name: Some(name.to_owned()).filter(|name| !name.is_empty()),
            run: run.parse().ok()?,
        })
    };
    let mut lines = serialized.lines();
    lines.next().unwrap_or_default().clone_into(&mut session.page_state);
    session.restore_branches(lines.filter_map(parse_line).collect());
}

/// The page that a URL refers to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Route {
    /// The home page. Its fragment is empty, or `home:LAB` with the topic of its figure, which `static/js/home.js` keeps. The
    /// figure's saved state may follow.
    Home,
    /// A run, given by an unvalidated spec or by the id of a lab.
    Run(String),
}

impl Route {
    /// Parses a fragment, with or without its `#`. The punctuation of a sentence may follow it.
    pub fn from_fragment(fragment: &str) -> Self {
        let spec = decode_fragment(fragment.strip_prefix('#').unwrap_or(fragment));
        if spec.is_empty() || spec.starts_with(HOME_PREFIX) { Self::Home } else { Self::Run(spec) }
    }

    /// Returns whether the URL names a lab but no run.
    pub fn is_lab_link(&self) -> bool {
        matches!(self, Self::Run(text) if opening_of(text).is_some())
    }

    /// Returns the ids of the lab and the lesson in a URL such as `#raft/first-election`. The lesson may not exist, and a
    /// [step](split_lesson_step) may follow it.
    pub fn lesson(&self) -> Option<(&str, &str)> {
        let Self::Run(text) = self else { return None };
        if self.is_lab_link() { text.split_once('/') } else { None }
    }

    /// Returns whether the URL names the *Play* of a lab or a variant.
    pub fn is_play_link(&self) -> bool {
        let Self::Run(text) = self else { return false };
        (text.starts_with(PLAY_PREFIX) && self.is_lab_link()) || played_variant(text).is_some()
    }
}

/// Splits `LESSON/STEP` or `LESSON/STEP/VIEW` into the lesson's id, the one-based step and the view. Any other text is only
/// an id.
pub fn split_lesson_step(text: &str) -> (&str, Option<usize>, View) {
    let mut parts = text.splitn(3, '/');
    match (parts.next(), parts.next().map(str::parse)) {
        (Some(id), Some(Ok(step))) => (id, Some(step), View::parse(parts.flat_map(|view| view.split('.')))),
        _ => (text, None, View::default()),
    }
}

/// Returns the URL of a place of the run's lab. If the run has a setup, *Your case* edits that.
pub fn place_url(place: Place, session: &Session, lang: Lang) -> String {
    if place == Place::Case && !session.variant().setup_presets(session.settings()).is_empty() {
        return fragment(&format!("{}{}", setup::LINK_PREFIX, session.spec_without_cursor()));
    }
    place.url(session.lab().id, lang)
}

/// Returns the link that opens a lab's sheet of experiments at the one with this id.
pub fn experiment_link(lab: &Lab, id: &str) -> String {
    let index = (0..).zip(lab.experiments).find(|(_, experiment)| experiment.id == id);
    let params =
        panel_params::encode(lab, Tab::default(), index.map(|(index, _)| Overlay::Experiments(index)));
    format!("{}:{};p{}", lab.id, lab.variants[0].info().id, params.concat())
}

/// Returns the opening scenario of the lab that `text` names, ignoring case and a lesson's id.
fn opening_of(text: &str) -> Option<&'static str> {
    let id = text.strip_prefix(PLAY_PREFIX).unwrap_or(text);
    let id = id.split_once('/').map_or(id, |(lab, _)| lab);
    OPENINGS.iter().find(|(known, _)| known.eq_ignore_ascii_case(id)).map(|(_, opening)| *opening)
}

/// Returns `LAB:VARIANT` from `play:LAB:VARIANT`.
fn played_variant(text: &str) -> Option<&str> {
    text.strip_prefix(PLAY_PREFIX).filter(|name| name.contains(':') && !name.contains(';'))
}

/// Expands a lab's id to its opening scenario. Any other text only loses the prefix of *Play*, which is no lab's id.
pub fn expand_lab_id(text: String) -> String {
    opening_of(&text).or_else(|| text.strip_prefix(PLAY_PREFIX)).map(str::to_owned).unwrap_or(text)
}

/// Percent-encodes a run spec as a fragment, including the `#`.
pub fn fragment(spec: &str) -> String {
    let mut out = String::with_capacity(spec.len() + 1);
    out.push('#');
    for byte in spec.bytes() {
        if byte.is_ascii_alphanumeric() || b"-._~!$&'()*+,;=:@/?".contains(&byte) {
            out.push(byte as char);
        } else {
            out.push_str(&format!("%{byte:02X}"));
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use faultscope_catalogue::LABS;
    use faultscope_core::NodeId;
    use faultscope_sim::Action;

    use super::*;

    #[test]
    fn branches_round_trip() {
        for lab in LABS {
            let spec = format!("{}:{}", lab.id, lab.variants[0].info().id);
            let mut session = faultscope_catalogue::open(&spec).unwrap();
            for at_us in [400_000, 300_000] {
                session.seek_time(at_us);
                session.apply_action(Action::Crash { node: NodeId::server(1), keep: 0 }).unwrap();
                session.rename(session.current_branch(), "a name");
            }
            let mut restored = faultscope_catalogue::open(&session.spec().to_string()).unwrap();
            restore_state(&mut restored, &serialize_state(&session));
            assert_eq!(restored.saved_branches(), session.saved_branches());
            assert_eq!(restored.saved_branches().len(), 2);
            restore_state(&mut restored, "nonsense\nraft\tx");
            assert_eq!(restored.branches().len(), 3);
        }
    }

    fn run(spec: &str) -> Route {
        Route::Run(spec.to_owned())
    }

    #[test]
    fn lab_id_expands_to_the_opening_scenario() {
        for lab in faultscope_catalogue::all_labs() {
            let default = format!("{}:{}", lab.id, lab.variants[0].info().id);
            assert_eq!(expand_lab_id(lab.id.to_uppercase()), lab.opening);
            assert_eq!(expand_lab_id(default.clone()), default);
            assert_eq!(expand_lab_id(format!("{}/a-b", lab.id)), lab.opening);
            assert_eq!(run(&format!("{}/a-b", lab.id)).lesson(), Some((lab.id, "a-b")));
            assert_eq!(run(&format!("{default};n1=a/b")).lesson(), None);
            assert!(run(lab.id).is_lab_link() && !run(&default).is_lab_link());
        }
        assert_eq!(expand_lab_id("nowhere".to_owned()), "nowhere");
    }

    #[test]
    fn link_to_a_lab_that_the_build_lacks_names_it() {
        for link in ["nowhere", "play:nowhere", "nowhere/a-b", "play:nowhere:basic", "play:nowhere:basic;s2"]
        {
            let error = faultscope_catalogue::open_lenient(&expand_lab_id(link.to_owned())).err();
            assert_eq!(error, Some(faultscope_catalogue::unknown_lab_error("nowhere")), "{link}");
        }
    }

    #[test]
    fn punctuation_after_any_link_is_ignored() {
        for link in [
            "raft",
            "raft:basic;r1;s1;t4",
            "play:raft",
            "play:raft:prevote",
            "raft/two-leaders",
            "setup:raft:basic;logs=1.1_1.2_1;t4",
            "setup:raft/times",
            "practice:ring/join/7",
            "assignments/raft",
        ] {
            for end in [".", ").", ",", "?!", "/", "%22", "%E3%80%82", "）。", "%20"] {
                assert_eq!(Route::from_fragment(&format!("#{link}{end}")), run(link), "{link}{end}");
            }
        }
    }

    #[test]
    fn your_case_edits_the_setup_of_the_run() {
        let url = |spec| place_url(Place::Case, &faultscope_catalogue::open(spec).unwrap(), Lang::En);
        assert_eq!(url("raft:basic"), "#setup:raft");
        assert_eq!(url("raft:basic;r1;s1;logs=1.2_1"), "#setup:raft:basic;r1;s1;logs=1.2_1");
        assert_eq!(Place::Case.url("paxos", Lang::En), "#paxos");
    }

    #[test]
    fn fragment_without_a_run_routes_home() {
        for empty in ["", "#", "#%20", "# ", "#home:ring"] {
            assert_eq!(Route::from_fragment(empty), Route::Home, "{empty:?}");
        }
    }

    #[test]
    fn run_spec_round_trips_through_fragment() {
        for spec in ["a:b;r1;s42;x=5;@153200+1crash.n2", "任期 1%", "a b\"<>`\u{0}", "%41", "100%"] {
            assert_eq!(Route::from_fragment(&fragment(spec)), run(spec), "{spec:?}");
        }
        assert_eq!(fragment("a:b;r1;@1+2cut.n1,n2"), "#a:b;r1;@1+2cut.n1,n2");
    }

    #[test]
    fn malformed_escapes_are_tolerated() {
        assert_eq!(Route::from_fragment("#%"), run("%"));
        assert_eq!(Route::from_fragment("#a%4"), run("a%4"));
        assert_eq!(Route::from_fragment("#a%zz%41"), run("a%zzA"));
        assert_eq!(Route::from_fragment("#%FF"), run("\u{fffd}"));
        assert_eq!(Route::from_fragment("#%é%41"), run("%éA"));
        assert_eq!(Route::from_fragment("#%+1"), run("%+1"));
    }
}
