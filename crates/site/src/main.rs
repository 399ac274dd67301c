//! The site generator. It writes everything in the site that comes from the labs, using `static/templates`.
//!
//! `cargo xtask` runs it in the workspace root. It then minifies the pages' inline code, adds their Content Security
//! Policy, and puts the [`Fragments`] into the pages that load the app.

mod book;
mod cache;
#[cfg(feature = "cards")]
mod card;
mod course;
mod essay;
mod extensions;
mod first_frames;
mod gallery;
mod glossary;
mod header;
mod home;
mod illustration;
mod labs;
mod metadata;
mod node_names;
mod pictures;
mod posters;
mod shell;
mod static_page;
#[cfg_attr(not(feature = "cards"), expect(dead_code, reason = "only the cards use their title"))]
mod strings;
mod text;
mod textbooks;
mod topics;
mod tutorials;

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use anyhow::{Context, Result, ensure};
use askama::Template;
use clap::Parser;
use faultscope_lesson::puzzle::names;
use faultscope_site_shared::featured::{self, FeaturedRun};
use faultscope_site_shared::{BaseUrl, Fragments, paths};
use fs_err as fs;
use rayon::prelude::*;
use serde_json::{Map, Value, json};

use crate::cache::Cache;
use crate::header::Header;
use crate::labs::SiteLab;
use crate::metadata::{Metadata, Page};
use crate::text::Localized;

/// The stack size of each thread. A user's program may need most of 2 MiB.
const STACK_BYTES: usize = 8 << 20;

/// Generates the site's content. Run it in the workspace root.
#[derive(Parser)]
struct Options {
    /// The directory to write into
    output: PathBuf,
    /// Add canonical links and hreflang links for a site published at this address
    #[arg(long, value_name = "URL")]
    base_url: Option<BaseUrl>,
    /// Render the social cards; needs the feature `cards`
    #[arg(long)]
    cards: bool,
    /// Reuse the pictures of a lab from the last run that gave it the same stamp
    #[arg(long = "stamp", value_name = "LAB=STAMP", value_parser = parse_stamp)]
    stamps: Vec<(String, String)>,
}

fn parse_stamp(text: &str) -> Result<(String, String)> {
    let (lab, stamp) = text.split_once('=').context("expected LAB=STAMP")?;
    Ok((lab.to_owned(), stamp.to_owned()))
}

fn main() -> ExitCode {
    let options = Options::parse();
    let threads =
        rayon::ThreadPoolBuilder::new().stack_size(STACK_BYTES).build().context("cannot start threads");
    if let Err(error) = threads.and_then(|threads| threads.install(|| generate(options))) {
        eprintln!("error: {error:#}");
        return ExitCode::FAILURE;
    }
    ExitCode::SUCCESS
}

fn generate(Options { output, base_url, cards, stamps }: Options) -> Result<()> {
    ensure!(!cards || cfg!(feature = "cards"), "--cards needs a generator with the feature `cards`");
    let write = |path: &str, content: &[u8]| -> Result<()> {
        let path = output.join(path);
        path.parent().map_or(Ok(()), fs::create_dir_all)?;
        Ok(fs::write(path, content)?)
    };
    let mut featured = featured::load(Path::new("."))?;
    featured.retain(|run| !labs::is_omitted(&run.lab));
    let (metadata, cache) = (Metadata { base_url, has_cards: cards }, Cache::new("target", stamps));
    let all_labs = Vec::from_iter(faultscope_catalogue::all_labs());
    let all_labs = all_labs.into_par_iter().map(SiteLab::new).collect::<Result<Vec<_>>>()?;
    let labs: Vec<&SiteLab> = all_labs.iter().filter(|lab| !lab.runs_user_code()).collect();
    let topics = course::chapters(&labs)?;
    let groups = topics::read(&fs::read_to_string(topics::SOURCE)?, &labs).context(topics::SOURCE)?;
    let header = |root| Header { topics: &topics, root, chapter: None }.render();

    // These are quick, so a mistake in their sources is reported before the pictures are drawn.
    for (page, body) in [
        (static_page::TEACHERS, course::render(&labs)?),
        (static_page::GLOSSARY, glossary::render(&labs)?),
        (static_page::TUTORIALS, tutorials::render(&labs)?),
        (static_page::AUTHORS, gallery::render(&all_labs)?),
        (static_page::UNAVAILABLE, static_page::UnavailableBody.render()?),
    ] {
        write(page.path, page.render(&header("./")?, &body, &metadata)?.as_bytes())?;
    }
    write(paths::SEARCH_INDEX_FILE, faultscope_glossary::search_index()?.as_str().as_bytes())?;
    for lab in faultscope_catalogue::all_labs() {
        write(&names::path(lab), names::write(lab).as_bytes())?;
    }
    for (path, content) in extensions::files() {
        write(path, &content)?;
    }

    let draw = |lab: &SiteLab| {
        let render = || Ok(first_frames::render(lab.definition)? + &posters::render(lab.definition)?);
        cache
            .get("pictures", lab.id, lab.id, render)
            .with_context(|| format!("cannot draw the lab {}", lab.id))
    };
    let pictures = all_labs.par_iter().map(draw).collect::<Result<String>>()?;
    for line in pictures.lines() {
        let (path, content) = line.split_once(' ').context("a picture has no path")?;
        write(path, content.as_bytes())?;
    }
    for (path, content) in book::render(&labs, &metadata, &cache)? {
        write(&path, content.as_bytes())?;
    }
    if cards {
        #[cfg(feature = "cards")]
        card::render_all(&labs, &cache)?.iter().try_for_each(|(path, png)| write(path, png))?;
    }
    groups.par_iter().flat_map(|group| &group.topics).try_for_each(|topic| {
        topic
            .pictures()
            .context(topics::SOURCE)?
            .iter()
            .try_for_each(|(path, svg)| write(path, svg.as_bytes()))
    })?;
    for run in &featured {
        home::stills(run)?.iter().try_for_each(|(path, svg)| write(path, svg.as_bytes()))?;
    }
    let fragments = render_fragments(
        &all_labs,
        home::render(&labs, &groups, &featured)?,
        &featured,
        &pictures,
        header("")?,
        &metadata,
    )?;
    write(paths::FRAGMENTS_FILE, &serde_json::to_vec(&fragments)?)
}

fn render_fragments(
    all_labs: &[SiteLab],
    home: String,
    featured: &[FeaturedRun],
    pictures: &str,
    header: String,
    metadata: &Metadata,
) -> Result<Fragments> {
    let tags = |path, title, description| metadata.head_tags(&Page::bilingual(path, title, description));
    let titles = all_labs.iter().map(|lab| {
        let title = lab.title.bilingual();
        (lab.id.to_owned(), json!([title.en, title.zh]))
    });
    Ok(Fragments {
        header,
        home,
        frame_index: shell::FrameIndex::new(all_labs, featured, pictures).render()?,
        home_tags: tags(paths::HOME_PAGE, strings::HOME_TITLE, strings::HOME_DESCRIPTION)?,
        embed_tags: tags(paths::EMBED_PAGE, strings::EMBED_TITLE, strings::EMBED_DESCRIPTION)?,
        single_file_tags: tags(
            paths::SINGLE_FILE_PAGE,
            strings::SINGLE_FILE_TITLE,
            strings::SINGLE_FILE_DESCRIPTION,
        )?,
        lab_titles: Value::Object(Map::from_iter(titles)).to_string(),
    })
}
