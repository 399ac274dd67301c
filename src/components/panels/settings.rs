//! The settings form for the variant, network and disks, generated from their schema. A change restarts the
//! run with the same actions, and invalid input is reported inline.

use faultscope_controller::view::panels::settings::{
    RawInput, describe_valid_values, format_value, main_and_folded, next_seed, unit_symbol,
};
use faultscope_lab::schema::{Setting, SettingKind, SettingValue, Unit, engine_settings};
use faultscope_lab::units::parse_scaled;

use super::PanelProps;
use super::sheet::Sheet;
use crate::components::draft::{Draft, with_draft};
use crate::components::icons::icon;
use crate::prelude::*;

/// The largest difference between minimum and maximum for which an integer setting gets a slider.
const MAX_SLIDER_RANGE: u64 = 1_000;

/// The settings sheet.
#[component]
pub(crate) fn SettingsSheet(props: &PanelProps) -> Html {
    let session = props.handle.read();
    let lang = props.lang;
    let engine = engine_settings((0, 0), (0, 0)).map(|setting| setting.key);
    let is_engine = |setting: &&Setting| engine.contains(&setting.key);
    let (main, folded) = main_and_folded(&session);
    let (environment, protocol): (Vec<&Setting>, Vec<&Setting>) = folded.into_iter().partition(is_engine);
    let set = props.on_intent.reform(|(key, text)| Intent::Setting(key, text));
    let field = |setting: &Setting| {
        let value = session.settings().get(setting.key).unwrap_or_else(|| setting.default_value());
        html! { <Field key={setting.key} setting={*setting} {value} {lang} on_change={set.clone()} /> }
    };
    let start_over = props.on_intent.reform(|_: MouseEvent| Intent::StartOver);
    html! {
        <Sheet title={strings::SETTINGS.get(lang)} class="settings" {lang} on_intent={props.on_intent.clone()}>
            <p class="note">{ strings::SETTINGS_NOTE.get(lang) }</p>
            { for main.into_iter().map(field) }
            <details class="more more-settings">
                <summary>{ strings::MORE_SETTINGS.get(lang) }</summary>
                if !protocol.is_empty() {
                    <h3 class="label">{ session.variant().info().title.get(lang) }</h3>
                    { for protocol.into_iter().map(field) }
                }
                <h3 class="label">{ strings::NETWORK_AND_DISKS.get(lang) }</h3>
                { for environment.into_iter().map(field) }
                <h3 class="label">{ strings::RUN.get(lang) }</h3>
                <SeedField seed={session.seed()} {lang} on_intent={props.on_intent.clone()} />
                <div class="btn-row">
                    <button type="button" class="btn" onclick={start_over}>{ icon(Icon::Restart) }{ strings::START_OVER.get(lang) }</button>
                    <p class="muted">{ strings::START_OVER_HELP.get(lang) }</p>
                </div>
            </details>
        </Sheet>
    }
}

/// Properties of [`Field`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct FieldProps {
    /// The setting's schema.
    pub setting: Setting,
    pub value: SettingValue,
    pub lang: Lang,
    /// Receives the key and text of each valid new value.
    pub on_change: Callback<(&'static str, String)>,
}

/// A setting's label and control, with its help text or validation error.
#[component]
pub(super) fn Field(props: &FieldProps) -> Html {
    let error = use_state(|| None::<String>);
    let FieldProps { setting, value, lang, .. } = props;
    let id = format!("set-{}", setting.key);
    let help_id = format!("{id}-help");
    let submit = {
        let error = error.clone();
        let on_change = props.on_change.clone();
        let setting = *setting;
        let lang = *lang;
        Callback::from(move |input: RawInput| {
            match input.to_spec_value(&setting).filter(|text| setting.parse(text).is_some()) {
                Some(text) => {
                    error.set(None);
                    on_change.emit((setting.key, text));
                }
                None => error.set(Some(describe_valid_values(&setting, lang))),
            }
        })
    };
    let is_invalid = error.is_some();
    html! {
        <div class={classes!("setting", is_invalid.then_some("wrong"))}>
            <label for={id.clone()}>{ setting.title.get(*lang) }</label>
            { control(setting, *value, &id, &help_id, is_invalid, *lang, &submit) }
            <p class="help" id={help_id} role={is_invalid.then_some("alert")}>
                { error.as_deref().unwrap_or(setting.help.get(*lang)) }
            </p>
        </div>
    }
}

