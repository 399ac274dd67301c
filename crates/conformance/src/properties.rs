//! Tests that correct variants tolerate every fault they assume, naive variants fail as documented, and no
//! property holds vacuously.

use std::sync::Arc;

use faultscope_framework::analysis::check::TrialResult;
use faultscope_framework::analysis::explore::{ExploredProperty, Explorer};
use faultscope_framework::analysis::shrink::ShrunkRun;
use faultscope_framework::analysis::verdict::{InconclusiveReason, PropertyResult, PropertyVerdict};
use faultscope_framework::analysis::{assumptions, counterexample, verdict};
use faultscope_lab::config_builder::build_config;
use faultscope_lab::liveness_timeout_us;
use faultscope_lesson::lesson::counterexample_lessons;
use faultscope_sim::{Bounds, FaultKind, FnMonitor, Observation, Property, PropertyId, PropertyKind, Run};

use super::{has_workload, is_reference};
use crate::prelude::*;

/// The minimum number of steps in a run under random faults.
const MIN_STEPS: u64 = 2_000;

pub fn correct_variants_hold_under_random_faults(lab: &'static Lab) {
    for variant in variants(lab) {
        if variant.info().correctness != Correctness::Correct {
            continue;
        }
        let mut injected = BTreeSet::new();
        for seed in 0..by_tier(40, 200) {
            let result = evaluate_with_min_steps(lab, variant, seed);
            assert!(result.steps >= MIN_STEPS && !result.hit_step_limit, "{}", result.run);
            injected.extend(result.run.actions.iter().filter_map(|scheduled| scheduled.action.fault_kind()));
            assert_eq!(result.undecided().next(), None, "{}: a monitor exceeded its limit", result.run);
            for outcome in &result.properties {
                // A correct variant must not violate any checked property, claimed or not.
                assert!(
                    !outcome.is_violated(),
                    "{} violates a property: {outcome:?}",
                    result.counterexample(outcome)
                );
            }
        }
        let assumed: BTreeSet<FaultKind> = variant.info().assumptions.faults.iter().copied().collect();
        assert_eq!(
            injected,
            assumed,
            "{}: the injected faults differ from the assumed ones",
            qualified_name(lab, variant)
        );
    }
}

/// Configured message loss counts as a fault: it excuses liveness, and variants that tolerate loss must stay
/// safe.
pub fn correct_variants_hold_under_message_loss(lab: &'static Lab) {
    for variant in variants(lab).filter(|variant| variant.info().correctness == Correctness::Correct) {
        let tolerates_loss = variant.info().assumptions.faults.contains(&FaultKind::Loss);
        for loss_ppm in [10_000, 300_000, 1_000_000] {
            let mut trial = Trial { faults: FaultPlan::None, ..trial(lab, variant, 1, 30_000_000) };
            trial.settings.set("loss_ppm", SettingValue::Number(loss_ppm));
            let result = trial.evaluate();
            for outcome in result
                .properties
                .iter()
                .filter(|property| tolerates_loss || property.mode == PropertyKind::Eventually)
            {
                assert!(
                    !outcome.is_violated(),
                    "{} violates a property: {outcome:?}",
                    result.counterexample(outcome)
                );
            }
        }
    }
}

/// Runs a trial of at least `MIN_STEPS` steps. Variants differ in their steps per second.
fn evaluate_with_min_steps(lab: &'static Lab, variant: &'static dyn Variant, seed: u64) -> TrialResult {
    let mut extended = trial(lab, variant, seed, 10_000_000);
    loop {
        let result = extended.evaluate();
        if result.steps >= MIN_STEPS {
            return result;
        }
        extended.until_us *= 2;
        assert!(
            extended.until_us < 1_000_000_000,
            "{}: the run has too few steps",
            qualified_name(lab, variant)
        );
    }
}

