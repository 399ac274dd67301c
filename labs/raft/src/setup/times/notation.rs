//! The grammars of the timeouts and of the delays.
//!
//! ```text
//! timeouts = value, value, …  |  NAME value, NAME: value, NAME times out after value, …
//! value    = 150 | 0.15 s | down | never | 100-300     (one range, after a name)
//! delays   = 30 | others 30 | A B 10 | A-B: 10 | A > B 10 | A B cut, …
//! ```

mod delays;
mod timeouts;

use faultscope_lab::units::format_scaled;
use faultscope_practice::prelude::*;
use faultscope_practice::setup::time_us;
use faultscope_practice::tokens::Token;

pub(super) use self::delays::{Delay, Delays};
pub(super) use self::timeouts::{Servers, Timeout};
use crate::setup::strings;

const KEYWORDS: [LocalizedText; 4] =
    [strings::TIMEOUT_DOWN, strings::TIMEOUT_NEVER, strings::LINK_CUT, strings::GROUP_WORDS];

pub(super) fn format_ms(us: u64) -> String {
    format_scaled(us, 3)
}

/// Reads a positive time, with its unit if it has one. Returns `None` for any other tokens.
fn read_time_us(time: &[Token<'_>]) -> Result<Option<u64>, Text> {
    let time_us = match time {
        [Token::Number(number)] => time_us(number)?,
        [Token::Number(number), Token::Word(unit)] => match time_us(&format!("{number}{unit}")) {
            Ok(us) => us,
            Err(_) => return Ok(None),
        },
        _ => return Ok(None),
    };
    if time_us == 0 { Err(text!(strings::ZERO_TIME)) } else { Ok(Some(time_us)) }
}
