//! The rules of puzzles, and what every built-in puzzle must satisfy.

use faultscope_core::NodeId;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::Lang;
use faultscope_lesson::exercise::grade::{Grade, Rejection};
use faultscope_lesson::puzzle::names::{self, Names};
use faultscope_lesson::puzzle::stepping::{self, Move, Refusal};
use faultscope_lesson::puzzle::{Divergence, GameStatus, Hint, Prospect, Puzzle, format_moves};
use faultscope_lesson::{LessonError, LessonErrorKind};
use faultscope_sim::{Action, Node};

use crate::reference_lab;

/// Returns each built-in puzzle, and whether it is in the later half of its lab's.
fn built_in() -> Vec<(Puzzle, bool)> {
    let mut puzzles = Vec::new();
    for lab in faultscope_catalogue::all_labs() {
        for (index, source) in lab.puzzles.iter().enumerate() {
            let puzzle =
                Puzzle::open(lab, source.text).unwrap_or_else(|error| panic!("{}: {error}", source.id));
            assert_eq!((puzzle.id.as_str(), puzzle.verify()), (source.id, Ok(())));
            assert!(lab.lessons.iter().all(|lesson| lesson.id != source.id), "{}", source.id);
            assert_eq!(
                source.text.matches(" en: ").count(),
                source.text.matches(" zh: ").count(),
                "{}",
                source.id
            );
            puzzles.push((puzzle, 2 * index >= lab.puzzles.len()));
        }
    }
    assert_eq!(puzzles.len(), 20);
    puzzles
}

fn named(id: &str) -> Puzzle {
    let source = faultscope_catalogue::all_labs().flat_map(|lab| lab.puzzles).find(|it| it.id == id);
    faultscope_catalogue::open_puzzle(source.expect("the puzzle should exist").text)
        .expect("it should be valid")
}

/// Opens the reference's example, in which n2 has voted for n1, after replacing some of its text.
fn example(edits: &[(&str, &str)]) -> Result<Puzzle, LessonError> {
    let page = include_str!("../../../../docs/reference/puzzles.md");
    let mut text = page.split("```").nth(1).expect("the page should have an example").replacen("text", "", 1);
    for (from, to) in edits {
        assert!(text.contains(from), "{from}");
        text = text.replacen(from, to, 1);
    }
    Puzzle::open(reference_lab(), &text)
}

fn moves(text: &str) -> Vec<Move> {
    format!("0;{text}").parse::<Hint>().expect("the moves should parse").moves
}

fn outcome(puzzle: &Puzzle, moves: &[Move]) -> Result<GameStatus, Refusal> {
    Ok(puzzle.standing(&puzzle.play(moves)?).outcome)
}

#[test]
fn solutions_win_and_are_graded_from_their_links() {
    for (puzzle, _) in built_in() {
        let (id, mut session) = (&puzzle.id, puzzle.start());
        assert!(puzzle.introduction.en.split_whitespace().count() <= 40, "{id}");
        for actions in puzzle.solution() {
            assert_eq!(puzzle.grade(&puzzle.spec(&session)), Grade::Missed, "{id}");
            puzzle.make_move(&mut session, actions).unwrap();
        }
        let link = puzzle.spec(&session).to_string();
        assert!(matches!(puzzle.grade(&link.parse().unwrap()), Grade::Reached(_)), "{id}");
        let explanation = puzzle.standing(&session).remark.unwrap();
        for text in [&puzzle.title, &puzzle.introduction, &puzzle.idea, &explanation] {
            assert!(text.en != text.zh && !text.en.contains('{') && !text.zh.contains('{'), "{text:?}");
        }
    }
}

#[test]
fn hints_win_and_go_back_no_further_than_the_solution() {
    for (puzzle, _) in built_in() {
        for detour in puzzle.detours(0) {
            let hint = puzzle.hint(&puzzle.play(&detour).unwrap());
            let shared = detour.iter().zip(puzzle.solution()).take_while(|(own, best)| own == best).count();
            let line = [&detour[..hint.kept_moves], &hint.moves[..]].concat();
            assert_eq!(outcome(&puzzle, &line), Ok(GameStatus::Won), "{}: {hint}", puzzle.id);
            assert!(hint.kept_moves >= shared, "{}: {hint}", puzzle.id);
            // The detour was harmless if the rest of the solution still wins.
            let resumed = [&detour[..], &puzzle.solution()[shared..]].concat();
            assert!(
                hint.kept_moves == detour.len() || outcome(&puzzle, &resumed) != Ok(GameStatus::Won),
                "{}: {detour:?}",
                puzzle.id
            );
            assert_eq!(hint.to_string().parse(), Ok(hint));
        }
    }
}

