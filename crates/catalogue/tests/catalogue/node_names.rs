//! Tests that an author's names replace the default ones in every lab, and stay distinguishable on a phone.

use faultscope_catalogue::all_labs;
use faultscope_conformance::prelude::*;
use faultscope_framework::render::diagram::{self, TextView};
use faultscope_framework::render::spacetime::{self, SpacetimeOptions, TimeWindow};
use faultscope_framework::run::buttons;
use faultscope_framework::run::move_log::{MoveKind, MoveLog, PressedButton};
use faultscope_framework::run::session::{MAX_NODE_NAME_CHARS, set_node_names, with_export_wording};
use faultscope_framework::run::step_range::StepRange;
use faultscope_lab::interaction::Interaction;
use faultscope_lesson::narrator::{Remark, Script, Story};
use faultscope_scene::{HitTarget, Mark};

/// The sizes of a figure's picture in a column and on a phone.
const SIZES: [(f64, f64); 2] = [(700.0, 400.0), (360.0, 380.0)];
/// Phrases in which a default name is an article, a verb or a role in general.
const GENERAL_PHRASES: [&str; 5] = [". A clock", ". A fast clock", "所有缓存", "谁监控", "同一个计数器"];

/// Returns a letter that no other node has, and no lab's text.
fn letter(id: NodeId) -> char {
    let first = if id.is_client() { 'α' } else { 'а' };
    (first..).nth(usize::from(id.number()) - 1).expect("there should be enough letters")
}

fn script(lab: &Lab) -> Script {
    Script::parse(faultscope_catalogue::narrator_text(lab)).expect("the narrator should parse")
}

/// Opens the start of *Play*. Every node, and three servers that may join, are named `pattern` with their letter for `?`.
fn named_start(script: &Script, plain: &Session, pattern: &str) -> Session {
    let servers = (1..=plain.world().servers().len() as u16 + 3).map(NodeId::server);
    let ids = servers.chain(plain.world().clients().map(|node| node.id));
    let mut spec = plain.spec_without_cursor();
    set_node_names(
        &mut spec,
        &Vec::from_iter(ids.map(|id| (id, pattern.replace('?', &letter(id).to_string())))),
    );
    let previous = Session::at_start(plain.lab(), &spec).expect("the run should open");
    script.open_start(plain.lab(), &spec.variant, Some(&previous)).expect("the start should play")
}

/// Asserts that `check` finds no problem at the start of any variant.
fn check_every_start(check: &dyn Fn(&Script, &Session) -> Vec<String>) {
    let mut problems = BTreeMap::new();
    for lab in all_labs() {
        let script = script(lab);
        for id in variants(lab).map(|variant| variant.info().id) {
            let start = script.open_start(lab, id, None).expect("the start should play");
            for problem in check(&script, &start) {
                problems.entry((lab.id, problem)).or_insert(id);
            }
        }
    }
    let lines = Vec::from_iter(problems.iter().map(|((lab, problem), id)| format!("{lab}:{id}: {problem}")));
    assert!(lines.is_empty(), "{}", lines.join("\n"));
}

fn options(session: &Session, (width, height): (f64, f64), lang: Lang) -> RenderOptions {
    RenderOptions {
        width,
        height,
        lang,
        now_us: session.now_us(),
        accepts_gestures: true,
        ..RenderOptions::default()
    }
}

fn text_of(mark: &Mark) -> Option<String> {
    let Shape::Text(text) = &mark.shape else { return None };
    Some(text.content.to_string())
}

