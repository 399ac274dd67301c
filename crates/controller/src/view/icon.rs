//! The names of the icons.

/// The available icons.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Icon {
    /// A mouse pointer.
    Select,
    /// A severed link.
    Cut,
    /// A hatched disc.
    Crash,
    /// Two bars.
    Pause,
    /// A snowflake.
    Freeze,
    /// A sun.
    Thaw,
    /// A message that ends in a cross.
    Drop,
    /// A clock.
    Clock,
    /// A disk.
    Disk,
    /// An arrow curving left.
    Undo,
    /// An arrow curving right.
    Redo,
    /// A circular arrow.
    Replay,
    /// A forking line.
    Branch,
    /// A left-pointing triangle.
    Back,
    /// An anticlockwise arrow.
    Reset,
    /// An arrow to the upper right, for a link that opens another page.
    Open,
    /// A lightning bolt.
    Fault,
    /// Two sliders.
    Settings,
    /// An arrow out of a box.
    Share,
    /// A tick, for a property that holds or a correct variant.
    Check,
    /// A cross, for a violated property or a flawed variant.
    Cross,
    /// A dashed ring, for a pending property.
    Pending,
    /// A filled disc, for a condition that was observed.
    Seen,
    /// A ring, for a condition not yet observed.
    NotYet,
    /// A magnifying glass.
    Search,
    /// A curve between two axes.
    Chart,
    /// A large cross.
    Close,
    /// A link with its two ends joined, for healing a partition.
    Heal,
    /// A clockwise arrow.
    Restart,
    /// A triangle.
    Play,
    /// A disc with a plus.
    Join,
    /// Two sheets.
    Copy,
    /// An arrow above two bars, for holding a message.
    Hold,
    /// An arrow to a bar, for immediate delivery.
    Deliver,
    /// A line that splits in two.
    Duplicate,
    /// A stopwatch, for firing a timer.
    FireTimer,
    /// A node without links.
    Isolate,
    /// A downward chevron.
    ChevronDown,
    /// Three dots.
    More,
    /// A question mark in a ring.
    Help,
    /// A die.
    Seed,
    /// An open book.
    Lesson,
    /// A sheet of paper.
    File,
    /// A minus sign.
    Minus,
    /// A plus sign.
    Plus,
}
