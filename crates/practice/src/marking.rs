//! Marks a response and explains its mistakes.

use crate::text::Localize;
use crate::{Answer, Choice, Text, strings, text};

/// What a student answered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Response {
    /// The indices of the selected choices, in any order.
    Choices(Vec<usize>),
    /// A number.
    Number(u64),
}

/// How a choice is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChoiceState {
    /// Not selected, and either not checked yet or rightly left out.
    Unselected,
    /// Selected, and not checked yet.
    Selected,
    /// Selected and correct.
    Right,
    /// Selected but not correct.
    Wrong,
    /// Correct but not selected.
    Missed,
}

/// The result of checking a response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Feedback {
    /// Whether the whole response is right.
    pub is_correct: bool,
    /// The result in one line.
    pub headline: Text,
    /// An explanation of each mistake or, if there is none, of the answer.
    pub remarks: Vec<Remark>,
    /// The state of each choice.
    pub states: Vec<ChoiceState>,
}

/// The explanation of a number, or of the choices that have the same state and reason.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Remark {
    /// `Right`, `Wrong` or `Missed`.
    pub state: ChoiceState,
    /// What was right, wrong or missed.
    pub title: Text,
    /// The reason. It omits a final part that the next remark repeats, and so may be empty.
    pub explanation: Text,
}

impl Answer {
    /// Returns the right response.
    pub fn key(&self) -> Response {
        match self {
            Self::Number { value, .. } => Response::Number(*value),
            Self::One(choices) | Self::AtMostOne(choices) | Self::Many(choices) => {
                Response::Choices((0..choices.len()).filter(|&index| choices[index].is_correct).collect())
            }
        }
    }

    /// Returns whether `response` is right. One of the wrong form, or with an unknown index, is not.
    pub fn accepts(&self, response: &Response) -> bool {
        match (self.key(), response) {
            (Response::Choices(key), Response::Choices(selected)) => {
                key.len() == selected.len() && key.iter().all(|index| selected.contains(index))
            }
            (key, _) => key == *response,
        }
    }

    /// Checks `response` and explains the result.
    pub fn check(&self, response: &Response) -> Feedback {
        let is_correct = self.accepts(response);
        let state = |(index, choice): (usize, &Choice)| {
            let is_selected = matches!(response, Response::Choices(selected) if selected.contains(&index));
            match (is_selected, choice.is_correct) {
                (true, true) => ChoiceState::Right,
                (true, false) => ChoiceState::Wrong,
                (false, true) => ChoiceState::Missed,
                (false, false) => ChoiceState::Unselected,
            }
        };
        let states = Vec::from_iter(self.choices().iter().enumerate().map(state));
        let headline = match self {
            _ if is_correct => text!(strings::RIGHT),
            Self::Many(_) => partial_headline(&states),
            Self::AtMostOne(_) if !states.contains(&ChoiceState::Missed) => partial_headline(&states),
            _ => text!(strings::NOT_RIGHT),
        };
        Feedback { is_correct, headline, remarks: self.remarks(response, is_correct, &states), states }
    }

    fn remarks(&self, response: &Response, is_correct: bool, states: &[ChoiceState]) -> Vec<Remark> {
        if let Self::Number { value, explanation, mistakes } = self {
            let mistake =
                mistakes.iter().find(|(number, _)| !is_correct && *response == Response::Number(*number));
            let mistake = mistake.map(|(number, reason)| self.remark(ChoiceState::Wrong, number, reason));
            let state = if is_correct { ChoiceState::Right } else { ChoiceState::Missed };
            return mistake.into_iter().chain([self.remark(state, value, explanation)]).collect();
        }
        let is_shown = |state: ChoiceState| match state {
            ChoiceState::Right => is_correct,
            // If no choice is correct, the reasons against them explain the answer.
            ChoiceState::Unselected => is_correct && !states.contains(&ChoiceState::Right),
            _ => true,
        };
        let shown = self.choices().iter().zip(states).filter(|(_, state)| is_shown(**state));
        let mut groups: Vec<(ChoiceState, &Text, Vec<&Text>)> = Vec::new();
        for (choice, &state) in shown {
            match groups
                .iter_mut()
                .find(|(known, reason, _)| *known == state && **reason == choice.explanation)
            {
                Some((.., labels)) => labels.push(&choice.label),
                None => groups.push((state, &choice.explanation, vec![&choice.label])),
            }
        }
        let mut remarks =
            Vec::from_iter(groups.iter().map(|(state, reason, labels)| self.remark(*state, labels, reason)));
        if !matches!(self, Self::Many(_))
            && remarks.first().is_some_and(|first| first.state == ChoiceState::Missed)
        {
            // As with a number, the mistake precedes the answer.
            remarks.reverse();
        }
        for next in 1..remarks.len() {
            remarks[next - 1].explanation =
                without_ending(&remarks[next - 1].explanation, &remarks[next].explanation);
        }
        remarks
    }

