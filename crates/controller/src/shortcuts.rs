//! The lab page's key map.

/// A command bound to a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shortcut {
    /// Starts or pauses playback.
    TogglePlay,
    /// Seeks to the previous step.
    StepBack,
    /// Seeks to the next step.
    StepForward,
    /// Seeks to the start.
    Start,
    /// Seeks to the last simulated step.
    End,
    /// Lowers the playback speed.
    Slower,
    /// Raises the playback speed.
    Faster,
    /// Crashes or restarts the selected node, or selects the crash tool.
    Crash,
    /// Pauses or resumes the selected node, or selects the pause tool.
    PauseNode,
    /// Toggles the partition tool.
    Cut,
    /// Drops the selected message, or selects the drop tool.
    Drop,
    /// Deselects the current tool.
    Select,
    /// Heals all partitions.
    Heal,
    /// Opens the fault forms.
    Faults,
    /// Opens the counterexample search.
    Search,
    /// Opens the lab's experiments.
    Experiments,
    /// Opens the comparison dialog.
    Compare,
    /// Seeks to the inspected node's previous step.
    NodeStepBack,
    /// Seeks to the inspected node's next step.
    NodeStepForward,
    /// Opens the branch list.
    Branches,
    /// Opens the run-until dialog.
    RunUntil,
    /// Undoes the last edit.
    Undo,
    /// Redoes the last undone edit.
    Redo,
    /// Selects the next node.
    NextNode,
    /// Selects the previous node.
    PreviousNode,
    /// Selects the next in-flight message.
    NextMessage,
    /// Selects the previous in-flight message.
    PreviousMessage,
    /// Opens the actions for the selection.
    Actions,
    /// Toggles presentation mode.
    Presentation,
    /// Goes to the previous lesson step.
    LessonBack,
    /// Goes to the next lesson step. Bound to the key that presentation remotes send.
    LessonNext,
    /// Opens the list of shortcuts.
    Help,
    /// Closes the overlay, or clears the tool or selection.
    Escape,
}

/// The modifiers of a pressed key.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Modifiers {
    /// Control, or Command on a Mac.
    pub command: bool,
    /// Alt, or Option on a Mac.
    pub alt: bool,
    /// Shift.
    pub shift: bool,
}

/// Returns the shortcut bound to a key and modifiers.
pub fn lookup(name: &str, modifiers: Modifiers) -> Option<Shortcut> {
    let Modifiers { command, alt, shift } = modifiers;
    // Letters match in either case; named keys match exactly.
    let name = if name.chars().count() == 1 { name.to_ascii_lowercase() } else { name.to_owned() };
    // The browser keeps every key with Alt, and every key with Control except those for undo and redo.
    if alt {
        return None;
    }
    if command {
        return match (name.as_str(), shift) {
            ("z", false) => Some(Shortcut::Undo),
            ("z", true) | ("y", false) => Some(Shortcut::Redo),
            _ => None,
        };
    }
    match (name.as_str(), shift) {
        (" ", false) => Some(Shortcut::TogglePlay),
        ("ArrowLeft", false) => Some(Shortcut::StepBack),
        ("ArrowRight", false) => Some(Shortcut::StepForward),
        ("Home", false) => Some(Shortcut::Start),
        ("End", false) => Some(Shortcut::End),
        ("[", _) => Some(Shortcut::Slower),
        ("]", _) => Some(Shortcut::Faster),
        ("c", false) => Some(Shortcut::Crash),
        ("p", false) => Some(Shortcut::PauseNode),
        ("x", false) => Some(Shortcut::Cut),
        ("d", false) => Some(Shortcut::Drop),
        ("h", false) => Some(Shortcut::Heal),
        ("f", false) => Some(Shortcut::Faults),
        ("g", false) => Some(Shortcut::Branches),
        ("r", false) => Some(Shortcut::RunUntil),
        ("s", false) => Some(Shortcut::Search),
        ("e", false) => Some(Shortcut::Experiments),
        ("=", _) => Some(Shortcut::Compare),
        (",", false) => Some(Shortcut::NodeStepBack),
        (".", false) => Some(Shortcut::NodeStepForward),
        ("v", false) => Some(Shortcut::Select),
        ("u", false) => Some(Shortcut::Undo),
        ("u", true) => Some(Shortcut::Redo),
        ("n", false) => Some(Shortcut::NextNode),
        ("b", false) => Some(Shortcut::PreviousNode),
        ("m", false) => Some(Shortcut::NextMessage),
        ("m", true) => Some(Shortcut::PreviousMessage),
        ("a", false) => Some(Shortcut::Actions),
        ("w", false) => Some(Shortcut::Presentation),
        ("PageUp", false) => Some(Shortcut::LessonBack),
        ("PageDown", false) => Some(Shortcut::LessonNext),
        ("?", _) => Some(Shortcut::Help),
        ("Escape", _) => Some(Shortcut::Escape),
        _ => None,
    }
}

