//! A reader's progress through a lesson: the current step, the chosen answer and the transition to the next
//! step.
//!
//! A lesson plays in the reader's session. Actions that the reader takes between steps are kept as a branch.
//! Rendering is left to the page.

mod reader_view;
mod sentences;

use faultscope_core::NodeId;
use faultscope_framework::run::focus::Focus;
use faultscope_framework::run::playback::{CursorTransition, Pace};
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::Lab;
use faultscope_lab::diagram::parts;
use faultscope_lab::i18n::{Lang, LocalizedString, format_list};
use faultscope_sim::RunSpec;

use crate::{Goal, GoalStatus, Lesson, LessonError, Player, Question, Referee, strings};

/// The prefix of the link token that names a lesson and step, as in `lesson_first-election_2`.
const LINK_TOKEN_PREFIX: &str = "lesson_";

/// The state of an open lesson.
#[derive(Clone)]
pub struct LessonProgress {
    player: Player,
    /// Whether the transition to this step is still playing. Questions and goals wait until it ends.
    is_in_transition: bool,
    /// The zero-based index of the beat that the transition has reached.
    beat: usize,
    /// The number of beats whose sentence has been the current one.
    played_beats: usize,
    choice: Option<usize>,
    is_revealed: bool,
    /// The latest goal status. An achieved goal stays achieved when the reader seeks backwards.
    goal_status: Option<GoalStatus>,
    /// The cursor's step when the goal was found to be achieved. Later moves do not count against it.
    solved_step: Option<u64>,
    last_checked: CheckedStep,
    /// Whether the goal was reached by showing the solution.
    is_solution_shown: bool,
    /// Whether the reader revealed a hidden diagram before reaching the goal.
    is_diagram_revealed: bool,
    has_ended: bool,
    /// The questions not yet answered and the goals not yet solved, from the step at which the lesson opened.
    open_tasks: Vec<LessonTask>,
    predictions: Vec<Prediction>,
    /// The index of each step whose answer has been revealed, and of the chosen option, if any.
    choices: Vec<(usize, Option<usize>)>,
}

/// The step up to which the goal is known not to be reached.
#[derive(Clone, Copy, Default)]
struct CheckedStep {
    step: u64,
    /// The fingerprint of the world after it, which shows whether the run has changed since.
    fingerprint: u64,
}

/// A question whose answer the reader has seen, with its texts as they were shown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Prediction {
    /// The zero-based index of the question's step.
    pub step: usize,
    /// The text of the question.
    pub question: LocalizedString,
    /// The option that the reader chose, or `None` if the answer was revealed without a choice.
    pub choice: Option<LocalizedString>,
    /// The zero-based index of that option.
    option: Option<usize>,
    /// The correct option.
    pub answer: LocalizedString,
    /// Whether the reader chose a correct option.
    pub is_correct: bool,
}

/// A question or goal, identified by its step's zero-based index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LessonTask {
    /// The step's question.
    Question(usize),
    /// The step's exercise.
    Goal(usize),
}

impl LessonTask {
    /// Returns the zero-based index of the step.
    pub const fn step(self) -> usize {
        let (Self::Question(step) | Self::Goal(step)) = self;
        step
    }

    /// Returns all tasks of a lesson, in order.
    fn all(lesson: &Lesson) -> Vec<Self> {
        let mut tasks = Vec::new();
        for (index, step) in lesson.steps.iter().enumerate() {
            if step.question.is_some() {
                tasks.push(Self::Question(index));
            }
            if step.goal.is_some() {
                tasks.push(Self::Goal(index));
            }
        }
        tasks
    }
}

/// A lesson that has been played to the step that a link names.
struct Resumed {
    session: Session,
    player: Player,
    /// Whether the link's run is that in which the lesson or the step starts, without any move of the reader's.
    is_at_start: bool,
}

impl Resumed {
    /// Plays to the end of the step with this zero-based index. `linked` is the session that the link has opened.
    fn play(lesson: &Lesson, index: usize, linked: &Session) -> Result<Self, LessonError> {
        let (mut session, mut player) = Player::new(linked.lab(), lesson)?;
        let linked_run = linked.spec_without_cursor();
        let is_at_start = session.spec_without_cursor() == linked_run
            || Session::at_start(linked.lab(), lesson.run_at(index))
                .is_ok_and(|start| start.spec_without_cursor() == linked_run);
        for _ in 0..=index {
            player.next(&mut session)?;
        }
        Ok(Self { session, player, is_at_start })
    }
}

