//! The recipient of a command form.

use faultscope_core::NodeId;
use faultscope_sim::Status;

use crate::intent::Selection;

/// Returns the recipient: the node chosen in the form, else the selected node, else the first running one.
pub fn resolve_recipient(
    recipients: &[(NodeId, Status)],
    chosen: Option<NodeId>,
    selection: Selection,
) -> Option<NodeId> {
    let is_eligible = |candidate: NodeId| recipients.iter().any(|(id, _)| *id == candidate);
    if let Some(id) = chosen
        && is_eligible(id)
    {
        return Some(id);
    }
    if let Selection::Node(id) = selection
        && is_eligible(id)
    {
        return Some(id);
    }
    let running = recipients.iter().find(|(_, status)| *status == Status::Up);
    running.or(recipients.first()).map(|(id, _)| *id)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recipient_prefers_chosen_then_selected_then_running() {
        let one = NodeId::server(1);
        let two = NodeId::server(2);
        let three = NodeId::server(3);
        let recipients = [(one, Status::Down), (two, Status::Up), (three, Status::Up)];
        assert_eq!(resolve_recipient(&recipients, None, Selection::Nothing), Some(two));
        assert_eq!(resolve_recipient(&recipients, None, Selection::Node(three)), Some(three));
        assert_eq!(resolve_recipient(&recipients, Some(one), Selection::Node(three)), Some(one));
        assert_eq!(resolve_recipient(&recipients, Some(NodeId::server(9)), Selection::Nothing), Some(two));
        assert_eq!(resolve_recipient(&[], Some(one), Selection::Nothing), None);
    }
}
