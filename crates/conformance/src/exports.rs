//! Tests that parse each export as its consumer would, and that round-trip runs through files.

use faultscope_export::{AnimationOptions, SHIVIZ_EXPRESSION};
use faultscope_framework::render::spacetime;
use faultscope_framework::render::spacetime::{MessageOutcome, TimeWindow};
use faultscope_framework::run::step_range::StepRange;
use faultscope_lesson::import;
use faultscope_scene::{HitTarget, Layer, Theme, out_of_view, overlaps};

use super::is_reference;
use crate::prelude::*;

const UNTIL_US: u64 = 2_000_000;

fn play(lab: &'static Lab, spec: &RunSpec) -> Session {
    let mut session = Session::open(lab, spec).unwrap_or_else(|error| panic!("{spec}: {error:?}"));
    session.play_ahead(UNTIL_US, 50_000);
    session
}

/// Returns one run of each variant under random faults.
fn sessions(lab: &'static Lab, seed: u64) -> impl Iterator<Item = Session> {
    variants(lab).map(move |variant| play(lab, &trial(lab, variant, seed, UNTIL_US).spec()))
}

fn capture_output(write: impl FnOnce(&mut dyn std::io::Write) -> std::io::Result<()>) -> String {
    let mut bytes = Vec::new();
    write(&mut bytes).expect("writing to memory cannot fail");
    String::from_utf8(bytes).expect("the export should be UTF-8")
}

// ShiViz.

type VectorClock = BTreeMap<String, u64>;

/// Returns the successive matches of ShiViz's default expression: an event line, then a line with host and
/// clock.
fn parse_shiviz_log(text: &str) -> Vec<(String, String, VectorClock)> {
    let lines: Vec<&str> = text.trim().split('\n').collect();
    let mut events = Vec::new();
    let mut index = 0;
    while index + 1 < lines.len() {
        match host_and_clock(lines[index + 1]) {
            Some((host, clock)) => {
                events.push((lines[index].to_owned(), host, clock));
                index += 2;
            }
            None => index += 1,
        }
    }
    events
}

fn host_and_clock(line: &str) -> Option<(String, VectorClock)> {
    let (host, rest) = line.split_once(' ')?;
    let clock = &rest[..=rest.rfind('}').filter(|_| rest.starts_with('{'))?];
    if host.contains(char::is_whitespace) {
        return None;
    }
    Some((host.to_owned(), serde_json::from_str(clock).unwrap_or_else(|error| panic!("{error}: {line}"))))
}

/// Applies ShiViz's validation: each host counts up from 1 in steps of 1, clocks refer only to existing
/// events, and causality is transitive.
fn check_shiviz(events: &[(String, String, VectorClock)]) -> Result<(), String> {
    let mut by_host: BTreeMap<&str, Vec<&VectorClock>> = BTreeMap::new();
    for (_, host, clock) in events {
        by_host.entry(host).or_default().push(clock);
        let host_clocks = &by_host[host.as_str()];
        if clock.get(host) != Some(&(host_clocks.len() as u64)) {
            return Err(format!("{host} does not increment its clock by 1: {clock:?}"));
        }
        for (other, &count) in clock.iter().filter(|(other, _)| *other != host) {
            let known = by_host.get(other.as_str()).and_then(|clocks| clocks.get(count as usize - 1));
            let known =
                known.ok_or_else(|| format!("{host} refers to a nonexistent event: {other} {count}"))?;
            if known.iter().any(|(third, seen)| clock.get(third) < Some(seen)) {
                return Err(format!("{host} includes {other} {count} but not its causal past: {clock:?}"));
            }
        }
        if let [.., before, now] = by_host[host.as_str()][..]
            && before.iter().any(|(other, seen)| now.get(other) < Some(seen))
        {
            return Err(format!("the clock of {host} goes backwards: {now:?}"));
        }
    }
    Ok(())
}

pub fn shiviz_export_parses_and_validates(lab: &'static Lab) {
    for session in sessions(lab, 5) {
        let run = session.spec_without_cursor();
        let halves =
            [StepRange::from(session.len()), StepRange { first: session.len() / 2, last: session.len() }];
        for span in halves {
            let text = capture_output(|out| faultscope_export::shiviz(&session, span, Lang::En, out));
            let events = parse_shiviz_log(&text);
            let mut expected = 0;
            session.run().replay(span.first, span.last, |_, step| {
                expected += usize::from(step.node.is_some() && step.kind != StepKind::Lost);
            });
            assert_eq!(events.len(), expected, "{run}");
            assert_eq!(check_shiviz(&events), Ok(()), "{run}");
            // ShiViz reads the first two lines of a file as the expression and the delimiter.
            let mut lines = text.splitn(3, '\n');
            assert_eq!((lines.next(), lines.next()), (Some(SHIVIZ_EXPRESSION), Some("")));
            assert_eq!(
                parse_shiviz_log(lines.next().expect("the log should follow the header")),
                events,
                "{run}"
            );
            assert_corrupt_logs_are_rejected(events);
        }
    }
}

