//! Reads the options of each variant, and generates one `match` for each method of the trait.

use proc_macro2::{Span, TokenStream, TokenTree};
use quote::{ToTokens, format_ident, quote};
use syn::meta::ParseNestedMeta;
use syn::{Attribute, Data, DeriveInput, Error, Fields, Ident, Member, Result, Token};

use crate::shape;

/// A trait of `faultscope-core` that can be derived.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Trait {
    Message,
    Timer,
    Command,
    Reply,
    Note,
}

impl Trait {
    fn methods(self) -> &'static [Method] {
        match self {
            Self::Message => &[Method::Name, Method::IsReply],
            Self::Timer | Self::Command => &[Method::Name],
            Self::Reply => &[Method::Outcome],
            Self::Note => {
                &[Method::Name, Method::Names, Method::Rules, Method::IsDecision, Method::IsUnhashed]
            }
        }
    }

    fn attribute(self) -> String {
        format!("{self:?}").to_lowercase()
    }

    fn default_name(self, variant: &Ident) -> String {
        let separator = match self {
            Self::Message => return variant.to_string(),
            Self::Command => '-',
            Self::Timer | Self::Reply | Self::Note => ' ',
        };
        shape::separate_words(&variant.to_string(), separator)
    }
}

/// A method of one of the traits.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Method {
    Name,
    Names,
    IsReply,
    Outcome,
    Rules,
    IsDecision,
    IsUnhashed,
}

impl Method {
    /// Returns the options that set the method's result.
    fn options(self) -> &'static [&'static str] {
        match self {
            Self::Name => &["name"],
            Self::Names => &["names"],
            Self::IsReply => &["reply"],
            Self::Outcome => &["ok", "fail", "info", "outcome"],
            Self::Rules => &["cites"],
            Self::IsDecision => &["decision"],
            Self::IsUnhashed => &["unhashed"],
        }
    }

    fn signature(self) -> TokenStream {
        match self {
            Self::Name => quote!(fn name(&self) -> &'static str),
            Self::Names => quote!(fn names() -> ::std::vec::Vec<&'static str>),
            Self::IsReply => quote!(fn is_reply(&self) -> bool),
            Self::Outcome => quote!(fn outcome(&self) -> ::faultscope_core::Outcome),
            Self::Rules => quote!(fn rules(&self) -> ::faultscope_core::CitedRules),
            Self::IsDecision => quote!(fn is_decision(&self) -> bool),
            Self::IsUnhashed => quote!(fn is_unhashed(&self) -> bool),
        }
    }
}

/// A variant of the enum, or the struct.
struct Variant<'a> {
    path: TokenStream,
    ident: &'a Ident,
    fields: &'a Fields,
    /// The results that the variant's options set.
    results: Vec<(Method, TokenStream)>,
}

impl<'a> Variant<'a> {
    fn parse(
        target: Trait,
        path: TokenStream,
        ident: &'a Ident,
        fields: &'a Fields,
        attributes: &[Attribute],
    ) -> Result<Self> {
        fields.iter().try_for_each(|field| reject_misplaced(target, &field.attrs))?;
        let mut results = Vec::new();
        for attribute in attributes.iter().filter(|found| found.path().is_ident(&target.attribute())) {
            attribute.parse_nested_meta(|meta| {
                let option = meta.path.to_token_stream().to_string();
                let mut methods = target.methods().iter().copied();
                let Some(method) = methods.find(|method| method.options().contains(&&*option)) else {
                    let known: Vec<_> = target.methods().iter().map(|method| method.options()).collect();
                    let known = known.concat().join("`, `");
                    return Err(meta.error(format!("unknown option `{option}`: expected one of `{known}`")));
                };
                if results.iter().any(|(earlier, _)| *earlier == method) {
                    return Err(meta.error(format!("`{option}` conflicts with an earlier option: keep one")));
                }
                results.push((method, parse_result(&option, &meta)?));
                Ok(())
            })?;
        }
        Ok(Self { path, ident, fields, results })
    }

