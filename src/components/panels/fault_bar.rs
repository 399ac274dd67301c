//! The toolbar of *Inspect*: fault tools, undo, redo and branches.

use faultscope_controller::intent::Tool;
use faultscope_sim::Action;

use super::PanelProps;
use crate::components::icons::icon;
use crate::prelude::*;

/// Each tool with its icon, label, shortcut and help text.
const TOOLS: [(Option<Tool>, Icon, LocalizedText, &str, LocalizedText); 5] = [
    (None, Icon::Select, strings::SELECT, "V", strings::SELECT_HELP),
    (Some(Tool::Cut), Icon::Cut, strings::CUT, "X", strings::CUT_HELP),
    (Some(Tool::Crash), Icon::Crash, strings::CRASH, "C", strings::CRASH_HELP),
    (Some(Tool::Pause), Icon::Freeze, strings::PAUSE_NODE, "P", strings::PAUSE_NODE_HELP),
    (Some(Tool::Drop), Icon::Drop, strings::DROP, "D", strings::DROP_HELP),
];

/// A button that acts immediately: icon, label, displayed shortcut, ARIA shortcut, intent and whether it is
/// enabled.
type CommandButton = (Icon, LocalizedText, &'static str, &'static str, Intent, bool);

/// Renders the toolbar. `active_tool` is `None` in selection mode.
pub(crate) fn fault_bar(props: &PanelProps, active_tool: Option<Tool>) -> Html {
    let lang = props.lang;
    let session = props.handle.read();
    let heal = (
        Icon::Heal,
        strings::HEAL,
        "H",
        "H",
        Intent::Act(Action::Heal),
        !session.world().partitions().is_empty(),
    );
    let undo = (Icon::Undo, strings::UNDO, "U", "U", Intent::Undo, session.can_undo());
    let redo = (Icon::Redo, strings::REDO, "⇧U", "Shift+U", Intent::Redo, session.can_redo());
    let command_button = |(glyph, title, key, shortcut, intent, is_enabled): CommandButton| {
        let onclick = props.on_intent.reform(move |_: MouseEvent| intent.clone());
        html! {
            <button type="button" {onclick} disabled={!is_enabled} aria-label={title.get(lang)} title={title.get(lang)}
                aria-keyshortcuts={shortcut} data-key={key}>
                { icon(glyph) }<span>{ title.get(lang) }</span>
            </button>
        }
    };
    let open_faults = props.on_intent.reform(|_: MouseEvent| Intent::Overlay(Some(Overlay::Faults)));
    let fault_count = session.world().active_faults().len();
    let open_branches = props.on_intent.reform(|_: MouseEvent| Intent::Overlay(Some(Overlay::Branches)));
    let branch_count = session.branches().len();
    html! {
        <div class="faults" role="group" aria-label={strings::FAULTS.get(lang)}>
            <div class="group">{ for TOOLS.iter().map(|tool| tool_button(tool, active_tool, props)) }</div>
            <div class="group">
                { command_button(heal) }
                <button type="button" onclick={open_faults} aria-label={strings::ALL_FAULTS.get(lang)} aria-haspopup="dialog" aria-keyshortcuts="F"
                    data-key="F" data-active-faults={(fault_count > 0).then(|| fault_count.to_string())}>
                    { icon(Icon::Fault) }<span>{ strings::ALL_FAULTS.get(lang) }</span>
                </button>
            </div>
            <div class="group btn-group">
                { command_button(undo) }{ command_button(redo) }
                <button type="button" onclick={open_branches} aria-label={strings::BRANCHES.get(lang)} title={strings::BRANCHES.get(lang)} aria-haspopup="dialog" aria-keyshortcuts="G"
                    data-key="G" data-branches={(branch_count > 1).then(|| branch_count.to_string())}>
                    { icon(Icon::Branch) }<span>{ strings::BRANCHES.get(lang) }</span>
                </button>
            </div>
        </div>
    }
}

/// Renders the instruction for the active tool, or nothing in selection mode.
pub(crate) fn tool_hint(active_tool: Option<Tool>, lang: Lang) -> Html {
    match TOOLS.iter().find(|(tool, ..)| tool.is_some() && *tool == active_tool) {
        Some(&(.., help)) => html! { <p class="tool-hint" role="status">{ help.get(lang) }</p> },
        None => Html::default(),
    }
}

fn tool_button(
    &(tool, glyph, title, key, help): &(Option<Tool>, Icon, LocalizedText, &'static str, LocalizedText),
    active_tool: Option<Tool>,
    props: &PanelProps,
) -> Html {
    let lang = props.lang;
    let is_active = active_tool == tool;
    let next = if is_active { None } else { tool };
    let onclick = props.on_intent.reform(move |_: MouseEvent| Intent::Tool(next));
    let class = classes!(tool.is_some().then_some("fault"), is_active.then_some("on"));
    html! {
        <button type="button" {class} {onclick} aria-pressed={is_active.to_string()} aria-label={title.get(lang)} title={help.get(lang)}
            aria-keyshortcuts={key} data-key={key}>
            { icon(glyph) }<span>{ title.get(lang) }</span>
        </button>
    }
}
