//! No frame is false, even between two steps: every text stays with its object, and none is printed over another.
//!
//! The checks see only the true frames and the pictures that [`Motion`] makes of them.

use std::collections::VecDeque;

use faultscope_framework::render::diagram::{Motion, SETTLING_US, render};
use faultscope_framework::run::opening::seek_start;
use faultscope_framework::run::playback::{Playback, PlaybackTarget, TickOutcome};
use faultscope_scene::{HitTarget, Identity, Layer, Mark, MarkRole, Rect, Scene, Text, overlaps};

use crate::prelude::*;

/// The real time between frames, in microseconds, which gives six for each movement.
const FRAME_US: u64 = 75_000;

/// The real time for which an opening run plays, in microseconds. Its timelines and lists have scrolled by then.
const OPENING_US: u64 = 15_000_000;

/// The sizes of the diagram on a laptop and on a phone.
const SIZES: [(f64, f64); 2] = [(870.0, 511.0), (390.0, 400.0)];

/// The number of true frames that a picture may still show parts of.
const RECENT_FRAMES: usize = (SETTLING_US / FRAME_US) as usize + 2;

/// The number of faults that a failure lists.
const MAX_LISTED: usize = 12;

fn text_of(mark: &Mark) -> Option<&Text> {
    if let Shape::Text(text) = &mark.shape { Some(text) } else { None }
}

fn has_same_identity(one: &Mark, other: &Mark) -> bool {
    (one.identity, one.hit_target) == (other.identity, other.hit_target)
}

/// Returns where a mark is. A text is at its anchor, whatever it says.
fn place(mark: &Mark) -> Rect {
    text_of(mark).map_or_else(|| mark.shape.bounds(), |text| Rect::from_center(text.at, 0.0, 0.0))
}

fn is_filled_body(mark: &Mark) -> bool {
    matches!(mark.shape, Shape::Rect { .. } | Shape::Circle { .. }) && mark.style.fill.is_some()
}

/// Returns the first mark of the object that `marks[index]` belongs to, if it has one.
fn body_of<'a>(marks: &[&'a Mark], index: usize) -> Option<&'a Mark> {
    let text = marks[index];
    let mut siblings = marks.iter().copied().filter(|mark| has_same_identity(mark, text));
    match text.identity.role {
        MarkRole::Plain if text.identity.name != 0 => siblings.next(),
        MarkRole::Plain | MarkRole::Exact if matches!(text.hit_target, HitTarget::Node(_)) => {
            let node = (text.hit_target, Layer::Nodes, Identity::default());
            marks.iter().copied().find(|mark| (mark.hit_target, mark.layer, mark.identity) == node)
        }
        MarkRole::Plain => None,
        _ => marks[..index]
            .iter()
            .copied()
            .rfind(|mark| has_same_identity(mark, text) && text_of(mark).is_none()),
    }
}

/// Returns whether the text `shown` in `picture` is where the true frame `marks` puts its text at `index`: in the
/// same place, or in the same place on its object.
fn is_with_its_object(shown: &Mark, picture: &Scene, marks: &[&Mark], index: usize) -> bool {
    let (text, at) = (marks[index], place(shown).center());
    if at == place(text).center() {
        // The shape that the text is written on must not have moved away from under it.
        let is_base = |base: &&Mark| is_filled_body(base) && base.bounds().contains_rect(text.bounds());
        let base = index.checked_sub(1).map(|index| marks[index]).filter(is_base);
        let Some(base) = base.filter(|base| base.identity.name != 0) else { return true };
        let mut copies = picture.marks().filter(|mark| has_same_identity(mark, base)).peekable();
        return copies.peek().is_none() || copies.any(|copy| copy.bounds().intersects(shown.bounds()));
    }
    let Some(body) = body_of(marks, index) else { return false };
    let offset = place(text).center() - place(body).center();
    let scale = text_of(shown)
        .zip(text_of(text))
        .map_or(1.0, |(shown, text)| shown.text_style.size / text.text_style.size);
    let rescaling = f64::from((scale - 1.0).abs()) * text.bounds().width.max(text.bounds().height);
    picture.marks().filter(|mark| has_same_identity(mark, body)).any(|copy| {
        let (from, to) = (place(copy), place(body));
        let error = at - from.center() - offset;
        // A text keeps its place relative to the edges of a body that changes its size.
        let is_close = |error: f64, growth: f64| error.abs() <= growth.abs() / 2.0 + rescaling + 0.5;
        is_close(error.x, from.width - to.width) && is_close(error.y, from.height - to.height)
    })
}

/// Describes each text of `picture` that none of the `recent` true frames has at that object.
pub fn false_texts(picture: &Scene, recent: &[&Scene]) -> Vec<String> {
    let frames: Vec<Vec<&Mark>> = recent.iter().rev().map(|scene| scene.marks().collect()).collect();
    let mut faults = Vec::new();
    // The labels of messages have their own checks.
    for shown in picture.marks().filter(|mark| !matches!(mark.hit_target, HitTarget::Message(_))) {
        let Some(text) = text_of(shown) else { continue };
        let is_true = frames.iter().any(|marks| {
            marks.iter().enumerate().any(|(index, mark)| {
                text_of(mark).is_some_and(|other| other.content == text.content)
                    && has_same_identity(mark, shown)
                    && is_with_its_object(shown, picture, marks, index)
            })
        });
        if !is_true {
            faults.push(format!(
                "“{}” at {:.0}, {:.0} is not with its object",
                text.content, text.at.x, text.at.y
            ));
        }
    }
    faults
}

