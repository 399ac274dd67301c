//! A participant's database: account balances and their locks.

use faultscope_core::collections::VecMap;

use super::Participant;
use crate::commit::message::{AccountChange, NoVoteReason, TransactionId};
use crate::commit::{NodeEffects, Params, Rule};

impl Participant {
    /// Returns the committed in-memory balance, or `None` if the account does not exist.
    pub fn balance(&self, account: u32, params: &Params) -> Option<i64> {
        let exists = (1..=params.accounts).contains(&account);
        exists.then(|| self.disk.balances.get(&account).copied().unwrap_or(params.initial_balance))
    }

    /// Returns the accounts locked by `transaction`.
    pub fn locked_by(&self, transaction: TransactionId) -> Vec<u32> {
        self.locks.iter().filter(|(_, holder)| **holder == transaction).map(|(&account, _)| account).collect()
    }

    /// Returns the reason `changes` cannot be applied, if any.
    pub(super) fn refusal_reason(&self, changes: &[AccountChange], params: &Params) -> Option<NoVoteReason> {
        let mut balances: VecMap<u32, i64> = VecMap::new();
        for change in changes {
            if self.locks.contains_key(&change.account) {
                return Some(NoVoteReason::LockConflict);
            }
            let Some(stored) = self.balance(change.account, params) else {
                return Some(NoVoteReason::UnknownAccount);
            };
            let balance = balances.entry(change.account).or_insert(stored);
            match balance.checked_add(change.amount) {
                Some(changed) if changed >= 0 || !params.has_money => *balance = changed,
                _ => return Some(NoVoteReason::InsufficientFunds),
            }
        }
        None
    }

    pub(super) fn lock(
        &mut self,
        transaction: TransactionId,
        changes: &[AccountChange],
        fx: &NodeEffects<'_>,
    ) {
        if fx.params().is_enabled(Rule::KeepLocks) {
            self.locks.extend(changes.iter().map(|change| (change.account, transaction)));
        }
    }

    /// Releases the locks of `transaction` and returns their accounts.
    pub(super) fn unlock(&mut self, transaction: TransactionId) -> Vec<u32> {
        let accounts = self.locked_by(transaction);
        for account in &accounts {
            self.locks.remove(account);
        }
        accounts
    }

    /// Updates the balances in memory, without persisting them.
    pub(super) fn apply_changes(&mut self, changes: &[AccountChange], params: &Params) {
        for change in changes {
            // Validated before voting, and protected by the lock since.
            if let Some(balance) = self.balance(change.account, params) {
                self.disk.balances.insert(change.account, balance.saturating_add(change.amount));
            }
        }
    }
}
