//! Nodes: their bodies, names, timer arcs and the marks of faults.

use faultscope_core::NodeId;
use faultscope_scene::{
    Anchor, ColorToken, HitTarget, Icon, Identity, Layer, Mark, Pen, Point, Rect, Segment, Shape, Style,
    TextStyle,
};
use faultscope_sim::{Node, Status};

use super::gauge::cylinder;
use super::{Countdown, Diagram, NodePlacement, Tint, WidgetPainter, font};
use crate::appearance::Outline;
use crate::i18n::status_label;

/// The shape of a node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum NodeShape {
    /// A disc that holds the id, or a name that no other node has, and a short subtitle. Its role and status are
    /// left to [`Diagram::caption`].
    #[default]
    Disc,
    /// A box whose header holds the icon, name, id and status.
    Box,
    /// A box with a centred name. Its status, even after a fault, is left to the lab.
    Card,
    /// A building whose roof holds the name and id, and whose base holds the status.
    Bank,
    /// A cylinder, for a database or replica, with the name and id at the top and the status at the bottom.
    Cylinder,
    /// A mobile phone, with a dot in the node's tint, the name and the status above its screen.
    Phone,
    /// A laptop, whose screen is laid out like a phone's.
    Laptop,
    /// A tent, laid out like a bank. Its flag and base take the status's tint.
    Tent,
}

/// The presentation of one node. [`Diagram::node_style`] supplies the defaults.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NodeStyle {
    /// The shape of the node's body.
    pub shape: NodeShape,
    /// The icon before a box's name, or in place of a disc's id.
    pub icon: Option<Icon>,
    /// The name or role, such as "Bank A".
    pub name: String,
    /// The text that the body shows in place of any name or id, such as a position on a ring.
    pub label: Option<String>,
    /// A short line below a disc's id, such as "term 2".
    pub subtitle: String,
    /// A short status, such as "voted YES". A crashed or frozen node shows its fault status instead.
    pub status: String,
    /// The colour of the status.
    pub status_tint: Tint,
    /// The colour of a disc, or of the outline of another shape.
    pub tint: Tint,
    /// The outline style.
    pub outline: Outline,
    /// The name of the timer whose remaining time is drawn around a disc.
    pub timer_arc: Option<&'static str>,
    /// Whether a disc leaves space for a timer arc even while it has none, so that its size is constant.
    pub reserves_timer_arc: bool,
}

/// The smallest radius at which a disc holds its id.
const MIN_LABELED_RADIUS: f64 = 9.0;
/// The width below which a badge on the rim of a disc would cover its label.
pub(super) const SMALL_DISC_WIDTH: f64 = 40.0;

pub(super) fn is_down(status: Status) -> bool {
    matches!(status, Status::Down | Status::Absent)
}

/// Returns whether a remark contains a standalone number, as in `1 of 3 votes` or `commit 4`.
fn contains_number(remark: &str) -> bool {
    let mut words = remark.split(|ch: char| !ch.is_ascii_alphanumeric());
    words.any(|word| !word.is_empty() && word.bytes().all(|ch| ch.is_ascii_digit()))
}

