//! The web worker's requests and their handlers.

pub mod handlers;
pub mod request;
