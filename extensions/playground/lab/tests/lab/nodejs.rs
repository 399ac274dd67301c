//! Tests Maelstrom programs for Node.js.

use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::Lang;
use faultscope_program_check::{CheckPlan, FaultLevel, describe_failure};
use faultscope_sandbox::{BootParams, Effect, Event, Process, Program, WAKE_TIMER};
use faultscope_testing::by_tier;
use lab_playground::LAB;

use super::conventions::find;
use super::spec;

const BROADCAST: &str = include_str!("nodejs/broadcast.cjs");

fn boot(source: &str, seed: u32) -> Process {
    let node_ids = &["n0".to_owned()];
    Program::new(source).boot(0, &BootParams { id: "n0", node_ids, stored: None, seed, retained_bytes: 0 })
}

fn logs(process: &Process) -> Vec<String> {
    let text = |effect: &Effect| if let Effect::Log(line) = effect { Some(line.to_string()) } else { None };
    process.effects().iter().filter_map(text).collect()
}

fn open(id: &str, source: &str) -> Session {
    Session::at_start(&LAB, &spec(id, source)).expect("the run should open")
}

#[test]
fn programs_log_what_they_do_in_nodejs() {
    for (source, expected) in [
        (include_str!("nodejs/event-loop.cjs"), include_str!("nodejs/event-loop.txt")),
        (include_str!("nodejs/bytes.cjs"), include_str!("nodejs/bytes.txt")),
        (include_str!("nodejs/library.mjs"), include_str!("nodejs/library.txt")),
    ] {
        let (mut process, mut now_us) = (boot(source, 1), 0);
        let mut lines = logs(&process);
        while let Some(&Effect::SetTimer(_, after_us @ ..1_000_000)) = process.effects().last() {
            now_us += after_us;
            process = process.handle(now_us, &Event::Timer(WAKE_TIMER));
            lines.extend(logs(&process));
        }
        assert_eq!(lines, Vec::from_iter(expected.lines()), "{:?}", process.failure());
        assert_eq!(process.failure().unwrap().to_string(), "exit status 3");
    }
}

#[test]
fn every_way_of_reading_gets_each_line() {
    let answer = r"function answer(line) {
        const { src, dest, body } = JSON.parse(line);
        process.stdout.write(JSON.stringify({ src: dest, dest: src, body }));
        console.log();
    }";
    for reader in [
        "require('readline').createInterface(process.stdin, process.stdout).on('line', answer)",
        "import * as rl from 'node:readline'; for await (const line of rl.createInterface(process.stdin)) answer(line)",
        "import { createInterface } from 'readline/promises'; import { stdin as input } from 'process';
        for (const lines = createInterface({ input });;) answer(await lines.question(''))",
        "const lines = require('readline').createInterface(process.stdin);
        (async () => { for (;;) answer((await lines[Symbol.asyncIterator]().next()).value); })()",
        "process.stdin.on('data', (bytes) => answer(bytes.subarray(0, bytes.indexOf(10))))",
        "process.stdin.setEncoding('utf8').on('data', (text) => answer(text.trim()))",
        "process.stdin.on('readable', () => { for (let it; it = process.stdin.read(5);) answer(it + process.stdin.read()); })",
        "process.openStdin().on('data', answer)",
        "process.stdin.pipe({ write: answer })",
        "require('fs').createReadStream('/dev/stdin', 'utf8').on('data', (text) => answer(text.trim()))",
        "export const onMessage = answer; process.stdin.on('data', onMessage)",
        "for await (const bytes of process.stdin) answer(bytes)",
        "process.stdin.map(String).filter(Boolean).on('data', answer)",
        "process.stdin.compose(async (chunks) => { for await (const it of chunks) answer(it); })",
        "process.stdin.forEach((it) => new Promise(() => answer(it)), { concurrency: 3 })",
        "require('readline').createInterface(process.stdin.flatMap(String)).on('line', answer)",
        "const next = () => require('fs').read(0, (_, count, it) => next(answer(it.slice(0, count)))); next()",
    ] {
        let mut process = boot(&format!("{reader};\n{answer}"), 1);
        for sent in [r#"{"echo":"节点]"}"#, "{}"] {
            assert_eq!(process.failure(), None, "{reader}");
            process = process.handle(10, &Event::Message { src: "c1", body: sent });
            let is_echo = matches!(process.effects(), [Effect::Send { body, .. }] if &**body == sent);
            assert!(is_echo, "{reader}: {:?}", process.failure());
        }
    }
}

