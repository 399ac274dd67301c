//! Localised strings generated from `jobs.i18n`.

use faultscope_protocol::queue::jobs::{Command, Message, Note, Reply};

include!(concat!(env!("OUT_DIR"), "/queue/jobs/jobs.rs"));
