//! Tests of the lab's monitors, experiments and on-call scenarios.

mod diagram;
mod postmortem;
mod skills;

use std::collections::BTreeSet;

use faultscope_conformance::testing::{
    all_series, body_of, machine_of, mean_and_error, observe, oracle_trials, reference_value, render_options,
    session_at, trial_values, violated_properties,
};
use faultscope_core::NodeId;
use faultscope_framework::run::session::Session;
use faultscope_lab::appearance::{RenderOptions, ScreenClass};
use faultscope_lesson::{Lesson, Player};
use faultscope_protocol::incident::{
    Console, ConsoleEvent, Customer, IncidentNode, MONITOR_ID, OperatorAction, Reply, Service, hosts,
};
use faultscope_scene::Theme;
use faultscope_sim::{Action, ActiveFault, KeyedRandom, StepKind};
use lab_incident::{EXPERIMENTS, LAB};

faultscope_conformance::tests!(lab_incident::LAB);

/// An oracle that classifies failed requests from a run's actions and replies. It shares no code with the
/// monitors.
#[derive(Default)]
struct Oracle {
    /// The distinct times at which actions were applied.
    action_times_us: Vec<u64>,
    /// Whether a request failed long after all faults healed, or after the crash of a single host.
    must_be_violated: bool,
    /// Whether a request failed with at most one recent action.
    may_be_violated: bool,
}

impl Oracle {
    fn from_run_spec(spec: &str, needed_us: u64) -> Self {
        let mut oracle = Self::default();
        observe(&LAB, spec, TRIAL_US, |state, step| {
            if step.action.is_some() && oracle.action_times_us.last() != Some(&step.at_us) {
                oracle.action_times_us.push(step.at_us);
            }
            let reply = body_of(step, StepKind::Reply);
            if !matches!(reply, Some(Reply::Failed | Reply::Unanswered)) {
                return;
            }
            let actions_within =
                |us: u64| oracle.action_times_us.iter().filter(|at_us| **at_us + us >= step.at_us).count();
            let (action_count, faults) = (oracle.action_times_us.len(), state.world.active_faults());
            let is_one_host =
                matches!(faults[..], [ActiveFault::Down(id)] if id.number() > 2 && !id.is_client());
            oracle.must_be_violated |= faults.is_empty() && actions_within(2 * needed_us) == 0;
            oracle.must_be_violated |= is_one_host && action_count == 1;
            oracle.may_be_violated |= actions_within(needed_us) <= 1;
        });
        oracle
    }
}

const TRIAL_US: u64 = 20_000_000;

#[test]
fn monitors_agree_with_oracle() {
    let mut violated = BTreeSet::new();
    for trial in oracle_trials(&LAB, &[], 8, TRIAL_US) {
        let (variant, seed) = (trial.variant, trial.seed);
        let needed_us = variant.settle_time_us(&trial.settings);
        let single_crash =
            format!("incident:{};r1;s{seed};@{}crash.n3", variant.info().id, 1_000_000 + seed * 997);
        for spec in [trial.spec().to_string(), single_crash] {
            let is_violated = violated_properties(&LAB, &spec, TRIAL_US / 1_000_000).contains(&"masked");
            let oracle = Oracle::from_run_spec(&spec, needed_us);
            assert!(!oracle.must_be_violated || is_violated, "the monitor missed a violation: {spec}");
            assert!(
                !is_violated || oracle.may_be_violated,
                "the monitor reported a spurious violation: {spec}"
            );
            if is_violated {
                violated.insert(variant.info().id);
            }
        }
    }
    assert_eq!(violated, BTreeSet::from(["no-redundancy"]));
}

/// The trials do not have access to the formulas. The availability formula must fail for correlated crashes.
#[test]
fn availability_matches_formula_unless_failures_correlate() {
    for line in all_series(EXPERIMENTS, "incident-availability", &[]) {
        let ((mean, error), expected) = (mean_and_error(&trial_values(&line, 24)), reference_value(&line));
        let tolerance = 4.0 * error + 0.002;
        let is_correlated = line.name.contains("z1");
        assert_eq!(
            (mean - expected).abs() > tolerance,
            is_correlated,
            "{}: {mean}, not {expected} ± {tolerance}",
            line.name
        );
    }
}

// On-call scenarios.

/// The duration of each scenario, from the alert onwards.
const SCENARIO_US: u64 = 12_000_000;
const POLL_US: u64 = 200_000;

