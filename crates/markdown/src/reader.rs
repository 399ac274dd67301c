//! A simulated reader, who uses a block through the page's own controller as a `check` line says.

mod experiment;
mod figure;
mod lesson;
mod marks;
mod setup;
mod subject;

use std::rc::Rc;

use faultscope_controller::comparison::check_counterpart;
use faultscope_lesson::block::Figure;

use self::experiment::ChartPage;
pub use self::figure::FigurePage;
use self::lesson::LessonPage;
pub use self::subject::Failure;
use self::subject::{Subject, contains_words};
use crate::still::open_setup;
use crate::{BlockContent, FencedBlock, split_attribute};

/// Looks for the mistakes that only the page's controller finds, in a setup or a comparison.
///
/// # Errors
/// Returns the first, with the file and the line.
pub fn validate(block: &FencedBlock) -> Result<(), String> {
    let result = match &block.content {
        BlockContent::Setup(..) => {
            return open(block).map(drop).map_err(|what| block.error_at("setup", &what));
        }
        BlockContent::Figure(figure) => check_counterpart(&figure.start),
        // Only the id of a lab or a practice link does not open here.
        BlockContent::Run(link) => {
            faultscope_catalogue::open(link).map_or(Ok(()), |run| check_counterpart(&run))
        }
        BlockContent::Lesson { .. } | BlockContent::Experiment(_) => Ok(()),
    };
    result.map_err(|error| block.error_at("run", &error))
}

/// Follows a check from the block's first frame, and adds what the reader does and sees to `transcript`.
///
/// # Errors
/// Returns the [`Failure`] of the first instruction that is malformed or does not hold.
pub fn check(block: &FencedBlock, instructions: &str, transcript: &mut Vec<String>) -> Result<(), Failure> {
    follow(&mut *open(block)?, instructions, Claims::Tested, transcript)
}

/// Returns a figure after the moves of a check. What the check claims is left to [`check`].
pub(crate) fn play(figure: Rc<Figure>, instructions: &str) -> Result<FigurePage, Failure> {
    let mut page = FigurePage::new(figure)?;
    follow(&mut page, instructions, Claims::Ignored, &mut Vec::new())?;
    Ok(page)
}

/// Whether an assertion or a `watch` that does not hold is a failure.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Claims {
    Tested,
    Ignored,
}

/// Opens a block as its reader finds it.
fn open(block: &FencedBlock) -> Result<Box<dyn Subject>, String> {
    Ok(match &block.content {
        BlockContent::Figure(figure) => Box::new(FigurePage::new(figure.clone())?),
        BlockContent::Lesson { source, .. } => Box::new(LessonPage::new(block, source)?),
        BlockContent::Setup(lab, setup) => Box::new(open_setup(lab, setup)?),
        BlockContent::Experiment(plan) => Box::new(ChartPage::new(plan.clone())?),
        BlockContent::Run(_) => {
            return Err("a clip has no checks; write it as a lesson with “assert” lines".to_owned());
        }
    })
}

/// What an instruction does, which decides whether the reader first waits for the picture to rest.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Timing {
    Move,
    Watch,
    Assertion,
}

/// Follows instructions that semicolons separate, up to the first that fails.
fn follow(
    subject: &mut dyn Subject,
    instructions: &str,
    claims: Claims,
    transcript: &mut Vec<String>,
) -> Result<(), Failure> {
    use Timing::{Assertion, Move, Watch};

    let mut previous = Assertion;
    transcript.extend(describe(subject));
    for instruction in instructions.split(';').map(str::trim) {
        let (side, rest) = instruction.strip_prefix("second ").map_or((0, instruction), |rest| (1, rest));
        let (verb, argument) = split_attribute(rest);
        let explain = |failure: Failure| failure.at(instruction);
        let kind = match verb {
            "says" | "ends" | "shows" | "draws" | "assert" | "indistinguishable" => Assertion,
            "watch" | "until" => Watch,
            _ => Move,
        };
        // `drop` waits for its own moment.
        if verb != "drop" && matches!((previous, kind), (Move, Move) | (Move | Watch, Assertion)) {
            subject.wait_for_rest().map_err(|what| explain(Failure::Unmet(what)))?;
            transcript.extend(describe(subject));
        }
        previous = kind;
        let views = subject.views();
        let view =
            views.get(side).ok_or_else(|| explain(Failure::invalid("the block shows only one run")))?;
        let holds = match verb {
            "says" | "ends" | "shows" | "watch" if argument.is_empty() => {
                Err(Failure::invalid("add the expected words"))
            }
            "says" => Ok(view.sentences.iter().any(|it| contains_words(it, argument))),
            "ends" => Ok(view.sentences.last().is_some_and(|it| contains_words(it, argument))),
            "shows" => Ok(contains_words(&view.labels.join(" "), argument)),
            "draws" => {
                transcript.push(format!("    draws {}", view.marks.join(" | ")));
                transcript.dedup();
                subject
                    .resolve_marks(side, argument)
                    .and_then(|query| marks::matches(&view.marks, &query))
                    .map_err(Failure::Invalid)
            }
            "assert" => subject.holds(side, argument),
            "indistinguishable" => match subject.act(verb, argument) {
                Err(Failure::Unmet(_)) if claims == Claims::Ignored => Ok(false),
                result => result.map(|()| true),
            },
            "watch" => match subject.watch(side, argument) {
                Err(Failure::Unmet(_)) if claims == Claims::Ignored => Ok(false),
                result => result.map(|()| true),
            },
            _ if side > 0 => Err(Failure::invalid("a move applies to both runs; remove “second”")),
            _ => subject.act(verb, argument).map(|()| true),
        };
        if !holds.map_err(explain)? && claims == Claims::Tested {
            return Err(Failure::Unmet(format!("“{instruction}” does not hold")));
        }
        if kind != Assertion {
            transcript.push(format!("  {instruction}"));
        }
    }
    if previous != Assertion {
        subject.wait_for_rest().map_err(Failure::Unmet)?;
        transcript.extend(describe(subject));
    }
    if previous == Move {
        return Err(Failure::invalid("end the check with “says”, “shows” or “assert”"));
    }
    Ok(())
}

fn describe(subject: &dyn Subject) -> Vec<String> {
    let mut lines = Vec::new();
    for (view, side) in subject.views().iter().zip(["", "second "]) {
        lines.extend(view.sentences.iter().map(|sentence| format!("    {side}says {sentence}")));
        lines.push(format!("    {side}shows {}", view.labels.join(" | ")));
    }
    lines
}
