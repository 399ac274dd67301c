//! Grades a student's program for a challenge of the playground.

use faultscope_assignment::program::describe_result;
use faultscope_editor::binary;
use faultscope_framework::run::link;
use faultscope_lab::code_setting;
use faultscope_lesson::import;
use faultscope_practice::text::Localize;
use faultscope_program_check::{DEFAULT_DURATION_US, FaultLevel};

use super::links;
use crate::extensions::playground::file::{encode_source, is_javascript, load_binary};
use crate::extensions::playground::levels::{LevelReport, plan};
use crate::input::read_bytes;
use crate::prelude::*;
use crate::strings;

/// Returns the run spec of a goal that names a coding task as `LAB:VARIANT`, with optional settings.
pub(super) fn challenge_spec(goal: &str) -> Option<RunSpec> {
    goal.parse().ok().filter(is_coding_task)
}

fn is_coding_task(spec: &RunSpec) -> bool {
    faultscope_catalogue::lab(&spec.lab).and_then(|lab| lab.variant(&spec.variant)?.coding_task()).is_some()
}

/// Grades a file with a program, or with a link that carries one. Returns the result and its reason.
pub(super) fn grade(
    goal: &RunSpec,
    path: &Path,
    hardest: Option<FaultLevel>,
    lang: Lang,
) -> Result<(&'static str, String), String> {
    let mut spec = goal.clone();
    match read_submission(path, lang)? {
        Submitted::Program(value) => code_setting::set(&mut spec, value),
        Submitted::Refused(reason) => return Ok(("refused", reason)),
    }
    let session =
        faultscope_catalogue::open_at_start(&spec.to_string()).map_err(|error| error.message(lang))?;
    let plan = plan(&session);
    let hardest = hardest.unwrap_or(plan.last_required);
    for &level in plan.levels_through(hardest) {
        let report = LevelReport::new(&session, level, 0..plan.seeds, DEFAULT_DURATION_US);
        if !report.has_passed() {
            let reason = report.reason(&session, lang).to_text();
            return Ok((
                "missed",
                describe_result(plan.title(level, lang).to_text(), Some(reason)).localize(lang),
            ));
        }
    }
    Ok(("reached", describe_result(plan.title(hardest, lang).to_text(), None).localize(lang)))
}

/// What a file that was submitted for grading contains.
enum Submitted {
    /// A program, as the value of the `code` setting.
    Program(String),
    /// A link without a program that can be graded, and the reason.
    Refused(String),
}

/// Reads a file with a program, or with a link that carries one.
fn read_submission(path: &Path, lang: Lang) -> Result<Submitted, String> {
    let bytes = read_bytes(path, binary::MAX_BYTES as u64).map_err(|error| error.to_string())?;
    if !is_javascript(path, &bytes) {
        return load_binary(bytes, lang).map(Submitted::Program);
    }
    let linked = match linked_run(path, &bytes, lang) {
        Some(run) => run?,
        None => {
            import::check_size(bytes.len() as u64).map_err(|error| error.message(lang))?;
            let text = String::from_utf8(bytes).map_err(|error| error.to_string())?;
            return encode_source(&text, lang).map(Submitted::Program);
        }
    };
    // Only the program is taken from a link, so that its settings cannot make the task easier. A digest is refused even
    // if its binary is loaded, because that would be another student's.
    let reason =
        code_setting::binary_of(&linked).map_or(strings::PROGRAM_NOT_OWN, |_| strings::PROGRAM_ONLY_NAMED);
    let value = linked.settings.into_iter().find(|(key, _)| key == code_setting::KEY);
    match value.and_then(|(_, value)| code_setting::decode(&value)) {
        Some(source) => encode_source(&source, lang).map(Submitted::Program),
        None => Ok(Submitted::Refused(reason.get(lang).to_owned())),
    }
}

/// Returns the run that a file links to, unless the file is a program, whose comments may also have links.
fn linked_run(path: &Path, bytes: &[u8], lang: Lang) -> Option<Result<RunSpec, String>> {
    let text = String::from_utf8_lossy(bytes);
    if let Some(run) = import::spec_from_text(&text).ok().and_then(|text| link::decode_link(&text).ok()) {
        return links::find_run(bytes, lang).or(Some(Ok(run)));
    }
    let has_code = text.contains("onMessage") && text.contains('{') && text.contains("export");
    if has_code || binary::is_script(&path.to_string_lossy()) { None } else { links::find_run(bytes, lang) }
}
