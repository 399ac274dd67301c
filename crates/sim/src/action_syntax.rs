//! Parses and formats actions.
//!
//! An action is a verb followed by dot-separated arguments, such as `crash.n2`, `cut.n1_n2.n3` or
//! `latency.n1-n2.heavy.1000-5000`. Node faults also accept a zone: `crash.z2`. No character needs escaping
//! in a URL fragment.

use std::fmt::{self, Display, Write};

use faultscope_core::NodeId;

use crate::action::{Action, InboxOrder, NodeAction};
use crate::network::{Latency, LatencyDistribution, LinkSelector, MessageId};
use crate::run_spec::{MAX_TIME_US, ParseErrorKind, abbreviate, is_word, parse_number, parse_time_us};

/// The maximum number of nodes on one side of a partition.
const MAX_GROUP_SIZE: usize = 1_000;
/// The maximum number of tokens in a command.
const MAX_COMMAND_TOKENS: usize = 64;

/// Each verb and its usage text.
const USAGES: [(&str, &str); 33] = [
    ("crash", "crash.n1, crash.n1.KEPT_WRITES or crash.z1"),
    ("restart", "restart.n1 or restart.z1"),
    ("pause", "pause.n1 or pause.z1"),
    ("resume", "resume.n1 or resume.z1"),
    ("join", "join.n6"),
    ("cut", "cut.n1_n2, cut.n1_n2.n3_n4 or cut.z1"),
    ("oneway", "oneway.n1_n2, oneway.n1_n2.n3_n4 or oneway.z1"),
    ("heal", "heal or heal.CUT_NUMBER"),
    (
        "latency",
        "latency.10000-15000, with n1-n2. or z1-z2. and with exponential. or heavy. before the range",
    ),
    ("loss", "loss.PARTS_IN_A_MILLION, with n1-n2. or z1-z2. before it"),
    ("duplication", "duplication.PARTS_IN_A_MILLION, with n1-n2. or z1-z2. before it"),
    ("reordering", "reordering.PARTS_IN_A_MILLION, with n1-n2. or z1-z2. before it"),
    ("disk", "disk.n1.1000-5000 or disk.z1.1000-5000"),
    ("wipe", "wipe.n1 or wipe.z1"),
    (
        "clock",
        "clock.n1.OFFSET_US or clock.n1.OFFSET_US.RATE_PPM, or with z1 (±10 days; -900000..=9000000 ppm)",
    ),
    ("step", "step.n1.MICROSECONDS or step.z1.MICROSECONDS (±10 days)"),
    ("processor", "processor.n1.1000-5000 or processor.z1.1000-5000"),
    ("restore", "restore"),
    ("mend", "mend"),
    ("drop", "drop.n1-n2.ORDINAL"),
    ("hold", "hold.n1-n2.ORDINAL"),
    ("release", "release.n1-n2.ORDINAL"),
    ("deliver", "deliver.n1-n2.ORDINAL"),
    ("duplicate", "duplicate.n1-n2.ORDINAL"),
    ("delay", "delay.n1-n2.ORDINAL.MICROSECONDS"),
    ("fire", "fire.n1.TIMER_INDEX"),
    ("finish", "finish.n1"),
    ("pick", "pick.n1.VALUE"),
    ("load", "load.c1"),
    ("manual", "manual"),
    ("automatic", "automatic"),
    ("first", "first.n1.timers, first.n1.messages or first.n1.oldest"),
    ("do", "do.n1.COMMAND.ARGUMENTS"),
];

const VERBS: [&str; USAGES.len()] = {
    let mut verbs = [""; USAGES.len()];
    let mut index = 0;
    while index < verbs.len() {
        verbs[index] = USAGES[index].0;
        index += 1;
    }
    verbs
};

impl Action {
    /// Parses an action such as `crash.n2`.
    ///
    /// # Errors
    /// Returns an error if the verb is unknown or its arguments are invalid.
    pub fn parse(text: &str) -> Result<Self, ParseErrorKind> {
        let mut tokens = text.split('.');
        let verb = tokens.next().unwrap_or_default();
        let arguments: Vec<&str> = tokens.collect();
        let Some(&(_, usage)) = USAGES.iter().find(|(candidate, _)| *candidate == verb) else {
            return Err(ParseErrorKind::UnknownVerb(abbreviate(verb), &VERBS));
        };
        parse_action(verb, &arguments).ok_or(ParseErrorKind::BadArguments(usage))
    }

