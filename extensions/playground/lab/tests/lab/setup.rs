//! Tests the requests that a compiled program gets first, and what happens if it does not answer them.

use faultscope_conformance::open_at_start;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::Lang;
use faultscope_program_check::{FaultLevel, describe_failure};
use faultscope_testing::modules;
use lab_playground::LAB;

use super::conventions::{find, remarks};

const INIT_OK: (&str, &str) = ("c0", r#""type":"init_ok","in_reply_to":1"#);

/// Opens one server whose program answers each input with the next message, given as its recipient and fields. A
/// recipient `A → B` gives the `src` too.
fn open(variant: &str, messages: &[(&str, &str)], actions: &str) -> Session {
    let line = |(route, fields): &(&str, &str)| {
        let (src, dest) = route.split_once(" → ").unwrap_or(("n0", route));
        format!(r#"{{"src":"{src}","dest":"{dest}","body":{{{fields}}}}}"#)
    };
    let module = modules::scripted(&messages.iter().map(line).collect::<Vec<_>>());
    let digest = crate::load_binary(&module);
    open_at_start(&LAB, &format!("playground:{variant};r1;s1;code=wasm+{digest};servers=1{actions}"))
        .expect("the run should open")
}

/// Returns the types of the messages that the program reads in the first second.
fn inputs(mut session: Session) -> Vec<String> {
    session.play_ahead(1_000_000, 1_000);
    let mut types = Vec::new();
    session.run().replay_world(session.len(), |_, step| {
        for note in step.notes.iter().map(|note| session.variant().describe_note(note, Lang::En.into())) {
            types.extend(
                note.split(r#""type":""#).nth(1).and_then(|rest| rest.split('"').next()).map(str::to_owned),
            );
        }
    });
    types
}

#[test]
fn init_and_topology_come_first_and_again_after_a_restart() {
    let script = [INIT_OK, ("c0", r#""type":"topology_ok","in_reply_to":2"#)];
    let session = open("broadcast", &script, ";clients=0;@1000crash.n1;@2000restart.n1");
    assert_eq!(inputs(session), ["init", "topology", "init", "topology"]);
    assert_eq!(inputs(open("echo", &[INIT_OK], ";clients=1")), ["init", "echo"]);
}

#[test]
fn init_returns_the_value_that_was_durable_before_a_crash() {
    let persist = ("faultscope", r#""type":"persist","value":{"big":123456789012345678901234567890}"#);
    for (crash_us, is_durable) in [(4_999, false), (5_001, true)] {
        let actions = format!(";clients=0;disk_us=5000-5000;@{crash_us}crash.n1;@6000restart.n1");
        let mut session = open("echo", &[persist], &actions);
        session.advance(7_000, 100);
        let server = session.world().servers().next().unwrap();
        let init = session.variant().state(server)["stderr"].to_string();
        assert!(init.contains("init"), "{init}");
        assert_eq!(
            init.contains(r#"\"stored\":{\"big\":123456789012345678901234567890}"#),
            is_durable,
            "{init}"
        );
    }
}

#[test]
fn only_the_last_part_of_raft_asks_for_snapshots() {
    for (part, is_asked) in [("persistence", false), ("snapshots", true)] {
        let mut session = open("raft", &[INIT_OK], &format!(";clients=0;part={part}"));
        session.advance(1_000, 100);
        let init = session.variant().state(session.world().servers().next().unwrap())["stderr"].to_string();
        assert_eq!(init.contains("snapshot_interval"), is_asked, "{init}");
    }
}

#[test]
fn init_may_wait_for_a_service_or_a_peer_while_requests_are_held() {
    let early_read = ";clients=1;latency_us=100000-100000;@1do.c1.read.n1;@2crash.n1;@3restart.n1";
    let write = ("seq-kv", r#""type":"write","key":0,"value":0,"msg_id":1"#);
    assert_eq!(inputs(open("g-counter", &[write, INIT_OK], early_read))[1..4], ["init", "write_ok", "read"]);
    let hello = ("n0", r#""type":"hello""#);
    assert_eq!(
        inputs(open("g-counter", &[hello, hello, INIT_OK], early_read))[1..5],
        ["init", "hello", "hello", "read"]
    );
}

#[test]
fn a_binary_gets_the_services_that_it_names() {
    let write = ("lin-kv", r#""type":"write","key":0,"value":0,"msg_id":1"#);
    let session = open("echo", &[write, INIT_OK], ";clients=0");
    assert_eq!(session.run().head().world.services().len(), 1);
    assert_eq!(inputs(session), ["init", "write_ok"]);
}

#[test]
fn a_message_under_another_id_is_delivered_and_remarked_on() {
    let forward = ("c1 → n0", r#""type":"forwarded""#);
    let reply = ("c1", r#""type":"echo_ok","echo":"Please echo 2","in_reply_to":2"#);
    let mut session = open("echo", &[INIT_OK, forward, reply], ";clients=1;update_window=1");
    let (violation, remarks) = remarks(&session);
    assert_eq!((violation, remarks.len()), (None, 1));
    assert!(remarks[0].ends_with("n0 sent n0 a message whose src is c1"), "{remarks:?}");
    session.play_ahead(1_000_000, 1_000);
    let mut log = String::new();
    session.run().replay_world(session.len(), |_, step| {
        log.extend(step.notes.iter().map(|note| session.variant().describe_note(note, Lang::En.into())));
    });
    assert!(log.contains(r#""src":"c1","dest":"n0","body":{"type":"forwarded"}"#), "{log}");
}

#[test]
fn breaches_of_the_protocol_are_explained() {
    for (script, expected) in [
        (&[][..], "did not answer init within 10 s"),
        (&[("c0", r#""type":"init_ok""#)], "did not answer init"),
        (&[INIT_OK, INIT_OK], "did not answer topology"),
        (&[("c0", r#""type":"error","in_reply_to":1"#)], "answered init with"),
        (&[("n1", "")], "“n1”, which does not exist"),
        (&[("n7 → n0", "")], "src is “n7”, which does not exist"),
        // The module does not contain the service's name.
        (&[(r"lin-k\u0076", "")], "services exist only in"),
    ] {
        let shrunk = find(&open("broadcast", script, ""), FaultLevel::None, 1).unwrap().shrink();
        let message = describe_failure(&LAB, "no-errors", &shrunk, Lang::En);
        assert!(message.contains(expected), "{message}");
    }
}
