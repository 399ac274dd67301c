//! What the lock and election labs share because both embed the coordination service.

pub(crate) mod strings;
pub(crate) mod view;

/// Returns the newest state persisted by a majority of `servers` servers. This test oracle reads only disks
/// and shares no code with the monitors.
#[cfg(test)]
pub(crate) fn committed_by_disks(
    mut disks: Vec<&faultscope_protocol::coordination::State>,
    servers: usize,
) -> Option<&faultscope_protocol::coordination::State> {
    disks.sort_by_key(|state| std::cmp::Reverse(state.zxid));
    // Entries within an epoch are totally ordered, so a majority's oldest state is a prefix of the others.
    let same_epoch = |states: &&[&faultscope_protocol::coordination::State]| {
        states.iter().all(|state| state.zxid.epoch == states[0].zxid.epoch)
    };
    disks.windows(servers / 2 + 1).find(same_epoch).and_then(|states| states.last().copied())
}
