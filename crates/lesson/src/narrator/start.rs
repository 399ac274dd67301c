//! The run in which *Play* starts, and its switch for background traffic.
//!
//! A script's `start` line gives the seed, the settings and any first actions. Its `until` is the *warm-up*: the part
//! of the run that is skipped, such as the first election, so that the user begins with a system at rest.

use faultscope_framework::run::session::Session;
use faultscope_framework::run::{link_recovery, opening};
use faultscope_lab::Lab;
use faultscope_lab::i18n::Lang;
use faultscope_lab::open_error::OpenError;
use faultscope_lab::schema::SettingValue;
use faultscope_sim::RunSpec;

use super::script::{Script, Start, TrafficSetting};

/// The switch for the requests and events that a lab generates by itself.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Traffic {
    /// The key of the setting that it changes.
    pub key: &'static str,
    /// Whether there is traffic.
    pub is_on: bool,
    /// The value of the setting that toggles the switch, as in a link.
    pub other_value: String,
}

impl Script {
    fn start(&self, variant: &str) -> Option<&Start> {
        self.sections_for(variant).find_map(|section| section.start.as_ref())
    }

    /// Returns the run spec in which a variant starts, if the script has one.
    pub fn start_spec(&self, variant: &str) -> Option<RunSpec> {
        let spec = self.start(variant)?.spec.clone();
        Some(RunSpec { lab: self.lab.clone(), variant: variant.to_owned(), ..spec })
    }

    /// Removes the operations on which only *Play* opens, because a figure's reader makes the first request.
    pub(crate) fn for_figures(mut self) -> Self {
        for start in self.sections.iter_mut().filter_map(|section| section.start.as_mut()) {
            if start.figure_until.is_some() {
                start.until = start.figure_until.take();
                start.spec.actions.clear();
            }
        }
        self
    }

    /// Like [`Script::start_spec`], for a figure that has the controls with these ids.
    pub(crate) fn figure_spec(&self, variant: &str, ids: &[&str]) -> Option<RunSpec> {
        let mut spec = self.start_spec(variant)?;
        let rules = self.sections_for(variant).flat_map(|section| &section.controls);
        let mut ids_with_traffic = rules.filter(|rule| rule.needs_traffic).flat_map(|rule| &rule.ids);
        if ids_with_traffic.any(|id| ids.contains(&id.as_str()))
            && let Some(traffic) = self.sections_for(variant).find_map(|section| section.traffic.as_ref())
        {
            set(&mut spec, &traffic.key, Some(traffic.on.clone()));
        }
        Some(spec)
    }

    /// Returns whether a setting other than the traffic differs both from its default and from the variant's start.
    pub(super) fn has_custom_settings(&self, session: &Session) -> bool {
        let start = self.start(session.variant().info().id).map_or(&[][..], |start| &start.spec.settings);
        let traffic_key = self.traffic(session).map(|it| it.key);
        let changed = session.spec_without_cursor().settings;
        changed
            .iter()
            .filter(|setting| !start.contains(setting))
            .any(|(key, _)| traffic_key != Some(key.as_str()))
    }

    /// Returns the number of the run's first actions that belong to its variant's start.
    pub fn start_actions(&self, session: &Session) -> usize {
        let actions = self.start(session.variant().info().id).map_or(&[][..], |start| &start.spec.actions);
        actions.iter().zip(session.run().actions()).take_while(|(own, other)| own == other).count()
    }

    /// Opens the start of a variant, and plays its warm-up. Settings that the variant lacks are left out. The start of
    /// `previous`'s variant keeps its names and its program, if any.
    ///
    /// # Errors
    /// Returns a message if the variant has no start, or that cannot be played.
    pub fn open_start(
        &self,
        lab: &'static Lab,
        variant: &str,
        previous: Option<&Session>,
    ) -> Result<Session, String> {
        let mut spec = self.start_spec(variant).ok_or("there is no “start”")?;
        if let Some(previous) = previous {
            let RunSpec { names, settings, .. } = previous.spec_without_cursor();
            spec.names = names;
            for (key, value) in settings {
                if matches!(previous.settings().get(&key), Some(SettingValue::Code(_))) {
                    set(&mut spec, &key, Some(value));
                }
            }
        }
        let mut session = open_leniently(lab, &spec)?;
        self.warm_up(&mut session)?;
        Ok(session)
    }

