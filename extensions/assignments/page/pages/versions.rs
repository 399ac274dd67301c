//! Leads each assignment to the version of the site that made it. See [`VersionedSite`].
//!
//! On a site that does not keep its releases, every assignment stays at the current address.

use faultscope_assignment::{Assignment, AssignmentRoute, VersionedSite};

use super::store;
use crate::prelude::*;

/// Reads the tag that `cargo xtask release pack-site` adds to the page.
fn site() -> Option<VersionedSite> {
    let tag = gloo::utils::document().query_selector("meta[name=faultscope-version]").ok()??;
    Some(VersionedSite::new(&route::base_url(), &tag.get_attribute("content")?))
}

/// Returns the address that links to this version's assignments start with.
pub(super) fn permanent_url() -> String {
    site().map_or_else(route::base_url, |site| site.permanent_url())
}

/// Returns the target of a link to one of a stored assignment's pages. `fragment` has no `#`.
pub(super) fn href(assignment: &Assignment, fragment: &str) -> String {
    let url = site().and_then(|site| site.other_url(&store::load(), assignment));
    format!("{}#{fragment}", url.unwrap_or_default())
}

/// Opens the teacher's page of an assignment, in the version that its pasted `link` names.
pub(super) fn open_for_grading(assignment: &Assignment, link: &str) {
    let fragment = AssignmentRoute::teacher(assignment, &[]);
    let url = site().and_then(|site| site.url_in_link(link));
    let target = url.map_or_else(|| href(assignment, &fragment), |url| format!("{url}#{fragment}"));
    if let Err(error) = gloo::utils::window().location().assign(&target) {
        web_sys::console::error_2(&"failed to open the assignment:".into(), &error);
    }
}

/// Leaves for the same `fragment` in the assignment's version, if it must open there. Returns whether it does.
pub(super) fn redirect(assignment: &Assignment, fragment: &str) -> bool {
    let url = site().and_then(|site| store::edit(|saved| site.open(saved, assignment)));
    url.is_some_and(|url| gloo::utils::window().location().replace(&format!("{url}#{fragment}")).is_ok())
}
