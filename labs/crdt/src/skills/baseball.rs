//! Which baseball scores can a read return under a given guarantee?

use faultscope_practice::prelude::*;
use faultscope_protocol::crdt::sessions::{CLIENTS, Sessions};

use super::strings;

pub(super) const SKILL: Skill =
    Skill { id: "baseball", title: strings::BASEBALL_TITLE, lesson: "session-guarantees", propose };

const TEAMS: [&str; 2] = ["visitors", "home"];
const RUNS: u64 = 6;
const CHOICES: usize = 5;
/// Enough time for a request that two replicas refuse.
const REQUEST_US: u64 = 150_000;

type Score = [u32; 2];

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let (guarantee, name) = [
        ("prefix", strings::PREFIX_ONLY),
        ("monotonic", strings::MONOTONIC_ONLY),
        ("session", strings::PREFIX_AND_MONOTONIC),
    ][generator.case(3) as usize];
    let mut run =
        generator.simulate(&format!("sessions;automatic=off;scenario=baseball;guarantee={guarantee}"))?;
    run.run_for(REQUEST_US)?;
    let (read_after, mut score, mut seen) = (generator.in_range(2..5), [0; 2], [0; 2]);
    let (mut rows, mut scores) = (Vec::new(), vec![score]);
    for number in 1..=RUNS {
        let team = usize::from(generator.one_in(2));
        run.act(format!("do.n4.write.n1.{}", TEAMS[team]))?;
        run.run_for(REQUEST_US)?;
        score[team] += 1;
        scores.push(score);
        let write = text!([strings::VISITORS_WRITE, strings::HOME_WRITE][team], runs = score[team]);
        rows.push(vec![vec![Item::plain(number)], vec![Item::chip(write, Tint::owner(team))]]);
        if number == read_after {
            seen = read(&mut run, "n1")?;
        }
    }
    require(score[0] >= 2 && score[1] >= 2)?;

    let mut candidates: Vec<_> =
        (0..=score[0]).flat_map(|visitors| (0..=score[1]).map(move |home| [visitors, home])).collect();
    generator.shuffle(&mut candidates);
    let (mut choices, mut replay) = (Vec::new(), None);
    for candidate in candidates.into_iter().take(CHOICES) {
        let mut attempt = run.clone();
        let is_possible = read_replica_with(&mut attempt, candidate)? == candidate;
        let is_older = candidate[0] < seen[0] || candidate[1] < seen[1];
        let explanation = match (is_possible, scores.contains(&candidate)) {
            (true, false) => strings::SCORE_MIXED,
            (true, true) if is_older => strings::SCORE_OLD_PREFIX,
            (true, true) => strings::SCORE_OCCURRED,
            (false, false) if guarantee != "monotonic" => strings::SCORE_NEVER_OCCURRED,
            (false, _) => strings::SCORE_GOES_BACK,
        };
        choices.push(Choice::new(format_score(candidate), is_possible, text!(explanation)));
        if is_possible {
            replay = Some(attempt.replay(run.position()));
        }
    }
    require(replay.is_some() && choices.iter().any(|choice| !choice.is_correct))?;
    let table = Table { headings: vec![text!(strings::WRITE_ORDER), text!(strings::SCORE_WRITE)], rows };
    Ok(Question {
        prompt: text!(strings::BASEBALL_PROMPT),
        assumptions: text!(strings::BASEBALL_ASSUMPTIONS),
        figure: Figure(vec![
            Part::Table(table),
            Part::Caption(text!(strings::EARLIER_READ, score = format_score(seen), name)),
        ]),
        answer: Answer::Many(choices),
        replay: replay.or_reject()?,
    })
}

/// Gives an empty replica exactly the writes that make up `score`, and reads from it.
fn read_replica_with(run: &mut Simulation<Sessions>, score: Score) -> Result<Score, Rejection> {
    for (team, runs) in TEAMS.into_iter().zip(score) {
        for version in 1..=runs {
            run.act(format!("do.n2.fetch.{team}.{version}"))?;
        }
    }
    run.run_for(REQUEST_US)?;
    read(run, "n2")
}

fn read(run: &mut Simulation<Sessions>, replica: &str) -> Result<Score, Rejection> {
    run.act(format!("do.n6.read.{replica}"))?;
    run.run_for(REQUEST_US)?;
    let result = match run.world().node(CLIENTS[2]).or_reject()?.machine() {
        Some(Sessions::Client(client)) if client.pending.is_none() => client.result,
        _ => None,
    };
    result.map(|versions| [versions.0[0], versions.0[1]]).or_reject()
}

fn format_score([visitors, home]: Score) -> String {
    format!("{visitors}-{home}")
}
