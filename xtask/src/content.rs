//! The site content that the CLI generates: the list of labs, the search index, the interpreter, the pictures
//! and the chapters.

pub(crate) mod cards;
pub(crate) mod chapters;
mod source_stamps;

use std::collections::BTreeMap;
use std::panic::resume_unwind;
use std::path::Path;
use std::process::Command;
use std::sync::{Mutex, PoisonError};
use std::thread;

use anyhow::{Context, Result};
use chapters::ChapterContent;
use fs_err as fs;
use source_stamps::SourceStamps;

use crate::featured::{self, FeaturedRun};
use crate::lab_selection::LabSelection;
use crate::labs::{Cli, CliProfile, Lab, POSTER_VARIANTS};
use crate::{console, workspace};

/// Width and height of a poster in pixels.
const POSTER_SIZE: &str = "688x430";

/// The file name of the search index in the site.
pub(crate) const SEARCH_INDEX_FILE: &str = "search-index.txt";

/// The directory of the first frames within the site.
pub(crate) const FRAMES_FOLDER: &str = "frames";

/// The directory of those first frames that embeds show.
pub(crate) const EMBED_FRAMES_FOLDER: &str = "frames/embeds";

/// The site content that the CLI generates.
#[derive(PartialEq)]
pub(crate) struct GeneratedContent {
    /// The selected labs with built-in protocols.
    pub(crate) labs: Vec<Lab>,
    /// The selected labs that run the user's code.
    pub(crate) coding_labs: Vec<Lab>,
    pub(crate) search_index: String,
    /// The WebAssembly module of the JavaScript interpreter.
    pub(crate) interpreter: Vec<u8>,
    /// The Go program that compiles a solution to a course's Raft lab.
    pub(crate) raft_builder: String,
    /// The first frames and posters. Each line has a path in the site, a space and the file's content.
    pub(crate) pictures: String,
    /// The lessons and figures of each chapter, by the path of its page. Empty unless all labs are selected.
    pub(crate) chapters: BTreeMap<String, ChapterContent>,
    /// The social cards, by their path in the site. Empty unless they were requested.
    cards: BTreeMap<String, Vec<u8>>,
}

impl GeneratedContent {
    /// Builds and queries the CLI. A lab's pictures are rendered only if a source that affects them has changed.
    pub(crate) fn generate(profile: CliProfile, selection: &LabSelection, has_cards: bool) -> Result<Self> {
        // `serve` may start a build before the previous one has finished with the CLI and the cache.
        static GENERATING: Mutex<()> = Mutex::new(());
        let _guard = GENERATING.lock().unwrap_or_else(PoisonError::into_inner);
        // Reading these first ensures that a file that is edited during the build counts as changed next time.
        let stamps = SourceStamps::read(&workspace::root())?;
        let cli = Cli::build(profile, selection)?;
        thread::scope(|scope| {
            let search_index = scope.spawn(|| cli.run(&["search", "--index"]));
            let mut labs: Vec<Lab> =
                serde_json::from_str(&cli.run(&["labs", "--json"])?).context("invalid lab list")?;
            labs.retain(|lab| selection.contains(&lab.id));
            let featured = featured::load()?;
            let pictures = map_in_parallel(&labs, |lab| {
                let cache = workspace::root().join("target").join("pictures").join(&lab.id);
                cached(&cache, &stamps.of_lab(&lab.id), || render_pictures(&cli, lab, &featured))
            })?;
            let file = cli.path().with_file_name("quickjs.wasm");
            console::run(Command::new(cli.path()).arg("interpreter").arg(&file))?;
            let search_index = search_index.join().unwrap_or_else(|panic| resume_unwind(panic))?;
            let (coding_labs, labs): (_, Vec<_>) = labs.into_iter().partition(|lab| lab.runs_user_code);
            let chapters = chapters::render(&cli, if selection.is_all() { &labs } else { &[] }, &stamps)?;
            let cards = if has_cards {
                console::with_progress("meanwhile, rendering the social cards", "10 s", || {
                    cards::render(&cli, &labs, &stamps)
                })?
            } else {
                BTreeMap::new()
            };
            let (interpreter, pictures) = (fs::read(file)?, pictures.concat());
            let raft_builder = cli.run(&["build-raft", "--print-source"])?;
            Ok(Self { labs, coding_labs, search_index, interpreter, raft_builder, pictures, chapters, cards })
        })
    }

