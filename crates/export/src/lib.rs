//! Exports a run as events, states, a history, a summary or an image.
//!
//! The first three formats are JSON Lines with stable field names. Each line is self-contained, and times are
//! integer microseconds of virtual time.
//!
//! - [`events`]: a header (`lab`, `variant`, `revision`, `seed`, `manual`, `settings`, `nodes`, `run`,
//!   `steps`, `fingerprint`), then one line per step: `step`, `at_us`, `node` (null for network-wide events),
//!   `kind`, the trigger (`message`, `from`, `type`, `body`; `op`; `timer`; `action`), `sent`, `notes` and
//!   the vector `clock` after the step.
//! - [`states`]: one line per node changed by a step: `step`, `at_us`, `node`, `event`, `status` and the
//!   lab's state fields.
//! - [`history`]: one line per command, in call order: `client`, `op`, the command's own fields, `call_us`,
//!   `return_us` (null while pending), `result`, `status` and, if it is checked for linearizability, the value
//!   `found` by a read or `mismatch` for a cas that found another value. Command fields that clash with these
//!   names get the prefix `command_`.
//!
//! A vector clock counts each node's steps. A message carries its sender's clock, and delivery takes the
//! element-wise maximum (Fidge 1988, Mattern 1989). A lost message advances no clock; its line shows the
//! clock that it carried.
//!
//! [`shiviz()`] and [`mermaid()`] target other tools. [`diagram_svg`], [`spacetime()`] and [`animation()`] produce
//! SVG. [`run_file`] saves the run for [`faultscope_lesson::import`].
//!
//! Each export that can take long has a twin whose name ends in `_async`. It yields between small steps, so that the page can
//! handle input meanwhile.
//!
//! A function that takes a `site_url` gives its result a title and, if the site is known, the address of its lab or lesson.

mod animation;
mod credit;
mod description;
mod film_strip;
mod mermaid;
mod shiviz;
mod strings;

use std::io::{self, Write};

pub use animation::{
    AnimationError, AnimationOptions, ENCODED_DIAGRAM_SIZE, GIF_FRAME_MS, GifEncoder, MAX_ANIMATION_BYTES,
    MAX_ANIMATION_FRAMES, Picture, Timeline, animation, animation_async, lesson_animation,
    lesson_animation_async, puzzle_animation, puzzle_still,
};
use credit::{CREDIT_HEIGHT, Credit};
pub use description::describe_still;
use faultscope_core::{NodeId, Outcome, collections};
use faultscope_framework::analysis::assumptions;
use faultscope_framework::analysis::assumptions::AssumptionViolation;
use faultscope_framework::analysis::verdict::{PropertyResult, PropertyVerdict};
use faultscope_framework::render::spacetime::TimeWindow;
use faultscope_framework::render::{diagram, spacetime};
use faultscope_framework::run::predicate::status_name;
use faultscope_framework::run::session::{Session, with_export_wording};
use faultscope_framework::run::step_range::StepRange;
use faultscope_framework::run::vector_clock::{VectorClock, VectorClocks};
use faultscope_lab::Lab;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::i18n::{Lang, LocalizedText, fill};
use faultscope_lab::impact::ImpactCount;
use faultscope_lab::linearizability::{CallOutcome, KeyResult, history_event};
use faultscope_lab::schema::SettingValue;
use faultscope_lab::units::{format_duration, format_seconds};
use faultscope_scene::{Scene, SvgOptions, Theme, svg};
use faultscope_sim::{
    Payload, Property, PropertyKind, REVISION, RunSpec, SentMessage, SimState, Step, StepKind,
};
pub use film_strip::{film_strip, lesson_film_strip, lesson_still};
use futures_lite::future::{block_on, yield_now};
pub use mermaid::{MAX_MERMAID_LEN, ending as mermaid_ending, mermaid, mermaid_async};
use serde_json::{Map, Value, json};
pub use shiviz::{SHIVIZ_EXPRESSION, shiviz, shiviz_async};

