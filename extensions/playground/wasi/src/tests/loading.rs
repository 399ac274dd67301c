//! Tests of the files that are refused.

use super::{go, load_on_wasmi};
use crate::MAX_MODULE_BYTES;
use crate::ModuleError::{self, *};

fn error(text: &str) -> Option<ModuleError> {
    load_on_wasmi(&wat::parse_str(text).unwrap()).err()
}

#[test]
fn other_files_are_identified() {
    let cases: [(&[u8], _); _] = [
        (b"\x7fELF\x02", NativeExecutable("Linux")),
        (b"\xcf\xfa\xed\xfe", NativeExecutable("macOS")),
        (b"MZ\x90\0", NativeExecutable("Windows")),
        (b"package main\n", SourceText),
        (b"!<arch>\n__.PKGDEF\0", NoStart),
        (b"", NotWebAssembly),
        (b"PK\x03\x04\0", NotWebAssembly),
        (b"\0asm\x0d\0\x01\0", Component),
        (b"\0asm\x01\0\0\0\x01\x09", Invalid),
        (&vec![0; MAX_MODULE_BYTES + 1], TooLarge),
    ];
    for (bytes, expected) in cases {
        assert_eq!(load_on_wasmi(bytes).err(), Some(expected));
    }
    assert_eq!(error(r#"(func (export "main"))"#), Some(NotWasi));
    assert_eq!(error(r#"(func (export "_initialize"))"#), Some(NoStart));
    assert_eq!(error(r#"(func (export "_start") (param i32))"#), Some(NoStart));
}

#[test]
fn unsupported_modules_are_identified() {
    let unknown = |name: &str| UnknownImport(name.into());
    for (fields, expected) in [
        (r#"(import "gojs" "runtime.wasmExit" (func))"#, GoJs),
        (r#"(import "env" "log" (func))"#, unknown("env.log")),
        (
            r#"(import "wasi_snapshot_preview1" "sock_open" (func))"#,
            unknown("wasi_snapshot_preview1.sock_open"),
        ),
        (r#"(import "wasi_snapshot_preview1" "fd_read" (func))"#, unknown("wasi_snapshot_preview1.fd_read")),
        (r#"(import "wasi" "thread-spawn" (func))"#, Threads),
        (r#"(import "env" "memory" (memory 1 1 shared))"#, Threads),
        ("(memory 1 1 shared)", Threads),
        (r#"(import "env" "log" (func)) (data "Traceback (most recent call last):")"#, Python),
        ("(memory 4097)", TooMuchMemory),
        ("(table 2000000 funcref)", TooMuchMemory),
        ("(table 1 funcref) (func unreachable table.grow drop)", UnsupportedFeature("reference_types")),
        ("(func (drop (v128.const i64x2 0 0)))", UnsupportedFeature("simd")),
        ("(func (return_call 1))", UnsupportedFeature("tail_call")),
        ("(memory 1) (memory 1)", UnsupportedFeature("multi_memory")),
        ("(start 0)", UnsupportedFeature("start_section")),
        (r#"(memory 1) (data (i32.const 65535) "ab")"#, Invalid),
    ] {
        assert_eq!(error(&format!(r#"{fields} (func (export "_start"))"#)), Some(expected), "{fields}");
    }
}

#[test]
fn a_module_cannot_refer_to_its_instrumentation() {
    for code in ["(global.set 0 (i32.const 1))", "(local.set 0 (i32.const 1))", "(drop (call 1))"] {
        assert_eq!(error(&format!(r#"(func (export "_start") {code})"#)), Some(Invalid), "{code}");
    }
}

#[test]
fn a_different_go_runtime_is_refused() {
    assert_eq!(error(&go("")), None);
    for (from, to) in [
        ("(call $fd_read", "(call $poll_oneoff"),
        ("(call $poll_oneoff", "(call $fd_read"),
        ("(call $poll_oneoff", "(global.set $counter (i64.const 0)) (call $poll_oneoff"),
        ("(call $poll_oneoff", "(call $step) (call $poll_oneoff"),
        ("(func $poll (param i32)", "(func $poll (param i64)"),
        ("(elem $step $poll", "(elem $step $poll $poll_oneoff"),
        ("(call $dispatch)", "(call $dispatch) (call $step)"),
        ("(loop", "(block"),
    ] {
        assert_eq!(error(&go("").replace(from, to)), Some(UnexpectedGoRuntime), "{to}");
    }
}

#[test]
fn go_is_recognised_without_a_build_id_and_tinygo_is_not() {
    for (producer, is_go) in [("Go cmd/compile", true), ("TinyGo", false)] {
        let text = go("").replace(r#""go:buildid" "test""#, &format!(r#""producers" "{producer}""#));
        assert_eq!(load_on_wasmi(&wat::parse_str(text).unwrap()).unwrap().is_go(), is_go);
    }
}

#[test]
fn a_damaged_file_is_refused_or_instrumented_correctly() {
    let bytes = wat::parse_str(go("")).unwrap();
    for position in 0..bytes.len() {
        let mut changed = bytes.clone();
        changed[position] ^= 1 << (position % 8);
        for damaged in [&changed, &bytes[..position]] {
            assert!(!matches!(load_on_wasmi(damaged), Err(Engine(_))), "byte {position}");
        }
    }
}
