//! `faultscope run`: one run, printed as what was asked for.

use std::fmt::Display;
use std::fs;
use std::io::{self, Read, Write};
use std::path::Path;

use faultscope_labs::catalogue;
use faultscope_labs::check::{Faults, Trial};
use faultscope_labs::export::Film;
use faultscope_labs::look::{Class, Frame};
use faultscope_labs::session::News;
use faultscope_labs::sim::{MAX_TEXT_BYTES, RunText};
use faultscope_labs::spacetime::{self, WINDOW_US, Window};
use faultscope_labs::span::Span;
use faultscope_labs::units::seconds;
use faultscope_labs::verdict::End;
use faultscope_labs::words::quoted;
use faultscope_labs::{LABS, Lang, Session, Variant, export, import, lab, link};

use crate::arguments::{FaultsWanted, Format, RunChoice, RunWanted, pairs};
use crate::failure::{Failure, Verdict};
use crate::mistakes;
use crate::progress;
use crate::script;

/// Until when a run is played if nothing else is said, in microseconds.
const UNTIL_US: u64 = 10_000_000;
/// How long a run is played on behind its last action if nothing else is said, in microseconds.
const AFTER_ACTIONS_US: u64 = 1_000_000;
/// How long a run is played at the most if nothing else is said, in microseconds: an hour.
const BY_ITSELF_US_MAX: u64 = 3_600_000_000;
/// After so many steps it is reckoned how far the most steps will reach.
const PACE_STEPS: u64 = 100_000;
/// The most steps of one run: a run that sends without end must not fill the memory.
const STEPS_MAX: u64 = 20_000_000;
/// Width and height of the stage if nothing else is said, in pixels.
const STAGE_SIZE: (u32, u32) = (760, 520);
/// Width of a space-time diagram if nothing else is said, in pixels.
const DIAGRAM_WIDTH: u32 = 1104;
/// The largest list, script or story that is read, in bytes.
const FILE_BYTES_MAX: u64 = 256 << 20;
/// Into how many parts of time the playing of a run is divided, for the bar.
const PARTS: u64 = 200;

/// Plays the run and prints it.
pub(crate) fn print(wanted: &RunWanted, out: &mut dyn Write) -> Result<Verdict, Failure> {
    let text = text_of(wanted)?;
    let until_us = until_of(&text, wanted.until)?;
    let mut session = faultscope_labs::open_text(&text)?;
    tell(&mut session);
    let (last, is_whole) = play(&mut session, until_us);
    if wanted.from.is_some_and(|from_us| from_us > until_us) {
        return Err(Failure::Input("--from is later than the end of the span".to_owned()));
    }
    let span = Span { last, ..Span::of_times(&session, wanted.from.unwrap_or(0), until_us) };
    let lang = wanted.lang.into();
    match wanted.format {
        Format::Events => export::events(&session, span, out)?,
        Format::States => export::states(&session, span, out)?,
        Format::History => export::history(&session, span, out)?,
        Format::Shiviz => export::shiviz(&session, span, lang, out)?,
        Format::Mermaid => print_mermaid(&session, span, lang, out)?,
        Format::Svg => {
            let cursor = text.cursor.filter(|_| wanted.until.is_none());
            out.write_all(picture(&mut session, cursor, until_us, wanted).as_bytes())?;
        }
        Format::Spacetime => out.write_all(diagram(&session, until_us, wanted)?.as_bytes())?,
        Format::Animation => out.write_all(film(&session, until_us, wanted)?.as_bytes())?,
        Format::Link => writeln!(out, "#{}", session.link())?,
        Format::Run => out.write_all(export::run_file(&session).as_bytes())?,
        Format::Summary if print_summary(&session, last, wanted, out)? == Verdict::Broken => {
            return Ok(Verdict::Broken);
        }
        Format::Summary => {}
    }
    // What is known of a part of a run is no success.
    Ok(if is_whole { Verdict::Good } else { Verdict::Broken })
}

