//! A lesson being recorded: captions at moments of a run, from which a lesson file is generated.
//!
//! An author plays a run, acts in it, and adds captions. Each caption becomes a step, whose `until` and `do` lines lead
//! there from the previous one:
//!
//! ```text
//! step
//!   until time >= 50ms
//!   do crash.n2
//!   until time >= 200ms
//!   text: n2 is down.
//! ```

use faultscope_core::NodeId;
use faultscope_core::collections::sort_by_key;
use faultscope_framework::run::session::{NodeName, Session};
use faultscope_lab::i18n::LocalizedString;
use faultscope_lab::units::format_scaled;
use faultscope_sim::{ActionTime, RunSpec, ScheduledAction};
use serde::{Deserialize, Serialize};

use crate::{Lesson, MAX_UNTIL_US, Player};

/// A lesson being recorded, as captions on a run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Draft {
    /// The lesson's title. If it is empty, readers see the lab's.
    pub title: String,
    /// Node ids and the author's names for them.
    pub names: Vec<(String, String)>,
    /// The captions in time order.
    pub captions: Vec<Caption>,
    /// The spec of the recorded run, with the actions up to the last caption.
    run: String,
    /// The spec for the lesson's `run` line. It lacks the actions that `do` lines apply.
    start: String,
}

/// The text for one moment of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Caption {
    /// The narration. If it is empty, the caption is left out of the lesson.
    pub text: String,
    /// The virtual time, in microseconds.
    pub at_us: u64,
    /// The number of steps at that time that precede the caption.
    after_steps: u32,
    /// The `until` and `do` lines that lead here from the previous caption.
    instructions: Vec<String>,
}

impl Caption {
    const fn time(&self) -> ActionTime {
        ActionTime { at_us: self.at_us, after_steps: self.after_steps }
    }
}

impl Draft {
    /// Adds an empty caption at the session's cursor and returns its index. The session's run becomes the
    /// recorded one.
    pub fn add_caption(&mut self, session: &Session) -> usize {
        let at_us = session.now_us();
        let caption = Caption { at_us, after_steps: session.world().steps_at(at_us), ..Caption::default() };
        let index = self.captions.iter().filter(|other| other.time() <= caption.time()).count();
        self.captions.push(caption);
        sort_by_key(&mut self.captions, Caption::time);
        let run = self.recorded_part(session);
        self.run = run.to_string();
        // A `do` line acts after all steps of an instant, so an action between two such steps must stay in the run
        // spec, with all before it. Start with none there, and add more until the lesson reproduces the run.
        let mut in_spec = 0;
        loop {
            self.write_instructions(session, &run, in_spec);
            match self.first_misplaced_action(session, &run.actions) {
                Some(misplaced) if in_spec < run.actions.len() => in_spec = misplaced.max(in_spec) + 1,
                _ => return index,
            }
        }
    }

    /// Removes a caption. The following one then also covers its part of the run.
    pub fn remove_caption(&mut self, index: usize) {
        if index < self.captions.len() {
            let removed = self.captions.remove(index);
            if let Some(next) = self.captions.get_mut(index) {
                next.instructions.splice(..0, removed.instructions);
            }
        }
    }

    /// Returns the spec of the recorded run if the session's run differs from it before the last caption.
    pub fn diverging_run(&self, session: &Session) -> Option<&str> {
        if self.captions.is_empty() {
            return None;
        }
        let mut recorded: RunSpec = self.run.parse().ok()?;
        recorded.actions.retain(|scheduled| self.is_recorded(scheduled));
        (recorded != self.recorded_part(session)).then_some(&self.run)
    }

    /// Returns the names that the author has entered.
    pub fn node_names(&self) -> Vec<NodeName> {
        let named = self.names.iter().filter(|(_, name)| !name.trim().is_empty());
        let convert = |(node, name): &(String, String)| {
            let name = LocalizedString { en: name.clone(), zh: name.clone() };
            Some(NodeName { node: node.parse().ok()?, name, line: 0 })
        };
        named.filter_map(convert).collect()
    }

