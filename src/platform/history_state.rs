//! Stores the inactive branches of a run in the browser's history entry, since the URL holds only the current
//! one.
//!
//! They survive a reload and back navigation, but do not carry over to a new tab.

use faultscope_framework::run::session::{SavedBranch, Session};

/// Serialises the inactive branches, one per line: the run spec, a tab and the name.
pub(crate) fn serialize_branches(session: &Session) -> String {
    let lines = session
        .saved_branches()
        .into_iter()
        .map(|branch| format!("{}\t{}", branch.run, branch.name.unwrap_or_default()));
    lines.collect::<Vec<_>>().join("\n")
}

/// Restores serialised branches into a session. Skips invalid lines, which may come from another build.
pub(crate) fn restore_branches(session: &mut Session, serialized: &str) {
    let parse_line = |line: &str| {
        let (run, name) = line.split_once('\t')?;
        Some(SavedBranch {
            name: Some(name.to_owned()).filter(|name| !name.is_empty()),
            run: run.parse().ok()?,
        })
    };
    session.restore_branches(serialized.lines().filter_map(parse_line).collect());
}

#[cfg(test)]
mod tests {
    use faultscope_core::NodeId;
    use faultscope_labs::LABS;
    use faultscope_sim::Action;

    use super::*;

    #[test]
    fn branches_round_trip() {
        for lab in LABS {
            let spec = format!("{}:{}", lab.id, lab.variants[0].info().id);
            let mut session = faultscope_labs::open(&spec).unwrap();
            for at_us in [400_000, 300_000] {
                session.seek_time(at_us);
                session.apply_action(Action::Crash { node: NodeId::server(1), keep: 0 }).unwrap();
                session.rename(session.current_branch(), "a name");
            }
            let mut restored = faultscope_labs::open(&session.spec().to_string()).unwrap();
            restore_branches(&mut restored, &serialize_branches(&session));
            assert_eq!(restored.saved_branches(), session.saved_branches());
            assert_eq!(restored.saved_branches().len(), 2);
            restore_branches(&mut restored, "nonsense\nraft\tx");
            assert_eq!(restored.branches().len(), 3);
        }
    }
}
