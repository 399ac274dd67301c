//! The texts of the questions, compiled from `mapreduce.i18n`.

include!(concat!(env!("OUT_DIR"), "/mapreduce/mapreduce.rs"));
