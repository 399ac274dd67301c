//! The frames and captions of an animation, from which the SVG, the GIF and the video are all made.

use std::collections::VecDeque;
use std::ops::RangeInclusive;

use faultscope_framework::render::diagram;
use faultscope_framework::render::diagram::Motion;
use faultscope_framework::render::spacetime::TimeWindow;
use faultscope_framework::run::pacing::{CursorTransition, Emphasis, FastForward, Pace};
use faultscope_framework::run::session::Session;
use faultscope_lab::Lab;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::i18n::fill;
use faultscope_lab::units::format_millis;
use faultscope_lesson::language::sentence::reading_us;
use faultscope_lesson::{Lesson, LessonError, MAX_UNTIL_STEPS, PlayedBeat, Player};
use faultscope_scene::{ColorToken, HitTarget, Identity, Layer, Point, Rect, Scene, Style, TextStyle};
use futures_lite::future::{block_on, yield_now};

use super::{AnimationError, AnimationOptions, FRAME_DURATIONS_MS, MAX_ANIMATION_FRAMES};
use crate::credit::{CREDIT_HEIGHT, Credit};
use crate::{STEPS_PER_YIELD, strings, with_assumption_note};

/// The height of the progress bar below the diagram, in pixels.
const PROGRESS_BAR_HEIGHT: f64 = 24.0;
/// The time for which the last frame of a step stays, besides any reading, in microseconds.
const STEP_END_US: u64 = 1_000_000;
/// The size of a caption's font, in pixels.
const CAPTION_FONT_SIZE: f32 = 16.0;
/// The distance between the lines of a caption, in pixels.
const CAPTION_LINE_HEIGHT: f64 = 22.0;
/// The space left and right of text below the diagram, in pixels.
const TEXT_MARGIN: f64 = 16.0;

/// A picture, and the time for which it stays.
pub struct Picture {
    /// The diagram, above its caption or clock.
    pub scene: Scene,
    /// The duration, in frames of [`Timeline::frame_ms`]. It is at least 1.
    pub frames: u32,
}

/// An iterator over the pictures of a run or lesson. Each is rendered when it is requested.
pub struct Timeline {
    sections: Vec<Section>,
    /// The shots that have not ended.
    shots: VecDeque<Shot>,
    /// The true frame of the first shot, once it has begun.
    scene: Option<Scene>,
    motion: Motion,
    footer: Footer,
    credit: Credit,
    options: RenderOptions,
    frame_ms: u32,
}

/// A time window, a lesson step or the solution of its exercise, with a session of its own.
struct Section {
    session: Session,
    transition: CursorTransition,
    /// The beats of a step.
    beats: Vec<PlayedBeat>,
    /// The caption of each beat, or the only one of a solution.
    captions: Vec<Caption>,
    /// The step's one-based number among those that are shown.
    number: usize,
    is_solution: bool,
    is_dashboard: bool,
    /// The zero-based index of its run among the lesson's.
    run: usize,
}

/// The lines below the diagram.
struct Caption {
    /// Those that are shown while an event plays.
    opening: Vec<String>,
    /// Those that are shown after it.
    ending: Vec<String>,
}

/// One true frame, and the number of frames for which it stays while movements continue.
#[derive(Clone, Copy)]
struct Shot {
    section: usize,
    beat: usize,
    moment: Moment,
    frames: u32,
}

#[derive(Clone, Copy)]
enum Moment {
    /// A real time in the section's transition, in microseconds.
    Elapsed(u64),
    BeatEnd,
}

/// What is drawn below the diagram.
enum Footer {
    /// The virtual time and a progress bar.
    Clock(TimeWindow),
    /// The step's number and the beat's sentence, in a space of `lines`. `ends` has each run as the lesson leaves it.
    Caption { lines: usize, ends: Vec<Session> },
}

impl Timeline {
    /// Plans a time window, [paced](faultscope_framework::run::pacing) by what happens in it. Unless `timing` gives their number,
    /// frames last about `frame_ms`, which must be positive.
    pub fn of_run(
        session: &Session,
        timing: &AnimationOptions,
        options: &RenderOptions,
        frame_ms: u32,
        site_url: Option<&str>,
    ) -> Self {
        block_on(Self::of_run_async(session, timing, options, frame_ms, site_url))
    }

