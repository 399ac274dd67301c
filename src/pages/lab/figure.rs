//! The markup of a figure: the picture, the author's controls and one sentence.

use faultscope_controller::{Controller, Effect, Environment, Input};
use faultscope_lesson::block::Figure;

use super::embedded::full_page_link;
use super::{LabPage, LabPageProps, Msg, PageKind};
use crate::components::icons::icon;
use crate::components::panels::DirectControls;
use crate::components::playback_controls::play_button;
use crate::prelude::*;

/// A figure, which is compared by identity.
#[derive(Clone)]
pub(crate) struct FigureProps {
    figure: Rc<Figure>,
    /// The [saved state](Controller::saved_state) in which it opens, if any.
    saved_state: Option<Rc<str>>,
    /// Receives the saved state whenever the address should follow it. An embed reports it to its host instead.
    on_change: Option<Callback<Option<String>>>,
}

impl FigureProps {
    pub(crate) fn new(
        figure: Figure,
        saved_state: Option<&str>,
        on_change: Option<Callback<Option<String>>>,
    ) -> Self {
        Self { figure: Rc::new(figure), saved_state: saved_state.map(Rc::from), on_change }
    }

    pub(super) fn report_change(&self, controller: &Controller) {
        if let Some(on_change) = &self.on_change {
            on_change.emit(controller.saved_state());
        }
    }
}

impl PartialEq for FigureProps {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.figure, &other.figure)
    }
}

/// A figure. The page's properties must have one.
pub(crate) struct FigurePage;

impl PageKind for FigurePage {
    fn new_controller(&self, props: &LabPageProps, environment: Environment) -> (Controller, Vec<Effect>) {
        let FigureProps { figure, saved_state, .. } =
            props.figure.clone().expect("a figure's page should have a figure");
        Controller::for_figure(props.opened.clone(), figure, saved_state.as_deref(), environment)
    }

    fn view(&self, page: &LabPage, ctx: &Context<LabPage>) -> Html {
        page.view_figure(ctx)
    }
}

impl LabPage {
    fn view_figure(&self, ctx: &Context<Self>) -> Html {
        let Some(view) = self.controller.figure_view() else { return Html::default() };
        let lang = ctx.props().lang;
        let on_intent = ctx.link().callback(|intent| Msg::Input(Input::Intent(intent)));
        let handle = self.controller.state.session().clone();
        let panel = self.panel_props(lang, &on_intent);
        let summary =
            self.controller.state.comparison().map(|comparison| comparison.summary(&handle.read(), lang));
        let label = handle.read().lab().title.get(lang);
        let sentence = self.diagrams.show_drop_preview().unwrap_or_else(|| view.sentence.clone());
        let reset = strings::RESTART_EMBED.get(lang);
        // The home page has a main landmark of its own.
        let role = if host::is_embedded() { "main" } else { "group" };
        let main = html! {
            <div {role} class={classes!("layout", "figure", summary.is_some().then_some("pair"))} aria-label={label}>
                <DirectControls panel={panel.clone()} of_figure={view.controls.clone()} />
                <p class="figure-sentence" aria-live="polite">{ sentence }</p>
                if let Some(other) = &view.other_sentence { <p class="figure-sentence other" aria-live="polite">{ other }</p> }
                <div class="figure-buttons">
                    <button type="button" class="restart" aria-label={reset} title={reset}
                        onclick={on_intent.reform(|_: MouseEvent| Intent::Restart)}>{ icon(Icon::Reset) }</button>
                    { play_button(&self.playback_props(lang, &on_intent)) }
                    { full_page_link(&self.controller, lang) }
                </div>
                // The style sheet places the menu, since the picture has no room for it.
                { self.view_popover(ctx, &NodeRef::default(), &on_intent) }
                <section class="diagram" aria-label={strings::DIAGRAM.get(lang)}>
                    <canvas class="diagram-canvas" ref={self.diagrams.main.canvas.node.clone()} role="img"
                        aria-label={fill!(strings::CANVAS_LABEL, lang, label)} />
                    <p class="note no-canvas-note">{ strings::CANVAS_UNAVAILABLE.get(lang) }</p>
                    { self.text_view(ctx, &panel) }
                    { self.view_observer_loader(lang, &on_intent) }
                </section>
                { self.view_comparison_diagram(summary.as_ref(), label, lang) }
            </div>
        };
        self.view_page(ctx, Html::default(), main, &on_intent)
    }
}
