//! Compares the data types and the lessons' answers with recordings of Yjs, Automerge and Loro.
//!
//! `tests/data/recordings/record-crdt.cjs` made the recordings, and describes their notation.

use faultscope_lab::i18n::Lang;
use faultscope_lesson::Lesson;
use faultscope_protocol::crdt::{Command, DataType, Item, Params, REPLICAS, Replica, Value};

const YJS: usize = 0;
const AUTOMERGE: usize = 1;
const LORO: usize = 2;

struct Row {
    name: String,
    history: String,
    /// The reads of each library, or its name and version in the header.
    results: Vec<String>,
}

/// Returns the header and the rows of a recording.
fn recording(name: &str) -> (Row, Vec<Row>) {
    let path = format!("{}/tests/data/recordings/{name}.tsv", env!("CARGO_MANIFEST_DIR"));
    let text = std::fs::read_to_string(path).expect("the recording should be readable");
    let mut rows = text.lines().map(|line| {
        let mut cells = Vec::from_iter(line.split('\t').map(str::to_owned));
        Row { name: cells.remove(0), history: cells.remove(0), results: cells }
    });
    (rows.next().expect("there should be a header"), rows.collect())
}

fn named<'a>(rows: &'a [Row], name: &str) -> Vec<&'a Row> {
    let rows = Vec::from_iter(rows.iter().filter(|row| row.name == name));
    assert!(!rows.is_empty(), "{name} was not recorded");
    rows
}

/// Translates an edit. A set stands for the presence of a map's key, and text for a list.
fn commands(edit: &str, value: &Value) -> Vec<Command> {
    let number = |word: &str| word.parse::<u8>().expect("the argument should be a number");
    let insert = |index, text: &str| Command::Insert { index, character: text.as_bytes()[0].into() };
    match (&Vec::from_iter(edit.split('.'))[..], value) {
        (["set", _], Value::Set(_)) => vec![Command::Add(Item::Milk)],
        (["unset"], _) => vec![Command::Remove(Item::Milk)],
        (["set", value], _) => vec![Command::Set(number(value).into())],
        (["increment"], _) => vec![Command::Increment],
        (["decrement"], _) => vec![Command::Decrement],
        (["insert", index, text], _) => vec![insert(number(index), text)],
        (["delete", index], _) => vec![Command::Delete { index: number(index) }],
        (["push", item], Value::Text(text)) => vec![insert(text.len() as u8, item)],
        (["move", from, to], Value::Text(text)) => {
            vec![Command::Delete { index: number(from) }, insert(number(to), &text[number(from).into()..])]
        }
        _ => panic!("the lab has no counterpart of {edit}"),
    }
}

fn read(value: Value) -> String {
    let text = match value {
        Value::Set(items) => "+".repeat(items.len()),
        Value::Counter(count) => count.to_string(),
        Value::Register(mut values) => {
            values.sort_unstable();
            Vec::from_iter(values.iter().map(u32::to_string)).join(",")
        }
        Value::Text(text) => text,
    };
    if text.is_empty() { "-".to_owned() } else { text }
}

/// Returns the reads of a history, or `None` if an edit is refused.
fn play(data_type: DataType, history: &str) -> Option<String> {
    let params = Params::new(data_type);
    let (mut ids, mut replicas) = (REPLICAS, REPLICAS.map(|_| Replica::new(data_type)));
    let index = |node: &str| usize::from(node.as_bytes()[1] - b'1');
    let mut reads = Vec::new();
    for step in history.split(' ') {
        let (at, mut replica) = (index(step), replicas[index(step)].clone());
        match step[2..].split_at(1) {
            ("?", _) => reads.push(read(replica.state.value())),
            (">", to) => replicas[index(to)].sync_from(&replica, &params),
            (_, "id.1") => ids[at] = REPLICAS[0],
            (_, edit) => {
                for command in commands(edit, &replica.state.value()) {
                    replica.log.push(replica.state.edit(ids[at], command, 0, &params).ok()?.into());
                }
                replicas[at] = replica;
            }
        }
    }
    Some(reads.join(" "))
}

#[test]
fn random_histories_match_automerge_only_with_the_same_semantics() {
    let (_, rows) = recording("automerge-random");
    assert_eq!(rows.len(), 100);
    for (field, same, different) in [
        ("text", DataType::Text, &[DataType::TextByIndex, DataType::TextByHalving][..]),
        ("values", DataType::MvRegister, &[DataType::LwwRegister]),
        ("key", DataType::LwwRegister, &[DataType::MvRegister]),
        ("counter", DataType::Counter, &[DataType::MaxCounter, DataType::SumCounter]),
    ] {
        let mismatch = |data_type| {
            let differs = |row: &&Row| play(data_type, &row.history).as_ref() != row.results.first();
            named(&rows, field).into_iter().find(differs).map(|row| &row.history)
        };
        assert_eq!(mismatch(same), None, "{same:?}");
        assert!(different.iter().all(|&data_type| mismatch(data_type).is_some()), "{different:?}");
    }
}

