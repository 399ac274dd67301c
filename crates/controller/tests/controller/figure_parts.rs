//! What a figure draws, and the words that its author may use. In this file, `|` separates the lines of a block.

use faultscope_catalogue::{all_labs, open_block};
use faultscope_framework::render::diagram;
use faultscope_lab::appearance::{FigurePhase, RenderOptions, ScreenClass};
use faultscope_scene::Shape;

use crate::prelude::*;

fn open(block: &str) -> Page {
    Page::open_figure(&block.replace('|', "\n"))
}

fn drawn(page: &Page) -> String {
    let options = RenderOptions {
        width: 700.0,
        height: 400.0,
        class: ScreenClass::from_size(700.0, 400.0),
        now_us: page.session().now_us(),
        figure: Some(FigurePhase::AtRest),
        ..RenderOptions::default()
    };
    let scene = diagram::render(&page.session(), &options);
    let texts = scene.marks().filter_map(|mark| match &mark.shape {
        Shape::Text(text) => Some(text.content.to_string()),
        _ => None,
    });
    Vec::from_iter(texts).join(" ")
}

#[test]
fn line_adds_or_removes_its_part() {
    for (block, line, text, is_default) in [
        ("lab ring|control add-server", "show key-names", "owl", false),
        ("lab ring|control add-server", "show clients", "Client", false),
        ("lab ring|control add-server", "show loads", "each server", false),
        ("lab ring|control add-server", "hide headline", "3 servers", true),
        ("lab raft|control write", "hide terms", "term", true),
        ("lab election|control crash-leader", "hide totals", "ELECTION ×", true),
        ("lab raft|control crash-leader", "control write", "Client", false),
        ("lab replication|control write", "look writes", "order", true),
        ("lab replication|control write", "hide Manager, server-epochs", "epoch", true),
        ("lab failover|control crash-active", "hide epoch", "epoch", true),
        ("lab failover|control crash-active", "hide ttl", "cached", true),
        ("lab failover|show timeline|control crash-active", "look writes", "order", true),
        ("lab balance|control crash-server", "variant weighted", "weights 5:1", false),
        ("lab isolation|control scenario", "show notation", "v1", false),
        ("lab crdt|variant union|control disconnect", "hide stored", "version", true),
        ("lab byzantine|variant pbft|control buy-tickets", "hide views", "View 0", true),
        ("lab ring|control add-server", "show all", "each server", false),
        ("lab queue|control send", "hide Controller", "Controller", true),
    ] {
        let pictures = [drawn(&open(block)), drawn(&open(&format!("{block}|{line}")))];
        assert_eq!(
            pictures.each_ref().map(|it| it.contains(text)),
            [is_default, !is_default],
            "{line}: {pictures:?}"
        );
    }
}

#[test]
fn omissions_survive_a_new_setting_but_a_busy_client_appears() {
    let mut page = open("lab ring|control add-server");
    page.send(Intent::AdjustSetting("reads", "slow".to_owned()));
    assert!(drawn(&page).contains("Client") && !drawn(&page).contains("each server"), "{}", drawn(&page));
}

#[test]
fn key_travels_without_its_hidden_name() {
    let mut page = open("lab ring|control add-server");
    page.send(Intent::for_activity(FigurePress(0)));
    page.wait_until(|page| drawn(page).contains(" 1 key"));
}

#[test]
fn interleaved_servers_of_a_zone_share_one_sector() {
    let text = drawn(&open(
        "lab raft|names paris-1, dublin-1, paris-2, dublin-2, oslo-1|set zones 3|control crash-leader",
    ));
    assert_eq!(text.split(' ').filter(|word| *word == "paris").count(), 1, "{text}");
}

#[test]
fn every_extra_is_a_part_of_its_lab() {
    for variant in all_labs().flat_map(|lab| lab.variants) {
        for (part, _) in variant.extras().iter().filter(|it| !["clients", "c2"].contains(&it.0)) {
            assert!(variant.parts().contains(part), "{}: {part}", variant.info().id);
        }
    }
}

#[test]
fn any_raft_server_can_lead_first() {
    for (index, name) in ["oslo", "rome", "bern"].into_iter().enumerate() {
        let page = open(&format!("lab raft|names oslo, rome, bern|leader {name}|control crash-leader"));
        let session = page.session();
        assert_eq!(session.variant().state(session.world().servers().nth(index).unwrap())["role"], "leader");
    }
}

#[test]
fn refusal_says_what_to_write() {
    for (block, advice) in [
        ("lab raft|control isolate leader", "“leader NAME”"),
        ("lab replication|names a, b, c|leader b|control write", "a leads first, and b cannot"),
        ("lab quorum|leader n1|control write", "no leader"),
        ("lab raft|set seed 1|leader n2|control write", "this seed"),
        ("lab ring|names a, b, c|control add-server", "has no name"),
        ("lab Kafka", "mean “queue”"),
        ("lab ring|set vnodes 8", "mean “virtual_nodes”"),
        ("lab ring|control add-server|show table", "mean “loads”"),
        ("lab ring|hide loads", "add a “control”"),
        ("lab ring|control add-server|show loads|hide loads", "“loads”"),
    ] {
        let message = open_block(&block.replace('|', "\n")).err().unwrap_or_default();
        assert!(message.contains(advice), "{block}: {message}");
    }
}
