//! The actions available for a selected node or message.
//!
//! A node's menu lists the lab's own actions on it, such as sending a command, and then the faults and repairs that every lab
//! has. Those marked as *advanced* appear only in the full list. During an exercise, a menu has only the moves that the
//! exercise allows.

use faultscope_core::NodeId;
use faultscope_core::collections::sort_by_key;
use faultscope_framework::render::diagram::hotspots;
use faultscope_framework::run::perspective::Perspective;
use faultscope_framework::run::session::Session;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::control::ControlKind;
use faultscope_lab::diagram::MAX_SIZE;
use faultscope_lab::i18n::{Lang, LocalizedText};
use faultscope_lab::interaction::{HotspotKind, Interaction};
use faultscope_lab::units::format_time;
use faultscope_lesson::exercise::Exercise;
use faultscope_lesson::lesson::progress::find_link_token;
use faultscope_sim::{Action, ArmedTimer, InFlightMessage, InboxOrder, Node, Status};
use serde_json::Value;

use crate::actions::isolate;
use crate::intent::Intent;
use crate::strings;
use crate::view::diagram::surface::activate;
use crate::view::icon::Icon;
use crate::view::panels::exercise::ExerciseRules;

/// The preset clock offset.
const SKEW_US: i64 = 500_000;

/// The preset clock drift.
const DRIFT_PPM: i32 = 200_000;

/// The preset latency of a forced write on a slow disk.
const SLOW_DISK_US: u64 = 200_000;

/// The preset time that a slow processor takes per input.
const SLOW_PROCESSOR_US: u64 = 20_000;

/// The preset extra delay of a message.
const DELAY_US: u64 = 50_000;

/// The most actions of its own lab that a node's menu lists. Any others are buttons of the text view.
const MAX_LAB_ACTIONS: usize = 5;

/// A simulator action and its presentation as a button.
#[derive(Clone, PartialEq)]
pub struct ContextAction {
    /// The button's icon.
    pub icon: Icon,
    /// The button's text.
    pub label: String,
    /// The keyboard shortcut, if any.
    pub shortcut: Option<&'static str>,
    /// Whether the button is styled as a fault.
    pub is_fault: bool,
    /// Whether the action appears only in the full list.
    pub is_advanced: bool,
    /// The action that the button applies.
    pub action: Action,
}

impl ContextAction {
    fn new(icon: Icon, label: impl Into<String>, action: Action) -> Self {
        Self { icon, label: label.into(), shortcut: None, is_fault: false, is_advanced: false, action }
    }

    fn with_shortcut(self, key: &'static str) -> Self {
        Self { shortcut: Some(key), ..self }
    }

    fn fault(self) -> Self {
        Self { is_fault: true, ..self }
    }

    fn advanced(self) -> Self {
        Self { is_advanced: true, ..self }
    }
}

/// The menu of a node.
pub struct NodeMenu {
    /// The label and the intent of each of the lab's own actions, which come first.
    pub lab_actions: Vec<(String, Intent)>,
    /// The [`node_actions`] that those do not repeat.
    pub actions: Vec<ContextAction>,
    /// The label and the intent of each entry that changes whose knowledge is shown. They come last.
    pub perspectives: Vec<(String, Intent)>,
}

impl NodeMenu {
    /// Creates the menu at the cursor. In an exercise, it has only the moves that the exercise allows.
    pub fn new(session: &Session, id: NodeId, rules: Option<&ExerciseRules>, lang: Lang) -> Self {
        match rules {
            Some(_) => {
                let actions = node_actions(session, id, rules, lang);
                Self { lab_actions: Vec::new(), actions, perspectives: Vec::new() }
            }
            None => Self::unrestricted(session, id, lang),
        }
    }

    /// Creates the menu outside an exercise. Unlike [`Self::new`], it links no code of exercises.
    pub fn unrestricted(session: &Session, id: NodeId, lang: Lang) -> Self {
        let perspectives = perspective_entries(session, id, lang);
        // An entry such as *Restart* would give the node's state away.
        if session.perspective().seen_by.is_some_and(|observer| observer != id) {
            return Self { lab_actions: Vec::new(), actions: Vec::new(), perspectives };
        }
        let lab_actions = lab_actions(session, id, lang);
        let node = session.world().node(id);
        let mut actions = node.map_or_else(Vec::new, |node| all_node_actions(session, node, lang));
        // If the lab has its own entry for a general action, such as a crash, only that entry stays.
        for (_, intent) in &lab_actions {
            if let Intent::Interact { interaction: Interaction::Act(own), .. } = intent {
                actions.retain(|item| own != std::slice::from_ref(&item.action));
            }
        }
        Self { lab_actions, actions, perspectives }
    }
}

