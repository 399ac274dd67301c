//! Forms for sending commands to nodes, generated from the variant's command schemas.

use faultscope_controller::view::panels::command::resolve_recipient;
use faultscope_lab::i18n::status_label;
use faultscope_lab::schema::{Argument, ArgumentKind, CommandSchema, CommandTarget};
use faultscope_sim::{Action, Node, Status};

use super::PanelProps;
use crate::components::icons::icon;
use crate::prelude::*;

/// Properties of [`CommandForm`].
#[derive(Clone, PartialEq, Properties)]
struct CommandFormProps {
    pub schema: CommandSchema,
    pub panel: PanelProps,
}

/// A command picker and the chosen command's form. Renders nothing if there are no commands.
#[component]
pub(super) fn Commands(panel: &PanelProps) -> Html {
    let chosen = use_state(|| 0);
    let commands = panel.handle.read().variant().commands();
    // Select by index, since commands for different recipients can share a name.
    let active = if *chosen < commands.len() { *chosen } else { 0 };
    let Some(&schema) = commands.get(active) else { return Html::default() };
    let titles = commands.iter().map(|schema| schema.title.get(panel.lang)).enumerate();
    let onchange = callback!([choose = chosen.setter()], move |event: Event| {
        choose.set(selected_index(&event));
    });
    html! {
        <div class="commands">
            <h3 class="label">{ strings::SEND_COMMAND.get(panel.lang) }</h3>
            <select class="field" {onchange} aria-label={strings::SEND_COMMAND.get(panel.lang)}>
                { for titles.map(|(index, title)| html! { <option selected={index == active}>{ title }</option> }) }
            </select>
            <CommandForm key={schema.name} {schema} panel={panel.clone()} />
        </div>
    }
}

/// The form for one command.
#[component]
fn CommandForm(props: &CommandFormProps) -> Html {
    let CommandFormProps { schema, panel } = props;
    let lang = panel.lang;
    let session = panel.handle.read();
    let values = use_state(|| default_arguments(schema.arguments, &session));
    let chosen = use_state(|| None::<NodeId>);
    let recipients = eligible_recipients(&session, schema.target);
    let recipient = resolve_recipient(&recipients, *chosen, panel.selection);

    let onsubmit = {
        let on_intent = panel.on_intent.clone();
        let values = values.clone();
        let name = schema.name;
        let is_joining = schema.target == CommandTarget::JoiningServer;
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            let Some(node) = recipient else { return };
            if is_joining {
                on_intent.emit(Intent::Act(Action::Join(node)));
            }
            let tokens = std::iter::once(name.to_owned()).chain(values.iter().cloned()).collect();
            on_intent.emit(Intent::Act(Action::Command { node, tokens }));
        })
    };
    let on_recipient = callback!([chosen], move |text: String| chosen.set(text.parse().ok()));
    let ids: Vec<NodeId> = recipients.iter().map(|(id, _)| *id).collect();
    html! {
        <form class="command" {onsubmit} aria-label={schema.title.get(lang)}>
            { for schema.arguments.iter().enumerate().map(|(index, argument)| argument_field(argument, index, &values, &session, lang)) }
            <span class="at">
                if ids.len() > 1 {
                    <label><span>{ strings::RECIPIENT.get(lang) }</span>{ recipient_select(&recipients, recipient, &session, lang, on_recipient) }</label>
                } else if let Some(only) = ids.first() {
                    <span>{ strings::RECIPIENT.get(lang) }</span><b>{ session.node_name(*only, lang) }</b>
                }
            </span>
            <button type="submit" class="btn" disabled={recipient.is_none()}>
                if schema.target == CommandTarget::JoiningServer { { icon(Icon::Join) } }{ strings::SEND.get(lang) }
            </button>
            if recipient.is_none() { <p class="help">{ strings::NO_RECIPIENT.get(lang) }</p> }
        </form>
    }
}

/// Returns the nodes that can receive a command, with their status. A server that has yet to join is `Absent`.
fn eligible_recipients(session: &Session, recipient: CommandTarget) -> Vec<(NodeId, Status)> {
    if recipient == CommandTarget::JoiningServer {
        return next_server(session).map(|id| (id, Status::Absent)).into_iter().collect();
    }
    let world = session.world();
    let has_clients = world.clients().next().is_some();
    let nodes = world.nodes().filter(|node| recipient.includes(node.id, node.role(), has_clients));
    nodes.map(|node| (node.id, node.status)).collect()
}

/// Returns the id of the next server to join, or `None` if the cluster is full.
fn next_server(session: &Session) -> Option<NodeId> {
    let world = session.world();
    let next = world.servers().len() + 1;
    (next <= world.config().max_servers).then(|| u16::try_from(next).ok().map(NodeId::server)).flatten()
}

