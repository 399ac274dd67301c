//! Plays a lesson in a session and evaluates its goals.

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_sim::{ActionTime, RunSpec, ScheduledAction, SimState};

use super::directive::{Directive, DirectiveKind, parse_predicate, resolve_node};
use super::model::{Goal, GoalStatus, Lesson, LessonStep, Question, Referee};
use super::placeholders::{self, Placeholder};
use super::{LessonError, LessonErrorKind, MAX_UNTIL_STEPS, MAX_UNTIL_US, Miss, is_free_action};
use crate::lab::Lab;
use crate::lab::control::Control;
use crate::lab::i18n::{Lang, LocalizedString};
use crate::run::playback::{CursorTransition, Pace};
use crate::run::predicate::{Predicate, PredicateMatcher};
use crate::run::session::{CursorPosition, Session};

/// The number of steps replayed at a time.
const CHUNK_STEPS: u64 = 256;

/// The state needed to return to a lesson step and replay the transition to it.
#[derive(Clone)]
struct Checkpoint {
    run: RunSpec,
    position: CursorPosition,
    /// The earliest time for the reader's actions. Any position up to the end of booting counts as the start.
    earliest_action: ActionTime,
    bindings: Vec<(String, NodeId)>,
    /// The text of each placeholder that has one here.
    values: Vec<(String, LocalizedString)>,
    /// The cursor after each of the step's directives. The last is the step's position.
    waypoints: Vec<CursorPosition>,
}

impl Checkpoint {
    fn new(
        lesson: &Lesson,
        session: &Session,
        bindings: Vec<(String, NodeId)>,
        waypoints: Vec<CursorPosition>,
    ) -> Self {
        let at_us = session.now_us();
        let earliest_action = if session.step() <= session.boot_steps() {
            ActionTime::default()
        } else {
            ActionTime { at_us, after_steps: session.world().steps_at(at_us) }
        };
        let value = |key: &String| {
            let text = |lang| Placeholder::evaluate(key, session, &bindings, lang).into_text(lang);
            Some((key.clone(), LocalizedString { en: text(Lang::En)?, zh: text(Lang::Zh)? }))
        };
        Self {
            values: lesson.placeholders.iter().filter_map(value).collect(),
            run: session.spec_without_cursor(),
            position: session.cursor_position(),
            earliest_action,
            bindings,
            waypoints,
        }
    }
}

/// A driver that moves a session through the steps of a lesson.
#[derive(Clone)]
pub struct Player {
    lesson: Arc<Lesson>,
    /// The start, followed by one checkpoint per step reached.
    checkpoints: Vec<Checkpoint>,
    /// The actions of the most recently shown solution.
    solution_actions: Vec<ScheduledAction>,
    referee: Option<Referee>,
}

impl Player {
    /// Opens a lesson's run, positioned before the first step.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the run cannot be opened or a step names an unknown property or a renamed
    /// field.
    pub fn new(lab: &'static Lab, lesson: &Lesson) -> Result<(Session, Self), LessonError> {
        let mut session = Session::open(lab, &lesson.run).map_err(|error| lesson.run_error(error))?;
        for step in &lesson.steps {
            check_predicates(step, &session)?;
            check_controls(step, &session)?;
            step.check_message_types(&session)?;
        }
        let config = session.run().config();
        // A server that joins later is not among the nodes that boot.
        let exists =
            |id: NodeId| config.servers.contains(&id) || config.nodes.iter().any(|node| node.id == id);
        let may_join = |id: NodeId| {
            let mut directives = lesson.steps.iter().flat_map(|step| &step.directives);
            directives.any(|directive| directive.source == format!("join.{id}"))
                || session.run().head().world.node(id).is_some()
        };
        if let Some(unknown) = lesson.node_names.iter().find(|it| !exists(it.node) && !may_join(it.node)) {
            return Err(LessonError::new(unknown.line, LessonErrorKind::UnknownNode(unknown.node)));
        }
        session.set_custom_names(lesson.node_names.clone());
        let mut lesson = lesson.clone();
        if lesson.title == LocalizedString::default() {
            let [en, zh] = [Lang::En, Lang::Zh].map(|lang| lab.title.get(lang).to_owned());
            lesson.title = LocalizedString { en, zh };
        }
        let start = Checkpoint::new(&lesson, &session, Vec::new(), Vec::new());
        Ok((
            session,
            Self {
                lesson: Arc::new(lesson),
                checkpoints: vec![start],
                solution_actions: Vec::new(),
                referee: None,
            },
        ))
    }

