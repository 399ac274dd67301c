//! A command of the variant as a form, made from its schema: who is asked, and with what.

use faultscope_labs::schema::Taker;
use faultscope_labs::sim::{Action, Node, Status};
use faultscope_labs::words::status;
use faultscope_labs::{Argument, ArgumentKind, CommandSchema, Lang, NodeId, Session};
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

use super::{PanelProps, words};
use crate::icons::{Icon, icon};
use crate::intent::{Intent, Selection};

/// What a form is given.
#[derive(Clone, PartialEq, Properties)]
struct CommandFormProps {
    /// The command.
    pub schema: CommandSchema,
    /// What the panel around it was given.
    pub panel: PanelProps,
}

/// What the list of commands is given.
#[derive(Clone, PartialEq, Properties)]
pub(super) struct CommandsProps {
    /// What the panel around it was given.
    pub panel: PanelProps,
    /// Those at whom the reader sits, if he can ask nobody else.
    #[prop_or_default]
    pub at: Vec<NodeId>,
}

/// The commands that the nodes of a run take, by name, and the form of one; nothing where there are none.
#[component]
pub(super) fn Commands(props: &CommandsProps) -> Html {
    let CommandsProps { panel, at } = props;
    let chosen = use_state(|| 0);
    let commands: Vec<CommandSchema> = {
        let session = panel.handle.read();
        let is_taken = |schema: &&CommandSchema| {
            let takers = takers(&session, schema.taker);
            at.is_empty() || (!takers.is_empty() && takers.iter().all(|(id, _)| at.contains(id)))
        };
        session.variant().commands().iter().filter(is_taken).copied().collect()
    };
    // By its place: a command with two takers has one name.
    let open = if *chosen < commands.len() { *chosen } else { 0 };
    let Some(&schema) = commands.get(open) else { return Html::default() };
    let titles = || commands.iter().map(|schema| schema.title.get(panel.lang)).enumerate();
    let name = |(place, title): (usize, &'static str)| {
        let chosen = chosen.clone();
        let onclick = Callback::from(move |_: MouseEvent| chosen.set(place));
        html! { <button type="button" {onclick} aria-pressed={(place == open).to_string()}>{ title }</button> }
    };
    let choose = chosen.setter();
    let onchange = Callback::from(move |event: Event| {
        if let Some(select) = event.target_dyn_into::<HtmlSelectElement>() {
            choose.set(select.selected_index().max(0) as usize);
        }
    });
    html! {
        <div class="commands">
            <h3 class="lab">{ words::ASK_A_NODE.get(panel.lang) }</h3>
            <div class="nodes" role="group" aria-label={words::ASK_A_NODE.get(panel.lang)}>{ for titles().map(name) }</div>
            // The same in one line, for a small window.
            <select class="field" {onchange} aria-label={words::ASK_A_NODE.get(panel.lang)}>
                { for titles().map(|(place, title)| html! { <option selected={place == open}>{ title }</option> }) }
            </select>
            <CommandForm key={schema.name} {schema} panel={panel.clone()} />
        </div>
    }
}

/// A command as a form.
#[component]
fn CommandForm(props: &CommandFormProps) -> Html {
    let CommandFormProps { schema, panel } = props;
    let lang = panel.lang;
    let session = panel.handle.read();
    let typed = use_state(|| offered(schema.arguments, &session));
    let chosen = use_state(|| None::<NodeId>);
    let takers = takers(&session, schema.taker);
    let taker = picked(&takers, *chosen, panel.selection);

    let onsubmit = {
        let (on, typed, name) = (panel.on.clone(), typed.clone(), schema.name);
        let is_newcomer = schema.taker == Taker::Newcomer;
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            let Some(node) = taker else { return };
            if is_newcomer {
                on.emit(Intent::Act(Action::Join(node)));
            }
            let words = std::iter::once(name.to_owned()).chain(typed.iter().cloned()).collect();
            on.emit(Intent::Act(Action::Do { node, words }));
        })
    };
    let at = {
        let chosen = chosen.clone();
        Callback::from(move |text: String| chosen.set(text.parse().ok()))
    };
    let ids: Vec<NodeId> = takers.iter().map(|(id, _)| *id).collect();
    html! {
        <form class="command" {onsubmit} aria-label={schema.title.get(lang)}>
            { for schema.arguments.iter().enumerate().map(|(place, argument)| field(argument, place, &typed, &session, lang)) }
            <span class="at">
                if ids.len() > 1 {
                    <label><span>{ words::AT.get(lang) }</span>{ pick(&takers, taker, lang, at) }</label>
                } else if let Some(only) = ids.first() {
                    <span>{ words::AT.get(lang) }</span><b>{ only.to_string() }</b>
                }
            </span>
            <button type="submit" class="btn" disabled={taker.is_none()}>
                if schema.taker == Taker::Newcomer { { icon(Icon::Join) } }{ words::SEND.get(lang) }
            </button>
            if taker.is_none() { <p class="help">{ words::NOBODY_TAKES.get(lang) }</p> }
        </form>
    }
}