impl LessonProgress {
    fn new(player: Player) -> Self {
        let mut open_tasks = LessonTask::all(player.lesson());
        open_tasks.retain(|task| task.step() >= player.position().unwrap_or(0));
        Self {
            player,
            open_tasks,
            predictions: Vec::new(),
            choices: Vec::new(),
            is_in_transition: true,
            beat: 0,
            played_beats: 0,
            choice: None,
            is_revealed: false,
            goal_status: None,
            solved_step: None,
            last_checked: CheckedStep::default(),
            is_solution_shown: false,
            is_diagram_revealed: false,
            has_ended: false,
        }
    }

    /// Clears the state that belongs to a single step. An answer that has been revealed stays so, since its
    /// question would otherwise block the way again.
    fn reset_step(&mut self) {
        let chosen = self.choices.iter().rfind(|(step, _)| *step == self.position());
        let choice = chosen.and_then(|&(_, choice)| choice);
        let is_revealed = chosen.is_some();
        *self = Self {
            choice,
            is_revealed,
            choices: std::mem::take(&mut self.choices),
            open_tasks: std::mem::take(&mut self.open_tasks),
            predictions: std::mem::take(&mut self.predictions),
            ..Self::new(self.player.clone())
        };
    }

    fn complete_task(&mut self, task: LessonTask) {
        self.open_tasks.retain(|open| *open != task);
    }

    /// Returns whether the reader has answered every question and solved every goal. Skipping a task or
    /// watching its solution does not count.
    pub const fn is_solved(&self) -> bool {
        self.open_tasks.is_empty()
    }

    /// Returns the tasks that keep the lesson from being completed, in order. Solving its exercises completes a lesson, so
    /// questions count only in one that has none.
    pub fn missing_tasks(&self) -> Vec<LessonTask> {
        let has_goals = self.lesson().steps.iter().any(|step| step.goal.is_some());
        let counts = |task: &LessonTask| !has_goals || matches!(task, LessonTask::Goal(_));
        self.open_tasks.iter().copied().filter(counts).collect()
    }

    /// Opens a lesson, returning its session and the transition to the first step.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the lesson cannot be parsed or played.
    pub fn begin(lab: &'static Lab, text: &str) -> Result<(Session, Self, CursorTransition), LessonError> {
        let (mut session, player) = Player::new(lab, &Lesson::parse(text)?)?;
        let mut progress = Self::new(player);
        let transition = progress.next(&mut session)?;
        Ok((session, progress, transition))
    }

    /// Opens a lesson at the one-based `step`, alongside a session opened from a link.
    ///
    /// A session that is still at the start of the lesson, or of the step's run, moves to that step. Any other keeps its
    /// run. If that run is the lesson's own, the cursor gets the lesson's time, unless the link gives one.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the lesson cannot be parsed or played.
    pub fn resume(text: &str, step: usize, linked: &mut Session) -> Result<Self, LessonError> {
        let lesson = Lesson::parse(text)?;
        let index = step.saturating_sub(1);
        let linked_run = linked.spec_without_cursor();
        // Students may each have their own seed, so use the link's seed if the lesson works with it.
        let seed = if linked.seed() == lesson.run_at(index).seed { lesson.run.seed } else { linked.seed() };
        let Resumed { session, player, is_at_start } = Resumed::play(&lesson.with_seed(seed), index, linked)
            .or_else(|_| Resumed::play(&lesson, index, linked))?;
        // A link from `scenario_link` omits the actions, so the lesson must supply them.
        let is_scenario =
            linked.run().actions().is_empty() && lesson.steps.iter().any(|step| step.hides_diagram);
        let is_untouched = linked.step() <= linked.boot_steps() && (is_scenario || is_at_start);
        if is_untouched {
            *linked = session;
            return Ok(Self { is_in_transition: false, ..Self::new(player) });
        }
        linked.set_custom_names(session.custom_names().to_vec());
        linked.set_focus(session.focus().clone());
        linked.set_perspective(session.perspective());
        let has_arrived =
            !linked.is_loading() && linked.cursor_position() == linked.position_after(session.step());
        if has_arrived && linked_run == session.spec_without_cursor() {
            linked.go_to(session.cursor_position(), 0);
        }
        Ok(Self { is_in_transition: false, ..Self::new(player) })
    }