impl<'a> Diagram<'a> {
    /// Returns the name that an author gave to a node, as a [mention](Diagram::wording). It takes precedence over any name
    /// of the lab's.
    pub fn custom_name(&self, id: NodeId) -> Option<&'a str> {
        self.source.custom_names.iter().find(|it| it.id == id).map(|it| it.mention.as_str())
    }

    /// Returns a [custom name](Diagram::custom_name) as plain text, for comparisons.
    pub fn plain_custom_name(&self, id: NodeId) -> Option<&'a str> {
        self.source.custom_names.iter().find(|it| it.id == id).map(|it| it.plain.as_str())
    }

    /// Returns a node's [custom name](Diagram::custom_name), or else a name of the lab's that no other node has, or its id.
    pub fn name(&self, id: NodeId) -> String {
        self.unique_name(id).unwrap_or_else(|| id.to_string())
    }

    /// Returns `text` as a widget would show it within `width` pixels: with the author's names, which may be abbreviated.
    /// A view needs this only to measure a text.
    pub fn with_custom_names(&self, text: &str, font: TextStyle, width: f64) -> String {
        self.source.fit_names.map_or_else(|| text.to_owned(), |fit| fit(text, font, width))
    }

    /// Returns the name that identifies a node without its id: a custom name, or one of the lab's that no other
    /// node has. Text refers to the node by this name alone, so the diagram does too.
    pub(super) fn unique_name(&self, id: NodeId) -> Option<String> {
        if let Some(custom) = self.custom_name(id) {
            return Some(custom.to_owned());
        }
        let names = self.names.get_or_init(|| {
            let names = self.source.world.nodes().map(|node| (node.id, (self.source.name)(node)));
            names.filter(|(_, name)| !name.is_empty()).collect()
        });
        let (_, name) = names.iter().find(|(node, _)| *node == id)?;
        names.iter().all(|(node, other)| *node == id || other != name).then(|| name.clone())
    }

    /// Returns whether `text` is a node's id or name, in any of the forms to which the diagram shortens it.
    pub fn is_name_of(&self, id: NodeId, text: &str) -> bool {
        let own = self.source.world.node(id).map(self.source.name).unwrap_or_default();
        let name = self.plain_custom_name(id).unwrap_or(&own);
        text == id.to_string()
            || (!name.is_empty() && text.split(" · ").next() == Some(name))
            || text.strip_suffix('…').is_some_and(|start| !start.is_empty() && name.starts_with(start))
            || index_of(name) == Some(text)
            || self.custom_name(id).is_some_and(|name| {
                self.with_custom_names(name, font::BODY, font::BODY.width_of(text)) == text
            })
    }

    /// Returns the id to draw after `title`, which is empty if the title identifies the node.
    fn id_after(&self, title: &str, id: NodeId) -> String {
        let is_unique = self.unique_name(id).is_some_and(|name| title.starts_with(&name));
        if is_unique || self.custom_name(id).is_some() { String::new() } else { id.to_string() }
    }

    /// Draws a name beside each disc that has a custom name, and each server's disc that has a unique one, unless
    /// the node already shows it.
    pub fn add_missing_names(&mut self) {
        // Lines and data mostly lie around or outside a circle of nodes, so its inside is tried first.
        let middle = self.middle_of_nodes();
        for index in 0..self.placements.len() {
            let NodePlacement { id, bounds, is_round, .. } = self.placements[index];
            let is_custom = self.custom_name(id).is_some();
            let needs_name = is_round && (is_custom || !id.is_client());
            let Some(name) = self.unique_name(id).filter(|_| needs_name) else { continue };
            let name = self.plain_custom_name(id).unwrap_or(&name);
            let is_title = |mark: &Mark| {
                let Shape::Text(text) = &mark.shape else { return false };
                let is_caption = || {
                    is_custom
                        && mark.layer == Layer::Nodes
                        && !bounds.contains(text.at)
                        && self.is_name_of(id, &text.content)
                };
                mark.hit_target == HitTarget::Node(id.code())
                    && (text.content.starts_with(name) || is_caption())
            };
            if self.scene.marks().any(is_title) {
                continue;
            }
            let font = if bounds.width < 40.0 || is_custom { font::CAPTION.bold() } else { font::TITLE };
            let width = font.width_of(name);
            let reach = Point::new((bounds.width + width) / 2.0 + 4.0, bounds.height / 2.0 + 10.0);
            let sides = [
                (0.0, 1.0),
                (0.0, -1.0),
                (1.0, 0.0),
                (-1.0, 0.0),
                (1.0, 1.0),
                (-1.0, 1.0),
                (1.0, -1.0),
                (-1.0, -1.0),
            ];
            let label = |(x, y)| {
                Rect::from_center(bounds.center() + Point::new(x * reach.x, y * reach.y), width, 18.0)
            };
            // At a corner, or close to a neighbour, a long name would not seem to belong to its node.
            let is_adjacent = |rect: &Rect| {
                let touches =
                    |other: &NodePlacement| other.id != id && other.bounds.intersects(rect.inflated(6.0));
                let offset = rect.center() - bounds.center();
                offset.x.abs().min(offset.y.abs()) < 1.0 && !self.placements.iter().any(touches)
            };
            let free = sides
                .into_iter()
                .map(label)
                .filter(|rect| self.is_free(*rect) && (!is_custom || is_adjacent(rect)));
            if let Some(rect) = free.min_by_key(|rect| rect.center().distance(middle) as u32) {
                let mut widgets = self.name_widgets(id);
                widgets.pen().rect(rect, 4.0, Style::fill(ColorToken::Sheet));
                widgets.text(rect, name, font.middle(), ColorToken::Ink);
            }
        }
    }

    /// Draws the badges of each small disc beside it, on a side where they cover no text. Neighbours may be close, so
    /// this must wait until all nodes are drawn.
    pub fn add_badges_of_small_discs(&mut self) {
        for index in 0..self.placements.len() {
            let NodePlacement { id, bounds, is_round, .. } = self.placements[index];
            let is_small = is_round && (2.0 * MIN_LABELED_RADIUS..SMALL_DISC_WIDTH).contains(&bounds.width);
            let Some(node) =
                self.source.world.node(id).filter(|node| is_small && badges(node).next().is_some())
            else {
                continue;
            };
            let side =
                |eighths: u8| bounds.center().polar(SMALL_DISC_WIDTH / 2.0 + 1.0, f64::from(eighths) / 8.0);
            let mut sides = [1, 7, 3, 5, 0, 4, 2, 6].into_iter().map(side);
            let clear = sides.find(|at| self.is_uncovered(Rect::from_center(*at, 13.0, 13.0)));
            self.fault_badges(node, clear.unwrap_or_else(|| side(1)));
        }
    }

    /// Returns the title to draw within `width` pixels. A custom name is followed by the node's role, such as
    /// "Leader", if both fit.
    fn title(&self, node: &Node, style: &NodeStyle, width: f64) -> String {
        if let Some(label) = &style.label {
            return label.clone();
        }
        let Some(custom) = self.custom_name(node.id) else { return style.name.clone() };
        let with_role = format!("{custom} · {}", style.name);
        let is_role = !style.name.is_empty() && (self.source.name)(node).is_empty();
        if is_role && font::TITLE.width_of(&with_role) <= width { with_role } else { custom.to_owned() }
    }

    /// Returns a node's default style, from the lab's `node_name` and `appearance`. A node without a name is
    /// named by its role. Discs are tinted by epoch, and clients have an icon.
    pub fn node_style(&self, id: NodeId, shape: NodeShape) -> NodeStyle {
        let Some(node) = self.source.world.node(id) else { return NodeStyle::default() };
        let (name, appearance) = ((self.source.name)(node), (self.source.appearance)(node));
        let is_hidden = self.is_masked(super::parts::COUNTS)
            && !appearance.remark_is_input
            && contains_number(&appearance.remark);
        let is_disc = shape == NodeShape::Disc;
        NodeStyle {
            shape,
            icon: id.is_client().then_some(Icon::User),
            name: if name.is_empty() { appearance.role } else { name },
            label: None,
            subtitle: appearance.epoch_label,
            status: if is_hidden { String::new() } else { appearance.remark },
            status_tint: appearance.severity.into(),
            tint: match appearance.epoch {
                _ if appearance.is_blocked => Tint::Warn,
                epoch if epoch > 0 && is_disc => Tint::Epoch(epoch),
                _ => Tint::Neutral,
            },
            outline: appearance.outline,
            timer_arc: appearance.timer_arc,
            reserves_timer_arc: !id.is_client(),
        }
    }

    /// Draws a node within `rect` and returns the area inside it for data, which is empty for a disc. Every node
    /// must be drawn exactly once.
    ///
    /// A box needs 16 px of height for its header alone, and offers its height minus 36 px. A bank offers its
    /// height minus about 75 px, a cylinder minus 60 px and a phone minus 32 to 58 px; they become boxes below 90 px.
    pub fn node(&mut self, id: NodeId, rect: Rect, style: &NodeStyle) -> Rect {
        let Some(node) = self.source.world.node(id) else { return rect.centered(0.0, 0.0) };
        let is_round = style.shape == NodeShape::Disc;
        let bounds = if is_round { rect.centered(rect.height, rect.width) } else { rect };
        let fits_building = rect.height >= 90.0 && rect.width >= 48.0;
        let has_roof = matches!(style.shape, NodeShape::Bank | NodeShape::Tent) && fits_building;
        self.placements.push(NodePlacement { id, bounds, is_round, has_roof });
        let (content, corner) = match style.shape {
            NodeShape::Disc => (rect.centered(0.0, 0.0), self.disc(node, bounds, style)),
            NodeShape::Bank | NodeShape::Tent | NodeShape::Cylinder if fits_building => {
                self.building(node, rect, style)
            }
            NodeShape::Phone | NodeShape::Laptop if fits_building => {
                (self.device(node, rect, style), rect.at(1.0, 0.0) + Point::new(-5.0, -1.0))
            }
            _ => (self.boxed(node, rect, style), rect.at(1.0, 0.0) + Point::new(-3.0, -1.0)),
        };
        if bounds.width.min(bounds.height)
            >= if is_round { SMALL_DISC_WIDTH } else { 2.0 * MIN_LABELED_RADIUS }
        {
            self.fault_badges(node, corner);
        }
        content
    }

    /// Draws a box without a status and returns the area for its data. The area is beside the name if the box is
    /// too short for a line below its header.
    pub fn data_box(&mut self, id: NodeId, rect: Rect, mut style: NodeStyle) -> Rect {
        style.status.clear();
        let is_up = self.source.world.node(id).is_some_and(|node| node.status == Status::Up);
        if rect.height >= 50.0 || !is_up {
            return self.node(id, rect, &style);
        }
        style.label =
            self.custom_name(id).map(|name| self.with_custom_names(name, font::TITLE, 0.4 * rect.width));
        let title = style.label.as_ref().unwrap_or(&style.name);
        let name_width =
            font::TITLE.width_of(title) + font::BODY.width_of(&self.id_after(&style.name, id)) + 4.0;
        let mut beside = rect.centered(rect.width, 41.0);
        self.node(id, beside, &NodeStyle { icon: None, ..style });
        beside.take_left(name_width + 13.0);
        beside.take_right(4.0);
        beside.inset(0.0, 3.0)
    }

    /// Draws a disc's name and status in `rect`, on one line or, given 30 px of height, on two. If the disc
    /// shows an icon, the id follows a name that other nodes share.
    pub fn caption(&mut self, id: NodeId, mut rect: Rect, style: &NodeStyle, anchor: Anchor) {
        let Some(node) = self.source.world.node(id) else { return };
        self.panel(id, rect);
        let (status, color) = self.status(node, style);
        let title = self.title(node, style, rect.width);
        let suffix = self.id_after(&title, id);
        let mut widgets = self.name_widgets(id);
        if rect.height >= 30.0 {
            let first = rect.take_top(16.0);
            widgets.text(rect.take_top(15.0), status, font::BODY.anchored(anchor), color);
            rect = first;
        } else if style.icon.is_none() {
            return widgets.titled_line(rect, &title, (status, color), anchor);
        }
        match style.icon {
            Some(_) => widgets.name(rect, (&title, &suffix), anchor),
            None => _ = widgets.text(rect, &title, font::TITLE.anchored(anchor), ColorToken::Ink),
        }
    }

    /// Draws a disc with its caption below it, both within `rect`. Clients are usually drawn like this, in about
    /// 80 × 72 px. Below 44 px of height, the disc shows its id and has no caption.
    pub fn captioned_disc(&mut self, id: NodeId, mut rect: Rect, style: &NodeStyle) {
        if rect.height < 44.0 || rect.width < 24.0 {
            self.node(id, rect, &NodeStyle { icon: None, ..style.clone() });
            return;
        }
        let caption = rect.take_bottom(if rect.height >= 64.0 { 32.0 } else { 17.0 });
        self.node(id, rect, style);
        self.caption(id, caption.inset(0.0, 0.5), style, Anchor::Middle);
    }

    /// Returns widgets that draw on the same layer as node names, which stays visible when a lesson masks the data.
    pub fn name_widgets(&mut self, id: NodeId) -> WidgetPainter<'_> {
        WidgetPainter { layer: Layer::Nodes, ..self.widgets(id) }
    }

    /// Returns the status text and its colour. A fault overrides the lab's text.
    fn status<'s>(&self, node: &Node, style: &'s NodeStyle) -> (&'s str, ColorToken) {
        match node.status {
            Status::Up if self.options.masked_nodes.contains(&node.id) => ("", ColorToken::InkSoft),
            Status::Up => (&style.status, style.status_tint.text()),
            Status::Paused => (self.localize(status_label(node.status)), ColorToken::Warn),
            Status::Down | Status::Absent => (self.localize(status_label(node.status)), ColorToken::Danger),
        }
    }

    /// Draws a disc and returns the position of its first badge.
    fn disc(&mut self, node: &Node, bounds: Rect, style: &NodeStyle) -> Point {
        let (center, outer) = (bounds.center(), bounds.width / 2.0);
        let reserves_timer_arc = style.reserves_timer_arc && outer >= 20.0;
        let radius =
            outer - if reserves_timer_arc { (outer / 4.5).min(10.0) } else { 1.5_f64.min(outer / 4.0) };
        let countdown =
            style.timer_arc.filter(|_| reserves_timer_arc).and_then(|it| self.countdown(node.id, it));
        let is_timer_lit = self.is_lit("timers");
        let name = style.label.clone().or_else(|| self.unique_name(node.id)).filter(|_| style.icon.is_none());
        let mut widgets = self.name_widgets(node.id);
        draw_disc(&mut widgets.pen(), center, radius, node.status, style);
        if let Some(Countdown { remaining, .. }) = countdown {
            widgets.in_standard_part("timers", |widgets| {
                let mut pen = widgets.pen();
                draw_timer_arc(
                    pen.identify(Identity::EXACT),
                    center,
                    outer - 2.5,
                    remaining,
                    style.tint,
                    is_timer_lit,
                );
            });
        }
        let mut inside = Rect::from_center(center, 2.0 * radius, (1.4 * radius).clamp(13.0, 36.0));
        let size = (0.55 * radius as f32).floor().clamp(11.0, 17.0);
        let name_font = if radius < 12.0 { TextStyle::sans(size) } else { TextStyle::sans(size).bold() };
        if is_down(node.status) && radius >= MIN_LABELED_RADIUS {
            widgets.pen().circle(center, (0.62 * radius).max(8.0), Style::fill(ColorToken::NodeDown));
        }
        match style.icon {
            Some(icon) if radius >= 8.0 => {
                widgets.icon(inside.centered(1.2 * radius, inside.height), icon, ColorToken::InkSoft);
            }
            _ if radius < MIN_LABELED_RADIUS - 1.0 => {}
            _ => {
                let fits = font::CAPTION.width_of(&style.subtitle) <= 1.8 * radius;
                let has_subtitle = !style.subtitle.is_empty() && name.as_ref() != Some(&style.subtitle);
                if radius >= 19.0 && fits && has_subtitle && !is_down(node.status) {
                    widgets.text(
                        inside.take_bottom(13.0),
                        &style.subtitle,
                        font::CAPTION.middle(),
                        style.tint.text(),
                    );
                }
                widgets.disc_label(inside, node.id, name.as_deref(), name_font.middle(), ColorToken::Ink);
            }
        }
        center.polar(radius + 2.0, 0.125)
    }

    fn boxed(&mut self, node: &Node, rect: Rect, style: &NodeStyle) -> Rect {
        let (status, color) = self.status(node, style);
        let title = self.title(node, style, rect.width / 2.0);
        let suffix = self.id_after(&title, node.id);
        let mut widgets = self.name_widgets(node.id);
        widgets.pen().rect(rect, 6.0, body_style(node.status, style));
        if is_down(node.status) && rect.height >= 16.0 {
            widgets.pen().rect(
                rect.inset(5.0, 5.0_f64.min((rect.height - 14.0) / 2.0)),
                3.0,
                Style::fill(ColorToken::NodeDown),
            );
        }
        let is_card = style.shape == NodeShape::Card;
        let mut content = rect.inset(if is_card || rect.width < 110.0 { 4.0 } else { 10.0 }, 0.0);
        let mut header = if rect.height < 42.0 {
            content.take_top(rect.height)
        } else {
            content.take_top(30.0).inset(0.0, 5.0)
        };
        content.take_bottom(6.0);
        let name_width = font::TITLE.width_of(&title) + font::BODY.width_of(&suffix) + 4.0;
        let status_width = font::BODY.width_of(status) + 4.0;
        // The status takes precedence over the icon and the id, but not over the name.
        let has_status = !is_card
            && !status.is_empty()
            && header.width >= font::TITLE.width_of(&title).max(22.0) + status_width;
        let used = name_width + if has_status { status_width } else { 0.0 };
        if let Some(icon) = style.icon.filter(|_| header.width >= used + 22.0 && header.height >= 16.0) {
            widgets.icon(header.take_left(17.0), icon, ColorToken::InkSoft);
            header.take_left(5.0);
        }
        if has_status {
            widgets.text(header.take_right(status_width), status, font::BODY.end(), color);
        }
        widgets.name(header, (&title, &suffix), if is_card { Anchor::Middle } else { Anchor::Start });
        content
    }

    /// Draws a phone or laptop and returns its screen.
    fn device(&mut self, node: &Node, mut rect: Rect, style: &NodeStyle) -> Rect {
        let (status, color) = self.status(node, style);
        let title = self.title(node, style, rect.width / 2.0);
        let suffix = self.id_after(&title, node.id);
        let is_laptop = style.shape == NodeShape::Laptop;
        let is_large = !is_laptop && rect.width >= 140.0 && rect.height >= 270.0;
        let (corner, padding, frame) = if is_large { (24.0, 10.0, 3.0) } else { (12.0, 4.0, 2.0) };
        let mut widgets = self.name_widgets(node.id);
        if is_laptop {
            let base = Style::fill(ColorToken::Sunk).with_stroke(ColorToken::Ink, frame);
            widgets.pen().rect(rect.take_bottom(8.0), 4.0, base);
            rect = rect.inset(8.0, 0.0);
        }
        if is_down(node.status) {
            widgets.pen().rect(rect, corner, Style::down());
            widgets.pen().rect(rect.inset(5.0, 5.0), corner - 5.0, Style::fill(ColorToken::NodeDown));
        } else {
            let body = Style::fill(ColorToken::Sheet).with_stroke(ColorToken::Ink, frame);
            widgets.pen().rect(rect, corner, body);
        }
        if is_large {
            widgets.pen().rect(rect.take_top(18.0).centered(46.0, 4.0), 2.0, Style::fill(ColorToken::Ink));
        }
        let bar = rect.take_top(24.0).inset(2.0, 0.0);
        widgets.pen().line(bar.at(0.0, 1.0), bar.at(1.0, 1.0), Style::stroke(ColorToken::Hair, 1.0));
        let mut header = bar.inset(padding, 0.0);
        let dot = Style::fill(style.tint.fill()).with_stroke(style.tint.stroke(), 1.5);
        widgets.pen().circle(header.take_left(18.0).at(0.4, 0.5), 6.0, dot);
        // The badge of a stopped node covers the corner.
        let margin = if is_large || node.status == Status::Up { 0.0 } else { 10.0 };
        let status_width = font::BODY.width_of(status) + 4.0;
        if font::TITLE.width_of(&title) + status_width + margin <= header.width {
            header.take_right(margin);
            widgets.text(header.take_right(status_width), status, font::BODY.end(), color);
        }
        widgets.name(header, (&title, &suffix), Anchor::Start);
        rect.inset(padding, padding.min(8.0))
    }

    /// Draws a bank, tent or cylinder, and returns its content area and the position of its first badge.
    fn building(&mut self, node: &Node, rect: Rect, style: &NodeStyle) -> (Rect, Point) {
        let (status, color) = self.status(node, style);
        let body = body_style(node.status, style);
        let plate = Style::fill(ColorToken::NodeDown);
        let title = self.title(node, style, rect.width / 2.0);
        let suffix = self.id_after(&title, node.id);
        let mut widgets = self.name_widgets(node.id);
        // The invisible rectangle makes the whole body selectable and gives it a centre.
        widgets.pen().rect(rect, 0.0, Style::default());
        let mut walls = rect;
        let (header, footer, corner);
        if style.shape == NodeShape::Bank {
            let mut roof = walls.take_top((rect.height / 4.0).clamp(30.0, 44.0));
            footer = walls.take_bottom(if rect.height < 130.0 { 20.0 } else { 26.0 });
            header = roof.take_bottom(20.0);
            let trim = Style { hatch: false, ..body.with_fill(ColorToken::Paper) };
            let outline = [
                header.at(0.0, 1.0),
                header.at(0.0, 0.3),
                roof.at(0.5, 0.0),
                header.at(1.0, 0.3),
                header.at(1.0, 1.0),
            ];
            walls = walls.inset(4.0, 0.0);
            let mut pen = widgets.pen();
            pen.rect(walls, 0.0, body).polyline(&outline, true, trim).rect(footer, 0.0, trim);
            if is_down(node.status) {
                widgets.pen().rect(walls.inset(5.0, 5.0), 2.0, plate);
            }
            corner = header.at(1.0, 0.0) + Point::new(-4.0, -4.0);
        } else if style.shape == NodeShape::Tent {
            let roof = walls.take_top((rect.height / 3.0).clamp(34.0, 60.0));
            walls = walls.inset(6.0, 0.0);
            footer = walls.take_bottom(if rect.height < 130.0 { 20.0 } else { rect.height.min(190.0) / 5.0 });
            header = Rect::from_center(roof.at(0.5, 1.0) - Point::new(0.0, 10.0), roof.width, 18.0);
            widgets.pen().rect(walls, 0.0, body);
            draw_tent(&mut widgets.pen(), roof, footer, style.status_tint);
            walls.take_top(6.0);
            if is_down(node.status) {
                widgets.pen().rect(walls.inset(5.0, 5.0), 2.0, plate);
            }
            corner = header.at(1.0, 0.0) + Point::new(-4.0, 0.0);
        } else {
            let depth = (rect.width / 10.0).min(9.0);
            widgets.pen().path(cylinder(rect, depth), body);
            corner = walls.take_top(2.0 * depth + 1.0).at(1.0, 0.3) + Point::new(-4.0, 0.0);
            walls.take_bottom(0.7 * depth);
            if is_down(node.status) {
                widgets.pen().rect(walls.inset(5.0, 1.0), 3.0, plate);
            }
            header = walls.take_top(18.0);
            footer = walls.take_bottom(16.0);
        }
        widgets.name(header.inset(3.0, 0.0), (&title, &suffix), Anchor::Middle);
        widgets.text(footer.inset(2.0, 0.0), status, font::BODY.middle(), color);
        (walls.inset(if walls.width < 110.0 { 4.0 } else { 10.0 }, 3.0), corner)
    }

    /// Draws a badge for each fault and for a forced write, leftwards from `corner`.
    pub(super) fn fault_badges(&mut self, node: &Node, corner: Point) {
        let view = self.scene.viewport().inset(1.0, 1.0);
        let mut pen = self.scene.pen(Layer::Labels, HitTarget::Node(node.id.code()));
        for (index, (icon, color)) in badges(node).enumerate() {
            let at = corner - Point::new(17.0 * index as f64, 0.0);
            pen.identify(Identity::named((icon as u8, color)));
            draw_badge(&mut pen, Rect::from_center(at, 20.0, 20.0).moved_into(view).center(), icon, color);
        }
    }
}

