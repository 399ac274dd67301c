//! Which PBFT replicas are prepared, and which may execute?

use faultscope_practice::prelude::*;
use faultscope_protocol::byzantine::pbft::{PbftNode, Phase, Proposal, Replica, Slot, Stage};

use super::strings;

pub(super) const SKILL: Skill = Skill { id: "votes", title: strings::VOTES, lesson: "pbft", propose };

type Run = Simulation<PbftNode>;

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let (prompt, goal, wait_us) = match generator.case(2) {
        0 => (strings::PREPARED_PROMPT, Stage::Prepared, 20_000..32_000),
        _ => (strings::EXECUTE_PROMPT, Stage::Committed, 32_000..46_000),
    };
    generator.rate(generator.case(2) == 1);
    let replicas = if generator.case(3) == 0 { 7 } else { 4 };
    let mut run: Run =
        generator.simulate(&format!("pbft;automatic=off;replicas={replicas};latency_us=3000-15000"))?;
    let mut clients = ["c1", "c2"];
    generator.shuffle(&mut clients);
    for backup in 2..=replicas {
        run.act(format!("do.n1.tell.n{backup}.{}", clients[usize::from(generator.one_in(4))]))?;
    }
    if generator.one_in(4) {
        run.act("do.n1.votes.withhold")?;
    }
    run.run_for(1_000)?;
    let start = run.position();
    run.act("do.c1.buy")?;
    run.act("do.c2.buy")?;
    run.run_for(generator.in_range(wait_us))?;

    let quorum = run.world().params().or_reject()?.quorum();
    let table = |headings| Table { headings, rows: Vec::new() };
    let mut prepares = table(vec![Text::default(), text!(strings::PRE_PREPARE), text!(strings::PREPARE)]);
    let mut commits = table(vec![Text::default(), text!(strings::COMMIT)]);
    let mut choices = Vec::new();
    for (index, id) in (2..=4).map(NodeId::server).enumerate() {
        let replica = run.world().node(id).and_then(|node| node.machine()?.replica()).or_reject()?;
        let slot = *replica.slots.get(&1).or_reject()?;
        let name = Item::node(id, Tint::Neutral).selects(index);
        let pre_prepare = message_item(NodeId::server(1), slot.proposal);
        prepares.rows.push(vec![vec![name], vec![pre_prepare], vote_items(replica, Phase::Prepare)]);
        commits.rows.push(vec![vec![Item::plain(id)], vote_items(replica, Phase::Commit)]);
        let reason = explain(replica, slot, goal, quorum);
        choices.push(Choice::new(id, slot.stage >= goal, reason).at(HitTarget::Node(id.code())));
    }
    // Logs on both sides of the threshold teach the most.
    require(choices.iter().any(|choice| choice.is_correct != choices[0].is_correct) || generator.one_in(6))?;
    let tables = std::iter::once(prepares).chain((goal == Stage::Committed).then_some(commits));
    Ok(Question {
        prompt: text!(prompt, replicas),
        assumptions: text!(strings::VOTES_ASSUMPTIONS),
        figure: Figure(tables.map(Part::Table).collect()),
        answer: Answer::Many(choices),
        replay: run.replay(start),
    })
}

fn vote_items(replica: &Replica, phase: Phase) -> Vec<Item> {
    let votes = replica.votes.iter().filter(|vote| vote.phase == phase && vote.proposal.sequence == 1);
    votes.map(|vote| message_item(vote.from, vote.proposal)).collect()
}

fn message_item(from: NodeId, proposal: Proposal) -> Item {
    let index = usize::from(proposal.request.is_some_and(|request| request.client == NodeId::client(2)));
    Item::chip(format!("{from}:{}", ['A', 'B'][index]), Tint::owner(index))
}

fn explain(replica: &Replica, slot: Slot, goal: Stage, quorum: usize) -> Text {
    let (template, phase, needed) = match (slot.stage, goal) {
        (Stage::PrePrepared, _) => (strings::NOT_PREPARED, Phase::Prepare, quorum - 1),
        (_, Stage::Prepared) => (strings::PREPARED, Phase::Prepare, quorum - 1),
        (Stage::Prepared, _) => (strings::NOT_COMMITTED, Phase::Commit, quorum),
        (Stage::Committed, _) => (strings::COMMITTED, Phase::Commit, quorum),
    };
    text!(template, needed, count = replica.voters(phase, slot.proposal).count())
}
