//! *Your case*: after any input, a fresh page that opens the address shows the same fields, picture and answer.

use faultscope_catalogue::{SETUP_LABS, editors, lab};
use faultscope_controller::setup::SetupForm;
use faultscope_controller::url::{self, Route};
use faultscope_practice::setup::{DRAGGABLE, Edit, Field, FieldKind};
use faultscope_testing::by_tier;

use crate::prelude::*;
use crate::random_player::moves::Move;
use crate::setup::{enter, open};

const WIDTH_PX: f64 = 700.0;

/// Texts that some field accepts, or finds impossible.
const TEXTS: [&str; 30] = [
    "",
    "1 1 2\n1 2 2\n1 1",
    "1 1 2\n1 1 2\n1 1",
    "1 1\n1 2\n1 3",
    "Oslo: 1 2\n北京: 1\nL: 2 1",
    "1:x=3 2:y=1\n1:x=4",
    "3 3 2",
    "3:n2",
    "n1 n2 | n3",
    "A 150\nB 200\nC 100-300",
    "A B 10\nA C cut",
    "128",
    "2^64",
    "1 8 14 21",
    "A 10, B 40, C 75",
    "alice, Bob & co.",
    "N8 54",
    "leave B",
    "join D 50",
    "2",
    "10.9.9.8:11211\n10.9.9.9:11211 3",
    "cache1\ncache2",
    "-10.0.1.1:11211",
    "upstream a { hash $uri consistent; server a:1; server b:1; }\nupstream b { hash $uri; server c:1; }",
    "yes yes no",
    "yes yes yes yes no",
    "10 25",
    "7, 2, 19",
    "３，１２",
    "50% / a&b=c #1?).",
];

/// Returns what the form shows: its answer, the text of each field and what it has understood of that, its buttons and its picture.
fn shown(form: &SetupForm) -> [String; 4] {
    let fields = form.fields().map(|field| {
        let (text, error) = form.content(field);
        let understood = field.notation().map_or(&field.value, |notation| &notation.reading.en);
        (field.key, understood, form.setup.linked_text(text), error)
    });
    let drawing = form.setup.draw(Lang::Zh, WIDTH_PX);
    [
        format!("{} {:?} {:?}", form.heading(Lang::En), form.panel.answer, form.remarks()),
        format!("{:?}", Vec::from_iter(fields)),
        format!("{:?} {:?}", form.panel.play, form.steps_link()),
        format!("{:?} {:?}", drawing.description, drawing.scene),
    ]
}

/// Opens the form's address as the end of a sentence, and compares the forms. The address must not wait for the answer.
#[track_caller]
fn check(form: &mut SetupForm, inputs: &[String]) {
    let early = form.setup.is_pending().then(|| form.address());
    while !form.resume() {}
    for address in early.into_iter().chain([form.address()]) {
        assert!(address.is_faithful, "{inputs:#?}");
        let Route::Run(fragment) = Route::from_fragment(&(url::fragment(&address.fragment) + ").")) else {
            panic!("{address:?}")
        };
        let mut fresh = open(&fragment);
        while !fresh.resume() {}
        for (sent, received) in shown(form).into_iter().zip(shown(&fresh)) {
            assert!(sent == received, "{fragment} after {inputs:#?}:\n{sent:.600}\n{received:.600}");
        }
    }
}

/// Returns the fragment of every editor and of each of its examples.
fn starts() -> Vec<String> {
    let mut starts = Vec::new();
    for &id in SETUP_LABS {
        for editor in editors(id) {
            let form = open(&format!("setup:{id}/{}", editor.id));
            starts.push(form.link_to(editor));
            starts.extend(editor.examples.iter().map(|(_, spec)| form.link_with(spec)));
        }
    }
    starts
}

