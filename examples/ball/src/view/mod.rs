//! The view, which keeps the default diagram: a circle of discs. Colour identifies the lap.

mod fields;

use faultscope_lab::prelude::*;

use super::model::BallModel;
use super::protocol::Player;
use super::{Node, World, strings};

impl LabView for BallModel {
    type History = ();

    const FORMATTERS: Formatters<Player> = Formatters::without_commands(strings::message, strings::note);
    const STATE: StateFn<Player> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const EPOCH_LABEL: fn(u64) -> String = |epoch| format!("R{epoch}");

    fn appearance(&self, world: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        let Some(player) = node.machine() else { return NodeAppearance::default() };
        let epoch = lap(world, player.caught);
        let (outline, role) = if player.has_ball {
            (Outline::Thick, strings::HAS_THE_BALL.get(wording.lang))
        } else {
            (Outline::Plain, "")
        };
        let role = role.to_owned();
        NodeAppearance {
            epoch,
            epoch_label: Self::EPOCH_LABEL(epoch),
            outline,
            role,
            timer_arc: Some("throw"),
            ..NodeAppearance::default()
        }
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        // A thrower counts as a holder until its acknowledgement arrives, so take the latest catch.
        let players = world.servers().filter_map(|node| Some((node.id, node.machine()?)));
        let holders = players.filter(|(_, player)| player.has_ball);
        let holder = holders.max_by_key(|(_, player)| player.caught).map(|(id, _)| id);
        vec![
            Control::crash("crash-holder", strings::CRASH_HOLDER, &world, holder),
            Control::partition("isolate-holder", strings::ISOLATE_HOLDER, &world, Vec::from_iter(holder)),
            Control::heal(&world),
        ]
    }

    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        let caught = world.servers().filter_map(Node::machine).map(|player| player.caught);
        lap(world, caught.max().unwrap_or(0))
    }
}

/// Returns the one-based lap number.
fn lap(world: World<'_>, caught: u64) -> u64 {
    caught / world.servers().count().max(1) as u64 + 1
}
