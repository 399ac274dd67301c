//! `faultscope lesson` for a puzzle: plays its solutions and, with `--moves`, looks for other ways to win.

use faultscope_lesson::puzzle::move_line::describe;
use faultscope_lesson::puzzle::stepping::{Move, made_moves};
use faultscope_lesson::puzzle::{Divergence, GameStatus, Prospect, Puzzle, run_spec, write_move};

use super::{input_error, report_failure};
use crate::arguments::LessonArgs;
use crate::bench::cpu_time;
use crate::prelude::*;

/// The number of random games.
const GAMES: u64 = 200;
/// The number of times that the benchmark of hints leaves each position of the solution.
const DETOUR_SEEDS: u64 = 3;
/// The number of random wins that are shortened and compared.
const EXAMINED_WINS: usize = 12;

/// Prints the puzzle in the file `name`, and fails unless its solutions win.
pub(super) fn print(
    name: &str,
    source: &str,
    args: &LessonArgs,
    out: &mut dyn Write,
) -> Result<CliOutcome, CliError> {
    let run = run_spec(source).map_err(|error| input_error(name, &error))?;
    let lab =
        faultscope_catalogue::lab_of(&run).map_err(|error| CliError::Input(format!("{name}: {error}")))?;
    let puzzle = match Puzzle::open(lab, source) {
        Ok(puzzle) => puzzle,
        Err(error) => return report_failure(name, &error, out),
    };
    let lang: Lang = args.lang.into();
    let (title, start) = (puzzle.title.get(lang), puzzle.spec(&puzzle.start()).to_string());
    if args.json {
        let solution = lines(&play(&puzzle, puzzle.solution())?, puzzle.start_step(), lang);
        writeln!(
            out,
            "{}",
            json!({ "puzzle": puzzle.id, "title": title, "run": start, "solution": solution })
        )?;
    } else {
        writeln!(out, "{title}\n#{start}\n{}", puzzle.introduction.get(lang))?;
        for moves in puzzle.solutions() {
            print_solution(&puzzle, &play(&puzzle, &moves)?, lang, out)?;
        }
    }
    if args.moves {
        print_other_wins(&puzzle, lang, out)?;
    }
    if let Err(error) = puzzle.verify() {
        return report_failure(name, &error, out);
    }
    if args.moves {
        print_hint_benchmark(&puzzle, lang, out)?;
    }
    Ok(CliOutcome::Passed)
}

fn play(puzzle: &Puzzle, moves: &[Move]) -> Result<Session, CliError> {
    puzzle.play(moves).map_err(|refusal| CliError::Input(refusal.message(Lang::En)))
}

fn lines(session: &Session, start_step: u64, lang: Lang) -> Vec<String> {
    made_moves(session, start_step).iter().map(|made| describe(session, made, lang)).collect()
}

fn print_lines(heading: &str, lines: &[String], out: &mut dyn Write) -> std::io::Result<()> {
    writeln!(out, "\n{heading}:")?;
    lines.iter().enumerate().try_for_each(|(index, line)| writeln!(out, "{:3}. {line}", index + 1))
}

