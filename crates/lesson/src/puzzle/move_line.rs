//! The numbered line that tells one move of a run that goes step by step.
//!
//! A line has up to three parts, as in "n2 gets RequestVote from n1, and votes for n1; then n1 becomes leader": the
//! move itself, what its node does in response, and the last notable thing that the follow-ups cause.

use faultscope_core::NodeId;
use faultscope_framework::run::session::Session;
use faultscope_lab::diagram::{CardEntry, Chip, Tint};
use faultscope_lab::i18n::{Lang, describe_action, fill, format_list};
use faultscope_sim::{Action, InFlightMessage, Payload, Step, StepKind, World};

use super::stepping::MadeMove;
use crate::language::sentence::is_chinese;
use crate::strings;

/// The maximum number of notes that a line tells of the node that moves.
const MAX_NOTES: usize = 2;
/// The maximum number of keys that a line names for one pair of servers.
const MAX_NAMED_KEYS: usize = 8;

/// Returns the server that an action adds, moves or removes through another node, which only coordinates that.
pub fn reconfigured_server(session: &Session, action: &Action) -> Option<NodeId> {
    let Action::Command { tokens, .. } = action else { return None };
    session.variant().reconfigured_server(&session.parse_command(tokens)?)
}

/// Returns the message in flight that an action delivers, drops or duplicates.
pub fn message_of<'a>(action: &Action, world: &'a World) -> Option<&'a InFlightMessage> {
    let (Action::Deliver(id) | Action::Drop(id) | Action::Duplicate(id)) = action else { return None };
    world.messages_in_flight().find(|it| it.message_id() == *id)
}

/// Returns the name that a waiting message has in the picture and, if `is_detailed`, its details and payload.
pub fn message_name(
    session: &Session,
    world: &World,
    message: &InFlightMessage,
    is_detailed: bool,
    lang: Lang,
) -> String {
    let style = session.variant().message_style(world, message, session.wording(lang));
    let mut payload = style.payload.map(|chip| chip.label).unwrap_or_default();
    if let Some(CardEntry { caption, chip: Chip { label, tint: Tint::Epoch(term), .. } }) = &style.entry {
        let entry = fill!(strings::LINE_ENTRY, lang, entry = label, term);
        payload = format!("{caption} {entry}").trim().to_owned();
    }
    let name = match message.body.name() {
        _ if !style.label.is_empty() => style.label,
        name if name.eq_ignore_ascii_case(&payload) => std::mem::take(&mut payload),
        name => name.to_owned(),
    };
    // Unlike "PREPARE" or "[1, 2]", a label such as "prepared" or "Map 4" would read as part of the sentence.
    let is_type = name.starts_with(char::is_uppercase) && !name.contains(' ');
    let name = if is_type || name.starts_with(['[', '(', '{']) { name } else { format!("“{name}”") };
    let details = format!("{} · {payload}", style.details[0]);
    match details.trim_matches([' ', '·']) {
        details if is_detailed && !details.is_empty() => fill!(strings::LINE_DETAILS, lang, name, details),
        _ => name,
    }
}

/// Removes the spaces that a Chinese template has around an id, where a Chinese name or a quotation has taken its place.
pub fn without_needless_spaces(text: &str, lang: Lang) -> String {
    let needs_none = |it: char| lang == Lang::Zh && (is_chinese(it) || matches!(it, '“' | '”'));
    let mut joined = String::new();
    for word in text.split(' ') {
        let is_attached = joined.is_empty() || (joined.ends_with(needs_none) && word.starts_with(needs_none));
        if !is_attached {
            joined.push(' ');
        }
        joined.push_str(word);
    }
    joined
}

/// Tells a move and what came of it, without a full stop: "n2 gets RequestVote from n1, and votes for n1 in term 1". The
/// text does not depend on the cursor.
pub fn describe(session: &Session, made: &MadeMove, lang: Lang) -> String {
    without_needless_spaces(&compose(session, made, lang), lang)
}

fn compose(session: &Session, made: &MadeMove, lang: Lang) -> String {
    let teller = Teller { session, lang };
    let before = session.run().state_after(made.first_step.saturating_sub(1));
    let replay = Replay::of(session, made, lang);
    let is_command = matches!(made.actions.last(), Some(Action::Command { .. }));
    let (subject, mut line) = teller.input(&made.actions, &before.world, replay.direct_steps());
    if is_command && let Some(body) = replay.refusal() {
        return fill!(strings::LINE_REFUSED, lang, line, reason = teller.command(body));
    }

    let note = replay.concluding_note(is_command);
    let is_complete = is_command && note.is_some_and(|(node, _)| node == subject);
    if made.actions.iter().any(|action| reconfigured_server(session, action).is_some()) {
        return if is_complete { teller.with_transfers(line, made) } else { line };
    }
    if is_complete {
        return fill!(strings::LINE_COMPLETED, lang, line);
    }

    let effects = teller.direct_effects(&replay, subject, is_command);
    line = teller.with_effects(line, &effects);
    if let Some(step) = replay.last_client_reply()
        && step.node == subject
        && let Some(body) = &step.body
    {
        return fill!(strings::LINE_RESULT, lang, line, result = teller.command(body));
    }
    match teller.last_effect(&replay, is_command) {
        Some((node, effect)) => fill!(strings::LINE_THEN, lang, line, node = teller.name(node), effect),
        None => line,
    }
}

