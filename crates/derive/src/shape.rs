//! Generates the `Shape` of a type from its fields and its `serde` attributes.

use proc_macro2::TokenStream;
use quote::{ToTokens, quote};
use syn::{Attribute, Data, DeriveInput, Fields};

/// Returns the expression for the shape of each variant of an enum, or for that of a struct.
pub(crate) fn cases(input: &DeriveInput) -> Vec<TokenStream> {
    match &input.data {
        Data::Struct(data) => vec![of_fields(&data.fields)],
        Data::Enum(data) => data.variants.iter().map(|variant| of_variant(variant, &input.attrs)).collect(),
        Data::Union(_) => Vec::new(),
    }
}

/// Returns the expression for a shape that is any of these [`cases`].
pub(crate) fn one_of(cases: &[TokenStream]) -> TokenStream {
    quote!({
        #[allow(unused_imports)]
        use ::faultscope_core::Shaped as _;
        ::faultscope_core::Shape::OneOf(&[#(#cases),*])
    })
}

/// Returns the words of a name such as `AddServer` in lower case, with a separator between them.
pub(crate) fn separate_words(name: &str, separator: char) -> String {
    let mut words = String::new();
    for letter in name.chars() {
        if letter.is_uppercase() && !words.is_empty() {
            words.push(separator);
        }
        words.extend(letter.to_lowercase());
    }
    words
}

/// Returns the value of a `serde` option, which is empty for a flag.
fn serde_option(attributes: &[Attribute], name: &str) -> Option<String> {
    attributes.iter().filter(|attribute| attribute.path().is_ident("serde")).find_map(|attribute| {
        let text = attribute.meta.to_token_stream().to_string();
        let mut options =
            text.split(['(', ',', ')']).map(|option| option.split_once('=').unwrap_or((option, "")));
        options.find(|(key, _)| key.trim() == name).map(|(_, value)| value.trim().replace('"', ""))
    })
}

fn of_variant(variant: &syn::Variant, enum_attributes: &[Attribute]) -> TokenStream {
    let (name, content) = (variant.ident.to_string(), of_fields(&variant.fields));
    let tag = match serde_option(enum_attributes, "rename_all").as_deref() {
        None => name,
        Some("lowercase") => name.to_lowercase(),
        Some("UPPERCASE") => name.to_uppercase(),
        Some("snake_case") => separate_words(&name, '_'),
        Some("kebab-case") => separate_words(&name, '-'),
        Some(_) => return quote!(::faultscope_core::Shape::Unknown),
    };
    let tag = serde_option(&variant.attrs, "rename").unwrap_or(tag);
    match variant.fields {
        _ if serde_option(&variant.attrs, "untagged").is_some() => content,
        Fields::Unit => quote!(::faultscope_core::Shape::Word(#tag)),
        _ => quote!(::faultscope_core::Shape::Fields(&[(#tag, #content)])),
    }
}

fn of_fields(fields: &Fields) -> TokenStream {
    let mut entries = Vec::new();
    for (index, syn::Field { attrs, ident, ty, .. }) in fields.iter().enumerate() {
        let shape = match serde_option(attrs, "serialize_with") {
            Some(_) => quote!(::faultscope_core::Shape::Unknown),
            None => quote!(<::faultscope_core::ShapeOf<#ty>>::SHAPE),
        };
        if ident.is_none() && fields.len() == 1 {
            return shape;
        }
        if serde_option(attrs, "skip").is_none() {
            let key = ident.as_ref().map_or_else(|| index.to_string(), ToString::to_string);
            entries.push(quote!((#key, #shape)));
        }
    }
    quote!(::faultscope_core::Shape::Fields(&[#(#entries),*]))
}
