//! Exports a run as a Mermaid sequence diagram.

use std::io::{self, Write};

use faultscope_framework::run::session::Session;
use faultscope_framework::run::step_range::StepRange;
use faultscope_lab::i18n::{Lang, fill};
use faultscope_sim::{Step, StepKind};
use futures_lite::future::block_on;

use super::try_for_each_step;
use crate::strings;

/// Mermaid's default `maxTextSize`, in UTF-16 code units.
pub const MAX_MERMAID_LEN: usize = 50_000;

/// The space reserved for the truncation note.
const MAX_TRUNCATION_NOTE_LEN: usize = 200;

/// Writes the span as a Mermaid sequence diagram, with arrows for delivered and lost messages, and notes for
/// protocol notes and faults.
///
/// Output that would exceed [`MAX_MERMAID_LEN`] is truncated with a note. Returns the last step written.
///
/// # Errors
/// If the output cannot be written.
pub fn mermaid(
    session: &Session,
    span: impl Into<StepRange>,
    lang: Lang,
    out: &mut dyn Write,
) -> io::Result<u64> {
    block_on(mermaid_async(session, span, lang, out))
}

/// Like [`mermaid()`], but yields between steps.
///
/// # Errors
/// See [`mermaid()`].
pub async fn mermaid_async(
    session: &Session,
    span: impl Into<StepRange>,
    lang: Lang,
    out: &mut dyn Write,
) -> io::Result<u64> {
    let span = span.into().clamp_to(session);
    let sim_state = session.run().state_after(span.last);
    let names: Vec<String> = sim_state.world.nodes().map(|node| session.display_id(node.id)).collect();
    let mut diagram = String::from("sequenceDiagram\n");
    for (node, id) in sim_state.world.nodes().zip(&names) {
        let alias = session.custom_name(node.id, lang).map(|name| format!(" as {}", escape(name)));
        diagram.push_str(&format!("participant {id}{}\n", alias.unwrap_or_default()));
    }
    let all_participants = match &names[..] {
        [first, .., end] => format!("{first},{end}"),
        [one] => one.clone(),
        [] => String::new(),
    };
    let mut length = utf16_len(&diagram);
    out.write_all(diagram.as_bytes())?;
    let mut written = span.first.saturating_sub(1);
    let mut is_full = false;
    try_for_each_step(session, span.first, span.last, |_, step| {
        let lines = step_lines(session, step, &all_participants, lang);
        is_full |= length + utf16_len(&lines) + MAX_TRUNCATION_NOTE_LEN > MAX_MERMAID_LEN;
        if is_full {
            return Ok(());
        }
        length += utf16_len(&lines);
        written = step.number;
        out.write_all(lines.as_bytes())
    })
    .await?;
    if is_full {
        let truncation_note = ending(written, span.last, lang);
        writeln!(out, "Note over {all_participants}: {}", escape(&truncation_note))?;
    }
    Ok(written)
}

/// Formats the note that a diagram was truncated.
pub fn ending(written: u64, last: u64, lang: Lang) -> String {
    fill!(strings::MERMAID_TRUNCATED, lang, written, last, limit = MAX_MERMAID_LEN)
}

fn utf16_len(text: &str) -> usize {
    text.encode_utf16().count()
}

fn step_lines(session: &Session, step: &Step, all_participants: &str, lang: Lang) -> String {
    let target = step.node.map_or_else(|| all_participants.to_owned(), |node| session.display_id(node));
    let mut lines = String::new();
    if let (Some(from), Some(to), Some(body)) = (step.from, step.node, &step.body) {
        let (from, to) = (session.display_id(from), session.display_id(to));
        let arrow = match (step.kind == StepKind::Lost, body.is_reply()) {
            (true, false) => "-x",
            (true, true) => "--x",
            (false, false) => "->>",
            (false, true) => "-->>",
        };
        let message = session.variant().describe_message(body, true, session.export_wording(lang));
        lines.push_str(&format!("{from}{arrow}{to}: {}\n", escape(&message)));
    } else if step.action.is_some() || matches!(step.kind, StepKind::Command | StepKind::Reply) {
        return format!("Note over {target}: {}\n", escape(&session.describe_step(step, lang)));
    }
    for note in &step.notes {
        let text = session.variant().describe_note(note, session.export_wording(lang));
        lines.push_str(&format!("Note over {target}: {}\n", escape(&text)));
    }
    lines
}

/// Escapes text so that Mermaid cannot parse it as a line end, entity, directive, formula, tag or option.
fn escape(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for ch in text.trim().chars() {
        match ch {
            // A colon is special only after a leading `wrap` or `nowrap`.
            ':' if !matches!(out.as_str(), "wrap" | "nowrap") => out.push(ch),
            '#' | ';' | '%' | '$' | '<' | '>' | '&' | '\\' | '`' | ':' => {
                out.push_str(&format!("#{};", u32::from(ch)));
            }
            ch if ch.is_control() => out.push(' '),
            ch => out.push(ch),
        }
    }
    if out.is_empty() { "-".to_owned() } else { out }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn escapes_mermaid_syntax() {
        assert_eq!(escape("a;b#c"), "a#59;b#35;c");
        assert_eq!(
            escape("wrap: <b>%%{init}%% $$x$$"),
            "wrap#58; #60;b#62;#37;#37;{init}#37;#37; #36;#36;x#36;#36;"
        );
        assert_eq!(escape("learns: 3"), "learns: 3");
        assert_eq!(escape("one\ntwo\r"), "one two");
        assert_eq!(escape(" 任期 end "), "任期 end");
        assert_eq!(escape(""), "-");
    }
}
