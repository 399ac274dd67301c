//! The only list of labs. It resolves a run's lab and passes it to the framework, which knows no specific lab.
//!
//! The web app and the CLI reach runs through this crate and [`Session`], where each lab is type-erased behind
//! [`Variant`](faultscope_lab::Variant), so they never name a protocol.
//!
//! A list of labs needs only each lab's [`LabSummary`], which is extracted at compile time. On the web, the
//! lab itself is loaded on demand as a separate chunk. Native builds link the labs directly.
//!
//! Each lab with a built-in protocol has a feature, such as `lab-raft`, and `all-labs` enables them all. The lists here
//! have only the enabled labs, and [`OMITTED_LABS`] names the others. The coding lab is an extension, with the
//! feature `playground`.

// Without any lab, the functions that choose among them have no cases.
#![cfg_attr(
    not(feature = "playground"),
    allow(dead_code, unreachable_code, unused_imports, unused_variables)
)]

pub mod bench;
pub mod places;

use std::sync::Mutex;

use faultscope_framework::analysis::experiment::{ExperimentError, ExperimentRun};
use faultscope_framework::run::comparison::{self, ComparisonSpec};
use faultscope_framework::run::session::{Session, SessionEvent};
use faultscope_framework::run::{link, link_recovery};
use faultscope_lab::Lab;
use faultscope_lab::experiment::Experiment;
use faultscope_lab::i18n::LocalizedText;
use faultscope_lab::open_error::OpenError;
use faultscope_lesson::block::{Block, BlockError};
use faultscope_lesson::puzzle::{self, Puzzle};
use faultscope_lesson::{Lesson, LessonError, LessonErrorKind, Player};
use faultscope_practice::Skill;
use faultscope_practice::setup::Editor;
use faultscope_sim::RunSpec;

/// Metadata that is available without loading the lab.
#[derive(Debug)]
pub struct LabSummary {
    /// The id used in URLs, such as `raft`.
    pub id: &'static str,
    /// The display name.
    pub title: LocalizedText,
}

impl LabSummary {
    const fn from_lab(lab: &Lab) -> Self {
        Self { id: lab.id, title: lab.title }
    }
}

/// The error returned when a lab's chunk fails to load.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("failed to load the lab's WebAssembly chunk")]
pub struct ChunkLoadError;

impl From<wasm_split_helpers::SplitLoaderError> for ChunkLoadError {
    fn from(_: wasm_split_helpers::SplitLoaderError) -> Self {
        Self
    }
}

/// The labs loaded so far.
static LOADED_LABS: Mutex<Vec<&'static Lab>> = Mutex::new(Vec::new());

/// The experiments loaded so far, with the id of their lab.
static LOADED_EXPERIMENTS: Mutex<Vec<(&str, &[&Experiment])>> = Mutex::new(Vec::new());

/// The id of the lab whose servers run the user's program. It is not part of the course.
pub const CODING_LAB_ID: &str = "playground";

/// That lab, if this build has it.
pub static CODING_LAB: Option<LabSummary> = cfg_select! {
    feature = "playground" => Some(LabSummary::from_lab(&lab_playground::LAB)),
    _ => None,
};

#[cfg(not(target_family = "wasm"))]
macro_rules! narrator_file {
    ($lab:ident) => {
        include_str!(concat!("../../../labs/", stringify!($lab), "/lessons/", stringify!($lab), ".narrator"))
    };
}

/// The coding lab, and a future that loads the JavaScript interpreter that it needs.
#[cfg(feature = "playground")]
type CodingChunk =
    (&'static Lab, std::pin::Pin<Box<dyn Future<Output = Result<(), faultscope_sandbox::LoadError>>>>);

/// Returns [`LABS`] and the coding lab.
#[cfg(not(target_family = "wasm"))]
pub fn all_labs() -> impl Iterator<Item = &'static Lab> + Clone {
    static CODING_LABS: &[&Lab] = &[
        #[cfg(feature = "playground")]
        &lab_playground::LAB,
    ];
    LABS.iter().chain(CODING_LABS).copied()
}

/// Returns [`LAB_SUMMARIES`] and [`CODING_LAB`].
pub fn all_summaries() -> impl Iterator<Item = &'static LabSummary> {
    LAB_SUMMARIES.iter().chain(&CODING_LAB)
}

