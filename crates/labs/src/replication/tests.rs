//! Tests of this lab: each check can fail, and what the naive variants break the right ones keep.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_protocol::NodeId;
use faultscope_protocol::replication::{Message, Reply, Rule, Stable, Write};
use faultscope_sim::{Kind, Step, World};
use stateright::semantics::register::{Register, RegisterOp, RegisterRet};
use stateright::semantics::{ConsistencyTester, LinearizabilityTester};

use super::LAB;
use super::experiments::REPLICA_LAG;
use super::variants::{BLAMED, DEGRADED, LOST, TWO_WRITERS};
use crate::check::{Faults, Trial};
use crate::schema::Settings;
use crate::{broken_in, judged_seeds};

#[test]
fn stored_runs_break_their_variant_alone() {
    for (text, variant, breaks) in [
        (LOST, "async", "acknowledged-survive"),
        (DEGRADED, "semi-sync", "acknowledged-survive"),
        (TWO_WRITERS, "no-fencing", "one-writer"),
        (BLAMED, "pull-copy", "caught-up"),
    ] {
        let broken = broken_in(text, 14);
        assert!(broken.contains(&breaks), "{variant}: {broken:?}");
        assert_eq!(broken_in(&text.replace(variant, "quorum-ack"), 14), Vec::<&str>::new(), "{text}");
    }
}

/// 1 written + 1 asked: the variant is right only while the two overlap, and says so.
#[test]
fn too_few_asked_lose_a_write_and_leave_what_is_assumed() {
    let run = |ask: u64| {
        format!(
            "replication:quorum-ack;r1;s1;clients=1;operations=0;ask={ask};@100000cut.n1.n3;@100001do.c1.write;\
             @200000cut.n2.n4;@200001crash.n1;@2000000heal;@2000001restart.n1"
        )
    };
    for (ask, broken) in [(1, vec!["acknowledged-survive"]), (2, Vec::new())] {
        assert_eq!(broken_in(&run(ask), 8), broken, "{ask}");
        let session = crate::open(&run(ask)).expect("a run");
        let overlap = session.variant().assumes_of_settings().first().expect("a rule of settings");
        assert_eq!((overlap.holds)(session.settings()), broken.is_empty());
    }
}

/// What disks and messages say of a run. It shares nothing with the monitors.
#[derive(Default)]
struct Disks {
    /// What clients were told, in order.
    told: Vec<Write>,
    /// Who has ever had it on disk that it leads which epoch; and who did so last.
    led: BTreeSet<(u32, NodeId)>,
    latest: Option<(u32, NodeId)>,
    /// Who has acknowledged writes in which epoch.
    writers: BTreeMap<u32, BTreeSet<NodeId>>,
    broken: BTreeSet<&'static str>,
}

impl Disks {
    fn look(&mut self, world: &World, step: &Step) {
        let Some(node) = step.node.and_then(|id| world.node(id)) else { return };
        let reply =
            step.body.as_ref().filter(|_| step.kind == Kind::Reply).and_then(|body| body.get::<Reply>());
        if let Some(&Reply::Written { write }) = reply {
            self.told.push(write);
            let latest = self.latest.and_then(|(_, id)| world.node(id)?.durable::<Stable>());
            if latest.is_some_and(|disk| !has(disk, write)) {
                self.broken.insert("acknowledged-survive");
            }
        }
        let Some(disk) = node.durable::<Stable>().filter(|_| !node.id.is_client()) else { return };
        let acknowledges = |body: &Message| matches!(body, Message::Written { is_local: false, .. });
        if step.sent.iter().filter_map(|sent| sent.body.get::<Message>()).any(acknowledges) {
            self.writers.entry(disk.epoch).or_default().insert(node.id);
        }
        let leads = disk.primary == Some(node.id) && self.led.insert((disk.epoch, node.id));
        if leads && self.latest.is_none_or(|(epoch, _)| epoch <= disk.epoch) {
            self.latest = Some((disk.epoch, node.id));
            if self.told.iter().any(|write| !has(disk, *write)) {
                self.broken.insert("acknowledged-survive");
            }
        }
        if self.writers.values().any(|writers| writers.len() > 1) {
            self.broken.insert("one-writer");
        }
    }
}

fn has(disk: &Stable, write: Write) -> bool {
    disk.log.iter().any(|(_, record)| record.write == Some(write))
}

