//! Semantic colour tokens. `theme.rs` maps them to colours.

/// The semantic colour of a fill or stroke. Each corresponds to a CSS custom property.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ColorToken {
    /// The page background.
    Paper,
    /// The diagram background.
    Sheet,
    /// The background of inset areas and empty slots.
    Sunk,
    /// Primary text and a leader's outline.
    Ink,
    /// Secondary text.
    InkSoft,
    /// The faintest legible text.
    Quiet,
    /// A hairline divider.
    Hair,
    /// A stronger divider.
    Rule,
    /// The border of an interactive control.
    Control,
    /// The accent for the playhead, play button, selection and focus.
    Accent,
    /// Text on `Accent`.
    OnAccent,
    /// A faint tint of `Accent`.
    Wash,
    /// A stronger tint of `Accent`.
    WashStrong,
    /// Partitions, losses, crashes and violations.
    Danger,
    /// A faint tint of `Danger`.
    DangerWash,
    /// Properties that hold or have an example.
    Ok,
    /// Pending or blocked states.
    Warn,
    /// A faint tint of `Warn`.
    WarnWash,
    /// A message kind, 1 to 8. Other values wrap, so 9 is 1 and 0 is 8. Kinds 1 to 4 are drawn as
    /// discs and 5 to 8 as diamonds, so that colour is not the only cue.
    Kind(u8),
    /// The fill of an epoch (term, ballot, generation). Epoch `n` uses tint `(n - 1) mod 8 + 1`; 0 is "no epoch yet".
    Epoch(u64),
    /// The outline and label of an epoch, legible on that epoch's fill.
    EpochInk(u64),
    /// The fill under a crashed node's hatching.
    NodeDown,
    /// Hatching lines.
    Hatch,
    /// The line between two nodes.
    Link,
    /// A small neutral mark, such as a de-emphasised message.
    Dot,
    /// The background of a filled button.
    Key,
    /// Text on `Key`.
    OnKey,
    /// The outline of an owner, such as a server on a hash ring, 1 to 8. Other values wrap like `Kind`.
    Owner(u8),
    /// The opaque fill of an owner's data, under `Ink` text.
    OwnerFill(u8),
    /// An opaque tint of `Ok`.
    OkFill,
    /// An opaque tint of `Warn`.
    WarnFill,
    /// An opaque tint of `Danger`.
    DangerFill,
}

impl ColorToken {
    /// Returns whether messages of this kind are drawn as diamonds (5 to 8) rather than discs (1 to 4).
    #[must_use]
    pub fn kind_is_diamond(kind: u8) -> bool {
        wrap_kind(kind) > 4
    }
}

/// Wraps a kind into 1 to 8.
pub(crate) fn wrap_kind(kind: u8) -> u8 {
    kind.wrapping_sub(1) % 8 + 1
}

/// Returns an epoch's tint, 1 to 8, or `None` for epoch 0.
pub(crate) fn epoch_tint(epoch: u64) -> Option<u8> {
    let zero_based = epoch.checked_sub(1)?;
    Some((zero_based % 8) as u8 + 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kinds_and_epochs_wrap() {
        assert_eq!([0, 1, 8, 9, 16, 255].map(wrap_kind), [8, 1, 8, 1, 8, 7]);
        assert_eq!([0, 1, 8, 9, u64::MAX].map(epoch_tint), [None, Some(1), Some(8), Some(1), Some(7)]);
        assert_eq!([1, 4, 5, 8, 9].map(ColorToken::kind_is_diamond), [false, false, true, true, false]);
    }
}
