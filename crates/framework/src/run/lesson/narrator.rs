//! The narrator of *Play*, which says what came of the user's latest move, and judges the lab's challenges.
//!
//! A lab's [`Script`] has sentences with conditions; `docs/reference/narrator.md` describes the file. After a move, the
//! run is simulated on a copy until its effects have played out. The first sentence whose conditions then hold is the
//! outcome, and it appears at the step from which they, and the values that it quotes, no longer change. Until then, the
//! narrator only says what the user did. So a move gets at most two sentences, "nothing happened" is never premature, and
//! playback has nothing to evaluate per frame. Challenges are judged in the same way.

pub mod check;
mod fallback;
mod forecast;
mod script;

use faultscope_core::NodeId;
use faultscope_lab::i18n::{Lang, LocalizedString};

use self::forecast::Forecast;
pub use self::script::{Challenge, Script};
use self::script::{Line, Role};
use super::sentence::{MarkedText, reading_us};
use crate::run::move_log::{Move, MoveKind, MoveLog, applied_actions};
use crate::run::session::{NodeName, Session};
use crate::strings;

/// The number of latest moves whose effects can meet a challenge.
const JUDGED_MOVES: usize = 3;

/// What a [`Commentary`] depends on, besides the script, the move log and the run. It stays valid while this is equal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Moment {
    moves: usize,
    actions: usize,
    violations: usize,
}

impl Moment {
    /// Returns the moment at the session's cursor.
    pub fn new(log: &MoveLog, session: &Session) -> Self {
        Self {
            moves: log.leading_to(session).len(),
            actions: session.state().actions_applied(),
            violations: session.state().properties.iter().filter(|property| property.is_violated()).count(),
        }
    }
}

/// How far the cursor has followed the effects of a move.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    /// Playback is on its way to [`Commentary::outcome_step`].
    Playing,
    /// Playback is on its way there, and the user has already chosen the next move.
    PlayingBeforeQueuedMove,
    /// Playback is paused before it.
    Paused,
    /// The outcome is true.
    Outcome,
    /// The outcome is true, and the user has already chosen the next move, so needs no suggestion.
    NextMoveQueued,
}

/// How playback makes time for the two sentences about a move.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OutcomeTiming {
    /// The step from which the outcome is true.
    pub step: u64,
    /// The least real time for which the first sentence stays, in microseconds.
    pub interim_us: u64,
    /// The real time for which the picture then stands still while the outcome is read, in microseconds.
    pub hold_us: u64,
}

/// A clause of the narrator. Nodes are still placeholders in it, such as `{n1}`.
#[derive(Clone, Debug)]
struct Remark {
    text: LocalizedString,
    /// The step from which it is true.
    step: u64,
    /// The line of the script that it comes from, if any.
    line: Option<usize>,
}

/// Everything that the narrator says about one move, or before the first.
#[derive(Clone, Debug)]
pub struct Commentary {
    /// What is said until the outcome is true. `None` if that is so at once.
    meanwhile: Option<Remark>,
    outcome: Remark,
    suggestion: Option<Remark>,
    /// The English label of the button that the suggestion needs.
    suggested_button: Option<String>,
    /// The id of each challenge that the moves meet, and the step at which they do.
    successes: Vec<(String, u64)>,
    /// The script's node names that need an article.
    nouns: Vec<String>,
}