/// Describes each pair of texts that are printed over each other in `picture`, but not in the true frame. A text on
/// an opaque body may pass over another.
pub fn overprinted_texts(picture: &Scene, scene: &Scene) -> Vec<String> {
    let mut pairs = overlaps(picture);
    if pairs.is_empty() {
        return Vec::new();
    }
    let (marks, true_pairs): (Vec<&Mark>, _) = (picture.marks().collect(), overlaps(scene));
    let find = |content: &str| -> Vec<usize> {
        (0..marks.len())
            .filter(|&index| text_of(marks[index]).is_some_and(|text| text.content == content))
            .collect()
    };
    let is_overprinted = |lower: usize, upper: usize| {
        let bounds = marks[upper].bounds();
        let covers = |body: &&Mark| {
            is_filled_body(body) && body.style.opacity >= 0.95 && body.bounds().contains(bounds.center())
        };
        lower < upper
            && marks[lower].bounds().inflated(-0.5).intersects(bounds)
            && !marks[lower..upper].iter().any(covers)
    };
    pairs.retain(|pair| {
        !true_pairs.contains(pair)
            && find(&pair.0)
                .into_iter()
                .any(|lower| find(&pair.1).into_iter().any(|upper| is_overprinted(lower, upper)))
    });
    pairs.iter().map(|(lower, upper)| format!("“{upper}” is printed over “{lower}”")).collect()
}

/// Paints frames as the page does, and collects what is wrong with them.
struct Viewer {
    options: RenderOptions,
    motion: Motion,
    recent: VecDeque<Scene>,
    /// The number of pictures that differed from their true frames.
    transitions: usize,
    faults: Vec<String>,
}

impl Viewer {
    fn new((width, height): (f64, f64)) -> Self {
        let class = ScreenClass::from_size(width, height);
        Self {
            options: RenderOptions { width, height, class, is_paused: false, ..RenderOptions::default() },
            motion: Motion::default(),
            recent: VecDeque::new(),
            transitions: 0,
            faults: Vec::new(),
        }
    }

    fn paint(&mut self, session: &Session, place: &str) {
        self.options.now_us = session.now_us();
        if self.recent.len() == RECENT_FRAMES {
            self.recent.pop_front();
        }
        self.recent.push_back(render(session, &self.options));
        let recent: Vec<&Scene> = self.recent.iter().collect();
        let scene = recent[recent.len() - 1];
        let picture = self.motion.advance(scene, session.cursor_position(), Some(FRAME_US));
        if self.motion.is_moving() {
            self.transitions += 1;
            for fault in [false_texts(&picture, &recent), overprinted_texts(&picture, scene)].concat() {
                self.faults.push(format!(
                    "{place} at width {}, run step {}: {fault}",
                    self.options.width,
                    session.step()
                ));
            }
        }
    }
}

/// Plays until playback pauses and the pictures are at rest, or for `max_us` of real time.
fn play(session: &mut Session, target: PlaybackTarget, max_us: u64, viewers: &mut [Viewer], place: &str) {
    let mut playback = Playback::default();
    playback.set_paced(true);
    playback.set_target(target);
    let mut painted = None;
    for _ in 0..max_us / FRAME_US {
        let is_playing = playback.advance_by(session, FRAME_US, 50_000) == TickOutcome::Advanced;
        let state = Some((session.cursor_position(), session.focus().clone()));
        // Rendering is slow, and the picture stands still while a sentence is read.
        for viewer in viewers.iter_mut().filter(|viewer| state != painted || viewer.motion.is_moving()) {
            viewer.motion.emphasize(playback.emphasis(session));
            viewer.paint(session, place);
        }
        painted = state;
        if !is_playing && !viewers.iter().any(|viewer| viewer.motion.is_moving()) {
            return;
        }
    }
}

fn assert_true_frames(viewers: &[Viewer]) {
    let faults: Vec<&str> = viewers.iter().flat_map(|viewer| &viewer.faults).map(String::as_str).collect();
    assert!(
        faults.is_empty(),
        "{} faults:\n{}",
        faults.len(),
        faults[..faults.len().min(MAX_LISTED)].join("\n")
    );
}

pub fn opening_shows_no_false_frame(lab: &'static Lab) {
    let mut session = open_link(lab, lab.opening).expect("the opening should be valid");
    seek_start(&mut session);
    session.discard_future();
    let mut viewers = SIZES.map(Viewer::new);
    play(&mut session, PlaybackTarget::Continuous, OPENING_US, &mut viewers, lab.id);
    assert_true_frames(&viewers);
    assert!(!crate::is_reference(lab) || viewers.iter().all(|viewer| viewer.transitions > 0));
}

pub fn core_lessons_show_no_false_frame(lab: &'static Lab) {
    let mut viewers: Vec<Viewer> = SIZES.into_iter().take(by_tier(1, 2)).map(Viewer::new).collect();
    for source in lab.lessons.iter().filter(|source| source.is_core) {
        let lesson = Lesson::parse(source.text).expect("the lesson should parse");
        let (mut session, mut player) = Player::new(lab, &lesson).expect("the lesson should open");
        viewers.iter_mut().for_each(|viewer| viewer.motion = Motion::default());
        for (step, number) in lesson.steps.iter().zip(1..) {
            player.next(&mut session).expect("the step should play");
            for Viewer { options, .. } in &mut viewers {
                options.is_dashboard = step.hides_diagram;
                options.masked_nodes = player.masked_nodes();
                options.masked_parts = player.masked_parts();
            }
            let target = PlaybackTarget::Transition(player.transition(&mut session).with_lead_in());
            play(
                &mut session,
                target,
                u64::MAX,
                &mut viewers,
                &format!("{}/{} step {number}", lab.id, lesson.id),
            );
        }
    }
    assert_true_frames(&viewers);
    assert!(!crate::is_reference(lab) || viewers.iter().all(|viewer| viewer.transitions > 0));
}
