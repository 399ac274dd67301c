//! Says why a program stopped, and what to do about it.

use faultscope_lab::prelude::*;
use faultscope_sandbox::binary::{MAX_MEMORY_BYTES, Stop};
use faultscope_sandbox::{Failure, FailureKind, Unsupported};

mod strings {
    include!(concat!(env!("OUT_DIR"), "/properties/failure.rs"));
}

/// Describes a failure. JavaScript's own errors and a program's output are not translated.
pub(crate) fn describe(failure: &Failure, lang: Lang) -> String {
    match &failure.kind {
        FailureKind::Binary(stop) => describe_stop(stop, lang),
        FailureKind::Unsupported(error, cause) => describe_unsupported(error, cause, lang),
        FailureKind::TooManyEvents => strings::TOO_MANY_EVENTS.get(lang).to_owned(),
        FailureKind::TooMuchWork => strings::TOO_MUCH_WORK.get(lang).to_owned(),
        FailureKind::TooMuchRetained => strings::TOO_MUCH_RETAINED.get(lang).to_owned(),
        FailureKind::UnknownDestination(dest) if faultscope_sandbox::SERVICE_IDS.contains(&dest.as_str()) => {
            fill!(strings::UNKNOWN_SERVICE, lang, dest)
        }
        FailureKind::UnknownDestination(dest) => fill!(strings::UNKNOWN_DESTINATION, lang, dest),
        FailureKind::UnknownSource(src) => fill!(strings::UNKNOWN_SOURCE, lang, src),
        FailureKind::SetupTimeout(request) => fill!(strings::SETUP_TIMEOUT, lang, request),
        FailureKind::SetupRefused(request, reply) => {
            fill!(strings::SETUP_REFUSED, lang, request, reply)
        }
        kind => kind.to_string(),
    }
}

fn describe_unsupported(error: &str, cause: &Unsupported, lang: Lang) -> String {
    let bundle = |extension: &str, exports_handlers: bool| {
        let option = if exports_handlers { "--format=esm" } else { "--platform=node" };
        format!("npx esbuild main.{extension} --bundle {option} --outfile=solution.js")
    };
    match cause {
        Unsupported::TypeScript { exports_handlers } => {
            fill!(strings::TYPESCRIPT, lang, error, command = bundle("ts", *exports_handlers))
        }
        Unsupported::Import { name, exports_handlers } => {
            fill!(strings::NOT_BUNDLED, lang, name, command = bundle("js", *exports_handlers))
        }
        Unsupported::BuiltIn(name) => fill!(strings::NOT_BUILT_IN, lang, name),
        Unsupported::Blocking(name) => fill!(strings::CANNOT_BLOCK, lang, name),
    }
}

fn describe_stop(stop: &Stop, lang: Lang) -> String {
    let last_logged = |line: &str| match line {
        "" => String::new(),
        _ => fill!(strings::LAST_LOGGED, lang, line),
    };
    let (text, detail): (_, &str) = match stop {
        Stop::Panic(message) => (strings::PANIC, message),
        Stop::Exit(status, line) => (exit_text(*status, line), &format!("{status}{}", last_logged(line))),
        Stop::Deadlock => (strings::DEADLOCK, ""),
        Stop::Thread => (strings::THREAD, ""),
        Stop::FileOrNetwork(message) => (strings::FILE_OR_NETWORK, message),
        Stop::NotJson(line) => (strings::NOT_JSON, line),
        Stop::NotMessage(line) => (strings::NOT_MESSAGE, line),
        Stop::InvalidReport(body) => (strings::INVALID_REPORT, body),
        Stop::BusyLoop => (strings::BUSY_LOOP, ""),
        Stop::Spinning => (strings::SPINNING, ""),
        Stop::OutOfMemory => (strings::OUT_OF_MEMORY, &(MAX_MEMORY_BYTES >> 20).to_string()),
        Stop::TooMuchOutput => (strings::TOO_MUCH_OUTPUT, ""),
        Stop::StackOverflow => (strings::STACK_OVERFLOW, ""),
        Stop::Trap(line) => (strings::TRAP, &last_logged(line)),
        Stop::Unavailable => (strings::UNAVAILABLE, ""),
    };
    fill!(text, lang, detail)
}

/// Chooses the advice for an exit, given the last line of standard error.
fn exit_text(status: u32, line: &str) -> LocalizedText {
    // Maelstrom's Go library answers a message from `Send` with this id, and then takes the answer for a request.
    if line.contains("No handler for") && line.contains(r#""in_reply_to":0"#) {
        strings::EXIT_UNHANDLED_REPLY
    } else if status == 0 {
        strings::EXIT_SUCCESS
    } else {
        strings::EXIT
    }
}
