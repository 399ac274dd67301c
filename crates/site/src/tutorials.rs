//! Generates the tutorials page: common myths, each linked to a lesson or experiment that refutes it, and flawed
//! code found in tutorials, each sample linked to a counterexample. It is built from [`SOURCE`].

use anyhow::{Context, Result, bail};
use askama::Template;
use faultscope_i18n::{Entry, parse};
use faultscope_lab::i18n::LocalizedText;
use faultscope_lab::{Correctness, VariantInfo};
use faultscope_site_shared::Bilingual;
use faultscope_site_shared::fields::{bilingual, field};
use fs_err as fs;

use crate::labs::{self, SiteLab};
use crate::strings;
use crate::text::{Heading, Link, Localized};

const SOURCE: &str = "static/content/tutorials.i18n";

#[derive(Template)]
#[template(path = "tutorials.html")]
struct Tutorials<'a> {
    heading: Option<Heading>,
    myths: Vec<Myth>,
    samples: Vec<Sample<'a>>,
}

struct Myth {
    claim: Bilingual,
    correction: Bilingual,
    /// The lesson or experiment that refutes the claim.
    evidence: Link,
}

/// A flawed variant that has pseudocode.
struct Sample<'a> {
    lab: &'a SiteLab,
    variant: &'a VariantInfo,
    flaw: LocalizedText,
}

/// Returns the body of the page.
pub(crate) fn render(labs: &[&SiteLab]) -> Result<String> {
    render_body(&fs::read_to_string(SOURCE)?, labs).context(SOURCE)
}

fn render_body(source: &str, labs: &[&SiteLab]) -> Result<String> {
    let mut page = Tutorials { heading: None, myths: Vec::new(), samples: Vec::new() };
    for entry in &parse(source)? {
        match entry.keyword {
            "page" => page.heading = Some(Heading::read(entry)?),
            "myth" if labs::is_in_omitted_lab(entry.rest) => {}
            "myth" => page.myths.push(read_myth(entry, labs)?),
            keyword => bail!("line {}: unknown keyword “{keyword}”; expected page or myth", entry.line),
        }
    }
    for lab in labs {
        for variant in lab.variants.iter().filter(|variant| !variant.code.is_empty()) {
            if let Correctness::Naive { flaw, .. } = variant.correctness {
                page.samples.push(Sample { lab, variant, flaw });
            }
        }
    }
    Ok(page.render()?)
}

fn read_myth(entry: &Entry<'_>, labs: &[&SiteLab]) -> Result<Myth> {
    let evidence = resolve_reference(entry.rest, labs)
        .with_context(|| format!("line {}: unknown lesson or experiment “{}”", entry.line, entry.rest))?;
    Ok(Myth { claim: bilingual(entry)?, correction: bilingual(field(entry, "correction")?)?, evidence })
}

/// Resolves "lab/lesson" or "lab/experiment".
fn resolve_reference(name: &str, labs: &[&SiteLab]) -> Option<Link> {
    let (lab_id, id) = name.split_once('/')?;
    let lab = labs::find(labs, lab_id)?;
    if let Some(lesson) = lab.lesson(id) {
        return Some(lab.lesson_link(lesson));
    }
    let experiment = lab.definition.experiments.iter().find(|experiment| experiment.id == id)?;
    // The URL selects which sheet the app opens.
    let url = format!("./#{lab_id}:{};pexperiments_{id}", lab.variants.first()?.id);
    Some(Link { url, title: experiment.title })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::labs::test_lab;

    fn page_with_myth(reference: &str) -> Result<String> {
        let source = format!("myth {reference}\n en: So.\n zh: 是。\n correction\n  en: No.\n  zh: 不。\n");
        render_body(&source, &[&test_lab()])
    }

    #[test]
    fn sample_shows_code_and_links_counterexample() {
        let page = render_body("", &[&test_lab()]).unwrap();
        for snippet in
            ["if a &#60; b:", "<li class=\"indent-1 wrong\">lead()</li>", "?lesson=watch-it#a:x", "坏。"]
        {
            assert!(page.contains(snippet), "{snippet} is not in {page}");
        }
        assert_eq!(page.matches("<article").count(), 1);
    }

    #[test]
    fn myth_must_reference_existing_lesson_or_experiment() {
        assert!(page_with_myth("a/one").unwrap().contains("?lesson=one#a"));
        let id = test_lab().definition.experiments[1].id;
        assert!(
            page_with_myth(&format!("a/{id}")).unwrap().contains(&format!("\"./#a:x;pexperiments_{id}\""))
        );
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
        let error = render_body("myth a/one\n en: So.\n zh: 是。\n", &[&test_lab()]).unwrap_err().to_string();
        assert_eq!(error, "line 1: `myth` lacks `correction`");
    }
}
