//! Generates the typed declaration of a setting, and the functions over all settings of a catalogue.

use super::error::CodegenError;
use super::text::{child, heading, id_and_constant, location_comment, required_child, text_expr, text_exprs};
use crate::Entry;

pub(super) const SCHEMA: &str = "faultscope_lab::schema";
/// The keyword that leaves a setting or command out of the generated list.
pub(super) const UNLISTED: &str = "unlisted";
const INTEGER_TYPES: &[&str] = &["u8", "u16", "u32", "u64", "i32"];
const EXPECTED_TYPE: &str = "expected type INTEGER-TYPE MIN..=MAX, ppm INTEGER-TYPE MIN..=MAX, duration, \
                             duration-range, text MAX-WORDS, verbatim-text MAX-WORDS, lists or code";

/// Generates the constant `name` for a `setting` block, and the types that a choice needs.
pub(super) fn items(
    entry: &Entry<'_>,
    key: &str,
    name: &str,
    location: &str,
) -> Result<String, CodegenError> {
    let (title, [help]) = (text_expr(entry)?, text_exprs(entry, ["help"])?);
    let strings = format!("{SCHEMA}::SettingStrings {{ key: {key:?}, title: {title}, help: {help} }}");
    if child(entry, "option").is_some() {
        return choice(entry, name, &strings, location);
    }
    let declared = required_child(entry, "type")?;
    let default = || {
        default_expr(entry)?.ok_or_else(|| CodegenError::new(entry.line, "“param” or “default” is missing"))
    };
    let number = |integer: &str, unit: &str, bounds: &str| {
        if !INTEGER_TYPES.contains(&integer) || !bounds.contains("..=") {
            return Err(CodegenError::new(declared.line, EXPECTED_TYPE));
        }
        Ok((integer.to_owned(), "number", format!("{SCHEMA}::Unit::{unit}, {bounds}, {}", default()?)))
    };
    let (value_type, constructor, arguments) = match split_word(declared.rest) {
        ("duration", bounds) => number("u64", "Micros", &duration_bounds(bounds))?,
        ("duration-range", bounds) => {
            ("(u64, u64)".to_owned(), "range", format!("{}, {}", duration_bounds(bounds), default()?))
        }
        ("ppm", rest) => {
            let (integer, bounds) = split_word(rest);
            number(integer, "Ppm", bounds)?
        }
        (kind @ ("text" | "verbatim-text"), max_words) if !max_words.is_empty() => {
            let form = if kind == "text" { "WORDS" } else { "VERBATIM" };
            let form = format!("faultscope_lab::text_setting::TextForm::{form}");
            ("&str".to_owned(), "text", format!("{max_words}, {form}, {}", default()?))
        }
        (kind @ ("code" | "lists"), "") => ("&str".to_owned(), kind, String::new()),
        (integer, bounds) => number(integer, "Count", bounds)?,
    };
    let limit = child(entry, "at-most").map(|limit| format!(".at_most({})", limit.rest.to_uppercase()));
    Ok(format!(
        "{location}pub(crate) const {name}: {SCHEMA}::SettingKey<{value_type}> = \
         {SCHEMA}::SettingKey::<{value_type}>::{constructor}({strings}, {arguments}){};\n",
        limit.unwrap_or_default()
    ))
}

/// Returns an expression for the default that a `param` or `default` line gives.
fn default_expr(entry: &Entry<'_>) -> Result<Option<String>, CodegenError> {
    match (child(entry, "param"), child(entry, "default")) {
        (Some(_), Some(default)) => {
            Err(CodegenError::new(default.line, "a setting with “param” has its default in `Params`"))
        }
        // A reference avoids the destructor of `Params`, which cannot run in a constant.
        (Some(param), None) => Ok(Some(format!("const {{ &Params::DEFAULT }}.{}", param.rest))),
        (None, default) => Ok(default.map(Entry::text)),
    }
}

