//! Resolves an assignment's items to tasks.

use std::ops::Range;
use std::sync::Arc;

use faultscope_lab::i18n::Lang;
use faultscope_lab::{Lab, LessonSource, Variant};
use faultscope_lesson::puzzle::Puzzle;
use faultscope_lesson::{Lesson, Player};
use faultscope_practice::{GenerateError, Question, Skill, Text, text};
use faultscope_program_check::FaultLevel;
use faultscope_sim::hash_parts;

use crate::{Assignment, Error, Item, ItemKind, Points, TaskId, strings};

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

    /// Returns the number of attempts. Only a task with a seed can be asked again once its solution is known.
    pub const fn max_attempts(&self) -> usize {
        match self.kind {
            TaskKind::Question(_) => Self::MAX_SEEDS,
            // A miss uses an attempt, but keeps the seed.
            TaskKind::Exercise(_) => Self::MAX_SEEDS + 1,
            // A hint uses the first.
            TaskKind::Puzzle(..) => 2,
            TaskKind::LessonQuestion(..) | TaskKind::Challenge(..) => 1,
        }
    }

    /// Returns the fingerprint of what is asked under `seed`, and the question if it is a generated one.
    pub(crate) fn pose(&self, seed: u64) -> Result<(u32, Option<Question>), GenerateError> {
        let hash = |texts: &mut dyn Iterator<Item = &Text>| {
            texts.fold(hash_parts(&[seed], &[]), |hash, text| hash_parts(&[hash], &[text.get(Lang::En)]))
                as u32
        };
        Ok(match &self.kind {
            TaskKind::Question(skill) => {
                let question = skill.generate(self.lab, seed)?;
                let facts = question.figure.describe();
                let labels = question.answer.choices().iter().map(|choice| &choice.label);
                let wording = [&question.prompt, &question.assumptions];
                let fingerprint = hash(&mut facts.iter().chain(labels).chain(wording));
                (fingerprint, Some(question))
            }
            TaskKind::LessonQuestion(.., question) => {
                (hash(&mut question.options.iter().map(|option| &option.text).chain([&question.text])), None)
            }
            // A run has a fingerprint of its own, and a program must pass whatever the faults are.
            TaskKind::Exercise(_) | TaskKind::Puzzle(..) | TaskKind::Challenge(..) => {
                (hash(&mut std::iter::empty()), None)
            }
        })
    }
}

/// An item that has been looked up.
pub struct LoadedItem {
    /// Its lab.
    pub lab: &'static Lab,
    /// Its kind and name, such as "Exercise: The first election".
    pub title: Text,
    /// The indices of its tasks in [`TaskList::tasks`]. There is at least one.
    pub tasks: Range<usize>,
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
    ///
    /// # Errors
    /// Returns [`Error::UnknownItem`] for an item that does not exist or has no tasks.
    pub fn new(assignment: Assignment) -> Result<Arc<Self>, Error> {
        Self::with_lessons(assignment, &|_, source| Some(source.text.to_owned()))
    }

    /// Looks up the items, whose labs must be loaded. `read` returns the text of a lesson.
    ///
    /// # Errors
    /// Returns [`Error::UnknownItem`] for an item that does not exist or has no tasks.
    pub fn with_lessons(assignment: Assignment, read: LessonReader<'_>) -> Result<Arc<Self>, Error> {
        let mut items = Vec::new();
        let mut tasks = Vec::new();
        for (number, item) in (1..).zip(assignment.items()) {
            let unknown = || Error::UnknownItem(item.to_string());
            let lab = faultscope_catalogue::lab(&item.lab).ok_or_else(unknown)?;
            let (title, kinds) = resolve(lab, item, read).ok_or_else(unknown)?;
            items.push(LoadedItem { lab, title, tasks: tasks.len()..tasks.len() + kinds.len() });
            tasks.extend((1..).zip(kinds).map(|(part, kind)| Task { id: TaskId(number, part), lab, kind }));
        }
        Ok(Arc::new(Self { assignment, items, tasks }))
    }

    /// Returns the score of a perfect hand-in.
    pub const fn max_points(&self) -> Points {
        Points::whole(self.tasks.len())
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
            let source = lab.puzzles.iter().find(|puzzle| puzzle.id == item.id)?;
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
    };
    (!kinds.is_empty()).then_some((title, kinds))
}
