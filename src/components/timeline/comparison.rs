//! The comparison run's timeline row: its message density on the main run's scale, and the divergence point.

use faultscope_controller::view::timeline::marks;
use faultscope_controller::view::timeline::marks::COLUMN_WIDTH_PX;
use faultscope_controller::view::timeline::scale::Scale;
use faultscope_lab::appearance::ScreenClass;

use super::margins;
use crate::prelude::*;

/// Height of the row, in pixels.
const HEIGHT: u32 = 22;

/// Renders the row for `comparison`, labelled `name`. `last_shared_step` is the last step common to both
/// runs.
pub(crate) fn comparison_row(
    main: &Session,
    comparison: &Session,
    name: &str,
    last_shared_step: Option<u64>,
    class: ScreenClass,
    width: f64,
    lang: Lang,
) -> Html {
    let (left, right) = margins(class);
    let scale = Scale::new(main.end_us(), left, width - left - right);
    let mut path = String::new();
    for (index, fraction) in
        marks::density(comparison, &scale).into_iter().enumerate().filter(|(_, fraction)| *fraction > 0.0)
    {
        let x = scale.left + index as f64 * COLUMN_WIDTH_PX + COLUMN_WIDTH_PX / 2.0;
        path.push_str(&format!("M{} {HEIGHT}v-{}", format_length(x), format_length(2.0 + fraction * 16.0)));
    }
    let divergence = last_shared_step.map(|step| {
        let at_us = main.run().index().get(step as usize).map_or_else(|| main.end_us(), |entry| entry.at_us);
        let label = fill!(strings::DIVERGENCE_MARK, lang, step = format_thousands(step));
        html! {
            <g class="divergence"><title>{ label }</title><path d={format!("M{} 0v{HEIGHT}", format_length(scale.x(at_us)))} /></g>
        }
    });
    html! {
        <svg class="comparison-row" viewBox={format!("0 0 {} {HEIGHT}", format_length(width.max(1.0)))} width={format_length(width)} height={HEIGHT.to_string()} aria-hidden="true">
            <path class="density" d={path} />{ divergence }<text x={if left > 24.0 { "24" } else { "8" }} y="11">{ name.to_owned() }</text>
        </svg>
    }
}
