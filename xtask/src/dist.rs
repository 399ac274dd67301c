//! `cargo xtask dist`: builds a static site that works under any path of any static host.
//!
//! `dist/faultscope.html` is the single-file build. It is part of the site because iframes that cannot load
//! modules fall back to it. `dist/posters/` holds a preview image of each lab for embeds, and
//! `dist/frames/` the pictures that the shell shows while the app loads, and an embed before it is clicked.
//! `dist/cards/` holds the social cards, which only previews of shared links request.

use anyhow::Result;
use faultscope_site_shared::BaseUrl;
use faultscope_site_shared::paths::SINGLE_FILE_PAGE;
use fs_err as fs;

use crate::content::Options;
use crate::postprocess::{BuildMode, metadata};
use crate::programs::Profile;
use crate::site::{self, ContentStart};
use crate::staging::build_and_replace;
use crate::{console, licenses, workspace};

/// Builds the site and prints its location, or that of the single-file build.
pub(crate) fn run(is_single_file: bool, generator: Profile, base_url: Option<BaseUrl>) -> Result<()> {
    let is_relative = base_url.is_none();
    build(generator, base_url)?;
    if is_single_file {
        println!("built dist/{SINGLE_FILE_PAGE}: a self-contained page that opens without a server");
    } else if is_relative {
        println!("built dist/: all paths are relative, so it can be served from any directory");
    } else {
        println!("built dist/: its canonical links, social cards and sitemap.xml refer to the base URL");
    }
    Ok(())
}

/// Builds the release site, replacing `dist/` only once the build is complete.
pub(crate) fn build(generator: Profile, base_url: Option<BaseUrl>) -> Result<()> {
    let options = Options { generator, has_cards: true, base_url, ..Options::default() };
    let (app, generated) = console::with_progress(
        "compiling the page and its content",
        "15 min at first, on two cores",
        || {
            let (app, content) = site::build(BuildMode::Release, &options, ContentStart::WithApp, &|_| ());
            let generated = content.wait();
            Ok((app?, generated?))
        },
    )?;
    console::with_progress("writing dist/", "15 s", || {
        build_and_replace(&workspace::dist(), |site| {
            app.write_site(site, Some(&generated))?;
            if options.base_url.is_some() {
                metadata::write_sitemap(site)?;
            }
            for name in ["LICENSE-APACHE", "LICENSE-MIT"] {
                fs::copy(workspace::root().join(name), site.join(name))?;
            }
            Ok(fs::write(site.join(licenses::FILE_NAME), licenses::site_notices()?)?)
        })
    })
}
