//! `faultscope why`: finds the counterfactual causes of a violated or unmet property.

use faultscope_export::property_kind_name;
use faultscope_framework::analysis::explain::{
    Cause, CauseSearch, CounterfactualEdit, Explanation, MAX_REPLAYS,
};
use faultscope_framework::analysis::verdict;
use faultscope_lab::Correctness;
use faultscope_lab::failure_trace::TracedStep;
use faultscope_lab::i18n::unknown_name_message;
use faultscope_lab::units::format_seconds;

use crate::arguments::WhyArgs;
use crate::prelude::*;
use crate::{progress, run, strings};

/// The number of replays between progress updates.
const BATCH_SIZE: u32 = 4;

/// Searches for causes and prints the explanation.
pub(crate) fn execute(args: &WhyArgs, out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    let mut spec = run::resolve_spec(&args.selection)?;
    spec.seed = args.seed.unwrap_or(spec.seed);
    let mut session = faultscope_catalogue::open_spec(&spec)?;
    run::print_warnings(&mut session);
    run::play(&mut session, run::end_time_us(&spec, args.until)?);
    let id = select_property(args, &session)?;
    let lang = args.lang.into();
    let Some(mut search) = id.and_then(|id| CauseSearch::new(&session, id)) else {
        return report_no_violation(&session, id, args, out);
    };
    let bar = progress::bar(u64::from(MAX_REPLAYS), "replaying");
    let explanation = loop {
        if let Some(found) = search.run(BATCH_SIZE) {
            break found.clone();
        }
        bar.set_position(u64::from(search.replays()));
    };
    bar.finish_and_clear();
    if args.json {
        writeln!(out, "{}", report_json(&search, &explanation, lang))?;
    } else {
        write_report(&search, &explanation, lang, out)?;
    }
    Ok(if explanation.causes.is_empty() { CliOutcome::Failed } else { CliOutcome::Passed })
}

/// Returns the requested property, else the only failing one, or `None` if none fails.
fn select_property(args: &WhyArgs, session: &Session) -> Result<Option<&'static str>, CliError> {
    let known: Vec<&'static str> = session.properties().iter().map(|property| property.id).collect();
    if let Some(name) = &args.property {
        return known.iter().copied().find(|id| id == name).map(Some).ok_or_else(|| {
            let template = strings::UNKNOWN_PROPERTY;
            CliError::Input(unknown_name_message(template, name, &known, Lang::En))
        });
    }
    let properties = session.properties().iter();
    let failing = properties.filter(|property| verdict::for_session(session, property).is_violated());
    match failing.map(|property| property.id).collect::<Vec<_>>()[..] {
        [id] => Ok(Some(id)),
        [] => Ok(None),
        ref several => {
            let several = several.join(", ");
            Err(CliError::Input(format!(
                "several properties are violated; pass one of them as the next argument: {several}"
            )))
        }
    }
}

fn report_no_violation(
    session: &Session,
    id: Option<&str>,
    args: &WhyArgs,
    out: &mut dyn Write,
) -> Result<CliOutcome, CliError> {
    let property = session.properties().iter().find(|property| Some(property.id) == id);
    let status = property.map(|property| (property.kind, verdict::for_session(session, property)));
    if args.json {
        let (kind, name) =
            status.map(|(kind, outcome)| (property_kind_name(kind), outcome.name(kind))).unzip();
        writeln!(out, "{}", json!({"property": id, "mode": kind, "verdict": name, "causes": []}))?;
        return Ok(CliOutcome::Failed);
    }
    let lang = args.lang.into();
    let message = match (id, status) {
        (Some(id), Some((kind, outcome))) => {
            strings::NOTHING_TO_EXPLAIN.fill(lang, &[("id", id), ("title", outcome.title(kind).get(lang))])
        }
        _ => strings::NO_VIOLATION_TO_EXPLAIN.fill(lang, &[("time", &format_seconds(session.end_us()))]),
    };
    writeln!(out, "{message}")?;
    if let Correctness::Naive { broken_by, .. } = session.variant().info().correctness
        && id.is_none()
    {
        let property = first_violation(broken_by)?.unwrap_or_default();
        writeln!(
            out,
            "{}\n  faultscope why '{broken_by}' {property}",
            strings::STORED_COUNTEREXAMPLE.get(lang)
        )?;
    }
    Ok(CliOutcome::Failed)
}