    /// Moves the cursor from the beginning of a run to the moment at which its variant starts.
    ///
    /// # Errors
    /// Returns a message if the start's `until` is not reached. The cursor is then after the boot steps.
    pub fn warm_up(&self, session: &mut Session) -> Result<(), String> {
        session.seek_step(session.boot_steps());
        let until = self.start(session.variant().info().id).and_then(|start| start.until.as_ref());
        if let Some(until) = until
            && let Err(error) = until.execute(session, &mut Vec::new())
        {
            session.seek_step(session.boot_steps());
            return Err(error.to_string());
        }
        Ok(())
    }

    /// Returns `spec` with another variant. Whatever it still has of its own variant's start becomes that of the other's. The
    /// starts' other settings keep their values, even if the variants' defaults differ.
    pub fn with_variant(&self, lab: &Lab, mut spec: RunSpec, variant: &str) -> RunSpec {
        let (Some(old), Some(new)) = (self.start_spec(&spec.variant), self.start_spec(variant)) else {
            return opening::with_variant(lab, spec, variant);
        };
        for (key, _) in old.settings.iter().chain(&new.settings) {
            let old_value = get(&old, key);
            let new_value = get(&new, key);
            // A run spec omits a setting that has its default value.
            let is_untouched = get(&spec, key).is_none_or(|current| Some(current) == old_value);
            if old_value != new_value && is_untouched {
                set(&mut spec, key, new_value.map(str::to_owned));
            } else if get(&spec, key).is_none()
                && let Some(old_default) = default_value(lab, &spec.variant, key)
                && default_value(lab, variant, key).is_some_and(|new_default| new_default != old_default)
            {
                set(&mut spec, key, Some(old_default));
            }
        }
        let are_actions_kept = spec.actions.len() > old.actions.len();
        if spec.actions == old.actions {
            spec.actions = new.actions;
        }
        let seed = if spec.seed == old.seed && !are_actions_kept { new.seed } else { spec.seed };
        RunSpec { variant: variant.to_owned(), seed, ..spec }
    }

    /// Returns the switch for the traffic of the session's variant, if it has one.
    pub fn traffic(&self, session: &Session) -> Option<Traffic> {
        let sections = self.sections_for(session.variant().info().id);
        let mut switches = sections.filter_map(|section| section.traffic.as_ref());
        switches.find_map(|TrafficSetting { key, off, on }| {
            let key = session.schema().iter().find(|setting| setting.key == key)?.key;
            let is_on = session.settings().get(key)?.to_string() != *off;
            let other_value = if is_on { off } else { on };
            Some(Traffic { key, is_on, other_value: other_value.clone() })
        })
    }
}

fn get<'a>(spec: &'a RunSpec, key: &str) -> Option<&'a str> {
    spec.settings.iter().find(|(other, _)| other == key).map(|(_, value)| value.as_str())
}

/// Returns the default of a variant's setting as in a link, or `None` if it has no such setting.
fn default_value(lab: &Lab, variant: &str, key: &str) -> Option<String> {
    let setting = lab.variant(variant)?.settings().into_iter().find(|setting| setting.key == key)?;
    Some(setting.default_value().to_string())
}

/// Replaces or removes a setting.
pub(super) fn set(spec: &mut RunSpec, key: &str, value: Option<String>) {
    spec.settings.retain(|(other, _)| other != key);
    if let Some(value) = value {
        spec.settings.push((key.to_owned(), value));
    }
}

/// Opens a run without the settings and actions that do not apply to its variant, as the page does.
pub(crate) fn open_leniently(lab: &'static Lab, spec: &RunSpec) -> Result<Session, String> {
    let open = |text: &str| Session::open(lab, &text.parse().map_err(OpenError::Syntax)?);
    let (mut session, _) =
        link_recovery::open(&spec.to_string(), open).map_err(|error| error.message(Lang::En))?;
    session.drain_events();
    Ok(session)
}
