//! End-to-end tests of the CLI's output and exit codes. Most pick their labs from the catalogue rather than
//! naming a protocol.

#[path = "command/addresses.rs"]
mod addresses;
#[path = "../../../extensions/playground/cli/tests/binaries.rs"]
mod binaries;
#[path = "command/block_checks.rs"]
mod block_checks;
#[path = "command/block_lines.rs"]
mod block_lines;
#[path = "command/explore.rs"]
mod explore;
#[path = "command/files.rs"]
mod files;
#[path = "command/lab_details.rs"]
mod lab_details;
#[path = "command/misspellings.rs"]
mod misspellings;
#[path = "command/names.rs"]
mod names;
#[path = "command/pictures.rs"]
mod pictures;
#[path = "command/retired.rs"]
mod retired;
#[path = "command/stored.rs"]
mod stored;
#[path = "command/upgrading.rs"]
mod upgrading;

use std::io::Write;
use std::process::{Command, Output, Stdio};

use serde_json::Value;

fn command(args: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_faultscope"));
    command.args(args).stdin(Stdio::null());
    if !cfg!(feature = "wasmtime") {
        // Otherwise a busy machine would add the advice about a faster build to stderr.
        command.env("FAULTSCOPE_ENGINE", "wasmi");
    }
    command
}

fn invoke(args: &[&str]) -> Output {
    command(args).output().expect("the command runs")
}

fn utf8(bytes: &[u8]) -> String {
    String::from_utf8(bytes.to_vec()).expect("text")
}

/// Asserts that an invocation succeeds with nothing on stderr, and returns its stdout.
fn stdout_of(args: &[&str]) -> String {
    let output = invoke(args);
    assert_eq!(output.status.code(), Some(0), "{args:?}: {}", utf8(&output.stderr));
    assert_eq!(utf8(&output.stderr), "", "{args:?}");
    utf8(&output.stdout)
}

fn json_lines(text: &str) -> Vec<Value> {
    text.lines()
        .map(|line| serde_json::from_str(line).unwrap_or_else(|error| panic!("{error}: {line}")))
        .collect()
}

fn labs() -> Vec<Value> {
    let all: Vec<Value> = serde_json::from_str(&stdout_of(&["labs", "--json"])).expect("JSON");
    all.into_iter().filter(|lab| lab["runs_user_code"] == false).collect()
}

fn as_str(value: &Value) -> &str {
    value.as_str().expect("the value should be a string")
}

/// Returns the lab and variant ids of the first variant with the given correctness.
fn find_variant(correctness: &str) -> (String, String) {
    let labs = labs();
    let found = labs.iter().find_map(|lab| {
        let variants = lab["variants"].as_array()?;
        let variant = variants.iter().find(|variant| variant["correctness"] == correctness)?;
        Some((as_str(&lab["id"]).to_owned(), as_str(&variant["id"]).to_owned()))
    });
    found.expect("a lab has such a variant")
}

/// Asserts exit code 2, empty stdout and a one-line error that contains all of `parts`.
fn assert_rejected(args: &[&str], parts: &[&str]) {
    let output = invoke(args);
    let error = utf8(&output.stderr);
    assert_eq!(output.status.code(), Some(2), "{args:?}: {error}");
    assert_eq!(utf8(&output.stdout), "", "{args:?}");
    assert_eq!(error.lines().count(), 1, "{args:?}: {error}");
    for part in parts {
        assert!(error.contains(part), "{args:?}: {error:?} without {part:?}");
    }
}

#[test]
#[ignore = "slow"]
fn lists_labs_as_text_and_json() {
    let list = stdout_of(&["labs"]);
    for lab in labs() {
        let single_lab = stdout_of(&["labs", as_str(&lab["id"])]);
        assert!(list.contains(as_str(&lab["title"]["en"])));
        for variant in lab["variants"].as_array().expect("variants") {
            assert!(variant["hidden"] == true || single_lab.contains(as_str(&variant["id"])));
            assert!(!variant["settings"].as_array().expect("settings").is_empty());
        }
        assert!(
            single_lab.starts_with(as_str(&lab["id"])) && single_lab.contains("--set latency_us="),
            "{single_lab}"
        );
    }
}

#[test]
fn unknown_or_missing_engine_is_rejected() {
    let run = |engine: &str| {
        command(&["labs"]).env("FAULTSCOPE_ENGINE", engine).output().expect("the command runs")
    };
    for engine in ["", "wasmi"] {
        assert_eq!(run(engine).status.code(), Some(0), "{engine}");
    }
    let output = run("wasmtime");
    if cfg!(feature = "wasmtime") {
        assert_eq!(output.status.code(), Some(0), "{output:?}");
    } else {
        assert_eq!(output.status.code(), Some(2), "{output:?}");
        assert!(utf8(&output.stderr).contains("install with `--features wasmtime`"), "{output:?}");
    }
    let output = run("wasmtim");
    let error = utf8(&output.stderr);
    assert_eq!((output.status.code(), error.lines().count()), (Some(2), 1), "{error}");
    for part in ["\"wasmtim\"", "FAULTSCOPE_ENGINE", "wasmi or wasmtime"] {
        assert!(error.contains(part), "{error:?} without {part:?}");
    }
}

#[test]
#[ignore = "slow"]
fn vacuous_check_fails() {
    let (lab, variant) = find_variant("correct");
    let report = invoke(&["check", &lab, "--variant", &variant, "--seeds", "0..3", "--set", "clients=0"]);
    let stdout = utf8(&report.stdout);
    assert_eq!(report.status.code(), Some(1), "{stdout}");
    assert!(
        stdout.contains(": inconclusive (premise held 0 times)") && stdout.contains("no run exercised"),
        "{stdout}"
    );
}

#[test]
#[ignore = "slow"]
fn run_supports_every_format() {
    let (lab, variant) = find_variant("correct");
    let whole =
        |format: &str| stdout_of(&["run", &lab, "--variant", &variant, "--seed", "7", "--format", format]);
    let run = |format: &str| {
        stdout_of(&[
            "run",
            &lab,
            "--variant",
            &variant,
            "--seed",
            "7",
            "--until",
            "800ms",
            "--format",
            format,
        ])
    };
    let events = json_lines(&run("events"));
    assert_eq!((as_str(&events[0]["lab"]), as_str(&events[0]["variant"])), (lab.as_str(), variant.as_str()));
    assert_eq!(events[0]["seed"], 7);
    assert!(events.len() > 50);
    assert!(events[1..].iter().all(|line| line["at_us"].as_u64().is_some_and(|at_us| at_us <= 800_000)));
    assert_eq!(run("events"), run("events"), "output should be deterministic");
    assert!(
        json_lines(&run("states")).iter().all(|line| line["status"] == "up" && line["event"].is_string())
    );
    assert!(
        json_lines(&run("history")).iter().all(|line| line["call_us"].is_u64() && line["status"].is_string())
    );
    let summary = run("summary");
    assert!(summary.contains(&format!("{lab}:{variant};r1;s7")) && summary.contains("held"), "{summary}");
    assert!(run("svg").starts_with("<svg") && run("svg").trim_end().ends_with("</svg>"));
    let shiviz = run("shiviz");
    assert_eq!(
        shiviz.lines().next(),
        Some(r"(?<event>.*)\n(?<host>\S*) (?<clock>{.*})"),
        "ShiViz's own default"
    );
    assert!(shiviz.lines().nth(3).is_some_and(|line| line.contains(" {\"")));
    assert!(run("mermaid").starts_with("sequenceDiagram\n"));
    let link = whole("link");
    let fingerprint = link.trim().strip_prefix(&format!("#{lab}:{variant};r1;s7;t0;f")).expect("a link");
    assert!(fingerprint.len() == 16 && u64::from_str_radix(fingerprint, 16).is_ok(), "{link}");
}

#[test]
#[ignore = "slow"]
fn run_round_trips_through_link() {
    let (lab, _) = find_variant("correct");
    let link =
        stdout_of(&["run", &lab, "--seed", "3", "--faults", "random", "--until", "3s", "--format", "link"]);
    let url = format!("https://example.org/lab/{}", link.trim());
    assert!(link.contains(";@"), "faults are in the link: {link}");
    let from_args = ["run", &lab, "--seed", "3", "--faults", "random", "--until", "3s", "--format", "events"];
    let from_link = ["run", &url, "--until", "3s", "--format", "events"];
    assert_eq!(stdout_of(&from_args), stdout_of(&from_link));
    let other = ["run", &lab, "--seed", "3", "--faults", "random", "--nemesis-seed", "4", "--until", "3s"];
    assert_ne!(stdout_of(&[&other[..], &["--format", "link"]].concat()), link);
}

