//! The panel of *Play*: the narrator's sentence, challenges, and presses that wait.

use faultscope_controller::narrator::{Narrator, NarratorView};
use faultscope_controller::progress::CompletedLessons;
use faultscope_controller::view_mode::ViewMode;
use faultscope_controller::{Effect, script_api};
use faultscope_framework::run::buttons;
use faultscope_framework::run::lesson::sentence::SpanKind;
use faultscope_lab::Correctness;
use faultscope_sim::Property;

use crate::prelude::*;

/// The indices of *Crash the leader*, *Partition* and *Heal* in Raft, of *Transfer* and *Make a bank vote NO* in 2PC,
/// and of *Add server* and *Remove server* in the ring.
const CRASH_LEADER: usize = 0;
const PARTITION: usize = 2;
const HEAL: usize = 3;
const TRANSFER: usize = 0;
const VOTE_NO: usize = 1;
const ADD_SERVER: usize = 0;
const REMOVE_SERVER: usize = 1;

/// A page in *Play*, with the narrator that its panel would own.
struct Play {
    page: Page,
    narrator: Narrator,
}

impl Play {
    fn open(link: &str) -> Self {
        let mut page = Page::open(link);
        page.send(Intent::SetViewMode(ViewMode::Play));
        let lab = page.session().lab().id;
        let path = format!("{}/../../labs/{lab}/lessons/{lab}.narrator", env!("CARGO_MANIFEST_DIR"));
        let narrator =
            Narrator::new(Some(&std::fs::read_to_string(path).unwrap()), CompletedLessons::default());
        Self { page, narrator }
    }

    fn view(&mut self) -> NarratorView {
        let view = self.narrator.view(&self.page.session(), &self.page.controller.play_state(), Lang::En);
        if let Some(timing) = view.timing {
            self.page.send(Intent::SetOutcomeTiming(timing));
        }
        view
    }

    fn text(&mut self) -> String {
        self.view().sentence.text()
    }

    fn met(&mut self) -> Vec<bool> {
        self.view().challenges.into_iter().map(|(_, is_met)| is_met).collect()
    }

    /// Plays for this many seconds of real time, and returns the successive sentences.
    fn listen(&mut self, seconds: u32) -> Vec<String> {
        let mut sentences = vec![self.text()];
        for _ in 0..seconds * 5 {
            (0..10).for_each(|_| _ = self.page.frame());
            sentences.push(self.text());
        }
        sentences.dedup();
        sentences
    }
}

#[test]
fn move_is_named_at_once_and_its_outcome_when_it_has_happened() {
    let mut play = Play::open("raft");
    assert_eq!(play.view().suggested_control, Some(CRASH_LEADER));
    play.page.send(Intent::Press(CRASH_LEADER));
    assert_eq!(play.met(), [false; 3]);
    let sentences = play.listen(20);
    let [interim, outcome] = &sentences[..] else { panic!("{sentences:#?}") };
    assert!(interim.starts_with("You crashed the leader n") && interim.ends_with("watch what happens."));
    assert!(
        outcome.contains("in touch elected n") && outcome.ends_with("; now crash that leader too."),
        "{outcome}"
    );
    let spans = play.view().sentence.spans;
    assert_eq!(spans.iter().filter(|span| matches!(span.kind, SpanKind::Name(_))).count(), 2);
    assert!(spans.iter().any(|span| span.kind == SpanKind::Emphasis && span.text.starts_with("now")));
    assert_eq!(play.met(), [true, false, false]);
    assert_eq!(play.narrator.met_challenges().0, "raft/replace-leader");
}

/// Returns for how long the first sentence about a press stays, and for how long the picture then stands still, in
/// milliseconds.
fn time_sentences(play: &mut Play, button: usize) -> (f64, f64) {
    play.page.send(Intent::Press(button));
    play.page.wait_until(|page| page.controller.queued_control().is_none());
    let (moved_ms, interim) = (play.page.now_ms, play.text());
    while play.text() == interim {
        assert!(play.page.now_ms - moved_ms < 60_000.0, "{interim}");
        (0..5).for_each(|_| _ = play.page.frame());
    }
    let (told_ms, position) = (play.page.now_ms, play.page.session().cursor_position());
    play.page.wait_until(|page| page.session().cursor_position() != position);
    (told_ms - moved_ms, play.page.now_ms - told_ms)
}

