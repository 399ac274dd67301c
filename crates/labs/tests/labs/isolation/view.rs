//! Operates the diagram through its buttons, and reads the result from its text.

use faultscope_framework::lab::appearance::RenderOptions;
use faultscope_framework::lab::control::ControlKind;
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::interaction::Interaction;
use faultscope_framework::lab::text_setting;
use faultscope_framework::render::diagram::{hotspots, render};
use faultscope_framework::render::export;
use faultscope_framework::run::session::Session;
use faultscope_scene::Shape;

const OPENING: &str = "isolation:repeatable-read;r1;s1";

fn open(spec: &str, until_us: u64) -> Session {
    let mut session = faultscope_labs::open(spec).expect("the run should open");
    session.advance(until_us, 10_000);
    session
}

fn options(session: &Session) -> RenderOptions {
    RenderOptions { width: 870.0, height: 570.0, now_us: session.now_us(), ..RenderOptions::default() }
}

fn shows(session: &Session, options: &RenderOptions, part: &str) -> bool {
    render(session, options)
        .marks()
        .any(|mark| matches!(&mark.shape, Shape::Text(text) if text.content.contains(part)))
}

fn assert_shows(session: &Session, part: &str) {
    assert!(shows(session, &options(session), part), "{} does not show {part:?}", session.spec());
}

/// Taps a button, and waits for longer than the idle timeout.
fn tap(session: &mut Session, label: &str) {
    let found = hotspots(session, &options(session)).into_iter().find(|it| it.hotspot.label == label);
    let Some(Interaction::Act(actions)) = found.map(|it| it.hotspot.interaction) else {
        panic!("{} has no button {label:?}", session.spec());
    };
    session.apply_actions(&actions).expect("the actions should apply");
    session.advance(session.now_us() + 600_000, 10_000);
}

fn take_over(at_us: u64, order: &[u8]) -> Session {
    let mut session = open(OPENING, at_us);
    tap(&mut session, "Choose the order yourself");
    for number in order {
        tap(&mut session, &format!("T{number}: run the next statement"));
    }
    session
}

#[test]
fn user_can_take_over_at_any_time() {
    for at_us in (1_000..320_000).step_by(4_000) {
        let session = take_over(at_us, &[1, 2, 1, 2, 1, 2]);
        for part in ["0 doctors on call", "not serializable", "step 1 read Bob's row, and missed step 4"] {
            assert_shows(&session, part);
        }
    }
    assert_shows(&take_over(1_000, &[2, 2, 2, 1, 1]), "Serializable · serial order: T2");
}

#[test]
fn same_taps_have_another_outcome_at_each_level() {
    let session = take_over(200_000, &[1, 2, 1, 2, 1]);
    for (level, part) in [
        ("repeatable-read", "If Bob commits: write skew"),
        ("serializable", "will refuse Bob's commit"),
        ("two-phase-locking", "fails: deadlock"),
    ] {
        let spec = session.spec_without_cursor().to_string().replace("repeatable-read", level);
        assert_shows(&open(&spec, session.now_us()), part);
    }
}

#[test]
fn open_question_hides_the_verdict() {
    let session = take_over(1_000, &[1, 2, 1, 2, 1]);
    assert_shows(&session, "write skew");
    assert!(!shows(&session, &RenderOptions { is_question_open: true, ..options(&session) }, "write skew"));
}

#[test]
fn earlier_taps_do_not_disturb_a_typed_schedule() {
    let session = take_over(1_000, &[1, 1, 1]);
    let mut spec = session.spec_without_cursor();
    spec.settings.push(("schedule".to_owned(), "r1(x,y) r2(x,y) w1(x=1) w2(y=2) c1 c2".to_owned()));
    let mut typed = Session::at_start(session.lab(), &spec).expect("the run should open");
    typed.advance(session.now_us(), 10_000);
    assert_shows(&typed, "write skew · not serializable");
}

fn play(level: &str, schedule: &str) -> Session {
    open(&format!("isolation:{level};r1;s1;schedule={}", text_setting::encode(schedule)), 1_000_000)
}

/// Replays a run with the first unselected option of the switch at `index`.
fn switch(session: &Session, index: usize) -> Session {
    let control = session.variant().controls(session.world(), session.settings()).remove(index);
    let ControlKind::Switch(options) = control.kind else { panic!("not a switch") };
    let other = options.into_iter().find(|option| !option.is_selected).map(|option| option.interaction);
    let Some(Interaction::Set(key, value)) = other else { panic!("not a setting") };
    let mut spec = session.spec_without_cursor();
    spec.settings.retain(|setting| setting.0 != key);
    spec.settings.push((key.to_owned(), value));
    open(&spec.to_string(), session.now_us())
}

#[test]
fn story_switch_leaves_a_typed_schedule() {
    let session = play("read-uncommitted", "w1(x=11) r2(x) c1 c2");
    assert_shows(&session, "dirty read: x=11");
    assert_shows(&switch(&session, 1), "on call");
}

#[test]
fn postgresql_aborts_the_update_that_mysql_loses() {
    let mut session = open("isolation:mysql-repeatable-read;r1;s1;scenario=counter;automatic=off", 1_000);
    for number in [1, 2, 1, 2, 1, 2] {
        tap(&mut session, &format!("T{number}: run the next statement"));
    }
    assert_shows(&session, "lost update");
    for part in ["fails: concurrent update", "Serializable as run"] {
        assert_shows(&switch(&session, 0), part);
    }
}

#[test]
fn retry_waits_for_a_pending_rollback() {
    let spec = "isolation:mysql-repeatable-read;r1;s1;automatic=off;@1000do.c2.next;@20000do.c2.abort;@21000do.c2.retry";
    assert_shows(&open(spec, 100_000), "Bob · T2.2");
}

#[test]
fn diagram_and_summary_locate_the_error_in_a_schedule() {
    let session = play("serializable", "r1(x) w2(q");
    assert_shows(&session, "position 10");
    assert_shows(&session, "Clear the schedule");
    assert!(export::summary(&session, session.boot_steps()).format(Lang::En).contains("position 10"));
}
