//! A simulated user of *Play*, who follows instructions such as `press write; wait` and reports what the narrator says.
//!
//! Like the page, it only applies the moves of a [`NarratedRun`]. Moves without a wait between them come at the same real time.

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_framework::run::move_log::{MoveKind, MoveLog, VARIANT_KEY};
use faultscope_framework::run::predicate::Predicate;
use faultscope_framework::run::session::Session;
use faultscope_lab::Lab;
use faultscope_lab::i18n::Lang;
use faultscope_sim::{Action, KeyedRandom, StepKind};

use super::{GAME_MOVES, Problem, Report, describe_error};
use crate::language::moves::{Actor, Instruction, InstructionKind};
use crate::language::scope::{Bindings, PredicateTemplate};
use crate::narrator::answer::Occasion;
use crate::narrator::control::{button_ids, find_button};
use crate::narrator::forecast::{Forecast, Horizon};
use crate::narrator::remark::Voice;
use crate::narrator::slices::{Slices, run_to_end};
use crate::narrator::{
    Challenge, NarratedRun, Presentation, Remark, RemarkKind, Script, Story, numbers, random_moves, reopen,
    working_copy,
};
use crate::{LessonError, LessonErrorKind, MAX_UNTIL_STEPS};

/// The real time that passes whenever the user waits, in microseconds. It is enough to read any result.
const WAIT_US: u64 = 10_000_000;

/// The virtual time for which a start without traffic must have no request, in microseconds.
const QUIET_US: u64 = 3_000_000;

/// The maximum number of steps for which that is checked.
const MAX_QUIET_STEPS: u64 = 5_000;

/// A simulated user, who begins at the variant's start.
#[derive(Clone)]
pub(super) struct Visitor {
    script: Arc<Script>,
    lang: Lang,
    pub(super) session: Session,
    narrated: NarratedRun,
    /// The real time, in microseconds.
    real_us: u64,
    bindings: Bindings,
    /// The instructions since the previous report.
    moves: Vec<String>,
    met: Vec<String>,
    /// The session just before the latest move that the user has chosen, and that move.
    latest: Option<(Session, MoveKind)>,
    /// The run before the current instruction, if that makes several edits which one undo must take back.
    before_group: Option<Session>,
}

impl Visitor {
    /// Creates a user who has met nothing.
    pub(super) fn new(lab: &'static Lab, script: &Script, variant: &str, lang: Lang) -> Result<Self, String> {
        let mut visitor = Self {
            script: Arc::new(script.clone()),
            lang,
            session: script.open_start(lab, variant, None)?,
            narrated: NarratedRun::new(Presentation::Play),
            real_us: 0,
            bindings: Vec::new(),
            moves: Vec::new(),
            met: Vec::new(),
            latest: None,
            before_group: None,
        };
        visitor.look();
        Ok(visitor)
    }

    /// Follows an instruction, and returns a report if it was a move.
    fn follow(&mut self, instruction: &Instruction) -> Result<Option<Report>, Problem> {
        let to_problem = |error: LessonError| Problem {
            message: describe_error(instruction, &error),
            is_invalid: matches!(error.kind, LessonErrorKind::Name(_)),
        };
        self.moves.push(instruction.to_string());
        if !instruction.is_move() {
            // `wait 20ms` counts from the last move of a press.
            self.watch_press().map_err(|kind| to_problem(LessonError::new(instruction.line, kind)))?;
        }
        let met_before = self.met.len();
        let mut bindings = self.bindings.clone();
        let result = instruction.execute(self, &mut bindings);
        if let Some(before) = self.before_group.take() {
            self.session.inherit_undo(&before, false);
        }
        result.map_err(to_problem)?;
        self.bindings = bindings;
        self.look();
        if !instruction.is_move() {
            return Ok(None);
        }
        let report = self.clone().report(met_before);
        self.moves.clear();
        report.map(Some).map_err(|kind| to_problem(LessonError::new(instruction.line, kind)))
    }

    /// Brings the narrator to the cursor, and notes the challenges that have been met by then.
    fn look(&mut self) {
        self.narrated.update_and_judge(
            &self.script,
            &self.session,
            &|id| self.met.iter().any(|met| met == id),
            self.lang,
        );
        if self.narrated.is_forecasting() {
            self.narrated.finish_forecast(&self.script, &self.session, self.lang);
        }
        for id in
            self.narrated.story().into_iter().flat_map(|story| story.met_challenges(self.session.step()))
        {
            if self.met.iter().all(|met| met != id) {
                self.met.push(id.to_owned());
            }
        }
    }

