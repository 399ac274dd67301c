//! Test inputs for the example lab in `examples/ball`.

use faultscope_framework::run::session::Session;
use faultscope_lab::open_error::OpenError;

/// A lesson with a question and a goal but no beats.
pub(crate) const LESSON: &str = include_str!("lost-ball.lesson");

/// Opens a link to the lab.
pub(crate) fn open(link: &str) -> Result<Session, OpenError> {
    Session::from_link(link, &|spec| Session::open(&lab_ball::LAB, spec))
}
