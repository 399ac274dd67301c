//! Labs outside the catalogue: [`ball`] is a minimal complete example, and [`benchmark`] benchmarks the
//! simulator and the diagram.

pub mod ball;
pub mod benchmark;

/// Opens a link to the ball lab, including any comparison.
#[cfg(test)]
pub(crate) fn open(
    link: &str,
) -> Result<crate::run::session::Session, faultscope_lab::open_error::OpenError> {
    use crate::run::session::Session;
    Session::from_link(link, &|spec| Session::open(&ball::LAB, spec))
}

#[cfg(test)]
mod tests {
    use crate::run::lesson::{Lesson, Player};

    #[test]
    fn ball_lesson_verifies() {
        let lesson = Lesson::parse(super::ball::LAB.lessons[0].text).unwrap();
        Player::verify(&super::ball::LAB, &lesson).unwrap();
    }
}
