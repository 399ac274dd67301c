//! The narrator of *Play*, which tells what happens after the user's latest move, and judges the lab's challenges.
//!
//! A lab's [`Script`] has sentences for its protocol's *events*, and for the *situations* in which a run comes to rest;
//! `docs/reference/narrator.md` describes the file. Neither kind asks which move was made, so both hold after any sequence
//! of moves.
//!
//! After a move, the run is simulated on a copy to choose the events that matter and the step at which it rests. The result
//! is a [`Story`], which says nothing before the cursor has reached it. A situation is never forecast: it is chosen from the
//! state at the cursor.
//!
//! After a crash of Raft's leader, for example, a story might say:
//!
//! | Part | Sentence |
//! |---|---|
//! | The *acknowledgement* of the move | You crashed the leader, n1. |
//! | An event | n3 times out and stands for election. |
//! | An event that the script marks as an *outcome* | n3 wins the election. |
//! | The situation | n3 leads, and n1 is down. |
//!
//! The move's *result* is a violated guarantee, or else the outcome, or else the situation. The *answer* is the large
//! sentence on the page, which joins the move and its result. Moves that the user makes before the run rests form a
//! *burst*, and are told together.

mod answer;
pub(crate) mod body;
pub mod check;
mod condition;
pub(super) mod control;
mod evaluator;
mod event;
mod forecast;
mod general;
mod numbers;
pub(super) mod plan;
mod quoted_setting;
mod random_moves;
mod retarget;
mod script;
mod start;
mod words;

use std::cell::OnceCell;

use faultscope_core::NodeId;
use faultscope_framework::run::buttons;
use faultscope_framework::run::focus::FocusNote;
use faultscope_framework::run::move_log::{Move, MoveKind, MoveLog, VARIANT_KEY, applied_actions};
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::control::ControlKind;
use faultscope_lab::i18n::{Lang, LocalizedString, fill};
use faultscope_sim::{Action, SimState};

use self::condition::{Context, Line, Role};
pub use self::control::control_ids;
use self::control::find_button;
use self::evaluator::Evaluator;
use self::event::{Event, Selection};
use self::forecast::Forecast;
pub use self::plan::PlannedMove;
pub use self::retarget::retargeted_spec;
pub use self::script::{Challenge, Script};
pub use self::start::Traffic;
pub(super) use self::start::open_leniently;
use crate::language::name_colors::color_names;
use crate::language::placeholders;
use crate::language::sentence::{self, MarkedText, Sentence};
use crate::strings;

/// The number of latest moves whose effects can meet a challenge.
const JUDGED_MOVES: usize = 3;
/// The number of words that can be read before a move's first consequence.
const MAX_BRIEF_WORDS: usize = 11;

/// What a [`Story`] depends on, besides the script, the move log and the run. It stays valid while this is equal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StoryKey {
    moves: usize,
    actions: usize,
    violations: usize,
}

impl StoryKey {
    /// Returns the key at the session's cursor.
    pub fn new(log: &MoveLog, session: &Session) -> Self {
        Self {
            moves: log.leading_to(session).len(),
            actions: session.state().actions_applied(),
            violations: session.state().properties.iter().filter(|property| property.is_violated()).count(),
        }
    }
}

/// The purpose of a [`Remark`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RemarkKind {
    /// Introduces the run, before the first move.
    Opening,
    /// Says what the user did.
    Move,
    /// Tells what happened at this step.
    Event(u64),
    /// Describes the state at the cursor.
    Situation,
    /// Says that the situation is as before the move, for want of anything else.
    Unchanged,
    /// Proposes a move.
    Suggestion,
    /// Says why a move is impossible.
    Refusal,
}

/// One sentence of the narrator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Remark {
    /// The purpose of the sentence.
    pub kind: RemarkKind,
    /// The one-based line of the script that it comes from, or `None` if it suits any lab.
    pub line: Option<usize>,
    /// Whether it tells an event whose node has done more since, so that the picture may no longer show it.
    pub is_superseded: bool,
    pub(crate) text: MarkedText,
}

impl Remark {
    /// Makes a sentence of a clause in which nodes are placeholders, such as `{n1}`.
    fn new(kind: RemarkKind, line: Option<usize>, clause: &str, voice: Voice<'_>) -> Self {
        let Voice { script, session, lang } = voice;
        let node = |key: &str| key.parse::<NodeId>().ok();
        let with_article = |id| script.noun(session, id, lang).unwrap_or_else(|| session.node_name(id, lang));
        // A clause has no markup, and may quote any text, such as a key that the user has typed.
        let sentence = strings::NARRATOR_SENTENCE.fill(lang, &[("clause", clause)]);
        let value = |key: &str| {
            if key == placeholders::BRACE_KEY {
                Some(key.to_owned())
            } else if let Some(id) = node(key) {
                Some(with_article(id))
            } else {
                quoted_setting::parse(key).map(|(_, text)| text.to_owned())
            }
        };
        let role = |key: &str| match quoted_setting::parse(key) {
            Some((key, _)) => {
                session.schema().iter().position(|it| it.key == key).map(sentence::Role::Setting)
            }
            None => node(key).map(sentence::Role::Node),
        };
        let mut text = MarkedText::plain(&sentence).fill(&value, &role);
        capitalise_articles(&mut text);
        Self { kind, line, is_superseded: false, text }
    }

