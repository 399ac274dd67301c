//! Tests that lessons cite a source for every product that any lab names.

use faultscope_conformance::prelude::*;
use faultscope_conformance::sources::lesson_texts;

/// A lesson that names a product version needs a sourced claim.
#[test]
fn lessons_naming_a_product_cite_a_source() {
    let sources = faultscope_catalogue::LABS.iter().flat_map(|lab| lab.claims).map(|claim| claim.source);
    let is_version = |word: &str| word.starts_with(|ch: char| ch.is_ascii_digit()) && word.contains('.');
    let products: BTreeSet<&str> = sources
        .flat_map(|source| source.split_whitespace().zip(source.split_whitespace().skip(1)))
        .filter_map(|(product, version)| is_version(version).then_some(product))
        .collect();
    assert!(products.len() >= 8, "{products:?}");
    let lessons =
        faultscope_catalogue::LABS.iter().flat_map(|&lab| lesson_texts(lab).map(move |lesson| (lab, lesson)));
    for (lab, (id, prose)) in lessons {
        let words: Vec<&str> = prose.split_whitespace().collect();
        for pair in words.windows(2).filter(|pair| products.contains(pair[0]) && is_version(pair[1])) {
            let cites_product = |claim: &&_| {
                let claim: &faultscope_lab::fidelity::SourcedClaim = claim;
                claim.shown_by == id && claim.source.contains(pair[0])
            };
            assert!(
                lab.claims.iter().find(cites_product).is_some(),
                "{}/{id}: no claim for {pair:?}",
                lab.id
            );
        }
    }
}
