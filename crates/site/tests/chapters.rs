//! Checks the form of every chapter, as `docs/reference/chapters.md` describes it. The CLI's tests run their `check` lines.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use faultscope_catalogue::LABS;
use faultscope_markdown::{attach_checks, read_blocks};
use faultscope_site_shared::paths::CHAPTER_CHECKS_FILE;
use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag, TagEnd, TextMergeStream};

/// The labs whose chapters are longer.
const MAIN_LABS: [&str; 3] = ["raft", "ring", "commit"];

#[derive(Default)]
struct Chapter {
    /// The text outside the front matter, blocks and pseudocode.
    prose: String,
    blocks: Vec<String>,
    heading_ids: Vec<String>,
    links: Vec<String>,
    has_table: bool,
    bold_count: usize,
}

fn lab_file(lab: &str, name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../labs").join(lab).join(name)
}

impl Chapter {
    fn read(lab: &str, language: &str) -> Self {
        let path = lab_file(lab, &format!("chapter.{language}.md"));
        let markdown = fs_err::read_to_string(path).expect("the lab should have a chapter");
        let options = Options::ENABLE_TABLES
            | Options::ENABLE_HEADING_ATTRIBUTES
            | Options::ENABLE_YAML_STYLE_METADATA_BLOCKS;
        let (mut chapter, mut events) =
            (Self::default(), TextMergeStream::new(Parser::new_ext(&markdown, options)));
        while let Some(event) = events.next() {
            match event {
                Event::Start(tag @ (Tag::CodeBlock(_) | Tag::MetadataBlock(_))) => {
                    if let Some(Event::Text(text)) = events.next()
                        && tag == Tag::CodeBlock(CodeBlockKind::Fenced("faultscope".into()))
                    {
                        chapter.blocks.push(text.to_string());
                    }
                }
                Event::Start(Tag::Heading { id: Some(id), .. }) => chapter.heading_ids.push(id.to_string()),
                Event::Start(Tag::Link { dest_url, .. }) => chapter.links.push(dest_url.to_string()),
                Event::Start(Tag::Table(_)) => chapter.has_table = true,
                Event::Start(Tag::Strong) => chapter.bold_count += 1,
                Event::Text(text) => chapter.prose += &text,
                Event::Code(code) => chapter.prose += &code.replace('*', ""),
                Event::End(TagEnd::Emphasis | TagEnd::Strong | TagEnd::Link) => {}
                Event::End(_) | Event::SoftBreak => chapter.prose.push('\n'),
                _ => {}
            }
        }
        chapter
    }
}

/// Asserts that `find_faults` returns nothing for any lab and language.
fn assert_no_faults(find_faults: impl Fn(&str, &str, Chapter) -> Vec<String>) {
    let mut faults = Vec::new();
    for (lab, language) in LABS.iter().flat_map(|lab| [(lab.id, "en"), (lab.id, "zh")]) {
        let found = find_faults(lab, language, Chapter::read(lab, language));
        faults.extend(found.iter().map(|fault| format!("labs/{lab}/chapter.{language}.md: {fault}")));
    }
    assert!(faults.is_empty(), "\n{}", faults.join("\n"));
}

fn has_line(block: &str, keyword: &str) -> bool {
    block.lines().any(|line| line.split(' ').next() == Some(keyword))
}

fn is_puzzle(lab: &str, block: &str) -> bool {
    let mut puzzles = LABS.iter().filter(|it| it.id == lab).flat_map(|it| it.puzzles);
    puzzles.any(|puzzle| block.starts_with(&format!("{lab}/{}\n", puzzle.id)))
}

/// Returns a block's lines without its caption, and without its author's labels and names, which never change the run.
fn without_translations(block: &str) -> Vec<String> {
    let strip = |line: &str| match line.split_once(' ') {
        Some(("names", names)) => format!("{} names", names.split(',').count()),
        Some(("name", rest)) => format!("name {}", rest.split(' ').next().unwrap_or_default()),
        Some(("control", rest)) => {
            let label = rest.rsplit(';').next().and_then(|last| last.split_once(" as "));
            line[..line.len() - label.map_or(0, |(_, label)| label.len())].to_owned()
        }
        _ => line.to_owned(),
    };
    block.lines().filter(|line| !line.starts_with("caption ")).map(strip).collect()
}

