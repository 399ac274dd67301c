//! Checks the documentation: runs its `faultscope` commands and the chapters' checks, and follows its relative links.
//!
//! Each document's commands run in order, in a directory of their own. A code block whose first line is
//! `# FILE.lesson` or `// FILE.js` is saved there under that name. A command must succeed unless its comment gives the
//! exit code 1 or 3.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use rayon::prelude::*;

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2).expect("the crate is in crates/")
}

/// Returns the path and text of each Markdown file in the top level and the documentation directories.
fn documents() -> Vec<(PathBuf, String)> {
    let folders = ["", "docs", "docs/reference", "docs/reference/products"];
    let entries = folders.iter().flat_map(|folder| fs::read_dir(root().join(folder)).expect("a directory"));
    let paths = entries.map(|entry| entry.expect("an entry").path());
    let markdown = paths.filter(|path| path.extension().is_some_and(|extension| extension == "md"));
    markdown.map(|path| (path.clone(), fs::read_to_string(path).expect("text"))).collect()
}

/// Splits a shell command into words. Supports only single quotes.
fn split_words(line: &str) -> Vec<&str> {
    let parts = line.split('\'').enumerate();
    parts
        .flat_map(|(index, part)| if index % 2 == 0 { part.split_whitespace().collect() } else { vec![part] })
        .collect()
}

fn faultscope(args: &[&str], folder: &Path) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_faultscope"));
    command.args(args).current_dir(folder).stdin(Stdio::null()).output().expect("the command runs")
}

/// Runs a line if it is a `faultscope` command, and returns whether it was.
fn run_line(line: &str, folder: &Path, failures: &mut Vec<String>) -> bool {
    let (command, comment) = line.split_once(" # ").unwrap_or((line, ""));
    let (command, target) = command.split_once(" > ").unwrap_or((command, ""));
    let words = split_words(command);
    let args = match &words[..] {
        ["faultscope", args @ ..] | ["cargo", "run", "-p", "faultscope-cli", "--", args @ ..] => args,
        ["mkdir", name] => {
            fs::create_dir(folder.join(name)).expect("a new directory");
            return false;
        }
        _ => return false,
    };
    // `LAB` is a placeholder, for example for the id of a lab that the reader is writing.
    if args.iter().any(|arg| arg.contains("LAB")) {
        return false;
    }
    let output = faultscope(args, folder);
    let expected =
        [1, 3].into_iter().find(|code| comment.split(' ').any(|word| word.parse::<i32>() == Ok(*code)));
    if output.status.code() != Some(expected.unwrap_or(0)) {
        failures.push(format!("{line}\n    {}: {}", output.status, String::from_utf8_lossy(&output.stderr)));
    }
    if !target.is_empty() {
        fs::write(folder.join(target.trim()), output.stdout).expect("a file");
    }
    true
}

#[test]
fn documented_commands_work() {
    let (mut failures, mut count) = (Vec::new(), 0);
    for (number, (_, text)) in documents().iter().enumerate() {
        let folder = std::env::temp_dir().join(format!("faultscope-docs-{}-{number}", std::process::id()));
        fs::create_dir_all(&folder).unwrap();
        for block in text.split("```").skip(1).step_by(2) {
            let (language, code) = block.split_once('\n').unwrap();
            let file =
                code.lines().next().and_then(|line| line.strip_prefix("# ").or(line.strip_prefix("// ")));
            if let Some(name) = file.filter(|name| name.ends_with(".lesson") || name.ends_with(".js")) {
                fs::write(folder.join(name), code).unwrap();
            } else if language == "sh" {
                count += code.lines().filter(|line| run_line(line, &folder, &mut failures)).count();
            }
        }
        fs::remove_dir_all(folder).unwrap();
    }
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
    assert!(count >= 30, "only {count} commands were found");
}

#[test]
fn recipes_for_authors_open() {
    for name in ["docs/authors.md", "docs/reference/embeds.md", "README.md", "README.zh-CN.md"] {
        let output = faultscope(&["lesson", name], root());
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    }
}

