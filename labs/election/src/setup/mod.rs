//! *Your case*: who wins a bully or ring election, and with how many messages.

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

use self::case::{Case, Member, key};
use self::notation::{is_name, write_nodes};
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
    Ok(Box::new(solve(lab, read_case(lab, spec)?)?))
}

/// Reads a run's ids. The nodes that crash at time 0 are down, and those that get the earliest commands start.
fn read_case(lab: &'static Lab, spec: &RunSpec) -> Result<Case, Text> {
    let (settings, is_ring) = (resolve(lab, spec)?.settings, spec.variant == "ring");
    let ids = given_ids(&settings);
    if ids.is_empty() {
        let default = if is_ring { RING } else { BULLY };
        return read_case(lab, &default.parse::<RunSpec>().ok().or_reject()?);
    }
    if settings.disabled_rules().next().is_some() {
        return Err(text!(strings::ONLY_CLASSIC));
    }
    let start_us =
        spec.actions.iter().find(|it| matches!(it.action, Action::Command { .. })).map(|it| it.time.at_us);
    let mut members = Vec::new();
    for (node, id) in (1..).map(NodeId::server).zip(ids) {
        let mut member = Member::new(id, name_in(spec, node).filter(|name| is_name(name)));
        for scheduled in spec.actions.iter().filter(|it| it.action.node() == Some(node)) {
            match scheduled.action {
                Action::Crash { .. } => member.is_down |= scheduled.time.at_us == 0,
                Action::Command { .. } => member.starts |= Some(scheduled.time.at_us) == start_us,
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
    Ok(ElectionSetup { lab, outcome: ElectionResult::of(lab, case.clone())?, case, spec })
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
        let Some(Member { name, .. }) = &self.outcome.winner else { return text!(strings::NOBODY_STARTS) };
        let (total, down) = (self.outcome.sent.len(), self.case.names(|it| it.is_down));
        let answer = match total {
            0 => text!(strings::WINS_ALONE, name),
            _ => text!(strings::ANSWER, name, total, counts = self.outcome.counts(&|_| true)),
        };
        let told = || self.outcome.sent.iter().filter(|it| it.kind == "COORDINATOR").map(|it| it.to.id);
        let answer = match told().count() - VecSet::from_iter(told()).len() {
            0 => answer,
            count => text!(strings::REPEATS, answer, count, total = total - count),
        };
        let answer = match self.case.names(|it| it.starts) {
            starters if starters.len() + down.len() == self.case.members.len() => {
                text!(strings::ALL_START, answer)
            }
            starters => text!(strings::STARTED_BY, answer, starters),
        };
        let answer = match self.case.is_ring {
            true => {
                // That algorithm discards nothing: each starter's two messages visit every running node.
                let (starters, nodes) =
                    (self.case.names(|it| it.starts).len(), self.case.members.len() - down.len());
                text!(strings::OTHER_RING, answer, count = starters * nodes, total = 2 * starters * nodes)
            }
            false => answer,
        };
        match self.case.is_ring {
            _ if down.is_empty() => answer,
            true => text!(strings::IF_SKIPPED, answer, down),
            false => text!(strings::WHILE_DOWN, answer, down),
        }
    }

    /// Gives the election's duration, and the messages that textbooks count differently.
    fn captions(&self) -> Vec<Text> {
        let ElectionResult { winner: Some(_), delays, has_timeout, .. } = &self.outcome else {
            return Vec::new();
        };
        let duration = match has_timeout {
            _ if self.case.is_ring => strings::RING_DURATION,
            true => strings::DURATION_WITH_TIMEOUT,
            false => strings::DURATION,
        };
        let mut remarks = vec![text!(duration, delays)];
        let counts = self.outcome.counts(&|it| it.to.is_down);
        remarks.extend((!counts.is_empty()).then(|| text!(strings::TO_DOWN, counts)));
        let running = self.case.members.iter().filter(|it| self.case.is_ring && !it.is_down);
        let mut lists = Vec::new();
        for (index, starter) in running.clone().enumerate().filter(|(_, it)| it.starts) {
            let ids =
                running.clone().skip(index).chain(running.clone().take(index)).map(|it| it.id.to_string());
            lists.push(text!(strings::COLLECTED, name = starter.name, ids = Vec::from_iter(ids).join(", ")));
        }
        remarks.extend((!lists.is_empty()).then(|| text!(strings::COLLECTS, lists)));
        remarks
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
        let case = &self.case;
        let list = |key: &'static str, label: LocalizedText, reading: LocalizedText, names: Vec<String>| {
            let value = case.typed.get(&key).cloned().unwrap_or_else(|| names.join(" "));
            let reading = if names.is_empty() { Text::default() } else { text!(reading, names) };
            Field::line(key, label.to_text(), value, strings::NODES_HELP, reading)
        };
        let algorithms =
            vec![("bully".to_owned(), text!(strings::BULLY)), ("ring".to_owned(), text!(strings::RING))];
        let ids_label = if case.is_ring { strings::RING_IDS } else { strings::IDS };
        let nodes: Vec<(u64, &str)> = case.members.iter().map(|it| (it.id, it.name.as_str())).collect();
        let ids = listed(nodes.iter().map(|(id, name)| text!(strings::READ_ID, name, id)).collect());
        Panel {
            answer: self.answer(),
            play: self.outcome.winner.as_ref().map(|_| (text!(strings::RUN), self.outcome.spec.clone())),
            fields: vec![
                Field::line(key::IDS, ids_label.to_text(), write_nodes(&nodes), strings::IDS_HELP, ids),
                Field::menu(key::ALGORITHM, text!(strings::ALGORITHM), case.variant().to_owned(), algorithms),
                list(key::STARTERS, strings::STARTERS, strings::READ_STARTERS, case.names(|it| it.starts)),
                list(key::DOWN, strings::DOWN, strings::READ_DOWN, case.names(|it| it.is_down)),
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
        Ok(Box::new(solve(self.lab, self.case.clone().edited(edit)?)?))
    }
}
