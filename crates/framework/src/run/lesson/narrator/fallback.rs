//! The sentences that suit any move in any lab, for when the script has none.

use faultscope_lab::control::Control;
use faultscope_lab::i18n::{Lang, LocalizedString, LocalizedText, fill, format_percent};
use faultscope_lab::schema::{Setting, SettingKind, SettingValue, Unit};
use faultscope_lab::units::{format_duration, format_thousands};
use faultscope_sim::{Action, Node, Property, SimState, Status, Step, StepKind};

use super::Remark;
use super::forecast::{Forecast, violation_step};
use crate::run::lesson::exercise::has_effect;
use crate::run::move_log::{Move, MoveKind, VARIANT_KEY};
use crate::run::session::{Session, join_moves};
use crate::strings;

/// The maximum number of actions that a sentence lists.
const MAX_LISTED_ACTIONS: usize = 3;
/// The number of steps that are shown before the narrator says that something expected has not happened.
const WAIT_STEPS: usize = 16;
/// The maximum number of nodes whose roles are compared.
const MAX_COMPARED_NODES: usize = 32;

/// Returns a clause that says what the user did, such as "You crashed {n1}".
pub(super) fn describe_move(forecast: &Forecast<'_>, lang: Lang) -> String {
    let (session, Some(made)) = (forecast.session(), forecast.made()) else { return String::new() };
    let is_command = |action: &Action| matches!(action, Action::Command { .. });
    let actions = made.actions().iter().map(|scheduled| &scheduled.action);
    let is_long = actions.len() > MAX_LISTED_ACTIONS;
    match made.kind {
        MoveKind::Actions(_, Some(Control::HEAL_LABEL)) if actions.len() > 1 => {
            strings::NARRATOR_HEALED.get(lang).to_owned()
        }
        // A button's label says more than the command that it sends.
        MoveKind::Actions(_, Some(label)) if is_long || actions.clone().any(is_command) => {
            fill!(strings::NARRATOR_PRESSED, lang, label = label.get(lang))
        }
        MoveKind::Actions(..) if !is_long => {
            let moves: Vec<String> = actions.map(|action| session.describe_move(action, lang)).collect();
            fill!(strings::NARRATOR_ACTED, lang, moves = join_moves(&moves, lang))
        }
        MoveKind::Actions(..) => fill!(strings::NARRATOR_ACTED_OFTEN, lang, count = actions.len()),
        MoveKind::Change(key, _) => describe_change(key, session, lang),
        MoveKind::Reschedule => strings::NARRATOR_RESCHEDULED.get(lang).to_owned(),
        MoveKind::Undo(ref undone, Some(label)) if undone.iter().any(|it| is_command(&it.action)) => {
            fill!(strings::NARRATOR_UNDID_PRESS, lang, label = label.get(lang))
        }
        MoveKind::Undo(ref undone, _) if (1..=MAX_LISTED_ACTIONS).contains(&undone.len()) => {
            let moves: Vec<String> =
                undone.iter().map(|it| session.describe_move(&it.action, lang)).collect();
            fill!(strings::NARRATOR_UNDID_ACTIONS, lang, moves = join_moves(&moves, lang))
        }
        MoveKind::Undo(..) => strings::NARRATOR_UNDID.get(lang).to_owned(),
        MoveKind::Queued(label) | MoveKind::Unavailable(label) => {
            fill!(strings::NARRATOR_PRESSED, lang, label = label.get(lang))
        }
    }
}

fn describe_change(key: &str, session: &Session, lang: Lang) -> String {
    let Some(setting) = session.schema().iter().find(|setting| setting.key == key && key != VARIANT_KEY)
    else {
        return fill!(strings::NARRATOR_SWITCHED, lang, title = session.variant().info().title.get(lang));
    };
    let title = setting.title.get(lang);
    match session.settings().get(key).and_then(|value| describe_value(setting, value, lang)) {
        Some(value) => fill!(strings::NARRATOR_SET, lang, title, value),
        None => fill!(strings::NARRATOR_CHANGED, lang, title),
    }
}

/// Returns a setting's value in words, unless it is too long for a sentence.
fn describe_value(setting: &Setting, value: SettingValue, lang: Lang) -> Option<String> {
    Some(match (value, setting.kind, setting.unit) {
        (SettingValue::Number(us), _, Unit::Micros) => format_duration(us),
        (SettingValue::Number(ppm), _, Unit::Ppm) => format_percent(u32::try_from(ppm).ok()?),
        (SettingValue::Number(number), _, Unit::Count) => format_thousands(number),
        (SettingValue::Choice(index, _), SettingKind::Choice { options }, _) => {
            format!("“{}”", options.get(index)?.1.get(lang))
        }
        _ => return None,
    })
}