    /// Returns the lesson being played.
    pub fn lesson(&self) -> &Lesson {
        &self.lesson
    }

    /// Returns the zero-based index of the current step, or `None` before the first.
    pub fn position(&self) -> Option<usize> {
        self.checkpoints.len().checked_sub(2)
    }

    /// Returns the current step, or `None` before the first.
    pub fn step(&self) -> Option<&LessonStep> {
        self.lesson.steps.get(self.position()?)
    }

    /// Returns whether another step follows.
    pub fn has_next(&self) -> bool {
        self.checkpoints.len() <= self.lesson.steps.len()
    }

    /// Restores the current step and plays to the next. Returns whether there was one.
    ///
    /// # Errors
    /// Returns [`LessonError`] if a directive fails. The session is left at the point of failure.
    pub fn next(&mut self, session: &mut Session) -> Result<bool, LessonError> {
        let lesson = self.lesson.clone();
        let Some(step) = lesson.steps.get(self.checkpoints.len() - 1) else { return Ok(false) };
        self.restore(session)?;
        let (mut bindings, mut waypoints) = (self.bindings().to_vec(), Vec::new());
        for directive in &step.directives {
            execute_directive(directive, session, &mut bindings)?;
            waypoints.push(session.cursor_position());
        }
        // A move has no effect on a node that has not booted.
        if step.goal.is_some() && session.step() < session.boot_steps() {
            session.go_to(CursorPosition { step: session.boot_steps(), now_us: 0 }, MAX_UNTIL_STEPS);
            waypoints.push(session.cursor_position());
        }
        check_placeholders(step, session, &bindings)?;
        session.set_focus(step.focus(session, &bindings));
        self.checkpoints.push(Checkpoint::new(&lesson, session, bindings, waypoints));
        Ok(true)
    }

    /// Moves to the previous step. Returns whether there was one.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the run cannot be reopened.
    pub fn back(&mut self, session: &mut Session) -> Result<bool, LessonError> {
        if self.checkpoints.len() <= 1 {
            return Ok(false);
        }
        let is_lesson_run = self.is_lesson_run(session);
        self.checkpoints.pop();
        self.restore_checkpoint(session, is_lesson_run)?;
        Ok(true)
    }

    /// Restores the session to the current step. The reader's later actions are kept as a branch.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the run cannot be reopened.
    pub fn restore(&self, session: &mut Session) -> Result<(), LessonError> {
        self.restore_checkpoint(session, self.is_lesson_run(session))
    }

    /// Returns whether the session's run is one that the lesson itself produced.
    fn is_lesson_run(&self, session: &Session) -> bool {
        let actions = session.run().actions();
        self.solution_actions == actions
            || self.checkpoints.iter().any(|checkpoint| checkpoint.run.actions == actions)
    }

    fn restore_checkpoint(&self, session: &mut Session, is_lesson_run: bool) -> Result<(), LessonError> {
        let Some(checkpoint) = self.checkpoints.last() else { return Ok(()) };
        let spec = session.spec_without_cursor();
        if (RunSpec { actions: checkpoint.run.actions.clone(), ..spec }) == checkpoint.run {
            session.switch_to_actions(&checkpoint.run.actions, !is_lesson_run);
        } else {
            *session = Session::open(session.lab(), &checkpoint.run)
                .map_err(|error| self.error(LessonErrorKind::Run(error)))?;
        }
        session.set_custom_names(self.lesson.node_names.clone());
        session.set_focus(self.step().map(|step| step.focus(session, self.bindings())).unwrap_or_default());
        session.go_to(checkpoint.position, MAX_UNTIL_STEPS);
        Ok(())
    }

    /// Returns the last simulation step that belongs to an earlier lesson step, or 0 in the first.
    pub fn previous_cursor(&self) -> u64 {
        match &self.checkpoints[..] {
            [_, .., before, _] => before.position.step,
            _ => 0,
        }
    }

