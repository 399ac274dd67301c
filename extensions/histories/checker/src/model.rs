//! Histories, their operations and values.

use std::fmt;

/// A key, a process name, or the content of a register.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Value {
    /// No value.
    #[default]
    Nil,
    /// An integer.
    Integer(i64),
    /// A string.
    Text(String),
    /// A vector or list.
    List(Vec<Self>),
    /// Anything else, such as a keyword or a tagged value, in a printed form that is the same for equal values.
    Other(String),
    /// A map or object, sorted by key.
    Map(Vec<(Self, Self)>),
    /// A set, in ascending order.
    Set(Vec<Self>),
}

impl Value {
    pub(crate) fn map(mut entries: Vec<(Self, Self)>) -> Self {
        faultscope_core::collections::sort(&mut entries);
        Self::Map(entries)
    }

    pub(crate) const fn integer(&self) -> Option<i64> {
        if let Self::Integer(number) = self { Some(*number) } else { None }
    }

    /// Returns the text of a keyword, symbol or string.
    pub(crate) fn name(&self) -> Option<&str> {
        match self {
            Self::Text(name) | Self::Other(name) => Some(name.strip_prefix(':').unwrap_or(name)),
            _ => None,
        }
    }

    /// Returns the items of a list. As in Clojure, and in the JSON that Go writes, `nil` is an empty one.
    pub(crate) fn items(&self) -> Option<&[Self]> {
        match self {
            Self::Nil => Some(&[]),
            Self::List(items) => Some(items),
            _ => None,
        }
    }

    /// Returns the elements of a set, which may be written as a list.
    pub(crate) fn elements(&self) -> Option<&[Self]> {
        if let Self::Set(elements) = self { Some(elements) } else { self.items() }
    }

    /// Returns the items of a list of two.
    pub(crate) fn pair(&self) -> Option<(&Self, &Self)> {
        if let [first, second] = self.items()? { Some((first, second)) } else { None }
    }
}

impl fmt::Display for Value {
    /// Formats the value in EDN notation.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let join = |items: &[Self]| items.iter().map(Self::to_string).collect::<Vec<_>>().join(" ");
        match self {
            Self::Nil => f.write_str("nil"),
            Self::Integer(number) => write!(f, "{number}"),
            Self::Text(text) => write!(f, "{text:?}"),
            Self::List(items) => write!(f, "[{}]", join(items)),
            Self::Set(elements) => write!(f, "#{{{}}}", join(elements)),
            Self::Other(printed) => f.write_str(printed),
            Self::Map(entries) => {
                let entries: Vec<_> = entries.iter().map(|(key, value)| format!("{key} {value}")).collect();
                write!(f, "{{{}}}", entries.join(", "))
            }
        }
    }
}

/// The effect of an operation on its key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Call {
    /// Returns this value, which is meaningful only if the outcome is [`CompletionStatus::Ok`].
    Read(Value),
    /// Sets the value.
    Write(Value),
    /// Sets the value to `to`, provided that it is `from`.
    Cas {
        /// The expected value.
        from: Value,
        /// The new value.
        to: Value,
    },
    /// A compare-and-set that changed nothing because the register did not hold this value. Unlike Jepsen's
    /// `:fail`, it counts as an observation.
    Mismatch(Value),
    /// Appends to a string. All other values of the key must be [`Value::Text`].
    Append(String),
}

/// The completion status of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum CompletionStatus {
    /// It took effect between its invocation and its completion.
    Ok,
    /// It had no effect and observed nothing.
    Failed,
    /// It may take effect at any time after its invocation, even after its completion, or never.
    Unknown,
}

impl CompletionStatus {
    /// Returns the `type` of the completion in Jepsen.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Ok => "ok",
            Self::Failed => "fail",
            Self::Unknown => "info",
        }
    }
}

/// An invocation or a completion.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Event {
    /// The position in real-time order: unique within the history, from 1 to `u32::MAX - 1`.
    pub order: u32,
    /// The line number in the file, or the step number in the run.
    pub location: u64,
}

/// One operation of one process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operation {
    /// The name of the process.
    pub process: String,
    /// The key, which is [`Value::Nil`] in a history of one register.
    pub key: Value,
    /// The function and its arguments or result.
    pub call: Call,
    /// The completion status.
    pub outcome: CompletionStatus,
    /// The invocation.
    pub invoked: Event,
    /// The completion. Without one, the outcome is [`CompletionStatus::Unknown`].
    pub completed: Option<Event>,
}

/// A history of operations on independent keys.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct History {
    /// The operations, in order of invocation.
    pub operations: Vec<Operation>,
    /// The value of every key before its first write.
    pub initial: Value,
}

impl History {
    /// Returns the indices of each key's operations. Keys are in order of first use.
    pub fn operations_by_key(&self) -> Vec<Vec<usize>> {
        let mut numbers = std::collections::BTreeMap::new();
        let mut groups: Vec<Vec<usize>> = Vec::new();
        for (index, operation) in self.operations.iter().enumerate() {
            let number = *numbers.entry(&operation.key).or_insert(groups.len());
            if number == groups.len() {
                groups.push(Vec::new());
            }
            groups[number].push(index);
        }
        groups
    }

    /// Counts the operations with this outcome.
    pub fn count(&self, outcome: CompletionStatus) -> usize {
        self.operations.iter().filter(|operation| operation.outcome == outcome).count()
    }
}
