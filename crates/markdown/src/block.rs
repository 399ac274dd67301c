//! Reads a block of any kind.

use std::fmt::Display;
use std::ops::RangeInclusive;
use std::path::Path;
use std::rc::Rc;

use faultscope_catalogue as catalogue;
use faultscope_framework::analysis::experiment::ExperimentRun;
use faultscope_framework::run::lesson_link::{self, BLOCK_PREFIX};
use faultscope_framework::run::link::trim_punctuation;
use faultscope_lab::Lab;
use faultscope_lab::cli_tool::unknown_name_message;
use faultscope_lab::i18n::Lang;
use faultscope_lesson::block::{
    Block, BlockError, BlockKind, CHECK_KEYWORD, DISPLAY_ATTRIBUTES, Embed, ExperimentPlan, Figure,
    RUN_ATTRIBUTES, SetupBlock, check_attributes, exercise_step,
};
use faultscope_lesson::{Lesson, LessonClip, import, puzzle};
use faultscope_practice::PracticeLink;

use crate::attributes::{check_practice_link, check_value, split_attribute};
use crate::fences::blocks;

/// A function that returns the text of the file at a path, for a `lesson-src` line.
pub type FileReader = dyn Fn(&str) -> Result<String, String>;

/// What a block shows.
pub enum BlockContent {
    /// A validated run spec or practice link.
    Run(String),
    /// A run with controls.
    Figure(Rc<Figure>),
    /// A lesson, a part of one, or its exercise.
    Lesson {
        /// The file or id to name in errors.
        name: String,
        /// The lesson's text.
        source: String,
    },
    /// A lab, and what its editor opens.
    Setup(&'static Lab, SetupBlock),
    /// An experiment's chart.
    Experiment(ExperimentPlan),
}

/// A block that has been read.
pub struct FencedBlock {
    /// The path of its file.
    pub file: String,
    /// Its lines, after as many blank ones as give them their numbers in the file.
    pub text: String,
    /// What it shows.
    pub content: BlockContent,
    /// Its `check` lines, in order.
    pub checks: Vec<Check>,
}

/// A `check` line.
pub struct Check {
    /// Its file and line, as errors name them.
    pub place: String,
    /// The text after the keyword.
    pub instructions: String,
}

/// Reads every block in `markdown`, which is the text of `file`, except those of an [`omitted_lab`].
///
/// # Errors
/// Returns the first mistake, with the file and the line.
pub fn read_blocks(file: &str, markdown: &str, read_file: &FileReader) -> Result<Vec<FencedBlock>, String> {
    blocks(file, markdown)
        .iter()
        .filter(|(_, text)| omitted_lab(text).is_none())
        .map(|(fence_line, text)| FencedBlock::read(file, *fence_line, text, read_file))
        .collect()
}

/// Returns the lab that a block's `lab` or `run` line names, if it is one of [`catalogue::OMITTED_LABS`].
pub fn omitted_lab(block: &str) -> Option<&'static str> {
    let mut lines = block.lines().map(|line| split_attribute(line.trim()));
    let (_, value) = lines.find(|(key, _)| matches!(*key, "lab" | "run"))?;
    let id = value.split([':', ';']).next()?;
    catalogue::OMITTED_LABS.iter().copied().find(|omitted| *omitted == id)
}

impl FencedBlock {
    pub(crate) fn read(
        file: &str,
        fence_line: usize,
        text: &str,
        read_file: &FileReader,
    ) -> Result<Self, String> {
        let text = "\n".repeat(fence_line) + text;
        let source = without_lines(&text, &[CHECK_KEYWORD]);
        let has_steps = faultscope_lesson::is_lesson(&source);
        for (text, line) in source.lines().zip(1..) {
            let (key, value) = split_attribute(if has_steps { text } else { text.trim() });
            check_value(key, value).map_err(|what| format!("{file}: line {line}: {what}"))?;
        }
        check_attributes(&source).map_err(|error| format!("{file}: {error}"))?;
        let content = if Block::is_needed(&source) {
            read_lines(file, &source).map_err(|what| format!("{file}: {what}"))?
        } else if has_steps {
            BlockContent::Lesson { name: file.to_owned(), source: without_lines(&source, DISPLAY_ATTRIBUTES) }
        } else {
            read_attributes(file, &source, fence_line, read_file)?
        };
        let mut block = Self { file: file.to_owned(), text, content, checks: Vec::new() };
        let to_check = |(text, line): (&str, usize)| Check {
            place: format!("{file}: line {line}"),
            instructions: text.to_owned(),
        };
        block.checks = block.lines(CHECK_KEYWORD).map(to_check).collect();
        block.validate()?;
        Ok(block)
    }

