//! Puts an attempt into words: where the goal stands, what the learner did, what followed and why it failed.

use faultscope_core::NodeId;
use faultscope_sim::{Action, Payload, ScheduledAction, Step, StepKind};

use super::forecast::Outcome;
use super::{Attempt, AttemptState};
use crate::lab::i18n::{Lang, LocalizedString, LocalizedText, describe_action};
use crate::lab::units::format_seconds;
use crate::run::lesson::{Exercise, MOVED};
use crate::run::session::Session;
use crate::strings;

/// The maximum number of moves that a summary names. It names the latest.
const MAX_MOVES: usize = 6;
/// The number of earlier occurrences at one node that make a note or a reply routine.
const ROUTINE_COUNT: usize = 3;
/// The number of steps before the first move from which routine events are learned.
const ROUTINE_STEPS: u64 = 1_000;
/// The maximum number of steps that are searched for effects.
const MAX_EFFECT_STEPS: u64 = 10_000;

/// The texts about one stop of an attempt. A text that does not apply is empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Feedback {
    progress: LocalizedString,
    summary: LocalizedString,
    reason: LocalizedString,
}

/// The statement that the learner sees. A text that does not apply is empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Report {
    /// The state or verdict, in one line.
    pub headline: String,
    /// The learner's moves and their main effects.
    pub summary: String,
    /// Why the attempt failed or succeeded, or what the learner can do next.
    pub reason: String,
    /// Where the goal stands at the cursor, while the attempt is undecided.
    pub progress: String,
}

impl Attempt {
    /// Returns the statement for `state`, which [`Attempt::state`] returned for this session.
    pub fn report(&self, state: AttemptState, session: &Session, lang: Lang) -> Report {
        let (exercise, none) = (&*self.exercise, Feedback::default());
        // Playback dwells on its stop for a moment, during which the feedback is already known.
        let is_playing = matches!(state, AttemptState::Playing | AttemptState::Waiting(..));
        let feedback = self.feedback.as_ref().filter(|_| !is_playing).unwrap_or(&none);
        let text = |text: LocalizedText| text.get(lang).to_owned();
        let [mut summary, mut reason] =
            [&feedback.summary, &feedback.reason].map(|it| it.get(lang).to_owned());
        let headline = match state {
            AttemptState::Ready => text(strings::ATTEMPT_READY),
            AttemptState::Playing if self.moves.is_empty() => text(strings::ATTEMPT_TIME_PASSES),
            AttemptState::Playing => text(strings::ATTEMPT_PLAYING),
            AttemptState::Waiting(node, timer) => strings::ATTEMPT_WAITING.fill(
                lang,
                &[
                    ("node", &session.node_name(node, lang)),
                    ("timer", session.lab().timer_label(timer, lang)),
                ],
            ),
            AttemptState::Paused => {
                (summary, reason) = (String::new(), text(strings::ATTEMPT_PAUSED_HELP));
                text(strings::ATTEMPT_PAUSED)
            }
            AttemptState::Turn => text(strings::ATTEMPT_TURN),
            AttemptState::Settled => text(strings::ATTEMPT_SETTLED),
            AttemptState::Missed => match feedback.progress.get(lang) {
                "" => text(strings::ATTEMPT_MISSED),
                progress => strings::ATTEMPT_MISSED_WITH_PROGRESS.fill(lang, &[("progress", progress)]),
            },
            AttemptState::Solved => text(strings::ATTEMPT_SOLVED),
            AttemptState::SolutionShown => {
                let moves = describe_moves(exercise, &self.moves, session, lang);
                summary = strings::SOLUTION_MOVES.fill(lang, &[("moves", &moves)]);
                text(strings::ATTEMPT_SOLUTION_SHOWN)
            }
        };
        let is_decided =
            matches!(state, AttemptState::Missed | AttemptState::Solved | AttemptState::SolutionShown);
        let progress = if is_decided { String::new() } else { describe_progress(exercise, session, lang) };
        Report { headline, summary, reason, progress }
    }
}