/// The number of steps that are replayed or simulated without yielding.
const STEPS_PER_YIELD: u64 = 16;

/// Returns the contents of a run file: one line that [`faultscope_lesson::import::spec_from_text`] accepts.
pub fn run_file(session: &Session) -> String {
    format!("{}\n", session.spec())
}

/// Renders the space-time diagram of `window` as SVG.
///
/// # Errors
/// Returns [`spacetime::TooManySteps`] if the window has too many steps.
pub fn spacetime(
    session: &Session,
    window: TimeWindow,
    options: &spacetime::SpacetimeOptions,
    theme: Theme,
    site_url: Option<&str>,
) -> Result<String, spacetime::TooManySteps> {
    let scene = spacetime::render(session, window, options)?;
    let mut scene = with_assumption_note(scene, session, window.until_us, options.lang);
    Credit::of_run(session, site_url, options.lang).draw(&mut scene);
    Ok(svg(&scene, theme, &svg_options(options.lang)))
}

/// Renders the space-time diagram of `window` as SVG, with a cut across the lanes.
///
/// # Errors
/// Returns [`spacetime::TooManySteps`] if the window has too many steps.
pub fn spacetime_with_cut(
    session: &Session,
    window: TimeWindow,
    options: &spacetime::SpacetimeOptions,
    frontier: &spacetime::CutFrontier,
    theme: Theme,
    site_url: Option<&str>,
) -> Result<String, spacetime::TooManySteps> {
    let scene = spacetime::render_with_cut(session, window, options, frontier)?;
    let mut scene = with_assumption_note(scene, session, window.until_us, options.lang);
    Credit::of_run(session, site_url, options.lang).draw(&mut scene);
    Ok(svg(&scene, theme, &svg_options(options.lang)))
}

fn svg_options(lang: Lang) -> SvgOptions<'static> {
    let language = lang.tag();
    SvgOptions { language, ..SvgOptions::default() }
}

/// Writes the header and one line for each step of the span. Clocks count from the run's beginning.
///
/// # Errors
/// If the output cannot be written.
pub fn events(session: &Session, span: impl Into<StepRange>, out: &mut dyn Write) -> io::Result<()> {
    block_on(events_async(session, span, out))
}

/// Like [`events()`], but yields between steps.
///
/// # Errors
/// See [`events()`].
pub async fn events_async(
    session: &Session,
    span: impl Into<StepRange>,
    out: &mut dyn Write,
) -> io::Result<()> {
    let StepRange { first, last } = span.into().clamp_to(session);
    write_line(out, &header(session, last))?;
    let mut clocks = VectorClocks::default();
    try_for_each_step(session, 1, last, |sim_state, step| {
        let clock = clocks.observe(sim_state, step);
        if step.number < first { Ok(()) } else { write_line(out, &event(session, step, &clock)) }
    })
    .await
}

/// Writes one line for each node that a step of the span changed.
///
/// # Errors
/// If the output cannot be written.
pub fn states(session: &Session, span: impl Into<StepRange>, out: &mut dyn Write) -> io::Result<()> {
    block_on(states_async(session, span, out))
}

