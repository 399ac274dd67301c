//! Chooses the one sentence that answers a move.

use std::cmp::Reverse;

use faultscope_core::NodeId;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::{Lang, LocalizedString, LocalizedText};

use super::event::Event;
use super::{Acknowledgement, Remark, RemarkKind, Script, Story, Voice, condition, is_brief};
use crate::language::sentence::{Role, is_chinese};
use crate::strings;

/// The length of a sentence that fits a figure's bar, or three lines on a phone, in Latin characters.
const MAX_COLUMNS: usize = 130;
/// The length of a move and its results together, which are set in smaller type and have five lines on a phone.
const MAX_ANSWER_COLUMNS: usize = 220;

impl Remark {
    /// Returns whether the sentence has at most 130 characters. A Chinese one counts twice.
    pub fn fits(&self) -> bool {
        self.columns() <= MAX_COLUMNS
    }

    fn columns(&self) -> usize {
        let text = self.text();
        text.chars().count() + text.matches(is_chinese).count()
    }

    fn nodes(&self) -> impl Iterator<Item = NodeId> {
        self.text.0.iter().filter_map(|(role, _)| match role {
            Role::Node(node) => Some(*node),
            _ => None,
        })
    }

    fn names(&self, node: NodeId) -> bool {
        self.nodes().any(|own| own == node)
    }

    /// Returns whether the sentence names every node that `other` does, or `None` if that names none.
    fn names_nodes_of(&self, other: &Self) -> Option<bool> {
        other.nodes().map(|node| self.names(node)).min()
    }

    /// Puts a few words before this sentence, whatever its length.
    fn with_prefix(&self, prefix: LocalizedText, lang: Lang) -> Self {
        let (mut text, space) = (self.text.clone(), if lang == Lang::En { " " } else { "" });
        text.0.insert(0, (Role::Plain, prefix.get(lang).to_owned() + space));
        Self { text, ..*self }
    }

    /// Puts `first` before this sentence, if both fit.
    fn after(&self, first: &Self, lang: Lang) -> Option<Self> {
        Some(self.joined_after(first, lang)).filter(Self::fits)
    }

    /// Puts `second` after this sentence, whatever their length.
    fn followed_by(&self, second: &Self, lang: Lang) -> Self {
        Self { text: second.joined_after(self, lang).text, ..*self }
    }

    /// Puts `first` before this sentence, whatever their length.
    fn joined_after(&self, first: &Self, lang: Lang) -> Self {
        let mut text = first.text.clone();
        // "to 5. 1 of 12" would read as one number.
        let is_digit = |it: char| it.is_ascii_digit();
        let joins_numbers =
            first.text().trim_end_matches('.').ends_with(is_digit) && self.text().starts_with(is_digit);
        let space = if joins_numbers { " Now " } else { " " };
        text.0.extend((lang == Lang::En).then(|| (Role::Plain, space.to_owned())));
        text.0.extend_from_slice(&self.text.0);
        Self { text, ..*self }
    }
}

impl Acknowledgement {
    /// Returns whether `result` already says what the move's `words` do. "n2 is down" implies "You crashed n2", and "c1 reads 2"
    /// implies "You asked c1 to read".
    fn is_implied_by(&self, result: &Remark, words: &Remark) -> bool {
        let subject = result.text.0.iter().find(|(_, span)| !span.is_empty()).map(|(role, _)| role);
        let is_about_node = matches!(subject, Some(Role::Node(node)) if words.nodes().eq([*node]));
        let is_same_fact = match result.kind {
            RemarkKind::Event(_) => self.has_request && !self.has_fault,
            _ => self.stops_node && !self.has_reason,
        };
        is_about_node && is_same_fact && !self.is_burst
    }

    pub(super) fn remark(&self, clause: &LocalizedString, voice: Voice<'_>) -> Remark {
        Remark::new(RemarkKind::Move, self.line, clause.get(voice.lang), voice)
    }
}

/// Returns the event that is a move's result: the violation that comes first in the file, or else the outcome.
pub(super) fn result_event(events: &[Event]) -> Option<&Event> {
    let violation = events.iter().filter(|it| it.is_violation).min_by_key(|it| it.line);
    violation.or_else(|| events.iter().find(|it| it.is_outcome))
}