#[test]
fn each_scenario_matches_exactly_these_libraries() {
    let (_, rows) = recording("crdt-libraries");
    for (name, data_type, expected) in [
        ("forwards", DataType::Text, &[AUTOMERGE][..]),
        ("backwards", DataType::Text, &[AUTOMERGE]),
        ("backwards-new-id", DataType::Text, &[AUTOMERGE]),
        ("same-correction", DataType::Text, &[YJS, AUTOMERGE, LORO]),
        ("move", DataType::Text, &[YJS, AUTOMERGE]),
        ("two-sets", DataType::LwwRegister, &[YJS, AUTOMERGE, LORO]),
        ("more-sets", DataType::LwwRegister, &[AUTOMERGE, LORO]),
        ("shared-id", DataType::LwwRegister, &[YJS]),
        ("loser", DataType::MvRegister, &[AUTOMERGE]),
        ("set-delete", DataType::OrSet, &[YJS, AUTOMERGE]),
        ("set-then-delete", DataType::OrSet, &[AUTOMERGE]),
        ("unchanged-value", DataType::OrSet, &[YJS]),
    ] {
        let matches = |&library: &usize| {
            named(&rows, name).iter().all(|row| {
                let is_key_value = |ch: char| data_type == DataType::OrSet && ch.is_ascii_digit();
                play(data_type, &row.history) == Some(row.results[library].replace(is_key_value, "+"))
            })
        };
        assert_eq!(Vec::from_iter((YJS..=LORO).filter(matches)), expected, "{name}");
    }
}

/// The scenario of each question, a phrase that identifies the question, and the libraries that read its answer.
const QUESTIONS: &[(&str, &str, &[usize])] = &[
    ("forwards", "Bob wins ties", &[AUTOMERGE]),
    ("backwards", "produce this time", &[AUTOMERGE]),
    ("same-correction", "the two corrections", &[YJS, AUTOMERGE, LORO]),
    ("move", "both move a", &[YJS, AUTOMERGE]),
];

#[test]
fn the_recording_confirms_each_correct_answer_and_refutes_each_wrong_one() {
    let (_, rows) = recording("crdt-libraries");
    let mut questions = Vec::new();
    for source in lab_crdt::LAB.lessons {
        let lesson = Lesson::parse(source.text).expect("the lesson should parse");
        questions.extend(lesson.steps.into_iter().filter_map(|step| step.question));
    }
    for (name, phrase, libraries) in QUESTIONS {
        let found = questions.iter().find(|question| question.text.get(Lang::En).contains(phrase));
        let question = found.unwrap_or_else(|| panic!("no question contains {phrase:?}"));
        for option in &question.options {
            let read = format!("{} ", option.text.get(Lang::En));
            let is_read =
                |row: &&Row| libraries.iter().all(|&library| row.results[library].starts_with(&read));
            assert_eq!(named(&rows, name).iter().all(is_read), option.is_correct, "{name}: {read}");
        }
    }
}

/// Checks what `products.yaml` says of maps, including what the lab cannot run.
#[test]
fn the_recording_confirms_each_documented_behavior() {
    let (header, rows) = recording("crdt-libraries");
    for (name, reads, expected) in [
        ("wall-clock", "2 2", &[YJS, AUTOMERGE, LORO][..]),
        ("loser", "1,2 1,2", &[AUTOMERGE]),
        ("more-sets", "1 1", &[AUTOMERGE, LORO]),
        ("unrelated-typing", "1 1", &[AUTOMERGE, LORO]),
        ("nested-maps", "b b", &[YJS, AUTOMERGE, LORO]),
        ("deleted-map", "- -", &[YJS, AUTOMERGE, LORO]),
        ("overtaking", "- 2", &[YJS]),
        ("set-delete", "2 2", &[YJS, AUTOMERGE]),
        ("set-then-delete", "1 1", &[AUTOMERGE]),
        ("unchanged-value", "1 1", &[YJS]),
        ("shared-id", "1 2", &[YJS]),
        ("shared-id", "error", &[AUTOMERGE, LORO]),
    ] {
        let always_reads =
            |&library: &usize| named(&rows, name).iter().all(|row| row.results[library] == reads);
        assert_eq!(Vec::from_iter((YJS..=LORO).filter(always_reads)), expected, "{name}");
    }
    for version in &header.results {
        assert!(include_str!("../data/products.yaml").contains(version), "{version} should be cited");
    }
}
