//! *Your case*: the times, messages and forced writes of one round, in basic 2PC and with presumed abort.
//!
//! The user types the votes, the delays and the time of a forced write. Both variants are then run with those times, and
//! [`table`] compares them. "The paper" is that of Mohan, Lindsay and Obermarck (1986). Unlike our protocol, its presumed
//! abort does not force the record of a NO, so the table also gives its figures where they differ.

mod table;

use faultscope_lab::Lab;
use faultscope_lab::i18n::Lang;
use faultscope_lab::prelude::{Settings, engine};
use faultscope_lab::units::format_scaled;
use faultscope_practice::prelude::*;
use faultscope_practice::setup::{
    Drawing, Edit, Editor, Field, Panel, Setup, SetupResult, name_in, resolve, set_node_names, time_us,
    times_us,
};
use faultscope_sim::{LinkSelector, RunSpec};

use super::names::{NAMES, names_field, parse_names};
use super::round::{COORDINATOR, bank_ids};
use super::timed_round::{DELAY_US, NodeCost, TimedRound, Timing, WRITE_US};
use super::votes::{VOTES, parse_votes, votes_field};
use super::{VARIANT, draw_figure, is_new, strings};
use crate::strings::setting;

pub(super) const EDITOR: Editor = Editor {
    id: "costs",
    title: strings::COSTS_TITLE,
    examples: &[
        (strings::EXAMPLE_SAVING, "commit:2pc;r1;s1;participants=3;prepare_work_us=0;@1000do.n4.refuse"),
        (
            strings::EXAMPLE_DISTANT,
            "commit:2pc;r1;s1;participants=2;prepare_work_us=0;@1000latency.n1-n3.25000-25000;@1000latency.n3-n1.25000-25000",
        ),
    ],
    open,
};

const DELAYS: &str = "delays";
const WRITES: &str = "writes";
const RETURNS: &str = "returns";
const WORK: &str = "work";

/// A variant that the table compares.
struct Column {
    variant: &'static str,
    heading: LocalizedText,
}

const COLUMNS: [Column; 2] = [
    Column { variant: "2pc-basic", heading: strings::BASIC },
    Column { variant: "2pc", heading: strings::PRESUMED_ABORT },
];
/// The index of presumed abort in [`COLUMNS`].
const PRESUMED_ABORT: usize = 1;

/// What the user has entered. The lists may not yet suit the number of votes.
#[derive(Clone)]
struct Entries {
    timing: Timing,
    /// Those of the coordinator and the banks, or none.
    names: Vec<String>,
    /// The index in [`COLUMNS`] of the variant to play.
    played: usize,
}

#[derive(Clone)]
struct CostSetup {
    lab: &'static Lab,
    entries: Entries,
    /// From the last entries without a mistake.
    rounds: Rounds,
}

/// The rounds that the table compares.
#[derive(Clone)]
struct Rounds {
    basic: TimedRound,
    presumed: TimedRound,
    /// Presumed abort with the paper's times, in which a NO does not wait for the disk.
    paper: TimedRound,
}

fn open(lab: &'static Lab, spec: &RunSpec) -> SetupResult {
    let timing = read_timing(spec, &resolve(lab, spec)?.settings)?;
    let names =
        timing.nodes().map(|node| name_in(spec, node)).collect::<Option<Vec<_>>>().unwrap_or_default();
    let played = COLUMNS.iter().position(|column| column.variant == spec.variant).unwrap_or(PRESUMED_ABORT);
    let entries = Entries { timing, names, played };
    let rounds = entries.simulate(lab)?;
    Ok(Box::new(CostSetup { lab, entries, rounds }))
}

