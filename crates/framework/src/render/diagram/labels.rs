//! Chooses the messages that are labelled.
//!
//! Up to four parallel messages, such as a broadcast or the replies to it, are all labelled, so that they look alike.
//! Otherwise, messages that say the same thing and share a sender or a recipient get one label between them. If they
//! differ only in their payloads, one has the label and the others their payloads alone. In a beat, this applies to all
//! messages of a type.
//!
//! The choice depends only on the messages in flight. So that a label does not hop, it goes to the oldest message,
//! which no later one can displace, and within a broadcast to the last to arrive of those that have room for it.

use std::cmp::Reverse;

use faultscope_core::NodeId;

/// The largest number of labels, unless there are more types.
const MAX_LABELS: usize = 8;
/// The largest number of parallel messages that are all labelled.
const MAX_ALIKE: usize = 4;
/// The number of foreground messages above which they have no tails, and each type has only one label.
pub(super) const MAX_UNCROWDED: usize = 24;

/// A travelling message in the foreground.
#[derive(Clone, Copy)]
pub(super) struct Candidate {
    /// Its position among the messages in flight. The id is not unique, because a duplicate has that of its original.
    pub(super) index: usize,
    pub(super) id: u64,
    pub(super) from: NodeId,
    pub(super) to: NodeId,
    /// The sequence number on its link.
    pub(super) ordinal: u64,
    pub(super) sent_us: u64,
    /// The time at which it arrives or is lost, in microseconds.
    pub(super) ends_us: u64,
    /// The digest of its type.
    pub(super) kind: u32,
    /// The digest of its label.
    pub(super) label: u32,
    /// The digest of its payload, if it has one.
    pub(super) payload: Option<u32>,
    pub(super) is_reply: bool,
    /// Whether the user has held it, which singles it out.
    pub(super) is_held: bool,
    /// Whether its label can travel along its route.
    pub(super) has_room: bool,
    /// Whether a lesson watches or lights its type.
    pub(super) is_named: bool,
}

/// The choice of one candidate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Label {
    /// The [`Candidate::index`] of the message.
    pub(super) index: usize,
    /// Whether only the payload is shown, because a sibling has the label.
    pub(super) is_payload_only: bool,
    /// Whether it stands beside its route if there is no room on it.
    pub(super) is_required: bool,
}

impl Candidate {
    fn outranks(&self, other: &Self) -> bool {
        let rank = |it: &Self| (Reverse(it.sent_us), it.has_room, it.ends_us, it.index);
        rank(self) > rank(other)
    }

    fn has_label_of(&self, other: &Self) -> bool {
        (self.kind, self.label) == (other.kind, other.label) && !self.is_held && !other.is_held
    }

    fn repeats(&self, other: &Self) -> bool {
        self.has_label_of(other) && self.payload == other.payload
    }

    /// Returns whether both belong to one broadcast, or are replies of different nodes to the same one.
    fn is_sibling_of(&self, other: &Self) -> bool {
        (self.from, self.sent_us) == (other.from, other.sent_us)
            || (self.is_reply && self.to == other.to && self.from != other.from)
    }
}

/// Returns the labels in the order in which they claim their space.
pub(super) fn choose(candidates: &[Candidate], is_beat: bool) -> Vec<Label> {
    // In a stream on one link, the oldest message changes all the time, but the roundest number does not.
    let is_passed_over = |one: &Candidate| {
        candidates.iter().any(|other| {
            (other.from, other.to) == (one.from, one.to)
                && other.repeats(one)
                && other.ordinal.trailing_zeros() > one.ordinal.trailing_zeros()
        })
    };
    let rivals: Vec<&Candidate> = candidates.iter().filter(|one| !is_passed_over(one)).collect();
    let groups = groups(&rivals, is_beat);
    let mut chosen: Vec<(&Candidate, bool)> = Vec::new();
    for (&one, group) in rivals.iter().zip(&groups) {
        let alike = || candidates.iter().filter(|other| other.kind == one.kind);
        // A duplicate shares the label of its original.
        let is_apart = |other: &Candidate| {
            other.id != one.id && (one.is_named || (other.from, other.to) != (one.from, one.to))
        };
        let is_parallel =
            |other: &Candidate| other.index == one.index || other.is_sibling_of(one) && is_apart(other);
        if alike().count() <= MAX_ALIKE && alike().all(is_parallel) {
            chosen.push((one, false));
            continue;
        }
        if rivals.iter().zip(&groups).any(|(other, its_group)| its_group == group && other.outranks(one)) {
            continue;
        }
        let is_payload_only = one.payload.is_some()
            && rivals.iter().any(|other| {
                other.has_label_of(one) && (is_beat || other.is_sibling_of(one)) && other.outranks(one)
            });
        chosen.push((one, is_payload_only));
    }
    thin_out(&chosen, if candidates.len() > MAX_UNCROWDED { 0 } else { MAX_LABELS })
}