/// Returns a text for a field: an option, a prepared text, or its value with a small change.
fn generate(made: Move, field: &Field) -> String {
    if let FieldKind::Choice(options) = &field.kind {
        return made.pick("option", options).unwrap().0.clone();
    }
    let mut chars = Vec::from_iter(field.value.chars());
    let at = made.pick("place", 0..=chars.len()).unwrap();
    let digits = (0..chars.len()).filter(|&index| chars[index].is_ascii_digit());
    match (made.pick("change", 0..6).unwrap(), made.pick("digit", digits)) {
        (0 | 1, Some(index)) => chars[index] = made.pick("new", '0'..='4').unwrap(),
        (2, _) => chars.truncate(at),
        (3, _) => chars.insert(at, made.pick("new", ['1', '2', ' ', '\n', ',', 'x']).unwrap()),
        _ => return made.pick("text", TEXTS).unwrap().to_owned(),
    }
    String::from_iter(chars)
}

/// Types, chooses, taps or drags something, and describes that.
fn make_input(form: &mut SetupForm, made: Move) -> String {
    let drawing = form.setup.draw(Lang::En, WIDTH_PX);
    if let Some(target) = made.pick("target", drawing.targets).filter(|_| made.pick("tap", 0..3) == Some(0)) {
        let [x, y] = ["x", "y"].map(|axis| f64::from(made.pick(axis, 1..100).unwrap()) / 100.0);
        let is_drag = target.edit.key == DRAGGABLE && made.pick("drag", [true, false]).unwrap();
        let to = drawing.scene.viewport().at(x, y);
        let dragged = is_drag.then(|| form.setup.drag(&target.edit, to, Lang::En, WIDTH_PX)).flatten();
        let edit = dragged.map_or(target.edit, |(_, edit)| edit);
        form.tap(&edit);
        return format!("tap {edit:?}");
    }
    let field = made.pick("field", form.fields()).unwrap();
    let edit = Edit { key: field.key, text: generate(made, field) };
    // Each keystroke is an edit, and may leave its mark on the other fields.
    let is_typed = field.notation().is_some() && edit.text.len() < 30 && made.pick("keys", 0..3) == Some(0);
    for (end, _) in edit.text.char_indices().filter(|_| is_typed) {
        enter(form, edit.key, &edit.text[..end]);
    }
    form.enter(edit.clone());
    format!("{} {edit:?}", if is_typed { "type" } else { "paste" })
}

fn check_generated_input(seeds: u64) {
    for (start, number) in starts().into_iter().zip(0..) {
        for seed in 0..seeds {
            let (mut form, mut inputs) = (open(&start), vec![start.clone()]);
            for index in 0..6 {
                inputs.push(make_input(&mut form, Move::draw(1_000 * number + seed, index)));
                check(&mut form, &inputs);
            }
        }
    }
}

#[test]
fn address_holds_generated_input() {
    check_generated_input(1);
}

#[test]
#[ignore = "slow"]
fn address_holds_much_generated_input() {
    check_generated_input(by_tier(20, 500));
}

#[test]
#[ignore = "slow"]
fn address_holds_every_example_with_every_tap_and_option() {
    for start in starts() {
        let mut form = open(&start);
        check(&mut form, std::slice::from_ref(&start));
        for target in form.setup.draw(Lang::En, WIDTH_PX).targets {
            let mut tapped = open(&start);
            tapped.tap(&target.edit);
            check(&mut tapped, &[start.clone(), target.label]);
        }
        for field in form.fields() {
            let FieldKind::Choice(options) = &field.kind else { continue };
            for (id, _) in options {
                let mut chosen = open(&start);
                enter(&mut chosen, field.key, id);
                check(&mut chosen, &[start.clone(), id.clone()]);
            }
        }
    }
}

