//! A blocking wrapper around chromiumoxide's DevTools connection.
//!
//! The harness uses the connection rather than `chromiumoxide::Page` because it needs the events of a page,
//! its workers and its out-of-process frames in a single ordered stream.

use std::collections::VecDeque;
use std::time::Duration;

pub(super) use chromiumoxide::types::CdpJsonEventMessage as Event;
use chromiumoxide::types::{Error, Message};
use futures::StreamExt;
use serde_json::{Value, json};
use tokio::runtime::{Builder, Runtime};
use tokio::time::{Instant, timeout_at};

/// The time allowed for a DevTools call, generous enough for a heavily loaded machine.
const CALL_TIMEOUT: Duration = Duration::from_secs(60);

/// Returns a runtime that runs on the calling thread.
pub(super) fn new_runtime() -> Runtime {
    Builder::new_current_thread().enable_all().build().unwrap()
}

/// A connection to one DevTools target.
pub(super) struct Connection {
    inner: chromiumoxide::Connection<Event>,
    runtime: Runtime,
    /// Events that arrived while waiting for a response.
    events: VecDeque<Event>,
}

impl Connection {
    /// Connects to a URL such as `ws://127.0.0.1:41231/devtools/page/..`.
    pub(super) fn open(url: &str) -> Self {
        let runtime = new_runtime();
        let inner = runtime.block_on(chromiumoxide::Connection::connect(url));
        Self {
            inner: inner.unwrap_or_else(|error| panic!("{url}: {error}")),
            runtime,
            events: VecDeque::new(),
        }
    }

    /// Calls a method and returns its result. Panics on an error response.
    pub(super) fn call(&mut self, method: &str, params: Value) -> Value {
        self.try_call(method, params, None).unwrap_or_else(|error| panic!("{method}: {error}"))
    }

    /// Calls a method, in an attached worker or frame if `session` is given.
    pub(super) fn try_call(
        &mut self,
        method: &str,
        params: Value,
        session: Option<&str>,
    ) -> Result<Value, Error> {
        let session = session.map(|session| session.to_owned().into());
        let id = self.inner.submit_command(method.to_owned().into(), session, params).unwrap();
        let deadline = Instant::now() + CALL_TIMEOUT;
        loop {
            match self
                .receive(deadline)
                .unwrap_or_else(|| panic!("{method}: no response within {CALL_TIMEOUT:?}"))
            {
                Message::Event(event) => self.events.push_back(event),
                Message::Response(response) if response.id == id => {
                    return response.error.map_or(Ok(response.result.unwrap_or_default()), Err);
                }
                // A late response to a call that timed out.
                Message::Response(_) => {}
            }
        }
    }

    /// Returns the next event, waiting up to `timeout` if none is queued.
    pub(super) fn next_event(&mut self, timeout: Duration) -> Option<Event> {
        self.events.pop_front().or_else(|| match self.receive(Instant::now() + timeout)? {
            Message::Event(event) => Some(event),
            Message::Response(_) => None,
        })
    }

    /// Returns the next queued event without reading from the socket.
    pub(super) fn pop_queued_event(&mut self) -> Option<Event> {
        self.events.pop_front()
    }

    /// Asks the browser to exit, and waits until it responds or disconnects.
    pub(super) fn close_browser(mut self) {
        self.inner.submit_command("Browser.close".into(), None, json!({})).unwrap();
        self.runtime.block_on(self.inner.next());
    }

    fn receive(&mut self, deadline: Instant) -> Option<Message> {
        let message = self.runtime.block_on(async { timeout_at(deadline, self.inner.next()).await }).ok()?;
        let message = message.expect("the DevTools connection should stay open");
        Some(message.unwrap_or_else(|error| panic!("DevTools connection failed: {error}")))
    }
}
