//! Runs the generator's executable. `cargo xtask` builds it in the tests' profile by naming this test.

use std::process::Command;

#[test]
fn missing_source_is_named_and_nothing_is_written() {
    let folder = tempfile::tempdir().unwrap();
    let mut generator = Command::new(env!("CARGO_BIN_EXE_faultscope-site"));
    let output = generator.arg("site").current_dir(folder.path()).output().unwrap();
    let error = String::from_utf8(output.stderr).unwrap();
    assert!(!output.status.success() && error.contains("static/content/featured.i18n"), "{error}");
    assert_eq!(std::fs::read_dir(folder.path()).unwrap().count(), 0);
}
