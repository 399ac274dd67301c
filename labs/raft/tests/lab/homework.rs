//! Tests of the setups' answers on whether logs can occur, on their repair, and on timed elections.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_framework::analysis::{ablation, counterexample};
use faultscope_framework::run::session::Session;
use faultscope_practice::setup::{Edit, Setup};
use faultscope_sim::stable_hash;
use lab_raft::{EDITORS, LAB};

use super::setup::{assert_fits, edit, facts, join, logs_after, open, try_open};

type Logs = Vec<Vec<u64>>;

/// Returns every way to extend one of `starts` by one of its options.
fn extended(starts: &[Logs], options: impl Fn(&Logs) -> Logs) -> Vec<Logs> {
    let extend = |start: &Logs| {
        Vec::from_iter(options(start).into_iter().map(|it| [start.clone(), vec![it]].concat()))
    };
    starts.iter().flat_map(extend).collect()
}

/// Lists the sorted logs that can occur, by trying every leader, number of entries and prefix in every term.
fn reachable(servers: usize, max_len: usize, terms: u64) -> BTreeSet<Logs> {
    let mut states = BTreeSet::from([vec![Vec::new(); servers]]);
    for term in 1..=terms {
        states.extend(
            states.clone().iter().flat_map(|logs| successors(logs, term, max_len)).map(|(next, _)| next),
        );
    }
    states
}

fn setting(logs: &[Vec<u64>]) -> String {
    join(logs.iter().map(|log| if log.is_empty() { "0".to_owned() } else { join(log, ".") }), "_")
}

/// Compares the verdict on all sorted logs that satisfy Log Matching with the oracle's. Returns their number, and that of the
/// impossible ones.
fn compare_with_oracle(servers: usize, max_len: usize, terms: u64) -> (usize, usize) {
    let mut all = vec![Vec::new()];
    for term in 1..=terms {
        for log in all.clone() {
            all.extend((1..=max_len - log.len()).map(|count| [log.clone(), vec![term; count]].concat()));
        }
    }
    let fits = |one: &Vec<u64>, next: &Vec<u64>| {
        one <= next
            && one.iter().zip(next).skip_while(|(one, next)| one == next).all(|(one, next)| one != next)
    };
    let options =
        |logs: &Logs| all.iter().filter(|next| logs.iter().all(|it| fits(it, next))).cloned().collect();
    let cases = (0..servers).fold(vec![Vec::new()], |cases, _| extended(&cases, options));
    let (oracle, terms) = (reachable(servers, max_len + 1, terms + 1), join(vec![terms + 1; servers], "_"));
    for logs in &cases {
        let lists = setting(logs);
        let answer = open(&format!("raft:basic;logs={lists};terms={terms}")).panel().answer.en;
        assert!(
            answer.starts_with(if oracle.contains(logs) { "Possible" } else { "Impossible" }),
            "{lists}: {answer}"
        );
    }
    (cases.len(), cases.iter().filter(|logs| !oracle.contains(*logs)).count())
}

#[test]
#[ignore = "slow"]
fn verdicts_on_all_small_logs_agree_with_an_enumeration() {
    assert_eq!(compare_with_oracle(3, 4, 3), (3_835, 2_020));
    compare_with_oracle(4, 2, 3);
}

#[test]
#[ignore = "slow"]
fn every_vote_that_enumerated_logs_allow_is_possible() {
    for mut logs in reachable(3, 2, 2) {
        logs.sort_by_key(|log| (log.last().copied(), log.len()));
        // In term 3, n2 votes for n3, which may win and replace n2's log. n1 stands too.
        let sent = [logs[2].clone(), vec![3]].concat();
        for lists in [setting(&logs), setting(&[logs[0].clone(), sent.clone(), sent])] {
            let answer =
                open(&format!("raft:basic;logs={lists};terms=3_3_3;voted_for=1_3_3")).panel().answer.en;
            assert!(answer.starts_with("Possible"), "{lists}: {answer}");
        }
    }
}

