//! The on-call dashboard: charts and a service map.
//!
//! Everything here comes from the console's own state and from messages that have reached it. No other node is
//! read, so the dashboard cannot reveal a fault that the operator could not observe.

use faultscope_core::{elapsed_us, signed_us};
use faultscope_lab::diagram::{Chart, Series, TimeAxis};
use faultscope_lab::prelude::*;
use faultscope_protocol::incident::{
    BALANCER_ID, Console, ConsoleEvent, HealthReport, OperatorAction, Params, Service, hosts,
};

use super::TRAFFIC;
use super::console::{self, FAILURE_WINDOW_US};
use super::history::{IncidentHistory, MAX_SAMPLES};
use crate::{World, strings};

pub(super) fn draw(world: World<'_>, params: &Params, history: &IncidentHistory, diagram: &mut Diagram<'_>) {
    let wording = diagram.wording();
    let (lang, now_us, mut map) = (diagram.lang(), diagram.now_us(), diagram.area());
    let mut widgets = diagram.widgets(None);
    let console = console::find(world).map(|(_, console)| console);
    let Some((console, (_, report))) = console.and_then(|console| Some((console, console.report.as_ref()?)))
    else {
        widgets.text(map, strings::NO_DATA.get(lang), font::TITLE.middle(), ColorToken::InkSoft);
        return;
    };
    let charts = map.take_top((map.height - 150.0).min(0.3 * map.height).min(170.0));
    map.take_top((0.02 * map.height).min(10.0));
    let axis = TimeAxis::sliding(now_us, (MAX_SAMPLES as u64 - 2) * params.check_us);
    draw_charts(&mut widgets, charts, axis, history, console, wording);
    let mut inside = widgets.zone(map, "", Tint::Neutral);
    let mut header = inside.take_top(18.0);
    let age = format_seconds(elapsed_us(report.written_us, signed_us(now_us)) / 100_000 * 100_000);
    let age = fill!(strings::DATA_AGE, lang, time = age);
    let used = widgets.text(header, &age, font::CAPTION.end(), ColorToken::InkSoft);
    header.take_right(used);
    widgets.text(header, strings::SERVICE_MAP.get(lang), font::TITLE, ColorToken::Ink);
    let key_rect = inside.take_bottom(15.0);
    let failed_calls: Vec<_> = console::failed_calls(console, now_us).collect();
    if draw_service_map(&mut widgets, inside.inset(0.0, 1.0), console, report, &failed_calls, wording) {
        let key = fill!(strings::MAP_KEY, lang, time = format_seconds(FAILURE_WINDOW_US));
        widgets.text(key_rect, &key, font::CAPTION, ColorToken::InkSoft);
    }
}

/// Draws the error rate and, if there is space, the healthy hosts, with alerts, deployments and commands marked.
fn draw_charts(
    widgets: &mut WidgetPainter<'_>,
    mut rect: Rect,
    axis: TimeAxis,
    history: &IncidentHistory,
    console: &Console,
    wording: Wording<'_>,
) {
    let lang = wording.lang;
    let mut events: Vec<(i64, String)> = console
        .entered
        .iter()
        .map(|(at_us, action)| (*at_us, strings::operator_action(action, wording)))
        .collect();
    for (at_us, event) in &history.events {
        let label = if *event == ConsoleEvent::Deployed { strings::DEPLOY_EVENT } else { strings::ALERT };
        events.insert(
            events.partition_point(|(other_us, _)| other_us < at_us),
            (*at_us, label.get(lang).to_owned()),
        );
    }
    // A negative time, from a clock that was set back, is before the start of the axis.
    let on_axis = |at_us: i64| u64::try_from(at_us).ok();
    let events: Vec<(u64, &str)> =
        events.iter().filter_map(|(at_us, label)| Some((on_axis(*at_us)?, label.as_str()))).collect();
    let mut draw = |rect, title, (tint, min_top), points: Vec<(u64, u64)>, events| {
        let series = [Series { label: "", tint, points: &points }];
        widgets.chart(rect, &Chart { title, axis, series: &series, min_top, threshold: None, events });
    };
    if rect.width >= 480.0 {
        let side = rect.take_right(0.36 * rect.width);
        rect.take_right(16.0);
        let healthy = history
            .reports
            .iter()
            .filter_map(|sample| Some((on_axis(sample.written_us)?, sample.healthy_hosts.into())));
        draw(
            side,
            strings::HOSTS_HEALTHY.get(lang),
            (TRAFFIC, hosts().count() as u64),
            healthy.collect(),
            &[][..],
        );
    }
    // One report covers only a few requests, so each point also includes the report before it.
    let error_rates = history.reports.windows(2).filter_map(|pair| {
        let failed = u64::from(pair[0].failed) + u64::from(pair[1].failed);
        let all = failed + u64::from(pair[0].ok) + u64::from(pair[1].ok);
        Some((on_axis(pair[1].written_us)?, (100 * failed).checked_div(all)?))
    });
    draw(rect, strings::ERROR_RATE.get(lang), (Tint::Danger, 100), error_rates.collect(), &events);
}

