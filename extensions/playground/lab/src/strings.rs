//! Localised strings generated from `playground.i18n`.

use faultscope_history::workload::transactions::Model;

use super::protocol::{self, Note, Operation, RaftPart};

include!(concat!(env!("OUT_DIR"), "/playground.rs"));
