//! Independently computed golden values, consistent hashing invariants over random node sets, and statistical
//! checks.

use std::collections::BTreeMap;

use faultscope_protocol::ring::placement::*;

const KEYS: [&str; 6] = ["0", "1", "2", "alpha", "beta", "键"];

fn four_nodes(algorithm: Algorithm) -> Placement {
    Placement::new(PlacementScheme::new(algorithm), ["n1", "n2", "n3", "n4"])
}

/// Returns the hash of `text` on the default ring.
fn sha1_position(text: &str) -> u64 {
    PlacementScheme::new(Algorithm::Ring).position(text, 0)
}

fn positions(scheme: PlacementScheme) -> Vec<u64> {
    (0..).zip(KEYS).map(|(index, key)| scheme.position(key, index)).collect()
}

fn owners(placement: &Placement) -> Vec<&str> {
    let owners = placement.place(KEYS);
    KEYS.iter().map(|key| owners[key]).collect()
}

/// Computed independently with python3:
///
/// ```python
/// import hashlib, bisect
/// pts = []
/// for n in ["n1", "n2", "n3", "n4"]:
///     for k in range(40):
///         d = hashlib.md5(f"{n}-{k}".encode()).digest()
///         for h in range(4): pts.append((int.from_bytes(d[4*h:4*h+4], 'little'), n))
/// pts.sort()
/// def own(key):
///     h = int.from_bytes(hashlib.md5(key.encode()).digest()[:4], 'little')
///     return h, pts[bisect.bisect_left(pts, (h, "")) % len(pts)][1]
/// print(pts[:3], pts[-1], [own(k) for k in ["0", "1", "2", "alpha", "beta", "键"]])
/// print(collections.Counter(own(str(k))[1] for k in range(10000)))
/// ```
#[test]
fn ketama_matches_libketama() {
    let ketama = four_nodes(Algorithm::Ketama);
    let point = |index: usize| {
        let point = ketama.points()[index];
        (point.position, ketama.nodes()[point.node as usize].as_str())
    };
    assert_eq!(ketama.points().len(), 640);
    assert_eq!([point(0), point(1), point(2)], [(5182600, "n2"), (12334322, "n3"), (14876945, "n4")]);
    assert_eq!(point(639), (4282026994, "n4"));
    assert_eq!(
        positions(ketama.scheme()),
        [2216742351, 943901380, 2373066440, 2739083052, 2966059928, 4201590007]
    );
    assert_eq!(owners(&ketama), ["n2", "n1", "n1", "n3", "n1", "n2"]);
    assert_eq!(loads(&ketama, 10_000), [2432, 2389, 2559, 2620]);
}

/// Computed with python3:
///
/// ```python
/// P = sorted((int.from_bytes(hashlib.sha1(f"{n}#{i}".encode()).digest()[:8], 'big'), n, i)
///            for n in ["n1", "n2", "n3", "n4"] for i in range(10))
/// def ro(key, r):
///     h = int.from_bytes(hashlib.sha1(key.encode()).digest()[:8], 'big')
///     i = bisect.bisect_left(P, (h, "", 0)); out = []
///     for j in range(len(P)):
///         n = P[(i+j) % len(P)][1]
///         if n not in out: out.append(n)
///     return h, out[:r]
/// print(P[0], P[-1], [ro(k, 3) for k in KEYS], collections.Counter(ro(str(k), 1)[1][0] for k in range(10000)))
/// ```
#[test]
fn ring_matches_golden_values() {
    let ring = four_nodes(Algorithm::Ring);
    let first = VirtualNode { position: 236681187843717064, node: 0, number: 6 };
    let last = VirtualNode { position: 18266215896394862921, node: 2, number: 2 };
    assert_eq!((ring.points().first(), ring.points().last()), (Some(&first), Some(&last)));
    assert_eq!(
        positions(ring.scheme()),
        [
            13139427588475570220,
            3848916506047131724,
            15729826891576430065,
            13724213108029768601,
            11715517111753849041,
            6524740854501065244
        ]
    );
    let replicas: Vec<_> = positions(ring.scheme()).into_iter().map(|at| ring.replicas(at, 3)).collect();
    assert_eq!(replicas, [[1, 0, 3], [3, 0, 2], [1, 3, 2], [1, 0, 3], [3, 1, 0], [2, 1, 3]]);
    assert_eq!(loads(&ring, 10_000), [1785, 2391, 3788, 2036]);
}