    /// Wraps a finished sentence that says why a move is impossible.
    pub fn refusal(reason: &str) -> Self {
        Self { kind: RemarkKind::Refusal, line: None, is_superseded: false, text: MarkedText::plain(reason) }
    }

    /// Returns the sentence without its presentation.
    pub fn text(&self) -> String {
        self.text.text()
    }

    /// Returns the narrator's sentences, with names in their colours. They share one rendering of the diagram.
    pub fn sentences(remarks: &[Self], session: &Session, lang: Lang) -> Vec<Sentence> {
        let mut scene = None;
        let options = || RenderOptions { lang, ..RenderOptions::default() };
        remarks.iter().map(|remark| color_names(&remark.text, &mut scene, session, options())).collect()
    }
}

/// Capitalises the article of a node's name, as in "the coordinator", wherever it starts a sentence.
fn capitalise_articles(text: &mut MarkedText) {
    let mut starts_sentence = true;
    for (_, span) in &mut text.spans {
        if starts_sentence && span.starts_with("the ") {
            span.replace_range(..1, "T");
        }
        starts_sentence = span.ends_with(". ");
    }
}

/// What turns a clause into a sentence: the script's nouns, the run's names and the language.
#[derive(Clone, Copy)]
struct Voice<'a> {
    script: &'a Script,
    session: &'a Session,
    lang: Lang,
}

impl Voice<'_> {
    /// Returns the first of `lines` that holds at the cursor.
    fn first_remark<'a>(
        self,
        kind: RemarkKind,
        mut lines: impl Iterator<Item = &'a Line>,
    ) -> Option<(Remark, &'a Line)> {
        let evaluator = Evaluator::new(self.session);
        lines.find_map(|line| {
            let clause = Context::new(&evaluator, self.session.state()).apply(line)?;
            Some((Remark::new(kind, Some(line.number), clause.get(self.lang), self), line))
        })
    }

    /// Makes a sentence of a clause that does not come from the script.
    fn general_remark(self, kind: RemarkKind, clause: &str) -> Remark {
        Remark::new(kind, None, &self.session.template(clause, self.lang), self)
    }

    /// Returns the one or two sentences that introduce the run.
    fn opening_remarks(self) -> Vec<Remark> {
        let Self { script, session, lang } = self;
        // An opening describes its variant's own rules, so once those are changed, only one that tests them is valid.
        let changed_rules = general::describe_changed_rules(session, lang);
        let lines =
            script.lines(Role::Opening, session).filter(|it| changed_rules.is_none() || it.tests_rules());
        let opening = match self.first_remark(RemarkKind::Opening, lines) {
            Some((remark, _)) => remark,
            None => {
                let clause =
                    changed_rules.as_deref().unwrap_or_else(|| session.lab().description.clause(lang));
                self.general_remark(RemarkKind::Opening, clause)
            }
        };

        // An opening that the lab's first variant shares does not say what is different about this one.
        let variant = session.variant().info();
        let first_variant = session.lab().variants[0].info();
        let mut first_lines = script.sections_for(first_variant.id).flat_map(|it| &it.lines);
        let is_shared =
            variant.id != first_variant.id && first_lines.any(|it| Some(it.number) == opening.line);
        let mut remarks = vec![opening];
        // A description may state default values, such as the number of replicas.
        if is_shared && !script.has_custom_settings(session) {
            remarks.push(self.general_remark(RemarkKind::Opening, variant.description.clause(lang)));
        }
        remarks
    }
}

/// Who made a move.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Origin {
    /// The user, in this run.
    User,
    /// It came with a run that was made from the user's own setup.
    OwnSetup,
    /// It came with any other run, such as one from a link.
    Link,
}

/// A situation that holds in some state.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Situation {
    /// The one-based line of the script.
    line: usize,
    clause: LocalizedString,
}

/// A challenge that the moves meet.
#[derive(Clone, Debug)]
struct Success {
    challenge_id: String,
    /// The step from which it is met.
    step: u64,
}

/// Finds the challenges that the latest moves meet.
struct Judge<'a> {
    /// The challenges that are still unmet.
    open: Vec<&'a Challenge>,
    successes: Vec<Success>,
}

