//! Operates the diagram through its buttons, and reads the result from its text.

use faultscope_conformance::testing::{LAPTOP_SCREEN, Page};
use faultscope_lab::control::ControlKind;
use faultscope_lab::i18n::Lang;
use faultscope_lab::interaction::Interaction;
use faultscope_lab::text_setting;
use lab_isolation::LAB;

const OPENING: &str = "isolation:repeatable-read;r1;s1";

/// Longer than the idle timeout.
const PAUSE_US: u64 = 600_000;

fn open(spec: &str, at_us: u64) -> Page {
    Page::open(&LAB, spec, at_us, LAPTOP_SCREEN)
}

fn assert_shows(page: &Page, part: &str) {
    assert!(page.shows(part), "{} does not show {part:?}", page.session.spec());
}

fn take_over(at_us: u64, order: &[u8]) -> Page {
    let mut page = open(OPENING, at_us);
    page.tap("Choose the order yourself", PAUSE_US);
    for number in order {
        page.tap(&format!("T{number}: run the next statement"), PAUSE_US);
    }
    page
}

#[test]
fn user_can_take_over_at_any_time() {
    for at_us in (1_000..320_000).step_by(4_000) {
        let page = take_over(at_us, &[1, 2, 1, 2, 1, 2]);
        for part in ["0 doctors on call", "not serializable", "step 1 read Bob's row, and missed step 4"] {
            assert_shows(&page, part);
        }
    }
    assert_shows(&take_over(1_000, &[2, 2, 2, 1, 1]), "Serializable · serial order: T2");
}

#[test]
fn same_taps_have_another_outcome_at_each_level() {
    let session = take_over(200_000, &[1, 2, 1, 2, 1]).session;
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
    let mut page = take_over(1_000, &[1, 2, 1, 2, 1]);
    assert_shows(&page, "write skew");
    page.options.masked_parts = page.session.variant().answer_parts();
    assert!(!page.shows("write skew"));
}

#[test]
fn earlier_taps_do_not_disturb_a_typed_schedule() {
    let session = take_over(1_000, &[1, 1, 1]).session;
    let mut spec = session.spec_without_cursor();
    spec.settings
        .push(("schedule".to_owned(), text_setting::encode("r1(x,y) r2(x,y) w1(x=1) w2(y=2) c1 c2")));
    assert_shows(&open(&spec.to_string(), session.now_us()), "write skew · not serializable");
}

fn play(level: &str, schedule: &str) -> Page {
    open(&format!("isolation:{level};r1;s1;schedule={}", text_setting::encode(schedule)), 1_000_000)
}

/// Replays a run with the first unselected option of the switch at `index`.
fn switch(Page { session, .. }: &Page, index: usize) -> Page {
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
fn blocked_statements_count_in_the_diagram() {
    for (level, part) in
        [("read-committed", "lost update · if all commit"), ("repeatable-read", "T2 cannot commit")]
    {
        assert_shows(&play(level, "r1(x) r2(x) w1(x=11) w2(x=12)"), part);
    }
}

#[test]
fn diagram_judges_the_schedule_as_written() {
    let mut page = play("two-phase-locking", "R2(B) W2(B) R1(B) W1(B) R1(A) W1(A) R2(A) W2(A)");
    assert_shows(&page, "As written: not conflict-serializable · T2 → T1 → T2");
    page.options.masked_parts = page.session.variant().answer_parts();
    assert!(!page.shows("As written"));
    let page =
        play("read-committed", "r2(B);w2(B);r1(B);w1(B);r2(A);w2(A);r1(A);w1(A);r1(C);r2(D);r1(stock)");
    for part in ["As written: conflict-serializable · T2, T1", "stock"] {
        assert_shows(&page, part);
    }
}

#[test]
fn lesson_switch_leaves_a_typed_schedule() {
    let page = play("read-uncommitted", "w1(x=11) r2(x) c1 c2");
    assert_shows(&page, "dirty read: x=11");
    assert_shows(&switch(&page, 1), "on call");
}

#[test]
fn postgresql_aborts_the_update_that_mysql_loses() {
    let mut page = open("isolation:mysql-repeatable-read;r1;s1;scenario=counter;automatic=off", 1_000);
    for number in [1, 2, 1, 2, 1, 2] {
        page.tap(&format!("T{number}: run the next statement"), PAUSE_US);
    }
    assert_shows(&page, "lost update");
    for part in ["fails: concurrent update", "Serializable as run"] {
        assert_shows(&switch(&page, 0), part);
    }
}

#[test]
fn retry_waits_for_a_pending_rollback() {
    let spec = "isolation:mysql-repeatable-read;r1;s1;automatic=off;@1000do.c2.next;@20000do.c2.abort;@21000do.c2.retry";
    assert_shows(&open(spec, 100_000), "Bob · T2.2");
}

#[test]
fn names_of_transactions_restart_at_a_reset() {
    let spec = "isolation:mysql-repeatable-read;r1;s1;automatic=off;@1000do.c2.next;@20000do.c2.abort;@40000do.c2.reset;\
                @50000do.c2.next;@70000do.c2.abort;@71000do.c2.retry";
    assert_shows(&open(spec, 150_000), "Bob · T2.2");
}

#[test]
fn diagram_and_summary_locate_the_error_in_a_schedule() {
    let page = play("serializable", "r1(x) w2(7");
    assert_shows(&page, "position 10");
    assert_shows(&page, "Clear the schedule");
    assert!(
        faultscope_export::summary(&page.session, page.session.boot_steps())
            .format(Lang::En)
            .contains("position 10")
    );
}
