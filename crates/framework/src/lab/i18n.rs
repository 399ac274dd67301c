//! Localised text, and the simulator strings that the page and the CLI share.

use faultscope_sim::{
    Action, ActiveFault, FaultKind, InboxOrder, Latency, LatencyDistribution, Links, NodeAction, ParseError,
    ParseErrorKind, PropertyKind, Status, StepKind,
};

/// A user interface language.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Lang {
    /// English.
    #[default]
    En,
    /// Simplified Chinese.
    Zh,
}

impl Lang {
    /// All supported languages.
    pub const ALL: [Self; 2] = [Self::En, Self::Zh];

    /// Returns the code used in HTML `lang` attributes.
    pub const fn code(self) -> &'static str {
        match self {
            Self::En => "en",
            Self::Zh => "zh",
        }
    }
}

/// A string in every supported language. [`LocalizedText::fill`] substitutes `{name}` placeholders.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LocalizedText {
    en: &'static str,
    zh: &'static str,
}

impl LocalizedText {
    /// Creates a text from its English and Simplified Chinese versions.
    pub const fn new(en: &'static str, zh: &'static str) -> Self {
        Self { en, zh }
    }

    /// Returns the text in `lang`.
    pub const fn get(self, lang: Lang) -> &'static str {
        match lang {
            Lang::En => self.en,
            Lang::Zh => self.zh,
        }
    }

    /// Returns the text in `lang` with its placeholders substituted.
    pub fn fill(self, lang: Lang, values: &[(&str, &str)]) -> String {
        fill(self.get(lang), values)
    }
}

/// Replaces each `{name}` in `template` with its value. Unknown placeholders are left unchanged.
pub fn fill(template: &str, values: &[(&str, &str)]) -> String {
    let mut filled = String::with_capacity(template.len() + 16);
    let mut rest = template;
    while let Some((before, after)) = rest.split_once('{') {
        filled.push_str(before);
        match after.split_once('}') {
            Some((name, tail)) => {
                match values.iter().find(|(known, _)| *known == name) {
                    Some((_, value)) => filled.push_str(value),
                    None => {
                        filled.push('{');
                        filled.push_str(name);
                        filled.push('}');
                    }
                }
                rest = tail;
            }
            None => {
                filled.push('{');
                rest = after;
            }
        }
    }
    filled.push_str(rest);
    filled
}

/// Truncates user input and replaces control characters, for quoting in an error message.
pub fn excerpt(text: &str) -> String {
    const MAX_CHARS: usize = 24;
    let mut chars = text.chars().map(|ch| if ch.is_control() { ' ' } else { ch });
    let start: String = chars.by_ref().take(MAX_CHARS).collect();
    if chars.next().is_some() { format!("{start}…") } else { start }
}

/// Formats an error for an unknown name, suggesting the closest known name or listing all of them. `text`
/// must contain a `word` placeholder.
pub fn unknown_name_message(text: LocalizedText, word: &str, known: &[&str], lang: Lang) -> String {
    let message = text.fill(lang, &[("word", &excerpt(word))]);
    match closest_match(word, known.iter().copied()) {
        Some(suggestion) => {
            LocalizedText::new("{what}; did you mean “{near}”?", "{what}，是否想写“{near}”？")
                .fill(lang, &[("what", &message), ("near", suggestion)])
        }
        None => LocalizedText::new("{what}; known: {known}", "{what}，可用：{known}")
            .fill(lang, &[("what", &message), ("known", &known.join(" "))]),
    }
}

/// Returns the closest plausible match for `word`: a candidate within a small edit distance, or one that has
/// it as a segment, as `raft/leader-crash` has `leader-crash`.
pub fn closest_match<'a>(word: &str, known: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let max_distance = (word.chars().count() / 3).max(2);
    let score = |candidate: &str| match edit_distance(word, candidate) {
        distance if distance > max_distance && is_segment(word, candidate) => max_distance,
        distance => distance,
    };
    known
        .into_iter()
        .map(|candidate| (score(candidate), candidate))
        .filter(|&(distance, _)| distance <= max_distance)
        .min_by_key(|&(distance, _)| distance)
        .map(|(_, candidate)| candidate)
}