fn assert_corrupt_logs_are_rejected(events: Vec<(String, String, VectorClock)>) {
    let mut missing = events.clone();
    missing.remove(events.len() / 2);
    assert!(check_shiviz(&missing).is_err(), "a missing event should be rejected");
    let mut ahead = events;
    let last = ahead.len() - 1;
    let other = ahead.iter().map(|(_, host, _)| host.clone()).find(|host| *host != ahead[last].1);
    if let Some(other) = other {
        *ahead[last].2.entry(other).or_default() += 1_000_000;
        assert!(check_shiviz(&ahead).is_err(), "a clock from the future should be rejected");
    }
}

// Mermaid. The browser tests parse these diagrams with Mermaid itself.

pub fn mermaid_export_respects_length_limit(lab: &'static Lab) {
    for session in sessions(lab, 5) {
        for lang in Lang::ALL {
            let mut last = 0;
            let text = capture_output(|out| {
                last = faultscope_export::mermaid(&session, session.len(), lang, out)?;
                Ok(())
            });
            assert!(text.encode_utf16().count() <= faultscope_export::MAX_MERMAID_LEN);
            assert_eq!(
                last < session.len(),
                text.contains(&faultscope_export::mermaid_ending(last, session.len(), lang))
            );
            for line in text.lines().skip(1) {
                let is_known = line.starts_with("participant ")
                    || line.split_once(": ").is_some_and(|(head, label)| {
                        (head.starts_with("Note over ") || head.contains('-')) && !label.trim().is_empty()
                    });
                assert!(is_known, "{line}");
            }
        }
    }
}

// Run files.

pub fn run_file_round_trips(lab: &'static Lab) {
    for mut session in sessions(lab, 9) {
        session.seek_step(session.len() / 2);
        let file = faultscope_export::run_file(&session);
        let text = import::spec_from_bytes(file.as_bytes()).expect("the file should contain a run spec");
        let reopened = open_link(lab, &text).expect("the run spec should open");
        assert_eq!((reopened.spec(), reopened.step()), (session.spec(), session.step()));
        assert_eq!(reopened.world().fingerprint(), session.world().fingerprint(), "{text}");
    }
}

// The space-time diagram.

/// Returns windows at the start, middle and end of a run. The first has only a few steps.
fn windows(session: &Session) -> [TimeWindow; 3] {
    let end_us = session.end_us();
    [
        TimeWindow { from_us: 0, until_us: 60_000 },
        TimeWindow { from_us: end_us / 3, until_us: end_us / 3 + 300_000 },
        TimeWindow { from_us: end_us.saturating_sub(500_000), until_us: end_us },
    ]
}

fn diagram_frame(width: f64, lang: Lang) -> spacetime::SpacetimeOptions {
    spacetime::SpacetimeOptions { width, lang, playhead_us: None, cone_step: None }
}

pub fn spacetime_diagrams_have_no_overlap_or_clipping(lab: &'static Lab) {
    for seed in 3..=4 {
        for session in sessions(lab, seed) {
            let run = session.spec_without_cursor();
            for window in windows(&session) {
                for (width, lang) in [(1104.0, Lang::En), (640.0, Lang::Zh), (340.0, Lang::En)] {
                    let step = session.run().steps_until(window.until_us).max(1);
                    let frame = spacetime::SpacetimeOptions {
                        playhead_us: Some(window.until_us),
                        cone_step: Some(step),
                        ..diagram_frame(width, lang)
                    };
                    let scene = spacetime::render(&session, window, &frame)
                        .expect("the window should be within the step limit");
                    assert_eq!(overlaps(&scene), [], "{run} {window:?} at {width}");
                    assert_eq!(out_of_view(&scene), [""; 0], "{run} {window:?} at {width}");
                }
            }
        }
    }
}

