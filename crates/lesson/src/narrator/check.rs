//! Checks a narrator's script for its author, and lists what it says about many moves.
//!
//! [`text_problems`] finds the mistakes that show without a move, such as a misspelt name. [`variant_problems`] has a
//! simulated user press every button and solve every challenge. [`survey`], [`random_games`] and [`try_moves`] report
//! what that user is told.

mod names;
mod text;
mod visitor;

use faultscope_framework::run::session::Session;
use faultscope_lab::Lab;
use faultscope_lab::i18n::Lang;

pub use self::names::start_variations;
pub use self::text::{body_problems, text_problems};
use self::visitor::{Visitor, check_one_challenge_per_move};
use super::condition::{Line, Role};
use super::control::{CRASH_ID, ISOLATE_ID, button_ids, control_ids, initial_controls, reachable_controls};
use super::script::Section;
use super::{Challenge, Remark, RemarkKind, Script, random_moves};
use crate::LessonError;
use crate::language::moves::{Instruction, InstructionContext, InstructionKind, Scope, find_button_id};

/// The number of challenges that every variant has.
pub const CHALLENGE_COUNT: usize = 3;
/// The number of moves in a random game.
pub const GAME_MOVES: u64 = 10;

/// What the narrator has said once the run rests after a move.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Report {
    /// The instructions since the previous report, separated by semicolons.
    pub moves: String,
    /// The sentences, in order.
    pub remarks: Vec<Remark>,
    /// The large sentence.
    pub answer: Option<Remark>,
    /// Whether the result in it, without the move before that, does not [fit](Remark::fits).
    is_long: bool,
    /// The numbers in it that can be checked neither from a phone's picture nor with one tap.
    pub unverifiable_numbers: Vec<String>,
    /// The ids of the challenges that the move meets.
    pub met: Vec<String>,
}

impl Report {
    /// Returns whether the large sentence only repeats the situation before the move.
    pub fn is_unchanged(&self) -> bool {
        self.answer.as_ref().is_some_and(|it| it.kind == RemarkKind::Unchanged)
    }

    /// Returns whether the result in the large sentence, without the move before it, does not [fit](Remark::fits).
    pub const fn is_long(&self) -> bool {
        self.is_long
    }

    /// Returns whether the script has nothing to say about what came of the move.
    pub fn is_general(&self) -> bool {
        let is_outcome = |it: &&Remark| !matches!(it.kind, RemarkKind::Move | RemarkKind::Suggestion);
        self.remarks.iter().filter(is_outcome).all(|remark| remark.line.is_none())
    }
}

/// Something wrong with a script in one variant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// The description, on one line.
    pub message: String,
    /// Whether the script names something that the variant lacks, as opposed to failing a check.
    pub is_invalid: bool,
}

impl Problem {
    fn invalid(message: impl Into<String>) -> Self {
        Self { message: message.into(), is_invalid: true }
    }

    fn failed(message: impl Into<String>) -> Self {
        Self { message: message.into(), is_invalid: false }
    }
}

fn describe_error(instruction: &Instruction, error: &LessonError) -> String {
    format!("“{instruction}”: {}", error.kind.message(Lang::En))
}

fn all_lines(script: &Script) -> impl Iterator<Item = &Line> {
    script.sections.iter().flat_map(Section::all_lines)
}

/// Returns the first error if every one of the `results` is an error. A name is valid if any variant has it.
fn error_if_all_fail<E>(results: impl Iterator<Item = Result<(), E>>) -> Option<E> {
    let mut first = None;
    for result in results {
        let Err(error) = result else { return None };
        first.get_or_insert(error);
    }
    first
}

/// Returns a problem for each of a run's control `ids` that an earlier control has too.
pub(super) fn repeated_id_problems(ids: &[String]) -> Vec<Problem> {
    let mut problems = Vec::new();
    for (index, id) in ids.iter().enumerate() {
        if ids[..index].contains(id) {
            problems.push(Problem::failed(format!("two controls have the id “{id}”")));
        }
    }
    problems
}

/// Checks that the ids of a variant's controls differ, and that its `control` entries name only what it has.
fn control_problems(script: &Script, start: &Session) -> Vec<Problem> {
    let mut problems = Vec::new();
    let mut ids = vec![CRASH_ID.to_owned(), ISOLATE_ID.to_owned()];
    for session in start_variations(script, start) {
        problems.extend(repeated_id_problems(&control_ids(&session)));
        for control in initial_controls(&session).into_iter().chain(reachable_controls(&session)) {
            ids.push(control.id.to_owned());
        }
    }
    problems.dedup();
    for rule in script.control_rules(start) {
        let mut report =
            |what: String| problems.push(Problem::invalid(format!("line {}: {what}", rule.line)));
        for request in rule.before.iter().chain(&rule.after) {
            if let Err(error) = request.validate(start, &button_ids(start)) {
                report(describe_error(request, &error));
            }
        }
        for id in rule.ids.iter().filter(|id| !ids.contains(id)) {
            report(format!("no control has the id “{id}”; the ids are: {}", control_ids(start).join(", ")));
        }
    }
    problems
}

