//! Reads a puzzle file. Its run is opened first, so that each name is checked as it is read.
//!
//! The `step` block has the moves that prepare the position, and the `goal`. A `rule` block names a second run, with
//! the real rule, in which the same position is prepared, so that games can be compared with the real protocol.

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_framework::run::focus::Focus;
use faultscope_framework::run::predicate::Predicate;
use faultscope_framework::run::session::{Session, set_node_names};
use faultscope_i18n::Entry;
use faultscope_lab::Lab;
use faultscope_lab::i18n::{LocalizedString, LocalizedText, excerpt, fill};
use faultscope_sim::{RunSpec, World};

use super::conditions::Conditions;
use super::epilogue::Epilogue;
use super::game::{Allowance, Game, GameStatus, Goal, Position};
use super::pattern::{Pattern, read_actions, read_move};
use super::search::Line;
use super::stepping::{self, MOVE_INTERVAL_US, Refusal};
use super::{ChangedRule, Puzzle, filled};
use crate::language::moves::Instruction;
use crate::language::scope::Scope;
use crate::language::syntax::{EntryExt, Translations, parse_translations};
use crate::language::unused_names;
use crate::lesson::beat_parser::parse_words;
use crate::lesson::goal_parser::{parse_time_limit, targets};
use crate::lesson::parser::{parse_run, queries};
use crate::lesson::step_focus::{Named, check_hidden};
use crate::{LessonError, LessonErrorKind, LessonStep, MAX_LESSON_BYTES, MAX_UNTIL_STEPS, strings};

const FILE_KEYWORDS: &[&str] = &["puzzle", "title", "run", "hide", "rule", "step"];
const STEP_KEYWORDS: &[&str] =
    &["text:", "en:", "zh:", "goal", "do", "deliver", "drop", "duplicate", "fire", "until", "wait", "assert"];
const GOAL_KEYWORDS: &[&str] = &[
    "reach",
    "afterwards",
    "within",
    "allow",
    "offer",
    "auto",
    "progress",
    "miss",
    "hint",
    "solve",
    "or",
    "explanation",
    "result",
];
const RULE_KEYWORDS: &[&str] = &["run", "original", "changed", "effect", "result"];
const RESULT_KEYWORDS: &[&str] = &["text:", "en:", "zh:", "do", "show"];
/// The time for which the clock resumes unless the goal gives one, in microseconds.
const DEFAULT_CLOCK_US: u64 = 2_000_000;

/// The lines of a file, or those below one of its lines.
#[derive(Clone, Copy)]
struct Block<'a> {
    line: usize,
    entries: &'a [Entry<'a>],
}

