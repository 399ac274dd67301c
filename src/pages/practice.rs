//! The *Practice* page, which lists a lab's puzzles, asks generated questions and keeps the student's streaks.

mod header;
mod loading;
mod overview;
pub(crate) mod setup;
mod skill_list;

use faultscope_catalogue::places::Place;
use faultscope_catalogue::{self as catalogue, LabSummary};
use faultscope_controller::practice::{Request, Round};
use faultscope_controller::url::Route;
use faultscope_practice::{PracticeLink, Response, Text};
use gloo::events::EventListener;
use loading::Unopened;

use crate::components::error_card::LoadFailure;
use crate::components::question::{QuestionView, adopt_styles};
use crate::page_context::PageProps;
use crate::platform::{embed, panic_screen};
use crate::prelude::*;
use crate::state::progress;

/// A message to the *Practice* page.
pub(crate) enum Msg {
    /// A request to show the question of a fragment, in the current history entry.
    Open(String),
    /// A request to show the latest fragment again, because its lab has loaded or should be fetched again.
    Reopen,
    LoadFailed(LoadFailure),
    Check(Response),
    /// A command from the embedding page.
    Command(String),
}

/// What the page shows below its top bar.
type Content = Result<(&'static LabSummary, Round), Unopened>;

/// The *Practice* page.
pub(crate) struct PracticePage {
    content: Content,
    /// The fragment that was opened last.
    fragment: String,
    /// The route as the page left it. Any other comes from a navigation.
    route: Route,
    _commands: EventListener,
}

impl Component for PracticePage {
    type Message = Msg;
    type Properties = PageProps;

    fn create(ctx: &Context<Self>) -> Self {
        adopt_styles();
        let _commands = embed::listen_for_commands(ctx.link().callback(Msg::Command));
        let mut page =
            Self { content: Err(Unopened::Loading), fragment: String::new(), route: Route::Home, _commands };
        page.open(ctx, ctx.props().fragment.clone());
        page
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match (msg, &mut self.content) {
            (Msg::Open(fragment), _) => self.open(ctx, fragment),
            (Msg::Reopen, Err(Unopened::Loading | Unopened::LoadFailed(_))) => {
                self.open(ctx, self.fragment.clone());
            }
            (Msg::LoadFailed(failure), Err(Unopened::Loading)) => {
                self.content = Err(Unopened::LoadFailed(failure));
            }
            (Msg::Check(response), Ok((_, round))) => {
                progress::edit_streaks(|streaks| round.check(response, streaks));
            }
            (Msg::Command(command), Ok((_, round))) => {
                let result = round.follow_command(&command);
                if let Ok(Some(fragment)) = &result {
                    self.open(ctx, fragment.clone());
                    self.report_state();
                }
                host::finish_command(result.err().unwrap_or_default().get(ctx.props().lang));
            }
            (Msg::Command(_), _) => host::finish_command(strings::PRACTICE_CANNOT_OPEN.get(ctx.props().lang)),
            _ => return false,
        }
        true
    }

    fn changed(&mut self, ctx: &Context<Self>, _old: &PageProps) -> bool {
        let route = Route::Run(ctx.props().fragment.clone());
        if route != self.route && route == route::current() {
            self.open(ctx, ctx.props().fragment.clone());
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let lang = ctx.props().lang;
        let content = match &self.content {
            Ok((_, round)) if self.shows_overview() => overview::view(round, lang),
            Ok((lab, round)) => view_question(ctx, lab, round),
            Err(reason) => reason.view(lang, &ctx.link().callback(|()| Msg::Reopen), &|message| {
                invalid_link_card(message, self.lab(), lang)
            }),
        };
        html! {
            <div class="app practice-page">
                { header::top_bar(self.lab(), Place::Practice, props, Html::default()) }
                { props.error_card.clone() }
                { content }
            </div>
        }
    }

    fn rendered(&mut self, ctx: &Context<Self>, _first: bool) {
        let lang = ctx.props().lang;
        let title = match &self.content {
            Ok((lab, _)) if self.shows_overview() => {
                format!("{} · {}", Place::Practice.title().get(lang), lab.title.get(lang))
            }
            Ok((lab, round)) => format!("{} · {}", heading(round, lang), lab.title.get(lang)),
            _ => Place::Practice.title().get(lang).to_owned(),
        };
        gloo::utils::document().set_title(&format!("{title} – Faultscope"));
        self.report_state();
    }
}

impl PracticePage {
    fn open(&mut self, ctx: &Context<Self>, fragment: String) {
        panic_screen::set_run_spec(&fragment);
        self.content = load(ctx, &fragment);
        self.fragment = fragment;
        if let Ok((_, round)) = &self.content
            && !self.shows_overview()
        {
            route::replace_fragment(&round.link().to_string());
        }
        self.route = route::current();
    }

    /// Returns whether the page lists puzzles and skills instead of asking a question. An embed always asks.
    fn shows_overview(&self) -> bool {
        self.content.as_ref().is_ok_and(|(_, round)| !round.lab.puzzles.is_empty())
            && PracticeLink::parse(&self.fragment).is_some_and(|link| link.skill.is_none())
            && !host::is_embedded()
    }

    /// Returns the lab of the fragment, even if the rest of it is invalid.
    fn lab(&self) -> Option<&'static LabSummary> {
        let link = PracticeLink::parse(self.fragment.split('/').next()?)?;
        catalogue::LAB_SUMMARIES.iter().find(|lab| lab.id == link.lab)
    }

    fn report_state(&self) {
        if let Ok((_, round)) = &self.content
            && host::is_embedded()
        {
            host::report_state(&round.embed_state(&progress::streaks()));
        }
    }
}

/// Generates the question of a fragment, or starts loading its lab.
fn load(ctx: &Context<PracticePage>, fragment: &str) -> Content {
    let streaks = progress::streaks();
    let request = Request::parse(fragment, &streaks)?;
    let on_end = ctx.link().callback(|failure: Option<_>| failure.map_or(Msg::Reopen, Msg::LoadFailed));
    let lab = loading::lab(request.lab.id, on_end)?;
    // Without a source of randomness, the unanswered seeds come in order.
    let random = getrandom::u32().unwrap_or_default();
    Ok((request.lab, Round::new(lab, request, &streaks, random)?))
}

fn heading(round: &Round, lang: Lang) -> String {
    fill!(strings::PRACTICE_HEADING, lang, skill = round.skill.title.get(lang))
}

fn view_question(ctx: &Context<PracticePage>, lab: &'static LabSummary, round: &Round) -> Html {
    let PageProps { lang, resolved_theme, .. } = *ctx.props();
    let on_open = ctx.link().callback(Msg::Open);
    let next = round.link_to(round.skill);
    let header =
        html! { <><span class="label">{ heading(round, lang) }</span>{ skill_list::streak(round, lang) }</> };
    html! {
        <QuestionView lab={round.lab} question={round.question.clone()} {lang} {resolved_theme} response={round.response.clone()}
            on_check={ctx.link().callback(Msg::Check)} on_next={on_open.reform(move |()| next.to_string())}
            next_label={strings::PRACTICE_ANOTHER} {header} footer={skill_list::footer(lab, round, lang, &on_open)} />
    }
}

fn invalid_link_card(message: &Text, lab: Option<&LabSummary>, lang: Lang) -> Html {
    html! {
        <div class="error-card" role="alert">
            <b>{ strings::PRACTICE_CANNOT_OPEN.get(lang) }</b>
            <p>{ message.get(lang) }</p>
            <div class="btn-group">
                if let Some(lab) = lab {
                    <a href={format!("#{}{}", PracticeLink::PREFIX, lab.id)}>{ strings::PRACTICE_THIS_LAB.get(lang) }</a>
                }
                <a href="#">{ strings::HOME.get(lang) }</a>
            </div>
        </div>
    }
}
