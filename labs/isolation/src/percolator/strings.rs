//! Localised strings generated from `percolator.i18n`.

use faultscope_protocol::isolation::percolator::{
    Command, Ending, Message, Note, Params, Reply, Stage, TransactionStatus,
};

use super::query::row_key;

include!(concat!(env!("OUT_DIR"), "/percolator/percolator.rs"));
