//! The rules of consistent hashing, applied to the figures.

use faultscope_conformance::skills::{Shown, check_lab, label, numbers};
use faultscope_practice::Response;
use faultscope_practice::figure::{Item, ItemShape};
use lab_ring::{LAB, SKILLS};

/// Returns the servers' positions, clockwise from a key.
fn successors<'a>(shown: &'a Shown<'_>, key: &str) -> Vec<&'a Item> {
    let points = &shown.ring().points;
    let (start, _) = points.iter().find(|(_, item)| label(item) == key).expect("the key should be shown");
    let mut servers = Vec::from_iter(points.iter().filter(|(_, item)| item.shape == ItemShape::Node));
    servers.sort_by_key(|(angle, _)| (angle + 360 - start) % 360);
    servers.into_iter().map(|(_, item)| item).collect()
}

fn owner(shown: &Shown<'_>) -> Response {
    let key = shown.prompt.split(['“', '”']).nth(1).expect("the prompt should quote a key");
    shown.select(|server| server == label(successors(shown, key)[0]))
}

/// A key moves if the server that joins or leaves is its successor.
fn moved_keys(shown: &Shown<'_>) -> Response {
    shown.select(|key| successors(shown, key)[0].is_dashed)
}

fn modulo(shown: &Shown<'_>) -> Response {
    let [_, old, new] = numbers(shown.prompt)[..] else { panic!("the prompt should give both sizes") };
    let keys = shown.table(0).rows.iter().flat_map(|row| &row[2]).flat_map(|key| numbers(label(key)));
    Response::Number(keys.filter(|key| key % old != key % new).count() as u64)
}

fn replicas(shown: &Shown<'_>) -> Response {
    let [copies, key] = numbers(shown.prompt)[..] else { panic!("the prompt should give a count and a key") };
    let mut distinct = Vec::new();
    for server in successors(shown, &key.to_string()).into_iter().map(label) {
        if !distinct.contains(&server) {
            distinct.push(server);
        }
    }
    shown.select(|server| distinct[..copies as usize].contains(&server))
}

#[test]
#[ignore = "slow"]
fn answers_follow_the_rules() {
    check_lab(
        &LAB,
        SKILLS,
        &[
            ("owner", owner),
            ("join", moved_keys),
            ("leave", moved_keys),
            ("mod-n", modulo),
            ("replicas", replicas),
        ],
    );
}
