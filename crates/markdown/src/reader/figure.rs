//! Uses a figure through the page's own controller, on a virtual clock.

use std::rc::Rc;

use faultscope_controller::figure::FigurePress;
use faultscope_controller::headless::{Page, Screen};
use faultscope_controller::intent::{Intent, Selection};
use faultscope_controller::session_handle::SessionHandle;
use faultscope_controller::view::diagram::geometry::node_centers;
use faultscope_controller::view::panels::context_actions::{NodeMenu, message_actions};
use faultscope_controller::{Controller, Input};
use faultscope_core::NodeId;
use faultscope_framework::render::diagram;
use faultscope_framework::run::focus::Focus;
use faultscope_framework::run::move_log::VARIANT_KEY;
use faultscope_framework::run::perspective::Perspective;
use faultscope_framework::run::predicate::Predicate;
use faultscope_framework::run::session::Session;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::control::{ControlKind, SwitchOption};
use faultscope_lab::i18n::{Lang, LocalizedString};
use faultscope_lab::interaction::Interaction;
use faultscope_lab::units::format_time;
use faultscope_lesson::block::{Figure, FigurePlan, ShownControl};
use faultscope_lesson::language::moves::{
    Actor, Instruction, InstructionContext, find_button_id, first_match,
};
use faultscope_lesson::{LessonError, LessonErrorKind};
use faultscope_scene::{HitTarget, Point, Scene, Shape};
use faultscope_sim::Action;

use super::marks;
use super::subject::{Context, Failure, PICTURE_SIZE, Subject, View, choose, contains_words};

/// The time between frames, in milliseconds.
const FRAME_MS: f64 = 50.0;
/// The time within which a figure must come to rest after a move, in milliseconds.
const MAX_PLAYBACK_MS: f64 = 60_000.0;

/// The instructions that only a check has.
const OWN_VERBS: &str =
    "choose, tap, drag, reset, width, watch, says, ends, shows, draws, indistinguishable or assert";

/// A figure, and the reader's mouse on the picture of its first run.
pub struct FigurePage {
    figure: Rc<Figure>,
    screen: Screen,
    context: Context,
    /// Each run's sentences since the latest move.
    sentences: [Vec<String>; 2],
}

impl FigurePage {
    /// Opens a figure at its first frame.
    ///
    /// # Errors
    /// Returns a message if it does not come to rest.
    pub fn new(figure: Rc<Figure>) -> Result<Self, String> {
        let mut page = Page::with_figure(figure.clone(), None, faultscope_catalogue::narrator_text);
        page.frame_ms = FRAME_MS;
        let context = Context::new(&page.session());
        let screen = Screen::new(page, (PICTURE_SIZE.0.into(), PICTURE_SIZE.1.into()));
        let mut page = Self { figure, screen, context, sentences: Default::default() };
        page.resize(PICTURE_SIZE.0);
        page.listen();
        page.wait_for_rest()?;
        Ok(page)
    }

    /// Returns the lines of a transcript for what the figure says and shows.
    pub fn describe(&self) -> Vec<String> {
        super::describe(self)
    }

    /// Changes to the language and the names of a translation of the figure, and returns the controller.
    pub(crate) fn translate(&mut self, translation: &Figure, lang: Lang) -> &Controller {
        for run in self.runs() {
            run.write(|session| session.set_custom_names(translation.start.custom_names().to_vec()));
        }
        self.screen.page.controller.state.environment.lang = lang;
        self.screen.page.input(Input::RefreshPanels);
        &self.screen.page.controller
    }

    /// Divides a width among the runs.
    fn resize(&mut self, width_px: u32) {
        self.screen.size.0 = f64::from(width_px / self.runs().count() as u32);
    }

    fn send(&mut self, intent: Intent) {
        self.screen.page.send(intent);
        self.listen();
    }

    /// Records the current sentences.
    fn listen(&mut self) {
        let view = self.screen.page.controller.figure_view().cloned().unwrap_or_default();
        for (said, sentence) in self.sentences.iter_mut().zip([Some(view.sentence), view.other_sentence]) {
            said.extend(sentence);
            said.dedup();
        }
    }

