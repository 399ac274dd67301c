//! The keyboard shortcut reference.

use super::PanelProps;
use super::sheet::Sheet;
use crate::prelude::*;

/// A titled group of shortcuts, each with its keys and description.
type ShortcutGroup = (LocalizedText, &'static [(&'static [&'static str], LocalizedText)]);

/// The lab page's shortcuts, as listed in the help sheet.
const SHORTCUT_GROUPS: [ShortcutGroup; 4] = [
    (
        strings::KEY_GROUP_TIME,
        &[
            (&["Space"], strings::KEY_PLAY),
            (&["←", "→"], strings::KEY_STEP),
            (&["Page ↑", "Page ↓"], strings::KEY_LESSON_STEP),
            (&["W"], strings::KEY_PRESENTATION),
            (&["Home", "End"], strings::KEY_START_END),
            (&["[", "]"], strings::KEY_SPEED),
            (&[",", "."], strings::KEY_NODE_STEP),
        ],
    ),
    (
        strings::KEY_GROUP_SPACETIME,
        &[
            (&["⇧ ←", "⇧ →"], strings::KEY_MARK),
            (&["←", "→"], strings::KEY_LANE_STEP),
            (&["↑", "↓"], strings::KEY_LANE),
            (&["+", "−"], strings::KEY_ZOOM),
            (&["Enter"], strings::KEY_SEEK),
        ],
    ),
    (
        strings::KEY_GROUP_SELECTION,
        &[
            (&["N", "B"], strings::KEY_SELECT_NODE),
            (&["M", "⇧ M"], strings::KEY_SELECT_MESSAGE),
            (&["A"], strings::KEY_ACTIONS),
            (&["C"], strings::KEY_CRASH),
            (&["P"], strings::KEY_PAUSE),
            (&["D"], strings::KEY_DROP),
            (&["X"], strings::KEY_CUT),
            (&["V"], strings::KEY_SELECT_TOOL),
        ],
    ),
    (
        strings::KEY_GROUP_RUN,
        &[
            (&["H"], strings::KEY_HEAL),
            (&["F"], strings::KEY_FAULTS),
            (&["G"], strings::KEY_BRANCHES),
            (&["R"], strings::KEY_RUN_UNTIL),
            (&["S"], strings::KEY_SEARCH),
            (&["E"], strings::KEY_EXPERIMENTS),
            (&["="], strings::KEY_COMPARE),
            (&["U"], strings::KEY_UNDO),
            (&["⇧ U"], strings::KEY_REDO),
            (&["?"], strings::KEY_HELP),
            (&["Esc"], strings::KEY_CLOSE),
        ],
    ),
];

/// The sheet that lists all shortcuts.
#[component]
pub(crate) fn ShortcutsSheet(props: &PanelProps) -> Html {
    let lang = props.lang;
    let row = |(keys, text): &(&'static [&'static str], LocalizedText)| {
        html! {
            <div class="row">
                <dt>{ for keys.iter().map(|key| html! { <kbd>{ *key }</kbd> }) }</dt>
                <dd>{ text.get(lang) }</dd>
            </div>
        }
    };
    html! {
        <Sheet title={strings::SHORTCUTS.get(lang)} class="shortcuts" {lang} on_intent={props.on_intent.clone()}>
            {
                for SHORTCUT_GROUPS.iter().map(|(title, keys)| html! {
                    <>
                        <h3 class="label">{ title.get(lang) }</h3>
                        <dl>{ for keys.iter().map(row) }</dl>
                    </>
                })
            }
            <p class="note">{ strings::SHORTCUTS_NOTE.get(lang) }</p>
        </Sheet>
    }
}
