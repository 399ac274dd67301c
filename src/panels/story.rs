//! The story: a lesson over a run, step by step. Beside it, when none is open, what the lab and its variant are, the
//! commands that their nodes take, and the list of stories. What is open, the page knows; here it is only shown.

use faultscope_labs::experiment::Experiment;
use faultscope_labs::lesson::Lesson;
use faultscope_labs::story::{Judgement, Question};
use faultscope_labs::{Lab, Lang, StorySource, Text, challenge};
use web_sys::Element;
use yew::prelude::*;

use super::about::{self, About};
use super::command::Commands;
use super::told::Told;
use super::{LogsPanel, PanelProps, pane_words, words};
use crate::focus;
use crate::icons::{Icon, icon};
use crate::intent::{Intent, Overlay, StoryDeed};
use crate::progress;
use crate::tale::Tale;
use faultscope_labs::units::seconds;

/// What the panel is given.
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct StoryProps {
    /// What every panel is given.
    pub panel: PanelProps,
    /// The story that is open.
    pub tale: Tale,
}

/// The story, or what the lab is about.
#[component]
pub(crate) fn StoryPanel(props: &StoryProps) -> Html {
    let StoryProps { panel, tale } = props;
    let (lab, lang) = (panel.handle.read().lab(), panel.lang);
    let breaks = challenge::sources(panel.handle.read().variant());
    let frame = use_node_ref();
    let title = tale.title(lang);
    use_arrival(&frame, title.clone(), matches!(tale, Tale::Loading(..)));
    // Each new sentence is in view, and so is the stage.
    let place = tale.lesson().map(|lesson| (lesson.position(), lesson.is_on_the_way(), lesson.has_ended()));
    {
        let frame = frame.clone();
        use_effect_with(place, move |place| {
            if place.is_some() {
                show_from_the_top(&frame);
            }
        });
    }
    // So is what an answer brings: the button that reveals, then what is told of the choice.
    let answer =
        tale.lesson().filter(|it| it.choice().is_some() || it.is_revealed()).map(Lesson::is_revealed);
    {
        let frame = frame.clone();
        use_effect_with(answer, move |answer| {
            let Some((is_revealed, frame)) = answer.zip(frame.cast::<Element>()) else { return };
            focus::show(&frame, if is_revealed { ".because" } else { ".reveal" });
            focus::show(&frame, ".opt.on + .because");
        });
    }
    // And what the run says of each deed.
    let judged = tale.lesson().and_then(Lesson::goal).map(|(_, it)| (deeds(it), it.is_late, it.is_won()));
    {
        let frame = frame.clone();
        use_effect_with(judged.filter(|judged| *judged != (0, false, false)), move |judged| {
            let Some(((.., is_won), frame)) = judged.zip(frame.cast::<Element>()) else { return };
            focus::show(&frame, if is_won { ".judged, .because" } else { ".judged" });
        });
    }
    {
        let on = panel.on.clone();
        use_effect_with(title.clone(), move |title| on.emit(Intent::Title(title.clone())));
    }
    let desk = Desk { on: panel.on.clone(), lang };
    let open = tale.lesson().map(|lesson| lesson.story().id.as_str());
    html! {
        <section class="tale" ref={frame} aria-label={words::STORY.get(lang)}>
            {
                match tale {
                    Tale::About => html! {
                        <About panel={panel.clone()}>{ begin(lab, &desk) }{ broken(breaks, &desk) }{ stories(lab, None, &desk) }{ experiments(lab, &desk) }</About>
                    },
                    Tale::Loading(..) => html! {
                        <>
                            <p class="lab">{ words::STORY.get(lang) }</p>
                            <h2 tabindex="-1">{ title }</h2>
                            <p class="note" role="status">{ words::LOADING.get(lang) }</p>
                        </>
                    },
                    Tale::Failed(reason) => failed(reason, &desk),
                    Tale::Open(lesson) if lesson.has_ended() => html! {
                        <>{ ended(lesson, lab, breaks, &desk) }{ stories(lab, open, &desk) }</>
                    },
                    Tale::Open(lesson) => html! { <>{ page(lesson, panel, &desk) }{ stories(lab, open, &desk) }</> },
                }
            }
        </section>
    }
}

