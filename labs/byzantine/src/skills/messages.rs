//! How many messages does PBFT send for one request, when some backups have crashed?

use faultscope_core::Message as _;
use faultscope_practice::prelude::*;
use faultscope_protocol::byzantine::pbft::PbftNode;

use super::strings;

pub(super) const SKILL: Skill = Skill { id: "messages", title: strings::MESSAGES, lesson: "pbft", propose };

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let replicas: u16 = generator.choose(&[4, 7, 7])?;
    let mut run: Simulation<PbftNode> =
        generator.simulate(&format!("pbft;automatic=off;traitors=0;clients=1;replicas={replicas}"))?;
    let tolerated = run.world().params().or_reject()?.tolerated();
    let mut crashed = Vec::from_iter((2..=replicas).map(NodeId::server));
    generator.shuffle(&mut crashed);
    crashed.truncate(generator.in_range(0..tolerated as u64 + 2) as usize);
    for backup in &crashed {
        run.act(format!("crash.{backup}"))?;
    }
    run.run_for(1_000)?;
    let (start, mut sent) = (run.position(), Vec::new());
    run.act("do.c1.buy")?;
    run.run_for(55_000)?;
    run.steps_since(start, |_, step| sent.extend(step.sent().map(|message| message.body.name())));

    let [pre_prepares, prepares, commits, replies] = ["PrePrepare", "Prepare", "Commit", "Reply"]
        .map(|name| sent.iter().filter(|&&other| other == name).count() as u64);
    let (question, value, has_prepares) = generator.choose(&[
        (strings::COUNT_PREPARES, prepares, true),
        (strings::COUNT_COMMITS, commits, false),
        (strings::COUNT_ALL, sent.len() as u64, true),
    ])?;
    let peers = u64::from(replicas - 1);
    let ending = match commits {
        0 => text!(strings::STALLS, needed = 2 * tolerated),
        _ => text!(strings::COMPLETES, senders = commits / peers, peers, commits, replies),
    };
    let explanation = text!(
        strings::COUNTS,
        pre_prepares,
        senders = prepares / peers,
        peers,
        prepares,
        ending,
        total = sent.len()
    );
    let mistaken = if has_prepares { value + peers } else { value.saturating_sub(peers) };

    let node = |id| Item::node(id, Tint::Neutral).down(crashed.contains(&id));
    let rows = vec![
        vec![vec![Item::plain(strings::PRIMARY)], vec![node(NodeId::server(1))]],
        vec![vec![Item::plain(strings::BACKUPS)], (2..=replicas).map(NodeId::server).map(node).collect()],
    ];
    Ok(Question {
        prompt: text!(strings::MESSAGES_PROMPT, question),
        assumptions: text!(strings::MESSAGES_ASSUMPTIONS),
        figure: Figure(vec![Part::Table(Table { headings: Vec::new(), rows })]),
        answer: Answer::Number {
            value,
            explanation,
            mistakes: vec![(mistaken, text!(strings::PRIMARY_VOTES))],
        },
        replay: run.replay(start),
    })
}
