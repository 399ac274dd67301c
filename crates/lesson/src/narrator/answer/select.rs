//! Decides what the large sentence tells.

use super::{Occasion, Presentation};

/// One of a story's events.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum EventId {
    /// That at this index among those that are told.
    Told(usize),
    /// Its second outcome.
    Second,
}

/// How the situation compares with the one before the move.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Novelty {
    /// Its words differ.
    New,
    /// Things may have changed although its words have not, because the run has been replayed or the words are the general ones.
    Unknown,
    /// Nothing has changed.
    Unchanged,
}

/// How fully the move is told, from the longest to the shortest.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum MoveLength {
    /// With its reason or its own result, if the script gives one.
    Full,
    /// For a switch, as the variant's opening, which gives its idea in fewer words. Any other move stays in full.
    Summary,
    /// In the words that are shown while it plays.
    Brief,
    /// In the few words that precede a result.
    Cause,
    /// Only as "After your moves".
    Mention,
}

/// Something that the sentence can tell.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Part {
    Move(MoveLength),
    Event(EventId),
    Situation(Novelty),
    UnansweredRequest,
}

/// The parts of the sentence, from the most important to the least.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Answer {
    /// What has come of the move. It is always told.
    pub(super) result: Part,
    /// What must follow a result that would otherwise pass for the present state.
    pub(super) sequel: Option<Part>,
    /// The move, unless it is the result or needs no mention.
    pub(super) cause: Option<MoveLength>,
    /// What is told besides if there is room.
    pub(super) addition: Option<Part>,
}

/// How far the effects of the move have played.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Phase {
    /// The result has yet to appear.
    Pending,
    /// It has appeared, but more events follow.
    Playing,
    /// The run rests.
    #[default]
    Resting,
    /// It has since come to another situation.
    MovedOn,
}

/// What the choice depends on. Each event is one that the cursor has reached.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Facts {
    pub(super) occasion: Occasion,
    pub(super) phase: Phase,
    /// Whether the move came with the run, as from a link.
    pub(super) is_linked: bool,
    /// Whether the move's own line gives its result, as that of a lookup does.
    pub(super) is_own_outcome: bool,
    /// Whether the story has any event, so that the user has had time to read the move.
    pub(super) has_events: bool,
    /// The violation that the move has caused, or else its outcome.
    pub(super) outcome: Option<EventId>,
    /// Whether that tells of a state that soon passes.
    pub(super) is_transient: bool,
    /// The last outcome after such a one.
    pub(super) later_outcome: Option<EventId>,
    /// Another outcome, such as that of another move of a burst.
    pub(super) second_outcome: Option<EventId>,
    /// The end of the latest request, if a replay has changed it.
    pub(super) changed_reply: Option<EventId>,
    /// The latest event that the move has caused.
    pub(super) consequence: Option<EventId>,
    /// The situation, if the run has come to one.
    pub(super) situation: Option<Novelty>,
    /// Whether the move has a fault, and the new situation names nodes that the rest of the sentence would not.
    pub(super) has_further_victims: bool,
    /// Whether a burst has a request that has neither succeeded nor failed.
    pub(super) has_unanswered_request: bool,
}

/// Returns the parts of the sentence.
pub(super) fn select(facts: &Facts) -> Answer {
    let result = result(facts);
    let is_play = facts.occasion.presentation == Presentation::Play;
    let situation = facts.situation.map(Part::Situation);
    if facts.phase == Phase::Pending || facts.phase == Phase::MovedOn {
        return Answer { result, sequel: None, cause: cause(facts, result), addition: None };
    }
    let sequel = if is_play && facts.is_transient { situation } else { None };
    let addition = match result {
        // A move without any consequence would otherwise leave the state of the system untold.
        Part::Move(_) if !facts.is_own_outcome => situation,
        _ if is_play && sequel.is_none() => addition(facts, result),
        _ => None,
    };
    Answer { result, sequel, cause: cause(facts, result), addition }
}

/// Returns the first of the candidates for the result. After the first arm, these are the rows of the reference's table.
fn result(facts: &Facts) -> Part {
    let is_figure = facts.occasion.presentation == Presentation::Figure;
    // A figure has no room for the situation after a transient outcome.
    let outcome = if is_figure { facts.later_outcome.or(facts.outcome) } else { facts.outcome };
    match (facts.phase, outcome, facts.situation, facts.consequence) {
        (Phase::Pending, ..) => Part::Move(MoveLength::Brief),
        (Phase::MovedOn, ..) => Part::Situation(Novelty::New),
        (_, Some(outcome), ..) => Part::Event(outcome),
        _ if facts.is_own_outcome => Part::Move(MoveLength::Full),
        (_, _, Some(novelty), _) if novelty == Novelty::New || facts.has_unanswered_request => {
            Part::Situation(novelty)
        }
        (_, _, _, Some(consequence)) => Part::Event(consequence),
        (_, _, Some(Novelty::Unknown), _) if !is_figure => Part::Situation(Novelty::Unknown),
        _ => Part::Move(MoveLength::Full),
    }
}

