//! Plays moves at 60 frames a second, and checks each token from one painted picture to the next.

use std::collections::BTreeMap;

use faultscope_framework::render::diagram::Motion;
use faultscope_framework::run::pacing::Subject;
use faultscope_lab::control::ControlKind;
use faultscope_scene::{HitTarget, Point, Scene, Shape};

use crate::narrator::play;
use crate::prelude::*;

/// The sizes of the diagram on a laptop and on a phone.
const SIZES: [(f64, f64); 2] = [(870.0, 511.0), (390.0, 400.0)];
/// The number of frames for which a move is watched.
const FRAMES: u32 = 600;
/// The dimming below which a token counts as lit.
const MAX_LIT_DIMMING: f32 = 0.5;
/// The least distance that a lit token covers in a frame, in pixels.
const MIN_STEP_PX: f64 = 0.1;
/// The largest change of that distance from one frame to the next: a share of it, and some pixels.
const MAX_STEP_CHANGE: (f64, f64) = (0.25, 0.5);

/// A screen that paints what the page does during playback.
struct Film {
    screen: Screen,
    motion: Motion,
    motion_time_us: Option<u64>,
}

impl Film {
    fn new(mut page: Page, size: (f64, f64)) -> Self {
        page.frame_ms = 1_000.0 / 60.0;
        let mut film =
            Self { screen: Screen::new(page, size), motion: Motion::default(), motion_time_us: None };
        film.next_picture();
        film
    }

    /// Delivers a frame if one is requested, and returns the picture.
    fn next_picture(&mut self) -> Scene {
        self.screen.page.frame();
        self.screen.paint();
        let (controller, session) = (&self.screen.page.controller, self.screen.page.session());
        let before_us = std::mem::replace(&mut self.motion_time_us, controller.state.motion_time_us());
        let elapsed_us = self.motion_time_us.map(|now_us| now_us - before_us.unwrap_or(now_us));
        self.motion.emphasize(controller.state.playback().emphasis(&session));
        self.motion.advance(&self.screen.surface.scene, session.cursor_position(), elapsed_us).into_owned()
    }

    /// Returns the centre of each lit token whose message is neither held nor waiting.
    fn lit_tokens(&self, picture: &Scene) -> BTreeMap<u64, Point> {
        let (session, mut tokens) = (self.screen.page.session(), BTreeMap::new());
        for mark in picture.marks().filter(|mark| mark.is_token() && mark.style.dimming < MAX_LIT_DIMMING) {
            if let (HitTarget::Message(id), Shape::Rect { rect, .. }) = (mark.hit_target, &mark.shape)
                && let Some(message) = session.world().message_in_flight(id)
                && !message.held
                && message.arrives_us >= session.now_us()
                && !session.world().is_manual()
            {
                tokens.entry(id).or_insert_with(|| rect.center());
            }
        }
        tokens
    }

    /// Watches the next frames, and describes the first in which a lit token stalls or changes speed abruptly.
    fn first_fault(&mut self, frames: u32) -> Option<String> {
        let mut earlier: [BTreeMap<u64, Point>; 2] = Default::default();
        for frame in 0..frames {
            if !self.screen.page.is_frame_requested() {
                break;
            }
            let picture = self.next_picture();
            let page = &self.screen.page;
            let is_exempt =
                !page.is_playing() || page.controller.state.fast_forward().is_some() || is_reading(page);
            let tokens = if is_exempt { BTreeMap::new() } else { self.lit_tokens(&picture) };
            for (id, at) in &tokens {
                let Some(previous) = earlier[1].get(id) else { continue };
                let step = at.distance(*previous);
                let step_before = earlier[0].get(id).map_or(step, |first| first.distance(*previous));
                let max_change = MAX_STEP_CHANGE.0 * step.max(step_before) + MAX_STEP_CHANGE.1;
                if step < MIN_STEP_PX || (step - step_before).abs() > max_change {
                    let name = page.session().world().message_in_flight(*id).map(|it| it.body.name());
                    return Some(format!(
                        "frame {frame}: {name:?} moves {step_before:.2} px, then {step:.2} px"
                    ));
                }
            }
            earlier = [std::mem::take(&mut earlier[1]), tokens];
        }
        None
    }
}

