//! The view, whose diagram shows clients above a row of branches with their balances, then the branches'
//! timelines and the total.

mod fields;
mod history;
mod money;
mod timelines;

use faultscope_lab::prelude::*;
use faultscope_protocol::recovery::{CheckpointMethod, Command, Message, Order, RecoveryNode};

use self::history::{Remark, Timelines};
use self::money::Money;
use super::model::RecoveryModel;
use super::query::{self, Phase, phase, storage};
use super::strings::{self, branch_letter, command, command_name, dollars, evidence, property};
use super::{Node, World};

/// The colour of money, which matches the coins.
const MONEY: Tint = Tint::MONEY;
/// The colour of checkpoints and of the messages that take them.
const CHECKPOINT: Tint = Tint::owner(0);
/// The time for which a branch is marked after losing an acknowledged request, in microseconds.
const VIOLATION_MARK_US: u64 = 200_000;
/// The height from which branches are drawn as buildings, apart from that of their timelines, in pixels.
const MIN_BUILDINGS_HEIGHT: f64 = 264.0;

impl LabView for RecoveryModel {
    type History = Timelines;

    const FORMATTERS: Formatters<RecoveryNode> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<RecoveryNode> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const PARTS: &'static [&'static str] = &["timelines", "total", "cut"];
    const EPOCH_LABEL: fn(u64) -> String = epoch_label;

    fn command_obstacle(&self, _: World<'_>, node: Node<'_>, command: &Command) -> Option<LocalizedText> {
        (*command == Command::Checkpoint && !starts_checkpoints(node)).then_some(strings::NOT_COORDINATOR)
    }

    /// Returns a node's name. Clients are numbered if there are several.
    fn node_name(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> String {
        match node.id.is_client() {
            true if world.clients().len() == 1 => strings::CLIENT.get(lang).to_owned(),
            true => fill!(strings::NUMBERED_CLIENT, lang, number = node.id.number()),
            false => fill!(strings::BRANCH, lang, letter = branch_letter(node.id)),
        }
    }

    fn appearance(&self, _: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        let lang = wording.lang;
        let epoch = storage(node).map_or(0, |saved| u64::from(saved.recovery_line));
        let mut appearance = NodeAppearance {
            epoch,
            epoch_label: epoch_label(epoch),
            remark_is_input: true,
            ..NodeAppearance::default()
        };
        match node.machine() {
            Some(RecoveryNode::Client(client)) if client.cash > 0 => {
                appearance.remark = fill!(strings::AMOUNT_CASH, lang, amount = dollars(client.cash));
            }
            Some(RecoveryNode::Client(client)) if !client.queue.is_empty() => {
                appearance.remark = strings::WAITING.get(lang).to_owned();
            }
            Some(RecoveryNode::Branch(branch)) => {
                appearance.role = dollars(branch.account.balance);
                let (outline, remark) = match phase(node, branch) {
                    Phase::Recording => (Outline::Tentative, strings::RECORDING.get(lang)),
                    Phase::Tentative => (Outline::Tentative, strings::NOT_SENDING.get(lang)),
                    Phase::Running => (Outline::Plain, ""),
                };
                appearance.outline = outline;
                appearance.remark = remark.to_owned();
            }
            _ => {}
        }
        appearance
    }

    fn draw(&self, world: World<'_>, history: &Timelines, diagram: &mut Diagram<'_>) {
        let count = world.servers().len();
        let mut area = diagram.area().centered(1_100.0, 580.0);
        let changed = world.servers().filter(|&node| query::has_unsaved_work(node)).count();
        let headline = fill!(strings::HEADLINE, diagram.lang(), changed);
        diagram.optional_headline(&mut area, &headline, Tint::Neutral);
        let (is_wide, is_short) = (diagram.is_wide(), diagram.is_short());
        // A branch has a line for its status only as a building, which is worth the space that it takes.
        let has_buildings = area.height >= MIN_BUILDINGS_HEIGHT + 12.0 * count as f64;
        let has_logs = world.params().is_some_and(|params| params.method == CheckpointMethod::Log);
        let footer = area.take_bottom(if is_short { 18.0 } else { 24.0 });
        let client_height = if has_buildings { 34.0 } else { 24.0 };
        // Omitted clients are still placed, but the branches use their space.
        let clients = Rect { height: client_height, ..area };
        area.take_top(if diagram.is_omitted("clients") { 0.0 } else { client_height });
        area.take_top(if has_buildings && !diagram.is_omitted("clients") {
            (0.11 * area.height).clamp(24.0, 42.0)
        } else {
            20.0
        });
        let least = if has_logs { 114.0 } else { 96.0 };
        let row =
            area.take_top(if has_buildings { (0.33 * area.height).max(least).min(130.0) } else { 64.0 });
        let row = row.centered(280.0 * count as f64, row.height);
        area.take_top(if is_short { 4.0 } else { 12.0 });

        for (index, node) in world.clients().enumerate() {
            let mut cell = clients.centered(170.0 * world.clients().len() as f64, clients.height).column(
                index,
                world.clients().len(),
                4.0,
            );
            let style =
                NodeStyle { reserves_timer_arc: false, ..diagram.node_style(node.id, NodeShape::Disc) };
            let has_caption = cell.width >= 100.0;
            let disc = if has_caption { cell.take_left(cell.height) } else { cell };
            diagram.node(
                node.id,
                disc,
                &NodeStyle { icon: style.icon.filter(|_| has_caption), ..style.clone() },
            );
            if has_caption {
                diagram.caption(node.id, cell.inset(4.0, 0.0), &style, Anchor::Start);
            }
        }
        let gap = if is_wide {
            0.36
        } else if row.width >= 120.0 * count as f64 {
            0.24
        } else {
            0.16
        } * row.width
            / count as f64;
        let money = Money::new(world);
        for (index, node) in world.servers().enumerate() {
            draw_branch(diagram, row.column(index, count, gap), node, history, has_logs);
            if let Some(latest) =
                storage(node).filter(|_| !node.has_lost_disk()).and_then(|saved| saved.checkpoints.last())
            {
                let lang = diagram.lang();
                let text =
                    || fill!(strings::SAVED_BALANCE, lang, amount = dollars(latest.restored().balance));
                diagram.part("timelines", |diagram| diagram.describe(node.id, text));
            }
        }
        diagram.part("timelines", |diagram| timelines::draw(diagram, area, world, history));
        diagram.part("total", |diagram| money.draw_total(diagram, footer, world));
    }

    /// Returns the `total` of the money in running branches, `in_flight` and in `cash`, in dollars, and the number of
    /// branches with `unsaved` work. Also lists the branches that are `unreachable` for the first, `wiped` now, or were
    /// `erased`, losing both memory and disk; an empty list is `null`. `erased_client` is whether a client was.
    fn summary(&self, world: World<'_>, history: &Timelines, _: &Settings) -> Map<String, Value> {
        let unsaved = world.servers().filter(|&node| query::has_unsaved_work(node)).count() as u64;
        let first = NodeId::server(1);
        let servers = |test: &dyn Fn(Node<'_>) -> bool| {
            let ids: Vec<NodeId> = world.servers().filter(|&node| test(node)).map(|node| node.id).collect();
            if ids.is_empty() { Value::Null } else { json!(ids) }
        };
        let is_unreachable =
            |node: Node<'_>| node.status != Status::Up || !world.is_connected(first, node.id);
        let money = Money::new(world);
        merge_fields([json!({
            "total": money.total(),
            "in_flight": money.in_flight,
            "cash": money.cash(),
            "unsaved": unsaved,
            "is_resending": history.is_resending,
            "orphaned": history.transfers.iter().filter(|mark| mark.is_orphan()).map(|mark| mark.amount).sum::<u32>(),
            "unreachable": servers(&|node| node.id != first && is_unreachable(node)),
            "wiped": servers(&|node| node.has_lost_disk()),
            "erased": servers(&|node| history.erased.contains(&node.id)),
            "erased_client": history.erased.iter().any(|id| id.is_client()),
        })])
    }

    /// Shows a transfer as its amount and labels the other messages. Acknowledgements are background.
    fn message_style(
        &self,
        world: World<'_>,
        sent: InFlight<'_, Message>,
        wording: Wording<'_>,
    ) -> MessageStyle {
        let labeled = |text: LocalizedText| MessageStyle::labeled(text.get(wording.lang));
        let money = |amount| Chip::new(dollars(amount), MONEY);
        let receiver = world.node(sent.to).and_then(query::branch);
        let has_received =
            |total: u32| receiver.is_some_and(|it| it.account.link(sent.from).received >= total);
        match *sent.body {
            Message::Order { order: Order::Transfer { amount, .. }, .. } => {
                labeled(strings::TRANSFER_REQUEST).with_payload(money(amount))
            }
            Message::Order { order: Order::Withdraw { amount, .. }, .. } => {
                labeled(strings::WITHDRAW_REQUEST).with_payload(money(amount))
            }
            Message::Answer { is_done: false, .. } => labeled(strings::REJECTED),
            Message::Answer { number, .. } => {
                let order = match world.node(sent.to).and_then(Node::machine) {
                    Some(RecoveryNode::Client(client)) if client.orders == number => client.queue.front(),
                    _ => None,
                };
                match order {
                    Some(&(_, Order::Withdraw { amount, .. })) => {
                        labeled(strings::CASH).with_payload(money(amount))
                    }
                    _ => labeled(strings::DONE),
                }
            }
            Message::Money { amount, total, .. } if has_received(total) => {
                labeled(strings::DUPLICATE_TRANSFER).with_payload(Chip::new(dollars(amount), Tint::Neutral))
            }
            Message::Money { amount, .. } => MessageStyle::default().with_payload(money(amount)),
            Message::Received { .. } => MessageStyle::background(),
            Message::TakeCheckpoint { .. } => labeled(strings::TAKE_CHECKPOINT),
            Message::Marker { .. } => {
                MessageStyle::default().with_payload(Chip::new(strings::MARKER.get(wording.lang), CHECKPOINT))
            }
            Message::Taken { .. } => labeled(strings::CHECKPOINT_TAKEN),
            Message::MakePermanent { .. } => labeled(strings::MAKE_PERMANENT),
            Message::Discard { .. } => labeled(strings::DISCARD),
            Message::RolledBack { .. } => labeled(strings::ROLLED_BACK),
        }
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        let client = world.clients().next().map(|node| node.id);
        let balance = |node: &Node<'_>| query::branch(*node).map_or(0, |branch| branch.account.balance);
        let from =
            world.servers().min_by_key(|node| u32::MAX - balance(node)).map_or(1, |node| node.id.number());
        let transfer =
            format!("transfer.n{from}.n{}.20", usize::from(from) % world.servers().len().max(1) + 1);
        // A sender with unsaved transfers is the branch whose crash, or checkpoint, affects the others.
        let sender = world.servers().find(|&node| query::has_unsaved_transfer(node));
        let running = sender.or_else(|| world.servers().find(|&node| query::branch(node).is_some()));
        let changed = world.servers().filter(|&node| query::has_unsaved_work(node));
        let mut candidates = sender.into_iter().chain(changed).chain(world.servers());
        let initiator = candidates
            .find(|&node| node.status == Status::Up && starts_checkpoints(node))
            .map(|node| node.id);
        vec![
            Control::request("transfer", strings::CONTROL_TRANSFER, &world, client, &transfer),
            Control::command(
                "checkpoint",
                command::CHECKPOINT.title,
                &world,
                initiator,
                command_name::CHECKPOINT,
            ),
            Control::crash("crash-branch", strings::CONTROL_CRASH, &world, running.map(|node| node.id)),
            Control::heal(&world),
        ]
    }

    /// Returns the number of the newest permanent checkpoint.
    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        world.servers().filter_map(storage).map(|saved| u64::from(saved.recovery_line)).max().unwrap_or(0)
    }
}

