//! Tests of the host, the limits and snapshots.

use super::{go, load_on_each_engine};
use crate::{Instance, Output, State};

const FUEL: u32 = 200_000;
const IDLE: State = State::Blocked { wake_at_us: None };

/// A step that prints and changes every kind of state, including a new page of memory.
const STATEFUL: &str = "(local $page i32)
    (call $set_timeout (i64.const 5000000)) (call $print_random) (call $print_clock (i32.const 0))
    (call $print64 (global.get $counter)) (global.set $counter (i64.add (global.get $counter) (i64.const 1)))
    (call $print (i32.load (i32.const 65534))) (i32.store (i32.const 65534) (memory.size))
    (call $print (local.tee $page (i32.shl (memory.grow (i32.const 1)) (i32.const 16))))
    (call $print (i32.load (local.get $page))) (i32.store (local.get $page) (i32.const 7))";

/// Runs a module with inputs at the given times, and checks that the engines agree.
fn run(text: &str, inputs: &[(u64, &str)]) -> Vec<Output> {
    let mut results = load_on_each_engine(text).into_iter().map(|module| {
        let mut instance = Instance::new(&module, 1).unwrap();
        inputs.iter().map(|(now_us, stdin)| instance.run(*now_us, stdin.as_bytes(), FUEL)).collect()
    });
    let first = results.next().unwrap();
    results.for_each(|other| assert_eq!(first, other));
    first
}

/// Returns a module that is suspended by re-entry, and the same one suspended by the engine.
fn both_kinds(step: &str) -> [String; 2] {
    [go(step), go(step).replace("go:buildid", "other")]
}

fn printed(output: &Output) -> Vec<u64> {
    output.stdout.as_chunks().0.iter().copied().map(u64::from_le_bytes).collect()
}

fn blocked_until(time_us: u64) -> State {
    State::Blocked { wake_at_us: Some(time_us) }
}

#[test]
fn a_blocking_read_waits_for_input() {
    let echo = "(loop (drop (call $write (i32.const 2) (i32.const 1024) (i32.load (i32.const 8))))
        (call $set_buffer (i32.const 1024) (i32.const 3)) (drop (call $read (i32.const 0))) (br 0))";
    for text in both_kinds(echo) {
        let inputs = [(0, ""), (1, "hello"), (2, ""), (3, "again")];
        for (output, (_, input)) in run(&text, &inputs).into_iter().zip(inputs) {
            assert_eq!((output.stderr, output.state), (input.into(), IDLE));
        }
    }
}

#[test]
fn a_non_blocking_read_fails_until_input_ends_the_poll() {
    let step = "(drop (call $set_flags (i32.const 0) (i32.const 4)))
        (drop (call $fd_fdstat_get (i32.const 0) (i32.const 512))) (call $print (i32.load16_u (i32.const 514)))
        (call $set_buffer (i32.const 1024) (i32.const 9)) (call $print (call $read (i32.const 0)))";
    for text in both_kinds(step) {
        let outputs = run(&text, &[(0, ""), (5, ""), (9, "x")]);
        assert_eq!(outputs.iter().map(printed).collect::<Vec<_>>(), [vec![4, 6], vec![], vec![4, 0]]);
    }
}

#[test]
fn a_timeout_keeps_its_deadline_when_woken_early() {
    for text in both_kinds("(call $set_timeout (i64.const 4999001))") {
        let outputs = run(&text, &[(100, ""), (5_099, ""), (5_100, "")]);
        let states: Vec<_> = outputs.iter().map(|output| output.state).collect();
        assert_eq!(states, [5_100, 5_100, 10_100].map(blocked_until));
    }
    let absolute = go("(call $set_timeout (i64.const 3000000000)) (i32.store (i32.const 152) (i32.const 1))");
    assert_eq!(run(&absolute, &[(100, "")])[0].state, blocked_until(2_000_000));
}

#[test]
fn only_go_skips_the_sleep_before_a_panic() {
    let step = "(i32.store (i32.const 72) (i32.const 0)) (i64.store (i32.const 88) (i64.const 1000000))
        (drop (call $poll (i32.const 0))) (call $proc_exit (i32.const 2))";
    let states = both_kinds(step).map(|text| run(&text, &[(0, "")])[0].state);
    assert_eq!(states, [State::Exited(2), blocked_until(1_000)]);
}

#[test]
fn clocks_follow_virtual_time_and_randomness_follows_the_seed() {
    let step = "(call $print_clock (i32.const 1)) (call $print_clock (i32.const 1))
        (call $print_clock (i32.const 0)) (call $print_random)";
    for module in load_on_each_engine(&go(step)) {
        let [first, same, other] =
            [1, 1, 2].map(|seed| printed(&Instance::new(&module, seed).unwrap().run(7_000, b"", FUEL)));
        assert_eq!(first, same);
        assert_eq!(first[..2], [1_007_001_000, 1_007_002_000]);
        assert_eq!(first[2] / 1_000_000, 1_767_225_600_007);
        assert!(first[2] != other[2] && first[3] != other[3]);
    }
}

#[test]
fn setting_the_wall_clock_back_leaves_the_monotonic_clock() {
    let step = "(call $print_clock (i32.const 1)) (call $print_clock (i32.const 0))";
    for module in load_on_each_engine(&go(step)) {
        let mut instance = Instance::new(&module, 1).unwrap();
        instance.shift_wall_clock(-86_400_000_000);
        let times = printed(&instance.run(7_000, b"", FUEL));
        assert_eq!((times[0], times[1] / 1_000_000), (1_007_001_000, 1_767_139_200_007));
    }
}

