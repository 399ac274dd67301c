//! Tests that a retired item opens by its id, and that no list has it.

use tempfile::TempDir;

use super::{as_str, invoke, json_lines, stdout_of, utf8};

const PUZZLE: &str = "ring/lost-in-handover";

#[test]
fn win_of_a_retired_puzzle_is_graded() {
    let printed = stdout_of(&["lesson", PUZZLE]);
    let win = printed.lines().rfind(|line| line.starts_with('#')).expect("the solution should have a link");
    let folder = TempDir::new().unwrap();
    std::fs::write(folder.path().join("ada.txt"), win).unwrap();
    let output = invoke(&["grade", folder.path().to_str().unwrap(), "--goal", PUZZLE, "--json"]);
    assert_eq!(as_str(&json_lines(&utf8(&output.stdout))[0]["result"]), "reached", "{output:?}");
}

#[test]
fn no_list_has_a_retired_puzzle() {
    let lists = [
        stdout_of(&["labs", "ring"]),
        stdout_of(&["labs", "ring", "--json"]),
        utf8(&invoke(&["lesson", "ring/unknown"]).stderr),
        utf8(&invoke(&["run", "#ring/unknown"]).stderr),
    ];
    for list in lists {
        assert!(list.contains("two-owners") && !list.contains("lost-in-handover"), "{list}");
    }
    assert!(stdout_of(&["search", "two-owners"]).contains("ring/two-owners"));
    let found = utf8(&invoke(&["search", "lost-in-handover"]).stdout);
    assert!(!found.contains(PUZZLE), "{found}");
}
