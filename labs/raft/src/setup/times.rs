//! *Your case*: who wins an election, given each server's timeout and each link's delay.
//!
//! [`notation`] parses the two fields, and [`cluster`] runs real servers with those times, which gives a [`race`]. One timeout
//! may be a range, such as `100-300`. [`sweep`] then divides it into intervals by the winner, a few runs per frame.

mod cluster;
mod notation;
mod race;
mod sweep;

use std::rc::Rc;

use faultscope_lab::Lab;
use faultscope_lab::i18n::Lang;
use faultscope_lab::text_setting::{self, TextForm};
use faultscope_practice::prelude::*;
use faultscope_practice::setup::{Drawing, Edit, Editor, Field, Panel, Setup, SetupResult};
use faultscope_sim::RunSpec;

use self::cluster::{Cluster, Extent};
use self::notation::{Delays, Servers, format_ms};
use self::race::Race;
use self::sweep::{Interval, Sweep};
use super::sections::{self, Section};
use super::strings;

pub(super) const EDITOR: Editor = Editor { id: "times", title: strings::TIMES_TITLE, examples: &[], open };

const TIMEOUTS: &str = "timeouts";
const DELAYS: &str = "delays";
/// The settings in which a link holds the text of those two fields.
const LINK_KEYS: [&str; 2] = [TIMEOUTS_SETTING, DELAYS_SETTING];
const TIMEOUTS_SETTING: &str = "typed_timeouts";
const DELAYS_SETTING: &str = "typed_delays";

const EXAMPLE_TIMEOUTS: &str = "n1 down\nn2 200\nn3 170\nn4 300\nn5 300";
/// The delays with which the editor opens, and what remains of them for other servers.
const EXAMPLE_DELAYS: &str = "30\nn2 n3 40\nn2 n4 10\nn3 n5 10";
const UNIFORM_DELAY: &str = "30";

fn open(lab: &'static Lab, spec: &RunSpec) -> SetupResult {
    if !spec.actions.is_empty() || spec.settings.iter().any(|(key, _)| !LINK_KEYS.contains(&key.as_str())) {
        return Err(text!(strings::NOT_A_TIMES_LINK));
    }
    let timeouts = linked_text(spec, TIMEOUTS_SETTING).unwrap_or_else(|| EXAMPLE_TIMEOUTS.to_owned());
    let delays = linked_text(spec, DELAYS_SETTING).unwrap_or_else(|| EXAMPLE_DELAYS.to_owned());
    let solution = Solution::new(lab, Servers::parse(&timeouts)?, &delays)?;
    Ok(Box::new(TimeSetup { lab, timeouts, delays, solution, mistake: None }))
}

/// Returns the text of a field from the setting in which a link holds it.
fn linked_text(spec: &RunSpec, setting: &str) -> Option<String> {
    let (_, value) = spec.settings.iter().find(|(key, _)| key == setting)?;
    // `+-+` is an encoded line break.
    let lines: Vec<_> =
        value.split("+-+").map(|line| text_setting::parse(line, TextForm::VERBATIM)).collect();
    Some(lines.join("\n"))
}

/// A valid case with its runs.
#[derive(Clone)]
struct Solution {
    cluster: Rc<Cluster>,
    /// The run to play. If a timeout is a range, it has the middle of the first interval, or else the lowest value.
    race: Rc<Race>,
    /// The row of the server whose timeout is a range, and the search through that.
    sweep: Option<(usize, Sweep)>,
    /// What the picture shows.
    sections: Vec<Section>,
}

impl Solution {
    fn new(lab: &'static Lab, servers: Servers, delays: &str) -> Result<Self, Text> {
        let range = servers.range();
        let delays = Delays::parse(delays, &servers)?;
        let cluster = Cluster::new(lab, servers, delays)?;
        // Without a range, the chosen timeout applies to no server.
        let chosen_us = range.as_ref().map_or(0, |(_, range_us)| *range_us.start());
        let race = cluster.race(chosen_us, Extent::Settled)?;
        let (sweep, sections) = match range {
            Some((row, range_us)) => (Some((row, Sweep::new(&cluster, range_us)?)), Vec::new()),
            None => (None, race.sections()),
        };
        Ok(Self { cluster: Rc::new(cluster), race: Rc::new(race), sweep, sections })
    }

    fn is_pending(&self) -> bool {
        self.sweep.as_ref().is_some_and(|(_, sweep)| sweep.intervals().is_none())
    }

    /// Continues the search through a range and, at its end, runs the middle of each interval.
    fn resume(&mut self) -> Result<(), Text> {
        let Some((row, sweep)) = &mut self.sweep else { return Ok(()) };
        sweep.resume(&self.cluster)?;
        let Some(intervals) = sweep.intervals() else { return Ok(()) };
        for (index, Interval { timeouts_us, .. }) in intervals.iter().enumerate() {
            let middle_us = timeouts_us.start().midpoint(*timeouts_us.end());
            let race = self.cluster.race(middle_us, Extent::Settled)?;
            let Section { heading, rows } = race.section(1);
            let node = self.cluster.servers.initial.name(*row);
            self.sections.push(Section {
                heading: text!(strings::WITH_TIMEOUT, node, time = format_ms(middle_us), heading),
                rows,
            });
            if index == 0 {
                self.race = Rc::new(race);
            }
        }
        Ok(())
    }

