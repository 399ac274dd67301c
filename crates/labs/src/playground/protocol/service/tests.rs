//! Tests the services' replies under chosen random draws.

use serde_json::json;

use super::store::MAX_BYTES;
use super::*;

/// Sends a request from a server. Every random choice is `draw`, or the largest possible if that is less.
fn ask(service: &mut Service, server: u16, draw: u32, body: &Value) -> Value {
    let request = StoreRequest::parse(body).unwrap();
    service.execute(NodeId::server(server), &request, &mut |count| draw.min(count - 1)).0
}

fn write(value: impl Serialize) -> Value {
    json!({"type": "write", "key": "x", "value": value})
}

fn cas(from: u64, to: u64) -> Value {
    json!({"type": "cas", "key": "x", "from": from, "to": to})
}

fn read() -> Value {
    json!({"type": "read", "key": "x"})
}

#[test]
fn keys_and_values_are_any_json() {
    for kind in ServiceKind::ALL {
        let mut service = Service::new(kind);
        let mut ask = |body| ask(&mut service, 1, 0, &body);
        assert_eq!(ask(read())["code"], 20);
        assert_eq!(ask(cas(1, 2))["code"], 20);
        let (one, same) = (json!([{"a": 1.5, "b": null}]), json!([{"b": null, "a": 1.5}]));
        let create = json!({"type": "cas", "key": one, "from": 0, "to": one, "create_if_not_exists": true});
        assert_eq!(ask(create.clone())["type"], "cas_ok");
        assert_eq!(ask(create)["code"], 22);
        assert_eq!(ask(json!({"type": "cas", "key": same, "from": same, "to": null}))["type"], "cas_ok");
        assert_eq!(ask(json!({"type": "read", "key": one})), json!({"type": "read_ok", "value": null}));
        assert_eq!(ask(json!({"type": "write", "key": 1, "value": 1}))["type"], "write_ok");
        assert_eq!(ask(json!({"type": "read", "key": "1"}))["code"], 20);
    }
}

#[test]
fn sequential_reads_are_stale_until_the_server_changes_something() {
    let service = &mut Service::new(ServiceKind::Sequential);
    for value in 1..=3 {
        ask(service, 1, 9, &write(value));
    }
    assert_eq!(ask(service, 1, 9, &read())["value"], 3);
    assert_eq!(ask(service, 2, 9, &read())["code"], 20);
    assert_eq!(ask(service, 2, 2, &read())["value"], 1);
    // Requests that change nothing run in the old version.
    assert_eq!(ask(service, 2, 9, &cas(3, 4))["code"], 22);
    assert_eq!(ask(service, 2, 9, &cas(1, 1))["type"], "cas_ok");
    assert_eq!(ask(service, 2, 9, &write(1))["type"], "write_ok");
    assert_eq!(ask(service, 2, 9, &read())["value"], 1);
    assert_eq!(ask(service, 2, 9, &cas(1, 5))["code"], 22);
    assert_eq!(ask(service, 2, 9, &read())["value"], 3);
}

#[test]
fn a_server_that_is_far_behind_never_goes_back() {
    let service = &mut Service::new(ServiceKind::Sequential);
    for value in 1..=100 {
        ask(service, 1, 0, &write(value));
    }
    assert_eq!(service.stores.len(), VERSIONS);
    assert_eq!(ask(service, 2, 34, &read())["value"], 98);
    assert_eq!(ask(service, 2, 20, &read())["value"], 98);
}

#[test]
fn replicas_diverge_and_the_last_write_wins() {
    let service = &mut Service::new(ServiceKind::LastWriteWins);
    for (replica, value) in [(0, 1), (0, 2), (1, 3)] {
        ask(service, 1, replica, &write(value));
    }
    assert_eq!(ask(service, 1, 1, &read())["value"], 3);
    let (request, mut draws) = (StoreRequest::parse(&read()).unwrap(), [0, 1, 1].into_iter());
    assert_eq!(service.execute(NodeId::server(1), &request, &mut |_| draws.next().unwrap()).0["value"], 2);
}

#[test]
fn a_full_service_refuses_to_grow() {
    let service = &mut Service::new(ServiceKind::Linearizable);
    let half = "a".repeat(MAX_BYTES as usize / 2);
    let other = json!({"type": "write", "key": "y", "value": half});
    assert_eq!(ask(service, 1, 0, &write(&half))["type"], "write_ok");
    assert_eq!(ask(service, 1, 0, &other)["code"], 11);
    ask(service, 1, 0, &write(0));
    assert_eq!(ask(service, 1, 0, &other)["type"], "write_ok");
}