fn control(
    setting: &Setting,
    value: SettingValue,
    id: &str,
    help_id: &str,
    is_invalid: bool,
    lang: Lang,
    submit: &Callback<RawInput>,
) -> Html {
    let unit = setting.unit;
    let id = id.to_owned();
    let number = |id: Option<String>, label: Option<&'static str>, value: u64, onchange: Callback<Event>| {
        let help_id = help_id.to_owned();
        with_draft(format_value(value, unit), onchange, move |Draft { text, oninput, onchange }| {
            html! {
                <input class="field num" id={id.clone()} aria-label={label} type="text" inputmode="decimal" autocomplete="off"
                    value={text} {oninput} {onchange} aria-describedby={help_id.clone()}
                    aria-invalid={is_invalid.then_some("true")} />
            }
        })
    };
    match (setting.kind, value) {
        (SettingKind::Number { min, max, .. }, SettingValue::Number(current)) => {
            let slider = slider_step(min, max, unit).map(|step| {
                let label = setting.title.get(lang);
                let slider = move |Draft { text, oninput, onchange }| {
                    html! {
                        <input class="slider" type="range" min={format_value(min, unit)} max={format_value(max, unit)} {step}
                            value={text} {oninput} {onchange} aria-label={label} />
                    }
                };
                with_draft(format_value(current, unit), number_handler(submit), slider)
            });
            html! {
                <div class="control">{ slider }{ number(Some(id), None, current, number_handler(submit)) }<span class="unit">{ unit_symbol(unit) }</span></div>
            }
        }
        (SettingKind::Range { .. }, SettingValue::Range(low, high)) => {
            let submit_low = submit.clone();
            let submit_high = submit.clone();
            let on_low =
                input_handler(move |text| submit_low.emit(RawInput::Range(text, format_value(high, unit))));
            let on_high =
                input_handler(move |text| submit_high.emit(RawInput::Range(format_value(low, unit), text)));
            html! {
                <div class="control">
                    { number(Some(id), None, low, on_low) }
                    <span class="unit">{ "–" }</span>
                    { number(None, Some(strings::UP_TO.get(lang)), high, on_high) }
                    <span class="unit">{ unit_symbol(unit) }</span>
                </div>
            }
        }
        (SettingKind::Choice { options }, SettingValue::Choice(selected, _)) => {
            let onchange = callback!([submit], move |event: Event| {
                let picked = field_value(&event);
                if let Some((key, _)) = options.iter().find(|(key, _)| picked == *key) {
                    submit.emit(RawInput::Choice(key));
                }
            });
            let option = |(index, (key, title)): (usize, &(&'static str, LocalizedText))| {
                html! { <option value={*key} selected={index == selected}>{ title.get(lang) }</option> }
            };
            html! {
                <div class="control">
                    <select class="field" {id} {onchange} aria-describedby={help_id.to_owned()}>
                        { for options.iter().enumerate().map(option) }
                    </select>
                </div>
            }
        }
        (SettingKind::Rules { .. }, value) => {
            let enable_button = |rule: &'static str| {
                let remaining: Vec<&str> = value.rules().filter(|id| *id != rule).collect();
                let text = if remaining.is_empty() { "none".to_owned() } else { remaining.join("+") };
                let onclick =
                    callback!([submit], move |_: MouseEvent| submit.emit(RawInput::Rules(text.clone())));
                html! { <button type="button" class="btn" {onclick} title={strings::ENABLE_RULE_LABEL.get(lang)}>{ rule }{ icon(Icon::Close) }</button> }
            };
            html! {
                <div class="control" {id}>
                    if value.rules().next().is_none() { <span class="muted">{ strings::NO_DISABLED_RULES.get(lang) }</span> }
                    { for value.rules().map(enable_button) }
                </div>
            }
        }
        (SettingKind::FreeText { .. }, SettingValue::FreeText(text)) => {
            let onchange = submit.reform(|event: Event| RawInput::FreeText(field_value(&event)));
            let help_id = help_id.to_owned();
            with_draft(text.to_owned(), onchange, move |Draft { text, oninput, onchange }| {
                html! {
                    <div class="control">
                        <textarea class="field code" id={id.clone()} rows="4" autocomplete="off" spellcheck="false" value={text}
                            {oninput} {onchange} aria-describedby={help_id.clone()} aria-invalid={is_invalid.then_some("true")} />
                    </div>
                }
            })
        }
        // The session parses each value with its schema, so the kinds always match.
        _ => html! {},
    }
}

