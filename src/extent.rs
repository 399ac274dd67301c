//! How much of the lab page is shown. Who has never been here meets a problem, a picture and a button; the instrument is
//! one touch away, and stays once it was chosen. Before a class, stage, time and sentence stand alone, and large.

use faultscope_labs::{Lang, Session, Text, lesson};
use yew::prelude::*;

use crate::intent::Intent;
use crate::{embed, kept};

const KEY: &str = "faultscope.whole";
const SHOW_ALL: Text = Text::new("Show all panels", "显示全部面板");
const LEAVE: Text = Text::new("Leave the large view", "退出大屏");

/// How much is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Extent {
    /// A problem, a picture and a button; the rest as stories need it.
    First,
    /// The whole instrument.
    Whole,
    /// Stage, time and sentence, for a projector.
    Large,
}

impl Extent {
    /// How a run opens: the untouched beginning of a lab, or a story, is a first meeting for who has not asked for more.
    pub(crate) fn of(session: &Session) -> Self {
        let is_untouched = session.run().actions().is_empty()
            && session.step() <= session.boots()
            && session.panels().is_empty();
        let is_lesson = lesson::word_among(session.panels()).is_some();
        let is_plain = (is_untouched || is_lesson) && session.versus().is_none();
        if is_plain && !embed::is_on() && kept::recall(KEY).is_none() { Self::First } else { Self::Whole }
    }

    /// Remembers on this device that the whole instrument is wanted.
    pub(crate) fn remember(self) {
        if self == Self::Whole {
            kept::keep(KEY, "yes".to_owned());
        }
    }

    /// Its class in the style sheet.
    pub(crate) fn class(self) -> Option<&'static str> {
        match self {
            Self::First => Some("first"),
            Self::Whole => None,
            Self::Large => Some("large"),
        }
    }

    /// The way to the whole instrument.
    pub(crate) fn way_on(self, lang: Lang, on: &Callback<Intent>) -> Html {
        let title = match self {
            Self::First => SHOW_ALL,
            Self::Large => LEAVE,
            Self::Whole => return html! {},
        };
        let onclick = on.reform(|_: MouseEvent| Intent::Show(Self::Whole));
        html! { <button type="button" class="show-all" {onclick}>{ title.get(lang) }</button> }
    }
}
