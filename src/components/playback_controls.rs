//! Playback controls: play and step buttons, the cursor readout, the speed slider and run-to buttons.

use faultscope_controller::speed::{FASTEST, SLOWEST, factor, format_speed};
use faultscope_framework::run::pacing::FastForward;
use faultscope_framework::run::session::Breakpoint;

use crate::components::icons::icon;
use crate::components::playhead::Playhead;
use crate::prelude::*;

/// The inputs of the playback controls.
pub(crate) struct PlaybackControlsProps {
    pub(crate) lang: Lang,
    pub(crate) is_playing: bool,
    /// The speed on a logarithmic scale: n means 10^(n/100) times real time.
    pub(crate) speed: i32,
    /// Whether playback is paced by what happens, in which case `speed` does not apply.
    pub(crate) is_paced: bool,
    /// The readouts updated every frame.
    pub(crate) playhead: Rc<Playhead>,
    /// Receives the user's intents.
    pub(crate) on_intent: Callback<Intent>,
}

/// Renders the step buttons, the cursor's position, and the button that unfolds the other controls.
pub(crate) fn playback_controls(props: &PlaybackControlsProps, shows_more: bool) -> Html {
    let onclick = props.on_intent.reform(move |_: MouseEvent| Intent::ShowMoreControls(!shows_more));
    html! {
        <div class="playback" role="group" aria-label={strings::PLAYBACK.get(props.lang)}>
            { step_buttons(props) }
            <div class="position">{ time_readout(props) }{ step_readout(props) }</div>
            <button type="button" class="more-btn" aria-expanded={shows_more.to_string()} title={strings::MORE_CONTROLS_HELP.get(props.lang)} {onclick}>
                { icon(Icon::Settings) }<span>{ strings::MORE_ACTIONS.get(props.lang) }</span>
            </button>
        </div>
    }
}

/// Renders the button that starts or pauses playback.
pub(crate) fn play_button(props: &PlaybackControlsProps) -> Html {
    let (label, icon_path) = if props.is_playing {
        (strings::PAUSE, PAUSE_ICON)
    } else {
        (if host::is_embedded() { strings::PLAY } else { strings::RESUME_PLAYBACK }, PLAY_ICON)
    };
    icon_button(props, label, "play", Intent::TogglePlay, icon_path, "Space")
}

/// Renders *Play* between the buttons that step back and forward.
pub(crate) fn step_buttons(props: &PlaybackControlsProps) -> Html {
    html! {
        <div class="playback-buttons">
            { icon_button(props, strings::STEP_BACK, "back", Intent::StepBack, BACK_ICON, "ArrowLeft") }
            { play_button(props) }
            { icon_button(props, strings::STEP_FORWARD, "forward", Intent::StepForward, FORWARD_ICON, "ArrowRight") }
        </div>
    }
}

/// Renders the button that plays to the next event that is not routine, and pauses there.
pub(crate) fn next_event_button(props: &PlaybackControlsProps) -> Html {
    icon_button(
        props,
        strings::NEXT_EVENT,
        "next-event",
        Intent::RunTo(Breakpoint::Foreground),
        FORWARD_ICON,
        "",
    )
}

const PLAY_ICON: &str = "M5 3l8 5-8 5z";
const PAUSE_ICON: &str = "M4 3h3v10H4zM9 3h3v10H9z";
const BACK_ICON: &str = "M4 3v10M12 3.5 6 8l6 4.5z";
const FORWARD_ICON: &str = "M12 3v10M4 3.5 10 8l-6 4.5z";

fn icon_button(
    props: &PlaybackControlsProps,
    label: LocalizedText,
    class: &'static str,
    intent: Intent,
    icon_path: &'static str,
    shortcut: &'static str,
) -> Html {
    let onclick = props.on_intent.reform(move |_: MouseEvent| intent.clone());
    let label = label.get(props.lang);
    html! {
        <button type="button" {class} aria-label={label} title={label} aria-keyshortcuts={(!shortcut.is_empty()).then_some(shortcut)} {onclick}>
            <svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><path d={icon_path} /></svg>
        </button>
    }
}

/// Renders the elements for the cursor time, which [`Playhead`] fills in.
fn time_readout(props: &PlaybackControlsProps) -> Html {
    html! {
        <div class="time-readout"><span ref={props.playhead.time_value.clone()}></span><small ref={props.playhead.time_unit.clone()}></small></div>
    }
}

fn step_readout(props: &PlaybackControlsProps) -> Html {
    let parts = strings::STEP_COUNTER.get(props.lang).split_terminator(['{', '}']).map(|part| match part {
        "step" => html! { <b ref={props.playhead.step.clone()}></b> },
        "total" => html! { <span ref={props.playhead.total_steps.clone()}></span> },
        text => Html::from(text),
    });
    html! { <p class="step-readout step-count">{ for parts }</p> }
}