/// Computed with python3, `s = int.from_bytes(hashlib.sha1(key.encode()).digest(), 'big')`:
/// `s % 128000` is 92428, 115883, 87216, 107599, 14437, 113821; `(s % 128000 + 1) % 4` and the first eight bytes
/// `% 4` are as below.
#[test]
fn naive_algorithms_match_golden_values() {
    let by_index = |indices: [usize; 6]| indices.map(|index| ["n1", "n2", "n3", "n4"][index]);
    let off = four_nodes(Algorithm::OffByRing);
    assert_eq!(positions(off.scheme()), [92429, 115884, 87217, 107600, 14438, 113822]);
    assert_eq!(owners(&off), by_index([1, 0, 1, 0, 2, 2]));
    assert_eq!(owners(&four_nodes(Algorithm::ModN)), by_index([0, 1, 2, 1, 1, 0]));
    let hashed = PlacementScheme { hashed_keys: true, ..PlacementScheme::new(Algorithm::ModN) };
    assert_eq!(owners(&Placement::new(hashed, ["n1", "n2", "n3", "n4"])), by_index([0, 0, 1, 1, 1, 0]));
    assert_eq!(owners(&four_nodes(Algorithm::Mod360)), by_index([0, 1, 2, 3, 0, 1]));
    assert_eq!(four_nodes(Algorithm::ModN).replicas(3, 3), [3, 0, 1]);
}

/// Computed with python3, where `s` is the hash of [`Algorithm::Ring`] and `mix` is from Steele, Lea and
/// Flood (2014):
///
/// ```python
/// rank = lambda k: sorted(range(4), key=lambda i: (-mix(s(N[i]) ^ s(k)), i))
/// print([rank(k)[:3] for k in KEYS], collections.Counter(rank(str(k))[0] for k in range(10000)))
/// P = sorted((s(f"{p}#{i}"), p - 1) for p in [1, 2, 3, 4] for i in range(10))
/// ```
#[test]
fn rendezvous_and_by_position_match_golden_values() {
    let rendezvous = four_nodes(Algorithm::Rendezvous);
    let replicas: Vec<_> =
        positions(rendezvous.scheme()).into_iter().map(|at| rendezvous.replicas(at, 3)).collect();
    assert_eq!(replicas, [[2, 1, 3], [2, 0, 1], [3, 0, 1], [3, 1, 2], [1, 2, 3], [1, 0, 2]]);
    assert_eq!(loads(&rendezvous, 10_000), [2520, 2554, 2583, 2343]);
    assert_eq!(owners(&four_nodes(Algorithm::ByPosition)), ["n3", "n2", "n2", "n4", "n1", "n1"]);
}

/// The first two assertions are from the tests of github.com/dgryski/go-jump. The rest were computed with
/// python3 using the paper's floating-point division, where `s` is the hash of [`Algorithm::Ring`]:
///
/// ```python
/// def jump(key, n):
///     b, j = -1, 0
///     while j < n:
///         b = j; key = (key * 2862933555777941757 + 1) % 2**64
///         j = int((b + 1) * (float(1 << 31) / float((key >> 33) + 1)))
///     return b
/// print([jump(s(k), 4) for k in KEYS], collections.Counter(jump(s(str(k)), 4) for k in range(10000)))
/// ```
#[test]
fn jump_matches_reference_implementation() {
    let jump = |key, count: usize| {
        Placement::new(PlacementScheme::new(Algorithm::Jump), (0..count).map(|node| node.to_string()))
            .owner(key)
    };
    let numbers = |key, counts: std::ops::RangeInclusive<usize>| -> Vec<u32> {
        counts.filter_map(|count| jump(key, count)).collect()
    };
    assert_eq!(numbers(0xdead_beef, 1..=10), [0, 1, 2, 3, 3, 5, 5, 5, 5, 5]);
    assert_eq!([0, 1, 2, 3, 4].map(|key| jump(key, 100)), [0, 55, 62, 8, 45].map(Some));
    let jump = four_nodes(Algorithm::Jump);
    assert_eq!(owners(&jump), ["n2", "n3", "n4", "n1", "n4", "n3"]);
    assert_eq!(loads(&jump, 10_000), [2502, 2515, 2496, 2487]);
}