/// Returns whether a lesson's picture stands still so that its text can be read.
fn is_reading(page: &Page) -> bool {
    let playback = page.controller.state.playback();
    playback.transition().is_some_and(|transition| {
        let subject = transition.subject_at(playback.elapsed_us());
        matches!(subject, Some(Subject::LeadIn | Subject::Reading | Subject::Hold))
            || page.session().cursor_position() == transition.end()
    })
}

/// Presses each button in *Play*, crashes two nodes and isolates one. Describes what is not smooth.
fn faults_of_moves(link: &str) -> Vec<String> {
    let start = play(link);
    let session = start.session();
    let controls = session.variant().controls(session.world(), session.settings());
    let buttons = (0..controls.len()).filter(|&index| matches!(controls[index].kind, ControlKind::Button(_)));
    let first_nodes = || session.world().nodes().take(2).map(|node| node.id);
    let isolation =
        first_nodes().last().map(|id| Action::Partition { from: vec![id], to: Vec::new(), one_way: false });
    let faults = first_nodes().map(Action::crash).chain(isolation);
    let mut problems = Vec::new();
    for intent in buttons.map(Intent::Press).chain(faults.map(Intent::Act)) {
        for size in SIZES {
            let mut film = Film::new(play(link), size);
            film.screen.page.send(intent.clone());
            let problem = film.first_fault(FRAMES);
            problems
                .extend(problem.map(|problem| format!("{link}, {intent:?}, width {}: {problem}", size.0)));
        }
    }
    problems
}

#[test]
#[ignore = "slow"]
fn lit_tokens_move_smoothly_in_play() {
    let variants = |lab: &Lab| {
        let ids = lab.variants.iter().map(|variant| format!("{}:{}", lab.id, variant.info().id));
        // The three main labs are played in all their variants.
        ids.take(if ["raft", "ring", "commit"].contains(&lab.id) { usize::MAX } else { 1 })
            .collect::<Vec<_>>()
    };
    let links = LABS.iter().filter(|lab| is_swept(lab.id)).flat_map(|lab| variants(lab));
    let problems: Vec<String> = links.flat_map(|link| faults_of_moves(&link)).collect();
    assert!(problems.is_empty(), "\n{}", problems.join("\n"));
}

#[test]
#[ignore = "slow"]
fn lit_tokens_move_smoothly_in_core_lessons() {
    let mut problems = Vec::new();
    for lab in LABS.iter().filter(|lab| is_swept(lab.id)) {
        let lessons = lessons_of(lab).zip(lab.lessons).filter(|(_, source)| source.is_core);
        for (lesson, _) in lessons {
            let mut film = Film::new(Page::open(&lesson_link(&lesson, 0)), SIZES[0]);
            for (step, number) in lesson.steps.iter().zip(1..).take_while(|(step, _)| step.goal.is_none()) {
                let problem = film.first_fault(u32::MAX).filter(|_| !step.hides_diagram);
                problems.extend(
                    problem.map(|problem| format!("{}/{} step {number}: {problem}", lab.id, lesson.id)),
                );
                film.screen.page.settle();
                film.screen.page.leave_step();
            }
        }
    }
    assert!(problems.is_empty(), "\n{}", problems.join("\n"));
}

/// Makes a move, and returns the node and the number of frames of each stop for which other nodes are dimmed.
fn deciding_stops(link: &str, button: usize) -> Vec<(NodeId, u32)> {
    let mut film = Film::new(play(link), SIZES[0]);
    film.screen.page.send(Intent::Press(button));
    let mut lit_nodes = Vec::new();
    for _ in 0..FRAMES {
        let picture = film.next_picture();
        let page = &film.screen.page;
        let lit_node = page.controller.state.playback().emphasis(&page.session()).lit_node;
        assert!(lit_node.is_none() || film.lit_tokens(&picture).is_empty(), "{link}: a token competes");
        lit_nodes.push(lit_node);
    }
    lit_nodes.chunk_by(PartialEq::eq).filter_map(|frames| Some((frames[0]?, frames.len() as u32))).collect()
}

#[test]
fn deciding_event_of_each_main_lab_gets_about_a_second_to_itself() {
    // The ring's second button removes n3, whose keys go to n2.
    for (link, button, node) in
        [("raft", 0, 2), ("commit", 0, 1), ("ring", 0, 4), ("ring", 1, 2), ("election", 0, 4)]
    {
        let stops = deciding_stops(link, button);
        assert!(matches!(stops[..], [(lit, 48..=78)] if lit == NodeId::server(node)), "{link}: {stops:?}");
    }
}