impl<'a> Judge<'a> {
    fn new(script: &'a Script, session: &Session, is_met: &dyn Fn(&str) -> bool) -> Self {
        let open = script.challenges(session).filter(|challenge| !is_met(&challenge.id)).collect();
        Self { open, successes: Vec::new() }
    }

    /// Tests the open challenges on the effects of one move.
    fn test(&mut self, forecast: &Forecast<'_>) {
        for challenge in std::mem::take(&mut self.open) {
            match challenge.reach.iter().find_map(|conditions| forecast.test(conditions)) {
                Some(step) => self.successes.push(Success { challenge_id: challenge.id.clone(), step }),
                None => self.open.push(challenge),
            }
        }
    }

    /// Tests them on the few moves before the latest, simulated in `copy`. `moves` has the latest first.
    fn test_earlier_moves(&mut self, copy: &mut Session, moves: &[&Move], present_step: u64) {
        // Rescheduled actions arrive one by one, and each would repeat this work.
        let judged = moves.iter().take(JUDGED_MOVES).take_while(|it| it.kind != MoveKind::Reschedule);
        for (index, earlier) in judged.enumerate().skip(1) {
            if earlier.kind.is_chosen() && self.may_be_met_by(earlier) {
                self.test(&Forecast::new(copy, &moves[index..], present_step));
            }
        }
    }

    /// Returns whether a move is of a kind that an open challenge asks for, and so is worth simulating.
    fn may_be_met_by(&self, made: &Move) -> bool {
        let mut ways = self.open.iter().flat_map(|challenge| &challenge.reach);
        ways.any(|conditions| forecast::may_apply(conditions, made))
    }
}

/// The clauses that say what the user did.
#[derive(Clone, Debug)]
struct Acknowledgement {
    /// The entry in the history. It is `own` for this move alone, and also says what a replay has changed.
    full: LocalizedString,
    /// About the move alone, or about its whole burst.
    own: LocalizedString,
    /// Shown while the move plays.
    brief: LocalizedString,
    /// Put before the result, because that need not mention the move: "You crashed n3" before "The write is lost".
    cause: LocalizedString,
    /// The line of the script that has `own`, if any.
    line: Option<usize>,
    /// Whether `own` says more than the move's general name.
    has_reason: bool,
    /// Whether `own` gives the result too.
    is_outcome: bool,
    /// Whether the move came with the run.
    is_linked: bool,
    /// Whether it changed a setting or the variant, and so replayed the run.
    is_replayed: bool,
    /// Whether it switched the variant.
    is_switch: bool,
    /// Whether it crashed or froze one node.
    stops_node: bool,
    /// Whether it, or a move of its burst, gives a node a command, or its button does.
    has_request: bool,
    /// Whether it, or a move of its burst, is a fault.
    has_fault: bool,
    /// Whether it ends a burst.
    is_burst: bool,
}

/// What follows from one move, or the opening before the first.
#[derive(Clone, Debug)]
pub struct Story {
    /// `None` before the first move.
    acknowledgement: Option<Acknowledgement>,
    /// The id of the button that made the move, if any.
    button: Option<&'static str>,
    /// The events to tell, in order.
    events: Vec<Event>,
    /// Another outcome that is told with the result, such as that of another move of a burst.
    second_outcome: Option<Event>,
    /// Whether a client has no answer to a request of the move or its burst by the end of the forecast.
    has_unanswered_request: bool,
    /// Whether the result is an event that the script marks as `transient`.
    is_result_transient: bool,
    /// The position from which the result is known. It is not after `rest`.
    result: CursorPosition,
    /// The position from which the run rests, or only repeats itself.
    rest: CursorPosition,
    /// The line of the situation there, if any.
    rest_line: Option<usize>,
    /// The last step that was forecast.
    horizon_step: u64,
    /// The situation at that step, which is computed once the cursor has passed it.
    horizon_situation: OnceCell<Option<Situation>>,
    /// Whether the words at rest differ from those of the situation before the move.
    is_situation_new: bool,
    /// The challenges that the moves meet.
    successes: Vec<Success>,
}

