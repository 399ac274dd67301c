//! Lessons: scripts that drive a session and add sentences, questions and goals.
//!
//! [`Lesson`](crate::Lesson) is a parsed lesson file, [`Player`](crate::Player) plays it, and [`progress`] follows a reader
//! through it. [`review`] finds what makes a step hard to follow.
//!
//! # Lesson files
//!
//! One file holds one lesson in all languages. The format is line-based and nests by indentation. Blank lines
//! and lines that start with `#` are ignored. Only `run` and one `step` are required.
//!
//! ```text
//! lesson leader-crash
//! title
//!   en: The leader crashes
//!   zh: 领导者崩溃
//! run raft:basic;r1;s42;servers=5
//!
//! step
//!   until any.role = leader as L
//!   highlight $L
//!   en: {L} has won the first election.
//!   zh: {L} 赢得了第一次选举。
//!
//! step
//!   do crash.$L
//!   assert count role = leader >= 0
//!   en: We crash it. A long sentence goes on
//!     in a line that is indented deeper.
//!   zh: 我们让它崩溃。
//!   ask
//!     en: What happens next?
//!     zh: 接下来会怎样？
//!     correct
//!       en: A follower times out and stands for election
//!       zh: 某个跟随者超时并发起选举
//!       explanation
//!         en: No heartbeat reaches it any more.
//!         zh: 它再也收不到心跳。
//!     wrong
//!       en: The others wait for {L}
//!       zh: 其他节点一直等待 {L}
//!       explanation
//!         en: Nobody can tell a dead leader from a slow one, so nobody waits for ever.
//!         zh: 没有谁能区分领导者是宕机还是变慢，因此不会永远等下去。
//!
//! step
//!   until any.role = leader
//!   en: Now you: leave the cluster without any leader.
//!   zh: 轮到你了：让集群失去领导者。
//!   goal
//!     reach not any.role = leader
//!     within 5s
//!     allow cut 1
//!     allow crash 2
//!     solve until any.role = leader as M
//!     solve do crash.$M
//!     explanation
//!       en: Two servers are no majority of five.
//!       zh: 五台服务器中的两台不构成多数派。
//! ```
//!
//! - `run`: the run spec, with an optional leading `#`.
//! - `name n1 Frankfurt`: the author's name for a node, in the diagram, the log and `{n1}` in text.
//! - `en:`, `zh:` and `text:`: a text in English, in Chinese, and for any language without its own. One of them
//!   is enough. `title`, `name` and `explanation` also take their text on the same line.
//! - `step`: continues from the end of the previous step. Its [instructions](crate::language::moves), such as `until PREDICATE`,
//!   `do ACTION` and `assert PREDICATE`, execute in order.
//! - `run` in a step, before its events: the lesson continues from the start of this run of the same lab. `hide`
//!   applies afresh, and the names bound with `as` are dropped.
//! - `beat`: one sentence of a step, with the instructions of the event that it describes. `focus` names the nodes,
//!   parts and message types that stay lit, `note` annotates a node or part, and `hold` lengthens the pause after the
//!   event. `interactive` marks a sentence that needs a control.
//!   In the sentence, `*words*` are emphasised and `[label]` names a datum. Instructions before the first beat are
//!   applied without being played. A step without `beat` has its own text, and plays as a whole.
//! - `hide c1 logs`: nodes and parts that appear only when a `focus` first names them, or in an exercise.
//! - `highlight n3`: highlights one or more space-separated nodes.
//! - `watch TYPE…` and `ignore TYPE_OR_NODE…`: move messages to the foreground or the background. See
//!   [`Focus`](faultscope_framework::run::focus::Focus).
//! - `mask n1 logs verdicts`: hides nodes' labels, [parts](faultscope_lab::diagram::parts) and verdicts until the step's
//!   question is answered. A step without `beat` that masks only nodes, or has no `mask`, also masks `answers`.
//! - `pace slow`, `pace quick` or `pace instant`: adjusts the time that [pacing](faultscope_framework::run::pacing) gives the
//!   step.
//! - `as NAME`: binds the node that satisfied a predicate. Refer to it as `$NAME` in later predicates,
//!   actions and node lists, and as `{NAME}` in text.
//! - `{n1.term}`, `{L.log.len}`, `{run.KEY}`, `{count role = leader}` and `{time}` in text: values at the end of the
//!   step. `constant 150` exempts a numeral that does not describe the run from [`unchecked_numerals`](crate::unchecked_numerals).
//! - `control KEY`: shows the lab's slider or text field for this setting during the step.
//! - `recap`: after the steps, a line of the summary that ends the lesson.
//! - `ask`: a question with at least two options, exactly one marked `correct` and the others `wrong`, each
//!   with an `explanation`.
//! - `goal`: a task for the reader. `reach PREDICATE` is the target, `within TIME` the limit on virtual time
//!   (10 s by default), and each `allow VERB TIMES` a budget. Restart, resume, heal and release are free. The
//!   `solve INSTRUCTION` lines form one solution; tests check that it succeeds and that doing
//!   nothing fails. The `explanation` is shown once the goal is reached by any means.
//! - `offer ACTION…`, `progress`, `miss [CONDITIONS]` and `hint`, each with a text, belong to a goal: named
//!   buttons, a clause on where the goal stands, the reason why an attempt failed, and a hint. In a `miss`, `$MOVED`
//!   and `{MOVED}` are the node of the reader's last move. `dead-end CONDITIONS` is a `miss` from which no move reaches
//!   the goal.
//! - `result`, with a text: what is appended to the text of a step without beats once it has played.
//! - `hide-diagram`: shows only the on-call [console](faultscope_lab::on_call_console::OnCallConsole) instead of
//!   the diagram, until the goal is reached or the reader gives up.
//!
//! An `until` fails the lesson after 60 s of virtual time or 200,000 steps. No instruction may come after step 2,000,000.

pub(crate) mod beat_parser;
pub mod counterexample_lessons;
pub(crate) mod draft;
pub(crate) mod goal_parser;
pub(crate) mod miss;
pub(crate) mod model;
pub(crate) mod numerals;
pub(crate) mod parser;
pub(crate) mod player;
pub mod progress;
pub mod review;
pub(crate) mod step_focus;
