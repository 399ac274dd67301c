//! The tool `build-raft`, which compiles a solution to the Raft lab of MIT 6.5840 (formerly 6.824) for the Raft challenge.
//!
//! The work is done by `adapter/build.go`, so that those without this command can download and run the same program.

use std::io::Write;

use faultscope_lab::cli_tool::{Arguments, Host, Tool};
use faultscope_lab::coding_task::Builder;
use faultscope_lab::prelude::*;

use super::protocol::Challenge;
use super::strings;

pub(super) const TOOL: Tool = Tool {
    name: "build-raft",
    about: strings::BUILDS_RAFT,
    usage: "DIR [--output FILE] | --print-source",
    run,
};

const BUILDER: Builder = Builder {
    title: strings::BUILDER_TITLE,
    description: strings::BUILDER_DESCRIPTION,
    file_name: "build-raft.go",
    tool_command: "faultscope build-raft LAB_FOLDER",
    command: "go run build-raft.go LAB_FOLDER",
};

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

/// Returns the builder of a challenge's compiled programs, if it has one.
pub(super) const fn builder(challenge: Challenge) -> Option<&'static Builder> {
    if matches!(challenge, Challenge::Raft) { Some(&BUILDER) } else { None }
}

/// Returns the builder and the adapter as one Go file.
fn source() -> String {
    let entry = |(path, text): (&str, &str)| {
        format!("\tadapter[{path:?}] = `{}`\n", text.replace('`', "` + \"`\" + `"))
    };
    format!("{}\nfunc init() {{\n{}}}\n", include_str!("adapter/build.go"), ADAPTER.map(entry).concat())
}

fn run(args: &[String], host: &mut dyn Host, out: &mut dyn Write) -> Result<(), ToolError> {
    let is_folder =
        |&index: &usize| !args[index].starts_with('-') && (index == 0 || args[index - 1] != "--output");
    let mut options = args.to_vec();
    let folder = (0..args.len()).find(is_folder).map(|index| options.remove(index));
    let options = Arguments::parse(&options, &["--output"], &["--print-source"])?;
    let folder = match (folder, options.has("--print-source")) {
        (None, true) if args.len() == 1 => return Ok(out.write_all(source().as_bytes())?),
        (_, true) => return Err(ToolError::Input("--print-source takes no other arguments".to_owned())),
        (None, false) => {
            return Err(ToolError::Input("DIR is missing; name the folder of your lab".to_owned()));
        }
        (Some(folder), false) => folder,
    };
    // A wrong folder is reported even if Go is missing too.
    if !host.contains_file(&folder, "raft.go")? {
        return Err(ToolError::Input(format!(
            "{folder} has no raft.go; name the folder of your lab, which has src/raft1/raft.go or src/raft/raft.go"
        )));
    }
    let output = options.value("--output").unwrap_or("raft.wasm");
    let report = host.run_go(&source(), &[&folder, "--output", output])?;
    let output = if output.contains(' ') { format!("'{output}'") } else { output.to_owned() };
    Ok(writeln!(out, "{report}Or check it here: faultscope check playground --variant raft --node {output}")?)
}
