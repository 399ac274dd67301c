//! Draws what a block shows before its reader acts.

use faultscope_catalogue as catalogue;
use faultscope_controller::setup::{SetupForm, block_fragment, lab_id};
use faultscope_framework::analysis::experiment::{ExperimentError, ExperimentRun, Report, chart};
use faultscope_framework::run::opening;
use faultscope_framework::run::session::Session;
use faultscope_lab::Lab;
use faultscope_lab::appearance::{FigurePhase, RenderOptions, ScreenClass};
use faultscope_lab::i18n::Lang;
use faultscope_lesson::block::{ExperimentPlan, SetupBlock, parse_time_us};
use faultscope_lesson::puzzle::is_puzzle;
use faultscope_lesson::{Lesson, LessonError, Player};
use faultscope_practice::PracticeLink;
use faultscope_practice::setup::Drawing;
use faultscope_scene::Scene;
use rayon::iter::{IntoParallelIterator, ParallelIterator};

use crate::block::{BlockContent, FencedBlock};

/// The most steps that are simulated to reach a clip's start, as in an embed.
const MAX_START_STEPS: u64 = 200_000;
/// The least width at which a setup or a chart is drawn, in pixels.
const MIN_WIDTH_PX: f64 = 320.0;

/// Draws the first frame of a block, given the text between its fences. See [`FencedBlock::stills`].
///
/// # Errors
/// Returns the block's first mistake. Without its file, `lesson-src` is one.
pub fn stills<const N: usize>(block: &str, lang: Lang, sizes: [(f64, f64); N]) -> Result<[Scene; N], String> {
    let no_files = |path: &str| Err(format!("cannot read {path} here; write its steps in the block"));
    FencedBlock::read("block", 0, block, &no_files)?.stills(lang, sizes)
}

/// Opens a setup in the page's own form, with its answer complete.
pub(crate) fn open_setup(lab: &'static Lab, block: &SetupBlock) -> Result<SetupForm, String> {
    let fragment = block_fragment(block, None);
    lab_id(&fragment)
        .and_then(|_| SetupForm::open(lab, &fragment)?.finish())
        .map_err(|what| what.get(Lang::En).to_owned())
}

impl FencedBlock {
    /// Draws the first frame at each size, in pixels. A setup or a chart takes the height that it needs, and may be wider.
    ///
    /// # Errors
    /// Returns a message if that frame cannot be reached, or the block is a practice question.
    pub fn stills<const N: usize>(&self, lang: Lang, sizes: [(f64, f64); N]) -> Result<[Scene; N], String> {
        let options_for = |size| options_for(size, lang);
        let draw = |session: &Session, figure| {
            sizes.map(options_for).map(|options| {
                let options = RenderOptions { now_us: session.now_us(), figure, ..options };
                with_text_view(faultscope_export::run_still(session, &options), session, options)
            })
        };
        let widths = sizes.map(|(width, _)| width.max(MIN_WIDTH_PX));
        Ok(match &self.content {
            BlockContent::Run(link) => {
                draw(&self.open_clip(link).map_err(|what| self.error_at("start", &what))?, None)
            }
            BlockContent::Figure(figure) => draw(&figure.start, Some(FigurePhase::AtRest)),
            BlockContent::Lesson { name, source } if is_puzzle(source) => {
                let session =
                    catalogue::open_puzzle(source).map_err(|error| format!("{name}: {error}"))?.start();
                sizes.map(options_for).map(|options| {
                    let options = RenderOptions { now_us: session.now_us(), ..options };
                    with_text_view(
                        faultscope_export::puzzle_still(&session, None, &options),
                        &session,
                        options,
                    )
                })
            }
            BlockContent::Lesson { name, source } => {
                let describe = |error| format!("{name}: {error}");
                let lesson = Lesson::parse(source).map_err(describe)?;
                let (mut session, player) =
                    play_to(&lesson, *self.steps(&lesson)?.start()).map_err(describe)?;
                if let Some(first) = player.beats().first().filter(|_| self.attribute("exercise").is_none()) {
                    first.show(&mut session, first.start);
                }
                let is_dashboard = player.step().is_some_and(|step| step.hides_diagram);
                sizes.map(options_for).map(|options| {
                    let scene = faultscope_export::lesson_still(&session, &player, &options);
                    let options = RenderOptions { now_us: session.now_us(), is_dashboard, ..options };
                    with_text_view(scene, &session, options)
                })
            }
            BlockContent::Setup(lab, block) => {
                let drawings = self.draw_setup(lab, block, lang, widths)?;
                drawings.map(|drawing| with_description(drawing.scene, &drawing.description.join("\n")))
            }
            BlockContent::Experiment(plan) => {
                let report = measure(plan).map_err(|error| self.error_at("experiment", &error))?;
                widths.map(|width| with_description(chart(&report, lang, width), &report.summary(lang)))
            }
        })
    }

