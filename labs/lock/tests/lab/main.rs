//! Tests that each monitor can fail, and that correct variants survive the runs that break naive ones.

mod diagram;
mod products;
mod skills;

use faultscope_conformance::coordination::committed_by_disks;
use faultscope_conformance::open_at_start;
use faultscope_conformance::testing::{
    counterexample, is_triggered, play, random_trial, session_at, state_of, step_notes, violated_in,
    violations_of,
};
use faultscope_framework::run::session::Session;
use faultscope_protocol::coordination::{State, Zxid};
use faultscope_protocol::lock;
use faultscope_sim::World;
use lab_lock::LAB;
use serde_json::Value;

faultscope_conformance::tests!(lab_lock::LAB);

/// Returns one field of a node's state at the session's current step.
fn field(session: &Session, node: &str, key: &str) -> Value {
    state_of(session, node.parse().expect("the node ID should parse"))[key].take()
}

#[test]
fn lock_without_expiry_is_stuck_after_holder_crash() {
    assert_eq!(
        violated_in(&play(&LAB, counterexample(&LAB, "setnx"), 12_000_000)),
        ["lock-granted", "answered"]
    );
    let leased = counterexample(&LAB, "setnx").replace("setnx", "ttl-fenced");
    assert_eq!(violated_in(&play(&LAB, &leased, 12_000_000)), Vec::<&str>::new());
    assert!(
        violated_in(&play(&LAB, counterexample(&LAB, "znode-persistent"), 12_000_000))
            .contains(&"lock-granted")
    );
    let ephemeral = counterexample(&LAB, "znode-persistent").replace("znode-persistent", "znode");
    assert_eq!(violated_in(&play(&LAB, &ephemeral, 12_000_000)), Vec::<&str>::new());
}

/// c1 locks n2, n3 and n4. The clock of n4 then jumps, letting c2 lock n4, n5 and n6.
const CLOCK_JUMP: &str = "lock:redlock;r1;s1;increments=0;clients=2;latency_us=2000-2000;work_us=100000;\
    ttl_us=1000000;@0cut.c1.n5_n6;@0cut.c2.n2_n3;@10000do.c1.increment;@20000step.n4.2000000;\
    @30000do.c2.increment";

#[test]
fn redlock_double_grants_after_clock_jump_or_lost_write() {
    let grants_twice = |spec: &str| violated_in(&play(&LAB, spec, 2_000_000)).contains(&"service-exclusive");
    assert!(grants_twice(CLOCK_JUMP));
    assert!(!grants_twice(&CLOCK_JUMP.replace("@20000step.n4.2000000;", "")));
    let restart = CLOCK_JUMP.replace("@20000step.n4.2000000;", "@20000crash.n4;@21000restart.n4;");
    assert!(grants_twice(&restart));
    assert!(!grants_twice(&restart.replace("increments=0", "increments=0;fsync=always")));
}

/// A master that has lost its key stays down until the lock that it granted has expired.
#[test]
fn delayed_restart_keeps_redlock_exclusive() {
    let spec = CLOCK_JUMP.replace("@20000step.n4.2000000;", "@20000crash.n4;") + ";@1500000restart.n4";
    let session = play(&LAB, &spec, 4_000_000);
    assert!(!is_triggered(&session, "service-exclusive"));
    assert_eq!(field(&session, "n1", "counter"), 2);
}

/// Chubby makes the next client wait if the holder's session has expired, but not after a release.
#[test]
fn lock_delay_follows_only_a_failed_holder() {
    let increments = |fault: &str, at_us| {
        let spec = format!(
            "lock:chubby;r1;s1;clients=2;increments=0;work_us=500000;lock_delay_us=5000000;\
             @1000000do.c1.increment;@1200000do.c2.increment{fault}"
        );
        field(&session_at(&LAB, &spec, at_us), "c2", "increments")
    };
    assert_eq!(increments("", 3_000_000), 1);
    assert_eq!(increments(";@1300000crash.c1", 6_000_000), 0);
    assert_eq!(increments(";@1300000crash.c1", 9_000_000), 1);
}

/// The old primary's denial arrives between the failover announcement and the new primary's grant.
#[test]
fn denial_from_old_primary_is_ignored() {
    let spec = "lock:ttl;r1;s1;clients=2;increments=0;replicas=1;ttl_us=3000000;work_us=1000000;@20000cut.n2.n3;\
                @20000do.c1.increment;@100000do.c2.increment;@100000do.n3.promote";
    let mut session = play(&LAB, spec, 200_000);
    // Opening a run simulates past the end of the work, so seek back.
    session.seek_time(200_000);
    assert_eq!(field(&session, "c2", "phase"), "working");
}

