//! The replicated state machine: znodes, sessions and the effect of each log entry. It uses no clock or
//! network.

use std::fmt;

use faultscope_core::collections::PersistentMap;
use faultscope_core::{NodeId, Shaped};
use serde::Serialize;

/// A log position, ordered by epoch and then by counter.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, faultscope_core::SerializeDisplay,
)]
pub struct Zxid {
    /// The epoch of the proposing leader.
    pub epoch: u32,
    /// The index within the epoch. 0 is the empty entry that starts it.
    pub counter: u32,
}

impl Zxid {
    /// Packs the zxid into an order-preserving integer, usable as a fencing token.
    pub const fn token(self) -> u64 {
        (self.epoch as u64) << 32 | self.counter as u64
    }

    /// Returns the next zxid in the same epoch.
    pub const fn next(self) -> Self {
        Self { epoch: self.epoch, counter: self.counter.saturating_add(1) }
    }
}

impl fmt::Display for Zxid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.epoch, self.counter)
    }
}

/// A session ID, which is the zxid of the entry that opened the session.
pub type SessionId = Zxid;

/// An operation that a client requests on the znode tree or its session.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "snake_case")]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum ClientOperation {
    /// Creates a znode.
    Create {
        /// The path, such as `/lock/n_`. Its parent must exist.
        path: String,
        /// The initial contents.
        data: String,
        /// Whether the znode is deleted when the session ends.
        ephemeral: bool,
        /// Whether to append the parent's next ten-digit sequence number to the path.
        sequential: bool,
    },
    /// Deletes a znode that has no children.
    Delete { path: String, guard: Precondition },
    /// Replaces a znode's contents.
    SetData { path: String, data: String, guard: Precondition },
    /// Checks whether a znode exists. A watch fires when it is created, updated or deleted.
    Exists {
        /// The znode to check.
        path: String,
        /// Whether to set a watch.
        watch: bool,
    },
    /// Reads a znode's contents. A watch fires when it is updated or deleted.
    GetData {
        /// The znode to read.
        path: String,
        /// Whether to set a watch.
        watch: bool,
    },
    /// Lists a znode's children. A watch fires when a child is created or deleted, or the znode itself is
    /// deleted.
    GetChildren {
        /// The parent znode.
        path: String,
        /// Whether to set a watch.
        watch: bool,
    },
    /// Closes the session.
    Close,
}

impl ClientOperation {
    /// Returns whether the operation modifies state and must be replicated.
    pub const fn is_write(&self) -> bool {
        matches!(self, Self::Create { .. } | Self::Delete { .. } | Self::SetData { .. } | Self::Close)
    }

    /// Returns the operation's name in the ZooKeeper API.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::Create { .. } => "create",
            Self::Delete { .. } => "delete",
            Self::SetData { .. } => "setData",
            Self::Exists { .. } => "exists",
            Self::GetData { .. } => "getData",
            Self::GetChildren { .. } => "getChildren",
            Self::Close => "close",
        }
    }

    /// Returns the target path, which is empty for [`ClientOperation::Close`].
    pub fn path(&self) -> &str {
        match self {
            Self::Create { path, .. }
            | Self::Delete { path, .. }
            | Self::SetData { path, .. }
            | Self::Exists { path, .. }
            | Self::GetData { path, .. }
            | Self::GetChildren { path, .. } => path,
            Self::Close => "",
        }
    }
}

/// The precondition of a delete or update.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "snake_case")]
pub enum Precondition {
    /// Always satisfied.
    Any,
    /// The znode must have this version.
    Version(u32),
    /// The znode must be ephemeral and owned by the requesting session.
    Owner,
}

/// The reason an operation failed. A failed operation changes no znode.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped, thiserror::Error)]
#[serde(rename_all = "snake_case")]
pub enum OpError {
    /// The znode, or the parent of one being created, does not exist.
    #[error("the znode does not exist")]
    NoNode,
    /// The znode already exists.
    #[error("the znode already exists")]
    NodeExists,
    /// The znode has children.
    #[error("the znode has children")]
    NotEmpty,
    /// The znode's version does not match.
    #[error("the version does not match")]
    BadVersion,
    /// The requesting session does not own the znode.
    #[error("the session does not own the znode")]
    NotOwner,
    /// The parent is ephemeral and cannot have children.
    #[error("an ephemeral znode cannot have children")]
    NoChildrenForEphemerals,
    /// The path does not start with `/`, ends with `/`, or has an empty segment.
    #[error("the path is invalid")]
    BadPath,
}