/// Like [`states()`], but yields between steps.
///
/// # Errors
/// See [`states()`].
pub async fn states_async(
    session: &Session,
    span: impl Into<StepRange>,
    out: &mut dyn Write,
) -> io::Result<()> {
    let StepRange { first, last } = span.into().clamp_to(session);
    let before = session.run().state_after(first - 1);
    let ids = before.world.nodes().map(|node| node.id);
    let mut last_written: collections::VecMap<NodeId, Value> =
        ids.filter_map(|id| Some((id, node_state(session, &before, id)?))).collect();
    try_for_each_step(session, first, last, |sim_state, step| {
        let touched: Vec<NodeId> = match step.node {
            Some(node) => vec![node],
            None => sim_state.world.nodes().map(|node| node.id).collect(),
        };
        for id in touched {
            let Some(state) = node_state(session, sim_state, id) else { continue };
            if last_written.get(&id) == Some(&state) {
                continue;
            }
            let mut fields = Map::new();
            fields.insert("step".into(), step.number.into());
            fields.insert("at_us".into(), step.at_us.into());
            fields.insert("node".into(), id.to_string().into());
            fields.insert("event".into(), step.kind.name().into());
            if let Value::Object(state_fields) = &state {
                fields.extend(state_fields.iter().map(|(key, value)| (key.clone(), value.clone())));
            }
            write_line(out, &Value::Object(fields))?;
            last_written.insert(id, state);
        }
        Ok(())
    })
    .await
}

/// Writes one line per command issued in the span, with its reply if that also falls in the span.
///
/// # Errors
/// If the output cannot be written.
pub fn history(session: &Session, span: impl Into<StepRange>, out: &mut dyn Write) -> io::Result<()> {
    block_on(history_async(session, span, out))
}

/// Like [`history()`], but yields between steps.
///
/// # Errors
/// See [`history()`].
pub async fn history_async(
    session: &Session,
    span: impl Into<StepRange>,
    out: &mut dyn Write,
) -> io::Result<()> {
    for call in calls(session, span.into().clamp_to(session)).await? {
        write_line(out, &call.to_json())?;
        yield_now().await;
    }
    Ok(())
}

/// Renders the diagram at the cursor as SVG.
pub fn diagram_svg(session: &Session, options: &RenderOptions, theme: Theme) -> String {
    svg(&run_still(session, options), theme, &svg_options(options.lang))
}

/// Renders the diagram at the cursor, with any violated assumptions in its label.
pub fn run_still(session: &Session, options: &RenderOptions) -> Scene {
    with_assumption_note(diagram::render(session, options), session, session.now_us(), options.lang)
}

/// Renders the diagram at the cursor above its title, as an SVG of the size in `options`.
pub fn titled_diagram_svg(
    session: &Session,
    options: &RenderOptions,
    theme: Theme,
    site_url: Option<&str>,
) -> String {
    let options = RenderOptions { height: options.height - CREDIT_HEIGHT, ..options.clone() };
    let mut scene = run_still(session, &options);
    Credit::of_run(session, site_url, options.lang).draw(&mut scene);
    svg(&scene, theme, &svg_options(options.lang))
}

/// Appends violated assumptions to the title, because an exported image has no verdict panel.
fn with_assumption_note(mut scene: Scene, session: &Session, until_us: u64, lang: Lang) -> Scene {
    if let Some(violated) = assumptions::summarize(&assumptions::violations(session, until_us), lang) {
        scene.label = fill!(strings::SUMMARY_LABEL, lang, label = scene.label, assumptions = violated);
    }
    scene
}

/// Visits the steps `first..=last`, stopping at the first error.
async fn try_for_each_step(
    session: &Session,
    mut first: u64,
    last: u64,
    mut visit: impl FnMut(&SimState, &Step) -> io::Result<()>,
) -> io::Result<()> {
    let last = last.min(session.len());
    while first <= last {
        let chunk_last = last.min(first + STEPS_PER_YIELD - 1);
        let mut result = Ok(());
        session.run().replay(first, chunk_last, |sim_state, step| {
            if result.is_ok() {
                result = visit(sim_state, step);
            }
        });
        result?;
        first = chunk_last + 1;
        yield_now().await;
    }
    Ok(())
}

fn write_line(out: &mut dyn Write, value: &Value) -> io::Result<()> {
    serde_json::to_writer(&mut *out, value)?;
    out.write_all(b"\n")
}

