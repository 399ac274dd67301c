//! The token that stands for a message in flight.
//!
//! Its form depends only on the message's own style, never on what it passes, so messages of one kind look alike. It
//! carries the payload, and the label if that is short. A longer label is written as a [caption](super::captions), and
//! the token has its initials or the lab's symbol.

use std::borrow::Cow;

use faultscope_lab::diagram::{Chip, MessageStyle, Tint, font};
use faultscope_scene::{ColorToken, Identity, MarkRole, Pen, Point, Rect, Style, TextStyle};

const HEIGHT_PX: f64 = 22.0;
/// The diameter of a token without text or payload.
const PLAIN_DIAMETER_PX: f64 = 14.0;
const FONT: TextStyle = font::BODY.bold().middle();
/// The width of the longest label that a token carries, such as "committed".
const MAX_WORD_PX: f64 = 73.0;
/// The width of the longest label that a token carries beside a payload, such as "write".
const MAX_WORD_WITH_PAYLOAD_PX: f64 = 35.0;
/// The space between a token's ends and its contents.
const PADDING_PX: f64 = 6.0;
/// The space between a token's text and its payload.
const GAP_PX: f64 = 3.0;

/// The colour and fill that a message's token and tail share.
#[derive(Clone, Copy)]
pub(super) struct Look {
    pub(super) tint: Tint,
    pub(super) is_reply: bool,
}

impl Look {
    pub(super) fn of(style: &MessageStyle, is_reply: bool) -> Self {
        let tint = match &style.payload {
            Some(payload) if style.tint == Tint::Neutral => payload.tint,
            _ => style.tint,
        };
        Self { tint, is_reply }
    }

    /// Returns the colour of a token without text.
    pub(super) fn color(self) -> ColorToken {
        if self.tint.stroke() == Tint::Neutral.stroke() { ColorToken::InkSoft } else { self.tint.stroke() }
    }

    /// Returns the style of a token: solid for a request and hollow for a reply.
    pub(super) fn body(self, color: ColorToken) -> Style {
        if self.is_reply {
            Style::fill(ColorToken::Sheet).with_stroke(color, 1.75)
        } else {
            Style::fill(color)
        }
    }

    pub(super) fn tail(self) -> Style {
        Style::fill(self.color()).faded(0.24)
    }
}

/// The text and payload of a message in the foreground.
#[derive(Clone)]
pub(super) struct Token<'a> {
    text: Cow<'a, str>,
    /// Whether the text only stands for the label.
    is_symbol: bool,
    payload: Option<&'a Chip>,
}

impl<'a> Token<'a> {
    /// Returns the token that travels.
    pub(super) fn of(style: &'a MessageStyle) -> Self {
        let payload = style.payload.as_ref();
        let max_px = if payload.is_some() { MAX_WORD_WITH_PAYLOAD_PX } else { MAX_WORD_PX };
        // A label such as "[1, 0, 2]" is a datum, and has no initials.
        let is_name = style.label.starts_with(char::is_alphabetic);
        let symbol = match style.symbol {
            Some(symbol) => Cow::Borrowed(symbol),
            None if is_name && FONT.width_of(&style.label) > max_px => Cow::Owned(initials(&style.label)),
            None => return Self::labeled(&style.label, payload),
        };
        Self { text: symbol, is_symbol: true, payload }
    }

    /// Returns a token that has the whole of `label`.
    pub(super) const fn labeled(label: &'a str, payload: Option<&'a Chip>) -> Self {
        Self { text: Cow::Borrowed(label), is_symbol: false, payload }
    }

    /// Returns whether the label has to be written elsewhere.
    pub(super) const fn needs_caption(&self) -> bool {
        self.is_symbol
    }

    /// Returns the width and height, in pixels.
    pub(super) fn size(&self) -> (f64, f64) {
        let text_px = FONT.width_of(&self.text) + 2.0 * PADDING_PX;
        match (self.text.is_empty(), self.payload) {
            (true, None) => (PLAIN_DIAMETER_PX, PLAIN_DIAMETER_PX),
            (true, Some(payload)) => (payload.width(), HEIGHT_PX),
            (false, None) => (text_px.max(HEIGHT_PX), HEIGHT_PX),
            (false, Some(payload)) => (text_px + GAP_PX + payload.width(), HEIGHT_PX),
        }
    }

    /// Paints the token so that it fills `bounds`. `role` names the message's ends.
    pub(super) fn paint(&self, pen: &mut Pen<'_>, mut bounds: Rect, look: Look, role: MarkRole) {
        let body = Identity { role, ..Identity::default() };
        let carried = Identity { datum: self.payload.map_or(0, Chip::digest), ..body };
        if self.text.is_empty() {
            if let Some(payload) = self.payload {
                payload.draw(pen.identify(carried), bounds);
            } else {
                pen.identify(body).rect(bounds, bounds.height / 2.0, look.body(look.color()));
            }
            return;
        }
        pen.identify(body).rect(bounds, bounds.height / 2.0, look.body(look.tint.text()));
        if let Some(payload) = self.payload {
            bounds.take_right(PADDING_PX);
            payload.draw(pen.identify(carried), bounds.take_right(payload.width()).inset(0.0, 3.0));
            bounds.take_left(PADDING_PX - GAP_PX);
        }
        let color = if look.is_reply { look.tint.text() } else { ColorToken::Sheet };
        let identity = if self.is_symbol { Identity { role: MarkRole::MessageSymbol, ..body } } else { body };
        let baseline = bounds.center() + Point::new(0.0, 4.1);
        pen.identify(identity).text(baseline, self.text.to_string(), FONT, Style::fill(color));
    }
}

/// Returns the initials of the first word of `label`, which has two if it is a compound such as `RequestVote`.
fn initials(label: &str) -> String {
    let word = label.split(' ').next().unwrap_or(label);
    let starts_part =
        |&(before, letter): &(char, char)| (before.is_lowercase() && letter.is_uppercase()) || before == '-';
    let second = word.chars().zip(word.chars().skip(1)).find(starts_part).map(|(_, letter)| letter);
    word.chars().take(1).chain(second).map(|letter| letter.to_ascii_uppercase()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn token_carries_a_short_label_or_a_datum_and_else_initials() {
        for (label, has_payload, text, needs_caption) in [
            ("YES", false, "YES", false),
            ("committed", false, "committed", false),
            ("Accept", true, "A", true),
            ("Get", true, "Get", false),
            ("RequestVote", false, "RV", true),
            ("log mismatch", false, "L", true),
            ("pre-vote refused", false, "PV", true),
            ("[10, 20, 30, 40]", true, "[10, 20, 30, 40]", false),
        ] {
            let payload = has_payload.then(|| Chip::new("owl", Tint::Ok));
            let style = MessageStyle { payload, ..MessageStyle::labeled(label) };
            let token = Token::of(&style);
            assert_eq!((&*token.text, token.needs_caption()), (text, needs_caption), "{label}");
        }
    }
}
