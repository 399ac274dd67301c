//! *Your case*: three editors, each of which answers a question about one round of atomic commit by simulating it.
//!
//! | Editor | Question | Simulation |
//! |---|---|---|
//! | [`crash`] | Who is blocked if a node crashes at this moment? | [`round`] |
//! | [`costs`] | How much time, and how many messages and forced writes, does the round take? | [`timed_round`] |
//! | [`losses`] | Who times out if this message is lost? | [`timed_round`] |
//!
//! The participants are called banks, because the transaction transfers money between them.

mod costs;
mod crash;
mod describe;
mod losses;
mod names;
mod picture;
pub(crate) mod round;
mod strings;
mod timed_round;
mod votes;

use faultscope_lab::i18n::Lang;
use faultscope_practice::Picture;
use faultscope_practice::prelude::*;
use faultscope_practice::setup::{Drawing, Editor};
use faultscope_sim::RunSpec;

pub(crate) use self::describe::{describe_crash, figure};
use crate::strings::setting;

/// The kinds of case that users can enter.
pub static EDITORS: &[Editor] = &[crash::EDITOR, costs::EDITOR, losses::EDITOR];

/// The key of each editor's menu of protocols.
const VARIANT: &str = "variant";

/// Returns whether a link says nothing about a round's participants, votes or messages.
fn is_new(spec: &RunSpec) -> bool {
    let is_about_round = |action: &Action| {
        matches!(
            action,
            Action::Command { .. } | Action::Latency { .. } | Action::Disk { .. } | Action::Drop(_)
        )
    };
    let keys = [setting::PARTICIPANTS.key, setting::PREPARE_WORK_US.key];
    spec.settings.iter().all(|(key, _)| !keys.contains(&key.as_str()))
        && !spec.actions.iter().any(|it| is_about_round(&it.action))
}

fn draw_figure(figure: &Figure, lang: Lang, width: f64) -> Drawing {
    let description = figure.describe().iter().map(|line| line.localize(lang)).collect();
    Drawing { scene: Picture::new(figure, lang, width, false).scene, description, targets: Vec::new() }
}
