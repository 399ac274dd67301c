//! A figure: a run with up to three controls, one for each `control` line of its block.
//!
//! A line is parsed once, into an `Offer`. What the reader sees is a [`ShownControl`], which is computed afresh from
//! the offer and the run at the cursor. After `control crash n1`, for example, the button reads *Crash n1* while n1 is
//! up and *Restart n1* while it is down, whether the button or a gesture has crashed it.

use faultscope_core::NodeId;
use faultscope_framework::run::comparison::ComparisonSpec;
use faultscope_framework::run::focus::Focus;
use faultscope_framework::run::move_log::applied_actions;
use faultscope_framework::run::predicate::Predicate;
use faultscope_framework::run::session::Session;
use faultscope_lab::control::{Control, ControlKind};
use faultscope_lab::i18n::{LIST_SEPARATOR, Lang, LocalizedString, LocalizedText, SYNTAX_DUPLICATE, fill};
use faultscope_lab::interaction::Interaction;
use faultscope_lab::{Variant, VariantInfo};
use faultscope_sim::{Action, Status, World};

use super::error::{BlockError, Line};
use super::lines::{Block, read_variants};
use super::nodes::read_nodes;
use super::parts::Omissions;
use crate::language::moves::{Instruction, InstructionContext, Scope, needs_target};
use crate::narrator::control::{CRASH_ID, ControlRule, ISOLATE_ID, button_ids, control_ids, lab_controls};
use crate::narrator::plan::{PlannedMove, actions_of, plan, plan_sequence};
use crate::narrator::{Script, open_leniently};
use crate::{LessonError, LessonErrorKind, strings};

pub(super) const MAX_CONTROLS: usize = 3;
/// The number of latest actions among which a button looks for its fault.
const MAX_SEARCHED_ACTIONS: usize = 32;

/// A run, and the controls that its author offers.
#[derive(Clone)]
pub struct Figure {
    /// The run at the first frame, to which a reset returns.
    pub start: Session,
    /// The lab's narrator.
    pub script: Script,
    /// Whether the run is the lab's start, so that another variant begins after its own warm-up.
    pub is_lab_start: bool,
    controls: Vec<Offer>,
    omissions: Omissions,
}

/// One `control` line.
#[derive(Clone)]
struct Offer {
    id: String,
    kind: OfferKind,
    /// The author's own label.
    label: Option<String>,
    /// While this holds, the button can be pressed again instead of turning into its repair.
    repeats_while: Option<Predicate>,
}