/// Draws a tent's roof with its flag, and its base.
fn draw_tent(pen: &mut Pen<'_>, roof: Rect, base: Rect, tint: Tint) {
    let (left, peak, right) = (roof.at(0.0, 1.0), roof.at(0.5, 0.24), roof.at(1.0, 1.0));
    let mut outline = vec![
        Segment::Move(right),
        Segment::Cubic(roof.at(0.8, 0.8), roof.at(0.62, 0.55), peak),
        Segment::Cubic(roof.at(0.38, 0.55), roof.at(0.2, 0.8), left),
    ];
    let sag = Point::new(0.0, 8.0);
    let scallops = (0..8).map(|index| roof.column(index, 8, 0.0));
    outline.extend(
        scallops
            .map(|part| Segment::Cubic(part.at(0.3, 1.0) + sag, part.at(0.7, 1.0) + sag, part.at(1.0, 1.0))),
    );
    pen.path(outline, Style::fill(ColorToken::Paper).with_stroke(ColorToken::Control, 1.5).rounded());
    let flag = [peak, roof.at(0.5, 0.0), roof.at(0.5, 0.08) + Point::new(16.0, 0.0), roof.at(0.5, 0.16)];
    pen.polyline(&flag, true, Style::fill(tint.stroke()).with_stroke(tint.stroke(), 1.0));
    pen.rect(base, 2.0, Style::fill(tint.fill()).with_stroke(tint.stroke(), 1.5));
}

