//! What a link says about the screen, besides the run and the open panels.
//!
//! A *view* is a list of *facts*, each a name with numbers. It follows the word `view` among the panels of a run spec, so
//! whatever reads only the run skips it:
//!
//! ```text
//! raft:basic;r1;s42;t213;pevents.view.at_153200.node_2
//! ```
//!
//! A fact that is too long for one panel id continues in further words of the same name.

use faultscope_sim::{MAX_PANELS, is_panel_id};

/// The word among the panels after which the view follows.
const MARKER: &str = "view";

/// The facts of a screen, the most important first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct View(Vec<(String, Vec<u64>)>);

impl View {
    /// Parses words such as `node_2`. Skips malformed ones, which may come from another build.
    pub fn parse<'a>(words: impl IntoIterator<Item = &'a str>) -> Self {
        let mut view = Self::default();
        for word in words.into_iter().filter(|word| is_panel_id(word)) {
            let mut parts = word.split('_');
            let name = parts.next().unwrap_or_default();
            if let Ok(numbers) = parts.map(str::parse).collect::<Result<Vec<u64>, _>>() {
                view.add(name, &numbers);
            }
        }
        view
    }

    /// Splits the panels of a run spec into the panels proper and the view.
    pub fn split(panels: &[String]) -> (Vec<String>, Self) {
        let mut words = panels.iter();
        let panels = words.by_ref().take_while(|word| *word != MARKER).cloned().collect();
        (panels, Self::parse(words.map(String::as_str)))
    }

    /// Adds a fact, or more numbers to the one with this name.
    pub fn add(&mut self, name: &str, numbers: &[u64]) {
        match self.0.iter_mut().find(|(known, _)| known == name) {
            Some((_, known)) => known.extend(numbers),
            None => self.0.push((name.to_owned(), numbers.to_vec())),
        }
    }

    /// Adds a fact without numbers, if it `holds`.
    pub fn add_if(&mut self, name: &str, holds: bool) {
        if holds {
            self.add(name, &[]);
        }
    }

    /// Returns the numbers of the fact with this name, if there is one.
    pub fn get(&self, name: &str) -> Option<&[u64]> {
        self.0.iter().find(|(known, _)| known == name).map(|(_, numbers)| numbers.as_slice())
    }

    /// Removes the fact with this name, and returns its numbers.
    pub(crate) fn remove(&mut self, name: &str) -> Option<Vec<u64>> {
        let index = self.0.iter().position(|(known, _)| known == name)?;
        Some(self.0.remove(index).1)
    }

    /// Returns whether there is a fact with this name.
    pub fn has(&self, name: &str) -> bool {
        self.get(name).is_some()
    }

    /// Returns whether there are no facts.
    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the words that [`View::parse`] reads.
    pub fn words(&self) -> Vec<String> {
        self.0.iter().flat_map(|(name, numbers)| words_of(name, numbers)).collect()
    }

    /// Appends the view to the panels of a run spec. Returns `false` if facts had to be left out for lack of room.
    pub fn append_to(&self, panels: &mut Vec<String>) -> bool {
        let mut added = vec![MARKER.to_owned()];
        let mut is_complete = true;
        for (name, numbers) in &self.0 {
            let words = words_of(name, numbers);
            if panels.len() + added.len() + words.len() <= MAX_PANELS {
                added.extend(words);
            } else {
                is_complete = false;
            }
        }
        if added.len() > 1 {
            panels.extend(added);
        }
        is_complete
    }
}

/// Returns a text as the numbers of a fact, each for 8 bytes. Null characters are lost.
pub fn text_to_numbers(text: &str) -> Vec<u64> {
    let to_number = |bytes: &[u8]| bytes.iter().fold(0, |number, &byte| number << 8 | u64::from(byte));
    text.as_bytes().chunks(8).map(to_number).collect()
}

/// Reads the result of [`text_to_numbers`]. Returns `None` if it is not UTF-8.
pub fn text_from_numbers(numbers: &[u64]) -> Option<String> {
    let bytes = numbers.iter().flat_map(|number| number.to_be_bytes());
    String::from_utf8(bytes.filter(|&byte| byte != 0).collect()).ok()
}

fn words_of(name: &str, numbers: &[u64]) -> Vec<String> {
    let mut words = Vec::new();
    let mut word = name.to_owned();
    for number in numbers {
        let longer = format!("{word}_{number}");
        if is_panel_id(&longer) {
            word = longer;
        } else {
            words.push(std::mem::replace(&mut word, format!("{name}_{number}")));
        }
    }
    words.push(word);
    words
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_fact_spans_words_and_is_left_out_whole_without_room() {
        for (count, fits) in [(0, true), (100, true), (1_000, false)] {
            let mut view = View::default();
            view.add("answers", &Vec::from_iter(0..count));
            view.add("ended", &[]);
            let mut panels = vec!["events".to_owned()];
            assert_eq!(view.append_to(&mut panels), fits);
            let (panels, read) = View::split(&panels);
            assert_eq!(panels, ["events"]);
            assert_eq!(read, if fits { view } else { View::parse(["ended"]) });
        }
    }
}
