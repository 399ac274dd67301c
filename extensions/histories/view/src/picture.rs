//! Draws part of one key's history, with a row per process and a bar per operation.
//!
//! The horizontal axis shows the order of events, not their times, so every bar has room for its label.

use faultscope_history::{Call, CompletionStatus, Operation, Value, Verdict, Violation};
use faultscope_lab::i18n::Lang;
use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Rect, Scene, Style, TextStyle};

use crate::report::{Report, label, process_name};
use crate::strings;

/// The margin around the drawing. This and the following lengths are in pixels.
const MARGIN: f64 = 10.0;
const ROW_HEIGHT: f64 = 28.0;
const BAR_HEIGHT: f64 = 22.0;
const LABEL_PADDING: f64 = 4.0;
const EVENT_GAP: f64 = 5.0;
const CAPTION_LINE_HEIGHT: f64 = 19.0;

const FONT: TextStyle = TextStyle::mono(12.0);
const CAPTION_FONT: TextStyle = TextStyle::sans(13.0);

/// The maximum number of consecutive operations drawn.
const MAX_CONSECUTIVE: usize = 100;
/// The maximum number of operations drawn because they overlap the one that cannot be ordered.
const MAX_OVERLAPPING: usize = 50;
/// The maximum number of possible values for which the operation that wrote them is drawn.
const MAX_SOURCES: usize = 12;

/// The part of a history to draw: as many consecutive operations of one key as fit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Window {
    /// The index in [`Report::keys`].
    pub key: usize,
    /// The position of the first operation among those of the key or, if `is_end`, the one after the last.
    pub position: usize,
    /// Whether the window extends backwards from `position`.
    pub is_end: bool,
}

/// The drawing of one window, with its legend and the adjacent windows.
#[derive(Clone, Debug, PartialEq)]
pub struct Picture {
    /// The drawing. It is wider than requested only if the operations that explain a violation need the room.
    pub scene: Scene,
    /// The sentences of the legend.
    pub legend: Vec<String>,
    /// The bar of the operation that cannot be ordered.
    pub focus: Option<Rect>,
    /// The preceding window, if there is one.
    pub earlier: Option<Window>,
    /// The following window, if there is one.
    pub later: Option<Window>,
}

/// An operation's role in the explanation of a violation.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Role {
    Other,
    /// The operation wrote or read one of the violation's possible values.
    Source,
    Unordered,
}

struct Bar<'a> {
    operation: &'a Operation,
    role: Role,
    label: String,
    /// The left edge in pixels from the first event, before the bars are stretched to fill the width.
    left: f64,
    right: f64,
}

impl Report {
    /// Returns the initial window for the key with this index. It ends at the key's violation if there is one, and
    /// otherwise starts at its first operation.
    pub fn window(&self, key: usize) -> Window {
        let end = self.unordered(key).and_then(|(_, index)| self.history.operations[index].completed);
        let position = end.map_or(0, |end| {
            self.keys[key].partition_point(|&index| self.history.operations[index].invoked.order < end.order)
        });
        Window { key, position, is_end: end.is_some() }
    }

    /// Returns the window to show first, which is on a refuted or undecided key if there is one.
    pub fn first_window(&self) -> Window {
        let key = match &self.verdict {
            Verdict::Linearizable => None,
            Verdict::NotLinearizable(violation) => Some(&violation.key),
            Verdict::Undecided(keys) => keys.first(),
        };
        self.window(self.keys().position(|other| Some(other) == key).unwrap_or(0))
    }

    /// Draws a window in `width` pixels.
    pub fn picture(&self, window: Window, width: f64, lang: Lang) -> Picture {
        let indices = self.keys.get(window.key).map_or(&[][..], Vec::as_slice);
        let position = window.position.min(indices.len());
        let evidence = if window == self.window(window.key) { self.evidence(window.key) } else { Vec::new() };
        let range =
            |count| if window.is_end { position - count..position } else { position..position + count };
        let bars = |count| self.bars(&indices[range(count)], &evidence, lang);
        let available = MAX_CONSECUTIVE.min(if window.is_end { position } else { indices.len() - position });
        let max_width = width.max(natural_width(&bars(0)));
        let fitting = (1..=available).take_while(|&count| natural_width(&bars(count)) <= max_width).last();
        let count = fitting.unwrap_or(available.min(usize::from(evidence.is_empty())));
        let bars = bars(count);
        let range = range(count);
        let counts: [(&str, &str); 2] =
            [("shown", &bars.len().to_string()), ("count", &indices.len().to_string())];
        let mut legend = vec![strings::SHOWN.fill(lang, &counts)];
        legend.extend(
            bars.iter().any(|bar| bar.role != Role::Other).then(|| strings::MARKED.get(lang).to_owned()),
        );
        let (mut scene, focus) = draw(&bars, width);
        scene.label = self.explanation(lang).join(" ");
        Picture {
            scene,
            legend,
            focus,
            earlier: (range.start > 0).then_some(Window { position: range.start, is_end: true, ..window }),
            later: (range.end < indices.len()).then_some(Window {
                position: range.end,
                is_end: false,
                ..window
            }),
        }
    }

