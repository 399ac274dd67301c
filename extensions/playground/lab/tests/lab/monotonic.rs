//! Tests that a server's answers do not go backwards, for each kind of reply, and the documented exceptions.

use super::workloads::{assert_anomaly, open};

/// A single server on a fast network, so that commands end before the clients' own requests begin.
const ALONE: &str = "servers=1;latency_us=100-100";

/// Returns a program that adds the next of `answers`, a JavaScript list of objects, to each reply. It waits for an
/// answer's `delay`, in milliseconds, and ignores any further requests. The first request has the `msg_id` 2.
fn scripted(answers: &str) -> String {
    format!(
        "const answers = [{answers}], replies = [];
        export function onTimer(node, index) {{ node.reply(...replies[index]); }}
        export function onMessage(node, msg) {{
          const index = node.stored ?? 0;
          if (msg.body.type === 'topology' || index === answers.length) return;
          const {{ delay = 0, ...fields }} = answers[index];
          replies[index] = [msg, {{ type: msg.body.type + '_ok', ...fields }}];
          node.persist(index + 1);
          node.setTimer(index, delay);
        }}"
    )
}

/// Returns the settings of a run in which these actions are a millisecond apart.
fn with_actions(settings: &str, actions: &str) -> String {
    let timed = actions.split(' ').zip(0..).map(|(action, index)| format!("@{}{action}", 1 + 1_000 * index));
    format!("{ALONE};disk_us=100-100;{settings}{}", timed.collect::<Vec<_>>().join(";"))
}

/// Returns the invariants that a scripted server violates before the clients' own requests begin.
fn violated(id: &str, answers: &str, settings: &str, actions: &str) -> Vec<&'static str> {
    let mut session = open(id, &scripted(answers), &with_actions(settings, actions));
    session.advance(9_000, 1_000);
    let replies = session.properties().iter().find(|it| it.id == "valid-replies").map(|it| it.premise_count);
    assert!(replies.is_none_or(|count| count == actions.matches("do.").count() as u64), "{id}: {answers}");
    session.properties().iter().filter(|it| it.is_violated()).map(|it| it.id).collect()
}

#[test]
fn each_ordered_answer_is_checked_and_explained() {
    for (id, answers, actions, expected) in [
        (
            "broadcast",
            "{}, { messages: [2] }, { messages: [] }",
            "do.c1.broadcast.n1 do.c1.read.n1 do.c2.read.n1",
            ["Message disappeared", "message 2"],
        ),
        (
            "g-counter",
            "{}, { value: 2 }, { value: 1 }",
            "do.c1.add.n1.2 do.c1.read.n1 do.c2.read.n1",
            ["Counter decreased", "2, and later 1"],
        ),
        (
            "leader-election",
            "{ term: 2, leader: 'n1' }, { term: 2, leader: null }, { term: 1, leader: 'n1' }",
            "do.c1.leader.n1 do.c1.leader.n1 do.c2.leader.n1",
            ["Term decreased", "term 2, and later that of term 1"],
        ),
        (
            "kafka",
            "{ offset: 5 }, { offset: 4 }",
            "do.c1.send.n1.1 do.c2.send.n1.1",
            ["Log 1 went backwards", "offset 5 to a message, and offset 4"],
        ),
        (
            "kafka",
            "{ offsets: { 0: 0 } }, { offsets: {} }",
            "do.c1.list.n1 do.c2.list.n1",
            ["Log 0 went backwards", "offset 0, and later ∅"],
        ),
        (
            "kafka",
            "{ offset: 0 }, { offset: 1 }, { msgs: { 0: [[0, 2]] } }, { msgs: { 0: [[1, 3]] } }",
            "do.c1.send.n1.0 do.c1.send.n1.0 do.c1.poll.n1 do.c2.poll.n1",
            ["Log 0 went backwards", "returned offset 0, but a later poll there skipped it"],
        ),
    ] {
        assert_anomaly(id, &scripted(answers), &with_actions("", actions), expected);
    }
}

