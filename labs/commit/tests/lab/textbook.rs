//! Predicts every crash point's answer from published rules, without running anything.
//!
//! The rules are those of Bernstein, Hadzilacos and Goodman 1987, sections 7.4 (2PC) and 7.5 (3PC), and of Gray and
//! Lamport 2006, section 4 (Paxos Commit). A flawed variant changes the rule that its description names.

use faultscope_lab::i18n::Lang;
use lab_commit::LAB;

use crate::setup::choose;

/// Banks are letters, and sets of banks are strings.
struct Case<'a> {
    variant: &'a str,
    votes: &'a str,
    crash: &'a str,
    /// The crash point, as the names of the moments up to it, such as "after sending COMMIT only to Bank A".
    history: &'a [&'a str],
}

impl Case<'_> {
    fn banks(&self, is_included: impl Fn(char) -> bool) -> String {
        ('A'..).take(self.votes.len()).filter(|&bank| is_included(bank)).collect()
    }

    fn votes_yes(&self, bank: char) -> bool {
        ('A'..).zip(self.votes.chars()).any(|vote| vote == (bank, 'y'))
    }

    fn did(&self, action: &str) -> bool {
        self.history.iter().any(|moment| moment.contains(action))
    }

    fn sent(&self, message: &str, bank: char) -> bool {
        let action = format!("sending {message} ");
        self.history.iter().any(|moment| moment.contains(&action) && named_banks(moment).contains(bank))
    }

    /// Returns the banks that are blocked until the restart, and those that commit in the end.
    fn predict(&self) -> (String, String) {
        let victim = match self.crash {
            "n2" => 'A',
            "n3" => 'B',
            "n4" => 'C',
            _ => return (self.blocked(), self.banks(|bank| self.commits_without_coordinator(bank))),
        };
        // A running coordinator always decides.
        (String::new(), self.banks(|bank| self.commits_without(victim, bank)))
    }

    fn survives(&self, bank: char) -> bool {
        self.crash != "both" || bank != 'A'
    }

    fn blocked(&self) -> String {
        let uncertain = self.banks(|bank| {
            let is_told = self.sent("COMMIT", bank) || self.sent("ABORT", bank);
            self.survives(bank) && self.sent("PREPARE", bank) && self.votes_yes(bank) && !is_told
        });
        match self.variant {
            "3pc" | "paxos-commit" | "impatient" | "one-phase" => String::new(),
            // Any peer outside its uncertainty period can supply a decision.
            "2pc-cooperative" if uncertain != self.banks(|bank| self.survives(bank)) => String::new(),
            _ => uncertain,
        }
    }

    fn commits_without_coordinator(&self, bank: char) -> bool {
        let is_logged = self.did("logging “commit”");
        match self.variant {
            "2pc" | "2pc-basic" | "2pc-cooperative" | "silence-is-consent" => is_logged,
            // Termination rules TR2 to TR4: commit exactly if an operational process is at least committable.
            "3pc" => !self.banks(|peer| self.survives(peer) && self.sent("PreCommit", peer)).is_empty(),
            // A new leader finds every vote that was cast, and proposes Aborted for the others.
            "paxos-commit" => {
                self.banks(|peer| !self.sent("PREPARE", peer) || !self.votes_yes(peer)).is_empty()
            }
            // A bank that is down cannot time out, and asks when it restarts.
            "impatient" => self.sent("COMMIT", bank) || is_logged && !self.survives(bank),
            // The decision does not survive the crash.
            "forgetful-coordinator" | "rollback-on-error" | "one-phase" => {
                self.sent("COMMIT", bank) && self.votes_yes(bank)
            }
            other => panic!("{other} needs a rule"),
        }
    }

    fn commits_without(&self, victim: char, bank: char) -> bool {
        let refusers = self.banks(|peer| !self.votes_yes(peer));
        let is_unanimous = refusers.is_empty() && (self.did("sending YES") || self.did("sending Phase 2a"));
        let gets_turn =
            bank < victim || self.did(if bank == victim { "logging “commit”" } else { "sending ACK" });
        match self.variant {
            "silence-is-consent" => {
                let hears_no = self.did("sending NO") || refusers.chars().any(|peer| peer != victim);
                !hears_no && (bank != victim || self.did("logging “prepared”"))
            }
            "rollback-on-error" => is_unanimous && gets_turn,
            "one-phase" => {
                self.did("sending EXECUTED") && gets_turn && refusers.chars().all(|peer| peer > bank)
            }
            _ => is_unanimous,
        }
    }
}

fn named_banks(text: &str) -> String {
    text.split("Bank ").skip(1).filter_map(|rest| rest.chars().next()).collect()
}

/// Returns the answers of the variant `shown` that contradict the rules of `variant`.
fn disagreements(variant: &str, shown: &str, votes: &str, crash: &str) -> Vec<String> {
    let targets = choose(shown, votes, crash).draw(Lang::En, 880.0).targets;
    let (mut history, mut wrong) = (Vec::new(), Vec::new());
    for target in &targets {
        let (moment, answer) = target.label.split_once(", then ").expect("a condition");
        history.push(moment.trim_end_matches(", and Bank A crashes next"));
        let case = Case { variant, votes, crash, history: &history };
        let (meanwhile, ending) = answer.split_once(". ").expect("two sentences");
        let (blocked, committed) = case.predict();
        let ends_so = match committed.len() {
            0 => ending.contains("aborts") || ending.contains("never begins") && !case.did("sending"),
            count if count == votes.len() => ending.contains("every bank commits"),
            _ => ending.contains("breaks atomicity") && named_banks(ending) == committed,
        };
        // Without presumed abort, the coordinator forces its decision before it sends ABORT.
        let logs_so = !(variant.starts_with("2pc") && case.did("sending ABORT"))
            || case.did("logging “abort”") == (variant == "2pc-basic");
        if named_banks(meanwhile) != blocked || !ends_so || !logs_so {
            wrong.push(format!("{variant} {votes}: {} Expected {blocked:?}, {committed:?}.", target.label));
        }
    }
    wrong
}

/// Covers all 560 choices, each at every moment.
#[test]
fn every_setup_follows_the_textbook() {
    let mut wrong = Vec::new();
    for variant in LAB.variants.iter().map(|variant| variant.info().id) {
        for votes in ["yy", "yn", "ny", "nn", "yyy", "yyn", "yny", "nyy", "ynn", "nyn", "nny", "nnn"] {
            for crash in &["both", "n1", "n2", "n3", "n4"][..votes.len() + 2] {
                wrong.extend(disagreements(variant, variant, votes, crash));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn the_textbook_rejects_any_other_protocol_in_place_of_2pc() {
    for shown in LAB.variants[1..].iter().map(|variant| variant.info().id) {
        // Basic 2PC differs only in a round that aborts.
        let votes = if shown == "2pc-basic" { "yn" } else { "yy" };
        assert!(
            ["n1", "n2"].iter().any(|crash| !disagreements("2pc", shown, votes, crash).is_empty()),
            "{shown}"
        );
    }
}
