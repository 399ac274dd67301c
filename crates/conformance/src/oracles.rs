//! Works out the counts, owners and winners that the narrator states, from the nodes' state and the run's steps alone.
//!
//! The controller's random player compares them with the large sentence. They are here because only this crate's checks may
//! read a protocol's types, and they share no code with a lab's summary, which feeds the sentence.

mod commit;
mod raft;
mod ring;

use faultscope_core::NodeId;
use faultscope_sim::{Node, Status, Step, World};

/// A number, or some node ids or key names in sorted order. It is empty if there is nothing to name.
pub type Figure = Vec<String>;

/// What a figure is about, if that is not the whole run.
#[derive(Clone, Copy, Default)]
pub struct Subject<'a> {
    pub node: Option<NodeId>,
    /// The name of a key.
    pub key: &'a str,
}

pub trait Oracle {
    /// Sees each step of the run in turn, and the world after it.
    fn observe(&mut self, world: &World, step: &Step);

    /// Returns the right values of a figure after the last step that it has seen, or `None` if it knows no such figure. There are
    /// several only where the words may refer to one of several things. A name such as `node.keys` is about the subject's node.
    fn work_out(&self, world: &World, name: &str, subject: Subject<'_>) -> Option<Vec<Figure>>;
}

/// Returns a new oracle for the lab with this id, if it has one.
pub fn of(lab_id: &str) -> Option<Box<dyn Oracle>> {
    match lab_id {
        "commit" => Some(Box::<commit::Transfers>::default()),
        "raft" => Some(Box::<raft::Elections>::default()),
        "ring" => Some(Box::<ring::Changes>::default()),
        _ => None,
    }
}

fn figure<T: ToString>(items: impl IntoIterator<Item = T>) -> Figure {
    let mut figure: Figure = items.into_iter().map(|item| item.to_string()).collect();
    figure.sort();
    figure.dedup();
    figure
}

fn count<T>(items: impl IntoIterator<Item = T>) -> Figure {
    figure([items.into_iter().count()])
}

fn servers(world: &World, test: impl Fn(&Node) -> bool) -> Vec<NodeId> {
    world.servers().filter(|node| test(node)).map(|node| node.id).collect()
}

fn is_running(world: &World, id: NodeId) -> bool {
    world.node(id).is_some_and(|node| node.status == Status::Up)
}

/// Returns whether `node` is running, and can exchange messages with `asker`.
fn can_answer(world: &World, node: NodeId, asker: NodeId) -> bool {
    is_running(world, node) && (node == asker || world.is_connected(node, asker))
}

/// Works out the figures that mean the same in every lab.
fn status_figure(world: &World, name: &str) -> Option<Figure> {
    let with = |status| servers(world, |node| node.status == status);
    Some(match name {
        "count status = up" => count(with(Status::Up)),
        "which status = down" => figure(with(Status::Down)),
        "which status = paused" => figure(with(Status::Paused)),
        "which status != up" => figure([with(Status::Down), with(Status::Paused)].concat()),
        _ => return None,
    })
}
