//! Tests of the editor's logic. Some drive the page's controller, as its own tests do.
#![allow(clippy::unwrap_used, reason = "a panic is a test failure")]

mod binaries;
#[expect(dead_code, reason = "these tests need only some of its shorthands")]
#[path = "../../../../../crates/controller/tests/controller/driver.rs"]
mod driver;
mod failure_steps;

mod prelude {
    pub(crate) use faultscope_controller::headless::Page;
    pub(crate) use faultscope_controller::intent::{Intent, LessonIntent};
    pub(crate) use faultscope_controller::{Environment, Input};
    pub(crate) use faultscope_core::NodeId;
    pub(crate) use faultscope_framework::run::session::Session;
    pub(crate) use faultscope_lab::Lab;
    pub(crate) use faultscope_lab::i18n::Lang;
    pub(crate) use faultscope_sim::Action;

    pub(crate) use crate::driver::PageExt;
}
