//! Golden tests, which ensure that existing links keep replaying identically.
//!
//! Each line of a lab's `tests/data/golden.txt` holds a run's fingerprint, digests of its English log, Chinese log,
//! node states and diagrams, and its run spec. To update the files, run
//! `cargo test -p lab-ID golden:: -- --include-ignored` with one of:
//!
//! - `UPDATE_GOLDEN=1`, which accepts changed logs and diagrams, and adds runs for new variants.
//! - `UPDATE_GOLDEN=behavior`, which also accepts changed fingerprints and states. Existing links then replay
//!   differently, so the changelog must say why.
//!
//! Neither changes or removes a run spec. `INSTA_UPDATE=always` updates the readable log, `event_log.snap`.

use std::fmt::Write;
use std::fs;

use faultscope_export::{format_fingerprint, states};
use faultscope_framework::run::session::EventRow;
use faultscope_scene::Theme;
use faultscope_sim::StableHasher;

use crate::prelude::*;

/// The virtual duration of each run, in microseconds.
const UNTIL_US: u64 = 3_000_000;

const MAX_STEPS: u64 = 4_000;

const SEEDS: [u64; 3] = [1, 2, 3];

/// The number of points at which each run is rendered.
const DIAGRAM_SAMPLES: u64 = 3;

/// The changes that may be written to a golden file. Each level includes the previous ones.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
pub enum GoldenUpdateLevel {
    Nothing,
    Presentation,
    Behavior,
}

impl GoldenUpdateLevel {
    fn from_env() -> Self {
        match std::env::var_os("UPDATE_GOLDEN") {
            None => Self::Nothing,
            Some(value) if value == "1" => Self::Presentation,
            Some(value) if value == "behavior" => Self::Behavior,
            Some(value) => panic!("UPDATE_GOLDEN should be 1 or behavior, not {value:?}"),
        }
    }
}

/// The digest columns of a golden file, each with the level required to change it.
const COLUMNS: [(&str, GoldenUpdateLevel); 5] = [
    ("fingerprint", GoldenUpdateLevel::Behavior),
    ("English log", GoldenUpdateLevel::Presentation),
    ("Chinese log", GoldenUpdateLevel::Presentation),
    ("states", GoldenUpdateLevel::Behavior),
    ("diagrams", GoldenUpdateLevel::Presentation),
];

pub fn digest(bytes: &[u8]) -> String {
    let mut hasher = StableHasher::new(0);
    std::hash::Hasher::write(&mut hasher, bytes);
    format_fingerprint(std::hash::Hasher::finish(&hasher))
}

/// Returns the event log in English and in Chinese.
fn render_logs(session: &Session) -> [String; 2] {
    let mut logs = [String::new(), String::new()];
    session.run().replay_world(session.len(), |_, step| {
        for (log, lang) in logs.iter_mut().zip(Lang::ALL) {
            let EventRow { step, at_us, node, kind, description } = session.row(step, lang);
            let node = node.map(|node| node.to_string()).unwrap_or_default();
            writeln!(log, "{step}\t{at_us}\t{node}\t{}\t{description}", kind.name())
                .expect("writing to memory cannot fail");
        }
    });
    logs
}

fn export_states(session: &Session) -> Vec<u8> {
    let mut lines = Vec::new();
    states(session, session.len(), &mut lines).expect("writing to memory cannot fail");
    lines
}

fn render_diagrams(session: &mut Session) -> String {
    let last = session.len();
    let mut svg = String::new();
    for (index, lang) in (1..=DIAGRAM_SAMPLES).zip(Lang::ALL.into_iter().cycle()) {
        session.seek_step(last * index / DIAGRAM_SAMPLES);
        let frame = RenderOptions {
            width: 760.0,
            height: 520.0,
            class: ScreenClass::Desktop,
            lang,
            now_us: session.now_us(),
            is_paused: true,
            ..RenderOptions::default()
        };
        svg += &faultscope_export::diagram_svg(session, &frame, Theme::Light);
    }
    svg
}

