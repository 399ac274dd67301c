//! Grades a class's files, and finds duplicates among them.

use std::sync::Arc;

use faultscope_practice::{Text, text};
use faultscope_sim::stable_hash;

use crate::limits::printable;
use crate::program::{solution, without_layout};
use crate::{
    Answer, Error, LoadedItem, Name, Points, Scorecard, Status, Task, TaskId, TaskKind, TaskList, Work,
    strings,
};

/// The number of other students or files that a note names.
const MAX_NAMED: usize = 3;

/// An accepted hand-in.
pub struct Row {
    /// The file's name, without control characters.
    pub file: String,
    /// The work and its marks.
    pub card: Scorecard,
    /// The names of the other files with the same work.
    copies: Vec<String>,
    /// The hash of each program.
    programs: Vec<(TaskId, u64)>,
}

/// A file that is not graded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RefusedFile {
    /// The file's name, without control characters.
    pub file: String,
    /// The reason.
    pub error: Error,
}

/// How a class did on an item, or on one of a lesson's questions.
#[derive(Debug)]
pub struct MissedItem {
    /// The item's title.
    pub title: Text,
    /// The lesson's question, if it is one.
    pub question: Option<Text>,
    /// The number of students whose first attempt at any of its tasks was wrong.
    pub missed: usize,
    /// The number of students with a graded and verified attempt.
    pub attempted: usize,
}

/// The hand-ins of a class.
pub struct Gradebook {
    /// The teacher's assignment. Files of any other are refused.
    pub list: Arc<TaskList>,
    /// The accepted hand-ins, by name. Two that share a name and contradict each other both have a row.
    pub rows: Vec<Row>,
    /// The other files.
    pub refused: Vec<RefusedFile>,
}

impl Gradebook {
    /// Creates a gradebook without files.
    pub const fn new(list: Arc<TaskList>) -> Self {
        Self { list, rows: Vec::new(), refused: Vec::new() }
    }

    /// Accepts or refuses a file, without grading it. At most one byte more than
    /// [`MAX_FILE_BYTES`](crate::MAX_FILE_BYTES) needs to be read.
    pub fn add(&mut self, file: &str, content: Result<Vec<u8>, Error>) {
        let mut file = printable(file);
        if let Err(error) = content.and_then(|bytes| self.accept(&mut file, Work::from_file(&bytes)?)) {
            self.refused.push(RefusedFile { file, error });
        }
    }

    /// Of two files with the same work, keeps the one that is named after its author, so that the author does not appear
    /// to have copied. On failure, `file` is the name of the refused one.
    fn accept(&mut self, file: &mut String, work: Work) -> Result<(), Error> {
        let mut card = Scorecard::new(self.list.clone(), work)?;
        let name = card.work().name.to_string();
        if let Some(row) = self.rows.iter_mut().find(|row| is_later_copy(row.card.work(), card.work())) {
            if !is_later_copy(card.work(), row.card.work()) {
                return Err(Error::Superseded(name, row.file.clone()));
            }
            if row.card.work() == card.work() {
                if card.work().name.mentions_in(file) > card.work().name.mentions_in(&row.file) {
                    redirect(&mut self.refused, row, file);
                    std::mem::swap(&mut row.file, file);
                }
                if row.file != *file && !row.copies.contains(file) {
                    row.copies.push(file.clone());
                }
                return Err(Error::Duplicate(name, row.file.clone()));
            }
        }
        let is_provided = |source: &str| is_provided_program(&self.list, source);
        let is_related =
            |old: &Work, new: &Work| is_later_copy(new, old) || new.has_common_origin(old, &is_provided);
        while let Some(index) = self.rows.iter().position(|row| is_related(row.card.work(), card.work())) {
            let row = self.rows.remove(index);
            let old = row.card.work();
            let error = if is_later_copy(card.work(), old) && !is_later_copy(old, card.work()) {
                Error::Superseded(name.clone(), file.clone())
            } else {
                card.merge(old);
                Error::Combined(name.clone(), file.clone())
            };
            redirect(&mut self.refused, &row, file);
            self.refused.push(RefusedFile { file: row.file, error });
        }
        let work = card.work();
        let programs = Vec::from_iter(work.attempts.iter().filter_map(|attempt| match &attempt.answer {
            Answer::Program(source) => Some((attempt.task, program_hash(source))),
            _ => None,
        }));
        let index = self.rows.partition_point(|row| row.card.work().name.key() <= work.name.key());
        self.rows.insert(index, Row { file: file.clone(), card, copies: Vec::new(), programs });
        Ok(())
    }

    /// Grades one question or simulates one run. Returns `false` if nothing was left to do.
    pub fn step(&mut self) -> bool {
        self.rows.iter_mut().any(|row| row.card.step())
    }

    /// Returns the number of rows that have a total.
    pub fn graded_count(&self) -> usize {
        self.rows.iter().filter(|row| row.card.points().is_some()).count()
    }