    /// Returns the expression that an option gives for `method`, if any.
    fn result(&self, method: Method) -> Option<&TokenStream> {
        self.results.iter().find(|(found, _)| *found == method).map(|(_, result)| result)
    }

    /// Adds to the variant's shape the names or outcomes by which a narrator selects it, if they are known.
    fn named_shape(&self, target: Trait, shape: TokenStream) -> TokenStream {
        let names = match (self.result(Method::Outcome), self.result(Method::Name)) {
            (Some(outcome), _) => ["Ok", "Fail", "Info"]
                .into_iter()
                .filter(|name| mentions(outcome.clone(), &Ident::new(name, Span::call_site())))
                .map(|name| name.to_lowercase().into_token_stream())
                .collect(),
            (None, Some(name)) => string_literals(self.result(Method::Names).unwrap_or(name).clone()),
            (None, None) => vec![target.default_name(self.ident).into_token_stream()],
        };
        if names.is_empty() {
            shape
        } else {
            quote!(::faultscope_core::Shape::Named(&[#(#names),*], &#shape))
        }
    }

    fn match_arm(&self, target: Trait, method: Method) -> Result<TokenStream> {
        let path = &self.path;
        if let Some(result) = self.result(method) {
            let bindings = self.fields.members().filter_map(|member| {
                let (label, name) = match member {
                    Member::Named(name) => (None, name),
                    Member::Unnamed(index) => (Some(quote!(#index:)), format_ident!("_{}", index.index)),
                };
                mentions(result.clone(), &name).then(|| quote!(#label ref #name))
            });
            return Ok(quote!(#path { #(#bindings,)* .. } => #result,));
        }
        let default = match method {
            Method::Name | Method::Names => target.default_name(self.ident).into_token_stream(),
            Method::Rules => quote!(::faultscope_core::CitedRules::NONE),
            Method::IsReply | Method::IsDecision | Method::IsUnhashed => quote!(false),
            Method::Outcome => {
                let message = "missing outcome: add `#[reply(ok)]`, `#[reply(fail)]` or `#[reply(info)]`";
                return Err(Error::new(self.ident.span(), message));
            }
        };
        Ok(quote!(#path { .. } => #default,))
    }
}

/// Generates the implementation of `target` for a struct or an enum.
pub(crate) fn implement(target: Trait, input: &DeriveInput) -> Result<TokenStream> {
    let variants = match &input.data {
        Data::Struct(data) => {
            vec![Variant::parse(target, quote!(Self), &input.ident, &data.fields, &input.attrs)?]
        }
        Data::Enum(data) => {
            reject_misplaced(target, &input.attrs)?;
            let variants = data.variants.iter().map(|syn::Variant { ident, fields, attrs, .. }| {
                Variant::parse(target, quote!(Self::#ident), ident, fields, attrs)
            });
            variants.collect::<Result<_>>()?
        }
        Data::Union(_) => return Err(Error::new(input.ident.span(), "expected an enum or a struct")),
    };
    let mut methods = TokenStream::new();
    if !matches!(target, Trait::Timer) {
        let cases = variants.iter().zip(shape::cases(input));
        let body =
            shape::one_of(&Vec::from_iter(cases.map(|(variant, case)| variant.named_shape(target, case))));
        methods.extend(quote!(const BODY: ::faultscope_core::Shape = #body;));
    }
    for &method in target.methods() {
        let signature = method.signature();
        if method == Method::Names {
            let names = all_names(target, &variants)?;
            methods.extend(quote!(#signature { #names }));
            continue;
        }
        let arms = variants.iter().map(|variant| variant.match_arm(target, method));
        let arms = arms.collect::<Result<TokenStream>>()?;
        methods.extend(quote!(#signature { match *self { #arms } }));
    }
    let (name, target) = (&input.ident, Ident::new(&format!("{target:?}"), Span::call_site()));
    let (parameters, arguments, bounds) = input.generics.split_for_impl();
    Ok(quote! {
        #[automatically_derived]
        impl #parameters ::faultscope_core::#target for #name #arguments #bounds { #methods }
    })
}

/// Generates an expression that lists the names of all variants.
fn all_names(target: Trait, variants: &[Variant<'_>]) -> Result<TokenStream> {
    let (mut names, mut lists) = (Vec::new(), Vec::new());
    for variant in variants {
        match (variant.result(Method::Names), variant.result(Method::Name).cloned().map(string_literals)) {
            (Some(list), _) => lists.push(list),
            (None, None) => names.push(target.default_name(variant.ident).into_token_stream()),
            (None, Some(literals)) if !literals.is_empty() => names.extend(literals),
            (None, Some(_)) => {
                return Err(Error::new(variant.ident.span(), "list what `name` can be: add `names = […]`"));
            }
        }
    }
    Ok(quote! {
        const NAMES: &[&str] = &[#(#names),*];
        [NAMES, #(#lists.as_slice()),*].concat()
    })
}

fn string_literals(expression: TokenStream) -> Vec<TokenStream> {
    let literals = expression.into_iter().flat_map(|token| match token {
        TokenTree::Literal(literal) if literal.to_string().starts_with('"') => vec![quote!(#literal)],
        TokenTree::Group(group) => string_literals(group.stream()),
        _ => Vec::new(),
    });
    literals.collect()
}

fn reject_misplaced(target: Trait, attributes: &[Attribute]) -> Result<()> {
    let name = target.attribute();
    match attributes.iter().find(|attribute| attribute.path().is_ident(&name)) {
        Some(found) => Err(Error::new_spanned(found, format!("move `#[{name}]` to a variant or a struct"))),
        None => Ok(()),
    }
}

/// Parses what follows the name of an option, and returns the expression that it stands for.
fn parse_result(option: &str, meta: &ParseNestedMeta<'_>) -> Result<TokenStream> {
    match option {
        "ok" => Ok(quote!(::faultscope_core::Outcome::Ok)),
        "fail" => Ok(quote!(::faultscope_core::Outcome::Fail)),
        "info" => Ok(quote!(::faultscope_core::Outcome::Info)),
        _ if meta.input.peek(Token![=]) => parse_expression(meta),
        "reply" | "decision" | "unhashed" => Ok(quote!(true)),
        "cites" => parse_rules(meta),
        _ => Err(meta.error(format!("expected a value: `{option} = …`"))),
    }
}

/// Takes the tokens between `=` and the next comma, and leaves it to the compiler to check them. Parsing them would
/// need the feature `full` of `syn`.
fn parse_expression(meta: &ParseNestedMeta<'_>) -> Result<TokenStream> {
    let input = meta.value()?;
    let mut tokens = TokenStream::new();
    while !input.is_empty() && !input.peek(Token![,]) {
        tokens.extend([input.parse::<TokenTree>()?]);
    }
    if tokens.is_empty() { Err(meta.error("expected an expression after `=`")) } else { Ok(tokens) }
}

fn parse_rules(meta: &ParseNestedMeta<'_>) -> Result<TokenStream> {
    let mut rules = Vec::new();
    let parsed = meta.parse_nested_meta(|rule| {
        let variant = rule.path.require_ident()?;
        // With this span, an error about a missing `Rule` points at the attribute.
        let rule_enum = Ident::new("Rule", variant.span());
        rules.push(quote!(#rule_enum::#variant));
        Ok(())
    });
    parsed
        .map_err(|error| Error::new(error.span(), "expected variants of `Rule`: `cites(First, Second)`"))?;
    Ok(quote!(::faultscope_core::cite![#(#rules),*]))
}

/// Returns whether an identifier occurs in an expression.
fn mentions(expression: TokenStream, name: &Ident) -> bool {
    expression.into_iter().any(|token| match token {
        TokenTree::Ident(ident) => ident == *name,
        TokenTree::Group(group) => mentions(group.stream(), name),
        TokenTree::Punct(_) | TokenTree::Literal(_) => false,
    })
}
