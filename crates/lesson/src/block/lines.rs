//! Splits a block into lines, and checks whatever needs no lab.
//!
//! A line is a keyword and a value, such as `set size 100`. The keywords are either attributes of the `<fault-scope>`
//! element, such as `caption`, or the block's own, such as `set`. A block may also contain a lesson file, whose lines
//! are left to the lesson's parser.

use faultscope_core::NodeId;
use faultscope_framework::run::comparison::ComparisonSpec;
use faultscope_framework::run::{comparison, link};
use faultscope_lab::i18n::{LocalizedText, SYNTAX_DUPLICATE, closest_match, excerpt, fill};
use faultscope_lab::open_error::OpenError;
use faultscope_lab::{Lab, VariantInfo};
use faultscope_sim::RunSpec;
use percent_encoding::percent_decode_str;

use super::attributes::check_attributes;
use super::error::{BlockError, Line};
use super::kind::BlockKind;
use crate::language::settings::SIZE_KEY;
use crate::{is_lesson, strings};

/// The attributes of `<fault-scope>` that only a block without steps may set.
pub const RUN_ATTRIBUTES: &[&str] = &["run", "lab", "lesson", "lesson-src", "start", "end", "speed", "title"];
/// The attributes that any block may set.
pub const DISPLAY_ATTRIBUTES: &[&str] =
    &["caption", "poster", "poster-dark", "loading", "height", "lang", "theme", "clip", "loop", "exercise"];
/// The keywords that are no attributes. `static/js/fault-scope.js` has the same three lists.
const KEYWORDS: &[&str] = &[
    "variant",
    "set",
    "names",
    "name",
    "look",
    "leader",
    "show",
    "hide",
    "view",
    "seen-by",
    "advance",
    "do",
    "until",
    "first",
    "second",
    "control",
    "setup",
    "experiment",
];
/// The keywords that may start several lines.
const REPEATABLE: &[&str] = &["set", "name", "show", "hide", "do", "until", "first", "second", "control"];

/// Starts a line that says what the block should show. Only `faultscope lesson` reads it.
pub const CHECK_KEYWORD: &str = "check";

/// The lines of a fenced block, apart from those of its lesson.
pub struct Block<'a> {
    pub(super) text: &'a str,
    lines: Vec<Line<'a>>,
    /// The `lab` or `run` line.
    pub(super) source: Line<'a>,
    /// The content of that line, if it is a run spec or a link.
    pub(super) link: Option<(RunSpec, Option<ComparisonSpec>)>,
    /// In a setup, what follows the run spec in an address of *Your case*, from its first `&`.
    pub(super) setup_entries: &'a str,
}

/// Returns the block's own lines: all but blank lines, comments, checks and the lines of a lesson.
fn read_lines(text: &str) -> Vec<Line<'_>> {
    let has_steps = is_lesson(text);
    let has_lab = text.lines().any(|line| line.starts_with("lab "));
    let is_own = |line: &Line<'_>| match line.keyword {
        "" | "#" | CHECK_KEYWORD => false,
        "run" | "lab" => true,
        // A lesson reads `name n1 Alice` itself, but only the block can read a role, as in `name bank Alice, Bob`.
        "name" if has_steps => has_lab && line.inner().keyword.parse::<NodeId>().is_err(),
        "hide" | "view" | "seen-by" => !has_steps,
        other => !has_steps || KEYWORDS.contains(&other) || DISPLAY_ATTRIBUTES.contains(&other),
    };
    let texts = text.lines().map(|text| if has_steps { text } else { text.trim() });
    let mut lines: Vec<Line<'_>> =
        texts.zip(1..).map(|(text, number)| Line::new(number, text)).filter(is_own).collect();
    // A block may start with a bare run spec or link.
    if let Some(first) = lines.first_mut()
        && first.value.is_empty()
        && !keywords().contains(&first.keyword)
    {
        first.value = first.keyword;
        first.keyword = "run";
    }
    lines
}

/// Returns the names that a block gives to nodes, for the actions of its run spec. They are checked when the run is opened.
/// A `names` line starts at the server with the number `first`.
pub(super) fn given_names(text: &str, first: u16) -> Vec<(String, NodeId)> {
    let mut names = Vec::new();
    for line in text.lines().map(|text| Line::new(0, text.trim())) {
        if line.keyword == "names" {
            let servers = (first..=u8::MAX.into()).map(NodeId::server);
            names.extend(line.items().map(str::to_owned).zip(servers));
        } else if let ("name", Ok(node)) = (line.keyword, line.inner().keyword.parse()) {
            names.push((line.inner().value.to_owned(), node));
        }
    }
    names
}