/// The nodes that take it, with their state; a newcomer is the next server, which is not there yet.
fn takers(session: &Session, taker: Taker) -> Vec<(NodeId, Status)> {
    let world = session.world();
    let all = |nodes: &mut dyn Iterator<Item = &Node>| nodes.map(|node| (node.id, node.status)).collect();
    match taker {
        // In a run without clients, servers are asked directly.
        Taker::Client if world.clients().next().is_none() => all(&mut world.servers()),
        Taker::Client => all(&mut world.clients()),
        Taker::Server => all(&mut world.servers()),
        Taker::ClientRole(role) => all(&mut world.clients().filter(|node| node.role() == role)),
        Taker::Role(role) => all(&mut world.servers().filter(|node| node.role() == role)),
        Taker::Newcomer => newcomer(session).map(|id| (id, Status::Absent)).into_iter().collect(),
    }
}

/// The server that would join next; none when the run has room for no more.
fn newcomer(session: &Session) -> Option<NodeId> {
    let world = session.world();
    let next = world.servers().len() + 1;
    (next <= world.plan().max_servers).then(|| u16::try_from(next).ok().map(NodeId::server)).flatten()
}

/// Who is asked: the node that was chosen, else the one that is picked up, else the first that runs.
fn picked(takers: &[(NodeId, Status)], chosen: Option<NodeId>, selection: Selection) -> Option<NodeId> {
    let is_there = |wanted: NodeId| takers.iter().any(|(id, _)| *id == wanted);
    let selected = match selection {
        Selection::Node(id) => Some(id),
        _ => None,
    };
    let running =
        takers.iter().find(|(_, status)| *status == Status::Up).or(takers.first()).map(|(id, _)| *id);
    chosen.filter(|&id| is_there(id)).or(selected.filter(|&id| is_there(id))).or(running)
}

fn pick(takers: &[(NodeId, Status)], taker: Option<NodeId>, lang: Lang, set: Callback<String>) -> Html {
    let onchange = Callback::from(move |event: Event| {
        if let Some(select) = event.target_dyn_into::<HtmlSelectElement>() {
            set.emit(select.value());
        }
    });
    let option = |(id, state): &(NodeId, Status)| {
        let text = match state {
            Status::Up | Status::Absent => id.to_string(),
            other => words::NODE_AND_STATUS
                .fill(lang, &[("node", &id.to_string()), ("status", status(*other).get(lang))]),
        };
        html! { <option value={id.to_string()} selected={Some(*id) == taker}>{ text }</option> }
    };
    html! { <select class="field" {onchange}>{ for takers.iter().map(option) }</select> }
}

/// What the arguments are before anyone touches them. Servers differ: who gives to whom, who comes for whom.
fn offered(arguments: &[Argument], session: &Session) -> Vec<String> {
    let mut named = 0;
    let offer = |argument: &Argument| match argument.kind {
        ArgumentKind::Number { default, .. } => default.to_string(),
        ArgumentKind::Choice(options) => options.first().copied().unwrap_or_default().to_owned(),
        ArgumentKind::Server | ArgumentKind::Role(_) => {
            named += 1;
            let servers = servers(argument.kind, session);
            servers.get(named - 1).or(servers.first()).cloned().unwrap_or_default()
        }
    };
    arguments.iter().map(offer).collect()
}

