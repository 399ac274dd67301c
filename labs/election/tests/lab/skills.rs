//! Oracles for the leader election skills.

use faultscope_conformance::skills::{Shown, check_lab, label, numbers};
use faultscope_practice::Response;
use lab_election::{LAB, SKILLS};

#[test]
fn answers_follow_the_textbook() {
    check_lab(&LAB, SKILLS, &[("bully-messages", bully_messages), ("ring-messages", ring_messages)]);
}

fn bully_messages(shown: &Shown<'_>) -> Response {
    let (nodes, starter) = (&shown.table(0).rows[0][0], numbers(shown.prompt)[0]);
    let live = nodes.iter().filter(|node| !node.is_down).map(|node| numbers(label(node))[0]);
    let electing = live.filter(|&id| id >= starter);
    Response::Number(if shown.prompt.contains("OK") {
        (0..electing.count() as u64).sum()
    } else {
        electing.map(|id| nodes.len() as u64 - id).sum()
    })
}

/// A node sends its id if it is the highest since the nearest starter. The id travels to the next that is not lower.
fn ring_messages(shown: &Shown<'_>) -> Response {
    let ids = Vec::from_iter(shown.ring().points.iter().map(|(_, node)| numbers(label(node))[0]));
    let starters = if shown.prompt.starts_with("All") { ids.clone() } else { numbers(shown.prompt) };
    let at = |index: usize| ids[index % ids.len()];
    let is_sent = |&index: &usize| {
        let upstream = (0..ids.len()).map(|back| at(index + ids.len() - back));
        upstream.take_while(|&id| id <= at(index)).any(|id| starters.contains(&id))
    };
    let hops = |index| (1..=ids.len()).find(|hops| at(index + hops) >= at(index));
    Response::Number((0..ids.len()).filter(is_sent).filter_map(hops).sum::<usize>() as u64)
}
