//! Incremental state-space search from a session's cursor, with results as run specs and localised text.
//!
//! [`Explorer::run`] explores a batch of states and returns, so the caller can show progress or cancel. It
//! uses no threads or clocks and works alike in the CLI, tests and a web worker.

use faultscope_sim::{
    Asymmetry, Bounds, Evidence, Limit, Progress, PropertyKind, RunSpec, Search, SearchVerdict, Symmetry,
};

use crate::lab::i18n::{Lang, LocalizedText};
use crate::lab::{Lab, Variant};
use crate::run::session::Session;

/// A state-space search that starts from one state of a run.
pub struct Explorer {
    lab: &'static Lab,
    variant: &'static dyn Variant,
    /// The run spec, without actions or cursor.
    spec: RunSpec,
    search: Search,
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
        Self {
            lab: session.lab(),
            variant: session.variant(),
            spec: RunSpec { actions: Vec::new(), cursor: None, ..session.spec_without_cursor() },
            search: Search::new(session.run(), session.step(), bounds),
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
            Symmetry::On { permutations } => LocalizedText::new(
                "symmetry: on, one state stands for up to {count} that differ in node names alone",
                "对称约简：已启用，仅节点名称不同的状态只访问一个（最多 {count} 个合为一个）",
            )
            .fill(lang, &[("count", &permutations.to_string())]),
            Symmetry::Off(reason) => {
                let (reason, property) = asymmetry_text(reason);
                let reason = reason.fill(lang, &[("property", property)]);
                LocalizedText::new("symmetry: off, {why}", "对称约简：未启用，{why}")
                    .fill(lang, &[("why", &reason)])
            }
        }
    }

    /// Returns the limits that prevented an exhaustive search.
    pub fn limits(&self) -> &[Limit] {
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
        Some(self.lab.describe_evidence(explored.id, explored.evidence()?, lang))
    }

    /// Summarises the progress counters.
    pub fn describe_progress(&self, lang: Lang) -> String {
        let Progress { generated, unique, depth, queued, .. } = self.progress();
        let values = [generated, unique, u64::from(depth), queued].map(|value| value.to_string());
        LocalizedText::new(
            "{generated} states, {unique} unique, {waiting} waiting, depth {depth}",
            "{generated} 个状态，其中 {unique} 个互不相同，{waiting} 个待展开，深度 {depth}",
        )
        .fill(
            lang,
            &[
                ("generated", &values[0]),
                ("unique", &values[1]),
                ("depth", &values[2]),
                ("waiting", &values[3]),
            ],
        )
    }

    /// States whether the search was exhaustive and, if not, why.
    pub fn describe_completeness(&self, lang: Lang) -> String {
        let progress = self.progress();
        if self.is_exhausted() {
            return LocalizedText::new(
                "exhausted: every state within the bounds was visited",
                "已穷尽：界限内的每个状态都已访问",
            )
            .get(lang)
            .to_owned();
        }
        if self.limits().contains(&Limit::Found) {
            return LocalizedText::new(
                "it ended where it found what it looked for; other states were not visited",
                "已找到要找的情形，搜索随即结束，未访问其余状态",
            )
            .get(lang)
            .to_owned();
        }
        let mut reasons: Vec<&str> = self.limits().iter().map(|limit| limit_text(*limit).get(lang)).collect();
        if !progress.is_done {
            reasons.push(LocalizedText::new("it is not over", "尚未结束").get(lang));
        }
        let reason = reasons.join(LocalizedText::new("; ", "；").get(lang));
        LocalizedText::new("not exhausted: {why}", "未穷尽：{why}").fill(lang, &[("why", &reason)])
    }
}