/// Where a story opens or ends, what had the focus is gone: the focus goes to the heading of what is there now. Who
/// has it elsewhere keeps it.
#[hook]
fn use_arrival(frame: &NodeRef, title: Option<String>, is_loading: bool) {
    let frame = frame.clone();
    let before = use_mut_ref(|| (None::<String>, false));
    use_effect_with((title, is_loading), move |now| {
        let was = before.replace(now.clone());
        let Some(frame) = frame.cast::<Element>().filter(|_| *now != was) else { return };
        if focus::is_lost() || focus::holder().is_some_and(|holder| frame.contains(Some(&holder))) {
            focus::within(&frame, "h2");
        }
    });
}

/// After each step of a story the new sentence is in view, and so is the stage: what holds the panel is scrolled back,
/// and so is a page that is longer than its window.
fn show_from_the_top(frame: &NodeRef) {
    let Some(frame) = frame.cast::<Element>() else { return };
    let holder = frame.closest(".story").ok().flatten();
    let page = frame.owner_document().and_then(|document| document.scrolling_element());
    for scrolled in [holder, page].into_iter().flatten() {
        scrolled.set_scroll_top(0);
    }
}

/// What the buttons of the panel work with.
#[derive(Clone)]
struct Desk {
    on: Callback<Intent>,
    lang: Lang,
}

impl Desk {
    /// A click that goes on in the story.
    fn does(&self, deed: StoryDeed) -> Callback<MouseEvent> {
        self.on.reform(move |_: MouseEvent| Intent::Story(deed))
    }
}

fn page(lesson: &Lesson, panel: &PanelProps, desk: &Desk) -> Html {
    let lang = desk.lang;
    let (position, count) = (lesson.position(), lesson.story().steps.len());
    let place = words::STORY_PLACE
        .fill(lang, &[("place", &(position + 1).to_string()), ("count", &count.to_string())]);
    let is_there = !lesson.is_on_the_way();
    html! {
        <>
            <p class="lab">{ place }</p>
            <h2 tabindex="-1">{ lesson.put(&lesson.story().title, lang) }</h2>
            // Whoever presses Next hears the sentence, then the question with its answers, then what is told of them.
            <div class="told" aria-live="polite">
                if let Some(words) = lesson.words(lang) {
                    <Told text={words} is_past={!is_there} handle={panel.handle.clone()} {lang} on={desk.on.clone()} />
                }
                { lesson.question().filter(|_| is_there).map(|question| ask(question, lesson, desk)) }
                if is_there { { goal(lesson, desk) } }
            </div>
            // What the goal allows to ask of a node is at hand.
            if is_there && lesson.goal().is_some_and(|(goal, _)| goal.allows("do")) {
                <Commands panel={panel.clone()} at={if lesson.is_dark() { lesson.spotlight() } else { Vec::new() }} />
            }
            // The style sheet shows it where the side is not.
            if lesson.goal().is_none() && !lesson.is_dark() { <LogsPanel ..panel.clone() /> }
            { steps(lesson, desk) }
            // How a variant breaks is told beside what tutorials print of it.
            if [challenge::WATCH.id, challenge::YOURS.id].contains(&&*lesson.story().id) {
                { about::code(&panel.handle.read(), lang) }
            }
        </>
    }
}

