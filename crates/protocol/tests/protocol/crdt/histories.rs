//! All short histories against the specification, and the laws of merging.

use faultscope_protocol::crdt::Command::{Add, Decrement, Delete, Increment, Remove, Set};
use faultscope_protocol::crdt::Item::{Eggs, Milk};
use faultscope_protocol::crdt::{Command, DataType, Kind, Params, REPLICAS, Replica, Rule, State};
use faultscope_testing::by_tier;

use super::specification::{Events, History};
use super::{insert, params, without};
use crate::test_cluster::TestRng;

/// Returns the edits to try. `serial` makes the written values distinct.
fn commands(params: &Params, serial: u8) -> Vec<Command> {
    let letter = char::from(b'a' + serial);
    match params.data_type.kind() {
        Kind::Set => vec![Add(Milk), Remove(Milk), Add(Eggs), Remove(Eggs)],
        Kind::Counter => vec![Increment, Decrement],
        Kind::Register => vec![Set(serial.into())],
        Kind::Text => (0..=serial).flat_map(|index| [insert(index, letter), Delete { index }]).collect(),
    }
}

/// A depth-first search. A step is an edit, or the arrival of any earlier state or operation of another replica, so
/// the histories include loss, duplication and reordering.
struct Search {
    params: Params,
    history: History,
    /// Each replica, and the events that have reached it.
    replicas: Vec<(Replica, Events)>,
    /// The sender, content and events of each message. An operation is the only entry of the content's log.
    sent: Vec<(usize, Replica, Events)>,
}

impl Search {
    /// Returns the number of histories of 1 to `steps` steps, or the first one that ends with a wrong value.
    fn run(params: Params, replicas: usize, steps: u8) -> Result<u64, String> {
        let replicas = vec![(Replica::new(params.data_type), 0); replicas];
        Self { params, history: History::default(), replicas, sent: Vec::new() }.extend(steps)
    }

    fn extend(&mut self, steps: u8) -> Result<u64, String> {
        let Some(steps) = steps.checked_sub(1) else { return Ok(0) };
        let mut count = 0;
        for node in 0..self.replicas.len() {
            for command in commands(&self.params, self.history.0.len() as u8) {
                count +=
                    self.edit(node, command, steps).map_err(|rest| format!("{node}: {command:?}; {rest}"))?;
            }
            for index in 0..self.sent.len() {
                let (sender, content, events) = &self.sent[index];
                if *sender != node {
                    let (mut replica, received) = self.replicas[node].clone();
                    replica.sync_from(content, &self.params);
                    count += self
                        .visit(node, replica, received | events, steps)
                        .map_err(|rest| format!("{node}: message {index}; {rest}"))?;
                }
            }
        }
        Ok(count)
    }

    fn edit(&mut self, node: usize, command: Command, steps: u8) -> Result<u64, String> {
        let (mut replica, received) = self.replicas[node].clone();
        let Ok(operation) = replica.state.edit(REPLICAS[node], command, 0, &self.params) else {
            return Ok(0);
        };
        let event = self.history.push(node, command, self.deliverable(received)) & !received;
        let sent = self.sent.len();
        if self.params.data_type.is_operation_based() {
            self.sent.push((
                node,
                Replica { log: vec![operation.into()], ..Replica::new(self.params.data_type) },
                event,
            ));
        }
        let count = self.visit(node, replica, received | event, steps);
        self.sent.truncate(sent);
        self.history.0.pop();
        count
    }

    fn visit(&mut self, node: usize, replica: Replica, received: Events, steps: u8) -> Result<u64, String> {
        let expected = self.history.value(self.params.data_type, self.deliverable(received));
        if replica.state.value() != expected {
            return Err(format!("read {:?} instead of {expected:?}", replica.state.value()));
        }
        let sent = self.sent.len();
        if steps > 0 && !self.params.data_type.is_operation_based() {
            self.sent.push((node, replica.clone(), received));
        }
        let before = std::mem::replace(&mut self.replicas[node], (replica, received));
        let count = self.extend(steps)?;
        self.replicas[node] = before;
        self.sent.truncate(sent);
        Ok(count + 1)
    }

