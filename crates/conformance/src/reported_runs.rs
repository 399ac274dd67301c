//! Regression tests of verdicts: the runs in `tests/reported_runs.txt`, a sample of swarm trials, a deadlock that
//! short trials missed, the impact figures in summaries, and bugs of real systems.

use faultscope_framework::analysis::{assumptions, verdict};
use faultscope_framework::lab::schema::MAX_DURATION_US;
use faultscope_framework::render::export;
use faultscope_framework::run::session::SessionEvent;
use faultscope_sim::ScheduledAction;

use crate::prelude::*;

pub(super) const CHECKS: &[Check] = &[
    per_lab!(reported_runs_get_the_right_verdict),
    per_lab!(swarm_violations_name_an_assumption),
    once!(swarm_draws_extremes_and_boundaries),
    once!(assumption_excuses_only_what_needs_it),
    once!(short_trials_decide_liveness),
    once!(transient_delays_are_not_liveness_failures),
    once!(product_timings_satisfy_assumptions),
    once!(violating_command_names_the_deciding_setting),
    per_lab!(bundled_runs_have_no_overridden_setting),
    once!(opened_link_reports_overridden_setting),
    once!(summary_reports_impact),
    once!(late_prewrite_is_refused),
    once!(reused_replica_id_loses_increments),
    once!(pbft_recovers_after_its_backups_were_cut_apart),
    once!(six_replicas_fork_with_quorums_of_three),
];

fn reported_runs_get_the_right_verdict(lab: &'static Lab) {
    let lines = include_str!("../reported_runs.txt").lines().filter(|line| !line.starts_with('#'));
    let mut problems = Vec::new();
    for (expected, spec) in lines.filter_map(|line| line.split_once(' ')) {
        if spec.split(':').next() != Some(lab.id) {
            continue;
        }
        let mut session = faultscope_labs::open(spec).unwrap_or_else(|error| panic!("{spec}: {error}"));
        let outside = assumptions::summarize(&assumptions::violations(&session, u64::MAX), Lang::En);
        if expected != "outside" {
            session.advance(15_000_000, 1_000_000);
        }
        let results =
            session.properties().iter().map(|property| verdict::evaluate_property(&session, property));
        let violated: Vec<&str> = results
            .filter(|result| result.is_claimed && result.is_violated())
            .map(|result| result.id)
            .collect();
        let is_right = match expected {
            "holds" => violated.is_empty() && outside.is_none(),
            "outside" => outside.is_some(),
            _ if expected.starts_with("keeps:") => session.properties().iter().any(|property| {
                expected.strip_prefix("keeps:") == Some(property.id)
                    && property.premise_count > 0
                    && !verdict::for_session(&session, property).is_violated()
            }),
            _ => expected.strip_prefix("violates:").is_some_and(|id| violated.contains(&id)),
        };
        if !is_right {
            problems.push(format!("expected {expected}, but {violated:?} violated and {outside:?}: {spec}"));
        }
    }
    assert!(problems.is_empty(), "{problems:#?}");
}

/// A lock without a lease deadlocks when its holder crashes, however soon after that the trial would end.
fn short_trials_decide_liveness() {
    let lab = faultscope_labs::lab("lock").expect("the catalogue should contain the lock lab");
    let variant = lab.variant("setnx").expect("the lock lab should have a variant without leases");
    let trials = || (0..10).map(|seed| trial(lab, variant, seed, 4_000_000));
    assert!(trials().all(|trial| trial.evaluate().violations().all(|result| result.id != "lock-granted")));
    let results: Vec<_> = trials().map(|trial| trial.with_settling_time().evaluate()).collect();
    assert!(results.iter().any(|result| result.violations().any(|result| result.id == "lock-granted")));
    assert!(
        results.iter().flat_map(|result| &result.properties).all(|result| !result.verdict.is_undecided())
    );
}