    /// Rewinds a session from the current lesson step to the previous one, discards later simulation steps
    /// and returns the transition forward.
    pub fn transition(&self, session: &mut Session) -> CursorTransition {
        let (from, waypoints, pace) = match &self.checkpoints[..] {
            [.., before, here] => {
                (before.position, &here.waypoints[..], self.step().map_or(Pace::Instant, |step| step.pace))
            }
            _ => (session.cursor_position(), &[][..], Pace::Instant),
        };
        // Nodes boot at time 0, and the diagram has nothing to show before that.
        let from = CursorPosition { step: from.step.max(session.boot_steps().min(session.step())), ..from };
        let transition = match waypoints.last().filter(|_| self.step().is_some_and(|step| step.hides_diagram))
        {
            Some(&end) => CursorTransition::on_dashboard(session, from, end, pace),
            None => CursorTransition::continuing(session, from, waypoints, pace),
        };
        rewind(session, from);
        transition
    }

    /// Returns the current step's narration, or the title before the first step.
    pub fn narration(&self, lang: Lang) -> String {
        self.interpolate(self.step().map_or(&self.lesson.title, |step| &step.narration), lang)
    }

    /// Fills the placeholders in one of the lesson's texts from the state at the end of the current step.
    pub fn interpolate(&self, text: &LocalizedString, lang: Lang) -> String {
        let values = self.checkpoints.last().map_or(&[][..], |checkpoint| &checkpoint.values);
        let value = |key: &str| Some(values.iter().find(|(known, _)| known == key)?.1.get(lang).to_owned());
        placeholders::fill(text.get(lang), &value)
    }

    /// Fills the placeholders in `text` from the state at the session's cursor. `extra_bindings` adds names for
    /// nodes. A field that a crashed node has lost reads "unknown", and one that does not exist stays as written.
    pub fn fill(
        &self,
        text: &LocalizedString,
        lang: Lang,
        session: &Session,
        extra_bindings: &[(String, NodeId)],
    ) -> String {
        let bindings = [self.bindings(), extra_bindings].concat();
        let value = |key: &str| Placeholder::evaluate(key, session, &bindings, lang).into_text(lang);
        placeholders::fill(text.get(lang), &value)
    }

    /// Returns the nodes whose labels would reveal the answer to the current question.
    pub fn masked_nodes(&self) -> Vec<NodeId> {
        self.step().map_or_else(Vec::new, |step| self.nodes(step, &step.masked))
    }

    fn nodes(&self, step: &LessonStep, named: &[String]) -> Vec<NodeId> {
        named.iter().filter_map(|name| resolve_node(name, self.bindings(), step.line).ok()).collect()
    }

    /// Returns the nodes that the current step lists under `highlight`.
    pub fn highlighted_nodes(&self) -> Vec<NodeId> {
        self.step().map_or_else(Vec::new, |step| self.nodes(step, &step.highlighted_nodes))
    }

    /// Returns the current step's question.
    pub fn question(&self) -> Option<&Question> {
        self.step()?.question.as_ref()
    }

    /// Returns the current step's goal.
    pub fn goal(&self) -> Option<&Goal> {
        self.step()?.goal.as_ref()
    }

    /// Returns whether the run matches the lesson's up to the current step, with all other actions coming
    /// later.
    pub(crate) fn has_lesson_prefix(&self, session: &Session) -> bool {
        self.checkpoints.last().is_none_or(|checkpoint| {
            let reader_actions = session.run().actions().strip_prefix(&checkpoint.run.actions[..]);
            reader_actions.is_some_and(|reader_actions| {
                reader_actions.iter().all(|scheduled| scheduled.time >= checkpoint.earliest_action)
            })
        })
    }

    /// Evaluates the current goal, if any, from the lesson's position up to the session's cursor.
    pub fn evaluate_goal(&self, session: &Session) -> Option<GoalStatus> {
        self.evaluate_goal_from(session, 0)
    }

    /// Evaluates the goal, skipping steps before `checked_until`, which were already checked. Rechecking long
    /// runs is slow.
    pub(crate) fn evaluate_goal_from(&self, session: &Session, checked_until: u64) -> Option<GoalStatus> {
        let (goal, checkpoint) = (self.goal()?, self.checkpoints.last()?);
        let condition = self.goal_condition()?;
        let usage = self.goal_usage(session);
        // Stop at the cursor so that the status does not reveal the future.
        let until_us = checkpoint.position.now_us.saturating_add(goal.within_us);
        let last = session.run().steps_until(until_us).min(session.step());
        let from = checkpoint.position.step.max(checked_until.min(last));
        let reached = first_match(session, &condition, from, last).map(|(step, _)| step);
        let is_expired = session.now_us() > until_us;
        let has_altered_start = !self.has_lesson_prefix(session);
        let objection = reached
            .filter(|_| self.referee.is_some())
            .and_then(|step| self.objection(session, session.run().state_after(step).world.now_us()));
        Some(GoalStatus { reached, is_expired, has_altered_start, objection, usage })
    }

