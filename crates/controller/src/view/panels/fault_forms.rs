//! The logic of the fault forms, without markup: converts form input into actions.

use faultscope_core::NodeId;
use faultscope_core::collections::sort;
use faultscope_framework::run::session::{MAX_FAULT_WINDOW_US, MAX_RANDOM_FAULTS, RandomFaults, Session};
use faultscope_lab::i18n::LocalizedText;
use faultscope_lab::units::parse_scaled;
use faultscope_sim::{Action, FaultKind, Latency, LatencyDistribution, LinkSelector, NodeAction, World};

use crate::strings;

/// The numbers of decimal places by which [`parse_scaled`] converts a form's unit to the simulator's.
const MILLIS_TO_MICROS: u32 = 3;
const SECONDS_TO_MICROS: u32 = 6;
const PERCENT_TO_PPM: u32 = 4;
const PER_SECOND_TO_PER_THOUSAND_S: u32 = 3;

/// The target of a fault: a node, or all nodes of a zone (zero-based).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FaultTarget {
    /// One node.
    Node(NodeId),
    /// All nodes of a zone.
    Zone(u16),
}

impl FaultTarget {
    /// Returns every node and, if there are several zones, every zone.
    pub fn all(world: &World) -> Vec<Self> {
        let nodes = world.nodes().map(|node| Self::Node(node.id));
        nodes.chain(zones(world).into_iter().map(Self::Zone)).collect()
    }

    /// Returns the target's name in run specs.
    pub fn name(self) -> String {
        match self {
            Self::Node(node) => node.to_string(),
            Self::Zone(zone) => zone_name(zone),
        }
    }
}

/// Returns the world's zones, or nothing if there is only one.
fn zones(world: &World) -> Vec<u16> {
    let mut zones: Vec<u16> = world.nodes().map(|node| node.zone).collect();
    sort(&mut zones);
    zones.dedup();
    if zones.len() > 1 { zones } else { Vec::new() }
}

/// Returns a zone's name in run specs.
fn zone_name(zone: u16) -> String {
    format!("z{}", zone + 1)
}

/// The kind of magnitude that a fault takes, with the default text of its input fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FaultMagnitude {
    /// No magnitude.
    None,
    /// A range in milliseconds.
    Range(&'static str, &'static str),
    /// A signed duration in milliseconds.
    Millis(&'static str),
    /// A signed percentage.
    Percent(&'static str),
}

impl FaultMagnitude {
    /// Returns the initial content of the input fields.
    pub fn defaults(self) -> [String; 2] {
        let (first, second) = match self {
            Self::None => ("", ""),
            Self::Range(low, high) => (low, high),
            Self::Millis(first) | Self::Percent(first) => (first, ""),
        };
        [first.to_owned(), second.to_owned()]
    }
}

/// A kind of node or zone fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeFault {
    /// A crash that loses all pending writes.
    Crash,
    /// A restart after a crash.
    Restart,
    /// A pause of the process.
    Pause,
    /// The end of a pause.
    Resume,
    /// The loss of all stable state.
    LoseDisk,
    /// Slow forced writes.
    SlowDisk,
    /// Slow handling of each input.
    SlowProcessor,
    /// A constant clock offset.
    ClockOffset,
    /// A clock that runs fast or slow.
    ClockDrift,
    /// A single step of the clock.
    ClockJump,
}

impl NodeFault {
    /// All kinds, with their labels.
    pub const ALL: [(Self, LocalizedText); 10] = [
        (Self::Crash, strings::CRASH),
        (Self::Restart, strings::RESTART),
        (Self::Pause, strings::PAUSE_NODE),
        (Self::Resume, strings::RESUME_NODE),
        (Self::LoseDisk, strings::LOSE_DISK),
        (Self::SlowDisk, strings::SLOW_DISK),
        (Self::SlowProcessor, strings::SLOW_PROCESSOR),
        (Self::ClockOffset, strings::CLOCK_OFFSET),
        (Self::ClockDrift, strings::CLOCK_DRIFT),
        (Self::ClockJump, strings::CLOCK_JUMP),
    ];

