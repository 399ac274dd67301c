//! The controls below the diagram, and the toggles within it.

use faultscope_lab::prelude::*;
use faultscope_lab::schema::DISABLED_RULES_KEY;
use faultscope_protocol::crdt::{DataType, Kind, Message, REPLICAS, Rule};

use super::frame::Frame;
use crate::World;
use crate::strings::{self, command_name, setting, variant, view as text};

const KINDS: [(LocalizedText, &str, Kind); 4] = [
    (text::SET, variant::OR_SET.id, Kind::Set),
    (text::COUNTER, variant::COUNTER.id, Kind::Counter),
    (text::REGISTER, variant::LWW_REGISTER.id, Kind::Register),
    (text::TEXT, variant::TEXT.id, Kind::Text),
];

const MERGE_RULES: &[(LocalizedText, &str, DataType)] = &[
    (text::BY_TAGS, variant::OR_SET.id, DataType::OrSet),
    (text::BY_NEWEST, variant::NEWEST_LIST.id, DataType::NewestList),
    (text::BY_UNION, variant::UNION.id, DataType::Union),
    (text::BY_ENTRIES, variant::COUNTER.id, DataType::Counter),
    (text::BY_MAX, variant::MAX_COUNTER.id, DataType::MaxCounter),
    (text::BY_SUM, variant::SUM_COUNTER.id, DataType::SumCounter),
    (text::BY_LAST_WRITER, variant::LWW_REGISTER.id, DataType::LwwRegister),
    (text::BY_ALL_VALUES, variant::MV_REGISTER.id, DataType::MvRegister),
    (text::BY_TAGS, variant::TEXT.id, DataType::Text),
    (text::BY_INDEX, variant::TEXT_BY_INDEX.id, DataType::TextByIndex),
    (text::BY_POSITION, variant::TEXT_BY_HALVING.id, DataType::TextByHalving),
];

pub(super) fn controls(world: World<'_>, settings: &Settings, data_type: DataType) -> Vec<Control> {
    let connection = if world.servers().any(|node| node.status != Status::Up) {
        Control::heal(&world)
    } else if world.partitions().is_empty() {
        Control::button("disconnect", text::DISCONNECT, [disconnect(REPLICAS[2])])
    } else {
        Control::button("reconnect", text::RECONNECT, [Action::Heal])
    };
    let kinds = KINDS.map(|(label, id, kind)| (label, Interaction::Variant(id), kind == data_type.kind()));
    let rules = MERGE_RULES.iter().filter(|(.., other)| other.kind() == data_type.kind());
    let rules = rules.map(|&(label, id, other)| (label, Interaction::Variant(id), other == data_type));
    let update = world
        .messages_in_flight()
        .filter(|message| {
            !message.waiting && !message.held && !world.is_partitioned(message.from, message.to)
        })
        .filter(|message| !matches!(message.body, Message::Digest { .. }))
        .max_by_key(|message| (!matches!(message.body, Message::Gossip { .. }), message.id));
    vec![
        connection,
        Control::switch("type", text::DATA_TYPE, kinds),
        Control::switch("merge-by", text::MERGE_BY, rules),
        rule_switch(settings, data_type).unwrap_or_else(|| {
            Control::button(
                "send-twice",
                text::DUPLICATE,
                update.map(|message| Action::Duplicate(message.message_id())),
            )
        }),
    ]
}

/// Returns a switch for the rule on which the type's merge depends, in a run without automatic edits. A lesson can hand
/// it over because it changes a setting, whereas the other switches change the variant.
fn rule_switch(settings: &Settings, data_type: DataType) -> Option<Control> {
    let (id, label, rule) = match data_type {
        _ if settings.read(setting::AUTOMATIC) => return None,
        DataType::OrSet => ("tombstones", text::TOMBSTONES, Rule::Tombstones),
        DataType::Counter => ("entries", text::ENTRIES, Rule::ReplicaEntries),
        DataType::LwwRegister => ("tie-break", text::TIE_BREAK, Rule::TieBreak),
        DataType::Text => ("ids", text::IDS, Rule::CharacterIds),
        _ => return None,
    };
    let is_on = settings.disabled_rule_mask().is_enabled(rule as u8);
    let without = |id: &str| Interaction::Set(DISABLED_RULES_KEY, id.to_owned());
    Some(Control::switch(
        id,
        label,
        [(text::ON, without("none"), is_on), (text::OFF, without(rule.id()), !is_on)],
    ))
}

