//! The diagram as text, for screen readers. It is read from the marks that the lab draws, so the two cannot disagree.

use faultscope_core::NodeId;
use faultscope_core::collections::VecMap;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::diagram::{ChipState, parts};
use faultscope_lab::i18n::{Lang, fill, format_list, status_label};
use faultscope_scene::{HitTarget, Layer, Mark, MarkRole, Scene, Shape, Text};
use faultscope_sim::{NetworkPartition, Status};

use super::marks::owner_of;
use super::names::fill_stand_ins;
use crate::run::session::Session;
use crate::strings;

/// What a diagram says, apart from its messages.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TextView {
    /// A line for each node that is drawn: its name, and then its status and data.
    pub nodes: VecMap<NodeId, String>,
    /// The lines that belong to no node, such as the headline, the rows of a table and the partitions.
    pub shared: Vec<String>,
}

impl TextView {
    /// Reads the diagram at the session's cursor. Texts that end in an ellipsis for lack of room are given in full.
    pub fn new(session: &Session, options: RenderOptions) -> Self {
        let lang = options.lang;
        let options = RenderOptions { now_us: session.now_us(), is_text_view: true, ..options };
        let scene = super::render(session, &options);
        let SceneTexts { by_node, mut shared } = read_texts(&scene, session, lang);
        if !options.is_dashboard && session.perspective().seen_by.is_none() {
            for partition in session.world().partitions() {
                shared.push(describe_partition(session, partition, lang));
            }
        }
        let separator = strings::MOVE_SEPARATOR.get(lang);
        let nodes =
            by_node.iter().map(|(&id, texts)| (id, node_parts(session, id, texts, lang).join(separator)));
        Self { nodes: nodes.collect(), shared }
    }
}

/// The texts of a diagram, in the order in which they are read.
#[derive(Default)]
struct SceneTexts {
    /// The texts of each node that is drawn, even if it has none.
    by_node: VecMap<NodeId, Vec<String>>,
    /// The lines that belong to no node.
    shared: Vec<String>,
}

/// Sorts the texts of `scene` by their owners, and joins the shared ones that form a row into one line.
fn read_texts(scene: &Scene, session: &Session, lang: Lang) -> SceneTexts {
    let mut texts = SceneTexts::default();
    let mut previous: Option<&Mark> = None;
    let mut previous_shared: Option<&Mark> = None;
    let layers = [Layer::Nodes, Layer::Strips, Layer::Labels, Layer::Links];
    for mark in layers.iter().flat_map(|layer| scene.layer(*layer)) {
        let words = words_of(scene, mark, previous, session, lang);
        previous = Some(mark);
        if let Some(owner) = owner_of(mark) {
            texts.by_node.entry(owner).or_default().extend(words);
            continue;
        }
        let Some(words) = words else { continue };
        let is_in_row = previous_shared.is_some_and(|before| share_a_line(before, mark));
        previous_shared = Some(mark);
        if is_in_row && let Some(row) = texts.shared.last_mut() {
            row.push_str(strings::MOVE_SEPARATOR.get(lang));
            row.push_str(&words);
        } else {
            texts.shared.push(words);
        }
    }
    texts
}

/// Returns what a mark says, if anything. `previous` is the mark that was drawn just before. Partitions and messages are
/// left out, because they are described separately.
fn words_of(
    scene: &Scene,
    mark: &Mark,
    previous: Option<&Mark>,
    session: &Session,
    lang: Lang,
) -> Option<String> {
    let Shape::Text(text) = &mark.shape else { return None };
    if matches!(mark.hit_target, HitTarget::Partition(_) | HitTarget::Message(_)) {
        return None;
    }
    let label = fill_stand_ins(unshortened(scene, text), session.custom_names(), lang);
    let words = with_chip_state(&label, text, previous, lang);
    if words.is_empty() { None } else { Some(words) }
}

/// Returns the content of `text` as it was before an ellipsis replaced a part of it.
fn unshortened<'a>(scene: &'a Scene, text: &'a Text) -> &'a str {
    let shortened =
        scene.shortened_texts.iter().find(|(_, shown)| *shown == text.content && shown.contains('…'));
    match shortened {
        Some((whole, _)) => whole,
        None => &text.content,
    }
}

/// Returns whether two consecutive texts are read together: they are side by side, both chips, or both in the headline.
fn share_a_line(one: &Mark, other: &Mark) -> bool {
    let is_level = (one.bounds().center().y - other.bounds().center().y).abs() < other.bounds().height / 2.0;
    let is_chip =
        |mark: &Mark| matches!(mark.identity.role, MarkRole::Chip | MarkRole::Datum | MarkRole::Stamp);
    let is_in_headline = |mark: &Mark| mark.groups & parts::group_of(&parts::STANDARD, "headline") != 0;
    (is_level && one.style.is_visible() && other.style.is_visible())
        || (is_chip(one) && is_chip(other))
        || (is_in_headline(one) && is_in_headline(other))
}

/// Adds to a label the state that its chip shows by its outline. `body` is the mark that was drawn just before.
fn with_chip_state(label: &str, text: &Text, body: Option<&Mark>, lang: Lang) -> String {
    let is_chip = |body: &&Mark| {
        body.layer != Layer::Nodes && matches!(body.shape, Shape::Rect { rect, .. } if rect.contains(text.at))
    };
    match body.filter(is_chip).and_then(|body| ChipState::drawn_as(&body.style)) {
        Some(ChipState::Pending) => fill!(strings::TEXT_VIEW_PENDING, lang, label),
        Some(ChipState::Absent) => fill!(strings::TEXT_VIEW_ABSENT, lang, label),
        Some(ChipState::Lost) => fill!(strings::TEXT_VIEW_LOST, lang, label),
        _ => label.to_owned(),
    }
}

/// Returns a node's name, the fault that its badge shows, and its `texts` that repeat neither.
fn node_parts(session: &Session, id: NodeId, texts: &[String], lang: Lang) -> Vec<String> {
    let name = session.node_name(id, lang);
    let fault = session.world().node(id).map(|node| node.status).filter(|status| *status != Status::Up);
    let mut parts = vec![name.clone()];
    if let Some(status) = fault.filter(|_| session.perspective().seen_by.is_none()) {
        parts.push(status_label(status).get(lang).to_owned());
    }
    let known = parts.len();
    // A body starts with the name, or with its parts, as in "Client" and "c1".
    for text in texts.iter().skip_while(|text| name.contains(*text)) {
        if !parts[..known].contains(text) && *text != id.to_string() && format!("{text} {id}") != name {
            parts.push(text.clone());
        }
    }
    parts
}

fn describe_partition(session: &Session, partition: &NetworkPartition, lang: Lang) -> String {
    let list = |ids: &[NodeId]| {
        let names: Vec<String> = ids.iter().map(|&id| session.node_name(id, lang)).collect();
        format_list(&names, lang)
    };
    let template = if partition.one_way { strings::TEXT_VIEW_ONE_WAY } else { strings::TEXT_VIEW_PARTITION };
    fill!(template, lang, from = list(&partition.from), to = list(&partition.to))
}
