//! Blocks that describe their run line by line. In this file, `|` separates their lines.

use faultscope_catalogue::{all_labs, narrator_text, open_block};
use faultscope_lesson::Lesson;
use faultscope_lesson::block::{Embed, listed_servers, write_figure};
use faultscope_lesson::narrator::Script;

use crate::prelude::*;

fn open(block: &str) -> Result<Session, String> {
    Ok(match open_block(&block.replace('|', "\n"))? {
        Embed::Run(session) => *session,
        Embed::Figure(figure) => figure.start,
    })
}

#[test]
fn lines_give_their_settings() {
    for (block, key, expected) in [
        ("lab raft|set election_timeout 200ms - 400ms", "election_timeout_us", "200000-400000"),
        ("lab raft|set election-timeout 0.5s", "election_timeout_us", "500000-1000000"),
        ("lab raft|set latency 20ms", "latency_us", "20000-20000"),
        ("lab raft|set latency_us 1000-2000", "latency_us", "1000-2000"),
        ("lab raft|set loss 2.5%", "loss_ppm", "25000"),
        ("lab raft|set logs 1 1 2, 1 1，0", "logs", "1.1.2_1.1_0"),
        ("lab raft|set logs 1, 1|set servers 2", "servers", "2"),
        ("lab raft|names a, b, c", "servers", "3"),
        ("lab raft|names a, b|set servers 4", "servers", "4"),
        ("lab ring|set servers 5", "nodes", "5"),
        ("lab ring|names a, b, c, d|control add-server", "nodes", "3"),
        ("lab replication|names a, b, c, d", "standbys", "3"),
        ("lab commit|variant paxos-commit|names a, b, c, d, e", "participants", "4"),
        ("lab ring|set size 100|set positions 10 55, 20", "nodes", "2"),
        ("lab replication|set servers 3", "standbys", "2"),
        ("lab ring|names a, b, c, d, e, f, g, h|control remove-server", "nodes", "8"),
        ("lab raft|names eu-1, eu-2, eu-3, us-1, ap-1|set zones 3", "zone_of", "1_1_1_2_3"),
        ("lab commit|set servers 2", "participants", "2"),
        ("lab commit|names a, b, c, d, e", "participants", "4"),
        ("lab quorum|set servers 3", "replicas", "3"),
        ("raft:basic;r1;s9;servers=3|set clients 2", "servers", "3"),
    ] {
        for block in [block.to_owned(), format!("{block}|control variant")] {
            let value = open(&block).map(|session| session.settings().get(key).unwrap().to_string());
            assert_eq!(value.as_deref(), Ok(expected), "{block}");
        }
    }
}

