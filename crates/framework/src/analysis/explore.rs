//! Incremental state-space search from a session's cursor, with results as run specs and localised text.
//!
//! [`Explorer::run`] explores a batch of states and returns, so the caller can show progress or cancel. It
//! uses no threads or clocks and works alike in the CLI, tests and a web worker.

use faultscope_lab::i18n::{Lang, LocalizedText, fill};
use faultscope_lab::{Correctness, Lab, Variant};
use faultscope_sim::{
    Action, Bounds, Evidence, IncompleteReason, Progress, PropertyKind, RunSpec, Search, SearchVerdict,
    Symmetry, SymmetryOffReason,
};

use crate::analysis::counterexample::{Violation, known_violation};
use crate::run::session::{Session, with_export_wording};
use crate::strings;

/// A state-space search that starts from one state of a run.
pub struct Explorer {
    lab: &'static Lab,
    variant: &'static dyn Variant,
    /// The run spec, without actions or cursor.
    spec: RunSpec,
    search: Search,
    /// The number of the run's actions that come after the start.
    ignored_actions: usize,
    is_fifo: bool,
}

/// What a search establishes about the properties that were selected, or else about the claimed safety properties.
#[derive(Clone, Debug)]
pub enum Conclusion {
    /// All were checked, and hold within the bounds.
    Passed,
    /// One has a counterexample.
    Violated {
        /// Whether the variant is correct and the counterexample fires a timer by an action, which may break its
        /// assumptions about timing.
        may_need_timing: bool,
    },
    /// Neither, for these reasons.
    Inconclusive(Vec<Gap>),
}

/// A reason why a search without a counterexample is not a pass.
#[derive(Clone, Debug)]
pub enum Gap {
    /// The variant is naive, but the search did not find its violation.
    MissedFlaw(Box<Violation>),
    /// The search omitted states that are within the bounds.
    Limit(IncompleteReason),
    /// These properties depend on time.
    NotChecked(Vec<&'static str>),
    /// No state exercised these properties.
    Vacuous(Vec<&'static str>),
    /// These properties exceeded their monitor's limit, or have a counterexample that does not replay.
    Undecided(Vec<&'static str>),
    /// The variant claims no safety property.
    NothingToCheck,
}

/// The search result for one property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExploredProperty {
    /// The property's id.
    pub id: &'static str,
    /// Whether the property must hold always, eventually or sometimes.
    pub mode: PropertyKind,
    /// Whether the variant claims the property. A naive variant's claims may be false.
    pub is_claimed: bool,
    /// The search's verdict.
    pub verdict: SearchVerdict,
    /// The shortest counterexample or witness found, if any.
    pub run: Option<FoundRun>,
}

/// A counterexample or witness, as a replayable manual schedule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FoundRun {
    /// The run spec, with its cursor at the violating or witnessing step.
    pub spec: RunSpec,
    /// The step after which the search began.
    pub start: u64,
    /// Whether replaying reproduced the result. If not, the property depends on time, which the search does
    /// not model.
    pub is_reproduced: bool,
}

impl ExploredProperty {
    /// Returns whether an *always* property was violated.
    pub fn is_violated(&self) -> bool {
        self.mode == PropertyKind::Always && self.evidence().is_some()
    }

    /// Returns whether a run violates the property: either the one found, or the one from which the search began.
    pub fn is_refuted(&self) -> bool {
        self.is_violated() && self.run.as_ref().is_none_or(|run| run.is_reproduced)
    }

    /// Returns the evidence of a violation or witness.
    pub fn evidence(&self) -> Option<&Evidence> {
        match &self.verdict {
            SearchVerdict::Triggered { evidence, .. } | SearchVerdict::AlreadyTriggered(evidence) => {
                Some(evidence)
            }
            _ => None,
        }
    }
}

impl Explorer {
    /// Starts a search at the session's cursor, or after the boot steps if that is later.
    pub fn new(session: &Session, bounds: Bounds) -> Self {
        let mut search = Search::new(session.run(), session.step(), bounds);
        // A violation of what the variant does not claim must not leave its claims unchecked.
        for property in session.properties() {
            if search.bounds().properties.is_empty() && !session.variant().claims(property.id) {
                search.continue_after(property.id);
            }
        }
        Self {
            lab: session.lab(),
            variant: session.variant(),
            spec: RunSpec { actions: Vec::new(), cursor: None, ..session.spec_without_cursor() },
            ignored_actions: search.ignored_actions(session.run()),
            is_fifo: session.world().network().fifo,
            search,
        }
    }

