//! How a naive variant breaks, as two stories that nobody has to write: one plays its stored run to the step at which it
//! breaks, the other asks the reader to break it with no more than that run needed.

use std::fmt::Write;

use faultscope_sim::{Mode, RunText, Verdict};

use crate::judge::verdict::judged;
use crate::lab::words::{Lang, Text};
use crate::lab::{Lab, PropertyWords, Standing, StorySource, Variant};
use crate::run::session::Session;
use crate::run::story::{UNTIL_US_MAX, is_free};

/// *Watch it break*: the stored run.
pub static WATCH: StorySource =
    StorySource { id: "watch-it", title: Text::new("Watch it break", "看它怎么出错"), text: "" };
/// *Break it yourself*: the same run without its actions, and a goal.
pub static YOURS: StorySource =
    StorySource { id: "break-it", title: Text::new("Break it yourself", "亲手攻破它"), text: "" };

/// For how long a stored run is played behind its last action, in microseconds: as long as its test plays it.
const BEHIND_US: u64 = 10_000_000;
/// How many steps before a break a search for it begins.
const BRINK_STEPS: u64 = 4;
/// How many steps are looked at.
const STEPS_MAX: u64 = 1_000_000;

/// What there is for a variant: nothing for a right one, no goal for one that breaks by itself.
pub fn sources(variant: &dyn Variant) -> &'static [&'static StorySource] {
    static BOTH: [&StorySource; 2] = [&WATCH, &YOURS];
    match stored(variant) {
        Some(run) if run.actions.is_empty() => &BOTH[..1],
        Some(_) => &BOTH,
        None => &[],
    }
}

/// The text of one of them, as a story's file has it; none for any other story.
pub fn text(lab: &'static Lab, variant: &dyn Variant, source: &StorySource) -> Option<String> {
    let run = stored(variant).filter(|_| sources(variant).iter().any(|known| known.id == source.id))?;
    // What breaks before anybody has done anything is no goal.
    let broken = Broken::find(lab, &run, run.actions.first().map_or(0, |pinned| pinned.pin.at_us))?;
    let mut text =
        format!("story {}\ntitle\n{}", source.id, both("  ", |lang| source.title.get(lang).into()));
    if source.id == WATCH.id { broken.watch(&run, &mut text) } else { broken.yours(run, &mut text) }.ok()?;
    Some(text)
}

/// The stored run of a variant, some steps before it breaks a property that must always hold: from there, a search soon
/// finds how. None for a variant without such a run.
pub fn brink(lab: &'static Lab, variant: &dyn Variant) -> Option<RunText> {
    let run = stored(variant)?;
    let broken = Broken::find(lab, &run, 0).filter(|broken| !broken.is_missed)?;
    // A search does not know what a person still had in mind.
    let done = run.actions.iter().rfind(|pinned| pinned.pin.at_us < broken.at_us);
    let session = Session::open(lab, &run).ok()?;
    let last_deed = done.map_or(0, |pinned| session.run().steps_until(pinned.pin.at_us));
    let cursor = broken.step.saturating_sub(BRINK_STEPS).max(last_deed.min(broken.step - 1));
    Some(RunText { cursor: Some(cursor), ..run })
}

fn stored(variant: &dyn Variant) -> Option<RunText> {
    let Standing::Naive { broken_by: text, .. } = variant.about().standing else {
        return None;
    };
    text.parse().ok()
}

/// A line for each language.
fn both(indent: &str, say: impl Fn(Lang) -> String) -> String {
    Lang::ALL.iter().map(|&lang| format!("{indent}{}: {}\n", lang.code(), say(lang))).collect()
}

/// What breaks in a stored run, and where.
struct Broken {
    words: &'static PropertyWords,
    /// Whether it is something that must happen some day, and did not.
    is_missed: bool,
    step: u64,
    at_us: u64,
    /// What happened, in every language.
    findings: [String; Lang::ALL.len()],
}

