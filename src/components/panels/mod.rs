//! The panels around the diagram. They only read the session, and request changes by emitting an [`Intent`].

mod about;
mod action_list;
mod animation_downloads;
mod animation_files;
mod branch_sheet;
mod command;
mod compare;
mod console;
mod context_actions;
pub(crate) mod copy_field;
mod course_links;
mod direct_controls;
mod downloads;
mod event_log;
mod exercise;
mod experiment_sheet;
mod fault_bar;
mod fault_sheet;
mod inspector;
mod legend_sheet;
mod lesson;
mod lesson_end;
mod menu;
mod open_file;
mod play;
mod puzzle;
mod recorder;
mod rules;
mod run_until_sheet;
mod search_sheet;
mod selection_card;
mod settings;
mod share;
mod sheet;
mod shortcuts_sheet;
mod statistics;
mod value;
pub(crate) mod variants;
mod verdicts;
mod why;

pub(crate) use about::about_sheet;
pub(crate) use branch_sheet::BranchSheet;
pub(crate) use compare::{CompareSheet, cost_table};
pub(crate) use console::ConsolePanel;
pub(crate) use direct_controls::DirectControls;
pub(crate) use event_log::EventLog;
pub(crate) use experiment_sheet::ExperimentSheet;
pub(crate) use fault_bar::{fault_bar, tool_hint};
pub(crate) use fault_sheet::FaultSheet;
pub(crate) use inspector::Inspector;
pub(crate) use legend_sheet::LegendSheet;
pub(crate) use lesson::{LessonPanel, LessonProps};
pub(crate) use play::{ActivitySwitch, PlayPanel, PlayProps};
pub(crate) use puzzle::{PuzzlePanel, PuzzleProps};
pub(crate) use recorder::Recorder;
pub(crate) use rules::Rules;
pub(crate) use run_until_sheet::RunUntilSheet;
pub(crate) use search_sheet::SearchSheet;
pub(crate) use selection_card::{FigureMenus, LabMenus, selection_popover, selection_sheet};
pub(crate) use settings::SettingsSheet;
pub(crate) use share::ShareSheet;
pub(crate) use shortcuts_sheet::ShortcutsSheet;
pub(crate) use statistics::StatisticsPanel;
pub(crate) use variants::VariantsSheet;
pub(crate) use verdicts::{Verdicts, assumption_warning};

pub(crate) use crate::page_context::PanelProps;
use crate::prelude::*;

/// Returns a node's name and id, such as "Bank A (n2)". Links and conditions refer to nodes by id.
pub(crate) fn name_and_id(session: &Session, node: NodeId, lang: Lang) -> String {
    let name = session.node_name(node, lang);
    let id = session.display_id(node);
    if name.ends_with(&id) { name } else { fill!(strings::NAME_AND_ID, lang, name, id) }
}
