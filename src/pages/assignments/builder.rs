//! The form in which a teacher picks an assignment's items.

use faultscope_assignment::{Assignment, Item, ItemKind, MAX_ITEMS, Place, TaskList, assignable_items};
use faultscope_catalogue::{self as catalogue, LAB_SUMMARIES};
use faultscope_program_check::FaultLevel;

use super::content::{lesson_text, use_labs, use_task_list};
use super::widgets::{alert, button, filter_map};
use crate::platform::storage;
use crate::prelude::*;

/// The storage key of the draft, which has its title on the first line and then one item per line.
const DRAFT_KEY: &str = "faultscope.assignment-draft";
const MAX_QUESTIONS_PER_SKILL: u8 = 20;

/// The state of the form. It outlasts the page, so that a teacher can come back to correct an assignment.
#[derive(Clone)]
struct Draft {
    title: String,
    items: Vec<Item>,
}

enum Edit {
    Title(String),
    Toggle(Item),
    Replace(Item),
    Clear,
}

impl Draft {
    fn load() -> Self {
        let text = storage::get_item(DRAFT_KEY).unwrap_or_default();
        let mut lines = text.lines();
        Self {
            title: lines.next().unwrap_or_default().to_owned(),
            items: lines.filter_map(Item::parse).collect(),
        }
    }

    fn position(&self, item: &Item) -> Option<usize> {
        self.items.iter().position(|chosen| chosen.has_topic_of(item))
    }

    /// Opens the teacher's page of a new assignment.
    fn publish(&self, lang: Lang) -> Result<(), String> {
        let id = getrandom::u32().map_err(|error| error.to_string())?;
        let title = Some(self.title.trim()).filter(|title| !title.is_empty());
        let assignment =
            Assignment::new(id, title.unwrap_or(strings::BUILDER_UNTITLED.get(lang)), self.items.clone());
        route::navigate(&Place::teacher(&assignment.map_err(|error| error.message(lang))?, &[]));
        Ok(())
    }
}

impl Reducible for Draft {
    type Action = Edit;

    fn reduce(self: Rc<Self>, edit: Edit) -> Rc<Self> {
        let Self { mut title, mut items } = Self::clone(&self);
        match edit {
            Edit::Title(text) => title = text,
            Edit::Toggle(item) if let Some(index) = self.position(&item) => _ = items.remove(index),
            Edit::Replace(item) if let Some(index) = self.position(&item) => items[index] = item,
            Edit::Toggle(item) | Edit::Replace(item) => items.push(item),
            Edit::Clear => (title, items) = Default::default(),
        }
        storage::set_item(
            DRAFT_KEY,
            items.iter().fold(title.clone(), |text, item| format!("{text}\n{item}")),
        );
        Self { title, items }.into()
    }
}

/// Properties of [`Builder`].
#[derive(PartialEq, Properties)]
pub(super) struct BuilderProps {
    pub(super) lang: Lang,
}

/// The items of one lab beside those chosen so far.
#[component]
pub(super) fn Builder(props: &BuilderProps) -> Html {
    let (lang, draft, error) = (props.lang, use_reducer(Draft::load), use_state(|| None));
    let lab = use_state(|| LAB_SUMMARIES.first().unwrap_or(&catalogue::CODING_LAB).id.to_owned());
    let placeholder = use_labs(vec![(*lab).clone()], lang);
    let offered = use_memo(((*lab).clone(), placeholder.is_none()), |(id, _)| {
        catalogue::lab(id).map(|lab| assignable_items(lab, &lesson_text)).unwrap_or_default()
    });
    // The numbers of questions are left out, so that the list stays editable while their total is too large.
    let one_question = |item: &Item| match item.kind {
        ItemKind::Skill(_) => Item { kind: ItemKind::Skill(1), ..item.clone() },
        _ => item.clone(),
    };
    let shown = draft.items.iter().take(MAX_ITEMS).map(one_question).collect();
    let list = use_task_list(Assignment::new(0, "", shown).ok(), lang);
    let on_edit = callback!([dispatcher = draft.dispatcher(), set_error = error.setter()], move |edit| {
        set_error.set(None);
        dispatcher.dispatch(edit);
    });
    let oninput = on_edit.reform(|it: InputEvent| Edit::Title(field_value(&it)));
    let (current, set_error, set_lab) = (draft.clone(), error.setter(), lab.setter());
    let publish = Callback::from(move |_| set_error.set(current.publish(lang).err()));
    let labs =
        catalogue::all_summaries().map(|it| (it.id.to_owned(), it.title.get(lang).to_owned())).collect();
    html! {
        <div class="builder">
            <div>
                { select(strings::BUILDER_LAB.get(lang), labs, &lab, &Callback::from(move |id| set_lab.set(id))) }
                { placeholder.unwrap_or_else(|| offered_items(&offered, &draft, lang, &on_edit)) }
            </div>
            <div class="chosen">
                <label for="assignment-title">{ strings::BUILDER_TITLE.get(lang) }</label>
                <input id="assignment-title" class="field" type="text" value={draft.title.clone()} {oninput}
                    maxlength={Assignment::MAX_TITLE_CHARS.to_string()} placeholder={strings::BUILDER_UNTITLED.get(lang)} />
                if draft.items.is_empty() {
                    <p class="note">{ strings::BUILDER_EMPTY.get(lang) }</p>
                } else {
                    { list.map_or_else(|placeholder| placeholder, |list| chosen_items(&list, &draft, lang, &on_edit)) }
                }
                <div class="button-row">
                    { button("btn primary create-link", strings::BUILDER_CREATE.get(lang), publish) }
                    { button("btn", strings::BUILDER_CLEAR.get(lang), on_edit.reform(|_| Edit::Clear)) }
                </div>
                { alert((*error).clone()) }
            </div>
        </div>
    }
}