/// Computed with python3, where `P` is the named points of [`Algorithm::Ring`] and `s` is its hash:
///
/// ```python
/// def bounded(names, keys):
///     cap, load, own = -(-len(keys) * 125 // (100 * len(names))), collections.Counter(), []
///     for k in keys:
///         i = bisect.bisect_left(P, (s(k), ""))
///         while load[P[i % len(P)][1]] >= cap: i += 1
///         load[P[i % len(P)][1]] += 1; own.append(P[i % len(P)][1])
///     return own, load
/// ```
#[test]
fn bounded_loads_match_golden_values() {
    let bounded = four_nodes(Algorithm::BoundedLoad);
    assert_eq!(owners(&bounded), ["n2", "n4", "n2", "n1", "n4", "n3"]);
    assert_eq!(loads(&bounded, 10_000), [2087, 2649, 3125, 2139]);
    let (keys, five) =
        ((0..10_000).map(|key| key.to_string()).collect::<Vec<_>>(), ["n1", "n2", "n3", "n4", "n5"]);
    let place = |placement: &Placement| -> Vec<String> {
        let owners = placement.place(keys.iter().map(String::as_str));
        keys.iter().map(|key| owners[key.as_str()].to_owned()).collect()
    };
    let (before, after) = (place(&bounded), place(&Placement::new(bounded.scheme(), five)));
    let moved: Vec<_> = before.iter().zip(&after).filter(|(before, after)| before != after).collect();
    assert_eq!((moved.len(), moved.iter().filter(|(_, after)| *after != "n5").count()), (2_672, 297));
}

/// Hashes computed with python3 as `h = (h * 33 + byte) % 2**32` from 5381. Of 2,000 numbered keys, all
/// four-digit ones land in one arc, whereas a mixing hash gives no node twice its share.
#[test]
fn numbered_keys_cluster_without_mixing() {
    let high = |key: u64| key >> 32;
    let found: Vec<u64> = positions(PlacementScheme::new(Algorithm::Unmixed)).into_iter().map(high).collect();
    assert_eq!(found, [177621, 177622, 177623, 253193259, 2090109345, 193635792]);
    let max_to_mean = |algorithm, nodes: u64| {
        let placement =
            Placement::new(PlacementScheme::new(algorithm), (1..=nodes).map(|node| format!("n{node}")));
        BalanceStats::from_loads(&loads(&placement, 2_000)).max_to_mean_ppm
    };
    assert_eq!(max_to_mean(Algorithm::Unmixed, 7), 3_500_000);
    for nodes in 2..=12 {
        assert!(max_to_mean(Algorithm::Ring, nodes) < 2_000_000, "{nodes}");
        assert!(nodes < 5 || max_to_mean(Algorithm::Unmixed, nodes) > 2_000_000, "{nodes}");
    }
}

/// Expected values are from `CLUSTER KEYSLOT` in Valkey 9.1.0 and `redis-cli --cluster create` with three
/// nodes.
#[test]
fn slots_match_redis_cluster() {
    let scheme = PlacementScheme::new(Algorithm::Slots);
    for (key, slot) in [
        ("123456789", 12739),
        ("foo", 12182),
        ("somekey", 11058),
        ("foo{hash_tag}", 2515),
        ("foo{}{bar}", 8363),
        ("foo{{bar}}zap", 4015),
        ("foo{bar}{zap}", 5061),
        ("a{b", 13340),
        ("键", 16043),
        ("", 0),
    ] {
        assert_eq!(scheme.position(key, 0), slot, "{key}");
    }
    let ends = |placement: &Placement| -> Vec<_> {
        placement.points().iter().map(|point| (point.position, point.node)).collect()
    };
    let three = Placement::new(scheme, ["n1", "n2", "n3"]);
    assert_eq!(ends(&three), [(5460, 0), (10922, 1), (16383, 2)]);
    let four = three.rebalance_to(Placement::new(scheme, ["n1", "n2", "n3", "n4"]));
    assert_eq!(ends(&four), [(1364, 3), (5460, 0), (6826, 3), (10922, 1), (12287, 3), (16383, 2)]);
}

