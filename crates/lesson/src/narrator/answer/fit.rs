//! Makes the large sentence fit its place. Lengths are in columns: a Latin character takes one, and a Chinese character two.

use super::Presentation;
use super::select::{Answer, EventId, MoveLength, Novelty, Part};
use crate::language::sentence::is_chinese;
use crate::narrator::remark::Remark;

/// The length of a sentence that fits a figure's bar, or three lines on a phone.
const MAX_COLUMNS: usize = 130;
/// The length of a move and its results together, which are set in smaller type and have five lines on a phone.
const MAX_ANSWER_COLUMNS: usize = 220;

fn columns(text: &str) -> usize {
    text.chars().count() + text.matches(is_chinese).count()
}

impl Remark {
    /// Returns whether the sentence has at most 130 characters. A Chinese one counts twice.
    pub fn fits(&self) -> bool {
        columns(&self.text()) <= MAX_COLUMNS
    }

    /// Returns whether there is room for this as the whole answer, which is a move and its results: 220 characters.
    pub fn fits_answer(&self) -> bool {
        columns(&self.text()) <= MAX_ANSWER_COLUMNS
    }
}

/// Returns the `words` of the first form of `answer` that has room, or else of the last:
///
/// 1. All of it. Before a new situation, the move's reason must fit the room of a figure, since it is not worth smaller type.
/// 2. With the move shortened to its cause.
/// 3. Without the move, if that makes room for a second outcome or a new situation.
/// 4. With the cause, but without the addition.
/// 5. With the move only mentioned in *Play*, and left out of a figure. A move that is the result is summarised.
pub(super) fn fit(
    answer: &Answer,
    presentation: Presentation,
    words: &dyn Fn(&Answer) -> Option<Remark>,
) -> Option<Remark> {
    let (has_room, mention): (fn(&Remark) -> bool, _) = match presentation {
        Presentation::Play => (Remark::fits_answer, answer.cause.and(Some(MoveLength::Mention))),
        Presentation::Figure => (Remark::fits, None),
    };
    let has_room_for_all =
        if answer.result == Part::Situation(Novelty::New) { Remark::fits } else { has_room };
    let cause = answer.cause.and(Some(MoveLength::Cause));
    let has_two_results =
        matches!(answer.addition, Some(Part::Event(EventId::Second) | Part::Situation(Novelty::New)));
    let result = if answer.result == Part::Move(MoveLength::Full) {
        Part::Move(MoveLength::Summary)
    } else {
        answer.result
    };
    words(answer)
        .filter(has_room_for_all)
        .or_else(|| words(&Answer { cause, ..*answer }).filter(has_room))
        .or_else(|| {
            words(&Answer { cause: None, ..*answer }).filter(|both| has_two_results && has_room(both))
        })
        .or_else(|| words(&Answer { cause, addition: None, ..*answer }).filter(has_room))
        .or_else(|| words(&Answer { result, cause: mention, addition: None, ..*answer }))
}
