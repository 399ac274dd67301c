//! Applies a block's variant, settings and names to the run on which it is based.
//!
//! That run is the block's link if it has one, or else the lab's own start. The settings and actions of the lab's start
//! are *inherited*: where one conflicts with a line of the author's, it is dropped. A conflict between the author's own
//! lines is an error.

mod names;
mod zones;

use faultscope_framework::phrases;
use faultscope_framework::run::names::resolve_arguments;
use faultscope_framework::run::opening;
use faultscope_framework::run::session::Session;
use faultscope_lab::config_builder::{ResolvedSpec, overridden_settings, resolve};
use faultscope_lab::i18n::{SYNTAX_DUPLICATE, fill};
use faultscope_lab::open_error::OpenError;
use faultscope_lab::schema::{Setting, SettingKind, SettingValue, Settings};
use faultscope_lab::{Lab, Variant};
use faultscope_sim::RunSpec;

pub(super) use self::names::is_listable;
pub use self::names::{listed_servers, role_name};
use super::error::{BlockError, COMMAS, Line};
use super::lines::{Block, given_names, read_variants};
use crate::language::settings::{SIZE_KEY, find_setting, read_value_for, short_key, size_setting};
use crate::narrator::Script;
use crate::strings;

/// The key that sets the seed.
pub const SEED_KEY: &str = "seed";

/// A run spec, and which of its settings the author gave.
struct Builder<'a> {
    lab: &'static Lab,
    block: &'a Block<'a>,
    spec: RunSpec,
    /// The key of each setting that the author gave, with its line.
    given: Vec<(&'static str, Line<'a>)>,
    /// Whether the settings describe a case of the author's own, such as initial logs, which replaces the lab's start.
    has_setup: bool,
}

/// Opens the run of a block at its first frame, before any `do` line.
pub(super) fn open(block: &Block<'_>, lab: &'static Lab, script: &Script) -> Result<Session, BlockError> {
    let spec = base_spec(block, lab, script)?;
    let mut builder = Builder { lab, block, spec, given: Vec::new(), has_setup: false };
    builder.apply_settings()?;
    builder.fit_size_to_names(script)?;
    builder.check_lists()?;
    builder.fit_zones_to_names()?;
    builder.apply_names(script)?;
    builder.open(script)
}

impl Block<'_> {
    /// Refuses to show a second variant in which the `names` would belong to other roles than in `own`.
    pub(super) fn check_names_stay(&self, lab: &'static Lab, own: &dyn Variant) -> Result<(), BlockError> {
        let Some(line) = self.line("names") else { return Ok(()) };
        let mut shown = self.variants(lab)?;
        for choice in self.lines("control").map(Line::inner).filter(|it| it.keyword == "variant") {
            match choice.value {
                "" => shown.extend(lab.menu_variants(None).map(Variant::info)),
                _ => shown.extend(read_variants(choice, lab)?),
            }
        }
        let first =
            |it: &dyn Variant| listed_servers(it, &Settings::defaults(&it.settings())).first().copied();
        let other = shown.iter().filter_map(|info| lab.variant(info.id)).find(|it| first(*it) != first(own));
        match other {
            Some(other) => Err(line.refusal(strings::BLOCK_NAMES_MOVE, other.info().id)),
            None => Ok(()),
        }
    }

    /// Returns the run spec that the editor of a `setup` block opens.
    ///
    /// # Errors
    /// Returns the first line that the lab refuses.
    pub(super) fn setup_spec(&self, lab: &'static Lab) -> Result<RunSpec, BlockError> {
        if let Some(line) = self.line("variant")
            && self.variants(lab)?.len() > 1
        {
            return Err(line.refusal(strings::BLOCK_OTHER_KIND, line.value));
        }
        if let Some((_, Some(_))) = self.link {
            return Err(self.source.refusal(strings::BLOCK_OTHER_KIND, "&vs="));
        }
        let script = Script::default();
        let spec = base_spec(self, lab, &script)?;
        let mut builder = Builder { lab, block: self, spec, given: Vec::new(), has_setup: false };
        builder.apply_settings()?;
        if self.line("names").or_else(|| self.line("name")).is_some() {
            builder.fit_size_to_names(&script)?;
            builder.apply_names(&script)?;
        }
        Ok(builder.spec)
    }
}

/// Returns the run spec that the block's lines change. Its variant is the first that the block names, if any.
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
        let spec = resolve_arguments(lab, spec, &given_names(block.text, 1));
        return Ok(RunSpec { variant, fingerprint: None, panels: Vec::new(), ..spec });
    }
    if block.is_setup() {
        return Ok(RunSpec::new(lab.id, variant.unwrap_or(lab.variants[0].info().id)));
    }
    let opening: RunSpec =
        lab.opening.parse().map_err(|error| block.source.open_error(&OpenError::Syntax(error)))?;
    let variant = variant.unwrap_or(&opening.variant).to_owned();
    let ids: Vec<&str> = block.lines("control").map(|line| line.inner().keyword).collect();
    if block.is_figure()
        && let Some(start) = script.figure_spec(&variant, &ids)
    {
        return Ok(start);
    }
    Ok(opening::with_variant(lab, opening, &variant))
}

