//! Tests of replicated data types.

mod baseball;
mod examples;
mod histories;
mod network;
mod specification;

use faultscope_core::DisabledRules;
use faultscope_protocol::crdt::{Command, DataType, Params, Rule};

fn params(data_type: DataType) -> Params {
    Params { is_automatic: false, ..Params::new(data_type) }
}

fn without(rule: Rule, data_type: DataType) -> Params {
    Params { without: DisabledRules(1 << rule as u8), ..params(data_type) }
}

const fn insert(index: u8, character: char) -> Command {
    Command::Insert { index, character }
}
