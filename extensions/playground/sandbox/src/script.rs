//! A live node that runs JavaScript for the playground's own API.

use serde_json::json;

use crate::diagnosis::diagnose;
use crate::entry::{Entry, Input, InputResult, LiveNode};
use crate::interpreter::{Execution, Interpreter};
use crate::limits::{self, Timers};
use crate::runtime::Runtime;

/// The fuel limit for serialising a node's state for display.
const INSPECTION_FUEL: i32 = 5_000_000;

/// An interpreter, and the timers that its program has set.
struct ScriptNode {
    interpreter: Interpreter,
    timers: Timers,
}

/// Creates a node that can boot any program with handlers, unless the engine refuses.
pub(crate) fn instantiate() -> Option<Box<dyn LiveNode>> {
    Some(Box::new(ScriptNode {
        interpreter: Interpreter::new(Runtime::Handlers).ok()?,
        timers: Timers::default(),
    }))
}

impl LiveNode for ScriptNode {
    fn execute(&mut self, entry: &Entry) -> InputResult {
        let (start, fuel) = (&entry.start, entry.fuel_before as i32);
        let time = match entry.clock.wall_us {
            wall_us if u64::try_from(wall_us) == Ok(entry.at_us) => json!(wall_us),
            wall_us => json!({ "wall": wall_us, "monotonic": entry.at_us }),
        };
        let input = match &entry.input {
            Input::Boot { stored } => {
                self.timers = Timers::default();
                json!([time, start.id, start.node_ids, stored.as_deref().unwrap_or("null"), start.seed])
                    .to_string()
            }
            Input::Message { src, body } => format!("[{time},\"{src}\",{body}]"),
            Input::Timer(name) => {
                self.timers.remove(name);
                format!("[{time},{name}]")
            }
        };
        let Execution { output, fuel, mut failure } = match entry.input {
            Input::Boot { .. } => self.interpreter.boot(&start.program.text, &input, fuel),
            _ => self.interpreter.dispatch(&input, fuel),
        };
        let is_boot = matches!(entry.input, Input::Boot { .. });
        failure = failure.map(|failure| diagnose(failure, &start.program.text, Runtime::Handlers, is_boot));
        let mut effects = Vec::new();
        if let Err(kind) = limits::parse_effects(&output, &start.node_ids, &mut self.timers, &mut effects) {
            failure.get_or_insert(kind.into());
        }
        InputResult {
            effects,
            input_bytes: input.len(),
            output_bytes: output.len(),
            fuel: fuel.into(),
            failure,
        }
    }

    fn inspect(&mut self) -> Option<String> {
        self.interpreter.inspect(INSPECTION_FUEL)
    }
}
