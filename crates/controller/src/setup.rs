//! The state of *Your case*: the last good setup, and the text that the user is typing.

mod unused;

use faultscope_framework::run::names::{parse_spec, resolve_arguments};
use faultscope_lab::Lab;
use faultscope_lab::i18n::{Lang, unknown_name_message};
use faultscope_lab::open_error::OpenError;
use faultscope_practice::setup::{
    Edit, Editor, Field, FieldKind, LINK_PREFIX, Panel, Setup, SetupResult, finish, listed, words,
};
use faultscope_practice::text::Localize;
use faultscope_practice::{Text, text};
use faultscope_sim::RunSpec;

use self::unused::UnusedParts;
use crate::puzzle::STEPS_PARAM;
use crate::strings;

/// What a `setup` line names in order to show no field.
const NO_FIELDS: &str = "none";

/// Returns the fragment that opens a `setup` block. A space, which no run spec has, precedes the keys of its fields.
pub fn block_fragment(spec: &RunSpec, fields: &str) -> String {
    format!("{LINK_PREFIX}{spec} {fields}")
}

/// Returns the id of the lab in a setup's fragment, given without its `#`.
///
/// # Errors
/// Returns a message if no lab with setups has that id.
pub fn lab_id(fragment: &str) -> Result<&'static str, Text> {
    let id = fragment.trim_start_matches(LINK_PREFIX).split([':', '/', ';']).next().unwrap_or_default();
    let labs = faultscope_catalogue::SETUP_LABS;
    labs.iter()
        .copied()
        .find(|known| *known == id)
        .ok_or_else(|| text!(strings::SETUP_UNKNOWN_LAB, labs = labs.to_vec()))
}

/// Text or a choice that stays in its field as it was entered, and why it was refused, if it was.
struct Draft {
    edit: Edit,
    error: Option<Text>,
    /// The field's own value when the text was last accepted.
    accepted_value: String,
}

