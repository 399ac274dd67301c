//! Draws a client with its latest operation: the acknowledgements of a write, or the responses to a read.

use faultscope_lab::prelude::*;
use faultscope_protocol::quorum::{Command, Params, Phase, Records, Reply, Rule, dominates, items};

use super::history::{LatestOperation, QuorumHistory};
use super::{newest_epoch, short_version, value_chip};
use crate::World;
use crate::strings::{self, evidence, format_items, format_value, property};

/// The text and colour that present an operation's result.
struct OperationResult {
    /// The value read, or empty for none.
    value: String,
    caption: String,
    /// The caption for a narrow box, or empty for none.
    short_caption: String,
    tint: Tint,
}

pub(super) fn draw(
    world: World<'_>,
    history: &QuorumHistory,
    diagram: &mut Diagram<'_>,
    id: NodeId,
    rect: Rect,
) {
    let wording = diagram.wording();
    let mut style = diagram.node_style(id, NodeShape::Box);
    let (Some(request), Some(params)) = (history.requests.get(&id), world.params()) else {
        let (content, text) = (diagram.node(id, rect, &style), diagram.localize(strings::IDLE));
        diagram.widgets(id).first_fitting(content, &[text], font::BODY, ColorToken::Quiet);
        return;
    };
    let operation = &request.operation;
    let mut outcome = outcome(diagram, id, request, params);
    if is_outdated(history, request) {
        let caption = diagram.localize(strings::BEFORE_LATEST_WRITE).to_owned();
        let short_caption = diagram.localize(strings::EARLIER).to_owned();
        outcome = OperationResult { caption, short_caption, tint: Tint::Neutral, ..outcome };
    }
    style.status = strings::command(&operation.command, diagram.lang().into());
    style.status_tint = Tint::Neutral;
    style.tint = if outcome.tint == Tint::Danger { Tint::Danger } else { Tint::Neutral };
    if rect.width < 225.0 {
        style.name.clear();
    }
    let mut content = diagram.node(id, rect, &style);
    let mut result = content.take_right((content.width * 0.4).min(150.0));
    content.take_right(4.0);
    if let Command::Read { .. } = operation.command {
        draw_responses(diagram, id, request, params, content);
    } else {
        let tint = Tint::Epoch(newest_epoch(&operation.records));
        let vote = |server: &NodeId| Vote { label: wording.value(server), state: VoteState::Yes, tint };
        let mut votes: Vec<Vote> = request.responders.iter().map(vote).collect();
        votes.resize(votes.len().max(usize::from(params.replicas)), Vote::default());
        diagram.widgets(id).tally(
            content.centered(content.width, 34.0),
            &votes,
            usize::from(params.write_quorum),
        );
    }
    let mut widgets = diagram.widgets(id);
    let color = if outcome.tint == Tint::Neutral { ColorToken::Ink } else { outcome.tint.text() };
    if !outcome.value.is_empty() {
        let caption = result.take_bottom(if result.height >= 26.0 { 13.0 } else { 0.0 });
        widgets.value(result, &outcome.value, 24.0, Anchor::End, color);
        widgets.first_fitting(
            caption,
            &[&outcome.caption, &outcome.short_caption],
            font::CAPTION.end(),
            outcome.tint.text(),
        );
    } else if font::BODY.width_of(&outcome.caption) <= result.width || outcome.tint == Tint::Ok {
        widgets.first_fitting(result, &[&outcome.caption, "✓"], font::BODY.end(), color);
    } else if !outcome.short_caption.is_empty() && result.height < 28.0 {
        widgets.text(result, &outcome.short_caption, font::BODY.end(), color);
    } else if outcome.tint != Tint::Neutral {
        widgets.paragraph(result.centered(result.width, 30.0), &outcome.caption, font::CAPTION.end(), color);
    }
}

