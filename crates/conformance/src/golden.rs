//! Golden tests, which ensure that existing links keep replaying identically.
//!
//! Each line of `tests/golden/LAB.txt` holds a run's fingerprint, digests of its English log, Chinese log,
//! node states and diagrams, and its run spec. To update the files, run
//! `cargo test-native --test conformance golden::` with one of:
//!
//! - `UPDATE_GOLDEN=1`, which accepts changed logs and diagrams, and adds runs for new variants.
//! - `UPDATE_GOLDEN=behavior`, which also accepts changed fingerprints and states. Existing links then replay
//!   differently, so the changelog must say why.
//!
//! Neither changes or removes a run spec. `INSTA_UPDATE=always` updates the readable logs, `LAB.snap`.

use std::fs;
use std::path::PathBuf;

use faultscope_framework::render::export;
use faultscope_framework::render::export::{format_fingerprint, states};
use faultscope_framework::run::link;
use faultscope_scene::Theme;
use faultscope_sim::StableHasher;

use crate::prelude::*;

pub(super) const CHECKS: &[Check] = &[
    per_lab!(runs_are_unchanged),
    once!(every_file_belongs_to_a_lab),
    once!(bad_lines_are_rejected),
    once!(packed_links_are_unchanged),
    per_lab!(event_log_matches_snapshot),
];

/// The virtual duration of each run, in microseconds.
const UNTIL_US: u64 = 3_000_000;
const MAX_STEPS: u64 = 4_000;
const SEEDS: [u64; 3] = [1, 2, 3];
/// The number of points at which each run is rendered.
const DIAGRAM_SAMPLES: u64 = 3;

/// The changes that may be written to a golden file. Each level includes the previous ones.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
enum GoldenUpdateLevel {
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

fn golden_dir() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("tests/golden")
}

fn digest(bytes: &[u8]) -> String {
    let mut hasher = StableHasher::new(0);
    std::hash::Hasher::write(&mut hasher, bytes);
    format_fingerprint(std::hash::Hasher::finish(&hasher))
}

fn render_log(session: &Session, lang: Lang) -> String {
    let rows = session.rows(1, session.len(), lang);
    rows.iter()
        .map(|row| {
            let node = row.node.map(|node| node.to_string()).unwrap_or_default();
            format!("{}\t{}\t{node}\t{}\t{}\n", row.step, row.at_us, row.kind.name(), row.description)
        })
        .collect()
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
        svg += &export::diagram_svg(session, &frame, Theme::Light);
    }
    svg
}

/// Computes a run's digests in the order of [`COLUMNS`].
fn compute_digests(spec: &str) -> Result<[String; 5], String> {
    let run: RunSpec = spec.parse().map_err(|error| format!("cannot open {spec}: {error:?}"))?;
    let mut session =
        faultscope_labs::open_spec(&run).map_err(|error| format!("cannot open {spec}: {error:?}"))?;
    session.play_ahead(UNTIL_US, MAX_STEPS);
    Ok([
        format_fingerprint(session.run().head().world.fingerprint()),
        digest(render_log(&session, Lang::En).as_bytes()),
        digest(render_log(&session, Lang::Zh).as_bytes()),
        digest(&export_states(&session)),
        digest(render_diagrams(&mut session).as_bytes()),
    ])
}

/// Replays every line of a golden file and returns the up-to-date lines, or the changes that `update` forbids.
fn replay_stored(stored: &str, update: GoldenUpdateLevel) -> Result<String, String> {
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
        let actual = compute_digests(spec)?;
        for (index, (column, required)) in COLUMNS.into_iter().enumerate() {
            if actual[index] != expected[index] && update < required {
                changes.push(format!("{column} changed: {spec}"));
            }
        }
        current += &format!("{} {spec}\n", actual.join(" "));
    }
    if changes.is_empty() { Ok(current) } else { Err(changes.join("\n")) }
}

