//! The text with which a fresh figure shows the same as one that a reader has used.
//!
//! It is the [link](faultscope_framework::run::comparison) of its run or runs, each with a view, so it keeps its meaning when the
//! figure's block changes. It has no names for nodes, because those belong to the block and its language.

use faultscope_framework::run::comparison::{self, ComparisonSpec};
use faultscope_framework::run::link;
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_framework::run::view::View;
use faultscope_lab::i18n::{Lang, fill};
use faultscope_lesson::narrator::{NarratedRun, Presentation, Refusal};
use faultscope_sim::RunSpec;

use super::LiveFigure;
use super::second_run::SecondRun;
use crate::state::SharedState;
use crate::strings;

/// That the figure has come to rest, rather than been paused.
const RESTING: &str = "resting";
/// That it still shows its latest event.
const UNREAD: &str = "unread";

/// What a reset shows, which needs no saved state.
pub(super) struct FirstFrame {
    runs: Vec<RunSpec>,
    position: CursorPosition,
    violations: usize,
}

impl FirstFrame {
    /// Describes what the figure shows now.
    pub(super) fn of(state: &SharedState) -> Self {
        let mut frame =
            Self { runs: Vec::new(), position: state.run.read().cursor_position(), violations: 0 };
        for handle in state.comparison.iter().map(|comparison| &comparison.handle).chain([&state.run.handle])
        {
            let session = handle.read();
            frame.runs.push(session.spec_without_cursor());
            frame.violations += session.state().properties.iter().filter(|it| it.is_violated()).count();
        }
        frame
    }
}

fn spec_of(session: &Session, narrated: &NarratedRun, mut view: View) -> RunSpec {
    narrated.write_view(&mut view);
    RunSpec { names: Vec::new(), ..session.known_spec_with_view(view) }
}

impl LiveFigure {
    /// Returns the saved state, unless the figure is at its first frame, or has played on from there untouched.
    pub(super) fn save(&self, state: &SharedState) -> Option<String> {
        let (first, now) = (self.first_frame.as_ref()?, FirstFrame::of(state));
        let mut view = View::default();
        state.add_picked(&mut view);
        let is_untouched = now.runs == first.runs
            && now.violations == first.violations
            && view.is_empty()
            && state.run.read().perspective() == self.figure.start.perspective()
            && self.narrations(state).all(|run| run.plan().is_empty() && run.log.is_empty());
        if is_untouched && (now.position == first.position || state.player.is_continuous()) {
            return None;
        }
        view.add_if(RESTING, state.player.is_idle);
        view.add_if(UNREAD, self.progress.keeps_event);
        let main = link::encode_link(&spec_of(&state.run.read(), &state.moves.narrated, view));
        let Some(second) = &state.comparison else { return Some(main) };
        let second = spec_of(&second.handle.read(), &self.second.narrated, View::default());
        Some(comparison::join(&main, &ComparisonSpec::Run(Box::new(second))))
    }

    /// Shows a saved state. If that is invalid, the figure stays at its first frame, and says why.
    pub(super) fn restore(&mut self, state: &mut SharedState, text: &str) {
        let lang = state.environment.lang;
        let note = match self.open_saved_runs(text, state.comparison.is_some(), lang) {
            Ok((main, second)) => self.show_saved_runs(state, main, second),
            Err(reason) => Some(fill!(strings::FIGURE_STATE_INVALID, lang, reason)),
        };
        state.moves.narrated.set_refusal(note.map(Refusal::Earlier));
    }

    fn open_saved_runs(
        &self,
        text: &str,
        is_pair: bool,
        lang: Lang,
    ) -> Result<(Session, Option<Session>), String> {
        let start = &self.figure.start;
        let other_figure = || strings::FIGURE_STATE_OF_OTHER.get(lang).to_owned();
        let open = |spec: &RunSpec| {
            if spec.lab != start.lab().id {
                return Err(other_figure());
            }
            let spec = RunSpec { names: start.spec_without_cursor().names, ..spec.clone() };
            let mut session = Session::open(start.lab(), &spec).map_err(|error| error.message(lang))?;
            session.set_custom_names(start.custom_names().to_vec());
            Ok(session)
        };
        match comparison::parse_link(text).map_err(|error| error.message(lang))? {
            (main, None) if !is_pair => Ok((open(&main)?, None)),
            (main, Some(ComparisonSpec::Run(second))) if is_pair => Ok((open(&main)?, Some(open(&second)?))),
            _ => Err(other_figure()),
        }
    }

    /// Displays the runs, and returns what opening them had to report, such as a changed behaviour.
    fn show_saved_runs(
        &mut self,
        state: &mut SharedState,
        main: Session,
        second: Option<Session>,
    ) -> Option<String> {
        let comparison = state.comparison.take();
        let view = main.view().clone();
        state.replace_run(main);
        state.comparison = comparison;
        state.player.is_idle = view.has(RESTING);
        self.progress.keeps_event = view.has(UNREAD);
        state.linked_view = Some(view);
        if let (Some(comparison), Some(mut second)) = (&state.comparison, second) {
            let mut narrated = NarratedRun::new(Presentation::Figure);
            let view = second.view().clone();
            narrated.read_moves(&view, &second);
            narrated.resume_linked_figure_press(&view, &mut second, &|index, run| {
                self.labels(index, run, state.environment.lang)
            });
            self.second = SecondRun::new(narrated, &second);
            comparison.handle.write(|session| *session = second);
            state.run.edit(|main| main.set_comparison(Some(comparison.versus())));
        }
        state.take_notifications()
    }

    /// Takes over the press in the main run, once the page has read the rest of its view.
    pub(super) fn resume_saved_press(&self, state: &mut SharedState, view: &View) {
        let labels = |index, run: &Session| self.labels(index, run, state.environment.lang);
        state.run.edit(|session| state.moves.narrated.resume_linked_figure_press(view, session, &labels));
    }

    /// Returns the label that the button at `index` shows in a run, and its author's, if any.
    fn labels(&self, index: usize, session: &Session, lang: Lang) -> Option<(String, Option<String>)> {
        let control = self.figure.controls(session, None, lang).into_iter().find(|it| it.index == index)?;
        let author_label = self.figure.author_label(index);
        Some((author_label.clone().unwrap_or(control.label), author_label))
    }
}
