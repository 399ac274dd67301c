//! Tests that the search varies what it may, and finds bugs in programs that differ from the solutions.

use faultscope_conformance::open_link;
use faultscope_framework::run::link::encode_link;
use faultscope_framework::run::session::Session;
use faultscope_lab::code_setting;
use faultscope_program_check::FaultLevel::{Crashes, Loss, Partitions};
use faultscope_program_check::{DEFAULT_DURATION_US, DEFAULT_SEEDS, FaultLevel, trials};
use faultscope_testing::by_tier;
use lab_playground::LAB;

use super::conventions::find;
use super::workloads::open;
use super::{assert_fails, assert_passes, check, mutant, task};

const READ_INDEX: &str = include_str!("cases/lin-kv.read-index.good.js");
const KEPT_MATCH_INDEX: &str = include_str!("cases/lin-kv.match-not-reset.bad.js");
pub(super) const LEASES: &str = include_str!("cases/lin-kv.leases.good.js");
const CASPAXOS: &str = include_str!("../../benchmark/programs/caspaxos.js");
const SKIPPING_POLL: &str = include_str!("cases/kafka.poll-skips-hole.bad.js");

#[track_caller]
fn replace(source: &str, old: &str, new: &str) -> String {
    assert!(source.contains(old), "{old}");
    source.replace(old, new)
}

/// Returns Raft with reads that go through the log.
fn raft() -> String {
    replace(KEPT_MATCH_INDEX, "s.match[p] ??= 0", "s.match[p] = 0")
}

/// Returns the distinct numbers of servers in the runs of a level.
fn sizes(link: &str, level: FaultLevel) -> Vec<String> {
    let trial = trials(&open_link(&LAB, link).expect("a valid link"), DEFAULT_DURATION_US);
    let size = |seed| trial(level, seed).settings.get("servers").expect("a size").to_string();
    let mut sizes: Vec<String> = (0..DEFAULT_SEEDS).map(size).collect();
    sizes.sort();
    sizes.dedup();
    sizes
}

#[test]
fn size_varies_unless_the_user_or_the_challenge_sets_it() {
    assert_eq!(sizes("playground:lin-kv", Partitions), ["3", "4", "5"]);
    assert_eq!(sizes("playground:lin-kv", FaultLevel::None), ["3"]);
    assert_eq!(sizes("playground:lin-kv;r1;s1;servers=3", Partitions), ["3"]);
    assert_eq!(sizes("playground:lin-kv;r1;s1;servers=7", Partitions), ["7"]);
    assert_eq!(sizes("playground:kafka", Partitions), ["2"]);
    assert_eq!(sizes("playground:g-counter;r1;s1;conventions=maelstrom", Partitions), ["3"]);
}

#[test]
#[ignore = "slow"]
fn messages_to_services_are_delayed() {
    assert_fails("kafka", SKIPPING_POLL, Loss, "valid-logs");
    let session = open("kafka", SKIPPING_POLL, "conventions=maelstrom");
    assert_eq!(find(&session, Loss, 8).map(|violation| violation.property_id()), Some("valid-logs"));
}

#[test]
fn failure_with_varied_settings_replays_from_its_link() {
    let source = "export function init(node) { if (node.nodeIds.length > 3) throw new Error('too many'); }
        export function onMessage(node, msg) { node.reply(msg, { type: 'generate_ok', id: node.random() }); }";
    let shrunk = assert_fails("unique-ids", source, Loss, "no-errors").shrink();
    let session = open_link(&LAB, &encode_link(&shrunk.run)).unwrap();
    assert!(session.properties().iter().any(faultscope_sim::Property::is_violated));
}

