//! Finds the parts of a link that an editor has not used, so that none is ignored in silence.
//!
//! *Your case* can open any run of a lab, but an editor reads only the settings and actions that belong to its kind of case. A
//! link may crash a server, for example, while the editor reads only the servers' logs.
//!
//! Editors do not report what they have read, so it is inferred. A part of the link is used if the setup's own link or run has
//! it too, or if the editor opens a different case once that part is removed.

use faultscope_lab::Lab;
use faultscope_practice::setup::{Editor, Setup, listed, resolve};
use faultscope_practice::text::Localize;
use faultscope_practice::{Text, text};
use faultscope_sim::RunSpec;

use crate::strings;

/// The parts of a link that an editor has not used.
pub(super) struct UnusedParts {
    /// The link's variant, if the answer is about another.
    variant: Option<String>,
    /// The keys of settings, and the nodes whose names were given.
    settings: Vec<String>,
    /// The actions, as the link writes them.
    actions: Vec<String>,
}

impl UnusedParts {
    /// Compares the link `given` with the `setup` that `editor` has opened from it.
    pub(super) fn find(lab: &'static Lab, editor: &Editor, given: &RunSpec, setup: &dyn Setup) -> Self {
        let kept = setup.link_spec().unwrap_or_else(|| RunSpec::new(lab.id, lab.variants[0].info().id));
        let variant = (given.variant != kept.variant).then(|| given.variant.clone());
        let link = OpenedLink { lab, editor, given, setup, kept };
        let mut settings = link.unused_settings();
        settings.extend(link.unused_names());
        Self { variant, settings, actions: link.unused_actions() }
    }

    /// Returns the name of the first unused part, if there is one.
    pub(super) fn first(&self) -> Option<&str> {
        if self.variant.is_some() {
            return Some("variant");
        }
        self.settings.first().or(self.actions.first()).map(String::as_str)
    }

    /// Returns a sentence for each kind of unused part.
    pub(super) fn remarks(&self, lab: &Lab) -> Vec<Text> {
        let Self { variant, settings, actions } = self;
        let mut remarks = Vec::new();
        if let Some(given) = lab.variants.iter().find(|known| Some(known.info().id) == variant.as_deref()) {
            remarks.push(text!(strings::SETUP_OTHER_VARIANT, variant = given.info().title));
        }
        if !settings.is_empty() {
            remarks.push(text!(strings::SETUP_UNUSED_SETTINGS, keys = settings));
        }
        if !actions.is_empty() {
            let moves = listed(actions.iter().map(Localize::to_text).collect());
            remarks.push(text!(strings::SETUP_UNUSED_ACTIONS, moves));
        }
        remarks
    }
}

/// A link, and what an editor has made of it.
struct OpenedLink<'a> {
    lab: &'static Lab,
    editor: &'a Editor,
    /// The link that was opened.
    given: &'a RunSpec,
    setup: &'a dyn Setup,
    /// The link that the setup writes for itself.
    kept: RunSpec,
}

impl OpenedLink<'_> {
    /// Returns whether the editor opens the same case after `remove` has taken something out of the link.
    fn is_same_without(&self, remove: &dyn Fn(&mut RunSpec)) -> bool {
        let mut reduced = self.given.clone();
        remove(&mut reduced);
        (self.editor.open)(self.lab, &reduced).is_ok_and(|other| is_same_case(&*other, self.setup))
    }

    /// Returns the keys of the unused settings.
    fn unused_settings(&self) -> Vec<String> {
        // Resolving fills in the defaults, which the setup's own link may omit.
        let resolved = resolve(self.lab, self.given).ok().zip(resolve(self.lab, &self.kept).ok());
        let mut unused = Vec::new();
        for setting @ (key, _) in &self.given.settings {
            // A setting that the variant lacks has no value in either.
            let has_same_value = resolved.as_ref().is_some_and(|(asked, actual)| {
                asked.settings.get(key).is_some() && asked.settings.get(key) == actual.settings.get(key)
            });
            let is_kept = has_same_value || self.kept.settings.contains(setting);
            if !is_kept && self.is_same_without(&|spec| spec.settings.retain(|(other, _)| other != key)) {
                unused.push(key.clone());
            }
        }
        unused
    }

    /// Returns the ids of the nodes whose custom names are unused.
    fn unused_names(&self) -> Vec<String> {
        let mut unused = Vec::new();
        for name @ (node, _) in &self.given.names {
            let is_kept = self.kept.names.contains(name);
            if !is_kept && self.is_same_without(&|spec| spec.names.retain(|other| other != name)) {
                unused.push(node.to_string());
            }
        }
        unused
    }

    /// Returns the unused actions, as the link writes them.
    fn unused_actions(&self) -> Vec<String> {
        let mut indexes = self.unmatched_action_indexes();
        // Try removing them all at once first, or a long run would be opened once for each action.
        if !indexes.is_empty() && !self.is_same_without_actions(&indexes) {
            indexes.retain(|&index| self.is_same_without_actions(&[index]));
        }
        indexes.into_iter().map(|index| self.given.actions[index].action.to_string()).collect()
    }

    /// Returns the ascending indexes of the link's actions that neither the setup's link nor the run that it plays has.
    ///
    /// An editor chooses its own times, so times are ignored. Each of its actions matches only one of the link's.
    fn unmatched_action_indexes(&self) -> Vec<usize> {
        let mut only_played = self.setup.panel().play.map(|(_, spec)| spec.actions).unwrap_or_default();
        only_played.retain(|played| self.kept.actions.iter().all(|kept| kept.action != played.action));
        let given = &self.given.actions;
        let mut unmatched: Vec<usize> = (0..given.len()).collect();
        for own in self.kept.actions.iter().chain(&only_played) {
            if let Some(position) = unmatched.iter().position(|&index| given[index].action == own.action) {
                unmatched.remove(position);
            }
        }
        unmatched
    }

    /// Returns whether the editor opens the same case without the link's actions at these ascending indexes.
    fn is_same_without_actions(&self, indexes: &[usize]) -> bool {
        self.is_same_without(&|spec| {
            for &index in indexes.iter().rev() {
                spec.actions.remove(index);
            }
        })
    }
}

fn is_same_case(one: &dyn Setup, other: &dyn Setup) -> bool {
    let content = |setup: &dyn Setup| {
        let panel = setup.panel();
        let values: Vec<String> = panel.fields.into_iter().map(|field| field.value).collect();
        (setup.link_spec(), setup.selection(), values)
    };
    content(one) == content(other)
}
