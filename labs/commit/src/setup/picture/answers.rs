//! Draws the consequences of the crashes, which a practice question leaves out.

use faultscope_core::NodeId;
use faultscope_scene::{ColorToken, Layer, Rect, Scene, Style, TextStyle};

use super::{ANSWER_SIZE, NAMES_WIDTH, PITCH, Picture, SMALL, appearance, pen, write};
use crate::setup::round::{Status, banks_with};
use crate::setup::strings;
use crate::strings::list;

impl Picture<'_> {
    /// Draws the locks and the banks' statuses for the selected crash, and both answers for every moment.
    pub(super) fn draw_answers(&self, scene: &mut Scene) {
        for &(bank, status) in &self.crash().meanwhile {
            self.draw_status(scene, bank, status);
        }
        let rows = [0.5, 1.5].map(|row| self.breadth + row * ANSWER_SIZE);
        for (heading, across) in [strings::BLOCKED_MEANWHILE, strings::AFTER_RESTART].into_iter().zip(rows) {
            let (font, room) = if self.is_vertical {
                (SMALL, ANSWER_SIZE)
            } else {
                (TextStyle::sans(13.0), NAMES_WIDTH - 12.0)
            };
            write(scene, self.heading_at(across), heading.get(self.lang), font, ColorToken::InkSoft, room);
        }
        let room = if self.is_vertical { ANSWER_SIZE } else { self.pitch } - 6.0;
        let font = TextStyle::sans(if room < 68.0 { 11.0 } else { 14.0 }).bold().middle();
        for (crash, &along) in self.round.crashes.iter().zip(&self.moments) {
            let cross = self.point(along, self.across(self.round.choices.victim.first()));
            let guide = Style::stroke(ColorToken::Hair, 1.0).dashed(3.0, 4.0);
            pen(scene, Layer::Links).line(cross, self.point(along, self.breadth), guide);
            let blocked = list(
                banks_with(&crash.meanwhile, Status::Locked).map(|bank| self.round.short_name(bank)),
                self.lang,
            );
            let (label, ink, fill) = match blocked.as_str() {
                "" => (strings::NOBODY.get(self.lang), ColorToken::InkSoft, ColorToken::Sunk),
                banks => (banks, ColorToken::Warn, ColorToken::WarnWash),
            };
            let (ending, color) = appearance(crash.ending());
            let alarm = (crash.ending() == Status::Split).then_some(ColorToken::DangerWash);
            for (across, label, ink, fill) in
                [(rows[0], label, ink, Some(fill)), (rows[1], ending.get(self.lang), color, alarm)]
            {
                let at = self.point(along, across);
                if let Some(fill) = fill {
                    pen(scene, Layer::Strips).rect(Rect::from_center(at, room, 34.0), 5.0, Style::fill(fill));
                }
                write(scene, at, label, font, ink, room + 4.0);
            }
        }
    }

    fn draw_status(&self, scene: &mut Scene, bank: NodeId, status: Status) {
        let across = self.across(bank);
        let mut events = self.surviving(bank);
        if let Some((_, from)) = events.find(|(event, _)| event.is_locked) {
            let release =
                events.find(|(event, _)| !event.is_locked).map(|(_, along)| along).or(self.crash_of(bank));
            // A lock that is released after a timeout outlasts the round, but stops short of the lane's end.
            let to =
                release.unwrap_or(self.span.end - if status == Status::Locked { 0.0 } else { PITCH / 2.0 });
            pen(scene, Layer::Links).line(
                self.point(from, across),
                self.point(to, across),
                Style::stroke(ColorToken::Warn, 5.0).rounded(),
            );
        }
        let (label, color) = appearance(status);
        let (at, font) = if self.is_vertical {
            (self.point(self.span.end + 20.0, across), SMALL)
        } else {
            (self.point(self.span.end - 3.0, across - 20.0), TextStyle::sans(12.0).bold().end())
        };
        write(scene, at, label.get(self.lang), font, color, self.lane_size().max(46.0));
    }
}
