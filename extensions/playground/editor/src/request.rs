//! The requests that the editor sends to a web worker.

use faultscope_controller::worker::request::LangCode;
use faultscope_lab::i18n::Lang;
use serde::{Deserialize, Serialize};

/// A request about a user's program. It has the same form as [the core's](faultscope_controller::worker::request).
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[expect(missing_docs, reason = "each request's description covers its fields")]
pub enum Request {
    /// Checks a run's user program with one seed, at the fault level with index `level`. Returns JSON with the
    /// cost, the situations and any failure, which is not yet shrunk.
    CheckProgram {
        run: String,
        level: usize,
        seed: u64,
        #[serde(with = "LangCode")]
        lang: Lang,
    },
    /// Shrinks the failure of such a check further, even if another worker has found it. Returns JSON with the progress
    /// in percent, which is 100 only at the end, and the failure if it has changed.
    ShrinkFailure {
        run: String,
        level: usize,
        seed: u64,
        #[serde(with = "LangCode")]
        lang: Lang,
    },
    /// Starts measuring the efficiency of a run's user program, replacing any other measurement.
    OpenMeasurement { run: String },
    /// Simulates more steps. Returns JSON with the progress in percent and, once finished, the report's lines.
    RunMeasurement {
        steps: u64,
        #[serde(with = "LangCode")]
        lang: Lang,
    },
}
