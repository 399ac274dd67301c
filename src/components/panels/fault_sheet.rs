//! The sheet that lists the active faults and has forms for injecting node, zone and link faults.

use faultscope_controller::view::panels::fault_forms::{
    FaultMagnitude, FaultTarget, LinkFault, NodeFault, PartitionSide, fault_outside_model, links_between,
    parse_random_faults, partition, validate,
};
use faultscope_lab::i18n;
use faultscope_sim::{Action, ActiveFault};

use super::PanelProps;
use super::action_list::ActionList;
use super::sheet::Sheet;
use crate::components::icons::icon;
use crate::prelude::*;

/// The sheet with all fault forms.
#[component]
pub(crate) fn FaultSheet(props: &PanelProps) -> Html {
    let lang = props.lang;
    let form = FormProps {
        handle: props.handle.clone(),
        lang,
        selection: props.selection,
        on_intent: props.on_intent.clone(),
        // The node and zone lists must follow the displayed run.
        node_count: props.handle.read().world().nodes().count(),
    };
    html! {
        <Sheet title={strings::ALL_FAULTS.get(lang)} class="fault-sheet" {lang} on_intent={props.on_intent.clone()}>
            { active_faults(&props.handle.read(), lang, &props.on_intent) }
            <ActionList ..props.clone() />
            <NodeForm ..form.clone() />
            <LinkForm ..form.clone() />
            <PartitionForm ..form.clone() />
            <RandomFaultsForm ..form.clone() />
            <RawActionForm ..form />
        </Sheet>
    }
}

/// Renders the active faults and a button that repairs them all.
fn active_faults(session: &Session, lang: Lang, on_intent: &Callback<Intent>) -> Html {
    let faults = session.world().active_faults();
    let repair = on_intent.reform(|_: MouseEvent| Intent::Act(Action::RepairAll));
    let nothing_to_repair = faults.iter().all(|fault| *fault == ActiveFault::Lossy);
    html! {
        <>
            <h3 class="label">{ strings::ACTIVE_FAULTS.get(lang) }</h3>
            if faults.is_empty() { <p class="note">{ strings::NO_ACTIVE_FAULTS.get(lang) }</p> }
            <ul class="active-faults">{ for faults.iter().map(|fault| html! { <li>{ i18n::describe_active_fault(fault, session.wording(lang)) }</li> }) }</ul>
            <button type="button" class="btn" onclick={repair} disabled={nothing_to_repair}>{ icon(Icon::Heal) }{ strings::REPAIR_ALL.get(lang) }</button>
        </>
    }
}

/// Properties shared by the fault forms.
#[derive(Clone, PartialEq, Properties)]
struct FormProps {
    handle: SessionHandle,
    lang: Lang,
    selection: Selection,
    on_intent: Callback<Intent>,
    node_count: usize,
}

/// The form for a node or zone fault.
#[component]
fn NodeForm(props: &FormProps) -> Html {
    let lang = props.lang;
    let session = props.handle.read();
    let targets = FaultTarget::all(session.world());
    let selected = match props.selection {
        Selection::Node(node) => targets.iter().position(|target| *target == FaultTarget::Node(node)),
        _ => None,
    };
    let target = use_state(|| selected.unwrap_or(0));
    let fault = use_state(|| 0);
    let inputs = use_state(|| NodeFault::ALL[0].0.amount().defaults());
    let (kind, _) = NodeFault::ALL[*fault];
    let action = targets.get(*target).and_then(|target| kind.action(*target, &inputs)).and_then(validate);
    let names: Vec<String> =
        targets.iter().map(|target| session.with_node_names(&target.name(), lang)).collect();
    let choose_fault = callback!([fault, inputs], move |index: usize| {
        fault.set(index);
        inputs.set(NodeFault::ALL[index].0.amount().defaults());
    });
    html! {
        <fieldset class="form">
            <legend class="label">{ strings::NODES_AND_ZONES.get(lang) }</legend>
            <div class="control">
                { select(strings::TARGET.get(lang), &names, *target, &index_setter(&target)) }
                { select(strings::FAULT_KIND.get(lang), &titles(&NodeFault::ALL, lang), *fault, &choose_fault) }
            </div>
            { amount_fields(kind.amount(), &inputs, lang) }
            { apply_button(&session, action, lang, &props.on_intent) }
        </fieldset>
    }
}

