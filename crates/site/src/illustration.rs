//! Draws the stills of a chapter's blocks, and notes the colours of their nodes. This is the slow part of a chapter.
//!
//! It plays each block's first check on the controller's `headless` page. One SVG holds the first frame and the result. Only this
//! step of a chapter is cached.

use anyhow::{Error, Result, ensure};
use askama::Template;
use faultscope_core::NodeId;
use faultscope_framework::render::annotated_text::name_declarations;
use faultscope_lab::i18n::Lang;
use faultscope_lesson::{datum_style, node_style};
use faultscope_markdown::{BlockContent, BlockEnding, FencedBlock, PlayedBlock, attach_checks, read_blocks};
use faultscope_scene::{Scene, SvgOptions, Theme, svg};
use faultscope_site_shared::paths;
use serde::{Deserialize, Serialize};

use crate::node_names::{NamedNode, is_proper_name, roles_used_as_names};
use crate::pictures::{DarkWhen, shorten, with_variables};
use crate::strings;

/// The size in CSS pixels for each of [`paths::STILL_WIDTHS`]. It is about that of the live figure's picture.
const STILL_SIZES: [(f64, f64); 2] = [(374.0, 416.0), (700.0, 400.0)];

/// A text, with the path that errors name.
pub(crate) struct SourceFile {
    pub(crate) path: String,
    pub(crate) text: String,
}

/// What a chapter takes from running one block. It is cached as JSON.
#[derive(Deserialize, Serialize)]
pub(crate) struct Illustration {
    /// The description of the first frame.
    pub(crate) first_label: String,
    /// The result of each run. There is at least one.
    pub(crate) results: Vec<RunResult>,
    pub(crate) nodes: Vec<NamedNode>,
}

#[derive(Deserialize, Serialize)]
pub(crate) struct RunResult {
    /// A still for each of [`paths::STILL_WIDTHS`].
    pub(crate) stills: Vec<Still>,
    /// The last sentence, which may be empty.
    pub(crate) sentence: String,
}

#[derive(Deserialize, Serialize)]
pub(crate) struct Still {
    pub(crate) class: String,
    /// The path, relative to the page.
    pub(crate) path: String,
    pub(crate) size: (f64, f64),
    pub(crate) label: String,
    pub(crate) svg: String,
}

/// An image of the result, or with the fragment `#first`, of the first frame. The screen and the printout thus share one
/// request, in which what both frames have in common is compressed.
#[derive(Template)]
#[template(path = "book/two-frames.xml")]
struct TwoFrames {
    size: (f64, f64),
    first: String,
    result: String,
}

/// Runs the blocks of a chapter, which is given and illustrated in each of [`Lang::ALL`].
pub(crate) fn illustrate(
    lab: &str,
    chapters: &[SourceFile; 2],
    checks: &SourceFile,
) -> Result<[Vec<Illustration>; 2]> {
    let read = |SourceFile { path, text }: &SourceFile| -> Result<Vec<FencedBlock>> {
        let no_files = |file: &str| Err(format!("cannot read {file} here; write its steps in the block"));
        let mut blocks = read_blocks(path, text, &no_files).map_err(Error::msg)?;
        attach_checks(&mut blocks, text, &checks.path, &checks.text).map_err(Error::msg)?;
        Ok(blocks)
    };
    let (english, chinese) = (read(&chapters[0])?, read(&chapters[1])?);
    ensure!(
        english.len() == chinese.len(),
        "{}: expected {} blocks, as in English",
        chapters[1].path,
        english.len()
    );
    let mut illustrations = [Vec::new(), Vec::new()];
    for ((english, chinese), number) in english.iter().zip(&chinese).zip(1..) {
        let mut played = PlayedBlock::new(english).map_err(Error::msg)?;
        let mut named_roles = Vec::new();
        for ((block, lang), list) in [english, chinese].into_iter().zip(Lang::ALL).zip(&mut illustrations) {
            let outcome = played.outcome(block, lang, STILL_SIZES).map_err(Error::msg)?;
            if lang == Lang::En {
                named_roles = roles_used_as_names(&chapters[0].text, &outcome.names);
            }
            let path = |name: &str| paths::still(lab, number, name);
            list.push(Illustration::new(block, outcome, &named_roles, lang, path)?);
        }
    }
    Ok(illustrations)
}

