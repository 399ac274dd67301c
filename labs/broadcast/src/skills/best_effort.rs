//! Which processes deliver a best-effort broadcast?

use faultscope_practice::prelude::*;
use faultscope_protocol::broadcast::Process;

use super::strings;

pub(super) const SKILL: Skill =
    Skill { id: "best-effort", title: strings::BEST_EFFORT, lesson: "best-effort-broadcast", propose };

/// Enough for a copy to arrive and be acknowledged, but not for a retransmission, in microseconds.
const ROUND_US: u64 = 30_000;
/// The most copies that the network loses on their way to one process.
const MAX_LOSSES: u64 = 2;

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let mut run: Simulation<Process> =
        generator.simulate("best-effort;processes=4;automatic=off;retry_us=100000;latency_us=10000-10000")?;
    let sender = NodeId::server(generator.in_range(1..5) as u16);
    let receivers = (1..5).map(NodeId::server).filter(|&id| id != sender);
    let losses = Vec::from_iter(receivers.map(|id| (id, generator.in_range(0..MAX_LOSSES + 1))));
    // The number of times that the sender transmits before it crashes, if it does.
    let (sends, fate) = [
        (None, strings::NEVER_CRASHES),
        (Some(1), strings::CRASHES_AT_ONCE),
        (Some(1), strings::CRASHES_AT_ONCE),
        (Some(2), strings::CRASHES_LATER),
    ][generator.case(4) as usize];
    generator.rate(sends == Some(2));
    let most_losses = losses.iter().map(|(_, count)| *count).max().or_reject()?;
    require(most_losses >= sends.unwrap_or(1))?;

    let start = run.position();
    run.act(format!("do.{sender}.broadcast"))?;
    run.run_for(0)?;
    let id = run.world().messages_in_flight().next().or_reject()?.body.id();
    for round in 0..sends.unwrap_or(most_losses + 1) {
        if round > 0 {
            require(run.run_until(1_000_000, |_, step| step.sent().any(|copy| copy.from == sender))?)?;
        }
        let is_lost = |to| losses.iter().any(|&(receiver, count)| receiver == to && count > round);
        let lost = run.world().messages_in_flight().filter(|copy| is_lost(copy.to));
        let drops = Vec::from_iter(lost.map(|copy| Action::Drop(copy.message_id())));
        drops.into_iter().try_for_each(|action| run.act(action))?;
        run.run_for(ROUND_US)?;
    }
    if sends.is_some() {
        run.act(Action::crash(sender))?;
        run.run_for(10 * ROUND_US)?;
    }

    let name = run.name(sender);
    let mut table = Table { headings: vec![Text::default(), text!(strings::COPIES_LOST)], rows: Vec::new() };
    let mut choices = Vec::new();
    for (index, &(receiver, count)) in losses.iter().enumerate() {
        let process = run.world().node(receiver).and_then(TypedNode::machine).or_reject()?;
        let has_delivered = process.queue.has_delivered(id);
        let reason = match (has_delivered, count) {
            (true, 0) => strings::FIRST_COPY_ARRIVES,
            (true, _) => strings::LATER_COPY_ARRIVES,
            (false, _) => strings::NO_COPY_ARRIVES,
        };
        let node = Item::node(run.name(receiver), Tint::Neutral).selects(index);
        table.rows.push(vec![vec![node], vec![Item::plain(count)]]);
        choices.push(Choice::new(run.name(receiver), has_delivered, text!(reason, sender = name)));
    }
    Ok(Question {
        prompt: text!(strings::BEST_EFFORT_PROMPT, sender = name),
        assumptions: text!(strings::BEST_EFFORT_ASSUMPTIONS),
        figure: Figure(vec![Part::Table(table), Part::Caption(text!(fate, sender = name))]),
        answer: Answer::Many(choices),
        replay: run.replay(start),
    })
}
