//! Development tasks, run as `cargo xtask COMMAND`.
//!
//! This crate contains no product code, and no product code depends on it. It only runs cargo, wasm-bindgen
//! and Chromium, and reads the source tree.

mod audit;
mod chromium;
mod chunks;
mod console;
mod dist;
mod json;
mod npm;
mod path_search;
mod postprocess;
mod screenshots;
mod serve;
mod server;
mod site;
mod sizes;
mod test;
mod tidy;
mod tools;
mod workspace;

use std::process::ExitCode;

use console::Result;

const USAGE: &str = "\
Usage: cargo xtask COMMAND

  serve [--open] [--port N] [--release]  serve the site locally and rebuild on changes
  dist [--single-file]                   build the static site and single-file page into dist/
  test [STEP]...                         run all checks, or only the named steps
  sizes                                  print raw, gzip and Brotli sizes of dist/
  screenshots [--only SUBSTRING]         save screenshots of every page to shots/
  audit                                  run Lighthouse on dist/ (needs Node)
  tidy                                   check project-specific source rules
  postprocess                            finish a site built by Trunk (called by Trunk)

Set FAULTSCOPE_TOOLS to choose where wasm-bindgen is installed.";

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    match run(&arguments) {
        Ok(code) => code,
        Err(message) => {
            eprintln!("error: {message}");
            ExitCode::FAILURE
        }
    }
}

fn run(arguments: &[String]) -> Result<ExitCode> {
    let (command, rest) = match arguments.split_first() {
        Some((command, rest)) => (command.as_str(), rest),
        None => ("help", arguments),
    };
    match command {
        "serve" => serve::run(&serve::Options::parse(rest)?),
        "dist" => dist::run(rest),
        "test" => test::run(rest),
        "sizes" => console::reject_arguments("sizes", rest).and_then(|()| sizes::run()),
        "screenshots" => screenshots::run(&screenshots::Options::parse(rest)?),
        "audit" => console::reject_arguments("audit", rest).and_then(|()| audit::run()),
        "tidy" => console::reject_arguments("tidy", rest).and_then(|()| tidy::run()),
        "postprocess" => console::reject_arguments("postprocess", rest).and_then(|()| postprocess::run()),
        "help" | "--help" | "-h" => {
            println!("{USAGE}");
            Ok(ExitCode::SUCCESS)
        }
        unknown => Err(format!("unknown command `{unknown}`; `cargo xtask help` lists the commands")),
    }
}
