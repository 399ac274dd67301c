//! Checks a narrator's script for its author, and lists what it says about many moves.
//!
//! [`text_problems`] finds the mistakes that show without a move, such as a misspelt name. [`variant_problems`] has a
//! simulated user press every button and solve every challenge. [`survey`], [`random_games`] and [`try_moves`] report
//! what that user is told.

use faultscope_core::NodeId;
use faultscope_framework::run::move_log::{MoveKind, MoveLog, VARIANT_KEY};
use faultscope_framework::run::predicate::{Predicate, Query};
use faultscope_framework::run::session::Session;
use faultscope_lab::Lab;
use faultscope_lab::cli_tool::unknown_name_message;
use faultscope_lab::i18n::Lang;
use faultscope_lab::schema::{SettingKind, SettingValue};
use faultscope_sim::{Action, KeyedRandom, StepKind};

use super::condition::{Line, Role, Trigger};
use super::control::{
    CRASH_ID, ISOLATE_ID, button_ids, control_ids, find_button, initial_controls, reachable_controls,
};
use super::forecast::Forecast;
use super::retarget::retargeted_spec;
use super::script::{Section, TrafficSetting};
use super::start::{open_leniently, set};
use super::words::{SettingOption, Words};
use super::{
    Challenge, PlannedMove, Remark, RemarkKind, Script, Story, body, numbers, random_moves, working_copy,
};
use crate::language::condition::{BODY, Condition, Test};
use crate::language::moves::{
    Actor, Instruction, InstructionContext, InstructionKind, Scope, find_button_id,
};
use crate::language::scope::{Bindings, PLACEHOLDER, PredicateTemplate};
use crate::language::settings::{size_setting, unknown_setting};
use crate::{LessonError, LessonErrorKind, MAX_UNTIL_STEPS};

/// The number of challenges that every variant has.
pub const CHALLENGE_COUNT: usize = 3;
/// The number of moves in a random game.
pub const GAME_MOVES: u64 = 10;

/// The maximum number of words in an event's English label.
const MAX_LABEL_WORDS: usize = 4;
/// The virtual time for which a start without traffic must have no request, in microseconds.
const QUIET_US: u64 = 3_000_000;
/// The maximum number of steps for which that is checked.
const MAX_QUIET_STEPS: u64 = 5_000;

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

/// A simulated user, who begins at the variant's start.
#[derive(Clone)]
struct Visitor<'a> {
    script: &'a Script,
    lang: Lang,
    session: Session,
    log: MoveLog,
    bindings: Bindings,
    /// The instructions since the previous report.
    moves: Vec<String>,
    met: Vec<String>,
    story: Story,
    /// The session just before the latest move, and that move.
    latest: Option<(Session, MoveKind)>,
    /// The report on the current instruction, once it has made a move or been refused.
    pending: Option<Report>,
}

impl<'a> Visitor<'a> {
    /// Creates a user who has met nothing.
    fn new(lab: &'static Lab, script: &'a Script, variant: &str, lang: Lang) -> Result<Self, String> {
        let session = script.open_start(lab, variant, None)?;
        let log = MoveLog::default();
        let story = Story::new(script, &log, &session, &|_| false);
        Ok(Self {
            script,
            lang,
            session,
            log,
            bindings: Vec::new(),
            moves: Vec::new(),
            met: Vec::new(),
            story,
            latest: None,
            pending: None,
        })
    }

    /// Follows an instruction, and returns a report if it was a move.
    fn follow(&mut self, instruction: &Instruction) -> Result<Option<Report>, Problem> {
        self.moves.push(instruction.to_string());
        self.met.extend(self.story.met_challenges(self.session.step()).map(str::to_owned));
        let mut bindings = self.bindings.clone();
        instruction.execute(self, &mut bindings).map_err(|error| Problem {
            message: describe_error(instruction, &error),
            is_invalid: matches!(error.kind, LessonErrorKind::Name(_)),
        })?;
        self.bindings = bindings;
        Ok(self.pending.take())
    }

    /// Records and reports the move that has led from `before` to the present.
    fn record(&mut self, before: Session, kind: MoveKind) {
        self.log.record(Some(kind.clone()), &self.session);
        self.latest = Some((before, kind));
        self.story = Story::new(self.script, &self.log, &self.session, &|id| self.has_met(id));
        self.pending = Some(self.report());
    }