/// Slots move only to a joining node or from a leaving one, and shares differ by at most one slot.
#[test]
fn slot_rebalancing_is_minimal_and_even() {
    let scheme = PlacementScheme::new(Algorithm::Slots);
    for seed in 0..30 {
        let mut names = node_set(seed);
        let mut placement = Placement::new(scheme, names.clone());
        for change in 0..6 {
            let pick = sha1_position(&format!("{seed}.{change}"));
            let leaver = (names.len() > 1 && pick.is_multiple_of(2))
                .then(|| names.remove(pick as usize / 2 % names.len()));
            if leaver.is_none() {
                names.push(format!("late{change}"));
            }
            let next = placement.rebalance_to(Placement::new(scheme, names.clone()));
            let name = |placement: &Placement, slot| {
                placement.nodes()[placement.owner(slot).unwrap() as usize].clone()
            };
            for slot in (0..1 << 14).step_by(7) {
                let (old, new) = (name(&placement, slot), name(&next, slot));
                assert!(
                    old == new
                        || leaver.as_ref().map_or(new == names[names.len() - 1], |leaver| old == *leaver)
                );
            }
            let shares: Vec<u64> = next
                .shares_ppb()
                .unwrap()
                .iter()
                .map(|ppb| (ppb * (1 << 14)).div_ceil(1_000_000_000))
                .collect();
            assert_eq!(shares.iter().sum::<u64>(), 1 << 14);
            assert!(shares.iter().max().unwrap() - shares.iter().min().unwrap() <= 1, "{shares:?}");
            placement = next;
        }
    }
}

/// Second replicas are spread across all nodes, whichever holds the first.
#[test]
fn jump_replicas_cover_all_node_pairs() {
    let jump = four_nodes(Algorithm::Jump);
    let mut pairs: BTreeMap<Vec<u32>, u32> = BTreeMap::new();
    for key in 0..12_000u64 {
        *pairs.entry(jump.replicas(jump.scheme().position(&key.to_string(), key), 2)).or_default() += 1;
    }
    assert_eq!(pairs.len(), 12);
    // Pairs are not equally likely, because a collision falls back to a lower bucket.
    assert!(pairs.values().all(|&count| (400..2_000).contains(&count)), "{pairs:?}");
}

/// Of 10,000 keys, 1,322 belong to the removed server and another 8,363 move, as computed with the same
/// python3 code.
#[test]
fn removing_first_server_moves_most_keys_by_position() {
    let keys: Vec<String> = (0..10_000).map(|key| key.to_string()).collect();
    let names: Vec<String> = (1..=8).map(|node| format!("n{node}")).collect();
    let moves = |algorithm| {
        let scheme = PlacementScheme { virtual_nodes: 100, ..PlacementScheme::new(algorithm) };
        let place = |names: &[String]| Placement::new(scheme, names.to_vec());
        let (all, rest) = (place(&names), place(&names[1..]));
        let before = all.place(keys.iter().map(String::as_str));
        let moved = moved(&before, &rest.place(keys.iter().map(String::as_str)));
        moved.iter().filter(|moved| moved.from != "n1").count()
    };
    assert_eq!(
        (moves(Algorithm::ByPosition), moves(Algorithm::Ring), moves(Algorithm::Rendezvous)),
        (8_363, 0, 0)
    );
}

#[test]
fn prepending_a_key_moves_keys_only_under_mod_360() {
    let prepended = ["new"].into_iter().chain(KEYS);
    let moves = |algorithm| {
        let placement = four_nodes(algorithm);
        moved(&placement.place(KEYS), &placement.place(prepended.clone())).len()
    };
    assert_eq!((moves(Algorithm::Mod360), moves(Algorithm::Ring), moves(Algorithm::ModN)), (6, 0, 0));
}

