//! Chooses the controls of a lab that stay in view where only one row fits.

use faultscope_lab::control::{Control, ControlKind};

/// Returns the indexes of the controls in the row, and of the rest, both ascending.
///
/// The row has the first two buttons and the last, which is usually *Heal*. If there are fewer than three, it
/// also has the first of the other controls, which are too wide for a second.
pub fn split(controls: &[Control]) -> (Vec<usize>, Vec<usize>) {
    let is_button = |index: &usize| matches!(controls[*index].kind, ControlKind::Button(_));
    let mut row: Vec<usize> = (0..controls.len()).filter(is_button).collect();
    match row[..] {
        [first, second, .., last] => row = vec![first, second, last],
        _ => row.extend((0..controls.len()).find(|index| !is_button(index))),
    }
    (0..controls.len()).partition(|index| row.contains(index))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn row_has_at_most_three_controls() {
        let control = |kind| match kind {
            'b' => Control::button("button", Control::HEAL_LABEL, None),
            _ => Control::slider("size", Control::HEAL_LABEL, "size", [1, 2]),
        };
        for (kinds, row, rest) in [
            ("bbbb", vec![0, 1, 3], vec![2]),
            ("sbbb", vec![1, 2, 3], vec![0]),
            ("bbss", vec![0, 1, 2], vec![3]),
            ("sssb", vec![0, 3], vec![1, 2]),
            ("", vec![], vec![]),
        ] {
            assert_eq!(split(&Vec::from_iter(kinds.chars().map(control))), (row, rest), "{kinds}");
        }
    }
}