    /// Records the move that has led from `before` to the present.
    fn record(&mut self, before: Session, kind: MoveKind) {
        self.narrated.record(&self.session, Some(kind.clone()));
        self.narrated.follow(&self.session, Some(&kind), self.real_us, self.lang);
        // A request that a button makes around its fault is not the user's move.
        if !matches!(kind, MoveKind::Automatic { .. }) {
            self.latest = Some((before, kind));
        }
    }

    /// Makes the moves of the latest press that are due at the cursor.
    fn make_due_moves(&mut self) -> Result<(), LessonErrorKind> {
        if self.narrated.has_hastened_fault() {
            self.before_group.get_or_insert_with(|| self.session.fork());
        }
        loop {
            let apply =
                if self.narrated.is_press_new() { Session::apply_actions } else { Session::extend_edit };
            let Some(planned) = self.narrated.due_move(&self.session, self.session.cursor_position()) else {
                return Ok(());
            };
            self.session.go_to(planned.position, u64::MAX);
            let before = self.session.fork();
            apply(&mut self.session, &planned.actions).map_err(LessonErrorKind::Run)?;
            self.record(before, planned.kind(&self.session));
        }
    }

    /// Makes a pending fault before a move with these actions.
    fn hasten_fault(&mut self, actions: &[Action]) -> Result<(), LessonErrorKind> {
        self.narrated.hasten(&self.session, actions);
        self.make_due_moves()
    }

    /// Plays until the latest press has made its last move. Returns what has been said about the moves before that.
    fn watch_press(&mut self) -> Result<Vec<Remark>, LessonErrorKind> {
        let mut remarks = Vec::new();
        while let Some(position) = self.narrated.plan().first().map(|next| next.position) {
            self.real_us += WAIT_US;
            self.session.go_to(position, u64::MAX);
            self.look();
            remarks.extend(
                self.narrated.telling().remarks.iter().filter(|it| it.kind != RemarkKind::Situation).cloned(),
            );
            self.make_due_moves()?;
            self.look();
        }
        Ok(remarks)
    }

    /// Plays until the run rests, and the moves have met their challenges.
    fn watch_effects(&mut self) {
        self.real_us += WAIT_US;
        let last_step = self.narrated.story().map_or(0, Story::last_step);
        if last_step > self.session.step() {
            self.session.play_ahead(u64::MAX, last_step.saturating_sub(self.session.len()));
            self.session.seek_step(last_step);
        }
        self.look();
    }

    /// Watches the latest move to its end, and reports on it. The first `met_before` challenges had been met before it.
    pub(super) fn report(mut self, met_before: usize) -> Result<Report, LessonErrorKind> {
        let moves = self.moves.join("; ");
        if let Some(reason) = self
            .narrated
            .refused_press()
            .and_then(|index| self.script.refusal(&self.session, index, self.lang))
        {
            return Ok(Report {
                moves,
                answer: Some(reason.clone()),
                remarks: vec![reason],
                ..Report::default()
            });
        }
        let mut remarks = self.watch_press()?;
        self.watch_effects();
        let Self { script, session, narrated, lang, .. } = &self;
        let telling = narrated.telling();
        let is_met = |id: &str| self.met.iter().any(|met| met == id);
        let story = narrated.story();
        // A figure has only the result, where it has no room for more.
        let in_figure = Occasion { presentation: Presentation::Figure, ..Occasion::default() };
        let result = story.and_then(|story| {
            story.answer(&telling.remarks, in_figure, Voice { script, session, lang: *lang })
        });
        let mut own_remarks = telling.remarks.clone();
        own_remarks.extend(
            story
                .and_then(|story| story.suggestion(script, session, &is_met, *lang))
                .map(|(remark, _)| remark),
        );
        let made = self.latest.as_ref().map(|(_, kind)| kind);
        let unverifiable_numbers = match &telling.sentence {
            Some(answer) => numbers::unverifiable(answer, &own_remarks, made, session, *lang),
            None => Vec::new(),
        };
        remarks.extend(own_remarks);
        Ok(Report {
            moves,
            remarks,
            answer: telling.sentence.clone(),
            is_long: result.is_some_and(|it| !it.fits()),
            unverifiable_numbers,
            met: self.met[met_before..].to_vec(),
        })
    }

