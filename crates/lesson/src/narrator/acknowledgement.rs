//! Puts the user's move into words, such as "You crashed the leader, n1".
//!
//! The first of the script's `move` lines that applies is used, and otherwise a general sentence. The page needs the
//! words in several lengths, which an [`Acknowledgement`] keeps together with the facts about the move that decide how
//! it is answered.

use faultscope_framework::run::move_log::{Move, MoveKind, Request, VARIANT_KEY};
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::{LocalizedString, LocalizedText, fill};
use faultscope_sim::Action;

use super::condition::{Context, Line, Role};
use super::evaluator::Evaluator;
use super::forecast::{self, Forecast, Horizon};
use super::general;
use super::script::Script;
use super::slices::Slices;
use crate::strings;

/// The number of words that can be read before a move's first consequence.
const MAX_BRIEF_WORDS: usize = 11;

/// Who made a move.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Origin {
    /// The user, in this run.
    User,
    /// It came with a run that was made from the user's own setup.
    OwnSetup,
    /// It came with any other run, such as one from a link.
    Link,
}

/// The clauses that say what the user did.
#[derive(Clone, Debug)]
pub(super) struct Acknowledgement {
    /// The entry in the history. It is `own` for this move alone, and also says what a replay has changed.
    pub(super) full: LocalizedString,
    /// About the move alone, or about its whole burst.
    pub(super) own: LocalizedString,
    /// Shown while the move plays.
    pub(super) brief: LocalizedString,
    /// Put before the result, because that need not mention the move: "You crashed n3" before "The write is lost".
    pub(super) cause: LocalizedString,
    /// The line of the script that has `own`, if any.
    pub(super) line: Option<usize>,
    /// Whether `own` says more than the move's general name.
    pub(super) has_reason: bool,
    /// Whether `own` gives the result too.
    pub(super) is_outcome: bool,
    /// Whether the move came with the run.
    pub(super) is_linked: bool,
    /// Whether it changed a setting or the variant, and so replayed the run.
    pub(super) is_replayed: bool,
    /// Whether that replay included earlier moves of the user.
    pub(super) has_replayed_moves: bool,
    /// Whether a request has ended differently in that replay.
    pub(super) has_changed_request: bool,
    /// Whether it switched the variant.
    pub(super) is_switch: bool,
    /// Whether it crashed or froze one node.
    pub(super) stops_node: bool,
    /// Whether it gives a node a command.
    pub(super) is_request: bool,
    /// Whether it, or a move of its burst, gives a node a command, or its button does.
    pub(super) has_request: bool,
    /// Whether it, or a move of its burst, is a fault.
    pub(super) has_fault: bool,
    /// Whether it ends a burst.
    pub(super) is_burst: bool,
}

/// Returns the template that mentions a request, if the forecast's move is a fault for which its button has first made one.
fn own_request_template(forecast: &Forecast<'_>) -> Option<LocalizedText> {
    let [fault, request, ..] = forecast.moves else { return None };
    let is_own = matches!(request.kind, MoveKind::Automatic { follows_fault: false, .. });
    if !is_own || !fault.actions().iter().any(|it| forecast::is_fault(&it.action)) {
        return None;
    }
    // A button may wait for the reply, as one that crashes a leader after its acknowledgement does.
    let skipped = request.history.len() - request.actions().len();
    let requests = Request::recent(forecast.session(), skipped, forecast.before().world.steps());
    if requests.first().is_some_and(|it| it.reply_step.is_some()) {
        Some(strings::NARRATOR_AFTER_REQUEST)
    } else {
        Some(strings::NARRATOR_DURING_REQUEST)
    }
}

pub(super) fn is_brief(clause: &LocalizedString) -> bool {
    clause.en.split(' ').count() <= MAX_BRIEF_WORDS
}

/// Returns the words for a button's fault, if the latest of `moves` is a request that the button has made after it. The user
/// did not choose that request, so the sentence about the fault stays.
pub(super) async fn acknowledge_earlier_fault(
    script: &Script,
    copy: &mut Session,
    moves: &[&Move],
    present_step: u64,
    slices: &Slices,
) -> Option<Acknowledgement> {
    if !matches!(moves.first()?.kind, MoveKind::Automatic { follows_fault: true, .. }) {
        return None;
    }
    let index = moves.iter().position(|it| it.kind.is_chosen())?;
    let forecast = Forecast::new(copy, &moves[index..], present_step, Horizon::Move, slices).await;
    Some(acknowledge(script, &forecast, moves[index], Origin::User, true, 0))
}

/// Returns the clause of the script's first `move` line that applies, and that line.
fn written_move<'a>(
    script: &'a Script,
    forecast: &Forecast<'_>,
    made: &Move,
    origin: Origin,
) -> Option<(LocalizedString, &'a Line)> {
    let is_users = match origin {
        Origin::User => true,
        // The general words would quote the text of the setup's command.
        Origin::OwnSetup => general::has_command(made.actions()),
        Origin::Link => false,
    };
    if !is_users || !made.kind.is_chosen() || !general::has_changed_anything(forecast, made) {
        return None;
    }
    let session = forecast.session();
    let state = session.run().state_after(forecast.move_step());
    let evaluator = Evaluator::new(session);
    let mut lines = script.lines(Role::Move, session);
    lines.find_map(|line| {
        let clause = Context::of_move(&evaluator, &state, forecast.before(), made).apply(line)?;
        Some((clause, line))
    })
}

