//! Tests of logical clocks against published examples, and of the comparison of timestamps.

use faultscope_conformance::testing::{observe, play};
use faultscope_lab::i18n::Lang;
use faultscope_protocol::clocks::logical::{Comparison, Note, Timestamp, Vector};
use lab_clocks::LAB;

/// Applies one of the space-separated `actions` every 20 ms, and returns each process's timestamps and errors.
fn timelines(variant: &str, settings: &str, actions: &str) -> Vec<String> {
    let mut spec = format!("clocks:{variant};r1;s1;automatic=off{settings}");
    spec.extend(
        actions.split_whitespace().zip(1..).map(|(action, slot)| format!(";@{}{action}", slot * 20_000)),
    );
    let mut lines = vec![Vec::new(); 4];
    observe(&LAB, &spec, 4_000_000_000, |_, step| {
        for note in &step.notes {
            let process = step.node.expect("a note should have a node");
            lines[usize::from(process.number()) - 1].push(match note.get() {
                Some(Note::Event { timestamp, .. }) => timestamp.to_string().replace(' ', ""),
                _ => note.name().to_owned(),
            });
        }
    });
    lines.iter().filter(|line| !line.is_empty()).map(|line| line.join(" ")).collect()
}

fn compare(first: &[u64], second: &[u64]) -> Comparison {
    Vector::new(first).compare(&Vector::new(second))
}

/// Kleppmann, Distributed Systems lecture notes (Cambridge).
#[test]
fn timestamps_match_the_cambridge_figure() {
    let figure =
        |variant| timelines(variant, "", "do.n1.event do.n1.send.n2 do.n1.event do.n3.event do.n2.send.n3");
    assert_eq!(figure("lamport"), ["1 2 3", "3 4", "1 5"]);
    assert_eq!(figure("vector"), ["(1,0,0) (2,0,0) (3,0,0)", "(2,1,0) (2,2,0)", "(0,0,1) (2,2,2)"]);
    assert_eq!(figure("no-maximum"), ["1 2 3", "1 2", "1 2"]);
}

#[test]
fn timestamps_match_the_nine_message_exercise() {
    let sends = [(1, 2), (1, 3), (1, 4), (2, 4), (2, 3), (3, 4), (3, 1), (1, 2), (3, 2)];
    let actions = sends.map(|(from, to)| format!("do.n{from}.send.n{to}")).join(" ");
    assert_eq!(
        timelines("lamport", ";processes=4", &actions),
        ["1 2 3 8 9", "2 3 4 10 11", "3 5 6 7 8", "4 5 7"]
    );
    assert_eq!(
        timelines("vector", ";processes=4", &actions),
        [
            "(1,0,0,0) (2,0,0,0) (3,0,0,0) (4,3,4,0) (5,3,4,0)",
            "(1,1,0,0) (1,2,0,0) (1,3,0,0) (5,4,4,0) (5,5,5,0)",
            "(2,0,1,0) (2,3,2,0) (2,3,3,0) (2,3,4,0) (2,3,5,0)",
            "(3,0,0,1) (3,2,0,2) (3,3,3,3)",
        ]
    );
    assert_eq!(compare(&[3, 0, 0, 0], &[1, 3, 0, 0]), Comparison::Concurrent, "the third and fifth sends");
}

#[test]
fn vector_clocks_also_keep_lamport_timestamps() {
    let [vector, lamport] = ["vector", "lamport"].map(|variant| {
        let mut values = Vec::new();
        observe(&LAB, &format!("clocks:{variant};r1;s1"), 1_000_000, |_, step| {
            if let Some(Note::Event { timestamp, .. }) = step.notes.first().and_then(|note| note.get()) {
                values.push(timestamp.lamport());
            }
        });
        values
    });
    assert!(vector.len() > 20);
    assert_eq!(vector, lamport);
}

#[test]
fn hybrid_clocks_count_until_physical_time_catches_up() {
    let run = ";latency_us=1000-1000;@10000clock.n2.-10000;@10000clock.n3.-11000;@10000do.n1.send.n2;\
        @12000do.n2.send.n3;@14000do.n3.send.n1;@22000do.n3.event";
    assert_eq!(timelines("hybrid", run, ""), ["(10,0) (15,0)", "(10,1) (10,2)", "(10,3) (10,4) (11,0)"]);
}

#[test]
fn correcting_a_fast_clock_does_not_undo_its_timestamps() {
    let run =
        |settings| timelines("hybrid", settings, "clock.n1.1000000 do.n1.send.n2 restore do.n1.send.n2");
    assert_eq!(run(";future=accept"), ["(1040,0) (1040,1)", "(1040,1) (1040,2)"]);
    assert_eq!(run(";future=refuse"), ["(1040,0) refused", "refused"]);
    assert_eq!(run(";future=ignore"), ["(1040,0) (1040,1)", "ignored ignored"]);
}

/// As measured with @actual-app/crdt 3.1.3, whose limit is five minutes.
#[test]
fn an_event_an_hour_ahead_causes_errors_for_55_minutes() {
    let run = ";future=refuse;max_offset_us=300000000;@1000clock.n1.3600000000;@1000do.n1.event;@2000restore;\
        @3300000000do.n1.event;@3300001000do.n1.event";
    assert_eq!(timelines("hybrid", run, ""), ["(3600001,0) refused (3600001,1)"]);
}