#[test]
fn verdicts_give_their_reasons() {
    for (logs, expected) in [
        ("1.1_1.2_1.3", "term 3 had the log [1], and could get no vote from n1 and n2"),
        ("1.1_1.2_1.3", "Possible in a cluster of 5"),
        ("1.1_1.2_1.2.3", "Possible in basic Raft."),
        ("1.2_2_0", "entries of term 2 start at different indexes"),
        ("1_1_2", "Possible in basic Raft, but only once term 3"),
        ("1_1_2;terms=2_2_2", "Impossible with these current terms"),
        ("2_0_0;terms=2_1_1", "a majority in that term or later"),
        ("1_1_1;voted_for=1_2_3", "not if n3 also voted for n3 in term 1"),
        ("1_1_1;voted_for=1_1_3", "Possible in basic Raft."),
        ("1_1_1;terms=2_2_2;voted_for=1_2_3", "Possible in basic Raft."),
        ("1_1_1;terms=2_1_1;voted_for=2_0_0", "n2 must have reached term 2"),
        ("1_1_1;voted_for=2_3_3", "n2 must have reached term 1 and voted for itself"),
        ("1.1_1_1;terms=2_2_2;voted_for=2_2_0", "not if n1 also voted for n2 in term 2"),
        ("1.1_1_1;terms=2_2_2;voted_for=0_2_2", "Possible in basic Raft."),
        ("1.2_1_1;voted_for=0_3_3", "not if n2 also voted for n3 in term 2"),
        ("1_1_1;terms=1_1_5", "n2 would vote for it. A reply from a later term"),
        ("999_0_0", "Undecided"),
    ] {
        let answer = open(&format!("raft:basic;logs={logs}")).panel().answer.en;
        assert!(answer.contains(expected), "{logs}: {answer}");
    }
}

#[test]
fn contradictory_logs_are_an_answer_that_names_each() {
    let setup = edit(&*open("raft:basic"), "logs", "X: 1 3\nY: 2 3\nZ: 1 _ 3\nV: 1 _\nW: 2 1");
    let (panel, reasons) =
        (setup.panel(), ["Impossible", "Y matches X at index 2", "Z has a hole", "W has a lower"]);
    assert!(reasons.iter().all(|it| panel.answer.en.contains(it)), "{}", panel.answer.en);
    assert!(!panel.answer.en.contains('V') && panel.play.is_none());
    assert!(
        facts(&*edit(&*setup, "logs", "1:x=3 1:y=1\n1:x←3 1:y=2")).contains("different commands at index 2")
    );
    assert!(facts(&*setup).contains("X and V, if the other logs were empty: Possible"));
    assert_fits(&*setup);
    // C conflicts only with B, which is itself ruled out.
    assert!(facts(&*edit(&*setup, "logs", "A: 1 3\nB: 2 3 4\nC: 1 3 4")).contains("A and C, if"));
    assert!(edit(&*setup, "logs", "1\n1").panel().answer.en.starts_with("Possible"));
}

#[test]
fn election_follows_the_further_term_that_logs_need() {
    let setup = open("raft:basic;logs=1_1_2");
    assert!(facts(&*setup).contains("n1 asks for votes in term 4"));
    assert!(facts(&*edit(&*setup, "logs", "1_1_1")).contains("n1 asks for votes in term 2"));
}

#[test]
fn only_the_majority_side_of_a_partition_elects() {
    let whole = open("raft:basic;logs=1.1_1.1_1_1_1");
    for text in ["n1 n2", "n1 and n2", "{n1, n2}, {n3, n4, n5}", "n3 n4 n5 | n1 n2"] {
        let setup = open(&edit(&*whole, "partition", text).spec().unwrap().to_string());
        assert!(setup.panel().answer.en.contains("only n3, n4 and n5"), "{text}");
        for fact in ["n1: cannot win, votes [n1, n2]", "n3: can win", "n4 cut off from n1"] {
            assert!(facts(&*setup).contains(fact), "{text}: {fact}");
        }
        assert!(edit(&*setup, "down", "4").panel().answer.en.contains("no side"));
    }
    assert!(!facts(&*edit(&*whole, "partition", "n1 n2 | n3")).contains(": can win"));
    for text in ["n1-n2", "n1 n2, n3 n4", "(n1 n2) (n3)", "n1 | n1", "2 | 3", "n1 n2 n3 n4 n5"] {
        assert!(whole.edit(&Edit { key: "partition", text: text.to_owned() }).is_err(), "{text}");
    }
}

