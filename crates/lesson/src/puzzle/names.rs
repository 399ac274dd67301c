//! A lab's roles and message fields as a file, against which the page checks a teacher's puzzle.
//!
//! A native build has these facts in each lab, and checks a puzzle while parsing it. The web build leaves them out,
//! because every figure downloads its lab. The site's generator therefore [writes](write()) them to a file, which the
//! page [reads](Names::read) on demand.
//!
//! The file is a JSON list with `[[VARIANT…], [MESSAGES, ROLES]]` for each protocol. `MESSAGES` is a [`Shape`], written
//! as its kind and its contents: `["list", ["number"]]`. Each of `ROLES` is `[OWNERS, ACTIVITY, NAMES]`, and says what
//! some nodes send, receive or note.

use faultscope_core::Shape;
use faultscope_lab::Lab;
use faultscope_lab::fields::{Activity, FieldGroup, FieldOwners, FieldType};
use serde_json::{Value, json};

use super::Puzzle;
use super::parser::parse_entries;
use crate::{LessonError, LessonErrorKind};

/// Returns the path of a lab's file in the site.
pub fn path(lab: &Lab) -> String {
    format!("lessons/{}-names.txt", lab.id)
}

/// Returns the contents of a lab's file. Only a native build knows them.
pub fn write(lab: &Lab) -> String {
    let mut protocols: Vec<(Vec<&str>, Value)> = Vec::new();
    for variant in lab.variants {
        let roles = variant.fields().iter().filter_map(|group| match group.value_type {
            FieldType::Activity(activity, list) => Some(json!([group.owners.0, activity as u8, list])),
            _ => None,
        });
        let roles: Vec<Value> = roles.collect();
        let messages = variant.bodies().map(|[messages, ..]| write_shape(messages));
        let names = json!([messages, roles]);
        match protocols.iter_mut().find(|(_, known)| *known == names) {
            Some((ids, _)) => ids.push(variant.info().id),
            None => protocols.push((vec![variant.info().id], names)),
        }
    }
    json!(protocols).to_string()
}

fn write_shape(shape: &Shape) -> Value {
    match *shape {
        Shape::Number => json!(["number"]),
        Shape::Boolean => json!(["boolean"]),
        Shape::Node => json!(["node"]),
        Shape::Text => json!(["text"]),
        Shape::Unknown => json!(["unknown"]),
        Shape::Word(word) => json!(["word", word]),
        Shape::List(item) => json!(["list", write_shape(item)]),
        Shape::Fields(fields) => {
            let fields: Vec<_> = fields.iter().map(|(key, shape)| (key, write_shape(shape))).collect();
            json!(["fields", fields])
        }
        Shape::OneOf(shapes) => {
            let shapes: Vec<Value> = shapes.iter().map(write_shape).collect();
            json!(["one-of", shapes])
        }
        Shape::Named(names, inner) => json!(["named", names, write_shape(inner)]),
    }
}

fn read_shape(json: &Value) -> Option<Shape> {
    Some(match json[0].as_str()? {
        "number" => Shape::Number,
        "boolean" => Shape::Boolean,
        "node" => Shape::Node,
        "text" => Shape::Text,
        "unknown" => Shape::Unknown,
        "word" => Shape::Word(read_text(&json[1])?),
        "list" => Shape::List(Box::leak(Box::new(read_shape(&json[1])?))),
        "fields" => Shape::Fields(read_list(&json[1], |it| read_text(&it[0]).zip(read_shape(&it[1])))?),
        "one-of" => Shape::OneOf(read_list(&json[1], read_shape)?),
        "named" => Shape::Named(read_list(&json[1], read_text)?, Box::leak(Box::new(read_shape(&json[2])?))),
        _ => return None,
    })
}

fn read_role(json: &Value) -> Option<FieldGroup> {
    let [owners, activity, names] = json.as_array()?.as_slice() else { return None };
    let activities = [Activity::Sends, Activity::Receives, Activity::Notes];
    let activity = activities.into_iter().find(|it| *activity == *it as u8)?;
    let value_type = FieldType::Activity(activity, read_text(names)?);
    Some(FieldGroup { owners: FieldOwners(owners.as_u64()? as u32), value_type, paths: "" })
}

fn read_text(json: &Value) -> Option<&'static str> {
    Some(json.as_str()?.to_owned().leak())
}

fn read_list<T: 'static>(json: &Value, read: fn(&Value) -> Option<T>) -> Option<&'static [T]> {
    Some(json.as_array()?.iter().map(read).collect::<Option<Vec<T>>>()?.leak())
}

/// The part of a file that is about one variant.
pub struct Names {
    /// The shape of its messages.
    pub messages: Shape,
    /// What each role sends, receives and notes.
    pub roles: &'static [FieldGroup],
}

impl Names {
    /// Reads that part, or returns `None` if the file lacks it. Leaks a few kilobytes, because shapes are constants.
    pub fn read(file: &str, variant: &str) -> Option<Self> {
        let file: Value = serde_json::from_str(file).ok()?;
        let is_own = |it: &&Value| it[0].as_array().is_some_and(|ids| ids.contains(&variant.into()));
        let names = &file.as_array()?.iter().find(is_own)?[1];
        Some(Self { messages: read_shape(&names[0])?, roles: read_list(&names[1], read_role)? })
    }

    /// Checks the goal of a puzzle that was opened from `text`. Its moves need no check, since they have been played.
    ///
    /// # Errors
    /// Returns the first line with an unknown field, or with a message type or note of another role.
    pub fn check(&self, puzzle: &Puzzle, text: &str) -> Result<(), LessonError> {
        let entries = parse_entries(text)?;
        let goal = &puzzle.game.goal;
        let session = &puzzle.game.session;
        // The parsed goal has no line numbers, but lists each kind of line in the order of the file.
        let mut reach = goal.reach.iter();
        let mut misses = goal.misses.iter();
        let mut allowances = goal.allowances.iter();
        let mut automatic = goal.automatic.iter();
        let steps = entries.iter().filter(|it| it.keyword == "step").flat_map(|it| &it.children);
        for entry in steps.filter(|it| it.keyword == "goal").flat_map(|it| &it.children) {
            let (conditions, pattern) = match entry.keyword {
                "reach" => (reach.next(), None),
                "miss" => (misses.next().map(|(it, _)| it), None),
                "afterwards" => (goal.afterwards.as_ref(), None),
                "allow" => (None, allowances.next().map(|it| &it.pattern)),
                "auto" => (None, automatic.next().map(|(_, it)| it)),
                _ => continue,
            };
            let at_line = |error| LessonError::new(entry.line, LessonErrorKind::Name(error));
            for predicate in conditions.iter().flat_map(|it| it.predicates()) {
                session.check_roles(predicate, self.roles).map_err(at_line)?;
            }
            if let Some(pattern) = pattern {
                pattern.check_roles(session, self.roles).map_err(at_line)?;
                pattern.check_body(self.messages).map_err(at_line)?;
            }
        }
        Ok(())
    }
}