impl Shortcut {
    /// Returns whether the shortcut works during an on-call exercise. The others would reveal or alter the
    /// hidden system.
    pub(crate) const fn is_available_on_call(self) -> bool {
        matches!(
            self,
            Self::TogglePlay
                | Self::StepBack
                | Self::StepForward
                | Self::Slower
                | Self::Faster
                | Self::Undo
                | Self::Redo
                | Self::Presentation
                | Self::LessonBack
                | Self::LessonNext
                | Self::Help
                | Self::Escape
        )
    }

    /// Returns whether the shortcut belongs to a sheet or view that an embed does not have.
    pub(crate) const fn needs_full_page(self) -> bool {
        matches!(
            self,
            Self::Faults
                | Self::Branches
                | Self::RunUntil
                | Self::Search
                | Self::Compare
                | Self::Experiments
                | Self::NodeStepBack
                | Self::NodeStepForward
                | Self::Presentation
                | Self::Help
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn assert_binding(chord: &str, expected: Option<Shortcut>) {
        let mut parts: Vec<&str> = chord.split('-').collect();
        let name = parts.pop().unwrap();
        let has = |modifier| parts.contains(&modifier);
        let modifiers = Modifiers { command: has("ctrl"), alt: has("alt"), shift: has("shift") };
        assert_eq!(lookup(name, modifiers), expected, "{chord}");
    }

    #[test]
    fn keys_map_to_shortcuts() {
        for (chord, expected) in [
            (" ", Shortcut::TogglePlay),
            ("ArrowLeft", Shortcut::StepBack),
            ("ArrowRight", Shortcut::StepForward),
            ("Home", Shortcut::Start),
            ("End", Shortcut::End),
            ("[", Shortcut::Slower),
            ("]", Shortcut::Faster),
            ("c", Shortcut::Crash),
            ("C", Shortcut::Crash),
            ("p", Shortcut::PauseNode),
            ("x", Shortcut::Cut),
            ("d", Shortcut::Drop),
            ("h", Shortcut::Heal),
            ("v", Shortcut::Select),
            ("u", Shortcut::Undo),
            ("shift-U", Shortcut::Redo),
            ("ctrl-z", Shortcut::Undo),
            ("ctrl-shift-Z", Shortcut::Redo),
            ("ctrl-y", Shortcut::Redo),
            ("n", Shortcut::NextNode),
            ("b", Shortcut::PreviousNode),
            ("m", Shortcut::NextMessage),
            ("shift-M", Shortcut::PreviousMessage),
            ("a", Shortcut::Actions),
            ("w", Shortcut::Presentation),
            ("PageDown", Shortcut::LessonNext),
            ("shift-?", Shortcut::Help),
            ("Escape", Shortcut::Escape),
            ("=", Shortcut::Compare),
            ("shift-=", Shortcut::Compare),
            (",", Shortcut::NodeStepBack),
            (".", Shortcut::NodeStepForward),
        ] {
            assert_binding(chord, Some(expected));
        }
    }

    #[test]
    fn browser_shortcuts_are_not_captured() {
        for chord in
            ["ctrl-c", "ctrl-p", "ctrl-x", "ctrl-d", "ctrl-h", "ctrl-n", "alt-ArrowLeft", "ctrl-Home"]
        {
            assert_binding(chord, None);
        }
        for chord in ["alt-z", "ctrl-alt-z", "ctrl-u", "ArrowUp", "Tab", "F5", "q", "Enter", ""] {
            assert_binding(chord, None);
        }
    }
}
