//! Figures: a picture, its author's controls and one sentence. In this file, `|` separates the lines of a block.

use faultscope_catalogue::{all_labs, narrator_text, open_block};
use faultscope_controller::figure::FigureView;
use faultscope_controller::view::panels::context_actions::NodeMenu;
use faultscope_framework::render::diagram;
use faultscope_lab::appearance::{FigurePhase, RenderOptions};
use faultscope_lab::control::ControlKind;
use faultscope_lab::interaction::Interaction;
use faultscope_lesson::language::settings::size_setting;
use faultscope_lesson::narrator::{Script, check, control_ids};
use faultscope_scene::{ColorToken, Scene, Shape, Style};

use crate::prelude::*;

const STORE: &str = "lab ring|names store-a, store-b, store-c, store-d|set size 100|set positions 10, 40, 75|control add-server";
const CHECKOUT: &str =
    "lab commit|names Checkout, Orders, Stock, Payments|look services|control crash-coordinator";
/// The longest sentence that fits a figure's bar, in characters.
const MAX_SENTENCE_CHARS: usize = 140;
/// The real time within which a figure must come to rest after a press, in milliseconds.
const MAX_PLAYBACK_MS: f64 = 45_000.0;

#[track_caller]
fn open(block: &str) -> Page {
    let mut page = Page::open_figure(&block.replace('|', "\n"));
    page.frame_ms = 50.0;
    assert!(!page.frame(), "{block} should request no frame before a move");
    page
}

fn view(page: &Page) -> FigureView {
    page.controller.figure_view().unwrap().clone()
}

fn label(page: &Page) -> String {
    view(page).controls.remove(0).label
}

fn sentences(page: &Page) -> Vec<String> {
    [view(page).sentence].into_iter().chain(view(page).other_sentence).collect()
}

/// Returns a fact about each of the figure's runs.
fn each<T>(page: &Page, fact: impl Fn(&Session) -> T) -> Vec<T> {
    let second = page.controller.state.comparison().map(|it| fact(&it.handle.read()));
    [fact(&page.session())].into_iter().chain(second).collect()
}

fn holds(page: &Page, predicate: &str) -> Vec<bool> {
    each(page, |run| run.parse_predicate(predicate).unwrap().holds(run, run.state(), None).is_some())
}

fn actions(session: &Session) -> String {
    Vec::from_iter(session.run().actions().iter().map(|it| it.action.to_string())).join(" ")
}

/// Presses a button, or gives another control a new value.
fn operate(page: &mut Page, index: usize) {
    let intent = match view(page).controls.remove(index).kind {
        ControlKind::Button(_) => Intent::for_activity(FigurePress(index)),
        ControlKind::Slider { key, stops } => {
            let current = page.session().settings().get(key).unwrap().to_string();
            Intent::AdjustSetting(
                key,
                stops.iter().map(u64::to_string).filter(|it| *it != current).nth(1).unwrap(),
            )
        }
        ControlKind::TextField(key) => Intent::AdjustSetting(key, "c1".to_owned()),
        ControlKind::Switch(options) => {
            let interaction = options.into_iter().find(|it| !it.is_selected).unwrap().interaction;
            Intent::Interact { interaction, keeps_selection: true }
        }
    };
    page.send(intent);
}

fn play(page: &mut Page, index: usize) {
    operate(page, index);
    page.settle();
}

/// Returns the lab's script, and the start of each variant.
fn starts(lab: &'static Lab) -> (Script, Vec<Session>) {
    let script = Script::parse(narrator_text(lab)).unwrap();
    let starts = lab.variants.iter().map(|it| script.open_start(lab, it.info().id, None).unwrap()).collect();
    (script, starts)
}

#[test]
fn heal_without_a_fault_says_so() {
    let mut page = open("lab crdt|control heal");
    page.send(Intent::for_activity(FigurePress(0)));
    assert!(view(&page).sentence.ends_with("nothing to heal."));
}

