//! `faultscope run`: simulates one run and prints it in the requested format.

use faultscope_catalogue as catalogue;
use faultscope_export::{AnimationOptions, ENCODED_DIAGRAM_SIZE, GIF_FRAME_MS, Timeline};
use faultscope_framework::analysis::check::Trial;
use faultscope_framework::analysis::verdict::PropertyVerdict;
use faultscope_framework::render::spacetime;
use faultscope_framework::render::spacetime::{DEFAULT_WINDOW_US, TimeWindow};
use faultscope_framework::run::end_time;
use faultscope_framework::run::names::NameError;
use faultscope_framework::run::session::SessionEvent;
use faultscope_framework::run::step_range::StepRange;
use faultscope_lab::appearance::{RenderOptions, ScreenClass};
use faultscope_lab::config_builder;
use faultscope_lab::i18n::excerpt;
use faultscope_lab::units::format_seconds;
use faultscope_lesson::import;
use faultscope_raster::Rasterizer;
use faultscope_sim::MAX_SPEC_BYTES;

use crate::arguments::{FaultsArg, RunArgs, RunFormat, RunSelection, parse_settings};
use crate::extensions::RUN_HOOKS;
use crate::input::{read_bytes, read_file};
use crate::prelude::*;
use crate::{address, gif_export, progress, script, settings};

/// The latest end time allowed without `--until`: one hour.
const MAX_IMPLICIT_UNTIL_US: u64 = 3_600_000_000;
/// The number of steps sampled to predict when the step limit will be reached.
const RATE_SAMPLE_STEPS: u64 = 100_000;
/// The step limit, which keeps a message storm from exhausting memory.
pub(crate) const MAX_STEPS: u64 = 20_000_000;
/// The default width and height of the diagram, in pixels.
const DIAGRAM_SIZE: (u32, u32) = (760, 520);
/// The default width of a space-time diagram, in pixels.
const SPACETIME_WIDTH: u32 = 1104;
/// The number of progress bar updates per run.
const PROGRESS_TICKS: u64 = 200;

/// Simulates the run and prints it.
pub(crate) fn execute(args: &RunArgs, out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    let spec = build_spec(args)?;
    let until_us = end_time_us(&spec, args.until)?;
    let mut session = faultscope_catalogue::open_spec(&spec)?;
    // The cursor of a counterexample is where it fails, which may be long after its last action.
    let until_us = args.until.unwrap_or(until_us.max(session.now_us()));
    print_warnings(&mut session);
    let (last, is_complete) = play(&mut session, until_us);
    if args.from.is_some_and(|from_us| from_us > until_us) {
        return Err(CliError::Input(
            "--from is after the end of the run; lower it or raise --until".to_owned(),
        ));
    }
    let span = StepRange { last, ..StepRange::from_times(&session, args.from.unwrap_or(0), until_us) };
    let lang = args.lang.into();
    let cursor = spec.cursor.filter(|_| args.until.is_none());
    match args.format {
        RunFormat::Events => faultscope_export::events(&session, span, out)?,
        RunFormat::States => faultscope_export::states(&session, span, out)?,
        RunFormat::History => faultscope_export::history(&session, span, out)?,
        RunFormat::Shiviz => faultscope_export::shiviz(&session, span, lang, out)?,
        RunFormat::Mermaid => print_mermaid(&session, span, lang, out)?,
        RunFormat::Svg => out.write_all(render_diagram(&mut session, cursor, until_us, args).as_bytes())?,
        RunFormat::Png => {
            let svg = render_diagram(&mut session, cursor, until_us, args);
            out.write_all(&Rasterizer::with_installed_fonts().png(&svg)?)?;
        }
        RunFormat::Spacetime => out.write_all(render_spacetime(&session, until_us, args)?.as_bytes())?,
        RunFormat::Animation => out.write_all(render_animation(&session, until_us, args)?.as_bytes())?,
        RunFormat::Gif => out.write_all(&render_gif(&session, until_us, args)?)?,
        RunFormat::Link => writeln!(out, "#{}", session.link())?,
        RunFormat::Run => out.write_all(faultscope_export::run_file(&session).as_bytes())?,
        RunFormat::Summary if print_summary(&session, last, args, out)? == CliOutcome::Failed => {
            return Ok(CliOutcome::Failed);
        }
        RunFormat::Summary => {}
    }
    // A truncated run is not a pass.
    Ok(if is_complete { CliOutcome::Passed } else { CliOutcome::Failed })
}

