//! Adds a setup's answers and targets to the rows of logs.
//!
//! Lengths are in pixels. A narrow picture puts each log below its server and votes.

use faultscope_lab::prelude::*;
use faultscope_practice::setup::{Drawing, Edit, Target};
use faultscope_practice::text;
use faultscope_practice::text::Localize;
use faultscope_protocol::raft::InitialState;
use faultscope_scene::Scene;

use super::case::{Case, key};
use super::log_grid::{CELL_HEIGHT, LogGrid, MARGIN, MAX_CELL_WIDTH, NOTES_X, SMALL};
use super::strings;
use crate::model::initial_logs::{bare_name, server_at};

const MIN_WIDE_WIDTH: f64 = 760.0;
/// From this width on, as in an embed, a server takes one line if each entry of its log has [`MIN_COLUMN_PITCH`].
const COLUMN_WIDTH: f64 = 640.0;
const MIN_COLUMN_PITCH: f64 = 36.0;
/// The width of a server and its term.
const SERVER_WIDTH: f64 = 112.0;
const VERDICT_WIDTH: f64 = 84.0;
const HEADER_HEIGHT: f64 = 44.0;
const FOOTER_HEIGHT: f64 = 84.0;

/// The votes that a server would get.
pub(super) struct Tally<'a> {
    pub(super) voters: &'a [NodeId],
    pub(super) is_won: bool,
    pub(super) verdict: LocalizedText,
}

/// A picture in progress.
pub(super) struct LogPicture<'a> {
    case: &'a Case,
    grid: LogGrid,
    description: Vec<String>,
    targets: Vec<Target>,
    is_wide: bool,
    votes_x: f64,
    vote_pitch: f64,
}

fn empty_slot() -> Style {
    Style::stroke(ColorToken::Control, 1.0).dashed(3.0, 3.0)
}

impl<'a> LogPicture<'a> {
    /// Lays the picture out, and draws the log indexes.
    pub(super) fn new(case: &'a Case, lang: Lang, width: f64) -> Self {
        let logs = &case.initial.logs;
        let count = logs.len() as f64;
        let columns = (logs.iter().map(Vec::len).max().unwrap_or(0) + 1).min(InitialState::MAX_ENTRIES);
        let vote_pitch = ((width - SERVER_WIDTH - VERDICT_WIDTH).min(240.0) / count).min(35.0);
        let votes_x = width - VERDICT_WIDTH - vote_pitch * count;
        let is_wide = width >= MIN_WIDE_WIDTH
            || (width >= COLUMN_WIDTH && votes_x - SERVER_WIDTH >= MIN_COLUMN_PITCH * columns as f64);
        let (left, right, top) = if is_wide { (SERVER_WIDTH, votes_x, 6.0) } else { (MARGIN, width, 48.0) };
        let pitch = ((right - MARGIN - left) / columns as f64).min(MAX_CELL_WIDTH);
        let first_cell = Rect::new(left, HEADER_HEIGHT + top, pitch, CELL_HEIGHT);
        let row_height = top + CELL_HEIGHT + 24.0;
        let scene =
            Scene::new(width, HEADER_HEIGHT + row_height * count + FOOTER_HEIGHT, strings::TITLE.get(lang));
        let grid = LogGrid {
            scene,
            lang,
            first_row: Rect::new(2.0, HEADER_HEIGHT, width - 4.0, row_height),
            first_cell,
        };
        let mut picture =
            Self { case, grid, description: Vec::new(), targets: Vec::new(), is_wide, votes_x, vote_pitch };
        picture.grid.label(
            Point::new(MARGIN, picture.heading_y()),
            &strings::LOG_INDEX,
            SMALL,
            ColorToken::InkSoft,
        );
        picture.grid.indexes(columns);
        picture
    }