#[test]
#[ignore = "slow"]
fn bugs_that_need_several_leaders_or_late_messages_are_found() {
    let check = "b.pi > top(s) || s.log[b.pi].t !== b.pt";
    let unchecked_heartbeat = replace(&raft(), check, &format!("b.es.length && ({check})"));
    let old_heartbeat = replace(READ_INDEX, "Math.max(s.heard[m.src], b.round)", "s.round");
    let cases = [
        ("lin-kv", &*unchecked_heartbeat, Crashes, "linearizable|same-entries"),
        ("lin-kv", &old_heartbeat, Partitions, "linearizable"),
        ("lin-kv", KEPT_MATCH_INDEX, Partitions, "linearizable|same-entries"),
        ("kafka", include_str!("cases/kafka.commit-race.bad.js"), Partitions, "monotonic-offsets"),
    ];
    for &(id, source, level, property) in &cases[..by_tier(1, cases.len())] {
        assert_fails(id, source, level, property);
    }
}

#[test]
#[ignore = "slow"]
fn their_correct_versions_pass() {
    let slots = include_str!("cases/kafka.slots.good.js");
    for (id, source) in [("lin-kv", &*raft()), ("lin-kv", READ_INDEX), ("lin-kv", CASPAXOS), ("kafka", slots)]
    {
        assert_passes(id, source, Crashes, by_tier(2, 8));
    }
}

/// Some passages with their replacements, a default seed of the level `crashes`, and the property that its run violates.
type Bug = (&'static [(&'static str, &'static str)], u64, &'static str);

#[track_caller]
fn assert_found(id: &str, correct: &str, bugs: &[Bug]) {
    for &(changes, seed, property) in bugs {
        let source = changes.iter().fold(correct.to_owned(), |source, (old, new)| replace(&source, old, new));
        let violation = check(id, &source, Crashes, seed).violation;
        assert_eq!(violation.map(|it| it.property_id()), Some(property), "{changes:?}");
    }
}

#[test]
#[ignore = "slow"]
fn bugs_in_snapshots_are_found() {
    let bugs: &[Bug] = &[
        // The snapshot shares the live data.
        (&[("data: { ...state.data }", "data: state.data")], 2, "linearizable"),
        // The data of an outdated snapshot is saved beside the newer log.
        (
            &[
                (
                    "    restore(node);\n  }",
                    "restore(node); } else node.persist({ ...node.stored, saved: snapshot });",
                ),
                ("node.restored(index);", "node.restored(node.stored.saved?.index ?? index);"),
                ("data = { ...data }", "data = { ...(node.stored?.saved?.data ?? data) }"),
            ],
            3,
            "in-order",
        ),
        // A server that is far behind never catches up.
        (&[("snapshot.index > state.commitIndex", "false")], 2, "majority-serves"),
        // An outdated snapshot replaces the log.
        (&[("snapshot.index > state.commitIndex", "true")], 3, "same-entries"),
        // An empty log forgets the term of its snapshot.
        (
            &[(
                "ownLastTerm = state.log.at(-1).term",
                "ownLastTerm = state.log.length > 1 ? state.log.at(-1).term : 0",
            )],
            3,
            "no-errors",
        ),
    ];
    assert_found("raft", task("raft").solution, &bugs[..by_tier(2, bugs.len())]);
}

#[test]
#[ignore = "slow"]
fn wrong_reads_under_a_lease_are_found() {
    let bugs: &[Bug] = &[
        // The lease is counted from the arrival of the acknowledgement.
        (&[("body.at + LEASE_MS", "now() + LEASE_MS")], 28, "linearizable"),
        // A read sees writes that no majority has.
        (&[(" && isStable(node, s.copy.seq)", "")], 28, "linearizable"),
        // A restart forgets the lease that was granted.
        (&[("node.state.grantedUntil = now() + LEASE_MS;", "")], 28, "linearizable"),
    ];
    assert_found("lin-kv", LEASES, bugs);
    for &(_, seed, _) in bugs {
        assert!(check("lin-kv", LEASES, Crashes, seed).violation.is_none(), "{seed}");
    }
}

#[test]
#[ignore = "slow"]
fn acknowledged_but_unsaved_snapshot_is_found() {
    let correct = include_str!("cases/raft.short-log.good.js");
    assert_found("raft", correct, &[(&[("save(); load();", "load();")], 16, "majority-serves")]);
    assert!(check("raft", correct, Crashes, 16).violation.is_none());
}

