//! `faultscope tool cache-orders`: runs every order of the steps of a variant, and prints those that end stale.

use std::io::Write;

use faultscope_lab::cli_tool::{Host, Tool, ToolArguments, one_of};
use faultscope_lab::prelude::*;
use faultscope_protocol::cache::orders::{Counts, Faults, Move, Orders};
use faultscope_protocol::cache::{Operation, Params, Role, Strategy};

use super::strings::{self, MAX_APPS};

pub(super) const TOOL: Tool = Tool::new::<Arguments>("cache-orders", strings::RUNS_EVERY_ORDER);

const MAX_ORDERS: u64 = 1_000_000;
/// The virtual time between the steps of a replay, in microseconds. It is enough for the default latency.
const STEP_US: u64 = 10_000;

#[derive(clap::Args)]
struct Arguments {
    /// Variant of the cache lab.
    #[arg(long, value_name = "ID", value_parser = one_of(Strategy::ALL, Strategy::id))]
    variant: Strategy,
    /// Number of readers.
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = parse_count, allow_negative_numbers = true)]
    readers: u16,
    /// Number of writers.
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = parse_count, allow_negative_numbers = true)]
    writers: u16,
    /// Read from a replica, which applies each commit in a step of its own.
    #[arg(long)]
    replica: bool,
    /// Stop every writer for good just after its commit.
    #[arg(long)]
    crash: bool,
    /// Add a step that empties the entry.
    #[arg(long)]
    eviction: bool,
    /// Output JSON.
    #[arg(long)]
    json: bool,
}

impl ToolArguments for Arguments {
    fn run(self, _: &mut dyn Host, out: &mut dyn Write) -> Result<(), ToolError> {
        let params = Params {
            strategy: self.variant,
            readers: self.readers,
            writers: self.writers,
            has_replica: self.replica,
            ..Params::DEFAULT
        };
        if (params.readers, params.writers) == (0, 0) {
            return Err(ToolError::Input("nothing to order; give at least one reader or writer".to_owned()));
        }
        let faults = Faults { has_crash: self.crash, has_eviction: self.eviction };
        let orders = Orders::explore(&params, faults, MAX_ORDERS).map_err(|_| {
            let limit = format_thousands(MAX_ORDERS);
            ToolError::Input(format!(
                "there are more than {limit} orders, which is the limit; use fewer --readers or --writers"
            ))
        })?;
        let Counts { orders: total, stale } = orders.counts();
        let describe =
            |order: Vec<Move>| Vec::from_iter(order.iter().map(|step| notation(&params, *step))).join(" ");
        if self.json {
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
        if let Some(first) = orders.stale().next().filter(|_| params.readers.max(params.writers) <= MAX_APPS)
        {
            writeln!(out, "Replay the first: faultscope run '{}'", run_spec(&params, faults, &first))?;
        }
        Ok(())
    }
}

/// Parses a number of nodes. One that is too large to represent has too many orders as well.
fn parse_count(text: &str) -> Result<u16, &'static str> {
    if text.is_empty() || !text.bytes().all(|byte| byte.is_ascii_digit()) {
        return Err("expected a whole number, such as 2");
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
