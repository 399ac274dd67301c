//! The metrics that operators of the real system monitor, before and after the last step.

use faultscope_framework::render::metrics::{MetricValue, metric_values};

use super::PanelProps;
use crate::prelude::*;

/// The metrics pane. Renders nothing if the lab defines none.
#[component]
pub(crate) fn MetricsPanel(props: &PanelProps) -> Html {
    let lang = props.lang;
    let readings = metric_values(&props.handle.read());
    if readings.is_empty() {
        return html! {};
    }
    let row = |reading: &MetricValue| {
        let MetricValue { spec, previous, current } = reading;
        let was = previous.filter(|was| was != current).map(format_thousands);
        let title = match spec.product {
            "" => spec.description.get(lang).to_owned(),
            product => format!("{product}: {}", spec.description.get(lang)),
        };
        html! {
            <div class={classes!("row", was.is_some().then_some("changed"))} key={spec.name} {title}>
                <dt>{ spec.name }</dt>
                <dd>
                    if let Some(was) = was {
                        <span class="visually-hidden">{ fill!(strings::METRICS_PREVIOUS, lang, previous = was) }</span>
                        <span aria-hidden="true">{ was }{ " → " }</span>
                    }
                    { format_thousands(*current) }
                </dd>
            </div>
        }
    };
    html! {
        <section class="section metrics" aria-label={strings::METRICS_TITLE.get(lang)}>
            <header><h2 class="label">{ strings::METRICS_TITLE.get(lang) }</h2></header>
            <dl class="kv">{ for readings.iter().map(row) }</dl>
        </section>
    }
}