    /// Validates each instruction in the run that the earlier ones leave, which may have another variant, and follows it.
    pub(super) fn follow_all(&mut self, instructions: &[Instruction]) -> Result<Vec<Report>, Problem> {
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
    pub(super) fn solve(mut self, challenge: &Challenge) -> Result<(), Problem> {
        let mut reports = self.follow_all(&challenge.solution)?;
        check_one_challenge_per_move(&reports)?;
        self.watch_press().map_err(|kind| Problem::failed(kind.message(Lang::En)))?;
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
        let slices = Slices::unbounded();
        let forecast = run_to_end(Forecast::new(&mut copy, &moves, idle.step(), Horizon::Effects, &slices));
        if run_to_end(forecast.reach(&challenge.reach)).is_some() {
            return Err(Problem::failed(
                "waiting has the same outcome as the solution's last move; change the challenge's `solve` or `reach` lines",
            ));
        }
        Ok(())
    }

    /// Makes [`GAME_MOVES`] random moves. After most of them it waits until the run rests, and after the others it
    /// interrupts the effects.
    pub(super) fn play_randomly(mut self, seed: u64) -> Vec<Report> {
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
            if self.watch_press().is_err() {
                break;
            }
            let draw = |purpose| KeyedRandom::new(seed, purpose, 0, index);
            let now_us = self.session.now_us();
            let rest_us = self.narrated.story().map_or(0, |story| story.rest.now_us);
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
    pub(super) fn has_requests(mut self) -> Result<bool, String> {
        if let Some(traffic) = self.script.traffic(&self.session).filter(|traffic| traffic.is_on) {
            self.set(traffic.key, &traffic.other_value).map_err(|kind| kind.message(Lang::En))?;
        }
        let session = &mut self.session;
        let from = session.step() as usize;
        session.play_ahead(session.now_us() + QUIET_US, MAX_QUIET_STEPS);
        Ok(session.run().index().iter().skip(from).any(|it| it.kind == StepKind::Command || it.is_action()))
    }
}

impl Actor for Visitor {
    fn session(&self) -> &Session {
        &self.session
    }

    fn apply(&mut self, actions: &[Action]) -> Result<(), LessonErrorKind> {
        self.hasten_fault(actions)?;
        let before = self.session.fork();
        self.session.apply(actions)?;
        self.record(before, MoveKind::latest_actions(actions.len(), None, &self.session));
        Ok(())
    }

    fn play_until(&mut self, predicate: &Predicate) -> Option<Option<NodeId>> {
        self.watch_press().ok()?;
        self.real_us += WAIT_US;
        let found = self.session.play_until(predicate);
        self.look();
        found
    }

    fn press(&mut self, id: &str) -> Result<(), LessonErrorKind> {
        let index = find_button(&self.session, id)?;
        let is_repeated = self.narrated.prepare_press(&self.session, index);
        self.make_due_moves()?;
        if is_repeated {
            return Ok(());
        }
        if let Some(traffic) = self.script.missing_traffic(&self.session, index) {
            self.before_group.get_or_insert_with(|| self.session.fork());
            self.set(traffic.key, &traffic.other_value)?;
        }
        let plan = self.narrated.plan_press(&self.script, &self.session, index).finish();
        self.narrated.press(index, plan, self.real_us);
        self.make_due_moves()
    }

    fn set(&mut self, key: &'static str, value: &str) -> Result<(), LessonErrorKind> {
        self.hasten_fault(&[])?;
        let reopened = if key == VARIANT_KEY {
            reopen::with_variant(&self.session, value, Some(&self.script))
        } else {
            reopen::with_setting(&self.session, key, value)
        };
        let mut session =
            reopened.and_then(|it| it.retargeted(&self.session)).map_err(LessonErrorKind::Run)?.session;
        session.advance(reopen::resume_us(&session, &self.script, self.session.now_us()), MAX_UNTIL_STEPS);
        session.inherit_undo(&self.session, false);
        let kind = MoveKind::change(key, &self.session);
        let before = std::mem::replace(&mut self.session, session);
        self.record(before, kind);
        Ok(())
    }

    fn undo(&mut self) -> Result<(), LessonErrorKind> {
        let before = self.session.fork();
        if !self.session.undo() {
            return Err(LessonErrorKind::Refused("there is no move to undo".to_owned()));
        }
        if !self.session.has_setup_of(&before.spec_without_cursor()) {
            self.narrated.log.forget_changes();
        }
        let kind = MoveKind::undo(before.run().actions(), &self.session, &self.narrated.log);
        self.record(before, kind);
        Ok(())
    }

    fn wait_for_rest(&mut self) -> Result<(), LessonErrorKind> {
        self.watch_effects();
        Ok(())
    }
}

/// Checks that no move of a game is the first to meet two challenges.
pub(super) fn check_one_challenge_per_move(reports: &[Report]) -> Result<(), Problem> {
    for (index, report) in reports.iter().enumerate() {
        let is_new = |id: &&String| reports[..index].iter().all(|earlier| !earlier.met.contains(id));
        let newly_met: Vec<&String> = report.met.iter().filter(is_new).collect();
        if let [first, second, ..] = newly_met[..] {
            return Err(Problem::failed(format!("“{}” meets both {first} and {second}", report.moves)));
        }
    }
    Ok(())
}