/// Returns the texts of the picture, which exports also draw, of its hotspots and menus, and of the text view.
fn picture_texts(session: &Session, lang: Lang) -> Vec<String> {
    let mut texts = Vec::new();
    for size in SIZES {
        let (scene, hotspots) = diagram::render_with_hotspots(
            faultscope_scene::Scene::default(),
            session.into(),
            &options(session, size, lang),
        );
        texts.extend(scene.marks().filter_map(text_of));
        for placed in hotspots {
            texts.push(placed.hotspot.label);
            if let Interaction::Refuse(reason) = placed.hotspot.interaction {
                texts.push(reason);
            }
        }
    }
    let view = TextView::new(session, options(session, SIZES[0], lang));
    texts.extend(view.nodes.values().cloned().chain(view.shared));
    let is_placeholder = |ch| matches!(ch, '\u{E000}'..='\u{F8FF}' | '\u{E0000}'..);
    assert!(!texts.iter().any(|text| text.contains(is_placeholder)), "{}: {texts:?}", session.link());
    texts
}

/// Returns the narrator's sentences, the labels of controls and the verdicts.
fn play_texts(script: &Script, story: &Story, session: &Session, lang: Lang) -> Vec<String> {
    let mut texts = Vec::from_iter(story.remarks(script, session, lang).iter().map(Remark::text));
    texts.extend(story.suggestion(script, session, &|_| false, lang).map(|(remark, _)| remark.text()));
    texts.extend(script.hint(session, lang));
    for (index, control) in session.variant().controls(session.world(), session.settings()).iter().enumerate()
    {
        texts.push(session.with_custom_names(control.label.get(lang), lang));
        texts.extend(script.refusal(session, index, lang).as_ref().map(Remark::text));
    }
    texts.extend(session.properties().iter().filter_map(|it| session.describe_violation(it, lang)));
    texts
}

/// Returns the latest steps as the event log, the space-time diagram and Mermaid show them.
fn history_texts(session: &Session, lang: Lang) -> Vec<String> {
    let (first, last) = (session.step().saturating_sub(20).max(1), session.step());
    let lines = faultscope_framework::render::eventlog::lines(session, &Vec::from_iter(first..=last), lang);
    let mut texts = Vec::from_iter(lines.into_iter().map(|line| line.row.description));
    let options = SpacetimeOptions { width: 900.0, lang, playhead_us: None, cone_step: None };
    let scene = spacetime::render(session, TimeWindow::fitting_steps(session, 20), &options);
    texts.extend(scene.expect("the window should be small").marks().filter_map(text_of));
    let mut mermaid = Vec::new();
    faultscope_export::mermaid(session, StepRange { first, last }, lang, &mut mermaid)
        .expect("memory should be writable");
    for line in String::from_utf8_lossy(&mermaid).lines() {
        let shown = line.split_once(": ").or_else(|| line.split_once(" as "));
        texts.push(shown.map_or(line, |(_, text)| text).to_owned());
    }
    texts
}

/// Returns those of `texts` that have the id or default name of a node.
fn with_default_names(session: &Session, mut texts: Vec<String>, lang: Lang) -> Vec<String> {
    let world = session.world();
    let names = Vec::from_iter(world.nodes().flat_map(|node| {
        let name = faultscope_lab::node_name(session.variant(), world, node.id, lang);
        [node.id.to_string(), format!("the {}", name.to_lowercase()), name]
    }));
    let is_part = |ch: char| ch.is_ascii_alphanumeric();
    texts.retain(|text| {
        let text = GENERAL_PHRASES.iter().fold(text.clone(), |text, phrase| text.replace(phrase, ""));
        names.iter().flat_map(|name| text.match_indices(name.as_str())).any(|(at, name)| {
            let is_joined = (text[..at].ends_with(is_part) && name.starts_with(is_part))
                || (name.ends_with(is_part) && text[at + name.len()..].starts_with(is_part));
            !is_joined
        })
    });
    texts
}