    /// Returns the URL fragment, without its `#`, at which `embed.html` shows a block that is not a lesson.
    ///
    /// # Errors
    /// Returns a message if a line would have no effect there, because the element applies it.
    pub fn fragment(&self) -> Result<String, String> {
        let mut of_element = DISPLAY_ATTRIBUTES.iter().chain(&["start", "end", "speed"]).copied();
        if let Some(key) = of_element.find(|key| self.attribute(key).is_some()) {
            return Err(self.error_at(key, &format!("a link cannot hold “{key}”; remove this line")));
        }
        Ok(match &self.content {
            BlockContent::Run(link) if !Block::is_needed(&self.text) => link.clone(),
            _ => format!(
                "{BLOCK_PREFIX}{}",
                lesson_link::encode(without_lines(&self.text, &[CHECK_KEYWORD]).trim())
            ),
        })
    }

    /// Finds the mistakes that take more than one line to see.
    fn validate(&self) -> Result<(), String> {
        let kind = match (&self.content, Block::kind(&self.text)) {
            (BlockContent::Lesson { source, .. }, BlockKind::Lesson) if puzzle::is_puzzle(source) => {
                BlockKind::Puzzle
            }
            (_, kind) => kind,
        };
        let in_file = |error: BlockError| format!("{}: {error}", self.file);
        Block::check_lines(&self.text, kind).map_err(in_file)?;
        // A mistake in the lesson itself is reported when it is played.
        if let (BlockContent::Lesson { source, .. }, Some(_)) = (&self.content, self.attribute("lesson-src"))
            && let Ok(run) = import::run_of(source)
        {
            Block::check_lab(&self.text, &run.lab).map_err(in_file)?;
        }
        let is_part = self.attribute("exercise").is_some() || self.attribute("clip").is_some();
        match &self.content {
            BlockContent::Lesson { source, .. } if puzzle::is_puzzle(source) && !self.checks.is_empty() => {
                Err(self.error_at(CHECK_KEYWORD, &"“check” does not apply to a puzzle"))
            }
            BlockContent::Lesson { name, source } if is_part => {
                self.steps(&Lesson::parse(source).map_err(|error| format!("{name}: {error}"))?).map(drop)
            }
            // Without a `start`, the clip starts at the run's cursor.
            BlockContent::Run(link) if self.attribute("start").is_none() => {
                let Some(end) = self.attribute("end") else { return Ok(()) };
                let start_us = catalogue::open(link).map_or(0, |session| session.now_us());
                check_attributes(&format!("start {start_us}us\nend {end}"))
                    .map_err(|it| self.error_at("end", &it.what.en))
            }
            BlockContent::Run(link) => {
                self.open_clip(link).map(drop).map_err(|what| self.error_at("start", &what))
            }
            BlockContent::Experiment(plan) => {
                let run = ExperimentRun::open(plan.experiment, &plan.settings, Some(plan.trials), plan.seed);
                run.map(drop).map_err(|error| self.error_at("set", &error))
            }
            _ => Ok(()),
        }
    }

    /// Returns the value and the number of each line that starts with `key`.
    pub fn lines(&self, key: &'static str) -> impl Iterator<Item = (&str, usize)> {
        // As on the page, indentation matters only in a lesson.
        let has_steps = faultscope_lesson::is_lesson(&self.text);
        let texts = self.text.lines().map(move |text| if has_steps { text } else { text.trim() });
        let lines = texts.map(split_attribute).zip(1..);
        lines.filter_map(move |((name, value), number)| (name == key).then_some((value, number)))
    }

    /// Returns the value of the last line that starts with `key`, unless it is `false`.
    pub fn attribute(&self, key: &'static str) -> Option<&str> {
        self.lines(key).last().map(|(value, _)| value).filter(|value| *value != "false")
    }

    /// Returns a message with the file, and the last line that starts with `key`, if there is one.
    pub fn error_at(&self, key: &'static str, what: &dyn Display) -> String {
        let line = self.lines(key).last().map(|(_, line)| format!("line {line}: "));
        format!("{}: {}{what}", self.file, line.unwrap_or_default())
    }

