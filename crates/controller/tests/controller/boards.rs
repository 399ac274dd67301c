//! Every waiting message can be read and tapped, however crowded the board is.
//!
//! With `FAULTSCOPE_BOARDS=DIRECTORY`, the tests also write their pictures there.

use faultscope_controller::puzzle::PuzzleIntent;
use faultscope_controller::view::diagram::surface::{FocusedItem, Pointer};
use faultscope_controller::view_mode::ViewMode;
use faultscope_lab::interaction::Interaction;
use faultscope_lesson::puzzle::Puzzle;
use faultscope_lesson::puzzle::move_line::message_of;
use faultscope_scene::{
    ColorToken, HitTarget, Icon, Layer, Mark, MarkRole, Point, Rect, Scene, Shape, Style, SvgOptions, Theme,
    out_of_view, svg,
};

use crate::prelude::*;
use crate::puzzles::play_randomly;

/// The sizes of the diagram at 390 × 664, at 664 × 390 and at 1280 × 720.
const SIZES: [(f64, f64); 3] = [(390.0, 380.0), (400.0, 342.0), (900.0, 630.0)];
/// The height of a small card, in pixels.
const MIN_CARD_HEIGHT: f64 = 30.0;

fn open(lab: &Lab, puzzle: Option<&str>, lang: Lang, size: (f64, f64)) -> Screen {
    Screen::new(Page::open_in(lab.id, puzzle, Environment { lang, is_phone: true, ..reduced_motion() }), size)
}

/// Returns the bounds of the envelopes or, if one is open, of the button for its next page.
pub(crate) fn envelopes(screen: &Screen) -> Vec<(u64, Rect)> {
    let found = screen.surface.hotspots.iter().filter_map(|it| match it.hotspot.interaction {
        Interaction::SelectMessage(id) => Some((id, it.bounds)),
        _ => None,
    });
    found.collect()
}

/// Returns the messages that a finger hits in the middle of a card with two complete lines.
fn usable_cards(screen: &Screen) -> Vec<u64> {
    let surface = &screen.surface;
    let is_usable = |&id: &u64| {
        let target = HitTarget::Message(id);
        let Some(card) = surface.scene.body_of(target) else { return false };
        let finger = Pointer { at: card.center(), is_touch: true, now_ms: 0.0 };
        let is_line = |it: &&Mark| matches!(&it.shape, Shape::Text(text) if !text.content.ends_with('…'));
        surface.scene.marks().filter(|it| it.hit_target == target).filter(is_line).count()
            == 2 + entry_texts(screen, id)
            && card.height >= MIN_CARD_HEIGHT
            && surface.scene.viewport().contains_rect(card)
            && surface.subject_at(finger) == target
            && surface.hotspot_at(finger).is_none()
    };
    screen.page.session().world().messages_in_flight().map(|it| it.id).filter(is_usable).collect()
}

/// Returns the number of texts in the log entry on a message's card: its term and its label.
fn entry_texts(screen: &Screen, id: u64) -> usize {
    let session = screen.page.session();
    let message = session.world().message_in_flight(id).unwrap();
    let style = session.variant().message_style(session.world(), message, session.wording(Lang::En));
    if style.entry.is_some() { 2 } else { 0 }
}

fn meets(mark: &Mark, rect: Rect) -> bool {
    let points = |length: f64| (0..=length as u32 / 2).map(|index| 2.0 * f64::from(index));
    let is_on_mark = |x, y| mark.distance(Point::new(rect.x + x, rect.y + y)) < 1.0;
    mark.bounds().intersects(rect)
        && points(rect.width).any(|x| points(rect.height).any(|y| is_on_mark(x, y)))
}

/// Describes the cards that cover a node or do not lie on their own arrow alone.
fn misplaced_cards(scene: &Scene) -> Vec<String> {
    let mut faults = Vec::new();
    for card in scene.marks() {
        let (Shape::Rect { rect, .. }, MarkRole::Message(from, to)) = (&card.shape, card.identity.role)
        else {
            continue;
        };
        if rect.height < MIN_CARD_HEIGHT {
            continue;
        }
        let arrows = scene.layer(Layer::Links).windows(2).filter(|it| {
            matches!((it[1].hit_target, &it[1].shape), (HitTarget::Link(..), Shape::Arrowhead { .. }))
        });
        let nodes = scene.layer(Layer::Nodes).iter().filter(|it| it.style.is_visible());
        let beneath = arrows.map(|it| &it[0]).chain(nodes).filter(|it| meets(it, rect.inflated(-2.0)));
        let beneath = Vec::from_iter(beneath.map(|it| it.hit_target));
        if beneath != [HitTarget::Link(from, to)] {
            faults.push(format!("{} lies on {beneath:?}", card.hit_target));
        }
    }
    faults
}

