//! Puts an attempt into words: where the goal stands, what the learner did, what followed and why it failed.

use faultscope_core::NodeId;
use faultscope_framework::phrases;
use faultscope_framework::run::session::{Session, join_moves};
use faultscope_lab::i18n::{Lang, LocalizedString, LocalizedText, fill, format_list};
use faultscope_lab::units::format_duration;
use faultscope_sim::{Action, IndexEntry, ScheduledAction, Status, World};

use super::forecast::{Plan, StopReason};
use super::{Attempt, AttemptState};
use crate::exercise::Exercise;
use crate::exercise::misses::UnmetField;
use crate::strings;

/// The maximum number of moves that a summary names. It names the latest.
const MAX_MOVES: usize = 6;
/// The maximum number of changes of role that a summary names.
const MAX_CHANGES: usize = 3;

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
        let exercise = &*self.exercise;
        let no_feedback = Feedback::default();
        // Playback dwells on its stop for a moment, during which the feedback is already known.
        let is_playing = matches!(state, AttemptState::Playing | AttemptState::Waiting(..));
        let feedback = match &self.feedback {
            Some(feedback) if !is_playing => feedback,
            _ => &no_feedback,
        };
        let text = |text: LocalizedText| text.get(lang).to_owned();
        let mut summary = feedback.summary.get(lang).to_owned();
        let mut reason = feedback.reason.get(lang).to_owned();
        let headline = match state {
            AttemptState::Ready => text(strings::ATTEMPT_READY),
            AttemptState::Playing => self.describe_latest_move(session, lang),
            AttemptState::Waiting(node, timer) => {
                reason = describe_wait(node, timer, session, lang);
                self.describe_latest_move(session, lang)
            }
            AttemptState::Paused => {
                summary = String::new();
                reason = text(strings::ATTEMPT_PAUSED_HELP);
                text(strings::ATTEMPT_PAUSED)
            }
            AttemptState::Turn => text(strings::ATTEMPT_TURN),
            AttemptState::Settled => text(strings::ATTEMPT_SETTLED),
            AttemptState::Missed => match feedback.progress.get(lang) {
                "" => text(strings::ATTEMPT_MISSED),
                progress => fill!(strings::ATTEMPT_MISSED_WITH_PROGRESS, lang, progress),
            },
            AttemptState::Solved => text(strings::ATTEMPT_SOLVED),
            AttemptState::SolutionShown => {
                let moves = describe_moves(exercise, &self.moves, session, lang);
                summary = fill!(strings::SOLUTION_MOVES, lang, moves);
                text(strings::ATTEMPT_SOLUTION_SHOWN)
            }
        };
        // While a move plays, a clause such as "no money has been lost" can become false before the goal is reached.
        let progress = match state {
            AttemptState::Ready | AttemptState::Turn | AttemptState::Settled => {
                describe_progress(exercise, session, lang)
            }
            _ => String::new(),
        };
        Report { headline, summary, reason, progress }
    }

    fn describe_latest_move(&self, session: &Session, lang: Lang) -> String {
        let Some(latest) = self.moves.last() else {
            return strings::ATTEMPT_TIME_PASSES.get(lang).to_owned();
        };
        let moves = describe_moves(&self.exercise, std::slice::from_ref(latest), session, lang);
        fill!(phrases::YOUR_MOVES, lang, moves)
    }
}

impl Feedback {
    /// Creates feedback that consists only of the reason for a miss.
    pub(super) fn from_reason(reason: LocalizedString) -> Self {
        Self { reason, ..Self::default() }
    }

    /// Describes the attempt at the session's cursor, where playback has stopped as planned. Only the effects
    /// since the last move, or since the learner let time pass after `waited_step`, are named.
    pub(super) fn new(exercise: &Exercise, plan: &Plan, waited_step: u64, session: &Session) -> Self {
        let outcome = plan.outcome;
        let miss = match outcome {
            StopReason::Missed | StopReason::Expired => exercise.explain_miss(session, true),
            StopReason::Settled if plan.is_undecided => exercise.explain_miss(session, false),
            _ => None,
        };
        let summary = match outcome {
            StopReason::Ready | StopReason::Solved | StopReason::Invalid => LocalizedString::default(),
            _ => summarize(exercise, outcome, miss.is_some(), waited_step, session),
        };
        let progress = LocalizedString::from_fn(&|lang| describe_progress(exercise, session, lang));
        let reason = LocalizedString::from_fn(&|lang| {
            describe_reason(exercise, outcome, miss.as_ref(), session, lang)
        });
        Self { progress, summary, reason }
    }
}

