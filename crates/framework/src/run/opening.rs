//! The moment from which a link to a lab plays its opening scenario.
//!
//! At the start of a run nothing has happened: there is no leader, logs are empty and queues have no load. The page
//! therefore skips a warm-up. The moment is an ordinary step of the run, so it can be linked to and rewound from.

use faultscope_lab::Lab;
use faultscope_lab::i18n::Lang;
use faultscope_sim::RunSpec;

use crate::run::session::Session;

/// The virtual time after the warm-up within which a message is looked for, in microseconds.
const SEARCH_US: u64 = 1_000_000;
/// The maximum number of steps in the warm-up, and in the search.
const MAX_STEPS: u64 = 20_000;

/// The traffic at one moment, from the least to the most telling.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Traffic {
    /// No message is in flight.
    None,
    /// Only background messages without a payload are in flight, such as heartbeats.
    Routine,
    /// A message that is in the foreground or has a payload has just been sent, and is still at its sender.
    Sent,
    /// Such a message is on its way.
    UnderWay,
}

/// Moves the cursor to the earliest step with the most telling [`Traffic`] soon after the warm-up.
///
/// An untested protocol has no warm-up, because it may be incomplete and soon fail.
pub fn seek_start(session: &mut Session) {
    let warm_up_us = if session.traits().is_untested { 0 } else { session.lab().warm_up_us };
    session.advance(warm_up_us, MAX_STEPS);
    let last_step = session.step() + MAX_STEPS;
    let mut best = (Traffic::None, session.step());
    while best.0 < Traffic::UnderWay
        && session.step() < last_step
        && session.step_forward()
        && session.now_us() < warm_up_us + SEARCH_US
    {
        let traffic = traffic(session);
        if traffic > best.0 {
            best = (traffic, session.step());
        }
    }
    session.seek_step(best.1);
}

/// Returns `spec` with another variant. It does not inherit the settings that [`Lab::opening_exceptions`] lists for it,
/// unless the user has changed one of them.
pub fn with_variant(lab: &Lab, mut spec: RunSpec, variant: &str) -> RunSpec {
    let mut inherited = lab.opening.parse::<RunSpec>().map(|opening| opening.settings).unwrap_or_default();
    let spoiling = lab.opening_exceptions.iter().find(|(id, _)| *id == variant);
    inherited.retain(|(key, _)| spoiling.is_some_and(|(_, keys)| keys.contains(&key.as_str())));
    if inherited.iter().all(|it| spec.settings.contains(it)) {
        spec.settings.retain(|it| !inherited.contains(it));
    }
    RunSpec { variant: variant.to_owned(), ..spec }
}

/// Returns the traffic at the cursor.
pub fn traffic(session: &Session) -> Traffic {
    let world = session.world();
    let kinds = world.messages_in_flight().map(|message| {
        let style = session.variant().message_style(world, message, Lang::En.into());
        if style.is_background && style.payload.is_none() {
            Traffic::Routine
        } else if message.sent_us == session.now_us() {
            Traffic::Sent
        } else {
            Traffic::UnderWay
        }
    });
    kinds.max().unwrap_or(Traffic::None)
}