#[test]
fn no_server_joins_once_the_names_are_used_up() {
    let mut page = open(STORE);
    page.send(Intent::for_activity(FigurePress(0)));
    page.wait_until(|page| !page.is_playing());
    page.send(Intent::for_activity(FigurePress(0)));
    assert!(view(&page).sentence.contains("already joined") && !actions(&page.session()).contains("n5"));
}

#[test]
fn a_store_joins_and_takes_keys() {
    let mut page = open(&STORE.replace("store-d", "store-d, store-e"));
    let first = (view(&page), page.diagram());
    assert_eq!(label(&page), "Add server");
    play(&mut page, 0);
    assert_eq!(
        view(&page).sentence,
        "store-d has joined, and took 2 of 12 keys from store-c. This join moved no other key."
    );
    page.send(Intent::Restart);
    assert!((view(&page), page.diagram()) == first && !page.frame());
    page.send(Intent::for_activity(FigurePress(0)));
    play(&mut page, 0);
    assert_eq!(holds(&page, "run.servers = 5"), [true]);
}

#[test]
fn pending_fault_leaves_a_menu_open() {
    let mut page = open(CHECKOUT);
    page.send(Intent::for_activity(FigurePress(0)));
    page.input(Input::Tap(Selection::Node(NodeId::server(2))));
    page.settle();
    assert_eq!(label(&page), "Restart Checkout");
    assert!(page.controller.state.selection().shows_popover);
}

#[test]
fn checkout_stalls_until_it_restarts() {
    let mut page = open(CHECKOUT);
    for presses in [1, 2] {
        assert_eq!(label(&page), "Crash Checkout");
        (0..presses).for_each(|_| page.send(Intent::for_activity(FigurePress(0))));
        assert_eq!(view(&page).controls[0].is_waiting, presses == 1);
        assert_eq!(view(&page).sentence.starts_with("You chose"), presses == 1);
        page.settle();
        assert_eq!(label(&page), "Restart Checkout");
        assert_eq!(
            view(&page).sentence,
            "Orders, Stock and Payments voted YES, so they wait, holding locks, until Checkout is back."
        );
        play(&mut page, 0);
        assert_eq!(holds(&page, "run.aborted = 3 and all.status = up"), [true]);
        assert_eq!(page.session().run().actions().len(), 3 * presses);
    }
}

#[test]
fn reset_cancels_a_waiting_fault_and_pause_delays_it() {
    let mut page = open(CHECKOUT);
    for (intent, expected) in [(Intent::Restart, "Crash Checkout"), (Intent::TogglePlay, "Restart Checkout")]
    {
        page.send(Intent::for_activity(FigurePress(0)));
        page.send(intent);
        assert!(!page.frame());
        page.send(Intent::TogglePlay);
        page.settle();
        assert_eq!(label(&page), expected);
    }
}

#[test]
fn a_fault_uses_the_request_that_is_under_way() {
    let mut page = open(&format!("{CHECKOUT}|control transfer"));
    page.send(Intent::for_activity(FigurePress(1)));
    play(&mut page, 0);
    assert_eq!(actions(&page.session()), "do.c1.transfer.20.n2.n3.n4 crash.n1");
}

#[test]
fn a_fault_whose_moment_never_comes_strikes_at_once() {
    let mut page = open(&format!("{CHECKOUT}|do crash.c1"));
    page.send(Intent::for_activity(FigurePress(0)));
    assert_eq!(actions(&page.session()), "crash.c1 crash.n1");
    play(&mut page, 0);
    assert_eq!(holds(&page, "n1.status = up and c1.status = down"), [true]);
}

