//! The default scenarios of the state-space search.
//!
//! Three flaws need 14 or more choices from boot, which is too deep for a breadth-first search. Their scenarios start
//! after a leader has been elected.

use faultscope_lab::prelude::*;

/// Two elections, or one and a retry, with one command.
pub(super) const CORRECT: SearchScenario =
    SearchScenario { timers: 2, commands: 1, ..SearchScenario::new("s1;servers=3;clients=1;commands=1") };

/// One election and one command, for extensions whose further messages make two elections too many.
pub(super) const ONE_ELECTION: SearchScenario = SearchScenario { timers: 1, ..CORRECT };

/// Two candidates in one term, and a voter that restarts between their requests.
pub(super) const FORGET_VOTE: SearchScenario =
    SearchScenario { crashes: 1, timers: 2, ..SearchScenario::new("s1;servers=3;clients=0") };

/// Two elections. The first leader's no-op is the entry to lose.
pub(super) const NO_LOG_CHECK: SearchScenario =
    SearchScenario { timers: 2, ..SearchScenario::new("s1;servers=3;clients=0;leader_noop=on") };

/// Figure 8 (b) of the paper on three servers: n1 and n2 have different entries at index 3, and neither is replicated.
pub(super) const COMMIT_BY_COUNTING: SearchScenario = SearchScenario {
    timers: 2,
    ..SearchScenario::new(
        "s1;servers=3;clients=0;starting_logs=unequal;latency_us=10000-10000;disk_us=0-0;\
         @10000fire.n2.0;@31000cut.n2;@32000do.n2.write.x.1;@45000heal",
    )
};

/// The leader has just received a write to z. With this seed, the client's first command reads z.
pub(super) const LOCAL_READ: SearchScenario = SearchScenario {
    timers: 1,
    commands: 1,
    ..SearchScenario::new("s2;servers=3;clients=1;@10000fire.n1.0;@50000do.n1.write.z.1")
};

/// The leaders of two terms have each been asked to remove a server, and neither change is replicated.
pub(super) const EAGER_MEMBERSHIP: SearchScenario = SearchScenario {
    timers: 1,
    ..SearchScenario::new(
        "s1;servers=4;clients=0;election_timeout_us=200000-9000000;latency_us=10000-10000;disk_us=0-0;\
         @10000fire.n1.0;@100000cut.n1;@110000do.n1.remove.n4;@400000fire.n2.0;@435000heal;@441000do.n2.remove.n1",
    )
};
