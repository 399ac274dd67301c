//! *Watch it happen*: the run behind a question, in the lab's own diagram.

use faultscope_controller::highlight::ResolvedHighlight;
use faultscope_controller::practice::{ReplayPlayer, ReplayStatus, mark_targets};
use faultscope_controller::url;
use faultscope_practice::{ChoiceState, Question, Text, text};
use gloo::render::{AnimationFrame, request_animation_frame};

use super::feedback::marks_without_target;
use crate::components::diagram::{DiagramCanvas, PaintOptions};
use crate::components::icons::icon;
use crate::components::playback_controls::fast_forward_badge;
use crate::platform::size_observer::SizeObserver;
use crate::prelude::*;
use crate::state::preferences::{REDUCED_MOTION_QUERY, media_matches};

/// Properties of [`ReplayView`]. Only the language and the theme may change.
#[derive(Properties)]
pub(super) struct ReplayProps {
    pub lab: &'static Lab,
    pub question: Rc<Question>,
    /// The state of each choice.
    pub states: Vec<ChoiceState>,
    pub lang: Lang,
    pub theme: Theme,
}

impl PartialEq for ReplayProps {
    fn eq(&self, other: &Self) -> bool {
        (self.lang, self.theme) == (other.lang, other.theme)
    }
}

/// A message to [`ReplayView`].
pub(super) enum Msg {
    /// An animation frame, with its timestamp in milliseconds.
    Frame(f64),
    Toggle,
    Resized,
}

/// A replay that starts at once, and its controls.
pub(super) struct ReplayView {
    player: Result<ReplayPlayer, Text>,
    canvas: DiagramCanvas,
    frame: Option<AnimationFrame>,
    size_observer: Option<SizeObserver>,
}

impl Component for ReplayView {
    type Message = Msg;
    type Properties = ReplayProps;

    fn create(ctx: &Context<Self>) -> Self {
        let question = ctx.props().question.clone();
        let states = ctx.props().states.clone();
        let player = ReplayPlayer::new(ctx.props().lab, &question.replay);
        let canvas = DiagramCanvas::with_overlay(Box::new(move |scene| {
            mark_targets(scene, question.answer.choices(), &states);
        }));
        ctx.link().send_message(Msg::Toggle);
        Self { player, canvas, frame: None, size_observer: None }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let Ok(player) = &mut self.player else { return false };
        let before = (player.status(), player.fast_forward());
        match msg {
            Msg::Frame(now_ms) => player.on_frame(now_ms),
            Msg::Toggle => player.toggle(media_matches(REDUCED_MOTION_QUERY)),
            Msg::Resized => _ = self.canvas.fit(),
        }
        let link = ctx.link().clone();
        self.frame = player
            .needs_frame()
            .then(|| request_animation_frame(move |now_ms| link.send_message(Msg::Frame(now_ms))));
        let should_render = before != (player.status(), player.fast_forward());
        if !should_render {
            self.paint(ctx.props());
        }
        should_render
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let question = &ctx.props().question;
        let lang = ctx.props().lang;
        let player = match &self.player {
            Ok(player) => player,
            Err(error) => return html! { <p class="bad" role="alert">{ error.get(lang) }</p> },
        };
        let (glyph, label) = match (player.status(), media_matches(REDUCED_MOTION_QUERY)) {
            (ReplayStatus::Playing, _) => (Icon::Pause, strings::PAUSE),
            (ReplayStatus::Paused, false) => (Icon::Play, strings::RESUME_PLAYBACK),
            (ReplayStatus::Paused, true) => (Icon::Play, strings::QUESTION_SHOW_END),
            (ReplayStatus::Ended, false) => (Icon::Replay, strings::QUESTION_WATCH_AGAIN),
            (ReplayStatus::Ended, true) => (Icon::Replay, strings::QUESTION_SHOW_START),
        };
        let result = (player.status() == ReplayStatus::Ended)
            .then(|| text!(strings::QUESTION_REPLAY_ENDED, answer = question.answer.summary()));
        let href = route::base_url() + &url::fragment(&question.replay.spec.to_string());
        html! {
            <div class="question-replay">
                { marks_without_target(question.answer.choices(), &ctx.props().states, lang) }
                <canvas class="diagram-canvas" ref={self.canvas.node.clone()} role="img" aria-label={strings::QUESTION_REPLAY.get(lang)} />
                if let Some(passage) = player.fast_forward() { { fast_forward_badge(passage, lang) } }
                <div class="replay-controls">
                    <button type="button" class="btn replay-toggle" onclick={ctx.link().callback(|_| Msg::Toggle)}>{ icon(glyph) }{ label.get(lang) }</button>
                    <p class="replay-result" role="status">{ result.unwrap_or_default().get(lang) }</p>
                    <a class="text-btn" {href} target="_blank" rel="noopener">{ strings::OPEN_IN_LAB.get(lang) }</a>
                </div>
            </div>
        }
    }

    fn rendered(&mut self, ctx: &Context<Self>, _first: bool) {
        if self.size_observer.is_none() {
            let link = ctx.link().clone();
            self.size_observer =
                SizeObserver::new(&[self.canvas.node.cast()], move || link.send_message(Msg::Resized));
        }
        self.paint(ctx.props());
    }
}

impl ReplayView {
    fn paint(&self, props: &ReplayProps) {
        let Ok(player) = &self.player else { return };
        let options = PaintOptions {
            board: None,
            lang: props.lang,
            theme: props.theme,
            is_presentation: false,
            is_dashboard: false,
            is_playing: player.status() == ReplayStatus::Playing,
            reduce_motion: false,
            motion_time_us: player.motion_time_us(),
            emphasis: player.emphasis(),
            masked_parts: Vec::new(),
            picture_selection: Vec::new(),
            exercise_verbs: None,
            figure: None,
            masked_nodes: Vec::new(),
            selection: Selection::Nothing,
            highlight: ResolvedHighlight::default(),
        };
        self.canvas.paint(player.session(), &options);
    }
}
