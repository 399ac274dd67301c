//! Tests of the isolation lab.

mod checker;
mod monitors;
mod oracle;
mod percolator;
mod schedules;
mod view;
