//! The rules of cache-aside, leases and versions, as the questions state them.

use faultscope_conformance::skills::{Oracle, Shown, check_lab, label};
use faultscope_lab::i18n::Lang;
use faultscope_practice::Response;
use lab_cache::{LAB, SKILLS};

#[test]
fn answers_follow_the_rules() {
    check_lab(
        &LAB,
        SKILLS,
        &[("predict", predict), ("stale-order", |shown| stale_order(shown, &rules(shown)))],
    );
}

#[test]
#[should_panic(expected = "disagree: cache/stale-order/")]
fn leases_change_the_answer() {
    let without_leases: Oracle = |shown| stale_order(shown, &rules(shown).replace("lease", ""));
    check_lab(&LAB, SKILLS, &[("predict", predict), ("stale-order", without_leases)]);
}

/// The prices in dollars, after some steps.
#[derive(Clone)]
struct Prices<'a> {
    rules: &'a str,
    primary: u64,
    replica: u64,
    cached: Option<u64>,
    has_lease: bool,
    /// What each actor has read or committed.
    held: [u64; 4],
}

impl<'a> Prices<'a> {
    const fn new(rules: &'a str) -> Self {
        Self { rules, primary: 10, replica: 10, cached: None, has_lease: false, held: [0; 4] }
    }

    fn after(mut self, (actor, operation): (usize, &str)) -> Self {
        match operation {
            "GET" => self.has_lease = self.cached.is_none(),
            "SELECT" if self.rules.contains("replica") => self.held[actor] = self.replica,
            "SELECT" => self.held[actor] = self.primary,
            "COMMIT" => (self.primary, self.held[actor]) = (self.primary + 2, self.primary + 2),
            "APPLY" => self.replica = self.primary,
            "DELETE" | "EVICT" => {
                self.cached = None;
                self.has_lease = false;
            }
            "SET" if self.rules.contains("lease") && !self.has_lease => {}
            "SET" if self.rules.contains("older") => self.cached = self.cached.max(Some(self.held[actor])),
            "SET" => self.cached = Some(self.held[actor]),
            _ => panic!("unknown operation {operation}"),
        }
        self
    }

    fn is_stale(&self) -> bool {
        self.cached.is_some_and(|cached| cached < self.primary)
    }

    /// Tries every order of the remaining steps of the reader, the writer, the servers and the cache.
    fn can_end_stale(&self, programs: [&[&str]; 4]) -> bool {
        let can_after_step = |actor: usize| {
            let Some((&operation, rest)) = programs[actor].split_first() else { return false };
            let mut programs = programs;
            programs[actor] = if operation == "GET" && self.cached.is_some() { &[] } else { rest };
            (actor != 2 || self.primary > 10)
                && self.clone().after((actor, operation)).can_end_stale(programs)
        };
        (0..4).any(can_after_step) || programs.iter().all(|steps| steps.is_empty()) && self.is_stale()
    }
}

fn rules(shown: &Shown<'_>) -> String {
    shown.figure.describe().iter().map(|line| line.get(Lang::En)).filter(|line| line.ends_with('.')).collect()
}

fn predict(shown: &Shown<'_>) -> Response {
    let steps = shown.table(0).rows.iter().map(|cells| (cells.len() - 2, label(&cells[cells.len() - 1][0])));
    let cached = steps.fold(Prices::new(""), Prices::after).cached;
    shown.select(|choice| choice == cached.map_or("Nothing".to_owned(), |price| format!("${price}")))
}

fn stale_order(shown: &Shown<'_>, rules: &str) -> Response {
    let ends_stale = |column: usize| {
        let steps =
            shown.table(0).rows.iter().filter_map(|cells| label(cells[column].first()?).split_once(' '));
        let steps = steps.map(|(actor, operation)| (usize::from(actor != "Reader"), operation));
        steps.fold(Prices::new(rules), Prices::after).is_stale()
    };
    let program = shown.caption(0).trim_start_matches("A writer runs ").trim_end_matches('.');
    let program = if rules.contains("crashes") { program.split_inclusive("COMMIT").next() } else { None }
        .unwrap_or(program);
    let step_if = |word, operation| Vec::from_iter(rules.contains(word).then_some(operation));
    let can_end_stale = Prices::new(rules).can_end_stale([
        &["GET", "SELECT", "SET"],
        &Vec::from_iter(program.split(" → ")),
        &[step_if("replica", "APPLY"), step_if("follower", "DELETE")].concat(),
        &step_if("EVICT", "EVICT"),
    ]);
    shown.select(|choice| match ["Order A", "Order B", "Order C"].iter().position(|name| *name == choice) {
        Some(index) => ends_stale(index + 1),
        None => !can_end_stale,
    })
}