fn disconnect(id: NodeId) -> Action {
    Action::Partition { from: vec![id], to: Vec::new(), one_way: false }
}

/// Returns the actions that bring an offline device online.
fn reconnect(frame: &Frame<'_>, id: NodeId) -> Vec<Action> {
    let partitions = frame.world.partitions();
    let own = partitions.iter().filter(|partition| partition.from == [id] || partition.to == [id]);
    let heals: Vec<Action> = own.map(|partition| Action::HealPartition(partition.id)).collect();
    if heals.len() == partitions.len() { vec![Action::Heal] } else { heals }
}

/// Returns the commands that start or stop the automatic edits of the running replicas, where that changes anything.
pub(super) fn set_automatic(frame: &Frame<'_>, is_on: bool) -> Vec<Action> {
    let name = if is_on { command_name::AUTOMATIC } else { command_name::MANUAL };
    let running = frame.world.servers().filter(|node| node.status == Status::Up);
    running
        .filter(|node| frame.replica(node.id).is_automatic(frame.params) != is_on)
        .map(|node| Action::command(node.id, name))
        .collect()
}

/// Creates a hotspot whose label names the device.
pub(super) fn on_device(frame: &Frame<'_>, id: NodeId, action: &str, interaction: Interaction) -> Hotspot {
    let label =
        fill!(text::ON_DEVICE, frame.lang, name = frame.wording.value(&strings::replica_name(id)), action);
    Hotspot::new(label, interaction)
}

pub(super) fn draw_online_toggle(diagram: &mut Diagram<'_>, rect: Rect, frame: &Frame<'_>, id: NodeId) {
    // A device is still online if it is alone only because both others have gone offline.
    let is_named = frame.world.partitions().iter().any(|it| it.from == [id] || it.to == [id]);
    let is_online = !(frame.is_offline(id) && is_named);
    let can_receive = REPLICAS.into_iter().any(|peer| peer != id && !frame.world.is_partitioned(peer, id));
    let fault = if can_receive { text::MUTED } else { text::OFFLINE };
    let (caption, label, actions) = match is_online {
        true => ((text::ONLINE, ColorToken::InkSoft), text::GO_OFFLINE, vec![disconnect(id)]),
        false => ((fault, ColorToken::Danger), text::GO_ONLINE, reconnect(frame, id)),
    };
    let hotspot = on_device(frame, id, label.get(frame.lang), Interaction::Act(actions));
    diagram.hotspot(id, rect, hotspot.keeping_selection());
    draw_toggle(diagram, Some(id), rect, caption, is_online);
}

pub(super) fn draw_automatic_toggle(diagram: &mut Diagram<'_>, rect: Rect, frame: &Frame<'_>) {
    let is_on = !set_automatic(frame, false).is_empty();
    let label = if is_on { text::STOP_AUTOMATIC } else { text::START_AUTOMATIC }.get(frame.lang);
    diagram.hotspot(None, rect, Hotspot::new(label, Interaction::Act(set_automatic(frame, !is_on))));
    let caption = if diagram.is_wide() { text::AUTOMATIC } else { text::AUTOMATIC_SHORT };
    draw_toggle(diagram, None, rect, (caption, ColorToken::InkSoft), is_on);
}

fn draw_toggle(
    diagram: &mut Diagram<'_>,
    owner: Option<NodeId>,
    mut rect: Rect,
    (caption, color): (LocalizedText, ColorToken),
    is_on: bool,
) {
    let ink = if diagram.is_hovered(rect) { ColorToken::Accent } else { ColorToken::Ink };
    let (fill, thumb, x) =
        if is_on { (ink, ColorToken::Sheet, 0.73) } else { (ColorToken::Sheet, ink, 0.27) };
    let (caption, track) = (diagram.localize(caption), rect.take_right(40.0).centered(30.0, 16.0));
    let mut widgets = diagram.widgets(owner);
    widgets.pen().rect(track, 8.0, Style::fill(fill).with_stroke(ink, 1.25));
    widgets.nested("thumb").pen().circle(track.at(x, 0.5), 5.5, Style::fill(thumb));
    widgets.reserve(track);
    widgets.text(rect, caption, font::BODY.end(), color);
}
