//! The markup of *Inspect*: playback, the timeline, and one tab or the costs of a comparison. It is the same at every size,
//! and loads with the panels.

use faultscope_controller::intent::Tab;
use faultscope_controller::lesson::LessonState;
use faultscope_lab::appearance::ScreenClass;

use super::LabPage;
use super::lazy_panels::LazyView;
use crate::components::icons::icon;
use crate::components::panels::{
    EventLog, Inspector, PanelProps, Rules, StatisticsPanel, Verdicts, fault_bar,
};
use crate::components::playback_controls::{playback_controls, run_to_buttons, speed_slider};
use crate::components::spacetime::{SpaceTime, SpaceTimeProps};
use crate::components::timeline::{TimelineProps, comparison_row, timeline};
use crate::platform::styles;
use crate::prelude::*;

impl LabPage {
    /// Renders as much of *Inspect* as the view has. A direct call would add its code to the first download.
    pub(super) fn view_inspect(&self, ctx: &Context<Self>, panel: &PanelProps) -> Html {
        styles::adopt("spacetime", include_str!("../../../static/css/spacetime.css"));
        let lang = panel.lang;
        let shows_more = self.controller.state.layout().shows_more_controls;
        let (details, other_timeline) = match self.controller.state.comparison() {
            Some(comparison) => {
                let main = panel.handle.read();
                let other = comparison.handle.read();
                let summary = comparison.summary(&main, lang);
                let row = comparison_row(
                    &main,
                    &other,
                    &summary.names[1],
                    summary.last_shared_step,
                    self.screen_class,
                    self.timeline.width_px,
                    lang,
                );
                let view = self.view_lazy(ctx, LazyView::Costs(&other, &summary), &panel.on_intent);
                (Some(html! { <div class="sidebar">{ view }</div> }), Some(row))
            }
            None => (self.controller.state.is_inspecting().then(|| self.view_tabs(ctx, panel)), None),
        };
        if self.controller.state.is_step_by_step() {
            // The numbered moves replace playback. The space-time diagram still takes its width from the container.
            return html! { <>{ details }<div class="timeline-container" ref={self.timeline.container.clone()} /></> };
        }
        html! {
            <>
                { details }
                <div class="time-pane">
                    { self.view_timeline(panel) }
                    { other_timeline }
                    { playback_controls(&self.playback_props(lang, &panel.on_intent), shows_more) }
                    if shows_more { { self.view_more_controls(panel) } }
                </div>
            </>
        }
    }

    fn view_timeline(&self, panel: &PanelProps) -> Html {
        let is_inspecting = self.controller.state.is_inspecting();
        let is_comparing = self.controller.state.comparison().is_some();
        let props = TimelineProps {
            handle: panel.handle.clone(),
            lang: panel.lang,
            // The phone's timeline is only a bar.
            class: if is_inspecting || is_comparing { self.screen_class } else { ScreenClass::Phone },
            width: self.timeline.width_px,
            playhead: self.timeline.playhead.clone(),
            spacetime: self.timeline.spacetime.clone(),
            is_standalone: is_comparing || self.controller.state.layout().tab != Tab::SpaceTime,
            on_intent: panel.on_intent.clone(),
        };
        html! { <div class="timeline-container" ref={self.timeline.container.clone()}>{ timeline(&props) }</div> }
    }

    /// Renders the folded controls, without those that would bypass an exercise's rules or reveal a lesson's answer.
    fn view_more_controls(&self, panel: &PanelProps) -> Html {
        let playback = self.playback_props(panel.lang, &panel.on_intent);
        let sheet_button = |class: &'static str, glyph: Icon, title: LocalizedText, overlay: Overlay| {
            let onclick = panel.on_intent.reform(move |_: MouseEvent| Intent::Overlay(Some(overlay)));
            html! { <button type="button" {class} aria-haspopup="dialog" {onclick}>{ icon(glyph) }{ title.get(panel.lang) }</button> }
        };
        html! {
            <div class="run-controls">
                { speed_slider(&playback) }
                if !self.controller.state.is_on_call() {
                    { run_to_buttons(&playback) }
                    if self.controller.exercise_view().is_none() { { fault_bar(panel, self.controller.state.selection().tool) } }
                    { sheet_button("search-btn", Icon::Search, strings::SEARCH, Overlay::Search) }
                }
                if *self.controller.state.lesson_state() == LessonState::About {
                    { sheet_button("about-btn", Icon::Chart, strings::ABOUT, Overlay::About) }
                }
            </div>
        }
    }

    fn view_tabs(&self, ctx: &Context<Self>, panel: &PanelProps) -> Html {
        let current = self.controller.state.layout().tab;
        let content = match current {
            Tab::Properties => html! { <Verdicts ..panel.clone() /> },
            Tab::Node => html! { <Inspector ..panel.clone() /> },
            Tab::Events => {
                html! { <><EventLog ..panel.clone() /><Rules ..panel.clone() /><StatisticsPanel ..panel.clone() /></> }
            }
            Tab::SpaceTime => self.view_spacetime(ctx, &panel.on_intent),
        };
        html! {
            <>
                <div class="tabs" role="tablist" aria-label={strings::TABS.get(panel.lang)}>
                    { for Tab::ALL.map(|tab| tab_button(tab, tab == current, panel)) }
                </div>
                <div class="sidebar" role="tabpanel" id="panel" aria-labelledby={format!("tab-{}", current.name())}>{ content }</div>
            </>
        }
    }

    fn view_spacetime(&self, ctx: &Context<Self>, on_intent: &Callback<Intent>) -> Html {
        let props = SpaceTimeProps {
            handle: self.controller.state.session().clone(),
            lang: ctx.props().lang,
            theme: ctx.props().resolved_theme,
            width: self.timeline.width_px,
            is_playing: self.controller.state.playback().is_playing(),
            selection: self.controller.state.selection().item,
            highlight: self.controller.state.selection().highlight,
            spacetime: self.timeline.spacetime.clone(),
            on_intent: on_intent.clone(),
        };
        html! { <SpaceTime ..props /> }
    }
}

fn tab_button(tab: Tab, is_selected: bool, panel: &PanelProps) -> Html {
    let title = match tab {
        Tab::Properties => strings::TAB_PROPERTIES,
        Tab::Node => strings::TAB_NODE,
        Tab::Events => strings::TAB_EVENTS,
        Tab::SpaceTime => strings::SPACETIME_TITLE,
    };
    let onclick = panel.on_intent.reform(move |_: MouseEvent| Intent::Tab(tab));
    html! {
        <button type="button" role="tab" id={format!("tab-{}", tab.name())} aria-controls="panel"
            aria-selected={is_selected.to_string()} tabindex={if is_selected { "0" } else { "-1" }} {onclick}>{ title.get(panel.lang) }</button>
    }
}
