//! `faultscope lesson`: prints or exports lessons and verifies their claims.

mod checks;
mod export;
mod joins;
mod puzzle;

use faultscope_catalogue as catalogue;
use faultscope_framework::analysis::assumptions;
use faultscope_lab::units::format_seconds;
use faultscope_lesson::exercise::trials::Trials;
use faultscope_lesson::lesson::progress::LessonProgress;
use faultscope_lesson::lesson::review;
use faultscope_lesson::puzzle::is_puzzle;
use faultscope_lesson::{Lesson, LessonError, Player, Question, unchecked_numerals};
use faultscope_markdown::{self as markdown, BlockContent, FencedBlock};

use crate::arguments::{LessonArgs, LessonFormat};
use crate::exercise::print_trials;
use crate::input::{load_lesson, read_file};
use crate::prelude::*;
use crate::{lesson_json, lesson_pacing};

/// Checks every named lesson and Markdown file, and continues after a failed claim.
pub(crate) fn execute(args: &LessonArgs, out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    let mut embeds = Vec::new();
    for name in &args.lessons {
        if markdown::is_document(name) {
            let read_lesson = |path: &str| read_file(path).map_err(|error| error.to_string());
            embeds.extend(
                markdown::read_blocks(name, &read_file(name)?, &read_lesson).map_err(CliError::Input)?,
            );
        } else {
            let content = BlockContent::Lesson { name: name.clone(), source: load_lesson(name)? };
            embeds.push(FencedBlock { file: name.clone(), text: String::new(), content, checks: Vec::new() });
        }
    }
    if embeds.is_empty() {
        eprintln!("faultscope: nothing was checked: no file has a `faultscope` block");
        return Ok(CliOutcome::Failed);
    }
    if let Some(file) = &args.checks {
        let text = read_file(only_document(args, "--checks")?)?;
        markdown::attach_checks(&mut embeds, &text, file, &read_file(file)?).map_err(CliError::Input)?;
    }
    select_block(&mut embeds, args)?;
    embeds.iter().try_for_each(|embed| {
        joins::check(&embed.content).and_then(|()| markdown::reader::validate(embed).map_err(CliError::Input))
    })?;
    if args.format != LessonFormat::Text {
        let [embed] = &embeds[..] else {
            let message =
                "this format takes exactly one lesson; in a Markdown file, choose it with --block N";
            return Err(CliError::Input(message.to_owned()));
        };
        return export::print(embed, args, out);
    }
    let mut outcome = CliOutcome::Passed;
    for (index, embed) in embeds.iter().enumerate() {
        if index > 0 && !args.json {
            writeln!(out)?;
        }
        if print_content(&embed.content, args, out)? == CliOutcome::Failed {
            outcome = CliOutcome::Failed;
            continue;
        }
        let transcript: &mut dyn Write = if args.json { &mut std::io::sink() } else { &mut *out };
        if checks::run(embed, transcript)? == CliOutcome::Failed {
            outcome = CliOutcome::Failed;
        }
    }
    Ok(outcome)
}

/// Plays and prints a lesson, or prints the link or id of any other content.
fn print_content(
    content: &BlockContent,
    args: &LessonArgs,
    out: &mut dyn Write,
) -> Result<CliOutcome, CliError> {
    let lang = args.lang.into();
    let (key, prefix, value) = match content {
        BlockContent::Lesson { name, source } if is_puzzle(source) => {
            return puzzle::print(name, source, args, out);
        }
        BlockContent::Lesson { name, source } if args.json => {
            match lesson_json::describe(source, lang) {
                Ok(description) => writeln!(out, "{description}")?,
                Err(error) => return report_failure(name, &error, out),
            }
            return Ok(CliOutcome::Passed);
        }
        BlockContent::Lesson { name, source } if args.moves => return print_moves(name, source, lang, out),
        BlockContent::Lesson { name, source } => return print_lesson(name, source, lang, out),
        BlockContent::Run(link) => ("run", "#", link.clone()),
        BlockContent::Figure(figure) => ("run", "#", figure.start.link()),
        BlockContent::Setup(_, setup) => ("setup", "#setup:", setup.link.clone()),
        BlockContent::Experiment(plan) => ("experiment", "experiment ", plan.experiment.id.to_owned()),
    };
    if args.json {
        writeln!(out, "{}", json!({ key: value }))?;
    } else {
        writeln!(out, "{prefix}{value}")?;
    }
    Ok(CliOutcome::Passed)
}

/// Returns the one file to which `option` applies.
fn only_document<'a>(args: &'a LessonArgs, option: &str) -> Result<&'a str, CliError> {
    match &args.lessons[..] {
        [name] if markdown::is_document(name) => Ok(name),
        _ => Err(CliError::Input(format!("{option} needs exactly one Markdown file"))),
    }
}

/// Keeps only the block that `--block` names, if it is given.
fn select_block(embeds: &mut Vec<FencedBlock>, args: &LessonArgs) -> Result<(), CliError> {
    let (Some(number), count) = (args.block, embeds.len()) else { return Ok(()) };
    only_document(args, "--block")?;
    if !(1..=count).contains(&number) {
        return Err(CliError::Input(format!("--block {number}: the file has blocks 1 to {count}")));
    }
    *embeds = vec![embeds.swap_remove(number - 1)];
    Ok(())
}