    /// Explores about `states` more states, or fewer if the search ends.
    pub fn run(&mut self, states: u64) -> Progress {
        self.search.step(states)
    }

    /// Cancels the search, keeping the results so far.
    pub fn stop(&mut self) {
        self.search.stop();
    }

    /// Returns the progress counters.
    pub fn progress(&self) -> Progress {
        self.search.progress()
    }

    /// Returns the lab being searched.
    pub fn lab(&self) -> &'static Lab {
        self.lab
    }

    /// Returns the search bounds.
    pub fn bounds(&self) -> &Bounds {
        self.search.bounds()
    }

    /// Returns whether every state within the bounds was visited.
    pub fn is_exhausted(&self) -> bool {
        self.search.is_exhausted()
    }

    /// Returns the status of symmetry reduction.
    pub fn symmetry(&self) -> Symmetry {
        self.search.symmetry()
    }

    /// Describes the status of symmetry reduction.
    pub fn describe_symmetry(&self, lang: Lang) -> String {
        match self.symmetry() {
            Symmetry::On { permutations } => {
                strings::SYMMETRY_ON.fill(lang, &[("count", &permutations.to_string())])
            }
            Symmetry::Off(reason) => {
                let (reason, property) = asymmetry_text(reason);
                let reason = reason.fill(lang, &[("property", property)]);
                strings::SYMMETRY_OFF.fill(lang, &[("reason", &reason)])
            }
        }
    }

    /// Returns the limits that prevented an exhaustive search.
    pub fn limits(&self) -> &[IncompleteReason] {
        self.search.limits()
    }

    /// Returns the result for each property, in the variant's order.
    pub fn results(&self) -> Vec<ExploredProperty> {
        let result = self.search.results().into_iter();
        let explored = result.map(|result| ExploredProperty {
            id: result.id,
            mode: result.kind,
            is_claimed: self.variant.claims(result.id),
            verdict: result.verdict,
            run: self.found_run(result.id),
        });
        explored.collect()
    }

    fn found_run(&self, id: &str) -> Option<FoundRun> {
        let found = self.search.counterexample(id)?;
        let spec = RunSpec { actions: found.actions, cursor: Some(found.step), ..self.spec.clone() };
        Some(FoundRun { spec, start: found.start, is_reproduced: found.is_reproduced })
    }

    /// Returns whether the conclusion is about this property.
    pub fn is_required(&self, result: &ExploredProperty) -> bool {
        !self.bounds().properties.is_empty() || result.is_claimed && result.mode == PropertyKind::Always
    }

    /// Returns what `results`, which must be this search's, establish.
    pub fn conclude(&self, results: &[ExploredProperty]) -> Conclusion {
        let required = |matches: fn(&ExploredProperty) -> bool| {
            let matching = results.iter().filter(|result| self.is_required(result) && matches(result));
            Some(matching.map(|result| result.id).collect::<Vec<_>>()).filter(|ids| !ids.is_empty())
        };
        if let Some(refuted) = results.iter().find(|result| self.is_required(result) && result.is_refuted()) {
            let mut actions = refuted.run.iter().flat_map(|run| &run.spec.actions);
            let may_need_timing = self.variant.info().correctness == Correctness::Correct
                && actions.any(|scheduled| matches!(scheduled.action, Action::Fire { .. }));
            return Conclusion::Violated { may_need_timing };
        }
        let flaw = known_violation(self.lab, self.variant).filter(|flaw| {
            self.bounds().properties.is_empty() || self.bounds().properties.contains(&flaw.strings.id)
        });
        // The depth and the messages in flight are unlimited by default, so a limit on them is one of the user's bounds.
        let limit = self.limits().iter().copied().rfind(|limit| {
            !matches!(limit, IncompleteReason::Found | IncompleteReason::Depth | IncompleteReason::Messages)
        });
        let has_claims = required(|_| true).is_some();
        let gaps = [
            flaw.map(|flaw| Gap::MissedFlaw(Box::new(flaw))),
            if self.progress().is_done {
                limit.filter(|_| has_claims)
            } else {
                Some(IncompleteReason::Stopped)
            }
            .map(Gap::Limit),
            required(|result| {
                matches!(result.verdict, SearchVerdict::NotChecked | SearchVerdict::TimeDependent)
            })
            .map(Gap::NotChecked),
            required(|result| result.verdict == SearchVerdict::Vacuous).map(Gap::Vacuous),
            required(|result| result.is_violated() || result.verdict == SearchVerdict::LimitExceeded)
                .map(Gap::Undecided),
            (!has_claims).then_some(Gap::NothingToCheck),
        ];
        let gaps: Vec<Gap> = gaps.into_iter().flatten().collect();
        if gaps.is_empty() { Conclusion::Passed } else { Conclusion::Inconclusive(gaps) }
    }

