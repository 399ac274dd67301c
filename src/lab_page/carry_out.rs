//! What the lab page does with wishes, keys and gestures. Every function returns whether the page is to be drawn anew.

use faultscope_labs::lesson::Lesson;
use faultscope_labs::look::Class;
use faultscope_labs::playback::{Film, Goal, Pace};
use faultscope_labs::scene::Subject;
use faultscope_labs::session::Stand;
use faultscope_labs::sim::{Action, Pinned};
use faultscope_labs::{Lang, OpenError, PlaceError, Session, Stop, Versus};
use gloo::timers::callback::Timeout;
use yew::prelude::*;

use super::{LabPage, Msg, PANELS_LATER_MS};
use crate::extent::Extent;
use crate::handle::Handle;
use crate::intent::{BranchDeed, Intent, Overlay, Selection, StoryDeed, Tool};
use crate::keys::Key;
use crate::lit::Light;
use crate::notice::Notice;
use crate::panels::{self, pane_words};
use crate::reopen::{self, Reopened};
use crate::stage::canvas::selection_of;
use crate::stage::list;
use crate::stage::{Outcome, StageCanvas};
use crate::{acts, focus, panes, play, transport, words};

/// The most steps that a run to the next message, note, decision or broken property looks at.
const RUN_TO_STEPS: u64 = 100_000;

impl LabPage {
    /// Carries out a wish.
    pub(super) fn carry_out(&mut self, ctx: &Context<Self>, intent: Intent) -> bool {
        let lang = ctx.props().lang;
        self.nudged = None;
        match &intent {
            // These are no touch of the run: a panel or a host says them.
            Intent::Arrived
            | Intent::Title(_)
            | Intent::Name(_)
            | Intent::Lang(_)
            | Intent::Theme(_)
            | Intent::Speed(_) => {}
            // What is done to the world is done at this moment.
            Intent::Act(_) => self.stop_film(),
            _ => {
                let was_on_the_way = self.skip(ctx);
                let is_said =
                    matches!(intent, Intent::TogglePlay | Intent::Pause | Intent::Story(StoryDeed::Skip));
                if was_on_the_way && is_said {
                    return true;
                }
            }
        }
        match intent {
            Intent::TogglePlay if self.playback.is_playing() => return self.pause(ctx),
            Intent::TogglePlay => self.play(ctx),
            Intent::Pause => return self.pause(ctx),
            Intent::StepForward => {
                let was_there = self.handle.write(Session::step_forward);
                let word = (!was_there).then(|| Notice::over(lang, &self.handle.read()));
                return self.moved(ctx, word);
            }
            Intent::StepBack => {
                self.handle.write(Session::step_back);
                return self.moved(ctx, None);
            }
            Intent::SeekStep(step) => {
                self.handle.write(|session| session.seek_step(step));
                return self.moved(ctx, None);
            }
            Intent::SeekTime(at_us) => return self.scrub(ctx, at_us),
            Intent::RunTo(stop) => return self.run_to(ctx, stop),
            Intent::BackTo(stop) => {
                let was_found = self.handle.write(|session| session.run_back(stop));
                let notice = (!was_found).then(|| words::NOTHING_BEFORE.get(lang).to_owned().into());
                return self.moved(ctx, notice);
            }
            Intent::RunUntil(place) => return self.run_until(ctx, &place),
            Intent::Storm(storm) => {
                let count = self.handle.write(|session| session.let_storm(&storm));
                self.notice = (count == 0).then(|| words::NO_STORM.get(lang).to_owned().into());
                return self.after_change(ctx);
            }
            Intent::Branch(deed) => return self.do_with_branch(ctx, &deed),
            Intent::Speed(speed) => (self.speed, self.is_speed_chosen) = (play::clamp(speed), true),
            Intent::Act(action) => return self.act(ctx, action),
            Intent::Rewrite(actions) => return self.rewrite(ctx, actions),
            Intent::Undo => {
                let was_undone = self.change_actions(ctx, Session::undo);
                if let Some(second) = self.second.borrow_mut().as_mut().filter(|_| was_undone) {
                    second.undo();
                }
                return was_undone;
            }
            Intent::Redo => return self.change_actions(ctx, Session::redo),
            Intent::Select(selection) => (self.selection, self.is_at_hand) = (selection, true),
            Intent::PointAt(selection) => (self.selection, self.is_at_hand) = (selection, false),
            Intent::PutBack(node) => return self.put_back(ctx, node),
            Intent::Tool(tool) => self.take(tool),
            Intent::Variant(id) => {
                let reopened = reopen::with_variant(&self.handle.read(), id);
                return self.reopen(ctx, reopened);
            }
            Intent::Setting(key, value) => {
                let reopened = reopen::with_setting(&self.handle.read(), key, &value);
                return self.reopen(ctx, reopened);
            }
            Intent::Seed(seed) => {
                let reopened = reopen::with_seed(&self.handle.read(), seed);
                return self.reopen(ctx, reopened);
            }
            Intent::StartOver => {
                self.rewrite(ctx, Vec::new());
                self.handle.write(|session| session.seek_step(session.boots()));
                return self.moved(ctx, None);
            }
            Intent::Title(_) => {
                ctx.props().on.emit(intent);
                return false;
            }
            Intent::Open(_) | Intent::Lang(_) | Intent::Theme(_) => ctx.props().on.emit(intent),
            Intent::Lanes => self.note_panels(ctx),
            Intent::Show(extent) => {
                extent.remember();
                self.extent = extent;
            }
            Intent::Overlay(overlay) => {
                if overlay.is_some() {
                    // It may have been the way on from there.
                    self.notice = None;
                }
                self.overlay = overlay;
                self.note_panels(ctx);
            }
            Intent::Tab(tab) => {
                self.tab = tab;
                self.note_panels(ctx);
            }
            Intent::Story(deed) => return self.tell(ctx, deed),
            Intent::Watch(text) => return self.watch_run(ctx, &text),
            Intent::Light(lit) if lit == self.lit => return false,
            Intent::Light(lit) => {
                self.lit = lit;
                self.lens.light(Light::of(lit, &self.handle.read()));
            }
            Intent::Name(steps) => {
                self.lens.name(steps, self.handle.read().text_without_cursor());
                return false;
            }
            Intent::Arrived => {}
            Intent::Fold(pane) => {
                panes::fold(pane);
                self.touch();
            }
            Intent::Versus(versus) => {
                self.overlay = None;
                self.handle.write(|session| session.set_versus(versus));
                self.notice = None;
                self.open_second(lang);
                self.note_panels(ctx);
                self.touch();
            }
        }
        true
    }

