//! Generates two lessons from a naive variant's stored counterexample: one replays it, and the other
//! challenges the reader to cause the violation with the same fault budget.

use std::fmt::Write;

use faultscope_framework::analysis::counterexample::{MAX_STEPS, TAIL_US, Violation, stored_counterexample};
use faultscope_framework::analysis::verdict::evaluate_property;
use faultscope_framework::analysis::{assumptions, explain};
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::{Lang, LocalizedString, fill};
use faultscope_lab::{Lab, LessonSource, Variant, liveness_timeout_us};
use faultscope_sim::RunSpec;

use crate::{Lesson, MAX_UNTIL_US, Referee, is_free_action, strings};

/// The lesson that replays the stored counterexample.
pub static REPLAY_LESSON: LessonSource =
    LessonSource { id: "watch-it", title: strings::CHALLENGE_WATCH, is_core: false, text: "" };
/// The lesson that starts from the same run without its actions and sets the violation as the goal.
pub static CHALLENGE_LESSON: LessonSource =
    LessonSource { id: "break-it", title: strings::CHALLENGE_TRY, is_core: false, text: "" };

/// Returns the lessons generated for a variant: none if it is correct, and only the replay if it fails
/// without any action.
pub fn sources(variant: &dyn Variant) -> &'static [&'static LessonSource] {
    static BOTH: [&LessonSource; 2] = [&REPLAY_LESSON, &CHALLENGE_LESSON];
    match stored_counterexample(variant) {
        Some(run) if run.actions.is_empty() => &BOTH[..1],
        Some(_) => &BOTH,
        None => &[],
    }
}

/// Generates the lesson file for `source`, or returns `None` if it is not one of the variant's generated
/// lessons.
pub fn lesson_text(lab: &'static Lab, variant: &dyn Variant, source: &LessonSource) -> Option<String> {
    if !sources(variant).iter().any(|known| known.id == source.id) {
        return None;
    }
    let run = stored_counterexample(variant)?;
    // A violation before the first action would make a trivial goal.
    let violation =
        Violation::find(lab, &run, run.actions.first().map_or(0, |scheduled| scheduled.time.at_us))?;
    let mut text =
        format!("lesson {}\ntitle\n{}", source.id, per_language("  ", |lang| source.title.get(lang).into()));
    if source.id == REPLAY_LESSON.id {
        write_replay(&violation, &run, &mut text).ok()?;
    } else {
        write_challenge(&violation, run, &mut text).ok()?;
    }
    Some(text)
}

/// Returns the referee of a lesson's goal. Only the generated challenge has one.
pub fn referee(lesson: &Lesson) -> Option<Referee> {
    (lesson.id == CHALLENGE_LESSON.id).then_some(objection)
}

/// Explains why a run that violates property `id` at `at_us` does not show the variant's flaw: it leaves the
/// assumptions, or it also breaks the closest correct variant that withstands the stored counterexample.
pub fn objection(session: &Session, id: &str, at_us: u64) -> Option<LocalizedString> {
    let lab = session.lab();
    let stored = stored_counterexample(session.variant())?;
    let mut submitted = session.spec_without_cursor();
    submitted.actions.retain(|scheduled| scheduled.time.at_us <= at_us);
    let stored_session = Session::at_start(lab, &stored).ok()?;
    let session = Session::at_start(lab, &submitted).ok()?;
    let needed = assumptions::violations(&stored_session, u64::MAX);
    let mut outside = assumptions::violations(&session, u64::MAX);
    outside.retain(|violation| !needed.contains(violation));
    if !outside.is_empty() {
        return Some(LocalizedString::from_fn(&|lang| {
            let summary = assumptions::summarize(&outside, lang).unwrap_or_default();
            fill!(strings::CHALLENGE_OUTSIDE, lang, summary)
        }));
    }

    // The first correct variant that can take the run decides. If the run breaks it too, it shows nothing about the flaw.
    let stored_us = stored.actions.last().map_or(0, |scheduled| scheduled.time.at_us) + TAIL_US;
    let candidates = explain::closest_correct_variants(&stored_session, stored_us);
    for correct in candidates.into_iter().filter_map(|variant| lab.variant(variant)) {
        let breaks = |run, until_us| is_violated_under(lab, correct, run, id, until_us);
        match breaks(&submitted, at_us) {
            Some(false) => return None,
            Some(true) if breaks(&stored, stored_us) == Some(false) => {
                return Some(LocalizedString::from_fn(&|lang| {
                    fill!(strings::CHALLENGE_BREAKS_CORRECT, lang, title = correct.info().title.get(lang))
                }));
            }
            _ => {}
        }
    }
    None
}

