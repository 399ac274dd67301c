//! The client, which assigns transaction IDs and retries BEGIN until it learns the outcome or runs out of
//! attempts.

use faultscope_core::collections::{VecMap, VecSet};
use faultscope_core::{Input, NodeId};
use serde::Serialize;

use super::message::{
    Command, Decision, Message, Reply, Timer, TransactionId, TransferPart, TransferRejectReason,
};
use super::note::Note;
use super::stable_storage::{ClientDisk, Stable};
use super::{BeginRecipient, NodeEffects, coordinator_id, participant_ids};

/// Serial numbers reserved per disk write. A crash skips at most this many.
const SERIALS_PER_WRITE: u32 = 100;

/// The state of a client.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Client {
    /// Persistent state, including writes that are not yet durable.
    pub disk: ClientDisk,
    /// Serial number of the next transaction.
    pub next_serial: u32,
    /// Outstanding transfers, by serial number.
    pub open: VecMap<u32, OpenTransfer>,
}

/// A transfer whose outcome the client does not know yet.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct OpenTransfer {
    /// The command to reply to.
    pub op: u64,
    /// The ID assigned to the transfer.
    pub transaction: TransactionId,
    /// The only coordinator incarnation allowed to begin the transfer, fixed when BEGIN is first sent.
    pub incarnation: u32,
    /// The debits and credits to apply.
    pub parts: Vec<TransferPart>,
    /// Number of BEGINs sent so far.
    pub attempts: u32,
}

impl Client {
    pub(super) fn boot(mut disk: ClientDisk, fx: &mut NodeEffects<'_>) -> Self {
        let next_serial = disk.serials_reserved.saturating_add(1);
        disk.coordinator_incarnation = disk.coordinator_incarnation.max(1);
        let mut client = Self { disk, next_serial, open: VecMap::new() };
        client.reserve_serials(fx);
        client
    }

    pub(super) fn handle(&mut self, input: Input<super::Commit>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { body: Message::Outcome { transaction, decision, incarnation }, .. } => {
                self.on_outcome(transaction, decision, incarnation, fx);
            }
            Input::Message { .. } => {}
            Input::Timer(Timer::Begin(transaction)) => self.on_begin_timeout(transaction, fx),
            Input::Timer(_) => {}
            Input::Command { op, body: Command::Transfer { parts } } => self.on_transfer(op, parts, fx),
            Input::Command { op, .. } => fx.reply(op, Reply::WrongRole),
        }
    }

    fn on_transfer(&mut self, op: u64, parts: Vec<TransferPart>, fx: &mut NodeEffects<'_>) {
        if let Err(error) = validate_parts(&parts, participant_ids(fx.node_config())) {
            return fx.reply(op, Reply::Malformed(error));
        }
        let Some(transaction) = self.allocate_id(fx) else {
            return fx.reply(op, Reply::Malformed(TransferRejectReason::NoSerialLeft));
        };
        let incarnation = self.disk.coordinator_incarnation;
        let open = OpenTransfer { op, transaction, incarnation, parts, attempts: 0 };
        self.open.insert(transaction.serial, open);
        self.send_begin(transaction, fx);
    }

    fn on_outcome(
        &mut self,
        transaction: TransactionId,
        decision: Decision,
        incarnation: u32,
        fx: &mut NodeEffects<'_>,
    ) {
        if incarnation > self.disk.coordinator_incarnation {
            self.disk.coordinator_incarnation = incarnation;
            fx.persist_lazily(Stable::Client(self.disk.clone()));
        }
        let reply = match decision {
            Decision::Commit => Reply::Committed { transaction },
            Decision::Abort => Reply::Aborted { transaction },
        };
        self.close(transaction, reply, fx);
    }

    fn on_begin_timeout(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let attempts = self.open.get(&transaction.serial).map_or(0, |open| open.attempts);
        if attempts < fx.params().begin_attempts {
            self.send_begin(transaction, fx);
        } else {
            fx.note(Note::GaveUp { transaction });
            self.close(transaction, Reply::Unknown { transaction }, fx);
        }
    }

    fn send_begin(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let open_from = self.open.keys().next().copied().unwrap_or(self.next_serial);
        let Some(open) = self.open.get_mut(&transaction.serial) else { return };
        open.attempts = open.attempts.saturating_add(1);
        let (incarnation, parts) = (open.incarnation, open.parts.clone());
        let target = match fx.params().begins_at {
            BeginRecipient::Coordinator => coordinator_id(fx.node_config()),
            BeginRecipient::Participant => parts.first().map(|part| part.participant),
        };
        let Some(target) = target else { return };
        fx.send(target, Message::Begin { transaction, incarnation, open_from, parts });
        fx.set_timer(Timer::Begin(transaction), fx.params().begin_retry_us);
    }

    /// Replies to the transfer's command. Later calls for the same transaction do nothing.
    fn close(&mut self, transaction: TransactionId, reply: Reply, fx: &mut NodeEffects<'_>) {
        if transaction.client != fx.id() {
            return;
        }
        if let Some(open) = self.open.remove(&transaction.serial) {
            fx.cancel_timer(Timer::Begin(transaction));
            fx.reply(open.op, reply);
        }
    }

    fn allocate_id(&mut self, fx: &mut NodeEffects<'_>) -> Option<TransactionId> {
        let serial = self.next_serial;
        self.next_serial = serial.checked_add(1)?;
        if serial > self.disk.serials_reserved {
            self.reserve_serials(fx);
        }
        Some(TransactionId { client: fx.id(), serial })
    }

    /// Reserves a batch of serial numbers. The write is forced so that none is reused after a crash.
    fn reserve_serials(&mut self, fx: &mut NodeEffects<'_>) {
        self.disk.serials_reserved = self.disk.serials_reserved.saturating_add(SERIALS_PER_WRITE);
        fx.persist_forced(Stable::Client(self.disk.clone()));
    }
}

fn validate_parts(parts: &[TransferPart], participants: &[NodeId]) -> Result<(), TransferRejectReason> {
    if parts.is_empty() {
        return Err(TransferRejectReason::Empty);
    }
    if !parts.iter().all(|part| participants.contains(&part.participant)) {
        return Err(TransferRejectReason::UnknownParticipant);
    }
    let mut accounts = VecSet::new();
    if !parts.iter().all(|part| accounts.insert((part.participant, part.account))) {
        return Err(TransferRejectReason::AccountTwice);
    }
    let sum: i128 = parts.iter().map(|part| i128::from(part.amount)).sum();
    if sum == 0 { Ok(()) } else { Err(TransferRejectReason::NotBalanced) }
}