/// Until when a run is played: as was said, or some time beyond its last action.
pub(crate) fn until_of(text: &RunText, wanted: Option<u64>) -> Result<u64, Failure> {
    let last_us = text.actions.last().map_or(0, |pinned| pinned.pin.at_us);
    if let Some(until_us) = wanted {
        if last_us > until_us {
            let (last, until) = (seconds(last_us), seconds(until_us));
            eprintln!("faultscope: the run ends at {until}, before its last action at {last}");
        }
        return Ok(until_us);
    }
    let by_itself_us = UNTIL_US.max(last_us.saturating_add(AFTER_ACTIONS_US));
    if by_itself_us <= BY_ITSELF_US_MAX {
        return Ok(by_itself_us);
    }
    let most = seconds(BY_ITSELF_US_MAX);
    Err(Failure::Input(format!(
        "the last action is at {}; is there a digit too many? By itself a run is played for {most} at the most, and \
         with --until {}s so far",
        seconds(last_us),
        by_itself_us.div_ceil(1_000_000)
    )))
}

/// Says what there is to say of a run that was opened. That its last action is far is said when it is not reached.
pub(crate) fn tell(session: &mut Session) {
    for news in session.take_news() {
        if !matches!(news, News::ActionBeyond { .. }) {
            eprintln!("faultscope: {}", news.message(Lang::En));
        }
    }
}

fn print_mermaid(session: &Session, span: Span, lang: Lang, out: &mut dyn Write) -> Result<(), Failure> {
    let written = export::mermaid(session, span, lang, out)?;
    if written < span.last {
        let ending = export::mermaid_ending(written, span.last, lang);
        eprintln!("faultscope: {ending}; choose a shorter span with --from and --until");
    }
    Ok(())
}

/// The span of a picture of time: what was asked for, or the time around the text's cursor, or the beginning.
fn window(session: &Session, until_us: u64, wanted: &RunWanted) -> Window {
    let session_us = session.now_us();
    match (wanted.from, wanted.until) {
        (None, None) if session_us > 0 => Window::around_cursor(session),
        (None, None) => Window { from_us: 0, until_us: WINDOW_US.min(until_us) },
        (Some(from_us), None) => {
            Window { from_us, until_us: from_us.saturating_add(WINDOW_US).min(until_us) }
        }
        (from_us, Some(until_us)) => Window { from_us: from_us.unwrap_or(0), until_us },
    }
}

fn diagram(session: &Session, until_us: u64, wanted: &RunWanted) -> Result<String, Failure> {
    let window = window(session, until_us, wanted);
    let lang = wanted.lang.into();
    let width = f64::from(wanted.size.map_or(DIAGRAM_WIDTH, |(width, _)| width));
    let frame = spacetime::Frame { width, lang, needle_us: None, cone_of: None };
    if let Some(&(_, at_us)) = wanted.across.first() {
        let mut frontier = spacetime::Frontier::upright(session, at_us);
        wanted.across.iter().for_each(|&(node, at_us)| frontier.put(&[node], at_us));
        eprintln!("{}", frontier.read(session).words(session, lang));
        return export::spacetime_across(session, window, &frame, &frontier, wanted.theme.into())
            .map_err(|too_many| Failure::Input(too_many.message(lang)));
    }
    export::spacetime(session, window, &frame, wanted.theme.into())
        .map_err(|too_many| Failure::Input(too_many.message(lang)))
}

fn film(session: &Session, until_us: u64, wanted: &RunWanted) -> Result<String, Failure> {
    let window = window(session, until_us, wanted);
    let film = Film { frames: wanted.frames, ..Film::of(window) };
    export::animation(session, &film, &stage_frame(wanted), wanted.theme.into())
        .map_err(|too_large| Failure::Input(too_large.message(wanted.lang.into())))
}

fn print_summary(
    session: &Session,
    last: u64,
    wanted: &RunWanted,
    out: &mut dyn Write,
) -> Result<Verdict, Failure> {
    let summary = export::summary(session, last);
    if wanted.json {
        writeln!(out, "{}", summary.value())?;
    } else {
        out.write_all(summary.words(wanted.lang.into()).as_bytes())?;
    }
    let is_broken = summary
        .verdicts
        .iter()
        .any(|judged| judged.is_claimed && (judged.is_broken() || matches!(judged.end, End::GaveUp { .. })));
    // What a run says that was stopped on its way is not the whole.
    Ok(if is_broken || last == STEPS_MAX { Verdict::Broken } else { Verdict::Good })
}