#[test]
fn gestures_act_in_both_runs_and_turn_buttons_into_repairs() {
    let mut page = open(&format!("{CHECKOUT}|control isolate Stock|variant 2pc, 3pc"));
    page.send(Intent::Act(Action::crash(NodeId::server(1))));
    assert!(sentences(&page).iter().all(|it| it.contains("Checkout")), "{:?}", sentences(&page));
    page.input(Input::DragNode { node: NodeId::server(3), is_far: true });
    page.settle();
    assert_eq!(
        Vec::from_iter(view(&page).controls.into_iter().map(|it| it.label)),
        ["Restart Checkout", "Heal"]
    );
    play(&mut page, 1);
    assert_eq!(each(&page, actions), ["crash.n1 cut.n3 heal"; 2]);
    page.send(Intent::Interact {
        interaction: Interaction::Refuse("No.".to_owned()),
        keeps_selection: false,
    });
    page.settle();
    assert_eq!(view(&page).sentence, "No.");
}

#[test]
#[ignore = "slow"]
fn the_coordinator_crashes_between_the_votes_and_the_decision() {
    for variant in faultscope_catalogue::lab("commit").unwrap().variants.iter().map(|it| it.info().id) {
        for size in 2..=5 {
            let mut page = open(&format!(
                "lab commit|variant {variant}|set servers {size}|control crash-coordinator|control transfer"
            ));
            // One-phase commit has no votes, so its moment is when all have done their work.
            let voted = if variant == "one-phase" { "count locks.len >= 1" } else { "run.in_doubt" };
            for round in 0..2 {
                page.send(Intent::for_activity(FigurePress(0)));
                page.send(Intent::for_activity(FigurePress(0)));
                let moment = format!("n1.status = down and {voted} = {size} and run.decision = null");
                assert_eq!(holds(&page, &moment), [true], "round {round} of {}", page.session().spec());
                page.settle();
                play(&mut page, 0);
                play(&mut page, 1);
            }
        }
    }
}

#[test]
fn settings_and_variants_keep_names_and_setups() {
    for (block, key, value) in [
        ("lab ring|set size 100|set positions 10, 40, 75|control look-up", "positions", "10_40_75"),
        ("lab quorum|set latency 7ms|control read-quorum", "latency_us", "7000-7000"),
        ("lab quorum|variant strict, abd|control read-quorum", "read_quorum", "2"),
        ("lab raft|set logs 1 2, 1, 1|control variant basic, prevote", "logs", "1.2_1_1"),
        (
            "run raft:fixed-timeout;r1;s1;servers=3;clients=0|control variant fixed-timeout, basic",
            "clients",
            "0",
        ),
        ("lab commit|look services|control variant 2pc, 3pc", "look", "services"),
        ("lab commit|variant 2pc, 3pc|control traffic", "transfers", "1000000"),
    ] {
        let mut page = open(&format!("{block}|names Oslo, Rome, Bern"));
        let first = each(&page, Session::spec_without_cursor);
        play(&mut page, 0);
        assert_ne!(each(&page, Session::spec_without_cursor), first, "{block}");
        each(&page, |run| {
            assert_eq!(run.node_name(NodeId::server(3), Lang::En), "Bern", "{block}");
            assert_eq!(run.settings().get(key).unwrap().to_string(), value, "{block}");
        });
        page.send(Intent::Restart);
        assert_eq!(each(&page, Session::spec_without_cursor), first, "{block}");
    }
}