#[test]
fn random_play_rarely_wins_a_later_puzzle() {
    for (puzzle, _) in built_in().iter().filter(|(_, is_later)| *is_later) {
        let wins = (0..200).filter_map(|seed| puzzle.random_win(seed)).count();
        assert!(wins <= 20, "{}: {wins} of 200", puzzle.id);
    }
}

#[test]
fn search_and_random_play_find_an_easy_win() {
    let puzzle = example(&[("broken election-safety", "n2.term = 1 and n2.voted_for = null")]).unwrap();
    let restart = moves("crash.n2 restart.n2");
    assert_eq!(puzzle.search_solution().map(|line| line.len()), Some(1));
    assert!((0..50).any(|seed| puzzle.random_win(seed).is_some()));
    assert_eq!(puzzle.shorten(&moves("fire.n3.0;crash.n2 restart.n2")), restart);
    assert!(puzzle.verify().is_err(), "the solution goes on after the win");
}

#[test]
fn hint_follows_the_players_choice_of_servers() {
    let puzzle = named("two-leaders");
    for opening in ["fire.n2.0;deliver.n2-n1.1", "fire.n2.0;deliver.n2-n3.1", "fire.n3.0;deliver.n3-n1.1"] {
        let hint = puzzle.hint(&puzzle.play(&moves(opening)).unwrap());
        assert_eq!((hint.kept_moves, hint.moves.len()), (2, 5), "{opening}");
    }
}

/// The lists have every first move after which a win is possible, from an enumeration of all placements within the limit.
#[test]
fn hint_keeps_every_token_move_that_can_still_win() {
    let cases: [(&str, &str, &[u32]); 8] = [
        ("dedicated-server", "do.n1.move.n1.0", &[1, 22, 23]),
        ("dedicated-server", "do.n1.move.n2.0", &[5, 6, 7, 9, 10, 11, 12, 13]),
        ("dedicated-server", "join.n3 do.n1.add.n3", &[1, 9]),
        ("six-transfers", "do.n1.move.n1.0", &[1, 29]),
        ("six-transfers", "do.n1.move.n2.0", &[1, 3, 17, 18]),
        ("six-transfers", "do.n1.move.n3.0", &[3, 5, 6, 7, 8]),
        ("six-transfers", "do.n1.move.n4.0", &[15]),
        ("six-transfers", "do.n1.move.n5.0", &[23, 24, 25]),
    ];
    for (id, command, positions) in cases {
        let puzzle = named(id);
        for position in positions {
            let session = puzzle.play(&moves(&format!("{command}.{position}"))).unwrap();
            assert_eq!(puzzle.hint(&session).kept_moves, 1, "{id}: {command}.{position}");
        }
    }
}

#[test]
fn position_is_called_lost_only_with_a_proof() {
    let prospect = |puzzle: &Puzzle, line: &str| puzzle.prospect(&puzzle.play(&moves(line)).unwrap());
    let (election, ring) = (named("late-candidate"), named("dedicated-server"));
    assert!(matches!(prospect(&election, "drop.n1-n3.1"), Prospect::Winnable(rest) if rest.len() == 5));
    // n1 has lost both votes, and n3 has used its timeouts.
    let hopeless = "drop.n1-n3.1;drop.n2-n1.1;fire.n3.0;drop.n3-n1.1;drop.n3-n2.1;\
                    fire.n3.0;drop.n3-n1.2;drop.n3-n2.2;fire.n3.0";
    assert_eq!(prospect(&election, hopeless), Prospect::Lost);
    assert_eq!(prospect(&ring, "do.n1.move.n2.0.23"), Prospect::Lost);
    // The limit is not exceeded yet, and the search does not try every position on the ring.
    assert_eq!(prospect(&ring, "do.n1.move.n2.0.14"), Prospect::Undecided);
}