fn starts_checkpoints(node: Node<'_>) -> bool {
    node.id == NodeId::server(1) || node.params().is_some_and(|params| !params.is_coordinated())
}

fn draw_branch(diagram: &mut Diagram<'_>, rect: Rect, node: Node<'_>, history: &Timelines, has_logs: bool) {
    let lang = diagram.lang();
    let log = storage(node).map_or(&[][..], |saved| &saved.log);
    let mut style = diagram.node_style(node.id, NodeShape::Bank);
    let orphaned: u32 = history
        .transfers
        .iter()
        .filter(|mark| mark.to == node.id && mark.is_orphan())
        .map(|mark| mark.amount)
        .sum();
    if orphaned > 0 {
        let amount =
            if rect.height >= 90.0 || rect.width >= 130.0 { dollars(orphaned) } else { String::new() };
        fill!(strings::ORPHAN, lang, amount).trim_end().clone_into(&mut style.status);
        style.tint = Tint::Danger;
        style.status_tint = Tint::Danger;
    } else if has_just_lost_request(diagram, node) {
        style.status = strings::REQUEST_LOST.get(lang).to_owned();
        style.tint = Tint::Danger;
        style.status_tint = Tint::Danger;
    } else if node.has_lost_disk() {
        style.status = strings::DISK_ERASED.get(lang).to_owned();
        style.status_tint = Tint::Warn;
    } else if let Some(remark) = history.remark(node.id).filter(|_| style.status.is_empty()) {
        let text = match remark {
            Remark::Replayed => strings::LOG_REPLAYED,
            Remark::IgnoredDuplicate => strings::DUPLICATE_IGNORED,
        };
        style.status = text.get(lang).to_owned();
        style.status_tint = Tint::Ok;
    } else if style.status.is_empty() && rect.height >= 90.0 {
        style.status = if log.is_empty() { strings::IN_MEMORY } else { strings::LOG }.get(lang).to_owned();
    }
    if font::BODY.width_of(&style.status) > rect.width - 4.0 {
        style.status.clear();
    }
    // A low branch has its status beside its name.
    let header_width = font::TITLE.width_of(&style.name) + font::BODY.width_of(&style.status) + 24.0;
    if rect.width < 80.0 || (style.tint == Tint::Danger && rect.height < 90.0 && rect.width < header_width) {
        style.name = branch_letter(node.id);
    }
    let mut inside = diagram.node(node.id, rect, &style);
    let mut widgets = diagram.widgets(node.id);

    // An empty log keeps its row, or the coins would shrink when the first entry appears.
    let log_row = match log.len() {
        0 if !has_logs || inside.height < 36.0 => inside.take_bottom(0.0),
        _ if inside.height < 36.0 => {
            inside.take_right(if inside.width >= 70.0 { inside.width - 32.0 } else { 0.0 })
        }
        _ => inside.take_bottom(17.0),
    };
    let entries: Vec<Chip> =
        log.iter().map(|event| Chip::new(query::format_event(event), CHECKPOINT)).collect();
    widgets.chips(log_row, &entries);

    let Some(balance) = query::branch(node).map(|branch| branch.account.balance) else {
        widgets.first_fitting(
            inside,
            &[strings::MEMORY_LOST.get(lang), "?"],
            font::BODY.middle(),
            ColorToken::InkSoft,
        );
        return;
    };
    if inside.width >= 80.0 && inside.height >= 36.0 {
        let stack = inside.take_left(0.36 * inside.width).centered(40.0, inside.height);
        widgets.coins(stack, balance.into(), 0, money::FULL_STACK);
    }
    // A shorter balance must not be drawn larger than its neighbours.
    let size = (inside.width / TextStyle::sans(1.0).width_of("$100")).floor().min(28.0) as f32;
    // The total changes at once, so its terms must not wait for a chip that is still moving.
    widgets.nested(()).exact().value(inside, &dollars(balance), size, Anchor::Middle, ColorToken::Ink);
}

/// Returns whether this branch recently caused the `answers-kept` violation by undoing an acknowledged request.
fn has_just_lost_request(diagram: &Diagram<'_>, node: Node<'_>) -> bool {
    diagram.violated_at_us(property::ANSWERS_KEPT).is_some_and(|at_us| {
        diagram.now_us() < at_us + VIOLATION_MARK_US
            && diagram.evidence(evidence::answers_kept::NODE) == Some(&node.id.to_string())
    })
}

/// Formats a checkpoint number, such as `C3`.
fn epoch_label(epoch: u64) -> String {
    if epoch == 0 { String::new() } else { format!("C{epoch}") }
}
