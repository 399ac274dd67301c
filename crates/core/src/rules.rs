//! Protocol rules that a run can disable individually, to show why each is needed.

use serde::Serialize;

/// A bit set of disabled rules, indexed by position in the protocol's rule list.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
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
/// rules that only label an event. Notes refer to a rule by its id, and the lab supplies its description.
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
        }

        const _: () = assert!(Rule::SWITCHABLE.len() <= 64);
    };
}
