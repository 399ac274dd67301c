//! The command as a person and a script use it: words in, lines and exit codes out. No test names a protocol; the
//! labs are asked for what they have.

use std::io::Write;
use std::process::{Command, Output, Stdio};

use serde_json::Value;

fn command(words: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_faultscope"));
    command.args(words).stdin(Stdio::null());
    command
}

fn call(words: &[&str]) -> Output {
    command(words).output().expect("the command runs")
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8(bytes.to_vec()).expect("text")
}

/// What a call that works prints.
fn printed(words: &[&str]) -> String {
    let output = call(words);
    assert_eq!(output.status.code(), Some(0), "{words:?}: {}", text(&output.stderr));
    assert_eq!(text(&output.stderr), "", "{words:?}");
    text(&output.stdout)
}

fn json_lines(text: &str) -> Vec<Value> {
    text.lines()
        .map(|line| serde_json::from_str(line).unwrap_or_else(|error| panic!("{error}: {line}")))
        .collect()
}

fn labs() -> Vec<Value> {
    serde_json::from_str(&printed(&["labs", "--json"])).expect("JSON")
}

fn word(value: &Value) -> &str {
    value.as_str().expect("a word")
}

/// The first lab, and its first variant of a standing.
fn variant_of(standing: &str) -> (String, String) {
    let labs = labs();
    let found = labs.iter().find_map(|lab| {
        let variants = lab["variants"].as_array()?;
        let variant = variants.iter().find(|variant| variant["standing"] == standing)?;
        Some((word(&lab["id"]).to_owned(), word(&variant["id"]).to_owned()))
    });
    found.expect("a lab has such a variant")
}

/// Bad input: exit code 2, nothing on the standard output, one line that contains these words.
fn is_refused(words: &[&str], parts: &[&str]) {
    let output = call(words);
    let error = text(&output.stderr);
    assert_eq!(output.status.code(), Some(2), "{words:?}: {error}");
    assert_eq!(text(&output.stdout), "", "{words:?}");
    assert_eq!(error.lines().count(), 1, "{words:?}: {error}");
    for part in parts {
        assert!(error.contains(part), "{words:?}: {error:?} without {part:?}");
    }
}

#[test]
fn labs_are_listed_for_people_and_for_scripts() {
    let list = printed(&["labs"]);
    for lab in labs() {
        assert!(list.contains(word(&lab["title"]["en"])));
        for variant in lab["variants"].as_array().expect("variants") {
            assert!(list.contains(word(&variant["id"])));
            assert!(!variant["settings"].as_array().expect("settings").is_empty());
        }
        let alone = printed(&["labs", word(&lab["id"])]);
        assert!(alone.starts_with(word(&lab["id"])) && alone.contains("--set latency_us="), "{alone}");
    }
}

/// Where nothing happened, nothing is proved.
#[test]
fn a_check_that_proves_nothing_is_no_success() {
    let (lab, variant) = variant_of("right");
    let told = call(&["check", &lab, "--variant", &variant, "--seeds", "0..3", "--until", "20us"]);
    let said = text(&told.stdout);
    assert_eq!(told.status.code(), Some(1), "{said}");
    assert!(
        said.contains(": open (premise 0 times)") && said.contains("this check proves nothing"),
        "{said}"
    );
}

