//! A lab's direct controls: the buttons, sliders, switches and text fields next to its diagram.

use faultscope_controller::figure::FigurePress;
use faultscope_lab::control::{Control, ControlKind, SwitchOption};
use faultscope_lab::schema::{SettingValue, Unit};
use faultscope_lab::text_setting::on_one_line;
use faultscope_lab::units::format_scaled;
use faultscope_lesson::block::ShownControl;
use faultscope_lesson::narrator::control_ids;

use super::PanelProps;
use crate::prelude::*;

/// Properties of [`DirectControls`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct DirectControlsProps {
    pub panel: PanelProps,
    /// The keys of the only sliders and text fields to show, in a lesson step that hands them over.
    #[prop_or_default]
    pub only: Option<Vec<String>>,
    /// The indexes of the only controls to show, where they are divided between a row and a sheet.
    #[prop_or_default]
    pub indexes: Option<Vec<usize>>,
    /// The index of the button that the narrator suggests.
    #[prop_or_default]
    pub suggested: Option<usize>,
    /// The index of the button whose press is still being planned.
    #[prop_or_default]
    pub pending: Option<usize>,
    /// The controls of a figure, which replace the lab's.
    #[prop_or_default]
    pub of_figure: Option<Vec<ShownControl>>,
}

/// The row of direct controls.
#[component]
pub(crate) fn DirectControls(props: &DirectControlsProps) -> Html {
    let DirectControlsProps { panel, only, indexes, .. } = props;
    // The index and text of the field being edited. Re-rendering during playback must not overwrite it.
    let draft = use_state(|| None::<(usize, String)>);
    let session = panel.handle.read();
    let controls = session.variant().controls(session.world(), session.settings());
    // A fault's button that has turned into its repair would tell of the fault.
    let uncovered_ids = session.perspective().seen_by.map(|_| control_ids(&session));
    let is_shown = |(index, control): &(usize, Control)| {
        uncovered_ids.as_ref().is_none_or(|ids| ids.iter().any(|id| id == control.id))
            && indexes.as_ref().is_none_or(|indexes| indexes.contains(index))
            && only.as_ref().is_none_or(|keys| keys.iter().any(|key| control.setting_key() == Some(key)))
    };
    let show = |(index, Control { label, kind, .. })| {
        let label = session.with_custom_names(label.get(panel.lang), panel.lang);
        ShownControl { index, label, kind, is_repair: false, is_waiting: props.pending == Some(index) }
    };
    let shown = props
        .of_figure
        .clone()
        .unwrap_or_else(|| controls.into_iter().enumerate().filter(is_shown).map(show).collect());
    let render = |ShownControl { index, label, kind, is_waiting, is_repair }| {
        let label = label.as_str();
        let control = match kind {
            ControlKind::Button(_) => button(label, index, is_waiting, is_repair, props),
            ControlKind::Slider { key, stops } => slider(label, key, stops, &session, &panel.on_intent),
            ControlKind::Switch(options) => switch(label, &options, panel),
            ControlKind::TextField(key) => text_field(label, key, index, &draft, &session, &panel.on_intent),
        };
        html! { <key={index}>{ control }</> }
    };
    html! {
        <div class="direct-controls" role="group" aria-label={strings::DIRECT_CONTROLS.get(panel.lang)}>
            { for shown.into_iter().map(render) }
        </div>
    }
}

/// Renders a button. It is never disabled: a press that comes too early skips ahead, and one that is pointless is explained.
fn button(label: &str, index: usize, is_waiting: bool, is_repair: bool, props: &DirectControlsProps) -> Html {
    let class = classes!(
        "btn",
        (props.suggested == Some(index)).then_some("suggested"),
        is_repair.then_some("repair")
    );
    let intent = if props.of_figure.is_some() {
        Intent::for_activity(FigurePress(index))
    } else {
        Intent::Press(index)
    };
    let onclick = props.panel.on_intent.reform(move |_: MouseEvent| intent.clone());
    html! { <button type="button" {class} aria-busy={is_waiting.then_some("true")} {onclick}>{ label }</button> }
}

