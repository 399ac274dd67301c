//! Reads histories of register and key-value operations, and checks them for linearizability (Herlihy and
//! Wing 1990).
//!
//! [`read()`] accepts Jepsen's EDN, JSON and text logs, and Faultscope's JSON Lines. [`check()`] decides a
//! complete history and explains a violation. [`Reader`] and [`Checker`] do the same work incrementally.
//! A [`Reader`] also accepts the runs of Maelstrom's other workloads, and Jepsen's sets and counters,
//! which [`stored`] judges.
//!
//! Because the history is complete, the checker searches depth-first and stops at the first order that works. The labs'
//! monitors use another checker, in `faultscope_sim`, which judges each response as it arrives. To explain a monitor's
//! violation, the run is replayed, and the operations that its `HistorySource` reports are checked here.
//!
//! ```
//! use faultscope_history::{DEFAULT_BUDGET, Value, Verdict, check, read};
//!
//! let history = read(
//!     "{:process 0, :type :invoke, :f :write, :value 1}
//!      {:process 0, :type :ok, :f :write, :value 1}
//!      {:process 1, :type :invoke, :f :read}
//!      {:process 1, :type :ok, :f :read, :value nil}",
//! )?;
//! let Verdict::NotLinearizable(violation) = check(&history, DEFAULT_BUDGET) else { panic!() };
//! assert_eq!(violation.operation, Some(1));
//! assert_eq!(violation.possible_values, [Value::Integer(1)]);
//! # Ok::<(), faultscope_history::ReadError>(())
//! ```

mod assumption;
mod check;
mod error;
mod gzip;
mod model;
mod read;
pub mod stored;
pub mod workload;

pub use assumption::Assumption;
pub use check::{Checker, DEFAULT_BUDGET, Verdict, Violation, check};
pub use error::{ReadError, ReadErrorKind};
pub use faultscope_serializability as isolation;
pub use gzip::decompress;
pub use model::{Call, CompletionStatus, Event, History, Operation, Value};
pub use read::{Contents, Reader, is_history, read};
