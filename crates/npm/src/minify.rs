//! Minifies scripts and style sheets with esbuild.
//!
//! The output may be inlined, because `</script` and `</style` are escaped. So is non-ASCII text, except in regular
//! expressions and in licence comments, which are kept. Edit or search a script before minifying it.

use std::io::Write;
use std::path::Path;
use std::process::{Command, Stdio};

use anyhow::{Context, Result, ensure};

use crate::program::ESBUILD;

/// Minifies a script. Its top-level names are kept, since other scripts may use them, unless it is a module.
///
/// # Errors
/// Fails if the script has a syntax error, or esbuild cannot be installed.
pub fn script(source: &str) -> Result<String> {
    // The sources need this version anyway. Without a target, esbuild may introduce newer syntax.
    run_esbuild(&["--loader=js", "--minify", "--target=es2022"], source)
}

/// Joins a module and its imports into one classic script, which defines no global and is not yet minified.
///
/// # Errors
/// Fails if a module is missing or has a syntax error, or esbuild cannot be installed.
pub fn bundle(module: &Path) -> Result<String> {
    run_esbuild(&["--bundle", "--format=iife", &module.to_string_lossy()], "")
}

/// Removes the comments and white space of a style sheet. No rule is rewritten, merged or moved.
///
/// # Errors
/// Fails if the style sheet has a syntax error, or esbuild cannot be installed.
pub fn style_sheet(source: &str) -> Result<String> {
    let options = ["--loader=css", "--minify-whitespace", "--log-override:css-syntax-error=error"];
    Ok(run_esbuild(&options, source)?.trim_end().to_owned())
}

fn run_esbuild(options: &[&str], source: &str) -> Result<String> {
    let program = ESBUILD.ensure_installed()?;
    let mut command = Command::new(&program);
    command.args(options).args(["--log-level=error", "--legal-comments=inline"]);
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().with_context(|| format!("cannot start {}", program.display()))?;
    // esbuild reads all of its input before it writes, so this cannot deadlock.
    let written = child.stdin.take().context("esbuild has no input")?.write_all(source.as_bytes());
    let output = child.wait_with_output()?;
    ensure!(output.status.success(), "esbuild failed: {}", String::from_utf8_lossy(&output.stderr).trim());
    written.context("cannot write to esbuild")?;
    Ok(String::from_utf8(output.stdout)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn script_keeps_its_globals_and_licence() {
        let source = "/*! MIT */\n// Why.\nconst unused = (argument) => argument + other;\n";
        assert_eq!(script(source).unwrap(), "/*! MIT */const unused=e=>e+other;\n");
    }

    #[test]
    fn output_is_ascii_and_cannot_close_its_element() {
        assert_eq!(script("say('</script>二')").unwrap(), "say(\"<\\/script>\\u4E8C\");\n");
        assert_eq!(style_sheet("a { content: '</style>二' }").unwrap(), "a{content:\"<\\/style>\\4e8c\"}");
    }

    #[test]
    fn style_sheet_keeps_every_rule_and_value() {
        let source = "a :hover { top: calc(1px + 2px); top: 0px } /* Why. */\nb { color: #ff0000 }\n\
                      i { color: #ff0000 }\n@media (max-width: 3px) { a { & b { inset: 0 } } }";
        let expected = "a :hover{top:calc(1px + 2px);top:0px}b{color:#ff0000}i{color:#ff0000}\
                        @media(max-width:3px){a{& b{inset:0}}}";
        assert_eq!(style_sheet(source).unwrap(), expected);
    }

    #[test]
    fn syntax_errors_are_reported_with_their_line() {
        for result in [script("first();\nsecond(;"), style_sheet("a { top: 0 }\nsecond { top: 0")] {
            let error = result.unwrap_err().to_string();
            assert!(error.contains(":2:") && error.contains("second"), "{error}");
        }
    }
}