/// Generates `all`, which lists the settings, and `params` and `apply`, which copy them into the protocol's `Params`.
pub(super) fn functions(file: &str, entries: &[Entry<'_>]) -> String {
    let (mut listed, mut assignments) = (String::new(), String::new());
    for entry in entries.iter().filter(|entry| entry.keyword == "setting") {
        let (location, (_, name)) = (location_comment(file, entry), id_and_constant(entry));
        if child(entry, UNLISTED).is_none() {
            listed += &format!("{name}.schema(), ");
        }
        if let Some(param) = child(entry, "param") {
            assignments += &format!("{location}params.{} = settings.read({name});\n", param.rest);
        }
    }
    let mut functions = String::new();
    // Each experiment lists its own settings, and the compiler should report one that none of them uses.
    if !listed.is_empty() && file != "experiments.i18n" {
        functions += &format!(
            "pub(crate) fn all() -> {SCHEMA}::SettingList {{ {SCHEMA}::SettingList::new(const {{ &[{listed}] }}) }}\n"
        );
    }
    if !assignments.is_empty() {
        functions += &format!(
            "pub(crate) fn apply(settings: &{SCHEMA}::Settings, mut params: Params) -> Params {{\n\
             params.without = settings.disabled_rule_mask();\n{assignments}params\n}}\n\
             #[allow(dead_code)] pub(crate) fn params(settings: &{SCHEMA}::Settings) -> Params {{ \
             apply(settings, Params::default()) }}\n"
        );
    }
    functions
}

pub(super) fn split_word(text: &str) -> (&str, &str) {
    text.split_once(' ').map_or((text, ""), |(word, rest)| (word, rest.trim()))
}

/// Completes the bounds of a duration, which may omit the maximum or both ends.
fn duration_bounds(bounds: &str) -> String {
    match bounds {
        "" => format!("1_000..={SCHEMA}::MAX_DURATION_US"),
        _ if bounds.ends_with("..") => format!("{bounds}={SCHEMA}::MAX_DURATION_US"),
        _ => bounds.to_owned(),
    }
}

/// Generates a choice. Without a `type`, it also generates the enum of the options.
fn choice(entry: &Entry<'_>, name: &str, strings: &str, location: &str) -> Result<String, CodegenError> {
    if let Some(limit) = child(entry, "at-most") {
        return Err(CodegenError::new(limit.line, "only a number can have “at-most”"));
    }
    let type_name = camel_case(&name.to_lowercase());
    let declared = child(entry, "type").map(|declared| declared.rest);
    let value_type = declared.unwrap_or(&type_name);
    let mut default = default_expr(entry)?;
    let (mut variants, mut options) = (String::new(), String::new());
    for option in entry.children.iter().filter(|child| child.keyword == "option") {
        let heading = heading(option);
        let (id, value) = match split_word(&heading) {
            (id, "") => (id, format!("{value_type}::{}", camel_case(id))),
            (id, value) => (id, value.to_owned()),
        };
        variants += &format!("{},", camel_case(id));
        options += &format!("option {id:?}, {} => ({value}); ", text_expr(option)?);
        default.get_or_insert(value);
    }
    let own_enum = match declared {
        Some(_) => String::new(),
        None => {
            format!(
                "#[derive(Clone, Copy, Debug, PartialEq, Eq)]\npub(crate) enum {type_name} {{ {variants} }}\n"
            )
        }
    };
    Ok(format!(
        "{own_enum}{location}faultscope_lab::choice_setting! {{ \
         pub(crate) const {name}: {type_name}Setting for {value_type} = {strings}; default {}; {options}}}\n",
        default.unwrap_or_default()
    ))
}

/// Converts an id to a type or variant name: `two-phase` to `TwoPhase`.
pub(super) fn camel_case(id: &str) -> String {
    let mut name = String::new();
    for word in id.split(['-', '_']) {
        let mut chars = word.chars();
        name.extend(chars.next().map(|ch| ch.to_ascii_uppercase()));
        name.extend(chars);
    }
    name
}

#[cfg(test)]
mod tests {
    use super::*;

    fn generate(children: &str) -> Result<String, CodegenError> {
        let text = format!("setting size  en: Size  zh: 大小\n  help  en: How big.  zh: 多大。\n{children}");
        items(&crate::parse(&text)?[0], "size", "SIZE", "")
    }

    #[test]
    fn declaration_gives_type_bounds_and_default() {
        for (children, part) in [
            ("  type u16 1..=9\n  default 3\n  at-most nodes", "Count, 1..=9, 3).at_most(NODES);"),
            ("  type duration 0..\n  default 5", "Micros, 0..=faultscope_lab::schema::MAX_DURATION_US, 5)"),
            ("  type bool\n  option big true  en: big  zh: 大", "for bool"),
            ("  option very-big  en: big  zh: 大", "default Size::VeryBig;"),
        ] {
            let generated = generate(children).expect(children);
            assert!(generated.contains(part), "{generated}");
        }
    }

    #[test]
    fn incomplete_declaration_is_an_error() {
        for (children, line, part) in [
            ("  default 3", 1, "“type” is missing"),
            ("  type u16 1..=9", 1, "“default” is missing"),
            ("  type u16 1..=9\n  param size\n  default 3", 5, "has its default in `Params`"),
            ("  type u16\n  default 3", 3, "expected type"),
            ("  type f64 1..=9\n  default 3", 3, "expected type"),
            ("  at-most nodes\n  option big  en: big  zh: 大", 3, "only a number"),
        ] {
            let error = generate(children).expect_err(children);
            assert!(error.line == line && error.message.contains(part), "{children}: {error}");
        }
    }
}