/// With random settings, faults and commands, a correct variant keeps each claim that needs no violated assumption.
/// Seeds are added until every claim has been judged often enough, so excuses cannot make the test pass.
fn swarm_violations_name_an_assumption(lab: &'static Lab) {
    const MAX_SEEDS: u64 = 200;
    let correct = lab.variants.iter().filter(|variant| variant.info().correctness == Correctness::Correct);
    for &variant in correct {
        let mut judged: BTreeMap<&str, u64> = BTreeMap::new();
        let is_enough = (0..MAX_SEEDS).any(|seed| {
            let swarm = trial(lab, variant, seed, 2_000_000).swarm(&[]).evaluate_swarm();
            let swarm = swarm.expect("a swarm trial should be valid");
            let is_complete = !swarm.result.hit_step_limit;
            let failure = swarm
                .required()
                .find(|result| result.is_violated() || is_complete && result.verdict.is_undecided());
            assert_eq!(failure, None, "{}", swarm.result.run);
            for result in swarm.result.properties.iter().filter(|result| result.is_claimed) {
                let is_judged = is_complete && !assumptions::is_excused(&swarm.violated, result.id);
                *judged.entry(result.id).or_default() += u64::from(is_judged);
            }
            judged.values().all(|count| *count >= by_tier(5, 20))
        });
        assert!(is_enough, "{}: too few runs judged a claim: {judged:?}", variant.info().id);
    }
}

/// The swarm draws instant disks, both ends of a range, both sides of a constraint, and early crashes.
fn swarm_draws_extremes_and_boundaries() {
    let lab = faultscope_labs::lab("commit").expect("the catalogue should contain the commit lab");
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
        let session = faultscope_labs::open(spec).unwrap_or_else(|error| panic!("{spec}: {error}"));
        let violated = assumptions::violations(&session, u64::MAX);
        assert!(!violated.is_empty(), "{spec}");
        assert_eq!(assumptions::is_excused(&violated, id), expected, "{spec}: {id}");
    }
}

/// A message from far in the latency's tail, a hint that was only just stored, a steady stream of hints or a slow retry
/// does not violate liveness.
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
        let session = faultscope_labs::open(&format!("{spec};t{steps}"));
        let session = session.unwrap_or_else(|error| panic!("{spec}: {error}"));
        for property in session.properties() {
            assert!(!verdict::for_session(&session, property).is_violated(), "{spec}: {}", property.id);
        }
    }
}

fn product_timings_satisfy_assumptions() {
    let serf = "detector:swim;r1;s1;latency_us=1000-1000;interval_us=1000000;ack_us=500000";
    let session = faultscope_labs::open(serf).expect("the run spec should open");
    assert_eq!(assumptions::violations(&session, u64::MAX), []);
}

fn violating_command_names_the_deciding_setting() {
    let session = faultscope_labs::open("incident:whole;r1;s1;check_us=100000;hold=7;@700000do.n4.hang");
    let violations = assumptions::violations(&session.expect("the run spec should open"), u64::MAX);
    let text = assumptions::summarize(&violations, Lang::En).unwrap_or_default();
    assert!(text.contains("“hang”") && text.ends_with("with check_us=100000"), "{text}");
}

