//! Finds a placeholder whose node is misspelt, which the page shows as ordinary text.

use faultscope_framework::run::names::NameError;
use faultscope_framework::run::predicate::Query;
use faultscope_framework::run::session::{Session, authors_names};

use crate::condition::MOVED;
use crate::model::Lesson;
use crate::scope::PLACEHOLDER;
use crate::{LessonError, LessonErrorKind};

impl Lesson {
    /// Checks the nodes in placeholders, given the lesson's text and its first run.
    ///
    /// # Errors
    /// Returns the first that has a real field of an unknown node, such as `{olso.term}`.
    pub fn check_placeholder_nodes(&self, source: &str, session: &Session) -> Result<(), LessonError> {
        let words = Vec::from_iter(source.split_whitespace());
        let resolve = |name: &str| {
            let is_bound = name == MOVED || words.windows(2).any(|pair| pair[0] == "as" && pair[1] == name);
            is_bound.then_some(PLACEHOLDER)
        };
        let runs = self.steps.iter().filter_map(|step| step.run.as_ref()).chain([&self.run]);
        let names_by_run = Vec::from_iter(runs.map(|run| authors_names(&self.node_names, run)));
        let names = session.authors_names();
        for key in self.placeholders.iter().filter_map(|key| key.split('|').next()) {
            let Some((node, _)) = key.split_once('.') else { continue };
            let is_known = names_by_run.iter().any(|known| Query::parse(key, known, &resolve).is_some());
            let of_any_node = Query::parse(key, &names, &|_| Some(PLACEHOLDER));
            if !is_known && of_any_node.is_some_and(|query| session.check_query(&query).is_ok()) {
                let line = source.lines().take_while(|line| !line.contains(key)).count() + 1;
                return Err(LessonError::new(
                    line,
                    LessonErrorKind::Name(NameError::unknown_node(node, &names)),
                ));
            }
        }
        Ok(())
    }
}