/// Returns whether `word` occurs in `whole` between separators such as `-`, `_` and `/`.
fn is_segment(word: &str, whole: &str) -> bool {
    let is_boundary = |ch: Option<char>| !ch.is_some_and(char::is_alphanumeric);
    word.len() > 2
        && whole.match_indices(word).any(|(at, _)| {
            is_boundary(whole[..at].chars().next_back())
                && is_boundary(whole[at + word.len()..].chars().next())
        })
}

/// Computes the edit distance between two short strings (Levenshtein 1966).
fn edit_distance(left: &str, right: &str) -> usize {
    let right: Vec<char> = right.chars().collect();
    let mut row: Vec<usize> = (0..=right.len()).collect();
    for (line, ch) in left.chars().enumerate() {
        let mut diagonal = row[0];
        row[0] = line + 1;
        for (column, &other) in right.iter().enumerate() {
            let replaced = diagonal + usize::from(ch != other);
            diagonal = row[column + 1];
            row[column + 1] = replaced.min(diagonal + 1).min(row[column] + 1);
        }
    }
    row[right.len()]
}

/// Returns the heading for properties of this mode.
pub const fn mode_label(mode: PropertyKind) -> LocalizedText {
    match mode {
        PropertyKind::Always => LocalizedText::new("Always", "始终"),
        PropertyKind::Eventually => LocalizedText::new("Eventually", "最终"),
        PropertyKind::Sometimes => LocalizedText::new("Sometimes", "有时"),
    }
}

/// Returns the label for a node status.
pub const fn status_label(status: Status) -> LocalizedText {
    match status {
        Status::Absent => LocalizedText::new("not started", "未启动"),
        Status::Up => LocalizedText::new("up", "运行中"),
        Status::Paused => LocalizedText::new("frozen", "已冻结"),
        Status::Down => LocalizedText::new("down", "已宕机"),
    }
}

/// Returns the label for a step kind.
pub const fn step_kind_label(kind: StepKind) -> LocalizedText {
    match kind {
        StepKind::Boot => LocalizedText::new("starts", "启动"),
        StepKind::Deliver => LocalizedText::new("receives", "收到"),
        StepKind::Timer => LocalizedText::new("timer fires", "定时器到期"),
        StepKind::Command => LocalizedText::new("is asked", "收到命令"),
        StepKind::Reply => LocalizedText::new("answers", "应答"),
        StepKind::Durable => LocalizedText::new("write is durable", "写入已落盘"),
        StepKind::Lost => LocalizedText::new("message lost", "消息丢失"),
        StepKind::Crash => LocalizedText::new("crashes", "崩溃"),
        StepKind::Restart => LocalizedText::new("restarts", "重启"),
        StepKind::Pause => LocalizedText::new("freezes", "冻结"),
        StepKind::Resume => LocalizedText::new("goes on", "恢复运行"),
        StepKind::Fault => LocalizedText::new("fault", "故障"),
    }
}

/// Returns the label for a fault kind, phrased as an assumption.
pub const fn fault_kind_label(kind: FaultKind) -> LocalizedText {
    match kind {
        FaultKind::Crash => LocalizedText::new("servers crash and restart", "服务器崩溃并重启"),
        FaultKind::CrashClient => LocalizedText::new("clients crash and restart", "客户端崩溃并重启"),
        FaultKind::Pause => LocalizedText::new("processes freeze for a while", "进程冻结一段时间"),
        FaultKind::Partition => LocalizedText::new("the network splits", "网络分区"),
        FaultKind::OneWayPartition => {
            LocalizedText::new("one direction of the network fails", "网络单向中断")
        }
        FaultKind::Loss => LocalizedText::new("messages are lost", "消息丢失"),
        FaultKind::Duplication => LocalizedText::new("messages arrive twice", "消息重复"),
        FaultKind::Latency => {
            LocalizedText::new("messages are late and overtake each other", "消息延迟和乱序")
        }
        FaultKind::SlowDisk => LocalizedText::new("disks are slow", "磁盘变慢"),
        FaultKind::Reordering => LocalizedText::new("messages fall behind others", "消息落后乱序"),
        FaultKind::SlowProcessor => LocalizedText::new("processors are slow", "处理器变慢"),
        FaultKind::Clock => LocalizedText::new("clocks are wrong", "时钟不准"),
        FaultKind::LostDisk => LocalizedText::new("disks lose what they hold", "磁盘数据丢失"),
    }
}

