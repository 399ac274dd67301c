//! Old links play as they always did: a list of runs, each with what it gave when it was written down.
//!
//! A line of `tests/golden.txt` holds the fingerprint of a run, digests of its log in English and in Chinese, of its nodes'
//! states and of pictures of it, and its text. What a change moves, it changes there, and says why; the reviewer reads
//! the difference. `UPDATE_GOLDEN=1 cargo test -p faultscope-labs --test batteries golden` writes the digests anew, and
//! three runs for each variant that has none; it never changes the text of a run.

use std::fs;
use std::path::PathBuf;

use faultscope_labs::export::{fingerprint_words, states};
use faultscope_labs::look::{Class, Frame};
use faultscope_labs::scene::Theme;
use faultscope_labs::sim::{RunText, StableHasher};
use faultscope_labs::{Lang, Session, export};

use super::{name_of, trial, variants};

/// How long the runs are, in microseconds.
const UNTIL_US: u64 = 3_000_000;
const STEPS_MAX: u64 = 4_000;
const SEEDS: [u64; 3] = [1, 2, 3];
/// At how many moments a run is drawn.
const PICTURES: u64 = 3;

/// What the columns of the list hold, in their order.
const COLUMNS: [&str; 5] = ["fingerprint", "log in English", "log in Chinese", "states", "pictures"];

fn path() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("tests/golden.txt")
}

fn digest(bytes: &[u8]) -> String {
    let mut hasher = StableHasher::new(0);
    std::hash::Hasher::write(&mut hasher, bytes);
    fingerprint_words(std::hash::Hasher::finish(&hasher))
}

fn log_of(session: &Session, lang: Lang) -> String {
    let rows = session.rows(1, session.len(), lang);
    rows.iter()
        .map(|row| {
            let node = row.node.map(|node| node.to_string()).unwrap_or_default();
            format!("{}\t{}\t{node}\t{}\t{}\n", row.step, row.at_us, row.kind.name(), row.words)
        })
        .collect()
}

fn states_of(session: &Session) -> Vec<u8> {
    let mut lines = Vec::new();
    states(session, session.len(), &mut lines).expect("memory takes them");
    lines
}

fn pictures_of(session: &mut Session) -> String {
    let last = session.len();
    let mut pictures = String::new();
    for (place, lang) in (1..=PICTURES).zip(Lang::ALL.into_iter().cycle()) {
        session.seek_step(last * place / PICTURES);
        let frame = Frame {
            width: 760.0,
            height: 520.0,
            class: Class::Desktop,
            lang,
            now_us: session.now_us(),
            is_paused: true,
            ..Frame::default()
        };
        pictures += &export::picture(session, &frame, Theme::Light);
    }
    pictures
}

/// The columns of a run, as [`COLUMNS`] names them.
fn columns(text: &str) -> [String; 5] {
    let run: RunText = text.parse().unwrap_or_else(|error| panic!("{text}: {error:?}"));
    let mut session = faultscope_labs::open_text(&run).unwrap_or_else(|error| panic!("{text}: {error:?}"));
    session.play_ahead(UNTIL_US, STEPS_MAX);
    [
        fingerprint_words(session.run().head().world.fingerprint()),
        digest(log_of(&session, Lang::En).as_bytes()),
        digest(log_of(&session, Lang::Zh).as_bytes()),
        digest(&states_of(&session)),
        digest(pictures_of(&mut session).as_bytes()),
    ]
}

/// The runs of a variant in the list, or new ones: with the faults that it assumes.
fn runs_of(known: &[&str], variant_name: &str, fresh: impl Fn(u64) -> RunText) -> Vec<String> {
    let prefix = format!("{variant_name};");
    let old: Vec<String> =
        known.iter().filter(|text| text.starts_with(&prefix)).map(ToString::to_string).collect();
    if old.is_empty() { SEEDS.map(|seed| fresh(seed).to_string()).to_vec() } else { old }
}

#[test]
fn golden_runs_play_as_they_did() {
    let is_update = std::env::var_os("UPDATE_GOLDEN").is_some();
    let golden = fs::read_to_string(path()).unwrap_or_default();
    let known: Vec<&str> = golden.lines().filter_map(|line| line.split(' ').nth(COLUMNS.len())).collect();
    let mut lines = Vec::new();
    let mut changes = Vec::new();
    for (lab, variant) in variants() {
        let name = name_of(lab, variant);
        for text in runs_of(&known, &name, |seed| trial(lab, variant, seed, UNTIL_US).text()) {
            let now = columns(&text);
            let was = golden.lines().find(|line| line.split(' ').nth(COLUMNS.len()) == Some(&text));
            match was {
                None => changes.push(format!("not in the list: {text}")),
                Some(was) => {
                    let differs =
                        |(place, _): &(usize, &&str)| was.split(' ').nth(*place) != Some(&now[*place]);
                    let what: Vec<&str> =
                        COLUMNS.iter().enumerate().filter(differs).map(|(_, column)| *column).collect();
                    if !what.is_empty() {
                        changes.push(format!("{} changed: {text}", what.join(", ")));
                    }
                }
            }
            lines.push(format!("{} {text}\n", now.join(" ")));
        }
    }
    if is_update {
        fs::write(path(), lines.concat()).expect("the list is written");
        return;
    }
    assert!(changes.is_empty(), "is that meant?\n{}", changes.join("\n"));
}