/// Parses a `lab` or `run` line, if it has a run spec or a link. Its actions may use the `names`.
pub(super) fn parse_link(
    source: Line<'_>,
    names: &[(String, NodeId)],
) -> Result<Option<(RunSpec, Option<ComparisonSpec>)>, BlockError> {
    let fragment =
        percent_decode_str(source.value.rsplit('#').next().unwrap_or_default()).decode_utf8_lossy();
    if !fragment.contains([':', '.']) {
        return Ok(None);
    }
    let setup = fragment.strip_prefix("setup:").map(case_of_setup);
    let (first, second) = comparison::split(setup.unwrap_or(&fragment));
    let parse = || -> Result<_, OpenError> {
        let spec = link::decode_with_names(first, names)?;
        let comparison = second.map(ComparisonSpec::parse).transpose()?;
        Ok((spec, comparison))
    };
    parse().map(Some).map_err(|error| source.open_error(&error))
}

/// Returns the address of *Your case* without the selection and the spellings at its end, which are no part of a run.
fn case_of_setup(mut address: &str) -> &str {
    while let Some((case, entry)) = address.rsplit_once('&')
        && (entry.starts_with("tap.") || entry.starts_with("as."))
    {
        address = case;
    }
    address
}

/// Returns whether a value seems to end in a comment, unlike `Server #2`.
fn has_comment(value: &str) -> bool {
    let is_mark = |word: &str| {
        word.strip_prefix('#').is_some_and(|rest| !rest.starts_with(|ch: char| ch.is_ascii_digit()))
    };
    value.split_whitespace().any(|word| word == "//" || is_mark(word))
}

fn is_quoted(value: &str) -> bool {
    value.starts_with(['"', '\'', '“']) && value.ends_with(['"', '\'', '”'])
}

fn keywords() -> Vec<&'static str> {
    [KEYWORDS, RUN_ATTRIBUTES, DISPLAY_ATTRIBUTES].concat()
}

/// Explains a line whose first word is no keyword. Unless it resembles one, it is probably a setting without its `set`.
fn unknown_keyword(line: Line<'_>) -> BlockError {
    let word = excerpt(line.keyword);
    let value = excerpt(line.value);
    let closest = closest_match(line.keyword, keywords().into_iter().chain([SIZE_KEY, "seed"]));
    match closest {
        // In some labs, replicas are not servers.
        Some(key) if !keywords().contains(&key) && line.keyword != "replicas" => {
            line.error(&|lang| fill!(strings::BLOCK_MISSING_SET, lang, word, key, value))
        }
        _ if line.value.is_empty() || closest.is_some_and(|it| keywords().contains(&it)) => {
            line.unknown(strings::BLOCK_KEYWORD, line.keyword, keywords())
        }
        _ => line.error(&|lang| {
            fill!(strings::BLOCK_PERHAPS_SETTING, lang, word, value, known = keywords().join(", "))
        }),
    }
}