/// The story is over: the run stands there for the reader, and the next story is at hand.
fn ended(lesson: &Lesson, lab: &'static Lab, variant_stories: &[&'static StorySource], desk: &Desk) -> Html {
    let lang = desk.lang;
    let here = lab.stories.iter().position(|story| story.id == lesson.story().id);
    // Whoever has watched how a variant breaks can break it; behind that, the stories begin where they were left.
    let breaks = variant_stories.iter().copied().skip_while(|story| story.id != lesson.story().id).nth(1);
    let after = lab
        .stories
        .iter()
        .skip(here.map_or(0, |here| here + 1))
        .chain(lab.stories.iter().take(here.unwrap_or(0)));
    let unseen = after.clone().find(|story| !progress::is_done(lab.id, story.id));
    let next = breaks.or(unseen).or_else(|| after.clone().next());
    html! {
        <>
            <p class="lab">{ lesson.put(&lesson.story().title, lang) }</p>
            <h2 tabindex="-1">{ words::STORY_ENDED.get(lang) }</h2>
            <p class="say">{ words::STORY_ENDED_SAYS.get(lang) }</p>
            <div class="ending">
                <button type="button" class="btn" onclick={desk.does(StoryDeed::Leave)}>{ words::LEAVE.get(lang) }</button>
                if let Some(next) = next {
                    <button type="button" class="btn pri" onclick={desk.does(StoryDeed::Open(next.id))}>
                        { words::NEXT_STORY.fill(lang, &[("title", next.title.get(lang))]) }
                    </button>
                }
            </div>
        </>
    }
}

/// Predict, then reveal.
fn ask(question: &Question, lesson: &Lesson, desk: &Desk) -> Html {
    let lang = desk.lang;
    let put = |given: &faultscope_labs::story::Words| lesson.put(given, lang);
    let reveal = {
        let desk = desk.clone();
        Callback::from(move |event: MouseEvent| {
            // The button goes; the next thing to do is to go on.
            let panel = event.target_dyn_into::<Element>().and_then(|it| it.closest(".tale").ok().flatten());
            if let Some(panel) = panel {
                focus::within(&panel, ".steps .pri");
            }
            desk.on.emit(Intent::Story(StoryDeed::Reveal));
        })
    };
    let option = |(at, choice): (usize, &faultscope_labs::story::Choice)| {
        let is_on = lesson.choice() == Some(at);
        let onclick = desk.does(StoryDeed::Choose(at));
        let is_told = lesson.is_revealed() && (is_on || choice.is_right);
        let verdict = lesson.is_revealed().then_some(if choice.is_right { "right" } else { "wrong" });
        html! {
            <>
                <button type="button" class={classes!("opt", is_on.then_some("on"), verdict)} {onclick}
                    aria-pressed={is_on.to_string()} disabled={lesson.is_revealed()}>
                    <i aria-hidden="true">
                        if lesson.is_revealed() { { icon(if choice.is_right { Icon::Check } else { Icon::Cross }) } }
                    </i>
                    <span>{ put(&choice.words) }</span>
                    if lesson.is_revealed() {
                        <span class="hid">{ if choice.is_right { words::RIGHT_ANSWER } else { words::WRONG_ANSWER }.get(lang) }</span>
                    }
                </button>
                if is_told { <p class={classes!("because", verdict)}>{ put(&choice.why) }</p> }
            </>
        }
    };
    html! {
        <div class="ask">
            <p class="lab">{ words::PREDICT.get(lang) }</p>
            <p class="q-words" id="question">{ put(&question.words) }</p>
            <div role="group" aria-labelledby="question">{ for question.options.iter().enumerate().map(option) }</div>
            if !lesson.is_revealed() {
                <button type="button" class="btn reveal" onclick={reveal} disabled={lesson.choice().is_none()}>
                    { words::REVEAL.get(lang) }
                </button>
            }
        </div>
    }
}

/// How much of its budget a goal has cost so far.
fn deeds(judgement: &Judgement) -> u32 {
    judgement.spent.iter().map(|(_, done, _)| done).sum()
}

/// How to do what a goal allows, by its verb.
fn how(verb: &str) -> Option<Text> {
    Some(match verb {
        // Its form stands there.
        "do" => return None,
        "crash" => words::HOW_TO_CRASH,
        "pause" => words::HOW_TO_FREEZE,
        "cut" => words::HOW_TO_CUT,
        "drop" | "duplicate" | "hold" => words::HOW_TO_MESSAGE,
        _ => words::HOW_ELSE,
    })
}