    /// Delivers frames until `is_reached` holds or the figure rests, and returns whether it holds.
    fn play_until(&mut self, mut is_reached: impl FnMut(&Self) -> bool) -> Result<bool, String> {
        let until_ms = self.screen.page.now_ms + MAX_PLAYBACK_MS;
        while self.screen.page.now_ms < until_ms {
            if is_reached(self) {
                return Ok(true);
            }
            if self.screen.page.controller.state.waits_for_menu() || !self.screen.page.frame() {
                return Ok(false);
            }
            self.listen();
        }
        Err("the figure is still playing after a minute".to_owned())
    }

    /// Like [`FigurePage::play_until`], but presses *Play* where the figure stands still, and pauses at the end.
    fn keep_playing_until(&mut self, mut is_reached: impl FnMut(&Session) -> bool) -> Result<(), String> {
        // A figure that still has something to tell stops once more when it has.
        for _ in 0..2 {
            if !self.screen.page.is_playing() {
                self.send(Intent::TogglePlay);
            }
            if self.play_until(|page| is_reached(&page.screen.page.session()))?
                || self.screen.page.session().world().is_quiescent()
            {
                break;
            }
        }
        self.send(Intent::Pause);
        Ok(())
    }

    fn runs(&self) -> impl Iterator<Item = &SessionHandle> {
        [self.screen.page.controller.state.session()]
            .into_iter()
            .chain(self.screen.page.controller.state.comparison().map(|it| &it.handle))
    }

    /// Returns the position of a hotspot, node or message, or of a point such as `50% 10%`.
    fn locate(&self, place: &str) -> Result<Point, String> {
        let (scene, session) = (&self.screen.surface.scene, self.screen.page.session());
        let fraction = |text: &str| {
            Some(f64::from(text.strip_suffix('%')?.parse::<u8>().ok().filter(|it| *it <= 100)?) / 100.0)
        };
        if let Some((x, y)) = place.split_once(' ').and_then(|(x, y)| fraction(x).zip(fraction(y))) {
            return Ok(scene.viewport().at(x, y));
        }
        let hotspots =
            self.screen.surface.listed_hotspots().map(|it| (it.hotspot.label.clone(), it.target()));
        let nodes = node_centers(scene).into_iter().map(|(id, at)| (session.node_name(id, Lang::En), at));
        let places = Vec::from_iter(hotspots.chain(nodes).chain(message_labels(scene)));
        let node =
            session.node_names().node(place).filter(|_| places.iter().all(|(label, _)| label != place));
        choose(&node.map_or_else(|| place.to_owned(), |id| session.node_name(id, Lang::En)), places)
    }

    /// Presses the mouse at one place, and releases it at another. A tap has the same two.
    fn drag(&mut self, from: &str, to: &str) -> Result<(), String> {
        self.screen.paint();
        let (from, to) = (self.locate(from)?, self.locate(to)?);
        self.screen.pull(from, to);
        self.screen.release(to);
        Ok(())
    }

    /// Returns the entries of the open menu of a node or message, with their effects.
    fn menu(&self) -> Vec<(String, Intent)> {
        let (selection, session) =
            (self.screen.page.controller.state.selection(), self.screen.page.session());
        let (mut entries, actions) = match selection.item {
            Selection::Node(id) if selection.shows_popover => {
                let menu = NodeMenu::new(&session, id, None, Lang::En);
                ([menu.lab_actions, menu.perspectives].concat(), menu.actions)
            }
            Selection::Message(id) if selection.shows_popover => {
                let message = session.world().message_in_flight(id);
                (
                    Vec::new(),
                    message.map_or_else(Vec::new, |it| message_actions(&session, it, None, Lang::En)),
                )
            }
            _ => return Vec::new(),
        };
        entries.extend(actions.into_iter().map(|it| (it.label, Intent::Act(it.action))));
        entries
    }

    fn controls(&self) -> impl Iterator<Item = &ShownControl> {
        self.screen.page.controller.figure_view().into_iter().flat_map(|view| &view.controls)
    }