    /// Returns the one-based steps that the block shows of its lesson.
    ///
    /// # Errors
    /// Returns a message if the lesson lacks the steps or the exercise.
    pub fn steps(&self, lesson: &Lesson) -> Result<RangeInclusive<usize>, String> {
        let (clip, count) = (self.attribute("clip"), lesson.steps.len());
        match self.attribute("exercise") {
            Some(_) if clip.is_some() => {
                Err(self.error_at("exercise", &"a clip has no exercise; remove “clip” or “exercise”"))
            }
            Some(value) => {
                let step = exercise_step(lesson, value, Lang::En)
                    .map_err(|what| self.error_at("exercise", &what))?;
                Ok(step..=step)
            }
            None => LessonClip::parse_steps(clip.unwrap_or_default(), count)
                .ok_or_else(|| self.error_at("clip", &format!("the lesson has steps 1 to {count}"))),
        }
    }
}

/// Blanks the lines that start with one of `keys`, so that the others keep their numbers.
fn without_lines(text: &str, keys: &[&str]) -> String {
    text.split_inclusive('\n')
        .map(|line| if keys.contains(&split_attribute(line).0) { "\n" } else { line })
        .collect()
}

/// Reads a block that has more than attributes and steps.
fn read_lines(file: &str, source: &str) -> Result<BlockContent, Box<dyn std::error::Error>> {
    let block = catalogue::parse_block(source)?;
    let lab = catalogue::lab(block.lab_id()).ok_or_else(|| catalogue::unknown_lab_error(block.lab_id()))?;
    if block.is_setup() {
        return Ok(BlockContent::Setup(lab, block.open_setup(lab)?));
    }
    if block.is_experiment() {
        return Ok(BlockContent::Experiment(block.experiment_plan(catalogue::experiments_of(lab.id))?));
    }
    Ok(match catalogue::open_block(source)? {
        Embed::Figure(figure) => BlockContent::Figure(figure.into()),
        Embed::Run(session) => match session.user_lesson() {
            Some(source) => BlockContent::Lesson { name: file.to_owned(), source: source.to_string() },
            None => BlockContent::Run(session.link()),
        },
    })
}

/// Reads a block of `ATTRIBUTE VALUE` lines, of which the first may be a bare run spec.
fn read_attributes(
    name: &str,
    source: &str,
    fence_line: usize,
    read_file: &FileReader,
) -> Result<BlockContent, String> {
    let error_at = |line: usize, what: String| format!("{name}: line {line}: {what}");
    let attributes = [RUN_ATTRIBUTES, DISPLAY_ATTRIBUTES].concat();
    let (mut run, mut lesson_id, mut file) = (None, None, None);
    let lines = source
        .lines()
        .map(str::trim)
        .zip(1..)
        .filter(|(text, _)| !text.is_empty() && !text.starts_with("# "));
    for (text, line) in lines {
        let (key, value) = split_attribute(text);
        match key {
            "run" | "lab" => run = Some((trim_punctuation(value), line)),
            "lesson" => lesson_id = Some((value, line)),
            "lesson-src" => file = Some((value, line)),
            _ if attributes.contains(&key) => {}
            _ => run = Some((trim_punctuation(key), line)),
        }
    }
    if let Some((file, line)) = file {
        let path = Path::new(name).with_file_name(file).display().to_string();
        let source = read_file(&path).map_err(|what| error_at(line, what))?;
        return Ok(BlockContent::Lesson { name: path, source });
    }
    let lesson_id = lesson_id.or_else(|| {
        let (link, line) = run?;
        let (page, _) = link.split_once('#')?;
        Some((page.split(['?', '&']).find_map(|parameter| parameter.strip_prefix("lesson="))?, line))
    });
    for (value, line) in lesson_id.into_iter().chain(run) {
        let fragment = value.rsplit('#').next().unwrap_or_default();
        if let Some((lab, id)) = fragment.split_once('/').filter(|_| !fragment.contains(':')) {
            return built_in_lesson(lab, id).map_err(|what| error_at(line, what));
        }
    }
    let (run, line) =
        run.ok_or_else(|| error_at(fence_line, "the block names no run or lesson".to_owned()))?;
    let fragment = run.split_once('#').map_or(run, |(_, fragment)| fragment);
    if fragment.starts_with(PracticeLink::PREFIX) {
        check_practice_link(fragment).map_err(|what| error_at(line, what))?;
        return Ok(BlockContent::Run(fragment.to_owned()));
    }
    // An embed shows a lab's *Play* as its opening scenario.
    let link = import::spec_from_text(fragment.trim_start_matches("play:"))
        .and_then(|link| import::resolve_link(&link));
    let (spec, attached) = link.map_err(|error| error_at(line, error.to_string()))?;
    if let Some(source) = attached {
        return Ok(BlockContent::Lesson { name: format!("{name}: the link on line {line}"), source });
    }
    let lab = match catalogue::lab(&spec) {
        Some(lab) => lab,
        None if !spec.contains([':', '.', ';']) => {
            let error = catalogue::parse_block(source).err().map(|error| format!("{name}: {error}"));
            return Err(
                error.unwrap_or_else(|| error_at(line, catalogue::unknown_lab_error(&spec).to_string()))
            );
        }
        None => catalogue::open(&spec).map_err(|error| error_at(line, error.to_string()))?.lab(),
    };
    let Some((id, line)) = lesson_id else { return Ok(BlockContent::Run(spec)) };
    built_in_lesson(lab.id, id).map_err(|what| error_at(line, what))
}

