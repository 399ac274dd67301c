//! The tool `build-raft`, which compiles a solution to the Raft lab of MIT 6.5840 (formerly 6.824) for the Raft challenge.
//!
//! The work is done by `adapter/build.go`, so that those without this command can download and run the same program.

use std::io::Write;

use faultscope_lab::cli_tool::{Host, Tool, ToolArguments};
use faultscope_lab::prelude::*;

use super::protocol::ENTRY_TERM_WORDS;
use super::strings;

pub(super) const TOOL: Tool = Tool::new::<Arguments>("build-raft", strings::BUILDS_RAFT);

macro_rules! files {
    ($($path:literal),*) => { [$(($path, include_str!(concat!("adapter/", $path)))),*] };
}

/// The path and text of each file that the builder adds to a solution.
const ADAPTER: [(&str, &str); 10] = files![
    "labgob/labgob.go",
    "labrpc/labrpc.go",
    "raftapi/raftapi.go",
    "server/election.go",
    "server/rpc.go",
    "server/server.go",
    "server/store.go",
    "stdio/stdio.go",
    "tester1/annotation.go",
    "tester1/persister.go"
];

/// Returns the Raft builder and its adapter as one Go file, which the site offers for download.
pub fn source() -> String {
    let entry = |(path, text): (&str, &str)| {
        format!("\tadapter[{path:?}] = `{}`\n", text.replace('`', "` + \"`\" + `"))
    };
    let words = ENTRY_TERM_WORDS.map(|word| format!("{word:?}")).join(", ");
    let words = format!("package server\n\nfunc init() {{ entryTermWords = []string{{{words}}} }}\n");
    let entries = ADAPTER.map(entry).concat() + &entry(("server/words.go", &words));
    format!("{}\nfunc init() {{\n{entries}}}\n", include_str!("adapter/build.go"))
}

#[derive(clap::Args)]
struct Arguments {
    /// The folder of your lab, which has src/raft1/raft.go or src/raft/raft.go.
    #[arg(required_unless_present = "print_source")]
    dir: Option<String>,
    /// File to write the compiled program to.
    #[arg(long, value_name = "FILE", default_value = "raft.wasm")]
    output: String,
    /// Print the Go program that does the work, instead of running it.
    #[arg(long, conflicts_with_all = ["dir", "output"])]
    print_source: bool,
}

impl ToolArguments for Arguments {
    fn run(self, host: &mut dyn Host, out: &mut dyn Write) -> Result<(), ToolError> {
        let Self { dir: Some(folder), output, print_source: false } = self else {
            return Ok(out.write_all(source().as_bytes())?);
        };
        // A wrong folder is reported even if Go is missing too.
        if !host.contains_file(&folder, "raft.go")? {
            return Err(ToolError::Input(format!(
                "{folder} has no raft.go; name the folder of your lab, which has src/raft1/raft.go or src/raft/raft.go"
            )));
        }
        let report = host.run_go(&source(), &[&folder, "--output", &output])?;
        let output = if output.contains(' ') { format!("'{output}'") } else { output };
        Ok(writeln!(
            out,
            "{report}Or check it here: faultscope check playground --variant raft --node {output}"
        )?)
    }
}