    /// Returns the ids of the figure's buttons, and their indices among its controls.
    fn buttons(&self) -> (Vec<String>, Vec<usize>) {
        let buttons = self.controls().filter(|control| matches!(control.kind, ControlKind::Button(_)));
        let session = self.screen.page.session();
        buttons.map(|button| (self.figure.button_id(button, &session), button.index)).unzip()
    }

    /// Returns the options of the figure's switches, with their effects.
    fn options(&self) -> impl Iterator<Item = (&SwitchOption, Intent)> {
        let options = self.controls().flat_map(|control| match &control.kind {
            ControlKind::Switch(options) => &options[..],
            _ => &[],
        });
        options
            .map(|it| (it, Intent::Interact { interaction: it.interaction.clone(), keeps_selection: true }))
    }

    /// Returns the index and the label of each control.
    pub fn labels(&self) -> Vec<(usize, String)> {
        self.controls().map(|it| (it.index, it.label.clone())).collect()
    }

    /// Presses a button, or gives any other control another value, and plays what follows for up to a minute. Returns
    /// whether it could act. A text field keeps its text.
    pub fn operate(&mut self, index: usize) -> bool {
        let Some(control) = self.controls().find(|it| it.index == index).cloned() else { return false };
        let acts = !matches!(control.kind, ControlKind::Button(_))
            || self.figure.perspective_after(index, &self.figure.start).is_some()
            || self.runs().any(|run| match self.figure.plan_press(&control, &run.read(), None).finish() {
                FigurePlan::Moves([moves, _]) => !moves.is_empty(),
                FigurePlan::NeedsReset => true,
            });
        let intent = match control.kind {
            ControlKind::Button(_) => Some(Intent::for_activity(FigurePress(index))),
            ControlKind::Switch(options) => options
                .into_iter()
                .find(|it| !it.is_selected)
                .map(|it| Intent::Interact { interaction: it.interaction, keeps_selection: true }),
            ControlKind::Slider { key, stops } => {
                let current = self.screen.page.session().settings().get(key).map(|it| it.to_string());
                let other = stops.iter().map(ToString::to_string).find(|it| Some(it) != current.as_ref());
                other.map(|value| Intent::AdjustSetting(key, value))
            }
            ControlKind::TextField(_) => return true,
        };
        let Some(intent) = intent else { return false };
        self.sentences = Default::default();
        self.send(intent);
        // Traffic that has been switched on never rests.
        let until_ms = self.screen.page.now_ms + MAX_PLAYBACK_MS;
        while self.screen.page.now_ms < until_ms && self.screen.page.frame() {
            self.listen();
        }
        acts
    }

    /// Returns whether hiding a part changes the picture at any step from the first frame to the cursor.
    pub fn has_part(&self, part: &str) -> bool {
        self.runs().any(|run| {
            let mut session = run.read().fork();
            session.set_perspective(Perspective { seen_by: None, ..session.perspective() });
            (self.figure.start.step().min(session.step())..=session.step()).any(|step| {
                session.seek_step(step);
                let [with, without] = [Vec::new(), vec![part.to_owned()]].map(|hidden_parts| {
                    session.set_focus(Focus { hidden_parts, ..Focus::default() });
                    let scene = diagram::render(&session, &self.screen.options(&session));
                    // A part may only change the wording of a label.
                    Vec::from_iter(scene.marks().map(|mark| match &mark.shape {
                        Shape::Text(text) => text.content.to_string(),
                        _ => String::new(),
                    }))
                });
                with != without
            })
        })
    }

    /// Checks that the node of the `seen-by` line has had the same inputs in both runs.
    fn check_same_inputs(&self) -> Result<(), Failure> {
        let runs = Vec::from_iter(self.runs().map(SessionHandle::read));
        let ([first, second], Some(observer)) = (&runs[..], self.figure.start.perspective().seen_by) else {
            return Err(Failure::invalid("the block needs a “seen-by” line and two runs"));
        };
        match first.first_differing_input_us(second, observer) {
            Some(at_us) => {
                let (name, time) = (first.node_name(observer, Lang::En), format_time(at_us));
                Err(Failure::Unmet(format!("the inputs of {name} first differ at {time}")))
            }
            None => Ok(()),
        }
    }

