//! The `.i18n` string catalogue format and its compiler.
//!
//! A catalogue holds all languages side by side, and [`codegen::build`] compiles it to Rust. [`parse`] reads
//! the underlying syntax, which lesson files share: each line starts with a keyword, and its children are
//! indented deeper, with spaces. Blank lines and lines that start with `#` are ignored.
//!
//! Each lab keeps its catalogues next to its source. The page, framework and CLI keep theirs in [`locales`],
//! which allows only `text` blocks with one line per language and no `optional` line.
//!
//! # Translating
//!
//! Edit only the text after `en:` and `zh:`. Short strings fit on one line. Longer ones take a line per
//! language, and continue on lines that are indented deeper.
//!
//! ```text
//! text waiting  en: waiting  zh: 等待
//! text timed-out
//!   en: {node} did not respond
//!     within {timeout}.
//!   zh: {node} 未在 {timeout} 内响应。
//! ```
//!
//! - `{name}` is a placeholder. Move it freely, but do not translate it. `\{` is a literal brace.
//! - Every language must use the same placeholders. If one does not need a placeholder, such as a plural
//!   ending, add the child line `optional NAME…`.
//! - In a `format` block, `[held by {owner}|free]` yields its first part if the first placeholder has a value,
//!   and otherwise its second part, which is plain text and may be left out. `\[` is a literal bracket.
//! - A `zh:` text that is all ASCII must equal the English, as a product name does.
//!
//! `cargo check --workspace` reports mistakes with their file and line.
//!
//! # Blocks
//!
//! Blocks and children marked † take `en:` and `zh:` texts. Children in parentheses are optional.
//!
//! | Block | Defines | Children |
//! |---|---|---|
//! | `text ID`† | the constant `ID` | |
//! | `property ID`† | `property::ID` and the struct `evidence::Id`; see below | `description`†, (`evidence`† or `unmet`†) |
//! | `property linearizability::LINEARIZABLE` | `property::LINEARIZABLE`, which the framework checks | |
//! | `stall ID`† | the struct `stall::Id`, a reason why requests get no reply | |
//! | `rules TYPE` | a compile-time check of the `rule` blocks against the enum `TYPE` | |
//! | `format NAME TYPE` | the function `NAME` | see below |
//! | `fields OWNER` | `FIELDS` | see [Fields](#fields) |
//! | `variant ID`† | `variant::ID` | `description`†, (`flaw`†, `code`) |
//! | `setting KEY`† | `setting::KEY` | `help`†, and see [Settings](#settings) |
//! | `command ID`† | `command::ID`, `command::Parsed::Id` and `command_name::ID` | see [Commands](#commands) |
//! | `commands TYPE` | that commands are parsed into the enum `TYPE` instead of `command::Parsed` | |
//! | `argument ID`† | `argument::ID` | see [Commands](#commands) |
//! | `experiment ID`† | `experiment::ID`, listed in `experiment::ALL` | `question`†, `method`†, `source`† |
//! | `lab ID` | `LAB` | `family NAME`, `title`†, `description`†, `problem`†, `broken-by`† |
//!
//! Constants are in upper snake case. A second word overrides the name: `variant 2pc two-phase` defines
//! `variant::TWO_PHASE`. A `lab` may also have `keywords A, B…` for search, `lessons ID…` for its core path,
//! `more-lessons ID…` for the others, `puzzles ID…` for the files in `puzzles/`,
//! `retired-lessons ID…`, `retired-puzzles ID…` and `retired-skills ID…` for those that open but are not listed,
//! and `import NAME`, which adds the messages, rules and timers of `NAME.i18n`.
//! The properties and these blocks become part of `LAB`:
//!
//! | Block | Describes | Children |
//! |---|---|---|
//! | `rule ID, SOURCE`† | a protocol rule | |
//! | `message NAME ABBREVIATION COLOUR` | a message type, with a colour index | |
//! | `timer NAME`† | a timer, whose name is the constant `timer_name::NAME` | (`timeout`), if it limits a wait for another node |
//! | `legend SYMBOL`† | a symbol in the diagram | |
//! | `term FORM, FORM…`† | a glossary entry | (`legend SYMBOL`) |
//! | `field KEY LABEL` | the display name of a state field | |
//! | `scope` | the limits of the model | `modelled`†, `omitted`† |
//! | `claim ID, SOURCE`† | a claim that the lesson or experiment `ID` shows | |
//!
//! A variant's `code` is pseudocode with one dash per nesting level. `!` marks the bug, and `@` lists the
//! messages or notes that a line emits:
//!
//! ```text
//! code
//!   - if SETNX(lock, me):
//!   --! DEL(lock)  @ released
//! ```
//!
//! # Settings
//!
//! A `setting` block declares the setting's type, bounds and default. Bounds and defaults are Rust expressions,
//! evaluated at compile time with the imports of the module that includes the catalogue. `param FIELD` takes the
//! place of `default`: the setting then has the default of that field of the protocol's `Params`, and is copied into it.
//!
//! ```text
//! setting replicas  en: Replicas  zh: 副本数
//!   type u8 1..=9
//!   param replicas
//!   at-most servers
//!   help  en: How many servers store each key.  zh: 每个键存放在几台服务器上。
//! ```
//!
//! | `type` | Is read as | Notes |
//! |---|---|---|
//! | `INTEGER MIN..=MAX` | `u8`, `u16`, `u32`, `u64` or `i32` | `at-most KEY` caps it at an earlier setting |
//! | `ppm INTEGER MIN..=MAX` | the same | parts per million, shown as a percentage |
//! | `duration` | `u64` microseconds | 1 ms to 10 minutes, unless `MIN..` or `MIN..=MAX` follows |
//! | `duration-range` | `(u64, u64)` | half-open; bounds as for `duration` |
//! | `lists` | `&str` | lists of numbers, such as `1.2_3`; it has no default line |
//! | `text MAX-WORDS`, `verbatim-text MAX-WORDS` | `&str` | verbatim text keeps case and punctuation |
//! | `code` | `&str` | a coding task's program; takes no `default` |
//!
//! A choice has one `option ID VALUE`† per option, and a Rust type such as `bool` or a protocol's enum as its
//! `type`. The value may be omitted if it is the enum's variant of the same name. Without a `type`, the block
//! also defines the enum `setting::Key`. Without `param` or `default`, the first option is the default.
//!
//! The line `from NAME` takes the rest of a block from the setting with the same key in `NAME.i18n`.
//!
//! | Function | Returns |
//! |---|---|
//! | `setting::all()` | the settings in the order of their blocks, which the page shows, except those with the line `unlisted` |
//! | `setting::params(settings)` | the default `Params` with the disabled rules and every `param` copied into it |
//! | `setting::apply(settings, params)` | the same, starting from `params` |
//!
//! The settings in `experiments.i18n` have no `all`, because each experiment lists its own.
//!
//! # Commands
//!
//! ```text
//! command write  en: Write  zh: 写入
//!   target Client
//!   takes value
//! argument value  en: Value  zh: 值
//!   type u32 0..=999
//!   default 7
//! ```
//!
//! `command::ALL` lists the commands in the order of their blocks. `command::parse(commands, words)` accepts one of
//! `commands`, and returns a variant of the enum `command::Parsed`, here `Write { value: u32 }`. The model matches on it
//! without a wildcard, so a command that it does not handle is a compile error. `command::parse_listed(words)` accepts
//! any of `command::ALL`.
//!
//! If the protocol's enum has a variant with the same name and fields for every command, name it in a block such as
//! `commands Command`. Both functions then return that enum, and the model needs no `match`.
//!
//! | Child of `command` | Gives |
//! |---|---|
//! | `target TARGET, TARGET…` | the nodes that accept it, as variants of `CommandTarget`, such as `Client` or `Role(1)` |
//! | (`takes ARGUMENT…`) | the arguments, in order. Use an argument's second word if it has one |
//! | (`repeats COUNT`) | how many more times the last argument, a server, may be given. Its field is then a `Vec` |
//! | (`unlisted`) | that it is not in `command::ALL` |
//!
//! | Children of `argument` | Is read as |
//! |---|---|
//! | `type INTEGER MIN..=MAX` and `default`, the form's initial value | `u8`, `u16`, `u32`, `u64` or `usize` |
//! | `type server`, or `type server ROLE` | `NodeId` |
//! | `options ID…` | the enum `argument::Id`, which the block defines |
//! | `options ID…` and `type ENUM` | the enum's variant of the same name |
//! | `type INTEGER`, and `options ID…` or `ids EXPRESSION` of type `&[&str]` | the option's 0-based position |
//!
//! # Fields
//!
//! The blocks `fields servers`, `fields clients` and `fields run` declare what a view's `STATE` and `summary` can return.
//! A predicate with any other field or value is an error, and a conformance check compares the blocks with real runs.
//!
//! ```text
//! fields servers
//!   number term next_index.NODE
//!   node leader votes.INDEX
//!   choice role = follower, candidate, leader
//! ```
//!
//! Each line has a type and paths. The other types are `boolean`, `text` and `any`, which is any JSON. Every field may also
//! be `null` or missing. In a path, `INDEX` stands for a position in a list, `NODE` for a node's id, `KEY` for any key, and
//! `NUMBER` for the digits that end a word. A hyphen also stands for a dot or a space within a key, so `cNUMBER-NUMBER`
//! fits `c1.2`. Avoid `KEY` and `any`, under which no misspelling is found. `from NAME` adds the lines of the first
//! such block in `NAME.i18n`.
//!
//! A `target` line, as in a command, limits a block to some roles: `target Role(protocol::COORDINATOR)`, or `ClientRole` for
//! clients. A node has the fields and values of every block that applies to it.
//!
//! The lines `sends`, `receives` and `notes` list the message types and notes of a block's nodes, as in
//! `notes voted, became leader`. Without any such line, every node may have them all.
//!
//! # Properties, evidence and rules
//!
//! Lab code never spells a property id, an evidence key or a rule id, so it cannot misspell one.
//!
//! ```text
//! property money-conserved  en: …  zh: …
//!   description  en: …  zh: …
//!   evidence  en: The total is {sum} instead of {initial}  zh: …
//! stall node-down  en: {node} is down  zh: …
//! ```
//!
//! | To | Write |
//! |---|---|
//! | check the property | `property::MONEY_CONSERVED.always(state, observe)` |
//! | claim it | `&[property::MONEY_CONSERVED]` |
//! | report a violation | `Observation::violated(evidence::MoneyConserved { sum: &sum, initial: &100 })` |
//! | draw the violation | `diagram.evidence(evidence::money_conserved::SUM)` |
//! | explain a stall | `stall::NodeDown { node: &id }.reason()` |
//!
//! Each struct has one `&dyn Display` field per placeholder. The compiler warns about an id or struct that is
//! never used. A liveness property has `evidence` only if its monitor reports an obligation, as in the playground.
//! Any other has `unmet`, which says what is missing. That and a `stall` text are in lower case and have no full stop.
//!
//! A catalogue with `rule` blocks names each of the protocol's enums of rules in a `rules` block, such as
//! `rules faultscope_protocol::raft::Rule`. A rule without a block, or a block without a rule, does not compile.
//!
//! # Formatting enums
//!
//! A `format` block generates a function with one match arm per child:
//!
//! ```text
//! format note Note
//!   Granted token=none  en: grants the lock  zh: 授予锁
//!   Granted|Renewed
//!     let client = owner.client
//!     en: {client} holds the lock[ (#{token})]
//!     zh: {client} 持有锁[ (#{token})]
//! ```
//!
//! A placeholder names a field of the variant or a `let` binding. A binding is a Rust expression over the
//! fields and `lang`; it cannot refer to other bindings. Guards follow the variant and contain no spaces:
//! `FIELD=VALUE`, where the value is `none`, `some`, a pattern or another field, or a call that returns `bool`.
//!
//! Text that is not translated, such as a message label, uses `short:` and `long:` (the function then takes
//! `verbose` instead of `lang`) or `all:`. Only these may contain Rust expressions in braces.
//!
//! The blocks `message`, `note`, `command` and `reply` take `wording`, a `Wording`, in place of `lang`. So does a block
//! with the header `format NAME TYPE wording`. A guard can use it to choose a text by a setting. Node ids in values become
//! names, except that the value of an expression that uses `wording` is final. Use that for the user's data, such as a key.

