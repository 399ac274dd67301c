//! The content of a figure's bar.

use faultscope_lesson::block::ShownControl;

/// What a figure shows beside its picture.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FigureView {
    /// The author's controls.
    pub controls: Vec<ShownControl>,
    /// The narrator's latest sentence, or the reason for refusing a move.
    pub sentence: String,
    /// The sentence on the second run, if two are side by side.
    pub other_sentence: Option<String>,
}

/// A press of the button with this index among a figure's controls, for [`Intent::for_activity`](crate::intent::Intent::for_activity).
#[derive(Clone, Copy, Debug)]
pub struct FigurePress(pub usize);
