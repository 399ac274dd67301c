//! *Your case*: the interface through which a lab lets users enter their own case.
//!
//! A [`Setup`] is a valid case with its answers. Every change, typed or tapped, is an [`Edit`] that gives
//! another setup or an error, so the page can always show the last good one. The page knows no protocol.
//!
//! For example, in Raft's editor of logs:
//!
//! 1. The page calls [`Editor::open`] with the run spec of a link, and gets a setup.
//! 2. It shows that setup's [`Panel`], which has the answer and the fields, beside its [`Drawing`].
//! 3. The user types a log, or taps a [`Target`] of the drawing. The page passes that to [`Setup::edit`], and shows the
//!    setup that it returns.
//! 4. While a long search leaves the answer [pending](Setup::is_pending), the page keeps calling [`Setup::resume`].

use faultscope_core::NodeId;
use faultscope_lab::Lab;
use faultscope_lab::config_builder::{self, ResolvedSpec};
use faultscope_lab::i18n::{Lang, LocalizedText};
use faultscope_lab::open_error::OpenError;
pub use faultscope_lab::spec_names::{name_in, set_node_names};
use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Rect, Scene, Style, TextStyle};
use faultscope_sim::RunSpec;

use crate::text::Localize;
pub use crate::typed::{
    MAX_TIME_US, check_commas, check_decimal_commas, check_not_a_table, half_width, is_among, items, numbers,
    phrases, time_us, timed_items, times_us, words,
};
use crate::{Rejection, Text, strings, text};

/// The start of a setup's URL fragment. A run spec, a lab's id or `LAB/EDITOR` follows.
pub const LINK_PREFIX: &str = "setup:";

/// The [key](Edit::key) that marks a [`Target`] as one that can be [dragged](Setup::drag) as well as tapped.
pub const DRAGGABLE: &str = "draggable";

/// A setup, or a sentence that says what is wrong, where, and what to do.
pub type SetupResult = Result<Box<dyn Setup>, Text>;

/// One kind of case that a lab accepts.
#[derive(Debug)]
pub struct Editor {
    /// The id used in links, unique within the lab.
    pub id: &'static str,
    /// The display name, of two or three words.
    pub title: LocalizedText,
    /// The title and the run spec of each example.
    pub examples: &'static [(LocalizedText, &'static str)],
    /// Opens the setup of any run of the lab. For a run without one, it opens a default, in the same variant if possible.
    pub open: fn(&'static Lab, &RunSpec) -> SetupResult,
}

/// A valid case, with its answers.
pub trait Setup {
    /// Returns the quiet run from which [`Editor::open`] restores the case, or `None` if the case is not a run.
    fn spec(&self) -> Option<RunSpec>;

    /// Returns what the editor's link holds. Unlike [`Setup::spec`], it may have settings that only [`Editor::open`] reads.
    fn link_spec(&self) -> Option<RunSpec> {
        self.spec()
    }

    /// Returns what an address may hold of a field's text, which omits anything secret that was pasted with it.
    fn linked_text(&self, text: &str) -> String {
        text.to_owned()
    }

    /// Returns a run whose cursor is where the case begins, for users who make the moves themselves.
    fn start(&self) -> Option<RunSpec> {
        let (_, played) = self.panel().play?;
        Some(self.spec().unwrap_or(played))
    }

    /// Returns a caption and the effect, if any, of releasing a [`DRAGGABLE`] target at a point of the picture that
    /// [`Setup::draw`] gives for `lang` and `width`.
    fn drag(&self, target: &Edit, to: Point, lang: Lang, width: f64) -> Option<(String, Edit)> {
        let _ = (target, to, lang, width);
        None
    }

    /// Returns the answer and the controls.
    fn panel(&self) -> Panel;

    /// Returns the keys of the fields that are folded away at first.
    fn folded_keys(&self) -> &'static [&'static str] {
        &[]
    }

    /// Returns the sentences shown beside the answer. If the answer ignores a value that was typed, they must say so.
    fn remarks(&self) -> Vec<Text> {
        Vec::new()
    }

    /// Checks an edit against its field's grammar alone. A form marks such a mistake before any conflict between fields.
    ///
    /// # Errors
    /// Returns a sentence if no values of the other fields would make the text valid.
    fn check_grammar(&self, edit: &Edit) -> Result<(), Text> {
        let _ = edit;
        Ok(())
    }

    /// Returns what the answer assumes, which is folded away at first.
    fn assumptions(&self) -> Option<Text> {
        None
    }

    /// Returns the key of a field that contradicts another, and why. The case then has no answer.
    ///
    /// Refusing such an edit instead would leave no order in which to change both fields.
    fn mistake(&self) -> Option<(&'static str, Text)> {
        None
    }

    /// Returns the edit that restores what is selected in the picture, if [`Self::spec`] omits that.
    fn selection(&self) -> Option<Edit> {
        None
    }

    /// Draws the case at least `width` pixels wide, and as high as it needs. `width` is at least 320.
    fn draw(&self, lang: Lang, width: f64) -> Drawing;

    /// Draws the case without its answer. By default, the whole picture counts as the answer.
    fn draw_question(&self, lang: Lang, width: f64) -> Drawing {
        self.draw(lang, width).covered()
    }

    /// Returns the case after a change.
    ///
    /// # Errors
    /// Returns a sentence if the text is malformed or the result impossible.
    fn edit(&self, edit: &Edit) -> SetupResult;

    /// Returns whether opening or editing has left part of the answer to [`Self::resume`]. The answer then says so.
    fn is_pending(&self) -> bool {
        false
    }

    /// Works on a pending answer for a few milliseconds.
    ///
    /// # Errors
    /// Returns a sentence if the case cannot be simulated. It is then no longer pending.
    fn resume(&mut self) -> Result<(), Text> {
        Ok(())
    }
}

