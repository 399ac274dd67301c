//! Golden tests, which ensure that existing links keep replaying identically.
//!
//! Each line of `tests/golden.txt` holds a run's fingerprint, digests of its English log, Chinese log, node
//! states and diagrams, and its run spec. A change that alters any of these must update the file and explain
//! why.
//!
//! `UPDATE_GOLDEN=1 cargo test -p faultscope-labs --test conformance golden` regenerates the digests and adds
//! three runs for each variant that has none. It never changes an existing run spec.

use std::fs;
use std::path::PathBuf;

use faultscope_framework::lab::appearance::{RenderOptions, ScreenClass};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::render::export;
use faultscope_framework::render::export::{format_fingerprint, states};
use faultscope_framework::run::session::Session;
use faultscope_scene::Theme;
use faultscope_sim::{RunSpec, StableHasher};

use super::{qualified_name, trial, variants};

/// The simulated duration of each run.
const UNTIL_US: u64 = 3_000_000;
const MAX_STEPS: u64 = 4_000;
const SEEDS: [u64; 3] = [1, 2, 3];
/// The number of points at which each run is rendered.
const DIAGRAM_SAMPLES: u64 = 3;

/// The digest columns of the golden file, in order.
const COLUMNS: [&str; 5] = ["fingerprint", "log in English", "log in Chinese", "states", "pictures"];

fn golden_path() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("tests/golden.txt")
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
fn compute_digests(spec: &str) -> [String; 5] {
    let run: RunSpec = spec.parse().unwrap_or_else(|error| panic!("{spec}: {error:?}"));
    let mut session = faultscope_labs::open_spec(&run).unwrap_or_else(|error| panic!("{spec}: {error:?}"));
    session.play_ahead(UNTIL_US, MAX_STEPS);
    [
        format_fingerprint(session.run().head().world.fingerprint()),
        digest(render_log(&session, Lang::En).as_bytes()),
        digest(render_log(&session, Lang::Zh).as_bytes()),
        digest(&export_states(&session)),
        digest(render_diagrams(&mut session).as_bytes()),
    ]
}

/// Returns a variant's recorded run specs, or generates new ones if it has none.
fn specs_for_variant(known: &[&str], variant_name: &str, generate: impl Fn(u64) -> RunSpec) -> Vec<String> {
    let prefix = format!("{variant_name};");
    let recorded: Vec<String> =
        known.iter().filter(|spec| spec.starts_with(&prefix)).map(ToString::to_string).collect();
    if recorded.is_empty() { SEEDS.map(|seed| generate(seed).to_string()).to_vec() } else { recorded }
}

#[test]
fn golden_runs_are_unchanged() {
    let is_update = std::env::var_os("UPDATE_GOLDEN").is_some();
    let golden = fs::read_to_string(golden_path()).unwrap_or_default();
    let known: Vec<&str> = golden.lines().filter_map(|line| line.split(' ').nth(COLUMNS.len())).collect();
    let mut lines = Vec::new();
    let mut changes = Vec::new();
    for (lab, variant) in variants() {
        let name = qualified_name(lab, variant);
        for spec in specs_for_variant(&known, &name, |seed| trial(lab, variant, seed, UNTIL_US).spec()) {
            let actual = compute_digests(&spec);
            let expected = golden.lines().find(|line| line.split(' ').nth(COLUMNS.len()) == Some(&spec));
            match expected {
                None => changes.push(format!("not in the golden file: {spec}")),
                Some(expected) => {
                    let differs = |(index, _): &(usize, &&str)| {
                        expected.split(' ').nth(*index) != Some(&actual[*index])
                    };
                    let changed_columns: Vec<&str> =
                        COLUMNS.iter().enumerate().filter(differs).map(|(_, column)| *column).collect();
                    if !changed_columns.is_empty() {
                        changes.push(format!("{} changed: {spec}", changed_columns.join(", ")));
                    }
                }
            }
            lines.push(format!("{} {spec}\n", actual.join(" ")));
        }
    }
    if is_update {
        fs::write(golden_path(), lines.concat()).expect("the golden file should be writable");
        return;
    }
    assert!(
        changes.is_empty(),
        "golden runs changed; set UPDATE_GOLDEN=1 if this is intended\n{}",
        changes.join("\n")
    );
}
