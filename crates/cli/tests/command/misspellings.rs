//! Mistakes that would leave a check or a move empty. In this file, `|` separates a block's lines.

use super::{invoke, temp_file, utf8};

/// Asserts that each block passes if its error is empty, and is otherwise refused with it as invalid input.
#[track_caller]
fn assert_blocks(file: &str, cases: &[(&str, &str)]) {
    for (block, error) in cases {
        let page = temp_file(file, format!("```faultscope\n{}\n```\n", block.replace('|', "\n")).as_bytes());
        let output = invoke(&["lesson", &page]);
        let (actual, code) = (utf8(&output.stderr), if error.is_empty() { 0 } else { 2 });
        assert!(output.status.code() == Some(code) && actual.contains(error), "{block}: {actual}");
    }
}

#[test]
fn every_key_of_a_path_is_resolved() {
    assert_blocks(
        "keys.md",
        &[
            (
                "lab commit|control transfer|check press transfer; assert once n2.transactions.c1.1 = prepared",
                "",
            ),
            ("lab commit|control transfer|check press transfer; assert once n1.votes.c1.1.Bank-A = yes", ""),
            ("lab mapreduce|control run-job|check press run-job; assert once n1.tasks.reduce A = idle", ""),
            (
                "lab mapreduce|control run-job|check press run-job; assert once n1.tasks.map-1.running_on.len = 1",
                "",
            ),
            ("lab raft|names a, db.eu, c|control write|check assert a.next_index.db.eu >= 1", ""),
            ("lab raft|control write|check assert never any.log.last.7 = 3", "unknown field “7”"),
            ("lab raft|control write|check assert never any.log.last.1 > 3", "cannot be “3”"),
            ("lab commit|control heal|check assert never n2.transactions.c1 = aborted", "unknown field “c1”"),
            ("lab commit|control heal|check assert never n2.transactions.c9.1 = aborted", "no node c9"),
            ("lab mapreduce|control heal|check assert never n1.tasks.redcue-A = idle", "“reduce-A”"),
            ("lab mapreduce|control heal|check assert never any.counts.A.lne = 1", "“lne”"),
            ("lab queue|control heal|check assert never any.partitions.ordres-0.epoch = 1", "“ordres-0”"),
        ],
    );
}

#[test]
fn move_must_have_its_target() {
    const ERROR: &str = "nothing to act on";
    assert_blocks(
        "targets.md",
        &[
            ("lab raft|control write|check do fire.n1.99; assert n1.status = up", ERROR),
            ("lab raft|control write|check do cut.n1 heal.7; assert n1.status = up", ERROR),
            ("lab raft|step|  wait 1ms|  do drop.n1-n2.9999|  text: Go", ERROR),
            ("run raft:basic|step|  do fire.n2.0|  assert n2.role = candidate|  text: Go", ""),
            ("run raft:basic|step|  do crash.n2|  wait 1ms|  assert n2.status = down|  text: Go", ""),
            ("lab raft|do delay.n1-n2.9999.5|control write", ERROR),
            ("lab raft|control do fire.n1.99 as Go", ERROR),
            (
                "lab raft|control write|control do hold.n1-n2.999 as Go|check press go; assert n1.status = up",
                ERROR,
            ),
            (
                "lab raft|do crash.n2|control do restart.n2 fire.n2.0 as Go|check press go; assert made fire",
                "",
            ),
            ("run raft:basic;r1;s1;@5000fire.n1.99;@6000drop.n1-n2.9999", ""),
        ],
    );
}

#[test]
fn command_for_another_role_is_an_error() {
    const ERROR: &str = "n1 does not take the command “refuse”; give it to one of: n2, n3";
    assert_blocks(
        "recipients.md",
        &[
            ("lab commit|control do do.n1.refuse as Go", ERROR),
            ("lab commit|control transfer|check assert not made do.n1.refuse", ERROR),
            ("lab commit|control do do.n2.refuse as Go", ""),
            ("run commit:2pc;r1;s1;@5000do.n1.refuse", ""),
        ],
    );
}

#[test]
fn condition_that_can_never_hold_is_an_error() {
    assert_blocks(
        "never.md",
        &[
            ("lab ring|step|  until not n9.status = up|  text: Go", "no node n9"),
            ("lab ring|control add-server|check assert not made crash.n9", "no node n9"),
            ("lab ring|control add-server|check assert not made join.n4", ""),
            ("lab raft|control write|check assert not made disk.z9", "z9"),
            ("lab raft|control until not n1.attempts = 1; do heal as Go", "unknown field “attempts”"),
            ("lab raft|control until all.term >= 1 as L; do crash.$L as Go", "unexpected “as”"),
            ("lab raft|step|  text: Go|recap {setting.servers.len}", "unknown field “len”"),
        ],
    );
}