/// Describes an action as a sentence without its subject.
pub fn describe_action(action: &Action, lang: Lang) -> String {
    let list = |nodes: &[faultscope_core::NodeId]| {
        nodes.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ")
    };
    let localize = |text: LocalizedText, values: &[(&str, &str)]| text.fill(lang, values);
    match action {
        Action::Crash { keep: 0, .. } => localize(LocalizedText::new("crashes", "崩溃"), &[]),
        Action::Crash { keep, .. } => localize(
            LocalizedText::new(
                "crashes; {keep} unfinished writes survive",
                "崩溃，{keep} 个未完成的写入保留",
            ),
            &[("keep", &keep.to_string())],
        ),
        Action::Restart(_) => localize(LocalizedText::new("restarts", "重启"), &[]),
        Action::Pause(_) => localize(LocalizedText::new("freezes", "冻结"), &[]),
        Action::Resume(_) => localize(LocalizedText::new("goes on", "恢复运行"), &[]),
        Action::Join(_) => localize(LocalizedText::new("starts as a new server", "作为新服务器启动"), &[]),
        Action::Partition { from, to, one_way } => {
            let (from, to) = (list(from), list(to));
            let text = match (one_way, to.is_empty()) {
                (false, true) => LocalizedText::new("cut: {from} from all others", "切断 {from} 与其余节点"),
                (false, false) => LocalizedText::new("cut: {from} | {to}", "切断 {from} | {to}"),
                (true, true) => {
                    LocalizedText::new("one-way cut: nothing leaves {from}", "单向切断：{from} 发不出消息")
                }
                (true, false) => {
                    LocalizedText::new("one-way cut: {from} to {to}", "单向切断：{from} 到 {to}")
                }
            };
            localize(text, &[("from", &from), ("to", &to)])
        }
        Action::Heal => localize(LocalizedText::new("all cuts heal", "所有切断恢复"), &[]),
        Action::HealPartition(cut) => {
            localize(LocalizedText::new("cut {cut} heals", "切断 {cut} 恢复"), &[("cut", &cut.to_string())])
        }
        Action::Latency { links, latency } => localize(
            LocalizedText::new("latency {where}: {latency}", "延迟 {where}：{latency}"),
            &[("where", &links_label(*links, lang)), ("latency", &describe_latency(latency, lang))],
        ),
        Action::Loss { links, probability_ppm } => localize(
            LocalizedText::new("loss {where}: {parts}", "丢包 {where}：{parts}"),
            &[("where", &links_label(*links, lang)), ("parts", &format_percent(*probability_ppm))],
        ),
        Action::Duplication { links, probability_ppm } => localize(
            LocalizedText::new("duplication {where}: {parts}", "重复 {where}：{parts}"),
            &[("where", &links_label(*links, lang)), ("parts", &format_percent(*probability_ppm))],
        ),
        Action::Reordering { links, probability_ppm } => localize(
            LocalizedText::new("reordering {where}: {parts}", "乱序 {where}：{parts}"),
            &[("where", &links_label(*links, lang)), ("parts", &format_percent(*probability_ppm))],
        ),
        Action::Zone { zone, node_action } => describe_zone_action(*zone, *node_action, lang),
        Action::Restore => localize(
            LocalizedText::new(
                "links, disks, clocks and processors are restored",
                "链路、磁盘、时钟和处理器恢复正常",
            ),
            &[],
        ),
        Action::RepairAll => {
            localize(LocalizedText::new("nothing is left to mend", "没有需要修复的故障"), &[])
        }
        Action::Manual => {
            localize(LocalizedText::new("from here on nothing happens by itself", "此后一切由人工推进"), &[])
        }
        Action::Automatic => {
            localize(LocalizedText::new("everything happens by itself again", "此后一切重新自动推进"), &[])
        }
        Action::Load(_) => localize(LocalizedText::new("gives its next command", "发出下一条命令"), &[]),
        Action::StepClock { by_us, .. } => localize(
            LocalizedText::new("clock jumps by {by} µs", "时钟跳变 {by} µs"),
            &[("by", &by_us.to_string())],
        ),
        Action::Processor { high_us: 0, .. } => {
            localize(LocalizedText::new("processor is fast again", "处理器恢复正常"), &[])
        }
        Action::Processor { low_us, high_us, .. } => localize(
            LocalizedText::new("every input takes {low} to {high} µs", "每个输入耗时 {low} 到 {high} µs"),
            &[("low", &low_us.to_string()), ("high", &high_us.to_string())],
        ),
        Action::Delay { message, by_us } => localize(
            LocalizedText::new("message {name} is delayed by {by} µs", "消息 {name} 推迟 {by} µs"),
            &[("name", &message.to_string()), ("by", &by_us.to_string())],
        ),
        Action::Disk { low_us, high_us, .. } => localize(
            LocalizedText::new("disk writes take {low} to {high} µs", "磁盘写入耗时 {low} 到 {high} µs"),
            &[("low", &low_us.to_string()), ("high", &high_us.to_string())],
        ),
        Action::Wipe(_) => localize(LocalizedText::new("loses its disk", "磁盘数据全部丢失"), &[]),
        Action::Clock { offset_us, rate_ppm, .. } => localize(
            LocalizedText::new(
                "clock off by {offset} µs, rate {rate} ppm",
                "时钟偏移 {offset} µs，速率 {rate} ppm",
            ),
            &[("offset", &offset_us.to_string()), ("rate", &rate_ppm.to_string())],
        ),
        Action::Drop(name) => localize(
            LocalizedText::new("message {name} dropped", "丢弃消息 {name}"),
            &[("name", &name.to_string())],
        ),
        Action::Hold(name) => localize(
            LocalizedText::new("message {name} held", "扣住消息 {name}"),
            &[("name", &name.to_string())],
        ),
        Action::Release(name) => localize(
            LocalizedText::new("message {name} released", "放行消息 {name}"),
            &[("name", &name.to_string())],
        ),
        Action::Deliver(name) => localize(
            LocalizedText::new("message {name} delivered now", "立即送达消息 {name}"),
            &[("name", &name.to_string())],
        ),
        Action::Duplicate(name) => localize(
            LocalizedText::new("message {name} duplicated", "复制消息 {name}"),
            &[("name", &name.to_string())],
        ),
        Action::SetInboxOrder { order, .. } => localize(
            match order {
                InboxOrder::Oldest => LocalizedText::new(
                    "takes what waits in the order in which it came",
                    "按到达先后处理积压的输入",
                ),
                InboxOrder::Timers => LocalizedText::new(
                    "takes timers that ran out before messages that wait",
                    "先处理已到期的定时器，再处理积压的消息",
                ),
                InboxOrder::Messages => LocalizedText::new(
                    "takes messages that wait before timers that ran out",
                    "先处理积压的消息，再处理已到期的定时器",
                ),
            },
            &[],
        ),
        Action::Fire { .. } => localize(LocalizedText::new("timer fired by hand", "手动触发定时器"), &[]),
        Action::FinishWrite(_) => localize(LocalizedText::new("write finished by hand", "手动完成写入"), &[]),
        Action::Pick { value, .. } => localize(
            LocalizedText::new("next choice fixed: {value}", "下一次选择固定为 {value}"),
            &[("value", &value.to_string())],
        ),
        Action::Command { tokens, .. } => {
            localize(LocalizedText::new("command {words}", "命令 {words}"), &[("words", &tokens.join(" "))])
        }
    }
}

