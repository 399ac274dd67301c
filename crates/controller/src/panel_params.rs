//! Encodes the visible panels as URL parameters, so that a link shows what its author saw.

use crate::intent::{Overlay, Tab};

const TABS: [(Tab, &str); 4] =
    [(Tab::Inspect, "inspect"), (Tab::Verdicts, "verdicts"), (Tab::Log, "log"), (Tab::Timeline, "time")];

/// The overlays stored in the URL. Transient ones, such as shortcuts, sharing and actions, are not.
const OVERLAYS: [(Overlay, &str); 6] = [
    (Overlay::Settings, "settings"),
    (Overlay::Faults, "faults"),
    (Overlay::Search, "search"),
    (Overlay::Branches, "branches"),
    (Overlay::RunUntil, "until"),
    (Overlay::Compare, "compare"),
];

/// The parameter for the experiments sheet. Any experiment but the first adds its index as a suffix.
const EXPERIMENTS: &str = "experiments";

/// Encodes the tab and overlay. The default view has no parameters.
pub(crate) fn encode(tab: Tab, overlay: Option<Overlay>) -> Vec<String> {
    let tab = TABS.iter().find(|(candidate, _)| *candidate == tab).map(|(_, name)| *name);
    let overlay = match overlay {
        Some(Overlay::Experiments(0)) => Some(EXPERIMENTS.to_owned()),
        Some(Overlay::Experiments(index)) => Some(format!("{EXPERIMENTS}_{index}")),
        other => OVERLAYS
            .iter()
            .find(|(candidate, _)| Some(*candidate) == other)
            .map(|(_, name)| (*name).to_owned()),
    };
    tab.map(str::to_owned).into_iter().chain(overlay).collect()
}

/// Parses the tab and overlay, ignoring unknown parameters.
pub(crate) fn parse(params: &[String]) -> (Option<Tab>, Option<Overlay>) {
    let tab = TABS.iter().find(|(_, name)| params.iter().any(|param| param == name)).map(|(tab, _)| *tab);
    let overlay = OVERLAYS
        .iter()
        .find(|(_, name)| params.iter().any(|param| param == name))
        .map(|(overlay, _)| *overlay);
    let experiment = params.iter().filter_map(|name| name.strip_prefix(EXPERIMENTS)).find_map(|index| {
        let index = if index.is_empty() { Some(0) } else { index.strip_prefix('_')?.parse().ok() };
        index.map(Overlay::Experiments)
    });
    (tab, overlay.or(experiment))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn panel_params_round_trip() {
        for (tab, _) in TABS {
            let experiments = [0, 2].map(|index| Some(Overlay::Experiments(index)));
            let all = OVERLAYS.map(|(overlay, _)| Some(overlay)).into_iter().chain(experiments);
            for overlay in all.chain([None]) {
                assert_eq!(parse(&encode(tab, overlay)), (Some(tab), overlay));
            }
        }
        assert!(encode(Tab::Lesson, Some(Overlay::Shortcuts)).is_empty());
        assert_eq!(parse(&["lanes".to_owned()]), (None, None));
    }
}
