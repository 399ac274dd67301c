//! Renders the lists of the static shell, which the home page shows until the app loads.
//!
//! They have the same markup as the app's home page, so the layout does not shift when the app starts.

use askama::Template;
use faultscope_site_shared::featured::FeaturedRun;
use faultscope_site_shared::paths;
use flate2::Crc;

use crate::labs::SiteLab;
use crate::strings;
use crate::text::Localized;

/// The link to the course for crawlers and readers without JavaScript.
#[derive(Template)]
#[template(path = "shell/course-link.html")]
pub(crate) struct CourseLink;

/// The featured runs. `static/js/first-frame.js` fills their previews.
#[derive(Template)]
#[template(path = "shell/featured-runs.html")]
pub(crate) struct FeaturedRuns<'a> {
    pub(crate) runs: &'a [FeaturedRun],
}

/// A card for each lab, by family.
#[derive(Template)]
#[template(path = "shell/lab-list.html")]
pub(crate) struct LabList<'a> {
    families: Vec<Vec<&'a SiteLab>>,
}

impl<'a> LabList<'a> {
    pub(crate) fn new(labs: &[&'a SiteLab]) -> Self {
        let mut labs = labs.to_vec();
        labs.sort_by_key(|lab| lab.definition.family);
        let families = labs.chunk_by(|one, next| one.definition.family == next.definition.family);
        Self { families: families.map(<[_]>::to_vec).collect() }
    }
}

/// The index by which `static/js/first-frame.js` finds the frames that the shell shows until the app paints.
#[derive(Template)]
#[template(path = "shell/frame-index.html")]
pub(crate) struct FrameIndex<'a> {
    /// The checksum of all pictures.
    version: String,
    featured: &'a [FeaturedRun],
    labs: &'a [SiteLab],
}

impl<'a> FrameIndex<'a> {
    pub(crate) fn new(labs: &'a [SiteLab], featured: &'a [FeaturedRun], pictures: &str) -> Self {
        let mut checksum = Crc::new();
        checksum.update(pictures.as_bytes());
        Self { version: format!("{:08x}", checksum.sum()), featured, labs }
    }
}

#[cfg(test)]
mod tests {
    use faultscope_lab::{Lab, LabFamily};

    use super::*;
    use crate::labs::test_lab;

    #[test]
    fn lists_labs_by_family() {
        let mut first = test_lab();
        first.definition = Box::leak(Box::new(Lab { family: LabFamily::Consensus, ..*first.definition }));
        first.variants.pop();
        let page = LabList::new(&[&test_lab(), &first]).render().unwrap();
        let position = |family: LabFamily| page.find(&family.title_and_question().0.bilingual().en).unwrap();
        assert!(position(LabFamily::Consensus) < position(LabFamily::Coordination), "{page}");
        assert_eq!(page.matches("class=\"lab-family\"").count(), 2, "{page}");
        for snippet in [
            "<a class=\"lab-card\" href=\"#a\"",
            "A &#60; B",
            "<i lang=\"zh-CN\">2 个变体</i>",
            "1 variant<",
            "<i lang=\"zh-CN\">坏</i>",
        ] {
            assert!(page.contains(snippet), "{snippet} is not in {page}");
        }
    }

    #[test]
    fn frame_index_has_a_line_for_each_lab() {
        let tag = FrameIndex::new(&[test_lab()], &[], "one").render().unwrap();
        assert_eq!(tag, "<meta name=\"faultscope-frames\" content=\"7a6c86f1\na x one two\">");
    }
}
