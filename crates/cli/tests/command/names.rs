//! Misspelt names, and the names that authors give to nodes. In this file, `|` separates a block's lines.

use super::{assert_rejected, invoke, stdout_of, temp_file};

fn page(file: &str, block: &str) -> String {
    temp_file(file, format!("```faultscope\n{}\n```\n", block.replace('|', "\n")).as_bytes())
}

#[test]
fn misspelt_predicate_is_an_error_in_checks_buttons_and_lessons() {
    for (predicate, error) in [
        ("any.role = Leader", "unknown value “Leader”; did you mean “leader”?"),
        ("count role = boss >= 1", "follower pre-candidate candidate leader"),
        ("any.status = crashed", "up paused down absent"),
        ("any.rol = leader", "did you mean “role”?"),
        ("any.pending_write.trem = 1", "did you mean “term”?"),
        ("any.log.length > 1", "len"),
        ("any.log = 1", "log.len"),
        ("any.attempts = 1", "unknown field"),
        ("n2.attempts = 1", "unknown field"),
        ("any.term = one", "cannot be “one”"),
        ("any.leader = n9", "no node n9"),
        ("any.next_index.n9 = 1", "no node n9"),
        ("run.has_majority = yes", "true | false"),
        ("setting.server = 3", "did you mean “servers”?"),
        ("setting.latency_shape = haevy", "heavy"),
        ("note \"becme leader\"", "did you mean “became leader”?"),
        ("not arrives RequestVot", "did you mean “RequestVote”?"),
        ("met election-safety", "with broken"),
    ] {
        for lines in [
            format!("control write|check assert never {predicate}"),
            format!("control until {predicate}; do heal as Go"),
            format!("step|  until {predicate}|  text: Go"),
        ] {
            assert_rejected(
                &["lesson", &page("misspelt.md", &format!("lab raft|{lines}"))],
                &[error, ": line "],
            );
        }
    }
}

#[test]
fn figure_without_checks_is_described_and_tried() {
    let text = stdout_of(&["lesson", &page("tried.md", "lab queue|names a, b, c|control crash-leader")]);
    assert!(
        ["n1 Controller\n", "n2 Broker: a", "says You crashed"].iter().all(|it| text.contains(it)),
        "{text}"
    );
    let idle = page("idle.md", "lab commit|control press transfer; drop Abort to n2 as Lose");
    assert_eq!(invoke(&["lesson", &idle]).status.code(), Some(1));
}

#[test]
fn gallery_block_of_every_lab_has_working_controls() {
    for lab in faultscope_catalogue::all_labs() {
        let folder = faultscope_site_shared::paths::lab_folder(lab.id);
        let path = format!("{}/../../{folder}/lessons/gallery.txt", env!("CARGO_MANIFEST_DIR"));
        let block = std::fs::read_to_string(path).unwrap();
        let text = stdout_of(&["lesson", &page("gallery.md", &block)]);
        assert_eq!(text.matches("\n  control ").count(), block.matches("\ncontrol ").count(), "{text}");
    }
}

#[test]
fn broken_block_is_an_error() {
    for (block, error) in [
        ("lab raft|control write|check do crash.n9; assert any.role = leader", "no node n9"),
        ("lab commit|control press transfer; drop Comit to n4 as Lose it", "did you mean “Commit”?"),
        ("lab raft|start 2s|end 1s", "line 4: the clip’s end must be after its start"),
        ("run commit:2pc;n2=oslo|setup", "This setup ignores “n2”"),
        ("lab raft|theme pink", "light | dark"),
        ("lab 2pc", "unknown lab “2pc”. Did you mean “commit”?"),
        ("run raft:basic&vs=prevot", "did you mean “prevote”?"),
        ("lab ring|control add-server|check assert never n9.status = down", "no node n9"),
        ("lab raft|control write|check draws no red n9", "no node n9"),
        ("lab raft|names oslo, rome, bern|control do crash.olso as Go", "did you mean “oslo”?"),
        ("lab raft|step|  highlight n9|  text: Go", "line 4: this run has no node n9"),
        ("lab raft|step|  beat|    focus n9|    text: Go", "line 5: this run has no node n9"),
        ("lab raft|step|  text: {count role = Leader}", "did you mean “leader”?"),
        ("lab raft|step|  text: Go|recap {n1.trem}", "line 5: unknown field"),
        (
            "lab raft|name n1 oslo|step|  text: {olso.term}",
            "line 5: this run has no node olso; did you mean “oslo”?",
        ),
        ("lab raft|name n1 A|name n2 A|step|  text: Go", "“A” appears twice"),
    ] {
        assert_rejected(&["lesson", &page("broken-block.md", block)], &[error]);
    }
}

#[test]
fn value_that_does_not_occur_is_valid() {
    let block = "lab raft|control write|check assert never any.role = pre-candidate; assert never any.lease_until_us > 0";
    stdout_of(&["lesson", &page("absent-value.md", block)]);
}