#[test]
fn receiver_gets_the_senders_verdict() {
    let received = |form: &SetupForm| open(&form.link()).finish().unwrap();
    let mut form = open("setup:raft");
    enter(&mut form, "logs", "1 1 2\n1 2 2\n1 1");
    assert!(received(&form).heading(Lang::En).starts_with("Impossible"));
    enter(&mut form, "logs", "1 1 2\n1 1 2\n1 1");
    form.tap(&Edit { key: "candidate", text: "2".to_owned() });
    assert!(received(&form).heading(Lang::En).contains("n3 cannot win"));
    enter(&mut form, "show", "by-entry");
    assert_eq!(
        form.link(),
        "setup:raft:basic;r1;s1;logs=1.1.2_1.1.2_1.1;t4&show=by-entry&tap.candidate=2&as.logs=15.MSAxIDIKMSAxIDIKMSAx"
    );
    let (_, figure_8) = editors("raft")[0].examples[2];
    assert!(received(&open(&form.link_with(figure_8))).heading(Lang::En).contains("S5 can win"));
}

#[test]
fn address_holds_the_moment_of_a_crash_while_a_field_is_marked() {
    let mut form = open("setup:commit/crash");
    enter(&mut form, "variant", "rollback-on-error");
    form.tap(&Edit { key: "moment", text: "6".to_owned() });
    let names = "A 150\nB 200\nC 100-300";
    for end in 0..=names.len() {
        enter(&mut form, "names", &names[..end]);
    }
    enter(&mut form, "votes", "yes no");
    enter(&mut form, "votes", "yes no no");
    check(&mut form, &[]);
}

#[test]
fn text_that_is_too_long_for_an_address_stays_in_the_history_entry() {
    let (mut form, keys) = (open("setup:ring/servers"), "a-long-key ".repeat(30_000));
    enter(&mut form, "keys", &keys);
    let address = form.address();
    let mut reloaded = open(&address.fragment);
    reloaded.restore(&address.unlinked_text.unwrap());
    assert!(reloaded.fields().any(|field| reloaded.content(field).0 == keys));
}

#[test]
fn address_holds_no_secret_of_a_pasted_config() {
    for config in [
        "# SECRET\nhttp {\n upstream a { hash $request_uri consistent; server a:1; server b:1 weight=2; }\n \
         server { listen 80; location / { proxy_set_header X-Key \"a; SECRET\"; proxy_pass http://u:SECRET@a; } }\n}",
        "defaults\n  mode http\nuserlist staff\n  user ada insecure-password SECRET\nbackend a\n  stats auth ada:SECRET\n  \
         option httpchk GET /SECRET\n  balance uri\n  hash-type consistent\n  server a 10.0.0.1:80 # SECRET\n  server b 10.0.0.2:80",
        "a:\n  redis_auth: SECRET\n  hash: md5 # SECRET\n  distribution: ketama\n  servers:\n    - 10.0.0.1:6379:1\n    - 10.0.0.2:6379:2",
        "$ redis-cli -a SECRET cluster nodes\n07c37dfeb235213a872192d90877d0cd55635b91 10.0.0.1:6379@16379 master - 0 0 1 connected 0-16383",
    ] {
        let mut form = open("setup:ring/servers");
        enter(&mut form, "servers", config);
        assert!(form.fields().all(|field| form.content(field).1.is_none()), "{config}");
        let address = form.address();
        let mut fresh = open(&address.fragment);
        assert_eq!(shown(&fresh)[0], shown(&form)[0], "{config}");
        assert!(
            address.is_faithful && fresh.fields().all(|field| !fresh.content(field).0.contains("SECRET"))
        );
        assert_eq!(fresh.link(), address.fragment, "{config}");
        fresh.restore(&address.unlinked_text.unwrap());
        assert!(
            fresh.fields().any(|field| fresh.content(field).0 == config),
            "a reload should keep the whole text"
        );
    }
}

#[test]
fn damaged_entry_is_refused() {
    for entry in [
        "logs",
        "lgos=1",
        "logs=30.MSAx",
        "tap.candidate=9",
        "tap.entry=5.OTkgOTk",
        "tap.x=1",
        "as.logs=1",
        "as.x=1",
        "untyped=logs",
    ] {
        let error = SetupForm::open(lab("raft").unwrap(), &format!("setup:raft/logs&{entry}")).err();
        assert!(error.is_some_and(|error| error.en.contains(entry)), "{entry}");
    }
}
