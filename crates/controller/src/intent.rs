//! User intents. Every click, key press and gesture becomes an [`Intent`], and all are handled in one place.

use std::any::Any;
use std::rc::Rc;

use faultscope_core::NodeId;
use faultscope_framework::run::comparison::ComparisonSpec;
use faultscope_framework::run::perspective::Perspective;
use faultscope_framework::run::session::{BranchId, Breakpoint, NodeName};
use faultscope_lab::i18n::Lang;
use faultscope_lab::interaction::Interaction;
use faultscope_sim::{Action, ScheduledAction};

use crate::highlight::Highlight;
use crate::panel_facts::PanelFact;
use crate::panes::Pane;
use crate::view_mode::ViewMode;

/// The item selected in the diagram, a lane or a list.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Selection {
    /// No item.
    #[default]
    Nothing,
    /// A node.
    Node(NodeId),
    /// An in-flight message, by id.
    Message(u64),
}

/// The user's theme preference.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ThemeChoice {
    /// Follows the system colour scheme.
    #[default]
    System,
    /// Always light.
    Light,
    /// Always dark.
    Dark,
}

/// A user request to the lab page.
#[derive(Clone, Debug, PartialEq)]
pub enum Intent {
    /// Starts or pauses playback. In a lesson, plays the next step, or lets time pass in an exercise.
    TogglePlay,
    /// Starts playback, unless a lesson controls it.
    Play,
    /// Pauses playback.
    Pause,
    /// Moves the cursor one step forward.
    StepForward,
    /// Moves the cursor one step back.
    StepBack,
    /// Moves the cursor to a step.
    SeekStep(u64),
    /// Moves the cursor to a virtual time, in microseconds.
    SeekTime(u64),
    /// Moves a clip to a time within its [span](crate::SharedState::clip_span), in microseconds.
    SeekClip(u64),
    /// Runs to the next matching event.
    RunTo(Breakpoint),
    /// Rewinds to the previous matching event.
    RewindTo(Breakpoint),
    /// Runs until a condition given as text.
    RunUntil(String),
    /// Injects random faults from the cursor onwards. The sheet generates them, so that only it downloads that code.
    RandomFaults(Vec<ScheduledAction>),
    /// Switches to, renames or deletes a branch.
    Branch(BranchIntent),
    /// Sets the speed to 10^(n/100) times real time: -300 is 1/1000 and 100 is 10x.
    Speed(i32),
    /// Returns from a chosen speed to pacing by what happens.
    AutomaticSpeed,
    /// Applies an action at the cursor.
    Act(Action),
    /// Applies actions at the cursor and starts playback, so that their effect is seen.
    ActAndPlay(Vec<Action>),
    /// Starts another attempt at the exercise with this move.
    RetryWith(Action),
    /// Presses the button with this index among the lab's controls. If it cannot act yet, the cursor skips ahead until it can.
    Press(usize),
    /// Asks something of the open activity, in a type of its own. See [`Intent::for_activity`].
    ForActivity(ErasedValue),
    /// Replaces *Play* by the activity with this id, or returns to *Play*.
    SwitchActivity(Option<&'static str>),
    /// Uses a hotspot of the diagram or a switch.
    Interact {
        /// The effect.
        interaction: Interaction,
        /// Whether the selection within the picture outlasts a change of the run.
        keeps_selection: bool,
    },
    /// Pauses playback, and sets the selection within the picture, as at the start of a drag.
    PauseAndSelect(Vec<u32>),
    /// Ends a drag that has missed every drop target.
    CancelDrag,
    /// Replaces the run's actions.
    ReplaceActions(Vec<ScheduledAction>),
    /// Undoes the last action.
    Undo,
    /// Redoes the last undone action.
    Redo,
    /// Changes or clears the selection.
    Select(Selection),
    /// Selects an item mentioned elsewhere without opening its popover.
    SelectWithoutPopover(Selection),
    /// Selects the fault tool that the next click or drag applies.
    Tool(Option<Tool>),
    /// Opens another variant from the start, keeping the seed and any actions that still apply.
    Variant(&'static str),
    /// Changes a setting, given as key and value, and restarts with the same actions.
    Setting(&'static str, String),
    /// Changes a setting, given as key and value, and keeps the actions and the cursor's time.
    AdjustSetting(&'static str, String),
    /// Changes the seed.
    Seed(u64),
    /// Opens a run spec.
    Open(String),
    /// Loads a file with a program, given as the browser's `File`, and opens its run.
    OpenProgram(ErasedValue),
    /// Opens an extension's dialog, or closes the open one.
    Dialog(Option<DialogRequest>),
    /// Restarts with the same settings and seed but no actions.
    StartOver,
    /// Returns *Play* to its start, or an embed to the start of its run, clip or lesson.
    Restart,
    /// Opens or closes the lesson recorder.
    Record(bool),
    /// Shows the names that the author has entered in the recorder.
    NodeNames(Vec<NodeName>),
    /// Plays a recorded lesson, given as text, and returns to the recorder afterwards.
    PreviewLesson(String),
    /// Sets or clears the lesson name in the document title.
    Title(Option<String>),
    /// Changes the language.
    Lang(Lang),
    /// Changes the theme.
    Theme(ThemeChoice),
    /// Changes the set of visible panels.
    SetViewMode(ViewMode),
    /// Unfolds or folds the rarer controls beside the timeline, such as the speed and the fault tools.
    ShowMoreControls(bool),
    /// Opens an overlay, or closes the current one.
    Overlay(Option<Overlay>),
    /// Updates the URL and the timeline after a timeline drag ended.
    ViewChanged,
    /// Opens the *Inspect* drawer at this tab.
    Tab(Tab),
    /// Opens or navigates a lesson.
    Lesson(LessonIntent),
    /// Plays a puzzle, or a run that goes step by step.
    Puzzle(PuzzleIntent),
    /// Opens a run spec and animates it up to its cursor.
    OpenAndPlay(String),
    /// Opens a run spec of the same lab, simulates it up to its cursor, and moves back to the step, if one is given. A run
    /// with neither plays from the start.
    ShowRunAt(String, Option<u64>),
    /// Plays the displayed run from the start with another program, given as the value of the code setting.
    RunProgram(String),
    /// Highlights an item wherever it appears, or clears the highlight.
    Highlight(Highlight),
    /// Marks the steps cited by an explanation in the space-time diagram.
    MarkSteps(Vec<u64>),
    /// The causes of the property with this id are being listed, or none are.
    Explain(Option<&'static str>),
    /// Records a choice within a tab of *Inspect*, or that it has been taken back.
    SetPanelFact(PanelFact, Option<Vec<u64>>),
    /// Collapses or expands a side pane.
    TogglePane(Pane),
    /// Reports that a panel has loaded or unfolded, which may change the layout.
    PanelLoaded,
    /// Shows a notice, such as the reason why a button cannot be used.
    Notify(String),
    /// Changes how the run is looked at, and likewise any run beside it.
    Perspective(Perspective),
    /// Starts or ends a side-by-side comparison.
    Compare(Option<ComparisonSpec>),
}

impl Intent {
    /// Wraps a request that only one activity understands.
    pub fn for_activity(request: impl Any) -> Self {
        Self::ForActivity(ErasedValue(Rc::new(request)))
    }

    /// Returns the request that [`Self::for_activity`] has wrapped, if it is a `T`.
    pub fn activity_request<T: Any>(&self) -> Option<&T> {
        match self {
            Self::ForActivity(request) => request.0.downcast_ref(),
            _ => None,
        }
    }
}

/// A request for an extension's dialog.
#[derive(Clone, Debug, PartialEq)]
pub struct DialogRequest {
    /// The id under which the page lists the dialog.
    pub id: &'static str,
    /// What it shows, as a type that the extension defines.
    pub input: ErasedValue,
}

/// A value that is compared by identity. Its type is erased because this crate does not know it: it
/// belongs to the browser, an extension or an activity.
#[derive(Clone, Debug)]
pub struct ErasedValue(pub Rc<dyn Any>);

impl PartialEq for ErasedValue {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

/// A lesson navigation request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LessonIntent {
    /// Opens the lab's lesson with this id, or the walkthrough of its variant's counterexample.
    Open(&'static str),
    /// Plays a solution to the goal.
    Solve,
    /// Lets time pass in an exercise, up to the next point at which the learner may act.
    Wait,
    /// Returns to the start of the exercise.
    Retry,
    /// Shows the exercise's next hint.
    ShowHint,
    /// Gives up and reveals the hidden diagram.
    RevealDiagram,
    /// Cuts a wait short: finishes an event, starts the next beat, or plays the next step. After the
    /// last step, ends the lesson. While a question awaits its answer, only leads to its options.
    Next,
    /// Replays the current step.
    Replay,
    /// Plays the step with this zero-based index.
    GoTo(usize),
    /// Pauses at the previous beat. From a step's first, acts like [`Self::PreviousStep`].
    Back,
    /// Returns to the end of the previous step, or leaves the lesson from the first one.
    PreviousStep,
    /// Chooses an answer by index and checks it.
    Choose(usize),
    /// Reveals the answer to the open question, which forfeits it. Nothing else does so.
    RevealAnswers,
    /// Leaves the lesson and keeps the run.
    Leave,
}

/// A request that only a run that goes step by step has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PuzzleIntent {
    /// Goes to the position after this many moves. The later ones stay until another is made.
    GoTo(usize),
    /// Shows the idea at first, and then a move.
    Hint,
    /// Delivers a message, or shows a node's moves.
    Tap(Selection),
    /// Switches whether the next tap on a message drops it.
    ToggleDrop,
    /// Switches whether the next tap on a message duplicates it.
    ToggleDuplicate,
    /// Goes to the end of the moves that the page is making by itself.
    Skip,
    /// Shows the winning moves under the real rule, or the user's own run again.
    ToggleReplay,
}

/// An operation on a branch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BranchIntent {
    /// Makes the branch current.
    Switch(BranchId),
    /// Renames the branch. An empty string clears the name.
    Rename(BranchId, String),
    /// Deletes the branch.
    Delete(BranchId),
}

/// A fault injection tool.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tool {
    /// Partitions the network along a drawn line.
    Cut,
    /// Crashes or restarts the clicked node.
    Crash,
    /// Pauses or resumes the clicked node.
    Pause,
    /// Drops the clicked message.
    Drop,
}

/// A dialog displayed over the page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Overlay {
    /// The settings of the variant, the network and the disks.
    Settings,
    /// The forms for all fault types.
    Faults,
    /// The search for a counterexample.
    Search,
    /// The lab's experiments, with the index of the selected one.
    Experiments(u8),
    /// The branches of the run.
    Branches,
    /// The choice of a run to compare with.
    Compare,
    /// The form for a run-until condition.
    RunUntil,
    /// The keyboard shortcuts.
    Shortcuts,
    /// The diagram's legend.
    Legend,
    /// The links, embed snippets and downloads for sharing the run.
    Share,
    /// The description of the lab and its variant, and the list of experiments.
    About,
    /// The lab's variants.
    Variants,
    /// The actions for the selection, as a sheet that takes the focus.
    Actions,
}

/// A tab of *Inspect*.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Tab {
    /// The properties and their verdicts.
    #[default]
    Properties,
    /// The state of a node or message, and the form for commands.
    Node,
    /// The event log, the rules and the statistics.
    Events,
    /// The space-time diagram.
    SpaceTime,
}

impl Tab {
    /// All tabs, in display order.
    pub const ALL: [Self; 4] = [Self::Properties, Self::Node, Self::Events, Self::SpaceTime];

    /// Returns the tab's name in links and style sheets.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Properties => "properties",
            Self::Node => "node",
            Self::Events => "events",
            Self::SpaceTime => "spacetime",
        }
    }

    /// Returns the choices that can be made within it.
    pub(crate) const fn facts(self) -> &'static [PanelFact] {
        match self {
            Self::Properties | Self::Node => &[],
            Self::Events => &[PanelFact::LogKind, PanelFact::LogNode, PanelFact::LogText],
            Self::SpaceTime => &[PanelFact::Window, PanelFact::Cut],
        }
    }
}