/// Prints a game. Unless it is won, also prints what its author needs to choose the next move.
fn print_solution(
    puzzle: &Puzzle,
    session: &Session,
    lang: Lang,
    out: &mut dyn Write,
) -> std::io::Result<()> {
    let standing = puzzle.standing(session);
    let is_won = standing.outcome == GameStatus::Won;
    print_lines(if is_won { "solution" } else { "not solved" }, &puzzle.describe_moves(session, lang), out)?;
    for text in standing.progress.iter().chain(&standing.remark) {
        writeln!(out, "{}", text.get(lang))?;
    }
    writeln!(out, "#{}", puzzle.spec(session))?;
    if !is_won {
        for node in session.world().nodes() {
            writeln!(out, "{}: {}", node.id, Value::Object(session.variant().state(node)))?;
        }
        writeln!(out, "\nlegal moves:")?;
        return standing
            .moves
            .iter()
            .try_for_each(|actions| writeln!(out, "  {}", write_move(actions, session.world())));
    }
    let mut continued = session.fork();
    if let Some(result) = puzzle.play_to_result(&mut continued) {
        writeln!(out, "\nafterwards:")?;
        for (number, line) in (1..).zip(puzzle.describe_moves(&continued, lang)).skip(standing.move_count) {
            writeln!(out, "{number:3}. {line}")?;
        }
        writeln!(out, "{}", result.get(lang))?;
    }
    let Some(replay) = puzzle.replay_with_real_rule(session) else { return Ok(()) };
    let heading = match replay.divergence {
        Some(Divergence::Differs(index)) => {
            format!("with the real rule, move {} is answered differently", index + 1)
        }
        Some(Divergence::Impossible(index)) => {
            format!("with the real rule, move {} is impossible", index + 1)
        }
        None => "with the real rule, every move gets the same answer".to_owned(),
    };
    print_lines(&heading, &lines(&replay.session, replay.start_step, lang), out)?;
    replay.result.iter().try_for_each(|result| writeln!(out, "{}", result.get(lang)))
}

fn print_other_wins(puzzle: &Puzzle, lang: Lang, out: &mut dyn Write) -> Result<(), CliError> {
    let tell = |moves: &[Move]| play(puzzle, moves).map(|session| lines(&session, puzzle.start_step(), lang));
    match puzzle.search_solution().filter(|it| it.len() < puzzle.solution().len() || puzzle.verify().is_err())
    {
        Some(moves) => print_lines("a search found a better solution", &tell(&moves)?, out)?,
        None => writeln!(out, "\na bounded search found no better solution")?,
    }
    let wins = Vec::from_iter((0..GAMES).filter_map(|seed| puzzle.random_win(seed)));
    writeln!(out, "\nrandom play wins {} of {GAMES} games", wins.len())?;
    let mut kinds = Vec::new();
    for moves in wins.iter().take(EXAMINED_WINS) {
        let lines = tell(&puzzle.shorten(moves))?;
        // Wins that differ only in their order, ids and numbers are of one kind.
        let mut kind = Vec::from_iter(lines.iter().map(|line| line.replace(char::is_numeric, "")));
        kind.sort();
        if !kinds.contains(&kind) {
            kinds.push(kind);
            print_lines("a random win, without its needless moves", &lines, out)?;
        }
    }
    Ok(())
}

fn print_hint_benchmark(puzzle: &Puzzle, lang: Lang, out: &mut dyn Write) -> Result<(), CliError> {
    let (mut times_ms, mut lost, mut needless, mut undecided) = (Vec::new(), 0, 0, 0);
    for moves in (0..DETOUR_SEEDS).flat_map(|seed| puzzle.detours(seed)) {
        let (session, started) = (play(puzzle, &moves)?, cpu_time());
        let goes_back = puzzle.hint(&session).kept_moves < moves.len();
        times_ms.push(cpu_time().saturating_sub(started).as_millis());
        match goes_back.then(|| puzzle.prospect(&session)) {
            Some(Prospect::Winnable(rest)) => {
                needless += 1;
                let heading = format!("after move {} of this win, the hint goes back", moves.len());
                let won = play(puzzle, &[moves, rest].concat())?;
                print_lines(&heading, &lines(&won, puzzle.start_step(), lang), out)?;
            }
            Some(Prospect::Lost) => lost += 1,
            Some(Prospect::Undecided) => undecided += 1,
            None => {}
        }
    }
    times_ms.sort_unstable();
    let (count, go_back) = (times_ms.len(), lost + needless + undecided);
    if let Some(time_ms) = times_ms.get((count * 95).div_ceil(100).saturating_sub(1)) {
        writeln!(
            out,
            "\nhints up to three random moves off the solution: {go_back} of {count} go back \
             ({lost} proved lost, {undecided} undecided, {needless} needlessly); 95% take at most {time_ms} ms"
        )?;
    }
    Ok(())
}
