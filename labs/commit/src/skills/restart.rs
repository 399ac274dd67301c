//! What does a node do about a transaction when it restarts with this log?

use faultscope_practice::prelude::*;
use faultscope_protocol::commit::{Commit, Message, State, TransactionId};

use super::log::{self, Entry, Kind};
use super::{COORDINATOR, Run, bank_ids, begin, boot, finish, machine, node_item, strings};

pub(super) const SKILL: Skill =
    Skill { id: "restart", title: strings::RESTART, lesson: "coordinator-failure", propose };

const BANK: NodeId = NodeId::server(2);
/// The transaction in question, which is the one that the lab's diagram follows.
const ASKED: TransactionId = TransactionId { client: NodeId::client(1), serial: 1 };
/// The node that crashes, and the transaction's last record on its disk.
const CASES: [(NodeId, Option<Kind>); 8] = [
    (COORDINATOR, None),
    (COORDINATOR, Some(Kind::Commit)),
    (COORDINATOR, Some(Kind::End)),
    (BANK, None),
    (BANK, Some(Kind::Prepared)),
    (BANK, Some(Kind::Prepared)),
    (BANK, Some(Kind::Commit)),
    (BANK, Some(Kind::Abort)),
];

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let (node, last) = CASES[generator.case(CASES.len() as u64) as usize];
    let mut clients = [1, 2, 3];
    generator.shuffle(&mut clients);
    let mut run = reach(generator, clients, node, last)?;
    let (start, figure) = (run.position(), figure(&run, node, clients));
    run.act(format!("crash.{node}"))?;
    let options = restart(&mut run, node, ASKED)?;
    finish(&mut run)?;

    let transaction = transaction_name(ASKED, clients);
    let fact = match last {
        Some(kind) => text!(strings::LAST_RECORD, transaction, record = kind.name()),
        None => text!(strings::NOTHING_ON_DISK, transaction),
    };
    let choice =
        |(label, is_correct, rule)| Choice::new(text!(label, transaction), is_correct, text!(rule, fact));
    let prompt = if node == COORDINATOR { strings::COORDINATOR_PROMPT } else { strings::BANK_PROMPT };
    Ok(Question {
        prompt: text!(prompt, bank = run.name(node), transaction),
        assumptions: text!(strings::RESTART_ASSUMPTIONS),
        figure,
        answer: Answer::One(options.map(choice).into()),
        replay: run.replay(start),
    })
}

/// Numbers the transactions in the order in which their clients began them.
fn transaction_name(id: TransactionId, clients: [u16; 3]) -> String {
    format!("T{}", 1 + clients.iter().take_while(|&&client| client != id.client.number()).count())
}

/// Runs one transaction per client, until `last` is the last record of [`ASKED`] on the node's disk.
fn reach(
    generator: &mut Generator,
    clients: [u16; 3],
    node: NodeId,
    last: Option<Kind>,
) -> Result<Run, Rejection> {
    let mut banks = bank_ids(4);
    let mut run = boot(generator, "2pc;clients=3", &banks)?;
    for client in clients {
        run.run_for(generator.in_range(10_000..90_000))?;
        banks[usize::from(node == BANK)..].rotate_left(2);
        begin(&mut run, client, &banks[..2], generator.one_in(4).then_some(banks[1]))?;
    }
    let (mut probe, mut moments) = (run.clone(), Vec::new());
    probe.observe(110_000, |world, step| {
        let state = world.node(node).and_then(TypedNode::machine).and_then(|machine| machine.state(ASKED));
        if step.node == Some(node) && state.is_some() && log::last_durable(world, node, ASKED) == last {
            moments.push(step.number);
        }
    })?;
    let number = generator.choose(&moments)?;
    run.run_until(110_000, |_, step| step.number == number)?;
    require(log::entries(run.world(), node).len() >= 2)?;
    Ok(run)
}

fn figure(run: &Run, node: NodeId, clients: [u16; 3]) -> Figure {
    let row = |(index, entry): (usize, &Entry)| {
        let label = format!("{} {}", entry.kind.name(), transaction_name(entry.transaction, clients));
        let chip = Item::chip(label, Tint::Owner(entry.transaction.client.number() as u8));
        let place = if entry.is_durable { strings::ON_DISK } else { strings::IN_MEMORY };
        vec![vec![Item::plain(index + 1)], vec![chip.dashed(!entry.is_durable)], vec![Item::plain(place)]]
    };
    Figure(vec![
        Part::Table(Table { headings: Vec::new(), rows: vec![vec![vec![node_item(run, node)]]] }),
        Part::Table(Table {
            headings: vec![Text::default(), text!(strings::LOG_RECORD), text!(strings::AT_CRASH)],
            rows: log::entries(run.world(), node).iter().enumerate().map(row).collect(),
        }),
    ])
}

/// Restarts the node. Returns each possible reaction, whether the node showed it, and the rule that applies to it.
fn restart(
    run: &mut Run,
    node: NodeId,
    id: TransactionId,
) -> Result<[(LocalizedText, bool, LocalizedText); 4], Rejection> {
    run.run_for(25_000)?;
    run.act(format!("restart.{node}"))?;
    if node == COORDINATOR {
        // It sends nothing until its new incarnation number is durable.
        run.run_for(4_000)?;
    }
    let sends = |is_kind: fn(&Message) -> bool| {
        run.world()
            .messages_in_flight()
            .any(|sent| sent.from == node && sent.body.transaction() == id && is_kind(sent.body))
    };
    let asks = sends(|message| matches!(message, Message::Inquiry { .. }));
    let resends = sends(|message| matches!(message, Message::Commit { .. }));
    let machine = machine(run, node).or_reject()?;
    let is_committed = machine.state(id) == Some(State::Committed);
    let is_aborted = matches!(machine.state(id), None | Some(State::Aborted));
    Ok(match machine {
        Commit::Participant(bank) => [
            (strings::KEEPS, is_committed, strings::KEEPS_RULE),
            (strings::DISCARDS, is_aborted, strings::DISCARDS_RULE),
            (strings::ASKS_LOCKED, asks && !bank.locked_by(id).is_empty(), strings::ASKS_LOCKED_RULE),
            (strings::ASKS_UNLOCKED, asks && bank.locked_by(id).is_empty(), strings::ASKS_UNLOCKED_RULE),
        ],
        _ => [
            (strings::RESENDS, resends, strings::RESENDS_RULE),
            (strings::IS_DONE, is_committed && !resends, strings::IS_DONE_RULE),
            (strings::PRESUMES, is_aborted, strings::PRESUMES_RULE),
            (strings::ASKS_BANKS, asks, strings::ASKS_BANKS_RULE),
        ],
    })
}