    /// Writes the first frames, the cards, and the posters, such as `posters/LAB.dark.svg`, which show each lab's preview.
    pub(crate) fn write_pictures(&self, site: &Path) -> Result<()> {
        let write = |name: &str, content: &[u8]| {
            let path = site.join(name);
            fs::create_dir_all(path.parent().unwrap_or(site))?;
            fs::write(path, content)
        };
        for line in self.pictures.lines() {
            let (name, content) = line.split_once(' ').context("the CLI printed a picture without a name")?;
            write(name, content.as_bytes())?;
        }
        Ok(self.cards.iter().try_for_each(|(name, png)| write(name, png))?)
    }
}

/// Returns a lab's lines of [`GeneratedContent::pictures`].
fn render_pictures(cli: &Cli, lab: &Lab, featured: &[FeaturedRun]) -> Result<String> {
    let mut args = vec!["first-frames".to_owned(), lab.id.clone()];
    for run in featured.iter().filter(|run| run.lab == lab.id) {
        args.push(format!("{}={}", run.middle_us()?, run.spec));
    }
    let frames = console::read_stdout(Command::new(cli.path()).args(args))?;
    let mut lines: String = frames.lines().map(|line| format!("{FRAMES_FOLDER}/{line}\n")).collect();
    for (language, theme, extension) in POSTER_VARIANTS {
        let options = ["--format=svg", "--size", POSTER_SIZE, "--theme", theme, "--lang", language];
        let svg = cli.run(&[&["run", &lab.preview_run], &options[..]].concat())?;
        lines += &format!("posters/{}.{extension} {}\n", lab.id, svg.replace('\n', " "));
    }
    Ok(lines)
}

/// Returns the text that `file` holds for `stamp`, a single line, or else computes the text and stores it there.
fn cached(file: &Path, stamp: &str, compute: impl FnOnce() -> Result<String>) -> Result<String> {
    if file.exists()
        && let Some((stored, text)) = fs::read_to_string(file)?.split_once('\n')
        && stored == stamp
    {
        return Ok(text.to_owned());
    }
    let text = compute()?;
    // An interrupted build must not leave half a file with a valid stamp.
    let partial = file.with_extension(std::process::id().to_string());
    fs::create_dir_all(file.parent().unwrap_or(file))?;
    fs::write(&partial, format!("{stamp}\n{text}"))?;
    fs::rename(partial, file)?;
    Ok(text)
}

/// Applies `function` to the items on all processors, and returns the results in order.
fn map_in_parallel<T: Sync, R: Send>(
    items: &[T],
    function: impl Fn(&T) -> Result<R> + Sync,
) -> Result<Vec<R>> {
    let mut results: Vec<Option<Result<R>>> = items.iter().map(|_| None).collect();
    let queue = Mutex::new(items.iter().zip(&mut results));
    let next = || queue.lock().unwrap_or_else(PoisonError::into_inner).next();
    thread::scope(|scope| {
        for _ in 0..thread::available_parallelism().map_or(1, usize::from) {
            scope.spawn(|| {
                while let Some((item, result)) = next() {
                    *result = Some(function(item));
                }
            });
        }
    });
    results.into_iter().flatten().collect()
}

#[cfg(test)]
mod tests {
    use anyhow::bail;

    use super::*;

    #[test]
    fn cache_is_used_only_for_the_same_stamp() {
        let file = std::env::temp_dir().join(format!("faultscope-cache-{}", std::process::id()));
        let get = |stamp, text: &str| cached(&file, stamp, || Ok(text.to_owned())).unwrap();
        assert_eq!([get("1", "a\nb"), get("1", "c"), get("2", "d")], ["a\nb", "a\nb", "d"]);
        assert!(cached(&file, "3", || bail!("failed")).is_err());
        assert_eq!(get("3", "e"), "e");
        fs::remove_file(file).unwrap();
    }
}