/// Returns the entries that show only what a node knows, or everything again. A lesson keeps its own perspective.
fn perspective_entries(session: &Session, id: NodeId, lang: Lang) -> Vec<(String, Intent)> {
    if session.user_lesson().is_some() || find_link_token(session.panels()).is_some() {
        return Vec::new();
    }
    let current = session.perspective();
    let mut entries = Vec::new();
    for (label, seen_by) in [(strings::SHOW_SEEN_BY, Some(id)), (strings::SHOW_EVERYTHING, None)] {
        if seen_by != current.seen_by {
            entries
                .push((label.get(lang).to_owned(), Intent::Perspective(Perspective { seen_by, ..current })));
        }
    }
    entries
}

/// Returns the label and the intent of each of the lab's own actions on a node.
fn lab_actions(session: &Session, id: NodeId, lang: Lang) -> Vec<(String, Intent)> {
    let actions = hotspot_actions(session, id, lang);
    if actions.is_empty() { command_buttons(session, id, lang) } else { actions }
}

/// Returns the menu items that the lab's view declares for a node, and then the node's hotspots that act on the run.
fn hotspot_actions(session: &Session, id: NodeId, lang: Lang) -> Vec<(String, Intent)> {
    // A view declares hotspots while it draws, and may omit some in a small diagram.
    let (width, height) = MAX_SIZE;
    let now_us = session.now_us();
    let options =
        RenderOptions { width, height, lang, now_us, accepts_gestures: true, ..RenderOptions::default() };
    let mut own = hotspots(session, &options);
    own.retain(|placed| {
        let acts = matches!(placed.hotspot.interaction, Interaction::Act(_));
        placed.owner == Some(id) && (placed.kind == HotspotKind::MenuItem || acts)
    });
    sort_by_key(&mut own, |placed| placed.kind != HotspotKind::MenuItem);
    own.truncate(MAX_LAB_ACTIONS);
    own.iter().map(|placed| (placed.hotspot.label.clone(), activate(&placed.hotspot))).collect()
}

/// Returns the lab's buttons that begin by sending a command to a node.
fn command_buttons(session: &Session, id: NodeId, lang: Lang) -> Vec<(String, Intent)> {
    let controls = session.variant().controls(session.world(), session.settings());
    let mut buttons = Vec::new();
    for (index, control) in controls.iter().enumerate() {
        if let ControlKind::Button(actions) = &control.kind
            && let Some(Action::Command { node, .. }) = actions.first()
            && *node == id
        {
            buttons.push((session.with_custom_names(control.label.get(lang), lang), Intent::Press(index)));
        }
    }
    buttons
}

/// Returns the actions available for a node at the cursor. In an exercise, these are the moves that it allows.
pub fn node_actions(
    session: &Session,
    id: NodeId,
    rules: Option<&ExerciseRules>,
    lang: Lang,
) -> Vec<ContextAction> {
    let Some(node) = session.world().node(id) else { return Vec::new() };
    let mut actions = all_node_actions(session, node, lang);
    if let Some(ExerciseRules(exercise)) = rules {
        for offered in exercise_buttons(exercise, session, id, lang) {
            if actions.iter().all(|item| item.action != offered.action) {
                actions.push(offered);
            }
        }
    }
    restrict(actions, session, rules)
}

/// Returns an action for each of the exercise's buttons that concerns a node.
fn exercise_buttons(exercise: &Exercise, session: &Session, id: NodeId, lang: Lang) -> Vec<ContextAction> {
    let mut actions = Vec::new();
    for group in exercise.groups() {
        for button in group.buttons.iter().filter(|button| button.node == Some(id)) {
            // The node's own menu need not repeat its name.
            let label = if button.name(session, lang) == session.node_name(id, lang) {
                exercise.label(group, lang)
            } else {
                exercise.title(group, button, session, lang)
            };
            actions.push(ContextAction::new(Icon::Play, label, button.action.clone()));
        }
    }
    actions
}

fn all_node_actions(session: &Session, node: &Node, lang: Lang) -> Vec<ContextAction> {
    let mut actions = lifecycle_actions(node, lang);
    actions.extend(partition_actions(session, node.id, lang));
    actions.extend(timer_actions(session, node, lang));
    actions.extend(disk_actions(node, lang));
    actions.extend(processor_actions(node, lang));
    actions.extend(clock_actions(node, lang));
    actions
}

/// Keeps the actions that an exercise permits, if there is one. They are few, so none is left to the full list.
fn restrict(
    mut actions: Vec<ContextAction>,
    session: &Session,
    rules: Option<&ExerciseRules>,
) -> Vec<ContextAction> {
    if let Some(ExerciseRules(exercise)) = rules {
        actions.retain(|item| exercise.permits(&item.action, session));
        for item in &mut actions {
            item.is_advanced = false;
        }
    }
    actions
}