#[test]
fn misspelt_check_is_invalid_input_in_every_kind_of_block() {
    assert_blocks(
        "check-words.md",
        &[
            ("lab raft|setup|check draws no n9", "no node n9"),
            ("lab commit|setup|check draws no n9", "no node n9"),
            ("lab ring|control add-server|check draws no n9", "no node n9"),
            ("lab ring|setup|check draws no n9", "no node n9"),
            ("lab raft|setup|check set lgos 1; shows 1", "logs"),
            ("lab raft|setup|check set logs elephant; shows 1", "elephant"),
            ("lab commit|setup crash|check choose Bnak A; shows Bank A", "Bank A"),
            ("lab commit|control transfer|check tap Bnak A; shows Bank A", "Bank A"),
            ("lab commit|control transfer|check watch draws no lokc", "lock"),
            ("lab commit|control transfer|check says", "expected words"),
            ("lab raft|control write|check assert n1.status = down and n1.trem = 1", "“trem”"),
            ("lab raft|control write|  check assert n1.trem = 1", "“trem”"),
            ("lab ring|experiment ring-balance|set trials 2|check draws no n1", "no node n1"),
            (
                "lab ring|experiment ring-balance|set trials 2|check assert mena of v = 1 < 5%",
                "expected one of",
            ),
        ],
    );
}

#[test]
fn field_of_another_message_is_invalid_in_a_narrator() {
    let text =
        b"lab raft\nstart s1;commands=0\nevent message RequestVote and not body.entries.len = 0\n  en: Go";
    super::assert_rejected(
        &["narrator", &temp_file("body.narrator", text)],
        &["line 3", "unknown field “entries”"],
    );
}

#[test]
fn field_or_value_of_another_role_is_an_error() {
    assert_blocks(
        "roles.md",
        &[
            ("lab commit|control transfer|check assert never n2.state = committing", "“committing”"),
            ("lab commit|control transfer|check assert never n2.role = coordinator", "participant"),
            ("lab commit|control transfer|check assert never n2.incarnation = 9", "unknown field"),
            ("lab commit|control transfer|check assert never n1.state = blocked", "“blocked”"),
            ("lab commit|step|  text: Go|recap {n1.locks_blocked}", "unknown field"),
            ("lab queue|control heal|check assert never c1.phase = fetching", "producing"),
            ("lab commit|control transfer|check press transfer; assert once n1.state = committing", ""),
            ("lab commit|control transfer|check assert never any.state = blocked", ""),
            ("lab commit|step|  until any.role = participant as P|  text: {P.locks_blocked}", ""),
            (
                "lab commit|control press transfer; until any.state = prepared as P; do crash.n1; until $P.state = blocked; do restart.n1 as Go",
                "",
            ),
        ],
    );
}

#[test]
fn message_or_note_of_another_role_is_an_error() {
    const ERROR: &str = "this node's role";
    assert_blocks(
        "senders.md",
        &[
            ("lab commit|control transfer|check assert never message Prepare from n2", ERROR),
            ("lab commit|control transfer|check assert never arrives Yes to n2", ERROR),
            ("lab raft|control write|check assert never message RequestVote from c1", ERROR),
            ("lab raft|control write|check assert never note \"became leader\" at c1", ERROR),
            ("lab commit|control transfer|check assert never message No from n2 to n1", ""),
        ],
    );
}

#[test]
fn server_is_absent_until_it_joins() {
    assert_blocks(
        "absent.md",
        &[
            (
                "lab ring|control add-server|check assert n4.status = absent; press add-server; assert n4.status = up",
                "",
            ),
            ("lab ring|control add-server|check press add-server; assert not n4.status = absent", ""),
            ("lab ring|control add-server|check assert n999.status = absent", "no node n999"),
            ("lab commit|control transfer|check assert n9.status = absent", "no node n9"),
        ],
    );
}

#[test]
fn misspelt_move_or_control_is_invalid_in_a_narrator() {
    let challenge = "challenge go|en: Go|reach made crash|try|  en: Go";
    for (entry, error) in [
        (format!("{challenge}|solve press wirte"), "“wirte”"),
        (format!("{challenge}|solve until any.trem = 1"), "“trem”"),
        (format!("{challenge}|  press wirte|solve do crash.n1"), "“wirte”"),
        ("control partition|before press wirte".to_owned(), "“wirte”"),
        ("control partition|after do crash.n99".to_owned(), "n99"),
        ("control split|after do heal".to_owned(), "id “split”"),
    ] {
        let text = format!("lab raft\nstart s1;commands=0\n{}", entry.replace('|', "\n  "));
        let output = invoke(&["narrator", &temp_file("moves.narrator", text.as_bytes()), "--quiet"]);
        let actual = utf8(&output.stderr);
        assert!(output.status.code() == Some(2) && actual.contains(error), "{entry}: {actual}");
    }
}
