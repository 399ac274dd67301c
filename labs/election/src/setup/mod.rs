//! *Your case*: who wins a bully or ring election, and with how many messages.
//!
//! The user lists the ids, who starts and who is down. [`notation`] parses the ids, [`case`] applies each edit, [`outcome`]
//! runs the election and records its messages, and [`picture`] draws them. This module words the answer.

mod case;
mod notation;
mod outcome;
mod picture;
mod strings;

use faultscope_lab::Lab;
use faultscope_lab::i18n::Lang;
use faultscope_practice::prelude::*;
use faultscope_practice::setup::{
    Drawing, Edit, Editor, Field, Panel, Setup, SetupResult, listed, name_in, resolve,
};
use faultscope_sim::RunSpec;

use self::case::{Case, Member, key, write_nodes};
use self::notation::is_name;
use self::outcome::ElectionResult;
use crate::model::given_ids;

/// The election lab's editors.
pub static EDITORS: &[Editor] = &[Editor {
    id: "ids",
    title: strings::TITLE,
    examples: &[(strings::BULLY_EXAMPLE, BULLY), (strings::RING_EXAMPLE, RING)],
    open,
}];

const BULLY: &str = "election:bully;r1;s1;ids=1_2_3_4_5;@0crash.n5;@1000do.n2.elect";
const RING: &str = "election:ring;r1;s1;ids=7_2_19_4_11;@1000do.n4.elect";

fn open(lab: &'static Lab, spec: &RunSpec) -> SetupResult {
    let case = read_case(lab, spec)?;
    Ok(Box::new(solve(lab, case)?))
}

/// Reads a run's ids. The nodes that crash at time 0 are down, and those that get the earliest commands start.
fn read_case(lab: &'static Lab, spec: &RunSpec) -> Result<Case, Text> {
    let settings = resolve(lab, spec)?.settings;
    let is_ring = spec.variant == "ring";
    let ids = given_ids(&settings);
    if ids.is_empty() {
        let default = if is_ring { RING } else { BULLY };
        return read_case(lab, &default.parse::<RunSpec>().ok().or_reject()?);
    }
    if settings.disabled_rules().next().is_some() {
        return Err(text!(strings::ONLY_CLASSIC));
    }
    let first_command = spec.actions.iter().find(|it| matches!(it.action, Action::Command { .. }));
    let start_us = first_command.map(|it| it.time.at_us);
    let mut members = Vec::new();
    for (node, id) in (1..).map(NodeId::server).zip(ids) {
        let mut member = Member::new(id, name_in(spec, node).filter(|name| is_name(name)));
        for scheduled in spec.actions.iter().filter(|it| it.action.node() == Some(node)) {
            let at_us = scheduled.time.at_us;
            match scheduled.action {
                Action::Crash { .. } if at_us == 0 => member.is_down = true,
                Action::Command { .. } if Some(at_us) == start_us => member.starts = true,
                _ => {}
            }
        }
        members.push(member);
    }
    let case = Case { is_ring, members, typed: VecMap::new(), mistake: None };
    case.check()?;
    Ok(case)
}

fn solve(lab: &'static Lab, case: Case) -> Result<ElectionSetup, Text> {
    let (_, spec) = outcome::start(lab, &case)?;
    let outcome = ElectionResult::of(lab, case.clone())?;
    Ok(ElectionSetup { lab, case, outcome, spec })
}

/// A case with its answers.
struct ElectionSetup {
    lab: &'static Lab,
    case: Case,
    outcome: ElectionResult,
    /// The run with every node, also those that a ring skips.
    spec: RunSpec,
}

impl ElectionSetup {
    fn answer(&self) -> Text {
        let Some(winner) = &self.outcome.winner else { return text!(strings::NOBODY_STARTS) };
        let starters = self.case.names(|it| it.starts);
        let down = self.case.names(|it| it.is_down);
        let running_count = self.case.members.len() - down.len();

        // Each of the following templates quotes the answer so far, and adds to it.
        let mut answer = self.winner_and_messages(winner);
        answer = if starters.len() == running_count {
            text!(strings::ALL_START, answer)
        } else {
            text!(strings::STARTED_BY, answer, starters)
        };
        if self.case.is_ring {
            // Some textbooks teach a ring algorithm that discards no message: each starter's two messages visit
            // every running node.
            let count = starters.len() * running_count;
            answer = text!(strings::OTHER_RING, answer, count, total = 2 * count);
        }
        if !down.is_empty() {
            let template = if self.case.is_ring { strings::IF_SKIPPED } else { strings::WHILE_DOWN };
            answer = text!(template, answer, down);
        }
        answer
    }

