//! *Your case*: each field takes its grammar and nothing else, and no value is ignored in silence.

use faultscope_catalogue::{SETUP_LABS, editors, lab};
use faultscope_controller::setup::SetupForm;
use faultscope_practice::setup::{Edit, Field, Setup};
use faultscope_sim::stable_hash;

use crate::prelude::*;
use crate::setup::{enter, open};

/// A reproducible source of choices.
struct Dice(u64);

impl Dice {
    fn below(&mut self, limit: usize) -> usize {
        self.0 = stable_hash(&self.0);
        (self.0 >> 16) as usize % limit
    }

    fn choose<'a>(&mut self, options: &[&'a str]) -> &'a str {
        options[self.below(options.len())]
    }
}

fn filled(link: &str, texts: &[(&'static str, &str)]) -> SetupForm {
    let mut form = open(&format!("setup:{link}"));
    for (key, text) in texts {
        enter(&mut form, key, text);
    }
    form.finish().unwrap()
}

/// Returns the answer and what stands beside it, or else the marked field and its error.
fn said(form: &SetupForm) -> String {
    if let Some((key, error)) = form.fields().find_map(|field| Some((field.key, form.content(field).1?))) {
        return format!("{key}: {}", error.en);
    }
    form.remarks().into_iter().fold(form.panel.answer.en.clone(), |text, remark| text + " " + &remark.en)
}

fn every_editor() -> impl Iterator<Item = String> {
    SETUP_LABS.iter().flat_map(|id| editors(id).iter().map(move |editor| format!("{id}/{}", editor.id)))
}

/// Returns a field after `text` has been entered in it, unless that is refused or contradicts another.
fn accepted(setup: &dyn Setup, key: &'static str, text: &str) -> Option<(Field, String)> {
    let edited = setup.edit(&Edit { key, text: text.to_owned() }).ok().filter(|it| it.mistake().is_none())?;
    let panel = edited.panel();
    let field = panel.fields.into_iter().find(|field| field.key == key)?;
    let reading = &field.notation()?.reading.en;
    // Logs that cannot occur have only an answer.
    let understood = if reading.is_empty() {
        format!("{:?}", edited.draw(Lang::En, 880.0).description)
    } else {
        reading.clone()
    };
    Some((field, understood))
}

/// Enters random sequences of words in every field of every editor. If one is accepted, then the field must reproduce it, and no
/// number in it may change without changing what was understood.
#[test]
#[ignore = "slow"]
fn every_number_in_generated_text_is_understood_or_refused() {
    const NUMBERS: [&str; 6] = ["1", "2", "3", "10", "25", "40"];
    const OTHERS: [&str; 24] = [
        "A", "B", "n2", "n3", "N8", "P2", ",", ",", ":", "\n", "\n", "(", ")", "-", "rack", "node", "at",
        "to", "join", "leave", "down", "ms", "yes", "no",
    ];
    let mut dice = Dice(0);
    let chord = filled("ring", &[("size", "128"), ("servers", "1 2 3 8 10 25 40 90")]);
    let forms = every_editor().map(|link| open(&format!("setup:{link}"))).chain([chord]);
    for form in forms {
        for key in form.fields().filter(|field| field.notation().is_some()).map(|field| field.key) {
            for _ in 0..1_500 {
                let count = 1 + dice.below(6);
                let mut words: Vec<&str> = Vec::new();
                for _ in 0..count {
                    words.push(if dice.below(2) == 0 { dice.choose(&NUMBERS) } else { dice.choose(&OTHERS) });
                }
                let text = words.join(" ");
                let Some((field, understood)) = accepted(&*form.setup, key, &text) else { continue };
                let place = format!("{}/{} {key}: {text:?}", form.lab.id, form.editor.id);
                let again = accepted(&*form.setup, key, &field.value).map(|(_, understood)| understood);
                assert_eq!(again.as_ref(), Some(&understood), "{place} is written as {:?}", field.value);
                for index in (0..count).filter(|&index| NUMBERS.contains(&words[index])) {
                    let mut changed = words.clone();
                    changed[index] = "7";
                    let other = accepted(&*form.setup, key, &changed.join(" "));
                    assert!(
                        other.is_none_or(|(_, other)| other != understood),
                        "{place} ignores {}",
                        words[index]
                    );
                }
            }
        }
    }
}

/// Prints named numbers in the ways that courses do, and then with a remark on one or all of them.
#[test]
fn generated_list_is_read_in_each_form_and_refused_with_a_remark() {
    const FORMS: [&str; 7] = ["N V", "N: V", "N = V", "N=V", "N (V)", "node N V", "N：V"];
    const REMARKS: [&str; 8] =
        [" rack 1", " (3 virtual nodes)", " weight 2", " x 3", ", size 64", " or 7", "%", " and so on"];
    let fields = [
        ("ring", "servers", "N at V"),
        ("election", "ids", "N has ID V"),
        ("raft/times", "timeouts", "N times out after V ms"),
    ];
    let mut dice = Dice(1);
    for (link, key, reading) in fields {
        let mut form = open(&format!("setup:{link}"));
        if key == "timeouts" {
            enter(&mut form, "delays", "5");
        }
        for _ in 0..60 {
            let names = [["A", "B", "C"], ["S1", "S2", "S3"], ["east", "west", "north"]];
            // Raft takes no ordinary word for a name.
            let names = names[dice.below(if key == "timeouts" { 2 } else { 3 })];
            let values = [10 + dice.below(20), 70 + dice.below(20), 40 + dice.below(20)];
            let fill = |form: &str, index: usize| {
                form.replace('V', &values[index].to_string()).replacen('N', names[index], 1)
            };
            let (style, separator) = (dice.choose(&FORMS), dice.choose(&[", ", "; ", "\n", ",\n", "，"]));
            let entries: Vec<String> = (0..3).map(|index| fill(style, index)).collect();
            let text = entries.join(separator);
            let (_, understood) =
                accepted(&*form.setup, key, &text).unwrap_or_else(|| panic!("{link}: {text}"));
            assert!((0..3).all(|index| understood.contains(&fill(reading, index))), "{text}: {understood}");

            // Among words, another word is a name.
            let remark = dice.choose(&REMARKS);
            if names[0] != "east" {
                let remarked = entries.join(&format!("{remark}{separator}"));
                assert!(accepted(&*form.setup, key, &remarked).is_none(), "{link}: {remarked}");
            }
        }
    }
}

#[test]
fn reported_input_gets_its_own_answer_or_is_refused() {
    const NUMBERED: &str = "Node 1: 3\nNode 2: 5\nNode 3: 7";
    for (link, texts, expected) in [
        (
            "ring",
            &[("servers", "A: 10 (3 virtual nodes)\nB: 50 (2 virtual nodes)")][..],
            "servers: Line 1: Cannot read",
        ),
        ("ring", &[("servers", "A 10 rack 1\nB 50 rack 2")], "servers: Line 1: Cannot read"),
        (
            "ring",
            &[("servers", "Shard 1 10, Shard 2 50, Shard 3 80"), ("keys", "20")],
            "Key 20 belongs to S2",
        ),
        ("ring", &[("change", "add 2 servers")], "change: Cannot read"),
        ("ring", &[("change", "add 1 server")], "change: Cannot read"),
        ("ring", &[("servers", "1 8 14\n21 32 38")], "servers N1, N8, N14, N21, N32 and N38"),
        (
            "ring",
            &[("size", "360"), ("servers", "A0 10\nA1 20\nB0 50\nB1 200"), ("keys", "5"), ("replicas", "2")],
            "belongs to A, and is also stored on B",
        ),
        ("ring", &[("servers", "\"A0\" 10, \"A1\" 20, \"B0\" 50")], "A0 at 10, A1 at 20"),
        ("ring", &[("size", "360"), ("servers", "A 200.5\nB 290.5")], "Multiply every position"),
        ("ring", &[("size", "16"), ("servers", "A 2\nB x")], "servers: Line 2: Cannot read “B x”"),
        ("ring", &[("size", "64"), ("servers", "B ten")], "servers: Cannot read “B ten”"),
        ("ring", &[("servers", "A 200"), ("size", "large")], "size: "),
        ("ring", &[("hash", "MD5")], "MD5 is not used"),
        ("election", &[("down", ""), ("ids", "P1 30, P2 10, P3 20"), ("starters", "P1")], "P1 wins"),
        ("election", &[("ids", "1 30, 2 10, 3 20")], "could be a row of a table"),
        ("raft/times", &[("timeouts", "150..155")], "timeouts: "),
        ("raft/times", &[("timeouts", "1,5; 2,5; 3,5")], "could be decimal"),
        ("raft/times", &[("timeouts", "A 150"), ("delays", "1")], "A wins term 1 at 150 ms."),
        ("raft", &[("logs", "S1: 1 1\ncommitIndex: 1")], "“commitIndex” does not look like a name"),
        ("raft", &[("logs", "currentTerm: 3\nlog: 1 1 2")], "“currentTerm” does not look like a name"),
        ("raft/times", &[("timeouts", "min 150, max 300")], "“min” does not look like a name"),
        (
            "raft/times",
            &[("timeouts", "Node A timeout: 150ms.\nFollower B: timer set to 200ms."), ("delays", "5")],
            "A wins",
        ),
        ("ring", &[("servers", NUMBERED), ("change", "Node 3 leaves")], "If S3 leaves"),
        (
            "ring",
            &[("servers", NUMBERED), ("change", "3 leaves")],
            "could mean S1, which is at that position, or S3",
        ),
        ("ring", &[("servers", NUMBERED), ("change", "move 3 to 4")], "If S1 moves"),
        ("ring", &[("servers", NUMBERED), ("change", "add Node 4")], "change: Cannot read"),
        ("ring", &[("servers", NUMBERED), ("size", "8"), ("chord", "Node 3")], "S3's fingers"),
        ("ring", &[("servers", NUMBERED), ("size", "8"), ("failed", "Node 3")], "S3 failed"),
        ("raft", &[("logs", "1..4")], "logs: "),
        ("raft", &[("logs", "S1: 1...4\nS2: 1 1")], "logs: "),
        ("raft", &[("logs", "1-4\n1 1")], "logs: "),
        ("raft", &[("logs", "1…4\n1 1")], "logs: "),
        ("ring", &[("keys", "alice, bob, 40")], "change the hash under “More options” from its default"),
        ("raft", &[("logs", "- - 2\n1 1 2")], "“-” is not a whole number"),
        ("ring/servers", &[("change", "+extra 25, +extra")], "“extra” is listed twice"),
        ("commit", &[("names", "A (coordinator), B, C")], "names: Cannot read"),
        ("raft", &[("logs", "follower: 1 1 4 4\nleader: 1 1 4 5\n0")], "leader can win"),
        ("raft/times", &[("timeouts", "A 180\nB 270\nC 200")], "every link takes 30 ms"),
        ("ring/servers", &[("keys", "foo, bar")], "keys: “foo, bar” looks like several keys"),
        ("raft", &[("logs", "1 1 1 2\n2 1 1 2\n3 1 1")], "logs: The first number of each line"),
        ("raft", &[("logs", "1: 1 1 2\n2: 1 1 2\n3: 1 1")], "Possible"),
        ("raft", &[("logs", "(1, index=1) (1, index=2)")], "logs: Cannot read"),
        ("ring/servers", &[("servers", "10.0.0.1 11211")], "a port or a weight"),
        ("ring/servers", &[("servers", "servers\ncache1")], "Read as: servers cache1."),
        ("raft", &[("logs", "- S0: 1\n- S1: 1"), ("terms", "3:n1 3")], "terms: “3:n1” names no server"),
        (
            "election",
            &[("ids", "Node 1: 5, Node 2: 1"), ("starters", "Process 1")],
            "could mean P2, which has that ID, or P1",
        ),
        ("election", &[("ids", "3 32 5 80 6 12"), ("algorithm", "ring"), ("starters", "3")], "15 in all"),
        ("election", &[("ids", "1 2 3 4 5 6")], "With P5 down"),
        ("election", &[("ids", "N = 5")], "at least two nodes"),
        ("election", &[("ids", "P1-P4")], "P4 wins"),
        ("commit", &[("votes", "yes yes no")], "aborts"),
        ("commit/costs", &[("votes", "yyn")], "C votes NO"),
        ("commit/costs", &[("delays", "10 25")], "a delay of 10 ms for Bank A and 25 ms for Bank B"),
        ("ring/servers", &[("client", "pylibmc"), ("servers", "a:11211 3\nb:11211")], "ignores weights"),
    ] {
        let said = said(&filled(link, texts));
        assert!(said.contains(expected), "{texts:?}: {said}");
    }
}

#[test]
fn value_that_is_left_from_the_example_is_named() {
    const LEAD: &str = "Also used: ";
    for link in every_editor() {
        let example = open(&format!("setup:{link}"));
        assert!(!said(&example).contains(LEAD), "{link}");
        let reading = |field: &Field| Some(field.notation()?.reading.en.clone()).filter(|it| !it.is_empty());
        for typed in example.fields().filter(|field| reading(field).is_some()) {
            let said = said(&filled(&link, &[(typed.key, &typed.value)]));
            let kept = said.split_once(LEAD).map_or("", |(_, kept)| kept);
            for field in example.fields() {
                let Some(reading) = reading(field) else { continue };
                assert_eq!(kept.contains(&reading), field.key != typed.key, "{link} {}: {said}", field.key);
            }
        }
    }
}

#[test]
fn typed_text_that_another_field_would_reset_is_marked() {
    let servers = ("servers", "1 8 14 21");
    for (link, texts, marked) in [
        ("ring", &[("change", "leave B"), servers][..], "change: "),
        ("ring", &[servers, ("size", "128"), ("chord", "N8 54"), ("servers", "1 9")], "chord: "),
        ("ring", &[servers, ("size", "128"), ("failed", "14"), ("servers", "1 9")], "failed: "),
        ("ring/servers", &[("change", "-10.0.1.1:11211"), ("servers", "a:1\nb:1")], "change: "),
        ("raft", &[("partition", "n4 n5"), ("logs", "2\n2\n2")], "partition: "),
        ("raft", &[("terms", "3 3 3 3 2"), ("logs", "1\n1")], "terms: "),
    ] {
        let said = said(&filled(link, texts));
        assert!(said.starts_with(marked), "{texts:?}: {said}");
    }
    let kept = said(&filled("raft", &[("partition", "n1"), ("logs", "3\n3\n3")]));
    assert!(kept.contains("only n2 and n3 have the majority"), "{kept}");
}

#[test]
fn every_part_of_a_link_is_used_or_named() {
    for link in every_editor() {
        let (id, editor) = link.split_once('/').unwrap();
        let lab = lab(id).unwrap();
        for variant in lab.variants.iter().map(|variant| variant.info()) {
            for (part, name) in
                [("", ""), (";loss_ppm=1234", "loss_ppm"), (";@7000pause.n2", "pause.n2"), (";n2=zed", "n2")]
            {
                let Ok(form) =
                    SetupForm::open(lab, &format!("setup:{id}:{};r1;s1{part}/{editor}", variant.id))
                else {
                    continue;
                };
                let (kept, said) = (form.link(), said(&form));
                let is_default = variant.id == lab.variants[0].info().id;
                let has_variant = kept.contains(&format!(":{};", variant.id)) || is_default;
                assert!(
                    has_variant || said.contains(variant.title.get(Lang::En)),
                    "{link} {}: {said}",
                    variant.id
                );
                assert!(kept.contains(part) || said.contains(name), "{link}{part}: {said}");
            }
        }
    }
    for (link, expected) in [
        ("commit:2pc;without=stay-prepared", "Not used from the link: without."),
        (
            "ring:mod-n;size=100;positions=20_50_70;key_positions=5_22",
            "“Hash mod N”, which this setup does not answer for. Not used from the link: positions and key_positions.",
        ),
        (
            "commit:3pc;r1;s1;latency_us=1000-9000;disk_us=2000-2000;@1000crash.n1/costs",
            "link: latency_us. Not used from the link's moves: crash.n1.",
        ),
        ("election:ring;ids=1_2;@5000crash.n1", "crash.n1"),
        ("raft:basic;logs=1_1;loss_ppm=1000", "loss_ppm can change the run, but not this answer"),
    ] {
        let said = said(&filled(link, &[]));
        assert!(said.contains(expected), "{link}: {said}");
    }
}

#[test]
fn examples_and_own_links_have_no_unused_part() {
    for link in every_editor() {
        let form = open(&format!("setup:{link}"));
        let examples = form.editor.examples.iter().map(|(_, spec)| form.link_with(spec));
        for fragment in examples.chain([form.link()]) {
            let said = said(&open(&fragment));
            assert!(!said.contains("link"), "{fragment}: {said}");
        }
    }
}
