//! Tests of binaries: their streams, failures and time travel.

use std::cell::Cell;
use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};

use faultscope_testing::modules::{self, Behavior};

use super::diagnosis::diagnose;
use super::{Loaded, Registry, Stop};
use crate::streams::Streams;
use crate::wake_timer::WAKE_TIMER;
use crate::{BootParams, Effect, Event, FailureKind, Process, Program};

thread_local! {
    /// The number of inputs that this thread has executed, including replays.
    pub(super) static EXECUTIONS: Cell<usize> = const { Cell::new(0) };
}

const PING: Event<'_> = Event::Message { src: "c1", body: r#"{"type":"ping","msg_id":7}"# };

fn load(bytes: &[u8]) -> Program {
    let Poll::Ready(digest) = pin!(super::load(bytes)).poll(&mut Context::from_waker(Waker::noop())) else {
        panic!("loading should not wait");
    };
    Program::binary(&digest.unwrap())
}

fn boot(program: &Program, cluster_size: usize, seed: u32) -> Process {
    let node_ids = &Vec::from_iter((0..cluster_size).map(|index| format!("n{index}")));
    program.boot(0, &BootParams { id: "n0", node_ids, stored: None, seed, retained_bytes: 0 })
}

fn messages(parts: &[&str]) -> Result<Vec<Effect>, Stop> {
    let (mut streams, mut effects) = (Streams::default(), Vec::new());
    let node_ids = &["n0".to_owned(), "n1".to_owned()];
    parts.iter().try_for_each(|part| streams.read_messages(part.as_bytes(), "n0", node_ids, &mut effects))?;
    Ok(effects)
}

