//! Practice questions about one throw that is repeated until it is acknowledged.

mod strings;

use faultscope_practice::prelude::*;

use super::Step;
use super::protocol::Player;

/// The practice skills, easiest first. They are not part of [`LAB`](crate::LAB), so that the page loads them on demand.
pub const SKILLS: &[Skill] = &[
    Skill { id: "messages", title: strings::MESSAGES, lesson: "lost-ball", propose: propose_messages },
    Skill { id: "catches", title: strings::CATCHES, lesson: "duplicates", propose: propose_catches },
];

type Run = Simulation<Player>;

/// The holding time is so long that n2 keeps the ball throughout n1's attempts.
const SPEC: &str = "again;players=2;hold_us=500000;latency_us=10000-10000;disk_us=0-0";
/// A time shortly before the first throw.
const START_US: u64 = 490_000;
/// More than the time between two attempts.
const WAIT_US: u64 = 50_000;

/// What the network did to each attempt, and what the run then showed.
struct Situation {
    figure: Figure,
    replay: Replay,
    messages: u64,
    catches: u64,
}

fn propose_messages(generator: &mut Generator) -> Result<Question, Rejection> {
    let Situation { figure, replay, messages, .. } = simulate(generator, SPEC)?;
    let explanation = text!(strings::MESSAGES_EXPLANATION, count = messages);
    Ok(Question {
        prompt: text!(strings::MESSAGES_PROMPT),
        assumptions: text!(strings::ASSUMPTIONS),
        figure,
        answer: Answer::Number { value: messages, explanation, mistakes: Vec::new() },
        replay,
    })
}

fn propose_catches(generator: &mut Generator) -> Result<Question, Rejection> {
    let (setting, prompt, explanation) = if generator.case(3) == 0 {
        ("", strings::DEDUPLICATED_PROMPT, strings::DEDUPLICATED_EXPLANATION)
    } else {
        (";without=deduplicate", strings::DUPLICATED_PROMPT, strings::DUPLICATED_EXPLANATION)
    };
    let Situation { figure, replay, catches, .. } = simulate(generator, &format!("{SPEC}{setting}"))?;
    Ok(Question {
        prompt: text!(prompt),
        assumptions: text!(strings::ASSUMPTIONS),
        figure,
        answer: Answer::Number { value: catches, explanation: text!(explanation), mistakes: Vec::new() },
        replay,
    })
}

/// Loses one message in each of several attempts, and lets the next attempt succeed.
fn simulate(generator: &mut Generator, spec: &str) -> Result<Situation, Rejection> {
    let mut run: Run = generator.simulate(spec)?;
    run.run_for(START_US)?;
    let (start, mut outcomes) = (run.position(), Vec::new());
    for _ in 0..generator.in_range(2..8) {
        let (sender, outcome) = generator.choose(&[(1, strings::BALL_LOST), (2, strings::ACK_LOST)])?;
        drop_next_message(&mut run, NodeId::server(sender))?;
        outcomes.push(outcome);
    }
    run.run_for(WAIT_US)?;
    outcomes.push(strings::BOTH_ARRIVE);

    let (mut messages, mut catches) = (0, 0);
    run.steps_since(start, |_, step| {
        messages += step.sent().count() as u64;
        catches += step.notes().count() as u64;
    });
    let row = |(number, outcome): (u64, _)| vec![vec![Item::plain(number)], vec![Item::plain(outcome)]];
    let headings = vec![text!(strings::ATTEMPT), text!(strings::NETWORK)];
    let table = Table { headings, rows: (1..).zip(outcomes).map(row).collect() };
    Ok(Situation { figure: Figure(vec![Part::Table(table)]), replay: run.replay(start), messages, catches })
}

fn drop_next_message(run: &mut Run, sender: NodeId) -> Result<(), Rejection> {
    let mut action = None;
    run.run_until(WAIT_US, |_, step: Step<'_>| {
        let sent = step.sent().find(|sent| sent.from == sender);
        action = sent.map(|sent| format!("drop.{}-{}.{}", sent.from, sent.to, sent.ordinal));
        action.is_some()
    })?;
    // The message travels a little first, so that the replay shows it.
    run.run_for(4_000)?;
    run.act(action.or_reject()?)
}
