//! Which servers vote for a candidate (§5.2, §5.4.1).

use std::cmp::Ordering;

use faultscope_practice::prelude::*;
use faultscope_protocol::raft::Server;

use super::cluster::{Cluster, LATENCY_US, SERVERS, shuffled_servers};
use super::{last_entry, log_row, log_table, strings};

pub(super) const SKILL: Skill =
    Skill { id: "votes", title: strings::VOTES_TITLE, lesson: "election-restriction", propose };

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let (mut cluster, candidate) = situation(generator)?;
    let start = cluster.simulation.position();
    cluster.fire_timer(candidate)?;
    let shown = cluster.clone();
    cluster.simulation.run_for(2 * LATENCY_US)?;

    let (mut rows, mut choices) = (Vec::new(), Vec::new());
    for id in SERVERS {
        let server = shown.server(id)?;
        let name = if id == candidate {
            Item::node(id, Tint::Warn)
        } else {
            Item::node(id, Tint::Epoch(server.current_term)).selects(choices.len())
        };
        let vote = server.voted_for.map_or_else(|| Item::plain(strings::NOBODY), Item::plain);
        rows.push(log_row(vec![name, Item::plain(server.current_term), vote], server));
        if id != candidate {
            let has_voted = cluster.server(id)?.voted_for == Some(candidate);
            let explanation = explain(server, shown.server(candidate)?);
            choices.push(Choice::new(id, has_voted, explanation).at(HitTarget::Node(id.code())));
        }
    }
    require(choices.iter().any(|choice| choice.is_correct) || generator.one_in(3))?;
    let table = log_table(vec![text!(strings::TERM), text!(strings::VOTED_FOR)], rows);
    Ok(Question {
        prompt: text!(strings::VOTES_PROMPT, candidate, term = shown.server(candidate)?.current_term),
        assumptions: text!(strings::VOTES_ASSUMPTIONS),
        figure: Figure(vec![table, Part::Caption(text!(strings::LOG_LEGEND))]),
        answer: Answer::Many(choices),
        replay: cluster.simulation.replay(start),
    })
}

/// Returns a cluster and its next candidate. A rival may have started one or two elections in a minority.
fn situation(generator: &mut Generator) -> Result<(Cluster, NodeId), Rejection> {
    let terms = generator.in_range(2..4);
    let mut cluster = Cluster::with_history(generator, terms)?;
    let [candidate, rival, witness, ..] = shuffled_servers(generator);
    generator.rate(generator.case(6) >= 2);
    for _ in 0..[0, 0, 1, 1, 1, 2][generator.case(6) as usize] {
        cluster.connect(&[rival, witness][..generator.choose(&[1, 2, 2])?])?;
        cluster.campaign(rival)?;
    }
    cluster.connect(&SERVERS)?;
    Ok((cluster, candidate))
}

fn explain(voter: &Server, candidate: &Server) -> Text {
    let (own, term) = (voter.current_term, candidate.current_term);
    let logs = compare_logs(voter, candidate);
    match (own.cmp(&term), voter.voted_for) {
        (Ordering::Greater, _) => text!(strings::VOTER_HAS_LATER_TERM, own, term),
        (Ordering::Equal, Some(rival)) => text!(strings::ALREADY_VOTED, rival, term),
        _ if last_entry(voter) > last_entry(candidate) => logs,
        _ => text!(strings::HAS_NOT_VOTED, term, logs),
    }
}

fn compare_logs(voter: &Server, candidate: &Server) -> Text {
    let ((own_term, own_index), (term, index)) = (last_entry(voter), last_entry(candidate));
    match own_term.cmp(&term) {
        Ordering::Greater => text!(strings::VOTER_LOG_LATER, own_term, term),
        Ordering::Less => text!(strings::VOTER_LOG_EARLIER, own_term, term),
        Ordering::Equal if own_index > index => text!(strings::VOTER_LOG_LONGER, term, own_index, index),
        Ordering::Equal => text!(strings::VOTER_LOG_NOT_LONGER, term, own_index, index),
    }
}