/// Presses each button, and then crashes two nodes. Returns the texts with default names at the start and after each move.
fn play(script: &Script, mut session: Session) -> Vec<String> {
    let (mut log, mut found) = (MoveLog::default(), Vec::new());
    let mut watch = |session: &mut Session, log: &MoveLog| {
        let story = Story::new(script, log, session);
        let early = Lang::ALL.map(|lang| picture_texts(session, lang));
        while let Some(stop) = story.next_stop(session) {
            session.play_ahead(u64::MAX, stop.step.saturating_sub(session.len()));
            session.seek_step(stop.step);
            assert_eq!(session.step(), stop.step);
        }
        for (lang, early) in Lang::ALL.into_iter().zip(early) {
            let texts = [
                early,
                picture_texts(session, lang),
                play_texts(script, &story, session, lang),
                history_texts(session, lang),
            ];
            found.extend(with_default_names(session, texts.concat(), lang));
        }
    };
    watch(&mut session, &log);
    let controls = session.variant().controls(session.world(), session.settings());
    for index in 0..controls.len() + 2 {
        let button = controls.get(index).map(PressedButton::from);
        let running = session.world().nodes().find(|node| node.status == faultscope_sim::Status::Up);
        let actions = match button {
            Some(_) => buttons::actions(&session, session.state(), index),
            None => Vec::from_iter(running.map(|node| Action::crash(node.id))),
        };
        if !actions.is_empty() {
            session.apply_actions(&actions).expect("the move should apply");
            log.record(Some(MoveKind::latest_actions(actions.len(), button, &session)), &session);
            watch(&mut session, &log);
        }
    }
    found
}

#[test]
#[ignore = "slow"]
fn no_default_name_remains_in_any_lab() {
    check_every_start(&|script, plain| {
        let unnamed = with_default_names(plain, picture_texts(plain, Lang::En), Lang::En);
        assert!(!unnamed.is_empty(), "the check should find the names of a run that has no others");
        play(script, named_start(script, plain, "host-?x"))
    });
}

#[test]
#[ignore = "slow"]
fn long_names_stay_distinguishable_on_a_phone() {
    check_every_start(&|script, plain| {
        let mut problems = Vec::new();
        for pattern in ["eu-central-db-1?", "?1-order-service", "payment-?1-store"] {
            let session = named_start(script, plain, pattern);
            for lang in Lang::ALL {
                let [before, after] =
                    [plain, &session].map(|it| diagram::render(it, &options(it, SIZES[1], lang)));
                for id in session.world().nodes().map(|node| node.id) {
                    let [before, after] = [&before, &after].map(|scene| {
                        let own = scene.marks().filter(|mark| mark.hit_target == HitTarget::Node(id.code()));
                        Vec::from_iter(own.filter_map(text_of))
                    });
                    if !before.is_empty() && !after.iter().any(|text| text.contains(letter(id))) {
                        problems.push(format!("{id} as {pattern} shows {after:?} in place of {before:?}"));
                    }
                }
                if after.hidden_texts > before.hidden_texts {
                    problems.push(format!("{pattern} covers a text: {:?}", after.shortened_texts));
                }
            }
        }
        problems
    });
}

fn open_named(spec: &str, names: &[&str]) -> Session {
    let mut spec: RunSpec = spec.parse().expect("the spec should parse");
    let ids = (1..).map(NodeId::server);
    set_node_names(&mut spec, &Vec::from_iter(ids.zip(names.iter().map(|&name| name.to_owned()))));
    let link = spec.to_string();
    Session::open(crate::lab_of(&link), &link.parse().expect("the link should parse"))
        .expect("the run should open")
}

#[test]
fn no_default_name_remains_among_services() {
    let session = open_named("commit:2pc;look=services;t8", &[]);
    let mut spec = session.spec_at_cursor();
    set_node_names(
        &mut spec,
        &Vec::from_iter(session.world().nodes().map(|it| (it.id, letter(it.id).into()))),
    );
    let session = Session::open(session.lab(), &spec).unwrap();
    assert_eq!(play(&script(session.lab()), session), [""; 0]);
}

