//! A blocking client of the Chrome DevTools Protocol, which exchanges JSON messages over a WebSocket.
//!
//! The events of a page, its workers and its out-of-process frames arrive in a single ordered stream.

use std::collections::VecDeque;
use std::io::ErrorKind;
use std::net::TcpStream;
use std::time::Duration;

use serde_json::{Value, json};
use tungstenite::protocol::WebSocketConfig;
use tungstenite::{Error, WebSocket};

/// The silence after which Chromium is taken to hang. It is far longer than any call takes on a busy machine.
pub(super) const HANG_TIMEOUT: Duration = Duration::from_secs(300);

/// A notification from the browser.
pub(super) struct Event {
    pub(super) method: String,
    pub(super) params: Value,
}

/// A connection to one DevTools target.
pub(super) struct Connection {
    socket: WebSocket<TcpStream>,
    last_id: u64,
    /// Events that arrived while waiting for a response.
    events: VecDeque<Event>,
}

impl Connection {
    /// Connects to a target, such as `/devtools/page/..`, on a loopback port.
    pub(super) fn open(port: u16, path: &str) -> Self {
        let stream = TcpStream::connect(("127.0.0.1", port)).expect("Chromium should accept connections");
        stream.set_nodelay(true).unwrap();
        // A screenshot arrives as one frame, which may exceed the default limit.
        let config = WebSocketConfig::default().max_frame_size(None).read_buffer_size(16 * 1024);
        let url = format!("ws://127.0.0.1:{port}{path}");
        let (socket, _) = tungstenite::client::client_with_config(&url, stream, Some(config))
            .unwrap_or_else(|error| panic!("{url}: {error}"));
        Self { socket, last_id: 0, events: VecDeque::new() }
    }

    /// Calls a method and returns its result. Panics on an error response.
    pub(super) fn call(&mut self, method: &str, params: Value) -> Value {
        self.try_call(method, params, None).unwrap_or_else(|error| panic!("{method}: {error}"))
    }

    /// Calls a method, in an attached worker or frame if `session` is given. Returns its result or error message.
    pub(super) fn try_call(
        &mut self,
        method: &str,
        params: Value,
        session: Option<&str>,
    ) -> Result<Value, String> {
        self.send(method, params, session);
        self.await_response(method, self.last_id, session)
    }

    /// Calls a method several times without waiting in between, and panics on an error response.
    pub(super) fn call_at_once(&mut self, method: &str, calls: impl IntoIterator<Item = Value>) {
        let first_id = self.last_id + 1;
        for params in calls {
            self.send(method, params, None);
        }
        for _ in first_id..=self.last_id {
            self.await_response(method, first_id, None).unwrap_or_else(|error| panic!("{method}: {error}"));
        }
    }

    /// Returns the next response to a call from `first_id` on, and queues the events before it. Returns an
    /// error if `session` ends first, because Chromium never answers the pending calls of a terminated worker or a
    /// removed frame.
    fn await_response(
        &mut self,
        method: &str,
        first_id: u64,
        session: Option<&str>,
    ) -> Result<Value, String> {
        loop {
            let mut message = self
                .receive(HANG_TIMEOUT)
                .unwrap_or_else(|| panic!("{method}: no response within {HANG_TIMEOUT:?}"));
            if message["id"].as_u64().is_some_and(|id| id >= first_id) {
                return match message["error"]["message"].as_str() {
                    Some(error) => Err(error.to_owned()),
                    None => Ok(message["result"].take()),
                };
            }
            let is_detached = message["method"] == "Target.detachedFromTarget"
                && session.is_some_and(|session| message["params"]["sessionId"] == session);
            self.events.extend(into_event(message));
            if is_detached {
                return Err("the session has ended".to_owned());
            }
        }
    }

    /// Returns the next event, waiting up to `timeout` if none is queued.
    pub(super) fn next_event(&mut self, timeout: Duration) -> Option<Event> {
        self.events.pop_front().or_else(|| into_event(self.receive(timeout)?))
    }

    /// Returns the next queued event without reading from the socket.
    pub(super) fn pop_queued_event(&mut self) -> Option<Event> {
        self.events.pop_front()
    }

    /// Calls a method without waiting for its response.
    pub(super) fn send(&mut self, method: &str, params: Value, session: Option<&str>) {
        self.last_id += 1;
        let mut message = json!({ "id": self.last_id, "method": method });
        message["params"] = params;
        if let Some(session) = session {
            message["sessionId"] = session.into();
        }
        self.socket.send(message.to_string().into()).unwrap_or_else(|error| panic!("{method}: {error}"));
    }

    /// Returns the next message, or `None` after `timeout` of silence.
    fn receive(&mut self, timeout: Duration) -> Option<Value> {
        self.socket.get_ref().set_read_timeout(Some(timeout)).unwrap();
        loop {
            match self.socket.read() {
                Ok(message) => {
                    return Some(
                        serde_json::from_slice(&message.into_data()).expect("DevTools should send JSON"),
                    );
                }
                Err(Error::Io(error))
                    if matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::TimedOut) =>
                {
                    return None;
                }
                // A read with a timeout is not restarted after a signal.
                Err(Error::Io(error)) if error.kind() == ErrorKind::Interrupted => {}
                Err(error) => panic!("the DevTools connection failed: {error}"),
            }
        }
    }
}

/// Returns `None` for a response.
fn into_event(mut message: Value) -> Option<Event> {
    Some(Event { method: message["method"].as_str()?.to_owned(), params: message["params"].take() })
}