/// Something to do, and what the run says of it.
fn goal(lesson: &Lesson, desk: &Desk) -> Html {
    let lang = desk.lang;
    let Some((goal, judgement)) = lesson.goal() else { return html! {} };
    let within = seconds(goal.within_us);
    let (sign, class, text) = match judgement {
        it if it.is_won() && lesson.is_shown() => (Icon::Seen, "due", words::GOAL_SHOWN),
        it if it.is_won() => (Icon::Check, "ok", words::GOAL_WON),
        it if it.is_begun_otherwise => (Icon::Cross, "bad", words::GOAL_CHANGED),
        it if it.is_over_budget() => (Icon::Cross, "bad", words::GOAL_OVER),
        it if it.is_late => (Icon::Cross, "bad", words::GOAL_LATE),
        it if deeds(it) > 0 => (Icon::Due, "due", words::GOAL_BEGUN),
        _ => (Icon::Due, "due", words::GOAL_OPEN),
    };
    let hint =
        judgement.spent.iter().filter(|(_, done, allowed)| done < allowed).find_map(|(verb, ..)| how(verb));
    let is_done = judgement.is_won() && !lesson.is_shown();
    let is_spent =
        judgement.is_late || judgement.is_begun_otherwise || judgement.is_over_budget() || lesson.is_shown();
    html! {
        <div class="ask">
            <div class="turn">
                <p class="lab">{ words::GOAL.get(lang) }</p>
                if !is_done && !lesson.is_shown() {
                    <button type="button" class="solve" onclick={desk.does(StoryDeed::Solve)}>{ words::SHOW_A_WAY.get(lang) }</button>
                    if lesson.is_dark() {
                        <button type="button" class="solve" onclick={desk.does(StoryDeed::LightUp)}>{ words::LIGHT_UP.get(lang) }</button>
                    }
                }
            </div>
            <p class={classes!("judged", class)}>{ icon(sign) }{ text.fill(lang, &[("time", &within)]) }</p>
            if let (Some(why), true) = (&goal.why, judgement.is_won()) { <p class="because">{ lesson.put(why, lang) }</p> }
            <ul class="budget">
                { for judgement.spent.iter().map(|(verb, done, allowed)| html! {
                    <li class={classes!((done > allowed).then_some("bad"))}>
                        <span>{ words::verb(verb, lang) }</span><b>{ format!("{done} / {allowed}") }</b>
                    </li>
                }) }
            </ul>
            if let (Some(how), false) = (hint, is_done || is_spent) { <p class="how">{ how.get(lang) }</p> }
            if !is_done && is_spent {
                <div class="ends">
                    <button type="button" class="btn" onclick={desk.does(StoryDeed::Again)}>{ words::TRY_AGAIN.get(lang) }</button>
                </div>
            }
        </div>
    }
}

fn steps(lesson: &Lesson, desk: &Desk) -> Html {
    let lang = desk.lang;
    let (position, count) = (lesson.position(), lesson.story().steps.len());
    let dot = |at: usize| {
        let class = if at == position {
            "c"
        } else if at < position {
            "d"
        } else {
            ""
        };
        html! { <i {class} /> }
    };
    let back = if position == 0 { words::LEAVE } else { words::BACK };
    // While the run is on its way, the same button is there at once: nothing moves under the finger.
    let (next, deed) = match (lesson.is_on_the_way(), lesson.has_next()) {
        (true, _) => (words::SKIP, StoryDeed::Skip),
        (false, true) => (words::NEXT, StoryDeed::Next),
        (false, false) => (words::FINISH, StoryDeed::Next),
    };
    html! {
        <div class="steps">
            <div class="dots" aria-hidden="true">{ for (0..count).map(dot) }</div>
            <button type="button" class="btn again" onclick={desk.does(StoryDeed::Again)}
                aria-label={words::AGAIN.get(lang)} title={words::AGAIN.get(lang)}>{ icon(Icon::Again) }</button>
            <button type="button" class="btn" onclick={desk.does(StoryDeed::Back)}>{ back.get(lang) }</button>
            <button type="button" class="btn pri" onclick={desk.does(deed)}>{ next.get(lang) }</button>
        </div>
    }
}