/// Completes a [pending](Setup::is_pending) answer at once, for callers that handle no input meanwhile.
///
/// # Errors
/// Returns a sentence if the case cannot be simulated.
pub fn finish(mut setup: Box<dyn Setup>) -> SetupResult {
    while setup.is_pending() {
        setup.resume()?;
    }
    Ok(setup)
}

/// A change to a setup.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Edit {
    /// The key of a [`Field`], or any other name that the setup has given to a [`Target`].
    pub key: &'static str,
    /// The field's whole text, which may be anything, or the target's argument.
    pub text: String,
}

/// The answer and the controls, which are shown beside a setup's picture.
#[derive(Clone, Debug)]
pub struct Panel {
    /// The answer, in one or two sentences.
    pub answer: Text,
    /// The label of the main button and the run that it plays from its cursor, if there is one.
    pub play: Option<(Text, RunSpec)>,
    /// The inputs, in order.
    pub fields: Vec<Field>,
    /// What can be tapped or typed.
    pub hint: Text,
}

/// An input of a [`Panel`].
#[derive(Clone, Debug)]
pub struct Field {
    /// The key of its edits.
    pub key: &'static str,
    /// The label.
    pub label: Text,
    /// The text that gives the current setup, or the id of the chosen option.
    pub value: String,
    /// How it is edited.
    pub kind: FieldKind,
}

/// How a [`Field`] is edited.
#[derive(Clone, Debug)]
pub enum FieldKind {
    /// One line of text.
    Line(Notation),
    /// Several lines of text.
    Lines(Notation),
    /// A menu of options, each with its id and label.
    Choice(Vec<(String, Text)>),
}

/// What can be typed in a field, and what was understood.
#[derive(Clone, Debug)]
pub struct Notation {
    /// The field's whole grammar, in a few sentences with examples.
    pub help: LocalizedText,
    /// A phrase that gives each value with its meaning, such as "A at 10 and B at 40". It must be written from the case that
    /// is answered, and not from the text. It is empty if the field is.
    pub reading: Text,
}

impl Field {
    /// Creates a field for one line of text. See [`Notation`] for `help` and `reading`.
    pub fn line(key: &'static str, label: Text, value: String, help: LocalizedText, reading: Text) -> Self {
        Self { key, label, value, kind: FieldKind::Line(Notation { help, reading }) }
    }

    /// Creates a field for several lines of text.
    pub fn lines(key: &'static str, label: Text, value: String, help: LocalizedText, reading: Text) -> Self {
        Self { key, label, value, kind: FieldKind::Lines(Notation { help, reading }) }
    }

    /// Creates a menu of `options`, each with its id and label.
    pub fn menu(key: &'static str, label: Text, value: String, options: Vec<(String, Text)>) -> Self {
        Self { key, label, value, kind: FieldKind::Choice(options) }
    }

    /// Returns the grammar and the reading, unless the field is a menu.
    pub const fn notation(&self) -> Option<&Notation> {
        match &self.kind {
            FieldKind::Line(notation) | FieldKind::Lines(notation) => Some(notation),
            FieldKind::Choice(_) => None,
        }
    }
}

/// Writes the items of a [reading](Notation::reading) as a list. A long list is shortened to its first two items,
/// its last item and its length.
pub fn listed(items: Vec<Text>) -> Text {
    const MAX_ITEMS: usize = 12;
    match &items[..] {
        [first, second, .., last] if items.len() > MAX_ITEMS => {
            text!(strings::LONG_LIST, first, second, last, count = items.len())
        }
        _ => items.to_text(),
    }
}

/// A setup's picture.
#[derive(Clone, Debug)]
pub struct Drawing {
    /// The marks.
    pub scene: Scene,
    /// Every fact of the picture, as lines for screen readers.
    pub description: Vec<String>,
    /// The parts that can be tapped, in the order of the Tab key. Later ones lie above earlier ones.
    pub targets: Vec<Target>,
}

impl Drawing {
    /// Returns a picture of the same size that has only a question mark.
    #[must_use]
    pub fn covered(self) -> Self {
        let mut scene = Scene::new(self.scene.width, self.scene.height, "?");
        let center = scene.viewport().center();
        scene.pen(Layer::Labels, HitTarget::None).text(
            center,
            "?",
            TextStyle::sans(48.0).middle(),
            Style::fill(ColorToken::InkSoft),
        );
        Self { scene, description: Vec::new(), targets: Vec::new() }
    }
}

/// A part of a [`Drawing`] that can be tapped.
#[derive(Clone, Debug)]
pub struct Target {
    /// The area, in the scene's pixels.
    pub bounds: Rect,
    /// The accessible name.
    pub label: String,
    /// The effect.
    pub edit: Edit,
    /// The name and the id of the server that the area shows, if any. Of several such areas, the last is the server itself.
    pub server: Option<(String, NodeId)>,
}

/// Checks a run spec as every link is checked.
///
/// # Errors
/// Returns the sentence that refuses it.
pub fn resolve(lab: &Lab, spec: &RunSpec) -> Result<ResolvedSpec, Text> {
    config_builder::resolve(lab, spec).map_err(|error| match error {
        OpenError::BadSetup(_, reason) => reason,
        other => Text::from_fn(&|lang| other.message(lang)),
    })
}

impl From<Rejection> for Text {
    fn from(rejection: Rejection) -> Self {
        match rejection {
            Rejection::Unsuitable => text!(strings::CANNOT_SIMULATE),
            Rejection::Invalid(reason) => Self::from_fn(&|_| reason.clone()),
        }
    }
}
