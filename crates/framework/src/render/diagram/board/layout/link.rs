//! Groups the waiting messages by link, that is by sender and recipient. Each link has one arrow.

use faultscope_core::NodeId;
use faultscope_core::collections::sort_by_key;
use faultscope_lab::diagram::Diagram;
use faultscope_scene::Rect;

use crate::render::diagram::board::arrow::Arrow;
use crate::render::diagram::board::cards::Stack;
use crate::render::diagram::board::space::Space;

/// The distances by which the middle of an arrow may give way, in pixels. Positive ones lead away from the opposite arrow.
const BENDS: [f64; 9] = [0.0, 14.0, -14.0, 28.0, -28.0, 44.0, -44.0, 64.0, -64.0];

/// The messages from one node to another.
pub(super) struct Link<'a> {
    /// At least one stack: the idle ones and then the others, each the oldest first.
    pub(super) stacks: Vec<&'a Stack<'a>>,
    /// The arrow, which the cards of other links avoid.
    pub(super) arrow: Option<Arrow>,
    /// The cards that have kept their places.
    pub(super) kept: Vec<Rect>,
    /// The stacks that need a place, in the same order.
    pub(super) unplaced: Vec<&'a Stack<'a>>,
}

impl Link<'_> {
    /// Returns the sender and the recipient.
    pub(super) fn ends(&self) -> (NodeId, NodeId) {
        self.stacks[0].link()
    }

    /// Returns the arrows that the link can have, the straightest first.
    pub(super) fn arrows(&self, diagram: &Diagram<'_>, space: &Space) -> impl Iterator<Item = Arrow> {
        let direct = Arrow::of(diagram, self.ends());
        BENDS.into_iter().filter_map(move |bend| {
            let direct = direct.as_ref()?;
            direct.bent(diagram, bend).filter(|arrow| space.allows(arrow, direct, &self.kept))
        })
    }
}

/// Groups the stacks by link. Those with the newest messages come first, and those with only idle ones last.
pub(super) fn links<'a>(stacks: &'a [Stack<'a>]) -> Vec<Link<'a>> {
    let mut links: Vec<Link<'a>> = Vec::new();
    for stack in stacks {
        match links.iter_mut().find(|link| link.ends() == stack.link()) {
            Some(link) => link.stacks.push(stack),
            None => {
                links.push(Link { stacks: vec![stack], arrow: None, kept: Vec::new(), unplaced: Vec::new() });
            }
        }
    }
    for link in &mut links {
        // The sort is stable, so the idle stacks and the others each stay in the order of their age.
        sort_by_key(&mut link.stacks, |stack| u64::from(!stack.is_idle()));
    }
    sort_by_key(&mut links, |link| u64::MAX - recency(link));
    links
}

/// Returns a number that is greater the later the link's newest stack was sent, and 0 if all its stacks are idle.
fn recency(link: &Link<'_>) -> u64 {
    match link.stacks.last() {
        Some(newest) if !newest.is_idle() => newest.oldest.sent_us + 1,
        _ => 0,
    }
}
