//! Which records does a consumer's crash repeat or skip?

use std::ops::Range;

use faultscope_practice::prelude::*;

use super::{CONSUMER, LEADER, boot, log_end, poll, produce, strings};

pub(super) const SKILL: Skill =
    Skill { id: "consumer-crash", title: strings::CRASH_TITLE, lesson: "at-least-once", propose };

const MAX_RECORDS: u64 = 10;

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let (mode, policy) = match generator.case(5) {
        0 | 1 => ("after", strings::COMMITS_AFTER),
        2 | 3 => ("before", strings::COMMITS_BEFORE),
        _ => ("together", strings::COMMITS_TOGETHER),
    };
    let [first, done, pending] = [(); 3].map(|()| generator.in_range(1..5));
    let (batch, later) = (first..first + done + pending, generator.in_range(1..3));
    require(batch.end + later <= MAX_RECORDS)?;

    let mut simulation = boot(generator, &format!("brokers=1;min_isr=1;offset_commit={mode}"))?;
    produce(&mut simulation, first)?;
    let mut before = poll(&mut simulation, None)?;
    produce(&mut simulation, done + pending)?;
    let start = simulation.position();
    before.extend(poll(&mut simulation, Some(done))?);
    simulation.act(format!("crash.{CONSUMER}"))?;
    produce(&mut simulation, later)?;
    simulation.act(format!("restart.{CONSUMER}"))?;
    let after = poll(&mut simulation, None)?;

    let end = log_end(&simulation, LEADER);
    let resumed = after.first().copied().unwrap_or(end);
    let choices = (0..end).map(|offset| {
        let (is_before, is_after) = (before.contains(&offset), after.contains(&offset));
        let template = match (is_before, is_after) {
            (true, true) => strings::REPEATED,
            (false, false) => strings::SKIPPED,
            (true, false) => strings::ONCE_BEFORE,
            (false, true) => strings::ONCE_AFTER,
        };
        Choice::new(text!(strings::RECORD, offset), is_before == is_after, text!(template, resumed))
    });
    let log = (0..end).map(|offset| record(offset).selects(offset as usize)).collect();
    Ok(Question {
        prompt: text!(strings::CRASH_PROMPT),
        assumptions: text!(strings::CRASH_ASSUMPTIONS),
        figure: Figure(vec![
            Part::Caption(text!(policy)),
            Part::Table(batches([0..first, batch], &before)),
            Part::Table(Table { headings: vec![text!(strings::WHOLE_LOG)], rows: vec![vec![log]] }),
        ]),
        answer: Answer::Many(choices.collect()),
        replay: simulation.replay(start),
    })
}

fn record(offset: u64) -> Item {
    Item::chip(offset, Tint::owner(0))
}

fn batches(fetched: [Range<u64>; 2], processed: &[u64]) -> Table {
    let rows = (1_u64..).zip(fetched).map(|(number, batch)| {
        let done = batch
            .clone()
            .filter(|offset| processed.contains(offset))
            .map(|offset| Item::chip(offset, Tint::Ok))
            .collect();
        vec![vec![Item::plain(text!(strings::BATCH, number))], batch.map(record).collect(), done]
    });
    Table {
        headings: vec![Text::default(), text!(strings::FETCHED), text!(strings::PROCESSED)],
        rows: rows.collect(),
    }
}
