//! Generates the schemas of commands and their arguments, and a typed parser.

use super::error::CodegenError;
use super::setting::{SCHEMA, UNLISTED, camel_case, split_word};
use super::text::{child, id_and_constant, location_comment, required_child, text_expr};
use crate::Entry;

const INTEGER_TYPES: &[&str] = &["u8", "u16", "u32", "u64", "usize"];
const EXPECTED_TYPE: &str =
    "expected type INTEGER-TYPE MIN..=MAX, server or server ROLE, or a line `options ID…`";

/// Returns an expression for each `CommandTarget` of a `target` line.
pub(super) fn targets(line: &Entry<'_>) -> Vec<String> {
    line.rest.split(", ").map(|target| format!("{SCHEMA}::CommandTarget::{target}")).collect()
}

/// Generates the modules `argument`, `command` and `command_name`, or nothing if there are no commands.
pub(super) fn modules(file: &str, entries: &[Entry<'_>]) -> Result<String, CodegenError> {
    let blocks = |keyword| entries.iter().filter(move |entry| entry.keyword == keyword);
    if blocks("command").next().is_none() {
        return Ok(String::new());
    }
    let arguments = blocks("argument").map(|entry| Argument::new(file, entry));
    let arguments = arguments.collect::<Result<Vec<_>, _>>()?;
    let [mut schemas, mut names, mut listed, mut variants, mut arms] = [const { String::new() }; 5];
    for (index, entry) in blocks("command").enumerate() {
        let (location, (id, constant)) = (location_comment(file, entry), id_and_constant(entry));
        let repeats = child(entry, "repeats").map(|line| line.rest);
        let taken = taken_arguments(entry, &arguments)?;
        let [mut list, mut fields, mut values] = [const { String::new() }; 3];
        for (position, argument) in taken.iter().enumerate() {
            let (value_type, value) = match repeats {
                Some(_) if position + 1 == taken.len() => {
                    (format!("Vec<{}>", argument.value_type), format!("parsed.nodes_from({position})"))
                }
                _ => (argument.value_type.clone(), argument.value.replace('#', &position.to_string())),
            };
            list += &format!("argument::{}, ", argument.constant);
            fields += &format!("{}: {value_type}, ", argument.field);
            values += &format!("{}: {value}, ", argument.field);
        }
        let braced = |text: String| if text.is_empty() { text } else { format!(" {{ {text}}}") };
        let variant = camel_case(&constant.to_lowercase());
        variants += &format!("{location}{variant}{},\n", braced(fields));
        arms += &format!("{location}{index} => Parsed::{variant}{},\n", braced(values));

        let targets = targets(required_child(entry, "target")?);
        schemas += &format!(
            "{location}pub(crate) const {constant}: {SCHEMA}::CommandSchema = {SCHEMA}::CommandSchema {{ name: {id:?}, \
             index: {index}, target: {}, arguments: &[{list}], repeats: {},\ntitle: {} }};\n",
            targets[0],
            repeats.unwrap_or("0"),
            text_expr(entry)?
        );
        names += &format!("#[allow(dead_code)] pub(crate) const {constant}: &str = {id:?};\n");
        for target in targets.iter().filter(|_| child(entry, UNLISTED).is_none()) {
            listed += &format!("{location}{SCHEMA}::CommandSchema {{ target: {target}, ..{constant} }},\n");
        }
    }
    let arguments: String = arguments.iter().map(|argument| argument.items.as_str()).collect();
    let parsed = match blocks("commands").next() {
        Some(entry) if entry.rest.is_empty() => {
            return Err(CodegenError::new(
                entry.line,
                "expected the protocol's enum, as in `commands Command`",
            ));
        }
        Some(entry) => format!("{}type Parsed = {};", location_comment(file, entry), entry.rest),
        None => format!("pub(crate) enum Parsed {{\n{variants}}}"),
    };
    Ok(format!(
        "pub(crate) mod argument {{\n#[allow(unused_imports)] use super::*;\n{arguments}}}\n\
         pub(crate) mod command_name {{\n{names}}}\n\
         #[allow(unused_qualifications)] pub(crate) mod command {{\n#[allow(unused_imports)] use super::*;\n{schemas}\
         #[allow(dead_code)] pub(crate) const ALL: &[{SCHEMA}::CommandSchema] = &[\n{listed}];\n\
         {parsed}\n\
         #[allow(dead_code)] pub(crate) fn parse_listed(words: &[&str]) \
         -> Result<Parsed, faultscope_sim::ParseCommandError> {{ parse(ALL, words) }}\n\
         pub(crate) fn parse(commands: &[{SCHEMA}::CommandSchema], words: &[&str]) \
         -> Result<Parsed, faultscope_sim::ParseCommandError> {{\n\
         let parsed = {SCHEMA}::ParsedCommand::parse(commands, words)?;\n\
         Ok(match parsed.index {{\n{arms}_ => unreachable!(\"the command is from another catalogue\"),\n}})\n}}\n}}\n"
    ))
}

/// Returns the arguments that a command's `takes` line names.
fn taken_arguments<'a>(command: &Entry<'_>, all: &'a [Argument]) -> Result<Vec<&'a Argument>, CodegenError> {
    let Some(takes) = child(command, "takes") else { return Ok(Vec::new()) };
    let find = |name: &str| {
        let found = all.iter().find(|argument| argument.constant == name.to_uppercase().replace('-', "_"));
        found.ok_or_else(|| CodegenError::new(takes.line, format!("there is no block `argument {name}`")))
    };
    takes.rest.split_whitespace().map(find).collect()
}

/// The source for an `argument` block.
struct Argument {
    constant: String,
    /// The name of the argument's field in a variant of `Parsed`.
    field: String,
    value_type: String,
    /// An expression for the field's value, in which `#` stands for the argument's position.
    value: String,
    /// The constant, and the enum of the options if the argument needs one.
    items: String,
}

impl Argument {
    fn new(file: &str, entry: &Entry<'_>) -> Result<Self, CodegenError> {
        let (id, constant) = id_and_constant(entry);
        let declared = child(entry, "type");
        let (declared_type, rest) = split_word(declared.map_or("", |declared| declared.rest));
        let is_integer = INTEGER_TYPES.contains(&declared_type);
        let mut value_type = declared_type.to_owned();
        let mut value = match declared_type {
            "u64" => "parsed.number(#)".to_owned(),
            _ => format!("parsed.number(#) as {declared_type}"),
        };
        let mut items = String::new();
        let kind = if let Some(options) = child(entry, "options") {
            let options: Vec<&str> = options.rest.split_whitespace().collect();
            let variants: Vec<String> = options.iter().map(|option| camel_case(option)).collect();
            if declared.is_none() {
                let name = camel_case(&constant.to_lowercase());
                items = format!(
                    "#[derive(Clone, Copy, Debug, PartialEq, Eq)]\npub(crate) enum {name} {{ {} }}\n",
                    variants.join(", ")
                );
                value_type = format!("argument::{name}");
            }
            if !is_integer {
                let values: String =
                    variants.iter().map(|variant| format!("{value_type}::{variant}, ")).collect();
                value = format!("[{values}][parsed.number(#) as usize]");
            }
            format!("Choice(&{options:?})")
        } else if let Some(ids) = child(entry, "ids").filter(|_| is_integer) {
            format!("Choice({})", ids.rest)
        } else if is_integer && rest.contains("..=") {
            format!("number({rest}, {}, {declared_type}::BITS)", required_child(entry, "default")?.rest)
        } else if declared_type == "server" {
            value_type = "faultscope_core::NodeId".to_owned();
            value = "parsed.node(#)".to_owned();
            if rest.is_empty() { "Server".to_owned() } else { format!("Role({rest})") }
        } else {
            return Err(CodegenError::new(declared.unwrap_or(entry).line, EXPECTED_TYPE));
        };
        items += &format!(
            "{}pub(crate) const {constant}: {SCHEMA}::Argument = \
             {SCHEMA}::Argument {{ name: {id:?}, kind: {SCHEMA}::ArgumentKind::{kind},\ntitle: {} }};\n",
            location_comment(file, entry),
            text_expr(entry)?
        );
        Ok(Self { constant, field: id.replace('-', "_"), value_type, value, items })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SAMPLE: &str = "\
command put  en: Put  zh: 写
  target Client
  takes key
argument key  en: Key  zh: 键
  type u8 1..=9
  default 1
";

    #[test]
    fn incomplete_declaration_is_an_error() {
        for (from, to, line, part) in [
            ("  target Client\n", "", 1, "“target” is missing"),
            ("command put", "commands\ncommand put", 1, "expected the protocol's enum"),
            ("takes key", "takes kye", 3, "no block `argument kye`"),
            ("u8 1..=9", "u8", 5, "expected type"),
            ("  type u8 1..=9\n", "", 4, "expected type"),
            ("  default 1\n", "", 4, "“default” is missing"),
        ] {
            let text = SAMPLE.replace(from, to);
            let error = modules("a.i18n", &crate::parse(&text).expect(from)).expect_err(from);
            assert!(error.line == line && error.message.contains(part), "{from}: {error}");
        }
    }
}
