//! Checks that the nodes, fields, messages, settings and buttons that a script names exist.
//!
//! Some exist only under certain settings, so each name is looked up in several runs: each variant's start, and its
//! variations. It is reported only if no run to which its line applies has it.

use faultscope_framework::run::predicate::Query;
use faultscope_framework::run::session::Session;
use faultscope_lab::Lab;
use faultscope_lab::i18n::Lang;
use faultscope_lab::schema::{SettingKind, SettingValue};

use super::{all_lines, error_if_all_fail};
use crate::language::condition::{BODY, Test};
use crate::language::moves::find_button_id;
use crate::language::scope::PLACEHOLDER;
use crate::language::settings::{size_setting, unknown_setting};
use crate::narrator::Script;
use crate::narrator::condition::Line;
use crate::narrator::control::button_ids;
use crate::narrator::script::{Section, TrafficSetting};
use crate::narrator::start::set;
use crate::{LessonError, LessonErrorKind};

/// Returns the names in starts, triggers, conditions, placeholders and `press` lines that no variant to which they apply has.
pub(super) fn name_problems(lab: &'static Lab, script: &Script) -> Vec<LessonError> {
    // `variant_problems` reports a start that does not open.
    let starts =
        lab.variants.iter().filter_map(|variant| script.open_start(lab, variant.info().id, None).ok());
    let runs = starts.flat_map(|start| {
        start_variations(script, &start)
            .into_iter()
            .chain(enlarged(&start))
            .chain(with_tested_numbers(script, &start))
    });
    let runs: Vec<NamedRun> = runs.map(|run| NamedRun { button_ids: button_ids(&run), run }).collect();
    let mut problems = Vec::new();
    for section in &script.sections {
        let own = runs.iter().filter(|it| section.applies_to(it.run.variant().info().id));
        let mut checker = NameChecker { runs: own.collect(), problems: Vec::new() };
        checker.check_section(section);
        problems.extend(checker.problems);
    }
    problems
}

/// A run in which a script's names are looked up.
struct NamedRun {
    run: Session,
    button_ids: Vec<String>,
}

/// Checks the names in one section.
struct NameChecker<'a> {
    /// The runs of the variants to which the section applies.
    runs: Vec<&'a NamedRun>,
    problems: Vec<LessonError>,
}

impl NameChecker<'_> {
    /// Reports a problem at `line` if `validate` fails in every run.
    fn check(&mut self, line: usize, validate: Validator<'_>) {
        if let Some(kind) = error_if_all_fail(self.runs.iter().map(|it| validate(&it.run, &it.button_ids))) {
            self.problems.push(LessonError::new(line, kind));
        }
    }

    fn check_section(&mut self, section: &Section) {
        for line in section.all_lines() {
            self.check_line(line);
        }
        for challenge in &section.challenges {
            for condition in challenge.reach.iter().flatten() {
                self.check(challenge.line, &|run, _| condition.validate(run));
            }
        }
        if let Some(TrafficSetting { key, off, on }) = &section.traffic {
            self.check(section.line, &|run, _| check_setting(key, off, run).and(check_setting(key, on, run)));
        }
        if let Some(start) = &section.start {
            for (key, value) in &start.spec.settings {
                self.check(section.line, &|run, _| check_setting(key, value, run));
            }
            for scheduled in &start.spec.actions {
                self.check(section.line, &|run, _| {
                    run.check_action(&scheduled.action).map_err(LessonErrorKind::Name)
                });
            }
        }
        for rule in &section.controls {
            if let Some(until) = &rule.until {
                self.check(rule.line, &|run, _| until.validate(run));
            }
        }
        if let Some(start) = &section.start {
            for until in start.figure_until.iter().chain(&start.until) {
                self.check(until.line, &|run, ids| until.validate(run, ids).map_err(|error| error.kind));
            }
        }
    }

    fn check_line(&mut self, line: &Line) {
        for key in line.placeholder_keys() {
            self.check(line.number, &|run, _| check_placeholder(key, line, run));
        }
        if let Some(trigger) = &line.trigger {
            self.check(line.number, &|run, _| trigger.validate(run));
        }
        for condition in &line.conditions {
            self.check(line.number, &|run, _| condition.validate(run));
        }
        // The buttons for a user's program depend on that program.
        if let Some(id) = &line.button
            && self.runs.iter().all(|it| !it.run.traits().is_untested)
        {
            self.check(line.number, &|_, ids| find_button_id(id, ids).map(drop));
        }
    }
}

