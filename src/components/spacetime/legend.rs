//! The legend of the space-time diagram's message colours. Clicking an entry highlights its messages in both
//! diagrams and the log.

use faultscope_controller::highlight::Highlight;
use faultscope_core::collections::sort;
use faultscope_scene::ColorToken;

use crate::prelude::*;

/// Renders the legend with one entry per colour. Replies have the colour of their request.
pub(super) fn legend(
    session: &Session,
    highlight: Highlight,
    lang: Lang,
    on_intent: &Callback<Intent>,
) -> Html {
    let sent = kinds_sent(session);
    let has_replies = sent.iter().any(|kind| kind.is_reply);
    let mut colors: Vec<u8> = sent.iter().map(|kind| kind.color).collect();
    sort(&mut colors);
    colors.dedup();
    html! {
        <ul class="legend" aria-label={strings::LEGEND.get(lang)}>
            { for colors.into_iter().map(|color| legend_entry(&sent, color, highlight, on_intent)) }
            if has_replies {
                <li class="replies"><svg class="symbol" viewBox="-8 -8 16 16" aria-hidden="true">
                    <circle r="5.5" fill="none" stroke="currentColor" stroke-width="2" />
                </svg>{ strings::REPLY.get(lang) }</li>
            }
        </ul>
    }
}

/// A kind of message that the run has sent.
struct SentMessageKind {
    name: &'static str,
    color: u8,
    is_reply: bool,
}

fn kinds_sent(session: &Session) -> Vec<SentMessageKind> {
    let stats = &session.run().head().stats;
    let known = stats.messages().iter().filter_map(|kind| {
        let color = session.lab().message_kind(kind.name)?.color_index;
        Some(SentMessageKind { name: kind.name, color, is_reply: kind.is_reply })
    });
    known.collect()
}

fn legend_entry(
    sent: &[SentMessageKind],
    color: u8,
    highlight: Highlight,
    on_intent: &Callback<Intent>,
) -> Html {
    let is_active = highlight == Highlight::MessageKind(color);
    let next = if is_active { Highlight::Nothing } else { Highlight::MessageKind(color) };
    let onclick = on_intent.reform(move |_: MouseEvent| Intent::Highlight(next));
    let with_color = || sent.iter().filter(|kind| kind.color == color);
    // The hollow symbol already explains replies, so name them only if no request was sent.
    let requests: Vec<&str> = with_color().filter(|kind| !kind.is_reply).map(|kind| kind.name).collect();
    let names = if requests.is_empty() { with_color().map(|kind| kind.name).collect() } else { requests };
    html! {
        <li key={color}>
            <button type="button" aria-pressed={is_active.to_string()} {onclick}>{ symbol(color) }{ names.join(", ") }</button>
        </li>
    }
}

/// Renders a message kind's symbol.
fn symbol(color: u8) -> Html {
    let fill = format!("var({})", faultscope_scene::theme::css_variable(ColorToken::Kind(color)));
    html! {
        <svg class="symbol" viewBox="-8 -8 16 16" aria-hidden="true">
            if ColorToken::kind_is_diamond(color) {
                <path d="M0-7 7 0 0 7-7 0Z" {fill} />
            } else {
                <circle r="6" {fill} />
            }
        </svg>
    }
}
