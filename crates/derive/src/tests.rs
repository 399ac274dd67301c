//! Tests of the generated match arms and of the errors for misuse.

use crate::expand::{Trait, implement};

fn expand(target: Trait, source: &str) -> syn::Result<String> {
    Ok(implement(target, &syn::parse_str(source)?)?.to_string())
}

#[test]
fn default_name_follows_the_convention_of_each_trait() {
    for (target, name) in [
        (Trait::Message, "AddServer"),
        (Trait::Timer, "add server"),
        (Trait::Command, "add-server"),
        (Trait::Note, "add server"),
    ] {
        for source in ["enum A { AddServer(u8) }", "struct AddServer;"] {
            let code = expand(target, source).unwrap();
            assert!(code.contains(&format!("=> {name:?}")), "{code}");
        }
    }
}

#[test]
fn options_become_match_arms() {
    let source = "enum A { #[note(name = f(*b, c), names = F, cites(X, Y), decision)] B { a: u8, b: u8 }, \
        #[note(unhashed = *_1)] C(u8, bool) }";
    let code = expand(Trait::Note, source).unwrap().replace(' ', "");
    for expected in [
        "{Self::B{refb,..}=>f(*b,c),Self::C{..}=>\"c\",}",
        "=&[\"c\"];[NAMES,F.as_slice()].concat()",
        "cite![Rule::X,Rule::Y],Self::C{..}=>::faultscope_core::CitedRules::NONE,}",
        "fnis_decision(&self)->bool{match*self{Self::B{..}=>true,Self::C{..}=>false,}}",
        "fnis_unhashed(&self)->bool{match*self{Self::B{..}=>false,Self::C{1:ref_1,..}=>*_1,}}",
    ] {
        assert!(code.contains(expected), "{expected} is not in {code}");
    }
}

#[test]
fn misuse_is_an_error() {
    for (target, source, expected) in [
        (
            Trait::Message,
            "#[message(repl)] struct A;",
            "unknown option `repl`: expected one of `name`, `reply`",
        ),
        (Trait::Timer, "#[timer(decision)] struct A;", "unknown option `decision`"),
        (Trait::Note, "#[note(name = f())] struct A;", "list what `name` can be"),
        (Trait::Timer, "#[timer(name)] struct A;", "expected a value: `name = …`"),
        (Trait::Timer, "#[timer(name =)] struct A;", "expected an expression after `=`"),
        (Trait::Timer, "#[timer(name = \"a\")] enum A { B }", "move `#[timer]` to a variant"),
        (Trait::Timer, "enum A { B(#[timer(name = \"a\")] u8) }", "move `#[timer]` to a variant"),
        (Trait::Command, "union A { b: u8 }", "expected an enum or a struct"),
        (Trait::Reply, "enum A { #[reply(ok)] B, C }", "missing outcome"),
        (Trait::Reply, "#[reply(ok, fail)] struct A;", "`fail` conflicts with an earlier option"),
        (Trait::Note, "#[note(cites(B))] #[note(cites(C))] struct A;", "`cites` conflicts"),
        (Trait::Note, "#[note(cites)] struct A;", "expected variants of `Rule`"),
        (Trait::Note, "#[note(cites())] struct A;", "expected variants of `Rule`"),
        (Trait::Note, "#[note(cites(\"b\"))] struct A;", "expected variants of `Rule`"),
        (Trait::Note, "#[note(cites(Rule::B))] struct A;", "expected variants of `Rule`"),
    ] {
        let error = expand(target, source).unwrap_err().to_string();
        assert!(error.starts_with(expected), "{source}: {error}");
    }
}
