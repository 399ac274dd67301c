//! *Your case*: whether given logs can occur, who can then win an election, and how the winner repairs them.

mod answer;
mod budget;
mod case;
mod commitment;
mod contradictions;
mod election;
mod history;
pub(crate) mod log_grid;
mod notation;
mod picture;
mod progress;
mod reachability;
mod sections;
mod strings;
mod times;
mod verdict;

use std::rc::Rc;

use faultscope_lab::i18n::Lang;
use faultscope_lab::schema::DISABLED_RULES_KEY;
use faultscope_lab::{Correctness, Lab};
use faultscope_practice::prelude::*;
use faultscope_practice::setup::{
    Drawing, Edit, Editor, Field, Panel, Setup, SetupResult, name_in, resolve, set_node_names,
};
use faultscope_sim::RunSpec;

use self::case::{Case, Subject, key};
use self::election::{Election, boot, decides_elections, ideal_case, voting_variant};
use self::picture::LogPicture;
use self::progress::Progress;
use crate::model::initial_logs::{InitialLogs, bare_name, common_len, server_at};
use crate::strings::setting;

/// The Raft lab's editors.
pub static EDITORS: &[Editor] = &[
    Editor {
        id: "logs",
        title: strings::TITLE,
        examples: &[
            (strings::UNCOMMITTED, DEFAULT),
            (strings::FIGURE_7, FIGURE_7),
            (strings::FIGURE_8_BEFORE, FIGURE_8_BEFORE),
            (strings::FIGURE_8_AFTER, FIGURE_8_AFTER),
        ],
        open,
    },
    times::EDITOR,
];

const FIGURE_7: &str = "raft:basic;r1;s1;logs=1.1.1.4.4.5.5.6.6.6_1.1.1.4.4.5.5.6.6_1.1.1.4_1.1.1.4.4.5.5.6.6.6.6_\
    1.1.1.4.4.5.5.6.6.6.7.7_1.1.1.4.4.4.4_1.1.1.2.2.2.3.3.3.3.3;n1=_004c_;\
    n2=_0028_a_0029_;n3=_0028_b_0029_;n4=_0028_c_0029_;n5=_0028_d_0029_;n6=_0028_e_0029_;n7=_0028_f_0029_";
const FIGURE_8_BEFORE: &str = "raft:basic;r1;s1;logs=1.2.4_1.2_1.2_1_1.3;\
    n1=_0053_1;n2=_0053_2;n3=_0053_3;n4=_0053_4;n5=_0053_5;@0crash.n1;@3000fire.n5.0";
const FIGURE_8_AFTER: &str = "raft:basic;r1;s1;logs=1.2.4_1.2.4_1.2.4_1_1.3;\
    n1=_0053_1;n2=_0053_2;n3=_0053_3;n4=_0053_4;n5=_0053_5;@0crash.n1;@3000fire.n5.0";
const DEFAULT: &str = "raft:basic;r1;s1;logs=1.1.2.2_1.1.2_1.1.1.1_1.1_1;@3000fire.n3.0";

/// Returns a run in which the servers have their typed names.
fn with_names(spec: &RunSpec, initial: &InitialLogs) -> RunSpec {
    let names = (0..initial.logs.len()).map(|row| (server_at(row), initial.name(row)));
    let mut spec = spec.clone();
    set_node_names(&mut spec, &names.filter(|(id, name)| id.to_string() != *name).collect::<Vec<_>>());
    spec
}

/// Opens a run's logs. The crashes and partitions at time 0 are kept, and the first to be timed out is the candidate.
fn open(lab: &'static Lab, spec: &RunSpec) -> SetupResult {
    let resolved = resolve(lab, spec)?;
    // Commit indexes affect no vote, so the editor has none.
    let mut initial = InitialLogs { commit_up_to: Vec::new(), ..InitialLogs::read(&resolved.settings) };
    initial.labels =
        (0..initial.logs.len()).map(|row| name_in(spec, server_at(row)).unwrap_or_default()).collect();
    let determined = [
        setting::LOGS.key,
        setting::TERMS.key,
        setting::VOTED_FOR.key,
        setting::COMMIT_UP_TO.key,
        setting::SERVERS.key,
        setting::UNEQUAL_LOGS.key,
        setting::COMMANDS.key,
    ];
    let mut settings = spec.settings.clone();
    settings.retain(|(key, _)| resolved.given_keys.contains(key) && !determined.contains(&key.as_str()));
    if initial.logs.is_empty() {
        let mut default: RunSpec = DEFAULT.parse().ok().or_reject()?;
        default.settings.extend(settings);
        return open(lab, &RunSpec { variant: spec.variant.clone(), seed: spec.seed, ..default });
    }
    let row_of = |node| (0..initial.logs.len()).find(|&row| server_at(row) == node);
    let mut down = Vec::new();
    let mut cut_off = Vec::new();
    let mut candidate = None;
    for scheduled in &spec.actions {
        match scheduled.action {
            Action::Crash { node, .. } if scheduled.time.at_us == 0 => down.extend(row_of(node)),
            Action::Partition { ref from, ref to, one_way: false }
                if scheduled.time.at_us == 0 && to.is_empty() =>
            {
                cut_off.push(from.iter().copied().filter_map(row_of).collect::<Vec<_>>());
            }
            Action::Fire { node, .. } => candidate = candidate.or(row_of(node)),
            _ => {}
        }
    }
    let candidate = candidate.unwrap_or(0);
    let case = Case {
        variant: resolved.variant,
        seed: spec.seed,
        settings,
        initial,
        down,
        cut_off,
        candidate,
        subject: Subject::Votes,
        contradictions: None,
    };
    let progress = Progress::start(lab, &case);
    Ok(Box::new(solve(lab, case, progress)?))
}

