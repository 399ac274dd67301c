//! Tests what each service replies to scripted requests.

use faultscope_conformance::open_link;
use lab_playground::LAB;
use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::*;

/// Runs `first` on n1, and a second later `others` on every other server. Returns each server's results: the value
/// read, `ok`, or an error such as `e20`.
fn results(service: &str, servers: u16, first: &str, others: &str) -> Vec<Vec<Value>> {
    let source = format!(
        "let resolve;
        export function init(node) {{ node.state = []; node.setTimer('start', node.id === 'n1' ? 1 : 1000); }}
        export function onMessage(node, {{ body }}) {{
          node.state.push(body.code ? 'e' + body.code : 'value' in body ? body.value : 'ok');
          resolve();
        }}
        export async function onTimer(node) {{
          const ask = (type, fields) => new Promise((done) => {{
            resolve = done;
            node.send('{service}', {{ type, key: 'x', msg_id: 1, ...fields }});
          }});
          if (node.id === 'n1') {{ {first} }} else {{ {others} }}
        }}"
    );
    let latency_us = if servers == 1 { "400000-500000" } else { "1000-2000" };
    let link = format!("{};servers={servers};clients=0;latency_us={latency_us}", spec("g-counter", &source));
    let mut session = open_link(&LAB, &link).expect("the run should open");
    session.advance(100_000_000, 10_000);
    let states = session.world().servers().map(|node| session.variant().state(node));
    states.map(|state| state["state"].as_array().unwrap_or_else(|| panic!("{state:?}")).clone()).collect()
}

#[test]
fn keys_and_values_are_any_json() {
    let script = "
        const one = [{ a: 1.5, b: null }], same = [{ b: null, a: 1.5 }];
        await ask('read');
        await ask('cas', { from: 1, to: 2 });
        for (const _ of [1, 2]) await ask('cas', { key: one, from: 0, to: one, create_if_not_exists: true });
        await ask('cas', { key: same, from: same, to: null });
        await ask('read', { key: one });
        await ask('write', { key: 1, value: 1 });
        await ask('read', { key: '1' });
        await ask('delete');";
    for service in ["seq-kv", "lin-kv"] {
        let expected = json!([["e20", "e20", "ok", "e22", "ok", null, "ok", "e20"]]);
        assert_eq!(json!(results(service, 1, script, "")), expected, "{service}");
    }
}

#[test]
fn sequential_reads_are_stale_but_never_go_back_and_are_fresh_after_a_change() {
    let writes = "for (let value = 1; value <= 50; value++) await ask('write', { value });";
    let reads = "for (const _ of [1, 2, 3]) await ask('read');
        await ask('write', { key: node.id, value: 0 });
        await ask('read');";
    for (service, is_stale) in [("seq-kv", true), ("lin-kv", false)] {
        let readers = &results(service, 6, writes, reads)[1..];
        for results in readers {
            let values: Vec<u64> = results.iter().filter_map(Value::as_u64).collect();
            assert!(values.is_sorted() && values[0] > 50 - 32 && values[3] == 50, "{values:?}");
        }
        assert_eq!(readers.iter().any(|results| results[0] != 50), is_stale, "{service}");
    }
}

#[test]
fn a_cas_that_changes_nothing_may_use_an_old_version() {
    let writes = "for (const value of [1, 2]) await ask('write', { value });";
    let results = results("seq-kv", 9, writes, "await ask('cas', { from: 1, to: 1 });");
    let outcomes = BTreeSet::from_iter(results[1..].iter().filter_map(|results| results[0].as_str()));
    assert_eq!(outcomes, ["e20", "e22", "ok"].into());
}

#[test]
fn replicas_miss_a_servers_own_write_and_then_converge() {
    let script = "for (let key = 0; key < 12; key++) { await ask('write', { key, value: 7 }); await ask('read', { key }); }
        for (let n = 0; n < 10; n++) await ask('read', { key: 0 });";
    let results = &results("lww-kv", 1, script, "")[0];
    assert!(results[..24].contains(&json!("e20")), "{results:?}");
    assert_eq!(results[24..], [7; 10]);
}

#[test]
fn a_full_service_refuses_to_grow() {
    // The interpreter takes seconds to send 4 MiB.
    if by_tier(true, false) {
        return;
    }
    let script = "const value = 'a'.repeat(100000);
        for (let key = 0; key < 42; key++) await ask('write', { key, value });
        await ask('write', { key: 0, value: 0 });
        await ask('write', { value });";
    assert_eq!(results("lin-kv", 1, script, "")[0][40..], ["ok", "e11", "ok", "ok"]);
}
