//! The state machine of a commander or lieutenant, whether loyal or not.

use faultscope_core::collections::VecMap;
use faultscope_core::{Effects, Input, NodeId, Protocol, elapsed_us};
use serde::Serialize;

use super::instance::Instance;
use super::message::{Command, InstanceId, Message, Order, Reply, Report, Tactic};
use super::note::Note;
use super::params::{COMMANDER, Params, Rule};

/// A general's timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// The last round ends.
    LastRound,
    /// The commander gives its next order.
    NextOrder,
}

/// The state of a general.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct General {
    /// The latest instance that it knows of.
    pub instance: Instance,
    /// What a traitor tells each lieutenant. The default is the truth.
    pub tactics: VecMap<NodeId, Tactic>,
    /// Whether a traitor replaces a tactic at random before each use.
    pub is_random: bool,
    /// The user's latest order to the commander, which ends the automatic orders.
    pub chosen_order: Option<Order>,
    /// Whether that order waits for the running instance to end.
    is_order_waiting: bool,
    /// The number of the commander's latest instance.
    orders_given: u64,
}

impl General {
    /// Returns what this general tells `to`.
    pub fn tactic(&self, to: NodeId) -> Tactic {
        self.tactics.get(&to).copied().unwrap_or_default()
    }

    fn on_command(&mut self, command: Command, fx: &mut Effects<'_, Self>) -> Reply {
        match command {
            Command::Order(_) if fx.id() != COMMANDER => return Reply::NotCommander,
            Command::Order(order) => {
                self.chosen_order = Some(order);
                self.is_order_waiting = true;
                if !self.instance.is_running {
                    fx.cancel_timer(Timer::NextOrder);
                    self.give_order(fx);
                }
            }
            _ if !fx.params().is_traitor(fx.id()) => return Reply::NotTraitor,
            Command::Tell(to, _) if to == fx.id() || fx.params().lieutenants().all(|id| id != to) => {
                return Reply::NotRecipient;
            }
            Command::Tell(to, tactic) => {
                self.is_random = false;
                self.tactics.insert(to, tactic);
            }
            Command::Randomize => self.is_random = true,
        }
        Reply::Done
    }

    fn give_order(&mut self, fx: &mut Effects<'_, Self>) {
        self.is_order_waiting = false;
        self.orders_given += 1;
        fx.persist_lazily(self.orders_given);
        let instance = InstanceId { number: self.orders_given, start_us: fx.now_us() };
        let order = self.chosen_order.unwrap_or_else(|| Order::ALL[fx.choose("order", 2) as usize]);
        self.join(instance, fx);
        self.instance.decision = (!fx.params().is_traitor(COMMANDER)).then_some(order);
        fx.note(Note::Ordered { instance, order: self.instance.decision });
        self.pass_on(&Report { instance, order, path: Vec::new(), is_forged: false }, fx);
    }

    fn join(&mut self, id: InstanceId, fx: &mut Effects<'_, Self>) {
        self.end_instance(fx);
        self.instance = Instance { id, is_running: true, ..Instance::default() };
        let (params, age_us) = (fx.params(), elapsed_us(id.start_us, fx.now_us()));
        fx.set_timer(Timer::LastRound, params.duration_us(params.rounds()).saturating_sub(age_us));
    }

    fn on_report(&mut self, from: NodeId, report: &Report, fx: &mut Effects<'_, Self>) {
        if report.instance.supersedes(self.instance.id) {
            self.join(report.instance, fx);
        }
        if self.instance.heard.contains(report) {
            return;
        }
        let (params, round) = (fx.params(), report.path.len());
        let is_late = params.is_enabled(Rule::RoundDeadline)
            && elapsed_us(report.instance.start_us, fx.now_us()) > params.duration_us(round);
        if is_late || report.instance != self.instance.id || !self.instance.is_running {
            fx.note(Note::TooLate(from));
        } else if report.is_forged && params.is_enabled(Rule::VerifySignatures) {
            self.instance.forgers.insert(from);
            fx.note(Note::ForgeryRejected(from));
        } else if self.instance.heard_via(&report.path).is_none() {
            self.accept(report, fx);
        }
    }