pub mod codegen;
pub mod locales;

use std::fmt;

/// A line whose indentation matches no enclosing line or contains a tab.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct IndentationError {
    /// The 1-based line number.
    pub line: usize,
}

impl IndentationError {
    const MESSAGE: &str = "inconsistent indentation (use spaces only)";
}

impl fmt::Display for IndentationError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}: {}", self.line, Self::MESSAGE)
    }
}

impl std::error::Error for IndentationError {}

/// A line and its indented children.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry<'a> {
    /// The 1-based line number.
    pub line: usize,
    /// The first word of the line.
    pub keyword: &'a str,
    /// The remainder of the line, trimmed.
    pub rest: &'a str,
    /// The lines indented under this one.
    pub children: Vec<Self>,
    indent: usize,
}

impl<'a> Entry<'a> {
    fn new(line: usize, text: &'a str) -> Self {
        let indent = text.len() - text.trim_start_matches(' ').len();
        let text = text.trim();
        let (keyword, rest) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
        Self { line, keyword, rest: rest.trim(), children: Vec::new(), indent }
    }

    /// Returns the remainder of the line joined with its continuation lines.
    pub fn text(&self) -> String {
        let mut text = self.rest.to_owned();
        self.append_children(&mut text);
        text
    }

    fn append_children(&self, text: &mut String) {
        for child in &self.children {
            for part in [child.keyword, child.rest].into_iter().filter(|part| !part.is_empty()) {
                // Chinese has no spaces between words, so a line break must not add one.
                let is_wide = |ch: char| !ch.is_ascii();
                let joins =
                    text.chars().next_back().is_none_or(is_wide) && part.chars().next().is_some_and(is_wide);
                if !text.is_empty() && !joins {
                    text.push(' ');
                }
                text.push_str(part);
            }
            child.append_children(text);
        }
    }
}

