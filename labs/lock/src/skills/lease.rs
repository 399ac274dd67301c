//! Which clients get a lock that expires, and that may be released late?

use faultscope_practice::prelude::*;
use faultscope_protocol::lock::{Message, Note};

use super::{Run, SETTINGS, strings, tint};

pub(super) const SKILL: Skill =
    Skill { id: "lease", title: strings::LEASE, lesson: "mutual-exclusion", propose };

const CLIENTS: u16 = 5;
const LEASE_S: u64 = 10;
const SECOND_US: u64 = 1_000_000;

/// When a client asks for the lock, and when it releases the lock if it got it.
struct Job {
    client: NodeId,
    start_s: u64,
    end_s: u64,
}

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    generator.rate(generator.case(2) == 1);
    let (variant, release) = match generator.case(2) {
        0 => ("ttl", strings::CHECKED_RELEASE),
        _ => ("ttl-plain-del", strings::PLAIN_RELEASE),
    };
    let jobs = draw_jobs(generator)?;
    let mut run = generator
        .simulate(&format!("{variant};{SETTINGS};clients={CLIENTS};ttl_us={}", LEASE_S * SECOND_US))?;
    let replay = play(&mut run, &jobs)?;
    let (choices, has_late_release) = choices(&run, &replay);
    require(has_late_release || generator.case(3) == 0)?;

    let lane = |(index, job): (usize, &Job)| Lane {
        name: Item::node(job.client, tint(job.client)).selects(index.checked_sub(1)),
        events: vec![(job.start_s, job.end_s, Item::chip(strings::JOB, tint(job.client)))],
    };
    let timeline =
        Timeline { unit: Some("s"), lanes: jobs.iter().enumerate().map(lane).collect(), arrows: Vec::new() };
    Ok(Question {
        prompt: text!(strings::LEASE_PROMPT, lease = LEASE_S, release),
        assumptions: text!(strings::LEASE_ASSUMPTIONS),
        figure: Figure(vec![Part::Timeline(timeline), Part::Caption(text!(strings::JOBS))]),
        answer: Answer::Many(choices),
        replay,
    })
}

/// Draws jobs of which no start, end or expiry coincides with another.
fn draw_jobs(generator: &mut Generator) -> Result<Vec<Job>, Rejection> {
    let (mut jobs, mut times, mut start_s) = (Vec::new(), VecSet::new(), 0);
    for client in (1..=CLIENTS).map(NodeId::client) {
        let end_s = start_s + generator.in_range(4..19);
        require([start_s, end_s, start_s + LEASE_S].into_iter().all(|time| times.insert(time)))?;
        jobs.push(Job { client, start_s, end_s });
        start_s += generator.in_range(3..10);
    }
    Ok(jobs)
}

/// Runs until the last request is answered. A client that gets the lock is paused until its job ends.
fn play(run: &mut Run, jobs: &[Job]) -> Result<Replay, Rejection> {
    let (start, mut paused) = (run.position(), VecMap::new());
    for second in 0..=jobs.last().map_or(0, |job| job.start_s) {
        run.run_for(second * SECOND_US - run.now_us())?;
        if let Some(client) = paused.get(&second) {
            run.act(format!("resume.{client}"))?;
        }
        let Some(Job { client, end_s, .. }) = jobs.iter().find(|job| job.start_s == second) else { continue };
        run.act(format!("do.{client}.increment"))?;
        if run.run_until(20_000, |_, step| matches!(step.delivered(), Some(Message::Write { .. })))? {
            run.act(format!("pause.{client}"))?;
            paused.insert(*end_s, client);
        }
    }
    Ok(run.replay(start))
}

/// Returns the store's answers after the first, and whether a release arrived while another client held the lock.
fn choices(run: &Run, replay: &Replay) -> (Vec<Choice>, bool) {
    let (mut choices, mut has_late_release) = (Vec::new(), false);
    // The holder, and why the lock is free or taken.
    let (mut holder, mut reason) = (None, Text::default());
    run.steps_since(replay.start, |_, step| {
        let at = step.at_us / SECOND_US;
        if let Some(Message::Del { owner } | Message::DelIfMine { owner }) = step.delivered()
            && let Some(holder) = holder.filter(|&holder| holder != owner.client)
        {
            has_late_release = true;
            let template =
                if step.notes.is_empty() { strings::RELEASE_IGNORED } else { strings::DELETED_OTHER };
            reason = text!(template, reason, client = owner.client, holder, at);
        }
        for note in step.notes() {
            if let Note::Granted { owner, .. } | Note::Denied { owner, .. } = note {
                let choice = Choice::new(owner.client, matches!(note, Note::Granted { .. }), &reason);
                choices.extend((at > 0).then(|| choice.at(HitTarget::Node(owner.client.code()))));
            }
            match *note {
                Note::Granted { owner, .. } => {
                    holder = Some(owner.client);
                    reason = text!(strings::HELD, client = owner.client, at, until = at + LEASE_S);
                }
                Note::Expired { owner } => {
                    holder = None;
                    reason = text!(strings::EXPIRED, client = owner.client, at);
                }
                Note::Released { owner, whose } if owner != whose => holder = None,
                Note::Released { owner, .. } => {
                    holder = None;
                    reason = text!(strings::RELEASED, client = owner.client, at);
                }
                _ => {}
            }
        }
    });
    (choices, has_late_release)
}
