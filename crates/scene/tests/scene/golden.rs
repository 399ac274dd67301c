//! Golden SVG tests. Regenerate the files with `INSTA_UPDATE=always cargo test -p faultscope-scene` and
//! review the diff.

use faultscope_scene::{
    ColorToken, HitTarget, Icon, Layer, Point, Rect, Scene, Style, SvgOptions, TextStyle, Theme, out_of_view,
    overlaps, svg,
};

fn assert_golden(name: &str, scene: &Scene, theme: Theme, options: &SvgOptions<'_>) {
    let text = svg(scene, theme, options);
    roxmltree::Document::parse(&text).expect("the SVG should be well-formed");
    assert_eq!(overlaps(scene), []);
    assert_eq!(out_of_view(scene), Vec::<String>::new());
    insta::assert_snapshot!(name, text);
}

/// Covers the diagram's elements: leader, candidate, crashed node, selection, messages, partition, strip and
/// badge.
#[test]
fn diagram_matches_golden() {
    let mut scene = Scene::new(480.0, 360.0, "Three servers, one of them down, and a cut");
    let (leader, candidate, down) =
        (Point::new(120.0, 100.0), Point::new(360.0, 100.0), Point::new(240.0, 270.0));
    for (from, to) in [((1, leader), (2, candidate)), ((1, leader), (3, down)), ((2, candidate), (3, down))] {
        let link = HitTarget::Link(from.0, to.0);
        scene.pen(Layer::Links, link).line(from.1, to.1, Style::stroke(ColorToken::Link, 1.0));
    }
    draw_partition(&mut scene);
    draw_message(&mut scene, 31, leader, candidate, 0.4, false, "AE T2");
    draw_message(&mut scene, 32, candidate, down, 0.5, true, "vote T3");
    draw_leader(&mut scene, leader);
    draw_candidate(&mut scene, candidate);
    draw_down(&mut scene, down);
    draw_strip(&mut scene);
    assert_golden("diagram-light", &scene, Theme::Light, &SvgOptions::default());
    assert_golden("diagram-dark", &scene, Theme::Dark, &SvgOptions::default());
}

fn draw_partition(scene: &mut Scene) {
    let (top, bottom) = (Point::new(250.0, 40.0), Point::new(250.0, 180.0));
    let style = Style::stroke(ColorToken::Danger, 2.0);
    let half = Point::new(6.0, 0.0);
    let text_style = TextStyle::sans(12.0).bold().middle();
    scene
        .pen(Layer::Partitions, HitTarget::Partition(1))
        .line(top, bottom, style.dashed(8.0, 6.0))
        .line(top - half, top + half, style)
        .line(bottom - half, bottom + half, style)
        .text(top - Point::new(0.0, 12.0), "cut since 1,090 ms", text_style, Style::fill(ColorToken::Danger));
}

fn draw_message(
    scene: &mut Scene,
    id: u64,
    from: Point,
    to: Point,
    fraction: f64,
    reply: bool,
    name: &'static str,
) {
    let (start, end) = (from.towards(to, 46.0), to.towards(from, 46.0));
    let at = start.lerp(end, fraction);
    let color_token = ColorToken::Kind(if reply { 2 } else { 1 });
    scene
        .pen(Layer::Messages, HitTarget::Message(id))
        .line(start, at, Style::stroke(color_token, 1.5).faded(0.75))
        .line(at, end, Style::stroke(color_token, 1.0).dashed(1.0, 5.0).rounded())
        .arrowhead(from, at.towards(to, 18.0), 10.0, 8.0, Style::fill(color_token))
        .dot(at, if reply { 2 } else { 1 }, reply)
        .text(
            at + Point::new(0.0, 22.0),
            name,
            TextStyle::sans(12.0).bold().middle(),
            Style::fill(ColorToken::Ink).with_halo(ColorToken::Sheet),
        );
}

fn draw_name(scene: &mut Scene, node: u16, at: Point, name: &'static str, epoch: Option<u64>) {
    let mut pen = scene.pen(Layer::Nodes, HitTarget::Node(node));
    let name_color = if epoch.is_some() { ColorToken::Ink } else { ColorToken::Quiet };
    pen.text(
        at + Point::new(0.0, if epoch.is_some() { -1.0 } else { 6.0 }),
        name,
        TextStyle::sans(17.0).bold().middle(),
        Style::fill(name_color),
    );
    if let Some(epoch) = epoch {
        pen.text(
            at + Point::new(0.0, 16.0),
            format!("T{epoch}"),
            TextStyle::sans(12.0).bold().middle(),
            Style::fill(ColorToken::EpochInk(epoch)),
        );
    }
}

fn draw_leader(scene: &mut Scene, at: Point) {
    let badge = at + Point::new(30.0, -26.0);
    scene
        .pen(Layer::Nodes, HitTarget::Node(1))
        .circle(at, 34.0, Style::fill(ColorToken::Epoch(2)))
        .circle(at, 33.5, Style::stroke(ColorToken::Ink, 1.0))
        .circle(at, 38.5, Style::stroke(ColorToken::Ink, 5.0))
        .circle(badge, 12.0, Style::fill(ColorToken::Sheet).with_stroke(ColorToken::Hair, 1.0))
        .arc(badge, 12.0, 0.0, 0.6, Style::stroke(ColorToken::Accent, 2.5))
        .glyph(Icon::Cylinder, badge, 14.0, Style::stroke(ColorToken::Ink, 1.3).with_fill(ColorToken::Sheet));
    draw_name(scene, 1, at, "S1", Some(2));
}

