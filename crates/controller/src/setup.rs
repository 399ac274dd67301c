//! The state of *Your case*: the last good setup, and the text that the user is typing.

use faultscope_framework::run::names::{parse_spec, resolve_arguments};
use faultscope_lab::Lab;
use faultscope_lab::i18n::{Lang, unknown_name_message};
use faultscope_lab::open_error::OpenError;
use faultscope_practice::setup::{
    Edit, Editor, Field, FieldKind, LINK_PREFIX, Panel, Setup, SetupResult, finish, resolve, words,
};
use faultscope_practice::{Text, text};
use faultscope_sim::RunSpec;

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
        let (link, editors) =
            (fragment.trim_start_matches(LINK_PREFIX), faultscope_catalogue::editors(lab.id));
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
        let mut form = Self {
            lab,
            editor,
            panel: setup.panel(),
            mistake: setup.mistake(),
            setup,
            refusal: None,
            drafts: Vec::new(),
            block_keys: None,
        };
        if let Some(fields) = fields {
            form.check_kept(&spec)?;
            form.block_keys = Some(form.read_keys(fields)?);
        }
        Ok(form)
    }

    /// Refuses a block's variant or setting if the editor has ignored it.
    fn check_kept(&self, given: &RunSpec) -> Result<(), Text> {
        let Some(kept) = self.setup.spec() else { return Ok(()) };
        if kept.variant != given.variant {
            return Err(text!(strings::SETUP_IGNORED, key = "variant"));
        }
        let (asked, actual) = (resolve(self.lab, given)?.settings, resolve(self.lab, &kept)?.settings);
        for (key, _) in given.settings.iter().filter(|(key, _)| asked.get(key) != actual.get(key)) {
            // The editor may merely have rewritten the value.
            let mut without = given.clone();
            without.settings.retain(|(other, _)| other != key);
            if (self.editor.open)(self.lab, &without).is_ok_and(|setup| setup.spec().as_ref() == Some(&kept))
            {
                return Err(text!(strings::SETUP_IGNORED, key = key.as_str()));
            }
        }
        Ok(())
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
        let (is_linked, mut saved) =
            (self.setup.link_spec().is_some() && self.mistake.is_none(), String::new());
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
    ///
    /// Only the first refused field is marked. Later ones were judged by its last good value, and may well be valid.
    pub fn content<'a>(&'a self, field: &'a Field) -> (&'a str, Option<&'a Text>) {
        let draft = self.drafts.iter().find(|draft| draft.edit.key == field.key);
        let mistake = self.mistake.as_ref().filter(|(key, _)| *key == field.key).map(|(_, reason)| reason);
        let is_shown = |draft: &&Draft| self.panel.fields.iter().any(|it| it.key == draft.edit.key);
        let first = self.drafts.iter().filter(is_shown).find(|draft| draft.error.is_some());
        let error = first.filter(|it| it.edit.key == field.key).and_then(|it| it.error.as_ref());
        (draft.map_or(&field.value, |draft| &draft.edit.text), error.or(mistake.filter(|_| first.is_none())))
    }

    /// Returns the answer or, while that [is outdated](Self::is_outdated), a request to correct the input.
    pub fn heading(&self, lang: Lang) -> &str {
        if self.is_outdated() { strings::SETUP_CORRECT.get(lang) } else { self.panel.answer.get(lang) }
    }

    /// Returns whether a field has an error, so that the answer is not about what has been typed.
    pub fn is_outdated(&self) -> bool {
        self.panel.fields.iter().any(|field| self.content(field).1.is_some())
    }

    /// Applies the new content of a field.
    pub fn enter(&mut self, edit: Edit) {
        let place = self.drafts.iter().position(|draft| draft.edit.key == edit.key && draft.error.is_some());
        self.drafts.retain(|draft| draft.edit.key != edit.key);
        let error = self.apply(&edit);
        // A field that is being corrected stays the marked one.
        self.drafts.insert(place.unwrap_or(usize::MAX).min(self.drafts.len()), Draft { edit, error });
        self.refusal = None;
    }

    /// Applies the edit of a target in the picture.
    pub fn tap(&mut self, edit: &Edit) {
        // The reason may quote a value that the marked field no longer shows.
        let is_outdated = self.is_outdated();
        self.refusal = self
            .apply(edit)
            .map(|reason| if is_outdated { text!(strings::SETUP_OTHER_ERROR) } else { reason });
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

    /// Applies an edit, and then any refused text that it has made valid. Returns the edit's error, if any.
    fn apply(&mut self, edit: &Edit) -> Option<Text> {
        match edited(&*self.setup, edit) {
            Ok(setup) => self.setup = setup,
            Err(error) => return Some(error),
        }
        self.drafts.retain(|draft| draft.error.is_some());
        // A later text may in turn make an earlier one valid.
        for _ in 0..self.drafts.len() {
            for draft in self.drafts.iter_mut().filter(|draft| draft.error.is_some()) {
                draft.error = edited(&*self.setup, &draft.edit).map(|setup| self.setup = setup).err();
            }
        }
        (self.panel, self.mistake) = (self.setup.panel(), self.setup.mistake());
        None
    }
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
