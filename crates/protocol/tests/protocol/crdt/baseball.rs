//! Table 3 of Terry, *Replicated Data Consistency Explained Through Baseball* (2011), by exhaustive search.
//!
//! The scorekeeper writes at n1. Before and after each write, n2 may receive any of the writes so far, in any order
//! and any number of times, and may pull a snapshot. A client then reads, starting at any replica.

use std::collections::{BTreeSet, VecDeque};
use std::ops::Range;
use std::sync::Arc;

use faultscope_core::{DisabledRules, Effect, Effects, Environment, Input, NodeConfig, NodeId, Protocol};
use faultscope_protocol::crdt::sessions::{
    CLIENTS, Client, Command, Guarantee, Key, Operation, Params, REPLICAS, Replica, Rule, Sessions, Timer,
};

const INNING_US: u64 = 100;
/// Each run's team and time. The visitors, `X`, bat in the first half of an inning.
const RUNS: [(Key, u64); 7] =
    [(Key::Y, 75), (Key::X, 225), (Key::Y, 275), (Key::Y, 375), (Key::X, 425), (Key::Y, 570), (Key::Y, 580)];
/// The middle of the seventh inning.
const READ_US: u64 = 650;
const SCOREKEEPER: NodeId = CLIENTS[0];
/// The client that reads 1-3 during the game.
const REPORTER: NodeId = CLIENTS[1];
const FAN: NodeId = CLIENTS[2];

type Nodes = Vec<Sessions>;

struct Clock(u64);

impl Environment for Clock {
    fn now_us(&mut self) -> i64 {
        self.0.cast_signed()
    }

    fn delay_us(&mut self, label: &'static str, _: Range<u64>) -> u64 {
        panic!("the search does not branch on {label}")
    }

    fn choose(&mut self, label: &'static str, _: u32) -> u32 {
        panic!("the search does not branch on {label}")
    }

    fn is_restart(&self) -> bool {
        false
    }
}

fn client(nodes: &Nodes, id: NodeId) -> Option<&Client> {
    if let Sessions::Client(client) = &nodes[usize::from(id.number() - 1)] { Some(client) } else { None }
}

struct Search {
    config: NodeConfig<Params>,
    now_us: u64,
    states: BTreeSet<Nodes>,
}

impl Search {
    fn play(without: DisabledRules) -> Self {
        let params =
            Arc::new(Params { without, is_automatic: false, staleness_us: INNING_US, ..Params::default() });
        let servers = [REPLICAS, CLIENTS].concat().into();
        let config = NodeConfig { id: FAN, role: 0, servers, clients: [].into(), zone: 0, params };
        let nodes =
            [vec![Sessions::Replica(Replica::default()); 3], vec![Sessions::Client(Client::default()); 3]];
        let mut search = Self { config, now_us: 0, states: [nodes.concat()].into() };
        for (index, (key, at_us)) in RUNS.into_iter().enumerate() {
            search.replicate(at_us);
            search.states = search.request(SCOREKEEPER, REPLICAS[0], Operation::Write(key)).collect();
            if index == 3 {
                search.states = search.request(REPORTER, REPLICAS[0], Operation::Read(None)).collect();
            }
        }
        search.replicate(READ_US);
        search
    }

    /// Runs a command to completion.
    fn run(&self, nodes: &Nodes, id: NodeId, body: Command) -> Nodes {
        let (mut nodes, mut inputs) = (nodes.clone(), VecDeque::from([(id, Input::Command { op: 0, body })]));
        while let Some((from, input)) = inputs.pop_front() {
            let (config, mut effects) = (NodeConfig { id: from, ..self.config.clone() }, Vec::new());
            nodes[usize::from(from.number() - 1)]
                .handle(input, &mut Effects::new(&config, &mut Clock(self.now_us), &mut effects));
            for effect in effects {
                if let Effect::Send { to, body } = effect {
                    inputs.push_back((to, Input::Message { from, body }));
                }
            }
            if inputs.is_empty() && client(&nodes, id).is_some_and(|client| client.pending.is_some()) {
                inputs.push_back((id, Input::Timer(Timer::Retry)));
            }
        }
        nodes
    }

    fn request(&self, id: NodeId, replica: NodeId, operation: Operation) -> impl Iterator<Item = Nodes> {
        self.states.iter().map(move |nodes| self.run(nodes, id, Command::Request { replica, operation }))
    }

    /// Adds every state that replication to n2 can reach at `now_us`.
    fn replicate(&mut self, now_us: u64) {
        self.now_us = now_us;
        let mut frontier: Vec<_> = self.states.iter().cloned().collect();
        while let Some(nodes) = frontier.pop() {
            let score = client(&nodes, SCOREKEEPER).expect("the scorekeeper should be a client").writes;
            let fetches = |key| (1..=score.get(key)).map(move |version| Command::Fetch { key, version });
            for command in Key::ALL.into_iter().flat_map(fetches).chain([Command::Sync]) {
                let next = self.run(&nodes, REPLICAS[1], command);
                if self.states.insert(next.clone()) {
                    frontier.push(next);
                }
            }
        }
    }

    fn scores(&self, id: NodeId, guarantee: Guarantee) -> String {
        let ends =
            REPLICAS.iter().flat_map(|&replica| self.request(id, replica, Operation::Read(Some(guarantee))));
        let results: BTreeSet<_> = ends.filter_map(|nodes| client(&nodes, id)?.result).collect();
        results.iter().map(|score| format!("{}-{}", score.0[0], score.0[1])).collect::<Vec<_>>().join(" ")
    }
}

const EVENTUAL: &str = "0-0 0-1 0-2 0-3 0-4 0-5 1-0 1-1 1-2 1-3 1-4 1-5 2-0 2-1 2-2 2-3 2-4 2-5";
const TABLE: [(NodeId, Guarantee, &str); 7] = [
    (FAN, Guarantee::Strong, "2-5"),
    (FAN, Guarantee::Bounded, "2-3 2-4 2-5"),
    (REPORTER, Guarantee::Monotonic, "1-3 1-4 1-5 2-3 2-4 2-5"),
    (FAN, Guarantee::Prefix, "0-0 0-1 1-1 1-2 1-3 2-3 2-4 2-5"),
    (FAN, Guarantee::Eventual, EVENTUAL),
    (SCOREKEEPER, Guarantee::Own, "2-5"),
    (FAN, Guarantee::Own, EVENTUAL),
];

#[test]
fn each_guarantee_allows_exactly_the_published_scores() {
    let search = Search::play(DisabledRules::default());
    for (id, guarantee, expected) in TABLE {
        assert_eq!(search.scores(id, guarantee), expected, "{guarantee:?}");
    }
    assert_eq!(search.scores(REPORTER, Guarantee::Session), "1-3 2-3 2-4 2-5");
}

#[test]
fn without_the_rules_every_guarantee_allows_all_scores() {
    let search = Search::play(DisabledRules((1 << Rule::SWITCHABLE.len()) - 1));
    for (id, guarantee, _) in TABLE {
        assert_eq!(search.scores(id, guarantee), EVENTUAL, "{guarantee:?}");
    }
}