    /// Returns the magnitude that this fault takes.
    pub fn amount(self) -> FaultMagnitude {
        match self {
            Self::SlowDisk => FaultMagnitude::Range("100", "200"),
            Self::SlowProcessor => FaultMagnitude::Range("10", "20"),
            Self::ClockOffset | Self::ClockJump => FaultMagnitude::Millis("500"),
            Self::ClockDrift => FaultMagnitude::Percent("20"),
            _ => FaultMagnitude::None,
        }
    }

    /// Builds the action, or returns `None` if the input is invalid.
    pub fn action(self, target: FaultTarget, inputs: &[String; 2]) -> Option<Action> {
        match target {
            FaultTarget::Node(node) => self.for_node(node, inputs),
            FaultTarget::Zone(zone) => {
                // Any node will do, because `NodeAction` drops it.
                let action = self.for_node(NodeId::server(1), inputs)?;
                Some(Action::Zone { zone, node_action: NodeAction::from_action(&action)? })
            }
        }
    }

    fn for_node(self, node: NodeId, inputs: &[String; 2]) -> Option<Action> {
        Some(match self {
            Self::Crash => Action::Crash { node, keep: 0 },
            Self::Restart => Action::Restart(node),
            Self::Pause => Action::Pause(node),
            Self::Resume => Action::Resume(node),
            Self::LoseDisk => Action::Wipe(node),
            Self::SlowDisk => {
                let (low_us, high_us) = parse_range_us(inputs)?;
                Action::Disk { node, low_us, high_us }
            }
            Self::SlowProcessor => {
                let (low_us, high_us) = parse_range_us(inputs)?;
                Action::Processor { node, low_us, high_us }
            }
            Self::ClockOffset => {
                Action::Clock { node, offset_us: parse_signed(&inputs[0], MILLIS_TO_MICROS)?, rate_ppm: 0 }
            }
            Self::ClockDrift => {
                let rate_ppm = parse_signed(&inputs[0], PERCENT_TO_PPM)?.try_into().ok()?;
                Action::Clock { node, offset_us: 0, rate_ppm }
            }
            Self::ClockJump => Action::StepClock { node, by_us: parse_signed(&inputs[0], MILLIS_TO_MICROS)? },
        })
    }
}

/// A kind of link fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinkFault {
    /// Latency with this distribution.
    Latency(LatencyDistribution),
    /// Random loss of messages.
    Loss,
    /// Random duplication of messages.
    Duplication,
    /// Random reordering of messages.
    Reordering,
}

impl LinkFault {
    /// All kinds, with their labels.
    pub const ALL: [(Self, LocalizedText); 6] = [
        (Self::Latency(LatencyDistribution::Uniform), strings::LATENCY_UNIFORM),
        (Self::Latency(LatencyDistribution::Exponential), strings::LATENCY_EXPONENTIAL),
        (Self::Latency(LatencyDistribution::HeavyTailed), strings::LATENCY_HEAVY),
        (Self::Loss, strings::LOSS),
        (Self::Duplication, strings::DUPLICATION),
        (Self::Reordering, strings::REORDERING),
    ];

    /// Returns the magnitude that this fault takes.
    pub fn amount(self) -> FaultMagnitude {
        match self {
            Self::Latency(_) => FaultMagnitude::Range("50", "100"),
            Self::Loss | Self::Duplication | Self::Reordering => FaultMagnitude::Percent("20"),
        }
    }

    /// Builds the action, or returns `None` if the input is invalid.
    pub fn action(self, links: LinkSelector, inputs: &[String; 2]) -> Option<Action> {
        let ppm = || parse_scaled(&inputs[0], PERCENT_TO_PPM).and_then(|ppm| u32::try_from(ppm).ok());
        Some(match self {
            Self::Latency(distribution) => {
                let (low_us, high_us) = parse_range_us(inputs)?;
                Action::Latency { links, latency: Latency { distribution, range_us: low_us..high_us } }
            }
            Self::Loss => Action::Loss { links, probability_ppm: ppm()? },
            Self::Duplication => Action::Duplication { links, probability_ppm: ppm()? },
            Self::Reordering => Action::Reordering { links, probability_ppm: ppm()? },
        })
    }
}