fn links_label(links: Links, lang: Lang) -> String {
    match links {
        Links::All => LocalizedText::new("everywhere", "全网").get(lang).to_owned(),
        Links::One { from, to } => format!("{from}→{to}"),
        Links::Zones { from, to } => format!("z{}→z{}", from + 1, to + 1),
    }
}

/// Formats parts per million as an exact percentage.
fn format_percent(parts_ppm: u32) -> String {
    let decimals = format!("{:04}", parts_ppm % 10_000);
    let decimals = decimals.trim_end_matches('0');
    let dot = if decimals.is_empty() { "" } else { "." };
    format!("{}{dot}{decimals} %", parts_ppm / 10_000)
}

/// Describes a latency distribution, such as `exponential, from 1000 µs, mean 4000 µs`.
fn describe_latency(latency: &Latency, lang: Lang) -> String {
    let (low_us, high_us) = (latency.range_us.start, latency.range_us.end);
    let text = match (latency.distribution, low_us == high_us) {
        (_, true) => LocalizedText::new("{low} µs", "{low} µs"),
        (LatencyDistribution::Uniform, _) => LocalizedText::new("{low} to {high} µs", "{low} 到 {high} µs"),
        (LatencyDistribution::Exponential, _) => LocalizedText::new(
            "exponential, from {low} µs, mean {high} µs",
            "指数分布，下限 {low} µs，均值 {high} µs",
        ),
        (LatencyDistribution::HeavyTailed, _) => LocalizedText::new(
            "heavy tail, from {low} µs, mean {high} µs",
            "重尾分布，下限 {low} µs，均值 {high} µs",
        ),
    };
    text.fill(lang, &[("low", &low_us.to_string()), ("high", &high_us.to_string())])
}

