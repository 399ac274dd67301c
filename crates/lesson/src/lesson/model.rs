//! The data types of a parsed lesson.

use std::ops::Range;

use faultscope_framework::run::playback::Pace;
use faultscope_framework::run::predicate::Query;
use faultscope_framework::run::session::{NodeName, Session};
use faultscope_lab::i18n::LocalizedString;
use faultscope_lab::open_error::OpenError;
use faultscope_sim::{Action, NodeAction, RunSpec, SimConfig};

use crate::language::moves::{Instruction, InstructionKind};
use crate::language::perspective::PerspectiveLine;
use crate::language::scope::{ActionTemplate, PredicateTemplate};
use crate::{LessonError, LessonErrorKind, Miss, is_free_action};

/// A parsed lesson file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lesson {
    /// The lesson's id. For a built-in lesson, it matches the file name.
    pub id: String,
    /// The display name. If the file has none, it is empty until a player substitutes the lab's title.
    pub title: LocalizedString,
    /// The run in which the lesson starts.
    pub run: RunSpec,
    /// The steps, in order.
    pub steps: Vec<LessonStep>,
    /// The lines of the summary that ends the lesson.
    pub recap: Vec<LocalizedString>,
    /// The author's names for nodes.
    pub(crate) node_names: Vec<NodeName>,
    /// The `view` and `seen-by` lines, which apply to each of its runs.
    pub(super) perspective: Vec<PerspectiveLine>,
    /// The file's text if any node has a name, for [`Lesson::for_lab`].
    pub(super) source_with_names: String,
    /// The nodes and parts under `hide`.
    pub(super) hidden: Vec<Word>,
    /// The text between each pair of braces in the file, without repetitions.
    pub(crate) placeholders: Vec<String>,
    pub(super) run_line: usize,
}

impl Lesson {
    /// Estimates the duration: 30 s per step, 30 s more per question and two minutes for a final exercise.
    pub fn duration_minutes(&self) -> usize {
        let questions = self.steps.iter().filter(|step| step.question.is_some()).count();
        let has_exercise = self.steps.last().is_some_and(|step| step.goal.is_some());
        let exercise_minutes = if has_exercise { 2 } else { 0 };
        (self.steps.len() + questions).div_ceil(2) + exercise_minutes
    }

    /// Wraps `error` with the line number of the lesson's run spec.
    pub fn run_error(&self, error: OpenError) -> LessonError {
        LessonError::new(self.run_line, LessonErrorKind::Run(error))
    }

    /// Returns the zero-based index of the step that starts the run of the step at `index`, or `None` if that is
    /// the run in which the lesson starts.
    pub fn run_start(&self, index: usize) -> Option<usize> {
        self.steps.iter().take(index.saturating_add(1)).rposition(|step| step.run.is_some())
    }

    /// Returns the run in which the step with this zero-based index plays.
    pub fn run_at(&self, index: usize) -> &RunSpec {
        self.run_start(index).and_then(|start| self.steps[start].run.as_ref()).unwrap_or(&self.run)
    }

    /// Returns a copy in which every run has this seed, under which the lesson's assertions may not hold. The seed of
    /// the first run stands for the lesson as written, and changes nothing.
    #[must_use]
    pub fn with_seed(&self, seed: u64) -> Self {
        let mut lesson = self.clone();
        if seed != self.run.seed {
            lesson.run.seed = seed;
            for run in lesson.steps.iter_mut().filter_map(|step| step.run.as_mut()) {
                run.seed = seed;
            }
        }
        lesson
    }
}

/// One step of a lesson.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LessonStep {
    /// The one-based line number in the file.
    pub line: usize,
    /// The run that the step starts, in which the lesson then continues.
    pub run: Option<RunSpec>,
    /// The one-based line number of `run`, or 0.
    pub(crate) run_line: usize,
    /// The step's text: its beats' sentences or its text and result, joined and without markup.
    pub narration: LocalizedString,
    /// Whether the step is written with `beat`. Any other is one beat that has no markup, dims nothing and starts
    /// to play after a second.
    pub has_beats: bool,
    /// An optional multiple-choice question.
    pub question: Option<Question>,
    /// An optional task for the reader.
    pub goal: Option<Goal>,
    /// The pace of the transition to this step.
    pub pace: Pace,
    /// Whether the diagram is hidden until the goal is reached.
    pub hides_diagram: bool,
    /// The keys of the settings whose sliders or text fields the reader may use during the step.
    pub controls: Vec<String>,
    /// The instructions of all beats. Those before the first beat's are applied without being played.
    pub(crate) instructions: Vec<Instruction>,
    /// The beats, of which there is at least one.
    pub(crate) beats: Vec<Beat>,
    /// The message types under `watch`.
    pub(crate) watched_types: Vec<Word>,
    /// The message types under `ignore`.
    pub(crate) ignored_types: Vec<Word>,
    pub(crate) ignored_nodes: Vec<Word>,
    pub(crate) highlighted_nodes: Vec<Word>,
    pub(crate) masked: Vec<Word>,
    /// The placeholders, to be checked against the run. Each has its line number, and its query or, if it is no query,
    /// its text. The first step also has those of the title, and the last those of the recap.
    pub(crate) queries: Vec<(usize, Result<Query, String>)>,
}

/// The one-based number of a line, and a name on it.
pub(crate) type Word = (usize, String);

