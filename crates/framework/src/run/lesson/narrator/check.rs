//! Checks a narrator's script for its author, and lists what it says about many moves.

use faultscope_core::NodeId;
use faultscope_lab::Lab;
use faultscope_lab::control::{Control, ControlKind};
use faultscope_lab::i18n::Lang;
use faultscope_lab::interaction::Interaction;
use faultscope_lab::open_error::OpenError;
use faultscope_sim::{Action, RunSpec};

use super::forecast::Forecast;
use super::script::{Condition, Instruction, Line, Role, Test, find_button, parse_entries};
use super::{Challenge, Commentary, Script, Stage, working_copy};
use crate::run::lesson::MAX_UNTIL_STEPS;
use crate::run::lesson::directive::{Bindings, Directive, DirectiveKind};
use crate::run::lesson::player::execute_directive;
use crate::run::move_log::{MoveKind, MoveLog, VARIANT_KEY};
use crate::run::session::Session;
use crate::run::{buttons, link_recovery, opening};

/// The number of challenges that every variant has.
pub const CHALLENGE_COUNT: usize = 3;

/// The moments at which a survey makes each move, in steps after the start of the opening scenario.
const SURVEY_OFFSETS: [u64; 3] = [0, 13, 29];
/// The number of servers on which a survey tries each common fault.
const SURVEYED_SERVERS: usize = 2;

/// What the narrator says after some moves.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// The moves, written as `solve` lines and separated by semicolons.
    pub moves: String,
    /// The sentence until the outcome is true, and for how many steps it stays. `None` if there is none.
    pub interim: Option<(String, u64)>,
    /// The sentence with the outcome.
    pub sentence: String,
    /// Whether the script has no sentence of its own for this outcome.
    pub is_general: bool,
    /// The ids of the challenges that the last move meets.
    pub met: Vec<String>,
    /// The script's lines that were used.
    lines: Vec<usize>,
}

/// A simulated user, who starts in the lab's opening scenario.
#[derive(Clone)]
struct Visitor<'a> {
    script: &'a Script,
    lang: Lang,
    session: Session,
    log: MoveLog,
    bindings: Vec<(String, NodeId)>,
    moves: Vec<String>,
    met: Vec<String>,
    commentary: Commentary,
    /// The session just before the latest move, and that move.
    latest: Option<(Session, MoveKind)>,
}

/// Opens a run without the settings and actions that do not apply to its variant, as the page does.
fn open_leniently(lab: &'static Lab, spec: &RunSpec) -> Result<Session, String> {
    let open = |text: &str| Session::open(lab, &text.parse().map_err(OpenError::Syntax)?);
    let opened = link_recovery::open(&spec.to_string(), open).map_err(|error| error.message(Lang::En));
    Ok(opened?.0)
}

impl<'a> Visitor<'a> {
    fn new(lab: &'static Lab, script: &'a Script, variant: &str, lang: Lang) -> Result<Self, String> {
        let spec: RunSpec =
            lab.opening.parse().map_err(|error| OpenError::Syntax(error).message(Lang::En))?;
        let spec = open_leniently(lab, &spec)?.spec_without_cursor();
        let mut session = open_leniently(lab, &opening::with_variant(lab, spec, variant))?;
        opening::seek_start(&mut session);
        let log = MoveLog::default();
        let commentary = Commentary::new(script, &log, &session, &|_| false);
        let (bindings, moves, met) = (Vec::new(), Vec::new(), Vec::new());
        Ok(Self { script, lang, session, log, bindings, moves, met, commentary, latest: None })
    }

    /// Follows an instruction, and returns a report if it was a move.
    fn follow(&mut self, instruction: &Instruction) -> Result<Option<Report>, String> {
        self.moves.push(describe(instruction));
        self.met.extend(self.commentary.met_challenges(self.session.step()).map(str::to_owned));
        let mut before = self.session.fork();
        let kind = match instruction {
            Instruction::Directive(directive) => {
                execute_directive(directive, &mut self.session, &mut self.bindings)
                    .map_err(|it| it.to_string())?;
                MoveKind::edit(before.run().actions(), &self.session)
            }
            Instruction::Press(label) => Some(self.press(label, &mut before)?),
            Instruction::Set(key, value) => Some(self.set(key, value)?),
        };
        let Some(kind) = kind else { return Ok(None) };
        self.log.record(Some(kind.clone()), &self.session);
        self.latest = Some((before, kind));
        let is_met = |id: &str| self.met.iter().any(|met| met == id);
        self.commentary = Commentary::new(self.script, &self.log, &self.session, &is_met);
        Ok(Some(self.report()))
    }

