//! *Your case*: every crash point of one round, with who is blocked and how the round ends.
//!
//! The user chooses the protocol, the votes and who crashes. A [`Round`] then holds one run for each moment at which that can
//! happen, such as "after sending COMMIT only to bank A". Tapping a moment only selects one of those runs.

use std::rc::Rc;

use faultscope_lab::Lab;
use faultscope_lab::i18n::Lang;
use faultscope_practice::prelude::*;
use faultscope_practice::setup::{
    Drawing, Edit, Editor, Field, Panel, Setup, SetupResult, Target, name_in, set_node_names,
};
use faultscope_sim::RunSpec;

use super::describe::{answer, moment, recovery};
use super::names::{NAMES, names_field, parse_names};
use super::picture::{self, Picture};
use super::round::{COORDINATOR, Choices, Crash, FIRST_BANK, Round, Victim, bank_ids};
use super::votes::{VOTES, parse_votes, write_votes};
use super::{VARIANT, strings};
use crate::strings::{list, setting};

pub(super) const EDITOR: Editor = Editor {
    id: "crash",
    title: strings::TITLE,
    // These give only the choices, and so open at the default moment.
    examples: &[
        (strings::EXAMPLE_BLOCKING, "commit:2pc;r1;s1;participants=2"),
        (strings::EXAMPLE_BOTH, "commit:2pc-cooperative;r1;s1;participants=3;@1000crash.n1;@2000crash.n2"),
        (strings::EXAMPLE_THREE_PHASE, "commit:3pc;r1;s1;participants=3;@1000crash.n1;@2000crash.n2"),
        (strings::EXAMPLE_SPLIT, "commit:impatient;r1;s1;participants=2"),
    ],
    open,
};

const CRASH: &str = "crash";
const MOMENT: &str = "moment";

/// The greatest length of a bank's name that fits the answer to a moment.
const MAX_BANK_NAME_CHARS: usize = 6;

/// The number of banks that the picture has room for.
const MAX_BANKS: usize = 3;

/// The options of the votes, with one letter per bank.
const VOTE_IDS: [&str; 12] = ["yy", "yn", "ny", "nn", "yyy", "yyn", "yny", "nyy", "ynn", "nyn", "nny", "nnn"];

struct CrashSetup {
    lab: &'static Lab,
    round: Rc<Round>,
    /// An index into the round's crashes.
    selected: usize,
}

/// Reads the choices and the names from a run. If it is the run of one of the moments, that moment is selected.
fn open(lab: &'static Lab, spec: &RunSpec) -> SetupResult {
    let choices = read_choices(spec);
    let names = read_names(spec, &choices);
    build(lab, choices, names, &|_, crash| crash.spec.actions == spec.actions)
}

fn read_choices(spec: &RunSpec) -> Choices {
    let has_action = |action: Action| spec.actions.iter().any(|scheduled| scheduled.action == action);
    let crashes = |node| has_action(Action::Crash { node, keep: 0 });
    // A run without a crash is no setup yet, and two banks make the simpler picture.
    let has_crash = spec.actions.iter().any(|it| matches!(it.action, Action::Crash { .. }));
    let has_three = spec.settings.iter().any(|(key, value)| key == setting::PARTICIPANTS.key && value == "3");
    let bank_count = if has_crash && has_three { 3 } else { 2 };
    let banks = || bank_ids().take(bank_count);
    let victim = if !crashes(COORDINATOR) {
        Victim::One(banks().find(|&bank| crashes(bank)).unwrap_or(COORDINATOR))
    } else if crashes(FIRST_BANK) {
        Victim::Both
    } else {
        Victim::One(COORDINATOR)
    };
    let votes = banks().map(|bank| !has_action(Action::command(bank, "refuse"))).collect();
    Choices { variant: spec.variant.clone(), votes, victim }
}

/// Returns the names of the coordinator and the banks, up to the first that is missing or too long.
fn read_names(spec: &RunSpec, choices: &Choices) -> Vec<String> {
    let mut names = Vec::new();
    for node in choices.nodes() {
        match name_in(spec, node) {
            Some(name) if node == COORDINATOR || name.chars().count() <= MAX_BANK_NAME_CHARS => {
                names.push(name);
            }
            _ => break,
        }
    }
    names
}

/// Selects the wanted moment, or else the first within the last broadcast, where the variants differ most.
fn build(
    lab: &'static Lab,
    choices: Choices,
    names: Vec<String>,
    is_wanted: &dyn Fn(&Round, &Crash) -> bool,
) -> SetupResult {
    let mut round = Round::simulate(lab, choices)?;
    round.own_names = names;
    let wanted = round.crashes.iter().position(|crash| is_wanted(&round, crash));
    let selected = wanted
        .or_else(|| round.crashes.iter().rposition(|crash| crash.is_between_sends && crash.peers.len() == 1))
        .unwrap_or(round.crashes.len() / 2);
    Ok(Box::new(CrashSetup { lab, round: Rc::new(round), selected }))
}

impl CrashSetup {
    fn crash(&self) -> &Crash {
        &self.round.crashes[self.selected]
    }

    fn victims(&self) -> impl Iterator<Item = Victim> {
        self.round.choices.nodes().map(Victim::One).chain([Victim::Both])
    }

    fn variant_field(&self) -> Field {
        let variants = self.lab.variants.iter().map(|variant| variant.info());
        let options = variants.map(|info| (info.id.to_owned(), info.title.to_text())).collect();
        Field::menu(VARIANT, text!(strings::VARIANT), self.round.choices.variant.clone(), options)
    }

    fn votes_field(&self) -> Field {
        let options = VOTE_IDS.map(|id| vote_option(&self.round, id)).to_vec();
        Field::menu(VOTES, text!(strings::VOTES), write_votes(&self.round.choices.votes), options)
    }

