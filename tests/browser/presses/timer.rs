//! Finds the longest task after each press in a trace of the page.
//!
//! Times are the thread's own CPU time, so other load on the machine matters little. It does shorten work that is sliced by
//! the real clock.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

use crate::harness::is_exhaustive;
use crate::onboarding::FIRST_VISIT_JS;
use crate::prelude::*;

/// Chromium records only one trace at a time.
static TRACING: Mutex<()> = Mutex::new(());

/// A script with the functions that make a press and mark its beginning and end in the trace.
const PRESS_JS: &str = "{
    const nextTask = () => new Promise((resolve) => {
        const { port1, port2 } = new MessageChannel();
        port1.onmessage = () => resolve(port1.close());
        port2.postMessage(null);
    });
    // The app's work that has yielded to the browser.
    let waiting = 0, hostNextTask;
    const finishWork = async () => {
        do await nextTask(); while (waiting > 0);
    };
    window.enter = (field, text) => {
        field.value = text;
        field.dispatchEvent(new Event(field.options ? 'change' : 'input', { bubbles: true }));
    };
    window.beginPress = async (press) => {
        hostNextTask ??= faultscopeHost.nextTask;
        faultscopeHost.nextTask = () => (waiting++, hostNextTask().finally(() => waiting--));
        await nextTask();
        performance.mark('press');
        press();
        await finishWork();
    };
    window.endPress = async (durationMs) => {
        // The harness would run all frames in one task.
        for (const endMs = harness.now() + durationMs; harness.now() < endMs;) {
            await harness.advance(1);
            await finishWork();
        }
        await harness.settle();
        await finishWork();
        performance.mark('rest');
    };
}";

/// How much a press has to deal with.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Size {
    Default,
    Large,
}

impl Size {
    /// Returns the sizes of the current tier.
    pub(super) fn measured() -> &'static [Self] {
        if is_exhaustive() { &[Self::Default, Self::Large] } else { &[Self::Default] }
    }

    /// Returns the target for the longest task, in microseconds.
    const fn target_us(self) -> u64 {
        match self {
            Self::Default => 17_000,
            Self::Large => 50_000,
        }
    }
}

/// A page that is being traced.
pub(super) struct Timer {
    pub(super) page: Page,
    pub(super) size: Size,
    subject: String,
    /// The name of each press so far.
    presses: Vec<String>,
}

impl Timer {
    /// Opens a page for [`Table::start`], as a first-time visitor on a laptop.
    pub(super) fn open(fragment: &str) -> Page {
        let view = View { height: 720, ..View::DESKTOP };
        Page::open_with_script(fragment, view, &format!("{FIRST_VISIT_JS}\n{PRESS_JS}"))
    }

    /// Measures from `script` until `condition` holds.
    pub(super) fn press(&mut self, name: &str, script: &str, condition: &str) {
        self.measure(name, script, condition, 0);
    }

    /// Measures from `script` until the page's clock has run for `duration_ms`.
    pub(super) fn play(&mut self, name: &str, script: &str, duration_ms: u32) {
        self.measure(name, script, "true", duration_ms);
    }

    fn measure(&mut self, name: &str, script: &str, condition: &str, duration_ms: u32) {
        self.presses.push(name.to_owned());
        self.page.eval(&format!("beginPress(() => {{ {script} }})"));
        self.page.wait_for(condition);
        self.page.eval(&format!("endPress({duration_ms})"));
    }
}

/// The longest task of each press, in microseconds, by subject, size and name.
pub(super) struct Table {
    longest_us: BTreeMap<(String, Size, String), u64>,
    _tracing: MutexGuard<'static, ()>,
}

impl Table {
    /// Waits until no other table is being measured.
    pub(super) fn new() -> Self {
        Self { longest_us: BTreeMap::new(), _tracing: TRACING.lock().unwrap_or_else(PoisonError::into_inner) }
    }

    /// Starts to trace a page from [`Timer::open`].
    #[expect(clippy::unused_self, reason = "only the holder of a table may trace")]
    pub(super) fn start(&self, mut page: Page, subject: &str, size: Size) -> Timer {
        page.settle();
        page.start_trace(&["blink.user_timing", "disabled-by-default-devtools.timeline"]);
        Timer { page, size, subject: subject.to_owned(), presses: Vec::new() }
    }

    /// Adds a page's presses, and closes it.
    pub(super) fn finish(&mut self, timer: Timer) {
        let Timer { mut page, size, subject, presses } = timer;
        let longest_us = longest_tasks_us(&page.end_trace());
        assert_eq!(longest_us.len(), presses.len(), "{subject}: the trace should have every press");
        for (name, task_us) in presses.into_iter().zip(longest_us) {
            let known_us = self.longest_us.entry((subject.clone(), size, name)).or_default();
            *known_us = task_us.max(*known_us);
        }
        page.finish();
    }

    /// Prints the presses of each size, starting with the worst.
    pub(super) fn print(self) {
        let mut rows = Vec::from_iter(&self.longest_us);
        rows.sort_by_key(|&((_, size, _), task_us)| (*size, Reverse(*task_us)));
        for rows in rows.chunk_by(|(one, _), (other, _)| one.1 == other.1) {
            let size = rows[0].0.1;
            let over = rows.iter().filter(|(_, task_us)| **task_us > size.target_us()).count();
            let target_ms = size.target_us() / 1_000;
            println!("\n{size:?}: {over} of {} presses have a task of over {target_ms} ms", rows.len());
            for ((subject, _, name), task_us) in rows {
                println!("{:>8.1} ms  {subject:<24} {name}", **task_us as f64 / 1e3);
            }
        }
    }
}

/// Returns the CPU time of the longest task from each `press` mark to the next `rest` mark, in microseconds.
fn longest_tasks_us(events: &[Value]) -> Vec<u64> {
    let number = |event: &Value, field: &str| event[field].as_u64().unwrap_or_default();
    let named = |name: &str| {
        let mut named = Vec::from_iter(events.iter().filter(|event| event["name"] == name));
        named.sort_by_key(|event| number(event, "ts"));
        named
    };
    let tasks = named("RunTask");
    let longest = |(press, rest): (&Value, &Value)| {
        let on_thread =
            tasks.iter().filter(|task| task["pid"] == press["pid"] && task["tid"] == press["tid"]);
        let within = on_thread.filter(|task| {
            let start_us = number(task, "ts");
            start_us + number(task, "dur") >= number(press, "ts") && start_us <= number(rest, "ts")
        });
        within.map(|task| number(task, "tdur")).max().expect("a press should have a task")
    };
    named("press").into_iter().zip(named("rest")).map(longest).collect()
}