/// The expected lines are those of Node.js 20, given a message every 50 ms.
#[test]
fn programs_read_as_they_do_in_nodejs() {
    let (source, expected) = (include_str!("nodejs/streams.mjs"), include_str!("nodejs/streams.txt"));
    let mut process = boot(source, 1);
    let mut lines = logs(&process);
    for number in 1..50 {
        let body = &format!(r#"{{"text":"节{number}"}}"#);
        if number == 9 {
            // The live interpreter leaves this state, so it must be rebuilt.
            let _branch = process.handle(number * 50_000, &Event::Message { src: "c2", body });
        }
        process = process.handle(number * 50_000, &Event::Message { src: "c1", body });
        lines.extend(logs(&process));
        if process.failure().is_some() {
            break;
        }
    }
    assert_eq!(lines, Vec::from_iter(expected.lines()), "{:?}", process.failure());
    assert_eq!(process.failure().unwrap().to_string(), "exit status 3");
}

#[test]
fn blocking_call_is_an_error_that_recommends_readline_and_timers() {
    for (source, name) in [
        ("\nrequire('fs').readSync(0, Buffer.alloc(1));", "“fs.readSync”"),
        ("import { readSync } from 'node:fs';\nreadSync(0, Buffer.alloc(1));", "“fs.readSync”"),
        (
            "process.stdin;\nAtomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 9);",
            "“Atomics.wait”",
        ),
    ] {
        let shrunk = find(&open("echo", source), FaultLevel::None, 1).expect(source).shrink();
        for lang in Lang::ALL {
            let message = describe_failure(&LAB, "no-errors", &shrunk, lang);
            for expected in [name, "readline", "setTimeout", "(node.js:2)"] {
                assert!(message.contains(expected), "{source}: {message}");
            }
        }
    }
}

#[test]
fn input_waits_for_its_reader_and_replays_equally() {
    let source =
        "setTimeout(() => process.stdin.on('data', () => console.error(Math.random(), Date.now())), 5)";
    let [first, other] =
        [1, 2].map(|seed| boot(source, seed).handle(10, &Event::Message { src: "c1", body: "{}" }));
    let wake = |process: &Process| logs(&process.handle(6_000, &Event::Timer(WAKE_TIMER)));
    // The live interpreter leaves this state, so it must be rebuilt.
    let _branch = first.handle(9_000, &Event::Timer(WAKE_TIMER));
    assert_eq!(wake(&first), wake(&boot(source, 1).handle(10, &Event::Message { src: "c1", body: "{}" })));
    assert_ne!(wake(&first), wake(&other));
    assert!(wake(&first)[0].ends_with(" 1767225600006"));
}

#[test]
fn programs_with_handlers_are_told_from_those_for_nodejs() {
    for (source, is_nodejs) in [
        ("function onMessage() {}\n// Not process.stdin.", false),
        ("#!/usr/bin/env node\nexport async function onMessage() { require(stdin); }", false),
        ("const a = () => 'stdin';export{\n  b as init,\n  a as onMessage\n};", false),
        ("import a from './a.js'; export const onMessage = a;", false),
        ("// export function onMessage() {}\nprocess.stdin.resume();", true),
        ("exports.onMessage = () => process.stdin;", true),
        ("export class Server { onMessage() { process.stdin; } }", true),
        ("import{stdin}from'process';export function onMessage() {}", true),
    ] {
        assert_eq!(Program::new(source).uses_stdio(), is_nodejs, "{source}");
    }
}

#[test]
fn errors_have_their_line_and_say_what_to_do() {
    let bundle = "--bundle --platform=node --outfile=solution.js";
    let bundle_handlers = "--bundle --format=esm --outfile=solution.js";
    for (source, line, expected) in [
        ("require('os');\ninterface Body { id: number }", Some(2), bundle),
        ("import a from './a';\nconst b = new Set<number>();", Some(2), bundle),
        ("\nexport function onMessage(node: Server) {}", Some(2), bundle_handlers),
        ("#!/bin/node\nrequire('./node');", Some(2), bundle),
        ("import 'readline';\nimport a from './readline';", Some(2), "“./readline”"),
        ("\nimport { v4 } from \"uuid\";", Some(2), bundle),
        ("import './a.js'; export function onMessage() {}", Some(1), bundle_handlers),
        ("require('./a.js'); export function onMessage() {}", Some(1), bundle_handlers),
        ("require('crypto'); export function onMessage() {}", Some(1), "console.error"),
        ("\nrequire('net');", Some(2), "process.stdin"),
        ("\nimport { readFileSync } from 'fs';", Some(2), "“fs.readFileSync”"),
        ("const fs = require('fs');\nfs.appendFileSync('log', '');", Some(2), "“fs.appendFileSync”"),
        ("process.stdin; process.cwd();", Some(1), "“process.cwd”"),
        ("process.stdin; Buffer.alloc(2).swap16();", Some(1), "“Buffer.swap16”"),
        ("require('fs').openSync('log');", Some(1), "“fs.openSync”"),
        ("process.stdin;\nnew Set<number>([1]);", Some(2), bundle),
        ("process.stdin.resume(); process.stdout.end().write('a');", Some(1), "write after end"),
        ("Deno.stdin.readable;", Some(1), "“Deno”"),
        ("const interface = process.stdin;\n\nlet a = ;", Some(3), "SyntaxError"),
        ("process.stdin;\n}\n\na();", Some(2), "SyntaxError"),
        (
            "#!/bin/node\nimport 'os';\nawait new Promise(setTimeout);\nmissing();",
            Some(4),
            "missing is not defined",
        ),
        ("process.stdin.on('data', async () => {\nJSON.parse('{');\n});", Some(2), "SyntaxError"),
        ("process.stdin.on('data', () => {\nprocess.exit(77);\n});", Some(2), "77"),
        ("process.stdin.on('data', () => console.log({ a: 1 }));", None, "console.error"),
        ("process.stdin.resume();", None, "init_ok"),
        ("require('readline');", None, " 0"),
    ] {
        let shrunk = find(&open("echo", source), FaultLevel::None, 1).expect(source).shrink();
        for lang in Lang::ALL {
            let message = describe_failure(&LAB, "no-errors", &shrunk, lang);
            assert!(message.contains(expected), "{source}: {message}");
            assert!(
                line.is_none_or(|line| message.contains(&format!("(node.js:{line})"))),
                "{source}: {message}"
            );
            assert!(expected != "SyntaxError" || !message.contains("TypeScript"), "{source}: {message}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn endless_work_is_stopped() {
    let loops = ["for (;;);", "const f = () => process.nextTick(f); f();", "for (;;) await 0;"];
    for endless in &loops[..by_tier(1, loops.len())] {
        let process =
            boot(&format!("process.on('uncaughtException', () => {{}}).stdin.resume(); {endless}"), 1);
        assert!(process.failure().unwrap().to_string().contains("infinite loop"), "{endless}");
    }
}

#[test]
fn broadcast_is_checked_under_maelstroms_conventions() {
    let session = open("broadcast", BROADCAST);
    assert!(CheckPlan::new(session.variant(), session.settings()).is_finite && session.renumbers_servers());
    assert!(find(&session, FaultLevel::Partitions, 1).is_none());
    let sends_once = BROADCAST.replace("while (unacknowledged.has(msg_id))", "while (false)");
    let violation = find(&open("broadcast", &sends_once), FaultLevel::Partitions, 8);
    assert_eq!(violation.unwrap().property_id(), "delivered");
}
