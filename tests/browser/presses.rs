//! A benchmark of the longest task on the page's main thread after each press. Only the results are asserted.
//!
//! CI makes a few presses of each kind. The exhaustive tier makes all, at default and at large settings, and prints a
//! table for each kind. `FAULTSCOPE_SWEEP_LABS=raft,ring` chooses its labs.

mod editors;
mod timer;

use faultscope_assignment::AssignmentRoute;
use faultscope_lab::schema::{SettingKind, Unit};
use faultscope_lesson::narrator::Script;
use faultscope_sim::RunSpec;

use self::editors::longest_task_in_editors;
use self::timer::{Size, Table, Timer};
use super::assignments::{TOTALS_JS, assignment, completed};
use super::exports::CAPTURE_DOWNLOADS_JS;
use super::harness::is_exhaustive;
use crate::prelude::*;

checks![
    Once(longest_task_in_play),
    Once(longest_task_in_editors),
    Once(longest_task_in_hints),
    Once(longest_task_in_search),
    Once(longest_task_in_grading),
    Once(longest_task_in_exports)
];

/// The time for which the page's clock runs after a move, in milliseconds.
const AFTER_MOVE_MS: u32 = 2_000;
/// The length of a run that is exported, in steps, by [`Size`].
const EXPORTED_STEPS: [u64; 2] = [300, 5_000];
/// The number of moves off a puzzle's solution before a large hint.
const STRAY_MOVES: usize = 6;

/// Returns the labs to measure.
fn labs() -> Vec<&'static Lab> {
    if !is_exhaustive() {
        return vec![raft()];
    }
    let Ok(chosen) = std::env::var("FAULTSCOPE_SWEEP_LABS") else { return LABS.to_vec() };
    chosen.split(',').map(|id| faultscope_catalogue::lab(id).expect(id)).collect()
}

/// Returns the run in which a lab's *Play* starts, but with a seed that no lab uses. In a large one, each count is as high
/// as the schema and the other settings allow.
fn start_of_play(lab: &'static Lab, size: Size) -> Session {
    let script = Script::parse(faultscope_catalogue::narrator_text(lab)).unwrap();
    let variant = lab.opening.parse::<RunSpec>().unwrap().variant;
    let start = script.open_start(lab, &variant, None).unwrap();
    let mut spec = RunSpec { seed: [48_271, 69_621][size as usize], ..start.spec_without_cursor() };
    if size == Size::Large {
        // One setting may limit another, so a second pass raises those that the first could not.
        for setting in start.schema().iter().chain(start.schema()) {
            let (Unit::Count, SettingKind::Number { max, .. }) = (setting.unit, setting.kind) else {
                continue;
            };
            let mut raised = spec.clone();
            raised.settings.retain(|(key, _)| key != setting.key);
            raised.settings.push((setting.key.to_owned(), max.to_string()));
            if Session::at_start(lab, &raised).is_ok() {
                spec = raised;
            }
        }
    }
    let mut session = Session::at_start(lab, &spec).unwrap();
    if script.warm_up(&mut session).is_err() {
        // With traffic, the run may never come to the rest that the warm-up waits for.
        session.advance(start.now_us(), 2_000);
    }
    session
}

/// Opens a run in *Play*.
fn open_play(table: &Table, session: &Session, size: Size) -> Timer {
    let spec = RunSpec { fingerprint: None, ..session.spec_at_cursor() };
    println!("{spec}");
    let mut page = Timer::open(&format!("#{spec}"));
    wait_for_lab(&mut page, session.lab().id);
    page.wait_for(&format!(
        "document.querySelector('.play-panel') && document.querySelector('.app').dataset.step >= {}",
        session.step()
    ));
    table.start(page, session.lab().id, size)
}

