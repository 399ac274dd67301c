//! Encodes the visible panels as URL parameters, so that a link shows what its author saw.

use faultscope_framework::analysis::experiment::ExperimentError;
use faultscope_lab::Lab;

use crate::intent::{Overlay, Tab};

/// The overlays stored in the URL. Only the shortcuts, sharing and the selection's menu are not.
const OVERLAYS: [(Overlay, &str); 9] = [
    (Overlay::Settings, "settings"),
    (Overlay::Faults, "faults"),
    (Overlay::Search, "search"),
    (Overlay::Branches, "branches"),
    (Overlay::RunUntil, "until"),
    (Overlay::Compare, "compare"),
    (Overlay::About, "about"),
    (Overlay::Legend, "legend"),
    (Overlay::Variants, "variants"),
];

/// The parameter for the experiments sheet. `experiments_ID` selects an experiment.
const EXPERIMENTS: &str = "experiments";

/// Encodes the tab and overlay. The default view has no parameters.
pub(crate) fn encode(lab: &Lab, tab: Tab, overlay: Option<Overlay>) -> Vec<String> {
    let mut params = Vec::new();
    if tab != Tab::default() {
        params.push(tab.name().to_owned());
    }
    if let Some(param) = overlay.and_then(|overlay| overlay_param(lab, overlay)) {
        params.push(param);
    }
    params
}

/// Returns an overlay's parameter, or `None` if it is not stored in the URL.
fn overlay_param(lab: &Lab, overlay: Overlay) -> Option<String> {
    if let Overlay::Experiments(index) = overlay {
        let experiment = lab.experiments.get(usize::from(index))?;
        return Some(format!("{EXPERIMENTS}_{}", experiment.id));
    }
    let (_, name) = OVERLAYS.iter().find(|(candidate, _)| *candidate == overlay)?;
    Some((*name).to_owned())
}

/// Parses the tab and overlay, ignoring unknown parameters.
pub(crate) fn parse(lab: &Lab, params: &[String]) -> (Option<Tab>, Option<Overlay>) {
    let tab = Tab::ALL.into_iter().find(|tab| params.iter().any(|param| param == tab.name()));
    let overlay = OVERLAYS
        .iter()
        .find(|(_, name)| params.iter().any(|param| param == name))
        .map(|(overlay, _)| *overlay);
    (tab, overlay.or_else(|| experiment_index(lab, params)?.ok().map(Overlay::Experiments)))
}

/// Returns the index in [`Lab::experiments`] that the parameters select, if they open the sheet.
pub(crate) fn experiment_index(lab: &Lab, params: &[String]) -> Option<Result<u8, ExperimentError>> {
    let suffix = params.iter().find_map(|param| param.strip_prefix(EXPERIMENTS))?;
    if suffix.is_empty() {
        return Some(Ok(0));
    }
    let id = suffix.strip_prefix('_')?;
    let known: Vec<_> = lab.experiments.iter().map(|experiment| experiment.id).collect();
    let index = known.iter().position(|known| *known == id).map(|index| index as u8);
    Some(index.ok_or_else(|| ExperimentError::Unknown { id: id.to_owned(), known }))
}

#[cfg(test)]
mod tests {
    use faultscope_catalogue::all_labs;

    use super::*;

    #[test]
    fn panel_params_round_trip() {
        for lab in all_labs() {
            for tab in Tab::ALL {
                let experiments = (0..lab.experiments.len() as u8).map(Overlay::Experiments);
                let all = OVERLAYS.map(|(overlay, _)| overlay).into_iter().chain(experiments);
                for overlay in all.map(Some).chain([None]) {
                    assert_eq!(
                        parse(lab, &encode(lab, tab, overlay)),
                        ((tab != Tab::default()).then_some(tab), overlay),
                        "{}",
                        lab.id
                    );
                }
            }
            assert!(encode(lab, Tab::default(), Some(Overlay::Shortcuts)).is_empty());
            assert_eq!(parse(lab, &["lanes".to_owned()]), (None, None));
        }
    }
}
