//! A device, whose screen shows its replica's value and lets the user edit it.
//!
//! For a set, the selection is the device that is choosing an item to add. For text, it holds each device's cursor as
//! the tag of the character on its right, so that the cursor keeps its place when the text changes.

use faultscope_core::Command as _;
use faultscope_lab::prelude::*;
use faultscope_protocol::crdt::{
    Character, Command, Data, DataType, Item, Kind, MAX_TEXT_LENGTH, Rule, State, Text, WINDOW,
};

use super::frame::Frame;
use super::label::short_command;
use super::layout::Layout;
use super::{controls, stored};
use crate::Node;
use crate::query::replica_index;
use crate::strings::evidence::add_wins;
use crate::strings::{self, view as text};

/// The letters that each device can type. They spell different words, which makes interleaving easy to see.
const KEYBOARDS: [&str; 3] = ["cat", "dog", "hen"];

struct Screen<'a> {
    frame: &'a Frame<'a>,
    id: NodeId,
    state: &'a State,
    is_up: bool,
    is_stacked: bool,
    /// Whether the stored state is on the screen, because there is no panel for it.
    is_inline: bool,
    /// The actions that precede an edit, to stop the automatic ones.
    take_over: Vec<Action>,
}

pub(super) fn draw(diagram: &mut Diagram<'_>, layout: &Layout, frame: &Frame<'_>, node: Node<'_>) {
    let (id, at, is_stacked) = (node.id, replica_index(node.id), layout.is_stacked);
    let shape = match at {
        _ if is_stacked => NodeShape::Box,
        1 => NodeShape::Laptop,
        _ => NodeShape::Phone,
    };
    // The header also holds the switch and, in a box, the title.
    let room = layout.device(at).width - if is_stacked { 220.0 } else { 110.0 };
    let label =
        diagram.custom_name(id).map(|name| diagram.with_custom_names(name, font::TITLE, room.max(42.0)));
    let name_width = label.as_ref().map_or(48.0, |label| font::TITLE.width_of(label) + 6.0);
    let style =
        NodeStyle { label, status: String::new(), tint: Tint::owner(at), ..diagram.node_style(id, shape) };
    let inside = diagram.node(id, layout.device(at), &style);
    let mut bar = Rect { y: inside.y - 27.5, height: 24.0, ..inside };
    let mut rect = if is_stacked { inside.inflated(3.0) } else { inside.inset(5.0, 0.0) };
    // A move in an exercise is a single action.
    let is_exercise = diagram.options.exercise_verbs.is_some();
    let screen = Screen {
        frame,
        id,
        state: &frame.replica(id).state,
        is_up: node.status == Status::Up,
        is_stacked,
        is_inline: layout.stored(at).is_none() && !diagram.is_omitted("stored"),
        take_over: if is_exercise { Vec::new() } else { controls::set_automatic(frame, false) },
    };
    let toggle = bar.take_right(80.0);
    if screen.is_up {
        controls::draw_online_toggle(diagram, toggle, frame, id);
    }
    bar.take_left(name_width);
    screen.draw_title(diagram, if is_stacked { bar } else { rect.take_top(22.0) });
    match &screen.state.data {
        Data::TaggedSet(_) | Data::PlainSet(_) => screen.draw_list(diagram, rect),
        Data::Counter { .. } | Data::Number(_) => {
            screen.draw_number(diagram, rect, &[Command::Decrement, Command::Increment]);
        }
        Data::Register(_) => screen.draw_number(diagram, rect, &[1, 2, 3, 4, 5].map(Command::Set)),
        Data::Text(stored) => screen.draw_editor(diagram, rect, stored),
    }
}

