//! The arguments of `faultscope history`.

use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use faultscope_history::stored::model_named;
use faultscope_history::workload::transactions::Model;

use crate::arguments::{LangArg, RunSelection, ThemeArg, parse_duration};

#[derive(Debug, Args)]
#[command(mut_arg("lab", |arg| arg.value_name("FILE").help(
    "History in EDN, JSON or Jepsen's text formats ('-' for stdin), or a test's directory; with --run, a lab name, run spec or URL"
)))]
pub(crate) struct HistoryArgs {
    #[command(flatten)]
    pub(crate) selection: RunSelection,
    /// Value with which every key starts, e.g. 0 or '"text"' (default: nil).
    #[arg(long, value_name = "VALUE", conflicts_with = "run", allow_negative_numbers = true)]
    pub(crate) initial: Option<String>,
    /// Model for transactions (default: the one in jepsen.log, or read-committed).
    #[arg(long, alias = "consistency-models", value_name = "MODEL", conflicts_with = "run", value_parser = model_parser())]
    pub(crate) consistency_model: Option<Model>,
    /// Whose rules apply to a history of `add` and `read`: Maelstrom's, or Jepsen's for `set` and `counter` (default: detected).
    #[arg(long, conflicts_with = "run", value_parser = ["g-set", "set", "g-counter", "pn-counter", "counter"])]
    pub(crate) workload: Option<String>,
    /// Simulate a run and check the history of its clients.
    #[arg(long)]
    pub(crate) run: bool,
    /// Random seed for the run.
    #[arg(long)]
    pub(crate) seed: Option<u64>,
    /// Virtual time to stop at, e.g. 10s, 500ms, 20us (default: 10s, or 1s after the last action).
    #[arg(long, value_name = "TIME", value_parser = parse_duration)]
    pub(crate) until: Option<u64>,
    /// Work after which the history is undecided, in millions of operations examined.
    #[arg(long, value_name = "MILLIONS", default_value_t = faultscope_history::DEFAULT_BUDGET / 1_000_000)]
    pub(crate) budget: u64,
    /// Also draw the operations around the violation, or the first ones, in this file.
    #[arg(long, value_name = "FILE")]
    pub(crate) svg: Option<String>,
    /// Colour theme for the picture.
    #[arg(long, value_enum, default_value_t = ThemeArg::Light)]
    pub(crate) theme: ThemeArg,
    /// Output JSON.
    #[arg(long)]
    pub(crate) json: bool,
    /// Output language.
    #[arg(long, value_enum, default_value_t = LangArg::En)]
    pub(crate) lang: LangArg,
}

fn model_parser() -> impl TypedValueParser<Value = Model> {
    PossibleValuesParser::new(Model::ALL.map(Model::id)).try_map(|id| model_named(&id).ok_or("unknown model"))
}
