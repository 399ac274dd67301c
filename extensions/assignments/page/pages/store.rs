//! The assignments on the device, and the student who is working in this tab.

use faultscope_assignment::{Assignment, Name, SavedAssignments};
use faultscope_core::collections::VecMap;

use crate::platform::storage;
use crate::prelude::*;
use crate::state::work;

thread_local! {
    /// This tab's student for each assignment's id, if the browser refused to store it.
    static UNSAVED_STUDENTS: RefCell<VecMap<u32, String>> = const { RefCell::new(VecMap::new()) };
}

/// Returns the stored assignments, including what other tabs have stored.
pub(super) fn load() -> SavedAssignments {
    work::read(&SavedAssignments::KIND, "")
}

/// Changes the stored assignments.
pub(super) fn edit<T>(change: impl FnOnce(&mut SavedAssignments) -> T) -> T {
    work::edit(&SavedAssignments::KIND, "", change)
}

fn student_key(assignment: &Assignment) -> String {
    format!("student.{}", assignment.id())
}

/// Returns the student who has signed in to an assignment in this tab.
pub(super) fn student(assignment: &Assignment) -> Option<Name> {
    let unsaved = UNSAVED_STUDENTS.with_borrow(|students| students.get(&assignment.id()).cloned());
    Name::new(&unsaved.or_else(|| storage::tab_value(&student_key(assignment)))?).ok()
}

/// Signs a student in to an assignment, or out of it, in this tab only.
pub(super) fn set_student(assignment: &Assignment, name: Option<&Name>) {
    let name = name.map(Name::to_string).unwrap_or_default();
    let is_stored = storage::set_tab_value(&student_key(assignment), &name);
    UNSAVED_STUDENTS.with_borrow_mut(|students| match is_stored {
        true => _ = students.remove(&assignment.id()),
        false => _ = students.insert(assignment.id(), name),
    });
}
