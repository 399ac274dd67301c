//! The first page of *Practice* in a lab with puzzles: those, and then its skills.

use faultscope_controller::practice::Round;
use faultscope_lab::LessonSource;
use faultscope_practice::ChoiceState;

use super::skill_list::skill_cells;
use crate::components::question::state_badge;
use crate::prelude::*;
use crate::state::progress;

/// Renders both lists for the lab of `round`. The first unsolved puzzle stands out.
pub(super) fn view(round: &Round, lang: Lang) -> Html {
    let lab = round.lab;
    let solved = progress::completed_lessons();
    let streaks = progress::streaks();
    let next = lab.puzzles.iter().map(|puzzle| puzzle.id).find(|id| !solved.contains(lab, id));
    let row = |puzzle: &LessonSource| {
        let is_next = next == Some(puzzle.id);
        html! {
            <li>
                <a class="skill" href={format!("#{}/{}", lab.id, puzzle.id)} aria-current={is_next.then_some("step")}>
                    <span>{ puzzle.title.get(lang) }</span>
                    if solved.contains(lab, puzzle.id) {
                        <small class="is-complete">{ strings::PRACTICE_SOLVED.get(lang) }</small>{ state_badge(ChoiceState::Right) }
                    } else if is_next {
                        <b>{ strings::PRACTICE_START.get(lang) }</b>
                    }
                </a>
            </li>
        }
    };
    html! {
        <main class="practice-overview">
            <section>
                <h2>{ strings::PRACTICE_PUZZLES.get(lang) }</h2>
                <p>{ strings::PRACTICE_PUZZLES_LEAD.get(lang) }</p>
                <ol class="skill-list">{ for lab.puzzles.iter().map(row) }</ol>
                <p>{ strings::PRACTICE_OTHER_RULES.get(lang) }</p>
            </section>
            <section>
                <h2>{ strings::PRACTICE_QUESTIONS.get(lang) }</h2>
                <p>{ strings::PRACTICE_QUESTIONS_LEAD.get(lang) }</p>
                <ul class="skill-list">
                    for skill in faultscope_catalogue::skills(lab.id) {
                        <li><a class="skill" href={format!("#{}", round.link_to(skill))}>{ skill_cells(skill, streaks.get(lab.id, skill.id), lang) }</a></li>
                    }
                </ul>
            </section>
        </main>
    }
}
