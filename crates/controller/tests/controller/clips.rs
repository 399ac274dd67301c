//! The scrubber of an embed without a lesson.

use faultscope_controller::script_api;
use faultscope_controller::view::embed::ClipSpan;

use crate::prelude::*;

fn open_clip(link: &str, commands: &[&str]) -> Page {
    let mut page = Page::open_in(link, None, Environment { is_embedded: true, ..Environment::default() });
    for command in commands {
        script_api::execute(&mut page.controller, command).0.unwrap();
    }
    page
}

#[test]
fn scrubber_covers_the_clip_and_is_divided_at_its_actions() {
    let link = "raft:basic;r1;s42;servers=3;@100000heal;@400000crash.n2;@401000heal;@700000restart.n2";
    let mut page = open_clip(link, &["start 300000", "end 800000"]);
    let span = page.controller.clip_span().unwrap();
    assert_eq!(span, ClipSpan { start_us: 300_000, end_us: 800_000 });
    assert_eq!(span.divisions(page.session().run().actions().iter().map(|it| it.time.at_us)), [20, 80]);

    page.send(Intent::SeekTime(span.time_us(100.0)));
    page.settle();
    assert_eq!((page.session().now_us(), span.percent(900_000)), (800_000, 100.0));
    page.send(Intent::TogglePlay);
    assert!(page.is_playing() && page.session().now_us() == 300_000, "the clip should start again");
}

#[test]
fn scrubber_of_an_endless_run_starts_at_its_cursor_and_grows() {
    for link in ["raft", "raft:basic;r1;s42;t60"] {
        let mut page = open_clip(link, &[]);
        let span = page.controller.clip_span().unwrap();
        assert_eq!(span.start_us, page.session().now_us(), "{link}");
        page.send(Intent::SeekTime(span.end_us + 1));
        page.settle();
        assert!(page.controller.clip_span().unwrap().end_us > page.session().now_us(), "{link}");
    }
    assert_eq!(Page::open("raft").controller.clip_span(), None);
}