/// Returns the requested end time, or a default that extends past the last action.
pub(crate) fn end_time_us(spec: &RunSpec, requested_us: Option<u64>) -> Result<u64, CliError> {
    let last_us = spec.actions.last().map_or(0, |scheduled| scheduled.time.at_us);
    if let Some(until_us) = requested_us {
        if last_us > until_us {
            let (last, until) = (format_seconds(last_us), format_seconds(until_us));
            eprintln!("faultscope: the run ends at {until}, before its last action at {last}; raise --until");
        }
        return Ok(until_us);
    }
    let default_us = end_time::default_us(&open_without_actions(spec)?, spec);
    if default_us <= MAX_IMPLICIT_UNTIL_US {
        return Ok(default_us);
    }
    let max = format_seconds(MAX_IMPLICIT_UNTIL_US);
    Err(CliError::Input(format!(
        "the last action is at {}, beyond the default limit of {max}; check its time for a typo, or pass \
         --until {}s",
        format_seconds(last_us),
        default_us.div_ceil(1_000_000)
    )))
}

/// Prints the warnings from opening a run. A distant last action is reported separately, only if it is not
/// reached.
pub(crate) fn print_warnings(session: &mut Session) {
    for event in session.drain_events() {
        if !matches!(event, SessionEvent::ActionNotReached { .. }) {
            eprintln!("faultscope: {}", event.message(Lang::En));
        }
    }
}

fn print_mermaid(
    session: &Session,
    span: StepRange,
    lang: Lang,
    out: &mut dyn Write,
) -> Result<(), CliError> {
    let written = faultscope_export::mermaid(session, span, lang, out)?;
    if written < span.last {
        let ending = faultscope_export::mermaid_ending(written, span.last, lang);
        eprintln!("faultscope: {ending}; select a shorter time range with --from and --until");
    }
    Ok(())
}

/// Returns the time window to draw: the requested one, else around the spec's cursor, else the start of the
/// run.
fn window(session: &Session, until_us: u64, args: &RunArgs) -> TimeWindow {
    let session_us = session.now_us();
    match (args.from, args.until) {
        (None, None) if session_us > 0 => TimeWindow::around_cursor(session),
        (None, None) => TimeWindow { from_us: 0, until_us: DEFAULT_WINDOW_US.min(until_us) },
        (Some(from_us), None) => {
            TimeWindow { from_us, until_us: from_us.saturating_add(DEFAULT_WINDOW_US).min(until_us) }
        }
        (from_us, Some(until_us)) => TimeWindow { from_us: from_us.unwrap_or(0), until_us },
    }
}

fn render_spacetime(session: &Session, until_us: u64, args: &RunArgs) -> Result<String, CliError> {
    let window = window(session, until_us, args);
    let lang = args.lang.into();
    let width = f64::from(args.size.map_or(SPACETIME_WIDTH, |(width, _)| width));
    let options = spacetime::SpacetimeOptions { width, lang, playhead_us: None, cone_step: None };
    if let Some(&(_, at_us)) = args.cut.first() {
        let mut frontier = spacetime::CutFrontier::at_time(session, at_us);
        for (word, at_us) in &args.cut {
            let names = session.node_names();
            let node = names.node(word).filter(|&id| session.run().head().world.node(id).is_some());
            let node = node.ok_or_else(|| {
                CliError::Input(format!("--cut: {}", NameError::unknown_node(word, &names)))
            })?;
            frontier.set_time(&[node], *at_us);
        }
        eprintln!("{}", frontier.evaluate(session).describe(session, lang));
        return faultscope_export::spacetime_with_cut(
            session,
            window,
            &options,
            &frontier,
            args.theme.into(),
            args.base_url.as_deref(),
        )
        .map_err(|too_many| CliError::Input(too_many.message(lang)));
    }
    faultscope_export::spacetime(session, window, &options, args.theme.into(), args.base_url.as_deref())
        .map_err(|too_many| CliError::Input(too_many.message(lang)))
}

fn render_animation(session: &Session, until_us: u64, args: &RunArgs) -> Result<String, CliError> {
    let options = AnimationOptions { window: window(session, until_us, args), frames: args.frames };
    faultscope_export::animation(
        session,
        &options,
        &render_options(args.size, args.lang.into()),
        args.theme.into(),
        args.base_url.as_deref(),
    )
    .map_err(|error| CliError::Input(error.message(args.lang.into())))
}

