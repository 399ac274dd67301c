//! *Your case*: every crash point of one round, with who is blocked and how the round ends.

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

fn open(lab: &'static Lab, spec: &RunSpec) -> SetupResult {
    let has = |action: Action| spec.actions.iter().any(|scheduled| scheduled.action == action);
    let crashes = |node| has(Action::Crash { node, keep: 0 });
    // A run without a crash is no setup yet, and two banks make the simpler picture.
    let has_three = spec.actions.iter().any(|it| matches!(it.action, Action::Crash { .. }))
        && spec.settings.iter().any(|(key, value)| key == setting::PARTICIPANTS.key && value == "3");
    let banks = || bank_ids().take(if has_three { 3 } else { 2 });
    let victim = if !crashes(COORDINATOR) {
        Victim::One(banks().find(|&bank| crashes(bank)).unwrap_or(COORDINATOR))
    } else if crashes(FIRST_BANK) {
        Victim::Both
    } else {
        Victim::One(COORDINATOR)
    };
    let votes = banks().map(|bank| !has(Action::command(bank, "refuse"))).collect();
    let choices = Choices { variant: spec.variant.clone(), votes, victim };
    let of_banks =
        banks().map(|bank| name_in(spec, bank).filter(|it| it.chars().count() <= MAX_BANK_NAME_CHARS));
    let names = [name_in(spec, COORDINATOR)].into_iter().chain(of_banks).map_while(|name| name).collect();
    build(lab, choices, names, &|_, crash| crash.spec.actions == spec.actions)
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
        [COORDINATOR].into_iter().chain(self.round.choices.banks()).map(Victim::One).chain([Victim::Both])
    }
}

impl Setup for CrashSetup {
    fn spec(&self) -> Option<RunSpec> {
        let mut spec = self.crash().spec.clone();
        let nodes = [COORDINATOR].into_iter().chain(self.round.choices.banks());
        set_node_names(&mut spec, &nodes.zip(self.round.own_names.clone()).collect::<Vec<_>>());
        Some(spec)
    }

    fn folded_keys(&self) -> &'static [&'static str] {
        &[NAMES]
    }

    fn mistake(&self) -> Option<(&'static str, Text)> {
        let count = self.round.choices.votes.len() + 1;
        (self.round.own_names.len() > count).then(|| (NAMES, text!(strings::NAME_COUNT, count)))
    }

    fn panel(&self) -> Panel {
        let choices = &self.round.choices;
        let menu =
            |key, label: LocalizedText, value, options| Field::menu(key, label.to_text(), value, options);
        let variants = self
            .lab
            .variants
            .iter()
            .map(|variant| (variant.info().id.to_owned(), variant.info().title.to_text()));
        let victims = self.victims().map(|victim| match victim {
            Victim::One(node) => (victim_id(victim), self.round.name(node)),
            Victim::Both => (
                victim_id(victim),
                text!(strings::BOTH, node = self.round.name(COORDINATOR), bank = self.round.name(FIRST_BANK)),
            ),
        });
        Panel {
            answer: answer(&self.round, self.crash()),
            play: self.spec().map(|spec| (text!(strings::PLAY), spec)),
            fields: vec![
                menu(VARIANT, strings::VARIANT, choices.variant.clone(), variants.collect()),
                menu(
                    VOTES,
                    strings::VOTES,
                    write_votes(&choices.votes),
                    VOTE_IDS.map(|id| vote_option(&self.round, id)).to_vec(),
                ),
                menu(CRASH, strings::CRASH, victim_id(choices.victim), victims.collect()),
                names_field(&self.round.own_names),
            ],
            hint: text!(if choices.variant == "3pc" { strings::THREE_PHASE_HINT } else { strings::HINT }),
        }
    }

    fn draw(&self, lang: Lang, width: f64) -> Drawing {
        let round = &*self.round;
        let picture = Picture::new(round, self.selected, lang, width);
        let notes: Vec<_> =
            self.crash().recoveries.iter().map(|it| recovery(round, it).localize(lang)).collect();
        let scene = picture.draw_setup(&notes);
        let targets: Vec<_> = round
            .crashes
            .iter()
            .enumerate()
            .map(|(index, crash)| Target {
                bounds: picture.band(index),
                label: answer(round, crash).localize(lang),
                edit: Edit { key: MOMENT, text: index.to_string() },
                server: None,
            })
            .collect();
        let banks = self.crash().meanwhile.iter().map(|&(bank, status)| {
            let (status, _) = picture::appearance(status);
            text!(strings::MEANWHILE, node = round.name(bank), status).localize(lang)
        });
        let description =
            banks.chain(notes).chain(targets.iter().map(|target| target.label.clone())).collect();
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
            VOTES => {
                choices.votes = parse_votes(option)?;
                if choices.votes.len() > MAX_BANKS {
                    return Err(text!(strings::VOTE_COUNT, max = MAX_BANKS));
                }
                // The bank that crashed may be gone.
                if let (Victim::One(node), Some(last)) = (choices.victim, choices.banks().last()) {
                    choices.victim = Victim::One(node.min(last));
                }
            }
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

fn vote_option(round: &Round, id: &str) -> (String, Text) {
    let label =
        |(bank, vote)| format!("{} {}", round.short_name(bank), if vote == 'y' { "YES" } else { "NO" });
    let votes: Vec<bool> = id.chars().map(|vote| vote == 'y').collect();
    (write_votes(&votes), Text::from_fn(&|lang| list(bank_ids().zip(id.chars()).map(label), lang)))
}