/// Renders a switch twice: as a row of buttons, and as the menu that replaces them on a small screen.
fn switch(label: &str, options: &[SwitchOption], panel: &PanelProps) -> Html {
    let mut buttons = Vec::new();
    let mut items = Vec::new();
    let mut intents = Vec::new();
    for SwitchOption { label, interaction, is_selected } in options {
        let text = &panel.handle.read().with_custom_names(label.get(panel.lang), panel.lang);
        let intent = Intent::Interact { interaction: interaction.clone(), keeps_selection: true };
        intents.push(intent.clone());
        let onclick = panel.on_intent.reform(move |_: MouseEvent| intent.clone());
        buttons.push(html! { <button type="button" aria-pressed={is_selected.to_string()} {onclick}>{ text }</button> });
        // An option that the user has chosen ignores its attribute from then on, so a change replaces it.
        items.push(
            html! { <option key={format!("{text}{is_selected}")} selected={*is_selected}>{ text }</option> },
        );
    }
    if !options.iter().any(|option| option.is_selected) {
        items.push(html! { <option key="none" selected=true disabled=true>{ "–" }</option> });
    }
    let onchange = callback!([on_intent = panel.on_intent.clone()], move |event: Event| {
        if let Some(intent) = intents.get(selected_index(&event)) {
            on_intent.emit(intent.clone());
        }
    });
    html! {
        <>
            <div class="option-buttons" role="group" aria-label={label.to_owned()}><span aria-hidden="true">{ label }</span>{ buttons }</div>
            <label class="option-menu">
                <span><i>{ label }</i></span>
                <select class="field" {onchange}>{ items }</select>
            </label>
        </>
    }
}

fn slider(
    label: &str,
    key: &'static str,
    stops: Vec<u64>,
    session: &Session,
    on_intent: &Callback<Intent>,
) -> Html {
    let Some(SettingValue::Number(value)) = session.settings().get(key) else { return Html::default() };
    let text = match session.schema().iter().find(|setting| setting.key == key).map(|setting| setting.unit) {
        Some(Unit::Micros) => format_time(value),
        Some(Unit::Ppm) => format_scaled(value, 4) + "%",
        Some(Unit::Count) | None => format_thousands(value),
    };
    let last = stops.len().saturating_sub(1);
    // A link may set a value between two stops.
    let position = stops.iter().position(|stop| *stop >= value).unwrap_or(last);
    let oninput = callback!([on_intent], move |event: InputEvent| {
        let position = field_value(&event).parse::<usize>();
        if let Some(stop) = position.ok().and_then(|position| stops.get(position)) {
            on_intent.emit(Intent::AdjustSetting(key, stop.to_string()));
        }
    });
    html! {
        <label>
            <span aria-hidden="true"><i>{ label }</i><b>{ &text }</b></span>
            <input type="range" min="0" max={last.to_string()} value={position.to_string()} aria-label={label.to_owned()}
                aria-valuetext={text.clone()} {oninput} />
        </label>
    }
}

fn text_field(
    label: &str,
    key: &'static str,
    index: usize,
    draft: &UseStateHandle<Option<(usize, String)>>,
    session: &Session,
    on_intent: &Callback<Intent>,
) -> Html {
    let Some(SettingValue::FreeText(stored)) = session.settings().get(key) else { return Html::default() };
    let Some(&setting) = session.schema().iter().find(|setting| setting.key == key) else {
        return Html::default();
    };
    let value = draft
        .as_ref()
        .filter(|(edited, _)| *edited == index)
        .map_or_else(|| on_one_line(stored), |(_, text)| text.clone());
    // While the run is paused, the effect of the text may still lie ahead.
    let play = on_intent.reform(|()| Intent::Play);
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        if event.key() == "Enter" {
            play.emit(());
        }
    });
    let oninput = callback!([set_draft = draft.setter(), on_intent], move |event: InputEvent| {
        let text = field_value(&event);
        let encoded = setting.encode_text(&text);
        set_draft.set(Some((index, text)));
        on_intent.emit(Intent::AdjustSetting(key, encoded));
    });
    let set_draft = draft.setter();
    html! {
        <label class="text-control">
            <span><i>{ label }</i></span>
            <input class="field" type="text" autocomplete="off" autocapitalize="off" spellcheck="false" {value} {oninput}
                {onkeydown} onblur={move |_| set_draft.set(None)} />
        </label>
    }
}