#[test]
fn mistakes_name_their_line_and_the_choices() {
    for (block, expected) in [
        ("control heal|lab rafts", "raft, paxos"),
        ("lab raft|contrl heal", "control, variant"),
        ("lab raft|control crash", "crash-leader"),
        ("lab raft|names a, b, c|control crash d", "a, b, c"),
        ("lab raft|control heal|control heal", "heal"),
        ("lab raft|control heal|control crash n1|control crash n2|control crash n3", "at most 3"),
        ("lab raft|control heal|loop", "only to a clip"),
        ("lab raft|variant", "basic"),
        ("lab commit|variant 2pc, 3pc, paxos-commit", "two variants"),
        ("lab commit|look shops", "banks | services"),
        ("lab raft|set server 3", "servers, "),
        ("lab raft|set latency 150", "ms"),
        ("lab raft|set servers 2.5", "1 to "),
        ("lab raft|set servers 3,000", "1 to "),
        ("lab raft|set servers 1 2", "1 to "),
        ("lab raft|set servers 3|set servers 4", "servers"),
        ("lab raft|set logs 2 1, 1", "n1"),
        ("lab ring|set size 100|set positions 10, 140", "140"),
        ("lab ring|set positions 10, 40|set servers 3", "positions"),
        ("lab ring|set positions 0 25 50", "commas"),
        ("lab raft|set logs 1 1 2", "commas"),
        ("lab raft|names a b c", "commas"),
        ("lab raft|names a,, b", "1 to "),
        ("lab raft|names a, b, a", "“a”"),
        ("lab commit|set servers 2|names a, b, c, d", "takes 3 here"),
        ("lab commit|names LOCAL, REMOTE", "takes 3–"),
        ("lab failover|names a, b, c", "name witness NAME"),
        ("lab ring|set positions 10, 40|names a, b, c", "spare"),
        ("lab raft|names a, b and c", "commas"),
        ("lab raft|names a, b, c|name n2 d", "already named “b”"),
        ("lab queue|name broker a", "3 in all"),
        ("lab queue|name zookeeper a", "controller"),
        ("lab balance|control variant random, registry|names a, b", "“registry”"),
        ("lab raft|names a, b, c  # three regions", "line of its own"),
        ("lab raft|set seed 1|set seed 2", "seed"),
        ("lab saga|set steps a, b, c, d", "only 3"),
        ("lab raft|do restart.n1", "changes nothing"),
        ("lab raft|names eu-1, eu-2, us-1, ap-1|set zones 2", "set zones 3"),
        ("lab ring|control add-server|names a, b, c, d, e", "set servers 4"),
        ("lab ring|set size 10000|set positions 1,000, 4,500", "without separators"),
        ("lab raft|control write as Save, crash-leader as Kill", "line of its own"),
        ("lab raft|control write as \"Save\"", "quotation"),
        ("lab raft|control write|title A", "caption"),
        ("lab raft|caption A|caption B", "“caption”"),
        ("lab queue|names 101, 102, 103|do crash 103", "“crash.103”"),
        ("lab raft|do freeze.n2", "“pause.n2”"),
        ("lab raft|control freeze n2", "do pause.n2 as"),
        ("lab ring|names a, b, c|control remove-server b", "do do.b.leave as"),
        ("lab commit|names a, b, c|control vote-no b", "do do.b.refuse; press transfer as"),
        ("lab raft|name c7 Browser", "c1"),
        ("lab raft|do crash.n9", "n9"),
        ("names a, b", "“lab”"),
    ] {
        let message = open(block).err().unwrap_or_default();
        let line = format!("line {}: ", block.split('|').count());
        assert!(message.starts_with(&line) && message.contains(expected), "{block}: {message}");
    }
}

#[test]
fn servers_resizes_every_variant_or_says_why_not() {
    for (lab, variant) in all_labs().flat_map(|lab| lab.variants.iter().map(|it| (lab.id, it.info().id))) {
        let results = [2, 3, 4, 5].map(|count| {
            open(&format!("lab {lab}|variant {variant}|set servers {count}|control variant"))
                .inspect(|it| {
                    assert_eq!(
                        it.variant().cluster_spec(it.settings()).main_servers.len(),
                        count,
                        "{lab}:{variant}"
                    );
                })
                .map(|it| it.run().config().servers.len())
        });
        let sizes = Vec::from_iter(results.iter().flatten());
        assert!(sizes.is_sorted_by(|smaller, larger| smaller < larger), "{lab}:{variant} {results:?}");
        for error in results.iter().filter_map(|result| result.as_ref().err()) {
            assert!(error.starts_with("line 3: ") && error.contains("servers"), "{lab}:{variant} {error}");
        }
    }
}

#[test]
fn names_list_the_main_servers_of_every_variant_or_say_how_many() {
    for (lab, variant) in all_labs().flat_map(|lab| lab.variants.iter().map(|it| (lab.id, it.info().id))) {
        let is_accepted = |count: &usize| {
            let names = ["a", "b", "c", "d", "e", "f"][..*count].join(", ");
            let block = format!("lab {lab}|variant {variant}|names {names}");
            let result = open(&block).map(|run| {
                let servers = listed_servers(run.variant(), run.settings());
                Vec::from_iter(servers.iter().map(|id| run.node_name(*id, Lang::En))).join(", ")
            });
            match &result {
                Ok(listed) => assert_eq!(*listed, names, "{block}"),
                Err(error) => assert!(error.starts_with("line 3: “names” takes"), "{block}: {error}"),
            }
            result.is_ok()
        };
        assert!((1..=6).filter(is_accepted).count() > 0, "{lab}:{variant}");
    }
}

