//! The places of a topic, and the other links and labels of the header. The app and the static pages both use these.
//!
//! All URLs are relative to the site's directory. Those that start with `#` are pages of the app.

use faultscope_lab::i18n::{Lang, LocalizedText};
use faultscope_practice::{PracticeLink, setup};

use super::{CODING_LAB_ID, SETUP_LABS};

mod strings {
    include!(concat!(env!("OUT_DIR"), "/strings.rs"));
}

/// The text before a lab's id in a link to its *Play*.
pub const PLAY_PREFIX: &str = "play:";
/// The fragment of the search page. A colon and a query may follow.
pub const SEARCH_FRAGMENT: &str = "search";

/// The label of the menu of topics, on a page that belongs to none.
pub const TOPICS: LocalizedText = strings::TOPICS;
/// The label of the link to the search page.
pub const SEARCH: LocalizedText = strings::SEARCH;
/// The accessible name of the last menu.
pub const MORE: LocalizedText = strings::MORE;
/// The label of the language switch, which names the other language.
pub const OTHER_LANGUAGE: LocalizedText = strings::OTHER_LANGUAGE;
/// The labels of the theme switch for the system's, the light and the dark theme.
pub const THEMES: [LocalizedText; 3] = [strings::THEME_SYSTEM, strings::THEME_LIGHT, strings::THEME_DARK];

/// The URL and the label of each page in the last menu.
pub const SITE_LINKS: [(&str, LocalizedText); 5] = [
    ("glossary.html", strings::GLOSSARY),
    ("#progress", strings::PROGRESS),
    ("teachers.html", strings::TEACHERS),
    ("authors.html", strings::AUTHORS),
    ("#programmers", strings::PROGRAMMERS),
];

/// One of the ways to study a topic.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// The essay.
    Read,
    /// The list of lessons, and each lesson.
    Lessons,
    /// A run in which the student makes the moves.
    Play,
    /// Generated questions.
    Practice,
    /// The editor of a setup.
    Case,
}

impl Place {
    /// Returns the places of the lab with this id, in the header's order. The coding lab is not a topic, and has none.
    pub fn of(lab: &str) -> impl Iterator<Item = Self> + use<> {
        let (is_topic, has_setup) = (lab != CODING_LAB_ID, SETUP_LABS.contains(&lab));
        let all = [Self::Read, Self::Lessons, Self::Play, Self::Practice, Self::Case];
        all.into_iter().filter(move |place| is_topic && (has_setup || *place != Self::Case))
    }

    /// Returns the place's name in markup.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Read => "read",
            Self::Lessons => "lessons",
            Self::Play => "play",
            Self::Practice => "practice",
            Self::Case => "case",
        }
    }

    /// Returns the display name.
    pub const fn title(self) -> LocalizedText {
        match self {
            Self::Read => strings::READ,
            Self::Lessons => strings::LESSONS,
            Self::Play => strings::PLAY,
            Self::Practice => strings::PRACTICE,
            Self::Case => strings::CASE,
        }
    }

    /// Returns the URL of this place in the lab with this id or, if that lacks it, of the lab's lessons.
    pub fn url(self, lab: &str, lang: Lang) -> String {
        let parts = match Self::of(lab).find(|place| *place == self) {
            Some(Self::Read) => [if lang == Lang::Zh { "book/zh/" } else { "book/" }, lab, ".html"],
            Some(Self::Lessons) | None => ["#", "", lab],
            Some(Self::Play) => ["#", PLAY_PREFIX, lab],
            Some(Self::Practice) => ["#", PracticeLink::PREFIX, lab],
            Some(Self::Case) => ["#", setup::LINK_PREFIX, lab],
        };
        parts.concat()
    }
}
