//! Tests which files the command replaces, and how it reads those that an editor has saved.

use std::fs;
use std::path::PathBuf;
use std::process::Output;

use tempfile::TempDir;

use super::{command, utf8};

const PAGE: &str = "```faultscope\nlab raft\ncontrol crash-leader\n```\n";
const RECORD: &str = ".faultscope-output";

/// The current directory of some commands.
struct Folder(TempDir);

impl Folder {
    fn new() -> Self {
        Self(TempDir::new().expect("a temporary folder"))
    }

    fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    fn write(&self, name: &str, content: impl AsRef<[u8]>) {
        fs::write(self.path(name), content).expect("a writable file");
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).expect("a text file")
    }

    fn invoke(&self, line: &str) -> Output {
        command(&Vec::from_iter(line.split(' '))).current_dir(&self.0).output().expect("the command runs")
    }

    /// Asserts that a command succeeds with nothing on stderr, and returns its stdout.
    fn run(&self, line: &str) -> String {
        let output = self.invoke(line);
        assert_eq!((output.status.code(), utf8(&output.stderr).as_str()), (Some(0), ""), "{line}");
        utf8(&output.stdout)
    }

    /// Asserts that a command gives the reason why it leaves the file `name` as it is.
    fn assert_spares(&self, name: &str, line: &str, reason: &str) {
        let before = fs::read(self.path(name)).expect("a file");
        let output = self.invoke(line);
        let error = utf8(&output.stderr);
        assert_eq!(output.status.code(), Some(2), "{line}: {error}");
        assert!(error.contains(name) && error.contains(reason), "{line}: {error}");
        assert_eq!(fs::read(self.path(name)).expect("a file"), before, "{line}");
    }
}

/// Returns a command of each kind that writes the file `out`, with a seed or another number.
fn writers(number: u8) -> Vec<String> {
    let mut lines = vec![
        format!("run raft --seed {number} --format run --output out"),
        format!("run raft --seed {number} --until 1s --format events --output out"),
        format!("lesson raft/first-election --format svg --step {number} --output out"),
    ];
    if cfg!(feature = "histories") {
        lines.push(format!("history raft --run --seed {number} --until 2s --svg out"));
    }
    lines
}

#[test]
fn result_replaces_an_earlier_result_but_not_a_changed_one() {
    for (first, second) in writers(1).iter().zip(&writers(2)) {
        let folder = Folder::new();
        folder.run(first);
        let earlier = folder.read("out");
        // Git converts line ends on Windows.
        for name in ["out", RECORD] {
            folder.write(name, folder.read(name).replace('\n', "\r\n"));
        }
        folder.run(second);
        assert_ne!(folder.read("out"), earlier, "{second}");
        folder.write("out", folder.read("out").replacen('a', "b", 1));
        folder.assert_spares("out", first, "has changed since");
    }
}

#[test]
fn result_never_replaces_a_users_file() {
    let folder = Folder::new();
    let poster = folder.run("run raft --format svg");
    let logo = "<svg xmlns=\"http://www.w3.org/2000/svg\" role=\"img\">\n</svg>\n";
    let gif = b"GIF89a\x01\0\x01\0\x80\0\0\0\0\0\xff\xff\xff!\xf9\x04\x01\0\0\0\0;";
    for content in [b"Notes", logo.as_bytes(), gif, b"{\"score\": 1}", format!("{poster}\nText").as_bytes()] {
        folder.write("out", content);
        for line in writers(1) {
            folder.assert_spares("out", &line, "not a recorded result");
        }
    }
    assert!(!folder.path(RECORD).exists());
}

#[test]
fn result_never_replaces_an_input() {
    let folder = Folder::new();
    folder.write("page.md", PAGE);
    folder.write("linking.md", "```faultscope\nlesson-src a.lesson\n```\n");
    folder.write("a.lesson", "run raft:basic\nstep\n  text: Five servers.\n");
    folder.run("run raft --format run --output a.run");
    fs::hard_link(folder.path("a.run"), folder.path("link.run")).unwrap();
    for (name, line) in [
        ("page.md", "lesson page.md --format svg --output ./page.md"),
        ("a.lesson", "lesson linking.md --format svg --output a.lesson"),
        ("a.run", "run a.run --format svg --output a.run"),
        ("a.run", "run link.run --format svg --output a.run"),
    ] {
        folder.assert_spares(name, line, "is an input");
    }
    if cfg!(feature = "histories") {
        folder.run("run raft --until 2s --format history --output a.jsonl");
        folder.assert_spares("a.jsonl", "history a.jsonl --svg a.jsonl", "is an input");
    }
    let mut piped = command(&["run", "-", "--output", "a.run"]);
    piped.current_dir(&folder.0).stdin(fs::File::open(folder.path("a.run")).unwrap());
    assert!(utf8(&piped.output().unwrap().stderr).contains("is an input"));
}