pub fn every_message_has_arrow_from_send_to_arrival(lab: &'static Lab) {
    let (mut arrived, mut lost) = (0, 0);
    for variant in variants(lab) {
        let mut text = trial(lab, variant, 6, UNTIL_US).spec();
        // Healing a random fault would reset the loss rate.
        text.actions.clear();
        text.settings.push(("loss_ppm".to_owned(), "50000".to_owned()));
        let session = play(lab, &text);
        for window in windows(&session) {
            let options = diagram_frame(900.0, Lang::En);
            let chart = spacetime::chart(&session, window, Lang::En)
                .expect("the window should be within the step limit");
            let scene = spacetime::render(&session, window, &options)
                .expect("the window should be within the step limit");
            for lane in &chart.lanes {
                let name = session.node_name(lane.node, Lang::En);
                let is_name = |shape: &Shape| matches!(shape, Shape::Text(text) if text.content == name);
                assert!(scene.marks().any(|mark| is_name(&mark.shape)), "no lane is named {name}");
            }
            let span = StepRange::from_times(&session, window.from_us, window.until_us);
            let run = session.spec_without_cursor();
            session.run().replay(span.first, span.last, |_, step| {
                let Some(id) =
                    step.message.filter(|_| matches!(step.kind, StepKind::Deliver | StepKind::Lost))
                else {
                    return;
                };
                let ends_at_step = |ending: MessageOutcome| match ending {
                    MessageOutcome::Received { at_us, step: number } => {
                        step.kind == StepKind::Deliver && (at_us, number) == (step.at_us, step.number)
                    }
                    MessageOutcome::Lost { at_us, .. } => step.kind == StepKind::Lost && at_us == step.at_us,
                    MessageOutcome::InFlight { .. } => false,
                };
                let arrow = chart.arrows.iter().find(|arrow| arrow.id == id && ends_at_step(arrow.outcome));
                let arrow = arrow.unwrap_or_else(|| panic!("{run}: step {} has no arrow", step.number));
                let (start, end) = (arrow.sent_us.max(window.from_us), step.at_us);
                let [start, end] =
                    [start, end].map(|at_us| spacetime::x_at(&session, window, &options, at_us));
                let lines: Vec<(f64, f64)> = scene
                    .layer(Layer::Messages)
                    .iter()
                    .filter(|mark| mark.hit_target == HitTarget::Message(id))
                    .filter_map(|mark| match mark.shape {
                        Shape::Line { from, to } => Some((from.x, to.x)),
                        _ => None,
                    })
                    .collect();
                let is_near = |one: f64, other: f64| (one - other).abs() < 0.01;
                assert!(lines.iter().any(|line| is_near(line.0, start)), "{run} message {id}: {lines:?}");
                assert!(lines.iter().any(|line| is_near(line.1, end)), "{run} message {id}: {lines:?}");
                if step.kind == StepKind::Lost { lost += 1 } else { arrived += 1 }
            });
        }
    }
    assert!(!is_reference(lab) || (arrived > 500 && lost > 20), "{arrived} arrived, {lost} lost");
}

pub fn lanes_have_no_gaps(lab: &'static Lab) {
    for session in sessions(lab, 8) {
        for window in windows(&session) {
            let chart = spacetime::chart(&session, window, Lang::En)
                .expect("the window should be within the step limit");
            assert_eq!(
                chart.lanes.len(),
                session.run().state_after(session.run().steps_until(window.until_us)).world.nodes().count()
            );
            for lane in &chart.lanes {
                assert_eq!(
                    lane.segments.last().map(|last| last.until_us),
                    Some(window.until_us),
                    "{}",
                    lane.node
                );
                for pair in lane.segments.windows(2) {
                    assert_eq!(pair[0].until_us, pair[1].from_us);
                    assert!(pair[0].from_us < pair[0].until_us);
                }
            }
        }
    }
}

pub fn oversized_window_error_reports_what_fits(lab: &'static Lab) {
    for session in sessions(lab, 5).filter(|session| session.len() > spacetime::MAX_STEPS) {
        let window = TimeWindow { from_us: 0, until_us: session.end_us() };
        let error = spacetime::chart(&session, window, Lang::En)
            .expect_err("the window should exceed the step limit");
        let until_us = error.fits_until_us.saturating_sub(1);
        assert!(spacetime::chart(&session, TimeWindow { until_us, ..window }, Lang::En).is_ok());
        assert!(error.message(Lang::En).contains("4000"));
    }
}

// Happens-before.

