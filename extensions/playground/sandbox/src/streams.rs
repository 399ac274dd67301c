//! Maelstrom's use of the standard streams: one JSON message per line, and a log on standard error.
//!
//! Messages to [`SIMULATOR_ID`] are an extension. They give such a program the disk and the reports of the node API.

use faultscope_wasi::MAX_OUTPUT_BYTES;
use serde::de::{DeserializeOwned, IgnoredAny};

use crate::effect::{Effect, Status};
use crate::limits::{MAX_LOG_LENGTH, MAX_NAME_LENGTH, is_json};
use crate::stop::Stop;

/// The number of log lines that are kept from each end of a step. Maelstrom's libraries log every message, so a long
/// log is not an error.
const KEPT_LOG_LINES: usize = 50;
/// The number of characters that an error quotes from the program's output.
pub(crate) const QUOTE_CHARS: usize = 200;
/// The recipient of the messages that are not sent over the network.
const SIMULATOR_ID: &str = "faultscope";

/// The state of one process's streams.
#[derive(Default)]
pub(crate) struct Streams {
    received_count: u64,
    /// The output after the last line break.
    partial_line: Vec<u8>,
}

impl Streams {
    /// Returns the line that delivers a message. Maelstrom does not document the `id`, but always sends one.
    pub(crate) fn input_line(&mut self, src: &str, dest: &str, body: &str) -> String {
        self.received_count += 1;
        format!("{{\"id\":{},\"src\":\"{src}\",\"dest\":\"{dest}\",\"body\":{body}}}\n", self.received_count)
    }

    /// Appends an effect for each line that `stdout` completes.
    pub(crate) fn read_messages(
        &mut self,
        stdout: &[u8],
        id: &str,
        node_ids: &[String],
        effects: &mut Vec<Effect>,
    ) -> Result<(), Stop> {
        for part in stdout.split_inclusive(|&byte| byte == b'\n') {
            self.partial_line.extend_from_slice(part);
            if self.partial_line.len() > MAX_OUTPUT_BYTES {
                return Err(Stop::TooMuchOutput);
            }
            if part.ends_with(b"\n") {
                effects.push(parse_message(
                    String::from_utf8_lossy(&self.partial_line).trim(),
                    id,
                    node_ids,
                )?);
                self.partial_line.clear();
            }
        }
        Ok(())
    }

    /// Appends the lines of one step's log, even an unfinished one, and returns the number of bytes kept.
    pub(crate) fn read_log(stderr: &str, effects: &mut Vec<Effect>) -> usize {
        let lines = stderr.lines().filter(|line| !line.trim().is_empty());
        let omitted = KEPT_LOG_LINES..lines.clone().count().saturating_sub(KEPT_LOG_LINES);
        let mut bytes = 0;
        for (index, line) in lines.enumerate() {
            let text = match omitted.contains(&index) {
                false => shorten(line, MAX_LOG_LENGTH),
                true if index == omitted.start => format!("… (+{})", omitted.len()),
                true => continue,
            };
            bytes += text.len();
            effects.push(Effect::Log(text.into()));
        }
        bytes
    }
}

/// Truncates a program's text and replaces its control characters.
pub(crate) fn shorten(text: &str, max_chars: usize) -> String {
    let mut chars = text.chars().map(|ch| if ch.is_control() { ' ' } else { ch });
    let mut short: String = chars.by_ref().take(max_chars).collect();
    short.extend(chars.next().map(|_| '…'));
    short
}

fn parse_message(line: &str, id: &str, node_ids: &[String]) -> Result<Effect, Stop> {
    let quote = || shorten(line, QUOTE_CHARS);
    let envelope = members(line, ["src", "dest", "body"]).filter(|_| is_json(line));
    let [src, dest, body] = envelope.ok_or_else(|| Stop::NotJson(quote()))?;
    let body = body.unwrap_or_default();
    let (Some(src), Some(dest), Some([kind, in_reply_to])) =
        (text(src), text(dest), members(body, ["type", "in_reply_to"]))
    else {
        return Err(Stop::NotMessage(quote()));
    };
    if dest == SIMULATOR_ID {
        return parse_report(body, node_ids).ok_or_else(|| Stop::InvalidReport(shorten(body, QUOTE_CHARS)));
    }
    Ok(Effect::Send {
        src: (src != id).then(|| shorten(&src, MAX_NAME_LENGTH)),
        dest: shorten(&dest, MAX_NAME_LENGTH),
        kind: shorten(&text(kind).unwrap_or_default(), MAX_NAME_LENGTH),
        is_reply: in_reply_to.is_some_and(|value| value != "null"),
        body: body.into(),
    })
}

/// Parses the body of a message to [`SIMULATOR_ID`].
fn parse_report(body: &str, node_ids: &[String]) -> Option<Effect> {
    let [kind, index, value, term, role, votes] =
        members(body, ["type", "index", "value", "term", "role", "votes"])?;
    Some(match text(kind)?.as_str() {
        "persist" => Effect::Persist(value?.into()),
        "applied" => Effect::parse_applied(index?, value?, term.unwrap_or("null"))?,
        "restored" => Effect::Restored(index?.parse().ok()?),
        "status" => {
            // Go writes an empty slice as `null`.
            let votes: Option<Vec<String>> = serde_json::from_str(votes.unwrap_or("null")).ok()?;
            let status = Status::parse(term?, &text(role)?, votes.unwrap_or_default());
            Effect::Status(status.filter(|status| status.has_valid_votes(node_ids))?)
        }
        _ => return None,
    })
}

fn text(json: Option<&str>) -> Option<String> {
    serde_json::from_str(json?).ok()
}

/// Returns the named members of a valid JSON object as they were written, because parsing would round large numbers.
fn members<'a, const N: usize>(object: &'a str, names: [&str; N]) -> Option<[Option<&'a str>; N]> {
    let mut found = [None; N];
    let mut rest = object.strip_prefix('{')?.trim_start();
    while !rest.starts_with('}') {
        let (key, _, after_key) = split_value::<String>(rest.trim_start_matches(','))?;
        let (_, value, after_value) = split_value::<IgnoredAny>(after_key.strip_prefix(':')?)?;
        if let Some(index) = names.iter().position(|name| *name == key) {
            found[index] = Some(value);
        }
        rest = after_value;
    }
    Some(found)
}

/// Returns the first JSON value of `text`, its source and the rest.
fn split_value<T: DeserializeOwned>(text: &str) -> Option<(T, &str, &str)> {
    let mut values = serde_json::Deserializer::from_str(text).into_iter();
    let value = values.next()?.ok()?;
    let (source, rest) = text.split_at_checked(values.byte_offset())?;
    Some((value, source.trim_start(), rest.trim_start()))
}
