//! Paths within the site, with `/` as the separator.

/// The home page, which runs the app.
pub const HOME_PAGE: &str = "index.html";
/// The page that `<fault-scope>` loads into its frame.
pub const EMBED_PAGE: &str = "embed.html";
/// The single-file build.
pub const SINGLE_FILE_PAGE: &str = "faultscope.html";
/// The teachers' page, with the syllabus.
pub const TEACHERS_PAGE: &str = "teachers.html";

/// The directory of the chapters and their figures.
pub const BOOK_FOLDER: &str = "book";
/// The directory of the social cards.
pub const CARDS_FOLDER: &str = "cards";
/// The directory of the labs' previews.
pub const POSTERS_FOLDER: &str = "posters";
/// The directory of the first frames.
pub const FRAMES_FOLDER: &str = "frames";
/// The directory of those first frames that embeds show.
pub const EMBED_FRAMES_FOLDER: &str = "frames/embeds";

/// The index of the search page.
pub const SEARCH_INDEX_FILE: &str = "search-index.txt";
/// The WebAssembly module of the playground's JavaScript interpreter.
pub const INTERPRETER_FILE: &str = "quickjs.wasm";
/// The Go program that compiles a solution to a course's Raft lab.
pub const BUILDER_FILE: &str = "build-raft.go";
/// The generator's [`Fragments`](crate::Fragments) as JSON. This file is not published.
pub const FRAGMENTS_FILE: &str = "fragments.json";

/// The id of the lab that the playground extension adds.
pub const PLAYGROUND: &str = "playground";

/// Returns the folder of a lab's package, relative to the workspace.
pub fn lab_folder(lab: &str) -> String {
    if lab == PLAYGROUND { "extensions/playground/lab".to_owned() } else { format!("labs/{lab}") }
}

/// Returns the page of a lab's chapter in the language with this two-letter code.
pub fn chapter(lab: &str, language: &str) -> String {
    match language {
        "en" => format!("{BOOK_FOLDER}/{lab}.html"),
        _ => format!("{BOOK_FOLDER}/{language}/{lab}.html"),
    }
}

/// The checks of a chapter's blocks, relative to its lab's folder. They also decide what the stills show.
pub const CHAPTER_CHECKS_FILE: &str = "tests/chapter.checks";

/// Returns the page that shows a Rust file, given its path in the workspace.
pub fn source_page(file: &str) -> String {
    format!("{BOOK_FOLDER}/source/{file}.html")
}

/// Returns the lab of a chapter, given the name of a file in the book, or `None` for any other file.
pub fn chapter_lab(file_name: &str) -> Option<&str> {
    file_name.strip_suffix(".html").filter(|stem| !stem.ends_with(".rs"))
}

/// The widths in which each block of a chapter has a still.
pub const STILL_WIDTHS: [&str; 2] = ["narrow", "wide"];

/// Returns the still of a chapter's block, relative to the chapter. Blocks are numbered from 1.
pub fn still(lab: &str, number: usize, width: &str) -> String {
    format!("{lab}/{number}.{width}.svg")
}

/// Returns the URL of the site's directory, relative to the file at `path`.
pub fn root_from(path: &str) -> String {
    "../".repeat(path.matches('/').count())
}