    /// Advances to the next step, if there is one, and returns the transition to it.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the step cannot be played.
    pub fn next(&mut self, session: &mut Session) -> Result<CursorTransition, LessonError> {
        self.player.next(session)?;
        self.reset_step();
        Ok(self.player.transition(session).with_lead_in())
    }

    /// Moves to the step with this zero-based index, or to the last, and returns the transition to it. Every question is
    /// open again.
    ///
    /// # Errors
    /// Returns [`LessonError`] if a step cannot be played.
    pub fn go_to_step(
        &mut self,
        index: usize,
        session: &mut Session,
    ) -> Result<CursorTransition, LessonError> {
        while self.position() > index && self.player.back(session)? {}
        while self.position() < index && self.player.next(session)? {}
        self.choices.clear();
        self.reset_step();
        let transition = self.replay_step(session)?;
        Ok(if self.has_beats() { transition.with_lead_in() } else { transition })
    }

    /// Restarts the current step and returns the transition to it, which has no pauses for reading.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the run cannot be restored.
    pub fn replay_step(&mut self, session: &mut Session) -> Result<CursorTransition, LessonError> {
        self.player.restore(session)?;
        self.is_in_transition = true;
        self.beat = 0;
        self.played_beats = 0;
        self.is_diagram_revealed = false;
        if self.is_solution_shown {
            self.is_solution_shown = false;
            self.goal_status = None;
            self.solved_step = None;
        }
        Ok(self.player.transition(session))
    }

    /// Restarts the current step at the last frame of the beat with this zero-based index, and returns the whole transition.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the run cannot be restored.
    pub fn return_to_beat(
        &mut self,
        index: usize,
        session: &mut Session,
    ) -> Result<CursorTransition, LessonError> {
        let transition = self.replay_step(session)?.with_lead_in();
        if let Some(beat) = self.player.beats().get(index) {
            beat.show(session, beat.end);
        }
        Ok(transition)
    }

    /// Returns a transition that plays the stored solution. The reader's attempt is kept as a branch.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the solution fails.
    pub fn solve(&mut self, session: &mut Session) -> Result<CursorTransition, LessonError> {
        let Some(transition) = self.player.solve(session)? else { return self.replay_step(session) };
        self.is_solution_shown = true;
        Ok(transition)
    }

    /// Returns to the start of the current goal without replaying the step. The attempt is kept as a branch.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the run cannot be restored.
    pub fn retry(&mut self, session: &mut Session) -> Result<(), LessonError> {
        self.player.restore(session)?;
        session.discard_future();
        self.is_solution_shown = false;
        self.goal_status = None;
        self.solved_step = None;
        self.last_checked = CheckedStep::default();
        Ok(())
    }

    /// Returns whether the reader has reached the current goal unaided, and no other goal is open.
    pub fn has_solved_last_goal(&self) -> bool {
        let is_goal = |task: &LessonTask| matches!(task, LessonTask::Goal(_));
        self.player.goal().is_some() && !self.open_tasks.iter().any(is_goal)
    }

    /// Returns whether the goal was reached by showing the solution.
    pub const fn is_solution_shown(&self) -> bool {
        self.is_solution_shown
    }

    /// Jumps to the previous step without animation.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the run cannot be restored.
    pub fn back(&mut self, session: &mut Session) -> Result<CursorTransition, LessonError> {
        self.player.back(session)?;
        session.discard_future();
        self.reset_step();
        self.beat = self.player.beats().len().saturating_sub(1);
        Ok(CursorTransition::new(session, session.cursor_position(), &[], Pace::Instant))
    }

    /// Records that the transition has ended or was interrupted.
    pub const fn finish_transition(&mut self) {
        self.is_in_transition = false;
    }

    /// Records that the transition has reached the beat with this zero-based index, and has shown `told` sentences.
    pub const fn set_beat(&mut self, index: usize, told: usize) {
        self.beat = index;
        self.played_beats = told;
    }

