//! The embedded lab page: its layout, and the clip that it plays.

use faultscope_framework::run::playback::{PlaybackTarget, TickOutcome};
use faultscope_framework::run::session::Session;
use faultscope_labs::catalogue::{self, ChunkLoadError};
use faultscope_sim::RunSpec;
use gloo::events::EventListener;
use js_sys::Reflect;
use wasm_bindgen_futures::spawn_local;
use wasm_split_helpers::wasm_split;
use yew::prelude::*;

use super::script_api::{self, ScriptApi};
use super::{LabPage, Msg};
use crate::components::error_card::LoadFailure;
use crate::components::icons::{Icon, icon};
use crate::components::panels::assumption_warning;
use crate::components::playback_controls::playback_bar_row;
use crate::platform::{embed, host};
use crate::state::intent::{Intent, LessonIntent};
use crate::state::lesson::LessonState;
use crate::strings;

/// The maximum number of new steps that one seek may simulate.
pub(super) const MAX_SEEK_STEPS: u64 = 200_000;

/// The state that only an embedded page has.
pub(super) struct EmbedState {
    /// The run as the author specified it.
    initial_run: RunSpec,
    /// The virtual time at which the clip starts, in microseconds. By default, it starts at the link's cursor.
    pub(super) start_us: Option<u64>,
    /// The virtual time at which playback stops or loops, in microseconds.
    pub(super) end_us: Option<u64>,
    pub(super) is_looping: bool,
    script_api: Option<&'static ScriptApi>,
    _commands: EventListener,
}

#[wasm_split(embed, fallible)]
fn load_script_api() -> Result<&'static ScriptApi, ChunkLoadError> {
    Ok(&script_api::SCRIPT_API)
}

impl EmbedState {
    /// Starts loading the script API and listening for the commands that `static/embed-frame.js` relays.
    pub(super) fn new(ctx: &Context<LabPage>) -> Self {
        let link = ctx.link().clone();
        spawn_local(async move { link.send_message(Msg::ScriptApiLoaded(load_script_api().await.ok())) });
        let link = ctx.link().clone();
        let commands = EventListener::new(&gloo::utils::window(), "faultscope-command", move |event| {
            let command = Reflect::get(event, &"detail".into()).ok().and_then(|detail| detail.as_string());
            link.send_message(Msg::Command(command.unwrap_or_default()));
        });
        Self {
            initial_run: ctx.props().opened.read().spec_at_cursor(),
            start_us: None,
            end_us: None,
            is_looping: false,
            script_api: None,
            _commands: commands,
        }
    }

    /// Moves the cursor to the start of the clip.
    pub(super) fn rewind(&self, session: &mut Session) {
        match self.start_us {
            Some(start_us) => _ = session.advance(start_us, MAX_SEEK_STEPS),
            None => session.seek_step(self.initial_run.cursor.unwrap_or(0).max(session.boot_steps())),
        }
    }
}

impl LabPage {
    /// Renders the content below or beside the diagram.
    pub(super) fn view_embedded(&self, ctx: &Context<Self>, on_intent: &Callback<Intent>) -> Html {
        let lang = ctx.props().lang;
        let handle = self.handle.clone();
        html! {
            <>
                if !matches!(self.lesson_state, LessonState::About) {
                    <div class="lesson-pane">{ self.view_lesson(self.panel_props(lang, on_intent)) }</div>
                }
                <div class="playback-bar">
                    { assumption_warning(&self.handle.read(), "", lang) }
                    { self.view_timeline(lang, on_intent) }
                    { playback_bar_row(&self.playback_props(lang, on_intent)) }
                    <button type="button" class="restart" onclick={on_intent.reform(|_: MouseEvent| Intent::Restart)}
                        aria-label={strings::RESTART_EMBED.get(lang)} title={strings::RESTART_EMBED.get(lang)}>{ icon(Icon::Restart) }</button>
                    { embed::full_page_link(move || handle.read().link(), lang) }
                </div>
            </>
        }
    }