    /// States what the search never tries, whatever its bounds.
    pub fn describe_omissions(&self, lang: Lang) -> String {
        let mut clauses = vec![fill!(strings::SEARCH_OMITS, lang, seed = self.spec.seed)];
        if self.is_fifo {
            clauses.push(strings::SEARCH_OMITS_REORDERING.get(lang).to_owned());
        }
        if self.ignored_actions > 0 {
            clauses.push(fill!(strings::SEARCH_OMITS_ACTIONS, lang, count = self.ignored_actions));
        }
        clauses.join(strings::CLAUSE_SEPARATOR.get(lang))
    }

    /// Describes the verdict for a property.
    pub fn describe_verdict(&self, explored: &ExploredProperty, lang: Lang) -> String {
        let depth = match &explored.verdict {
            SearchVerdict::Triggered { depth, .. } => depth.to_string(),
            _ => String::new(),
        };
        verdict_text(explored).fill(lang, &[("depth", &depth)])
    }

    /// Describes the evidence for a property, using the lab's template.
    pub fn describe_evidence(&self, explored: &ExploredProperty, lang: Lang) -> Option<String> {
        let evidence = explored.evidence()?;
        Some(with_export_wording(self.lab, &self.spec, lang, |wording| {
            self.lab.describe_evidence(explored.id, evidence, wording)
        }))
    }

    /// States whether the search was exhaustive and, if not, why.
    pub fn describe_completeness(&self, lang: Lang) -> String {
        let progress = self.progress();
        if self.is_exhausted() {
            return strings::SEARCH_EXHAUSTED.get(lang).to_owned();
        }
        if self.limits().contains(&IncompleteReason::Found) {
            return strings::SEARCH_ENDED_EARLY.get(lang).to_owned();
        }
        let mut reasons: Vec<&str> = self.limits().iter().map(|limit| limit_text(*limit).get(lang)).collect();
        if !progress.is_done {
            reasons.push(strings::SEARCH_RUNNING.get(lang));
        }
        let reason = reasons.join(strings::CLAUSE_SEPARATOR.get(lang));
        strings::SEARCH_NOT_EXHAUSTED.fill(lang, &[("reason", &reason)])
    }
}

impl Conclusion {
    /// States the conclusion, without its gaps.
    pub const fn title(&self) -> LocalizedText {
        match self {
            Self::Passed => strings::SEARCH_PASSED,
            Self::Violated { may_need_timing: false } => strings::SEARCH_REFUTED,
            Self::Violated { may_need_timing: true } => strings::SEARCH_REFUTED_WITH_TIMER,
            Self::Inconclusive(_) => strings::SEARCH_NO_CONCLUSION,
        }
    }

    /// Returns the reasons for being inconclusive.
    pub fn gaps(&self) -> &[Gap] {
        if let Self::Inconclusive(gaps) = self { gaps } else { &[] }
    }
}

