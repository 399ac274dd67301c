//! Says in plain words what a user did, such as "You crashed n1, then healed the network.", and why a
//! command would do nothing.

use faultscope_core::NodeId;
use faultscope_lab::i18n::{Lang, LocalizedText, Wording, fill, format_list, format_percent};
use faultscope_lab::units::format_duration;
use faultscope_sim::{Action, LinkSelector, Payload, Status, World};

use super::Session;
use crate::strings;

impl Session {
    /// Returns a sentence that says that the user applied these actions, in order. Without any, they let time pass.
    pub fn describe_moves(&self, actions: &[Action], lang: Lang) -> String {
        if actions.is_empty() {
            return strings::NO_MOVES.get(lang).to_owned();
        }
        let moves: Vec<String> = actions.iter().map(|action| self.describe_move(action, lang)).collect();
        fill!(strings::YOUR_MOVES, lang, moves = join_moves(&moves, lang))
    }

    /// Describes an action in the past tense and without its subject, such as "crashed Bank A". The text does not
    /// depend on the cursor.
    pub fn describe_move(&self, action: &Action, lang: Lang) -> String {
        self.describe_named_move(action, None, lang)
    }

    /// Like [`Session::describe_move`], but names the message or timer that the action finds in `world`.
    pub fn describe_move_in(&self, world: &World, action: &Action, lang: Lang) -> String {
        let name = match action {
            Action::Drop(id)
            | Action::Hold(id)
            | Action::Release(id)
            | Action::Deliver(id)
            | Action::Duplicate(id)
            | Action::Delay { message: id, .. } => {
                world.messages_in_flight().find(|it| it.message_id() == *id).map(|message| {
                    // A type that the picture writes in capitals, such as COMMIT, is spelt that way here too.
                    let (name, style) =
                        (message.body.name(), self.variant.message_style(world, message, lang.into()));
                    if style.label == name.to_ascii_uppercase() { style.label } else { name.to_owned() }
                })
            }
            Action::Fire { node, index } => world.node(*node).and_then(|node| {
                Some(
                    self.lab
                        .timer_label(node.timer_name(node.timers().nth(*index as usize)?), lang)
                        .to_owned(),
                )
            }),
            _ => None,
        };
        self.describe_named_move(action, name.as_deref(), lang)
    }

    fn describe_named_move(&self, action: &Action, name: Option<&str>, lang: Lang) -> String {
        let list = |ids: &[NodeId]| format_list(&Vec::from_iter(ids.iter().map(ToString::to_string)), lang);
        let (ids, wording) = (action.nodes(), self.wording(lang));
        let (sender, receiver) = ids.split_at(ids.len().min(1));
        let [from, to] = match action {
            Action::Partition { from, to, .. } => [list(from), list(to)],
            _ => [list(sender), list(receiver)],
        };
        let nodes = match action {
            Action::Zone { zone, .. } => fill!(strings::MOVE_ZONE, lang, zone = zone + 1),
            Action::Latency { links, .. }
            | Action::Loss { links, .. }
            | Action::Duplication { links, .. }
            | Action::Reordering { links, .. } => describe_links(*links, lang),
            _ => list(&ids),
        };
        let (template, amount) = match (action, name) {
            (Action::Command { tokens, .. }, _) => {
                (strings::MOVE_COMMAND, self.command_text(tokens, wording))
            }
            (Action::Fire { .. }, Some(name)) => (strings::MOVE_FIRE_NAMED, wording.value(&name)),
            (Action::Partition { from, to, one_way: false }, _) if from.len() > 1 && to.is_empty() => {
                (strings::MOVE_CUT_GROUP, String::new())
            }
            _ => template(action),
        };
        let message = match name {
            Some(name) => fill!(strings::MOVE_NAMED_MESSAGE, lang, name),
            None => strings::MOVE_ANY_MESSAGE.get(lang).to_owned(),
        };
        fill!(template, wording, nodes, from, to; amount, message)
    }

    fn command_text(&self, tokens: &[String], wording: Wording<'_>) -> String {
        self.parse_command(tokens)
            .map_or_else(|| tokens.join(" "), |body| self.variant.describe_command(&body, wording))
    }

    /// Parses the words of a command, as in a link.
    pub fn parse_command(&self, tokens: &[String]) -> Option<Payload> {
        self.run().config().factory.parse_command(&Vec::from_iter(tokens.iter().map(String::as_str))).ok()
    }

    /// Returns the lab's reason why `action` would do nothing at the cursor, if it is a command.
    pub fn command_obstacle(&self, action: &Action) -> Option<LocalizedText> {
        let Action::Command { node, tokens } = action else { return None };
        let node = self.world().node(*node).filter(|node| node.status == Status::Up)?;
        self.variant.command_obstacle(self.world(), node, &self.parse_command(tokens)?)
    }
}

/// Joins descriptions of moves: "a, b, then c".
pub fn join_moves(moves: &[String], lang: Lang) -> String {
    match moves {
        [earlier @ .., last] if !earlier.is_empty() => {
            earlier.join(strings::MOVE_SEPARATOR.get(lang)) + strings::LAST_MOVE_SEPARATOR.get(lang) + last
        }
        _ => moves.concat(),
    }
}

