//! Tests that a switch which a lesson hands over has the effect that its text announces.

use faultscope_conformance::testing::{machine_of, session_at, violations_of};
use faultscope_lab::control::ControlKind;
use faultscope_lab::interaction::Interaction;
use faultscope_lesson::{Lesson, Player};
use faultscope_protocol::crdt::{Item, REPLICAS, Replica, Value};
use lab_crdt::LAB;

#[test]
fn turning_the_rule_off_shows_a_failed_merge_at_once() {
    let text = |text: &str| Value::Text(text.to_owned());
    for (id, property, alice_and_bob) in [
        ("observed-remove-set", "add-wins", [Item::ALL; 2].map(|items| Value::Set(items.into()))),
        ("counters", "counts-every-update", [3, 3].map(Value::Counter)),
        ("collaborative-text", "strong-convergence", ["xyzabc", "abcxyz"].map(text)),
    ] {
        let lesson = Lesson::parse(LAB.lesson(id).expect(id).text).expect(id);
        let (mut session, mut player) = Player::new(&LAB, &lesson).expect(id);
        while player.step().is_none_or(|step| step.controls.is_empty()) {
            assert!(player.next(&mut session).expect(id), "{id} hands over no control");
        }
        assert_eq!(violations_of(session.run()), [].into(), "{id}");
        let control = session.variant().controls(session.world(), session.settings()).remove(3);
        let ControlKind::Switch(options) = control.kind else { panic!("{id} has no switch") };
        let Interaction::Set(key, value) = &options[1].interaction else { panic!("{id}: {options:?}") };
        let mut spec = session.spec_without_cursor();
        spec.settings.push(((*key).to_owned(), value.clone()));
        let flawed = session_at(&LAB, &spec.to_string(), session.now_us());
        assert!(violations_of(flawed.run()).contains(property), "{spec}");
        for (node, expected) in REPLICAS.into_iter().zip(alice_and_bob) {
            assert_eq!(machine_of::<Replica>(&flawed, node).state.value(), expected, "{spec}");
        }
    }
}