    fn accept(&mut self, report: &Report, fx: &mut Effects<'_, Self>) {
        let (params, round) = (fx.params(), report.path.len());
        let is_loyal = !params.is_traitor(fx.id());
        // A message that has overtaken this one from a later round does not make its order old.
        let is_earlier_copy = |other: &Report| other.order == report.order && other.path.len() <= round;
        let is_redundant = is_loyal && params.is_signed && self.instance.heard.iter().any(is_earlier_copy);
        let has_recipients = round + 1 < usize::from(params.generals);
        self.instance.heard.insert(report.clone());
        if round < params.rounds() && has_recipients && !is_redundant {
            if is_loyal {
                fx.note(Note::Relayed(report.order));
            }
            self.pass_on(report, fx);
        }
    }

    /// Sends `report`, or what the tactics make of it, to each lieutenant that is not on its path.
    fn pass_on(&mut self, report: &Report, fx: &mut Effects<'_, Self>) {
        let params = fx.params();
        let path = [&report.path[..], &[fx.id()]].concat();
        let has_loyal_signature = params.is_signed && report.path.iter().any(|&id| !params.is_traitor(id));
        let message = if fx.id() == COMMANDER { Message::Order } else { Message::Relay };
        for to in params.lieutenants().filter(|id| !path.contains(id)) {
            if self.is_random {
                // Either order is twice as likely as silence.
                self.tactics.insert(to, Tactic::ALL[fx.choose("tactic", 5) as usize / 2]);
            }
            let order = self.tactic(to).apply(report.order);
            let is_lie = order != Some(report.order);
            if is_lie {
                fx.note(Note::Lied { to, order });
            }
            if let Some(order) = order {
                let is_forged = report.is_forged || (is_lie && has_loyal_signature);
                self.instance.sent.insert(to, order);
                fx.send(
                    to,
                    message(Report { instance: report.instance, order, path: path.clone(), is_forged }),
                );
            }
        }
    }

    fn end_instance(&mut self, fx: &mut Effects<'_, Self>) {
        if !std::mem::take(&mut self.instance.is_running) {
            return;
        }
        let (params, instance) = (fx.params(), self.instance.id);
        if fx.id() == COMMANDER {
            fx.note(Note::Ended(instance));
            self.schedule_order(fx);
        } else if !params.is_traitor(fx.id()) {
            let order = self.instance.decide(fx.id(), params);
            self.instance.decision = Some(order);
            fx.note(Note::Decided { instance, order, is_signed: params.is_signed });
        }
    }

    fn schedule_order(&self, fx: &mut Effects<'_, Self>) {
        if self.is_order_waiting {
            // The lieutenants decide first.
            fx.set_timer(Timer::NextOrder, 1);
        } else if fx.params().is_automatic && self.chosen_order.is_none() {
            fx.set_timer(Timer::NextOrder, fx.params().interval_us);
        }
    }
}

impl Protocol for General {
    type Message = Message;
    type Timer = Timer;
    type Command = Command;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    type Stable = u64;

    fn boot(orders_given: u64, fx: &mut Effects<'_, Self>) -> Self {
        let is_random = fx.params().is_automatic && fx.params().is_traitor(fx.id());
        let general = Self { is_random, orders_given, ..Self::default() };
        if fx.id() == COMMANDER {
            general.schedule_order(fx);
        }
        general
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut Effects<'_, Self>) {
        match input {
            Input::Message { from, body } => self.on_report(from, body.report(), fx),
            Input::Timer(Timer::LastRound) => self.end_instance(fx),
            Input::Timer(Timer::NextOrder) => self.give_order(fx),
            Input::Command { op, body } => {
                let reply = self.on_command(body, fx);
                fx.reply(op, reply);
            }
        }
    }
}