fn header(session: &Session, last: u64) -> Value {
    let settings: Map<String, Value> = session
        .schema()
        .iter()
        .filter_map(|setting| {
            let value = session.settings().get(setting.key)?;
            Some((setting.key.to_owned(), setting_value(value)))
        })
        .collect();
    let node_configs = session.run().config().nodes.iter();
    let nodes: Vec<Value> = node_configs
        .map(|node_config| json!({"node": node_config.id.to_string(), "role": node_config.role, "zone": node_config.zone}))
        .collect();
    let run = session.spec_without_cursor();
    json!({
        "lab": run.lab,
        "variant": run.variant,
        "revision": REVISION,
        "seed": run.seed,
        "manual": run.manual,
        "settings": settings,
        "nodes": nodes,
        "run": run.to_string(),
        "steps": last,
        "fingerprint": format_fingerprint(session.run().state_after(last).world.fingerprint()),
    })
}

/// Converts numbers to JSON numbers, and other values to strings in `--set` syntax.
fn setting_value(value: SettingValue) -> Value {
    match value {
        SettingValue::Number(number) => number.into(),
        other => other.to_string().into(),
    }
}

/// Formats a fingerprint in hex, because JSON parsers may round 64-bit integers.
pub fn format_fingerprint(fingerprint: u64) -> String {
    format!("{fingerprint:016x}")
}

fn event(session: &Session, step: &Step, clock: &VectorClock) -> Value {
    let mut fields = Map::new();
    fields.insert("step".into(), step.number.into());
    fields.insert("at_us".into(), step.at_us.into());
    fields.insert("node".into(), step.node.map_or(Value::Null, |node| node.to_string().into()));
    fields.insert("kind".into(), step.kind.name().into());
    let mut put = |key: &str, value: Option<Value>| {
        if let Some(value) = value {
            fields.insert(key.into(), value);
        }
    };
    put("message", step.message.map(Value::from));
    put("from", step.from.map(|from| from.to_string().into()));
    put("op", step.op.map(Value::from));
    put("type", step.body.as_ref().map(|body| body.name().into()));
    put("body", step.body.as_ref().map(Payload::fields));
    put("timer", step.timer.map(Value::from));
    put("action", step.action.as_ref().map(|action| action.to_string().into()));
    put("sent", Some(step.sent.iter().map(sent_value).collect()));
    put("notes", Some(step.notes.iter().map(|note| note_value(session, note)).collect()));
    let clock: Map<String, Value> =
        clock.iter().map(|(node, count)| (node.to_string(), Value::from(*count))).collect();
    put("clock", Some(Value::Object(clock)));
    Value::Object(fields)
}

fn sent_value(sent: &SentMessage) -> Value {
    json!({
        "id": sent.id,
        "to": sent.to.to_string(),
        "type": sent.body.name(),
        "body": sent.body.fields(),
    })
}

fn note_value(session: &Session, note: &Payload) -> Value {
    let mut fields = Map::new();
    fields.insert("type".into(), note.name().into());
    fields.insert("body".into(), note.fields());
    if let Some(&rule) = note.rules().first() {
        fields.insert("rule".into(), rule.into());
    }
    if note.is_decision() {
        fields.insert("decision".into(), true.into());
    }
    fields.insert(
        "words".into(),
        session.variant().describe_note(note, session.export_wording(Lang::En)).into(),
    );
    Value::Object(fields)
}

/// Returns a node's status and state as one object, or `None` if it has not started.
fn node_state(session: &Session, sim_state: &SimState, id: NodeId) -> Option<Value> {
    let node = sim_state.world.node(id)?;
    let mut fields = Map::new();
    fields.insert("status".into(), status_name(node.status)?.into());
    fields.extend(session.variant().state(node));
    Some(Value::Object(fields))
}

/// A command and its reply, if any.
struct ClientCall {
    client: NodeId,
    body: Payload,
    call_us: u64,
    returned: Option<(u64, Payload)>,
    /// The result as the linearizability checker sees it.
    key_result: Option<KeyResult>,
}

