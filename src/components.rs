//! UI components that the pages are composed of.

pub(crate) mod block_view;
pub(crate) mod chunk_loader;
pub(crate) mod diagram;
pub(crate) mod earlier_versions;
pub(crate) mod error_card;
pub(crate) mod header;
pub(crate) mod icons;
pub(crate) mod import;
pub(crate) mod lab_link;
pub(crate) mod narrator_script;
pub(crate) mod notice;
pub(crate) mod painter;
pub(crate) mod panels;
pub(crate) mod panes;
pub(crate) mod playback_controls;
pub(crate) mod playhead;
pub(crate) mod progress_transfer;
pub(crate) mod question;
pub(crate) mod quiz_export;
pub(crate) mod scrubber;
pub(crate) mod sentence;
pub(crate) mod spacetime;
pub(crate) mod storage_warning;
pub(crate) mod timeline;
pub(crate) mod top_bar;
pub(crate) mod view_switch;
