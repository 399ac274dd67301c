//! The *Practice* view: links, streaks, answers, the size of figures, and replays.

use faultscope_catalogue::skills;
use faultscope_controller::practice::{
    Draft, FittedPicture, ReplayPlayer, ReplayStatus, Request, Round, Streak, Streaks, mark_targets,
};
use faultscope_framework::render::diagram::render_into;
use faultscope_lab::appearance::RenderOptions;
use faultscope_practice::{Answer, Choice, ChoiceState, Response, Text};
use faultscope_scene::{HitTarget, Scene};
use faultscope_store::Format;

use crate::prelude::*;

fn open(fragment: &str, streaks: &Streaks) -> Round {
    let request = Request::parse(fragment, streaks).unwrap();
    Round::new(faultscope_catalogue::lab(request.lab.id).unwrap(), request, streaks, 7).unwrap()
}

/// Answers a question, and passes the streaks through their stored form as a reload does.
fn answer(fragment: &str, is_correct: bool, streaks: &mut Streaks) -> Streak {
    let mut round = open(fragment, streaks);
    round.check(if is_correct { round.question.answer.key() } else { Response::Number(u64::MAX) }, streaks);
    *streaks = Streaks::parse(&streaks.to_string());
    streaks.get(round.lab.id, round.skill.id).unwrap()
}

fn rounds_of_every_skill() -> impl Iterator<Item = Round> {
    let links = LABS
        .iter()
        .flat_map(|lab| skills(lab.id).iter().map(|skill| format!("practice:{}/{}", lab.id, skill.id)));
    links.flat_map(|link| (0..8).map(move |seed| open(&format!("{link}/{seed}"), &Streaks::default())))
}

#[test]
fn three_in_a_row_complete_a_skill_and_a_mistake_resets_the_count() {
    let mut streaks = Streaks::default();
    let results = [true, true, false, true, true, true, true, false]
        .map(|is_correct| answer("practice:ring/owner", is_correct, &mut streaks));
    assert_eq!(results.map(|streak| streak.count), [1, 2, 0, 1, 2, 3, 3, 0]);
    assert_eq!(results.iter().position(|streak| streak.is_complete), Some(5));
    assert_eq!(open("practice:ring", &streaks).skill.id, skills("ring")[1].id);
}

#[test]
fn difficulty_rises_with_the_streak() {
    let mut streaks = Streaks::default();
    let counts_writes = [(); 3].map(|()| {
        let prompt = open("practice:commit/cost", &streaks).question.prompt.get(Lang::En).to_owned();
        answer("practice:commit/cost", true, &mut streaks);
        !prompt.contains("messages")
    });
    assert_eq!([counts_writes[0], counts_writes[2]], [false, true]);
}

#[test]
fn only_the_first_answer_to_a_seed_counts() {
    let mut streaks = Streaks::default();
    let counts = [(1, false), (1, true), (2, true), (2, true), (2, false)].map(|(seed, is_correct)| {
        answer(&format!("practice:ring/join/{seed}"), is_correct, &mut streaks).count
    });
    assert_eq!(counts, [0, 0, 1, 1, 1]);
    assert!(open("practice:ring/join/1", &streaks).is_repeat);
    assert!(!open("practice:ring/owner/1", &streaks).is_repeat);
}

#[test]
fn merging_keeps_the_progress_of_both_and_skips_damaged_entries() {
    let mut streaks = Streaks::parse("a/x:2:false:1,2");
    streaks.merge(&Streaks::parse("a/x:0:true:4,3 junk a/z:255:true:1 a/y:1:false:9"));
    assert_eq!(streaks.to_string(), "a/x:2:true:1,2,4,3 a/y:1:false:9");
    let (older, newer) = ("a/x:2:false:1,2", "a/x:0:false:1,2,3");
    for [ours, theirs] in [[older, newer], [newer, older]] {
        let mut streaks = Streaks::parse(ours);
        streaks.merge(&Streaks::parse(theirs));
        assert_eq!(streaks.to_string(), newer, "an older copy should not take back a mistake");
    }
}

#[test]
fn invalid_links_name_their_mistake() {
    for (link, part) in
        [("rign", "“ring”"), ("playground", "no practice"), ("ring/joni", "“join”"), ("ring/join/-1", "seed")]
    {
        let error = Request::parse(&format!("practice:{link}"), &Streaks::default()).unwrap_err();
        assert!(error.get(Lang::En).contains(part), "{error:?}");
    }
}