#[test]
fn illegal_moves_are_refused_and_not_graded() {
    let puzzle = example(&[("allow crash 1", "allow crash 1\n    allow crash.n1 0")]).unwrap();
    for (line, refusal) in [
        ("crash.n2 restart.n2;crash.n3", Refusal::BudgetSpent),
        ("crash.n2 crash.n3", Refusal::NotAllowed),
        ("crash.n1", Refusal::NotAllowed),
        ("crash.z1", Refusal::NotAllowed),
        ("wipe.n2", Refusal::NotAllowed),
        ("duplicate.n2-n1.1", Refusal::NotAllowed),
        ("deliver.n2-n1.1;fire.n1.0", Refusal::NotAllowed),
    ] {
        assert_eq!(outcome(&puzzle, &moves(line)), Err(refusal), "{line}");
        let mut forged = puzzle.start();
        moves(line).iter().try_for_each(|actions| stepping::make_move(&mut forged, actions)).unwrap();
        assert!(matches!(puzzle.grade(&forged.spec()), Grade::Rejected(Rejection::NotOffered(_))), "{line}");
    }
    assert_eq!(outcome(&puzzle, &moves("crash.n3;deliver.n1-n3.1")), Err(Refusal::NotRunning));
    assert_eq!(outcome(&puzzle, &moves("deliver.n1-n3.2")), Err(Refusal::NoEffect));
    let link =
        puzzle.spec(&puzzle.play(puzzle.solution()).unwrap()).to_string().replace("servers=3", "servers=4");
    assert_eq!(puzzle.grade(&link.parse().unwrap()), Grade::Rejected(Rejection::AlteredStart));
}

#[test]
fn refused_request_uses_no_budget() {
    let puzzle = example(&[("allow crash 1", "allow do 1")]).unwrap();
    let line = moves("do.n2.write.x.1;deliver.n2-n1.1;do.n1.write.x.1;do.n1.write.x.2");
    assert_eq!(outcome(&puzzle, &line[..3]), Ok(GameStatus::Open));
    assert_eq!(outcome(&puzzle, &line), Err(Refusal::BudgetSpent));
}

#[test]
fn replay_parts_at_the_refused_vote() {
    let puzzle = example(&[]).unwrap();
    let replay = puzzle.replay_with_real_rule(&puzzle.play(puzzle.solution()).unwrap()).unwrap();
    assert_eq!(replay.divergence, Some(Divergence::Differs(3)));
    assert_eq!(replay.repeated_moves, 5);
}

/// Returns the stored wins, those that hints find after a few random moves, and some that random play finds.
fn various_wins(puzzle: &Puzzle) -> Vec<Vec<Move>> {
    let mut wins = puzzle.solutions();
    for detour in puzzle.detours(1) {
        let hint = puzzle.hint(&puzzle.play(&detour).expect("a detour should be legal"));
        wins.push([&detour[..hint.kept_moves], &hint.moves[..]].concat());
    }
    wins.extend((0..200).filter_map(|seed| puzzle.random_win(seed)).take(20));
    wins.sort_by_key(|win| format_moves(win));
    wins.dedup();
    wins
}

#[test]
#[ignore = "slow"]
fn every_win_leads_to_its_damage_and_its_replay_to_the_good_ending() {
    let mut faults = Vec::new();
    for (puzzle, _) in built_in().iter().filter(|(puzzle, _)| puzzle.rule.is_some()) {
        let wins = various_wins(puzzle);
        assert!(wins.len() > puzzle.solutions().len(), "{}", puzzle.id);
        for win in wins {
            let mut fault =
                |what: &str| faults.push(format!("{}: {what}: {}", puzzle.id, format_moves(&win)));
            let mut session = puzzle.play(&win).unwrap();
            let replay = puzzle.replay_with_real_rule(&session).unwrap();
            if replay.result.is_none() {
                fault("no good ending");
            }
            let mut properties = replay.session.state().properties.iter();
            if properties.any(faultscope_sim::Property::is_violated) {
                fault("the real rule breaks a property");
            }
            if puzzle.clock_us().is_some() {
                continue;
            }
            if replay.divergence.is_none() {
                fault("the runs do not part");
            }
            // In this puzzle, the rule has acted before the first move.
            if puzzle.id != "two-owners" && !puzzle.changed_rule_acts(&session).contains(&true) {
                fault("the changed rule never acts");
            }
            // Two leaders of one term do no damage if the player has crashed the first before the second wins.
            let is_leader =
                |node: &&Node| session.variant().state(node).get("role") == Some(&"leader".into());
            let is_harmless =
                puzzle.id == "two-leaders" && session.world().nodes().filter(is_leader).count() < 2;
            if puzzle.play_to_result(&mut session).is_none() && !is_harmless {
                fault("no damage");
            }
            let made = stepping::made_moves(&session, puzzle.start_step());
            assert!(made.iter().zip(&win).all(|(made, own)| made.actions == *own), "{}", puzzle.id);
        }
    }
    assert!(faults.is_empty(), "{}: {:#?}", faults.len(), faults);
}

