//! Generates typed names: property ids, the structs that fill in evidence and stall reasons, and the check that the
//! `rule` blocks match the protocol's rules.

use super::error::CodegenError;
use super::text::{heading, labeled_texts, location_comment, placeholders, text_expr};
use crate::Entry;

/// Generates the constant of a `property` block.
pub(super) fn property_id(id: &str, constant: &str, location: &str) -> String {
    format!(
        "{location}pub(crate) const {constant}: faultscope_sim::PropertyId = \
         faultscope_sim::PropertyId::unchecked({id:?});\n"
    )
}

/// Generates the struct for the evidence of the property `constant`, and a module with a key for each field.
pub(super) fn evidence(template: &Entry<'_>, constant: &str, location: &str) -> Result<String, CodegenError> {
    let TemplateStruct { definition, self_type, values, fields } = TemplateStruct::new(template, constant)?;
    let key = |field: &String| {
        format!(
            "pub(crate) const {}: faultscope_sim::EvidenceKey = \
             faultscope_sim::EvidenceKey::unchecked(super::super::property::{constant}, {field:?});\n",
            field.to_uppercase()
        )
    };
    let (module, keys) = (constant.to_lowercase(), fields.iter().map(key).collect::<String>());
    Ok(format!(
        "{location}{definition}\n\
         impl faultscope_sim::IntoEvidence for {self_type} {{\n\
         fn into_evidence(self) -> faultscope_sim::Evidence {{ faultscope_sim::Evidence::unchecked({values}) }}\n}}\n\
         {location}#[allow(dead_code)] pub(crate) mod {module} {{\n{keys}}}\n"
    ))
}

/// Generates the struct of a `stall` block.
pub(super) fn stall_reason(
    entry: &Entry<'_>,
    constant: &str,
    location: &str,
) -> Result<String, CodegenError> {
    const REASON: &str = "faultscope_lab::request_liveness::StallReason";
    let TemplateStruct { definition, self_type, values, .. } = TemplateStruct::new(entry, constant)?;
    let text = text_expr(entry)?;
    Ok(format!(
        "{location}{definition}\n\
         impl {self_type} {{\n\
         {location}pub(crate) fn reason(self) -> {REASON} {{ {REASON}::unchecked({text}, {values}) }}\n}}\n"
    ))
}

/// The source of a struct with one field for each placeholder of a text.
struct TemplateStruct {
    definition: String,
    /// The type as an `impl` block names it.
    self_type: String,
    /// An expression for the slice of each field's name and value.
    values: String,
    fields: Vec<String>,
}

impl TemplateStruct {
    fn new(template: &Entry<'_>, constant: &str) -> Result<Self, CodegenError> {
        let mut fields: Vec<String> = Vec::new();
        for name in labeled_texts(template)?.1.iter().flat_map(|text| placeholders(text)) {
            if !fields.iter().any(|known| known == name) {
                fields.push(name.to_owned());
            }
        }
        let capitalize = |word: &str| {
            let mut chars = word.chars();
            chars.next().into_iter().chain(chars.map(|ch| ch.to_ascii_lowercase())).collect::<String>()
        };
        let name: String = constant.split('_').map(capitalize).collect();
        let (definition, self_type) = if fields.is_empty() {
            (format!("pub(crate) struct {name};"), name)
        } else {
            // Trait objects keep the generated code free of generics, which would grow the WebAssembly.
            let declare = |field| format!("pub(crate) {field}: &'a dyn std::fmt::Display, ");
            let declarations: String = fields.iter().map(declare).collect();
            (format!("pub(crate) struct {name}<'a> {{ {declarations}}}"), format!("{name}<'_>"))
        };
        let values: Vec<String> = fields.iter().map(|field| format!("({field:?}, self.{field})")).collect();
        Ok(Self { definition, self_type, values: format!("&[{}]", values.join(", ")), fields })
    }
}

/// Returns the id and source in the heading of a `rule` block.
pub(super) fn rule_heading(entry: &Entry<'_>) -> Result<(String, String), CodegenError> {
    let heading = heading(entry);
    let parts = heading.split_once(", ").map(|(id, source)| (id.to_owned(), source.to_owned()));
    parts.ok_or_else(|| CodegenError::new(entry.line, "expected rule ID, SOURCE"))
}

/// Generates a constant that fails to evaluate unless the `rule` blocks are exactly the rules of the enums that the
/// `rules` blocks name.
pub(super) fn rule_check(file: &str, entries: &[Entry<'_>]) -> Result<String, CodegenError> {
    const FIRST_UNLISTED: &str = "faultscope_lab::names::first_unlisted";
    let blocks = |keyword| entries.iter().filter(move |entry| entry.keyword == keyword);
    if blocks("rules").next().is_none() {
        let message = "name the protocol's enum of rules in a block `rules TYPE`";
        return blocks("rule")
            .next()
            .map_or(Ok(String::new()), |rule| Err(CodegenError::new(rule.line, message)));
    }
    let lists: String = blocks("rules").map(|entry| format!("{}::ALL, ", entry.rest)).collect();
    let (mut ids, mut checks) = (Vec::new(), String::new());
    for entry in blocks("rule") {
        let (id, _) = rule_heading(entry)?;
        if ids.contains(&id) {
            return Err(CodegenError::new(entry.line, format!("the rule “{id}” is already described")));
        }
        checks += &format!(
            "{}assert!({FIRST_UNLISTED}(&[{id:?}], &[{lists}]).is_none(), {:?});\n",
            location_comment(file, entry),
            format!("the protocol has no rule `{id}`")
        );
        ids.push(id);
    }
    for entry in blocks("rules") {
        // A panic in a constant can format only a single string, so the comment explains it.
        checks += &format!(
            "if let Some(id) = {FIRST_UNLISTED}({}::ALL, &[&{ids:?}]) {{\n\
             {}panic!(\"{{}}\", id); // This rule needs a `rule` block.\n}}\n",
            entry.rest,
            location_comment(file, entry)
        );
    }
    Ok(format!("const _: () = {{\n{checks}}};\n"))
}
