//! Draws what a block shows after its reader has acted.

use faultscope_controller::Controller;
use faultscope_core::NodeId;
use faultscope_export::{lesson_still, run_still};
use faultscope_framework::run::session::Session;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::i18n::Lang;
use faultscope_lesson::Lesson;
use faultscope_lesson::puzzle::is_puzzle;
use faultscope_scene::Scene;

use crate::reader::{self, Failure, FigurePage};
use crate::still::{options_for, with_text_view};
use crate::{BlockContent, FencedBlock, play_to};

/// The end of a block, in one language.
#[derive(Default)]
pub struct BlockEnding<const N: usize> {
    /// Each run's picture at every size, and its last sentence. It is empty if the first frame already has the result, or
    /// if the result is the reader's task.
    pub runs: Vec<([Scene; N], String)>,
    /// The name of each node.
    pub names: Vec<(NodeId, String)>,
}

/// A block that has been played once, for all of its translations.
pub struct PlayedBlock(Option<FigurePage>);

impl PlayedBlock {
    /// Makes the moves of an English block's first check, if it is a figure.
    ///
    /// # Errors
    /// Returns a message, with the check's file and line, if a move cannot be made.
    pub fn new(block: &FencedBlock) -> Result<Self, String> {
        let (BlockContent::Figure(figure), Some(check)) = (&block.content, block.checks.first()) else {
            return Ok(Self(None));
        };
        match reader::play(figure.clone(), &check.instructions) {
            Ok(page) => Ok(Self(Some(page))),
            Err(Failure::Invalid(what) | Failure::Unmet(what)) => Err(format!("{}: {what}", check.place)),
        }
    }

    /// Draws the end of `block`, which is the played block in `lang`, at each size in pixels.
    ///
    /// # Errors
    /// Returns a message if a lesson, puzzle or setup cannot be opened.
    pub fn outcome<const N: usize>(
        &mut self,
        block: &FencedBlock,
        lang: Lang,
        sizes: [(f64, f64); N],
    ) -> Result<BlockEnding<N>, String> {
        Ok(match (&block.content, &mut self.0) {
            (BlockContent::Figure(figure), Some(page)) => {
                of_figure(page.translate(figure, lang), lang, sizes)
            }
            (BlockContent::Lesson { name, source }, _) if is_puzzle(source) => {
                let puzzle =
                    faultscope_catalogue::open_puzzle(source).map_err(|error| format!("{name}: {error}"))?;
                BlockEnding { runs: Vec::new(), names: node_names(&puzzle.start(), lang) }
            }
            (BlockContent::Lesson { name, source }, _) => {
                let describe = |error| format!("{name}: {error}");
                let lesson = Lesson::parse(source).map_err(describe)?;
                let (session, player) = play_to(&lesson, *block.steps(&lesson)?.end()).map_err(describe)?;
                let is_dashboard = player.step().is_some_and(|step| step.hides_diagram);
                let draw = |size| {
                    let options =
                        RenderOptions { now_us: session.now_us(), is_dashboard, ..options_for(size, lang) };
                    with_text_view(lesson_still(&session, &player, &options), &session, options)
                };
                let end =
                    block.attribute("exercise").is_none().then(|| (sizes.map(draw), player.narration(lang)));
                BlockEnding { runs: Vec::from_iter(end), names: node_names(&session, lang) }
            }
            (BlockContent::Setup(lab, setup), _) => {
                let drawings = block.draw_setup(lab, setup, lang, sizes.map(|(width, _)| width))?;
                let servers = drawings.into_iter().flat_map(|it| it.targets).filter_map(|it| it.server);
                BlockEnding { runs: Vec::new(), names: servers.map(|(name, id)| (id, name)).collect() }
            }
            _ => BlockEnding::default(),
        })
    }
}

fn of_figure<const N: usize>(controller: &Controller, lang: Lang, sizes: [(f64, f64); N]) -> BlockEnding<N> {
    let view = controller.figure_view().cloned().unwrap_or_default();
    let second = controller.state.comparison().map(|it| &it.handle).zip(view.other_sentence);
    let mut outcome =
        BlockEnding { runs: Vec::new(), names: node_names(&controller.state.session().read(), lang) };
    for (run, mut sentence) in [(controller.state.session(), view.sentence)].into_iter().chain(second) {
        let session = run.read();
        let draw = |size| {
            let options = RenderOptions {
                now_us: session.now_us(),
                figure: controller.state.figure_phase(),
                selection: controller.state.selection().in_picture.clone(),
                ..options_for(size, lang)
            };
            with_text_view(run_still(&session, &options), &session, options)
        };
        if controller.state.comparison().is_some() {
            sentence = format!("{} · {sentence}", session.variant().info().title.get(lang));
        }
        outcome.runs.push((sizes.map(draw), sentence));
    }
    outcome
}

fn node_names(session: &Session, lang: Lang) -> Vec<(NodeId, String)> {
    session.world().nodes().map(|node| (node.id, session.node_name(node.id, lang))).collect()
}