#[test]
fn names_survive_the_link_and_keep_the_fingerprint() {
    let names = ["store-a", "São Paulo; #1 & a=b.", "华东_1", "-", &"🙂".repeat(MAX_NODE_NAME_CHARS)];
    let session = open_named("raft:basic;t40", &names);
    let reopened = open_named("raft:basic;t40", &[]);
    assert_eq!(session.spec().fingerprint, reopened.spec().fingerprint);
    let mut reopened = faultscope_catalogue::open(&session.link()).unwrap();
    reopened.set_custom_names(Vec::new());
    assert_eq!([1, 2, 3, 4, 5].map(|it| reopened.node_name(NodeId::server(it), Lang::Zh)), names);
    assert!(session.link().contains(";n1=store-a;"));
    let exported = with_export_wording(session.lab(), &session.spec(), Lang::En, |wording| {
        wording.fill("{node} leads", &[("node", &NodeId::server(1))])
    });
    assert_eq!(exported, "store-a leads");
    for bad in ["n1=a;n1=b", "n1=", &format!("n1={}", ["a"; 200].join("+"))] {
        assert!(format!("raft:basic;{bad}").parse::<RunSpec>().is_err(), "{bad}");
    }
}

#[test]
fn only_references_to_a_node_are_replaced() {
    let session = open_named("commit:2pc", &["Checkout", "Coordinator 2", "库存"]);
    for (lang, text, expected) in [
        (Lang::En, "Crash the coordinator", "Crash Checkout"),
        (
            Lang::En,
            "A new coordinator asks Bank A and n3, not n31",
            "A new coordinator asks Coordinator 2 and 库存, not n31",
        ),
        (Lang::Zh, "让协调者崩溃，新协调者询问 n3 的状态", "让 Checkout 崩溃，新协调者询问库存的状态"),
    ] {
        assert_eq!(session.with_custom_names(text, lang), expected);
        assert_eq!(session.with_custom_names(expected, lang), expected);
    }
}

#[test]
fn a_name_may_be_the_default_name_of_another_node() {
    let session = open_named("raft:basic;servers=3;t4", &["n0", "n1", "n2"]);
    assert_eq!(session.with_node_names("n1, n2, n3", Lang::En), "n0, n1, n2");
    let scene = diagram::render(&session, &options(&session, SIZES[0], Lang::En));
    for number in 1..=3 {
        let own =
            scene.marks().filter(|mark| mark.hit_target == HitTarget::Node(NodeId::server(number).code()));
        assert!(own.filter_map(text_of).any(|text| text == format!("n{}", number - 1)), "n{number}");
    }
}

#[test]
fn initials_in_data_become_names() {
    let session = open_named("crdt:or-set", &["Oslo", "Lima"]);
    assert_eq!(session.with_custom_names("A tag: A2, B:1, C1", Lang::En), "A tag: Oslo.2, Lima:1, C1");
    let mut clocks = open_named("clocks:vector", &["Oslo", "Rome"]);
    clocks.advance(900_000, 100_000);
    let texts = texts_at(&clocks, (760.0, 520.0));
    assert!(
        texts.iter().any(|it| it.contains("Rome.34")) && !texts.iter().any(|it| it.contains("B34")),
        "{texts:?}"
    );
}

#[test]
fn a_server_joins_chosen_positions_in_the_widest_arc_with_its_spare_name() {
    let mut session =
        open_named("ring:ring;size=100;positions=10_40_75;t8", &["store-a", "store-b", "store-c", "store-d"]);
    session.apply_actions(&buttons::actions(&session, session.state(), 0)).unwrap();
    session.advance(session.now_us() + 200_000, 4_000);
    let view = TextView::new(&session, options(&session, SIZES[0], Lang::En));
    assert!(view.nodes.values().any(|line| line.starts_with("store-d, 58")), "{view:?}");
}

fn texts_at(session: &Session, size: (f64, f64)) -> Vec<String> {
    diagram::render(session, &options(session, size, Lang::En)).marks().filter_map(text_of).collect()
}