#[test]
fn both_sentences_can_be_read_before_the_picture_moves_on() {
    // Each has eleven words.
    for (lab, button) in [("raft", CRASH_LEADER), ("commit", TRANSFER)] {
        let mut play = Play::open(lab);
        let (interim_ms, held_ms) = time_sentences(&mut play, button);
        assert!(
            interim_ms >= 2_750.0 && (2_500.0..3_250.0).contains(&held_ms),
            "{lab}: {interim_ms} {held_ms}"
        );
    }
}

#[test]
fn chosen_speed_is_kept_at_an_outcome() {
    let mut play = Play::open("raft");
    play.page.send(Intent::Speed(play.page.controller.speed()));
    assert!(time_sentences(&mut play, CRASH_LEADER).1 < 100.0);
}

#[test]
#[ignore = "slow"]
fn outcome_of_every_button_is_told_soon() {
    let mut late = Vec::new();
    for lab in faultscope_catalogue::all_labs() {
        for button in 0..4 {
            let mut play = Play::open(lab.id);
            play.page.send(Intent::Press(button));
            play.page.wait_until(|page| page.controller.queued_control().is_none());
            let Some(timing) = play.view().timing else { continue };
            let (moved_ms, sentence) = (play.page.now_ms, play.text());
            while play.page.session().step() < timing.step && play.page.now_ms - moved_ms < 60_000.0 {
                play.page.frame();
            }
            let waited_ms = play.page.now_ms - moved_ms;
            late.extend((waited_ms > 25_000.0).then(|| format!("{}: {waited_ms} ms: {sentence}", lab.id)));
        }
    }
    assert!(late.is_empty(), "{late:#?}");
}

#[test]
fn elections_fail_beside_a_leader_without_a_majority() {
    let mut play = Play::open("raft");
    play.page.send(Intent::Press(PARTITION));
    play.page.send(Intent::Act(Action::crash(NodeId::server(5))));
    let sentences = play.listen(20);
    assert!(play.met()[1] && play.text().contains("with no majority left"), "{sentences:#?}");
}

#[test]
fn second_press_waits_until_the_first_outcome_has_been_told() {
    for (lab, button, outcome) in [
        ("raft", CRASH_LEADER, "in touch elected"),
        ("ring", REMOVE_SERVER, "only its"),
        ("ring", ADD_SERVER, "took over"),
    ] {
        let mut play = Play::open(lab);
        play.page.send(Intent::Press(button));
        play.view();
        play.page.send(Intent::Press(button));
        assert_eq!(play.page.controller.queued_control(), Some(button));
        let sentences = play.listen(20);
        assert!(sentences.len() > 2 && sentences[1].contains(outcome), "{sentences:#?}");
        assert!(!sentences[1].contains("; now"), "the next move needs no suggestion: {sentences:#?}");
        let actions = play.page.session().run().actions().to_vec();
        assert_eq!(actions.iter().filter(|it| !matches!(it.action, Action::Join(_))).count(), 2, "{lab}");
    }
}

#[test]
fn action_closes_the_menu_that_would_cover_its_effects() {
    let mut page = Page::open_in("raft", None, Environment { is_phone: true, ..Environment::default() });
    page.send(Intent::SetViewMode(ViewMode::Play));
    page.input(Input::Tap(Selection::Node(NodeId::server(2))));
    assert!(page.controller.layout().overlay.is_some());
    page.send(Intent::Act(Action::crash(NodeId::server(2))));
    assert_eq!(page.controller.layout().overlay, None);
    assert!(!page.controller.selection().shows_popover);
}

#[test]
fn sentence_follows_time_travel_and_undo() {
    let mut play = Play::open("raft");
    let (opening, step) = (play.text(), play.page.session().step());
    play.page.send(Intent::Press(CRASH_LEADER));
    play.page.send(Intent::Pause);
    assert!(play.text().ends_with("let the run play to see what happens."), "{}", play.text());
    play.page.send(Intent::SeekStep(step));
    assert_eq!(play.text(), opening);
    play.page.send(Intent::Undo);
    assert!(play.text().starts_with("You took back the move in which you crashed n"), "{}", play.text());
    assert_eq!(play.met(), [false; 3], "the election was never shown");
    play.page.send(Intent::Redo);
    play.page.send(Intent::SeekTime(3_000_000));
    play.page.settle();
    assert!(play.text().contains("in touch elected"), "{}", play.text());
    play.page.send(Intent::Undo);
    assert_eq!(play.met(), [true, false, false]);
}