#[test]
fn off_by_ring_depends_on_the_order_of_the_list() {
    let moves = |algorithm| {
        let rotated = Placement::new(PlacementScheme::new(algorithm), ["n2", "n3", "n4", "n1"]);
        moved(&four_nodes(algorithm).place(KEYS), &rotated.place(KEYS)).len()
    };
    assert_eq!((moves(Algorithm::OffByRing), moves(Algorithm::Ring), moves(Algorithm::Ketama)), (6, 0, 0));
}

#[test]
fn handles_empty_and_duplicate_node_lists() {
    for algorithm in Algorithm::ALL {
        let none = Placement::new(PlacementScheme::new(algorithm), Vec::<String>::new());
        assert_eq!((none.owner(7), none.replicas(u64::MAX, 3)), (None, vec![]), "{}", algorithm.name());
        assert!(none.place(KEYS).is_empty());
        let duplicates =
            Placement::new(PlacementScheme { virtual_nodes: 0, ..PlacementScheme::new(algorithm) }, ["", ""]);
        let mut both = duplicates.replicas(u64::MAX, 9);
        both.sort_unstable();
        assert_eq!(both, [0, 1], "{}", algorithm.name());
    }
    // A key that is not a 64-bit decimal number is hashed.
    for key in ["18446744073709551616", "+1", ""] {
        assert_eq!(PlacementScheme::new(Algorithm::ModN).position(key, 0), sha1_position(key), "{key:?}");
    }
}

#[test]
fn balance_statistics_are_exact() {
    let balance = BalanceStats::from_loads(&[2, 4, 4, 4, 5, 5, 7, 9]); // mean 5, standard deviation 2: the textbook example
    assert_eq!((balance.total, balance.mean_milli, balance.variation_ppm), (40, 5000, 400_000));
    assert_eq!((balance.min, balance.max, balance.max_to_mean_ppm), (2, 9, 1_800_000));
    assert_eq!(BalanceStats::from_loads(&[]).variation_ppm, 0);
    assert_eq!(BalanceStats::from_loads(&[0, 0]).max_to_mean_ppm, 0);
    assert_eq!(BalanceStats::from_loads(&[u64::MAX, 0]).variation_ppm, 1_000_000);
}

#[test]
fn consistent_schemes_move_keys_minimally() {
    for seed in 0..60 {
        for scheme in consistent_schemes() {
            let nodes = node_set(seed);
            assert_eq!(check_minimal_movement(scheme, &nodes, 400), Ok(()), "{scheme:?} {nodes:?}");
        }
    }
}

/// Shows that the minimal movement check can fail: it does for every modulo algorithm and node set.
#[test]
fn naive_algorithms_move_keys_between_old_nodes() {
    for seed in 0..60 {
        for algorithm in [Algorithm::ModN, Algorithm::Mod360, Algorithm::OffByRing] {
            let (scheme, nodes) = (PlacementScheme::new(algorithm), node_set(seed));
            assert!(check_minimal_movement(scheme, &nodes, 400).is_err(), "{scheme:?} {nodes:?}");
        }
    }
}

#[test]
fn replicas_are_distinct_and_the_owner_comes_first() {
    for seed in 0..60 {
        for algorithm in Algorithm::ALL {
            let placement = Placement::new(PlacementScheme::new(algorithm), node_set(seed));
            for key in 0..100u64 {
                let at = placement.scheme().position(&key.to_string(), key);
                let replicas = placement.replicas(at, 3);
                let distinct: std::collections::BTreeSet<_> = replicas.iter().collect();
                assert_eq!(distinct.len(), placement.nodes().len().min(3));
                assert_eq!(replicas.first().copied(), placement.owner(at));
            }
        }
    }
}

