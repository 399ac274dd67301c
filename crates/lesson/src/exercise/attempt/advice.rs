//! Tells the learner which moves can be made now, and why another cannot.

use faultscope_framework::phrases;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::{Lang, LocalizedText, fill};
use faultscope_sim::{Action, Status};

use crate::exercise::{ButtonGroup, Exercise};
use crate::language::moves::has_effect;
use crate::{is_free_action, strings};

/// The number of groups of buttons above which advice does not name them.
const MAX_NAMED_GROUPS: usize = 2;

impl Exercise {
    /// Returns why the learner may not apply `action` at the cursor, or `None` if [`Exercise::permits`] it.
    pub fn refusal(&self, action: &Action, session: &Session, lang: Lang) -> Option<String> {
        if self.permits(action, session) {
            return None;
        }
        let node = action.node().and_then(|id| session.world().node(id));
        let text = match (action, node.map(|node| node.status)) {
            _ if !self.is_open_at_cursor(session) => strings::REFUSAL_OUTSIDE,
            _ if !self.goal.allows_action(action) => strings::REFUSAL_OTHER,
            _ if !self.can_afford(action.verb(), session) => strings::REFUSAL_SPENT,
            (Action::Restart(_), _) => strings::REFUSAL_NOT_CRASHED,
            (Action::Heal | Action::HealPartition(_), _) => strings::REFUSAL_NO_PARTITION,
            (Action::Release(_), _) => strings::REFUSAL_NOT_HELD,
            (Action::Hold(id), _)
                if session.world().messages_in_flight().any(|it| it.message_id() == *id) =>
            {
                strings::REFUSAL_HELD
            }
            (Action::Partition { .. }, _) if !has_effect(action, session.world()) => strings::REFUSAL_CUT,
            (Action::Drop(_) | Action::Hold(_) | Action::Deliver(_) | Action::Duplicate(_), _) => {
                strings::REFUSAL_NOT_IN_FLIGHT
            }
            (_, Some(Status::Down)) => strings::REFUSAL_CRASHED,
            (Action::Resume(_), _) => strings::REFUSAL_NOT_FROZEN,
            (Action::Pause(_) | Action::Fire { .. } | Action::Command { .. }, Some(Status::Paused)) => {
                strings::REFUSAL_FROZEN
            }
            (Action::Fire { .. }, _) => strings::REFUSAL_NO_TIMER,
            _ => session.command_obstacle(action).unwrap_or(strings::REFUSAL_OTHER),
        };
        let node = action.node().map(|id| id.to_string()).unwrap_or_default();
        Some(fill!(text, session.wording(lang), node))
    }

    /// Returns whether the stored solution makes a move with this verb.
    pub fn is_solved_with(&self, verb: &str) -> bool {
        self.solution.moves.iter().any(|it| it.action.verb() == verb)
    }

    /// Returns whether the learner should be told of the repair with this verb: the solution makes it, or it undoes
    /// one of the learner's own moves.
    fn suggests_repair(&self, verb: &str, session: &Session) -> bool {
        let undoes = |made: &str| {
            matches!(
                (made, verb),
                ("crash", "restart") | ("pause", "resume") | ("hold", "release") | ("cut" | "oneway", "heal")
            )
        };
        self.is_solved_with(verb) || self.moves(session).iter().any(|made| undoes(made.action.verb()))
    }

    /// Returns a sentence that lists what the learner can do at the cursor.
    pub(super) fn advice(&self, session: &Session, lang: Lang) -> String {
        let mut options = self.paid_options(session, lang);
        let repairs = if self.hides_diagram { Vec::new() } else { self.repairs(session.world()) };
        // Repairs that are probably beside the point are named only if there is nothing else to suggest.
        let names_all =
            options.is_empty() && !repairs.iter().any(|it| self.suggests_repair(it.verb(), session));
        for repair in repairs.iter().filter(|it| names_all || self.suggests_repair(it.verb(), session)) {
            let is_only = repairs.iter().filter(|other| other.verb() == repair.verb()).count() == 1;
            let text = match repair {
                Action::Restart(_) if is_only => strings::OPTION_RESTART_NODE,
                Action::Resume(_) if is_only => strings::OPTION_RESUME_NODE,
                _ => describe_option(repair.verb()),
            };
            let node = repair.node().map(|id| id.to_string()).unwrap_or_default();
            let option = fill!(text, session.wording(lang), node);
            if !options.contains(&option) {
                options.push(option);
            }
        }
        if options.is_empty() {
            return strings::ATTEMPT_PAUSED_HELP.get(lang).to_owned();
        }
        let options = options.join(phrases::MOVE_SEPARATOR.get(lang));
        strings::OPTIONS.fill(lang, &[("options", &options)])
    }

    /// Returns a phrase for each usable group of buttons, and for each verb that is used on the diagram instead.
    fn paid_options(&self, session: &Session, lang: Lang) -> Vec<String> {
        let is_paid = |verb: &str| self.goal.allows(verb) || !is_free_action(verb);
        let is_usable = |group: &&ButtonGroup| {
            group.buttons.iter().any(|it| is_paid(it.action.verb()) && self.permits(&it.action, session))
        };
        let name = |group: &ButtonGroup| {
            let text = if group.buttons.len() == 1 { strings::OPTION_BUTTON } else { strings::OPTION_GROUP };
            text.fill(lang, &[("label", &self.label(group, lang))])
        };
        let mut options: Vec<String> = self.groups().iter().filter(is_usable).map(name).collect();
        if options.len() > MAX_NAMED_GROUPS {
            options = vec![strings::OPTION_ANY_BUTTON.get(lang).to_owned()];
        }
        for action in self.diagram_moves(session.world()) {
            let verb = action.verb();
            let option = describe_option(action.verb()).get(lang);
            if self.goal.allows(verb)
                && self.buttons().all(|button| button.action.verb() != verb)
                && self.permits(&action, session)
                && options.iter().all(|other| other != option)
            {
                options.push(option.to_owned());
            }
        }
        options
    }
}

fn describe_option(verb: &str) -> LocalizedText {
    match verb {
        "crash" => strings::OPTION_CRASH,
        "restart" => strings::OPTION_RESTART,
        "pause" => strings::OPTION_PAUSE,
        "resume" => strings::OPTION_RESUME,
        "cut" => strings::OPTION_CUT,
        "heal" => strings::OPTION_HEAL,
        "release" => strings::OPTION_RELEASE,
        "drop" | "duplicate" | "hold" | "deliver" => strings::OPTION_MESSAGE,
        _ => strings::OPTION_NODE,
    }
}
