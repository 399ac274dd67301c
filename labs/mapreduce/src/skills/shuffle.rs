//! How many pairs the shuffle brings to a reduce task (§3.1 and §4.1 of the paper).

use faultscope_practice::prelude::*;
use faultscope_protocol::mapreduce::{Lines, MapReduce, ReduceTask, Task, part_name, partition_for};
use faultscope_sim::TypedWorld;

use super::{JOB_US, start_job, strings};

/// Hashes are shown modulo this number. Every number of reduce tasks divides it, so partitions are unaffected.
const HASH_RANGE: u16 = 24;

pub(super) fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let (splits, reducers) = (generator.in_range(3..5), generator.in_range(2..4));
    let part = generator.in_range(0..reducers) as u16;
    let mut simulation = start_job(generator, splits, &format!("workers=3;reducers={reducers}"))?;
    let start = simulation.position();
    simulation.run_until(JOB_US, |world, _| shuffled(world, part).is_some())?;

    let task = shuffled(simulation.world(), part).or_reject()?;
    let (counts, total) = (task.counts.as_ref().or_reject()?, splits * super::WORDS_PER_SPLIT);
    let value: u64 = task.words.values().map(|words| words.len() as u64).sum();
    let combined = task.words.values().map(|words| VecSet::from_iter(words.iter()).len() as u64).sum();
    require(counts.len() > 1 && value < total)?;
    let words = Vec::from_iter(counts.iter().map(|line| line.replace(' ', " × ")));
    Ok(Question {
        prompt: text!(strings::SHUFFLE_PROMPT, reducers, part, name = part_name(part)),
        assumptions: text!(strings::SHUFFLE_ASSUMPTIONS),
        figure: figure(&simulation.world().params().or_reject()?.text),
        answer: Answer::Number {
            value,
            explanation: text!(strings::SHUFFLE_PAIRS, reducers, part, words),
            mistakes: vec![
                (counts.len() as u64, text!(strings::SHUFFLE_DISTINCT)),
                (combined, text!(strings::SHUFFLE_COMBINED)),
                (total, text!(strings::SHUFFLE_ALL, reducers)),
            ],
        },
        replay: simulation.replay(start),
    })
}

/// Returns the reduce task of a partition, once it has all its input.
fn shuffled(world: TypedWorld<'_, MapReduce>, part: u16) -> Option<&ReduceTask> {
    world.servers().find_map(|node| match node.machine()? {
        MapReduce::Worker(worker) => {
            worker.reduce.as_ref().filter(|task| task.part == part && task.counts.is_some())
        }
        MapReduce::Master(_) => None,
    })
}

fn words(split: &Lines) -> impl Iterator<Item = &str> {
    split.iter().flat_map(|line| line.split(' '))
}

fn figure(splits: &[Lines]) -> Figure {
    let vocabulary = VecSet::from_iter(splits.iter().flat_map(words));
    let chip = |word: &str| {
        Item::chip(word, Tint::owner(vocabulary.iter().take_while(|&&other| other != word).count()))
    };
    let row = |(index, split)| {
        vec![vec![Item::plain(Task::Map(index).to_string())], words(split).map(chip).collect()]
    };
    let input = Table {
        headings: vec![text!(strings::TASK), text!(strings::INPUT)],
        rows: (0..).zip(splits).map(row).collect(),
    };
    let hash = |word: &&str| vec![Item::plain(partition_for(word, HASH_RANGE))];
    let hashes = Table {
        headings: vocabulary.iter().map(|word| chip(word).text).collect(),
        rows: vec![vocabulary.iter().map(hash).collect()],
    };
    Figure(vec![Part::Table(input), Part::Caption(text!(strings::HASHES)), Part::Table(hashes)])
}