/// Writes a temporary file and returns its path.
fn temp_file(name: &str, bytes: &[u8]) -> String {
    let folder = std::env::temp_dir().join(format!("faultscope-files-{}", std::process::id()));
    std::fs::create_dir_all(&folder).expect("a folder");
    let path = folder.join(name);
    std::fs::write(&path, bytes).expect("a file");
    path.to_string_lossy().into_owned()
}

/// Runs `lesson --moves` on a temporary file.
fn invoke_moves(name: &str, lesson: &str) -> Output {
    invoke(&["lesson", &temp_file(name, lesson.as_bytes()), "--moves"])
}

#[test]
#[ignore = "slow"]
fn run_round_trips_through_file() {
    let (lab, _) = find_variant("correct");
    let args = ["run", &lab, "--seed", "3", "--faults", "random", "--until", "2s", "--format"];
    let run = stdout_of(&[&args[..], &["run"]].concat());
    let events = stdout_of(&[&args[..], &["events"]].concat());
    assert_eq!(run.lines().count(), 1);
    let paths = [
        temp_file("plain.run", run.as_bytes()),
        temp_file("windows.run", format!("\u{feff}#{}\r\n", run.trim()).as_bytes()),
        temp_file("link.txt", format!("https://example.org/course/#{run}").as_bytes()),
    ];
    for path in &paths {
        assert_eq!(stdout_of(&["run", path, "--until", "2s", "--format", "events"]), events, "{path}");
    }
    let mut child = command(&["run", "-", "--until", "2s", "--format", "events"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("the command runs");
    child.stdin.take().expect("a pipe").write_all(run.as_bytes()).expect("stdin should accept the input");
    assert_eq!(utf8(&child.wait_with_output().expect("the command should exit").stdout), events);

    let (binary, empty) = (temp_file("picture.run", b"\x89PNG\0\xff"), temp_file("empty.run", b" \n"));
    let (large, other) =
        (temp_file("large.run", &vec![b'a'; 300_000]), temp_file("other.run", b"once upon a time"));
    assert_rejected(&["run", &binary], &["picture.run", "UTF-8"]);
    assert_rejected(&["run", &empty], &["empty.run", "empty"]);
    assert_rejected(&["run", &large], &["large.run", "256 KB"]);
    assert_rejected(&["run", &other], &["once upon a time"]);
}

#[test]
#[ignore = "slow"]
fn time_window_limits_traces_and_diagrams() {
    let (lab, _) = find_variant("correct");
    let run = |args: &[&str]| stdout_of(&[&["run", &lab], args].concat());
    let part = json_lines(&run(&["--from", "300ms", "--until", "500ms", "--format", "events"]));
    let times = part[1..].iter().map(|line| line["at_us"].as_u64().expect("a time"));
    assert!(times.clone().count() > 5 && times.clone().all(|at_us| (300_000..=500_000).contains(&at_us)));
    let diagram = run(&["--from", "300ms", "--until", "500ms", "--format", "spacetime", "--lang", "zh"]);
    assert!(diagram.starts_with("<svg") && diagram.contains("300 ms 到 500 ms 的时空图"), "{diagram}");
    assert!(run(&["--format", "spacetime"]).contains("from 0 ms to 400 ms"));
    let args = ["run", &lab, "--format", "spacetime", "--cut", "n1=100ms,n2=120ms"];
    let cut = invoke(&args);
    assert!(utf8(&cut.stderr).to_lowercase().contains("consistent") && utf8(&cut.stdout).starts_with("<svg"));
    assert_rejected(&["run", &lab, "--format", "spacetime", "--cut", "n1"], &["NODE=TIME"]);
    assert_rejected(&["run", &lab, "--format", "spacetime", "--cut", "n99=1ms"], &["no node n99"]);
    let animation = run(&["--from", "300ms", "--until", "400ms", "--format", "animation", "--frames", "12"]);
    assert!(animation.contains("@keyframes") && animation.ends_with("</svg>\n"));
    assert_rejected(&["run", &lab, "--format", "animation", "--frames", "1000"], &["--frames", "240"]);
    assert_rejected(&["run", &lab, "--from", "3s", "--until", "2s", "--format", "events"], &["--from"]);
    assert_rejected(&["run", &lab, "--until", "1000s", "--format", "spacetime"], &["4000", "choose a span"]);
    let long = invoke(&["run", &lab, "--until", "60s", "--format", "mermaid"]);
    assert_eq!(long.status.code(), Some(0));
    assert!(utf8(&long.stdout).encode_utf16().count() <= 50_000);
    assert!(utf8(&long.stderr).contains("ends at step") && utf8(&long.stderr).lines().count() == 1);
}

#[test]
fn applies_settings_and_scripts() {
    let (lab, _) = find_variant("correct");
    let script = "# two faults\n@100000 crash.n1\n\n@200ms restart n1 # back\n";
    let mut child = command(&["run", &lab, "--set", "loss_ppm=10000", "--script", "-", "--format", "link"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("the command runs");
    child.stdin.take().expect("a pipe").write_all(script.as_bytes()).expect("stdin should accept the input");
    let output = child.wait_with_output().expect("the command should exit");
    let link = utf8(&output.stdout);
    assert!(link.contains(";loss_ppm=10000;@100000crash.n1;@200000restart.n1"), "{link}");
}

#[test]
#[ignore = "slow"]
fn check_finds_reproducible_counterexample() {
    // Find a naive variant that violates an invariant without any faults.
    let labs = labs();
    let all = labs.iter().flat_map(|lab| {
        let variants = lab["variants"].as_array().expect("variants").iter();
        variants.map(move |variant| (as_str(&lab["id"]), variant))
    });
    let fails_without_faults = |(_, variant): &(&str, &Value)| {
        let mut properties = variant["properties"].as_array().expect("properties").iter();
        variant["broken_by"].as_str().is_some_and(|run| !run.contains('@'))
            && properties.any(|property| property["claimed"] == true && property["mode"] == "always")
    };
    let (lab, variant) =
        all.into_iter().find(fails_without_faults).expect("some variant should fail without faults");
    let seeds = "0..3";
    let args = ["check", lab, "--variant", as_str(&variant["id"]), "--seeds", seeds, "--until", "10s"];
    let output = invoke(&[&args[..], &["--json"]].concat());
    assert_eq!(output.status.code(), Some(1), "{}", utf8(&output.stderr));
    let found: Value = serde_json::from_str(&utf8(&output.stdout)).expect("JSON");
    let properties = found["properties"].as_array().expect("properties");
    let violated =
        properties.iter().find(|property| property["counterexample"]["link"].is_string()).expect("a link");
    let link = as_str(&violated["counterexample"]["link"]);
    let report =
        invoke(&["check", lab, "--variant", as_str(&variant["id"]), "--seeds", seeds, "--until", "10s"]);
    assert_eq!(report.status.code(), Some(1));
    assert_eq!(utf8(&report.stderr).matches("FAILED with seed").count(), 1);
    assert!(utf8(&report.stdout).contains(link), "the text output should contain the same link");
    let summary = invoke(&["run", link, "--until", "10s", "--json"]);
    let summary: Value = serde_json::from_str(&utf8(&summary.stdout)).expect("JSON");
    let verdicts = summary["properties"].as_array().expect("verdicts");
    let verdict =
        verdicts.iter().find(|verdict| verdict["property"] == violated["property"]).expect("a verdict");
    assert!(["violated", "unmet"].contains(&as_str(&verdict["verdict"])), "{link}: {verdict}");
    assert_eq!(verdict["step"], violated["counterexample"]["step"], "{link} should fail at its cursor");
    let actions = violated["counterexample"]["actions"].as_u64().expect("a count");
    assert_eq!(link.matches('@').count() as u64, actions, "{link}");
    assert_eq!(verdict["evidence"], violated["counterexample"]["evidence"], "{link}");
}

#[test]
fn check_of_a_program_announces_a_failure_and_says_how_to_extend_a_pass() {
    let failing = ["check", "playground:raft", "--level", "partitions", "--seeds", "1..3", "--json"];
    let [shrunk, found] = [&[][..], &["--no-shrink"]].map(|option| invoke(&[&failing[..], option].concat()));
    assert!(utf8(&shrunk.stderr).contains("partitions: FAILED with seed"), "{shrunk:?}");
    let actions = |output: &Output| {
        json_lines(&utf8(&output.stdout))[0]["levels"][0]["failure"]["actions"].as_u64().expect("a count")
    };
    assert!(actions(&shrunk) < actions(&found) && found.status.code() == Some(1));

    let passing =
        ["check", "playground:echo;code=solution;servers=3", "--level", "crashes", "--seeds", "0..1"];
    let text = utf8(&invoke(&passing).stdout);
    assert!(text.contains("never arose: all servers down") && text.contains("--seeds 1..41"), "{text}");
    let json = &json_lines(&utf8(&invoke(&[&passing[..], &["--json"]].concat()).stdout))[0];
    assert!(json["missing_situations"][0] == "all-down" && json["next_seeds"][1] == 41, "{json}");
}

#[test]
fn run_reaches_a_cursor_beyond_its_default_end() {
    let steps = |link: &str| {
        let summary: Value = serde_json::from_str(&stdout_of(&["run", link, "--json"])).expect("JSON");
        summary["steps"].as_u64().expect("a step count")
    };
    let (lab, variant) = find_variant("correct");
    let link = format!("{lab}:{variant};r1;s1");
    let cursor = steps(&link) + 100;
    assert!(steps(&format!("{link};t{cursor}")) >= cursor);
}

/// Each cause comes with a run that lacks it, in which the property holds.
#[test]
#[ignore = "slow"]
fn why_reports_verifiable_causes() {
    let labs = labs();
    let variants = labs.iter().flat_map(|lab| lab["variants"].as_array().expect("variants"));
    let run = variants.into_iter().find_map(|variant| variant["broken_by"].as_str()).expect("a run");
    let verdict = |run: &str, until: &str, property: &Value| {
        let report = utf8(&invoke(&["run", run, "--until", until, "--json"]).stdout);
        let report: Value = serde_json::from_str(&report).expect("JSON");
        let mut all = report["properties"].as_array().expect("verdicts").clone().into_iter();
        let found = all
            .find(|one| one["property"] == *property || (property.is_null() && one["verdict"] == "violated"));
        found.expect("a verdict")
    };
    let violated = verdict(run, "10s", &Value::Null);
    let property = as_str(&violated["property"]);
    let report: Value = serde_json::from_str(&stdout_of(&["why", run, property, "--json"])).expect("JSON");
    assert_eq!((&report["step"], &report["verdict"]), (&violated["step"], &violated["verdict"]));
    let until = format!("{}us", report["at_us"]);
    let causes = report["causes"].as_array().expect("causes");
    assert!((1..=7).contains(&causes.len()), "{report}");
    let explanation = stdout_of(&["why", run, property]);
    for cause in causes {
        let without = as_str(&cause["counterfactual"]);
        assert_ne!(verdict(without, &until, &violated["property"])["verdict"], "violated", "{without}");
        assert!(explanation.contains(as_str(&cause["description"])), "{explanation}");
    }
    let (lab, variant) = find_variant("correct");
    let passing = invoke(&["why", &lab, "--variant", &variant]);
    assert_eq!(passing.status.code(), Some(1));
    assert!(utf8(&passing.stdout).contains("nothing to explain"));
    assert_rejected(&["why", run, "nonesuch"], &["unknown property “nonesuch”"]);
}

#[test]
#[ignore = "slow"]
fn nemesis_options_change_fault_count() {
    let (lab, variant) = find_variant("correct");
    let args = ["check", &lab, "--variant", &variant, "--seeds", "0..4", "--until", "5s", "--json"];
    let count = |extra: &[&str]| {
        let found: Value = serde_json::from_str(&stdout_of(&[&args[..], extra].concat())).expect("JSON");
        found["fault_actions"].as_u64().expect("a count")
    };
    let baseline = count(&["--fault-budget", "1000"]);
    assert_eq!(count(&["--fault-budget", "0"]), 0);
    let few = count(&["--fault-budget", "2"]);
    assert!(few > 0 && few < baseline, "{few} of {baseline}");
    assert!(count(&["--fault-rate", "40"]) > baseline);
    assert!(count(&["--fault-rate", "0.5"]) < baseline);
    // One run ends with a request that a lasting fault holds up, so the check is inconclusive.
    let unhealed = invoke(&[&args[..], &["--no-heal"]].concat());
    let found: Value = serde_json::from_slice(&unhealed.stdout).expect("JSON");
    assert_eq!(unhealed.status.code(), Some(1));
    assert!(found["fault_actions"].as_u64().expect("a count") < baseline);
    let rejected = invoke(&["check", &lab, "--fault-rate", "many"]);
    assert_eq!(rejected.status.code(), Some(2));
    assert!(utf8(&rejected.stderr).contains("faults per second"), "{}", utf8(&rejected.stderr));
}

#[test]
#[ignore = "slow"]
fn explore_finds_reproducible_counterexample() {
    let labs = labs();
    let mut naive = labs.iter().flat_map(|lab| {
        let variants = lab["variants"].as_array().expect("variants").iter();
        variants
            .filter(|variant| variant["correctness"] == "naive")
            .map(|variant| (as_str(&lab["id"]), variant))
    });
    let bounds = ["--crashes", "1", "--max-states", "4000"];
    let explore = |lab: &str, variant: &Value, extra: &[&str]| {
        invoke(&[&["explore", lab, "--variant", as_str(&variant["id"])], &bounds[..], extra].concat())
    };
    let is_broken = |property: &&Value| property["verdict"] == "violated" && property["claimed"] == true;
    let found = naive.find_map(|(lab, variant)| {
        let output = explore(lab, variant, &["--json"]);
        let found: Value = serde_json::from_str(&utf8(&output.stdout)).expect("JSON");
        let violated = found["properties"].as_array()?.iter().find(is_broken)?.clone();
        assert_eq!(output.status.code(), Some(1));
        Some((lab, variant, found, violated))
    });
    let (lab, variant, found, violated) = found.expect("a naive variant that breaks within few states");
    assert_eq!(found["exhausted"], false);
    assert!(found["unique"].as_u64() <= Some(4000) && found["states"].as_u64() > found["unique"].as_u64());
    assert_eq!(violated["reproduced"], true);
    let link = as_str(&violated["link"]);
    assert!(
        utf8(&explore(lab, variant, &[]).stdout).contains(link),
        "the text output should contain the same link"
    );
    let summary: Value = serde_json::from_str(&utf8(&invoke(&["run", link, "--json"]).stdout)).expect("JSON");
    let verdicts = summary["properties"].as_array().expect("verdicts");
    let verdict = verdicts.iter().find(|verdict| verdict["property"] == violated["property"]);
    assert_eq!(verdict.expect("a verdict")["verdict"], "violated", "{link}");
}

#[test]
fn explore_uses_the_variants_scenario_unless_overridden() {
    let explore = |extra: &[&str]| -> Value {
        let output = invoke(&[&["explore", "raft", "--variant", "forget-vote", "--json"], extra].concat());
        serde_json::from_str(&utf8(&output.stdout)).expect("JSON")
    };
    let is_refuted = |report: &Value| {
        let mut properties = report["properties"].as_array().expect("properties").iter();
        properties.any(|property| property["verdict"] == "violated")
    };
    assert!(is_refuted(&explore(&[])));
    let without_crashes = explore(&["--crashes", "0"]);
    assert!(!is_refuted(&without_crashes) && without_crashes["exhausted"] == true);
    let larger = explore(&["--set", "servers=4"]);
    assert!(is_refuted(&larger) && as_str(&larger["start"]).contains("servers=4;clients=0"), "{larger}");
    let own_run = explore(&["--at", "40", "--max-depth", "1"]);
    assert!(!as_str(&own_run["start"]).contains("clients=0"), "{own_run}");
    assert_eq!(
        own_run["bounds"],
        "--crashes 0 --drops 0 --duplicates 0 --pauses 0 --timers 2 --commands 1 --disks immediate --max-depth 1"
    );
}

#[test]
#[ignore = "slow"]
fn explore_reports_whether_it_was_exhaustive() {
    let (lab, variant) = find_variant("correct");
    let explore = |extra: &[&str]| {
        let output = invoke(&[&["explore", &lab, "--variant", &variant], extra].concat());
        assert_eq!(output.status.code(), Some(3), "a vacuous search should not pass");
        utf8(&output.stdout)
    };
    assert!(explore(&["--timers", "0", "--commands", "0"]).contains("no state exercised "));
    let trivial: Value =
        serde_json::from_str(&explore(&["--timers", "0", "--commands", "0", "--json"])).expect("JSON");
    assert_eq!((&trivial["exhausted"], &trivial["limits"]), (&Value::Bool(true), &Value::Array(Vec::new())));
    let mut properties = trivial["properties"].as_array().expect("properties").iter();
    assert!(properties.any(|property| property["verdict"] == "held"));
    let cut: Value = serde_json::from_str(&explore(&["--max-states", "100", "--json"])).expect("JSON");
    assert_eq!((&cut["exhausted"], &cut["unique"]), (&Value::Bool(false), &Value::from(100)));
    let mut properties = cut["properties"].as_array().expect("properties").iter();
    assert!(properties.all(|property| property["verdict"] != "held"));
    assert!(explore(&["--max-states", "100"]).contains("not exhausted: the state limit was reached"));
    let later: Value =
        serde_json::from_str(&explore(&["--at", "40", "--max-depth", "1", "--json"])).expect("JSON");
    assert_eq!((&later["from_step"], &later["depth"]), (&Value::from(40), &Value::from(1)));
}

#[test]
#[ignore = "slow"]
fn correct_variant_passes_check() {
    let (lab, variant) = find_variant("correct");
    let found =
        stdout_of(&["check", &lab, "--variant", &variant, "--seeds", "0..10", "--until", "5s", "--json"]);
    let found: Value = serde_json::from_str(&found).expect("JSON");
    assert_eq!(found["runs"], 10);
    assert!(found["fault_actions"].as_u64() > Some(10));
    let mut properties = found["properties"].as_array().expect("properties").iter();
    assert!(properties.all(|property| property["violated_runs"] == 0));
}

#[test]
#[ignore = "slow"]
fn lessons_play_in_both_languages() {
    let labs = labs();
    let lessons = labs.iter().flat_map(|lab| {
        let lessons = lab["lessons"].as_array().expect("lessons").iter();
        lessons.map(move |lesson| {
            (format!("{}/{}", as_str(&lab["id"]), as_str(&lesson["id"])), &lesson["title"])
        })
    });
    for (name, title) in lessons {
        assert!(stdout_of(&["lesson", &name]).starts_with(as_str(&title["en"])));
        assert!(stdout_of(&["lesson", &name, "--lang", "zh"]).starts_with(as_str(&title["zh"])));
    }
}

#[test]
#[ignore = "slow"]
fn markdown_blocks_are_checked_with_their_line_numbers() {
    let (lab, variant) = find_variant("correct");
    let page = |name: &str, claim: &str| {
        let block =
            format!("run {lab}:{variant}\nstep\n  until time >= 5ms\n  assert {claim}\n  text: Caption");
        temp_file(name, format!("# Title\n\n```faultscope\n{block}\n```\n").as_bytes())
    };
    let (good, bad) = (page("good.md", "n1.status = up"), page("bad.md", "n1.status = down"));
    assert!(stdout_of(&["lesson", &good]).contains("1. Caption"));
    let output = invoke(&["lesson", &bad, &good]);
    assert_eq!(output.status.code(), Some(1));
    assert!(utf8(&output.stderr).contains("bad.md: line 7: "), "{}", utf8(&output.stderr));
    assert_eq!(invoke(&["lesson", &temp_file("plain.md", b"No blocks.")]).status.code(), Some(1));

    let animation = stdout_of(&["lesson", &good, "--format", "animation"]);
    assert!(animation.contains(">Caption</text>") && animation.contains("@keyframes"));
    assert!(stdout_of(&["lesson", &good, "--format", "film-strip", "--step", "1"]).contains(">0.0 s · "));
    assert_rejected(
        &["lesson", &good, "--format", "film-strip", "--step", "99"],
        &["--step 99", "steps 1 to"],
    );
    assert_rejected(&["lesson", &good, "--step", "1"], &["--step", "film-strip"]);
    assert_eq!(invoke(&["lesson", &bad, "--format", "animation"]).status.code(), Some(1));
    let link = stdout_of(&["lesson", &good, "--format", "link"]);
    assert!(link.contains("&lesson="), "{link}");
    stdout_of(&["run", link.trim(), "--format", "link"]);
}

#[test]
fn beats_are_listed_drawn_and_reviewed() {
    let source = "run raft:basic;r1;s1;clients=0\nstep\n  beat\n    en: {C} *times out*.\n    zh: 超时了。\n    \
                  until any.role = candidate as C\n    focus $C\n    hold\nstep\n  until time >= 1s\n  text: Later\n";
    let file = temp_file("beats.lesson", source.as_bytes());
    for (lang, text, read_ms) in [("en", "n1 times out.", 750), ("zh", "超时了。", 680)] {
        let lesson = json_lines(&stdout_of(&["lesson", &file, "--json", "--lang", lang])).remove(0);
        let [beat, whole_step] = [0, 1].map(|step| &lesson["steps"][step]["beats"][0]);
        assert!(beat["text"] == text && beat["read_ms"] == read_ms && beat["hold_ms"] == 1_200, "{beat}");
        assert!(beat["play_ms"].as_u64().is_some_and(|ms| (1_400..=2_900).contains(&ms)), "{beat}");
        assert!(whole_step["text"] == "Later" && whole_step["read_ms"] == 1_000, "{whole_step}");
    }
    let listing = stdout_of(&["lesson", &file]);
    assert!(listing.contains("1.1 n1 times out.\n     play ") && listing.contains(" s, read 0.8 s, hold "));
    for (format, caption) in [("film-strip", ">1.1 n1 times out.<"), ("animation", ">n1 times out.<")] {
        assert!(stdout_of(&["lesson", &file, "--format", format]).contains(caption), "{format}");
    }
    // This server could still join, so it is no error.
    let unseen = b"run ring:ring;keys=12\nstep\n  beat\n    en: Who?\n    focus n9";
    let output = invoke(&["lesson", &temp_file("unseen.lesson", unseen)]);
    assert!(output.status.success() && utf8(&output.stderr).contains("line 3: “n9” is drawn in none"));
}

#[test]
fn lists_core_and_further_lessons() {
    assert_eq!(stdout_of(&["labs"]).lines().count(), faultscope_catalogue::all_labs().count());
    for lab in labs() {
        let list = stdout_of(&["labs", as_str(&lab["id"])]);
        for lesson in lab["lessons"].as_array().expect("lessons") {
            let path = if lesson["core"] == true { "core" } else { "further" };
            let line = format!("  {path} lesson {}/{}: ", as_str(&lab["id"]), as_str(&lesson["id"]));
            assert!(list.contains(&line), "{line}");
        }
    }
}

#[test]
fn search_without_results_fails() {
    let output = invoke(&["search", "xylophone"]);
    assert_eq!((output.status.code(), utf8(&output.stdout).as_str()), (Some(1), ""));
    assert!(utf8(&output.stderr).contains("“xylophone”"));
}

#[test]
fn moves_prints_feedback_and_fails_an_exercise_that_lacks_an_offer() {
    let text = stdout_of(&["lesson", "ring/hash-ring", "--moves"]);
    assert!(
        text.contains("solution: do.n2.leave => solved") && text.contains("That did not work: "),
        "{text}"
    );
    let lesson = "run raft:basic;r1;s1;servers=1;clients=0\nstep\n  until n1.role = leader\n  text: Go\n  goal\n    \
                  reach reply ok\n    within 1s\n    allow do 1\n    solve do do.n1.write.x.1\n";
    let output = invoke_moves("moves.lesson", lesson);
    let error = utf8(&output.stderr);
    assert_eq!(output.status.code(), Some(1), "{error}");
    assert!(error.contains("needs “offer do.n1.write.x.1”") && error.contains("its only button"), "{error}");
}

#[test]
fn moves_points_out_a_goal_that_is_met_for_the_wrong_reason() {
    let lesson = "run raft:basic;r1;s1;servers=2;clients=0\nstep\n  text: Go\n  goal\n    reach any.status = paused\n    \
                  within 100ms\n    allow pause 1\n    miss made pause.n2\n      text: Not n2\n    solve do pause.n1\n";
    let text = utf8(&invoke_moves("doubt.lesson", lesson).stdout);
    assert!(text.contains("check the goal: the lesson calls this a mistake: Not n2"), "{text}");
}

#[test]
fn moves_fails_an_exercise_that_most_buttons_solve() {
    for (buttons, is_flawed) in [("pause.n1 pause.n2 pause.c1", true), ("pause.n1 pause.c1", false)] {
        let lesson = format!(
            "run raft:basic;r1;s1;servers=2;clients=1\nstep\n  until time >= 10ms\n  text: Go\n  goal\n    \
             reach any.status = paused\n    within 100ms\n    allow pause 1\n    offer {buttons}\n      text: Freeze\n    \
             solve do pause.n1\n"
        );
        let output = invoke_moves("buttons.lesson", &lesson);
        let error = utf8(&output.stderr);
        let verdict = (output.status.success(), error.contains("most of the buttons"));
        assert_eq!(verdict, (!is_flawed, is_flawed), "{error}");
    }
}

#[test]
fn moves_fails_a_miss_without_a_reason_from_the_run() {
    for (miss, is_flawed) in [("miss", true), ("miss made pause.n1", true), ("miss made pause.n2", false)] {
        let lesson = format!(
            "run raft:basic;r1;s1;servers=2;clients=0\nstep\n  text: Go\n  goal\n    reach n1.status = paused\n    \
             within 100ms\n    allow pause 1\n    {miss}\n      text: No\n    solve do pause.n1\n"
        );
        let output = invoke_moves("reason.lesson", &lesson);
        let error = utf8(&output.stderr);
        let verdict = (output.status.success(), error.contains("after “pause.n2” has no reason"));
        assert_eq!(verdict, (!is_flawed, is_flawed), "{miss}: {error}");
    }
}

#[test]
#[ignore = "slow"]
fn failed_claim_exits_1_and_malformed_lesson_exits_2() {
    let (lab, variant) = find_variant("correct");
    let lesson = |predicate: &str| {
        format!(
            "lesson x\ntitle\n  en: X\n  zh: 测试\nrun {lab}:{variant}\nstep\n  {predicate}\n  en: X\n  zh: 测试\n"
        )
    };
    let file = |name: &str, predicate: &str| temp_file(name, lesson(predicate).as_bytes());
    let (good, violated, bad) = (
        file("good", "until time >= 1ms"),
        file("broken", "assert time >= 1ms"),
        file("bad", "unitl time >= 1ms"),
    );
    assert!(stdout_of(&["lesson", &good]).contains("1. X"));
    let output = invoke(&["lesson", &violated]);
    assert_eq!(output.status.code(), Some(1));
    assert!(utf8(&output.stderr).contains("line 7: “time >= 1ms” does not hold"), "{}", utf8(&output.stderr));
    assert_rejected(&["lesson", &bad], &["line 7", "unitl", "did you mean “until”?"]);
}

/// Every submission gets one line, and an unreadable one does not stop the others.
#[test]
#[ignore = "slow"]
fn grades_submissions_by_replay() {
    let (lab, variant, run) = breakable_variant();
    let goal = format!("{lab}:{variant}");
    let folder = std::env::temp_dir().join(format!("faultscope-submissions-{}", std::process::id()));
    for inner in ["of a platform/deep/er", "zoe/deep/er"] {
        std::fs::create_dir_all(folder.join(inner)).expect("a folder");
    }
    let solved = stdout_of(&["run", &run, "--format", "run"]);
    let without_fingerprint = solved.trim().rsplit_once(";f").expect("a fingerprint").0;
    let files: [(&str, &[u8]); 6] = [
        ("ada.txt", solved.as_bytes()),
        ("of a platform/deep/er/run.txt", without_fingerprint.as_bytes()),
        ("of a platform/run.txt", solved.as_bytes()),
        ("bo.txt", without_fingerprint.as_bytes()),
        ("cy.txt", b"\xff\xfe1"),
        (".hidden", b"x"),
    ];
    for (name, content) in files {
        std::fs::write(folder.join(name), content).expect("a file");
    }
    let dir = folder.to_string_lossy().into_owned();
    let graded = |extra: &[&str]| {
        let output = invoke(&[&["grade", &dir, "--goal", &goal, "--json"], extra].concat());
        assert_eq!(output.status.code(), Some(0), "{}", utf8(&output.stderr));
        let lines = json_lines(&utf8(&output.stdout));
        lines
            .iter()
            .map(|line| format!("{}: {}", as_str(&line["name"]), as_str(&line["result"])))
            .collect::<Vec<_>>()
    };
    let expected = [
        "ada: reached",
        "bo: refused",
        "cy: unreadable",
        "of a platform: refused",
        "of a platform: reached",
        "zoe: missing",
    ];
    assert_eq!(graded(&[]), expected);
    let seeds = folder.join(".seeds");
    std::fs::write(&seeds, "ada\t77\nzed\t1\n").expect("a file");
    let seeds = seeds.to_string_lossy().into_owned();
    let expected_with_seeds = [
        "ada: refused",
        "bo: refused",
        "cy: refused",
        "of a platform: refused",
        "of a platform: refused",
        "zoe: missing",
        "zed: missing",
    ];
    assert_eq!(graded(&["--seeds", &seeds]), expected_with_seeds);
    assert!(stdout_of(&["grade", "--goal", &goal, "--seeds", &seeds]).starts_with(&format!("ada\t#{goal};")));
    std::fs::remove_dir_all(&folder).expect("the directory should be removable");
    assert_rejected(&["grade", &dir, "--goal", &goal], &[&dir]);
    assert_rejected(&["grade", "--goal", &format!("{lab}/nowhere")], &["unknown lesson"]);
}

/// Returns a naive variant that needs actions to fail, together with its counterexample.
fn breakable_variant() -> (String, String, String) {
    let labs = labs();
    let found = labs.iter().find_map(|lab| {
        let variants = lab["variants"].as_array()?;
        let variant =
            variants.iter().find(|it| it["broken_by"].as_str().is_some_and(|run| run.contains(";@")))?;
        let fields = (as_str(&lab["id"]), as_str(&variant["id"]), as_str(&variant["broken_by"]));
        Some((fields.0.to_owned(), fields.1.to_owned(), fields.2.to_owned()))
    });
    found.expect("a lab has such a variant")
}

#[test]
#[ignore = "slow"]
fn invalid_input_gives_one_line_error() {
    let (lab, variant) = find_variant("correct");
    let misspelled = format!("{lab}x");
    let bad_run = format!("{lab}:{variant};r1;@5crush.n1");
    let unknown_node = format!("{lab}:{variant};@5crash.n99");
    assert_rejected(&[], &["subcommand"]);
    assert_rejected(&["rnu"], &["unrecognized subcommand 'rnu'; ", "'run'"]);
    assert_rejected(&["run", &lab, "--ctu", "1"], &["a similar argument exists: '--cut'"]);
    assert_rejected(&["run", &lab, "--format", "sgv"], &["a similar value exists: 'svg'"]);
    assert_rejected(&["chek"], &["unrecognized subcommand 'chek'; ", "'check'"]);
    assert_rejected(&["run"], &["<LAB>"]);
    assert_rejected(&["run", &misspelled], &[&format!("did you mean “{lab}”?")]);
    assert_rejected(&["run", &lab, "--variant", "nonesuch"], &["nonesuch"]);
    assert_rejected(&["run", &lab, "--set", "los_ppm=1"], &["did you mean “loss_ppm”?"]);
    assert_rejected(&["run", &lab, "--set", "loss_ppm=x"], &["loss_ppm=x", "expected"]);
    assert_rejected(&["run", &lab, "--set", "loss_ppm"], &["KEY=VALUE"]);
    assert_rejected(&["run", &lab, "--until", "5h"], &["--until", "5h", "10s"]);
    assert_rejected(&["run", &lab, "--format", "evnts"], &["evnts", "events"]);
    assert_rejected(&["run", &lab, "--seed", "-1"], &["-1"]);
    assert_rejected(&["run", &lab, "--sed", "1"], &["--sed", "--seed"]);
    assert_rejected(&["run", &bad_run], &["crush", "did you mean “crash”?"]);
    assert_rejected(&["run", &unknown_node], &["no node n99"]);
    assert_rejected(&["run", &lab, "--script", "no-such-file"], &["no-such-file"]);
    assert_rejected(&["check", &lab, "--seeds", "5..1"], &["--seeds"]);
    assert_rejected(&["check", &bad_run.replace("crush", "crash")], &["actions"]);
    assert_rejected(&["explore", &lab, "--crashes", "some"], &["--crashes", "expected a number or 'any'"]);
    assert_rejected(&["explore", &lab, "--property", "nonesuch"], &["unknown property “nonesuch”"]);
    assert_rejected(&["explore", &lab, "--at", "999999999"], &["step"]);
    assert_rejected(&["explore", &bad_run], &["crush"]);
    assert_rejected(&["lesson", "no-such/lesson"], &["no-such/lesson"]);
}

#[test]
#[ignore = "slow"]
fn common_mistakes_get_advice() {
    let lab = "raft";
    assert_rejected(&["run", lab, "--latency", "10ms"], &["'--latency'", "see `faultscope run --help`"]);
    assert_rejected(&["lesson", "first-election"], &["did you mean “raft/first-election”?"]);
    assert_rejected(&[lab], &["unrecognized subcommand 'raft'", "see `faultscope --help`"]);
    assert_rejected(&["run", "nofile.txt"], &["file not found: nofile.txt", lab]);
    assert_rejected(
        &["run", lab, "--seed", "seven"],
        &["--seed", "seven", "a non-negative integer, such as 7"],
    );
    assert_rejected(&["run", lab, "--until", "20"], &["--until", "missing time unit; did you mean 20s?"]);
    assert_rejected(&["check", lab, "--until", "5000"], &["did you mean 5000ms?"]);
    assert_rejected(&["check", lab, "--seeds", "100"], &["did you mean 0..100"]);
    assert_rejected(&["run", lab, "--seed", "-1"], &["“-1” is negative"]);
    assert_rejected(&["run", lab, "--set", "latency_us=soon"], &["latency_us=soon", "µs"]);
    assert_eq!(stdout_of(&["help"]), stdout_of(&["--help"]));
    assert_eq!(stdout_of(&["help", "run"]), stdout_of(&["run", "--help"]));
}

#[test]
fn repeated_argument_is_reported_where_it_is_unexpected() {
    let (lab, _) = find_variant("correct");
    assert_rejected(&["run", &lab, &lab], &[&format!("unexpected argument '{lab}'")]);
    assert_rejected(&["run", &lab, "run"], &["unexpected argument 'run'"]);
    assert_rejected(&["run", &lab, "--from", "2s", "2s"], &["unexpected argument '2s'"]);
}

#[test]
#[ignore = "slow"]
fn rejects_options_without_effect() {
    let (lab, _) = find_variant("correct");
    for (args, option) in [
        (&["run", &lab, "--fault-rate", "5"][..], "--fault-rate has no effect without --faults random"),
        (&["run", &lab, "--fault-budget", "5"], "--fault-budget has no effect without --faults random"),
        (&["run", &lab, "--nemesis-seed", "5"], "--nemesis-seed has no effect without --faults random"),
        (&["run", &lab, "--no-heal"], "--no-heal has no effect without --faults random"),
        (&["run", &lab, "--frames", "9"], "--frames has no effect with --format summary"),
        (&["run", &lab, "--cut", "n1=1ms"], "--cut has no effect with --format summary"),
        (&["run", &lab, "--theme", "dark"], "--theme has no effect with --format summary"),
        (&["run", &lab, "--from", "1s"], "--from has no effect with --format summary"),
        (&["run", &lab, "--format", "svg", "--from", "1s"], "--from has no effect with --format svg"),
        (&["run", &lab, "--format", "link", "--until", "1s"], "--until has no effect with --format link"),
        (&["run", &lab, "--format", "events", "--json"], "--json has no effect with --format events"),
        (&["run", &lab, "--format", "events", "--lang", "zh"], "--lang has no effect with --format events"),
        (&["run", &lab, "--json", "--lang", "zh"], "--lang has no effect with --json"),
        (&["check", &lab, "--faults", "none", "--no-heal"], "--no-heal has no effect with --faults none"),
        (
            &["run", &lab, "--set", "loss_ppm=1", "--set", "loss_ppm=2"],
            "--set loss_ppm was given more than once",
        ),
        (&["experiment", "x", "--set", "a=1", "--set", "a=2"], "--set a was given more than once"),
        (&["explore", &lab, "--max-down", "2"], "--max-down has no effect without crashes"),
        (&["bench", "speed", "--steps", "9"], "--steps has no effect without the seek benchmark"),
        (&["experiment", "--trials", "9"], "--trials has no effect without an experiment name"),
    ] {
        assert_rejected(args, &[option]);
    }
    // A setting that only another variant has.
    let labs = labs();
    let keys = |variant: &Value| -> Vec<String> {
        let settings = variant["settings"].as_array().expect("settings").iter();
        settings.map(|setting| as_str(&setting["key"]).to_owned()).collect()
    };
    let found = labs.iter().find_map(|lab| {
        let variants = lab["variants"].as_array()?;
        let known = keys(&variants[0]);
        let other = variants.iter().flat_map(keys).find(|key| !known.contains(key))?;
        Some((as_str(&lab["id"]), as_str(&variants[0]["id"]), other))
    });
    let (other_lab, first, key) = found.expect("a setting that the first variant of a lab does not have");
    assert_rejected(
        &["run", other_lab, "--set", &format!("{key}=1")],
        &[&format!("--set {key} has no effect"), first],
    );
    let opened = invoke(&["run", &format!("{other_lab}:{first};r1;{key}=1"), "--until", "1s"]);
    assert_ne!(opened.status.code(), Some(2), "a link with an unused setting should still open");
    assert!(utf8(&opened.stderr).contains(&format!("{key} has no effect")), "{}", utf8(&opened.stderr));
}

#[test]
fn reports_time_limits_up_front() {
    let (lab, variant) = find_variant("correct");
    let far = format!("{lab}:{variant};r1;s1;@863999999999crash.n1");
    assert_rejected(
        &["run", &far],
        &["the last action is at 863999.999999 s", "check its time for a typo", "3600 s"],
    );
    let early = invoke(&["run", &format!("{lab}:{variant};r1;s1;@5000000crash.n1"), "--until", "1s"]);
    assert!(utf8(&early.stderr).contains("before its last action at 5 s"), "{}", utf8(&early.stderr));
    assert_rejected(&["run", &lab, "--until", "9999999s"], &["--until", "ten days"]);
}

#[test]
#[ignore = "slow"]
fn warns_on_fingerprint_mismatch() {
    let (lab, variant) = find_variant("correct");
    let spec_with = |extra: &str| format!("{lab}:{variant};r1;s3;t0{extra}");
    let stderr_of = |args: &[&str]| utf8(&invoke(args).stderr);
    let other = spec_with(";f0123456789abcdef");
    assert!(stderr_of(&["run", &other, "--until", "1s"]).contains("the simulation has changed since"));
    assert_eq!(
        stderr_of(&["run", &other, "--until", "1s", "--seed", "4"]),
        "",
        "changing the seed should discard the fingerprint"
    );
    let link = stdout_of(&["run", &spec_with(""), "--format", "link"]);
    assert_eq!(stderr_of(&["run", link.trim(), "--until", "1s"]), "");
}

#[test]
fn reports_detected_format_of_invalid_file() {
    for (name, bytes, detected) in [
        ("page.html", &b"<!doctype html><title>\x1b[31mx</title>"[..], "an HTML page"),
        ("data.json", b"{\"a\": 1}", "JSON"),
        ("a.png", b"\x89PNG\r\n\x1a\n", "an image"),
        ("a.lesson", b"lesson x\ntitle\n", "faultscope lesson"),
        ("a.log", b"12:00 INFO started\n12:01 WARN slow\n", "a log"),
    ] {
        assert_rejected(&["run", &temp_file(name, bytes)], &[name, detected, "provide a UTF-8 run spec"]);
    }
}

#[test]
fn script_error_includes_file_and_line() {
    let (lab, _) = find_variant("correct");
    let name = temp_file("script", b"@1 heal\n@2 crush.n1\n");
    assert_rejected(&["run", &lab, "--script", &name], &[&format!("{name}:2:"), "did you mean “crash”?"]);
}

#[test]
fn broken_pipe_exits_quietly_without_reporting_success() {
    let trace = ["run", "raft", "--until", "20s", "--format", "events"];
    let violation = ["run", "lock:setnx;@18000crash.c1;@50000restart.c1", "--until", "60s"];
    assert_eq!(invoke(&violation).status.code(), Some(1));
    for args in [&trace[..], &violation] {
        let (reader, writer) = std::io::pipe().expect("a pipe should open");
        drop(reader);
        let output = command(args).stdout(writer).output().expect("the command should run");
        assert_eq!((output.status.code(), utf8(&output.stderr)), (Some(141), String::new()), "{args:?}");
    }
}

#[test]
fn narrator_files_are_checked_and_their_sentences_printed() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../../labs/raft/lessons/raft.narrator");
    let text = stdout_of(&["narrator", file, "--variant", "basic", "--moves", "press crash-leader"]);
    assert!(text.contains("You crashed the leader") && text.contains("meets: replace-leader"), "{text}");
    assert!(text.lines().any(|line| line.contains("LARGE event") && line.contains("wins term 2")), "{text}");
    let output =
        invoke(&["narrator", &temp_file("empty.narrator", b"lab raft\nstart s1;commands=0"), "--quiet"]);
    assert_eq!(output.status.code(), Some(1));
    assert!(utf8(&output.stderr).contains("basic: there are 0 challenges instead of 3"));
    assert_rejected(
        &["narrator", &temp_file("bad.narrator", b"lab raft\nmov made crash")],
        &["line 2", "move"],
    );
}

#[test]
#[ignore = "slow"]
fn help_and_version_succeed() {
    assert!(stdout_of(&["--help"]).contains("Usage: faultscope"));
    assert!(stdout_of(&["--version"]).starts_with("faultscope "));
    for subcommand in ["labs", "run", "check", "explore", "why", "lesson"] {
        assert!(stdout_of(&[subcommand, "--help"]).contains("Usage:"));
    }
}

#[test]
fn help_omits_tools_and_the_commands_for_contributors() {
    let help = stdout_of(&["--help"]);
    let is_listed = |name: &str| help.contains(&format!("\n  {name} "));
    assert!(is_listed("tool"), "{help}");
    assert!(!is_listed("ring"), "{help}");
    for name in ["narrator", "bench"] {
        assert!(!is_listed(name), "{help}");
        assert!(stdout_of(&[name, "--help"]).contains("Usage:"));
    }
}

#[test]
fn tools_are_listed_and_have_help() {
    let list = stdout_of(&["tool", "--help"]);
    for name in ["build-raft", "cache-orders", "commit-costs", "mapreduce", "ring", "schedule"] {
        assert!(list.contains(&format!("\n  {name} ")), "{list}");
        let help = stdout_of(&["tool", name, "--help"]);
        assert!(help.contains(&format!("Usage: faultscope tool {name} ")), "{help}");
        assert_eq!(stdout_of(&["help", "tool", name]), help);
        assert_rejected(&["tool", name, "--no-such-flag"], &["--no-such-flag"]);
        assert_rejected(&[name], &["unrecognized subcommand"]);
    }
    assert_rejected(&["tool"], &["requires a subcommand", "see `faultscope tool --help`"]);
    assert_rejected(&["tool", "rng"], &["unknown tool “rng”; did you mean “ring”?"]);
}

#[test]
fn cache_orders_prints_the_stale_order_and_a_run_that_replays_it() {
    const ORDER: &str = "r1.get r1.read w1.commit w1.delete r1.set";
    let text = stdout_of(&["tool", "cache-orders", "--variant", "write-delete"]);
    assert!(text.starts_with(&format!("{ORDER}\n1 of 10 orders ")), "{text}");
    let report = &json_lines(&stdout_of(&["tool", "cache-orders", "--variant", "write-delete", "--json"]))[0];
    assert_eq!((report["stale"].as_u64(), report["orders"].as_u64()), (Some(1), Some(10)));
    assert_eq!(report["stale_orders"], Value::from(vec![ORDER]));

    let spec = text.split('\'').nth(1).expect("a quoted run spec");
    let replay = invoke(&["run", spec, "--json"]);
    let summary = &json_lines(&utf8(&replay.stdout))[0];
    let properties = summary["properties"].as_array().expect("properties");
    let fresh = properties.iter().find(|it| it["property"] == "eventually-fresh").expect("the property");
    assert_eq!((replay.status.code(), as_str(&fresh["verdict"])), (Some(1), "violated"));

    assert_rejected(
        &["tool", "cache-orders", "--variant", "log", "--readers", "9"],
        &["1,000,000", "--readers"],
    );
}

/// The claims of a lesson about random timeouts hold for few seeds. An unusable seed must not block other students'
/// links.
#[test]
fn unusable_seed_gets_a_replacement() {
    let file = std::env::temp_dir().join(format!("faultscope-seeds-{}", std::process::id()));
    let starting_links = |seeds: &[u8]| {
        std::fs::write(&file, seeds).expect("a file");
        let output = invoke(&["grade", "--goal", "raft/first-election", "--seeds", &file.to_string_lossy()]);
        (output.status.code(), utf8(&output.stdout).lines().count(), utf8(&output.stderr))
    };
    let class: String = (100..110).map(|seed| format!("s{seed}\t{seed}\n")).collect();
    let (code, links, report) = starting_links(class.as_bytes());
    let replacements: Vec<&str> =
        report.lines().filter_map(|line| line.strip_suffix(" instead")?.rsplit(' ').next()).collect();
    assert_eq!((code, links + replacements.len()), (Some(1), 10), "{report}");
    assert_eq!(starting_links(format!("ada\t{}", replacements[0]).as_bytes()), (Some(0), 1, String::new()));
    assert!(starting_links(b"ada\t1\nb\xff").2.contains("line 2: invalid UTF-8"));
    std::fs::remove_file(file).expect("the file should be removable");
}

#[test]
fn swarm_check_covers_every_correct_variant() {
    let check = |variant: &str| {
        let output = invoke(&["check", variant, "--swarm", "--seeds", "0..8", "--until", "2s", "--json"]);
        (output.status.code(), json_lines(&utf8(&output.stdout)).remove(0))
    };
    let (code, report) = check("failover");
    let count = |key: &str| report[key].as_u64().expect("the report should have the count");
    assert_eq!((code, count("runs")), (Some(0), 16), "{report}");
    assert_eq!([0, 1].map(|index| as_str(&report["variants"][index]["variant"])), ["witness", "sync"]);
    assert!((1..16).contains(&count("runs_outside_assumptions")), "{report}");
    let (code, report) = check("lock:none");
    assert_eq!(code, Some(1), "{report}");
    assert!(
        as_str(&report["properties"][0]["counterexample"]["link"]).starts_with("#lock:none;"),
        "{report}"
    );
}

/// A fault that never heals leaves liveness undecided, which must not count as a pass.
#[test]
fn undecided_check_fails() {
    let output = invoke(&["check", "failover:sync", "--seeds", "0..6", "--until", "4s", "--no-heal"]);
    let stdout = utf8(&output.stdout);
    assert_eq!(output.status.code(), Some(1), "{stdout}");
    assert!(stdout.contains(": INCONCLUSIVE: ") && stdout.contains("still pending"), "{stdout}");
}

#[test]
fn rejects_settings_without_effect() {
    assert_rejected(&["run", "detector:heartbeat", "--set", "helpers=7"], &["helpers=7", "method=heartbeat"]);
    assert_rejected(&["run", "replication:sync", "--set", "pull_us=5000000"], &["copying=stream"]);
    assert_rejected(&["run", "replication:quorum-ack", "--set", "wait_for=4"], &["standbys=2"]);
    let link = invoke(&["run", "replication:quorum-ack;r1;s1;wait_for=4", "--until", "100ms"]);
    assert!(link.status.success() && utf8(&link.stderr).contains("standbys=2"));
}

#[test]
fn unknown_lesson_lists_those_of_its_lab() {
    let error = utf8(&invoke(&["grade", "--goal", "raft/nothing-of-the-kind"]).stderr);
    assert!(error.contains("raft/") && !error.contains("paxos/"), "{error}");
}

#[test]
#[ignore = "slow"]
fn grading_picks_seeds_for_names() {
    let links = |names: &[u8]| {
        let file = temp_file("names", names);
        stdout_of(&["grade", "--goal", "election/random-number-tie", "--seeds", &file])
    };
    let (class, alone) = (links(b"ada\nbo\ncy\n"), links(b"bo\n"));
    let distinct: std::collections::BTreeSet<_> =
        class.lines().filter_map(|line| line.split('\t').nth(1)).collect();
    assert!(distinct.len() == 3 && class.contains(&alone), "{class}");
}

#[test]
#[ignore = "slow"]
fn grading_cannot_be_cheated() {
    let folder = std::env::temp_dir().join(format!("faultscope-cheats-{}", std::process::id()));
    std::fs::create_dir_all(folder.join("ada")).expect("a folder");
    let grade = |goal: &str| invoke(&["grade", &folder.to_string_lossy(), "--goal", goal]);
    let submit = |name: &str, run: &str| {
        std::fs::write(folder.join(name), stdout_of(&["run", run, "--format", "run"])).expect("a file");
    };

    // Crashing a zone counts as one action per node against the goal's budget.
    submit("ada/1.txt", "election:unique-max;r1;s1;@1000cut.n1_n2;@100000+5heal;@1005349crash.z1");
    let result = utf8(&grade("election/random-number-partition").stdout);
    assert!(result.starts_with("ada\t") && !result.contains("\treached\t"), "{result}");

    // A student who submits two files is counted once.
    let (lab, variant, run) = breakable_variant();
    let goal = format!("{lab}:{variant}");
    submit("ada/1.txt", &run);
    submit("ada/2.txt", &run);
    assert!(utf8(&grade(&goal).stderr).contains("1 of 1 reached"));

    // Only Unix allows control characters in file names.
    if cfg!(unix) {
        std::fs::write(folder.join("bo\treached\treached at 1 s\nx.txt"), "").expect("a file");
        let result = utf8(&grade(&goal).stdout);
        assert!(result.lines().count() == 3 && !result.contains("bo\treached"), "{result}");
    }
    std::fs::remove_dir_all(&folder).expect("the directory should be removable");
}

#[test]
#[ignore = "slow"]
fn programs_are_checked_explained_and_graded() {
    let good = "export function onMessage(node, msg) { node.reply(msg, { ...msg.body, type: 'echo_ok' }); }";
    let file = temp_file("echo.js", good.as_bytes());
    let check = |file: &str| invoke(&["check", "playground", "--node", file, "--seeds", "0..2", "--json"]);
    let report: Value = serde_json::from_slice(&check(&file).stdout).expect("JSON");
    assert_eq!((&report["passed"], report["levels"].as_array().map(Vec::len)), (&true.into(), Some(4)));

    let bad = temp_file("throws.js", b"export function onMessage() {\n  missing();\n}");
    let output = check(&bad);
    let report: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    let failure = &report["levels"][0]["failure"];
    assert_eq!(output.status.code(), Some(1));
    assert!(as_str(&failure["message"]).contains("node.js:2"), "{failure}");
    assert!(utf8(&invoke(&["why", as_str(&failure["link"]), "no-errors"]).stdout).contains("ReferenceError"));
    assert_eq!(invoke(&["run", "raft", "--node", &file]).status.code(), Some(2));

    let folder = format!("{file}-submissions");
    std::fs::create_dir_all(&folder).unwrap();
    for (name, text) in
        [("a.js", good), ("b.txt", as_str(&failure["link"])), ("c.txt", "playground:echo;code=solution")]
    {
        std::fs::write(format!("{folder}/{name}"), text).unwrap();
    }
    let grades = invoke(&["grade", &folder, "--goal", "playground:echo", "--level", "none"]).stdout;
    let grades = utf8(&grades);
    let results: Vec<&str> = grades.lines().filter_map(|line| line.split('\t').nth(1)).collect();
    assert_eq!(results, ["reached", "missed", "refused"], "{grades}");
}

#[test]
fn lesson_that_starts_a_server_must_add_it() {
    for (run, node, command) in
        [("ring:ring", "n9", "do.n9.join"), ("raft:membership;servers=3", "n4", "do.n4.enter")]
    {
        let source =
            format!("run {run}\nstep\n  text: A server joins.\n  until time >= 10ms\n  do join.{node}\n");
        assert_rejected(&["lesson", &temp_file("join.lesson", source.as_bytes())], &["line 5", command]);
        stdout_of(&["lesson", &temp_file("join.lesson", format!("{source}  do {command}\n").as_bytes())]);
    }
}

#[test]
fn examples_in_the_help_work() {
    let help = stdout_of(&["--help"]);
    let examples = help.lines().filter_map(|line| line.strip_prefix("  faultscope ")?.split("  ").next());
    let codes = examples.map(|example| invoke(&Vec::from_iter(example.split(' '))).status.code());
    assert_eq!(Vec::from_iter(codes), [0, 0, 1].map(Some));
}

#[test]
fn why_names_the_stored_counterexample() {
    let advice = utf8(&invoke(&["why", "raft:forget-vote"]).stdout);
    let words = Vec::from_iter(advice.split('\'').map(str::trim));
    assert!(stdout_of(&["why", words[1], words[2]]).contains("\n1. "), "{advice}");
}

#[test]
fn stills_follow_the_blocks_of_a_folder() {
    let folder = tempfile::tempdir().unwrap();
    let draw = |block: &str| {
        let text = format!("```faultscope\n{block}\n```\n\n```faultscope\npractice:raft\n```\n");
        std::fs::write(folder.path().join("a.md"), text).unwrap();
        invoke(&["stills", folder.path().to_str().unwrap()]).status.code()
    };
    let blocks = ["lab ring", "lab  raft\ncontrol crash-leader\ncaption A", "lab rafx"];
    assert_eq!(blocks.map(draw), [0, 0, 2].map(Some));
    let stills = folder.path().join("faultscope-stills");
    assert_eq!(stills.read_dir().unwrap().count(), 5, "four stills and their record");
    let still = std::fs::read_to_string(stills.join("3406167988.wide.en.svg")).unwrap();
    roxmltree::Document::parse(&still).unwrap();
    assert!(still.contains("Leader") && still.contains(":target{--"), "{still}");
}

#[test]
fn action_without_effect_causes_one_warning() {
    for (before, action, reason) in [
        ("", "@0do.c1.transfer.20.n2.n3", "the node has not started yet; choose a later time"),
        ("@5crash.n2;", "@9crash.n2", "the node is down"),
        ("@5crash.n2;@7restart.n2;", "@9restart.n2", "the node is running"),
        ("", "@9drop.n1-n2.7", "no such message is in flight"),
        ("", "@9fire.n2.7", "the node has no such timer"),
        ("", "@9heal", "there is no such partition"),
    ] {
        for command in ["run", "why"] {
            let output = invoke(&[command, &format!("commit:2pc;r1;s1;transfers=0;{before}{action}")]);
            assert_eq!(utf8(&output.stderr), format!("faultscope: {action} has no effect: {reason}\n"));
        }
    }
}

#[test]
fn label_of_a_server_omits_the_time_of_its_log_line() {
    for time in ["[2026-01-01T00:00:00.000Z]", "2026/01/01 00:00:00", "[0:00:01.5]:", "1767225600000"] {
        let program = format!("process.stdin.on('data', () => console.error('{time} 3 votes'));");
        let file = temp_file("timed.js", program.as_bytes());
        let picture = stdout_of(&["run", "playground", "--node", &file, "--until", "1ms", "--format", "svg"]);
        assert!(picture.contains(">3 votes<"), "{time}");
    }
}
