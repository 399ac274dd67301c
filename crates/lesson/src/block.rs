//! Fenced blocks that describe their run line by line, rather than by a run spec.
//!
//! ```text
//! lab ring
//! names store-a, store-b, store-c, store-d
//! set positions 10, 40, 75
//! control add-server
//! ```
//!
//! A block with controls is a [`Figure`], and changes the quiet start of *Play*. Any other is a clip or a lesson, and changes
//! the lab's opening scenario, unless it has a `setup` or an `experiment` line.
//! `docs/reference/embeds.md` describes the lines.
//!
//! [`Block::parse`] checks whatever needs no lab. [`Block::open`] then builds the run from the lines such as `set` and
//! `names`, plays the `do` and `until` lines to reach the first frame, and adds the controls.

mod attributes;
mod error;
mod exercise;
mod experiment;
mod figure;
mod kind;
mod leader;
mod lines;
mod nodes;
mod parts;
mod run;
mod setup;
mod writer;

use faultscope_core::NodeId;
use faultscope_framework::run::comparison::ComparisonSpec;
use faultscope_framework::run::move_log::MoveLog;
use faultscope_framework::run::perspective::Perspective;
use faultscope_framework::run::predicate::Predicate;
use faultscope_framework::run::session::Session;
use faultscope_framework::run::view::View;
use faultscope_lab::Lab;
use faultscope_lab::i18n::LocalizedString;
use faultscope_sim::Action;

pub use self::attributes::{check_attributes, parse_time_us};
pub use self::error::BlockError;
use self::error::Line;
pub use self::exercise::exercise_step;
pub use self::experiment::{ExperimentPlan, TRIALS_KEY};
pub use self::figure::{Figure, FigurePlan, ShownControl};
pub use self::kind::BlockKind;
pub use self::lines::{Block, CHECK_KEYWORD, DISPLAY_ATTRIBUTES, RUN_ATTRIBUTES};
pub use self::run::{SEED_KEY, listed_servers, role_name};
pub use self::setup::SetupBlock;
pub use self::writer::write_figure;
use crate::language::moves::{Actor, Instruction, InstructionContext, Scope, has_effect};
use crate::language::perspective::{self, PerspectiveLine};
use crate::narrator::{Script, Story, go_past};
use crate::{LessonErrorKind, MAX_UNTIL_STEPS, strings};

/// The value of an `advance` line, and the fact of a clip's [view](Session::view) that records it.
pub const BY_EXCHANGE: &str = "exchange";

/// What a block shows.
pub enum Embed {
    /// A run at its first frame. If the block has steps, they are the run's [lesson](Session::user_lesson).
    Run(Box<Session>),
    /// A run with controls.
    Figure(Box<Figure>),
}