    /// Like [`Timeline::of_run`], but yields while it simulates the window.
    pub async fn of_run_async(
        session: &Session,
        timing: &AnimationOptions,
        options: &RenderOptions,
        frame_ms: u32,
        site_url: Option<&str>,
    ) -> Self {
        let TimeWindow { from_us, until_us } = timing.window;
        let mut session = session.fork();
        let mut remaining_steps = MAX_UNTIL_STEPS;
        while remaining_steps > STEPS_PER_YIELD
            && session.play_ahead(until_us, STEPS_PER_YIELD) == STEPS_PER_YIELD
        {
            remaining_steps -= STEPS_PER_YIELD;
            yield_now().await;
        }
        session.advance(until_us, remaining_steps);
        let end = session.cursor_position();
        session.seek_time(from_us.min(end.now_us));
        yield_now().await;
        let transition = CursorTransition::new(&session, session.cursor_position(), &[end], Pace::Normal);
        let real_us = transition.real_us();
        let real_ms = (real_us / 1_000) as u32;
        // A frame rate above the SVG's allows as many more frames.
        let min_frame_ms = frame_ms.min(FRAME_DURATIONS_MS[0]);
        let max_intervals = (MAX_ANIMATION_FRAMES - 1) * FRAME_DURATIONS_MS[0] / min_frame_ms;
        let intervals = timing.frames.map_or(real_ms / frame_ms, |frames| frames.saturating_sub(1));
        let intervals = intervals.clamp(1, max_intervals);
        let shot = |index| {
            let moment = Moment::Elapsed(real_us * u64::from(index) / u64::from(intervals));
            Shot { section: 0, beat: 0, moment, frames: 1 }
        };
        Self {
            credit: Credit::of_run(&session, site_url, options.lang),
            sections: vec![Section {
                session,
                transition,
                beats: Vec::new(),
                captions: Vec::new(),
                number: 1,
                is_solution: false,
                is_dashboard: options.is_dashboard,
                run: 0,
            }],
            shots: (0..=intervals).map(shot).collect(),
            scene: None,
            motion: Motion::default(),
            footer: Footer::Clock(timing.window),
            options: RenderOptions { is_paused: false, ..options.clone() },
            frame_ms: (real_ms / intervals).max(min_frame_ms),
        }
    }

    /// Plans a lesson's one-based `steps` in frames of `frame_ms`, which must be positive, with each beat's sentence below
    /// the diagram. An exercise is followed by its solution. Questions, and sentences that need a control, are left out.
    ///
    /// # Errors
    /// Returns [`AnimationError`] if a step fails, or nothing remains to be shown.
    pub fn of_lesson(
        lab: &'static Lab,
        lesson: &Lesson,
        steps: &RangeInclusive<usize>,
        options: &RenderOptions,
        frame_ms: u32,
        site_url: Option<&str>,
    ) -> Result<Self, AnimationError> {
        block_on(Self::of_lesson_async(lab, lesson, steps, options, frame_ms, site_url))
    }

