//! *Your case*: the times, messages and forced writes of one round, in basic 2PC and with presumed abort.

use faultscope_lab::Lab;
use faultscope_lab::i18n::Lang;
use faultscope_lab::prelude::engine;
use faultscope_lab::units::format_scaled;
use faultscope_practice::Picture;
use faultscope_practice::prelude::*;
use faultscope_practice::setup::{
    Drawing, Edit, Editor, Field, Panel, Setup, SetupResult, is_among, items, name_in, resolve,
    set_node_names, time_us, times_us,
};
use faultscope_sim::{LinkSelector, RunSpec};

use super::names::{NAMES, names_field, parse_names};
use super::picture::message_label;
use super::round::{COORDINATOR, bank_ids};
use super::strings;
use super::timed_round::{DELAY_US, NodeCost, TimedRound, Timing, WRITE_US};
use crate::PARTICIPANTS_MAX;
use crate::strings::{bank_letter, setting};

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

const VOTES: &str = "votes";
const DELAYS: &str = "delays";
const WRITES: &str = "writes";
const RETURNS: &str = "returns";
const WORK: &str = "work";
const VARIANT: &str = "variant";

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
    /// One for each of [`COLUMNS`] and one with the paper's times, from the last entries without a mistake.
    rounds: [TimedRound; 3],
}

/// Reads a run's votes and constant times. A time that varies gets the default.
fn open(lab: &'static Lab, spec: &RunSpec) -> SetupResult {
    let settings = resolve(lab, spec)?.settings;
    let actions = || spec.actions.iter().rev().map(|scheduled| &scheduled.action);
    // A new case is simpler than the lab's default run.
    let (count, work_us) = if is_new(spec) {
        (2, 0)
    } else {
        (settings.read(setting::PARTICIPANTS), settings.read(setting::PREPARE_WORK_US))
    };
    let banks = || bank_ids().take(usize::from(count));
    let nodes = || [COORDINATOR].into_iter().chain(banks());
    let constant =
        |(low_us, high_us): (u64, u64), default_us| if low_us == high_us { low_us } else { default_us };
    let delay_us = |from, to| {
        let own = actions().find_map(|action| match action {
            Action::Latency { links, latency } if *links == (LinkSelector::One { from, to }) => {
                Some((latency.range_us.start, latency.range_us.end))
            }
            _ => None,
        });
        constant(own.unwrap_or(settings.read(engine::LATENCY_US)), DELAY_US)
    };
    let write_us = |id: NodeId| {
        let own = actions().find_map(|action| match *action {
            Action::Disk { node, low_us, high_us } if node == id => Some((low_us, high_us)),
            _ => None,
        });
        constant(own.unwrap_or(settings.read(engine::DISK_US)), WRITE_US)
    };
    let delays_us = condensed(banks().map(|bank| delay_us(COORDINATOR, bank)).collect())?;
    let returns_us = condensed(banks().map(|bank| delay_us(bank, COORDINATOR)).collect())?;
    let timing = Timing {
        votes: banks().map(|bank| actions().all(|it| *it != Action::command(bank, "refuse"))).collect(),
        returns_us: if returns_us == delays_us { Vec::new() } else { returns_us },
        delays_us,
        writes_us: condensed(nodes().map(write_us).collect())?,
        work_us: checked(work_us)?,
    };
    let names = nodes().map(|node| name_in(spec, node)).collect::<Option<Vec<_>>>().unwrap_or_default();
    let played = COLUMNS.iter().position(|column| column.variant == spec.variant).unwrap_or(PRESUMED_ABORT);
    let entries = Entries { timing, names, played };
    let rounds = entries.simulate(lab)?;
    Ok(Box::new(CostSetup { lab, entries, rounds }))
}

