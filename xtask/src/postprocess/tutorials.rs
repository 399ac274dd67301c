//! Generates the tutorials page: flawed code commonly found in tutorials, each sample linked to a
//! counterexample, and common claims, each linked to a lesson or experiment that tests it. It is built from
//! [`SOURCE`] and the output of `faultscope labs --json`.

use std::path::Path;

use faultscope_i18n::parse;
use tinyjson::JsonValue;

use super::shell::{Bilingual, bilingual_html, escape_html, render_bilingual};
use super::static_page::{self, bilingual_member, render_entry, render_field};
use crate::console::Result;
use crate::json::{member, string_member};
use crate::workspace;

pub(super) const FILE_NAME: &str = "tutorials.html";
const SOURCE: &str = "static/tutorials.i18n";

/// Writes the page. `labs` is the output of `faultscope labs --json`.
pub(super) fn write(site: &Path, labs: &str) -> Result<()> {
    let source = workspace::read_text(&workspace::root().join(SOURCE))?;
    let labs: JsonValue = labs.parse().map_err(|error| format!("invalid lab list JSON: {error}"))?;
    let labs = labs.get::<Vec<JsonValue>>().map_or(&[][..], Vec::as_slice);
    let samples: String = labs.iter().filter_map(render_samples).collect();
    let (head, claims) = render_claims(&source, labs).map_err(|error| format!("{SOURCE}, {error}"))?;
    static_page::write(site, FILE_NAME, &format!("{head}{samples}{claims}"))
}

/// Renders a lab's code samples, if it has any.
fn render_samples(lab: &JsonValue) -> Option<String> {
    let (id, title) = (string_member(lab, "id")?, bilingual_member(lab, "title")?);
    let variants = member(lab, "variants")?.get::<Vec<JsonValue>>()?;
    let samples: String = variants.iter().filter_map(|variant| render_sample(&id, variant)).collect();
    (!samples.is_empty())
        .then(|| format!("<section>\n<h2>{}</h2>\n{samples}</section>\n", render_bilingual(&title)))
}

fn render_sample(lab: &str, variant: &JsonValue) -> Option<String> {
    let lines = member(variant, "code")?.get::<Vec<JsonValue>>().filter(|lines| !lines.is_empty())?;
    let (id, title, flaw) = (
        string_member(variant, "id")?,
        bilingual_member(variant, "title")?,
        bilingual_member(variant, "flaw")?,
    );
    let code: Option<String> = lines.iter().map(render_code_line).collect();
    let link = |lesson: &str, label: String| {
        format!("<a class=\"btn\" href=\"./?lesson={lesson}#{lab}:{id}\">{label}</a>")
    };
    Some(format!(
        "<article id=\"{lab}-{id}\">\n<h3>{}</h3>\n<figure class=\"code\"><ol>{}</ol></figure>\n<p>{}</p>\n<p class=\"bar\">{}</p>\n\
         </article>\n",
        render_bilingual(&title),
        code?,
        render_bilingual(&flaw),
        link("watch-it", bilingual_html("Watch it break", "看它怎么出错")),
    ))
}

fn render_code_line(line: &JsonValue) -> Option<String> {
    let depth = *member(line, "depth")?.get::<f64>()?;
    let flaw_class = if *member(line, "wrong")?.get::<bool>()? { " wrong" } else { "" };
    Some(format!(
        "<li class=\"indent-{depth}{flaw_class}\">{}</li>",
        escape_html(&string_member(line, "text")?)
    ))
}