fn draw_candidate(scene: &mut Scene, at: Point) {
    let tick = [at.polar(42.0, 0.88), at.polar(50.0, 0.88)];
    let quiet = Style::stroke(ColorToken::Quiet, 2.0);
    scene
        .pen(Layer::Nodes, HitTarget::Node(2))
        .circle(at, 46.0, Style::stroke(ColorToken::Hair, 1.0))
        .arc(at, 46.0, 0.0, 0.88, quiet)
        .line(tick[0], tick[1], quiet)
        .circle(at, 34.0, Style::fill(ColorToken::Epoch(3)))
        .circle(at, 34.0, Style::stroke(ColorToken::EpochInk(3), 3.0).dashed(7.0, 5.0));
    draw_name(scene, 2, at, "S2", Some(3));
    let mut selection = scene.pen(Layer::Selection, HitTarget::Node(2));
    for bracket in 0..4 {
        let start = f64::from(bracket) / 4.0 + 0.125 - 15.0 / 360.0;
        selection.arc(at, 54.0, start, 30.0 / 360.0, Style::stroke(ColorToken::Accent, 2.0));
    }
}

fn draw_down(scene: &mut Scene, at: Point) {
    scene.pen(Layer::Nodes, HitTarget::Node(3)).circle(at, 34.0, Style::down()).rect(
        Rect::from_center(at, 42.0, 28.0),
        2.0,
        Style::fill(ColorToken::Sheet),
    );
    draw_name(scene, 3, at, "S3", None);
}

fn draw_strip(scene: &mut Scene) {
    let origin = Point::new(40.0, 200.0);
    scene
        .pen(Layer::Labels, HitTarget::None)
        .text(origin, "leader", TextStyle::sans(13.0).bold(), Style::fill(ColorToken::Ink))
        .text(
            origin + Point::new(128.0, 0.0),
            "commit 1",
            TextStyle::sans(12.0).end(),
            Style::fill(ColorToken::Quiet),
        );
    for (part, entry) in ["x 3", "y 1"].into_iter().enumerate() {
        let cell = Rect::new(origin.x + 40.0 * part as f64, origin.y + 14.0, 40.0, 24.0);
        let decided = Style::fill(ColorToken::Epoch(1)).with_stroke(ColorToken::EpochInk(1), 1.0);
        let tentative =
            Style::fill(ColorToken::Sheet).with_stroke(ColorToken::EpochInk(2), 1.5).dashed(4.0, 3.0);
        scene
            .pen(Layer::Strips, HitTarget::Part { node: 1, part: part as u16 })
            .rect(cell, 0.0, if part == 0 { decided } else { tentative })
            .text(
                cell.center() + Point::new(0.0, 4.0),
                entry,
                TextStyle::sans(11.0).middle(),
                Style::fill(ColorToken::Ink),
            );
    }
}

/// Covers every icon, kind and epoch, with Chinese text and CSS variables.
#[test]
fn legend_matches_golden() {
    let mut scene = Scene::new(400.0, 180.0, "图例 <\"&'> 与转义");
    for (index, icon) in Icon::ALL.into_iter().enumerate() {
        let at = Point::new(20.0 + 20.0 * index as f64, 30.0);
        let style = Style::stroke(ColorToken::Ink, 1.4).with_fill(ColorToken::Sheet);
        scene.pen(Layer::Nodes, HitTarget::None).glyph(icon, at, 20.0, style);
    }
    for number in 1..=8_u8 {
        let x = 30.0 + 45.0 * f64::from(number - 1);
        scene
            .pen(Layer::Messages, HitTarget::Message(u64::from(number)))
            .dot(Point::new(x, 70.0), number, false)
            .dot(Point::new(x + 18.0, 70.0), number, true);
        let epoch = u64::from(number) - 1;
        scene
            .pen(Layer::Nodes, HitTarget::Key(u32::from(number)))
            .rect(
                Rect::new(x - 10.0, 90.0, 36.0, 24.0),
                2.0,
                Style::fill(ColorToken::Epoch(epoch)).with_stroke(ColorToken::EpochInk(epoch), 1.0),
            )
            .text(
                Point::new(x + 8.0, 106.0),
                format!("T{epoch}"),
                TextStyle::sans(12.0).bold().middle(),
                Style::fill(ColorToken::EpochInk(epoch)),
            );
    }
    scene
        .pen(Layer::Labels, HitTarget::None)
        .text(
            Point::new(20.0, 144.0),
            "领导者 a<b & \"c\"",
            TextStyle::sans(13.0),
            Style::fill(ColorToken::Ink),
        )
        .text(
            Point::new(380.0, 144.0),
            "log[3] = x",
            TextStyle::mono(12.0).end(),
            Style::fill(ColorToken::InkSoft),
        )
        .text(
            Point::new(200.0, 168.0),
            "Two leaders",
            TextStyle::serif(17.0).middle(),
            Style::fill(ColorToken::Ink),
        );
    let options =
        SvgOptions { use_css_variables: true, language: "zh-CN", background: None, id_prefix: "legend-" };
    assert_golden("legend-tokens", &scene, Theme::Light, &options);
}
