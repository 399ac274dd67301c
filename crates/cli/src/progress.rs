//! A progress bar on stderr, hidden when stderr is not a terminal.

use indicatif::{ProgressBar, ProgressStyle};

/// Creates a labelled progress bar with `length` units.
pub(crate) fn bar(length: u64, label: &'static str) -> ProgressBar {
    let bar = ProgressBar::new(length).with_message(label);
    match ProgressStyle::with_template("{msg} {wide_bar} {percent}% {eta}") {
        Ok(style) => bar.with_style(style),
        // The default style is an acceptable fallback.
        Err(_) => bar,
    }
}
