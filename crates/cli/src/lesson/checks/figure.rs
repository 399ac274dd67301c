//! Uses a figure through the page's own controller, on a virtual clock.

use std::rc::Rc;

use faultscope_controller::intent::{Intent, Selection};
use faultscope_controller::session_handle::SessionHandle;
use faultscope_controller::view::diagram::geometry::node_centers;
use faultscope_controller::view::diagram::surface::{Pointer, Surface, SurfaceEvent};
use faultscope_controller::view::panels::context_actions::{NodeMenu, message_actions};
use faultscope_controller::{Controller, Effect, Environment, Input};
use faultscope_framework::render::diagram;
use faultscope_framework::run::session::CursorPosition;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::control::ControlKind;
use faultscope_lab::i18n::describe_syntax_error_kind;
use faultscope_lab::units::parse_duration_us;
use faultscope_lesson::block::Figure;
use faultscope_scene::{HitTarget, Point, Scene, Shape};
use faultscope_sim::Action;

use super::marks;
use super::subject::{PICTURE_SIZE, Subject, View, choose, contains_words, holds_in};
use crate::prelude::*;
use crate::run::render_options;

/// The time between frames, in milliseconds.
const FRAME_MS: f64 = 50.0;
/// The time within which a figure must come to rest after a move, in milliseconds.
const MAX_PLAYBACK_MS: f64 = 60_000.0;

const INSTRUCTIONS: &str =
    "press, choose, set, tap, drag, do, reset, play, width, watch, says, shows, draws or assert";

/// A figure, and the reader's mouse on the picture of its first run.
pub(super) struct FigurePage {
    controller: Controller,
    surface: Surface,
    /// The position of the first frame.
    start: CursorPosition,
    width_px: u32,
    now_ms: f64,
    is_frame_requested: bool,
    /// Each run's sentences since the latest move.
    sentences: [Vec<String>; 2],
}

impl FigurePage {
    pub(super) fn new(figure: Rc<Figure>) -> Result<Self, String> {
        let environment = Environment { is_embedded: true, ..Environment::default() };
        let (mut controller, mut effects) =
            Controller::new(SessionHandle::new(figure.start.fork()), None, environment);
        effects.extend(controller.show_figure(figure));
        let start = controller.session().read().cursor_position();
        let mut page = Self {
            controller,
            surface: Surface::default(),
            start,
            width_px: PICTURE_SIZE.0,
            now_ms: 0.0,
            is_frame_requested: false,
            sentences: Default::default(),
        };
        page.observe(&effects);
        page.wait_for_rest()?;
        Ok(page)
    }

    fn send(&mut self, input: Input) {
        let effects = self.controller.handle(input);
        self.observe(&effects);
    }

    /// Records the current sentences, and whether playback continues.
    fn observe(&mut self, effects: &[Effect]) {
        let view = self.controller.figure_view().cloned().unwrap_or_default();
        for (said, sentence) in self.sentences.iter_mut().zip([Some(view.sentence), view.other_sentence]) {
            said.extend(sentence);
            said.dedup();
        }
        if let Some(latest) =
            effects.iter().rfind(|it| matches!(it, Effect::RequestFrame | Effect::CancelFrame))
        {
            self.is_frame_requested = matches!(latest, Effect::RequestFrame);
        }
    }

    /// Delivers frames until `is_reached` holds or the figure rests, and returns whether it holds.
    fn play_until(&mut self, mut is_reached: impl FnMut(&Self) -> bool) -> Result<bool, String> {
        let until_ms = self.now_ms + MAX_PLAYBACK_MS;
        while self.now_ms < until_ms {
            if is_reached(self) {
                return Ok(true);
            }
            if self.controller.waits_for_menu() || !std::mem::take(&mut self.is_frame_requested) {
                return Ok(false);
            }
            self.now_ms += FRAME_MS;
            self.send(Input::Frame(self.now_ms));
        }
        Err("the figure is still playing after a minute".to_owned())
    }