    /// Returns the lesson file, or `None` if no caption has a text yet.
    pub fn lesson_text(&self) -> Option<String> {
        let one_line = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
        let mut lesson = String::new();
        if !self.title.trim().is_empty() {
            lesson += &format!("title {}\n", one_line(&self.title));
        }
        lesson += &format!("run {}\n", self.start);
        for (node, name) in self.names.iter().filter(|(_, name)| !name.trim().is_empty()) {
            lesson += &format!("name {node} {}\n", one_line(name));
        }
        let mut instructions = String::new();
        let mut has_steps = false;
        for caption in &self.captions {
            instructions.extend(caption.instructions.iter().map(|line| format!("  {line}\n")));
            if !caption.text.trim().is_empty() {
                lesson += &format!("\nstep\n{instructions}  text: {}\n", one_line(&caption.text));
                instructions = String::new();
                has_steps = true;
            }
        }
        has_steps.then_some(lesson)
    }

    fn is_recorded(&self, scheduled: &ScheduledAction) -> bool {
        self.captions.last().is_some_and(|last| scheduled.time < last.time())
    }

    fn recorded_part(&self, session: &Session) -> RunSpec {
        let mut run = session.spec_without_cursor();
        run.actions.retain(|scheduled| self.is_recorded(scheduled));
        run
    }

    /// Generates the instructions, leaving the first `in_spec` actions in the run spec.
    fn write_instructions(&mut self, session: &Session, run: &RunSpec, in_spec: usize) {
        let (kept, applied) = run.actions.split_at(in_spec.min(run.actions.len()));
        self.start = RunSpec { actions: kept.to_vec(), ..run.clone() }.to_string();
        let last_booted = session.run().config().nodes.last().map(|node| node.id);
        let mut waits = WaitWriter { last_booted, reached_us: None };
        let mut applied = applied.iter().peekable();
        for caption in &mut self.captions {
            let mut lines = Vec::new();
            while let Some(scheduled) = applied.next_if(|scheduled| scheduled.time < caption.time()) {
                waits.wait_until(scheduled.time.at_us, &mut lines);
                lines.push(format!("do {}", scheduled.action));
            }
            waits.wait_until(caption.at_us, &mut lines);
            caption.instructions = lines;
        }
    }

    /// Plays the instructions and returns the index of the first action that they do not reproduce exactly.
    fn first_misplaced_action(&self, session: &Session, expected: &[ScheduledAction]) -> Option<usize> {
        let mut numbered = Self { names: Vec::new(), ..self.clone() };
        // A caption without a text would be left out of the lesson.
        for (index, caption) in numbered.captions.iter_mut().enumerate() {
            caption.text = (index + 1).to_string();
        }
        let play = || {
            let lesson = Lesson::parse(&numbered.lesson_text()?).ok()?;
            let (mut replay, mut player) = Player::new(session.lab(), &lesson).ok()?;
            // A failed instruction leaves its action missing, which the comparison finds.
            while player.next(&mut replay) == Ok(true) {}
            Some(replay.run().actions().to_vec())
        };
        let actual = play().unwrap_or_default();
        (0..expected.len()).find(|&index| actual.get(index) != expected.get(index))
    }
}

/// Writes the `until` lines of a lesson, in order of time.
struct WaitWriter {
    /// The node that boots last.
    last_booted: Option<NodeId>,
    /// The time that the lines so far have reached, or `None` before the first wait.
    reached_us: Option<u64>,
}

