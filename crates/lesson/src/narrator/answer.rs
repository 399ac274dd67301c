//! Chooses the one sentence that answers a move.
//!
//! The page shows it in large type, above the history. It is normally the move followed by its result: "You crashed n1.
//! n3 wins the election." [`Story::answer`] first tries to tell two results, as after a fault during a request.
//! Otherwise a [`Composer`] tells one. Parts are left out where the rest implies them, or where the sentence would not
//! fit on a phone.
//!
//! # Terms
//!
//! - The *cause* is the move in the few words that precede a result. The *action* is the move as a sentence of its own, which
//!   may give a reason.
//! - An *outcome* is an event that the script marks as ending something, such as a won election.
//! - The *situation* is how things stand once the run rests.
//! - The *result* is the one of these that answers the move.
//!
//! # Choosing the result
//!
//! [`Composer::at_rest`] takes the first case that applies:
//!
//! 1. The run has since come to another situation: that situation.
//! 2. The move has led to a violation, or else to an outcome: that event.
//! 3. The move is its own outcome, as a lookup is: the action.
//! 4. The situation has changed: the new one.
//! 5. The move has caused any event: the latest, and then the situation.
//! 6. Otherwise: the action, and "As before" with the situation.
//!
//! If a replay has changed how the latest request ends, that follows the move, unless the result is a violation.

use std::cmp::Reverse;

use faultscope_core::NodeId;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::{Lang, LocalizedString, LocalizedText};

use super::acknowledgement::{Acknowledgement, is_brief};
use super::event::{Event, result_event};
use super::remark::{Remark, RemarkKind, Voice};
use super::{Script, Story, condition};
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

    /// Returns whether there is room for this as the whole answer, which is a move and its results: 220 characters.
    pub fn fits_answer(&self) -> bool {
        self.columns() <= MAX_ANSWER_COLUMNS
    }

    fn columns(&self) -> usize {
        let text = self.text();
        text.chars().count() + text.matches(is_chinese).count()
    }

    fn nodes(&self) -> impl Iterator<Item = NodeId> {
        self.text.spans.iter().filter_map(|(role, _)| match role {
            Role::Node(node) => Some(*node),
            _ => None,
        })
    }

    fn names(&self, node: NodeId) -> bool {
        self.nodes().any(|own| own == node)
    }

    /// Returns whether the sentence names every node that `other` does, or `None` if that names none.
    fn names_nodes_of(&self, other: &Self) -> Option<bool> {
        let has_nodes = other.nodes().next().is_some();
        has_nodes.then(|| other.nodes().all(|node| self.names(node)))
    }

    /// Puts a few words before this sentence, whatever its length.
    fn with_prefix(&self, prefix: LocalizedText, lang: Lang) -> Self {
        let space = if lang == Lang::En { " " } else { "" };
        let mut text = self.text.clone();
        text.spans.insert(0, (Role::Plain, prefix.get(lang).to_owned() + space));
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
        if lang == Lang::En {
            // "to 5. 1 of 12" would read as one number.
            let is_digit = |it: char| it.is_ascii_digit();
            let joins_numbers =
                first.text().trim_end_matches('.').ends_with(is_digit) && self.text().starts_with(is_digit);
            let space = if joins_numbers { " Now " } else { " " };
            text.spans.push((Role::Plain, space.to_owned()));
        }
        text.spans.extend_from_slice(&self.text.spans);
        Self { text, ..*self }
    }
}

impl Acknowledgement {
    /// Returns whether `result` already says what the move's `words` do. "n2 is down" implies "You crashed n2", and "c1 reads 2"
    /// implies "You asked c1 to read".
    fn is_implied_by(&self, result: &Remark, words: &Remark) -> bool {
        let subject = result.text.spans.iter().find(|(_, span)| !span.is_empty()).map(|(role, _)| role);
        let is_about_node = matches!(subject, Some(Role::Node(node)) if words.nodes().eq([*node]));
        let is_same_fact = match result.kind {
            RemarkKind::Event(_) => self.has_request && !self.has_fault,
            _ => self.stops_node && !self.has_reason,
        };
        is_about_node && is_same_fact && !self.is_burst
    }