    /// Presses *Play*, and pauses after this much virtual time.
    fn play_for(&mut self, duration_us: u64) -> Result<(), String> {
        self.wait_for_rest()?;
        let now_us = |page: &Self| page.controller.session().read().now_us();
        let until_us = now_us(self).saturating_add(duration_us);
        self.send(Input::Intent(Intent::TogglePlay));
        self.play_until(|page| now_us(page) >= until_us)?;
        self.send(Input::Intent(Intent::Pause));
        Ok(())
    }

    fn runs(&self) -> impl Iterator<Item = &SessionHandle> {
        [self.controller.session()].into_iter().chain(self.controller.comparison().map(|it| &it.handle))
    }

    fn options(&self, session: &Session) -> RenderOptions {
        let (width, height) = (self.width_px, PICTURE_SIZE.1);
        RenderOptions {
            now_us: session.now_us(),
            accepts_gestures: true,
            figure: self.controller.figure_phase(),
            selection: self.controller.selection().in_picture.clone(),
            ..render_options(Some((width / self.runs().count() as u32, height)), Lang::En)
        }
    }

    /// Brings the surface's frame to the cursor.
    fn paint(&mut self) {
        let session = self.controller.session().read();
        self.surface.accepts_drags = self.controller.accepts_drags();
        self.surface.render((&*session).into(), self.options(&session));
    }

    /// Returns the position of a hotspot, node or message, or of a point such as `50% 10%`.
    fn locate(&self, place: &str) -> Result<Point, String> {
        let (scene, session) = (&self.surface.scene, self.controller.session().read());
        let fraction = |text: &str| {
            Some(f64::from(text.strip_suffix('%')?.parse::<u8>().ok().filter(|it| *it <= 100)?) / 100.0)
        };
        if let Some((x, y)) = place.split_once(' ').and_then(|(x, y)| fraction(x).zip(fraction(y))) {
            return Ok(scene.viewport().at(x, y));
        }
        let hotspots = self.surface.listed_hotspots().map(|it| (it.hotspot.label.clone(), it.target()));
        let nodes = node_centers(scene).into_iter().map(|(id, at)| (session.node_name(id, Lang::En), at));
        choose(place, hotspots.chain(nodes).chain(message_labels(scene)).collect())
    }

    /// Presses the mouse at one place, and releases it at another. A tap has the same two.
    fn drag(&mut self, from: &str, to: &str) -> Result<(), String> {
        self.paint();
        let (from, to) = (self.locate(from)?, self.locate(to)?);
        self.send_pointer(from, Surface::on_press);
        self.send_pointer(to, Surface::on_move);
        self.send_pointer(to, |surface, pointer| Some(surface.on_release(pointer)));
        Ok(())
    }

    fn send_pointer(&mut self, at: Point, handle: fn(&mut Surface, Pointer) -> Option<SurfaceEvent>) {
        let pointer = Pointer { at, is_touch: false, now_ms: self.now_ms };
        if let Some(SurfaceEvent::Input(input)) = handle(&mut self.surface, pointer) {
            self.send(input);
        }
        self.paint();
    }

