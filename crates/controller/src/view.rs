//! The calculations behind the page's components: forms, labels, gestures and geometry. The markup is in the page.

pub mod diagram;
pub mod embed;
pub mod error_excerpt;
pub mod icon;
pub mod import;
pub mod lab_link;
pub mod panels;
pub mod panic_report;
pub mod search;
pub mod spacetime;
pub mod theme;
pub mod timeline;
pub mod violations;
