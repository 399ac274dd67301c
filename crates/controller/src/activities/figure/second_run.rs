//! The second run of a figure that shows two side by side.
//!
//! Its session is the shared state's comparison. The narrator of *Play* follows only the main run, so this module keeps the second
//! run's own log of moves, and the [`Story`] of what follows from the latest.

use faultscope_framework::run::comparison::ComparisonSpec;
use faultscope_framework::run::move_log::{MoveKind, MoveLog};
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::i18n::Lang;
use faultscope_lab::open_error::OpenError;
use faultscope_lesson::block::Figure;
use faultscope_lesson::narrator::{Story, StoryKey};
use faultscope_sim::ScheduledAction;

use super::LiveFigure;
use super::caption::Captioner;
use crate::comparison::open_counterpart;
use crate::state::SharedState;
use crate::state::embed::MAX_SEEK_STEPS;

/// The narration of the second run.
#[derive(Default)]
pub(super) struct SecondRun {
    log: MoveLog,
    /// Its actions after the latest move in the log.
    actions: Vec<ScheduledAction>,
    story: Option<(StoryKey, Story)>,
    /// The latest sentence, which stays until its key changes.
    sentence: Option<(SentenceKey, String)>,
    /// Why the reader's latest move did not apply to it, if so.
    pub(super) refusal: Option<String>,
    /// The next position of the main run at which the second has a move to make, or more to say.
    pub(super) stop: Option<CursorPosition>,
}

/// What the choice of a sentence depends on.
#[derive(Clone, Copy, PartialEq)]
struct SentenceKey {
    step: u64,
    lang: Lang,
    keeps_event: bool,
}

impl SecondRun {
    fn record(&mut self, kind: Option<MoveKind>, session: &Session) {
        self.log.record(kind, session);
        *self = Self {
            log: std::mem::take(&mut self.log),
            actions: session.run().actions().to_vec(),
            ..Self::default()
        };
    }
}

impl LiveFigure {
    pub(super) fn open_second_run(&mut self, state: &mut SharedState) -> Result<(), OpenError> {
        let Figure { start, script, is_lab_start, .. } = &*self.figure;
        let Some(versus) = start.comparison() else { return Ok(()) };
        let mut second = open_counterpart(start, versus, Some(script))?.session;
        self.second = SecondRun { actions: second.run().actions().to_vec(), ..SecondRun::default() };
        state.run.edit(|main| {
            if *is_lab_start && script.warm_up(&mut second).is_ok() && second.now_us() > main.now_us() {
                main.advance(second.now_us(), MAX_SEEK_STEPS);
            }
            main.set_comparison(Some(ComparisonSpec::Run(Box::new(second.spec_without_cursor()))));
        });
        state.open_comparison();
        Ok(())
    }

    /// Makes a move in the second run, if there is one.
    pub(super) fn edit_second_run(
        &mut self,
        state: &mut SharedState,
        edit: &dyn Fn(&mut Session) -> Result<Option<MoveKind>, OpenError>,
    ) {
        let Some(comparison) = &state.comparison else { return };
        match comparison.handle.write(edit) {
            Ok(kind) => self.second.record(kind, &comparison.handle.read()),
            Err(error) => self.second.refusal = Some(error.message(state.environment.lang)),
        }
        state.run.edit(|main| main.set_comparison(Some(comparison.versus())));
    }

    /// Returns the sentence on the second run, if there is one, and notes when playback must next stop for it.
    pub(super) fn narrate_second_run(&mut self, state: &mut SharedState) -> Option<String> {
        let Self { figure, second, progress, view, .. } = self;
        let comparison = state.comparison.as_mut()?;
        comparison.follow(&state.run.read(), false);
        let session = comparison.handle.read();
        if let Some(gesture) = MoveKind::edit(&second.actions, &session) {
            second.record(Some(gesture), &session);
        }
        let key = StoryKey::new(&second.log, &session);
        second.story.take_if(|(known, _)| *known != key);
        let (_, story) = second
            .story
            .get_or_insert_with(|| (key, Story::new(&figure.script, &second.log, &session, &|_| true)));
        let next_move = progress.second.plan.first().map(|next| next.position);
        let stop_us = story.next_stop(&session).into_iter().chain(next_move).map(|stop| stop.now_us).min();
        // Playback follows the main run, so the stop must be a position in that.
        second.stop = stop_us.map(|now_us| {
            state.run.handle.write(|main| {
                main.play_ahead(now_us, MAX_SEEK_STEPS);
                CursorPosition { step: main.run().steps_until(now_us), now_us }
            })
        });
        let lang = state.environment.lang;
        let now = SentenceKey { step: session.step(), lang, keeps_event: progress.keeps_event };
        second.sentence.take_if(|(chosen_for, _)| *chosen_for != now);
        let (_, sentence) = second.sentence.get_or_insert_with(|| {
            let shown = view.other_sentence.as_deref().unwrap_or_default();
            (now, Captioner { figure, progress, lang }.caption(story, &session, &progress.second, shown))
        });
        Some(second.refusal.as_ref().unwrap_or(sentence).clone())
    }
}
