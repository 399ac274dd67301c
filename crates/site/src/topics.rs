//! Reads the groups of the home page's gallery from [`SOURCE`], and draws its pictures.

use anyhow::{Context, Result, ensure};
use faultscope_framework::render::diagram;
use faultscope_framework::run::focus::Focus;
use faultscope_i18n::{Entry, parse};
use faultscope_lab::appearance::{FigurePhase, RenderOptions};
use faultscope_lab::i18n::Lang;
use faultscope_scene::{SvgOptions, Theme, svg};
use faultscope_site_shared::Bilingual;
use faultscope_site_shared::fields::{bilingual, field, fields};

use crate::labs::{self, SiteLab};
use crate::pictures::{DarkWhen, paused_options, shorten, with_variables};
use crate::posters;

/// The list of groups, relative to the workspace root.
pub(crate) const SOURCE: &str = "static/content/topics.i18n";

/// The size at which a picture is laid out, in pixels. It is that of a phone's diagram, which has few and large marks.
const PICTURE_SIZE_PX: (f64, f64) = (420.0, 336.0);

/// Topics under one heading.
pub(crate) struct Group<'a> {
    pub(crate) title: Bilingual,
    /// The words beside the title, if any.
    pub(crate) lead: Option<Bilingual>,
    pub(crate) topics: Vec<Topic<'a>>,
}

/// A card of the gallery.
pub(crate) struct Topic<'a> {
    pub(crate) lab: &'a SiteLab,
    pub(crate) question: Bilingual,
    /// The virtual time of the lab's preview that the picture shows, if it is not that of the poster.
    at_us: Option<u64>,
    /// The parts and nodes that the picture leaves out.
    hidden: Vec<String>,
}

impl Topic<'_> {
    /// Returns the path in the site of the picture, which has the theme of the page that shows it.
    pub(crate) fn picture_path(&self, lang: Lang) -> String {
        // Unlike the folders of the other pictures, this one is cached for offline use.
        format!("thumbnails/{}.{}.svg", self.lab.id, lang.tag())
    }

    /// Returns the path and the SVG of the picture in each language.
    pub(crate) fn pictures(&self) -> Result<[(String, String); 2]> {
        let mut session = posters::open_preview(self.lab.definition)?;
        if let Some(at_us) = self.at_us {
            session.seek_time(at_us);
        }
        let mut focus = Focus::default();
        for word in &self.hidden {
            if let Ok(node) = word.parse() {
                focus.hidden_nodes.push(node);
            } else {
                ensure!(
                    session.variant().parts().contains(&word.as_str()),
                    "{} has no part “{word}”",
                    self.lab.id
                );
                focus.hidden_parts.push(word.clone());
            }
        }
        session.set_focus(focus);
        Ok(Lang::ALL.map(|lang| {
            let options = paused_options(&session, PICTURE_SIZE_PX, lang);
            let mut scene =
                diagram::render(&session, &RenderOptions { figure: Some(FigurePhase::AtRest), ..options });
            scene.marks_mut().for_each(shorten);
            let options = SvgOptions {
                background: None,
                use_css_variables: true,
                id_prefix: "topic",
                language: lang.tag(),
            };
            (
                self.picture_path(lang),
                with_variables(&svg(&scene, Theme::default(), &options), DarkWhen::Preferred, None),
            )
        }))
    }
}

/// Reads the groups, without the labs that this build omits. Fails unless each of `labs` is in exactly one.
pub(crate) fn read<'a>(source: &str, labs: &[&'a SiteLab]) -> Result<Vec<Group<'a>>> {
    let mut groups =
        parse(source)?.iter().map(|entry| read_group(entry, labs)).collect::<Result<Vec<_>>>()?;
    groups.retain(|group| !group.topics.is_empty());
    for lab in labs {
        let count =
            groups.iter().flat_map(|group| &group.topics).filter(|topic| topic.lab.id == lab.id).count();
        ensure!(count == 1, "the lab “{}” must be in one group, but is in {count}", lab.id);
    }
    Ok(groups)
}

fn read_group<'a>(entry: &Entry<'_>, labs: &[&'a SiteLab]) -> Result<Group<'a>> {
    let mut topics = Vec::new();
    for topic in fields(entry, "topic").filter(|topic| !labs::is_omitted(topic.rest)) {
        let lab = labs::find(labs, topic.rest)
            .with_context(|| format!("line {}: unknown lab “{}”", topic.line, topic.rest))?;
        let read_time = |time: &Entry<'_>| {
            time.rest
                .parse::<u64>()
                .with_context(|| format!("line {}: expected a number of milliseconds", time.line))
        };
        topics.push(Topic {
            lab,
            question: bilingual(topic)?,
            at_us: fields(topic, "at-ms").next().map(read_time).transpose()?.map(|ms| ms * 1_000),
            hidden: fields(topic, "hide")
                .flat_map(|it| it.rest.split_whitespace())
                .map(str::to_owned)
                .collect(),
        });
    }
    let lead = fields(entry, "lead").next().map(bilingual).transpose()?;
    Ok(Group { title: bilingual(field(entry, "title")?)?, lead, topics })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_lab_must_be_in_one_group() {
        let lab = labs::test_lab();
        let group =
            |id| format!("group\n  title\n    en: T\n    zh: 题\n  topic {id}\n    en: Q?\n    zh: 问？\n");
        let outcome = |source: &str| read(source, &[&lab]).map(|it| it.len()).map_err(|it| it.to_string());
        assert_eq!(outcome(&group("a")), Ok(1));
        assert!(outcome("").unwrap_err().contains("is in 0"));
        assert!(outcome(&group("a").repeat(2)).unwrap_err().contains("is in 2"));
        assert!(outcome(&group("b")).unwrap_err().contains("line 5: unknown lab"));
    }
}