/// Describes the cards, envelopes and buttons that cover each other, or a text of the picture without them.
fn overlaps(screen: &Screen) -> Vec<String> {
    let (session, surface) = (screen.page.session(), &screen.surface);
    let mut options = screen.options(&session);
    options.is_step_by_step = true;
    let bare = faultscope_framework::render::diagram::render(&session, &options);
    let texts = bare
        .marks()
        .filter(|it| matches!(it.shape, Shape::Text(_)) && matches!(it.layer, Layer::Nodes | Layer::Strips));
    let mut taken = Vec::from_iter(texts.map(Mark::bounds));
    let moves = &screen.page.controller.board().unwrap().buttons;
    let buttons =
        surface.hotspots.iter().filter(|it| moves.iter().any(|button| button.hotspot == it.hotspot));
    let cards = surface.scene.marks().filter_map(|it| match (&it.shape, it.hit_target) {
        (Shape::Rect { rect, .. }, HitTarget::Message(_)) if rect.height >= MIN_CARD_HEIGHT => Some(*rect),
        _ => None,
    });
    let mut faults =
        Vec::from_iter(out_of_view(&surface.scene).iter().map(|it| format!("{it:?} is out of view")));
    faults.extend((surface.scene.hidden_texts > 0).then(|| "a text is overprinted".to_owned()));
    if screen.page.controller.puzzle_view().unwrap().is_puzzle && buttons.clone().count() < moves.len() {
        faults.push("a timer has no room".to_owned());
    }
    for rect in cards.chain(buttons.map(|it| it.bounds)).chain(envelopes(screen).into_iter().map(|it| it.1)) {
        faults.extend(
            taken
                .iter()
                .find(|it| it.intersects(rect.inflated(-0.5)))
                .map(|it| format!("{rect:?} covers {it:?}")),
        );
        taken.push(rect);
    }
    faults
}

fn save(screen: &Screen, name: &str) {
    if let Ok(directory) = std::env::var("FAULTSCOPE_BOARDS") {
        let picture = svg(&screen.surface.scene, Theme::Light, &SvgOptions::default());
        std::fs::write(format!("{directory}/{name}.svg"), picture).unwrap();
    }
}

/// Opens every page of every envelope, and describes the messages that never had a usable card.
fn unreachable_messages(screen: &mut Screen, name: &str) -> Vec<String> {
    let mut reached = usable_cards(screen);
    for (first, bounds) in envelopes(screen) {
        let mut next = Some(bounds);
        while let Some(button) = next {
            screen.tap(button.center());
            assert!(matches!(screen.page.controller.state.selection().item, Selection::Message(_)), "{name}");
            reached.extend(usable_cards(screen));
            next = envelopes(screen).pop().filter(|it| it.0 != first).map(|it| it.1);
        }
        save(screen, &format!("{name}-open"));
        screen.tap(Point::default());
    }
    let session = screen.page.session();
    let content =
        |id| session.world().message_in_flight(id).map(|it| (it.from, it.to, it.body.content_hash()));
    let reached = Vec::from_iter(reached.into_iter().map(content));
    let missing = session.world().messages_in_flight().filter(|it| !reached.contains(&content(it.id)));
    missing.map(|it| format!("message {} has no usable card", it.id)).collect()
}

/// Describes what is wrong with the board.
fn check(screen: &mut Screen, name: &str) -> Vec<String> {
    if screen.page.controller.puzzle_view().unwrap().is_won {
        return Vec::new();
    }
    let name = format!("{name}-{}", screen.size.0);
    screen.paint();
    save(screen, &name);
    let found =
        [misplaced_cards(&screen.surface.scene), overlaps(screen), unreachable_messages(screen, &name)];
    found.concat().iter().map(|fault| format!("{name}: {fault}")).collect()
}

