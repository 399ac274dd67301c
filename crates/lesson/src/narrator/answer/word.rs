//! Writes the parts of the large sentence in one language.

use faultscope_core::collections::sort_by_key;
use faultscope_lab::i18n::{Lang, LocalizedText};

use super::select::{Answer, EventId, MoveLength, Novelty, Part};
use crate::language::sentence::{MarkedText, Role};
use crate::narrator::acknowledgement::Acknowledgement;
use crate::narrator::event::Event;
use crate::narrator::remark::{Remark, RemarkKind, Voice};
use crate::narrator::story::Story;
use crate::strings;

/// Returns the sentence of `answer`, which has the kind and the line of its result.
pub(super) fn word(
    answer: &Answer,
    story: &Story,
    made: &Acknowledgement,
    remarks: &[Remark],
    voice: Voice<'_>,
) -> Option<Remark> {
    let Voice { script, session, lang } = voice;
    let fixed = |text: LocalizedText| Remark::of_move(text.get(lang));
    let remark_of = |part: Part| match part {
        Part::Move(MoveLength::Summary)
            if made.is_switch
                && let Some(opening) = voice.plain_opening() =>
        {
            Some(opening)
        }
        Part::Move(MoveLength::Full | MoveLength::Summary) if made.has_reason => {
            Some(made.remark(&made.own, voice))
        }
        Part::Move(MoveLength::Full | MoveLength::Summary | MoveLength::Cause) => {
            Some(made.remark(&made.short, voice))
        }
        Part::Move(MoveLength::Brief) => Some(made.remark(&made.brief, voice)),
        Part::Move(MoveLength::Mention) => Some(fixed(strings::NARRATOR_AFTER_MOVES)),
        Part::UnansweredRequest => Some(fixed(strings::NARRATOR_UNANSWERED)),
        Part::Event(id) => Some(as_result(story.event(id)?, voice)),
        Part::Situation(_) => remarks
            .last()
            .filter(|it| it.kind == RemarkKind::Situation)
            .cloned()
            .or_else(|| script.situation(session, lang)),
    };
    let mut parts = Vec::from_iter(answer.cause.map(Part::Move));
    parts.extend([Some(answer.result), answer.sequel, answer.addition].into_iter().flatten());
    // The move comes first, and the events in their order.
    sort_by_key(&mut parts, |part| match part {
        Part::Move(_) => 0,
        Part::UnansweredRequest => 1,
        Part::Event(id) => 2 + story.event(*id).map_or(0, Event::step),
        Part::Situation(_) => u64::MAX,
    });

    let mut text = MarkedText { spans: Vec::new() };
    let mut previous = None;
    for part in parts {
        let link = match (previous, part) {
            (Some(Part::Event(_)), Part::Event(_))
                if answer.addition == Some(Part::Event(EventId::Second)) =>
            {
                Some(strings::NARRATOR_NEXT)
            }
            (Some(Part::Event(EventId::Second)), Part::Event(_)) => Some(strings::NARRATOR_NEXT),
            // A situation may recall what preceded the event, such as an election, so its link states no order.
            (Some(Part::Event(EventId::Second)), _) => Some(strings::NARRATOR_AT_PRESENT),
            _ if answer.sequel == Some(part) => Some(strings::NARRATOR_AT_PRESENT),
            (Some(Part::Move(_)), Part::Situation(Novelty::Unchanged)) => Some(strings::NARRATOR_AS_BEFORE),
            _ => None,
        };
        for remark in link.map(fixed).into_iter().chain([remark_of(part)?]) {
            append(&mut text, &remark.text, lang);
        }
        previous = Some(part);
    }
    let result = remark_of(answer.result)?;
    let is_unchanged = matches!(answer.result, Part::Move(_))
        && answer.addition == Some(Part::Situation(Novelty::Unchanged));
    let kind = if is_unchanged && !made.has_reason { RemarkKind::Unchanged } else { result.kind };
    Some(Remark { kind, text, ..result })
}

/// Returns an event as a result.
fn as_result(event: &Event, voice: Voice<'_>) -> Remark {
    let step = voice.session.step();
    let clause = event.as_result().clause(step, voice.session, voice.lang);
    Remark {
        is_superseded: event.is_superseded_at(step),
        ..Remark::new(RemarkKind::Event(event.step()), event.line, &clause, voice)
    }
}

/// Adds a sentence to `text`, with the space that the language needs.
fn append(text: &mut MarkedText, next: &MarkedText, lang: Lang) {
    let earlier = text.text();
    if lang == Lang::En && !earlier.is_empty() {
        // "to 5. 1 of 12" would read as one number.
        let is_digit = |it: char| it.is_ascii_digit();
        let joins_numbers =
            earlier.trim_end_matches('.').ends_with(is_digit) && next.text().starts_with(is_digit);
        text.spans.push((Role::Plain, if joins_numbers { " Now " } else { " " }.to_owned()));
    }
    text.spans.extend_from_slice(&next.spans);
}
