//! A bank: its money, its locks and pending change, its latest log record, and its vote or decision.

use faultscope_lab::diagram::CoinStack;
use faultscope_lab::prelude::*;

use super::money::Money;
use super::participant::{Progress, Stage};
use super::{MONEY, coins};
use crate::World;
use crate::query::{EntryKind, TransactionStatus};
use crate::strings::{self, bank_letter, dollars, signed_dollars};

/// Draws a bank whose accounts hold `balance` dollars together. Returns the bounds of its coins, if it has room for them.
/// Its tray goes below `rect`, if there is room for a row of them.
pub(super) fn draw(
    diagram: &mut Diagram<'_>,
    world: World<'_>,
    (rect, has_tray): (Rect, bool),
    progress: Progress<'_>,
    balance: i64,
    money: &Money,
) -> Option<Rect> {
    let lang = diagram.lang();
    let Progress { node, transfer, status } = progress;
    let amount = transfer.and_then(|transfer| transfer.part(node.id)).map_or(0, |part| part.amount);
    let (is_pending, is_wrong) = (progress.stage() == Stage::Pending, progress.is_wrong());
    let is_blocked = status == Some(TransactionStatus::Blocked);

    let mut style = progress.style(diagram, NodeShape::Bank);
    let [long, short] = progress.standing().labels();
    let fits = font::BODY.width_of(long.get(lang)) <= rect.width - 4.0;
    style.status = if fits { long } else { short }.get(lang).to_owned();
    if rect.width < 64.0 {
        style.name = bank_letter(node.id);
    }
    let mut inside = diagram.node(node.id, rect, &style);

    let has_several_accounts = money.accounts > 1;
    let (min_width, min_height) = if diagram.is_lit("logs") { (64.0, 56.0) } else { (80.0, 86.0) };
    let has_record = !has_several_accounts && inside.height >= min_height && inside.width >= min_width;
    let row = has_record.then(|| inside.take_bottom(22.0).inset(0.0, 2.0));
    diagram.part("logs", |diagram| draw_record(diagram, row, progress));
    let locks = progress.lock_count();
    let is_locked = locks > 0;
    let lock_color = if is_blocked { ColorToken::Warn } else { ColorToken::InkSoft };
    let has_coins = inside.width >= 66.0 && inside.height >= 28.0;
    let column = has_coins.then(|| inside.take_left((0.36 * inside.width).min(70.0)));
    let stack =
        column.map(|column| column.centered(column.height.min(56.0), (column.height - 4.0).max(36.0)));
    if let Some((bounds, coins)) = stack.and_then(|it| Some((it, CoinStack::new(it, money.full_stack())?))) {
        let tray = coins::tray(rect, bounds);
        if has_tray {
            diagram.panel(node.id, tray);
        }
        coins::draw(diagram, world, progress, (coins, has_tray.then_some(tray)), balance.unsigned_abs());
    }
    let mut widgets = diagram.widgets(node.id);
    if let Some(stack) = stack {
        if is_locked {
            let radius = (0.25 * stack.width).clamp(9.0, 14.0);
            let at = stack.at(1.0, 1.0) - Point::new(0.9 * radius, radius + 5.0);
            let (fill, ink) =
                if is_blocked { (lock_color, ColorToken::Sheet) } else { (ColorToken::Sheet, lock_color) };
            widgets.pen().circle(at, radius, Style::fill(fill).with_stroke(lock_color, 1.5));
            widgets.icon(Rect::from_center(at, 1.4 * radius, 1.4 * radius), Icon::Lock, ink);
        }
        inside.take_left((0.1 * inside.width).min(12.0));
    }

    let mut text = inside.centered(inside.width, if has_several_accounts { 104.0 } else { 88.0 });
    let anchor = if has_coins { Anchor::Start } else { Anchor::Middle };
    let small = font::BODY.anchored(anchor);
    let has_caption = has_several_accounts && text.height >= 70.0;
    let color = if is_wrong { ColorToken::Danger } else { ColorToken::Ink };
    let width = text.width;
    let fitted = |label: String| {
        if font::CAPTION.width_of(&label) > width { label.replace(['$', ','], "") } else { label }
    };
    // The total changes at once, so its terms must not wait for a chip that is still moving.
    widgets.nested(()).exact().value(
        text.take_top((0.45 * (text.height - if has_caption { 16.0 } else { 0.0 })).max(14.0)),
        &fitted(dollars(balance)),
        // A shorter balance must not be drawn larger than its neighbours.
        (width / TextStyle::sans(1.0).width_of(&dollars(money.initial))).floor().min(30.0) as f32,
        anchor,
        color,
    );
    if has_caption {
        let caption = fill!(strings::IN_ACCOUNTS, lang, count = money.accounts);
        widgets.first_fitting(text.take_top(16.0), &[&caption], small, ColorToken::Quiet);
    }
    let mut row = text.take_top((text.height - if has_coins { 0.0 } else { 10.0 }).clamp(14.0, Chip::HEIGHT));
    if is_pending || is_wrong {
        let chip = Chip::new(fitted(signed_dollars(amount)), MONEY).with_state(if is_wrong {
            ChipState::Lost
        } else {
            ChipState::Pending
        });
        widgets.chip(if has_coins { row.take_left(chip.width()) } else { row.take_left(width) }, &chip);
        let note = if is_wrong { strings::NOT_APPLIED } else { strings::PENDING };
        row.take_left(5.0);
        if widgets.first_fitting(row, &[note.get(lang)], small, ColorToken::InkSoft) == 0.0 && is_wrong {
            widgets.first_fitting(text.take_top(22.0), &[note.get(lang)], small, ColorToken::Danger);
        }
    } else if let (Some(TransactionStatus::Committed), Some(&before)) =
        (status, transfer.and_then(|transfer| transfer.yes_votes.get(&node.id)))
    {
        let was = fill!(strings::WAS, lang, amount = dollars(before));
        // The earlier balance is that of one account, and could not be compared with the sum of several.
        let choices = [was.as_str(), &signed_dollars(amount)];
        widgets.first_fitting(row, &choices[usize::from(has_several_accounts)..], small, ColorToken::InkSoft);
    }
    if is_locked {
        let label = fill!(
            if has_several_accounts { strings::SOME_LOCKED } else { strings::LOCKED },
            lang,
            count = locks
        );
        if !has_coins {
            widgets.icon(text.centered(16.0, 16.0), Icon::Lock, lock_color);
        }
        if !has_coins || widgets.first_fitting(text, &[&label], small, lock_color) == 0.0 {
            diagram.describe(node.id, || label);
        }
    }
    stack
}

