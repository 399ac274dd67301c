//! Work that is stored, shared between tabs, exported and imported. `faultscope_assignment` tests the merges themselves.

use faultscope_assignment::{Answer, AssignmentRoute, Name, Scorecard, TaskList, Work};

use super::assignments::{assignment, completed, download, drop_js, reload, sign_in};
use super::axe::{Audit, assert_no_violations};
use super::binaries::wait_for_text;
use super::playground::{type_program, wait_for_program};
use crate::prelude::*;

checks![
    Once(each_tab_keeps_its_student),
    Once(move_counts_after_another_tabs_hint),
    Once(assigned_lesson_reopens_at_its_step),
    Once(imported_program_can_be_edited_and_submitted),
    Once(everything_moves_to_another_browser),
    Once(full_storage_is_reported_with_a_way_out),
    Once(unknown_item_leaves_the_others_open)
];

const VIEW: View = View { reduced_motion: true, ..View::TALL };

/// Stores work as another tab would, before this one hears of it.
fn store_in_another_tab(page: &mut Page, work: &Work) {
    page.eval(&format!(
        "((saved, file) => {{
            saved.hand_ins = [...saved.hand_ins.filter(it => it.name !== file.name), file];
            localStorage['faultscope.assignments'] = JSON.stringify(saved);
            return true;
        }})(JSON.parse(localStorage['faultscope.assignments']), {})",
        work.to_file()
    ));
}

fn each_tab_keeps_its_student() {
    let set = assignment(&["skill.ring.owner.2"]);
    let mut page = Page::open_in_new_context(&format!("#{set}"), VIEW);
    sign_in(&mut page, "Dee");
    page.click(".item-list a");
    store_in_another_tab(&mut page, &completed(&set, "Eli"));
    reload(&mut page);
    wait_for_text(&mut page, ".assignment-bar .student-name", "Dee");
    wait_for_text(&mut page, ".question-header", "Question 1 of 2");

    page.click(".assignment-back");
    page.wait_for("document.querySelector('.total')");
    page.eval(&drop_js(&[completed(&set, "Fay").to_file()]));
    wait_for_text(&mut page, ".transfer-status", "the work of Fay");
    assert_eq!([".student-name", ".total"].map(|it| text_content(&mut page, it)), ["Dee", "Score: 0 / 2"]);

    page.click(".sign-out");
    page.click("#student-name");
    page.type_text("eli");
    page.click(".name-form button");
    wait_for_text(&mut page, ".assignments [role=alert]", "This browser has answers by Eli.");
    page.click("#student-number");
    page.type_text("42");
    page.click(".name-form button");
    wait_for_text(&mut page, ".total", "Score: 0 / 2");
    assert_eq!(text_content(&mut page, ".student-name"), "eli (42)");
    page.finish();
}

fn move_counts_after_another_tabs_hint() {
    let set = assignment(&["puzzle.ring.two-owners"]);
    let mut page = Page::open_in_new_context(&format!("#{set}"), VIEW);
    sign_in(&mut page, "Ada");
    page.click(".item-list a");
    wait_for_text(&mut page, ".assignment-bar", "Worth 1");
    let work = Work::new(set.clone(), Name::new("Ada").unwrap());
    let mut card = Scorecard::new(TaskList::new(set), work).unwrap();
    assert!(card.submit(0, Answer::HintShown));
    store_in_another_tab(&mut page, card.work());
    page.click(".tools .btn:nth-child(3)");
    wait_for_text(&mut page, ".assignment-bar", "Worth 0.5");
    reload(&mut page);
    wait_for_text(&mut page, ".move-lines", "get 20");
    page.finish();
}

fn assigned_lesson_reopens_at_its_step() {
    let set = assignment(&["lesson.raft.first-election"]);
    let mut page = Page::open_in_new_context(&format!("#{set}"), VIEW);
    sign_in(&mut page, "Ada");
    page.click(".item-list a");
    let at_second_step = format!("location.hash === '#{}'", AssignmentRoute::student(&set, &[0, 1]));
    page.wait_for("document.querySelector('.lesson-nav .primary')");
    page.fast_forward_until(&format!(
        "{at_second_step} || void document.querySelector('.lesson-nav .primary').click()"
    ));
    let current_step = "document.querySelector('.step-dots .current-step')";
    let position = format!("[...{current_step}.parentNode.children].indexOf({current_step})");
    reload(&mut page);
    page.wait_for(current_step);
    assert_eq!((page.eval(&position), page.eval(&at_second_step)), (json!(1), json!(true)));
    page.finish();
}

