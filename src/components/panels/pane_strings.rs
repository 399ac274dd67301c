//! Localised strings for the side panes, their splitters and run comparison.

use faultscope_framework::lab::i18n::LocalizedText;

/// Defines `LocalizedText` constants, and a list of them for the test below.
macro_rules! strings {
    ($($name:ident: $en:literal, $zh:literal;)*) => {
        $(pub(crate) const $name: LocalizedText = LocalizedText::new($en, $zh);)*
        #[cfg(test)]
        const ALL: &[(&str, LocalizedText)] = &[$((stringify!($name), $name)),*];
    };
}

strings! {
    // Splitters.
    LESSON_WIDTH: "Width of the story", "故事栏宽度";
    SIDE_WIDTH: "Width of the side", "侧栏宽度";
    TIME_HEIGHT: "Height of the timeline", "时间线高度";
    LOGS_HEIGHT: "Height of the table of logs", "日志表高度";
    INSPECTOR_HEIGHT: "Height of the inspector", "检查器高度";
    VERDICTS_HEIGHT: "Height of the verdicts", "判定栏高度";
    RULES_HEIGHT: "Height of the rules", "规则栏高度";
    STATISTICS_HEIGHT: "Height of the statistics", "统计栏高度";
    LOG_HEIGHT: "Height of the log", "日志高度";
    SPLIT_HELP: "Drag, or arrow keys; double click puts back", "拖动或用方向键调整，双击还原";

    // Rules.
    RULES: "Rules", "规则";
    RULES_NOTE: "of the protocol", "协议规则";
    RULE_DISABLED: "Left out. ", "已去掉。";
    DISABLE_RULE: "Leave it out", "去掉这条规则";
    ENABLE_RULE: "Follow it again", "恢复这条规则";
    SHOW_RULE_COUNTEREXAMPLE: "Find what needs it", "看看少了它会怎样";
    RULE_VIOLATION: "Without it a short run breaks “{property}”.", "少了它，只需很短的一次运行就会违反“{property}”。";
    RULE_NO_COUNTEREXAMPLE: "No run is known that breaks without it: random faults in every right variant found none.",
        "尚未发现少了它就会出错的运行：在每个正确变体上用随机故障查找，都没有找到。";
    RULE_NOT_SWITCHABLE: "It names what happens; there is nothing to leave out.", "它只描述发生了什么，没有可以去掉的要求。";
    NEXT_USE: "Run until it is followed next", "运行到下次用到这条规则";
    PREVIOUS_USE: "Back to where it was followed last", "回到上次用到这条规则";
    NEXT_USE_LABEL: "Run until this rule is followed next: {rule}", "运行到下次用到这条规则：{rule}";
    PREVIOUS_USE_LABEL: "Back to where this rule was followed last: {rule}", "回到上次用到这条规则：{rule}";

    // Statistics.
    STATISTICS: "Statistics", "统计";
    UP_TO_STEP: "up to step {step}", "截至第 {step} 步";
    KIND: "message", "消息";
    SENT: "sent", "发送";
    LOST: "lost", "丢失";
    IN_FLIGHT: "on the way", "在途";
    MESSAGES_SENT: "messages sent", "发送消息数";
    MESSAGES_ARRIVED: "messages arrived", "送达消息数";
    MESSAGES_LOST: "messages lost", "丢失消息数";
    MESSAGES_IN_FLIGHT: "messages on the way", "在途消息数";
    ALL_KINDS: "all", "合计";
    NO_MESSAGES: "No message was sent yet.", "尚未发送任何消息。";
    BAR_LABEL: "{sent} sent, {arrived} arrived, {lost} lost, {flying} on the way", "发送 {sent}，送达 {arrived}，丢失 {lost}，在途 {flying}";
    BYTES: "bytes sent", "发送字节数";
    ANSWERED: "commands answered", "已应答命令";
    COUNT_OF_TOTAL: "{part} of {all}", "{part} / {all}";
    MEDIAN: "median latency", "延迟中位数";
    P99: "99 % within", "99% 的延迟不超过";
    AVAILABILITY: "availability", "可用率";
    LONGEST_OUTAGE: "longest silence", "最长无应答";
    WRITES: "disk writes", "写盘次数";
    TIMEOUTS: "timeouts", "超时次数";
    LATENCIES: "Latencies from {low} to {high}, on a log scale", "延迟分布，{low} 到 {high}，对数刻度";
    DEFINITIONS: "How these are counted", "统计口径";
    BYTES_HELP: "Bytes: the bodies of messages in a plain binary encoding. Integers take their own width, the kind of a value one byte, a length four bytes. Headers and compression are not counted.",
        "字节数：消息体的朴素二进制编码，整数按自身宽度，类型标记 1 字节，长度 4 字节；不含报文头，不压缩。";
    LATENCY_HELP: "Latency: from the step that gives a command to the step at which its answer leaves the node, accurate to 1/32.",
        "延迟：从命令发出到应答离开节点的虚拟时间，误差不超过 1/32。";
    AVAILABILITY_HELP: "Availability: of all spans of 100 ms in which a command waited, the share in which at least one was answered.",
        "可用率：在有命令等待的每个 100 ms 区间中，至少应答了一条命令的区间所占的比例。";
    OUTAGE_HELP: "Longest silence: the longest time during which commands were waiting and none was answered.",
        "最长无应答：有命令等待却没有任何应答的最长一段时间。";
    WRITES_HELP: "Disk writes: all writes that nodes asked for, forced or not. Timeouts: timers that ran out.",
        "写盘次数：节点请求的写入，无论是否强制落盘。超时次数：到期的定时器。";

    // Comparison.
    COMPARE: "Compare", "对比";
    COMPARE_WITH: "Compare with", "与之对比";
    COMPARE_NOTE: "Plays the same seed and the same actions a second time, beside the first run.", "用同一个种子和同样的操作再运行一次，并排显示。";
    OTHER_VARIANT: "Another variant", "另一个变体";
    OTHER_SETTING: "Another setting", "另一个设置";
    OTHER_BRANCH: "Another branch", "另一个分支";
    NO_BRANCHES: "There is only one branch. Change something in the past, and there will be two.", "目前只有一个分支；在过去做出操作就会有两个。";
    SETTING: "Setting", "设置项";
    VALUE: "Value", "取值";
    START_COMPARISON: "Compare", "开始对比";
    END_COMPARISON: "End the comparison", "结束对比";
    COMPARISON_TITLE: "{first} against {second}", "{first} 对比 {second}";
    SAME_FAULTS: "same seed, same faults", "种子与故障相同";
    SAME_SEED: "same seed, other actions", "种子相同，操作不同";
    DIVERGED: "They differ after step {step}, at {time}.", "在第 {step} 步之后（{time}）分开。";
    NOT_DIVERGED: "So far every step is the same.", "到目前为止每一步都相同。";
    GO_TO_DIVERGENCE: "Go there", "跳到那里";
    COSTS: "Costs up to {time}", "截至 {time} 的开销";
    SAME_VERDICTS: "No verdict differs.", "判定没有差别。";
    VERDICTS_DIFFER: "Verdicts that differ", "不同的判定";
    NOT_CHECKED: "not checked", "不检查";
    NOT_APPLICABLE: "{second} cannot do this: {what}", "{second} 不支持这个操作：{what}";
    COMPARISON_FAILED: "The second run cannot be opened: {why}", "无法打开第二次运行：{why}";
    COMPARISON_DIAGRAM_LABEL: "Picture of the second run: {label}", "第二次运行的画面：{label}";
    DIVERGENCE_MARK: "the runs differ from step {step} on", "两次运行在第 {step} 步分开";

    // Lessons.
    DONE: "done", "已完成";
    LESSONS_DONE: "{done} of {count} stories done", "已完成 {done} / {count} 个故事";
}

#[cfg(test)]
mod tests {
    use faultscope_framework::lab::i18n::Lang;

    use super::*;

    fn placeholders(text: &str) -> Vec<&str> {
        let parts = text.split('{').skip(1).filter_map(|part| part.split_once('}'));
        let mut names: Vec<&str> = parts.map(|(name, _)| name).collect();
        names.sort_unstable();
        names
    }

    #[test]
    fn translations_have_matching_placeholders() {
        for (name, text) in ALL {
            let (english, chinese) = (text.get(Lang::En), text.get(Lang::Zh));
            assert_eq!(placeholders(english), placeholders(chinese), "{name}");
            assert!(!english.trim().is_empty() && !chinese.trim().is_empty(), "{name}");
            assert!(
                !chinese.contains(", ") && !chinese.ends_with('.'),
                "{name}: Chinese text should use full-width punctuation"
            );
        }
    }
}
