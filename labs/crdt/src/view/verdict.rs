//! Whether the replicas agree, and a preview of their merge.

use faultscope_lab::prelude::*;
use faultscope_protocol::crdt::{
    Command, Data, Item, Kind, REPLICAS, Replica, Rule, State, Tag, VersionVector,
};

use super::frame::Frame;
use super::stored;
use crate::strings::{self, property, replica_name, view as text};

/// Says how a merge has gone against the users' intent, which convergence does not rule out.
pub(super) fn violated_intent(diagram: &Diagram<'_>) -> Option<&'static str> {
    let intents = [
        (property::ADD_WINS, text::WRONG_LIST),
        (property::COUNTS_EVERY_UPDATE, text::WRONG_COUNT),
        (property::NO_INTERLEAVING, text::INTERLEAVED),
    ];
    intents.into_iter().find(|&(id, _)| diagram.is_violated(id)).map(|(_, text)| diagram.localize(text))
}

pub(super) fn draw_headline(
    widgets: &mut WidgetPainter<'_>,
    mut rect: Rect,
    frame: &Frame<'_>,
    violation: Option<&str>,
) {
    let (lang, count) = (frame.lang, frame.distinct_values());
    let (title, summary, tint) = match (frame.has_same_edits(), count) {
        (true, 1) => (text::CONVERGED, text::ALL_EQUAL.get(lang).to_owned(), Tint::Ok),
        (true, _) => (text::DIVERGED, text::SAME_EDITS.get(lang).to_owned(), Tint::Danger),
        (false, 1) => (text::DIVERGED, text::SAME_VALUE.get(lang).to_owned(), Tint::Warn),
        (false, _) => (text::DIVERGED, fill!(text::DISTINCT_VALUES, lang, count), Tint::Warn),
    };
    let badge = rect.take_left(28.0).centered(18.0, 18.0);
    widgets.pen().circle(badge.center(), 10.0, Style::fill(tint.stroke()));
    match tint {
        Tint::Warn => _ = widgets.text(badge, "!", TextStyle::sans(15.0).bold().middle(), ColorToken::Sheet),
        _ => widgets.icon(badge, if tint == Tint::Ok { Icon::Tick } else { Icon::Cross }, ColorToken::Sheet),
    }
    let color = if tint == Tint::Warn { ColorToken::Ink } else { tint.text() };
    rect.take_left(3.0);
    let reserved = violation.map_or(0.0, |text| font::CAPTION.bold().width_of(text) + 9.0);
    let space = Rect { width: rect.width - reserved, ..rect };
    rect.take_left(widgets.value(space, title.get(lang), 25.0, Anchor::Start, color) + 8.0);
    rect.take_top(6.0);
    if let Some(violation) = violation {
        rect.take_left(widgets.text(rect, violation, font::TITLE, ColorToken::Danger) + 4.0);
    }
    let detail =
        frame.only_offline().filter(|_| tint == Tint::Warn).map(|id| describe_backlog(frame, id, &summary));
    let choices = [detail.as_deref().unwrap_or(&summary), &summary];
    widgets.first_fitting(rect, &choices, TextStyle::sans(13.0), ColorToken::InkSoft);
}

fn describe_backlog(frame: &Frame<'_>, id: NodeId, summary: &str) -> String {
    let version = |id| frame.replica(id).state.version;
    let peers = REPLICAS.into_iter().filter(|&peer| peer != id);
    let (own, others) =
        (version(id), peers.map(version).fold(VersionVector::default(), VersionVector::union));
    let [send, receive] = [others, own].map(|known| (own.union(others).total() - known.total()).to_string());
    let name = frame.wording.value(&replica_name(id));
    fill!(text::TO_EXCHANGE, frame.lang, summary, name, send, receive)
}

/// Compares the values of device `left` and the next one, in the `gap` between them.
pub(super) fn draw_comparison(
    widgets: &mut WidgetPainter<'_>,
    mut gap: Rect,
    frame: &Frame<'_>,
    left: usize,
) {
    let (sign, label, color) =
        match frame.replicas[left].state.value() == frame.replicas[left + 1].state.value() {
            true => ("=", text::SAME, ColorToken::Ok),
            false => ("≠", text::DIFFERENT, ColorToken::Warn),
        };
    let (disc, caption) = (gap.take_top(30.0), gap.take_top(18.0));

    widgets.pen().circle(disc.center(), 13.0, Style::fill(ColorToken::Sheet).with_stroke(color, 1.5));
    widgets.text(disc, sign, TextStyle::sans(18.0).bold().middle(), color);
    if gap.width >= 64.0 {
        // The line of a partition passes behind the caption.
        widgets.pen().rect(caption.centered(8.0, 18.0), 0.0, Style::fill(ColorToken::Sheet));
        widgets.text(caption, label.get(frame.lang), font::BODY.bold().middle(), color);
    }
}

/// Returns copies of the replicas after each has synchronised the others, starting with the one at index `first`.
fn merged(frame: &Frame<'_>, first: usize) -> [Replica; 3] {
    let mut replicas = frame.replicas.map(Replica::clone);
    for from in first..first + 3 {
        let sender = replicas[from % 3].clone();
        (from + 1..from + 3).for_each(|to| replicas[to % 3].sync_from(&sender, frame.params));
    }
    replicas
}

/// Returns whether a replica lacks operations that are in no log, which only the loss of a disk can cause.
pub(super) fn is_beyond_repair(frame: &Frame<'_>) -> bool {
    if !frame.params.data_type.is_operation_based() || frame.has_same_edits() {
        return false;
    }
    let [first, second, third] = merged(frame, 0).map(|replica| replica.state.version);
    first != second || second != third
}

/// Draws the result of running the protocol's own merge on copies of the replicas.
pub(super) fn draw_preview(widgets: &mut WidgetPainter<'_>, rect: Rect, frame: &Frame<'_>) {
    widgets.pen().rect(rect, 7.0, Style::stroke(ColorToken::Control, 1.25).dashed(5.0, 4.0));
    let (lang, mut body) = (frame.lang, rect.inset(12.0, 6.0));
    let heading = body.take_top(19.0);
    let outcomes = [0, 1, 2].map(|first| merged(frame, first));
    let (state, value) = (&outcomes[0][0].state, outcomes[0][0].state.value());
    let title = if outcomes.iter().flatten().any(|replica| replica.state.value() != value) {
        for (at, replica) in outcomes[0].iter().enumerate() {
            let mut cell = body.column(at, 3, 12.0);
            widgets.text(
                cell.take_left(44.0),
                &frame.wording.value(&replica_name(REPLICAS[at])),
                font::TITLE,
                ColorToken::Ink,
            );
            widgets.value(
                cell,
                &strings::value_text(&replica.state.value(), lang),
                20.0,
                Anchor::Start,
                ColorToken::Danger,
            );
        }
        let title = if is_beyond_repair(frame) { text::ON_LOST_EDITS } else { text::ON_ANY_ORDER };
        title.get(lang).to_owned()
    } else {
        if frame.params.data_type.kind() == Kind::Set {
            draw_merged_list(widgets, body, frame, state);
        } else {
            let is_text = matches!(state.data, Data::Text(_));
            let cell = body.take_left(if is_text { 240.0 } else { 110.0 });
            widgets.value(cell, &strings::value_text(&value, lang), 26.0, Anchor::Start, ColorToken::Ink);
            stored::draw(widgets, if is_text { body } else { body.take_left(190.0) }, frame, state);
        }
        let are_all_up = frame.world.servers().all(|node| node.status == Status::Up);
        // Reconnecting one device leaves the partitions of the others in place.
        let is_only_cut = |id| frame.world.partitions().iter().all(|it| it.from == [id] || it.to == [id]);
        let can_sync = are_all_up && frame.params.is_enabled(Rule::AntiEntropy);
        match frame.only_offline().filter(|&id| can_sync && is_only_cut(id)) {
            Some(id) => fill!(text::ON_RECONNECT, frame.wording, name = replica_name(id)),
            None => text::ON_MERGE.get(lang).to_owned(),
        }
    };
    widgets.text(heading, &title, font::BODY.bold(), ColorToken::InkSoft);
}

fn draw_merged_list(widgets: &mut WidgetPainter<'_>, mut rect: Rect, frame: &Frame<'_>, merged: &State) {
    let wording = frame.wording;
    let is_listed = |&item: &Item| {
        merged.contains(item) || frame.replicas.iter().any(|replica| replica.state.contains(item))
    };
    let items: Vec<_> =
        Item::ALL.into_iter().filter(is_listed).map(|item| (item, explain(frame, merged, item))).collect();
    if items.is_empty() {
        widgets.text(rect, text::EMPTY_LIST.get(frame.lang), TextStyle::sans(14.0), ColorToken::Ink);
    }
    let width = |reason: &str| font::BODY.bold().width_of(reason).max(100.0) + 16.0;
    let scale = (rect.width / items.iter().map(|(_, (reason, _))| width(reason)).sum::<f64>()).min(1.2);
    for (at, (item, (reason, is_conflict))) in items.into_iter().enumerate() {
        let mut cell = rect.take_left(scale * width(&reason));
        if at > 0 {
            let rule = cell.take_left(14.0);
            widgets.pen().line(rule.at(0.3, 0.1), rule.at(0.3, 1.0), Style::stroke(ColorToken::Hair, 1.0));
        }
        let (font, color) = if is_conflict {
            (font::BODY.bold(), ColorToken::Ink)
        } else {
            (font::BODY, ColorToken::InkSoft)
        };
        widgets.text(cell.take_bottom(18.0), &reason, font, color);
        let name = &strings::item_name(&item, frame.lang);
        cell.take_left(
            stored::draw_name(widgets, cell, name, TextStyle::sans(15.0).bold(), merged.contains(item)) + 4.0,
        );
        stored::draw_entries(widgets, cell, &stored::tags(merged, item, wording));
    }
}

/// Returns whether a merge would now keep an item that a replica has removed.
pub(super) fn overrides_remove(frame: &Frame<'_>) -> bool {
    if frame.params.data_type.kind() != Kind::Set || frame.has_same_edits() {
        return false;
    }
    let [replica, ..] = merged(frame, 0);
    Item::ALL.into_iter().any(|item| explain(frame, &replica.state, item).1)
}

/// Returns what the merge does to an item, and whether that overrides a remove.
fn explain(frame: &Frame<'_>, merged: &State, item: Item) -> (String, bool) {
    let wording = frame.wording;
    let (lang, edits) = (frame.lang, frame.unsynced_edits());
    let set = if let Data::TaggedSet(set) = &merged.data { Some(set) } else { None };
    if !merged.contains(item) {
        return (
            if set.is_some() { text::GOES_REMOVED } else { text::GOES_REPLACED }.get(lang).to_owned(),
            false,
        );
    }
    let lacking: Vec<NodeId> =
        REPLICAS.into_iter().filter(|&id| !frame.replica(id).state.contains(item)).collect();
    let remove = edits
        .iter()
        .rfind(|(tag, command)| *command == Command::Remove(item) && lacking.contains(&tag.replica));
    let reason = match (remove, &lacking[..]) {
        (Some(&(Tag { replica, .. }, _)), _) => {
            let (name, seen) = (replica_name(replica), frame.replica(replica).state.version);
            let unseen_add = edits.iter().rfind(|&&(tag, command)| {
                command == Command::Add(item) && !seen.contains(tag) && !lacking.contains(&tag.replica)
            });
            match (set.and_then(|set| set.live_tags(item).find(|&tag| !seen.contains(tag))), unseen_add) {
                (Some(tag), _) => fill!(text::STAYS_UNSEEN, wording, name, tag),
                (None, Some((tag, _))) => {
                    fill!(text::STAYS_ADDED, wording, name = replica_name(tag.replica))
                }
                (None, None) => fill!(text::RETURNS, wording, name),
            }
        }
        (None, []) => text::UNCHANGED.get(lang).to_owned(),
        (None, &[id]) => fill!(text::NEW_TO, wording, name = replica_name(id)),
        (None, _) => text::NEW_TO_OTHERS.get(lang).to_owned(),
    };
    (reason, remove.is_some())
}
