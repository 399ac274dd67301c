//! The page `#programmers`, which leads to the editor, the history checker, imported runs and the command line.

mod open_run;

use faultscope_catalogue::CODING_LAB;
use open_run::OpenRun;

use crate::components::header::site_header;
use crate::components::history_picker::history_picker;
use crate::page_context::PageProps;
use crate::platform::styles;
use crate::prelude::*;

const COMMANDS: [&str; 3] = [
    "cargo install --locked --path crates/cli",
    "faultscope check playground --variant echo --node echo.js",
    "faultscope history history.edn",
];

/// The programmers' page.
#[component]
pub(crate) fn ProgrammersPage(props: &PageProps) -> Html {
    styles::adopt("programmers", include_str!("../../static/css/programmers.css"));
    let lang = props.lang;
    let title = strings::PROGRAMMERS_TITLE.get(props.lang);
    use_effect_with(title, |title| gloo::utils::document().set_title(&format!("{title} – Faultscope")));
    html! {
        <div class="app home-page">
            { site_header(lang, props.theme, &props.on_intent) }
            { props.error_card.clone() }
            <main class="programmers">
                <h1>{ title }</h1>
                <section>
                    <h2>{ CODING_LAB.title.get(lang) }</h2>
                    <p>{ strings::OWN_CODE_HELP.get(lang) }</p>
                    <a class="btn primary" href={format!("#{}", CODING_LAB.id)}>{ strings::OWN_CODE_OPEN.get(lang) }</a>
                </section>
                <section>
                    <h2>{ strings::OWN_HISTORY.get(lang) }</h2>
                    { history_picker(lang, &props.on_intent) }
                </section>
                <OpenRun {lang} on_intent={props.on_intent.clone()} />
                <section>
                    <h2>{ strings::COMMAND_LINE.get(lang) }</h2>
                    <p>{ strings::COMMAND_LINE_HELP.get(lang) }</p>
                    <code translate="no">{ COMMANDS.join("\n") }</code>
                </section>
            </main>
        </div>
    }
}