#[test]
#[ignore = "slow"]
fn checks_of_every_chapter_hold() {
    let labs = faultscope_catalogue::LABS.iter().map(|lab| lab.id);
    // The site's tests require that a translation has the same blocks.
    let run = |lab: &str| {
        let (file, checks) =
            (format!("labs/{lab}/chapter.en.md"), format!("labs/{lab}/tests/chapter.checks"));
        let output = faultscope(&["lesson", &file, "--checks", &checks], root());
        (!output.status.success()).then(|| format!("{file}: {}", String::from_utf8_lossy(&output.stderr)))
    };
    let failures: Vec<String> = Vec::from_iter(labs).into_par_iter().filter_map(run).collect();
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

/// Returns whether a document has a heading with this anchor, as GitHub derives it.
fn has_anchor(text: &str, anchor: &str) -> bool {
    text.lines().filter(|line| line.starts_with('#')).any(|heading| {
        let heading = heading.trim_start_matches('#').trim().to_lowercase().replace(' ', "-");
        heading.chars().filter(|ch| ch.is_alphanumeric() || *ch == '-').eq(anchor.chars())
    })
}

#[test]
fn relative_links_resolve() {
    let mut broken = Vec::new();
    for (path, text) in documents() {
        let links = text.split("](").skip(1).filter_map(|rest| Some(rest.split_once(')')?.0));
        for link in links.filter(|link| !link.contains("://")) {
            let (file, anchor) = link.split_once('#').unwrap_or((link, ""));
            let target = if file.is_empty() { path.clone() } else { path.parent().unwrap().join(file) };
            let is_found = || fs::read_to_string(&target).is_ok_and(|text| has_anchor(&text, anchor));
            if !target.exists() || !(anchor.is_empty() || is_found()) {
                broken.push(format!("{}: {link}", path.display()));
            }
        }
    }
    assert!(broken.is_empty(), "\n{}", broken.join("\n"));
}

#[test]
fn reference_covers_every_subcommand() {
    let reference = fs::read_to_string(root().join("docs/reference/cli.md")).unwrap();
    let help = |args: &[&str]| String::from_utf8(faultscope(args, root()).stdout).unwrap();
    let help = help(&["--help"]) + &help(&["tool", "--help"]);
    // An example starts with the name of the program.
    let help = help.replace("\n  faultscope ", "\n  ");
    let lines = help.lines().filter_map(|line| line.strip_prefix("  ")?.split(' ').next());
    let names: Vec<&str> = lines.filter(|name| name.starts_with(char::is_alphabetic)).collect();
    assert!(names.contains(&"run") && names.contains(&"ring"), "{help}");
    for name in names {
        assert!(reference.contains(&format!("| `{name}` |")), "docs/reference/cli.md lacks `{name}`");
    }
}

#[test]
fn tables_list_every_lab() {
    for name in ["docs/labs.md", "docs/labs.zh-CN.md"] {
        let text = fs::read_to_string(root().join(name)).unwrap();
        for lab in faultscope_catalogue::all_labs() {
            assert!(text.contains(&format!("| `{}` |", lab.id)), "{name} lacks `{}`", lab.id);
        }
    }
}

#[test]
fn reference_quotes_the_verdict() {
    let name = "docs/reference/cli.md";
    let text = fs::read_to_string(root().join(name)).unwrap();
    let (_, session) = text.split_once("```console\n$ faultscope ").unwrap();
    let (arguments, rest) = session.split_once('\n').unwrap();
    let (quoted, _) = rest.split_once("…\n```").unwrap();
    let output = faultscope(&split_words(arguments), root());
    let printed = String::from_utf8(output.stdout).unwrap();
    assert_eq!(output.status.code(), Some(1), "{name}");
    assert!(printed.starts_with(quoted), "{name} quotes\n{quoted}\nbut the command prints\n{printed}");
}
