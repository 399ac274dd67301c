//! The run in which a user's compiled program opens, and the description of its file.

use faultscope_framework::run::{comparison, import};
use faultscope_lab::{Lab, code_setting};
use faultscope_sim::RunSpec;

/// The command that builds a Go program for the page.
pub const BUILD_COMMAND: &str = "GOOS=wasip1 GOARCH=wasm go build -o solution.wasm";

/// Returns the run of `link` from its start, with the binary `digest` as its program. Returns `None` unless the link is
/// a run of `lab`. Only another binary's faults are kept, because JavaScript has a different cluster.
pub fn replace_program(lab: &Lab, link: &str, digest: &str) -> Option<String> {
    let (spec, _) = comparison::parse_link(&import::resolve_link(link).ok()?.0).ok()?;
    let mut spec = RunSpec { cursor: None, panels: Vec::new(), ..spec };
    if code_setting::binary_of(&spec).is_none() {
        spec.actions.clear();
    }
    code_setting::set(&mut spec, code_setting::encode_binary(digest));
    (spec.lab == lab.id).then(|| spec.to_string())
}

/// Returns a run without faults in which the binary `digest` attempts a challenge.
pub fn first_run(lab: &Lab, variant: &str, digest: &str) -> String {
    format!("{}:{variant};r1;s1;{}={}", lab.id, code_setting::KEY, code_setting::encode_binary(digest))
}

/// Returns the run for a newly loaded file: the displayed one if it is of `lab`, or else the only challenge that the
/// file's name mentions. Returns `None` if the user must choose the challenge.
pub fn run_for_file(lab: &Lab, displayed: Option<&str>, file_name: &str, digest: &str) -> Option<String> {
    displayed.and_then(|link| replace_program(lab, link, digest)).or_else(|| {
        let name = file_name.to_ascii_lowercase().replace('_', "-");
        let mut ids = lab.variants.iter().map(|variant| variant.info().id).filter(|id| name.contains(id));
        ids.next().filter(|_| ids.next().is_none()).map(|id| first_run(lab, id, digest))
    })
}

/// Formats a file size in decimal units, rounded up.
pub fn format_size(bytes: u64) -> String {
    match (bytes.div_ceil(1_000), bytes.div_ceil(100_000)) {
        (kilobytes @ ..1_000, _) => format!("{kilobytes} kB"),
        (_, tenths) => format!("{}.{} MB", tenths / 10, tenths % 10),
    }
}