/// Adding the (n+1)-th node moves K/(n+1) keys on average, against a fraction n/(n+1) under mod n. The mean
/// over 100 rings with 50 points per node has a 2% standard error; the tolerance is 8%.
#[test]
fn join_moves_one_share_on_average() {
    const KEYS: u64 = 2000;
    let mean_moved = |scheme: PlacementScheme, nodes: usize| {
        let moves = |ring| {
            let names: Vec<String> = (0..=nodes).map(|node| format!("ring{ring}-{node}")).collect();
            let before = Placement::new(scheme, names[..nodes].to_vec());
            let after = Placement::new(scheme, names);
            (0..KEYS).filter(move |&key| {
                let at = scheme.position(&key.to_string(), key);
                before.owner(at) != after.owner(at)
            })
        };
        (0..100).map(|ring| moves(ring).count() as u64).sum::<u64>() / 100
    };
    for nodes in [3, 7, 9] {
        let ideal = KEYS / (nodes as u64 + 1);
        let ring = mean_moved(PlacementScheme { virtual_nodes: 50, ..PlacementScheme::default() }, nodes);
        assert!(ring.abs_diff(ideal) * 100 <= 8 * ideal, "{nodes} nodes: {ring} moved, ideal {ideal}");
        let mod_n = mean_moved(PlacementScheme::new(Algorithm::ModN), nodes);
        assert!(mod_n.abs_diff(KEYS - ideal) * 100 <= KEYS, "{nodes} nodes: {mod_n} moved under mod n");
    }
}

/// A node's share is Beta-distributed with coefficient of variation √((n−1)/(nv+1)). Its square is averaged
/// over 300 rings (100 for the larger ones); the tolerance is 10% of the coefficient.
#[test]
fn share_variation_matches_beta_distribution() {
    let measured_ppm = |scheme: PlacementScheme, nodes: u64, rings: u64| {
        let square = |ring| {
            let names = (0..nodes).map(|node| format!("ring{ring}-{node}"));
            let shares = Placement::new(scheme, names).shares_ppb().unwrap();
            assert!(
                shares.iter().sum::<u64>().abs_diff(1_000_000_000) <= nodes,
                "shares should cover the ring"
            );
            let ppm = BalanceStats::from_loads(&shares).variation_ppm;
            ppm * ppm
        };
        ((0..rings).map(square).sum::<u64>() / rings).isqrt()
    };
    for (nodes, points, rings) in [(8, 1, 300), (8, 10, 300), (20, 5, 300), (5, 100, 100), (5, 160, 100)] {
        let scheme = match points {
            160 => PlacementScheme::new(Algorithm::Ketama),
            virtual_nodes => PlacementScheme { virtual_nodes, ..PlacementScheme::default() },
        };
        let expected_ppm = ((nodes - 1) * 1_000_000_000_000 / (nodes * u64::from(points) + 1)).isqrt();
        let ppm = measured_ppm(scheme, nodes, rings);
        assert!(
            ppm.abs_diff(expected_ppm) * 10 <= expected_ppm,
            "n={nodes} v={points}: {ppm}, law {expected_ppm}"
        );
    }
}

fn loads(placement: &Placement, keys: u32) -> Vec<u64> {
    let keys: Vec<String> = (0..keys).map(|key| key.to_string()).collect();
    let owners = placement.place(keys.iter().map(String::as_str));
    placement.loads(&owners)
}

fn consistent_schemes() -> [PlacementScheme; 7] {
    let ring = |virtual_nodes| PlacementScheme { virtual_nodes, ..PlacementScheme::default() };
    let [ketama, jump, rendezvous] =
        [Algorithm::Ketama, Algorithm::Jump, Algorithm::Rendezvous].map(PlacementScheme::new);
    [ring(1), ring(10), ring(37), ketama, jump, rendezvous, PlacementScheme::new(Algorithm::Unmixed)]
}

/// Returns 2 to 9 pseudo-random, unsorted node names.
fn node_set(seed: u64) -> Vec<String> {
    let count = 2 + seed % 8;
    (0..count).map(|node| format!("s{:x}", sha1_position(&format!("{seed}/{node}")) % 9973)).collect()
}

/// Checks that appending a node moves owners and three-replica sets only to that node, which also covers its
/// removal.
fn check_minimal_movement(scheme: PlacementScheme, nodes: &[String], keys: u64) -> Result<(), String> {
    let without = Placement::new(scheme, nodes.to_vec());
    let with = Placement::new(scheme, nodes.iter().cloned().chain(["newcomer".to_owned()]));
    let newcomer = nodes.len() as u32;
    for key in 0..keys {
        let at = scheme.position(&key.to_string(), key);
        if with.owner(at) != without.owner(at) && with.owner(at) != Some(newcomer) {
            return Err(format!("key {key} moves between old nodes"));
        }
        let (before, after) = (without.replicas(at, 3), with.replicas(at, 3));
        if after.iter().any(|&node| node != newcomer && !before.contains(&node)) {
            return Err(format!("a replica of key {key} moves between old nodes"));
        }
    }
    Ok(())
}

