//! Compiles a lab's string catalogue to Rust, so that a missing string is a build error.
//!
//! A catalogue such as `raft.i18n` has all languages side by side. Translators need no Rust: everything
//! after `en:` and `zh:` is text, and `{…}` placeholders are kept as they are.
//!
//! ```text
//! lab lock                            home page text and lesson order
//!   family Coordinate
//!   title  en: Distributed lock  zh: 分布式锁
//!   stories two-holders fencing-token
//!   with coordination                 imports the kinds, rules and timers of coordination.i18n
//!
//! property fifo  en: …  zh: …         title, "sentence" and "finding"; or the Rust path of a shared property
//! rule grant, Redis documentation     description, with the source after the comma
//! kind SetNx SET 1                    message type: name, abbreviation, colour
//! timer backoff  en: …  zh: …         timer label; likewise "sign Arc" for a legend symbol
//! term lease, leases, 租约            glossary entry, with an optional "sign"
//! spelling next_token next token      display name of a state field
//! trust                               model scope: "modelled" and "left-out"
//! claim two-holders, Kleppmann 2016   sourced claim, and the lesson or experiment that shows it
//! vital scur, HAProxy                 metric; "of" selects its fields, such as "sum working"
//!
//! variant ttl  en: …  zh: …           title, "sentence" and, if naive, "flaw": variant::TTL
//!   code                              pseudocode paraphrasing a tutorial, one line per entry
//!     - if SETNX(lock, me):           "@" lists the messages or notes that a line emits
//!     --! DEL(lock)  @ released       one dash per nesting level; "!" marks the bug
//! setting fencing  en: …  zh: …       title, "help" and each "option": setting::FENCING
//! command increment  en: …  zh: …     command::INCREMENT; likewise "argument"
//! experiment raft-wan  en: …  zh: …   title, "question", "method", "source": experiment::RAFT_WAN
//! text waits  en: waits  zh: 等待     any other string: WAITS
//! variant 2pc two-phase  en: …        a second word sets the Rust name: variant::TWO_PHASE
//!
//! say note Note                       generates fn note, which formats each variant of Note
//!   Denied  en: denies {owner.client} the lock: {holder.client} has it  zh: 拒绝 {owner.client}：锁在 {holder.client} 手中
//!   Granted token=none  en: …         guard: a field equals a value or another field, or a Rust condition
//!   Granted
//!     en: the lock is granted to {owner.client}[ (#{token})]
//! ```
//!
//! In a "say" block, `{…}` is a field or a Rust expression over fields. `[…|…]` yields its first part if the
//! first field in it is `Some`, and its second part otherwise; `\[` is a literal bracket. Instead of
//! languages, `short:` and `long:` give compact and verbose forms, and `all:` gives a single form. If every
//! arm uses `all:`, ending the block's header with "lang" still gives the function a language parameter.
//!
//! Each generated line that can fail to compile starts with a comment giving its catalogue location. The
//! compiler then shows that location for an unhandled variant, an unknown field or an unused string.

use std::path::{Path, PathBuf};
use std::{env, fs};

use crate::{Entry, parse};

/// The labels that introduce each translation of a string.
const LANGUAGES: &[&str] = &["en:", "zh:"];
const LENGTHS: &[&str] = &["short:", "long:"];
const ALL: &[&str] = &["all:"];

const TEXT_TYPE: &str = "faultscope_framework::lab::i18n::LocalizedText";

/// A line number and an error message.
type CodegenError = (usize, String);