    /// Makes one of the moves of a press, whose reports are joined into one.
    fn make_planned_move(&mut self, planned: &PlannedMove) -> Result<(), LessonErrorKind> {
        self.session.go_to(planned.position, u64::MAX);
        let before = self.session.fork();
        let earlier_report = self.pending.take();
        let earlier_move = self.latest.take();
        self.session.apply_actions(&planned.actions).map_err(LessonErrorKind::Run)?;
        self.record(before, planned.kind(&self.session));
        if !planned.is_chosen {
            self.latest = earlier_move;
        }
        if let Some(report) = &mut self.pending
            && let Some(earlier) = earlier_report
        {
            // Only the last move of a press comes to rest, so the earlier report counts only up to this one.
            let is_past = |it: &Remark| match it.kind {
                RemarkKind::Event(step) => step <= planned.position.step,
                kind => kind == RemarkKind::Move,
            };
            report.remarks.splice(..0, earlier.remarks.into_iter().filter(is_past));
            report.moves = earlier.moves;
        }
        Ok(())
    }

    fn has_met(&self, id: &str) -> bool {
        self.met.iter().any(|met| met == id)
    }

    fn report(&mut self) -> Report {
        let story = &self.story;
        let mut rested = self.session.fork();
        play_to(&mut rested, story.last_step());
        let met: Vec<String> = story.met_challenges(u64::MAX).map(str::to_owned).collect();
        let is_met = |id: &str| self.has_met(id) || met.iter().any(|met| met == id);
        let mut remarks = story.remarks(self.script, &rested, self.lang);
        let answer = story.answer(&remarks, self.script, &rested, self.lang);
        let result = story.bare_answer(&remarks, self.script, &rested, self.lang);
        let is_long = result.is_some_and(|it| !it.fits());
        if let Some((suggestion, _)) = story.suggestion(self.script, &rested, &is_met, self.lang) {
            remarks.push(suggestion);
        }
        let made = self.latest.as_ref().map(|(_, kind)| kind);
        let unverifiable_numbers = answer
            .as_ref()
            .map(|it| numbers::unverifiable(it, &remarks, made, &rested, self.lang))
            .unwrap_or_default();
        Report {
            moves: std::mem::take(&mut self.moves).join("; "),
            remarks,
            answer,
            is_long,
            unverifiable_numbers,
            met,
        }
    }

    /// Validates each instruction in the run that the earlier ones leave, which may have another variant, and follows it.
    fn follow_all(&mut self, instructions: &[Instruction]) -> Result<Vec<Report>, Problem> {
        let mut reports = Vec::new();
        for instruction in instructions {
            let ids = button_ids(&self.session);
            instruction
                .validate(&self.session, &ids)
                .map_err(|error| Problem::invalid(describe_error(instruction, &error)))?;
            reports.extend(self.follow(instruction)?);
        }
        Ok(reports)
    }

    /// Plays a challenge's solution, and checks that its last move is what meets the challenge.
    fn solve(mut self, challenge: &Challenge) -> Result<(), Problem> {
        let mut reports = self.follow_all(&challenge.solution)?;
        check_one_challenge_per_move(&reports)?;
        let (Some(last), Some((idle, kind))) = (reports.pop(), self.latest) else {
            return Err(Problem::failed("the solution makes no move"));
        };
        if !last.met.contains(&challenge.id) {
            let reason = if self.met.contains(&challenge.id) { "is not needed" } else { "does not meet it" };
            let said = last.remarks.iter().map(Remark::text).collect::<Vec<_>>().join(" ");
            return Err(Problem::failed(format!(
                "the solution's last move {reason}; the narrator says: {said}"
            )));
        }
        // To see what waiting would do, the last move is logged in the run before it, but not made.
        let mut copy = working_copy(&idle, true);
        let mut log = MoveLog::default();
        log.record(Some(kind), &idle);
        let moves = log.leading_to(&idle);
        let forecast = Forecast::new(&mut copy, &moves, idle.step());
        if challenge.reach.iter().any(|conditions| forecast.test(conditions).is_some()) {
            return Err(Problem::failed(
                "waiting has the same outcome as the solution's last move; change the challenge's `solve` or `reach` lines",
            ));
        }
        Ok(())
    }