    /// Returns the number of sentences that are shown. A beat's sentence appears only after its event has played, and so
    /// does the `result` of a step without other text.
    pub fn told_beats(&self) -> usize {
        let beats = self.player.beats();
        let waits = beats.first().is_some_and(|beat| beat.opening(Lang::En).is_empty());
        if self.is_in_transition && waits { self.played_beats } else { beats.len() }
    }

    /// Returns the zero-based index of the beat before the current one, unless that is the step's first. A question counts
    /// as a beat.
    pub fn previous_beat(&self) -> Option<usize> {
        let is_asking = self.has_beats() && !self.is_in_transition && self.question().is_some();
        let (current, _) = self.beat_position();
        if is_asking { Some(current) } else { current.checked_sub(1) }
    }

    /// Returns the number of beats that have been played. If the step was skipped to its end, the sentences of the others
    /// appeared all at once.
    pub const fn played_beats(&self) -> usize {
        self.played_beats
    }

    /// Returns the zero-based index of the current beat, and the number of beats in the step.
    pub fn beat_position(&self) -> (usize, usize) {
        let count = self.player.beats().len().max(1);
        let last = count - 1;
        let current = if self.is_in_transition { self.beat.min(last) } else { last };
        (current, count)
    }

    /// Says where to look while the current beat's event plays, before its sentence appears.
    pub fn watch_prompt(&self, session: &Session, lang: Lang) -> String {
        const MAX_NAMES: usize = 3;
        let (current, _) = self.beat_position();
        let focus = self.player.beats().get(current).map_or(Focus::NONE, |beat| &beat.focus);
        let names: Vec<String> = focus.lit_nodes.iter().map(|&node| session.node_name(node, lang)).collect();
        let template = match names.len() {
            1..=MAX_NAMES => strings::WATCH_NODES,
            _ if !focus.lit_types.is_empty() => strings::WATCH_MESSAGES,
            _ if focus.dims() => strings::WATCH_HIGHLIGHT,
            _ => strings::WATCH_PICTURE,
        };
        template.fill(lang, &[("node", &format_list(&names, lang))])
    }

    /// Returns whether the current step is written with `beat`.
    pub fn has_beats(&self) -> bool {
        self.player.step().is_some_and(|step| step.has_beats)
    }

    /// Adapts the session's focus to its cursor and actions once the step has played. Only an open question may then
    /// dim anything.
    pub fn update_focus(&self, session: &mut Session) {
        if !self.is_in_transition
            && let Some(mut focus) = self.player.focus_at(session)
        {
            if self.is_revealed {
                focus.rest();
            }
            session.set_focus(focus);
        }
    }

    pub(crate) const fn player(&self) -> &Player {
        &self.player
    }

    /// Marks the lesson as finished.
    pub const fn end(&mut self) {
        self.has_ended = true;
    }

    /// Returns whether the reader has finished the lesson.
    pub const fn has_ended(&self) -> bool {
        self.has_ended
    }

    /// Returns whether the transition to the current step is still playing.
    pub const fn is_in_transition(&self) -> bool {
        self.is_in_transition
    }

    /// Returns whether the current step has a question whose answer is not yet revealed.
    pub fn is_question_open(&self) -> bool {
        !self.is_revealed && self.player.question().is_some()
    }

    /// Returns whether the step has played and its question is open, so that the lesson cannot go on.
    pub fn is_awaiting_answer(&self) -> bool {
        self.is_question_open() && !self.is_in_transition
    }

    /// Returns the position to go back to if the cursor has moved on from `previous` past a question that awaits its
    /// answer.
    pub fn overshoot(&self, session: &Session, previous: CursorPosition) -> Option<CursorPosition> {
        if self.is_awaiting_answer() { self.player.overshoot(session, previous) } else { None }
    }

    /// Returns the [parts] that are hidden while the question is open.
    pub fn masked_parts(&self) -> Vec<String> {
        if self.is_question_open() { self.player.masked_parts() } else { Vec::new() }
    }

    /// Returns whether the open question, if any, hides the verdicts.
    pub fn masks_verdicts(&self) -> bool {
        self.masked_parts().iter().any(|part| part == parts::VERDICTS)
    }

    /// Returns the nodes whose labels are hidden while the question is open.
    pub fn masked_nodes(&self) -> Vec<NodeId> {
        if self.is_question_open() { self.player.masked_nodes() } else { Vec::new() }
    }