fn describe_zone_action(zone: u16, fault: NodeAction, lang: Lang) -> String {
    let zone = format!("z{}", zone + 1);
    let text = match fault {
        NodeAction::Partition { one_way: false } => {
            return LocalizedText::new("cut: {zone} from all others", "切断 {zone} 与其余节点")
                .fill(lang, &[("zone", &zone)]);
        }
        NodeAction::Partition { one_way: true } => {
            return LocalizedText::new("one-way cut: nothing leaves {zone}", "单向切断：{zone} 发不出消息")
                .fill(lang, &[("zone", &zone)]);
        }
        other => describe_action(&other.for_node(faultscope_core::NodeId::server(1)), lang),
    };
    LocalizedText::new("zone {zone}: {what}", "可用区 {zone}：{what}")
        .fill(lang, &[("zone", &zone), ("what", &text)])
}

/// Briefly describes an active fault.
pub fn describe_active_fault(fault: &ActiveFault, lang: Lang) -> String {
    let localize = |text: LocalizedText, key: &str, value: &dyn std::fmt::Display| {
        text.fill(lang, &[(key, &value.to_string())])
    };
    match fault {
        ActiveFault::Partition(cut) => localize(LocalizedText::new("cut {cut}", "切断 {cut}"), "cut", cut),
        ActiveFault::Network => {
            LocalizedText::new("the network is altered", "网络参数被改动").get(lang).to_owned()
        }
        ActiveFault::Link { from, to } => localize(
            LocalizedText::new("link {link} is altered", "链路 {link} 被改动"),
            "link",
            &format_args!("{from}→{to}"),
        ),
        ActiveFault::Held(name) => {
            localize(LocalizedText::new("message {name} is held", "消息 {name} 被扣住"), "name", name)
        }
        ActiveFault::Down(node) => {
            localize(LocalizedText::new("{node} is down", "{node} 已宕机"), "node", node)
        }
        ActiveFault::Paused(node) => {
            localize(LocalizedText::new("{node} is frozen", "{node} 已冻结"), "node", node)
        }
        ActiveFault::Disk(node) => {
            localize(LocalizedText::new("the disk of {node} is altered", "{node} 的磁盘被改动"), "node", node)
        }
        ActiveFault::Clock(node) => {
            localize(LocalizedText::new("the clock of {node} is wrong", "{node} 的时钟不准"), "node", node)
        }
        ActiveFault::Processor(node) => localize(
            LocalizedText::new("the processor of {node} is slow", "{node} 的处理器变慢"),
            "node",
            node,
        ),
        ActiveFault::Lossy => {
            LocalizedText::new("the run's settings lose messages", "运行设置会丢失消息").get(lang).to_owned()
        }
    }
}