/// A counterexample violates a claim of its naive variant, but no property of a correct variant that tolerates it.
///
/// Each line of `counterexamples.txt` is `VARIANT PROPERTY... [| FIX...]`. It lists exactly the properties that
/// the counterexample violates. A fix is a variant, optionally with `;KEY=VALUE`, that must withstand the same run
/// even if the run is outside its assumptions.
pub fn counterexamples_break_only_naive_variants(lab: &'static Lab) {
    let lines = data_lines(lab, "counterexamples.txt");
    let mut expectations: BTreeMap<&str, &str> =
        lines.iter().filter_map(|line| line.split_once(' ')).collect();
    let mut withstood = 0;
    for variant in variants(lab) {
        let Correctness::Naive { broken_by, .. } = variant.info().correctness else { continue };
        let spec: RunSpec = broken_by.parse().expect("the counterexample should parse");
        assert_eq!((&*spec.lab, &*spec.variant), (lab.id, variant.info().id), "{spec}");
        let mut session = Session::open(lab, &spec).unwrap_or_else(|error| panic!("{spec}: {error:?}"));
        let violated = violated_after_last_action(&mut session);
        assert!(violated.iter().any(|id| variant.claims(id)), "{spec} violates no claim: {violated:?}");
        let expectation = expectations.remove(variant.info().id).unwrap_or_default();
        let (expected, fixes) = expectation.split_once(" | ").unwrap_or((expectation, ""));
        assert_eq!(violated.join(" "), expected, "{spec} differs from its line in counterexamples.txt");
        for fix in fixes.split_whitespace() {
            let (id, setting) = fix.split_once(';').unwrap_or((fix, ""));
            let mut spec = RunSpec { variant: id.to_owned(), ..spec.clone() };
            spec.settings
                .extend(setting.split_once('=').map(|(key, value)| (key.to_owned(), value.to_owned())));
            let mut session = Session::open(lab, &spec).unwrap_or_else(|error| panic!("{spec}: {error:?}"));
            assert_eq!(violated_after_last_action(&mut session), [""; 0], "{spec}");
        }
        for correct in variants(lab).filter(|other| other.info().correctness == Correctness::Correct) {
            let spec = RunSpec { variant: correct.info().id.to_owned(), ..spec.clone() };
            // Another of the lab's protocols may lack the run's nodes or commands.
            let Ok(mut session) = Session::open(lab, &spec) else { continue };
            let violated = violated_after_last_action(&mut session);
            let is_tolerated = assumptions::violations(&session, u64::MAX).is_empty();
            assert!(!is_tolerated || violated.is_empty(), "{spec} violates {violated:?}");
            withstood += usize::from(is_tolerated);
        }
    }
    assert!(withstood > 0, "no correct variant tolerates any counterexample");
    assert!(expectations.is_empty(), "counterexamples.txt lists unknown naive variants: {expectations:?}");
}

/// Plays until ten seconds after the last action, and returns the violated safety and liveness properties.
fn violated_after_last_action(session: &mut Session) -> Vec<&'static str> {
    let last_us = session.run().actions().last().map_or(0, |scheduled| scheduled.time.at_us);
    session.play_ahead(last_us + 10_000_000, 500_000);
    let is_violated = |property: &&Property| verdict::for_session(session, property).is_violated();
    session.properties().iter().filter(is_violated).map(|property| property.id).collect()
}

/// In each lab, a violation found under random faults shrinks to a run that still violates the property.
pub fn shrinking_preserves_violation(lab: &'static Lab) {
    let naive = lab.variants.iter().filter(|variant| variant.info().correctness != Correctness::Correct);
    let trials = naive.flat_map(|variant| (0..5).map(|seed| trial(lab, *variant, seed, 10_000_000)));
    // Some flaws show only under long faults or the lab's own, which the mixed plan includes.
    let mixed = trials.clone().map(|trial| Trial { faults: FaultPlan::Mixed(trial.seed), ..trial });
    let found = trials.chain(mixed).find_map(|trial| {
        let result = trial.evaluate();
        let outcome = result.violations().next()?.clone();
        Some((trial, result, outcome))
    });
    let (trial, result, outcome) = found.unwrap_or_else(|| panic!("{}: no violation found", lab.id));
    assert_shrunk_run_violates(lab, &trial, &result, &outcome);
}

