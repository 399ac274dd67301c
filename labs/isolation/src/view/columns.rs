//! One column per session, with its statements in execution order.

use faultscope_lab::prelude::*;
use faultscope_lab_shared::stepping::StepList;
use faultscope_protocol::isolation::{AbortReason, DATABASE, TxnId};

use super::controls;
use super::frame::Frame;
use super::history::{Entry, StatementResult};
use super::story;
use crate::strings::view as text;
use crate::{Node, query};

/// The number of steps in a story without waits.
const MIN_ROWS: usize = 6;
const SQL_FONT: TextStyle = TextStyle::mono(11.0);

/// Draws the sessions in `rect`, and routes their messages to `database`.
pub(super) fn draw(diagram: &mut Diagram<'_>, mut rect: Rect, database: Rect, frame: &Frame<'_>) {
    let (gutter, count) = (rect.take_left(26.0), frame.world.clients().len());
    let is_large = rect.height >= 400.0 && rect.width >= 130.0 * count as f64;
    let gap = if is_large { 8.0 } else { 3.0 };
    let mut steps = rect;
    let headers = steps.take_top(if is_large { 76.0 } else { 22.0 });
    let lane = steps.take_top(if diagram.is_wide() { 22.0 } else { 2.0 });
    let buttons = steps.take_bottom(if frame.params.has_fixed_order() {
        24.0
    } else if is_large {
        74.0
    } else if diagram.is_short() {
        30.0
    } else {
        40.0
    });
    let cell = |row: Rect, index| row.column(index, count, gap).inset(gap - 3.0, 0.0);
    for (index, node) in frame.world.clients().enumerate() {
        let column = rect.column(index, count, gap);
        diagram.panel(node.id, column);
        diagram.widgets(None).behind().pen().rect(column, 6.0, Style::fill(ColorToken::Sunk).faded(0.6));
        draw_header(diagram, cell(headers, index), node, frame);
        diagram.part("buttons", |diagram| {
            controls::draw_session_buttons(diagram, cell(buttons, index), node, frame);
        });
        let (from, to) = if diagram.is_wide() {
            (
                cell(lane, index).at(0.15, 0.45),
                Point::new(database.x, lane.at(0.0, 0.45).y.max(database.y + 8.0)),
            )
        } else {
            (column.at(0.5, 0.0), database.at(0.54, 1.0))
        };
        let bend =
            Point::new(from.lerp(to, 0.8).x, if diagram.is_wide() { from.y } else { from.lerp(to, 0.5).y });
        diagram.route(node.id, DATABASE, [from, Point::new(from.lerp(to, 0.3).x, bend.y), bend, to]);
    }

    if frame.lacks_schedule() {
        return;
    }
    let entries = &frame.round.entries;
    let expected = frame.params.schedule.operations.len().max(MIN_ROWS);
    let list = StepList::new(steps, entries.len(), expected, frame.scroll);
    for (index, row) in list.rows() {
        let entry = &entries[index];
        list.draw_number(diagram, gutter.x, index);
        diagram.describe(entry.txn.node(), || {
            fill!(text::STEP_NUMBER, frame.story.wording.lang, number = index + 1)
        });
        draw_entry(diagram, cell(row, usize::from(entry.txn.session) - 1), index + 1, entry, frame);
    }
    list.draw_paging(diagram, gutter.x, &|scroll| vec![frame.tab, scroll]);
}

fn draw_header(diagram: &mut Diagram<'_>, mut rect: Rect, node: Node<'_>, frame: &Frame<'_>) {
    let (session, story) = (node.id.number(), frame.story);
    let mut style = NodeStyle { tint: story::tint(session), ..diagram.node_style(node.id, NodeShape::Box) };
    // A session learns of an abort only from its next statement, but its column shows the abort at once.
    if let Some(StatementResult::Aborted(_)) =
        query::session(node).and_then(|session| frame.round.end_of(session.txn))
    {
        style.status = text::ABORTED.get(story.wording.lang).to_owned();
        style.status_tint = Tint::Danger;
    }
    // The graph and the table name a session's later transactions T1.2, T1.3 and so on.
    let txn = story.name(query::session(node).map_or(TxnId::first(session), |session| session.txn));
    if story.person(session).is_some() {
        style.name = format!("{} · {txn}", style.name);
    } else if style.name == TxnId::first(session).to_string() {
        style.name = txn;
    }
    if rect.height < 60.0 {
        diagram.node(node.id, rect, &NodeStyle { icon: None, ..style });
        return;
    }
    style.shape = NodeShape::Disc;
    let intent = rect.take_bottom(18.0);
    diagram.widgets(node.id).first_fitting(
        intent,
        &[story.intent(session)],
        font::BODY.middle(),
        ColorToken::InkSoft,
    );
    diagram.node(node.id, rect.take_left(56.0).centered(48.0, 48.0), &style);
    diagram.caption(node.id, rect.centered(rect.width, 32.0), &style, Anchor::Start);
}

