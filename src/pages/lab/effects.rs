//! Performs the controller's effects in the browser.

use faultscope_controller::narrator::script_path;
use faultscope_controller::url::HistoryEntry;
use faultscope_controller::{Effect, Input};
use faultscope_framework::run::link::{MAX_PLAIN_LEN, has_codec};
use gloo::render::request_animation_frame;
use gloo::timers::callback::Timeout;
use js_sys::{JSON, Reflect};
use wasm_bindgen_futures::spawn_local;
use yew::Context;

use super::{LabPage, LabState, Msg};
use crate::components::panes;
use crate::platform::{focus, host, panic_screen, route, slices};
use crate::state::progress;

/// The maximum lag of the panels while scrubbing.
const PANEL_REFRESH_DELAY_MS: u32 = 100;

impl LabPage {
    /// Performs effects in order. Returns whether the page should re-render.
    pub(super) fn perform(&mut self, ctx: &Context<Self>, effects: Vec<Effect>) -> bool {
        self.diagrams.follow(&self.controller);
        let props = ctx.props();
        let mut should_render = false;
        for effect in effects {
            let link = ctx.link().clone();
            let send = move |input| link.send_message(Msg::Input(input));
            match effect {
                Effect::Render => should_render = true,
                Effect::Paint => self.paint(ctx),
                Effect::RequestFrame => {
                    self.frame = Some(request_animation_frame(move |now_ms| send(Input::Frame(now_ms))));
                }
                Effect::CancelFrame => self.frame = None,
                Effect::RequestSlice => slices::schedule(move || send(Input::Slice)),
                Effect::ScheduleRefresh => {
                    let refresh = move || send(Input::RefreshPanels);
                    self.refresh_timer.get_or_insert_with(|| Timeout::new(PANEL_REFRESH_DELAY_MS, refresh));
                }
                Effect::PanelsRefreshed => {
                    self.refresh_timer = None;
                    let spec = self.controller.state.session().read().spec_without_fingerprint().to_string();
                    panic_screen::set_run_spec(&spec);
                    if spec.len() > MAX_PLAIN_LEN {
                        self.request_link_codec(ctx);
                    }
                    if let Some(observer) = &props.observer {
                        observer.emit(LabState {
                            lesson: self.controller.state.lesson_state().clone(),
                            exercise: self.controller.attempt_state(),
                            puzzle_moves: self.controller.puzzle_moves().to_owned(),
                            is_puzzle_won: self.controller.puzzle_solution().is_some(),
                            has_used_hint: self.controller.has_used_puzzle_hint(),
                            run: self.controller.state.session().clone(),
                        });
                    }
                }
                Effect::ScheduleUrlUpdate if let Some(figure) = &props.figure => {
                    figure.report_change(&self.controller);
                }
                Effect::ScheduleUrlUpdate | Effect::ReplaceUrl(_) | Effect::PushUrl(_)
                    if props.observer.is_some() => {}
                Effect::ScheduleUrlUpdate => {
                    let run = self.controller.state.session().clone();
                    props.url_writer.schedule(move || HistoryEntry::new(&run.read()));
                }
                Effect::ReplaceUrl(entry) => props.url_writer.flush(&entry),
                Effect::PushUrl(entry) => route::push(&entry),
                Effect::ShowRun(run) => props.on_show_run.emit(run),
                Effect::Forward(intent) => props.on_intent.emit(intent),
                Effect::FetchLesson(lab, id) => spawn_local(async move {
                    let path = format!("lessons/{lab}.json");
                    let text = fetch_lesson_source(&path, id).await.ok_or(path);
                    send(Input::LessonLoaded(id, text));
                }),
                Effect::FetchNarrator(lab) => spawn_local(async move {
                    let text =
                        host::fetch_text(&script_path(lab)).await.ok().and_then(|text| text.as_string());
                    send(Input::NarratorLoaded(lab, text));
                }),
                Effect::StoreMetChallenges(met) => progress::add_met_challenges(&met),
                Effect::StoreCompletedLesson(lab, id) => progress::mark_completed(lab, id),
                Effect::StorePrefersInspect(prefers_inspect) => {
                    progress::set_prefers_inspect(prefers_inspect);
                }
                Effect::FocusQuestion => focus::set_by_id("question"),
                Effect::TogglePane(pane) => panes::toggle(pane),
                Effect::MarkSteps(steps, run) => self.timeline.spacetime.mark_steps(steps, *run),
            }
        }
        should_render
    }

    /// Starts to load the code that compresses long links. If that fails, links stay plain, and open the same runs.
    fn request_link_codec(&mut self, ctx: &Context<Self>) {
        if has_codec() || std::mem::replace(&mut self.has_requested_codec, true) {
            return;
        }
        let link = ctx.link().clone();
        spawn_local(async move {
            if faultscope_catalogue::load_link_codec().await.is_ok() {
                link.send_message(Msg::LinkCodecLoaded);
            }
        });
    }
}

/// Fetches one lesson's source from the JSON file that holds all lessons of a lab.
async fn fetch_lesson_source(path: &str, id: &str) -> Option<String> {
    let lessons = host::fetch_text(path).await.ok()?.as_string()?;
    // Unlike `serde_json`, the browser's parser adds nothing to the download.
    Reflect::get(&JSON::parse(&lessons).ok()?, &id.into()).ok()?.as_string()
}
