//! Small WASI programs that speak Maelstrom's protocol, so that tests need no Go compiler.

/// What a module does. A faulty one answers its first message, which is `init`, and fails on the next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Behavior {
    /// Answers any request `X` with `X_ok` and the same fields, and logs `handled a request`.
    Echo,
    /// Like `Echo`, but also logs `tick` when it starts and after every 100 ms without a message.
    Ticker,
    /// Like `Echo`, but also logs the lines of Maelstrom's Go library, and `Sent 3 values`.
    LibraryLog,
    /// Panics like Go, with `assignment to entry in nil map` at `main.go:42`.
    Panic,
    /// Logs `no handler` and exits with status 1.
    Exit,
    /// Exits with status 0.
    Return,
    /// Exits like Maelstrom's Go library when a message from `Send` is answered.
    UnhandledReply,
    /// Prints `hello` on standard output.
    NotJson,
    /// Loops for ever.
    BusyLoop,
    /// Reports a deadlock like Go.
    Deadlock,
    /// Panics like Rust's `thread::spawn`.
    Thread,
    /// Exits like a Go program that cannot open `node.log`.
    OpenFile,
    /// Panics like a Go program that needs a home directory.
    HomeDirectory,
    /// Asks for 2 GiB of memory.
    OutOfMemory,
}

impl Behavior {
    /// Returns the text that `$print` writes, and the instructions that run from the second message on.
    const fn fault(self) -> (&'static str, &'static str) {
        const FATAL: &str = "(call $print (i32.const 2)) (call $exit (i32.const 1))";
        const PANIC: &str = "(call $print (i32.const 2)) (call $exit (i32.const 2))";
        match self {
            Self::Echo | Self::Ticker => ("", ""),
            Self::LibraryLog => (
                "2026/01/01 00:00:00 Received {}\n2026/01/01 00:00:00 Sent {}\n2026/01/01 00:00:00 Sent 3 values\n",
                "(call $print (i32.const 2))",
            ),
            Self::Panic => (
                "panic: assignment to entry in nil map\n\ngoroutine 6 [running]:\nmain.main.func1()\n\t/echo/main.go:42 +0x5\n",
                PANIC,
            ),
            Self::Exit => ("no handler\n", FATAL),
            Self::Return => ("", "(call $exit (i32.const 0))"),
            Self::UnhandledReply => ("No handler for {\"body\":{\"in_reply_to\":0}}\n", FATAL),
            Self::NotJson => ("hello\n", "(call $print (i32.const 1))"),
            Self::BusyLoop => ("", "(loop (br 0))"),
            Self::Deadlock => ("fatal error: all goroutines are asleep - deadlock!\n", PANIC),
            Self::Thread => (
                "thread 'main' panicked at mod.rs:1:1:\nfailed to spawn thread: Unsupported\n",
                "(call $print (i32.const 2)) unreachable",
            ),
            Self::OpenFile => ("open node.log: Bad file number\n", FATAL),
            Self::HomeDirectory => ("panic: $HOME is not defined\n", PANIC),
            Self::OutOfMemory => ("", "(drop (memory.grow (i32.const 32768))) unreachable"),
        }
    }
}

/// Returns a module with the structure of a Go program, which the page accepts.
pub fn go(behavior: Behavior) -> Vec<u8> {
    assemble(behavior, r#"(@custom "go:buildid" (before first) "test")"#)
}

/// Returns a module that only runs natively, like a Rust program.
pub fn plain(behavior: Behavior) -> Vec<u8> {
    assemble(behavior, "")
}

/// Returns a module that logs each input of up to 4 KiB, and answers it with the next of `lines`, while there is one.
///
/// # Panics
/// If a line has a control character.
pub fn scripted(lines: &[String]) -> Vec<u8> {
    let (mut text, mut script) = (String::new(), Vec::new());
    for line in lines {
        let (start, len) = (8_192 + text.len(), line.len() + 1);
        script.push(format!("(call $log) (call $print (i32.const 1) (i32.const {start}) (i32.const {len}))"));
        text.extend([line, "\n"]);
    }
    let source = format!(
        r#"(module
            (import "wasi_snapshot_preview1" "fd_read" (func $read (param i32 i32 i32 i32) (result i32)))
            (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
            (memory (export "memory") 1)
            (data (i32.const 16) "\00\10\00\00\00\10\00\00")
            (data (i32.const 8192) {text:?})
            (func $print (param $fd i32) (param $start i32) (param $len i32)
                (i32.store (i32.const 0) (local.get $start))
                (i32.store (i32.const 4) (local.get $len))
                (drop (call $write (local.get $fd) (i32.const 0) (i32.const 1) (i32.const 8))))
            (func $log
                (drop (call $read (i32.const 0) (i32.const 16) (i32.const 1) (i32.const 8)))
                (call $print (i32.const 2) (i32.const 4096) (i32.load (i32.const 8))))
            (func (export "_start") {} (loop (call $log) (br 0))))"#,
        script.concat()
    );
    wat::parse_str(source).expect("the module should be valid")
}

fn assemble(behavior: Behavior, custom_section: &str) -> Vec<u8> {
    let ((text, fault), server) = (behavior.fault(), include_str!("server.wat"));
    let (len, ticks) = (text.len(), u8::from(behavior == Behavior::Ticker));
    let source = format!(
        "(module {custom_section} {server}
            (global $ticks i32 (i32.const {ticks}))
            (data (i32.const 1024) {text:?})
            (func $print (param $fd i32) (call $write (local.get $fd) (i32.const 1024) (i32.const {len})))
            (func $fault {fault}))"
    );
    wat::parse_str(source).expect("the module should be valid")
}
