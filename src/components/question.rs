//! A generated question: its prompt, figure, answer form, feedback and replay.

mod feedback;
pub(crate) mod figure;
mod replay;

use faultscope_controller::practice::Draft;
use faultscope_practice::{Answer, ChoiceState, Picture, Question, Response};
pub(crate) use feedback::state_badge;
use figure::FigureView;
use replay::ReplayView;

use crate::components::icons::icon;
use crate::platform::styles;
use crate::prelude::*;

/// Loads the styles of questions and of the *Practice* page.
pub(crate) fn adopt_styles() {
    styles::adopt("practice", include_str!("../../static/css/practice.css"));
}

/// Properties of [`QuestionView`].
#[derive(Clone, Properties)]
pub(crate) struct QuestionProps {
    pub(crate) lab: &'static Lab,
    pub(crate) question: Rc<Question>,
    pub(crate) lang: Lang,
    pub(crate) resolved_theme: Theme,
    /// The response, once it has been checked.
    pub(crate) response: Option<Response>,
    /// Receives a complete response when the student presses *Check*.
    pub(crate) on_check: Callback<Response>,
    pub(crate) on_next: Callback<()>,
    /// The label of the button that leaves a checked question.
    pub(crate) next_label: LocalizedText,
    /// The row above the prompt.
    pub(crate) header: Html,
    /// The content below the buttons.
    pub(crate) footer: Html,
}

impl PartialEq for QuestionProps {
    /// Compares by identity, since a parent creates new callbacks whenever it renders.
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self, other)
    }
}

/// A message to [`QuestionView`].
pub(crate) enum Msg {
    /// A choice, or *None of them*, was pressed.
    Toggle(Option<usize>),
    /// The number field changed.
    Type(String),
    Check,
    Next,
    /// Switches between the figure and the replay.
    ToggleReplay,
}

/// A question beside its figure, which fills the page below the top bar.
#[derive(Default)]
pub(crate) struct QuestionView {
    draft: Draft,
    /// The reason why the draft could not be checked.
    error: Option<LocalizedText>,
    has_choices_in_figure: bool,
    shows_replay: bool,
    /// The selectors of the elements to scroll to and to focus after the next render.
    next_focus: Option<(&'static str, &'static str)>,
    panel: NodeRef,
}

impl Component for QuestionView {
    type Message = Msg;
    type Properties = QuestionProps;

