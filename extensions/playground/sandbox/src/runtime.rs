//! The JavaScript that the interpreter evaluates before a program.
//!
//! The page finds it in custom sections of the interpreter's module, so it is downloaded only with that.

/// The interface for which a JavaScript program is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Runtime {
    /// The playground's own API, in `runtime.js`.
    Handlers,
    /// The part of Node.js that a Maelstrom program needs, in the folder `nodejs`.
    NodeJs,
}

/// Combines the files of `nodejs`. Each is a function from what the earlier ones have returned to its own exports.
#[cfg(not(target_family = "wasm"))]
macro_rules! nodejs_source {
    ($($file:literal),*) => {
        concat!(
            "'use strict'; [",
            $(include_str!(concat!("nodejs/", $file, ".js")), ",",)*
            "].reduce((exports, file) => ({ ...exports, ...file(exports) }), {})",
        )
    };
}

impl Runtime {
    /// Tells from its text what a program is written for. One that shows no sign of Node.js is asked for its handlers.
    pub(crate) fn of(source: &str) -> Self {
        let lines = source.lines().map(str::trim_start).filter(|line| !line.starts_with("//"));
        let code = lines.collect::<Vec<_>>().join("\n");
        let imports = code.lines().any(|line| line.split(is_separator).next() == Some("import"));
        let reads_input = code.contains("stdin") || code.contains("openStdin");
        let is_nodejs = match code.split("export").skip(1).any(names_handler) {
            // The handlers' runtime has no `process`, and nothing to import.
            true => reads_input && (imports || code.contains("process.stdin.")),
            false => imports || reads_input || code.contains("require(") || code.starts_with("#!"),
        };
        if is_nodejs { Self::NodeJs } else { Self::Handlers }
    }

    pub(crate) const fn section_name(self) -> &'static str {
        match self {
            Self::Handlers => "handlers",
            Self::NodeJs => "nodejs",
        }
    }

    #[cfg(not(target_family = "wasm"))]
    pub(crate) const fn source(self) -> &'static str {
        match self {
            Self::Handlers => include_str!("runtime.js"),
            Self::NodeJs => {
                nodejs_source!(
                    "events",
                    "buffer",
                    "util",
                    "random",
                    "timers",
                    "readable",
                    "stdio",
                    "fs",
                    "event-loop",
                    "modules"
                )
            }
        }
    }
}

/// Returns whether a character ends an ASCII identifier.
pub(crate) const fn is_separator(ch: char) -> bool {
    !ch.is_ascii_alphanumeric() && ch != '_' && ch != '$'
}

/// Returns whether the text after an `export` exports `onMessage`.
fn names_handler(rest: &str) -> bool {
    let head = rest.split(['(', '=', ';', '}']).next().unwrap_or_default();
    let mut words =
        head.split(is_separator).take_while(|word| !["class", "default", "interface"].contains(word));
    rest.starts_with([' ', '\t', '\n', '{']) && words.any(|word| word == "onMessage")
}

/// Returns the interpreter's module as the page loads it.
#[cfg(not(target_family = "wasm"))]
pub fn web_module() -> Vec<u8> {
    let mut module = faultscope_quickjs::MODULE.to_vec();
    for runtime in [Runtime::Handlers, Runtime::NodeJs] {
        let name = runtime.section_name();
        let contents = [&[name.len() as u8], name.as_bytes(), runtime.source().as_bytes()].concat();
        // A custom section has the id 0, and its size in LEB128, which may be padded.
        let size = contents.len();
        module.extend([0, size as u8 | 0x80, (size >> 7) as u8 | 0x80, (size >> 14) as u8]);
        module.extend(contents);
    }
    module
}
