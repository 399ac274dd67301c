//! The browser test harness: a local HTTP server, a shared Chromium process and a page driver.

mod browser;
mod connection;
mod console;
mod keys;
mod page;
#[path = "../../../xtask/src/path_search.rs"]
mod path_search;
mod site;
mod view;

pub(crate) use page::Page;
pub(crate) use site::Site;
pub(crate) use view::{Language, Theme, View};