/// Creates a remark from a template, which may have the placeholders `action` and `what`.
fn remark(
    forecast: &Forecast<'_>,
    template: LocalizedText,
    step: u64,
    what: &dyn Fn(Lang) -> String,
) -> Remark {
    let text = |lang| fill!(template, lang, action = describe_move(forecast, lang), what = what(lang));
    Remark { text: LocalizedString::from_fn(&text), step, line: None }
}

fn plain_remark(forecast: &Forecast<'_>, template: LocalizedText, step: u64) -> Remark {
    remark(forecast, template, step, &|_| String::new())
}

/// Returns the remark that names the move and nothing else.
pub(super) fn only_the_move(forecast: &Forecast<'_>) -> Remark {
    Remark { text: LocalizedString::from_fn(&|lang| describe_move(forecast, lang)), step: 0, line: None }
}

/// Returns the suggestion for a user who has met every challenge.
pub(super) fn go_on() -> Remark {
    Remark {
        text: LocalizedString::from_fn(&|lang| strings::NARRATOR_GO_ON.get(lang).to_owned()),
        step: 0,
        line: None,
    }
}

fn property_title(session: &Session, property: &Property, lang: Lang) -> String {
    session.lab().property(property.id).map_or(property.id, |it| it.title.get(lang)).to_owned()
}

/// Reports a violation that the cursor has passed, without linking it to a move.
pub(super) fn unprompted_violation(session: &Session, property: &Property) -> Remark {
    let text =
        |lang| fill!(strings::NARRATOR_VIOLATION, lang, what = property_title(session, property, lang));
    Remark { text: LocalizedString::from_fn(&text), step: 0, line: None }
}

/// Returns the most telling thing that follows the move.
pub(super) fn outcome(forecast: &Forecast<'_>) -> Remark {
    let session = forecast.session();
    let plain = |template| plain_remark(forecast, template, 0);
    match (forecast.made(), forecast.violations().min_by_key(|property| violation_step(property))) {
        (Some(made), Some(property)) if made.kind.has_effects() => {
            let step = violation_step(property).unwrap_or_default();
            remark(forecast, strings::NARRATOR_VIOLATED, step, &|lang| {
                property_title(session, property, lang)
            })
        }
        (_, Some(property)) => unprompted_violation(session, property),
        (None, None) => {
            let text = |lang| session.lab().description.get(lang).trim_end_matches(['.', '。']).to_owned();
            Remark { text: LocalizedString::from_fn(&text), step: 0, line: None }
        }
        (Some(made), None) => match made.kind {
            MoveKind::Actions(..) => effect_of_actions(forecast, made),
            MoveKind::Change(..) => plain(strings::NARRATOR_REPLAYED),
            MoveKind::Reschedule => plain(strings::NARRATOR_NO_VIOLATION),
            MoveKind::Undo(..) => plain(strings::NARRATOR_AS_BEFORE),
            MoveKind::Queued(label) => {
                remark(forecast, strings::NARRATOR_QUEUED, 0, &|lang| label.get(lang).to_owned())
            }
            MoveKind::Unavailable(Control::HEAL_LABEL) => plain(strings::NARRATOR_NOTHING_TO_HEAL),
            MoveKind::Unavailable(_) => plain(strings::NARRATOR_UNAVAILABLE),
        },
    }
}

fn effect_of_actions(forecast: &Forecast<'_>, made: &Move) -> Remark {
    if !made.actions().iter().any(|scheduled| has_effect(&scheduled.action, &forecast.before().world)) {
        return plain_remark(forecast, strings::NARRATOR_NO_EFFECT, 0);
    }
    let effects: Vec<&Step> = forecast.steps().iter().filter(|step| step.action.is_none()).collect();
    let wait_end_step = effects.iter().take(WAIT_STEPS).next_back().map_or(0, |step| step.number);
    let lost_message = || {
        // Messages to other nodes may be lost because of an earlier move.
        let moved = made.actions().last()?.action.nodes();
        let is_moved = |step: &Step| step.node.is_some_and(|node| moved.contains(&node));
        let step = effects.iter().find(|step| step.kind == StepKind::Lost && is_moved(step))?;
        Some(about_node(forecast, strings::NARRATOR_MESSAGE_LOST, step))
    };
    answer(forecast, made, wait_end_step)
        .or_else(|| new_role(forecast))
        .or_else(|| next_request(forecast, made, wait_end_step))
        .or_else(lost_message)
        .unwrap_or_else(|| {
            let template =
                if effects.is_empty() { strings::NARRATOR_QUIET } else { strings::NARRATOR_CARRIED_ON };
            plain_remark(forecast, template, wait_end_step)
        })
}