    /// Returns the action's verb, such as "crash".
    pub fn verb(&self) -> &'static str {
        let text = self.to_string();
        VERBS.into_iter().find(|verb| text.split('.').next() == Some(verb)).unwrap_or_default()
    }
}

fn parse_action(verb: &str, arguments: &[&str]) -> Option<Action> {
    if let Some(zone) = arguments.first().and_then(|word| parse_zone(word)) {
        // Parse with a placeholder node, then convert the result to a zone action.
        let mut tokens = arguments.to_vec();
        tokens[0] = "n1";
        let node_action = NodeAction::from_action(&parse_action(verb, &tokens)?)
            .filter(|_| !tokens[1..].iter().any(|word| is_node_group(word)))?;
        return Some(Action::Zone { zone, node_action });
    }
    if let Some(action) = parse_link_action(verb, arguments) {
        return Some(action);
    }
    parse_message_action(verb, arguments).or_else(|| parse_node_action(verb, arguments))
}

fn is_node_group(word: &str) -> bool {
    parse_group(word).is_some()
}

fn parse_node_action(verb: &str, arguments: &[&str]) -> Option<Action> {
    Some(match (verb, arguments) {
        ("heal", []) => Action::Heal,
        ("heal", [partition_id]) => Action::HealPartition(parse_number(partition_id).ok()?),
        ("restore", []) => Action::Restore,
        ("mend", []) => Action::RepairAll,
        ("manual", []) => Action::Manual,
        ("automatic", []) => Action::Automatic,
        ("crash", [node]) => Action::Crash { node: node.parse().ok()?, keep: 0 },
        ("crash", [node, keep]) => Action::Crash { node: node.parse().ok()?, keep: parse_number(keep).ok()? },
        ("restart", [node]) => Action::Restart(node.parse().ok()?),
        ("pause", [node]) => Action::Pause(node.parse().ok()?),
        ("resume", [node]) => Action::Resume(node.parse().ok()?),
        ("join", [node]) => Action::Join(node.parse().ok()?),
        ("cut" | "oneway", [from]) => {
            Action::Partition { from: parse_group(from)?, to: Vec::new(), one_way: verb == "oneway" }
        }
        ("cut" | "oneway", [from, to]) => {
            let (from, to) = (parse_group(from)?, parse_group(to)?);
            if from.iter().any(|id| to.contains(id)) {
                return None;
            }
            Action::Partition { from, to, one_way: verb == "oneway" }
        }
        ("disk", [node, range]) => {
            let (low_us, high_us) = parse_range(range)?;
            Action::Disk { node: node.parse().ok()?, low_us, high_us }
        }
        ("processor", [node, range]) => {
            let (low_us, high_us) = parse_range(range)?;
            Action::Processor { node: node.parse().ok()?, low_us, high_us }
        }
        ("wipe", [node]) => Action::Wipe(node.parse().ok()?),
        ("clock", [node, offset]) => parse_clock(node, offset, "0")?,
        ("clock", [node, offset, rate]) => parse_clock(node, offset, rate)?,
        ("step", [node, by]) => Action::StepClock { node: node.parse().ok()?, by_us: parse_offset_us(by)? },
        ("fire", [node, index]) => {
            Action::Fire { node: node.parse().ok()?, index: parse_number(index).ok()? }
        }
        ("finish", [node]) => Action::FinishWrite(node.parse().ok()?),
        ("pick", [node, value]) => {
            Action::Pick { node: node.parse().ok()?, value: parse_number(value).ok()? }
        }
        ("first", [node, word]) => {
            let order = InboxOrder::ALL.into_iter().find(|candidate| candidate.name() == *word)?;
            Action::SetInboxOrder { node: node.parse().ok()?, order }
        }
        ("load", [node]) => Action::Load(node.parse().ok().filter(|node: &NodeId| node.is_client())?),
        ("do", [node, tokens @ ..])
            if !tokens.is_empty()
                && tokens.len() <= MAX_COMMAND_TOKENS
                && tokens.iter().all(|w| is_word(w)) =>
        {
            Action::Command {
                node: node.parse().ok()?,
                tokens: tokens.iter().map(|&word| word.to_owned()).collect(),
            }
        }
        _ => return None,
    })
}

