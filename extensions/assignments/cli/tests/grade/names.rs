//! Tests whose submission a path is, and how names are printed.

use crate::{Folder, GOAL, assignment, hand_in, solution};

/// Returns the name and result of the only file, which solves the goal for every student of the roster.
fn grade_path(link: &str, test: &str, roster: &[&str], path: &str) -> (String, String) {
    let folder = Folder::new(test);
    folder.write("roster", String::from_iter(roster.iter().map(|name| format!("{name}\t1\n"))));
    folder.submit(path, link);
    let (results, output) = folder.results(&["--seeds", "roster"]);
    (results[0].clone(), output)
}

#[test]
fn a_path_names_its_student_however_it_was_renamed() {
    let link = solution(1);
    let roster = [
        "Ada Lovelace",
        "Ann",
        "Ann Lee",
        "Joanna",
        "José Núñez",
        "Li Na",
        "Li Nan",
        "Lin A",
        "Turing, Alan",
        "Wei Zhang (2023001)",
        "Wei Zhang (2023002)",
        "张伟",
        "张伟明",
    ];
    for (path, student) in [
        ("ada lovelace.txt", "Ada Lovelace"),
        ("LOVELACE_Ada-hw1 (2).txt", "Ada Lovelace"),
        ("Ada Lovelace_4411_assignsubmission_file/run.txt", "Ada Lovelace"),
        ("Ada Lovelace_4411_assignsubmission_file_Joanna.txt", "Ada Lovelace"),
        ("Week 1/Ada Lovelace_4411_assignsubmission_onlinetext_/onlinetext.html", "Ada Lovelace"),
        ("lovelaceada_LATE_4411_90210_Ann.txt", "Ada Lovelace"),
        ("lovelaceada_4411_link.html", "Ada Lovelace"),
        ("Week 1_al7_attempt_2027-01-05-10-30-00_Ada Lovelace.txt", "Ada Lovelace"),
        ("Ann/Joanna.txt", "Ann"),
        ("joanna.txt", "Joanna"),
        ("ann lee.txt", "Ann Lee"),
        ("jose-nunez.txt", "José Núñez"),
        ("Jose\u{301} Nu\u{301}n\u{303}ez.txt", "José Núñez"),
        ("li na.txt", "Li Na"),
        ("linan_4411_90210_run.txt", "Li Nan"),
        ("Lin A_4411_assignsubmission_file/run.txt", "Lin A"),
        ("Alan Turing.txt", "Turing, Alan"),
        ("Wei Zhang 2023002.txt", "Wei Zhang (2023002)"),
        ("Wei Zhang_4411_assignsubmission_file/2023001.txt", "Wei Zhang (2023001)"),
        ("Week 1_2023002_attempt_2027-01-05-10-30-00_run.txt", "Wei Zhang (2023002)"),
        ("2023009张伟作业1.txt", "张伟"),
        ("伟 张_4411_assignsubmission_file/run.txt", "张伟"),
        ("张伟明.txt", "张伟明"),
    ] {
        let (result, output) = grade_path(&link, "renamed", &roster, path);
        assert_eq!(result, format!("{student}: reached"), "{path}: {output}");
    }
    let (_, output) = grade_path(&link, "renamed", &roster, "Joanna Smith.txt");
    assert!(output.contains("Joanna Smith.txt: graded as Joanna\n"), "{output}");
    for path in ["Wei Zhang.txt", "lina_4411_90210_run.txt", "Ada Lovelace and Joanna.txt"] {
        let (result, output) = grade_path(&link, "renamed", &roster, path);
        assert!(result.ends_with(": refused") && output.contains("fits several students"), "{output}");
        assert_eq!(output.matches("\tmissing\tno submission, unless").count(), 2, "{output}");
    }
}

#[test]
fn a_similar_name_gets_nobody_a_grade() {
    let link = solution(1);
    for (student, path) in [
        ("Li Na", "Li Nan.txt"),
        ("Ann", "Joanna.txt"),
        ("Ann Lee", "Mary Ann Lee_4411_assignsubmission_file/run.txt"),
        ("张伟", "张伟明.txt"),
        ("Hùng", "Hưng.txt"),
        ("s1", "s10.txt"),
        ("Wei Zhang (2023001)", "Wei Zhang (2023002).txt"),
    ] {
        let (result, output) = grade_path(&link, "similar", &[student], path);
        assert!(result.ends_with(": refused") && output.contains(&format!("{student}\tmissing")), "{output}");
    }
}

