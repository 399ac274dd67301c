//! Reports how long a lesson step plays, and what it spends the time on.

use std::io::{self, Write};

use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::run::lesson::Player;
use faultscope_framework::run::pacing::{MAX_TRANSITION_US, Pace, Subject};
use faultscope_framework::run::session::Session;

/// The real time below which a subject is not listed, in microseconds.
const MIN_LISTED_US: u64 = 150_000;

/// Prints the pacing of the player's current step, at whose end the session must be. A step that had to be
/// compressed is also reported on stderr.
pub(crate) fn print(name: &str, player: &Player, session: &Session, out: &mut dyn Write) -> io::Result<()> {
    let mut rewound = session.fork();
    let transition = player.transition(&mut rewound).with_lead_in();
    if transition.real_us() == 0 {
        return Ok(());
    }
    let mut parts = Vec::new();
    transition.parts().for_each(|(subject, real_us)| add(&mut parts, subject, real_us));
    let listed =
        parts.iter().filter(|(subject, real_us)| *subject != Subject::LeadIn && *real_us >= MIN_LISTED_US);
    let listed: Vec<String> =
        listed.map(|&(subject, real_us)| format!("{} {}", describe(subject), seconds(real_us))).collect();
    writeln!(out, "   plays {} s: {}", seconds(transition.real_us()), listed.join(", "))?;
    print_messages(session, rewound.step(), out)?;
    if let Some((step, index)) = player.step().zip(player.position())
        && transition.overrun_us() > 0
        && step.pace != Pace::Quick
    {
        out.flush()?;
        eprintln!(
            "faultscope: {name}: line {}: warning: step {} needs {} s and is compressed to {} s; split it, or \
             `ignore` some of its traffic",
            step.line,
            index + 1,
            seconds(MAX_TRANSITION_US + transition.overrun_us()),
            MAX_TRANSITION_US / 1_000_000,
        );
    }
    Ok(())
}

/// Prints how many messages of each type are sent between `after_step` and the cursor.
fn print_messages(session: &Session, after_step: u64, out: &mut dyn Write) -> io::Result<()> {
    let (mut foreground, mut background) = (Vec::new(), Vec::new());
    session.run().replay(after_step + 1, session.step(), |state, step| {
        for message in step.sent.iter().filter_map(|sent| state.world.message_in_flight(sent.id)) {
            let style = session.focus().message_style(session.variant(), &state.world, message, Lang::En);
            add(if style.is_background { &mut background } else { &mut foreground }, message.body.name(), 1);
        }
    });
    for (label, counts) in [("foreground", foreground), ("background", background)] {
        let counts: Vec<String> = counts.iter().map(|(name, count)| format!("{name} × {count}")).collect();
        if !counts.is_empty() {
            writeln!(out, "   {label}: {}", counts.join(", "))?;
        }
    }
    Ok(())
}

/// Adds to a key's total, keeping the keys in order of first use.
fn add<K: PartialEq>(totals: &mut Vec<(K, u64)>, key: K, amount: u64) {
    match totals.iter_mut().find(|(known, _)| *known == key) {
        Some((_, total)) => *total += amount,
        None => totals.push((key, amount)),
    }
}

fn describe(subject: Subject) -> String {
    match subject {
        Subject::Message(name) => name.to_owned(),
        Subject::Change(name) => format!("[{name}]"),
        Subject::Repetition(name) => format!("repeated {name}"),
        Subject::LeadIn | Subject::Idle => "idle".to_owned(),
    }
}

fn seconds(real_us: u64) -> String {
    format!("{:.1}", real_us as f64 / 1e6)
}