/// Makes a move, and describes the cards of waiting messages that it shifts, or replaces with another.
fn shifted_cards(screen: &mut Screen, actions: &[Action]) -> Vec<String> {
    let before = screen.surface.scene.clone();
    screen.page.send(Intent::ActAndPlay(actions.to_vec()));
    screen.paint();
    if screen.page.controller.board().is_none() || screen.page.controller.puzzle_view().unwrap().is_won {
        return Vec::new();
    }
    let shift = |target| {
        let (old, new) = (before.body_of(target)?.center(), screen.surface.scene.body_of(target));
        let hit = screen.surface.subject_at(Pointer { at: old, is_touch: true, now_ms: 0.0 });
        new.map_or(matches!(hit, HitTarget::Message(_)), |it| it.center().distance(old) > 0.01)
            .then(|| format!("shifts {target}"))
    };
    screen
        .page
        .session()
        .world()
        .messages_in_flight()
        .map(|it| HitTarget::Message(it.id))
        .filter_map(shift)
        .collect()
}

#[test]
#[ignore = "slow"]
fn boards_of_puzzles_are_legible_and_solutions_rarely_open_an_envelope() {
    for size in SIZES {
        let (mut faults, mut deliveries, mut folded) = (Vec::new(), 0, Vec::new());
        for (lab, source) in LABS.iter().flat_map(|lab| lab.puzzles.iter().map(move |it| (lab, it))) {
            let [screen, stray] =
                &mut [Lang::En, Lang::Zh].map(|lang| open(lab, Some(source.id), lang, size));
            for (index, actions) in Puzzle::open(lab, source.text).unwrap().solution().iter().enumerate() {
                let name = format!("{}-{index}", source.id);
                faults.extend(check(screen, &name));
                if let [Action::Deliver(id)] = actions[..] {
                    let session = screen.page.session();
                    let message =
                        session.world().messages_in_flight().find(|it| it.message_id() == id).unwrap();
                    deliveries += 1;
                    folded.extend((!usable_cards(screen).contains(&message.id)).then(|| name.clone()));
                }
                faults.extend(shifted_cards(screen, actions).iter().map(|fault| format!("{name}: {fault}")));
                play_randomly(&mut stray.page, index as u64, 3);
                faults.extend(check(stray, &format!("{name}-stray")));
                stray.page.send(Intent::Puzzle(PuzzleIntent::GoTo(index)));
                stray.page.send(Intent::ActAndPlay(actions.clone()));
            }
        }
        assert!(faults.is_empty(), "{size:?}: {faults:#?}");
        assert!(12 * folded.len() <= deliveries, "{size:?}, of {deliveries}: {folded:?}");
    }
}

#[test]
fn newest_message_on_a_full_arrow_is_named() {
    let screen = &mut open(raft(), Some("overwritten-entry"), Lang::En, SIZES[0]);
    let [n1, n2, n3] = [1, 2, 3].map(NodeId::server);
    let newest = |screen: &Screen, to| {
        screen
            .page
            .session()
            .world()
            .messages_in_flight()
            .filter(|it| it.to == to)
            .map(|it| it.id)
            .max()
            .unwrap()
    };
    // n1 learns that it is deposed, and then wins again. Its messages to n2 pile up.
    for _ in 0..2 {
        screen.page.send(Intent::ActAndPlay(vec![Action::Fire { node: n1, index: 0 }]));
        for to in [n3, n1] {
            screen.paint();
            let id = newest(screen, to);
            screen.page.input(Input::Tap(Selection::Message(id)));
        }
        assert_eq!(check(screen, "pile"), [""; 0]);
    }
    for (to, label) in [(n2, "heartbeat→n2"), (n1, "refused→n1"), (n2, "AppendEntries→n2")] {
        let id = newest(screen, to);
        let is_label = |it: &Mark| matches!(&it.shape, Shape::Text(text) if text.content == label);
        assert!(usable_cards(screen).contains(&id) || screen.surface.scene.marks().any(is_label), "{label}");
        screen.page.input(Input::Tap(Selection::Message(id)));
        assert_eq!(check(screen, "pile"), [""; 0]);
    }
    assert!(screen.page.controller.puzzle_view().unwrap().is_won);
}

