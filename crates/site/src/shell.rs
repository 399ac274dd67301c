//! Renders the index of the first frames, which the static shell shows until the app loads.

use askama::Template;
use faultscope_site_shared::featured::FeaturedRun;
use flate2::Crc;

use crate::labs::SiteLab;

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
    use super::*;
    use crate::labs::test_lab;

    #[test]
    fn frame_index_has_a_line_for_each_lab() {
        let tag = FrameIndex::new(&[test_lab()], &[], "one").render().unwrap();
        assert_eq!(tag, "<meta name=\"faultscope-frames\" content=\"7a6c86f1\na x one two\">");
    }
}