    /// Returns the verbs that the open exercise has a budget for, or `None` if no exercise is open.
    pub fn exercise_verbs(&self) -> Option<Vec<String>> {
        if self.has_open_goal() { self.player.exercise_verbs() } else { None }
    }

    /// Selects an answer by index and reveals whether it is correct. It does not count towards [`Self::is_solved`] if the
    /// reader has had the answer shown before.
    pub fn choose(&mut self, choice: usize) {
        self.choice = Some(choice);
        self.reveal();
        let step = self.position();
        if self.predictions.iter().any(|first| first.step == step && first.choice.is_some()) {
            self.complete_task(LessonTask::Question(step));
        }
    }

    /// Reveals the correct answer. The first time for a question, also records the reader's prediction.
    pub fn reveal(&mut self) {
        self.is_revealed = true;
        let step = self.position();
        self.choices.push((step, self.choice));
        if self.predictions.iter().all(|prediction| prediction.step != step) {
            let earlier = self.predictions.iter().filter(|prediction| prediction.step < step).count();
            if let Some(prediction) = self.prediction() {
                self.predictions.insert(earlier, prediction);
            }
        }
    }

    fn prediction(&self) -> Option<Prediction> {
        let question = self.question()?;
        let fill = |text: &LocalizedString| LocalizedString {
            en: self.interpolate(text, Lang::En),
            zh: self.interpolate(text, Lang::Zh),
        };
        let chosen = self.choice.and_then(|index| question.options.get(index));
        Some(Prediction {
            step: self.position(),
            question: fill(&question.text),
            choice: chosen.map(|option| fill(&option.text)),
            option: self.choice,
            answer: fill(&question.options.iter().find(|option| option.is_correct)?.text),
            is_correct: chosen.is_some_and(|option| option.is_correct),
        })
    }

    /// Returns the reader's first response to each question since the lesson was opened, in the order of the steps.
    pub fn predictions(&self) -> &[Prediction] {
        &self.predictions
    }

    /// Returns the index of the selected answer.
    pub const fn choice(&self) -> Option<usize> {
        self.choice
    }

    /// Returns whether the correct answer has been revealed.
    pub const fn is_revealed(&self) -> bool {
        self.is_revealed
    }

    /// Returns the lesson being played.
    pub fn lesson(&self) -> &Lesson {
        self.player.lesson()
    }

    /// Returns the zero-based index of the current step.
    pub fn position(&self) -> usize {
        self.player.position().unwrap_or(0)
    }

    /// Returns the last simulation step that belongs to an earlier lesson step, or 0 in the first of a run.
    pub fn previous_cursor(&self) -> u64 {
        self.player.previous_cursor()
    }

    /// Returns whether another step follows.
    pub fn has_next(&self) -> bool {
        self.player.has_next()
    }

    /// Returns all sentences of the current step, without markup.
    pub fn narration(&self, lang: Lang) -> Option<String> {
        self.player.step().map(|_| self.player.narration(lang))
    }

    /// Returns the text that the current step shows first, without markup: its first beat, less a `result` that waits.
    pub fn first_text(&self, lang: Lang) -> Option<String> {
        let beat = self.player.beats().first()?;
        Some(if beat.opening(lang).is_empty() { beat.text(lang) } else { beat.opening(lang).to_owned() })
    }

    /// Substitutes bound node names into lesson text.
    pub fn interpolate(&self, text: &LocalizedString, lang: Lang) -> String {
        self.player.interpolate(text, lang)
    }

    /// Returns the keys of the settings that the reader may change now.
    pub fn controls(&self) -> &[String] {
        match self.player.step() {
            Some(step) if !self.is_in_transition => &step.controls,
            _ => &[],
        }
    }

    /// Returns the current step's question.
    pub fn question(&self) -> Option<&Question> {
        self.player.question()
    }

    /// Returns the nodes that the current step highlights.
    pub fn highlighted_nodes(&self) -> Vec<NodeId> {
        self.player.highlighted_nodes()
    }

    /// Returns the current step's goal and its latest status.
    pub fn goal(&self) -> Option<(&Goal, &GoalStatus)> {
        self.player.goal().zip(self.goal_status.as_ref())
    }

