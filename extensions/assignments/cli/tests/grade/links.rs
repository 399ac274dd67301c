//! Tests that a link is found among other text.

use faultscope_framework::run::link;
use faultscope_lab::code_setting;

use crate::{Folder, assignment, hand_in, solution};

const RTF_HEAD: &str = r"{\rtf1\ansi\ansicpg1252\cocoartf2761{\fonttbl\f0\fswiss\fcharset0 Helvetica;}";

fn wrap(link: &str, width: usize, separator: &str) -> String {
    Vec::from_iter(link.as_bytes().chunks(width).map(String::from_utf8_lossy)).join(separator)
}

/// Returns the ways in which people hand a link in.
fn texts_with(link: &str) -> Vec<String> {
    let url = format!("https://example.org/faultscope/#{link}");
    let escaped = url.replace(':', "%3A").replace(';', "%3B").replace('#', "%23");
    vec![
        link.to_owned(),
        format!("{url}\n\nThe client crashes, so lock:setnx fails."),
        format!("{url}\nThanks"),
        format!("{url}\r\n2 crashes were enough\r\n"),
        format!("Hello\n{link}\nbye"),
        format!("My link ({url}), as promised."),
        format!("See {url}; it works."),
        format!("我的链接：{url}。谢谢"),
        format!("[my run]({url}) or <{url}>"),
        format!("```\n{url}\n```"),
        format!("Dear teacher,\n{}\nada", wrap(&url, 18, "\n")),
        format!("Ada wrote:\n> > {} is mine\n", wrap(&url, 30, "\r\n> > ")),
        format!("https://mail.example.org/redirect?url={escaped}&data=05"),
        format!("<p>Here: <a href=\"{url}\">{}…</a></p><p>Thanks</p>", &url[..52]),
        format!("<html><body><p>{}</p>Thanks</body></html>", wrap(&url, 25, "<wbr>").replace('@', "&#64;")),
        format!("{RTF_HEAD}\n\\f0\\fs24 \\cf0 {url}\\\nThanks}}"),
        format!("{RTF_HEAD}{{\\field{{\\*\\fldinst{{HYPERLINK \"{url}\"}}}}{{\\fldrslt my run}}}}}}"),
        format!("{RTF_HEAD}{{\\f0 {}}}\\par Caf\\'e9}}", wrap(&url, 40, "}{\\rtlch\\fcs1 \r\n")),
    ]
}

#[test]
fn a_run_is_found_among_other_text() {
    let (folder, link) = (Folder::new("texts"), solution(1));
    let texts = texts_with(&link);
    for (index, text) in texts.iter().enumerate() {
        folder.submit(&format!("{index}.txt"), text);
    }
    folder.submit("windows-1252.txt", [b"Caf\xe9\r\n", link.as_bytes()].concat());
    let (results, output) = folder.results(&[]);
    assert_eq!(results.len(), texts.len() + 1);
    assert!(results.iter().all(|result| result.ends_with(": reached")), "{output}");
}

#[test]
fn a_file_without_exactly_one_run_says_so() {
    let (folder, link) = (Folder::new("no-run"), solution(1));
    for (text, part) in [
        (format!("#{}\n#{link}", solution(2)), "2 links, to different runs"),
        (format!("<a href='#{}'>{link}</a>", solution(2)), "2 links, to different runs"),
        ("I could not solve lock:setnx.\nSorry, Ada".to_owned(), "no link"),
        (format!("{RTF_HEAD} Sorry}}"), "no link"),
        (format!("Here it is:\n{}\n", link.replace("crash", "crush")), "crush"),
    ] {
        folder.submit("ada.txt", &text);
        let (results, output) = folder.results(&[]);
        assert!(results == ["ada: unreadable"] && output.contains(part), "{text}: {output}");
    }
}

#[test]
fn a_program_is_taken_from_a_compressed_link_but_not_from_its_own_comment() {
    let folder = Folder::new("program-links");
    let variant = faultscope_catalogue::lab("playground").unwrap().variant("echo").unwrap();
    let source = variant.coding_task().unwrap().solution;
    let mut run = "playground:echo".parse().unwrap();
    let long_source = format!("{source}\n// {}", "A long remark. ".repeat(100));
    code_setting::set(&mut run, faultscope_editor::binary::encode_script(&long_source).unwrap());
    let link = link::encode_link(&run);
    assert!(link.starts_with("z1."), "{link}");
    folder.submit("a.txt", format!("My program:\n> #{}\nThanks", wrap(&link, 70, "\n> ")));
    folder.submit("b.txt", format!("// From #playground:echo;r1;s1;code=starter\n{source}"));
    let output = folder.grade(&["--goal", "playground:echo", "--level", "none"]);
    assert!(String::from_utf8_lossy(&output.stderr).contains("2 of 2 reached"), "{output:?}");
}

#[test]
fn an_assignment_is_found_among_other_text() {
    let folder = Folder::new("assignment-texts");
    folder.submit("a", hand_in(1, "Ada", 3));
    for text in texts_with(&assignment(1).to_string()) {
        folder.write("link", &text);
        let output = folder.grade(&["--assignment", "link"]);
        assert_eq!(output.stdout, b"Ada\t3/3\ta\t\n", "{text}: {output:?}");
    }
    folder.write("link", format!("Old: #{}\nNew: #{}\n", assignment(2), assignment(1)));
    let output = folder.grade(&["--assignment", "link"]);
    let is_reported = String::from_utf8_lossy(&output.stderr).contains("several assignments");
    assert!(is_reported && output.status.code() == Some(2), "{output:?}");
}