/// Presses each button, moves each slider and switch, and undoes as many moves as there were buttons.
fn longest_task_in_play() {
    const BUTTONS: &str = "document.querySelectorAll('.play-panel .direct-controls > button')";
    const SLIDERS: &str = "document.querySelectorAll('.play-panel input[type=range]')";
    const SWITCHES: &str = "document.querySelectorAll('.play-panel .option-buttons')";
    const UNDO: &str = "document.querySelector('.quick-controls .undo:not([aria-disabled])')";
    let mut table = Table::new();
    for lab in labs() {
        for &size in Size::measured() {
            let mut timer = open_play(&table, &start_of_play(lab, size), size);
            let label =
                |timer: &mut Timer, script: String| timer.page.eval(&script).as_str().map(str::to_owned);
            let limit = if is_exhaustive() { usize::MAX } else { 1 };
            let mut moves = 0;
            while moves < limit
                && let Some(name) = label(&mut timer, format!("{BUTTONS}[{moves}]?.textContent"))
            {
                timer.play(&name, &format!("{BUTTONS}[{moves}].click()"), AFTER_MOVE_MS);
                moves += 1;
            }
            let mut undone = 0;
            while undone < moves && timer.page.eval(&format!("Boolean({UNDO})")) == true {
                timer.play("Undo", &format!("{UNDO}.click()"), AFTER_MOVE_MS / 4);
                undone += 1;
            }
            assert!(undone > 0, "{}: no button made a move", lab.id);
            for index in 0..limit {
                let slider = format!("{SLIDERS}[{index}]");
                let Some(name) = label(&mut timer, format!("{slider}?.ariaLabel")) else { break };
                let next = format!("{slider}.value > 0 ? {slider}.value - 1 : 1");
                timer.play(&name, &format!("enter({slider}, {next})"), AFTER_MOVE_MS / 2);
            }
            for index in 0..limit {
                let switch = format!("{SWITCHES}[{index}]");
                let Some(name) = label(&mut timer, format!("{switch}?.ariaLabel")) else { break };
                let press = format!("{switch}.querySelector('[aria-pressed=false]').click()");
                timer.play(&name, &press, AFTER_MOVE_MS / 2);
            }
            table.finish(timer);
        }
    }
    table.print();
}

/// Asks for a move at the start of each lab's first puzzle, and after stray moves in its last.
fn longest_task_in_hints() {
    const MOVE: &str = "[...document.querySelectorAll('.legal-moves button:not([aria-disabled])')].at(-1)";
    const HINT: &str = "document.querySelector('.ask-hint:not([aria-disabled])')";
    let mut table = Table::new();
    for lab in labs() {
        for &size in Size::measured() {
            let puzzle = if size == Size::Large { lab.puzzles.last() } else { lab.puzzles.first() };
            let Some(puzzle) = puzzle else { continue };
            let link = format!("{}/{}", lab.id, puzzle.id);
            let mut page = Timer::open(&format!("#{link}"));
            page.fast_forward_until(HINT);
            let mut timer = table.start(page, &link, size);
            for _ in 0..if size == Size::Large { STRAY_MOVES } else { 0 } {
                timer.play("A move", &format!("{MOVE}?.click()"), AFTER_MOVE_MS / 2);
            }
            // The first hint is a sentence, and the second lights a move or takes some back.
            for _ in 0..2 {
                timer.page.fast_forward_until(HINT);
                timer.press(
                    "Hint",
                    &format!("{HINT}.click()"),
                    "!document.querySelector('[aria-busy=true]')",
                );
            }
            if size == Size::Default {
                timer.page.wait_for("document.querySelector('.legal-moves .lit')");
            }
            table.finish(timer);
        }
    }
    table.print();
}

/// Types short queries a character at a time, and pastes long ones.
fn longest_task_in_search() {
    const TYPED: [&str; 4] =
        ["quorum", "why does raft need a majority", "consistant hashign", "什么是分区容忍性"];
    const PASTED: [(&str, &str); 3] = [
        ("English", "leader election after a partition, two phase commit versus paxos, and vector clocks "),
        ("Typing errors", "linearisabilty replicaton consistancy hartbeat coordinater snapshoot "),
        ("Chinese", "分布式系统在网络分区之后怎样选出新的领导者并且保证日志一致性和两阶段提交的区别"),
    ];
    let mut table = Table::new();
    for &size in Size::measured() {
        let mut page = Timer::open("#search:lease");
        page.wait_for("document.querySelector('.search-result')");
        let mut timer = table.start(page, "search", size);
        let mut enter = |name: &str, query: &str| {
            let is_done = "!document.querySelector('.search-results[aria-busy=true]')";
            timer.press(name, &format!("enter(document.querySelector('#find'), {})", json!(query)), is_done);
            timer.page.eval("document.querySelectorAll('.search-result').length").as_u64().unwrap()
        };
        if size == Size::Large {
            for (name, sentence) in PASTED {
                enter(name, &sentence.repeat(8));
            }
        } else {
            for query in TYPED.iter().take(if is_exhaustive() { usize::MAX } else { 1 }) {
                for (end, _) in query.char_indices().skip(1) {
                    enter(query, &query[..end]);
                }
                assert!(enter(query, query) > 0, "{query}");
            }
        }
        table.finish(timer);
    }
    table.print();
}

