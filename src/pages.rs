//! The top-level pages.

pub(crate) mod figure;
pub(crate) mod home;
pub(crate) mod lab;
pub(crate) mod lazy_figure;
pub(crate) mod lazy_practice;
pub(crate) mod lazy_runs;
pub(crate) mod practice;
pub(crate) mod programmers;
pub(crate) mod progress;
pub(crate) mod search;
