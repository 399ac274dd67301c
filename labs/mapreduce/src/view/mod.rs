//! The view, whose diagram shows the job's data flowing from input splits through map tasks, the shuffle and
//! reduce tasks to the output, above the machines that run it. Colour identifies a word's reduce task.

mod appearance;
mod cards;
mod fields;
mod machines;
mod shuffle;
mod tasks;

use faultscope_lab::prelude::*;
use faultscope_protocol::mapreduce::{BlockId, MapReduce, Message, OutputDestination, Rule};

use self::appearance::master_appearance;
use self::tasks::{Job, TaskHistory, TaskProgress, TaskView};
use super::model::MapReduceModel;
use super::query::{self, task_list};
use super::strings::{self, command, command_name, setting};
use super::{Node, World};

/// The smallest width at which input and output have columns of their own, in pixels.
const MIN_FULL_WIDTH: f64 = 640.0;
/// The width of the arrows into the map tasks and out of the reduce tasks, in pixels.
const ARROW_WIDTH: f64 = 18.0;

impl LabView for MapReduceModel {
    type History = TaskHistory;

    const FORMATTERS: Formatters<MapReduce> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<MapReduce> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const PARTS: &'static [&'static str] = &["inputs", "maps", "shuffle", "reduces", "outputs", "racks"];
    const EPOCH_LABEL: fn(u64) -> String = appearance::job_label;

    fn summary(&self, world: World<'_>, _: &TaskHistory, _: &Settings) -> Map<String, Value> {
        fields::summary(world)
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        if node.id == query::MASTER { strings::MASTER.get(lang) } else { "" }.to_owned()
    }

    fn appearance(&self, _: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        let lang = wording.lang;
        match node.machine() {
            Some(MapReduce::Master(master)) => master_appearance(master, lang),
            Some(MapReduce::Worker(worker)) => {
                let tasks = task_list(worker);
                // A slow worker may have been sent a task that it has not got round to starting.
                let no_task = if node.slow_processor_us().is_some() { strings::SLOW } else { strings::IDLE };
                NodeAppearance {
                    role: strings::WORKER.get(lang).to_owned(),
                    remark: if tasks.is_empty() { no_task.get(lang).to_owned() } else { tasks },
                    remark_is_input: true,
                    ..NodeAppearance::default()
                }
            }
            None => NodeAppearance::default(),
        }
    }

    fn draw(&self, world: World<'_>, history: &TaskHistory, diagram: &mut Diagram<'_>) {
        let Some(job) = Job::new(world, history) else { return diagram.peers() };
        let mut area = diagram.area().centered(1_060.0, f64::MAX);
        // Five columns are narrow, so in a low diagram their cards need the height for their words.
        if area.width < MIN_FULL_WIDTH || diagram.options.height >= 520.0 {
            let headline = fill!(strings::HEADLINE, diagram.lang(), count = job.counted_words());
            diagram.optional_headline(&mut area, &headline, Tint::Neutral);
        }
        let is_short = area.height < 396.0;
        machines::draw(&job, diagram, area.take_bottom(if is_short { 74.0 } else { 82.0 }));
        area.take_bottom(if is_short { 4.0 } else { 26.0 });
        let shares = if area.width >= MIN_FULL_WIDTH {
            [0.19, 0.27, 0.14, 0.21, 0.19]
        } else {
            [0.0, 0.43, 0.16, 0.41, 0.0]
        };
        let width = area.width;
        let mut columns = shares.map(|share| area.take_left(share * width));
        draw_headings(&job, diagram, columns.each_mut().map(|column| column.take_top(28.0)));
        let [mut inputs, maps, _, reduces, mut outputs] = columns;
        let is_full = inputs.width > 0.0;
        inputs.take_right(ARROW_WIDTH);
        outputs.take_left(ARROW_WIDTH);
        // A narrow card needs the height for a second row of words.
        let gap = if is_short || !is_full { 4.0 } else { 10.0 };
        let row = |column: Rect, index: usize, count: usize| {
            column.row(index, count, gap).centered(column.width, 170.0)
        };
        let map_cards: Vec<Rect> =
            (0..job.maps.len()).map(|index| row(maps, index, job.maps.len())).collect();
        let reduce_cards: Vec<Rect> =
            (0..job.reduces.len()).map(|index| row(reduces, index, job.reduces.len())).collect();
        // Without their own columns, the inputs and outputs are on the tasks' cards.
        let [map_content, reduce_content] = [("inputs", "maps"), ("outputs", "reduces")]
            .map(|(content, task)| if !is_full && diagram.is_lit(content) { content } else { task });
        for ((split, map), &card) in (0..).zip(&job.maps).zip(&map_cards) {
            diagram.part("maps", |diagram| {
                diagram.part(map_content, |diagram| {
                    cards::draw_map(&job, diagram, card, (split, map), !is_full);
                });
            });
            if is_full {
                let input = row(inputs, usize::from(split), job.maps.len());
                diagram.part("inputs", |diagram| cards::draw_input(&job, diagram, input, split));
                diagram.widgets(None).arrow(input.at(1.01, 0.5), card.at(0.0, 0.5), ColorToken::Control);
            }
        }
        for ((part, reduce), &card) in (0..).zip(&job.reduces).zip(&reduce_cards) {
            diagram.part("reduces", |diagram| {
                diagram.part(reduce_content, |diagram| {
                    cards::draw_reduce(&job, diagram, card, (part, reduce), !is_full);
                });
            });
            if is_full {
                let output = row(outputs, usize::from(part), job.reduces.len());
                diagram.part("outputs", |diagram| {
                    cards::draw_output(&job, diagram, output, (part, reduce));
                    diagram.widgets(None).arrow(card.at(1.01, 0.5), output.at(0.0, 0.5), ColorToken::Control);
                });
            }
        }
        diagram.part("shuffle", |diagram| shuffle::draw(&job, diagram, &map_cards, &reduce_cards));
    }

    /// Labels task assignments, reports and input blocks. Shuffle messages are background traffic, because their
    /// data is drawn between the tasks, and so are the master's updates to a reduce task that is already running.
    fn message_style(
        &self,
        world: World<'_>,
        sent: InFlight<'_, Message>,
        wording: Wording<'_>,
    ) -> MessageStyle {
        let is_running = |job: u32, part: u16| {
            world.node(sent.to).and_then(query::as_worker).is_some_and(|worker| {
                worker.job == job && worker.reduce.as_ref().is_some_and(|reduce| reduce.part == part)
            })
        };
        match sent.body {
            Message::Reduce { job, part, .. } if is_running(*job, *part) => MessageStyle::background(),
            Message::Block { block: block @ BlockId::Text(_), .. } => {
                MessageStyle::labeled("Block").with_payload(Chip::new(block.to_string(), Tint::Neutral))
            }
            Message::Append { .. } => MessageStyle::labeled("Append"),
            Message::Map { .. }
            | Message::MapDone { .. }
            | Message::MapFailed { .. }
            | Message::Reduce { .. }
            | Message::ReduceDone { .. } => {
                MessageStyle::labeled(strings::message(sent.body, false, wording))
            }
            _ => MessageStyle::background(),
        }
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        // Crash the worker with the most task outputs and running tasks, so that the most work is lost.
        let work_held = |node: Node<'_>| {
            let worker = query::as_worker(node)?;
            Some((worker.maps.len() + worker.reduced.len() + query::running_tasks(worker).count(), node.id))
        };
        let victim = world.servers().filter_map(work_held).max().map(|(_, id)| id);
        vec![
            Control::command(
                "run-job",
                command::COUNT.title,
                &world,
                Some(query::MASTER),
                command_name::COUNT,
            ),
            Control::crash("crash-worker", strings::CRASH_WORKER, &world, victim),
            Control::heal(&world),
            Control::text_field("text", setting::TEXT.title, setting::TEXT.key),
        ]
    }

    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        query::master(world).map_or(0, |master| u64::from(master.jobs_started))
    }
}

