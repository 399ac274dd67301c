//! What the lock and election labs share because both embed the coordination service.

pub(crate) mod strings;
pub(crate) mod view;
