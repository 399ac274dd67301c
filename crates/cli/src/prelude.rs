//! The names that most commands use.

pub(crate) use std::io::Write;
pub(crate) use std::path::Path;

pub(crate) use faultscope_framework::run::session::Session;
pub(crate) use faultscope_lab::Lab;
pub(crate) use faultscope_lab::i18n::Lang;
pub(crate) use faultscope_sim::RunSpec;
pub(crate) use serde_json::{Value, json};

pub(crate) use crate::error::{CliError, CliOutcome};