/// Returns the remark on the situation, if the script has a line for it.
fn situation_among(remarks: &[Remark]) -> Option<&Remark> {
    remarks.last().filter(|it| it.kind == RemarkKind::Situation && it.line.is_some())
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

impl Story {
    /// Returns the move in a few words, or `None` before the first.
    pub fn brief_move(&self, script: &Script, session: &Session, lang: Lang) -> Option<Remark> {
        self.acknowledgement.as_ref().map(|made| made.remark(&made.brief, Voice { script, session, lang }))
    }

    /// Returns the words about the move that stand before its result, or `None` before the first.
    pub(super) fn cause(&self, script: &Script, session: &Session, lang: Lang) -> Option<Remark> {
        self.acknowledgement.as_ref().map(|made| made.remark(&made.cause, Voice { script, session, lang }))
    }

    /// Returns the large sentence of *Play*, given the [remarks](Self::remarks) at the session's cursor: the opening, the move
    /// while it plays, and then the move with its result. `docs/reference/narrator.md` has the order of preference.
    pub fn answer(
        &self,
        remarks: &[Remark],
        script: &Script,
        session: &Session,
        lang: Lang,
    ) -> Option<Remark> {
        let voice = Voice { script, session, lang };
        let cause = self.cause(script, session, lang);
        let two_results = cause.as_ref().and_then(|cause| self.two_results(cause, remarks, voice));
        two_results.or_else(|| self.answer_after(cause.as_ref(), remarks, voice))
    }

    /// Returns the [answer](Self::answer) without the move that is put before it.
    pub(super) fn bare_answer(
        &self,
        remarks: &[Remark],
        script: &Script,
        session: &Session,
        lang: Lang,
    ) -> Option<Remark> {
        self.answer_after(None, remarks, Voice { script, session, lang })
    }

    /// Returns the answer to moves that have had two different results, once both are in the picture and if they fit.
    fn two_results(&self, cause: &Remark, remarks: &[Remark], voice: Voice<'_>) -> Option<Remark> {
        let made = self.acknowledgement.as_ref().filter(|made| !made.is_linked)?;
        let result = result_event(&self.events);
        let mut told = result.into_iter().chain(&self.second_outcome);
        if told.any(|event| event.step() > voice.session.step()) || self.has_moved_on(remarks, voice) {
            return None;
        }
        // There is none until the run rests.
        let (situation, lang) = (situation_among(remarks), voice.lang);
        let main = match result {
            Some(event) => as_result(event, voice),
            None => situation?.clone(),
        };
        let second = self.second_outcome.as_ref().map(|event| (event.step(), as_result(event, voice)));
        let second = second.filter(|(_, remark)| remark.text != main.text);
        let is_told = |node| {
            main.names(node)
                || second.as_ref().is_some_and(|(_, remark)| remark.names(node))
                || (cause.names(node) && !made.has_request && !made.is_burst)
        };
        // The outcome of a request says nothing of a fault beside it, and a fault may reach further than its outcome says.
        let untold_fault =
            situation.filter(|it| made.has_fault && self.is_situation_new && !it.nodes().all(is_told));
        let in_turn = |first: &Remark, next: &Remark| {
            let text = next.with_prefix(strings::NARRATOR_NEXT, lang).joined_after(first, lang).text;
            Remark { text, ..main.clone() }
        };
        let both = match (main.kind, second, untold_fault) {
            (RemarkKind::Event(_), ..) if self.is_result_transient => in_turn(&main, situation?),
            (RemarkKind::Event(_), _, Some(situation)) => main.followed_by(situation, lang),
            (RemarkKind::Event(step), Some((second_step, second)), _) if step <= second_step => {
                in_turn(&main, &second)
            }
            (RemarkKind::Event(_), Some((_, second)), _) => in_turn(&second, &main),
            (_, Some((_, second)), _) => main.joined_after(&second, lang),
            (RemarkKind::Situation, None, _) if made.is_burst && self.has_unanswered_request => {
                main.with_prefix(strings::NARRATOR_UNANSWERED, lang)
            }
            _ => return None,
        };
        let with_cause = both.joined_after(cause, lang);
        if with_cause.columns() <= MAX_ANSWER_COLUMNS {
            return Some(with_cause);
        }
        // The outcome of a request says what was requested, so only the faulty nodes must still be named. Nor may a
        // state that is over pass for the present state.
        let names_cause =
            !made.has_fault || self.is_result_transient || both.names_nodes_of(cause) == Some(true);
        (names_cause && both.columns() <= MAX_ANSWER_COLUMNS).then_some(both)
    }

    /// Returns whether the run has come to another situation since its result.
    fn has_moved_on(&self, remarks: &[Remark], voice: Voice<'_>) -> bool {
        situation_among(remarks)
            .is_some_and(|it| it.line != self.rest_line || self.is_outdated(voice.script, voice.session))
    }

    /// Returns the answer, in which `cause` comes before the result.
    fn answer_after(&self, cause: Option<&Remark>, remarks: &[Remark], voice: Voice<'_>) -> Option<Remark> {
        let Voice { script, session, lang } = voice;
        let Some(made) = &self.acknowledgement else {
            return remarks.last().filter(|it| it.fits()).or_else(|| remarks.first()).cloned();
        };
        let introduce = |result: &Remark| {
            let Some(cause) = cause.filter(|cause| !made.is_linked && !made.is_implied_by(result, cause))
            else {
                return result.clone();
            };
            let both = result.joined_after(cause, lang);
            if both.columns() <= MAX_ANSWER_COLUMNS {
                both
            } else {
                result.with_prefix(strings::NARRATOR_AFTER_MOVES, lang)
            }
        };
        let told = |event: &Event| (event.step() <= session.step()).then(|| as_result(event, voice));
        let result = result_event(&self.events);
        if self.next_stop(session).is_some() {
            let early = match result {
                Some(event) => told(event),
                None if made.is_outcome || session.step() < self.result.step => None,
                None => script.situation(session, lang).filter(|it| it.line == self.rest_line),
            };
            return early.as_ref().map(introduce).or_else(|| self.brief_move(script, session, lang));
        }
        let situation = situation_among(remarks);
        if self.has_moved_on(remarks, voice) {
            return situation.map(introduce);
        }
        if let Some(event) = result {
            return told(event).as_ref().map(introduce);
        }
        let mut action = made.remark(&made.own, voice);
        if let Some(cause) = cause.filter(|it| !made.has_reason && action.names_nodes_of(it) == Some(false)) {
            action.clone_from(cause);
        }
        if made.is_switch && !action.fits() {
            // An opening without conditions gives the variant's idea in fewer words.
            let openings =
                script.lines(condition::Role::Opening, session).filter(|it| it.conditions.is_empty());
            action = voice.first_remark(RemarkKind::Opening, openings).map_or(action, |(opening, _)| opening);
        }
        let consequences = self.events.iter().filter(|it| !it.is_routine);
        let event = consequences.max_by_key(|it| (it.step(), Reverse(it.line))).and_then(told);
        Some(match (situation, event) {
            _ if made.is_outcome => action,
            (Some(situation), _) if self.is_situation_new => {
                // "n2 is down" already tells the move.
                let is_implied = match cause {
                    Some(cause) => made.is_implied_by(situation, cause),
                    None => {
                        made.stops_node && !made.has_reason && situation.names_nodes_of(&action) == Some(true)
                    }
                };
                let is_move_unread = self.events.is_empty() && !made.is_linked && !is_implied;
                situation
                    .after(&action, lang)
                    .filter(|_| is_move_unread)
                    .unwrap_or_else(|| introduce(situation))
            }
            (None, Some(event)) => introduce(&event),
            // An event that is no outcome does not say how things stand.
            (Some(situation), Some(event)) => {
                let alone = introduce(&event);
                let both = alone.followed_by(situation, lang);
                if cause.is_some() && both.columns() <= MAX_ANSWER_COLUMNS { both } else { alone }
            }
            (Some(situation), None) => {
                // A replay may have changed what the situation does not mention.
                let old = if made.is_replayed {
                    situation.clone()
                } else {
                    Remark {
                        kind: RemarkKind::Unchanged,
                        ..situation.with_prefix(strings::NARRATOR_AS_BEFORE, lang)
                    }
                };
                let both = old.joined_after(&action, lang);
                // A figure has less room, and there a reason of more than a few words is enough.
                let has_room = match cause {
                    Some(_) => both.columns() <= MAX_ANSWER_COLUMNS,
                    None => both.fits() && (!made.has_reason || is_brief(&made.own)),
                };
                match (has_room, made.has_reason) {
                    (true, true) => Remark { text: both.text, ..action },
                    (true, false) => both,
                    (false, true) => action,
                    (false, false) => introduce(&old),
                }
            }
            (None, None) => remarks.last()?.after(&action, lang).unwrap_or(action),
        })
    }

    /// Returns the sentence of a figure, which has no history and so tells each event. It ends with the [answer](Self::answer).
    pub fn caption(&self, script: &Script, session: &Session, lang: Lang) -> String {
        let remarks = self.remarks(script, session, lang);
        let remark = if self.next_stop(session).is_some() {
            self.latest_remark(&remarks, |_| true).cloned()
        } else {
            self.bare_answer(&remarks, script, session, lang)
        };
        remark.as_ref().map(Remark::text).unwrap_or_default()
    }
}