/// Compiles every catalogue of the current crate; call it from a build script. For example,
/// `src/lock/lock.i18n` becomes `lock/lock.rs` in `OUT_DIR`. Errors in a catalogue are reported through
/// Cargo with their line numbers.
///
/// # Panics
/// Panics if a file cannot be read or written.
pub fn build() {
    println!("cargo::rerun-if-changed=src");
    let out = PathBuf::from(env::var_os("OUT_DIR").expect("Cargo should set OUT_DIR for build scripts"));
    let mut paths = Vec::new();
    find_catalogs(Path::new("src"), &mut paths);
    let read = |path: PathBuf| {
        fs::read_to_string(&path).map(|text| (path, text)).expect("the catalogue should be readable UTF-8")
    };
    let files: Vec<(PathBuf, String)> = paths.into_iter().map(read).collect();
    for (path, text) in &files {
        let resolve_import = |name: &str| {
            let found = files.iter().find(|(path, _)| path.file_stem().is_some_and(|stem| stem == name));
            found.map(|(path, text)| (path.as_path(), text.as_str()))
        };
        match generate(path, text, &resolve_import) {
            Ok(generated) => {
                let out_path = out.join(path.strip_prefix("src").unwrap_or(path)).with_extension("rs");
                fs::create_dir_all(out_path.parent().unwrap_or(&out))
                    .expect("the output directory should be creatable");
                fs::write(out_path, generated).expect("the generated file should be writable");
            }
            Err((line, message)) => println!("cargo::error={}:{line}: {message}", path.display()),
        }
    }
}

fn find_catalogs(folder: &Path, found: &mut Vec<PathBuf>) {
    let entries = fs::read_dir(folder).expect("the source directory should be readable");
    let mut paths: Vec<PathBuf> =
        entries.map(|entry| entry.expect("the directory entry should be readable").path()).collect();
    paths.sort();
    for path in paths {
        if path.is_dir() {
            find_catalogs(&path, found);
        } else if path.extension().is_some_and(|kind| kind == "i18n") {
            found.push(path);
        }
    }
}

/// Generates the Rust source for one catalogue. `resolve_import` resolves imported catalogues by name.
fn generate<'a>(
    path: &'a Path,
    text: &'a str,
    resolve_import: &dyn Fn(&str) -> Option<(&'a Path, &'a str)>,
) -> Result<String, CodegenError> {
    let mut generated = Generator { file: file_name(path), ..Generator::default() };
    let entries = parse_tree(text)?;
    entries.iter().try_for_each(|entry| generated.add_entry(entry))?;
    let Some(lab) = entries.iter().find(|entry| entry.keyword == "lab") else { return Ok(generated.items()) };
    if let Some(with) = child(lab, "with") {
        let (path, text) =
            resolve_import(with.rest).ok_or((with.line, format!("cannot find {}.i18n", with.rest)))?;
        let mut other = Generator { file: file_name(path), ..Generator::default() };
        let shared = |entry: &&Entry<'_>| matches!(entry.keyword, "kind" | "rule" | "timer");
        parse_tree(text)?.iter().filter(shared).try_for_each(|entry| other.add_entry(entry))?;
        for (list, imported) in [
            (&mut generated.kinds, other.kinds),
            (&mut generated.rules, other.rules),
            (&mut generated.timers, other.timers),
        ] {
            list.push_str(&imported);
        }
    }
    let lab = generated.lab_constant(lab, path.parent().unwrap_or(path))?;
    Ok(lab + &generated.items())
}

fn file_name(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

fn parse_tree(text: &str) -> Result<Vec<Entry<'_>>, CodegenError> {
    parse(text).map_err(|line| (line, "inconsistent indentation (use spaces only)".to_owned()))
}

/// The source generated so far: list entries for the lab constant, and named items.
#[derive(Default)]
struct Generator {
    file: String,
    properties: String,
    rules: String,
    kinds: String,
    timers: String,
    legend_symbols: String,
    glossary: String,
    field_labels: String,
    model_scope: String,
    claims: String,
    metrics: String,
    texts: String,
    variants: String,
    experiments: String,
    settings: String,
    commands: String,
    arguments: String,
    functions: String,
}

