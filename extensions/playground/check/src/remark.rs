//! Violations of rules that go beyond a challenge. They are reported, but neither fail a check nor end a run.

use faultscope_framework::analysis::verdict::PropertyResult;
use faultscope_framework::run::session::with_export_wording;
use faultscope_lab::Lab;
use faultscope_lab::i18n::Lang;
use faultscope_sim::RunSpec;

/// A run's violation of a property that the challenge does not demand.
pub struct Remark {
    lab: &'static Lab,
    result: PropertyResult,
    /// The run.
    pub run: RunSpec,
}

impl Remark {
    /// Returns the remarks on a run with these results.
    pub(super) fn all(lab: &'static Lab, run: &RunSpec, results: &[PropertyResult]) -> Vec<Self> {
        let violated = results.iter().filter(|result| !result.is_claimed && result.is_violated());
        violated.map(|result| Self { lab, result: result.clone(), run: run.clone() }).collect()
    }

    /// Returns the id of the property.
    pub const fn property_id(&self) -> &'static str {
        self.result.id
    }

    /// Describes the violation. The text says that the rule goes beyond the challenge.
    pub fn describe(&self, lang: Lang) -> String {
        describe_result(self.lab, &self.run, &self.result, lang)
    }
}

/// Describes a violated or undecided property, with the ids that the program uses.
pub(super) fn describe_result(
    lab: &'static Lab,
    run: &RunSpec,
    result: &PropertyResult,
    lang: Lang,
) -> String {
    with_export_wording(lab, run, lang, |wording| {
        let evidence = result.reportable_evidence().map(|it| lab.describe_evidence(result.id, it, wording));
        evidence.or_else(|| result.reason(wording)).unwrap_or_default()
    })
}