/// Returns the first of the claimed properties that a run violates.
fn first_violation(link: &str) -> Result<Option<&'static str>, CliError> {
    let mut session = faultscope_catalogue::open(link)?;
    let until_us = run::end_time_us(&session.spec(), None)?;
    session.play_ahead(until_us, run::MAX_STEPS);
    let mut claimed = session.properties().iter().filter(|it| session.variant().claims(it.id));
    Ok(claimed.find(|it| verdict::for_session(&session, it).is_violated()).map(|it| it.id))
}

fn write_report(
    search: &CauseSearch,
    explanation: &Explanation,
    lang: Lang,
    out: &mut dyn Write,
) -> std::io::Result<()> {
    let id = search.property();
    let title = search.session().lab().property(id).map_or(id, |strings| strings.title.get(lang));
    let step_label =
        search.verdict().step_and_time().map(|(step, _)| format!(" [{step}]")).unwrap_or_default();
    writeln!(
        out,
        "{title}{step_label}: {}",
        search.describe_violation(search.session().export_wording(lang))
    )?;
    for step in search.traced_steps(lang).unwrap_or_default() {
        writeln!(out, "   [{}] {}", step.number, step.label())?;
    }
    for (number, cause) in (1..).zip(&explanation.causes) {
        writeln!(
            out,
            "{number}. [{}] {}",
            cause.step(),
            search.describe_cause(cause, search.session().export_wording(lang))
        )?;
    }
    writeln!(out, "{}", search.describe_verification(explanation, lang))
}

fn report_json(search: &CauseSearch, explanation: &Explanation, lang: Lang) -> Value {
    let kind = search.session().properties().iter().find(|property| property.id == search.property());
    let (kind, verdict) = kind.map_or(("", ""), |property| {
        (property_kind_name(property.kind), search.verdict().name(property.kind))
    });
    let causes = explanation.causes.iter().map(|cause| cause_json(search, cause, lang));
    let mut report = json!({
        "property": search.property(),
        "mode": kind,
        "verdict": verdict,
        "step": search.verdict().step_and_time().map(|(step, _)| step),
        "at_us": search.verdict().step_and_time().map(|(_, at_us)| at_us),
        "evidence": search.describe_violation(search.session().export_wording(lang)),
        "causes": causes.collect::<Vec<_>>(),
        "replays": explanation.replays,
        "complete": !explanation.hit_replay_limit,
    });
    if let Some(steps) = search.traced_steps(lang) {
        report["steps"] = steps.iter().map(TracedStep::to_json).collect();
    }
    report
}

/// Serialises a cause together with the counterfactual run, so that the user can verify it.
fn cause_json(search: &CauseSearch, cause: &Cause, lang: Lang) -> Value {
    let part = |part: &faultscope_framework::analysis::explain::CauseFactor| json!({"step": part.step, "at_us": part.at_us, "kind": change_kind_name(&part.change)});
    json!({
        "description": search.describe_cause(cause, search.session().export_wording(lang)),
        "factors": cause.factors.iter().map(part).collect::<Vec<_>>(),
        "counterfactual": search.counterfactual(cause).map(|spec| format!("#{spec}")),
    })
}

const fn change_kind_name(change: &CounterfactualEdit) -> &'static str {
    match change {
        CounterfactualEdit::RemoveAction(_) => "action",
        CounterfactualEdit::KeepWrites { .. } => "lost_write",
        CounterfactualEdit::DropMessage(_) => "message",
        CounterfactualEdit::DeliverMessage(_) => "lost_message",
        CounterfactualEdit::ResetSetting(_) => "setting",
        CounterfactualEdit::SwitchVariant(_) => "missing_rule",
    }
}
