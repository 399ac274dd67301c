//! Tells the user which of their moves a [reopened](faultscope_lesson::narrator::reopen) run has left out.

use std::mem::discriminant;

use faultscope_core::NodeId;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::{LIST_SEPARATOR, Lang, fill};
use faultscope_lesson::narrator::Script;
use faultscope_lesson::narrator::reopen::drops_setup;
use faultscope_sim::ScheduledAction;

use crate::strings;

/// The number of omitted moves that are named in a long list.
const NAMED_MOVES: usize = 2;

/// Says what `new` lacks of the user's setup and moves in `old`, if anything. A figure has not said that the run
/// was replayed, so its sentence does.
pub(super) fn describe_omissions(
    script: &Script,
    old: &Session,
    new: &Session,
    is_figure: bool,
    lang: Lang,
) -> Option<String> {
    let mut sentences = Vec::new();
    if drops_setup(old, new) {
        sentences.push(strings::SETUP_OMITTED.get(lang).to_owned());
    }
    if let Some(sentence) = describe_omitted_moves(script, old, new, lang) {
        sentences.push(if is_figure { strings::FIGURE_MOVES_OMITTED.get(lang).to_owned() } else { sentence });
    }
    let separator = if lang == Lang::En { " " } else { "" };
    (!sentences.is_empty()).then(|| sentences.join(separator))
}

/// Returns a sentence that names the user's moves in `old` that `new` lacks, if there are any.
fn describe_omitted_moves(script: &Script, old: &Session, new: &Session, lang: Lang) -> Option<String> {
    // If the diagram no longer labels a node `n2`, "crash n2" would point at nothing, or at another node.
    let shows_id = |run: &Session, node: NodeId| run.node_name(node, lang).contains(&node.to_string());
    let is_renamed = |node: NodeId| shows_id(old, node) && !shows_id(new, node);
    let omitted = omitted_moves(script, old, new);
    if omitted.iter().flat_map(|made| made.action.nodes()).any(is_renamed) {
        return Some(strings::SOME_MOVES_OMITTED.get(lang).to_owned());
    }
    let mut moves: Vec<String> = omitted.iter().map(|made| old.describe_move(&made.action, lang)).collect();
    if moves.len() > NAMED_MOVES + 1 {
        moves.truncate(NAMED_MOVES);
        moves.push(fill!(strings::MORE_MOVES, lang, count = omitted.len() - NAMED_MOVES));
    }
    match &moves[..] {
        [] => None,
        [action] => Some(fill!(strings::MOVE_OMITTED, lang, action)),
        _ => Some(fill!(strings::MOVES_OMITTED, lang, actions = moves.join(LIST_SEPARATOR.get(lang)))),
    }
}

/// Returns the user's moves in `old` that have no counterpart in `new`.
///
/// A counterpart is the same kind of action, but may concern another message, timer or node. Moves are therefore paired in three
/// passes, from the strictest test to the loosest.
fn omitted_moves(script: &Script, old: &Session, new: &Session) -> Vec<ScheduledAction> {
    let users_moves = |run: &Session| run.run().actions()[script.start_actions(run)..].to_vec();
    let mut unpaired_old = users_moves(old);
    let mut unpaired_new = users_moves(new);
    let passes: [fn(&ScheduledAction, &ScheduledAction) -> bool; 3] = [
        |one, other| one.action == other.action,
        |one, other| one.action.nodes() == other.action.nodes(),
        |one, other| one.time.at_us == other.time.at_us,
    ];
    for is_match in passes {
        for made in std::mem::take(&mut unpaired_old) {
            let counterpart = unpaired_new.iter().position(|replayed| {
                discriminant(&replayed.action) == discriminant(&made.action) && is_match(&made, replayed)
            });
            if let Some(index) = counterpart {
                unpaired_new.remove(index);
            } else {
                unpaired_old.push(made);
            }
        }
    }
    unpaired_old
}