    /// Returns up to `limit` items that someone missed, starting with the one that most students did.
    pub fn most_missed(&self, limit: usize) -> Vec<MissedItem> {
        let mut counts: Vec<(usize, usize, &LoadedItem, Option<&Task>)> = Vec::new();
        for item in self.list.items.iter().filter(|item| !item.tasks.is_empty()) {
            // A skill's questions differ between students, so they count together.
            let is_lesson = matches!(self.list.tasks[item.tasks.start].kind, TaskKind::LessonQuestion(..));
            let width = if is_lesson { 1 } else { item.tasks.len() };
            for first in item.tasks.clone().step_by(width) {
                let lowest = self.rows.iter().filter_map(|row| {
                    let marks = (first..first + width).filter_map(|task| row.card.mark(task));
                    marks
                        .filter(|it| matches!(it.status, Status::Right | Status::Wrong))
                        .map(|it| it.points)
                        .min()
                });
                let missed = lowest.clone().filter(|points| *points < Points::whole(1)).count();
                let rank = counts.partition_point(|(other, ..)| *other >= missed);
                counts
                    .insert(rank, (missed, lowest.count(), item, is_lesson.then(|| &self.list.tasks[first])));
            }
        }
        counts.retain(|(missed, ..)| *missed > 0);
        counts.truncate(limit);
        Vec::from_iter(counts.into_iter().map(|(missed, attempted, item, task)| {
            let question = task.and_then(|task| task.kind.prompt(task.lab));
            MissedItem { title: item.title.clone(), question, missed, attempted }
        }))
    }

    /// Returns what the teacher should check before using a row's score.
    pub fn notes(&self, row: &Row) -> Vec<Text> {
        let card = &row.card;
        let tasks = &self.list.tasks;
        let mut attempted = Vec::from_iter(card.work().attempts.iter().map(|attempt| attempt.task));
        attempted.dedup();
        let (mut unknown, mut unverified, mut conflicts) = (Vec::new(), Vec::new(), Vec::new());
        for id in attempted {
            let item = usize::from(id.0).checked_sub(1).and_then(|index| self.list.items.get(index));
            match tasks.iter().position(|task| task.id == id) {
                None if item.is_some_and(|item| item.lab.is_none()) => unknown.push(id.0.to_string()),
                Some(task) if card.mark(task).is_none_or(|mark| mark.status != Status::Unverified) => {
                    conflicts.extend(card.has_conflict(task).then(|| id.to_string()));
                }
                _ => unverified.push(id.to_string()),
            }
        }
        unknown.dedup();
        let namesakes = self.others(row).filter(|other| other.card.work().name == card.work().name);
        let lists = [
            (strings::NOTE_UNKNOWN, unknown),
            (strings::NOTE_UNVERIFIED, unverified),
            (strings::NOTE_CONFLICT, conflicts),
            (strings::NOTE_SAME_NAME, namesakes.map(|other| other.file.clone()).take(MAX_NAMED).collect()),
            (strings::NOTE_COPIES, row.copies.iter().take(MAX_NAMED).cloned().collect()),
        ];
        let notes =
            lists.into_iter().filter(|(_, list)| !list.is_empty()).map(|(note, list)| text!(note, list));
        notes.chain(tasks.iter().filter_map(|task| self.program_note(row, task))).collect()
    }

    /// Reports a program that equals the reference solution or another student's. It keeps its mark, because short
    /// programs can be equal by chance.
    fn program_note(&self, row: &Row, task: &Task) -> Option<Text> {
        let TaskKind::Challenge(variant, _) = task.kind else { return None };
        let program = row.programs.iter().rfind(|(id, _)| *id == task.id)?;
        if program.1 == program_hash(solution(variant)?) {
            return Some(text!(strings::NOTE_REFERENCE, item = task.id.0));
        }
        let authors =
            self.others(row).filter(|it| it.programs.contains(program)).map(|it| &it.card.work().name);
        let others = authors.filter(|name| **name != row.card.work().name);
        let list = Vec::from_iter(others.take(MAX_NAMED).map(ToString::to_string));
        (!list.is_empty()).then(|| text!(strings::NOTE_SAME_PROGRAM, item = task.id.0, list))
    }

    fn others(&self, row: &Row) -> impl Iterator<Item = &Row> {
        self.rows.iter().filter(move |other| !std::ptr::eq(*other, row))
    }
}

/// Returns whether `later` has all of `earlier`. Without an answer, only a name's spelling shows whose file it is: "Lin A" and
/// "Li Na" are equal names.
fn is_later_copy(later: &Work, earlier: &Work) -> bool {
    let spelling = |work: &Work| work.name.to_string().to_lowercase();
    later.continues(earlier) && (!earlier.attempts.is_empty() || spelling(later) == spelling(earlier))
}

/// Makes the reasons that refer to `row`'s file refer to `file`, which is graded in its place.
fn redirect(refused: &mut [RefusedFile], row: &Row, file: &str) {
    for refused in refused {
        if let Error::Duplicate(name, graded)
        | Error::Superseded(name, graded)
        | Error::Combined(name, graded) = &mut refused.error
            && *graded == row.file
            && Name::new(name).is_ok_and(|name| name == row.card.work().name)
        {
            file.clone_into(graded);
        }
    }
}

/// Returns whether `source` is the starter or the reference solution of one of the challenges, apart from layout.
fn is_provided_program(list: &TaskList, source: &str) -> bool {
    list.tasks.iter().any(|task| {
        let TaskKind::Challenge(variant, _) = task.kind else { return false };
        let provided = variant.coding_task().into_iter().flat_map(|it| [it.starter, it.solution]);
        provided.map(program_hash).any(|hash| hash == program_hash(source))
    })
}

fn program_hash(source: &str) -> u64 {
    stable_hash(&without_layout(source))
}