#[test]
fn each_side_plays_to_its_own_end() {
    let blocked = ("run.blocked = 3", "are blocked");
    let elected = ("any.role = leader and any.term >= 2 and count status = down = 1", "It is the new leader");
    for (block, ends) in [
        (
            "lab commit|variant 2pc, 3pc|control crash-coordinator",
            [blocked, ("run.aborted = 3", "reached ABORT")],
        ),
        (
            "lab commit|variant 3pc, 2pc|control crash-coordinator",
            [("run.aborted = 3", "reached ABORT"), blocked],
        ),
        (
            "lab commit|variant 2pc, impatient|control crash-coordinator",
            [blocked, ("run.aborted = 3", "No bank is blocked")],
        ),
        (
            "lab ring|variant ring, mod-n|control add-server",
            [
                ("run.moved_keys = 3", "3 of 12"),
                ("run.needless_moves = 7", "10 of 12 keys moved, 7 of them between the old servers"),
            ],
        ),
        ("lab raft|variant basic, prevote|control crash-leader", [elected; 2]),
        ("raft:basic;r1;s3;servers=5&vs=servers=3|control crash-leader", [elected; 2]),
    ] {
        let mut page = open(block);
        play(&mut page, 0);
        for (side, (state, words)) in ends.into_iter().enumerate() {
            assert!(
                holds(&page, state)[side] && sentences(&page)[side].contains(words),
                "{block}: {:?}",
                sentences(&page)
            );
        }
        let [left, right] =
            page.controller.state.comparison().unwrap().summary(&page.session(), Lang::En).names;
        assert_ne!(left, right);
        assert_eq!(each(&Page::open(&page.session().link()), actions), each(&page, actions));
    }
}

#[test]
fn a_pair_refuses_a_control_that_cannot_act_on_both_sides() {
    for block in
        ["lab ring|variant ring, range|control add-server", "lab broadcast|variant fifo, total|control order"]
    {
        assert!(open_block(&block.replace('|', "\n")).err().unwrap().starts_with("line 3: "));
    }
}

#[test]
fn press_with_steps_ends_on_its_result_and_not_on_its_last_step() {
    let mut page = open(
        "run balance:retry-storm;r1;s1;clients=1;requests=0;service_us=25000;@1000do.c1.rate.90|set without none|\
         until time >= 1s|control do crash.n2; wait 1s; do restart.n2; wait 4s; do do.c1.rate.0 as Test",
    );
    play(&mut page, 0);
    assert!(view(&page).sentence.starts_with("The load has stopped."), "{}", view(&page).sentence);
}

#[test]
fn the_last_sentence_says_what_the_move_achieved() {
    for (block, words) in [
        ("lab commit|control variant 2pc, 3pc", "pre-commit phase"),
        ("lab paxos|control propose", "chosen"),
        ("lab quorum|control write", "succeeds with 3"),
        ("lab quorum|control read-quorum", "need not overlap"),
        ("lab crdt|control tombstones", "switched off the tombstones"),
        ("lab incident|control hang-stock", "restart"),
        // The fault lasts, but the result of the press is not replaced by the situation.
        ("lab mapreduce|control crash-worker", "were run again"),
    ] {
        let mut page = open(block);
        play(&mut page, 0);
        assert!(view(&page).sentence.contains(words), "{block}: {}", view(&page).sentence);
    }
    assert_eq!(
        holds(&open("lab detector|variant scrape|control slow-cart"), "setting.automatic = on"),
        [true]
    );
}

#[test]
fn an_election_of_any_size_starts_with_a_leader() {
    for (variant, size) in [("ring", 3), ("ring", 7), ("lease-not-extended", 2), ("lease-not-extended", 6)] {
        let page = open(&format!("lab election|variant {variant}|set servers {size}|control crash-leader"));
        assert_eq!(
            holds(&page, &format!("count role = follower = {}", size - 1)),
            [true],
            "{variant} {size}"
        );
    }
}

/// Uses a figure's only control, and then its repair if it has caused a fault. Returns what is wrong.
fn control_problems(block: &str) -> Vec<String> {
    let (mut page, mut problems) = (open(block), Vec::new());
    let mut require =
        |is_met: bool, what: &str| problems.extend((!is_met).then(|| format!("{block}: {what}")));
    let faults = |page: &Page| each(page, |run| run.world().repair_actions());
    let (first_label, first_faults, mut said) = (label(&page), faults(&page), sentences(&page));
    let specs = each(&page, Session::spec_without_cursor);
    play(&mut page, 0);
    said.extend(sentences(&page));
    require(each(&page, Session::spec_without_cursor).iter().all(|it| !specs.contains(it)), "does not act");
    require(
        page.now_ms < MAX_PLAYBACK_MS && page.controller.state.narrator_view().is_finished,
        "does not end in time",
    );
    if faults(&page) != first_faults || label(&page) != first_label {
        require(view(&page).controls[0].is_repair, "does not turn into its repair");
        play(&mut page, 0);
        said.extend(sentences(&page));
        require(faults(&page) == first_faults && label(&page) == first_label, "is not repaired");
    }
    for sentence in said {
        require((1..=MAX_SENTENCE_CHARS).contains(&sentence.chars().count()), &sentence);
    }
    problems
}

