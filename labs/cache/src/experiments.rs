//! `faultscope cache-orders`: runs every order of the steps of a variant, and prints those that end stale.

use std::io::Write;

use faultscope_lab::cli_tool::{Arguments, Host, Tool, unknown_name_message};
use faultscope_lab::i18n::excerpt;
use faultscope_lab::prelude::*;
use faultscope_protocol::cache::orders::{Counts, Faults, Move, Orders};
use faultscope_protocol::cache::{Operation, Params, Role, Strategy};

use super::strings::{self, MAX_APPS};

pub(super) const TOOL: Tool = Tool {
    name: "cache-orders",
    about: strings::RUNS_EVERY_ORDER,
    usage: "--variant ID [--readers N] [--writers N] [--replica] [--crash] [--eviction] [--json]",
    run,
};

const MAX_ORDERS: u64 = 1_000_000;
/// The virtual time between the steps of a replay, in microseconds. It is enough for the default latency.
const STEP_US: u64 = 10_000;

fn run(args: &[String], _: &mut dyn Host, out: &mut dyn Write) -> Result<(), ToolError> {
    let switches = &["--replica", "--crash", "--eviction", "--json"];
    let arguments = Arguments::parse(args, &["--variant", "--readers", "--writers"], switches)?;
    let params = Params {
        strategy: parse_strategy(arguments.value("--variant"))?,
        readers: parse_count(&arguments, "--readers")?,
        writers: parse_count(&arguments, "--writers")?,
        has_replica: arguments.has("--replica"),
        ..Params::DEFAULT
    };
    if (params.readers, params.writers) == (0, 0) {
        return Err(ToolError::Input("nothing to order; give at least one reader or writer".to_owned()));
    }
    let faults = Faults { has_crash: arguments.has("--crash"), has_eviction: arguments.has("--eviction") };
    let orders = Orders::explore(&params, faults, MAX_ORDERS).map_err(|_| {
        let limit = format_thousands(MAX_ORDERS);
        ToolError::Input(format!(
            "there are more than {limit} orders, which is the limit; use fewer --readers or --writers"
        ))
    })?;
    let Counts { orders: total, stale } = orders.counts();
    let describe =
        |order: Vec<Move>| Vec::from_iter(order.iter().map(|step| notation(&params, *step))).join(" ");
    if arguments.has("--json") {
        let report = json!({
            "variant": params.strategy.id(),
            "readers": params.readers,
            "writers": params.writers,
            "replica": params.has_replica,
            "crash": faults.has_crash,
            "eviction": faults.has_eviction,
            "orders": total,
            "stale": stale,
            "stale_orders": Vec::from_iter(orders.stale().map(describe)),
        });
        return Ok(writeln!(out, "{report}")?);
    }
    for order in orders.stale() {
        writeln!(out, "{}", describe(order))?;
    }
    let verb = if stale == 1 || total == 1 { "leaves" } else { "leave" };
    let noun = if total == 1 { "order" } else { "orders" };
    let [stale, total] = [stale, total].map(format_thousands);
    writeln!(out, "{stale} of {total} {noun} {verb} the cache stale.")?;
    if let Some(first) = orders.stale().next().filter(|_| params.readers.max(params.writers) <= MAX_APPS) {
        writeln!(out, "Replay the first: faultscope run '{}'", run_spec(&params, faults, &first))?;
    }
    Ok(())
}

fn parse_strategy(id: Option<&str>) -> Result<Strategy, ToolError> {
    let known = Strategy::ALL.map(Strategy::id);
    let id =
        id.ok_or_else(|| ToolError::Input(format!("--variant is missing; known: {}", known.join(" "))))?;
    let found = Strategy::ALL.into_iter().find(|strategy| strategy.id() == id);
    found.ok_or_else(|| ToolError::Input(unknown_name_message("variant", id, &known)))
}

/// Parses a number of nodes. One that is too large to represent has too many orders as well.
fn parse_count(arguments: &Arguments, flag: &str) -> Result<u16, ToolError> {
    let text = arguments.value(flag).unwrap_or("1");
    if text.is_empty() || !text.bytes().all(|byte| byte.is_ascii_digit()) {
        let text = excerpt(text);
        return Err(ToolError::Input(format!("{flag} {text}: expected a whole number, such as 2")));
    }
    Ok(text.parse().unwrap_or(u16::MAX))
}

/// Formats a step, such as `r1.get`, `w2.commit` or `replica.apply`.
fn notation(params: &Params, Move { node, operation }: Move) -> String {
    let actor = match params.role(node) {
        Role::Reader => format!("r{}", node.number()),
        Role::Writer => format!("w{}", node.number() - params.readers),
        role => strings::role(&role, Lang::En).to_lowercase(),
    };
    format!("{actor}.{}", json!(operation).as_str().unwrap_or_default())
}

/// Returns the run that takes the steps of `order` in the lab.
fn run_spec(params: &Params, faults: Faults, order: &[Move]) -> String {
    let Params { readers, writers, .. } = params;
    let replica = if params.has_replica { ";replica=on" } else { "" };
    let mut spec = format!(
        "cache:{};r1;s1;readers={readers};writers={writers}{replica};automatic=off",
        params.strategy.id()
    );
    for (&Move { node, operation }, number) in order.iter().zip(1..) {
        let command = if operation == Operation::Evict { "evict" } else { "next" };
        spec += &format!(";@{}do.{node}.{command}", number * STEP_US);
        if faults.has_crash && operation == Operation::Commit {
            spec += &format!(";@{}crash.{node}", (number + 1) * STEP_US - 1);
        }
    }
    spec
}
