//! The frames that `<fault-scope>` shows before it is clicked.
//!
//! The element shows a frame as an image, which works from any origin and cannot run code in the embedding page. An
//! image cannot use that page's CSS variables, so it defines its own: those of the dark theme if its URL ends in `#dark`.

use faultscope_lab::i18n::Lang;
use faultscope_lesson::lesson::progress::LessonProgress;
use serde_json::{Value, json};

use crate::pictures::{DarkWhen, with_variables};

/// Returns a frame's SVG markup with the variables that it uses, and with `metadata` for `static/js/fault-scope.js`.
pub(super) fn standalone(markup: &str, metadata: Option<Value>) -> String {
    // With these escapes, the text is both JSON and XML.
    let json = metadata
        .map(|it| it.to_string().replace('&', "\\u0026").replace('<', "\\u003c").replace('>', "\\u003e"));
    with_variables(markup, DarkWhen::Targeted, json.as_deref()).replacen("<svg ", "<svg id=\"dark\" ", 1)
}

/// Returns the texts beside the frame of a lesson that has just begun.
pub(super) fn lesson_metadata(title: &str, lesson: &LessonProgress, lang: Lang) -> Value {
    let sentence = lesson.first_text(lang).unwrap_or_default();
    json!({ "title": title, "stepCount": lesson.lesson().steps.len(), "sentence": sentence })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn frame_defines_its_colors_for_both_themes_and_escapes_its_metadata() {
        let frame = standalone("<svg fill=\"var(--ink)\"></svg>", Some(json!("<&>")));
        let expected = "<svg id=\"dark\" fill=\"var(--ink)\"><style>:root{--ink:#1B1D20;}:target{--ink:#ECE9E2;}\
            </style><metadata>\"\\u003c\\u0026\\u003e\"</metadata></svg>";
        assert_eq!(frame, expected);
    }
}
