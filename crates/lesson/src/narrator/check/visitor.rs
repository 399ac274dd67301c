//! A simulated user of *Play*, who follows instructions such as `press write; wait` and reports what the narrator says.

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
use crate::narrator::control::{button_ids, find_button};
use crate::narrator::forecast::Forecast;
use crate::narrator::retarget::retargeted_spec;
use crate::narrator::start::{open_leniently, set};
use crate::narrator::{
    Challenge, PlannedMove, Remark, RemarkKind, Script, Story, numbers, random_moves, working_copy,
};
use crate::{LessonErrorKind, MAX_UNTIL_STEPS};

/// The virtual time for which a start without traffic must have no request, in microseconds.
const QUIET_US: u64 = 3_000_000;

/// The maximum number of steps for which that is checked.
const MAX_QUIET_STEPS: u64 = 5_000;

/// A simulated user, who begins at the variant's start.
#[derive(Clone)]
pub(super) struct Visitor<'a> {
    script: &'a Script,
    lang: Lang,
    pub(super) session: Session,
    log: MoveLog,
    bindings: Bindings,
    /// The instructions since the previous report.
    moves: Vec<String>,
    met: Vec<String>,
    story: Story,
    /// The session just before the latest move, and that move.
    latest: Option<(Session, MoveKind)>,
    /// Whether the user has waited since the latest move. There is no need to before the first.
    has_waited: bool,
    /// The report on the current instruction, once it has made a move or been refused.
    pending: Option<Report>,
}

impl<'a> Visitor<'a> {
    /// Creates a user who has met nothing.
    pub(super) fn new(
        lab: &'static Lab,
        script: &'a Script,
        variant: &str,
        lang: Lang,
    ) -> Result<Self, String> {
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
            has_waited: true,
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
        // As on the page, a move that does not wait for the previous one's result forms a burst with it.
        if !self.has_waited || before.step() < self.story.result.step {
            self.log.mark_early();
        }
        self.has_waited = false;
        // A request that a button makes around its fault is not the user's move.
        if !matches!(kind, MoveKind::Automatic { .. }) {
            self.latest = Some((before, kind));
        }
        self.story = Story::new(self.script, &self.log, &self.session, &|id| self.has_met(id));
        self.pending = Some(self.report());
    }

    /// Makes one of the moves of a press, whose reports are joined into one.
    fn make_planned_move(&mut self, planned: &PlannedMove) -> Result<(), LessonErrorKind> {
        // The page makes the later moves of a press only once the earlier ones have been told.
        self.has_waited |= self.pending.is_some();
        self.session.go_to(planned.position, u64::MAX);
        let before = self.session.fork();
        let earlier_report = self.pending.take();
        self.session.apply_actions(&planned.actions).map_err(LessonErrorKind::Run)?;
        self.record(before, planned.kind(&self.session));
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

    pub(super) fn report(&mut self) -> Report {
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
        self.has_waited = true;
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
        self.has_waited = true;
        play_to(&mut self.session, self.story.last_step());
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

/// Moves the cursor on to `step`, unless it is there or further.
fn play_to(session: &mut Session, step: u64) {
    if step > session.step() {
        session.play_ahead(u64::MAX, step.saturating_sub(session.len()));
        session.seek_step(step);
    }
}
