//! To which independent checkpoints do the branches roll back (Elnozahy et al. 2002, section 3.1)?

use faultscope_practice::figure::Arrow;
use faultscope_practice::prelude::*;
use faultscope_protocol::recovery::{Message, Note};

use super::{Run, SETTINGS, checkpoint, index_of, letter, strings};

pub(super) const SKILL: Skill =
    Skill { id: "recovery-line", title: strings::RECOVERY_LINE, lesson: "checkpoint-and-restore", propose };

const BRANCHES: [NodeId; 3] = [NodeId::server(1), NodeId::server(2), NodeId::server(3)];
/// The senders and receivers of transfers. No arrow crosses a lane.
const ROUTES: [[usize; 2]; 4] = [[0, 1], [1, 0], [1, 2], [2, 1]];
const ROUNDS: u64 = 8;
/// Half of a round. A round's transfer is then halfway between two branches.
const HALF_ROUND_US: u64 = 9_000;
/// The figure's unit of time.
const TICK_US: u64 = 3_000;

/// The checkpoint that a branch restored last.
struct Rollback {
    number: u32,
    /// The sender of the orphan message that made it go back so far, and the checkpoint that the sender had restored.
    cause: Option<(NodeId, u32)>,
}

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let mut run: Run =
        generator.simulate(&format!("independent;{SETTINGS};without=together+output-commit"))?;
    let (checkpoint_times, arrows) = exchange(generator, &mut run)?;
    let needs_domino = generator.case(3) > 0;
    generator.rate(needs_domino);
    // A crash of the last sender always leaves an orphan message.
    let crashed = match arrows.last() {
        Some(last) if needs_domino => BRANCHES[last.from.0],
        _ => generator.choose(&BRANCHES)?,
    };
    let start = run.position();
    let rollbacks = recover(&mut run, crashed)?;
    let is_domino =
        rollbacks.iter().any(|(&id, to)| (to.number as usize) < checkpoint_times[index_of(id)].len());
    require(is_domino || !needs_domino)?;

    let (mut choices, mut lanes) = (Vec::new(), Vec::new());
    for (branch, times) in BRANCHES.into_iter().zip(checkpoint_times) {
        let (tint, mut events) = (Tint::owner(index_of(branch)), Vec::new());
        for (number, at) in (1..).zip(times) {
            events.push((at, at, Item::chip(format!("C{number}"), tint).selects(choices.len())));
            choices.push(choice(&run, branch, number, &rollbacks));
        }
        let at = start.now_us / TICK_US;
        events.extend((branch == crashed).then(|| (at, at, Item::chip(strings::CRASH, Tint::Danger))));
        lanes.push(Lane { name: Item::node(letter(branch), tint), events });
    }
    Ok(Question {
        prompt: text!(strings::LINE_PROMPT, branch = run.name(crashed)),
        assumptions: text!(strings::LINE_ASSUMPTIONS),
        figure: Figure(vec![
            Part::Timeline(Timeline { unit: None, lanes, arrows }),
            Part::Caption(text!(strings::LINE_CAPTION)),
        ]),
        answer: Answer::Many(choices),
        replay: run.replay(start),
    })
}

/// Runs rounds in which each branch has at most one event, so that their order is plain. Returns the times of each
/// branch's checkpoints, and the transfers.
fn exchange(generator: &mut Generator, run: &mut Run) -> Result<([Vec<u64>; 3], Vec<Arrow>), Rejection> {
    let (mut times, mut arrows, mut has_changed) = (BRANCHES.map(|_| vec![0]), Vec::new(), [false; 3]);
    let quiet_rounds = [generator.in_range(1..4), generator.in_range(5..ROUNDS - 1)];
    run.run_for(HALF_ROUND_US)?;
    for round in 0..ROUNDS {
        // A quiet round draws a route too, so that each seed keeps its question.
        let drawn = generator.choose(&ROUTES)?;
        let route = if quiet_rounds.contains(&round) { None } else { Some(drawn) };
        if let Some([from, to]) = route {
            run.act(format!("do.c1.transfer.{}.{}.10", BRANCHES[from], BRANCHES[to]))?;
        }
        run.run_for(HALF_ROUND_US)?;
        let transfers =
            run.world().messages_in_flight().filter(|sent| matches!(sent.body, Message::Money { .. }));
        arrows.extend(transfers.map(|sent| Arrow {
            from: (index_of(sent.from), sent.sent_us / TICK_US),
            to: (index_of(sent.to), sent.arrives_us / TICK_US),
        }));
        for (index, branch) in BRANCHES.into_iter().enumerate() {
            if route.is_some_and(|route| route.contains(&index)) {
                has_changed[index] = true;
            } else if has_changed[index] && round + 1 < ROUNDS && (index == 1 || generator.one_in(2)) {
                checkpoint(run, branch)?;
                times[index].push(run.now_us() / TICK_US);
                has_changed[index] = false;
            }
        }
        run.run_for(HALF_ROUND_US)?;
    }
    run.run_for(HALF_ROUND_US + TICK_US)?;
    Ok((times, arrows))
}

/// Crashes and restarts a branch, and returns the rollbacks that follow.
fn recover(run: &mut Run, crashed: NodeId) -> Result<VecMap<NodeId, Rollback>, Rejection> {
    let (start, mut rollbacks) = (run.position(), VecMap::<NodeId, Rollback>::new());
    run.act(format!("crash.{crashed}"))?;
    run.run_for(HALF_ROUND_US)?;
    run.act(format!("restart.{crashed}"))?;
    run.run_until(100_000, |world, _| {
        !world.messages_in_flight().any(|sent| matches!(sent.body, Message::RolledBack { .. }))
    })?;
    run.steps_since(start, |_, step| {
        for note in step.notes() {
            if let (&Note::WentBack { number, .. }, Some(branch)) = (note, step.node)
                && rollbacks.get(&branch).is_none_or(|earlier| number < earlier.number)
            {
                let cause = step.from.and_then(|sender| Some((sender, rollbacks.get(&sender)?.number)));
                rollbacks.insert(branch, Rollback { number, cause });
            }
        }
    });
    Ok(rollbacks)
}

fn choice(run: &Run, id: NodeId, number: u32, rollbacks: &VecMap<NodeId, Rollback>) -> Choice {
    let (branch, rollback) = (run.name(id), rollbacks.get(&id));
    let explanation = match (rollback.map(|to| to.number), rollback.and_then(|to| to.cause)) {
        (None, _) => text!(strings::KEEPS_STATE, branch),
        (Some(restored), _) if number < restored => text!(strings::TOO_EARLY, branch, restored),
        (Some(_), None) => text!(strings::LATEST, branch),
        (Some(restored), Some((sender, undone))) => {
            let template = if number == restored { strings::BEFORE_ORPHAN } else { strings::HAS_ORPHAN };
            text!(template, branch, number, sender = run.name(sender), undone)
        }
    };
    Choice::new(
        text!(strings::CHECKPOINT, branch, number),
        rollback.is_some_and(|to| to.number == number),
        explanation,
    )
}
