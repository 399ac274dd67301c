//! Requests to the web worker, sent as JSON such as `{"seek":{"step":10}}`.
//!
//! Only the worker's chunk deserialises them. It answers each with a [`Response`].

use faultscope_lab::i18n::Lang;
use serde::{Deserialize, Serialize};

/// The text that a request returns, or the reason why it failed. It is sent as `{"Ok":TEXT}` or `{"Err":REASON}`.
pub type Response = Result<String, String>;

/// A request to the worker. Fingerprints in responses are hexadecimal.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[expect(missing_docs, reason = "each request's description covers its fields")]
pub enum Request {
    /// Simulates a run and returns `STEPS_PLAYED FINGERPRINT`.
    Fingerprint { run: String, steps: u64 },
    /// Returns one `SEED STEPS_PLAYED FINGERPRINT` line per seed.
    Fingerprints(SeedRange),
    /// Runs a workload for some simulated seconds and returns `STEPS_PLAYED MESSAGES_SENT FINGERPRINT`.
    Bench { workload: String, seconds: u64, with_properties: bool },
    /// Runs a workload, stores it in place of the previous one and returns
    /// `STEPS_PLAYED SNAPSHOTS FINGERPRINT`.
    StoreRun { workload: String, steps: u64 },
    /// Seeks in the stored run and returns `STEP FINGERPRINT`.
    Seek { step: u64 },
    /// Starts a search, replacing any other. Returns its id and progress as JSON.
    OpenSearch(SearchOptions),
    /// Explores about `states` more states and returns the progress.
    RunSearch { id: u64, states: u64 },
    /// Stops a search, keeping its results, and returns the progress.
    StopSearch { id: u64 },
    /// Returns a search's results as JSON.
    SearchResult {
        id: u64,
        #[serde(with = "LangCode")]
        lang: Lang,
    },
    /// Returns a [`Hint`](faultscope_lesson::puzzle::Hint) for the moves of `run`, given the text of the puzzle's file.
    Hint { run: String, puzzle: String },
    /// Checks a puzzle's file against its lab's [names](faultscope_lesson::puzzle::names). Returns `null`, or fails.
    CheckPuzzle {
        lab: String,
        puzzle: String,
        names: String,
        #[serde(with = "LangCode")]
        lang: Lang,
    },
    /// Starts an experiment, replacing any other. Returns the completed and total trial counts as JSON.
    OpenExperiment(ExperimentOptions),
    /// Runs more trials and returns the counts.
    RunExperiment { trials: u64 },
    /// Returns the results so far as table rows and a chart.
    ExperimentResult {
        width_px: u64,
        #[serde(with = "LangCode")]
        lang: Lang,
    },
    /// Starts finding the causes of a violation, and discards the analyses of other runs.
    OpenAnalysis { run: String, property: String, until_us: u64 },
    /// Performs more replays. Returns JSON with their count and, once finished, each cause with its step.
    RunAnalysis {
        property: String,
        replays: u32,
        #[serde(with = "LangCode")]
        lang: Lang,
    },
}

/// The form of a [`Lang`] in a request, for `#[serde(with)]`.
#[derive(Serialize, Deserialize)]
#[serde(remote = "Lang", rename_all = "lowercase")]
pub enum LangCode {
    /// English.
    En,
    /// Chinese.
    Zh,
}

/// An inclusive range of seeds to simulate for one variant.
#[derive(Debug, Serialize, Deserialize)]
pub struct SeedRange {
    /// The variant, as `LAB:VARIANT`.
    pub variant: String,
    /// The first seed.
    pub first: u64,
    /// The last seed.
    pub last: u64,
    /// The number of steps to simulate per seed.
    pub steps: u64,
    /// Whether to inject random faults from the variant's fault model.
    pub with_faults: bool,
}

/// The starting point and bounds of a search.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct SearchOptions {
    /// The run at whose cursor the search starts.
    pub run: String,
    /// Whether to start from the variant's scenario instead or, if it has none, shortly before the violation in its
    /// stored counterexample.
    pub from_preset: bool,
    /// The key and unvalidated value of each bound, such as `depth` and `any`.
    pub bounds: Vec<(String, String)>,
    /// The id of the only property to check, or `None` for all.
    pub property: Option<String>,
}

/// The parameters of an experiment.
#[derive(Debug, Serialize, Deserialize)]
pub struct ExperimentOptions {
    /// The lab's id.
    pub lab: String,
    /// The experiment's id.
    pub id: String,
    /// The number of trials per series.
    pub trials: u64,
    /// The seed from which the trials derive theirs.
    pub seed: u64,
    /// The key and value of each setting.
    pub settings: Vec<(String, String)>,
    /// The language of errors.
    #[serde(with = "LangCode")]
    pub lang: Lang,
}
