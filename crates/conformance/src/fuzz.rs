//! Fuzz tests of a lab's run specs and lessons, and of the work needed to open a link.

use faultscope_framework::run::link;
use faultscope_lesson::import;
use faultscope_sim::KeyedRandom;
use faultscope_testing::proptest_config;
use proptest::collection::vec;
use proptest::prelude::{Strategy, any};
use proptest::sample::{Index, select};
use proptest::{prop_oneof, proptest};

use super::{lab_seed, second_node};
use crate::prelude::*;

/// The maximum number of steps that opening a link may simulate before it yields to the page.
const OPEN_STEP_BUDGET: u64 = 20_000;

/// The sampling interval: one in this many valid mutated run specs is opened.
const OPEN_INTERVAL: u64 = 20;

/// Returns two run specs per variant: one with every action verb and one with random faults.
pub fn seed_corpus(lab: &'static Lab) -> Vec<String> {
    let every_verb = "@1crash.n1;@2crash.n2.1;@2crash.z1;@3restart.n1;@4pause.n1;@5resume.n1;@6cut.n1_n2;@6cut.z1;\
        @7oneway.n1.n2;@8heal;@8heal.2;@9latency.1000-2000;@10latency.n1-n2.1-2;@10latency.z1-z2.heavy.1-2;\
        @10latency.exponential.5-9;@11loss.5;@12duplication.7;@12reordering.n1-n2.7;@13disk.n2.1-5;@14wipe.n1;\
        @15clock.n1.-5.7;@15step.n1.-500;@15processor.n1.1-5;@16drop.n1-n2.3;@17hold.n1-n2.3;@18release.n1-n2.3;\
        @19deliver.n1-n2.3;@20duplicate.n1-n2.3;@20delay.n1-n2.3.500;@21fire.n1.0;@22finish.n1;@23pick.n1.2;\
        @24restore;@25mend;t40;plog.lanes;f0123456789abcdef";
    let mut specs = Vec::new();
    for variant in variants(lab) {
        specs.push(format!("{}:{};r1;s4;zones=2;{every_verb}", lab.id, variant.info().id));
        specs.push(RunSpec { cursor: Some(50), ..trial(lab, variant, 2, 1_000_000).spec() }.to_string());
    }
    specs
}

/// Mutates run specs, lessons, packed links and run files.
pub fn mutated_inputs_neither_panic_nor_stall(lab: &'static Lab) {
    let inputs = by_tier(1_000_u64, 50_000);
    let specs = seed_corpus(lab);
    let packed: Vec<String> = specs.iter().map(|text| packed_link(text)).collect();
    let lessons: Vec<&str> = lab.lessons.iter().map(|lesson| lesson.text).collect();
    let first = lab_seed(lab) * inputs;
    let mut stats = FuzzStats::default();
    for number in first..first + inputs {
        let index = number as usize;
        stats.try_spec(lab, &mutated(&specs[index % specs.len()], number));
        match number % 20 {
            0 => try_lesson(&mutated(lessons[index / 20 % lessons.len()], number)),
            1 => try_link(&mutated(&packed[index / 20 % packed.len()], number)),
            2 => try_file(&mutated_bytes(&specs[index / 20 % specs.len()], number)),
            _ => {}
        }
    }
    let FuzzStats { parsed, opened } = stats;
    assert!(parsed * 3 >= inputs, "{parsed} of {inputs} still parse");
    assert!(parsed * 10 <= inputs * 9, "{parsed} of {inputs}: the mutations do nothing");
    assert!(opened * OPEN_INTERVAL * 2 >= parsed, "only {opened} of {parsed} were opened");
}

/// Counters for the inputs tried so far.
#[derive(Default)]
struct FuzzStats {
    parsed: u64,
    opened: u64,
}

impl FuzzStats {
    /// Parses a run spec, and opens a sample of the valid ones as the web app does.
    fn try_spec(&mut self, lab: &'static Lab, text: &str) {
        let run = match link::decode_link(text) {
            Ok(run) => run,
            Err(error) => {
                let is_clear = |lang: &Lang| (1..600).contains(&error.message(*lang).len());
                return assert!(Lang::ALL.iter().all(is_clear), "{text}");
            }
        };
        self.parsed += 1;
        assert_eq!(run.to_string().parse().as_ref(), Ok(&run), "{text}");
        // A spec that the lab rejects does not count, so the next one is tried.
        if self.opened * OPEN_INTERVAL < self.parsed {
            self.open(lab, text);
        }
    }

    fn open(&mut self, lab: &'static Lab, text: &str) {
        match open_incrementally(lab, text) {
            Ok(session) => {
                self.opened += 1;
                assert!(session.len() <= OPEN_STEP_BUDGET, "{text}: {} steps at once", session.len());
            }
            Err(error) => assert!(Lang::ALL.iter().all(|&lang| !error.message(lang).is_empty()), "{text}"),
        }
    }
}