/// The form for a link fault.
#[component]
fn LinkForm(props: &FormProps) -> Html {
    let lang = props.lang;
    let session = props.handle.read();
    let targets = FaultTarget::all(session.world());
    let from = use_state(|| 0_usize);
    let to = use_state(|| 0_usize);
    let fault = use_state(|| 0);
    let inputs = use_state(|| LinkFault::ALL[0].0.amount().defaults());
    let (kind, _) = LinkFault::ALL[*fault];
    let endpoint = |index: usize| index.checked_sub(1).and_then(|index| targets.get(index)).copied();
    let action = links_between(endpoint(*from), endpoint(*to))
        .and_then(|links| kind.action(links, &inputs))
        .and_then(validate);
    let mut names = vec![strings::ALL_LINKS.get(lang).to_owned()];
    names.extend(targets.iter().map(|target| session.with_node_names(&target.name(), lang)));
    let choose_fault = callback!([fault, inputs], move |index: usize| {
        fault.set(index);
        inputs.set(LinkFault::ALL[index].0.amount().defaults());
    });
    html! {
        <fieldset class="form">
            <legend class="label">{ strings::LINKS.get(lang) }</legend>
            <div class="control">
                { select(strings::FROM.get(lang), &names, *from, &index_setter(&from)) }
                <span class="unit" aria-hidden="true">{ "→" }</span>
                { select(strings::TO.get(lang), &names, *to, &index_setter(&to)) }
            </div>
            <div class="control">{ select(strings::FAULT_KIND.get(lang), &titles(&LinkFault::ALL, lang), *fault, &choose_fault) }</div>
            { amount_fields(kind.amount(), &inputs, lang) }
            { apply_button(&session, action, lang, &props.on_intent) }
        </fieldset>
    }
}

/// The form for a partition between two arbitrary groups.
#[component]
fn PartitionForm(props: &FormProps) -> Html {
    let lang = props.lang;
    let session = props.handle.read();
    let nodes: Vec<NodeId> = session.world().nodes().map(|node| node.id).collect();
    let sides = use_state(|| vec![PartitionSide::default(); props.node_count]);
    let one_way = use_state(|| false);
    let assignments: Vec<(NodeId, PartitionSide)> = nodes
        .iter()
        .zip(sides.iter().chain(std::iter::repeat(&PartitionSide::Neither)))
        .map(|(node, side)| (*node, *side))
        .collect();
    let action = partition(&assignments, *one_way).and_then(validate);
    let side_button = |(index, (node, side)): (usize, &(NodeId, PartitionSide))| {
        let sides = sides.clone();
        let side = *side;
        let onclick = Callback::from(move |_: MouseEvent| {
            let mut changed = (*sides).clone();
            changed.resize(changed.len().max(index + 1), PartitionSide::default());
            changed[index] = changed[index].next();
            sides.set(changed);
        });
        let (class, label) = match side {
            PartitionSide::Neither => ("neither", strings::NO_SIDE),
            PartitionSide::A => ("one", strings::SIDE_A),
            PartitionSide::B => ("other", strings::SIDE_B),
        };
        let name = session.node_name(*node, lang);
        html! {
            <button type="button" {class} {onclick} >
                <b>{ &name }</b>{ " " }<span>{ label.get(lang) }</span>
            </button>
        }
    };
    let toggle = callback!([one_way], move |_: Event| one_way.set(!*one_way));
    html! {
        <fieldset class="form">
            <legend class="label">{ strings::CUT_BETWEEN.get(lang) }</legend>
            <p class="help">{ strings::CUT_BETWEEN_HELP.get(lang) }</p>
            <div class="partition-sides">{ for assignments.iter().enumerate().map(side_button) }</div>
            <label class="check"><input type="checkbox" checked={*one_way} onchange={toggle} />{ strings::ONE_WAY.get(lang) }</label>
            { apply_button(&session, action, lang, &props.on_intent) }
        </fieldset>
    }
}

