//! The textbook examples of concurrent edits, for correct and flawed types.

use faultscope_protocol::crdt::Command::{Add, Decrement, Delete, Increment, Remove, Set};
use faultscope_protocol::crdt::Item::{Bread, Eggs, Milk};
use faultscope_protocol::crdt::{
    Command, Data, DataType, MAX_TEXT_LENGTH, POSITION_SCALE, Params, Refusal, Replica, Reply, Rule, State,
    Timer, Value,
};

use super::{insert, params, without};
use crate::test_cluster::{TestCluster, n};

/// Returns the states of n1 and n2 after they share the first edits, make the others offline, and reconnect.
fn reconnect(params: Params, edits: [&[Command]; 3]) -> [State; 2] {
    let mut cluster = TestCluster::<Replica>::new(params, &[(2, 0)], 0);
    for (commands, online) in edits.into_iter().zip([&[1, 2][..], &[1], &[2]]) {
        cluster.now_us += 10_000;
        for &command in commands {
            let op = cluster.command(n(online[0]), command);
            assert!(matches!(cluster.replies[&op], Reply::Edited(_)), "{command:?}");
        }
        cluster.deliver_among(online);
    }
    cluster.fire_all(&Timer::Sync);
    cluster.settle();
    [1, 2].map(|number| cluster.node(n(number)).state.clone())
}

fn converged(data_type: DataType, edits: [&[Command]; 3]) -> Value {
    let [first, second] = reconnect(params(data_type), edits);
    assert_eq!(first, second);
    first.value()
}

fn typed(word: &str) -> Vec<Command> {
    word.chars().zip(0..).map(|(character, index)| insert(index, character)).collect()
}

fn text(text: &str) -> Value {
    Value::Text(text.to_owned())
}

#[test]
fn counter_keeps_the_increments_that_a_maximum_loses() {
    let edits = [&[][..], &[Increment; 2], &[Increment; 3]];
    assert_eq!(converged(DataType::Counter, edits), Value::Counter(5));
    assert_eq!(converged(DataType::MaxCounter, edits), Value::Counter(3));
}

#[test]
fn concurrent_decrements_take_a_counter_below_zero() {
    assert_eq!(converged(DataType::Counter, [&[Increment], &[Decrement], &[Decrement]]), Value::Counter(-1));
}

#[test]
fn registers_keep_one_or_both_concurrent_writes() {
    let edits = [&[Set(1)][..], &[Set(2)], &[Set(3)]];
    assert_eq!(converged(DataType::LwwRegister, edits), Value::Register(vec![3]));
    assert_eq!(converged(DataType::MvRegister, edits), Value::Register(vec![2, 3]));
    let tied = reconnect(without(Rule::TieBreak, DataType::LwwRegister), edits);
    assert_eq!(tied.map(|state| state.value()), [2, 3].map(|value| Value::Register(vec![value])));
}

#[test]
fn two_phase_set_cannot_add_an_item_again() {
    let edits = [&[Add(Milk), Remove(Milk)][..], &[Add(Milk)], &[Add(Milk)]];
    assert_eq!(converged(DataType::TwoPhaseSet, edits), Value::Set(vec![]));
    assert_eq!(converged(DataType::OrSet, edits), Value::Set(vec![Milk]));
}

/// Shapiro et al. (2011), Figure 14.
#[test]
fn unobserved_tag_survives_a_remove() {
    for data_type in [DataType::OrSet, DataType::OrSetOperations] {
        for state in reconnect(params(data_type), [&[], &[Add(Milk), Remove(Milk)], &[Add(Milk)]]) {
            let Data::TaggedSet(set) = state.data else { panic!("not a tagged set") };
            assert_eq!(set.live_tags(Milk).map(|tag| tag.to_string()).collect::<Vec<_>>(), ["B1"]);
        }
    }
}

/// The shopping cart of DDIA, Figure 6-10.
#[test]
fn removed_items_return_without_tags() {
    let edits = [&[Add(Milk), Add(Eggs)][..], &[Remove(Milk), Add(Bread)], &[Remove(Eggs)]];
    assert_eq!(converged(DataType::OrSet, edits), Value::Set(vec![Bread]));
    assert_eq!(converged(DataType::Union, edits), Value::Set(vec![Milk, Eggs, Bread]));
    assert_eq!(converged(DataType::NewestList, edits), Value::Set(vec![Milk]));
}

/// The Cambridge notes, §8.2.
#[test]
fn concurrent_insertion_shifts_an_index_but_not_a_position() {
    let edits = [&typed("BC")[..], &[insert(0, 'A')], &[insert(2, 'D')]];
    let by_index = reconnect(params(DataType::TextByIndex), edits);
    assert_eq!(by_index.map(|state| state.value()), ["ABDC", "ABCD"].map(text));
    assert_eq!(converged(DataType::Text, edits), text("ABCD"));
    for state in reconnect(params(DataType::TextByHalving), edits) {
        assert_eq!(state.value(), text("ABCD"));
        let Data::Text(text) = state.data else { panic!("not text") };
        let positions: Vec<_> = text.visible().filter_map(|character| character.position).collect();
        assert_eq!(positions, [2, 4, 6, 7].map(|eighths| POSITION_SCALE / 8 * eighths));
    }
}

#[test]
fn halving_interleaves_words_and_rga_only_those_typed_backwards() {
    let forwards = [&[][..], &typed("cat"), &typed("DOG")];
    assert_eq!(converged(DataType::TextByHalving, forwards), text("cDaOtG"));
    assert_eq!(converged(DataType::Text, forwards), text("DOGcat"));
    let [first, second] = [['c', 'b', 'a'], ['Z', 'Y', 'X']].map(|word| word.map(|letter| insert(0, letter)));
    assert_eq!(converged(DataType::Text, [&[], &first, &second]), text("XaYbZc"));
}

#[test]
fn refused_edits_change_nothing() {
    for (data_type, length, command, refusal) in [
        (DataType::OrSet, 0, Increment, Refusal::Unsupported),
        (DataType::OrSet, 0, Remove(Milk), Refusal::NotFound),
        (DataType::Text, 1, insert(2, 'a'), Refusal::NotFound),
        (DataType::Text, 1, Delete { index: 1 }, Refusal::NotFound),
        (DataType::Text, MAX_TEXT_LENGTH, insert(0, 'a'), Refusal::TextFull),
    ] {
        let [mut state, before] = reconnect(params(data_type), [&typed(&"a".repeat(length)), &[], &[]]);
        assert_eq!(state.edit(n(1), command, 0, &params(data_type)), Err(refusal));
        assert_eq!(state, before);
    }
}