macro_rules! catalogue {
    ($($name:ident => $package:ident $(+ $experiments:ident)? if $feature:literal,)*) => {
        /// The labs with built-in protocols. Not available on the web, where it would
        /// defeat lazy loading.
        #[cfg(not(target_family = "wasm"))]
        pub static LABS: &[&Lab] = &[$(#[cfg(feature = $feature)] &$package::LAB),*];

        /// The ids of the labs whose features are not enabled. Content that refers to one of them is left out, whereas
        /// any other unknown id is a mistake.
        pub static OMITTED_LABS: &[&str] = &[
            $(#[cfg(not(feature = $feature))] stringify!($name),)*
            #[cfg(not(feature = "playground"))]
            CODING_LAB_ID,
        ];

        /// The summaries of the labs with built-in protocols.
        pub static LAB_SUMMARIES: &[LabSummary] =
            &[$(#[cfg(feature = $feature)] LabSummary::from_lab(&$package::LAB)),*];

        /// The id and the opening scenario of every lab, including the coding lab. Opening a link needs no more, so
        /// it does not download the summaries.
        pub static OPENINGS: &[(&str, &str)] = &[
            $(#[cfg(feature = $feature)] (stringify!($name), $package::LAB.opening),)*
            #[cfg(feature = "playground")]
            (CODING_LAB_ID, lab_playground::LAB.opening),
        ];

        /// The id and the title of every lab with a built-in protocol, for links that need no more of its summary.
        pub static TITLES: &[(&str, LocalizedText)] =
            &[$(#[cfg(feature = $feature)] (stringify!($name), $package::LAB.title)),*];

        /// Returns the listed and the retired skills of the lab with this id.
        fn listed_and_retired_skills(lab: &str) -> (&'static [Skill], &'static [Skill]) {
            match lab {
                // Reading the lab at run time would add its code to the caller's chunk.
                $(#[cfg(feature = $feature)] stringify!($name) => const {
                    $package::SKILLS.split_at($package::SKILLS.len() - $package::LAB.retired.skills.len())
                },)*
                _ => (&[], &[]),
            }
        }

        /// Returns a lab's narrator file. The web app fetches it instead.
        #[cfg(not(target_family = "wasm"))]
        pub fn narrator_text(lab: &Lab) -> &'static str {
            match lab.id {
                $(stringify!($name) => narrator_file!($name),)*
                #[cfg(feature = "playground")]
                CODING_LAB_ID => include_str!("../../../extensions/playground/lab/lessons/playground.narrator"),
                _ => "",
            }
        }

        /// Returns the Markdown of a lab's essay in English and Chinese. The coding lab's is empty.
        #[cfg(not(target_family = "wasm"))]
        pub fn chapter_texts(lab: &Lab) -> [&'static str; 2] {
            match lab.id {
                $(stringify!($name) => [
                    include_str!(concat!("../../../labs/", stringify!($name), "/chapter.en.md")),
                    include_str!(concat!("../../../labs/", stringify!($name), "/chapter.zh.md")),
                ],)*
                _ => [""; 2],
            }
        }

        mod chunks {
            use super::ChunkLoadError;
            $(
                #[cfg(feature = $feature)]
                #[wasm_split_helpers::wasm_split($name, fallible)]
                pub(super) fn $name() -> Result<&'static super::Lab, ChunkLoadError> {
                    Ok(&$package::LAB)
                }

                $(
                    #[cfg(feature = $feature)]
                    #[wasm_split_helpers::wasm_split($experiments, fallible)]
                    pub(super) fn $experiments() -> Result<&'static [&'static super::Experiment], ChunkLoadError> {
                        Ok($package::EXPERIMENTS)
                    }
                )?
            )*

            #[cfg(feature = "playground")]
            #[wasm_split_helpers::wasm_split(playground, fallible)]
            pub(super) fn playground() -> Result<super::CodingChunk, ChunkLoadError> {
                Ok((&lab_playground::LAB, Box::pin(faultscope_sandbox::load())))
            }
        }

        /// Loads the experiments of the lab with this id. An unknown lab has none.
        ///
        /// Each lab's experiments have their own chunk, because they run its variants: a common chunk would contain
        /// most labs.
        ///
        /// # Errors
        /// Returns [`ChunkLoadError`] if a chunk fails to load. The call can be retried.
        pub async fn load_experiments(id: &str) -> Result<(), ChunkLoadError> {
            // Their chunk lacks whatever the lab's has.
            load_lab(id).await?;
            let entry = match id {
                _ if !experiments_of(id).is_empty() => None,
                $($(
                    #[cfg(feature = $feature)]
                    stringify!($name) => Some((stringify!($name), chunks::$experiments().await?)),
                )?)*
                _ => None,
            };
            if let Some(entry) = entry {
                LOADED_EXPERIMENTS.lock().map_err(|_| ChunkLoadError)?.push(entry);
            }
            Ok(())
        }

        /// Returns the experiments of the lab with this id. On the web, it has none until they are
        /// [loaded](load_experiments).
        pub fn experiments_of(id: &str) -> &'static [&'static Experiment] {
            #[cfg(not(target_family = "wasm"))]
            let loaded: &[(&str, &[&Experiment])] = {
                $($(
                    #[cfg(feature = $feature)]
                    let $experiments = (stringify!($name), $package::EXPERIMENTS);
                )?)*
                &[$($(#[cfg(feature = $feature)] $experiments,)?)*]
            };
            #[cfg(target_family = "wasm")]
            let Ok(loaded) = LOADED_EXPERIMENTS.lock() else { return &[] };
            loaded.iter().find(|(lab, _)| *lab == id).map_or(&[], |(_, experiments)| *experiments)
        }

        /// Loads a lab's chunk, or returns `None` if the id is unknown.
        ///
        /// # Errors
        /// Returns [`ChunkLoadError`] if the chunk fails to load. The call can be retried.
        pub async fn load_lab(id: &str) -> Result<Option<&'static Lab>, ChunkLoadError> {
            if let Some(lab) = lab(id) {
                return Ok(Some(lab));
            }
            let lab = match id {
                $(#[cfg(feature = $feature)] stringify!($name) => chunks::$name().await?,)*
                #[cfg(feature = "playground")]
                CODING_LAB_ID => {
                    let (lab, interpreter) = chunks::playground().await?;
                    interpreter.await.map_err(|_| ChunkLoadError)?;
                    lab
                }
                _ => return Ok(None),
            };
            if let Ok(mut loaded) = LOADED_LABS.lock() {
                loaded.push(lab);
            }
            Ok(Some(lab))
        }
    };
}

// Each line has a lab's id, its crate, the name of its experiments' chunk if it has any, and its feature.
catalogue! {
    raft => lab_raft + raft_experiments if "lab-raft",
    paxos => lab_paxos if "lab-paxos",
    election => lab_election + election_experiments if "lab-election",
    lock => lab_lock if "lab-lock",
    commit => lab_commit + commit_experiments if "lab-commit",
    saga => lab_saga if "lab-saga",
    ring => lab_ring + ring_experiments if "lab-ring",
    replication => lab_replication + replication_experiments if "lab-replication",
    queue => lab_queue if "lab-queue",
    detector => lab_detector + detector_experiments if "lab-detector",
    balance => lab_balance + balance_experiments if "lab-balance",
    quorum => lab_quorum + quorum_experiments if "lab-quorum",
    recovery => lab_recovery + recovery_experiments if "lab-recovery",
    mapreduce => lab_mapreduce + mapreduce_experiments if "lab-mapreduce",
    failover => lab_failover + failover_experiments if "lab-failover",
    incident => lab_incident + incident_experiments if "lab-incident",
    clocks => lab_clocks if "lab-clocks",
    broadcast => lab_broadcast if "lab-broadcast",
    isolation => lab_isolation if "lab-isolation",
    crdt => lab_crdt if "lab-crdt",
    byzantine => lab_byzantine if "lab-byzantine",
    cache => lab_cache if "lab-cache",
}

/// The ids of the labs that have [`editors`]. Unlike that function, this does not make a page download them.
pub const SETUP_LABS: &[&str] = &[
    #[cfg(feature = "lab-raft")]
    "raft",
    #[cfg(feature = "lab-commit")]
    "commit",
    #[cfg(feature = "lab-ring")]
    "ring",
    #[cfg(feature = "lab-election")]
    "election",
];

/// Returns the editors of *Your case* for the lab with this id. The first opens the lab's run specs.
pub fn editors(lab: &str) -> &'static [Editor] {
    match lab {
        #[cfg(feature = "lab-raft")]
        "raft" => lab_raft::EDITORS,
        #[cfg(feature = "lab-commit")]
        "commit" => lab_commit::EDITORS,
        #[cfg(feature = "lab-ring")]
        "ring" => lab_ring::EDITORS,
        #[cfg(feature = "lab-election")]
        "election" => lab_election::EDITORS,
        _ => &[],
    }
}

/// Returns what follows `setup:` in the link that opens a run spec in one of a lab's [`editors`].
pub fn editor_link(lab: &str, editor: &Editor, spec: &str) -> String {
    let is_first = editors(lab).first().is_some_and(|first| first.id == editor.id);
    if is_first { spec.to_owned() } else { format!("{spec}/{}", editor.id) }
}

#[wasm_split_helpers::wasm_split(zlib, fallible)]
fn load_zlib_chunk() -> Result<&'static link::Codec, ChunkLoadError> {
    Ok(&link::ZLIB)
}

/// Loads the code that compresses and decompresses long links.
///
/// # Errors
/// Returns [`ChunkLoadError`] if the chunk fails to load. The call can be retried.
pub async fn load_link_codec() -> Result<(), ChunkLoadError> {
    load_zlib_chunk().await.map(link::install_codec)
}

/// Returns whether `link` can be opened, or rejected, without a call to [`load_for_link`].
pub fn is_loaded_for_link(link: &str) -> bool {
    !link::needs_codec(link) && linked_lab(link).is_none_or(|id| lab(id).is_some())
}

/// Loads the code that `link` needs. An invalid link is reported later, when the run is opened.
///
/// # Errors
/// Returns [`ChunkLoadError`] if a chunk fails to load. The call can be retried.
pub async fn load_for_link(link: &str) -> Result<(), ChunkLoadError> {
    if link::needs_codec(link) {
        load_link_codec().await?;
    }
    if let Some(id) = linked_lab(link) {
        load_lab(id).await?;
    }
    Ok(())
}

/// Returns the id of the lab with which `link` starts, if there is such a lab. The rest need not parse.
fn linked_lab(link: &str) -> Option<&'static str> {
    let (first, _) = comparison::split(link);
    let unpacked = link::decompress(first).ok().flatten().or_else(|| link::decompress_prefix(first));
    let id = unpacked.as_deref().unwrap_or(first).split(':').next()?.trim();
    OPENINGS.iter().map(|(known, _)| *known).find(|known| *known == id)
}

/// Returns the lab with this id, if it is loaded.
pub fn lab(id: &str) -> Option<&'static Lab> {
    #[cfg(not(target_family = "wasm"))]
    return all_labs().find(|lab| lab.id == id);
    #[cfg(target_family = "wasm")]
    LOADED_LABS.lock().ok()?.iter().copied().find(|lab| lab.id == id)
}

/// Returns the practice skills of the lab with this id, easiest first. The playground and unknown labs have none.
pub fn skills(lab: &str) -> &'static [Skill] {
    listed_and_retired_skills(lab).0
}

/// Looks up a skill by its lab's id and its own. It may be retired.
pub fn skill(lab: &str, id: &str) -> Option<&'static Skill> {
    let (listed, retired) = listed_and_retired_skills(lab);
    listed.iter().chain(retired).find(|skill| skill.id == id)
}