    /// Returns whether the user's moves have been replayed in another variant, and every request has ended as before.
    const fn is_switch_without_effect(&self) -> bool {
        self.is_switch && self.has_replayed_moves && !self.has_changed_request
    }

    pub(super) fn remark(&self, clause: &LocalizedString, voice: Voice<'_>) -> Remark {
        Remark::new(RemarkKind::Move, self.line, clause.get(voice.lang), voice)
    }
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

/// Returns an event as a result, if the cursor has reached it.
fn reached_result(event: &Event, voice: Voice<'_>) -> Option<Remark> {
    (event.step() <= voice.session.step()).then(|| as_result(event, voice))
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
        let situation = situation_among(remarks);
        let both = match result {
            Some(event) => self.event_with_second_result(event, situation, made, cause, voice)?,
            None => self.situation_with_second_result(situation?, made, voice)?,
        };
        let with_cause = both.joined_after(cause, voice.lang);
        if with_cause.fits_answer() {
            return Some(with_cause);
        }
        // The move can be left out if it has no fault, because the outcome of a request says what was requested, or if the
        // results name its nodes. A transient result is kept in any case, because alone it would pass for the present state.
        let can_omit_cause =
            !made.has_fault || self.is_result_transient || both.names_nodes_of(cause) == Some(true);
        (can_omit_cause && both.fits_answer()).then_some(both)
    }

    /// Returns the sentence of the second outcome, unless it is the same as `main`.
    fn second_result(&self, main: &Remark, voice: Voice<'_>) -> Option<Remark> {
        let second = as_result(self.second_outcome.as_ref()?, voice);
        (second.text != main.text).then_some(second)
    }

    /// Joins the result `event` with the situation or the second outcome, if one of them adds to it.
    fn event_with_second_result(
        &self,
        event: &Event,
        situation: Option<&Remark>,
        made: &Acknowledgement,
        cause: &Remark,
        voice: Voice<'_>,
    ) -> Option<Remark> {
        let lang = voice.lang;
        let main = as_result(event, voice);
        let in_turn = |first: &Remark, next: &Remark| {
            let text = next.with_prefix(strings::NARRATOR_NEXT, lang).joined_after(first, lang).text;
            Remark { text, ..main }
        };
        if self.is_result_transient {
            return Some(in_turn(&main, situation?));
        }
        let second = self.second_result(&main, voice);
        let is_told = |node| {
            main.names(node)
                || second.as_ref().is_some_and(|it| it.names(node))
                || (cause.names(node) && !made.has_request && !made.is_burst)
        };
        // The outcome of a request says nothing of a fault beside it, and a fault may reach further than its outcome says.
        if let Some(situation) = situation
            && made.has_fault
            && self.is_situation_new
            && !situation.nodes().all(is_told)
        {
            return Some(main.followed_by(situation, lang));
        }
        let Some(second) = second else {
            // The outcome of the last move, a fault, need not say what has become of the request before it.
            let is_request_untold = made.is_burst && !made.is_request && self.has_unanswered_request;
            return is_request_untold.then(|| main.with_prefix(strings::NARRATOR_UNANSWERED, lang));
        };
        let is_main_first = self.second_outcome.as_ref().is_some_and(|it| event.step() <= it.step());
        Some(if is_main_first { in_turn(&main, &second) } else { in_turn(&second, &main) })
    }

    /// Puts the second outcome before a situation that is the result, or else says that a burst's request has no answer.
    fn situation_with_second_result(
        &self,
        situation: &Remark,
        made: &Acknowledgement,
        voice: Voice<'_>,
    ) -> Option<Remark> {
        if let Some(second) = self.second_result(situation, voice) {
            Some(situation.joined_after(&second, voice.lang))
        } else if made.is_burst && self.has_unanswered_request {
            Some(situation.with_prefix(strings::NARRATOR_UNANSWERED, voice.lang))
        } else {
            None
        }
    }

    /// Returns whether the run has come to another situation since its result.
    fn has_moved_on(&self, remarks: &[Remark], voice: Voice<'_>) -> bool {
        situation_among(remarks)
            .is_some_and(|it| it.line != self.rest_line || self.is_outdated(voice.script, voice.session))
    }

