//! Compiles string catalogues to Rust, so that a missing string is a build error.
//!
//! The [crate documentation](crate) describes the format. Each generated line that can fail to compile starts
//! with a comment giving its catalogue location, which the compiler then shows for an unhandled variant, an
//! unknown field or an unused string.

mod command;
pub(crate) mod error;
mod fields;
mod formatter;
mod names;
mod setting;
pub(crate) mod text;

use std::path::{Path, PathBuf};
use std::{env, fs, io};

use crate::{Entry, parse};
use error::CodegenError;
use text::{
    LANGUAGES, OPTIONAL, TEXT_TYPE, child, heading, id_and_constant, location_comment, required_child,
    text_expr, text_exprs,
};

/// Compiles every catalogue in the current crate's `src`; call it from a build script. For example, `src/lock.i18n`
/// becomes `lock.rs` in `OUT_DIR`. Errors in a catalogue are reported through Cargo with their line numbers.
///
/// # Panics
/// Panics if a file cannot be read or written.
pub fn build() {
    build_with_imports(&[]);
}

/// Like [`build`], but an `import` line may also name one of `imports`, the paths of other crates' catalogues.
///
/// # Panics
/// Panics if a file cannot be read or written.
pub fn build_with_imports(imports: &[&str]) {
    compile(imports, "pub(crate)");
}

/// Like [`build`], but makes the generated items public.
///
/// # Panics
/// Panics if a file cannot be read or written.
pub fn build_public() {
    compile(&[], "pub");
}

fn compile(imports: &[&str], visibility: &str) {
    for path in imports.iter().chain(&["src"]) {
        println!("cargo::rerun-if-changed={path}");
    }
    let out = PathBuf::from(env::var_os("OUT_DIR").expect("Cargo should set OUT_DIR for build scripts"));
    let mut paths = Vec::new();
    find_catalogs(Path::new("src"), &mut paths);
    let own_count = paths.len();
    paths.extend(imports.iter().map(PathBuf::from));
    let read = |path: PathBuf| {
        fs::read_to_string(&path).map(|text| (path, text)).expect("the catalogue should be readable UTF-8")
    };
    let files: Vec<(PathBuf, String)> = paths.into_iter().map(read).collect();
    for (path, text) in &files[..own_count] {
        let resolve_import = |name: &str| {
            let found = files.iter().find(|(path, _)| path.file_stem().is_some_and(|stem| stem == name));
            found.map(|(path, text)| (path.as_path(), text.as_str()))
        };
        match generate(path, text, &resolve_import) {
            Ok(generated) => {
                let out_path = out.join(path.strip_prefix("src").unwrap_or(path)).with_extension("rs");
                write_if_changed(&out_path, &generated.replace("pub(crate)", visibility))
                    .expect("the generated file should be writable");
            }
            Err(error) => println!("cargo::error={}:{error}", path.display()),
        }
    }
}

/// Writes a file unless it already has these contents, which preserves its modification time.
pub(crate) fn write_if_changed(path: &Path, contents: &str) -> io::Result<()> {
    if fs::read(path).is_ok_and(|existing| existing == contents.as_bytes()) {
        return Ok(());
    }
    if let Some(folder) = path.parent() {
        fs::create_dir_all(folder)?;
    }
    fs::write(path, contents)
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

/// A function that finds the path and text of a catalogue by its name.
type Resolver<'r, 'a> = &'r dyn Fn(&str) -> Option<(&'a Path, &'a str)>;

/// Returns the path and blocks of the catalogue that an `import` or `from` line names.
fn imported<'a>(
    line: &Entry<'_>,
    resolve: Resolver<'_, 'a>,
) -> Result<(&'a Path, Vec<Entry<'a>>), CodegenError> {
    let error = || CodegenError::new(line.line, format!("cannot find {}.i18n", line.rest));
    let (path, text) = resolve(line.rest).ok_or_else(error)?;
    Ok((path, parse(text)?))
}

/// Completes a block that has a `from` line with the other catalogue's block of the same keyword and id.
fn inherit<'a>(entry: &mut Entry<'a>, resolve: Resolver<'_, 'a>) -> Result<(), CodegenError> {
    let Some(from) = child(entry, "from") else { return Ok(()) };
    let id = id_and_constant(entry).0;
    let is_original = |other: &Entry<'_>| other.keyword == entry.keyword && id_and_constant(other).0 == id;
    let original = imported(from, resolve)?.1.into_iter().find(is_original).ok_or_else(|| {
        CodegenError::new(from.line, format!("{}.i18n has no block `{} {id}`", from.rest, entry.keyword))
    })?;
    entry.rest = original.rest;
    // The first child with a keyword counts, so the block's own lines take precedence.
    entry.children.extend(original.children);
    Ok(())
}