#[derive(Clone)]
enum OfferKind {
    /// The lab's control with the offer's id.
    Lab,
    Variants(Vec<&'static VariantInfo>),
    Traffic,
    /// *Heal*, in a lab that has no such button.
    Heal,
    Crash(Vec<NodeId>),
    Isolate(Vec<NodeId>),
    /// The author's own button.
    Sequence(Vec<Instruction>),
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

/// What a button is called if its author gives no label.
struct ButtonName {
    /// Its id, which the names of any `nodes` continue: `restart` in `restart-coordinator`.
    id: &'static str,
    /// Its label, which has the placeholder `{name}` if there are `nodes`.
    label: LocalizedText,
    nodes: Vec<NodeId>,
}

/// Returns what the lab's *Heal* button would do, which includes the repairs of the lab's own faults.
fn repairs(session: &Session, world: &World) -> Vec<Action> {
    let own = lab_controls(session, world).into_iter().find(Control::is_heal);
    actions_of(Some(own.unwrap_or_else(|| Control::heal(world))))
}

impl Offer {
    /// Returns whether the lab has itself replaced the offered button by `control`, which repairs it.
    fn is_replaced_by(&self, control: &Control) -> bool {
        matches!(self.kind, OfferKind::Lab) && control.id != self.id
    }

    /// Names the offer's `control`, or its `repair` if that has any actions.
    fn name(&self, control: &Control, repair: &[Action]) -> ButtonName {
        let name = |id, label, nodes: &[NodeId]| ButtonName { id, label, nodes: nodes.to_vec() };
        match (repair, &self.kind) {
            ([], OfferKind::Crash(nodes) | OfferKind::Isolate(nodes)) => {
                name(control.id, control.label, nodes)
            }
            ([], _) => name(control.id, control.label, &[]),
            ([Action::Restart(node)], _) => name("restart", strings::FIGURE_RESTART, &[*node]),
            ([Action::Restart(_), ..], _) => name("restart-them", strings::FIGURE_RESTART_ALL, &[]),
            ([Action::Resume(node)], _) => name("resume", strings::FIGURE_RESUME, &[*node]),
            _ if self.is_replaced_by(control) => name(control.id, control.label, &[]),
            _ => name(Control::HEAL_ID, Control::HEAL_LABEL, &[]),
        }
    }

    /// Parses an author's own button, such as `press transfer; drop Commit to n4 as Lose it`.
    fn parse_sequence(line: Line<'_>, session: &Session) -> Result<Self, BlockError> {
        // Only the `as` in the last instruction starts the label. An earlier one binds a name.
        let last = line.value.rfind(';').unwrap_or(0);
        let malformed = || line.refusal(strings::BLOCK_SEQUENCE, "");
        let (tail, label) = line.value[last..].split_once(" as ").ok_or_else(malformed)?;
        let instructions = Instruction::parse_all(
            &line.value[..last + tail.len()],
            line.number,
            InstructionContext::Button,
            Scope::of(session),
        )?;
        if !instructions.last().is_some_and(Instruction::is_move) {
            return Err(malformed());
        }
        let button_ids = button_ids(session);
        for instruction in &instructions {
            instruction.validate(session, &button_ids)?;
        }
        Ok(Self {
            id: String::new(),
            kind: OfferKind::Sequence(instructions),
            label: Some(label.trim().to_owned()),
            repeats_while: None,
        })
    }

    fn parse(line: Line<'_>, session: &Session, script: &Script) -> Result<Self, BlockError> {
        if InstructionContext::Button.verbs().contains(&line.inner().keyword) {
            return Self::parse_sequence(line, session);
        }
        let (text, label) = match line.value.split_once(" as ") {
            Some((text, label)) => (text, Some(label.trim().to_owned())),
            None => (line.value, None),
        };
        let (text, repeats_while) = match text.split_once(" while ") {
            Some((text, condition)) => {
                let predicate = parse_condition(condition, session)
                    .map_err(|kind| LessonError::new(line.number, kind))?;
                (text, Some(predicate))
            }
            None => (text, None),
        };
        let line = Line::new(line.number, text);
        let ids = control_ids(session);
        let id = to_id(text);
        if ids.contains(&id) {
            return Ok(Self { id, kind: OfferKind::Lab, label, repeats_while });
        }
        let has_traffic = script.traffic(session).is_some();
        let kind = match (line.keyword, line.value) {
            ("variant", "") => OfferKind::Variants(session.menu_variants().map(Variant::info).collect()),
            ("variant", _) => OfferKind::Variants(read_variants(line, session.lab())?),
            ("traffic", "") if has_traffic => OfferKind::Traffic,
            ("heal", "") => OfferKind::Heal,
            (CRASH_ID, names) if !names.is_empty() => OfferKind::Crash(read_nodes(line, session)?),
            (ISOLATE_ID, names) if !names.is_empty() => OfferKind::Isolate(read_nodes(line, session)?),
            (verb, name) => {
                if let Some(action) = action_on(verb, name, session, &ids) {
                    return Err(line.error(&|lang| fill!(strings::BLOCK_OWN_BUTTON, lang, action)));
                }
                return Err(line.unknown(strings::BLOCK_CONTROL, text, known_controls(&ids, has_traffic)));
            }
        };
        Ok(Self { id: line.keyword.to_owned(), kind, label, repeats_while })
    }
}

/// Lists what may follow `control`: the `ids` of the lab's controls, and then the controls that any figure can have.
fn known_controls(ids: &[String], has_traffic: bool) -> Vec<&str> {
    let mut general = vec!["crash NAME", "isolate NAME", "heal", "variant", "do ACTION as LABEL"];
    if has_traffic {
        general.push("traffic");
    }
    general.retain(|word| ids.iter().all(|id| id != word));
    ids.iter().map(String::as_str).chain(general).collect()
}

/// Parses a predicate on the state of a run, and checks its names.
fn parse_condition(text: &str, session: &Session) -> Result<Predicate, LessonErrorKind> {
    let template = Scope::of(session).state_predicate(text)?;
    template.validate(session)?;
    template.resolve(&[])
}

/// Returns the instructions that an author probably means by a line such as `control vote-no Ledger`, for the advice in
/// an error. They are the actions of the control `verb`, of which the first is redirected to the node `name`. `ids` are
/// those of the lab's controls.
fn action_on(verb: &str, name: &str, session: &Session, ids: &[String]) -> Option<String> {
    let node = session.node_names().node(name)?;
    let actions = match verb {
        "freeze" | "pause" => vec![Action::Pause(node)],
        "restart" => vec![Action::Restart(node)],
        _ => {
            let index = ids.iter().position(|id| id == verb)?;
            actions_of(lab_controls(session, session.world()).into_iter().nth(index))
        }
    };
    let (first, rest) = actions.split_first()?;
    let usual = first.node().filter(|id| id.is_client() == node.is_client())?;
    let start = first.to_string().replacen(&usual.to_string(), name, 1);
    // The rest is easier to read as the button that does it.
    let rest_as_button = ControlKind::Button(rest.to_vec());
    for (control, id) in lab_controls(session, session.world()).iter().zip(ids) {
        if !rest.is_empty() && control.kind == rest_as_button {
            return Some(format!("{start}; press {id}"));
        }
    }
    Some(rest.iter().fold(start, |text, action| format!("{text} {action}")))
}

/// Writes an author's words as an id. For example, *Lose the reply* becomes `lose-reply`, and the key `uncertainty_us`
/// becomes `uncertainty`.
fn to_id(text: &str) -> String {
    let text = text.to_ascii_lowercase().replace(" a ", " ");
    let words = text.split(|ch: char| !ch.is_alphanumeric());
    let kept: Vec<&str> = words.filter(|word| !["", "an", "the", "us", "ppm"].contains(word)).collect();
    kept.join("-")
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
        let is_lab_start = block.link.is_none() && block.scene_lines().next().is_none() && !has_setup;
        let omissions = Omissions::read(block, &start)?;
        let mut figure = Self { start, script, is_lab_start, controls: Vec::new(), omissions };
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
        match plan_sequence(&self.script, session, instructions) {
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
            (_, OfferKind::Lab | OfferKind::Heal, _) => return offer.id.clone(),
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

    /// Returns the moves that a press of a button makes in a run, in order. There are none if it cannot act there.
    pub fn plan(&self, shown: &ShownControl, session: &Session) -> Vec<PlannedMove> {
        let Some(offer) = self.controls.get(shown.index) else { return Vec::new() };
        let plain = ControlRule::default();
        let label = LocalizedString::from_fn(&|_| shown.label.clone());
        if shown.is_repair {
            let repair = Control::heal_with(self.repair(offer, session));
            return plan(&self.script, session, &|_| Some(repair.clone()), &label, &plain);
        }
        if let OfferKind::Sequence(instructions) = &offer.kind {
            return plan_sequence(&self.script, session, instructions).unwrap_or_default();
        }
        let rule = self.script.control_rules(session).find(|rule| rule.ids.contains(&offer.id));
        plan(
            &self.script,
            session,
            &|world| self.control(offer, session, world),
            &label,
            rule.unwrap_or(&plain),
        )
    }

    /// Returns the sentence that the reader has pressed the button at `index`, if its label is the author's.
    pub fn describe_press(&self, index: usize, lang: Lang) -> Option<String> {
        let label = self.controls.get(index)?.label.as_ref()?;
        Some(fill!(strings::NARRATOR_SENTENCE, lang, clause = fill!(strings::NARRATOR_PRESSED, lang, label)))
    }

    /// Returns whether a button is the author's own, is the only control, and can act only from the first frame.
    pub fn needs_reset(&self, shown: &ShownControl, session: &Session) -> bool {
        self.controls.get(shown.index).is_some_and(|offer| matches!(offer.kind, OfferKind::Sequence(_)))
            && !shown.is_repair
            && self.controls.len() == 1
            && self.plan(shown, session).is_empty()
            && !self.plan(shown, &self.start).is_empty()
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

    /// Returns the actions that repair what a button last broke, or a gesture with the same effect.
    fn repair(&self, offer: &Offer, session: &Session) -> Vec<Action> {
        if offer.repeats_while.as_ref().is_some_and(|it| it.holds(session, session.state(), None).is_some()) {
            return Vec::new();
        }
        if let Some(control) = self.control(offer, session, session.world())
            && offer.is_replaced_by(&control)
        {
            return actions_of(Some(control));
        }
        let mut open = repairs(session, session.world());
        match &offer.kind {
            OfferKind::Crash(nodes) => {
                open.retain(|it| matches!(it, Action::Restart(node) if nodes.contains(node)));
                // The button can still crash the nodes that are up.
                if open.len() < nodes.len() {
                    open.clear();
                }
            }
            OfferKind::Isolate(_) => open.retain(|it| *it == Action::Heal),
            _ if open.is_empty() => {}
            OfferKind::Sequence(instructions) => {
                let initial = repairs(&self.start, self.start.world());
                open.retain(|repair| {
                    !initial.contains(repair)
                        && instructions.iter().any(|it| it.is_repaired_by(repair, session.world()))
                });
            }
            _ => {
                let needed = self.repairs_of_last_press(offer, session);
                open.retain(|it| needed.contains(it));
            }
        }
        open
    }

    /// Finds the latest actions that equal those of the offered button, and returns the repairs that they made necessary.
    fn repairs_of_last_press(&self, offer: &Offer, session: &Session) -> Vec<Action> {
        let run = session.run();
        let applied = applied_actions(session);
        let mut needed = Vec::new();
        let mut pressed_us = 0;
        for (first, scheduled) in applied.iter().enumerate().rev().take(MAX_SEARCHED_ACTIONS) {
            // The last of several crashes may look like a whole press, so all of that instant is searched.
            if scheduled.time.at_us < pressed_us {
                break;
            }
            // What the button would have done just before this action.
            let before = run.state_after(run.common_prefix_len(&applied[..first])).world;
            let own = actions_of(self.control(offer, session, &before));
            let following = applied[first..].iter().map(|it| &it.action).take(own.len());
            if own.is_empty() || !following.eq(&own) {
                continue;
            }
            pressed_us = scheduled.time.at_us;
            let end = run.steps_until(pressed_us).min(run.common_prefix_len(&applied[..first + own.len()]));
            let needed_before = repairs(session, &before);
            needed = repairs(session, &run.state_after(end).world);
            needed.retain(|it| !needed_before.contains(it));
        }
        needed
    }
}
