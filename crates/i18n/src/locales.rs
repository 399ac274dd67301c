//! Compiles a crate's own strings, in `locales/*.i18n`, to one module of constants.
//!
//! These catalogues contain only `text` entries. The one below becomes `STEP_COUNTER`. Double quotes around a
//! translation preserve its leading and trailing spaces.
//!
//! ```text
//! text step-counter
//!   en: step {step} of {total}
//!   zh: 第 {step} 步 / 共 {total} 步
//! ```

use std::path::{Path, PathBuf};
use std::{env, fs, io};

use crate::codegen::error::CodegenError;
use crate::codegen::text::{TEXT_TYPE, check_placeholders, placeholders};
use crate::codegen::write_if_changed;
use crate::{Entry, parse};

/// Writes `strings.rs` to `OUT_DIR`; call it from a build script. Errors are reported through Cargo.
pub fn build() {
    build_from(&[PathBuf::from("locales")]);
}

/// Like [`build`], for a program with extensions. Each folder in `extensions` is named after a feature of the program. If
/// that is enabled, the strings in the folder's `PART/locales` are added, where `PART` is `part`.
pub fn build_with_extensions(extensions: &str, part: &str) {
    let mut folders = vec![PathBuf::from("locales")];
    for feature in env::var("CARGO_CFG_FEATURE").unwrap_or_default().split(',') {
        let folder = Path::new(extensions).join(feature).join(part).join("locales");
        if folder.is_dir() {
            folders.push(folder);
        }
    }
    build_from(&folders);
}

fn build_from(folders: &[PathBuf]) {
    for folder in folders {
        println!("cargo::rerun-if-changed={}", folder.display());
    }
    if let Err(error) = write_module(folders) {
        println!("cargo::error=cannot compile locales/: {error}");
    }
}

fn write_module(folders: &[PathBuf]) -> io::Result<()> {
    let out = PathBuf::from(env::var("OUT_DIR").map_err(io::Error::other)?);
    let mut paths = Vec::new();
    for folder in folders {
        for entry in fs::read_dir(folder)? {
            paths.push(entry?.path());
        }
    }
    paths.retain(|path| path.extension().is_some_and(|extension| extension == "i18n"));
    paths.sort();
    let mut module = String::new();
    for path in paths {
        let file = path.to_string_lossy();
        match generate(&file, &fs::read_to_string(&path)?) {
            Ok(constants) => module += &constants,
            Err(error) => println!("cargo::error={file}:{error}"),
        }
    }
    write_if_changed(&out.join("strings.rs"), &module)
}

/// Generates one constant per entry.
fn generate(file: &str, source: &str) -> Result<String, CodegenError> {
    let entries = parse(source)?;
    let constant = |entry: &Entry<'_>| {
        let (line, name) = (entry.line, entry.rest.to_uppercase().replace('-', "_"));
        let texts = translations(entry).map_err(|message| CodegenError::new(line, message))?;
        check_placeholders(entry, &texts)?;
        let [en, zh] = texts.map(|text| text.replace("\\{", "{"));
        Ok(format!(
            "/* {file}:{line} */ pub(crate) const {name}: {TEXT_TYPE} = {TEXT_TYPE}::new({en:?}, {zh:?});\n"
        ))
    };
    entries.iter().map(constant).collect()
}

fn translations(entry: &Entry<'_>) -> Result<[String; 2], &'static str> {
    let ("text", [en @ Entry { keyword: "en:", .. }, zh @ Entry { keyword: "zh:", .. }]) =
        (entry.keyword, entry.children.as_slice())
    else {
        return Err("expected `text NAME`, followed by an en: line and a zh: line");
    };
    let [en, zh] = [en, zh].map(|line| unquote(&line.text()).to_owned());
    if en.trim().is_empty() || zh.trim().is_empty() {
        Err("a translation is empty")
    } else if sorted_placeholders(&en) != sorted_placeholders(&zh) {
        Err("en: and zh: have different placeholders")
    } else if zh.contains(", ") || zh.ends_with('.') {
        Err("zh: should use full-width punctuation")
    } else {
        Ok([en, zh])
    }
}

fn unquote(text: &str) -> &str {
    text.strip_prefix('"').and_then(|rest| rest.strip_suffix('"')).unwrap_or(text)
}

/// Returns a template's placeholder names, sorted.
fn sorted_placeholders(text: &str) -> Vec<&str> {
    let mut names: Vec<&str> = placeholders(text).collect();
    names.sort_unstable();
    names
}

#[cfg(test)]
mod tests {
    use super::*;

    const SAMPLE: &str = "# A comment.\ntext at-step\n  en: \" at {step}\"\n  zh: 第 {step} 步\n";

    #[test]
    fn quotes_preserve_surrounding_spaces() {
        let generated = generate("a.i18n", SAMPLE).expect("the sample should be valid");
        assert!(generated.starts_with("/* a.i18n:2 */ pub(crate) const AT_STEP:"), "{generated}");
        assert!(generated.contains(r#"new(" at {step}", "第 {step} 步")"#), "{generated}");
    }

    #[test]
    fn invalid_translations_are_rejected() {
        for (from, to, expected) in [
            ("zh:", "de:", "a zh: line"),
            ("at {step}", "", "empty"),
            ("at {step}", "at {time}", "placeholders"),
            ("步", "步.", "punctuation"),
        ] {
            let CodegenError { line, message } =
                generate("a.i18n", &SAMPLE.replace(from, to)).expect_err(expected);
            assert!(line == 2 && message.contains(expected), "{line}: {message}");
        }
    }
}