/// Names the learner's moves, and the changes of role since the last of them or since `waited_step`.
fn summarize(
    exercise: &Exercise,
    outcome: StopReason,
    has_miss: bool,
    waited_step: u64,
    session: &Session,
) -> LocalizedString {
    let moves = exercise.moves(session);
    let moved_step = last_move_step(exercise, session);
    // Changes of role are left out if the lesson's own `miss` says what happened, or the diagram is hidden.
    let before = if has_miss || exercise.hides_diagram {
        None
    } else {
        Some(session.run().state_after(moved_step.max(waited_step)).world)
    };
    let has_waited = moves.is_empty() || waited_step >= moved_step;
    let effects_template = if has_waited { strings::EFFECTS_OF_WAITING } else { strings::EFFECTS };
    let is_pending =
        outcome == StopReason::Turn && moves.last().is_some_and(|last| is_pending_command(last, session));
    LocalizedString::from_fn(&|lang| {
        let mut sentences = vec![match moves {
            [] => phrases::NO_MOVES.get(lang).to_owned(),
            _ => fill!(phrases::YOUR_MOVES, lang, moves = describe_moves(exercise, moves, session, lang)),
        }];
        let effects =
            before.as_ref().map(|before| describe_changes(before, session, lang)).unwrap_or_default();
        if !effects.is_empty() {
            sentences.push(fill!(effects_template, lang, effects));
        }
        if is_pending {
            sentences.push(strings::MOVE_PENDING.get(lang).to_owned());
        }
        sentences.join(sentence_gap(lang))
    })
}

/// Returns the step of the learner's last move before the cursor, or else that at which the exercise starts.
fn last_move_step(exercise: &Exercise, session: &Session) -> u64 {
    let is_move =
        |step: &u64| session.run().index().get(*step as usize - 1).is_some_and(IndexEntry::is_action);
    (exercise.start.step + 1..=session.step()).rfind(is_move).unwrap_or(exercise.start.step)
}

/// Returns whether a move is a command so recent that none of its messages can have arrived.
fn is_pending_command(scheduled: &ScheduledAction, session: &Session) -> bool {
    let min_latency_us = session.world().network().latency.range_us.start.max(1);
    matches!(scheduled.action, Action::Command { .. })
        && session.now_us() < scheduled.time.at_us + min_latency_us
}

/// Says what playback is waiting for. Only timeouts are named, since other timers are details of a protocol.
fn describe_wait(node: NodeId, timer: &'static str, session: &Session, lang: Lang) -> String {
    let lab = session.lab();
    let is_named = lab.timeouts.contains(&timer) && !lab.unnamed_timeouts.contains(&timer);
    let text = if is_named { strings::WAITING_FOR_TIMEOUT } else { strings::WAITING_FOR_NODE };
    fill!(text, lang, node = session.node_name(node, lang), timer = lab.timer_label(timer, lang))
}

const fn sentence_gap(lang: Lang) -> &'static str {
    match lang {
        Lang::En => " ",
        Lang::Zh => "",
    }
}

fn describe_reason(
    exercise: &Exercise,
    outcome: StopReason,
    miss: Option<&LocalizedString>,
    session: &Session,
    lang: Lang,
) -> String {
    let moves = exercise.moves(session);
    let verdict = match outcome {
        StopReason::Ready => return String::new(),
        StopReason::Solved => {
            let explanation = exercise.goal.explanation.as_ref();
            return explanation
                .map(|text| exercise.player.fill(text, lang, session, &[]))
                .unwrap_or_default();
        }
        StopReason::Turn | StopReason::Settled => exercise.advice(session, lang),
        StopReason::Invalid => strings::INVALID_ATTEMPT.get(lang).to_owned(),
        StopReason::Expired => {
            fill!(strings::TIME_IS_UP, lang, time = format_duration(exercise.goal.within_us))
        }
        StopReason::Missed => {
            let text = if moves.is_empty() {
                strings::MOMENT_HAS_PASSED
            } else if exercise.has_budget(moves, session.world()) {
                strings::NO_USEFUL_MOVE_LEFT
            } else if let Some(miss) = miss {
                return miss.get(lang).to_owned();
            } else {
                strings::NO_MOVE_LEFT
            };
            text.get(lang).to_owned()
        }
    };
    match miss {
        Some(miss) => [miss.get(lang), &verdict].join(sentence_gap(lang)),
        None => verdict,
    }
}