    /// Draws the first window with the verdict and the legend below it, for use outside the page.
    pub fn captioned_scene(&self, width: f64, lang: Lang) -> Scene {
        let Picture { mut scene, legend, .. } = self.picture(self.first_window(), width, lang);
        let paragraphs = [
            (vec![self.headline().get(lang).to_owned()], CAPTION_FONT.bold(), ColorToken::Ink),
            (self.explanation(lang), CAPTION_FONT, ColorToken::Ink),
            (legend, CAPTION_FONT, ColorToken::InkSoft),
        ];
        for (sentences, font, color) in paragraphs {
            for line in sentences.iter().flat_map(|sentence| wrap(sentence, width - 2.0 * MARGIN)) {
                scene.height += CAPTION_LINE_HEIGHT;
                let at = Point::new(MARGIN, scene.height - 5.0);
                scene.pen(Layer::Labels, HitTarget::None).text(at, line, font, Style::fill(color));
            }
        }
        scene.height += MARGIN;
        scene
    }

    /// Returns the violation and its operation, if that is on the key with this index.
    fn unordered(&self, key: usize) -> Option<(&Violation, usize)> {
        let Verdict::NotLinearizable(violation) = &self.verdict else { return None };
        Some((violation, violation.operation.filter(|_| self.keys().nth(key) == Some(&violation.key))?))
    }

    /// Returns the operations that explain a key's violation, however long ago they were invoked.
    fn evidence(&self, key: usize) -> Vec<(usize, Role)> {
        let Some((violation, index)) = self.unordered(key) else { return Vec::new() };
        let unordered = &self.history.operations[index];
        let before =
            self.keys[key][..self.window(key).position].iter().rev().filter(|&&other| other != index);
        let before = before.map(|&other| (other, &self.history.operations[other]));
        let effective = before.clone().filter(|(_, operation)| operation.outcome != CompletionStatus::Failed);
        let mut evidence = vec![(index, Role::Unordered)];
        for value in violation.possible_values.iter().take(MAX_SOURCES) {
            let source = effective.clone().find(|(_, operation)| writes(operation, value));
            evidence.extend(source.map(|(other, _)| (other, Role::Source)));
        }
        let succeeded = effective.filter(|(_, operation)| operation.outcome == CompletionStatus::Ok);
        let precedes = |operation: &Operation| {
            operation.completed.is_some_and(|end| end.order < unordered.invoked.order)
        };
        let overlapping =
            succeeded.clone().filter(|(_, operation)| !precedes(operation)).take(MAX_OVERLAPPING);
        let previous = succeeded.clone().find(|(_, operation)| precedes(operation));
        let observed = match &unordered.call {
            Call::Read(value) | Call::Cas { from: value, .. } => {
                before.clone().find(|(_, other)| writes(other, value))
            }
            Call::Write(_) | Call::Append(_) | Call::Mismatch(_) => None,
        };
        for (other, operation) in overlapping.chain(previous).chain(observed) {
            let is_source = operation.outcome == CompletionStatus::Ok
                && matches!(&operation.call, Call::Read(value) if violation.possible_values.contains(value));
            evidence.push((other, if is_source { Role::Source } else { Role::Other }));
        }
        evidence
    }

    /// Places the operations' events from left to right, as close together as their labels allow.
    fn bars(&self, consecutive: &[usize], evidence: &[(usize, Role)], lang: Lang) -> Vec<Bar<'_>> {
        let mut indices: Vec<usize> = evidence.iter().map(|&(index, _)| index).collect();
        indices.extend(consecutive);
        indices.sort_unstable();
        indices.dedup();
        let unordered =
            if let Verdict::NotLinearizable(violation) = &self.verdict { violation.operation } else { None };
        let mut bars = Vec::new();
        let mut events = Vec::new();
        for index in indices {
            let operation = &self.history.operations[index];
            let role =
                evidence.iter().find(|(other, _)| *other == index).map_or(Role::Other, |&(_, role)| role);
            let role = if unordered == Some(index) { Role::Unordered } else { role };
            let mark = match role {
                Role::Other => "",
                Role::Source => "✓ ",
                Role::Unordered => "✗ ",
            };
            events.push((operation.invoked.order, bars.len(), false));
            events.push((operation.completed.map_or(u32::MAX, |event| event.order), bars.len(), true));
            bars.push(Bar {
                operation,
                role,
                label: mark.to_owned() + &label(operation, lang),
                left: 0.0,
                right: 0.0,
            });
        }
        events.sort_unstable();
        let mut x = 0.0_f64;
        for (_, number, is_end) in events {
            let bar = &mut bars[number];
            if is_end {
                x = x.max(bar.left + FONT.width_of(&bar.label) + 2.0 * LABEL_PADDING);
                bar.right = x;
            } else {
                bar.left = x;
            }
            x += EVENT_GAP;
        }
        bars
    }
}

