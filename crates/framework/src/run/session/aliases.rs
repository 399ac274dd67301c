//! The ids by which a user's program knows its nodes, in place of the simulator's.

use faultscope_core::NodeId;
use faultscope_sim::RunSpec;

use super::Session;
use super::node_names::replace_ids;
use crate::lab::i18n::Lang;
use crate::lab::{Lab, Variant};

/// The names that a coding task gives its servers and services, such as `n0` and `seq-kv`. Other labs have none.
///
/// Unlike a role name, an alias also replaces the id in exports and in the CLI. It may be the id of another node, so
/// text must pass through either [`Aliases::apply`] or [`Session::with_node_names`], exactly once.
#[derive(Clone, Debug, Default)]
pub struct Aliases(Vec<(NodeId, String)>);

impl Aliases {
    /// Returns the aliases in a run of `lab`.
    pub fn of_run(lab: &'static Lab, spec: &RunSpec) -> Self {
        let task = lab.variant(&spec.variant).and_then(Variant::coding_task);
        task.and_then(|_| Session::at_start(lab, spec).ok()).map(|it| it.aliases()).unwrap_or_default()
    }

    /// Returns a node's alias, or else its id.
    pub fn get(&self, id: NodeId) -> String {
        self.0.iter().find(|(node, _)| *node == id).map_or_else(|| id.to_string(), |(_, alias)| alias.clone())
    }

    /// Replaces the ids in generated text. Text in quotation marks is kept, because the program wrote it.
    pub fn apply(&self, text: &str) -> String {
        replace_ids(text, true, &|id| self.get(id))
    }
}

impl Session {
    /// Returns the aliases of the run's nodes.
    pub fn aliases(&self) -> Aliases {
        let (world, mut aliases) = (&self.run().head().world, Vec::new());
        if self.variant.coding_task().is_some() {
            for node in world.nodes() {
                let name = self.variant.node_name(world, node, Lang::En);
                if !name.is_empty() && !node.id.is_client() {
                    aliases.push((node.id, name));
                }
            }
        }
        Aliases(aliases)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_unquoted_ids_are_replaced() {
        let aliases = Aliases(vec![(NodeId::server(1), "n0".into()), (NodeId::server(2), "n1".into())]);
        for (text, expected) in [
            ("n2→n1, c1: drops n1-n2.7.", "n1→n0, c1: drops n0-n1.7."),
            (r#"n1 gets {"n1":"a\" n2 “"} from n2"#, r#"n0 gets {"n1":"a\" n2 “"} from n1"#),
            (r#"["n1","n2… from n2"#, r#"["n1","n2… from n1"#),
            (r#"["a\… from n2"#, r#"["a\… from n1"#),
            (r#"logs “n1 “n2” " n2…” at n2 “n1"#, r#"logs “n1 “n2” " n2…” at n1 “n1"#),
        ] {
            assert_eq!(aliases.apply(text), expected);
        }
    }
}