/// The znode metadata returned to clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
pub struct Stat {
    /// The creation zxid, which the owner can use as a fencing token.
    pub created: Zxid,
    /// Number of updates to the contents.
    pub version: u32,
    /// The owning session, if the znode is ephemeral.
    pub owner: Option<SessionId>,
}

/// The result of a [`ClientOperation`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "snake_case")]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum OpResult {
    /// The znode was created.
    Created {
        /// The full path, including any sequence number.
        path: String,
        /// The creation zxid.
        zxid: Zxid,
    },
    /// The znode was deleted or the session closed.
    Done,
    /// The contents were replaced.
    Set { version: u32 },
    /// The znode's metadata, or `None` if it does not exist.
    Exists(Option<Stat>),
    /// The result of reading a znode.
    Data {
        /// The znode's contents.
        data: String,
        /// The znode's metadata.
        stat: Stat,
    },
    /// The children's names, sorted.
    Children(Vec<String>),
    /// The operation failed.
    Refused(OpError),
}

/// The aspect of a znode that a watch observes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "snake_case")]
pub enum WatchKind {
    /// The znode's existence and contents.
    Node,
    /// The znode's list of children.
    Children,
}

/// An active one-shot watch.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
pub struct Watch {
    /// The watched path.
    pub path: String,
    /// Whether the watch observes the znode itself or its children.
    pub kind: WatchKind,
    /// Whether the znode existed when the watch was set.
    pub existed: bool,
    /// The zxid at which the watch was set. Only later changes trigger it.
    pub since: Zxid,
}

/// A change that triggers a watch.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "snake_case")]
pub enum WatchedChange {
    /// The znode was created.
    Created,
    /// The znode was deleted.
    Deleted,
    /// The znode's contents were updated.
    Data,
    /// A child was created or deleted.
    Children,
}

/// The notification for a fired watch.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
pub struct FiredWatch {
    /// Serial number of the request that set the watch.
    pub watch: u64,
    /// The watched path.
    pub path: String,
    /// The triggering change.
    pub change: WatchedChange,
}

/// An entry in the replicated log.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "snake_case")]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Entry {
    /// Opens a session, unless one with the same client and nonce is open.
    Open {
        /// The requesting client.
        client: NodeId,
        /// Identifies this session request across retries.
        nonce: u64,
    },
    /// Expires an idle session.
    Expire { session: SessionId },
    /// A client's write.
    Write {
        /// The requesting session.
        session: SessionId,
        /// The request's serial number, used for deduplication.
        serial: u64,
        /// The operation to apply.
        op: ClientOperation,
    },
}

/// A node in the replicated tree.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Shaped)]
pub struct Znode {
    /// The data stored in the znode.
    pub data: String,
    /// Number of updates to the contents.
    pub version: u32,
    /// The owning session, if the znode is ephemeral.
    pub owner: Option<SessionId>,
    /// The creation zxid.
    pub created: Zxid,
    /// The zxid of the last update to the contents.
    pub modified: Zxid,
    /// The zxid at which a child was last created or deleted.
    pub children_changed: Zxid,
    /// Sequence number of the next sequential child.
    pub next_child: u32,
}

/// The replicated state of a session.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
pub struct Session {
    /// The session's owner.
    pub client: NodeId,
    /// The nonce of the request that opened the session.
    pub nonce: u64,
    /// Serial number of the last applied write.
    pub serial: u64,
    /// The result of the last write, cached for retries.
    pub answer: Option<OpResult>,
}

/// The replicated state. Clones share unchanged data.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
pub struct State {
    /// The zxid of the last applied entry.
    pub zxid: Zxid,
    /// The znodes, by path.
    pub znodes: PersistentMap<String, Znode>,
    /// The open sessions.
    pub sessions: PersistentMap<SessionId, Session>,
}

impl Default for State {
    fn default() -> Self {
        let znodes = PersistentMap::from_iter([("/".to_owned(), Znode::default())]);
        Self { zxid: Zxid::default(), znodes, sessions: PersistentMap::new() }
    }
}

impl State {
    /// Creates the initial state with the given persistent znodes.
    pub fn with_roots(roots: &[&str]) -> Self {
        let mut state = Self::default();
        for root in roots {
            state.znodes.insert((*root).to_owned(), Znode::default());
        }
        state
    }