/// Returns the texts within a rectangle of the picture, with their colours.
fn texts_in(screen: &Screen, bounds: Rect) -> Vec<(String, Option<ColorToken>)> {
    let texts = screen.surface.scene.marks().filter_map(|mark| match &mark.shape {
        Shape::Text(text) if bounds.contains(text.bounds().center()) => {
            Some((text.content.to_string(), mark.style.fill))
        }
        _ => None,
    });
    texts.collect()
}

#[test]
fn ignored_and_stale_messages_are_dimmed_and_can_be_delivered() {
    // n1 asks for votes in terms 1 and 2.
    let screen = &mut after_timeouts(&[1, 1], Lang::En, SIZES[2]);
    let is_dimmed = |screen: &Screen, id| {
        let card = screen.surface.scene.body_of(HitTarget::Message(id)).unwrap();
        texts_in(screen, card).iter().all(|(_, color)| *color == Some(ColorToken::Quiet))
    };
    let deliver = |screen: &mut Screen, id| {
        let card = screen.surface.scene.body_of(HitTarget::Message(id)).unwrap();
        screen.tap(card.center());
        screen.paint();
        assert!(screen.page.session().world().message_in_flight(id).is_none());
    };
    assert!((1..=4).all(|id| !is_dimmed(screen, id)));
    // n2 enters term 2, so the request of term 1 is stale there, but not at n3.
    deliver(screen, 3);
    assert_eq!([1, 2, 4].map(|id| is_dimmed(screen, id)), [true, false, false]);
    deliver(screen, 1);
    // Its refusal has the current term, but changes nothing at n1.
    assert_eq!([5, 6].map(|id| is_dimmed(screen, id)), [false, true]);
}

#[test]
fn winning_message_gets_a_card_and_envelopes_name_their_types() {
    let lab = faultscope_catalogue::lab("commit").unwrap();
    let puzzle = Puzzle::open(lab, lab.lesson("split-three-phase").unwrap().text).unwrap();
    for solution in puzzle.solutions() {
        let screen = &mut open(lab, Some(&puzzle.id), Lang::En, SIZES[0]);
        for actions in &solution[..solution.len() - 1] {
            screen.page.send(Intent::ActAndPlay(actions.clone()));
            screen.paint();
            for (_, bounds) in envelopes(screen) {
                let texts = texts_in(screen, bounds);
                assert!(texts[0].0.starts_with(char::is_alphabetic), "{texts:?}");
            }
        }
        save(screen, "winning");
        let last = &solution[solution.len() - 1][0];
        let id = message_of(last, screen.page.session().world()).unwrap().id;
        let names_it = |(_, bounds): &(u64, Rect)| texts_in(screen, *bounds)[0].0.starts_with("ABORT");
        assert!(usable_cards(screen).contains(&id) || envelopes(screen).iter().any(names_it));
    }
}

/// Delivers a message, fires timers, and uses a control of the picture and of the panel. Random moves are mostly crashes.
fn add_traffic(screen: &mut Screen, round: usize) {
    let oldest =
        screen.page.session().world().messages_in_flight().next().filter(|_| round > 0).map(|it| it.id);
    screen.page.input(Input::Tap(oldest.map_or(Selection::Nothing, Selection::Message)));
    for is_timer in [true, false] {
        screen.paint();
        let board = screen.page.controller.board().unwrap().clone();
        let hotspots = screen.surface.hotspots.iter().map(|it| &it.hotspot);
        let moves = hotspots.chain(board.buttons.iter().map(|it| &it.hotspot)).filter_map(|it| {
            match &it.interaction {
                Interaction::Act(actions) if matches!(actions[..], [Action::Fire { .. }]) == is_timer => {
                    Some(actions.clone())
                }
                _ => None,
            }
        });
        for actions in moves.rev().cycle().skip(round).take(if is_timer { 3 } else { 1 }) {
            screen.page.send(Intent::ActAndPlay(actions));
        }
    }
    screen.page.send(Intent::Press(round));
}

