//! The names that most components and pages use.

pub(crate) use std::cell::{Cell, RefCell};
pub(crate) use std::rc::Rc;

pub(crate) use faultscope_controller::intent::{Intent, Overlay, Selection};
pub(crate) use faultscope_controller::session_handle::SessionHandle;
pub(crate) use faultscope_controller::view::icon::Icon;
pub(crate) use faultscope_core::NodeId;
pub(crate) use faultscope_framework::run::session::Session;
pub(crate) use faultscope_lab::Lab;
pub(crate) use faultscope_lab::i18n::{Lang, LocalizedText, fill};
pub(crate) use faultscope_lab::units::{format_thousands, format_time};
pub(crate) use faultscope_scene::{Theme, format_length};
pub(crate) use wasm_bindgen::JsCast;
pub(crate) use wasm_bindgen_futures::spawn_local;
pub(crate) use web_sys::Element;
pub(crate) use yew::prelude::*;

pub(crate) use crate::platform::events::{callback, field_value, selected_index};
pub(crate) use crate::platform::{focus, host, route};
pub(crate) use crate::strings;