    fn create(ctx: &Context<Self>) -> Self {
        adopt_styles();
        let picture = Picture::new(&ctx.props().question.figure, ctx.props().lang, 0.0, false);
        Self {
            has_choices_in_figure: !picture.choices.is_empty(),
            next_focus: Some((".question-header", "#question-prompt")),
            ..Self::default()
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let props = ctx.props();
        self.error = None;
        match msg {
            Msg::ToggleReplay => {
                self.shows_replay = !self.shows_replay;
                let control = if self.shows_replay { ".replay-toggle" } else { ".figure-area" };
                self.next_focus = Some((".question-figure", control));
            }
            Msg::Next => props.on_next.emit(()),
            _ if props.response.is_some() => return false,
            Msg::Toggle(choice) => self.draft.toggle(&props.question.answer, choice),
            Msg::Type(text) => self.draft.number = text,
            Msg::Check => match self.draft.response(&props.question.answer) {
                Ok(response) => props.on_check.emit(response),
                Err(error) => {
                    self.error = Some(error);
                    self.next_focus = Some((".question-form", "#question-number"));
                }
            },
        }
        true
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &QuestionProps) -> bool {
        let props = ctx.props();
        if props.question != old.question || (props.response.is_none() && old.response.is_some()) {
            *self = Self { panel: self.panel.clone(), ..<Self as Component>::create(ctx) };
        } else if props.response != old.response {
            self.next_focus = Some((".question-feedback", ".question-feedback"));
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let question = &props.question;
        let lang = props.lang;
        let feedback = props.response.as_ref().map(|response| question.answer.check(response));
        let states = match &feedback {
            Some(feedback) => feedback.states.clone(),
            None => (0..question.answer.choices().len()).map(|index| self.draft.state(Some(index))).collect(),
        };
        html! {
            <main class="question-view">
                <div class="question-panel" ref={self.panel.clone()}>
                    <div class="question-header">{ props.header.clone() }</div>
                    <h2 id="question-prompt" tabindex="-1">{ question.prompt.get(lang) }</h2>
                    <p class="question-assumptions">{ question.assumptions.get(lang) }</p>
                    if feedback.is_none() { <p class="question-instruction">{ question.answer.instruction().get(lang) }</p> }
                    { self.view_figure(ctx, &states) }
                    <div class="question-form">{ self.view_form(ctx, &states) }</div>
                    if let Some(feedback) = &feedback { { feedback::feedback_card(feedback, lang) } }
                    { self.view_actions(ctx) }
                    <div class="question-footer">{ props.footer.clone() }</div>
                </div>
            </main>
        }
    }

    fn rendered(&mut self, _: &Context<Self>, _first: bool) {
        if let Some(((shown, focused), panel)) = self.next_focus.take().zip(self.panel.cast::<Element>())
            && !focus::is_in_host_page()
        {
            focus::scroll_into_view(&panel, shown);
            focus::set_within(&panel, focused);
        }
    }
}

impl QuestionView {
    fn view_figure(&self, ctx: &Context<Self>, states: &[ChoiceState]) -> Html {
        let props = ctx.props();
        let question = props.question.clone();
        let lang = props.lang;
        let is_checked = props.response.is_some();
        let has_marks =
            if self.shows_replay { !states.is_empty() } else { is_checked && self.has_choices_in_figure };
        html! {
            <div class="question-figure">
                if self.shows_replay {
                    <ReplayView lab={props.lab} {question} {lang} states={states.to_vec()} theme={props.resolved_theme} />
                } else {
                    <FigureView {question} {lang} states={states.to_vec()} {is_checked}
                        on_toggle={ctx.link().callback(|index| Msg::Toggle(Some(index)))} />
                }
                if has_marks { { feedback::legend(lang) } }
            </div>
        }
    }

    /// Renders the number field, or the choices. Those in the figure can be selected there too.
    fn view_form(&self, ctx: &Context<Self>, states: &[ChoiceState]) -> Html {
        let props = ctx.props();
        let answer = &props.question.answer;
        let lang = props.lang;
        let is_checked = props.response.is_some();
        if matches!(answer, Answer::Number { .. }) {
            return self.view_number_field(ctx);
        }
        let option = |choice: Option<usize>, label: &str, state| {
            html! {
                <button type="button" class="question-option" data-choice={choice.map(|index| index.to_string())}
                    aria-pressed={feedback::is_pressed(state).to_string()} disabled={is_checked}
                    aria-label={feedback::choice_name(label, state, lang)} onclick={ctx.link().callback(move |_| Msg::Toggle(choice))}>
                    { state_badge(state) }<span>{ label }</span>
                </button>
            }
        };
        let listed = answer.choices().iter().zip(states).enumerate();
        let is_many = matches!(answer, Answer::Many(_));
        html! {
            <div class={classes!("question-options", is_many.then_some("many"), self.has_choices_in_figure.then_some("in-figure"))} role="group" aria-label={strings::QUESTION_YOUR_ANSWER.get(lang)}>
                { for listed.map(|(index, (choice, state))| option(Some(index), choice.label.get(lang), *state)) }
                if !matches!(answer, Answer::One(_)) && !is_checked { { option(None, strings::QUESTION_NONE.get(lang), self.draft.state(None)) } }
            </div>
        }
    }

    fn view_number_field(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let link = ctx.link();
        let value = match &props.response {
            Some(Response::Number(number)) => number.to_string(),
            _ => self.draft.number.clone(),
        };
        let oninput = link.callback(|event: InputEvent| Msg::Type(field_value(&event)));
        // A sandboxed frame may not submit a form.
        let onkeydown =
            link.batch_callback(|event: KeyboardEvent| (event.key() == "Enter").then_some(Msg::Check));
        html! {
            <label class="question-number">
                { strings::QUESTION_YOUR_ANSWER.get(props.lang) }
                <input id="question-number" class="field" type="text" inputmode="numeric" autocomplete="off" maxlength="18"
                    {value} {oninput} {onkeydown} readonly={props.response.is_some()}
                    aria-invalid={self.error.is_some().to_string()} aria-describedby="question-error" />
            </label>
        }
    }

    fn view_actions(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let lang = ctx.props().lang;
        let (glyph, label) = match self.shows_replay {
            true => (Icon::Back, strings::QUESTION_SHOW_FIGURE),
            false => (Icon::Play, strings::QUESTION_WATCH),
        };
        // These buttons replace *Check*, so a double click on it would otherwise skip the feedback.
        let is_first_click = |event: MouseEvent| event.detail() < 2;
        let watch =
            ctx.link().batch_callback(move |event| is_first_click(event).then_some(Msg::ToggleReplay));
        let next = ctx.link().batch_callback(move |event| is_first_click(event).then_some(Msg::Next));
        html! {
            <div class="question-actions">
                <p id="question-error" class="bad" role="alert">{ for self.error.map(|error| error.get(lang)) }</p>
                if props.response.is_some() {
                    <button type="button" class="btn question-watch" onclick={watch}>{ icon(glyph) }{ label.get(lang) }</button>
                    <button type="button" class="btn primary question-next" onclick={next}>{ props.next_label.get(lang) }</button>
                } else {
                    <button type="button" class="btn primary question-check" onclick={ctx.link().callback(|_| Msg::Check)}>
                        { strings::QUESTION_CHECK.get(lang) }
                    </button>
                }
            </div>
        }
    }
}
