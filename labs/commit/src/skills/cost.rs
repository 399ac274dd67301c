//! How many messages or forced writes do two transactions take?

use faultscope_practice::prelude::*;
use faultscope_protocol::commit::{Message, TransactionId};

use super::{COORDINATOR, Run, bank_ids, begin, boot, finish, strings};

pub(super) const SKILL: Skill =
    Skill { id: "cost", title: strings::COST, lesson: "two-phase-commit", propose };

/// The messages between the coordinator and the banks.
#[derive(Default)]
struct Traffic {
    total: u64,
    prepares: u64,
    commits: u64,
    aborts: u64,
    acks: u64,
    votes: VecMap<(NodeId, TransactionId), Item>,
}

impl Traffic {
    fn add(&mut self, from: NodeId, message: &Message) {
        let mut vote =
            |name, tint| drop(self.votes.insert((from, message.transaction()), Item::chip(name, tint)));
        match message {
            Message::Begin { .. } | Message::Outcome { .. } => return,
            Message::Prepare { .. } => self.prepares += 1,
            Message::Yes { .. } => vote("YES", Tint::Ok),
            Message::No { .. } => vote("NO", Tint::Danger),
            Message::Commit { .. } => self.commits += 1,
            Message::Abort { .. } => self.aborts += 1,
            Message::Ack { .. } => self.acks += 1,
            _ => {}
        }
        self.total += 1;
    }
}

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let banks = bank_ids(generator.in_range(4..7));
    let mut run = boot(generator, "2pc;clients=1;latency_us=10000-10000", &banks)?;
    let start = run.position();
    let mut forced = VecMap::new();
    let mut next = || transact(generator, &mut run, &banks, &mut forced);
    let transactions = [next()?, next()?];
    let mut traffic = Traffic::default();
    run.steps_since(start, |_, step| step.sent().for_each(|message| traffic.add(message.from, message.body)));

    let row = |&bank: &NodeId| {
        let vote =
            |id| traffic.votes.get(&(bank, id)).cloned().unwrap_or_else(|| Item::plain(strings::UNINVOLVED));
        let [first, second] = transactions.map(vote);
        vec![vec![Item::bank(run.name(bank))], vec![first], vec![second]]
    };
    let [first, second] =
        transactions.map(|id| text!(strings::VOTE_ON, transaction = format!("T{}", id.serial)));
    let is_involved = |&&bank: &&NodeId| traffic.votes.keys().any(|&(voter, _)| voter == bank);
    let table = Table {
        headings: vec![strings::PARTICIPANT.to_text(), first, second],
        rows: banks.iter().filter(is_involved).map(row).collect(),
    };
    generator.rate(generator.case(2) == 1);
    let (prompt, assumptions, answer) = match generator.case(2) {
        0 => (strings::MESSAGES_PROMPT, strings::MESSAGES_ASSUMPTIONS, messages(&traffic)),
        _ => (strings::WRITES_PROMPT, strings::WRITES_ASSUMPTIONS, writes(&forced, &traffic)),
    };
    let figure = Figure(vec![Part::Table(table)]);
    Ok(Question {
        prompt: text!(prompt),
        assumptions: text!(assumptions),
        figure,
        answer,
        replay: run.replay(start),
    })
}

/// Runs a transaction among some of the banks, of which at most one votes NO, and adds each node's forced writes.
fn transact(
    generator: &mut Generator,
    run: &mut Run,
    banks: &[NodeId],
    forced: &mut VecMap<NodeId, u64>,
) -> Result<TransactionId, Rejection> {
    let mut banks = banks.to_vec();
    generator.shuffle(&mut banks);
    banks.truncate(generator.in_range(2..banks.len() as u64 + 1) as usize);
    let refuser = generator.one_in(3).then_some(banks[0]);
    let transaction = begin(run, &banks, refuser)?;
    run.run_for(25_000)?;
    // The NO must arrive last, because the coordinator answers a later YES with a second ABORT.
    let refusal = run.world().messages_in_flight().find(|message| Some(message.from) == refuser);
    if let Some(id) = refusal.map(|message| message.message_id()) {
        run.act(format!("delay.{id}.2000"))?;
    }
    finish(run)?;
    for node in run.world().servers() {
        *forced.entry(node.id).or_default() +=
            node.durable().map_or(0, |disk| disk.forced_writes(transaction).into());
    }
    Ok(transaction)
}

fn messages(&Traffic { total, prepares, commits, aborts, acks, ref votes }: &Traffic) -> Answer {
    let refusals = prepares - commits - aborts;
    Answer::Number {
        value: total,
        explanation: text!(
            strings::MESSAGES_SUM,
            prepares,
            votes = votes.len(),
            commits,
            acks,
            aborts,
            total
        ),
        mistakes: vec![
            (total - acks, text!(strings::FORGOT_ACKS)),
            (total + aborts, text!(strings::COUNTED_ABORT_ACKS)),
            (total + refusals, text!(strings::COUNTED_REFUSER)),
            (4 * prepares, text!(strings::ABORT_IS_CHEAPER)),
        ],
    }
}

fn writes(forced: &VecMap<NodeId, u64>, traffic: &Traffic) -> Answer {
    let (total, commits) = (forced.values().sum::<u64>(), traffic.commits);
    let decisions = forced.get(&COORDINATOR).copied().unwrap_or(0);
    Answer::Number {
        value: total,
        explanation: text!(strings::WRITES_SUM, votes = traffic.votes.len(), decisions, commits, total),
        mistakes: vec![
            (total - decisions, text!(strings::FORGOT_COORDINATOR)),
            (total - commits, text!(strings::FORGOT_BANK_COMMITS)),
            (total + decisions, text!(strings::COUNTED_END)),
            (total + traffic.aborts, text!(strings::COUNTED_ABORT_RECORDS)),
        ],
    }
}
