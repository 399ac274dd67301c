//! Derive macros for a protocol's messages, timers, commands, replies and notes.
//!
//! `faultscope-core` re-exports each macro beside the trait that it implements. The generated methods are plain
//! `match` expressions.

mod expand;
mod shape;
#[cfg(test)]
mod tests;

use proc_macro::TokenStream;

use crate::expand::Trait;

/// Implements `Message`. Each variant of an enum, or a struct, may have a `#[message(…)]` attribute:
///
/// | Option | Meaning | Default |
/// |---|---|---|
/// | `name = "HELLO"` | The name, which must equal the one that serde writes | `RequestVote` for `RequestVote` |
/// | `reply` | The message is a response to another | It is not |
///
/// An option can be [computed](derive@Note#computed-options): `reply = *is_reply`.
#[proc_macro_derive(Message, attributes(message))]
pub fn derive_message(input: TokenStream) -> TokenStream {
    derive(Trait::Message, input)
}

/// Implements `Timer`. Each variant of an enum, or a struct, may have a `#[timer(…)]` attribute:
///
/// | Option | Meaning | Default |
/// |---|---|---|
/// | `name = "election timeout"` | The name | `next request` for `NextRequest` |
///
/// The name can be [computed](derive@Note#computed-options): `name = _0.name()`.
#[proc_macro_derive(Timer, attributes(timer))]
pub fn derive_timer(input: TokenStream) -> TokenStream {
    derive(Trait::Timer, input)
}

/// Implements `Command`. Each variant of an enum, or a struct, may have a `#[command(…)]` attribute:
///
/// | Option | Meaning | Default |
/// |---|---|---|
/// | `name = "scenario"` | The name | `add-server` for `AddServer` |
///
/// The name can be [computed](derive@Note#computed-options): `name = action_name(_0)`.
#[proc_macro_derive(Command, attributes(command))]
pub fn derive_command(input: TokenStream) -> TokenStream {
    derive(Trait::Command, input)
}

/// Implements `Reply`. Each variant of an enum, or a struct, must state its outcome in a `#[reply(…)]` attribute.
/// There is no default, because a wrong outcome would mislead the checkers of histories.
///
/// | Option | Meaning |
/// |---|---|
/// | `ok` | The command took effect |
/// | `fail` | The command did not take effect and never will |
/// | `info` | The command may take effect at any later time, or never |
/// | `outcome = status_outcome(*status)` | The `Outcome` is [computed](derive@Note#computed-options) |
#[proc_macro_derive(Reply, attributes(reply))]
pub fn derive_reply(input: TokenStream) -> TokenStream {
    derive(Trait::Reply, input)
}

/// Implements `Note`. Each variant of an enum, or a struct, may have a `#[note(…)]` attribute:
///
/// | Option | Meaning | Default |
/// |---|---|---|
/// | `name = "voted YES"` | The name | `became leader` for `BecameLeader` |
/// | `names = ["sent", "received"]` | Every result of a computed `name`, as an array or a `Vec` | The string literals in `name` |
/// | `cites(StepTimeout, LogDecision)` | The variants of the `Rule` in scope that applied, most relevant first | None |
/// | `decision` | The note records a final decision | It does not |
/// | `unhashed` | The note is excluded from the run's fingerprint | It is included |
///
/// # Computed options
///
/// Every option also has the form `option = expression`. The expression sees the variant's fields as references, and
/// unnamed fields as `_0`, `_1` and so on. It has the return type of the trait's method. Put anything longer than a
/// condition in a function: `#[note(decision = *is_primary, cites = refusal_rules(*refusal))]`.
#[proc_macro_derive(Note, attributes(note))]
pub fn derive_note(input: TokenStream) -> TokenStream {
    derive(Trait::Note, input)
}

/// Implements `Shaped` for the type of a field of a message, note, command or reply. It follows serde's `rename_all` on an
/// enum, `rename` and `untagged` on a variant, and `skip` on a field, but no other attribute.
#[proc_macro_derive(Shaped)]
pub fn derive_shaped(input: TokenStream) -> TokenStream {
    let input: syn::DeriveInput = syn::parse_macro_input!(input);
    let (name, shape) = (&input.ident, shape::one_of(&shape::cases(&input)));
    let output = quote::quote! {
        #[automatically_derived]
        impl ::faultscope_core::Shaped for #name {
            const SHAPE: ::faultscope_core::Shape = #shape;
        }
    };
    output.into()
}

/// Implements `Shaped`, and `serde::Serialize` by writing the value's `Display` text as a string.
#[proc_macro_derive(SerializeDisplay)]
pub fn derive_serialize_display(input: TokenStream) -> TokenStream {
    let syn::DeriveInput { ident, generics, .. } = syn::parse_macro_input!(input);
    let (parameters, arguments, bounds) = generics.split_for_impl();
    let output = quote::quote! {
        #[automatically_derived]
        impl #parameters ::serde::Serialize for #ident #arguments #bounds {
            fn serialize<S: ::serde::Serializer>(&self, serializer: S) -> ::core::result::Result<S::Ok, S::Error> {
                serializer.collect_str(self)
            }
        }

        #[automatically_derived]
        impl #parameters ::faultscope_core::Shaped for #ident #arguments #bounds {
            const SHAPE: ::faultscope_core::Shape = ::faultscope_core::Shape::Text;
        }
    };
    output.into()
}

fn derive(target: Trait, input: TokenStream) -> TokenStream {
    let output = syn::parse(input).and_then(|input| expand::implement(target, &input));
    output.unwrap_or_else(syn::Error::into_compile_error).into()
}
