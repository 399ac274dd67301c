//! Smoke test: every page opens without errors or overflow in every viewport, language and theme.
//!
//! `cargo xtask screenshots` runs this test with `FAULTSCOPE_SHOTS` set to an output directory.
//! `FAULTSCOPE_SHOTS_ONLY` restricts it to cases whose name contains the given text.

use std::path::PathBuf;
use std::{env, fs};

use super::harness::{Language, Page, Theme, View};

const DEVICES: [View; 2] = [View::DESKTOP, View::PHONE];

/// One page of the site.
struct SitePage {
    /// Prefix of the page's screenshot file names.
    name: String,
    url_suffix: String,
}

#[test]
fn every_page_opens_in_every_view() {
    let screenshot_dir = env::var_os("FAULTSCOPE_SHOTS").map(PathBuf::from);
    let filter = env::var("FAULTSCOPE_SHOTS_ONLY").unwrap_or_default();
    let cases = all_cases();
    let selected: Vec<_> = cases.iter().filter(|(name, ..)| name.contains(&filter)).collect();
    assert!(!selected.is_empty(), "no case name contains `{filter}`; available: {}", case_names(&cases));

    let mut errors = Vec::new();
    for (name, url_suffix, view) in selected {
        let mut page = Page::open(url_suffix, *view);
        page.settle();
        if let Some(folder) = &screenshot_dir {
            fs::create_dir_all(folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
            let file = folder.join(format!("{name}.png"));
            // The home page scrolls, whereas a lab fills exactly one viewport.
            let png = if url_suffix.is_empty() { page.full_page_png() } else { page.viewport_png() };
            fs::write(&file, png).unwrap_or_else(|error| panic!("{}: {error}", file.display()));
        }
        errors.extend(check_page(&mut page, *view).into_iter().map(|error| format!("{name}: {error}")));
        errors.extend(page.close().into_iter().map(|error| format!("{name}: {error}")));
    }
    assert!(errors.is_empty(), "\n{}\n", errors.join("\n"));
}

/// Returns the name, URL suffix and view of every test case.
fn all_cases() -> Vec<(String, String, View)> {
    let mut cases = Vec::new();
    for site_page in site_pages() {
        for device in DEVICES {
            for language in Language::ALL {
                for theme in Theme::ALL {
                    let name = format!(
                        "{}-{}-{}-{}",
                        site_page.name,
                        language.tag(),
                        theme.css_value(),
                        device.width
                    );
                    cases.push((name, site_page.url_suffix.clone(), View { language, theme, ..device }));
                }
            }
        }
    }
    cases
}

/// Returns the home page and the target of each lab's card.
fn site_pages() -> Vec<SitePage> {
    let mut page = Page::open("", View::DESKTOP);
    let links = page.eval("[...document.querySelectorAll('a.lab-card')].map(card => card.hash)");
    page.finish();
    let links: Vec<&str> = links.as_array().into_iter().flatten().filter_map(|link| link.as_str()).collect();
    let labs = faultscope_labs::LABS.iter().map(|lab| {
        let prefix = format!("#{}:", lab.id);
        let link = links.iter().find(|link| link.starts_with(&prefix));
        let link = link.unwrap_or_else(|| panic!("no card on the home page links to {prefix}: {links:?}"));
        SitePage { name: lab.id.to_owned(), url_suffix: (*link).to_owned() }
    });
    let home = SitePage { name: "home".to_owned(), url_suffix: String::new() };
    [home].into_iter().chain(labs).collect()
}

/// Returns errors for horizontal overflow, an empty page or the wrong language.
fn check_page(page: &mut Page, view: View) -> Vec<String> {
    let mut errors = Vec::new();
    let mut check = |holds: bool, error: String| {
        if !holds {
            errors.push(error);
        }
    };
    let width = page.eval("document.documentElement.scrollWidth").as_u64().unwrap_or_default();
    check(width <= u64::from(view.width), format!("{width} pixels wide in a window of {}", view.width));
    let char_count = page.eval("document.body.innerText.trim().length").as_u64().unwrap_or_default();
    check(char_count > 0, "an empty page".to_owned());
    let language = page.eval("document.documentElement.lang");
    let tag = view.language.tag();
    let language_matches = language.as_str().is_some_and(|actual| actual.starts_with(tag));
    check(language_matches, format!("page language is {language}, expected {tag}"));
    errors
}

fn case_names(cases: &[(String, String, View)]) -> String {
    cases.iter().map(|(name, ..)| name.as_str()).collect::<Vec<_>>().join(", ")
}
