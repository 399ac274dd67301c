//! `faultscope lesson --json`: describes a lesson's steps and beats.

use faultscope_catalogue as catalogue;
use faultscope_lesson::lesson::review;
use faultscope_lesson::{Lesson, LessonError, Player, unchecked_numerals};

use crate::lesson_pacing::{lit_names, timings};
use crate::prelude::*;

/// Plays and verifies a lesson, and returns its description.
pub(crate) fn describe(source: &str, lang: Lang) -> Result<Value, LessonError> {
    let lesson = Lesson::parse(source)?;
    let (mut session, mut player) = catalogue::start_lesson(&lesson)?;
    let (title, mut steps, mut warnings) = (player.narration(lang), Vec::new(), Vec::new());
    while player.next(&mut session)? {
        player.verify_goal(&session)?;
        steps.push(describe_step(&player, &session, lang));
        warnings.extend(review::warnings(&player, &session).iter().map(|warning| warning.message(lang)));
    }
    warnings.extend(unchecked_numerals(source).iter().map(|numeral| numeral.message(lang)));
    Ok(json!({
        "lesson": lesson.id,
        "title": title,
        "run": lesson.run.to_string(),
        "steps": steps,
        "recap": lesson.recap.iter().map(|line| player.interpolate(line, lang)).collect::<Value>(),
        "warnings": warnings,
    }))
}

fn describe_step(player: &Player, session: &Session, lang: Lang) -> Value {
    let beats = player.beats().iter().zip(timings(player, session, lang)).map(|(beat, timing)| {
        json!({
            "line": beat.line,
            "text": beat.text(lang),
            "read_ms": timing.read_us / 1_000,
            "play_ms": timing.play_us / 1_000,
            "hold_ms": timing.hold_us / 1_000,
            "from_us": beat.start.now_us,
            "until_us": beat.end.now_us,
            "focus": lit_names(beat),
            "note": beat.focus.note.as_ref().map(|note| note.text.get(lang)),
        })
    });
    let question = player.question().map(|question| {
        let nodes = player.masked_nodes().into_iter().map(|node| node.to_string());
        let options = question.options.iter().map(|option| player.interpolate(&option.text, lang));
        json!({
            "text": player.interpolate(&question.text, lang),
            "options": options.collect::<Value>(),
            "mask": nodes.chain(player.masked_parts()).collect::<Value>(),
        })
    });
    json!({
        "run": player.step().and_then(|step| step.run.as_ref()).map(ToString::to_string),
        "beats": beats.collect::<Value>(),
        "question": question,
        "is_exercise": player.goal().is_some(),
    })
}