#[test]
fn undo_names_the_button_that_sent_a_command() {
    let mut play = Play::open("ring");
    time_sentences(&mut play, REMOVE_SERVER);
    play.page.send(Intent::Undo);
    assert!(play.text().starts_with("You took back “Remove server”"), "{}", play.text());
}

#[test]
fn restart_does_not_bring_back_a_removed_server() {
    for (is_removed, ending) in [(false, "on its disk"), (true, "no longer a member")] {
        let (mut play, server) = (Play::open("ring"), NodeId::server(3));
        play.page.send(Intent::Act(Action::crash(server)));
        if is_removed {
            time_sentences(&mut play, REMOVE_SERVER);
        }
        play.page.send(Intent::Act(Action::Restart(server)));
        play.page.send(Intent::Play);
        let sentences = play.listen(20);
        assert!(play.text().contains(ending), "{sentences:#?}");
    }
}

#[test]
fn later_move_does_not_cost_an_earlier_one_its_challenge() {
    let mut play = Play::open("raft");
    play.page.send(Intent::Press(CRASH_LEADER));
    play.page.send(Intent::Act(Action::command(NodeId::client(1), "read.x")));
    play.listen(20);
    assert_eq!(play.met(), [true, false, false]);
}

#[test]
fn actions_of_a_link_are_not_the_users() {
    let mut acted = Play::open("raft");
    acted.page.send(Intent::Press(CRASH_LEADER));
    let mut play = Play::open(&acted.page.url());
    play.page.send(Intent::Play);
    assert!(matches!(&play.listen(20)[..], [opening] if !opening.contains("You")));
    assert_eq!(play.met(), [false; 3]);
}

#[test]
fn press_waits_for_a_busy_client_and_gives_the_same_link_at_any_frame_rate() {
    let runs = [20.0, 47.0].map(|frame_ms| {
        let mut play = Play::open("commit");
        let session = play.page.session();
        assert!(
            buttons::actions(&session, session.state(), TRANSFER).is_empty(),
            "the client should be busy"
        );
        drop(session);
        play.page.frame_ms = frame_ms;
        play.page.send(Intent::Press(TRANSFER));
        assert_eq!(play.page.controller.queued_control(), Some(TRANSFER));
        assert_eq!(play.text(), "Waiting until “Transfer” is possible.");
        let pressed_ms = play.page.now_ms;
        play.page.wait_until(|page| page.controller.queued_control().is_none());
        assert!(play.page.now_ms - pressed_ms < 2_200.0);
        assert!(play.text().starts_with("You started a transfer") && play.page.is_playing());
        assert!(play.page.url().contains("do.c1.transfer"));
        play.page.session().spec_without_cursor()
    });
    assert_eq!(runs[0], runs[1]);
}

#[test]
fn undo_and_seeking_withdraw_a_waiting_press() {
    for intent in [Intent::Undo, Intent::SeekStep(10)] {
        let mut play = Play::open("commit");
        let opening = play.text();
        play.page.send(Intent::Press(TRANSFER));
        play.page.send(intent);
        assert_eq!((play.page.controller.queued_control(), play.text()), (None, opening));
        assert!(play.page.session().run().actions().is_empty());
    }
}

#[test]
fn pointless_press_is_explained() {
    let mut play = Play::open("raft");
    play.page.send(Intent::Press(HEAL));
    assert!(play.text().contains("there was nothing to heal"), "{}", play.text());
    play.page.send(Intent::SetViewMode(ViewMode::Inspect));
    play.page.send(Intent::Press(HEAL));
    assert_eq!(play.page.controller.notice().unwrap().message(), "“Heal” is not possible now.");
}

#[test]
fn pointless_press_leaves_a_pending_outcome_to_the_narrator() {
    let mut play = Play::open("raft");
    play.page.send(Intent::Press(PARTITION));
    let interim = play.text();
    play.page.send(Intent::Press(PARTITION));
    assert_eq!(play.text(), interim);
    assert_eq!(play.page.controller.notice().unwrap().message(), "“Partition” is not possible now.");
    play.listen(20);
    assert_eq!(play.page.controller.notice(), None);
}

