//! The page `#programmers`, which leads to what the extensions offer them, imported runs and the command line.

mod open_run;

use open_run::OpenRun;

use crate::components::header::site_header;
use crate::extensions;
use crate::hooks::Slot;
use crate::page_context::PageProps;
use crate::platform::styles;
use crate::prelude::*;

const INSTALL_COMMAND: &str = "cargo install --locked --path crates/cli";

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
                { for extensions::fill(Slot::ProgrammersPage(&props.on_intent), lang) }
                <OpenRun {lang} on_intent={props.on_intent.clone()} />
                <section>
                    <h2>{ strings::COMMAND_LINE.get(lang) }</h2>
                    <p>{ strings::COMMAND_LINE_HELP.get(lang) }</p>
                    <code translate="no">{ [&[INSTALL_COMMAND], extensions::EXAMPLE_COMMANDS].concat().join("\n") }</code>
                </section>
            </main>
        </div>
    }
}
