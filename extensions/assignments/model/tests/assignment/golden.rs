//! Detects changes to the answers of generated questions, which would change the scores of existing hand-ins.

use std::path::Path;

use faultscope_sim::hash_text;

use crate::{completed, tasks};

/// Each lab's snapshot is in its own folder, so that adding a lab changes no file here.
#[test]
#[ignore = "slow"]
fn hand_ins_of_every_skill_are_unchanged() {
    let labs_dir = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../labs");
    for lab in faultscope_catalogue::LABS {
        let mut hashes = String::new();
        for skill in faultscope_catalogue::skills(lab.id) {
            let item = format!("skill.{}.{}.20", lab.id, skill.id);
            let keys =
                Vec::from_iter(completed(&tasks(&item), "Ada").attempts.into_iter().map(|it| it.answer));
            hashes += &format!("{:016x} {item}\n", hash_text(&serde_json::to_string(&keys).unwrap()));
        }
        let mut settings = insta::Settings::clone_current();
        settings.set_snapshot_path(labs_dir.join(lab.id).join("tests/data"));
        settings.set_prepend_module_to_snapshot(false);
        settings.bind(|| insta::assert_snapshot!("hand_ins", hashes));
    }
}