/// Describes a syntax error in a run spec, including its position.
pub fn describe_syntax_error(error: &ParseError, lang: Lang) -> String {
    let position = (error.offset + 1).to_string();
    let message = describe_syntax_error_kind(&error.kind, lang);
    LocalizedText::new("character {place}: {what}", "第 {place} 个字符：{what}")
        .fill(lang, &[("place", &position), ("what", &message)])
}

/// Describes a syntax error in a run spec, without its position.
pub fn describe_syntax_error_kind(kind: &ParseErrorKind, lang: Lang) -> String {
    let localize = |text: LocalizedText, values: &[(&str, &str)]| text.fill(lang, values);
    match kind {
        ParseErrorKind::TooLong(limit) => localize(
            LocalizedText::new("the text is longer than {limit} bytes", "文本超过 {limit} 字节"),
            &[("limit", &limit.to_string())],
        ),
        ParseErrorKind::TooManyActions(limit) => localize(
            LocalizedText::new("more than {limit} actions", "动作超过 {limit} 个"),
            &[("limit", &limit.to_string())],
        ),
        ParseErrorKind::TooManyPanels(limit) => localize(
            LocalizedText::new("more than {limit} panels", "面板超过 {limit} 个"),
            &[("limit", &limit.to_string())],
        ),
        ParseErrorKind::TooManySettings(limit) => localize(
            LocalizedText::new("more than {limit} settings", "设置超过 {limit} 个"),
            &[("limit", &limit.to_string())],
        ),
        ParseErrorKind::MissingLab => localize(
            LocalizedText::new(
                "a run begins with lab:variant, a lab and one of its variants",
                "运行文本应以 lab:variant（实验与变体）开头",
            ),
            &[],
        ),
        ParseErrorKind::UnsupportedRevision(found) => localize(
            LocalizedText::new(
                "made with revision {found} of the rules; this version plays revision {known}",
                "由规则的第 {found} 版生成，当前版本只支持第 {known} 版",
            ),
            &[("found", &found.to_string()), ("known", &faultscope_sim::REVISION.to_string())],
        ),
        ParseErrorKind::UnknownField(word) => localize(
            LocalizedText::new(
                "unknown field “{word}”; perhaps a newer version wrote it",
                "无法识别的字段“{word}”，可能由更新的版本写入",
            ),
            &[("word", word)],
        ),
        ParseErrorKind::DuplicateField(word) => {
            localize(LocalizedText::new("“{word}” stands twice", "“{word}”重复出现"), &[("word", word)])
        }
        ParseErrorKind::BadNumber(word) => localize(
            LocalizedText::new("“{word}” is not a number that fits here", "“{word}”不是合适的数字"),
            &[("word", word)],
        ),
        ParseErrorKind::TimeOutOfRange(limit) => localize(
            LocalizedText::new("a time later than {limit} µs", "时间晚于 {limit} µs"),
            &[("limit", &limit.to_string())],
        ),
        ParseErrorKind::UnknownVerb(word, known) => match closest_match(word, known.iter().copied()) {
            Some(suggestion) => localize(
                LocalizedText::new(
                    "unknown action “{word}”; did you mean “{near}”?",
                    "未知动作“{word}”，是否想写“{near}”？",
                ),
                &[("word", word), ("near", suggestion)],
            ),
            None => localize(
                LocalizedText::new(
                    "unknown action “{word}”; known: {known}",
                    "未知动作“{word}”，可用：{known}",
                ),
                &[("word", word), ("known", &known.join(" "))],
            ),
        },
        ParseErrorKind::BadArguments(form) => {
            localize(LocalizedText::new("expected {form}", "应写作 {form}"), &[("form", form)])
        }
    }
}
