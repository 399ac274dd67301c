//! Chooses the one sentence that answers a move, such as "You crashed n1. n3 wins the election."
//!
//! It is made in three stages, which *Play*, figures and the command share:
//!
//! 1. [`select()`] turns the [`Facts`](select::Facts) of a story at the cursor into an [`Answer`](select::Answer), which is a list of parts. It sees no words.
//! 2. [`fit()`] shortens or drops the less important parts until the rest has room.
//! 3. [`word()`] writes the parts in one language.
//!
//! "The large sentence" in `docs/reference/narrator.md` has the same table as [`select()`]. A figure comes here only once its run rests, and
//! until then tells each event in turn.

mod facts;
mod fit;
mod select;
mod word;

use self::fit::fit;
use self::select::select;
use self::word::word;
use super::remark::{Remark, Voice};
use super::story::Story;

/// Where the sentence is shown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Presentation {
    /// In *Play*, above the history of the move.
    #[default]
    Play,
    /// In a figure, which has no history and less room, and so tells each event in turn.
    Figure,
}

/// Where the sentence is shown, and what the press behind the move is like.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Occasion {
    pub(super) presentation: Presentation,
    /// Whether the press has another move to make, so that this one has no result.
    pub(super) has_next_move: bool,
    /// Whether the move is the last of an author's steps, such as the end of a load test, which the reader did not choose by itself.
    pub(super) is_last_step: bool,
}

impl Story {
    /// Returns the large sentence, given the [remarks](Self::remarks) at the cursor: the opening, the move while it plays, and then
    /// the move with its result.
    pub(super) fn answer(&self, remarks: &[Remark], occasion: Occasion, voice: Voice<'_>) -> Option<Remark> {
        let Some(made) = &self.acknowledgement else {
            return remarks.last().filter(|it| it.fits()).or_else(|| remarks.first()).cloned();
        };
        let answer = select(&self.facts(made, remarks, occasion, voice));
        fit(&answer, occasion.presentation, &|answer| word(answer, self, made, remarks, voice))
    }
}