/// A replica that missed a grant reissues its token.
#[test]
fn tokens_repeat_after_a_failover_that_lost_them() {
    let spec = "lock:ttl-fenced;r1;s1;increments=0;clients=2;replicas=1;latency_us=2000-2000;work_us=100000;\
                @20000cut.n2.n3;@21000do.c1.increment;@40000crash.n2;@41000do.n3.promote;@50000do.c2.increment";
    let session = play(&LAB, spec, 300_000);
    assert!(violated_in(&session).contains(&"tokens-rise"), "{:?}", violated_in(&session));
    assert!(violated_in(&session).contains(&"service-exclusive"));
    let replicated = spec.replace("@20000cut.n2.n3;", "");
    assert_eq!(violated_in(&play(&LAB, &replicated, 300_000)), Vec::<&str>::new());
}

#[test]
fn setex_first_starves_a_single_client() {
    let alone = play(&LAB, "lock:setex-first;r1;s1;clients=1", 10_000_000);
    assert!(violated_in(&alone).contains(&"lock-granted"), "{:?}", violated_in(&alone));
    assert_eq!(field(&alone, "n1", "counter"), 0);
}

#[test]
fn local_mutex_is_correct_only_on_one_machine() {
    let one = play(&LAB, "lock:local-mutex;r1;s1;machines=1;increments=50", 20_000_000);
    assert_eq!(violated_in(&one), Vec::<&str>::new());
    assert_eq!((field(&one, "n1", "counter"), field(&one, "n1", "lost_updates")), (150.into(), 0.into()));
    let two = play(&LAB, "lock:local-mutex;r1;s1;machines=2;increments=50", 20_000_000);
    assert!(violated_in(&two).contains(&"service-exclusive"));
}

/// With ten clients and no faults, only the variant without a lock loses increments.
#[test]
fn locks_prevent_lost_increments_without_faults() {
    for (variant, is_exact) in [
        ("none", false),
        ("setnx", true),
        ("ttl", true),
        ("ttl-fenced", true),
        ("redlock", true),
        ("znode-persistent", true),
        ("znode", true),
        ("chubby", true),
    ] {
        let session = play(&LAB, &format!("lock:{variant};r1;s1;clients=10;increments=5"), 30_000_000);
        assert_eq!(field(&session, "n1", "acknowledged"), 50, "{variant}");
        assert_eq!(field(&session, "n1", "counter") == 50, is_exact, "{variant}");
        assert!(variant == "none" || !is_triggered(&session, "two-believe"), "{variant}");
    }
}

/// Returns the clients in the order they acquired the lock.
fn acquisition_order(session: &Session) -> Vec<String> {
    let mut notes = Vec::new();
    session.run().replay(1, session.len(), |_, step| {
        for note in step_notes::<lock::Note>(step) {
            if let lock::Note::Acquired { owner, .. } = note {
                notes.push(owner.client.to_string());
            }
        }
    });
    notes
}

/// c2 is paused past its session timeout. On resuming it reads a stale response that puts it first, while c1
/// holds the lock.
#[test]
fn stale_response_does_not_grant_lock() {
    for variant in ["znode", "chubby"] {
        for (pause_ms, resume_ms) in
            [(840, 1_540), (845, 1_700), (900, 1_600), (1_200, 2_000), (1_205, 1_900)]
        {
            let spec = format!("lock:{variant};r1;s1;@{pause_ms}000pause.c2;@{resume_ms}000resume.c2");
            assert_eq!(violated_in(&play(&LAB, &spec, 3_000_000)), Vec::<&str>::new(), "{spec}");
        }
    }
}

/// c1 is paused past its lease, and on resuming finds a majority of votes queued from just after its request.
#[test]
fn expired_redlock_votes_are_ignored() {
    let spec = "lock:redlock;r1;s1;clients=2;increments=0;latency_us=2000-2000;work_us=100000;\
                @10000do.c1.increment;@13000pause.c1;@400000do.c2.increment;@450000resume.c1";
    // Stop before c2 finishes and c1 legitimately acquires the lock.
    let mut session = open_at_start(&LAB, spec).expect("the run spec should parse");
    session.play_ahead(480_000, u64::MAX);
    session.seek_step(session.len());
    assert_eq!(acquisition_order(&session), ["c2"], "c1 should ignore its expired votes");
    for master in ["n2", "n3", "n4", "n5", "n6"] {
        assert_eq!(field(&session, master, "holder"), "c2", "c1 should delete only its own keys");
    }
    let session = play(&LAB, spec, 3_000_000);
    assert_eq!((violated_in(&session), field(&session, "n1", "counter")), (Vec::new(), 2.into()));
    assert!(!is_triggered(&session, "two-believe"));
}