    /// Like [`Timeline::of_lesson`], but yields between steps.
    ///
    /// # Errors
    /// See [`Timeline::of_lesson`].
    pub async fn of_lesson_async(
        lab: &'static Lab,
        lesson: &Lesson,
        steps: &RangeInclusive<usize>,
        options: &RenderOptions,
        frame_ms: u32,
        site_url: Option<&str>,
    ) -> Result<Self, AnimationError> {
        let (mut end, mut player) = Player::new(lab, lesson)?;
        let (mut sections, mut shots, mut ends) = (Vec::<Section>::new(), VecDeque::new(), Vec::new());
        let credit = Credit::of_lesson(lab, &player, site_url, options.lang);
        for (step, number) in lesson.steps.iter().zip(1..=*steps.end()) {
            if step.run.is_some() {
                ends.push(end.fork());
            }
            yield_now().await;
            player.next(&mut end)?;
            yield_now().await;
            if !steps.contains(&number) {
                continue;
            }
            let shown_number = sections.last().map_or(1, |last| last.number + 1);
            let section = Section::of_step(&player, &end, shown_number, ends.len(), options);
            yield_now().await;
            let solution = section.solution(&player, options)?;
            let planned = section.plan(sections.len(), options, frame_ms);
            if !planned.is_empty() {
                shots.extend(planned);
                sections.push(section);
            }
            if let Some(solution) = solution {
                shots.extend(solution.plan_solution(sections.len(), frame_ms));
                sections.push(solution);
            }
        }
        ends.push(end);
        // The longest caption determines the height of every frame.
        let captions = shots.iter().map(|shot| &sections[shot.section].captions[shot.beat]);
        let lines = captions.map(|caption| caption.opening.len().max(caption.ending.len())).max();
        Ok(Self {
            footer: Footer::Caption { lines: lines.ok_or(AnimationError::Empty)?, ends },
            credit,
            sections,
            shots,
            scene: None,
            motion: Motion::default(),
            options: options.clone(),
            frame_ms,
        })
    }

    /// Returns the duration of one frame, in milliseconds.
    pub const fn frame_ms(&self) -> u32 {
        self.frame_ms
    }

    /// Returns the total duration of the pictures that are still to come, in frames.
    pub fn remaining_frames(&self) -> u32 {
        self.shots.iter().map(|shot| shot.frames).sum()
    }

    /// Returns the width and height of every picture, rounded up to whole pixels.
    pub fn size(&self) -> (u32, u32) {
        (
            self.options.width.ceil() as u32,
            (self.options.height + self.footer.height() + CREDIT_HEIGHT).ceil() as u32,
        )
    }

    /// Moves a section's session to a shot, and renders its true frame.
    fn render(&mut self, shot: Shot) -> Scene {
        let count = self.sections.last().map_or(0, |last| last.number);
        let Section { session, transition, beats, captions, number, is_solution, is_dashboard, run } =
            &mut self.sections[shot.section];
        let (mut passage, mut emphasis) = (None, Emphasis::default());
        if let Moment::Elapsed(elapsed_us) = shot.moment {
            transition.seek(session, elapsed_us);
            passage = transition.fast_forward(session, elapsed_us);
            emphasis = transition.emphasis(session, elapsed_us);
        } else if let Some(beat) = beats.get(shot.beat) {
            beat.show(session, beat.end);
        } else {
            session.go_to(transition.end(), u64::MAX);
        }
        self.motion.emphasize(emphasis);
        let options =
            RenderOptions { now_us: session.now_us(), is_dashboard: *is_dashboard, ..self.options.clone() };
        let mut scene = diagram::render(session, &options);
        match &self.footer {
            Footer::Clock(window) => {
                scene = with_assumption_note(scene, session, window.until_us, options.lang);
                draw_clock(&mut scene, *window, session.now_us());
            }
            Footer::Caption { ends, .. } => {
                // The lesson goes on without the solution's moves.
                let end = if *is_solution { &*session } else { &ends[*run] };
                scene = with_assumption_note(scene, end, end.now_us(), options.lang);
                let mut label = format!("{number} / {count}");
                if *is_solution {
                    label = fill!(strings::ANIMATION_SOLUTION, options.lang, step = label);
                }
                let Caption { opening, ending } = &captions[shot.beat];
                let is_told = matches!(shot.moment, Moment::BeatEnd);
                draw_caption(&mut scene, label, if is_told { ending } else { opening });
            }
        }
        draw_count(&mut scene, passage);
        scene.height += self.footer.height();
        self.credit.draw(&mut scene);
        scene
    }
}

impl Iterator for Timeline {
    type Item = Picture;