fn parse_message_action(verb: &str, arguments: &[&str]) -> Option<Action> {
    let (id, rest) = match arguments {
        [endpoints, ordinal, rest @ ..] => (parse_message_id(endpoints, ordinal)?, rest),
        _ => return None,
    };
    Some(match (verb, rest) {
        ("drop", []) => Action::Drop(id),
        ("hold", []) => Action::Hold(id),
        ("release", []) => Action::Release(id),
        ("deliver", []) => Action::Deliver(id),
        ("duplicate", []) => Action::Duplicate(id),
        ("delay", [by]) => Action::Delay { message: id, by_us: parse_time_us(by).ok()? },
        _ => return None,
    })
}

fn parse_link_action(verb: &str, arguments: &[&str]) -> Option<Action> {
    let (links, rest) = match arguments {
        [endpoints, rest @ ..] if parse_links(endpoints).is_some() => (parse_links(endpoints)?, rest),
        rest => (LinkSelector::All, rest),
    };
    Some(match (verb, rest) {
        ("latency", [range]) => {
            Action::Latency { links, latency: Latency::uniform(parse_range_or_constant(range)?) }
        }
        ("latency", [distribution, range]) => {
            let distribution =
                LatencyDistribution::ALL.into_iter().find(|candidate| candidate.name() == *distribution)?;
            Action::Latency {
                links,
                latency: Latency { distribution, range_us: parse_range_or_constant(range)? },
            }
        }
        ("loss", [ppm]) => Action::Loss { links, probability_ppm: parse_ppm(ppm)? },
        ("duplication", [ppm]) => Action::Duplication { links, probability_ppm: parse_ppm(ppm)? },
        ("reordering", [ppm]) => Action::Reordering { links, probability_ppm: parse_ppm(ppm)? },
        _ => return None,
    })
}

/// Parses a zone name: `z1` is zone 0.
fn parse_zone(text: &str) -> Option<u16> {
    let number: u16 = parse_number(text.strip_prefix('z')?).ok()?;
    number.checked_sub(1)
}

/// Parses a group of distinct nodes, such as `n1_n2`.
fn parse_group(text: &str) -> Option<Vec<NodeId>> {
    let mut nodes = Vec::new();
    for word in text.split('_') {
        let node = word.parse().ok()?;
        if nodes.contains(&node) || nodes.len() == MAX_GROUP_SIZE {
            return None;
        }
        nodes.push(node);
    }
    Some(nodes)
}

fn parse_links(text: &str) -> Option<LinkSelector> {
    let (from, to) = text.split_once('-')?;
    match (parse_zone(from), parse_zone(to)) {
        (Some(from), Some(to)) => Some(LinkSelector::Zones { from, to }),
        _ => parse_link(text).map(|(from, to)| LinkSelector::One { from, to }),
    }
}

fn parse_link(text: &str) -> Option<(NodeId, NodeId)> {
    let (from, to) = text.split_once('-')?;
    Some((from.parse().ok()?, to.parse().ok()?))
}

fn parse_message_id(endpoints: &str, ordinal: &str) -> Option<MessageId> {
    let (from, to) = parse_link(endpoints)?;
    Some(MessageId { from, to, ordinal: parse_number(ordinal).ok()? })
}

fn parse_range(text: &str) -> Option<(u64, u64)> {
    let (low, high) = text.split_once('-')?;
    let (low, high) = (parse_time_us(low).ok()?, parse_time_us(high).ok()?);
    (low <= high).then_some((low, high))
}

/// Parses a range, or a single number as an empty range.
fn parse_range_or_constant(text: &str) -> Option<std::ops::Range<u64>> {
    match parse_range(text) {
        Some((low, high)) => Some(low..high),
        None => parse_time_us(text).ok().map(|exact| exact..exact),
    }
}

fn parse_ppm(text: &str) -> Option<u32> {
    parse_number(text).ok().filter(|&ppm: &u32| ppm <= 1_000_000)
}

fn parse_offset_us(text: &str) -> Option<i64> {
    parse_number(text).ok().filter(|offset_us: &i64| offset_us.unsigned_abs() <= MAX_TIME_US)
}

fn parse_clock(node: &str, offset: &str, rate: &str) -> Option<Action> {
    let offset_us = parse_offset_us(offset)?;
    let rate_ppm: i32 = parse_number(rate).ok().filter(|rate| (-900_000..=9_000_000).contains(rate))?;
    Some(Action::Clock { node: node.parse().ok()?, offset_us, rate_ppm })
}

