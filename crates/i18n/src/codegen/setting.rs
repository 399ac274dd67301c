//! Generates the typed key of a setting.

use super::error::CodegenError;
use super::text::{child, heading, text_expr, text_exprs};
use crate::Entry;

const SCHEMA: &str = "faultscope_framework::lab::schema";

/// Generates the constant `name` for a `setting` block and, for a choice, the enum of its options.
pub(super) fn items(
    entry: &Entry<'_>,
    key: &str,
    name: &str,
    location: &str,
) -> Result<String, CodegenError> {
    let (title, [help]) = (text_expr(entry)?, text_exprs(entry, ["help"])?);
    let (mut ids, mut options) = (Vec::new(), String::new());
    for option in entry.children.iter().filter(|child| child.keyword == "option") {
        options += &format!("({:?}, {}),", heading(option), text_expr(option)?);
        ids.push(heading(option));
    }
    let value_type = match (child(entry, "kind").map(|kind| kind.rest), ids.is_empty()) {
        (None, false) => camel_case(name),
        (None, true) => "u64".to_owned(),
        (Some("range"), true) => "(u64, u64)".to_owned(),
        (Some("text"), true) => "&str".to_owned(),
        (Some(_), _) => {
            return Err(CodegenError::new(entry.line, "expected `kind range`, `kind text` or options"));
        }
    };
    let choice = if ids.is_empty() { String::new() } else { choice_enum(&value_type, &ids) };
    Ok(format!(
        "{choice}{location}pub(crate) const {name}: {SCHEMA}::SettingKey<{value_type}> =\n\
         {SCHEMA}::SettingKey::new({key:?}, {title}, {help}, &[{options}]);\n"
    ))
}

fn choice_enum(name: &str, ids: &[String]) -> String {
    let (mut variants, mut arms, mut all) = (String::new(), String::new(), String::new());
    for id in ids {
        let variant = camel_case(id);
        variants += &format!("{variant},");
        arms += &format!("Self::{variant} => {id:?},");
        all += &format!("Self::{variant},");
    }
    format!(
        "#[derive(Clone, Copy, Debug, PartialEq, Eq)]\npub(crate) enum {name} {{ {variants} }}\n\
         impl {name} {{ pub(crate) const fn id(self) -> &'static str {{ match self {{ {arms} }} }} }}\n\
         impl {SCHEMA}::Choice for {name} {{\n\
         fn from_id(id: &str) -> Option<Self> {{ [{all}].into_iter().find(|option| option.id() == id) }}\n}}\n"
    )
}

/// Converts an id to a type or variant name: `two-phase` to `TwoPhase`, and `1` to `Value1`.
fn camel_case(id: &str) -> String {
    let mut name = String::from(if id.starts_with(|ch: char| ch.is_ascii_digit()) { "Value" } else { "" });
    for word in id.split(['-', '_']) {
        let mut chars = word.chars();
        name.extend(chars.next().map(|ch| ch.to_ascii_uppercase()));
        name += &chars.as_str().to_ascii_lowercase();
    }
    name
}