/// Draws the load balancer and the reported hosts in tiers, joined by the calls between them. Returns whether any
/// call is drawn as failed.
fn draw_service_map(
    widgets: &mut WidgetPainter<'_>,
    mut rect: Rect,
    console: &Console,
    report: &HealthReport,
    failed_calls: &[(NodeId, NodeId)],
    wording: Wording<'_>,
) -> bool {
    let lang = wording.lang;
    let tier = |service: Option<Service>| {
        report.hosts.iter().filter(move |(.., replica)| replica.map(|replica| replica.job.service) == service)
    };
    let mut spares = rect.take_bottom((0.15 * rect.height).clamp(16.0, 26.0));
    for &(id, has_responded, _) in tier(None).rev() {
        let color = if has_responded { ColorToken::InkSoft } else { ColorToken::Danger };
        let id = wording.value(&id);
        let label = format!("{} {id} {}", strings::SPARE.get(lang), if has_responded { "✓" } else { "✗" });
        let used = widgets.first_fitting(
            spares.take_right(font::BODY.width_of(&label)),
            &[&label],
            font::BODY,
            color,
        );
        spares.take_right(used.min(10.0));
    }
    // Tiers run from left to right, or from top to bottom where that leaves more space for the calls.
    let is_vertical = rect.width < 420.0 && rect.height >= 200.0;
    let place = |tier, slot, count| match is_vertical {
        true => rect.row(tier, 3, 40.0).column(slot, count, 20.0).centered(140.0, 40.0),
        false => rect.column(tier, 3, (rect.width - 220.0) / 4.0).row(slot, count, 8.0).centered(170.0, 54.0),
    };
    let (exit, entry) = if is_vertical { ((0.5, 1.0), (0.5, 0.0)) } else { ((1.0, 0.5), (0.0, 0.5)) };
    let balancer = place(0, 0, 1);
    let status = fill!(strings::OF_REQUESTS, lang, failed = report.failed, all = report.ok + report.failed);
    let tint = if report.failed > 0 { Tint::Warn } else { Tint::Neutral };

    draw_card(widgets, balancer, None, &wording.text(strings::BALANCER), (&status, tint), wording);
    let is_drained = |id| console.entered.iter().any(|(_, action)| *action == OperatorAction::Drain(id));
    let mut callers = vec![(BALANCER_ID, balancer)];
    let mut has_failed_call = false;
    for (index, service) in [(1, Service::Shop), (2, Service::Stock)] {
        let count = tier(Some(service)).count();
        let mut cards = Vec::new();
        for (slot, &(id, has_responded, replica)) in tier(Some(service)).enumerate() {
            let card = place(index, slot, count);
            let (status, severity) = console::health(has_responded, replica, lang);
            draw_card(
                widgets,
                card,
                Some(id),
                &strings::replica_name(replica, lang),
                (&status, severity.into()),
                wording,
            );
            // The controller routes only to replicas that were last seen ready.
            if !replica.is_some_and(|replica| replica.is_ready()) || (!has_responded && is_drained(id)) {
                continue;
            }
            for &(caller, from) in &callers {
                let has_failed = failed_calls.contains(&(caller, id));
                draw_call(widgets, from.at(exit.0, exit.1), card.at(entry.0, entry.1), has_failed);
                has_failed_call |= has_failed;
            }
            cards.push((id, card));
        }
        callers = cards;
    }
    has_failed_call
}

fn draw_card(
    widgets: &mut WidgetPainter<'_>,
    rect: Rect,
    host: Option<NodeId>,
    name: &str,
    (status, tint): (&str, Tint),
    wording: Wording<'_>,
) {
    widgets.pen().rect(rect, 6.0, Style::fill(ColorToken::Sheet).with_stroke(tint.stroke(), 1.5));
    let mut inside = rect.inset(if rect.width >= 110.0 { 10.0 } else { 4.0 }, 0.0).centered(rect.width, 36.0);
    let second = inside.take_bottom(if inside.height >= 30.0 { inside.height / 2.0 } else { 0.0 });
    // Commands name hosts by id, so the id stays when the name does not fit.
    let id = host.map(|id| wording.value(&id)).unwrap_or_default();
    let title = format!("{name} {id}");
    if font::TITLE.width_of(&title) <= inside.width {
        widgets.titled_line(inside, name, (&id, ColorToken::InkSoft), Anchor::Start);
    } else {
        widgets.first_fitting(inside, &[title.trim_end(), &id], font::CAPTION.bold(), ColorToken::Ink);
    }
    let font = if font::BODY.width_of(status) <= second.width { font::BODY } else { font::CAPTION };
    widgets.text(second, status, font, tint.text());
}

fn draw_call(widgets: &mut WidgetPainter<'_>, from: Point, to: Point, has_failed: bool) {
    if has_failed {
        widgets.pen().line(from, to, Style::stroke(ColorToken::Danger, 3.0).dashed(6.0, 4.0));
        if from.distance(to) >= 40.0 {
            widgets.badge(from.lerp(to, 0.3), Icon::Cross, ColorToken::Danger);
        }
    }
    let color = if has_failed { ColorToken::Danger } else { ColorToken::Control };
    widgets.arrow(if has_failed { to.towards(from, 9.0) } else { from }, to, color);
}