impl Story {
    /// Follows the latest move before the session's cursor. `is_met` tells whether the challenge with an id has been met
    /// before. This simulates up to a few thousand steps on a copy of the session.
    pub fn new(script: &Script, log: &MoveLog, session: &Session, is_met: &dyn Fn(&str) -> bool) -> Self {
        let own_moves = log.leading_to(session);
        let linked = if own_moves.is_empty() { linked_move(script, session) } else { None };
        let origin = match linked {
            None => Origin::User,
            Some(_) if log.is_own_setup => Origin::OwnSetup,
            Some(_) => Origin::Link,
        };
        let moves: Vec<&Move> = own_moves.iter().copied().chain(&linked).collect();

        // Simulate the move and judge the challenges. Each forecast moves the cursor of the copy, so those of earlier
        // moves must come first.
        let mut copy = working_copy(session, !moves.is_empty());
        let mut judge = Judge::new(script, session, is_met);
        judge.test_earlier_moves(&mut copy, &own_moves, session.step());
        let earlier_fault = acknowledge_earlier_fault(script, &mut copy, &own_moves, session.step());
        let forecast = Forecast::new(&mut copy, &moves, session.step());
        if own_moves.first().is_some_and(|it| it.kind.is_chosen()) {
            judge.test(&forecast);
        }

        // Choose the events to tell, and the words for the move.
        let changed_requests = forecast.changed_requests(script.start_actions(session));
        let selection = event::choose(script, &forecast, session, changed_requests.last());
        let mut acknowledgement = earlier_fault.or_else(|| {
            let has_events = !selection.events.is_empty();
            Some(acknowledge(script, &forecast, forecast.made()?, origin, has_events, changed_requests.len()))
        });
        if let Some(made) = &mut acknowledgement {
            let is_automatic = |made: &&Move| matches!(made.kind, MoveKind::Automatic { .. });
            made.has_request |= forecast.moves_since_rest().iter().any(is_automatic);
        }
        Self::conclude(
            script,
            &forecast,
            own_moves.first().copied(),
            acknowledgement,
            selection,
            judge.successes,
        )
    }

    /// Completes a story: finds where the run rests, and whether the result is an event or the situation there.
    /// `own_move` is the forecast's move, unless that came with a link.
    fn conclude(
        script: &Script,
        forecast: &Forecast<'_>,
        own_move: Option<&Move>,
        acknowledgement: Option<Acknowledgement>,
        mut selection: Selection,
        successes: Vec<Success>,
    ) -> Self {
        let ended = forecast.session();
        let situations = Situations::new(script, ended);
        let told_step = selection.last_step().max(forecast.move_step());
        let rest = ended.position_after(situations.rest_step(told_step));
        let at_rest = situations.after(rest.step);
        let rest_line = at_rest.as_ref().map(|it| it.line);
        demote_undone_outcomes(&mut selection.events, &situations);

        let is_rest_outcome =
            script.line(Role::Situation, rest_line, ended).is_some_and(|line| line.is_outcome);
        // A replay may reach the same words in another way.
        let is_replayed = acknowledgement.as_ref().is_some_and(|it| it.is_replayed);
        let is_situation_new = (is_rest_outcome && is_replayed)
            || own_move.and_then(|made| earlier_situation(script, forecast, made)) != at_rest;
        if is_situation_new && is_rest_outcome {
            selection.demote_outcome(forecast);
        }

        let Selection { events, second_outcome } = selection;
        let mut result = answer::result_event(&events);
        if result.is_none() && is_situation_new {
            result = situations.first_event_in(at_rest.as_ref(), &events);
        }
        let result_line = result.and_then(|event| script.line(Role::Event, event.line, ended));
        let result = result.map_or(rest, |event| event.position);
        Self {
            acknowledgement,
            button: forecast.made().and_then(general::pressed_button),
            events,
            second_outcome,
            is_result_transient: result_line.is_some_and(|line| line.is_transient),
            has_unanswered_request: forecast.has_unanswered_request(),
            result,
            rest,
            rest_line,
            horizon_step: ended.step(),
            horizon_situation: OnceCell::new(),
            is_situation_new,
            successes,
        }
    }

    /// Returns the number of [stops](Self::next_stop) after the session's cursor, up to that at which the result is told.
    pub fn stops_to_result(&self, session: &Session) -> usize {
        let mut steps: Vec<u64> = self.events.iter().map(Event::step).chain([self.rest.step]).collect();
        steps.dedup();
        steps.into_iter().filter(|&step| session.step() < step && step <= self.result.step).count()
    }

    /// Returns the next position at which there is more to say, or `None` once the run has come to rest.
    pub fn next_stop(&self, session: &Session) -> Option<CursorPosition> {
        let mut stops = self.events.iter().map(|event| event.position).chain([self.rest]);
        if self.acknowledgement.is_some() { stops.find(|stop| stop.step > session.step()) } else { None }
    }

    /// Returns the label of the latest event at the session's cursor, until the run rests.
    pub fn label(&self, session: &Session) -> Option<&FocusNote> {
        self.next_stop(session)?;
        let step = self.events.iter().map(Event::step).rfind(|&step| step <= session.step())?;
        self.events.iter().filter(|it| it.step() == step).find_map(|it| it.label.as_ref())
    }

