//! The order of the lab cards.

use faultscope_catalogue::LabSummary;
use faultscope_core::collections::sort_by_key;
use faultscope_lab::LabFamily;

/// Groups labs by family, in family order, omitting empty families.
pub fn group_by_family(labs: &[&'static LabSummary]) -> Vec<(LabFamily, Vec<&'static LabSummary>)> {
    let mut families: Vec<(LabFamily, Vec<&'static LabSummary>)> = Vec::new();
    for lab in labs {
        match families.iter_mut().find(|(family, _)| *family == lab.family) {
            Some((_, labs)) => labs.push(lab),
            None => families.push((lab.family, vec![lab])),
        }
    }
    sort_by_key(&mut families, |(family, _)| *family);
    families
}

#[cfg(test)]
mod tests {
    use faultscope_catalogue::{LAB_SUMMARIES, LABS};

    use super::*;

    #[test]
    fn every_lab_is_in_exactly_one_family() {
        let groups = group_by_family(&LAB_SUMMARIES.iter().collect::<Vec<_>>());
        assert_eq!(groups.iter().map(|(_, labs)| labs.len()).sum::<usize>(), LABS.len());
        assert!(groups.windows(2).all(|pair| pair[0].0 < pair[1].0));
    }

    #[test]
    fn card_and_preview_specs_open() {
        for (lab, card) in LABS.iter().zip(LAB_SUMMARIES) {
            assert_eq!(card.id, lab.id);
            for text in [lab.opening, card.preview] {
                assert!(faultscope_catalogue::open(text).is_ok(), "{text}");
            }
        }
    }
}