#[test]
fn zones_are_named_after_their_servers() {
    let session = open_named(
        "raft:basic;servers=5;zones=3;t6",
        &["us-east-1", "us-east-2", "us-west-1", "us-west-2", "eu-1"],
    );
    for texts in SIZES.map(|size| texts_at(&session, size)) {
        assert!(
            ["us-east", "us-west", "eu"].iter().all(|zone| texts.iter().any(|it| it == zone)),
            "{texts:?}"
        );
    }
}

#[test]
fn no_part_of_a_name_stands_in_for_a_position() {
    let session = open_named(
        "ring:ring;size=10000;positions=0_4000_8000;key_positions=5;t8",
        &["172.17.0.2", "172.17.0.3", "172.17.0.4"],
    );
    let texts = texts_at(&session, (390.0, 340.0));
    assert!(!texts.iter().any(|text| text.starts_with("0.")), "{texts:?}");
    for expected in ["4000", "8000", "172.17.0.2", "172.17.0.3", "172.17.0.4"] {
        assert!(texts.iter().any(|text| text == expected), "{expected}: {texts:?}");
    }
}

#[test]
fn servers_look_alike_and_keep_their_names_and_roles() {
    let names = ["us-east", "eu-west", "ap-south"];
    let mut session = open_named("raft:basic;servers=3;clients=0;t3", &names);
    session.set_focus(faultscope_framework::run::focus::Focus {
        lit_parts: vec!["roles".to_owned()],
        ..Default::default()
    });
    for size in [(700.0, 380.0), (358.0, 340.0)] {
        let scene = diagram::render(&session, &options(&session, size, Lang::En));
        let lines = [1, 2, 3].map(|node| {
            Vec::from_iter(
                scene.marks().filter(|it| it.hit_target == HitTarget::Node(node)).filter_map(text_of),
            )
        });
        for (own, name) in lines.iter().zip(names) {
            assert!([name, "Follower"].iter().all(|text| own.iter().any(|it| it == text)), "{own:?}");
            assert_eq!(own.len(), lines[0].len(), "{lines:?}");
        }
    }
}

#[test]
fn seat_of_an_address_is_not_blank() {
    for (third, expected) in [("10.0.3.11", "1"), ("10.0.1.12", "tick")] {
        let spec = "raft:basic;servers=3;clients=0;@1000fire.n1.0;t4";
        let session = open_named(spec, &["10.0.1.11", "10.0.2.11", third]);
        let votes = faultscope_lab::diagram::parts::group_of(&session.variant().parts(), "votes");
        let scene = diagram::render(&session, &options(&session, SIZES[1], Lang::En));
        let seats = scene.marks().filter(|it| it.groups & votes != 0).filter_map(|it| match &it.shape {
            Shape::Text(text) => Some(text.content.to_string()),
            Shape::Glyph { .. } => Some("tick".to_owned()),
            _ => None,
        });
        assert_eq!(Vec::from_iter(seats), [expected]);
    }
}

#[test]
fn no_abbreviation_is_the_id_of_a_client() {
    let session = open_named(
        "raft:basic;servers=5;clients=1;t6",
        &["us-east-1", "us-east-2", "us-central-1", "us-central-2", "us-west-1"],
    );
    for texts in SIZES.map(|size| texts_at(&session, size)) {
        assert!(texts.iter().filter(|text| *text == "c1").count() <= 1, "{texts:?}");
    }
}

/// Returns the event log of a run's first second.
fn event_log(mut session: Session) -> String {
    session.play_ahead(1_000_000, 400);
    Vec::from_iter(session.rows(1, session.len(), Lang::En).into_iter().map(|row| row.description)).join("\n")
}

#[test]
fn a_key_in_the_event_log_is_not_taken_for_a_node_or_another_key() {
    for key in ["c1", "n2", "Client", "#1", "{n1}"] {
        let words = faultscope_lab::text_setting::encode(&format!("apple {key}"));
        let log = event_log(open_named(
            &format!("ring:ring;clients=1;reads=slow;key_words={words}"),
            &["Oslo", "Lima"],
        ));
        assert!(log.contains(&format!("get {key}")), "{key}: {log}");
    }
}

