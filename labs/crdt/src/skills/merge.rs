//! What does Alice read after she merges Bob's set or counter?

use faultscope_practice::prelude::*;
use faultscope_protocol::crdt::{self, Data, Element, REPLICAS, Replica, State, Value, VersionVector};

use super::strings;

pub(super) const SETS: Skill =
    Skill { id: "merge-sets", title: strings::SETS, lesson: "observed-remove-set", propose: sets };
pub(super) const COUNTERS: Skill =
    Skill { id: "merge-counters", title: strings::COUNTERS, lesson: "counters", propose: counters };

const LATENCY_US: u64 = 5_000;
/// The anti-entropy interval. The edits end before the first round.
const SYNC_US: u64 = 900_000;

struct Merge {
    alice: State,
    bob: State,
    merged: State,
    replay: Replay,
}

/// Makes the edits that `choose` returns, first online and then offline, and reconnects Alice and Bob.
fn diverge_and_merge(
    generator: &mut Generator,
    variant: &str,
    choose: fn(&mut Generator, NodeId, &State) -> Result<String, Rejection>,
) -> Result<Merge, Rejection> {
    let spec = format!("{variant};automatic=off;sync_us={SYNC_US};latency_us={LATENCY_US}-{LATENCY_US}");
    let mut run = generator.simulate(&spec)?;
    let [alice, bob, carol] = REPLICAS;
    let offline = generator.choose(&[alice, bob])?;
    run.run_for(LATENCY_US)?;
    for count in 0..generator.in_range(11..16) {
        if count == 5 {
            run.act(format!("cut.{offline}"))?;
        }
        let node = generator.choose(&[alice, bob, carol, offline])?;
        run.act(format!("do.{node}.{}", choose(generator, node, &state(&run, node)?)?))?;
        run.run_for(3 * LATENCY_US)?;
    }
    let (start, ours, theirs) = (run.position(), state(&run, alice)?, state(&run, bob)?);
    run.act("heal")?;
    require(run.run_until(SYNC_US, |world, _| {
        let version = world.node(alice).and_then(|node| Some(node.machine()?.state.version));
        version.is_some_and(|version| version.covers(theirs.version))
    })?)?;
    run.run_for(LATENCY_US)?;
    let merged = state(&run, alice)?;
    require(merged.value() != ours.value() && merged.value() != theirs.value())?;
    Ok(Merge { alice: ours, bob: theirs, merged, replay: run.replay(start) })
}

fn state(run: &Simulation<Replica>, node: NodeId) -> Result<State, Rejection> {
    Ok(run.world().node(node).or_reject()?.machine().or_reject()?.state.clone())
}

fn figure(rows: Vec<Vec<Vec<Item>>>) -> Figure {
    let headings = vec![text!(strings::ENTRY), text!(strings::AT_ALICE), text!(strings::AT_BOB)];
    Figure(vec![Part::Table(Table { headings, rows })])
}

fn sets(generator: &mut Generator) -> Result<Question, Rejection> {
    let Merge { alice, bob, merged, replay } = diverge_and_merge(generator, "or-set", set_edit)?;
    let items = crdt::Item::ALL.into_iter().filter(|&item| elements(&merged, item).next().is_some());
    let items = Vec::from_iter(items);
    // Neither the union of the visible items nor "any tombstone wins" may give the answer.
    require(
        items.iter().any(|&item| !merged.contains(item) && (alice.contains(item) || bob.contains(item))),
    )?;
    require(
        items.iter().any(|&item| merged.contains(item) && elements(&merged, item).any(|add| add.is_removed)),
    )?;
    let chip = |add: &Element| {
        let tint = Tint::owner(usize::from(add.tag.replica.number() - 1));
        let label = format!("{}{}", if add.is_removed { "×" } else { "" }, add.tag);
        Item::chip(label, tint).dashed(add.is_removed)
    };
    let row = |(index, &item)| {
        let tags = |state| elements(state, item).map(chip).collect();
        vec![vec![Item::plain(item_name(item)).selects(index)], tags(&alice), tags(&bob)]
    };
    let choice = |&item| {
        let explanation = match elements(&merged, item).find(|add| !add.is_removed) {
            Some(add) => text!(strings::TAG_SURVIVES, tag = add.tag.to_string()),
            None => text!(strings::ALL_TAGS_REMOVED),
        };
        Choice::new(item_name(item), merged.contains(item), explanation)
    };
    Ok(Question {
        prompt: text!(strings::SETS_PROMPT),
        assumptions: text!(strings::SETS_ASSUMPTIONS),
        figure: figure(items.iter().enumerate().map(row).collect()),
        answer: Answer::Many(items.iter().map(choice).collect()),
        replay,
    })
}

/// No replica adds an item twice, because it would discard its older tag, which the textbook's set keeps.
fn set_edit(generator: &mut Generator, node: NodeId, state: &State) -> Result<String, Rejection> {
    let mut edits = Vec::new();
    for item in crdt::Item::ALL {
        edits.extend(elements(state, item).all(|add| add.tag.replica != node).then_some(("add", item)));
        edits.extend(state.contains(item).then_some(("remove", item)));
    }
    generator.choose(&edits).map(|(verb, item)| format!("{verb}.{}", item.id()))
}

fn elements(state: &State, item: crdt::Item) -> impl Iterator<Item = &Element> {
    let all = if let Data::TaggedSet(set) = &state.data { &set.elements[..] } else { &[] };
    all.iter().filter(move |element| element.item == item)
}

fn item_name(item: crdt::Item) -> Text {
    text!([strings::MILK, strings::EGGS, strings::BREAD, strings::TEA, strings::JAM][item as usize])
}

fn counters(generator: &mut Generator) -> Result<Question, Rejection> {
    let Merge { alice, bob, merged, replay } = diverge_and_merge(generator, "counter", |generator, _, _| {
        Ok(if generator.one_in(4) { "decrement" } else { "increment" }.to_owned())
    })?;
    let (ours, theirs, value) = (count(&alice)?, count(&bob)?, count(&merged)?);
    let (left, right, [up, down]) = (vectors(&alice)?, vectors(&bob)?, vectors(&merged)?);
    require(down.total() > 0 && value != ours + theirs)?;
    let format = |vector: VersionVector| format!("{:?}", vector.0);
    let row = |(index, name): (usize, &str)| {
        [name.to_owned(), format(left[index]), format(right[index])]
            .map(|cell| vec![Item::plain(cell)])
            .into()
    };
    let sum = format!("{} − {} = {value}", up.total(), down.total());
    Ok(Question {
        prompt: text!(strings::COUNTERS_PROMPT),
        assumptions: text!(strings::COUNTERS_ASSUMPTIONS),
        figure: figure(["P", "N"].into_iter().enumerate().map(row).collect()),
        answer: Answer::Number {
            value,
            explanation: text!(strings::COUNTERS_MERGED, up = format(up), down = format(down), sum = sum),
            mistakes: vec![
                (ours + theirs, text!(strings::ADDED_VALUES)),
                (ours.max(theirs), text!(strings::TOOK_LARGER_VALUE)),
                (up.total(), text!(strings::IGNORED_DECREMENTS)),
            ],
        },
        replay,
    })
}

/// Returns a counter's value, and rejects a negative one, which cannot be entered as an answer.
fn count(state: &State) -> Result<u64, Rejection> {
    if let Value::Counter(count) = state.value() { count.try_into().ok() } else { None }.or_reject()
}

fn vectors(state: &State) -> Result<[VersionVector; 2], Rejection> {
    let Data::Counter { increments, decrements } = state.data else { return Err(Rejection::Unsuitable) };
    Ok([increments, decrements])
}