impl Display for MessageId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}.{}", self.from, self.to, self.ordinal)
    }
}

impl Display for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Partition { from, to, one_way } => write_partition(f, from, to, *one_way),
            Self::Heal => f.write_str("heal"),
            Self::HealPartition(partition_id) => write!(f, "heal.{partition_id}"),
            Self::Latency { links, latency } => {
                f.write_str("latency.")?;
                write_links(f, *links)?;
                write_latency(f, latency)
            }
            Self::Loss { links, probability_ppm } => write_probability(f, "loss", *links, *probability_ppm),
            Self::Duplication { links, probability_ppm } => {
                write_probability(f, "duplication", *links, *probability_ppm)
            }
            Self::Reordering { links, probability_ppm } => {
                write_probability(f, "reordering", *links, *probability_ppm)
            }
            Self::Zone { zone, node_action } => {
                write_node_action(f, *node_action, &format_args!("z{}", zone + 1))
            }
            Self::Restore => f.write_str("restore"),
            Self::RepairAll => f.write_str("mend"),
            Self::Drop(id) => write!(f, "drop.{id}"),
            Self::Hold(id) => write!(f, "hold.{id}"),
            Self::Release(id) => write!(f, "release.{id}"),
            Self::Deliver(id) => write!(f, "deliver.{id}"),
            Self::Duplicate(id) => write!(f, "duplicate.{id}"),
            Self::Delay { message, by_us } => write!(f, "delay.{message}.{by_us}"),
            Self::Manual => f.write_str("manual"),
            Self::Automatic => f.write_str("automatic"),
            Self::Crash { node, keep: keep @ 1.. } => write!(f, "crash.{node}.{keep}"),
            Self::Join(node) => write!(f, "join.{node}"),
            Self::Fire { node, index } => write!(f, "fire.{node}.{index}"),
            Self::FinishWrite(node) => write!(f, "finish.{node}"),
            Self::Pick { node, value } => write!(f, "pick.{node}.{value}"),
            Self::Load(node) => write!(f, "load.{node}"),
            Self::SetInboxOrder { node, order } => write!(f, "first.{node}.{}", order.name()),
            Self::Command { node, tokens } => write!(f, "do.{node}.{}", tokens.join(".")),
            Self::Crash { node, .. }
            | Self::Restart(node)
            | Self::Pause(node)
            | Self::Resume(node)
            | Self::Wipe(node)
            | Self::Disk { node, .. }
            | Self::Clock { node, .. }
            | Self::StepClock { node, .. }
            | Self::Processor { node, .. } => match NodeAction::from_action(self) {
                Some(node_action) => write_node_action(f, node_action, node),
                None => unreachable!("every action in this arm has a zone equivalent"),
            },
        }
    }
}

fn write_node_action(
    f: &mut fmt::Formatter<'_>,
    node_action: NodeAction,
    target: &dyn Display,
) -> fmt::Result {
    match node_action {
        NodeAction::Crash => write!(f, "crash.{target}"),
        NodeAction::Restart => write!(f, "restart.{target}"),
        NodeAction::Pause => write!(f, "pause.{target}"),
        NodeAction::Resume => write!(f, "resume.{target}"),
        NodeAction::Wipe => write!(f, "wipe.{target}"),
        NodeAction::Disk { low_us, high_us } => write!(f, "disk.{target}.{low_us}-{high_us}"),
        NodeAction::Clock { offset_us, rate_ppm: 0 } => write!(f, "clock.{target}.{offset_us}"),
        NodeAction::Clock { offset_us, rate_ppm } => write!(f, "clock.{target}.{offset_us}.{rate_ppm}"),
        NodeAction::StepClock { by_us } => write!(f, "step.{target}.{by_us}"),
        NodeAction::Processor { low_us, high_us } => write!(f, "processor.{target}.{low_us}-{high_us}"),
        NodeAction::Partition { one_way } => write!(f, "{}.{target}", if one_way { "oneway" } else { "cut" }),
    }
}

fn write_partition(f: &mut fmt::Formatter<'_>, from: &[NodeId], to: &[NodeId], one_way: bool) -> fmt::Result {
    f.write_str(if one_way { "oneway" } else { "cut" })?;
    for side in [from, to].into_iter().filter(|side| !side.is_empty()) {
        for (index, node) in side.iter().enumerate() {
            write!(f, "{}{node}", if index == 0 { '.' } else { '_' })?;
        }
    }
    Ok(())
}

