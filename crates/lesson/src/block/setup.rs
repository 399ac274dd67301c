//! A block that shows a lab's *Your case*.

use faultscope_lab::Lab;

use super::error::BlockError;
use super::lines::Block;
use crate::strings;

/// The only value of a setup's `hide` line.
const ANSWER: &str = "answer";

/// What a `setup` block opens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SetupBlock {
    /// The address of the case, without `setup:`.
    pub link: String,
    /// The value of the `setup` line, which names the fields to show.
    pub fields: String,
    /// Whether the answer appears only after a press.
    pub hides_answer: bool,
}

impl Block<'_> {
    /// Reads a `setup` block, given the lab that it [names](Self::lab_id).
    ///
    /// # Errors
    /// Returns the first line that the lab refuses.
    pub fn open_setup(&self, lab: &'static Lab) -> Result<SetupBlock, BlockError> {
        if let Some(line) = self.lines("hide").find(|line| line.value != ANSWER) {
            return Err(line.refusal(strings::BLOCK_SETUP_HIDES_ANSWER, ""));
        }
        Ok(SetupBlock {
            link: format!("{}{}", self.setup_spec(lab)?, self.setup_entries),
            fields: self.line("setup").map(|line| line.value).unwrap_or_default().to_owned(),
            hides_answer: self.line("hide").is_some(),
        })
    }
}
