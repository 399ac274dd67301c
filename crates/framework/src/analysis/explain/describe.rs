//! Formats an explanation as one sentence per cause.

use faultscope_core::NodeId;
use faultscope_lab::Correctness;
use faultscope_lab::i18n::{self, Lang, Wording, fill};
use faultscope_lab::schema::{SettingValue, Unit};
use faultscope_lab::units::{format_millis, format_scaled};
use faultscope_sim::{Action, RunSpec, ScheduledAction, Step, StepKind};

use super::{Cause, CauseFactor, CauseSearch, CounterfactualEdit, Explanation, apply_changes};
use crate::analysis::shrink::repairs;
use crate::analysis::verdict::{PropertyVerdict, evaluate_property};
use crate::strings;

impl CauseSearch {
    /// Describes the violation, or why the property counts as unmet.
    pub fn describe_violation(&self, wording: Wording<'_>) -> String {
        match self.verdict.evidence() {
            Some(evidence) => self.session.lab().describe_evidence(self.id, evidence, wording),
            None => {
                let property = self.session.properties().iter().find(|property| property.id == self.id);
                property
                    .and_then(|it| evaluate_property(&self.session, it).reason(wording))
                    .unwrap_or_default()
            }
        }
    }

    /// Describes how the explanation was verified and whether the search was complete.
    pub fn describe_verification(&self, explanation: &Explanation, lang: Lang) -> String {
        let text = match (explanation.causes.is_empty(), explanation.hit_replay_limit) {
            (true, true) => strings::EXPLAIN_INCOMPLETE,
            (true, false) => strings::EXPLAIN_NO_CAUSE,
            _ if matches!(self.verdict, PropertyVerdict::Unmet { .. }) => strings::EXPLAIN_VERIFIED_LIVENESS,
            _ => strings::EXPLAIN_VERIFIED_SAFETY,
        };
        fill!(text, lang, count = explanation.replays)
    }

    /// Returns the counterfactual run spec with `cause` removed.
    pub fn counterfactual(&self, cause: &Cause) -> Option<RunSpec> {
        let changes: Vec<CounterfactualEdit> =
            cause.factors.iter().map(|factor| factor.change.clone()).collect();
        apply_changes(self.session.lab(), &self.spec, &changes)
    }

    /// Describes a cause in one sentence.
    pub fn describe_cause(&self, cause: &Cause, wording: Wording<'_>) -> String {
        let lang = wording.lang;
        let description: Vec<String> =
            cause.factors.iter().map(|factor| self.describe_factor(factor, wording)).collect();
        let description = match &description[..] {
            [only] => only.clone(),
            _ => fill!(
                strings::EXPLAIN_ALTERNATIVES,
                lang,
                all = description.join(strings::CLAUSE_SEPARATOR.get(lang))
            ),
        };
        let starts_with_name = self
            .session
            .run()
            .head()
            .world
            .nodes()
            .any(|node| description.starts_with(&wording.value(&node.id)));
        to_sentence(&description, starts_with_name, lang)
    }

    fn describe_factor(&self, factor: &CauseFactor, wording: Wording<'_>) -> String {
        match &factor.change {
            CounterfactualEdit::RemoveAction(scheduled) => {
                self.describe_action(factor.step, scheduled, wording)
            }
            CounterfactualEdit::KeepWrites { crash, .. } => {
                let node = crash.action.node().map(|node| node.to_string()).unwrap_or_default();
                fill!(strings::EXPLAIN_LOST_WRITE, wording, node)
            }
            CounterfactualEdit::DropMessage(_) | CounterfactualEdit::DeliverMessage(_) => {
                self.describe_step_at(factor.step, wording)
            }
            CounterfactualEdit::ResetSetting(key) => self.describe_setting(key, wording),
            CounterfactualEdit::SwitchVariant(variant) => self.describe_missing_rule(variant, wording),
        }
    }

    /// Describes an action, including the time of its repair.
    fn describe_action(&self, step: u64, scheduled: &ScheduledAction, wording: Wording<'_>) -> String {
        let detail = match &scheduled.action {
            Action::Partition { from, to, one_way } => describe_partition(from, to, *one_way, wording),
            _ => self.describe_step_at(step, wording),
        };
        let later = self.spec.actions.iter().filter(|later| later.time > scheduled.time);
        let Some(repair) = later.into_iter().find(|later| repairs(&later.action, &scheduled.action)) else {
            return detail;
        };
        let text = match repair.action {
            Action::Restart(_) => strings::EXPLAIN_RESTART,
            _ => strings::EXPLAIN_UNTIL,
        };
        fill!(text, wording.lang, what = detail, time = format_millis(repair.time.at_us))
    }

    /// Describes a step, including its node and incoming message.
    fn describe_step_at(&self, step: u64, wording: Wording<'_>) -> String {
        let mut description = String::new();
        self.session.run().replay(step, step, |_, step| description = self.describe_step(step, wording));
        description
    }

