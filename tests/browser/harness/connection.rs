//! A minimal Chrome DevTools Protocol client.
//!
//! JSON over one WebSocket on one thread is all that the tests need, and it avoids compiling generated
//! bindings.

use std::collections::VecDeque;
use std::io::ErrorKind;
use std::net::TcpStream;
use std::time::{Duration, Instant};

use serde_json::{Value, json};
use tungstenite::{Error, Message, WebSocket};

/// Generous enough for a heavily loaded machine.
const CALL_TIMEOUT: Duration = Duration::from_secs(60);

/// Socket read timeout, after which the caller rechecks its deadline.
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// A DevTools notification.
#[derive(Debug)]
pub(crate) struct Event {
    /// Domain and name, such as `Runtime.exceptionThrown`.
    pub(crate) method: String,
    pub(crate) params: Value,
}

/// A wall-clock deadline.
#[derive(Clone, Copy)]
pub(crate) struct Deadline(Instant);

impl Deadline {
    #[expect(clippy::disallowed_methods, reason = "browser timeouts use wall-clock time")]
    pub(crate) fn after(timeout: Duration) -> Self {
        Self(Instant::now() + timeout)
    }

    #[expect(clippy::disallowed_methods, reason = "browser timeouts use wall-clock time")]
    pub(crate) fn has_expired(self) -> bool {
        Instant::now() >= self.0
    }
}

/// A WebSocket connection to one DevTools target.
pub(crate) struct Connection {
    socket: WebSocket<TcpStream>,
    last_id: u64,
    events: VecDeque<Event>,
}

impl Connection {
    /// Connects to a URL such as `ws://127.0.0.1:41231/devtools/page/..`.
    pub(crate) fn open(url: &str) -> Self {
        let host = url.trim_start_matches("ws://").split('/').next().unwrap_or_default();
        let stream = TcpStream::connect(host).unwrap_or_else(|error| panic!("{url}: {error}"));
        // Nagle's algorithm would only add latency on loopback.
        stream.set_nodelay(true).unwrap_or_else(|error| panic!("{url}: {error}"));
        let (socket, _) = tungstenite::client(url, stream).unwrap_or_else(|error| panic!("{url}: {error}"));
        socket
            .get_ref()
            .set_read_timeout(Some(POLL_INTERVAL))
            .unwrap_or_else(|error| panic!("{url}: {error}"));
        Self { socket, last_id: 0, events: VecDeque::new() }
    }

    /// Calls a method and returns its result. Panics on an error response.
    pub(crate) fn call(&mut self, method: &str, params: Value) -> Value {
        self.try_call(method, params, None).unwrap_or_else(|error| panic!("{method}: {error}"))
    }

    /// Calls a method, in an attached worker or frame if `session` is given. Returns the browser's result or
    /// error object.
    pub(crate) fn try_call(
        &mut self,
        method: &str,
        params: Value,
        session: Option<&str>,
    ) -> Result<Value, Value> {
        self.last_id += 1;
        let id = self.last_id;
        let mut call = json!({ "id": id, "method": method, "params": params });
        if let Some(session) = session {
            call["sessionId"] = session.into();
        }
        self.socket.send(Message::text(call.to_string())).unwrap_or_else(|error| panic!("{method}: {error}"));
        let deadline = Deadline::after(CALL_TIMEOUT);
        loop {
            match self.read_message() {
                Some(mut response) if response["id"] == id => {
                    return match response.get_mut("error") {
                        Some(error) => Err(error.take()),
                        None => Ok(response["result"].take()),
                    };
                }
                Some(event) => self.queue_event(event),
                None => assert!(!deadline.has_expired(), "{method}: no response within {CALL_TIMEOUT:?}"),
            }
        }
    }

    /// Returns the next event, waiting up to `POLL_INTERVAL` if none is queued.
    pub(crate) fn next_event(&mut self) -> Option<Event> {
        if self.events.is_empty()
            && let Some(message) = self.read_message()
        {
            self.queue_event(message);
        }
        self.events.pop_front()
    }

    /// Returns the next queued event without reading from the socket.
    pub(crate) fn pop_queued_event(&mut self) -> Option<Event> {
        self.events.pop_front()
    }

    fn queue_event(&mut self, mut message: Value) {
        if let Some(method) = message["method"].as_str().map(str::to_owned) {
            self.events.push_back(Event { method, params: message["params"].take() });
        }
    }

    /// Reads one message, or returns `None` after `POLL_INTERVAL`.
    fn read_message(&mut self) -> Option<Value> {
        match self.socket.read() {
            Ok(Message::Text(text)) => Some(
                serde_json::from_str(&text)
                    .unwrap_or_else(|error| panic!("invalid JSON from the browser: {error}")),
            ),
            Ok(_) => None,
            Err(Error::Io(error)) if matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::TimedOut) => {
                None
            }
            Err(error) => panic!("DevTools connection lost: {error}"),
        }
    }
}
