//! `faultscope stills`: draws the first frame of every block in a folder, for embeds to show while they load.

use std::collections::BTreeMap;
use std::{fs, io};

use faultscope_markdown::{self as markdown, BlockContent, FencedBlock};
use faultscope_practice::PracticeLink;
use faultscope_scene::theme::define_variables;
use faultscope_scene::{Scene, SvgOptions, Theme, svg};
use walkdir::{DirEntry, WalkDir};

use crate::arguments::StillsArgs;
use crate::input::read_file;
use crate::output::cannot_write;
use crate::output::record::{Digest, Origin, Record};
use crate::prelude::*;

/// The folder in which `static/js/fault-scope.js` and the plugins look for stills.
const FOLDER: &str = "faultscope-stills";
/// The name and size in pixels of each layout. The size is about that of a live figure's picture.
const LAYOUTS: [(&str, (f64, f64)); 2] = [("narrow", (374.0, 416.0)), ("wide", (700.0, 400.0))];
/// The usual folders of dependencies and of generators' output.
const GENERATED_FOLDERS: [&str; 3] = ["node_modules", "_build", "_site"];

/// Replaces the stills in the output folder, unless a block is invalid.
pub(crate) fn execute(args: &StillsArgs, out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    let blocks = read_folder(&args.folder)?;
    if blocks.is_empty() {
        eprintln!("faultscope: nothing was drawn: {} has no `faultscope` block with a picture", args.folder);
        return Ok(CliOutcome::Failed);
    }
    let mut files = BTreeMap::new();
    for (block, lang) in blocks.iter().flat_map(|block| Lang::ALL.map(|lang| (block, lang))) {
        let scenes = block.stills(lang, LAYOUTS.map(|(_, size)| size)).map_err(CliError::Input)?;
        for ((layout, _), scene) in LAYOUTS.into_iter().zip(scenes) {
            let (name, image) =
                (format!("{}.{layout}.{}.svg", key(&block.text), lang.tag()), image(&scene, lang));
            if let Some((other, _)) =
                files.insert(name, (&block.file, image.clone())).filter(|it| it.1 != image)
            {
                let reason = "have different blocks with the same lines; add a “# comment” line to one";
                return Err(CliError::Input(format!("{other} and {} {reason}", block.file)));
            }
        }
    }
    let folder = Path::new(args.output.as_ref().unwrap_or(&args.folder)).join(FOLDER);
    let images = BTreeMap::from_iter(files.into_iter().map(|(name, (_, image))| (name, image)));
    let count = replace_stills(&folder, &images).map_err(|error| cannot_write(&folder, &error))?;
    writeln!(out, "wrote {count} stills to {}", folder.display())?;
    Ok(CliOutcome::Passed)
}

/// Writes `images` by name, removes the stills of blocks that are gone, and returns the number written. Files that the author has
/// added or changed stay.
fn replace_stills(folder: &Path, images: &BTreeMap<String, String>) -> io::Result<usize> {
    fs::create_dir_all(folder)?;
    let record = Record::read(folder)?;
    for entry in fs::read_dir(folder)? {
        let name = entry?.file_name().to_string_lossy().into_owned();
        if is_still_name(&name) && !images.contains_key(&name) && record.origin(&name, None)? == Origin::Ours
        {
            fs::remove_file(folder.join(name))?;
        }
    }
    let mut written = Vec::new();
    for (name, image) in images {
        let (path, digest) = (folder.join(name), Digest::of(image.as_bytes())?);
        if record.origin(name, Some(&digest))? == Origin::Ours {
            fs::write(path, image)?;
            written.push((name.clone(), digest));
        } else {
            eprintln!(
                "faultscope: kept your version of {}; delete it to have it drawn again",
                path.display()
            );
        }
    }
    let count = written.len();
    Record::add(folder, written);
    Ok(count)
}

/// Returns whether a name has the form `KEY.LAYOUT.LANGUAGE.svg`. The folder may also hold results of other commands.
fn is_still_name(name: &str) -> bool {
    let [key, layout, _, "svg"] = Vec::from_iter(name.split('.'))[..] else { return false };
    key.parse::<u32>().is_ok() && LAYOUTS.iter().any(|(known, _)| *known == layout)
}

/// Reads the blocks of all documents, except for practice questions, which have no fixed picture.
fn read_folder(folder: &str) -> Result<Vec<FencedBlock>, CliError> {
    let is_source = |entry: &DirEntry| {
        let name = entry.file_name().to_string_lossy();
        let is_player = entry.path().join("fault-scope.js").exists();
        entry.depth() == 0 || !(name.starts_with('.') || GENERATED_FOLDERS.contains(&&*name) || is_player)
    };
    let entries = WalkDir::new(folder).sort_by_file_name().into_iter().filter_entry(is_source);
    let paths: Result<Vec<_>, _> = entries.map(|entry| entry.map(DirEntry::into_path)).collect();
    let paths = paths.map_err(|error| CliError::Input(error.to_string()))?;
    let mut names = Vec::from_iter(paths.iter().map(|path| path.display().to_string()));
    names.retain(|name| markdown::is_document(name));
    // A URL such as `/handbook/lessons/a.lesson` names a file in one of the generator's static folders.
    let read_lesson = move |url: &str| {
        let mut suffixes = url.match_indices('/').map(|(at, _)| &url[at + 1..]);
        let served = suffixes.find_map(|suffix| paths.iter().find(|path| path.ends_with(suffix)));
        let served = served.filter(|_| url.starts_with('/') && !Path::new(url).exists());
        read_file(served.and_then(|path| path.to_str()).unwrap_or(url)).map_err(|error| error.to_string())
    };
    let mut blocks = Vec::new();
    for name in &names {
        blocks.extend(markdown::read_blocks(name, &read_file(name)?, &read_lesson).map_err(CliError::Input)?);
    }
    blocks.retain(
        |it| !matches!(&it.content, BlockContent::Run(link) if link.starts_with(PracticeLink::PREFIX)),
    );
    Ok(blocks)
}

/// Identifies a block as `stillKey` in `static/js/fault-scope.js` does: by the sum of its lines' FNV-1a hashes, since attributes
/// have no order. It leaves out what hosts rewrite: spacing, posters and the folder of a lesson.
fn key(block: &str) -> u32 {
    let hashes = block.lines().filter_map(|line| {
        let words = Vec::from_iter(line.split_whitespace());
        let text = match *words.first()? {
            "caption" | "check" | "poster" | "poster-dark" => return None,
            "lesson-src" => words.last()?.rsplit('/').next()?.to_owned(),
            _ => words.join(" "),
        };
        Some(
            text.bytes()
                .fold(0x811c_9dc5_u32, |hash, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193)),
        )
    });
    hashes.fold(0, u32::wrapping_add)
}

/// Writes a transparent image, which has the dark theme if its URL ends in `#dark`.
fn image(scene: &Scene, lang: Lang) -> String {
    let options =
        SvgOptions { background: None, use_css_variables: true, language: lang.tag(), id_prefix: "" };
    let markup = svg(scene, Theme::Light, &options).replacen("<svg ", "<svg id=\"dark\" ", 1);
    let [light, dark] = [Theme::Light, Theme::Dark].map(|theme| define_variables(&markup, theme));
    markup.replacen("</svg>", &format!("<style>:root{{{light}}}:target{{{dark}}}</style></svg>"), 1)
}