/// Returns whether a link says nothing about a round's participants, votes or messages.
pub(super) fn is_new(spec: &RunSpec) -> bool {
    let is_about_round = |action: &Action| {
        matches!(
            action,
            Action::Command { .. } | Action::Latency { .. } | Action::Disk { .. } | Action::Drop(_)
        )
    };
    let keys = [setting::PARTICIPANTS.key, setting::PREPARE_WORK_US.key];
    spec.settings.iter().all(|(key, _)| !keys.contains(&key.as_str()))
        && !spec.actions.iter().any(|it| is_about_round(&it.action))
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

pub(super) fn parse_votes(text: &str) -> Result<Vec<bool>, Text> {
    let vote = |word: &String| {
        if is_among(word, strings::YES_WORDS) {
            Ok(true)
        } else if is_among(word, strings::NO_WORDS) {
            Ok(false)
        } else {
            Err(text!(strings::NOT_A_VOTE, word))
        }
    };
    let mut words = items(text)?;
    // As in `yyn`.
    if let [letters] = &words[..]
        && letters.chars().all(|ch| "ynYN".contains(ch))
    {
        words = letters.chars().map(String::from).collect();
    }
    let votes = words.iter().map(vote).collect::<Result<Vec<_>, _>>()?;
    let fits = (2..=PARTICIPANTS_MAX).contains(&(votes.len() as u64));
    if fits { Ok(votes) } else { Err(text!(strings::VOTE_COUNT, max = PARTICIPANTS_MAX)) }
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

    fn simulate(&self, lab: &'static Lab) -> Result<[TimedRound; 3], Text> {
        let [basic, presumed] = COLUMNS.map(|column| TimedRound::simulate(lab, column.variant, &self.timing));
        let paper =
            TimedRound::simulate(lab, COLUMNS[PRESUMED_ABORT].variant, &self.timing.with_instant_no());
        let mut rounds = [basic?, presumed?, paper?];
        for round in &mut rounds {
            set_node_names(&mut round.spec, &self.timing.nodes().zip(self.names.clone()).collect::<Vec<_>>());
            for (node, name) in round.nodes.iter_mut().zip(&self.names) {
                node.name = name.to_text();
            }
        }
        Ok(rounds)
    }
}

fn millis(us: u64) -> Text {
    format!("{} ms", format_scaled(us, 3)).to_text()
}

/// Writes a number of forced writes under presumed abort. The paper does not force the records of `no_votes`.
fn with_papers_figure(count: u32, no_votes: usize) -> Text {
    match no_votes {
        0 => count.to_text(),
        _ => text!(strings::WITH_PAPER, count, paper = (count as usize).saturating_sub(no_votes)),
    }
}

impl CostSetup {
    fn answer(&self) -> Text {
        let [basic, presumed, _] = &self.rounds;
        let messages = basic.messages.len();
        let writes = basic.forced_writes();
        if basic.count("No") == 0 {
            return text!(strings::COMMIT_COSTS, time = millis(basic.last_decision_us()), messages, writes);
        }
        let own = presumed.forced_writes() as usize;
        let fewer = own.saturating_sub(presumed.count("No"));
        let answer =
            text!(strings::ABORT_COSTS, messages, writes, sent = presumed.messages.len(), fewer, own);
        match (basic.extra_messages, presumed.extra_messages) {
            (0, 0) => answer,
            _ => text!(strings::WITH_LATE_VOTES, answer),
        }
    }

    fn figure(&self) -> Figure {
        let headings = vec![Text::default(), COLUMNS[0].heading.to_text(), COLUMNS[1].heading.to_text()];
        let mut rows = self.time_rows();
        rows.extend(self.message_rows());
        rows.extend(self.write_rows());
        let mut parts = vec![Part::Table(Table { headings, rows })];
        parts.extend(self.captions().into_iter().map(Part::Caption));
        Figure(parts)
    }

    /// Returns the rows that say when each node decides, and when the round ends.
    fn time_rows(&self) -> Vec<Row> {
        let [basic, presumed, paper] = &self.rounds;
        let times = |time_us: &dyn Fn(&TimedRound) -> u64| {
            let own_us = time_us(presumed);
            let paper_us = time_us(paper);
            let compared =
                text!(strings::WITH_PAPER, count = millis(own_us), paper = format_scaled(paper_us, 3));
            [millis(time_us(basic)), if own_us == paper_us { millis(own_us) } else { compared }]
        };
        let mut rows = vec![total_row(strings::LAST_DECISION, times(&TimedRound::last_decision_us))];
        let decides = if presumed.count("No") == 0 { strings::COMMITS_AT } else { strings::ABORTS_AT };
        for (index, node) in basic.nodes.iter().enumerate() {
            rows.push(plain_row(text!(decides, node = node.name), times(&|it| it.nodes[index].decided_us)));
        }
        // Nothing waits for the end record, but some courses count its write.
        let write_us = self.entries.timing.writes_us.first().copied().unwrap_or(0);
        for (label, extra_us) in [(strings::LAST_ACK, 0), (strings::END_RECORD, write_us)] {
            let time =
                |it: &TimedRound| it.ended_us.map_or_else(|| "–".to_text(), |us| millis(us + extra_us));
            rows.push(plain_row(label.to_text(), [time(basic), time(presumed)]));
        }
        rows
    }

    fn message_rows(&self) -> Vec<Row> {
        let [basic, presumed, _] = &self.rounds;
        let mut rows =
            vec![total_row(strings::MESSAGES, [basic, presumed].map(|it| it.messages.len().to_text()))];
        for name in ["Prepare", "Yes", "No", "Commit", "Abort", "Ack"] {
            if basic.count(name) + presumed.count(name) > 0 {
                let counts = [basic, presumed].map(|it| it.count(name).to_text());
                rows.push(plain_row(message_label(name).to_text(), counts));
            }
        }
        rows
    }

    fn write_rows(&self) -> Vec<Row> {
        let [basic, presumed, _] = &self.rounds;
        let writes = |left: u32, right, no_votes| [left.to_text(), with_papers_figure(right, no_votes)];
        let totals = writes(basic.forced_writes(), presumed.forced_writes(), presumed.count("No"));
        let mut rows = vec![total_row(strings::FORCED_WRITES, totals)];
        for ((left, right), number) in basic.nodes.iter().zip(&presumed.nodes).zip(1..) {
            let no_votes = usize::from(presumed.messages.contains(&("No", NodeId::server(number))));
            let counts = writes(left.forced_writes, right.forced_writes, no_votes);
            rows.push(plain_row(text!(strings::WRITES_OF, node = left.name), counts));
        }
        rows
    }

    /// Returns the notes below the table.
    fn captions(&self) -> Vec<Text> {
        let [basic, presumed, _] = &self.rounds;
        let timing = &self.entries.timing;
        let mut captions = Vec::new();
        if presumed.count("No") > 0 {
            captions.push(text!(strings::FORCED_NO));
        }
        if basic.extra_messages + presumed.extra_messages > 0 {
            captions.push(text!(
                strings::LATE_VOTES,
                basic = basic.extra_messages,
                presumed = presumed.extra_messages
            ));
        }
        if timing.work_us > 0 {
            captions.push(text!(strings::WITH_WORK, time = millis(timing.work_us)));
        }
        if !timing.returns_us.is_empty() {
            captions.push(text!(strings::WITH_RETURNS, times = write_times(&timing.returns_us)));
        }
        captions
    }
}

/// The cells of a row of the table: a label, and a value for each of [`COLUMNS`].
type Row = Vec<Vec<Item>>;

fn plain_row(label: Text, [left, right]: [Text; 2]) -> Row {
    [label, left, right].into_iter().map(|it| vec![Item::plain(it)]).collect()
}

/// Returns a highlighted row, which sums up those below it.
fn total_row(label: LocalizedText, [left, right]: [Text; 2]) -> Row {
    [label.to_text(), left, right].into_iter().map(|it| vec![Item::chip(it, Tint::owner(0))]).collect()
}

pub(super) fn draw_figure(figure: &Figure, lang: Lang, width: f64) -> Drawing {
    let description = figure.describe().iter().map(|line| line.localize(lang)).collect();
    Drawing { scene: Picture::new(figure, lang, width, false).scene, description, targets: Vec::new() }
}

pub(super) fn write_votes(votes: &[bool]) -> String {
    votes.iter().map(|&is_yes| if is_yes { "yes" } else { "no" }).collect::<Vec<_>>().join(" ")
}

/// Returns the field of the `votes`, in a round whose nodes have these typed `names`, if any.
pub(super) fn votes_field(votes: &[bool], names: &[String]) -> Field {
    let vote = |(&is_yes, bank): (&bool, NodeId)| {
        let node = names
            .get(usize::from(bank.number()) - 1)
            .cloned()
            .unwrap_or_else(|| bank_letter(bank).to_string());
        text!(strings::READ_VOTE, node, vote = if is_yes { "YES" } else { "NO" })
    };
    let reading = votes.iter().zip(bank_ids()).map(vote).collect::<Vec<_>>().to_text();
    Field::line(VOTES, text!(strings::EACH_VOTE), write_votes(votes), strings::VOTES_HELP, reading)
}

fn write_times(times_us: &[u64]) -> String {
    times_us.iter().map(|&us| format_scaled(us, 3)).collect::<Vec<_>>().join(", ")
}

impl Setup for CostSetup {
    fn spec(&self) -> Option<RunSpec> {
        Some(self.rounds[self.entries.played].spec.clone())
    }

    fn panel(&self) -> Panel {
        let Entries { timing, names, played } = &self.entries;
        let nodes = &self.rounds[0].nodes;
        let banks = &nodes[1..];
        let times = |key,
                     label: LocalizedText,
                     template: LocalizedText,
                     times_us: &[u64],
                     owners: &[NodeCost]| {
            let of_node =
                |(node, &us): (&NodeCost, &u64)| text!(strings::TIME_OF, node = node.name, time = millis(us));
            let reading = match times_us {
                [] => Text::default(),
                [us] => text!(template, times = millis(*us)),
                _ => text!(template, times = owners.iter().zip(times_us).map(of_node).collect::<Vec<_>>()),
            };
            let help = if key == WORK { strings::TIME_HELP } else { strings::TIMES_HELP };
            Field::line(key, label.to_text(), write_times(times_us), help, reading)
        };
        let variants = COLUMNS.map(|column| (column.variant.to_owned(), column.heading.to_text())).to_vec();
        Panel {
            answer: self.answer(),
            play: self.spec().map(|spec| (text!(strings::PLAY_ROUND), spec)),
            fields: vec![
                votes_field(&timing.votes, names),
                times(DELAYS, strings::DELAYS, strings::READ_DELAYS, &timing.delays_us, banks),
                times(WRITES, strings::WRITES, strings::READ_WRITES, &timing.writes_us, nodes),
                times(RETURNS, strings::RETURNS, strings::READ_RETURNS, &timing.returns_us, banks),
                times(WORK, strings::WORK, strings::READ_WORK, &[timing.work_us], banks),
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
