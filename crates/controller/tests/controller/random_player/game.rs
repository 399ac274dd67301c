//! Plays one list of moves, and checks the invariants after each move and in each frame.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fmt;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::rc::Rc;

use faultscope_controller::narrator::{Advice, NarratorView};
use faultscope_framework::render::diagram::{Frame, render_into};
use faultscope_framework::run::focus::Focus;
use faultscope_lesson::narrator::{Remark, RemarkKind, Script};
use faultscope_scene::{Scene, SvgOptions, Theme, svg};
use faultscope_sim::{MonitorStatus, StepKind};

use super::headline::Headline;
use super::moves::{Move, UNDO, VARIANT};
use super::{hints, lab_rules, picture, stated_figures, wording};
use crate::driver::narrator_text;
use crate::prelude::*;
use crate::screen::{DESKTOP, PHONE, SHORT_PHONE};

/// The longest frame that the page plays in full, in milliseconds.
const FRAME_MS: f64 = 50.0;
/// The time within which a move's first consequence must be told, in milliseconds.
const RESPONSE_MS: f64 = 3_000.0;
/// The time within which the narrator must have finished, in milliseconds.
const STORY_MS: f64 = 20_000.0;
/// The virtual time for which a start must stay quiet, in microseconds.
const QUIET_US: u64 = 3_000_000;
const MAX_QUIET_STEPS: u64 = 500;
/// The labs whose subject is load, and which therefore start with traffic.
const LABS_WITH_LOAD: [&str; 2] = ["balance", "incident"];

/// A violated invariant.
pub(super) struct Problem {
    /// What is wrong. Any details that vary between its examples follow a line break.
    what: String,
    pub(super) moves: Vec<String>,
    link: String,
    scene: Scene,
}

impl Problem {
    /// Returns what the examples of this problem have in common.
    pub(super) fn kind(&self) -> String {
        self.what.chars().take_while(|&ch| ch != '\n').filter(|ch| !ch.is_ascii_digit()).collect()
    }

    pub(super) fn svg(&self) -> String {
        svg(&self.scene, Theme::Light, &SvgOptions::default())
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { what, moves, link, scene } = self;
        write!(
            f,
            "{} (at width {})\n    {}\n    {link}",
            what.replace('\n', ": "),
            scene.width,
            moves.join("; ")
        )
    }
}

#[derive(Default)]
pub(super) struct GameReport {
    pub(super) problems: Vec<Problem>,
    /// The number of moves.
    pub(super) made: usize,
    /// The number of moves that changed the run and were watched to their end.
    pub(super) followed: usize,
    /// What was said after those of them that had no sentence of the lab's own.
    pub(super) general: Vec<String>,
}

