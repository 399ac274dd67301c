//! The result of the latest instance, its explanation, and the table of the user's attempts.

use faultscope_lab::prelude::*;
use faultscope_protocol::byzantine::{COMMANDER, Order};

use super::history::{Attempts, combination};
use super::parts;
use super::situation::{InstanceResult, Situation};
use crate::strings::{self, setting};

/// What has come of the user's play as a traitor.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Headline {
    NoTraitor,
    Play,
    NoLie,
    LieFailed,
    OrdersLost,
    LieWorked,
}

impl Headline {
    const fn text(self) -> LocalizedText {
        match self {
            Self::NoTraitor => strings::VIEW_NO_TRAITOR,
            Self::Play => strings::VIEW_PLAY,
            Self::NoLie => strings::VIEW_NO_LIE,
            Self::LieFailed => strings::VIEW_LIE_FAILED,
            Self::OrdersLost => strings::VIEW_ORDERS_LOST,
            Self::LieWorked => strings::VIEW_LIE_WORKED,
        }
    }
}

/// Draws a headline, the state of the instance and, given the height, how the traitor wins. Until the user
/// has played, a lieutenant that cannot win is offered three generals instead.
pub(super) fn draw(diagram: &mut Diagram<'_>, mut rect: Rect, situation: Situation<'_>, attempts: &Attempts) {
    if diagram.is_masked("outcome") {
        return;
    }
    let wording = diagram.wording();
    let (lang, params, outcome) = (diagram.lang(), situation.params, situation.outcome());
    let is_untouched = params.is_automatic
        && situation.general(COMMANDER).is_some_and(|general| general.chosen_order.is_none());
    let loyal = situation.generals().filter(|&id| !params.is_traitor(id)).count();
    let headline = match outcome {
        _ if params.traitors.is_empty() => Headline::NoTraitor,
        None => Headline::Play,
        Some(_) if attempts.is_random || is_untouched => Headline::Play,
        // A crash erases the record of what a traitor said.
        Some(_) if params.traitors.iter().any(|&id| situation.instance(id).is_none()) => Headline::Play,
        Some(_) if !params.traitors.iter().any(|&id| situation.has_lied(id)) => Headline::NoLie,
        // A crash may have erased the one decision that differed.
        Some(InstanceResult::Agreed(count)) if count < loyal => Headline::Play,
        Some(InstanceResult::Agreed(_)) => Headline::LieFailed,
        Some(_) if situation.has_lost_orders() => Headline::OrdersLost,
        Some(_) => Headline::LieWorked,
    };
    let state = match outcome {
        Some(InstanceResult::Agreed(count)) if count < loyal => {
            fill!(strings::VIEW_SOME_DECIDED, lang, count, loyal)
        }
        Some(InstanceResult::Agreed(..=2)) => strings::VIEW_AGREE.get(lang).to_owned(),
        Some(InstanceResult::Agreed(count)) => fill!(strings::VIEW_ALL_AGREE, lang, count),
        Some(InstanceResult::Disobeyed(id)) if situation.instance(id).is_none() => {
            fill!(strings::VIEW_UNAWARE, wording, letter = parts::letter(id))
        }
        Some(InstanceResult::Disobeyed(id)) => {
            fill!(strings::VIEW_DISOBEYS, wording, letter = parts::letter(id))
        }
        Some(InstanceResult::Split) => strings::VIEW_SPLIT.get(lang).to_owned(),
        None if situation.latest.number == 0 && attempts.messages == 0 => {
            wording.text(strings::VIEW_NO_ORDER)
        }
        None if situation.latest.number == 0 || situation.is_over => {
            strings::VIEW_FORGOTTEN.get(lang).to_owned()
        }
        None => strings::VIEW_RUNNING.get(lang).to_owned(),
    };
    // Three generals with signatures cannot be beaten either, and an exercise or a figure fixes their number.
    let offers_three = params.generals > 3 && diagram.offers_run_controls();
    let suggests_three = headline == Headline::LieFailed && offers_three && !params.is_signed;
    let mut widgets = diagram.widgets(None);
    widgets.value(
        rect.take_top((rect.height / 2.2).min(38.0)),
        headline.text().get(lang),
        26.0,
        Anchor::Start,
        ColorToken::Ink,
    );
    let can_beat_three = !params.is_signed && situation.sole_traitor().is_some_and(|id| id != COMMANDER);
    if is_untouched && can_beat_three && offers_three {
        let label = strings::VIEW_START.get(lang);
        let hotspot = Hotspot::new(label, Interaction::Set(setting::GENERALS.key, "3".to_owned()));
        return diagram.button(None, rect.take_top(40.0).take_left(180.0), label, true, Ok(hotspot));
    }
    let mut line = rect.take_top(22.0);
    if let Some(outcome) = outcome.filter(|&it| it.is_violation() || it == InstanceResult::Agreed(loyal)) {
        let (icon, color) = if outcome.is_violation() {
            (Icon::Cross, ColorToken::Danger)
        } else {
            (Icon::Tick, ColorToken::Ok)
        };
        widgets.badge(line.take_left(23.0).at(0.4, 0.5), icon, color);
        widgets.text(line, &state, font::TITLE, color);
    } else {
        widgets.text(line, &state, font::BODY, ColorToken::Quiet);
    }
    if !params.traitors.is_empty() {
        let goal = match params.is_traitor(COMMANDER) {
            _ if suggests_three => strings::VIEW_TRY_THREE,
            true => strings::VIEW_GOAL_SPLIT,
            false => strings::VIEW_GOAL_DISOBEY,
        };
        rect.take_top(3.0);
        widgets.paragraph(rect, &wording.text(goal), font::BODY, ColorToken::InkSoft);
    }
}

