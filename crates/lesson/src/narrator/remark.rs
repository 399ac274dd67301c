//! One sentence of the narrator, and how a clause such as "{n1} is down" becomes one.

use faultscope_core::NodeId;
use faultscope_framework::run::session::Session;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::i18n::{Lang, LocalizedString};

use super::condition::{Context, Line, Role};
use super::evaluator::Evaluator;
use super::script::Script;
use super::{general, quoted_setting};
use crate::language::name_colors::color_names;
use crate::language::placeholders;
use crate::language::sentence::{self, MarkedText, Sentence};
use crate::strings;

/// The purpose of a [`Remark`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RemarkKind {
    /// Introduces the run, before the first move.
    Opening,
    /// Says what the user did.
    Move,
    /// Tells what happened at this step.
    Event(u64),
    /// Describes the state at the cursor.
    Situation,
    /// Says that the situation is as before the move, for want of anything else.
    Unchanged,
    /// Proposes a move.
    Suggestion,
    /// Says why a move is impossible.
    Refusal,
}

/// One sentence of the narrator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Remark {
    /// The purpose of the sentence.
    pub kind: RemarkKind,
    /// The one-based line of the script that it comes from, or `None` if it suits any lab.
    pub line: Option<usize>,
    /// Whether it tells an event whose node has done more since, so that the picture may no longer show it.
    pub is_superseded: bool,
    pub(crate) text: MarkedText,
}

impl Remark {
    /// Makes a sentence of a clause in which nodes are placeholders, such as `{n1}`.
    pub(super) fn new(kind: RemarkKind, line: Option<usize>, clause: &str, voice: Voice<'_>) -> Self {
        let Voice { script, session, lang } = voice;
        let node = |key: &str| key.parse::<NodeId>().ok();
        let with_article = |id| script.noun(session, id, lang).unwrap_or_else(|| session.node_name(id, lang));
        // A clause has no markup, and may quote any text, such as a key that the user has typed.
        let sentence = strings::NARRATOR_SENTENCE.fill(lang, &[("clause", clause)]);
        let value = |key: &str| {
            if key == placeholders::BRACE_KEY {
                Some(key.to_owned())
            } else if let Some(id) = node(key) {
                Some(with_article(id))
            } else {
                quoted_setting::parse(key).map(|(_, text)| text.to_owned())
            }
        };
        let role = |key: &str| match quoted_setting::parse(key) {
            Some((key, _)) => {
                session.schema().iter().position(|it| it.key == key).map(sentence::Role::Setting)
            }
            None => node(key).map(sentence::Role::Node),
        };
        let mut text = MarkedText::plain(&sentence).fill(&value, &role);
        capitalise_articles(&mut text);
        Self { kind, line, is_superseded: false, text }
    }

    /// Wraps a finished sentence that says why a move is impossible.
    pub fn refusal(reason: &str) -> Self {
        Self { kind: RemarkKind::Refusal, line: None, is_superseded: false, text: MarkedText::plain(reason) }
    }

    /// Wraps finished words about a move.
    pub(super) fn of_move(sentence: &str) -> Self {
        Self { kind: RemarkKind::Move, ..Self::refusal(sentence) }
    }

    /// Wraps finished words about the state at the cursor.
    pub fn of_situation(sentence: &str) -> Self {
        Self { kind: RemarkKind::Situation, ..Self::refusal(sentence) }
    }

    /// Returns the nodes that the sentence names.
    pub(super) fn nodes(&self) -> impl Iterator<Item = NodeId> {
        self.text.spans.iter().filter_map(|(role, _)| match role {
            sentence::Role::Node(node) => Some(*node),
            _ => None,
        })
    }

    /// Returns the sentence without its presentation.
    pub fn text(&self) -> String {
        self.text.text()
    }

    /// Returns the narrator's sentences, with names in their colours. They share one rendering of the diagram.
    pub fn sentences(remarks: &[Self], session: &Session, lang: Lang) -> Vec<Sentence> {
        let mut scene = None;
        let options = || RenderOptions { lang, ..RenderOptions::default() };
        remarks.iter().map(|remark| color_names(&remark.text, &mut scene, session, options())).collect()
    }
}

/// Returns the nodes whose placeholders, such as `{n1}`, a clause has in any language.
pub(super) fn nodes_in(clause: &LocalizedString) -> impl Iterator<Item = NodeId> {
    Lang::ALL
        .into_iter()
        .flat_map(|lang| placeholders::keys(clause.get(lang)))
        .filter_map(|key| key.parse().ok())
}

/// Capitalises the article of a node's name, as in "the coordinator", wherever it starts a sentence.
fn capitalise_articles(text: &mut MarkedText) {
    let mut starts_sentence = true;
    for (_, span) in &mut text.spans {
        if starts_sentence && span.starts_with("the ") {
            span.replace_range(..1, "T");
        }
        starts_sentence = span.ends_with(". ");
    }
}

/// What turns a clause into a sentence: the script's nouns, the run's names and the language.
#[derive(Clone, Copy)]
pub(super) struct Voice<'a> {
    pub(super) script: &'a Script,
    pub(super) session: &'a Session,
    pub(super) lang: Lang,
}

impl Voice<'_> {
    /// Returns the first of `lines` that holds at the cursor.
    pub(super) fn first_remark<'a>(
        self,
        kind: RemarkKind,
        mut lines: impl Iterator<Item = &'a Line>,
    ) -> Option<(Remark, &'a Line)> {
        let evaluator = Evaluator::new(self.session);
        lines.find_map(|line| {
            let clause = Context::new(&evaluator, self.session.state()).apply(line)?;
            Some((Remark::new(kind, Some(line.number), clause.get(self.lang), self), line))
        })
    }

    /// Makes a sentence of a clause that does not come from the script.
    pub(super) fn general_remark(self, kind: RemarkKind, clause: &str) -> Remark {
        Remark::new(kind, None, &self.session.template(clause, self.lang), self)
    }

    /// Returns the opening that has no conditions, which is true of any run of the variant.
    pub(super) fn plain_opening(self) -> Option<Remark> {
        let openings = self.script.lines(Role::Opening, self.session).filter(|it| it.conditions.is_empty());
        self.first_remark(RemarkKind::Opening, openings).map(|(opening, _)| opening)
    }

    /// Returns the one or two sentences that introduce the run.
    pub(super) fn opening_remarks(self) -> Vec<Remark> {
        let Self { script, session, lang } = self;
        // An opening describes its variant's own rules, so once those are changed, only one that tests them is valid.
        let changed_rules = general::describe_changed_rules(session, lang);
        let lines =
            script.lines(Role::Opening, session).filter(|it| changed_rules.is_none() || it.tests_rules());
        let opening = match self.first_remark(RemarkKind::Opening, lines) {
            Some((remark, _)) => remark,
            None => {
                let clause =
                    changed_rules.as_deref().unwrap_or_else(|| session.lab().description.clause(lang));
                self.general_remark(RemarkKind::Opening, clause)
            }
        };

        // An opening that the lab's first variant shares does not say what is different about this one.
        let variant = session.variant().info();
        let first_variant = session.lab().variants[0].info();
        let mut first_lines = script.sections_for(first_variant.id).flat_map(|it| &it.lines);
        let is_shared =
            variant.id != first_variant.id && first_lines.any(|it| Some(it.number) == opening.line);
        let mut remarks = vec![opening];
        // A description may state default values, such as the number of replicas.
        if is_shared && !script.has_custom_settings(session) {
            remarks.push(self.general_remark(RemarkKind::Opening, variant.description.clause(lang)));
        }
        remarks
    }
}
