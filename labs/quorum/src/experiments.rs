//! Reproduces "Probabilistically Bounded Staleness": how long after a write a read may still miss it.

use faultscope_core::Reply as _;
use faultscope_lab::config_builder::after_boots;
use faultscope_lab::prelude::*;
use faultscope_protocol::quorum::{Reply, Rule};
use faultscope_sim::{LatencyDistribution, LinkSelector};
use strings::{experiment, setting};

use super::strings::setting as lab_setting;
use super::{STRICT, Step};

pub(super) mod strings {
    include!(concat!(env!("OUT_DIR"), "/experiments.rs"));
}

/// The lab's experiments, in the order of `experiments.i18n`.
pub static EXPERIMENTS: &[&Experiment] = &[&STALENESS];

/// The paper's results for N = 3, R = W = 1 and a 1 ms mean latency for messages other than writes, as (mean
/// write latency in µs, time since the write in µs, fraction of fresh reads).
const PUBLISHED: [(u64, u64, f64); 4] =
    [(250, 0, 0.94), (250, 1_000, 0.999), (10_000, 0, 0.41), (10_000, 65_000, 0.999)];
/// The delays before the read, in units of half the mean write latency.
const READ_DELAYS: [u64; 6] = [0, 1, 2, 4, 8, 13];
/// A timeout long enough that no client retries or fails.
const NEVER_US: u64 = 10_000_000;

/// Measures the probability of a stale read, by time since the write.
static STALENESS: Experiment = experiment::QUORUM_STALENESS.build(2_000, settings, staleness_series);

fn settings() -> Vec<Setting> {
    vec![
        setting::REPLICAS.schema(),
        setting::READ_QUORUM.schema(),
        setting::WRITE_QUORUM.schema(),
        setting::WRITES_US.schema(),
        setting::OTHERS_US.schema(),
    ]
}

fn staleness_series(settings: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let [replicas, read_quorum, write_quorum, writes_us, others_us] = [
        setting::REPLICAS,
        setting::READ_QUORUM,
        setting::WRITE_QUORUM,
        setting::WRITES_US,
        setting::OTHERS_US,
    ]
    .map(|key| settings.read(key));
    if read_quorum.max(write_quorum) > replicas {
        return Err(strings::TOO_FEW_REPLICAS);
    }
    let means = if writes_us == 0 { vec![250, 10_000] } else { vec![writes_us] };
    let is_published = (replicas, read_quorum, write_quorum, others_us) == (3, 1, 1, 1_000);
    let series = |(mean_us, after_us): (u64, u64)| {
        let reference = PUBLISHED
            .iter()
            .find(|published| is_published && (published.0, published.1) == (mean_us, after_us));
        let reference =
            reference.map(|published| ReferenceValue { value: 1.0 - published.2, source: strings::PAPER });
        let scenario = WriteThenRead { replicas, read_quorum, write_quorum, mean_us, others_us };
        TrialSeries {
            name: format!("W̄ = {} ms, t = {} ms", to_ms(mean_us), to_ms(after_us)),
            measure: SampleUnit::Fraction,
            statistics: vec![ReportedStatistic { statistic: Statistic::Mean, reference }],
            trial: Box::new(move |seed| scenario.is_stale(seed, after_us)),
        }
    };
    let times = |mean_us: u64| READ_DELAYS.map(|halves| (mean_us, mean_us * halves / 2));
    Ok(means.into_iter().flat_map(times).map(series).collect())
}

fn to_ms(us: u64) -> f64 {
    us as f64 / 1_000.0
}

/// A write by c1, followed after a delay by a read by c2.
#[derive(Clone, Copy)]
struct WriteThenRead {
    replicas: u64,
    read_quorum: u64,
    write_quorum: u64,
    mean_us: u64,
    others_us: u64,
}

impl WriteThenRead {
    /// Returns 1 if the read misses the write, and 0 otherwise.
    fn is_stale(self, seed: u64, after_us: u64) -> TrialSample {
        let (c1, c2) = (NodeId::client(1), NodeId::client(2));
        let mut run = self.start_write(seed, c1);
        if await_reply(&mut run, c1).is_none() {
            return TrialSample::Discarded;
        }
        run.apply_action(run.head().world.now_us() + after_us, Action::command(c2, "read.1"));
        match await_reply(&mut run, c2) {
            Some(Reply::Value { records, .. }) => TrialSample::Value(f64::from(u8::from(records.is_empty()))),
            _ => TrialSample::Discarded,
        }
    }

    /// Starts the write, giving the writer's outgoing links their own mean latency. As in the paper's model,
    /// replicas are never repaired.
    fn start_write(self, seed: u64, writer: NodeId) -> Run {
        let set = [
            lab_setting::SERVERS.preset(self.replicas as u16),
            lab_setting::REPLICAS.preset(self.replicas as u8),
            lab_setting::READ_QUORUM.preset(self.read_quorum as u8),
            lab_setting::WRITE_QUORUM.preset(self.write_quorum as u8),
            lab_setting::COMMANDS.preset(0),
            lab_setting::PATIENCE_US.preset(NEVER_US),
            lab_setting::TIMEOUT_US.preset(NEVER_US),
            without![Rule::WriteBack, Rule::ReadRepair, Rule::AntiEntropy],
            engine::LATENCY_US.preset((0, self.others_us)),
            engine::LATENCY_SHAPE.preset(LatencyDistribution::Exponential),
            engine::DISK_US.preset((0, 0)),
        ];
        let slow = |server: u64| {
            let links = LinkSelector::One { from: writer, to: NodeId::server(server as u16) };
            let latency =
                Latency { distribution: LatencyDistribution::Exponential, range_us: 0..self.mean_us };
            Action::Latency { links, latency }
        };
        let actions = (1..=self.replicas).map(slow).chain([Action::command(writer, "write.1.7")]);
        let nodes = self.replicas + 2;
        let scheduled = actions.zip(0..).map(|(action, index)| after_boots(nodes, index, action));
        trial_run(&STRICT, &set, seed, scheduled.collect())
    }
}

/// Runs until `client` gets a reply. Returns `None` if its operation fails.
fn await_reply(run: &mut Run, client: NodeId) -> Option<Reply> {
    let result = run.play_until_found(u64::MAX, |_, step| {
        Step::from(step).reply().filter(|_| step.node == Some(client)).cloned()
    });
    result.filter(|reply| reply.outcome() == Outcome::Ok)
}