    /// Returns whether any event has been told at the session's cursor.
    pub fn has_told_event(&self, session: &Session) -> bool {
        self.events.first().is_some_and(|event| event.step() <= session.step())
    }

    /// Returns what has been said by the session's cursor, oldest first: the move, its events, and then the situation.
    pub fn remarks(&self, script: &Script, session: &Session, lang: Lang) -> Vec<Remark> {
        let voice = Voice { script, session, lang };
        let mut remarks = match &self.acknowledgement {
            Some(made) => vec![made.remark(&made.full, voice)],
            None => voice.opening_remarks(),
        };
        for event in self.events.iter().filter(|event| event.step() <= session.step()) {
            let clause = event.clause(session.step(), session, lang);
            remarks.push(Remark {
                is_superseded: event.is_superseded_at(session.step()),
                ..Remark::new(RemarkKind::Event(event.step()), event.line, &clause, voice)
            });
        }
        if self.acknowledgement.is_some() && self.next_stop(session).is_none() {
            let needs_ending = self.events.is_empty() || remarks.last().is_some_and(|it| it.is_superseded);
            if let Some(situation) = script.situation(session, lang) {
                remarks.push(situation);
            } else if needs_ending {
                remarks
                    .push(voice.general_remark(RemarkKind::Situation, general::describe_rest(session, lang)));
            }
        }
        remarks
    }

    /// Returns the last remark of a wanted kind. Of several events at one step, that is a violation, or else the first in the file.
    fn latest_remark<'a>(
        &self,
        remarks: &'a [Remark],
        is_wanted: fn(RemarkKind) -> bool,
    ) -> Option<&'a Remark> {
        let last = remarks.iter().rfind(|it| is_wanted(it.kind))?;
        let simultaneous = self.events.iter().filter(|it| RemarkKind::Event(it.step()) == last.kind);
        let Some(main) = simultaneous.min_by_key(|it| (!it.is_violation, it.line)) else { return Some(last) };
        remarks.iter().find(|it| it.kind == last.kind && it.line == main.line)
    }

    /// Returns the sentence of the latest event at the session's cursor, unless the picture has moved on from it.
    pub fn latest_event(&self, script: &Script, session: &Session, lang: Lang) -> Option<String> {
        let remarks = self.remarks(script, session, lang);
        let latest = self.latest_remark(&remarks, |kind| matches!(kind, RemarkKind::Event(_)))?;
        (!latest.is_superseded).then(|| latest.text())
    }

    /// Returns the latest sentence on the move or its events, for a run that does not rest because another move follows.
    pub fn interim_caption(&self, script: &Script, session: &Session, lang: Lang) -> Option<String> {
        self.latest_remark(&self.remarks(script, session, lang), |kind| kind != RemarkKind::Situation)
            .map(Remark::text)
    }

    /// Returns a move towards the first unmet challenge that has one at the cursor, and the index of the control that it
    /// needs, if any. There is none before the run rests or after a move that violates a property, and it is never the button
    /// that the user has just pressed.
    pub fn suggestion(
        &self,
        script: &Script,
        session: &Session,
        is_met: &dyn Fn(&str) -> bool,
        lang: Lang,
    ) -> Option<(Remark, Option<usize>)> {
        let has_violated = self.acknowledgement.is_some() && self.events.iter().any(|it| it.is_violation);
        if has_violated || self.next_stop(session).is_some() {
            return None;
        }
        let is_under_way = |id: &str| self.successes.iter().any(|it| it.challenge_id == id);
        let open = script.challenges(session).filter(|it| !is_met(&it.id) && !is_under_way(&it.id));
        let is_new = |line: &&Line| self.button.is_none() || line.button.as_deref() != self.button;
        let lines = open.flat_map(|challenge| &challenge.suggestions).filter(is_new);
        let (remark, line) = Voice { script, session, lang }.first_remark(RemarkKind::Suggestion, lines)?;
        Some((remark, line.button.as_ref().and_then(|id| find_button(session, id).ok())))
    }

    /// Returns whether the situation has changed since the end of the forecast, so that its events may no longer hold.
    fn is_outdated(&self, script: &Script, session: &Session) -> bool {
        if session.step() <= self.horizon_step {
            return false;
        }
        let situations = Situations::new(script, session);
        let at_horizon = self.horizon_situation.get_or_init(|| situations.after(self.horizon_step));
        *at_horizon != situations.in_state(session.state())
    }

    /// Returns the step by which the run rests and the moves have met their challenges.
    fn last_step(&self) -> u64 {
        self.successes.iter().map(|it| it.step).fold(self.rest.step, u64::max)
    }

    /// Returns the ids of the challenges that the moves have met by `step`.
    pub fn met_challenges(&self, step: u64) -> impl Iterator<Item = &str> {
        self.successes.iter().filter(move |it| it.step <= step).map(|it| it.challenge_id.as_str())
    }
}