impl Feedback {
    /// Describes the attempt at the session's cursor, where playback has stopped with `outcome`. Without any
    /// moves, only the effects after `waited_step` are named.
    pub(super) fn new(exercise: &Exercise, outcome: Outcome, waited_step: u64, session: &Session) -> Self {
        let moves = exercise.moves(session);
        let has_summary = !matches!(outcome, Outcome::Ready | Outcome::Solved | Outcome::Invalid);
        // An operator sees only the dashboard, and the effects would give away the fault.
        let names_effects = has_summary && !exercise.hides_diagram;
        // A lesson's own `miss` says what happened in the terms that the lesson has introduced.
        let is_explained = outcome == Outcome::Missed && explain_miss(exercise, session, Lang::En).is_some();
        let effects = if names_effects && !is_explained {
            main_effects(exercise, waited_step, session)
        } else {
            Vec::new()
        };
        let summarize = |lang: Lang| {
            let mut sentences = Vec::new();
            if !moves.is_empty() {
                let moves = describe_moves(exercise, moves, session, lang);
                sentences.push(strings::YOUR_MOVES.fill(lang, &[("moves", &moves)]));
            }
            if !effects.is_empty() {
                let clauses: Vec<String> =
                    effects.iter().map(|effect| effect.describe(session, lang)).collect();
                let clauses = clauses.join(strings::CLAUSE_SEPARATOR.get(lang));
                let template = if moves.is_empty() { strings::EFFECTS_OF_WAITING } else { strings::EFFECTS };
                sentences.push(template.fill(lang, &[("effects", &clauses)]));
            }
            sentences.join(sentence_gap(lang))
        };
        Self {
            progress: LocalizedString::from_fn(&|lang| describe_progress(exercise, session, lang)),
            summary: if has_summary {
                LocalizedString::from_fn(&summarize)
            } else {
                LocalizedString::default()
            },
            reason: LocalizedString::from_fn(&|lang| describe_reason(exercise, outcome, session, lang)),
        }
    }
}

const fn sentence_gap(lang: Lang) -> &'static str {
    match lang {
        Lang::En => " ",
        Lang::Zh => "",
    }
}

fn describe_reason(exercise: &Exercise, outcome: Outcome, session: &Session, lang: Lang) -> String {
    let moves = exercise.moves(session);
    let text = match outcome {
        Outcome::Ready => return String::new(),
        Outcome::Solved => {
            let explanation = exercise.goal.explanation.as_ref();
            return explanation
                .map(|text| exercise.player.fill(text, lang, session, &[]))
                .unwrap_or_default();
        }
        Outcome::Missed => match explain_miss(exercise, session, lang) {
            Some(reason) => return reason,
            None => strings::NO_MOVE_LEFT,
        },
        Outcome::Expired => strings::TIME_IS_UP,
        Outcome::Invalid => strings::INVALID_ATTEMPT,
        _ if !exercise.has_budget(moves, session.world()) => strings::REPAIRS_LEFT,
        Outcome::Turn | Outcome::Settled => strings::MOVES_LEFT,
    };
    text.fill(lang, &[("time", &format_seconds(exercise.goal.within_us))])
}

/// Returns the text of the lesson's first `miss` that applies at the cursor.
fn explain_miss(exercise: &Exercise, session: &Session, lang: Lang) -> Option<String> {
    let node_of = |scheduled: &ScheduledAction| {
        let offered = exercise.button(&scheduled.action).and_then(|(_, button)| button.node);
        offered.or_else(|| scheduled.action.nodes().first().copied())
    };
    let moved = exercise.moves(session).iter().rev().find_map(node_of);
    let bindings: Vec<(String, NodeId)> = moved.map(|node| (MOVED.to_owned(), node)).into_iter().collect();
    let miss = exercise.applicable_miss(session, &bindings)?;
    Some(exercise.player.fill(&miss.text, lang, session, &bindings))
}

/// Returns the lesson's `progress` clause, or else compares a node's field with what the goal requires of it.
/// Returns nothing if a node has lost a field that the clause reads.
fn describe_progress(exercise: &Exercise, session: &Session, lang: Lang) -> String {
    if let Some(progress) = &exercise.goal.progress {
        return exercise.fill_completely(progress, session, lang).unwrap_or_default();
    }
    let Some([field, requirement]) = exercise.unmet_field(session).filter(|_| !exercise.hides_diagram) else {
        return String::new();
    };
    let (node, path) = field.split_once('.').unwrap_or_default();
    let (node, value, path) = (format!("{{{node}}}"), format!("{{{field}}}"), path.replace('_', " "));
    let values = [("node", &*node), ("field", &path), ("value", &value), ("requirement", &requirement)];
    let text = LocalizedString::from_fn(&|lang| strings::UNMET_FIELD.fill(lang, &values));
    exercise.fill_completely(&text, session, lang).unwrap_or_default()
}

fn describe_moves(exercise: &Exercise, moves: &[ScheduledAction], session: &Session, lang: Lang) -> String {
    let skipped = moves.len().saturating_sub(MAX_MOVES);
    let mut text = String::from(if skipped > 0 { "… " } else { "" });
    for (index, scheduled) in moves.iter().enumerate().skip(skipped) {
        if index > skipped {
            let separator =
                if index + 1 == moves.len() { strings::LAST_MOVE_SEPARATOR } else { strings::MOVE_SEPARATOR };
            text.push_str(separator.get(lang));
        }
        text.push_str(&describe_move(exercise, &scheduled.action, session, lang));
    }
    text
}

