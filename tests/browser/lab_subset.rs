//! A site that was built with `--labs` lists exactly those labs, and has no link to another.
//!
//! `cargo xtask test lab-subset` builds such a site, and runs these checks on it. So does `no-extensions`, whose site has
//! no link to an extension either.

use std::collections::BTreeSet;
use std::env;
use std::path::{Path, PathBuf};

use super::chapters::attributes;
use super::harness::dist_dir;
use crate::prelude::*;

checks![
    Once(every_link_leads_to_something_that_was_built),
    Once(home_page_and_menu_list_the_built_labs),
    Once(search_finds_only_the_built_labs),
    Once(extensions_are_offered_only_if_built),
];

/// The variable that lists the built labs, with the playground if the extensions were built.
pub(crate) const LABS_VARIABLE: &str = "FAULTSCOPE_LABS";

/// Returns the labs that were built and those that were omitted. Neither has the playground.
fn built_and_omitted() -> (Vec<&'static Lab>, Vec<&'static Lab>) {
    let ids = env::var(LABS_VARIABLE).unwrap();
    LABS.iter().partition(|lab| ids.split(',').any(|id| id == lab.id))
}

fn has_extensions() -> bool {
    env::var(LABS_VARIABLE).unwrap().split(',').any(|id| id == "playground")
}

/// Returns the built labs and, if it was built, the playground.
fn available_ids() -> BTreeSet<String> {
    env::var(LABS_VARIABLE).unwrap().split(',').map(str::to_owned).collect()
}

fn built_ids() -> BTreeSet<String> {
    built_and_omitted().0.iter().map(|lab| lab.id.to_owned()).collect()
}

fn list_pages(folder: &Path) -> Vec<PathBuf> {
    let mut pages = Vec::new();
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            pages.extend(list_pages(&path));
        } else if path.extension().is_some_and(|extension| extension == "html") {
            pages.push(path);
        }
    }
    pages
}

/// Returns the word of an app's URL fragment that can be a lab's id: `raft` in `play:raft` and in `raft/prevote`.
fn linked_lab(fragment: &str) -> &str {
    let prefixes = ["play:", "practice:", "setup:", "assignments/"];
    let rest = prefixes.iter().find_map(|prefix| fragment.strip_prefix(prefix)).unwrap_or(fragment);
    rest.split([':', '/', ';']).next().unwrap()
}

fn every_link_leads_to_something_that_was_built() {
    let (built, omitted) = built_and_omitted();
    let is_omitted =
        |id: &str| omitted.iter().any(|lab| lab.id == id) || (id == "playground" && !has_extensions());
    let pages = list_pages(&dist_dir());
    for lab in built {
        assert!(pages.contains(&dist_dir().join(format!("book/zh/{}.html", lab.id))), "{}", lab.id);
    }
    let home = dist_dir().join("index.html").canonicalize().unwrap();
    for page in pages {
        let html = fs::read_to_string(&page).unwrap();
        for block in attributes(&html, "source") {
            let mut labs = block.lines().filter_map(|line| line.strip_prefix("lab "));
            assert!(!labs.any(is_omitted), "{}: {block}", page.display());
        }
        for url in attributes(&html, "href").into_iter().filter(|url| !url.starts_with("https://")) {
            let place = format!("{}: {url}", page.display());
            let (file, fragment) = url.split_once('#').unwrap_or((url, ""));
            let mut target = match file.split('?').next().unwrap() {
                "" => page.clone(),
                file => page.with_file_name(file),
            };
            if target.is_dir() {
                target.push("index.html");
            }
            if target.canonicalize().expect(&place) == home {
                assert!(!is_omitted(linked_lab(fragment)), "{place}");
                assert!(has_extensions() || !fragment.starts_with("assignment"), "{place}");
            } else if !fragment.is_empty() {
                assert!(
                    fs::read_to_string(target).unwrap().contains(&format!(" id=\"{fragment}\"")),
                    "{place}"
                );
            }
        }
    }
}

/// Returns the labs to which the links that match `selector` lead, whether in the app or in the book.
fn labs_of_links(page: &mut Page, selector: &str) -> BTreeSet<String> {
    let urls = page
        .eval(&format!("[...document.querySelectorAll({selector:?})].map(it => it.getAttribute('href'))"));
    let urls: Vec<String> = serde_json::from_value(urls).unwrap();
    let lab_of = |url: &String| match url.strip_prefix('#') {
        Some(fragment) => linked_lab(fragment).to_owned(),
        None => Path::new(url).file_stem().unwrap().to_string_lossy().into_owned(),
    };
    urls.iter().map(lab_of).collect()
}

fn home_page_and_menu_list_the_built_labs() {
    let mut page = Page::open("", View::DESKTOP);
    assert_eq!(labs_of_links(&mut page, ".topic-list h3 a"), built_ids());
    assert_eq!(labs_of_links(&mut page, ".topics a"), built_ids());
    if !labs_of_links(&mut page, ".topic-list .puzzle-link").is_empty() {
        page.fast_forward_until("document.querySelector('#live-figure [data-painted]')");
    }
    for id in &available_ids() {
        page.set_hash(&format!("#{id}"));
        wait_for_lab(&mut page, id);
    }
    page.finish();
}

fn search_finds_only_the_built_labs() {
    let available = available_ids();
    for lab in LABS {
        let mut page = Page::open(&format!("#search:{}", lab.id), View::DESKTOP);
        page.wait_for("document.querySelector('.search-result, .no-results')");
        let found = labs_of_links(&mut page, ".search-result");
        assert!(found.is_subset(&available), "{}: {found:?}", lab.id);
        assert_eq!(found.contains(lab.id), available.contains(lab.id), "{}: {found:?}", lab.id);
        page.finish();
    }
}

fn extensions_are_offered_only_if_built() {
    assert_eq!(dist_dir().join("quickjs.wasm").exists(), has_extensions());
    let mut page = Page::open("#programmers", View::DESKTOP);
    page.wait_for("document.querySelector('.open-run')");
    for selector in ["a[href='#playground']", "#history-file"] {
        let is_offered = page.eval(&format!("document.querySelector({selector:?}) !== null"));
        assert_eq!(is_offered, has_extensions(), "{selector}");
    }
    page.finish();
}
