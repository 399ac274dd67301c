//! Tests that Faultscope's search and Stateright's checker find the same number of unique states.

use super::actors::FaultModel;
use super::models::{
    ModelCase, NO_FAULTS, RAFT, RAFT_CLIENT, RING, TWO_PHASE, TWO_PHASE_ORDERED, count_with_faultscope,
    count_with_stateright, raft, raft_client, ring, two_phase,
};

/// The models whose counts must be equal.
const MODELS: &[ModelCase] = &[
    ModelCase {
        name: "2PC",
        spec: TWO_PHASE,
        depth: Some(12),
        faults: NO_FAULTS,
        count_with_stateright: two_phase,
    },
    ModelCase {
        name: "2PC, lossy",
        spec: TWO_PHASE,
        depth: Some(8),
        faults: FaultModel { drops: true, ..NO_FAULTS },
        count_with_stateright: two_phase,
    },
    ModelCase {
        name: "2PC, crashes",
        spec: TWO_PHASE,
        depth: Some(7),
        faults: FaultModel { max_down: 1, ..NO_FAULTS },
        count_with_stateright: two_phase,
    },
    ModelCase {
        name: "2PC, ordered",
        spec: TWO_PHASE_ORDERED,
        depth: Some(10),
        faults: FaultModel { fifo: true, ..NO_FAULTS },
        count_with_stateright: two_phase,
    },
    ModelCase { name: "Raft", spec: RAFT, depth: Some(7), faults: NO_FAULTS, count_with_stateright: raft },
    ModelCase {
        name: "Raft, crashes",
        spec: RAFT,
        depth: Some(5),
        faults: FaultModel { max_down: 1, ..NO_FAULTS },
        count_with_stateright: raft,
    },
    ModelCase {
        name: "Raft, one server and a client",
        spec: RAFT_CLIENT,
        depth: Some(9),
        faults: NO_FAULTS,
        count_with_stateright: raft_client,
    },
    ModelCase { name: "ring", spec: RING, depth: Some(5), faults: NO_FAULTS, count_with_stateright: ring },
];

#[test]
#[ignore = "slow"]
fn both_searches_count_the_same_unique_states() {
    for model in MODELS {
        let (ours, (unique, generated)) = (count_with_faultscope(model), count_with_stateright(model));
        println!(
            "{}, depth {:?}: ours {} unique of {}, Stateright {unique} of {generated}",
            model.name, model.depth, ours.unique, ours.generated
        );
        assert_eq!(ours.unique, unique, "{}", model.name);
    }
}