/// Returns whether a loyal lieutenant has just two oral orders, which differ.
fn is_tied(situation: Situation<'_>) -> bool {
    let is_tied = |id| {
        situation.sources(id).all(|from| situation.heard(from, id).is_some())
            && situation.votes(id, Order::Attack) == (1, 1)
    };
    !situation.params.is_signed && situation.loyal_lieutenants().any(is_tied)
}

/// Returns a sentence on what matters in the latest instance.
pub(super) fn explanation(situation: Situation<'_>) -> LocalizedText {
    let params = situation.params;
    let instances = || situation.loyal_lieutenants().filter_map(|id| situation.instance(id));
    let has_both = instances().any(|instance| Order::ALL.iter().all(|&order| instance.has_heard(order)));
    let is_missing = |id| {
        situation.decision(id).is_some()
            && situation.sources(id).any(|from| situation.heard(from, id).is_none())
    };
    match (params.is_signed, params.is_traitor(COMMANDER)) {
        _ if params.rounds() == 1 => strings::VIEW_NO_RELAYS,
        _ if instances().any(|instance| !instance.forgers.is_empty()) => strings::VIEW_FORGERY,
        (true, _) if has_both => strings::VIEW_BOTH_SIGNED,
        (true, _) => strings::VIEW_SIGNED_RELAYS,
        (_, false) if is_tied(situation) => strings::VIEW_INDISTINGUISHABLE,
        _ if is_tied(situation) => strings::VIEW_TIE,
        _ if situation.loyal_lieutenants().any(is_missing) => strings::VIEW_MISSING,
        _ => strings::VIEW_RELAYS,
    }
}

/// Draws a column for each combination of orders to two or three lieutenants. With only one, names the remedy for a tie.
pub(super) fn draw_attempts(
    diagram: &mut Diagram<'_>,
    mut rect: Rect,
    situation: Situation<'_>,
    attempts: &Attempts,
) {
    let wording = diagram.wording();
    let (lang, rows) = (diagram.lang(), situation.loyal_lieutenants().count());
    let (mut widgets, title) = (diagram.widgets(None), rect.take_top(26.0));
    if rows == 1 {
        if is_tied(situation) {
            widgets.text(title, strings::VIEW_TO_TOLERATE.get(lang), font::TITLE.end(), ColorToken::Ink);
            widgets.text(
                rect.take_top(14.0),
                strings::VIEW_REMEDY.get(lang),
                font::BODY.end(),
                ColorToken::Quiet,
            );
        }
        return;
    }
    if attempts.tried.is_empty() {
        return;
    }
    let total = 1_usize << rows;
    let tried = fill!(strings::VIEW_TRIED, lang, count = attempts.tried.len(), total);
    widgets.text(title, &tried, font::CAPTION.bold().end(), ColorToken::Quiet);
    let mut band = rect.take_top(21.0 * rows as f64);
    let (table, letters) = (band.take_right(24.0 * total as f64), band.take_right(16.0));
    for (row, id) in situation.loyal_lieutenants().enumerate() {
        widgets.text(
            letters.row(row, rows, 1.0),
            &wording.value(&parts::letter(id)),
            font::BODY,
            ColorToken::Quiet,
        );
    }
    for index in 0..total {
        let column = table.column(index, total, 5.0);
        let Some((orders, has_won)) = attempts.tried.get(index) else {
            widgets.pen().rect(column, 3.0, Style::fill(ColorToken::Sunk).faded(0.6));
            continue;
        };
        for (row, &order) in orders.iter().enumerate() {
            parts::draw_tag(&mut widgets, column.row(row, rows, 1.0), order, "");
        }
        if *has_won || combination(situation).as_ref() == Some(orders) {
            let color = if *has_won { ColorToken::Danger } else { ColorToken::Accent };
            widgets.pen().rect(column.inflated(2.5), 4.0, Style::stroke(color, 2.0));
        }
    }
    let result = match attempts.tried.iter().any(|&(_, has_won)| has_won) {
        true => strings::VIEW_HAS_WON,
        false if attempts.is_random => strings::VIEW_RANDOM,
        false if attempts.tried.len() == total => strings::VIEW_NONE_WINS,
        false => strings::VIEW_NO_WIN,
    };
    widgets.text(rect.take_top(28.0), result.get(lang), font::BODY.end(), ColorToken::InkSoft);
}