    pub(super) fn on_script_api_loaded(
        &mut self,
        ctx: &Context<Self>,
        api: Option<&'static ScriptApi>,
    ) -> bool {
        match (&mut self.embed, api) {
            (Some(embed), Some(_)) => embed.script_api = api,
            _ => {
                self.lesson_state =
                    LessonState::Failed(LoadFailure::last().message().get(ctx.props().lang).to_owned());
            }
        }
        true
    }

    /// Runs a command from the embedding page, then reports the new state and the outcome.
    pub(super) fn on_command(&mut self, ctx: &Context<Self>, command: &str) -> bool {
        // The embedding page sends commands only after the first state report, by which time the API has
        // loaded.
        let Some(api) = self.embed.as_ref().and_then(|embed| embed.script_api) else { return false };
        let result = (api.execute)(self, ctx, command);
        self.report_state(ctx);
        host::finish_command(&result.err().unwrap_or_default());
        true
    }

    /// Reports the current state to the embedding page, once the run and lesson have loaded.
    pub(super) fn report_state(&self, ctx: &Context<Self>) {
        let is_loading =
            self.handle.read().is_loading() || matches!(self.lesson_state, LessonState::Loading(..));
        if let Some(api) = self.embed.as_ref().and_then(|embed| embed.script_api).filter(|_| !is_loading) {
            host::report_state(&(api.state)(self, ctx.props().lang));
        }
    }

    /// Returns the end of the clip if playback is approaching it.
    pub(super) fn upcoming_clip_end_us(&self) -> Option<u64> {
        let end_us = self.embed.as_ref()?.end_us?;
        let is_playing = matches!(self.playback.target(), PlaybackTarget::Continuous);
        (is_playing && self.lesson_state.active().is_none() && self.handle.read().now_us() < end_us)
            .then_some(end_us)
    }

    /// Stops at the end of the clip, or starts it again if it loops.
    pub(super) fn on_clip_end(&mut self, ctx: &Context<Self>, end_us: u64) -> TickOutcome {
        if let Some(embed) = self.embed.as_ref().filter(|embed| embed.is_looping) {
            self.handle.write(|session| embed.rewind(session));
            self.playback.set_target(PlaybackTarget::Continuous);
            return TickOutcome::Advanced;
        }
        self.handle.write(|session| session.advance(end_us, MAX_SEEK_STEPS));
        self.pause(ctx);
        TickOutcome::RunEnded
    }

    /// Returns whether the cursor is at the end of the clip. An action at that time makes this `false`, so that
    /// playback continues and shows its effect.
    pub(super) fn has_clip_ended(&self) -> bool {
        let session = self.handle.read();
        let has_acted =
            session.run().actions().last().is_some_and(|last| last.time.at_us == session.now_us());
        !has_acted && self.embed.as_ref().is_some_and(|embed| embed.end_us == Some(session.now_us()))
    }

    /// Rewinds a clip that has ended, so that it plays again.
    pub(super) fn rewind_ended_clip(&self) {
        if let Some(embed) = self.embed.as_ref().filter(|_| self.has_clip_ended()) {
            self.handle.write(|session| embed.rewind(session));
        }
    }

    /// Discards the reader's changes and returns to the start of the lesson or clip.
    pub(super) fn restart_embed(&mut self, ctx: &Context<Self>) -> bool {
        if self.lesson_state.lesson().is_some() {
            return self.handle_lesson_intent(ctx, LessonIntent::GoTo(0));
        }
        let Some(embed) = &self.embed else { return false };
        let notice = match catalogue::open_spec(&embed.initial_run) {
            Ok(mut session) => {
                embed.rewind(&mut session);
                self.handle.write(|current| *current = session);
                None
            }
            Err(error) => Some(error.message(ctx.props().lang).into()),
        };
        self.on_cursor_moved(ctx, notice)
    }
}