impl Gap {
    /// Describes the gap. `list` names the properties with the given ids.
    pub fn describe(&self, list: &dyn Fn(&[&'static str]) -> String, lang: Lang) -> String {
        let (text, ids): (_, &[&'static str]) = match self {
            Self::MissedFlaw(flaw) => {
                let text =
                    if flaw.is_liveness { strings::GAP_LIVENESS_FLAW } else { strings::GAP_SAFETY_FLAW };
                (text, std::slice::from_ref(&flaw.strings.id))
            }
            Self::NotChecked(ids) => (strings::GAP_NOT_CHECKED, ids),
            Self::Vacuous(ids) => (strings::GAP_VACUOUS, ids),
            Self::Undecided(ids) => (strings::GAP_UNDECIDED, ids),
            Self::Limit(limit) => return limit_text(*limit).get(lang).to_owned(),
            Self::NothingToCheck => return strings::GAP_NOTHING_TO_CHECK.get(lang).to_owned(),
        };
        text.fill(lang, &[("properties", &list(ids))])
    }
}

/// Moves the cursor to where the search of a [scenario](faultscope_lab::search_scenario) starts: after its last action.
pub fn seek_scenario_start(session: &mut Session) {
    if let Some(at_us) = session.run().actions().last().map(|scheduled| scheduled.time.at_us) {
        session.seek_time(at_us);
    }
}

fn verdict_text(explored: &ExploredProperty) -> LocalizedText {
    match (&explored.verdict, explored.mode) {
        (SearchVerdict::Triggered { .. }, PropertyKind::Sometimes) => strings::SEARCH_SEEN,
        (SearchVerdict::Triggered { .. }, _) => strings::SEARCH_VIOLATED,
        (SearchVerdict::AlreadyTriggered(_), PropertyKind::Sometimes) => strings::SEARCH_SEEN_INITIALLY,
        (SearchVerdict::AlreadyTriggered(_), _) => strings::SEARCH_VIOLATED_INITIALLY,
        (SearchVerdict::Exhausted, PropertyKind::Sometimes) => strings::SEARCH_NEVER_SEEN,
        (SearchVerdict::Exhausted, _) => strings::SEARCH_HOLDS,
        (SearchVerdict::Vacuous, _) => strings::SEARCH_VACUOUS,
        (SearchVerdict::Incomplete, PropertyKind::Sometimes) => strings::SEARCH_NOT_SEEN,
        (SearchVerdict::Incomplete, _) => strings::SEARCH_NOT_VIOLATED,
        (SearchVerdict::LimitExceeded, _) => strings::SEARCH_INCONCLUSIVE,
        (SearchVerdict::NotChecked, _) => strings::SEARCH_NOT_CHECKED,
        (SearchVerdict::TimeDependent, _) => strings::SEARCH_TIME_DEPENDENT,
    }
}

/// Returns the reason why symmetry reduction is off, and the property id for its placeholder.
fn asymmetry_text(reason: SymmetryOffReason) -> (LocalizedText, &'static str) {
    let text = match reason {
        SymmetryOffReason::Undeclared => strings::SYMMETRY_UNDECLARED,
        SymmetryOffReason::Disabled => strings::SYMMETRY_DISABLED,
        SymmetryOffReason::FifoLinks => strings::SYMMETRY_FIFO,
        SymmetryOffReason::NodeOverrides => strings::SYMMETRY_FAULTS,
        SymmetryOffReason::PendingWorkload => strings::SYMMETRY_WORKLOAD,
        SymmetryOffReason::DifferentRoles => strings::SYMMETRY_ROLES,
        SymmetryOffReason::TooManyPermutations => strings::SYMMETRY_TOO_MANY_NODES,
        SymmetryOffReason::Property(_) => strings::SYMMETRY_MONITOR,
        SymmetryOffReason::Browser => strings::SYMMETRY_BROWSER,
    };
    (text, if let SymmetryOffReason::Property(id) = reason { id } else { "" })
}

/// Describes a limit that prevented an exhaustive search.
pub const fn limit_text(limit: IncompleteReason) -> LocalizedText {
    match limit {
        IncompleteReason::Found => strings::LIMIT_FOUND,
        IncompleteReason::Depth => strings::LIMIT_DEPTH,
        IncompleteReason::Messages => strings::LIMIT_IN_FLIGHT,
        IncompleteReason::States => strings::LIMIT_STATES,
        IncompleteReason::Memory => strings::LIMIT_MEMORY,
        IncompleteReason::Clock => strings::LIMIT_CLOCK,
        IncompleteReason::Randomness => strings::LIMIT_RANDOMNESS,
        IncompleteReason::Stopped => strings::LIMIT_STOPPED,
    }
}