/// Returns a day's on-call lesson. A day without one uses Monday's, with its own fault, seed and solution.
fn on_call_lesson(day: &str) -> Lesson {
    let text_of = |day: &str| LAB.lesson(&format!("oncall-{day}")).expect("the lesson should exist").text;
    let like_monday = |seed: u64, remedy: &str| {
        text_of("monday")
            .replace("monday", day)
            .replace(";s1;", &format!(";s{seed};"))
            .replace("solve do do.c2.restart.n7", &format!("solve do do.c2.{remedy}"))
    };
    let text = match day {
        "tuesday" => like_monday(2, "drain.n4"),
        "wednesday" => like_monday(3, "rollback"),
        _ => text_of(day).to_owned(),
    };
    Lesson::parse(&text).expect("the lesson should parse")
}

/// Returns each on-call lesson at its last step, where the alert has arrived and the diagram is hidden.
fn on_call_scenarios() -> impl Iterator<Item = (&'static str, Session)> {
    ["monday", "tuesday", "wednesday", "thursday", "friday"].into_iter().map(|day| {
        let lesson = on_call_lesson(day);
        let (mut session, mut player) = Player::new(&LAB, &lesson).expect("the lesson's run should open");
        while player.next(&mut session).expect("the lesson step should play") {}
        assert!(lesson.steps.last().is_some_and(|step| step.hides_diagram), "{day}");
        // The link names the day, and the only other actions are the console's poor connection.
        let link = session.spec().to_string();
        assert!(link.contains(&format!("do.n2.scenario.{day}")), "{link}");
        assert_eq!(session.run().actions().len(), lesson.run.actions.len() + 1, "{link}");
        (day, session)
    })
}

fn console(session: &Session) -> &Console {
    let mut clients = session.world().clients();
    let console = clients.find_map(|node| match node.machine::<IncidentNode>() {
        Some(IncidentNode::Console(console)) => Some(console),
        _ => None,
    });
    console.expect("the run should have a console")
}

fn failed_requests(session: &Session) -> u32 {
    match machine_of(session, NodeId::client(1)) {
        IncidentNode::Customer(Customer { failed, .. }) => *failed,
        _ => panic!("c1 is not a customer"),
    }
}

/// An operator policy based only on the console and its own earlier actions.
///
/// Rolls back a deployment; restarts the host named in the logs, or drains it if it is unresponsive or was
/// already restarted; and dismisses the alert if no request fails.
fn informed_policy(
    console: &Console,
    history: &[(u64, OperatorAction)],
    now_us: u64,
) -> Option<OperatorAction> {
    let (_, report) = console.report.as_ref()?;
    let has_entry = |event: ConsoleEvent| console.lines.iter().any(|line| line.event == event);
    let is_new = |action: OperatorAction| history.iter().all(|(_, other)| *other != action).then_some(action);
    // Give the previous action time to take effect.
    if history.last().is_some_and(|(at_us, _)| now_us < at_us + 2_500_000) {
        return None;
    }
    let alert = console.lines.iter().rfind(|line| line.event.is_alert())?;
    if has_entry(ConsoleEvent::Deployed)
        || console.lines.iter().any(|line| matches!(line.event, ConsoleEvent::Crashed(_)))
    {
        return is_new(OperatorAction::Rollback);
    }
    // Consider only log entries written after the previous action.
    let since_us = history.last().map_or(0, |(at_us, _)| at_us.cast_signed() + 600_000);
    let named = console.lines.iter().rev().find_map(|line| match line.event {
        ConsoleEvent::CallFailed(host) if line.written_us > since_us => Some(host),
        _ => None,
    });
    match (named, alert.event) {
        (Some(host), _) => {
            let responded = report.hosts.iter().any(|(other, responded, _)| *other == host && *responded);
            let restart = is_new(OperatorAction::Restart(host)).filter(|_| responded);
            restart.or_else(|| is_new(OperatorAction::Drain(host)))
        }
        (None, ConsoleEvent::Unresponsive(_)) if report.failed == 0 => is_new(OperatorAction::Dismiss),
        _ => None,
    }
}

/// Returns `count` random actions at random times, as a baseline.
fn random_actions(seed: u64, count: usize) -> Vec<(u64, OperatorAction)> {
    let draw = |purpose, index: usize, below| KeyedRandom::new(seed, purpose, 0, index as u64).below(below);
    let hosts: Vec<NodeId> = hosts().collect();
    let mut actions: Vec<(u64, OperatorAction)> = (0..count)
        .map(|index| {
            let host = hosts[draw("host", index, hosts.len() as u32) as usize];
            let action = match draw("order", index, 5) {
                0 => OperatorAction::Restart(host),
                1 => OperatorAction::Drain(host),
                2 => OperatorAction::Rollback,
                3 => OperatorAction::Add(Service::Shop),
                _ => OperatorAction::Dismiss,
            };
            (u64::from(draw("time", index, 30)) * POLL_US, action)
        })
        .collect();
    actions.sort();
    actions
}

