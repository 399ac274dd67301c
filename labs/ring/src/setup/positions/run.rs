//! Turns a setup into a run that the simulator can play.
//!
//! A run has a small, unsigned ring and a hash of its own. So a large or signed ring is scaled down, and a word that the
//! run would give to another server is replaced by its position. If that does not help, there is no run.

use faultscope_lab::config_builder::at;
use faultscope_lab::schema::number_lists;
use faultscope_lab::text_setting;
use faultscope_practice::prelude::*;
use faultscope_protocol::ring::{Layout, RingSize};
use faultscope_sim::RunSpec;

use super::case::{Case, Position};
use super::change::{COORDINATOR, Change};
use super::{Positions, strings};
use crate::model::layout;
use crate::strings::setting;

/// The sizes at which a large or signed ring is played. The first that keeps its positions apart is used.
const SCALED_SIZES: [u32; 3] = [100, 1_000, RingSize::MAX.0];
/// The time of the change, by which every server has booted, in microseconds.
const CHANGE_AT_US: u64 = 10_000;

impl Positions {
    /// Returns whether a run with `size` positions can hash the words itself, and still finds the same servers.
    pub(super) fn keeps_words(&self, size: u32) -> bool {
        [&self.before, &self.after].iter().all(|case| case.run_agrees_on_words(size, self.replicas))
    }

    /// Returns the run that plays the case, if any. Also returns `hint`, extended by how that run differs from the case,
    /// or by why there is none.
    pub(super) fn played(&self, hint: Text) -> (Option<RunSpec>, Text) {
        if !self.failed.is_empty() {
            return (None, text!(strings::STALE_IS_NOT_PLAYED, hint));
        }
        let case = &self.before;
        let own_size = [self.before.size as u32];
        let sizes: &[u32] = if case.fits_run() { &own_size } else { &SCALED_SIZES };
        let run = sizes.iter().find_map(|&size| Some((size, run_spec(self, size)?)));
        let servers = layout::MAX_SERVERS;
        let tokens = layout::MAX_TOKENS;
        let is_large =
            case.tokens.len() > servers || [case, &self.after].iter().any(|it| it.clockwise().len() > tokens);
        let hint = match run {
            Some((size, _)) if !case.fits_run() => text!(strings::RUN_IS_SCALED, hint, size),
            Some(_) if self.spec.is_none() || !case.has_plain_keys() => {
                text!(strings::RUN_HAS_POSITIONS, hint)
            }
            Some(_) => hint,
            None if is_large => text!(strings::TOO_LARGE_TO_PLAY, hint, servers, tokens),
            None if self.replicas as usize > case.tokens.len() => text!(strings::TOO_FEW_TO_PLAY, hint),
            None => text!(strings::TOO_CLOSE_TO_PLAY, hint, size = RingSize::MAX.0),
        };
        (run.map(|(_, spec)| spec), hint)
    }
}

/// Returns the name of a server in a run. A run cannot hold an address, so a part of it or its position is used.
fn run_name(case: &Case, server: NodeId, position: Position) -> String {
    let name = case.short_name(server);
    let is_valid = layout::check(&Layout { names: vec![name.clone()], ..Layout::default() }).is_ok();
    if is_valid { name } else { format!("N{position}") }
}

/// Returns the run that plays a setup on `size` positions, unless that exceeds a run's limits or changes an owner.
pub(super) fn run_spec(setup: &Positions, size: u32) -> Option<RunSpec> {
    let mut layout = setup.before.layout(size, setup.keeps_words(size));
    if !keeps_positions_apart(setup, size) || setup.replicas as usize > layout.tokens.len() {
        return None;
    }
    if setup.before.hashes_names {
        let servers = (1..).map(NodeId::server).zip(&layout.tokens);
        layout.names =
            servers.map(|(server, positions)| run_name(&setup.after, server, positions[0].into())).collect();
    }
    let mut actions = Vec::new();
    if let Some(mut change) = setup.change.clone() {
        adapt_change(setup, size, &mut change, &mut layout);
        actions = change.actions();
    }
    layout::check(&layout).ok()?;
    Some(RunSpec {
        settings: run_settings(&layout, setup.replicas),
        actions: actions.into_iter().map(|action| at(CHANGE_AT_US, action)).collect(),
        ..RunSpec::new(setup.lab.id, "ring")
    })
}

/// Returns whether the different positions of tokens and keys are still different on a ring of `size`.
fn keeps_positions_apart(setup: &Positions, size: u32) -> bool {
    let Positions { before, after, .. } = setup;
    let tokens = before.tokens.iter().chain(&after.tokens).flatten().copied();
    let keys = before.keys().into_iter().map(|key| key.position);
    let positions: VecSet<_> = tokens.chain(keys).collect();
    let scaled: VecSet<_> = positions.iter().map(|&position| before.scaled(position, size)).collect();
    scaled.len() == positions.len()
}

/// Scales a change to a ring of `size`, and prepares the run's layout for it.
fn adapt_change(setup: &Positions, size: u32, change: &mut Change, layout: &mut Layout) {
    match change {
        Change::Join { node, to, .. } => {
            for position in to.iter_mut() {
                *position = setup.before.scaled(*position, size);
            }
            layout.names.push(run_name(&setup.after, *node, to[0]));
            // A command carries only one position.
            if to.len() > 1 {
                layout.joining_tokens.extend(to.iter().map(|&position| position as u32));
            }
        }
        Change::Move { to, .. } => *to = setup.before.scaled(*to, size),
        // The first server of a run coordinates it and must stay. The order of the list affects no owner.
        Change::Leave { node } if *node == COORDINATOR => {
            layout.tokens.swap(0, 1);
            layout.names.swap(0, 1);
            *node = NodeId::server(2);
        }
        Change::Leave { .. } => {}
    }
}

/// Returns the key and value of each setting that a run needs for `layout`.
fn run_settings(layout: &Layout, replicas: u32) -> Vec<(String, String)> {
    let mut settings = Vec::new();
    let mut set = |key: &str, value: String| settings.push((key.to_owned(), value));
    set(setting::SIZE.key, layout.size.0.to_string());

    let widen = |list: &[u32]| -> Vec<u64> { list.iter().copied().map(u64::from).collect() };
    let mut tokens: Vec<Vec<u64>> = layout.tokens.iter().map(|list| widen(list)).collect();
    let has_joining = !layout.joining_tokens.is_empty();
    if has_joining {
        tokens.push(widen(&layout.joining_tokens));
    }
    set(setting::POSITIONS.key, number_lists::encode(&tokens));
    if has_joining {
        set(setting::JOINING.key, "1".to_owned());
    }

    let has_names = (1..).map(NodeId::server).zip(&layout.names).any(|(id, name)| id.to_string() != *name);
    if has_names {
        set(setting::NAMES.key, text_setting::encode(&layout.names.join(" ")));
    }
    if !layout.key_positions.is_empty() {
        let keys: Vec<Vec<u64>> = layout.key_positions.chunks(1).map(widen).collect();
        set(setting::KEY_POSITIONS.key, number_lists::encode(&keys));
    }
    if !layout.key_words.is_empty() {
        set(setting::KEY_WORDS.key, text_setting::encode(&layout.key_words.join(" ")));
    }
    if replicas > 1 {
        set(setting::REPLICATION_FACTOR.key, replicas.to_string());
    }
    settings
}
