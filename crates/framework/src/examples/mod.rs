//! Labs outside the catalogue: [`benchmark`] benchmarks the simulator and the diagram.

pub mod benchmark;

/// A lesson of the example lab in `examples/ball`, with a question and a goal but no beats.
#[cfg(test)]
pub(crate) const LESSON: &str = include_str!("lost-ball.lesson");

/// Opens a link to the example lab, including any comparison.
#[cfg(test)]
pub(crate) fn open(
    link: &str,
) -> Result<crate::run::session::Session, faultscope_lab::open_error::OpenError> {
    use crate::run::session::Session;
    Session::from_link(link, &|spec| Session::open(&lab_ball::LAB, spec))
}