fn submit_action(session: &mut Session, action: OperatorAction) {
    let tokens = match action {
        OperatorAction::Restart(host) => vec!["restart".to_owned(), host.to_string()],
        OperatorAction::Drain(host) => vec!["drain".to_owned(), host.to_string()],
        OperatorAction::Rollback => vec!["rollback".to_owned()],
        OperatorAction::Add(_) => vec!["add".to_owned(), "shop".to_owned()],
        OperatorAction::Dismiss => vec!["dismiss".to_owned()],
    };
    session
        .apply_action(Action::Command { node: NodeId::client(2), tokens })
        .expect("the action should be accepted");
}

/// Returns whether redundancy is restored, or the alert was dismissed and no request has failed.
fn is_resolved(session: &Session) -> bool {
    let monitor = session.world().node(MONITOR_ID).and_then(|node| node.machine());
    let is_restored =
        matches!(monitor, Some(IncidentNode::Monitor(monitor)) if monitor.incident.restored_us.is_some());
    is_restored || console(session).is_dismissed && failed_requests(session) == 0
}

/// Runs a scenario, polling `decide` for an action at each interval.
///
/// Returns the actions taken, the number of failed requests and the number of polls at which the incident was
/// unresolved.
fn run_scenario(
    mut session: Session,
    mut decide: impl FnMut(&Console, &[(u64, OperatorAction)], u64) -> Option<OperatorAction>,
) -> (Vec<(u64, OperatorAction)>, u32, u32) {
    let (start_us, mut history, mut open_polls) = (session.now_us(), Vec::new(), 0);
    for poll in 0..=SCENARIO_US / POLL_US {
        let now_us = start_us + poll * POLL_US;
        session.play_ahead(now_us, u64::MAX);
        session.seek_time(now_us);
        open_polls += u32::from(!is_resolved(&session));
        if let Some(action) = decide(console(&session), &history, now_us) {
            history.push((now_us, action));
            submit_action(&mut session, action);
        }
    }
    (history, failed_requests(&session), open_polls)
}

/// The informed policy loses fewer requests or, if none fail, resolves sooner. Neither policy knows the
/// fault.
#[test]
#[ignore = "slow"]
fn informed_operator_beats_random_actions() {
    let random_trials = 24;
    let mut count = 0;
    for (scenario, session) in on_call_scenarios() {
        let start_us = session.now_us();
        let (actions, failed, open_polls) = run_scenario(session.fork(), informed_policy);
        assert!((1..=2).contains(&actions.len()), "{scenario}: {actions:?}");
        let (mut all_failed, mut all_open) = (0, 0);
        for seed in 0..random_trials {
            let mut schedule = random_actions(seed, actions.len()).into_iter().peekable();
            let random_policy = |_: &Console, _: &[(u64, OperatorAction)], now_us: u64| {
                schedule.next_if(|(after_us, _)| start_us + after_us <= now_us).map(|(_, action)| action)
            };
            let (_, failed, open_polls) = run_scenario(session.fork(), random_policy);
            all_failed += failed;
            all_open += open_polls;
        }
        let informed = (failed * random_trials as u32, open_polls * random_trials as u32);
        assert!(
            informed < (all_failed, all_open),
            "{scenario}: {actions:?}: {informed:?}, {all_failed} {all_open}"
        );
        count += 1;
    }
    assert_eq!(count, 5);
}

/// On a short phone screen, the monitor's only label line must show its role. The detection time runs from
/// the fault itself, as in the postmortem.
#[test]
fn diagram_shows_monitor_role_and_detection_time() {
    let render = |run: &str, until_us, (class, width, height)| {
        let session = session_at(&LAB, run, until_us);
        let frame = RenderOptions { class, ..render_options(&session, (width, height)) };
        faultscope_export::diagram_svg(&session, &frame, Theme::Light)
    };
    assert!(render("incident:whole;r1;s1", 600_000, (ScreenClass::Phone, 390.0, 300.0)).contains("Monitor"));
    let incident =
        render("incident:whole;r1;s1;@1000000crash.n3", 4_000_000, (ScreenClass::Desktop, 760.0, 520.0));
    assert!(incident.contains("Detect +0.46 s"), "{incident}");
}
