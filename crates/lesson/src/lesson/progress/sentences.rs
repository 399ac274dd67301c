//! The sentences of the current step, with names in the colours that they have in the diagram.

use faultscope_framework::run::session::Session;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::i18n::Lang;
use faultscope_scene::Scene;

use super::LessonProgress;
use crate::PlayedBeat;
use crate::language::name_colors::color_names;
use crate::language::sentence::{MarkedText, Sentence, SpanKind};

impl LessonProgress {
    /// Returns the sentences of the current step's beats that have appeared. If any of them has a name,
    /// this renders the diagram at the session's cursor.
    pub fn sentences(&self, session: &Session, lang: Lang) -> Vec<Sentence> {
        let mut scene = None;
        let beats = self.player().beats().iter().take(self.told_beats());
        let sentence = |beat: &PlayedBeat| {
            let mut sentence = self.style(beat.marked_text(lang), &mut scene, session, lang);
            if beat.has_result
                && self.is_in_transition()
                && let Some(result) = sentence.spans.last_mut()
            {
                result.kind = SpanKind::Withheld;
            }
            sentence
        };
        beats.map(sentence).collect()
    }

    /// Returns the text of the current step's question, with names as in [`Self::sentences`].
    pub fn question_sentence(&self, session: &Session, lang: Lang) -> Option<Sentence> {
        let text = self.player().marked_question(self.player().step()?.has_beats, lang)?;
        Some(self.style(&text, &mut None, session, lang))
    }

    fn style(&self, text: &MarkedText, scene: &mut Option<Scene>, session: &Session, lang: Lang) -> Sentence {
        let masked_parts = self.masked_parts();
        let is_dashboard = self.is_diagram_hidden();
        color_names(
            text,
            scene,
            session,
            RenderOptions { lang, masked_parts, is_dashboard, ..RenderOptions::default() },
        )
    }
}