fn verdict_text(explored: &ExploredProperty) -> LocalizedText {
    match (&explored.verdict, explored.mode) {
        (SearchVerdict::Triggered { .. }, PropertyKind::Sometimes) => {
            LocalizedText::new("seen after {depth} choices", "经过 {depth} 次选择后出现")
        }
        (SearchVerdict::Triggered { .. }, _) => {
            LocalizedText::new("broken after {depth} choices", "经过 {depth} 次选择后被违反")
        }
        (SearchVerdict::AlreadyTriggered(_), PropertyKind::Sometimes) => {
            LocalizedText::new("seen before the search began", "搜索开始前已经出现")
        }
        (SearchVerdict::AlreadyTriggered(_), _) => {
            LocalizedText::new("broken before the search began", "搜索开始前已被违反")
        }
        (SearchVerdict::Exhausted, PropertyKind::Sometimes) => {
            LocalizedText::new("not seen in any state within the bounds", "在界限内的任何状态中都不出现")
        }
        (SearchVerdict::Exhausted, _) => {
            LocalizedText::new("holds in every state within the bounds", "在界限内的每个状态中都成立")
        }
        (SearchVerdict::Vacuous, _) => LocalizedText::new(
            "open: nothing in the states visited could break it",
            "未定：已访问的状态中没有任何可能违反它的情形",
        ),
        (SearchVerdict::Incomplete, PropertyKind::Sometimes) => {
            LocalizedText::new("not seen in the states visited", "在已访问的状态中没有出现")
        }
        (SearchVerdict::Incomplete, _) => {
            LocalizedText::new("not broken in the states visited", "在已访问的状态中未被违反")
        }
        (SearchVerdict::LimitExceeded, _) => LocalizedText::new(
            "nobody knows: on some path, judging went beyond its bound",
            "无法判定：在某些路径上，判定所需的计算超出界限",
        ),
        (SearchVerdict::NotChecked, _) => LocalizedText::new(
            "not judged: a search has no end of time",
            "不作判定：搜索中时间静止，无法判断“最终”",
        ),
    }
}

/// Returns the reason why symmetry reduction is off, and the property id for its placeholder.
fn asymmetry_text(reason: Asymmetry) -> (LocalizedText, &'static str) {
    let text = match reason {
        Asymmetry::Undeclared => LocalizedText::new(
            "the lab names no interchangeable nodes here",
            "本实验在此设置下没有可互换的节点",
        ),
        Asymmetry::Disabled => LocalizedText::new("it is not wanted", "已按要求关闭"),
        Asymmetry::FifoLinks => LocalizedText::new("links keep order", "链路保序"),
        Asymmetry::NodeOverrides => LocalizedText::new(
            "cuts, or settings of single links or nodes, tell nodes apart",
            "网络分区，或个别链路、节点的设置，使节点不可互换",
        ),
        Asymmetry::PendingWorkload => LocalizedText::new(
            "the clients' load may name nodes; without it (--commands 0) there is symmetry",
            "客户端负载可能指定节点；不使用负载（--commands 0）即可启用",
        ),
        Asymmetry::DifferentRoles => {
            LocalizedText::new("the nodes have different roles or zones", "节点的角色或所在可用区不同")
        }
        Asymmetry::TooManyPermutations => {
            LocalizedText::new("there are too many interchangeable nodes", "可互换的节点太多")
        }
        Asymmetry::Property(_) => LocalizedText::new(
            "the monitor of {property} does not support it",
            "性质 {property} 的监视器不支持",
        ),
        Asymmetry::Browser => LocalizedText::new(
            "it is left out in the browser; the faultscope command has it",
            "浏览器中不提供，命令行工具 faultscope 支持",
        ),
    };
    (text, if let Asymmetry::Property(id) = reason { id } else { "" })
}

/// Describes a limit that prevented an exhaustive search.
pub const fn limit_text(limit: Limit) -> LocalizedText {
    match limit {
        Limit::Found => LocalizedText::new("what was looked for was found", "已找到要找的反例或情形"),
        Limit::Depth => {
            LocalizedText::new("paths are longer than the bound of choices", "路径长度超出选择次数的界限")
        }
        Limit::Messages => {
            LocalizedText::new("there are more messages in flight than the bound", "在途消息数超出界限")
        }
        Limit::States => LocalizedText::new("there are more states than the bound", "状态数超出界限"),
        Limit::Memory => LocalizedText::new("the states need more memory than the bound", "所需内存超出界限"),
        Limit::Clock => LocalizedText::new(
            "a machine looks at its clock, which stands still in a search",
            "有状态机读取时钟，而搜索中时钟静止",
        ),
        Limit::Stopped => LocalizedText::new("it was stopped", "已被停止"),
    }
}