#[test]
fn history_of_every_example_ends_in_its_logs() {
    for (_, spec) in EDITORS[0].examples {
        let setup = edit(&*open(spec), "show", "history");
        let run = setup.panel().play.expect(spec).1;
        let logs = logs_after(&run.to_string(), run.actions.last().unwrap().time.at_us + 500_000);
        assert!(
            spec.contains(&format!("logs={};", join(logs.iter().map(|log| join(log, ".")), "_"))),
            "{run}"
        );
        assert!(!run.to_string().contains("logs="), "{run}");
        assert_fits(&*setup);
    }
}

#[test]
fn repair_of_figure_7_counts_its_rejections() {
    for (rule, counts) in [("by-entry", [1, 6, 0, 0, 5, 7]), ("by-term", [1, 1, 0, 0, 2, 2])] {
        let setup = edit(&*open(EDITORS[0].examples[1].1), "show", rule);
        for (name, count) in ('a'..='f').zip(counts) {
            assert!(facts(&*setup).contains(&format!("({name}) rejections: {count}")), "{}", facts(&*setup));
        }
        let logs = logs_after(&setup.panel().play.unwrap().1.to_string(), 900_000);
        assert!(logs.iter().all(|log| *log == [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 8]), "{logs:?}");
        assert_fits(&*setup);
    }
}

#[test]
fn counterexample_of_the_commit_rule_opens_at_its_violation() {
    let stored = ablation::stored_results(&LAB).find(|it| it.rule == "leaders-4").unwrap();
    let (property, link) = stored.counterexample.unwrap();
    let session =
        Session::open(&LAB, &counterexample::link_at_violation(&LAB, link).parse().unwrap()).unwrap();
    let status = &session.state().properties.iter().find(|it| it.id == property).unwrap().status;
    assert!(matches!(status, faultscope_sim::MonitorStatus::Triggered { .. }));
}

fn race(timeouts: &str, delays: &str) -> Box<dyn Setup> {
    let setup =
        (EDITORS[1].open)(&LAB, &"raft:basic".parse().expect("a run")).expect("the editor should open");
    edit(&*edit(&*setup, "timeouts", timeouts), "delays", delays)
}

#[test]
fn too_many_unnamed_timeouts_are_refused_for_their_number() {
    let setup = race("150 200 250", "10");
    for count in [10, 11, 40] {
        let edit = Edit { key: "timeouts", text: join(150..150 + count, " ") };
        let Err(error) = setup.edit(&edit) else { panic!("{count} timeouts were accepted") };
        assert!(format!("{error:?}").contains("List 1 to 9 servers"), "{count}: {error:?}");
    }
}

#[test]
fn timeouts_and_delays_give_the_winner() {
    for (timeout, expected) in [
        (179, "C wins term 1 at 239 ms."),
        (180, "Two events reach D at 210 ms"),
        (181, "Nobody wins term 1"),
        (200, "Nobody has won"),
        (219, "Nobody wins term 1"),
        (221, "B wins term 1 at 260 ms."),
    ] {
        let setup =
            race(&format!("A down\nB 200\nC: {timeout} ms\nD never\nE 900"), "30\nB C 40\nB-D 10\nC E 10");
        assert!(setup.panel().answer.en.contains(expected), "{timeout}: {}", setup.panel().answer.en);
        let reopened = (EDITORS[1].open)(&LAB, &setup.link_spec().unwrap()).unwrap();
        assert_eq!(reopened.panel().answer, setup.panel().answer);
        assert_fits(&*setup);
    }
    let isolated = race("A 100\nB 200\nC never", "10\nA B cut\nA C cut");
    assert_eq!(isolated.panel().answer.en, "B wins term 1 at 220 ms.");
    assert_eq!(race("A 100\nB never", "A > B 1.5\nB->A 7").panel().answer.en, "A wins term 1 at 108.5 ms.");
    for timeouts in [
        "150 200 300",
        "0.15s 0.2s 0.3s",
        "150 ms, 200 ms, down",
        "150\n200\n300",
        "n1=150 ms, n2 200 and n3 Down.",
        "n1 150, n2 200, n3 300",
        "{150, 200, …, 250}",
    ] {
        assert_eq!(race(timeouts, "30\nn1 <-> n2 10").panel().answer.en, "n1 wins term 1 at 170 ms.");
    }
}