#[test]
fn racing_commits_make_the_listed_offset_go_backwards() {
    let (_, run) = include_str!("cases/kafka.commit-race.run").trim().split_once(";s1;").unwrap();
    let source = include_str!("cases/kafka.commit-race.bad.js");
    assert_anomaly(
        "kafka",
        source,
        run,
        ["Log 0 went backwards", "n2 listed the committed offset 1, and later 0"],
    );
}

#[test]
fn only_answers_that_arrived_before_the_request_count() {
    let reads = "do.c1.add.n1.2 do.c1.read.n1 do.c2.read.n1 do.c1.read.n1";
    // The slow read overlaps the answer before it, but not the first.
    let after = "{}, { value: 2 }, { value: 1, delay: 2 }, { value: 2 }";
    assert_eq!(violated("g-counter", after, "", reads), ["monotonic-value"]);
    let during = "{}, { value: 1 }, { value: 1, delay: 2 }, { value: 2 }";
    assert_eq!(violated("g-counter", during, "", reads), [""; 0]);
}

#[test]
fn only_a_crash_of_a_server_excuses_a_regression() {
    for (node, expected) in [("n1", &[][..]), ("c1", &["monotonic-value"])] {
        let actions = format!("do.c1.add.n1.2 do.c1.read.n1 crash.{node} restart.{node} do.c2.read.n1");
        assert_eq!(violated("g-counter", "{}, { value: 2 }, { value: 1 }", "", &actions), expected);
    }
}

#[test]
fn consistency_model_decides_whether_a_read_may_go_backwards() {
    let register = "do.c1.write.n1.0.1 do.c1.write.n1.0.2 do.c1.read.n1.0 do.c2.read.n1.0";
    assert_eq!(violated("lin-kv", "{}, {}, { value: 2 }, { value: 1 }", "", register), ["linearizable"]);
    let answers = "{ txn: [['r', 0, null], ['w', 0, 21], ['r', 1, null], ['w', 1, 23]] },
        { txn: [21, 23, null, null].map((value, key) => ['r', key, value]) },
        { txn: [0, 1, 2, 3].map((key) => ['r', key, null]) }";
    for (model, expected) in [("serializable", &[][..]), ("strict-serializable", &["isolated"])] {
        let (settings, actions) =
            (format!("consistency={model};"), "do.c1.txn.n1.0 do.c1.read.n1 do.c2.read.n1");
        assert_eq!(violated("txn-rw-register", answers, &settings, actions), expected);
    }
}

#[test]
fn documented_exceptions_are_accepted() {
    for (id, answers, settings, actions) in [
        ("unique-ids", "{ id: 2 }, { id: 1 }", "", "do.c1.generate.n1 do.c1.generate.n1"),
        (
            "leader-election",
            "{ term: 3, leader: null }, { term: 2, leader: 'n1' }, { term: 0, leader: null }",
            "",
            "do.c1.leader.n1 do.c1.leader.n1 do.c1.leader.n1",
        ),
        (
            "kafka",
            "{ offset: 0 }, { msgs: { 0: [[0, 2]] } }, { msgs: {} }",
            "",
            "do.c1.send.n1.0 do.c1.poll.n1 do.c1.poll.n1",
        ),
        ("kafka", "{ offset: 5 }, { offset: 0 }", "", "do.c1.send.n1.0 do.c1.send.n1.1"),
        ("kafka", "{ offsets: { 0: -1 } }, { offsets: {} }", "", "do.c1.list.n1 do.c1.list.n1"),
        (
            "kafka",
            "{ offsets: { 0: 0 } }, { offsets: {} }",
            "conventions=maelstrom;",
            "do.c1.list.n1 do.c1.list.n1",
        ),
    ] {
        assert_eq!(violated(id, answers, settings, actions), [""; 0], "{answers}");
    }
}
