//! Evaluates a lab's metrics before and after the current step.
//!
//! A lab's `.i18n` file defines each metric as an expression over the states of nodes that are not down:
//!
//! ```text
//! sum queue                       sum over nodes with the field; a list counts as its length, a boolean as 0 or 1
//! max end - min applied           maximum minus minimum, saturating at 0
//! sum working + sum queue         sum of two terms
//! count phase = ready             number of nodes whose field has this value
//! ```

use faultscope_lab::Variant;
use faultscope_lab::metric::MetricSpec;
use faultscope_sim::{Status, World};
use serde_json::{Map, Value};

use crate::run::predicate::value_at;
use crate::run::session::Session;

/// The node count above which metrics are too expensive to compute at every step.
const MAX_NODES: usize = 60;
/// The step count above which logs are too long to serialise states at every step.
const MAX_STEPS: u64 = 100_000;

/// A metric's value at the cursor.
#[derive(Clone, Copy, Debug)]
pub struct MetricValue {
    /// The metric's definition.
    pub spec: &'static MetricSpec,
    /// The value before the last step, or `None` if no node had the field.
    pub previous: Option<u64>,
    /// The value at the cursor.
    pub current: u64,
}

/// Evaluates the metrics that apply to the session's variant at the cursor.
pub fn metric_values(session: &Session) -> Vec<MetricValue> {
    let specs = session.lab().metrics;
    let is_too_large = session.step() > MAX_STEPS || session.world().nodes().count() > MAX_NODES;
    if specs.is_empty() || is_too_large {
        return Vec::new();
    }
    let now = states(session.variant(), session.world());
    let before = session.run().state_after(session.step().saturating_sub(1));
    let before = states(session.variant(), &before.world);
    let eval = |spec: &'static MetricSpec| {
        Some(MetricValue {
            spec,
            previous: evaluate(spec.expression, &before),
            current: evaluate(spec.expression, &now)?,
        })
    };
    specs.iter().filter_map(eval).collect()
}

fn states(variant: &dyn Variant, world: &World) -> Vec<Map<String, Value>> {
    world.nodes().filter(|node| node.status != Status::Down).map(|node| variant.state(node)).collect()
}

/// Evaluates an expression, or returns `None` if it is invalid or no node has the field.
fn evaluate(expression: &str, states: &[Map<String, Value>]) -> Option<u64> {
    let (first, subtrahend) = expression
        .split_once(" - ")
        .map_or((expression, None), |(first, subtrahend)| (first, Some(subtrahend)));
    let subtrahend = subtrahend.map_or(Some(0), |subtrahend| evaluate_term(subtrahend, states))?;
    let first: Option<u64> = first.split(" + ").map(|addend| evaluate_term(addend, states)).sum();
    Some(first?.saturating_sub(subtrahend))
}

fn evaluate_term(term: &str, states: &[Map<String, Value>]) -> Option<u64> {
    let (aggregate, path) = term.split_once(' ')?;
    let (path, expected) =
        path.split_once(" = ").map_or((path, None), |(path, expected)| (path, Some(expected)));
    let path: Vec<String> = path.split('.').map(str::to_owned).collect();
    let found: Vec<Value> = states.iter().filter_map(|state| value_at(state, &path)).collect();
    let mut numbers = found.iter().filter_map(as_number).peekable();
    match aggregate {
        "count" if !found.is_empty() => {
            Some(found.iter().filter(|value| value.as_str() == expected).count() as u64)
        }
        "sum" => numbers.peek().is_some().then(|| numbers.sum()),
        "max" => numbers.max(),
        "min" => numbers.min(),
        _ => None,
    }
}

fn as_number(value: &Value) -> Option<u64> {
    match value {
        Value::Number(number) => number.as_u64(),
        Value::Bool(flag) => Some(u64::from(*flag)),
        Value::Array(list) => Some(list.len() as u64),
        Value::Object(map) => Some(map.len() as u64),
        Value::Null | Value::String(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn evaluates_expressions_over_states() {
        let states = [
            json!({"end": 9, "applied": 9, "queue": ["a", "b"], "phase": "ready"}),
            json!({"end": 7, "applied": 4, "queue": [], "phase": "starting"}),
            json!({"up": true}),
        ];
        let states: Vec<_> = states.iter().map(|state| state.as_object().unwrap().clone()).collect();
        let eval = |expression| evaluate(expression, &states);
        assert_eq!(eval("max end - min applied"), Some(5));
        assert_eq!(eval("min applied - max end"), Some(0));
        assert_eq!((eval("sum queue + sum end"), eval("sum queue + sum down")), (Some(18), None));
        assert_eq!((eval("sum queue"), eval("sum up"), eval("sum down")), (Some(2), Some(1), None));
        assert_eq!((eval("count phase = ready"), eval("count role = ready")), (Some(1), None));
        assert_eq!((eval("mean end"), eval("max")), (None, None));
    }
}