/// c2 completes its write and releases the lock while in jeopardy. Its session is then confirmed.
#[test]
fn lock_released_in_jeopardy_is_not_resumed() {
    let spec = "lock:chubby;r1;s3;clients=2;@236000cut.c2;@420000heal";
    let session = play(&LAB, spec, 700_000);
    assert_eq!(violated_in(&session), Vec::<&str>::new());
    let session = play(&LAB, spec, 20_000_000);
    assert_eq!(violated_in(&session), Vec::<&str>::new());
    assert!(!is_triggered(&session, "two-believe"));
}

/// c2 is partitioned while queued, but its session survives. It acquires the lock, releases it when the
/// session is briefly in doubt, and reacquires it ahead of c3.
#[test]
fn short_partition_preserves_queue_order() {
    let spec = "lock:znode;r1;s1;clients=3;increments=0;work_us=400000;latency_us=2000-2000;disk_us=1000-1000;\
                @800000do.c1.increment;@850000do.c2.increment;@858000cut.c2;@1150000heal;@1300000do.c3.increment";
    let session = play(&LAB, spec, 4_000_000);
    assert_eq!(acquisition_order(&session), ["c1", "c2", "c2", "c3"]);
    assert_eq!((violated_in(&session), field(&session, "n1", "counter")), (Vec::new(), 3.into()));
}

/// Returns the latest grantee using only disks: a store's key, or the first znode in the newest state held by
/// a majority.
fn granted_by_disks(world: &World, known: &mut Zxid) -> Option<String> {
    let mut states: Vec<&State> = Vec::new();
    for node in world.servers() {
        match node.durable::<lock::Stable>() {
            Some(lock::Stable::Store(store)) => return store.lock.map(|held| held.owner.to_string()),
            Some(lock::Stable::Service(stable)) => states.push(&stable.state),
            _ => {}
        }
    }
    let servers = world.servers().filter(|node| node.role() == lock::SERVICE).count();
    let committed = committed_by_disks(states, servers).filter(|state| state.zxid > *known)?;
    *known = committed.zxid;
    let parent = committed.znodes.get(lock::LOCK_ROOT)?;
    let (_, first) = committed.znodes.range(format!("{}/", lock::LOCK_ROOT)..).next()?;
    let is_held = parent.version == 0 || parent.modified > first.created;
    is_held.then(|| first.data.clone())
}

/// Builds a run spec that pauses nodes in turn for longer than a lease or session, and sometimes a grace
/// period.
fn long_pauses(variant: &str, seed: u64) -> String {
    let mut spec = format!("lock:{variant};r1;s{seed}");
    let mut at_ms = 500 + seed * 37 % 400;
    for turn in 0..4 {
        let node = ["c1", "c2", "n2", "c3"][(seed / 2 + turn) as usize % 4];
        let pause_ms = 650 + (seed * 7 + turn) * 397 % 2_600;
        spec += &format!(";@{at_ms}000pause.{node};@{}000resume.{node}", at_ms + pause_ms);
        at_ms += pause_ms + 300;
    }
    spec
}

#[test]
#[ignore = "slow"]
fn tracked_grants_match_disk_oracle() {
    for id in ["ttl-fenced", "znode", "chubby"] {
        let mut total_grants = 0;
        for seed in 0..12 {
            let trial = random_trial(&LAB, id, &[], seed, 8_000_000);
            let spec = if seed % 2 == 0 { trial.spec().to_string() } else { long_pauses(id, seed) };
            let session = play(&LAB, &spec, 8_000_000);
            let (mut known, mut owners) = (Zxid::default(), Vec::new());
            session.run().replay(1, session.len(), |state, _| {
                let owner = granted_by_disks(&state.world, &mut known);
                if owner.is_some() && owner.as_ref() != owners.last() {
                    owners.extend(owner);
                }
            });
            assert_eq!(violations_of(session.run()), [].into(), "{spec}");
            let exclusive = &session.properties()[0];
            assert_eq!(
                (exclusive.id, exclusive.premise_count),
                ("service-exclusive", owners.len() as u64),
                "{spec}"
            );
            total_grants += exclusive.premise_count;
        }
        assert!(total_grants > 1_000, "{id}: {total_grants}");
    }
}

#[test]
fn only_locks_with_a_queue_claim_to_answer_every_client() {
    let starving = play(&LAB, "lock:chubby;r1;s2;clients=10;work_us=300000", 20_000_000);
    assert_eq!(violated_in(&starving), ["answered"]);
    let fair = LAB.variants.iter().filter(|variant| variant.claims("answered"));
    let fair: Vec<&str> = fair.map(|variant| variant.info().id).collect();
    assert_eq!(fair, ["znode", "znode-persistent", "local-mutex", "none"]);
}