    /// Follows an instruction of the language of moves.
    fn follow(&mut self, text: &str) -> Result<(), LessonError> {
        self.context.scope.update_names(&self.screen.page.session());
        let instruction = Instruction::parse(text, 0, InstructionContext::Play, &mut self.context.scope)?;
        let (session, mut bindings) = (self.screen.page.session().fork(), self.context.bindings.clone());
        instruction.validate(&session, &self.buttons().0)?;
        instruction.execute(&mut Reader { page: self, session }, &mut bindings)?;
        self.context.bindings = bindings;
        Ok(())
    }
}

/// A figure during one instruction.
struct Reader<'a> {
    page: &'a mut FigurePage,
    /// A copy of the first run, which the controller lends only briefly.
    session: Session,
}

impl Actor for Reader<'_> {
    fn session(&self) -> &Session {
        &self.session
    }

    fn apply(&mut self, actions: &[Action]) -> Result<(), LessonErrorKind> {
        // The page would only show a notice.
        self.session.apply_actions(actions).map_err(LessonErrorKind::Run)?;
        self.page.send(Intent::ActAndPlay(actions.to_vec()));
        Ok(())
    }

    fn play_until(&mut self, predicate: &Predicate) -> Option<Option<NodeId>> {
        if let Some(at_us) = predicate.time_us() {
            self.page.keep_playing_until(|run| run.now_us() >= at_us).ok()?;
            // Playback ends with the run's last event, after which time changes nothing.
            let run = self.page.screen.page.session();
            return (run.now_us() >= at_us || run.world().is_quiescent()).then_some(None);
        }
        let (mut from, mut found) = (self.session.step(), None);
        let is_reached = |run: &Session| {
            found = first_match(run, predicate, from, run.step());
            from = run.step();
            found.is_some()
        };
        self.page.keep_playing_until(is_reached).ok()?;
        let (step, node) = found?;
        // One frame may take several steps.
        if step < from {
            self.page.send(Intent::SeekStep(step));
        }
        self.session = self.page.screen.page.session().fork();
        Some(node)
    }

    fn press(&mut self, id: &str) -> Result<(), LessonErrorKind> {
        let (ids, indices) = self.page.buttons();
        let (index, figure) = (indices[find_button_id(id, &ids)?], &self.page.figure);
        // A button that works at the first frame is spelt correctly.
        if figure.check_targets(index, &figure.start).is_err()
            && self.page.controls().any(|it| it.index == index && !it.is_repair)
        {
            figure.check_targets(index, &self.session).map_err(|error| error.kind)?;
        }
        self.page.send(Intent::for_activity(FigurePress(index)));
        Ok(())
    }

    fn set(&mut self, key: &'static str, value: &str) -> Result<(), LessonErrorKind> {
        let adjust = |key, value: String| (format!("{key} {value}"), Intent::AdjustSetting(key, value));
        let mut offers = Vec::new();
        for control in self.page.controls() {
            match control.kind {
                ControlKind::Slider { key, ref stops } => {
                    offers.extend(stops.iter().map(|it| adjust(key, it.to_string())));
                }
                ControlKind::TextField(key) => offers.push(adjust(key, value.to_owned())),
                ControlKind::Button(_) | ControlKind::Switch(_) => {}
            }
        }
        offers.extend(self.page.options().filter_map(|(option, intent)| match &option.interaction {
            Interaction::Set(key, value) => Some((format!("{key} {value}"), intent)),
            Interaction::Variant(id) => Some((format!("{VARIANT_KEY} {id}"), intent)),
            _ => None,
        }));
        let invalid =
            |what: String| LessonErrorKind::InvalidValue(LocalizedString::from_fn(&|_| what.clone()));
        self.page.send(choose(&format!("{key} {value}"), offers).map_err(invalid)?);
        Ok(())
    }

    fn undo(&mut self) -> Result<(), LessonErrorKind> {
        if !self.session.can_undo() || self.page.runs().count() > 1 {
            return Err(LessonErrorKind::Refused("there is no move that the figure can undo".to_owned()));
        }
        self.page.send(Intent::Undo);
        Ok(())
    }

    fn wait_for_rest(&mut self) -> Result<(), LessonErrorKind> {
        // An `until` has paused playback.
        if !self.page.screen.page.controller.state.narrator_view().is_finished {
            self.page.send(Intent::Play);
        }
        self.page.wait_for_rest().map_err(LessonErrorKind::Refused)
    }
}

