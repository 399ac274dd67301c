//! What the reader has done in a lesson, as facts of a link's [`View`]. Steps and options count from 1 there.

use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_framework::run::view::View;

use super::{LessonProgress, LessonTask};
use crate::language::linked_actions;
use crate::{LessonError, LessonErrorKind, MAX_UNTIL_STEPS};

/// Each question's step, followed by the reader's first choice, or by 0 if they had the answer shown.
const ANSWERS: &str = "answers";
/// The same for the answers that are shown now, if those differ.
const SHOWN: &str = "shown";
/// The steps before the current one whose task is still open.
const SKIPPED: &str = "skipped";
/// The steps from the current one on whose task is not, unless it is a question with an answer.
const DONE: &str = "done";
/// The step of the run at which the exercise was solved.
const SOLVED: &str = "solved";
/// The cursor's step and its time in microseconds, if the link omits the run and the reader has gone on from the lesson's step.
const REACHED: &str = "reached";
/// The reader's own actions in such a run.
const OWN: &str = "own";
const SOLUTION: &str = "solution";
const DIAGRAM: &str = "diagram";
const ENDED: &str = "ended";

/// The zero-based index of a question's step, and that of the chosen option, if any.
type Response = (usize, Option<usize>);

impl LessonProgress {
    /// Adds the reader's part of a run whose [link](Self::scenario_link) omits it, so as not to reveal the lesson's fault.
    pub fn write_hidden_run(&self, session: &Session, view: &mut View) {
        if self.is_in_transition || !self.hides_actions() || self.player.is_at_end_of_step(session) {
            return;
        }
        if let Some(own) = session.run().actions().strip_prefix(self.player.scripted_actions()) {
            let CursorPosition { step, now_us } = session.cursor_position();
            view.add(REACHED, &[step, now_us]);
            linked_actions::write(view, OWN, own);
        }
    }

    /// Continues a session from the end of the lesson's step by what [`Self::write_hidden_run`] has added, if anything.
    ///
    /// # Errors
    /// Returns [`LessonError`] if an action does not suit the run.
    pub fn restore_hidden_run(&self, view: &View, session: &mut Session) -> Result<(), LessonError> {
        let Some(&[step, now_us]) = view.get(REACHED) else { return Ok(()) };
        let mut actions = self.player.scripted_actions().to_vec();
        actions.extend(linked_actions::read(view, OWN, session).unwrap_or_default());
        let line = self.lesson().run_line;
        session.rewrite(actions).map_err(|error| LessonError::new(line, LessonErrorKind::Run(error)))?;
        session.go_to(CursorPosition { step, now_us }, MAX_UNTIL_STEPS);
        Ok(())
    }

    /// Adds to `view` whatever the lesson's id, its step and the run do not determine.
    pub fn write_view(&self, view: &mut View) {
        // Every field is named, so that a new one must be placed here.
        let Self {
            predictions,
            choices,
            open_tasks,
            solved_step,
            is_solution_shown,
            is_diagram_revealed,
            has_ended,
            // These follow from `choices`.
            choice: _,
            is_revealed: _,
            // These follow from the link's step and run.
            player: _,
            goal_status: _,
            last_checked: _,
            // These follow from playback, whose position the page records.
            is_in_transition: _,
            beat: _,
            played_beats: _,
        } = self;
        view.add_if(ENDED, *has_ended);
        view.add_if(SOLUTION, *is_solution_shown);
        view.add_if(DIAGRAM, *is_diagram_revealed);
        if let Some(step) = solved_step {
            view.add(SOLVED, &[*step]);
        }
        for task in self.unanswered_tasks(&|_| true) {
            match (open_tasks.contains(&task), task.step() < self.position()) {
                (true, true) => view.add(SKIPPED, &[task.step() as u64 + 1]),
                (false, false) => view.add(DONE, &[task.step() as u64 + 1]),
                _ => {}
            }
        }
        let answers = Vec::from_iter(predictions.iter().map(|first| (first.step, first.option)));
        let latest = |&(step, _): &Response| choices.iter().rfind(|(known, _)| *known == step).copied();
        let shown = Vec::from_iter(answers.iter().filter_map(latest));
        if !answers.is_empty() {
            view.add(ANSWERS, &numbers_of(&answers));
        }
        if shown != answers {
            view.add(SHOWN, &numbers_of(&shown));
        }
    }

    /// Restores the facts of [`Self::write_view`] in a lesson that has just been [resumed](Self::resume) in `session`.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the step of a question cannot be played.
    pub fn restore_view(&mut self, view: &View, session: &Session) -> Result<(), LessonError> {
        let answers = self.read_responses(view.get(ANSWERS).unwrap_or_default());
        if !answers.is_empty() {
            // A question's placeholders take their values from its own step.
            let (mut then, mut run) = (self.clone(), session.fork());
            for &(step, choice) in &answers {
                then.go_to_step(step, &mut run)?;
                then.choice = choice;
                then.reveal();
            }
            self.predictions = then.predictions;
        }
        self.choices = view.get(SHOWN).map_or(answers, |numbers| self.read_responses(numbers));
        let names =
            |fact, step: usize| view.get(fact).is_some_and(|steps| steps.contains(&(step as u64 + 1)));
        let is_open = |step| if step < self.position() { names(SKIPPED, step) } else { !names(DONE, step) };
        self.open_tasks = self.unanswered_tasks(&is_open);
        self.reset_step();
        self.finish_transition();
        self.is_solution_shown = view.has(SOLUTION) && self.player.goal().is_some();
        self.solved_step = view.get(SOLVED).and_then(|numbers| numbers.first().copied());
        self.is_diagram_revealed = view.has(DIAGRAM);
        self.has_ended = view.has(ENDED);
        Ok(())
    }

    /// Returns the tasks of the steps that `includes` accepts, apart from the questions that the reader has answered.
    fn unanswered_tasks(&self, includes: &dyn Fn(usize) -> bool) -> Vec<LessonTask> {
        let is_answered = |task| {
            self.predictions
                .iter()
                .any(|first| task == LessonTask::Question(first.step) && first.option.is_some())
        };
        let mut tasks = LessonTask::all(self.lesson());
        tasks.retain(|&task| includes(task.step()) && !is_answered(task));
        tasks
    }

    /// Returns the responses that `numbers` gives to the lesson's questions, in the order of those.
    fn read_responses(&self, numbers: &[u64]) -> Vec<Response> {
        let mut responses = Vec::new();
        for (index, step) in self.lesson().steps.iter().enumerate() {
            if let Some(question) = &step.question
                && let Some(&[_, option]) = numbers.chunks(2).find(|pair| pair[0] == index as u64 + 1)
                && option <= question.options.len() as u64
            {
                responses.push((index, (option as usize).checked_sub(1)));
            }
        }
        responses
    }
}

fn numbers_of(responses: &[Response]) -> Vec<u64> {
    let pair = |&(step, option): &Response| [step as u64 + 1, option.map_or(0, |index| index as u64 + 1)];
    responses.iter().flat_map(pair).collect()
}
