//! The content of the panel of a puzzle, and of *Step by step* in *Play*.

use std::rc::Rc;
use std::sync::Arc;

use faultscope_framework::render::diagram::Board;
use faultscope_framework::render::spacetime::TimeWindow;
use faultscope_framework::run::session::Session;
use faultscope_lesson::puzzle::move_line::message_of;
use faultscope_scene::HitTarget;
use faultscope_sim::RunSpec;

use crate::intent::Intent;
pub use crate::intent::PuzzleIntent;

/// The panel of a link that opens *Play* step by step, at the link's cursor.
pub const STEPS_PARAM: &str = "steps";

/// A button of the panel. It is never disabled: a press that cannot act says why.
#[derive(Clone, PartialEq)]
pub struct Button {
    /// The localised text.
    pub label: String,
    /// What a press sends.
    pub intent: Intent,
    /// Whether a hint points at it.
    pub is_lit: bool,
    /// Whether its move is not legal now. A press then says why.
    pub is_disabled: bool,
    /// The state of a toggle, or `None` for another button.
    pub is_pressed: Option<bool>,
}

impl Button {
    /// Returns the message or node in the diagram on which the button makes a move, if any.
    pub fn subject(&self, session: &Session) -> Option<HitTarget> {
        let Intent::ActAndPlay(actions) = &self.intent else { return None };
        let action = actions.last()?;
        let message = message_of(action, session.world()).map(|it| HitTarget::Message(it.id));
        message.or_else(|| action.node().map(|node| HitTarget::Node(node.code())))
    }
}

/// The content of the panel. Every text is localised.
#[derive(Clone, Default, PartialEq)]
pub struct PuzzleView {
    /// Whether this is a puzzle, rather than *Step by step* in *Play*.
    pub is_puzzle: bool,
    /// The goal, or the name of the mode.
    pub title: String,
    /// The puzzle's introduction. It is empty in *Play*.
    pub intro: String,
    /// What can be tapped in the picture. After a win it is empty, or says that the clock has resumed.
    pub instruction: String,
    /// The original rule and the changed one, if any.
    pub rule: Option<(String, String)>,
    /// One line for each move, without a full stop.
    pub lines: Vec<String>,
    /// The number of lines before the cursor. The others have been undone.
    pub position: usize,
    /// The number of those that are the user's own moves, or repeat them. The page has made any others, after a win.
    pub own_moves: usize,
    /// Whether there is a move, or a new start, to undo.
    pub can_undo: bool,
    /// The one-based number of the line at which a replay parts from the user's run.
    pub parting_line: Option<usize>,
    /// The number of the user's moves in words, with the best that is known.
    pub count: String,
    /// The progress towards the goal, and what is left of each budget.
    pub budget: Vec<String>,
    /// A refusal, a hint, or a remark on the position, the win or the replay.
    pub note: Option<String>,
    /// What a win has led to. It precedes the note, which is then the puzzle's lesson.
    pub result: Option<String>,
    /// Whether the page is making moves by itself.
    pub is_playing: bool,
    /// Whether the user's run has reached the goal.
    pub is_won: bool,
    /// Whether the lines and the picture are those of the replay with the real rule.
    pub is_replay: bool,
    /// The toggles, and the moves that have no place in the picture.
    pub buttons: Vec<Button>,
    /// The ways on that go with the note.
    pub offers: Vec<Button>,
    /// Whether a hint can be asked for.
    pub can_hint: bool,
    /// Every legal move, for keyboards and screen readers.
    pub moves: Vec<Button>,
    /// The link to the user's position.
    pub link: String,
    /// The time that a space-time diagram of the moves should cover.
    pub window: TimeWindow,
    /// The request, as JSON, whose answer the page must fetch from the worker and pass to [`Input::HintFound`](crate::Input::HintFound).
    pub hint_request: Option<String>,
    /// The file of a puzzle that is not built in, whose names the page must have the worker check.
    pub user_text: Option<Arc<str>>,
}

impl PuzzleView {
    /// Returns what a screen reader should hear of the change from `earlier`, if anything.
    pub(crate) fn news_since(&self, earlier: &Self) -> Option<String> {
        let mut news = Vec::new();
        if self.position != earlier.position {
            let line = self.lines[..self.position].last();
            news.push(line.map_or_else(|| self.count.clone(), |line| format!("{}. {line}", self.position)));
        }
        news.extend(self.result.clone().filter(|_| self.result != earlier.result));
        news.extend(self.note.clone().filter(|_| self.note != earlier.note));
        // A result is a whole sentence, but a line has no full stop.
        let clauses: Vec<&str> = news.iter().map(|text| text.trim_end_matches(['.', '。'])).collect();
        (!clauses.is_empty()).then(|| clauses.join(". "))
    }
}

/// What the page shows and reports of a puzzle, or of *Step by step*.
#[derive(Default)]
pub struct PuzzlePanel {
    /// The content of the side panel.
    pub view: Rc<PuzzleView>,
    /// What the diagram adds while time stands still.
    pub board: Option<Rc<Board>>,
    /// The user's run while it wins the puzzle.
    pub solution: Option<RunSpec>,
    /// The user's moves in the puzzle, [as text](faultscope_lesson::puzzle::format_moves).
    pub moves: String,
    /// Whether a hint has given more than the idea.
    pub has_used_hint: bool,
}
