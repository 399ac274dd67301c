//! Direct controls: buttons act and start playback, and settings keep the cursor's time.

use faultscope_framework::run::move_log::MoveLog;
use faultscope_lab::control::{Control, ControlKind};
use faultscope_lesson::narrator::{Script, Story};

use crate::onboarding::FIRST_VISIT_JS;
use crate::prelude::*;

checks![
    SampleLabs(button_applies_its_actions_and_plays),
    Once(drop_acts_where_it_ends_even_if_the_page_has_had_no_time_to_repaint),
    Once(slider_and_text_field_keep_the_time),
    Once(narrator_follows_a_move_and_its_challenge_is_remembered)
];

fn controls(session: &Session) -> Vec<Control> {
    session.variant().controls(session.world(), session.settings())
}

/// Opens a lab's opening scenario at step 30, in *Play* and natively.
fn open_scenario(lab: &Lab) -> (Page, Session) {
    let spec = format!("{};t30", lab.opening);
    let mut page = Page::open_run(&spec, View::DESKTOP);
    wait_for_lab(&mut page, lab.id);
    set_inspect(&mut page, false);
    (page, faultscope_catalogue::open(&spec).unwrap())
}

fn button_applies_its_actions_and_plays(lab: &'static Lab) {
    let (mut page, mut session) = open_scenario(lab);
    let buttons = controls(&session).into_iter().enumerate().filter_map(|(at, control)| match control.kind {
        ControlKind::Button(actions) => Some((at, actions)),
        _ => None,
    });
    let (index, (control, _)) = buttons.enumerate().find(|(_, (_, actions))| !actions.is_empty()).unwrap();
    // A fault's button may also make requests, and wait for its moment.
    let script = std::sync::Arc::new(Script::parse(faultscope_catalogue::narrator_text(lab)).unwrap());
    let story = Story::new(&script, &MoveLog::default(), &session);
    let plan = script.plan_press(&session, control, story.next_stop(&session).is_none()).finish();
    assert!(!plan.is_empty(), "the button should act");
    for planned in plan {
        session.go_to(planned.position, u64::MAX);
        session.apply_actions(&planned.actions).unwrap();
    }
    page.click(&format!(".direct-controls > .btn:nth-of-type({})", index + 1));
    page.wait_for("document.querySelector('.app').dataset.playing === 'true'");
    // Some opening scenarios already have actions.
    let count = session.run().actions().len();
    page.fast_forward_until(&format!("location.hash.split('@').length > {count}"));
    assert_eq!(native_session(&mut page).run().actions(), session.run().actions());
    page.click(".quick-controls .play");
    page.finish();
}

fn drop_acts_where_it_ends_even_if_the_page_has_had_no_time_to_repaint() {
    let mut page = Page::open("#play:ring", View::DESKTOP);
    page.wait_for("document.querySelector('.challenges')");
    // One script sends the whole drag, so nothing else runs between its events.
    page.eval(
        "{ const canvas = document.querySelector('.diagram-canvas'), { left, top } = canvas.getBoundingClientRect();
           const [start, corner] = [JSON.parse(faultscope_targets()).n2, [left + 9, top + 9]];
           for (const [type, [clientX, clientY]] of [['pointerdown', start], ['pointermove', corner], ['pointerup', corner]])
             canvas.dispatchEvent(new PointerEvent(type, { clientX, clientY, isPrimary: true }));
           true }",
    );
    page.fast_forward_until("/do.n2.leave|cut.n2/.test(location.hash)");
    assert_eq!(page.eval("location.hash.includes('do.n2.leave')"), true);
    page.finish();
}

fn narrator_follows_a_move_and_its_challenge_is_remembered() {
    const SENTENCE_JS: &str = "document.querySelector('.narrator').textContent";
    // The unchanged opening scenario belongs to *Lessons*.
    let link = format!("#{};loss_ppm=1;t300", faultscope_catalogue::lab("raft").unwrap().opening);
    let mut page = Page::open_with_script(&link, View::DESKTOP, FIRST_VISIT_JS);
    page.wait_for("document.querySelectorAll('.challenges li:not(.met)').length === 3");
    page.click(".direct-controls .suggested");
    page.wait_for(&format!("{SENTENCE_JS}.startsWith('You crashed the leader')"));
    page.fast_forward_until(&format!("{SENTENCE_JS}.includes('wins term')"));
    page.click(".history-menu .menu-trigger");
    page.wait_for("document.querySelector('.move-history li')?.textContent.startsWith('You crashed')");
    page.click(".history-menu .menu-trigger");
    page.wait_for("document.querySelector('.narrator .node-name')");
    page.fast_forward_until("localStorage['faultscope.challenges'] === 'raft/replace-leader'");
    reload(&mut page, "raft");
    page.wait_for("document.querySelector('.challenges .count')?.textContent === '1/3'");
    page.finish();
}

fn slider_and_text_field_keep_the_time() {
    let (mut page, session) = open_scenario(faultscope_catalogue::lab("ring").unwrap());
    let (before_us, history_length) = (now_us(&mut page), page.eval("history.length"));
    let controls = controls(&session);
    let inputs = controls.iter().filter(|control| !matches!(control.kind, ControlKind::Button(_)));
    for (index, control) in inputs.enumerate() {
        let expected = match &control.kind {
            ControlKind::Slider { key, stops } => {
                page.eval(&format!("document.querySelectorAll('.direct-controls input')[{index}].focus()"));
                page.key("End");
                format!("{key}={}", stops.last().unwrap())
            }
            ControlKind::TextField(key) => {
                page.eval(
                    "(it => (it.focus(), it.select()))(document.querySelector('.direct-controls .field'))",
                );
                page.type_text("User:42");
                format!("{key}=_0055_ser_003a_42")
            }
            ControlKind::Button(_) | ControlKind::Switch(_) => continue,
        };
        wait_for_url(&mut page, &expected, true);
        page.wait_for(&format!("document.querySelector('.app').dataset.nowUs === '{before_us}'"));
    }
    assert_eq!(page.eval("document.querySelectorAll('.direct-controls input').length"), 3);
    assert_eq!(page.eval("history.length"), history_length);
    page.finish();
}