    /// Presses a button, and waits until it can act. `before` becomes the session at that moment.
    fn press(&mut self, label: &str, before: &mut Session) -> Result<MoveKind, String> {
        let controls = self.session.variant().controls(self.session.world(), self.session.settings());
        let Some(index) = find_button(&self.session, label) else {
            let known: Vec<&str> = controls.iter().map(|control| control.label.get(Lang::En)).collect();
            return Err(format!("there is no button “{label}”; the controls are: {}", known.join(", ")));
        };
        let Some(ready) = buttons::ready_position(&self.session, index) else {
            return Ok(MoveKind::Unavailable(controls[index].label));
        };
        self.play_to(ready.step);
        *before = self.session.fork();
        let actions = buttons::actions(&self.session, self.session.state(), index);
        self.session.apply_actions(&actions).map_err(|error| error.message(Lang::En))?;
        Ok(MoveKind::latest_actions(actions.len(), Some(controls[index].label), &self.session))
    }

    fn set(&mut self, key: &str, value: &str) -> Result<MoveKind, String> {
        let (lab, mut spec) = (self.session.lab(), self.session.spec_without_cursor());
        let (key, mut session) = if key == VARIANT_KEY {
            let variant = lab.variant(value).ok_or_else(|| format!("there is no variant “{value}”"))?;
            (VARIANT_KEY, open_leniently(lab, &opening::with_variant(lab, spec, variant.info().id))?)
        } else {
            let setting = self.session.schema().iter().find(|setting| setting.key == key);
            let key = setting.ok_or_else(|| format!("there is no setting “{key}”"))?.key;
            spec.settings.retain(|(other, _)| other != key);
            spec.settings.push((key.to_owned(), value.to_owned()));
            (key, Session::open(lab, &spec).map_err(|error| error.message(Lang::En))?)
        };
        session.advance(self.session.now_us(), MAX_UNTIL_STEPS);
        Ok(MoveKind::change(key, &std::mem::replace(&mut self.session, session)))
    }

    /// Moves the cursor on to `step`, unless it is there or further.
    fn play_to(&mut self, step: u64) {
        if step > self.session.step() {
            self.session.play_ahead(u64::MAX, step.saturating_sub(self.session.len()));
            self.session.seek_step(step);
        }
    }

    /// Waits until the narrator has stated the outcome, and the move has met its challenges.
    fn wait(&mut self) {
        let steps = self.commentary.successes.iter().map(|(_, step)| *step);
        self.play_to(steps.chain(self.commentary.outcome_step()).max().unwrap_or_default());
    }

    fn report(&self) -> Report {
        let (session, commentary) = (&self.session, &self.commentary);
        let interim = commentary.outcome_step().map(|step| {
            (commentary.text(Stage::Playing, session, self.lang).text(), step.saturating_sub(session.step()))
        });
        let remarks =
            [commentary.meanwhile.as_ref(), Some(&commentary.outcome), commentary.suggestion.as_ref()];
        Report {
            moves: self.moves.join("; "),
            interim,
            sentence: commentary.text(Stage::Outcome, session, self.lang).text(),
            is_general: commentary.outcome.line.is_none(),
            met: commentary.met_challenges(u64::MAX).map(str::to_owned).collect(),
            lines: remarks.into_iter().filter_map(|remark| remark?.line).collect(),
        }
    }

    fn follow_all(&mut self, instructions: &[Instruction]) -> Result<Vec<Report>, String> {
        instructions.iter().filter_map(|instruction| self.follow(instruction).transpose()).collect()
    }