/// Returns the lab that a run spec refers to.
///
/// # Errors
/// Returns [`OpenError::UnknownLab`] if no such lab is loaded.
pub fn lab_of(spec: &RunSpec) -> Result<&'static Lab, OpenError> {
    lab(&spec.lab).ok_or_else(|| unknown_lab_error(&spec.lab))
}

/// Builds the error for an unknown lab id, listing the valid ids.
pub fn unknown_lab_error(id: &str) -> OpenError {
    OpenError::UnknownLab(id.to_owned(), OPENINGS.iter().map(|(id, _)| *id).collect())
}

/// Opens a plain or compressed run spec at its cursor, or at the start if it has none.
///
/// # Errors
/// Returns an [`OpenError`] that describes and locates the problem in the spec.
///
/// # Examples
///
/// ```
/// // Raft with seed 42, in which n2 crashes after 150 ms.
/// let mut session = faultscope_catalogue::open("raft:basic;r1;s42;@150000crash.n2")?;
/// session.advance(2_000_000, 100_000);
/// assert!(session.properties().iter().all(|property| !property.is_violated()));
///
/// // The session's link reproduces the run exactly.
/// let replay = faultscope_catalogue::open(&session.link())?;
/// assert_eq!(replay.world().fingerprint(), session.world().fingerprint());
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub fn open(link: &str) -> Result<Session, OpenError> {
    Session::from_link(link, &|spec| Session::open(lab_of(spec)?, spec))
}