fn summary_reports_impact() {
    let summarize = |spec: &str, seconds: u64| {
        let mut session = faultscope_labs::open(spec).unwrap_or_else(|error| panic!("{spec}: {error}"));
        session.advance(seconds * 1_000_000, 1_000_000);
        export::summary(&session, u64::MAX)
    };
    let figure = |summary: &export::RunSummary, id: &str| {
        let figure =
            summary.impact.iter().find(|figure| figure.id == id).expect("the figure should be reported");
        (figure.count, figure.total)
    };
    let is_satisfied = |summary: &export::RunSummary, id: &str| {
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

/// Plays a run for five seconds, and returns it with its English summary.
fn summarize_run(spec: &str) -> (Session, String) {
    let mut session = faultscope_labs::catalogue::open_at_start(spec).expect(spec);
    session.advance(5_000_000, u64::MAX);
    let summary = export::summary(&session, u64::MAX).format(Lang::En);
    (session, summary)
}

/// As in tikv/tikv#7364, a prewrite arrives after its transaction was rolled back.
fn late_prewrite_is_refused() {
    let spec = "isolation:percolator;r1;s1;automatic=off;@100000do.n4.next;@200000do.n4.next;\
        @201000hold.n4-n1.2;@400000do.n4.next;@450000do.n4.next;@500000do.n5.read;@1000000release.n4-n1.2;\
        @1100000do.n4.next;@1200000do.n4.next;@1300000do.n5.read";
    let (_, summary) = summarize_run(spec);
    assert!(summary.contains("atomic-commit: held") && summary.contains("Conflict 1 sent"), "{summary}");
    let (_, summary) = summarize_run(&spec.replace("=off", "=off;without=remember-rollback"));
    assert!(summary.contains("atomic-commit: violated"), "{summary}");
}

/// As in akka/akka-core#22150, a replica loses its disk and keeps its id. Five increments converge on 3.
fn reused_replica_id_loses_increments() {
    let (session, summary) = summarize_run(
        "crdt:counter;r1;s1;automatic=off;@1000do.n1.increment;@20000do.n1.increment;@40000do.n1.increment;\
         @200000cut.n1;@201000crash.n1;@202000wipe.n1;@203000restart.n1;@220000do.n1.increment;\
         @240000do.n1.increment;@400000heal",
    );
    assert!(
        summary.contains("FAILED (counts-every-update)") && summary.contains("disks lose data"),
        "{summary}"
    );
    for node in session.world().servers() {
        assert_eq!(session.variant().state(node)["value"], 3, "{}", node.id);
    }
}

/// The partition of hyperledger-archives/fabric#1917.
fn pbft_recovers_after_its_backups_were_cut_apart() {
    let (_, summary) =
        summarize_run("byzantine:pbft;r1;s1;traitors=0;@1000cut.n2.n3_n4;@1000cut.n3.n4;@3000000heal");
    for part in ["result: no claimed property is violated", "same-order: held", "answered: met"] {
        assert!(summary.contains(part), "{summary}");
    }
}

/// As in besu-eth/besu#1906, quorums of 2f + 1 need not intersect if there are more than 3f + 1 replicas.
fn six_replicas_fork_with_quorums_of_three() {
    let (_, summary) =
        summarize_run("byzantine:pbft;r1;s1;traitors=0;replicas=6;quorum=3;@1000cut.n1_n5_n6_c1");
    assert!(summary.contains("FAILED (same-order)") && summary.contains("replicas=6, quorum=3"), "{summary}");
}

fn opened_link_reports_overridden_setting() {
    for (link, notice) in [
        ("replication:quorum-ack;r1;s1;wait_for=4", "wait_for=4 cannot take effect with standbys=2"),
        ("detector:heartbeat;r1;s1;helpers=7", "helpers=7 cannot take effect with method=heartbeat"),
    ] {
        let events =
            faultscope_labs::catalogue::open_lenient(link).expect("the link should open").drain_events();
        assert_eq!(events.iter().map(|event| event.message(Lang::En)).collect::<Vec<_>>(), [notice]);
    }
}

/// Opening a run with an overridden setting would show a notice.
fn bundled_runs_have_no_overridden_setting(lab: &'static Lab) {
    let runs = lab.lessons.iter().flat_map(|source| crate::lesson_runs::run_specs(source.text));
    for link in runs.map(|run| run.to_string()).chain([lab.opening.to_owned()]) {
        let mut session = faultscope_labs::catalogue::open_at_start(&link).expect("the link should open");
        session.prepare_for_display();
        let events = session.drain_events();
        assert!(
            !events.iter().any(|event| matches!(event, SessionEvent::OverriddenSetting(_))),
            "{link}: {events:?}"
        );
    }
}