    /// Returns whether the diagram is hidden. It is hidden during the transition too, which contains the
    /// fault that the reader must diagnose.
    pub fn is_diagram_hidden(&self) -> bool {
        let stays_hidden = !self.is_diagram_revealed && !self.is_solution_shown && self.has_open_goal();
        stays_hidden && self.lesson().steps.get(self.position()).is_some_and(|step| step.hides_diagram)
    }

    /// Reveals the hidden diagram when the reader gives up.
    pub const fn reveal_diagram(&mut self) {
        self.is_diagram_revealed = true;
    }

    /// Returns whether the current step has a goal that is not yet achieved.
    pub fn has_open_goal(&self) -> bool {
        self.player.goal().is_some() && !self.goal_status.as_ref().is_some_and(GoalStatus::is_achieved)
    }

    /// Sets the referee, who may disqualify a run that reaches a goal.
    pub fn set_referee(&mut self, referee: Option<Referee>) {
        self.player.set_referee(referee);
    }

    /// Re-evaluates the goal against the run up to the cursor.
    pub fn update_goal_status(&mut self, session: &Session) {
        if !self.has_open_goal() {
            return;
        }
        // While the goal is open, only a link has set this.
        if let Some(then) = self.solved_step.take().and_then(|step| self.player.session_at(session, step)) {
            self.update_goal_status(&then);
            return self.update_goal_status(session);
        }
        let CheckedStep { step, fingerprint } = self.last_checked;
        let is_same_past =
            step <= session.step() && session.run().state_after(step).world.fingerprint() == fingerprint;
        // A referee's objection stands until the past changes, and computing it again would cost a replay.
        let has_objection = self.goal_status.as_ref().is_some_and(|status| status.objection.is_some());
        if !is_same_past || !has_objection {
            let checked_until = if is_same_past { step } else { 0 };
            self.goal_status = self.player.evaluate_goal_from(session, checked_until);
        }
        self.last_checked = CheckedStep { step: session.step(), fingerprint: session.world().fingerprint() };
        self.solved_step = (!self.has_open_goal()).then_some(session.step());
        if !self.has_open_goal() && !self.is_solution_shown {
            self.complete_task(LessonTask::Goal(self.position()));
        }
    }

    /// Returns the link token for this lesson and its current step.
    pub fn link_token(&self) -> String {
        Self::format_link_token(&self.lesson().id, self.position() + 1)
    }

    /// Returns a link that names only the lesson and step, and so opens at the end of the step's transition.
    ///
    /// There is one while the transition plays, since the run's own link would open in the middle of it, and for as
    /// long as the run's actions would reveal a fault that the reader has yet to diagnose.
    pub fn scenario_link(&self) -> Option<String> {
        let hides_actions = self.hides_actions();
        (hides_actions || self.is_in_transition)
            .then(|| Self::step_link(self.lesson(), self.position() + 1, hides_actions))
    }

    fn hides_actions(&self) -> bool {
        let mut later_steps = self.lesson().steps.iter().skip(self.position() + 1);
        self.is_diagram_hidden() || later_steps.any(|step| step.hides_diagram)
    }

    /// Returns whether the lesson and its step determine what the reader may see of `session`.
    pub fn is_as_scripted(&self, session: &Session) -> bool {
        self.scenario_link().is_some() || self.player.is_at_end_of_step(session)
    }

    /// Returns a link that opens a lesson at the end of the one-based `step`. The run's own actions can be left out only
    /// if some step hides the diagram.
    pub fn step_link(lesson: &Lesson, step: usize, hides_actions: bool) -> String {
        let mut run = lesson.run_at(step.saturating_sub(1)).clone();
        if hides_actions {
            run.actions.clear();
        }
        RunSpec { cursor: None, panels: vec![Self::format_link_token(&lesson.id, step)], ..run }.to_string()
    }

    /// Formats the link token for a lesson id and one-based step.
    pub fn format_link_token(lesson_id: &str, step: usize) -> String {
        format!("{LINK_TOKEN_PREFIX}{lesson_id}_{step}")
    }
}

/// Finds the lesson token among a link's panels, without validating it.
pub fn find_link_token(panels: &[String]) -> Option<&String> {
    panels.iter().find(|token| token.starts_with(LINK_TOKEN_PREFIX))
}

