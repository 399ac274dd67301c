//! What an input does unless the open [activity](crate::activity) treats it specially.
//!
//! These functions take that activity, so that they can ask its permission and report what they do.

pub(crate) mod editing;
pub(crate) mod gestures;
pub(crate) mod intents;
pub(crate) mod other_runs;
pub(crate) mod playback;
pub(crate) mod shortcuts;
