//! The form in which a teacher picks an assignment's items.

use faultscope_assignment::{Assignment, AssignmentRoute, Item, ItemKind, MAX_ITEMS, Offer, TaskList};
use faultscope_catalogue as catalogue;
use faultscope_controller::site_content::course_labs;
use faultscope_practice::Text;
use faultscope_program_check::FaultLevel;
use faultscope_store::{Document, Kind};

use super::content::{lesson_text, use_labs, use_task_list};
use super::widgets::{alert, button, filter_map, item_topic};
use crate::components::earlier_versions::earlier_versions;
use crate::prelude::*;
use crate::state::work;

/// The draft, which has its title on the first line and then one item per line.
pub(crate) const DRAFT: Kind<Document> = Kind::new("assignment-draft");
const MAX_QUESTIONS_PER_SKILL: u8 = 20;

/// The state of the form. It outlasts the page, so that a teacher can come back to correct an assignment.
#[derive(Clone)]
struct Draft {
    title: String,
    items: Vec<Item>,
}

/// The fragment of the offer whose preview is open, and that preview.
type OpenPreview = Option<(String, Vec<Text>)>;

enum Edit {
    Title(String),
    Toggle(Item),
    Replace(Item),
    Clear,
}

impl Draft {
    fn parse(text: &str) -> Self {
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
        route::navigate(&AssignmentRoute::teacher(&assignment.map_err(|error| error.message(lang))?, &[]));
        Ok(())
    }

    /// Returns the stored form after an edit.
    fn edited(&self, edit: Edit) -> String {
        let Self { mut title, mut items } = self.clone();
        match edit {
            Edit::Title(text) => title = text,
            Edit::Toggle(item) if let Some(index) = self.position(&item) => _ = items.remove(index),
            Edit::Replace(item) if let Some(index) = self.position(&item) => items[index] = item,
            Edit::Toggle(item) | Edit::Replace(item) => items.push(item),
            Edit::Clear => (title, items) = Default::default(),
        }
        items.iter().fold(title, |text, item| format!("{text}\n{item}"))
    }
}

/// Properties of [`Builder`].
#[derive(PartialEq, Properties)]
pub(super) struct BuilderProps {
    pub(super) lang: Lang,
    /// The id of the lab to show first. By default, that is the first of the course.
    pub(super) lab: Option<String>,
}

