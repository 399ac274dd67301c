//! Applies a block's `names` and `name` lines.
//!
//! `names a, b, c` names the servers in order, and also makes the run have three of them if it can. `name n1 Oslo`
//! names one node, and `name bank Alice, Bob` names all that have a role.

use faultscope_core::NodeId;
use faultscope_framework::run::names::{add_name, decode_name, resolve_arguments};
use faultscope_framework::run::session::{MAX_NODE_NAME_CHARS, Session, set_node_names};
use faultscope_lab::Variant;
use faultscope_lab::config_builder::ResolvedSpec;
use faultscope_lab::control::ControlKind;
use faultscope_lab::i18n::{Lang, describe_syntax_error_kind, fill};
use faultscope_lab::schema::{SettingKind, Settings};
use faultscope_sim::{Action, SimConfig};

use super::Builder;
use crate::block::error::{BlockError, COMMAS, Line};
use crate::block::lines::{given_names, parse_link};
use crate::language::settings::{SIZE_KEY, as_server_count, read_value_for, size_setting};
use crate::narrator::Script;
use crate::strings;

/// Returns the servers that a `names` line lists, in order.
pub fn listed_servers(variant: &dyn Variant, settings: &Settings) -> Vec<NodeId> {
    let cluster = variant.cluster_spec(settings);
    cluster.coordinator.into_iter().chain(cluster.main_servers).collect()
}

/// Returns whether a `names` line can hold a name, which must not look like part of another notation for lists.
pub(in crate::block) fn is_listable(name: &str) -> bool {
    !name.contains(COMMAS)
        && !name.contains(';')
        && !name.starts_with(['[', '"', '\''])
        && !name.split(' ').any(|word| word == "and")
}

/// Returns what the picture calls a node in English, or an empty string if it is known only by its id.
pub fn role_name(session: &Session, id: NodeId) -> String {
    let variant = session.variant();
    let world = session.world();
    let Some(node) = world.node(id) else { return String::new() };
    let name = variant.node_name(world, node, Lang::En);
    // A server before the listed ones has a fixed role, even if sentences use its id.
    let is_before = |first: &NodeId| !id.is_client() && id.number() < first.number();
    if name.is_empty() && listed_servers(variant, session.settings()).first().is_some_and(is_before) {
        variant.appearance(world, node, Lang::En.into()).role
    } else {
        name
    }
}

/// What a `name` line may call a node.
struct RoleWords {
    /// The whole role, such as `time-server` or `bank-a`.
    full: String,
    /// Its noun, such as `server` or `bank`.
    noun: String,
}

impl RoleWords {
    fn of(session: &Session, id: NodeId) -> Self {
        let full = role_name(session, id).to_ascii_lowercase().replace(' ', "-");
        let default_noun = if id.is_client() { "client" } else { "" };
        let noun = full.rsplit('-').find(|word| word.len() > 2).unwrap_or(default_noun).to_owned();
        Self { full, noun }
    }

    fn both(&self) -> [&str; 2] {
        [&self.full, &self.noun]
    }
}

/// Returns what follows `role` or its plural at the start of `text`: `A, B` for the role `bank` in `banks A, B`.
fn strip_role<'a>(text: &'a str, role: &str) -> Option<&'a str> {
    let (start, rest) = text.split_at_checked(role.len())?;
    if role.is_empty() || !start.replace(' ', "-").eq_ignore_ascii_case(role) {
        return None;
    }
    rest.strip_prefix('s').unwrap_or(rest).strip_prefix(' ')
}