/// Field names reserved by the history format.
const CALL_FIELDS: [&str; 8] =
    ["client", "op", "call_us", "return_us", "result", "status", "found", "mismatch"];

impl ClientCall {
    fn to_json(&self) -> Value {
        let mut fields = Map::new();
        fields.insert("client".into(), self.client.to_string().into());
        fields.insert("op".into(), self.body.name().into());
        match self.body.fields() {
            Value::Object(arguments) => {
                for (key, value) in arguments {
                    let is_reserved = CALL_FIELDS.contains(&key.as_str());
                    fields.insert(if is_reserved { format!("command_{key}") } else { key }, value);
                }
            }
            arguments => {
                fields.insert("value".into(), arguments);
            }
        }
        fields.insert("call_us".into(), self.call_us.into());
        let returned = self.returned.as_ref();
        fields.insert("return_us".into(), returned.map_or(Value::Null, |(at_us, _)| (*at_us).into()));
        fields.insert("result".into(), returned.map_or(Value::Null, |(_, body)| reply_result(body)));
        let outcome = returned.and_then(|(_, body)| body.outcome()).unwrap_or(Outcome::Info);
        fields.insert("status".into(), outcome_name(outcome).into());
        match self.key_result {
            Some(KeyResult::Found(found)) => fields.insert("found".into(), found.into()),
            Some(KeyResult::Mismatch) => fields.insert("mismatch".into(), true.into()),
            Some(KeyResult::Written) | None => None,
        };
        Value::Object(fields)
    }
}

/// Returns a reply's only field, all its fields if it has several, or its name if it has none.
fn reply_result(body: &Payload) -> Value {
    match body.value() {
        Value::String(name) => name.into(),
        _ => match body.fields() {
            Value::Object(fields) if fields.len() == 1 => {
                fields.into_iter().next().map_or(Value::Null, |(_, value)| value)
            }
            other => other,
        },
    }
}

const fn outcome_name(outcome: Outcome) -> &'static str {
    match outcome {
        Outcome::Ok => "ok",
        Outcome::Fail => "fail",
        Outcome::Info => "info",
    }
}

async fn calls(session: &Session, span: StepRange) -> io::Result<Vec<ClientCall>> {
    let mut calls: collections::VecMap<u64, ClientCall> = collections::VecMap::new();
    try_for_each_step(session, span.first, span.last, |state, step| {
        let (Some(op), Some(body), Some(node)) = (step.op, &step.body, step.node) else { return Ok(()) };
        match step.kind {
            StepKind::Command => {
                let call = ClientCall {
                    client: node,
                    body: body.clone(),
                    call_us: step.at_us,
                    returned: None,
                    key_result: None,
                };
                calls.insert(op, call);
            }
            StepKind::Reply => {
                if let Some(call) = calls.get_mut(&op).filter(|call| call.returned.is_none()) {
                    call.returned = Some((step.at_us, body.clone()));
                    let event = state.properties.iter().find_map(|property| history_event(property, step));
                    if let Some((_, Some(CallOutcome::Completed(result)))) = event {
                        call.key_result = Some(result);
                    }
                }
            }
            _ => {}
        }
        Ok(())
    })
    .await?;
    Ok(calls.into_values().collect())
}

/// A run's counters and verdicts.
#[derive(Clone)]
pub struct RunSummary {
    lab: &'static Lab,
    /// The run spec.
    pub run: RunSpec,
    /// The number of steps covered.
    pub steps: u64,
    /// The virtual time of the last step, in microseconds.
    pub now_us: u64,
    /// The hash of the steps.
    pub fingerprint: u64,
    /// `(sent, lost)` counts by message type.
    pub messages: collections::VecMap<&'static str, (u64, u64)>,
    /// The number of commands issued.
    pub commands: u64,
    /// The number of replies by outcome.
    pub replies: collections::VecMap<&'static str, u64>,
    /// The lab-specific impact figures, such as writes lost, up to the last step.
    pub impact: Vec<ImpactCount>,
    /// How far each clock that the protocol maintains is ahead of true time, in microseconds.
    pub clock_errors_us: Vec<(NodeId, i64)>,
    /// The client with the longest gap between two successful replies, and that gap in microseconds.
    pub longest_gap: Option<(NodeId, u64)>,
    /// The result for each property at the last step.
    pub verdicts: Vec<PropertyResult>,
    /// The variant's assumptions that the run violated.
    pub assumption_violations: Vec<AssumptionViolation>,
}

