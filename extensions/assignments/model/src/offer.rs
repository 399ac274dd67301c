//! What a teacher can assign from a lab.

use faultscope_lab::Lab;
use faultscope_lab::i18n::LocalizedText;
use faultscope_practice::{PracticeLink, Text};
use faultscope_program_check::FaultLevel;

use crate::task::{LessonReader, resolve};
use crate::{Item, ItemKind, TaskKind};

/// The number of questions with which a skill is offered.
const DEFAULT_QUESTIONS: u8 = 3;

/// The estimated duration of a puzzle.
const PUZZLE_MINUTES: usize = 5;

/// A lesson, puzzle, skill or challenge.
#[derive(Clone)]
pub struct Offer {
    /// Its name.
    pub title: LocalizedText,
    /// Its items, with their default options: a lesson's questions and exercise, or else exactly one. It is never empty.
    pub items: Vec<Item>,
    /// Whether it is a core lesson or the lab's first skill. These make up the lab's ready assignment.
    pub is_core: bool,
    /// The URL fragment that opens it outside an assignment, without the `#`.
    pub fragment: String,
    lab: &'static Lab,
    tasks: Vec<TaskKind>,
}

impl Offer {
    /// Returns a lab's lessons, puzzles, skills and challenges, in that order. `read` returns the text of a lesson.
    pub fn all(lab: &'static Lab, read: LessonReader<'_>) -> Vec<Self> {
        let offer = |id: &str, title, is_core, fragment, kinds: &[ItemKind]| {
            let mut items = Vec::new();
            let mut tasks = Vec::new();
            for &kind in kinds {
                let item = Item { lab: lab.id.to_owned(), id: id.to_owned(), kind };
                if let Some((_, own)) = resolve(lab, &item, read) {
                    items.push(item);
                    tasks.extend(own);
                }
            }
            Self { title, items, is_core, fragment, lab, tasks }
        };
        let lessons = lab.lessons.iter().map(|it| {
            let fragment = format!("{}/{}", lab.id, it.id);
            offer(it.id, it.title, it.is_core, fragment, &[ItemKind::Lesson, ItemKind::Exercise])
        });
        let puzzles = lab
            .puzzles
            .iter()
            .map(|it| offer(it.id, it.title, false, format!("{}/{}", lab.id, it.id), &[ItemKind::Puzzle]));
        let skills = faultscope_catalogue::skills(lab.id).iter().enumerate().map(|(index, it)| {
            let fragment = format!("{}{}/{}", PracticeLink::PREFIX, lab.id, it.id);
            offer(it.id, it.title, index == 0, fragment, &[ItemKind::Skill(DEFAULT_QUESTIONS)])
        });
        let challenges = lab.variants.iter().map(|it| it.info()).map(|it| {
            let fragment = format!("{}:{}", lab.id, it.id);
            offer(it.id, it.title, false, fragment, &[ItemKind::Challenge(FaultLevel::Crashes)])
        });
        lessons
            .chain(puzzles)
            .chain(skills)
            .chain(challenges)
            .filter(|offer| !offer.items.is_empty())
            .collect()
    }

    /// Estimates the duration of all items, with a minute per generated question. A challenge has no estimate.
    pub fn duration_minutes(&self) -> Option<usize> {
        match self.tasks.first()? {
            TaskKind::LessonQuestion(lesson, ..) | TaskKind::Exercise(lesson) => {
                Some(lesson.duration_minutes())
            }
            TaskKind::Puzzle(..) => Some(PUZZLE_MINUTES),
            TaskKind::Question(_) => Some(self.tasks.len()),
            TaskKind::Challenge(..) => None,
        }
    }

    /// Returns what students are asked, with one example of a skill's questions. This plays a lesson once per task.
    pub fn preview(&self) -> Vec<Text> {
        let mut prompts = Vec::from_iter(self.tasks.iter().filter_map(|task| task.prompt(self.lab)));
        prompts.dedup();
        prompts
    }
}