    /// Says who wins, and with how many messages.
    fn winner_and_messages(&self, winner: &Member) -> Text {
        let total = self.outcome.sent.len();
        if total == 0 {
            return text!(strings::WINS_ALONE, name = winner.name);
        }
        let counts = self.outcome.counts(&|_| true);
        let answer = text!(strings::ANSWER, name = winner.name, total, counts);
        match self.outcome.repeated_announcements() {
            0 => answer,
            count => text!(strings::REPEATS, answer, count, total = total - count),
        }
    }

    /// Gives the election's duration, and the messages that textbooks count differently.
    fn captions(&self) -> Vec<Text> {
        if self.outcome.winner.is_none() {
            return Vec::new();
        }
        let duration = if self.case.is_ring {
            strings::RING_DURATION
        } else if self.outcome.has_timeout {
            strings::DURATION_WITH_TIMEOUT
        } else {
            strings::DURATION
        };
        let mut captions = vec![text!(duration, delays = self.outcome.delays)];
        let counts = self.outcome.counts(&|it| it.to.is_down);
        if !counts.is_empty() {
            captions.push(text!(strings::TO_DOWN, counts));
        }
        if self.case.is_ring {
            let lists = self.collected_ids();
            if !lists.is_empty() {
                captions.push(text!(strings::COLLECTS, lists));
            }
        }
        captions
    }

    /// Lists, for each starter, the ids that its message would collect on one trip around the ring.
    fn collected_ids(&self) -> Vec<Text> {
        let running: Vec<&Member> = self.case.members.iter().filter(|it| !it.is_down).collect();
        let mut lists = Vec::new();
        for (index, member) in running.iter().enumerate() {
            if member.starts {
                let visited = running[index..].iter().chain(&running[..index]);
                let ids: Vec<String> = visited.map(|it| it.id.to_string()).collect();
                lists.push(text!(strings::COLLECTED, name = member.name, ids = ids.join(", ")));
            }
        }
        lists
    }

    fn ids_field(&self) -> Field {
        let members = &self.case.members;
        let label = if self.case.is_ring { strings::RING_IDS } else { strings::IDS };
        let readings = members.iter().map(|it| text!(strings::READ_ID, name = it.name, id = it.id)).collect();
        Field::line(key::IDS, label.to_text(), write_nodes(members), strings::IDS_HELP, listed(readings))
    }

    fn algorithm_field(&self) -> Field {
        let options =
            vec![("bully".to_owned(), text!(strings::BULLY)), ("ring".to_owned(), text!(strings::RING))];
        Field::menu(key::ALGORITHM, text!(strings::ALGORITHM), self.case.variant().to_owned(), options)
    }

    /// Returns the field that lists the starters, or the nodes that are down. It keeps the text as it was typed.
    fn list_field(
        &self,
        key: &'static str,
        label: LocalizedText,
        reading: LocalizedText,
        is_listed: fn(&Member) -> bool,
    ) -> Field {
        let names = self.case.names(is_listed);
        let value = self.case.typed.get(&key).cloned().unwrap_or_else(|| names.join(" "));
        let reading = if names.is_empty() { Text::default() } else { text!(reading, names) };
        Field::line(key, label.to_text(), value, strings::NODES_HELP, reading)
    }
}

impl Setup for ElectionSetup {
    fn spec(&self) -> Option<RunSpec> {
        Some(self.spec.clone())
    }

    fn start(&self) -> Option<RunSpec> {
        Some(RunSpec { cursor: Some(self.outcome.started_step), ..self.outcome.spec.clone() })
    }

    fn panel(&self) -> Panel {
        Panel {
            answer: self.answer(),
            play: self.outcome.winner.as_ref().map(|_| (text!(strings::RUN), self.outcome.spec.clone())),
            fields: vec![
                self.ids_field(),
                self.algorithm_field(),
                self.list_field(key::STARTERS, strings::STARTERS, strings::READ_STARTERS, |it| it.starts),
                self.list_field(key::DOWN, strings::DOWN, strings::READ_DOWN, |it| it.is_down),
            ],
            hint: text!(strings::HINT),
        }
    }

    fn assumptions(&self) -> Option<Text> {
        let rules = if self.case.is_ring { strings::RING_RULES } else { strings::BULLY_RULES };
        Some(text!(strings::ASSUMPTIONS, rules))
    }

    fn mistake(&self) -> Option<(&'static str, Text)> {
        if self.case.mistake.is_some() {
            return self.case.mistake.clone();
        }
        let member = self.case.members.iter().find(|it| it.starts && it.is_down)?;
        Some((key::STARTERS, text!(strings::CANNOT_START, name = member.name)))
    }

    fn draw(&self, lang: Lang, width: f64) -> Drawing {
        picture::draw(&self.case, &self.outcome, &self.captions(), lang, width)
    }

    fn edit(&self, edit: &Edit) -> SetupResult {
        let case = self.case.clone().edited(edit)?;
        Ok(Box::new(solve(self.lab, case)?))
    }
}