#[test]
fn messages_to_the_simulator_are_writes_and_reports() {
    let parse = |fields: &str| messages(&[r#"{"src":"n0","dest":"faultscope","body":{"#, fields, "}}\n"]);
    let status = |role, votes: &[&str]| {
        Effect::Status(crate::Status {
            term: 3,
            role,
            votes: votes.iter().map(ToString::to_string).collect(),
        })
    };
    let applied = |term| Effect::Applied { index: 7, value: r#""x""#.into(), term };
    for (fields, effect) in [
        (r#""type":"persist","value":[1e400, null]"#, Effect::Persist("[1e400, null]".into())),
        (r#""value":"x","index":7,"type":"applied""#, applied(None)),
        (r#""type":"applied","index":7,"value":"x","term":null"#, applied(None)),
        (r#""type":"applied","index":7,"value":"x","term":2"#, applied(Some(2))),
        (r#""type":"restored","index":10"#, Effect::Restored(10)),
        (r#""type":"status","term":3,"role":"follower""#, status(crate::Role::Follower, &[])),
        (r#""type":"status","term":3,"role":"leader","votes":null"#, status(crate::Role::Leader, &[])),
        (
            r#""type":"status","term":3,"role":"candidate","votes":["n1"]"#,
            status(crate::Role::Candidate, &["n1"]),
        ),
    ] {
        assert_eq!(parse(fields), Ok(vec![effect]));
    }
    for fields in [
        r#""type":"save","value":1"#,
        r#""type":"persist""#,
        r#""type":"applied","index":-1,"value":1"#,
        r#""type":"applied","index":1,"value":1,"term":"2""#,
        r#""type":"restored","index":"1""#,
        r#""type":"status","term":3,"role":"Leader""#,
        r#""type":"status","term":3,"role":"leader","votes":["n2"]"#,
        r#""type":"status","term":3,"role":"leader","votes":["n1","n1"]"#,
    ] {
        assert_eq!(parse(fields), Err(Stop::InvalidReport(format!("{{{fields}}}"))));
    }
}

#[test]
fn streams_become_effects() {
    for module in [modules::go, modules::plain] {
        let start = boot(&load(&module(Behavior::Echo)), 1, 1);
        assert_eq!((start.effects(), start.failure()), (&[][..], None));
        let body = r#"{"type":"ping_ok","in_reply_to":7}"#.into();
        let reply =
            Effect::Send { src: None, dest: "c1".into(), kind: "ping_ok".into(), is_reply: true, body };
        assert_eq!(start.handle(5, &PING).effects(), [Effect::Log("handled a request".into()), reply]);
    }
}

#[test]
fn a_deadline_becomes_a_timer() {
    let start = boot(&load(&modules::go(Behavior::Ticker)), 1, 1);
    let set_back = crate::ClockReading { wall_us: 100_000 - 86_400_000_000, offset_us: -86_400_000_000 };
    let timer = Event::Timer(WAKE_TIMER);
    for process in [&start, &start.handle(100_000, &timer), &start.handle(set_back, &timer)] {
        assert!(
            matches!(process.effects(), [Effect::Log(_), Effect::SetTimer(_, 100_000..100_010)]),
            "{:?}",
            process.effects()
        );
    }
}

#[test]
fn split_lines_are_joined_and_bodies_are_unchanged() {
    let body = r#"{"id": 340282366920938463463374607431768211455, "in_reply_to":null,"a":{"type":"}"}}"#;
    let expected = Effect::Send {
        src: None,
        dest: "lin-kv".into(),
        kind: String::new(),
        is_reply: false,
        body: body.into(),
    };
    assert_eq!(
        messages(&[r#" { "body" : "#, body, r#" , "src":"n0","dest":"lin-kv"}"#, "\r\n{"]),
        Ok(vec![expected])
    );
}

#[test]
fn invalid_lines_are_quoted() {
    let check =
        |line: &str, stop: fn(String) -> Stop| assert_eq!(messages(&[line, "\n"]), Err(stop(line.into())));
    for line in ["", "你好", "[1]", "{", r#"{"src":"n0","dest":"c1","body":{}}{}"#] {
        check(line, Stop::NotJson);
    }
    for line in [
        "{}",
        r#"{"dest":"c1","body":{}}"#,
        r#"{"src":"n0","dest":1,"body":{}}"#,
        r#"{"src":"n0","dest":"c1","body":3}"#,
    ] {
        check(line, Stop::NotMessage);
    }
    assert_eq!(messages(&[&*"x".repeat(1 << 20); 9]), Err(Stop::TooMuchOutput));
}

#[test]
fn a_long_log_keeps_both_ends() {
    let mut effects = Vec::new();
    Streams::read_log(&format!("{}{}", "a\u{1b}\n".repeat(299), "z".repeat(900)), &mut effects);
    let expected = ["a ", "… (+200)", &format!("{}…", "z".repeat(500))].map(|line| Effect::Log(line.into()));
    assert_eq!([0, 50, 100].map(|index| effects[index].clone()), expected);
    assert_eq!(effects.len(), 101);
}

#[test]
fn a_panic_is_located_in_the_users_code() {
    let go = "panic: invalid argument to Intn\n\ngoroutine 7 [running]:\nmath/rand.Intn(0x0)\n\t/go/src/math/rand/rand.go:180 +0x9\n\
              example.org/set.Pick(...)\n\t/mod/example.org/set@v1.0.0/set.go:3\nglomers/peers.Pick()\n\t/my code/peers.go:12 +0x2\n";
    assert_eq!(diagnose(go, Some(2)), Stop::Panic("invalid argument to Intn (peers.go:12)".into()));
    let rust =
        "\nthread 'main' (1) panicked at src/main.rs:4:9:\nno peers\nnote: run with `RUST_BACKTRACE=1`\n";
    assert_eq!(diagnose(rust, None), Stop::Panic("no peers (main.rs:4:9)".into()));
    assert_eq!(diagnose("", None), Stop::Trap(String::new()));
}

#[test]
fn a_fork_and_another_thread_replay_the_state() {
    let start = boot(&load(&modules::go(Behavior::Exit)), 1, 1);
    let first = start.handle(1, &PING);
    assert!(first.handle(2, &PING).failure().is_some());
    assert_eq!(start.handle(2, &PING).failure(), None);
    let second = std::thread::spawn(move || first.handle(3, &PING)).join().unwrap();
    assert!(matches!(second.failure().unwrap().kind, FailureKind::Binary(Stop::Exit(1, _))));
}

#[test]
fn seeking_to_before_many_restarts_executes_nothing() {
    let program = load(&modules::go(Behavior::Echo));
    for _ in 0..2 {
        for seed in 0..30 {
            assert_eq!(boot(&program, 3, seed).handle(1, &PING).handle(2, &PING).effects().len(), 2);
        }
        assert_eq!(EXECUTIONS.get(), 90);
    }
}

#[test]
fn two_runs_of_the_largest_cluster_take_turns_without_replaying() {
    let program = load(&modules::go(Behavior::Echo));
    let mut processes = Vec::from_iter((0..50).map(|seed| boot(&program, 25, seed)));
    for now_us in 1..4 {
        processes.iter_mut().for_each(|process| *process = process.handle(now_us, &PING));
    }
    assert_eq!(EXECUTIONS.get(), 200);
}

#[test]
fn the_least_recently_used_binaries_are_unloaded() {
    let mut registry = Registry(Vec::new());
    for index in 0..20 {
        registry.insert(Loaded {
            digest: index.to_string(),
            file_bytes: 4 << 20,
            services: Vec::new(),
            factory: Arc::new(|| None),
        });
        assert!(registry.get("0").is_some());
    }
    assert_eq!(registry.0.len(), 8);
    assert_eq!(
        boot(&Program::binary("absent"), 1, 1).failure().unwrap().kind,
        FailureKind::Binary(Stop::Unavailable)
    );
}
