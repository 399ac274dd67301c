//! A figure: a run with up to three controls, one for each `control` line of its block.
//!
//! A line is parsed once, into an `Offer`. What the reader sees is a [`ShownControl`], which is computed afresh from
//! the offer and the run at the cursor. After `control crash n1`, for example, the button reads *Crash n1* while n1 is
//! up and *Restart n1* while it is down, whether the button or a gesture has crashed it.

mod offer;
mod press;
mod repair;

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_framework::run::comparison::ComparisonSpec;
use faultscope_framework::run::focus::Focus;
use faultscope_framework::run::perspective::Perspective;
use faultscope_framework::run::session::Session;
use faultscope_lab::VariantInfo;
use faultscope_lab::control::{Control, ControlKind};
use faultscope_lab::i18n::{LIST_SEPARATOR, Lang, SYNTAX_DUPLICATE, fill};
use faultscope_lab::interaction::Interaction;
use faultscope_sim::{Action, Status, World};

use self::offer::{ButtonName, Offer, OfferKind, to_id};
pub use self::press::FigurePlan;
use self::repair::repairs;
use super::error::{BlockError, Line};
use super::lines::Block;
use super::parts::Omissions;
use crate::language::moves::{Instruction, needs_target};
use crate::narrator::control::{CRASH_ID, ISOLATE_ID, control_ids, lab_controls};
use crate::narrator::plan::plan_sequence;
use crate::narrator::planner::actions_of;
use crate::narrator::slices::{Slices, run_to_end};
use crate::narrator::{Script, open_leniently};
use crate::{LessonError, LessonErrorKind, strings};

pub(super) const MAX_CONTROLS: usize = 3;

/// A run, and the controls that its author offers.
#[derive(Clone)]
pub struct Figure {
    /// The run at the first frame, to which a reset returns.
    pub start: Session,
    /// The lab's narrator.
    pub script: Arc<Script>,
    /// Whether the run is the lab's start, so that another variant begins after its own warm-up.
    pub is_lab_start: bool,
    controls: Vec<Offer>,
    omissions: Omissions,
}

/// A figure's control at the cursor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ShownControl {
    /// The zero-based position of its line among the block's controls.
    pub index: usize,
    /// The localised label.
    pub label: String,
    /// Its type and effect.
    pub kind: ControlKind,
    /// Whether it has turned into the repair of its fault.
    pub is_repair: bool,
    /// Whether it has been pressed, and waits for its moment.
    pub is_waiting: bool,
}

/// Opens the run that is shown beside `start` in another variant, if there is one. If it does not open, the page says
/// why.
fn open_second_run(start: &Session, script: &Script) -> Option<Session> {
    let variant = start.comparison().and_then(ComparisonSpec::variant)?;
    let spec = script.with_variant(start.lab(), start.spec_without_cursor(), variant);
    open_leniently(start.lab(), &spec).ok()
}