impl Screen<'_> {
    fn hotspot(&self, action: &str, interaction: Interaction) -> Option<Hotspot> {
        self.is_up.then(|| controls::on_device(self.frame, self.id, action, interaction))
    }

    fn edit(&self, command: Command) -> Option<Hotspot> {
        if self.frame.replica(self.id).is_window_full(self.id) {
            return None;
        }
        let mut tokens = vec![command.name().to_owned()];
        match command {
            Command::Add(item) | Command::Remove(item) => tokens.push(item.id().to_owned()),
            Command::Set(value) => tokens.push(value.to_string()),
            Command::Insert { index, character } => tokens.extend([index.to_string(), character.into()]),
            Command::Delete { index } => tokens.push(index.to_string()),
            _ => {}
        }
        let mut actions = self.take_over.clone();
        actions.push(Action::Command { node: self.id, tokens });
        self.hotspot(&strings::command(&command, self.frame.lang.into()), Interaction::Act(actions))
    }

    /// Names the limit because of which the replica refuses edits, if any.
    fn reached_limit(&self) -> Option<String> {
        let (template, count) = match &self.state.data {
            _ if self.frame.replica(self.id).is_window_full(self.id) => (text::WINDOW_FULL, WINDOW),
            Data::Text(stored) if stored.visible().count() >= MAX_TEXT_LENGTH => {
                (text::TEXT_FULL, MAX_TEXT_LENGTH)
            }
            _ => return None,
        };
        Some(fill!(template, self.frame.lang, count))
    }

    /// Draws a limit that has been reached, an operation that has arrived too early, or else the name of the data.
    fn draw_title(&self, diagram: &mut Diagram<'_>, rect: Rect) {
        let &Frame { lang, wording, params, .. } = self.frame;
        let mut widgets = diagram.widgets(self.id);
        if let Some(limit) = self.reached_limit() {
            widgets.text(rect, &limit, font::BODY, ColorToken::Danger);
        } else if let Some(early) = self.frame.replica(self.id).early.first()
            && let Some(missing) = early.context.difference(self.state.version).next()
        {
            let template =
                if params.is_enabled(Rule::CausalDelivery) { text::HELD_BACK } else { text::OVERTOOK };
            let notice = fill!(template, wording, tag = early.tag, missing);
            widgets.text(rect, &notice, font::TITLE, ColorToken::Warn);
        } else if self.is_inline && matches!(self.state.data, Data::PlainSet(_)) {
            stored::draw(&mut widgets, rect, self.frame, self.state);
        } else {
            let title = match params.data_type.kind() {
                Kind::Set => text::SHOPPING_LIST,
                Kind::Counter => text::COUNTER,
                Kind::Register => text::REGISTER,
                Kind::Text => text::TEXT,
            };
            let font = TextStyle::serif(if self.is_stacked { 13.0 } else { 16.0 });
            widgets.text(rect, title.get(lang), font, ColorToken::Ink);
        }
    }

    fn draw_link(
        &self,
        diagram: &mut Diagram<'_>,
        rect: Rect,
        label: &str,
        font: TextStyle,
        hotspot: Option<Hotspot>,
    ) {
        let color = if hotspot.is_some() { ColorToken::Accent } else { ColorToken::Quiet };
        diagram.part("buttons", |diagram| {
            if diagram.is_hovered(rect) {
                diagram.widgets(self.id).pen().rect(rect, 4.0, Style::fill(ColorToken::Wash));
            }
            diagram.widgets(self.id).text(rect, label, font, color);
            if let Some(hotspot) = hotspot {
                diagram.hotspot(self.id, rect, hotspot);
            }
        });
    }

    fn draw_list(&self, diagram: &mut Diagram<'_>, rect: Rect) {
        let wording = diagram.wording();
        let (lang, own) = (self.frame.lang, vec![u32::from(self.id.number())]);
        let is_choosing = diagram.selection() == own;
        let cell = |slot: usize| match self.is_stacked {
            // A finger in the middle selects the device, instead of removing an item.
            true => rect.column(slot / 3, 2, 26.0).row(slot % 3, 3, 0.0),
            false => rect.row(slot, 6, 0.0),
        };
        let has_tags = |item| self.is_inline && !stored::tags(self.state, item, wording).is_empty();
        let wrong = self.wrong_items(diagram);
        let listed = Item::ALL.into_iter().filter(|&item| {
            is_choosing || self.state.contains(item) || has_tags(item) || wrong.contains(&item)
        });
        for (slot, item) in listed.enumerate() {
            self.draw_item(diagram, cell(slot), item, is_choosing, wrong.contains(&item) && !has_tags(item));
        }
        let (sign, label, selection) = match is_choosing {
            true => ("", text::CANCEL.get(lang), Vec::new()),
            false => ("+ ", text::ADD_ITEM.get(lang), own),
        };
        let hotspot = self.hotspot(label, Interaction::Select(selection));
        self.draw_link(diagram, cell(5), &format!("{sign}{label}"), font::TITLE, hotspot);
    }

    /// Returns the items that a merge has wrongly restored or dropped, for as long as the list is the result of that merge.
    fn wrong_items(&self, diagram: &Diagram<'_>) -> Vec<Item> {
        let Some(expected) = diagram.evidence(add_wins::EXPECTED) else { return Vec::new() };
        if diagram.evidence(add_wins::VALUE) != Some(&strings::value_text(&self.state.value(), Lang::En)) {
            return Vec::new();
        }
        // Whole names are compared, because one item's name could be a part of another's.
        let names: Vec<&str> = expected.trim_matches(['[', ']']).split(", ").collect();
        let is_expected = |item: &Item| names.contains(&strings::item_name(item, Lang::En).as_str());
        Item::ALL.into_iter().filter(|item| is_expected(item) != self.state.contains(*item)).collect()
    }

    fn draw_item(&self, diagram: &mut Diagram<'_>, row: Rect, item: Item, is_choosing: bool, is_wrong: bool) {
        let wording = diagram.wording();
        let (lang, is_present, mut rest) = (self.frame.lang, self.state.contains(item), row);
        let (remove, width, font) = match self.is_inline && row.width < 190.0 {
            true => ("×", 22.0, TextStyle::sans(16.0).middle()),
            false => (text::REMOVE.get(lang), 50.0, font::BODY.end()),
        };
        let button = rest.take_right(if is_present { width } else { 0.0 });
        if is_choosing {
            let label = if is_present { text::ADD_AGAIN } else { text::ADD }.get(lang);
            self.draw_link(diagram, row, label, font::BODY.bold().end(), self.edit(Command::Add(item)));
        } else if is_present {
            self.draw_link(diagram, button, remove, font, self.edit(Command::Remove(item)));
        }
        let right = if diagram.is_hidden("buttons") { row.right() } else { rest.right() };
        let mut widgets = diagram.widgets(self.id).named(item);
        widgets.pen().line(row.at(0.0, 0.0), row.at(1.0, 0.0), Style::stroke(ColorToken::Hair, 1.0));
        let (name, size) = if self.is_inline {
            (rest.take_left(40.0), 13.0)
        } else {
            widgets.pen().circle(rest.take_left(18.0).center(), 2.5, Style::fill(ColorToken::InkSoft));
            (rest, 14.0)
        };
        let label = &strings::item_name(&item, lang);
        let width =
            stored::draw_name(&mut widgets, name, label, TextStyle::sans(size), is_present || is_choosing);
        if is_wrong && !is_choosing {
            let space = Rect { x: name.x + width + 6.0, width: right - name.x - width - 6.0, ..name };
            let remark = if is_present { text::CAME_BACK } else { text::LOST_ADD };
            widgets.first_fitting(space, &[remark.get(lang), "!"], font::CAPTION.bold(), ColorToken::Danger);
        }
        if self.is_inline && !is_choosing {
            diagram.part("stored", |diagram| {
                let mut widgets = diagram.widgets(self.id).named(("tags", item));
                stored::draw_entries(&mut widgets, rest, &stored::tags(self.state, item, wording));
            });
        }
    }

    /// Draws the keys at the bottom of `rect` and any stored state, and returns the area that remains for the value.
    fn draw_keys(
        &self,
        diagram: &mut Diagram<'_>,
        mut rect: Rect,
        keys: Vec<(String, Result<Command, LocalizedText>)>,
    ) -> Rect {
        let is_beside = self.is_stacked && !matches!(self.state.data, Data::Text(_));
        let beside = rect.take_right(if is_beside { 0.54 * rect.width } else { 0.0 });
        let row = rect.take_bottom((rect.height / 4.0).clamp(24.0, 36.0)).inset(0.0, 1.0);
        let count = keys.len();
        for (at, (label, command)) in keys.into_iter().enumerate() {
            let edit = command.and_then(|command| self.edit(command).ok_or(text::MUST_SYNC));
            let edit = edit.map(Hotspot::keeping_selection).map_err(|reason| diagram.about(reason, self.id));
            let hotspot = diagram.require_running(self.id).and(edit);
            let key = row.column(at, count, 2.0);
            diagram.part("buttons", |diagram| diagram.button(Some(self.id), key, &label, false, hotspot));
        }
        if self.is_stacked && !is_beside && diagram.is_hidden("buttons") {
            rect = rect.union(row);
        }
        if self.is_inline && (is_beside || rect.height >= 48.0) {
            let table = if is_beside { beside.inset(6.0, 0.0) } else { rect.take_bottom(0.55 * rect.height) };
            diagram.part("stored", |diagram| {
                stored::draw(&mut diagram.widgets(self.id), table, self.frame, self.state);
            });
        }
        rect
    }

    fn draw_number(&self, diagram: &mut Diagram<'_>, rect: Rect, commands: &[Command]) {
        let keys = commands.iter().map(|&command| (short_command(command, self.frame.lang), Ok(command)));
        let mut rect = self.draw_keys(diagram, rect, keys.collect());
        if self.frame.params.data_type == DataType::MvRegister {
            self.draw_winner(diagram, rect.take_bottom((rect.height - 14.0).min(16.0)));
        }
        let value = match &self.state.data {
            Data::Register(writes) if writes.is_empty() => "–".to_owned(),
            _ => strings::value_text(&self.state.value(), self.frame.lang),
        };
        diagram.widgets(self.id).value(rect, &value, 44.0, Anchor::Middle, ColorToken::Ink);
    }

    /// Says which of several concurrent writes has the highest timestamp, which is all that an LWW register would keep.
    fn draw_winner(&self, diagram: &mut Diagram<'_>, rect: Rect) {
        let Data::Register(writes) = &self.state.data else { return };
        let Some(last) = writes.iter().max().filter(|_| writes.len() > 1) else { return };
        let winner = fill!(text::LWW_KEEPS, self.frame.lang, value = last.value);
        diagram.part("winner", |diagram| {
            diagram.widgets(self.id).first_fitting(
                rect,
                &[&winner],
                font::BODY.bold().middle(),
                ColorToken::Warn,
            );
        });
    }

    fn draw_editor(&self, diagram: &mut Diagram<'_>, rect: Rect, stored: &Text) {
        let (lang, device) = (self.frame.lang, replica_index(self.id));
        let mut cursors = diagram.selection().to_vec();
        cursors.resize(KEYBOARDS.len(), 0);
        let before =
            stored.characters.iter().take_while(|character| cursor_key(character) != cursors[device]);
        let cursor = before.filter(|character| character.deleted_by.is_none()).count() as u8;
        let length = stored.visible().count();
        let insert =
            |character| (length < MAX_TEXT_LENGTH).then_some(Command::Insert { index: cursor, character });
        let mut keys: Vec<_> = KEYBOARDS[device]
            .chars()
            .map(|letter| (letter.into(), insert(letter).ok_or(text::NO_ROOM)))
            .collect();
        let backspace = cursor.checked_sub(1).map(|index| Command::Delete { index });
        keys.push((text::BACKSPACE.get(lang).to_owned(), backspace.ok_or(text::NOTHING_TO_DELETE)));
        let rect = self.draw_keys(diagram, rect, keys);

        let lines =
            ((rect.height / 16.0) as usize).clamp(1, length / ((rect.width / 19.0) as usize).max(1) + 1);
        let columns = ((rect.width / 19.0) as usize).max((length + 1).div_ceil(lines));
        let field = Rect { height: rect.height.min(32.0 * lines as f64), ..rect };
        for (at, character) in stored.visible().map(Some).chain([None]).enumerate() {
            let cell = field.row(at / columns, lines, 0.0).column(at % columns, columns, 0.0);
            let (key, face) = (character.map_or(0, cursor_key), cell.inset(0.5, 0.08 * cell.height));
            if let Some(character) = character {
                let mut widgets = diagram.widgets(self.id).named(key);
                let tint = Tint::owner(replica_index(character.timestamp.tag.replica));
                widgets.pen().rect(face, 2.0, Style::fill(tint.fill()));
                widgets.value(face, &character.value.to_string(), 18.0, Anchor::Middle, ColorToken::Ink);
            }
            if at == usize::from(cursor) || diagram.is_hovered(cell) {
                let style =
                    Style::stroke(ColorToken::Accent, if at == usize::from(cursor) { 2.5 } else { 1.0 });
                diagram.widgets(self.id).named("cursor").pen().line(
                    cell.at(0.0, 0.0),
                    cell.at(0.0, 1.0),
                    style,
                );
            }
            cursors[device] = key;
            let label = fill!(text::PLACE_CURSOR, lang, index = at);
            if let Some(hotspot) = self.hotspot(&label, Interaction::Select(cursors.clone())) {
                let width = if character.is_some() { cell.width } else { field.right() - cell.x };
                diagram.hotspot(self.id, Rect { width, ..cell }, hotspot);
            }
        }
    }
}

/// Returns the number that stands for a character in the selection. Any other number stands for the end of the text.
fn cursor_key(character: &Character) -> u32 {
    let tag = character.timestamp.tag;
    (tag.sequence << 2) | u32::from(tag.replica.number())
}