/// Reads `name ROLE A, B`, which names every node that has the role.
fn read_role<'a>(line: Line<'a>, session: &Session) -> Result<Vec<(NodeId, &'a str)>, BlockError> {
    let nodes: Vec<(NodeId, RoleWords)> =
        session.world().nodes().map(|node| (node.id, RoleWords::of(session, node.id))).collect();
    let roles = nodes.iter().flat_map(|(_, words)| words.both());
    let found = roles.filter_map(|role| Some((role, strip_role(line.value, role)?)));
    let Some((role, value)) = found.max_by_key(|(role, _)| role.len()) else {
        let ids: Vec<String> = nodes.iter().map(|(id, _)| id.to_string()).collect();
        let mut known: Vec<&str> =
            nodes.iter().map(|(_, words)| &words.full).chain(&ids).map(String::as_str).collect();
        known.retain(|it| !it.is_empty());
        known.dedup();
        return Err(line.unknown(strings::BLOCK_NODE, line.inner().keyword, known));
    };
    let ids: Vec<NodeId> =
        nodes.iter().filter(|(_, words)| words.both().contains(&role)).map(|(id, _)| *id).collect();
    let names = Line { value, ..line };
    if names.items().count() != ids.len() {
        return Err(
            line.error(&|lang| fill!(strings::BLOCK_ROLE_COUNT, lang, role, count = ids.len(), id = ids[0]))
        );
    }
    Ok(ids.into_iter().zip(names.items()).collect())
}

/// Returns how a `name` line would refer to a node that is not `listed`, as an example in an error. That is its role if no
/// other node has the same, or else its id.
fn example_of_unlisted_node(session: &Session, listed: &[NodeId]) -> String {
    let ids = || session.world().nodes().map(|node| node.id);
    let example = ids().find(|id| !listed.contains(id)).unwrap_or(NodeId::server(1));
    let role = RoleWords::of(session, example).full;
    let is_unique =
        ids().all(|id| !role.is_empty() && (id == example || RoleWords::of(session, id).full != role));
    if is_unique { role } else { example.to_string() }
}

/// Creates the error for a `names` line whose length is outside `range`. If the servers for its spare names `could_join`,
/// the error says so.
fn name_count_error(
    line: Line<'_>,
    session: &Session,
    listed: &[NodeId],
    range: &str,
    could_join: bool,
) -> BlockError {
    let wanted = line.items().count();
    let node = example_of_unlisted_node(session, listed);
    let template = if could_join { strings::BLOCK_SPARE_NAMES } else { strings::BLOCK_NAME_COUNT };
    line.error(&|lang| {
        let servers: Vec<String> = listed.iter().map(|id| session.node_name(*id, lang)).collect();
        fill!(template, lang, range, wanted, servers = servers.join(", "), node)
    })
}

/// A name that one of a block's lines gives to a node.
struct GivenName<'a> {
    node: NodeId,
    name: &'a str,
    line: Line<'a>,
}

impl<'a> Builder<'a> {
    /// Returns whether the block or its run makes a server join.
    fn adds_servers(&self, script: &Script) -> Result<bool, BlockError> {
        let session = self.open(script)?;
        let is_join = |action: &Action| matches!(action, Action::Join(_));
        let is_used = |word: &str| {
            self.block.text.lines().any(|it| !it.trim_start().starts_with('#') && it.contains(word))
        };
        let adds_server =
            |kind: &ControlKind| matches!(kind, ControlKind::Button(actions) if actions.iter().any(is_join));
        let controls = session.variant().controls(session.world(), session.settings());
        let has_button = controls.iter().any(|control| adds_server(&control.kind) && is_used(control.id));
        Ok(has_button || is_used("join.") || self.spec.actions.iter().any(|it| is_join(&it.action)))
    }

