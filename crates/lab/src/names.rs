//! The names that a lab's catalogue generates, and the mistakes that they turn into compile errors.
//!
//! The examples use this catalogue, whose format `faultscope_i18n` describes:
//!
//! ```text
#![doc = include_str!("names.i18n")]
//! ```
//!
//! It defines a property id, a struct for the evidence, a key for each of its values, and a struct for the stall reason:
//!
//! ```
//! faultscope_core::rules! { switchable { Retry = "retry", } descriptive {} }
//! include!(concat!(env!("OUT_DIR"), "/names.rs"));
//! # use faultscope_sim::{Observation, PropertyId};
//! # fn main() {
//! let claims: &[PropertyId] = &[property::MONEY_CONSERVED];
//! Observation::violated(evidence::MoneyConserved { sum: &90, initial: &100 });
//! assert_eq!(evidence::money_conserved::SUM.property(), claims[0]);
//! let reason = stall::NodeDown { node: &"n1" }.reason();
//! assert_eq!(reason.describe(faultscope_lab::i18n::Lang::En), "n1 is down");
//! # }
//! ```
//!
//! A property id cannot be misspelt or given as a string:
//!
//! ```compile_fail,E0425
//! # faultscope_core::rules! { switchable { Retry = "retry", } descriptive {} }
//! # include!(concat!(env!("OUT_DIR"), "/names.rs"));
//! # use faultscope_sim::{Observation, PropertyId};
//! # fn main() {
//! let claims: &[PropertyId] = &[property::MONEY_CONSERVD];
//! # }
//! ```
//!
//! ```compile_fail,E0308
//! # faultscope_core::rules! { switchable { Retry = "retry", } descriptive {} }
//! # include!(concat!(env!("OUT_DIR"), "/names.rs"));
//! # use faultscope_sim::{Observation, PropertyId};
//! # fn main() {
//! let claims: &[PropertyId] = &["money-conserved"];
//! # }
//! ```
//!
//! Evidence cannot have a misspelt key, lack one, or be a list of strings:
//!
//! ```compile_fail,E0560
//! # faultscope_core::rules! { switchable { Retry = "retry", } descriptive {} }
//! # include!(concat!(env!("OUT_DIR"), "/names.rs"));
//! # use faultscope_sim::{Observation, PropertyId};
//! # fn main() {
//! Observation::violated(evidence::MoneyConserved { sum: &90, intial: &100 });
//! # }
//! ```
//!
//! ```compile_fail,E0063
//! # faultscope_core::rules! { switchable { Retry = "retry", } descriptive {} }
//! # include!(concat!(env!("OUT_DIR"), "/names.rs"));
//! # use faultscope_sim::{Observation, PropertyId};
//! # fn main() {
//! Observation::violated(evidence::MoneyConserved { sum: &90 });
//! # }
//! ```
//!
//! ```compile_fail,E0308
//! # faultscope_core::rules! { switchable { Retry = "retry", } descriptive {} }
//! # include!(concat!(env!("OUT_DIR"), "/names.rs"));
//! # use faultscope_sim::{Observation, PropertyId};
//! # fn main() {
//! Observation::Violated(vec![("sum", 90.to_string()), ("initial", 100.to_string())]);
//! # }
//! ```
//!
//! Every rule of the protocol needs a `rule` block, and every `rule` block needs a rule:
//!
//! ```compile_fail,E0080
//! faultscope_core::rules! { switchable { Retry = "retry", Fence = "fence", } descriptive {} }
//! include!(concat!(env!("OUT_DIR"), "/names.rs"));
//! # fn main() {}
//! ```
//!
//! ```compile_fail,E0080
//! faultscope_core::rules! { switchable {  } descriptive {} }
//! include!(concat!(env!("OUT_DIR"), "/names.rs"));
//! # fn main() {}
//! ```

/// Returns the first of `ids` that is in none of `lists`. Generated code calls it at compile time.
pub const fn first_unlisted(ids: &[&'static str], lists: &[&[&str]]) -> Option<&'static str> {
    let mut rest = ids;
    while let [id, tail @ ..] = rest {
        if !is_listed(id, lists) {
            return Some(id);
        }
        rest = tail;
    }
    None
}

const fn is_listed(id: &str, mut lists: &[&[&str]]) -> bool {
    while let &[mut list, ref other_lists @ ..] = lists {
        while let [known, tail @ ..] = list {
            if are_equal(id.as_bytes(), known.as_bytes()) {
                return true;
            }
            list = tail;
        }
        lists = other_lists;
    }
    false
}

/// Compares bytes in a constant, where `==` is not available.
const fn are_equal(left: &[u8], right: &[u8]) -> bool {
    match (left, right) {
        ([first, left @ ..], [second, right @ ..]) => *first == *second && are_equal(left, right),
        _ => left.is_empty() && right.is_empty(),
    }
}
