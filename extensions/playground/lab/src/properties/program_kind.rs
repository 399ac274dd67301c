//! The kind of program that a run's settings select.

use std::cell::Cell;

use faultscope_lab::code_setting;
use faultscope_lab::schema::{SettingValue, Settings};
use faultscope_sandbox::Program;

thread_local! {
    /// The latest value of the setting, and its answer. Every frame asks, and decoding a program takes too long for that.
    static LATEST: Cell<(&'static str, bool)> = const { Cell::new(("", false)) };
}

/// Returns whether the program [uses standard input and output](Program::uses_stdio).
pub(crate) fn uses_stdio(settings: &Settings) -> bool {
    let Some(SettingValue::Code(value)) = settings.get(code_setting::KEY) else { return false };
    if LATEST.get().0 != value {
        LATEST.set((value, is_maelstrom_program(value)));
    }
    LATEST.get().1
}

/// Returns whether a value of the code setting is a binary, or JavaScript for Node.js.
pub fn is_maelstrom_program(value: &str) -> bool {
    code_setting::binary_digest(value).is_some()
        || code_setting::decode(value).is_some_and(|source| Program::new(&source).uses_stdio())
}