impl Illustration {
    fn new(
        block: &FencedBlock,
        outcome: BlockEnding<2>,
        named_roles: &[NodeId],
        lang: Lang,
        path: impl Fn(&str) -> String,
    ) -> Result<Self> {
        let first = block.stills(lang, STILL_SIZES).map_err(Error::msg)?;
        let (nodes, has_moved) =
            (named_nodes(block, &first[1], &outcome, named_roles), !outcome.runs.is_empty());
        let runs = if has_moved { outcome.runs } else { vec![(first.clone(), String::new())] };
        let label = |scene: &Scene| strings::FIGURE_LABEL.fill(lang, &[("content", &scene.label)]);
        let mut results = Vec::new();
        for ((scenes, sentence), prefix) in runs.into_iter().zip(["", "second."]) {
            let mut stills = Vec::new();
            for ((class, scene), first) in paths::STILL_WIDTHS.into_iter().zip(&scenes).zip(&first) {
                let (size, mut markup) = ((scene.width.round(), scene.height.round()), to_svg(scene, lang));
                if has_moved && results.is_empty() {
                    markup = TwoFrames { size, first: to_svg(first, lang), result: markup }.render()?;
                }
                let (path, svg) =
                    (path(&[prefix, class].concat()), with_variables(&markup, DarkWhen::Preferred, None));
                stills.push(Still { class: class.to_owned(), path, size, label: label(scene), svg });
            }
            results.push(RunResult { stills, sentence });
        }
        Ok(Self { first_label: label(&first[1]), results, nodes })
    }
}

fn to_svg(scene: &Scene, lang: Lang) -> String {
    let mut scene = scene.clone();
    scene.marks_mut().for_each(shorten);
    let options = SvgOptions { use_css_variables: true, language: lang.tag(), ..SvgOptions::default() };
    svg(&scene, Theme::default(), &options)
}

/// Returns the nodes that are drawn in the first frame or in the result.
fn named_nodes(
    block: &FencedBlock,
    first: &Scene,
    outcome: &BlockEnding<2>,
    named_roles: &[NodeId],
) -> Vec<NamedNode> {
    let last = outcome.runs.first().map_or(first, |([_, wide], _)| wide);
    let is_setup = matches!(block.content, BlockContent::Setup(..));
    let nodes = outcome.names.iter().filter_map(|(id, name)| {
        // The marks of a setup belong to no node.
        let [before, after] = [first, last]
            .map(|scene| if is_setup { datum_style(scene, name) } else { node_style(scene, *id) });
        let mut given =
            block.lines("names").chain(block.lines("name")).flat_map(|(line, _)| line.split([',', ' ']));
        let is_authors = named_roles.contains(id) || given.any(|word| word == name);
        Some(NamedNode {
            id: id.to_string(),
            name: if is_authors || is_proper_name(name) { name.clone() } else { id.to_string() },
            first_colors: name_declarations(&before.or(after)?),
            result_colors: name_declarations(&after.or(before)?),
        })
    });
    nodes.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn illustrate_block(blocks: [&str; 2], check: &str) -> Result<[Illustration; 2]> {
        let file = |path: &str, text| SourceFile { path: path.to_owned(), text };
        let chapters = blocks.map(|block| file("a.md", format!("```faultscope\n{block}\n```\n")));
        let checks = file("a.checks", format!("block opening\n{check}"));
        Ok(illustrate("a", &chapters, &checks)?.map(|mut list| list.remove(0)))
    }

    #[test]
    fn still_shows_the_end_of_the_first_check_in_each_language() {
        let blocks = [
            "lab commit\nnames Hub, Oslo, Rome, Bern\ncontrol press vote-no as Refuse",
            "lab commit\nnames 总行, 北京, 上海, 广州\ncontrol press vote-no as 拒绝",
        ];
        let illustrations =
            illustrate_block(blocks, "check press refuse; says NO\ncheck shows idle").unwrap();
        for (illustration, (name, state)) in illustrations.iter().zip([("Rome", "aborted"), ("上海", "中止")])
        {
            let RunResult { stills, sentence } = &illustration.results[0];
            let (first, result) = stills[1].svg.split_once("id=\"result\"").unwrap();
            assert!(sentence.contains(name) && result.contains(name), "{sentence}");
            assert!(result.contains(state) && !first.contains(state), "{}", stills[1].svg);
        }
        let error = illustrate_block(blocks, "check press other; says NO").err().unwrap().to_string();
        assert!(error.starts_with("a.checks: line 2: "), "{error}");
    }

    #[test]
    fn each_run_has_a_result_but_a_puzzle_keeps_its_solution() {
        for (block, check, sentence_count) in [
            ("lab commit\nvariant one-phase, 3pc\ncontrol transfer", "check press transfer; shows $300", 2),
            ("lesson raft/first-election\nclip 1", "", 1),
            ("raft/two-leaders", "", 0),
        ] {
            let [Illustration { results, nodes, .. }, _] = illustrate_block([block; 2], check).unwrap();
            assert_eq!(
                results.iter().filter(|it| !it.sentence.is_empty()).count(),
                sentence_count,
                "{block}"
            );
            assert!(!results.is_empty() && !nodes.is_empty(), "{block}");
        }
    }
}