#[test]
fn lines_say_where_the_changed_rule_acts() {
    for (id, expected, words) in [
        ("two-leaders", &[5][..], "it forgets its vote"),
        ("cleared-vote", &[3], "it clears its vote"),
        ("late-heartbeat", &[4], "it deletes entries"),
        ("figure-8", &[8], "copies alone commit"),
        ("abort-on-restart", &[4], "it does not ask for the decision"),
        ("forgotten-promise", &[3], "it forgets its promise"),
    ] {
        let puzzle = named(id);
        let lines = puzzle.describe_moves(&puzzle.play(puzzle.solution()).unwrap(), Lang::En);
        let marked = (1..).zip(&lines).filter(|(_, line)| line.contains(words)).map(|(number, _)| number);
        assert_eq!(marked.collect::<Vec<_>>(), expected, "{lines:#?}");
    }
}

#[test]
fn good_ending_restarts_a_node_only_if_it_must() {
    let puzzle = named("abort-on-restart");
    for (extra, has_restart) in [(None, false), (Some(Action::crash(NodeId::server(2))), true)] {
        let mut line = puzzle.solution().to_vec();
        // The real run is that of the moves alone, whether or not they win.
        line.splice(2..3, extra.map(|action| vec![action]));
        let replay = puzzle.replay_with_real_rule(&puzzle.play(&line).unwrap()).unwrap();
        let added = &stepping::made_moves(&replay.session, replay.start_step)[replay.repeated_moves..];
        assert!(replay.result.is_some());
        assert_eq!(added.iter().any(|made| matches!(made.actions[..], [Action::Restart(_)])), has_restart);
    }
}

#[test]
fn result_that_cannot_be_reached_is_an_error() {
    let puzzle = example(&[("result count role = follower = 2", "result count role = leader = 4")]).unwrap();
    assert!(puzzle.verify().unwrap_err().message(Lang::En).contains("result"));
}

#[test]
fn outage_must_outlast_the_clock_and_need_the_changed_rule() {
    let goal = "any.status = down\n    afterwards never note \"became leader\"";
    let puzzle = example(&[("broken election-safety", goal), ("crash 1", "crash 2")]).unwrap();
    assert_eq!(outcome(&puzzle, &moves("crash.n1")), Ok(GameStatus::Recovers));
    assert_eq!(outcome(&puzzle, &moves("crash.n1;crash.n2")), Ok(GameStatus::RealRuleToo));
}

#[test]
fn then_needs_its_events_in_order() {
    let goal = "once event timer and then event crash and never event lost";
    let puzzle = example(&[("broken election-safety", goal)]).unwrap();
    assert_eq!(outcome(&puzzle, &moves("fire.n3.0;crash.n1")), Ok(GameStatus::RealRuleToo));
    assert_eq!(outcome(&puzzle, &moves("crash.n1;fire.n3.0")), Ok(GameStatus::Open));
    assert_eq!(outcome(&puzzle, &moves("drop.n1-n3.1;fire.n3.0;crash.n1")), Ok(GameStatus::Open));
}

#[test]
fn writes_wait_if_they_are_the_subject() {
    let puzzle = example(&[("allow crash 1", "allow finish.n3")]).unwrap();
    assert_eq!(outcome(&puzzle, &moves("fire.n3.0;deliver.n3-n2.1")), Err(Refusal::NoEffect));
    assert_eq!(outcome(&puzzle, &moves("fire.n3.0;finish.n3;deliver.n3-n2.1")), Ok(GameStatus::Open));
}

/// The line of the example's `allow crash 1`.
const ALLOW_LINE: usize = 21;

