//! The logic of the panels and sheets.

pub mod action_row;
pub mod command;
pub mod context_actions;
pub mod downloads;
pub mod event_log;
pub mod exercise;
pub mod experiment_form;
pub mod fault_forms;
pub mod rules;
pub mod search_form;
pub mod settings;
pub mod share;
pub mod statistics;
pub mod value;
pub mod verdicts;
