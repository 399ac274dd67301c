//! Tests of branches and of distant cursors.

use faultscope_conformance::prelude::*;
use faultscope_conformance::time_travel::{crash, fault_free_sessions};
use faultscope_framework::run::session::{BranchId, SessionEvent};

use crate::reference_lab;

#[test]
fn branches_can_be_renamed_deleted_and_restored() {
    let mut session = fault_free_sessions(reference_lab(), 5).next().expect("there should be a variant");
    let opened = session.current_branch();
    session.seek_step(20);
    session.apply_action(crash(2)).expect("the action should be accepted");
    let fork = session.current_branch();
    assert!(session.rename(fork, "  two\tis \u{0} down ") && !session.rename(BranchId(99), "x"));
    assert_eq!(session.branch(fork).expect("the branch should exist").title(Lang::En.into()), "two is down");
    // A named branch is preserved, so acting in its past forks.
    session.seek_step(30);
    session.apply_action(crash(1)).expect("the action should be accepted");
    let third = session.current_branch();
    assert_eq!(
        (session.branches().len(), session.branch(third).and_then(|value| value.parent)),
        (3, Some(fork))
    );
    let text = session.branch_spec(fork);
    assert!(session.delete(fork) && !session.switch(fork) && session.branch_spec(fork).is_none());
    assert_eq!(session.branch(third).and_then(|value| value.parent), Some(opened));
    assert!(session.undo());
    assert_eq!((session.branch_spec(fork), session.current_branch()), (text, third));
    assert_eq!(session.branch(third).and_then(|value| value.parent), Some(fork));
    assert!(session.redo() && session.branch(fork).is_none() && session.undo());
    // Deleting the current branch selects its parent, and undo restores it.
    assert!(session.delete(third) && session.current_branch() == fork);
    assert!(session.undo() && session.current_branch() == third);
    assert!(
        session.delete(opened) && session.delete(fork) && !session.delete(third),
        "the last branch cannot be deleted"
    );
    assert!(session.undo() && session.undo());
    assert_eq!(session.branches().iter().map(|branch| branch.id).collect::<Vec<_>>(), [opened, fork, third]);
}

#[test]
fn oldest_unnamed_branch_is_evicted_with_notice() {
    let mut session = fault_free_sessions(reference_lab(), 6).next().expect("there should be a variant");
    let opened = session.current_branch();
    let mut created = Vec::new();
    let max_branches = faultscope_framework::run::session::MAX_BRANCHES;
    for number in 0..=max_branches as u64 {
        session.switch(opened);
        session.seek_step(10 + number);
        session.apply_action(crash(1)).expect("the action should be accepted");
        created.push(session.current_branch());
        session.rename(created[0], "kept");
    }
    assert_eq!(session.branches().len(), max_branches);
    let ids: Vec<BranchId> = session.branches().iter().map(|branch| branch.id).collect();
    assert!(ids.contains(&opened) && ids.contains(&created[0]) && !ids.contains(&created[1]));
    let events = session.drain_events();
    assert!(
        matches!(&events[0], SessionEvent::BranchDropped(branch, _) if branch.id == created[1]),
        "{events:?}"
    );
    assert!(session.drain_events().is_empty());
    // Undo skips the evicted branches and reverts everything else.
    while session.undo() {}
    assert_eq!(session.current_branch(), opened);
    assert!(session.run().actions().is_empty());
}

#[test]
fn distant_cursor_opens_incrementally() {
    let mut session = fault_free_sessions(reference_lab(), 9).next().expect("there should be a variant");
    session.play_ahead(u64::MAX, 60_000);
    session.seek_step(50_000.min(session.len()));
    let text = session.link();
    let mut loading = faultscope_catalogue::open_incrementally(&text).expect("the link should open");
    assert!(loading.is_loading() && loading.len() < 30_000);
    assert_eq!(loading.spec().cursor, Some(session.step()), "the URL should not change while loading");
    while !loading.continue_loading(4_000) {}
    assert_eq!((loading.link(), loading.step()), (text, session.step()));
    assert!(!loading.has_changed_behavior());
}
