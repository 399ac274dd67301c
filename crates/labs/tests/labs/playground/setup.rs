//! Tests the requests that a compiled program gets first, and what happens if it does not answer them.

use faultscope_framework::analysis::program::{FaultLevel, describe_failure};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::run::session::Session;
use faultscope_labs::catalogue;
use faultscope_labs::playground::LAB;
use faultscope_testing::modules;

use super::conventions::find;

const INIT_OK: (&str, &str) = ("c0", r#""type":"init_ok","in_reply_to":1"#);

/// Opens one server whose program answers each input with the next message, given as its recipient and fields.
fn open(variant: &str, messages: &[(&str, &str)], actions: &str) -> Session {
    let line =
        |(dest, fields): &(&str, &str)| format!(r#"{{"src":"n0","dest":"{dest}","body":{{{fields}}}}}"#);
    let module = modules::scripted(&messages.iter().map(line).collect::<Vec<_>>());
    let digest = catalogue::binary::load_blocking(module, None).expect("the module should load");
    catalogue::open_at_start(&format!("playground:{variant};r1;s1;code=wasm+{digest};servers=1{actions}"))
        .expect("the run should open")
}

/// Returns the types of the messages that the program reads in the first second.
fn inputs(mut session: Session) -> Vec<String> {
    session.play_ahead(1_000_000, 1_000);
    let mut types = Vec::new();
    session.run().replay_world(session.len(), |_, step| {
        for note in step.notes.iter().map(|note| session.variant().describe_note(note, Lang::En)) {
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
fn breaches_of_the_protocol_are_explained() {
    for (script, expected) in [
        (&[][..], "did not answer init within 10 s"),
        (&[("c0", r#""type":"init_ok""#)], "did not answer init"),
        (&[INIT_OK, INIT_OK], "did not answer topology"),
        (&[("c0", r#""type":"error","in_reply_to":1"#)], "answered init with"),
        (&[("n1", "")], "“n1”, which does not exist"),
        (&[("lin-kv", "")], "services exist only in"),
    ] {
        let shrunk = find(&open("broadcast", script, ""), FaultLevel::None, 1).unwrap().shrink();
        let message = describe_failure(&LAB, "no-errors", &shrunk, Lang::En);
        assert!(message.contains(expected), "{message}");
    }
}
