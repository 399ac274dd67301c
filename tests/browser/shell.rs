//! The static HTML shell, shown until the app loads or if it fails to load.

use tempfile::TempDir;

use super::harness::{Server, serve};
use super::lab_page::load_home_figure;
use super::site_fixtures::site_copy;
use crate::prelude::*;

checks![
    Once(shell_lists_labs_in_preferred_language),
    Once(shell_shows_only_linked_lab),
    Once(app_start_causes_no_layout_shift),
    Once(load_failure_is_reported_in_both_languages),
    Once(missing_webassembly_is_named_in_error)
];

/// Serves a copy of the site without its WebAssembly module, so that the shell stays visible.
fn site_without_wasm() -> (TempDir, Server) {
    let folder = site_copy();
    fs::remove_file(folder.path().join("faultscope-page_bg.wasm")).unwrap();
    let site = serve(folder.path().to_owned());
    (folder, site)
}

fn open(site: &Server, url_suffix: &str, view: View) -> Page {
    Page::open_url(&site.origin(), &format!("{}{url_suffix}", site.url()), view)
}

const VIEWS: [View; 3] = [View::DESKTOP, View { width: 1000, ..View::DESKTOP }, View::PHONE];

/// An expression for the top edges of the elements that must not shift when the app starts.
const TOP_EDGES_JS: &str = "['.hero h1', '.hero h1 + p', '.hero-actions', '.topic-cards', '.topic-list']
    .map(it => Math.round(document.querySelector(it).getBoundingClientRect().top))";

fn shell_lists_labs_in_preferred_language() {
    let (_folder, site) = site_without_wasm();
    for (language, lang) in [(Language::English, Lang::En), (Language::Chinese, Lang::Zh)] {
        let mut page = open(&site, "", View { language, ..View::DESKTOP });
        let text = page.eval("document.querySelector('.topic-list').innerText");
        let text = text.as_str().unwrap();
        for lab in LABS {
            assert!(text.contains(lab.title.get(lang)), "{} is not in the shell: {text}", lab.id);
            let link = format!("document.querySelector('.topic-list a[href=\"#{}\"]') !== null", lab.id);
            assert_eq!(page.eval(&link), true, "{}", lab.id);
        }
        let other = if lang == Lang::En { Lang::Zh } else { Lang::En };
        assert!(!text.contains(raft().title.get(other)), "only one language should be visible");
        drop(page.close()); // The missing module causes an expected console error.
    }
}

fn shell_shows_only_linked_lab() {
    let (_folder, site) = site_without_wasm();
    for (language, lang) in [(Language::English, Lang::En), (Language::Chinese, Lang::Zh)] {
        for lab in LABS {
            let view = View { language, ..View::PHONE };
            let mut page = open(&site, &format!("#{}", lab.preview_spec), view);
            let summary = page.eval("document.querySelector('.linked-lab').innerText");
            assert_eq!(summary, lab.title.get(lang), "the lab's problem may contradict a link's own run");
            drop(page.close());
            let mut page = open(&site, &format!("#play:{}", lab.id), view);
            let text = page.eval("document.querySelector('.shell main').innerText");
            let text = text.as_str().unwrap();
            assert!(text.contains(lab.title.get(lang)) && text.contains(lab.problem.get(lang)), "{text}");
            let others = LABS.iter().filter(|other| other.id != lab.id);
            assert!(others.into_iter().all(|other| !text.contains(other.problem.get(lang))), "{text}");
            drop(page.close());
        }
        let mut page = open(&site, "#nothing:at-all", View { language, ..View::PHONE });
        assert_eq!(page.eval("document.querySelector('.linked-lab')"), Value::Null);
        drop(page.close());
    }
}

fn app_start_causes_no_layout_shift() {
    let (_folder, site) = site_without_wasm();
    for view in VIEWS {
        let mut shell = open(&site, "", view);
        // A page that is merely loading has no error message above its content.
        shell.wait_for("document.querySelector('#loading[data-failed]')");
        shell.eval("document.querySelector('#loading').remove(), true");
        let before = shell.eval(TOP_EDGES_JS);
        drop(shell.close());
        let mut page = Page::open("", view);
        load_home_figure(&mut page);
        assert_eq!(page.eval(TOP_EDGES_JS), before, "{} px", view.width);
        page.finish();
    }
}

fn load_failure_is_reported_in_both_languages() {
    let (_folder, site) = site_without_wasm();
    for url_suffix in ["", "#raft:basic"] {
        let mut page = open(&site, url_suffix, View::DESKTOP);
        page.wait_for("document.querySelector('#loading[data-failed]')");
        let message = page.eval("document.querySelector('#loading').textContent");
        let message = message.as_str().unwrap();
        assert!(
            message.contains("Faultscope cannot start") && message.contains("Faultscope 无法启动"),
            "{message}"
        );
        assert_eq!(page.eval("document.querySelectorAll('#loading ~ [data-recovery=reload]').length"), 1);
        drop(page.close());
    }
}

fn missing_webassembly_is_named_in_error() {
    let folder = site_copy();
    for name in ["index.html", "faultscope.html"] {
        // Remove the CSP, which would block the injected script.
        let page = fs::read_to_string(folder.path().join(name)).unwrap();
        let (before, after) = page.split_once("<meta http-equiv=").unwrap();
        let (_, after) = after.split_once('>').unwrap();
        let page = format!("{before}<script>delete globalThis.WebAssembly</script>{after}");
        fs::write(folder.path().join(name), page).unwrap();
    }
    let site = serve(folder.path().to_owned());
    for url_suffix in ["", "faultscope.html"] {
        let mut page = open(&site, url_suffix, View::DESKTOP);
        page.wait_for("document.querySelector('#loading[data-failed]')");
        let message = page.eval("document.querySelector('#loading').textContent");
        let message = message.as_str().unwrap();
        assert!(message.contains("this browser has no WebAssembly"), "{url_suffix}: {message}");
        assert!(message.contains("浏览器不支持 WebAssembly"), "{url_suffix}: {message}");
        drop(page.close());
    }
}
