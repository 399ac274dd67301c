//! Opens the editor from a link.
//!
//! A link is either that of a run, with settings such as `positions=10_40_75`, or it holds the text of the fields, as in
//! `typed_servers=1+8+14`. The second form is for cases that a run cannot hold.

use faultscope_lab::{Lab, text_setting};
use faultscope_practice::prelude::*;
use faultscope_practice::setup::{Edit, Setup, SetupResult, resolve};
use faultscope_protocol::ring::Layout;
use faultscope_sim::RunSpec;

use super::case::Case;
use super::change::Change;
use super::edit::read;
use super::{
    CHANGE, CHORD, EXAMPLE_KEYS, FAILED, HASH, KEYS, Positions, REPLICAS, SERVERS, SIZE, TYPED_PREFIX,
    strings,
};
use crate::model::layout;
use crate::strings::setting;

pub(super) fn open(lab: &'static Lab, spec: &RunSpec) -> SetupResult {
    if spec.settings.iter().any(|(key, _)| key.starts_with(TYPED_PREFIX)) {
        return open_typed(lab, spec);
    }
    let settings = resolve(lab, spec)?.settings;
    let mut layout = layout::read(&settings);
    if layout.is_empty() {
        return Ok(Box::new(Positions::new(lab, example_case(), 1, None)?));
    }
    if layout.tokens.is_empty() {
        // The link has no servers, so three are spread evenly.
        let spacing = layout.size.0.div_ceil(3) as usize;
        layout.tokens = (0..layout.size.0).step_by(spacing).map(|position| vec![position]).collect();
    }
    let actions: Vec<_> = spec.actions.iter().map(|it| it.action.clone()).collect();
    let change = Change::from_actions(&actions, &layout);
    Ok(Box::new(Positions::new(lab, Case::new(&layout), settings.read(setting::REPLICATION_FACTOR), change)?))
}

/// Returns the ring that the editor shows if the link has none.
fn example_case() -> Case {
    Case::new(&Layout {
        tokens: vec![vec![10], vec![40], vec![75]],
        names: ('A'..='C').map(String::from).collect(),
        key_positions: EXAMPLE_KEYS.to_vec(),
        ..Layout::default()
    })
}

/// Opens a link that holds the fields' text.
fn open_typed(lab: &'static Lab, spec: &RunSpec) -> SetupResult {
    let mut edits = [SIZE, HASH, SERVERS, KEYS, REPLICAS, CHANGE, FAILED, CHORD]
        .map(|key| Edit { key, text: String::new() });
    for (key, value) in &spec.settings {
        match edits.iter_mut().find(|edit| key.strip_prefix(TYPED_PREFIX) == Some(edit.key)) {
            Some(edit) if spec.actions.is_empty() => {
                edit.text = text_setting::parse(value, text_setting::TextForm::VERBATIM);
            }
            _ => return Err(text!(strings::MIXED_LINK)),
        }
    }
    // The size, the hash, the servers and the keys can only be checked together.
    let (case_edits, other_edits) = edits.split_at(4);
    let mut case = Case::default();
    for edit in case_edits {
        read(edit, &mut case)?;
    }
    let mut setup: Box<dyn Setup> = Box::new(Positions::new(lab, case, 1, None)?);
    for edit in other_edits.iter().filter(|edit| !edit.text.is_empty()) {
        setup = setup.edit(edit)?;
    }
    Ok(setup)
}
