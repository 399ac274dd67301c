//! The settings and commands that `faultscope labs LAB` prints. Each is listed once for all variants.

use std::io;

use faultscope_core::NodeId;
use faultscope_lab::Variant;
use faultscope_lab::schema::{
    Argument, CommandSchema, CommandTarget, Setting, SettingKind, SettingValue, Settings,
};

use crate::prelude::*;

/// A value, and the ids of the variants that have it.
type Shared<T> = (T, Vec<&'static str>);

/// Merges equal values of different variants, in the order of their first occurrence.
fn merge<T: PartialEq>(values: impl IntoIterator<Item = (T, &'static str)>) -> Vec<Shared<T>> {
    let mut merged: Vec<Shared<T>> = Vec::new();
    for (value, variant_id) in values {
        match merged.iter_mut().find(|(known, _)| *known == value) {
            Some((_, variant_ids)) => variant_ids.push(variant_id),
            None => merged.push((value, vec![variant_id])),
        }
    }
    merged
}

/// Returns a note that names either these variants or the others, whichever is shorter. It is empty for all variants.
fn scope_note(lab: &Lab, variant_ids: &[&str]) -> String {
    let all = lab.menu_variants(None).map(|variant| variant.info().id);
    let others: Vec<&str> = all.filter(|id| !variant_ids.contains(id)).collect();
    if others.is_empty() {
        String::new()
    } else if others.len() < variant_ids.len() {
        format!("  [not in {}]", others.join(", "))
    } else {
        format!("  [only in {}]", variant_ids.join(", "))
    }
}

/// What is printed about a setting of one variant.
#[derive(PartialEq)]
struct SettingText {
    default: String,
    expected: String,
    title: &'static str,
}

impl SettingText {
    fn new(setting: &Setting) -> Self {
        Self {
            default: setting.default_value().to_string(),
            expected: setting.expected(Lang::En),
            title: setting.title.get(Lang::En),
        }
    }

    /// Formats the parts that differ from `base`.
    fn differences(&self, base: &Self) -> String {
        let parts = [
            (self.default != base.default).then(|| format!("default {}", self.default)),
            (self.expected != base.expected).then(|| format!("({})", self.expected)),
            (self.title != base.title).then(|| self.title.to_owned()),
        ];
        Vec::from_iter(parts.into_iter().flatten()).join("  ")
    }
}

/// Prints each setting as the first variant that has it defines it, followed by the differences of the others.
pub(super) fn write_settings(lab: &Lab, out: &mut dyn Write) -> io::Result<()> {
    writeln!(out, "\nSettings and their defaults. In a run spec, write ;KEY=VALUE.")?;
    let of_variant = |variant: &dyn Variant| {
        let id = variant.info().id;
        variant.settings().into_iter().map(move |setting| (setting, id))
    };
    let mut settings: Vec<(Setting, &str)> = lab.menu_variants(None).flat_map(of_variant).collect();
    settings.retain(|(setting, _)| !lab.hidden_settings.contains(&setting.key));
    for (key, variant_ids) in merge(settings.iter().map(|(setting, id)| (setting.key, *id))) {
        let of_key = settings.iter().filter(|(setting, _)| setting.key == key);
        let texts = merge(of_key.map(|(setting, id)| (SettingText::new(setting), *id)));
        let Some(((base, _), others)) = texts.split_first() else { continue };
        let SettingText { default, expected, title } = base;
        writeln!(out, "  --set {key}={default}  ({expected})  {title}{}", scope_note(lab, &variant_ids))?;
        for (text, variant_ids) in others {
            writeln!(out, "      in {}: {}", variant_ids.join(", "), text.differences(base))?;
        }
    }
    Ok(())
}

/// Prints each command as an action of a run spec, with its recipients and arguments.
pub(super) fn write_commands(lab: &Lab, out: &mut dyn Write) -> io::Result<()> {
    let of_variant = |variant: &'static dyn Variant| {
        let accepted = variant.commands().iter().filter(move |it| recipients(variant, it.target).is_some());
        accepted.map(move |command| (command, variant.info().id))
    };
    let commands = merge(lab.menu_variants(None).flat_map(of_variant));
    if !commands.is_empty() {
        let heading = "Commands. In a run spec, write ;@ and the time in µs before one, as in ;@200000do.…";
        writeln!(out, "\n{heading}")?;
    }
    for (command, variant_ids) in commands {
        let variant = variant_ids.first().and_then(|id| lab.variant(id));
        let Some((node, recipients)) = variant.and_then(|it| recipients(it, command.target)) else {
            continue;
        };
        let (title, note) = (command.title.get(Lang::En), scope_note(lab, &variant_ids));
        writeln!(out, "  do.{node}.{}  {title}  (to {recipients}){note}", syntax(command))?;
        for argument in command.arguments {
            let (title, expected) = (argument.title.get(Lang::En), argument.kind.expected());
            writeln!(out, "      {}  ({expected})  {title}", placeholder(argument))?;
        }
    }
    Ok(())
}

fn placeholder(argument: &Argument) -> String {
    argument.name.to_uppercase()
}

/// Returns the name and placeholders of a command, such as `write.KEY.VALUE`.
fn syntax(command: &CommandSchema) -> String {
    let mut words = vec![command.name.to_owned()];
    words.extend(command.arguments.iter().map(placeholder));
    let repeated = command.arguments.last().filter(|_| command.repeats > 0);
    let repeated = repeated.map(|argument| format!("[.{}…]", placeholder(argument)));
    words.join(".") + &repeated.unwrap_or_default()
}

/// Returns one node that accepts a command, and a description of all that do. If the default settings have no such
/// node, the description names an option that adds one.
fn recipients(variant: &dyn Variant, target: CommandTarget) -> Option<(NodeId, String)> {
    let schema = variant.settings();
    let defaults = Settings::defaults(&schema);
    let with_another_option = |setting: &Setting| {
        let SettingKind::Choice { options } = setting.kind else { return None };
        options.iter().enumerate().find_map(|(index, &(option, _))| {
            let mut settings = defaults.clone();
            settings.set(setting.key, SettingValue::Choice(index, option));
            let (node, description) = recipients_with(variant, &settings, target)?;
            Some((node, format!("{description} with {}={option}", setting.key)))
        })
    };
    recipients_with(variant, &defaults, target).or_else(|| schema.iter().find_map(with_another_option))
}

fn recipients_with(
    variant: &dyn Variant,
    settings: &Settings,
    target: CommandTarget,
) -> Option<(NodeId, String)> {
    let mut nodes = variant.cluster_spec(settings).nodes;
    nodes.retain(|node| node.id.is_client() == target.is_client());
    match target {
        CommandTarget::Client => Some((NodeId::client(1), "any client".to_owned())),
        CommandTarget::Server => Some((NodeId::server(1), "any server".to_owned())),
        CommandTarget::ClientRole(role) | CommandTarget::Role(role) => {
            nodes.retain(|node| node.role == role);
            let names: Vec<String> = nodes.iter().map(|node| node.id.to_string()).collect();
            Some((nodes.first()?.id, names.join(", ")))
        }
        CommandTarget::JoiningServer => {
            let next = NodeId::server(nodes.len() as u16 + 1);
            Some((next, format!("a new server, after join.{next}")))
        }
    }
}