    fn pause(&mut self, ctx: &Context<Self>) -> bool {
        let was_playing = self.playback.is_playing();
        self.stand();
        if was_playing {
            self.narrator.sum_up(&self.handle.read(), ctx.props().lang);
            self.note_change(ctx);
            self.touch();
        }
        was_playing
    }

    /// The cursor was moved by hand: the run stands, and is told.
    fn moved(&mut self, ctx: &Context<Self>, notice: Option<Notice>) -> bool {
        self.stand();
        self.notice = notice;
        self.say_step(ctx.props().lang);
        self.note_change(ctx);
        self.touch();
        true
    }

    /// The cursor follows a finger: the picture at once, the panels a little later.
    fn scrub(&mut self, ctx: &Context<Self>, at_us: u64) -> bool {
        self.playback.go(Goal::Time(at_us));
        self.move_on(ctx, 0);
        self.note_change(ctx);
        self.paint(ctx);
        if self.panels_later.is_none() {
            let link = ctx.link().clone();
            let later = Timeout::new(PANELS_LATER_MS, move || link.send_message(Msg::PanelsDue));
            self.panels_later = Some(later);
        }
        false
    }

    fn run_to(&mut self, ctx: &Context<Self>, stop: Stop) -> bool {
        let lang = ctx.props().lang;
        let from = self.handle.read().stand();
        let was_found = self.handle.write(|session| session.run_to(stop, RUN_TO_STEPS));
        // Who goes from step to step of a node is not kept waiting.
        if was_found && !matches!(stop, Stop::StepAt(_)) {
            return self.play_from(ctx, from, Pace::Quick);
        }
        let notice = (!was_found).then(|| {
            let what = transport::stop_words(stop, lang);
            let steps = faultscope_labs::units::thousands(RUN_TO_STEPS);
            let said = words::NOT_FOUND.fill(lang, &[("what", &what), ("steps", &steps)]);
            if stop == Stop::Broken {
                Notice::unbroken(said, &self.handle.read())
            } else {
                Notice::not_found(said)
            }
        });
        self.moved(ctx, notice)
    }

    /// The cursor has gone to a place: the run plays to there from where it stood.
    fn play_from(&mut self, ctx: &Context<Self>, from: Stand, pace: Pace) -> bool {
        let film = self.handle.write(|session| {
            let end = session.stand();
            session.go_to(from, 0);
            Film::new(session.run(), from, &[end], pace)
        });
        self.notice = None;
        self.play_film(ctx, film);
        true
    }

