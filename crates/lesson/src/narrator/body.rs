//! Checks the `body.FIELD` in a narrator's line or a puzzle, so that a misspelt field is an error rather than a test
//! that never holds.
//!
//! A *body* is a message, command, reply or note, and its [`Shape`] describes its Rust type. To check
//! `body.entries.last.term = 2`, the path is followed key by key through all the shapes that the line could be about.
//! One of those at its end must be able to hold the value.

use faultscope_core::{NodeId, Shape};
use faultscope_framework::run::names::NameError;
use faultscope_lab::Variant;
use faultscope_lab::i18n::LocalizedText;

use super::condition::{Line, Role, Trigger};
use crate::strings;

/// The key that stands for any position in a list.
const LAST: &str = "last";

/// Flattens a choice between shapes into a list. Of the bodies that have a name, it keeps those called `name`, or all
/// for `any`.
fn alternatives(shape: Shape, name: &str) -> Vec<Shape> {
    match shape {
        Shape::OneOf(shapes) => shapes.iter().flat_map(|it| alternatives(*it, name)).collect(),
        Shape::Named(names, inner) if name == "any" || names.contains(&name) => alternatives(*inner, name),
        Shape::Named(..) => Vec::new(),
        _ => vec![shape],
    }
}

/// Lists the keys below one of the [`alternatives`]. The empty key stands for any.
fn fields(shape: Shape) -> Vec<(&'static str, Shape)> {
    match shape {
        Shape::Fields(fields) => fields.to_vec(),
        Shape::List(item) => vec![(LAST, *item), ("len", Shape::Number)],
        Shape::Unknown => vec![("", shape)],
        _ => Vec::new(),
    }
}

/// Lists the fields of the bodies that a line can be about, as its conditions see them.
fn body_fields(line: &Line, variant: &dyn Variant) -> Vec<(&'static str, Shape)> {
    let [message, command, reply, note] = variant.bodies().copied().unwrap_or([Shape::Unknown; 4]);
    let bodies = match &line.trigger {
        Some(Trigger::Note(name)) => alternatives(note, name),
        Some(Trigger::Sends(name) | Trigger::Receives(name) | Trigger::Loses(name)) => {
            alternatives(message, name)
        }
        Some(Trigger::Reply(outcome)) => alternatives(reply, outcome),
        Some(Trigger::Violates(_) | Trigger::Becomes(_)) => {
            [message, command, reply].map(|it| alternatives(it, "any")).concat()
        }
        None if line.role == Role::Move => alternatives(command, "any"),
        Some(Trigger::Timer(_)) | None => Vec::new(),
    };
    fields_of_bodies(bodies)
}

/// Lists the fields that conditions see in these bodies. An enum's variant is the field `variant`, and its own fields
/// are beside that. Content without named fields is the field `value`.
fn fields_of_bodies(bodies: Vec<Shape>) -> Vec<(&'static str, Shape)> {
    let mut known = Vec::new();
    for body in bodies {
        let contents = match body {
            // A variant without fields.
            Shape::Word(_) => {
                known.push(("variant", body));
                continue;
            }
            // A variant with fields, which is serialised as a map with one key.
            Shape::Fields(&[(tag, content)]) => {
                known.push(("variant", Shape::Word(tag)));
                alternatives(content, "any")
            }
            _ => vec![body],
        };
        for content in contents {
            match content {
                // The keys of a tuple are "0", "1" and so on.
                Shape::Fields(&[(key, _), ..]) if key != "0" => known.extend(fields(content)),
                Shape::Unknown => known.extend(fields(content)),
                _ => known.push(("value", content)),
            }
        }
    }
    known
}

/// Checks what follows `body.` in a line: a path, and then perhaps a comparison or `as NAME`.
pub(super) fn check(text: &str, line: &Line, variant: &dyn Variant) -> Result<(), NameError> {
    check_among(text, body_fields(line, variant))
}

/// Like [`check`], for the messages of the type `name`, or of `any`.
pub(crate) fn check_message_field(text: &str, name: &str, messages: Shape) -> Result<(), NameError> {
    check_among(text, fields_of_bodies(alternatives(messages, name)))
}

fn check_among(text: &str, known: Vec<(&'static str, Shape)>) -> Result<(), NameError> {
    let (path, test) = text.split_once(' ').unwrap_or((text, ""));
    let shapes = shapes_at(path, known)?;
    match test.trim().split_once(' ') {
        Some((operator, value)) => check_value(path, operator, value.trim(), &shapes),
        None => Ok(()),
    }
}

/// Returns the shapes that a path such as `entries.last.term` can lead to from the `known` fields.
fn shapes_at(path: &str, mut known: Vec<(&'static str, Shape)>) -> Result<Vec<Shape>, NameError> {
    let mut shapes = Vec::new();
    for key in path.split('.') {
        let is_key = |own: &str| own == key || own.is_empty() || (own == LAST && key.parse::<u64>().is_ok());
        shapes = known
            .iter()
            .filter(|(own, _)| is_key(own))
            .flat_map(|(_, it)| alternatives(*it, "any"))
            .collect();
        if shapes.is_empty() {
            return Err(unknown(
                strings::BODY_UNKNOWN_FIELD,
                key,
                known.iter().map(|(own, _)| *own).collect(),
            ));
        }
        known = shapes.iter().copied().flat_map(fields).collect();
    }
    Ok(shapes)
}

/// Checks that one of the `shapes` at `path` can have `value` or, after the operator `as`, is a node.
fn check_value(path: &str, operator: &str, value: &str, shapes: &[Shape]) -> Result<(), NameError> {
    let is_binding = operator == "as";
    let is_number = value.parse::<i128>().is_ok();
    let fits = |shape: &Shape| match *shape {
        Shape::Unknown => true,
        Shape::Node => {
            is_binding || value.starts_with('$') || value.trim_matches('"').parse::<NodeId>().is_ok()
        }
        Shape::Number => is_number,
        Shape::Boolean => value.parse::<bool>().is_ok(),
        Shape::Text => !is_number,
        Shape::Word(word) => word == value.trim_matches('"'),
        _ => false,
    };
    if value == "null" || shapes.iter().any(fits) {
        return Ok(());
    }
    if is_binding {
        return Err(NameError::unknown(strings::BODY_NO_NODE, path, &[]));
    }
    let examples = shapes.iter().flat_map(|shape| match *shape {
        Shape::Word(word) => vec![word],
        Shape::Boolean => vec!["true", "false"],
        Shape::Number => vec!["NUMBER"],
        Shape::Node => vec!["NODE"],
        _ => Vec::new(),
    });
    Err(unknown(strings::BODY_UNKNOWN_VALUE, value, examples.collect()))
}

fn unknown(text: LocalizedText, word: &str, mut known: Vec<&str>) -> NameError {
    faultscope_core::collections::sort(&mut known);
    known.dedup();
    NameError::unknown(text, word, &known)
}
