//! The record of a student's practice.

use std::fmt;

use faultscope_practice::{STREAK_TO_COMPLETE, Skill};
use faultscope_store::{Format, Stored};

/// The number of answered seeds that are remembered per skill. It bounds the storage used.
const MAX_SEEDS: usize = 500;

/// The progress in one skill.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Streak {
    /// The number of right answers since the last mistake, at most [`STREAK_TO_COMPLETE`].
    pub count: u8,
    /// Whether the count has ever reached that number.
    pub is_complete: bool,
}

/// The progress in every skill that has been tried.
///
/// The stored form has one entry per skill, separated by spaces: `LAB/SKILL:COUNT:IS_COMPLETE:SEED,SEED`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Streaks(Vec<Entry>);

#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Entry {
    /// `LAB/SKILL`.
    key: String,
    streak: Streak,
    /// The answered seeds, oldest first.
    seeds: Vec<u64>,
}

impl Entry {
    fn parse(text: &str) -> Option<Self> {
        let fields: Vec<&str> = text.split(':').collect();
        let [key, count, is_complete, seeds] = fields[..] else { return None };
        let count = count.parse().ok().filter(|count| *count <= STREAK_TO_COMPLETE)?;
        let streak = Streak { count, is_complete: is_complete.parse().ok()? };
        let seeds = seeds.split(',').map(|seed| seed.parse().ok()).collect::<Option<_>>()?;
        Some(Self { key: key.to_owned(), streak, seeds })
    }

    /// Returns whether the latest question of `other` is among those answered here.
    fn continues(&self, other: &Self) -> bool {
        other.seeds.last().is_none_or(|seed| self.seeds.contains(seed))
    }

    /// Adds a seed. Returns whether it is new.
    fn insert(&mut self, seed: u64) -> bool {
        let is_new = !self.seeds.contains(&seed);
        if is_new {
            self.seeds.push(seed);
            self.seeds.drain(..self.seeds.len().saturating_sub(MAX_SEEDS));
        }
        is_new
    }
}

impl Streaks {
    /// Parses the stored form. Skips invalid entries, which may come from another build.
    pub fn parse(text: &str) -> Self {
        Self(text.split_ascii_whitespace().filter_map(Entry::parse).collect())
    }

    /// Returns the progress in a skill, or `None` if it has not been tried.
    pub fn get(&self, lab: &str, skill: &str) -> Option<Streak> {
        self.entry(lab, skill).map(|entry| entry.streak)
    }

    /// Returns whether a skill is complete.
    pub fn is_complete(&self, lab: &str, skill: &str) -> bool {
        self.get(lab, skill).is_some_and(|streak| streak.is_complete)
    }

    /// Returns the easiest skill of a lab that is not complete.
    pub fn first_incomplete(&self, lab: &str) -> Option<&'static Skill> {
        faultscope_catalogue::skills(lab).iter().find(|skill| !self.is_complete(lab, skill.id))
    }

    pub(super) fn has_answered(&self, lab: &str, skill: &str, seed: u64) -> bool {
        self.entry(lab, skill).is_some_and(|entry| entry.seeds.contains(&seed))
    }

    /// Counts an answer, unless its seed has been answered before. Returns whether it counted.
    pub fn record(&mut self, lab: &str, skill: &str, seed: u64, is_correct: bool) -> bool {
        let entry = self.entry_mut(&format!("{lab}/{skill}"));
        let is_new = entry.insert(seed);
        if is_new {
            let streak = &mut entry.streak;
            streak.count = if is_correct { STREAK_TO_COMPLETE.min(streak.count + 1) } else { 0 };
            streak.is_complete |= streak.count == STREAK_TO_COMPLETE;
        }
        is_new
    }

    fn entry(&self, lab: &str, skill: &str) -> Option<&Entry> {
        self.0.iter().find(|entry| entry.key.split_once('/') == Some((lab, skill)))
    }

    fn entry_mut(&mut self, key: &str) -> &mut Entry {
        let index = self.0.iter().position(|entry| entry.key == key).unwrap_or_else(|| {
            self.0.push(Entry { key: key.to_owned(), ..Entry::default() });
            self.0.len() - 1
        });
        &mut self.0[index]
    }
}

impl Format for Streaks {
    fn decode(stored: &Stored) -> Self {
        Self::parse(stored.text())
    }

    fn encode(&self) -> Stored {
        Stored::new(self.to_string())
    }

    /// Takes each skill's streak from the copy that continues the other, or else the longer one.
    fn merge(&mut self, other: &Self) {
        for added in &other.0 {
            let entry = self.entry_mut(&added.key);
            entry.streak.count = match (entry.continues(added), added.continues(entry)) {
                (true, false) => entry.streak.count,
                (false, true) => added.streak.count,
                _ => entry.streak.count.max(added.streak.count),
            };
            entry.streak.is_complete |= added.streak.is_complete;
            if !entry.continues(added) {
                for seed in &added.seeds {
                    entry.insert(*seed);
                }
            }
        }
    }
}

impl fmt::Display for Streaks {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut entries = Vec::new();
        for Entry { key, streak, seeds } in &self.0 {
            let seeds: Vec<String> = seeds.iter().map(u64::to_string).collect();
            entries.push(format!("{key}:{}:{}:{}", streak.count, streak.is_complete, seeds.join(",")));
        }
        f.write_str(&entries.join(" "))
    }
}