#[test]
#[ignore = "slow"]
fn every_control_acts_and_comes_to_rest() {
    let mut problems = Vec::new();
    for lab in all_labs().filter(|lab| is_swept(lab.id)) {
        let (_, starts) = starts(lab);
        for start in starts {
            // *Heal* needs a fault.
            for control in control_ids(&start).iter().map(|id| if id == "heal" { "crash n2" } else { id }) {
                problems.extend(control_problems(&format!(
                    "lab {}|variant {}|control {control}",
                    lab.id,
                    start.variant().info().id
                )));
            }
        }
    }
    // The flaw of the first leaves no leader. In the last, the waiting booking takes the freed room.
    let exceptions = [
        ("raft", "lab raft|variant fixed-timeout|control crash-leader: does not act"),
        ("saga", "lab saga|variant outbox|control fail-step: is not repaired"),
    ];
    let expected: Vec<&str> =
        exceptions.into_iter().filter(|(lab, _)| is_swept(lab)).map(|(_, problem)| problem).collect();
    assert!(problems == expected, "{}", problems.join("\n"));
}

#[test]
#[ignore = "slow"]
fn every_lab_runs_side_by_side() {
    let mut problems = Vec::new();
    for lab in all_labs().filter(|lab| is_swept(lab.id)) {
        let (_, starts) = starts(lab);
        let [first, second] = [0, 1].map(|index| lab.variants[index].info().id);
        let ids = control_ids(&starts[0]).into_iter().filter(|id| id != "heal");
        let mut blocks =
            Vec::from_iter(ids.map(|id| format!("lab {}|variant {first}, {second}|control {id}", lab.id)));
        blocks.retain(|block| open_block(&block.replace('|', "\n")).is_ok());
        assert!(!blocks.is_empty(), "{}", lab.id);
        problems.extend(blocks.iter().flat_map(|block| control_problems(block)));
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
#[ignore = "slow"]
fn the_reference_lists_every_id() {
    let mut rows = Vec::new();
    for lab in all_labs() {
        let (script, starts) = starts(lab);
        let mut groups: Vec<(String, Vec<&str>)> = Vec::new();
        for start in &starts {
            let mut ids = Vec::from_iter(control_ids(start).iter().map(|id| format!("`{id}`")));
            let others = check::start_variations(&script, start).into_iter().flat_map(|it| control_ids(&it));
            let traffic = script.traffic(start).map(|_| "`traffic`".to_owned());
            for id in traffic.into_iter().chain(others.map(|id| format!("(`{id}`)"))) {
                if !ids.iter().any(|known| id.contains(known)) {
                    ids.push(id);
                }
            }
            ids.retain(|id| id != "`heal`");
            let size = size_setting(start.variant(), start.settings())
                .map_or_else(|| "Fixed".to_owned(), |it| format!("`{}`", it.key));
            let (cells, variant) = (format!("{} | {size}", ids.join(", ")), start.variant().info().id);
            match groups.iter_mut().find(|(known, _)| *known == cells) {
                Some((_, variants)) => variants.push(variant),
                None => groups.push((cells, vec![variant])),
            }
        }
        rows.extend(
            groups
                .iter()
                .map(|(cells, variants)| format!("| `{}` | {} | {cells} |\n", lab.id, variants.join(", "))),
        );
    }
    let table = rows.concat();
    assert!(
        include_str!("../../../../docs/reference/controls.md").ends_with(&format!("---|\n{table}")),
        "published ids must stay; the table is now:\n{table}"
    );
}

#[test]
fn the_narrator_check_rejects_what_a_lab_lacks() {
    for (entry, expected) in [
        ("control split|after press write", "id “split”"),
        ("control partition|before press read", "id “read”"),
        ("control partition|after do crash.n99", "n99"),
    ] {
        let script =
            Script::parse(&format!("{}{}", narrator_text(raft()), entry.replace('|', "\n  "))).unwrap();
        let problems = check::variant_problems(raft(), &script, "basic");
        assert!(matches!(&problems[..], [only] if only.message.contains(expected)), "{entry}: {problems:?}");
    }
}

fn picture(session: &Session, figure: Option<FigurePhase>) -> Scene {
    let now_us = session.now_us();
    diagram::render(
        session,
        &RenderOptions { width: 700.0, height: 400.0, now_us, figure, ..RenderOptions::default() },
    )
}

#[test]
fn each_zone_is_an_outlined_region() {
    let style = Style::fill(ColorToken::Sunk).with_stroke(ColorToken::Rule, 0.75);
    for (zones, last, expected) in [(1, "asia-1", 0), (2, "us-3", 2), (3, "asia-1", 3)] {
        let page =
            open(&format!("lab raft|names eu-1, eu-2, us-1, us-2, {last}|set zones {zones}|control write"));
        let scene = picture(&page.session(), page.controller.state.figure_phase());
        assert_eq!(scene.marks().filter(|mark| mark.style == style).count(), expected);
    }
}

#[test]
fn the_picture_has_no_buttons_for_the_whole_run() {
    for (block, button) in [
        ("lab cache", "Try another order"),
        ("lab cache", "Add a replica"),
        ("lab isolation", "Try another order"),
        ("lab isolation|set automatic on", "Choose the order yourself"),
    ] {
        let page = open(&format!("{block}|control heal"));
        let is_button = |shape: &Shape| matches!(shape, Shape::Text(text) if text.content == button);
        let is_drawn = |phase| picture(&page.session(), phase).marks().any(|mark| is_button(&mark.shape));
        assert_eq!([None, page.controller.state.figure_phase()].map(is_drawn), [true, false], "{button}");
    }
}

#[test]
fn a_key_that_spells_a_node_is_not_renamed() {
    for names in ["", "|names Oslo, Rome, Bern|name c1 Browser"] {
        for key in ["c1", "n2", "cache-2", "cart:c1"] {
            let mut page = open(&format!("lab ring|control look-up{names}"));
            page.send(Intent::AdjustSetting("look_up", faultscope_lab::text_setting::encode(key)));
            page.settle();
            for text in [view(&page).sentence, page.controller.text_view((0.0, 0.0)).shared.concat()] {
                assert!(text.contains(&format!("“{key}”")), "{key}: {text}");
            }
        }
    }
}

#[test]
fn own_button_tells_its_moves_rather_than_the_situations_between_them() {
    for (moves, expected) in [
        ("do crash.n2; do do.c1.increment", "You chose “Go”."),
        ("do crash.n1; wait 20ms; do restart.n1", "You crashed the counter"),
    ] {
        let mut page = open(&format!("lab lock|control {moves} as Go"));
        operate(&mut page, 0);
        assert!(view(&page).sentence.starts_with(expected), "{}", view(&page).sentence);
    }
}

#[test]
fn own_button_with_several_commands_is_acknowledged_once() {
    let mut page = open(
        "lab cache|variant write-delete|do do.c1.next|until idle|do do.c1.next|until idle|\
         control do do.c2.next; until idle; do do.c2.next; until idle; do do.c1.next as Go",
    );
    operate(&mut page, 0);
    let mut said = sentences(&page);
    while page.now_ms < MAX_PLAYBACK_MS && page.frame() {
        said.extend(sentences(&page));
    }
    said.dedup();
    assert!(said.iter().any(|it| it.contains("finds no price in the cache to delete")), "{said:?}");
    said.retain(|it| it.starts_with("You "));
    assert_eq!(said, ["You chose “Go”."]);
}

#[test]
fn orphan_ends_once_its_sender_pays_again() {
    let mut page = open(
        "lab recovery|variant half-restored|do do.c1.transfer.n1.n2.20|until n2.balance = 120|control do crash.n1; do restart.n1 as Go",
    );
    operate(&mut page, 0);
    page.wait_until(|page| holds(page, "run.orphaned = 20")[0]);
    page.settle();
    assert_eq!(holds(&page, "run.total = 300 and run.orphaned = 0"), [true]);
}

#[test]
fn second_press_does_not_leave_a_snapshot_waiting_for_a_disk() {
    for delay_ms in (0..3_000).step_by(250) {
        let mut page = open(
            "run recovery:chandy-lamport;r1;s1;clients=1;commands=0;idle_checkpoints=manual;patience_us=2000000;\
             latency_us=20000-20000;@1000latency.n2-n3.60000-60000|until time >= 20ms|\
             control do do.c1.transfer.n2.n3.20; wait 25ms; do do.n1.checkpoint as Go",
        );
        operate(&mut page, 0);
        let second_press_ms = page.now_ms + f64::from(delay_ms);
        page.wait_until(|page| page.now_ms >= second_press_ms);
        operate(&mut page, 0);
        page.settle();
        assert_eq!(holds(&page, "all.recovery_line >= 2"), [true], "after {delay_ms} ms");
    }
}

#[test]
fn reversed_arrivals_are_held_back() {
    for variant in ["fifo", "causal", "total"] {
        let mut page = open(&format!("lab broadcast|variant {variant}|control reverse-arrivals"));
        page.send(Intent::for_activity(FigurePress(0)));
        page.wait_until(|page| holds(page, "any.held_back >= 1")[0]);
        page.settle();
        assert!(view(&page).sentence.contains("hold-back queue"), "{variant}: {}", view(&page).sentence);
    }
}

#[test]
fn no_loss_is_drawn_at_rest() {
    let mut stopped_losses = 0;
    for block in ["lab raft|control crash-leader", "lab raft|control partition", CHECKOUT] {
        let mut page = open(block);
        page.send(Intent::for_activity(FigurePress(0)));
        assert_eq!(page.controller.state.figure_phase(), Some(FigurePhase::Active));
        page.settle();
        let is_cross = |shape: &Shape| matches!(shape, Shape::Circle { radius: 7.0, .. });
        let crosses =
            |phase| picture(&page.session(), phase).marks().filter(|mark| is_cross(&mark.shape)).count();
        assert_eq!(crosses(page.controller.state.figure_phase()), 0, "{block}");
        stopped_losses += crosses(Some(FigurePhase::Active));
    }
    assert!(stopped_losses > 0, "some figure should stop before a loss has faded");
}

#[test]
fn a_menu_presses_the_button_that_it_names() {
    let mut page = open("lab replication|control crash-primary");
    let (label, intent) =
        NodeMenu::new(&page.session(), NodeId::client(1), None, Lang::En).lab_actions.remove(0);
    page.send(intent);
    // The lab starts with two orders.
    assert_eq!([label, actions(&page.session())], ["Write", "do.c1.write do.c1.write do.c1.write"]);
}

#[test]
fn a_zone_can_crash_while_one_of_its_servers_is_down() {
    let mut page = open("lab raft|names eu-1, eu-2, us-1|control crash eu|control crash eu-1");
    play(&mut page, 1);
    assert_eq!(label(&page), "Crash eu-1, eu-2");
    play(&mut page, 0);
    assert_eq!(label(&page), "Restart them");
}
