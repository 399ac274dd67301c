//! Does the transaction still commit after this crash?

use faultscope_practice::prelude::*;

use super::{bank_ids, random_crash, strings};
use crate::setup::round::{COORDINATOR, Status, Victim};
use crate::setup::{describe_crash, figure};

pub(super) const SKILL: Skill =
    Skill { id: "outcome", title: strings::OUTCOME, lesson: "two-phase-commit", propose };

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let banks = generator.in_range(2..4);
    let bank = generator.choose(&bank_ids(banks))?;
    let victim = generator.choose(&[Victim::One(COORDINATOR), Victim::One(bank), Victim::Both])?;
    generator.rate(matches!(victim, Victim::Both));
    let round = random_crash(generator, "2pc", banks, victim)?;
    let crash = &round.crashes[0];
    let commits = crash.ending() == Status::Committed;
    require(commits == (generator.case(2) == 0))?;

    let refusal = round.events.iter().find(|event| event.name == "No");
    let reason = match (refusal, victim.first() == COORDINATOR, commits) {
        (Some(vote), ..) => text!(strings::VOTED_NO, bank = round.name(vote.node)),
        (None, true, true) => text!(strings::PAST_COMMIT_POINT),
        (None, true, false) => text!(strings::LOST_VOTES),
        (None, false, true) => text!(strings::VOTE_SURVIVES, bank = round.name(bank)),
        (None, false, false) => text!(strings::VOTE_MISSING, bank = round.name(bank)),
    };
    let endings = [
        (strings::ALL_COMMIT, Status::Committed),
        (strings::SOME_COMMIT, Status::Split),
        (strings::NONE_COMMITS, Status::Aborted),
    ];
    let choices = endings.map(|(label, ending)| Choice::new(label, ending == crash.ending(), &reason));
    Ok(Question {
        prompt: text!(strings::OUTCOME_PROMPT, crash = describe_crash(&round, crash)),
        assumptions: text!(strings::OUTCOME_ASSUMPTIONS),
        answer: Answer::One(choices.into()),
        replay: crash.repair.clone(),
        figure: figure(round, Vec::new()),
    })
}