/// A check of names against a run and the ids of its buttons.
type Validator<'a> = &'a dyn Fn(&Session, &[String]) -> Result<(), LessonErrorKind>;

/// Checks a placeholder. A line is never told while one of them has no value.
fn check_placeholder(key: &str, line: &Line, run: &Session) -> Result<(), LessonErrorKind> {
    let resolve = |name: &str| if line.binds(name) { Some(PLACEHOLDER) } else { name.parse().ok() };
    // A second part is a map of the run's summary, unless there is a third, as in `{NODE|is|are}`.
    let count = if key.matches('|').count() == 1 { 2 } else { 1 };
    for name in key.split('|').take(count).filter(|name| !name.starts_with(BODY)) {
        let result = match (resolve(name), Query::parse(name, &run.authors_names(), &resolve)) {
            (Some(node), _) => run.check_node(node),
            (None, Some(query)) => run.check_query(&query),
            (None, None) => {
                let advice = "use a bound name, a node's id, a field or one of the “words”";
                return Err(LessonErrorKind::Refused(format!("unknown placeholder {{{key}}}; {advice}")));
            }
        };
        result.map_err(LessonErrorKind::Name)?;
    }
    Ok(())
}

/// Checks a setting of a `start` or a `traffic` line, which a variant that lacks it ignores.
fn check_setting(key: &str, value: &str, run: &Session) -> Result<(), LessonErrorKind> {
    let setting = run.schema().iter().find(|it| it.key == key).ok_or_else(|| unknown_setting(run, key))?;
    if setting.parse(value).is_none() {
        let expected = setting.expected(Lang::En);
        return Err(LessonErrorKind::Refused(format!("“{key}” cannot be “{value}”; expected {expected}")));
    }
    Ok(())
}

/// Returns the run of a start, and those that differ from it in the traffic or one choice, which may have other controls.
pub fn start_variations(script: &Script, start: &Session) -> Vec<Session> {
    let mut changes = Vec::new();
    if let Some(traffic) = script.traffic(start) {
        changes.push((traffic.key, traffic.other_value));
    }
    for setting in start.schema() {
        if let SettingKind::Choice { options, .. } = setting.kind {
            changes.extend(options.iter().map(|(id, _)| (setting.key, (*id).to_owned())));
        }
    }
    let others = changes.into_iter().filter_map(|(key, value)| with_setting(start, key, value));
    [start.fork()].into_iter().chain(others).collect()
}

/// Returns the run of a start with one more server, which a condition may name.
fn enlarged(start: &Session) -> Option<Session> {
    let key = size_setting(start.variant(), start.settings())?.key;
    let SettingValue::Number(size) = start.settings().get(key)? else { return None };
    with_setting(start, key, (size + 1).to_string())
}

/// Returns the run of a start for each condition `setting.KEY = NUMBER`, under which a node may have another role.
fn with_tested_numbers(script: &Script, start: &Session) -> Vec<Session> {
    let mut changes = Vec::new();
    for condition in all_lines(script).flat_map(|line| &line.conditions) {
        if let Test::Now(predicate) = &condition.test
            && let Some((key, value)) =
                predicate.as_str().strip_prefix("setting.").and_then(|it| it.split_once(" = "))
            && value.parse::<u64>().is_ok()
            && !changes.contains(&(key, value))
        {
            changes.push((key, value));
        }
    }
    changes.into_iter().filter_map(|(key, value)| with_setting(start, key, value.to_owned())).collect()
}

/// Opens the run of a start with another value of a setting, and boots it.
fn with_setting(start: &Session, key: &str, value: String) -> Option<Session> {
    let mut spec = start.spec_without_cursor();
    set(&mut spec, key, Some(value));
    let mut session = Session::at_start(start.lab(), &spec).ok()?;
    session.play_ahead(0, session.boot_steps());
    session.seek_step(session.boot_steps());
    Some(session)
}