fn built_in_lesson(lab: &str, id: &str) -> Result<BlockContent, String> {
    let lab = catalogue::lab(lab).ok_or_else(|| catalogue::unknown_lab_error(lab).to_string())?;
    let known = Vec::from_iter(lab.lessons.iter().chain(lab.puzzles).map(|lesson| lesson.id));
    let lesson = lab.lesson(id).ok_or_else(|| unknown_name_message("lesson", id, &known))?;
    Ok(BlockContent::Lesson { name: format!("{}/{id}", lab.id), source: lesson.text.to_owned() })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the link or the lesson of the first block.
    fn read_first(name: &str, markdown: &str) -> Result<String, String> {
        match read_blocks(name, markdown, &|path| Err(path.to_owned()))?.remove(0).content {
            BlockContent::Run(text) | BlockContent::Lesson { source: text, .. } => Ok(text),
            _ => panic!("expected a run or a lesson"),
        }
    }

    #[test]
    fn attributes_of_a_lesson_become_blank_lines() {
        let blocks =
            read_first("a.qmd", "```faultscope\nheight 400\nstep\n  text: The\n    height grows.\n```\n");
        let source = "\n\nstep\n  text: The\n    height grows.\n".to_owned();
        assert_eq!(blocks.unwrap(), source);
    }

    #[test]
    fn second_lab_or_run_is_refused() {
        for lines in ["lab raft\nlab ring", "run raft\nrun ring", "raft\nlab ring", "lab raft\nrun ring"] {
            let message = read_first("a.md", &format!("```faultscope\n{lines}\n```\n")).unwrap_err();
            assert!(message.starts_with("a.md: line 3: ") && message.contains("exactly one"), "{message}");
        }
        let read =
            |attributes: &str| read_first("a.md", &format!("<fault-scope {attributes}></fault-scope>"));
        assert!(read("lab=raft run=ring").unwrap_err().contains("exactly one"));
        assert_eq!(read("source=raft run=ring").unwrap(), "raft");
    }

    #[test]
    fn invalid_attributes_name_their_line() {
        let lab = "raft";
        let read = |lines: &str| {
            let first = if lines.contains("run ") { "" } else { lab };
            read_first("a.md", &format!("Text\n\n```faultscope\n{first}\n{lines}\n```\n"))
        };
        assert_eq!(read("start 1.5s\nloop\ncaption A b").unwrap(), lab);
        let practice = format!("practice:{lab}");
        assert_eq!(read(&format!("run {practice}")).unwrap(), practice);
        for (line, part) in [
            ("start soon", "invalid time"),
            ("height 50%", "invalid height"),
            ("height 0\nstep", "invalid height"),
            ("end 1s\nstart 2s", "after its start"),
            ("end 1ms\nrun raft:basic;t50", "after its start"),
            ("start 1s\nlesson first-election", "do not apply to a lesson"),
            ("clip 2", "needs a lesson"),
            ("clip 1\nlesson two-leaders", "does not apply to a puzzle"),
            ("theme pink", "light | dark"),
            ("theme pink\ncontrol write", "light | dark"),
            ("lang cn", "en | zh"),
            ("loading clik", "lazy | click"),
            ("loop no", "true | false"),
            ("speed 11", "invalid speed"),
            ("speed 0", "invalid speed"),
            ("poster data:,", "invalid URL"),
            ("lesson-src https://", "invalid URL"),
            ("strat 1s", "Choose from: start, "),
            ("set servers 0", "1 to "),
            ("control fly", "crash-leader"),
            ("lesson nowhere", "unknown lesson"),
            ("lesson-src nowhere.lesson", "nowhere.lesson"),
            ("run nowhere:x", "nowhere"),
            ("run practice:nowhere", "unknown lab"),
            (&format!("run {practice}/nothing"), "unknown skill"),
            (&format!("run {practice}/a/b"), "invalid seed"),
            (&format!("loop\nrun {practice}"), "does not apply"),
        ] {
            let message = read(line).unwrap_err();
            assert!(message.starts_with("a.md: line 5: ") && message.contains(part), "{message}");
        }
    }
}
