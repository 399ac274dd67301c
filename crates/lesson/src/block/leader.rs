//! The `leader` line, which says which node should win the first election.
//!
//! The election is not scripted. Instead, the block is opened with one seed after another until that node wins.

use faultscope_core::NodeId;
use faultscope_framework::run::session::Session;
use faultscope_lab::Lab;
use faultscope_lab::i18n::{Lang, fill};

use super::error::{BlockError, Line};
use super::lines::Block;
use super::nodes::{ROLES, read_nodes};
use super::run::{self, SEED_KEY};
use crate::narrator::Script;
use crate::strings;

const MAX_SEEDS: u64 = 100;
/// The number of seeds with one winner after which it counts as fixed.
const FIXED_AFTER_SEEDS: u64 = 12;
/// The number of steps within which a leader must appear.
const MAX_STEPS: usize = 1_000;

/// Returns the leader at the cursor, or else the next one.
fn first_leader(session: &Session) -> Option<NodeId> {
    let mut session = session.fork();
    for _ in 0..MAX_STEPS {
        for node in session.world().servers() {
            let state = session.variant().state(node);
            let field = |key: &str| state.get(key).and_then(|it| it.as_str()).unwrap_or_default();
            if ROLES.contains(&field("role")) || field("leader") == node.id.to_string() {
                return Some(node.id);
            }
        }
        if !session.step_forward() {
            break;
        }
    }
    None
}

/// Opens the run of a block as [`run::open`] does, with the leader that it names, if any.
pub(super) fn open(block: &Block<'_>, lab: &'static Lab, script: &Script) -> Result<Session, BlockError> {
    let session = run::open(block, lab, script)?;
    let Some(line) = block.line("leader") else { return Ok(session) };
    let usual = first_leader(&session).ok_or_else(|| line.refusal(strings::BLOCK_NO_LEADER, ""))?;
    let [wanted] = read_nodes(line, &session)?[..] else {
        return Err(line.refusal(strings::BLOCK_ONE_LEADER, ""));
    };
    if usual == wanted {
        return Ok(session);
    }
    if block.link.is_some() || block.uses(SEED_KEY) {
        return Err(line.refusal(strings::BLOCK_LEADER_OF_SEED, &session.node_name(usual, Lang::En)));
    }
    if let Some(session) = find_seed(block.text, lab, script, wanted)? {
        return Ok(session);
    }
    // A setting may decide the election, as the logs do in Raft. Other names would not help then.
    let decides = |setting: &Line<'_>| {
        let others = block.text.lines().zip(1..).filter(|(_, number)| *number != setting.number);
        let text = others.map(|(text, _)| text).collect::<Vec<_>>().join("\n");
        matches!(find_seed(&text, lab, script, wanted), Ok(Some(_)))
    };
    let cause = block.lines("set").find(decides).map(|setting| setting.inner().keyword);
    Err(line.error(&|lang| {
        let [usual, wanted] = [usual, wanted].map(|id| session.node_name(id, lang));
        match cause {
            Some(key) => fill!(strings::BLOCK_LEADER_OF_SETTING, lang, usual, wanted, key),
            None => fill!(strings::BLOCK_OTHER_LEADER, lang, usual, wanted),
        }
    }))
}

/// Opens the block `text`, which sets no seed, with the first one with which `wanted` leads, if there is one.
fn find_seed(
    text: &str,
    lab: &'static Lab,
    script: &Script,
    wanted: NodeId,
) -> Result<Option<Session>, BlockError> {
    let usual = run::open(&Block::parse(text, vec![lab.id])?, lab, script)?;
    let usual_winner = first_leader(&usual);
    if usual_winner == Some(wanted) {
        return Ok(Some(usual));
    }
    let mut varies = false;
    for seed in 2..=MAX_SEEDS {
        let text = format!("{text}\nset {SEED_KEY} {seed}");
        let other = run::open(&Block::parse(&text, vec![lab.id])?, lab, script)?;
        let winner = first_leader(&other);
        if winner == Some(wanted) {
            return Ok(Some(other));
        }
        varies |= winner != usual_winner;
        if !varies && seed == FIXED_AFTER_SEEDS {
            break;
        }
    }
    Ok(None)
}
