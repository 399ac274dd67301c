//! Writes the block of a figure that has a run's setup.

use faultscope_core::NodeId;
use faultscope_framework::run::comparison::ComparisonSpec;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::Lang;
use faultscope_lab::schema::{Setting, SettingKind};

use super::error::BlockError;
use super::figure::MAX_CONTROLS;
use super::lines::Block;
use super::run::{self, SEED_KEY, is_listable, listed_servers};
use crate::language::settings::{short_key, write_value};
use crate::narrator::{Script, control_ids};

/// Returns a block with the session's variants, seed, settings, names and initial faults, and the lab's first controls. It omits
/// whatever the lab's start implies.
///
/// # Errors
/// Returns an error if a block cannot state the setup.
pub fn write_figure(session: &Session, script: &Script) -> Result<String, BlockError> {
    let (lab, variant) = (session.lab(), session.variant().info().id);
    let script = &script.clone().for_figures();
    let open = |lines: &[String]| {
        let text = lines.join("\n") + "\ncontrol variant";
        run::open(&Block::parse(&text, vec![lab.id])?, lab, script)
    };
    let mut lines = vec![format!("lab {}", lab.id)];
    let second = session.comparison().and_then(ComparisonSpec::variant).filter(|second| *second != variant);
    if let Some(second) = second {
        lines.push(format!("variant {variant}, {second}"));
    } else if open(&lines)?.variant().info().id != variant {
        lines.push(format!("variant {variant}"));
    }
    // A single name may be that of a node which only the settings add.
    let (list, singles): (Vec<_>, Vec<_>) =
        name_lines(session).into_iter().partition(|it| it.starts_with("names "));
    lines.extend(list);
    let set_line = |setting: &Setting| {
        let short = short_key(setting.key);
        let key = if session.settings().get(short).is_some() { setting.key } else { short };
        Some(format!("set {key} {}", write_value(setting, session.settings().get(setting.key)?)))
    };
    let is_needed = |setting: &Setting, written: &Session| {
        written.settings().get(setting.key) != session.settings().get(setting.key)
            && session.variant().overriding_setting(setting.key, session.settings()).is_none()
    };
    // A setup's lists change the defaults of other settings, so the run's own settings go first.
    let is_own = |setting: &Setting| {
        setting.kind == SettingKind::Lists
            || session.settings().get(setting.key) != Some(setting.default_value())
    };
    for only_own in [true, false] {
        let written = open(&lines)?;
        let settings =
            session.schema().iter().filter(|it| is_needed(it, &written) && (!only_own || is_own(it)));
        lines.extend(settings.filter_map(set_line));
    }
    lines.extend(singles);
    let start = open(&lines)?;
    lines.extend((start.seed() != session.seed()).then(|| format!("set {SEED_KEY} {}", session.seed())));
    let initial =
        session.run().actions().iter().filter(|it| it.time.at_us == 0 && !start.run().actions().contains(it));
    lines.extend(initial.map(|it| format!("do {}", it.action)));
    let ids = control_ids(&start).into_iter().filter(|id| id != "heal");
    // Side by side, both variants must have a control, and it must not switch the variant. A new server needs a name.
    let is_allowed = |control: &String| {
        let text = format!("{}\n{control}", lines.join("\n"));
        Block::parse(&text, vec![lab.id]).and_then(|it| it.open(lab, script.clone())).is_ok()
    };
    let mut controls =
        Vec::from_iter(ids.map(|id| format!("control {id}")).filter(is_allowed).take(MAX_CONTROLS));
    if controls.is_empty() {
        controls.push("control heal".to_owned());
    }
    lines.extend(controls);
    Ok(lines.join("\n"))
}

fn name_lines(session: &Session) -> Vec<String> {
    let names = Vec::from_iter(session.custom_names().iter().map(|it| (it.node, it.name.get(Lang::En))));
    let of_server = |id: &NodeId| names.iter().find(|(node, name)| node == id && is_listable(name));
    let servers = listed_servers(session.variant(), session.settings());
    let mut listed = Vec::from_iter(servers.iter().map_while(of_server));
    // A shorter list would set the number of servers.
    if listed.len() < servers.len().max(2) {
        listed.clear();
    }
    let list = Vec::from_iter(listed.iter().map(|(_, name)| *name)).join(", ");
    let others =
        names.iter().filter(|it| !listed.contains(it)).map(|(node, name)| format!("name {node} {name}"));
    (!listed.is_empty()).then(|| format!("names {list}")).into_iter().chain(others).collect()
}