#[test]
fn verdicts_are_those_of_the_disks() {
    let mut seen = BTreeSet::new();
    for variant in LAB.variants {
        for seed in judged_seeds(8) {
            let settings = Settings::defaults(&variant.settings());
            let faults = Faults::Random(seed);
            let trial = Trial { lab: &LAB, variant: *variant, settings, seed, faults, until_us: 8_000_000 };
            let judgement = trial.judge();
            let text = judgement.run.to_string();
            let mut session = crate::open(&text).expect("a run");
            session.play_ahead(8_000_000, u64::MAX);
            let mut disks = Disks::default();
            session.run().replay(1, session.len(), |moment, step| disks.look(&moment.world, step));
            assert!(disks.told.len() > 20, "{text}");
            for id in ["acknowledged-survive", "one-writer"] {
                let is_broken =
                    judgement.properties.iter().any(|judged| judged.id == id && judged.is_broken());
                // Who takes a write and crashes has acknowledged nothing.
                let may_be_silent = id == "one-writer" && is_broken;
                assert!(disks.broken.contains(id) == is_broken || may_be_silent, "{id} {is_broken}: {text}");
            }
            seen.extend(disks.broken);
        }
    }
    assert_eq!(seen, BTreeSet::from(["acknowledged-survive", "one-writer"]));
}

/// What Stateright's checker says of the writes of a run, answered or not, and of all reads that the latest primary served;
/// and how many such reads there were.
fn linearizable(text: &str, until_us: u64) -> (bool, u32) {
    let mut session = crate::open(text).expect("a run");
    session.play_ahead(until_us, u64::MAX);
    let mut rows = BTreeMap::new();
    let (mut disks, mut begun, mut served, mut reads) =
        (Disks::default(), BTreeSet::new(), BTreeSet::new(), 0);
    session.run().replay(1, session.len(), |moment, step| {
        disks.look(&moment.world, step);
        let Some(node) = step.node else { return };
        let row = rows.entry(node).or_insert_with(|| LinearizabilityTester::new(Register(None)));
        // Each write has a thread of its own, for it may never return; reads have one together.
        for message in step.sent.iter().filter_map(|sent| sent.body.get::<Message>()) {
            match *message {
                Message::Write { write } if begun.insert(write) => {
                    row.on_invoke(write.serial, RegisterOp::Write(Some(write))).expect("a new thread");
                }
                Message::Row { op, write } if disks.latest.is_some_and(|(_, primary)| primary == node) => {
                    served.insert((op, write));
                }
                _ => {}
            }
        }
        match (step.op, step.body.as_ref().and_then(|body| body.get::<Reply>())) {
            (_, Some(Reply::Written { write })) => {
                row.on_return(write.serial, RegisterRet::WriteOk).expect("it was sent");
            }
            (Some(op), Some(&Reply::Found { write, .. })) if served.contains(&(op, write)) => {
                reads += 1;
                row.on_invret(0, RegisterOp::Read, RegisterRet::ReadOk(write)).expect("no read is open");
            }
            _ => {}
        }
    });
    (rows.values().all(LinearizabilityTester::is_consistent), reads)
}

#[test]
fn reads_at_the_primary_are_linearizable_for_both_judges() {
    let variant = LAB.variant("sync").expect("a variant");
    let mut all_reads = 0;
    for seed in 0..12 {
        let settings = Settings::defaults(&variant.settings());
        let trial =
            Trial { lab: &LAB, variant, settings, seed, faults: Faults::Random(seed), until_us: 6_000_000 };
        let judgement = trial.judge();
        let (is_linearizable, reads) = linearizable(&judgement.run.to_string(), trial.until_us);
        assert!(is_linearizable && judgement.broken().next().is_none(), "{}", judgement.run);
        all_reads += reads;
    }
    assert!(all_reads > 50, "{all_reads}");

    let reads_later = ";@3000000do.c1.read.n2;@3100000do.c1.read.n3";
    let lost = format!("{LOST}{reads_later}");
    assert_eq!(linearizable(&lost, 4_000_000), (false, 1));
    assert!(broken_in(&lost, 4).contains(&"primary-reads"));
    // What the property says that it does not promise does happen: a cancelled write is read, and then gone.
    let given_up = lost
        .replace("async", "sync")
        .replace(";@400000", ";@330000do.c1.cancel;@360000do.c1.read.n1;@400000");
    assert_eq!(linearizable(&given_up, 4_000_000), (false, 2));
    assert!(!broken_in(&given_up, 4).contains(&"primary-reads"));
}

#[test]
fn every_rule_of_the_machine_is_explained() {
    let explained: BTreeSet<&str> = LAB.rules.iter().map(|rule| rule.id).collect();
    assert_eq!(explained, Rule::ALL.iter().copied().collect());
}

/// The lag comes out of the runs: nothing in a trial knows the formula.
#[test]
fn lag_is_what_is_said() {
    let lines = (REPLICA_LAG.lines)(&Settings::defaults(&(REPLICA_LAG.settings)())).expect("lines");
    for line in lines {
        let Some(said) = line.told[0].said else { continue };
        let samples: Vec<f64> = (0..3).filter_map(|seed| (line.trial)(seed).least()).collect();
        // Records are whole.
        let is_near = |sample: &f64| (sample - said.value).abs() <= 1.0;
        assert!(samples.len() == 3 && samples.iter().all(is_near), "{}: {samples:?}", line.name);
    }
}
