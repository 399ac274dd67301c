//! Checks that lessons exist in both English and Chinese, that each term has one translation, and that translations
//! stay out of Rust code.

use super::Finding;
use super::tokens::Token;
use super::tree::SourceTree;

/// Lines of an English word or stem, its translation and the translations to avoid, separated by `|`.
const CHINESE_TERMS: &str = include_str!("chinese_terms.txt");

/// Finds Chinese text in Rust code, missing translations in lesson files, and non-standard translations of terms.
pub(crate) fn check(tree: &SourceTree) -> Vec<Finding> {
    let mut findings = Vec::new();
    for file in tree.rust_files_in("") {
        findings.extend(chinese_literals(file.path, file.non_test_tokens()));
    }
    // The examples show that an author's lesson needs only one language.
    for (path, text) in tree.files().filter(|(path, _)| is_script(path) && !path.starts_with("examples/")) {
        findings.extend(check_lesson(path, text));
    }
    for (path, text) in tree.files().filter(|(path, _)| is_script(path) || path.ends_with(".i18n")) {
        let texts = text.split(" en:").map(|block| (block, block.split_once("zh:").unwrap_or_default()));
        findings.extend(check_terms(path, texts));
    }
    // The two files of a chapter have the same sections.
    for (path, chinese) in tree.files().filter(|(path, _)| path.ends_with("/chapter.zh.md")) {
        let english = tree.text(&path.replace(".zh.md", ".en.md")).unwrap_or_default();
        let sections = english.split("## ").zip(chinese.split("## "));
        findings.extend(check_terms(path, sections.map(|(english, chinese)| (chinese, (english, chinese)))));
    }
    findings
}

/// Returns whether a file is a built-in lesson or narrator, which share their syntax. Those in `tests/stored` stand
/// for users' files.
fn is_script(path: &str) -> bool {
    (path.ends_with(".lesson") || path.ends_with(".narrator")) && !path.starts_with("tests/stored/")
}

/// Finds texts whose English has a term, and whose Chinese has a rejected translation instead of the standard one.
/// `texts` has each consecutive part of the file, with its English and its Chinese.
fn check_terms<'a>(path: &str, texts: impl Iterator<Item = (&'a str, (&'a str, &'a str))>) -> Vec<Finding> {
    let terms = CHINESE_TERMS.lines().filter(|line| !line.starts_with('#'));
    let terms: Vec<Vec<&str>> = terms.map(|line| line.split(" | ").collect()).collect();
    let (mut findings, mut line) = (Vec::new(), 1);
    for (block, (english, chinese)) in texts {
        let english = english.split_whitespace().collect::<Vec<_>>().join(" ").to_lowercase();
        for term in &terms {
            if let [stem, standard, rejected] = term[..]
                && english.contains(stem)
                && !chinese.contains(standard)
                && let Some(word) = rejected.split(' ').find(|word| chinese.contains(word))
            {
                findings.push(Finding::new(
                    path,
                    line,
                    format!("translate “{stem}” as {standard}, not {word}"),
                ));
            }
        }
        line += block.matches('\n').count();
    }
    findings
}

/// Finds string literals with Han characters. Punctuation is allowed, since layout code must recognise it.
fn chinese_literals(path: &str, tokens: &[Token]) -> impl Iterator<Item = Finding> {
    let literals =
        tokens.iter().filter(|token| token.as_string_literal().is_some_and(|text| text.contains(is_han)));
    literals
        .map(|token| Finding::new(path, token.line, "Chinese text in Rust code: move it to an .i18n file"))
}

fn is_han(ch: char) -> bool {
    matches!(ch, '\u{3400}'..='\u{4dbf}' | '\u{4e00}'..='\u{9fff}')
}

/// Returns whether the text has a Chinese character or Chinese punctuation, such as a full-width colon.
fn has_chinese(text: &str) -> bool {
    text.contains(|ch| is_han(ch) || matches!(ch, '\u{3000}'..='\u{303f}' | '\u{ff00}'..='\u{ffef}'))
}

