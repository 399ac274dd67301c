//! The rule of the commit lab's picture: the banks' balances, and any pending amount, add up to the total shown.

use faultscope_scene::{HitTarget, Scene, Shape};

use crate::prelude::*;
use crate::screen::{DESKTOP, PHONE};

/// Returns the first whole number in a text, negated if the text starts with a minus sign.
fn amount(text: &str) -> i64 {
    let digits = text.chars().skip_while(|ch| !ch.is_ascii_digit()).filter(|&ch| ch != ',');
    let size: i64 = String::from_iter(digits.take_while(char::is_ascii_digit)).parse().unwrap();
    if text.starts_with('−') { -size } else { size }
}

/// Describes a total that is not the sum. A narrow picture may show a headline in its place.
pub(super) fn problem(scene: &Scene) -> Option<String> {
    let texts = || {
        scene.marks().filter_map(|mark| match &mark.shape {
            Shape::Text(text) if !text.content.is_empty() => Some((mark.hit_target, &*text.content)),
            _ => None,
        })
    };
    let is_balance = |&(owner, text): &(HitTarget, &str)| {
        matches!(owner, HitTarget::Node(_)) && text.chars().all(|ch| ch.is_ascii_digit() || "$,".contains(ch))
    };
    let balances: Vec<i64> = texts().filter(is_balance).map(|(_, text)| amount(text)).collect();
    let line = texts().find_map(|(_, text)| text.strip_prefix("Total: ").or(text.strip_prefix("总额：")))?;
    let (sum, total) = line.split_once(" = ").unwrap_or((line, line));
    let sum = sum.replace(" − ", " + −");
    let is_pending = |term: &&str| term.contains("pending") || term.contains("待定");
    let pending: i64 = sum.split(" + ").filter(is_pending).map(amount).sum();
    let sums = [sum.split(" + ").map(amount).sum(), balances.iter().sum::<i64>() + pending];
    (sums != [amount(total); 2])
        .then(|| format!("the balances do not add up to the total\n{balances:?}: {line}"))
}

#[test]
fn wrong_balance_is_found() {
    for (size, lang) in [(DESKTOP, Lang::En), (PHONE, Lang::Zh)] {
        let mut scene = Screen::open("commit", size, lang).surface.scene;
        assert_eq!(problem(&scene), None);
        for mark in scene.marks_mut() {
            if let Shape::Text(text) = &mut mark.shape
                && text.content == "$120"
            {
                text.content = "$80".into();
            }
        }
        assert!(problem(&scene).is_some());
    }
}
