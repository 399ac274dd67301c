//! The order and wording of verdicts.

use faultscope_framework::analysis::verdict;
use faultscope_framework::analysis::verdict::{InconclusiveReason, PropertyVerdict};
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::Lang;
use faultscope_lab::units::format_thousands;
use faultscope_sim::{Property, PropertyKind};

use crate::strings;

/// Groups the properties by kind. Violated properties and their groups come first.
pub fn groups(session: &Session) -> Vec<Vec<&Property>> {
    let mut failing = Vec::new();
    let mut passing = Vec::new();
    for kind in [PropertyKind::Always, PropertyKind::Eventually, PropertyKind::Sometimes] {
        let properties = session.properties().iter().filter(|property| property.kind == kind);
        let (mut violated, mut others): (Vec<_>, Vec<_>) =
            properties.partition(|property| verdict::for_session(session, property).is_violated());
        if violated.is_empty() {
            passing.push(others);
        } else {
            violated.append(&mut others);
            failing.push(violated);
        }
    }
    failing.append(&mut passing);
    failing
}

/// Returns the step that decided a verdict, if any.
pub fn deciding_step(outcome: &PropertyVerdict) -> Option<u64> {
    outcome.step_and_time().map(|(step, _)| step)
}

/// Formats a verdict and its step. A violation past the cursor is phrased as upcoming.
pub fn verdict_label(outcome: &PropertyVerdict, mode: PropertyKind, cursor: u64, lang: Lang) -> String {
    let step = deciding_step(outcome);
    let is_ahead = step.is_some_and(|step| step > cursor);
    let text = match (outcome, mode) {
        (PropertyVerdict::Held, _) => strings::HELD,
        (PropertyVerdict::Violated { .. }, _) if is_ahead => strings::UPCOMING_VIOLATION_AT,
        (PropertyVerdict::Violated { .. }, _) => strings::VIOLATED_AT,
        (PropertyVerdict::Reached { .. }, PropertyKind::Sometimes) => strings::SEEN_AT,
        (PropertyVerdict::Reached { .. }, _) => strings::MET_AT,
        (PropertyVerdict::Unmet { .. }, _) => strings::UNMET,
        (PropertyVerdict::Inconclusive(InconclusiveReason::Vacuous | InconclusiveReason::NoRequests), _) => {
            strings::UNTRIED
        }
        (PropertyVerdict::Inconclusive(_), _) => strings::PENDING,
        (PropertyVerdict::Unseen, _) => strings::NOT_YET,
        (PropertyVerdict::GaveUp { .. }, _) => strings::GAVE_UP_AT,
    };
    text.fill(lang, &[("step", &step.map(format_thousands).unwrap_or_default())])
}

#[cfg(test)]
mod tests {
    use faultscope_lab::Correctness;
    use faultscope_sim::Evidence;

    use super::*;

    #[test]
    fn violated_property_comes_first() {
        for variant in faultscope_catalogue::lab("raft").unwrap().variants {
            let Correctness::Naive { broken_by, .. } = variant.info().correctness else { continue };
            let session = faultscope_catalogue::open(broken_by).unwrap();
            let is_violated = |property: &Property| verdict::for_session(&session, property).is_violated();
            let listed = groups(&session).concat();
            assert_eq!(listed.len(), session.properties().len());
            assert_eq!(is_violated(listed[0]), session.properties().iter().any(is_violated), "{broken_by}");
        }
    }

    #[test]
    fn violation_past_cursor_is_phrased_as_upcoming() {
        let violated = PropertyVerdict::Violated { step: 302, at_us: 0, evidence: Evidence::default() };
        let label = |outcome: &PropertyVerdict, cursor| {
            verdict_label(outcome, PropertyKind::Always, cursor, Lang::En)
        };
        assert_eq!(label(&violated, 213), "will fail at step 302");
        assert_eq!(label(&violated, 302), "violated at step 302");
        assert_eq!(label(&PropertyVerdict::Held, 0), "held");
        assert_eq!(label(&PropertyVerdict::Inconclusive(InconclusiveReason::Vacuous), 0), "inconclusive");
        assert_eq!(label(&PropertyVerdict::GaveUp { step: 7, at_us: 0, states: 1 }, 9), "gave up at step 7");
    }
}