impl Broken {
    /// The first break from a time on; else the first of all.
    fn find(lab: &'static Lab, run: &RunText, from_us: u64) -> Option<Self> {
        let mut session = Session::open(lab, run).ok()?;
        let last_us = run.actions.last().map_or(0, |pinned| pinned.pin.at_us);
        session.advance(last_us.saturating_add(BEHIND_US), STEPS_MAX);
        let claimed = || session.properties().iter().filter(|property| session.variant().claims(property.id));
        let broken = claimed().filter_map(|property| match (property.mode, &property.verdict) {
            (Mode::Always, &Verdict::Struck { step, at_us, ref finding }) => {
                let findings = Lang::ALL.map(|lang| lab.finding_words(property.id, finding, lang));
                Some(Self { words: lab.property(property.id)?, is_missed: false, step, at_us, findings })
            }
            _ => None,
        });
        if let Some(first) = broken.min_by_key(|broken| (broken.at_us < from_us, broken.step)) {
            return Some(first);
        }
        // What must happen some day is missed at the end alone.
        let id = claimed().find(|property| judged(&session, property).is_broken())?.id;
        let words = lab.property(id)?;
        let findings = Lang::ALL.map(|lang| words.sentence.get(lang).into());
        Some(Self { words, is_missed: true, step: session.step(), at_us: session.now_us(), findings })
    }

    /// Where only the break leads, in the words of stories. What is missed shows when time is up: `joined` stands between.
    fn place(&self, joined: &str) -> String {
        match (self.is_missed, self.words.id, self.at_us) {
            (true, id, at_us) => format!("time >= {at_us}us{joined} due {id}"),
            (false, id, _) => format!("broken {id}"),
        }
    }

    fn watch(&self, run: &RunText, text: &mut String) -> std::fmt::Result {
        let says = |lang: Lang| {
            let finding = &self.findings[Lang::ALL.iter().position(|known| *known == lang).unwrap_or(0)];
            Text::new("“{title}” is broken: {finding}.", "“{title}”被违反：{finding}。").fill(
                lang,
                &[("title", self.words.title.get(lang)), ("finding", finding.trim_end_matches(['.', '。']))],
            )
        };
        // A run in which nothing happens any more has no last step to stand at.
        let place = self.place("\n  claim");
        write!(text, "run {run}\nstep\n  until {place}\n  pace slow\n{}", both("  ", says))
    }

    fn yours(&self, mut run: RunText, text: &mut String) -> std::fmt::Result {
        let actions = std::mem::take(&mut run.actions);
        let says = |lang: Lang| {
            Text::new(
                "Now you: break “{title}”. It says: {sentence}",
                "轮到你了：违反“{title}”。它的内容是：{sentence}",
            )
            .fill(lang, &[("title", self.words.title.get(lang)), ("sentence", self.words.sentence.get(lang))])
        };
        let within_us = self.at_us.saturating_add(BEHIND_US).min(UNTIL_US_MAX).next_multiple_of(1_000_000);
        write!(text, "run {run}\nstep\n  until time >= 1\n{}", both("  ", says))?;
        write!(text, "  goal\n    reach {}\n    within {within_us}\n", self.place(" and"))?;
        let mut verbs: Vec<&str> = actions.iter().map(|pinned| pinned.action.verb()).collect();
        verbs.retain(|verb| !is_free(verb));
        for (place, verb) in verbs.iter().enumerate().filter(|(place, verb)| !verbs[..*place].contains(verb))
        {
            let count = verbs[place..].iter().filter(|other| *other == verb).count();
            writeln!(text, "    allow {verb} {count}")?;
        }
        for pinned in actions {
            writeln!(text, "    solve until time >= {}\n    solve do {}", pinned.pin.at_us, pinned.action)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run::story::{Player, Story};
    use crate::toys::ball::LAB;

    #[test]
    fn a_naive_variant_breaks_in_its_story_and_a_right_one_has_none() {
        let [right, naive] = ["again", "once"].map(|id| LAB.variant(id).unwrap());
        assert!(sources(right).is_empty() && text(&LAB, right, &WATCH).is_none());
        assert_eq!(sources(naive).len(), 1, "it breaks by itself");
        let story = Story::parse(&text(&LAB, naive, &WATCH).unwrap()).unwrap();
        Player::prove(&LAB, &story).unwrap();
    }
}
