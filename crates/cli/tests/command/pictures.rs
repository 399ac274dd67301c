//! Tests the formats that are drawn with the installed fonts. Where one is missing, the command must name it.

use std::fs;
use std::path::Path;

use super::{assert_rejected, invoke, stdout_of, temp_file, utf8};

/// A file that the command recognises as its own, and so replaces.
const EARLIER_RESULT: &[u8] =
    b"<svg role=\"img\" font-family=\"serif\" font-variant=\"tabular-nums\">\n</svg>\n";

/// Returns the file that a command writes, or `None` if this computer lacks a font.
fn export(name: &str, args: &[&str]) -> Option<Vec<u8>> {
    let path = temp_file(name, EARLIER_RESULT);
    let output = invoke(&[args, &["--output", &path]].concat());
    let (file, error) = (fs::read(&path).expect("the file should exist"), utf8(&output.stderr));
    assert_eq!(output.stdout, b"");
    if output.status.success() {
        return Some(file);
    }
    assert!(error.contains("no installed font") && error.contains("; install "), "{error}");
    assert_eq!((output.status.code(), file), (Some(2), EARLIER_RESULT.to_vec()));
    None
}

/// Returns a GIF's width and height in pixels, and its frames with palette indices.
fn decode(file: &[u8]) -> ((u16, u16), Vec<gif::Frame<'static>>) {
    let decoder = gif::Decoder::new(file).expect("the header should be valid");
    let size = (decoder.width(), decoder.height());
    (size, decoder.into_iter().map(|frame| frame.expect("the frame should be valid")).collect())
}