    /// Draws a server with its term and log.
    pub(super) fn server(&mut self, row: usize) {
        let case = self.case;
        let lang = self.grid.lang;
        let area = self.grid.row(row);
        let node = case.initial.name(row);
        if row == case.candidate {
            self.grid.highlight(row);
        } else if !self.is_wide {
            self.grid.pen().line(area.at(0.0, 1.0), area.at(1.0, 1.0), Style::stroke(ColorToken::Hair, 1.0));
        }
        self.server_target(area, fill!(strings::CHOOSE, lang, node), key::CANDIDATE, row);
        let log = &case.initial.logs[row];
        let is_down = case.down.contains(&row);
        let short = |row| case.initial.short_name(row);
        let has_room = SMALL.width_of(&node) <= SERVER_WIDTH - NOTES_X;
        let mut notes = Vec::new();
        if has_room && short(row) != bare_name(&node) {
            notes.push(node.to_text());
        }
        notes.push(text!(strings::TERM, term = case.initial.term(row)));
        if let Some(vote) = case.initial.vote(row) {
            notes.push(text!(strings::VOTED, node = short(vote)));
        }
        let circle = self.grid.server(row, &short(row), is_down, &notes);
        let action = if is_down { strings::MARK_UP } else { strings::MARK_DOWN };
        self.server_target(circle, fill!(action, lang, node), key::DOWN, row);
        let notes = notes.iter().map(|note| note.get(lang)).collect::<Vec<_>>().join(", ");
        self.description.push(fill!(strings::SERVER, lang, node, notes, log = format!("{log:?}")));
        self.grid.log(row, log);
        for column in 0..(log.len() + 1).min(InitialState::MAX_ENTRIES) {
            let cell = self.grid.cell(row, column);
            let label = if let Some(term) = log.get(column) {
                fill!(strings::CHANGE_ENTRY, lang, node, index = column + 1, term)
            } else {
                self.grid.labelled_box(cell, "+", empty_slot());
                fill!(strings::APPEND, lang, node)
            };
            self.target(cell, label, key::ENTRY, format!("{row} {column}"));
        }
    }

    /// Draws a server's votes against the line that marks a majority.
    pub(super) fn tally(&mut self, row: usize, tally: &Tally<'_>) {
        let color = if tally.is_won { ColorToken::Ok } else { ColorToken::InkSoft };
        let radius = self.vote_pitch * 0.43;
        for slot in 0..self.case.initial.logs.len() {
            let center = self.grid.beside_server(row, self.votes_x + self.vote_pitch * (slot as f64 + 0.5));
            let voter = tally.voters.get(slot);
            let style = if voter.is_some() { Style::fill(color) } else { empty_slot() };
            self.grid.pen().circle(center, radius, style);
            if let Some(voter) = voter {
                let mut name = self.case.initial.short_name(usize::from(voter.number()) - 1);
                if radius < 10.0 && name.ends_with(&voter.number().to_string()) {
                    name.retain(|ch| ch.is_ascii_digit());
                }
                self.grid.label(center, &name, SMALL.bold().middle(), ColorToken::Sheet);
            }
        }
        let top = Point::new(self.majority_x(), self.grid.row(row).y + 6.0);
        let length = if self.is_wide { self.grid.first_row.height } else { CELL_HEIGHT };
        self.grid.pen().line(top, top + Point::new(0.0, length), Style::stroke(ColorToken::Ink, 1.25));
        let at = self.grid.beside_server(row, self.grid.scene.width - VERDICT_WIDTH + 6.0);
        let plain = TextStyle::sans(13.0);
        self.grid.label(at, &tally.verdict, if tally.is_won { plain.bold() } else { plain }, color);
        let verdict = tally.verdict.get(self.grid.lang);
        let name = |voter: &NodeId| self.case.initial.name(usize::from(voter.number()) - 1);
        let voters = tally.voters.iter().map(name).collect::<Vec<_>>().join(", ");
        self.description.push(fill!(
            strings::TALLY,
            self.grid.lang,
            node = self.case.initial.name(row),
            verdict,
            voters
        ));
    }

