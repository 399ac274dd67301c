//! Divides the files that embeds load into the parts that a host can choose.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result};
use faultscope_site_shared::paths::{EMBED_FRAMES_FOLDER, INTERPRETER_FILE, PLAYGROUND};

use crate::chunks::{self, BINARY_CHUNK, EXPERIMENTS_SUFFIX};

/// The script that lists the chunks.
pub(super) const APP_SCRIPT: &str = "faultscope-page.js";
/// The page that embeds load.
pub(super) const EMBED_PAGE: &str = "embed.html";
const PLAYER_FILES: [&str; 11] = [
    APP_SCRIPT,
    EMBED_PAGE,
    "embed.js",
    "embed-start.js",
    "fault-scope.js",
    "faultscope-page_bg.wasm",
    "tokens.css",
    "figure.css",
    "player.css",
    "icon.svg",
    "worker.js",
];

/// The paths of each part: `player`, each lab, and the extras `chart`, `practice` and `puzzle`. Parts overlap. All but the player
/// are named after a chunk, by which `static/js/embed-frame.js` recognises a missing one. One more extra, `frames`, has the first
/// pictures of built-in lessons, of which a copy takes its labs'.
pub(super) type Parts = BTreeMap<String, BTreeSet<String>>;

/// Divides a site, given its [`APP_SCRIPT`] and the paths of its files. `licenses` go with the player.
pub(super) fn divide(script: &str, paths: &[&str], licenses: &[&str]) -> Result<Parts> {
    let mut parts = Parts::new();
    for (chunk, files) in chunks::parse_manifest(script)? {
        let mut files = Vec::from_iter(files.iter().map(|[path, _]| path.as_str()));
        let names = match chunk.as_str() {
            "embed" | "figure" | "importer" | "menu" | "observer" | "panels" | "runs" | "zlib" => {
                vec!["player"]
            }
            name @ ("chart" | "practice" | "puzzle") => vec![name],
            "worker" => vec!["chart", "puzzle"],
            "editor" | BINARY_CHUNK => vec![PLAYGROUND],
            name if name.ends_with(EXPERIMENTS_SUFFIX) => vec!["chart"],
            lab if chunks::is_lab_chunk(lab) => {
                let prefixes = [
                    format!("lessons/{lab}."),
                    format!("lessons/{lab}-"),
                    format!("{EMBED_FRAMES_FOLDER}/{lab}/opening."),
                ];
                files.extend(
                    paths
                        .iter()
                        .copied()
                        .filter(|path| prefixes.iter().any(|it| path.starts_with(it.as_str()))),
                );
                files.extend((lab == PLAYGROUND).then_some(INTERPRETER_FILE));
                vec![lab]
            }
            _ => continue,
        };
        for name in names {
            parts.entry(name.to_owned()).or_default().extend(files.iter().copied().map(str::to_owned));
        }
    }
    let frames =
        paths.iter().filter(|path| path.starts_with(EMBED_FRAMES_FOLDER) && path.contains("/lessons/"));
    parts.insert("frames".to_owned(), frames.copied().map(str::to_owned).collect());
    let player = parts.get_mut("player").context("the site has no player")?;
    player.extend(PLAYER_FILES.iter().chain(licenses).copied().map(str::to_owned));
    Ok(parts)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn part_has_only_its_own_files() {
        let chunks = ["figure", "home", "ring", "ring_experiments", "worker"]
            .map(|it| format!(r#"{it}: [["{it}",""]]"#));
        let script = format!("const CHUNKS = {{ {} }};", chunks.join(",\n"));
        let paths = [
            "frames/embeds/ring/opening.svg",
            "frames/embeds/ring/lessons/a.svg",
            "lessons/raft.json",
            "lessons/ring.json",
        ];
        let parts = divide(&script, &paths, &["LICENSE"]).unwrap();
        assert_eq!(Vec::from_iter(parts.keys()), ["chart", "frames", "player", "puzzle", "ring"]);
        assert_eq!(Vec::from_iter(&parts["ring"]), [paths[0], paths[3], "ring"]);
        assert_eq!(Vec::from_iter(&parts["chart"]), ["ring_experiments", "worker"]);
        assert!(parts["player"].contains("LICENSE") && !parts["player"].contains("home"));
    }
}