/// Returns whether a partition keeps a session from learning what its read returned.
fn is_reply_blocked(entry: &Entry, frame: &Frame<'_>) -> bool {
    let id = entry.txn.node();
    let session = frame.world.node(id).and_then(query::session).filter(|it| it.txn == entry.txn);
    let step = session.and_then(|it| it.steps.iter().find(|step| step.statement == entry.statement));
    matches!(entry.outcome, StatementResult::Read(_))
        && step.is_some_and(|it| it.response.is_none())
        && !frame.world.is_connected(id, DATABASE)
}

/// Draws a statement and its outcome, with as much SQL as fits.
fn draw_entry(diagram: &mut Diagram<'_>, rect: Rect, number: usize, entry: &Entry, frame: &Frame<'_>) {
    let story = frame.story;
    let tint = match entry.outcome {
        StatementResult::WaitsFor(_) => Tint::Warn,
        StatementResult::Aborted(AbortReason::Rollback) => Tint::Neutral,
        StatementResult::Aborted(_) => Tint::Danger,
        _ => story::tint(entry.txn.session),
    };
    let style = Style::fill(tint.fill()).with_stroke(tint.stroke(), 1.0);
    let mut widgets = diagram.widgets(entry.txn.node()).named((entry.txn, number));
    widgets.pen().rect(rect, 4.0, if tint == Tint::Warn { style.dashed(4.0, 3.0) } else { style });
    let mut inside = rect.inset(if rect.width >= 160.0 { 7.0 } else { 3.0 }, 0.0);
    let keyword = story::keyword(&entry.statement);
    let notation =
        if frame.has_notation { entry.statement.notation(entry.txn.session) } else { keyword.to_owned() };
    let [mut full, brief] = story.outcome(&entry.outcome);
    if let StatementResult::Read(versions) = &entry.outcome
        && versions.iter().any(|version| query::dirty_writer(entry.txn, version).is_some())
    {
        full = fill!(text::DIRTY_READ, story.wording.lang, detail = brief);
    }
    if is_reply_blocked(entry, frame) {
        full = fill!(text::REPLY_BLOCKED, story.wording.lang, detail = brief);
    }
    let failed = if tint == Tint::Danger { text::ABORTED.get(story.wording.lang) } else { &brief };
    let has_names = story.person(1).is_some();
    let statement = if has_names { keyword } else { &notation };
    let operation = notation.split('(').next().unwrap_or_default();
    if rect.height < 27.0 {
        let both = format!("{statement} {full}");
        let choices: &[&str] = match tint {
            Tint::Warn | Tint::Danger => &[&both, &full, &brief, failed, operation],
            _ if matches!(entry.outcome, StatementResult::Read(_)) => &[&full, &brief, statement, operation],
            _ => &[&full, statement, operation],
        };
        widgets.first_fitting(inside, choices, font::CAPTION, ColorToken::Ink);
        return;
    }
    let sql = story.sql(&entry.statement);
    let fits = frame.has_notation
        && rect.height >= 40.0
        && sql.lines().all(|line| SQL_FONT.width_of(line) <= inside.width);
    let lines = if fits { &sql } else { statement }.lines();
    let line_height = if fits && rect.height < 44.0 { 12.5 } else { 14.0 };
    inside = inside.centered(inside.width, line_height * lines.clone().count() as f64 + 18.0);
    if tint == Tint::Danger
        && lines.clone().take(1).all(|line| SQL_FONT.width_of(line) + 14.0 <= inside.width)
    {
        widgets.icon(
            Rect::new(inside.right() - 12.0, inside.y + 2.0, 12.0, 12.0),
            Icon::Cross,
            ColorToken::Danger,
        );
    }
    for line in lines {
        widgets.first_fitting(inside.take_top(line_height), &[line, operation], SQL_FONT, ColorToken::Ink);
    }
    if widgets.first_fitting(inside, &[&full], font::BODY.bold(), ColorToken::Ink) == 0.0 {
        widgets.first_fitting(inside, &[&full, &brief, failed], font::CAPTION, ColorToken::Ink);
    }
}