#[test]
fn one_run_in_every_format() {
    let (lab, variant) = variant_of("right");
    let whole =
        |format: &str| printed(&["run", &lab, "--variant", &variant, "--seed", "7", "--format", format]);
    let run = |format: &str| {
        printed(&["run", &lab, "--variant", &variant, "--seed", "7", "--until", "800ms", "--format", format])
    };
    let events = json_lines(&run("events"));
    assert_eq!((word(&events[0]["lab"]), word(&events[0]["variant"])), (lab.as_str(), variant.as_str()));
    assert_eq!(events[0]["seed"], 7);
    assert!(events.len() > 50);
    assert!(events[1..].iter().all(|line| line["at_us"].as_u64().is_some_and(|at_us| at_us <= 800_000)));
    assert_eq!(run("events"), run("events"), "the same again");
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
fn a_link_is_a_run_again() {
    let (lab, _) = variant_of("right");
    let link =
        printed(&["run", &lab, "--seed", "3", "--faults", "random", "--until", "3s", "--format", "link"]);
    let address = format!("https://example.org/lab/{}", link.trim());
    assert!(link.contains(";@"), "faults are in the link: {link}");
    let by_words = ["run", &lab, "--seed", "3", "--faults", "random", "--until", "3s", "--format", "events"];
    let by_link = ["run", &address, "--until", "3s", "--format", "events"];
    assert_eq!(printed(&by_words), printed(&by_link));
    let other = ["run", &lab, "--seed", "3", "--faults", "random", "--nemesis-seed", "4", "--until", "3s"];
    assert_ne!(printed(&[&other[..], &["--format", "link"]].concat()), link);
}

/// A folder of this test's own, with a file in it; the file's path.
fn file(name: &str, bytes: &[u8]) -> String {
    let folder = std::env::temp_dir().join(format!("faultscope-files-{}", std::process::id()));
    std::fs::create_dir_all(&folder).expect("a folder");
    let path = folder.join(name);
    std::fs::write(&path, bytes).expect("a file");
    path.to_string_lossy().into_owned()
}

#[test]
fn a_run_is_a_file_and_a_run_again() {
    let (lab, _) = variant_of("right");
    let words = ["run", &lab, "--seed", "3", "--faults", "random", "--until", "2s", "--format"];
    let run = printed(&[&words[..], &["run"]].concat());
    let events = printed(&[&words[..], &["events"]].concat());
    assert_eq!(run.lines().count(), 1);
    let kept = [
        file("plain.run", run.as_bytes()),
        file("windows.run", format!("\u{feff}#{}\r\n", run.trim()).as_bytes()),
        file("link.txt", format!("https://example.org/course/#{run}").as_bytes()),
    ];
    for path in &kept {
        assert_eq!(printed(&["run", path, "--until", "2s", "--format", "events"]), events, "{path}");
    }
    let mut child = command(&["run", "-", "--until", "2s", "--format", "events"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("the command runs");
    child.stdin.take().expect("a pipe").write_all(run.as_bytes()).expect("it is read");
    assert_eq!(text(&child.wait_with_output().expect("it ends").stdout), events);

    let (binary, empty) = (file("picture.run", b"\x89PNG\0\xff"), file("empty.run", b" \n"));
    let (large, other) = (file("large.run", &vec![b'a'; 300_000]), file("other.run", b"once upon a time"));
    is_refused(&["run", &binary], &["picture.run", "UTF-8"]);
    is_refused(&["run", &empty], &["empty.run", "empty"]);
    is_refused(&["run", &large], &["large.run", "256 KB"]);
    is_refused(&["run", &other], &["once upon a time"]);
}

#[test]
fn spans_and_pictures_of_time() {
    let (lab, _) = variant_of("right");
    let run = |words: &[&str]| printed(&[&["run", &lab], words].concat());
    let part = json_lines(&run(&["--from", "300ms", "--until", "500ms", "--format", "events"]));
    let times = part[1..].iter().map(|line| line["at_us"].as_u64().expect("a time"));
    assert!(times.clone().count() > 5 && times.clone().all(|at_us| (300_000..=500_000).contains(&at_us)));
    let diagram = run(&["--from", "300ms", "--until", "500ms", "--format", "spacetime", "--lang", "zh"]);
    assert!(diagram.starts_with("<svg") && diagram.contains("300 ms 到 500 ms 的时空图"), "{diagram}");
    assert!(run(&["--format", "spacetime"]).contains("from 0 ms to 400 ms"));
    let across = ["run", &lab, "--format", "spacetime", "--across", "n1=100ms,n2=120ms"];
    let cut = call(&across);
    assert!(text(&cut.stderr).to_lowercase().contains("consistent") && text(&cut.stdout).starts_with("<svg"));
    is_refused(&["run", &lab, "--format", "spacetime", "--across", "n1"], &["NODE=TIME"]);
    let film = run(&["--from", "300ms", "--until", "400ms", "--format", "animation", "--frames", "12"]);
    assert!(film.contains("@keyframes") && film.ends_with("</svg>\n"));
    is_refused(&["run", &lab, "--format", "animation", "--frames", "1000"], &["--frames", "240"]);
    is_refused(&["run", &lab, "--from", "3s", "--until", "2s", "--format", "events"], &["--from"]);
    is_refused(&["run", &lab, "--until", "1000s", "--format", "spacetime"], &["4000", "choose a span"]);
    let long = call(&["run", &lab, "--until", "60s", "--format", "mermaid"]);
    assert_eq!(long.status.code(), Some(0));
    assert!(text(&long.stdout).encode_utf16().count() <= 50_000);
    assert!(text(&long.stderr).contains("ends at step") && text(&long.stderr).lines().count() == 1);
}

#[test]
fn settings_and_scripts_reach_the_run() {
    let (lab, _) = variant_of("right");
    let script = "# two faults\n@100000 crash.n1\n\n@200ms restart n1 # back\n";
    let mut child = command(&["run", &lab, "--set", "loss_ppm=10000", "--script", "-", "--format", "link"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("the command runs");
    child.stdin.take().expect("a pipe").write_all(script.as_bytes()).expect("it is read");
    let output = child.wait_with_output().expect("it ends");
    let link = text(&output.stdout);
    assert!(link.contains(";loss_ppm=10000;@100000crash.n1;@200000restart.n1"), "{link}");
}

#[test]
fn a_naive_variant_is_found_out_and_its_link_shows_it() {
    // Of all naive variants, one that breaks by itself what must always hold.
    let labs = labs();
    let all = labs.iter().flat_map(|lab| {
        let variants = lab["variants"].as_array().expect("variants").iter();
        variants.map(move |variant| (word(&lab["id"]), variant))
    });
    let breaks_by_itself = |(_, variant): &(&str, &Value)| {
        let mut properties = variant["properties"].as_array().expect("properties").iter();
        variant["broken_by"].as_str().is_some_and(|run| !run.contains('@'))
            && properties.any(|property| property["claimed"] == true && property["mode"] == "always")
    };
    let (lab, variant) = all.into_iter().find(breaks_by_itself).expect("a variant that breaks by itself");
    let seeds = "0..3";
    let words = ["check", lab, "--variant", word(&variant["id"]), "--seeds", seeds, "--until", "10s"];
    let output = call(&[&words[..], &["--json"]].concat());
    assert_eq!(output.status.code(), Some(1), "{}", text(&output.stderr));
    let found: Value = serde_json::from_str(&text(&output.stdout)).expect("JSON");
    let properties = found["properties"].as_array().expect("properties");
    let broken = properties.iter().find(|property| property["shortest"]["link"].is_string()).expect("a link");
    let link = word(&broken["shortest"]["link"]);
    let told = call(&["check", lab, "--variant", word(&variant["id"]), "--seeds", seeds, "--until", "10s"]);
    assert_eq!(told.status.code(), Some(1));
    assert!(text(&told.stdout).contains(link), "the same link for people");
    let summary = call(&["run", link, "--until", "10s", "--json"]);
    let summary: Value = serde_json::from_str(&text(&summary.stdout)).expect("JSON");
    let verdicts = summary["properties"].as_array().expect("verdicts");
    let verdict =
        verdicts.iter().find(|verdict| verdict["property"] == broken["property"]).expect("a verdict");
    assert!(["broken", "unmet"].contains(&word(&verdict["verdict"])), "{link}: {verdict}");
    assert_eq!(verdict["step"], broken["shortest"]["step"], "{link} breaks where its cursor stands");
    let actions = broken["shortest"]["actions"].as_u64().expect("a count");
    assert_eq!(link.matches('@').count() as u64, actions, "{link}");
    assert_eq!(verdict["finding"], broken["shortest"]["finding"], "{link}");
}

/// Each cause comes with the run that does not have it, and there the property does not break.
#[test]
fn why_names_causes_and_whoever_doubts_can_play_without_them() {
    let labs = labs();
    let variants = labs.iter().flat_map(|lab| lab["variants"].as_array().expect("variants"));
    let run = variants.into_iter().find_map(|variant| variant["broken_by"].as_str()).expect("a run");
    let verdict = |run: &str, until: &str, property: &Value| {
        let told = text(&call(&["run", run, "--until", until, "--json"]).stdout);
        let told: Value = serde_json::from_str(&told).expect("JSON");
        let mut all = told["properties"].as_array().expect("verdicts").clone().into_iter();
        let found = all
            .find(|one| one["property"] == *property || (property.is_null() && one["verdict"] == "broken"));
        found.expect("a verdict")
    };
    let broken = verdict(run, "10s", &Value::Null);
    let property = word(&broken["property"]);
    let told: Value = serde_json::from_str(&printed(&["why", run, property, "--json"])).expect("JSON");
    assert_eq!((&told["step"], &told["verdict"]), (&broken["step"], &broken["verdict"]));
    let until = format!("{}us", told["at_us"]);
    let causes = told["causes"].as_array().expect("causes");
    assert!((1..=7).contains(&causes.len()), "{told}");
    let words = printed(&["why", run, property]);
    for cause in causes {
        let without = word(&cause["without"]);
        assert_ne!(verdict(without, &until, &broken["property"])["verdict"], "broken", "{without}");
        assert!(words.contains(word(&cause["words"])), "{words}");
    }
    let (lab, variant) = variant_of("right");
    let fine = call(&["why", &lab, "--variant", &variant]);
    assert_eq!(fine.status.code(), Some(1));
    assert!(text(&fine.stdout).contains("nothing to explain"));
    is_refused(&["why", run, "nonesuch"], &["no property is called “nonesuch”"]);
}

/// A rate, a budget, and faults that stand: each changes what strikes, and says so.
#[test]
fn faults_are_drawn_as_told() {
    let (lab, variant) = variant_of("right");
    let count = |more: &[&str]| {
        let words = ["check", &lab, "--variant", &variant, "--seeds", "0..4", "--until", "5s", "--json"];
        let found: Value = serde_json::from_str(&printed(&[&words[..], more].concat())).expect("JSON");
        found["fault_actions"].as_u64().expect("a count")
    };
    let usual = count(&[]);
    assert_eq!(count(&["--fault-budget", "0"]), 0);
    let few = count(&["--fault-budget", "2"]);
    assert!(few > 0 && few < usual, "{few} of {usual}");
    assert!(count(&["--fault-rate", "40"]) > usual);
    assert!(count(&["--fault-rate", "0.5"]) < usual);
    assert!(count(&["--no-heal"]) < usual);
    let refused = call(&["check", &lab, "--fault-rate", "many"]);
    assert_eq!(refused.status.code(), Some(2));
    assert!(text(&refused.stderr).contains("faults a second"), "{}", text(&refused.stderr));
}

#[test]
fn a_search_breaks_a_naive_variant_with_a_run_that_shows_it() {
    let labs = labs();
    let mut naive = labs.iter().flat_map(|lab| {
        let variants = lab["variants"].as_array().expect("variants").iter();
        variants.filter(|variant| variant["standing"] == "naive").map(|variant| (word(&lab["id"]), variant))
    });
    let bounds = ["--crashes", "1", "--states", "4000"];
    let explore = |lab: &str, variant: &Value, more: &[&str]| {
        call(&[&["explore", lab, "--variant", word(&variant["id"])], &bounds[..], more].concat())
    };
    let is_broken = |property: &&Value| property["verdict"] == "broken" && property["claimed"] == true;
    let found = naive.find_map(|(lab, variant)| {
        let output = explore(lab, variant, &["--json"]);
        let found: Value = serde_json::from_str(&text(&output.stdout)).expect("JSON");
        let broken = found["properties"].as_array()?.iter().find(is_broken)?.clone();
        assert_eq!(output.status.code(), Some(1));
        Some((lab, variant, found, broken))
    });
    let (lab, variant, found, broken) = found.expect("a naive variant that breaks within few states");
    assert_eq!(found["exhausted"], false);
    assert!(found["unique"].as_u64() <= Some(4000) && found["states"].as_u64() > found["unique"].as_u64());
    assert_eq!(broken["replayed"], true);
    let link = word(&broken["link"]);
    assert!(text(&explore(lab, variant, &[]).stdout).contains(link), "the same link for people");
    let summary: Value = serde_json::from_str(&text(&call(&["run", link, "--json"]).stdout)).expect("JSON");
    let verdicts = summary["properties"].as_array().expect("verdicts");
    let verdict = verdicts.iter().find(|verdict| verdict["property"] == broken["property"]);
    assert_eq!(verdict.expect("a verdict")["verdict"], "broken", "{link}");
}

#[test]
fn a_search_says_whether_it_visited_every_state() {
    let (lab, variant) = variant_of("right");
    let explore = |more: &[&str]| {
        let output = call(&[&["explore", &lab, "--variant", &variant], more].concat());
        assert_eq!(output.status.code(), Some(1), "what proves nothing of a claim is no success");
        text(&output.stdout)
    };
    assert!(explore(&["--timers", "0", "--commands", "0"]).contains("this search proves nothing of "));
    let still: Value =
        serde_json::from_str(&explore(&["--timers", "0", "--commands", "0", "--json"])).expect("JSON");
    assert_eq!((&still["exhausted"], &still["limits"]), (&Value::Bool(true), &Value::Array(Vec::new())));
    let mut properties = still["properties"].as_array().expect("properties").iter();
    assert!(properties.any(|property| property["verdict"] == "held"));
    let cut: Value = serde_json::from_str(&explore(&["--states", "100", "--json"])).expect("JSON");
    assert_eq!((&cut["exhausted"], &cut["unique"]), (&Value::Bool(false), &Value::from(100)));
    let mut properties = cut["properties"].as_array().expect("properties").iter();
    assert!(properties.all(|property| property["verdict"] != "held"));
    assert!(explore(&["--states", "100"]).contains("not exhausted: there are more states than the bound"));
    let later: Value =
        serde_json::from_str(&explore(&["--at", "40", "--depth", "1", "--json"])).expect("JSON");
    assert_eq!((&later["from_step"], &later["depth"]), (&Value::from(40), &Value::from(1)));
}

#[test]
fn a_right_variant_is_not() {
    let (lab, variant) = variant_of("right");
    let found =
        printed(&["check", &lab, "--variant", &variant, "--seeds", "0..10", "--until", "5s", "--json"]);
    let found: Value = serde_json::from_str(&found).expect("JSON");
    assert_eq!(found["runs"], 10);
    assert!(found["fault_actions"].as_u64() > Some(10));
    let mut properties = found["properties"].as_array().expect("properties").iter();
    assert!(properties.all(|property| property["broken_runs"] == 0));
}

#[test]
fn stories_are_played_in_both_languages() {
    let labs = labs();
    let stories = labs.iter().flat_map(|lab| {
        let stories = lab["stories"].as_array().expect("stories").iter();
        stories.map(move |story| (format!("{}/{}", word(&lab["id"]), word(&story["id"])), &story["title"]))
    });
    for (name, title) in stories {
        assert!(printed(&["story", &name]).starts_with(word(&title["en"])));
        assert!(printed(&["story", &name, "--lang", "zh"]).starts_with(word(&title["zh"])));
    }
}

#[test]
fn a_story_whose_claim_fails_is_broken_and_a_bad_one_refused() {
    let (lab, variant) = variant_of("right");
    let story = |place: &str| {
        format!(
            "story x\ntitle\n  en: X\n  zh: 测试\nrun {lab}:{variant}\nstep\n  {place}\n  en: X\n  zh: 测试\n"
        )
    };
    let folder = std::env::temp_dir().join(format!("faultscope-stories-{}", std::process::id()));
    std::fs::create_dir_all(&folder).expect("a folder");
    let file = |name: &str, place: &str| {
        let path = folder.join(name);
        std::fs::write(&path, story(place)).expect("a file");
        path.to_string_lossy().into_owned()
    };
    let (good, broken, bad) = (
        file("good", "until time >= 1ms"),
        file("broken", "claim time >= 1ms"),
        file("bad", "unitl time >= 1ms"),
    );
    assert!(printed(&["story", &good]).contains("1. X"));
    let output = call(&["story", &broken]);
    assert_eq!(output.status.code(), Some(1));
    assert!(text(&output.stderr).contains("line 7: “time >= 1ms” does not hold"), "{}", text(&output.stderr));
    is_refused(&["story", &bad], &["line 7", "unitl", "did you mean “until”?"]);
    std::fs::remove_dir_all(&folder).expect("it goes");
}

/// Breaking a naive variant as a class does it: each hand-in is a line, and one that cannot be read stops nothing.
#[test]
fn hand_ins_are_judged_by_playing_them_again() {
    let (lab, variant, run) = breakable();
    let goal = format!("{lab}:{variant}");
    let folder = std::env::temp_dir().join(format!("faultscope-hand-ins-{}", std::process::id()));
    for inner in ["of a platform/deep/er", "zoe/deep/er"] {
        std::fs::create_dir_all(folder.join(inner)).expect("a folder");
    }
    let solved = printed(&["run", &run, "--format", "run"]);
    let without_end = solved.trim().rsplit_once(";f").expect("a fingerprint").0;
    let files: [(&str, &[u8]); 6] = [
        ("ada.txt", solved.as_bytes()),
        ("of a platform/deep/er/run.txt", without_end.as_bytes()),
        ("of a platform/run.txt", solved.as_bytes()),
        ("bo.txt", without_end.as_bytes()),
        ("cy.txt", b"\xff\xfe1"),
        (".hidden", b"x"),
    ];
    for (name, content) in files {
        std::fs::write(folder.join(name), content).expect("a file");
    }
    let place = folder.to_string_lossy().into_owned();
    let graded = |more: &[&str]| {
        let output = call(&[&["grade", &place, "--goal", &goal, "--json"], more].concat());
        assert_eq!(output.status.code(), Some(0), "{}", text(&output.stderr));
        let lines = json_lines(&text(&output.stdout));
        lines
            .iter()
            .map(|line| format!("{}: {}", word(&line["name"]), word(&line["result"])))
            .collect::<Vec<_>>()
    };
    let of_all = [
        "ada: reached",
        "bo: refused",
        "cy: unreadable",
        "of a platform: refused",
        "of a platform: reached",
        "zoe: missing",
    ];
    assert_eq!(graded(&[]), of_all);
    let seeds = folder.join(".seeds");
    std::fs::write(&seeds, "ada\t77\nzed\t1\n").expect("a file");
    let seeds = seeds.to_string_lossy().into_owned();
    let of_seeds = [
        "ada: refused",
        "bo: refused",
        "cy: refused",
        "of a platform: refused",
        "of a platform: refused",
        "zoe: missing",
        "zed: missing",
    ];
    assert_eq!(graded(&["--seeds", &seeds]), of_seeds);
    assert!(printed(&["grade", "--goal", &goal, "--seeds", &seeds]).starts_with(&format!("ada\t#{goal};")));
    std::fs::remove_dir_all(&folder).expect("it goes");
    is_refused(&["grade", &place, "--goal", &goal], &[&place]);
    is_refused(&["grade", "--goal", &format!("{lab}/nowhere")], &["unknown story"]);
}

/// A naive variant that breaks by what is done to it, with the run that breaks it.
fn breakable() -> (String, String, String) {
    let labs = labs();
    let found = labs.iter().find_map(|lab| {
        let variants = lab["variants"].as_array()?;
        let variant =
            variants.iter().find(|it| it["broken_by"].as_str().is_some_and(|run| run.contains(";@")))?;
        let words = (word(&lab["id"]), word(&variant["id"]), word(&variant["broken_by"]));
        Some((words.0.to_owned(), words.1.to_owned(), words.2.to_owned()))
    });
    found.expect("a lab has such a variant")
}

#[test]
fn bad_input_is_refused_in_one_line_that_says_what_and_where() {
    let (lab, variant) = variant_of("right");
    let close = format!("{lab}x");
    let bad_run = format!("{lab}:{variant};r1;@5crush.n1");
    let nobody = format!("{lab}:{variant};@5crash.n99");
    is_refused(&[], &["subcommand"]);
    is_refused(&["rnu"], &["unknown command “rnu”; did you mean “run”?"]);
    is_refused(&["run"], &["<LAB>"]);
    is_refused(&["run", &close], &[&format!("did you mean “{lab}”?")]);
    is_refused(&["run", &lab, "--variant", "nonesuch"], &["nonesuch"]);
    is_refused(&["run", &lab, "--set", "los_ppm=1"], &["did you mean “loss_ppm”?"]);
    is_refused(&["run", &lab, "--set", "loss_ppm=x"], &["loss_ppm=x", "expected"]);
    is_refused(&["run", &lab, "--set", "loss_ppm"], &["KEY=VALUE"]);
    is_refused(&["run", &lab, "--until", "5h"], &["--until", "5h", "10s"]);
    is_refused(&["run", &lab, "--format", "evnts"], &["evnts", "events"]);
    is_refused(&["run", &lab, "--seed", "-1"], &["-1"]);
    is_refused(&["run", &lab, "--sed", "1"], &["--sed", "--seed"]);
    is_refused(&["run", &bad_run], &["crush", "did you mean “crash”?"]);
    is_refused(&["run", &nobody], &["no node n99"]);
    is_refused(&["run", &lab, "--script", "no-such-file"], &["no-such-file"]);
    is_refused(&["check", &lab, "--seeds", "5..1"], &["--seeds"]);
    is_refused(&["check", &bad_run.replace("crush", "crash")], &["actions"]);
    is_refused(&["explore", &lab, "--crashes", "some"], &["--crashes", "expected a number, or any"]);
    is_refused(&["explore", &lab, "--property", "nonesuch"], &["no property is called “nonesuch”"]);
    is_refused(&["explore", &lab, "--at", "999999999"], &["step"]);
    is_refused(&["explore", &bad_run], &["crush"]);
    is_refused(&["story", "no-such/story"], &["no-such/story"]);
}

/// What somebody types who has never seen the command: each answer has the call that was meant.
#[test]
fn a_newcomer_is_told_what_to_type() {
    let (lab, variant) = variant_of("right");
    let labs = labs();
    let story = labs.iter().find_map(|lab| {
        let story = lab["stories"].as_array()?.first()?;
        Some((word(&lab["id"]).to_owned(), word(&story["id"]).to_owned()))
    });
    let (story_lab, story) = story.expect("a story");
    let run_text = format!("{lab}:{variant};r1;s1");
    let is_answered = |words: &[&str], meant: &str| is_refused(words, &[&format!("`faultscope {meant}`")]);
    is_answered(&["run", &lab, &variant], &format!("run {lab} --variant {variant}"));
    is_answered(&["check", &lab, &variant], &format!("check {lab} --variant {variant}"));
    is_answered(&["run", &lab, "--latency", "10ms"], &format!("run {lab} --set latency_us=10ms-10ms"));
    is_answered(&["run", &lab, "--latency=1-10"], &format!("run {lab} --set latency_us=1ms-10ms"));
    is_answered(&["run", &lab, "--loss-ppm", "5%"], &format!("run {lab} --set loss_ppm=5%"));
    is_answered(&["run", &lab, "7"], &format!("run {lab} --seed 7"));
    is_answered(&["run", &lab, "20s"], &format!("run {lab} --until 20s"));
    is_answered(&["run", &lab, "svg"], &format!("run {lab} --format svg"));
    is_answered(&["run", &lab, "loss_ppm=5"], &format!("run {lab} --set loss_ppm=5"));
    is_answered(&["run", &lab, "--sed", "1"], &format!("run {lab} --seed 1"));
    is_answered(&["run", &lab, "help"], "run --help");
    is_answered(&["check", &lab, "0..50"], &format!("check {lab} --seeds 0..50"));
    is_answered(&["run", &format!("{lab}/{variant}")], &format!("run {lab} --variant {variant}"));
    is_answered(&["run", &format!("{story_lab}/{story}")], &format!("story {story_lab}/{story}"));
    is_answered(&["story", &story], &format!("story {story_lab}/{story}"));
    is_answered(&["story", &story_lab, &story], &format!("story {story_lab}/{story}"));
    is_answered(&[&lab], &format!("run {lab}"));
    is_answered(&[&run_text], &format!("run '{run_text}'"));
    is_answered(&["play", &lab], &format!("run {lab}"));
    is_answered(&["version"], "--version");
    is_refused(&["run", "nofile.txt"], &["there is no file nofile.txt", &lab]);
    is_refused(&["run", &lab, "--seed", "seven"], &["--seed", "seven", "a whole number, such as 7"]);
    is_refused(&["run", &lab, "--until", "20"], &["--until", "a time has a unit; did you mean 20s?"]);
    is_refused(&["check", &lab, "--until", "5000"], &["did you mean 5000ms?"]);
    is_refused(&["check", &lab, "--seeds", "100"], &["did you mean 0..100"]);
    is_refused(&["run", &lab, "--seed", "-1"], &["“-1” is below 0"]);
    is_answered(&["run", &lab, "--until", "10", "s"], &format!("run {lab} --until 10s"));
    is_answered(&["run", &lab, "--set", "latency_us", "1-2"], &format!("run {lab} --set latency_us=1-2"));
    is_answered(
        &["run", &lab, &variant, "7", "10s"],
        &format!("run {lab} --variant {variant} --seed 7 --until 10s"),
    );
    is_refused(&["run", &lab, "--set", "latency_us=soon"], &["latency_us=soon", "µs"]);
    assert_eq!(printed(&["help"]), printed(&["--help"]));
    assert_eq!(printed(&["help", "run"]), printed(&["run", "--help"]));
}

#[test]
fn an_option_that_would_do_nothing_is_refused() {
    let (lab, _) = variant_of("right");
    for (words, option) in [
        (&["run", &lab, "--fault-rate", "5"][..], "--fault-rate has no effect without --faults random"),
        (&["run", &lab, "--fault-budget", "5"], "--fault-budget has no effect without --faults random"),
        (&["run", &lab, "--nemesis-seed", "5"], "--nemesis-seed has no effect without --faults random"),
        (&["run", &lab, "--no-heal"], "--no-heal has no effect without --faults random"),
        (&["run", &lab, "--frames", "9"], "--frames has no effect with --format summary"),
        (&["run", &lab, "--across", "n1=1ms"], "--across has no effect with --format summary"),
        (&["run", &lab, "--theme", "dark"], "--theme has no effect with --format summary"),
        (&["run", &lab, "--from", "1s"], "--from has no effect with --format summary"),
        (&["run", &lab, "--format", "svg", "--from", "1s"], "--from has no effect with --format svg"),
        (&["run", &lab, "--format", "link", "--until", "1s"], "--until has no effect with --format link"),
        (&["run", &lab, "--format", "events", "--json"], "--json has no effect with --format events"),
        (&["run", &lab, "--format", "events", "--lang", "zh"], "--lang has no effect with --format events"),
        (&["run", &lab, "--json", "--lang", "zh"], "--lang has no effect with --json"),
        (&["check", &lab, "--faults", "none", "--no-heal"], "--no-heal has no effect with --faults none"),
        (&["run", &lab, "--set", "loss_ppm=1", "--set", "loss_ppm=2"], "--set loss_ppm stands twice"),
        (&["experiment", "x", "--set", "a=1", "--set", "a=2"], "--set a stands twice"),
        (&["explore", &lab, "--down", "2"], "--down has no effect without crashes"),
        (&["bench", "speed", "--steps", "9"], "--steps has no effect without seek"),
        (&["experiment", "--trials", "9"], "--trials has no effect without the name of an experiment"),
    ] {
        is_refused(words, &[option]);
    }
    // A setting that only another variant has.
    let labs = labs();
    let keys = |variant: &Value| -> Vec<String> {
        let settings = variant["settings"].as_array().expect("settings").iter();
        settings.map(|setting| word(&setting["key"]).to_owned()).collect()
    };
    let found = labs.iter().find_map(|lab| {
        let variants = lab["variants"].as_array()?;
        let known = keys(&variants[0]);
        let other = variants.iter().flat_map(keys).find(|key| !known.contains(key))?;
        Some((word(&lab["id"]), word(&variants[0]["id"]), other))
    });
    let (other_lab, first, key) = found.expect("a setting that the first variant of a lab does not have");
    is_refused(
        &["run", other_lab, "--set", &format!("{key}=1")],
        &[&format!("--set {key} has no effect"), first],
    );
    let opened = call(&["run", &format!("{other_lab}:{first};r1;{key}=1"), "--until", "1s"]);
    assert_ne!(opened.status.code(), Some(2), "a link that holds one opens");
    assert!(text(&opened.stderr).contains(&format!("{key} has no effect")), "{}", text(&opened.stderr));
}

#[test]
fn a_bound_is_named_before_it_is_reached() {
    let (lab, variant) = variant_of("right");
    let far = format!("{lab}:{variant};r1;s1;@863999999999crash.n1");
    is_refused(&["run", &far], &["the last action is at 863999.999999 s", "a digit too many?", "3600 s"]);
    let early = call(&["run", &format!("{lab}:{variant};r1;s1;@5000000crash.n1"), "--until", "1s"]);
    assert!(text(&early.stderr).contains("before its last action at 5 s"), "{}", text(&early.stderr));
    is_refused(&["run", &lab, "--until", "9999999s"], &["--until", "ten days"]);
}

#[test]
fn a_fingerprint_that_does_not_fit_is_named() {
    let (lab, variant) = variant_of("right");
    let text_of = |more: &str| format!("{lab}:{variant};r1;s3;t0{more}");
    let told = |words: &[&str]| text(&call(words).stderr);
    let other = text_of(";f0123456789abcdef");
    assert!(told(&["run", &other, "--until", "1s"]).contains("the rules have changed since"));
    assert_eq!(
        told(&["run", &other, "--until", "1s", "--seed", "4"]),
        "",
        "another run has another fingerprint"
    );
    let link = printed(&["run", &text_of(""), "--format", "link"]);
    assert_eq!(told(&["run", link.trim(), "--until", "1s"]), "");
}

#[test]
fn a_file_that_is_no_run_is_told_what_it_looks_like() {
    for (name, bytes, looks) in [
        ("page.html", &b"<!doctype html><title>\x1b[31mx</title>"[..], "a page in HTML"),
        ("data.json", b"{\"a\": 1}", "JSON"),
        ("a.png", b"\x89PNG\r\n\x1a\n", "a picture"),
        ("a.story", b"story x\ntitle\n", "faultscope story"),
        ("a.log", b"12:00 INFO started\n12:01 WARN slow\n", "a log"),
    ] {
        is_refused(&["run", &file(name, bytes)], &[name, looks, "a run is a text"]);
    }
}

#[test]
fn a_script_error_names_file_and_line() {
    let (lab, _) = variant_of("right");
    let path = std::env::temp_dir().join(format!("faultscope-script-{}", std::process::id()));
    std::fs::write(&path, "@1 heal\n@2 crush.n1\n").expect("a file");
    let name = path.to_string_lossy().into_owned();
    is_refused(&["run", &lab, "--script", &name], &[&format!("{name}:2:"), "did you mean “crash”?"]);
    std::fs::remove_file(&path).expect("it goes");
}

#[test]
fn a_closed_pipe_ends_quietly() {
    let (lab, _) = variant_of("right");
    let mut child = command(&["run", &lab, "--until", "20s", "--format", "events"])
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the command runs");
    drop(child.stdout.take());
    let output = child.wait_with_output().expect("it ends");
    assert_eq!((output.status.code(), text(&output.stderr)), (Some(0), String::new()));
}

#[test]
fn help_and_version_are_results() {
    assert!(printed(&["--help"]).contains("Usage: faultscope"));
    assert!(printed(&["--version"]).starts_with("faultscope "));
    for subcommand in ["labs", "run", "check", "explore", "why", "story"] {
        assert!(printed(&[subcommand, "--help"]).contains("Usage:"));
    }
    for tool in labs().iter().flat_map(|lab| lab["tools"].as_array().expect("tools")) {
        assert!(printed(&["--help"]).contains(word(&tool["name"])));
        assert!(printed(&[word(&tool["name"]), "--help"]).contains("Usage:"));
        is_refused(&[word(&tool["name"]), "--no-such-flag"], &["--no-such-flag"]);
    }
}

/// A story that counts errors holds under few seeds: that stops nobody else's link.
#[test]
fn a_seed_that_does_not_fit_its_story_is_named_with_one_that_does() {
    let file = std::env::temp_dir().join(format!("faultscope-seeds-{}", std::process::id()));
    let hand_out = |seeds: &[u8]| {
        std::fs::write(&file, seeds).expect("a file");
        let output = call(&["grade", "--goal", "balance/patient-client", "--seeds", &file.to_string_lossy()]);
        (output.status.code(), text(&output.stdout).lines().count(), text(&output.stderr))
    };
    let class: String = (100..110).map(|seed| format!("s{seed}\t{seed}\n")).collect();
    let (code, links, told) = hand_out(class.as_bytes());
    let spare: Vec<&str> =
        told.lines().filter_map(|line| line.strip_suffix(" fits")?.rsplit(' ').next()).collect();
    assert_eq!((code, links + spare.len()), (Some(1), 10), "{told}");
    assert_eq!(hand_out(format!("ada\t{}", spare[0]).as_bytes()), (Some(0), 1, String::new()));
    assert!(hand_out(b"ada\t1\nb\xff").2.contains("line 2: this is no text in UTF-8"));
    std::fs::remove_file(file).expect("it is there");
}