    /// Makes [`GAME_MOVES`] random moves. After most of them it waits until the run rests, and after the others it
    /// interrupts the effects.
    fn play_randomly(mut self, seed: u64) -> Vec<Report> {
        let mut reports = Vec::new();
        for index in 0..GAME_MOVES {
            let Some(instruction) = random_moves::draw(&self.session, seed, index) else {
                break;
            };
            // A value of a slider may not suit the moves before it, which the page then omits.
            match self.follow(&instruction) {
                Ok(report) => reports.extend(report),
                Err(_) => {
                    self.moves.pop();
                }
            }
            let draw = |purpose| KeyedRandom::new(seed, purpose, 0, index);
            let now_us = self.session.now_us();
            let rest_us = self.story.rest.now_us;
            let pause = if rest_us > now_us + 1 && draw("interrupt").below(3) == 0 {
                InstructionKind::Until(PredicateTemplate::from_time(
                    draw("time").in_range(&(now_us + 1..rest_us)),
                ))
            } else {
                InstructionKind::WaitForRest
            };
            if self.follow(&pause.into()).is_err() {
                break;
            }
        }
        reports
    }

    /// Returns whether, with the traffic off, a command is given that the user did not choose.
    fn has_requests(mut self) -> Result<bool, String> {
        if let Some(traffic) = self.script.traffic(&self.session).filter(|traffic| traffic.is_on) {
            self.set(traffic.key, &traffic.other_value).map_err(|kind| kind.message(Lang::En))?;
        }
        let session = &mut self.session;
        let from = session.step() as usize;
        session.play_ahead(session.now_us() + QUIET_US, MAX_QUIET_STEPS);
        Ok(session.run().index().iter().skip(from).any(|it| it.kind == StepKind::Command || it.is_action()))
    }
}

impl Actor for Visitor<'_> {
    fn session(&self) -> &Session {
        &self.session
    }

    fn apply(&mut self, actions: &[Action]) -> Result<(), LessonErrorKind> {
        let before = self.session.fork();
        self.session.apply(actions)?;
        if let Some(kind) = MoveKind::edit(before.run().actions(), &self.session) {
            self.record(before, kind);
        }
        Ok(())
    }

    fn play_until(&mut self, predicate: &Predicate) -> Option<Option<NodeId>> {
        self.session.play_until(predicate)
    }

    fn press(&mut self, id: &str) -> Result<(), LessonErrorKind> {
        let index = find_button(&self.session, id)?;
        if let Some(traffic) = self.script.missing_traffic(&self.session, index) {
            self.set(traffic.key, &traffic.other_value)?;
        }
        let moves =
            self.script.plan_press(&self.session, index, self.story.next_stop(&self.session).is_none());
        if moves.is_empty() {
            let answer = self.script.refusal(&self.session, index, self.lang);
            let remarks = answer.iter().cloned().collect();
            let moves = std::mem::take(&mut self.moves).join("; ");
            self.pending = Some(Report { moves, answer, remarks, ..Report::default() });
        }
        for planned in moves {
            self.make_planned_move(&planned)?;
        }
        Ok(())
    }

    fn set(&mut self, key: &'static str, value: &str) -> Result<(), LessonErrorKind> {
        let lab = self.session.lab();
        let mut spec = self.session.spec_without_cursor();
        let open = |spec| open_leniently(lab, &spec).map_err(LessonErrorKind::Refused);
        let opened = if key == VARIANT_KEY {
            open(self.script.with_variant(lab, spec, value))?
        } else {
            set(&mut spec, key, Some(value.to_owned()));
            Session::open(lab, &spec).map_err(LessonErrorKind::Run)?
        };
        let mut session = open(retargeted_spec(&self.session, &opened))?;
        session.advance(self.session.now_us(), MAX_UNTIL_STEPS);
        session.inherit_undo(&self.session, false);
        let kind = MoveKind::change(key, &self.session);
        let before = std::mem::replace(&mut self.session, session);
        self.record(before, kind);
        Ok(())
    }

    fn wait_for_rest(&mut self) -> Result<(), LessonErrorKind> {
        play_to(&mut self.session, self.story.last_step());
        Ok(())
    }
}