    /// Plays a challenge's solution, and checks that its last move is what meets the challenge.
    fn solve(mut self, challenge: &Challenge) -> Result<(), String> {
        let last = self.follow_all(&challenge.solution)?.pop();
        let (Some(last), Some((idle, kind))) = (last, self.latest) else {
            return Err("the solution makes no move".to_owned());
        };
        if !last.met.contains(&challenge.id) {
            let reason = if self.met.contains(&challenge.id) { "is not needed" } else { "does not meet it" };
            return Err(format!("the solution's last move {reason}; the narrator says: {}", last.sentence));
        }
        // The move is recorded without having been made.
        let (mut log, mut copy) = (MoveLog::default(), working_copy(&idle, true));
        log.record(Some(kind), &idle);
        let moves = log.leading_to(&idle);
        let forecast = Forecast::new(&mut copy, &moves, idle.step());
        if challenge.reach.iter().any(|conditions| forecast.test(conditions).is_some()) {
            return Err("waiting has the same outcome as the solution's last move; change the challenge's `solve` or `reach` lines".to_owned());
        }
        Ok(())
    }

    /// Returns the uses of the lab's controls: each button and option, and the ends of each slider.
    fn control_moves(&self) -> Vec<Instruction> {
        let set = |key: &str, value: &dyn ToString| Instruction::Set(key.to_owned(), value.to_string());
        let uses = |Control { label, kind }| match kind {
            ControlKind::Button(_) => vec![Instruction::Press(label.get(Lang::En).to_owned())],
            ControlKind::Slider { key, stops } => {
                stops.first().into_iter().chain(stops.last()).map(|stop| set(key, stop)).collect()
            }
            ControlKind::TextField(key) => vec![set(key, &"owl")],
            ControlKind::Switch(options) => {
                let others = options.into_iter().filter(|option| !option.is_selected);
                let choose = |interaction| match interaction {
                    Interaction::Set(key, value) => Some(set(key, &value)),
                    Interaction::Variant(id) => Some(set(VARIANT_KEY, &id)),
                    Interaction::Act(actions) => actions.first().map(act),
                    Interaction::Insert(_) | Interaction::Select(_) => None,
                };
                others.map(|option| option.interaction).filter_map(choose).collect()
            }
        };
        let controls = self.session.variant().controls(self.session.world(), self.session.settings());
        controls.into_iter().flat_map(uses).collect()
    }

    /// Returns the crash, freeze and isolation of the first servers, and the loss of a message.
    fn fault_moves(&self) -> Vec<Instruction> {
        let world = self.session.world();
        let faults = world.servers().take(SURVEYED_SERVERS).flat_map(|node| {
            let cut = Action::Partition { from: vec![node.id], to: Vec::new(), one_way: false };
            [Action::crash(node.id), Action::Pause(node.id), cut]
        });
        let loss = world.messages_in_flight().next().map(|message| Action::Drop(message.message_id()));
        faults.chain(loss).map(|action| act(&action)).collect()
    }
}

fn act(action: &Action) -> Instruction {
    Instruction::Directive(Directive { line: 0, kind: DirectiveKind::Do, source: action.to_string() })
}

fn describe(instruction: &Instruction) -> String {
    match instruction {
        Instruction::Directive(Directive { kind: DirectiveKind::Do, source, .. }) => format!("do {source}"),
        Instruction::Directive(directive) => format!("until {}", directive.source),
        Instruction::Press(label) => format!("press {label}"),
        Instruction::Set(key, value) => format!("set {key} {value}"),
    }
}

fn all_lines(script: &Script) -> impl Iterator<Item = &Line> {
    let suggestions = script.sections.iter().flat_map(|it| &it.challenges).flat_map(|it| &it.suggestions);
    script.sections.iter().flat_map(|section| &section.lines).chain(suggestions)
}

/// Returns the mistakes that need no simulation, each with its line number.
pub fn text_problems(lab: &Lab, script: &Script) -> Vec<String> {
    let mut problems = Vec::new();
    for section in &script.sections {
        let unknown = section.variants.iter().filter(|id| lab.variant(id).is_none());
        problems.extend(unknown.map(|id| format!("line {}: there is no variant “{id}”", section.line)));
        for challenge in &section.challenges {
            let names_move =
                |it: &Condition| it.is_expected && matches!(it.test, Test::Made(_) | Test::Changed(_));
            if !challenge.reach.iter().all(|conditions| conditions.iter().any(names_move)) {
                problems
                    .push(format!("line {}: “reach” needs a “made” or “changed” condition", challenge.line));
            }
        }
    }
    for line in all_lines(script) {
        if Lang::ALL.iter().any(|&lang| line.text.get(lang).ends_with(['.', ';', '!', '。', '；', '！'])) {
            problems
                .push(format!("line {}: remove the final punctuation, which the narrator adds", line.number));
        }
    }
    problems
}

