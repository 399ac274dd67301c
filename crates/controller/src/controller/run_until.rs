//! Runs to the next event or condition. Playback searches one batch per frame, so the page stays responsive.

use faultscope_framework::run::playback::{CursorTransition, Pace, PlaybackTarget};
use faultscope_framework::run::session::{Breakpoint, CursorPosition, ForwardSearch, Session, StopAt};
use faultscope_lab::units::format_thousands;

use super::Controller;
use crate::notice::Notice;
use crate::strings;

/// The maximum number of steps that one search examines.
const MAX_STEPS: u64 = 100_000;
/// That number for *Next event*, which must answer quickly when only heartbeats are left.
const MAX_NEXT_EVENT_STEPS: u64 = 5_000;

/// The details needed to report the outcome of a search.
pub(super) struct PendingSearch {
    from: CursorPosition,
    breakpoint: Option<Breakpoint>,
    description: String,
}

impl Controller {
    /// Runs to the next event of a kind.
    pub(super) fn run_to(&mut self, breakpoint: Breakpoint) {
        let lang = self.environment.lang;
        let description = strings::stop_label(breakpoint, self.run.read().wording(lang));
        self.start_search(StopAt::Breakpoint(breakpoint), description);
    }

    /// Runs until a condition given as text.
    pub(super) fn run_until(&mut self, text: String) {
        let predicate = self.run.read().parse_predicate(&text);
        match predicate {
            Ok(predicate) => self.start_search(StopAt::Predicate(predicate), text),
            Err(error) => self.on_cursor_moved(Some(error.message(self.environment.lang).into())),
        }
    }

    fn start_search(&mut self, stop: StopAt, description: String) {
        let breakpoint = if let StopAt::Breakpoint(breakpoint) = stop { Some(breakpoint) } else { None };
        let from = self.run.read().cursor_position();
        self.player.pending_search = Some(PendingSearch { from, breakpoint, description });
        (self.notice, self.moves.refusal) = (None, None);
        let max_steps =
            if breakpoint == Some(Breakpoint::Foreground) { MAX_NEXT_EVENT_STEPS } else { MAX_STEPS };
        let search = ForwardSearch::new(&self.run.read(), stop, max_steps);
        self.player.playback.set_target(PlaybackTarget::Search(search));
        self.advance_playback(0);
    }

    /// Animates the run to the match, or reports that there is none.
    pub(super) fn on_search_end(&mut self, is_found: bool) {
        let Some(PendingSearch { from, breakpoint, description }) = self.player.pending_search.take() else {
            return;
        };
        let is_next_event = breakpoint == Some(Breakpoint::Foreground);
        if is_next_event && !is_found {
            self.on_cursor_moved(None);
            return self.refuse_gesture(strings::NO_NEXT_EVENT.get(self.environment.lang).to_owned());
        }
        // Seeking to a node's next step skips the animation.
        if is_found && !matches!(breakpoint, Some(Breakpoint::StepAt(_))) {
            let animation = self.run.handle.write(|session| {
                if is_next_event {
                    let_messages_leave(session);
                }
                let end = session.cursor_position();
                session.go_to(from, 0);
                CursorTransition::new(session, from, &[end], Pace::Quick)
            });
            return self.play_animation(animation);
        }
        let notice = (!is_found).then(|| {
            let (lang, steps) = (self.environment.lang, format_thousands(MAX_STEPS));
            let message = strings::NOT_FOUND.fill(lang, &[("what", &description), ("steps", &steps)]);
            if breakpoint == Some(Breakpoint::Violation) {
                Notice::no_violation(message, &self.run.read())
            } else {
                Notice::not_found(message)
            }
        });
        self.on_cursor_moved(notice);
    }
}

/// Goes on halfway to the next arrival if a message has just been sent, so that it can be seen and tapped.
fn let_messages_leave(session: &mut Session) {
    let (world, now_us) = (session.world(), session.now_us());
    let has_sent = world.messages_in_flight().any(|message| message.sent_us == now_us);
    let arrival_us =
        world.messages_in_flight().map(|message| message.arrives_us).filter(|at_us| *at_us > now_us).min();
    if let Some(arrival_us) = arrival_us.filter(|_| has_sent) {
        session.advance(now_us.midpoint(arrival_us), MAX_NEXT_EVENT_STEPS);
    }
}
