//! Plays lessons on a virtual clock, and checks in the painted pictures that their messages can be identified.

use faultscope_framework::render::diagram::{Motion, render};
use faultscope_framework::run::pacing::{CursorTransition, MIN_CUE_US};
use faultscope_scene::{HitTarget, Scene};
use faultscope_sim::{DeliveryOutcome, NetworkPartition};

use crate::prelude::*;
use crate::testing::texts_of;

const FRAME_US: u64 = 50_000;

/// The sizes of the diagram during a lesson, on a laptop and on a phone.
const SIZES: [(f64, f64); 2] = [(870.0, 511.0), (390.0, 354.0)];

/// For how long the viewer could see one foreground message that is not dimmed. Times are real, in microseconds.
#[derive(Default)]
pub struct Sighting {
    name: &'static str,
    /// The time in flight, apart from any for which the cursor stood at its departure.
    traveling_us: u64,
    visible_us: u64,
    /// The texts that its token had, in order and without repetitions.
    forms: Vec<String>,
}

/// What the viewer saw of one step.
#[derive(Default)]
pub struct Viewing {
    pub messages: BTreeMap<u64, Sighting>,
    /// For each type, the real time for which one was travelling and for which one was identified, in microseconds.
    types: BTreeMap<&'static str, (u64, u64)>,
}

impl Viewing {
    fn of(session: &mut Session, transition: &CursorTransition, (width, height): (f64, f64)) -> Self {
        let (mut viewing, mut motion, mut elapsed_us) = (Self::default(), Motion::default(), 0);
        let (mut scene, mut rendered) = (Scene::default(), None);
        while !transition.seek(session, elapsed_us) {
            motion.emphasize(transition.emphasis(session, elapsed_us));
            elapsed_us += FRAME_US;
            if session.world().messages_in_flight().next().is_none() {
                motion = Motion::default();
                continue;
            }
            let (class, now_us) = (ScreenClass::from_size(width, height), session.now_us());
            let options =
                RenderOptions { width, height, class, now_us, is_paused: false, ..RenderOptions::default() };
            // The true frame stands still while a sentence is read.
            let state = Some((session.cursor_position(), session.focus().clone()));
            if state != rendered {
                scene = render(session, &options);
                rendered = state;
            }
            viewing.add(session, &motion.advance(&scene, session.cursor_position(), Some(FRAME_US)));
        }
        viewing
    }

    fn add(&mut self, session: &Session, picture: &Scene) {
        let (world, focus) = (session.world(), session.focus());
        let mut types: BTreeMap<&str, (bool, bool)> = BTreeMap::new();
        for message in world.messages_in_flight().filter(|message| !message.waiting) {
            let style = focus.message_style(session.variant(), world, message, Lang::En.into());
            if style.is_background || !focus.follows_message(message) {
                continue;
            }
            let marks = || picture.marks().filter(|mark| mark.hit_target == HitTarget::Message(message.id));
            // A partition that begins behind a message ends its flight at once, in a cross.
            let has_overtaken =
                |it: &NetworkPartition| it.blocks(message.from, message.to) && it.since_us > message.sent_us;
            if message.outcome == DeliveryOutcome::Partitioned
                && world.partitions().iter().any(has_overtaken)
                && marks().next().is_none()
            {
                continue;
            }
            let mut texts = texts_of(marks().filter(|mark| mark.is_token()));
            // A duplicate has the id of its original.
            texts.dedup();
            let (name, form) = (message.body.name(), texts.join(" "));
            let is_traveling = message.sent_us < session.now_us() || world.is_manual();
            let is_identified = match style.label.as_str() {
                "" => !form.is_empty(),
                _ => texts_of(marks()).contains(&style.label),
            };
            let seen = types.entry(name).or_default();
            *seen = (seen.0 || is_traveling, seen.1 || is_identified);
            let sighting =
                self.messages.entry(message.id).or_insert_with(|| Sighting { name, ..Sighting::default() });
            sighting.traveling_us += FRAME_US * u64::from(is_traveling);
            sighting.visible_us += FRAME_US * u64::from(marks().next().is_some());
            if !form.is_empty() && sighting.forms.last() != Some(&form) {
                sighting.forms.push(form);
            }
        }
        for (name, (is_traveling, is_identified)) in types {
            let (traveling_us, identified_us) = self.types.entry(name).or_default();
            *traveling_us += FRAME_US * u64::from(is_traveling);
            *identified_us += FRAME_US * u64::from(is_identified);
        }
    }

    /// Describes what was in flight for long enough but could not be seen or read. The pacing checks cover the rest.
    fn faults(&self) -> Vec<String> {
        let is_short = |traveling_us, seen_us| traveling_us >= MIN_CUE_US && seen_us < MIN_CUE_US;
        let mut faults = Vec::new();
        for (name, &(traveling_us, identified_us)) in &self.types {
            if is_short(traveling_us, identified_us) {
                faults.push(format!("{name} is labelled for {} ms", identified_us / 1_000));
            }
        }
        for Sighting { name, traveling_us, visible_us, forms } in self.messages.values() {
            if is_short(*traveling_us, *visible_us) {
                faults.push(format!("{name} is visible for {} ms", visible_us / 1_000));
            }
            if forms.iter().enumerate().any(|(index, form)| forms[..index].contains(form)) {
                faults.push(format!("{name} flickers: {forms:?}"));
            }
        }
        faults.dedup();
        faults
    }
}

/// Plays every step at each size. Returns a description of each, with what was seen of it.
pub fn view_lesson(lab: &'static Lab, text: &str) -> Vec<(String, Viewing)> {
    let lesson = Lesson::parse(text).expect("the lesson should parse");
    let (mut session, mut player) = Player::new(lab, &lesson).expect("the lesson should open");
    let mut viewings = Vec::new();
    for (step, number) in lesson.steps.iter().zip(1..) {
        player.next(&mut session).expect("the step should play");
        for size in SIZES.into_iter().filter(|_| !step.hides_diagram) {
            let transition = player.transition(&mut session);
            let place = format!("{}/{} step {number} at width {}", lab.id, lesson.id, size.0);
            viewings.push((place, Viewing::of(&mut session, &transition, size)));
        }
    }
    viewings
}

pub fn assert_legible(viewings: &[(String, Viewing)]) {
    let describe = |(place, viewing): &(String, Viewing)| {
        let faults = viewing.faults();
        (!faults.is_empty()).then(|| format!("{place}: {}", faults.join("; ")))
    };
    let faults: Vec<String> = viewings.iter().filter_map(describe).collect();
    assert!(faults.is_empty(), "\n{}", faults.join("\n"));
}

pub fn lessons_label_their_messages(lab: &'static Lab) {
    let lessons = lab.lessons.iter();
    assert_legible(&lessons.flat_map(|source| view_lesson(lab, source.text)).collect::<Vec<_>>());
}
