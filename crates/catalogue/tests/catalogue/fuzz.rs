//! Fuzz tests of the link and import parsers.

use faultscope_conformance::fuzz::{seed_corpus, spliced, try_file, try_link};
use faultscope_testing::proptest_config;
use proptest::collection::vec;
use proptest::prelude::{Strategy, any};
use proptest::{prop_oneof, proptest};

use crate::reference_lab;

#[test]
fn link_parser_round_trips_or_rejects() {
    let links =
        prop_oneof![8 => spliced(seed_corpus(reference_lab())), 1 => "z1\\.[A-Za-z0-9_-]{0,60}", 1 => ".*"];
    proptest!(proptest_config(1_000), |(text in links)| try_link(&text));
}

#[test]
fn import_parser_never_panics() {
    let formats = |spec: String| {
        [
            format!("https://example.org/#{}", spec.replace(';', "%3B")),
            serde_json::json!({ "run": spec }).to_string(),
            spec,
        ]
    };
    let texts = spliced(seed_corpus(reference_lab()).into_iter().flat_map(formats).collect());
    let files = prop_oneof![3 => texts.prop_map(String::into_bytes), 1 => vec(any::<u8>(), 0..200)];
    proptest!(proptest_config(1_000), |(bytes in files)| try_file(&bytes));
}
