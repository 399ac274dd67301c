//! What the program did in the step at the cursor.

use faultscope_controller::program::failure::Failure;
use faultscope_framework::lab::coding_task::HandlerCall;

use crate::prelude::*;

/// Returns the call of the step at the cursor, or else one that has stopped a server.
pub(super) fn call(session: &Session, lang: Lang) -> Option<HandlerCall> {
    let (task, mut call) = (session.variant().coding_task()?, None);
    session.run().replay(session.step(), session.step(), |state, step| {
        call = (task.handler_call)(&state.world, step, lang);
    });
    call
}

/// Renders the step's input, log and error. The error is omitted if the `reported` failure already quotes it.
pub(super) fn view(session: &Session, reported: Option<&Failure>, lang: Lang) -> Html {
    let [label, ran, stopped, idle] = if session.settings().binary_digest().is_some() {
        [strings::BINARY_STEP, strings::BINARY_RAN, strings::BINARY_STOPPED, strings::BINARY_IDLE]
    } else {
        [strings::CODE_HANDLER, strings::CODE_RAN, strings::CODE_STOPPED, strings::CODE_NO_HANDLER]
    };
    let step = session.step().to_string();
    let content = if session.is_loading() {
        html! { <p>{ fill!(strings::CODE_SIMULATING, lang, count = session.len()) }</p> }
    } else if let Some(HandlerCall { node, handler, argument, log, error }) = call(session, lang) {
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
        html! { <p class="muted">{ fill!(idle, lang, step) }</p> }
    };
    html! { <div class="code-call" tabindex="0" role="group" aria-label={label.get(lang)}>{ content }</div> }
}
