//! What the narrator says about a move that was impossible, and for how long.

use faultscope_framework::run::move_log::MoveKind;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::{Lang, fill};

use super::{BURST_GAP_US, NarratedRun};
use crate::language::sentence::reading_us;
use crate::narrator::answer::Presentation;
use crate::narrator::control::control_label;
use crate::narrator::script::Script;
use crate::strings;

/// Why a move other than a press was impossible.
#[derive(Clone, Debug)]
pub enum Refusal {
    /// A gesture, with its reason.
    Gesture(String),
    /// The sentence about an earlier move, which a replay has left out or whose reason may no longer hold.
    Earlier(String),
}

#[derive(Clone, Debug)]
enum Reason {
    /// A press of the lab's control at `index`. Its reason is found anew as the run goes on.
    Press {
        index: usize,
        place: Place,
    },
    Given(Refusal),
}

/// Where the reason for refusing a press stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Place {
    /// In place of the large sentence.
    Sentence,
    /// Likewise, until the result of the previous move appears.
    SentenceUntilResult,
    /// Below that result, which the user cannot have read yet.
    Aside,
}

/// The latest attempt, which was impossible.
#[derive(Clone, Debug)]
pub(super) struct RefusedMove {
    reason: Reason,
    /// Its real time in microseconds, if the run did not allow a press or a tap. A drag that misses has none, because the advice on
    /// how to drag is of no use after the next move.
    real_us: Option<u64>,
    /// The value of [`NarratedRun::played_us`] at the time.
    played_us: u64,
}

impl RefusedMove {
    /// Returns whether it is mentioned below the large sentence, instead of replacing it.
    pub(super) const fn is_aside(&self) -> bool {
        matches!(self.reason, Reason::Press { place: Place::Aside, .. } | Reason::Given(Refusal::Earlier(_)))
    }

    pub(super) fn describe(&self, script: &Script, session: &Session, lang: Lang) -> Option<String> {
        match &self.reason {
            Reason::Press { index, .. } => match script.refusal(session, *index, lang) {
                Some(reason) => Some(reason.text()),
                None => {
                    Some(fill!(strings::PRESSED_TOO_EARLY, lang, label = shown_label(session, *index, lang)?))
                }
            },
            Reason::Given(Refusal::Gesture(sentence) | Refusal::Earlier(sentence)) => Some(sentence.clone()),
        }
    }

    /// Returns it in words that stay true whatever happens next, or `None` if its control is gone.
    fn into_earlier(self, session: &Session, lang: Lang) -> Option<Self> {
        let sentence = match self.reason {
            Reason::Press { index, .. } => {
                fill!(strings::PRESSED_IN_VAIN, lang, label = shown_label(session, index, lang)?)
            }
            Reason::Given(Refusal::Gesture(reason)) => fill!(strings::GESTURE_IN_VAIN, lang, reason),
            Reason::Given(Refusal::Earlier(sentence)) => sentence,
        };
        Some(Self { reason: Reason::Given(Refusal::Earlier(sentence)), ..self })
    }
}

/// Returns the label of the lab's control at `index`, with the user's names for nodes.
fn shown_label(session: &Session, index: usize, lang: Lang) -> Option<String> {
    Some(session.with_custom_names(control_label(session, index)?.get(lang), lang))
}

impl NarratedRun {
    /// Sets why the latest attempt was impossible, and returns the reason that this replaces, unless that was a press.
    pub fn set_refusal(&mut self, refusal: Option<Refusal>) -> Option<Refusal> {
        let refused = refusal.map(|it| RefusedMove {
            reason: Reason::Given(it),
            real_us: None,
            played_us: self.played_us,
        });
        self.told_step = None;
        match std::mem::replace(&mut self.refused, refused)?.reason {
            Reason::Given(refusal) => Some(refusal),
            Reason::Press { .. } => None,
        }
    }

    /// Notes that the refused gesture was a tap, at this real time in microseconds. It then outlasts a move that follows closely.
    pub const fn note_refused_tap(&mut self, real_us: u64) {
        if let Some(refused) = &mut self.refused {
            refused.real_us = Some(real_us);
        }
    }

    /// Says that the lab's button at `index` cannot act at this real time in microseconds, without hiding a result that has only
    /// just appeared.
    pub fn refuse_press(&mut self, index: usize, real_us: u64) {
        let place = if self.telling.is_result_pending() {
            Place::SentenceUntilResult
        } else if self.has_just_moved(real_us) {
            Place::Aside
        } else {
            Place::Sentence
        };
        let reason = Reason::Press { index, place };
        self.refused = Some(RefusedMove { reason, real_us: Some(real_us), played_us: self.played_us });
        self.told_step = None;
    }

    /// Says why a press in *Play* has had no effect so far, if its fault is still to strike.
    pub fn describe_waiting_press(&self, session: &Session, lang: Lang) -> Option<String> {
        let index = self.waiting_button().filter(|_| self.presentation == Presentation::Play)?;
        Some(fill!(strings::STILL_TO_STRIKE, lang, label = shown_label(session, index, lang)?))
    }

    /// Returns the index of the lab's button whose press has been refused since the latest move, if any.
    pub fn refused_press(&self) -> Option<usize> {
        match self.refused.as_ref()?.reason {
            Reason::Press { index, .. } => Some(index),
            Reason::Given(_) => None,
        }
    }

    /// Ends the refusal at an edit, unless it came just before a move. The user may not have noticed it, and would look for its result.
    pub(super) fn carry_refusal_over(
        &mut self,
        session: &Session,
        kind: Option<&MoveKind>,
        real_us: u64,
        lang: Lang,
    ) {
        let Some(refused) = self.refused.take() else { return };
        let is_move = matches!(kind, Some(MoveKind::Actions(..) | MoveKind::Automatic { .. }));
        let is_unread =
            refused.real_us.is_some_and(|refused_us| real_us.saturating_sub(refused_us) < BURST_GAP_US);
        if is_move && is_unread && self.presentation == Presentation::Play {
            self.refused = refused.into_earlier(session, lang);
        }
    }

    /// Makes a refusal give way to the result of the move before it.
    pub(super) fn age_refusal(&mut self, has_come_to_rest: bool, session: &Session, lang: Lang) {
        let Some(refused) = &mut self.refused else { return };
        let shown_us = self.played_us.saturating_sub(refused.played_us);
        let is_play = self.presentation == Presentation::Play;
        match &mut refused.reason {
            Reason::Press { place: place @ Place::SentenceUntilResult, .. } if has_come_to_rest => {
                *place = Place::Aside;
            }
            Reason::Given(Refusal::Gesture(reason)) if has_come_to_rest => {
                let is_unread = is_play && refused.real_us.is_some() && shown_us < reading_us(reason);
                self.refused = if is_unread { refused.clone().into_earlier(session, lang) } else { None };
            }
            // The reason for refusing a gesture cannot be tested again, and may have passed.
            Reason::Given(Refusal::Gesture(reason)) if is_play && shown_us > 2 * reading_us(reason) => {
                self.refused = None;
            }
            _ => {}
        }
    }
}
