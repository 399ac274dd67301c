//! Which services are asked to compensate?

use faultscope_practice::prelude::*;
use faultscope_protocol::saga::{Message, StepAction};

use super::{Run, SETTINGS, book, strings};

pub(super) const SKILL: Skill =
    Skill { id: "compensation", title: strings::COMPENSATION, lesson: "local-transactions", propose };

/// What happens to a step if it is requested.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Fate {
    Commits,
    Retried,
    Rejected,
    RequestsLost,
    RepliesLost,
}

const SUCCESSES: [Fate; 3] = [Fate::Commits, Fate::Commits, Fate::Retried];
const FAILURES: [Fate; 4] = [Fate::Rejected, Fate::Rejected, Fate::RequestsLost, Fate::RepliesLost];

impl Fate {
    /// Returns its description, and its consequence in a saga that reaches the step and rolls back.
    fn texts(self) -> (LocalizedText, LocalizedText) {
        match self {
            Self::Commits => (strings::COMMITS, strings::MUST_UNDO),
            Self::Retried => (strings::RETRIED, strings::MUST_UNDO),
            Self::Rejected => (strings::REJECTED, strings::NOTHING_TO_UNDO),
            Self::RequestsLost => (strings::REQUESTS_LOST, strings::MAY_HAVE_COMMITTED),
            Self::RepliesLost => (strings::REPLIES_LOST, strings::MAY_HAVE_COMMITTED),
        }
    }
}

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let sellers = generator.in_range(3..5);
    let first_failure =
        if generator.case(10) == 0 { sellers + 1 } else { generator.in_range(1..sellers + 1) };
    let mut run: Run =
        generator.simulate(&format!("orchestrated;{SETTINGS};sellers={sellers};step_timeout_us=150000"))?;
    let mut fates = VecMap::new();
    for step in 0..=sellers {
        let service = NodeId::server(step as u16 + 2);
        let fails = step == first_failure || step > first_failure && generator.one_in(3);
        let fate = generator.choose(if fails { &FAILURES[..] } else { &SUCCESSES })?;
        if fate == Fate::Rejected {
            run.act(format!("do.{service}.places.0"))?;
        }
        fates.insert(service, fate);
    }
    generator.rate(fates.values().any(|fate| FAILURES.contains(fate) && *fate != Fate::Rejected));
    run.run_for(1_000)?;
    let start = run.position();
    let compensated = compensated_services(&mut run, &fates)?;

    let choice = |(step, (&service, fate)): (u64, (&NodeId, &Fate))| {
        let reason = match step {
            _ if first_failure > sellers => strings::SAGA_COMPLETES,
            _ if step > first_failure => strings::NEVER_REQUESTED,
            _ => fate.texts().1,
        };
        Choice::new(
            run.name(service),
            compensated.contains(&service),
            text!(reason, failed = first_failure + 1),
        )
        .at(HitTarget::Node(service.code()))
    };
    Ok(Question {
        prompt: text!(strings::COMPENSATION_PROMPT),
        assumptions: text!(strings::COMPENSATION_ASSUMPTIONS),
        figure: figure(&run, &fates),
        answer: Answer::Many((0..).zip(fates.iter()).map(choice).collect()),
        replay: run.replay(start),
    })
}

/// Runs the saga, and returns the receivers of its compensations.
fn compensated_services(run: &mut Run, fates: &VecMap<NodeId, Fate>) -> Result<Vec<NodeId>, Rejection> {
    let (mut compensated, mut replied) = (Vec::new(), VecSet::new());
    book(run, |from, to, message| {
        compensated.extend(matches!(message, Message::Compensate { .. }).then_some(to));
        match (message, fates.get(&from).or(fates.get(&to))) {
            (Message::Execute { .. }, Some(Fate::RequestsLost))
            | (Message::Done { act: StepAction::Execute, .. }, Some(Fate::RepliesLost)) => true,
            (Message::Done { .. }, Some(Fate::Retried)) => replied.insert(from),
            _ => false,
        }
    })?;
    Ok(compensated)
}

fn figure(run: &Run, fates: &VecMap<NodeId, Fate>) -> Figure {
    let row = |(index, (&service, fate)): (usize, (&NodeId, &Fate))| {
        let service = Item::node(run.name(service), Tint::owner(index)).selects(index);
        vec![vec![Item::plain(index + 1)], vec![service], vec![Item::plain(fate.texts().0)]]
    };
    let headings = vec![text!(strings::STEP), Text::default(), text!(strings::IF_REQUESTED)];
    Figure(vec![Part::Table(Table { headings, rows: fates.iter().enumerate().map(row).collect() })])
}