fn longest_task_in_grading() {
    let set = assignment(&[
        "skill.raft.votes.2",
        "skill.raft.committed.2",
        "skill.raft.next-leader.2",
        "skill.ring.owner.2",
        "skill.ring.join.2",
        "skill.ring.replicas.2",
        "skill.commit.restart.2",
        "skill.commit.blocked.2",
    ]);
    let mut table = Table::new();
    for &size in Size::measured() {
        let count = if is_exhaustive() { [50, 500][size as usize] } else { 12 };
        let names = Vec::from_iter((0..count).map(|number| format!("Student {number:03}")));
        let files = Vec::from_iter(names.iter().map(|name| completed(&set, name).to_file()));
        let mut page = Timer::open(&format!("#{}", AssignmentRoute::teacher(&set, &[])));
        page.wait_for("document.querySelector('.hand-in-drop')");
        page.eval(CAPTURE_DOWNLOADS_JS);
        page.eval(&format!(
            "window.dataTransfer = new DataTransfer();
            {}.forEach((text, index) => dataTransfer.items.add(new File([text], index + '.json')))",
            json!(files)
        ));
        let mut timer = table.start(page, &format!("{count} hand-ins"), size);
        let drop = "document.querySelector('main')
            .dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }))";
        timer.press(
            "Grade",
            drop,
            &format!("document.querySelector('.grade-table tbody')?.rows.length === {count}"),
        );
        timer.press("CSV", "document.querySelector('.download-csv').click()", "blobs.length === 1");
        assert_eq!(
            timer.page.eval(TOTALS_JS),
            Value::from_iter(names.iter().map(|name| format!("{name} 16")))
        );
        table.finish(timer);
    }
    table.print();
}

/// Exports runs of the three core labs, and the first lesson of each. Encoding takes long, so only one run is encoded.
/// Raft's questions stand for all.
fn longest_task_in_exports() {
    let mut table = Table::new();
    for lab in labs().into_iter().filter(|lab| ["raft", "ring", "commit"].contains(&lab.id)) {
        for &size in Size::measured() {
            let mut session = start_of_play(lab, size);
            session.advance(60_000_000, EXPORTED_STEPS[size as usize]);
            let mut timer = open_play(&table, &session, size);
            open_share(&mut timer);
            let ids = timer.page.eval(
                "[...document.querySelectorAll('.downloads [data-export]')].map(it => it.dataset.export)",
            );
            let ids: Vec<String> = serde_json::from_value(ids).unwrap();
            for id in ids.iter().take(if is_exhaustive() { usize::MAX } else { 2 }) {
                export(&mut timer, id, &format!(".downloads [data-export={id}]"));
            }
            let is_encoded = is_exhaustive() && lab.id == "raft" && size == Size::Default;
            for format in ["gif", "video"].into_iter().filter(|_| is_encoded) {
                export(&mut timer, format, &format!(".downloads [data-format={format}]"));
            }
            table.finish(timer);
        }
        if is_exhaustive() {
            let link = format!("{}/{}", lab.id, lab.lessons[0].id);
            let mut page = Timer::open(&format!("#{link}"));
            wait_for_lesson_text(&mut page);
            let mut timer = table.start(page, &link, Size::Default);
            open_share(&mut timer);
            export(&mut timer, "animation", ".lesson-downloads .animation-downloads [data-export]");
            table.finish(timer);
        }
    }
    for lab in labs().into_iter().filter(|lab| is_exhaustive() && lab.id == "raft") {
        for (size, count) in [(Size::Default, 2), (Size::Large, 100)] {
            let mut page = Timer::open(&format!("#practice:{}/votes", lab.id));
            page.wait_for("document.querySelector('.quiz-export')");
            page.eval(CAPTURE_DOWNLOADS_JS);
            page.eval(&format!("enter(document.querySelector('.quiz-export input'), {count})"));
            let mut timer = table.start(page, &format!("{} quiz", lab.id), size);
            for id in ["worksheet", "key", "moodle"] {
                export(&mut timer, id, &format!(".quiz-export [data-export={id}]"));
            }
            table.finish(timer);
        }
    }
    table.print();
}

fn open_share(timer: &mut Timer) {
    timer.page.eval(CAPTURE_DOWNLOADS_JS);
    timer.press(
        "Share",
        "document.querySelector('.toolbar .share').click()",
        "document.querySelector('.downloads')",
    );
}

/// Presses an export's button, and waits for its file. A large run may be refused instead.
fn export(timer: &mut Timer, name: &str, button: &str) {
    const REFUSAL: &str = "[...document.querySelectorAll('.sharing .error-text')].some(it => it.textContent)";
    let is_refused = if timer.size == Size::Large { REFUSAL } else { "false" };
    // Mediabunny waits for one short timer.
    let is_done = format!(
        "(await harness.advance({}), window.downloadName || {is_refused}) && !document.querySelector('.sharing progress')",
        if name == "video" { 50 } else { 0 }
    );
    timer.press(
        name,
        &format!("window.downloadName = null, document.querySelector('{button}').click()"),
        &is_done,
    );
}