    fn next(&mut self) -> Option<Picture> {
        let mut shot = self.shots.pop_front()?;
        let true_frame = self.scene.take().unwrap_or_else(|| self.render(shot));
        let position = self.sections[shot.section].session.cursor_position();
        let scene =
            self.motion.advance(&true_frame, position, Some(u64::from(self.frame_ms) * 1_000)).into_owned();
        let frames = if self.motion.is_moving() { 1 } else { shot.frames };
        shot.frames -= frames;
        if shot.frames > 0 {
            self.shots.push_front(shot);
            self.scene = Some(true_frame);
        } else if self
            .shots
            .front()
            .is_some_and(|next| self.sections[next.section].run != self.sections[shot.section].run)
        {
            // Nothing moves from one run into another.
            self.motion = Motion::default();
        }
        Some(Picture { scene, frames })
    }
}

impl Section {
    /// Returns the step that `player` has just entered, which has left its session at `end`.
    fn of_step(player: &Player, end: &Session, number: usize, run: usize, options: &RenderOptions) -> Self {
        let mut session = end.fork();
        let transition = player.transition(&mut session);
        let caption = |beat: &PlayedBeat| Caption {
            opening: wrap_caption(beat.opening(options.lang), options),
            ending: wrap_caption(&beat.text(options.lang), options),
        };
        Self {
            session,
            transition,
            beats: player.beats().to_vec(),
            captions: player.beats().iter().map(caption).collect(),
            number,
            is_solution: false,
            is_dashboard: player.step().is_some_and(|step| step.hides_diagram),
            run,
        }
    }

    /// Returns the solution of this step's exercise, if it has one. The task stays while it plays, and then its explanation follows.
    fn solution(&self, player: &Player, options: &RenderOptions) -> Result<Option<Self>, LessonError> {
        let mut session = self.session.fork();
        let Some(transition) = player.clone().solve(&mut session)? else { return Ok(None) };
        let task = self.beats.last().filter(|beat| beat.is_shown_without_controls());
        let opening = wrap_caption(&task.map(|beat| beat.text(options.lang)).unwrap_or_default(), options);
        let mut solved = session.fork();
        solved.go_to(transition.end(), u64::MAX);
        let ending = match player.goal().and_then(|goal| goal.explanation.as_ref()) {
            Some(text) => wrap_caption(&player.fill(text, options.lang, &solved, &[]), options),
            None => opening.clone(),
        };
        let captions = vec![Caption { opening, ending }];
        Ok(Some(Self { session, transition, beats: Vec::new(), captions, is_solution: true, ..*self }))
    }

    /// Returns the shots of a solution, which has the index `section`.
    fn plan_solution(&self, section: usize, frame_ms: u32) -> Vec<Shot> {
        let frame_us = u64::from(frame_ms) * 1_000;
        let shot = |moment, frames| Shot { section, beat: 0, moment, frames };
        let times_us = (0..self.transition.real_us()).step_by(frame_us as usize);
        let mut shots = Vec::from_iter(times_us.map(|elapsed_us| shot(Moment::Elapsed(elapsed_us), 1)));
        let explanation = self.captions[0].ending.join(" ");
        shots.push(shot(Moment::BeatEnd, (reading_us(&explanation) + STEP_END_US).div_ceil(frame_us) as u32));
        shots
    }

    /// Returns the shots of a lesson step, which has the index `section`. Each lasts at least one frame.
    fn plan(&self, section: usize, options: &RenderOptions, frame_ms: u32) -> Vec<Shot> {
        let frame_us = u64::from(frame_ms) * 1_000;
        let last = self.beats.iter().rposition(PlayedBeat::is_shown_without_controls);
        let (mut shots, mut start_us) = (Vec::new(), 0);
        for (index, (beat, timing)) in self.beats.iter().zip(self.transition.timings()).enumerate() {
            let mut add = |moment, real_us: u64| {
                let frames = (real_us / frame_us) as u32;
                if frames > 0 && beat.is_shown_without_controls() {
                    shots.push(Shot { section, beat: index, moment, frames });
                }
            };
            // The opening of a step without beats is too long to wait for, so it is read during the event.
            let read_us = reading_us(beat.opening(options.lang)).min(timing.play_us);
            let after_us = beat.reading_us(options.lang).saturating_sub(read_us).max(timing.hold_us);
            for elapsed_us in (start_us..start_us + timing.play_us).step_by(frame_us as usize) {
                add(Moment::Elapsed(elapsed_us), frame_us);
            }
            add(Moment::BeatEnd, after_us + if last == Some(index) { STEP_END_US } else { 0 });
            start_us += timing.play_us + timing.hold_us;
        }
        shots
    }
}