fn imported_program_can_be_edited_and_submitted() {
    let set = assignment(&["challenge.playground.echo.none"]);
    let work = Work::new(set.clone(), Name::new("Eve").unwrap());
    let mut card = Scorecard::new(TaskList::new(set.clone()), work).unwrap();
    assert!(card.submit(0, Answer::Program("// first".into())));
    let mut page = Page::open_in_new_context(&format!("#{set}"), VIEW);
    sign_in(&mut page, "Eve");
    page.eval(&drop_js(&[card.work().to_file()]));
    wait_for_text(&mut page, ".transfer-status", "Eve");
    page.click(".item-list a");
    wait_for_program(&mut page, "// first");
    type_program(&mut page, "// second");
    wait_for_text(&mut page, ".code-source", "changed since this run");
    page.click(".submit-program");
    page.wait_for("localStorage['faultscope.assignments'].includes('// second')");
    page.finish();
}

fn everything_moves_to_another_browser() {
    let mut page = Page::open_in_new_context("#playground:echo", VIEW);
    type_program_in_editor(&mut page, "// newer");
    page.eval("localStorage['faultscope.challenges'] = 'raft/replace-leader'");
    page.click(".toolbar-menu summary");
    page.click(".toolbar-menu a[href='#progress']");
    let file = download(&mut page, ".export-progress");
    page.finish();

    let mut audit = Audit::new(Page::open_in_new_context("#progress", VIEW), VIEW);
    audit.page.eval("localStorage['faultscope.code.echo'] = '// older'");
    audit.page.wait_for("document.querySelector('.progress-page')");
    audit.page.eval(&drop_js(&[file[..file.len() / 2].to_owned(), file]));
    wait_for_text(
        &mut audit.page,
        ".progress-page [role=alert]",
        "nothing was imported. Export it again. 1.json: Imported.",
    );
    audit.check("progress");
    let page = &mut audit.page;
    assert_eq!(page.eval("localStorage['faultscope.challenges']"), "raft/replace-leader");
    page.set_hash("playground:echo");
    wait_for_program(page, "// newer");
    page.click(".restore-version");
    wait_for_program(page, "// older");
    assert_no_violations(&audit.finish());
}

fn type_program_in_editor(page: &mut Page, source: &str) {
    page.wait_for("document.querySelector('.CodeMirror')");
    type_program(page, source);
}

fn full_storage_is_reported_with_a_way_out() {
    let mut page = Page::open_in_new_context("#playground:echo", VIEW);
    page.eval(
        "(() => {
            for (let size = 1 << 22, index = 0; size >= 1; index++) {
                try { localStorage.setItem(index, 'x'.repeat(size)) } catch { size >>= 1 }
            }
            return true;
        })()",
    );
    type_program_in_editor(&mut page, "// unsaved");
    wait_for_text(&mut page, ".storage-warning", "not saved");
    let may_leave = "dispatchEvent(new Event('beforeunload', { cancelable: true }))";
    assert_eq!(page.eval(may_leave), false);
    assert!(download(&mut page, ".storage-warning button").contains("// unsaved"));
    assert_eq!(page.eval(may_leave), true);
    page.eval("localStorage.clear(), true");
    type_program(&mut page, "// saved");
    page.wait_for("!document.querySelector('.storage-warning')");
    reload(&mut page);
    wait_for_program(&mut page, "// saved");
    page.finish();
}

fn unknown_item_leaves_the_others_open() {
    let set = assignment(&["puzzle.ring.none", "skill.none.none.2", "skill.ring.owner.1"]);
    let mut page = Page::open_in_new_context(&format!("#{set}"), VIEW);
    sign_in(&mut page, "Ada");
    page.eval(&drop_js(&[completed(&set, "Ada").to_file()]));
    wait_for_text(&mut page, ".total", "Score: 1 / 4");
    assert_eq!(
        page.eval("['.bad', 'a'].map(it => document.querySelectorAll('.item-list ' + it).length)"),
        json!([2, 1])
    );
    page.finish();
}
