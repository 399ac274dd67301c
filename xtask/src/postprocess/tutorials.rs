//! Generates the tutorials page: common myths, each linked to a lesson or experiment that refutes it, and flawed
//! code found in tutorials, each sample linked to a counterexample. It is built from [`SOURCE`] and the output
//! of `faultscope labs --json`.

use std::path::Path;

use anyhow::{Context, Result, bail};
use faultscope_i18n::{Entry, parse};
use fs_err as fs;

use super::metadata::Metadata;
use super::static_page;
use super::text::{Labels, escape_html, render_bilingual, render_entry, render_heading};
use crate::i18n_fields::field;
use crate::labs::{Bilingual, CodeLine, Lab, VariantOrExperiment};
use crate::workspace;

pub(super) const FILE_NAME: &str = "tutorials.html";
const SOURCE: &str = "static/content/tutorials.i18n";

pub(super) fn write(site: &Path, labs: &[Lab], metadata: &Metadata) -> Result<()> {
    let source = fs::read_to_string(workspace::root().join(SOURCE))?;
    static_page::write(site, FILE_NAME, &render_body(&source, labs).context(SOURCE)?, metadata)
}

fn render_body(source: &str, labs: &[Lab]) -> Result<String> {
    let labels = Labels::load()?;
    let (mut body, mut myths) = (String::new(), String::new());
    for entry in &parse(source)? {
        match entry.keyword {
            "page" => body = render_heading(entry, "h1")?,
            "myth" => myths += &render_myth(entry, labs, &labels)?,
            keyword => bail!("line {}: unknown keyword “{keyword}”; expected page or myth", entry.line),
        }
    }
    let link_label = labels.get("counterexample")?;
    let samples: String = (labs.iter())
        .flat_map(|lab| lab.variants.iter().filter_map(|variant| render_sample(lab, variant, link_label)))
        .collect();
    Ok(format!(
        "{body}<section id=\"myths\">\n<h2>{}</h2>\n{myths}</section>\n\
         <section id=\"code\">\n<h2>{}</h2>\n{samples}</section>\n",
        labels.get("myths")?,
        labels.get("code-samples")?
    ))
}

/// Renders a flawed variant's pseudocode, if it has any.
fn render_sample(
    lab: &Lab,
    VariantOrExperiment { id, title, flaw, code }: &VariantOrExperiment,
    link_label: &str,
) -> Option<String> {
    let flaw = flaw.as_ref().filter(|_| !code.is_empty())?;
    let (lab_title, lab) = (render_bilingual(&lab.title), &lab.id);
    Some(format!(
        "<article id=\"{lab}-{id}\">\n<h3>{} <small>{lab_title}</small></h3>\
         \n<figure class=\"code\"><ol>{}</ol></figure>\n<p>{}</p>\n\
         <p class=\"bar\"><a href=\"./?lesson=watch-it#{lab}:{id}\">{link_label}</a></p>\n\
         </article>\n",
        render_bilingual(title),
        code.iter().map(render_code_line).collect::<String>(),
        render_bilingual(flaw)
    ))
}

fn render_code_line(CodeLine { depth, text, wrong }: &CodeLine) -> String {
    let flaw_class = if *wrong { " wrong" } else { "" };
    format!("<li class=\"indent-{depth}{flaw_class}\">{}</li>", escape_html(text))
}

/// Renders a myth and its correction. It has no progress marker, because a tick would seem to confirm it.
fn render_myth(entry: &Entry<'_>, labs: &[Lab], labels: &Labels) -> Result<String> {
    let (title, url) = resolve_reference(entry.rest, labs)
        .with_context(|| format!("line {}: unknown lesson or experiment “{}”", entry.line, entry.rest))?;
    Ok(format!(
        "<article class=\"myth\">\n<h3><b>{}</b> {}</h3>\n<p><b>{}</b> {}</p>\n\
         <p>{} <a href=\"{url}\">{}</a></p>\n</article>\n",
        labels.get("myth")?,
        render_entry(entry)?,
        labels.get("correction")?,
        render_entry(field(entry, "correction")?)?,
        labels.get("see-lesson")?,
        render_bilingual(title)
    ))
}

/// Resolves "lab/lesson" or "lab/experiment" to its title and URL.
fn resolve_reference<'a>(name: &str, labs: &'a [Lab]) -> Option<(&'a Bilingual, String)> {
    let (lab_id, id) = name.split_once('/')?;
    let lab = labs.iter().find(|lab| lab.id == lab_id)?;
    if let Some(lesson) = lab.lesson(id) {
        return Some((&lesson.title, lab.lesson_url(&lesson.id)));
    }
    let index = lab.experiments.iter().position(|experiment| experiment.id == id)?;
    // The URL selects which sheet the app opens.
    let sheet = if index == 0 { "experiments".to_owned() } else { format!("experiments_{index}") };
    Some((&lab.experiments[index].title, format!("./#{lab_id}:{};p{sheet}", lab.variants.first()?.id)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::labs::test_lab;

    fn page_with_myth(reference: &str) -> Result<String> {
        let source = format!("myth {reference}\n en: So.\n zh: 是。\n correction\n  en: No.\n  zh: 不。\n");
        render_body(&source, &[test_lab()])
    }

    #[test]
    fn sample_shows_code_and_links_counterexample() {
        let page = render_body("", &[test_lab()]).unwrap();
        for snippet in
            ["if a &lt; b:", "<li class=\"indent-1 wrong\">lead()</li>", "?lesson=watch-it#a:x", "坏。"]
        {
            assert!(page.contains(snippet), "{snippet} is not in {page}");
        }
        assert_eq!(page.matches("<article").count(), 1);
    }

    #[test]
    fn myth_must_reference_existing_lesson_or_experiment() {
        assert!(page_with_myth("a/one").unwrap().contains("?lesson=one#a"));
        assert!(page_with_myth("a/old").unwrap().contains("?lesson=two#a"));
        assert!(page_with_myth("a/f").unwrap().contains("\"./#a:x;pexperiments_1\""));
        assert_eq!(
            page_with_myth("a/z").unwrap_err().to_string(),
            "line 1: unknown lesson or experiment “a/z”"
        );
    }

    #[test]
    fn myth_is_labeled_and_corrected_but_never_ticked() {
        let page = page_with_myth("a/one").unwrap();
        assert!(
            page.contains(">Myth:<") && page.contains(">No.<") && !page.contains("data-lesson"),
            "{page}"
        );
        let error = render_body("myth a/one\n en: So.\n zh: 是。\n", &[test_lab()]).unwrap_err().to_string();
        assert_eq!(error, "line 1: `myth` lacks `correction`");
    }
}