/// Returns the links between two distinct nodes or two zones, or all links if neither end is given. Other
/// combinations give `None`.
pub fn links_between(from: Option<FaultTarget>, to: Option<FaultTarget>) -> Option<LinkSelector> {
    match (from, to) {
        (None, None) => Some(LinkSelector::All),
        (Some(FaultTarget::Node(from)), Some(FaultTarget::Node(to))) if from != to => {
            Some(LinkSelector::One { from, to })
        }
        (Some(FaultTarget::Zone(from)), Some(FaultTarget::Zone(to))) => {
            Some(LinkSelector::Zones { from, to })
        }
        _ => None,
    }
}

/// A node's side of a partition.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum PartitionSide {
    /// Unaffected by the partition.
    #[default]
    Neither,
    /// The first side, whose outgoing messages a one-way partition blocks.
    A,
    /// The second side.
    B,
}

impl PartitionSide {
    /// Returns the next side, wrapping around.
    pub fn next(self) -> Self {
        match self {
            Self::Neither => Self::A,
            Self::A => Self::B,
            Self::B => Self::Neither,
        }
    }
}

/// Builds a partition between two non-empty sides. The second is left implicit if it contains all other
/// nodes.
pub fn partition(sides: &[(NodeId, PartitionSide)], one_way: bool) -> Option<Action> {
    let members =
        |group: PartitionSide| sides.iter().filter(move |(_, side)| *side == group).map(|(node, _)| *node);
    let from: Vec<NodeId> = members(PartitionSide::A).collect();
    let mut to: Vec<NodeId> = members(PartitionSide::B).collect();
    if from.is_empty() || to.is_empty() {
        return None;
    }
    if from.len() + to.len() == sides.len() {
        to.clear();
    }
    Some(Action::Partition { from, to, one_way })
}

/// Parses the seed, faults per second, budget and duration in seconds. Returns `None` if any is invalid.
pub fn parse_random_faults(
    inputs: &[String; 4],
    heals: bool,
    ignores_assumptions: bool,
) -> Option<RandomFaults> {
    let [seed, rate, budget, duration] = inputs;
    let faults = RandomFaults {
        seed: parse_scaled(seed, 0)?,
        per_thousand_s: parse_scaled(rate, PER_SECOND_TO_PER_THOUSAND_S)?.try_into().ok()?,
        budget: parse_scaled(budget, 0)?.try_into().ok()?,
        duration_us: parse_scaled(duration, SECONDS_TO_MICROS)?,
        heals,
        ignores_assumptions,
    };
    let is_within_bounds = faults.per_thousand_s > 0
        && (1..=MAX_RANDOM_FAULTS).contains(&faults.budget)
        && (1..=MAX_FAULT_WINDOW_US).contains(&faults.duration_us);
    is_within_bounds.then_some(faults)
}

/// Returns the action's fault kind if it is outside the current variant's fault model.
pub fn fault_outside_model(session: &Session, action: &Action) -> Option<FaultKind> {
    let assumed = session.variant().info().assumptions.faults;
    action.fault_kind().filter(|kind| !assumed.contains(kind))
}

/// Parses an ordered pair of millisecond values into microseconds.
fn parse_range_us(inputs: &[String; 2]) -> Option<(u64, u64)> {
    let low = parse_scaled(&inputs[0], MILLIS_TO_MICROS)?;
    let high = parse_scaled(&inputs[1], MILLIS_TO_MICROS)?;
    (low <= high).then_some((low, high))
}

/// Parses a signed decimal, scaled by ten to the power of `decimals`.
fn parse_signed(text: &str, decimals: u32) -> Option<i64> {
    let text = text.trim().replace('−', "-");
    match text.strip_prefix('-') {
        Some(digits) => parse_scaled(digits, decimals)?.try_into().ok().map(|number: i64| -number),
        None => parse_scaled(&text, decimals)?.try_into().ok(),
    }
}

/// Returns the action if it round-trips through the run spec grammar, which enforces numeric bounds.
pub fn validate(action: Action) -> Option<Action> {
    Action::parse(&action.to_string()).ok().filter(|parsed| *parsed == action)
}

#[cfg(test)]
mod tests {
    use super::*;

    const N1: NodeId = NodeId::server(1);

    fn form_inputs(first: &str, second: &str) -> [String; 2] {
        [first.to_owned(), second.to_owned()]
    }

    #[track_caller]
    fn assert_action(action: Option<Action>, expected: &str) {
        let action = action
            .map(|action| validate(action).expect("the action should be valid in a run spec").to_string());
        assert_eq!(action.as_deref(), Some(expected));
    }