/// Runs the election of every running server of a valid case.
fn solve(lab: &'static Lab, mut case: Case, progress: Progress) -> Result<LogSetup, Text> {
    if let Some(term) = progress.further_term(&case) {
        case.initial.terms = vec![term; case.initial.logs.len()];
    }
    let ideal = ideal_case(lab, &case);
    let ideal = boot(lab, &ideal)?;
    let actual = boot(lab, &case)?;
    let spec = actual.replay(actual.position()).spec;
    let mut elections = Vec::new();
    for row in 0..case.initial.logs.len() {
        if case.down.contains(&row) {
            elections.push(None);
        } else {
            elections.push(Some(Election::run(ideal.clone(), server_at(row))?));
        }
    }
    // The election is played with all of the run's settings, unless it would then contradict the answer.
    if let Some(chosen) = &mut elections[case.candidate]
        && !matches!(case.subject, Subject::Repair(_))
        && let Ok(played) = Election::run(actual, server_at(case.candidate))
        && played.has_same_result(chosen)
    {
        chosen.spec = played.spec;
    }
    Ok(LogSetup { lab, case, elections, spec, progress })
}

fn two_sentences(first: &Text, second: &Text) -> Text {
    Text { en: format!("{} {}", first.en, second.en), zh: format!("{}{}", first.zh, second.zh) }
}

/// A case with its answers.
struct LogSetup {
    lab: &'static Lab,
    case: Case,
    /// Each server's election, unless it is down.
    elections: Vec<Option<Election>>,
    spec: RunSpec,
    progress: Progress,
}

impl LogSetup {
    fn verdict_text(&self) -> Text {
        self.progress.verdict().map_or_else(|| text!(strings::SEARCHING), |it| it.text.clone())
    }

    /// Returns the history and its run, if that is the subject and there is one.
    fn history(&self) -> Option<&(Vec<sections::Section>, RunSpec)> {
        if self.case.subject != Subject::History {
            return None;
        }
        self.progress.verdict()?.history.as_ref()
    }

    /// Returns the rejections during the repair, if that is the subject and the candidate wins.
    fn rejections(&self) -> Option<&[(NodeId, u64)]> {
        let is_subject = matches!(self.case.subject, Subject::Repair(_));
        let election = self.chosen()?;
        if is_subject && election.is_won { Some(&election.rejections) } else { None }
    }

    fn name(&self, row: usize) -> String {
        self.case.initial.name(row)
    }

    fn chosen(&self) -> Option<&Election> {
        self.elections[self.case.candidate].as_ref()
    }

    /// Returns the number of entries that every server that can win has, or 0 if none can.
    fn shared_len(&self) -> usize {
        let rows = self.case.initial.logs.iter().zip(&self.elections);
        let winners = rows.filter(|(_, election)| election.as_ref().is_some_and(|election| election.is_won));
        let shared =
            winners.map(|(log, _)| &log[..]).reduce(|shared, log| &shared[..common_len(shared, log)]);
        shared.map_or(0, <[u64]>::len)
    }
}

impl Setup for LogSetup {
    fn spec(&self) -> Option<RunSpec> {
        self.case.contradictions.is_none().then(|| with_names(&self.spec, &self.case.initial))
    }