impl Generator {
    fn add_entry(&mut self, entry: &Entry<'_>) -> Result<(), CodegenError> {
        check_children(entry)?;
        let location = self.location_comment(entry);
        let id = entry.rest.split_whitespace().next().unwrap_or_default();
        let constant = |name: &str| name.to_uppercase().replace('-', "_");
        let name = constant(heading(entry).split(' ').next_back().unwrap_or_default());
        match entry.keyword {
            // A property shared by several labs has its strings defined once, next to its monitor.
            "property" if id.contains("::") => {
                self.properties += &format!("{location}faultscope_framework::lab::{id},\n")
            }
            "property" => {
                let (title, [sentence, finding]) =
                    (text_expr(entry)?, text_exprs(entry, ["sentence", "finding"])?);
                self.properties += &format!(
                    "faultscope_framework::lab::PropertyStrings {{ id: {id:?}, title: {title}, sentence: {sentence}, finding: {finding} }},\n"
                );
            }
            "rule" => {
                let heading = heading(entry);
                let (id, source) =
                    heading.split_once(", ").ok_or((entry.line, "expected rule ID, SOURCE".to_owned()))?;
                let sentence = text_expr(entry)?;
                self.rules += &format!(
                    "faultscope_framework::lab::Rule {{ id: {id:?}, sentence: {sentence}, source: {source:?} }},\n"
                );
            }
            "kind" => {
                let [name, short, color] = entry.rest.split(' ').collect::<Vec<_>>()[..] else {
                    return Err((entry.line, "expected kind NAME SHORT INK".to_owned()));
                };
                self.kinds += &format!(
                    "{location}faultscope_framework::lab::MessageKind {{ name: {name:?}, short: {short:?}, ink: {color} }},\n"
                );
            }
            "timer" => self.timers += &format!("({:?}, {}),\n", heading(entry), text_expr(entry)?),
            "sign" => {
                self.legend_symbols += &format!(
                    "{location}(faultscope_framework::lab::appearance::LegendSymbol::{id}, {}),\n",
                    text_expr(entry)?
                )
            }
            "term" => {
                let heading = heading(entry);
                let forms: Vec<&str> = heading.split(", ").collect();
                let sign = child(entry, "sign").map(|sign| {
                    format!("Some(faultscope_framework::lab::appearance::LegendSymbol::{})", sign.rest)
                });
                let (sign, sentence) = (sign.unwrap_or_else(|| "None".to_owned()), text_expr(entry)?);
                self.glossary += &format!(
                    "{location}faultscope_framework::lab::GlossaryEntry::new(&{forms:?}, {sign}, {sentence}),\n"
                );
            }
            "spelling" => {
                let (key, word) = entry.rest.split_once(' ').unwrap_or((entry.rest, ""));
                self.field_labels += &format!("({key:?}, {word:?}),\n");
            }
            "trust" => {
                let [modelled, left_out] = text_exprs(entry, ["modelled", "left-out"])?;
                self.model_scope = format!(
                    "Some(faultscope_framework::lab::metric::ModelScope {{ modeled: {modelled}, omitted: {left_out} }})"
                );
            }
            "claim" | "vital" => {
                let heading = heading(entry);
                let (name, source) = heading.split_once(", ").unwrap_or((&heading, ""));
                let description = text_expr(entry)?;
                if entry.keyword == "claim" {
                    self.claims += &format!(
                        "faultscope_framework::lab::metric::SourcedClaim {{ shown_by: {name:?}, source: {source:?}, statement: {description} }},\n"
                    );
                } else {
                    let of = required_child(entry, "of")?.rest;
                    self.metrics += &format!(
                        "faultscope_framework::lab::metric::MetricSpec {{ name: {name:?}, product: {source:?}, expression: {of:?}, description: {description} }},\n"
                    );
                }
            }
            "variant" => {
                let (title, [sentence]) = (text_expr(entry)?, text_exprs(entry, ["sentence"])?);
                let flaw = child(entry, "flaw").map(text_expr).transpose()?;
                let flaw = flaw.map_or_else(|| "None".to_owned(), |flaw| format!("Some({flaw})"));
                let code = child(entry, "code").map_or_else(|| Ok(String::new()), code_lines)?;
                self.variants += &format!(
                    "{location}pub(crate) const {name}: faultscope_framework::lab::VariantStrings =\n\
                     faultscope_framework::lab::VariantStrings {{ id: {id:?}, title: {title}, sentence: {sentence}, flaw: {flaw}, code: &[{code}] }};\n"
                );
            }
            "experiment" => {
                let title = text_expr(entry)?;
                let [question, method, source] = text_exprs(entry, ["question", "method", "source"])?;
                self.experiments += &format!(
                    "{location}pub(crate) const {name}: faultscope_framework::lab::experiment::ExperimentStrings =\n\
                     faultscope_framework::lab::experiment::ExperimentStrings {{ id: {id:?}, title: {title}, question: {question}, \
                     method: {method}, source: {source} }};\n"
                );
            }
            "setting" => {
                let (title, [help]) = (text_expr(entry)?, text_exprs(entry, ["help"])?);
                let mut options = String::new();
                for option in entry.children.iter().filter(|child| child.keyword == "option") {
                    options += &format!("({:?}, {}),", heading(option), text_expr(option)?);
                }
                self.settings += &format!(
                    "{location}pub(crate) const {name}: faultscope_framework::lab::schema::SettingStrings =\n\
                     faultscope_framework::lab::schema::SettingStrings {{ key: {id:?}, title: {title}, help: {help}, options: &[{options}] }};\n"
                );
            }
            "command" | "argument" => {
                let list = if entry.keyword == "command" { &mut self.commands } else { &mut self.arguments };
                *list += &format!(
                    "{location}pub(crate) const {name}: faultscope_framework::lab::schema::CommandStrings =\n\
                     faultscope_framework::lab::schema::CommandStrings {{ name: {id:?}, title: {} }};\n",
                    text_expr(entry)?
                );
            }
            "text" => {
                self.texts +=
                    &format!("{location}pub(crate) const {name}: {TEXT_TYPE} =\n{};\n", text_expr(entry)?);
            }
            "say" => self.add_formatter(entry)?,
            _ => {}
        }
        Ok(())
    }