/// Asserts that the shrunk run spec, as the CLI prints it, opens and shows the violation at its cursor.
fn assert_shrunk_run_violates(
    lab: &'static Lab,
    trial: &Trial,
    result: &TrialResult,
    outcome: &PropertyResult,
) {
    let ShrunkRun { run, verdict, .. } = trial.shrink(result, outcome);
    assert!(run.actions.len() <= result.counterexample(outcome).actions.len());
    let session = open_link(lab, &run.to_string()).unwrap_or_else(|error| panic!("{run}: {error:?}"));
    let (PropertyVerdict::Violated { step, evidence, .. }, Some(cursor)) = (&verdict, run.cursor) else {
        let property = session
            .properties()
            .iter()
            .find(|property| property.id == outcome.id)
            .expect("the property should exist");
        assert!(matches!(verdict, PropertyVerdict::Unmet { .. }), "{run}: {verdict:?}");
        return assert!(
            matches!(verdict::for_session(&session, property), PropertyVerdict::Unmet { .. }),
            "{run}"
        );
    };
    assert_eq!(*step, cursor);
    let is_violated_at = |step| {
        let properties = session.run().state_after(step).properties;
        properties.iter().find(|property| property.id == outcome.id).map(Property::is_violated)
    };
    assert_eq!((is_violated_at(cursor - 1), is_violated_at(cursor)), (Some(false), Some(true)), "{run}");
    for lang in Lang::ALL {
        let description = trial.lab.describe_evidence(outcome.id, evidence, lang);
        assert!(
            !description.is_empty() && !description.contains(['{', '}']),
            "{run}: {description:?} from {evidence:?}"
        );
    }
}

/// Without faults, a correct variant serves requests and satisfies its properties non-vacuously.
pub fn correct_variants_make_progress_without_faults(lab: &'static Lab) {
    let duration_s = 60;
    for variant in variants(lab) {
        if variant.info().correctness != Correctness::Correct {
            continue;
        }
        // Clients without a workload make a request only when told to.
        let command = variant.commands().iter().find(|command| command.target.is_client());
        let faults = command.filter(|_| !has_workload(variant)).map_or(FaultPlan::None, |command| {
            let spec = format!("{};r1;s1;@1000do.c1.{}", qualified_name(lab, variant), command.name);
            FaultPlan::Scheduled(open_link(lab, &spec).expect("the run should open").spec().actions)
        });
        let fault_free = Trial { faults, ..trial(lab, variant, 1, duration_s * 1_000_000) };
        let result = fault_free.evaluate();
        let name = qualified_name(lab, variant);
        let [ok, fail, info] = result.replies;
        // A lab without a workload has few requests; the premise counts below show that it was exercised.
        let is_idle = !has_workload(variant);
        assert!(
            is_idle || (ok > 0 && ok + fail >= 1_000 * duration_s / 60),
            "{name} answers {ok} ok, {fail} fail, {info} info"
        );
        for outcome in &result.properties {
            assert!(!outcome.is_violated(), "{name}: {outcome:?}");
            if outcome.mode != PropertyKind::Sometimes {
                assert!(outcome.premises > 0, "{name}: the premise of {} never held", outcome.id);
            }
            if outcome.mode == PropertyKind::Eventually {
                assert!(outcome.verdict.is_satisfied(), "{name}: {} is not met without faults", outcome.id);
            }
        }
    }
}

/// Every variant claims a property, every claim is checked, and every lab has both correct and naive
/// variants.
pub fn every_lab_checks_correct_and_naive_variants(lab: &'static Lab) {
    let mut counts = [0; 2];
    for variant in variants(lab) {
        let is_naive = usize::from(variant.info().correctness != Correctness::Correct);
        counts[is_naive] += 1;
        let checked = trial(lab, variant, 1, 1).evaluate();
        let ids: BTreeSet<&str> = checked.properties.iter().map(|outcome| outcome.id).collect();
        for claim in variant.info().claims {
            assert!(
                ids.contains(claim.as_str()),
                "{} claims {claim}, which is not checked",
                qualified_name(lab, variant)
            );
        }
        assert!(!variant.info().claims.is_empty(), "{} claims nothing", qualified_name(lab, variant));
    }
    let [correct, naive] = counts;
    assert!(correct > 0 && naive > 0, "{correct} correct and {naive} naive variants");
}