/// Formats a speed such as `1/20×`, or says “Auto” while playback is paced.
fn speed_label(props: &PlaybackControlsProps) -> String {
    if props.is_paced {
        return strings::SPEED_AUTOMATIC.get(props.lang).to_owned();
    }
    format!("{}×", format_speed(props.speed))
}

/// Renders the speed slider, and the button that returns to automatic pacing.
pub(crate) fn speed_slider(props: &PlaybackControlsProps) -> Html {
    let oninput = callback!([on_intent = props.on_intent.clone()], move |event: InputEvent| {
        if let Ok(speed) = field_value(&event).parse() {
            on_intent.emit(Intent::Speed(speed));
        }
    });
    let speed_text = format_speed(props.speed);
    let template = if props.is_paced {
        strings::SPEED_AUTOMATIC
    } else if factor(props.speed) >= 0.95 {
        strings::SPEED_MULTIPLE
    } else {
        strings::SPEED_FRACTION
    };
    html! {
        <div class="speed">
            <span class="label" aria-hidden="true">{ strings::SPEED.get(props.lang) }</span>
            <span class="scale">
                <input id="speed" type="range" min={SLOWEST.to_string()} max={FASTEST.to_string()} step="5"
                    value={props.speed.to_string()} list="speed-ticks" aria-label={strings::SPEED.get(props.lang)}
                    aria-valuetext={fill!(template, props.lang, speed = speed_text)} {oninput} />
                <span class="scale-labels" aria-hidden="true">
                    <i>{ "1/1000" }</i><i>{ "1/10" }</i><i>{ "1" }</i><i>{ "10×" }</i>
                </span>
                <datalist id="speed-ticks">
                    { for (SLOWEST..=FASTEST).step_by(100).map(|tick| html! { <option value={tick.to_string()} /> }) }
                </datalist>
            </span>
            <button type="button" class="speed-value" disabled={props.is_paced} title={strings::SPEED_RESET.get(props.lang)}
                onclick={props.on_intent.reform(|_: MouseEvent| Intent::AutomaticSpeed)}>{ speed_label(props) }</button>
        </div>
    }
}

/// Renders the buttons that go to the start, or to the next event of a kind.
pub(crate) fn run_to_buttons(props: &PlaybackControlsProps) -> Html {
    let more = props.on_intent.reform(|_: MouseEvent| Intent::Overlay(Some(Overlay::RunUntil)));
    html! {
        <div class="run-to-buttons" role="group" aria-label={strings::RUN_TO.get(props.lang)}>
            <span class="label" aria-hidden="true">{ strings::RUN_TO.get(props.lang) }</span>
            <button type="button" class="start" aria-keyshortcuts="Home" onclick={props.on_intent.reform(|_: MouseEvent| Intent::SeekStep(0))}>{ strings::START_STOP.get(props.lang) }</button>
            { for STOPS.iter().map(|&(stop, id, name)| stop_button(props, stop, id, name)) }
            <button type="button" data-stop="more" aria-haspopup="dialog" aria-keyshortcuts="R" onclick={more}>{ strings::MORE_STOPS.get(props.lang) }</button>
        </div>
    }
}

/// The events that have a run-to button, with their `data-stop` values and labels.
const STOPS: [(Breakpoint, &str, LocalizedText); 4] = [
    (Breakpoint::Message, "message", strings::MESSAGE_STOP),
    (Breakpoint::Foreground, "event", strings::NOTE_STOP),
    (Breakpoint::Decision, "decision", strings::DECISION_STOP),
    (Breakpoint::Violation, "violation", strings::VIOLATION_STOP),
];

fn stop_button(
    props: &PlaybackControlsProps,
    stop: Breakpoint,
    id: &'static str,
    name: LocalizedText,
) -> Html {
    let onclick = props.on_intent.reform(move |_: MouseEvent| Intent::RunTo(stop));
    let name = name.get(props.lang);
    let label = fill!(strings::RUN_TO_NEXT, props.lang, what = name);
    html! { <button type="button" data-stop={id} aria-label={label} {onclick}>{ name }</button> }
}

/// Renders the badge that a diagram shows during an accelerated passage.
pub(crate) fn fast_forward_badge(passage: FastForward, lang: Lang) -> Html {
    html! {
        <p class="fast-forward">
            { icon(Icon::Play) }{ icon(Icon::Play) }
            <span>{ passage.count_label().unwrap_or_else(|| strings::FAST_FORWARD.get(lang).to_owned()) }</span>
        </p>
    }
}
