//! The rules of physical and logical clocks.

use faultscope_practice::Response;

use crate::harness::{Shown, check_lab, label, numbers};

#[test]
fn answers_follow_the_rules() {
    check_lab("clocks", &[("ntp", ntp)]);
}

fn ntp(shown: &Shown<'_>) -> Response {
    let [t1, t2, t3, t4] = [0, 1, 2, 3].map(|row| numbers(label(&shown.table(0).rows[row][1][0]))[0]);
    Response::Number(if shown.prompt.contains("behind") {
        (t2 + t3 - t1 - t4) / 2
    } else {
        t2 + t4 - t1 - t3
    })
}