fn render_gif(session: &Session, until_us: u64, args: &RunArgs) -> Result<Vec<u8>, CliError> {
    let timing = AnimationOptions { window: window(session, until_us, args), frames: args.frames };
    let options = render_options(args.size.or(Some(ENCODED_DIAGRAM_SIZE)), args.lang.into());
    let timeline = Timeline::of_run(session, &timing, &options, GIF_FRAME_MS, args.base_url.as_deref());
    gif_export::encode(timeline, args.theme.into())
}

fn print_summary(
    session: &Session,
    last: u64,
    args: &RunArgs,
    out: &mut dyn Write,
) -> Result<CliOutcome, CliError> {
    let summary = faultscope_export::summary(session, last);
    if args.json {
        writeln!(out, "{}", summary.to_json())?;
    } else {
        out.write_all(summary.format(args.lang.into()).as_bytes())?;
    }
    let has_failed = summary.verdicts.iter().any(|result| {
        result.is_claimed
            && (result.is_violated() || matches!(result.verdict, PropertyVerdict::GaveUp { .. }))
    });
    // The verdicts of a run that hit the step limit are incomplete.
    Ok(if has_failed || last == MAX_STEPS { CliOutcome::Failed } else { CliOutcome::Passed })
}

/// Builds the run spec, including scripted actions and random faults.
fn build_spec(args: &RunArgs) -> Result<RunSpec, CliError> {
    let mut spec = resolve_spec(&args.selection)?;
    spec.seed = args.seed.unwrap_or(spec.seed);
    if args.seed.is_some() || args.script.is_some() || args.faults == FaultsArg::Random {
        spec.fingerprint = None; // It belongs to the unmodified run.
    }
    if let Some(name) = &args.script {
        let nodes = open_without_actions(&spec)?.node_names();
        spec.actions.extend(script::parse(name, &read_file(name)?, &nodes)?);
    }
    if args.faults == FaultsArg::Random {
        let session = open_without_actions(&spec)?;
        let trial = Trial {
            lab: session.lab(),
            variant: session.variant(),
            settings: session.settings().clone(),
            seed: spec.seed,
            faults: args.nemesis.faults(args.nemesis_seed.unwrap_or(spec.seed)),
            until_us: args.until.unwrap_or(end_time::MIN_DEFAULT_US),
        };
        spec.actions.extend(trial.actions());
    }
    spec.actions.sort_by_key(|scheduled| scheduled.time);
    Ok(spec)
}

/// Opens a run without its actions or cursor, to resolve its variant and settings.
pub(crate) fn open_without_actions(spec: &RunSpec) -> Result<Session, CliError> {
    let bare = RunSpec { actions: Vec::new(), cursor: None, ..spec.clone() };
    Ok(faultscope_catalogue::open_spec(&bare)?)
}

/// Resolves a lab id, run spec, URL or file, and applies the variant and setting overrides.
pub(crate) fn resolve_spec(selection: &RunSelection) -> Result<RunSpec, CliError> {
    let input = read_spec_file(&selection.lab)?.unwrap_or_else(|| selection.lab.clone());
    let mut spec = match catalogue::lab(&input) {
        Some(lab) => RunSpec::new(lab.id, lab.variants[0].info().id),
        None => address::run_at(&input)?.ok_or_else(|| unknown_lab_error(input.trim_start_matches('#')))?,
    };
    let original = spec.clone();
    if let Some(variant) = &selection.variant {
        spec.variant.clone_from(variant);
    }
    if selection.variant.is_some() || !selection.set.is_empty() {
        spec.fingerprint = None; // It belongs to the unmodified run.
    }
    let given = settings::apply(&mut spec, &parse_settings(&selection.set)?)?;
    for hooks in RUN_HOOKS {
        hooks.apply_options(selection, &original, &mut spec)?;
    }
    check_overridden_settings(&spec, &given)?;
    Ok(spec)
}

/// Rejects a setting in `given` that another setting overrides. An overridden setting in the run spec only causes
/// a warning, so that every link of the page opens.
fn check_overridden_settings(spec: &RunSpec, given: &[(String, String)]) -> Result<(), CliError> {
    // An invalid run spec is reported when the run is opened.
    let Some(Ok(run)) = faultscope_catalogue::lab(&spec.lab).map(|lab| config_builder::resolve(lab, spec))
    else {
        return Ok(());
    };
    for (key, pair) in config_builder::overridden_settings(run.variant, &run.settings) {
        let message = SessionEvent::OverriddenSetting(pair).message(Lang::En);
        if given.iter().any(|(given, _)| given == key) {
            return Err(CliError::Input(format!("--set {message}")));
        }
        eprintln!("faultscope: {message}");
    }
    Ok(())
}