    /// Sets the referee, who may disqualify a run that reaches a goal.
    pub(crate) fn set_referee(&mut self, referee: Option<Referee>) {
        self.referee = referee;
    }

    /// Returns the referee's objection to a run that reached the current goal at `at_us`.
    pub(crate) fn objection(&self, session: &Session, at_us: u64) -> Option<LocalizedString> {
        self.referee?(session, self.goal_condition()?.properties().next()?, at_us)
    }

    /// Returns the condition that reaches the current goal, if there is one.
    pub(crate) fn goal_condition(&self) -> Option<Predicate> {
        parse_predicate(&self.goal()?.condition, &self.checkpoints.last()?.bindings).ok()
    }

    /// Returns each verb that the current goal allows or the reader has used, with its used and allowed counts.
    pub(crate) fn goal_usage(&self, session: &Session) -> Vec<(String, u32, u32)> {
        let Some((goal, checkpoint)) = self.goal().zip(self.checkpoints.last()) else { return Vec::new() };
        let actions = session.run().actions().iter().skip(checkpoint.run.actions.len());
        let mut usage: Vec<(String, u32, u32)> =
            goal.allowed.iter().map(|(verb, allowed)| (verb.clone(), 0, *allowed)).collect();
        for scheduled in actions {
            let (verb, cost) =
                (scheduled.action.verb(), goal.cost(&scheduled.action, session.run().config()));
            match usage.iter_mut().find(|(listed, ..)| *listed == verb) {
                Some((_, count, _)) => *count += cost,
                None if is_free_action(verb) => {}
                None => usage.push((verb.to_owned(), cost, 0)),
            }
        }
        usage
    }

    /// Verifies a lesson by playing every step and every goal's solution.
    ///
    /// # Errors
    /// Returns the first failure.
    pub fn verify(lab: &'static Lab, lesson: &Lesson) -> Result<(), LessonError> {
        let (mut session, mut player) = Self::new(lab, lesson)?;
        while player.next(&mut session)? {
            player.verify_goal(&session)?;
        }
        Ok(())
    }

    /// Verifies the current goal, if any, on copies of the session.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the solution misses the goal, or the goal is reached without any action.
    pub fn verify_goal(&self, session: &Session) -> Result<(), LessonError> {
        let Some(goal) = self.goal() else { return Ok(()) };
        self.verify_goal_needs_action(session)?;
        let until_us = session.now_us().saturating_add(goal.within_us);
        let mut solved = session.fork();
        self.play_solution(goal, &mut solved)?;
        solved.advance(until_us, MAX_UNTIL_STEPS);
        if self.evaluate_goal(&solved).is_some_and(|status| status.is_achieved()) {
            Ok(())
        } else {
            Err(LessonError::new(goal.line, LessonErrorKind::SolutionFails))
        }
    }

    /// Verifies on a copy of the session that the goal requires an action.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the step has no goal, or the goal is reached without any action.
    pub fn verify_goal_needs_action(&self, session: &Session) -> Result<(), LessonError> {
        let line = self.step().map_or(self.lesson.run_line, |step| step.line);
        let goal = self.goal().ok_or(LessonError::new(line, LessonErrorKind::Missing("goal")))?;
        let mut idle = session.fork();
        idle.advance(session.now_us().saturating_add(goal.within_us), MAX_UNTIL_STEPS);
        if self.evaluate_goal(&idle).is_some_and(|status| status.is_achieved()) {
            return Err(LessonError::new(goal.line, LessonErrorKind::TrivialGoal));
        }
        Ok(())
    }

    /// Applies the stored solution from the current step and returns its transition, or `None` if there is no
    /// goal. The reader's attempt is kept as a branch.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the solution fails.
    pub fn solve(&mut self, session: &mut Session) -> Result<Option<CursorTransition>, LessonError> {
        let Some(goal) = self.goal() else { return Ok(None) };
        self.restore(session)?;
        let from = session.cursor_position();
        let waypoints = self.play_solution(goal, session)?;
        self.solution_actions = session.run().actions().to_vec();
        let transition = CursorTransition::new(session, from, &waypoints, Pace::Slow);
        rewind(session, from);
        Ok(Some(transition))
    }

