//! The lab page's sheets and top bar: settings, variants, language, theme, shortcut help and sharing.

use faultscope_lab::schema::engine::LOSS_PPM;

use super::lab_page::{fill_and_submit, final_hash, wait_for_focus};
use crate::prelude::*;

checks![
    Once(random_seed_comes_from_browser_and_goes_into_url),
    SampleLabs(settings_are_validated_and_stored_in_url),
    Once(browser_back_reverts_setting),
    Once(playback_keeps_what_is_being_typed),
    EveryLab(every_variant_can_be_chosen),
    SampleLabs(language_and_theme_apply_and_persist),
    Once(shortcut_help_opens_and_restores_focus),
    SampleLabs(shared_link_opens_same_run)
];

fn settings_are_validated_and_stored_in_url(lab: &'static Lab) {
    let mut page = open_at(lab, 20, View::DESKTOP);
    choose_from_menu(&mut page, ".settings-btn");
    page.click(".more-settings summary");
    page.wait_for("document.querySelector('.sheet.settings')");
    wait_for_url(&mut page, "psettings", true);
    let initial_hash = final_hash(&mut page);

    fill_and_submit(&mut page, "#set-loss_ppm", "much");
    page.wait_for("document.querySelector('.setting.wrong [role=alert]')");
    let actual = text_content(&mut page, ".setting.wrong [role=alert]");
    assert!(actual.contains("from 0 to 100 %"), "{actual}");
    assert_eq!(final_hash(&mut page), initial_hash, "an invalid value should not change the URL");
    fill_and_submit(&mut page, "#set-loss_ppm", "250");
    page.wait_for("document.querySelector('#set-loss_ppm').getAttribute('aria-invalid') === 'true'");

    fill_and_submit(&mut page, "#set-loss_ppm", "2.5");
    wait_for_url(&mut page, "loss_ppm=25000", true);
    page.wait_for("!document.querySelector('.setting.wrong')");
    assert_eq!(native_session(&mut page).settings().read(LOSS_PPM), 25_000);

    fill_and_submit(&mut page, "#set-seed", "x");
    page.wait_for("document.querySelector('#set-seed-help[role=alert]')");
    fill_and_submit(&mut page, "#set-seed", "99");
    wait_for_url(&mut page, ";s99", true);
    assert_eq!(native_session(&mut page).seed(), 99);
    page.click(".sheet .close");
    page.wait_for("!document.querySelector('.sheet')");
    page.finish();
}

fn browser_back_reverts_setting() {
    let lab = raft();
    let mut page = open_at(lab, 20, View::DESKTOP);
    choose_from_menu(&mut page, ".settings-btn");
    page.click(".more-settings summary");
    fill_and_submit(&mut page, "#set-seed", "99");
    wait_for_url(&mut page, ";s99", true);
    page.eval("history.back(), true");
    wait_for_url(&mut page, ";s7", true);
    page.wait_for("document.querySelector('#set-seed').value === '7'");
    assert_eq!(current_step(&mut page), 20);
    page.finish();
}

fn playback_keeps_what_is_being_typed() {
    let mut page = Page::open("#play:raft", View::DESKTOP);
    page.wait_for("document.querySelector('.challenges')");
    page.eval("[...document.querySelectorAll('button')].find(it => it.textContent.includes('Crash the leader')).click(), true");
    choose_from_menu(&mut page, ".settings-btn");
    page.click("#set-servers");
    page.eval("document.querySelector('#set-servers').select(), true");
    page.type_text("3");
    let step = current_step(&mut page);
    page.advance(2_000);
    assert!(current_step(&mut page) > step);
    assert_eq!(page.eval("document.querySelector('#set-servers').value"), "3");
    page.key("Enter");
    wait_for_url(&mut page, "servers=3", true);
    wait_for_url(&mut page, "psettings", true);
    page.finish();
}

fn every_variant_can_be_chosen(lab: &'static Lab) {
    let mut page = open_at(lab, 20, View::DESKTOP);
    // Iterate in reverse so that selecting the initial variant is also a change.
    for info in Vec::from_iter(lab.menu_variants(None)).iter().rev().map(|variant| variant.info()) {
        page.click(".more-controls .menu-trigger");
        page.click(".variant-chip");
        click_by_label(&mut page, ".variants-sheet .choices button", info.title.get(Lang::En));
        assert_variant(&mut page, lab.id, info.id);
    }
    page.finish();
}

/// Clicks the element that matches `selector` and is labelled `title`.
fn click_by_label(page: &mut Page, selector: &str, title: &str) {
    page.wait_for(&format!("document.querySelector({selector:?})"));
    let was_marked = page.eval(&format!(
        "(() => {{
            document.querySelector('[data-wanted]')?.removeAttribute('data-wanted');
            const name = it => (it.querySelector('b') ?? it).innerText.trim();
            const wanted = [...document.querySelectorAll({selector:?})].find(it => name(it) === {title:?});
            wanted?.setAttribute('data-wanted', '');
            return Boolean(wanted);
        }})()"
    ));
    assert_eq!(was_marked, true, "no {selector} is labelled {title}");
    page.click("[data-wanted]");
}

