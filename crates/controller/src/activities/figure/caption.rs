//! Chooses the one sentence that a figure shows on a run.
//!
//! That is usually the caption of the run's [`Story`], which is the narrator's account of the latest move. But a button may make
//! several moves, and the story knows only the last. [`Captioner::caption`] tries the exceptions for such presses first.

use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::Lang;
use faultscope_lesson::block::Figure;
use faultscope_lesson::narrator::Story;

use super::progress::{MoveProgress, RunProgress};

/// Chooses the sentence on either run.
pub(super) struct Captioner<'a> {
    pub(super) figure: &'a Figure,
    pub(super) progress: &'a MoveProgress,
    pub(super) lang: Lang,
}

impl Captioner<'_> {
    /// Returns the sentence on a run, given the one that is `shown` now.
    pub(super) fn caption(&self, story: &Story, session: &Session, run: &RunProgress, shown: &str) -> String {
        let script = &self.figure.script;
        let has_next_move = !run.plan.is_empty();
        let awaits_event =
            !story.has_told_event(session) && (has_next_move || story.next_stop(session).is_some());
        if run.is_combined
            && awaits_event
            && let Some(press) = self.figure.describe_press(self.progress.pressed, self.lang)
        {
            return press;
        }
        if run.keeps_sentence && awaits_event {
            return shown.to_owned();
        }
        if has_next_move
            && !run.is_automatic
            && let Some(latest) = story.interim_caption(script, session, self.lang)
        {
            return latest;
        }
        if self.progress.keeps_event
            && let Some(event) = story.latest_event(script, session, self.lang)
        {
            return event;
        }
        // "You set the load to 0" would name only the last step of a load test, which the reader did not choose by itself.
        if run.has_steps
            && let Some(situation) = story.silent_change(script, session, self.lang)
        {
            return situation;
        }
        story.caption(script, session, self.lang)
    }
}
