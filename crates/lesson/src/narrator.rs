//! The narrator of *Play*, which tells what happens after the user's latest move, and judges the lab's challenges.
//!
//! A lab's [`Script`] has sentences for its protocol's *events*, and for the *situations* in which a run comes to rest;
//! `docs/reference/narrator.md` describes the file. Neither kind asks which move was made, so both hold after any sequence
//! of moves.
//!
//! After a move, the run is simulated on a copy to choose the events that matter and the step at which it rests. The result
//! is a [`Story`], which says nothing before the cursor has reached it. A situation is never forecast: it is chosen from the
//! state at the cursor.
//!
//! After a crash of Raft's leader, for example, a story might say:
//!
//! | Part | Sentence |
//! |---|---|
//! | The *acknowledgement* of the move | You crashed the leader, n1. |
//! | An event | n3 times out and stands for election. |
//! | An event that the script marks as an *outcome* | n3 wins the election. |
//! | The situation | n3 leads, and n1 is down. |
//!
//! The move's *result* is a violated guarantee, or else the outcome, or else the situation. The *answer* is the large
//! sentence on the page, which joins the move and its result. Moves that the user makes before the run rests form a
//! *burst*, and are told together. A [`NarratedRun`] keeps the moves of one run and its story.

mod acknowledgement;
mod answer;
pub(crate) mod body;
pub mod check;
mod condition;
pub(super) mod control;
mod evaluator;
mod event;
mod forecast;
mod general;
mod judge;
mod moment;
mod narrated_run;
mod numbers;
pub(super) mod plan;
pub(super) mod planner;
mod quoted_setting;
mod random_moves;
mod remark;
pub mod reopen;
mod retarget;
mod script;
mod situation;
pub(super) mod slices;
mod start;
mod story;
mod told_moves;
mod words;

use faultscope_core::NodeId;
use faultscope_framework::run::move_log::applied_actions;
use faultscope_framework::run::session::Session;
use faultscope_lab::control::ControlKind;
use faultscope_lab::i18n::Lang;

pub use self::answer::Presentation;
use self::condition::Role;
pub use self::control::control_ids;
pub(super) use self::moment::go_past;
pub use self::narrated_run::{NarratedRun, Refusal, Telling};
pub use self::planner::PlannedMove;
use self::remark::Voice;
pub use self::remark::{Remark, RemarkKind};
pub use self::retarget::retargeted_spec;
pub use self::script::{Challenge, Script};
pub use self::slices::{Job, SLICE_STEPS};
pub use self::start::Traffic;
pub(super) use self::start::open_leniently;
pub use self::story::Story;

impl Script {
    /// Returns a node's name with its article, such as "the coordinator", if it is a common noun.
    pub(super) fn noun(&self, session: &Session, id: NodeId, lang: Lang) -> Option<String> {
        let name = session.node_name(id, lang);
        let is_noun =
            lang == Lang::En && self.nouns.contains(&name) && session.custom_name(id, lang).is_none();
        is_noun.then(|| format!("the {}", name.to_ascii_lowercase()))
    }

    /// Returns the lab's own words on what can be touched in the picture, if it has any.
    pub fn hint(&self, session: &Session, lang: Lang) -> Option<String> {
        let voice = Voice { script: self, session, lang };
        let (remark, _) = voice.first_remark(RemarkKind::Suggestion, self.lines(Role::Hint, session))?;
        Some(remark.text())
    }

    /// Returns the first situation that holds at the session's cursor.
    pub fn situation(&self, session: &Session, lang: Lang) -> Option<Remark> {
        let voice = Voice { script: self, session, lang };
        let (remark, _) = voice.first_remark(RemarkKind::Situation, self.lines(Role::Situation, session))?;
        Some(remark)
    }

    /// Returns why the button at `index` cannot act at the session's cursor, or `None` if it can.
    pub fn refusal(&self, session: &Session, index: usize, lang: Lang) -> Option<Remark> {
        let control =
            session.variant().controls(session.world(), session.settings()).into_iter().nth(index)?;
        if control.kind != ControlKind::Button(Vec::new()) {
            return None;
        }
        let voice = Voice { script: self, session, lang };
        let lines =
            self.lines(Role::Refusal, session).filter(|line| line.button.as_deref() == Some(control.id));
        if let Some((written, _)) = voice.first_remark(RemarkKind::Refusal, lines) {
            return Some(written);
        }
        let clause = general::describe_refusal(&control, session, lang);
        Some(Remark::new(RemarkKind::Refusal, None, &clause, voice))
    }
}

/// Returns a copy of the session that calls each node by its placeholder, so that every name in a generated text gets
/// its colour. With `drops_future`, it lacks the actions after the cursor, which the user had not yet chosen.
fn working_copy(session: &Session, drops_future: bool) -> Session {
    let mut copy = session.fork();
    let applied = applied_actions(session);
    if drops_future && applied.len() < session.run().actions().len() {
        copy.switch_to_actions(applied, false);
        copy.go_to(session.cursor_position(), u64::MAX);
    }
    copy.name_nodes_by_placeholders();
    copy
}

#[cfg(test)]
mod tests;