/// The form for seeded random faults.
#[component]
fn RandomFaultsForm(props: &FormProps) -> Html {
    let lang = props.lang;
    let inputs = use_state(|| ["1".to_owned(), "2".to_owned(), "10".to_owned(), "5".to_owned()]);
    let heals = use_state(|| true);
    let exceeds_fault_model = use_state(|| false);
    let config = parse_random_faults(&inputs, *heals, *exceeds_fault_model);
    let field = |index: usize, label: LocalizedText, unit: Option<LocalizedText>| {
        let (inputs, current) = (inputs.clone(), inputs[index].clone());
        let oninput = Callback::from(move |event: InputEvent| {
            let mut changed = (*inputs).clone();
            changed[index] = field_value(&event);
            inputs.set(changed);
        });
        let id = format!("storm-{index}");
        html! {
            <div class="bound">
                <label for={id.clone()}>{ label.get(lang) }</label>
                <div class="control"><input class="field num" {id} type="text" inputmode="decimal" autocomplete="off" value={current} {oninput} />
                <span class="unit">{ unit.map(|unit| unit.get(lang)) }</span></div>
            </div>
        }
    };
    let checkbox = |state: &UseStateHandle<bool>, label: LocalizedText| {
        let setter = state.setter();
        let current = **state;
        let onchange = Callback::from(move |_: Event| setter.set(!current));
        html! { <label class="check"><input type="checkbox" checked={current} {onchange} />{ label.get(lang) }</label> }
    };
    let disabled = config.is_none();
    let onclick = callback!(
        [on_intent = props.on_intent.clone(), handle = props.handle.clone()],
        move |_: MouseEvent| {
            if let Some(config) = &config {
                let actions = handle.read().random_fault_actions(config);
                on_intent.emit(Intent::RandomFaults(actions));
            }
        }
    );
    html! {
        <fieldset class="form">
            <legend class="label">{ strings::RANDOM_FAULTS.get(lang) }</legend>
            <p class="help">{ strings::RANDOM_FAULTS_HELP.get(lang) }</p>
            <div class="bounds">
                { field(0, strings::SEED, None) }
                { field(1, strings::FAULT_RATE, Some(strings::PER_SECOND)) }
                { field(2, strings::FAULT_BUDGET, Some(strings::TIMES)) }
                { field(3, strings::FAULT_DURATION, Some(strings::SECONDS)) }
            </div>
            { checkbox(&heals, strings::HEAL_AT_END) }
            { checkbox(&exceeds_fault_model, strings::EXCEED_FAULT_MODEL) }
            <div class="btn-row"><button type="button" class="btn" {onclick} {disabled}>{ strings::START_RANDOM_FAULTS.get(lang) }</button></div>
        </fieldset>
    }
}

/// The form for an arbitrary action in run spec syntax.
#[component]
fn RawActionForm(props: &FormProps) -> Html {
    let lang = props.lang;
    let session = props.handle.read();
    let draft = use_state(String::new);
    let parsed = session.node_names().parse_action(draft.trim());
    let parse_error = match &parsed {
        Err(error) if !draft.trim().is_empty() => Some(error.message(lang)),
        _ => None,
    };
    let oninput = callback!([draft], move |event: InputEvent| draft.set(field_value(&event)));
    let is_invalid = parse_error.is_some();
    let help = if session.renumbers_servers() { strings::BINARY_ACTION_HELP } else { strings::AS_TEXT_HELP };
    html! {
        <fieldset class={classes!("form", is_invalid.then_some("wrong"))}>
            <legend class="label">{ strings::AS_TEXT.get(lang) }</legend>
            <input class="field code" type="text" autocomplete="off" spellcheck="false" placeholder="delay.n1-n2.3.50000"
                aria-label={strings::AS_TEXT.get(lang)} value={(*draft).clone()} {oninput} aria-invalid={is_invalid.then_some("true")} />
            <p class="help" role={is_invalid.then_some("alert")}>{ parse_error.unwrap_or_else(|| help.get(lang).to_owned()) }</p>
            { apply_button(&session, parsed.ok(), lang, &props.on_intent) }
        </fieldset>
    }
}

