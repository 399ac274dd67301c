//! The choice of a coding task, its statement and the node API.

use faultscope_controller::intent::LessonIntent;
use faultscope_lab::coding_task::CodingTask;

use super::binary;
use crate::page_context::PanelProps;
use crate::prelude::*;

/// The node API: each signature and its description.
const API: [(&str, LocalizedText); 16] = [
    ("export function init(node)", strings::API_INIT),
    ("export function onMessage(node, msg)", strings::API_ON_MESSAGE),
    ("export function onTimer(node, name)", strings::API_ON_TIMER),
    ("node.id, node.nodeIds", strings::API_IDS),
    ("node.state", strings::API_STATE),
    ("node.send(dest, body)", strings::API_SEND),
    ("node.reply(msg, body)", strings::API_REPLY),
    ("node.setTimer(name, ms), node.clearTimer(name)", strings::API_TIMERS),
    ("node.persist(value)", strings::API_PERSIST),
    ("node.stored", strings::API_STORED),
    ("node.applied(index, value, term)", strings::API_APPLIED),
    ("node.restored(index)", strings::API_RESTORED),
    ("node.report({term, role, votes})", strings::API_REPORT),
    ("node.now(), node.random()", strings::API_CLOCK),
    ("node.log(text)", strings::API_LOG),
    ("node.show({label, color})", strings::API_SHOW),
];

/// Renders text in which backticks enclose code.
fn with_code(text: &'static str) -> Html {
    let part = |(index, part): (usize, &'static str)| {
        if index % 2 == 0 {
            part.into()
        } else {
            html! { <code>{ part }</code> }
        }
    };
    text.split('`').enumerate().map(part).collect()
}

/// Renders the choice of task, its statement and the API reference.
pub(super) fn view(session: &Session, task: &CodingTask, props: &PanelProps) -> Html {
    let lab = session.lab();
    let current = session.variant().info().id;
    let lang = props.lang;
    let onchange = callback!([on_intent = props.on_intent.clone()], move |event: Event| {
        if let Some(variant) = lab.variant(&field_value(&event)) {
            on_intent.emit(Intent::Variant(variant.info().id));
        }
    });
    let options = (1..).zip(lab.variants).map(|(number, variant): (u32, _)| {
        let info = variant.info();
        html! { <option value={info.id} selected={info.id == current}>{ format!("{number}. {}", info.title.get(lang)) }</option> }
    });
    let lessons = lab.lessons.iter().map(|lesson| {
        let onclick = props.on_intent.reform(|_: MouseEvent| Intent::Lesson(LessonIntent::Open(lesson.id)));
        html! { <button type="button" class="text-btn" {onclick} title={lesson.title.get(lang)}>{ strings::CODE_LESSON.get(lang) }</button> }
    });
    let is_maelstrom_program = session.variant().uses_stdio(session.settings());
    let api = API.iter().map(|(signature, text)| html! { <><dt><code>{ *signature }</code></dt><dd>{ with_code(text.get(lang)) }</dd></> });
    html! {
        <div class="code-task">
            <div class="code-actions">
                <select key={current} class="field" {onchange} aria-label={strings::CODE_CHALLENGE.get(lang)}>{ for options }</select>
                <>{ for lessons }</>
            </div>
            <details open={!is_maelstrom_program}>
                <summary>{ strings::CODE_TASK.get(lang) }</summary>
                if is_maelstrom_program && task.maelstrom.is_finite {
                    <p>{ with_code(strings::BINARY_TASK.get(lang)) }</p>
                } else {
                    <p>{ with_code(task.statement.get(lang)) }</p>
                    <pre>{ task.messages }</pre>
                }
            </details>
            <details class="code-api">
                <summary>{ "API" }</summary>
                <dl>{ for api }</dl>
                <p>{ with_code(strings::API_NOTES.get(lang)) }</p>
                <p>{ lab.scope.map(|scope| scope.omitted.get(lang)) }</p>
            </details>
            { binary::offer(task, props) }
        </div>
    }
}
