//! Localised strings generated from `mapreduce.i18n`.

use faultscope_protocol::mapreduce::{
    self as protocol, BlockId, Command, Message, Note, OutputDestination, Params, Reply, part_name,
};

include!(concat!(env!("OUT_DIR"), "/mapreduce.rs"));

/// Returns the identifier of an input block, for use in templates.
const fn text(split: u16) -> BlockId {
    BlockId::Text(split)
}
