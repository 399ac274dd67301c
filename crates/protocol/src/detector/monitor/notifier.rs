//! The notifier, which groups alerts on its own timer, and the on-call engineer whom it pages.

use faultscope_core::{Input, NodeId};

use super::message::{Alert, Message, Reply, Timer};
use super::note::Note;
use super::{MonitoringNode, NodeEffects, Rule};

/// The notifier, which turns firing alerts into pages, like Alertmanager.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Notifier {
    /// The sequence number of the latest update from the monitor.
    pub number: u64,
    /// The alerts currently firing.
    pub firing: Vec<Alert>,
    /// The alerts in the last page.
    pub last_paged: Vec<Alert>,
    /// The suspected root cause.
    pub root_cause: Option<NodeId>,
    /// Whether the group timer is running.
    pub is_flush_scheduled: bool,
    /// Whether the monitor has stopped sending updates.
    pub is_monitor_down: bool,
}

impl Notifier {
    pub(super) fn boot(fx: &mut NodeEffects<'_>) -> Self {
        fx.set_timer(Timer::Resolve, fx.params().resolve_us);
        Self::default()
    }

    pub(super) fn handle(&mut self, input: Input<MonitoringNode>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { body: Message::Alarms { number, firing, root_cause }, .. }
                if number > self.number =>
            {
                self.number = number;
                self.firing = firing;
                self.root_cause = root_cause;
                fx.set_timer(Timer::Resolve, fx.params().resolve_us);
                if std::mem::take(&mut self.is_monitor_down) {
                    self.send_page(fx);
                }
                self.schedule_flush(fx.params().group_wait_us, fx);
            }
            Input::Timer(Timer::Resolve) if fx.params().is_enabled(Rule::DeadMansSwitch) => {
                self.is_monitor_down = true;
                fx.note(Note::NobodyWatches);
                self.send_page(fx);
                self.schedule_flush(fx.params().group_interval_us, fx);
            }
            Input::Timer(Timer::Resolve) if !self.firing.is_empty() => {
                self.firing.clear();
                fx.note(Note::TakenForOver);
            }
            Input::Timer(Timer::Group) => {
                self.is_flush_scheduled = false;
                if self.should_page() {
                    self.send_page(fx);
                }
                self.schedule_flush(fx.params().group_interval_us, fx);
            }
            Input::Command { op, .. } => fx.reply(op, Reply::Refused),
            Input::Message { .. } | Input::Timer(_) => {}
        }
    }

    /// Returns whether a page is due. Firing alerts are repeated because pages can be lost.
    fn should_page(&self) -> bool {
        self.is_monitor_down || !self.firing.is_empty() || !self.last_paged.is_empty()
    }

    fn schedule_flush(&mut self, after_us: u64, fx: &mut NodeEffects<'_>) {
        if !self.is_flush_scheduled && self.should_page() {
            self.is_flush_scheduled = true;
            fx.set_timer(Timer::Group, after_us);
        }
    }

    fn send_page(&mut self, fx: &mut NodeEffects<'_>) {
        self.last_paged.clone_from(&self.firing);
        let (firing, root_cause, is_watched) = (self.firing.clone(), self.root_cause, !self.is_monitor_down);
        for recipient in fx.node_config().clients.iter() {
            fx.send(*recipient, Message::Page { firing: firing.clone(), root_cause, is_watched });
        }
    }
}

/// The on-call engineer, represented by the contents of the last page received.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct OnCall {
    /// The number of pages received.
    pub pages: u32,
    /// The alerts reported as firing.
    pub firing: Vec<Alert>,
    /// The reported root cause.
    pub root_cause: Option<NodeId>,
    /// Whether the monitor was reported to be down.
    pub is_monitor_down: bool,
}

impl OnCall {
    pub(super) fn handle(&mut self, input: Input<MonitoringNode>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { body: Message::Page { firing, root_cause, is_watched }, .. } => {
                fx.note(Note::Told { alarms: firing.len() as u32 });
                let pages = self.pages.saturating_add(1);
                *self = Self { pages, firing, root_cause, is_monitor_down: !is_watched };
            }
            Input::Command { op, .. } => fx.reply(op, Reply::Refused),
            Input::Message { .. } | Input::Timer(_) => {}
        }
    }
}