fn write_links(f: &mut fmt::Formatter<'_>, links: LinkSelector) -> fmt::Result {
    match links {
        LinkSelector::All => return Ok(()),
        LinkSelector::One { from, to } => write!(f, "{from}-{to}")?,
        LinkSelector::Zones { from, to } => write!(f, "z{}-z{}", from + 1, to + 1)?,
    }
    f.write_char('.')
}

fn write_latency(f: &mut fmt::Formatter<'_>, latency: &Latency) -> fmt::Result {
    if latency.distribution != LatencyDistribution::Uniform {
        write!(f, "{}.", latency.distribution.name())?;
    }
    if latency.range_us.is_empty() {
        write!(f, "{}", latency.range_us.start)
    } else {
        write!(f, "{}-{}", latency.range_us.start, latency.range_us.end)
    }
}

fn write_probability(
    f: &mut fmt::Formatter<'_>,
    verb: &str,
    links: LinkSelector,
    probability_ppm: u32,
) -> fmt::Result {
    write!(f, "{verb}.")?;
    write_links(f, links)?;
    write!(f, "{probability_ppm}")
}

#[cfg(test)]
mod tests {
    use super::*;

    const EXAMPLES: &str = "crash.n2 crash.n2.1 crash.z2 restart.n2 restart.z1 pause.n1 pause.z1 resume.n1 resume.z1 join.n6 \
        cut.n1_n2 cut.n1_n2.n3_c1 cut.z3 oneway.n1.n3 oneway.z1 heal heal.2 latency.5 latency.1-2 latency.n1-n2.1-2 \
        latency.z1-z2.1-2 latency.exponential.1-2 latency.n1-n2.heavy.1-2 loss.5 loss.n1-n2.5 loss.z1-z1.5 \
        duplication.7 duplication.n1-n2.7 reordering.7 reordering.n1-n2.7 disk.n2.1-5 disk.z2.1-5 wipe.n1 wipe.z1 \
        clock.n1.-5 clock.n1.5.-7 clock.z1.5.-7 step.n1.-5 step.z1.5 processor.n1.1-5 processor.z1.0-0 restore mend \
        drop.n1-n2.3 hold.n1-n2.3 release.n1-n2.3 deliver.n1-n2.3 duplicate.n1-n2.3 delay.n1-n2.3.500 fire.n1.0 \
        finish.n1 pick.n1.2 load.c1 manual automatic first.n1.timers first.c1.messages first.n2.oldest do.n1.append.x.5";

    #[test]
    fn every_verb_round_trips() {
        for text in EXAMPLES.split_whitespace() {
            let action = Action::parse(text).expect(text);
            assert_eq!(action.to_string(), text);
            assert_eq!(Some(action.verb()), text.split('.').next());
        }
        for verb in VERBS {
            assert!(EXAMPLES.split_whitespace().any(|text| text.split('.').next() == Some(verb)), "{verb}");
        }
    }

    #[test]
    fn rejects_invalid_arguments() {
        for text in [
            "crash",
            "crash.z0",
            "crash.z",
            "crash.z1.1",
            "cut.z1.n3",
            "cut.n1.n1",
            "join.z1",
            "latency",
            "latency.z1",
            "latency.normal.1-2",
            "latency.2-1",
            "loss.1000001",
            "load.n1",
            "delay.n1-n2.3",
            "delay.n1-n2",
            "heal.n1",
            "mend.n1",
            "manual.1",
            "step.n1.99999999999999",
            "first.n1",
            "first.n1.last",
            "first.z1.timers",
            "do.n1",
            "drop.z1-z2.3",
            "finish.z1",
            "disk.z1",
        ] {
            assert!(matches!(Action::parse(text), Err(ParseErrorKind::BadArguments(_))), "{text}");
        }
    }

    #[test]
    fn zone_actions_round_trip_through_node_actions() {
        for text in EXAMPLES.split_whitespace().filter(|text| text.contains(".z") && !text.contains("-z")) {
            let Ok(Action::Zone { node_action, .. }) = Action::parse(text) else { panic!("{text}") };
            assert_eq!(
                NodeAction::from_action(&node_action.for_node(NodeId::server(4))),
                Some(node_action),
                "{text}"
            );
        }
    }
}
