//! Regression tests of verdicts, assumptions, swarm trials and the impact figures in summaries.

use faultscope_conformance::prelude::*;
use faultscope_framework::analysis::{assumptions, verdict};
use faultscope_lab::schema::MAX_DURATION_US;
use faultscope_sim::ScheduledAction;

/// A lock without a lease deadlocks when its holder crashes, however soon after that the trial would end.
#[test]
fn short_trials_decide_liveness() {
    let lab = faultscope_catalogue::lab("lock").expect("the catalogue should contain the lock lab");
    let variant = lab.variant("setnx").expect("the lock lab should have a variant without leases");
    let trials = || (0..10).map(|seed| trial(lab, variant, seed, 4_000_000));
    assert!(trials().all(|trial| trial.evaluate().violations().all(|result| result.id != "lock-granted")));
    let results: Vec<_> = trials().map(|trial| trial.with_settling_time().evaluate()).collect();
    assert!(results.iter().any(|result| result.violations().any(|result| result.id == "lock-granted")));
    assert!(
        results.iter().flat_map(|result| &result.properties).all(|result| !result.verdict.is_undecided())
    );
}

/// The swarm draws instant disks, both ends of a range, both sides of a constraint, and early crashes.
#[test]
fn swarm_draws_extremes_and_boundaries() {
    let lab = faultscope_catalogue::lab("commit").expect("the catalogue should contain the commit lab");
    let variant = lab.variants[0];
    let holds = variant.setting_constraints()[0].holds;
    let mut seen = [false; 6];
    for seed in 0..1_000 {
        let swarm = trial(lab, variant, seed, 20_000).swarm(&[]);
        let Some(SettingValue::Number(timeout_us)) = swarm.settings.get("vote_timeout_us") else {
            panic!("the commit lab should have a vote timeout")
        };
        let mut shorter = swarm.settings.clone();
        shorter.set("vote_timeout_us", SettingValue::Number(timeout_us - 1));
        let crashes_early = |first: &ScheduledAction| {
            matches!(first.action, Action::Crash { .. }) && first.time.at_us < 1_000
        };
        let found = [
            swarm.settings.get("disk_us") == Some(SettingValue::Range(0, 0)),
            swarm.settings.get("disk_us") == Some(SettingValue::Range(10_000_000, 10_000_000)),
            timeout_us == MAX_DURATION_US,
            holds(&swarm.settings) && !holds(&shorter),
            !holds(&swarm.settings),
            swarm.actions().first().is_some_and(crashes_early),
        ];
        seen.iter_mut().zip(found).for_each(|(seen, found)| *seen |= found);
    }
    assert_eq!(seen, [true; 6]);
}

#[test]
fn assumption_excuses_only_what_needs_it() {
    for (spec, id, expected) in [
        ("commit:2pc;r1;s1;vote_timeout_us=1000", "ac4", true),
        ("commit:2pc;r1;s1;vote_timeout_us=1000", "ac1", false),
        ("commit:3pc;r1;s1;vote_timeout_us=1000", "ac1", true),
        ("election:bully;r1;s1;answer_us=480000;disk_us=229999-229999", "same-leader", true),
        ("queue:acks-all;r1;s1;offset_commit=before", "none-skipped", false),
        ("queue:acks-all;r1;s1;offset_commit=before;@100000crash.c2", "none-skipped", true),
        ("queue:acks-all;r1;s1;offset_commit=before;@100000cut.c2", "none-skipped", true),
        ("queue:acks-all;r1;s1;offset_commit=before;@100000pause.c2", "none-skipped", false),
    ] {
        let session = faultscope_catalogue::open(spec).unwrap_or_else(|error| panic!("{spec}: {error}"));
        let violated = assumptions::violations(&session, u64::MAX);
        assert!(!violated.is_empty(), "{spec}");
        assert_eq!(assumptions::is_excused(&violated, id), expected, "{spec}: {id}");
    }
}

