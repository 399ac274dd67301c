//! Encodes the visible panels as URL parameters, so that a link shows what its author saw.

use faultscope_lab::Lab;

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

/// The parameter for the experiments sheet. It has the experiment's position as a suffix, unless that is 0.
const EXPERIMENTS: &str = "experiments";

/// Encodes the tab and overlay. The default view has no parameters.
pub(crate) fn encode(lab: &Lab, tab: Tab, overlay: Option<Overlay>) -> Vec<String> {
    let tab = TABS.iter().find(|(candidate, _)| *candidate == tab).map(|(_, name)| *name);
    let overlay = match overlay {
        Some(Overlay::Experiments(index)) => {
            lab.experiment_positions().nth(index.into()).map(|position| match position {
                0 => EXPERIMENTS.to_owned(),
                _ => format!("{EXPERIMENTS}_{position}"),
            })
        }
        other => OVERLAYS
            .iter()
            .find(|(candidate, _)| Some(*candidate) == other)
            .map(|(_, name)| (*name).to_owned()),
    };
    tab.map(str::to_owned).into_iter().chain(overlay).collect()
}

/// Parses the tab and overlay, ignoring unknown parameters.
pub(crate) fn parse(lab: &Lab, params: &[String]) -> (Option<Tab>, Option<Overlay>) {
    let tab = TABS.iter().find(|(_, name)| params.iter().any(|param| param == name)).map(|(tab, _)| *tab);
    let overlay = OVERLAYS
        .iter()
        .find(|(_, name)| params.iter().any(|param| param == name))
        .map(|(overlay, _)| *overlay);
    let experiment = experiment_position(params).filter(|_| !names_retired_experiment(lab, params));
    let experiment = experiment.map(|position| {
        // The sheet shows the last experiment if the position is beyond it.
        let earlier = lab.experiment_positions().take_while(|&earlier| earlier < position);
        Overlay::Experiments(earlier.count().min(lab.experiments.len().saturating_sub(1)) as u8)
    });
    (tab, overlay.or(experiment))
}

/// Returns whether the parameters open an experiment that the lab no longer has.
pub(crate) fn names_retired_experiment(lab: &Lab, params: &[String]) -> bool {
    let position = experiment_position(params);
    lab.retired_experiments.iter().any(|&(retired, _)| Some(retired) == position)
}

fn experiment_position(params: &[String]) -> Option<u8> {
    let mut suffixes = params.iter().filter_map(|name| name.strip_prefix(EXPERIMENTS));
    suffixes
        .find_map(|suffix| if suffix.is_empty() { Some(0) } else { suffix.strip_prefix('_')?.parse().ok() })
}

#[cfg(test)]
mod tests {
    use faultscope_catalogue::all_labs;

    use super::*;

    #[test]
    fn panel_params_round_trip() {
        for lab in all_labs() {
            for (tab, _) in TABS {
                let experiments = (0..lab.experiments.len() as u8).map(Overlay::Experiments);
                let all = OVERLAYS.map(|(overlay, _)| overlay).into_iter().chain(experiments);
                for overlay in all.map(Some).chain([None]) {
                    assert_eq!(parse(lab, &encode(lab, tab, overlay)), (Some(tab), overlay), "{}", lab.id);
                }
            }
            assert!(encode(lab, Tab::Lesson, Some(Overlay::Shortcuts)).is_empty());
            assert_eq!(parse(lab, &["lanes".to_owned()]), (None, None));
        }
    }
}