/// Returns what is wrong with the form of the line at `index`, whose keyword is known.
fn syntax_problem(kind: BlockKind, lines: &[Line<'_>], index: usize) -> Option<LocalizedText> {
    let line = lines[index];
    let is_repeated = lines[..index].iter().any(|it| it.keyword == line.keyword);
    let loads_on_click = || lines.iter().any(|it| it.keyword == "loading" && it.value == "click");
    match line.keyword {
        other if KEYWORDS.contains(&other) && has_comment(line.value) => Some(strings::BLOCK_COMMENT),
        other if is_repeated && !REPEATABLE.contains(&other) => Some(SYNTAX_DUPLICATE),
        "name" | "set" if is_quoted(line.inner().value) => Some(strings::BLOCK_QUOTES),
        "control" if line.value.split(" as ").skip(1).any(is_quoted) => Some(strings::BLOCK_QUOTES),
        "first" | "second" if !matches!(line.inner().keyword, "do" | "until") => {
            Some(strings::BLOCK_SIDE_NEEDS_INSTRUCTION)
        }
        "title" if kind == BlockKind::Figure && !loads_on_click() => Some(strings::BLOCK_TITLE),
        _ => None,
    }
}

/// Refuses the first line for which a kind of block has no use.
fn check_lines(kind: BlockKind, lines: &[Line<'_>]) -> Result<(), BlockError> {
    for line in lines {
        if let Some(reason) = kind.refusal(*line, lines) {
            return Err(line.refusal(reason, line.keyword));
        }
    }
    check_lesson_named_once(lines)
}

/// Checks that no line contradicts the one that names the block's lesson, if there is one.
fn check_lesson_named_once(lines: &[Line<'_>]) -> Result<(), BlockError> {
    let find = |keyword: &str| lines.iter().copied().find(|line| line.keyword == keyword);
    let Some(lesson) = find("lesson-src").or_else(|| find("lesson")) else { return Ok(()) };
    let source = lines.iter().copied().find(Line::is_source);
    // Beside the line that names a lesson, another may only name its lab.
    let other = find("lesson").filter(|it| it.number != lesson.number);
    if let Some(other) = other.or_else(|| source.filter(|it| it.value.contains([':', '/', '=']))) {
        return Err(other.refusal(strings::BLOCK_LESSON_NAMED_TWICE, lesson.keyword));
    }
    match (source, lesson.value.split_once('/')) {
        (Some(source), Some((lab, _))) if lesson.keyword == "lesson" && lab != source.value => {
            Err(source.refusal(strings::BLOCK_OTHER_LAB, lab))
        }
        _ => Ok(()),
    }
}

impl<'a> Block<'a> {
    /// Returns the kind of a block. A puzzle that it only names counts as a lesson.
    pub fn kind(text: &str) -> BlockKind {
        BlockKind::of(text, &read_lines(text))
    }

    /// Checks that a block of this kind uses each of its lines. [`Block::parse`] does so too.
    ///
    /// # Errors
    /// Returns the first line that would have no effect.
    pub fn check_lines(text: &str, kind: BlockKind) -> Result<(), BlockError> {
        check_lines(kind, &read_lines(text))
    }

    /// Checks that a `lab` line, if there is one, agrees with the `lab` of the lesson in a file.
    ///
    /// # Errors
    /// Returns that line if it names another.
    pub fn check_lab(text: &str, lab: &str) -> Result<(), BlockError> {
        match read_lines(text).into_iter().find(|line| line.is_source() && line.value != lab) {
            Some(line) => Err(line.refusal(strings::BLOCK_OTHER_LAB, lab)),
            None => Ok(()),
        }
    }

    /// Returns whether a block has more than the element's attributes and a lesson file, and so must be [parsed](Self::parse).
    pub fn is_needed(text: &str) -> bool {
        let lines = read_lines(text);
        lines.iter().enumerate().any(|(index, line)| match line.keyword {
            "lab" | "run" if lines[..index].iter().any(Line::is_source) => true,
            "lab" => is_lesson(text),
            other if lines[..index].iter().any(|it| it.keyword == other) => true,
            other => !RUN_ATTRIBUTES.contains(&other) && !DISPLAY_ATTRIBUTES.contains(&other),
        })
    }

    /// Returns whether a block has a `lab` or `run` line, or starts with a bare run spec.
    pub fn has_source(text: &str) -> bool {
        read_lines(text).iter().any(Line::is_source)
    }

    /// Parses a block. `labs` has the id of every lab.
    ///
    /// # Errors
    /// Returns the first line that is unknown, repeated or out of place, or that names no lab or run.
    pub fn parse(text: &'a str, labs: Vec<&str>) -> Result<Self, BlockError> {
        check_attributes(text)?;
        let lines = read_lines(text);
        if let Some(second) = lines.iter().copied().filter(Line::is_source).nth(1) {
            return Err(second.refusal(strings::BLOCK_ONE_SOURCE, second.keyword));
        }
        let kind = BlockKind::of(text, &lines);
        for (index, line) in lines.iter().enumerate() {
            if !keywords().contains(&line.keyword) {
                return Err(unknown_keyword(*line));
            }
            if let Some(reason) = syntax_problem(kind, &lines, index) {
                return Err(line.refusal(reason, line.keyword));
            }
        }
        check_lines(kind, &lines)?;
        let first = lines.first().copied().unwrap_or_else(|| Line::new(1, ""));
        let mut source = lines
            .iter()
            .copied()
            .find(Line::is_source)
            .ok_or_else(|| first.refusal(strings::BLOCK_ONE_SOURCE, ""))?;
        let mut setup_entries = "";
        if kind == BlockKind::Setup
            && let Some(start) = source.value.find("setup:")
            && let Some(length) = source.value[start..].find('&')
        {
            (source.value, setup_entries) = source.value.split_at(start + length);
        }
        let link = parse_link(source, &given_names(text, 1))?;
        let block = Self { text, lines, source, link, setup_entries };
        if !labs.contains(&block.lab_id()) {
            return Err(source.unknown(strings::BLOCK_LAB, block.lab_id(), labs));
        }
        Ok(block)
    }

    /// Returns the id of the block's lab.
    pub fn lab_id(&self) -> &str {
        self.link.as_ref().map_or(self.source.value, |(spec, _)| &spec.lab)
    }

    /// Returns whether the block has controls.
    pub fn is_figure(&self) -> bool {
        self.line("control").is_some()
    }

    /// Returns whether the block shows a lab's *Your case*.
    pub fn is_setup(&self) -> bool {
        self.line("setup").is_some()
    }

    /// Returns whether the block is an experiment's chart.
    pub fn is_experiment(&self) -> bool {
        self.line("experiment").is_some()
    }

    pub(super) fn lines(&self, keyword: &'static str) -> impl Iterator<Item = Line<'a>> {
        self.lines.iter().copied().filter(move |line| line.keyword == keyword)
    }

    pub(super) fn line(&self, keyword: &'static str) -> Option<Line<'a>> {
        self.lines(keyword).next()
    }

    /// Returns whether the block sets the setting, or offers or presses the control, that has this id.
    pub(super) fn uses(&self, id: &str) -> bool {
        // `control press order; press fail-step as Fail` uses both `order` and `fail-step`.
        let moves = self.lines("control").flat_map(|it| it.value.split(';'));
        let controls = moves.map(|it| Line::new(0, it.trim().trim_start_matches("press ")).keyword);
        let mut linked = self.link.iter().flat_map(|(spec, _)| &spec.settings).map(|(key, _)| key.as_str());
        let is_id = |it: &str| it.replace('_', "-") == id.replace('_', "-");
        controls.chain(self.lines("set").map(|it| it.inner().keyword)).any(is_id) || linked.any(is_id)
    }

    /// Returns the `do` and `until` lines that lead to the first frame of one run. `side` is `first` or `second`.
    pub(super) fn scene_lines(&self, side: &'static str) -> impl Iterator<Item = Line<'a>> {
        let lines =
            self.lines.iter().map(move |&line| if line.keyword == side { line.inner() } else { line });
        lines.filter(|line| matches!(line.keyword, "do" | "until"))
    }

    /// Returns the first line that applies to only one of two runs, if any.
    pub(super) fn one_sided_line(&self) -> Option<Line<'a>> {
        self.line("first").or_else(|| self.line("second"))
    }

    /// Returns the one or two variants of the `variant` line, if there is one.
    pub(super) fn variants(&self, lab: &Lab) -> Result<Vec<&'static VariantInfo>, BlockError> {
        let Some(line) = self.line("variant") else { return Ok(Vec::new()) };
        match read_variants(line, lab)? {
            variants if variants.len() > 2 => Err(line.refusal(strings::BLOCK_TWO_VARIANTS, "")),
            variants => Ok(variants),
        }
    }

    /// Returns the block's steps, if any, as a lesson file with the same line numbers.
    pub(super) fn lesson_text(&self, run: &RunSpec) -> Option<String> {
        if !is_lesson(self.text) {
            return None;
        }
        let mut lesson = String::new();
        for (text, number) in self.text.lines().zip(1..) {
            if number == self.source.number {
                lesson += &format!("run {run}");
            } else if self.lines.iter().all(|line| line.number != number) {
                lesson += text;
            }
            lesson.push('\n');
        }
        Some(lesson)
    }
}

/// Reads the ids of one or more different variants.
pub(super) fn read_variants(line: Line<'_>, lab: &Lab) -> Result<Vec<&'static VariantInfo>, BlockError> {
    let unknown =
        |id| line.unknown(strings::BLOCK_VARIANT, id, lab.variants.iter().map(|it| it.info().id).collect());
    let mut variants: Vec<&VariantInfo> = Vec::new();
    for id in line.items().flat_map(str::split_whitespace) {
        if variants.iter().any(|earlier| earlier.id == id) {
            return Err(line.refusal(SYNTAX_DUPLICATE, id));
        }
        variants.push(lab.variant(id).ok_or_else(|| unknown(id))?.info());
    }
    if variants.is_empty() { Err(unknown("")) } else { Ok(variants) }
}
