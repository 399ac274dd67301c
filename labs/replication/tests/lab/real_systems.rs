//! Runs whose outcome is known from a real system or a public bug report.

use faultscope_conformance::prelude::*;
use faultscope_conformance::testing::{count_notes, run_for, state_of, violates};
use lab_replication::LAB;

/// Measured with PostgreSQL 18.6 and an absent synchronous standby: a cancelled insert succeeded at once when retried
/// with `ON CONFLICT DO NOTHING`, with the row on one machine. With `DO UPDATE` it waited again.
#[test]
fn retry_that_finds_its_row_is_not_replicated() {
    for (without, is_acknowledged) in [("without=retry-waits;", true), ("", false)] {
        let spec = format!(
            "replication:sync;r1;s1;standbys=1;clients=1;operations=0;{without}@100000crash.n2;@200000do.c1.write;\
             @1150000do.c1.cancel;@1500000do.c1.retry"
        );
        let session = run_for(&LAB, &spec, 3);
        assert_eq!(count_notes(&session, "done here only"), 1, "{spec}");
        assert_eq!(
            state_of(&session, NodeId::client(1))["last_acknowledged"] == "a1",
            is_acknowledged,
            "{spec}"
        );
        assert_eq!(
            state_of(&session, NodeId::server(1))["last_lsn"],
            1,
            "the retry should not append: {spec}"
        );
        let failover = run_for(&LAB, &format!("{spec};@3000000crash.n1;@3001000restart.n2"), 6);
        assert_eq!(state_of(&failover, NodeId::server(2))["role"], "primary", "{spec}");
        assert_eq!(violates(&failover, "acknowledged-survive"), is_acknowledged, "{spec}");
    }
}

/// See cloudnative-pg/cloudnative-pg#1688.
#[test]
fn stale_standby_is_promoted_only_if_asked_alone() {
    for (asked, loses_writes) in [(1, true), (2, false)] {
        let spec = format!(
            "replication:quorum-ack;r1;s1;ask={asked};@500000crash.n3;@2000000crash.n1;@2000000crash.n2;\
             @3000000restart.n3;@6000000restart.n2;@7000000restart.n1"
        );
        assert_eq!(violates(&run_for(&LAB, &spec, 20), "acknowledged-survive"), loses_writes, "{spec}");
    }
}