    /// Returns a comment with the entry's file and line, to appear in compiler errors.
    fn location_comment(&self, entry: &Entry<'_>) -> String {
        format!("/* {}:{} */ ", self.file, entry.line)
    }

    /// Returns the source of all named constants and functions.
    fn items(&self) -> String {
        let mut items = format!("{}{}", self.texts, self.functions);
        for (name, list) in [
            ("variant", &self.variants),
            ("experiment", &self.experiments),
            ("setting", &self.settings),
            ("command", &self.commands),
            ("argument", &self.arguments),
        ] {
            if !list.is_empty() {
                items += &format!("pub(crate) mod {name} {{\n{list}}}\n");
            }
        }
        items
    }

    /// Generates the lab constant. Fields that are not strings are left empty for the lab to fill in.
    fn lab_constant(&self, lab: &Entry<'_>, folder: &Path) -> Result<String, CodegenError> {
        let [title, sentence, problem, broken_by] =
            text_exprs(lab, ["title", "sentence", "problem", "broken-by"])?;
        let family = required_child(lab, "family")?.rest;
        let also = child(lab, "also").map(Entry::text).unwrap_or_default();
        let mut lessons = String::new();
        let listed = child(lab, "stories");
        for id in listed.map(Entry::text).unwrap_or_default().split_whitespace() {
            let path = folder.join("lessons").join(id).with_extension("lesson");
            let error = |line, message: &str| (line, format!("{}: {message}", path.display()));
            let line = listed.map_or(lab.line, |listed| listed.line);
            let lesson = fs::read_to_string(&path).map_err(|_| error(line, "cannot be read"))?;
            let lesson = parse_tree(&lesson)?;
            let title = lesson.iter().find(|entry| entry.keyword == "title");
            let title = text_expr(title.ok_or_else(|| error(line, "has no title"))?)?;
            lessons += &format!(
                "faultscope_framework::lab::LessonSource {{ id: {id:?}, title: {title}, text: faultscope_framework::lab::embedded(include_str!(\
                 concat!(env!(\"CARGO_MANIFEST_DIR\"), \"/{}\"))) }},\n",
                path.display()
            );
        }
        let Self {
            properties,
            rules,
            kinds,
            timers,
            legend_symbols,
            glossary,
            field_labels,
            claims,
            metrics,
            ..
        } = self;
        let trust = if self.model_scope.is_empty() { "None" } else { &self.model_scope };
        Ok(format!(
            "{}pub(crate) const LAB: faultscope_framework::lab::Lab = faultscope_framework::lab::Lab {{\n\
             id: {:?}, family: faultscope_framework::lab::Family::{family}, title: {title}, sentence: {sentence},\n\
             problem: {problem}, broken_by: {broken_by}, keywords: {also:?},\n\
             properties: &[\n{properties}], rules: &[\n{rules}], kinds: &[\n{kinds}], timers: &[\n{timers}],\n\
             legend: &[\n{legend_symbols}], terms: &[\n{glossary}], spelling: &[\n{field_labels}], lessons: &[\n{lessons}],\n\
             scope: {trust}, claims: &[\n{claims}], metrics: &[\n{metrics}],\n\
             variants: &[], tools: &[], experiments: &[], products: &[], rule_counterexamples: \"\", miniature: \"\",\n}};\n",
            self.location_comment(lab),
            lab.rest,
        ))
    }

