//! Renders the static shell that is shown until the app loads: links to the labs by family, in both
//! languages.
//!
//! It is built from `faultscope labs --json` with the same markup as the home page, so the layout does not
//! shift when the app starts.

use tinyjson::JsonValue;

use crate::console::Result;
use crate::json::{member, string_member};

/// Marks the position of the lab list in `index.html`.
const PLACEHOLDER: &str = "<!-- labs -->";

/// Maximum number of columns that a family spans. Must match the home page.
const MAX_COLUMNS: usize = 4;

/// The fields of a lab that the shell displays.
struct Card {
    id: String,
    first_variant: String,
    variant_count: usize,
    family: Bilingual,
    family_order: u64,
    question: Bilingual,
    title: Bilingual,
    summary: Bilingual,
    problem: Bilingual,
    broken_by: Bilingual,
}

/// Replaces the placeholder in `page` with the lab list.
pub(crate) fn with_labs(page: &str, labs: &str) -> Result<String> {
    let labs: JsonValue = labs.parse().map_err(|error| format!("invalid lab list JSON: {error}"))?;
    let labs = labs.get::<Vec<JsonValue>>().filter(|labs| !labs.is_empty()).ok_or("the lab list is empty")?;
    if !page.contains(PLACEHOLDER) {
        return Err(format!("index.html has no `{PLACEHOLDER}`"));
    }
    let cards = labs.iter().map(Card::from_json).collect::<Option<Vec<_>>>();
    let cards = cards.ok_or("a lab is missing a field that the shell needs")?;
    let families: String = group_by_family(&cards).iter().map(|cards| render_family(cards)).collect();
    Ok(page.replacen(PLACEHOLDER, &families, 1))
}

impl Card {
    fn from_json(lab: &JsonValue) -> Option<Self> {
        let bilingual = |name: &str| {
            let translations = member(lab, name)?;
            Some((string_member(translations, "en")?, string_member(translations, "zh")?))
        };
        let variants = member(lab, "variants")?.get::<Vec<JsonValue>>()?;
        Some(Self {
            id: string_member(lab, "id")?,
            first_variant: string_member(variants.first()?, "id")?,
            variant_count: variants.len(),
            family: bilingual("family")?,
            family_order: *member(lab, "family_order")?.get::<f64>()? as u64,
            question: bilingual("question")?,
            title: bilingual("title")?,
            summary: bilingual("sentence")?,
            problem: bilingual("problem")?,
            broken_by: bilingual("broken_by")?,
        })
    }
}

/// Groups cards by family, in display order.
fn group_by_family(cards: &[Card]) -> Vec<Vec<&Card>> {
    let mut families: Vec<Vec<&Card>> = Vec::new();
    for card in cards {
        match families.iter_mut().find(|family| family[0].family_order == card.family_order) {
            Some(family) => family.push(card),
            None => families.push(vec![card]),
        }
    }
    families.sort_by_key(|family| family[0].family_order);
    families
}

fn render_family(cards: &[&Card]) -> String {
    let span = cards.len().clamp(1, MAX_COLUMNS);
    let (name, question) = (render_bilingual(&cards[0].family), render_bilingual(&cards[0].question));
    let cards: String = cards.iter().map(|lab| render_card(lab)).collect();
    format!(
        "<section class=\"lab-family span-{span}\"><header><h2 class=\"label\">{name}</h2><em>{question}</em></header>{cards}</section>\n"
    )
}

fn render_card(lab: &Card) -> String {
    let variants = match lab.variant_count {
        1 => bilingual_html("1 variant", "1 个变体"),
        count => bilingual_html(&format!("{count} variants"), &format!("{count} 个变体")),
    };
    format!(
        "<a class=\"lab-card\" href=\"#{}:{}\"><div class=\"preview\"></div><h3><span>{}</span><small>{variants}</small></h3>\
         <p>{}</p><p class=\"lab-problem\">{}</p><p class=\"failure-mode\"><b>{}</b>{}</p></a>",
        escape_html(&lab.id),
        escape_html(&lab.first_variant),
        render_bilingual(&lab.title),
        render_bilingual(&lab.summary),
        render_bilingual(&lab.problem),
        bilingual_html("Broken by", "败于"),
        render_bilingual(&lab.broken_by),
    )
}

/// A text in English and in Chinese.
pub(super) type Bilingual = (String, String);

/// Renders both languages as HTML. The style sheet shows only one.
pub(super) fn render_bilingual((english, chinese): &Bilingual) -> String {
    bilingual_html(english, chinese)
}

pub(super) fn bilingual_html(english: &str, chinese: &str) -> String {
    format!("<i lang=\"en\">{}</i><i lang=\"zh-CN\">{}</i>", escape_html(english), escape_html(chinese))
}

pub(super) fn escape_html(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('"', "&quot;")
}

#[cfg(test)]
mod tests {
    use super::*;

    const LABS: &str = r#"[
        {"id":"b","family":{"en":"Second","zh":"二"},"family_order":2,"variants":[{"id":"x"},{"id":"y"}],
         "title":{"en":"A < B","zh":"甲"},"sentence":{"en":"s","zh":"句"},"problem":{"en":"p?","zh":"难"},"broken_by":{"en":"w","zh":"坏"},"question":{"en":"?","zh":"？"}},
        {"id":"a","family":{"en":"First","zh":"一"},"family_order":1,"variants":[{"id":"z"}],
         "title":{"en":"C","zh":"丙"},"sentence":{"en":"s","zh":"句"},"problem":{"en":"p?","zh":"难"},"broken_by":{"en":"w","zh":"坏"},"question":{"en":"?","zh":"？"}}
    ]"#;

    #[test]
    fn lists_labs_by_family() {
        let page = with_labs("<main><!-- labs --></main>", LABS).unwrap();
        assert!(page.find("First").unwrap() < page.find("Second").unwrap(), "{page}");
        for snippet in [
            "href=\"#b:x\"",
            "A &lt; B",
            "<i lang=\"zh-CN\">2 个变体</i>",
            "1 variant<",
            "<i lang=\"zh-CN\">坏</i>",
        ] {
            assert!(page.contains(snippet), "{snippet} is not in {page}");
        }
    }

    #[test]
    fn rejects_invalid_labs_or_missing_placeholder() {
        for (page, labs) in
            [("<!-- labs -->", "[]"), ("<!-- labs -->", "x"), ("<!-- labs -->", "[{}]"), ("<p>", LABS)]
        {
            assert!(with_labs(page, labs).is_err(), "{page} {labs}");
        }
    }
}
