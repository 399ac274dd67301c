//! The state and logic of the web app, without Yew or a browser, so that they can be tested natively.
//!
//! A [`Controller`] holds the state of the lab page. Like a protocol, it does no I/O and reads no clock: it
//! takes an [`Input`], which is usually an [`intent::Intent`], and returns [`Effect`]s. The page performs them
//! and renders the state. The controller passes each input to the open [`activity`], which works on the [`SharedState`].
//!
//! [`view`] has the calculations behind individual components, and [`worker`] the web
//! worker's requests and their handlers.

pub mod actions;
pub mod activities;
pub mod activity;
pub mod comparison;
mod controller;
mod effect;
pub mod figure;
mod handlers;
pub mod headless;
pub mod highlight;
mod input;
pub mod intent;
pub mod layout;
pub mod lesson;
pub mod live_region;
mod motion_clock;
pub mod narrator;
pub mod notice;
pub mod panel_facts;
mod panel_params;
pub mod panes;
pub mod practice;
pub mod progress;
pub mod puzzle;
pub mod session_handle;
pub mod setup;
pub mod shortcuts;
pub mod site_content;
pub mod speed;
mod state;
pub mod strings;
pub mod url;
pub mod view;
pub mod view_mode;
pub mod worker;

pub use controller::{Controller, script_api};
pub use effect::Effect;
pub use input::{Environment, Input};
pub use state::{Explanation, SelectionState, SharedState};
