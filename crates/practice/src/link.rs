//! Links to the *Practice* view.

use std::fmt;

/// The URL fragment `practice:LAB[/SKILL[/SEED]]`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PracticeLink {
    /// The lab's id.
    pub lab: String,
    /// The skill's id, or `None` to let the page choose.
    pub skill: Option<String>,
    /// The question's seed, or `None` for a random one. It is ignored without a skill.
    pub seed: Option<u64>,
}

impl PracticeLink {
    /// The start of every such fragment.
    pub const PREFIX: &str = "practice:";

    /// Creates a link to one question.
    pub fn question(lab: &str, skill: &str, seed: u64) -> Self {
        Self { lab: lab.to_owned(), skill: Some(skill.to_owned()), seed: Some(seed) }
    }

    /// Parses a fragment without its `#`, or returns `None` if it is malformed. The ids are not looked up.
    pub fn parse(fragment: &str) -> Option<Self> {
        let mut parts = fragment.strip_prefix(Self::PREFIX)?.trim_end_matches('/').splitn(3, '/');
        let (lab, skill) = (parts.next()?.to_owned(), parts.next().map(str::to_owned));
        Some(Self { lab, skill, seed: parts.next().map(str::parse).transpose().ok()? })
    }
}

impl fmt::Display for PracticeLink {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", Self::PREFIX, self.lab)?;
        match (&self.skill, self.seed) {
            (Some(skill), Some(seed)) => write!(f, "/{skill}/{seed}"),
            (Some(skill), None) => write!(f, "/{skill}"),
            (None, _) => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_round_trip() {
        for link in ["practice:a", "practice:a/b", "practice:a/b/7"] {
            assert_eq!(PracticeLink::parse(link).unwrap().to_string(), link);
        }
        for link in ["a/b", "practice:a/b/x", "practice:a/b/-1", "practice:a/b/1/2"] {
            assert_eq!(PracticeLink::parse(link), None);
        }
    }
}