impl<'a> Block<'a> {
    fn new(
        line: usize,
        entries: &'a [Entry<'a>],
        keywords: &'static [&'static str],
    ) -> Result<Self, LessonError> {
        match entries.iter().find(|entry| !keywords.contains(&entry.keyword)) {
            Some(entry) => Err(entry.unknown_keyword(keywords)),
            None => Ok(Self { line, entries }),
        }
    }

    fn file(entries: &'a [Entry<'a>]) -> Result<Self, LessonError> {
        // A lesson may have `name n1 Frankfurt`, but a puzzle names nodes in its `run`. The error shows how.
        if let Some(entry) = entries.iter().find(|entry| entry.keyword == "name") {
            let (node, name) = entry.rest.split_once(' ').unwrap_or(("n1", "name"));
            let mut spec = RunSpec::new("", "");
            set_node_names(&mut spec, &[(NodeId::server(1), name.to_owned())]);
            let name = spec.names.first().map_or(name, |(_, encoded)| encoded);
            let advice = LocalizedString::from_fn(&|lang| fill!(strings::PUZZLE_NAME_LINE, lang, node, name));
            return Err(entry.error(LessonErrorKind::InvalidValue(advice)));
        }
        Self::new(1, entries, FILE_KEYWORDS)
    }

    fn below(entry: &'a Entry<'a>, keywords: &'static [&'static str]) -> Result<Self, LessonError> {
        entry.expect_no_argument()?;
        Self::new(entry.line, &entry.children, keywords)
    }

    fn optional(self, keyword: &str) -> Result<Option<&'a Entry<'a>>, LessonError> {
        let mut found = self.entries.iter().filter(|entry| entry.keyword == keyword);
        match (found.next(), found.next()) {
            (_, Some(second)) => Err(second.error(LessonErrorKind::Repeated(keyword.to_owned()))),
            (first, None) => Ok(first),
        }
    }

    fn required(self, keyword: &'static str) -> Result<&'a Entry<'a>, LessonError> {
        self.optional(keyword)?.ok_or_else(|| self.missing(keyword))
    }

    const fn missing(self, keyword: &'static str) -> LessonError {
        LessonError::new(self.line, LessonErrorKind::Missing(keyword))
    }

    fn text(self, keyword: &'static str) -> Result<LocalizedString, LessonError> {
        let entry = self.required(keyword)?;
        parse_translations(entry, entry.rest)
    }

    fn optional_text(self, keyword: &str) -> Result<Option<LocalizedString>, LessonError> {
        self.optional(keyword)?.map(|entry| parse_translations(entry, entry.rest)).transpose()
    }

    /// Opens the block's `run`, without playing it.
    fn open_run(self, lab: &'static Lab) -> Result<Session, LessonError> {
        let entry = self.required("run")?;
        let run = parse_run(entry, &[])?;
        if run.lab != lab.id {
            return Err(entry.error(LessonErrorKind::StepRun));
        }
        Session::at_start(lab, &run).map_err(|error| entry.error(LessonErrorKind::Run(error)))
    }
}

pub(super) fn parse_entries(text: &str) -> Result<Vec<Entry<'_>>, LessonError> {
    if text.len() > MAX_LESSON_BYTES {
        return Err(LessonError::new(1, LessonErrorKind::TooLong(MAX_LESSON_BYTES)));
    }
    faultscope_i18n::parse(text.trim_start_matches('\u{feff}'))
        .map_err(|error| LessonError::new(error.line, LessonErrorKind::Indentation))
}

/// Returns the run spec of a puzzle file, which names its lab.
///
/// # Errors
/// Returns [`LessonError`] unless the file has one well-formed `run`.
pub fn run_spec(text: &str) -> Result<RunSpec, LessonError> {
    let entries = parse_entries(text)?;
    parse_run(Block::file(&entries)?.required("run")?, &[])
}

impl Puzzle {
    /// Parses a puzzle file of `lab`, and plays its prepared position. See also [`Puzzle::verify`].
    ///
    /// # Errors
    /// Returns the first line that is malformed, names what the run does not have, or cannot be prepared.
    pub fn open(lab: &'static Lab, text: &str) -> Result<Self, LessonError> {
        let entries = parse_entries(text)?;
        let file = Block::file(&entries)?;
        let step = Block::below(file.required("step")?, STEP_KEYWORDS)?;
        let goal = Block::below(step.required("goal")?, GOAL_KEYWORDS)?;
        let mut game = prepare(file.open_run(lab)?, file, step, goal)?;
        check_placeholders(&[goal, step, file], &game.session)?;
        let mut rule = None;
        let mut good_ending = None;
        if let Some(entry) = file.optional("rule")? {
            let block = Block::below(entry, RULE_KEYWORDS)?;
            rule = Some(parse_rule(block, &game.session)?);
            let real = prepare(block.open_run(lab)?, file, step, goal)?;
            good_ending = parse_result(block, goal, &real.session)?;
            game.real = Some(Box::new(real));
        }
        check_event_names(&game)?;
        let mut introduction = Translations::default();
        for entry in step.entries {
            introduction.accept(entry)?;
        }
        let (solutions, flaw) = play_solutions(goal, &game)?;
        let best = solutions.iter().min_by_key(|line| line.len()).into_iter().flatten();
        Ok(Self {
            id: file.required("puzzle")?.expect_argument("puzzle ID")?.to_owned(),
            title: filled(&file.text("title")?, &game.session),
            introduction: filled(&introduction.finish(file.required("step")?)?, &game.session),
            idea: filled(&goal.text("hint")?, &game.session),
            rule,
            offers: game.goal.offers.clone(),
            progress: goal.optional_text("progress")?,
            explanation: goal.text("explanation")?,
            best: best.map(|named| named.actions.clone()).collect(),
            solutions,
            flaw,
            result: parse_result(goal, goal, &game.session)?,
            good_ending,
            game,
        })
    }
}

