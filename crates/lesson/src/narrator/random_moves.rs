//! Draws the moves of a user who ignores every suggestion.

use faultscope_framework::run::move_log::VARIANT_KEY;
use faultscope_framework::run::session::Session;
use faultscope_lab::control::{Control, ControlKind};
use faultscope_lab::interaction::Interaction;
use faultscope_sim::{Action, KeyedRandom, Status};

use crate::language::moves::{Instruction, InstructionKind, has_effect};

/// Returns the uses of the lab's controls: each button and option, and the ends of each slider.
pub(super) fn control_moves(session: &Session) -> Vec<Instruction> {
    let set = |key: &str, value: &dyn ToString| {
        Instruction::from(InstructionKind::Set(key.to_owned(), value.to_string()))
    };
    let uses = |control: Control| match control.kind {
        ControlKind::Button(_) => vec![InstructionKind::Press(control.id.to_owned()).into()],
        ControlKind::Slider { key, stops } => {
            stops.first().into_iter().chain(stops.last()).map(|stop| set(key, stop)).collect()
        }
        ControlKind::TextField(key) => vec![set(key, &"owl")],
        ControlKind::Switch(options) => {
            let others = options.into_iter().filter(|option| !option.is_selected);
            let choose = |interaction| match interaction {
                Interaction::Set(key, value) => Some(set(key, &value)),
                Interaction::Variant(id) => Some(set(VARIANT_KEY, &id)),
                Interaction::Act(actions) => actions.first().map(Instruction::act),
                Interaction::Insert(_)
                | Interaction::Select(_)
                | Interaction::SelectMessage(_)
                | Interaction::Refuse(_) => None,
            };
            others.map(|option| option.interaction).filter_map(choose).collect()
        }
    };
    session.variant().controls(session.world(), session.settings()).into_iter().flat_map(uses).collect()
}

/// Returns the first entries of each running node's menu: a crash, a freeze, an isolation and its next timeout.
fn node_moves(session: &Session) -> Vec<Action> {
    let mut moves = Vec::new();
    for node in session.world().nodes().filter(|node| node.status == Status::Up) {
        let isolate = Action::Partition { from: vec![node.id], to: Vec::new(), one_way: false };
        moves.extend([Action::crash(node.id), Action::Pause(node.id), isolate]);
        if let Some((_, index)) = node.timers().zip(0..).min_by_key(|(timer, _)| timer.fires_us) {
            moves.push(Action::Fire { node: node.id, index });
        }
    }
    moves
}

/// Returns the faults under *More* in each node's menu.
fn rare_faults(session: &Session) -> Vec<Action> {
    let faults = |node| {
        [
            Action::Wipe(node),
            Action::Partition { from: vec![node], to: Vec::new(), one_way: true },
            Action::Disk { node, low_us: 200_000, high_us: 200_001 },
            Action::Processor { node, low_us: 20_000, high_us: 20_000 },
            Action::StepClock { node, by_us: 500_000 },
        ]
    };
    session
        .world()
        .nodes()
        .filter(|node| node.status != Status::Absent)
        .flat_map(|node| faults(node.id))
        .collect()
}

/// Returns the faults of each message in flight. A drop is listed twice, so that it is twice as likely.
fn message_moves(session: &Session) -> Vec<Action> {
    let moving = session.world().messages_in_flight().filter(|message| !message.held);
    let ids = moving.map(faultscope_sim::InFlightMessage::message_id);
    ids.flat_map(|id| [Action::Drop(id), Action::Drop(id), Action::Hold(id), Action::Duplicate(id)]).collect()
}

/// Returns the partition between the first servers and all other nodes, for each number of them from two to all but one.
fn partitions(session: &Session) -> Vec<Action> {
    let servers: Vec<_> = session.world().servers().map(|node| node.id).collect();
    let cut = |count| Action::Partition { from: servers[..count].to_vec(), to: Vec::new(), one_way: false };
    (2..servers.len()).map(cut).collect()
}

/// Draws move number `index` of the game `seed`. The kinds are drawn first, so that a lab with many messages still has
/// its buttons pressed.
pub(super) fn draw(session: &Session, seed: u64, index: u64) -> Option<Instruction> {
    let acts = |actions: Vec<Action>| -> Vec<Instruction> {
        actions.iter().filter(|action| has_effect(action, session.world())).map(Instruction::act).collect()
    };
    // Each kind of move, with its weight.
    let kinds = [
        (4, control_moves(session)),
        (3, acts(node_moves(session))),
        (3, acts(session.world().repair_actions())),
        (2, acts(rare_faults(session))),
        (2, acts(message_moves(session))),
        (1, acts(partitions(session))),
    ];
    let possible = kinds.iter().filter(|(_, moves)| !moves.is_empty());
    let weighted: Vec<&Vec<Instruction>> =
        possible.flat_map(|(weight, moves)| std::iter::repeat_n(moves, *weight)).collect();
    let choose =
        |purpose, count: usize| KeyedRandom::new(seed, purpose, 0, index).bits() as usize % count.max(1);
    let moves = weighted.get(choose("kind", weighted.len()))?;
    moves.get(choose("move", moves.len())).cloned()
}