/// Plays a lesson and prints each step.
fn print_lesson(name: &str, source: &str, lang: Lang, out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    let lesson = Lesson::parse(source).map_err(|error| input_error(name, &error))?;
    let (mut session, mut player) =
        catalogue::start_lesson(&lesson).map_err(|error| input_error(name, &error))?;
    writeln!(out, "{}\n#{}", player.lesson().title.get(lang), lesson.run)?;
    if !lesson.run.names.is_empty() {
        checks::print_nodes(&session, out)?;
    }
    loop {
        if let Some(run) =
            lesson.steps.get(player.position().map_or(0, |it| it + 1)).and_then(|it| it.run.as_ref())
        {
            print_assumptions(&session, lang, out)?;
            writeln!(out, "\n#{run}")?;
        }
        match player.next(&mut session) {
            Ok(true) => {
                print_step(&player, &session, lang, out)?;
                lesson_pacing::print(name, &player, &session, out)?;
                for warning in review::warnings(&player, &session) {
                    out.flush()?;
                    eprintln!("faultscope: warning: {name}: {}", warning.message(lang));
                }
            }
            Ok(false) => {
                for line in &lesson.recap {
                    writeln!(out, "\n{}", player.interpolate(line, lang))?;
                }
                for numeral in unchecked_numerals(source) {
                    eprintln!("faultscope: warning: {name}: {}", numeral.message(lang));
                }
                print_assumptions(&session, lang, out)?;
                return Ok(CliOutcome::Passed);
            }
            Err(error) => return report_failure(name, &error, out),
        }
        if let Err(error) = player.verify_goal(&session) {
            return report_failure(name, &error, out);
        }
    }
}

/// Prints the assumptions that the run has violated up to the cursor, if any.
fn print_assumptions(session: &Session, lang: Lang, out: &mut dyn Write) -> std::io::Result<()> {
    let warning = assumptions::summarize(&assumptions::violations(session, session.now_us()), lang);
    warning.map_or(Ok(()), |warning| writeln!(out, "{warning}"))
}

/// Prints the feedback of each exercise in a lesson, unless one of the lesson's claims fails.
fn print_moves(name: &str, source: &str, lang: Lang, out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    let to_error = |error| input_error(name, &error);
    let lesson = Lesson::parse(source).map_err(to_error)?;
    let lab = catalogue::lab_of(&lesson.run).map_err(|error| to_error(lesson.run_error(error)))?;
    if let Err(error) = Player::verify(lab, &lesson) {
        return report_failure(name, &error, out);
    }
    let mut outcome = CliOutcome::Passed;
    for number in (1..=lesson.steps.len()).filter(|number| lesson.steps[number - 1].goal.is_some()) {
        let mut session =
            Session::open(lab, &lesson.run).map_err(|error| to_error(lesson.run_error(error)))?;
        let progress = LessonProgress::resume(source, number, &mut session).map_err(to_error)?;
        writeln!(out, "{name}, step {number}: {}", progress.narration(lang).unwrap_or_default())?;
        if let Some(trials) = Trials::new(&progress, &session)
            && print_trials(name, &trials, lang, out)? == CliOutcome::Failed
        {
            outcome = CliOutcome::Failed;
        }
    }
    Ok(outcome)
}

fn input_error(name: &str, error: &LessonError) -> CliError {
    CliError::Input(format!("{name}: {error}"))
}

/// Reports a lesson error. A failed claim is a test result rather than invalid input.
fn report_failure(name: &str, error: &LessonError, out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    if !error.is_failed_claim() {
        return Err(input_error(name, error));
    }
    out.flush()?;
    eprintln!("faultscope: {name}: {error}");
    Ok(CliOutcome::Failed)
}

fn print_step(player: &Player, session: &Session, lang: Lang, out: &mut dyn Write) -> std::io::Result<()> {
    let number = player.position().map_or(0, |position| position + 1);
    let (step, time) = (session.step(), format_seconds(session.now_us()));
    if player.step().is_some_and(|step| step.has_beats) {
        lesson_pacing::print_beats(number, player, session, lang, out)?;
    } else {
        writeln!(out, "\n{number}. {}", player.narration(lang))?;
    }
    writeln!(out, "   step {step}, {time}")?;
    let highlighted: Vec<String> = player.highlighted_nodes().iter().map(ToString::to_string).collect();
    if !highlighted.is_empty() {
        writeln!(out, "   highlight: {}", highlighted.join(" "))?;
    }
    if let Some(question) = player.question() {
        print_question(player, question, lang, out)?;
    }
    if let Some(goal) = player.goal() {
        let allowed: Vec<String> =
            goal.allowed.iter().map(|(verb, times)| format!("{times} {verb}")).collect();
        let allowed = if allowed.is_empty() { "undo only".to_owned() } else { allowed.join(", ") };
        writeln!(out, "   goal within {}; allowed: {allowed}", format_seconds(goal.within_us))?;
        if let Some(explanation) = &goal.explanation {
            // `verify_goal` reports a solution that fails.
            if let Ok(solved) = player.solved_session(session) {
                writeln!(out, "     {}", player.fill(explanation, lang, &solved, &[]))?;
            }
        }
    }
    Ok(())
}

fn print_question(
    player: &Player,
    question: &Question,
    lang: Lang,
    out: &mut dyn Write,
) -> std::io::Result<()> {
    writeln!(out, "   ? {}", player.interpolate(&question.text, lang))?;
    for option in &question.options {
        let sign = if option.is_correct { '+' } else { '-' };
        writeln!(out, "     {sign} {}", player.interpolate(&option.text, lang))?;
        writeln!(out, "       {}", player.interpolate(&option.explanation, lang))?;
    }
    Ok(())
}