/// Returns the lesson id and one-based step named among a link's panels.
pub fn requested_lesson(panels: &[String]) -> Option<(&str, usize)> {
    let (id, step) = find_link_token(panels)?.strip_prefix(LINK_TOKEN_PREFIX)?.rsplit_once('_')?;
    Some((id, step.parse().ok()?))
}

#[cfg(test)]
mod tests {
    use faultscope_framework::run::playback::{Playback, PlaybackTarget, TickOutcome};
    use faultscope_sim::Action;
    use lab_ball::LAB;

    use super::*;
    use crate::examples::LESSON;

    /// Plays a transition to its end, frame by frame.
    fn play(transition: CursorTransition, progress: &mut LessonProgress, session: &mut Session) {
        let mut playback = Playback::default();
        playback.set_target(PlaybackTarget::Transition(transition));
        while playback.advance_by(session, 16_000, 0) == TickOutcome::Advanced {
            assert_eq!(session.len(), session.step(), "no steps should be simulated past the cursor");
        }
        progress.finish_transition();
    }

    fn at_first_step() -> (Session, LessonProgress) {
        let (mut session, mut progress, transition) = LessonProgress::begin(&LAB, LESSON).unwrap();
        assert_eq!(
            (session.step(), progress.narration(Lang::En).is_some()),
            (session.boot_steps(), true),
            "narration should precede the transition"
        );
        assert!(transition.real_us() >= 1_000_000);
        play(transition, &mut progress, &mut session);
        (session, progress)
    }

    #[test]
    fn lesson_advances_without_simulating_ahead() {
        let (mut session, mut progress) = at_first_step();
        assert!(progress.narration(Lang::En).unwrap().starts_with("The ball is under way"));
        assert!(progress.is_question_open());
        assert_eq!(session.len(), session.step());
        progress.choose(0);
        assert!(!progress.is_question_open());

        let question_position = session.cursor_position();
        let transition = progress.next(&mut session).unwrap();
        assert_eq!(
            session.cursor_position(),
            question_position,
            "the transition should start at the previous step"
        );
        play(transition, &mut progress, &mut session);
        let end = session.cursor_position();
        assert!(end.now_us > question_position.now_us && !progress.has_next());

        let transition = progress.replay_step(&mut session).unwrap();
        assert_eq!((session.cursor_position(), progress.is_in_transition()), (question_position, true));
        play(transition, &mut progress, &mut session);
        assert_eq!(session.cursor_position(), end);

        progress.update_goal_status(&session);
        assert!(progress.has_open_goal() && !progress.is_solution_shown());
        let transition = progress.solve(&mut session).unwrap();
        assert_eq!(session.cursor_position(), end, "the solution should start at the lesson's position");
        play(transition, &mut progress, &mut session);
        progress.update_goal_status(&session);
        assert!(!progress.has_open_goal() && progress.is_solution_shown());
        let transition = progress.replay_step(&mut session).unwrap();
        play(transition, &mut progress, &mut session);
        assert!(progress.has_open_goal(), "replaying the step should reopen the goal");

        let transition = progress.back(&mut session).unwrap();
        play(transition, &mut progress, &mut session);
        assert_eq!((session.cursor_position(), progress.position()), (question_position, 0));
        assert_eq!(session.branches().len(), 1, "the lesson's own run should not create branches");
    }

    #[test]
    fn skipped_tasks_do_not_count_as_solved() {
        for (answers, watches_solution) in [(true, false), (true, true), (false, false)] {
            let (mut session, mut progress) = at_first_step();
            if answers {
                progress.choose(0);
            } else {
                progress.reveal();
            }
            let transition = progress.next(&mut session).unwrap();
            play(transition, &mut progress, &mut session);
            progress.update_goal_status(&session);
            assert!(!progress.is_solved());
            if watches_solution {
                let transition = progress.solve(&mut session).unwrap();
                play(transition, &mut progress, &mut session);
            } else {
                session.apply_action(Action::Crash { node: NodeId::server(2), keep: 0 }).unwrap();
                session.advance(1_000_000, 1_000);
            }
            progress.update_goal_status(&session);
            assert!(!progress.has_open_goal());
            assert_eq!(progress.is_solved(), answers && !watches_solution);
        }
    }

