//! Tests that all text about a binary's run uses the ids that the program sees.

use faultscope_conformance::open_link;
use faultscope_core::NodeId;
use faultscope_framework::analysis::explain::CauseSearch;
use faultscope_framework::render::diagram;
use faultscope_framework::render::spacetime::{self, SpacetimeOptions, TimeWindow};
use faultscope_lab::appearance::RenderOptions;
use faultscope_program_check::FailureReport;
use faultscope_scene::{Scene, Shape};
use faultscope_testing::modules::{self, Behavior};
use lab_playground::LAB;

use super::*;

const UNTIL_US: u64 = 200_000;

fn open(variant: &str, behavior: Behavior, fields: &str) -> Session {
    let code = code_setting::encode_binary(&load_binary(&modules::go(behavior)));
    let mut session = open_link(&LAB, &format!("playground:{variant};r1;s1;code={code};{fields}"))
        .expect("the run should open");
    session.advance(UNTIL_US, 1_000);
    session
}

fn scene_text(scene: &Scene) -> String {
    let texts = scene.marks().filter_map(|mark| match &mark.shape {
        Shape::Text(text) => Some(text.content.to_string() + "\n"),
        _ => None,
    });
    texts.collect()
}

pub(super) fn diagram_text(session: &Session, lang: Lang) -> String {
    let options =
        RenderOptions { width: 870.0, height: 570.0, lang, now_us: session.now_us(), ..Default::default() };
    scene_text(&diagram::render(session, &options))
}

/// Returns the distinct numbers of the server ids in `text`, in order.
fn ids(text: &str) -> Vec<u16> {
    let words = text.split(|ch: char| !ch.is_ascii_alphanumeric());
    let numbers = words.filter_map(|word| word.strip_prefix('n')?.parse().ok());
    std::collections::BTreeSet::from_iter(numbers).into_iter().collect()
}

fn written<T>(write: impl FnOnce(&mut Vec<u8>) -> std::io::Result<T>) -> String {
    let mut bytes = Vec::new();
    write(&mut bytes).expect("the export should succeed");
    String::from_utf8(bytes).expect("the export should be UTF-8")
}

/// Every action concerns the last server, so a missing translation shows `n3`, and a repeated one `n1`.
#[test]
fn every_output_uses_the_programs_ids() {
    let actions = "@1000do.c1.read.n3;@100000drop.n3-n4.1;@110000cut.n3;@120000pause.n4;@130000crash.n3";
    let session = &open("g-counter", Behavior::Echo, &format!("servers=3;{actions}"));
    let (last, window) = (session.len(), TimeWindow { from_us: 0, until_us: UNTIL_US });
    let failed = &open("g-counter", Behavior::Panic, &format!("servers=3;{actions}"));
    let mut search = CauseSearch::new(failed, "no-errors").unwrap();
    let causes = search.run(u32::MAX).unwrap().causes.clone();
    for lang in Lang::ALL {
        let options = SpacetimeOptions { width: 1_100.0, lang, playhead_us: None, cone_step: None };
        for text in [
            diagram_text(session, lang),
            scene_text(&spacetime::render(session, window, &options).unwrap()),
            written(|out| faultscope_export::mermaid(session, last, lang, out)),
            written(|out| faultscope_export::shiviz(session, last, lang, out)),
            session.world().nodes().map(|node| session.node_name(node.id, lang) + " ").collect(),
        ] {
            assert!(ids(&text) == [0, 1, 2] && text.contains("seq-kv"), "{text}");
        }
        let mut log = String::new();
        session.run().replay(1, last, |_, step| {
            if step.action.is_some() || step.from == Some(NodeId::server(3)) {
                log += &(session.describe_step(step, lang) + "\n");
            }
        });
        let summary = faultscope_export::summary(failed, failed.len()).format(lang);
        let why: String =
            causes.iter().map(|cause| search.describe_cause(cause, session.wording(lang))).collect();
        let chart = spacetime::chart(session, window, lang).unwrap();
        for text in [
            log,
            chart.interventions.iter().map(|it| it.label.clone() + "\n").collect(),
            failed.describe_violation(&failed.properties()[0], lang).unwrap(),
            summary.lines().filter(|line| line.contains("no-errors")).collect(),
            format!("{} {why}", search.describe_violation(session.wording(lang))),
        ] {
            assert_eq!(ids(&text), [2], "{text}");
        }
        let controls = session.variant().controls(session.world(), session.settings());
        assert_eq!(ids(&Vec::from_iter(controls.iter().map(|it| it.label.get(lang))).join(" ")), [0]);
    }
    assert_eq!(ids(&session.link()), [3, 4]);
    assert!(written(|out| faultscope_export::events(session, last, out)).contains(r#""node":"n6""#));
}

#[test]
fn a_failures_message_and_steps_use_the_programs_ids() {
    let session = open("g-counter", Behavior::Echo, "servers=1");
    let (variant, settings) = (session.variant(), session.settings().clone());
    let trial = Trial {
        lab: &LAB,
        variant,
        settings,
        seed: 0,
        faults: FaultPlan::None,
        until_us: DEFAULT_DURATION_US,
    };
    let violation = FaultLevel::None.check(trial).violation.unwrap();
    for lang in Lang::ALL {
        let report = FailureReport::new(&LAB, violation.property_id(), &violation.shrink(), lang);
        assert_eq!([ids(&report.message), ids(&report.steps_json().to_string())], [[0], [0]]);
    }
}

#[test]
fn what_the_program_wrote_is_not_renamed() {
    let source = "export function onMessage() {}
        export function init(node) { node.log('n2 c1'); node.send('lin-kv', { type: 'read', key: 'n2' }); }";
    let mut session = open_link(&LAB, &format!("{};servers=1", spec("g-counter", source))).unwrap();
    session.advance(UNTIL_US, 100);
    let log = written(|out| faultscope_export::shiviz(&session, session.len(), Lang::En, out));
    for part in ["“n2 c1”", r#""key":"n2""#, "from lin-kv"] {
        assert!(log.contains(part), "{part} in {log}");
    }
}
