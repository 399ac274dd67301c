//! Applies a block's variant, settings and names to the run on which it is based.

use faultscope_core::NodeId;
use faultscope_framework::phrases;
use faultscope_framework::run::names::{add_name, decode_name, resolve_arguments};
use faultscope_framework::run::opening;
use faultscope_framework::run::session::{MAX_NODE_NAME_CHARS, Session, set_node_names};
use faultscope_lab::config_builder::{ResolvedSpec, overridden_settings, resolve};
use faultscope_lab::control::ControlKind;
use faultscope_lab::i18n::{SYNTAX_DUPLICATE, describe_syntax_error_kind, fill};
use faultscope_lab::open_error::OpenError;
use faultscope_lab::schema::{Setting, SettingKind, SettingValue, Settings};
use faultscope_lab::{Lab, Variant};
use faultscope_sim::{Action, RunSpec};

use super::error::{BlockError, COMMAS, Line};
use super::lines::{Block, given_names, read_variants};
use crate::narrator::Script;
use crate::settings::{SIZE_KEY, find_setting, short_key, size_setting};
use crate::strings;

/// The key that sets the seed.
pub const SEED_KEY: &str = "seed";

/// A run spec, and which of its settings the author gave.
#[derive(Clone)]
struct Builder<'a> {
    lab: &'static Lab,
    block: &'a Block<'a>,
    spec: RunSpec,
    given: Vec<(&'static str, Line<'a>)>,
    has_setup: bool,
}

/// Opens the run of a block at its first frame, before any `do` line.
pub(super) fn open(block: &Block<'_>, lab: &'static Lab, script: &Script) -> Result<Session, BlockError> {
    let spec = base_spec(block, lab, script)?;
    let mut builder = Builder { lab, block, spec, given: Vec::new(), has_setup: false };
    builder.apply_settings()?;
    builder.fit_size_to_names(script)?;
    builder.apply_names()?;
    builder.open(script)
}

impl Block<'_> {
    /// Returns the run spec that the editor of a `setup` block opens.
    ///
    /// # Errors
    /// Returns the first line that the lab refuses.
    pub fn setup_spec(&self, lab: &'static Lab) -> Result<RunSpec, BlockError> {
        if let Some(line) = self.line("variant")
            && self.variants(lab)?.len() > 1
        {
            return Err(line.refusal(strings::BLOCK_OTHER_KIND, line.value));
        }
        let spec = base_spec(self, lab, &Script::default())?;
        if let Some((node, name)) = spec.names.first() {
            return Err(self.source.refusal(strings::BLOCK_OTHER_KIND, &format!("{node}={name}")));
        }
        let mut builder = Builder { lab, block: self, spec, given: Vec::new(), has_setup: false };
        builder.apply_settings()?;
        Ok(builder.spec)
    }
}

fn base_spec(block: &Block<'_>, lab: &'static Lab, script: &Script) -> Result<RunSpec, BlockError> {
    let mut variants = block.variants(lab)?;
    for choice in
        block.lines("control").map(Line::inner).filter(|it| it.keyword == "variant" && !it.value.is_empty())
    {
        variants.extend(read_variants(choice, lab)?);
    }
    let variant = variants.first().map(|info| info.id);
    if let Some((spec, _)) = &block.link {
        let variant = variant.unwrap_or(&spec.variant).to_owned();
        let spec = resolve_arguments(lab, spec, &given_names(block.text));
        return Ok(RunSpec { variant, fingerprint: None, panels: Vec::new(), ..spec });
    }
    if block.setup_fields().is_some() {
        return Ok(RunSpec::new(lab.id, variant.unwrap_or(lab.variants[0].info().id)));
    }
    let opening: RunSpec =
        lab.opening.parse().map_err(|error| block.source.open_error(&OpenError::Syntax(error)))?;
    let variant = variant.unwrap_or(&opening.variant).to_owned();
    let ids = Vec::from_iter(block.lines("control").map(|line| line.inner().keyword));
    let start = script.figure_spec(&variant, &ids).filter(|_| block.is_figure());
    Ok(start.unwrap_or_else(|| opening::with_variant(lab, opening, &variant)))
}

/// Returns the number of servers, such as a failover manager, that come after those which the setting `size` counts.
fn trailing_servers(variant: &dyn Variant, settings: &Settings, size: &Setting) -> usize {
    let SettingKind::Number { min, max, .. } = size.kind else { return 0 };
    let [fewer, more] = [min, max.min(min + 1)].map(|value| {
        let mut settings = settings.clone();
        settings.set(size.key, SettingValue::Number(value));
        let nodes = variant.cluster_spec(&settings).nodes;
        Vec::from_iter(nodes.iter().filter(|it| it.may_fail() && !it.id.is_client()).map(|it| it.role))
    });
    fewer.iter().zip(&more).skip_while(|(one, other)| one == other).count()
}

