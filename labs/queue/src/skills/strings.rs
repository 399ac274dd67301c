//! The strings of `queue.i18n`.

include!(concat!(env!("OUT_DIR"), "/queue/queue.rs"));