/// Checks that no move of a game is the first to meet two challenges.
fn check_one_challenge_per_move(reports: &[Report]) -> Result<(), Problem> {
    for (index, report) in reports.iter().enumerate() {
        let is_new = |id: &&String| reports[..index].iter().all(|earlier| !earlier.met.contains(id));
        let newly_met: Vec<&String> = report.met.iter().filter(is_new).collect();
        if let [first, second, ..] = newly_met[..] {
            return Err(Problem::failed(format!("“{}” meets both {first} and {second}", report.moves)));
        }
    }
    Ok(())
}

/// Moves the cursor on to `step`, unless it is there or further.
fn play_to(session: &mut Session, step: u64) {
    if step > session.step() {
        session.play_ahead(u64::MAX, step.saturating_sub(session.len()));
        session.seek_step(step);
    }
}

fn describe_error(instruction: &Instruction, error: &LessonError) -> String {
    format!("“{instruction}”: {}", error.kind.message(Lang::En))
}

fn all_lines(script: &Script) -> impl Iterator<Item = &Line> {
    script.sections.iter().flat_map(Section::all_lines)
}

/// Returns the mistakes that show without a move, each with its line number.
pub fn text_problems(lab: &'static Lab, script: &Script) -> Vec<String> {
    let mut problems: Vec<String> = name_problems(lab, script).iter().map(ToString::to_string).collect();
    problems.extend(body_problems(lab, script));
    if let Some(Words { line, setting: SettingOption { key, option }, .. }) = &script.words
        && !has_option(lab, key, option)
    {
        problems.push(format!("line {line}: there is no setting “{key}” with the option “{option}”"));
    }
    for section in &script.sections {
        problems.extend(section_problems(lab, section));
    }
    let timers: Vec<&str> = lab.timers.iter().map(|(name, _)| *name).chain(["any"]).collect();
    for line in all_lines(script) {
        problems.extend(line_problems(line, &timers));
    }
    problems
}

/// Returns whether one of the lab's variants has a setting with this key and option.
fn has_option(lab: &Lab, key: &str, option: &str) -> bool {
    lab.variants.iter().flat_map(|it| it.settings()).any(|setting| match setting.kind {
        SettingKind::Choice { options } => setting.key == key && options.iter().any(|(id, _)| *id == option),
        _ => false,
    })
}

/// Checks that a section's variants exist, and that each way to meet one of its challenges needs a move.
fn section_problems(lab: &Lab, section: &Section) -> Vec<String> {
    let mut problems = Vec::new();
    for id in section.variants.iter().filter(|id| lab.variant(id).is_none()) {
        problems.push(format!("line {}: there is no variant “{id}”", section.line));
    }
    let names_move = |it: &Condition| it.is_expected && matches!(it.test, Test::Made(_) | Test::Changed(_));
    for challenge in &section.challenges {
        if !challenge.reach.iter().all(|conditions| conditions.iter().any(names_move)) {
            problems.push(format!("line {}: “reach” needs a “made” or “changed” condition", challenge.line));
        }
    }
    problems
}

