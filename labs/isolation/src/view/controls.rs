//! The buttons within the diagram, and the controls below it.

use faultscope_lab::control::ControlKind;
use faultscope_lab::prelude::*;
use faultscope_lab::text_setting;
use faultscope_lab_shared::stepping::Stepping;
use faultscope_protocol::isolation::{Command, DATABASE, Level, Message, Params, Scenario};

use super::frame::Frame;
use super::story;
use crate::strings::{self, setting, variant, view as text};
use crate::{Node, World, query};

pub(super) fn below_diagram(world: World<'_>, settings: &Settings) -> Vec<Control> {
    let Some(params) = world.params() else { return Vec::new() };
    let heal = Control::heal(&world);
    let is_healthy = heal.kind == ControlKind::Button(Vec::new());
    vec![
        level_switch(params, settings),
        lesson_switch(params, settings),
        Control::text_field("schedule", text::SCHEDULE, setting::SCHEDULE.key),
        if is_healthy { Control::crash("crash-database", text::CRASH, &world, Some(DATABASE)) } else { heal },
    ]
}

/// Offers the main levels or, for MySQL, the two meanings of repeatable read. The latter is a setting, so that a
/// lesson can hand it over.
fn level_switch(params: &Params, settings: &Settings) -> Control {
    let key = setting::POSTGRESQL.key;
    if settings.get(key).is_some() {
        let option = |label, value: &str, level| {
            (label, Interaction::Set(key, value.to_owned()), level == params.level)
        };
        return Control::switch(
            "database",
            text::DATABASE,
            [
                option(text::MYSQL, "off", Level::MysqlRepeatableRead),
                option(text::POSTGRESQL, "on", Level::RepeatableRead),
            ],
        );
    }
    let levels = [
        (text::READ_COMMITTED, variant::READ_COMMITTED.id, Level::ReadCommitted),
        (text::SNAPSHOT, variant::REPEATABLE_READ.id, Level::RepeatableRead),
        (text::SSI, variant::SERIALIZABLE.id, Level::Serializable),
        (text::LOCKING, variant::TWO_PHASE_LOCKING.id, Level::TwoPhaseLocking),
    ];
    let is_in_use = |level| level == params.level && params.without.0 == 0;
    Control::switch(
        "isolation",
        text::LEVEL,
        levels.map(|(label, id, level)| (label, Interaction::Variant(id), is_in_use(level))),
    )
}

/// Offers the stories or, while a typed schedule replaces them, the way back.
fn lesson_switch(params: &Params, settings: &Settings) -> Control {
    let typed = settings.read(setting::SCHEDULE);
    if !typed.is_empty() {
        let set = |text| Interaction::Set(setting::SCHEDULE.key, text_setting::encode(text));
        return Control::switch(
            "scenario",
            text::STORY,
            [(text::STORY_BUILT_IN, set(""), false), (text::STORY_TYPED, set(typed), true)],
        );
    }
    let stories = [
        (text::STORY_DOCTORS, "doctors", Scenario::Doctors),
        (text::STORY_COUNTER, "counter", Scenario::Counter),
        (text::STORY_TRANSFER, "transfer", Scenario::Transfer),
    ];
    let choose = |id: &str| Interaction::Set(setting::SCENARIO.key, id.to_owned());
    Control::switch(
        "scenario",
        text::STORY,
        stories.map(|(label, id, story)| (label, choose(id), story == params.scenario)),
    )
}

fn stepping(world: World<'_>) -> Stepping<'_> {
    let is_automatic = world.clients().filter_map(query::session).any(|session| session.is_automatic);
    Stepping { world: *world, is_automatic }
}

/// Draws the buttons that affect all sessions. An exercise or a figure has none.
pub(super) fn draw_mode_buttons(diagram: &mut Diagram<'_>, rect: Rect, world: World<'_>) {
    if !world.params().is_some_and(Params::has_fixed_order) {
        // A first statement in flight would begin a transaction that no session runs.
        let late = world.messages_in_flight().filter(|it| matches!(it.body, Message::Query { index: 0, .. }));
        let drops = late.map(|message| Action::Drop(message.message_id())).collect();
        stepping(world).draw_order_button(diagram, rect, drops);
    } else if diagram.offers_run_controls() {
        let label = diagram.localize(text::CLEAR_SCHEDULE);
        let clear = Hotspot::new(label, Interaction::Set(setting::SCHEDULE.key, String::new()));
        diagram.button(None, rect, label, false, Ok(clear));
    }
}

/// Draws the button for a session's next statement, or what it waits for, and one to roll back.
pub(super) fn draw_session_buttons(
    diagram: &mut Diagram<'_>,
    mut rect: Rect,
    node: Node<'_>,
    frame: &Frame<'_>,
) {
    let Some(session) = query::session(node).filter(|_| !frame.params.has_fixed_order()) else { return };
    let (lang, name) = (diagram.lang(), diagram.wording().value(&format_args!("T{}", session.txn.session)));
    let is_exercise = diagram.options.exercise_verbs.is_some();
    let button = |diagram: &mut Diagram<'_>, rect: Rect, choices: &[&str], command| {
        let label = format!("{name}: {}", strings::command(&command, lang.into()));
        let hotspot = stepping(frame.world).step(label, node.id, faultscope_core::Command::name(&command));
        let hotspot = diagram
            .require_running(node.id)
            .map(|()| Hotspot { keeps_selection: frame.scroll == 0, ..hotspot });
        let fitting = choices.iter().find(|text| font::BODY.bold().width_of(text) <= rect.width - 6.0);
        diagram.button(Some(node.id), rect, fitting.unwrap_or(&""), command == Command::Next, hotspot);
    };
    let is_stacked = rect.height >= 60.0;
    rect = rect.inset(0.0, if is_stacked { 4.0 } else { 1.0 });
    let mut main = rect;
    let rollback = if is_stacked {
        main.take_bottom(28.0)
    } else {
        main.take_right(if rect.width >= 90.0 { 30.0 } else { 0.0 })
    };
    let whole = if is_stacked { main } else { rect };
    let blocker = frame.engine.and_then(|engine| engine.locks.blockers(session.txn).first().copied());
    if session.has_ended() {
        button(diagram, whole, &[text::AGAIN.get(lang), "↻"], Command::Retry);
    } else if let Some(blocker) = blocker {
        let label = fill!(text::WAITS_FOR, lang, name = frame.story.actor(blocker));
        diagram.widgets(node.id).chip(whole.inset(1.0, 1.0), &Chip::new(label, Tint::Warn));
    } else if let Some(next) = &session.next {
        let short = format!(
            "▸ {}",
            if frame.params.scenario == Scenario::Schedule {
                next.notation(session.txn.session)
            } else {
                story::keyword(next).to_owned()
            }
        );
        let full = fill!(text::RUN_NEXT, lang, statement = short);
        button(
            diagram,
            if is_exercise { whole } else { main },
            &[&full, &short, story::keyword(next), "▸"],
            Command::Next,
        );
        if !is_exercise && rollback.width > 0.0 {
            button(diagram, rollback, &[text::ROLL_BACK.get(lang), "×"], Command::Abort);
        }
    } else if let Some(step) = session.steps.last().filter(|_| session.is_pending()) {
        let reason = diagram.require_running(node.id).and(Err(diagram.about(text::AWAITS_RESULT, node.id)));
        diagram.button(
            Some(node.id),
            whole,
            &format!("{} …", story::keyword(&step.statement)),
            false,
            reason,
        );
    }
}