    /// Returns the answer, in which `cause` comes before the result.
    fn answer_after(&self, cause: Option<&Remark>, remarks: &[Remark], voice: Voice<'_>) -> Option<Remark> {
        let Some(made) = &self.acknowledgement else {
            return remarks.last().filter(|it| it.fits()).or_else(|| remarks.first()).cloned();
        };
        let composer = Composer { story: self, made, cause, voice };
        if self.next_stop(voice.session).is_some() {
            composer.while_playing()
        } else {
            composer.at_rest(remarks)
        }
    }

    /// Returns the situation at rest, if the move has changed it without causing any event.
    pub fn silent_change(&self, remarks: &[Remark], session: &Session) -> Option<Remark> {
        if !self.events.is_empty() || !self.is_situation_new || self.next_stop(session).is_some() {
            return None;
        }
        situation_among(remarks).cloned()
    }
}

/// Composes an answer from a move and one result.
struct Composer<'a> {
    story: &'a Story,
    made: &'a Acknowledgement,
    /// The words about the move that go before the result. A figure has none.
    cause: Option<&'a Remark>,
    voice: Voice<'a>,
}

impl Composer<'_> {
    /// Returns the answer before the run rests: the result if it is known already, or else the move.
    fn while_playing(&self) -> Option<Remark> {
        let Voice { script, session, lang } = self.voice;
        let result = match result_event(&self.story.events) {
            Some(event) => reached_result(event, self.voice),
            None if self.made.is_outcome || session.step() < self.story.result.step => None,
            None => script.situation(session, lang).filter(|it| it.line == self.story.rest_line),
        };
        match result {
            Some(result) => Some(self.introduce(&result)),
            None => self.story.brief_move(script, session, lang),
        }
    }

    /// Returns the answer once the run rests. The cases are in order of preference.
    fn at_rest(&self, remarks: &[Remark]) -> Option<Remark> {
        let situation = situation_among(remarks);
        if self.story.has_moved_on(remarks, self.voice) {
            return Some(self.introduce(situation?));
        }
        if let Some(event) = result_event(&self.story.events) {
            let result = reached_result(self.lasting_result(event), self.voice)?;
            let with_request = if event.is_violation { None } else { self.after_changed_request(&result) };
            return Some(with_request.unwrap_or_else(|| self.introduce(&result)));
        }
        let action = self.action();
        if self.made.is_outcome {
            let both = self.changed_request().map(|request| action.followed_by(&request, self.voice.lang));
            return Some(both.filter(Remark::fits_answer).unwrap_or(action));
        }
        if let Some(both) = situation.and_then(|situation| self.after_changed_request(situation)) {
            return Some(both);
        }
        // There is room for only one of them. The sentence must still agree with the picture's headline.
        let Voice { script, session, .. } = self.voice;
        let rest_line = script.line(condition::Role::Situation, self.story.rest_line, session);
        if let Some(request) = self.changed_request()
            && !rest_line.is_some_and(|line| line.is_outcome)
        {
            return Some(self.introduce(&request));
        }
        Some(match (situation, self.last_consequence()) {
            (Some(situation), _) if self.story.is_situation_new => self.new_situation(situation, &action),
            (None, Some(event)) => self.introduce(&event),
            // An event of the replay would pass for the effect of the switch.
            (Some(situation), Some(event)) if !self.made.is_switch_without_effect() => {
                self.event_and_situation(&event, situation)
            }
            (Some(situation), _) => self.unchanged_situation(situation, action),
            (None, None) => remarks.last()?.after(&action, self.voice.lang).unwrap_or(action),
        })
    }

    /// Returns the event on which the sentence rests, given the `result`. A figure has no room for the situation after a transient
    /// result, and so rests on the outcome that follows it, if there is one.
    fn lasting_result<'e>(&'e self, result: &'e Event) -> &'e Event {
        if self.cause.is_some() || !self.story.is_result_transient {
            return result;
        }
        self.story.events.iter().rfind(|it| it.is_outcome && it.step() > result.step()).unwrap_or(result)
    }

    /// Puts the cause before a result, unless the result implies it. If both do not fit, a few general words replace the cause.
    fn introduce(&self, result: &Remark) -> Remark {
        let Some(cause) = self.cause else { return result.clone() };
        if self.made.is_linked || self.made.is_implied_by(result, cause) {
            return result.clone();
        }
        let both = result.joined_after(cause, self.voice.lang);
        if both.fits_answer() {
            both
        } else {
            result.with_prefix(strings::NARRATOR_AFTER_MOVES, self.voice.lang)
        }
    }

    /// Returns the sentence about the move itself.
    fn action(&self) -> Remark {
        let mut action = self.made.remark(&self.made.own, self.voice);
        // Only the cause says that the run was replayed or, after a press of *Heal*, which nodes are back.
        if let Some(cause) = self.cause
            && !self.made.has_reason
            && (self.made.is_replayed || action.names_nodes_of(cause) == Some(false))
        {
            action.clone_from(cause);
        }
        if self.made.is_switch && !action.fits() {
            // An opening without conditions gives the variant's idea in fewer words.
            let Voice { script, session, .. } = self.voice;
            let openings =
                script.lines(condition::Role::Opening, session).filter(|it| it.conditions.is_empty());
            if let Some((opening, _)) = self.voice.first_remark(RemarkKind::Opening, openings) {
                return opening;
            }
        }
        action
    }

    /// Returns the latest event that the move has caused. Of several at one step, that is the first in the file.
    fn last_consequence(&self) -> Option<Remark> {
        let consequences = self.story.events.iter().filter(|it| !it.is_routine);
        reached_result(consequences.max_by_key(|it| (it.step(), Reverse(it.line)))?, self.voice)
    }

    /// Returns how the latest request ends in the replay, if the move has changed that. A read that returns another value is the
    /// largest change in the picture, but no situation mentions it. A figure has no room for it.
    fn changed_request(&self) -> Option<Remark> {
        if !self.made.has_changed_request || self.cause.is_none() {
            return None;
        }
        let event = self.story.events.iter().rfind(|it| it.is_replayed() && !it.is_routine)?;
        reached_result(event, self.voice)
    }

    /// Tells the move, the [changed request](Self::changed_request) and then `result`, if there is such a request and all fit.
    fn after_changed_request(&self, result: &Remark) -> Option<Remark> {
        let all = result.joined_after(&self.introduce(&self.changed_request()?), self.voice.lang);
        all.fits_answer().then_some(all)
    }

    /// Tells a situation that the move has brought about. Without events, the run rests before the user can have read the
    /// `action`, so that comes first.
    fn new_situation(&self, situation: &Remark, action: &Remark) -> Remark {
        let made = self.made;
        // "n2 is down" already tells the move.
        let is_implied = match self.cause {
            Some(cause) => made.is_implied_by(situation, cause),
            None => made.stops_node && !made.has_reason && situation.names_nodes_of(action) == Some(true),
        };
        let is_move_unread = self.story.events.is_empty() && !made.is_linked && !is_implied;
        if is_move_unread && let Some(both) = situation.after(action, self.voice.lang) {
            return both;
        }
        self.introduce(situation)
    }

    /// Tells an event that is no outcome, and so does not say how things stand. The situation follows if there is room.
    fn event_and_situation(&self, event: &Remark, situation: &Remark) -> Remark {
        let alone = self.introduce(event);
        let both = alone.followed_by(situation, self.voice.lang);
        if self.cause.is_some() && both.fits_answer() { both } else { alone }
    }

    /// Tells a move that has had no consequence, and then the situation if there is room.
    fn unchanged_situation(&self, situation: &Remark, action: Remark) -> Remark {
        let made = self.made;
        let lang = self.voice.lang;
        // "As before" could be untrue after a replay, which may have changed what the situation does not mention.
        let old = if made.is_replayed && !made.is_switch_without_effect() {
            situation.clone()
        } else {
            Remark { kind: RemarkKind::Unchanged, ..situation.with_prefix(strings::NARRATOR_AS_BEFORE, lang) }
        };
        let both = old.joined_after(&action, lang);
        // A figure has less room, and there a reason of more than a few words is enough.
        let has_room = match self.cause {
            Some(_) => both.fits_answer(),
            None => both.fits() && (!made.has_reason || is_brief(&made.own)),
        };
        match (has_room, made.has_reason) {
            (true, true) => Remark { text: both.text, ..action },
            (true, false) => both,
            (false, true) if !made.has_replayed_moves || self.cause.is_none() => action,
            (false, _) => self.introduce(&old),
        }
    }
}