/// The steps of a move and its follow-ups.
struct Replay {
    steps: Vec<Step>,
    /// The number of *direct* steps: those before a follow-up delivers a message or fires a timer.
    direct_count: usize,
    /// One message from each step that sends any.
    sends: Vec<SentMessage>,
}

struct SentMessage {
    /// The index of its step in [`Replay::steps`].
    step_index: usize,
    from: NodeId,
    /// Such as "sends RequestVote".
    clause: String,
}

impl Replay {
    fn of(session: &Session, made: &MadeMove, lang: Lang) -> Self {
        let mut steps = Vec::new();
        let mut sends = Vec::new();
        session.run().replay(made.first_step, made.last_step, |state, step| {
            let mut messages = state.world.messages_in_flight();
            if let Some(message) = messages.find(|it| step.sent.iter().any(|new| new.id == it.id)) {
                let name = message_name(session, &state.world, message, false, lang);
                let clause = fill!(strings::LINE_SENDS, lang, message = name);
                sends.push(SentMessage { step_index: steps.len(), from: message.from, clause });
            }
            steps.push(step.clone());
        });
        // A node may answer only after a disk write, which is a step of its own, so only the next input ends the answer.
        let is_input = |step: &Step| matches!(step.kind, StepKind::Deliver | StepKind::Timer);
        let direct_count =
            (made.actions.len()..steps.len()).find(|&index| is_input(&steps[index])).unwrap_or(steps.len());
        Self { steps, direct_count, sends }
    }

    fn direct_steps(&self) -> &[Step] {
        &self.steps[..self.direct_count]
    }

    fn first_direct_send(&self) -> Option<&SentMessage> {
        self.sends.first().filter(|send| send.step_index < self.direct_count)
    }

    fn last_later_send(&self) -> Option<&SentMessage> {
        self.sends.last().filter(|send| send.step_index >= self.direct_count)
    }

    /// Returns the reply with which a server refuses a command at once, if there is one.
    fn refusal(&self) -> Option<&Payload> {
        self.direct_steps()
            .iter()
            .filter(|step| step.kind == StepKind::Reply && step.node.is_some_and(|it| !it.is_client()))
            .filter_map(|step| step.body.as_ref())
            .find(|body| body.name() == "fail")
    }

    fn last_client_reply(&self) -> Option<&Step> {
        self.steps
            .iter()
            .rfind(|step| step.kind == StepKind::Reply && step.node.is_some_and(NodeId::is_client))
    }

    /// Returns the last decision after the direct steps, or else the last note, with its node. After a command, only a
    /// decision counts: a command may set off a long exchange, whose last note is a detail.
    fn concluding_note(&self, is_command: bool) -> Option<(Option<NodeId>, &Payload)> {
        let later = &self.steps[self.direct_count..];
        let notes = || later.iter().flat_map(|step| step.notes.iter().map(move |note| (step.node, note)));
        let decision = notes().rfind(|(_, note)| note.is_decision());
        if decision.is_some() || is_command { decision } else { notes().next_back() }
    }
}

/// Puts the parts of a line into words.
struct Teller<'a> {
    session: &'a Session,
    lang: Lang,
}

