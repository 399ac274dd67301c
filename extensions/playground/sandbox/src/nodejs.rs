//! A live node that runs a Maelstrom program for Node.js. To the simulator, it behaves as a binary does.

use crate::diagnosis::diagnose;
use crate::effect::FailureKind;
use crate::entry::{Entry, Input, InputResult, LiveNode};
use crate::interpreter::{Execution, Interpreter};
use crate::limits::MALFORMED;
use crate::runtime::Runtime;
use crate::stop::Stop;
use crate::streams::{QUOTE_CHARS, Streams, shorten};
use crate::wake_timer::WakeTimer;

struct NodeJsNode {
    interpreter: Interpreter,
    streams: Streams,
    timer: WakeTimer,
}

/// Creates a node that can boot any program for Node.js, unless the engine refuses.
pub(crate) fn instantiate() -> Option<Box<dyn LiveNode>> {
    let interpreter = Interpreter::new(Runtime::NodeJs).ok()?;
    Some(Box::new(NodeJsNode { interpreter, streams: Streams::default(), timer: WakeTimer::default() }))
}

impl LiveNode for NodeJsNode {
    fn execute(&mut self, entry: &Entry) -> InputResult {
        let (start, fuel) = (&entry.start, entry.fuel_before as i32);
        let clocks = format!("{},{}", entry.at_us, entry.clock.wall_us);
        let input = match &entry.input {
            Input::Boot { .. } => {
                self.streams = Streams::default();
                format!("[{clocks},{}]", start.seed)
            }
            Input::Message { src, body } => {
                format!("[{clocks}]{}", self.streams.input_line(src, &start.id, body))
            }
            Input::Timer(_) => format!("[{clocks}]"),
        };
        let is_boot = matches!(entry.input, Input::Boot { .. });
        let Execution { output, fuel, failure } = match is_boot {
            true => self.interpreter.boot(&start.program.text, &input, fuel),
            false => self.interpreter.dispatch(&input, fuel),
        };
        let mut outcome = InputResult {
            effects: Vec::new(),
            input_bytes: input.len(),
            output_bytes: 0,
            fuel: fuel.into(),
            failure: failure.map(|failure| diagnose(failure, &start.program.text, Runtime::NodeJs, is_boot)),
        };
        if let Err(kind) = self.read_output(&output, entry, &mut outcome) {
            outcome.failure.get_or_insert(kind.into());
        }
        outcome
    }
}

impl NodeJsNode {
    /// Reads the result of `flush` in `nodejs/event-loop.js`. A deadline or status that is not a number is absent.
    fn read_output(
        &mut self,
        output: &str,
        entry: &Entry,
        outcome: &mut InputResult,
    ) -> Result<(), FailureKind> {
        let fields: Option<Vec<String>> =
            serde_json::from_str(output).map_err(|_| FailureKind::Limit(MALFORMED))?;
        let Some([stdout, stderr, wake_at_us, status]) = fields.as_deref() else {
            return Err(FailureKind::Limit(MALFORMED));
        };
        outcome.output_bytes = Streams::read_log(stderr, &mut outcome.effects) + stdout.len();
        if let Ok(status) = status.parse() {
            let last_line = shorten(stderr.trim_end().lines().last().unwrap_or_default(), QUOTE_CHARS);
            let kind = FailureKind::Binary(Stop::Exit(status, last_line));
            // An exit unwinds the stack with an exception, which has the line of the call.
            if let Some(failure) = &mut outcome.failure {
                failure.kind = kind.clone();
            }
            return Err(kind);
        }
        self.streams
            .read_messages(stdout.as_bytes(), &entry.start.id, &entry.start.node_ids, &mut outcome.effects)
            .map_err(FailureKind::Binary)?;
        outcome.effects.extend(self.timer.update(entry, wake_at_us.parse().ok()));
        Ok(())
    }
}
