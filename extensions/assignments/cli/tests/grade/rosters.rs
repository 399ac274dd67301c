//! Tests that a roster works as it is typed or saved, or is refused with the cause.

use std::process::Command;

use crate::{Folder, GOAL};

/// Returns each student's name and seed, as in `Ada 3`, and what was printed on stderr. Fails with the latter.
fn students(folder: &Folder, roster: &str) -> Result<(Vec<String>, String), String> {
    folder.write("roster", roster);
    let mut command = Command::new(env!("CARGO_BIN_EXE_faultscope"));
    command.args(["grade", "--goal", GOAL, "--seeds", "roster"]).current_dir(&folder.0);
    let output = command.output().unwrap();
    let notes = String::from_utf8(output.stderr).unwrap();
    if output.status.code() == Some(2) {
        return Err(notes);
    }
    let student = |line: &str| {
        let (name, link) = line.split_once("\t#").unwrap();
        format!("{name} {}", link.parse::<faultscope_sim::RunSpec>().unwrap().seed)
    };
    Ok((String::from_utf8(output.stdout).unwrap().lines().map(student).collect(), notes))
}

#[test]
fn tables_give_the_students_of_the_typed_roster() {
    let (folder, rows) = (Folder::new("tables"), "Ada Lovelace,3\r\nAlan Turing,7\r\n");
    for (roster, note) in [
        (rows.replace(',', "\t"), ""),
        (rows.to_owned(), ""),
        (rows.replace(',', ";"), ""),
        (rows.replace(',', " , ").replace("\r\n", "\r"), ""),
        (rows.replace("\r\n", ",,\n,,,\n"), ""),
        (format!("\u{feff}Name,Seed\n{rows}"), ""),
        (format!("姓名,种子\n{rows}"), ""),
        (",Ada Lovelace,3\n,Alan Turing,7".to_owned(), ""),
        (format!("sep=,\n{rows}"), ""),
        (format!("```csv\n{rows}```\n"), ""),
        ("\"Ada Lovelace\",\"3\"\n\"Alan Turing\",\"7\"".to_owned(), ""),
        (format!("Distributed Systems,\n,\nStudent,Seed\n{rows}"), "line 1: skipped “Distributed Systems”"),
        ("Name,Role,Seed\nAda Lovelace,Student,3\nAlan Turing,Student,7".to_owned(), "“Role”"),
        (format!("{rows}\r\nTotal,10"), "line 4: skipped “Total 10”"),
        ("Seed;Last name;First name;Note\n3;Lovelace;Ada;\"a;\nb\"\n7;Turing;Alan".to_owned(), "“Note”"),
    ] {
        let (students, notes) = students(&folder, &roster).expect(&roster);
        assert_eq!(students, ["Ada Lovelace 3", "Alan Turing 7"], "{roster}");
        assert!(notes.contains(note) && notes.is_empty() == note.is_empty(), "{roster}: {notes}");
    }
    let (namesakes, _) = students(&folder, "学号,姓名,种子\n2023001,张伟,3\n2023002,张伟,7").unwrap();
    assert_eq!(namesakes, ["张伟 (2023001) 3", "张伟 (2023002) 7"]);
    assert_eq!(students(&folder, "=1+1\t3").unwrap().0, ["'=1+1 3"]);
}

/// Links that were sent out must still be graded, so the seeds that these names get cannot change.
#[test]
fn typed_names_keep_their_seeds() {
    let folder = Folder::new("typed");
    let names = "Lovelace, Ada\nRobert \"Bob\" Li\nStudent 1\nZhang, Wei (2023001)\n";
    let expected = [
        "Lovelace, Ada 95185900",
        "Robert \"Bob\" Li 43942173",
        "Student 1 47849987",
        "Zhang, Wei (2023001) 28646102",
    ];
    for roster in [names.to_owned(), format!("Name\n{names}"), names.replace('\n', "\t\r\n")] {
        assert_eq!(students(&folder, &roster).unwrap().0, expected, "{roster}");
    }
}

#[test]
fn unclear_rosters_are_refused_with_the_cause() {
    let folder = Folder::new("unclear");
    for (roster, part) in [
        ("", "no students"),
        ("Name,Seed\n,\n", "no students"),
        ("Distributed Systems\n\nAda\nAlan", "line 1: “Distributed Systems” looks like a title"),
        ("Class list,\nAda,3", "line 1: “Class list” looks like a title"),
        ("Ada,3\r\n\r\nAlan,seven", "line 3: the seed must be"),
        ("Ada,ada@example.org", "add a header"),
        ("2023001,Ada", "add a header"),
        ("Name,ID\nAda,2.02301E+11", "rounded the student number"),
        (",3\n,7", "line 1: the row has no name"),
        ("Lovelace,Ada,3", "too many columns"),
        ("Ada\t3\nAlan,7", "line 2: “Alan,7” looks like several columns"),
        ("张伟，3", "several columns"),
        ("\"Ada,3\nAlan,7", "quotation marks"),
        ("Wei Zhang,3\nWei Zhang,7", "line 2: duplicate name"),
    ] {
        let error = students(&folder, roster).expect_err(roster);
        assert!(error.contains(part) && error.lines().count() == 1, "{roster}: {error}");
    }
}