/// Computes each step's causal past as the transitive closure of program order and messages.
fn causal_pasts(session: &Session, span: StepRange) -> BTreeMap<u64, BTreeSet<u64>> {
    let mut pasts: BTreeMap<u64, BTreeSet<u64>> = BTreeMap::new();
    let mut last_of_node = BTreeMap::new();
    let mut sender_of: BTreeMap<u64, u64> = BTreeMap::new();
    session.run().replay(span.first, span.last, |_, step| {
        let mut causes = Vec::new();
        let is_local_event = step.kind != StepKind::Lost;
        if let Some(node) = step.node.filter(|_| is_local_event) {
            causes.extend(last_of_node.insert(node, step.number));
        }
        if matches!(step.kind, StepKind::Deliver | StepKind::Lost) {
            causes.extend(step.message.and_then(|id| sender_of.get(&id)).copied());
        }
        let mut past: BTreeSet<u64> = causes.iter().copied().collect();
        for cause in causes {
            past.extend(&pasts[&cause]);
        }
        pasts.insert(step.number, past);
        for sent in &step.sent {
            sender_of.insert(sent.id, step.number);
        }
    });
    pasts
}

pub fn cones_are_the_closure_of_program_order_and_messages(lab: &'static Lab) {
    let mut past_steps = 0;
    for session in sessions(lab, 7) {
        let from_us = session.end_us() / 2;
        let window = TimeWindow { from_us, until_us: from_us + 100_000 };
        let span = StepRange::from_times(&session, window.from_us, window.until_us);
        let pasts = causal_pasts(&session, span);
        for (step, past) in &pasts {
            let cone = spacetime::cone(&session, *step, window);
            assert_eq!(
                cone.past.iter().copied().collect::<BTreeSet<u64>>(),
                *past,
                "{} step {step}",
                session.spec_without_cursor()
            );
            let future: BTreeSet<u64> =
                pasts.iter().filter(|(_, past)| past.contains(step)).map(|(other, _)| *other).collect();
            assert_eq!(
                cone.future.iter().copied().collect::<BTreeSet<u64>>(),
                future,
                "{} step {step}",
                session.spec_without_cursor()
            );
            past_steps += past.len();
        }
    }
    assert!(!is_reference(lab) || past_steps > 1_000, "only {past_steps} steps in all causal pasts");
}

// Animation.

pub fn animation_has_expected_frames_and_size(lab: &'static Lab) {
    for session in sessions(lab, 2) {
        let frame = RenderOptions { width: 760.0, height: 520.0, ..RenderOptions::default() };
        let options = AnimationOptions {
            frames: Some(24),
            ..AnimationOptions::new(TimeWindow { from_us: 100_000, until_us: 250_000 })
        };
        let text = faultscope_export::animation(&session, &options, &frame, Theme::Light, None)
            .expect("the animation should be within the size limit");
        assert!(text.len() <= faultscope_export::MAX_ANIMATION_BYTES && text.ends_with("</svg>\n"));
        assert!(text.contains("prefers-reduced-motion:reduce"));
        let spans: BTreeSet<(&str, &str)> = text
            .split("--k:k")
            .skip(1)
            .filter_map(|rule| rule.split('}').next()?.split_once(";--d:"))
            .collect();
        assert!(spans.len() >= 8, "at least the time label should change in many frames: {spans:?}");
        for span in spans {
            let (length, first): (u32, u32) = (
                span.0.parse().expect("the length should be a number of frames"),
                span.1.parse().expect("the start should be a frame index"),
            );
            assert!((1..24).contains(&length) && first + length <= 24, "{span:?}");
            assert!(text.contains(&format!("@keyframes k{length}{{")), "{span:?}");
        }
        // Both end times appear, and the first frame is the one shown without animation.
        assert!(text.contains(">100 ms</text>") && text.contains(">250 ms</text>"));
        let still = text.split("visibility=\"hidden\"").next().expect("split yields at least one part");
        assert!(still.contains("</style>"));
    }
}

pub fn event_span_export_is_slice_of_full_export(lab: &'static Lab) {
    for session in sessions(lab, 3) {
        let lines = |span: StepRange| -> Vec<Value> {
            let text = capture_output(|out| faultscope_export::events(&session, span, out));
            text.lines()
                .skip(1)
                .map(|line| serde_json::from_str(line).expect("each line should be JSON"))
                .collect()
        };
        let whole = lines(StepRange::from(session.len()));
        let (first, last) = (session.len() / 3, session.len() / 2);
        assert_eq!(lines(StepRange { first, last }), whole[first as usize - 1..last as usize]);
    }
}