/// Summarises the first `last` steps.
pub fn summary(session: &Session, last: u64) -> RunSummary {
    let last = last.min(session.len());
    let mut messages: collections::VecMap<&'static str, (u64, u64)> = collections::VecMap::new();
    let (mut commands, mut replies) = (0, collections::VecMap::new());
    let mut meter = session.variant().impact_meter();
    let mut served_us: collections::VecMap<NodeId, u64> = collections::VecMap::new();
    let mut longest_gap: Option<(NodeId, u64)> = None;
    session.run().replay_world(last, |world, step| {
        if let Some(meter) = &mut meter {
            meter.observe(world, step);
        }
        for sent in &step.sent {
            messages.entry(sent.body.name()).or_default().0 += 1;
        }
        let body = step.body.as_ref();
        match step.kind {
            StepKind::Lost => messages.entry(body.map_or("", Payload::name)).or_default().1 += 1,
            StepKind::Command => commands += 1,
            StepKind::Reply => {
                if let Some(outcome) = body.and_then(Payload::outcome) {
                    *replies.entry(outcome_name(outcome)).or_default() += 1;
                    if let Some(client) = step.node.filter(|id| id.is_client() && outcome == Outcome::Ok)
                        && let Some(before_us) = served_us.insert(client, step.at_us)
                        && longest_gap.is_none_or(|(_, gap_us)| step.at_us - before_us > gap_us)
                    {
                        longest_gap = Some((client, step.at_us - before_us));
                    }
                }
            }
            _ => {}
        }
    });
    let sim_state = session.run().state_after(last);
    let is_whole = last == session.len();
    let end_us = if is_whole { session.end_us() } else { sim_state.world.now_us() };
    let is_over = is_whole && !session.run().has_pending_action();
    let context = (session.lab(), session.variant(), session.settings());
    let result = |property: &Property| PropertyResult::new(context, property, &sim_state, end_us, is_over);
    RunSummary {
        lab: session.lab(),
        run: session.spec_without_cursor(),
        steps: last,
        now_us: sim_state.world.now_us(),
        fingerprint: sim_state.world.fingerprint(),
        messages,
        commands,
        replies,
        clock_errors_us: meter
            .as_ref()
            .map(|meter| meter.clock_errors_us(&sim_state.world))
            .unwrap_or_default(),
        impact: meter.map(|meter| meter.figures(&sim_state.world)).unwrap_or_default(),
        longest_gap,
        verdicts: sim_state.properties.iter().map(result).collect(),
        assumption_violations: assumptions::violations(session, end_us),
    }
}

/// Returns the name of a property kind in traces.
pub const fn property_kind_name(mode: PropertyKind) -> &'static str {
    match mode {
        PropertyKind::Always => "always",
        PropertyKind::Eventually => "eventually",
        PropertyKind::Sometimes => "sometimes",
    }
}

