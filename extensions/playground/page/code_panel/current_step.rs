//! What the program did in the latest step of a server.

use faultscope_editor::failure::Failure;
pub(super) use faultscope_editor::latest_call;
use faultscope_lab::coding_task::HandlerCall;

use crate::prelude::*;

/// Renders the step's input, log and error. The error is omitted if the `reported` failure already quotes it.
pub(super) fn view(session: &Session, reported: Option<&Failure>, lang: Lang) -> Html {
    let [label, ran, stopped] = if session.variant().uses_stdio(session.settings()) {
        [strings::BINARY_STEP, strings::BINARY_RAN, strings::BINARY_STOPPED]
    } else {
        [strings::CODE_HANDLER, strings::CODE_RAN, strings::CODE_STOPPED]
    };
    let content = if session.is_loading() {
        html! { <p>{ fill!(strings::CODE_SIMULATING, lang, count = session.len()) }</p> }
    } else if let Some((step, HandlerCall { node, handler, argument, log, error })) =
        latest_call(session, lang)
    {
        let error = error.map(|(message, line)| match line {
            Some(line) => {
                fill!(strings::CODE_ERROR_AT, lang, line, message)
            }
            None => message,
        });
        let title = if error.is_some() { stopped } else { ran };
        let error = error.filter(|error| !reported.is_some_and(|failure| failure.message.contains(error)));
        let title = fill!(title, lang, step, node = session.node_name(node, lang), handler);
        html! {
            <>
                <p><b>{ title }</b>{ " " }<code>{ argument }</code></p>
                { error.map(|error| html! { <p class="found">{ error }</p> }) }
                { for log.into_iter().map(|line| html! { <samp>{ line }</samp> }) }
            </>
        }
    } else {
        html! { <p class="muted">{ strings::CODE_NO_CALL.get(lang) }</p> }
    };
    html! { <div class="code-call" tabindex="0" role="group" aria-label={label.get(lang)}>{ content }</div> }
}