    fn panel(&self) -> Panel {
        let node = self.name(self.case.candidate);
        let case = &self.case;
        let terms_label = text!(strings::TERMS, node = bare_name(&self.name(0)));
        // The case has the last logs that were valid.
        let read_logs = if case.contradictions.is_some() { Text::default() } else { case.describe_logs() };
        let play = match self.history() {
            Some((_, spec)) => Some((text!(strings::RUN_HISTORY), spec)),
            None => self.chosen().map(|election| (text!(strings::RUN, node), &election.spec)),
        };
        let subjects = Subject::ALL.map(|(it, label)| (it.id().to_owned(), label.to_text()));
        let panel = Panel {
            answer: two_sentences(&self.verdict_text(), &self.answer()),
            play: play.map(|(label, spec)| (label, with_names(spec, &self.case.initial))),
            fields: vec![
                Field::lines(
                    key::LOGS,
                    text!(strings::LOGS),
                    case.logs_text(),
                    strings::LOGS_HELP,
                    read_logs,
                ),
                Field::line(
                    key::TERMS,
                    terms_label,
                    case.terms_text(),
                    strings::TERMS_HELP,
                    case.describe_terms(),
                ),
                Field::menu(key::SHOW, text!(strings::SHOW), case.subject.id().to_owned(), subjects.to_vec()),
                Field::line(
                    key::PARTITION,
                    text!(strings::PARTITION),
                    case.partition_text(),
                    strings::PARTITION_HELP,
                    case.describe_partition(),
                ),
            ],
            hint: text!(if self.history().is_some() { strings::HISTORY_HINT } else { strings::HINT }),
        };
        match &self.case.contradictions {
            Some(found) => Panel {
                answer: found.answer(),
                play: None,
                hint: text!(strings::CONTRADICTORY_HINT),
                // The other fields are about the last valid logs.
                fields: panel.fields[..1].to_vec(),
            },
            None => panel,
        }
    }

    fn remarks(&self) -> Vec<Text> {
        let Case { variant, settings, initial, contradictions, .. } = &self.case;
        let mut remarks = Vec::new();
        let keys = || settings.iter().map(|(key, _)| key.as_str());
        let has_real_rules = matches!(variant.info().correctness, Correctness::Correct)
            && keys().all(|key| key != DISABLED_RULES_KEY);
        if has_real_rules && contradictions.is_none() && self.case.subject == Subject::Votes {
            remarks.extend(commitment::describe(&initial.logs));
        }
        let unused: Vec<&str> = keys().filter(|key| !decides_elections(key)).collect();
        if !unused.is_empty() {
            remarks.push(text!(strings::ONLY_IN_RUN, keys = unused));
        }
        remarks
    }

    fn selection(&self) -> Option<Edit> {
        Some(Edit { key: key::CANDIDATE, text: self.case.candidate.to_string() })
    }

    fn folded_keys(&self) -> &'static [&'static str] {
        &[key::TERMS, key::PARTITION]
    }

    fn assumptions(&self) -> Option<Text> {
        let mut variant = voting_variant(self.lab, &self.case).info().title.to_text();
        if self.case.settings.iter().any(|(key, _)| key == DISABLED_RULES_KEY) {
            variant = text!(strings::CHANGED_RULES, variant);
        }
        Some(text!(strings::ASSUMPTIONS, variant))
    }

    fn draw(&self, lang: Lang, width: f64) -> Drawing {
        if let Some(found) = &self.case.contradictions {
            return sections::draw(&found.sections(&self.verdict_text()), &found.rest, lang, width);
        }
        if let Some((terms, _)) = self.history().filter(|(terms, _)| !terms.is_empty()) {
            return sections::draw(terms, &self.case.initial, lang, width);
        }
        let mut picture = LogPicture::new(&self.case, lang, width);
        for row in 0..self.elections.len() {
            picture.server(row);
            picture.tally(row, &self.tally(row));
            if let Some(reason) = self.reason(row) {
                let is_granted = self.rejections().is_some()
                    || self.chosen().is_some_and(|election| election.voters.contains(&server_at(row)));
                picture.reason(row, reason.get(lang), is_granted);
            }
        }
        picture.tally_headings();
        if let Some(winner) = self.elections.iter().position(|it| it.as_ref().is_some_and(|it| it.is_won)) {
            picture.shared_entries(&self.case.initial.fitted_name(winner), self.shared_len());
        }
        picture.finish()
    }

    fn edit(&self, edit: &Edit) -> SetupResult {
        let mut case = self.case.clone();
        // Terms that these logs imply must not pass for typed ones.
        if self.progress.further_term(&case).is_some() {
            case.initial.terms.clear();
        }
        let case = case.edited(edit)?;
        let progress = match (edit.key, self.progress.verdict()) {
            (key::SHOW | key::CANDIDATE | key::DOWN | key::PARTITION, Some(verdict)) => {
                Progress::Done(Rc::clone(verdict))
            }
            _ => Progress::start(self.lab, &case),
        };
        Ok(Box::new(solve(self.lab, case, progress)?))
    }

    fn is_pending(&self) -> bool {
        self.progress.verdict().is_none()
    }

    fn resume(&mut self) -> Result<(), Text> {
        self.progress.resume();
        if let Some(verdict) = self.progress.verdict().filter(|it| it.further_term.is_some()).cloned() {
            *self = solve(self.lab, self.case.clone(), Progress::Done(verdict))?;
        }
        Ok(())
    }
}