/// The text of the run that is wanted, with the script's actions and the drawn faults in it.
fn text_of(wanted: &RunWanted) -> Result<RunText, Failure> {
    let mut text = choose(&wanted.choice)?;
    text.seed = wanted.seed.unwrap_or(text.seed);
    if wanted.seed.is_some() || wanted.script.is_some() || wanted.faults == FaultsWanted::Random {
        text.fingerprint = None; // It is that of another run.
    }
    if let Some(name) = &wanted.script {
        text.actions.extend(script::read(name, &read_file(name)?).map_err(Failure::Input)?);
    }
    if wanted.faults == FaultsWanted::Random {
        let session = open_still(&text)?;
        let trial = Trial {
            lab: session.lab(),
            variant: session.variant(),
            settings: session.settings().clone(),
            seed: text.seed,
            faults: Faults::Drawn(wanted.drawing.with_seed(wanted.nemesis_seed.unwrap_or(text.seed))),
            until_us: wanted.until.unwrap_or(UNTIL_US),
        };
        text.actions.extend(trial.actions());
    }
    text.actions.sort_by_key(|pinned| pinned.pin);
    Ok(text)
}

/// Opens a run without its actions and its cursor: to know its variant and settings.
pub(crate) fn open_still(text: &RunText) -> Result<Session, Failure> {
    let still = RunText { actions: Vec::new(), cursor: None, ..text.clone() };
    Ok(faultscope_labs::open_text(&still)?)
}

/// The run that the words choose: a lab by its id, or a run's text with or without the address before it.
pub(crate) fn choose(choice: &RunChoice) -> Result<RunText, Failure> {
    let given = match from_file(&choice.lab)? {
        Some(text) => text,
        None => import::text_of(&choice.lab).map_err(|error| Failure::Input(error.message(Lang::En)))?,
    };
    let is_text = given.contains([':', ';']) || link::unpack(&given) != Ok(None);
    let mut text = if is_text { link::read(&given)? } else { first_run_of(&given)? };
    if let Some(variant) = &choice.variant {
        text.variant.clone_from(variant);
    }
    if choice.variant.is_some() || !choice.set.is_empty() {
        text.fingerprint = None; // It is that of another run.
    }
    for (key, value) in pairs(&choice.set)? {
        check_setting(&text, &key, &value)?;
        text.settings.retain(|(known, _)| *known != key);
        text.settings.push((key, value));
    }
    Ok(text)
}

/// Refuses a setting that only other variants have, and says where a value is far from what is usual. What is wrong
/// otherwise is told when the run is opened.
fn check_setting(text: &RunText, key: &str, value: &str) -> Result<(), Failure> {
    let Some(lab) = lab(&text.lab) else { return Ok(()) };
    let Some(variant) = lab.variant(&text.variant) else { return Ok(()) };
    let has = |variant: &dyn Variant| variant.settings().into_iter().find(|setting| setting.key == key);
    if let Some(setting) = has(variant) {
        if let (Some(_), Some(meant)) = (setting.read(value), setting.meant(value)) {
            eprintln!("faultscope: {key}={value} is in microseconds; for milliseconds write {key}={meant}");
        }
        return Ok(());
    }
    let others: Vec<&str> =
        lab.variants.iter().filter(|other| has(**other).is_some()).map(|other| other.about().id).collect();
    if others.is_empty() {
        return Ok(());
    }
    let (id, others) = (&text.variant, others.join(", "));
    Err(Failure::Input(format!("--set {key} has no effect with the variant {id}; it belongs to {others}")))
}

/// The run's text in the file of this name, if there is one and no lab is called so; `-` is the standard input.
fn from_file(name: &str) -> Result<Option<String>, Failure> {
    let is_file = name == "-" || (lab(name).is_none() && Path::new(name).is_file());
    if !is_file {
        return Ok(None);
    }
    let place = |message: String| Failure::Input(format!("{name}: {message}"));
    let bytes = read_bytes(name, MAX_TEXT_BYTES as u64).map_err(|error| place(error.to_string()))?;
    import::text_of_bytes(&bytes).map(Some).map_err(|error| place(error.message(Lang::En)))
}

fn first_run_of(id: &str) -> Result<RunText, Failure> {
    if LABS.is_empty() {
        return Err(Failure::Input("this program was built without any lab".to_owned()));
    }
    let lab = lab(id).ok_or_else(|| no_lab(id))?;
    let first = lab.variants.first().map_or("", |variant| variant.about().id);
    Ok(RunText::new(lab.id, first))
}

