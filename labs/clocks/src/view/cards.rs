//! The cards below the timelines, which compare two events and explain the timestamp of a receipt.

use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::logical::{Comparison, Params, Rule, Timestamp, Vector};

use super::focus::{Focus, is_violation};
use super::history::Entry;
use super::regions::CONCURRENT;
use super::stamp::{draw_vector, scalar, vector_width};
use crate::strings::{self, process_name};

/// A part of a row.
#[derive(Clone, Copy)]
enum Part<'a> {
    Text(&'a str),
    Verdict(&'a str, ColorToken),
    /// A vector, whose entries are emphasised where they exceed the second's.
    Cells(Vector, Vector),
}

use Part::{Cells, Text, Verdict};

/// Draws a card's frame and title, and returns its two rows.
fn frame(diagram: &mut Diagram<'_>, rect: Rect, title: &str, outline: Style) -> [Rect; 2] {
    let mut inside = rect.inset(10.0, 0.05 * rect.height);
    let mut widgets = diagram.widgets(None).exact();
    widgets.pen().rect(rect, 6.0, outline);
    widgets.reserve(rect);
    widgets.text(inside.take_top(0.28 * inside.height), title, font::BODY.bold(), ColorToken::InkSoft);
    [0, 1].map(|index| inside.row(index, 2, 0.0))
}

/// Draws a row. If it is too long, the label is dropped, and then everything but the last part.
fn row(diagram: &mut Diagram<'_>, mut rect: Rect, label: LocalizedText, parts: &[Part<'_>]) {
    const LABEL_WIDTH: f64 = 56.0;
    let (label, font) =
        (diagram.localize(label), TextStyle::sans(if rect.width > 380.0 { 14.0 } else { 12.0 }));
    let width = |part: &Part<'_>| match *part {
        Text(text) => font.width_of(text) + 6.0,
        Verdict(text, _) => font.bold().width_of(text) + 8.0,
        Cells(vector, _) => vector_width(vector),
    };
    let total: f64 = parts.iter().map(width).sum();
    let skipped = if total > rect.width { parts.len() - 1 } else { 0 };
    let mut widgets = diagram.widgets(None).exact();
    if skipped > 0 || total + LABEL_WIDTH <= rect.width {
        widgets.text(rect.take_left(LABEL_WIDTH), label, font::BODY, ColorToken::InkSoft);
    }
    for part in &parts[skipped..] {
        let cell = rect.take_left(width(part));
        match *part {
            Text(text) => _ = widgets.text(cell, text, font.middle(), ColorToken::Ink),
            Verdict(text, color) => _ = widgets.text(cell.inset(4.0, 0.0), text, font.bold(), color),
            Cells(vector, other) => draw_vector(&mut widgets, cell, vector, other),
        }
    }
}

fn scalar_name(timestamp: Timestamp) -> LocalizedText {
    match timestamp {
        Timestamp::Lamport(_) | Timestamp::Vector { .. } => strings::LAMPORT,
        Timestamp::Hybrid { .. } => strings::HYBRID,
        Timestamp::Wall(_) => strings::WALL,
    }
}