    /// Returns the received events whose whole past has been received too.
    fn deliverable(&self, received: Events) -> Events {
        self.history
            .among(received)
            .filter(|(_, event)| event.past & !received == 0)
            .map(|(id, _)| 1 << id)
            .sum()
    }
}

#[test]
fn all_short_histories_match_the_specification() {
    use DataType::{Counter, LwwRegister, MvRegister, OrSet, OrSetOperations, Text, TwoPhaseSet};
    for data_type in [OrSet, OrSetOperations, TwoPhaseSet, Counter, LwwRegister, MvRegister, Text] {
        for (replicas, steps) in [(2, by_tier(6, 7)), (3, by_tier(5, 6))] {
            let count = Search::run(params(data_type), replicas, steps)
                .unwrap_or_else(|history| panic!("{data_type:?}: {history}"));
            assert!(count > (replicas as u64).pow(steps.into()), "{data_type:?}: only {count} histories");
        }
    }
}

#[test]
fn short_histories_expose_flawed_types() {
    for flawed in [
        params(DataType::Union),
        params(DataType::NewestList),
        params(DataType::MaxCounter),
        params(DataType::SumCounter),
        params(DataType::TextByIndex),
        without(Rule::Tombstones, DataType::OrSet),
        without(Rule::Tombstones, DataType::Text),
        without(Rule::CausalDelivery, DataType::OrSetOperations),
        without(Rule::TieBreak, DataType::LwwRegister),
        without(Rule::TieBreak, DataType::Text),
    ] {
        assert!(Search::run(flawed.clone(), 2, 6).is_err(), "{flawed:?}");
    }
}

/// Returns whether merging is commutative, associative and idempotent on the states of random runs.
fn merge_laws(params: &Params) -> [bool; 3] {
    let merged = |first: &State, second: &State| {
        let mut state = first.clone();
        state.merge(second, params);
        state
    };
    let mut laws = [true; 3];
    let mut rng = TestRng(1);
    for _ in 0..by_tier(1_000, 10_000) {
        let mut current = REPLICAS.map(|_| State::new(params.data_type));
        let mut states = current.to_vec();
        for serial in 0..30 {
            let [a, b, c] = [(); 3].map(|()| rng.pick(&states).expect("there should be a state"));
            laws[0] &= merged(&a, &b) == merged(&b, &a);
            laws[1] &= merged(&merged(&a, &b), &c) == merged(&a, &merged(&b, &c));
            laws[2] &= merged(&a, &a) == a;
            let node = rng.below(3) as usize;
            let command = rng.pick(&commands(params, serial)).expect("there should be a command");
            if rng.one_in(3) || current[node].edit(REPLICAS[node], command, 0, params).is_err() {
                current[node].merge(&a, params);
            }
            states.push(current[node].clone());
        }
    }
    laws
}

#[test]
fn merging_is_commutative_associative_and_idempotent() {
    use DataType::{Counter, LwwRegister, MaxCounter, MvRegister, NewestList, OrSet, TwoPhaseSet};
    for data_type in [OrSet, TwoPhaseSet, NewestList, Counter, MaxCounter, LwwRegister, MvRegister] {
        assert_eq!(merge_laws(&params(data_type)), [true; 3], "{data_type:?}");
    }
}

#[test]
fn each_law_is_broken_by_one_flawed_merge() {
    assert_eq!(merge_laws(&without(Rule::TieBreak, DataType::LwwRegister)), [false, true, true]);
    assert_eq!(merge_laws(&params(DataType::Union)), [true, false, true]);
    assert_eq!(merge_laws(&params(DataType::SumCounter)), [true, true, false]);
}
