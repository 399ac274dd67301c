//! One student's results, in the format of Gradescope's *Autograder Specifications*.

use crate::output;
use crate::prelude::*;

const FILE_NAME: &str = "results.json";

/// The result of one task, which is worth one point.
pub(super) struct Test {
    pub(super) name: String,
    pub(super) score: f64,
    pub(super) output: String,
}

/// Writes `results.json` in the current directory, and prints it. `remarks` concern the whole submission.
pub(super) fn write(tests: &[Test], remarks: &[String], out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    let test_json = |Test { name, score, output }: &Test| json!({"name": name, "score": score, "max_score": 1, "output": output});
    let results = json!({
        "score": tests.iter().map(|test| test.score).sum::<f64>(),
        "output": remarks.join("\n"),
        // Students choose their names and those of their files, so no text may be read as HTML.
        "output_format": "text",
        "test_output_format": "text",
        "tests": Value::from_iter(tests.iter().map(test_json)),
    });
    let text = format!("{results:#}\n");
    output::write_file(FILE_NAME, text.as_bytes())?;
    out.write_all(text.as_bytes())?;
    Ok(CliOutcome::Passed)
}
