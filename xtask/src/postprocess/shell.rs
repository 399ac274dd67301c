//! Renders the static shell that is shown until the app loads: the featured runs and links to the labs, in
//! both languages.
//!
//! It is built from `faultscope labs --json` with the same markup as the home page, so the layout does not
//! shift when the app starts.

use anyhow::{Result, ensure};

use super::text::{Labels, escape_html, render_bilingual};
use crate::featured::FeaturedRun;
use crate::labs::Lab;

/// Marks the position of the lab list in `index.html`.
const PLACEHOLDER: &str = "<!-- labs -->";

/// Marks the position of the featured runs in `index.html`.
const FEATURED_PLACEHOLDER: &str = "<!-- featured -->";

/// Marks the position of the link to the course in `index.html`.
const COURSE_PLACEHOLDER: &str = "<!-- course -->";

/// Links `page` to the course page at `path`, for crawlers and readers without JavaScript. The app shows a link of its
/// own if it finds the `help` link.
pub(super) fn with_course_links(page: &str, path: &str) -> Result<String> {
    ensure!(page.contains(COURSE_PLACEHOLDER), "index.html has no `{COURSE_PLACEHOLDER}`");
    let labels = Labels::load()?;
    let link = format!(
        "<noscript><a class=\"btn primary\" href=\"./{path}\">{}</a></noscript>",
        labels.get("course")?
    );
    let page = page.replacen(COURSE_PLACEHOLDER, &link, 1);
    Ok(page.replacen("<title>", &format!("<link rel=\"help\" href=\"./{path}\">\n<title>"), 1))
}

/// Inserts the featured runs into `page`. `static/js/first-frame.js` fills their previews.
pub(crate) fn with_featured_runs(page: &str, featured: &[FeaturedRun]) -> Result<String> {
    ensure!(page.contains(FEATURED_PLACEHOLDER), "index.html has no `{FEATURED_PLACEHOLDER}`");
    let label = Labels::load()?.fill("guided-lesson", &[])?;
    let mut html = String::new();
    for run in featured {
        html += &format!(
            "<a class=\"featured-run\" href=\"#{}\"><div class=\"preview\"></div><span class=\"play-mark\"></span>\
             <h2><span>{}</span><small>{label}</small></h2><p>{}</p></a>",
            run.lab,
            render_bilingual(&run.title),
            render_bilingual(&run.lead),
        );
    }
    Ok(page.replacen(FEATURED_PLACEHOLDER, &html, 1))
}

/// Replaces the placeholder in `page` with the lab list.
pub(crate) fn with_labs(page: &str, labs: &[Lab]) -> Result<String> {
    ensure!(page.contains(PLACEHOLDER), "index.html has no `{PLACEHOLDER}`");
    let labels = Labels::load()?;
    let mut labs: Vec<&Lab> = labs.iter().collect();
    labs.sort_by_key(|lab| lab.family_order);
    let families = labs.chunk_by(|one, next| one.family_order == next.family_order);
    let html = families.map(|labs| render_family(labs, &labels)).collect::<Result<String>>()?;
    Ok(page.replacen(PLACEHOLDER, &html, 1))
}

/// Renders a cell per lab. The first has the family's heading and question.
fn render_family(labs: &[&Lab], labels: &Labels) -> Result<String> {
    let cell = |(position, lab): (usize, &&Lab)| {
        let name = render_bilingual(&lab.family);
        let header = match position {
            0 => format!("<h2 class=\"label\">{name}</h2><em>{}</em>", render_bilingual(&lab.question)),
            _ => String::new(),
        };
        Ok(format!("<div class=\"lab-cell\"><header>{header}</header>{}</div>\n", render_card(lab, labels)?))
    };
    let cells = labs.iter().enumerate().map(cell).collect::<Result<String>>()?;
    Ok(format!("<div class=\"lab-family\">{cells}</div>\n"))
}

fn render_card(lab: &Lab, labels: &Labels) -> Result<String> {
    let count = lab.variants.len();
    let variants = labels.fill(if count == 1 { "one-variant" } else { "variants" }, &[("count", count)])?;
    Ok(format!(
        "<a class=\"lab-card\" href=\"#{}\"><div class=\"preview\"></div><h3><span>{}</span><small>{variants}</small></h3>\
         <p>{}</p><p class=\"lab-problem\">{}</p><p class=\"failure-mode\"><b>{}</b>{}</p></a>",
        escape_html(&lab.id),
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
        assert_eq!(page.matches("class=\"lab-family\"").count(), 2, "{page}");
        for snippet in [
            "href=\"#a\"",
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
        assert!(with_labs("<p>", &[test_lab()]).is_err());
        assert!(serde_json::from_str::<Lab>("{}").is_err());
    }
}
