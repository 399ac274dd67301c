//! Generates the home page's content, and the stills that stand in for its figure. `static/js/home.js` drives both.
//!
//! The content is a static gallery outside the app's element. The app adds only the header and an ordinary figure
//! (`src/pages/home.rs`).

use anyhow::{Context, Error, Result, bail};
use askama::Template;
use faultscope_catalogue::places::Place;
use faultscope_framework::run::lesson_link::{self, BLOCK_PREFIX};
use faultscope_lab::LessonSource;
use faultscope_lab::i18n::Lang;
use faultscope_lesson::block::Embed;
use faultscope_scene::{SvgOptions, Theme, svg};
use faultscope_site_shared::featured::{FeaturedRun, SOURCE};
use faultscope_site_shared::{Bilingual, paths};

use crate::labs::{self, SiteLab};
use crate::pictures::shorten;
use crate::strings;
use crate::text::Localized;
use crate::topics::Group;

/// The size in CSS pixels for each of [`paths::STILL_WIDTHS`]: that of the live picture on a phone and on a laptop.
const STILL_SIZES: [(f64, f64); 2] = [(390.0, 324.0), (680.0, 396.0)];

#[derive(Template)]
#[template(path = "home.html")]
struct Home<'a> {
    cards: Vec<Card<'a>>,
    groups: &'a [Group<'a>],
}

impl Home<'_> {
    /// Returns the card of a topic that the figure can show.
    fn card_of(&self, lab: &SiteLab) -> Option<&Card<'_>> {
        self.cards.iter().find(|card| card.lab.id == lab.id)
    }
}

/// A topic that the figure can show.
struct Card<'a> {
    lab: &'a SiteLab,
    title: Bilingual,
    /// The URL fragment of the figure's block, without the `#`.
    fragment: String,
    /// The label of the figure's button.
    action: Bilingual,
    puzzle: &'static LessonSource,
}

impl<'a> Card<'a> {
    fn new(run: &FeaturedRun, topics: &[&'a SiteLab]) -> Result<Self> {
        let Embed::Figure(figure) = faultscope_catalogue::open_block(&run.block).map_err(Error::msg)? else {
            bail!("the figure of “{}” needs a “control” line", run.lab);
        };
        let label = |lang| {
            figure.controls(&figure.start, None, lang).into_iter().next().context("the figure has no button")
        };
        let lab = labs::find(topics, &run.lab).with_context(|| format!("unknown lab “{}”", run.lab))?;
        Ok(Self {
            lab,
            puzzle: lab
                .definition
                .lesson(&run.puzzle)
                .with_context(|| format!("unknown puzzle “{}”", run.puzzle))?,
            title: run.title.clone(),
            fragment: format!("{BLOCK_PREFIX}{}", lesson_link::encode(&run.block)),
            action: Bilingual { en: label(Lang::En)?.label, zh: label(Lang::Zh)?.label },
        })
    }
}

/// Returns the page's `main` element.
pub(crate) fn render(labs: &[&SiteLab], groups: &[Group<'_>], featured: &[FeaturedRun]) -> Result<String> {
    let cards = featured.iter().map(|run| Card::new(run, labs)).collect::<Result<_>>().context(SOURCE)?;
    Ok(Home { cards, groups }.render()?)
}

/// Returns the path in the site and the SVG of a figure's first frame, in each width and language. Unlike most
/// pictures, they are cached for offline use.
pub(crate) fn stills(run: &FeaturedRun) -> Result<Vec<(String, String)>> {
    let mut files = Vec::new();
    for lang in Lang::ALL {
        let scenes =
            faultscope_markdown::stills(&run.block, lang, STILL_SIZES).map_err(Error::msg).context(SOURCE)?;
        for (width, mut scene) in paths::STILL_WIDTHS.into_iter().zip(scenes) {
            scene.marks_mut().for_each(shorten);
            let options = SvgOptions {
                background: None,
                use_css_variables: true,
                id_prefix: "still",
                language: lang.tag(),
            };
            files.push((
                format!("stills/{}.{width}.{}.svg", run.lab, lang.tag()),
                svg(&scene, Theme::default(), &options),
            ));
        }
    }
    Ok(files)
}