    #[test]
    fn default_inputs_yield_valid_actions() {
        for (fault, _) in NodeFault::ALL {
            for target in [FaultTarget::Node(N1), FaultTarget::Zone(1)] {
                let action = fault.action(target, &fault.amount().defaults()).and_then(validate);
                assert!(action.is_some(), "{fault:?} {target:?}");
            }
        }
        for (fault, _) in LinkFault::ALL {
            let action = fault.action(LinkSelector::All, &fault.amount().defaults()).and_then(validate);
            assert!(action.is_some(), "{fault:?}");
        }
    }

    #[test]
    fn millis_and_percent_convert_exactly() {
        let zone = FaultTarget::Zone(0);
        assert_action(NodeFault::SlowDisk.action(zone, &form_inputs("0.5", "20")), "disk.z1.500-20000");
        assert_action(
            NodeFault::ClockJump.action(FaultTarget::Node(N1), &form_inputs("-1.5", "")),
            "step.n1.-1500",
        );
        assert_action(
            NodeFault::ClockJump
                .action(FaultTarget::Node(N1), &form_inputs("-86400000", ""))
                .and_then(validate),
            "step.n1.-86400000000",
        );
        assert_action(
            NodeFault::ClockDrift.action(FaultTarget::Node(N1), &form_inputs("−10", "")),
            "clock.n1.0.-100000",
        );
        assert_action(LinkFault::Loss.action(LinkSelector::All, &form_inputs("2,5", "")), "loss.25000");
        let heavy = LinkFault::Latency(LatencyDistribution::HeavyTailed);
        let across = links_between(Some(FaultTarget::Zone(0)), Some(FaultTarget::Zone(1))).unwrap();
        assert_action(heavy.action(across, &form_inputs("40", "55")), "latency.z1-z2.heavy.40000-55000");
    }

    #[test]
    fn invalid_input_yields_no_action() {
        assert_eq!(NodeFault::SlowDisk.action(FaultTarget::Node(N1), &form_inputs("20", "10")), None);
        assert_eq!(NodeFault::ClockJump.action(FaultTarget::Node(N1), &form_inputs("soon", "")), None);
        assert_eq!(
            LinkFault::Loss.action(LinkSelector::All, &form_inputs("101", "")).and_then(validate),
            None
        );
        assert_eq!(links_between(Some(FaultTarget::Node(N1)), None), None);
        assert_eq!(links_between(Some(FaultTarget::Node(N1)), Some(FaultTarget::Zone(0))), None);
        assert_eq!(links_between(Some(FaultTarget::Node(N1)), Some(FaultTarget::Node(N1))), None);
    }

    #[test]
    fn random_faults_are_bounds_checked() {
        let parse = |inputs: [&str; 4]| parse_random_faults(&inputs.map(str::to_owned), true, false);
        let config = parse(["7", "0.5", "10", "2.5"]).expect("the input should parse");
        assert_eq!(
            (config.seed, config.per_thousand_s, config.budget, config.duration_us),
            (7, 500, 10, 2_500_000)
        );
        for inputs in [
            ["", "1", "1", "1"],
            ["1", "0", "1", "1"],
            ["1", "1", "0", "1"],
            ["1", "1", "1", "601"],
            ["1", "1", "1001", "1"],
        ] {
            assert_eq!(parse(inputs), None, "{inputs:?}");
        }
    }

    #[test]
    fn partition_omits_complementary_side() {
        let sides = |sides: [PartitionSide; 3]| {
            sides
                .into_iter()
                .enumerate()
                .map(|(index, side)| (NodeId::server(index as u16 + 1), side))
                .collect::<Vec<_>>()
        };
        assert_action(
            partition(&sides([PartitionSide::A, PartitionSide::B, PartitionSide::Neither]), false),
            "cut.n1.n2",
        );
        assert_action(
            partition(&sides([PartitionSide::A, PartitionSide::B, PartitionSide::B]), true),
            "oneway.n1",
        );
        assert_eq!(
            partition(&sides([PartitionSide::A, PartitionSide::Neither, PartitionSide::Neither]), false),
            None
        );
        let mut side = PartitionSide::Neither;
        for _ in 0..3 {
            side = side.next();
        }
        assert_eq!(side, PartitionSide::Neither);
    }
}
