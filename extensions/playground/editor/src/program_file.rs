//! The run in which a user's file with a program opens, and the description of that file.
//!
//! A parameter `code` is the program as a value of the code setting.

use faultscope_framework::run::comparison;
pub use faultscope_lab::code_setting::encode_binary;
use faultscope_lab::{Lab, code_setting};
use faultscope_lesson::import;
use faultscope_sim::RunSpec;
use lab_playground::is_maelstrom_program;

/// The command that builds a Go program for the page.
pub const BUILD_COMMAND: &str = "GOOS=wasip1 GOARCH=wasm go build -o solution.wasm";

/// Returns the run of `link` from its start, with `code` as its program. Returns `None` unless the link is
/// a run of `lab`. The faults are kept only between Maelstrom programs, because the node API has a different cluster.
pub fn replace_program(lab: &Lab, link: &str, code: &str) -> Option<String> {
    let (spec, _) = comparison::parse_link(&import::resolve_link(link).ok()?.0).ok()?;
    let mut spec = RunSpec { cursor: None, panels: Vec::new(), ..spec };
    let old = spec.settings.iter().find(|(key, _)| key == code_setting::KEY);
    if !(old.is_some_and(|(_, old)| is_maelstrom_program(old)) && is_maelstrom_program(code)) {
        spec.actions.clear();
    }
    code_setting::set(&mut spec, code.to_owned());
    (spec.lab == lab.id).then(|| spec.to_string())
}

/// Returns a run without faults in which `code` attempts a challenge.
pub fn first_run(lab: &Lab, variant: &str, code: &str) -> String {
    format!("{}:{variant};r1;s1;{}={code}", lab.id, code_setting::KEY)
}

/// Returns the run for a newly loaded file: the displayed one if it is of `lab`, or else the only challenge that the
/// file's name mentions. Returns `None` if the user must choose the challenge.
pub fn run_for_file(lab: &Lab, displayed: Option<&str>, file_name: &str, code: &str) -> Option<String> {
    displayed.and_then(|link| replace_program(lab, link, code)).or_else(|| {
        let name = file_name.to_ascii_lowercase().replace('_', "-");
        let mut ids = lab.variants.iter().map(|variant| variant.info().id).filter(|id| name.contains(id));
        ids.next().filter(|_| ids.next().is_none()).map(|id| first_run(lab, id, code))
    })
}

/// Formats a file size in decimal units, rounded up.
pub fn format_size(bytes: u64) -> String {
    match (bytes.div_ceil(1_000), bytes.div_ceil(100_000)) {
        (kilobytes @ ..1_000, _) => format!("{kilobytes} kB"),
        (_, tenths) => format!("{}.{} MB", tenths / 10, tenths % 10),
    }
}
