//! The state that is stored on the user's device.

pub(crate) mod kinds;
pub(crate) mod preferences;
pub(crate) mod progress;
pub(crate) mod work;
