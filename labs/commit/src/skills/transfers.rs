//! Which of several transfers commit?

use faultscope_practice::prelude::*;
use faultscope_protocol::commit::{Commit, Message};

use super::{Run, bank_ids, boot, finish, machine, strings};

pub(super) const SKILL: Skill =
    Skill { id: "transfers", title: strings::TRANSFERS, lesson: "two-phase-commit", propose };

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let mut banks = bank_ids(3);
    let mut run = boot(generator, "2pc;clients=1;latency_us=10000-10000", &banks)?;
    let (start, mut accounts) = (run.position(), Table::default());
    for &bank in &banks {
        let money = Item::chip(format!("${}", balance(&run, bank)?), Tint::MONEY);
        accounts.rows.push(vec![vec![Item::bank(run.name(bank))], vec![money]]);
    }
    let count = 2 + generator.case(2) as usize;
    generator.rate(count > 2);
    let (mut transfers, mut choices) = (Table::default(), Vec::new());
    for index in 0..count {
        generator.shuffle(&mut banks);
        let (payer, payees) = (banks[0], &banks[1..generator.choose(&[2, 3, 3])?]);
        let amount = 10 * generator.in_range(3..10) as i64;
        let (has, needs) = (balance(&run, payer)?, amount * payees.len() as i64);
        require(has != needs)?;
        let (before, mut has_committed) = (run.position(), false);
        let ids = String::from_iter(payees.iter().map(|bank| format!(".{bank}")));
        run.act(format!("do.c1.transfer.{amount}.{payer}{ids}"))?;
        run.run_for(25_000)?;
        finish(&mut run)?;
        run.steps_since(before, |_, step| {
            has_committed |= step.sent().any(|message| matches!(message.body, Message::Commit { .. }));
        });
        let (name, payer) = (text!(strings::TRANSFER, number = index + 1), run.name(payer));
        let template = if payees.len() == 1 { strings::PAYS_ONE } else { strings::PAYS_EACH };
        let payment =
            text!(template, payer, amount, payees = Vec::from_iter(payees.iter().map(|&id| run.name(id))));
        transfers
            .rows
            .push(vec![vec![Item::chip(&name, Tint::Neutral).selects(index)], vec![Item::plain(payment)]]);
        let reason = if has_committed { strings::CAN_PAY } else { strings::CANNOT_PAY };
        choices.push(Choice::new(name, has_committed, text!(reason, payer, has, needs)));
    }
    Ok(Question {
        prompt: text!(strings::TRANSFERS_PROMPT),
        assumptions: text!(strings::TRANSFERS_ASSUMPTIONS),
        figure: Figure(vec![Part::Table(accounts), Part::Table(transfers)]),
        answer: Answer::Many(choices),
        replay: run.replay(start),
    })
}

fn balance(run: &Run, bank: NodeId) -> Result<i64, Rejection> {
    let participant = machine(run, bank).and_then(Commit::as_participant).or_reject()?;
    participant.balance(1, run.world().params().or_reject()?).or_reject()
}