impl Script {
    /// Returns a node's name with its article, such as "the coordinator", if it is a common noun.
    pub(super) fn noun(&self, session: &Session, id: NodeId, lang: Lang) -> Option<String> {
        let name = session.node_name(id, lang);
        let is_noun =
            lang == Lang::En && self.nouns.contains(&name) && session.custom_name(id, lang).is_none();
        is_noun.then(|| format!("the {}", name.to_ascii_lowercase()))
    }

    /// Returns the lab's own words on what can be touched in the picture, if it has any.
    pub fn hint(&self, session: &Session, lang: Lang) -> Option<String> {
        let voice = Voice { script: self, session, lang };
        let (remark, _) = voice.first_remark(RemarkKind::Suggestion, self.lines(Role::Hint, session))?;
        Some(remark.text())
    }

    /// Returns the first situation that holds at the session's cursor.
    pub fn situation(&self, session: &Session, lang: Lang) -> Option<Remark> {
        let voice = Voice { script: self, session, lang };
        let (remark, _) = voice.first_remark(RemarkKind::Situation, self.lines(Role::Situation, session))?;
        Some(remark)
    }

    /// Returns the position at which a press of the button at `index` acts, or `None` if it is refused. That is the cursor's,
    /// or else the first at which the button can act, unless the script has a condition under which it cannot.
    fn press_position(&self, session: &Session, index: usize) -> Option<CursorPosition> {
        let number = self.refusal(session, index, Lang::En).and_then(|it| it.line);
        let is_explained =
            self.line(Role::Refusal, number, session).is_some_and(|line| !line.conditions.is_empty());
        if is_explained { None } else { buttons::ready_position(session, index) }
    }

    /// Returns why the button at `index` cannot act at the session's cursor, or `None` if it can.
    pub fn refusal(&self, session: &Session, index: usize, lang: Lang) -> Option<Remark> {
        let control =
            session.variant().controls(session.world(), session.settings()).into_iter().nth(index)?;
        if control.kind != ControlKind::Button(Vec::new()) {
            return None;
        }
        let voice = Voice { script: self, session, lang };
        let lines =
            self.lines(Role::Refusal, session).filter(|line| line.button.as_deref() == Some(control.id));
        if let Some((written, _)) = voice.first_remark(RemarkKind::Refusal, lines) {
            return Some(written);
        }
        let clause = general::describe_refusal(&control, session, lang);
        Some(Remark::new(RemarkKind::Refusal, None, &clause, voice))
    }
}

/// Returns the latest actions before the cursor as a move, unless they are those of the lab's start.
fn linked_move(script: &Script, session: &Session) -> Option<Move> {
    let history = applied_actions(session);
    let at_us = history.last()?.time.at_us;
    let latest = history.iter().filter(|scheduled| scheduled.time.at_us == at_us).cloned().collect();
    let made =
        Move { kind: MoveKind::Actions(latest, None), at_us, history: history.to_vec(), is_early: false };
    (history.len() > script.start_actions(session)).then_some(made)
}

/// Returns a copy of the session that calls each node by its placeholder, so that every name in a generated text gets
/// its colour. With `drops_future`, it lacks the actions after the cursor, which the user had not yet chosen.
fn working_copy(session: &Session, drops_future: bool) -> Session {
    let mut copy = session.fork();
    let applied = applied_actions(session);
    if drops_future && applied.len() < session.run().actions().len() {
        copy.switch_to_actions(applied, false);
        copy.go_to(session.cursor_position(), u64::MAX);
    }
    copy.name_nodes_by_placeholders();
    copy
}

/// Returns whether the forecast's move is a fault for which its button has first made a request.
fn follows_own_request(forecast: &Forecast<'_>) -> bool {
    match forecast.moves {
        [fault, Move { kind: MoveKind::Automatic { follows_fault: false, .. }, .. }, ..] => {
            fault.actions().iter().any(|it| forecast::is_fault(&it.action))
        }
        _ => false,
    }
}

fn is_brief(clause: &LocalizedString) -> bool {
    clause.en.split(' ').count() <= MAX_BRIEF_WORDS
}

/// Returns the words for a button's fault, if the latest of `moves` is a request that the button has made after it. The user
/// did not choose that request, so the sentence about the fault stays.
fn acknowledge_earlier_fault(
    script: &Script,
    copy: &mut Session,
    moves: &[&Move],
    present_step: u64,
) -> Option<Acknowledgement> {
    if !matches!(moves.first()?.kind, MoveKind::Automatic { follows_fault: true, .. }) {
        return None;
    }
    let index = moves.iter().position(|it| it.kind.is_chosen())?;
    let forecast = Forecast::new(copy, &moves[index..], present_step);
    Some(acknowledge(script, &forecast, moves[index], Origin::User, true, 0))
}

