//! The presentation of messages. Purchases are a background stream of dots. The foreground is the first symptoms of
//! a fault, the checks that detect it, and the remedy.

use faultscope_lab::prelude::*;
use faultscope_protocol::incident::Message;

use super::{RETRY, TRAFFIC};
use crate::{World, query, strings};

pub(super) fn style(world: World<'_>, sent: InFlight<'_, Message>, wording: Wording<'_>) -> MessageStyle {
    let lang = wording.lang;
    let to = sent.to;
    let label = strings::message(sent.body, false, wording);
    let labeled = |is_notable: bool| MessageStyle {
        is_background: !is_notable,
        ..MessageStyle::labeled(label.clone())
    };
    let monitor = query::monitor(world);
    let is_unnoticed = monitor.is_some_and(|monitor| monitor.bad_checks == 0 && !monitor.incident.is_open());
    let chip = |label: &str, tint, is_symptom: bool| {
        MessageStyle { is_background: !(is_symptom && is_unnoticed), ..MessageStyle::default() }
            .with_payload(Chip::new(label, tint))
    };
    let response = |is_ok: bool| chip(&label, if is_ok { Tint::Ok } else { Tint::Danger }, !is_ok);
    let host = || world.node(to).and_then(query::host);
    let is_silent = || host().is_none_or(|host| host.hangs);
    let balancer = query::balancer(world);
    match sent.body {
        Message::Buy { .. } => chip(&label, TRAFFIC, false),
        Message::Serve { number, .. } | Message::Reserve { number } => {
            match balancer.and_then(|balancer| balancer.open.get(number)) {
                Some(attempt) if !attempt.failed.is_empty() => chip(strings::RETRY.get(lang), RETRY, true),
                _ => chip(&label, TRAFFIC, is_silent()),
            }
        }
        Message::Bought { is_ok, .. } | Message::Reserved { is_ok, .. } => response(*is_ok),
        Message::Served { trace, .. } => response(strings::failed_host(trace).is_none()),
        Message::Probe { .. } => {
            let status = monitor
                .filter(|monitor| !monitor.incident.is_open())
                .and_then(|monitor| monitor.hosts.get(&to));
            labeled(
                status.is_some_and(|status| status.replica.is_some())
                    && (host().is_none() || world.is_partitioned(sent.from, to)),
            )
        }
        Message::Routes { shops, stocks } => {
            labeled(balancer.is_some_and(|balancer| (&balancer.shops, &balancer.stocks) != (shops, stocks)))
        }
        Message::Run { job: Some(job) } => {
            labeled(true).with_payload(Chip::new(strings::job_name(job, lang), Tint::Neutral))
        }
        Message::Run { job: None } if host().is_some_and(|host| host.replica.is_some()) => {
            MessageStyle::labeled(strings::STOP_REPLICA.get(lang))
        }
        Message::Order { order, .. } => {
            labeled(true).with_payload(Chip::new(strings::operator_action(order, wording), Tint::Neutral))
        }
        Message::Restart | Message::Page { .. } => labeled(true),
        _ => MessageStyle::background(),
    }
}