/// An open editor.
pub struct SetupForm {
    /// The lab.
    pub lab: &'static Lab,
    /// The kind of case.
    pub editor: &'static Editor,
    /// The last good setup.
    pub setup: Box<dyn Setup>,
    /// Its answer and its controls.
    pub panel: Panel,
    /// Why the latest tap was refused, if it was.
    pub refusal: Option<Text>,
    drafts: Vec<Draft>,
    /// The setup's own [mistake](Setup::mistake).
    mistake: Option<(&'static str, Text)>,
    /// The key and the value of each field when the form was opened.
    opened_values: Vec<(&'static str, String)>,
    /// The parts of the opened link on which the answer does not depend.
    unused: UnusedParts,
    /// The keys of the fields that a block shows, or `None` on the full page.
    block_keys: Option<Vec<&'static str>>,
}

impl SetupForm {
    /// Opens a fragment, given without its `#`, whose [lab](lab_id) has loaded. The answer may be
    /// [pending](Setup::is_pending).
    ///
    /// # Errors
    /// Returns a message if it names no editor, or its run spec is invalid.
    pub fn open(lab: &'static Lab, fragment: &str) -> Result<Self, Text> {
        let (fragment, fields) =
            fragment.split_once(' ').map_or((fragment, None), |(link, fields)| (link, Some(fields)));
        let link = fragment.trim_start_matches(LINK_PREFIX);
        let editors = faultscope_catalogue::editors(lab.id);
        let (link, id) = link.split_once('/').unwrap_or((link, ""));
        let editor = editors.iter().find(|it| id.is_empty() || it.id == id).ok_or_else(|| {
            let known = Vec::from_iter(editors.iter().map(|it| it.id));
            Text::from_fn(&|lang| unknown_name_message(strings::SETUP_UNKNOWN_EDITOR, id, &known, lang))
        })?;
        let spec = match link == lab.id {
            true => RunSpec::new(lab.id, lab.variants[0].info().id),
            false => parse_spec(link, &[])
                .map(|spec| resolve_arguments(lab, &spec, &[]))
                .map_err(OpenError::Syntax)
                .map_err(|it| Text::from_fn(&|lang| it.message(lang)))?,
        };
        let setup = (editor.open)(lab, &spec)?;
        let panel = setup.panel();
        let mut form = Self {
            lab,
            editor,
            opened_values: panel.fields.iter().map(|field| (field.key, field.value.clone())).collect(),
            panel,
            mistake: setup.mistake(),
            unused: UnusedParts::find(lab, editor, &spec, &*setup),
            setup,
            refusal: None,
            drafts: Vec::new(),
            block_keys: None,
        };
        if let Some(fields) = fields {
            // An author can remove what a reader could only be told.
            let UnusedParts { variant, settings, actions } = &form.unused;
            let variant = variant.as_ref().map(|_| "variant");
            if let Some(key) = variant.or_else(|| settings.iter().chain(actions).next().map(String::as_str)) {
                return Err(text!(strings::SETUP_IGNORED, key));
            }
            form.block_keys = Some(form.read_keys(fields)?);
        }
        Ok(form)
    }

    /// Reads the fields that a `setup` line names. By default, a block shows the first.
    fn read_keys(&self, fields: &str) -> Result<Vec<&'static str>, Text> {
        let known = Vec::from_iter(self.panel.fields.iter().map(|field| field.key).chain([NO_FIELDS]));
        let find = |word| {
            let message = |lang| unknown_name_message(strings::SETUP_UNKNOWN_FIELD, word, &known, lang);
            known.iter().copied().find(|key| *key == word).ok_or_else(|| Text::from_fn(&message))
        };
        words(if fields.is_empty() { known[0] } else { fields }).map(find).collect()
    }

    /// Returns whether the form is that of a block rather than the full page.
    pub const fn is_block(&self) -> bool {
        self.block_keys.is_some()
    }

    /// Returns the fields to show.
    pub fn fields(&self) -> impl Iterator<Item = &Field> {
        self.panel
            .fields
            .iter()
            .filter(|field| self.block_keys.as_ref().is_none_or(|keys| keys.contains(&field.key)))
    }

    /// Takes over the text that another editor of the lab refused, such as addresses in place of positions.
    pub fn adopt_refused_text(&mut self, other: &Self) {
        if self.lab.id != other.lab.id || self.editor.id == other.editor.id {
            return;
        }
        for draft in other.drafts.iter().filter(|draft| draft.error.is_some()) {
            if self.panel.fields.iter().any(|field| field.key == draft.edit.key) {
                self.enter(draft.edit.clone());
            }
        }
    }

    /// Returns the fragment that reopens the setup or, if that is not a run, its editor.
    pub fn link(&self) -> String {
        self.setup
            .link_spec()
            .map_or_else(|| self.link_to(self.editor), |spec| self.link_with(&spec.to_string()))
    }

    /// Returns the fragment that opens the case in *Step by step*, if it is a run.
    pub fn steps_link(&self) -> Option<String> {
        Some(RunSpec { panels: vec![STEPS_PARAM.to_owned()], ..self.setup.start()? }.to_string())
    }

    /// Returns the fragment that opens a run spec in this editor.
    pub fn link_with(&self, spec: &str) -> String {
        format!("{LINK_PREFIX}{}", faultscope_catalogue::editor_link(self.lab.id, self.editor, spec))
    }

    /// Returns what the form shows and [`link`](Self::link) may omit: each key, a tab and the text, ended by a NUL.
    pub fn unlinked_text(&self) -> String {
        let is_linked = self.setup.link_spec().is_some() && self.mistake.is_none();
        let mut saved = String::new();
        for field in &self.panel.fields {
            let (text, _) = self.content(field);
            let is_refused = self.drafts.iter().any(|it| it.edit.key == field.key && it.error.is_some());
            if !is_linked || is_refused || matches!(field.kind, FieldKind::Choice(_)) {
                saved.extend([field.key, "\t", text, "\0"]);
            }
        }
        if let Some(Edit { key, text }) = self.setup.selection() {
            saved.extend([key, "\t", text.as_str(), "\0"]);
        }
        saved
    }

    /// Enters the result of [`unlinked_text`](Self::unlinked_text). Skips unknown fields, which may come from another build.
    pub fn restore(&mut self, saved: &str) {
        for (key, text) in saved.split('\0').filter_map(|field| field.split_once('\t')) {
            if let Some(field) = self.panel.fields.iter().find(|it| it.key == key && it.value != text) {
                self.enter(Edit { key: field.key, text: text.to_owned() });
            } else if let Some(selection) = self.setup.selection().filter(|it| it.key == key) {
                self.tap(&Edit { key: selection.key, text: text.to_owned() });
            }
        }
    }

    /// Returns the fragment of one of the lab's editors.
    pub fn link_to(&self, editor: &Editor) -> String {
        format!("{LINK_PREFIX}{}/{}", self.lab.id, editor.id)
    }

    /// Returns the text that a field shows, and its error, if it has one.
    pub fn content<'a>(&'a self, field: &'a Field) -> (&'a str, Option<&'a Text>) {
        let text = self.draft(field.key).map_or(&field.value, |draft| &draft.edit.text);
        let error = self.marked_field().filter(|(key, _)| *key == field.key);
        (text, error.map(|(_, reason)| reason))
    }