    /// Says who wins or, for a range, who wins in each of its intervals.
    fn answer(&self) -> Text {
        let Some((row, sweep)) = &self.sweep else { return self.race.answer() };
        let initial = &self.cluster.servers.initial;
        let describe = |Interval { timeouts_us, winner }: &Interval| {
            let low = format_ms(*timeouts_us.start());
            let high = format_ms(*timeouts_us.end());
            match winner {
                Some(row) => text!(strings::INTERVAL_WON, low, high, node = initial.name(*row)),
                None => text!(strings::INTERVAL_NOT_WON, low, high),
            }
        };
        let intervals = sweep.intervals().unwrap_or_default().iter().map(describe);
        let template = if intervals.len() == 1 { strings::FOR_EVERY_TIMEOUT } else { strings::BY_TIMEOUT };
        match intervals.reduce(|text, reason| text!(strings::FURTHER_REASON, text, reason)) {
            Some(intervals) => text!(template, node = initial.name(*row), intervals),
            None => text!(strings::TRYING_TIMEOUTS),
        }
    }
}

/// The typed texts, and the last valid case that they have described.
#[derive(Clone)]
struct TimeSetup {
    lab: &'static Lab,
    timeouts: String,
    delays: String,
    solution: Solution,
    /// Why the delays do not fit the servers, if they do not.
    mistake: Option<Text>,
}

impl Setup for TimeSetup {
    /// A run has one timeout for all servers, so it cannot hold the case.
    fn spec(&self) -> Option<RunSpec> {
        None
    }

    fn link_spec(&self) -> Option<RunSpec> {
        let mut link = "raft:basic;r1;s1".to_owned();
        for (key, text) in LINK_KEYS.into_iter().zip([&self.timeouts, &self.delays]) {
            let lines =
                text.lines().map(|line| TextForm::VERBATIM.normalize(line)).filter(|line| !line.is_empty());
            link += &format!(";{key}={}", text_setting::encode(&lines.collect::<Vec<_>>().join("\n")));
        }
        // The form adds text that is too long for a run spec, or has a mistake, to its address.
        if self.mistake.is_some() { None } else { link.parse().ok() }
    }

    fn panel(&self) -> Panel {
        let Cluster { servers, delays, .. } = &*self.solution.cluster;
        Panel {
            answer: self.solution.answer(),
            play: Some((text!(strings::RUN_RACE), self.solution.race.spec.clone())),
            fields: vec![
                Field::lines(
                    TIMEOUTS,
                    text!(strings::TIMEOUTS),
                    self.timeouts.clone(),
                    strings::TIMEOUTS_HELP,
                    servers.describe(),
                ),
                Field::lines(
                    DELAYS,
                    text!(strings::DELAYS),
                    self.delays.clone(),
                    strings::DELAYS_HELP,
                    delays.describe(servers),
                ),
            ],
            hint: text!(strings::TIMES_HINT),
        }
    }

    fn remarks(&self) -> Vec<Text> {
        self.solution.cluster.remarks()
    }

    fn assumptions(&self) -> Option<Text> {
        Some(text!(strings::TIMES_ASSUMPTIONS))
    }

    fn mistake(&self) -> Option<(&'static str, Text)> {
        Some((DELAYS, self.mistake.clone()?))
    }

    fn draw(&self, lang: Lang, width: f64) -> Drawing {
        sections::draw(&self.solution.sections, &self.solution.cluster.servers.initial, lang, width)
    }

    fn edit(&self, edit: &Edit) -> SetupResult {
        let mut setup = self.clone();
        // Another case must not inherit the example's fast and slow links.
        let is_new_case =
            edit.key == TIMEOUTS && edit.text.lines().all(|new| self.timeouts.lines().all(|old| old != new));
        if is_new_case && self.delays == EXAMPLE_DELAYS {
            UNIFORM_DELAY.clone_into(&mut setup.delays);
        }
        let typed = if edit.key == TIMEOUTS { &mut setup.timeouts } else { &mut setup.delays };
        typed.clone_from(&edit.text);
        let solution = Solution::new(self.lab, Servers::parse(&setup.timeouts)?, &setup.delays);
        match solution {
            Ok(solution) => {
                setup.solution = solution;
                setup.mistake = None;
            }
            Err(mistake) => setup.mistake = Some(mistake),
        }
        Ok(Box::new(setup))
    }

    fn is_pending(&self) -> bool {
        self.solution.is_pending()
    }

    fn resume(&mut self) -> Result<(), Text> {
        let result = self.solution.resume();
        if result.is_err() {
            // The search is abandoned, and the run with the lowest timeout remains.
            self.solution.sweep = None;
        }
        result
    }
}