    /// Applies `entry` at `zxid` and returns the result if it is a client write.
    pub fn apply(&mut self, zxid: Zxid, entry: &Entry) -> Option<OpResult> {
        self.zxid = zxid;
        match entry {
            Entry::Open { client, nonce } => {
                self.open_session(*client, *nonce);
                None
            }
            Entry::Expire { session } => {
                self.close_session(*session);
                None
            }
            Entry::Write { session, serial, op } => self.write(*session, *serial, op),
        }
    }

    /// Returns the open session with this client and nonce, if any.
    pub fn find_session(&self, client: NodeId, nonce: u64) -> Option<SessionId> {
        let is_match = |session: &Session| session.client == client && session.nonce == nonce;
        self.sessions.iter().find(|(_, session)| is_match(session)).map(|(id, _)| *id)
    }

    /// Evaluates a read. Write operations are rejected.
    pub fn read(&self, op: &ClientOperation) -> OpResult {
        let found = self.znodes.get(op.path());
        match (op, found) {
            (ClientOperation::Exists { .. }, found) => OpResult::Exists(found.map(Znode::stat)),
            (ClientOperation::GetData { .. }, Some(znode)) => {
                OpResult::Data { data: znode.data.clone(), stat: znode.stat() }
            }
            (ClientOperation::GetChildren { path, .. }, Some(_)) => OpResult::Children(self.children(path)),
            (_, None) => OpResult::Refused(OpError::NoNode),
            (_, Some(_)) => OpResult::Refused(OpError::BadPath),
        }
    }

    /// Returns the watch that `op` sets, if any. Only [`ClientOperation::Exists`] can watch a missing znode.
    pub fn watch_for(&self, op: &ClientOperation) -> Option<Watch> {
        let (kind, path) = match op {
            ClientOperation::Exists { path, watch: true }
            | ClientOperation::GetData { path, watch: true } => (WatchKind::Node, path),
            ClientOperation::GetChildren { path, watch: true } => (WatchKind::Children, path),
            _ => return None,
        };
        let existed = self.znodes.contains_key(path);
        let may_watch = existed || matches!(op, ClientOperation::Exists { .. });
        may_watch.then(|| Watch { path: path.clone(), kind, existed, since: self.zxid })
    }

    /// Returns the change that triggers `watch` in this state, if any.
    pub fn change_for(&self, watch: &Watch) -> Option<WatchedChange> {
        match (self.znodes.get(&watch.path), watch.kind) {
            (None, _) => watch.existed.then_some(WatchedChange::Deleted),
            (Some(_), _) if !watch.existed => Some(WatchedChange::Created),
            (Some(znode), _) if znode.created > watch.since => Some(WatchedChange::Deleted),
            (Some(znode), WatchKind::Node) => (znode.modified > watch.since).then_some(WatchedChange::Data),
            (Some(znode), WatchKind::Children) => {
                (znode.children_changed > watch.since).then_some(WatchedChange::Children)
            }
        }
    }

    /// Returns the sorted names of the children of `path`.
    pub fn children(&self, path: &str) -> Vec<String> {
        let prefix = if path == "/" { "/".to_owned() } else { format!("{path}/") };
        let descendants = self.znodes.range(prefix.clone()..).map(|(path, _)| path);
        let descendants = descendants.take_while(|path| path.starts_with(&prefix));
        let names = descendants.map(|path| &path[prefix.len()..]);
        names.filter(|name| !name.is_empty() && !name.contains('/')).map(str::to_owned).collect()
    }

    fn open_session(&mut self, client: NodeId, nonce: u64) {
        if self.find_session(client, nonce).is_none() {
            self.sessions.insert(self.zxid, Session { client, nonce, serial: 0, answer: None });
        }
    }

    /// Removes a session and its ephemeral znodes.
    fn close_session(&mut self, session: SessionId) {
        if self.sessions.remove(&session).is_some() {
            let is_owned = |znode: &Znode| znode.owner == Some(session);
            let paths = self.znodes.iter().filter(|(_, znode)| is_owned(znode));
            let paths: Vec<String> = paths.map(|(path, _)| path.clone()).collect();
            paths.iter().for_each(|path| self.remove(path));
        }
    }

