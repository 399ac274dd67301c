//! A server, which runs the user's program and turns its API calls into the simulator's effects.

use std::sync::Arc;

use faultscope_core::{Effects, Input, NodeId};
use faultscope_sandbox::{
    BootParams, ClockReading, Effect, Event, Failure, FailureKind, Process, Role, Status,
};
use serde::{Serialize, Serializer};

use super::setup::{SETUP_CLIENT, SETUP_TIMEOUT_US, Setup, SetupRequest, grid_topology, server_names};
use super::{Challenge, Message, Note, PlaygroundNode, Timer, abbreviate, go_log};

/// A running program.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub(crate) struct Server {
    #[serde(serialize_with = "serialize_identity")]
    pub(crate) process: Process,
    /// The latest call of a handler.
    pub(crate) call: Call,
    /// The lines logged during that call.
    pub(crate) log: Vec<Arc<str>>,
    /// The label and colour from `node.show`.
    pub(crate) label: Arc<str>,
    pub(crate) color: u8,
    /// The latest report of its term, role and votes.
    #[serde(skip)]
    pub(crate) status: Option<Status>,
    setup: Option<Setup>,
    /// A breach of Maelstrom's protocol that has stopped the server.
    #[serde(skip)]
    breach: Option<Failure>,
}

fn serialize_identity<S: Serializer>(process: &Process, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(&format_args!("{process:?}"))
}

/// A handler and its argument, whose body or name is JSON.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub(crate) enum Call {
    Init,
    OnMessage(NodeId, Arc<str>),
    OnTimer(Arc<str>),
    /// `onMessage` with the `topology` request. Recorded only if that call fails.
    Topology,
    /// A Maelstrom program's `init` or `topology` request.
    Setup(Arc<str>),
}

impl Call {
    /// Returns the quoted `type` of the argument, if that is a message with one.
    pub(crate) fn message_type(&self) -> Option<String> {
        let (Self::OnMessage(_, body) | Self::Setup(body)) = self else { return None };
        let body: serde_json::Value = serde_json::from_str(body).ok()?;
        Some(format!("“{}”", abbreviate(body["type"].as_str()?, 40)))
    }

    /// Returns the handler's name. A Maelstrom program has none, so this names its kind of input.
    pub(crate) const fn handler(&self, uses_stdio: bool) -> &'static str {
        match (self, uses_stdio) {
            (Self::Init, false) => "init",
            (Self::Init, true) => "main",
            (Self::OnTimer(_), false) => "onTimer",
            (Self::OnTimer(_), true) => "timer",
            (_, false) => "onMessage",
            (_, true) => "stdin",
        }
    }
}

fn read_clock(fx: &mut Effects<'_, PlaygroundNode>) -> ClockReading {
    ClockReading { wall_us: fx.now_us(), offset_us: fx.clock_offset_us() }
}

impl Server {
    pub(crate) fn boot(
        stored: Option<&str>,
        retained_bytes: usize,
        fx: &mut Effects<'_, PlaygroundNode>,
    ) -> Self {
        let seed = fx.delay_us("program seed", 0..1 << 32) as u32;
        let (clock, params) = (read_clock(fx), fx.params());
        let (id, node_ids) = (&params.name_of(fx.id()), &server_names(params));
        let process = params.program.boot(clock, &BootParams { id, node_ids, stored, seed, retained_bytes });
        let setup = params.program.uses_stdio().then(|| Setup {
            request: SetupRequest::Init,
            needs_peers: !fx.is_restart(),
            has_sent: false,
            held: Vec::new(),
        });
        let mut server = Self {
            process,
            call: Call::Init,
            log: Vec::new(),
            label: "".into(),
            color: 0,
            status: None,
            setup,
            breach: None,
        };
        server.apply_effects(fx);
        // Maelstrom sends these once. Here a restarted server gets them again, so that they need not be persisted.
        if server.is_starting() {
            server.request_setup(SetupRequest::Init, stored, fx);
        } else if params.challenge == Challenge::Broadcast && server.failure().is_none() {
            server.run(
                &Event::Message { src: SETUP_CLIENT, body: &grid_topology(node_ids, 1) },
                Call::Topology,
                fx,
            );
            if server.failure().is_none() {
                server.call = Call::Init;
            }
        }
        server
    }