    /// Returns the entries of the open menu of a node or message, with their effects.
    fn menu(&self) -> Vec<(String, Intent)> {
        let (selection, session) = (self.controller.selection(), self.controller.session().read());
        let (mut entries, actions) = match selection.item {
            Selection::Node(id) if selection.shows_popover => {
                let menu = NodeMenu::new(&session, id, None, Lang::En);
                (menu.lab_actions, menu.actions)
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

    /// Returns the arguments of `verb` that the figure's controls offer, with their effects. A field accepts any text.
    fn offers(&self, verb: &str, text: &str) -> Vec<(String, Intent)> {
        let mut offers = if verb == "choose" { self.menu() } else { Vec::new() };
        let set = |key, value: String| (format!("{key} {value}"), Intent::AdjustSetting(key, value));
        for control in self.controller.figure_view().into_iter().flat_map(|view| view.controls.clone()) {
            match (verb, control.kind) {
                ("press", ControlKind::Button(_)) => {
                    offers.push((control.label, Intent::PressInFigure(control.index)));
                }
                ("choose", ControlKind::Switch(options)) => {
                    offers.extend(options.into_iter().map(|option| {
                        let intent =
                            Intent::Interact { interaction: option.interaction, keeps_selection: true };
                        (option.label.get(Lang::En).to_owned(), intent)
                    }));
                }
                ("set", ControlKind::Slider { key, stops }) => {
                    offers.extend(stops.iter().map(|stop| set(key, stop.to_string())));
                }
                ("set", ControlKind::TextField(key)) => {
                    let session = self.controller.session().read();
                    let setting = session.schema().iter().find(|setting| setting.key == key);
                    let intent = setting.map(|setting| Intent::AdjustSetting(key, setting.encode_text(text)));
                    offers.extend(intent.map(|intent| (format!("{key} {text}"), intent)));
                }
                _ => {}
            }
        }
        offers
    }
}

impl Subject for FigurePage {
    fn act(&mut self, verb: &str, argument: &str) -> Result<(), String> {
        self.sentences = Default::default();
        let intent = match verb {
            "press" | "choose" | "set" => {
                choose(argument, self.offers(verb, argument.split_once(' ').unwrap_or_default().1))?
            }
            "tap" => return self.drag(argument, argument),
            "drag" => {
                let (from, to) = argument.split_once(" onto ").ok_or("expected “drag PLACE onto PLACE”")?;
                return self.drag(from, to);
            }
            "reset" => Intent::Restart,
            "play" => {
                return self.play_for(parse_duration_us(argument).ok_or("expected a duration, such as 5s")?);
            }
            "width" => {
                let width_px = argument.parse().ok().filter(|it| (200..=2_000).contains(it));
                self.width_px = width_px.ok_or("expected a width from 200 to 2000 pixels")?;
                self.observe(&[]);
                return Ok(());
            }
            "do" => Intent::Act(
                Action::parse(argument).map_err(|kind| describe_syntax_error_kind(&kind, Lang::En))?,
            ),
            _ => {
                return Err(format!("expected {INSTRUCTIONS}"));
            }
        };
        self.send(Input::Intent(intent));
        Ok(())
    }

    fn wait_for_rest(&mut self) -> Result<(), String> {
        self.play_until(|_| false).map(drop)
    }

    fn watch(&mut self, side: usize, words: &str) -> Result<(), String> {
        let (mut seen, mut is_shown) = (Vec::new(), Ok(false));
        self.play_until(|page| {
            let Some(View { labels, marks, .. }) = page.views().into_iter().nth(side) else { return true };
            let mut items;
            (is_shown, items) = match words.strip_prefix("draws ") {
                Some(query) => (marks::matches(&marks, query), marks),
                None => (Ok(contains_words(&labels.join(" "), words)), labels),
            };
            items.retain(|item| !seen.contains(item));
            seen.extend(items);
            is_shown != Ok(false)
        })?;
        if is_shown? {
            Ok(())
        } else {
            Err(format!("the picture came to rest, and had shown only: {}", seen.join(" | ")))
        }
    }

    fn views(&self) -> Vec<View> {
        let view = |(run, sentences): (&SessionHandle, &Vec<String>)| {
            View::new(sentences.clone(), &diagram::render(&run.read(), &self.options(&run.read())))
        };
        self.runs().zip(&self.sentences).map(view).collect()
    }

    fn holds(&self, side: usize, predicate: &str) -> Result<bool, String> {
        self.runs().nth(side).map_or(Ok(false), |run| holds_in(&run.read(), self.start, predicate))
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