/// Reads a run's votes and constant times. A time that varies gets the default.
fn read_timing(spec: &RunSpec, settings: &Settings) -> Result<Timing, Text> {
    // A new case is simpler than the lab's default run.
    let is_new = is_new(spec);
    let bank_count = if is_new { 2 } else { usize::from(settings.read(setting::PARTICIPANTS)) };
    let work_us = if is_new { 0 } else { settings.read(setting::PREPARE_WORK_US) };

    let banks = || bank_ids().take(bank_count);
    let nodes = [COORDINATOR].into_iter().chain(banks());
    let votes_yes = |bank| spec.actions.iter().all(|it| it.action != Action::command(bank, "refuse"));
    let delays_us = condensed(banks().map(|bank| delay_us(spec, settings, COORDINATOR, bank)).collect())?;
    let returns_us = condensed(banks().map(|bank| delay_us(spec, settings, bank, COORDINATOR)).collect())?;
    Ok(Timing {
        votes: banks().map(votes_yes).collect(),
        returns_us: if returns_us == delays_us { Vec::new() } else { returns_us },
        delays_us,
        writes_us: condensed(nodes.map(|node| write_us(spec, settings, node)).collect())?,
        work_us: checked(work_us)?,
    })
}

/// Returns the delay of a link, from the last action that sets it or else from the settings.
fn delay_us(spec: &RunSpec, settings: &Settings, from: NodeId, to: NodeId) -> u64 {
    let own = spec.actions.iter().rev().find_map(|scheduled| match &scheduled.action {
        Action::Latency { links, latency } if *links == (LinkSelector::One { from, to }) => {
            Some((latency.range_us.start, latency.range_us.end))
        }
        _ => None,
    });
    let (low_us, high_us) = own.unwrap_or(settings.read(engine::LATENCY_US));
    if low_us == high_us { low_us } else { DELAY_US }
}

/// Returns the time of a node's forced writes, from the last action that sets it or else from the settings.
fn write_us(spec: &RunSpec, settings: &Settings, id: NodeId) -> u64 {
    let own = spec.actions.iter().rev().find_map(|scheduled| match scheduled.action {
        Action::Disk { node, low_us, high_us } if node == id => Some((low_us, high_us)),
        _ => None,
    });
    let (low_us, high_us) = own.unwrap_or(settings.read(engine::DISK_US));
    if low_us == high_us { low_us } else { WRITE_US }
}

/// Checks a run's time as if it were typed.
fn checked(us: u64) -> Result<u64, Text> {
    time_us(&format_scaled(us, 3))
}

/// Checks a run's times, and keeps only one if all are equal.
fn condensed(mut times_us: Vec<u64>) -> Result<Vec<u64>, Text> {
    if times_us.windows(2).all(|pair| pair[0] == pair[1]) {
        times_us.truncate(1);
    }
    times_us.into_iter().map(checked).collect()
}

impl Entries {
    /// Returns the first list that does not suit the number of votes.
    fn mistake(&self) -> Option<(&'static str, Text)> {
        let timing = &self.timing;
        let banks = timing.votes.len();
        let nodes = banks + 1;
        if ![1, banks].contains(&timing.delays_us.len()) {
            Some((DELAYS, text!(strings::DELAY_COUNT, count = banks)))
        } else if ![1, nodes].contains(&timing.writes_us.len()) {
            Some((WRITES, text!(strings::WRITE_COUNT, count = nodes)))
        } else if ![0, 1, banks].contains(&timing.returns_us.len()) {
            Some((RETURNS, text!(strings::DELAY_COUNT, count = banks)))
        } else if ![0, nodes].contains(&self.names.len()) {
            Some((NAMES, text!(strings::NAME_COUNT, count = nodes)))
        } else {
            None
        }
    }

    fn simulate(&self, lab: &'static Lab) -> Result<Rounds, Rejection> {
        let [basic, presumed] = COLUMNS.map(|column| column.variant);
        Ok(Rounds {
            basic: self.named_round(lab, basic, &self.timing)?,
            presumed: self.named_round(lab, presumed, &self.timing)?,
            paper: self.named_round(lab, presumed, &self.timing.with_instant_no())?,
        })
    }

    /// Runs a round, and gives its nodes the typed names.
    fn named_round(
        &self,
        lab: &'static Lab,
        variant: &str,
        timing: &Timing,
    ) -> Result<TimedRound, Rejection> {
        let mut round = TimedRound::simulate(lab, variant, timing)?;
        set_node_names(&mut round.spec, &timing.nodes().zip(self.names.clone()).collect::<Vec<_>>());
        for (node, name) in round.nodes.iter_mut().zip(&self.names) {
            node.name = name.to_text();
        }
        Ok(round)
    }
}

