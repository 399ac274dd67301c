//! Labs outside the catalogue: [`benchmark`] benchmarks the simulator and the diagram.

pub mod benchmark;

/// Opens a link to the example lab, including any comparison.
#[cfg(test)]
pub(crate) fn open(
    link: &str,
) -> Result<crate::run::session::Session, faultscope_lab::open_error::OpenError> {
    use crate::run::session::Session;
    Session::from_link(link, &|spec| Session::open(&lab_ball::LAB, spec))
}