/// Checks that each `en:` block is followed by a `zh:` block and that neither is empty.
fn check_lesson(path: &str, text: &str) -> Vec<Finding> {
    let mut findings = Vec::new();
    let mut unmatched_english: Option<(usize, &str)> = None;
    let mut report = |line: usize, message: &str| findings.push(Finding::new(path, line, message));
    let lines: Vec<&str> = text.lines().collect();
    for (index, line) in lines.iter().enumerate() {
        let line_number = index + 1;
        if let Some(first) = line.trim_start().strip_prefix("en:") {
            if let Some((english_line, _)) = unmatched_english.replace((line_number, first)) {
                report(english_line, "this `en:` has no matching `zh:`");
            }
            if block_text(first, &lines[line_number..]).trim().is_empty() {
                report(line_number, "this `en:` is empty");
            }
        } else if line.trim_start().starts_with("text:") || line.starts_with("title ") {
            report(line_number, "a built-in lesson needs `en:` and `zh:` here");
        } else if let Some(first) = line.trim_start().strip_prefix("zh:") {
            let english = unmatched_english.take();
            if english.is_none() {
                report(line_number, "this `zh:` has no `en:` before it");
            }
            // Numbers and proper names are the same in both languages.
            let is_same = english.is_some_and(|(_, english)| english == first && !first.trim().is_empty());
            if !is_same && !has_chinese(&block_text(first, &lines[line_number..])) {
                report(line_number, "this `zh:` has no Chinese character");
            }
        }
    }
    if let Some((english_line, _)) = unmatched_english {
        report(english_line, "this `en:` has no matching `zh:`");
    }
    findings
}

/// Returns the rest of a block's first line and its continuation lines, up to the next block or blank line.
fn block_text(first: &str, rest: &[&str]) -> String {
    let ends = |line: &&&str| {
        let line = line.trim_start();
        line.is_empty() || line.starts_with("en:") || line.starts_with("zh:")
    };
    let continuation: Vec<&str> = rest.iter().take_while(|line| !ends(line)).copied().collect();
    format!("{first}\n{}", continuation.join("\n"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn flagged_lines(path: &str, text: &str) -> Vec<usize> {
        check(&SourceTree::from_files(&[(path, text)])).iter().map(|finding| finding.line).collect()
    }

    #[test]
    fn lessons_need_both_languages() {
        let lesson = |text| flagged_lines("labs/raft/lessons/a.lesson", text);
        assert_eq!(lesson("run #raft\n  en: One\n   more\n  zh: 一\n\nen: Two\nzh: 二\n"), [0; 0]);
        assert_eq!(lesson("en: One\n\nen: Two\nzh: 二"), [1]);
        assert_eq!(lesson("en: One"), [1]);
        assert_eq!(lesson("zh: 一"), [1]);
        assert_eq!(lesson("en:\nzh: 一"), [1]);
        assert_eq!(lesson("en: 2\nzh: 2"), [0; 0]);
        assert_eq!(lesson("en: One\nzh: one"), [2]);
        assert_eq!(lesson("en:\n One\nzh:\n 一"), [0; 0]);
    }

    #[test]
    fn each_term_has_one_translation() {
        assert!(CHINESE_TERMS.lines().all(|line| line.split(" | ").count() == 3));
        let text = "text a\n  en: Consistency\n  zh: 一致性\ntext b  en: Agreement  zh: 一致性\n";
        assert_eq!(flagged_lines("locales/a.i18n", text), [4]);
        assert_eq!(flagged_lines("locales/a.i18n", "text b  en: Agreement  zh: 协定性\n"), [0; 0]);
    }

    #[test]
    fn chapter_is_compared_by_section() {
        let english = ("labs/a/chapter.en.md", "Consistency\n## Agreement\n");
        let found =
            check(&SourceTree::from_files(&[english, ("labs/a/chapter.zh.md", "一致性\n## 一致性\n")]));
        assert_eq!(Vec::from_iter(found.iter().map(|finding| finding.line)), [2]);
    }

    #[test]
    fn detects_chinese_outside_tests() {
        assert_eq!(flagged_lines("src/a.rs", "/// 崩溃\nconst A: &str = \"崩溃\";"), [2]);
        assert_eq!(flagged_lines("src/a.rs", "#[test] fn a() { \"崩溃\"; }"), [0; 0]);
        assert_eq!(flagged_lines("tests/a.rs", "\"崩溃\""), [0; 0]);
    }
}
