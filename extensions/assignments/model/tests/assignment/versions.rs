//! Assignments on a site that keeps every release.

use faultscope_assignment::{SavedAssignments, VersionedSite};
use faultscope_store::{Format, Stored};

use super::{QUESTIONS, assignment};

const ROOT: &str = "https://example.org/course/";
const OLD: &str = "https://example.org/course/v1.0.0/";
const NEW: &str = "https://example.org/course/v1.1.0/";

#[test]
fn links_name_the_folder_of_the_version() {
    for page in [ROOT, OLD].into_iter().flat_map(|url| [url.to_owned(), format!("{url}index.html")]) {
        assert_eq!(VersionedSite::new(&page, "v1.0.0").permanent_url(), OLD, "{page}");
    }
}

#[test]
fn root_defers_to_the_version_that_made_an_assignment() {
    let (set, mut saved) = (assignment(QUESTIONS), SavedAssignments::default());
    let [before, after] = ["v1.0.0", "v1.1.0"].map(|version| VersionedSite::new(ROOT, version));
    assert_eq!(before.open(&mut saved, &set), None);
    assert_eq!(before.open(&mut saved, &set), None);
    assert_eq!(after.open(&mut saved, &set).as_deref(), Some(OLD));

    let folder = VersionedSite::new(NEW, "v1.1.0");
    assert_eq!(folder.other_url(&saved, &set).as_deref(), Some(OLD));
    assert_eq!(folder.open(&mut saved, &set), None, "a version's own address should override the record");
    assert_eq!(after.open(&mut saved, &set), None);
}

#[test]
fn version_moves_to_another_device_with_the_progress() {
    let (set, mut exported) = (assignment(QUESTIONS), SavedAssignments::default());
    VersionedSite::new(ROOT, "v1.0.0").open(&mut exported, &set);
    let import = |text: &str| {
        let mut saved = SavedAssignments::default();
        saved.merge(&SavedAssignments::decode(&Stored::new(text.to_owned())));
        VersionedSite::new(ROOT, "v1.1.0").other_url(&saved, &set)
    };
    let stored = exported.encode();
    assert_eq!(import(stored.text()).as_deref(), Some(OLD));
    assert_eq!(import(&stored.text().replace("v1.0.0", "v1/../../elsewhere")), None);
    assert_eq!(import(""), None);
}

#[test]
fn pasted_link_leads_only_to_a_version_of_this_site() {
    let (site, set) = (VersionedSite::new(NEW, "v1.1.0"), assignment(QUESTIONS));
    assert_eq!(site.url_in_link(&format!("Homework: {OLD}index.html#{set}.")).as_deref(), Some(OLD));
    for url in ["", ROOT, "https://example.org/course/book/", "https://example.com/course/v1.0.0/"] {
        assert_eq!(site.url_in_link(&format!("{url}#{set}/1")), None, "{url}");
    }
}
