//! Pacing: decides how much real time each part of a run gets, from what happens in it.
//!
//! Planning has four stages:
//!
//! 1. Replaying the run yields *cues*: the flights of foreground messages and the visible changes of nodes.
//! 2. Cues that only repeat earlier ones are marked as accelerated.
//! 3. Every other cue gets at least [`MIN_CUE_US`]. Cues that overlap in virtual time share it, and the time
//!    between cues is compressed. If that takes more than [`MAX_TRANSITION_US`], less detail is shown.
//!    A routine change, such as a disk write, gets less, and never holds up a message.
//! 4. While a message is in flight, changes of speed are made gradual.
//!
//! The result is a [`CursorTransition`], which [`Playback`](super::playback::Playback) plays.
//!
//! Lessons, exercises, previews and exported animations all play such transitions. A lesson step's `Focus` overrides
//! the lab's choice of foreground messages, for the planner and the diagram alike. If there is time to spare, a
//! transition stops at each [deciding event](faultscope_lab::view::LabView::deciding_node). Its [`Emphasis`] says what
//! to dim meanwhile, so that no message stands still while it is lit.
//!
//! # Beats
//!
//! A step that is written as beats is one transition too. Each beat is a pause to find its focus, an event, and then a
//! pause to read its sentence. Only what its focus names has cues, and they are scaled so that the event takes 1 to 2.5 s,
//! unless they need longer.
//!
//! # Long transitions
//!
//! If a transition would exceed 20 s, the planner first stops pausing for message arrivals and counter changes. If that
//! is not enough, continuous playback simply takes longer. Any other transition shows fewer than three rounds of each
//! repetition and, as a last resort, is sped up as a whole.
//!
//! Planning replays at most 12,000 steps. In the middle of a longer transition, only actions and violations are shown.
//! If more than 200 messages are in flight, a sample stands for the rest.

mod cues;
mod dashboard;
mod easing;
mod lookahead;
mod repetition;
mod schedule;
#[cfg(test)]
mod tests;
mod transition;

pub use lookahead::last_effect;
pub(super) use lookahead::next_passage;
pub use schedule::Subject;
pub use transition::{BeatPlan, BeatTiming, CursorTransition, Emphasis, FastForward, TimeLimits};

/// The least real time for which a foreground message is in flight or a visible change stays, in microseconds.
pub const MIN_CUE_US: u64 = 700_000;
/// The real time beyond which a beat's event is too long for one sentence, in microseconds.
pub const MAX_EVENT_US: u64 = 6_000_000;
/// The longest real time that a transition without beats takes, including a lead-in, in microseconds.
pub const MAX_TRANSITION_US: u64 = 20_000_000;
/// The maximum number of new steps simulated per frame, to keep the page responsive.
pub const MAX_STEPS_PER_FRAME: u64 = 4_000;
/// The real time planned for a cue, in microseconds. The margin covers rounding to whole frames.
const CUE_US: u64 = MIN_CUE_US + 50_000;

/// The least real time planned for a routine change while no message is in flight, in microseconds.
const ROUTINE_CUE_US: u64 = 300_000;

/// An adjustment of a transition's duration.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Pace {
    /// The planned duration. If it is short, each cue is extended by a fifth.
    #[default]
    Normal,
    /// Like `Normal`, but exceeds [`MAX_TRANSITION_US`] rather than hurry a cue or show a repetition fewer than
    /// three times. For playback that goes on afterwards anyway.
    Unlimited,
    /// Twice the planned duration, as far as [`MAX_TRANSITION_US`] allows.
    Slow,
    /// At most a second, which is too short to follow messages.
    Quick,
    /// No animation.
    Instant,
}

impl Pace {
    /// The keywords that select a non-default pace in a lesson file.
    pub const KEYWORDS: [(&str, Self); 3] =
        [("slow", Self::Slow), ("quick", Self::Quick), ("instant", Self::Instant)];
}