    /// Opens a run and plays it to where its text points, from where it parts from the run on screen.
    fn watch_run(&mut self, ctx: &Context<Self>, text: &str) -> bool {
        let lang = ctx.props().lang;
        match faultscope_labs::open(text) {
            Ok(session) => {
                let shared = self.handle.read().parts_from(&session).unwrap_or_default();
                let step = shared.max(session.boots()).min(session.step());
                self.overlay = None;
                self.show_run(ctx, session);
                let film = self.handle.write(|session| {
                    let end = session.stand();
                    session.seek_step(step);
                    Film::new(session.run(), session.stand(), &[end], Pace::Slow)
                });
                self.play_film(ctx, film);
            }
            Err(refusal) => self.notice = Some(refused(&refusal, lang).into()),
        }
        true
    }

    /// Runs until a place said in words.
    fn run_until(&mut self, ctx: &Context<Self>, text: &str) -> bool {
        let lang = ctx.props().lang;
        let from = self.handle.read().stand();
        let ran = self.handle.write(|session| {
            let place = session.place(text)?;
            Ok(session.run_until(&place, RUN_TO_STEPS))
        });
        let notice = match ran {
            Ok(true) => return self.play_from(ctx, from, Pace::Quick),
            Ok(false) => {
                let steps = faultscope_labs::units::thousands(RUN_TO_STEPS);
                Some(Notice::not_found(words::NOT_FOUND.fill(lang, &[("what", text), ("steps", &steps)])))
            }
            Err(error) => Some(PlaceError::message(&error, lang).into()),
        };
        self.moved(ctx, notice)
    }

    fn do_with_branch(&mut self, ctx: &Context<Self>, deed: &BranchDeed) -> bool {
        self.handle.write(|session| match deed {
            BranchDeed::Switch(id) => session.switch(*id),
            BranchDeed::Rename(id, name) => session.rename(*id, name),
            BranchDeed::Delete(id) => session.delete(*id),
        });
        self.stand();
        self.after_change(ctx)
    }

    /// Does something to the world. A run that plays goes on playing.
    fn act(&mut self, ctx: &Context<Self>, action: Action) -> bool {
        let lang = ctx.props().lang;
        self.spot.clear();
        // On a phone the node's card lies over the goal, and over the button that lets time pass.
        if self.overlay == Some(Overlay::Actions) && self.tale.lesson().is_some_and(Lesson::has_open_goal) {
            self.overlay = None;
            self.note_panels(ctx);
        }
        let did = self.handle.write(|session| session.act(action.clone()));
        match did {
            Ok(()) => {
                let news = self.act_on_second(action, lang).or_else(|| self.news(lang));
                self.notice = news.map(Notice::from);
            }
            Err(refusal) => self.notice = Some(refused(&refusal, lang).into()),
        }
        self.after_change(ctx)
    }

    /// Gives the run other actions. What it was stays where it was opened so, or has a name.
    fn rewrite(&mut self, ctx: &Context<Self>, actions: Vec<Pinned>) -> bool {
        let lang = ctx.props().lang;
        let done = self.handle.write(|session| session.rewrite(actions));
        let said = done.map_or_else(|refusal| Some(refused(&refusal, lang)), |()| self.news(lang));
        self.notice = said.map(Notice::from);
        self.after_change(ctx)
    }

    /// Does the same to the second run of a comparison. Returns why it does not fit there, if it does not.
    fn act_on_second(&self, action: Action, lang: Lang) -> Option<String> {
        let mut second = self.second.borrow_mut();
        let second = second.as_mut()?;
        let refused = second.act(action).err().map(|error| error.message(lang));
        self.handle.write(|session| session.set_versus(Some(second.versus())));
        let name = second.pair(&self.handle.read(), lang).names[1].clone();
        refused.map(|what| pane_words::DOES_NOT_FIT.fill(lang, &[("second", &name), ("what", &what)]))
    }

    fn change_actions(&mut self, ctx: &Context<Self>, change: impl FnOnce(&mut Session) -> bool) -> bool {
        if !self.handle.write(change) {
            return false;
        }
        self.notice = None;
        self.after_change(ctx)
    }

    fn after_change(&mut self, ctx: &Context<Self>) -> bool {
        self.playback.forget();
        if !self.playback.is_playing() {
            self.say_step(ctx.props().lang);
        }
        self.note_change(ctx);
        self.touch();
        true
    }