/// A message from far in the latency's tail, a hint that was only just stored, a steady stream of hints or a slow retry
/// does not violate liveness.
#[test]
fn transient_delays_are_not_liveness_failures() {
    for (spec, steps) in [
        ("saga:orchestrated;r1;s213;sellers=4;money=29;latency_shape=heavy;fifo=kept", 1_832),
        ("quorum:siblings;r1;s33;servers=6;patience_us=6250;@100000crash.n4;@300000restart.n4", 37_989),
        ("quorum:siblings;r1;s226;patience_us=6250;zones=2;@300000do.c1.write.4.2", 32_000),
        (
            "ring:rendezvous;r1;s1719;retry_us=1200000;\
             @0loss.1000000;@200000do.n4.leave;@300000loss.0;server_names=hosts;replication_factor=1;duplicate_ppm=3996",
            1_564,
        ),
    ] {
        let session = faultscope_catalogue::open(&format!("{spec};t{steps}"));
        let session = session.unwrap_or_else(|error| panic!("{spec}: {error}"));
        for property in session.properties() {
            assert!(!verdict::for_session(&session, property).is_violated(), "{spec}: {}", property.id);
        }
    }
}

#[test]
fn product_timings_satisfy_assumptions() {
    let serf = "detector:swim;r1;s1;latency_us=1000-1000;interval_us=1000000;ack_us=500000";
    let session = faultscope_catalogue::open(serf).expect("the run spec should open");
    assert_eq!(assumptions::violations(&session, u64::MAX), []);
}

#[test]
fn violating_command_names_the_deciding_setting() {
    let session = faultscope_catalogue::open("incident:whole;r1;s1;check_us=100000;hold=7;@700000do.n4.hang");
    let violations = assumptions::violations(&session.expect("the run spec should open"), u64::MAX);
    let text = assumptions::summarize(&violations, Lang::En).unwrap_or_default();
    assert!(text.contains("“hang”") && text.ends_with("with check_us=100000"), "{text}");
}

#[test]
fn summary_reports_impact() {
    let summarize = |spec: &str, seconds: u64| {
        let mut session = faultscope_catalogue::open(spec).unwrap_or_else(|error| panic!("{spec}: {error}"));
        session.advance(seconds * 1_000_000, 1_000_000);
        faultscope_export::summary(&session, u64::MAX)
    };
    let figure = |summary: &faultscope_export::RunSummary, id: &str| {
        let figure =
            summary.impact.iter().find(|figure| figure.id == id).expect("the figure should be reported");
        (figure.count, figure.total)
    };
    let is_satisfied = |summary: &faultscope_export::RunSummary, id: &str| {
        summary.verdicts.iter().any(|result| result.id == id && result.verdict.is_satisfied())
    };

    // The deposed site acknowledges writes for seconds after the few that are missing at the takeover.
    let split_brain = summarize("failover:active-passive-async;r1;s1;@1000000cut.n1_c1;@44000000heal", 50);
    assert!(figure(&split_brain, "writes_lost").0 > 100 && is_satisfied(&split_brain, "service-back"));
    assert!(split_brain.longest_gap.is_some_and(|(_, gap_us)| gap_us > 1_000_000));
    assert!(split_brain.format(Lang::En).starts_with("result: FAILED (acknowledged-survive)\n"));
    assert!(
        figure(&summarize("replication:async;r1;s1;@500000cut.n1.n2_n3;@900000crash.n1", 4), "writes_lost").0
            > 0
    );
    assert_eq!(
        figure(&summarize("replication:sync;r1;s1;@900000crash.n1;@2000000restart.n1", 4), "writes_lost").0,
        0
    );

    let livelock = summarize("queue:eligible-leader-replicas;r1;s1;work_us=200000", 10);
    let (processed, stored) = figure(&livelock, "records_processed");
    assert!(processed == 12 && stored > 300 && figure(&livelock, "records_reprocessed").0 == 10);

    let open_loop =
        summarize("balance:no-checks;r1;s1;requests=0;retries=0;@1000do.c1.rate.30;@1000000crash.n3", 4);
    let (failed, completed) = figure(&open_loop, "requests_failed");
    assert!(open_loop.commands == 1 && failed > 20 && completed > 100);

    assert!(is_satisfied(
        &summarize("incident:whole;r1;s1;@1000000cut.n2;@5000000heal", 6),
        "wrongly-blamed"
    ));
}

#[test]
fn opened_link_reports_overridden_setting() {
    for (link, notice) in [
        ("replication:quorum-ack;r1;s1;wait_for=4", "wait_for=4 cannot take effect with standbys=2"),
        ("detector:heartbeat;r1;s1;helpers=7", "helpers=7 cannot take effect with method=heartbeat"),
    ] {
        let events = faultscope_catalogue::open_lenient(link).expect("the link should open").drain_events();
        assert_eq!(events.iter().map(|event| event.message(Lang::En)).collect::<Vec<_>>(), [notice]);
    }
}