/// Returns how the move is told before `result`, if at all.
fn cause(facts: &Facts, result: Part) -> Option<MoveLength> {
    if matches!(result, Part::Move(_)) || facts.is_linked || facts.occasion.is_last_step {
        return None;
    }
    if !facts.has_events && facts.phase == Phase::Resting {
        // The run has come to rest before the user can have read the move.
        return Some(MoveLength::Full);
    }
    if result == Part::Situation(Novelty::Unknown) {
        // Only the move's own words say what has changed.
        return Some(MoveLength::Full);
    }
    // A figure has told the move before its events.
    (facts.occasion.presentation == Presentation::Play).then_some(MoveLength::Cause)
}

/// Returns the first of the candidates for what *Play* adds to `result`.
fn addition(facts: &Facts, result: Part) -> Option<Part> {
    let is_event = matches!(result, Part::Event(_));
    // An event that is no outcome does not say how things stand, and a fault may reach further than its outcome says.
    let needs_situation = is_event && (facts.outcome.is_none() || facts.has_further_victims);
    let candidates = [
        facts.changed_reply.map(Part::Event),
        if needs_situation { facts.situation.map(Part::Situation) } else { None },
        facts.second_outcome.map(Part::Event),
        facts.has_unanswered_request.then_some(Part::UnansweredRequest),
    ];
    candidates.into_iter().flatten().find(|part| *part != result)
}

#[cfg(test)]
mod tests {
    use super::MoveLength::{Brief, Cause, Full};
    use super::Novelty::{New, Unchanged, Unknown};
    use super::Part::{Event, Move, Situation, UnansweredRequest};
    use super::*;

    const FIRST: EventId = EventId::Told(0);
    const LATER: EventId = EventId::Told(1);

    #[test]
    fn parts_follow_the_table() {
        let quiet = Facts { situation: Some(New), ..Facts::default() };
        let eventful = Facts { has_events: true, consequence: Some(LATER), ..quiet };
        let ended = Facts { outcome: Some(FIRST), ..eventful };
        let transient = Facts { is_transient: true, later_outcome: Some(LATER), ..ended };
        let figure = Occasion { presentation: Presentation::Figure, ..Occasion::default() };
        let last_step = Occasion { is_last_step: true, ..figure };
        let second = Some(EventId::Second);
        let cases = [
            (Facts { phase: Phase::Pending, ..eventful }, Move(Brief), None, None, None),
            (
                Facts { phase: Phase::MovedOn, second_outcome: second, ..ended },
                Situation(New),
                None,
                Some(Cause),
                None,
            ),
            (ended, Event(FIRST), None, Some(Cause), None),
            (Facts { is_linked: true, ..ended }, Event(FIRST), None, None, None),
            (Facts { occasion: figure, second_outcome: second, ..ended }, Event(FIRST), None, None, None),
            (transient, Event(FIRST), Some(Situation(New)), Some(Cause), None),
            (Facts { occasion: figure, ..transient }, Event(LATER), None, None, None),
            (Facts { is_own_outcome: true, ..eventful }, Move(Full), None, None, None),
            (eventful, Situation(New), None, Some(Cause), None),
            (quiet, Situation(New), None, Some(Full), None),
            (Facts { occasion: figure, ..quiet }, Situation(New), None, Some(Full), None),
            (Facts { occasion: last_step, ..quiet }, Situation(New), None, None, None),
            (
                Facts { situation: Some(Unchanged), ..eventful },
                Event(LATER),
                None,
                Some(Cause),
                Some(Situation(Unchanged)),
            ),
            (Facts { situation: Some(Unknown), ..quiet }, Situation(Unknown), None, Some(Full), None),
            (
                Facts { situation: Some(Unchanged), ..quiet },
                Move(Full),
                None,
                None,
                Some(Situation(Unchanged)),
            ),
            (
                Facts { changed_reply: Some(LATER), ..ended },
                Event(FIRST),
                None,
                Some(Cause),
                Some(Event(LATER)),
            ),
            (
                Facts { has_further_victims: true, second_outcome: second, ..ended },
                Event(FIRST),
                None,
                Some(Cause),
                Some(Situation(New)),
            ),
            (
                Facts { second_outcome: second, has_unanswered_request: true, ..ended },
                Event(FIRST),
                None,
                Some(Cause),
                second.map(Event),
            ),
            (
                Facts { has_unanswered_request: true, ..eventful },
                Situation(New),
                None,
                Some(Cause),
                Some(UnansweredRequest),
            ),
        ];
        for (facts, result, sequel, cause, addition) in cases {
            assert_eq!(select(&facts), Answer { result, sequel, cause, addition }, "{facts:?}");
        }
    }
}
