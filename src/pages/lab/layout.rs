//! The lab page's markup. Every view but a clip or a comparison is *compact*: it has a side panel and the diagram, to
//! which *Inspect* adds the timeline and one tab. The style sheets do the positioning.

use faultscope_controller::Input;
use faultscope_controller::comparison::ComparisonSummary;
use faultscope_controller::highlight::ResolvedHighlight;
use faultscope_controller::intent::Tool;
use faultscope_controller::lesson::LessonState;
use faultscope_controller::notice::Notice;
use faultscope_controller::view::violations::{self, ViolationLine};
use faultscope_controller::view_mode::ViewMode;
use faultscope_lab::appearance::ScreenClass;
use faultscope_lesson::lesson::progress::LessonProgress;

use super::lazy_panels::LazyView;
use super::{LabPage, Msg};
use crate::components::icons::icon;
use crate::components::panels::{DirectControls, PanelProps, tool_hint};
use crate::components::playback_controls::{PlaybackControlsProps, fast_forward_badge};
use crate::components::top_bar::top_bar;
use crate::components::{notice, view_switch};
use crate::prelude::*;

impl LabPage {
    /// Renders any page but a figure.
    pub(super) fn view_lab(&self, ctx: &Context<Self>) -> Html {
        let on_intent = ctx.link().callback(|intent| Msg::Input(Input::Intent(intent)));
        let lang = ctx.props().lang;
        let theme = ctx.props().theme;
        let session = self.controller.state.session().read();
        let summary = self.controller.state.comparison().map(|comparison| comparison.summary(&session, lang));
        let is_small = self.screen_class == ScreenClass::Phone;
        let is_on_call = self.controller.state.is_on_call();
        let is_stepping = self.controller.state.is_step_by_step();
        let is_panel_first = is_stepping || (self.is_compact() && self.controller.state.shows_play_panel());
        let tab = (self.is_compact() && self.controller.state.is_inspecting())
            .then(|| self.controller.state.layout().tab.name());
        let classes = classes!(
            "layout",
            is_small.then_some("small"),
            summary.is_some().then_some("comparing"),
            self.is_compact().then_some("compact"),
            is_stepping.then_some("stepping"),
            is_on_call.then_some("on-call"),
            (self.controller.state.layout().overlay == Some(Overlay::Settings)).then_some("beside-settings"),
            self.controller.state.shows_timeline().then_some("with-timeline"),
            tab.map(|_| "inspecting"),
            self.controller.state.visible_mode().class().filter(|_| !self.is_clip())
        );
        let header =
            html! { if !host::is_embedded() { { top_bar(&self.controller, theme, lang, &on_intent) } } };
        // The host page has a main landmark too.
        let label = host::is_embedded().then(|| self.controller.state.session().read().lab().title.get(lang));
        let main = html! {
            <main class={classes} aria-label={label} data-tab={tab}>
                // Tab reaches the lab's main actions before the diagram's nodes and messages.
                if is_panel_first { { self.view_side_panel(ctx, &on_intent) } }
                { self.view_diagram(ctx, summary.as_ref(), is_on_call, lang, &on_intent) }
                if self.is_clip() {
                    { self.view_embedded(ctx, &on_intent) }
                } else if self.is_compact() && !is_panel_first {
                    { self.view_side_panel(ctx, &on_intent) }
                }
                if self.controller.state.shows_timeline() { { self.view_lazy(ctx, LazyView::Inspect, &on_intent) } }
                // The handle keeps its place in the tree, and so the focus, when the drawer opens or closes.
                { self.view_inspect_handle(lang, &on_intent) }
                if self.is_compact() && host::is_embedded() {
                    { self.view_embed_footer(lang) }
                }
            </main>
        };
        self.view_page(ctx, header, main, &on_intent)
    }

    /// Renders the whole page, given the parts that depend on its kind.
    pub(super) fn view_page(
        &self,
        ctx: &Context<Self>,
        header: Html,
        main: Html,
        on_intent: &Callback<Intent>,
    ) -> Html {
        let lang = ctx.props().lang;
        let session = self.controller.state.session().read();
        let highlight = ResolvedHighlight::resolve(self.controller.state.selection().highlight, &session);
        let is_on_call = self.controller.state.is_on_call();
        let state = &self.controller.state;
        let is_narrated =
            state.shows_play_panel() && !state.has_puzzle() && state.switched_activity().is_none();
        // The simulator's steps would talk over the narrator.
        let is_covered = is_on_call || session.perspective().seen_by.is_some();
        let announces_steps = !is_covered && (!is_narrated || state.shows_timeline());
        html! {
            <ContextProvider<ResolvedHighlight> context={highlight}>
            <div class="app" data-lab={session.lab().id} data-variant={session.variant().info().id}
                data-step={session.step().to_string()} data-now-us={session.now_us().to_string()}
                data-playing={self.controller.state.playback().is_playing().to_string()}>
                { header }
                { ctx.props().error_card.clone() }
                if let Some(notice) = self.controller.state.notice() {
                    { notice::render(notice, lang, on_intent, ctx.link().callback(|_: MouseEvent| Msg::Input(Input::DismissNotice))) }
                }
                { main }
                { self.view_overlay(ctx, on_intent) }
                <p class="visually-hidden" id="live-region" aria-live="polite">
                    if announces_steps { { self.controller.state.live_region().text() } }{ " " }{ self.controller.state.notice().map(Notice::message) }
                </p>
            </div>
            </ContextProvider<ResolvedHighlight>>
        }
    }

