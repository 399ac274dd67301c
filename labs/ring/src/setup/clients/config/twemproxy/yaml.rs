//! Lists the values of a YAML text, each with the keys that lead to it.
//!
//! `alpha: {servers: [a, b]}` gives `alpha servers a` and `alpha servers b`. This reads the parser's events instead of
//! loading a document, because errors need line numbers.

use faultscope_practice::text;
use yaml_rust2::parser::{Event, Parser};

use crate::setup::clients::list::ListError;
use crate::setup::strings;

/// A scalar that is not a key.
pub(super) struct Value {
    /// The line number, from 1.
    pub(super) line: usize,
    /// The keys that lead to the scalar, followed by the scalar itself.
    pub(super) path: Vec<String>,
}

/// A YAML mapping or sequence whose end has not been reached.
struct OpenCollection {
    is_mapping: bool,
    /// The key whose value is being read, if any.
    key: Option<String>,
}

/// Returns the values in order. Refuses a repeated key and an alias.
pub(super) fn values(text: &str) -> Result<Vec<Value>, ListError> {
    let invalid = |line, reason: &str| ListError::at(line, text!(strings::LIST_BAD_YAML, reason));
    let mut parser = Parser::new_from_str(text);
    let mut values = Vec::new();
    let mut open: Vec<OpenCollection> = Vec::new();
    let mut seen_keys = Vec::new();
    loop {
        let (event, marker) = parser.next_token().map_err(|it| invalid(it.marker().line(), it.info()))?;
        match event {
            Event::Scalar(scalar, ..) => {
                let mut path: Vec<String> = open.iter().filter_map(|it| it.key.clone()).collect();
                path.push(scalar.clone());
                // In a mapping, scalars are alternately keys and values.
                if let Some(innermost) = open.last_mut()
                    && innermost.is_mapping
                    && innermost.key.is_none()
                {
                    if seen_keys.contains(&path) {
                        return Err(ListError::at(
                            marker.line(),
                            text!(strings::LIST_DUPLICATE, name = scalar),
                        ));
                    }
                    seen_keys.push(path);
                    innermost.key = Some(scalar);
                    continue;
                }
                values.push(Value { line: marker.line(), path });
            }
            // Without quotes, YAML reads `hash_tag: {}` as an empty mapping.
            Event::MappingStart(..) | Event::SequenceStart(..)
                if open.last().is_some_and(|it| it.key.as_deref() == Some("hash_tag")) =>
            {
                return Err(ListError::at(marker.line(), text!(strings::LIST_BAD_TAG)));
            }
            Event::MappingStart(..) => open.push(OpenCollection { is_mapping: true, key: None }),
            Event::SequenceStart(..) => open.push(OpenCollection { is_mapping: false, key: None }),
            Event::MappingEnd | Event::SequenceEnd => _ = open.pop(),
            Event::Alias(_) => {
                return Err(ListError::at(marker.line(), text!(strings::LIST_UNSUPPORTED, what = "*")));
            }
            Event::StreamEnd => return Ok(values),
            _ => {}
        }
        // A value has ended, so the next scalar of a mapping is a key again.
        if let Some(innermost) = open.last_mut() {
            innermost.key = None;
        }
    }
}