impl Commentary {
    /// Comments on the latest move before the session's cursor. `is_met` tells whether the challenge with an id has been
    /// met before. This simulates up to a few thousand steps on a copy of the session.
    pub fn new(script: &Script, log: &MoveLog, session: &Session, is_met: &dyn Fn(&str) -> bool) -> Self {
        let moves = log.leading_to(session);
        let mut copy = working_copy(session, !moves.is_empty());
        let mut open: Vec<&Challenge> = script.challenges(session).filter(|it| !is_met(&it.id)).collect();
        let mut successes = Vec::new();
        let mut judge = |forecast: &Forecast<'_>, open: &mut Vec<&Challenge>| {
            open.retain(|challenge| {
                let found = challenge.reach.iter().find_map(|conditions| forecast.test(conditions));
                let step = found.map(|found| forecast.settled_step(&found, &[]));
                successes.extend(step.map(|step| (challenge.id.clone(), step)));
                step.is_none()
            });
        };
        // Rescheduled actions arrive one by one, and each would repeat this work.
        let judged = moves.iter().take(JUDGED_MOVES).take_while(|it| it.kind != MoveKind::Reschedule);
        for (index, earlier) in judged.enumerate().skip(1).filter(|(_, it)| it.kind.has_effects()) {
            if open.iter().flat_map(|challenge| &challenge.reach).any(|it| forecast::may_apply(it, earlier)) {
                judge(&Forecast::new(&mut copy, &moves[index..], session.step()), &mut open);
            }
        }
        let latest = moves.first().copied();
        let forecast = Forecast::new(&mut copy, &moves, session.step());
        if latest.is_some_and(|it| it.kind.has_effects()) {
            judge(&forecast, &mut open);
        }
        let outcome = match forecast.later_violation(session) {
            Some(property) => fallback::unprompted_violation(session, property),
            None => outcome(script, &forecast, latest),
        };
        let meanwhile = (outcome.step > forecast.move_step()).then(|| {
            let written = first_remark(script.lines(Role::Meanwhile, session), &forecast);
            written.map_or_else(|| fallback::only_the_move(&forecast), |(remark, _)| remark)
        });
        // A press that waits is the next move.
        let is_waiting = latest.is_some_and(|it| matches!(it.kind, MoveKind::Queued(_)));
        let suggestions = open.iter().flat_map(|challenge| &challenge.suggestions).filter(|_| !is_waiting);
        let written = first_remark(suggestions, &forecast);
        let suggested_button = written.as_ref().and_then(|(_, line)| line.button.clone());
        let is_finished = !is_waiting && open.is_empty() && script.challenges(session).next().is_some();
        let suggestion = written.map(|(remark, _)| remark).or_else(|| is_finished.then(fallback::go_on));
        Self { meanwhile, outcome, suggestion, suggested_button, successes, nouns: script.nouns.clone() }
    }

    /// Returns the step from which the outcome is true, or `None` if it is as soon as the move has been made.
    pub fn outcome_step(&self) -> Option<u64> {
        self.meanwhile.as_ref().map(|_| self.outcome.step)
    }

    /// Returns the times that the sentences take to read, without their advice. Returns `None` if there is only one.
    pub fn timing(&self, lang: Lang) -> Option<OutcomeTiming> {
        let read_us = |remark: &Remark| reading_us(remark.text.get(lang));
        let interim_us = read_us(self.meanwhile.as_ref()?);
        Some(OutcomeTiming { step: self.outcome.step, interim_us, hold_us: read_us(&self.outcome) })
    }

    /// Returns the sentence for a stage, with the names that nodes have in `session`.
    pub(crate) fn text(&self, stage: Stage, session: &Session, lang: Lang) -> MarkedText {
        let interim = self.meanwhile.as_ref().unwrap_or(&self.outcome);
        let (remark, advice) = match stage {
            Stage::Playing => (interim, Some(strings::NARRATOR_WATCH.get(lang))),
            Stage::PlayingBeforeQueuedMove => (interim, Some(strings::NARRATOR_NEXT_QUEUED.get(lang))),
            Stage::Paused => (interim, Some(strings::NARRATOR_RESUME.get(lang))),
            Stage::Outcome => (&self.outcome, self.suggestion.as_ref().map(|it| it.text.get(lang))),
            Stage::NextMoveQueued => (&self.outcome, None),
        };
        let template =
            if advice.is_some() { strings::NARRATOR_WITH_ADVICE } else { strings::NARRATOR_SENTENCE };
        // Only the template has markup. The clauses may quote any text, such as a key that the user has typed.
        let part =
            |key: &str| if key == "clause" { Some(remark.text.get(lang)) } else { advice }.map(str::to_owned);
        let text = MarkedText::parse(template.get(lang)).unwrap_or_default().fill(&part, &|_| None);
        let node = |key: &str| key.parse::<NodeId>().ok();
        let with_article = |name: String| {
            if lang == Lang::En && self.nouns.contains(&name) {
                format!("the {}", name.to_lowercase())
            } else {
                name
            }
        };
        let mut text = text.fill(&|key| Some(with_article(session.node_name(node(key)?, lang))), &node);
        let first = text.0.iter_mut().map(|(_, span)| span).find(|span| !span.is_empty());
        if let Some(span) = first.filter(|span| span.starts_with("the ")) {
            span.replace_range(..1, "T");
        }
        text
    }

    /// Returns the index of the lab's control that the suggestion needs, if any.
    pub fn suggested_control(&self, session: &Session) -> Option<usize> {
        script::find_button(session, self.suggested_button.as_ref()?)
    }

    /// Returns the ids of the challenges that the moves have met by `step`.
    pub fn met_challenges(&self, step: u64) -> impl Iterator<Item = &str> {
        self.successes.iter().filter(move |(_, at)| *at <= step).map(|(id, _)| id.as_str())
    }
}