    fn write(&mut self, session: SessionId, serial: u64, op: &ClientOperation) -> Option<OpResult> {
        let stored = self.sessions.get(&session)?;
        if serial <= stored.serial {
            return stored.answer.clone().filter(|_| serial == stored.serial);
        }
        let answer = match op {
            ClientOperation::Create { path, data, ephemeral, sequential } => {
                self.create(path, data, ephemeral.then_some(session), *sequential)
            }
            ClientOperation::Delete { path, guard } => self.delete(path, *guard, session),
            ClientOperation::SetData { path, data, guard } => self.set_data(path, data, *guard, session),
            ClientOperation::Close => {
                self.close_session(session);
                Ok(OpResult::Done)
            }
            ClientOperation::Exists { .. }
            | ClientOperation::GetData { .. }
            | ClientOperation::GetChildren { .. } => Ok(self.read(op)),
        };
        let answer = answer.unwrap_or_else(OpResult::Refused);
        if let Some(stored) = self.sessions.get_mut(&session) {
            stored.serial = serial;
            stored.answer = Some(answer.clone());
        }
        Some(answer)
    }

    fn create(
        &mut self,
        path: &str,
        data: &str,
        owner: Option<SessionId>,
        is_sequential: bool,
    ) -> Result<OpResult, OpError> {
        let zxid = self.zxid;
        let parent = self.znodes.get(parent_path(path)?).ok_or(OpError::NoNode)?;
        if parent.owner.is_some() {
            return Err(OpError::NoChildrenForEphemerals);
        }
        let path = if is_sequential { format!("{path}{:010}", parent.next_child) } else { path.to_owned() };
        if self.znodes.contains_key(&path) {
            return Err(OpError::NodeExists);
        }
        if let Some(parent) = self.znodes.get_mut(parent_path(&path)?) {
            parent.next_child += u32::from(is_sequential);
            parent.children_changed = zxid;
        }
        let fresh = Znode { data: data.to_owned(), owner, created: zxid, ..Znode::default() };
        let znode = Znode { modified: zxid, children_changed: zxid, ..fresh };
        self.znodes.insert(path.clone(), znode);
        Ok(OpResult::Created { path, zxid })
    }

    fn delete(&mut self, path: &str, guard: Precondition, session: SessionId) -> Result<OpResult, OpError> {
        self.check_guard(path, guard, session)?;
        if !self.children(path).is_empty() {
            return Err(OpError::NotEmpty);
        }
        parent_path(path)?;
        self.remove(path);
        Ok(OpResult::Done)
    }

    fn remove(&mut self, path: &str) {
        self.znodes.remove(path);
        let zxid = self.zxid;
        if let Some(parent) = parent_path(path).ok().and_then(|parent| self.znodes.get_mut(parent)) {
            parent.children_changed = zxid;
        }
    }

    fn set_data(
        &mut self,
        path: &str,
        data: &str,
        guard: Precondition,
        session: SessionId,
    ) -> Result<OpResult, OpError> {
        self.check_guard(path, guard, session)?;
        let zxid = self.zxid;
        let znode = self.znodes.get_mut(path).ok_or(OpError::NoNode)?;
        data.clone_into(&mut znode.data);
        znode.version = znode.version.saturating_add(1);
        znode.modified = zxid;
        Ok(OpResult::Set { version: znode.version })
    }

    fn check_guard(&self, path: &str, guard: Precondition, session: SessionId) -> Result<(), OpError> {
        let znode = self.znodes.get(path).ok_or(OpError::NoNode)?;
        match guard {
            Precondition::Version(version) if version != znode.version => Err(OpError::BadVersion),
            Precondition::Owner if znode.owner != Some(session) => Err(OpError::NotOwner),
            Precondition::Any | Precondition::Version(_) | Precondition::Owner => Ok(()),
        }
    }
}

impl Znode {
    fn stat(&self) -> Stat {
        Stat { created: self.created, version: self.version, owner: self.owner }
    }
}

/// Validates `path` and returns its parent.
fn parent_path(path: &str) -> Result<&str, OpError> {
    let is_valid = path.starts_with('/') && path.len() > 1 && !path.ends_with('/') && !path.contains("//");
    let last_slash = path.rfind('/').filter(|_| is_valid).ok_or(OpError::BadPath)?;
    Ok(if last_slash == 0 { "/" } else { &path[..last_slash] })
}
