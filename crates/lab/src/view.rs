//! The typed trait for how a lab presents its simulation.

use faultscope_core::{NodeId, Protocol, Uninhabited};
use faultscope_sim::{History, InFlight, TypedNode, TypedWorld};
use serde_json::{Map, Value};

use crate::appearance::{LegendSymbol, NodeAppearance};
use crate::control::Control;
use crate::diagram::{Diagram, MessageStyle};
use crate::fields::FieldGroup;
use crate::i18n::{Lang, LocalizedText, Wording};
use crate::model::LabModel;
use crate::on_call_console::OnCallConsole;
use crate::schema::Settings;

/// A function that returns a node's state as JSON fields. See [`LabView::STATE`].
pub type StateFn<P> = fn(TypedNode<'_, P>) -> Map<String, Value>;

/// A drawing that a lab offers in place of its usual one, such as Raft's logs.
#[derive(Debug)]
pub struct AlternativeView {
    /// Its name in a `view` line and in links, in lowercase letters.
    pub id: &'static str,
    /// The label of its switch.
    pub title: LocalizedText,
}

/// The functions that describe a protocol's values, usually generated from the lab's `.i18n` file. They take names and
/// settings from the [`Wording`], because their results are shown unchanged.
pub struct Formatters<P: Protocol> {
    pub(super) message: fn(&P::Message, bool, Wording<'_>) -> String,
    pub(super) note: fn(&P::Note, Wording<'_>) -> String,
    pub(super) command: fn(&P::Command, Wording<'_>) -> String,
    pub(super) reply: fn(&P::Reply, Wording<'_>) -> String,
}

impl<P: Protocol> Formatters<P> {
    /// Creates the formatters of messages, notes, commands and replies.
    pub const fn new(
        message: fn(&P::Message, bool, Wording<'_>) -> String,
        note: fn(&P::Note, Wording<'_>) -> String,
        command: fn(&P::Command, Wording<'_>) -> String,
        reply: fn(&P::Reply, Wording<'_>) -> String,
    ) -> Self {
        Self { message, note, command, reply }
    }
}

impl<P: Protocol<Command = Uninhabited, Reply = Uninhabited>> Formatters<P> {
    /// Creates the formatters of a protocol that has no commands.
    pub const fn without_commands(
        message: fn(&P::Message, bool, Wording<'_>) -> String,
        note: fn(&P::Note, Wording<'_>) -> String,
    ) -> Self {
        Self::new(message, note, |command, _| match *command {}, |reply, _| match *reply {})
    }
}

/// The presentation of a [`LabModel`]: its diagram, node summaries, inspector fields and controls.
///
/// Nothing here affects a run or its verdicts.
pub trait LabView: LabModel {
    /// The history that the diagram needs beyond the current state, or `()` for none.
    type History: History<Self::Machine>;

    /// The descriptions of messages, notes, commands and replies.
    const FORMATTERS: Formatters<Self::Machine>;

    /// The function that returns a node's state for traces and the inspector, or its durable state, if any,
    /// while it is down.
    ///
    /// The result must not contain floats or the keys `step`, `at_us`, `node`, `event` and `status`, and may
    /// change only through the node's own steps.
    const STATE: StateFn<Self::Machine>;
    /// Every field of [`LabView::STATE`] and [`LabView::summary`], usually generated from the lab's `.i18n` file.
    const FIELDS: &'static [FieldGroup];
    /// The function that labels an epoch of [`LabView::timeline_epoch`], such as `T3`.
    const EPOCH_LABEL: fn(u64) -> String = |_| String::new();
    /// The names that [`LabView::draw`] gives to [`Diagram::part`], in lower case. Lessons can also name the
    /// [standard parts](crate::diagram::parts::STANDARD).
    const PARTS: &'static [&'static str] = &[];
    /// Further parts, which are likely to give away the answer to a question. A lesson masks them all as `answers`.
    const ANSWER_PARTS: &'static [&'static str] = &[];
    /// What a figure omits unless its block asks for it: idle clients, side tables and comparisons.
    const EXTRAS: &'static [crate::diagram::parts::Extra] = &[];
    /// The other drawings that [`LabView::draw`] can make. [`Diagram::view`] says which is wanted.
    const VIEWS: &'static [AlternativeView] = &[];

    /// Returns a part of [`LabView::STATE`] that includes the field `key`, if the node has it.
    ///
    /// Predicates call this after each of the node's steps. Override it if some fields are costly to build.
    fn partial_state(&self, node: TypedNode<'_, Self::Machine>, key: &str) -> Map<String, Value> {
        let _ = key;
        (Self::STATE)(node)
    }

    /// Returns figures of the whole run, such as the number of keys that have moved. A lesson prints one as
    /// `{run.KEY}` and tests it as `run.KEY`. Compute them with the functions that [`LabView::draw`] uses, so that
    /// text and picture agree. Every key must be present in every state; use `null` for no value.
    fn summary(
        &self,
        world: TypedWorld<'_, Self::Machine>,
        history: &Self::History,
        settings: &Settings,
    ) -> Map<String, Value> {
        let _ = (world, history, settings);
        Map::new()
    }

    /// Returns the on-call console, built from the data that one node has received, if the lab has one.
    fn console(&self, world: TypedWorld<'_, Self::Machine>, wording: Wording<'_>) -> Option<OnCallConsole> {
        let _ = (world, wording);
        None
    }

    /// Returns the description of a legend's symbol, if the settings call for another than the catalogue's.
    fn legend_text(&self, symbol: LegendSymbol, settings: &Settings) -> Option<LocalizedText> {
        let _ = (symbol, settings);
        None
    }

    /// Returns a node's name, such as "Bank A", or an empty string if it is known only by its id. The name must
    /// not change during a run, even while the node is down. A name that several nodes share, such as "Client",
    /// is followed by the id in text.
    fn node_name(
        &self,
        world: TypedWorld<'_, Self::Machine>,
        node: TypedNode<'_, Self::Machine>,
        lang: Lang,
    ) -> String {
        let _ = (world, node, lang);
        String::new()
    }

    /// Returns a summary of a node's state.
    fn appearance(
        &self,
        world: TypedWorld<'_, Self::Machine>,
        node: TypedNode<'_, Self::Machine>,
        wording: Wording<'_>,
    ) -> NodeAppearance;

    /// Draws every node and the lab's data with the [toolkit](crate::diagram). The default is a circle of
    /// discs.
    fn draw(&self, world: TypedWorld<'_, Self::Machine>, history: &Self::History, diagram: &mut Diagram<'_>) {
        let _ = (world, history);
        diagram.peers();
    }

    /// Returns the presentation of a message. The default is its short description.
    fn message_style(
        &self,
        world: TypedWorld<'_, Self::Machine>,
        sent: InFlight<'_, <Self::Machine as Protocol>::Message>,
        wording: Wording<'_>,
    ) -> MessageStyle {
        let wording = Wording { world: Some(*world), ..wording };
        MessageStyle::labeled((Self::FORMATTERS.message)(sent.body, false, wording))
    }

    /// Returns the node to look at, if the `note` that `node` has just emitted is the protocol's deciding event, such as a
    /// won election. Playback stops there for a second, and dims the other nodes and all messages.
    fn deciding_node(
        &self,
        world: TypedWorld<'_, Self::Machine>,
        node: TypedNode<'_, Self::Machine>,
        note: &<Self::Machine as Protocol>::Note,
    ) -> Option<NodeId> {
        let _ = (world, node, note);
        None
    }

    /// Returns the two to four direct controls, not counting a final *Heal* or `replicas`. Their number and kinds must not change
    /// during a run.
    fn controls(&self, world: TypedWorld<'_, Self::Machine>, settings: &Settings) -> Vec<Control> {
        let _ = (world, settings);
        Vec::new()
    }

    /// Returns the server that `command` adds, moves or removes on the user's behalf, if its recipient only coordinates
    /// that. Step by step, such a move reads "You", followed by the command's text.
    fn reconfigured_server(&self, command: &<Self::Machine as Protocol>::Command) -> Option<NodeId> {
        let _ = command;
        None
    }

    /// Returns the names of the keys that `message` hands to their new owner.
    fn transferred_keys(
        &self,
        message: &<Self::Machine as Protocol>::Message,
        wording: Wording<'_>,
    ) -> Vec<String> {
        let _ = (message, wording);
        Vec::new()
    }

    /// Returns why `command` would do nothing at the running `node`, as a sentence that may contain `{node}`. An
    /// exercise disables the move with this reason. Return `None` for a refusal from which a learner should learn,
    /// such as a follower's.
    fn command_obstacle(
        &self,
        world: TypedWorld<'_, Self::Machine>,
        node: TypedNode<'_, Self::Machine>,
        command: &<Self::Machine as Protocol>::Command,
    ) -> Option<LocalizedText> {
        let _ = (world, node, command);
        None
    }

    /// Returns the term, ballot or view that tints the timeline, or 0 before the first.
    fn timeline_epoch(&self, world: TypedWorld<'_, Self::Machine>) -> u64 {
        let _ = world;
        0
    }

    /// Returns whether `step` may have changed [`LabView::timeline_epoch`]. Override it if that is expensive.
    fn may_change_epoch(&self, step: &faultscope_sim::Step) -> bool {
        let _ = step;
        true
    }

    /// Returns whether this variant's diagram has a symbol of the lab's legend. If not, its legend omits the symbol.
    fn draws_symbol(&self, symbol: LegendSymbol, settings: &Settings) -> bool {
        let _ = (symbol, settings);
        true
    }
}