/// Returns a copy of the session that calls each node by its placeholder, so that every name in a generated text gets
/// its colour. With `drops_future`, it lacks the actions after the cursor, which the user had not yet chosen.
fn working_copy(session: &Session, drops_future: bool) -> Session {
    let (mut copy, applied) = (session.fork(), applied_actions(session));
    if drops_future && applied.len() < session.run().actions().len() {
        copy.switch_to_actions(applied, false);
        copy.go_to(session.cursor_position(), u64::MAX);
    }
    let name = |node| NodeName { node, name: LocalizedString::from_fn(&|_| format!("{{{node}}}")), line: 0 };
    copy.set_custom_names(session.world().nodes().map(|node| name(node.id)).collect());
    copy
}

/// Returns the script's sentence on what came of the move, or else a general one.
fn outcome(script: &Script, forecast: &Forecast<'_>, latest: Option<&Move>) -> Remark {
    let role = match latest.map(|it| &it.kind) {
        None => Role::Opening,
        Some(MoveKind::Actions(..) | MoveKind::Change(..)) => Role::Outcome,
        Some(MoveKind::Unavailable(_)) => Role::Refusal,
        Some(MoveKind::Reschedule | MoveKind::Undo(..) | MoveKind::Queued(_)) => {
            return fallback::outcome(forecast);
        }
    };
    let label = latest.and_then(|it| match it.kind {
        MoveKind::Unavailable(label) => Some(label.get(Lang::En)),
        _ => None,
    });
    // A violation is the news, and an old one is none. Next comes the answer for which the user has been waiting.
    let has_late_reply = forecast.late_reply().is_some();
    let is_news = |line: &&Line| match &line.violated_property {
        Some(id) => forecast.violations().any(|property| property.id == id),
        None => forecast.violations().next().is_none() && (!has_late_reply || line.tells_answer()),
    };
    let lines =
        script.lines(role, forecast.session()).filter(is_news).filter(|line| line.button.as_deref() == label);
    first_remark(lines, forecast).map_or_else(|| fallback::outcome(forecast), |(remark, _)| remark)
}

/// Fills the first line whose conditions hold and whose placeholders have values.
fn first_remark<'a>(
    mut lines: impl Iterator<Item = &'a Line>,
    forecast: &Forecast<'_>,
) -> Option<(Remark, &'a Line)> {
    lines.find_map(|line| {
        let found = forecast.test(&line.conditions)?;
        let text = forecast.fill(&line.text, &found, &|lang| fallback::describe_move(forecast, lang))?;
        let step = match line.role {
            Role::Outcome => forecast.settled_step(&found, &Lang::ALL.map(|lang| line.text.get(lang))),
            _ => 0,
        };
        Some((Remark { text, step, line: Some(line.number) }, line))
    })
}

#[cfg(test)]
mod tests;