#[test]
fn file_without_a_record_is_replaced_if_nothing_is_lost() {
    let link = "run raft --format link";
    // The start of a GIF of 800 by 600 pixels, as the command writes it.
    let gif = b"GIF89a\x20\x03\x58\x02\x80\0\0\0\0\0\0\0\0!\xff\x0bNETSCAPE2.0\x03\x01\0\0\0!\xf9\x04";
    let printed = [link, "run ring --format svg", "run ring --until 50ms --format animation"]
        .map(|line| Folder::new().run(line).into_bytes());
    for content in printed.into_iter().chain([Vec::new(), gif.to_vec()]) {
        let folder = Folder::new();
        folder.write("out", content);
        folder.run(&format!("{link} --output out"));
        assert_eq!(folder.read("out"), folder.run(link));
    }
}

#[test]
fn commands_that_run_at_once_all_record_their_results() {
    let folder = Folder::new();
    for seed in [1, 2] {
        std::thread::scope(|scope| {
            for name in 0..8 {
                let line = format!("run raft --seed {seed} --format link --output {name}.run");
                let folder = &folder;
                scope.spawn(move || folder.run(&line));
            }
        });
    }
    assert_eq!(folder.read(RECORD).lines().count(), 8);
}

#[test]
#[cfg(unix)]
fn result_can_go_to_a_pipe() {
    let folder = Folder::new();
    assert_eq!(
        folder.run("run raft --format link --output /dev/stdout"),
        folder.run("run raft --format link")
    );
}

#[test]
fn stills_replace_only_their_own_files() {
    let still = |name: &str| format!("faultscope-stills/{name}");
    let (wide, narrow) = (still("3406167988.wide.en.svg"), still("3406167988.narrow.en.svg"));
    for has_record in [true, false] {
        let folder = Folder::new();
        folder.write("page.md", PAGE);
        folder.run("stills .");
        if !has_record {
            fs::remove_file(folder.path(&still(RECORD))).unwrap();
        }
        folder.run(&format!("run raft --format svg --output {}", still("poster.svg")));
        let own = [still("README.txt"), still("1.wide.en.svg"), wide.clone()];
        for name in &own {
            folder.write(name, "mine");
        }
        let repeated = folder.invoke("stills .");
        assert!(repeated.status.success() && utf8(&repeated.stderr).contains("3406167988.wide.en.svg"));

        folder.write("page.md", PAGE.replace("raft\ncontrol crash-leader", "ring"));
        folder.run("stills .");
        assert_eq!(own.map(|name| folder.read(&name)), ["mine"; 3]);
        assert!(folder.path(&still("poster.svg")).exists() && !folder.path(&narrow).exists());
    }
}

#[test]
fn byte_order_mark_changes_nothing() {
    let mut cases = vec![
        ("page.md", PAGE, "lesson page.md"),
        ("page.md", PAGE, "stills ."),
        ("page.rst", ".. code-block:: faultscope\n\n   lab raft\n", "lesson page.rst"),
        ("a.lesson", "run raft:basic\nstep\n  text: Five servers.\n", "lesson a.lesson --format link"),
        ("actions.txt", "@1000 crash.n2\n", "run raft --script actions.txt --format link"),
        ("a.run", "raft:basic;r1;s7\n", "run a.run --format link"),
    ];
    if cfg!(feature = "playground") {
        cases.push(("a.js", "process.stdin.resume();\n", "run playground --node a.js --format link"));
    }
    for (name, text, line) in cases {
        let [plain, marked] = [text.to_owned(), format!("\u{feff}{text}")].map(|content| {
            let folder = Folder::new();
            folder.write(name, content);
            folder.run(line)
        });
        assert_eq!(marked, plain, "{line}");
    }
}