    fn take(&mut self, tool: Option<Tool>) {
        self.tool = tool;
        self.tool_in_hand.set(tool);
    }

    /// Shows a run that was opened anew, or says why it was not.
    fn reopen(&mut self, ctx: &Context<Self>, reopened: Result<Reopened, OpenError>) -> bool {
        let lang = ctx.props().lang;
        match reopened {
            Ok(Reopened { mut session, mut left_out }) => {
                left_out.extend(session.bring(self.handle.read().asides()));
                // What it was compared with stays, unless it would be compared with itself.
                let versus = self.handle.read().versus().cloned();
                let own = Versus::Variant(session.variant().about().id.to_owned());
                session.set_versus(versus.filter(|versus| *versus != own));
                let is_whole = left_out.is_empty();
                let what = left_out.join(" ");
                self.notice = (!is_whole).then(|| words::LEFT_OUT.fill(lang, &[("what", &what)]).into());
                ctx.props().show.emit(Handle::new(session));
            }
            Err(refusal) => self.notice = Some(refused(&refusal, lang).into()),
        }
        true
    }

    /// What a key does: a wish of its own, or a tool for the next thing that is touched.
    pub(super) fn press(&mut self, ctx: &Context<Self>, key: Key) -> bool {
        // How large it is shown, and what keys there are, is not about the run.
        if !matches!(key, Key::Large | Key::Help) && self.skip(ctx) {
            return true;
        }
        let intent = match key {
            Key::Play => Intent::TogglePlay,
            Key::StepBack => Intent::StepBack,
            Key::StepForward => Intent::StepForward,
            Key::Start => Intent::SeekStep(0),
            Key::End => Intent::SeekStep(self.handle.read().len()),
            Key::Slower => Intent::Speed(self.speed - play::SPEED_STEP),
            Key::Faster => Intent::Speed(self.speed + play::SPEED_STEP),
            Key::Crash => self.act_or_take(Tool::Crash),
            Key::Freeze => self.act_or_take(Tool::Freeze),
            Key::Drop => self.act_or_take(Tool::Drop),
            Key::Cut => self.take_or_put_down(Tool::Cut),
            Key::Select => Intent::Tool(None),
            Key::Heal => Intent::Act(Action::Heal),
            Key::Faults => self.open_or_close(Overlay::Faults),
            Key::Branches => self.open_or_close(Overlay::Branches),
            Key::Until => self.open_or_close(Overlay::Until),
            Key::Search => self.open_or_close(Overlay::Search),
            Key::Compare => self.open_or_close(Overlay::Compare),
            Key::NodeStepBack => self.step_of_node(Intent::BackTo),
            Key::NodeStepOn => self.step_of_node(Intent::RunTo),
            Key::Experiments => self.open_or_close(Overlay::Experiments(0)),
            Key::Undo => Intent::Undo,
            Key::Redo => Intent::Redo,
            Key::NextNode => self.select_neighbour(true),
            Key::NodeBefore => self.select_neighbour(false),
            Key::NextMessage => self.select_message(true),
            Key::MessageBefore => self.select_message(false),
            Key::Actions if self.selection == Selection::Nothing => return false,
            Key::Actions => self.open_or_close(Overlay::Actions),
            Key::Move(right, down) => return self.nudge(ctx, right, down),
            Key::PutBack => Intent::PutBack(self.selected_node()),
            Key::PutAllBack => Intent::PutBack(None),
            Key::Large => {
                Intent::Show(if self.extent == Extent::Large { Extent::Whole } else { Extent::Large })
            }
            Key::StoryBack => return focus::press(".tale .steps .btn:not(.pri, .again)"),
            // A class hears the answer before the story goes on.
            Key::StoryOn
                if self.tale.lesson().is_some_and(|it| {
                    it.question().is_some() && !it.is_on_the_way() && !it.is_revealed()
                }) =>
            {
                Intent::Story(StoryDeed::Reveal)
            }
            Key::StoryOn => return focus::press(".tale .steps .pri") || focus::press(".tale .begin .pri"),
            Key::Help => self.open_or_close(Overlay::Keys),
            Key::Escape => self.way_out(),
        };
        self.carry_out(ctx, intent)
    }

    /// Acts on what is picked up; where nothing fitting is, the tool is taken in hand.
    fn act_or_take(&self, tool: Tool) -> Intent {
        match acts::use_tool(tool, self.handle.read().world(), self.selection) {
            Some(action) => Intent::Act(action),
            None => self.take_or_put_down(tool),
        }
    }

