//! Draws a tally as seats, which fill up to the outline of a majority.

use faultscope_lab::diagram::Seats;
use faultscope_lab::prelude::*;

use super::strings;
use super::values::{Electorate, Server, Tally};

impl Tally {
    /// Returns the only electorate, or `None` if two must agree, so that no single count is a majority.
    pub(super) fn sole_electorate(&self) -> Option<&Electorate> {
        self.electorates.first().filter(|_| self.electorates.len() == 1)
    }

    pub(super) fn seat_count(&self) -> usize {
        self.electorates.iter().map(|electorate| electorate.size).sum()
    }

    pub(super) fn is_supported_by(&self, id: NodeId) -> bool {
        self.electorates.iter().any(|electorate| electorate.supporters.contains(&id))
    }

    /// Draws the votes that won an election on the crown of the server `id`, whose disc has this centre and radius.
    pub(super) fn draw_on_crown(
        &self,
        diagram: &mut Diagram<'_>,
        id: NodeId,
        (center, radius): (Point, f64),
        servers: &[Server],
    ) {
        let Some(Electorate { size, supporters }) = self.sole_electorate() else { return };
        let winning = &supporters[..supporters.len().min(size / 2 + 1)];
        let (seats, lang) = (Seats::on_crown(center, radius, winning.len()), diagram.lang());
        let votes: Vec<Vote> = winning.iter().map(|voter| self.vote_of(diagram, *voter, servers)).collect();
        diagram.part("seats", |diagram| {
            diagram.part("votes", |diagram| {
                diagram.describe(id, || fill!(strings::VOTES, lang, n = supporters.len(), m = size));
                for (index, vote) in votes.iter().enumerate() {
                    // Under the name that they have in their seats, the votes move from there.
                    diagram.widgets(id).named((self.is_vote, 0_usize)).seat(&seats, index, vote, true);
                }
            });
        });
    }

    fn vote_of(&self, diagram: &Diagram<'_>, voter: NodeId, servers: &[Server]) -> Vote {
        let state = if self.double_voters.contains(&voter) { VoteState::No } else { VoteState::Yes };
        let server = servers.iter().find(|server| server.id == voter);
        let label = server.map_or_else(|| diagram.wording().value(&voter), |server| server.name.clone());
        Vote { label, state, tint: Tint::Epoch(self.term) }
    }

    /// Draws the seats of the server `id`, and the outline of a majority of each electorate.
    pub(super) fn draw(&self, diagram: &mut Diagram<'_>, id: NodeId, seats: &Seats, servers: &[Server]) {
        let (tint, is_reached) = (Tint::Epoch(self.term), self.succeeded_us.is_some());
        let is_filled = is_reached && !diagram.is_masked("majority") && !diagram.is_hidden("majority");
        let mut first = 0;
        for Electorate { size, supporters } in &self.electorates {
            let (needed, name) = (size / 2 + 1, (self.is_vote, first));
            diagram.part("seats", |diagram| {
                diagram.part("majority", |diagram| {
                    diagram.part(if is_reached { "reached" } else { "majority" }, |diagram| {
                        diagram.widgets(id).named(name).majority(
                            seats,
                            first..first + needed,
                            tint,
                            is_reached,
                        );
                    });
                });
                let (count, lang) =
                    (if self.is_vote { strings::VOTES } else { strings::REPLICAS }, diagram.lang());
                diagram.part("votes", |diagram| {
                    diagram.describe(id, || fill!(count, lang, n = supporters.len(), m = size));
                    if supporters.contains(&id) {
                        diagram.describe(id, || strings::ITSELF.get(lang).to_owned());
                    }
                });
                for index in 0..*size {
                    let (vote, part) = match supporters.get(index) {
                        Some(voter) => (self.vote_of(diagram, *voter, servers), "votes"),
                        None if index == supporters.len() && index + 1 == needed => {
                            (Vote::default(), "deciding")
                        }
                        None => (Vote::default(), "seats"),
                    };
                    diagram.part(part, |diagram| {
                        diagram.widgets(id).named(name).seat(
                            seats,
                            first + index,
                            &vote,
                            is_filled && index < needed,
                        );
                    });
                }
            });
            first += size;
        }
    }
}
