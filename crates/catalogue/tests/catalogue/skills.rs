//! Tests that every lab has practice skills. Each lab compares its own with oracles.

#[test]
fn every_lab_has_enough_skills() {
    for lab in faultscope_catalogue::LABS {
        let least = if ["raft", "ring", "commit"].contains(&lab.id) { 4 } else { 2 };
        assert!(faultscope_catalogue::skills(lab.id).len() >= least, "{} needs {least} skills", lab.id);
    }
}

#[test]
fn first_skill_of_every_lab_belongs_to_its_first_lesson() {
    for lab in faultscope_catalogue::LABS {
        assert_eq!(faultscope_catalogue::skills(lab.id)[0].lesson, lab.lessons[0].id, "{}", lab.id);
    }
}