fn variant_switch(variants: &[&'static VariantInfo], session: &Session) -> Control {
    let current = session.variant().info().id;
    let options = variants.iter().map(|info| (info.title, Interaction::Variant(info.id), info.id == current));
    Control::switch("variant", strings::FIGURE_VARIANT, options)
}

/// Returns the switch for background traffic, or `None` if the session's variant has none.
fn traffic_switch(script: &Script, session: &Session) -> Option<Control> {
    let traffic = script.traffic(session)?;
    let current = session.settings().get(traffic.key)?.to_string();
    let option = |label, is_selected| {
        let value = if is_selected { &current } else { &traffic.other_value };
        (label, Interaction::Set(traffic.key, value.clone()), is_selected)
    };
    let options = [option(strings::FIGURE_OFF, !traffic.is_on), option(strings::FIGURE_ON, traffic.is_on)];
    Some(Control::switch("traffic", strings::FIGURE_TRAFFIC, options))
}

fn switches_variant(control: &Control) -> bool {
    let ControlKind::Switch(options) = &control.kind else { return false };
    options.iter().any(|it| matches!(it.interaction, Interaction::Variant(_)))
}

impl Figure {
    pub(super) fn new(block: &Block<'_>, start: Session, script: Script) -> Result<Self, BlockError> {
        let second = open_second_run(&start, &script);
        let has_setup = !start.variant().setup_presets(start.settings()).is_empty();
        let has_scene = block.scene_lines("first").next().is_some() || block.one_sided_line().is_some();
        let is_lab_start = block.link.is_none() && !has_scene && !has_setup;
        let omissions = Omissions::read(block, &start)?;
        let mut figure =
            Self { start, script: Arc::new(script), is_lab_start, controls: Vec::new(), omissions };
        figure.start.set_focus(figure.focus(&figure.start));
        for (index, line) in block.lines("control").enumerate() {
            if index == MAX_CONTROLS {
                return Err(line.refusal(strings::BLOCK_TOO_MANY_CONTROLS, &MAX_CONTROLS.to_string()));
            }
            if block.lines("control").take(index).any(|earlier| earlier.value == line.value) {
                return Err(line.refusal(SYNTAX_DUPLICATE, line.value));
            }
            let offer = Offer::parse(line, &figure.start, &figure.script)?;
            figure.check_offer(&offer, line, second.as_ref())?;
            figure.controls.push(offer);
            if let Some(label) = Lang::ALL.into_iter().find_map(|lang| figure.repeated_label(lang)) {
                return Err(line.refusal(strings::BLOCK_SAME_LABEL, &label));
            }
        }
        // Another control might create the target.
        if figure.controls.len() == 1 {
            figure.check_targets(0, &figure.start)?;
        }
        Ok(figure)
    }

    /// Checks that the figure can have the control of `line`. `second` is the run that is shown beside its own, if any.
    fn check_offer(&self, offer: &Offer, line: Line<'_>, second: Option<&Session>) -> Result<(), BlockError> {
        // In `control crash n1 as Crash, heal`, the author has probably meant two controls rather than one label.
        let ids = control_ids(&self.start);
        let is_control =
            |text: &str| text.contains(" as ") || text == "heal" || ids.iter().any(|id| id == text);
        let label = Line { value: offer.label.as_deref().unwrap_or_default(), ..line };
        if label.items().skip(1).any(is_control) {
            return Err(line.refusal(strings::BLOCK_ONE_CONTROL, ""));
        }
        let control = |session: &Session| self.control(offer, session, session.world());
        if self.start.comparison().is_some() && control(&self.start).is_some_and(|it| switches_variant(&it)) {
            return Err(line.refusal(strings::BLOCK_TWO_VARIANTS, ""));
        }
        if let Some(second) = second
            && control(second).is_none()
        {
            return Err(line.refusal(strings::BLOCK_CONTROL_NOT_SHARED, second.variant().info().id));
        }
        if self.unnamed_join(&actions_of(control(&self.start)), Lang::En).is_some() {
            return Err(line.refusal(strings::BLOCK_NEEDS_SPARE_NAME, ""));
        }
        Ok(())
    }

    /// Returns the label of the last control, if an earlier one has it too at the first frame.
    fn repeated_label(&self, lang: Lang) -> Option<String> {
        let mut shown = self.controls(&self.start, None, lang);
        // Several faults may have the same repair.
        shown.retain(|it| !it.is_repair);
        let last = shown.pop()?;
        shown.iter().any(|it| it.label.eq_ignore_ascii_case(&last.label)).then_some(last.label)
    }

    /// Checks a press of the control at this zero-based index.
    ///
    /// # Errors
    /// Fails if it is the author's own button, and one of its actions would have [no target](LessonErrorKind::NoTarget).
    pub fn check_targets(&self, index: usize, session: &Session) -> Result<(), LessonError> {
        let Some(Offer { kind: OfferKind::Sequence(instructions), .. }) = self.controls.get(index) else {
            return Ok(());
        };
        let mut actions = instructions.iter().flat_map(Instruction::actions);
        if !actions.any(|template| template.example().is_ok_and(|action| needs_target(&action))) {
            return Ok(());
        }
        match run_to_end(plan_sequence(&self.script, session, instructions, &Slices::unbounded())) {
            Err(error) if matches!(error.kind, LessonErrorKind::NoTarget(_)) => Err(error),
            _ => Ok(()),
        }
    }

    /// Returns the controls at the cursor, without any that the session's variant lacks. A button is a repair while its fault
    /// lasts in the session or in the `other` beside it. This may replay parts of the runs.
    pub fn controls(&self, session: &Session, other: Option<&Session>, lang: Lang) -> Vec<ShownControl> {
        (0..self.controls.len()).filter_map(|index| self.show(index, session, other, lang)).collect()
    }

    /// Returns one of the [controls](Self::controls), or `None` if the session's variant lacks it.
    fn show(
        &self,
        index: usize,
        session: &Session,
        other: Option<&Session>,
        lang: Lang,
    ) -> Option<ShownControl> {
        let offer = self.controls.get(index)?;
        let own = self.control(offer, session, session.world())?;
        if let Some(Perspective { seen_by: Some(observer), .. }) = self.perspective_after(index, session) {
            let label = fill!(strings::FIGURE_COVER, session.wording(lang), name = observer);
            return Some(ShownControl { index, label, kind: own.kind, is_repair: false, is_waiting: false });
        }
        let mut repair = self.repair(offer, session);
        if let Some(other) = other {
            repair.extend(self.repair(offer, other));
        }
        repair.dedup();
        let is_repair = !repair.is_empty();
        let ButtonName { label, nodes, .. } = offer.name(&own, &repair);
        let label = match &offer.label {
            Some(label) if !is_repair => label.clone(),
            _ if nodes.is_empty() => session.with_custom_names(label.get(lang), lang),
            _ => fill!(label, session.wording(lang), name = self.list_nodes(&nodes, session, lang)),
        };
        let kind = if is_repair { ControlKind::Button(repair) } else { own.kind };
        Some(ShownControl { index, label, kind, is_repair, is_waiting: false })
    }

    /// Returns the perspective to which the control at `index` changes, if it is the one that reveals the whole run or covers it
    /// again.
    pub fn perspective_after(&self, index: usize, session: &Session) -> Option<Perspective> {
        self.controls.get(index).filter(|offer| matches!(offer.kind, OfferKind::Reveal))?;
        let current = session.perspective();
        let seen_by = self.start.perspective().seen_by.filter(|_| current.seen_by.is_none());
        Some(Perspective { seen_by, ..current })
    }

    /// Lists nodes by their nouns, or else by their ids, which the session's wording turns into names.
    fn list_nodes(&self, nodes: &[NodeId], session: &Session, lang: Lang) -> String {
        let name = |id: &NodeId| self.script.noun(session, *id, lang).unwrap_or_else(|| id.to_string());
        let names: Vec<String> = nodes.iter().map(name).collect();
        names.join(LIST_SEPARATOR.get(lang))
    }

    /// Returns what the figure leaves out of one of its runs. An idle client appears once it has something to do.
    pub fn focus(&self, session: &Session) -> Focus {
        self.omissions.focus(session, &self.script)
    }

    /// Returns why actions are refused if they add a server without a name to servers that the author has all named.
    pub fn unnamed_join(&self, actions: &[Action], lang: Lang) -> Option<String> {
        let is_named = |id| self.start.custom_name(id, lang).is_some();
        let lacks_name = actions.iter().any(|it| matches!(it, Action::Join(id) if !is_named(*id)));
        (lacks_name && self.start.world().servers().all(|it| is_named(it.id)))
            .then(|| strings::FIGURE_NO_SPARE_NAME.get(lang).to_owned())
    }

    /// Returns the id by which a `check` presses one of the session's buttons. Only a button that is not the lab's and has
    /// the author's label is called by that label, since the author has given it no other name.
    pub fn button_id(&self, shown: &ShownControl, session: &Session) -> String {
        let Some(offer) = self.controls.get(shown.index) else { return String::new() };
        let repair: &[Action] = match (&shown.kind, &offer.kind, &offer.label) {
            (ControlKind::Button(actions), ..) if shown.is_repair => actions,
            (_, OfferKind::Lab | OfferKind::Heal | OfferKind::Reveal, _) => return offer.id.clone(),
            (.., Some(label)) => return to_id(label),
            _ => &[],
        };
        let Some(control) = self.control(offer, session, session.world()) else { return offer.id.clone() };
        let ButtonName { id, nodes, .. } = offer.name(&control, repair);
        if nodes.is_empty() {
            return id.to_owned();
        }
        let names = session.wording(Lang::En).value(&self.list_nodes(&nodes, session, Lang::En));
        to_id(&format!("{id} {names}"))
    }

    /// Returns the label that the author has given to the control at `index`, if any.
    pub fn author_label(&self, index: usize) -> Option<String> {
        self.controls.get(index)?.label.clone()
    }

    /// Returns why the control at `index` cannot act, if it is *Heal* or one of the lab's.
    pub fn refusal(&self, index: usize, session: &Session, lang: Lang) -> Option<String> {
        let offer = self.controls.get(index)?;
        if matches!(offer.kind, OfferKind::Heal) {
            return Some(fill!(
                strings::NARRATOR_SENTENCE,
                lang,
                clause = strings::NARRATOR_NOTHING_TO_HEAL.get(lang)
            ));
        }
        let position = control_ids(session).iter().position(|id| *id == offer.id)?;
        Some(self.script.refusal(session, position, lang)?.text())
    }

    /// Returns an offer's control in a state of the session's run.
    fn control(&self, offer: &Offer, session: &Session, world: &World) -> Option<Control> {
        Some(match &offer.kind {
            OfferKind::Lab => {
                let controls = lab_controls(session, world);
                // If the lab has replaced the control by its repair, that is in the same place.
                let initial_index = || control_ids(session).iter().position(|id| *id == offer.id);
                let index = controls.iter().position(|it| it.id == offer.id).or_else(initial_index)?;
                controls.into_iter().nth(index)?
            }
            OfferKind::Heal => Control::heal_with(repairs(session, world)),
            // Its label is the author's, and only its plan has actions.
            OfferKind::Sequence(_) => Control::button("sequence", Control::HEAL_LABEL, []),
            OfferKind::Reveal => Control::button("reveal", strings::FIGURE_REVEAL, []),
            OfferKind::Variants(variants) => variant_switch(variants, session),
            OfferKind::Traffic => traffic_switch(&self.script, session)?,
            OfferKind::Crash(nodes) => {
                let is_running =
                    |id: &NodeId| world.node(*id).is_some_and(|node| node.status != Status::Down);
                Control::button(
                    CRASH_ID,
                    strings::FIGURE_CRASH,
                    nodes.iter().copied().filter(is_running).map(Action::crash),
                )
            }
            OfferKind::Isolate(nodes) => {
                Control::partition(ISOLATE_ID, strings::FIGURE_ISOLATE, world, nodes.clone())
            }
        })
    }
}