#[test]
fn two_accounts_are_two_students() {
    let folder = Folder::new("accounts");
    folder.submit("Wei Zhang_4411_assignsubmission_file/run.txt", solution(1));
    folder.submit("Wei Zhang_4412_assignsubmission_file/run.txt", "");
    assert_eq!(folder.results(&[]).0, ["Wei Zhang (4411): reached", "Wei Zhang (4412): unreadable"]);
    folder.write("roster", "Wei Zhang\t1");
    let (results, output) = folder.results(&["--seeds", "roster"]);
    assert_eq!(results, ["Wei Zhang (4411): refused", "Wei Zhang (4412): refused", "Wei Zhang: missing"]);
    assert!(output.contains("another account"), "{output}");
}

#[test]
fn both_modes_skip_what_archives_and_platforms_add() {
    let folder = Folder::new("clutter");
    let attempt = "Week 1_al7_attempt_2027-01-05-10-30-00";
    for file in ["__MACOSX/._ada.txt", "__MACOSX/ada/run.txt", ".DS_Store", "Thumbs.db"] {
        folder.submit(file, "x");
    }
    folder.submit(&format!("{attempt}.txt"), "Name: Ada Lovelace (al7)\nAssignment: Week 1\n");
    folder.submit(&format!("{attempt}_work"), solution(1));
    folder.write("roster", "Ada Lovelace\t1");
    assert_eq!(folder.results(&[]).0, ["Ada Lovelace: reached"]);
    assert_eq!(folder.results(&["--seeds", "roster"]).0, ["Ada Lovelace: reached"]);
    folder.submit(&format!("{attempt}_work"), hand_in(1, "Ada", 3));
    let output = folder.grade(&["--assignment", &assignment(1).to_string()]).stdout;
    assert_eq!(String::from_utf8(output).unwrap(), format!("Ada\t3/3\t{attempt}_work\t\n"));
}

#[test]
fn several_files_of_one_student_are_reported() {
    let folder = Folder::new("several");
    folder.submit("Ada.txt", solution(2));
    folder.submit("ada (1).txt", solution(1));
    let (results, output) = folder.results(&[]);
    assert_eq!(results, ["Ada: refused", "Ada: reached"]);
    for part in ["Ada has several files", "ada (1).txt (reached)", "1 of 1 reached"] {
        assert!(output.contains(part), "{output}");
    }
}

#[test]
fn a_copy_in_the_folder_of_a_longer_name_is_not_the_original() {
    let (folder, file) = (Folder::new("copy"), hand_in(1, "Ann", 3));
    folder.submit("Ann/work.json", &file);
    folder.submit("Joanna Hanna/work.json", &file);
    let output = folder.grade(&["--assignment", &assignment(1).to_string()]).stdout;
    let output = String::from_utf8(output).unwrap().replace('\\', "/");
    assert!(output.starts_with("Ann\t3/3\tAnn/work.json\t"), "{output}");
}

#[test]
fn gradescope_accepts_any_member_with_or_without_a_number() {
    let (folder, link) = (Folder::new("group"), assignment(1).to_string());
    folder.submit("a", hand_in(1, "Wei Zhang (2023001)", 2));
    for (members, score) in [
        (&["Wei Zhang"] as &[_], 2.0),
        (&["zhang, wei"], 2.0),
        (&["Wei Zhang 2023001"], 2.0),
        (&["Ada", "Wei Zhang", "Bo"], 2.0),
        (&["Wei Zhang (2023002)"], 0.0),
        (&["Wei"], 0.0),
        (&["Ada", "Wei Zhang Li"], 0.0),
    ] {
        let mut args = vec!["--assignment", &link];
        args.extend(members.iter().flat_map(|member| ["--student", member]));
        folder.assert_results(&args, score, if score > 0.0 { "The hand-in of" } else { "submitted by" });
    }
    folder.submit("a", solution(1));
    folder.write("roster", "Ada\t2\nWei Zhang (2023001)\t1\nBo (2023002)\t1\nBo (2023003)\t2");
    let args = ["--goal", GOAL, "--seeds", "roster", "--student"];
    folder.assert_results(&[&args[..], &["ada", "--student", "Wei Zhang"]].concat(), 1.0, "reached");
    folder.assert_results(&[&args[..], &["ada"]].concat(), 0.0, "refused");
    folder.assert_results(&[&args[..], &["Bo"]].concat(), 0.0, "several students");
}

#[test]
fn names_are_not_printed_as_formulas() {
    let folder = Folder::new("formulas");
    folder.submit("+a", hand_in(1, "=1+1", 3));
    folder.submit("@b", "");
    let output =
        String::from_utf8(folder.grade(&["--assignment", &assignment(1).to_string()]).stdout).unwrap();
    assert!(output.starts_with("'=1+1\t3/3\t'+a\t\n-\trefused\t'@b\t"), "{output}");
    assert_eq!(folder.results(&[]).0, ["'+a: unreadable", "'@b: unreadable"]);
    assert!(folder.results(&["--json"]).1.contains(r#""name":"+a""#));
}
