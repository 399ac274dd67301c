//! Formats an explanation as one sentence per cause.

use faultscope_core::NodeId;
use faultscope_sim::{Action, RunSpec, ScheduledAction, Step, StepKind};

use super::{Cause, CauseSearch, Change, Explanation, Factor, apply_changes};
use crate::analysis::shrink::repairs;
use crate::analysis::verdict::PropertyVerdict;
use crate::lab::Correctness;
use crate::lab::i18n::{Lang, LocalizedText};
use crate::lab::units::format_millis;

impl CauseSearch {
    /// Describes the violation, or why the property counts as unmet.
    pub fn describe_violation(&self, lang: Lang) -> String {
        match self.verdict.evidence() {
            Some(evidence) => self.session.lab().describe_evidence(self.id, evidence, lang),
            None => self.verdict.reason(lang).unwrap_or_default(),
        }
    }

    /// Describes how the explanation was verified and whether the search was complete.
    pub fn describe_verification(&self, explanation: &Explanation, lang: Lang) -> String {
        let text = match (explanation.causes.is_empty(), explanation.hit_replay_limit) {
            (true, true) => LocalizedText::new(
                "No cause was found in {count} replays; not everything was tried.",
                "重放 {count} 次仍未找到原因，且尚未试完全部可能。",
            ),
            (true, false) => LocalizedText::new(
                "Nothing that was tried prevents it, in {count} replays.",
                "重放 {count} 次，所试的改动都不能避免它。",
            ),
            _ if matches!(self.verdict, PropertyVerdict::Unmet { .. }) => LocalizedText::new(
                "Each is proved: without it, played again up to the same moment, the property is met. Replays: {count}.",
                "每一条都经过验证：去掉它，重放到同一时刻，该性质就能达成。重放次数：{count}。",
            ),
            _ => LocalizedText::new(
                "Each is proved: without it, played again up to the same moment, it does not break. Replays: {count}.",
                "每一条都经过验证：去掉它，重放到同一时刻，就不会违反。重放次数：{count}。",
            ),
        };
        text.fill(lang, &[("count", &explanation.replays.to_string())])
    }

    /// Returns the counterfactual run spec with `cause` removed.
    pub fn counterfactual(&self, cause: &Cause) -> Option<RunSpec> {
        let changes: Vec<Change> = cause.factors.iter().map(|factor| factor.change.clone()).collect();
        apply_changes(self.session.lab(), &self.spec, &changes)
    }

    /// Describes a cause in one sentence.
    pub fn describe_cause(&self, cause: &Cause, lang: Lang) -> String {
        let description: Vec<String> =
            cause.factors.iter().map(|factor| self.describe_factor(factor, lang)).collect();
        let description = match &description[..] {
            [only] => only.clone(),
            _ => {
                LocalizedText::new("Any one of these is enough: {all}", "以下任何一项单独发生就足够了：{all}")
                    .fill(lang, &[("all", &description.join(LocalizedText::new("; ", "；").get(lang)))])
            }
        };
        let Some(later_us) = cause.delayed_until_us else { return to_sentence(&description, lang) };
        let text = if cause.factors.len() == 1 {
            LocalizedText::new(
                "{said} (without it, the property still breaks, but later, at {time})",
                "{said}（去掉它，仍会违反，只是推迟到 {time}）",
            )
        } else {
            LocalizedText::new(
                "{said} (without all of them, the property still breaks, but later, at {time})",
                "{said}（全部去掉，仍会违反，只是推迟到 {time}）",
            )
        };
        let later = text.fill(lang, &[("said", &description), ("time", &format_millis(later_us))]);
        to_sentence(&later, lang)
    }

    fn describe_factor(&self, factor: &Factor, lang: Lang) -> String {
        match &factor.change {
            Change::RemoveAction(scheduled) => self.describe_action(factor.step, scheduled, lang),
            Change::KeepWrites { crash, .. } => {
                let node = crash.action.node().map(|node| node.to_string()).unwrap_or_default();
                LocalizedText::new(
                    "{node} crashes before its last write is on disk, and the write is lost",
                    "{node} 在最近一次写入落盘之前崩溃，这次写入丢失",
                )
                .fill(lang, &[("node", &node)])
            }
            Change::DropMessage(_) | Change::DeliverMessage(_) => self.describe_step_at(factor.step, lang),
            Change::ResetSetting(key) => self.describe_setting(key, lang),
            Change::SwitchVariant(variant) => self.describe_missing_rule(variant, lang),
        }
    }

    /// Describes an action, including the time of its repair.
    fn describe_action(&self, step: u64, scheduled: &ScheduledAction, lang: Lang) -> String {
        let detail = match &scheduled.action {
            Action::Partition { from, to, one_way } => describe_partition(from, to, *one_way, lang),
            _ => self.describe_step_at(step, lang),
        };
        let later = self.spec.actions.iter().filter(|later| later.time > scheduled.time);
        let Some(repair) = later.into_iter().find(|later| repairs(&later.action, &scheduled.action)) else {
            return detail;
        };
        let text = match repair.action {
            Action::Restart(_) => {
                LocalizedText::new("{what}; it restarts at {time}", "{what}；{time} 时重启")
            }
            _ => LocalizedText::new("{what}, until {time}", "{what}，直到 {time}"),
        };
        text.fill(lang, &[("what", &detail), ("time", &format_millis(repair.time.at_us))])
    }