    pub(crate) fn handle(&mut self, input: Input<PlaygroundNode>, fx: &mut Effects<'_, PlaygroundNode>) {
        if self.failure().is_some() {
            return;
        }
        self.log.clear();
        match (input, &mut self.setup) {
            (Input::Message { from, body }, Some(setup)) if !setup.admits(from, &body) => {
                setup.held.push((from, body));
            }
            (Input::Message { from, body }, _) => self.receive(from, &body, fx),
            (Input::Timer(Timer::Program(name)), _) => {
                if !fx.params().program.uses_stdio() {
                    fx.note(Note::TimerRan { name: name.clone() });
                }
                self.run(&Event::Timer(&name), Call::OnTimer(name.clone()), fx);
            }
            (Input::Timer(Timer::Setup), &mut Some(Setup { request, .. })) => {
                self.stop(FailureKind::SetupTimeout(request.kind()), fx);
            }
            (Input::Timer(Timer::Request(_) | Timer::Setup) | Input::Command { .. }, _) => {}
        }
    }

    /// Returns the failure that has stopped the program, if any.
    pub(crate) fn failure(&self) -> Option<&Failure> {
        self.process.failure().or(self.breach.as_ref())
    }

    /// Returns whether the program runs, and has yet to answer a setup request.
    pub(super) fn is_starting(&self) -> bool {
        self.setup.is_some() && self.failure().is_none()
    }

    fn stop(&mut self, kind: FailureKind, fx: &mut Effects<'_, PlaygroundNode>) {
        fx.note(Note::Stopped { error: kind.to_string() });
        self.breach = Some(kind.into());
    }

    fn receive(&mut self, from: NodeId, message: &Message, fx: &mut Effects<'_, PlaygroundNode>) {
        let from = message.origin.unwrap_or(from);
        let event = Event::Message { src: &fx.params().name_of(from), body: &message.json };
        self.run(&event, Call::OnMessage(from, message.json.clone()), fx);
    }

    /// Passes an event to the program, unless it has stopped.
    fn run(&mut self, event: &Event<'_>, call: Call, fx: &mut Effects<'_, PlaygroundNode>) {
        if self.failure().is_none() {
            self.process = self.process.handle(read_clock(fx), event);
            self.call = call;
            self.apply_effects(fx);
            self.continue_setup(fx);
        }
    }

    fn request_setup(
        &mut self,
        request: SetupRequest,
        stored: Option<&str>,
        fx: &mut Effects<'_, PlaygroundNode>,
    ) {
        let body = request.body(fx.params(), fx.id(), stored);
        fx.set_timer(Timer::Setup, SETUP_TIMEOUT_US);
        self.run(&Event::Message { src: SETUP_CLIENT, body: &body }, Call::Setup(body.clone()), fx);
    }

    /// If the program has just answered its setup request, passes it the next one, or else the messages that were held.
    fn continue_setup(&mut self, fx: &mut Effects<'_, PlaygroundNode>) {
        let Some(setup) = self.setup.as_mut().filter(|_| self.breach.is_none()) else { return };
        let request = setup.request;
        let reply = self.process.effects().iter().find_map(|effect| match effect {
            Effect::Send { dest, body, .. } if dest == SETUP_CLIENT => {
                Some((request.has_succeeded(body)?, body))
            }
            _ => None,
        });
        match (reply, request.next(fx.params().challenge)) {
            (None, _) => {}
            (Some((false, body)), _) => {
                self.stop(FailureKind::SetupRefused(request.kind(), abbreviate(body, 200)), fx);
            }
            (Some(_), Some(next)) => {
                setup.request = next;
                self.request_setup(next, None, fx);
            }
            (Some(_), None) => {
                fx.cancel_timer(Timer::Setup);
                for (from, message) in self.setup.take().into_iter().flat_map(|setup| setup.held) {
                    self.receive(from, &message, fx);
                }
            }
        }
    }

