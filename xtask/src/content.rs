//! Runs the site generator, `crates/site`, and holds what it wrote.

mod source_stamps;

use std::collections::BTreeMap;
use std::path::Path;
use std::process::Command;
use std::sync::{Mutex, PoisonError};

use anyhow::{Context, Result, ensure};
use faultscope_site_shared::paths::{
    BOOK_FOLDER, CARDS_FOLDER, FRAGMENTS_FILE, FRAMES_FOLDER, POSTERS_FOLDER,
};
use faultscope_site_shared::{BaseUrl, Fragments};
use fs_err as fs;
use source_stamps::SourceStamps;

use crate::labs::LabSelection;
use crate::programs::{self, Profile};
use crate::{staging, workspace};

/// The directories whose files, apart from pages, are pictures.
const PICTURE_FOLDERS: [&str; 4] = [BOOK_FOLDER, CARDS_FOLDER, FRAMES_FOLDER, POSTERS_FOLDER];

/// What content a site has, and how it is generated.
#[derive(clap::Args, Clone, Debug, Default)]
pub(crate) struct Options {
    #[command(flatten)]
    pub(crate) labs: LabSelection,
    /// The build of the site generator
    #[arg(long, value_enum, default_value_t, hide = true, conflicts_with = "ids")]
    pub(crate) generator: Profile,
    /// Whether to render the social cards, which only a published site needs.
    #[arg(skip)]
    pub(crate) has_cards: bool,
    #[arg(skip)]
    pub(crate) base_url: Option<BaseUrl>,
}

/// The output of the site generator. Files are keyed by their path in the site.
#[derive(Default, PartialEq)]
pub(crate) struct GeneratedContent {
    pub(crate) fragments: Fragments,
    /// The chapters and the other pages that do not load the app, before post-processing.
    pub(crate) pages: BTreeMap<String, String>,
    /// The files that the app loads, such as the search index.
    data: BTreeMap<String, Vec<u8>>,
    pictures: BTreeMap<String, Vec<u8>>,
}

impl GeneratedContent {
    /// Builds and runs the generator. It renders a lab's pictures only if a source that affects them has changed.
    pub(crate) fn generate(options: &Options) -> Result<Self> {
        // `serve` may start a build before the previous one has finished with the generator and its cache.
        static GENERATING: Mutex<()> = Mutex::new(());
        let _guard = GENERATING.lock().unwrap_or_else(PoisonError::into_inner);
        let root = workspace::root();
        // Reading these first ensures that a file that is edited during the build counts as changed next time.
        let stamps = SourceStamps::read(&root)?;
        let mut generator =
            Command::new(programs::build_generator(options.generator, &options.labs, options.has_cards)?);
        generator.current_dir(&root).args(options.has_cards.then_some("--cards"));
        generator.args(options.base_url.iter().flat_map(|url| ["--base-url", url.as_str()]));
        // A chapter may have a figure of another lab, so its pictures also depend on which labs are built.
        let selection = options.labs.features();
        generator.args(stamps.lab_ids().map(|id| format!("--stamp={id}={} {selection}", stamps.of_lab(id))));
        staging::with_scratch_dir("content", |folder| {
            let output = generator.arg(folder).output().context("cannot start the site generator")?;
            let messages = String::from_utf8_lossy(&output.stderr);
            ensure!(
                output.status.success(),
                "the site generator failed ({}):\n{}",
                output.status,
                messages.trim()
            );
            eprint!("{messages}");
            Self::read(folder)
        })
    }

    fn read(folder: &Path) -> Result<Self> {
        let mut content = Self::default();
        for file in workspace::list_files(folder)? {
            let (name, bytes) = (file.to_string_lossy().replace('\\', "/"), fs::read(folder.join(&file))?);
            if name == FRAGMENTS_FILE {
                content.fragments = serde_json::from_slice(&bytes).context(FRAGMENTS_FILE)?;
            } else if name.ends_with(".html") {
                content.pages.insert(name, String::from_utf8(bytes)?);
            } else if PICTURE_FOLDERS.iter().any(|pictures| file.starts_with(pictures)) {
                content.pictures.insert(name, bytes);
            } else {
                content.data.insert(name, bytes);
            }
        }
        Ok(content)
    }

    /// Writes the files that the app loads.
    pub(crate) fn write_data(&self, site: &Path) -> Result<()> {
        self.data.iter().try_for_each(|(name, bytes)| workspace::write_file(&site.join(name), bytes))
    }

    /// Writes the first frames, the posters, the cards and the chapters' figures.
    pub(crate) fn write_pictures(&self, site: &Path) -> Result<()> {
        self.pictures.iter().try_for_each(|(name, bytes)| workspace::write_file(&site.join(name), bytes))
    }
}
