//! Compiles `format` blocks to functions that match on an enum.

use super::error::CodegenError;
use super::text::{
    LANGUAGES, LENGTHS, OPTIONAL, TEXT_TYPE, heading, labeled_texts, location_comment, placeholders,
};
use crate::Entry;

/// The blocks that become a view's formatters, and so always take a `Wording`.
const VIEW_FORMATTERS: [&str; 4] = ["message", "note", "command", "reply"];

/// Generates a function that formats each variant of an enum.
pub(super) fn generate(file: &str, block: &Entry<'_>) -> Result<String, CodegenError> {
    let (name, enum_name, has_wording) = match block.rest.split_whitespace().collect::<Vec<_>>()[..] {
        [name, enum_name] => (name, enum_name, VIEW_FORMATTERS.contains(&name)),
        [name, enum_name, "wording"] => (name, enum_name, true),
        _ => return Err(CodegenError::new(block.line, "expected format NAME TYPE")),
    };
    let mut extra_param = "";
    let mut arms = String::new();
    for entry in &block.children {
        let location = location_comment(file, entry);
        let (labels, texts) = labeled_texts(entry)?;
        let mut placeholders =
            Placeholders { bindings: bindings(entry, labels, &texts)?, ..Placeholders::default() };
        let templates: Vec<String> = texts.iter().map(|text| placeholders.compile_template(text)).collect();
        let template = match labels {
            LANGUAGES => format!("{TEXT_TYPE}::new({:?}, {:?}).get(lang)", templates[0], templates[1]),
            LENGTHS => format!("if verbose {{ {:?} }} else {{ {:?} }}", templates[1], templates[0]),
            _ => format!("{:?}", templates[0]),
        };
        extra_param = match labels {
            LANGUAGES if !has_wording => ", lang: faultscope_lab::i18n::Lang",
            LENGTHS => ", verbose: bool",
            _ => extra_param,
        };
        let heading = format!("{} {}", entry.keyword, heading(entry));
        let pattern = match_pattern(enum_name, &heading, placeholders.variables)
            .map_err(|message| CodegenError::new(entry.line, message))?;
        let list = |is_verbatim: bool| -> String {
            let values =
                placeholders.arguments.iter().filter(|(_, value)| uses_wording(value) == is_verbatim);
            values.map(|(_, value)| format!("{location}{value},\n")).collect()
        };
        let (values, verbatim) = (list(false), list(true));
        let call = if !verbatim.is_empty() {
            format!("wording.fill_with_verbatim({template}, &[\n{values}], &[\n{verbatim}])")
        } else if has_wording {
            format!("wording.fill({template}, &[\n{values}])")
        } else {
            format!("faultscope_lab::i18n::fill({template}, &[\n{values}])")
        };
        arms += &format!("{location}{pattern} =>\n{call},\n");
    }
    let location = location_comment(file, block);
    let (wording_param, prologue) = match has_wording {
        true => (
            ", wording: faultscope_lab::i18n::Wording<'_>",
            "#[allow(unused_variables, reason = \"not every text is translated\")]\nlet lang = wording.lang;\n",
        ),
        false => ("", ""),
    };
    Ok(format!(
        "#[allow(unused_qualifications, clippy::unneeded_struct_pattern, clippy::unnecessary_to_owned, reason = \"one form for all values\")]\n\
             {location}pub(crate) fn {name}(it: &{enum_name}{extra_param}{wording_param}) -> String {{\n{prologue}{location}match it {{\n{arms}}}\n}}\n"
    ))
}

/// Returns whether Rust code uses the parameter `wording`.
fn uses_wording(code: &str) -> bool {
    code.split(|ch: char| !ch.is_ascii_alphanumeric() && ch != '_').any(|word| word == "wording")
}

/// Returns the name and expression of each of an arm's `let` lines.
fn bindings<'a>(
    arm: &Entry<'a>,
    labels: &[&str],
    texts: &[String],
) -> Result<Vec<(&'a str, &'a str)>, CodegenError> {
    let mut bindings = Vec::new();
    for entry in &arm.children {
        let error = |message| Err(CodegenError::new(entry.line, message));
        match entry.keyword {
            "let" => {}
            keyword if keyword == OPTIONAL || labels.contains(&keyword) => continue,
            keyword => return error(format!("unexpected “{keyword}”; expected a text, let or {OPTIONAL}")),
        }
        let Some((name, expression)) = entry.rest.split_once(" = ").filter(|_| entry.children.is_empty())
        else {
            return error("expected let NAME = EXPRESSION on one line".to_owned());
        };
        if bindings.iter().any(|(bound, _)| *bound == name) {
            return error(format!("“{name}” is already bound"));
        }
        if !texts.iter().flat_map(|text| placeholders(text)).any(|used| used == name) {
            return error(format!("“{name}” is unused"));
        }
        bindings.push((name, expression));
    }
    Ok(bindings)
}

/// The placeholders of a template and the variables that they use.
#[derive(Default)]
struct Placeholders<'a> {
    /// The name and expression of each `let` line.
    bindings: Vec<(&'a str, &'a str)>,
    /// The source text and generated argument of each placeholder.
    arguments: Vec<(String, String)>,
    variables: Vec<String>,
}

impl Placeholders<'_> {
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
            let index = known.unwrap_or(self.arguments.len());
            if known.is_none() {
                let value = if end == '}' { self.display_expr(inside) } else { self.optional_expr(inside) };
                self.arguments.push((placeholder.to_owned(), format!("(\"{index}\", &{value})")));
            }
            template += &format!("{}{{{index}}}", &rest[..start]);
            rest = &rest[start + length + 1..];
        }
        template + rest
    }

    fn display_expr(&mut self, placeholder: &str) -> String {
        let binding = self.bindings.iter().find(|(name, _)| *name == placeholder);
        let expression = binding.map_or(placeholder, |(_, expression)| expression);
        self.variables.extend(free_variables(expression));
        format!("({expression}).to_string()")
    }

    /// Generates an optional section: the part before the `|` if its first variable is `Some`, else the part after
    /// it.
    fn optional_expr(&mut self, inside: &str) -> String {
        let (some, none) = inside.split_once('|').unwrap_or((inside, ""));
        let mut placeholders = Self { bindings: self.bindings.clone(), ..Self::default() };
        let template = placeholders.compile_template(some);
        let name = placeholders.variables.first().cloned().unwrap_or_default();
        let list: String = placeholders.arguments.into_iter().map(|(_, value)| value + ", ").collect();
        self.variables.append(&mut placeholders.variables);
        format!(
            "{name}.as_ref().map_or_else(|| {none:?}.to_owned(), |{name}| faultscope_lab::i18n::fill({template:?}, &[{list}]))"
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
            && !["lang", "wording", "verbose", "true", "false"].contains(&name);
        if is_variable {
            names.push(name.to_owned());
        }
        rest = after;
        before = 'a';
    }
    names
}

/// Generates the match pattern for a heading such as "Released|Freed owner=whose token=none", binding
/// `names`. A variant with parentheses is used verbatim.
fn match_pattern(enum_name: &str, heading: &str, mut names: Vec<String>) -> Result<String, String> {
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
        true => format!("{enum_name}::{variant}"),
        false => format!("{enum_name}::{variant} {{ {fields} }}"),
    };
    let guard = if guards.is_empty() { String::new() } else { format!(" if {}", guards.join(" && ")) };
    Ok(variants.split('|').map(pattern).collect::<Vec<_>>().join(" | ") + &guard)
}
