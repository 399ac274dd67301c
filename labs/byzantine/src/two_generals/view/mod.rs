//! The view: a verdict above two tents, with the round's messages between them.

mod exchange;
mod fields;
mod history;

use faultscope_lab::prelude::*;
use faultscope_protocol::byzantine::two_generals::{General, Message, sender};

use self::history::{Fate, Round};
use super::model::TwoGeneralsModel;
use super::strings::setting::{ACKNOWLEDGEMENTS, AUTOMATIC};
use super::strings::{self, command};
use super::{Node, World};
use crate::strings::evidence::coordinated_attack::ROUND;

impl LabView for TwoGeneralsModel {
    type History = Round;

    const FORMATTERS: Formatters<General> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<General> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const PARTS: &'static [&'static str] =
        &["messages", "last", "second-last", "buttons", "removed", "copies"];
    const ANSWER_PARTS: &'static [&'static str] = &["outcome"];

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        general_name(node.id, lang)
    }

    fn appearance(&self, _: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        let remark = node.machine().map_or("", |general| decision_text(general.attacked).get(wording.lang));
        NodeAppearance { remark: remark.to_owned(), ..NodeAppearance::default() }
    }

    fn draw(&self, _: World<'_>, round: &Round, diagram: &mut Diagram<'_>) {
        let mut area = diagram.area().centered(900.0, 580.0);
        let top = area.take_top(if diagram.is_short() { 46.0 } else { 64.0 });
        diagram.part("headline", |diagram| draw_verdict(diagram, top, round));
        let tents = if diagram.is_wide() {
            [area.take_left(150.0), area.take_right(150.0)].map(|column| column.centered(140.0, 160.0))
        } else {
            let mut row = area.take_top(if diagram.is_short() { 66.0 } else { 120.0 });
            [row.take_left(136.0), row.take_right(136.0)]
        };
        for (side, tent) in (0..).zip(tents) {
            draw_general(diagram, tent, side, round);
        }
        exchange::draw(diagram, area.inset(8.0, 4.0), round);
    }

    fn message_style(&self, _: World<'_>, sent: InFlight<'_, Message>, wording: Wording<'_>) -> MessageStyle {
        MessageStyle::labeled(exchange::message_name(sent.body.position().1, wording.lang))
    }

    fn controls(&self, world: World<'_>, settings: &Settings) -> Vec<Control> {
        let newest =
            world.messages_in_flight().filter(|message| !message.waiting).max_by_key(|message| message.id);
        let mut controls = vec![
            Control::slider("acknowledgements", ACKNOWLEDGEMENTS.title, ACKNOWLEDGEMENTS.key, 0..=5),
            Control::button(
                "capture-messenger",
                strings::CAPTURE_MESSENGER,
                newest.map(|message| Action::Drop(message.message_id())),
            ),
            Control::heal(&world),
        ];
        if !settings.read(AUTOMATIC) {
            controls.insert(1, start_button(world));
        }
        controls
    }
}

/// Returns the button that starts the next round, once both generals are running and have decided.
fn start_button(world: World<'_>) -> Control {
    let is_ready = world.servers().all(|node| node.status == Status::Up && node.timers().next().is_none());
    let round = world.servers().filter_map(Node::machine).fold(1, |round, general| general.round.max(round));
    let actions = [sender(1), sender(0)].map(|id| Action::command(id, &format!("start.{round}")));
    Control::button("start-round", command::START.title, actions.into_iter().filter(|_| is_ready))
}

fn general_name(id: NodeId, lang: Lang) -> String {
    fill!(strings::GENERAL, lang, letter = exchange::letter(id))
}

fn decision_text(attacks: Option<bool>) -> LocalizedText {
    match attacks {
        Some(true) => strings::ATTACKS,
        Some(false) => strings::STAYS,
        None => strings::UNDECIDED,
    }
}

fn draw_verdict(diagram: &mut Diagram<'_>, mut rect: Rect, round: &Round) {
    let (lang, wording) = (diagram.lang(), diagram.wording());
    let mut detail = match diagram.evidence(ROUND) {
        Some(round) => fill!(strings::ALONE_EARLIER, lang, round),
        None => strings::GOAL.get(lang).to_owned(),
    };
    let (title, color) =
        match round.attacks[0].zip(round.attacks[1]).filter(|_| !diagram.is_masked("outcome")) {
            None => (fill!(strings::ROUND, lang, round = round.number.max(1)), ColorToken::Ink),
            Some((true, true)) => (strings::BOTH.get(lang).to_owned(), ColorToken::Ok),
            Some((false, false)) => (strings::NEITHER.get(lang).to_owned(), ColorToken::Ink),
            Some((_, is_second)) => {
                let attacker = sender(is_second.into());
                // If his last message was answered, he knows that it arrived.
                let mut unanswered = round
                    .messengers
                    .iter()
                    .rev()
                    .take_while(|it| it.id.from == attacker || it.fate != Fate::Received);
                if unanswered.any(|it| it.id.from == attacker) {
                    detail = strings::CANNOT_TELL.get(lang).to_owned();
                }
                let name = general_name(attacker, lang);
                (fill!(strings::ALONE, wording, general = name), ColorToken::Danger)
            }
        };
    let font = TextStyle::sans(if diagram.is_short() { 19.0 } else { 26.0 });
    let mut widgets = diagram.widgets(None);
    widgets.text(rect.take_top(rect.height * 0.55), &title, font, color);
    widgets.text(rect.take_top(18.0), &detail, font::BODY, ColorToken::InkSoft);
}

/// Draws the first general if `side` is 0, and the second if it is 1.
fn draw_general(diagram: &mut Diagram<'_>, rect: Rect, side: u8, round: &Round) {
    let (id, lang, attacks) = (sender(side), diagram.lang(), round.attacks[usize::from(side)]);
    let tint = attacks.map_or(Tint::Neutral, |attacks| Tint::owner(attacks.into()));
    let status = decision_text(attacks).get(lang).to_owned();
    let style = NodeStyle { tint, status, status_tint: tint, ..diagram.node_style(id, NodeShape::Tent) };
    let mut inside = diagram.node(id, rect, &style);
    let expected = (diagram.settings().read(ACKNOWLEDGEMENTS) + 1 + side) / 2;
    let count =
        round.messengers.iter().filter(|sent| sent.id.to == id && sent.fate == Fate::Received).count();
    let tally = fill!(strings::RECEIVED, lang, count, expected);
    // The count belongs to the run, so it would contradict a sketch of another protocol.
    let is_sketch = diagram.is_lit("removed") || diagram.is_lit("copies");
    let (line, mut widgets) = (inside.take_top(18.0), diagram.widgets(id));
    if !is_sketch {
        widgets.text(line, &tally, font::BODY.middle(), ColorToken::InkSoft);
    }
    if let Some(attacks) = attacks.filter(|_| inside.height >= 16.0) {
        widgets.icon(
            inside.centered(40.0, 40.0),
            if attacks { Icon::Sword } else { Icon::Flag },
            ColorToken::Ink,
        );
    }
}