    /// Returns a copy of the session in which the current goal's solution, if there is a goal, has reached it.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the solution fails.
    pub fn solved_session(&self, session: &Session) -> Result<Session, LessonError> {
        let mut solved = session.fork();
        self.restore(&mut solved)?;
        if let Some(goal) = self.goal() {
            self.play_solution(goal, &mut solved)?;
        }
        Ok(solved)
    }

    /// Plays the solution until the goal is reached, and returns the waypoints.
    fn play_solution(&self, goal: &Goal, session: &mut Session) -> Result<Vec<CursorPosition>, LessonError> {
        let (mut bindings, mut waypoints) = (self.bindings().to_vec(), Vec::new());
        let condition =
            Directive { line: goal.line, kind: DirectiveKind::Until, source: goal.condition.clone() };
        let start = session.step();
        for directive in &goal.solution {
            execute_directive(directive, session, &mut bindings)?;
            waypoints.push(session.cursor_position());
        }
        // The goal may be an event that has already happened, such as the last move itself.
        if first_match(session, &condition.predicate(&bindings)?, start, session.step()).is_none() {
            execute_directive(&condition, session, &mut bindings)?;
            waypoints.push(session.cursor_position());
        }
        Ok(waypoints)
    }

    pub(super) fn bindings(&self) -> &[(String, NodeId)] {
        self.checkpoints.last().map_or(&[], |checkpoint| &checkpoint.bindings)
    }

    fn error(&self, kind: LessonErrorKind) -> LessonError {
        LessonError::new(self.lesson.run_line, kind)
    }
}

/// Rewinds the session to `from`, and discards the later steps so that the timeline does not reveal them.
fn rewind(session: &mut Session, from: CursorPosition) {
    session.go_to(from, MAX_UNTIL_STEPS);
    session.discard_future();
}

/// Rejects predicates on properties that the variant does not check, and on renamed fields, since they could
/// never match.
fn check_predicates(step: &LessonStep, session: &Session) -> Result<(), LessonError> {
    let known: Vec<&'static str> = session.properties().iter().map(|property| property.id).collect();
    let goal = step.goal.iter();
    let predicates = step
        .directives
        .iter()
        .chain(step.goal.iter().flat_map(|goal| &goal.solution))
        .chain(step.goal.iter().flat_map(|goal| &goal.misses).flat_map(Miss::predicates))
        .filter(|directive| directive.kind != DirectiveKind::Do)
        .map(|directive| (directive.line, &directive.source));
    for (line, source) in predicates.chain(goal.map(|goal| (goal.line, &goal.condition))) {
        let placeholders: Vec<(String, NodeId)> = source
            .split('$')
            .skip(1)
            .map(|part| part.chars().take_while(char::is_ascii_alphanumeric).collect())
            .map(|name| (name, NodeId::server(1)))
            .collect();
        let predicate =
            parse_predicate(source, &placeholders).map_err(|kind| LessonError::new(line, kind))?;
        if let Some(id) = predicate.properties().find(|id| !known.contains(id)) {
            return Err(LessonError::new(line, LessonErrorKind::UnknownProperty(id.to_owned(), known)));
        }
        if let Some(field) = predicate.renamed_field(session.lab()) {
            return Err(LessonError::new(line, LessonErrorKind::RenamedField(field)));
        }
    }
    Ok(())
}

/// Rejects a `control` for which the lab has no slider or text field.
fn check_controls(step: &LessonStep, session: &Session) -> Result<(), LessonError> {
    for key in &step.controls {
        let controls = session.variant().controls(session.world(), session.settings());
        let known: Vec<&'static str> = controls.iter().filter_map(Control::setting_key).collect();
        if !known.contains(&key.as_str()) {
            return Err(LessonError::new(step.line, LessonErrorKind::UnknownControl(key.clone(), known)));
        }
    }
    Ok(())
}

/// Rejects a placeholder in a step's narration or question that has no value at the session's cursor.
fn check_placeholders(
    step: &LessonStep,
    session: &Session,
    bindings: &[(String, NodeId)],
) -> Result<(), LessonError> {
    for key in
        step.texts().into_iter().flat_map(|text| [&text.en, &text.zh]).flat_map(|it| placeholders::keys(it))
    {
        if matches!(
            Placeholder::evaluate(key, session, bindings, Lang::En),
            Placeholder::Lost(_) | Placeholder::Unknown
        ) {
            return Err(LessonError::new(step.line, LessonErrorKind::NoValue(key.to_owned())));
        }
    }
    Ok(())
}