    /// Sends a message. Maelstrom stops reading the output of a node that names an unknown sender or recipient.
    fn send(
        &mut self,
        src: Option<&str>,
        dest: &str,
        mut message: Message,
        fx: &mut Effects<'_, PlaygroundNode>,
    ) {
        let (config, params) = (fx.node_config(), fx.params());
        let node_named =
            |name: &str| params.node_named(name).filter(|id| !id.is_client() || config.clients.contains(id));
        message.origin = src.and_then(node_named);
        if let Some(src) = src.filter(|_| message.origin.is_none() && self.breach.is_none()) {
            return self.stop(FailureKind::UnknownSource(abbreviate(src, 40)), fx);
        }
        match node_named(dest) {
            _ if dest == SETUP_CLIENT || self.breach.is_some() => {}
            Some(to) => {
                if let Some(setup) = &mut self.setup {
                    setup.has_sent = true;
                    setup.needs_peers |= config.servers.contains(&to);
                }
                fx.send(to, message);
            }
            // The JavaScript API discards a message to an unknown client.
            None if !params.program.uses_stdio() && dest.starts_with('c') => {}
            None => self.stop(FailureKind::UnknownDestination(abbreviate(dest, 40)), fx),
        }
    }

    fn apply_effects(&mut self, fx: &mut Effects<'_, PlaygroundNode>) {
        // Notes come first, or a write would hold them back until a later step.
        for effect in self.process.effects() {
            if let Effect::Log(text) = effect {
                self.log.push(text.clone());
                if !(fx.params().program.is_binary() && go_log::is_routine(text)) {
                    fx.note(Note::Logged { text: text.clone() });
                }
            }
        }
        if let Some(failure) = self.process.failure() {
            fx.note(Note::Stopped { error: failure.kind.to_string() });
        }
        for effect in self.process.clone().effects() {
            match effect {
                Effect::Send { src, dest, kind, is_reply, body } => {
                    let (kind, json) = (kind.as_str().into(), body.clone());
                    self.send(
                        src.as_deref(),
                        dest,
                        Message { kind, is_reply: *is_reply, json, origin: None },
                        fx,
                    );
                }
                Effect::SetTimer(name, after_us) => fx.set_timer(Timer::Program(name.clone()), *after_us),
                Effect::ClearTimer(name) => fx.cancel_timer(Timer::Program(name.clone())),
                Effect::Persist(value) => fx.persist_forced(Some(value.clone())),
                Effect::Show(label, color) => {
                    self.label = label.clone();
                    self.color = *color;
                }
                Effect::Log(_) | Effect::Applied { .. } | Effect::Restored(_) | Effect::Status(_) => {}
            }
        }
        // These wait for the handler's writes, because nobody can have seen what a crash undoes before then.
        for effect in self.process.clone().effects() {
            match effect {
                Effect::Applied { index, value, term } => {
                    fx.note(Note::Applied { index: *index, value: value.clone(), term: *term });
                }
                Effect::Restored(index) => fx.note(Note::Restored { index: *index }),
                Effect::Status(status) => self.report(status, fx),
                _ => {}
            }
        }
    }

    /// Notes what is new in a report. The votes come first, unless they follow from standing for election.
    fn report(&mut self, status: &Status, fx: &mut Effects<'_, PlaygroundNode>) {
        let term = status.term;
        let previous = self.status.replace(status.clone()).filter(|previous| previous.term == term);
        let is_new_role = previous.as_ref().is_none_or(|previous| previous.role != status.role);
        if is_new_role && status.role == Role::Candidate {
            fx.note(Note::BecameCandidate { term });
        }
        let known = previous.map(|previous| previous.votes).unwrap_or_default();
        for name in status.votes.iter().filter(|name| !known.contains(name)) {
            if let Some(voter) = fx.params().node_named(name).filter(|voter| *voter != fx.id()) {
                fx.note(Note::GotVote { voter, term });
            }
        }
        match status.role {
            Role::Follower if is_new_role => fx.note(Note::BecameFollower { term }),
            Role::Leader if is_new_role => fx.note(Note::BecameLeader { term }),
            _ => {}
        }
    }
}
