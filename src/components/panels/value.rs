//! Renders JSON values from node state and messages, with differences from a previous value. Arrays become
//! cells, objects collapsible lines, and uniform objects tables.

use faultscope_controller::view::panels::value::{
    ItemDiff, diff_items, format_count, format_scalar, is_scalar, summarize, table_columns,
};
use serde_json::{Map, Value};

use crate::prelude::*;

/// The number of array items shown before the rest are collapsed.
const VISIBLE_ITEMS: usize = 12;
/// The number of object entries or table rows shown before the rest are collapsed.
const VISIBLE_LINES: usize = 8;
/// The maximum number of collapsed items rendered, which bounds the DOM size as logs grow.
const MAX_COLLAPSED_ITEMS: usize = 200;

/// Renders a value.
pub(crate) fn render(value: &Value, lang: Lang) -> Html {
    render_diff(value, None, lang)
}

/// Renders a value and its differences from `previous`: old scalars precede new ones, and added or removed
/// items are marked.
pub(crate) fn render_diff(value: &Value, previous: Option<&Value>, lang: Lang) -> Html {
    let previous = previous.filter(|previous| *previous != value);
    match (value, previous) {
        (Value::Array(items), Some(Value::Array(old))) => render_array(items, Some(old), lang),
        (Value::Array(items), None) if !items.is_empty() => render_array(items, None, lang),
        (Value::Object(map), _) if table_columns(map.values()).is_some() => render_table(map, previous, lang),
        (Value::Object(map), Some(Value::Object(old))) => render_object(map, Some(old), lang),
        (Value::Object(map), None) if !map.is_empty() => render_object(map, None, lang),
        (_, Some(previous)) => {
            html! { <>{ render_previous(previous, lang) }{ render_diff(value, None, lang) }</> }
        }
        (_, None) => html! { <span class="scalar">{ format_scalar(value, lang) }</span> },
    }
}

/// Renders a previous value followed by an arrow.
fn render_previous(previous: &Value, lang: Lang) -> Html {
    html! {
        <>
            <span class="old-value"><span class="visually-hidden">{ strings::WAS.get(lang) }</span>{ summarize(previous, lang) }</span>
            <span class="change-arrow" aria-hidden="true">{ "→" }</span>
        </>
    }
}

fn render_array(items: &[Value], old: Option<&Vec<Value>>, lang: Lang) -> Html {
    let has_objects = items.iter().chain(old.into_iter().flatten()).any(Value::is_object);
    let items = diff_items(items, old);
    let class = if has_objects { "lines" } else { "cells" };
    // The newest items are last, so keep the tail and all changes visible.
    let changed = items.iter().position(|(change, _)| *change != ItemDiff::Unchanged).unwrap_or(items.len());
    let hidden = items.len().saturating_sub(VISIBLE_ITEMS).min(changed);
    let (first, last) = items.split_at(hidden);
    let render_item = |(change, item): &(ItemDiff, &Value)| {
        let content = if has_objects { render(item, lang) } else { render_cell(item, lang) };
        match change {
            ItemDiff::Unchanged => html! { <span class="part">{ content }</span> },
            ItemDiff::Added => {
                html! { <ins class="part"><span class="visually-hidden">{ strings::ADDED.get(lang) }</span>{ content }</ins> }
            }
            ItemDiff::Removed => {
                html! { <del class="part"><span class="visually-hidden">{ strings::REMOVED.get(lang) }</span>{ content }</del> }
            }
        }
    };
    html! {
        <>
            { collapsed(first.len(), lang, || {
                let recent = &first[first.len().saturating_sub(MAX_COLLAPSED_ITEMS)..];
                html! { <span {class}>{ for recent.iter().map(render_item) }</span> }
            }) }
            <span {class}>{ for last.iter().map(render_item) }</span>
            if items.is_empty() { <span class="scalar">{ strings::EMPTY.get(lang) }</span> }
        </>
    }
}

/// Renders an array item. A pair is shown as a key and value, such as an epoch and its entry.
fn render_cell(item: &Value, lang: Lang) -> Html {
    match item {
        Value::Array(pair) => match pair.as_slice() {
            [key, value] if is_scalar(key) => html! {
                <span class="cell"><i>{ format_scalar(key, lang) }</i>{ summarize(value, lang) }</span>
            },
            _ => html! { <span class="cell">{ summarize(item, lang) }</span> },
        },
        other => html! { <span class="cell">{ summarize(other, lang) }</span> },
    }
}

