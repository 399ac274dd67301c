//! Development tasks, run as `cargo xtask COMMAND`.
//!
//! No product code depends on this crate. It only runs other programs and reads the source tree.

mod brotli;
mod chromium;
mod chunks;
mod console;
mod content;
mod dist;
mod dom_calls;
mod featured;
mod html;
mod labs;
mod licenses;
mod lint_scripts;
mod package;
mod postprocess;
mod programs;
mod release;
mod screenshots;
mod serve;
mod single_file;
mod site;
mod sizes;
mod staging;
mod test;
mod tidy;
mod tools;
mod workspace;

use std::process::ExitCode;

use clap::Parser;
use faultscope_site_shared::BaseUrl;

/// Builds, serves and tests Faultscope.
#[derive(Debug, Parser)]
#[command(
    bin_name = "cargo xtask",
    after_help = "Set FAULTSCOPE_TOOLS to choose where downloaded packages are cached."
)]
enum Task {
    /// Serve the site locally and rebuild on changes
    Serve(serve::Options),
    /// Build the site that `serve` shows into target/site/
    Site(content::Options),
    /// Build the static site and the single-file page into dist/
    Dist {
        /// Print the location of the single-file page
        #[arg(long)]
        single_file: bool,
        /// Add canonical links, hreflang links and a sitemap for a site published at this address
        #[arg(long, value_name = "URL")]
        base_url: Option<BaseUrl>,
        /// The build of the site generator
        #[arg(long, value_enum, default_value_t, hide = true)]
        generator: programs::Profile,
    },
    /// Write site and player archives, an npm tarball and a Python wheel to target/packages/
    Package {
        /// Pack the existing dist/ instead of building it
        #[arg(long)]
        no_build: bool,
    },
    /// Run a step of publishing a tag
    #[command(subcommand)]
    Release(release::Step),
    /// Run the lints and all tests, including the slow ones and those in Chromium
    Test(test::Options),
    /// Print the compressed sizes of dist/ and check the transfer budgets
    Sizes,
    /// Save screenshots of every page to shots/
    Screenshots {
        /// Take only screenshots whose file name contains this text
        #[arg(long, value_name = "SUBSTRING")]
        only: Option<String>,
    },
    /// Render the pictures of the documentation to docs/images/
    Animations,
    /// Check project-specific source rules
    Tidy,
    /// Type-check the JavaScript, and check the lints and formatting of it and the CSS
    LintScripts {
        /// Format the files, and apply safe fixes
        #[arg(long)]
        fix: bool,
    },
    /// Print the licence notices of the third-party code in the CLI
    Licenses {
        /// A target triple, such as x86_64-unknown-linux-gnu
        target: String,
    },
    /// Finish a site built by Trunk (called by Trunk)
    Postprocess,
}

fn main() -> ExitCode {
    let result = match Task::parse() {
        Task::Serve(options) => serve::run(&options),
        Task::Site(options) => site::build_development(&options),
        Task::Dist { single_file, base_url, generator } => dist::run(single_file, generator, base_url),
        Task::Package { no_build } => package::run(no_build),
        Task::Release(step) => release::run(&step),
        Task::Test(options) => test::run(&options),
        Task::Sizes => sizes::run(),
        Task::Screenshots { only } => screenshots::run(only.as_deref()),
        Task::Animations => featured::write_animations(),
        Task::Tidy => tidy::run(&workspace::root()).map(|()| println!("tidy: no findings")),
        Task::LintScripts { fix } => lint_scripts::run(fix),
        Task::Licenses { target } => licenses::cli_notices(&target).map(|text| print!("{text}")),
        Task::Postprocess => postprocess::run(),
    };
    if let Err(error) = result {
        eprintln!("error: {error:#}");
        return ExitCode::FAILURE;
    }
    ExitCode::SUCCESS
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn validates_arguments() {
        let parse = |line: &str| Task::try_parse_from(["xtask"].into_iter().chain(line.split(' ')));
        for valid in [
            "serve",
            "serve --open --port 9000 --release",
            "serve --labs raft,ring",
            "screenshots --only raft",
            "test format tidy",
            "release check v1.2.0",
            "dist --base-url https://example.org/a",
            "test --skip format,tidy",
            "test --tier 1 --skip native",
        ] {
            parse(valid).unwrap();
        }
        for invalid in [
            "serve --prot 1",
            "serve --port",
            "serve --port 0",
            "serve --port 65536",
            "serve --port x",
            "serve --labs",
            "site --labs raft --generator test",
            "screenshots --only",
            "screenshots raft",
            "test tydi",
            "test --tier 3",
            "test --tier 2 docs",
            "release pack-site main",
            "dist --base-url example.org",
            "test tidy --skip format",
        ] {
            assert!(parse(invalid).is_err(), "{invalid}");
        }
    }
}