/// Checks a line's timer, and the style of its sentence and its label.
fn line_problems(line: &Line, timers: &[&str]) -> Vec<String> {
    let mut problems = Vec::new();
    let mut report = |what: &str| problems.push(format!("line {}: {what}", line.number));
    if let Some(Trigger::Timer(name)) = &line.trigger
        && !timers.contains(&name.as_str())
    {
        report(&unknown_name_message("timer", name, timers));
    }
    if Lang::ALL.iter().any(|&lang| line.text.get(lang).ends_with(['.', ';', '!', '。', '；', '！'])) {
        report("remove the final punctuation, which the narrator adds");
    }
    if let Some(label) = &line.label
        && (label.en.split(' ').count() > MAX_LABEL_WORDS || label.en.contains('{') || label.zh.contains('{'))
    {
        report(&format!("a label has at most {MAX_LABEL_WORDS} words, and no placeholder"));
    }
    if line.text.get(Lang::En).starts_with(|ch: char| ch.is_ascii_lowercase()) {
        report("start the sentence with a capital letter");
    }
    problems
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

/// Returns each `body.FIELD` whose field or value no variant to which it applies has, with its line number.
pub fn body_problems(lab: &'static Lab, script: &Script) -> Vec<String> {
    let mut problems = Vec::new();
    for section in &script.sections {
        for line in section.all_lines() {
            let tests = line.conditions.iter().filter_map(|condition| match &condition.test {
                Test::Body(test) => Some(test.clone()),
                Test::BodyNode(path, name) => Some(format!("{path} as {name}")),
                _ => None,
            });
            let quoted = line
                .placeholder_keys()
                .into_iter()
                .filter_map(|key| key.strip_prefix(BODY)?.split('|').next());
            for text in tests.chain(quoted.map(str::to_owned)) {
                let own = lab.variants.iter().filter(|variant| section.applies_to(variant.info().id));
                if let Some(what) = error_if_all_fail(own.map(|variant| body::check(&text, line, *variant))) {
                    problems.push(format!("line {}: {BODY}{text}: {what}", line.number));
                }
            }
        }
    }
    problems
}

/// Checks a placeholder. A line is never told while one of them has no value.
fn check_placeholder(key: &str, line: &Line, run: &Session) -> Result<(), LessonErrorKind> {
    let resolve = |name: &str| if line.binds(name) { Some(PLACEHOLDER) } else { name.parse().ok() };
    // A second part is a map of the run's summary, unless there is a third, as in `{NODE|is|are}`.
    let count = if key.matches('|').count() == 1 { 2 } else { 1 };
    for name in key.split('|').take(count).filter(|name| !name.starts_with(BODY)) {
        let result = match (resolve(name), Query::parse(name, &run.authors_names(), &resolve)) {
            (Some(node), _) => run.check_node(node),
            (None, Some(query)) => run.check_query(&query),
            (None, None) => {
                let advice = "use a bound name, a node's id, a field or one of the “words”";
                return Err(LessonErrorKind::Refused(format!("unknown placeholder {{{key}}}; {advice}")));
            }
        };
        result.map_err(LessonErrorKind::Name)?;
    }
    Ok(())
}

/// Checks a setting of a `start` or a `traffic` line, which a variant that lacks it ignores.
fn check_setting(key: &str, value: &str, run: &Session) -> Result<(), LessonErrorKind> {
    let setting = run.schema().iter().find(|it| it.key == key).ok_or_else(|| unknown_setting(run, key))?;
    if setting.parse(value).is_none() {
        let expected = setting.expected(Lang::En);
        return Err(LessonErrorKind::Refused(format!("“{key}” cannot be “{value}”; expected {expected}")));
    }
    Ok(())
}

/// Returns the names in starts, triggers, conditions, placeholders and `press` lines that no variant to which they apply has.
fn name_problems(lab: &'static Lab, script: &Script) -> Vec<LessonError> {
    // `variant_problems` reports a start that does not open.
    let starts =
        lab.variants.iter().filter_map(|variant| script.open_start(lab, variant.info().id, None).ok());
    let runs = starts.flat_map(|start| {
        start_variations(script, &start)
            .into_iter()
            .chain(enlarged(&start))
            .chain(with_tested_numbers(script, &start))
    });
    let runs: Vec<NamedRun> = runs.map(|run| NamedRun { button_ids: button_ids(&run), run }).collect();
    let mut problems = Vec::new();
    for section in &script.sections {
        let own = runs.iter().filter(|it| section.applies_to(it.run.variant().info().id));
        let mut checker = NameChecker { runs: own.collect(), problems: Vec::new() };
        checker.check_section(section);
        problems.extend(checker.problems);
    }
    problems
}

/// A run in which a script's names are looked up.
struct NamedRun {
    run: Session,
    button_ids: Vec<String>,
}

/// Checks the names in one section.
struct NameChecker<'a> {
    /// The runs of the variants to which the section applies.
    runs: Vec<&'a NamedRun>,
    problems: Vec<LessonError>,
}