    /// Returns whether the page is an embed of a run, or of a lesson's beats alone.
    fn is_clip(&self) -> bool {
        host::is_embedded()
            && *self.controller.state.lesson_state() == LessonState::About
            && !self.controller.state.is_step_by_step()
    }

    /// Returns whether the page has a side panel.
    fn is_compact(&self) -> bool {
        let is_comparing = self.controller.state.comparison().is_some() && !host::is_embedded();
        !is_comparing && !self.is_clip()
    }

    /// Returns whether a lesson's controls are in its panel. Elsewhere, the diagram is directly above the sentence.
    pub(super) fn has_controls_in_lesson(&self) -> bool {
        self.screen_class != ScreenClass::Phone
            && self.is_compact()
            && self.controller.state.visible_mode() != ViewMode::Presentation
    }

    /// Renders the lab's direct controls below the diagram. A lesson offers only those that a step hands over, and
    /// *Play* has them in its side panel.
    fn view_direct_controls(&self, panel: PanelProps) -> Html {
        match self.controller.state.lesson_state().active().map(LessonProgress::controls) {
            None if self.controller.state.shows_timeline() && !self.controller.state.shows_play_panel() => {
                html! { <DirectControls key="free" {panel} /> }
            }
            None | Some([]) => Html::default(),
            Some(_) if self.has_controls_in_lesson() => Html::default(),
            Some(keys) => html! { <DirectControls key="step" {panel} only={keys.to_vec()} /> },
        }
    }

    /// Renders the drawer's handle. A comparison has its own way to close.
    fn view_inspect_handle(&self, lang: Lang, on_intent: &Callback<Intent>) -> Html {
        let controller = &self.controller;
        let mode = self.controller.state.layout().view_mode;
        if host::is_embedded()
            || mode == ViewMode::Presentation
            || controller.state.comparison().is_some()
            || controller.state.has_puzzle()
        {
            return Html::default();
        }
        view_switch::inspect_handle(
            mode == ViewMode::Inspect,
            controller.state.mode_without_drawer(),
            lang,
            on_intent,
        )
    }

    fn view_diagram(
        &self,
        ctx: &Context<Self>,
        summary: Option<&ComparisonSummary>,
        is_on_call: bool,
        lang: Lang,
        on_intent: &Callback<Intent>,
    ) -> Html {
        let panel = self.panel_props(lang, on_intent);
        let session = self.controller.state.session().read();
        let label = session.lab().title.get(lang);
        let exercise = self.controller.exercise_view();
        let tool = self.controller.state.selection().tool;
        html! {
            <section class={classes!("diagram", summary.is_some().then_some("side-by-side"))} aria-label={strings::DIAGRAM.get(lang)} data-tool={tool.map(tool_name)}>
                <canvas class="diagram-canvas" ref={self.diagrams.main.canvas.node.clone()} role="img"
                    aria-label={fill!(strings::CANVAS_LABEL, lang, label)} />
                <p class="note no-canvas-note">{ strings::CANVAS_UNAVAILABLE.get(lang) }</p>
                if is_on_call {
                    { self.view_lazy(ctx, LazyView::Console, on_intent) }
                } else {
                    { self.view_popover(ctx, &self.diagrams.main.canvas.popover.node, on_intent) }
                    // An exercise has its own instruction.
                    if exercise.is_none() { { tool_hint(tool, lang) } }
                    { self.view_comparison_diagram(summary, label, lang) }
                    if let Some(passage) = self.controller.state.fast_forward() {
                        { fast_forward_badge(passage, lang) }
                    } else if self.controller.state.is_step_paused() {
                        <p class="fast-forward paused">{ icon(Icon::Pause) }<span>{ strings::STEP_PAUSED.get(lang) }</span></p>
                    }
                    if !self.controller.state.is_step_by_step() { { self.view_status_line(lang, on_intent) } }
                    { self.view_direct_controls(panel.clone()) }
                    if self.controller.state.visible_mode() == ViewMode::Presentation {
                        { view_switch::exit_button(self.controller.state.layout().view_before_presentation, lang, on_intent) }
                    }
                    { self.text_view(ctx, &panel) }
                    { self.view_observer_loader(lang, on_intent) }
                }
                // The editor panel fills this with its report.
                if session.traits().has_editor { <div class="diagram-report" /> }
            </section>
        }
    }

