//! Direct controls: the few buttons and sliders beside a lab's diagram. Each applies ordinary actions or changes
//! an ordinary setting, so its effect is part of the link.

use faultscope_core::NodeId;
use faultscope_sim::{Action, Status, World};

use crate::i18n::LocalizedText;
use crate::interaction::Interaction;
use crate::strings;

/// A button, slider, switch or text field beside a lab's diagram.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Control {
    /// The name by which blocks, narrators and checks refer to it, such as `crash-leader`. Authors depend on it, so it stays
    /// the same when the label changes. `docs/reference/controls.md` lists the ids.
    pub id: &'static str,
    /// The label, such as "Crash the leader".
    pub label: LocalizedText,
    /// The type of control and the actions or setting that it applies.
    pub kind: ControlKind,
    /// Whether it does something else than the control with this id in the lab's other variants. See [`Control::stand_in`].
    pub is_stand_in: bool,
}

/// The effect of a [`Control`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ControlKind {
    /// Applies these actions, in order, at the cursor. Without actions, the button is disabled.
    Button(Vec<Action>),
    /// Sets a numeric setting.
    Slider {
        /// The setting's key.
        key: &'static str,
        /// The values offered, in ascending order. Each must be valid under the other settings.
        stops: Vec<u64>,
    },
    /// Sets the text setting with this key.
    TextField(&'static str),
    /// Chooses one of a few variants or values of a setting.
    Switch(Vec<SwitchOption>),
}

/// One option of a switch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SwitchOption {
    /// The label, of one or two words.
    pub label: LocalizedText,
    /// The effect of choosing the option, usually [`Interaction::Variant`] or [`Interaction::Set`].
    pub interaction: Interaction,
    /// Whether the run uses the option.
    pub is_selected: bool,
}

impl Control {
    /// The id of the *Heal* button.
    pub const HEAL_ID: &'static str = "heal";
    /// The label of the *Heal* button.
    pub const HEAL_LABEL: LocalizedText = strings::CONTROL_HEAL;

    /// Creates a button, which is disabled if there are no actions.
    pub fn button(id: &'static str, label: LocalizedText, actions: impl IntoIterator<Item = Action>) -> Self {
        Self { id, label, kind: ControlKind::Button(actions.into_iter().collect()), is_stand_in: false }
    }

    /// Creates a slider for a numeric setting.
    pub fn slider(
        id: &'static str,
        label: LocalizedText,
        key: &'static str,
        stops: impl IntoIterator<Item = u64>,
    ) -> Self {
        Self {
            id,
            label,
            kind: ControlKind::Slider { key, stops: stops.into_iter().collect() },
            is_stand_in: false,
        }
    }

    /// Creates a text field for the setting with this key.
    pub const fn text_field(id: &'static str, label: LocalizedText, key: &'static str) -> Self {
        Self { id, label, kind: ControlKind::TextField(key), is_stand_in: false }
    }

    /// Creates a switch from each option's label, its effect, and whether it is selected.
    pub fn switch(
        id: &'static str,
        label: LocalizedText,
        options: impl IntoIterator<Item = (LocalizedText, Interaction, bool)>,
    ) -> Self {
        let option = |(label, interaction, is_selected)| SwitchOption { label, interaction, is_selected };
        Self {
            id,
            label,
            kind: ControlKind::Switch(options.into_iter().map(option).collect()),
            is_stand_in: false,
        }
    }

    /// Creates a button that sends a command, written as in a link without its node: `transfer.10.n2.n3`. It is
    /// disabled unless `node` is running.
    pub fn command(
        id: &'static str,
        label: LocalizedText,
        world: &World,
        node: Option<NodeId>,
        command: &str,
    ) -> Self {
        let node = node.filter(|&node| world.node(node).is_some_and(|node| node.status == Status::Up));
        Self::button(id, label, node.map(|node| Action::command(node, command)))
    }

    /// Like [`Control::command`], for the first client that has no command in progress, so that the user watches their own
    /// request. While there is none, a press waits. A fault may keep every client busy, so `fallback` then gets it.
    pub fn request(
        id: &'static str,
        label: LocalizedText,
        world: &World,
        fallback: Option<NodeId>,
        command: &str,
    ) -> Self {
        let is_idle = |client: &NodeId| world.live_commands().all(|pending| pending.node != *client);
        let idle = world.clients().filter(|node| node.status == Status::Up).map(|node| node.id).find(is_idle);
        let client = idle.or_else(|| fallback.filter(|_| !world.active_faults().is_empty()));
        Self::command(id, label, world, client, command)
    }

    /// Creates a button that crashes `node`. It is disabled if there is none or it is already down.
    pub fn crash(id: &'static str, label: LocalizedText, world: &World, node: Option<NodeId>) -> Self {
        let node = node.filter(|&node| world.node(node).is_some_and(|node| node.status != Status::Down));
        Self::button(id, label, node.map(Action::crash))
    }

    /// Creates a button that separates `side` from all other nodes. It is disabled if `side` is empty or the
    /// network is already partitioned.
    pub fn partition(id: &'static str, label: LocalizedText, world: &World, side: Vec<NodeId>) -> Self {
        let is_enabled = !side.is_empty() && world.partitions().is_empty();
        Self::button(
            id,
            label,
            is_enabled.then(|| Action::Partition { from: side, to: Vec::new(), one_way: false }),
        )
    }

    /// Creates the *Heal* button, which repairs every fault of the network and the nodes. It cannot bring back lost data.
    pub fn heal(world: &World) -> Self {
        Self::heal_with(world.repair_actions())
    }

    /// Creates a *Heal* button that applies these actions, for a lab that also repairs faults of its own.
    pub fn heal_with(actions: impl IntoIterator<Item = Action>) -> Self {
        Self::button(Self::HEAL_ID, Self::HEAL_LABEL, actions)
    }

    /// Marks a button that takes the place of another in a variant that lacks its target. Without a lock, for example, *Crash a
    /// client* stands in for *Crash the holder*. A switch of variant does not turn a press of one into a press of the other.
    #[must_use]
    pub fn stand_in(self) -> Self {
        Self { is_stand_in: true, ..self }
    }

    /// Returns the key of the setting that a slider, switch or text field changes.
    pub fn setting_key(&self) -> Option<&'static str> {
        match self.kind {
            ControlKind::Slider { key, .. } | ControlKind::TextField(key) => Some(key),
            ControlKind::Switch(ref options) => match options.first()?.interaction {
                Interaction::Set(key, _) => Some(key),
                _ => None,
            },
            ControlKind::Button(_) => None,
        }
    }

    /// Returns whether this is the *Heal* button.
    pub fn is_heal(&self) -> bool {
        self.id == Self::HEAL_ID
    }
}
