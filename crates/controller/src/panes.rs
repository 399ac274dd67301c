//! The sidebar's collapsible panes, and the stored list of those that are collapsed.

/// A collapsible section of the sidebar.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pane {
    /// The protocol's rules.
    Rules,
    /// The run's statistics.
    Statistics,
}

impl Pane {
    const ALL: [Self; 2] = [Self::Rules, Self::Statistics];

    /// Returns the pane's CSS class, which is also its name in storage.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Rules => "rules",
            Self::Statistics => "statistics",
        }
    }
}

/// The panes that show only their heading.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CollapsedPanes(Vec<Pane>);

impl Default for CollapsedPanes {
    /// Collapses the panes that a beginner does not need.
    fn default() -> Self {
        Self(vec![Pane::Rules, Pane::Statistics])
    }
}

impl CollapsedPanes {
    /// Parses a stored list, ignoring unknown names.
    pub fn parse(text: &str) -> Self {
        let is_listed = |pane: &Pane| text.split(' ').any(|name| name == pane.name());
        Self(Pane::ALL.into_iter().filter(is_listed).collect())
    }

    /// Serialises the list, as in `rules statistics`.
    pub fn serialize(&self) -> String {
        self.0.iter().map(|pane| pane.name()).collect::<Vec<_>>().join(" ")
    }

    /// Returns whether a pane is collapsed.
    pub fn contains(&self, pane: Pane) -> bool {
        self.0.contains(&pane)
    }

    /// Collapses or expands a pane.
    pub fn toggle(&mut self, pane: Pane) {
        if self.contains(pane) {
            self.0.retain(|other| *other != pane);
        } else {
            self.0.push(pane);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn layout_round_trips() {
        let mut collapsed = CollapsedPanes::default();
        collapsed.toggle(Pane::Statistics);
        assert_eq!(collapsed.serialize(), "rules");
        assert_eq!(CollapsedPanes::parse(&collapsed.serialize()), collapsed);
    }

    #[test]
    fn parse_ignores_invalid_entries() {
        for text in ["", "lanes", "rules=4", "<script>"] {
            assert_eq!(CollapsedPanes::parse(text).0, [], "{text}");
        }
        assert_eq!(CollapsedPanes::parse("rules lanes rules").0, [Pane::Rules]);
    }
}