    /// Generates a function that formats each variant of an enum.
    fn add_formatter(&mut self, block: &Entry<'_>) -> Result<(), CodegenError> {
        let (name, kind, mut extra_param) = match block.rest.split_whitespace().collect::<Vec<_>>()[..] {
            [name, kind] => (name, kind, ""),
            [name, kind, "lang"] => (name, kind, ", _: faultscope_framework::lab::i18n::Lang"),
            _ => return Err((block.line, "expected say NAME TYPE".to_owned())),
        };
        let mut arms = String::new();
        for entry in &block.children {
            let location = self.location_comment(entry);
            let (labels, texts) = labeled_texts(entry)?;
            let mut placeholders = Placeholders::default();
            let templates: Vec<String> =
                texts.iter().map(|text| placeholders.compile_template(text)).collect();
            let template = match labels {
                LANGUAGES => format!("{TEXT_TYPE}::new({:?}, {:?}).get(lang)", templates[0], templates[1]),
                LENGTHS => format!("if verbose {{ {:?} }} else {{ {:?} }}", templates[1], templates[0]),
                _ => format!("{:?}", templates[0]),
            };
            extra_param = match labels {
                LANGUAGES => ", lang: faultscope_framework::lab::i18n::Lang",
                LENGTHS => ", verbose: bool",
                _ => extra_param,
            };
            let heading = format!("{} {}", entry.keyword, heading(entry));
            let pattern = match_pattern(kind, &heading, placeholders.variables)
                .map_err(|message| (entry.line, message))?;
            let placeholders: String =
                placeholders.arguments.iter().map(|(_, value)| format!("{location}{value},\n")).collect();
            arms += &format!(
                "{location}{pattern} =>\nfaultscope_framework::lab::i18n::fill({template}, &[\n{placeholders}]),\n"
            );
        }
        let location = self.location_comment(block);
        self.functions += &format!(
            "#[allow(clippy::unneeded_struct_pattern, clippy::unnecessary_to_owned, reason = \"one form for all values\")]\n\
             {location}pub(crate) fn {name}(it: &{kind}{extra_param}) -> String {{\n{location}match it {{\n{arms}}}\n}}\n"
        );
        Ok(())
    }
}

/// Rejects unknown block types and unexpected child lines.
fn check_children(entry: &Entry<'_>) -> Result<(), CodegenError> {
    let known: &[&str] = match entry.keyword {
        "lab" => &["family", "title", "sentence", "problem", "broken-by", "also", "stories", "with"],
        "property" => &["en:", "zh:", "sentence", "finding"],
        "term" => &["en:", "zh:", "sign"],
        "variant" => &["en:", "zh:", "sentence", "flaw", "code"],
        "setting" => &["en:", "zh:", "help", "option"],
        "experiment" => &["en:", "zh:", "question", "method", "source"],
        "trust" => &["modelled", "left-out"],
        "vital" => &["of", "en:", "zh:"],
        "rule" | "timer" | "sign" | "command" | "argument" | "text" | "claim" => LANGUAGES,
        "kind" | "spelling" => &[],
        "say" => return Ok(()),
        word => return Err((entry.line, format!("unknown block “{word}”"))),
    };
    match entry.children.iter().find(|child| !known.contains(&child.keyword)) {
        Some(child) => {
            Err((child.line, format!("unexpected “{}”; expected one of: {}", child.keyword, known.join(" "))))
        }
        None => Ok(()),
    }
}

