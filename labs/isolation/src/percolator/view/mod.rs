//! The view: the latest snapshot as a headline, then the clients and the timestamp oracle, and the two rows.

mod client;
mod fields;
mod history;
mod row;

use faultscope_lab::prelude::*;
use faultscope_protocol::isolation::percolator::{CLIENTS, Command, Message, ORACLE, Percolator, ROWS};

use self::history::Recent;
use super::model::PercolatorModel;
use super::query::{self, TOTAL};
use super::strings;
use super::{Node, World};
use crate::strings::evidence::{atomic_commit, first_committer_wins};

impl LabView for PercolatorModel {
    type History = Recent;

    const FORMATTERS: Formatters<Percolator> =
        Formatters::new(strings::message, strings::note, strings::command, strings::reply);
    const STATE: StateFn<Percolator> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const ANSWER_PARTS: &'static [&'static str] = &["commentary", "outcome"];

    fn summary(&self, _: World<'_>, recent: &Recent, _: &Settings) -> Map<String, Value> {
        merge_fields([json!({ "total": recent.snapshot.map(|(_, [bob, joe])| bob + joe) })])
    }

    fn command_obstacle(&self, world: World<'_>, node: Node<'_>, command: &Command) -> Option<LocalizedText> {
        (!query::client(world, node.id)?.accepts(*command)).then_some(strings::STILL_BUSY)
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        match node.id {
            ORACLE => strings::ORACLE.get(lang).to_owned(),
            id if ROWS.contains(&id) => fill!(strings::ROW, lang, key = query::row_key(id)),
            id => fill!(strings::CLIENT, lang, letter = if id == CLIENTS[0] { "A" } else { "B" }),
        }
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        let (remark, is_warning) = match query::client(world, node.id) {
            Some(client) => client::status(client, wording.lang),
            None if node.id == ORACLE => (format!("@{}", query::latest_ts(node)), false),
            None if ROWS.contains(&node.id) && query::row(node).lock.is_some() => {
                (strings::LOCKED.get(wording.lang).to_owned(), true)
            }
            None => (String::new(), false),
        };
        let severity = if is_warning { Severity::Warn } else { Severity::Normal };
        NodeAppearance { remark, severity, ..NodeAppearance::default() }
    }

    fn draw(&self, world: World<'_>, recent: &Recent, diagram: &mut Diagram<'_>) {
        let (mut area, is_wide, is_short) = (diagram.area(), diagram.is_wide(), diagram.is_short());
        draw_header(diagram, area.take_top(if is_short { 24.0 } else { 54.0 }), recent);
        let rows = area.take_bottom((0.4 * area.height).max(118.0));
        let mut clients = area.take_top(area.height - (0.24 * area.height).min(area.height - 126.0));
        let oracle = if is_wide {
            clients.centered(104.0, clients.height).take_top(70.0)
        } else {
            clients.take_top((clients.height - 126.0).clamp(28.0, 64.0)).take_top(22.0).centered(140.0, 22.0)
        };
        draw_oracle(diagram, oracle, world);
        let (share, row_gap) = if is_wide { (0.28, 40.0) } else { (0.485, 6.0) };
        let clients = [clients.take_left(share * area.width), clients.take_right(share * area.width)];
        for index in 0..2 {
            client::draw(diagram, clients[index], world, CLIENTS[index], &recent.transactions[index]);
            if let Some(node) = world.node(ROWS[index]) {
                row::draw(diagram, rows.column(index, 2, row_gap), node);
            }
        }
    }

    fn message_style(&self, _: World<'_>, sent: InFlight<'_, Message>, wording: Wording<'_>) -> MessageStyle {
        let style = MessageStyle::labeled(strings::message(sent.body, false, wording));
        match *sent.body {
            Message::Value { balance, .. } => style.with_payload(row::balance_chip(balance)),
            Message::Prewrite { balance, .. } => {
                style.with_payload(row::balance_chip(balance).pending_if(true))
            }
            _ => style,
        }
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        vec![
            Control::crash("crash-client", strings::CRASH_CLIENT, &world, Some(CLIENTS[0])),
            Control::heal(&world),
        ]
    }
}

fn draw_oracle(diagram: &mut Diagram<'_>, rect: Rect, world: World<'_>) {
    let Some(node) = world.node(ORACLE) else { return };
    let mut style = diagram.node_style(ORACLE, NodeShape::Box);
    style.icon = Some(Icon::Clock);
    let inside = diagram.data_box(ORACLE, rect, style);
    diagram.widgets(ORACLE).value(
        inside,
        &query::latest_ts(node).to_string(),
        26.0,
        Anchor::Middle,
        ColorToken::Ink,
    );
}

/// Draws the verdict and, if there is space, the latest note.
fn draw_header(diagram: &mut Diagram<'_>, mut rect: Rect, recent: &Recent) {
    let (lang, (text, color)) = (diagram.lang(), verdict(diagram, recent));
    rect.take_bottom(if diagram.is_short() { 4.0 } else { 8.0 });
    diagram.widgets(None).value(rect.take_top(28.0), &text, 24.0, Anchor::Start, color);
    if let Some((id, note)) = recent.note.filter(|_| !diagram.is_masked("commentary")) {
        let name = diagram.name(id);
        let text = fill!(strings::LABELED, lang, name, text = strings::note(&note, diagram.wording()));
        diagram.widgets(None).first_fitting(rect, &[&text], font::BODY, ColorToken::InkSoft);
    }
}

/// Returns a line on an inconsistent snapshot, or else another violation, or else the latest snapshot.
fn verdict(diagram: &Diagram<'_>, recent: &Recent) -> (String, ColorToken) {
    let lang = diagram.lang();
    let violation = match diagram.evidence(atomic_commit::TS).zip(diagram.evidence(atomic_commit::COMMITTED))
    {
        Some((ts, key)) => Some(fill!(strings::NOT_ATOMIC, lang, ts, key)),
        None => diagram.evidence(first_committer_wins::START).map(|ts| fill!(strings::LOST_UPDATE, lang, ts)),
    };
    match (recent.snapshot.filter(|_| !diagram.is_masked("outcome")), violation) {
        (Some((ts, [bob, joe])), violation) if bob + joe != TOTAL || violation.is_none() => {
            let (mark, color) =
                if bob + joe == TOTAL { (" ✓", ColorToken::Ok) } else { (" ✗", ColorToken::Danger) };
            (fill!(strings::SNAPSHOT, lang, ts, bob, joe, total = bob + joe) + mark, color)
        }
        (_, Some(text)) => (text, ColorToken::Danger),
        _ => (fill!(strings::INVARIANT, lang, total = TOTAL), ColorToken::Ink),
    }
}