    /// To the step of the inspected node before or after the cursor.
    fn step_of_node(&self, way: impl FnOnce(Stop) -> Intent) -> Intent {
        let node = panels::shown_node(&self.handle.read(), self.selection);
        node.map_or(Intent::Pause, |node| way(Stop::StepAt(node)))
    }

    fn take_or_put_down(&self, tool: Tool) -> Intent {
        Intent::Tool(Some(tool).filter(|_| self.tool != Some(tool)))
    }

    fn select_neighbour(&self, forward: bool) -> Intent {
        let node = acts::neighbour(&self.handle.read(), self.selection, forward);
        Intent::Select(node.map_or(Selection::Nothing, Selection::Node))
    }

    fn select_message(&self, forward: bool) -> Intent {
        let message = acts::message_beside(self.handle.read().world(), self.selection, forward);
        Intent::Select(message.map_or(Selection::Nothing, Selection::Message))
    }

    fn open_or_close(&self, overlay: Overlay) -> Intent {
        Intent::Overlay(Some(overlay).filter(|_| self.overlay != Some(overlay)))
    }

    /// What Escape closes: what lies on top, then the tool, then the selection.
    fn way_out(&self) -> Intent {
        match (self.overlay, self.tool) {
            (Some(_), _) => Intent::Overlay(None),
            (None, None) if self.extent == Extent::Large => Intent::Show(Extent::Whole),
            (None, Some(_)) => Intent::Tool(None),
            (None, None) => Intent::Select(Selection::Nothing),
        }
    }

    /// What a gesture on the stage means, by the tool in hand.
    pub(super) fn on_pointer(&mut self, ctx: &Context<Self>, outcome: Outcome) -> bool {
        let canvas = self.canvas.clone();
        self.gestured(ctx, outcome, &canvas, true)
    }

    /// What a gesture on one of two stages means. Messages are picked up on the first.
    pub(super) fn gestured(
        &mut self,
        ctx: &Context<Self>,
        outcome: Outcome,
        canvas: &StageCanvas,
        is_first: bool,
    ) -> bool {
        match outcome {
            Outcome::Nothing => false,
            Outcome::Line | Outcome::Move(..) => {
                self.paint(ctx);
                false
            }
            Outcome::Over(subject) => {
                self.explain(subject, canvas, ctx.props().lang);
                false
            }
            Outcome::Dropped => self.drop_dragged(ctx, canvas),
            Outcome::Tap(subject) => {
                let touched = selection_of(subject).unwrap_or_default();
                let is_meant = is_first || !matches!(touched, Selection::Message(_));
                is_meant && self.tap(ctx, touched)
            }
            Outcome::Cut(from, to) => match acts::cut_along(from, to, &canvas.node_places()) {
                Some(action) => {
                    self.take(None);
                    self.act(ctx, action)
                }
                None => {
                    self.notice = Some(words::EMPTY_CUT.get(ctx.props().lang).to_owned().into());
                    true
                }
            },
        }
    }

    /// What the pointer rests on says what it is.
    fn explain(&self, subject: Subject, canvas: &StageCanvas, lang: Lang) {
        let session = self.handle.read();
        let words = match selection_of(subject) {
            Some(Selection::Node(node)) => {
                session.world().node(node).map(|node| list::node_words(&session, node, lang))
            }
            Some(Selection::Message(id)) => {
                session.world().flight(id).map(|flight| list::message_words(&session, flight, lang))
            }
            _ => None,
        };
        if let Some(element) = canvas.node.cast::<web_sys::HtmlElement>() {
            element.set_title(&words.unwrap_or_default());
        }
    }

    fn tap(&mut self, ctx: &Context<Self>, touched: Selection) -> bool {
        if self.skip(ctx) {
            return true;
        }
        let action = self.tool.and_then(|tool| acts::use_tool(tool, self.handle.read().world(), touched));
        if let Some(action) = action {
            // A tool is for the next thing that is touched.
            self.take(None);
            return self.act(ctx, action);
        }
        // In a small window the card of what is touched stands below the stage.
        if self.class == Class::Phone && matches!(self.overlay, None | Some(Overlay::Actions)) {
            self.overlay = (touched != Selection::Nothing).then_some(Overlay::Actions);
        }
        (self.selection, self.is_at_hand) = (touched, true);
        true
    }
}

fn refused(refusal: &OpenError, lang: Lang) -> String {
    format!("{}: {}", words::CANNOT_DO.get(lang), refusal.message(lang))
}