impl WidgetPainter<'_> {
    /// Draws a name and its suffix, which is the id, or empty after a unique name. The suffix is dropped first. If the
    /// name does not fit either, a shared one gives way to the id, and a unique one is shortened.
    fn name(&mut self, rect: Rect, (name, suffix): (&str, &str), anchor: Anchor) {
        if !name.is_empty() && font::TITLE.width_of(name) <= rect.width && rect.height >= 15.0 {
            return self.titled_line(rect, name, (suffix, ColorToken::Quiet), anchor);
        }
        let font = font::CAPTION.bold().anchored(anchor);
        let short = if suffix.is_empty() { index_of(name).unwrap_or(name) } else { suffix };
        let fits = !name.is_empty() && font.width_of(name) <= rect.width;
        self.text(rect, if fits || self.custom_name.is_some() { name } else { short }, font, ColorToken::Ink);
    }

    /// Draws a disc's unique name, in a smaller font if necessary. Falls back to the name's index, and then to the id.
    /// A custom name falls back to a few of its letters.
    pub(super) fn disc_label(
        &mut self,
        rect: Rect,
        id: NodeId,
        name: Option<&str>,
        font: TextStyle,
        color: ColorToken,
    ) {
        if let Some(name) = name {
            let room = (rect.width - 5.0).max(16.0);
            let name = &*match font::CAPTION.width_of(name) > room {
                true => self.with_names(name, font::CAPTION, room.min(24.0)),
                false => name.into(),
            };
            let fitting = f64::from(font.size) * (rect.width - 5.0) / font.width_of(name).max(1.0);
            let size = (fitting as f32).floor().min(font.size);
            let font =
                if size < font::CAPTION.size { font::CAPTION.middle() } else { TextStyle { size, ..font } };
            if self.first_fitting(rect, &[name], font, color) > 0.0 {
                return;
            }
        }
        let id = id.to_string();
        let short = self.custom_name.or_else(|| name.and_then(index_of)).unwrap_or(&id);
        self.first_fitting(rect, &[short], font, color);
    }
}

