//! Tests of the log checker on one history per anomaly, and on what it must accept.

use faultscope_history::CompletionStatus;
use faultscope_history::workload::kafka::{AnomalyKind, Poll, Send, check, missing};

fn send(message: i64, offset: i64) -> Send {
    Send {
        id: message as u64,
        process: 0,
        key: 0,
        message,
        outcome: CompletionStatus::Ok,
        offset: Some(offset),
    }
}

fn poll(after: Option<i64>, records: &[(i64, i64)]) -> Poll {
    Poll { id: 99, key: 0, after, records: records.to_vec() }
}

fn sends() -> [Send; 5] {
    let unacknowledged = |message, outcome| Send { outcome, offset: None, ..send(message, 0) };
    [
        send(1, 10),
        send(2, 20),
        send(3, 30),
        unacknowledged(4, CompletionStatus::Unknown),
        unacknowledged(5, CompletionStatus::Failed),
    ]
}

#[test]
fn offsets_may_be_sparse_and_polls_partial() {
    let polls =
        [poll(None, &[(10, 1)]), poll(Some(10), &[]), poll(Some(10), &[(20, 2)]), poll(None, &[(30, 3)])];
    assert_eq!(check(&sends(), &polls).or(missing(&sends(), &polls)), None);
    assert_eq!(check(&sends(), &[poll(Some(10), &[(15, 4), (20, 2)])]), None);
    assert_eq!(
        check(&[send(1, 1), Send { key: 1, ..send(1, 0) }, Send { process: 1, ..send(2, 0) }], &[]),
        None
    );
}

#[test]
fn anomalies_name_their_operations() {
    for (poll, kind, operations) in [
        (poll(None, &[(40, 6)]), "GarbageRead", &[99][..]),
        (poll(None, &[(40, 5)]), "AbortedRead", &[5, 99]),
        (poll(None, &[(20, 4)]), "InconsistentOffsets", &[2, 99]),
        (poll(None, &[(40, 1)]), "Duplicate", &[1, 99]),
        (poll(Some(10), &[(10, 1)]), "NonmonotonicPoll", &[99]),
        (poll(Some(0), &[(20, 2), (10, 1)]), "NonmonotonicPoll", &[99]),
        (poll(Some(10), &[(30, 3)]), "PollSkip", &[2, 99]),
        (poll(None, &[(10, 1), (30, 3)]), "PollSkip", &[2, 99]),
        (poll(None, &[(20, 2)]), "LostWrite", &[99, 1]),
        (poll(None, &[(10, 1), (20, 2)]), "Unseen", &[3]),
    ] {
        let polls = [poll];
        let anomaly = check(&sends(), &polls).or(missing(&sends(), &polls)).unwrap();
        assert!(format!("{:?}", anomaly.kind).starts_with(kind), "{anomaly:?}");
        assert_eq!(anomaly.operations(), operations, "{kind}");
    }
    assert!(matches!(check(&[send(1, 1), send(2, 0)], &[]).unwrap().kind, AnomalyKind::NonmonotonicSend(_)));
}

#[test]
fn one_skip_is_found_in_a_long_history() {
    let sends: Vec<_> = (0..50_000).map(|index| send(index, index)).collect();
    let mut polls: Vec<_> = (0..50_000).map(|index| poll(Some(index - 1), &[(index, index)])).collect();
    assert_eq!(check(&sends, &polls).or(missing(&sends, &polls)), None);
    polls[40_000].after = Some(39_998);
    assert_eq!(check(&sends, &polls).unwrap().operations(), [39_999, 99]);
}