/// One sentence and the event that it describes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Beat {
    /// The one-based line number in the file.
    pub(crate) line: usize,
    /// The sentence, with its markup and placeholders.
    pub(crate) text: LocalizedString,
    /// What follows the text of a step without beats once it has played.
    pub(crate) result: LocalizedString,
    /// The indices of the beat's instructions among the step's.
    pub(crate) instructions: Range<usize>,
    pub(super) spotlight: Spotlight,
    /// Whether the beat has a `hold` line.
    pub(super) has_long_hold: bool,
    /// Whether the beat has an `interactive` line.
    pub(super) is_interactive: bool,
}

/// The `focus` and `note` lines of a beat or question.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Spotlight {
    /// The nodes, parts and message types under `focus`.
    pub(crate) lit: Vec<Word>,
    /// The node and the part at which the note stands, and its text.
    pub(crate) note: Option<(Vec<Word>, LocalizedString)>,
}

/// A multiple-choice question that asks the reader for a prediction.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Question {
    /// The question text.
    pub text: LocalizedString,
    /// The possible answers.
    pub options: Vec<Choice>,
    /// What replaces the last beat's focus and note when the question appears.
    pub(super) spotlight: Spotlight,
}

impl Question {
    /// Returns the question, its options and their explanations.
    pub(crate) fn texts(&self) -> Vec<&LocalizedString> {
        let mut texts = vec![&self.text];
        texts.extend(self.options.iter().flat_map(|option| [&option.text, &option.explanation]));
        texts
    }
}

/// One answer to a question.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Choice {
    /// Whether this is the correct answer.
    pub is_correct: bool,
    /// The answer text.
    pub text: LocalizedString,
    /// The reason why the answer is correct or incorrect.
    pub explanation: LocalizedString,
}

/// A condition that the reader must reach within a fault budget.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Goal {
    /// The one-based line number in the file.
    pub line: usize,
    /// The limit on virtual time, in microseconds.
    pub within_us: u64,
    /// The maximum number of uses of each action verb.
    pub allowed: Vec<(String, u32)>,
    /// The explanation shown once the goal is reached.
    pub explanation: Option<LocalizedString>,
    /// One clause on where the goal stands, with placeholders.
    pub progress: Option<LocalizedString>,
    /// The hints, in the order in which they are shown.
    pub hints: Vec<LocalizedString>,
    /// The groups of buttons.
    pub offers: Vec<Offer>,
    /// The explanations of wrong attempts. The first that applies is shown.
    pub misses: Vec<Miss>,
    pub(crate) condition: PredicateTemplate,
    /// The one-based line number of `reach`.
    pub(super) reach_line: usize,
    pub(crate) solution: Vec<Instruction>,
}

/// Actions that a goal offers as buttons under one label.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Offer {
    /// The name of a single action's button, or the label of the group.
    pub label: LocalizedString,
    pub(crate) actions: Vec<ActionTemplate>,
    /// The one-based line number in the file.
    pub(crate) line: usize,
}

impl Goal {
    /// Returns the instruction that plays until the goal is reached.
    pub(crate) fn wait(&self) -> Instruction {
        Instruction { line: self.line, kind: InstructionKind::Until(self.condition.clone()) }
    }

    /// Returns whether the budget lists `verb`.
    pub fn allows(&self, verb: &str) -> bool {
        self.allowed.iter().any(|(allowed, _)| allowed == verb)
    }

    /// Returns whether the budget lists the action's verb, or the action is a repair, which costs nothing.
    pub fn allows_action(&self, action: &Action) -> bool {
        self.allows(action.verb()) || is_free_action(action.verb())
    }

    /// Returns how many uses of its verb an action counts as. An action on a zone counts once per node, unless
    /// it is a partition or the goal's own solution acts on a zone.
    pub(crate) fn cost(&self, action: &Action, config: &SimConfig) -> u32 {
        let is_zone_action = |action: &ActionTemplate| matches!(action.resolve(&[]), Ok(Action::Zone { .. }));
        match *action {
            Action::Zone { node_action: NodeAction::Partition { .. }, .. } => 1,
            Action::Zone { zone, .. }
                if !self.solution.iter().flat_map(Instruction::actions).any(is_zone_action) =>
            {
                config.nodes.iter().filter(|node| node.zone == zone).count() as u32
            }
            _ => 1,
        }
    }
}

/// A further test of a run that has reached a goal. It is given the id of the goal's property and the time in
/// microseconds, and returns the reason why the run does not count, if there is one.
pub type Referee = fn(&Session, &str, u64) -> Option<LocalizedString>;

/// The result of evaluating a goal against a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GoalStatus {
    /// The step at which the goal was reached, if any.
    pub reached: Option<u64>,
    /// Whether the time limit has passed.
    pub is_expired: bool,
    /// Whether the run differs from the lesson's before the goal begins, which disqualifies it.
    pub has_altered_start: bool,
    /// The reason for which a [`Referee`] disqualified the run.
    pub objection: Option<LocalizedString>,
    /// `(verb, used, allowed)` for each action verb that was used or is allowed.
    pub usage: Vec<(String, u32, u32)>,
}

impl GoalStatus {
    /// Returns whether any action was used more often than allowed.
    pub fn is_over_budget(&self) -> bool {
        self.usage.iter().any(|(_, used, allowed)| used > allowed)
    }

    /// Returns whether the goal was reached within budget, from the lesson's starting state.
    pub fn is_achieved(&self) -> bool {
        self.reached.is_some()
            && !self.is_over_budget()
            && !self.has_altered_start
            && self.objection.is_none()
    }
}
