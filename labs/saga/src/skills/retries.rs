//! What is the balance after retried payments and refunds?

use faultscope_practice::prelude::*;
use faultscope_protocol::saga::{Message, PAYMENT_SERVICE, Saga, Service, price};

use super::{Run, SETTINGS, book, strings};

pub(super) const SKILL: Skill =
    Skill { id: "retries", title: strings::RETRIES, lesson: "idempotent-retries", propose };

#[derive(Clone, Copy, PartialEq, Eq)]
enum Loss {
    Request,
    Reply,
}

/// One request to the payment service.
struct Attempt {
    order: u32,
    is_refund: bool,
    loss: Option<Loss>,
}

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let is_idempotent = generator.case(3) == 0;
    let variant = if is_idempotent { "orchestrated" } else { "no-idempotence" };
    let (money, seats) = (generator.choose(&[1500, 2000])?, generator.choose(&[1, 1, 1, 2])?);
    let mut run: Run =
        generator.simulate(&format!("{variant};{SETTINGS};sellers=1;money={money};seats={seats}"))?;
    let (start, mut attempts) = (run.position(), Vec::new());
    book_with_losses(generator, &mut run, &mut attempts)?;
    book_with_losses(generator, &mut run, &mut attempts)?;
    // Equally many duplicate charges and refunds would cancel out, so that idempotence would not matter.
    let duplicates = |is_refund| {
        attempts.iter().filter(|it| it.is_refund == is_refund && it.loss == Some(Loss::Reply)).count()
    };
    require((4..=7).contains(&attempts.len()) && duplicates(true) != duplicates(false))?;

    let Saga::Service(payment) =
        run.world().node(PAYMENT_SERVICE).and_then(TypedNode::machine).or_reject()?
    else {
        return Err(Rejection::Unsuitable);
    };
    Ok(Question {
        prompt: text!(if is_idempotent { strings::IDEMPOTENT_PROMPT } else { strings::NAIVE_PROMPT }, money),
        assumptions: text!(strings::RETRIES_ASSUMPTIONS),
        figure: figure(&attempts),
        answer: answer(payment, money, &attempts, is_idempotent),
        replay: run.replay(start),
    })
}

fn book_with_losses(
    generator: &mut Generator,
    run: &mut Run,
    attempts: &mut Vec<Attempt>,
) -> Result<(), Rejection> {
    book(run, |from, to, message| {
        if to != PAYMENT_SERVICE {
            return from == PAYMENT_SERVICE
                && attempts.last().is_some_and(|last| last.loss == Some(Loss::Reply));
        }
        let loss = generator.one_in(2).then(|| if generator.one_in(3) { Loss::Request } else { Loss::Reply });
        let is_refund = matches!(message, Message::Compensate { .. });
        attempts.push(Attempt { order: message.order().number, is_refund, loss });
        loss == Some(Loss::Request)
    })
}

fn figure(attempts: &[Attempt]) -> Figure {
    let row = |attempt: &Attempt| {
        let request =
            text!(if attempt.is_refund { strings::REFUND } else { strings::CHARGE }, price = price(1));
        let fate = match attempt.loss {
            Some(Loss::Request) => strings::REQUEST_LOST,
            Some(Loss::Reply) => strings::REPLY_LOST,
            None => strings::REPLY_ARRIVES,
        };
        let request = Item::chip(request, Tint::owner(attempt.is_refund.into()));
        vec![vec![Item::plain(attempt.order)], vec![request], vec![Item::plain(fate)]]
    };
    let headings = vec![text!(strings::ORDER), text!(strings::REQUEST), text!(strings::NETWORK)];
    Figure(vec![Part::Table(Table { headings, rows: attempts.iter().map(row).collect() })])
}

fn answer(payment: &Service, money: i32, attempts: &[Attempt], is_idempotent: bool) -> Answer {
    let (price, balance) = (price(1), payment.balance);
    let refunds = payment.entries.iter().filter(|entry| entry.amount > 0).count();
    let charges = payment.entries.len() - refunds;
    let balance_counting = |losses: &[Loss]| {
        let counted =
            attempts.iter().filter(|attempt| attempt.loss.is_none_or(|loss| losses.contains(&loss)));
        counted.fold(money, |sum, attempt| if attempt.is_refund { sum + price } else { sum - price }) as u64
    };
    let rule = if is_idempotent { strings::APPLIED_ONCE } else { strings::APPLIED_EACH_TIME };
    Answer::Number {
        value: balance as u64,
        explanation: text!(
            rule,
            sum = format!("{money} − {charges} × {price} + {refunds} × {price} = {balance}")
        ),
        mistakes: vec![
            (balance_counting(&[]), text!(strings::IGNORED_LOST_REPLIES)),
            (balance_counting(&[Loss::Reply]), text!(strings::COUNTED_DUPLICATES)),
            (balance_counting(&[Loss::Reply, Loss::Request]), text!(strings::COUNTED_LOST_REQUESTS)),
        ],
    }
}
