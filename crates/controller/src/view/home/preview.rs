//! Chooses the preview that animates on a device without a mouse.

/// Returns whether this preview is closer to the middle of the window than its neighbours in a list.
pub fn is_centered((top, bottom, height): (f64, f64, f64)) -> bool {
    let middle = f64::midpoint(top, bottom);
    (middle - height / 2.0).abs() <= bottom - top
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_middle_preview_is_centered() {
        assert!(is_centered((350.0, 434.0, 800.0)));
        assert!(!is_centered((20.0, 104.0, 800.0)));
        assert!(!is_centered((700.0, 784.0, 800.0)));
    }
}
