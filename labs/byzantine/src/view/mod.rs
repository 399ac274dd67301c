//! The view of the generals. The user plays the traitor, with a switch for what it tells each loyal lieutenant.

mod fields;
mod history;
mod parts;
mod rows;
mod situation;
mod triangle;
mod verdict;

use faultscope_lab::prelude::*;
use faultscope_protocol::byzantine::{Command, General, Message, Order};

use self::history::Attempts;
use self::situation::Situation;
use super::model::GeneralsModel;
use super::strings::{self, setting};
use super::{Node, World};

impl LabView for GeneralsModel {
    type History = Attempts;

    const FORMATTERS: Formatters<General> =
        Formatters::new(strings::message, strings::note, strings::command, strings::reply);
    const STATE: StateFn<General> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const PARTS: &'static [&'static str] = &["orders", "relays", "values", "switches", "attempts"];
    const ANSWER_PARTS: &'static [&'static str] = &["outcome", "choices"];

    fn summary(&self, world: World<'_>, attempts: &Attempts, _: &Settings) -> Map<String, Value> {
        // A general who missed the latest order still stores his previous decision, so count what is drawn.
        let count = |order| {
            let situation = Situation::new(world).filter(|it| it.outcome().is_some())?;
            Some(situation.generals().filter(|&id| situation.decision(id) == Some(order)).count() as u64)
        };
        let (attacking, retreating) = (count(Order::Attack), count(Order::Retreat));
        // A crash erases the record of what a traitor said.
        let is_truthful = Situation::new(world).is_some_and(|it| {
            it.params.traitors.iter().all(|&id| it.instance(id).is_some() && !it.has_lied(id))
        });
        merge_fields([json!({
            "messages": attempts.messages,
            "attacking": attacking,
            "retreating": retreating,
            "is_truthful": is_truthful,
        })])
    }

    fn command_obstacle(&self, _: World<'_>, node: Node<'_>, command: &Command) -> Option<LocalizedText> {
        let general = node.machine()?;
        let Command::Tell(to, tactic) = *command else { return None };
        (!general.is_random && general.tactic(to) == tactic).then_some(strings::SAME_TACTIC)
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        parts::name(node.id, lang)
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        let Some(situation) = Situation::new(world) else { return NodeAppearance::default() };
        let role =
            if situation.params.is_traitor(node.id) { strings::VIEW_TRAITOR } else { strings::VIEW_LOYAL };
        let remark = parts::decision_text(situation, node.id, wording.lang);
        NodeAppearance {
            role: role.get(wording.lang).to_owned(),
            remark,
            remark_is_input: true,
            ..NodeAppearance::default()
        }
    }

    fn draw(&self, world: World<'_>, attempts: &Attempts, diagram: &mut Diagram<'_>) {
        let Some(situation) = Situation::new(world) else { return diagram.peers() };
        let has_room = diagram.options.width >= 690.0 && diagram.options.height >= 400.0;
        match situation.sole_traitor().filter(|_| has_room && situation.params.generals <= 4) {
            Some(traitor) => {
                diagram.encloses_partitions = true;
                triangle::draw(diagram, situation, attempts, traitor);
            }
            None => rows::draw(diagram, situation, attempts),
        }
    }

    fn message_style(&self, _: World<'_>, sent: InFlight<'_, Message>, wording: Wording<'_>) -> MessageStyle {
        let report = sent.body.report();
        let signature = if report.is_forged { strings::VIEW_FORGED } else { strings::VIEW_SIGNED };
        MessageStyle::labeled(if self.is_signed { signature.get(wording.lang) } else { "" }).with_payload(
            Chip::new(strings::order_name(&report.order, wording.lang), parts::tint(report.order)),
        )
    }

    fn controls(&self, world: World<'_>, settings: &Settings) -> Vec<Control> {
        let counts = [(strings::CONTROL_THREE, 3), (strings::CONTROL_FOUR, 4)].map(|(label, count)| {
            (
                label,
                Interaction::Set(setting::GENERALS.key, count.to_string()),
                settings.read(setting::GENERALS) == count,
            )
        });
        let is_loyal = settings.read(setting::COMMANDER) == setting::Commander::Loyal;
        let commander = |value: &str| Interaction::Set(setting::COMMANDER.key, value.to_owned());
        let roles = [
            (strings::VIEW_COMMANDER, commander("traitor"), !is_loyal),
            (strings::CONTROL_LIEUTENANT, commander("loyal"), is_loyal),
        ];
        let kinds = [
            (strings::CONTROL_ORAL, Interaction::Variant(self.pair[0]), !self.is_signed),
            (strings::CONTROL_SIGNED, Interaction::Variant(self.pair[1]), self.is_signed),
        ];
        let again = Situation::new(world).map(|situation| parts::send_again(situation, None));
        vec![
            Control::switch("generals", strings::CONTROL_GENERALS, counts),
            Control::switch("role", strings::CONTROL_ROLE, roles),
            Control::switch("orders", strings::CONTROL_ORDERS, kinds),
            Control::button("send-again", strings::CONTROL_SEND_AGAIN, again.unwrap_or_default()),
            Control::heal(&world),
        ]
    }
}