/// Returns a lab's script. Parsing it takes as long as a short game.
fn script_of(lab: &Lab) -> Rc<Script> {
    thread_local!(static SCRIPTS: RefCell<BTreeMap<&'static str, Rc<Script>>> = RefCell::default());
    let parse = || Rc::new(Script::parse(&narrator_text(lab.id)).unwrap());
    SCRIPTS.with_borrow_mut(|scripts| scripts.entry(lab.id).or_insert_with(parse).clone())
}

pub(super) struct Game {
    screen: Screen,
    script: Rc<Script>,
    lang: Lang,
    moves: Vec<String>,
    /// The panel whose wording was checked last.
    checked_view: Rc<NarratorView>,
    /// The headline when the run last came to rest, unless the user has since looked at something else.
    headline: Option<Headline>,
    /// The headline before the latest move, if that was made after a result but before the rest. "As before" then refers to it.
    headline_before_move: Option<Headline>,
    /// Whether the next move follows the last so closely that they form a burst.
    is_hasty: bool,
    outcome: GameReport,
}

impl Game {
    /// Plays `moves` in the variant, the language and on the screen that `seed` selects.
    pub(super) fn play(lab: &'static Lab, seed: u64, moves: &[Move]) -> GameReport {
        // Most users stay in the first variant, so it has a quarter of the games more.
        let drawn = Move::draw(seed, 0).pick("variant", lab.variants).filter(|_| seed % 16 >= 4);
        Self::play_variant(lab, drawn.unwrap_or(&lab.variants[0]).info().id, seed, moves)
    }

    /// Plays `moves` in a variant. Six consecutive seeds select every screen in each language.
    pub(super) fn play_variant(lab: &'static Lab, variant: &str, seed: u64, moves: &[Move]) -> GameReport {
        let (size, lang) = ([DESKTOP, PHONE, SHORT_PHONE][seed as usize % 3], Lang::ALL[seed as usize % 2]);
        let link = format!("{}:{variant}", lab.id);
        let (screen, script) = (Screen::open(&link, size, lang), script_of(lab));
        let mut game = Self {
            screen,
            script,
            lang,
            moves: Vec::new(),
            checked_view: Rc::default(),
            headline: None,
            headline_before_move: None,
            is_hasty: false,
            outcome: GameReport::default(),
        };
        game.screen.page.frame_ms = FRAME_MS;
        let result = catch_unwind(AssertUnwindSafe(|| {
            game.check_quiet_start();
            game.check_narrator();
            game.check_rest();
            game.check_stated_figures();
            for made in moves {
                game.make(*made);
                game.check_link();
            }
        }));
        if result.is_err() {
            game.moves.push("…".to_owned());
            game.report("the page panics");
        }
        game.outcome
    }

    fn report(&mut self, what: impl Into<String>) {
        let (link, scene) =
            (self.screen.page.session().spec().to_string(), self.screen.surface.scene.clone());
        self.outcome.problems.push(Problem { what: what.into(), moves: self.moves.clone(), link, scene });
    }

    /// Describes how the runs or the frames of two sessions differ, if they do.
    fn difference(&self, one: &Session, other: &Session) -> Option<String> {
        // An event's label belongs to the narrator, not to the run.
        let [first, second] = [one, other].map(|session| {
            render_into(
                Scene::default(),
                Frame { focus: Focus::NONE, ..session.into() },
                &self.screen.options(session),
            )
        });
        (one.spec_without_cursor() != other.spec_without_cursor() || first != second).then(|| {
            let marks = first.marks().zip(second.marks()).find(|(one, other)| one != other);
            format!("{} at {} µs, not {} µs; {marks:?}", one.spec(), one.now_us(), other.now_us())
        })
    }

    fn make(&mut self, made: Move) {
        // An earlier answer must not pass for this move's.
        self.screen.page.input(Input::DismissNotice);
        self.screen.page.send(Intent::Select(Selection::Nothing));
        let before = self.screen.page.session().fork();
        let selected = self.screen.page.controller.state.selection().in_picture.clone();
        let view = self.screen.page.controller.state.narrator_view();
        let is_pending = |it: &Remark| matches!(it.kind, RemarkKind::Move | RemarkKind::Refusal);
        if view.is_finished && !self.is_hasty {
            self.note_headline();
        } else if !self.is_hasty && !view.sentence.as_ref().is_none_or(is_pending) {
            self.screen.paint();
            self.headline_before_move = Some(Headline::of(&self.screen.surface.scene));
        }
        let is_stepping =
            made.is_step_by_step() && self.screen.page.controller.state.narrator_view().can_step;
        let description = if is_stepping { self.go_step_by_step(made) } else { made.make(&mut self.screen) };
        self.moves.push(
            made.pace_ms()
                .map_or(format!("{description}, wait"), |ms| format!("{description}, wait {ms} ms")),
        );
        self.outcome.made += 1;
        let page = &mut self.screen.page;
        // A long run takes several frames to be replayed with another setting.
        page.wait_until(|page| page.is_playing() || !page.controller.state.playback().is_moving());
        let (selection, first) =
            (page.controller.state.selection(), page.remarks().first().map(|it| it.kind));
        let has_acted = page.session().spec_without_cursor() != before.spec_without_cursor();
        let is_new_start = description.starts_with(VARIANT) && first == Some(RemarkKind::Opening);
        let is_answered = match has_acted {
            true => first == Some(RemarkKind::Move) || is_new_start,
            false => {
                let has_selected = selection.item != Selection::Nothing
                    || !selection.in_picture.is_empty()
                    || !selected.is_empty();
                has_selected || page.refusal().is_some() || page.controller.state.notice().is_some()
            }
        };
        let count = |session: &Session| session.run().actions().len() - self.script.start_actions(session);
        let has_lost_moves = description != UNDO && count(&page.session()) < count(&before);
        let is_loss_untold =
            has_lost_moves && page.refusal().is_none() && page.controller.state.notice().is_none();
        let general = ["is not possible now", "现在无法执行“"];
        if let Some(refusal) = page.refusal().filter(|text| general.iter().any(|words| text.contains(words)))
        {
            self.report(format!("a refusal gives no reason: {refusal}"));
        }
        if is_loss_untold {
            self.report(format!("earlier moves vanish unmentioned\n{}", self.screen.page.said()));
        }
        if !is_answered {
            self.report(format!("the move is neither acknowledged nor refused\n{}", self.screen.page.said()));
        }
        self.screen.page.send(Intent::Select(Selection::Nothing));
        // A tap may show another part of the run, with its own headline.
        if !has_acted {
            self.headline = None;
        }
        self.watch(made.pace_ms(), has_acted && !is_new_start);
        if has_acted && description != UNDO && !is_new_start {
            self.check_undo(before, made.pick("undo", 0..8) == Some(0));
        }
    }

    /// Switches *Step by step* on, makes some listed moves, undoes one, and switches it off. Returns the description.
    fn go_step_by_step(&mut self, made: Move) -> String {
        let view = |game: &Self| game.screen.page.controller.puzzle_view().unwrap();
        self.screen.page.send(Intent::SwitchActivity(Some(STEP_BY_STEP)));
        self.moves.push("step by step".to_owned());
        let purposes = ["first", "second", "third", "fourth"];
        for purpose in purposes {
            let (before, diagram) = (view(self), self.screen.page.diagram());
            let Some(chosen) = made.pick(purpose, &before.moves) else { break };
            *self.moves.last_mut().unwrap() += &format!(", {}", chosen.label);
            self.screen.page.send(chosen.intent.clone());
            self.screen.paint();
            let after = view(self);
            let problem = match after.lines.get(before.position..) {
                Some([line]) => wording::line_problem(line, &self.screen.page.session(), self.lang),
                _ => Some(format!("a listed move does not add one line\n{:?}", after.note)),
            };
            let problems = picture::problems(&self.screen.surface.scene);
            problems.into_iter().chain(problem).for_each(|problem| self.report(problem));
            if made.pick("undone", purposes) == Some(purpose) {
                self.screen.page.send(Intent::Undo);
                *self.moves.last_mut().unwrap() += ", undo";
                if view(self).moves != before.moves || self.screen.page.diagram() != diagram {
                    self.report("undo does not restore the position");
                }
            }
        }
        self.check_link();
        self.screen.page.send(Intent::SwitchActivity(None));
        // The picture has been at rest after each of these moves.
        self.note_headline();
        self.moves.pop().unwrap()
    }

    /// Plays for a time in milliseconds, or until the narrator has finished.
    fn watch(&mut self, pace_ms: Option<f64>, has_acted: bool) {
        let (start_ms, mut checked_step, mut is_late) = (self.screen.page.now_ms, None, false);
        let (first, mut has_responded) = (self.screen.page.controller.state.narrator_view(), false);
        loop {
            let step = self.screen.page.session().step();
            if checked_step.replace(step) != Some(step) {
                self.check_narrator();
                self.check_lab_rules();
            }
            let page = &mut self.screen.page;
            let (view, elapsed_ms) = (page.controller.state.narrator_view(), page.now_ms - start_ms);
            // A press may go on to its next move, which counts only if the large sentence says so.
            has_responded |= view.remarks.len() >= 2 || view.sentence != first.sentence;
            is_late |= elapsed_ms >= RESPONSE_MS && !has_responded;
            if elapsed_ms >= pace_ms.unwrap_or(if view.is_finished { 0.0 } else { STORY_MS }) || !page.frame()
            {
                break;
            }
        }
        let watched_ms = self.screen.page.now_ms - start_ms;
        self.screen.page.hesitate((pace_ms.unwrap_or(RESPONSE_MS) - watched_ms).max(0.0));
        self.is_hasty = has_acted && pace_ms.is_some_and(|pace_ms| pace_ms < 1_000.0);
        self.screen.paint();
        let (view, said) = (self.screen.page.controller.state.narrator_view(), self.screen.page.said());
        if has_acted && pace_ms.is_none() {
            if is_late || view.remarks.len() < 2 {
                self.report(format!("no consequence is told within 3 s\n{said}"));
            } else if !view.is_finished {
                self.report(format!("the narrator does not finish\n{said}"));
            }
            self.outcome.followed += 1;
            if view.remarks.iter().skip(1).all(|remark| remark.line.is_none()) {
                self.outcome.general.push(format!("{said} {}", self.screen.page.session().spec()));
            }
        }
        if view.is_finished {
            self.check_rest();
            self.check_headline();
            self.check_stated_figures();
        }
        self.check_lab_rules();
    }

    fn note_headline(&mut self) {
        self.screen.paint();
        let headline = Headline::of(&self.screen.surface.scene);
        let is_covered =
            headline.is_empty() && !self.screen.page.controller.state.selection().in_picture.is_empty();
        self.headline = (!is_covered).then_some(headline);
        self.headline_before_move = None;
    }

    fn check_headline(&mut self) {
        let (view, session) = (self.screen.page.controller.state.narrator_view(), self.screen.page.session());
        let Some(sentence) = &view.sentence else { return };
        let tells_violation = session.state().properties.iter().filter(|it| it.is_violated()).any(|it| {
            matches!(it.status, MonitorStatus::Triggered { step, .. } if sentence.kind == RemarkKind::Event(step))
        });
        let headline = Headline::of(&self.screen.surface.scene);
        let before_move =
            self.headline_before_move.as_ref().filter(|_| sentence.kind == RemarkKind::Unchanged);
        let before = self.headline.as_ref().map(|at_rest| before_move.unwrap_or(at_rest));
        let problem = headline.problem(before, sentence, tells_violation, session.lab().id);
        drop(session);
        problem.into_iter().for_each(|problem| self.report(problem));
    }

    /// Both languages fill the same placeholders, so English stands for them.
    fn check_stated_figures(&mut self) {
        let view = self.screen.page.controller.state.narrator_view();
        let Some(sentence) = view.sentence.as_ref().filter(|_| self.lang == Lang::En) else { return };
        let problems = stated_figures::problems(&sentence.text(), &self.screen.page.session());
        problems.into_iter().for_each(|problem| self.report(problem));
    }

    fn check_lab_rules(&mut self) {
        let Some(check) = lab_rules::check_of(self.screen.page.session().lab()) else { return };
        self.screen.paint();
        let problems = check(&self.screen.page.session(), &self.screen.surface.scene);
        problems.into_iter().for_each(|problem| self.report(problem));
    }

    fn check_quiet_start(&mut self) {
        let mut session = self.screen.page.session().fork();
        if LABS_WITH_LOAD.contains(&session.lab().id) {
            return;
        }
        let from = session.step() as usize;
        session.play_ahead(session.now_us() + QUIET_US, MAX_QUIET_STEPS);
        if session.run().index().iter().skip(from).any(|it| it.kind == StepKind::Command || it.is_action()) {
            self.report("a request or fault occurs without a move");
        }
    }

    fn check_narrator(&mut self) {
        let (view, session) = (self.screen.page.controller.state.narrator_view(), self.screen.page.session());
        let mut problems = Vec::new();
        for remark in &view.remarks {
            let is_untrue = match remark.kind {
                RemarkKind::Event(step) => step > session.step(),
                RemarkKind::Situation => {
                    self.script.situation(&session, self.lang).as_ref() != remark.line.map(|_| remark)
                }
                _ => false,
            };
            problems.extend(
                is_untrue.then(|| format!("a sentence does not hold in its frame\n{}", remark.text())),
            );
        }
        if !Rc::ptr_eq(&view, &self.checked_view) {
            let advice =
                view.advice.iter().map(|(Advice::Suggestion(text) | Advice::Refusal(text))| text.clone());
            let sentences = view.remarks.iter().chain(&view.sentence).map(Remark::text).chain(advice);
            problems.extend(sentences.filter_map(|text| wording::problem(&text, &session, self.lang)));
        }
        drop(session);
        self.checked_view = view;
        problems.into_iter().for_each(|problem| self.report(problem));
    }

    fn check_rest(&mut self) {
        let (scene, view) =
            (&self.screen.surface.scene, self.screen.page.controller.text_view(self.screen.size));
        let hint = self.script.hint(&self.screen.page.session(), Lang::En).unwrap_or_default();
        let problems = [
            picture::problems(scene),
            picture::omissions(scene, &view),
            hints::problems(&hint, &self.screen),
        ]
        .concat();
        problems.into_iter().for_each(|problem| self.report(problem));
    }

    /// Undoes the move that was made in the run `before`. A press may have skipped ahead in it before it acted.
    /// Unless the undo `is_kept`, it is made on a copy, and the game goes on with the move.
    fn check_undo(&mut self, mut before: Session, is_kept: bool) {
        let mut after = Session::clone(&self.screen.page.session());
        let acted_us = after.run().actions().get(before.run().actions().len()).map_or(0, |it| it.time.at_us);
        if is_kept {
            self.screen.page.send(Intent::Undo);
            self.screen.paint();
            *self.moves.last_mut().unwrap() += ", undo";
            after = self.screen.page.session().fork();
        } else {
            while after.undo() && after.world().is_manual() {}
        }
        if after.now_us() == acted_us && after.step() > before.step() {
            before.go_to(after.cursor_position(), u64::MAX);
        }
        if let Some(difference) = self.difference(&after, &before) {
            self.report(format!("undo does not restore the frame\n{difference}"));
        }
    }

    /// Opens the link, which names a step, and goes on to the cursor's time within it.
    fn check_link(&mut self) {
        let mut session = self.screen.page.session().fork();
        // The moves that a press has yet to make have their own tests, in `addresses`.
        session.set_planned_actions(None);
        let reopened = faultscope_catalogue::open(&session.link()).unwrap();
        let is_at_step = reopened.cursor_position() == session.cursor_position();
        if let Some(difference) = self.difference(&reopened, &session).or((!is_at_step).then(String::new)) {
            self.report(format!("the link opens another frame\n{difference}"));
        }
    }
}