    fn remark(&self, state: ChoiceState, label: &dyn Localize, explanation: &Text) -> Remark {
        let (state, title) = match (state, self) {
            (ChoiceState::Missed, Self::Many(_)) => (state, text!(strings::YOU_MISSED, label)),
            (ChoiceState::Missed, _) => (state, text!(strings::THE_ANSWER, label)),
            (ChoiceState::Wrong, _) => (state, text!(strings::YOU_ANSWERED, label)),
            (ChoiceState::Unselected, _) => (ChoiceState::Right, text!(strings::RIGHTLY_OMITTED, label)),
            _ => (state, label.to_text()),
        };
        Remark { state, title, explanation: explanation.clone() }
    }
}

/// Removes the last sentences of `text` if they equal `ending`.
fn without_ending(text: &Text, ending: &Text) -> Text {
    Text::from_fn(&|lang| {
        let rest = text.get(lang).strip_suffix(ending.get(lang)).map(str::trim_end);
        rest.filter(|rest| rest.is_empty() || rest.ends_with(['.', '\u{3002}']))
            .unwrap_or(text.get(lang))
            .to_owned()
    })
}

fn partial_headline(states: &[ChoiceState]) -> Text {
    let count = |wanted| states.iter().filter(|state| **state == wanted).count();
    let (found, extra) = (count(ChoiceState::Right), count(ChoiceState::Wrong));
    match (found + count(ChoiceState::Missed), extra) {
        (0, _) => text!(strings::NONE_APPLIES),
        (total, 0) => text!(strings::SOME_FOUND, found, total),
        (total, _) => text!(strings::SOME_FOUND_AND_EXTRA, found, total, extra),
    }
}

#[cfg(test)]
mod tests {
    use faultscope_lab::i18n::Lang;

    use super::*;

    fn lines(answer: &Answer, response: &Response) -> Vec<String> {
        let feedback = answer.check(response);
        let titles = feedback.remarks.iter().map(|remark| &remark.title);
        [&feedback.headline].into_iter().chain(titles).map(|text| text.localize(Lang::En)).collect()
    }

    #[test]
    fn each_wrong_or_missed_choice_is_explained() {
        let choices = [("a", true), ("b", true), ("c", false)];
        let answer =
            Answer::Many(choices.map(|(label, is_correct)| Choice::new(label, is_correct, "")).into());
        assert_eq!(
            lines(&answer, &Response::Choices(vec![2, 0])),
            ["Not quite: 1 of 2 found, and 1 extra", "You missed b", "You answered: c"]
        );
        assert!(answer.accepts(&Response::Choices(vec![1, 0])));
        for selected in [vec![], vec![0, 0], vec![0, 1, 2], vec![0, 1, 9]] {
            assert!(!answer.accepts(&Response::Choices(selected)));
        }
        assert!(!answer.accepts(&Response::Number(2)));
    }

    #[test]
    fn a_mistake_that_gives_the_right_number_is_not_reported() {
        let mistakes = vec![(4, Text::default()), (5, Text::default())];
        let answer = Answer::Number { value: 4, explanation: Text::default(), mistakes };
        assert_eq!(lines(&answer, &Response::Number(4)), ["Correct", "4"]);
        assert_eq!(lines(&answer, &Response::Number(5)), ["Not quite", "You answered: 5", "The answer: 4"]);
    }
}
