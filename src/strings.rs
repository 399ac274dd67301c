//! Localised strings for the diagram, playback controls, timeline and errors. Panels define their own.

use faultscope_framework::lab::i18n::LocalizedText;

pub(crate) const LIST_SEPARATOR: LocalizedText = LocalizedText::new(", ", "，");
/// The accessible name of the diagram's list equivalent.
pub(crate) const DIAGRAM_LIST: LocalizedText =
    LocalizedText::new("The stage as a list of nodes and messages", "舞台内容：节点与消息列表");
pub(crate) const NODES: LocalizedText = LocalizedText::new("Nodes", "节点");
pub(crate) const MESSAGES: LocalizedText = LocalizedText::new("Messages in flight", "传输中的消息");
pub(crate) const MORE_MESSAGES: LocalizedText = LocalizedText::new("and {count} more", "另有 {count} 条");
/// The description of an in-flight message.
pub(crate) const MESSAGE: LocalizedText = LocalizedText::new(
    "{message} from {from} to {to}, arrives in {time}",
    "{from} 发往 {to} 的 {message}，{time} 后到达",
);
/// The description of a message held by the user.
pub(crate) const MESSAGE_HELD: LocalizedText =
    LocalizedText::new("{message} from {from} to {to}, held", "{from} 发往 {to} 的 {message}，已扣住");
/// The description of a message queued at a paused node.
pub(crate) const MESSAGE_WAITING: LocalizedText =
    LocalizedText::new("{message} from {from}, waits at {to}", "{from} 的 {message}，在 {to} 处等待");
pub(crate) const DIAGRAM: LocalizedText = LocalizedText::new("Stage", "舞台");
/// The canvas's accessible name.
pub(crate) const CANVAS_LABEL: LocalizedText =
    LocalizedText::new("Picture of the run: {label}", "运行画面：{label}");
pub(crate) const CANVAS_UNAVAILABLE: LocalizedText = LocalizedText::new(
    "The browser cannot draw the stage here. This list shows the same in words.",
    "浏览器无法绘制舞台，下面的列表以文字呈现同样的内容。",
);
pub(crate) const LEGEND: LocalizedText = LocalizedText::new("Messages", "消息图例");
/// The legend entry for hollow message symbols.
pub(crate) const REPLY: LocalizedText = LocalizedText::new("reply", "应答");

/// The label beside the timeline's bar.
pub(crate) const RUN: LocalizedText = LocalizedText::new("run", "运行");
pub(crate) const MARK_NOTE: LocalizedText = LocalizedText::new("{time}: a note", "{time}：备注");
/// The accessible name of the playback controls.
pub(crate) const PLAYBACK: LocalizedText = LocalizedText::new("Playback", "播放控制");
pub(crate) const PLAY: LocalizedText = LocalizedText::new("Play", "播放");
pub(crate) const PAUSE: LocalizedText = LocalizedText::new("Pause", "暂停");
pub(crate) const STEP_BACK: LocalizedText = LocalizedText::new("Step back", "后退一步");
pub(crate) const STEP_FORWARD: LocalizedText = LocalizedText::new("Step forward", "前进一步");
pub(crate) const TO_START: LocalizedText = LocalizedText::new("To the start", "回到开头");
pub(crate) const SPEED: LocalizedText = LocalizedText::new("Speed", "速度");
/// The spoken form of a speed below real time.
pub(crate) const SPEED_FRACTION: LocalizedText =
    LocalizedText::new("{speed} of real time", "真实时间的 {speed}");
/// The spoken form of a speed at or above real time.
pub(crate) const SPEED_MULTIPLE: LocalizedText =
    LocalizedText::new("{speed} times real time", "真实时间的 {speed} 倍");
/// The heading of the run-to buttons.
pub(crate) const RUN_TO: LocalizedText = LocalizedText::new("Run to", "运行到");
/// The accessible name of a run-to button.
pub(crate) const RUN_TO_NEXT: LocalizedText =
    LocalizedText::new("Run to the next {what}", "运行到下一个{what}");