/// Returns the lesson's `progress` clause, or else compares a node's field with what the goal requires of it.
fn describe_progress(exercise: &Exercise, session: &Session, lang: Lang) -> String {
    if let Some(progress) = &exercise.goal.progress {
        return exercise.fill_completely(progress, session, lang).unwrap_or_default();
    }
    if exercise.hides_diagram {
        return String::new();
    }
    let Some(UnmetField { field, requirement }) = exercise.unmet_field(session) else { return String::new() };
    let (node, path) = field.split_once('.').unwrap_or_default();
    let path = path.replace('_', " ");
    // These are placeholders, such as `{n1}` and `{n1.term}`, which are filled from the run at the end.
    let node = format!("{{{node}}}");
    let value = format!("{{{field}}}");
    let (operator, target) = requirement.split_once(' ').unwrap_or_default();
    let relation = match operator {
        ">=" => strings::MUST_BE_AT_LEAST,
        ">" => strings::MUST_BE_MORE,
        "<=" => strings::MUST_BE_AT_MOST,
        "<" => strings::MUST_BE_LESS,
        "!=" => strings::MUST_CHANGE,
        _ => strings::MUST_BE,
    };
    let text = LocalizedString::from_fn(&|lang| {
        fill!(
            strings::UNMET_FIELD,
            lang,
            node,
            field = path,
            value,
            requirement = fill!(relation, lang, target)
        )
    });
    exercise.fill_completely(&text, session, lang).unwrap_or_default()
}

/// Describes moves in the past tense, without their subject. Equal moves in a row are counted, and buttons in a row
/// share their verb.
fn describe_moves(exercise: &Exercise, moves: &[ScheduledAction], session: &Session, lang: Lang) -> String {
    let series: Vec<_> = moves.chunk_by(|one, next| one.action == next.action).collect();
    let skipped = series.len().saturating_sub(MAX_MOVES);
    let mut phrases = Vec::new();
    let mut follows_button = false;
    for equal in &series[skipped..] {
        let title = button_title(exercise, &equal[0].action, session, lang);
        let phrase = match &title {
            Some(text) if follows_button => fill!(phrases::IN_QUOTES, lang, text),
            Some(label) => fill!(strings::MOVE_BUTTON, lang, label),
            None => session.describe_move(&equal[0].action, lang),
        };
        follows_button = title.is_some();
        phrases.push(match equal.len() {
            1 => phrase,
            2 => fill!(strings::MOVE_TWICE, lang, phrase),
            count => fill!(strings::MOVE_REPEATED, lang, phrase, count),
        });
    }
    let joined = join_moves(&phrases, lang);
    if skipped > 0 { format!("… {joined}") } else { joined }
}

/// Returns the title of a move's button, which says what it means in the lesson, unless that is obvious.
fn button_title(exercise: &Exercise, action: &Action, session: &Session, lang: Lang) -> Option<String> {
    let is_plain = matches!(
        action,
        Action::Crash { .. } | Action::Restart(_) | Action::Pause(_) | Action::Resume(_) | Action::Heal
    );
    if is_plain {
        return None;
    }
    let (group, button) = exercise.button(action)?;
    Some(exercise.title(group, button, session, lang))
}

/// Names the running nodes whose role at the cursor differs from that in `before`.
///
/// Roles are the words that the picture shows. The protocol's notes and replies are not used, because they contain
/// identifiers and terms that a lesson need not have introduced.
fn describe_changes(before: &World, session: &Session, lang: Lang) -> String {
    let variant = session.variant();
    let world = session.world();
    // Each new role, with the names of the nodes that have it.
    let mut changes: Vec<(String, Vec<String>)> = Vec::new();
    for node in world.nodes().filter(|node| node.status == Status::Up) {
        let role = variant.appearance(world, node, lang.into()).role;
        let old_role = before.node(node.id).map(|old| variant.appearance(before, old, lang.into()).role);
        if role.is_empty() || old_role.as_ref() == Some(&role) {
            continue;
        }
        let name = session.node_name(node.id, lang);
        match changes.iter_mut().find(|(other, _)| *other == role) {
            Some((_, names)) => names.push(name),
            None => changes.push((role, vec![name])),
        }
    }
    let describe = |(role, names): &(String, Vec<String>)| {
        // The label "Leader" becomes "leader" within a sentence, but an abbreviation keeps its capitals.
        let is_word = !role.chars().skip(1).any(char::is_uppercase);
        let role = if is_word { role.to_ascii_lowercase() } else { role.clone() };
        let text = if names.len() == 1 { strings::ROLE_CHANGE } else { strings::ROLE_CHANGES };
        fill!(text, lang, nodes = format_list(names, lang), role)
    };
    let clauses: Vec<String> = changes.iter().take(MAX_CHANGES).map(describe).collect();
    clauses.join(phrases::CLAUSE_SEPARATOR.get(lang))
}