/// Checks that a variant starts without requests, has an opening and three challenges, that each solution meets its
/// challenge, that waiting instead does not, and that no button or move of a solution meets two.
pub fn variant_problems(lab: &'static Lab, script: &Script, variant: &str) -> Vec<Problem> {
    let visitor = match Visitor::new(lab, script, variant, Lang::En) {
        Ok(visitor) => visitor,
        Err(error) => return vec![Problem::invalid(error)],
    };
    let session = &visitor.session;
    let mut problems = control_problems(script, session);
    match visitor.clone().has_requests() {
        Ok(false) => {}
        Ok(true) => {
            problems.push(Problem::failed("requests are made by themselves; change “start” or “traffic”"));
        }
        Err(error) => problems.push(Problem::failed(format!("traffic: {error}"))),
    }
    for instruction in random_moves::control_moves(session) {
        if matches!(instruction.kind, InstructionKind::Press(_)) {
            problems.extend(press_problems(visitor.clone(), instruction));
        }
    }
    let challenges: Vec<&Challenge> = script.challenges(session).collect();
    let count = challenges.len();
    if count != CHALLENGE_COUNT {
        problems.push(Problem::failed(format!("there are {count} challenges instead of {CHALLENGE_COUNT}")));
    }
    if !script.lines(Role::Opening, session).any(|line| line.conditions.is_empty()) {
        problems.push(Problem::failed("there is no “opening” without conditions"));
    }
    let button_ids = button_ids(session);
    for (index, challenge) in challenges.iter().enumerate() {
        for problem in challenge_problems(visitor.clone(), challenge, &challenges[..index], &button_ids) {
            let message = format!("line {}: {}: {}", challenge.line, challenge.id, problem.message);
            problems.push(Problem { message, ..problem });
        }
    }
    problems
}

/// Checks that the answer to a press of a button is new and can be verified, and that it meets at most one challenge.
fn press_problems(mut visitor: Visitor, press: Instruction) -> Vec<Problem> {
    let reports = match visitor.follow_all(&[press]) {
        Ok(reports) => reports,
        Err(problem) => return vec![problem],
    };
    let mut problems = Vec::new();
    for report in reports.iter().filter(|it| it.is_unchanged()) {
        problems
            .push(Problem::failed(format!("“{}” is answered only by the situation before it", report.moves)));
    }
    for report in &reports {
        for number in &report.unverifiable_numbers {
            let moves = &report.moves;
            problems.push(Problem::failed(format!(
                "the answer to “{moves}” quotes {number}, which is not drawn"
            )));
        }
    }
    if let Err(problem) = check_one_challenge_per_move(&reports) {
        problems.push(problem);
    }
    problems
}

/// Checks a challenge's id against the `earlier` ones, its suggestions, and its solution.
fn challenge_problems(
    visitor: Visitor,
    challenge: &Challenge,
    earlier: &[&Challenge],
    button_ids: &[String],
) -> Vec<Problem> {
    let mut problems = Vec::new();
    if earlier.iter().any(|it| it.id == challenge.id) {
        problems.push(Problem::failed("an earlier challenge has the same id"));
    }
    if !challenge.suggestions.iter().any(|line| line.conditions.is_empty()) {
        problems.push(Problem::failed("there is no “try” without conditions"));
    }
    for id in challenge.suggestions.iter().filter_map(|line| line.button.as_deref()) {
        if let Err(kind) = find_button_id(id, button_ids) {
            problems.push(Problem::invalid(kind.message(Lang::En)));
        }
    }
    if let Err(problem) = visitor.solve(challenge) {
        problems.push(problem);
    }
    problems
}

/// Reports on the opening, on each use of a control at the start, and on the solutions. Each inner list is a game of its own.
///
/// # Errors
/// Returns a message if the variant's start cannot be opened.
pub fn survey(
    lab: &'static Lab,
    script: &Script,
    variant: &str,
    lang: Lang,
) -> Result<Vec<Vec<Report>>, String> {
    let start = Visitor::new(lab, script, variant, lang)?;
    let mut games = vec![vec![start.clone().report(0).map_err(|kind| kind.message(lang))?]];
    let controls = random_moves::control_moves(&start.session);
    let solutions = script.challenges(&start.session).map(|challenge| &challenge.solution[..]);
    for instructions in controls.chunks(1).chain(solutions) {
        if let Ok(reports) = start.clone().follow_all(instructions) {
            games.push(reports);
        }
    }
    Ok(games)
}

/// Reports on one game of [`GAME_MOVES`] random moves for each seed.
///
/// # Errors
/// Returns a message if the variant's start cannot be opened.
pub fn random_games(
    lab: &'static Lab,
    script: &Script,
    variant: &str,
    seeds: std::ops::Range<u64>,
    lang: Lang,
) -> Result<Vec<Vec<Report>>, String> {
    let start = Visitor::new(lab, script, variant, lang)?;
    Ok(seeds.map(|seed| start.clone().play_randomly(seed)).collect())
}

/// Reports on each move of a sequence that is written like [`Report::moves`].
///
/// # Errors
/// Returns a message if the sequence is malformed or cannot be played.
pub fn try_moves(
    lab: &'static Lab,
    script: &Script,
    variant: &str,
    moves: &str,
    lang: Lang,
) -> Result<Vec<Report>, String> {
    let mut visitor = Visitor::new(lab, script, variant, lang)?;
    let instructions =
        Instruction::parse_all(moves, 0, InstructionContext::Play, Scope::of(&visitor.session))
            .map_err(|error| error.kind.message(Lang::En))?;
    visitor.follow_all(&instructions).map_err(|problem| problem.message)
}

/// Returns the numbers of the script's lines that none of the reports has used, in order.
pub fn unused_lines(script: &Script, reports: &[Report]) -> Vec<usize> {
    let is_unused =
        |number: &usize| reports.iter().flat_map(|it| &it.remarks).all(|it| it.line != Some(*number));
    let mut numbers: Vec<usize> = all_lines(script)
        .filter(|line| line.role != Role::Scope)
        .map(|line| line.number)
        .filter(is_unused)
        .collect();
    numbers.sort_unstable();
    numbers
}