/// Replays `run` under `variant` a little past `until_us`, or until liveness is decided. Returns whether property
/// `id` is violated, or `None` if the variant lacks the property or cannot take the run's actions.
fn is_violated_under(
    lab: &'static Lab,
    variant: &dyn Variant,
    run: &RunSpec,
    id: &str,
    until_us: u64,
) -> Option<bool> {
    let mut session = Session::at_start(lab, &explain::with_variant(lab, run, variant.info().id)?).ok()?;
    let index = session.properties().iter().position(|property| property.id == id)?;
    session.advance(until_us + explain::DELAY_WINDOW_US, MAX_STEPS);
    if session.properties()[index].is_due() {
        session.advance(session.now_us() + liveness_timeout_us(variant, session.settings()), MAX_STEPS);
    }
    Some(evaluate_property(&session, &session.properties()[index]).is_violated())
}

/// Formats one line per language.
fn per_language(indent: &str, localize: impl Fn(Lang) -> String) -> String {
    Lang::ALL.iter().map(|&lang| format!("{indent}{}: {}\n", lang.code(), localize(lang))).collect()
}

/// Formats a predicate for the violation.
fn predicate(violation: &Violation) -> String {
    let id = violation.strings.id;
    if violation.is_liveness { format!("unmet {id}") } else { format!("broken {id}") }
}

fn write_replay(violation: &Violation, run: &RunSpec, text: &mut String) -> std::fmt::Result {
    let narration = |lang: Lang| {
        let finding = &violation.descriptions[Lang::ALL.iter().position(|known| *known == lang).unwrap_or(0)];
        fill!(strings::CHALLENGE_VIOLATED, lang, title = violation.strings.title.get(lang), finding)
    };
    // The run may be idle before its last action, so wait for the deadline itself.
    let predicate = if violation.is_liveness {
        format!("time >= {}us\n  assert due {}", violation.at_us, violation.strings.id)
    } else {
        predicate(violation)
    };
    write!(text, "run {run}\nstep\n  until {predicate}\n  pace slow\n{}", per_language("  ", narration))
}

fn write_challenge(violation: &Violation, mut run: RunSpec, text: &mut String) -> std::fmt::Result {
    let actions = std::mem::take(&mut run.actions);
    let narration = |lang: Lang| {
        let goal =
            if violation.is_liveness { strings::CHALLENGE_LIVENESS_GOAL } else { strings::CHALLENGE_GOAL };
        fill!(
            goal,
            lang,
            title = violation.strings.title.get(lang),
            sentence = violation.strings.description.get(lang)
        )
    };
    let within_us = violation.at_us.saturating_add(TAIL_US).min(MAX_UNTIL_US).next_multiple_of(1_000_000);
    write!(text, "run {run}\nstep\n  until time >= 1\n{}", per_language("  ", narration))?;
    write!(text, "  goal\n    reach {}\n    within {within_us}\n", predicate(violation))?;
    let mut verbs: Vec<&str> = actions.iter().map(|scheduled| scheduled.action.verb()).collect();
    verbs.retain(|verb| !is_free_action(verb));
    for (index, verb) in verbs.iter().enumerate() {
        if verbs[..index].contains(verb) {
            continue;
        }
        let count = verbs.iter().filter(|other| *other == verb).count();
        writeln!(text, "    allow {verb} {count}")?;
    }
    for scheduled in actions {
        writeln!(
            text,
            "    solve until time >= {}\n    solve do {}",
            scheduled.time.at_us, scheduled.action
        )?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use lab_ball::LAB;

    use super::*;
    use crate::{Lesson, Player};

    #[test]
    fn only_naive_variants_get_generated_lessons() {
        let [correct, naive] = ["again", "once"].map(|id| LAB.variant(id).unwrap());
        assert!(sources(correct).is_empty() && lesson_text(&LAB, correct, &REPLAY_LESSON).is_none());
        assert_eq!(sources(naive).len(), 1, "a variant that fails unaided should have only the replay");
        let lesson = Lesson::parse(&lesson_text(&LAB, naive, &REPLAY_LESSON).unwrap()).unwrap();
        Player::verify(&LAB, &lesson).unwrap();
    }

    #[test]
    fn liveness_goal_is_reachable_in_a_run_that_falls_idle() {
        let run: RunSpec = "ball:once;r1;s1;@1cut.n1;@500000heal".parse().unwrap();
        let violation = Violation::find(&LAB, &run, 0).unwrap();
        assert!(violation.is_liveness);
        let mut text = "lesson idle\ntitle\n  en: Idle\n  zh: 空闲\n".to_owned();
        write_challenge(&violation, run, &mut text).unwrap();
        Player::verify(&LAB, &Lesson::parse(&text).unwrap()).unwrap();
    }
}