/// Generates the Rust source for one catalogue.
fn generate<'a>(path: &'a Path, text: &'a str, resolve: Resolver<'_, 'a>) -> Result<String, CodegenError> {
    let mut generated = Generator { file: file_name(path), ..Generator::default() };
    let mut entries = parse(text)?;
    entries.iter_mut().try_for_each(|entry| inherit(entry, resolve))?;
    entries.iter().try_for_each(|entry| generated.add_entry(entry))?;
    generated.rule_check = names::rule_check(&generated.file, &entries)?;
    generated.settings += &setting::functions(&generated.file, &entries);
    generated.commands = command::modules(&generated.file, &entries)?;
    let Some(lab) = entries.iter().find(|entry| entry.keyword == "lab") else { return Ok(generated.items()) };
    if let Some(import) = child(lab, "import") {
        let (path, blocks) = imported(import, resolve)?;
        let mut other = Generator { file: file_name(path), ..Generator::default() };
        let shared = |entry: &&Entry<'_>| matches!(entry.keyword, "message" | "rule" | "timer");
        blocks.iter().filter(shared).try_for_each(|entry| other.add_entry(entry))?;
        for (list, imported) in [
            (&mut generated.kinds, other.kinds),
            (&mut generated.rules, other.rules),
            (&mut generated.timers, other.timers),
            (&mut generated.timeouts, other.timeouts),
        ] {
            list.push_str(&imported);
        }
    }
    Ok(generated.lab_constant(lab)? + &generated.items())
}