/// Returns the icon and colour of each badge of a node.
fn badges(node: &Node) -> impl Iterator<Item = (Icon, ColorToken)> {
    let is_writing = node.status != Status::Down && node.pending_writes().any(|write| write.force);
    let badges = [
        (node.status == Status::Down, Icon::Cross, ColorToken::Danger),
        (node.status == Status::Paused, Icon::Frozen, ColorToken::Warn),
        (node.has_lost_disk(), Icon::Cylinder, ColorToken::Danger),
        (node.clock.is_skewed(), Icon::Clock, ColorToken::InkSoft),
        (
            node.status == Status::Up && node.slow_processor_us().is_some(),
            Icon::Processor,
            ColorToken::InkSoft,
        ),
        (is_writing, Icon::Cylinder, ColorToken::InkSoft),
    ];
    badges.into_iter().filter_map(|(is_shown, icon, color)| is_shown.then_some((icon, color)))
}

/// Returns the number or letter that ends a name, as in "cache-3" and "Bank A".
fn index_of(name: &str) -> Option<&str> {
    let (_, last) = name.rsplit_once([' ', '-'])?;
    (matches!(last.len(), 1..=2) && last.is_ascii()).then_some(last)
}

fn body_style(status: Status, style: &NodeStyle) -> Style {
    let sheet = Style::fill(ColorToken::Sheet);
    match (style.outline, style.tint) {
        _ if is_down(status) => Style::down(),
        (Outline::Thick, Tint::Neutral) => sheet.with_stroke(ColorToken::Ink, 3.0),
        (Outline::Thick, tint) => sheet.with_stroke(tint.stroke(), 3.5),
        (Outline::Tentative, tint) => sheet.with_stroke(tint.stroke(), 2.0).dashed(6.0, 4.0),
        (Outline::Plain, Tint::Neutral) => sheet.with_stroke(ColorToken::Control, 1.5),
        (Outline::Plain, tint) => sheet.with_stroke(tint.stroke(), 2.0),
    }
}