/// Generates the entries of a pseudocode listing.
fn code_lines(block: &Entry<'_>) -> Result<String, CodegenError> {
    let line = |entry: &Entry<'_>| {
        let dashes = entry.keyword.trim_end_matches('!');
        if dashes.is_empty() || dashes.chars().any(|ch| ch != '-') || !entry.children.is_empty() {
            return Err((entry.line, "expected a line of code starting with `-`, `--` or `--!`".to_owned()));
        }
        let (text, steps) = entry.rest.split_once(" @ ").unwrap_or((entry.rest, ""));
        let steps: Vec<&str> = steps.split(", ").map(str::trim).filter(|name| !name.is_empty()).collect();
        let (depth, is_wrong, text) = (dashes.len() - 1, entry.keyword.ends_with('!'), text.trim());
        Ok(format!(
            "faultscope_framework::lab::CodeLine {{ depth: {depth}, text: {text:?}, is_wrong: {is_wrong}, steps: &{steps:?} }},\n"
        ))
    };
    block.children.iter().map(line).collect()
}

fn child<'e, 'a>(block: &'e Entry<'a>, word: &str) -> Option<&'e Entry<'a>> {
    block.children.iter().find(|child| child.keyword == word)
}

fn required_child<'e, 'a>(block: &'e Entry<'a>, word: &str) -> Result<&'e Entry<'a>, CodegenError> {
    child(block, word).ok_or_else(|| (block.line, format!("“{word}” is missing")))
}

/// Generates a localised text expression for each of the named children.
fn text_exprs<const N: usize>(block: &Entry<'_>, keywords: [&str; N]) -> Result<[String; N], CodegenError> {
    let mut texts = [const { String::new() }; N];
    for (slot, word) in texts.iter_mut().zip(keywords) {
        *slot = text_expr(required_child(block, word)?)?;
    }
    Ok(texts)
}

/// Generates the localised text expression for an entry.
fn text_expr(entry: &Entry<'_>) -> Result<String, CodegenError> {
    match labeled_texts(entry)? {
        (LENGTHS, _) => Err((entry.line, "expected en: and zh:".to_owned())),
        (_, texts) => Ok(format!("{TEXT_TYPE}::new({:?}, {:?})", texts[0], texts[texts.len() - 1])),
    }
}

/// Returns the text between a line's keyword and its first label.
fn heading(entry: &Entry<'_>) -> String {
    let label =
        [LANGUAGES, LENGTHS, ALL].into_iter().filter_map(|labels| find_label(labels[0], entry.rest)).min();
    entry.rest[..label.unwrap_or(entry.rest.len())].trim().to_owned()
}

/// Returns the byte offset of a label that starts a word in `line`.
fn find_label(label: &str, line: &str) -> Option<usize> {
    let mut offsets = line.match_indices(label).map(|(offset, _)| offset);
    offsets.find(|&offset| offset == 0 || line[..offset].ends_with(' '))
}