/// Describes a move in the past tense, without its subject.
fn describe_move(exercise: &Exercise, action: &Action, session: &Session, lang: Lang) -> String {
    let ids: Vec<String> = action.nodes().iter().map(ToString::to_string).collect();
    let is_plain = matches!(
        action,
        Action::Crash { .. } | Action::Restart(_) | Action::Pause(_) | Action::Resume(_) | Action::Heal
    );
    if let Some((group, button)) = exercise.button(action).filter(|_| !is_plain) {
        let (label, name) = (exercise.label(group, lang), button.name(session, lang));
        let template = if name.is_empty() { strings::MOVE_BUTTON } else { strings::MOVE_GROUP_BUTTON };
        return template.fill(lang, &[("label", &label), ("name", &name)]);
    }
    let template = match action {
        Action::Crash { .. } => strings::MOVE_CRASH,
        Action::Restart(_) => strings::MOVE_RESTART,
        Action::Pause(_) => strings::MOVE_PAUSE,
        Action::Resume(_) => strings::MOVE_RESUME,
        Action::Heal => strings::MOVE_HEAL,
        Action::Partition { to, one_way: false, .. } if to.is_empty() => strings::MOVE_CUT,
        Action::Partition { to, .. } if to.is_empty() => strings::MOVE_ONE_WAY,
        Action::Wipe(_) => strings::MOVE_WIPE,
        Action::Fire { .. } => strings::MOVE_FIRE,
        Action::Drop(_) => strings::MOVE_DROP,
        Action::Hold(_) => strings::MOVE_HOLD,
        Action::Release(_) => strings::MOVE_RELEASE,
        Action::Duplicate(_) => strings::MOVE_DUPLICATE,
        _ => strings::MOVE_OTHER,
    };
    let [from, to] = [ids.first(), ids.last()].map(|id| id.map_or("", String::as_str));
    let (nodes, what) = (ids.join(strings::LIST_SEPARATOR.get(lang)), describe_action(action, lang));
    session.with_node_names(
        &template.fill(lang, &[("nodes", &nodes), ("from", from), ("to", to), ("what", &what)]),
        lang,
    )
}

/// A note or a reply at a node.
struct Effect {
    node: NodeId,
    body: Payload,
    is_reply: bool,
}

impl Effect {
    fn describe(&self, session: &Session, lang: Lang) -> String {
        let variant = session.variant();
        let what = if self.is_reply {
            strings::EVENT_REPLY.fill(lang, &[("reply", &variant.describe_command(&self.body, lang))])
        } else {
            variant.describe_note(&self.body, lang)
        };
        session.with_node_names(&format!("{} {what}", self.node), lang)
    }
}

/// Returns the first and the last note or reply since the first move, or else after `waited_step`, except those
/// that were routine before. Decisions, replies and the step at the cursor take precedence over other notes.
fn main_effects(exercise: &Exercise, waited_step: u64, session: &Session) -> Vec<Effect> {
    let run = session.run();
    let first = exercise.moves(session).first();
    let start = first.map_or(waited_step, |first| run.steps_until(first.time.at_us.saturating_sub(1)));
    let start = start.max(exercise.start.step);
    let mut before: Vec<(NodeId, &str)> = Vec::new();
    run.replay(start.saturating_sub(ROUTINE_STEPS), start, |_, step| {
        let replies = step.body.iter().filter(|_| is_result(step));
        before.extend(step.notes.iter().chain(replies).filter_map(|body| Some((step.node?, body.name()))));
    });
    let mut effects: [Vec<Effect>; 2] = Default::default();
    run.replay(start.max(session.step().saturating_sub(MAX_EFFECT_STEPS)) + 1, session.step(), |_, step| {
        let Some(node) = step.node else { return };
        let is_major =
            step.number == session.step() || is_result(step) || step.notes.iter().any(Payload::is_decision);
        let replies = step.body.iter().filter(|_| is_result(step)).map(|body| (body, true));
        for (body, is_reply) in step.notes.iter().map(|note| (note, false)).chain(replies) {
            let effects = &mut effects[usize::from(is_major)];
            if before.iter().filter(|seen| **seen == (node, body.name())).count() < ROUTINE_COUNT
                && effects.first().is_none_or(|first| first.body.name() != body.name())
            {
                effects.truncate(1);
                effects.push(Effect { node, body: body.clone(), is_reply });
            }
        }
    });
    let [minor, major] = effects;
    if major.is_empty() { minor } else { major }
}

/// Returns whether a step is the reply to a command that took time. An immediate one mostly just acknowledges it.
fn is_result(step: &Step) -> bool {
    step.kind == StepKind::Reply && step.called_us != Some(step.at_us)
}
