//! `faultscope grade`: a folder of hand-ins, each judged by playing it again; or the links to hand out.

use std::collections::BTreeMap;
use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};

use faultscope_labs::catalogue::lab_of;
use faultscope_labs::grade::{Grade, Task};
use faultscope_labs::import::{ImportError, check_size, text_of_bytes};
use faultscope_labs::{LABS, Lab, Lang, Story, challenge, link, ordered};
use serde_json::json;

use crate::arguments::GradeWanted;
use crate::failure::{Failure, Verdict};
use crate::run::read_file;
use crate::story;

/// How many seeds are tried in place of one under which the story does not hold.
const SPARE_TRIES: usize = 100;

/// What is said of one file, or of somebody of whom there is none.
struct Line {
    name: String,
    file: String,
    result: &'static str,
    reason: String,
}

/// A hand-in: whose it is, and where it lies.
struct HandIn {
    name: String,
    path: PathBuf,
    /// Whether that is a folder with nothing in it.
    is_empty: bool,
}

/// Judges the hand-ins of a folder, a line for each; without a folder, prints the link that each is to begin from.
pub(crate) fn print(wanted: &GradeWanted, out: &mut dyn Write) -> Result<Verdict, Failure> {
    let (lab, story) = goal_of(&wanted.goal)?;
    let seeds = wanted.seeds.as_deref().map(read_seeds).transpose()?;
    let lang = Lang::from(wanted.lang);
    let mut tasks = Tasks { lab, story, made: BTreeMap::new(), lang };
    let Some(folder) = &wanted.folder else { return hand_out(&mut tasks, seeds.as_ref(), out) };
    let found = hand_ins(Path::new(folder)).map_err(|error| Failure::Input(format!("{folder}: {error}")))?;
    if found.is_empty() {
        return Err(Failure::Input(format!("{folder}: there is no file in it")));
    }
    let mut lines: Vec<Line> = found.iter().map(|hand_in| tasks.line(hand_in, seeds.as_ref())).collect();
    for name in seeds.iter().flat_map(BTreeMap::keys) {
        if !found.iter().any(|hand_in| hand_in.name == *name) {
            let (result, reason) = nothing();
            lines.push(Line { name: name.clone(), file: String::new(), result, reason });
        }
    }
    for Line { name, file, result, reason } in &lines {
        if wanted.json {
            writeln!(out, "{}", json!({"name": name, "file": file, "result": result, "reason": reason}))?;
        } else {
            writeln!(out, "{name}\t{result}\t{reason}")?;
        }
    }
    let reached = lines.iter().filter(|line| line.result == "reached").count();
    eprintln!("faultscope: {reached} of {} reached the goal", lines.len());
    Ok(Verdict::Good)
}

/// The goal of a story (`LAB/ID`, or a file), or that of breaking a naive variant (`LAB:VARIANT`).
fn goal_of(name: &str) -> Result<(&'static Lab, Story), Failure> {
    let input = |what: &dyn std::fmt::Display| Failure::Input(format!("{name}: {what}"));
    let naive = name.split_once(':').and_then(|(lab, variant)| {
        let lab = LABS.iter().find(|known| known.id == lab)?;
        Some((lab, lab.variant(variant)?))
    });
    let text = match naive {
        Some((lab, variant)) => challenge::text(lab, variant, &challenge::YOURS)
            .ok_or_else(|| input(&"this variant has no goal: it is right, or breaks by itself"))?,
        None => story::text_of(name)?,
    };
    let story = Story::parse(&text).map_err(|error| input(&error))?;
    let lab = lab_of(&story.run)?;
    Ok((lab, story))
}

/// The seed of each name: lines of a name, a tab and a number.
fn read_seeds(file: &str) -> Result<BTreeMap<String, u64>, Failure> {
    let mut seeds = BTreeMap::new();
    for (number, line) in read_file(file)?.trim_start_matches('\u{feff}').lines().enumerate() {
        let refuse = |what: &str| Failure::Input(format!("{file}, line {}: {what}", number + 1));
        if line.trim().is_empty() {
            continue;
        }
        let (name, seed) =
            line.split_once('\t').ok_or_else(|| refuse("expected a name, a tab and a seed"))?;
        let seed = seed.trim().parse().map_err(|_| refuse("the seed is no whole number"))?;
        if seeds.insert(name.trim().to_owned(), seed).is_some() {
            return Err(refuse("this name stands there twice"));
        }
    }
    Ok(seeds)
}

/// The files of a folder and of all folders in it, by name. Whose a file is says the first part of its path: the file's
/// name without its ending, or the folder that a learning platform made for a person.
fn hand_ins(folder: &Path) -> std::io::Result<Vec<HandIn>> {
    let mut found = Vec::new();
    for path in entries(folder)? {
        if path.is_dir() {
            let owner = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
            add_files(&owner, path, &mut found)?;
        } else {
            let name = path.file_stem().unwrap_or_default().to_string_lossy().into_owned();
            found.push(HandIn { name, path, is_empty: false });
        }
    }
    Ok(found)
}

