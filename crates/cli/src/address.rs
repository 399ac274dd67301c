//! Finds the run that one of the page's addresses shows.

use faultscope_catalogue as catalogue;
use faultscope_catalogue::places::PLAY_PREFIX;
use faultscope_controller::setup::{self, SetupForm};
use faultscope_controller::url::{Route, expand_lab_id, split_lesson_step};
use faultscope_framework::run::lesson_link::{self, BLOCK_PREFIX};
use faultscope_framework::run::names::resolve_arguments;
use faultscope_framework::run::{comparison, link};
use faultscope_lesson::block::Embed;
use faultscope_lesson::import::{self, ImportError};
use faultscope_lesson::narrator::Script;
use faultscope_practice::PracticeLink;
use faultscope_practice::setup::LINK_PREFIX;

use crate::input::load_lesson;
use crate::prelude::*;

fn input_error(error: impl std::fmt::Display) -> CliError {
    CliError::Input(error.to_string())
}

/// Returns the run of a URL, or of its fragment with or without the `#`. Returns `None` if the text is neither.
pub(crate) fn run_at(address: &str) -> Result<Option<RunSpec>, CliError> {
    let (page, fragment) = address.trim().rsplit_once('#').unwrap_or(("", address));
    let route = Route::from_fragment(fragment);
    if route.is_lab_link() || route.is_play_link() {
        let lesson = page.split(['?', '&']).find_map(|parameter| parameter.strip_prefix("lesson="));
        return run_of_lab(&route, &import::decode_fragment(fragment), lesson).map(Some);
    }
    // The importer takes a URL only if it has a run spec.
    let text = import::spec_from_text(if fragment.contains('=') { fragment } else { address })
        .map_err(input_error)?;
    if let Some(encoded) = text.strip_prefix(BLOCK_PREFIX) {
        let block = lesson_link::decode(encoded).ok_or_else(|| input_error(ImportError::DamagedLesson))?;
        return run_of_block(&block).map(Some);
    }
    if text.starts_with(PracticeLink::PREFIX) {
        return Err(input_error("the address shows practice questions, not a run; use `faultscope quiz`"));
    }
    let text = match text.strip_prefix(LINK_PREFIX) {
        Some(entries) if entries.contains('&') => return run_of_editor(&text).map(Some),
        Some(_) if open_editor(&text).is_ok_and(|form| form.setup.link_spec() != form.setup.spec()) => {
            return run_of_editor(&text).map(Some);
        }
        Some(spec) if spec.contains(':') => spec.split_once('/').map_or(spec, |(spec, _editor)| spec),
        Some(_) => return run_of_editor(&text).map(Some),
        None => match text.strip_prefix(PLAY_PREFIX) {
            Some(id) if !id.contains(':') => return Err(catalogue::unknown_lab_error(id).into()),
            spec => spec.unwrap_or(&text),
        },
    };
    let (runs, _lesson) = import::resolve_link(text).map_err(input_error)?;
    let (first, second) = comparison::split(&runs);
    if !first.contains([':', ';']) && link::decompress(first) == Ok(None) {
        return Ok(None);
    }
    if second.is_some() {
        eprintln!("faultscope: the address compares two runs; using the first");
    }
    let spec = link::decode_link(first)?;
    Ok(Some(resolve_arguments(catalogue::lab_of(&spec)?, &spec, &[])))
}

/// Returns the run in which a lab's lesson, *Play* or opening scenario starts.
fn run_of_lab(route: &Route, fragment: &str, lesson: Option<&str>) -> Result<RunSpec, CliError> {
    let opening = link::decode_link(&expand_lab_id(fragment.to_owned()))?;
    let lab = catalogue::lab_of(&opening)?;
    if let Some(id) = route.lesson().map(|(_, id)| split_lesson_step(id).0).or(lesson) {
        return import::run_of(&load_lesson(&format!("{}/{id}", lab.id))?).map_err(input_error);
    }
    if !route.is_play_link() {
        return Ok(opening);
    }
    let script = Script::parse(catalogue::narrator_text(lab)).map_err(input_error)?;
    Ok(script.open_start(lab, &opening.variant, None).map_err(input_error)?.spec())
}

/// Returns the run of a block at its first frame.
fn run_of_block(text: &str) -> Result<RunSpec, CliError> {
    let block = catalogue::parse_block(text).map_err(input_error)?;
    if block.is_experiment() {
        return Err(input_error("the address shows a chart, not a run; use `faultscope experiment`"));
    }
    Ok(match catalogue::open_block(text).map_err(input_error)? {
        Embed::Run(session) => session.spec(),
        Embed::Figure(figure) => figure.start.spec(),
    })
}

/// Returns the setup with which an editor opens, for a fragment such as `setup:raft`.
fn run_of_editor(fragment: &str) -> Result<RunSpec, CliError> {
    open_editor(fragment)?
        .setup
        .spec()
        .ok_or_else(|| input_error("this case is not a run; use `faultscope setup`"))
}

/// Opens a form of *Your case*, for a fragment such as `setup:raft` or `raft/times`.
pub(crate) fn open_editor(fragment: &str) -> Result<SetupForm, CliError> {
    let id = setup::lab_id(fragment).map_err(|reason| input_error(reason.en))?;
    let lab = catalogue::lab(id).ok_or_else(|| catalogue::unknown_lab_error(id))?;
    SetupForm::open(lab, fragment).and_then(SetupForm::finish).map_err(|reason| input_error(reason.en))
}