#[test]
fn timeout_of_several_servers_or_a_bare_range_is_refused() {
    for text in [
        "A,B 150",
        "S1-S3 150",
        "A 150\nothers 300",
        "A > 150",
        "150–300",
        "1–2",
        "1 2 3 s",
        "A 0",
        "A 1-2\nB 1-2",
        "A 2-1",
    ] {
        assert!(race("100", "5").edit(&Edit { key: "timeouts", text: text.to_owned() }).is_err(), "{text}");
    }
}

#[test]
fn missing_or_contradictory_delays_are_marked() {
    for (delays, expected) in [
        ("A > B 5", "from B to A"),
        ("A C 5", "“C”"),
        ("A B 5\nB A 6", "“B A 6”"),
        ("A A 5", "different"),
        ("-5", "“-5”"),
        ("A B 1,500", "“1,500”"),
        ("A B 1,5", "“1,5”"),
    ] {
        assert!(race("A 100\nB 200", delays).mistake().unwrap().1.en.contains(expected), "{delays}");
    }
}

fn remarks(setup: &dyn Setup) -> String {
    join(setup.remarks().into_iter().map(|remark| remark.en), " ")
}

#[test]
fn timers_start_when_the_last_heartbeat_of_the_one_server_that_is_down_arrives() {
    let setup = race("L down\nA 100\nB 120", "L A 40\nL B 5\nA B 10");
    assert_eq!(setup.panel().answer.en, "B wins term 1 at 145 ms.");
    assert!(remarks(&*setup).ends_with("arrives: 40 ms at A and 5 ms at B."), "{}", remarks(&*setup));
    for (timeouts, delays, expected) in [
        ("L down\nM down\nA 100\nB 120\nC never", "10\nL A 40", "The delays of L are not used"),
        ("L down\nA 100\nB 120", "10\nA > L 40", "The delays of L are not used"),
        ("L down\nA 100\nB 120", "10\nL > A 4\nA > L 40", "The delays to L are not used"),
        ("A 100\nB 120", "10\nA B 5", "all other links is not used"),
    ] {
        let said = remarks(&*race(timeouts, delays));
        assert!(said.contains(expected), "{delays}: {said}");
    }
    assert_eq!(remarks(&*race("L down\nA 100\nB 120", "10")), "");
}

#[test]
fn range_of_a_timeout_gives_the_boundaries() {
    for range in ["100-300", "100–300 ms", "0.1-0.3 s", "100 to 300"] {
        let setup =
            race(&format!("L down\nA 200\nB {range}\nC never\nD never"), "30\nA B 40\nA C 10\nB D 10");
        assert_eq!(
            setup.panel().answer.en,
            "Term 1 depends on B's timeout: from 100 to 180 ms, B wins; from 180 to 220 ms, nobody gets a majority; \
             from 220 to 300 ms, A wins."
        );
        assert_fits(&*setup);
    }
}

#[test]
fn range_with_one_winner_is_not_said_to_matter() {
    let setup = race("L down\nA 200\nB 400-500\nC never\nD never", "10");
    assert_eq!(
        setup.panel().answer.en,
        "Term 1 has one outcome for this whole range of B's timeout: from 400 to 500 ms, A wins."
    );
}