pub(crate) const MESSAGE_STOP: LocalizedText = LocalizedText::new("message", "消息");
pub(crate) const NOTE_STOP: LocalizedText = LocalizedText::new("note", "标注");
pub(crate) const DECISION_STOP: LocalizedText = LocalizedText::new("decision", "决定");
pub(crate) const VIOLATION_STOP: LocalizedText = LocalizedText::new("broken property", "被违反的性质");
pub(crate) const RULE_STOP: LocalizedText =
    LocalizedText::new("step that follows this rule", "用到这条规则的步骤");
/// The timeline slider's value for screen readers.
pub(crate) const CURSOR_POSITION: LocalizedText =
    LocalizedText::new("step {step} of {all}, {time}", "第 {step} 步，共 {all} 步，{time}");
/// The notice for an unsuccessful forward search.
pub(crate) const NOT_FOUND: LocalizedText =
    LocalizedText::new("No {what} within the next {steps} steps", "接下来的 {steps} 步内没有{what}");
/// The notice for an unsuccessful backward search.
pub(crate) const NOTHING_BEFORE: LocalizedText =
    LocalizedText::new("There is none before this step", "这一步之前没有");
pub(crate) const NO_FAULTS_GENERATED: LocalizedText = LocalizedText::new(
    "No fault was drawn: the variant assumes no faults, or the time was too short",
    "没有抽到故障：该变体不假设任何故障，或持续时间太短",
);
pub(crate) const MORE_STOPS: LocalizedText = LocalizedText::new("more …", "更多……");
pub(crate) const MESSAGE_TO_STOP: LocalizedText =
    LocalizedText::new("message to {node}", "发给 {node} 的消息");
pub(crate) const MESSAGE_FROM_STOP: LocalizedText =
    LocalizedText::new("message from {node}", "{node} 发出的消息");
pub(crate) const STEP_AT_STOP: LocalizedText = LocalizedText::new("step of {node}", "{node} 的步骤");
pub(crate) const RUN_ENDED: LocalizedText =
    LocalizedText::new("Nothing more will happen", "不会再发生任何事");

pub(crate) const TIMELINE: LocalizedText = LocalizedText::new("Timeline", "时间线");
pub(crate) const MARK_ACTION: LocalizedText =
    LocalizedText::new("{time}: {node} {what}", "{time}：{node} {what}");
pub(crate) const MARK_DECISION: LocalizedText = LocalizedText::new("{time}: decision", "{time}：决定");
pub(crate) const MARK_VIOLATION: LocalizedText =
    LocalizedText::new("{time}: {what} is broken", "{time}：{what} 被违反");

/// The accessible name of the phone layout's tab list.
pub(crate) const TABS: LocalizedText = LocalizedText::new("Panels", "面板");
pub(crate) const TAB_LESSON: LocalizedText = LocalizedText::new("Story", "故事");
pub(crate) const TAB_INSPECT: LocalizedText = LocalizedText::new("Inspect", "检查");
pub(crate) const TAB_VERDICTS: LocalizedText = LocalizedText::new("Verdicts", "判定");
pub(crate) const TAB_LOG: LocalizedText = LocalizedText::new("Log", "日志");
pub(crate) const TAB_TIME: LocalizedText = LocalizedText::new("Time", "时间");

/// The screen reader announcement of one step.
pub(crate) const ANNOUNCE_STEP: LocalizedText =
    LocalizedText::new("Step {step}, {time}: {who}{words}", "第 {step} 步，{time}：{who}{words}");
pub(crate) const ANNOUNCE_VIOLATIONS: LocalizedText =
    LocalizedText::new("Broken: {what}.", "被违反：{what}。");
/// The screen reader summary of a playback.
pub(crate) const ANNOUNCE_SUMMARY: LocalizedText =
    LocalizedText::new("Played {count} steps: {what}.", "已播放 {count} 步：{what}。");
pub(crate) const ANNOUNCE_DELIVERED: LocalizedText =
    LocalizedText::new("{count} messages arrived", "送达 {count} 条消息");
