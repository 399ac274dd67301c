//! Side-by-side comparison of two runs, and its syntax in links.
//!
//! ```text
//! raft:basic;r1;s42;@153200crash.n2&vs=local-read        same seed, settings and actions; another variant
//! raft:basic;r1;s42&vs=servers=3                         one setting changed
//! raft:basic;r1;s42&vs=raft:basic;r1;s42;@9000crash.n1   another run, such as a branch
//! ```

use std::fmt::{self, Display};

use faultscope_lab::open_error::OpenError;
use faultscope_sim::RunSpec;

use crate::run::{lesson_link, link};

/// The separator between the first run and the comparison. It never occurs in a run spec.
const SEPARATOR: &str = "&vs=";

/// The second run of a comparison, described relative to the first.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ComparisonSpec {
    /// Another variant of the lab, by its id.
    Variant(String),
    /// One changed setting, as a key and value.
    Setting(String, String),
    /// An independent run.
    Run(Box<RunSpec>),
}

impl Display for ComparisonSpec {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Variant(id) => f.write_str(id),
            Self::Setting(key, value) => write!(f, "{key}={value}"),
            Self::Run(text) => f.write_str(&link::encode_link(text)),
        }
    }
}

impl ComparisonSpec {
    /// Returns the id of the second run's variant, unless that run only changes a setting.
    pub fn variant(&self) -> Option<&str> {
        match self {
            Self::Variant(id) => Some(id),
            Self::Setting(..) => None,
            Self::Run(spec) => Some(&spec.variant),
        }
    }

    /// Parses the comparison part of a link. Variants and settings are validated only when the run is opened.
    ///
    /// # Errors
    /// Returns [`OpenError`] if it is a malformed run spec.
    pub fn parse(text: &str) -> Result<Self, OpenError> {
        // A plain run spec contains a colon and a compressed one a dot. Ids contain neither.
        let is_run = text.contains(':') || (text.contains('.') && !text.contains('='));
        match text.split_once('=') {
            _ if is_run => link::decode_link(text).map(|run| Self::Run(Box::new(run))),
            Some((key, value)) => Ok(Self::Setting(key.to_owned(), value.to_owned())),
            None => Ok(Self::Variant(text.to_owned())),
        }
    }
}

/// Parses a plain or compressed link into its run spec and optional comparison.
///
/// # Errors
/// Returns [`OpenError`] if either part is malformed.
pub fn parse_link(link: &str) -> Result<(RunSpec, Option<ComparisonSpec>), OpenError> {
    let (first, second) = split(link);
    let comparison = second.map(ComparisonSpec::parse).transpose()?;
    Ok((link::decode_link(first)?, comparison))
}

/// Splits a link into the first run and the optional comparison. An attached lesson is ignored.
pub fn split(link: &str) -> (&str, Option<&str>) {
    let (link, _) = lesson_link::split(link);
    match link.split_once(SEPARATOR) {
        Some((first, second)) => (first, Some(second)),
        None => (link, None),
    }
}

/// Appends a comparison to a link.
pub fn join(first: &str, second: &ComparisonSpec) -> String {
    format!("{first}{SEPARATOR}{second}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::examples::open;

    #[test]
    fn comparison_round_trips_through_link() {
        let run: RunSpec = "raft:basic;r1;s42;@9000crash.n1".parse().unwrap();
        let long = RunSpec { actions: vec![run.actions[0].clone(); 200], ..run.clone() };
        for comparison in [
            ComparisonSpec::Variant("local-read".to_owned()),
            ComparisonSpec::Setting("servers".to_owned(), "3".to_owned()),
            ComparisonSpec::Setting("loss_ppm".to_owned(), "2.5".to_owned()),
            ComparisonSpec::Run(Box::new(run.clone())),
            ComparisonSpec::Run(Box::new(long)),
        ] {
            let link = join("raft:basic;r1;s42", &comparison);
            let (first, second) = split(&link);
            assert_eq!(first, "raft:basic;r1;s42");
            assert_eq!(ComparisonSpec::parse(second.unwrap()), Ok(comparison), "{link}");
        }
        assert_eq!(split("raft:basic;r1;s42"), ("raft:basic;r1;s42", None));
        assert!(ComparisonSpec::parse("raft:basic;r1;@").is_err());
        assert!(ComparisonSpec::parse("z1.?").is_err());
    }

    #[test]
    fn session_link_preserves_comparison() {
        let session = open("ball:again;r1;s42&vs=once").unwrap();
        assert_eq!(session.comparison(), Some(&ComparisonSpec::Variant("once".to_owned())));
        let reopened = open(&session.link()).unwrap();
        assert_eq!(reopened.comparison(), session.comparison());
        assert!(reopened.run().index().iter().eq(session.run().index().iter()));
    }

    #[test]
    fn runs_diverge_at_first_differing_step() {
        let text = "ball:again;r1;s42;players=3";
        let mut first = open(text).unwrap();
        let mut second = open(&format!("{text};@500000crash.n1")).unwrap();
        let divergence = first.divergence_step(&second).unwrap();
        let naive =
            first.run().index().iter().zip(second.run().index().iter()).take_while(|(one, two)| one == two);
        assert_eq!(divergence, naive.count() as u64);
        assert_eq!(second.divergence_step(&first), Some(divergence));
        assert_eq!(first.divergence_step(&first.fork()), None, "a run should not diverge from its copy");

        for step in [0, 5, divergence, divergence + 1, divergence + 40] {
            first.seek_step(step);
            second.follow(&first, Some(divergence), 10_000);
            assert_eq!(second.now_us(), first.now_us(), "{step}");
            if step <= divergence {
                assert_eq!(second.step(), first.step(), "{step}");
                assert_eq!(second.statistics(), first.statistics(), "{step}");
            }
        }
        assert_ne!(second.statistics(), first.statistics());
    }
}
