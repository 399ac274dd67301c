//! Localised strings for the space-time panel.

use faultscope_framework::lab::i18n::LocalizedText;

use crate::components::panels::strings::ShortcutGroup;

pub(super) const TITLE: LocalizedText = LocalizedText::new("Space-time", "时空图");
/// The diagram's accessible name.
pub(super) const DIAGRAM: LocalizedText = LocalizedText::new("Space-time diagram", "时空图");
/// The keyboard instructions for screen readers.
pub(super) const KEYBOARD_HELP: LocalizedText = LocalizedText::new(
    "Left and right move along a lane, with Shift along a message; up and down change the lane; Enter goes to the step; \
     plus and minus zoom",
    "左右键沿泳道移动，按住 Shift 则沿消息移动；上下键切换泳道；回车跳到该步骤；加减号缩放",
);
/// The caption when individual steps are shown.
pub(super) const DETAIL_CAPTION: LocalizedText = LocalizedText::new(
    "{steps} steps shown. Point at a step to see what may have caused it.",
    "当前显示 {steps} 步。指向某一步，可看出哪些步骤可能引起它。",
);
/// The caption when only message density is shown.
pub(super) const DENSITY_CAPTION: LocalizedText = LocalizedText::new(
    "{steps} steps shown. The bars show how many messages there are; zoom in to see single ones.",
    "当前显示 {steps} 步：柱高表示消息密度。放大可看到单条消息。",
);
pub(super) const ZOOM_OUT: LocalizedText = LocalizedText::new("Zoom out", "缩小");
pub(super) const ZOOM_IN: LocalizedText = LocalizedText::new("Zoom in", "放大");
pub(super) const ZOOM_TO_FIT: LocalizedText = LocalizedText::new("Whole run", "整个运行");
/// The label of the button that toggles the global-state cut.
pub(super) const TOGGLE_CUT: LocalizedText =
    LocalizedText::new("Cut across the lanes: what all had together", "横穿泳道的割线：看整体当时的状态");
/// The label of the lanes menu.
pub(super) const LANES: LocalizedText = LocalizedText::new("Lanes", "泳道");
pub(super) const SHOW_HIDDEN: LocalizedText =
    LocalizedText::new("{count} hidden, show", "已隐藏 {count} 条，显示");
pub(super) const MOVE_UP: LocalizedText = LocalizedText::new("Move {node} up", "上移 {node}");
pub(super) const MOVE_DOWN: LocalizedText = LocalizedText::new("Move {node} down", "下移 {node}");
/// The accessible name of a lane's display mode selector.
pub(super) const LANE_MODE: LocalizedText = LocalizedText::new("How {node} is shown", "{node} 的显示方式");
pub(super) const LANE_FULL: LocalizedText = LocalizedText::new("shown", "显示");
pub(super) const LANE_THIN: LocalizedText = LocalizedText::new("thin", "折叠");
pub(super) const LANE_HIDDEN: LocalizedText = LocalizedText::new("hidden", "隐藏");
pub(super) const MERGE_CLIENTS: LocalizedText =
    LocalizedText::new("All clients in one lane", "所有客户端合为一条泳道");
pub(super) const RESET: LocalizedText = LocalizedText::new("Restore the original order", "恢复默认排列");
pub(super) const LANE_TOOLTIP: LocalizedText =
    LocalizedText::new("{node}: drag to reorder", "{node}：拖动以调整顺序");
/// The announcement of the focused step's time and causal cone.
pub(super) const ANNOUNCE_FOCUS: LocalizedText = LocalizedText::new("{time}. {cone}", "{time}。{cone}");

/// The timeline and space-time shortcuts, as listed in the help sheet.
pub(crate) const KEY_GROUP: ShortcutGroup = (
    LocalizedText::new("On the timeline and in the space-time diagram", "时间线与时空图中"),
    &[
        (
            &["⇧ ←", "⇧ →"],
            LocalizedText::new(
                "previous mark, next mark; along a message",
                "上一个标记，下一个标记；沿消息移动",
            ),
        ),
        (
            &["←", "→"],
            LocalizedText::new(
                "along a lane: its steps, and what may have caused them",
                "沿泳道逐步移动，并显示可能的起因",
            ),
        ),
        (&["↑", "↓"], LocalizedText::new("the lane above, the lane below", "上一条泳道，下一条泳道")),
        (
            &["+", "−"],
            LocalizedText::new("zoom; so does the wheel with Ctrl", "缩放；也可按住 Ctrl 滚动滚轮"),
        ),
        (&["Enter"], LocalizedText::new("go to the step", "跳到该步骤")),
    ],
);

#[cfg(test)]
mod tests {
    use faultscope_framework::lab::i18n::Lang;

    use super::*;

    #[test]
    fn translations_have_matching_placeholders() {
        for text in [
            DETAIL_CAPTION,
            DENSITY_CAPTION,
            SHOW_HIDDEN,
            MOVE_UP,
            MOVE_DOWN,
            LANE_MODE,
            LANE_TOOLTIP,
            ANNOUNCE_FOCUS,
        ] {
            let placeholders = |lang: Lang| {
                let mut placeholders: Vec<&str> =
                    text.get(lang).split('{').skip(1).filter_map(|part| part.split('}').next()).collect();
                placeholders.sort_unstable();
                placeholders
            };
            assert!(!placeholders(Lang::En).is_empty());
            assert_eq!(placeholders(Lang::En), placeholders(Lang::Zh), "{}", text.get(Lang::En));
        }
    }
}
