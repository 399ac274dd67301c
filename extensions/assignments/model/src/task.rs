//! Resolves an assignment's items to tasks.

use std::ops::Range;
use std::sync::Arc;

use faultscope_lab::{Lab, LessonSource, Variant};
use faultscope_lesson::puzzle::Puzzle;
use faultscope_lesson::{Lesson, Player};
use faultscope_practice::text::Localize;
use faultscope_practice::{GenerateError, Question, Response, Skill, Text, text};
use faultscope_program_check::FaultLevel;
use faultscope_sim::hash_parts;

use crate::limits::printable;
use crate::{Assignment, Item, ItemKind, Points, TaskId, strings};

/// One question, exercise, puzzle or challenge. It is worth one point.
#[derive(Clone)]
pub struct Task {
    /// Its position in the assignment.
    pub id: TaskId,
    /// Its lab.
    pub lab: &'static Lab,
    /// What it asks.
    pub kind: TaskKind,
}

/// What a task asks.
#[derive(Clone)]
pub enum TaskKind {
    /// A generated question.
    Question(&'static Skill),
    /// The question in a lesson's step with this zero-based index.
    LessonQuestion(Arc<Lesson>, usize, faultscope_lesson::Question),
    /// The goal of a lesson's last step.
    Exercise(Arc<Lesson>),
    /// The puzzle with this id and text.
    Puzzle(&'static str, Arc<str>),
    /// A program for a coding task, up to a fault level.
    Challenge(&'static dyn Variant, FaultLevel),
}

impl TaskKind {
    /// Returns what a student is asked, or an example if that is generated. A lesson is played up to its task.
    ///
    /// Returns `None` if the lesson cannot be played, or the question cannot be generated.
    pub(crate) fn prompt(&self, lab: &'static Lab) -> Option<Text> {
        match self {
            Self::Question(skill) => Some(skill.generate(lab, 1).ok()?.prompt),
            Self::LessonQuestion(lesson, step, question) => {
                let player = play_to(lab, lesson, *step)?;
                Some(Text::from_fn(&|lang| player.interpolate(&question.text, lang)))
            }
            Self::Exercise(lesson) => {
                let player = play_to(lab, lesson, lesson.steps.len() - 1)?;
                Some(Text::from_fn(&|lang| player.narration(lang)))
            }
            Self::Puzzle(_, text) => Some(Puzzle::open(lab, text).ok()?.introduction),
            Self::Challenge(variant, _) => {
                Some(Text::from_fn(&|lang| variant.info().description.get(lang).to_owned()))
            }
        }
    }
}

/// Plays a lesson to the end of the step with this zero-based index.
pub(crate) fn play_to(lab: &'static Lab, lesson: &Lesson, step: usize) -> Option<Player> {
    let (mut session, mut player) = Player::new(lab, lesson).ok()?;
    (0..=step).try_for_each(|_| player.next(&mut session).map(drop)).ok()?;
    Some(player)
}

impl Task {
    /// The number of seeds under which a generated question or an exercise is asked.
    pub(crate) const MAX_SEEDS: usize = 2;

    /// Returns how many solutions end the task. Only a task with a seed can be asked again once its solution is known.
    pub(crate) const fn max_rounds(&self) -> usize {
        match self.kind {
            TaskKind::Question(_) | TaskKind::Exercise(_) => Self::MAX_SEEDS,
            TaskKind::LessonQuestion(..) | TaskKind::Puzzle(..) | TaskKind::Challenge(..) => 1,
        }
    }

    /// Returns the hash of `seed` and its answer key, and the question if it is a generated one. No text or picture is
    /// hashed, so a question keeps its scores when it is reworded or redrawn.
    pub(crate) fn pose(&self, seed: u64) -> Result<(u16, Option<Question>), GenerateError> {
        let (key, question): (Vec<u64>, _) = match &self.kind {
            TaskKind::Question(skill) => {
                let question = skill.generate(self.lab, seed)?;
                let key = match question.answer.key() {
                    Response::Number(number) => vec![number],
                    Response::Choices(indices) => indices.into_iter().map(|index| index as u64).collect(),
                };
                (key, Some(question))
            }
            TaskKind::LessonQuestion(.., question) => {
                let correct = (0..).zip(&question.options).filter(|(_, option)| option.is_correct);
                (correct.map(|(index, _)| index).collect(), None)
            }
            // A run has a fingerprint of its own, and a program must pass whatever the faults are.
            TaskKind::Exercise(_) | TaskKind::Puzzle(..) | TaskKind::Challenge(..) => (Vec::new(), None),
        };
        Ok((hash_parts(&[vec![seed], key].concat(), &[]) as u16, question))
    }
}

/// An item that has been looked up.
pub struct LoadedItem {
    /// Its lab, or `None` if this version does not have the item.
    pub lab: Option<&'static Lab>,
    /// Its kind and name, such as "Exercise: The first election".
    pub title: Text,
    /// The indices of its tasks in [`TaskList::tasks`]. Only an unknown item has none.
    pub tasks: Range<usize>,
    /// The number of points that it is worth. Nobody earns those of an unknown item.
    pub max_points: usize,
}

impl LoadedItem {
    /// Says that the item scores nothing, if this version does not have it.
    pub fn unknown_note(&self) -> Option<Text> {
        self.lab.is_none().then(|| text!(strings::UNKNOWN_ITEM))
    }
}

/// An assignment with everything that is needed to ask and grade it.
pub struct TaskList {
    /// The assignment.
    pub assignment: Assignment,
    /// Its items, in order.
    pub items: Vec<LoadedItem>,
    /// The tasks of all items, in order.
    pub tasks: Vec<Task>,
}

impl PartialEq for TaskList {
    fn eq(&self, other: &Self) -> bool {
        self.assignment == other.assignment
    }
}

pub(crate) type LessonReader<'a> = &'a dyn Fn(&Lab, &LessonSource) -> Option<String>;

impl TaskList {
    /// Looks up the items in a native build, which includes every lab and lesson.
    pub fn new(assignment: Assignment) -> Arc<Self> {
        Self::with_lessons(assignment, &|_, source| Some(source.text.to_owned()))
    }

    /// Looks up the items, whose labs must be loaded. `read` returns the text of a lesson.
    pub fn with_lessons(assignment: Assignment, read: LessonReader<'_>) -> Arc<Self> {
        let mut items = Vec::new();
        let mut tasks = Vec::new();
        for (number, item) in (1..).zip(assignment.items()) {
            let first = tasks.len();
            let lab = faultscope_catalogue::lab(&item.lab);
            if let Some(lab) = lab
                && let Some((title, kinds)) = resolve(lab, item, read)
            {
                let max_points = kinds.len();
                tasks.extend((1..).zip(kinds).map(|(part, kind)| Task {
                    id: TaskId(number, part),
                    lab,
                    kind,
                }));
                items.push(LoadedItem { lab: Some(lab), title, tasks: first..tasks.len(), max_points });
            } else {
                // The link does not say how many questions a lesson has.
                let max_points = if let ItemKind::Skill(count) = item.kind { count.into() } else { 1 };
                let title = printable(&item.to_string()).to_text();
                items.push(LoadedItem { lab: None, title, tasks: first..first, max_points });
            }
        }
        Arc::new(Self { assignment, items, tasks })
    }

    /// Returns the score of a perfect hand-in.
    pub fn max_points(&self) -> Points {
        Points::whole(self.items.iter().map(|item| item.max_points).sum())
    }
}

/// Returns an item's title and tasks, if it has any.
pub(crate) fn resolve(
    lab: &'static Lab,
    item: &Item,
    read: LessonReader<'_>,
) -> Option<(Text, Vec<TaskKind>)> {
    let lesson = || Some(Arc::new(Lesson::parse(&read(lab, lab.lesson(&item.id)?)?).ok()?));
    let (title, kinds) = match item.kind {
        ItemKind::Skill(count) => {
            let skill = faultscope_catalogue::skill(lab.id, &item.id)?;
            (text!(strings::SKILL_ITEM, title = skill.title), vec![TaskKind::Question(skill); count.into()])
        }
        ItemKind::Lesson => {
            let lesson = lesson()?;
            let questions = lesson.steps.iter().enumerate().filter_map(|(index, step)| {
                Some(TaskKind::LessonQuestion(lesson.clone(), index, step.question.clone()?))
            });
            (text!(strings::LESSON_ITEM, title = lesson.title), questions.collect())
        }
        ItemKind::Exercise => {
            let lesson = lesson().filter(|it| it.steps.last().is_some_and(|step| step.goal.is_some()))?;
            (text!(strings::EXERCISE_ITEM, title = lesson.title), vec![TaskKind::Exercise(lesson)])
        }
        ItemKind::Puzzle => {
            let source = lab.puzzle(&item.id)?;
            (
                text!(strings::PUZZLE_ITEM, title = source.title),
                vec![TaskKind::Puzzle(source.id, read(lab, source)?.into())],
            )
        }
        ItemKind::Challenge(level) => {
            let variant = lab.variant(&item.id).filter(|variant| variant.info().traits.has_editor)?;
            let title = text!(strings::CHALLENGE_ITEM, title = variant.info().title, level = level.title());
            (title, vec![TaskKind::Challenge(variant, level)])
        }
        ItemKind::Unknown => return None,
    };
    (!kinds.is_empty()).then_some((title, kinds))
}