/// Returns the script's words for a move, or else general ones.
pub(super) fn acknowledge(
    script: &Script,
    forecast: &Forecast<'_>,
    made: &Move,
    origin: Origin,
    has_events: bool,
    changed_requests: usize,
) -> Acknowledgement {
    let is_linked = origin != Origin::User;
    let (own, line) = match written_move(script, forecast, made, origin) {
        Some((clause, line)) => (clause, Some(line)),
        None if is_linked => {
            (general::describe_linked_move(forecast, made, origin == Origin::OwnSetup), None)
        }
        None => (general::describe_move(script, forecast, made, has_events), None),
    };
    let is_switch = matches!(made.kind, MoveKind::Change(VARIANT_KEY, _));
    let has_replayed_moves = general::replays_moves(script, forecast.session(), made);
    // The idea of a variant does not say what the earlier moves have led to in it.
    let is_outcome = line.is_some_and(|it| it.is_outcome) && !(is_switch && has_replayed_moves);
    let name = LocalizedString::from_fn(&|lang| general::describe_kind(script, forecast, &made.kind, lang));
    let short = if is_brief(&own) { &own } else { &name };
    let brief = if is_outcome || is_linked || general::has_command(made.actions()) { &own } else { short };
    let cause = match made.kind {
        // Otherwise the results of earlier moves would change in the picture for no stated reason.
        MoveKind::Change(..) => general::mention_replay(name.clone(), script, forecast.session(), made, 0),
        // The result may be that of a request that the user does not know about.
        _ if *short == name
            && let Some(template) = own_request_template(forecast) =>
        {
            LocalizedString::from_fn(&|lang| fill!(template, lang, action = name.get(lang)))
        }
        _ => general::describe_repair(forecast, made).unwrap_or_else(|| short.clone()),
    };
    let stops_node = match made.actions() {
        [only] => matches!(only.action, Action::Crash { .. } | Action::Pause(_)),
        _ => false,
    };
    let burst_actions = || forecast.burst().into_iter().flat_map(Move::actions);
    let mut acknowledgement = Acknowledgement {
        full: general::mention_replay(own.clone(), script, forecast.session(), made, changed_requests),
        cause,
        has_reason: own != name,
        brief: brief.clone(),
        own,
        line: line.map(|it| it.number),
        is_outcome,
        is_linked,
        stops_node,
        is_request: general::has_command(made.actions()),
        has_request: burst_actions().any(general::is_command),
        has_fault: burst_actions().any(|it| forecast::is_fault(&it.action)),
        is_burst: forecast.burst().len() > 1,
        is_replayed: matches!(made.kind, MoveKind::Change(..)),
        has_changed_request: changed_requests > 0,
        has_replayed_moves,
        is_switch,
    };
    acknowledgement.cover_burst(script, forecast);
    acknowledgement
}

impl Acknowledgement {
    /// Makes the clauses name every move of the burst, if the forecast's move ends one.
    fn cover_burst(&mut self, script: &Script, forecast: &Forecast<'_>) {
        let Some(burst) = quote_burst(script, forecast).or_else(|| general::describe_burst(forecast)) else {
            return;
        };
        self.cause = burst.clone();
        // The words about one move would hide what the faults before it have caused.
        let has_only_requests = forecast.burst().iter().all(|it| general::has_command(it.actions()));
        if !self.is_outcome || !has_only_requests {
            self.own = burst;
            self.has_reason = false;
            self.is_outcome = false;
        }
    }
}

/// Returns a sentence for each move of a burst that has a request without a button, if the script has brief words for every such
/// request. The general words could only say "made a request".
fn quote_burst(script: &Script, forecast: &Forecast<'_>) -> Option<LocalizedString> {
    let session = forecast.session();
    let burst = forecast.burst();
    let is_unnamed = |made: &Move| made.label().is_none() && general::has_command(made.actions());
    if burst.len() != 2 || !burst.iter().any(|made| is_unnamed(made)) {
        return None;
    }
    let evaluator = Evaluator::new(session);
    let clause = |made: &Move| {
        if !is_unnamed(made) {
            return Some(LocalizedString::from_fn(&|lang| {
                general::describe_kind(script, forecast, &made.kind, lang)
            }));
        }
        let step = forecast::step_before(made, session);
        let before = session.run().state_after(step);
        let after = session.run().state_after(step + made.actions().len() as u64);
        let mut lines = script.lines(Role::Move, session);
        lines
            .find_map(|line| Context::of_move(&evaluator, &after, &before, made).apply(line))
            .filter(is_brief)
    };
    let first = clause(burst[0])?;
    let second = clause(burst[1])?;
    Some(LocalizedString::from_fn(&|lang| {
        fill!(strings::NARRATOR_TWO_MOVES, lang, first = first.get(lang), second = second.get(lang))
    }))
}