#[test]
#[ignore = "slow"]
fn boards_of_every_lab_are_legible() {
    let mut faults = Vec::new();
    for lab in faultscope_catalogue::all_labs().filter(|lab| is_swept(lab.id)) {
        let screen = &mut open(lab, None, Lang::En, SIZES[0]);
        if screen.page.session().traits().is_untested {
            continue;
        }
        screen.page.send(Intent::SetViewMode(ViewMode::Play));
        screen.page.send(Intent::SwitchActivity(Some(STEP_BY_STEP)));
        if lab.id == "clocks" {
            // Only a drag sends a message here.
            screen.page.send(Intent::Act(Action::command(NodeId::server(1), "send.n2")));
        }
        let mut has_waited = false;
        for round in 0..4 {
            add_traffic(screen, round);
            has_waited |= screen.page.session().world().messages_in_flight().next().is_some();
            for size in SIZES {
                screen.size = size;
                faults.extend(check(screen, &format!("{}-{round}", lab.id)));
            }
            play_randomly(&mut screen.page, round as u64, round as u64);
        }
        faults.extend((!has_waited).then(|| format!("{} sent nothing", lab.id)));
    }
    assert!(faults.is_empty(), "{faults:#?}");
}

/// Shows three Raft servers after each of `servers` has timed out.
fn after_timeouts(servers: &[u16], lang: Lang, size: (f64, f64)) -> Screen {
    let environment = Environment { lang, ..Environment::default() };
    let mut page = Page::open_in("raft:basic;r1;s1;servers=3;clients=0;manual;t3", None, environment);
    for &server in servers {
        page.send(Intent::Act(Action::Fire { node: NodeId::server(server), index: 0 }));
    }
    Screen::new(page, size)
}

#[test]
fn card_off_its_own_arrow_is_detected() {
    let scene = after_timeouts(&[1], Lang::En, SIZES[2]).surface.scene;
    let (target, body) = (HitTarget::Message(1), |it| scene.body_of(it).unwrap());
    let identity = scene.marks().find(|it| it.hit_target == target).unwrap().identity;
    let (other_arrow, nothing) = (body(HitTarget::Message(2)), Rect::new(0.0, 0.0, 60.0, 30.0));
    for (place, count) in [(body(target), 0), (other_arrow, 1), (body(HitTarget::Node(2)), 1), (nothing, 1)] {
        let mut scene = scene.clone();
        scene.pen(Layer::Labels, target).identify(identity).rect(place, 0.0, Style::default());
        assert_eq!(misplaced_cards(&scene).len(), count, "{place:?}");
    }
}

#[test]
fn dozen_messages_can_be_read_and_tapped() {
    // On a phone, the others are read and tapped in their envelopes.
    for (size, lang, cards) in [(SIZES[2], Lang::En, 12), (SIZES[0], Lang::En, 5), (SIZES[0], Lang::Zh, 5)] {
        let screen = &mut after_timeouts(&[1, 2, 3, 1, 2, 3], lang, size);
        assert_eq!(check(screen, "dozen"), [""; 0]);
        let usable = usable_cards(screen);
        assert_eq!(usable.len(), cards, "{size:?}");
        // The first six are from a term that every server has left.
        assert!(cards == 12 || usable.iter().all(|&id| id > 6), "{usable:?}");
    }
}

#[test]
fn each_of_sixty_messages_is_reached_by_finger_and_by_keyboard() {
    let screen = &mut after_timeouts(&[1, 2].repeat(15), Lang::En, SIZES[0]);
    assert_eq!(check(screen, "sixty"), [""; 0]);
    for id in 1..=60 {
        screen.surface.focused = Some(FocusedItem::Subject(HitTarget::Message(id)));
        screen.paint();
        assert!(usable_cards(screen).contains(&id), "{id}");
    }
}

#[test]
fn clock_of_different_timers_selects_its_node() {
    let screen = &mut open(faultscope_catalogue::lab("queue").unwrap(), None, Lang::En, SIZES[0]);
    screen.page.send(Intent::SetViewMode(ViewMode::Play));
    screen.page.send(Intent::SwitchActivity(Some(STEP_BY_STEP)));
    screen.paint();
    let is_clock = |it: &&Mark| {
        it.hit_target == HitTarget::Node(3) && matches!(it.shape, Shape::Glyph { icon: Icon::Clock, .. })
    };
    let clock = screen.surface.scene.marks().find(is_clock).unwrap().bounds();
    screen.tap(clock.center());
    assert_eq!(screen.page.controller.state.selection().item, Selection::Node(NodeId::server(3)));
}