#[test]
fn bad_arguments_and_missing_features_give_error_numbers() {
    let cases = [
        ("$write (i32.const 1) (i32.const 131071) (i32.const 2)", 21),
        ("$write (i32.const 1) (i32.const -1) (i32.const -1)", 21),
        ("$write (i32.const 3) (i32.const 0) (i32.const 1)", 8),
        ("$fd_write (i32.const 1) (i32.const 0) (i32.const -1) (i32.const 8)", 28),
        ("$random_get (i32.const 131071) (i32.const 1)", 0),
        ("$random_get (i32.const 1) (i32.const -1)", 21),
        ("$clock_time_get (i32.const 0) (i64.const 0) (i32.const -4)", 21),
        ("$clock_time_get (i32.const 9) (i64.const 0) (i32.const 0)", 28),
        ("$fd_prestat_get (i32.const 3) (i32.const 0)", 8),
        ("$fd_seek (i32.const 0) (i64.const 0) (i32.const 0) (i32.const 0)", 52),
    ];
    let step = cases.map(|(call, _)| format!("(call $print (call {call}))")).concat();
    assert_eq!(printed(&run(&go(&step), &[(0, "")])[0]), cases.map(|(_, errno)| errno));
}

#[test]
fn each_limit_ends_a_program_at_the_same_point_on_every_engine() {
    let repeat = |count: u32, code: &str| {
        format!(
            "(local i32) (loop {code}
               (br_if 0 (i32.ne (i32.const {count}) (local.tee 0 (i32.add (local.get 0) (i32.const 1))))))"
        )
    };
    let cases: [(&str, _); _] = [
        (&repeat(FUEL - 100, ""), IDLE),
        (&repeat(FUEL, ""), State::OutOfFuel),
        ("(call $recurse (i32.const 15))", IDLE),
        ("(call $recurse (i32.const 18))", State::OutOfFuel),
        (&repeat(200, "(memory.fill (i32.const 65536) (i32.const 0) (i32.const 65536))"), State::OutOfFuel),
        (&repeat(200, "(memory.copy (i32.const 65536) (i32.const 0) (i32.const 65536))"), State::OutOfFuel),
        (&repeat(200, "(drop (call $random_get (i32.const 65536) (i32.const 65536)))"), State::OutOfFuel),
        (&repeat(FUEL, "(drop (call $sched_yield))"), State::Spinning),
        (
            &repeat(129, "(drop (call $write (i32.const 1) (i32.const 0) (i32.const 65536)))"),
            State::TooMuchOutput,
        ),
        ("(call $step)", State::StackOverflow),
        ("(drop (memory.grow (i32.const 4095)))", State::OutOfMemory),
        ("(drop (memory.grow (i32.const -1)))", State::OutOfMemory),
        ("(drop (i32.load (i32.const 131072)))", State::Trapped),
        ("unreachable", State::Trapped),
        ("(call $proc_exit (i32.const 3))", State::Exited(3)),
    ];
    for (step, state) in cases {
        for text in both_kinds(step) {
            let outputs = run(&text, &[(0, ""), (1, "")]);
            assert_eq!([outputs[0].state, outputs[1].state], [state; 2], "{step}");
        }
    }
    assert_eq!(run(r#"(func (export "_start"))"#, &[(0, "")])[0].state, State::Exited(0));
}

/// Wakes a [`STATEFUL`] program for the given steps.
fn steps(instance: &mut Instance, numbers: std::ops::Range<u64>) -> Vec<Output> {
    numbers.map(|number| instance.run(number * 10_000, b"", FUEL)).collect()
}

#[test]
fn a_restarted_instance_equals_a_new_one() {
    for module in both_kinds(STATEFUL).iter().flat_map(|text| load_on_each_engine(text)) {
        let mut used = Instance::new(&module, 1).unwrap();
        steps(&mut used, 0..3);
        assert_eq!(used.snapshot().is_some(), module.is_go());
        assert_eq!(used.run(90_000, b"unread", 5).state, State::OutOfFuel);
        used.restart(2).unwrap();
        let outputs = steps(&mut used, 0..4);
        assert_eq!(printed(&outputs[0])[2..], [1 << 32, u32::from_le_bytes(*b"data").into(), 2 << 16, 0]);
        assert_eq!(outputs, steps(&mut Instance::new(&module, 2).unwrap(), 0..4));
    }
}

#[test]
fn a_snapshot_continues_equally_in_a_smaller_or_larger_memory_on_any_engine() {
    let modules = load_on_each_engine(&go(STATEFUL));
    let mut original = Instance::new(&modules[0], 1).unwrap();
    steps(&mut original, 0..2);
    let snapshot = original.snapshot().unwrap();
    let expected = steps(&mut original, 2..5);
    for module in &modules {
        let mut instance = Instance::new(module, 9).unwrap();
        for _ in 0..2 {
            instance.restore(&snapshot).unwrap();
            assert_eq!(steps(&mut instance, 2..5), expected);
        }
    }
}

#[cfg(feature = "wasmtime")]
#[test]
fn a_running_program_moves_to_compiled_code() {
    let modules = load_on_each_engine(&go(STATEFUL));
    let mut instance = Instance::new(&modules[0], 1).unwrap();
    let mut outputs = steps(&mut instance, 0..2);
    assert!(!instance.was_compiled);
    modules[0].code.compiled.get_or_init(|| modules[1].code.compiled.wait().clone());
    outputs.extend(steps(&mut instance, 2..4));
    assert!(instance.was_compiled);
    assert_eq!(outputs, steps(&mut Instance::new(&modules[1], 1).unwrap(), 0..4));
}
