//! Wrappers around browser facilities: storage, history, files, focus and the hosting page.

pub(crate) mod canvas_reads;
pub(crate) mod embed;
pub(crate) mod events;
pub(crate) mod files;
pub(crate) mod focus;
pub(crate) mod host;
pub(crate) mod lab_views;
pub(crate) mod lazy_code;
pub(crate) mod panic_screen;
pub(crate) mod route;
pub(crate) mod size_observer;
pub(crate) mod slices;
pub(crate) mod storage;
pub(crate) mod styles;
pub(crate) mod test_api;
