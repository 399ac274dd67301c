//! What are the delay and the offset, given NTP's four timestamps?

use faultscope_practice::prelude::*;
use faultscope_protocol::clocks::ntp::{LAPTOP, NtpNode, Sample};

use super::strings;

pub(super) const SKILL: Skill =
    Skill { id: "ntp", title: strings::NTP, lesson: "clock-synchronization", propose };

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    // Even numbers of milliseconds keep half the delay whole.
    let [behind_us, processing_us, request_us, reply_us] =
        [30..100, 1..6, 3..25, 3..25].map(|range| 2_000 * generator.in_range(range));
    let mut run: Simulation<NtpNode> = generator.simulate(&format!(
        "ntp;polling=off;drift_ppm=0;behind_us={behind_us};processing_us={processing_us}"
    ))?;
    run.act(format!("latency.n2-n1.{request_us}"))?;
    run.act(format!("latency.n1-n2.{reply_us}"))?;
    run.run_for(behind_us + 10_000 * generator.in_range(1..30))?;
    let start = run.position();
    run.act("do.n2.sync")?;
    require(run.run_until(1_000_000, |_, step| step.notes().next().is_some())?)?;
    let found = run.world().node(LAPTOP).and_then(|node| node.machine()?.latest).or_reject()?;
    let Sample { t1_us, t2_us, t3_us, t4_us } = found.sample;
    let [t1, t2, t3, t4, delay, offset] =
        [t1_us, t2_us, t3_us, t4_us, found.sample.delay_us(), found.offset_us]
            .map(|time_us| time_us as u64 / 1_000);
    let sum = format!("δ = ({t4} − {t1}) − ({t3} − {t2}) = {delay}");
    generator.rate(generator.case(2) == 1);
    let (prompt, value, explanation, mistakes) = if generator.case(2) == 0 {
        let mistakes =
            vec![(t4 - t1, text!(strings::NTP_PROCESSING)), (delay / 2, text!(strings::NTP_ONE_WAY))];
        (strings::NTP_DELAY_PROMPT, delay, text!(strings::NTP_DELAY, sum), mistakes)
    } else {
        let result = format!("θ = {t3} + {delay} ÷ 2 − {t4} = {offset}");
        let mistakes = vec![
            (t3 - t4, text!(strings::NTP_NO_DELAY)),
            (t2 - t1, text!(strings::NTP_WHOLE_DELAY)),
            (t3 - t4 + (t4 - t1) / 2, text!(strings::NTP_PROCESSING)),
        ];
        (strings::NTP_OFFSET_PROMPT, offset, text!(strings::NTP_OFFSET, sum, result), mistakes)
    };
    Ok(Question {
        prompt: text!(prompt),
        assumptions: text!(strings::NTP_ASSUMPTIONS),
        figure: figure([t1, t2, t3, t4]),
        answer: Answer::Number { value, explanation, mistakes },
        replay: run.replay(start),
    })
}

fn figure(stamps_ms: [u64; 4]) -> Figure {
    let events = [(strings::NTP_T1, 1), (strings::NTP_T2, 0), (strings::NTP_T3, 0), (strings::NTP_T4, 1)];
    let row = |((event, owner), stamp_ms)| {
        vec![vec![Item::plain(event)], vec![Item::chip(stamp_ms, Tint::owner(owner))]]
    };
    let headings = vec![text!(strings::EVENT), text!(strings::NTP_READING)];
    Figure(vec![Part::Table(Table { headings, rows: events.into_iter().zip(stamps_ms).map(row).collect() })])
}