/// Names the columns and marks the active ones. A Spark program is labelled with its statements instead.
fn draw_headings(job: &Job<'_>, diagram: &mut Diagram<'_>, headings: [Rect; 5]) {
    let (in_memory, is_flat) =
        (job.params.output == OutputDestination::Memory, job.params.is_enabled(Rule::FlatMap));
    let output = if in_memory { strings::CACHE_COLUMN } else { strings::OUTPUT_COLUMN };
    let mut names =
        [strings::INPUT_COLUMN, strings::MAP_COLUMN, strings::SHUFFLE_COLUMN, strings::REDUCE_COLUMN, output]
            .map(|name| diagram.localize(name));
    if in_memory || !is_flat {
        names[0] = "read(text)";
        names[1] = if is_flat { "flatMap(split)" } else { "map(split)" };
        names[3] = "reduceByKey(+)";
    }
    let is_done = |tasks: &[TaskView<'_>]| tasks.iter().all(|task| task.progress == TaskProgress::Done);
    let is_active = |task: &TaskView<'_>| {
        !matches!(task.progress, TaskProgress::NotStarted | TaskProgress::Done | TaskProgress::Lost)
    };
    let has_input = |task: &TaskView<'_>| (0..job.maps.len() as u16).all(|split| task.has_fetched(split));
    let is_placing = job.master.is_some_and(|master| !master.is_placed);
    let is_running = job.master.is_some_and(|master| master.is_running);
    let states = [
        (is_placing, true),
        (job.maps.iter().any(is_active), is_done(&job.maps)),
        (
            job.reduces.iter().any(|task| is_active(task) && !has_input(task)),
            job.reduces.iter().all(has_input),
        ),
        (job.reduces.iter().any(|task| is_active(task) && has_input(task)), is_done(&job.reduces)),
        (is_running && is_done(&job.reduces), is_done(&job.reduces)),
    ];
    for ((mut rect, name), (is_active, is_done)) in headings.into_iter().zip(names).zip(states) {
        rect.take_bottom(6.0);
        rect.take_right(3.0);
        if rect.width > 0.0 {
            let current = if is_active { Some(0) } else { is_done.then_some(1) };
            diagram.widgets(None).phases(rect, &[name], current);
        }
    }
}