fn describe_links(links: LinkSelector, lang: Lang) -> String {
    match links {
        LinkSelector::All => strings::MOVE_ALL_LINKS.get(lang).to_owned(),
        LinkSelector::One { from, to } => fill!(strings::MOVE_LINK, lang, from, to),
        LinkSelector::Zones { from, to } => {
            fill!(strings::MOVE_ZONE_LINKS, lang, from = from + 1, to = to + 1)
        }
    }
}

/// Returns the text for an action, and the value of its `amount` placeholder.
fn template(action: &Action) -> (LocalizedText, String) {
    let plain = |text| (text, String::new());
    let shift = |by_us: i64, forward, back| {
        (if by_us < 0 { back } else { forward }, format_duration(by_us.unsigned_abs()))
    };
    match *action {
        Action::Zone { node_action, .. } => template(&node_action.for_node(NodeId::server(1))),
        Action::Crash { .. } => plain(strings::MOVE_CRASH),
        Action::Restart(_) => plain(strings::MOVE_RESTART),
        Action::Pause(_) => plain(strings::MOVE_PAUSE),
        Action::Resume(_) => plain(strings::MOVE_RESUME),
        Action::Join(_) => plain(strings::MOVE_JOIN),
        Action::Partition { ref to, one_way, .. } => plain(match (one_way, to.is_empty()) {
            (false, true) => strings::MOVE_CUT,
            (false, false) => strings::MOVE_CUT_BETWEEN,
            (true, true) => strings::MOVE_ONE_WAY,
            (true, false) => strings::MOVE_ONE_WAY_BETWEEN,
        }),
        Action::Heal => plain(strings::MOVE_HEAL),
        Action::HealPartition(_) => plain(strings::MOVE_HEAL_PARTITION),
        Action::Latency { ref latency, .. } => (strings::MOVE_LATENCY, format_duration(latency.range_us.end)),
        Action::Loss { probability_ppm, .. } => (strings::MOVE_LOSS, format_percent(probability_ppm)),
        Action::Duplication { probability_ppm, .. } => {
            (strings::MOVE_DUPLICATION, format_percent(probability_ppm))
        }
        Action::Reordering { probability_ppm, .. } => {
            (strings::MOVE_REORDERING, format_percent(probability_ppm))
        }
        Action::Disk { high_us, .. } => (strings::MOVE_DISK, format_duration(high_us)),
        Action::Wipe(_) => plain(strings::MOVE_WIPE),
        Action::Clock { offset_us: 0, rate_ppm: 0, .. } => plain(strings::MOVE_CLOCK_RESET),
        Action::Clock { offset_us: 0, rate_ppm, .. } => {
            let text = if rate_ppm < 0 { strings::MOVE_CLOCK_SLOWER } else { strings::MOVE_CLOCK_FASTER };
            (text, format_percent(rate_ppm.unsigned_abs()))
        }
        Action::Clock { offset_us: by_us, .. } | Action::StepClock { by_us, .. } => {
            shift(by_us, strings::MOVE_CLOCK_FORWARD, strings::MOVE_CLOCK_BACK)
        }
        Action::Processor { high_us: 0, .. } => plain(strings::MOVE_PROCESSOR_RESET),
        Action::Processor { .. } => plain(strings::MOVE_PROCESSOR),
        Action::Restore => plain(strings::MOVE_RESTORE),
        Action::RepairAll => plain(strings::MOVE_REPAIR_ALL),
        Action::Drop(_) => plain(strings::MOVE_DROP),
        Action::Hold(_) => plain(strings::MOVE_HOLD),
        Action::Release(_) => plain(strings::MOVE_RELEASE),
        Action::Deliver(_) => plain(strings::MOVE_DELIVER),
        Action::Duplicate(_) => plain(strings::MOVE_DUPLICATE),
        Action::Delay { by_us, .. } => (strings::MOVE_DELAY, format_duration(by_us)),
        Action::Fire { .. } => plain(strings::MOVE_FIRE),
        Action::FinishWrite(_) => plain(strings::MOVE_FINISH_WRITE),
        Action::Pick { .. } => plain(strings::MOVE_PICK),
        Action::Load(_) | Action::Command { .. } => plain(strings::MOVE_LOAD),
        Action::Manual => plain(strings::MOVE_MANUAL),
        Action::Automatic => plain(strings::MOVE_AUTOMATIC),
        Action::SetInboxOrder { .. } => plain(strings::MOVE_INBOX_ORDER),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::examples::open;

    #[test]
    fn moves_are_described_without_ids_of_messages_or_microseconds() {
        let session = open("ball:again;r1;s1").unwrap();
        for (actions, expected) in [
            ("", "You let time pass."),
            (
                "crash.n1 cut.n1_n2 heal",
                "You crashed n1, cut off n1 and n2 from the rest, then healed the network.",
            ),
            ("cut.n1.n2", "You cut n1 off from n2."),
            ("deliver.n1-n2.4", "You let a message from n1 reach n2."),
            ("clock.n2.60000000", "You set the clock of n2 forward by 60 s."),
            ("clock.n1.0.-200000", "You made the clock of n1 run 20 % slow."),
            ("loss.300000", "You set the loss rate of all links to 30 %."),
            ("crash.z2", "You crashed zone z2."),
        ] {
            let actions: Vec<Action> =
                actions.split_whitespace().map(|it| Action::parse(it).unwrap()).collect();
            assert_eq!(session.describe_moves(&actions, Lang::En), expected);
            assert!(!session.describe_moves(&actions, Lang::Zh).contains('{'));
        }
    }
}