    /// Draws a setup at each width, in pixels.
    pub(crate) fn draw_setup<const N: usize>(
        &self,
        lab: &'static Lab,
        block: &SetupBlock,
        lang: Lang,
        widths: [f64; N],
    ) -> Result<[Drawing; N], String> {
        let form = open_setup(lab, block).map_err(|what| self.error_at("setup", &what))?;
        Ok(widths.map(|width| form.draw(lang, width)))
    }

    /// Opens a run at the start of its clip.
    pub(crate) fn open_clip(&self, link: &str) -> Result<Session, String> {
        if link.starts_with(PracticeLink::PREFIX) {
            return Err("the block is a practice question; export it with `faultscope quiz`".to_owned());
        }
        let lab = catalogue::lab(link);
        let mut session =
            catalogue::open(lab.map_or(link, |lab| lab.opening)).map_err(|error| error.to_string())?;
        if let Some(start) = self.attribute("start") {
            if !parse_time_us(start).is_some_and(|start_us| session.advance(start_us, MAX_START_STEPS)) {
                return Err(format!("the run cannot reach “start {start}”; choose an earlier time"));
            }
        } else if lab.is_some() && self.attribute("end").is_none() {
            opening::seek_start(&mut session);
        } else if session.step() < session.boot_steps() {
            session.seek_step(session.boot_steps());
        }
        Ok(session)
    }
}

/// Returns the options for a picture with a width and height in pixels.
pub(crate) fn options_for((width, height): (f64, f64), lang: Lang) -> RenderOptions {
    let class = ScreenClass::from_size(width, height);
    RenderOptions { width, height, class, lang, ..RenderOptions::default() }
}

/// Adds what is drawn to a still's label, which is all that a screen reader gets of it.
fn with_description(mut scene: Scene, description: &str) -> Scene {
    scene.label = format!("{}\n{description}", scene.label);
    scene
}

pub(crate) fn with_text_view(scene: Scene, session: &Session, options: RenderOptions) -> Scene {
    let description = faultscope_export::describe_still(session, &scene, options);
    with_description(scene, &description)
}

/// Plays a lesson to the end of a one-based step.
///
/// # Errors
/// Returns [`LessonError`] if a step cannot be played.
pub fn play_to(lesson: &Lesson, step: usize) -> Result<(Session, Player), LessonError> {
    let (mut session, mut player) = catalogue::start_lesson(lesson)?;
    for _ in 0..step {
        player.next(&mut session)?;
    }
    Ok((session, player))
}

/// Runs all trials of an experiment's block.
///
/// # Errors
/// Returns [`ExperimentError`] if its settings are incompatible.
pub fn measure(plan: &ExperimentPlan) -> Result<Report, ExperimentError> {
    let run = ExperimentRun::open(plan.experiment, &plan.settings, Some(plan.trials), plan.seed)?;
    let samples: Vec<_> = (0..run.total_trials()).into_par_iter().map(|number| run.trial(number)).collect();
    Ok(run.report(&samples))
}