pub(super) fn execute_directive(
    directive: &Directive,
    session: &mut Session,
    bindings: &mut Vec<(String, NodeId)>,
) -> Result<(), LessonError> {
    let to_error = |kind| LessonError::new(directive.line, kind);
    match directive.kind {
        DirectiveKind::Until => {
            let predicate = directive.predicate(bindings)?;
            let from = session.step();
            let node = play_until(session, &predicate)
                .ok_or_else(|| to_error(LessonErrorKind::NotReached(directive.source.clone(), from)))?;
            bindings.extend(predicate.binding().zip(node).map(|(name, node)| (name.to_owned(), node)));
        }
        DirectiveKind::Assert => {
            let predicate = directive.predicate(bindings)?;
            let sim_state = session.run().state_after(session.step());
            let held = predicate.holds(session, &sim_state, None);
            let node = held.ok_or_else(|| {
                to_error(LessonErrorKind::ClaimFails(directive.source.clone(), session.step()))
            })?;
            bindings.extend(predicate.binding().zip(node).map(|(name, node)| (name.to_owned(), node)));
        }
        DirectiveKind::Do => {
            let action = directive.action(bindings)?;
            if has_waiting_action(session) {
                return Err(to_error(LessonErrorKind::ActsInThePast));
            }
            // Discard the search's lookahead so that the action does not fork a branch.
            session.discard_future();
            session.apply_action(action).map_err(|error| to_error(LessonErrorKind::Run(error)))?;
        }
    }
    Ok(())
}

/// Returns whether an action is scheduled after the cursor. Acting earlier would drop it.
fn has_waiting_action(session: &Session) -> bool {
    let (now_us, steps) = (session.now_us(), session.world().steps_at(session.now_us()));
    session
        .run()
        .actions()
        .iter()
        .any(|scheduled| (scheduled.time.at_us, scheduled.time.after_steps) > (now_us, steps))
}

/// Plays until a predicate holds. Returns `None` if it never does; the inner option is the node that matched.
fn play_until(session: &mut Session, predicate: &Predicate) -> Option<Option<NodeId>> {
    if let Some(at_us) = predicate.time_us() {
        let is_near = at_us.saturating_sub(session.now_us()) <= MAX_UNTIL_US;
        let has_arrived = at_us <= session.now_us() || (is_near && session.advance(at_us, MAX_UNTIL_STEPS));
        return has_arrived.then_some(None);
    }
    let (start, until_us) = (session.step(), session.now_us().saturating_add(MAX_UNTIL_US));
    if let Some(node) = predicate.holds(session, &session.run().state_after(start), None) {
        return Some(node);
    }
    let mut from = start;
    while from < start + MAX_UNTIL_STEPS {
        if from >= session.len() && session.play_ahead(until_us, CHUNK_STEPS) == 0 {
            return None;
        }
        let last = session.len().min(from + CHUNK_STEPS);
        if let Some((step, node)) = next_match(session, predicate, from, last) {
            session.seek_step(step);
            return (session.now_us() <= until_us).then_some(node);
        }
        from = last;
    }
    None
}

/// Finds the first step in `start..=last` at which a predicate holds.
fn first_match(
    session: &Session,
    predicate: &Predicate,
    start: u64,
    last: u64,
) -> Option<(u64, Option<NodeId>)> {
    let sim_state = session.run().state_after(start);
    match predicate.holds(session, &sim_state, None) {
        Some(node) => Some((start, node)),
        None => next_match(session, predicate, start, last),
    }
}

/// Finds the first step after `from`, up to `last`, at which a predicate holds.
fn next_match(
    session: &Session,
    predicate: &Predicate,
    from: u64,
    last: u64,
) -> Option<(u64, Option<NodeId>)> {
    let mut found = None;
    let mut matcher = PredicateMatcher::new(predicate, session);
    let mut first = from + 1;
    while found.is_none() && first <= last {
        let chunk_last = last.min(first + CHUNK_STEPS - 1);
        session.run().replay(first, chunk_last, |sim_state: &SimState, step| {
            if found.is_none() {
                // The nodes of a zone fail one step at a time, but at the same instant.
                let node = matcher.holds(sim_state, Some(step)).filter(|_| !sim_state.is_within_action());
                found = node.map(|node| (step.number, node));
            }
        });
        first = chunk_last + 1;
    }
    found
}