    /// Labels the tallies and their line.
    pub(super) fn tally_headings(&mut self) {
        let width = SMALL.width_of(strings::VOTES.get(self.grid.lang));
        let at = Point::new(self.votes_x.min(self.grid.scene.width - MARGIN - width), self.heading_y());
        self.grid.label(at, &strings::VOTES, SMALL, ColorToken::InkSoft);
        if self.is_wide {
            let at = Point::new(self.majority_x(), self.footer_y() + 18.0);
            self.grid.label(at, &strings::MAJORITY, SMALL.middle(), ColorToken::InkSoft);
        }
    }

    /// Writes why a server grants or refuses its vote, below its log.
    pub(super) fn reason(&mut self, row: usize, reason: &str, is_granted: bool) {
        let at = self.grid.cell(row, 0).at(0.0, 1.0) + Point::new(2.0, 12.0);
        self.grid.label(
            at,
            &reason,
            SMALL,
            if is_granted { ColorToken::InkSoft } else { ColorToken::Danger },
        );
        self.description.push(format!("{} {reason}", self.case.initial.name(row)));
    }

    /// Underlines the first `count` indexes, at which every possible leader has the entries of `node`.
    pub(super) fn shared_entries(&mut self, node: &str, count: usize) {
        if count == 0 {
            return;
        }
        let from = Point::new(self.grid.first_cell.x + 2.0, self.footer_y() + 8.0);
        let to = Point::new(self.grid.cell(0, count).x - 2.0, from.y);
        self.grid.pen().line(from, to, Style::stroke(ColorToken::Accent, 3.0).rounded());
        // A server that is down or cut off might later win without these entries.
        let caption = if self.case.down.is_empty() && self.case.sides().is_empty() {
            strings::SHARED
        } else {
            strings::SHARED_NOW
        };
        let caption = text!(caption, node);
        let large = TextStyle::serif(15.0).italic();
        let fits = from.x + large.width_of(caption.get(self.grid.lang)) <= self.grid.scene.width - MARGIN;
        self.grid.label(
            from + Point::new(0.0, 18.0),
            &caption,
            if fits { large } else { SMALL },
            ColorToken::Accent,
        );
        self.description.push(fill!(strings::SHARED_UP_TO, self.grid.lang, index = count));
    }

    /// Adds the button for another server, if there is room for one, and returns the result.
    pub(super) fn finish(mut self) -> Drawing {
        if self.case.initial.logs.len() < InitialState::MAX_SERVERS {
            let label = strings::ADD_SERVER.get(self.grid.lang);
            let area = Rect::new(0.0, self.grid.scene.height - 44.0, 140.0, 44.0);
            let at = Point::new(MARGIN, area.center().y);
            self.grid.label(at, &format!("+ {label}"), TextStyle::sans(15.0), ColorToken::Accent);
            self.target(area, label.to_owned(), key::ADD_SERVER, String::new());
        }
        Drawing { scene: self.grid.scene, description: self.description, targets: self.targets }
    }

    fn majority_x(&self) -> f64 {
        self.votes_x + self.vote_pitch * self.case.majority() as f64
    }

    fn heading_y(&self) -> f64 {
        if self.is_wide { HEADER_HEIGHT - 12.0 } else { 12.0 }
    }

    fn footer_y(&self) -> f64 {
        self.grid.scene.height - FOOTER_HEIGHT
    }

    fn target(&mut self, bounds: Rect, label: String, key: &'static str, text: String) {
        self.targets.push(Target { bounds, label, edit: Edit { key, text }, server: None });
    }

    fn server_target(&mut self, bounds: Rect, label: String, key: &'static str, row: usize) {
        let server = Some((self.case.initial.name(row), server_at(row)));
        self.targets.push(Target { bounds, label, edit: Edit { key, text: row.to_string() }, server });
    }
}