pub(crate) const ANNOUNCE_LOST: LocalizedText = LocalizedText::new("{count} lost", "丢失 {count} 条");
pub(crate) const ANNOUNCE_CRASHES: LocalizedText = LocalizedText::new("{count} crashes", "崩溃 {count} 次");
pub(crate) const ANNOUNCE_START: LocalizedText = LocalizedText::new("Start of the run", "运行开始");

/// The heading of the card for a chunk that failed to load.
pub(crate) const LOAD_FAILED: LocalizedText =
    LocalizedText::new("A part of this page did not arrive", "页面的一部分没有加载成功");
pub(crate) const NETWORK_ERROR: LocalizedText = LocalizedText::new(
    "There is no answer from the host. What is on screen stays as it is, and this is tried again when the network is back.",
    "服务器没有响应。当前内容保持不变，网络恢复后会自动重试。",
);
pub(crate) const VERSION_MISMATCH: LocalizedText = LocalizedText::new(
    "What arrived does not belong to this version of the page, and was refused: the site was renewed meanwhile, or the file was \
     damaged on its way. Reload the page; the run on screen is kept in its address.",
    "收到的文件不属于当前版本的页面，已被拒绝：站点可能刚刚更新，或文件在传输中损坏。请重新加载页面；当前运行保存在地址中。",
);
pub(crate) const RETRY: LocalizedText = LocalizedText::new("Try again", "重试");
pub(crate) const RELOAD: LocalizedText = LocalizedText::new("Reload", "重新加载");
pub(crate) const CANNOT_OPEN: LocalizedText =
    LocalizedText::new("This run cannot be opened", "无法打开此运行");
pub(crate) const ACTION_REJECTED: LocalizedText = LocalizedText::new("That cannot be done", "无法执行此操作");
/// The notice that lists what was dropped when reopening a run.
pub(crate) const OMITTED: LocalizedText = LocalizedText::new(
    "Left out, because they do not fit here: {what}",
    "以下内容不适用于此处，已略去：{what}",
);
pub(crate) const HOME: LocalizedText = LocalizedText::new("All labs", "所有实验");
pub(crate) const DISMISS: LocalizedText = LocalizedText::new("Close", "关闭");
/// The notice for a partition line that separates no nodes.
pub(crate) const EMPTY_CUT: LocalizedText =
    LocalizedText::new("All nodes are on the same side of that line", "所有节点都在这条线的同一侧");
/// The document title's suffix for a run that exceeds its variant's assumptions.
pub(crate) const OUTSIDE_ASSUMPTIONS: LocalizedText =
    LocalizedText::new("beyond its assumptions", "超出假设");
pub(crate) const HOME_TITLE: LocalizedText = LocalizedText::new(
    "Faultscope: a laboratory for fault-tolerant systems",
    "Faultscope：容错分布式系统实验室",
);

#[cfg(test)]
mod tests {
    use faultscope_framework::lab::i18n::Lang;

    use super::*;

    #[test]
    fn translations_have_matching_placeholders() {
        let texts = [
            MORE_MESSAGES,
            MESSAGE,
            MESSAGE_HELD,
            MESSAGE_WAITING,
            CANVAS_LABEL,
            SPEED_FRACTION,
            SPEED_MULTIPLE,
        ];
        let more = [
            RUN_TO_NEXT,
            CURSOR_POSITION,
            NOT_FOUND,
            MARK_ACTION,
            MARK_DECISION,
            MARK_VIOLATION,
            ANNOUNCE_STEP,
            OMITTED,
        ];
        for text in texts.into_iter().chain(more) {
            let [first, second] = Lang::ALL.map(|lang| placeholders(text.get(lang)));
            assert_eq!(first, second, "{text:?}");
            assert!(!first.is_empty(), "{text:?}");
        }
    }

    fn placeholders(text: &str) -> Vec<&str> {
        let mut names: Vec<&str> =
            text.split('{').skip(1).filter_map(|part| part.split('}').next()).collect();
        names.sort_unstable();
        names
    }
}
