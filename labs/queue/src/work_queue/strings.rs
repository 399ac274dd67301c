//! Localised strings generated from `work_queue.i18n`.

use faultscope_protocol::queue::work_queue::{self as protocol, Command, Message, Note, Params, Reply};

include!(concat!(env!("OUT_DIR"), "/work_queue/work_queue.rs"));
