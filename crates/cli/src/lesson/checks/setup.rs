//! Uses a setup through the page's own form.

use faultscope_controller::setup::{SetupForm, block_fragment, lab_id};
use faultscope_practice::setup::{Drawing, Edit, Field, FieldKind};

use super::subject::{Failure, PICTURE_SIZE, Subject, View, choose};
use crate::prelude::*;

pub(super) fn open(lab: &'static Lab, spec: &RunSpec, fields: &str) -> Result<SetupForm, String> {
    let fragment = block_fragment(spec, fields);
    lab_id(&fragment)
        .and_then(|_| SetupForm::open(lab, &fragment))
        .map_err(|what| what.get(Lang::En).to_owned())
}

fn draw(form: &SetupForm) -> Drawing {
    form.setup.draw(Lang::En, f64::from(PICTURE_SIZE.0))
}

/// Returns the label and the effect of each option of a menu.
fn options(field: &Field) -> Vec<(String, Edit)> {
    let FieldKind::Choice(options) = &field.kind else { return Vec::new() };
    options
        .iter()
        .map(|(id, label)| (label.get(Lang::En).to_owned(), Edit { key: field.key, text: id.clone() }))
        .collect()
}

impl Subject for SetupForm {
    fn act(&mut self, verb: &str, argument: &str) -> Result<(), Failure> {
        match verb {
            "set" => {
                let (key, text) = faultscope_markdown::split_attribute(argument);
                let field = choose(key, self.fields().map(|field| (field.key.to_owned(), field)).collect())?;
                let has_lines = matches!(field.kind, FieldKind::Lines);
                let text = if has_lines { text.replace(", ", "\n") } else { text.to_owned() };
                self.enter(Edit { key: field.key, text });
            }
            "choose" => self.enter(choose(argument, self.fields().flat_map(options).collect())?),
            "tap" => self.tap(&choose(
                argument,
                draw(self).targets.into_iter().map(|it| (it.label, it.edit)).collect(),
            )?),
            _ => return Err(Failure::invalid("expected set, choose, tap, says or shows")),
        }
        let error = self.refusal.as_ref().or_else(|| self.fields().find_map(|field| self.content(field).1));
        error.map_or(Ok(()), |error| Err(error.get(Lang::En).to_owned().into()))
    }

    fn views(&self) -> Vec<View> {
        vec![View::new(vec![self.panel.answer.get(Lang::En).to_owned()], &draw(self).scene)]
    }

    fn holds(&mut self, _side: usize, _predicate: &str) -> Result<bool, Failure> {
        Err(Failure::invalid("a setup plays no run; use “says” or “shows”"))
    }
}