/// Parses text into a tree by indentation. A byte order mark is ignored.
///
/// # Errors
/// Returns an error for the first line whose indentation is inconsistent or contains a tab.
pub fn parse(text: &str) -> Result<Vec<Entry<'_>>, IndentationError> {
    // The entries that can still get children, outermost first. The first is a synthetic root.
    let mut stack = vec![Entry::new(0, "")];
    for (index, line) in text.trim_start_matches('\u{feff}').lines().enumerate() {
        let trimmed = line.trim();
        if trimmed.is_empty() || trimmed.starts_with('#') {
            continue;
        }
        let entry = Entry::new(index + 1, line);
        let is_misplaced = |parent: &Entry<'_>| match parent.children.first() {
            Some(first) => first.indent != entry.indent,
            None => parent.line == 0 && entry.indent != 0,
        };
        while stack.len() > 1 && stack.last().is_some_and(|last| last.indent >= entry.indent) {
            close_last(&mut stack);
        }
        let starts_with_tab = line[entry.indent..].starts_with(char::is_whitespace);
        if starts_with_tab || stack.last().is_none_or(is_misplaced) {
            return Err(IndentationError { line: entry.line });
        }
        stack.push(entry);
    }
    while stack.len() > 1 {
        close_last(&mut stack);
    }
    Ok(stack.pop().map(|root| root.children).unwrap_or_default())
}

fn close_last(stack: &mut Vec<Entry<'_>>) {
    if let Some(done) = stack.pop()
        && let Some(parent) = stack.last_mut()
    {
        parent.children.push(done);
    }
}
