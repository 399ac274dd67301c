//! Draws the consequences of the crashes, which a practice question leaves out.

use faultscope_core::NodeId;
use faultscope_scene::{ColorToken, Layer, Point, Rect, Scene, Style, TextStyle};

use super::{ANSWER_SIZE, NAMES_WIDTH, PITCH, Picture, SMALL, appearance, pen, write};
use crate::setup::round::{Crash, Status, banks_with};
use crate::setup::strings;
use crate::strings::list;

/// The word in one cell of the answers.
struct Answer<'a> {
    label: &'a str,
    ink: ColorToken,
    background: Option<ColorToken>,
}

impl Picture<'_> {
    /// Draws the locks and the banks' statuses for the selected crash, and both answers for every moment.
    pub(super) fn draw_answers(&self, scene: &mut Scene) {
        for &(bank, status) in &self.crash().meanwhile {
            self.draw_lock(scene, bank, status);
            self.draw_status(scene, bank, status);
        }

        // The two rows of answers follow the lanes.
        let blocked_across = self.breadth + 0.5 * ANSWER_SIZE;
        let ending_across = self.breadth + 1.5 * ANSWER_SIZE;
        self.draw_heading(scene, blocked_across, strings::BLOCKED_MEANWHILE.get(self.lang));
        self.draw_heading(scene, ending_across, strings::AFTER_RESTART.get(self.lang));

        let victim_across = self.across(self.round.choices.victim.first());
        let guide = Style::stroke(ColorToken::Hair, 1.0).dashed(3.0, 4.0);
        for (crash, &along) in self.round.crashes.iter().zip(&self.moments) {
            pen(scene, Layer::Links).line(
                self.point(along, victim_across),
                self.point(along, self.breadth),
                guide,
            );
            self.draw_blocked(scene, self.point(along, blocked_across), crash);
            self.draw_ending(scene, self.point(along, ending_across), crash);
        }
    }

    fn draw_heading(&self, scene: &mut Scene, across: f64, heading: &str) {
        let font = if self.is_vertical { SMALL } else { TextStyle::sans(13.0) };
        let room = if self.is_vertical { ANSWER_SIZE } else { NAMES_WIDTH - 12.0 };
        write(scene, self.heading_at(across), heading, font, ColorToken::InkSoft, room);
    }

    /// Names the banks that keep their locks until the restart.
    fn draw_blocked(&self, scene: &mut Scene, at: Point, crash: &Crash) {
        let names = banks_with(&crash.meanwhile, Status::Locked).map(|bank| self.round.short_name(bank));
        let banks = list(names, self.lang);
        let answer = if banks.is_empty() {
            Answer {
                label: strings::NOBODY.get(self.lang),
                ink: ColorToken::InkSoft,
                background: Some(ColorToken::Sunk),
            }
        } else {
            Answer { label: &banks, ink: ColorToken::Warn, background: Some(ColorToken::WarnWash) }
        };
        self.draw_answer(scene, at, &answer);
    }

    /// Says how the transfer ends, and highlights a loss of atomicity.
    fn draw_ending(&self, scene: &mut Scene, at: Point, crash: &Crash) {
        let (label, ink) = appearance(crash.ending());
        let background = (crash.ending() == Status::Split).then_some(ColorToken::DangerWash);
        self.draw_answer(scene, at, &Answer { label: label.get(self.lang), ink, background });
    }

    fn draw_answer(&self, scene: &mut Scene, at: Point, answer: &Answer<'_>) {
        let cell_width = if self.is_vertical { ANSWER_SIZE } else { self.pitch };
        let room = cell_width - 6.0;
        let font = TextStyle::sans(if room < 68.0 { 11.0 } else { 14.0 }).bold().middle();
        if let Some(background) = answer.background {
            pen(scene, Layer::Strips).rect(Rect::from_center(at, room, 34.0), 5.0, Style::fill(background));
        }
        write(scene, at, answer.label, font, answer.ink, room + 4.0);
    }

    /// Thickens a bank's lane for as long as it holds its lock.
    fn draw_lock(&self, scene: &mut Scene, bank: NodeId, status: Status) {
        let mut events = self.surviving(bank);
        let Some((_, from)) = events.find(|(event, _)| event.is_locked) else { return };
        let to = if let Some((_, release)) = events.find(|(event, _)| !event.is_locked) {
            release
        } else if let Some(crash) = self.crash_of(bank) {
            crash
        } else if status == Status::Locked {
            self.span.end
        } else {
            // A lock that is released after a timeout outlasts the round, but stops short of the lane's end.
            self.span.end - PITCH / 2.0
        };
        let across = self.across(bank);
        let style = Style::stroke(ColorToken::Warn, 5.0).rounded();
        pen(scene, Layer::Links).line(self.point(from, across), self.point(to, across), style);
    }

    /// Writes a bank's status before the restart, at the end of its lane.
    fn draw_status(&self, scene: &mut Scene, bank: NodeId, status: Status) {
        let across = self.across(bank);
        let (label, color) = appearance(status);
        let (at, font) = if self.is_vertical {
            (self.point(self.span.end + 20.0, across), SMALL)
        } else {
            (self.point(self.span.end - 3.0, across - 20.0), TextStyle::sans(12.0).bold().end())
        };
        write(scene, at, label.get(self.lang), font, color, self.lane_size().max(46.0));
    }
}