/// Returns whether an operation produces `value`, or at least the end of it.
fn writes(operation: &Operation, value: &Value) -> bool {
    match (&operation.call, value) {
        (Call::Write(to) | Call::Cas { to, .. }, _) => to == value,
        (Call::Append(suffix), Value::Text(text)) => text.ends_with(suffix),
        _ => false,
    }
}

/// Returns the horizontal position of the first event, and the distance from there to the last.
fn extent(bars: &[Bar<'_>]) -> (f64, f64) {
    let names = bars.iter().map(|bar| FONT.width_of(&process_name(bar.operation))).fold(0.0, f64::max);
    (names + 2.0 * MARGIN, bars.iter().map(|bar| bar.right).fold(1.0, f64::max))
}

fn natural_width(bars: &[Bar<'_>]) -> f64 {
    let (start, length) = extent(bars);
    start + length + MARGIN
}

/// Assigns the bars to rows. A process gets further rows if its operations overlap.
fn rows<'a>(bars: &'a [Bar<'a>]) -> Vec<Vec<&'a Bar<'a>>> {
    let mut rows: Vec<Vec<&Bar<'_>>> = Vec::new();
    // Shorter names come first, so that numbers are in numerical order.
    let rank = |bar: &'a Bar<'a>| (bar.operation.process.len(), &bar.operation.process);
    for bar in bars {
        let fits = |row: &&mut Vec<&'a Bar<'a>>| {
            row.iter().all(|other| rank(other) == rank(bar) && other.right < bar.left)
        };
        match rows.iter_mut().find(fits) {
            Some(row) => row.push(bar),
            None => rows.insert(rows.partition_point(|row| rank(row[0]) <= rank(bar)), vec![bar]),
        }
    }
    rows
}

fn draw(bars: &[Bar<'_>], width: f64) -> (Scene, Option<Rect>) {
    let (rows, (start, length)) = (rows(bars), extent(bars));
    let width = width.max(natural_width(bars).ceil());
    let height = 2.0 * MARGIN + rows.len() as f64 * ROW_HEIGHT;
    let end = width - MARGIN;
    let mut focus = None;
    let stretch = (end - start) / length;
    let mut scene = Scene::new(width, height, "");
    for (number, row) in rows.iter().enumerate() {
        let y = MARGIN + (number as f64 + 0.5) * ROW_HEIGHT;
        let name = process_name(row[0].operation);
        scene
            .pen(Layer::Links, HitTarget::None)
            .line(Point::new(start, y), Point::new(end, y), Style::stroke(ColorToken::Hair, 1.0))
            .text(Point::new(start - MARGIN, y + 4.0), name, FONT.end(), Style::fill(ColorToken::InkSoft));
        for bar in row {
            let left = start + bar.left * stretch;
            let rect = Rect::new(left, y - BAR_HEIGHT / 2.0, (bar.right - bar.left) * stretch, BAR_HEIGHT);
            draw_bar(&mut scene, bar, rect, end);
            focus = focus.or((bar.role == Role::Unordered).then_some(rect));
        }
    }
    (scene, focus)
}

fn draw_bar(scene: &mut Scene, bar: &Bar<'_>, rect: Rect, end: f64) {
    let outcome = bar.operation.outcome;
    let center = rect.center();
    let height = scene.height;
    let (fill, stroke, ink) = match (bar.role, outcome) {
        (Role::Unordered, _) => (ColorToken::DangerFill, ColorToken::Danger, ColorToken::Ink),
        (Role::Source, _) => (ColorToken::OkFill, ColorToken::Ok, ColorToken::Ink),
        (_, CompletionStatus::Ok) => (ColorToken::Sunk, ColorToken::Control, ColorToken::Ink),
        (_, CompletionStatus::Failed) => (ColorToken::Sheet, ColorToken::Rule, ColorToken::Quiet),
        (_, CompletionStatus::Unknown) => (ColorToken::Sheet, ColorToken::Control, ColorToken::Ink),
    };
    let mut style =
        Style::fill(fill).with_stroke(stroke, if bar.role == Role::Unordered { 2.0 } else { 1.0 });
    let mut background = scene.pen(Layer::Links, HitTarget::None);
    let dashed = Style::stroke(stroke, 1.0).dashed(4.0, 3.0);
    if outcome == CompletionStatus::Unknown {
        style = style.dashed(4.0, 3.0);
        if !matches!(bar.operation.call, Call::Read(_)) {
            background.line(Point::new(rect.right(), center.y), Point::new(end, center.y), dashed);
        }
    }
    if bar.role == Role::Unordered {
        for x in [rect.x, rect.right()] {
            background.line(Point::new(x, MARGIN / 2.0), Point::new(x, height - MARGIN / 2.0), dashed);
        }
    }
    let at = Point::new(center.x, center.y + 4.0);
    let mut pen = scene.pen(Layer::Strips, HitTarget::None);
    pen.rect(rect, 3.0, style).text(at, bar.label.clone(), FONT.middle(), Style::fill(ink));
}

/// Breaks a sentence into lines of at most `width` pixels, after spaces and Chinese punctuation.
fn wrap(sentence: &str, width: f64) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in sentence.split_inclusive([' ', '，', '。', '；', '、']) {
        match lines.last_mut() {
            Some(line) if CAPTION_FONT.width_of(line) + CAPTION_FONT.width_of(word) <= width => {
                line.push_str(word);
            }
            _ => lines.push(word.to_owned()),
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use faultscope_history::{DEFAULT_BUDGET, check, read};
    use faultscope_scene::{Shape, out_of_view, overlaps};

    use super::*;
    use crate::Origin;

    fn report(text: &str) -> Report {
        let history = read(text).unwrap();
        let verdict = check(&history, DEFAULT_BUDGET);
        Report::new(history, verdict, Origin::File)
    }

    /// A stale read of key 5, long after the writes that explain it, and followed by more operations.
    fn stale_read() -> Report {
        let noise = "3 :invoke :cas [5 [8 9]]\n3 :fail :cas [5 [8 9]]\n".repeat(200);
        report(&format!(
            "0 :invoke :write [4 1]\n0 :ok :write [4 1]\n0 :invoke :write [5 1]\n0 :ok :write [5 1]
             0 :invoke :write [5 2]\n0 :ok :write [5 2]\n10 :invoke :write [5 3]\n10 :info :write [5 3]
             {noise}2 :invoke :read [5 nil]\n2 :ok :read [5 1]\n{noise}"
        ))
    }

    fn texts(scene: &Scene) -> Vec<String> {
        let text =
            |shape: &Shape| if let Shape::Text(text) = shape { Some(text.content.to_string()) } else { None };
        scene.marks().filter_map(|mark| text(&mark.shape)).collect()
    }

    #[test]
    fn violation_is_drawn_with_its_evidence_at_every_width() {
        let report = stale_read();
        assert_eq!(
            report.explanation(Lang::En)[1..],
            [
                "The first operation that cannot be ordered is “read → 1” by process 2 (line 410).",
                "It returned 1, but the only possible values were 2, 3."
            ]
        );
        for (lang, width) in [(Lang::En, 340.0), (Lang::Zh, 340.0), (Lang::En, 1_104.0), (Lang::Zh, 1_104.0)]
        {
            let scene = report.captioned_scene(width, lang);
            for label in ["write 1", "✓ write 2", "✓ write 3 ?", "✗ read → 1"] {
                assert!(texts(&scene).contains(&label.to_owned()), "{label}: {:?}", texts(&scene));
            }
            assert_eq!((overlaps(&scene), out_of_view(&scene)), (vec![], vec![]), "{lang:?} {width}");
        }
    }

    #[test]
    fn paging_shows_every_operation_once() {
        let report = stale_read();
        let mut window = Some(Window { key: 1, position: 0, is_end: false });
        let mut bars = 0;
        while let Some(current) = window {
            let picture = report.picture(current, 340.0, Lang::En);
            assert_eq!(picture.scene.width, 340.0);
            bars += picture.scene.marks().filter(|mark| matches!(mark.shape, Shape::Rect { .. })).count();
            window = picture.later;
        }
        assert_eq!(bars, 404);
    }

    #[test]
    fn long_strings_are_shown_where_they_differ() {
        let start = "a".repeat(500);
        let report = report(&format!(
            "0 :invoke :append \"{start}b\"\n0 :ok :append nil\n0 :invoke :get nil\n0 :ok :get \"{start}c\""
        ));
        let sentence = &report.explanation(Lang::En)[1];
        assert!(
            sentence.contains("\"…aaaaaaaaaaaac\"") && sentence.contains("\"…aaaaaaaaaaaab\""),
            "{sentence}"
        );
    }
}