#[test]
fn settings_are_narrated() {
    let mut play = Play::open("ring");
    play.page.send(Intent::AdjustSetting("look_up", "owl".to_owned()));
    assert!(
        play.text().starts_with("You looked up “owl”, and its hash leads to cache-3;"),
        "{}",
        play.text()
    );
    play.page.send(Intent::Setting("clients", "2".to_owned()));
    assert!(play.text().starts_with("You set “Clients” to 2"), "{}", play.text());
}

#[test]
fn slider_keeps_the_undo_history_and_explains_the_replay() {
    let mut play = Play::open("ring");
    play.page.send(Intent::Act(Action::crash(NodeId::server(2))));
    play.page.send(Intent::Press(REMOVE_SERVER));
    play.listen(20);
    for value in ["10", "20"] {
        play.page.send(Intent::AdjustSetting("virtual_nodes", value.to_owned()));
    }
    assert!(play.text().starts_with("Your moves were replayed"), "{}", play.text());
    for (intent, remaining) in [(Intent::Undo, 1), (Intent::Undo, 0), (Intent::Redo, 1)] {
        play.page.send(intent);
        assert_eq!(play.page.session().run().actions().len(), remaining);
        assert!(play.page.url().contains("virtual_nodes=20"));
    }
}

#[test]
fn queued_press_leaves_an_open_menu_and_yields_to_a_slider() {
    let mut play = Play::open("ring");
    (0..2).for_each(|_| play.page.send(Intent::Press(ADD_SERVER)));
    play.page.input(Input::Tap(Selection::Node(NodeId::server(2))));
    play.page.wait_until(|page| page.controller.queued_control().is_none());
    assert!(play.page.controller.selection().shows_popover);
    play.page.send(Intent::Press(REMOVE_SERVER));
    play.page.send(Intent::AdjustSetting("virtual_nodes", "10".to_owned()));
    assert_eq!(play.page.controller.queued_control(), None);
    assert!(play.text().contains("with 10 virtual nodes"), "{}", play.text());
}

#[test]
fn transfer_commits_unless_the_workload_overtakes_it() {
    let mut overtaken = 0;
    for at_ms in (100..400).step_by(7) {
        let mut play = Play::open("commit");
        play.page.send(Intent::SeekTime(at_ms * 1_000));
        play.page.settle();
        play.page.send(Intent::Press(TRANSFER));
        play.page.wait_until(|page| page.controller.queued_control().is_none());
        let step = play.view().timing.unwrap().step;
        play.page.send(Intent::Pause);
        play.page.send(Intent::SeekStep(step));
        let is_overtaken = play.text().contains("another one had locked");
        assert!(is_overtaken || play.text().contains("it was committed"), "{at_ms} ms: {}", play.text());
        overtaken += u32::from(is_overtaken);
    }
    assert!((1..=8).contains(&overtaken), "{overtaken} of 43");
}

#[test]
fn transfer_is_said_to_have_ended_only_when_no_bank_is_locked() {
    for (button, ending) in [(TRANSFER, "it was committed"), (VOTE_NO, "aborted the transfer everywhere")] {
        let mut play = Play::open("commit");
        time_sentences(&mut play, button);
        let step = play.view().timing.unwrap().step;
        play.page.send(Intent::Pause);
        play.page.send(Intent::SeekStep(step));
        assert!(play.text().contains(ending), "{}", play.text());
        let session = play.page.session();
        for bank in session.world().servers().skip(1) {
            assert_eq!(
                session.variant().state(bank)["locks"],
                serde_json::json!({}),
                "{ending}: {}",
                bank.id
            );
        }
    }
}

#[test]
fn repair_tells_what_became_of_a_waiting_request() {
    for (link, crashed, command, ending) in [
        ("raft:basic;r1;s1;commands=0", 3, "write.x.9", "answered your waiting request"),
        ("commit:2pc;r1;s1;transfers=0", 1, "transfer.10.n2.n3", "transfer was"),
        ("quorum:strict;r1;s1;commands=0", 5, "write.1.9", "your earlier request got the answer"),
    ] {
        let mut play = Play::open(link);
        let servers = (1..=crashed).map(NodeId::server);
        for node in servers.clone() {
            play.page.send(Intent::Act(Action::crash(node)));
        }
        play.page.send(Intent::Act(Action::command(NodeId::client(1), command)));
        for node in servers {
            play.page.send(Intent::Act(Action::Restart(node)));
        }
        play.page.send(Intent::Play);
        let sentences = play.listen(30);
        assert!(play.text().contains(ending), "{link}: {sentences:#?}");
    }
}