fn runs_are_unchanged(lab: &'static Lab) {
    let (update, path) = (GoldenUpdateLevel::from_env(), golden_dir().join(format!("{}.txt", lab.id)));
    let stored = if path.exists() {
        fs::read_to_string(&path).expect("the golden file should be readable")
    } else {
        String::new()
    };
    let mut current = replay_stored(&stored, update).unwrap_or_else(|problems| {
        panic!("{problems}\nIf this is intended, see UPDATE_GOLDEN in {}", file!())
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
            let digests = compute_digests(&spec).expect("the generated run should open");
            current += &format!("{} {spec}\n", digests.join(" "));
        }
    }
    if update != GoldenUpdateLevel::Nothing {
        fs::write(path, current).expect("the golden file should be writable");
    }
}

/// Removing or renaming a lab would otherwise leave its links unchecked.
fn every_file_belongs_to_a_lab() {
    for entry in fs::read_dir(golden_dir()).expect("the golden directory should be readable") {
        let path = entry.expect("the directory entry should be readable").path();
        let id = path.file_prefix().and_then(|prefix| prefix.to_str());
        assert!(id.and_then(faultscope_labs::lab).is_some(), "{} belongs to no lab", path.display());
    }
}

fn bad_lines_are_rejected() {
    let spec = "raft:basic;r1;s1;servers=3;clients=0";
    let digests = compute_digests(spec).expect("the run spec should open");
    let line = format!("{} {spec}\n", digests.join(" "));
    assert_eq!(replay_stored(&line, GoldenUpdateLevel::Nothing).as_ref(), Ok(&line));
    for (stored, problem) in [
        (line.repeat(2), "duplicate"),
        (line.replace("basic", "deleted"), "cannot open"),
        (spec.to_owned(), "malformed"),
    ] {
        assert!(replay_stored(&stored, GoldenUpdateLevel::Behavior).expect_err(problem).starts_with(problem));
    }
    for (digest, is_behavior) in digests.iter().zip([true, false, false, true, false]) {
        let stale = line.replace(digest, "0");
        assert!(replay_stored(&stale, GoldenUpdateLevel::Nothing).is_err());
        assert_eq!(replay_stored(&stale, GoldenUpdateLevel::Presentation).is_err(), is_behavior);
        assert_eq!(replay_stored(&stale, GoldenUpdateLevel::Behavior).as_ref(), Ok(&line));
    }
}

/// Each line of `packed_links.txt` holds a `z1.` link and its run spec. The format is frozen, so the file must
/// never be regenerated.
fn packed_links_are_unchanged() {
    let lines = include_str!("../packed_links.txt").lines();
    let vectors: Vec<_> = lines.filter_map(|line| line.split_once(' ')).collect();
    assert_eq!(vectors.len(), 3);
    for (packed, spec) in vectors {
        assert_eq!(link::decompress(packed), Ok(Some(spec.to_owned())));
        assert_eq!(link::encode_link(&spec.parse().expect("the run spec should parse")), packed);
        // After the prefix and the two-byte length, character 6 encodes checksum bits only.
        let mut corrupt = packed.to_owned();
        corrupt.replace_range(6..7, if &packed[6..7] == "A" { "B" } else { "A" });
        assert!(link::decompress(&corrupt).is_err(), "a wrong checksum should be rejected");
    }
}

/// A digest shows only that a log changed; this snapshot of its first steps shows how.
fn event_log_matches_snapshot(lab: &'static Lab) {
    let spec = RunSpec::new(lab.id, lab.variants[0].info().id);
    let mut session = faultscope_labs::open_spec(&spec).expect("the run spec should open");
    session.play_ahead(UNTIL_US, MAX_STEPS);
    let log: String = render_log(&session, Lang::En).split_inclusive('\n').take(40).collect();
    let mut settings = insta::Settings::clone_current();
    settings.set_snapshot_path(golden_dir());
    settings.set_prepend_module_to_snapshot(false);
    settings.bind(|| insta::assert_snapshot!(lab.id, log, &spec.to_string()));
}
