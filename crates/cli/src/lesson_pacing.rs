//! Reports how long a lesson step plays, and what it spends the time on.

use std::io::{self, Write};

use faultscope_framework::run::pacing::{BeatTiming, MAX_TRANSITION_US, Pace, Subject};
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::Lang;
use faultscope_lab::units::format_seconds;
use faultscope_lesson::{PlayedBeat, Player};

/// The real time below which a subject is not listed, in microseconds.
const MIN_LISTED_US: u64 = 150_000;

/// Returns the timing of each beat of the player's current step, at whose end the session must be.
pub(crate) fn timings(player: &Player, session: &Session, lang: Lang) -> Vec<BeatTiming> {
    let mut timings = player.transition(&mut session.fork()).with_lead_in().timings();
    if player.step().is_some_and(|step| step.has_beats) {
        // The page does not wait for a task, but it is read all the same.
        timings
            .iter_mut()
            .zip(player.beats())
            .for_each(|(timing, beat)| timing.read_us = beat.reading_us(lang));
    }
    timings
}

/// Returns the nodes, parts and message types that a beat lights.
pub(crate) fn lit_names(beat: &PlayedBeat) -> Vec<String> {
    let focus = &beat.focus;
    let nodes = focus.lit_nodes.iter().map(ToString::to_string);
    nodes.chain(focus.lit_parts.iter().chain(&focus.lit_types).cloned()).collect()
}

/// Prints each beat's sentence, timing and focus, for the step with this one-based number.
pub(crate) fn print_beats(
    number: usize,
    player: &Player,
    session: &Session,
    lang: Lang,
    out: &mut dyn Write,
) -> io::Result<()> {
    writeln!(out)?;
    for ((beat, timing), count) in player.beats().iter().zip(timings(player, session, lang)).zip(1..) {
        let [read, play, hold] = [timing.read_us, timing.play_us, timing.hold_us].map(seconds);
        writeln!(out, "{number}.{count} {}", beat.text(lang))?;
        write!(
            out,
            "     play {play} s, read {read} s, hold {hold} s; until {}",
            format_seconds(beat.end.now_us)
        )?;
        if beat.focus.dims() {
            write!(out, "; focus: {}", lit_names(beat).join(" "))?;
        }
        if let Some(note) = &beat.focus.note {
            write!(out, "; note: {}", note.text.get(lang))?;
        }
        writeln!(out)?;
    }
    Ok(())
}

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
    parts.retain(|(subject, _)| !matches!(subject, Subject::LeadIn | Subject::Reading | Subject::Hold));
    let listed = parts.iter().filter(|(_, real_us)| *real_us >= MIN_LISTED_US);
    let listed: Vec<String> =
        listed.map(|&(subject, real_us)| format!("{} {}", describe(subject), seconds(real_us))).collect();
    writeln!(out, "   plays {} s: {}", seconds(transition.real_us()), listed.join(", "))?;
    print_messages(session, player.beats(), out)?;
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

/// Prints how many messages of each type are sent during the beats.
fn print_messages(session: &Session, beats: &[PlayedBeat], out: &mut dyn Write) -> io::Result<()> {
    let (mut foreground, mut background) = (Vec::new(), Vec::new());
    for beat in beats {
        session.run().replay(beat.start.step + 1, beat.end.step, |state, step| {
            for message in step.sent.iter().filter_map(|sent| state.world.message_in_flight(sent.id)) {
                let style =
                    beat.focus.message_style(session.variant(), &state.world, message, Lang::En.into());
                let is_foreground = !style.is_background && beat.focus.follows_message(message);
                add(if is_foreground { &mut foreground } else { &mut background }, message.body.name(), 1);
            }
        });
    }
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
        Subject::Decision(_) => "[deciding event]".to_owned(),
        Subject::Repetition(name) => format!("repeated {name}"),
        Subject::LeadIn | Subject::Reading | Subject::Hold | Subject::Idle => "idle".to_owned(),
    }
}

fn seconds(real_us: u64) -> String {
    format!("{:.1}", real_us as f64 / 1e6)
}