/// Returns the applicable crash, restart, pause and resume actions.
fn lifecycle_actions(node: &Node, lang: Lang) -> Vec<ContextAction> {
    let mut actions = Vec::new();
    match node.status {
        Status::Absent => {}
        Status::Down => {
            let restart =
                ContextAction::new(Icon::Restart, strings::RESTART.get(lang), Action::Restart(node.id));
            actions.push(restart.with_shortcut("C"));
        }
        Status::Up => {
            actions.extend(crash_actions(node, lang));
            let pause =
                ContextAction::new(Icon::Freeze, strings::PAUSE_NODE.get(lang), Action::Pause(node.id));
            actions.push(pause.with_shortcut("P"));
        }
        Status::Paused => {
            actions.extend(crash_actions(node, lang));
            let resume =
                ContextAction::new(Icon::Thaw, strings::RESUME_NODE.get(lang), Action::Resume(node.id));
            actions.push(resume.with_shortcut("P"));
            actions.extend(resume_order_actions(node, lang));
        }
    }
    actions
}

/// Returns the crash that loses the node's pending writes and, if it has any, the crash that keeps them.
fn crash_actions(node: &Node, lang: Lang) -> Vec<ContextAction> {
    let crash = |label: LocalizedText, keep: u32| {
        ContextAction::new(Icon::Crash, label.get(lang), Action::Crash { node: node.id, keep }).fault()
    };
    let mut actions = vec![crash(strings::CRASH, 0).with_shortcut("C")];
    let pending_writes = u32::try_from(node.pending_writes().len()).unwrap_or(u32::MAX);
    if pending_writes > 0 {
        actions.push(crash(strings::CRASH_KEEPING_WRITES, pending_writes).advanced());
    }
    actions
}

/// Returns actions that choose which queued inputs a paused node handles first on resuming.
fn resume_order_actions(node: &Node, lang: Lang) -> impl Iterator<Item = ContextAction> {
    let id = node.id;
    let current = node.inbox_order();
    InboxOrder::ALL.into_iter().filter(move |&first| first != current).map(move |order| {
        let label = match order {
            InboxOrder::Oldest => strings::OLDEST_FIRST,
            InboxOrder::Timers => strings::TIMERS_FIRST,
            InboxOrder::Messages => strings::MESSAGES_FIRST,
        };
        ContextAction::new(Icon::Hold, label.get(lang), Action::SetInboxOrder { node: id, order }).advanced()
    })
}

/// Returns actions that isolate the node in one or both directions, or heal the network.
fn partition_actions(session: &Session, id: NodeId, lang: Lang) -> Vec<ContextAction> {
    let world = session.world();
    let mut actions = Vec::new();
    if let Some(cut) = isolate(world, id) {
        let block = Action::Partition { from: vec![id], to: Vec::new(), one_way: true };
        actions.push(ContextAction::new(Icon::Isolate, strings::ISOLATE.get(lang), cut).fault());
        actions
            .push(ContextAction::new(Icon::Cut, strings::BLOCK_OUTGOING.get(lang), block).fault().advanced());
    }
    if !world.partitions().is_empty() {
        actions
            .push(ContextAction::new(Icon::Heal, strings::HEAL.get(lang), Action::Heal).with_shortcut("H"));
    }
    actions
}

/// Returns an action to fire each timer immediately, earliest deadline first. Only that one is in the short list.
fn timer_actions(session: &Session, node: &Node, lang: Lang) -> Vec<ContextAction> {
    if node.status != Status::Up {
        return Vec::new();
    }
    let now_us = session.now_us();
    let mut timers: Vec<(usize, &ArmedTimer)> = node.timers().enumerate().collect();
    sort_by_key(&mut timers, |(_, timer)| timer.fires_us);
    let item = |(index, timer): (usize, &ArmedTimer)| {
        let remaining = format_time(timer.fires_us.saturating_sub(now_us));
        let label = humanize(session.lab().timer_label(node.timer_name(timer), lang));
        let name = match timer_peer(&node.timer_value(timer)) {
            Some(peer) => format!("{label} · {}", session.node_name(peer, lang)),
            None => label,
        };
        let text = strings::FIRE.fill(lang, &[("timer", &name), ("left", &remaining)]);
        let action = Action::Fire { node: node.id, index: u32::try_from(index).unwrap_or(u32::MAX) };
        ContextAction::new(Icon::FireTimer, text, action).advanced()
    };
    let mut actions: Vec<ContextAction> = timers.into_iter().map(item).collect();
    if let Some(earliest) = actions.first_mut() {
        earliest.is_advanced = false;
    }
    actions
}

/// Returns the first node in a timer's payload. Its other values are internal, such as request numbers.
fn timer_peer(value: &Value) -> Option<NodeId> {
    match value {
        Value::Null | Value::Bool(_) | Value::Number(_) => None,
        Value::String(text) => text.parse().ok(),
        Value::Array(parts) => parts.iter().find_map(timer_peer),
        Value::Object(map) => map.values().find_map(timer_peer),
    }
}

