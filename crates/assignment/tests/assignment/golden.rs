//! Detects changes to generated questions, which alter practice links and make existing hand-ins unverifiable.

use faultscope_sim::hash_text;

use crate::{completed, tasks};

#[test]
fn hand_ins_of_every_skill_are_unchanged() {
    let mut hashes = String::new();
    for lab in faultscope_catalogue::LABS {
        for skill in faultscope_catalogue::skills(lab.id) {
            let item = format!("skill.{}.{}.20", lab.id, skill.id);
            hashes += &format!("{:016x} {item}\n", hash_text(&completed(&tasks(&item), "Ada").to_file()));
        }
    }
    insta::assert_snapshot!(hashes);
}