#[test]
fn names_work_wherever_ids_do() {
    for block in [
        "lab raft|names oslo, New York, db.eu|do crash.New-York|control do pause.db.eu as Go|check press go; \
         assert n2.status = down; assert db.eu.status = paused; assert made pause.db.eu; draws circle oslo",
        // A name that is also a value or a key has whichever meaning fits.
        "lab raft|names leader, term, c|control write|check assert leader.role = leader; assert term.leader = leader; \
         assert leader.next_index.term >= 1; assert connected term c",
        "lab commit|names hub, a, b, c|control press transfer; drop Commit to c as Go|check press go; assert once lost Commit to n4",
        "lab raft|names oslo, rome, logs|hide rome|step|  beat|    until oslo.term >= 1|    do cut.oslo_rome|    \
         assert not connected rome logs|    focus oslo logs|    text: {oslo} is {oslo.status}|check says oslo is up",
        "run raft:basic;@500crash.oslo|name n2 oslo|step|  wait 1ms|  assert n2.status = down|  text: Go",
        "lab ring|set positions 10, 40|set names a, b|step|  wait 1ms|  do crash.b|  text: {b.status}|check says down",
        "lab ring|control add-server|check press add-server; do pause.cache-4; assert cache-4.status = paused",
        "lab ring|names a, b, c, d|set positions 10, 40, 75, 23|set joining 1|control add-server|check press add-server; shows 23",
        "lab crdt|names milk, b, c|step|  wait 1ms|  do do.milk.add.milk|  highlight milk|  text: Go",
    ] {
        stdout_of(&["lesson", &page("named-nodes.md", block)]);
    }
}

/// The first lines of a block with every kind of name.
const NAMED: &str = "lab raft|names oslo, New York, db.eu, 北京, us-east";

#[test]
fn misspelt_name_gets_a_suggestion() {
    for (lines, name) in [
        ("step|  highlight olso|  text: Go", "oslo"),
        ("step|  ignore olso|  text: Go", "oslo"),
        ("hide db.ue|step|  text: Go", "db.eu"),
        ("step|  beat|    focus new-york|    text: Go", "New-York"),
        ("until any.leader = olso", "oslo"),
        ("do crash.db.ue", "db.eu"),
        ("do loss.us-eats-oslo.5", "us-east"),
        ("control write|check assert not made crash.olso", "oslo"),
    ] {
        let page = page("misspelt-name.md", &format!("{NAMED}|{lines}"));
        assert_rejected(&["lesson", &page], &[&format!("did you mean “{name}”?")]);
    }
}

#[test]
fn every_spelling_of_a_node_works_on_every_line() {
    for (node, id) in [
        ("n2", "n2"),
        ("New York", "n2"),
        ("New-York", "n2"),
        ("db.eu", "n3"),
        ("北京", "n4"),
        ("us-east", "n5"),
    ] {
        for lines in [
            "control crash NODE|check draws circle NODE; tap NODE; choose Crash; assert ID.status = down; \
             assert made crash.NODE and NODE.status = down and once event crash at NODE",
            "hide NODE|step|  wait 1ms|  do cut.NODE_oslo loss.NODE-oslo.5|  highlight NODE oslo|  ignore NODE|  \
             text: {NODE} is {NODE.status}|check says is up; assert connected ID n1 and not connected NODE all",
        ] {
            let lines = lines.replace("NODE", node).replace("ID", id);
            stdout_of(&["lesson", &page("spellings.md", &format!("{NAMED}|{lines}"))]);
        }
    }
}

#[test]
fn ambiguous_name_is_an_error() {
    for name in ["n2", "c1", "z1", "any", "run", "time"] {
        let error = format!("“{name}” cannot be this node’s name");
        for lines in [format!("names {name}, b, c"), format!("name n1 {name}|step|  text: Go")] {
            assert_rejected(&["lesson", &page("ambiguous.md", &format!("lab raft|{lines}"))], &[&error]);
        }
        // A link keeps opening, and an id keeps its meaning.
        let link = stdout_of(&["run", "--format", "link", &format!("raft:basic;n1={name};@500crash.n2")]);
        assert!(link.contains("@500crash.n2"), "{link}");
    }
    for block in ["lab raft|names a b, a-b, c", "lab raft|names a, b, c|name c1 a|step|  text: Go"] {
        assert_rejected(&["lesson", &page("ambiguous.md", block)], &["appears twice"]);
    }
    for block in [
        "lab raft|names n1, N1, Any",
        "lab ring|set positions 10, 40, 75|set names n2, n1, any|setup",
        "run raft:basic;n2=oslo|name n1 rome|do crash.oslo crash.rome",
    ] {
        stdout_of(&["lesson", &page("ambiguous.md", block)]);
    }
}

#[test]
fn setup_takes_the_ids_of_named_servers() {
    for block in [
        "lab ring|set positions 10, 40, 75|set names oslo, rome, bern|setup change|check set change n2 leaves; says rome",
        "lab raft|setup logs, terms|check set logs a: 1, b: 1, c: 1; set terms 2:n2 2:b 2; shows b",
    ] {
        stdout_of(&["lesson", &page("setup-ids.md", block)]);
    }
}

#[test]
fn setup_is_checked_by_names_and_ids() {
    let ring = "lab ring|set positions 10, 40, 75|set names a, b, 北京|setup|check";
    for block in [
        &format!("{ring} draws a; draws no dashed n3; tap 北京; draws dashed n3; tap n2; draws dashed b"),
        "lab raft|setup|check set logs a: 1, b: 1, c: 1; draws no hatched b; tap b; draws hatched n2; draws no hatched a",
    ] {
        stdout_of(&["lesson", &page("setup-marks.md", block)]);
    }
    assert_rejected(&["lesson", &page("setup-marks.md", &format!("{ring} draws no n9"))], &["no node n9"]);
}

#[test]
fn option_of_a_setup_is_chosen_by_a_typed_name_before_an_id() {
    for (names, crash) in [("names=N0, N1, N2", "N2"), ("names=TM, n1, n2", "n1"), ("names=TM, P1, P2", "P1")]
    {
        let output = stdout_of(&["setup", "commit", "--set", &format!("crash={crash}"), "--set", names]);
        assert!(output.contains(&format!("If {crash} crashes")), "{output}");
    }
}