/// Opens a link incrementally for interactive use. See [`Session::open_incremental`].
///
/// # Errors
/// Returns an [`OpenError`] that describes and locates the problem in the spec.
pub fn open_incrementally(link: &str) -> Result<Session, OpenError> {
    Session::from_link(link, &|spec| Session::open_incremental(lab_of(spec)?, spec))
}

/// Opens a link for interactive use, skipping invalid parts. The session reports what was skipped.
///
/// # Errors
/// Returns [`OpenError`] if nothing usable remains.
pub fn open_lenient(link: &str) -> Result<Session, OpenError> {
    // A link such as `paxos` or `paxos/choosing-a-value` is valid in a build that has this lab.
    let id = link.split_once('/').map_or(link, |(id, _)| id);
    if !id.is_empty() && id.bytes().all(|byte| byte.is_ascii_alphabetic()) && linked_lab(id).is_none() {
        return Err(unknown_lab_error(id));
    }
    let (first, second) = comparison::split(link);
    let (mut session, mut skipped) = link_recovery::open(first, open_incrementally)?;
    match second.map(ComparisonSpec::parse) {
        Some(Ok(comparison)) => session.set_comparison(Some(comparison)),
        Some(Err(_)) => skipped.extend(second.map(str::to_owned)),
        None => {}
    }
    if !skipped.is_empty() {
        session.push_event(SessionEvent::FieldsDropped(skipped));
    }
    Ok(session)
}