/// Draws the bank's latest log record for a transfer, which is dashed until it is on disk. The text view has it even
/// without a `row`.
fn draw_record(diagram: &mut Diagram<'_>, row: Option<Rect>, progress: Progress<'_>) {
    let (node, Some(entry)) = (progress.node, progress.record()) else { return };
    let (label, tint) = match entry.kind {
        EntryKind::Committed => ("COMMIT", Tint::Ok),
        EntryKind::Aborted => ("ABORT", Tint::Neutral),
        EntryKind::PreCommitted => ("PRE-COMMIT", Tint::Epoch(1)),
        _ => ("PREPARED", Tint::Neutral),
    };
    let (storage, lang) =
        (if entry.is_durable { strings::ON_DISK } else { strings::NOT_ON_DISK }, diagram.lang());
    diagram.describe(node.id, || {
        fill!(strings::DESCRIBED_RECORD, lang, record = label, storage = storage.get(lang))
    });
    let Some(mut rect) = row.filter(|_| !diagram.options.is_text_view) else { return };
    let mut widgets = diagram.widgets(node.id);
    if rect.width >= font::CAPTION.width_of(label) + 20.0 {
        widgets.icon(rect.take_left(16.0), Icon::Cylinder, ColorToken::InkSoft);
        rect.take_left(3.0);
    }
    widgets.chip(rect, &Chip::new(label, tint).pending_if(!entry.is_durable));
}