#[test]
fn names_go_to_their_roles() {
    for (block, expected) in [
        ("lab queue|names a, b|name controller K", "n2=a n3=b n1=K"),
        ("lab balance|names a, b|name balancer K", "n2=a n3=b n1=K"),
        ("lab replication|names a, b|name manager K", "n1=a n2=b n3=K"),
        ("lab paxos|names a, b, c|name proposers K, L", "n3=a n4=b n5=c n1=K n2=L"),
        ("lab lock|name lock service Redis", "n2=Redis"),
        ("lab mapreduce|names a, b, c", "n2=a n3=b n4=c"),
        ("lab detector|names a, b|name observer K", "n2=a n3=b n1=K"),
        ("lab saga|names a, b, c", "n1=a n2=b n3=c"),
    ] {
        let session = open(&format!("{block}|control heal")).expect(block);
        let names = session.custom_names().iter().map(|it| format!("{}={}", it.node, it.name.en));
        assert_eq!(Vec::from_iter(names).join(" "), expected);
    }
    assert!(open("queue:acks-all;@500crash.a|names a, b, c").unwrap().link().contains("crash.n2"));
}

#[test]
fn a_lesson_can_use_the_same_lines() {
    let session =
        open("lab raft|names Oslo, Rome, Bern|height 500|step|  until any.role = leader|  text: An election")
            .unwrap();
    let lesson = Lesson::parse(session.user_lesson().unwrap()).unwrap();
    let (session, _) = faultscope_catalogue::start_lesson(&lesson).unwrap();
    assert_eq!(session.node_name(NodeId::server(3), Lang::En), "Bern");
    let session = open("lab raft|set servers 3|step|  untill idle").unwrap();
    assert_eq!(Lesson::parse(session.user_lesson().unwrap()).unwrap_err().line, 4);
}

#[test]
fn a_written_block_has_the_setup_of_its_run() {
    let defaults =
        all_labs().flat_map(|lab| lab.variants.iter().map(|it| format!("{}:{};r1;s3", lab.id, it.info().id)));
    let others = [
        "raft:basic;r1;s1;logs=1.2_1_0;terms=3_2_2|names A, B b, C|name c1 Me",
        "ring:ring;r1;s1;size=50;positions=1.9_20;key_positions=4_30",
        "ring:ring;r1;s1;size=50;positions=1.9",
        "lab queue|names a, b|name controller K|control send",
        "lab ring|names a, b, c|control look-up",
        "lab ring|names a, b, c, d|control add-server",
        "commit:2pc;r1;s1&vs=3pc",
        "lab saga|look services|set steps Reserve stock, 扣款，发货|set compensations , Refund|control order",
        "ring:ring;r1;s1&vs=range",
    ];
    for run in defaults.chain(others.map(str::to_owned)) {
        let session = open(&run).unwrap();
        let script = Script::parse(narrator_text(session.lab())).unwrap();
        let block = write_figure(&session, &script).expect(&run);
        assert_eq!(open(&block).expect(&block).comparison(), session.comparison(), "{block}");
        let [mut original, mut reopened] =
            [session, open(&block).expect(&block)].map(|it| it.spec_without_cursor());
        original.actions = Vec::new();
        reopened.actions = Vec::new();
        assert_eq!(reopened.to_string(), original.to_string(), "{block}");
    }
}

#[test]
fn commas_separate_the_names_of_steps_and_keys() {
    let saga = open("lab saga|set steps Reserve stock, Charge card|control order").unwrap();
    assert_eq!(saga.variant().summary(saga.state(), saga.settings())["steps"]["n3"], "Charge card");
    let keys = ["alice bob eve", "alice, bob，eve"].map(|words| {
        let ring = open(&format!("lab ring|set key_words {words}|control add-server")).unwrap();
        faultscope_conformance::testing::texts_at(&ring, faultscope_conformance::testing::DESKTOP)
    });
    assert_eq!(keys[0], keys[1]);
    assert!(keys[0].iter().any(|text| text == "bob"), "{keys:?}");
}
