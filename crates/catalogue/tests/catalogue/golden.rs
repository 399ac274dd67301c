//! Tests the frozen link format, and that the golden check rejects bad files.

use std::fs;

use faultscope_conformance::golden::{GoldenUpdateLevel, compute_digests, replay_stored};
use faultscope_conformance::prelude::*;
use faultscope_framework::run::link;

use crate::reference_lab;

/// A lab that the catalogue does not list would pass its own tests, although none of its links open.
#[test]
fn every_folder_belongs_to_a_lab() {
    for entry in fs::read_dir(repository_dir().join("labs")).expect("the labs should be readable") {
        let name = entry.expect("the directory entry should be readable").file_name();
        assert!(
            name.to_str().and_then(faultscope_catalogue::lab).is_some(),
            "{name:?} is not in the catalogue"
        );
    }
}

#[test]
fn bad_lines_are_rejected() {
    let spec = "raft:basic;r1;s1;servers=3;clients=0";
    let digests = compute_digests(reference_lab(), spec).expect("the run spec should open");
    let line = format!("{} {spec}\n", digests.join(" "));
    assert_eq!(replay_stored(reference_lab(), &line, GoldenUpdateLevel::Nothing).as_ref(), Ok(&line));
    for (stored, problem) in [
        (line.repeat(2), "duplicate"),
        (line.replace("basic", "deleted"), "cannot open"),
        (spec.to_owned(), "malformed"),
    ] {
        assert!(
            replay_stored(reference_lab(), &stored, GoldenUpdateLevel::Behavior)
                .expect_err(problem)
                .starts_with(problem)
        );
    }
    for (digest, is_behavior) in digests.iter().zip([true, false, false, true, false]) {
        let stale = line.replace(digest, "0");
        assert!(replay_stored(reference_lab(), &stale, GoldenUpdateLevel::Nothing).is_err());
        assert_eq!(
            replay_stored(reference_lab(), &stale, GoldenUpdateLevel::Presentation).is_err(),
            is_behavior
        );
        assert_eq!(replay_stored(reference_lab(), &stale, GoldenUpdateLevel::Behavior).as_ref(), Ok(&line));
    }
}

/// Each line of `packed_links.txt` holds a `z1.` link and its run spec. The format is frozen, so the file must
/// never be regenerated. The C library zlib wrote these links; another compressor may choose other bytes.
#[test]
fn packed_links_are_unchanged() {
    let lines = include_str!("../packed_links.txt").lines();
    let vectors: Vec<_> = lines.filter_map(|line| line.split_once(' ')).collect();
    assert_eq!(vectors.len(), 3);
    for (packed, spec) in vectors {
        assert_eq!(link::decompress(packed), Ok(Some(spec.to_owned())));
        let own = link::encode_link(&spec.parse().expect("the run spec should parse"));
        assert_eq!(link::decompress(&own), Ok(Some(spec.to_owned())));
        assert!(own.len() <= packed.len() * 102 / 100, "{own} should be about as short as {packed}");
        // The checksum is in the last four bytes.
        let (mut corrupt, at) = (packed.to_owned(), packed.len() - 3);
        corrupt.replace_range(at..=at, if &packed[at..=at] == "A" { "B" } else { "A" });
        assert!(link::decompress(&corrupt).is_err(), "a wrong checksum should be rejected");
    }
}
