//! The sizes of the panes and their stored form.

/// The largest size accepted from storage.
const MAX_SIZE_PX: i32 = 4_000;

/// A resizable region of the lab page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pane {
    /// The lesson column.
    Lesson,
    /// The sidebar.
    Sidebar,
    /// The playback controls, timeline and space-time diagram.
    Timeline,
    /// The replicated log table in the sidebar, sized to its content.
    LogTable,
    /// The selected item's state.
    Inspector,
    /// The properties and their verdicts.
    Verdicts,
    /// The protocol's rules.
    Rules,
    /// The run's statistics.
    Statistics,
    /// The event log, which fills the rest of the sidebar.
    EventLog,
}

/// All panes.
pub const PANES: [Pane; 9] = [
    Pane::Lesson,
    Pane::Sidebar,
    Pane::Timeline,
    Pane::LogTable,
    Pane::Inspector,
    Pane::Verdicts,
    Pane::Rules,
    Pane::Statistics,
    Pane::EventLog,
];

impl Pane {
    /// Returns the pane's CSS class.
    pub const fn class(self) -> &'static str {
        match self {
            Self::Lesson => "lesson-pane",
            Self::Sidebar => "sidebar",
            Self::Timeline => "time-pane",
            Self::LogTable => "log-table",
            Self::Inspector => "inspector",
            Self::Verdicts => "verdicts",
            Self::Rules => "rules",
            Self::Statistics => "statistics",
            Self::EventLog => "events",
        }
    }

    /// Returns the pane's name in a stored layout.
    const fn storage_name(self) -> &'static str {
        match self {
            Self::Lesson => "story",
            Self::Sidebar => "side",
            Self::Timeline => "time",
            Self::LogTable => "logs",
            Self::Inspector => "ins",
            Self::Verdicts => "vers",
            Self::Rules => "rulebook",
            Self::Statistics => "costs",
            Self::EventLog => "events",
        }
    }

    /// Returns whether the pane's size is its width, as opposed to its height.
    pub const fn is_width(self) -> bool {
        matches!(self, Self::Lesson | Self::Sidebar)
    }

    /// Returns whether the pane grows as its splitter moves right or down.
    pub const fn grows_forward(self) -> bool {
        !matches!(self, Self::Sidebar | Self::Timeline)
    }

    /// Returns the minimum and maximum size on a screen of the given size, in pixels.
    pub fn bounds(self, width: i32, height: i32) -> (i32, i32) {
        let (min, max) = match self {
            Self::Lesson => (200, width * 2 / 5),
            Self::Sidebar => (240, width / 2),
            Self::Timeline => (140, height * 2 / 3),
            _ => (72, height - 160),
        };
        (min, max.max(min))
    }
}

/// The user's pane sizes and collapsed panes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PaneLayout {
    /// The sizes of the panes that the user has resized.
    pub sizes_px: Vec<(Pane, i32)>,
    /// The panes that show only their heading.
    pub collapsed: Vec<Pane>,
}

impl Default for PaneLayout {
    /// Collapses the panes that a beginner does not need.
    fn default() -> Self {
        Self { sizes_px: Vec::new(), collapsed: vec![Pane::Rules, Pane::Statistics] }
    }
}

impl PaneLayout {
    /// Parses a stored layout, ignoring invalid entries.
    pub fn parse(text: &str) -> Self {
        let mut layout = Self { collapsed: Vec::new(), ..Self::default() };
        for entry in text.split_ascii_whitespace() {
            let (name, size) = entry.split_once('=').unwrap_or((entry, ""));
            let Some(&pane) = PANES.iter().find(|pane| pane.storage_name() == name) else { continue };
            match size.parse() {
                Ok(size_px) if (1..=MAX_SIZE_PX).contains(&size_px) => layout.set_size(pane, Some(size_px)),
                Err(_) if size.is_empty() && !layout.collapsed.contains(&pane) => layout.collapsed.push(pane),
                _ => {}
            }
        }
        layout
    }

    /// Serialises the layout, as in `side=400 ins=260 rulebook`. A bare name means collapsed.
    pub fn serialize(&self) -> String {
        let sizes = self.sizes_px.iter().map(|(pane, size_px)| format!("{}={size_px}", pane.storage_name()));
        let collapsed = self.collapsed.iter().map(|pane| pane.storage_name().to_owned());
        sizes.chain(collapsed).collect::<Vec<_>>().join(" ")
    }

    /// Sets a pane's size, or restores its default.
    pub fn set_size(&mut self, pane: Pane, size_px: Option<i32>) {
        self.sizes_px.retain(|(other, _)| *other != pane);
        self.sizes_px.extend(size_px.map(|size_px| (pane, size_px)));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn layout_round_trips() {
        let layout = PaneLayout {
            sizes_px: vec![(Pane::Sidebar, 400), (Pane::Inspector, 260)],
            collapsed: vec![Pane::Rules, Pane::EventLog],
        };
        assert_eq!(layout.serialize(), "side=400 ins=260 rulebook events");
        assert_eq!(PaneLayout::parse(&layout.serialize()), layout);
        assert_eq!(PaneLayout::parse(&PaneLayout::default().serialize()), PaneLayout::default());
    }

    #[test]
    fn parse_ignores_invalid_entries() {
        let empty = PaneLayout { sizes_px: Vec::new(), collapsed: Vec::new() };
        for text in ["", "lanes=4", "side=", "side=-4", "side=99999", "side=4px", "<script>", "=4"] {
            let mut expected = empty.clone();
            if text == "side=" {
                expected.collapsed.push(Pane::Sidebar);
            }
            assert_eq!(PaneLayout::parse(text), expected, "{text}");
        }
        assert_eq!(PaneLayout::parse("side=300 side=320").sizes_px, [(Pane::Sidebar, 320)]);
    }
}
