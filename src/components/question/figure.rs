//! A question's figure as SVG, with a toggle button over each choice. The list of choices serves keyboards and
//! screen readers, so these buttons are only for pointers.

use faultscope_controller::practice::FittedPicture;
use faultscope_practice::{ChoiceState, Question};
use faultscope_scene::{Rect, SvgOptions, svg};
use web_sys::HtmlElement;

use super::feedback::is_pressed;
use crate::platform::size_observer::SizeObserver;
use crate::platform::styles;
use crate::prelude::*;
use crate::state::preferences::media_matches;

/// Matches when the figure is beside the text, and so has a fixed height. It must match `static/css/practice.css`.
const SIDE_BY_SIDE_QUERY: &str = "(min-width: 641px) and (min-aspect-ratio: 1/1)";
/// The share of the page's height that a figure below the text should take, which leaves room for the answers.
const STACKED_HEIGHT_SHARE: f64 = 0.45;

/// Properties of [`FigureView`].
#[derive(PartialEq, Properties)]
pub(super) struct FigureProps {
    pub question: Rc<Question>,
    pub lang: Lang,
    /// The state of each choice.
    pub states: Vec<ChoiceState>,
    pub is_checked: bool,
    /// Receives the index of a choice that was pressed.
    pub on_toggle: Callback<usize>,
}

/// A figure that fills its area, and its description for screen readers.
#[component]
pub(super) fn FigureView(props: &FigureProps) -> Html {
    let area = use_node_ref();
    let lang = props.lang;
    let size = use_available_size(&area);
    html! {
        <div class="figure-area" ref={area} role="group" tabindex="0" aria-label={strings::QUESTION_FIGURE.get(lang)}>
            <ul class="visually-hidden">
                for line in props.question.figure.describe() { <li>{ line.get(lang) }</li> }
            </ul>
            if let Some(size) = size { { picture(props, size) } }
        </div>
    }
}

fn picture(props: &FigureProps, size: (f64, f64)) -> Html {
    let lang = props.lang;
    let FittedPicture { mut picture, zoom } =
        FittedPicture::new(&props.question.figure, lang, size, props.is_checked);
    picture.mark(&props.states);
    let options =
        SvgOptions { background: None, use_css_variables: true, id_prefix: "figure-", language: lang.tag() };
    let button = |&(index, area): &(usize, Rect)| {
        let state = *props.states.get(index)?;
        Some(html! {
            <Positioned class="figure-choice" area={area.inflated(2.0)} {zoom}>
                <button type="button" data-choice={index.to_string()} disabled={props.is_checked}
                    tabindex="-1" aria-pressed={is_pressed(state).to_string()}
                    onclick={props.on_toggle.reform(move |_| index)} />
            </Positioned>
        })
    };
    html! {
        <Positioned class="figure-picture" area={picture.scene.viewport()} {zoom}>
            <div aria-hidden="true">{ Html::from_html_unchecked(svg(&picture.scene, Theme::Light, &options).into()) }</div>
            <div aria-hidden="true">{ for picture.choices.iter().filter_map(button) }</div>
        </Positioned>
    }
}

/// Returns the width and height that a picture in `area` may take, in CSS pixels, once they are known.
#[hook]
pub(crate) fn use_available_size(area: &NodeRef) -> Option<(f64, f64)> {
    let size = use_state_eq(|| None);
    let setter = size.setter();
    use_effect_with(area.clone(), move |area| {
        let area = area.cast::<Element>();
        // The area's own size may depend on the picture, so observing it would cause a loop.
        let view = area.as_ref().and_then(|area| area.closest("main").ok().flatten());
        let measure = move || {
            let stacked = f64::from(gloo::utils::document_element().client_height()) * STACKED_HEIGHT_SHARE;
            setter.set(area.as_ref().map(Element::get_bounding_client_rect).map(|rect| {
                (rect.width(), if media_matches(SIDE_BY_SIDE_QUERY) { rect.height() } else { stacked })
            }));
        };
        measure();
        let observer = SizeObserver::new(&[view], measure);
        move || drop(observer)
    });
    *size
}

#[derive(PartialEq, Properties)]
pub(crate) struct PositionedProps {
    pub class: &'static str,
    /// The position and size, in scene units.
    pub area: Rect,
    pub zoom: f64,
    pub children: Html,
}

/// An element that covers an area of the picture.
#[component]
pub(crate) fn Positioned(props: &PositionedProps) -> Html {
    let node = use_node_ref();
    use_effect_with((node.clone(), props.area, props.zoom), |(node, area, zoom)| {
        let lengths = [("left", area.x), ("top", area.y), ("width", area.width), ("height", area.height)];
        if let Some(element) = node.cast::<HtmlElement>() {
            styles::set_lengths(&element, &lengths.map(|(name, length)| (name, length * zoom)));
        }
    });
    html! { <div ref={node} class={props.class}>{ props.children.clone() }</div> }
}