fn file_name(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

/// The source generated so far: list entries for the lab constant, and named items.
#[derive(Default)]
struct Generator {
    file: String,
    properties: String,
    rules: String,
    kinds: String,
    timers: String,
    timeouts: String,
    legend_symbols: String,
    glossary: String,
    field_labels: String,
    model_scope: String,
    claims: String,
    texts: String,
    variants: String,
    experiments: String,
    /// The names of the experiments' constants, each followed by a comma.
    experiment_names: String,
    settings: String,
    commands: String,
    fields: String,
    timer_names: String,
    functions: String,
    property_ids: String,
    evidence: String,
    stall_reasons: String,
    rule_check: String,
}

impl Generator {
    fn add_entry(&mut self, entry: &Entry<'_>) -> Result<(), CodegenError> {
        check_children(entry)?;
        let location = location_comment(&self.file, entry);
        let (id, name) = id_and_constant(entry);
        match entry.keyword {
            // A property shared by several labs has its strings defined once, next to its monitor.
            "property" if id.contains("::") => {
                let module = id.rsplit_once("::").unwrap_or_default().0;
                self.properties += &format!("{location}faultscope_lab::{module}::STRINGS,\n");
                self.property_ids += &format!("{location}pub(crate) use faultscope_lab::{id};\n");
            }
            "property" => {
                let (title, [description]) = (text_expr(entry)?, text_exprs(entry, ["description"])?);
                let mut evidence = "None".to_owned();
                if let Some(template) = child(entry, "evidence") {
                    evidence = format!("Some({})", text_expr(template)?);
                    self.evidence += &names::evidence(template, &name, &location)?;
                } else if let Some(text) = child(entry, "unmet") {
                    evidence = format!("Some({})", text_expr(text)?);
                }
                self.property_ids += &names::property_id(id, &name, &location);
                self.properties += &format!(
                    "faultscope_lab::PropertyStrings {{ id: {id:?}, title: {title}, description: {description}, evidence: {evidence} }},\n"
                );
            }
            "stall" => self.stall_reasons += &names::stall_reason(entry, &name, &location)?,
            "rule" => {
                let (id, source) = names::rule_heading(entry)?;
                let description = text_expr(entry)?;
                self.rules += &format!(
                    "faultscope_lab::Rule {{ id: {id:?}, description: {description}, source: {source:?} }},\n"
                );
            }
            "message" => {
                let [name, short, color] = entry.rest.split(' ').collect::<Vec<_>>()[..] else {
                    return Err(CodegenError::new(entry.line, "expected message NAME ABBREVIATION COLOUR"));
                };
                self.kinds += &format!(
                    "{location}faultscope_lab::MessageKind {{ name: {name:?}, short: {short:?}, color_index: {color} }},\n"
                );
            }
            "timer" => {
                let id = heading(entry);
                self.timers += &format!("({id:?}, {}),\n", text_expr(entry)?);
                if child(entry, "timeout").is_some() {
                    self.timeouts += &format!("{id:?}, ");
                }
                self.timer_names += &format!(
                    "#[allow(dead_code)] pub(crate) const {}: &str = {id:?};\n",
                    id.to_uppercase().replace([' ', '-'], "_")
                );
            }
            "legend" => {
                self.legend_symbols += &format!(
                    "{location}(faultscope_lab::appearance::LegendSymbol::{id}, {}),\n",
                    text_expr(entry)?
                );
            }
            "term" => {
                let heading = heading(entry);
                let forms: Vec<&str> = heading.split(", ").collect();
                let symbol = child(entry, "legend")
                    .map(|symbol| format!("Some(faultscope_lab::appearance::LegendSymbol::{})", symbol.rest));
                let (symbol, description) = (symbol.unwrap_or_else(|| "None".to_owned()), text_expr(entry)?);
                self.glossary += &format!(
                    "{location}faultscope_lab::GlossaryEntry::new(&{forms:?}, {symbol}, {description}),\n"
                );
            }
            "fields" => self.fields += &fields::groups(entry)?,
            "field" => {
                let (key, word) = entry.rest.split_once(' ').unwrap_or((entry.rest, ""));
                self.field_labels += &format!("({key:?}, {word:?}),\n");
            }
            "scope" => {
                let [modelled, omitted] = text_exprs(entry, ["modelled", "omitted"])?;
                self.model_scope = format!(
                    "Some(faultscope_lab::fidelity::ModelScope {{ modeled: {modelled}, omitted: {omitted} }})"
                );
            }
            "claim" => {
                let heading = heading(entry);
                let (name, source) = heading.split_once(", ").unwrap_or((&heading, ""));
                let description = text_expr(entry)?;
                self.claims += &format!(
                    "faultscope_lab::fidelity::SourcedClaim {{ shown_by: {name:?}, source: {source:?}, statement: {description} }},\n"
                );
            }
            "variant" => {
                let (title, [description]) = (text_expr(entry)?, text_exprs(entry, ["description"])?);
                let flaw = child(entry, "flaw").map(text_expr).transpose()?;
                let flaw = flaw.map_or_else(|| "None".to_owned(), |flaw| format!("Some({flaw})"));
                let code = child(entry, "code").map_or_else(|| Ok(String::new()), code_lines)?;
                self.variants += &format!(
                    "{location}pub(crate) const {name}: faultscope_lab::VariantStrings =\n\
                     faultscope_lab::VariantStrings {{ id: {id:?}, title: {title}, description: {description}, flaw: {flaw}, code: &[{code}] }};\n"
                );
            }
            "experiment" => {
                let title = text_expr(entry)?;
                let [question, method, source] = text_exprs(entry, ["question", "method", "source"])?;
                self.experiment_names += &format!("{name},");
                self.experiments += &format!(
                    "{location}pub(crate) const {name}: faultscope_lab::experiment::ExperimentStrings =\n\
                     faultscope_lab::experiment::ExperimentStrings {{ id: {id:?}, title: {title}, question: {question}, \
                     method: {method}, source: {source} }};\n"
                );
            }
            "setting" => self.settings += &setting::items(entry, id, &name, &location)?,
            "text" => {
                self.texts +=
                    &format!("{location}pub(crate) const {name}: {TEXT_TYPE} =\n{};\n", text_expr(entry)?);
            }
            "format" => self.functions += &formatter::generate(&self.file, entry)?,
            _ => {}
        }
        Ok(())
    }

    /// Returns the source of all named constants and functions.
    fn items(&self) -> String {
        let mut items = format!("{}{}{}{}", self.texts, self.functions, self.rule_check, self.commands);
        if !self.fields.is_empty() {
            items += &format!(
                "#[allow(unused_qualifications)]\n\
                 pub(crate) const FIELDS: &[faultscope_lab::fields::FieldGroup] = &[\n{}];\n",
                self.fields
            );
        }
        if !self.settings.is_empty() {
            // A setting's type, bounds and default may name whatever the including module imports.
            items += &format!(
                "pub(crate) mod setting {{\n#[allow(unused_imports)] use super::*;\n{}}}\n",
                self.settings
            );
        }
        if !self.experiments.is_empty() {
            items += &format!(
                "pub(crate) mod experiment {{\n{}\
                 pub(crate) const ALL: &[faultscope_lab::experiment::ExperimentStrings] = &[{}];\n}}\n",
                self.experiments, self.experiment_names
            );
        }
        for (name, list) in [
            ("property", &self.property_ids),
            ("evidence", &self.evidence),
            ("stall", &self.stall_reasons),
            ("variant", &self.variants),
            ("timer_name", &self.timer_names),
        ] {
            if !list.is_empty() {
                items += &format!("pub(crate) mod {name} {{\n{list}}}\n");
            }
        }
        items
    }

    /// Generates the lab constant. Fields that are not strings are left empty for the lab to fill in.
    fn lab_constant(&self, lab: &Entry<'_>) -> Result<String, CodegenError> {
        let [title, description, problem, broken_by] =
            text_exprs(lab, ["title", "description", "problem", "broken-by"])?;
        let family = required_child(lab, "family")?.rest;
        let keywords = child(lab, "keywords").map(Entry::text).unwrap_or_default();
        let lessons =
            lesson_sources(lab, "lessons", "lessons")? + &lesson_sources(lab, "more-lessons", "lessons")?;
        let puzzles = lesson_sources(lab, "puzzles", "puzzles")?;
        let retired = retired_items(lab)?;
        let Self {
            properties,
            rules,
            kinds,
            timers,
            timeouts,
            legend_symbols,
            glossary,
            field_labels,
            claims,
            ..
        } = self;
        let scope = if self.model_scope.is_empty() { "None" } else { &self.model_scope };
        Ok(format!(
            "{}pub(crate) const LAB: faultscope_lab::Lab = faultscope_lab::Lab {{\n\
             id: {:?}, family: faultscope_lab::LabFamily::{family}, title: {title}, description: {description},\n\
             problem: {problem}, broken_by: {broken_by}, keywords: {keywords:?}, hidden_variants: &[], hidden_settings: &[],\n\
             main_settings: &[], timeouts: &[{timeouts}], unnamed_timeouts: &[],\n\
             properties: &[\n{properties}], rules: &[\n{rules}], kinds: &[\n{kinds}], timers: &[\n{timers}],\n\
             legend: &[\n{legend_symbols}], terms: &[\n{glossary}], field_labels: &[\n{field_labels}], lessons: &[\n{lessons}],\n\
             puzzles: &[\n{puzzles}], retired: {retired}, scope: {scope}, claims: &[\n{claims}],\n\
             variants: &[], tools: &[], experiments: &[], rule_counterexamples: \"\", preview_spec: \"\", opening: \"\", warm_up_us: 1_000_000, opening_exceptions: &[],\n}};\n",
            location_comment(&self.file, lab),
            lab.rest,
        ))
    }
}

/// Rejects unknown block types and unexpected child lines.
fn check_children(entry: &Entry<'_>) -> Result<(), CodegenError> {
    let known: &[&str] = match entry.keyword {
        "lab" => &[
            "family",
            "title",
            "description",
            "problem",
            "broken-by",
            "keywords",
            "lessons",
            "more-lessons",
            "puzzles",
            "retired-lessons",
            "retired-puzzles",
            "retired-skills",
            "import",
        ],
        "property" => &["en:", "zh:", "description", "evidence", "unmet"],
        "term" => &["en:", "zh:", "legend"],
        "variant" => &["en:", "zh:", "description", "flaw", "code"],
        "setting" => {
            &["en:", "zh:", "type", "default", "param", "at-most", "help", "option", "from", "unlisted"]
        }
        "command" => &["en:", "zh:", "target", "takes", "repeats", "unlisted"],
        "fields" => &[
            "number", "boolean", "node", "text", "choice", "any", "sends", "receives", "notes", "from",
            "target",
        ],
        "argument" => &["en:", "zh:", "type", "default", "options", "ids"],
        "experiment" => &["en:", "zh:", "question", "method", "source"],
        "scope" => &["modelled", "omitted"],
        "timer" => &["en:", "zh:", "timeout"],
        "rule" | "legend" | "text" | "stall" | "claim" => LANGUAGES,
        "message" | "field" | "rules" | "commands" => &[],
        "format" => return Ok(()),
        word => return Err(CodegenError::new(entry.line, format!("unknown block “{word}”"))),
    };
    let is_known = |keyword| known.contains(&keyword) || (keyword == OPTIONAL && known.contains(&"en:"));
    match entry.children.iter().find(|child| !is_known(child.keyword)) {
        Some(child) => Err(CodegenError::new(
            child.line,
            format!("unexpected “{}”; expected one of: {}", child.keyword, known.join(" ")),
        )),
        None => Ok(()),
    }
}

/// Generates the lab's `RetiredItems`.
fn retired_items(lab: &Entry<'_>) -> Result<String, CodegenError> {
    let lessons = lesson_sources(lab, "retired-lessons", "lessons")?;
    let puzzles = lesson_sources(lab, "retired-puzzles", "puzzles")?;
    let skills = child(lab, "retired-skills").map(Entry::text).unwrap_or_default();
    let skills: Vec<&str> = skills.split_whitespace().collect();
    Ok(format!(
        "faultscope_lab::RetiredItems {{ lessons: &[\n{lessons}], puzzles: &[\n{puzzles}], skills: &{skills:?} }}"
    ))
}

/// Generates a `LessonSource` for each file of `folder` that the lab lists after `keyword`.
fn lesson_sources(lab: &Entry<'_>, keyword: &'static str, folder: &str) -> Result<String, CodegenError> {
    let (mut lessons, is_core) = (String::new(), matches!(keyword, "lessons" | "puzzles"));
    let Some(listed) = child(lab, keyword) else { return Ok(lessons) };
    for id in listed.text().split_whitespace() {
        let path = Path::new(folder).join(id).with_extension("lesson");
        let error = |line, message: &str| CodegenError::new(line, format!("{}: {message}", path.display()));
        let line = listed.line;
        println!("cargo::rerun-if-changed={}", path.display());
        let lesson = fs::read_to_string(&path).map_err(|_| error(line, "cannot be read"))?;
        let lesson = parse(&lesson).map_err(|cause| error(line, &cause.to_string()))?;
        let title = lesson.iter().find(|entry| entry.keyword == "title");
        let title = text_expr(title.ok_or_else(|| error(line, "has no title"))?)?;
        lessons += &format!(
            "faultscope_lab::LessonSource {{ id: {id:?}, title: {title}, is_core: {is_core}, text: faultscope_lab::embedded(include_str!(\
             concat!(env!(\"CARGO_MANIFEST_DIR\"), {:?}))) }},\n",
            format!("/{}", path.display())
        );
    }
    Ok(lessons)
}

/// Generates the entries of a pseudocode listing.
fn code_lines(block: &Entry<'_>) -> Result<String, CodegenError> {
    let line = |entry: &Entry<'_>| {
        let dashes = entry.keyword.trim_end_matches('!');
        if dashes.is_empty() || dashes.chars().any(|ch| ch != '-') || !entry.children.is_empty() {
            return Err(CodegenError::new(
                entry.line,
                "expected a line of code starting with `-`, `--` or `--!`",
            ));
        }
        let (text, steps) = entry.rest.split_once(" @ ").unwrap_or((entry.rest, ""));
        let steps: Vec<&str> = steps.split(", ").map(str::trim).filter(|name| !name.is_empty()).collect();
        let (depth, is_wrong, text) = (dashes.len() - 1, entry.keyword.ends_with('!'), text.trim());
        Ok(format!(
            "faultscope_lab::CodeLine {{ depth: {depth}, text: {text:?}, is_wrong: {is_wrong}, steps: &{steps:?} }},\n"
        ))
    };
    block.children.iter().map(line).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const SAMPLE: &str = "\
# A comment.
property fair  en: Fair  zh: 公平
  description  en: Nobody waits for ever.  zh: 谁也不会永远等待。
  evidence
    en: {node} waits
    zh: {node} 在等

rule grant, Somebody 1999, §2
  en: First come,
    first served.
  zh: 先到
    先得。

text waits  en: waits  zh: 等待

format note Note
  Granted token=some  en: {owner} gets #{token}  zh: {owner} 得到 #{token}
    let owner = owner.name
  Granted owner=whose  all: {list(&names, lang)}
  Freed|Lost  en: [by {name}|by nobody]  zh: 空 \\[1]
    let name = by.name
    optional name

rules Rule
";

    fn generate_sample(text: &str) -> Result<String, CodegenError> {
        generate(Path::new("a.i18n"), text, &|_| None)
    }

    #[test]
    fn generated_lines_include_source_location() {
        let generated = generate_sample(SAMPLE).expect("Rust");
        for line in [
            "/* a.i18n:14 */ pub(crate) const WAITS: faultscope_lab::i18n::LocalizedText =",
            "/* a.i18n:17 */ Note::Granted { token: Some(token), owner, .. } =>",
            "/* a.i18n:17 */ (\"0\", &(owner.name).to_string()),",
            "/* a.i18n:19 */ Note::Granted { names, owner, whose, .. } if owner == whose =>",
            "/* a.i18n:19 */ (\"0\", &(list(&names, lang)).to_string()),",
            "/* a.i18n:20 */ Note::Freed { by, .. } | Note::Lost { by, .. } =>",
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
    fn escaped_braces_are_not_placeholders() {
        let generated = generate_sample(r"text set  en: \{a, b}  zh: 集合").expect("the text should compile");
        assert!(generated.contains(r#"new("{a, b}", "集合")"#), "{generated}");
    }

    #[test]
    fn unchanged_output_is_not_rewritten() -> io::Result<()> {
        let folder = env::temp_dir().join(format!("faultscope-i18n-{}", std::process::id()));
        let path = folder.join("a.rs");
        write_if_changed(&path, "a")?;
        fs::File::options().write(true).open(&path)?.set_modified(std::time::UNIX_EPOCH)?;
        write_if_changed(&path, "a")?;
        assert_eq!(path.metadata()?.modified()?, std::time::UNIX_EPOCH);
        write_if_changed(&path, "b")?;
        assert_eq!(fs::read_to_string(&path)?, "b");
        fs::remove_dir_all(folder)
    }

    #[test]
    fn errors_include_line_number() {
        for (from, to, line, part) in [
            ("  zh: 公平", "", 2, "“zh:” is missing"),
            ("Fair  zh: 公平", "Fair  zh: Unfair", 2, "neither Chinese"),
            ("  description", "  descripton", 3, "unexpected “descripton”"),
            ("    zh: {node} 在等\n", "", 4, "“zh:” is missing"),
            ("rule grant, Somebody 1999, §2", "rule grant", 8, "expected rule ID, SOURCE"),
            ("rules Rule", "", 8, "a block `rules TYPE`"),
            ("text waits", "rule grant, Nobody", 14, "“grant” is already described"),
            ("text waits", "txt waits", 14, "unknown block “txt”"),
            ("format note Note", "format Note", 16, "expected format NAME TYPE"),
            ("token=some", "token", 17, "expected FIELD=VALUE"),
            ("{owner} gets", "{name(owner)} gets", 17, "“{name(owner)}” is not a placeholder name"),
            ("{node} waits", "{node.id} waits", 4, "“{node.id}” is not a placeholder name"),
            ("{node} 在等", "在等", 4, "“{node}” is missing from zh:"),
            ("{node} waits", "waits", 4, "“{node}” is missing from en:"),
            ("    optional name\n", "", 20, "“{name}” is missing from zh:"),
            ("optional name", "optional name by", 22, "“by” does not differ"),
            ("let owner =", "let holder =", 18, "“holder” is unused"),
            ("let owner =", "let owner", 18, "expected let NAME = EXPRESSION"),
            ("let owner =", "lte owner =", 18, "unexpected “lte”"),
            ("owner.name\n", "owner.name\n    let owner = 1\n", 19, "“owner” is already bound"),
            ("text waits  en: waits  zh: 等待", "setting waits\n  from b", 15, "cannot find b.i18n"),
            ("rules Rule", "fields nodes", 24, "expected fields servers"),
            ("rules Rule", "fields run\n  choice role", 25, "expected choice PATH"),
            ("\nrule", "\n rule", 8, "indentation"),
        ] {
            assert!(SAMPLE.contains(from), "{from}");
            let CodegenError { line: found, message } =
                generate_sample(&SAMPLE.replacen(from, to, 1)).expect_err(to);
            assert!(found == line && message.contains(part), "{to}: {found}: {message}");
        }
    }
}