#[test]
#[ignore = "slow"]
fn lost_acknowledged_entries_are_found() {
    let bugs: &[Bug] = &[
        // The leader's snapshot also replaces the entries after it.
        (
            &[("compact(node, snapshot, lastTerm);", "state.log = []; compact(node, snapshot, lastTerm);")],
            22,
            "same-entries",
        ),
        // An installed snapshot gets the leader's term.
        (
            &[(
                "snapshot, lastTerm);",
                "snapshot, entryAt(state, snapshot.index)?.term === lastTerm ? lastTerm : request.term);",
            )],
            30,
            "no-errors",
        ),
        // A log is saved only if its length has changed.
        (
            &[
                ("const firstNew = ", "const { length } = state.log, firstNew = "),
                (
                    "slice(firstNew));\n    persist",
                    "slice(firstNew)); if (state.log.length !== length) persist",
                ),
            ],
            22,
            "same-entries",
        ),
        // A batch of old entries commits without the new leader's own.
        (
            &[
                ("MAX_BATCH = 32", "MAX_BATCH = 4"),
                (
                    "  becomeLeader(node);",
                    "becomeLeader(node); state.log.push({ term: state.term }); persist(node);",
                ),
                ("if (entryAt(state, index)?.term === state.term) ", ""),
            ],
            22,
            "same-entries",
        ),
    ];
    assert_found("raft", task("raft").solution, bugs);

    let viewstamped = include_str!("cases/lin-kv.viewstamped.good.js");
    let multipaxos = include_str!("cases/lin-kv.multipaxos.good.js");
    assert!(check("lin-kv", viewstamped, Partitions, 22).violation.is_none());
    assert!(check("lin-kv", multipaxos, Partitions, 22).violation.is_none());
    for (correct, old, new) in [
        // A backup's checkpoint clears its whole log.
        (viewstamped, "s.log = s.log.slice(", "s.log = !leading() ? [] : s.log.slice("),
        // A backup truncates its log before a state transfer.
        (
            viewstamped,
            "if (!active() || b.after > top())",
            "const isNew = !active(); if (isNew) { s.log.length = s.done - s.cp.op; s.normal = s.view; save(); }
             if (isNew || b.after > top())",
        ),
        // A snapshot lacks the table of executed requests.
        (multipaxos, " d.sessions = snap.sessions;", ""),
    ] {
        assert!(check("lin-kv", &replace(correct, old, new), Partitions, 22).violation.is_some(), "{old}");
    }
}

#[test]
#[ignore = "slow"]
fn bugs_of_a_store_without_a_leader_are_found() {
    let bugs: &[Bug] = &[
        // Accepting a ballot does not promise it.
        (&[("[ballot, ballot, value]", "[promised, ballot, value]")], 10, "linearizable"),
        // A restarted server uses a ballot again.
        (&[("{ counter, registers });", "{ registers });")], 2, "linearizable"),
        // A lost round blocks its key.
        (&[("node.setTimer(body.key, ROUND_TIMEOUT_MS);", "")], 2, "majority-serves"),
        // A refusal relies on a value that only a minority has.
        (&[("// Even a", "if (result.code === 22) return finish(node, key, result); //")], 2, "linearizable"),
        // A write is repeated although it may have happened.
        (&[("value !== latest.value", "result.type === 'cas_ok'")], 2, "linearizable"),
    ];
    assert_found("lin-kv", CASPAXOS, &bugs[..by_tier(3, bugs.len())]);
}

#[test]
#[ignore = "slow"]
fn announced_results_do_not_hide_bugs() {
    let bugs: &[Bug] = &[
        // A vote is not saved.
        (
            &[(
                "batch: b.batch }; dirty = true;\n      return answer(true);\n    case 'prepare'",
                "batch: b.batch }; return answer(true); case 'prepare'",
            )],
            22,
            "linearizable",
        ),
        // The answers to an earlier read count.
        (&[(" || l.query.id !== b.id", "")], 30, "linearizable"),
        // A retry skips the first phase.
        (
            &[(
                "l.tries++;",
                "l.tries++; if (t.type === 'accept') return phase(k, 'accept', ballot(k), t.batch);",
            )],
            27,
            "linearizable",
        ),
    ];
    assert_found("lin-kv", include_str!("cases/lin-kv.fastpaxos.good.js"), bugs);
}