/// Generates texts from `corpus` in which up to three short ranges are replaced by arbitrary tokens.
pub fn spliced(corpus: Vec<String>) -> impl Strategy<Value = String> {
    let token = prop_oneof![".{0,4}", "[0-9]{1,22}", "[-;:@._=+#%${}\n ]{1,3}"];
    (select(corpus), vec((any::<Index>(), 0..8_usize, token), 1..4)).prop_map(|(text, edits)| {
        let mut chars: Vec<char> = text.chars().collect();
        for (position, len, token) in edits {
            let start = position.index(chars.len() + 1);
            chars.splice(start..chars.len().min(start + len), token.chars());
        }
        chars.into_iter().collect()
    })
}

pub fn lesson_parser_never_panics(lab: &'static Lab) {
    let lessons = spliced(lab.lessons.iter().map(|lesson| lesson.text.to_owned()).collect());
    proptest!(proptest_config(200), |(text in lessons)| try_lesson(&text));
}

fn try_lesson(lesson: &str) {
    if let Err(error) = Lesson::parse(lesson) {
        assert!(!error.message(Lang::Zh).is_empty());
    }
}

/// Checks that a link either decodes to a run spec that round-trips, or gives an error message.
pub fn try_link(text: &str) {
    match link::decode_link(text) {
        Ok(run) => assert_eq!(run.to_string().parse().as_ref(), Ok(&run), "{text}"),
        Err(error) => assert!(Lang::ALL.iter().all(|&lang| !error.message(lang).is_empty()), "{text}"),
    }
}

pub fn try_file(bytes: &[u8]) {
    if let Err(error) = import::spec_from_bytes(bytes) {
        assert!(Lang::ALL.iter().all(|&lang| !error.message(lang).is_empty()), "{bytes:?}");
    }
}

/// Pads a run spec with actions until its link is packed.
fn packed_link(text: &str) -> String {
    let run: RunSpec = text.parse().expect("the run spec should parse");
    let many = run.actions.iter().cycle().take(400).cloned().collect();
    let link = link::encode_link(&RunSpec { actions: many, ..run });
    assert!(link.starts_with("z1."), "{link}");
    link
}

/// Opening incrementally must return promptly, even for valid specs that demand the maximum work.
pub fn expensive_specs_open_incrementally(lab: &'static Lab) {
    let all: Vec<String> = variants(lab)
        .flat_map(|variant| {
            let head = format!("{}:{};r1;s4", lab.id, variant.info().id);
            let cuts = ";@1cut.n1;@2heal".repeat(4_999);
            let duplicates = format!(";@1duplicate.n1-{}.1", second_node(variant)).repeat(9_000);
            [
                format!("{head};latency_us=0-0;duplicate_ppm=1000000;t2000000"),
                format!("{head};latency_us=0-0;@0duplication.1000000;@864000000000heal"),
                format!("{head};duplicate_ppm=1000000;reorder_ppm=1000000{cuts};t2000000"),
                format!("{head}{duplicates};@0latency.0;t2000000"),
            ]
        })
        .collect();
    for text in &all {
        let session = open_incrementally(lab, text).unwrap_or_else(|error| panic!("{text:.120}: {error:?}"));
        assert!(session.len() <= OPEN_STEP_BUDGET, "{text:.120}: {} steps at once", session.len());
    }
}

/// Applies a few mutations: mostly to digits and whole fields, which often still parse, and sometimes to
/// arbitrary bytes.
fn mutated(text: &str, number: u64) -> String {
    String::from_utf8_lossy(&mutated_bytes(text, number)).into_owned()
}

fn mutated_bytes(text: &str, number: u64) -> Vec<u8> {
    const ALPHABET: &[u8] = b"n1c2.;:@-_=+#srtpfz0 9az\n\xc3\xa9\xff\x00";
    let mut bytes = text.as_bytes().to_vec();
    for round in 0..=u64::from(KeyedRandom::new(number, "turns", 0, 0).below(3)) {
        let draw = |purpose: &str, below: usize| {
            KeyedRandom::new(number, purpose, 1, round).below(below.max(1) as u32) as usize
        };
        let index = draw("place", bytes.len());
        let digits: Vec<usize> = (0..bytes.len()).filter(|&at| bytes[at].is_ascii_digit()).collect();
        match draw("change", 12) {
            0..6 if !digits.is_empty() => {
                bytes[digits[draw("digit", digits.len())]] = b"0123456789"[draw("value", 10)];
            }
            6..10 => {
                let mut fields: Vec<Vec<u8>> =
                    bytes.split(|byte| *byte == b';').map(<[u8]>::to_vec).collect();
                let (from, to) = (1 + draw("from", fields.len() - 1), 1 + draw("to", fields.len() - 1));
                match draw("move", 3) {
                    0 if from < fields.len() => drop(fields.remove(from)),
                    1 if from.max(to) < fields.len() => fields.swap(from, to),
                    _ if from < fields.len() && fields[from].starts_with(b"@") => {
                        fields.push(fields[from].clone());
                    }
                    _ => {}
                }
                bytes = fields.join(&b';');
            }
            10 if !bytes.is_empty() => bytes[index] = ALPHABET[draw("letter", ALPHABET.len())],
            _ => bytes.truncate(index),
        }
    }
    bytes
}