#[test]
fn a_clock_that_is_an_hour_behind_refuses_a_correct_message() {
    let run = "clocks:hybrid;r1;s1;automatic=off;future=refuse;max_offset_us=300000000;\
        @1000000step.n1.-3600000000;@1100000do.n2.send.n1";
    let summary = faultscope_export::summary(&play(&LAB, run, 3_000_000), u64::MAX).format(Lang::En);
    assert!(summary.contains("\nevents refused: 1 of 2\n"), "{summary}");
    for step in ["step.n1.-3600000000", "step.n2.3600000000"] {
        let lines = timelines("hybrid", ";future=refuse", &format!("{step} do.n2.send.n1"));
        assert_eq!(lines[0], "refused", "{step}");
    }
}

#[test]
fn timestamps_continue_below_zero() {
    let actions = "step.n1.-3600000500 do.n1.event do.n1.event";
    for future in [";future=accept", ";future=refuse", ";future=ignore"] {
        assert_eq!(timelines("hybrid", future, actions), ["(-3599961,0) (-3599941,0)"], "{future}");
    }
    assert_eq!(timelines("wall-clock", "", "step.n1.-40500 do.n1.event do.n1.event"), ["-0.500ms 19.500ms"]);
    // A timestamp from time 0 is not mistaken for the initial value.
    let through_zero = "step.n1.-60000 do.n1.event do.n1.event step.n1.-60000 do.n1.event";
    assert_eq!(timelines("hybrid", "", through_zero), ["(-20,0) (0,1) (0,2)"]);
}

#[test]
fn summary_reports_the_distance_from_true_time() {
    let summarize = |actions| {
        faultscope_export::summary(&play(&LAB, &format!("clocks:hybrid;r1;s1{actions}"), 3_000_000), u64::MAX)
    };
    let spread = summarize(";@500000step.n1.600000000;@600000step.n1.-600000000");
    let (text, json) = (spread.format(Lang::En), spread.to_json());
    for node in ["n1", "n2", "n3"] {
        assert!(text.contains(&format!("distance from true time: {node} is 597.")), "{text}");
        assert_eq!(json["impact"]["clock_error_us"][node].as_i64().map(|us| us / 1_000_000), Some(597));
    }
    assert!(!summarize("").format(Lang::En).contains("true time"));
}

#[test]
fn summary_says_why_ntp_leaves_a_clock_wrong() {
    for (step_s, is_refused) in [(-7_200, true), (-60, false)] {
        let session = play(&LAB, &format!("clocks:ntp;r1;s7;@1000000step.n2.{step_s}000000"), 3_000_000);
        let text = faultscope_export::summary(&session, u64::MAX).format(Lang::En);
        assert_eq!(text.contains("corrections refused at the panic threshold"), is_refused, "{text}");
    }
}

#[test]
fn a_full_counter_carries_or_is_refused() {
    let run = |settings| {
        timelines("hybrid", settings, "clock.n1.100000 do.n1.event restore do.n1.event do.n1.event")
    };
    assert_eq!(run(";max_counter=1"), ["(140,0) (140,1) (141,0)"]);
    assert_eq!(run(";max_counter=1;overflow=refuse"), ["(140,0) (140,1) overflowed"]);
}

#[test]
fn comparison_has_four_results_and_missing_entries_are_zero() {
    assert_eq!(compare(&[1], &[1, 1]), Comparison::Before);
    assert_eq!(compare(&[1], &[1, 0, 0]), Comparison::Equal);
    assert_eq!(compare(&[2], &[1, 0]), Comparison::After);
    assert_eq!(compare(&[2], &[0, 1]), Comparison::Concurrent);
}

/// Returns whether `is_less` is total and transitive and respects causality, on all vectors up to (2, 2, 2).
fn is_valid_tie_break(is_less: impl Fn(Vector, Vector) -> bool) -> bool {
    let all = || (0..27).map(|code| Vector::new(&[code / 9, code / 3 % 3, code % 3]));
    all().flat_map(|a| all().map(move |b| (a, b))).filter(|(a, b)| a != b).all(|(a, b)| {
        if is_less(a, b) {
            a.compare(&b) != Comparison::After && all().all(|c| !is_less(b, c) || is_less(a, c))
        } else {
            is_less(b, a)
        }
    })
}

#[test]
fn tie_break_is_transitive_and_respects_causality() {
    assert!(is_valid_tie_break(|a, b| a < b));
    let stamp = |vector: Vector| Timestamp::Vector { lamport: vector.entries().iter().sum(), vector };
    assert!(is_valid_tie_break(|a, b| stamp(a) < stamp(b)));

    let is_before = |a: Vector, b: Vector| a.compare(&b) == Comparison::Before;
    assert!(!is_valid_tie_break(is_before), "not total");
    assert!(!is_valid_tie_break(|a, b| a > b), "against causality");
    assert!(!is_valid_tie_break(|a, b| is_before(a, b) || !is_before(b, a) && a > b), "cyclic");
}