    fn draft(&self, key: &str) -> Option<&Draft> {
        self.drafts.iter().find(|draft| draft.edit.key == key)
    }

    /// Returns the key and the error of the one field that is marked, if any. It is the first that is malformed, or else the
    /// first that was refused. Others were judged by its last good value, and may well be valid.
    fn marked_field(&self) -> Option<(&'static str, &Text)> {
        let drafts = self.panel.fields.iter().filter_map(|field| self.draft(field.key));
        let mut refused = drafts.filter_map(|draft| Some((&draft.edit, draft.error.as_ref()?)));
        let malformed = refused.clone().find(|(edit, _)| self.setup.check_grammar(edit).is_err());
        match malformed.or_else(|| refused.next()) {
            Some((edit, reason)) => Some((edit.key, reason)),
            None => self.mistake.as_ref().map(|(key, reason)| (*key, reason)),
        }
    }

    /// Returns the sentences that stand beside the answer: the setup's own remarks, what was not used, what was understood of each
    /// field that the user has typed in, and which values the user has left as they were. They are [outdated](Self::is_outdated) whenever the answer is.
    pub fn remarks(&self) -> Vec<Text> {
        let mut remarks = self.setup.remarks();
        let UnusedParts { variant, settings, actions } = &self.unused;
        if let Some(given) = self.lab.variants.iter().find(|it| Some(it.info().id) == variant.as_deref()) {
            remarks.push(text!(strings::SETUP_OTHER_VARIANT, variant = given.info().title));
        }
        if !settings.is_empty() {
            remarks.push(text!(strings::SETUP_UNUSED_SETTINGS, keys = settings));
        }
        if !actions.is_empty() {
            let moves = listed(actions.iter().map(Localize::to_text).collect());
            remarks.push(text!(strings::SETUP_UNUSED_ACTIONS, moves));
        }
        let (typed, others): (Vec<&Field>, Vec<&Field>) =
            self.fields().partition(|field| self.draft(field.key).is_some());
        let Some(readings) = joined_readings(&typed) else { return remarks };
        remarks.push(text!(strings::SETUP_READING, readings));
        // A student who enters a question does not expect what is left of the example, or of its start, to be part of it.
        let is_unchanged = |field: &&Field| {
            self.opened_values.iter().any(|(key, value)| *key == field.key && value.starts_with(&field.value))
        };
        let unchanged: Vec<&Field> = others.into_iter().filter(is_unchanged).collect();
        if let Some(readings) = joined_readings(&unchanged) {
            remarks.push(text!(strings::SETUP_UNCHANGED, readings));
        }
        remarks
    }

    /// Returns the answer or, while that [is outdated](Self::is_outdated), a request to correct the input.
    pub fn heading(&self, lang: Lang) -> &str {
        if self.is_outdated() { strings::SETUP_CORRECT.get(lang) } else { self.panel.answer.get(lang) }
    }

    /// Returns whether a field has an error, so that the answer is not about what has been typed.
    pub fn is_outdated(&self) -> bool {
        self.marked_field().is_some()
    }

    /// Applies the new content of a field. Whatever has been typed in the others still applies, or is marked.
    pub fn enter(&mut self, edit: Edit) {
        self.drafts.retain(|draft| draft.edit.key != edit.key);
        self.drafts.push(Draft { edit, error: None, accepted_value: String::new() });
        self.refusal = None;
        if self.apply_draft(self.drafts.len() - 1) {
            self.apply_other_drafts();
        }
    }