#[test]
fn templates_and_values_get_names_but_data_does_not() {
    let session = open_named("quorum:strict;servers=3;t6", &["Oslo", "n1"]);
    for (lang, template, node, expected) in [
        (Lang::En, "asks the replica {node} for {data}", 1, "asks Oslo for n1 {n2}"),
        (Lang::En, "asks replica {node}, not n1", 3, "asks replica n3, not Oslo"),
        (Lang::En, "{node} stores “{node}”", 2, "n1 stores “n2”"),
        (Lang::Zh, "收到 {node} 的回复", 3, "收到副本 n3 的回复"),
    ] {
        let (wording, node) = (session.wording(lang), NodeId::server(node));
        assert_eq!(
            wording.fill_with_verbatim(template, &[("node", &node)], &[("data", &"n1 {n2}")]),
            expected
        );
    }
}

#[test]
fn a_leaders_no_op_is_named_but_an_initial_entry_is_counted() {
    let log = event_log(open_named("raft:read-index;s1;servers=3;clients=0", &[]));
    assert!(log.contains("AppendEntries no-op") && !log.contains("AppendEntries +1"), "{log}");
    let log = event_log(open_named("raft:basic;s1;clients=0;logs=1.1_1.1_1", &[]));
    assert!(log.contains("AppendEntries +1") && !log.contains("no-op"), "{log}");
}

#[test]
fn a_letter_before_a_placeholder_names_no_node() {
    let session = open_named("recovery:coordinated", &["Oslo", "Lima", "Rome"]);
    let text = session.wording(Lang::En).fill("Branch C takes C{number}", &[("number", &2)]);
    assert_eq!(text, "Rome takes C2");
}

#[test]
fn typed_text_gets_no_names_in_captions_and_hotspots() {
    for (spec, expected) in [
        ("ring:ring;size=100;positions=10_40_75;key_words=n1;t8", "Look up “n1”"),
        ("mapreduce:mapreduce;text=ask+n1+-+ask+n1+-+ask+n1;t8", "ask n1"),
    ] {
        let texts = picture_texts(&open_named(spec, &["Oslo", "Lima"]), Lang::En);
        assert!(texts.iter().any(|text| text == expected), "{spec}: {texts:?}");
    }
}

#[test]
fn no_space_separates_a_chinese_name_from_chinese_text() {
    for (node, expected) in [("协调者", "重启协调者之后"), ("n1", "重启 n1 之后")] {
        assert_eq!(faultscope_lab::i18n::fill("重启 {node} 之后", &[("node", node)]), expected);
    }
}

#[test]
fn typed_text_that_spells_a_named_node_is_drawn_as_typed() {
    for spec in [
        "ring:ring;size=100;positions=10_40_75;key_words=n2;t8",
        "saga:orchestrated;look=services;steps=n2;t8",
    ] {
        let texts = picture_texts(&open_named(spec, &["Oslo", "Lima"]), Lang::En);
        assert!(texts.iter().any(|text| text == "n2"), "{spec}: {texts:?}");
    }
}

#[test]
fn page_opens_links_whose_actions_use_names() {
    for (link, action) in [
        ("raft:basic;@500crash.oslo;n2=oslo", "crash.n2"),
        ("raft:basic;n1=_53174eac_;n2=new+york;@500cut.北京_new-york", "cut.n1_n2"),
        ("raft:basic;n2=oslo;@400crash.olso;@500crash.oslo;q", "crash.n2"),
        ("ring:ring;positions=10_40;names=a+b+c;@500do.a.add.c.35", "do.n1.add.n3.35"),
        ("crdt:or-set;n1=milk;@500do.milk.add.milk", "do.n1.add.milk"),
    ] {
        let actions = faultscope_catalogue::open_lenient(link).expect(link).spec().actions;
        assert_eq!(Vec::from_iter(actions.iter().map(|it| it.action.to_string())), [action], "{link}");
    }
}