impl RunSummary {
    /// Returns the summary as a JSON object.
    pub fn to_json(&self) -> Value {
        let messages: Map<String, Value> = self
            .messages
            .iter()
            .map(|(name, (sent, lost))| ((*name).to_owned(), json!({"sent": sent, "lost": lost})))
            .collect();
        let verdicts: Vec<Value> = self
            .verdicts
            .iter()
            .map(|result| {
                let mut fields = Map::new();
                fields.insert("property".into(), result.id.into());
                fields.insert("mode".into(), property_kind_name(result.mode).into());
                fields.insert("claimed".into(), result.is_claimed.into());
                fields.insert("excused".into(), self.is_excused(result).into());
                fields.insert("verdict".into(), result.verdict.name(result.mode).into());
                fields.insert("premises".into(), result.premises.into());
                if let Some((step, at_us)) = result.verdict.step_and_time() {
                    fields.insert("step".into(), step.into());
                    fields.insert("at_us".into(), at_us.into());
                }
                if let Some(evidence) = result.reportable_evidence() {
                    fields.insert(
                        "evidence".into(),
                        with_export_wording(self.lab, &self.run, Lang::En, |wording| {
                            self.lab.describe_evidence(result.id, evidence, wording)
                        })
                        .into(),
                    );
                }
                if let Some(reason) =
                    with_export_wording(self.lab, &self.run, Lang::En, |it| result.reason(it))
                {
                    fields.insert("reason".into(), reason.into());
                }
                Value::Object(fields)
            })
            .collect();
        let mut impact = Map::new();
        for ImpactCount { id, count, total, .. } in &self.impact {
            impact.insert((*id).to_owned(), json!({"count": count, "total": total}));
        }
        for (node, error_us) in &self.clock_errors_us {
            impact.entry("clock_error_us").or_insert(Value::Null)[node.to_string()] = json!(error_us);
        }
        if let Some((client, gap_us)) = self.longest_gap {
            impact.insert("longest_gap".to_owned(), json!({"client": client.to_string(), "us": gap_us}));
        }
        json!({
            "run": self.run.to_string(),
            "steps": self.steps,
            "now_us": self.now_us,
            "fingerprint": format_fingerprint(self.fingerprint),
            "messages": messages,
            "commands": {"given": self.commands, "answered": self.replies},
            "impact": impact,
            "properties": verdicts,
            "assumption_violations": self.assumption_violations.iter().map(|violated| violated.describe(Lang::En)).collect::<Vec<_>>(),
        })
    }

    /// Formats the summary as human-readable lines: the result, the impact, each verdict and then statistics.
    pub fn format(&self, lang: Lang) -> String {
        let mut lines = vec![self.format_field(strings::SUMMARY_RESULT, self.format_result(lang), lang)];
        lines.extend(assumptions::summarize(&self.assumption_violations, lang));
        lines.extend(self.format_unexcused(lang));
        for ImpactCount { label, count, total, .. } in &self.impact {
            lines.push(self.format_field(*label, fill!(strings::SUMMARY_SHARE, lang, count, total), lang));
        }
        for &(node, error_us) in self.clock_errors_us.iter().filter(|(_, error_us)| *error_us != 0) {
            let text = if error_us > 0 { strings::IMPACT_CLOCK_AHEAD } else { strings::IMPACT_CLOCK_BEHIND };
            let time = format_duration(error_us.unsigned_abs());
            lines.push(self.format_field(
                strings::IMPACT_CLOCK_ERROR,
                with_export_wording(self.lab, &self.run, lang, |wording| fill!(text, wording, node, time)),
                lang,
            ));
        }
        lines.extend(self.longest_gap.map(|(client, gap_us)| {
            let client = with_export_wording(self.lab, &self.run, lang, |wording| wording.value(&client));
            self.format_field(
                strings::SUMMARY_LONGEST_GAP,
                format!("{} ({client})", format_seconds(gap_us)),
                lang,
            )
        }));
        lines.push(String::new());
        lines.extend(self.verdicts.iter().map(|result| self.verdict_line(result, lang)));
        lines.extend([
            String::new(),
            self.format_field(strings::SUMMARY_RUN, self.run.to_string(), lang),
            self.format_field(
                strings::SUMMARY_STEPS,
                fill!(
                    strings::SUMMARY_STEP_COUNT,
                    lang,
                    steps = self.steps,
                    time = format_seconds(self.now_us)
                ),
                lang,
            ),
            self.format_field(strings::SUMMARY_FINGERPRINT, format_fingerprint(self.fingerprint), lang),
            self.format_field(strings::SUMMARY_MESSAGES, self.format_messages(lang), lang),
            self.format_field(strings::SUMMARY_COMMANDS, self.format_commands(lang), lang),
        ]);
        lines.join("\n") + "\n"
    }

