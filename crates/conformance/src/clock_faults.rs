//! Tests that every lab handles clocks that are set back to before the start of the run.

use faultscope_scene::Theme;

use crate::prelude::*;

const DAY_US: i64 = 86_400_000_000;

const UNTIL_US: u64 = 3_000_000;

const MAX_STEPS: u64 = 1_500;

/// Plays a variant's default run, in which the clock of each node that `is_set` jumps at `at_us`. The first server
/// crashes and restarts later.
fn play(
    lab: &'static Lab,
    variant: &dyn Variant,
    at_us: u64,
    by_us: i64,
    is_set: fn(NodeId) -> bool,
) -> Session {
    let cluster = variant.cluster_spec(&Settings::defaults(&variant.settings()));
    let mut spec = format!("{};r1;s1", qualified_name(lab, variant));
    let ids = cluster.nodes.iter().map(|node| node.id);
    spec.extend(ids.filter(|&id| is_set(id)).map(|id| format!(";@{at_us}step.{id}.{by_us}")));
    spec += ";@900000crash.n1;@2000000restart.n1";
    let mut session = open_link(lab, &spec).unwrap_or_else(|error| panic!("{spec}: {error}"));
    session.advance(UNTIL_US, MAX_STEPS);
    session
}

/// If all clocks are wrong by the same amount from the start, its sign does not matter. The two offsets are a week
/// apart, which is a multiple of every period that a protocol aligns with its clock.
pub fn negative_clocks_behave_like_positive_ones(lab: &'static Lab) {
    for variant in variants(lab) {
        let [behind, ahead] = [-DAY_US, 6 * DAY_US].map(|by_us| {
            let session = play(lab, variant, 0, by_us, |_| true);
            let mut steps = Vec::new();
            session.run().replay_world(session.len(), |_, step| {
                let notes = Vec::from_iter(step.notes.iter().map(faultscope_sim::Payload::name));
                steps.push((step.at_us, step.node, step.kind, step.sent.len(), notes));
            });
            steps
        });
        let difference = behind.iter().zip(&ahead).find(|(behind, ahead)| behind != ahead);
        assert_eq!((difference, behind.len()), (None, ahead.len()), "{}", qualified_name(lab, variant));
    }
}

/// After a jump in the middle of a run, the clock keeps running, and no output has a number that has wrapped around.
pub fn clocks_can_be_set_back_by_a_day(lab: &'static Lab) {
    for variant in variants(lab) {
        let session = play(lab, variant, 300_000, -DAY_US, |id| id.number() == 1 || id.number() == 2);
        let (spec, now_us) = (session.spec(), session.now_us());
        let server = session.world().node(NodeId::server(1)).expect("every lab should have a server");
        if now_us > 300_000 {
            assert_eq!(server.clock.wall_us(now_us), now_us.cast_signed() - DAY_US, "{spec}");
        }
        let options = RenderOptions { width: 760.0, height: 520.0, now_us, ..RenderOptions::default() };
        let mut text = faultscope_export::diagram_svg(&session, &options, Theme::Light);
        text += &faultscope_export::summary(&session, u64::MAX).format(Lang::En);
        text.extend(session.rows(1, session.len(), Lang::En).into_iter().map(|row| row.description + "\n"));
        for node in session.world().nodes() {
            text += &Value::Object(variant.state(node)).to_string();
        }
        // The leading digits of 2⁶⁴ and 2⁶³, in any unit.
        let digits = text.replace(',', "");
        assert!(!digits.contains("1844674") && !digits.contains("9223371"), "{spec}: {text}");
    }
}