/// Opens a link without executing any steps.
///
/// # Errors
/// Returns an [`OpenError`] that describes and locates the problem in the spec.
pub fn open_at_start(link: &str) -> Result<Session, OpenError> {
    Session::from_link(link, &|spec| Session::at_start(lab_of(spec)?, spec))
}

/// Opens a parsed run spec at its cursor, or at the start if it has none.
///
/// # Errors
/// Returns [`OpenError`] if the lab is unknown or the spec is not valid for it.
pub fn open_spec(spec: &RunSpec) -> Result<Session, OpenError> {
    Session::open(lab_of(spec)?, spec)
}

/// Parses a fenced block for any lab.
///
/// # Errors
/// See [`Block::parse`].
pub fn parse_block(text: &str) -> Result<Block<'_>, BlockError> {
    Block::parse(text, OPENINGS.iter().map(|(id, _)| *id).collect())
}

/// Opens a fenced block.
///
/// # Errors
/// Returns an English message with the line of the first mistake.
#[cfg(not(target_family = "wasm"))]
pub fn open_block(text: &str) -> Result<faultscope_lesson::block::Embed, String> {
    use faultscope_lesson::narrator::Script;

    let block = parse_block(text).map_err(|error| error.to_string())?;
    let lab = lab(block.lab_id()).ok_or_else(|| unknown_lab_error(block.lab_id()).to_string())?;
    let script =
        Script::parse(narrator_text(lab)).map_err(|error| format!("{}.narrator: {error}", lab.id))?;
    block.open(lab, script).map_err(|error| error.to_string())
}

/// Opens a lesson's run and returns it with the lesson's player.
///
/// # Errors
/// Returns [`LessonError`] if the run cannot be opened.
pub fn start_lesson(lesson: &Lesson) -> Result<(Session, Player), LessonError> {
    Player::new(lab_of(&lesson.run).map_err(|error| lesson.run_error(error))?, lesson)
}

/// Opens a puzzle in the lab that its text names, and checks its solutions.
///
/// # Errors
/// Returns [`LessonError`] if the lab is unknown or the puzzle is invalid.
pub fn open_puzzle(text: &str) -> Result<Puzzle, LessonError> {
    let line = text.lines().take_while(|line| !line.starts_with("run ")).count() + 1;
    let lab = lab_of(&puzzle::run_spec(text)?)
        .map_err(|error| LessonError { line, kind: LessonErrorKind::Run(error) })?;
    let puzzle = Puzzle::open(lab, text)?;
    puzzle.verify().map(|()| puzzle)
}

/// Returns every loaded experiment with its lab, in catalogue order.
pub fn experiments() -> impl Iterator<Item = (&'static Lab, &'static Experiment)> {
    let loaded = LAB_SUMMARIES.iter().filter_map(|summary| lab(summary.id));
    loaded.flat_map(|lab| experiments_of(lab.id).iter().map(move |experiment| (lab, *experiment)))
}

/// Returns the experiment with this id, if it is loaded.
pub fn experiment(id: &str) -> Option<&'static Experiment> {
    experiments().map(|(_, experiment)| experiment).find(|experiment| experiment.id == id)
}

/// Configures the experiment with this id. See [`ExperimentRun::open`].
///
/// # Errors
/// Returns [`ExperimentError`] if the id or a setting is unknown or invalid.
pub fn open_experiment(
    id: &str,
    overrides: &[(String, String)],
    trials: Option<u64>,
    seed: u64,
) -> Result<ExperimentRun, ExperimentError> {
    let known = || experiments().map(|(_, experiment)| experiment.id).collect();
    let unknown = || ExperimentError::Unknown { id: id.to_owned(), known: known() };
    ExperimentRun::open(experiment(id).ok_or_else(unknown)?, overrides, trials, seed)
}