/// Draws each response with its sender, followed by an empty slot for each one still needed.
fn draw_responses(
    diagram: &mut Diagram<'_>,
    id: NodeId,
    request: &LatestOperation,
    params: &Params,
    mut rect: Rect,
) {
    let wording = diagram.wording();
    let responses = &request.operation.responses;
    let count = responses.len().max(usize::from(params.read_quorum));
    rect = rect.centered(rect.width, 42.0).take_left(count as f64 * 76.0);
    let senders = rect.take_bottom(if rect.height >= 29.0 { 14.0 } else { 0.0 });
    let mut widgets = diagram.widgets(id);
    let mut responses = request.responders.iter().filter_map(|from| Some((from, responses.get(from)?)));
    for index in 0..count {
        let cell = rect.column(index, count, 4.0);
        let Some((from, records)) = responses.next() else {
            widgets.chip(cell, &Chip::default().with_state(ChipState::Absent));
            continue;
        };
        let mut chip = value_chip(records);
        // Siblings have no version in common.
        let mut version = if let [record] = &records[..] { short_version(record) } else { String::new() };
        let mut labels =
            [" · ", " "].into_iter().map(|separator| format!("{}{separator}{version}", chip.label));
        if let Some(label) =
            labels.find(|label| !version.is_empty() && font::CAPTION.width_of(label) <= cell.width)
        {
            chip.label = label;
            version.clear();
        }
        if matches!(&request.reply, Some(Reply::Value { records: result, .. }) if result == records) {
            chip.state = ChipState::Emphasized;
        }
        widgets.chip(cell, &chip);
        let label = senders.column(index, count, 4.0);
        // A version that does not fit in the chip goes below it.
        widgets.first_fitting(
            label,
            &[format!("{} {version}", wording.value(from)).trim_end(), &version],
            font::CAPTION.middle(),
            ColorToken::InkSoft,
        );
    }
}

fn outcome(diagram: &Diagram<'_>, id: NodeId, request: &LatestOperation, params: &Params) -> OperationResult {
    let plain = |caption: LocalizedText, tint| OperationResult {
        value: String::new(),
        caption: diagram.localize(caption).to_owned(),
        short_caption: String::new(),
        tint,
    };
    let operation = &request.operation;
    let is_read = matches!(operation.command, Command::Read { .. });
    match &request.reply {
        None if is_read && operation.phase == Phase::Storing => plain(strings::WRITING_BACK, Tint::Neutral),
        None if !is_read && operation.phase == Phase::Querying => {
            plain(strings::READING_VERSION, Tint::Neutral)
        }
        None => plain(strings::WAITING, Tint::Neutral),
        Some(Reply::Value { key, records }) => {
            let value = format!("k{key} = {}", format_value(records));
            if let Some(latest) = missed_value(diagram, id, request, records) {
                let texts = match latest == format_items(&[]) {
                    true => [strings::WAS_DELETED, strings::STALE],
                    false => [strings::STALE_READ, strings::LATEST_IS],
                };
                let [caption, short_caption] = texts.map(|text| fill!(text, diagram.lang(), latest));
                return OperationResult { value, caption, short_caption, tint: Tint::Danger };
            }
            let caption = match records.len() {
                2.. => strings::SIBLINGS,
                _ if params.is_enabled(Rule::NewestVersion) => strings::NEWEST_WINS,
                _ => strings::FIRST_REPLICA,
            };
            OperationResult { value, ..plain(caption, Tint::Neutral) }
        }
        Some(Reply::Written { key, items }) if is_lost(diagram, *key, items) => {
            let short_caption = diagram.localize(strings::WRITE_LOST).to_owned();
            OperationResult { short_caption, ..plain(strings::ACKNOWLEDGED_BUT_LOST, Tint::Danger) }
        }
        Some(Reply::Written { .. }) => plain(strings::ACKNOWLEDGED, Tint::Ok),
        Some(Reply::Unknown) => plain(strings::UNKNOWN, Tint::Warn),
        Some(Reply::Unavailable | Reply::WrongRole) => plain(strings::NO_QUORUM, Tint::Danger),
    }
}

/// Returns whether `request` is a read that another client's write of the same key has since overtaken.
fn is_outdated(history: &QuorumHistory, request: &LatestOperation) -> bool {
    let Some(Reply::Value { key, .. }) = &request.reply else { return false };
    history.written_us.get(key).copied() > request.replied_us
}

/// Returns the value that a stale read should have returned.
fn missed_value(
    diagram: &Diagram<'_>,
    id: NodeId,
    request: &LatestOperation,
    result: &Records,
) -> Option<String> {
    let latest = diagram.evidence(evidence::fresh::LATEST)?;
    if !dominates(result, &request.acknowledged) && items(result) != items(&request.acknowledged) {
        return Some(format_value(&request.acknowledged));
    }
    // With clock skew, the stale value has the higher version, so only the monitor can tell.
    let is_reported = request.replied_us == diagram.violated_at_us(property::FRESH);
    (is_reported && diagram.evidence(evidence::fresh::NODE)? == id.to_string()).then(|| latest.to_owned())
}

/// Returns whether the `no-update-lost` monitor reported this write as lost.
fn is_lost(diagram: &Diagram<'_>, key: u8, written: &[u32]) -> bool {
    diagram.evidence(evidence::no_update_lost::KEY) == Some(&key.to_string())
        && written
            .iter()
            .any(|item| diagram.evidence(evidence::no_update_lost::VALUE) == Some(&item.to_string()))
}
