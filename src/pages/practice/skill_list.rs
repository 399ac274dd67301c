//! The current streak, and the tools of the *Practice* page: the lab's skills and the links below them.

use faultscope_catalogue::LabSummary;
use faultscope_controller::practice::{Round, Streak, Streaks};
use faultscope_controller::url;
use faultscope_controller::view::lab_link::Destination;
use faultscope_practice::{ChoiceState, STREAK_TO_COMPLETE, Skill, setup, text};

use super::header::QuestionLink;
use crate::components::lab_link::lab_link;
use crate::components::question::state_badge;
use crate::components::quiz_export::QuizExport;
use crate::extensions;
use crate::hooks::Slot;
use crate::prelude::*;
use crate::state::progress;

/// Renders everything below a question's buttons. `on_open` receives the fragment of a chosen skill.
pub(super) fn footer(
    lab: &'static LabSummary,
    round: &Round,
    lang: Lang,
    on_open: &Callback<String>,
) -> Html {
    let streaks = progress::streaks();
    let open = |skill: &Skill| {
        let link = round.link_to(skill);
        on_open.reform(move |_: MouseEvent| link.to_string())
    };
    html! {
        <>
            { setup_link(round, lang) }
            <div class="practice-status" role="status">{ status(round, &streaks, lang, &open) }</div>
            <div class="skills-header">
                <h3 class="label">{ strings::PRACTICE_SKILLS.get(lang) }</h3>
                <span class="muted">{ text!(strings::PRACTICE_GOAL, total = STREAK_TO_COMPLETE).get(lang) }</span>
            </div>
            <ul class="skill-list">
                for skill in faultscope_catalogue::skills(lab.id) {
                    { skill_row(skill, streaks.get(lab.id, skill.id), skill.id == round.skill.id, lang, open(skill)) }
                }
            </ul>
            <details class="practice-tools">
                <summary>{ strings::PRACTICE_TOOLS.get(lang) }</summary>
                <div class="practice-links">{ links(lab, round, lang) }</div>
            </details>
        </>
    }
}

/// Renders the link that opens an answered question as a setup. An embed opens it in a new tab.
fn setup_link(round: &Round, lang: Lang) -> Option<Html> {
    let spec = round.question.replay.setup.as_ref().filter(|_| round.response.is_some())?;
    let fragment = url::fragment(&format!("{}{spec}", setup::LINK_PREFIX));
    let target = host::is_embedded().then_some("_blank");
    let href = if target.is_some() { route::base_url() + &fragment } else { fragment };
    Some(
        html! { <a class="text-btn question-setup" {href} {target} rel="noopener">{ strings::PRACTICE_AS_SETUP.get(lang) }</a> },
    )
}

/// Says that the question does not count, or that the skill is complete and which one is next.
fn status(
    round: &Round,
    streaks: &Streaks,
    lang: Lang,
    open: &dyn Fn(&Skill) -> Callback<MouseEvent>,
) -> Html {
    if round.is_repeat {
        return strings::PRACTICE_REPEAT.get(lang).into();
    }
    let Some(streak) = streaks.get(round.lab.id, round.skill.id).filter(|_| round.response.is_some()) else {
        return Html::default();
    };
    match streaks.first_incomplete(round.lab.id) {
        _ if streak.count < STREAK_TO_COMPLETE => {
            html! { <span class="visually-hidden">{ text!(strings::PRACTICE_IN_A_ROW, count = streak.count).get(lang) }</span> }
        }
        None => html! { <b>{ strings::PRACTICE_ALL_COMPLETE.get(lang) }</b> },
        Some(next) => html! {
            <>
                <b>{ strings::PRACTICE_COMPLETE.get(lang) }</b>
                <button type="button" class="text-btn" onclick={open(next)}>{ text!(strings::PRACTICE_NEXT_SKILL, skill = next.title).get(lang) }</button>
            </>
        },
    }
}

/// Renders the streak of the question's skill.
pub(super) fn streak(round: &Round, lang: Lang) -> Html {
    let count = progress::streaks().get(round.lab.id, round.skill.id).unwrap_or_default().count;
    let label = text!(strings::PRACTICE_IN_A_ROW, count).get(lang).to_owned();
    html! { <span class="streak" role="img" title={label.clone()} aria-label={label}>{ badges(count) }</span> }
}

fn badges(count: u8) -> Html {
    let badge = |index| state_badge(if index < count { ChoiceState::Right } else { ChoiceState::Unselected });
    (0..STREAK_TO_COMPLETE).map(badge).collect()
}

fn skill_row(
    skill: &Skill,
    streak: Option<Streak>,
    is_current: bool,
    lang: Lang,
    onclick: Callback<MouseEvent>,
) -> Html {
    html! {
        <li>
            <button type="button" class="skill" data-skill={skill.id} aria-current={is_current.then_some("true")} {onclick}>
                { skill_cells(skill, streak, lang) }
            </button>
        </li>
    }
}

/// Renders a skill's title and streak.
pub(super) fn skill_cells(skill: &Skill, streak: Option<Streak>, lang: Lang) -> Html {
    let Streak { count, is_complete } = streak.unwrap_or_default();
    let summary = match streak {
        None => text!(strings::PRACTICE_NOT_TRIED),
        _ if is_complete => text!(strings::PRACTICE_DONE),
        _ => text!(strings::PRACTICE_STREAK, count, total = STREAK_TO_COMPLETE),
    };
    html! {
        <>
            <span>{ skill.title.get(lang) }</span>
            { badges(count) }
            <small class={classes!(is_complete.then_some("is-complete"))}>{ summary.get(lang) }</small>
        </>
    }
}

/// Renders the links to other pages. An embed opens them in a new tab, and has none for teachers.
fn links(lab: &'static LabSummary, round: &Round, lang: Lang) -> Html {
    let external = |path: String, label: Html| {
        html! { <a class="text-btn" href={route::base_url() + &path} target="_blank" rel="noopener">{ label }</a> }
    };
    let lesson = round.lab.lessons.iter().find(|lesson| lesson.id == round.skill.lesson).map(|lesson| {
        let label = text!(strings::PRACTICE_REVIEW, lesson = lesson.title).get(lang).into();
        let to = Destination::Lesson(lesson.id.to_owned());
        if host::is_embedded() {
            external(to.url(lab.id), label)
        } else {
            lab_link(lab.id, to, "text-btn", label)
        }
    });
    let link = round.link().to_string();
    html! {
        <>
            { for lesson }
            <div><QuestionLink key={link.clone()} link={link.clone()} omits_answer={round.response.is_some()} {lang} /></div>
            if host::is_embedded() {
                { external(url::fragment(&link), strings::OPEN_FULL_PAGE.get(lang).into()) }
            } else {
                { for extensions::fill(Slot::PracticeLinks, lang) }
                <QuizExport lab={round.lab} {lang} />
            }
        </>
    }
}