#[test]
fn automatic_moves_that_never_end_are_an_error() {
    // The first starts at the prepared position, and the second once the solution has elected a leader.
    for lines in ["auto fire", "auto fire \"heartbeat\"\n    auto drop AppendEntries"] {
        let error = example(&[("allow crash 1", &format!("{lines}\n    allow crash 1"))]).err();
        assert_eq!(
            error,
            Some(LessonError { line: ALLOW_LINE, kind: LessonErrorKind::EndlessAuto }),
            "{lines}"
        );
    }
}

#[test]
fn move_after_which_automatic_moves_never_end_is_refused() {
    // In the solution, n2 never leads.
    let puzzle = example(&[("allow crash 1", "auto fire \"heartbeat\" at n2\n    allow crash 1")]).unwrap();
    let mut session = puzzle.play(&moves("fire.n2.0;deliver.n2-n3.1")).unwrap();
    let before = puzzle.spec(&session);
    let vote = &moves("deliver.n3-n2.1")[0];
    assert_eq!(puzzle.make_move(&mut session, vote), Err(Refusal::Endless(ALLOW_LINE)));
    assert_eq!(puzzle.spec(&session), before);
    let hint = puzzle.hint(&session);
    let kept = &moves("fire.n2.0;deliver.n2-n3.1")[..hint.kept_moves];
    assert_eq!(outcome(&puzzle, &[kept, &hint.moves].concat()), Ok(GameStatus::Won));
}

#[test]
fn file_of_names_has_every_variant_and_accepts_its_puzzles() {
    for lab in faultscope_catalogue::all_labs() {
        let file = names::write(lab);
        for variant in lab.variants {
            assert_eq!(Names::read(&file, variant.info().id).unwrap().messages, variant.bodies().unwrap()[0]);
        }
        for source in lab.puzzles {
            let puzzle = named(source.id);
            let names = Names::read(&file, puzzle.start().variant().info().id).unwrap();
            assert_eq!(names.check(&puzzle, source.text), Ok(()));
        }
    }
}

#[test]
fn mistakes_in_a_file_are_errors() {
    for (from, to, part) in [
        ("allow crash", "alow crash", "alow"),
        ("allow crash", "allow crsh", "crsh"),
        ("timeout\" 2", "timeot\" 2", "timeot"),
        ("RequestVote to n2", "RequestVot to n2", "RequestVot"),
        ("RequestVote to n2", "RequestVote to n1", "nothing to act on"),
        ("at n3", "at n99", "n99"),
        ("vote_granted", "granted", "granted"),
        ("{n2} know", "{n2.trem} know", "trem"),
        ("allow crash 1", "allow crash two", "as in “allow crash 2”, not “two”"),
        ("timeout\" 2", "timeout\" twice", "must be a whole number"),
        ("allow crash 1", "within 1s", "afterwards"),
        ("allow crash 1", "auto crash", "auto deliver"),
        ("allow crash 1", "allow crash 0", "do not permit"),
        ("= true", "= false", "no such message"),
        ("broken election-safety", "n1.term = 9", "ends here"),
        ("broken election-safety", "n2.voted_for = n3", "already won"),
    ] {
        let error = example(&[(from, to)]).and_then(|puzzle| puzzle.verify()).expect_err(to).to_string();
        assert!(error.contains(part), "{to}: {error}");
    }
}

#[test]
fn stepping_keeps_link_order_and_partitions() {
    let mut session =
        Session::open(reference_lab(), &"raft:basic;servers=3;clients=0;fifo=kept".parse().unwrap()).unwrap();
    stepping::begin(&mut session);
    let line = moves("fire.n1.0;fire.n1.0;cut.n3");
    line.iter().try_for_each(|actions| stepping::make_move(&mut session, actions)).unwrap();
    assert_eq!(session.world().messages_in_flight().count(), 2);
    assert_eq!(
        stepping::make_move(&mut session, &[Action::parse("deliver.n1-n2.2").unwrap()]),
        Err(Refusal::OutOfOrder)
    );
    stepping::resume_clock(&mut session);
    assert!(!session.world().is_manual());
    let reopened = faultscope_catalogue::open(&session.link()).unwrap();
    assert_eq!(Vec::from_iter(stepping::made_moves(&reopened, 0).into_iter().map(|made| made.actions)), line);
}