    fn is_excused(&self, result: &PropertyResult) -> bool {
        result.is_claimed && assumptions::is_excused(&self.assumption_violations, result.id)
    }

    /// Names the claims that are violated although they need none of the violated assumptions.
    fn format_unexcused(&self, lang: Lang) -> Option<String> {
        let violated = self.verdicts.iter().filter(|result| result.is_claimed && result.is_violated());
        let ids: Vec<&str> =
            violated.filter(|result| !self.is_excused(result)).map(|result| result.id).collect();
        (!ids.is_empty() && !self.assumption_violations.is_empty())
            .then(|| fill!(strings::SUMMARY_NOT_EXCUSED, lang, ids = ids.join(", ")))
    }

    /// Names the claimed properties that are violated or, failing that, undecided.
    fn format_result(&self, lang: Lang) -> String {
        let claimed = |is_listed: fn(&PropertyVerdict) -> bool| {
            let listed =
                self.verdicts.iter().filter(|result| result.is_claimed && is_listed(&result.verdict));
            listed.map(|result| result.id).collect::<Vec<_>>().join(", ")
        };
        match (claimed(PropertyVerdict::is_violated), claimed(PropertyVerdict::is_undecided)) {
            (ids, _) if !ids.is_empty() => fill!(strings::SUMMARY_VIOLATED, lang, ids),
            (_, ids) if !ids.is_empty() => fill!(strings::SUMMARY_UNDECIDED, lang, ids),
            _ => strings::SUMMARY_NO_VIOLATION.get(lang).to_owned(),
        }
    }

    fn format_field(&self, key: LocalizedText, value: String, lang: Lang) -> String {
        format!("{}: {value}", key.get(lang))
    }

    fn format_messages(&self, lang: Lang) -> String {
        let text = strings::SUMMARY_MESSAGE_COUNT;
        let entry = |(name, (sent, lost)): (&&str, &(u64, u64))| fill!(text, lang, name, sent, lost);
        let total = self.messages.values().fold((0, 0), |sum, entry| (sum.0 + entry.0, sum.1 + entry.1));
        let all = strings::SUMMARY_TOTAL;
        let mut parts = vec![entry((&all.get(lang), &total))];
        parts.extend(self.messages.iter().map(entry));
        parts.join("; ")
    }

    fn format_commands(&self, lang: Lang) -> String {
        let mut line = fill!(strings::SUMMARY_COMMAND_COUNT, lang, given = self.commands);
        for (outcome, count) in &self.replies {
            line.push_str(&format!(", {count} {outcome}"));
        }
        line
    }

    fn verdict_line(&self, result: &PropertyResult, lang: Lang) -> String {
        let label = result.verdict.title(result.mode).get(lang);
        let mut line =
            fill!(strings::SUMMARY_VERDICT, lang, id = result.id, word = label, count = result.premises);
        if let Some((step, at_us)) = result.verdict.step_and_time() {
            line.push_str(&fill!(strings::SUMMARY_AT_STEP, lang, step, time = format_seconds(at_us)));
        }
        let reason =
            with_export_wording(self.lab, &self.run, lang, |wording| match result.reportable_evidence() {
                Some(evidence) => Some(self.lab.describe_evidence(result.id, evidence, wording)),
                None => result.reason(wording),
            });
        if let Some(reason) = reason {
            line.push_str(&fill!(strings::SUMMARY_REASON, lang, reason));
        }
        if !result.is_claimed {
            line.push_str(strings::SUMMARY_NOT_CLAIMED.get(lang));
        }
        line
    }
}