/// Returns an entry's labels and the text for each, given inline or as child lines.
fn labeled_texts(entry: &Entry<'_>) -> Result<(&'static [&'static str], Vec<String>), CodegenError> {
    let has_child_labels = |labels: &&[&str]| child(entry, labels[0]).is_some();
    let sets = [LANGUAGES, LENGTHS, ALL];
    let error = |message: &str| (entry.line, message.to_owned());
    let (labels, texts) = if let Some(labels) = sets.into_iter().find(has_child_labels) {
        let texts = labels.iter().map(|label| required_child(entry, label).map(Entry::text));
        (labels, texts.collect::<Result<Vec<String>, CodegenError>>()?)
    } else {
        let first = sets.into_iter().filter_map(|labels| Some((find_label(labels[0], entry.rest)?, labels)));
        let (start, labels) =
            first.min_by_key(|(offset, _)| *offset).ok_or_else(|| error("expected a labelled text"))?;
        let mut texts = Vec::new();
        let mut rest = &entry.rest[start + labels[0].len()..];
        for next in &labels[1..] {
            let end = find_label(next, rest).ok_or_else(|| error(&format!("“{next}” is missing")))?;
            texts.push(rest[..end].trim().to_owned());
            rest = &rest[end + next.len()..];
        }
        texts.push(rest.trim().to_owned());
        (labels, texts)
    };
    if texts.iter().any(String::is_empty) {
        return Err(error("a text is empty"));
    }
    // Proper names may be identical in both languages. Any other ASCII-only Chinese text is probably
    // untranslated.
    if labels == LANGUAGES && texts[0] != texts[1] && texts[1].is_ascii() {
        return Err(error("this zh: is neither Chinese nor equal to en:"));
    }
    Ok((labels, texts))
}

/// The placeholders of a template and the variables that they use.
#[derive(Default)]
struct Placeholders {
    /// The source text and generated argument of each placeholder.
    arguments: Vec<(String, String)>,
    variables: Vec<String>,
}

impl Placeholders {
    /// Converts a template to numbered placeholders and records their expressions.
    fn compile_template(&mut self, text: &str) -> String {
        let (mut template, mut rest) = (String::new(), text);
        while let Some(start) = rest.find(['{', '[']) {
            if let Some(before) = rest[..start].strip_suffix('\\') {
                template += &format!("{before}{}", &rest[start..=start]);
                rest = &rest[start + 1..];
                continue;
            }
            let end = if rest[start..].starts_with('{') { '}' } else { ']' };
            let Some(length) = rest[start..].find(end) else { break };
            let (placeholder, inside) = (&rest[start..=start + length], &rest[start + 1..start + length]);
            let known = self.arguments.iter().position(|(known, _)| known == placeholder);
            let location = known.unwrap_or(self.arguments.len());
            if known.is_none() {
                let value = if end == '}' { self.display_expr(inside) } else { self.optional_expr(inside) };
                self.arguments.push((placeholder.to_owned(), format!("(\"{location}\", &{value})")));
            }
            template += &format!("{}{{{location}}}", &rest[..start]);
            rest = &rest[start + length + 1..];
        }
        template + rest
    }

    fn display_expr(&mut self, expression: &str) -> String {
        self.variables.extend(free_variables(expression));
        format!("({expression}).to_string()")
    }

    /// Generates an optional section: the part before the bar if its first variable is `Some`, else the part
    /// after it.
    fn optional_expr(&mut self, inside: &str) -> String {
        let (some, none) = inside.split_once('|').unwrap_or((inside, ""));
        let mut placeholders = Self::default();
        let template = placeholders.compile_template(some);
        let name = placeholders.variables.first().cloned().unwrap_or_default();
        let list: String = placeholders.arguments.into_iter().map(|(_, value)| value + ", ").collect();
        self.variables.append(&mut placeholders.variables);
        format!(
            "{name}.as_ref().map_or_else(|| {none:?}.to_owned(), |{name}| faultscope_framework::lab::i18n::fill({template:?}, &[{list}]))"
        )
    }
}

/// Returns an expression's free variables, excluding fields, functions and paths.
fn free_variables(expression: &str) -> Vec<String> {
    let is_ident_char = |ch: char| ch.is_ascii_alphanumeric() || ch == '_';
    let (mut names, mut rest, mut before) = (Vec::new(), expression, ' ');
    while let Some(start) = rest.find(is_ident_char) {
        before = rest[..start].chars().next_back().unwrap_or(before);
        let length = rest[start..].find(|ch| !is_ident_char(ch)).unwrap_or(rest.len() - start);
        let (name, after) = rest[start..].split_at(length);
        let is_variable = name.starts_with(|ch: char| ch.is_ascii_lowercase())
            && !matches!(before, '.' | ':')
            && !after.starts_with(['(', ':'])
            && !["lang", "verbose", "true", "false"].contains(&name);
        if is_variable {
            names.push(name.to_owned());
        }
        (rest, before) = (after, 'a');
    }
    names
}

/// Generates the match pattern for a heading such as "Released|Freed owner=whose token=none", binding
/// `names`. A variant with parentheses is used verbatim.
fn match_pattern(kind: &str, heading: &str, mut names: Vec<String>) -> Result<String, String> {
    let mut tokens = heading.split_whitespace();
    let variants = tokens.next().unwrap_or_default();
    let (mut fields, mut guards, mut bound) = (Vec::new(), Vec::new(), Vec::new());
    for word in tokens {
        if word.ends_with(')') && !word.contains('=') {
            names.extend(free_variables(word));
            guards.push(word.to_owned());
            continue;
        }
        let (field, value) =
            word.split_once('=').ok_or_else(|| format!("expected FIELD=VALUE, not “{word}”"))?;
        let is_name = !["none", "some"].contains(&value) && free_variables(value) == [value];
        if is_name || field.contains('.') {
            guards.push(match value {
                "none" => format!("{field}.is_none()"),
                "some" => format!("{field}.is_some()"),
                _ => format!("{field} == {value}"),
            });
            names.extend(free_variables(field).into_iter().chain(is_name.then(|| value.to_owned())));
            continue;
        }
        let value = match value {
            "none" => "None".to_owned(),
            "some" if names.iter().any(|name| name == field) => format!("Some({field})"),
            "some" => "Some(_)".to_owned(),
            pattern => pattern.to_owned(),
        };
        bound.extend(free_variables(&value).into_iter().chain([field.to_owned()]));
        fields.push(format!("{field}: {value}"));
    }
    names.sort();
    names.dedup();
    names.retain(|name| !bound.contains(name));
    fields.extend(names);
    fields.push("..".to_owned());
    let fields = fields.join(", ");
    let pattern = |variant: &str| match variant.contains('(') {
        true => format!("{kind}::{variant}"),
        false => format!("{kind}::{variant} {{ {fields} }}"),
    };
    let guard = if guards.is_empty() { String::new() } else { format!(" if {}", guards.join(" && ")) };
    Ok(variants.split('|').map(pattern).collect::<Vec<_>>().join(" | ") + &guard)
}

#[cfg(test)]
mod tests {
    use super::*;

    const SAMPLE: &str = "\
# A comment.
property fair  en: Fair  zh: 公平
  sentence  en: Nobody waits for ever.  zh: 谁也不会永远等待。
  finding
    en: {node} waits
    zh: {node} 在等

rule grant, Somebody 1999, §2
  en: First come,
    first served.
  zh: 先到
    先得。

text waits  en: waits  zh: 等待

say note Note
  Granted token=some  en: {owner.name} gets #{token}  zh: {owner.name} 得到 #{token}
  Granted owner=whose  all: {list(&names, lang)}
  Freed|Lost  en: [by {by.name}|by nobody]  zh: 空 \\[1]
";

    fn generate_sample(text: &str) -> Result<String, CodegenError> {
        generate(Path::new("a.i18n"), text, &|_| None)
    }

    #[test]
    fn generated_lines_include_source_location() {
        let generated = generate_sample(SAMPLE).expect("Rust");
        for line in [
            "/* a.i18n:14 */ pub(crate) const WAITS: faultscope_framework::lab::i18n::LocalizedText =",
            "/* a.i18n:17 */ Note::Granted { token: Some(token), owner, .. } =>",
            "/* a.i18n:17 */ (\"0\", &(owner.name).to_string()),",
            "/* a.i18n:18 */ Note::Granted { names, owner, whose, .. } if owner == whose =>",
            "/* a.i18n:18 */ (\"0\", &(list(&names, lang)).to_string()),",
            "/* a.i18n:19 */ Note::Freed { by, .. } | Note::Lost { by, .. } =>",
        ] {
            assert!(generated.lines().any(|actual| actual == line), "{line}\n{generated}");
        }
        assert!(generated.contains("空 [1]"), "{generated}");
        assert!(
            generated.contains("by.as_ref().map_or_else(|| \"by nobody\".to_owned(), |by|"),
            "{generated}"
        );
    }

    #[test]
    fn errors_include_line_number() {
        for (from, to, line, part) in [
            ("  zh: 公平", "", 2, "“zh:” is missing"),
            ("Fair  zh: 公平", "Fair  zh: Unfair", 2, "neither Chinese"),
            ("  sentence", "  sentense", 3, "unexpected “sentense”"),
            ("    zh: {node} 在等\n", "", 4, "“zh:” is missing"),
            ("rule grant, Somebody 1999, §2", "rule grant", 8, "expected rule ID, SOURCE"),
            ("text waits", "txt waits", 14, "unknown block “txt”"),
            ("say note Note", "say Note", 16, "expected say NAME TYPE"),
            ("token=some", "token", 17, "expected FIELD=VALUE"),
            ("\nrule", "\n rule", 8, "indentation"),
        ] {
            assert!(SAMPLE.contains(from), "{from}");
            let (found, message) = generate_sample(&SAMPLE.replacen(from, to, 1)).expect_err(to);
            assert!(found == line && message.contains(part), "{to}: {found}: {message}");
        }
    }
}
