//! The shuffle: a band from each map task to each reduce task, along which the words travel.

use faultscope_lab::prelude::*;
use faultscope_protocol::mapreduce::Message;

use super::tasks::{Job, TaskProgress};

/// Returns the control points of the band from map task `split` to reduce task `part`.
fn band(maps: &[Rect], reduces: &[Rect], split: usize, part: usize) -> Option<[Point; 4]> {
    let spread = |index: usize, count: usize| 0.15 + 0.7 * (index as f64 + 0.5) / count as f64;
    let start = maps.get(split)?.at(1.0, spread(part, reduces.len()));
    let end = reduces.get(part)?.at(0.0, spread(split, maps.len()));
    let middle = start.x.midpoint(end.x);
    Some([start, Point::new(middle, start.y), Point::new(middle, end.y), end])
}

fn point_on([a, b, c, d]: [Point; 4], fraction: f64) -> Point {
    let [e, f, g] = [a.lerp(b, fraction), b.lerp(c, fraction), c.lerp(d, fraction)];
    e.lerp(f, fraction).lerp(f.lerp(g, fraction), fraction)
}

/// Draws the bands and the words in flight. A band's width is proportional to its word count. It is pale until
/// the words are fetched, and dashed while the map output is unfinished or lost.
pub(super) fn draw(job: &Job<'_>, diagram: &mut Diagram<'_>, maps: &[Rect], reduces: &[Rect]) {
    let longest = job.maps.iter().map(|map| map.output.len()).max().unwrap_or(0).max(5);
    let width_per_word = maps.first().map_or(0.0, |card| card.height.min(70.0) / 3.5 / longest as f64);
    for (split, map) in (0..).zip(&job.maps) {
        for (part, reduce) in (0..).zip(&job.reduces) {
            let Some([start, first, second, end]) = band(maps, reduces, split.into(), part.into()) else {
                continue;
            };
            let words = map.output.iter().filter(|word| job.partition_of(word) == part).count();
            let color = Tint::owner(part.into()).stroke();
            let solid = Style::stroke(color, (words as f64 * width_per_word).max(1.0) as f32);
            let style = match map.progress {
                TaskProgress::Done | TaskProgress::Lost if words == 0 => continue,
                _ if reduce.has_fetched(split) => solid.faded(0.55),
                TaskProgress::Done => solid.faded(0.2),
                TaskProgress::Lost => Style::stroke(ColorToken::Danger, 1.0).dashed(3.0, 3.0),
                _ => Style::stroke(color, 1.0).dashed(2.0, 4.0).faded(0.6),
            };
            let path = vec![Segment::Move(start), Segment::Cubic(first, second, end)];
            diagram.widgets(None).behind().pen().path(path, style);
        }
    }
    // Bands to different reduce tasks cross, so labels on all of them would keep giving way to each other. Only the
    // words of the busiest reduce task are labelled.
    let words_of = |part: &u16| {
        job.maps
            .iter()
            .flat_map(|map| map.output.iter())
            .filter(|word| job.partition_of(word) == *part)
            .count()
    };
    let busiest = (0..job.reduces.len() as u16).max_by_key(words_of);
    for message in job.world.messages_in_flight() {
        let Message::Pairs { job: number, split, part, words } = message.body else { continue };
        let Some(first) = words.first().filter(|_| *number == job.number) else { continue };
        let Some(curve) = band(maps, reduces, (*split).into(), (*part).into()) else { continue };
        let total_us = message.arrives_us.saturating_sub(message.sent_us).max(1);
        let elapsed = diagram.now_us().saturating_sub(message.sent_us).min(total_us) as f64 / total_us as f64;
        let at = point_on(curve, if message.held { elapsed.min(0.5) } else { elapsed });
        let tint = Tint::owner((*part).into());
        let chip = Chip::new(if words.len() > 1 { format!("{first} …") } else { first.to_string() }, tint);
        let lane = Rect::from_corners(curve[0], curve[3]);
        let rect = Rect::from_center(at, chip.width(), 18.0).moved_into(Rect {
            y: at.y - 9.0,
            height: 18.0,
            ..lane
        });
        if busiest == Some(*part) && chip.width() <= lane.width && diagram.is_free(rect) {
            diagram.widgets(None).exact().chip(rect, &chip);
        } else {
            diagram.widgets(None).behind().exact().pen().circle(at, 5.0, Style::fill(tint.stroke()));
        }
    }
}
