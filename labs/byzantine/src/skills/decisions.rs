//! Which loyal lieutenants attack, under OM(1) or SM(1)?

use faultscope_practice::prelude::*;
use faultscope_protocol::byzantine::{COMMANDER, General, Instance, Order, Params};

use super::strings;

pub(super) const ORAL: Skill = Skill {
    id: "oral-decisions",
    title: strings::ORAL,
    lesson: "oral-messages",
    propose: |generator| propose(generator, "oral", strings::ORAL_ASSUMPTIONS),
};

pub(super) const SIGNED: Skill = Skill {
    id: "signed-decisions",
    title: strings::SIGNED,
    lesson: "signed-messages",
    propose: |generator| propose(generator, "signed", strings::SIGNED_ASSUMPTIONS),
};

type Run = Simulation<General>;

fn propose(
    generator: &mut Generator,
    variant: &str,
    assumptions: LocalizedText,
) -> Result<Question, Rejection> {
    let (commander, traitors) =
        generator.choose(&[("loyal", 1), ("loyal", 2), ("traitor", 1), ("traitor", 2), ("traitor", 2)])?;
    // At least two lieutenants are loyal, so that they can disagree.
    let generals = generator.in_range(2 + traitors + u64::from(commander == "loyal")..6);
    let mut run: Run = generator.simulate(&format!(
        "{variant};automatic=off;generals={generals};traitors={traitors};commander={commander}"
    ))?;
    let params = run.world().params().or_reject()?.clone();
    let loyal = Vec::from_iter(params.lieutenants().filter(|&id| !params.is_traitor(id)));
    for traitor in &params.traitors {
        for lieutenant in &loyal {
            let tactic =
                generator.choose(&["attack", "attack", "attack", "retreat", "retreat", "nothing"])?;
            run.act(format!("do.{traitor}.tell.{lieutenant}.{tactic}"))?;
        }
    }
    run.run_for(1_000)?;
    let start = run.position();
    run.act(format!(
        "do.{COMMANDER}.order.{}",
        generator.choose(&["attack", "attack", "attack", "retreat"])?
    ))?;
    run.run_for(2 * params.round_us + 1_000)?;

    let senders = Vec::from_iter(
        std::iter::once(COMMANDER).chain(params.lieutenants().filter(|&id| params.is_traitor(id))),
    );
    let heading = |&id: &NodeId| {
        text!(
            if params.is_traitor(id) { strings::FROM_TRAITOR } else { strings::FROM_LOYAL },
            name = run.name(id)
        )
    };
    let headings = std::iter::once(Text::default()).chain(senders.iter().map(heading)).collect();
    let (mut rows, mut choices) = (Vec::new(), Vec::new());
    for (index, &id) in loyal.iter().enumerate() {
        let mut row = vec![vec![Item::node(run.name(id), Tint::Neutral).selects(index)]];
        for &sender in &senders {
            row.push(vec![order_item(instance(&run, sender)?.sent.get(&id).copied())]);
        }
        rows.push(row);
        let instance = instance(&run, id)?;
        let attacks = instance.decision == Some(Order::Attack);
        let reason =
            if params.is_signed { explain_choice(instance) } else { explain_majority(instance, id, &params) };
        choices.push(Choice::new(run.name(id), attacks, reason).at(HitTarget::Node(id.code())));
    }
    Ok(Question {
        prompt: text!(
            strings::DECISIONS_PROMPT,
            generals,
            algorithm = if params.is_signed { "SM(1)" } else { "OM(1)" }
        ),
        assumptions: text!(assumptions),
        figure: Figure(vec![Part::Table(Table { headings, rows })]),
        answer: Answer::Many(choices),
        replay: run.replay(start),
    })
}

fn instance(run: &Run, id: NodeId) -> Result<&Instance, Rejection> {
    Ok(&run.world().node(id).and_then(TypedNode::machine).or_reject()?.instance)
}

fn order_item(order: Option<Order>) -> Item {
    match order {
        Some(Order::Attack) => Item::chip(strings::ATTACK, Tint::owner(1)),
        Some(Order::Retreat) => Item::chip(strings::RETREAT, Tint::owner(0)),
        None => Item::plain(strings::NOTHING),
    }
}

fn explain_majority(instance: &Instance, id: NodeId, params: &Params) -> Text {
    let sources = (1..=params.generals).map(NodeId::server).filter(|&source| source != id);
    let values =
        Vec::from_iter(sources.map(|source| order_item(instance.value_from(source, id, params)).text));
    let attacks = instance.decision == Some(Order::Attack);
    text!(if attacks { strings::MAJORITY } else { strings::NO_MAJORITY }, values)
}

fn explain_choice(instance: &Instance) -> Text {
    let reason = text!(match Order::ALL.map(|order| instance.has_heard(order)) {
        [true, true] => strings::BOTH_SIGNED,
        [true, false] => strings::ATTACK_SIGNED,
        [false, _] => strings::ATTACK_NOT_SIGNED,
    });
    if instance.forgers.is_empty() { reason } else { text!(strings::FORGERY, reason) }
}
