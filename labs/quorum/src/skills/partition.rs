//! Which operations reach their quorum during a partition.

use faultscope_core::{Outcome, Reply};
use faultscope_practice::prelude::*;
use faultscope_protocol::quorum::Quorum;

use super::{Sizes, TIMEOUT_US, cut, strings};

pub(super) fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let replicas = generator.in_range(3..8);
    let sizes =
        Sizes { replicas, read: generator.in_range(1..replicas), write: generator.in_range(1..replicas + 1) };
    require((replicas - 1..=replicas + 1).contains(&(sizes.read + sizes.write)))?;
    let servers = sizes.servers();
    let (left, right) = servers.split_at(generator.in_range(1..replicas) as usize);
    let down = if generator.one_in(2) { Some(generator.choose(&servers)?) } else { None };

    // With timestamps as versions, a write needs only W replicas, as in textbooks. Otherwise it would need R too.
    let mut simulation = sizes.boot(generator, "lww")?;
    succeeds(&mut simulation, NodeId::client(1), "write.1.10")?;
    simulation.run_for(TIMEOUT_US)?;
    simulation.act(cut(NodeId::client(1), left))?;
    if let Some(id) = down {
        simulation.act(format_args!("crash.{id}"))?;
    }

    let (start, mut rows, mut choices) = (simulation.position(), Vec::new(), Vec::new());
    for (client, side) in [(NodeId::client(1), left), (NodeId::client(2), right)] {
        let (up, mut requests) = (side.iter().filter(|&&id| Some(id) != down).count(), Vec::new());
        for (label, command, letter, needed) in [
            (strings::CLIENT_READS, "read.1", 'R', sizes.read),
            (strings::CLIENT_WRITES, &format!("write.1.{}0", client.number() + 1), 'W', sizes.write),
        ] {
            let (label, is_ok) = (text!(label, client), succeeds(&mut simulation, client, command)?);
            let reason = if is_ok { strings::ENOUGH_REPLICAS } else { strings::TOO_FEW_REPLICAS };
            requests.push(Item::chip(&label, Tint::Neutral).selects(choices.len()));
            choices.push(Choice::new(label, is_ok, text!(reason, client, up, replicas, letter, needed)));
        }
        let node = |&id: &NodeId| Item::node(id, Tint::owner(rows.len())).down(Some(id) == down);
        rows.push(vec![side.iter().map(node).collect(), requests]);
    }
    let headings = vec![text!(strings::REPLICAS), text!(strings::REQUESTS)];
    Ok(Question {
        prompt: text!(strings::PARTITION_PROMPT, n = replicas, r = sizes.read, w = sizes.write),
        assumptions: text!(strings::PARTITION_ASSUMPTIONS),
        figure: Figure(vec![Part::Table(Table { headings, rows }), Part::Caption(text!(strings::SIDES))]),
        answer: Answer::Many(choices),
        replay: simulation.replay(start),
    })
}

/// Runs a command to its end, and returns whether it succeeded.
fn succeeds(simulation: &mut Simulation<Quorum>, client: NodeId, command: &str) -> Result<bool, Rejection> {
    simulation.act(format_args!("do.{client}.{command}"))?;
    let mut outcome = None;
    simulation.run_until(2 * TIMEOUT_US, |_, step| {
        outcome = step.reply().map(Reply::outcome);
        outcome.is_some()
    })?;
    Ok(outcome == Some(Outcome::Ok))
}
