//! The kinds of block, and the lines that each uses. Any other line is an error.

use faultscope_lab::i18n::LocalizedText;

use super::error::Line;
use crate::puzzle::is_puzzle;
use crate::{is_lesson, strings};

/// The lines that every kind uses.
const COMMON: &[&str] =
    &["lab", "title", "caption", "poster", "poster-dark", "loading", "height", "lang", "theme"];
/// The lines that change a run.
const RUN_CHANGES: &[&str] = &["variant", "set", "names", "name", "look", "leader"];

/// What a block shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BlockKind {
    /// A run with controls.
    Figure,
    /// A run without controls or steps.
    Clip,
    /// A lesson whose steps are in the block.
    OwnLesson,
    /// A lesson that is built in, in a file or in a link.
    Lesson,
    /// A puzzle without a changed rule that is written in the block.
    OwnPuzzle,
    /// Any other puzzle.
    Puzzle,
    /// An editor of *Your case*.
    Setup,
    /// An experiment's chart.
    Experiment,
    /// Practice questions.
    Practice,
}

impl BlockKind {
    /// Tells the kind from a block's text and its own lines. A puzzle that is only named counts as a lesson.
    pub(super) fn of(text: &str, lines: &[Line<'_>]) -> Self {
        let has = |keyword: &str| lines.iter().any(|line| line.keyword == keyword);
        let source = lines.iter().find(|line| line.is_source()).map_or("", |line| line.value);
        let fragment = source.rsplit('#').next().unwrap_or_default();
        if is_lesson(text) {
            // A line that changed the puzzle's run would leave that of its real rule as it is.
            let has_rule = text.lines().any(|line| line.trim_end() == "rule");
            return match (is_puzzle(text), has_rule) {
                (true, true) => Self::Puzzle,
                (true, false) => Self::OwnPuzzle,
                (false, _) => Self::OwnLesson,
            };
        }
        let names_lesson = source.contains("lesson=") || (fragment.contains('/') && !fragment.contains(':'));
        let declared = lines.iter().find_map(|line| match line.keyword {
            "setup" => Some(Self::Setup),
            "experiment" => Some(Self::Experiment),
            _ => None,
        });
        if fragment.starts_with("practice:") {
            Self::Practice
        } else if names_lesson {
            Self::Lesson
        } else if let Some(kind) = declared {
            kind
        } else if has("lesson") || has("lesson-src") {
            Self::Lesson
        } else if has("control") {
            Self::Figure
        } else {
            Self::Clip
        }
    }

    fn uses(self, keyword: &str) -> bool {
        let own: &[&str] = match self {
            Self::Figure => &[
                "run", "do", "until", "first", "second", "control", "show", "hide", "view", "seen-by",
                "speed",
            ],
            Self::Clip => {
                &["run", "do", "until", "view", "seen-by", "advance", "start", "end", "speed", "loop"]
            }
            Self::OwnLesson => &["run", "clip", "loop", "exercise"],
            Self::Lesson => &["run", "lesson", "lesson-src", "speed", "clip", "loop", "exercise"],
            Self::Puzzle => &["run", "lesson", "lesson-src"],
            Self::OwnPuzzle | Self::Practice => &["run"],
            Self::Setup => &["run", "setup", "variant", "set", "names", "name", "hide"],
            Self::Experiment => &["experiment", "set"],
        };
        let changes_run = matches!(self, Self::Figure | Self::Clip | Self::OwnLesson | Self::OwnPuzzle);
        own.contains(&keyword) || COMMON.contains(&keyword) || (changes_run && RUN_CHANGES.contains(&keyword))
    }

    /// Returns why this kind has no use for a line, if it has none. `lines` are all of the block's.
    pub(super) fn refusal(self, line: Line<'_>, lines: &[Line<'_>]) -> Option<LocalizedText> {
        let is_clip = lines.iter().any(|it| it.keyword == "clip" && !it.is_off());
        let is_lesson = matches!(self, Self::Lesson | Self::OwnLesson);
        Some(match (self, line.keyword) {
            _ if line.is_off() => return None,
            (_, "loop") if is_lesson && !is_clip => strings::BLOCK_LOOP_NEEDS_CLIP,
            (_, keyword) if self.uses(keyword) => return None,
            (Self::Lesson | Self::Puzzle, keyword) if RUN_CHANGES.contains(&keyword) => {
                strings::BLOCK_LESSON_HAS_RUN
            }
            (Self::Puzzle, "start" | "end") => strings::BLOCK_SPAN_OF_PUZZLE,
            (Self::Puzzle | Self::OwnPuzzle, _) => strings::BLOCK_NOT_IN_PUZZLE,
            (Self::Practice, _) => strings::BLOCK_NOT_IN_PRACTICE,
            (Self::Setup, "do" | "until" | "control") => strings::BLOCK_SETUP_HAS_NO_RUN,
            (Self::Lesson, "start" | "end") => strings::BLOCK_SPAN_OF_LESSON,
            (Self::Lesson, "control" | "do" | "until") => strings::BLOCK_LESSON_HAS_RUN,
            (Self::OwnLesson, "control" | "do" | "until") => strings::BLOCK_OUTSIDE_STEP,
            (Self::Clip | Self::OwnLesson, "show" | "hide" | "first" | "second") => {
                strings::BLOCK_ONLY_IN_FIGURE
            }
            (Self::Figure, "advance" | "start" | "end" | "loop" | "clip") => strings::BLOCK_ONLY_IN_CLIP,
            (Self::Clip, "clip") => strings::BLOCK_CLIP_NEEDS_LESSON,
            (Self::Clip, "exercise") => strings::BLOCK_EXERCISE_NEEDS_LESSON,
            _ => strings::BLOCK_OTHER_KIND,
        })
    }
}