fn duration_ms(frames: &[gif::Frame<'_>]) -> u32 {
    frames.iter().map(|frame| 10 * u32::from(frame.delay)).sum()
}

/// Returns the duration of the animated SVG that `args` select.
fn svg_duration_ms(args: &[&str]) -> u32 {
    let svg = stdout_of(&[args, &["--format", "animation"]].concat());
    let duration = svg.split_once("var(--k) ").and_then(|(_, rule)| rule.split_once("ms")?.0.parse().ok());
    duration.expect("the SVG should have a duration")
}

#[test]
#[ignore = "slow"]
fn gif_of_the_first_raft_lesson_is_small_and_complete() {
    let lesson = ["lesson", "raft/first-election"];
    let Some(file) = export("lesson.gif", &[&lesson[..], &["--format", "gif"]].concat()) else { return };
    assert!(file.len() <= 3_000_000, "{} bytes", file.len());
    let ((width, height), frames) = decode(&file);
    assert!(width == 800 && height > 560 && frames.len() > 100, "{width}x{height}, {} frames", frames.len());
    assert!(duration_ms(&frames).abs_diff(svg_duration_ms(&lesson)) < 1_500);
}

#[test]
fn gif_has_the_theme_and_a_caption_in_each_language() {
    let source =
        "run raft:basic;r1;s1;clients=0\nstep\n  beat\n    en: Five servers.\n    zh: 五台服务器。\n";
    let lesson = temp_file("caption.lesson", source.as_bytes());
    for (lang, theme, background) in [("en", "light", [0xFF, 0xFE, 0xFB]), ("zh", "dark", [0x0F, 0x11, 0x14])]
    {
        let args =
            ["lesson", &lesson, "--format", "gif", "--size", "400x300", "--lang", lang, "--theme", theme];
        let Some(file) = export(&format!("caption.{lang}.gif"), &args) else { continue };
        let (size, frames) = decode(&file);
        assert_eq!((size, frames.len()), ((400, 378), 1), "a still lesson should be one frame");
        let (pixels, palette) = (&frames[0].buffer, frames[0].palette.as_ref().unwrap());
        assert_eq!(palette[3 * usize::from(pixels[0])..][..3], background);
        let caption_pixels = pixels[400 * 326..400 * 354].iter().filter(|&&index| index != pixels[0]).count();
        assert!(caption_pixels > 200, "{lang}: {caption_pixels}");
    }
}

#[test]
fn run_is_exported_as_gif_and_png() {
    let run = ["run", "raft", "--size", "400x300", "--until", "200ms"];
    let animation = [&run[..], &["--from", "150ms", "--frames", "6"]].concat();
    if let Some(file) = export("run.gif", &[&animation[..], &["--format", "gif"]].concat()) {
        let (size, frames) = decode(&file);
        assert_eq!((size, frames.len()), ((400, 348), 6));
        assert!(duration_ms(&frames).abs_diff(svg_duration_ms(&animation)) < 30);
    }
    if let Some(file) = export("run.png", &[&run[..], &["--format", "png"]].concat()) {
        assert!(file.starts_with(b"\x89PNG"));
        assert_eq!(file[16..24], [400_u32.to_be_bytes(), 300_u32.to_be_bytes()].concat());
    }
}

/// Only on Linux can a test choose the fonts.
#[cfg(target_os = "linux")]
#[test]
fn missing_fonts_are_named() {
    let config = temp_file("fonts.conf", b"<fontconfig><dir>/no-such-folder</dir></fontconfig>");
    for format in ["gif", "png"] {
        let output = super::command(&["run", "raft", "--format", format])
            .env("FONTCONFIG_FILE", &config)
            .output()
            .unwrap();
        assert_eq!((output.status.code(), output.stdout.len()), (Some(2), 0));
        assert!(utf8(&output.stderr).contains("install Liberation Sans"), "{}", utf8(&output.stderr));
    }
}

#[test]
fn output_option_takes_any_format_and_names_a_bad_path() {
    let events = ["run", "raft", "--until", "1ms", "--format", "events"];
    assert_eq!(utf8(&export("events.jsonl", &events).unwrap()), stdout_of(&events));
    let path = Path::new(&temp_file("not-a-folder", b"")).join("events.jsonl");
    assert_rejected(
        &[&events[..], &["--output", path.to_str().unwrap()]].concat(),
        &["cannot write", "not-a-folder"],
    );
}

#[test]
fn output_name_that_promises_another_format_is_rejected() {
    for (name, advice) in [("text.gif", "--format"), ("text.PNG", "--format"), ("run.mp4", "under Share")] {
        let path = temp_file(name, b"earlier");
        assert_rejected(&["run", "raft", "--output", &path], &[name, advice]);
        assert_rejected(&["lesson", "raft/first-election", "--output", &path], &[name, advice]);
        assert_eq!(fs::read(path).unwrap(), b"earlier");
    }
}

#[test]
fn animations_omit_sentences_that_need_a_control() {
    let interactive =
        "run raft:basic\nstep\n  beat\n    en: Type a key.\n    zh: 输入一个键。\n    interactive\n";
    let mixed = format!("{interactive}step\n  beat\n    en: Five servers.\n    zh: 五台服务器。\n");
    let svg = stdout_of(&["lesson", &temp_file("mixed.lesson", mixed.as_bytes()), "--format", "animation"]);
    assert!(svg.contains(">Five servers.<") && svg.contains(">1 / 1<") && !svg.contains("Type a key"));
    let file = temp_file("interactive.lesson", interactive.as_bytes());
    for format in ["animation", "gif"] {
        assert_rejected(&["lesson", &file, "--format", format], &["nothing to animate"]);
    }
}

#[test]
fn exports_have_a_title_and_an_address() {
    let site = ["--base-url", "https://a.org/"];
    for format in ["svg", "spacetime", "animation"] {
        let svg =
            stdout_of(&[&["run", "raft:basic", "--until", "10ms", "--format", format], &site[..]].concat());
        assert!(svg.contains(">Raft") && svg.contains(">a.org/#raft:basic<"), "{format}");
    }
    let lesson = ["lesson", "raft/first-election", "--format", "animation", "--step", "2"];
    let svg = stdout_of(&[&lesson[..], &site].concat());
    assert!(svg.contains(">Leader election<") && svg.contains("a.org/?lesson=first-election#raft<"));
    assert_rejected(&["run", "raft", "--format", "svg", "--base-url", "a.org"], &["expected a URL"]);
}

#[test]
fn animation_of_a_lesson_has_every_step_and_solves_its_exercises() {
    let lesson = ["lesson", "raft/first-election"];
    let svg = stdout_of(&[&lesson[..], &["--format", "animation"]].concat());
    for number in 1..=7 {
        assert!(svg.contains(&format!(">{number} / 7<")), "{number}");
        let has_solution = svg.contains(&format!(">{number} / 7 · One solution<"));
        assert_eq!(has_solution, [1, 4, 6, 7].contains(&number), "{number}");
    }
    // The first step's narration, task and explanation, and an explanation with the winner in the solved run.
    for text in ["holds the only copy", "Your turn: make it", "No other server can take", "elected n2 in"] {
        assert!(svg.contains(text), "{text}");
    }
    let steps_without_exercises = [&lesson[..], &["--lang", "zh", "--step", "2-3"]].concat();
    let duration_ms = svg_duration_ms(&steps_without_exercises);
    assert!(duration_ms < 55_000, "{duration_ms}");
    let svg = stdout_of(&[&lesson[..], &["--format", "animation", "--step", "4-5"]].concat());
    assert!(
        svg.contains("has replaced the crashed") && svg.contains(">2 / 2<") && !svg.contains("only copy")
    );
}

#[test]
fn still_shows_the_first_frame_of_a_lesson_or_block() {
    let lesson = "lab raft\nlesson first-election";
    let blocks = [lesson, &format!("{lesson}\nclip 4"), "raft:basic", "raft:basic\nstart 1.5s", "ring"];
    let markdown = blocks.map(|block| format!("```faultscope\n{block}\n```\n")).concat();
    let file = temp_file("stills.md", markdown.as_bytes());
    let command = ["lesson", "--format", "svg"];
    let still = |args: &[&str]| stdout_of(&[&command, args].concat());
    let stills = ["1", "2", "3", "4", "5"].map(|block| still(&[&file, "--block", block]));
    assert_eq!(stills[0], still(&["raft/first-election"]));
    let has_leader = |svg: &String| svg.to_lowercase().contains(">leader");
    // The lesson's first step has a client, and has not introduced the roles.
    assert!(stills[0].contains(">Client"));
    assert_eq!(stills.each_ref().map(has_leader), [false, true, false, true, false]);
    assert_eq!(
        ["2", "3"].map(|step| has_leader(&still(&["raft/first-election", "--step", step]))),
        [false, true]
    );
    let styled = still(&["raft/first-election", "--size", "400x300", "--lang", "zh", "--theme", "dark"]);
    for part in ["0 0 400 300", "zh-cn", "#0f1114"] {
        assert!(styled.to_lowercase().contains(part), "{part}");
    }
    for (args, advice) in [
        (&[][..], "--block N"),
        (&["--block", "0"], "blocks 1 to 5"),
        (&["--block", "1", "--step", "1-2"], "name one step"),
        (&["--block", "3", "--step", "1"], "no steps"),
    ] {
        assert_rejected(&[&command[..], &[&file], args].concat(), &[advice]);
    }
}
