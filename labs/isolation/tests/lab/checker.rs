//! Tests of the dependency-graph checker on textbook histories, and against brute force on random ones.

use std::collections::BTreeSet;

use lab_isolation::checker::{Anomaly, History, Scope};

use super::oracle::{Log, Operation};

pub(super) fn history(log: &Log) -> History {
    let mut history = History::default();
    for (step, &(id, operation)) in (0..).zip(&log.0) {
        match operation {
            Operation::Read { key, value } => history.read(id, key, value.map(|write| log.0[write].0), step),
            Operation::Write { key } => history.write(id, key, step),
            Operation::Commit => history.commit(id),
            Operation::Abort => history.abort(id),
        }
    }
    history
}

/// Parses operations such as `r1x2`, in which T1 reads T2's version of x. T0 wrote the initial versions.
fn parse(text: &str) -> Log {
    let mut log = Log::default();
    for word in text.split(' ').map(str::as_bytes) {
        let id = u64::from(word[1] - b'0');
        match word[0] {
            b'r' => log.read(id, word[2], u64::from(word[3] - b'0')),
            b'w' => log.0.push((id, Operation::Write { key: word[2] })),
            b'c' => log.0.push((id, Operation::Commit)),
            _ => log.0.push((id, Operation::Abort)),
        }
    }
    log
}

#[test]
fn textbook_anomalies_are_named() {
    for (text, anomaly, length) in [
        ("w1x w2x w2y w1y c1 c2", Anomaly::DirtyWrite, 2),
        ("w1x r2x1 a1 c2", Anomaly::AbortedRead, 1),
        ("w1x r2x1 w1x c1 c2", Anomaly::IntermediateRead, 1),
        ("w1x w2y r1y2 r2x1 c1 c2", Anomaly::CircularInformationFlow, 2),
        ("r1x0 w2x c2 w3x c3 w1x c1", Anomaly::LostUpdate, 2),
        ("r1x0 w2x c2 r1x2 c1", Anomaly::NonRepeatableRead, 2),
        ("r1x0 w2x c2 w3x c3 r1x3 w1x c1", Anomaly::NonRepeatableRead, 2),
        ("r1x0 w2x c2 r1x2 w3x c3 w1x c1", Anomaly::LostUpdate, 2),
        ("r1x0 w2x w2y c2 r1y2 c1", Anomaly::ReadSkew, 2),
        ("w1x c1 w2y c2 r3x1 r3y0 r4x0 r4y2 c3 c4", Anomaly::LongFork, 4),
        ("r1x0 r1y0 r2x0 r2y0 w1x w2y c1 c2", Anomaly::WriteSkew, 2),
        ("r1x0 r2y0 r3z0 w1y w2z w3x c1 c2 c3", Anomaly::WriteSkew, 3),
        ("r2x0 r2y0 w1y c1 r3x0 r3y1 c3 w2x c2", Anomaly::ReadOnly, 3),
    ] {
        let log = parse(text);
        let finding = history(&log).graph(Scope::Committed).verdict().expect_err(text);
        assert_eq!((finding.anomaly, finding.edges.len()), (anomaly, length), "{text}");
        assert!(!log.is_serializable(), "{text}");
        assert_eq!(log.is_snapshot_isolated(), anomaly >= Anomaly::WriteSkew, "{text}");
    }
}

#[test]
fn a_cycle_is_tentative_until_its_transactions_end() {
    let mut history = history(&parse("r1y0 r2x0 w1x w2y c1"));
    assert_eq!(history.graph(Scope::Committed).verdict(), Ok(vec![1]));
    assert!(history.graph(Scope::Tentative).verdict().is_err());
    history.abort(2);
    assert_eq!(history.graph(Scope::Tentative).verdict(), Ok(vec![1]));
}

#[test]
fn verdicts_agree_with_brute_force() {
    let mut state = 1_u64;
    let mut below = |bound: u64| {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (state >> 33) % bound
    };
    let mut seen = BTreeSet::new();
    for _ in 0..10_000 {
        let mut log = Log::default();
        for _ in 0..6 + below(7) {
            let (id, key) = (1 + below(4), below(3) as u8);
            let write = (id, Operation::Write { key });
            match below(5) {
                0 | 1 => log.0.push(write),
                _ if log.0.contains(&write) => log.read(id, key, id),
                _ => log.read(id, key, 1 + below(4)),
            }
        }
        log.0.extend(
            (1..=4).map(|id| (id, if below(10) == 0 { Operation::Abort } else { Operation::Commit })),
        );
        match history(&log).graph(Scope::Committed).verdict() {
            Ok(order) => assert!(log.is_equivalent_to(&order), "{log:?}"),
            Err(finding) => {
                assert!(!log.is_serializable(), "{log:?}");
                assert_eq!(log.is_snapshot_isolated(), finding.anomaly >= Anomaly::WriteSkew, "{log:?}");
                let edges = &finding.edges;
                let is_closed = edges.iter().zip(edges.iter().cycle().skip(1)).all(|(a, b)| a.to == b.from);
                assert!(is_closed || edges.len() == 1, "{log:?}");
                assert_eq!(edges.iter().map(|edge| edge.from).collect::<BTreeSet<_>>().len(), edges.len());
                seen.insert(finding.anomaly);
            }
        }
    }
    assert_eq!(seen.len(), 10, "{seen:?}");
}