/// Renders the apply button, the action in run spec syntax, and a warning if it is outside the fault model.
fn apply_button(session: &Session, action: Option<Action>, lang: Lang, on_intent: &Callback<Intent>) -> Html {
    let disabled = action.is_none();
    // Beside renumbered servers, the ids of the run spec would seem to name other ones.
    let action_text =
        action.as_ref().filter(|_| !session.renumbers_servers()).map(ToString::to_string).unwrap_or_default();
    let unassumed = action.as_ref().and_then(|action| fault_outside_model(session, action));
    let onclick = callback!([on_intent], move |_: MouseEvent| {
        if let Some(action) = &action {
            on_intent.emit(Intent::Act(action.clone()));
        }
    });
    html! {
        <>
            <div class="btn-row">
                <button type="button" class="btn" {onclick} {disabled}>{ strings::APPLY.get(lang) }</button>
                <code>{ action_text }</code>
            </div>
            if let Some(kind) = unassumed {
                <p class="outside-model">{ fill!(strings::OUTSIDE_FAULT_MODEL, lang, what = i18n::fault_kind_label(kind).get(lang)) }</p>
            }
        </>
    }
}

/// Renders the input fields for a fault's magnitude.
fn amount_fields(amount: FaultMagnitude, inputs: &UseStateHandle<[String; 2]>, lang: Lang) -> Html {
    // A clock may be set back or run slow, and the decimal keypad of a phone may have no minus sign.
    let mode = if matches!(amount, FaultMagnitude::Range(..)) { "decimal" } else { "text" };
    let field = |index: usize, label: LocalizedText| {
        let (inputs, current) = (inputs.clone(), inputs[index].clone());
        let oninput = Callback::from(move |event: InputEvent| {
            let mut changed = (*inputs).clone();
            changed[index] = field_value(&event);
            inputs.set(changed);
        });
        html! {
            <input class="field num" type="text" inputmode={mode} autocomplete="off" aria-label={label.get(lang)} value={current} {oninput} />
        }
    };
    match amount {
        FaultMagnitude::None => Html::default(),
        FaultMagnitude::Range(..) => html! {
            <div class="control">
                { field(0, strings::AT_LEAST) }<span class="unit">{ "–" }</span>{ field(1, strings::UP_TO) }<span class="unit">{ "ms" }</span>
            </div>
        },
        FaultMagnitude::Millis(_) => {
            html! { <div class="control">{ field(0, strings::AMOUNT) }<span class="unit">{ "ms" }</span></div> }
        }
        FaultMagnitude::Percent(_) => {
            html! { <div class="control">{ field(0, strings::AMOUNT) }<span class="unit">{ "%" }</span></div> }
        }
    }
}

fn titles<T: Copy>(options: &[(T, LocalizedText)], lang: Lang) -> Vec<String> {
    options.iter().map(|(_, title)| title.get(lang).to_owned()).collect()
}

fn index_setter(state: &UseStateHandle<usize>) -> Callback<usize> {
    callback!([setter = state.setter()], move |index| setter.set(index))
}

/// Renders a drop-down that reports the selected index.
fn select(label: &'static str, options: &[String], chosen: usize, choose: &Callback<usize>) -> Html {
    let onchange = choose.reform(|event: Event| selected_index(&event));
    let option =
        |(index, title): (usize, &String)| html! { <option selected={index == chosen}>{ title }</option> };
    html! { <select class="field" aria-label={label} {onchange}>{ for options.iter().enumerate().map(option) }</select> }
}
