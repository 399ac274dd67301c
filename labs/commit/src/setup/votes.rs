//! The field in which users type each bank's vote, such as `yes yes no`. A vote is `true` for YES.

use faultscope_practice::prelude::*;
use faultscope_practice::setup::{Field, is_among, items};

use super::round::bank_ids;
use super::strings;
use crate::PARTICIPANTS_MAX;
use crate::strings::bank_letter;

/// The key of the field.
pub(super) const VOTES: &str = "votes";

pub(super) fn parse_votes(text: &str) -> Result<Vec<bool>, Text> {
    let vote = |word: &String| {
        if is_among(word, strings::YES_WORDS) {
            Ok(true)
        } else if is_among(word, strings::NO_WORDS) {
            Ok(false)
        } else {
            Err(text!(strings::NOT_A_VOTE, word))
        }
    };
    let mut words = items(text)?;
    // As in `yyn`.
    if let [letters] = &words[..]
        && letters.chars().all(|ch| "ynYN".contains(ch))
    {
        words = letters.chars().map(String::from).collect();
    }
    let votes = words.iter().map(vote).collect::<Result<Vec<_>, _>>()?;
    let fits = (2..=PARTICIPANTS_MAX).contains(&(votes.len() as u64));
    if fits { Ok(votes) } else { Err(text!(strings::VOTE_COUNT, max = PARTICIPANTS_MAX)) }
}

pub(super) fn write_votes(votes: &[bool]) -> String {
    votes.iter().map(|&is_yes| if is_yes { "yes" } else { "no" }).collect::<Vec<_>>().join(" ")
}

/// Returns the field of the `votes`, in a round whose nodes have these typed `names`, if any.
pub(super) fn votes_field(votes: &[bool], names: &[String]) -> Field {
    let vote = |(&is_yes, bank): (&bool, NodeId)| {
        let node = names
            .get(usize::from(bank.number()) - 1)
            .cloned()
            .unwrap_or_else(|| bank_letter(bank).to_string());
        text!(strings::READ_VOTE, node, vote = if is_yes { "YES" } else { "NO" })
    };
    let reading = votes.iter().zip(bank_ids()).map(vote).collect::<Vec<_>>().to_text();
    Field::line(VOTES, text!(strings::EACH_VOTE), write_votes(votes), strings::VOTES_HELP, reading)
}