    fn victim_field(&self) -> Field {
        let round = &self.round;
        let label = |victim| match victim {
            Victim::One(node) => round.name(node),
            Victim::Both => {
                text!(strings::BOTH, node = round.name(COORDINATOR), bank = round.name(FIRST_BANK))
            }
        };
        let options = self.victims().map(|victim| (victim_id(victim), label(victim))).collect();
        Field::menu(CRASH, text!(strings::CRASH), victim_id(round.choices.victim), options)
    }
}

/// Replaces the votes, and with them the number of banks.
fn set_votes(choices: &mut Choices, text: &str) -> Result<(), Text> {
    choices.votes = parse_votes(text)?;
    if choices.votes.len() > MAX_BANKS {
        return Err(text!(strings::VOTE_COUNT, max = MAX_BANKS));
    }
    // The bank that crashed may be gone.
    if let (Victim::One(node), Some(last)) = (choices.victim, choices.banks().last()) {
        choices.victim = Victim::One(node.min(last));
    }
    Ok(())
}

impl Setup for CrashSetup {
    fn spec(&self) -> Option<RunSpec> {
        let mut spec = self.crash().spec.clone();
        let nodes = self.round.choices.nodes();
        set_node_names(&mut spec, &nodes.zip(self.round.own_names.clone()).collect::<Vec<_>>());
        Some(spec)
    }

    fn selection(&self) -> Option<Edit> {
        // A case with a mistake is linked by the run spec of the last one without.
        self.mistake().map(|_| Edit { key: MOMENT, text: self.selected.to_string() })
    }

    fn folded_keys(&self) -> &'static [&'static str] {
        &[NAMES]
    }

    fn mistake(&self) -> Option<(&'static str, Text)> {
        let count = self.round.choices.votes.len() + 1;
        (self.round.own_names.len() > count).then(|| (NAMES, text!(strings::NAME_COUNT, count)))
    }

    fn panel(&self) -> Panel {
        let is_three_phase = self.round.choices.variant == "3pc";
        Panel {
            answer: answer(&self.round, self.crash()),
            play: self.spec().map(|spec| (text!(strings::PLAY), spec)),
            fields: vec![
                self.variant_field(),
                self.votes_field(),
                self.victim_field(),
                names_field(&self.round.own_names),
            ],
            hint: text!(if is_three_phase { strings::THREE_PHASE_HINT } else { strings::HINT }),
        }
    }

    fn draw(&self, lang: Lang, width: f64) -> Drawing {
        let round = &*self.round;
        let picture = Picture::new(round, self.selected, lang, width);
        let notes: Vec<String> =
            self.crash().recoveries.iter().map(|it| recovery(round, it).localize(lang)).collect();
        let scene = picture.draw_setup(&notes);

        let mut description = Vec::new();
        for &(bank, status) in &self.crash().meanwhile {
            let (status, _) = picture::appearance(status);
            description.push(text!(strings::MEANWHILE, node = round.name(bank), status).localize(lang));
        }
        description.extend(notes);

        let mut targets = Vec::new();
        for (index, crash) in round.crashes.iter().enumerate() {
            let label = answer(round, crash).localize(lang);
            description.push(label.clone());
            let edit = Edit { key: MOMENT, text: index.to_string() };
            targets.push(Target { bounds: picture.band(index), label, edit, server: None });
        }
        Drawing { scene, description, targets }
    }

    fn edit(&self, edit: &Edit) -> SetupResult {
        let option = edit.text.as_str();
        let unknown = || text!(strings::UNKNOWN_OPTION, option);
        let mut choices = self.round.choices.clone();
        let mut names = self.round.own_names.clone();
        match edit.key {
            MOMENT => {
                let selected = option
                    .parse()
                    .ok()
                    .filter(|&index| index < self.round.crashes.len())
                    .ok_or_else(unknown)?;
                return Ok(Box::new(Self { lab: self.lab, round: Rc::clone(&self.round), selected }));
            }
            VARIANT if self.lab.variants.iter().any(|variant| variant.info().id == option) => {
                choices.variant = option.to_owned();
            }
            VOTES => set_votes(&mut choices, option)?,
            CRASH => {
                choices.victim =
                    self.victims().find(|&victim| victim_id(victim) == option).ok_or_else(unknown)?;
            }
            NAMES => {
                names = parse_names(option)?;
                if let Some(name) = names.iter().skip(1).find(|it| it.chars().count() > MAX_BANK_NAME_CHARS) {
                    return Err(text!(strings::BAD_NAME, name, max = MAX_BANK_NAME_CHARS));
                }
                return build(self.lab, choices, names, &|_, crash| crash.after == self.crash().after);
            }
            _ => return Err(unknown()),
        }
        // The new round has other events, so the selected moment is found again by its wording.
        let current = moment(&self.round, self.crash());
        build(self.lab, choices, names, &|round, crash| moment(round, crash) == current)
    }
}

fn victim_id(victim: Victim) -> String {
    match victim {
        Victim::One(node) => node.to_string(),
        Victim::Both => "both".to_owned(),
    }
}

/// Returns the id and the label of an option of the votes, given as `letters` such as `yn`.
fn vote_option(round: &Round, letters: &str) -> (String, Text) {
    let votes: Vec<bool> = letters.chars().map(|letter| letter == 'y').collect();
    let label = |(bank, &is_yes): (NodeId, &bool)| {
        format!("{} {}", round.short_name(bank), if is_yes { "YES" } else { "NO" })
    };
    (write_votes(&votes), Text::from_fn(&|lang| list(bank_ids().zip(&votes).map(label), lang)))
}