#[test]
fn chapters_have_their_length_a_table_sources_and_a_sandbox() {
    assert_no_faults(|lab, language, chapter| {
        let is_main = MAIN_LABS.contains(&lab);
        let (words, blocks, max_bold) =
            if is_main { (1500..=2500, 8..=13, 20) } else { (700..=1300, 4..=6, 12) };
        let word_count =
            chapter.prose.split_whitespace().filter(|it| it.contains(char::is_alphanumeric)).count();
        let block_count = chapter.blocks.len();
        let sources = BTreeSet::from_iter(chapter.links.iter().filter(|link| link.starts_with("https://")));
        let has_puzzle = chapter.blocks.last().is_some_and(|block| is_puzzle(lab, block));
        let sandbox = chapter.blocks.iter().rfind(|block| !is_puzzle(lab, block));
        let has_sandbox = sandbox.is_some_and(|block| has_line(block, "control"));
        let has_code = chapter.links.iter().any(|link| link.starts_with("../../crates/protocol/"));
        let shown =
            chapter.blocks.iter().flat_map(|block| block.lines()).filter_map(|it| it.strip_prefix("show "));
        let shows_all = shown.flat_map(|parts| parts.split(',')).any(|part| part.trim() == "all");
        let rules = [
            (language != "en" || words.contains(&word_count), format!("{word_count} words, not {words:?}")),
            (blocks.contains(&block_count), format!("{block_count} blocks, not {blocks:?}")),
            (chapter.has_table, "no table".to_owned()),
            (sources.len() >= 2, "fewer than two linked sources".to_owned()),
            (has_sandbox, "the last block before any puzzle is not a figure".to_owned()),
            (!is_main || has_puzzle, "the last block is not a puzzle".to_owned()),
            (!is_main || has_code, "no link to the protocol's source".to_owned()),
            (chapter.bold_count <= max_bold, format!("{} bold terms, over {max_bold}", chapter.bold_count)),
            (!shows_all, "a block has `show all`".to_owned()),
        ];
        rules.into_iter().filter(|(is_met, _)| !is_met).map(|(_, fault)| fault).collect()
    });
}

#[test]
fn every_block_has_a_check_or_a_lesson() {
    assert_no_faults(|lab, language, _| {
        let read = |name: &str| fs_err::read_to_string(lab_file(lab, name)).unwrap();
        let name = format!("chapter.{language}.md");
        let (markdown, checks) = (read(&name), read(CHAPTER_CHECKS_FILE));
        let result = read_blocks(&name, &markdown, &|path| Err(path.to_owned()))
            .and_then(|mut blocks| attach_checks(&mut blocks, &markdown, CHAPTER_CHECKS_FILE, &checks));
        Vec::from_iter(result.err())
    });
}

#[test]
fn translations_have_the_same_blocks_and_heading_ids() {
    let outline = |chapter: Chapter| {
        let mut parts = vec![chapter.heading_ids, vec![format!("{} blocks", chapter.blocks.len())]];
        parts.extend(chapter.blocks.iter().map(|block| without_translations(block)));
        parts
    };
    assert_no_faults(|lab, _, chapter| {
        let pairs = outline(chapter).into_iter().zip(outline(Chapter::read(lab, "en")));
        let different = pairs.filter(|(own, english)| own != english);
        different.map(|(own, english)| format!("{own:?}, but in English {english:?}")).collect()
    });
}

/// The generator rejects a link to a term or a source file that does not exist.
#[test]
fn internal_links_resolve() {
    assert_no_faults(|own_lab, language, chapter| {
        let resolves = |link: &str| {
            let (file, id) = link.split_once('#').unwrap_or((link, ""));
            let is_target = |lab: &str| {
                if file.is_empty() {
                    lab == own_lab
                } else {
                    file == format!("../{lab}/chapter.{language}.md")
                }
            };
            LABS.iter().find(|lab| is_target(lab.id)).is_some_and(|lab| {
                id.is_empty() || Chapter::read(lab.id, language).heading_ids.iter().any(|known| known == id)
            })
        };
        let is_other = |link: &str| ["https://", "term:", "../../"].iter().any(|it| link.starts_with(it));
        let broken = chapter.links.iter().filter(|link| !is_other(link) && !resolves(link));
        broken.map(|link| format!("{link} names no chapter or heading")).collect()
    });
}

/// Markdown ignores an emphasis mark between punctuation and a letter, which is common in Chinese.
#[test]
fn no_mark_is_left_unrendered() {
    assert_no_faults(|_, _, chapter| {
        // A single asterisk may be part of a name, such as R*.
        let has_mark =
            |line: &&str| line.matches('*').count() > 1 || line.contains("](") || line.contains("{#");
        let lines = chapter.prose.lines().filter(has_mark);
        lines.map(|line| format!("unrendered mark in “{line}”")).collect()
    });
}
