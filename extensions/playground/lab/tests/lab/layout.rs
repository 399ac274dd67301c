//! Tests that diagrams with services, large clusters and Raft's logs are legible.

use faultscope_conformance::layout::layout_problems;
use faultscope_conformance::open_link;
use lab_playground::LAB;

#[test]
fn playground_services_and_large_clusters_are_legible() {
    let source = "export function onMessage(node, msg) {
        if (msg.src[0] !== 'c') return;
        for (const service of ['seq-kv', 'lin-kv', 'lww-kv']) {
            node.send(service, { type: 'write', key: `a long key of ${node.id}`, value: msg });
            node.send(service, { type: 'read', key: 'a long key of n1' });
        }
        node.reply(msg, { type: `${msg.body.type}_ok`, value: 0 });
    }";
    let code = faultscope_lab::code_setting::encode(source).expect("the program should fit a link");
    for servers in [1, 3, 5, 9, 25] {
        let spec = format!("playground:g-counter;r1;s1;servers={servers};code={code};@900000crash.n1");
        let mut session = open_link(&LAB, &spec).expect("the run should open");
        session.advance(1_000_000, 1_000);
        assert_eq!(layout_problems(&session, session.now_us(), true), [], "{servers} servers");
    }
}

/// The other checks run the starter, which neither replicates entries nor loads snapshots.
#[test]
#[ignore = "slow"]
fn playground_raft_is_legible() {
    for servers in [1, 3, 4, 7, 25] {
        let faults = "@1000000cut.n1;@1500000crash.n1;@1800000restart.n1;@2000000heal";
        let spec =
            format!("playground:raft;r1;s1;servers={servers};code=solution;think_us=1000-2000;{faults}");
        let mut session = open_link(&LAB, &spec).expect("the run should open");
        session.seek_step(0);
        for at_us in [1_400_000, 1_700_000, 2_100_000] {
            session.advance(at_us, 1_000);
            assert_eq!(layout_problems(&session, session.now_us(), true), [], "{spec};t{}", session.step());
        }
    }
}