impl Teller<'_> {
    fn name(&self, node: NodeId) -> String {
        self.session.node_name(node, self.lang)
    }

    fn note(&self, note: &Payload) -> String {
        self.session.variant().describe_note(note, self.session.wording(self.lang))
    }

    fn command(&self, body: &Payload) -> String {
        self.session.variant().describe_command(body, self.session.wording(self.lang))
    }

    /// Returns clauses for the last notes of the node that moves, or else for the first message that it sends.
    fn direct_effects(&self, replay: &Replay, subject: Option<NodeId>, is_command: bool) -> Vec<String> {
        let own_steps = replay.direct_steps().iter().filter(|step| step.node == subject);
        let mut effects: Vec<String> =
            own_steps.flat_map(|step| &step.notes).map(|note| self.note(note)).collect();
        effects.drain(..effects.len().saturating_sub(MAX_NOTES));
        if effects.is_empty()
            && subject.is_some()
            && !is_command
            && let Some(send) = replay.first_direct_send()
        {
            effects.push(send.clause.clone());
        }
        effects
    }

    /// Returns the clause that ends a line, and its node: a client's reply, or else the concluding note, or else the
    /// last message.
    fn last_effect(&self, replay: &Replay, is_command: bool) -> Option<(NodeId, String)> {
        if let Some(step) = replay.last_client_reply() {
            return Some((step.node?, self.session.describe_step(step, self.lang)));
        }
        if let Some((node, note)) = replay.concluding_note(is_command) {
            return Some((node?, self.note(note)));
        }
        if is_command {
            return None;
        }
        // Otherwise a request that is sent again would seem not to have been delivered.
        replay.last_later_send().map(|send| (send.from, send.clause.clone()))
    }

    /// Adds clauses to `line`, with "and" before the last.
    fn with_effects(&self, mut line: String, effects: &[String]) -> String {
        for (index, effect) in effects.iter().enumerate() {
            // A note may itself consist of two clauses.
            let is_continued = index + 1 < effects.len() || effect.contains(", and ");
            let template = if is_continued { strings::LINE_COMMA } else { strings::LINE_AND };
            line = fill!(template, self.lang, line, effect);
        }
        line
    }

    /// Adds to the `line` of a completed reconfiguration the keys that it has moved.
    fn with_transfers(&self, mut line: String, made: &MadeMove) -> String {
        let Self { session, lang } = *self;
        // Each sender and receiver, with the keys that pass between them.
        let mut links: Vec<([NodeId; 2], Vec<String>)> = Vec::new();
        session.run().replay(made.first_step, made.last_step, |state, step| {
            for message in step.sent.iter().filter_map(|it| state.world.message_in_flight(it.id)) {
                for key in session.variant().transferred_keys(&message.body, session.wording(lang)) {
                    match links.iter_mut().find(|(ends, _)| *ends == [message.from, message.to]) {
                        // A transfer may be sent again before it is acknowledged.
                        Some((_, keys)) if keys.contains(&key) => {}
                        Some((_, keys)) => keys.push(key),
                        None => links.push(([message.from, message.to], vec![key])),
                    }
                }
            }
        });
        if links.is_empty() {
            return fill!(strings::LINE_NO_KEY, lang, line);
        }
        for (ends, keys) in links {
            let [from, to] = ends.map(|node| self.name(node));
            let (template, keys) = match keys.len() {
                1 => (strings::LINE_ONE_KEY, keys.concat()),
                2..=MAX_NAMED_KEYS => (strings::LINE_KEYS, format_list(&keys, lang)),
                count => (strings::LINE_KEY_COUNT, count.to_string()),
            };
            line = fill!(template, lang, line, from, to, keys);
        }
        line
    }

    /// Returns the clause about the move itself, which was made in `world` and took `steps`, and the node that is its subject.
    fn input(&self, actions: &[Action], world: &World, steps: &[Step]) -> (Option<NodeId>, String) {
        let Self { session, lang } = *self;
        if let [action] = actions
            && let Some(found) = message_of(action, world)
        {
            let (node, template) = match action {
                Action::Deliver(_) => (Some(found.to), strings::LINE_GETS),
                Action::Drop(_) => (None, strings::LINE_LOST),
                _ => (None, strings::LINE_DUPLICATED),
            };
            let is_detailed = steps.iter().all(|it| it.notes.is_empty());
            let message = message_name(session, world, found, is_detailed, lang);
            let clause =
                fill!(template, lang, message, from = self.name(found.from), to = self.name(found.to));
            return (node, clause);
        }
        let (node, what) = match (actions, steps.first().and_then(|it| it.timer)) {
            ([Action::Fire { node, .. }], Some(name)) => {
                let is_timeout = session.lab().timeouts.contains(&name);
                let template = if is_timeout { strings::LINE_TIMES_OUT } else { strings::LINE_TIMER };
                (node, fill!(template, lang, timer = session.lab().timer_label(name, lang)))
            }
            ([Action::Crash { node, .. }, Action::Restart(other)], _) if node == other => {
                (node, strings::LINE_REBOOTS.get(lang).to_owned())
            }
            ([action @ (Action::Crash { node, .. } | Action::Restart(node))], _) => {
                (node, describe_action(action, session.wording(lang)))
            }
            ([Action::FinishWrite(node)], _) => (node, strings::LINE_WRITES.get(lang).to_owned()),
            ([Action::Command { node, tokens }] | [Action::Join(_), Action::Command { node, tokens }], _) => {
                let command = match session.parse_command(tokens) {
                    Some(body) => self.command(&body),
                    None => tokens.join(" "),
                };
                if actions.iter().any(|action| reconfigured_server(session, action).is_some()) {
                    return (Some(*node), fill!(strings::LINE_RECONFIGURES, lang, command));
                }
                let template =
                    if node.is_client() { strings::LINE_REQUEST } else { strings::LINE_GETS_REQUEST };
                (node, fill!(template, lang, command))
            }
            _ => {
                let sentence = session.describe_moves(actions, lang);
                return (None, sentence.trim_end_matches(['.', '。']).to_owned());
            }
        };
        (Some(*node), fill!(strings::LINE_SUBJECT, lang, node = self.name(*node), what))
    }
}