/// Reads a run spec from a file, or from stdin for `-`. Returns `None` if `name` is a lab or not a file.
fn read_spec_file(name: &str) -> Result<Option<String>, CliError> {
    let is_file = name == "-" || (faultscope_catalogue::lab(name).is_none() && Path::new(name).is_file());
    if !is_file {
        return Ok(None);
    }
    let file_error = |message: String| CliError::Input(format!("{name}: {message}"));
    let bytes = read_bytes(name, MAX_SPEC_BYTES as u64).map_err(|error| file_error(error.to_string()))?;
    import::spec_from_bytes(&bytes).map(Some).map_err(|error| file_error(error.message(Lang::En)))
}

/// Builds the error for an argument that is not a lab, run spec or file.
pub(crate) fn unknown_lab_error(id: &str) -> CliError {
    let unknown = catalogue::unknown_lab_error(id).message(Lang::En);
    CliError::Input(if id.contains(['.', '/', '\\']) {
        format!("file not found: {}; {unknown}", excerpt(id))
    } else {
        unknown
    })
}

/// Simulates up to `until_us`, and warns of actions without effect. Returns the last step number and whether that time was reached.
pub(crate) fn play(session: &mut Session, until_us: u64) -> (u64, bool) {
    session.play_ahead(until_us, RATE_SAMPLE_STEPS);
    warn_if_too_long(session, until_us);
    let bar = progress::bar(PROGRESS_TICKS, "simulating");
    for tick in 1..=PROGRESS_TICKS {
        let at_us = (u128::from(until_us) * u128::from(tick) / u128::from(PROGRESS_TICKS)) as u64;
        let max_steps = MAX_STEPS.saturating_sub(session.len());
        session.play_ahead(at_us, max_steps);
        bar.set_position(tick);
        if session.len() >= MAX_STEPS {
            bar.finish_and_clear();
            let (end, until) = (format_seconds(session.end_us()), format_seconds(until_us));
            eprintln!(
                "faultscope: reached the limit of {MAX_STEPS} steps; the results end at {end} instead of {until}"
            );
            warn_of_ignored_actions(session, MAX_STEPS);
            return (MAX_STEPS, false);
        }
    }
    bar.finish_and_clear();
    let last = session.run().steps_until(until_us);
    warn_of_ignored_actions(session, last);
    (last, true)
}

/// Prints a line for each action without effect up to step `last`.
pub(crate) fn warn_of_ignored_actions(session: &Session, last: u64) {
    for warning in faultscope_lesson::language::ignored_actions::warnings(session.run(), 0, last, Lang::En) {
        eprintln!("faultscope: {warning}");
    }
}

/// Warns early if, at the initial step rate, the run will hit the step limit before `until_us`.
fn warn_if_too_long(session: &Session, until_us: u64) {
    let (played, now_us) = (u128::from(session.len()), u128::from(session.run().head().world.now_us()));
    let projected_us = (now_us * u128::from(MAX_STEPS)).checked_div(played).unwrap_or(u128::MAX);
    if played >= u128::from(RATE_SAMPLE_STEPS) && projected_us < u128::from(until_us) {
        let (until, reach_s) = (format_seconds(until_us), projected_us / 1_000_000);
        eprintln!(
            "faultscope: the run will reach the limit of {MAX_STEPS} steps at about {reach_s} s of {until}; \
             lower --until"
        );
    }
}

fn render_diagram(session: &mut Session, cursor: Option<u64>, until_us: u64, args: &RunArgs) -> String {
    match cursor {
        Some(step) => session.seek_step(step),
        None => session.seek_time(until_us),
    }
    let options = RenderOptions {
        now_us: session.now_us(),
        is_paused: true,
        ..render_options(args.size, args.lang.into())
    };
    faultscope_export::titled_diagram_svg(session, &options, args.theme.into(), args.base_url.as_deref())
}

/// Returns the options for a diagram of the given size in pixels, or of the default size.
pub(crate) fn render_options(size: Option<(u32, u32)>, lang: Lang) -> RenderOptions {
    let (width, height) = size.unwrap_or(DIAGRAM_SIZE);
    let (width, height) = (f64::from(width), f64::from(height));
    RenderOptions {
        width,
        height,
        class: ScreenClass::from_size(width, height),
        lang,
        ..RenderOptions::default()
    }
}
