//! Downloads an assignment as a SCORM package, and talks to the launch page when running inside one.

use faultscope_assignment::scorm::{APP_FILE, Launch, package};
use faultscope_assignment::{Assignment, Error, SavedAssignments, Scorecard, Work};
use js_sys::{Array, Function, Reflect, Uint8Array};
use wasm_bindgen::JsValue;
use web_sys::{Blob, BlobPropertyBag};

use super::widgets::{alert, button};
use crate::platform::files;
use crate::prelude::*;
use crate::state::work;

/// Calls a function of the launch page. It fails outside a package.
fn call(name: &str, argument: &str) -> Result<JsValue, JsValue> {
    let get = |object: JsValue, key: &str| Reflect::get(&object, &key.into());
    let function = ["parent", "faultscopeScorm", name].into_iter().try_fold(js_sys::global().into(), get)?;
    function.unchecked_into::<Function>().call1(&JsValue::NULL, &argument.into())
}

/// Returns what the learning platform knows, if one has launched this assignment.
pub(super) fn launch(assignment: &Assignment) -> Option<Launch> {
    serde_json::from_str(&call("launch", &assignment.to_string()).ok()?.as_string()?).ok()
}

/// Returns the work that the platform holds for its student, if there is a platform.
pub(super) fn resume(assignment: &Assignment) -> Option<Result<Work, Error>> {
    let launch = launch(assignment)?;
    work::set_kept_by_host(&SavedAssignments::KIND);
    Some(launch.work(assignment))
}

/// Sends the work and its score to the platform, if there is one. The launch page shows whether it was saved.
pub(super) fn report(card: &Scorecard) {
    if let Some(launch) = launch(&card.work().assignment)
        && let Err(error) = call("report", &serde_json::json!(launch.report(card)).to_string())
    {
        web_sys::console::error_2(&"failed to report to the learning platform:".into(), &error);
    }
}

/// Properties of [`PackageButton`].
#[derive(PartialEq, Properties)]
pub(super) struct PackageButtonProps {
    pub(super) assignment: Assignment,
    pub(super) lang: Lang,
}

/// The button that downloads the package.
#[component]
pub(super) fn PackageButton(props: &PackageButtonProps) -> Html {
    let assignment = props.assignment.clone();
    let lang = props.lang;
    // The latest result, or `None` while a package is being made.
    let result = use_state(|| Some(Ok(())));
    let label = if result.is_none() { strings::SCORM_PACKING } else { strings::SCORM_DOWNLOAD };
    let error = (*result).clone().and_then(Result::err);
    let onclick = Callback::from(move |_| {
        if result.is_some() {
            let assignment = assignment.clone();
            let result = result.setter();
            result.set(None);
            spawn_local(async move { result.set(Some(download(&assignment, lang).await)) });
        }
    });
    html! { <>{ button("btn download-scorm", label.get(lang), onclick) }{ alert(error) }</> }
}

async fn download(assignment: &Assignment, lang: Lang) -> Result<(), String> {
    let app = host::fetch_text(APP_FILE).await.ok().and_then(|app| app.as_string());
    // Some hosts answer a request for a missing file with another page.
    let app = app.filter(|app| app.contains(" id=\"program\">"));
    let app = app.ok_or_else(|| fill!(strings::SCORM_NO_APP, lang, file = APP_FILE))?;
    let bytes = package(assignment, &app).map_err(|error| error.to_string())?;
    let options = BlobPropertyBag::new();
    options.set_type("application/zip");
    Blob::new_with_u8_array_sequence_and_options(&Array::of1(&Uint8Array::from(&bytes[..])), &options)
        .and_then(|blob| files::download_blob(&assignment.file_name("scorm", "zip"), &blob))
        .map_err(|_| strings::DOWNLOAD_BLOCKED.get(lang).to_owned())
}