/// Adds what lies in somebody's folder, however deep; an empty folder stands for itself.
fn add_files(owner: &str, folder: PathBuf, found: &mut Vec<HandIn>) -> std::io::Result<()> {
    let inner = entries(&folder)?;
    if inner.is_empty() {
        found.push(HandIn { name: owner.to_owned(), path: folder, is_empty: true });
    }
    for path in inner {
        // A link to a folder may lead back to where it stands. It gets a line, as something that cannot be read.
        if path.is_dir() && !path.is_symlink() {
            add_files(owner, path, found)?;
        } else {
            found.push(HandIn { name: owner.to_owned(), path, is_empty: false });
        }
    }
    Ok(())
}

/// What is said where there is no hand-in.
fn nothing() -> (&'static str, String) {
    ("missing", "nothing was handed in".to_owned())
}

/// What lies in a folder and is not hidden, by name.
fn entries(folder: &Path) -> std::io::Result<Vec<PathBuf>> {
    let mut paths = Vec::new();
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        if !entry.file_name().to_string_lossy().starts_with('.') {
            paths.push(entry.path());
        }
    }
    ordered::sort(&mut paths);
    Ok(paths)
}

/// The goal under each seed that was needed so far.
struct Tasks {
    lab: &'static Lab,
    story: Story,
    made: BTreeMap<u64, Result<Task, String>>,
    lang: Lang,
}

impl Tasks {
    fn of(&mut self, seed: u64) -> &Result<Task, String> {
        let (lab, story, lang) = (self.lab, &self.story, self.lang);
        self.made.entry(seed).or_insert_with(|| {
            Task::new(lab, story, Some(seed))
                .map_err(|error| format!("the goal cannot be set with seed {seed}: {}", error.message(lang)))
        })
    }

    fn line(&mut self, hand_in: &HandIn, seeds: Option<&BTreeMap<String, u64>>) -> Line {
        let lang = self.lang;
        let (result, reason) = match seeds.map(|seeds| seeds.get(&hand_in.name)) {
            _ if hand_in.is_empty => nothing(),
            Some(None) => ("refused", "this name has no seed".to_owned()),
            seed => match read(&hand_in.path, lang) {
                Err(error) => ("unreadable", error),
                Ok(text) => match self.of(seed.flatten().copied().unwrap_or(self.story.run.seed)) {
                    Err(error) => ("refused", error.clone()),
                    Ok(task) => match link::read(&text) {
                        Err(error) => ("unreadable", error.message(lang)),
                        Ok(run) => {
                            let grade = task.grade(&run);
                            (word(&grade), grade.message(lang))
                        }
                    },
                },
            },
        };
        let file = hand_in.path.display().to_string();
        Line { name: hand_in.name.clone(), file, result, reason }
    }
}

const fn word(grade: &Grade) -> &'static str {
    match grade {
        Grade::Reached(_) => "reached",
        Grade::Missed => "missed",
        Grade::OverBudget(..) | Grade::Refused(_) => "refused",
    }
}

/// The text of a run in a file.
fn read(path: &Path, lang: Lang) -> Result<String, String> {
    let said = |error: ImportError| error.message(lang);
    let size = fs::metadata(path).map_err(|error| error.to_string())?.len();
    check_size(size).map_err(said)?;
    text_of_bytes(&fs::read(path).map_err(|error| error.to_string())?).map_err(said)
}

/// Prints the link from which each name is to begin; without names, the one link for all.
fn hand_out(
    tasks: &mut Tasks,
    seeds: Option<&BTreeMap<String, u64>>,
    out: &mut dyn Write,
) -> Result<Verdict, Failure> {
    let own = tasks.of(tasks.story.run.seed).as_ref().map_err(|error| Failure::Input(error.clone()))?;
    let Some(seeds) = seeds else {
        writeln!(out, "#{}", own.link())?;
        return Ok(Verdict::Good);
    };
    // A story tells of its run, and under some seeds it would tell what does not happen.
    let mut spare = (1..).filter(|seed| seeds.values().all(|taken| taken != seed));
    let (mut unfit, mut has_spare) = (0, true);
    for (name, seed) in seeds {
        match tasks.of(*seed).as_ref().map(Task::link).map_err(String::clone) {
            Ok(link) => writeln!(out, "{name}\t#{link}")?,
            Err(error) => {
                let tries = if has_spare { SPARE_TRIES } else { 0 };
                let fit = spare.by_ref().take(tries).find(|&seed| tasks.of(seed).is_ok());
                let advice = fit.map(|seed| format!("; seed {seed} fits")).unwrap_or_default();
                eprintln!("faultscope: {name}: {error}{advice}");
                (unfit, has_spare) = (unfit + 1, fit.is_some());
            }
        }
    }
    if unfit > 0 {
        let all = seeds.len();
        eprintln!("faultscope: {unfit} of {all} got no link: give them other seeds, or leave --seeds out");
        return Ok(Verdict::Broken);
    }
    Ok(Verdict::Good)
}