/// Renders an object's entries, collapsing all but the first few.
fn render_object(map: &Map<String, Value>, old: Option<&Map<String, Value>>, lang: Lang) -> Html {
    let lines = |skip: usize, take: usize| {
        let lines = map.iter().skip(skip).take(take);
        lines
            .map(|(key, value)| render_entry(key, value, old.map(|old| old.get(key)), lang))
            .collect::<Html>()
    };
    let hidden = map.len().saturating_sub(VISIBLE_LINES);
    let removed = old.into_iter().flatten().filter(|(key, _)| !map.contains_key(*key));
    html! {
        <>
            <span class="lines">
                { lines(0, VISIBLE_LINES) }
                { for removed.map(|(key, value)| html! {
                    <del class="line"><span class="visually-hidden">{ strings::REMOVED.get(lang) }</span><i>{ key }</i><span>{ summarize(value, lang) }</span></del>
                }) }
            </span>
            { collapsed(hidden, lang, || html! { <span class="lines">{ lines(VISIBLE_LINES, hidden.min(MAX_COLLAPSED_ITEMS)) }</span> }) }
        </>
    }
}

/// Renders one object entry. Nested values are collapsible.
fn render_entry(key: &str, value: &Value, previous: Option<Option<&Value>>, lang: Lang) -> Html {
    let is_new = previous == Some(None);
    let previous = previous.flatten();
    let class = classes!(
        "line",
        is_new.then_some("new"),
        previous.is_some_and(|previous| previous != value).then_some("now")
    );
    let is_nested = match value {
        Value::Array(items) => items.iter().any(|item| !is_scalar(item)),
        Value::Object(map) => !map.is_empty(),
        _ => false,
    };
    html! {
        <span {class}>
            <i>{ key.to_owned() }</i>
            if is_nested {
                <details class="fold" open={true}><summary>{ summarize(value, lang) }</summary>{ render_diff(value, previous, lang) }</details>
            } else {
                <span>{ render_diff(value, previous, lang) }</span>
            }
        </span>
    }
}

/// Renders an object of uniform objects, one per row.
fn render_table(map: &Map<String, Value>, previous: Option<&Value>, lang: Lang) -> Html {
    let columns = table_columns(map.values()).unwrap_or_default();
    let old = |row: &str| previous.map(|previous| previous.get(row).unwrap_or(&Value::Null));
    let cell = |row: &str, key: &str, value: &Value| {
        let previous = old(row).map(|row| row.get(key).unwrap_or(&Value::Null));
        let class = previous.is_some_and(|previous| previous != value).then_some("now");
        html! { <td {class}>{ render_diff(value, previous, lang) }</td> }
    };
    let row = |(name, value): (&String, &Value)| {
        html! {
            <tr><th scope="row">{ name }</th>{ for columns.iter().map(|key| cell(name, key, &value[*key])) }</tr>
        }
    };
    let rows = |skip: usize, take: usize| {
        html! {
            <table class="value-table">
                <thead><tr><td></td>{ for columns.iter().map(|key| html! { <th scope="col">{ *key }</th> }) }</tr></thead>
                <tbody>{ for map.iter().skip(skip).take(take).map(row) }</tbody>
            </table>
        }
    };
    let hidden = map.len().saturating_sub(VISIBLE_LINES);
    html! { <>{ rows(0, VISIBLE_LINES) }{ collapsed(hidden, lang, || rows(VISIBLE_LINES, hidden.min(MAX_COLLAPSED_ITEMS))) }</> }
}

/// Renders collapsed content under its item count.
fn collapsed(hidden: usize, lang: Lang, content: impl FnOnce() -> Html) -> Html {
    if hidden == 0 {
        return html! {};
    }
    let more = fill!(strings::MORE, lang, count = format_thousands(hidden as u64));
    let omitted = hidden.saturating_sub(MAX_COLLAPSED_ITEMS);
    html! {
        <details class="fold">
            <summary>{ more }</summary>
            if omitted > 0 { <span class="scalar">{ "… " }{ format_count(omitted, lang) }</span> }
            { content() }
        </details>
    }
}