impl Subject for FigurePage {
    fn act(&mut self, verb: &str, argument: &str) -> Result<(), Failure> {
        if (verb, argument) == ("indistinguishable", "") {
            return self.check_same_inputs();
        }
        if !matches!((verb, argument), ("until", _) | ("wait", "")) {
            self.sentences = Default::default();
        }
        let verbs = InstructionContext::Play.verbs();
        match verb {
            "choose" => {
                let mut entries = self.menu();
                entries
                    .extend(self.options().map(|(it, intent)| (it.label.get(Lang::En).to_owned(), intent)));
                self.send(choose(argument, entries)?);
            }
            "tap" => self.drag(argument, argument)?,
            "drag" => {
                let (from, to) = argument
                    .split_once(" onto ")
                    .ok_or_else(|| Failure::invalid("expected “drag PLACE onto PLACE”"))?;
                self.drag(from, to)?;
            }
            "reset" if argument.is_empty() => self.send(Intent::Restart),
            "width" => {
                let width_px = argument.parse().ok().filter(|it| (200..=2_000).contains(it));
                self.resize(
                    width_px.ok_or_else(|| Failure::invalid("expected a width from 200 to 2000 pixels"))?,
                );
            }
            _ if verbs.contains(&verb) => {
                self.follow(&format!("{verb} {argument}")).map_err(|error| error.kind)?;
            }
            _ => return Err(Failure::Invalid(format!("expected {}, {OWN_VERBS}", verbs.join(", ")))),
        }
        self.listen();
        Ok(())
    }

    fn wait_for_rest(&mut self) -> Result<(), String> {
        self.play_until(|_| false).map(drop)
    }

    fn watch(&mut self, side: usize, words: &str) -> Result<(), Failure> {
        let query = words.strip_prefix("draws ").map(|query| self.resolve_marks(side, query)).transpose()?;
        let (mut seen, mut is_shown) = (Vec::new(), Ok(false));
        self.play_until(|page| {
            let Some(View { labels, marks, .. }) = page.views().into_iter().nth(side) else { return true };
            let mut items;
            (is_shown, items) = match &query {
                Some(query) => (marks::matches(&marks, query), marks),
                None => (Ok(contains_words(&labels.join(" "), words)), labels),
            };
            items.retain(|item| !seen.contains(item));
            seen.extend(items);
            is_shown != Ok(false)
        })
        .map_err(Failure::Unmet)?;
        if is_shown? {
            Ok(())
        } else {
            Err(Failure::Unmet(format!("the picture came to rest, and had shown only: {}", seen.join(" | "))))
        }
    }

    fn resolve_marks(&self, side: usize, query: &str) -> Result<String, String> {
        marks::with_ids(query, &self.runs().nth(side).ok_or("the block shows only one run")?.read())
    }

    fn views(&self) -> Vec<View> {
        let view = |(run, sentences): (&SessionHandle, &Vec<String>)| {
            let selection = self.screen.page.controller.state.selection().in_picture.clone();
            let options = RenderOptions { selection, ..self.screen.options(&run.read()) };
            View::new(sentences.clone(), &diagram::render(&run.read(), &options))
        };
        self.runs().zip(&self.sentences).map(view).collect()
    }

    fn holds(&mut self, side: usize, condition: &str) -> Result<bool, Failure> {
        let run = self.runs().nth(side).cloned();
        run.map_or(Ok(false), |run| self.context.holds(&run.read(), condition))
    }
}

/// Returns the texts on messages, with their positions.
fn message_labels(scene: &Scene) -> impl Iterator<Item = (String, Point)> {
    scene.marks().filter_map(|mark| match (&mark.shape, mark.hit_target) {
        (Shape::Text(text), HitTarget::Message(_)) => {
            Some((text.content.to_string(), mark.bounds().center()))
        }
        _ => None,
    })
}