/// Checks the placeholders in the texts of `blocks`. An outer line contains the text of its inner lines, so the
/// innermost block must come first for an error to name the exact line.
fn check_placeholders(blocks: &[Block<'_>], session: &Session) -> Result<(), LessonError> {
    let scope = Scope::of(session);
    let mut step = LessonStep::default();
    for entry in blocks.iter().flat_map(|block| block.entries) {
        step.queries.extend(queries(entry, &scope));
    }
    step.check_names(session)
}

fn parse_rule(block: Block<'_>, session: &Session) -> Result<ChangedRule, LessonError> {
    let effect = block.optional_text("effect")?.map(|text| filled(&text, session));
    let original = filled(&block.text("original")?, session);
    let changed = filled(&block.text("changed")?, session);
    Ok(ChangedRule { original, changed, effect })
}

/// Checks that each message type, note and timer of the goal can occur under the changed rule, or else under the real one.
fn check_event_names(game: &Game) -> Result<(), LessonError> {
    for (line, name) in &game.goal.event_names {
        if game.real.as_ref().is_none_or(|real| unused_names::check(&real.session, name).is_err()) {
            unused_names::check(&game.session, name).map_err(|kind| LessonError::new(*line, kind))?;
        }
    }
    Ok(())
}

/// Plays a new run to the prepared position, and sets the goal in it.
fn prepare(
    mut session: Session,
    file: Block<'_>,
    step: Block<'_>,
    goal: Block<'_>,
) -> Result<Game, LessonError> {
    // Play until the nodes have booted and the run spec's own actions have been applied.
    while (session.step() < session.boot_steps() || session.run().has_pending_action())
        && session.step() < MAX_UNTIL_STEPS
        && session.step_forward()
    {}
    if session.run().has_pending_action() {
        return Err(LessonError::new(step.line, LessonErrorKind::ActsInThePast));
    }
    let goal = parse_goal(goal, &session)?;
    play_step(step, &mut session, &goal)?;
    // A new session has no history in which the preparation could be undone.
    let mut start = Session::open(session.lab(), &session.spec_at_cursor())
        .map_err(|error| LessonError::new(step.line, LessonErrorKind::Run(error)))?;
    if let Some(entry) = file.optional("hide")? {
        let words = parse_words(entry, "hide NODE… PART…", &Scope::of(&start))?;
        check_hidden(&words, std::slice::from_ref(&start))?;
        let Named { nodes, parts, .. } = Named::resolve(&words, &start, &[]);
        start.set_focus(Focus { hidden_nodes: nodes, hidden_parts: parts, ..Focus::default() });
    }
    Ok(Game { session: start, goal: Arc::new(goal), real: None })
}

/// Executes a step's lines: as a lesson's instructions while the clock runs, and then as moves.
fn play_step(step: Block<'_>, session: &mut Session, goal: &Goal) -> Result<(), LessonError> {
    let follow_up = &|world: &World| goal.follow_up(world);
    let check_not_endless = |session: &Session| match goal.endless_line(session.world()) {
        Some(line) => Err(LessonError::new(line, LessonErrorKind::EndlessAuto)),
        None => Ok(()),
    };
    let mut scope = Scope::of(session);
    let mut bindings = Vec::new();
    for entry in step.entries.iter().filter(|entry| entry.keyword != "goal" && !entry.keyword.ends_with(':'))
    {
        let is_manual = session.world().is_manual();
        // The first move on a message or timer stops the clock, after which nothing can be waited for.
        if is_manual || matches!(entry.keyword, "deliver" | "duplicate" | "fire") {
            stepping::begin_with(session, follow_up);
            check_not_endless(session)?;
        }
        if is_manual && matches!(entry.keyword, "until" | "wait") {
            return Err(entry.unknown_keyword(&["do", "deliver", "drop", "duplicate", "fire", "assert"]));
        }
        if (!is_manual || entry.keyword == "assert")
            && let Some(instruction) = Instruction::parse_entry(entry, &mut scope)?
        {
            instruction.validate(session, &[])?;
            instruction.execute(session, &mut bindings)?;
            continue;
        }
        let text = format!("{} {}", entry.keyword, entry.text());
        let actions = read_move(&text, session, session.world()).map_err(|kind| entry.error(kind))?;
        let actions = actions.filter(|it| stepping::check(session, session.world(), it).is_ok());
        let actions = actions.ok_or_else(|| entry.error(LessonErrorKind::NoTarget(text)))?;
        stepping::apply(session, session.now_us() + MOVE_INTERVAL_US, &actions, follow_up);
        check_not_endless(session)?;
    }
    stepping::begin_with(session, follow_up);
    check_not_endless(session)?;
    // Replies need no action, so one may still be due.
    while session.step_forward() {}
    Ok(())
}

fn parse_goal(block: Block<'_>, session: &Session) -> Result<Goal, LessonError> {
    let mut goal = Goal { within_us: DEFAULT_CLOCK_US, ..Goal::default() };
    let mut event_names = Vec::new();
    let mut conditions =
        |entry: &Entry<'_>, text: &str| parse_conditions(entry, text, session, &mut event_names);
    for entry in block.entries {
        match entry.keyword {
            "reach" => goal.reach.push(conditions(entry, entry.expect_argument("reach CONDITIONS")?)?),
            "miss" => goal.misses.push((conditions(entry, entry.rest)?, parse_translations(entry, "")?)),
            "allow" => {
                let allowance = parse_allowance(entry, session)?;
                if let Some(name) = &allowance.pattern.name {
                    goal.event_names.push((entry.line, name.clone()));
                }
                goal.allowances.push(allowance);
            }
            "auto" => {
                let pattern = parse_auto(entry, session)?;
                if let Some(name) = &pattern.name {
                    goal.event_names.push((entry.line, name.clone()));
                }
                goal.automatic.push((entry.line, pattern));
            }
            _ => {}
        }
    }
    for entry in block.entries.iter().filter(|entry| entry.keyword == "offer") {
        add_offers(entry, &mut goal, session)?;
    }
    if let Some(entry) = block.optional("afterwards")? {
        goal.afterwards = Some(conditions(entry, entry.expect_argument("afterwards CONDITIONS")?)?);
    }
    goal.event_names.append(&mut event_names);
    if let Some(entry) = block.optional("within")? {
        block.required("afterwards")?;
        goal.within_us = parse_time_limit(entry)?;
    }
    if goal.reach.is_empty() { Err(block.missing("reach")) } else { Ok(goal) }
}

/// Parses the conditions in `text`, and adds the message types, notes and timers that they name to `event_names`.
fn parse_conditions(
    entry: &Entry<'_>,
    text: &str,
    session: &Session,
    event_names: &mut Vec<(usize, String)>,
) -> Result<Conditions, LessonError> {
    let conditions = Conditions::parse(text, session).map_err(|kind| entry.error(kind))?;
    for name in conditions.predicates().flat_map(Predicate::event_names) {
        event_names.push((entry.line, name.to_owned()));
    }
    Ok(conditions)
}

fn parse_auto(entry: &Entry<'_>, session: &Session) -> Result<Pattern, LessonError> {
    const SYNTAX: &str = "auto deliver … | auto drop … | auto fire …";
    let pattern =
        Pattern::parse(entry.expect_argument(SYNTAX)?, session).map_err(|kind| entry.error(kind))?;
    if !matches!(pattern.prefix.as_str(), "deliver" | "drop" | "fire") {
        return Err(entry.error(LessonErrorKind::Syntax(SYNTAX)));
    }
    Ok(pattern)
}

/// Reads the `result` line of `block`, if it has one, for a run at the prepared position of `goal`.
fn parse_result(
    block: Block<'_>,
    goal: Block<'_>,
    session: &Session,
) -> Result<Option<Epilogue>, LessonError> {
    let Some(entry) = block.optional("result")? else { return Ok(None) };
    let conditions = Conditions::parse(entry.rest, session).map_err(|kind| entry.error(kind))?;
    // An `auto drop` line only keeps distracting messages off the board. The result may need those messages.
    let mut automatic = parse_goal(goal, session)?.automatic;
    automatic.retain(|(_, pattern)| pattern.prefix == "deliver");
    let mut translations = Translations::default();
    let mut requests = Vec::new();
    let mut shown_parts = Vec::new();
    for line in Block::new(entry.line, &entry.children, RESULT_KEYWORDS)?.entries {
        match line.keyword {
            "do" => requests.extend(read_actions(&line.text(), session).map_err(|kind| line.error(kind))?),
            "show" => {
                let words = parse_words(line, "show PART…", &Scope::of(session))?;
                check_hidden(&words, std::slice::from_ref(session))?;
                shown_parts.extend(Named::resolve(&words, session, &[]).parts);
            }
            _ => {
                translations.accept(line)?;
            }
        }
    }
    let goal = Goal { reach: vec![conditions], automatic, ..Goal::default() };
    Ok(Some(Epilogue {
        line: entry.line,
        game: Game { session: session.fork(), goal: Arc::new(goal), real: None },
        requests,
        shown_parts,
        text: translations.finish(entry)?,
    }))
}

fn parse_allowance(entry: &Entry<'_>, session: &Session) -> Result<Allowance, LessonError> {
    // The last word is a limit in `allow crash 2`, but a field's value in `allow drop Vote and body.term = 2`.
    let last_word = entry.rest.rsplit_once(' ').filter(|(text, _)| !text.ends_with(['=', '<', '>']));
    let (text, limit) = match last_word.map(|(text, word)| (text, word.parse::<u32>())) {
        Some((text, Ok(limit))) => (text, Some(limit)),
        _ => (entry.rest, None),
    };
    let pattern = Pattern::parse(text, session)
        .map_err(|kind| entry.error(blame_last_word(kind, last_word, session)))?;
    let label = if entry.children.is_empty() {
        LocalizedString::from_fn(&|lang| pattern.label(session, lang))
    } else {
        filled(&parse_translations(entry, "")?, session)
    };
    Ok(Allowance { pattern, limit, label })
}

/// Makes a syntax error more precise if the last word of an `allow` line is all that is wrong, as in `allow crash two`.
/// `last_word` is that word, after the text before it.
fn blame_last_word(
    kind: LessonErrorKind,
    last_word: Option<(&str, &str)>,
    session: &Session,
) -> LessonErrorKind {
    let (LessonErrorKind::Syntax(_), Some((text, word))) = (&kind, last_word) else { return kind };
    if ["from", "to", "at", "and"].contains(&word) || Pattern::parse(text, session).is_err() {
        return kind;
    }
    let advice = |lang| fill!(strings::PUZZLE_INVALID_COUNT, lang, pattern = text, word = excerpt(word));
    LessonErrorKind::InvalidValue(LocalizedString::from_fn(&advice))
}

fn add_offers(entry: &Entry<'_>, goal: &mut Goal, session: &Session) -> Result<(), LessonError> {
    let actions = read_actions(entry.rest, session).map_err(|kind| entry.error(kind))?;
    let text = filled(&parse_translations(entry, "")?, session);
    for action in &actions {
        if !goal.allowances.iter().any(|it| it.pattern.matches(action, session.world())) {
            return Err(entry.error(LessonErrorKind::OfferNotAllowed(action.verb())));
        }
        let nodes = targets(&action.to_string()).collect::<Vec<_>>().join(", ");
        let label = LocalizedString::from_fn(&|lang| match actions.len() {
            1 => text.get(lang).to_owned(),
            _ => fill!(
                strings::OFFER_WITH_NAME,
                lang,
                label = text.get(lang),
                name = session.with_node_names(&nodes, lang)
            ),
        });
        if goal.offers.iter().any(|(other, offered)| *other == label && offered.node() == action.node()) {
            return Err(entry.error(LessonErrorKind::AmbiguousOffer));
        }
        goal.offers.push((label, action.clone()));
    }
    Ok(())
}

/// Plays each solution as far as it is legal. Also returns the first claim of the goal that fails, if any.
fn play_solutions(goal: Block<'_>, game: &Game) -> Result<(Vec<Line>, Option<LessonError>), LessonError> {
    let mut flaws = Vec::new();
    if game.is_won(&game.bare_start()) {
        flaws.push(LessonError::new(goal.line, LessonErrorKind::TrivialGoal));
    }
    if let Some(entry) = goal.entries.iter().find(|it| it.keyword == "or" && !it.text().is_empty()) {
        return Err(entry.error(LessonErrorKind::Syntax("or")));
    }
    let mut solutions = Vec::new();
    for entries in goal.entries.split(|entry| entry.keyword == "or") {
        let lines: Vec<&Entry<'_>> = entries.iter().filter(|it| it.keyword == "solve").collect();
        let last = lines.last().ok_or_else(|| goal.missing("solve"))?;
        let mut position = game.bare_start();
        for entry in &lines {
            if let Some(reason) = play_solve_line(entry, game, &mut position)? {
                flaws.push(entry.error(LessonErrorKind::WrongSolution(reason)));
                break;
            }
        }
        if let Some(reason) = why_not_won(game.outcome(&position)) {
            flaws.push(last.error(LessonErrorKind::WrongSolution(reason)));
        }
        solutions.push(position.line);
    }
    Ok((solutions, flaws.into_iter().next()))
}

/// Makes the move of a `solve` line. If the line is well-formed but its move cannot be made, returns the reason.
fn play_solve_line(
    entry: &Entry<'_>,
    game: &Game,
    position: &mut Position,
) -> Result<Option<LocalizedText>, LessonError> {
    let text = entry.expect_argument("solve MOVE")?;
    let actions = read_move(text, &game.session, &position.state.world).map_err(|kind| entry.error(kind))?;
    if game.is_won(position) {
        return Ok(Some(strings::SOLVE_AFTER_WIN));
    }
    let Some(actions) = actions else { return Ok(Some(strings::SOLVE_NO_TARGET)) };
    match game.permits(position, &actions) {
        Err(Refusal::NotAllowed | Refusal::BudgetSpent) => return Ok(Some(strings::SOLVE_NOT_ALLOWED)),
        Err(refusal) => return Ok(Some(refusal.text())),
        Ok(()) => {}
    }
    let played = game.play(position, &actions);
    match game.endless_line(position, &played) {
        Some(line) => Err(LessonError::new(line, LessonErrorKind::EndlessAuto)),
        None => Ok(None),
    }
}

const fn why_not_won(outcome: GameStatus) -> Option<LocalizedText> {
    match outcome {
        GameStatus::Open => Some(strings::SOLVE_STOPS_SHORT),
        GameStatus::Recovers => Some(strings::OUTCOME_RECOVERS),
        GameStatus::RealRuleToo => Some(strings::OUTCOME_REAL_RULE_TOO),
        GameStatus::Won => None,
    }
}