#[track_caller]
fn assert_variant(page: &mut Page, lab: &str, variant: &str) {
    page.wait_for(&format!("document.querySelector('.app').dataset.variant === '{variant}'"));
    page.fast_forward_until(&format!("decodeURIComponent(location.hash).startsWith('#{lab}:{variant};')"));
    wait_for_lab(page, lab);
}

fn language_and_theme_apply_and_persist(lab: &'static Lab) {
    let mut page = open_at(lab, 20, View::DESKTOP);
    assert_eq!(page.eval("document.documentElement.lang"), "en");
    assert_eq!(text_content(&mut page, ".top-bar h1"), lab.title.get(Lang::En));
    page.click(".toolbar > .language-switch[lang=zh-CN]");
    page.wait_for("document.documentElement.lang === 'zh-CN'");
    assert_eq!(text_content(&mut page, ".top-bar h1"), lab.title.get(Lang::Zh));
    assert!(diagram_svg(&mut page).contains("zh"), "the diagram should be in Chinese");

    let light = diagram_svg(&mut page);
    choose_from_menu(&mut page, ".theme-switch");
    page.wait_for("document.documentElement.dataset.theme === 'light'");
    assert_eq!(diagram_svg(&mut page), light, "the system theme is already light");
    // The menu stays open.
    page.click(".theme-switch");
    page.wait_for("document.documentElement.dataset.theme === 'dark'");
    assert_ne!(diagram_svg(&mut page), light);
    let background = page.eval("getComputedStyle(document.body).backgroundColor");

    reload(&mut page, lab.id);
    assert_eq!(page.eval("document.documentElement.lang"), "zh-CN", "the language should persist");
    assert_eq!(page.eval("document.documentElement.dataset.theme"), "dark");
    assert_eq!(page.eval("getComputedStyle(document.body).backgroundColor"), background);
    page.click(".toolbar > .language-switch[lang=en]");
    page.wait_for("document.documentElement.lang === 'en'");
    page.finish();
}

fn shortcut_help_opens_and_restores_focus() {
    let mut page = open_at(raft(), 20, View::DESKTOP);
    page.eval("document.querySelector('.playback .forward').focus()");
    page.key("?");
    page.wait_for("document.querySelector('.sheet[role=dialog]')");
    page.wait_for("document.querySelector('.sheet').contains(document.activeElement)");
    let actual = text_content(&mut page, ".sheet");
    for key in ["Space", "Home", "Esc"] {
        assert!(actual.contains(key), "{key} is not in {actual}");
    }
    page.key("Escape");
    page.wait_for("!document.querySelector('.sheet')");
    wait_for_focus(&mut page, ".playback .forward");
    page.finish();
}

fn shared_link_opens_same_run(lab: &'static Lab) {
    let mut page = open_at(lab, 20, View::DESKTOP);
    let before = diagram_svg(&mut page);
    choose_from_menu(&mut page, ".share");
    page.wait_for("document.querySelector('.sheet[role=dialog]')");
    let shown = "[...document.querySelectorAll('.sheet [readonly]')].filter(it => it.checkVisibility()).map(it => it.id)";
    assert_eq!(page.eval(shown), json!(["share-link"]));
    let fields =
        page.eval("[...document.querySelectorAll('.sheet input, .sheet textarea')].map(it => it.value)");
    let fields: Vec<String> = serde_json::from_value(fields).unwrap();
    let link =
        fields.iter().find(|it| it.starts_with("http")).unwrap_or_else(|| panic!("no link: {fields:?}"));
    let spec = faultscope_catalogue::open(&spec_at_step(lab, 20)).unwrap().spec().to_string();
    assert!(fields.contains(&spec), "{spec} is not in {fields:?}");
    let (_, fragment) = link.split_once('#').unwrap();
    let mut other = Page::open(&format!("#{fragment}"), View::DESKTOP);
    wait_for_lab(&mut other, lab.id);
    assert_eq!(current_step(&mut other), 20);
    assert_eq!(diagram_svg(&mut other), before);
    other.finish();
    page.finish();
}

fn random_seed_comes_from_browser_and_goes_into_url() {
    let script = "crypto.getRandomValues = (bytes) => bytes.fill(1)";
    let mut page = Page::open_with_script("#raft", View::DESKTOP, script);
    choose_from_menu(&mut page, ".settings-btn");
    page.click(".more-settings summary");
    page.click("#random-seed");
    let seed = u64::from(u32::from_le_bytes([1; 4]));
    wait_for_url(&mut page, &format!(";s{seed}"), true);
    assert_eq!(native_session(&mut page).seed(), seed);
    page.finish();
}
