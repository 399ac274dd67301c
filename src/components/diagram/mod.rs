//! The diagram of the run at its cursor, on a canvas and as an accessible list.
//!
//! The canvas is painted outside Yew, once per frame during playback. Yew manages only the canvas element,
//! fault toolbar and list.

pub(crate) mod bench;
pub(crate) mod canvas;
pub(crate) mod list;
mod pointer;
mod popover;

pub(crate) use canvas::{DiagramCanvas, PaintOptions};
pub(crate) use pointer::{PointerListeners, listen};
