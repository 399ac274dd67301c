//! A disclosure that downloads a lab's questions, as `faultscope quiz` writes them.

use std::ops::Range;
use std::pin::pin;

use faultscope_catalogue::skills;
use faultscope_practice::export::Quiz;

use crate::platform::slices::Job;
use crate::platform::{files, styles};
use crate::prelude::*;

/// The greatest number of questions per skill.
const MAX_COUNT: u64 = 100;

#[derive(Properties)]
pub(crate) struct QuizExportProps {
    pub(crate) lab: &'static Lab,
    pub(crate) lang: Lang,
}

impl PartialEq for QuizExportProps {
    fn eq(&self, other: &Self) -> bool {
        (self.lab.id, self.lang) == (other.lab.id, other.lang)
    }
}

#[derive(Clone, Copy, PartialEq)]
enum Format {
    Worksheet,
    Key,
    Moodle,
}

impl Format {
    const fn id(self) -> &'static str {
        match self {
            Self::Worksheet => "worksheet",
            Self::Key => "key",
            Self::Moodle => "moodle",
        }
    }
}

/// What the user has entered.
#[derive(Clone)]
struct Form {
    /// A skill's id, or empty for all skills.
    skill: String,
    count: String,
    first_seed: String,
}

impl Form {
    fn seeds(&self, lang: Lang) -> Result<Range<u64>, String> {
        let count = self.count.trim().parse().ok().filter(|count| (1..=MAX_COUNT).contains(count));
        let count: u64 = count.ok_or_else(|| fill!(strings::QUIZ_BAD_COUNT, lang, max = MAX_COUNT))?;
        let first = self.first_seed.trim().parse::<u32>().map(u64::from);
        let first = first.map_err(|_| fill!(strings::QUIZ_BAD_SEED, lang, max = u32::MAX))?;
        Ok(first..first + count)
    }

    async fn download(&self, lab: &'static Lab, format: Format, lang: Lang) -> Result<(), String> {
        let has_one = skills(lab.id).iter().any(|skill| skill.id == self.skill);
        let chosen = skills(lab.id).iter().filter(|skill| !has_one || skill.id == self.skill);
        let quiz = Quiz::generate(lab, chosen, self.seeds(lang)?).await.map_err(|error| error.to_string())?;
        let (extension, text) = match format {
            Format::Worksheet => ("html", quiz.worksheet(lang).await),
            Format::Key => ("html", quiz.key(lang).await),
            Format::Moodle => ("xml", quiz.moodle_xml(lang).await.map_err(|error| error.to_string())?),
        };
        let name = format!("{}-{}.{extension}", lab.id, format.id());
        files::download_text(&name, &format!("text/{extension}"), &text)
            .map_err(|_| strings::DOWNLOAD_BLOCKED.get(lang).to_owned())
    }
}

/// The form that exports questions.
#[function_component]
pub(crate) fn QuizExport(props: &QuizExportProps) -> Html {
    styles::adopt("quiz-export", include_str!("../../static/css/quiz-export.css"));
    let QuizExportProps { lab, lang } = *props;
    let form = use_state(|| Form { skill: String::new(), count: "2".to_owned(), first_seed: "0".to_owned() });
    let error = use_state(|| None::<String>);
    let running = use_state_eq(|| None::<Format>);
    let button = |format: Format, label: &'static str| {
        let is_busy = *running == Some(format);
        let (form, error, running) = (form.clone(), error.setter(), running.setter());
        let onclick = move |_: MouseEvent| {
            if is_busy {
                return;
            }
            let (form, error, running) = (Form::clone(&form), error.clone(), running.clone());
            running.set(Some(format));
            spawn_local(async move {
                let saved = Job::default().run(pin!(form.download(lab, format, lang))).await;
                running.set(None);
                error.set(saved.and_then(Result::err));
            });
        };
        html! {
            <button type="button" class="btn" data-export={format.id()} aria-busy={is_busy.then_some("true")} {onclick}>{ label }</button>
        }
    };
    html! {
        <details class="quiz-export">
            <summary>{ strings::QUIZ_EXPORT.get(lang) }</summary>
            <div class="quiz-fields">
                { skill_field(&form, lab, lang) }
                { number_field(&form, strings::QUIZ_COUNT.get(lang), &form.count, |form, text| form.count = text) }
                { number_field(&form, strings::QUIZ_FIRST_SEED.get(lang), &form.first_seed, |form, text| form.first_seed = text) }
            </div>
            <div class="quiz-formats">
                { button(Format::Worksheet, strings::QUIZ_WORKSHEET.get(lang)) }
                { button(Format::Key, strings::QUIZ_KEY.get(lang)) }
                { button(Format::Moodle, strings::QUIZ_MOODLE.get(lang)) }
            </div>
            if let Some(error) = &*error { <p class="bad" role="alert">{ error }</p> }
            <p class="help">{ strings::QUIZ_HELP.get(lang) }</p>
        </details>
    }
}

fn skill_field(form: &UseStateHandle<Form>, lab: &Lab, lang: Lang) -> Html {
    let option = |id: &'static str, title: &'static str| html! { <option value={id} selected={form.skill == id}>{ title }</option> };
    let form = form.clone();
    let onchange = move |event: Event| {
        form.set(Form { skill: field_value(&event), ..Form::clone(&form) });
    };
    html! {
        <label key={lab.id}>
            <span class="help">{ strings::QUIZ_SKILLS.get(lang) }</span>
            <select class="field" {onchange}>
                { option("", strings::QUIZ_ALL_SKILLS.get(lang)) }
                { for skills(lab.id).iter().map(|skill| option(skill.id, skill.title.get(lang))) }
            </select>
        </label>
    }
}

fn number_field(
    form: &UseStateHandle<Form>,
    label: &'static str,
    value: &str,
    set: fn(&mut Form, String),
) -> Html {
    let form = form.clone();
    let oninput = move |event: InputEvent| {
        let mut edited = Form::clone(&form);
        set(&mut edited, field_value(&event));
        form.set(edited);
    };
    html! {
        <label>
            <span class="help">{ label }</span>
            <input class="field" type="text" inputmode="numeric" autocomplete="off" value={value.to_owned()} {oninput} />
        </label>
    }
}