impl WaitWriter {
    /// Adds the lines that play on to `at_us`. There may be several, because one `until` has a time limit.
    fn wait_until(&mut self, at_us: u64, lines: &mut Vec<String>) {
        // Nodes boot at time 0, so no `until time` would wait for them.
        if at_us == 0
            && self.reached_us.is_none()
            && let Some(node) = self.last_booted
        {
            lines.push(format!("until event boot at {node}"));
        }
        let mut now_us = self.reached_us.unwrap_or(0);
        while now_us < at_us {
            now_us = at_us.min(now_us + MAX_UNTIL_US);
            lines.push(match now_us % 1_000 {
                0 => format!("until time >= {}ms", format_scaled(now_us, 3)),
                _ => format!("until time >= {now_us}us"),
            });
        }
        self.reached_us = Some(now_us);
    }
}

#[cfg(test)]
mod tests {
    use faultscope_lab::i18n::Lang;
    use faultscope_sim::Action;
    use lab_ball::LAB;

    use super::*;
    use crate::examples::open;

    fn add(draft: &mut Draft, session: &Session, text: &str) {
        let index = draft.add_caption(session);
        text.clone_into(&mut draft.captions[index].text);
    }

    fn act(session: &mut Session, action: &str) {
        session.apply_action(Action::parse(action).unwrap()).unwrap();
    }

    /// Returns each step's narration and the fingerprint that it reaches.
    fn play(draft: &Draft) -> Vec<(String, u64)> {
        let lesson = Lesson::parse(&draft.lesson_text().unwrap()).unwrap();
        let (mut session, mut player) = Player::new(&LAB, &lesson).unwrap();
        let mut steps = Vec::new();
        while player.next(&mut session).unwrap() {
            steps.push((player.narration(Lang::En), session.world().fingerprint()));
        }
        steps
    }

    #[test]
    fn lesson_reaches_each_captioned_state() {
        let mut session = open("ball:again;r1;s3").unwrap();
        let mut draft = Draft::default();
        assert_eq!(draft.lesson_text(), None);
        draft.names.push(("n2".to_owned(), " The  cache".to_owned()));
        let mut expected = Vec::new();
        let mut caption = |session: &Session, text: &str, shown: &str| {
            add(&mut draft, session, text);
            expected.push((shown.to_owned(), session.world().fingerprint()));
        };
        session.seek_step(session.boot_steps());
        caption(&session, "All\nup.", "All up.");
        act(&mut session, "pause.n1");
        session.advance(50_123, u64::MAX);
        act(&mut session, "resume.n1");
        act(&mut session, "crash.n2");
        session.advance(200_000, u64::MAX);
        caption(&session, "{n2} is down.", "The cache is down.");
        session.advance(70_000_000, u64::MAX);
        caption(&session, "# Later.", "# Later.");
        assert_eq!(play(&draft), expected);
        assert!(draft.lesson_text().unwrap().contains("run ball:again;r1;s3\n"));

        draft.remove_caption(1);
        expected.remove(1);
        assert_eq!(play(&draft), expected);
    }

    #[test]
    fn action_within_an_instant_is_reproduced() {
        let mut session = open("ball:again;r1;s3").unwrap();
        let mut draft = Draft::default();
        session.seek_step(1);
        act(&mut session, "crash.n1");
        session.advance(100_000, u64::MAX);
        act(&mut session, "restart.n1");
        session.advance(300_000, u64::MAX);
        add(&mut draft, &session, "Back.");
        assert_eq!(play(&draft), [("Back.".to_owned(), session.world().fingerprint())]);
        assert!(draft.lesson_text().unwrap().contains("  do restart.n1\n"));
    }

    #[test]
    fn only_changes_before_the_last_caption_diverge() {
        let mut session = open("ball:again;r1;s3").unwrap();
        let mut draft = Draft::default();
        session.advance(100_000, u64::MAX);
        add(&mut draft, &session, "Here.");
        act(&mut session, "crash.n1");
        assert_eq!(draft.diverging_run(&session), None);
        session.seek_time(50_000);
        act(&mut session, "crash.n2");
        assert_eq!(draft.diverging_run(&session), Some("ball:again;r1;s3"));
    }
}