    /// Describes a step, including its node and incoming message.
    fn describe_step_at(&self, step: u64, lang: Lang) -> String {
        let mut description = String::new();
        self.session.run().replay(step, step, |_, step| description = self.describe_step(step, lang));
        description
    }

    fn describe_step(&self, step: &Step, lang: Lang) -> String {
        let variant = self.session.variant();
        let node = step.node.map(|node| node.to_string()).unwrap_or_default();
        let from = step.from.map(|node| node.to_string()).unwrap_or_default();
        let detail = match (step.kind, &step.body) {
            (StepKind::Deliver | StepKind::Lost, Some(body)) => quoted(variant.describe_message(body, true)),
            (StepKind::Command, Some(body)) => variant.describe_command(body, lang),
            (StepKind::Timer, _) => {
                self.session.lab().timer_label(step.timer.unwrap_or_default(), lang).to_owned()
            }
            _ => self.session.describe_step(step, lang),
        };
        let text = match step.kind {
            StepKind::Deliver => {
                LocalizedText::new("{node} receives {what} from {from}", "{node} 收到 {from} 发来的 {what}")
            }
            StepKind::Lost => LocalizedText::new(
                "{what} from {from} to {node} is lost",
                "{from} 发给 {node} 的 {what} 丢失",
            ),
            StepKind::Command => {
                LocalizedText::new("{node} is asked for “{what}”", "{node} 收到请求“{what}”")
            }
            StepKind::Timer => LocalizedText::new("the {what} of {node} runs out", "{node} 的{what}到期"),
            StepKind::Fault if step.node.is_some() => LocalizedText::new("{node}: {what}", "{node}：{what}"),
            _ => LocalizedText::new("{node} {what}", "{node} {what}"),
        };
        let description = text.fill(lang, &[("node", &node), ("what", &detail), ("from", &from)]);
        let includes_notes =
            !matches!(step.kind, StepKind::Deliver | StepKind::Lost | StepKind::Command | StepKind::Timer);
        if includes_notes || step.notes.is_empty() {
            return description.trim_start().to_owned();
        }
        let notes: Vec<String> = step.notes.iter().map(|note| variant.describe_note(note, lang)).collect();
        let notes = notes.join(LocalizedText::new("; ", "；").get(lang));
        LocalizedText::new("{said}: {notes}", "{said}：{notes}")
            .fill(lang, &[("said", &description), ("notes", &notes)])
    }

    fn describe_setting(&self, key: &str, lang: Lang) -> String {
        let schema = self.session.schema().iter().find(|setting| setting.key == key);
        let value = self.session.settings().get(key).map(|value| value.to_string()).unwrap_or_default();
        let default = schema.map(|setting| setting.default_value().to_string()).unwrap_or_default();
        let title = schema.map_or(key, |setting| setting.title.get(lang));
        LocalizedText::new(
            "The setting “{title}” is {value}, not {default}",
            "设置“{title}”为 {value}，而不是 {default}",
        )
        .fill(lang, &[("title", title), ("value", &value), ("default", &default)])
    }

    fn describe_missing_rule(&self, variant: &str, lang: Lang) -> String {
        let title =
            self.session.lab().variant(variant).map_or(variant, |correct| correct.info().title.get(lang));
        let flaw = match self.session.variant().info().correctness {
            Correctness::Naive { flaw, .. } => flaw.get(lang),
            Correctness::Correct => "",
        };
        LocalizedText::new(
            "A rule is missing. {flaw} Under “{title}”, which has it, the same run goes well",
            "缺少一条规则。{flaw}“{title}”有这条规则，同样的运行就不会出错",
        )
        .fill(lang, &[("flaw", flaw), ("title", title)])
    }
}

/// Adds a full stop, and capitalises the text unless it starts with a node id or quotation.
fn to_sentence(description: &str, lang: Lang) -> String {
    let word = description.split(' ').next().unwrap_or_default();
    let is_word = word.chars().all(char::is_alphabetic);
    let (first, rest) = description.split_at(usize::from(is_word && word.is_ascii() && !word.is_empty()));
    let stop =
        if description.ends_with(['.', '。']) { "" } else { LocalizedText::new(".", "。").get(lang) };
    format!("{}{rest}{stop}", first.to_uppercase())
}

fn quoted(text: String) -> String {
    if text.starts_with('“') { text } else { format!("“{text}”") }
}

fn describe_partition(from: &[NodeId], to: &[NodeId], one_way: bool, lang: Lang) -> String {
    let comma = LocalizedText::new(", ", "、").get(lang);
    let list = |nodes: &[NodeId]| nodes.iter().map(ToString::to_string).collect::<Vec<_>>().join(comma);
    let text = match (one_way, to.is_empty()) {
        (false, true) => {
            LocalizedText::new("the network cuts {from} off from all others", "网络切断了 {from} 与其余节点")
        }
        (false, false) => LocalizedText::new(
            "the network is cut between {from} and {to}",
            "{from} 与 {to} 之间的网络被切断",
        ),
        (true, true) => {
            LocalizedText::new("nothing that {from} sends arrives any more", "{from} 发出的消息不再送达")
        }
        (true, false) => LocalizedText::new(
            "nothing that {from} sends to {to} arrives any more",
            "{from} 发给 {to} 的消息不再送达",
        ),
    };
    text.fill(lang, &[("from", &list(from)), ("to", &list(to))])
}