fn millis(us: u64) -> Text {
    format!("{} ms", format_scaled(us, 3)).to_text()
}

fn write_times(times_us: &[u64]) -> String {
    times_us.iter().map(|&us| format_scaled(us, 3)).collect::<Vec<_>>().join(", ")
}

/// Returns a field with one time for all of `owners`, or one for each. `template` words its reading.
fn times_field(
    key: &'static str,
    label: LocalizedText,
    template: LocalizedText,
    times_us: &[u64],
    owners: &[NodeCost],
) -> Field {
    let of_node =
        |(node, &us): (&NodeCost, &u64)| text!(strings::TIME_OF, node = node.name, time = millis(us));
    let reading = match times_us {
        [] => Text::default(),
        [us] => text!(template, times = millis(*us)),
        _ => text!(template, times = owners.iter().zip(times_us).map(of_node).collect::<Vec<_>>()),
    };
    let help = if key == WORK { strings::TIME_HELP } else { strings::TIMES_HELP };
    Field::line(key, label.to_text(), write_times(times_us), help, reading)
}

impl Setup for CostSetup {
    fn spec(&self) -> Option<RunSpec> {
        let Rounds { basic, presumed, .. } = &self.rounds;
        let round = if self.entries.played == PRESUMED_ABORT { presumed } else { basic };
        Some(round.spec.clone())
    }

    fn panel(&self) -> Panel {
        let Entries { timing, names, played } = &self.entries;
        let nodes = &self.rounds.basic.nodes;
        let banks = &nodes[1..];
        let variants = COLUMNS.map(|column| (column.variant.to_owned(), column.heading.to_text())).to_vec();
        Panel {
            answer: self.answer(),
            play: self.spec().map(|spec| (text!(strings::PLAY_ROUND), spec)),
            fields: vec![
                votes_field(&timing.votes, names),
                times_field(DELAYS, strings::DELAYS, strings::READ_DELAYS, &timing.delays_us, banks),
                times_field(WRITES, strings::WRITES, strings::READ_WRITES, &timing.writes_us, nodes),
                times_field(RETURNS, strings::RETURNS, strings::READ_RETURNS, &timing.returns_us, banks),
                times_field(WORK, strings::WORK, strings::READ_WORK, &[timing.work_us], banks),
                names_field(names),
                Field::menu(VARIANT, text!(strings::PLAYED), COLUMNS[*played].variant.to_owned(), variants),
            ],
            hint: text!(strings::COSTS_HINT),
        }
    }

    fn folded_keys(&self) -> &'static [&'static str] {
        &[RETURNS, WORK, NAMES, VARIANT]
    }

    fn assumptions(&self) -> Option<Text> {
        Some(text!(strings::COSTS_ASSUMPTIONS))
    }

    fn mistake(&self) -> Option<(&'static str, Text)> {
        self.entries.mistake()
    }

    fn draw(&self, lang: Lang, width: f64) -> Drawing {
        draw_figure(&self.figure(), lang, width)
    }

    fn edit(&self, edit: &Edit) -> SetupResult {
        let mut next = self.clone();
        let text = edit.text.as_str();
        let Entries { timing, names, played } = &mut next.entries;
        let unknown = || text!(strings::UNKNOWN_OPTION, option = text);
        match edit.key {
            VOTES => timing.votes = parse_votes(text)?,
            DELAYS => timing.delays_us = times_us(text)?,
            WRITES => timing.writes_us = times_us(text)?,
            RETURNS => timing.returns_us = times_us(text)?,
            WORK => timing.work_us = if text.trim().is_empty() { 0 } else { time_us(text)? },
            NAMES => *names = parse_names(text)?,
            VARIANT => {
                *played = COLUMNS.iter().position(|column| column.variant == text).ok_or_else(unknown)?;
            }
            _ => return Err(unknown()),
        }
        if next.entries.mistake().is_none() {
            next.rounds = next.entries.simulate(self.lab)?;
        }
        Ok(Box::new(next))
    }
}