/// What is wrong with a word that names no lab, and is no run and no file.
pub(crate) fn no_lab(id: &str) -> Failure {
    if let Some(meant) = mistakes::found(id) {
        return Failure::Input(format!(
            "no lab is called “{}”; did you mean {}?",
            quoted(id),
            mistakes::call(&meant)
        ));
    }
    let unknown = catalogue::no_lab(id).message(Lang::En);
    Failure::Input(if id.contains(['.', '/', '\\']) {
        format!("there is no file {}, and {unknown}", quoted(id))
    } else {
        unknown
    })
}

/// The text of a file, or of the standard input: a story, a script, a list.
pub(crate) fn read_file(name: &str) -> Result<String, Failure> {
    let place = |what: &dyn Display| Failure::Input(format!("{name}: {what}"));
    let bytes = read_bytes(name, FILE_BYTES_MAX).map_err(|error| place(&error))?;
    if bytes.len() as u64 > FILE_BYTES_MAX {
        return Err(place(&format_args!("more than {} MB, the most that is read", FILE_BYTES_MAX >> 20)));
    }
    String::from_utf8(bytes).map_err(|error| {
        let line = error.as_bytes()[..error.utf8_error().valid_up_to()].split(|&byte| byte == b'\n').count();
        Failure::Input(format!("{name}, line {line}: this is no text in UTF-8"))
    })
}

/// The bytes of a file, or of the standard input. One more than the most tells that there is too much.
fn read_bytes(name: &str, most: u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    if name == "-" {
        io::stdin().take(most + 1).read_to_end(&mut bytes)?;
    } else {
        fs::File::open(name)?.take(most + 1).read_to_end(&mut bytes)?;
    }
    Ok(bytes)
}

/// Plays a run until a time. Returns the number of its last step, and whether that time was reached.
pub(crate) fn play(session: &mut Session, until_us: u64) -> (u64, bool) {
    session.play_ahead(until_us, PACE_STEPS);
    tell_reach(session, until_us);
    let bar = progress::bar(PARTS, "playing");
    for part in 1..=PARTS {
        let at_us = (u128::from(until_us) * u128::from(part) / u128::from(PARTS)) as u64;
        let most = STEPS_MAX.saturating_sub(session.len());
        session.play_ahead(at_us, most);
        bar.set_position(part);
        if session.len() >= STEPS_MAX {
            bar.finish_and_clear();
            let (end, until) = (seconds(session.end_us()), seconds(until_us));
            eprintln!(
                "faultscope: stopped at {end} after {STEPS_MAX} steps; what is said of the run ends there, not at {until}"
            );
            return (STEPS_MAX, false);
        }
    }
    bar.finish_and_clear();
    (session.run().steps_until(until_us), true)
}

/// Says at once that the most steps will not reach the end, where the run goes on as it began.
fn tell_reach(session: &Session, until_us: u64) {
    let (played, now_us) = (u128::from(session.len()), u128::from(session.run().head().world.now_us()));
    let reach_us = (now_us * u128::from(STEPS_MAX)).checked_div(played).unwrap_or(u128::MAX);
    if played >= u128::from(PACE_STEPS) && reach_us < u128::from(until_us) {
        let (until, reach_s) = (seconds(until_us), reach_us / 1_000_000);
        eprintln!(
            "faultscope: {until} are too long: {STEPS_MAX} steps, the most of a run, will end at about {reach_s} s"
        );
    }
}

fn picture(session: &mut Session, cursor: Option<u64>, until_us: u64, wanted: &RunWanted) -> String {
    match cursor {
        Some(step) => session.seek_step(step),
        None => session.seek_time(until_us),
    }
    let frame = Frame { now_us: session.now_us(), is_paused: true, ..stage_frame(wanted) };
    export::picture(session, &frame, wanted.theme.into())
}

fn stage_frame(wanted: &RunWanted) -> Frame {
    let (width, height) = wanted.size.unwrap_or(STAGE_SIZE);
    let (width, height) = (f64::from(width), f64::from(height));
    Frame { width, height, class: Class::of(width, height), lang: wanted.lang.into(), ..Frame::default() }
}
