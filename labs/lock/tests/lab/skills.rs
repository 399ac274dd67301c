//! The rules of leases and fencing tokens.

use faultscope_conformance::skills::{Shown, check_lab, label, numbers};
use faultscope_practice::Response;
use lab_lock::{LAB, SKILLS};

#[test]
fn answers_follow_the_rules() {
    check_lab(&LAB, SKILLS, &[("lease", lease), ("fencing", fencing)]);
}

fn lease(shown: &Shown<'_>) -> Response {
    let (lease_s, is_checked) = (numbers(shown.prompt)[2], !shown.prompt.contains("plain DEL"));
    let (mut granted, mut releases, mut free_from) = (Vec::new(), Vec::new(), 0);
    for lane in &shown.timeline().lanes {
        let (start, end, _) = lane.events[0];
        if start >= free_from {
            granted.push(label(&lane.name));
            releases.retain(|&at| at > start && !is_checked);
            releases.push(end);
            free_from = releases.iter().copied().fold(start + lease_s, u64::min);
        }
    }
    shown.select(|client| granted.contains(&client))
}

fn fencing(shown: &Shown<'_>) -> Response {
    let requests = || shown.table(0).rows.iter().map(|row| label(&row[2][0]));
    shown.select(|request| {
        requests().take_while(|&other| other != request).any(|earlier| numbers(earlier) > numbers(request))
    })
}