impl Footer {
    /// Returns the height in pixels.
    fn height(&self) -> f64 {
        match self {
            Self::Clock(_) => PROGRESS_BAR_HEIGHT,
            Self::Caption { lines, .. } => caption_height(*lines),
        }
    }
}

/// Draws the count of an accelerated repetition at the bottom of the diagram.
fn draw_count(scene: &mut Scene, passage: Option<FastForward>) {
    let Some(label) = passage.and_then(FastForward::count_label) else { return };
    let (font, center) = (TextStyle::sans(13.0).bold(), Point::new(scene.width / 2.0, scene.height - 18.0));
    scene
        .pen(Layer::Selection, HitTarget::None)
        .identify(Identity::EXACT)
        .rect(
            Rect::from_center(center, font.width_of(&label) + 24.0, 24.0),
            12.0,
            Style::fill(ColorToken::Ink),
        )
        .text(center + Point::new(0.0, 4.5), label, font.middle(), Style::fill(ColorToken::Sheet));
}

/// Returns the height of a caption with this many lines, in pixels.
pub(super) fn caption_height(lines: usize) -> f64 {
    PROGRESS_BAR_HEIGHT + lines as f64 * CAPTION_LINE_HEIGHT + TEXT_MARGIN / 2.0
}

/// Returns the lines of a caption. An empty one has none.
pub(super) fn wrap_caption(text: &str, options: &RenderOptions) -> Vec<String> {
    if text.is_empty() {
        return Vec::new();
    }
    TextStyle::sans(CAPTION_FONT_SIZE).wrap(text, options.width - 2.0 * TEXT_MARGIN)
}

/// Draws a step's number and the lines of a caption below the diagram.
pub(super) fn draw_caption(scene: &mut Scene, number: String, lines: &[String]) {
    let (width, top) = (scene.width, scene.height);
    let mut pen = scene.pen(Layer::Labels, HitTarget::None);
    pen.identify(Identity::EXACT).line(
        Point::new(0.0, top),
        Point::new(width, top),
        Style::stroke(ColorToken::Hair, 1.0),
    );
    let mut at = Point::new(TEXT_MARGIN, top + 20.0);
    pen.text(at, number, TextStyle::sans(12.0).bold(), Style::fill(ColorToken::InkSoft));
    for line in lines {
        at.y += CAPTION_LINE_HEIGHT;
        pen.text(at, line.clone(), TextStyle::sans(CAPTION_FONT_SIZE), Style::fill(ColorToken::Ink));
    }
}

/// Draws the time `at_us` and a progress bar below the diagram.
fn draw_clock(scene: &mut Scene, window: TimeWindow, at_us: u64) {
    let (width, top) = (scene.width, scene.height);
    let right = width - TEXT_MARGIN;
    let left = 112.0_f64.min(right);
    let middle = top + PROGRESS_BAR_HEIGHT / 2.0;
    let length_us = window.until_us.saturating_sub(window.from_us).max(1);
    let fraction = at_us.saturating_sub(window.from_us) as f64 / length_us as f64;
    let here = Point::new(left + (right - left) * fraction.min(1.0), middle);
    scene
        .pen(Layer::Labels, HitTarget::None)
        .identify(Identity::EXACT)
        .line(Point::new(0.0, top), Point::new(width, top), Style::stroke(ColorToken::Hair, 1.0))
        .line(Point::new(left, middle), Point::new(right, middle), Style::stroke(ColorToken::Rule, 2.0))
        .line(Point::new(left, middle), here, Style::stroke(ColorToken::Accent, 2.0))
        .text(
            Point::new(TEXT_MARGIN, top + 16.0),
            format_millis(at_us),
            TextStyle::sans(12.0).bold(),
            Style::fill(ColorToken::Ink),
        );
}