/// Creates a remark whose `what` is the node of a step, and which is true from that step.
fn about_node(forecast: &Forecast<'_>, template: LocalizedText, step: &Step) -> Remark {
    let name = |lang| step.node.map(|node| forecast.session().node_name(node, lang)).unwrap_or_default();
    remark(forecast, template, step.number, &name)
}

/// Reports the answer to a client's request, if the move was one or let one finish.
fn answer(forecast: &Forecast<'_>, made: &Move, wait_end_step: u64) -> Option<Remark> {
    let is_request = |action: &Action| matches!(action, Action::Command { node, .. } if node.is_client());
    let is_new = made.actions().last().is_some_and(|scheduled| is_request(&scheduled.action));
    if !is_new && forecast.late_reply().is_none() {
        return None;
    }
    let template = if is_new { strings::NARRATOR_ANSWERED } else { strings::NARRATOR_ANSWERED_LATE };
    Some(match forecast.reply().and_then(|step| Some((step.number, step.body.as_ref()?))) {
        Some((step, body)) => {
            remark(forecast, template, step, &|lang| forecast.session().quotable_command(body, lang))
        }
        None => plain_remark(forecast, strings::NARRATOR_UNANSWERED, wait_end_step),
    })
}

/// Names the server that ends with the rarest new role, such as a leader. A role that is taken only late in the effects
/// is probably one of many that pass, and is not named.
fn new_role(forecast: &Forecast<'_>) -> Option<Remark> {
    let session = forecast.session();
    let role = |state: &SimState, node: &Node, lang| {
        let node = state.world.node(node.id).filter(|node| node.status == Status::Up);
        node.map(|node| session.variant().appearance(&state.world, node, lang).role).unwrap_or_default()
    };
    let servers = session.world().servers().take(MAX_COMPARED_NODES);
    let roles: Vec<(&Node, String)> =
        servers.map(|node| (node, role(session.state(), node, Lang::En))).collect();
    // A label with a number, such as a balance, is no role. Nor is it news that a node which was not running has one.
    let is_role = |label: &str| !label.is_empty() && !label.contains(|ch: char| ch.is_ascii_digit());
    let changed = roles.iter().filter(|(node, new)| {
        let old = role(forecast.before(), node, Lang::En);
        is_role(new) && is_role(&old) && *new != old
    });
    let (node, new) =
        changed.min_by_key(|(_, new)| roles.iter().filter(|(_, other)| other == new).count())?;
    let step = forecast.step_since(&|state| role(state, node, Lang::En) == *new);
    let is_lasting = session.world().is_quiescent() || 2 * step <= forecast.move_step() + session.step();
    let what = |lang| {
        let (name, role) = (session.node_name(node.id, lang), role(session.state(), node, lang));
        fill!(strings::NARRATOR_ROLE, lang, name, role)
    };
    is_lasting.then(|| remark(forecast, strings::NARRATOR_FOLLOWED_BY, step, &what))
}

/// Reports whether clients are still served.
fn next_request(forecast: &Forecast<'_>, made: &Move, wait_end_step: u64) -> Option<Remark> {
    let mut replies = forecast.steps().iter().filter(|step| step.kind == StepKind::Reply);
    let Some(step) = replies.clone().find(|step| step.called_us > Some(made.at_us)) else {
        let step = replies.next_back().map_or(0, |step| step.number + 1).max(wait_end_step);
        let is_waiting = forecast.session().world().live_commands().next().is_some();
        return is_waiting.then(|| plain_remark(forecast, strings::NARRATOR_WAITING, step));
    };
    let has_succeeded = step.body.as_ref().is_some_and(|body| body.name() == "ok");
    Some(about_node(
        forecast,
        if has_succeeded { strings::NARRATOR_SERVED } else { strings::NARRATOR_NOT_SERVED },
        step,
    ))
}