#[test]
fn second_press_is_acknowledged() {
    let mut play = Play::open("raft");
    play.page.send(Intent::Press(CRASH_LEADER));
    assert!(play.text().ends_with("watch what happens."));
    play.page.send(Intent::Press(CRASH_LEADER));
    assert!(play.text().ends_with("your next press waits its turn."), "{}", play.text());
}

#[test]
fn queued_press_keeps_a_chosen_speed() {
    let mut play = Play::open("commit");
    play.page.send(Intent::Speed(play.page.controller.speed()));
    play.page.send(Intent::Press(TRANSFER));
    assert_eq!(
        (play.page.controller.queued_control(), play.page.controller.fast_forward()),
        (Some(TRANSFER), None)
    );
}

#[test]
fn violation_is_narrated_once_the_cursor_has_passed_it() {
    let variant = faultscope_catalogue::lab("raft").unwrap().variant("local-read").unwrap();
    let Correctness::Naive { broken_by, .. } = variant.info().correctness else { panic!("no flaw") };
    let mut play = Play::open(broken_by);
    assert!(!play.text().contains("broken"), "{}", play.text());
    play.page.send(Intent::SeekTime(1_000_000));
    assert!(play.text().starts_with("This run has broken the guarantee"), "{}", play.text());
}

#[test]
#[ignore = "slow"]
fn only_flawed_variants_offer_their_failure() {
    for lab in faultscope_catalogue::all_labs() {
        for variant in lab.variants {
            let page = Page::open(&format!("{}:{}", lab.id, variant.info().id));
            let mut narrator = Narrator::new(None, CompletedLessons::default());
            let view = narrator.view(&page.session(), &page.controller.play_state(), Lang::En);
            assert_eq!(view.failure.is_some(), variant.info().correctness != Correctness::Correct);
            assert!(view.error.unwrap().contains("-narrator.txt") && !view.sentence.spans.is_empty());
        }
    }
    let mut play = Play::open("raft:forget-vote");
    let (label, intent) = play.view().failure.unwrap();
    assert_eq!(label.get(Lang::En), "Watch it fail");
    play.page.send(intent);
    play.page.settle();
    assert!(play.page.session().state().properties.iter().any(Property::is_violated));
}

#[test]
fn common_nouns_get_an_article_in_english_only() {
    let script = "lab queue\nnouns Broker\nopening\n  en: {n1} is {n1}\n  zh: {n1} 在运行\n";
    let (page, met) = (Page::open("queue:work-queue"), CompletedLessons::default());
    let mut narrator = Narrator::new(Some(script), met);
    let [en, zh] = [Lang::En, Lang::Zh]
        .map(|lang| narrator.view(&page.session(), &page.controller.play_state(), lang).sentence.text());
    assert!(en.starts_with("The broker is the broker") && zh.starts_with("Broker"), "{en} {zh}");
}

#[test]
fn switch_of_variant_is_narrated() {
    let mut play = Play::open("broadcast");
    play.page.send(Intent::Variant("fifo"));
    assert!(play.text().starts_with("In FIFO order"), "{}", play.text());
}

#[test]
fn scripted_seek_withdraws_a_waiting_press() {
    let mut play = Play::open("commit");
    play.page.send(Intent::Press(TRANSFER));
    assert_eq!(play.page.controller.queued_control(), Some(TRANSFER));
    script_api::execute(&mut play.page.controller, "step 10").0.unwrap();
    assert_eq!(play.page.controller.queued_control(), None);
}

/// A sentence with names renders a diagram of its own, whenever its panel is rendered.
#[test]
fn most_frames_do_not_render_the_sentence() {
    for lesson in [None, Some("first-election")] {
        let mut page = Page::open_in("raft", lesson, Environment::default());
        assert!(page.is_playing());
        let effects =
            (0..120).flat_map(|frame| page.controller.handle(Input::Frame(1e6 + 16.0 * f64::from(frame))));
        let renders = effects.filter(|effect| matches!(effect, Effect::Render)).count();
        assert!(renders <= 30, "{lesson:?}: {renders}");
    }
}
