//! Protocol rules that a run can disable individually, to show why each is needed.

/// A bit set of disabled rules, indexed by position in the protocol's rule list.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct DisabledRules(pub u64);

impl DisabledRules {
    /// Returns whether the rule at this index is enabled.
    pub const fn is_enabled(self, index: u8) -> bool {
        self.0 >> index & 1 == 0
    }

    /// Returns the set for an embedded protocol, whose rules are numbered after the `outer` ones.
    pub const fn for_inner(self, outer: &[&str]) -> Self {
        Self(self.0 >> outer.len())
    }
}

/// The rules that a note cites, most relevant first. Create it with [`cite!`](crate::cite).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CitedRules(&'static [&'static str]);

impl CitedRules {
    /// No rule.
    pub const NONE: Self = Self(&[]);

    #[doc(hidden)]
    pub const fn unchecked(ids: &'static [&'static str]) -> Self {
        Self(ids)
    }

    /// Returns the rules' ids.
    pub const fn ids(self) -> &'static [&'static str] {
        self.0
    }
}

/// Creates [`CitedRules`] from values of an enum that [`rules!`](crate::rules!) declared.
///
/// ```
/// faultscope_core::rules! { switchable { Retry = "retry", } descriptive {} }
/// let cited = faultscope_core::cite![Rule::Retry];
/// assert_eq!(cited.ids(), ["retry"]);
/// ```
///
/// A misspelt rule does not compile, and neither does a string:
///
/// ```compile_fail,E0599
/// faultscope_core::rules! { switchable { Retry = "retry", } descriptive {} }
/// let cited = faultscope_core::cite![Rule::Rerty];
/// ```
///
/// ```compile_fail,E0599
/// let cited = faultscope_core::cite!["retry"];
/// ```
#[macro_export]
macro_rules! cite {
    ($($rule:expr),+ $(,)?) => {
        const { $crate::CitedRules::unchecked(const { &[$($rule.id()),+] }) }
    };
}

/// Concatenates the rule ids of a protocol and of the protocol it embeds. The const parameter is the total
/// length.
pub const fn concat_rule_ids<const ALL: usize>(
    outer: &[&'static str],
    inner: &[&'static str],
) -> [&'static str; ALL] {
    assert!(outer.len() + inner.len() == ALL && ALL <= 64);
    let mut ids = [""; ALL];
    let mut index = 0;
    while index < ALL {
        ids[index] = if index < outer.len() { outer[index] } else { inner[index - outer.len()] };
        index += 1;
    }
    ids
}

/// Declares a protocol's `Rule` enum. The first group lists rules that can be disabled, and the second lists
/// rules that only label an event. Notes [`cite!`] rules, and the lab's catalogue describes them.
#[macro_export]
macro_rules! rules {
    (
        $(#[$attr:meta])*
        switchable { $($rule:ident = $id:literal,)* }
        descriptive { $($event:ident = $event_id:literal,)* }
    ) => {
        $(#[$attr])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        #[allow(missing_docs, reason = "the lab describes each rule and cites its source")]
        pub enum Rule { $($rule,)* $($event,)* }

        impl Rule {
            /// The ids of the rules that a run can disable, in index order.
            pub const SWITCHABLE: &'static [&'static str] = &[$($id,)*];
            /// The ids of all rules, in index order.
            pub const ALL: &'static [&'static str] = &[$($id,)* $($event_id,)*];

            /// Returns the id that names the rule in links, traces and the lab's catalogue.
            pub const fn id(self) -> &'static str {
                Self::ALL[self as usize]
            }
        }

        const _: () = assert!(Rule::SWITCHABLE.len() <= 64);
    };
}
