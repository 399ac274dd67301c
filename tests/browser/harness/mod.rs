//! The browser test harness: a test runner, a local HTTP server, a shared Chromium process and a page driver.

mod browser;
mod connection;
mod console;
mod keys;
mod page;
mod runner;
mod site;
mod tab;
mod tier;
mod view;

pub(crate) use faultscope_devserver::Server;
pub(crate) use page::Page;
pub(crate) use runner::{Check, Scope, checks, run};
pub(crate) use site::{built_site, dist_dir, serve, workspace_dir};
pub(crate) use tier::is_exhaustive;
pub(crate) use view::{Language, Theme, View};