/// Renders the page heading and the claims section. Errors include the source line number.
fn render_claims(source: &str, labs: &[JsonValue]) -> std::result::Result<(String, String), String> {
    let entries = parse(source).map_err(|error| error.to_string())?;
    let (mut head, mut claims) = (String::new(), String::new());
    for entry in &entries {
        match entry.keyword {
            "page" => {
                head = format!(
                    "<h1>{}</h1>\n<p>{}</p>\n",
                    render_field(entry, "title")?,
                    render_field(entry, "lead")?
                );
            }
            "claim" => {
                let (title, link) = resolve_reference(entry.rest, labs).ok_or_else(|| {
                    format!("line {}: unknown lesson or experiment “{}”", entry.line, entry.rest)
                })?;
                let label = render_entry(entry)
                    .ok_or_else(|| format!("line {}: a claim needs en: and zh:", entry.line))?;
                claims += &format!(
                    "<li data-lesson=\"{}\"><a href=\"{link}\">{label}</a><small>{}</small></li>\n",
                    entry.rest,
                    render_bilingual(&title),
                );
            }
            keyword => {
                return Err(format!(
                    "line {}: unknown keyword “{keyword}”; expected page or claim",
                    entry.line
                ));
            }
        }
    }
    let title = bilingual_html("Claims, and the run that answers", "常见说法，以及给出答案的运行");
    Ok((head, format!("<section>\n<h2>{title}</h2>\n<ol>\n{claims}</ol>\n</section>\n")))
}

/// Resolves "lab/lesson" or "lab/experiment" to its title and URL.
fn resolve_reference(name: &str, labs: &[JsonValue]) -> Option<(Bilingual, String)> {
    let (id, target_id) = name.split_once('/')?;
    let lab = labs.iter().find(|candidate| string_member(candidate, "id").as_deref() == Some(id))?;
    let find = |list: &str| {
        let items = member(lab, list)?.get::<Vec<JsonValue>>()?;
        let index = items
            .iter()
            .position(|candidate| string_member(candidate, "id").as_deref() == Some(target_id))?;
        Some((bilingual_member(&items[index], "title")?, index))
    };
    if let Some((title, _)) = find("stories") {
        return Some((title, format!("./?lesson={target_id}#{id}")));
    }
    let (title, index) = find("experiments")?;
    let first = member(lab, "variants")?.get::<Vec<JsonValue>>()?.first()?;
    // The URL selects which sheet the app opens.
    let sheet = if index == 0 { "experiments".to_owned() } else { format!("experiments_{index}") };
    Some((title, format!("./#{id}:{};p{sheet}", string_member(first, "id")?)))
}

#[cfg(test)]
mod tests {
    use super::*;

    const LABS: &str = r#"[{"id":"a","title":{"en":"A","zh":"甲"},"variants":[
        {"id":"x","title":{"en":"X","zh":"克"},"flaw":{"en":"Bad.","zh":"坏。"},
         "code":[{"depth":0,"text":"if a < b:","wrong":false},{"depth":1,"text":"lead()","wrong":true}]},
        {"id":"y","title":{"en":"Y","zh":"歪"},"flaw":null,"code":[]}],
        "stories":[{"id":"one","title":{"en":"One","zh":"一"}}],
        "experiments":[{"id":"e","title":{"en":"E","zh":"戊"}},{"id":"f","title":{"en":"F","zh":"己"}}]}]"#;

    fn labs() -> Vec<JsonValue> {
        LABS.parse::<JsonValue>().unwrap().get::<Vec<JsonValue>>().unwrap().clone()
    }

    #[test]
    fn sample_shows_code_and_links_counterexample() {
        let page = render_samples(&labs()[0]).unwrap();
        for snippet in
            ["if a &lt; b:", "<li class=\"indent-1 wrong\">lead()</li>", "?lesson=watch-it#a:x", "坏。"]
        {
            assert!(page.contains(snippet), "{snippet} is not in {page}");
        }
        assert_eq!(page.matches("<article").count(), 1);
    }

    #[test]
    fn claim_must_reference_existing_lesson_or_experiment() {
        let claim =
            |lesson: &str| render_claims(&format!("claim {lesson}\n  en: So.\n  zh: 这样。\n"), &labs());
        assert!(claim("a/one").unwrap().1.contains("?lesson=one#a"));
        assert!(claim("a/f").unwrap().1.contains("\"./#a:x;pexperiments_1\""));
        assert_eq!(claim("a/two").unwrap_err(), "line 1: unknown lesson or experiment “a/two”");
    }
}