    /// Renders the violations below the diagram. Until there is one, *Play* says there what can be touched, if the
    /// screen is large.
    fn view_status_line(&self, lang: Lang, on_intent: &Callback<Intent>) -> Html {
        let controller = &self.controller;
        // A lesson's clip says what goes wrong in its own words, and may begin after the first violation.
        if controller.state.clip_caption().is_some() {
            return violation_list(Vec::new(), None);
        }
        let lesson = controller.state.lesson_state().active();
        let lines = violations::lines(
            &controller.state.session().read(),
            lesson,
            controller.state.shows_evidence(),
            lang,
        );
        if lines.is_empty() && controller.state.shows_play_panel() && self.screen_class != ScreenClass::Phone
        {
            let view = controller.state.narrator_view();
            let hint = view.hint.as_deref().unwrap_or(strings::CLICK_HINT.get(lang));
            return html! { <div class="violations"><p class="click-hint">{ hint }</p></div> };
        }
        // A lesson offers seeking only in *Inspect*.
        let can_seek = controller.state.shows_timeline() || controller.state.shows_play_panel();
        violation_list(lines, can_seek.then_some(on_intent))
    }

    /// Renders the selection's popover, unless the screen is small or another overlay is open. `node` receives its
    /// element, for whoever positions it.
    pub(super) fn view_popover(
        &self,
        ctx: &Context<Self>,
        node: &NodeRef,
        on_intent: &Callback<Intent>,
    ) -> Html {
        if self.screen_class == ScreenClass::Phone
            || self.controller.state.selection().item == Selection::Nothing
        {
            return Html::default();
        }
        match self.controller.state.layout().overlay {
            None if !self.controller.state.selection().shows_popover => Html::default(),
            None => self.view_lazy(ctx, LazyView::Popover(node), on_intent),
            // When opened by keyboard it is a sheet, which takes the focus and restores it on closing.
            Some(Overlay::Actions) => html! {
                <div class="popover" ref={node.clone()}>{ self.view_lazy(ctx, LazyView::Sheet(Overlay::Actions), on_intent) }</div>
            },
            Some(_) => Html::default(),
        }
    }

    /// Renders the comparison diagram and the labels of both runs.
    pub(super) fn view_comparison_diagram(
        &self,
        summary: Option<&ComparisonSummary>,
        label: &str,
        lang: Lang,
    ) -> Html {
        let (Some(summary), Some(comparison)) = (summary, &self.diagrams.comparison) else {
            return Html::default();
        };
        let label = fill!(strings::COMPARISON_DIAGRAM_LABEL, lang, label);
        html! {
            <>
                <canvas class="diagram-canvas other" ref={comparison.canvas.node.clone()} role="img" aria-label={label} />
                { for summary.names.iter().zip(["one", "two"]).map(|(name, class)| html! { <p class={classes!("name", class)}>{ name }</p> }) }
            </>
        }
    }

    pub(super) fn playback_props(&self, lang: Lang, on_intent: &Callback<Intent>) -> PlaybackControlsProps {
        let is_playing = self.controller.state.playback().is_playing();
        let playhead = self.timeline.playhead.clone();
        PlaybackControlsProps {
            lang,
            is_playing,
            speed: self.controller.state.speed(),
            is_paced: self.controller.state.is_paced(),
            playhead,
            on_intent: on_intent.clone(),
        }
    }

    pub(super) fn panel_props(&self, lang: Lang, on_intent: &Callback<Intent>) -> PanelProps {
        PanelProps {
            handle: self.controller.state.session().clone(),
            lang,
            selection: self.controller.state.selection().item,
            rules: self.controller.exercise_rules(),
            on_intent: on_intent.clone(),
        }
    }

    fn view_overlay(&self, ctx: &Context<Self>, on_intent: &Callback<Intent>) -> Html {
        match self.controller.state.layout().overlay {
            None => Html::default(),
            Some(Overlay::Actions) if self.screen_class != ScreenClass::Phone => Html::default(),
            Some(overlay) => self.view_lazy(ctx, LazyView::Sheet(overlay), on_intent),
        }
    }
}

/// Renders violations below the diagram, where they are noticed during playback. With `on_seek`, each leads to its
/// step.
fn violation_list(lines: Vec<ViolationLine>, on_seek: Option<&Callback<Intent>>) -> Html {
    let items = lines.into_iter().map(|ViolationLine { property, step, text }| {
        let content = html! { <>{ icon(Icon::Cross) }<span>{ text }</span></> };
        let Some(on_seek) = on_seek else { return html! { <li key={property}><p>{ content }</p></li> } };
        let onclick = on_seek.reform(move |_: MouseEvent| Intent::SeekStep(step));
        html! { <li key={property}><button type="button" {onclick}>{ content }</button></li> }
    });
    html! { <ul class="violations">{ for items }</ul> }
}

/// Returns a tool's name in the style sheet.
fn tool_name(tool: Tool) -> &'static str {
    match tool {
        Tool::Cut => "cut",
        Tool::Crash => "crash",
        Tool::Pause => "freeze",
        Tool::Drop => "drop",
    }
}
