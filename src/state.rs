//! Application state and the intents that change it.

pub(crate) mod actions;
pub(crate) mod highlight;
pub(crate) mod intent;
pub(crate) mod lesson;
pub(crate) mod preferences;
pub(crate) mod progress;
pub(crate) mod reopen;
pub(crate) mod session_handle;
pub(crate) mod speed;
pub(crate) mod view_mode;
