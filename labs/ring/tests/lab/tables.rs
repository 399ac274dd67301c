//! Tests that the editor, `--client` and `--algo` read a server list alike, also as a spreadsheet saves it.

use crate::clients::{described, edited, run};

const KEYS: &str = "a\nb\nc\nd\ne\nf\ng\nh\ni\nj\nk\nl";
const CLIENT: &str = "pylibmc-ketama-weighted";
const TOOLS: [&str; 3] = ["--algo ketama", "--client pylibmc-ketama-weighted", "--client twemproxy"];

#[track_caller]
fn assert_same_servers(list: &str, typed: &str) {
    for options in TOOLS {
        let expected = run(options, &[typed, KEYS]).expect(typed);
        assert_eq!(run(options, &[list, KEYS]), Ok(expected), "{options}: {list:?}");
    }
    let shown = |list| described(&[("client", CLIENT), ("servers", list)]);
    assert_eq!(shown(list), shown(typed), "{list:?}");
}

#[test]
fn tables_give_the_owners_of_the_typed_list() {
    let typed = "10.0.1.1:11211 1\n10.0.1.2:11211 2\n10.0.1.3:11211 4";
    let rows = "10.0.1.1:11211,1\r\n10.0.1.2:11211,2\r\n10.0.1.3:11211,4\r\n";
    for list in [
        rows.to_owned(),
        rows.replace(',', ";"),
        rows.replace(',', "\t"),
        rows.replace(',', "，"),
        rows.replace(',', " , "),
        rows.replace("\r\n", ",,\n,,,\n"),
        rows.replace("\r\n", " # a remark, with a comma\n"),
        format!("\u{feff}Server,Weight\n{rows}"),
        format!("服务器,权重\n{rows}"),
        format!("server\tweight\n{}", rows.replace(',', "\t")),
        format!("sep=;\n{}", rows.replace(',', ";")),
        format!("Cache servers in March,\n,\nAddress,Weight\n{rows}"),
        format!("```csv\n{rows}```\n"),
        "\"10.0.1.1:11211\",\"1\"\n\"10.0.1.2:11211\",\"2\"\n\"10.0.1.3:11211\",\"4\"".to_owned(),
        "Weight;Host;Note;Port\n1;10.0.1.1;\"old; rack #2\";11211\n2;10.0.1.2;;11211\n4;10.0.1.3;new;11211"
            .to_owned(),
        typed.replace('\n', ", "),
    ] {
        assert_same_servers(&list, typed);
    }
    let with_returns = rows.replace('\n', "");
    assert_eq!(run(TOOLS[0], &[&with_returns, KEYS]), run(TOOLS[0], &[typed, KEYS]));
    assert_same_servers("Server\na:1\nb:1", "a:1\nb:1");
    assert_same_servers("a:1, b:1,\nc:1", "a:1\nb:1\nc:1");
}

#[test]
fn rows_that_are_not_servers_are_refused_with_the_cause() {
    for (list, line, part) in [
        ("a:1,1\nb:1,2\nTotal,3", 3, "looks like a total"),
        ("Server,Weight\na:1,1\n合计,1", 3, "looks like a total"),
        ("Production\n\na:1,1\nb:1,2", 1, "Remove this heading"),
        ("Server\nalpha\nbeta", 1, "Remove this heading"),
        ("a:1,1\nServer,Weight\nb:1,2", 2, "Remove this heading"),
        ("a,11211\nb,11211", 1, "a port or a weight"),
        ("a,11211,1\nb,11211,2", 1, "header"),
        ("1,a:1\n2,b:1", 1, "header"),
        ("a:1,east\nb:1,west", 1, "header"),
        ("a:1,1\nb:1,#N/A", 2, "header"),
        ("a:1;1,5\nb:1;2", 1, "header"),
        ("Server,Weight\na:1,1,5", 2, "header"),
        ("Server,Memory\na:1,600", 2, "“Memory”"),
        ("Name,Address,Weight\nalpha,a:1,2", 2, "“Address”"),
    ] {
        for options in TOOLS {
            let error = run(options, &[list, KEYS]).expect_err(list);
            assert!(error.contains(&format!("0:{line}: ")) && error.contains(part), "{options}: {error}");
        }
        let error = edited(&[("client", CLIENT), ("servers", list)]).err().expect(list);
        assert!(error.starts_with(&format!("Line {line}: ")) && error.contains(part), "{error}");
    }
}

#[test]
fn names_that_resemble_a_table_stay_servers() {
    for (options, list, names) in [
        ("--algo ring", "server\nclient", ["server", "client"]),
        ("--algo ring", "localhost\n\n10.0.0.2", ["localhost", "10.0.0.2"]),
        ("--algo ring", "cache#1\ncache#2", ["cache#1", "cache#2"]),
        ("--algo ketama", "A 2048\nB 4096", ["A", "B"]),
        ("--client haproxy", "server\ta\tx:1\tweight\t2\nserver\tb\tx:2", ["a", "b"]),
        ("--client nginx-consistent", "\tserver\ta;\n\tserver\tb;", ["a", "b"]),
        ("--client kafkajs", "0,1", ["0", "1"]),
    ] {
        let output = run(options, &[list, KEYS]).expect(list);
        let loads = output.lines().filter(|line| line.ends_with(" keys"));
        let listed = Vec::from_iter(loads.filter_map(|line| line.strip_prefix("# ")?.split(": ").next()));
        assert_eq!(listed, names, "{output}");
    }
}

#[test]
fn keys_and_names_are_not_printed_as_formulas() {
    let output = run("--algo mod-n --then 0", &["@a", "=1+1\n\"b\n-7\nc"]).expect("the tool should succeed");
    let rows = Vec::from_iter(output.lines().take(4));
    assert_eq!(rows, ["'\"b\t'@a\t'@a", "-7\t'@a\t'@a", "'=1+1\t'@a\t'@a", "c\t'@a\t'@a"]);
}