    /// Gives the run a main server for each name, unless the spare names are for servers that join.
    pub(super) fn fit_size_to_names(&mut self, script: &Script) -> Result<(), BlockError> {
        let Some(line) = self.block.line("names") else { return Ok(()) };
        let wanted = line.items().count();
        if (wanted < 2 && line.value.split_whitespace().count() != 1) || !line.items().all(is_listable) {
            return Err(line.refusal(strings::BLOCK_NAMES_NEED_COMMAS, ""));
        }
        let ResolvedSpec { variant, settings, config, .. } = self.resolve()?;
        let listed = listed_servers(variant, &settings);
        let current = listed.len();
        let size = size_setting(variant, &settings);
        let is_size_given = size.is_some_and(|it| self.line_of(it.key).is_some());
        if wanted == current || (wanted < current && is_size_given) {
            return Ok(());
        }

        // The names may not change a size that the author has determined, by a `set` line, a link or a setup.
        let is_in_setup = |key| variant.setup_presets(&settings).iter().any(|it| it.key == key);
        let free_size = size.filter(|it| !is_size_given && self.block.link.is_none() && !is_in_setup(it.key));
        let max_joining = config.max_servers.saturating_sub(config.servers.len());
        if (current..=current + max_joining).contains(&wanted) && self.adds_servers(script)? {
            // With two or more spare names, it is unclear how many servers the run should start with.
            if free_size.is_some() && wanted > current + 1 {
                return Err(line.refusal(strings::BLOCK_INITIAL_SERVERS, &(wanted - 1).to_string()));
            }
            return Ok(());
        }

        let mut possible_counts = current.to_string();
        if let Some(size) = free_size {
            // A coordinator has a name in the list, but does not count towards the size.
            let coordinators = if variant.cluster_spec(&settings).coordinator.is_some() { 1 } else { 0 };
            let wanted_size = (wanted as u64 - coordinators).to_string();
            if let Ok(value) = read_value_for(variant, &size, SIZE_KEY, &wanted_size) {
                self.set(size.key, value, line);
                if listed_servers(variant, &self.resolve()?.settings).len() == wanted {
                    return Ok(());
                }
            } else if let SettingKind::Number { min, max, .. } = as_server_count(variant, &size).setting.kind
            {
                possible_counts = format!("{}–{}", min + coordinators, max + coordinators);
            }
        }
        let could_join = wanted > current && max_joining > 0;
        Err(name_count_error(line, &self.open(script)?, &listed, &possible_counts, could_join))
    }

    /// Adds the names of the `names` and `name` lines to the run spec, and resolves those that its actions use.
    pub(super) fn apply_names(&mut self, script: &Script) -> Result<(), BlockError> {
        let ResolvedSpec { variant, settings, config, .. } = self.resolve()?;
        let first = listed_servers(variant, &settings).first().map_or(1, |id| id.number());
        let given = self.read_names(first, &config, script)?;
        let kept = self.spec.names.iter().filter(|(node, _)| given.iter().all(|it| it.node != *node));
        let mut names: Vec<_> = kept.map(|(node, name)| (decode_name(name), *node)).collect();
        for GivenName { node, name, line } in given {
            if !(1..=MAX_NODE_NAME_CHARS).contains(&name.chars().count()) {
                return Err(line.refusal(strings::BLOCK_NAME_LENGTH, &MAX_NODE_NAME_CHARS.to_string()));
            }
            if let Some((earlier, _)) = names.iter().find(|(_, other)| *other == node) {
                return Err(line.refusal(strings::BLOCK_NAMED_TWICE, earlier));
            }
            add_name(&mut names, name, node)
                .map_err(|kind| line.error(&|lang| describe_syntax_error_kind(&kind, lang)))?;
        }
        // A run spec is first read without its lab, and so without knowing whom `names` lists.
        let all = given_names(self.block.text, first);
        if let Some((spec, _)) = parse_link(self.block.source, &all)? {
            self.spec.actions = resolve_arguments(self.lab, &spec, &all).actions;
        }
        let by_node: Vec<_> = names.into_iter().map(|(name, node)| (node, name)).collect();
        set_node_names(&mut self.spec, &by_node);
        Ok(())
    }

    /// Reads the `names` line, which starts at the server with the number `first`, and then the `name` lines.
    fn read_names(
        &self,
        first: u16,
        config: &SimConfig,
        script: &Script,
    ) -> Result<Vec<GivenName<'a>>, BlockError> {
        let mut given = Vec::new();
        if let Some(line) = self.block.line("names") {
            for (name, number) in line.items().zip(first..) {
                given.push(GivenName { node: NodeId::server(number), name, line });
            }
        }
        let exists = |id: &NodeId| {
            config.nodes.iter().any(|it| it.id == *id)
                || (!id.is_client() && usize::from(id.number()) <= config.max_servers)
        };
        for line in self.block.lines("name") {
            let named = match line.inner().keyword.parse().ok().filter(exists) {
                Some(node) => vec![(node, line.inner().value)],
                None => read_role(line, &self.open(script)?)?,
            };
            given.extend(named.into_iter().map(|(node, name)| GivenName { node, name, line }));
        }
        Ok(given)
    }
}