/// Returns a number for each candidate, which is equal for those that share one label.
fn groups(candidates: &[&Candidate], is_beat: bool) -> Vec<usize> {
    let mut groups: Vec<usize> = (0..candidates.len()).collect();
    for (index, one) in candidates.iter().enumerate() {
        for (earlier, other) in candidates[..index].iter().enumerate() {
            let (merged, kept) = (groups[index], groups[earlier]);
            if merged != kept
                && one.repeats(other)
                && (is_beat || one.from == other.from || one.to == other.to)
            {
                groups.iter_mut().filter(|group| **group == merged).for_each(|group| *group = kept);
            }
        }
    }
    groups
}

/// Keeps one label of each type, and the oldest of the others up to a total of `limit`.
fn thin_out(chosen: &[(&Candidate, bool)], limit: usize) -> Vec<Label> {
    let (mut labels, mut others) = (Vec::new(), Vec::new());
    let rank =
        |&(it, is_payload_only): &(&Candidate, bool)| (!is_payload_only, it.id.trailing_zeros(), it.id);
    for entry @ &(one, is_payload_only) in chosen {
        let is_required = chosen.len() <= limit
            || !chosen.iter().any(|other| other.0.kind == one.kind && rank(other) > rank(entry));
        let list = if is_required { &mut labels } else { &mut others };
        list.push(Label { index: one.index, is_payload_only, is_required });
    }
    others.truncate(limit.saturating_sub(labels.len()));
    labels.append(&mut others);
    labels
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(id: u64, from: u16, to: u16, ends_us: u64) -> Candidate {
        Candidate {
            index: id as usize,
            id,
            from: NodeId::server(from),
            to: NodeId::server(to),
            ordinal: 1,
            sent_us: 0,
            ends_us,
            kind: 1,
            label: 1,
            payload: None,
            is_reply: false,
            is_held: false,
            has_room: true,
            is_named: false,
        }
    }

    fn broadcast() -> [Candidate; 5] {
        [(1, 10), (2, 30), (3, 20), (4, 5), (5, 5)]
            .map(|(id, ends_us)| request(id, 1, id as u16 + 1, ends_us))
    }

    fn labeled(candidates: &[Candidate], is_beat: bool) -> Vec<usize> {
        choose(candidates, is_beat).iter().map(|label| label.index).collect()
    }

    #[test]
    fn broadcast_shares_a_label_only_while_it_is_large() {
        for (now_us, expected) in [(0, &[2][..]), (5, &[1, 2, 3]), (25, &[2])] {
            let in_flight = Vec::from_iter(broadcast().into_iter().filter(|it| it.ends_us > now_us));
            assert_eq!(labeled(&in_flight, false), expected);
        }
    }

    #[test]
    fn label_goes_where_there_is_room() {
        let mut candidates = broadcast();
        candidates[1].has_room = false;
        assert_eq!(labeled(&candidates, false), [3]);
    }

    #[test]
    fn later_reply_does_not_take_the_label() {
        let reply = |id: u64| Candidate { sent_us: id, is_reply: true, ..request(id, id as u16, 9, 10 * id) };
        assert_eq!(labeled(&[1, 2, 3, 4, 5].map(reply), false), [1]);
    }

    #[test]
    fn every_distinct_payload_is_shown_once() {
        let mut candidates = broadcast().map(|it| Candidate { payload: Some(7), ..it });
        candidates[0].payload = Some(8);
        let shown = choose(&candidates, false).into_iter().map(|label| (label.index, label.is_payload_only));
        assert_eq!(Vec::from_iter(shown), [(1, true), (2, false)]);
    }

    #[test]
    fn unrelated_messages_share_a_label_only_in_a_beat() {
        let candidates = [request(1, 1, 2, 10), request(2, 3, 4, 20)];
        assert_eq!(labeled(&candidates, false), [1, 2]);
        assert_eq!(labeled(&candidates, true), [2]);
    }

    #[test]
    fn held_message_has_its_own_label() {
        let mut candidates = broadcast();
        candidates[0].is_held = true;
        assert_eq!(labeled(&candidates, false), [1, 2]);
    }

    #[test]
    fn crowd_has_one_label_for_each_type() {
        let distinct = |id: u64| Candidate { kind: id as u32 % 2, label: id as u32, ..request(id, 1, 2, 10) };
        assert_eq!(labeled(&Vec::from_iter((1..=12).map(distinct)), false).len(), MAX_LABELS);
        assert_eq!(labeled(&Vec::from_iter((1..=30).map(distinct)), false), [16, 29]);
    }
}
