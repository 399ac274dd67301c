//! Renders the static shell that is shown until the app loads: links to the labs by family, in both
//! languages.
//!
//! It is built from `faultscope labs --json` with the same markup as the home page, so the layout does not
//! shift when the app starts.

use anyhow::{Context, Result, ensure};

use super::text::{Labels, escape_html, render_bilingual};
use crate::labs::Lab;

/// Marks the position of the lab list in `index.html`.
const PLACEHOLDER: &str = "<!-- labs -->";

/// Maximum number of columns that a family spans. Must match the home page.
const MAX_COLUMNS: usize = 4;

/// Replaces the placeholder in `page` with the lab list.
pub(crate) fn with_labs(page: &str, labs: &[Lab]) -> Result<String> {
    ensure!(!labs.is_empty(), "the lab list is empty");
    ensure!(page.contains(PLACEHOLDER), "index.html has no `{PLACEHOLDER}`");
    let labels = Labels::load()?;
    let mut labs: Vec<&Lab> = labs.iter().collect();
    labs.sort_by_key(|lab| lab.family_order);
    let families = labs.chunk_by(|one, next| one.family_order == next.family_order);
    let html = families.map(|labs| render_family(labs, &labels)).collect::<Result<String>>()?;
    Ok(page.replacen(PLACEHOLDER, &html, 1))
}

fn render_family(labs: &[&Lab], labels: &Labels) -> Result<String> {
    let span = labs.len().clamp(1, MAX_COLUMNS);
    let (name, question) = (render_bilingual(&labs[0].family), render_bilingual(&labs[0].question));
    let cards: String = labs.iter().map(|lab| render_card(lab, labels)).collect::<Result<_>>()?;
    Ok(format!(
        "<section class=\"lab-family span-{span}\"><header><h2 class=\"label\">{name}</h2><em>{question}</em></header>{cards}</section>\n"
    ))
}

fn render_card(lab: &Lab, labels: &Labels) -> Result<String> {
    let first_variant =
        lab.variants.first().with_context(|| format!("the lab `{}` has no variant", lab.id))?;
    let count = lab.variants.len();
    let variants = labels
        .get(if count == 1 { "one-variant" } else { "variants" })?
        .replace("{count}", &count.to_string());
    Ok(format!(
        "<a class=\"lab-card\" href=\"#{}:{}\"><div class=\"preview\"></div><h3><span>{}</span><small>{variants}</small></h3>\
         <p>{}</p><p class=\"lab-problem\">{}</p><p class=\"failure-mode\"><b>{}</b>{}</p></a>",
        escape_html(&lab.id),
        escape_html(&first_variant.id),
        render_bilingual(&lab.title),
        render_bilingual(&lab.summary),
        render_bilingual(&lab.problem),
        labels.get("broken-by")?,
        render_bilingual(&lab.broken_by),
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::labs::test_lab;

    #[test]
    fn lists_labs_by_family() {
        let mut first = test_lab();
        first.family.en = "First".to_owned();
        first.family_order = 1;
        first.variants.pop();
        let page = with_labs("<main><!-- labs --></main>", &[test_lab(), first]).unwrap();
        assert!(page.find("First").unwrap() < page.find("Second").unwrap(), "{page}");
        for snippet in [
            "href=\"#a:x\"",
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
        assert!(with_labs(PLACEHOLDER, &[]).is_err());
        assert!(with_labs("<p>", &[test_lab()]).is_err());
        assert!(serde_json::from_str::<Lab>("{}").is_err());
    }
}