impl Block<'_> {
    /// Opens the block, given the lab that it [names](Self::lab_id). Only a figure uses the lab's `script`.
    ///
    /// # Errors
    /// Returns the first line that the lab refuses.
    pub fn open(&self, lab: &'static Lab, script: Script) -> Result<Embed, BlockError> {
        let script = script.for_figures();
        let mut session = leader::open(self, lab, &script)?;
        self.choose_perspective(&mut session)?;
        let second_run = self.one_sided_line().map(|line| (line, session.fork()));
        self.play_scene(&mut session, "first")?;
        self.check_names_stay(lab, session.variant())?;
        if let [_, second] = self.variants(lab)?[..] {
            let line = self.line("variant").unwrap_or(self.source);
            compare(&mut session, ComparisonSpec::Variant(second.id.to_owned()), line)?;
        }
        if !self.is_figure() {
            self.choose_advance(&mut session)?;
            session.set_user_lesson(self.lesson_text(&session.spec_without_cursor()).map(Into::into));
            return Ok(Embed::Run(Box::new(session)));
        }
        self.play_effects(&mut session, "first", &script);
        if let Some((line, mut second)) = second_run {
            self.play_scene(&mut second, "second")?;
            self.play_effects(&mut second, "second", &script);
            // Both runs follow one clock.
            session.advance(session.now_us().max(second.now_us()), MAX_UNTIL_STEPS);
            compare(&mut session, ComparisonSpec::Run(Box::new(second.spec_without_cursor())), line)?;
        }
        Ok(Embed::Figure(Box::new(Figure::new(self, session, script)?)))
    }

    /// Applies the perspective of the block's link, and then its `view` and `seen-by` lines.
    fn choose_perspective(&self, session: &mut Session) -> Result<(), BlockError> {
        if let Some((spec, _)) = &self.link {
            let (_, mut facts) = View::split(&spec.panels);
            let nodes = session.world().nodes().map(|node| node.id);
            let linked = Perspective::take_from(&mut facts, session.variant(), nodes);
            session.set_perspective(linked);
        }
        for line in perspective::KEYWORDS.into_iter().filter_map(|keyword| self.line(keyword)) {
            let (keyword, value) = (line.keyword.to_owned(), line.value.to_owned());
            PerspectiveLine { number: line.number, keyword, value }.apply(session)?;
        }
        Ok(())
    }

    /// Applies a clip's `advance` line.
    fn choose_advance(&self, session: &mut Session) -> Result<(), BlockError> {
        let Some(line) = self.line("advance") else { return Ok(()) };
        if line.value != BY_EXCHANGE {
            return Err(line.refusal(strings::BLOCK_ADVANCE, ""));
        }
        session.set_view(View::parse([BY_EXCHANGE]));
        Ok(())
    }

    /// If the scene of a figure's run ends with an action, plays on until its effects end. The reader starts there.
    fn play_effects(&self, session: &mut Session, side: &'static str, script: &Script) {
        if self.scene_lines(side).last().is_some_and(|line| line.keyword == "do") {
            let story = Story::new(script, &MoveLog::default(), session);
            while let Some(stop) = story.next_stop(session) {
                session.go_to(stop, u64::MAX);
            }
        }
    }

    /// Follows the `do` and `until` lines, which bring the `first` or `second` run to its first frame.
    fn play_scene(&self, session: &mut Session, side: &'static str) -> Result<(), BlockError> {
        let mut scope = Scope::default();
        let mut bindings = Vec::new();
        for line in self.scene_lines(side) {
            let text = format!("{} {}", line.keyword, line.value);
            scope.update_names(session);
            let instruction = Instruction::parse(&text, line.number, InstructionContext::Lesson, &mut scope)?;
            instruction.validate(session, &[])?;
            instruction.execute(&mut Prologue(session), &mut bindings)?;
        }
        Ok(())
    }
}

/// Puts a second run beside that of `session`, as `line` asks.
fn compare(session: &mut Session, second: ComparisonSpec, line: Line<'_>) -> Result<(), BlockError> {
    if session.comparison().is_some() {
        return Err(line.refusal(strings::BLOCK_COMPARED_TWICE, ""));
    }
    session.set_comparison(Some(second));
    Ok(())
}

/// A run that a block's `do` and `until` lines bring to its first frame.
struct Prologue<'a>(&'a mut Session);

impl Actor for Prologue<'_> {
    fn session(&self) -> &Session {
        self.0
    }

    /// Unlike a lesson, a block may act before the actions of the lab's opening scenario.
    fn apply(&mut self, actions: &[Action]) -> Result<(), LessonErrorKind> {
        let acts = actions.iter().any(|action| has_effect(action, self.0.world()));
        self.0.apply_actions(actions).map_err(LessonErrorKind::Run)?;
        let reason = |lang| strings::BLOCK_NO_EFFECT.get(lang).to_owned();
        if acts { Ok(()) } else { Err(LessonErrorKind::InvalidValue(LocalizedString::from_fn(&reason))) }
    }

    fn play_until(&mut self, predicate: &Predicate) -> Option<Option<NodeId>> {
        let node = self.0.play_until(predicate)?;
        go_past(self.0);
        self.0.discard_future();
        Some(node)
    }
}