/// Returns who wins term 1, by a list of events that shares nothing with the simulator. All times are in microseconds.
fn first_winner(timeouts: &[u64], delay: &dyn Fn(usize, usize) -> u64) -> Option<usize> {
    #[derive(PartialEq, Eq, PartialOrd, Ord)]
    enum Input {
        Timeout,
        Request { term: u64, from: usize },
        Reply { term: u64, is_granted: bool },
    }
    let count = timeouts.len();
    let (mut terms, mut has_voted, mut votes) = (vec![0; count], vec![false; count], vec![0; count]);
    let mut deadlines = timeouts.to_vec();
    let mut events: BTreeSet<_> =
        (0..count).map(|server| (timeouts[server], server, Input::Timeout)).collect();
    while let Some((now, server, input)) = events.pop_first().filter(|event| event.0 < 2_000_000) {
        if let Input::Request { term, .. } | Input::Reply { term, .. } = input
            && term > terms[server]
        {
            terms[server] = term;
            has_voted[server] = false;
            votes[server] = 0;
        }
        let mut restarts = false;
        match input {
            Input::Timeout if now == deadlines[server] => {
                terms[server] += 1;
                has_voted[server] = true;
                votes[server] = 1;
                let request =
                    |to| (now + delay(server, to), to, Input::Request { term: terms[server], from: server });
                events.extend((0..count).filter(|&to| to != server).map(request));
                restarts = true;
            }
            Input::Request { term, from } => {
                restarts = term == terms[server] && !std::mem::replace(&mut has_voted[server], true);
                events.insert((
                    now + delay(server, from),
                    from,
                    Input::Reply { term: terms[server], is_granted: restarts },
                ));
            }
            Input::Reply { term, is_granted: true } if term == terms[server] && votes[server] > 0 => {
                votes[server] += 1;
                if 2 * votes[server] > count {
                    return (term == 1).then_some(server);
                }
            }
            _ => {}
        }
        if restarts {
            deadlines[server] = now + timeouts[server];
            events.insert((deadlines[server], server, Input::Timeout));
        }
    }
    None
}

#[test]
fn boundaries_of_random_ranges_agree_with_a_list_of_events() {
    let mut most_intervals = 0;
    for seed in 0..25_u64 {
        // Times with many digits are never simultaneous, and give narrow intervals.
        let draw = |key: (usize, usize), range_us: u64| (stable_hash(&(seed, key)) >> 8) % range_us;
        let count = 3 + draw((9, 9), 3) as usize;
        let mut timeouts: Vec<u64> = (0..count).map(|row| 150_000 + draw((row, row), 60_000)).collect();
        let delay = |from, to| 5_000 + draw((from, to), 50_000);
        let ms = |us: u64| format!("{}.{:03}", us / 1_000, us % 1_000);
        let others = join((1..count).map(|row| format!("S{row} {}", ms(timeouts[row]))), "\n");
        let links =
            (0..count).flat_map(|from| (0..count).filter(move |&to| to != from).map(move |to| (from, to)));
        let delays = join(links.map(|(from, to)| format!("S{from} > S{to} {}", ms(delay(from, to)))), "\n");
        let answer = race(&format!("S0 60-300\n{others}"), &delays).panel().answer.en;
        let intervals: Vec<&str> = answer.split("from ").skip(1).collect();
        most_intervals = most_intervals.max(intervals.len());
        for interval in intervals {
            let words: Vec<&str> = interval.split(' ').collect();
            let [low_us, high_us] =
                [0, 2].map(|index| (words[index].parse::<f64>().unwrap() * 1_000.0).round() as u64);
            let winner = words[4].strip_prefix('S').map(|row| row.parse().unwrap());
            for timeout_us in (low_us + 2..high_us - 1).step_by(997).chain([high_us - 2]) {
                timeouts[0] = timeout_us;
                assert_eq!(first_winner(&timeouts, &delay), winner, "{seed} at {timeout_us}: {answer}");
            }
        }
    }
    assert!(most_intervals > 3);
}