/// Renders a labelled menu of `(value, text)` options.
fn select(label: &str, options: Vec<(String, String)>, current: &str, on_change: &Callback<String>) -> Html {
    let onchange = on_change.reform(|event: Event| field_value(&event));
    let option = |(value, text): (String, String)| html! { <option selected={value == current} value={value.clone()}>{ text }</option> };
    html! { <label class="menu-field">{ label }<select class="field" {onchange}>{ for options.into_iter().map(option) }</select></label> }
}

fn offered_items(
    offered: &[(Item, LocalizedText)],
    draft: &Draft,
    lang: Lang,
    on_edit: &Callback<Edit>,
) -> Html {
    let checkbox = |(item, title): &(Item, LocalizedText)| {
        let (checked, name, item) = (draft.position(item).is_some(), item.to_string(), item.clone());
        let onchange = on_edit.reform(move |_| Edit::Toggle(item.clone()));
        html! { <label><input type="checkbox" {name} {checked} {onchange} />{ title.get(lang) }</label> }
    };
    let group = |items: &[(Item, LocalizedText)]| {
        let legend = match items[0].0.kind {
            ItemKind::Skill(_) => strings::BUILDER_SKILLS,
            ItemKind::Lesson => strings::BUILDER_LESSONS,
            ItemKind::Exercise => strings::BUILDER_EXERCISES,
            ItemKind::Challenge(_) => strings::BUILDER_CHALLENGES,
        };
        html! { <fieldset><legend>{ legend.get(lang) }</legend>{ for items.iter().map(checkbox) }</fieldset> }
    };
    offered.chunk_by(|(one, _), (other, _)| one.kind == other.kind).map(group).collect()
}

fn chosen_items(list: &TaskList, draft: &Draft, lang: Lang, on_edit: &Callback<Edit>) -> Html {
    let entries = draft.items.iter().zip(&list.items).map(|(item, loaded)| {
        let (removed, title) = (item.clone(), loaded.title.get(lang));
        let onclick = on_edit.reform(move |_| Edit::Toggle(removed.clone()));
        html! {
            <li key={format!("{}.{}.{:?}", item.lab, item.id, std::mem::discriminant(&item.kind))}>
                <div><span class="muted">{ loaded.lab.title.get(lang) }</span><p>{ title }</p>{ item_options(item, lang, on_edit) }</div>
                <button type="button" class="btn" {onclick} aria-label={fill!(strings::BUILDER_REMOVE, lang, title)}>{ "×" }</button>
            </li>
        }
    });
    html! { <ol class="item-list">{ for entries }</ol> }
}

/// Renders the menu for a skill's number of questions or a challenge's fault level.
fn item_options(item: &Item, lang: Lang, on_edit: &Callback<Edit>) -> Html {
    let option = |kind, text: String| (Item { kind, ..item.clone() }.to_string(), text);
    let (label, options) = match item.kind {
        ItemKind::Skill(_) => {
            let counts =
                (1..=MAX_QUESTIONS_PER_SKILL).map(|count| option(ItemKind::Skill(count), count.to_string()));
            (strings::BUILDER_COUNT, counts.collect())
        }
        ItemKind::Challenge(_) => {
            let levels = FaultLevel::ALL
                .map(|level| option(ItemKind::Challenge(level), level.title().get(lang).into()));
            (strings::BUILDER_LEVEL, levels.into())
        }
        ItemKind::Lesson | ItemKind::Exercise => return Html::default(),
    };
    let on_change = filter_map(on_edit, |value: String| Item::parse(&value).map(Edit::Replace));
    select(label.get(lang), options, &item.to_string(), &on_change)
}
