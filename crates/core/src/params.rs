//! The declaration of a protocol's parameters.

/// Declares a protocol's parameters, each with its default.
///
/// The struct also gets the field `without`, its [`DisabledRules`](crate::DisabledRules), the constant `DEFAULT` and
/// an implementation of [`Default`]. After `for`, name the enum that [`rules!`](crate::rules!) declared to get the
/// method `is_enabled`.
///
/// ```
/// faultscope_core::rules! { switchable { Retry = "retry", } descriptive {} }
/// faultscope_core::params! {
///     /// Parameters shared by all nodes of a run.
///     pub struct Params for Rule {
///         /// The client's retry timeout, in microseconds.
///         retry_us: u64 = 200_000,
///     }
/// }
/// assert_eq!(Params::DEFAULT.retry_us, 200_000);
/// assert!(Params::default().is_enabled(Rule::Retry));
/// ```
///
/// Fields whose defaults are not constant, such as an `Arc`, follow in a block `non_const { … }`. `DEFAULT` then has
/// only the other fields, and the type `ConstDefaults`.
#[macro_export]
macro_rules! params {
    (
        $(#[$attr:meta])*
        $vis:vis struct $name:ident $(for $rule:ty)? {
            $($(#[$field_attr:meta])* $field:ident: $type:ty = $default:expr,)*
        }
    ) => {
        $crate::params! {
            @common $(#[$attr])* $vis $name [$($rule)?] $($(#[$field_attr])* $field: $type = $default,)*
        }

        impl $name {
            /// The default parameters, from which the lab's settings take their defaults.
            $vis const DEFAULT: Self = Self { without: $crate::DisabledRules(0), $($field: $default,)* };
        }
    };
    (
        $(#[$attr:meta])*
        $vis:vis struct $name:ident $(for $rule:ty)? {
            $($(#[$field_attr:meta])* $field:ident: $type:ty = $default:expr,)*
        }
        non_const { $($others:tt)+ }
    ) => {
        $crate::params! {
            @common $(#[$attr])* $vis $name [$($rule)?] $($(#[$field_attr])* $field: $type = $default,)* $($others)+
        }

        #[doc = concat!("The defaults of [`", stringify!($name), "`] that are constant.")]
        #[derive(Clone, Copy, Debug)]
        $vis struct ConstDefaults {
            $(
                #[doc = concat!("The default of `", stringify!($field), "`.")]
                $vis $field: $type,
            )*
        }

        impl $name {
            /// The constant defaults, from which the lab's settings take theirs.
            $vis const DEFAULT: ConstDefaults = ConstDefaults { $($field: $default,)* };
        }
    };
    (
        @common $(#[$attr:meta])* $vis:vis $name:ident [$($rule:ty)?]
        $($(#[$field_attr:meta])* $field:ident: $type:ty = $default:expr,)*
    ) => {
        #[derive(Clone, Debug, PartialEq, Eq, Hash)]
        $(#[$attr])*
        $vis struct $name {
            /// The disabled rules.
            $vis without: $crate::DisabledRules,
            $($(#[$field_attr])* $vis $field: $type,)*
        }

        impl Default for $name {
            fn default() -> Self {
                Self { without: $crate::DisabledRules(0), $($field: $default,)* }
            }
        }

        $(impl $name {
            /// Returns whether `rule` is enabled.
            $vis const fn is_enabled(&self, rule: $rule) -> bool {
                self.without.is_enabled(rule as u8)
            }
        })?
    };
}