impl NameChecker<'_> {
    /// Reports a problem at `line` if `validate` fails in every run.
    fn check(&mut self, line: usize, validate: Validator<'_>) {
        if let Some(kind) = error_if_all_fail(self.runs.iter().map(|it| validate(&it.run, &it.button_ids))) {
            self.problems.push(LessonError::new(line, kind));
        }
    }

    fn check_section(&mut self, section: &Section) {
        for line in section.all_lines() {
            self.check_line(line);
        }
        for challenge in &section.challenges {
            for condition in challenge.reach.iter().flatten() {
                self.check(challenge.line, &|run, _| condition.validate(run));
            }
        }
        if let Some(TrafficSetting { key, off, on }) = &section.traffic {
            self.check(section.line, &|run, _| check_setting(key, off, run).and(check_setting(key, on, run)));
        }
        if let Some(start) = &section.start {
            for (key, value) in &start.spec.settings {
                self.check(section.line, &|run, _| check_setting(key, value, run));
            }
            for scheduled in &start.spec.actions {
                self.check(section.line, &|run, _| {
                    run.check_action(&scheduled.action).map_err(LessonErrorKind::Name)
                });
            }
        }
        for rule in &section.controls {
            if let Some(until) = &rule.until {
                self.check(rule.line, &|run, _| until.validate(run));
            }
        }
        if let Some(start) = &section.start {
            for until in start.figure_until.iter().chain(&start.until) {
                self.check(until.line, &|run, ids| until.validate(run, ids).map_err(|error| error.kind));
            }
        }
    }

    fn check_line(&mut self, line: &Line) {
        for key in line.placeholder_keys() {
            self.check(line.number, &|run, _| check_placeholder(key, line, run));
        }
        if let Some(trigger) = &line.trigger {
            self.check(line.number, &|run, _| trigger.validate(run));
        }
        for condition in &line.conditions {
            self.check(line.number, &|run, _| condition.validate(run));
        }
        // The buttons for a user's program depend on that program.
        if let Some(id) = &line.button
            && self.runs.iter().all(|it| !it.run.traits().is_untested)
        {
            self.check(line.number, &|_, ids| find_button_id(id, ids).map(drop));
        }
    }
}

/// A check of names against a run and the ids of its buttons.
type Validator<'a> = &'a dyn Fn(&Session, &[String]) -> Result<(), LessonErrorKind>;

/// Returns the run of a start, and those that differ from it in the traffic or one choice, which may have other controls.
pub fn start_variations(script: &Script, start: &Session) -> Vec<Session> {
    let mut changes = Vec::new();
    if let Some(traffic) = script.traffic(start) {
        changes.push((traffic.key, traffic.other_value));
    }
    for setting in start.schema() {
        if let SettingKind::Choice { options, .. } = setting.kind {
            changes.extend(options.iter().map(|(id, _)| (setting.key, (*id).to_owned())));
        }
    }
    let others = changes.into_iter().filter_map(|(key, value)| with_setting(start, key, value));
    [start.fork()].into_iter().chain(others).collect()
}

/// Returns the run of a start with one more server, which a condition may name.
fn enlarged(start: &Session) -> Option<Session> {
    let key = size_setting(start.variant(), start.settings())?.key;
    let SettingValue::Number(size) = start.settings().get(key)? else { return None };
    with_setting(start, key, (size + 1).to_string())
}

/// Returns the run of a start for each condition `setting.KEY = NUMBER`, under which a node may have another role.
fn with_tested_numbers(script: &Script, start: &Session) -> Vec<Session> {
    let mut changes = Vec::new();
    for condition in all_lines(script).flat_map(|line| &line.conditions) {
        if let Test::Now(predicate) = &condition.test
            && let Some((key, value)) =
                predicate.as_str().strip_prefix("setting.").and_then(|it| it.split_once(" = "))
            && value.parse::<u64>().is_ok()
            && !changes.contains(&(key, value))
        {
            changes.push((key, value));
        }
    }
    changes.into_iter().filter_map(|(key, value)| with_setting(start, key, value.to_owned())).collect()
}

/// Opens the run of a start with another value of a setting, and boots it.
fn with_setting(start: &Session, key: &str, value: String) -> Option<Session> {
    let mut spec = start.spec_without_cursor();
    set(&mut spec, key, Some(value));
    let mut session = Session::at_start(start.lab(), &spec).ok()?;
    session.play_ahead(0, session.boot_steps());
    session.seek_step(session.boot_steps());
    Some(session)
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
fn press_problems(mut visitor: Visitor<'_>, press: Instruction) -> Vec<Problem> {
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
    visitor: Visitor<'_>,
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
    let mut start = Visitor::new(lab, script, variant, lang)?;
    let mut games = vec![vec![start.report()]];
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