/// Creates the error for a `set` line whose key is unknown. It lists each setting by its short key, unless another has that.
fn unknown_setting(line: Line<'_>, schema: &[Setting], settings: &Settings) -> BlockError {
    let spelling = |key| if settings.get(short_key(key)).is_some() { key } else { short_key(key) };
    let own = schema.iter().map(|it| spelling(it.key)).filter(|key| *key != SIZE_KEY);
    let known = [SIZE_KEY, SEED_KEY].into_iter().chain(own).collect();
    line.unknown(strings::BLOCK_SETTING, line.keyword, known)
}

/// Checks `set servers` in a variant whose size is fixed, where the line may only confirm it.
fn check_fixed_size(line: Line<'_>, variant: &dyn Variant, settings: &Settings) -> Result<(), BlockError> {
    let count = variant.cluster_spec(settings).main_servers.len().to_string();
    if line.value == count { Ok(()) } else { Err(line.refusal(strings::BLOCK_FIXED_SIZE, &count)) }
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
            let error = match resolve(self.lab, &self.spec) {
                Ok(resolved) => return Ok(resolved),
                Err(error) => error,
            };
            if !self.remove_inherited_cause(&error) {
                return Err(self.line_at_fault(&error).open_error(&error));
            }
        }
    }

    /// Removes an inherited setting or action that may have caused `error`, and returns whether there was one.
    fn remove_inherited_cause(&mut self, error: &OpenError) -> bool {
        match error {
            OpenError::BadSetting(key, ..) => self.remove_inherited(key),
            OpenError::UnknownNode(..) | OpenError::Command(..) if self.block.link.is_none() => {
                self.spec.actions.pop().is_some()
            }
            _ => false,
        }
    }

    /// Returns the line of the setting that `error` is about, or else of the latest setting, or else of the lab.
    fn line_at_fault(&self, error: &OpenError) -> Line<'a> {
        if let OpenError::BadSetting(key, ..) | OpenError::BadSetup(key, _) = error
            && let Some(line) = self.line_of(key)
        {
            return line;
        }
        self.given.last().map_or(self.block.source, |(_, line)| *line)
    }

    fn apply_settings(&mut self) -> Result<(), BlockError> {
        let ResolvedSpec { variant, schema, mut settings, .. } = self.resolve()?;
        let block = self.block;
        let size = size_setting(variant, &settings);
        for line in block.lines("set").map(Line::inner).chain(block.line("look")) {
            let key = line.keyword.replace('-', "_");
            match find_setting(&schema, size.as_ref(), &key) {
                Some(setting) if self.line_of(setting.key).is_some() => {
                    return Err(line.refusal(SYNTAX_DUPLICATE, &key));
                }
                Some(setting) => {
                    let value = read_value_for(variant, setting, line.keyword, line.value)
                        .map_err(|what| BlockError { line: line.number, what })?;
                    settings.set(setting.key, value);
                    self.set(setting.key, value, line);
                }
                None if self.line_of(&key).is_some() => return Err(line.refusal(SYNTAX_DUPLICATE, &key)),
                None if key == SEED_KEY => self.set_seed(line)?,
                None if key == SIZE_KEY => check_fixed_size(line, variant, &settings)?,
                None => return Err(unknown_setting(line, &schema, &settings)),
            }
        }
        self.make_way_for_setup(variant, &settings);
        self.check_commas(&schema)?;
        self.remove_overridden_settings(variant)
    }

    fn set_seed(&mut self, line: Line<'a>) -> Result<(), BlockError> {
        // An error is blamed on the last of the given settings, which should not be the seed.
        self.given.insert(0, (SEED_KEY, line));
        self.spec.seed =
            line.value.parse().map_err(|_| line.refusal(strings::BLOCK_INVALID_SEED, line.value))?;
        Ok(())
    }

    /// If the settings describe a setup, removes the inherited settings that it determines, and the inherited actions.
    fn make_way_for_setup(&mut self, variant: &dyn Variant, settings: &Settings) {
        for preset in variant.setup_presets(settings) {
            self.has_setup = true;
            self.remove_inherited(preset.key);
        }
        if self.has_setup && self.block.link.is_none() {
            self.spec.actions.clear();
        }
    }

    /// Refuses a list whose entries are separated only by spaces, which would give one server all of them.
    fn check_commas(&mut self, schema: &[Setting]) -> Result<(), BlockError> {
        let mut lists =
            schema.iter().filter(|it| it.kind == SettingKind::Lists).filter_map(|it| self.line_of(it.key));
        if let Some(line) = lists.find(|it| it.value.contains(' ') && !it.value.contains(COMMAS))
            && self.resolve()?.config.servers.len() == 1
        {
            return Err(line.refusal(strings::BLOCK_LIST_NEEDS_COMMAS, ""));
        }
        Ok(())
    }

    /// Removes the inherited settings that another setting overrides, and refuses those that the author gave.
    fn remove_overridden_settings(&mut self, variant: &dyn Variant) -> Result<(), BlockError> {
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

    /// Refuses a list with items that no server would use.
    fn check_lists(&mut self) -> Result<(), BlockError> {
        let ResolvedSpec { variant, settings, .. } = self.resolve()?;
        let cluster = variant.cluster_spec(&settings);
        let count = cluster.main_servers.len();
        for line in cluster.per_server_keys.iter().filter_map(|key| self.line_of(key)) {
            if line.items().count() > count {
                return Err(line.refusal(strings::BLOCK_SPARE_ITEMS, &count.to_string()));
            }
        }
        Ok(())
    }

    /// Opens the run spec, and moves the cursor to where the reader starts.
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
