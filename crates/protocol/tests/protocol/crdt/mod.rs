//! Tests of replicated data types.

mod baseball;
mod examples;
mod histories;
mod network;
mod specification;

use faultscope_protocol::crdt::{Command, DataType, Params, Rule};

use crate::test_cluster::disable;

fn params(data_type: DataType) -> Params {
    Params { is_automatic: false, ..Params::new(data_type) }
}

fn without(rule: Rule, data_type: DataType) -> Params {
    Params { without: disable!(rule), ..params(data_type) }
}

const fn insert(index: u8, character: char) -> Command {
    Command::Insert { index, character }
}