/// Draws what the timestamps of two events imply, and how the events are really related.
pub(super) fn draw_comparison(
    diagram: &mut Diagram<'_>,
    rect: Rect,
    focus: Option<Focus<'_>>,
    infers_causality: bool,
) {
    let (lang, wording) = (diagram.lang(), diagram.wording());
    let Some(Focus { selected: (second, _), compared: Some((first, _)) }) = focus else {
        let prompt = if focus.is_some() { strings::PROMPT_SECOND } else { strings::PROMPT_PAIR };
        let [upper, _] =
            frame(diagram, rect, strings::COMPARISON.get(lang), Style::stroke(ColorToken::Rule, 1.0));
        diagram.widgets(None).text(upper, prompt.get(lang), font::BODY, ColorToken::InkSoft);
        return;
    };
    let names = [("first", &*wording.value(&first.name())), ("second", &*wording.value(&second.name()))];
    let is_wrong = is_violation(diagram, first, second);
    let outline = Style::stroke(if is_wrong { ColorToken::Danger } else { ColorToken::Rule }, 1.0);
    let [upper, lower] = frame(diagram, rect, &strings::DID_HAPPEN_BEFORE.fill(lang, &names), outline);
    let (one, other) = (first.event.timestamp, second.event.timestamp);
    let vectors = one.vector().zip(other.vector());
    let (sign, implied) = match scalar(one).compare(&scalar(other)) {
        Comparison::Before if infers_causality && vectors.is_none() => ("<", strings::IMPLIES_YES),
        Comparison::Before => ("<", strings::CANNOT_TELL),
        Comparison::Equal => ("=", strings::IMPLIES_NO),
        _ if infers_causality && vectors.is_none() => (">", strings::IMPLIES_AFTER),
        _ => (">", strings::IMPLIES_NO),
    };
    let (answer, color) = match (first.happened_before(second), second.happened_before(first)) {
        (true, _) => (strings::ANSWER_BEFORE, ColorToken::Accent),
        (_, true) => (strings::ANSWER_AFTER, ColorToken::Accent),
        _ => (strings::ANSWER_CONCURRENT, CONCURRENT),
    };
    let answer = answer.fill(lang, &names);
    let flagged = fill!(strings::WRONG_TIMESTAMPS, lang, answer);
    let (implied, verdict) = match (diagram.is_masked("comparison"), is_wrong) {
        (true, _) => ("", Verdict("?", ColorToken::InkSoft)),
        (_, true) => (implied.get(lang), Verdict(&flagged, ColorToken::Danger)),
        _ => (implied.get(lang), Verdict(&answer, color)),
    };
    let scalars = format!("{} {sign} {}", scalar(one), scalar(other));
    row(diagram, upper, scalar_name(one), &[Text(&scalars), Verdict(implied, ColorToken::InkSoft)]);
    let Some((one, other)) = vectors else { return row(diagram, lower, strings::IN_FACT, &[verdict]) };
    let cells = |vector, other| Cells(vector, if diagram.is_masked("comparison") { vector } else { other });
    let parts = [cells(one, other), Text(strings::VERSUS.get(lang)), cells(other, one), verdict];
    row(diagram, lower, strings::VECTOR, &parts);
}

/// Draws how a receipt gets its timestamp under the rules that are enabled.
pub(super) fn draw_receipt(
    diagram: &mut Diagram<'_>,
    rect: Rect,
    params: &Params,
    receipt: Option<&Entry>,
    is_preview: bool,
) {
    let Some((entry, sent)) = receipt.and_then(|entry| Some((entry, entry.event.kind.received()?))) else {
        return;
    };
    let (lang, own, result) = (diagram.lang(), entry.previous, entry.event.timestamp);
    let (title, outline) = match is_preview {
        true => (strings::WOULD_RECEIVE, Style::stroke(ColorToken::Accent, 1.25).dashed(5.0, 4.0)),
        false => (strings::RECEIVES, Style::stroke(ColorToken::Rule, 1.0)),
    };
    let values = [
        ("process", &*diagram.wording().value(&process_name(entry.event.process))),
        ("timestamp", &*sent.to_string()),
        ("own", &*own.to_string()),
        ("time", &*entry.wall_ms().to_string()),
    ];
    let [upper, lower] = frame(diagram, rect, &title.fill(lang, &values), outline);
    let (merges, increments) = (params.is_enabled(Rule::Maximum), params.is_enabled(Rule::Increment));
    let value = scalar(result).to_string();
    let outcome = entry
        .rejection
        .map_or(Verdict(&value, ColorToken::Ink), |text| Verdict(text.get(lang), ColorToken::Danger));
    if result.lamport().is_none() {
        let reason = match result.hybrid() {
            _ if entry.rejection.is_some() => strings::BEYOND_LIMIT,
            Some(pair) if pair != (entry.wall_ms(), 0) => strings::ADVANCES_COUNTER,
            _ => strings::TAKES_PHYSICAL_TIME,
        };
        row(diagram, upper, strings::BEFORE_RECEIPT, &[Text(&strings::CLOCK_INPUTS.fill(lang, &values))]);
        return row(diagram, lower, scalar_name(result), &[Text(reason.get(lang)), outcome]);
    }
    let base =
        if merges { format!("max({}, {})", scalar(own), scalar(sent)) } else { scalar(own).to_string() };
    row(
        diagram,
        upper,
        strings::LAMPORT,
        &[Text(&(base + if increments { " + 1 =" } else { " =" })), outcome],
    );
    let (Some(own), Some(sent), Some(result)) = (own.vector(), sent.vector(), result.vector()) else {
        return;
    };
    let increment = if increments { strings::PLUS_ONE.fill(lang, &values) } else { "=".to_owned() };
    let mut parts = match merges {
        true => vec![Text("max("), Cells(own, own), Text(","), Cells(sent, sent), Text(")")],
        false => vec![Cells(own, own)],
    };
    parts.extend([Text(&increment), Cells(result, own.merged(&sent))]);
    row(diagram, lower, strings::VECTOR, &parts);
}
