//! Checks run statistics against an independent count over the exported events.

use faultscope_framework::analysis::statistics::Statistics;
use faultscope_sim::WINDOW_US;

use super::is_reference;
use crate::prelude::*;

const UNTIL_US: u64 = 3_000_000;

fn play(lab: &'static Lab, spec: &RunSpec) -> Session {
    let mut session = Session::open(lab, spec).unwrap_or_else(|error| panic!("{spec}: {error:?}"));
    session.play_ahead(UNTIL_US, 30_000);
    session
}

/// Returns the `--format events` records of the whole run, without the header.
fn exported_events(session: &Session) -> Vec<Value> {
    let mut bytes = Vec::new();
    faultscope_export::events(session, session.len(), &mut bytes).expect("writing to memory cannot fail");
    let text = String::from_utf8(bytes).expect("the export should be UTF-8");
    text.lines().skip(1).map(|event| serde_json::from_str(event).expect("each line should be JSON")).collect()
}

fn str_field<'a>(event: &'a Value, key: &str) -> &'a str {
    event[key].as_str().unwrap_or_default()
}

/// Counts sent, delivered and lost messages by type.
fn message_counts(events: &[Value]) -> BTreeMap<String, [u64; 3]> {
    let mut counts: BTreeMap<String, [u64; 3]> = BTreeMap::new();
    for event in events {
        for sent in event["sent"].as_array().into_iter().flatten() {
            counts.entry(str_field(sent, "type").to_owned()).or_default()[0] += 1;
        }
        match str_field(event, "kind") {
            "deliver" => counts.entry(str_field(event, "type").to_owned()).or_default()[1] += 1,
            "lost" => counts.entry(str_field(event, "type").to_owned()).or_default()[2] += 1,
            _ => {}
        }
    }
    counts
}

/// The interval from a command's submission to its reply or its node's crash.
struct PendingInterval {
    from_us: u64,
    until_us: Option<u64>,
}

fn pending_intervals(events: &[Value]) -> Vec<PendingInterval> {
    let at_us = |event: &Value| event["at_us"].as_u64().expect("every event should have a time");
    let commands = events.iter().enumerate().filter(|(_, event)| str_field(event, "kind") == "command");
    let intervals = commands.map(|(index, event)| {
        let end = events[index + 1..].iter().find(|later| match str_field(later, "kind") {
            "reply" => later["op"] == event["op"],
            "crash" => later["node"] == event["node"],
            _ => false,
        });
        PendingInterval { from_us: at_us(event), until_us: end.map(at_us) }
    });
    intervals.collect()
}

fn check_statistics(session: &Session, events: &[Value]) -> Statistics {
    let (statistics, spec) = (session.statistics(), session.spec_at_cursor());
    let reported: BTreeMap<String, [u64; 3]> = (statistics.kinds.iter())
        .map(|kind| (kind.stats.name.to_owned(), [kind.stats.sent, kind.stats.delivered, kind.stats.lost]))
        .collect();
    assert_eq!(reported, message_counts(events), "{spec}");
    let in_flight: usize = session.world().messages_in_flight().count();
    assert_eq!(statistics.sum(|kind| kind.in_flight), in_flight as u64, "{spec}");
    let count = |kind: &str| events.iter().filter(|event| str_field(event, "kind") == kind).count() as u64;
    assert_eq!(statistics.timeouts, count("timer"), "{spec}");
    assert_eq!(statistics.commands, count("command"), "{spec}");
    assert_eq!(statistics.latencies.count(), first_replies(events).count() as u64, "{spec}");

    let intervals = pending_intervals(events);
    let replies = || events.iter().filter(|event| str_field(event, "kind") == "reply");
    let reply_times: Vec<u64> = replies().filter_map(|event| event["at_us"].as_u64()).collect();
    let (mut windows, mut answered) = (0, 0);
    for window in 0..session.now_us() / WINDOW_US {
        let span = window * WINDOW_US..(window + 1) * WINDOW_US;
        let is_pending = |interval: &PendingInterval| {
            interval.from_us < span.end && interval.until_us.is_none_or(|until_us| until_us >= span.start)
        };
        let is_answered = reply_times.iter().any(|at_us| span.contains(at_us));
        windows += u64::from(is_answered || intervals.iter().any(is_pending));
        answered += u64::from(is_answered);
    }
    assert_eq!(
        (statistics.availability.windows, statistics.availability.answered),
        (windows, answered),
        "{spec}"
    );
    check_latencies(&statistics, events, &spec);
    statistics
}

/// Returns the first reply to each command.
fn first_replies(events: &[Value]) -> impl Iterator<Item = &Value> {
    let mut answered = BTreeSet::new();
    let replies = events.iter().filter(|event| str_field(event, "kind") == "reply");
    replies.filter(move |event| answered.insert(event["op"].as_u64()))
}

fn check_latencies(statistics: &Statistics, events: &[Value], spec: &RunSpec) {
    let commands = events.iter().filter(|event| str_field(event, "kind") == "command");
    let submitted_us: BTreeMap<_, _> =
        commands.map(|event| (event["op"].as_u64(), event["at_us"].as_u64())).collect();
    let mut latencies: Vec<u64> = first_replies(events)
        .filter_map(|event| Some(event["at_us"].as_u64()? - (*submitted_us.get(&event["op"].as_u64())?)?))
        .collect();
    latencies.sort_unstable();
    for percent in [50, 99] {
        let rank = (latencies.len() * percent).div_ceil(100).max(1);
        let exact = latencies.get(rank - 1).copied();
        let reported = statistics.latencies.percentile_us(percent as u64);
        let is_near = exact
            .zip(reported)
            .is_none_or(|(exact, reported)| (exact..=exact + exact / 32).contains(&reported));
        assert!(is_near && exact.is_some() == reported.is_some(), "{spec}: {exact:?}, not {reported:?}");
    }
}

pub fn statistics_match_exported_events(lab: &'static Lab) {
    let (mut answers, mut losses, mut unavailable) = (0, 0, 0);
    for variant in variants(lab) {
        let mut session = play(lab, &trial(lab, variant, 11, UNTIL_US).spec());
        let (last, events) = (session.len(), exported_events(&session));
        for step in [last, last / 3, last * 2 / 3 + 1, 0] {
            session.seek_step(step);
            let statistics = check_statistics(&session, &events[..step as usize]);
            answers += statistics.latencies.count();
            losses += statistics.sum(|kind| kind.stats.lost);
            unavailable += statistics.availability.windows - statistics.availability.answered;
        }
    }
    assert!(
        !is_reference(lab) || (answers > 0 && losses > 0 && unavailable > 0),
        "{answers} replies, {losses} lost messages, {unavailable} unavailable windows"
    );
}

pub fn message_size_is_plausible_for_content(lab: &'static Lab) {
    for variant in variants(lab) {
        let session = play(lab, &trial(lab, variant, 11, UNTIL_US).spec());
        let spec = session.spec_without_cursor();
        session.run().replay_world(session.len(), |_, step| {
            for sent in &step.sent {
                let json = sent.body.value().to_string().len() as u32;
                assert!(sent.bytes > 0, "{spec}: {} has size zero", sent.body.name());
                assert!(sent.bytes < json * 8 + 64, "{spec}: {} {} for {json}", sent.body.name(), sent.bytes);
            }
        });
    }
}
