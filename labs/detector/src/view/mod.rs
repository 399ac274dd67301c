//! The view of the failure detectors.
//!
//! The heartbeat, ping and phi accrual diagrams show the members' actual state beside one observer's evidence
//! and verdicts. SWIM has no single observer, so it shows a circle of members and all their membership lists.

mod evidence;
mod fields;
pub(super) mod history;
mod lanes;
mod swim;

use faultscope_lab::control::ControlKind;
use faultscope_lab::prelude::*;
use faultscope_protocol::detector::{Command, DetectionMethod, Member, Message, PeerStatus};

use self::history::{OBSERVER, Observations};
use super::model::DetectorModel;
use super::query::{self, healthy_members, suspected_or_faulty_peers};
use super::strings::{self, command, command_name};
use super::{Node, World};

impl LabView for DetectorModel {
    type History = Observations;

    const FORMATTERS: Formatters<Member> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Member> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const ANSWER_PARTS: &'static [&'static str] = &["errors"];
    const EPOCH_LABEL: fn(u64) -> String = |epoch| format!("{epoch} ?");

    fn partial_state(&self, node: Node<'_>, key: &str) -> Map<String, Value> {
        fields::partial_state(node, key)
    }

    fn summary(&self, world: World<'_>, _: &Observations, _: &Settings) -> Map<String, Value> {
        fields::summary(world)
    }

    fn command_obstacle(&self, _: World<'_>, node: Node<'_>, command: &Command) -> Option<LocalizedText> {
        match (command, node.machine()?.is_unplugged) {
            (Command::Plug, false) => Some(strings::ALREADY_PLUGGED),
            (Command::Unplug, true) => Some(strings::ALREADY_UNPLUGGED),
            _ => None,
        }
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        let lang = wording.lang;
        let is_observer = node.id == OBSERVER
            && world.params().is_some_and(|params| params.method != DetectionMethod::Swim);
        let role = if is_observer { strings::OBSERVER } else { strings::MEMBER }.get(lang).to_owned();
        let Some(member) = node.machine() else {
            return NodeAppearance { role, ..NodeAppearance::default() };
        };
        let distrusted = member.peers.iter().filter(|(_, peer)| peer.status != PeerStatus::Trusted);
        let suspects: Vec<NodeId> = distrusted.map(|(id, _)| *id).collect();
        let (remark, severity) = match host_fault(node) {
            Some((fault, severity)) => (fault.get(lang).to_owned(), severity),
            None if suspects.is_empty() => (strings::TRUSTS_ALL.get(lang).to_owned(), Severity::Normal),
            None => {
                (list_or_count(&suspects, strings::SUSPECTS, strings::SUSPECTS_MANY, wording), Severity::Warn)
            }
        };
        NodeAppearance { role, remark, severity, ..NodeAppearance::default() }
    }

    fn draw(&self, world: World<'_>, history: &Observations, diagram: &mut Diagram<'_>) {
        match world.params() {
            Some(params) if params.method != DetectionMethod::Swim => {
                lanes::draw(world, params, history, diagram);
            }
            _ => swim::draw(world, diagram),
        }
    }

    /// Labels the observer's evidence and SWIM's probes. All other traffic is background.
    fn message_style(
        &self,
        world: World<'_>,
        sent: InFlight<'_, Message>,
        wording: Wording<'_>,
    ) -> MessageStyle {
        let (from, to, message) = (sent.from, sent.to, sent.body);
        let style = MessageStyle::labeled(strings::message(message, false, wording));
        if world.params().is_some_and(|params| params.method == DetectionMethod::Swim) {
            return MessageStyle { payload: swim::gossip_chip(message, wording), ..style };
        }
        let observer = if matches!(message, Message::Ping { .. } | Message::Syn { .. }) { from } else { to };
        if observer == OBSERVER { style } else { MessageStyle::background() }
    }

    /// Returns buttons that each inject a fault into the last healthy member other than the observer, and one that
    /// heals.
    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        let is_undisturbed = |id: &NodeId| {
            *id != OBSERVER
                && !world.is_partitioned(*id, OBSERVER)
                && world.node(*id).is_some_and(|node| node.status == Status::Up)
        };
        let target = healthy_members(world).map(|(id, _)| id).filter(is_undisturbed).last();
        // Only a ping can be answered by the kernel, so only there does a hang differ from a freeze.
        let stall = match world.params().map(|params| params.method) {
            Some(DetectionMethod::Ping) => {
                Control::command("freeze-member", strings::HANG_MEMBER, &world, target, command_name::HANG)
                    .stand_in()
            }
            _ => Control::button("freeze-member", strings::FREEZE_MEMBER, target.map(Action::Pause)),
        };
        let members = world.servers().filter_map(|node| Some((node.id, node.machine()?)));
        let repairs = members.flat_map(|(id, member)| {
            [(member.hangs, command_name::WAKE), (member.is_unplugged, command_name::PLUG)]
                .into_iter()
                .filter_map(move |(is_needed, command)| is_needed.then_some((id, command)))
        });
        vec![
            Control::crash("crash-member", strings::CRASH_MEMBER, &world, target),
            stall,
            Control::partition(
                "isolate-member",
                strings::ISOLATE_MEMBER,
                &world,
                target.into_iter().collect(),
            ),
            heal(&world, repairs),
        ]
    }

    /// Returns the number of suspected members.
    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        let mut suspects = VecSet::new();
        for id in healthy_members(world).flat_map(|(_, member)| suspected_or_faulty_peers(member)) {
            suspects.insert(id);
        }
        world.servers().filter(|node| suspects.contains(&node.id)).count() as u64
    }

    fn may_change_epoch(&self, step: &faultscope_sim::Step) -> bool {
        query::may_change_suspicions(step)
    }
}

/// Returns the *Heal* button, extended with commands that undo the faults which the protocol models itself.
pub(super) fn heal(
    world: &faultscope_sim::World,
    commands: impl Iterator<Item = (NodeId, &'static str)>,
) -> Control {
    let mut control = Control::heal(world);
    if let ControlKind::Button(actions) = &mut control.kind {
        actions.extend(commands.map(|(node, command)| Action::command(node, command)));
    }
    control
}

/// The largest number of members that are listed by id rather than counted.
const MAX_LISTED: usize = 3;

/// Returns the label and severity of the fault on a member's host, if there is one.
fn host_fault(node: Node<'_>) -> Option<(LocalizedText, Severity)> {
    match node.machine() {
        None if node.status == Status::Down => Some((strings::CRASHED, Severity::Danger)),
        _ if node.status == Status::Paused => Some((strings::FROZEN, Severity::Warn)),
        Some(member) if member.hangs => Some((strings::HUNG, Severity::Danger)),
        Some(member) if member.is_unplugged => Some((strings::UNPLUGGED, Severity::Danger)),
        _ => None,
    }
}

/// Fills `few` with the ids as `{who}` or, if there are too many, `many` with their `{count}`.
fn list_or_count(ids: &[NodeId], few: LocalizedText, many: LocalizedText, wording: Wording<'_>) -> String {
    if ids.len() > MAX_LISTED {
        return fill!(many, wording.lang, count = ids.len());
    }
    fill!(few, wording, who = ids.iter().map(NodeId::to_string).collect::<Vec<_>>().join(", "))
}
