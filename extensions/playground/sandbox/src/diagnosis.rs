//! Recognises the errors of a JavaScript program that has not been bundled, or needs more than the sandbox has.

use crate::effect::{Failure, FailureKind, Unsupported};
use crate::runtime::{Runtime, is_separator};

/// The modules of Node.js, which bundling does not supply. A program with handlers has none of them.
const BUILT_IN_MODULES: &str = "assert async_hooks buffer child_process cluster console constants crypto dgram \
    diagnostics_channel dns domain events fs http http2 https inspector module net os path perf_hooks process querystring \
    readline repl stream string_decoder timers tls tty url util v8 vm worker_threads zlib";
/// The globals of other runtimes that a program may lack here.
const MISSING_GLOBALS: &str =
    "Bun CustomEvent Deno Event EventTarget MessageChannel ReadableStream URL fetch process";
/// How lines of TypeScript begin, after any `export`.
const TYPESCRIPT_STARTS: [&str; 9] = [
    "interface ",
    "type ",
    "enum ",
    "const enum ",
    "import type ",
    "declare ",
    "abstract ",
    "private ",
    "public ",
];
const PRIMITIVE_TYPES: [&str; 7] = ["string", "number", "boolean", "object", "any", "unknown", "void"];

/// Adds the cause of an exception, if that is something unsupported.
pub(crate) fn diagnose(failure: Failure, source: &str, runtime: Runtime, is_boot: bool) -> Failure {
    let FailureKind::Exception(error) = &failure.kind else { return failure };
    let quoted = |index| error.split('\'').nth(index).unwrap_or_default();
    let is_undefined = |name: &str| error.contains(&format!(": {name} is not defined"));
    let exports_handlers = runtime == Runtime::Handlers;
    // The interpreter knows no line for an import.
    let mut line = failure.line;
    let cause = if error.contains("Error: could not load module '") {
        let import = find_import(source, quoted(1)).filter(|_| line.is_none());
        line = line.or(import.map(|(line, _)| line));
        let name = import.map_or(quoted(1), |(_, specifier)| specifier).to_owned();
        let is_listed = BUILT_IN_MODULES.split(' ').any(|it| name.split('/').next() == Some(it));
        match is_listed || name.starts_with("node:") {
            true => Unsupported::BuiltIn(name),
            false => Unsupported::Import { name, exports_handlers },
        }
    } else if error.contains("Error: Could not find export '") {
        line = line.or_else(|| Some(find_import(source, quoted(3))?.0));
        Unsupported::BuiltIn(format!("{}.{}", quoted(3), quoted(1)))
    } else if error.contains("Error: cannot block in '") {
        Unsupported::Blocking(quoted(1).to_owned())
    } else if let Some(name) = MISSING_GLOBALS.split(' ').find(|name| is_undefined(name)) {
        Unsupported::BuiltIn(name.to_owned())
    } else if is_boot && error.starts_with("SyntaxError") && line.is_some_and(|it| has_types(source, it))
        // As JavaScript, `f<number>(x)` is two comparisons.
        || PRIMITIVE_TYPES.iter().any(|name| is_undefined(name) && source.contains(&format!("<{name}>")))
    {
        Unsupported::TypeScript { exports_handlers }
    } else {
        return failure;
    };
    Failure { kind: FailureKind::Unsupported(error.clone(), cause), line }
}

/// Returns the 1-based line and the specifier of the first import of a module, given its resolved name.
fn find_import<'a>(source: &'a str, name: &str) -> Option<(u32, &'a str)> {
    let is_specifier = |text: &&str| {
        *text == name || text.starts_with('.') && name.ends_with(text.trim_start_matches(['.', '/']))
    };
    let imports =
        (1..).zip(source.lines()).filter(|(_, line)| line.contains("import") || line.contains("from"));
    let mut code = imports.filter(|(_, line)| !line.trim_start().starts_with("//"));
    code.find_map(|(number, line)| Some((number, line.split(['\'', '"']).find(is_specifier)?)))
}

/// Returns whether the source looks like TypeScript from a 1-based line on.
fn has_types(source: &str, first_line: u32) -> bool {
    let is_type = |text: &str| {
        let (word, rest) = text.split_at(text.find(is_separator).unwrap_or(text.len()));
        let is_class = matches!(word.as_bytes(), [b'A'..=b'Z', b'a'..=b'z', ..]);
        (is_class || PRIMITIVE_TYPES.contains(&word)) && !rest.starts_with(['.', '('])
    };
    source.lines().skip((first_line as usize).saturating_sub(1)).any(|line| {
        let code = line.split("//").next().unwrap_or_default().trim_start().trim_start_matches("export ");
        let has_type_after = |mark| code.split(mark).skip(1).map(str::trim_start).any(is_type);
        TYPESCRIPT_STARTS.iter().any(|start| code.starts_with(start))
            || [":", " as ", "<"].into_iter().any(has_type_after)
    })
}