#[test]
fn an_empty_selection_is_an_answer_only_if_it_is_explicit() {
    let respond = |answer: &Answer, presses: &[Option<usize>]| {
        let mut draft = Draft::default();
        presses.iter().for_each(|choice| draft.toggle(answer, *choice));
        draft.response(answer).ok()
    };
    let (one, many) = (Answer::One(Vec::new()), Answer::Many(Vec::new()));
    assert_eq!(respond(&one, &[]), None);
    assert_eq!(respond(&one, &[Some(0), Some(1)]), Some(Response::Choices(vec![1])));
    assert_eq!(respond(&many, &[None, Some(0), Some(0)]), None);
    assert_eq!(respond(&many, &[Some(0), Some(1)]), Some(Response::Choices(vec![0, 1])));
    assert_eq!(respond(&many, &[Some(0), None]), Some(Response::Choices(Vec::new())));
}

#[test]
fn a_number_has_only_digits() {
    let answer = Answer::Number { value: 0, explanation: Text::default(), mistakes: Vec::new() };
    let mut draft = Draft::default();
    for (text, number) in
        [(" 12 ", Some(12)), ("\u{FF11}\u{FF12}", Some(12)), ("", None), ("-1", None), ("1.5", None)]
    {
        draft.number = text.to_owned();
        assert_eq!(draft.response(&answer).ok(), number.map(Response::Number), "{text}");
    }
}

#[test]
fn feedback_gives_a_shared_reason_once() {
    for (reason, shown) in
        [("n1 is down.", ""), ("No. n1 is down.", "No."), ("Only n1 is down.", "Only n1 is down.")]
    {
        let answer =
            Answer::One(vec![Choice::new("a", true, "n1 is down."), Choice::new("b", false, reason)]);
        let remarks = answer.check(&Response::Choices(vec![1])).remarks;
        assert_eq!(
            Vec::from_iter(remarks.iter().map(|remark| remark.explanation.get(Lang::En))),
            [shown, "n1 is down."]
        );
    }
}

#[test]
fn figures_fit_the_screen_and_stay_in_place_when_checked() {
    for round in rounds_of_every_skill() {
        for size in [(360.0, f64::INFINITY), (810.0, 616.0)] {
            let [asked, checked] = [false, true]
                .map(|is_checked| FittedPicture::new(&round.question.figure, Lang::En, size, is_checked));
            let scene = &asked.picture.scene;
            assert!(
                scene.width * asked.zoom < size.0 + 1.0 && scene.height * asked.zoom < size.1 + 1.0,
                "{} {size:?}",
                round.link()
            );
            assert_eq!(
                (asked.zoom, asked.picture.choices),
                (checked.zoom, checked.picture.choices),
                "{}",
                round.link()
            );
        }
    }
}

#[test]
fn a_replay_plays_to_the_answer_and_then_needs_no_frames() {
    for round in rounds_of_every_skill() {
        let replay = &round.question.replay;
        let mut player = ReplayPlayer::new(round.lab, replay).unwrap();
        player.toggle(false);
        (0..500).for_each(|frame| player.on_frame(f64::from(frame) * 50.0));
        assert!(player.status() == ReplayStatus::Ended && !player.needs_frame(), "{}", round.link());
        assert_eq!(player.session().world().fingerprint(), replay.fingerprint, "{}", round.link());
        // Under reduced motion, the button switches between two still pictures.
        for position in [replay.start, replay.end] {
            player.toggle(true);
            assert_eq!(
                (player.session().cursor_position(), player.needs_frame()),
                (position, false),
                "{}",
                round.link()
            );
        }
    }
}

#[test]
fn every_target_keeps_its_mark_in_the_labs_diagram() {
    for round in rounds_of_every_skill() {
        let mut player = ReplayPlayer::new(round.lab, &round.question.replay).unwrap();
        player.toggle(true);
        let options = RenderOptions {
            now_us: player.session().now_us(),
            width: 860.0,
            height: 600.0,
            ..RenderOptions::default()
        };
        let mut scene = render_into(Scene::default(), player.session().into(), &options);
        let (choices, unmarked) = (round.question.answer.choices(), scene.len());
        mark_targets(&mut scene, choices, &vec![ChoiceState::Selected; choices.len()]);
        let targets = choices.iter().filter(|choice| choice.target != HitTarget::None);
        assert_eq!(scene.len() - unmarked, targets.count(), "{}", round.link());
    }
}