fn recipient_select(
    recipients: &[(NodeId, Status)],
    recipient: Option<NodeId>,
    session: &Session,
    lang: Lang,
    set: Callback<String>,
) -> Html {
    let onchange = set.reform(|event: Event| field_value(&event));
    let option = |(id, state): &(NodeId, Status)| {
        let name = session.node_name(*id, lang);
        let text = match state {
            Status::Up | Status::Absent => name,
            other => {
                fill!(strings::NODE_AND_STATUS, lang, node = name, status = status_label(*other).get(lang))
            }
        };
        html! { <option value={id.to_string()} selected={Some(*id) == recipient}>{ text }</option> }
    };
    html! { <select class="field" {onchange}>{ for recipients.iter().map(option) }</select> }
}

/// Returns the default argument values. Successive server arguments default to different servers.
fn default_arguments(arguments: &[Argument], session: &Session) -> Vec<String> {
    let mut server_args = 0;
    let default_value = |argument: &Argument| match argument.kind {
        ArgumentKind::Number { default, .. } => default.to_string(),
        ArgumentKind::Choice(options) => options.first().copied().unwrap_or_default().to_owned(),
        ArgumentKind::Server | ArgumentKind::Role(_) => {
            server_args += 1;
            let servers = server_options(argument.kind, session);
            servers.get(server_args - 1).or(servers.first()).cloned().unwrap_or_default()
        }
    };
    arguments.iter().map(default_value).collect()
}

/// Returns the servers that an argument may name.
fn server_options(kind: ArgumentKind, session: &Session) -> Vec<String> {
    let is_eligible = |node: &&Node| !matches!(kind, ArgumentKind::Role(role) if node.role() != role);
    session.world().servers().filter(is_eligible).map(|node| node.id.to_string()).collect()
}

/// Renders an argument's label and control.
fn argument_field(
    argument: &Argument,
    index: usize,
    values: &UseStateHandle<Vec<String>>,
    session: &Session,
    lang: Lang,
) -> Html {
    let current = values.get(index).cloned().unwrap_or_default();
    let set = callback!([values], move |text: String| {
        let mut all = (*values).clone();
        if let Some(slot) = all.get_mut(index) {
            *slot = text;
        }
        values.set(all);
    });
    let control = match argument.kind {
        ArgumentKind::Number { min, max, .. } => {
            stepper(current, min, max, argument.title.get(lang), lang, set)
        }
        ArgumentKind::Choice(options) => {
            let options: Vec<String> = options.iter().map(|option| (*option).to_owned()).collect();
            option_select(&options, &current, argument.title.get(lang), session, lang, set)
        }
        ArgumentKind::Server | ArgumentKind::Role(_) => option_select(
            &server_options(argument.kind, session),
            &current,
            argument.title.get(lang),
            session,
            lang,
            set,
        ),
    };
    html! { <span class="arg"><span aria-hidden="true">{ argument.title.get(lang) }</span>{ control }</span> }
}

fn option_select(
    options: &[String],
    current: &str,
    title: &'static str,
    session: &Session,
    lang: Lang,
    set: Callback<String>,
) -> Html {
    let onchange = set.reform(|event: Event| field_value(&event));
    html! {
        <select class="field" {onchange} aria-label={title}>
            { for options.iter().map(|option| html! {
                <option value={option.clone()} selected={option == current}>{ session.with_node_names(option, lang) }</option>
            }) }
        </select>
    }
}

/// Renders a number field with decrement and increment buttons.
fn stepper(
    current: String,
    min: u64,
    max: u64,
    title: &'static str,
    lang: Lang,
    set: Callback<String>,
) -> Html {
    let number = current.parse::<u64>().ok();
    let oninput = callback!([set], move |event: InputEvent| set.emit(field_value(&event)));
    let step_to = |next: Option<u64>| {
        callback!([set], move |_: MouseEvent| {
            if let Some(next) = next {
                set.emit(next.to_string());
            }
        })
    };
    let decremented = number.and_then(|number| number.checked_sub(1)).filter(|&number| number >= min);
    let incremented = number.and_then(|number| number.checked_add(1)).filter(|&number| number <= max);
    let label = |text: LocalizedText| fill!(text, lang, what = title);
    html! {
        <span class="stepper">
            <button type="button" onclick={step_to(decremented)} disabled={decremented.is_none()} aria-label={label(strings::DECREMENT)}>{ icon(Icon::Minus) }</button>
            <input class="num" type="number" aria-label={title} value={current} min={min.to_string()} max={max.to_string()} required=true {oninput} />
            <button type="button" onclick={step_to(incremented)} disabled={incremented.is_none()} aria-label={label(strings::INCREMENT)}>{ icon(Icon::Plus) }</button>
        </span>
    }
}
