//! Tests of how *Play* starts.

use faultscope_lesson::narrator::Script;
use lab_clocks::LAB;

#[test]
fn no_timer_writes_a_post_or_requests_an_id() {
    let script = Script::parse(include_str!("../../lessons/clocks.narrator")).unwrap();
    for variant in ["commit-wait", "no-commit-wait", "snowflake", "trusted-clock", "volatile-timestamp"] {
        assert!(script.open_start(&LAB, variant, None).unwrap().world().is_quiescent(), "{variant}");
    }
}