#[test]
fn logs_say_what_may_be_committed_and_what_can_be_overwritten() {
    for (logs, expected) in [
        ("1.2_1.2_1.3", "Only entry 1 may have been committed. Every other entry can still be overwritten."),
        // The paper's Figure 8 (c) and (e).
        (
            "1.2.4_1.2_1.2_1_1.3",
            "Only entry 1 may have been committed. Every other entry can still be overwritten.",
        ),
        (
            "1.2.4_1.2.4_1.2.4_1_1.3",
            "Only entries 1 to 3 may have been committed. Every other entry can still be overwritten.",
        ),
        ("1_1_0", "Only entry 1 may have been committed. No entry can be overwritten."),
        ("1_0_0", "No entry can have been committed. Each can still be overwritten."),
        (
            "1.3_1.4_1.5_2_0",
            "No entry can have been committed. Every future leader has the same entries up to index 1. Every other entry can still be overwritten.",
        ),
        // Every server that can win now has entry 1. But n1 can leave n2 with [1, 2], which then votes for n4.
        ("1.2.6_1.4_1.5_3_0", "No entry can have been committed. Each can still be overwritten."),
    ] {
        assert_eq!(remarks(&*open(&format!("raft:basic;logs={logs}"))), expected, "{logs}");
    }
    assert_eq!(remarks(&*open("raft:no-log-check;logs=1_1_0")), "");
}

/// Returns each way in which a leader of `term` can change sorted `logs`, with the prefix that it then commits.
fn successors(logs: &Logs, term: u64, max_len: usize) -> Vec<(Logs, Vec<u64>)> {
    let mut found = Vec::new();
    for (leader, own) in logs.iter().enumerate() {
        let votes = logs.iter().filter(|it| (it.last(), it.len()) <= (own.last(), own.len())).count();
        for len in (own.len()..=max_len).filter(|_| 2 * votes > logs.len()) {
            let sent = [own.clone(), vec![term; len - own.len()]].concat();
            let mut next = vec![vec![sent.clone()]];
            for old in logs[..leader].iter().chain(&logs[leader + 1..]) {
                let news = (1..=len).map(|end| sent[..end].to_vec()).filter(|it| !old.starts_with(it));
                next = extended(&next, |_| news.clone().chain([old.clone()]).collect());
            }
            for mut logs in next {
                logs.sort();
                let is_on_majority = |&end: &usize| {
                    2 * logs.iter().filter(|it| it.starts_with(&sent[..end])).count() > logs.len()
                };
                let committed = (own.len() + 1..=len).rfind(is_on_majority).unwrap_or(0);
                found.push((logs, sent[..committed].to_vec()));
            }
        }
    }
    found
}

#[test]
#[ignore = "slow"]
fn commitment_of_all_small_logs_agrees_with_an_enumeration() {
    for (servers, max_len, terms) in [(3, 3, 4), (4, 2, 4), (5, 2, 4)] {
        // The length of the longest prefix that any history of these logs commits.
        let mut states = BTreeMap::from([(vec![Vec::new(); servers], 0)]);
        for term in 1..=terms {
            for (logs, before) in states.clone() {
                for (next, committed) in successors(&logs, term, max_len) {
                    let longest = states.entry(next).or_insert(0);
                    *longest = committed.len().max(before).max(*longest);
                }
            }
        }
        for (logs, committed) in states.into_iter().filter(|(logs, _)| logs.iter().any(|log| !log.is_empty()))
        {
            let mut futures = BTreeSet::from([logs.clone()]);
            for term in terms + 1..=terms + 3 {
                futures.extend(
                    futures.clone().iter().flat_map(|it| successors(it, term, max_len)).map(|(next, _)| next),
                );
            }
            let is_kept = |prefix: &&[u64]| {
                futures.iter().all(|future| future.iter().any(|log| log.starts_with(prefix)))
            };
            let prefixes = logs.iter().flat_map(|log| (1..=log.len()).map(|len| &log[..len]));
            let safe = prefixes.filter(is_kept).map(<[u64]>::len).max().unwrap_or(0);

            let said = remarks(&*try_open(&format!("raft:basic;logs={}", setting(&logs))).unwrap());
            let last_number =
                |text: &str| text.split([' ', '.']).filter_map(|it| it.parse().ok()).next_back().unwrap_or(0);
            let (first, _) = said.split_once('.').unwrap();
            assert_eq!((last_number(first), last_number(&said)), (committed, safe), "{logs:?}: {said}");
        }
    }
}