/// The problem of the lab, and one button: the first story that the reader has not seen. The style sheet shows it to who
/// has never been here.
fn begin(lab: &'static Lab, desk: &Desk) -> Html {
    let unseen = lab.stories.iter().find(|story| !progress::is_done(lab.id, story.id));
    let Some(source) = unseen.or(lab.stories.first()) else { return html! {} };
    let onclick = desk.does(StoryDeed::Open(source.id));
    html! {
        <div class="begin">
            <p class="say">{ lab.problem.get(desk.lang) }</p>
            <button type="button" class="btn pri" {onclick}>{ words::BEGIN.get(desk.lang) }</button>
            <p class="story-name">{ source.title.get(desk.lang) }</p>
        </div>
    }
}

/// How a naive variant breaks: first to be watched, then to be done.
fn broken(stories: &[&'static StorySource], desk: &Desk) -> Html {
    if stories.is_empty() {
        return html! {};
    }
    let button = |(place, story): (usize, &&'static StorySource)| {
        let onclick = desk.does(StoryDeed::Open(story.id));
        let class = classes!("btn", (place == 0).then_some("pri"));
        html! { <button type="button" {class} data-story={story.id} {onclick}>{ story.title.get(desk.lang) }</button> }
    };
    html! { <div class="ends breaking">{ for stories.iter().enumerate().map(button) }</div> }
}

/// The way to the lab's experiments, where it has some.
fn experiments(lab: &'static Lab, desk: &Desk) -> Html {
    if lab.experiments.is_empty() {
        return html! {};
    }
    let line = |(place, experiment): (u8, &&'static Experiment)| {
        let onclick = desk.on.reform(move |_: MouseEvent| Intent::Overlay(Some(Overlay::Experiments(place))));
        html! {
            <li>
                <button type="button" {onclick} aria-haspopup="dialog">
                    { icon(Icon::Measure) }<span>{ experiment.title.get(desk.lang) }</span>
                </button>
            </li>
        }
    };
    html! {
        <div class="stories">
            <h3 class="lab">{ words::EXPERIMENTS.get(desk.lang) }</h3>
            <ul>{ for (0..).zip(lab.experiments).map(line) }</ul>
        </div>
    }
}

/// The stories of the lab, but for the one that is open.
fn stories(lab: &'static Lab, open: Option<&str>, desk: &Desk) -> Html {
    let others: Vec<&'static StorySource> =
        lab.stories.iter().filter(|story| open != Some(story.id)).collect();
    if others.is_empty() {
        return html! {};
    }
    let title = if open.is_some() { words::OTHER_STORIES } else { words::STORIES };
    let line = |source: &'static StorySource| {
        let lang = desk.lang;
        let name = source.title.get(lang);
        let onclick = desk.does(StoryDeed::Open(source.id));
        let sign = if progress::is_done(lab.id, source.id) {
            html! { <span class="v">{ icon(Icon::Check) }<span class="hid">{ pane_words::DONE.get(lang) }</span></span> }
        } else {
            icon(Icon::Story)
        };
        html! { <li><button type="button" {onclick} data-story={source.id}>{ sign }<span>{ name }</span></button></li> }
    };
    html! {
        <div class="stories">
            <h3 class="lab">{ title.get(desk.lang) }</h3>
            <ul>{ for others.into_iter().map(line) }</ul>
        </div>
    }
}

fn failed(reason: &str, desk: &Desk) -> Html {
    let onclick = desk.does(StoryDeed::Leave);
    html! {
        <>
            <p class="lab">{ words::STORY.get(desk.lang) }</p>
            <p class="note bad" role="alert">{ reason.to_owned() }</p>
            <button type="button" class="btn" {onclick}>{ words::BACK.get(desk.lang) }</button>
        </>
    }
}