/// The servers that an argument may name.
fn servers(kind: ArgumentKind, session: &Session) -> Vec<String> {
    let may = |node: &&Node| !matches!(kind, ArgumentKind::Role(role) if node.role() != role);
    session.world().servers().filter(may).map(|node| node.id.to_string()).collect()
}

/// One argument: its name and its control.
fn field(
    argument: &Argument,
    place: usize,
    typed: &UseStateHandle<Vec<String>>,
    session: &Session,
    lang: Lang,
) -> Html {
    let now = typed.get(place).cloned().unwrap_or_default();
    let set = {
        let typed = typed.clone();
        Callback::from(move |text: String| {
            let mut all = (*typed).clone();
            if let Some(one) = all.get_mut(place) {
                *one = text;
            }
            typed.set(all);
        })
    };
    let control = match argument.kind {
        ArgumentKind::Number { min, max, .. } => stepper(now, min, max, argument.title.get(lang), lang, set),
        ArgumentKind::Choice(options) => {
            let options: Vec<String> = options.iter().map(|option| (*option).to_owned()).collect();
            choose(&options, &now, argument.title.get(lang), set)
        }
        ArgumentKind::Server | ArgumentKind::Role(_) => {
            choose(&servers(argument.kind, session), &now, argument.title.get(lang), set)
        }
    };
    html! { <span class="arg"><span aria-hidden="true">{ argument.title.get(lang) }</span>{ control }</span> }
}

fn choose(options: &[String], now: &str, title: &'static str, set: Callback<String>) -> Html {
    let onchange = Callback::from(move |event: Event| {
        if let Some(select) = event.target_dyn_into::<HtmlSelectElement>() {
            set.emit(select.value());
        }
    });
    html! {
        <select class="field" {onchange} aria-label={title}>
            { for options.iter().map(|option| html! {
                <option value={option.clone()} selected={option == now}>{ option }</option>
            }) }
        </select>
    }
}

/// A number with one less and one more beside it.
fn stepper(now: String, min: u64, max: u64, title: &'static str, lang: Lang, set: Callback<String>) -> Html {
    let number = now.parse::<u64>().ok();
    let oninput = {
        let set = set.clone();
        Callback::from(move |event: InputEvent| {
            if let Some(input) = event.target_dyn_into::<HtmlInputElement>() {
                set.emit(input.value());
            }
        })
    };
    let towards = |next: Option<u64>| {
        let set = set.clone();
        Callback::from(move |_: MouseEvent| {
            if let Some(next) = next {
                set.emit(next.to_string());
            }
        })
    };
    let less = number.and_then(|number| number.checked_sub(1)).filter(|&number| number >= min);
    let more = number.and_then(|number| number.checked_add(1)).filter(|&number| number <= max);
    let say = |text: faultscope_labs::Text| text.fill(lang, &[("what", title)]);
    html! {
        <span class="stepper">
            <button type="button" onclick={towards(less)} disabled={less.is_none()} aria-label={say(words::LESS)}>{ icon(Icon::Minus) }</button>
            <input class="num" type="number" aria-label={title} value={now} min={min.to_string()} max={max.to_string()} required=true {oninput} />
            <button type="button" onclick={towards(more)} disabled={more.is_none()} aria-label={say(words::MORE_OF)}>{ icon(Icon::Plus) }</button>
        </span>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_is_asked_is_the_chosen_the_selected_or_one_that_runs() {
        let (one, two, three) = (NodeId::server(1), NodeId::server(2), NodeId::server(3));
        let takers = [(one, Status::Down), (two, Status::Up), (three, Status::Up)];
        assert_eq!(picked(&takers, None, Selection::Nothing), Some(two));
        assert_eq!(picked(&takers, None, Selection::Node(three)), Some(three));
        assert_eq!(picked(&takers, Some(one), Selection::Node(three)), Some(one));
        assert_eq!(picked(&takers, Some(NodeId::server(9)), Selection::Nothing), Some(two));
        assert_eq!(picked(&[], Some(one), Selection::Nothing), None);
    }
}
