//! Which keys move when a server joins or leaves.

use faultscope_practice::figure::Ring;
use faultscope_practice::prelude::*;
use faultscope_protocol::ring::{FIRST_NAMED_KEY, KEY_NAMES, Note, key_name};

use super::cluster::{TIMEOUT_US, finish, holders, tint};
use super::layout::{Layout, arcs, solution};
use super::strings;

/// The least number of keys shown.
const MIN_KEYS: usize = 6;

/// A server that joins or leaves.
struct Change {
    /// The ring with that server.
    layout: Layout,
    server: NodeId,
    is_join: bool,
}

/// A key, and the servers that stored it before and after the change.
struct Key {
    id: u32,
    angle: u16,
    before: NodeId,
    after: NodeId,
}

pub(super) fn propose_join(generator: &mut Generator) -> Result<Question, Rejection> {
    propose(generator, true)
}

pub(super) fn propose_leave(generator: &mut Generator) -> Result<Question, Rejection> {
    propose(generator, false)
}

fn propose(generator: &mut Generator, is_join: bool) -> Result<Question, Rejection> {
    let has_virtual_nodes = generator.case(4) == 0;
    generator.rate(has_virtual_nodes);
    let count = generator.in_range(3..if has_virtual_nodes { 5 } else { 6 });
    let layout = Layout::draw(generator, count, has_virtual_nodes)?;
    let server = generator.choose(&layout.servers[1..])?;
    // The second server is always an initial member, and a server that has left cannot return.
    require(!is_join || server.number() > 2)?;
    // Few servers hash near the top, so the keys there would otherwise move in most questions.
    require(layout.points[0].1 != server || generator.one_in(3))?;
    let named = (FIRST_NAMED_KEY..).take(KEY_NAMES.len());
    let mut shown = Vec::from_iter(named.filter_map(|key| Some((layout.key_angle(key)?, key))));
    sort(&mut shown);
    let (angles, ids): (Vec<u16>, Vec<u32>) = shown.into_iter().unzip();
    let has_keys = angles.iter().any(|&angle| layout.clockwise_from(angle)[0].1 == server);
    require(ids.len() >= MIN_KEYS && has_keys)?;

    let mut simulation = layout.boot(generator, 1, is_join.then_some(server))?;
    let before = holders(&simulation, &ids)?;
    simulation.act(format_args!("do.{server}.{}", if is_join { "join" } else { "leave" }))?;
    // Until the change starts, the lab's diagram counts the keys that the set-up moved.
    require(simulation.run_until(TIMEOUT_US, |_, step| {
        step.notes().any(|note| matches!(note, Note::ChangeStarted { .. }))
    })?)?;
    let start = simulation.position();
    finish(&mut simulation)?;
    let after = holders(&simulation, &ids)?;

    let key = |index: usize| Key {
        id: ids[index],
        angle: angles[index],
        before: before[index],
        after: after[index],
    };
    let (keys, change) = (Vec::from_iter((0..ids.len()).map(key)), Change { layout, server, is_join });
    let prompt = match (is_join, has_virtual_nodes) {
        (true, false) => strings::JOIN_PROMPT,
        (true, true) => strings::JOIN_VIRTUAL_PROMPT,
        (false, _) => strings::LEAVE_PROMPT,
    };
    Ok(Question {
        prompt: text!(prompt, server = change.layout.name(server)),
        assumptions: change.layout.assumptions(text!(strings::SOME_KEYS)),
        figure: Figure(vec![Part::Ring(change.ring(&keys))]),
        answer: Answer::Many(keys.iter().map(|key| change.choice(key)).collect()),
        replay: simulation.replay(start),
    })
}

impl Change {
    fn choice(&self, key: &Key) -> Choice {
        let has_moved = key.before != key.after;
        let follows_server = self
            .layout
            .clockwise_from(key.angle)
            .last()
            .is_some_and(|&(_, previous)| previous == self.server);
        let template = match (has_moved, self.is_join) {
            (true, true) => strings::MOVES_ON_JOIN,
            (true, false) => strings::MOVES_ON_LEAVE,
            (false, _) if follows_server => strings::STAYS_AFTER,
            (false, _) => strings::STAYS_ELSEWHERE,
        };
        let [server, before, after] = [self.server, key.before, key.after].map(|id| self.layout.name(id));
        Choice::new(key_name(key.id), has_moved, text!(template, server, before, after))
            .at(HitTarget::Key(key.id))
    }

    /// Shows the ring before the change. Owners' colours would reveal the keys of a server that leaves, so only a join
    /// has them.
    fn ring(&self, keys: &[Key]) -> Ring {
        let points = &self.layout.points;
        let servers =
            points.iter().map(|&(angle, id)| (angle, self.layout.node(id).dashed(id == self.server)));
        let chips = keys.iter().enumerate().map(|(index, key)| {
            let tint = if self.is_join { tint(key.before) } else { Tint::Neutral };
            (key.angle, Item::chip(key_name(key.id), tint).selects(index))
        });
        let owners =
            Vec::from_iter(points.iter().copied().filter(|&(_, id)| self.is_join && id != self.server));
        let tinted = |(start, end, server)| (start, end, tint(server));
        let moved = keys.iter().filter(|key| key.before != key.after).count();
        Ring {
            points: servers.chain(chips).collect(),
            arcs: arcs(&owners).map(tinted).collect(),
            solution_arcs: arcs(points).filter(|&(.., id)| id == self.server).map(tinted).collect(),
            solution: solution(&moved.to_text(), &text!(strings::KEYS_MOVED)),
            is_unordered: false,
        }
    }
}