/// Returns the clause of the script's first `move` line that applies, and that line.
fn written_move<'a>(
    script: &'a Script,
    forecast: &Forecast<'_>,
    made: &Move,
    origin: Origin,
) -> Option<(LocalizedString, &'a Line)> {
    let is_users = match origin {
        Origin::User => true,
        // The general words would quote the text of the setup's command.
        Origin::OwnSetup => general::has_command(made.actions()),
        Origin::Link => false,
    };
    if !is_users || !made.kind.is_chosen() || !general::has_changed_anything(forecast, made) {
        return None;
    }
    let session = forecast.session();
    let state = session.run().state_after(forecast.move_step());
    let evaluator = Evaluator::new(session);
    let mut lines = script.lines(Role::Move, session);
    lines.find_map(|line| {
        let clause = Context::of_move(&evaluator, &state, forecast.before(), made).apply(line)?;
        Some((clause, line))
    })
}

/// Returns the script's words for a move, or else general ones.
fn acknowledge(
    script: &Script,
    forecast: &Forecast<'_>,
    made: &Move,
    origin: Origin,
    has_events: bool,
    changed_requests: usize,
) -> Acknowledgement {
    let is_linked = origin != Origin::User;
    let (own, line) = match written_move(script, forecast, made, origin) {
        Some((clause, line)) => (clause, Some(line)),
        None if is_linked => {
            (general::describe_linked_move(forecast, made, origin == Origin::OwnSetup), None)
        }
        None => (general::describe_move(script, forecast, made, has_events), None),
    };
    let is_outcome = line.is_some_and(|it| it.is_outcome);
    let name = LocalizedString::from_fn(&|lang| general::describe_kind(script, forecast, &made.kind, lang));
    let short = if is_brief(&own) { &own } else { &name };
    let brief = if is_outcome || is_linked || general::has_command(made.actions()) { &own } else { short };
    let cause = match made.kind {
        MoveKind::Change(..) => name.clone(),
        // The result may be that of a request that the user does not know about.
        _ if *short == name && follows_own_request(forecast) => LocalizedString::from_fn(&|lang| {
            fill!(strings::NARRATOR_DURING_REQUEST, lang, action = name.get(lang))
        }),
        _ => general::describe_repair(forecast, made).unwrap_or_else(|| short.clone()),
    };
    let stops_node = match made.actions() {
        [only] => matches!(only.action, Action::Crash { .. } | Action::Pause(_)),
        _ => false,
    };
    let burst_actions = || forecast.burst().into_iter().flat_map(Move::actions);
    let mut acknowledgement = Acknowledgement {
        full: general::mention_replay(own.clone(), script, forecast.session(), made, changed_requests),
        cause,
        has_reason: own != name,
        brief: brief.clone(),
        own,
        line: line.map(|it| it.number),
        is_outcome,
        is_linked,
        stops_node,
        has_request: burst_actions().any(general::is_command),
        has_fault: burst_actions().any(|it| forecast::is_fault(&it.action)),
        is_burst: forecast.burst().len() > 1,
        is_replayed: matches!(made.kind, MoveKind::Change(..)),
        is_switch: matches!(made.kind, MoveKind::Change(VARIANT_KEY, _)),
    };
    acknowledgement.cover_burst(script, forecast);
    acknowledgement
}

impl Acknowledgement {
    /// Makes the clauses name every move of the burst, if the forecast's move ends one.
    fn cover_burst(&mut self, script: &Script, forecast: &Forecast<'_>) {
        let Some(burst) = quote_burst(script, forecast).or_else(|| general::describe_burst(forecast)) else {
            return;
        };
        self.cause = burst.clone();
        // The words about one move would hide what the faults before it have caused.
        let has_only_requests = forecast.burst().iter().all(|it| general::has_command(it.actions()));
        if !self.is_outcome || !has_only_requests {
            self.own = burst;
            self.has_reason = false;
            self.is_outcome = false;
        }
    }
}

/// Returns a sentence for each move of a burst that has a request without a button, if the script has brief words for every such
/// request. The general words could only say "made a request".
fn quote_burst(script: &Script, forecast: &Forecast<'_>) -> Option<LocalizedString> {
    let session = forecast.session();
    let burst = forecast.burst();
    let is_unnamed = |made: &Move| made.label().is_none() && general::has_command(made.actions());
    if burst.len() != 2 || !burst.iter().any(|made| is_unnamed(made)) {
        return None;
    }
    let evaluator = Evaluator::new(session);
    let clause = |made: &Move| {
        if !is_unnamed(made) {
            return Some(LocalizedString::from_fn(&|lang| {
                general::describe_kind(script, forecast, &made.kind, lang)
            }));
        }
        let step = forecast::step_before(made, session);
        let before = session.run().state_after(step);
        let after = session.run().state_after(step + made.actions().len() as u64);
        let mut lines = script.lines(Role::Move, session);
        lines
            .find_map(|line| Context::of_move(&evaluator, &after, &before, made).apply(line))
            .filter(is_brief)
    };
    let first = clause(burst[0])?;
    let second = clause(burst[1])?;
    Some(LocalizedString::from_fn(&|lang| {
        fill!(strings::NARRATOR_TWO_MOVES, lang, first = first.get(lang), second = second.get(lang))
    }))
}