/// An unsatisfied liveness property is unmet once all faults have healed. Before that it is inconclusive,
/// with a reason.
pub fn liveness_is_decided_only_after_healing(lab: &'static Lab) {
    let never = || {
        Property::new(
            PropertyId::unchecked("never"),
            PropertyKind::Eventually,
            FnMonitor::boxed((), |(), _, _| Observation::NotApplicable),
        )
    };
    let mut active_faults = BTreeSet::new();
    for variant in variants(lab) {
        let name = qualified_name(lab, variant);
        let trial = trial(lab, variant, 1, 10_000_000);
        let needed_us = liveness_timeout_us(variant, &trial.settings);
        let config = Arc::new(build_config(variant, &trial.settings, trial.seed, false));
        let mut run = Run::new(config, trial.actions());
        let mut early = BTreeSet::new();
        run.play_with_observer(trial.until_us, 500_000, |state, _| {
            match verdict::evaluate(&never(), state, state.world.now_us(), false, needed_us) {
                PropertyVerdict::Inconclusive(reason) => {
                    if early.insert(reason.describe(Lang::En.into())) {
                        for lang in Lang::ALL {
                            let description = reason.describe(lang.into());
                            assert!(!description.contains(['{', '}']), "{description}");
                        }
                    }
                    if let InconclusiveReason::FaultActive(fault) = reason {
                        active_faults.insert(fault);
                    }
                }
                end => assert!(matches!(end, PropertyVerdict::Unmet { .. }), "{name}: {end:?}"),
            }
        });
        assert!(!early.is_empty(), "{name}");
        assert_eq!(run.head().world.active_faults(), [], "{name}: every fault should be healed");
        let healed_us = run.head().world.last_intervention_us();
        let verdict_at =
            |end_us, is_over| verdict::evaluate(&never(), run.head(), end_us, is_over, needed_us);
        let last_us = healed_us + needed_us;
        assert!(matches!(verdict_at(last_us, false), PropertyVerdict::Unmet { quiet_us: Some(_) }), "{name}");
        assert!(
            matches!(
                verdict_at(last_us - 1, false),
                PropertyVerdict::Inconclusive(InconclusiveReason::TooSoon { .. })
            ),
            "{name}"
        );
        let manual = Arc::new(build_config(variant, &trial.settings, trial.seed, true));
        let mut manual = Run::new(manual, Vec::new());
        // Nodes boot even in manual mode.
        manual.play_with_observer(0, 500_000, |_, _| ());
        let end = verdict::evaluate(&never(), manual.head(), u64::MAX, true, needed_us);
        assert_eq!(end, PropertyVerdict::Inconclusive(InconclusiveReason::ManualSchedule), "{name}");
    }
    assert!(!is_reference(lab) || active_faults.len() > 5, "{active_faults:?}");
}

/// Starting shortly before the stored violation, the web app's default search finds a violation unaided.
pub fn search_finds_violations_of_naive_variants(lab: &'static Lab) {
    let mut count = 0;
    for variant in variants(lab) {
        let Some(spec) = counterexample::run_before_violation(lab, variant) else { continue };
        let session = Session::open(lab, &spec).unwrap_or_else(|error| panic!("{spec}: {error:?}"));
        // The web app's default bounds.
        let bounds = Bounds { crashes: Some(1), timers: Some(6), ..Bounds::default() };
        let mut search = Explorer::new(&session, bounds);
        search.run(50_000);
        let explored = search.results();
        let is_found = |property: &ExploredProperty| {
            property.is_claimed
                && property.is_violated()
                && property.run.as_ref().is_none_or(|run| run.is_reproduced)
        };
        assert!(explored.iter().any(is_found), "{}: {spec}: {explored:#?}", qualified_name(lab, variant));
        count += 1;
    }
    assert!(!is_reference(lab) || count > 0);
}

/// *Watch it fail* reaches its violation, and the goal of *Break it yourself* is met by the stored run but
/// not by waiting.
pub fn generated_challenge_lessons_pass(lab: &'static Lab) {
    let mut failures = Vec::new();
    for variant in variants(lab) {
        for source in counterexample_lessons::sources(variant) {
            let name = format!("{}, {}", qualified_name(lab, variant), source.id);
            let text = counterexample_lessons::lesson_text(lab, variant, source)
                .unwrap_or_else(|| panic!("{name}: no violation found"));
            let verified = Lesson::parse(&text).and_then(|lesson| Player::verify(lab, &lesson));
            failures.extend(verified.err().map(|error| format!("{name}: {error}\n{text}")));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}