#[test]
fn next_points_are_distinct_but_may_be_too_few() {
    let ring = Placement::new(PlacementScheme::new(Algorithm::Ring), ["n1", "n2", "n3"]);
    let count = |position: u64| ring.next_points(position, 2).len();
    let counts: Vec<usize> = (0..64).map(|step| count(step << 58)).collect();
    assert!(counts.contains(&1) && counts.contains(&2), "{counts:?}");
    for step in 0..64_u64 {
        assert_eq!(ring.next_points(step << 58, 1), ring.replicas(step << 58, 1));
    }
    let modulo = Placement::new(PlacementScheme::new(Algorithm::ModN), ["n1", "n2", "n3"]);
    assert_eq!(modulo.next_points(4, 2), modulo.replicas(4, 2));
    assert_eq!(
        Placement::new(PlacementScheme::new(Algorithm::Ring), [""; 0]).next_points(0, 2),
        Vec::<u32>::new()
    );
}

/// Returns the server numbers that own `user:0`, `user:37`, `user:74` and so on.
fn proxy_owners(algorithm: Algorithm, proxy: Proxy, servers: &[&str]) -> String {
    let scheme = PlacementScheme { proxy, virtual_nodes: 16, ..PlacementScheme::new(algorithm) };
    let placement = Placement::new(scheme, servers.iter().copied());
    let owner = |key: u32| placement.owner(scheme.position(&format!("user:{}", key * 37), 0));
    let owners = (0..48).filter_map(owner);
    owners.map(|owner| servers[owner as usize].trim_start_matches('n')).collect()
}

/// The expected owners were recorded from HAProxy 2.6.12 with `balance hdr(k)` and self-identifying
/// servers.
#[test]
fn owners_match_haproxy() {
    let all = ["n1", "n2", "n3", "n4"];
    for (algorithm, proxy, servers, expected) in [
        (Algorithm::ByPosition, Proxy::Haproxy, &all[..], "421122114331331221413341432143341211144131131344"),
        (Algorithm::Ring, Proxy::Haproxy, &all[..], "421122114331331221413341432143341211144131131344"),
        (
            Algorithm::Unmixed,
            Proxy::HaproxySdbm,
            &all[..],
            "144111111111111111111111111122222222222222222222",
        ),
        (
            Algorithm::Unmixed,
            Proxy::HaproxyDjb2,
            &all[..],
            "333444444444444444444444444444444444444444444444",
        ),
        // With the first server removed, without and then with IDs.
        (
            Algorithm::ByPosition,
            Proxy::Haproxy,
            &all[1..],
            "432233222442442332324422443224422322233242242432",
        ),
        (Algorithm::Ring, Proxy::Haproxy, &all[1..], "423222444333334223433342432343343223244332332344"),
    ] {
        assert_eq!(proxy_owners(algorithm, proxy, servers), expected, "{algorithm:?} {proxy:?} {servers:?}");
    }
}

/// When Envoy 1.40.0 lost one of five hosts, 13% of the other hosts' keys moved, and their points rose from 205 to 256.
#[test]
fn fixed_total_moves_keys_between_remaining_nodes() {
    let keys: Vec<String> = (0..3000).map(|key| format!("user:{key}")).collect();
    let scheme = PlacementScheme::new(Algorithm::FixedTotal);
    let hosts = ["a", "b", "c", "d", "e"];
    let five = Placement::new(scheme, hosts);
    let before = five.place(keys.iter().map(String::as_str));
    for leaver in hosts {
        let four = Placement::new(scheme, hosts.into_iter().filter(|host| *host != leaver));
        assert_eq!((five.points().len(), four.points().len()), (5 * 205, 4 * 256));
        let moves = moved(&before, &four.place(keys.iter().map(String::as_str)));
        let needless = moves.iter().filter(|key| key.from != leaver).count();
        let others = before.values().filter(|owner| **owner != leaver).count();
        assert!((100..=160).contains(&(1000 * needless / others)), "{leaver}: {needless} of {others}");
    }
}