impl<'a> Builder<'a> {
    fn line_of(&self, key: &str) -> Option<Line<'a>> {
        self.given.iter().find(|(given, _)| *given == key).map(|(_, line)| *line)
    }

    fn set(&mut self, key: &'static str, value: SettingValue, line: Line<'a>) {
        self.spec.settings.retain(|(other, _)| other != key);
        self.spec.settings.push((key.to_owned(), value.to_string()));
        self.given.push((key, line));
    }

    /// Removes a setting unless the author gave it, and returns whether it did.
    fn remove_inherited(&mut self, key: &str) -> bool {
        let is_inherited = self.block.link.is_none() && self.line_of(key).is_none();
        is_inherited && self.spec.settings.extract_if(.., |(other, _)| other == key).count() > 0
    }

    /// Checks the run spec. What it has inherited from the lab gives way to the author's lines.
    fn resolve(&mut self) -> Result<ResolvedSpec, BlockError> {
        loop {
            match resolve(self.lab, &self.spec) {
                Ok(resolved) => return Ok(resolved),
                Err(OpenError::BadSetting(key, ..)) if self.remove_inherited(key) => {}
                Err(OpenError::UnknownNode(..) | OpenError::Command(..))
                    if self.block.link.is_none() && self.spec.actions.pop().is_some() => {}
                Err(error) => {
                    let line = match error {
                        OpenError::BadSetting(key, ..) | OpenError::BadSetup(key, _) => self.line_of(key),
                        _ => None,
                    };
                    let last = self.given.last().map_or(self.block.source, |(_, line)| *line);
                    return Err(line.unwrap_or(last).open_error(&error));
                }
            }
        }
    }

    fn apply_settings(&mut self) -> Result<(), BlockError> {
        let ResolvedSpec { variant, schema, mut settings, config, .. } = self.resolve()?;
        let (block, size) = (self.block, size_setting(variant, &settings));
        for line in block.lines("set").map(Line::inner).chain(block.line("look")) {
            let (key, count) = (line.keyword.replace('-', "_"), config.servers.len().to_string());
            match find_setting(&schema, size.as_ref(), &key) {
                Some(setting) if self.line_of(setting.key).is_some() => {
                    return Err(line.refusal(SYNTAX_DUPLICATE, &key));
                }
                Some(setting) => {
                    let value = line.read_value(setting)?;
                    settings.set(setting.key, value);
                    self.set(setting.key, value, line);
                }
                None if key == SEED_KEY => {
                    self.spec.seed = line
                        .value
                        .parse()
                        .map_err(|_| line.refusal(strings::BLOCK_INVALID_SEED, line.value))?;
                }
                None if key == SIZE_KEY && line.value == count => {}
                None if key == SIZE_KEY => return Err(line.refusal(strings::BLOCK_FIXED_SIZE, &count)),
                None => {
                    let own = schema.iter().map(|it| short_key(it.key)).filter(|key| *key != SIZE_KEY);
                    let known = [SIZE_KEY, SEED_KEY].into_iter().chain(own).collect();
                    return Err(line.unknown(strings::BLOCK_SETTING, line.keyword, known));
                }
            }
        }
        for preset in variant.setup_presets(&settings) {
            self.has_setup = true;
            self.remove_inherited(preset.key);
        }
        if self.has_setup && block.link.is_none() {
            self.spec.actions.clear();
        }
        // An author who forgets the commas would get one server with every entry.
        let mut lists =
            schema.iter().filter(|it| it.kind == SettingKind::Lists).filter_map(|it| self.line_of(it.key));
        if let Some(line) = lists.find(|it| it.value.contains(' ') && !it.value.contains(COMMAS))
            && self.resolve()?.config.servers.len() == 1
        {
            return Err(line.refusal(strings::BLOCK_LIST_NEEDS_COMMAS, ""));
        }
        for (key, [setting, other]) in overridden_settings(variant, &self.resolve()?.settings) {
            if let Some(line) = self.line_of(key) {
                return Err(
                    line.error(&|lang| fill!(phrases::NOTICE_OVERRIDDEN_SETTING, lang, setting, other))
                );
            }
            self.remove_inherited(key);
        }
        Ok(())
    }

    /// Gives the run a server for each name, unless the author has set its size, or the spare names are for servers that join.
    fn fit_size_to_names(&mut self, script: &Script) -> Result<(), BlockError> {
        let ResolvedSpec { variant, settings, config, .. } = self.resolve()?;
        let Some((line, size)) = self.block.line("names").zip(size_setting(variant, &settings)) else {
            return Ok(());
        };
        let (wanted, count) =
            (line.items().count() + trailing_servers(variant, &settings, &size), config.servers.len());
        let is_given = self.block.link.is_some()
            || self.line_of(size.key).is_some()
            || variant.setup_presets(&settings).iter().any(|it| it.key == size.key);
        if is_given || wanted == count || (wanted > count && can_add_server(&self.open(script)?)) {
            return Ok(());
        }
        let mut resized = (1..=wanted).filter_map(|value| {
            let mut resized = self.clone();
            resized.set(size.key, size.parse(&value.to_string())?, line);
            (resized.resolve().ok()?.config.servers.len() == wanted).then_some(resized)
        });
        if let Some(resized) = resized.next() {
            *self = resized;
        }
        Ok(())
    }

    fn apply_names(&mut self) -> Result<(), BlockError> {
        let config = self.resolve()?.config;
        let servers =
            Vec::from_iter((1..=config.max_servers.max(config.servers.len()) as u16).map(NodeId::server));
        let mut given = Vec::new();
        if let Some(line) = self.block.line("names") {
            if line.items().count() < 2 && line.value.split_whitespace().count() != 1 {
                return Err(line.refusal(strings::BLOCK_NAMES_NEED_COMMAS, ""));
            }
            if line.items().count() > servers.len() {
                return Err(line.refusal(strings::BLOCK_TOO_MANY_NAMES, &servers.len().to_string()));
            }
            given.extend(servers.iter().copied().zip(line.items()).map(|(node, name)| (node, name, line)));
        }
        for line in self.block.lines("name").map(Line::inner) {
            let ids = Vec::from_iter(config.nodes.iter().map(|node| node.id.to_string()));
            let node = line
                .keyword
                .parse()
                .ok()
                .filter(|node| servers.contains(node) || config.nodes.iter().any(|it| it.id == *node));
            let node = node.ok_or_else(|| {
                line.unknown(strings::BLOCK_NODE, line.keyword, ids.iter().map(String::as_str).collect())
            })?;
            given.retain(|(other, ..)| *other != node);
            given.push((node, line.value, line));
        }
        let kept = self.spec.names.iter().filter(|(node, _)| given.iter().all(|(other, ..)| other != node));
        let mut names = Vec::from_iter(kept.map(|(node, name)| (decode_name(name), *node)));
        for (node, name, line) in given {
            if !(1..=MAX_NODE_NAME_CHARS).contains(&name.chars().count()) {
                return Err(line.refusal(strings::BLOCK_NAME_LENGTH, &MAX_NODE_NAME_CHARS.to_string()));
            }
            add_name(&mut names, name, node)
                .map_err(|kind| line.error(&|lang| describe_syntax_error_kind(&kind, lang)))?;
        }
        set_node_names(&mut self.spec, &Vec::from_iter(names.into_iter().map(|(name, node)| (node, name))));
        Ok(())
    }

    fn open(&self, script: &Script) -> Result<Session, BlockError> {
        let mut session =
            Session::open(self.lab, &self.spec).map_err(|error| self.block.source.open_error(&error))?;
        session.seek_step(session.step().max(session.boot_steps()));
        if let Some((_, comparison)) = &self.block.link {
            session.set_comparison(comparison.clone());
            return Ok(session);
        }
        // A start may have settings for the lab's other variants.
        session.drain_events();
        // A setup replaces the start's actions, for which its warm-up would wait.
        let has_warm_up =
            !self.has_setup || script.start_spec(&self.spec.variant).is_some_and(|it| it.actions.is_empty());
        // Under the author's settings the warm-up may never end, and the figure then starts after its actions.
        if self.block.is_figure() && has_warm_up && script.warm_up(&mut session).is_err() {
            session.seek_time(self.spec.actions.last().map_or(0, |last| last.time.at_us));
        }
        Ok(session)
    }
}

fn can_add_server(session: &Session) -> bool {
    let controls = session.variant().controls(session.world(), session.settings());
    controls.iter().any(|control| matches!(&control.kind, ControlKind::Button(actions) if actions.iter().any(|it| matches!(it, Action::Join(_)))))
}