/// Computes a run's digests in the order of `COLUMNS`.
pub fn compute_digests(lab: &'static Lab, spec: &str) -> Result<[String; 5], String> {
    let run: RunSpec = spec.parse().map_err(|error| format!("cannot open {spec}: {error:?}"))?;
    let mut session = Session::open(lab, &run).map_err(|error| format!("cannot open {spec}: {error:?}"))?;
    session.play_ahead(UNTIL_US, MAX_STEPS);
    let [english, chinese] = render_logs(&session);
    Ok([
        format_fingerprint(session.run().head().world.fingerprint()),
        digest(english.as_bytes()),
        digest(chinese.as_bytes()),
        digest(&export_states(&session)),
        digest(render_diagrams(&mut session).as_bytes()),
    ])
}

/// Replays every line of a golden file and returns the up-to-date lines, or the changes that `update` forbids.
pub fn replay_stored(lab: &'static Lab, stored: &str, update: GoldenUpdateLevel) -> Result<String, String> {
    let (mut current, mut changes) = (String::new(), Vec::new());
    let mut specs = BTreeSet::new();
    for line in stored.lines() {
        let fields: Vec<&str> = line.split(' ').collect();
        let Some((expected, &[spec])) = fields.split_at_checked(COLUMNS.len()) else {
            return Err(format!("malformed line: {line}"));
        };
        if !specs.insert(spec) {
            return Err(format!("duplicate run: {spec}"));
        }
        let actual = compute_digests(lab, spec)?;
        for (index, (column, required)) in COLUMNS.into_iter().enumerate() {
            if actual[index] != expected[index] && update < required {
                changes.push(format!("{column} changed: {spec}"));
            }
        }
        current += &format!("{} {spec}\n", actual.join(" "));
    }
    if changes.is_empty() { Ok(current) } else { Err(changes.join("\n")) }
}

pub fn runs_are_unchanged(lab: &'static Lab) {
    let (update, path) = (GoldenUpdateLevel::from_env(), data_dir(lab).join("golden.txt"));
    let stored = if path.exists() {
        fs::read_to_string(&path).expect("the golden file should be readable")
    } else {
        String::new()
    };
    let mut current = replay_stored(lab, &stored, update).unwrap_or_else(|problems| {
        panic!(
            "{problems}\nIf this is intended, run the tests again with `UPDATE_GOLDEN=1 INSTA_UPDATE=always`. Changed \
             fingerprints and states need `UPDATE_GOLDEN=behavior`, because existing links then replay differently."
        )
    });
    for variant in variants(lab) {
        let name = qualified_name(lab, variant);
        if stored.contains(&format!(" {name};")) {
            continue;
        }
        assert!(
            update != GoldenUpdateLevel::Nothing,
            "{name} has no golden run; add some with UPDATE_GOLDEN=1"
        );
        for seed in SEEDS {
            let spec = trial(lab, variant, seed, UNTIL_US).spec().to_string();
            let digests = compute_digests(lab, &spec).expect("the generated run should open");
            current += &format!("{} {spec}\n", digests.join(" "));
        }
    }
    if update != GoldenUpdateLevel::Nothing {
        fs::create_dir_all(data_dir(lab)).expect("the folder should be writable");
        fs::write(path, current).expect("the golden file should be writable");
    }
}

/// A digest shows only that a log changed; this snapshot of its first steps shows how.
pub fn event_log_matches_snapshot(lab: &'static Lab) {
    let spec = RunSpec::new(lab.id, lab.variants[0].info().id);
    let mut session = Session::open(lab, &spec).expect("the run spec should open");
    session.play_ahead(UNTIL_US, MAX_STEPS);
    let log: String = render_logs(&session)[0].split_inclusive('\n').take(40).collect();
    let mut settings = insta::Settings::clone_current();
    settings.set_snapshot_path(data_dir(lab));
    settings.set_prepend_module_to_snapshot(false);
    settings.bind(|| insta::assert_snapshot!("event_log", log, &spec.to_string()));
}