/// Returns a slider's step in the displayed unit, or `None` if a slider would be too coarse.
fn slider_step(min: u64, max: u64, unit: Unit) -> Option<&'static str> {
    match unit {
        Unit::Ppm => Some("0.5"),
        Unit::Count if max.saturating_sub(min) <= MAX_SLIDER_RANGE => Some("1"),
        _ => None,
    }
}

fn number_handler(submit: &Callback<RawInput>) -> Callback<Event> {
    submit.reform(|event: Event| RawInput::Number(field_value(&event)))
}

fn input_handler(handler: impl Fn(String) + 'static) -> Callback<Event> {
    Callback::from(move |event: Event| handler(field_value(&event)))
}

/// Properties of [`SeedField`].
#[derive(Clone, PartialEq, Properties)]
struct SeedFieldProps {
    seed: u64,
    lang: Lang,
    on_intent: Callback<Intent>,
}

/// The seed input and buttons for the next seed and a random one.
#[component]
fn SeedField(props: &SeedFieldProps) -> Html {
    let is_invalid = use_state(|| false);
    let lang = props.lang;
    let onchange = {
        let is_invalid = is_invalid.clone();
        let on_intent = props.on_intent.clone();
        input_handler(move |text| {
            let seed = parse_scaled(&text, 0);
            is_invalid.set(seed.is_none());
            if let Some(seed) = seed {
                on_intent.emit(Intent::Seed(seed));
            }
        })
    };
    let on_next = {
        let seed = props.seed;
        props.on_intent.reform(move |_: MouseEvent| Intent::Seed(next_seed(seed)))
    };
    let has_random_failed = use_state(|| false);
    let on_random = {
        let has_failed = has_random_failed.setter();
        let on_intent = props.on_intent.clone();
        Callback::from(move |_: MouseEvent| {
            // The seed goes into the link, so the run stays reproducible. 32 bits keep the link short.
            let seed = getrandom::u32();
            has_failed.set(seed.is_err());
            if let Ok(seed) = seed {
                on_intent.emit(Intent::Seed(seed.into()));
            }
        })
    };
    let aria_invalid = is_invalid.then_some("true");
    let field = with_draft(props.seed.to_string(), onchange, move |Draft { text, oninput, onchange }| {
        html! {
            <input class="field num" id="set-seed" type="text" inputmode="numeric" autocomplete="off"
                value={text} {oninput} {onchange} aria-describedby="set-seed-help" aria-invalid={aria_invalid} />
        }
    });
    let help = if *is_invalid { strings::EXPECTED_SEED } else { strings::SEED_HELP };
    html! {
        <div class={classes!("setting", is_invalid.then_some("wrong"))}>
            <label for="set-seed">{ strings::SEED.get(lang) }</label>
            <div class="control">
                { field }
                <button type="button" class="btn" onclick={on_next}>{ icon(Icon::Seed) }{ strings::ANOTHER_SEED.get(lang) }</button>
                <button type="button" class="btn" id="random-seed" onclick={on_random}>{ strings::RANDOM_SEED.get(lang) }</button>
            </div>
            if *has_random_failed { <p class="note bad" role="alert">{ strings::RANDOM_SEED_FAILED.get(lang) }</p> }
            <p class="help" id="set-seed-help" role={is_invalid.then_some("alert")}>{ help.get(lang) }</p>
        </div>
    }
}
