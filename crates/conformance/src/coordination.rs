//! An oracle for the coordination service, which the lock and election labs embed.

use faultscope_protocol::coordination;

/// Returns the newest state persisted by a majority of `servers` servers. It reads only disks
/// and shares no code with the monitors.
pub fn committed_by_disks(
    mut disks: Vec<&coordination::State>,
    servers: usize,
) -> Option<&coordination::State> {
    disks.sort_by_key(|state| std::cmp::Reverse(state.zxid));
    // Entries within an epoch are totally ordered, so a majority's oldest state is a prefix of the others.
    let same_epoch = |states: &&[&coordination::State]| {
        states.iter().all(|state| state.zxid.epoch == states[0].zxid.epoch)
    };
    disks.windows(servers / 2 + 1).find(same_epoch).and_then(|states| states.last().copied())
}