fn disk_actions(node: &Node, lang: Lang) -> Vec<ContextAction> {
    let slow = Action::Disk { node: node.id, low_us: SLOW_DISK_US, high_us: SLOW_DISK_US + 1 };
    let slow = ContextAction::new(Icon::Disk, strings::SLOW_DISK_PRESET.get(lang), slow).advanced();
    let lose = ContextAction::new(Icon::Disk, strings::LOSE_DISK.get(lang), Action::Wipe(node.id))
        .fault()
        .advanced();
    if node.status == Status::Up && node.pending_writes().len() > 0 {
        let finish =
            ContextAction::new(Icon::Disk, strings::FINISH_WRITE.get(lang), Action::FinishWrite(node.id))
                .advanced();
        return vec![finish, slow, lose];
    }
    vec![slow, lose]
}

fn processor_actions(node: &Node, lang: Lang) -> Vec<ContextAction> {
    let set = |us| Action::Processor { node: node.id, low_us: us, high_us: us };
    let (label, action) = match node.slow_processor_us() {
        Some(_) => (strings::RESET_PROCESSOR, set(0)),
        None => (strings::SLOW_PROCESSOR_PRESET, set(SLOW_PROCESSOR_US)),
    };
    vec![ContextAction::new(Icon::Hold, label.get(lang), action).advanced()]
}

fn clock_actions(node: &Node, lang: Lang) -> Vec<ContextAction> {
    let set = |offset_us, rate_ppm| Action::Clock { node: node.id, offset_us, rate_ppm };
    if node.clock.is_skewed() {
        return vec![ContextAction::new(Icon::Clock, strings::RESET_CLOCK.get(lang), set(0, 0)).advanced()];
    }
    vec![
        ContextAction::new(Icon::Clock, strings::CLOCK_AHEAD.get(lang), set(SKEW_US, 0)).advanced(),
        ContextAction::new(Icon::Clock, strings::CLOCK_FAST.get(lang), set(0, DRIFT_PPM)).advanced(),
        ContextAction::new(
            Icon::Clock,
            strings::CLOCK_BEHIND.get(lang),
            Action::StepClock { node: node.id, by_us: -SKEW_US },
        )
        .advanced(),
    ]
}

/// Returns the actions available for an in-flight message. In an exercise, these are the moves that it allows.
pub fn message_actions(
    session: &Session,
    flight: &InFlightMessage,
    rules: Option<&ExerciseRules>,
    lang: Lang,
) -> Vec<ContextAction> {
    restrict(all_message_actions(flight, lang), session, rules)
}

/// Returns the actions for a message outside an exercise.
pub fn all_message_actions(flight: &InFlightMessage, lang: Lang) -> Vec<ContextAction> {
    let name = flight.message_id();
    let hold = if flight.held {
        ContextAction::new(Icon::Play, strings::RELEASE.get(lang), Action::Release(name))
    } else {
        ContextAction::new(Icon::Hold, strings::HOLD.get(lang), Action::Hold(name))
    };
    vec![
        ContextAction::new(Icon::Drop, strings::DROP.get(lang), Action::Drop(name))
            .with_shortcut("D")
            .fault(),
        ContextAction::new(Icon::Deliver, strings::DELIVER.get(lang), Action::Deliver(name)),
        hold,
        ContextAction::new(Icon::Duplicate, strings::DUPLICATE.get(lang), Action::Duplicate(name)),
        ContextAction::new(
            Icon::Clock,
            strings::DELAY.get(lang),
            Action::Delay { message: name, by_us: DELAY_US },
        ),
    ]
}

/// Turns an identifier such as `election_timeout` into `election timeout`.
fn humanize(name: &str) -> String {
    name.replace(['_', '-'], " ")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn timers_are_distinguished_only_by_nodes() {
        assert_eq!(timer_peer(&json!("Election")), None);
        assert_eq!(timer_peer(&json!({"Resend": {"of": "c1.1", "round": 2}})), None);
        assert_eq!(timer_peer(&json!({"Work": [[65], null, "n1"]})), Some(NodeId::server(1)));
    }

    #[test]
    fn every_node_and_message_has_actions() {
        for lab in faultscope_catalogue::LABS {
            let session = faultscope_catalogue::open(lab.preview_spec).unwrap();
            for lang in Lang::ALL {
                for node in session.world().nodes() {
                    assert!(
                        !node_actions(&session, node.id, None, lang).is_empty(),
                        "{} {}",
                        lab.id,
                        node.id
                    );
                }
                for flight in session.world().messages_in_flight() {
                    assert_eq!(message_actions(&session, flight, None, lang).len(), 5);
                }
            }
        }
    }
}
