//! Uses a setup through the page's own form.

use faultscope_controller::setup::SetupForm;
use faultscope_core::NodeId;
use faultscope_framework::run::names::NodeNames;
use faultscope_lab::i18n::Lang;
use faultscope_practice::setup::{Drawing, Edit, Field, FieldKind};
use faultscope_scene::HitTarget;

use super::marks;
use super::subject::{Failure, PICTURE_SIZE, Subject, View, choose};

/// The distance by which a mark's outline may exceed its area, in pixels.
const OUTLINE_PX: f64 = 2.0;

/// Draws the picture, in which the marks within a server's area belong to that server.
fn draw(form: &SetupForm) -> Drawing {
    let mut drawing = form.draw(Lang::En, f64::from(PICTURE_SIZE.0));
    for target in &drawing.targets {
        let Some((_, id)) = target.server else { continue };
        let area = target.bounds.inflated(OUTLINE_PX);
        for mark in drawing.scene.marks_mut().filter(|mark| area.contains_rect(mark.bounds())) {
            mark.hit_target = HitTarget::Node(id.code());
        }
    }
    drawing
}

fn servers(drawing: &Drawing) -> Vec<(String, NodeId)> {
    drawing.targets.iter().filter_map(|target| target.server.clone()).collect()
}

/// Returns the effect of each place that can be tapped, by its label. `place` also labels the server that it names.
fn taps(drawing: Drawing, place: &str) -> Vec<(String, Edit)> {
    let node = NodeNames::new(&servers(&drawing)).node(place);
    let server =
        drawing.targets.iter().rfind(|it| it.server.as_ref().is_some_and(|(_, id)| Some(*id) == node));
    let server = server.map(|it| (place.to_owned(), it.edit.clone()));
    drawing.targets.into_iter().map(|it| (it.label, it.edit)).chain(server).collect()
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
                let (key, text) = crate::split_attribute(argument);
                let field = choose(key, self.fields().map(|field| (field.key.to_owned(), field)).collect())?;
                let has_lines = matches!(field.kind, FieldKind::Lines(_));
                let text = if has_lines { text.replace(", ", "\n") } else { text.to_owned() };
                self.enter(Edit { key: field.key, text });
            }
            "choose" => self.enter(choose(argument, self.fields().flat_map(options).collect())?),
            "tap" => self.tap(&choose(argument, taps(draw(self), argument))?),
            "press" if self.is_answer_hidden => {
                choose(argument, vec![("reveal".to_owned(), ())])?;
                self.is_answer_hidden = false;
            }
            _ => return Err(Failure::invalid("expected set, choose, tap, says or shows")),
        }
        while !self.resume() {}
        let error = self.refusal.as_ref().or_else(|| self.fields().find_map(|field| self.content(field).1));
        error.map_or(Ok(()), |error| Err(error.get(Lang::En).to_owned().into()))
    }

    fn resolve_marks(&self, _side: usize, query: &str) -> Result<String, String> {
        let servers = servers(&draw(self));
        marks::resolve_nodes(query, &NodeNames::new(&servers), &|node| {
            let is_drawn = servers.iter().any(|(_, id)| *id == node);
            if is_drawn {
                Ok(())
            } else {
                Err(format!("this picture has no node {node} with marks of its own"))
            }
        })
    }

    fn views(&self) -> Vec<View> {
        let answer = (!self.is_answer_hidden).then(|| self.panel.answer.clone());
        let sentences = self.remarks().into_iter().chain(answer).map(|it| it.en);
        vec![View::new(sentences.collect(), &draw(self).scene)]
    }

    fn holds(&mut self, _side: usize, _predicate: &str) -> Result<bool, Failure> {
        Err(Failure::invalid("a setup plays no run; use “says” or “shows”"))
    }
}
