//! Lists the values of a YAML text.

use faultscope_practice::text;
use yaml_rust2::parser::{Event, Parser};

use crate::setup::clients::list::ListError;
use crate::setup::strings;

/// A YAML mapping or sequence whose end has not been reached.
struct OpenCollection {
    is_mapping: bool,
    /// The key whose value is being read, if any.
    key: Option<String>,
}

/// Returns each scalar value of a YAML text after the keys that lead to it, with its line number.
pub(super) fn values(text: &str) -> Result<Vec<(usize, Vec<String>)>, ListError> {
    let invalid = |line, reason: &str| ListError::at(line, text!(strings::LIST_BAD_YAML, reason));
    let mut parser = Parser::new_from_str(text);
    let mut values = Vec::new();
    let mut open: Vec<OpenCollection> = Vec::new();
    let mut paths = Vec::new();
    loop {
        let (event, marker) = parser.next_token().map_err(|it| invalid(it.marker().line(), it.info()))?;
        match event {
            Event::Scalar(scalar, ..) => {
                let mut path: Vec<String> = open.iter().filter_map(|it| it.key.clone()).collect();
                path.push(scalar.clone());
                if let Some(innermost) = open.last_mut()
                    && innermost.is_mapping
                    && innermost.key.is_none()
                {
                    if paths.contains(&path) {
                        return Err(ListError::at(
                            marker.line(),
                            text!(strings::LIST_DUPLICATE, name = scalar),
                        ));
                    }
                    paths.push(path);
                    innermost.key = Some(scalar);
                    continue;
                }
                values.push((marker.line(), path));
            }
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