/// Draws a disc without its text.
pub fn draw_disc(pen: &mut Pen<'_>, center: Point, radius: f64, status: Status, style: &NodeStyle) {
    let fill = Style::fill(if style.tint == Tint::Neutral { ColorToken::Sheet } else { style.tint.fill() });
    let width = (radius as f32 / 7.0).clamp(1.0, 4.5);
    match style.outline {
        _ if is_down(status) => pen.circle(center, radius, Style::down()),
        Outline::Thick => pen.circle(center, radius, fill.with_stroke(ColorToken::Ink, width.max(2.5))),
        Outline::Tentative => {
            pen.circle(center, radius, fill.with_stroke(style.tint.stroke(), width.min(2.5)).dashed(6.0, 4.0))
        }
        Outline::Plain => pen.circle(center, radius, fill.with_stroke(style.tint.stroke(), width.min(1.75))),
    };
}

/// Draws a timer arc with the given fraction remaining: in its node's tint, or heavier and in the accent if it is lit.
pub fn draw_timer_arc(
    pen: &mut Pen<'_>,
    center: Point,
    radius: f64,
    remaining: f64,
    tint: Tint,
    is_lit: bool,
) {
    let width = (radius as f32 / 13.0).clamp(2.0, 3.25);
    let style = match is_lit {
        true => Style::stroke(ColorToken::Accent, 1.5 * width),
        false => Style::stroke(tint.stroke(), width).faded(0.7),
    };
    pen.circle(center, radius, Style::stroke(ColorToken::Sunk, width));
    pen.arc(center, radius, 0.0, remaining, style.rounded());
}

/// Draws a small icon that is centred on `at`.
pub fn draw_badge(pen: &mut Pen<'_>, at: Point, icon: Icon, color: ColorToken) {
    pen.circle(at, 8.5, Style::fill(ColorToken::Sheet).with_stroke(color, 1.25));
    pen.glyph(icon, at, if icon == Icon::Cross { 15.0 } else { 12.0 }, Style::stroke(color, 1.5));
}

#[cfg(test)]
mod tests {
    use super::{contains_number, index_of};

    #[test]
    fn index_is_a_short_last_part() {
        let names = ["cache-12", "Bank A", "银行 B", "Lock service", "Coordinator"];
        assert_eq!(names.map(index_of), [Some("12"), Some("A"), Some("B"), None, None]);
    }

    #[test]
    fn distinguishes_numbers_from_node_names() {
        assert!(["1 of 3 votes", "1/3 票", "commit 0"].into_iter().all(contains_number));
        assert!(!["", "voted n3", "follows n1", "T3"].into_iter().any(contains_number));
    }
}
