//! `faultscope labs`: what there is.

use std::io::Write;

use faultscope_labs::export::mode_word;
use faultscope_labs::lab::properties;
use faultscope_labs::schema::Taker;
use faultscope_labs::{
    CommandSchema, LABS, Lab, Lang, Setting, Settings, Standing, Text, Unit, Variant, lab, words,
};
use serde_json::{Value, json};

use crate::arguments::LabsWanted;
use crate::failure::{Failure, Verdict};
use crate::run::no_lab;

/// Prints the catalogue, or what there is to know of one lab.
pub(crate) fn print(wanted: &LabsWanted, out: &mut dyn Write) -> Result<Verdict, Failure> {
    let labs: Vec<&Lab> = match &wanted.lab {
        None => LABS.to_vec(),
        Some(id) => vec![lab(id).ok_or_else(|| no_lab(id))?],
    };
    if wanted.json {
        let labs: Vec<Value> = labs.iter().map(|lab| lab_value(lab)).collect();
        writeln!(out, "{}", Value::from(labs))?;
    } else {
        for lab in &labs {
            write_lab(lab, wanted.lab.is_some(), out)?;
        }
    }
    Ok(if labs.is_empty() { Verdict::Broken } else { Verdict::Good })
}

fn write_lab(lab: &Lab, with_settings: bool, out: &mut dyn Write) -> std::io::Result<()> {
    let en = |text: Text| text.get(Lang::En);
    writeln!(out, "{}: {}", lab.id, en(lab.title))?;
    writeln!(out, "  {}", en(lab.sentence))?;
    for variant in lab.variants {
        let about = variant.about();
        let (sign, said) = match about.standing {
            Standing::Right => ("right", en(about.sentence)),
            Standing::Naive { flaw, .. } => ("naive", en(flaw)),
        };
        writeln!(out, "  {} ({sign}): {said}", about.id)?;
        for setting in variant.settings().iter().filter(|_| with_settings) {
            let (value, expected) = (setting.default_value(), setting.expected());
            writeln!(out, "    --set {}={value}  ({expected})  {}", setting.key, en(setting.title))?;
        }
    }
    for story in lab.stories {
        writeln!(out, "  story {}/{}: {}", lab.id, story.id, en(story.title))?;
    }
    for product in lab.products {
        writeln!(out, "  product {}: {}", product.name, product.run)?;
    }
    for tool in lab.tools {
        writeln!(out, "  tool {}: {}", tool.name, en(tool.about))?;
    }
    writeln!(out)
}

fn both(text: Text) -> Value {
    json!({"en": text.get(Lang::En), "zh": text.get(Lang::Zh)})
}

fn lab_value(lab: &Lab) -> Value {
    let (family, question) = lab.family.words();
    let variants: Vec<Value> = lab.variants.iter().map(|variant| variant_value(*variant)).collect();
    let stories: Vec<Value> =
        lab.stories.iter().map(|story| json!({"id": story.id, "title": both(story.title)})).collect();
    let experiments: Vec<Value> =
        lab.experiments.iter().map(|known| json!({"id": known.id, "title": both(known.title)})).collect();
    let products: Vec<Value> = lab
        .products
        .iter()
        .map(|product| json!({"name": product.name, "run": product.run, "experiment": product.shown}))
        .collect();
    let tools: Vec<Value> = lab
        .tools
        .iter()
        .map(|tool| json!({"name": tool.name, "form": tool.form, "about": both(tool.about)}))
        .collect();
    let properties: Vec<Value> = lab
        .properties
        .iter()
        .map(|words| json!({"id": words.id, "title": both(words.title), "sentence": both(words.sentence)}))
        .collect();
    let terms: Vec<Value> = lab
        .terms
        .iter()
        .map(|term| json!({"name": {"en": term.name(Lang::En), "zh": term.name(Lang::Zh)}, "sentence": both(term.sentence)}))
        .collect();
    json!({
        "id": lab.id,
        "family": both(family),
        "family_order": lab.family as u8,
        "question": both(question),
        "title": both(lab.title),
        "sentence": both(lab.sentence),
        "problem": both(lab.problem),
        "broken_by": both(lab.broken_by),
        "miniature": lab.miniature,
        "variants": variants,
        "properties": properties,
        "stories": stories,
        "experiments": experiments,
        "products": products,
        "terms": terms,
        "tools": tools,
    })
}

fn variant_value(variant: &dyn Variant) -> Value {
    let about = variant.about();
    let schema = variant.settings();
    let properties: Vec<Value> = properties(variant, &Settings::defaults(&schema))
        .iter()
        .map(|property| {
            let is_claimed = variant.claims(property.id);
            json!({"id": property.id, "mode": mode_word(property.mode), "claimed": is_claimed})
        })
        .collect();
    let (standing, flaw, broken_by) = match about.standing {
        Standing::Right => ("right", Value::Null, Value::Null),
        Standing::Naive { flaw, broken_by } => ("naive", both(flaw), broken_by.into()),
    };
    let code: Vec<Value> = about
        .code
        .iter()
        .map(|line| json!({"depth": line.depth, "text": line.text, "wrong": line.is_wrong}))
        .collect();
    let faults: Vec<Value> = about.assumes.faults.iter().map(|&kind| both(words::fault(kind))).collect();
    let rules = variant.assumes_of_settings().iter().map(|rule| rule.words);
    let assumed: Vec<Value> = about.assumes.words.iter().copied().chain(rules).map(both).collect();
    json!({
        "id": about.id,
        "title": both(about.title),
        "sentence": both(about.sentence),
        "standing": standing,
        "flaw": flaw,
        "code": code,
        "broken_by": broken_by,
        "faults": faults,
        "assumes": assumed,
        "properties": properties,
        "settings": schema.iter().map(setting_value).collect::<Vec<_>>(),
        "commands": variant.commands().iter().map(command_value).collect::<Vec<_>>(),
    })
}

fn setting_value(setting: &Setting) -> Value {
    let unit = match setting.unit {
        Unit::Count => "count",
        Unit::Micros => "us",
        Unit::Ppm => "ppm",
    };
    json!({
        "key": setting.key,
        "title": both(setting.title),
        "help": both(setting.help),
        "unit": unit,
        "default": setting.default_value().to_string(),
        "expected": setting.expected(),
    })
}

fn command_value(command: &CommandSchema) -> Value {
    let taker = match command.taker {
        Taker::Client => json!("client"),
        Taker::Server => json!("server"),
        Taker::ClientRole(role) | Taker::Role(role) => json!({"role": role}),
        Taker::Newcomer => json!("newcomer"),
    };
    let arguments: Vec<Value> = command
        .arguments
        .iter()
        .map(|argument| {
            json!({"name": argument.name, "title": both(argument.title), "expected": argument.kind.expected()})
        })
        .collect();
    json!({"name": command.name, "title": both(command.title), "taker": taker, "arguments": arguments})
}
