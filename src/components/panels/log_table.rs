//! A table of all servers' replicated logs at the cursor, showing missing entries and each commit index.

use faultscope_controller::panes::Pane;
use faultscope_framework::render::log_table::{LogRow, LogTable, log_table};
use faultscope_lab::appearance::LogCell;

use super::PanelProps;
use crate::components::split_panes;
use crate::prelude::*;

/// The number of log indices shown.
const MAX_COLUMNS: usize = 7;

/// The replicated log pane. Renders nothing in labs without logs.
#[component]
pub(crate) fn LogTablePanel(props: &PanelProps) -> Html {
    let lang = props.lang;
    let Some(table) = log_table(&props.handle.read(), MAX_COLUMNS, lang) else { return html! {} };
    html! {
        <section class={split_panes::class(Pane::LogTable)} aria-label={strings::LOG_TABLE_TITLE.get(lang)}>
            <header>{ split_panes::heading(Pane::LogTable, strings::LOG_TABLE_TITLE.get(lang), &props.on_intent) }</header>
            if !split_panes::is_collapsed(Pane::LogTable) {
                <table>
                    <thead><tr>
                        <th scope="col"><span class="visually-hidden">{ strings::LOG_TABLE_INDEX.get(lang) }</span></th>
                        { for table.indices.iter().map(|index| html! { <th scope="col" key={*index}>{ *index }</th> }) }
                        if table.indices.is_empty() { <th scope="col" class="none">{ strings::EMPTY.get(lang) }</th> }
                    </tr></thead>
                    <tbody>{ for table.rows.iter().map(|row| server_row(row, &table, props)) }</tbody>
                </table>
            }
        </section>
    }
}

fn server_row(row: &LogRow, table: &LogTable, props: &PanelProps) -> Html {
    let node = row.node;
    let is_selected = props.selection == Selection::Node(node);
    let onclick =
        props.on_intent.reform(move |_: MouseEvent| Intent::SelectWithoutPopover(Selection::Node(node)));
    let class = classes!(row.is_down.then_some("down"), is_selected.then_some("selected"));
    html! {
        <tr key={node.to_string()} {class}>
            <th scope="row"><button type="button" {onclick}>{ props.handle.read().node_name(node, props.lang) }</button></th>
            { for table.indices.iter().zip(&row.cells).map(|(&index, cell)| {
                // A border marks the last entry known to be committed.
                let commit_boundary = row.committed == Some(index);
                entry_cell(index, cell.as_ref(), commit_boundary, props.lang)
            }) }
        </tr>
    }
}

fn entry_cell(index: u64, cell: Option<&LogCell>, commit_boundary: bool, lang: Lang) -> Html {
    let commit_boundary = commit_boundary.then_some("committed");
    let Some(cell) = cell else {
        return html! { <td key={index} class="missing"><span class="visually-hidden">{ strings::LOG_TABLE_MISSING.get(lang) }</span></td> };
    };
    let epoch = match cell.epoch.checked_sub(1) {
        Some(before) => format!("epoch-{}", before % 8 + 1),
        None => "epoch-none".to_owned(),
    };
    let class = classes!(epoch, cell.is_tentative.then_some("tentative"), commit_boundary);
    html! {
        <td key={index} {class}>
            <i title={cell.label.clone()}>{ &cell.label }</i>
            if cell.is_tentative { <span class="visually-hidden">{ strings::LOG_TABLE_UNCOMMITTED.get(lang) }</span> }
        </td>
    }
}