#[test]
#[ignore = "slow"]
fn gap_in_relayed_updates_is_found() {
    let correct = include_str!("cases/txn-rw-register.vector.good.js");
    let wrong = replace(correct, "q in b.have) note(q, b.have[q])", "r of b.rows) note(r.origin, r.seq)");
    for (source, expected) in [(correct, None), (&*wrong, Some("replicated"))] {
        let trial = trials(&open("txn-rw-register", source, "servers=3"), DEFAULT_DURATION_US);
        assert_eq!(Partitions.check(trial(Partitions, 6)).violation.map(|it| it.property_id()), expected);
    }
}

#[test]
#[ignore = "slow"]
fn unsaved_late_update_is_found() {
    let correct = include_str!("cases/broadcast.outbox.good.js");
    assert!(check("broadcast", correct, Crashes, 6).violation.is_none());
    assert_found(
        "broadcast",
        correct,
        &[(&[("(fresh.length) N", "(fresh.includes(b.values.at(-1))) N")], 6, "delivered")],
    );
}

#[test]
#[ignore = "slow"]
fn progress_does_not_depend_on_which_server_is_asked() {
    // With pre-vote, a leader can outlast the attempt to depose it, and then reports nothing.
    assert!(check("raft", include_str!("cases/raft.prevote.good.js"), Partitions, 1).violation.is_none());
    // These followers refuse requests instead of forwarding them.
    let refusing = ["node.applied(", "node.restored(", "node.report("]
        .iter()
        .fold(task("raft").solution.to_owned(), |source, report| replace(&source, report, "//"));
    for seed in [7, 14, 36] {
        assert!(check("lin-kv", &refusing, Crashes, seed).violation.is_none(), "{seed}");
    }
}

/// Shrinking must not remove the requests without which a correct program would seem to stall too.
#[test]
#[ignore = "slow"]
fn shrunk_stall_passes_once_the_bug_is_fixed() {
    let correct = include_str!("cases/raft.prevote.good.js");
    let stalling =
        replace(correct, "'leader') return node.reply", "'leader' || d.term > 2) return node.reply");
    for seed in by_tier(vec![13], vec![1, 2, 6, 13]) {
        let shrunk = check("raft", &stalling, Crashes, seed).violation.expect("a stall").shrink().run;
        let end_us = Session::open(&LAB, &shrunk).expect("the run should open").now_us();
        let fails = |source: &str| {
            let mut spec = shrunk.clone();
            code_setting::set(
                &mut spec,
                code_setting::encode(source).expect("the program should fit a link"),
            );
            let mut session = Session::at_start(&LAB, &spec).expect("the run should open");
            session.advance(end_us, u64::MAX);
            ["broken majority-serves", "unmet progress"].map(|text| {
                session
                    .parse_predicate(text)
                    .expect("a predicate")
                    .holds(&session, session.state(), None)
                    .is_some()
            })
        };
        assert!(fails(&stalling).contains(&true), "{seed}");
        assert_eq!(fails(correct), [false; 2], "{seed}");
    }
}

/// With five servers, a burst of 13 updates made this program exceed the limit on one handler's output.
#[test]
#[ignore = "slow"]
fn retried_updates_stay_within_the_sandbox_limits() {
    assert!(check("lin-kv", include_str!("cases/lin-kv.zab.good.js"), Crashes, 14).violation.is_none());
}

#[test]
#[ignore = "slow"]
fn frequent_messages_shorten_a_run() {
    let session = open("raft", &mutant("raft", "MS = 150", "MS = 5"), "servers=3");
    let run = Partitions.check(trials(&session, DEFAULT_DURATION_US)(Partitions, 1));
    assert!(run.violation.is_none() && !run.is_undecided);
    assert!(run.cost.messages < 10_000, "{} messages", run.cost.messages);
}