/// Checks that a variant has an opening and three challenges, that each solution meets its challenge, and that waiting
/// instead does not. Returns the problems, each as one line.
pub fn variant_problems(lab: &'static Lab, script: &Script, variant: &str) -> Vec<String> {
    let visitor = match Visitor::new(lab, script, variant, Lang::En) {
        Ok(visitor) => visitor,
        Err(error) => return vec![error],
    };
    let (session, mut problems) = (&visitor.session, Vec::new());
    let challenges: Vec<&Challenge> = script.challenges(session).collect();
    if challenges.len() != CHALLENGE_COUNT {
        problems.push(format!("there are {} challenges instead of {CHALLENGE_COUNT}", challenges.len()));
    }
    if !script.lines(Role::Opening, session).any(|line| line.conditions.is_empty()) {
        problems.push("there is no “opening” without conditions".to_owned());
    }
    for (index, challenge) in challenges.iter().enumerate() {
        let mut report =
            |what: &str| problems.push(format!("line {}: {}: {what}", challenge.line, challenge.id));
        if challenges[..index].iter().any(|earlier| earlier.id == challenge.id) {
            report("an earlier challenge has the same id");
        }
        if !challenge.suggestions.iter().any(|line| line.conditions.is_empty()) {
            report("there is no “try” without conditions");
        }
        let labels = challenge.suggestions.iter().filter_map(|line| line.button.as_deref());
        let is_pressed = |label: &str| {
            challenge.solution.iter().any(|it| matches!(it, Instruction::Press(other) if other == label))
        };
        // A label may change with the state, so the solution may find one that the opening lacks.
        for label in labels.filter(|label| find_button(session, label).is_none() && !is_pressed(label)) {
            report(&format!("there is no button “{label}”"));
        }
        if let Err(error) = visitor.clone().solve(challenge) {
            report(&error);
        }
    }
    problems
}

/// Reports on the opening, each control and common fault at several moments, each button after each other button, and
/// the solutions. Moves that cannot be made are left out.
///
/// # Errors
/// Returns a message if the variant's opening scenario cannot be opened.
pub fn survey(lab: &'static Lab, script: &Script, variant: &str, lang: Lang) -> Result<Vec<Report>, String> {
    let start = Visitor::new(lab, script, variant, lang)?;
    let mut reports = vec![start.report()];
    let is_press = |instruction: &Instruction| matches!(instruction, Instruction::Press(_));
    for offset in SURVEY_OFFSETS {
        let mut moment = start.clone();
        moment.play_to(start.session.step() + offset);
        moment.moves.extend((offset > 0).then(|| format!("until time >= {}us", moment.session.now_us())));
        for first in moment.control_moves().into_iter().chain(moment.fault_moves()) {
            let mut visitor = moment.clone();
            reports.extend(visitor.follow(&first).unwrap_or_default());
            if offset == 0 && is_press(&first) {
                visitor.wait();
                visitor.moves.push(format!("until time >= {}us", visitor.session.now_us()));
                for second in visitor.control_moves().into_iter().filter(is_press) {
                    reports.extend(visitor.clone().follow(&second).unwrap_or_default());
                }
            }
        }
    }
    for challenge in script.challenges(&start.session) {
        reports.extend(start.clone().follow_all(&challenge.solution).unwrap_or_default());
    }
    Ok(reports)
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
    let lines: Vec<String> = moves.split(';').map(|line| format!("solve {line}")).collect();
    let (text, mut bindings) = (lines.join("\n"), Bindings::default());
    let instructions = parse_entries(&text).and_then(|entries| {
        entries.iter().map(|entry| Instruction::parse(entry, &mut bindings)).collect::<Result<Vec<_>, _>>()
    });
    Visitor::new(lab, script, variant, lang)?.follow_all(&instructions.map_err(|error| error.to_string())?)
}

/// Returns the numbers of the script's lines that none of the reports has used, in order.
pub fn unused_lines(script: &Script, reports: &[Report]) -> Vec<usize> {
    let is_unused = |number: &usize| reports.iter().all(|report| !report.lines.contains(number));
    let mut numbers: Vec<usize> = all_lines(script).map(|line| line.number).filter(is_unused).collect();
    numbers.sort_unstable();
    numbers
}