    #[test]
    fn shown_answer_stays_shown_and_cannot_be_claimed() {
        let (mut session, mut progress) = at_first_step();
        progress.reveal();
        progress.next(&mut session).unwrap();
        progress.back(&mut session).unwrap();
        assert!(!progress.is_question_open() && progress.choice().is_none());
        progress.go_to_step(0, &mut session).unwrap();
        progress.choose(0);
        assert!(progress.open_tasks.contains(&LessonTask::Question(0)));
    }

    #[test]
    fn handwritten_link_opens_at_the_step() {
        let (expected, _) = at_first_step();
        let mut linked = crate::examples::open("ball:again;r1;s1").unwrap();
        let resumed = LessonProgress::resume(LESSON, 1, &mut linked).unwrap();
        assert_eq!((linked.cursor_position(), resumed.position()), (expected.cursor_position(), 0));
        assert!(resumed.narration(Lang::En).is_some());
    }

    #[test]
    fn reader_actions_are_kept_as_a_branch() {
        let (mut session, mut progress) = at_first_step();
        session.apply_action(Action::Crash { node: NodeId::server(5), keep: 0 }).unwrap();
        session.advance(session.now_us() + 50_000, u64::MAX);
        let own = session.run().actions().to_vec();
        let transition = progress.next(&mut session).unwrap();
        play(transition, &mut progress, &mut session);
        assert_eq!(session.branches().len(), 2);
        let is_own = |id| session.branch_spec(id).is_some_and(|text| text.actions == own);
        assert!(session.branches().iter().any(|branch| is_own(branch.id)), "{:?}", session.branches());
        assert!(
            session
                .run()
                .actions()
                .iter()
                .all(|scheduled| scheduled.action.node() != Some(NodeId::server(5)))
        );
    }

    #[test]
    fn link_restores_lesson_and_step() {
        let (mut session, mut progress) = at_first_step();
        let transition = progress.next(&mut session).unwrap();
        play(transition, &mut progress, &mut session);
        session.set_panels(["log".to_owned(), progress.link_token()]);
        let text = session.spec().to_string().parse().unwrap();
        let mut reopened = Session::open(&LAB, &text).unwrap();
        assert_eq!(requested_lesson(reopened.panels()), Some(("lost-ball", 2)));
        let resumed = LessonProgress::resume(LESSON, 2, &mut reopened).unwrap();
        assert_eq!((resumed.position(), resumed.narration(Lang::Zh)), (1, progress.narration(Lang::Zh)));
        assert_eq!(reopened.cursor_position(), session.cursor_position());
        for other in ["lesson_", "lesson_lost-ball_x", "lanes"] {
            assert!(requested_lesson(&[other.to_owned()]).is_none(), "{other}");
        }
    }

    #[test]
    fn hidden_diagram_is_revealed_on_success_or_giving_up() {
        let text = LESSON.replace("  goal\n", "  hide-diagram\n  goal\n");
        let (mut session, mut progress, transition) = LessonProgress::begin(&LAB, &text).unwrap();
        play(transition, &mut progress, &mut session);
        assert!(!progress.is_diagram_hidden());
        let transition = progress.next(&mut session).unwrap();
        assert!(progress.is_diagram_hidden(), "the diagram should be hidden during the transition");
        play(transition, &mut progress, &mut session);
        progress.update_goal_status(&session);
        assert!(progress.is_diagram_hidden());
        let link = progress.scenario_link().unwrap();
        let mut linked = crate::examples::open(&link).unwrap();
        assert!(linked.run().actions().is_empty(), "{link}");
        LessonProgress::resume(&text, 2, &mut linked).unwrap();
        assert_eq!(linked.spec_at_cursor(), session.spec_at_cursor());
        progress.reveal_diagram();
        assert!(!progress.is_diagram_hidden() && progress.has_open_goal());
        assert_eq!(progress.scenario_link(), None);
        let transition = progress.replay_step(&mut session).unwrap();
        assert!(progress.is_diagram_hidden());
        play(transition, &mut progress, &mut session);
        session.apply_action(Action::Crash { node: NodeId::server(2), keep: 0 }).unwrap();
        session.advance(1_000_000, 1_000);
        progress.update_goal_status(&session);
        assert!(!progress.has_open_goal() && !progress.is_diagram_hidden());
    }
}
