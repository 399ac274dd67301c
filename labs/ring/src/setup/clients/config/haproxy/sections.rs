//! Splits a config into sections, and gives each backend the directives that it inherits.
//!
//! A section runs from a heading such as `backend cache` to the next heading. A backend inherits from the latest
//! `defaults` section, or from the one that it names, as in `backend cache from web`.

use faultscope_practice::text;

use super::keywords::SECTIONS;
use crate::setup::clients::list::{Line, ListError};
use crate::setup::strings;

/// The name of a section, and its directives after those that it inherits.
type Section<'a> = (&'a str, Vec<&'a Line<'a>>);

pub(super) fn sections<'a>(lines: &'a [Line<'a>]) -> impl Iterator<Item = &'a [Line<'a>]> {
    lines.chunk_by(|_, next| !SECTIONS.contains(&next.words[0]))
}

/// Returns the sections that have servers. Lines before the first heading form one without a name.
pub(super) fn backends<'a>(lines: &'a [Line<'a>]) -> Result<Vec<Section<'a>>, ListError> {
    let mut backends = Vec::new();
    let mut defaults = Vec::<Section<'a>>::new();
    for section in sections(lines) {
        let heading = &section[0];
        let kind = heading.words[0];
        let server = section.iter().find(|line| matches!(line.words[0], "server" | "server-template"));
        if let Some(line) = server
            && matches!(kind, "defaults" | "frontend" | "global")
        {
            return Err(line.error(text!(strings::LIST_OUTSIDE, what = "server", section = "backend")));
        }
        if !SECTIONS.contains(&kind) {
            if server.is_none() && section.len() < lines.len() {
                return Err(
                    heading.error(text!(strings::LIST_EXPECTED, what = "global|defaults|frontend|backend"))
                );
            }
            backends.push(("", section.iter().collect()));
        } else if matches!(kind, "defaults" | "backend" | "listen") {
            let mut directives = inherited_directives(heading, &defaults)?;
            directives.extend(&section[1..]);
            let name = heading.words.get(1).copied().unwrap_or_default();
            if kind == "defaults" {
                defaults.push((name, directives));
            } else if server.is_some() {
                backends.push((name, directives));
            }
        }
    }
    Ok(backends)
}

/// Returns the directives that a section inherits: from the `defaults` section that it names, or else the latest one.
fn inherited_directives<'a>(
    heading: &Line<'_>,
    defaults: &[Section<'a>],
) -> Result<Vec<&'a Line<'a>>, ListError> {
    let parent = match heading.words[..] {
        [.., "from", name] => {
            let missing = || heading.error(text!(strings::LIST_MISSING, what = format!("defaults {name}")));
            Some(defaults.iter().rfind(|(known, _)| *known == name).ok_or_else(missing)?)
        }
        ["defaults", ..] => None,
        _ => defaults.last(),
    };
    Ok(parent.map_or_else(Vec::new, |(_, directives)| directives.clone()))
}