/// The items of one lab beside those chosen so far.
#[component]
pub(super) fn Builder(props: &BuilderProps) -> Html {
    let lang = props.lang;
    work::use_changes();
    let stored = work::read(&DRAFT, "");
    let draft = Draft::parse(stored.text().unwrap_or_default());
    let error = use_state(|| None);
    let lab = use_state(|| props.lab.as_deref().or(course_labs().next()).unwrap_or_default().to_owned());
    let previewed = use_state(|| None);
    let placeholder = use_labs(vec![(*lab).clone()], lang);
    let offered = use_memo(((*lab).clone(), placeholder.is_none()), |(id, _)| {
        catalogue::lab(id).map(|lab| Offer::all(lab, &lesson_text)).unwrap_or_default()
    });
    // The numbers of questions are left out, so that the list stays editable while their total is too large.
    let one_question = |item: &Item| match item.kind {
        ItemKind::Skill(_) => Item { kind: ItemKind::Skill(1), ..item.clone() },
        _ => item.clone(),
    };
    let shown = draft.items.iter().take(MAX_ITEMS).map(one_question).collect();
    let list = use_task_list(Assignment::new(0, "", shown).ok(), lang);
    // Setting the error also renders the changed draft.
    let on_edit = callback!([set_error = error.setter()], move |edit| {
        work::edit(&DRAFT, "", |stored| {
            let base = stored.text().unwrap_or_default().to_owned();
            stored.edit(&base, Draft::parse(&base).edited(edit), work::now_ms());
        });
        set_error.set(None);
    });
    let on_restore = callback!([set_error = error.setter()], move |text| {
        work::edit(&DRAFT, "", |stored| stored.replace(text, work::now_ms()));
        set_error.set(None);
    });
    let oninput = on_edit.reform(|it: InputEvent| Edit::Title(field_value(&it)));
    let current = draft.clone();
    let set_error = error.setter();
    let set_lab = lab.setter();
    let publish = Callback::from(move |draft: Draft| set_error.set(draft.publish(lang).err()));
    let labs = course_labs().filter_map(|id| catalogue::all_summaries().find(|it| it.id == id));
    let labs = labs
        .chain(&catalogue::CODING_LAB)
        .map(|it| (it.id.to_owned(), it.title.get(lang).to_owned()))
        .collect();
    html! {
        <div class="builder">
            <div>
                { select(strings::BUILDER_LAB.get(lang), labs, &lab, &Callback::from(move |id| set_lab.set(id))) }
                if let Some(placeholder) = placeholder {
                    { placeholder }
                } else if let Some(lab) = catalogue::lab(&lab) {
                    { ready_assignment(lab, &offered, lang, &publish) }
                    { offer_groups(&offered, lang, &|offer| offer_row(offer, &draft, &previewed, lang, &on_edit)) }
                } else {
                    { alert(Some(fill!(strings::BUILDER_UNKNOWN_LAB, lang, id = lab.as_str()))) }
                }
            </div>
            <div class="chosen">
                <label for="assignment-title">{ strings::BUILDER_TITLE.get(lang) }</label>
                <input id="assignment-title" class="field" type="text" value={draft.title.clone()} {oninput}
                    maxlength={Assignment::MAX_TITLE_CHARS.to_string()} placeholder={strings::BUILDER_UNTITLED.get(lang)} />
                if draft.items.is_empty() {
                    <p class="note">{ strings::BUILDER_EMPTY.get(lang) }</p>
                } else {
                    { list.map_or_else(|placeholder| placeholder, |list| chosen_items(&list, &draft, lang, &on_edit)) }
                    <p class="help">{ strings::BUILDER_NOT_IN_ADDRESS.get(lang) }</p>
                }
                <div class="button-row">
                    { button("btn primary create-link", strings::BUILDER_CREATE.get(lang), publish.reform(move |_| current.clone())) }
                    { button("btn", strings::BUILDER_CLEAR.get(lang), on_edit.reform(|_| Edit::Clear)) }
                    { earlier_versions(stored.earlier(), lang, &on_restore) }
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

/// Renders the button that assigns a lab's core items, if it has any. It leaves the stored draft alone.
fn ready_assignment(lab: &Lab, offers: &[Offer], lang: Lang, publish: &Callback<Draft>) -> Html {
    let core = offers.iter().filter(|offer| offer.is_core);
    let minutes: usize = core.clone().filter_map(Offer::duration_minutes).sum();
    let items = core.flat_map(|offer| offer.items.clone()).collect();
    let ready = Draft { title: lab.title.get(lang).to_owned(), items };
    html! {
        if !ready.items.is_empty() {
            <div class="button-row">
                { button("btn primary use-ready", strings::BUILDER_READY.get(lang), publish.reform(move |_| ready.clone())) }
                <span>{ fill!(strings::BUILDER_READY_HELP, lang, minutes = minutes.next_multiple_of(5)) }</span>
            </div>
        }
    }
}

fn offer_groups(offers: &[Offer], lang: Lang, row: &dyn Fn(&Offer) -> Html) -> Html {
    let legend = |offer: &Offer| match offer.items[0].kind {
        ItemKind::Skill(_) => strings::BUILDER_SKILLS.get(lang),
        ItemKind::Lesson | ItemKind::Exercise => strings::BUILDER_LESSONS.get(lang),
        ItemKind::Puzzle => strings::BUILDER_PUZZLES.get(lang),
        ItemKind::Challenge(_) | ItemKind::Unknown => strings::BUILDER_CHALLENGES.get(lang),
    };
    let group = |offers: &[Offer]| html! { <fieldset><legend>{ legend(&offers[0]) }</legend>{ for offers.iter().map(row) }</fieldset> };
    offers.chunk_by(|one, other| legend(one) == legend(other)).map(group).collect()
}

fn offer_row(
    offer: &Offer,
    draft: &Draft,
    previewed: &UseStateHandle<OpenPreview>,
    lang: Lang,
    on_edit: &Callback<Edit>,
) -> Html {
    let checkbox = |item: &Item| {
        let label = match item.kind {
            ItemKind::Lesson | ItemKind::Skill(_) => strings::BUILDER_QUESTIONS,
            ItemKind::Exercise | ItemKind::Challenge(_) | ItemKind::Unknown => strings::BUILDER_EXERCISE,
            ItemKind::Puzzle => strings::BUILDER_PUZZLE,
        };
        let checked = draft.position(item).is_some();
        let name = item.to_string();
        let item = item.clone();
        let onchange = on_edit.reform(move |_| Edit::Toggle(item.clone()));
        html! { <label><input type="checkbox" {name} {checked} {onchange} />{ label.get(lang) }</label> }
    };
    let preview = previewed.as_ref().filter(|(fragment, _)| *fragment == offer.fragment);
    let to_open = preview.is_none().then(|| offer.clone());
    let previewed = previewed.setter();
    let onclick =
        move |_: MouseEvent| previewed.set(to_open.as_ref().map(|it| (it.fragment.clone(), it.preview())));
    html! {
        <div class="offer" role="group" aria-label={offer.title.get(lang)}>
            <p>{ offer.title.get(lang) }{ " " }if offer.is_core { <b>{ strings::BUILDER_CORE.get(lang) }</b> }</p>
            <span class="muted">{ offer.duration_minutes().map(|minutes| fill!(strings::BUILDER_MINUTES, lang, minutes)) }</span>
            <button type="button" aria-expanded={preview.is_some().to_string()} {onclick}>{ strings::BUILDER_PREVIEW.get(lang) }</button>
            { for offer.items.iter().map(checkbox) }
            if let Some((fragment, prompts)) = preview {
                <div class="offer-preview">
                    <ul class="bullets">{ for prompts.iter().map(|prompt| html! { <li>{ prompt.get(lang) }</li> }) }</ul>
                    <a href={format!("#{fragment}")} target="_blank">{ strings::BUILDER_TRY.get(lang) }</a>
                </div>
            }
        </div>
    }
}

fn chosen_items(list: &TaskList, draft: &Draft, lang: Lang, on_edit: &Callback<Edit>) -> Html {
    let entries = draft.items.iter().zip(&list.items).map(|(item, loaded)| {
        let removed = item.clone();
let title = loaded.title.get(lang);
        let onclick = on_edit.reform(move |_| Edit::Toggle(removed.clone()));
        html! {
            <li key={format!("{}.{}.{:?}", item.lab, item.id, std::mem::discriminant(&item.kind))}>
                <div>{ item_topic(loaded, lang) }<p>{ title }</p>{ item_options(item, lang, on_edit) }</div>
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
        ItemKind::Lesson | ItemKind::Exercise | ItemKind::Puzzle | ItemKind::Unknown => {
            return Html::default();
        }
    };
    let on_change = filter_map(on_edit, |value: String| Item::parse(&value).map(Edit::Replace));
    select(label.get(lang), options, &item.to_string(), &on_change)
}
