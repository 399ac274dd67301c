//! What a rule is for: the shortest run that is known to break a property without it.
//!
//! A lab stores them in a file, a line for each rule that can be left out: its id, then the property and the run, or a `-`
//! where no run was found. `faultscope rules LAB --search` writes the file anew, and a test replays it.

use faultscope_sim::{Property, RunText};

use crate::judge::check::{Faults, Judgement, TRIAL_STEPS_MAX, Trial};
use crate::judge::shrink::Shrunk;
use crate::judge::verdict::judged;
use crate::lab::schema::{Settings, WITHOUT};
use crate::lab::{Lab, Standing, Variant};
use crate::run::session::Session;

/// How long each run of a search is, in microseconds: behind its faults there is time for what must happen some day.
pub const UNTIL_US: u64 = 20_000_000;
/// How many broken runs are shortened, those with the fewest actions first.
const SHORTENED_MAX: usize = 3;

/// What is known of a rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Need {
    /// The rule's id.
    pub rule: &'static str,
    /// The property that breaks without it, and the text of a short run in which it does; none where none was found.
    pub found: Option<(&'static str, &'static str)>,
}

/// What is known of each rule that can be left out, in the machine's order.
pub fn known(lab: &Lab) -> impl Iterator<Item = Need> {
    lab.needs.lines().filter_map(|line| {
        let mut words = line.split_whitespace();
        Some(Need { rule: words.next()?, found: words.next().zip(words.next()) })
    })
}

/// The run that is stored for a rule, if it still breaks its property without the rule and keeps it with it.
pub fn stored(lab: &'static Lab, rule: &str) -> Option<(&'static str, RunText)> {
    let (property, run) = known(lab).find(|need| need.rule == rule)?.found?;
    let run: RunText = run.parse().ok()?;
    let with = following(&played(lab, &run)?, rule);
    (breaks(lab, &run, property) && !breaks(lab, &with, property)).then_some((property, run))
}

/// The rules of a lab that can be left out in one of its right variants, in order.
pub fn rules(lab: &Lab) -> Vec<&'static str> {
    let mut rules: Vec<&'static str> = Vec::new();
    for variant in right(lab) {
        for setting in variant.settings().iter().filter(|setting| setting.key == WITHOUT) {
            rules
                .extend(setting.kind.rules().iter().filter(|rule| !rules.contains(rule)).collect::<Vec<_>>());
        }
    }
    rules
}

fn right(lab: &Lab) -> impl Iterator<Item = &'static dyn Variant> {
    lab.variants.iter().copied().filter(|variant| variant.about().standing == Standing::Right)
}

/// Trials of each right variant without the rule, for one seed: under random faults, but for seed 0, which has none.
pub fn trials(lab: &'static Lab, rule: &str, seed: u64) -> Vec<Trial> {
    let trial = |variant: &'static dyn Variant| {
        let schema = variant.settings();
        let setting = schema.iter().find(|setting| setting.key == WITHOUT)?;
        let mut settings = Settings::defaults(&schema);
        settings.set(WITHOUT, setting.read(rule)?);
        let faults = if seed == 0 { Faults::None } else { Faults::Random(seed) };
        Some(Trial { lab, variant, settings, seed, faults, until_us: UNTIL_US })
    };
    right(lab).filter_map(trial).collect()
}

/// The shortest run among some that broke a claimed property, each made shorter, and what it breaks.
pub fn shortest(mut broken: Vec<(Trial, Judgement)>) -> Option<(&'static str, Shrunk)> {
    let actions =
        |judgement: &Judgement| judgement.broken().map(|judged| judgement.run_to(judged).actions.len()).min();
    broken.sort_by_key(|(trial, judgement)| (actions(judgement), trial.seed));
    broken.truncate(SHORTENED_MAX);
    let shrunk = broken.iter().flat_map(|(trial, judgement)| {
        judgement.broken().map(|judged| (judged.id, trial.shrink(judgement, judged)))
    });
    shrunk.min_by_key(|(_, shrunk)| size(&shrunk.run))
}

/// The stored runs of the naive variants that are right ones without this rule, each with a claim that it breaks.
pub fn stored_breaks(lab: &'static Lab, rule: &str) -> Vec<(&'static str, RunText)> {
    let broken = |variant: &'static dyn Variant| {
        let Standing::Naive { broken_by: text, .. } = variant.about().standing else {
            return None;
        };
        let session = played(lab, &text.parse().ok()?)?;
        let properties = session.properties();
        let is_claimed = |property: &&Property| variant.claims(property.id);
        let property =
            properties.iter().filter(is_claimed).find(|property| judged(&session, property).is_broken())?.id;
        let (own, run) = (Settings::defaults(&variant.settings()), session.text_without_cursor());
        let is_for_it = own.left_out().eq([rule]) && !breaks(lab, &following(&session, rule), property);
        is_for_it.then_some((property, run))
    };
    lab.variants.iter().copied().filter_map(broken).collect()
}

/// The run of a session with a rule followed that it leaves out.
pub fn following(session: &Session, rule: &str) -> RunText {
    let mut run = session.text_without_cursor();
    let without: Vec<&str> = session.settings().left_out().filter(|id| *id != rule).collect();
    let without = if without.is_empty() { "none".to_owned() } else { without.join("+") };
    run.settings.retain(|(key, _)| key != WITHOUT);
    run.settings.push((WITHOUT.to_owned(), without));
    run
}

/// Whether a property breaks in a run, or within a while behind its last action.
pub fn breaks(lab: &'static Lab, run: &RunText, property: &str) -> bool {
    played(lab, run).is_some_and(|session| {
        let mut properties = session.properties().iter().filter(|known| known.id == property);
        properties.any(|property| judged(&session, property).is_broken())
    })
}

fn played(lab: &'static Lab, run: &RunText) -> Option<Session> {
    let mut session = Session::open(lab, run).ok()?;
    let last_us = run.actions.last().map_or(0, |pinned| pinned.pin.at_us);
    session.play_ahead(last_us.saturating_add(UNTIL_US), TRIAL_STEPS_MAX);
    Some(session)
}

/// By what runs are compared: their actions, then their letters.
pub fn size(run: &RunText) -> (usize, usize) {
    (run.actions.len(), run.to_string().len())
}

/// Whether a session's run leaves out a rule that its variant has, so that it is none of the variant's own.
pub fn left_out(session: &Session) -> Vec<&'static str> {
    let own = Settings::defaults(session.schema());
    session.settings().left_out().filter(|rule| !own.left_out().any(|known| known == *rule)).collect()
}