    /// Applies the edit of a target in the picture, which replaces the text of any field that it changes.
    pub fn tap(&mut self, edit: &Edit) {
        match edited(&*self.setup, edit) {
            Ok(setup) => {
                self.set_setup(setup);
                self.refusal = None;
                let panel = &self.panel;
                self.drafts.retain(|draft| draft.error.is_some() || !draft.is_overwritten(panel));
                self.apply_other_drafts();
            }
            // The reason may quote a value that the marked field no longer shows.
            Err(_) if self.is_outdated() => self.refusal = Some(text!(strings::SETUP_OTHER_ERROR)),
            Err(reason) => self.refusal = Some(reason),
        }
    }

    /// Works on a [pending](Setup::is_pending) answer, and returns whether it is now complete.
    pub fn resume(&mut self) -> bool {
        if self.setup.is_pending() {
            self.refusal = self.setup.resume().err().or(self.refusal.take());
            self.panel = self.setup.panel();
        }
        !self.setup.is_pending()
    }

    /// Completes a pending answer at once.
    ///
    /// # Errors
    /// Returns a sentence if the case cannot be simulated.
    pub fn finish(self) -> Result<Self, Text> {
        let setup = finish(self.setup)?;
        Ok(Self { panel: setup.panel(), setup, ..self })
    }

    fn set_setup(&mut self, setup: Box<dyn Setup>) {
        self.panel = setup.panel();
        self.mistake = setup.mistake();
        self.setup = setup;
    }

    /// Applies the draft at `index`, and returns whether it was accepted.
    fn apply_draft(&mut self, index: usize) -> bool {
        let error = edited(&*self.setup, &self.drafts[index].edit).map(|setup| self.set_setup(setup)).err();
        let draft = &mut self.drafts[index];
        if let Some(field) = self.panel.fields.iter().find(|field| field.key == draft.edit.key) {
            draft.accepted_value.clone_from(&field.value);
        }
        draft.error = error;
        draft.error.is_none()
    }

    /// Applies each text again that was refused, or that another field has overwritten. A menu shows its new option instead.
    fn apply_other_drafts(&mut self) {
        let panel = &self.panel;
        let is_menu = |key| panel.fields.iter().any(|it| it.key == key && it.notation().is_none());
        self.drafts.retain(|it| it.error.is_some() || !(is_menu(it.edit.key) && it.is_overwritten(panel)));
        // A later text may in turn make an earlier one valid.
        for _ in 0..self.drafts.len() {
            let mut has_changed = false;
            for index in 0..self.drafts.len() {
                let draft = &self.drafts[index];
                if draft.error.is_some() || draft.is_overwritten(&self.panel) {
                    has_changed |= self.apply_draft(index);
                }
            }
            if !has_changed {
                break;
            }
        }
    }
}

impl Draft {
    /// Returns whether the field's value has changed since the text was accepted.
    fn is_overwritten(&self, panel: &Panel) -> bool {
        panel.fields.iter().any(|field| field.key == self.edit.key && field.value != self.accepted_value)
    }
}

/// Says in one phrase what was understood of `fields`, unless all are empty or menus.
fn joined_readings(fields: &[&Field]) -> Option<Text> {
    let readings = fields.iter().filter_map(|field| Some(field.notation()?.reading.clone()));
    readings
        .filter(|reading| !reading.en.is_empty())
        .reduce(|readings, next| text!(strings::SETUP_NEXT_READING, readings, next))
}

/// Applies an edit or, if that is refused, the same with ASCII for the full-width forms that Chinese input methods type.
/// Accepted text stays as it is, since it may be hashed.
fn edited(setup: &dyn Setup, edit: &Edit) -> SetupResult {
    let narrow = |ch: char| match ch {
        '\u{ff01}'..='\u{ff5e}' => char::from_u32(u32::from(ch) - 0xfee0).unwrap_or(ch),
        _ => ch,
    };
    setup.edit(edit).or_else(|error| {
        let text = String::from_iter(edit.text.chars().map(narrow));
        if text == edit.text { Err(error) } else { setup.edit(&Edit { key: edit.key, text }) }
    })
}
