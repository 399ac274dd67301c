//! An answer that has not been checked yet.

use faultscope_lab::i18n::LocalizedText;
use faultscope_practice::{Answer, ChoiceState, Response};

use crate::strings;

/// The full-width digit zero, which Chinese input methods may produce.
const FULL_WIDTH_ZERO: u32 = 0xFF10;

/// What the student has selected or typed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Draft {
    /// The selected choices. `None` stands for *None of them*, so that an accidental *Check* is not an answer.
    selected: Vec<Option<usize>>,
    /// The content of the number field.
    pub number: String,
}

impl Draft {
    /// Selects or deselects a choice, or *None of them*, and deselects whatever it excludes.
    pub fn toggle(&mut self, answer: &Answer, choice: Option<usize>) {
        let was_selected = self.is_selected(choice);
        let keeps_others = matches!(answer, Answer::Many(_)) && choice.is_some();
        if keeps_others {
            self.selected.retain(|other| other.is_some() && *other != choice);
        } else {
            self.selected.clear();
        }
        if !was_selected {
            self.selected.push(choice);
        }
    }

    /// Returns whether a choice, or *None of them*, is selected.
    pub fn is_selected(&self, choice: Option<usize>) -> bool {
        self.selected.contains(&choice)
    }

    /// Returns the state of a choice, or of *None of them*.
    pub fn state(&self, choice: Option<usize>) -> ChoiceState {
        if self.is_selected(choice) { ChoiceState::Selected } else { ChoiceState::Unselected }
    }

    /// Returns the response to check.
    ///
    /// # Errors
    /// Returns what the student must do first, if nothing is selected or the number is invalid.
    pub fn response(&self, answer: &Answer) -> Result<Response, LocalizedText> {
        match answer {
            Answer::Number { .. } => parse_number(&self.number).map(Response::Number),
            Answer::One(_) | Answer::AtMostOne(_) if self.selected.is_empty() => {
                Err(strings::PRACTICE_SELECT_ONE)
            }
            Answer::Many(_) if self.selected.is_empty() => Err(strings::PRACTICE_SELECT_SOME),
            _ => Ok(Response::Choices(self.selected.iter().flatten().copied().collect())),
        }
    }
}

fn parse_number(text: &str) -> Result<u64, LocalizedText> {
    let to_ascii = |ch| char::from_digit(u32::from(ch).wrapping_sub(FULL_WIDTH_ZERO), 10).unwrap_or(ch);
    let digits: String = text.trim().chars().map(to_ascii).collect();
    digits.parse().map_err(|_| strings::PRACTICE_INVALID_NUMBER)
}