/// Finds the script's situation in the states of one run.
struct Situations<'a> {
    script: &'a Script,
    evaluator: Evaluator<'a>,
}

impl<'a> Situations<'a> {
    const fn new(script: &'a Script, session: &'a Session) -> Self {
        Self { script, evaluator: Evaluator::new(session) }
    }

    /// Returns the first situation that holds in `state`.
    fn in_state(&self, state: &SimState) -> Option<Situation> {
        let mut lines = self.script.lines(Role::Situation, self.evaluator.session);
        lines.find_map(|line| {
            let clause = Context::new(&self.evaluator, state).apply(line)?;
            Some(Situation { line: line.number, clause })
        })
    }

    /// Returns the first situation that holds after `step`.
    fn after(&self, step: u64) -> Option<Situation> {
        self.in_state(&self.evaluator.session.run().state_after(step))
    }

    /// Returns the event from which `situation` holds at each of the remaining `events`, if it holds at the last.
    fn first_event_in<'e>(&self, situation: Option<&Situation>, events: &'e [Event]) -> Option<&'e Event> {
        events.iter().rev().take_while(|event| self.after(event.step()).as_ref() == situation).last()
    }

    /// Returns the step at which the run rests: the first, from `told_step` on, that has the same situation as the cursor,
    /// which must be at the end of the move's effects. If no situation lasts, that is `told_step`.
    fn rest_step(&self, told_step: u64) -> u64 {
        let session = self.evaluator.session;
        let last = self.after(session.step());
        let last_line = last.as_ref().map(|it| it.line);
        let has_same_words = |step| self.after(step) == last;
        let has_same_line = |step| self.after(step).map(|it| it.line) == last_line;
        // The words may change for longer than the line does, as when it lists the nodes that are suspected.
        first_lasting_step(session, told_step, &has_same_words)
            .or_else(|| first_lasting_step(session, told_step, &has_same_line))
            .unwrap_or(told_step)
    }
}

/// Finds by bisection the step between `from_step` and the cursor from which `holds` is true. Returns `None` if that is in the
/// second half and the run goes on, because then the situation is probably one of many that alternate.
fn first_lasting_step(session: &Session, from_step: u64, holds: &dyn Fn(u64) -> bool) -> Option<u64> {
    let mut early = from_step;
    let mut late = session.step();
    if early >= late || holds(early) {
        return Some(from_step);
    }
    while early + 1 < late {
        let middle = early.midpoint(late);
        if holds(middle) {
            late = middle;
        } else {
            early = middle;
        }
    }
    let is_lasting = session.world().is_quiescent() || late <= from_step.midpoint(session.step());
    is_lasting.then_some(late)
}

/// Makes routine events of the outcomes that have been undone, such as the election of a leader that has since stepped down.
/// That shows in its node having done more, and the situation having ceased to name it.
fn demote_undone_outcomes(events: &mut [Event], situations: &Situations<'_>) {
    let last_step = situations.evaluator.session.step();
    for event in events.iter_mut().filter(|it| it.is_outcome && it.superseded_step.is_some()) {
        let name = event.node().map(|node| format!("{{{node}}}")).unwrap_or_default();
        let is_named = |step| situations.after(step).is_some_and(|it| it.clause.en.contains(&name));
        if is_named(event.step()) && !is_named(last_step) {
            event.is_outcome = false;
            event.is_routine = true;
        }
    }
}

/// Returns the situation just before a move or its burst, if that is known.
fn earlier_situation(script: &Script, forecast: &Forecast<'_>, made: &Move) -> Option<Situation> {
    if forecast.has_lost_rest() {
        return None;
    }
    match made.kind {
        MoveKind::Actions(..) | MoveKind::Automatic { .. } => {
            Situations::new(script, forecast.session()).after(forecast.rest_step())
        }
        MoveKind::Change(..) => {
            let previous = working_copy(forecast.session().before_reopening()?, false);
            Situations::new(script, &previous).in_state(previous.state())
        }
        MoveKind::Reschedule | MoveKind::Undo(..) => None,
    }
}

#[cfg(test)]
mod tests;