    fn describe_step(&self, step: &Step, wording: Wording<'_>) -> String {
        let lang = wording.lang;
        let node = step.node.map(|node| node.to_string()).unwrap_or_default();
        let from = step.from.map(|node| node.to_string()).unwrap_or_default();
        let detail = match (step.kind, &step.body) {
            (StepKind::Deliver | StepKind::Lost, Some(body)) => {
                quoted(self.session.variant().describe_message(body, true, wording))
            }
            (StepKind::Command, Some(body)) => self.session.variant().describe_command(body, wording),
            (StepKind::Timer, _) => {
                wording.value(&self.session.lab().timer_label(step.timer.unwrap_or_default(), lang))
            }
            _ => self.session.describe_step_in(step, wording),
        };
        let text = match step.kind {
            StepKind::Deliver => strings::EXPLAIN_DELIVERY,
            StepKind::Lost => strings::EXPLAIN_LOSS,
            StepKind::Command => strings::EXPLAIN_COMMAND,
            StepKind::Timer => strings::EXPLAIN_TIMER,
            StepKind::Fault if step.node.is_some() => strings::EXPLAIN_NODE_EVENT,
            _ => strings::EXPLAIN_NODE_ACTION,
        };
        let description = fill!(text, wording, node, from; what = detail);
        let includes_notes =
            !matches!(step.kind, StepKind::Deliver | StepKind::Lost | StepKind::Command | StepKind::Timer);
        if includes_notes || step.notes.is_empty() {
            return description.trim_start().to_owned();
        }
        let notes = self.session.describe_notes(step, wording);
        fill!(strings::EXPLAIN_WITH_NOTES, lang, cause = description, notes)
    }

    fn describe_setting(&self, key: &str, wording: Wording<'_>) -> String {
        let lang = wording.lang;
        let schema = self.session.schema().iter().find(|setting| setting.key == key);
        let format = |value: SettingValue| {
            let (decimals, unit) = match schema.map(|setting| setting.unit) {
                Some(Unit::Micros) => (3, " ms"),
                Some(Unit::Ppm) => (4, "%"),
                _ => (0, ""),
            };
            let scaled = |number| format_scaled(number, decimals);
            match value {
                SettingValue::Number(number) => format!("{}{unit}", scaled(number)),
                SettingValue::Range(low, high) => format!("{}–{}{unit}", scaled(low), scaled(high)),
                other => other.to_string(),
            }
        };
        let value = self.session.settings().get(key).map(format).unwrap_or_default();
        let default = schema.map(|setting| format(setting.default_value())).unwrap_or_default();
        let title = schema.map_or(key, |setting| setting.title.get(lang));
        fill!(strings::EXPLAIN_SETTING, wording, title; value, default)
    }

    fn describe_missing_rule(&self, variant: &str, wording: Wording<'_>) -> String {
        let lang = wording.lang;
        let title =
            self.session.lab().variant(variant).map_or(variant, |correct| correct.info().title.get(lang));
        let flaw = match self.session.variant().info().correctness {
            Correctness::Naive { flaw, .. } => flaw.get(lang),
            Correctness::Correct => "",
        };
        let has_rule =
            self.correct_alternatives.iter().any(|other| other.variant == variant && other.has_rule);
        let text = if has_rule { strings::EXPLAIN_MISSING_RULE } else { strings::EXPLAIN_OTHER_DESIGN };
        fill!(text, wording, flaw, title)
    }
}

/// Adds a full stop, and capitalises the text unless it starts with a node's name or a quotation.
fn to_sentence(description: &str, starts_with_name: bool, lang: Lang) -> String {
    let word = description.split(' ').next().unwrap_or_default();
    let is_word = !starts_with_name && word.chars().all(char::is_alphabetic);
    let (first, rest) = description.split_at(usize::from(is_word && word.is_ascii() && !word.is_empty()));
    let stop = if description.ends_with(['.', '。']) { "" } else { strings::FULL_STOP.get(lang) };
    format!("{}{rest}{stop}", first.to_uppercase())
}

fn quoted(text: String) -> String {
    if text.starts_with('“') { text } else { format!("“{text}”") }
}

fn describe_partition(from: &[NodeId], to: &[NodeId], one_way: bool, wording: Wording<'_>) -> String {
    let lang = wording.lang;
    let comma = i18n::LIST_SEPARATOR.get(lang);
    let list = |nodes: &[NodeId]| nodes.iter().map(ToString::to_string).collect::<Vec<_>>().join(comma);
    let text = match (one_way, to.is_empty()) {
        (false, true) => strings::EXPLAIN_ISOLATION,
        (false, false) => strings::EXPLAIN_PARTITION,
        (true, true) => strings::EXPLAIN_ONE_WAY_ISOLATION,
        (true, false) => strings::EXPLAIN_ONE_WAY_PARTITION,
    };
    fill!(text, wording, from = list(from), to = list(to))
}
