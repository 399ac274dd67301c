//! The editor of a ring with typed positions and keys.
//!
//! It takes larger rings than a run does, and so finds the owners itself. A test compares them with played runs.

mod case;
mod change;
mod chord;
mod hash;
mod keys;
mod notation;
pub(crate) mod picture;
mod servers;

use faultscope_lab::config_builder::at;
use faultscope_lab::i18n::Lang;
use faultscope_lab::schema::number_lists;
use faultscope_lab::{Lab, text_setting};
use faultscope_practice::prelude::*;
use faultscope_practice::setup::{
    DRAGGABLE, Drawing, Edit, Editor, Field, Panel, Setup, SetupResult, items, listed, resolve,
};
use faultscope_protocol::ring::{Layout, RingSize};
use faultscope_scene::Point;
use faultscope_sim::RunSpec;

pub(crate) use self::case::{Case, widen};
use self::case::{Key, Position, Token};
use self::change::COORDINATOR;
pub(crate) use self::change::Change;
use self::chord::{Query, Rings};
use self::hash::HashFunction;
use super::strings;
use crate::model::layout;
use crate::strings::setting;

pub(super) const EDITOR: Editor = Editor {
    id: "positions",
    title: strings::POSITIONS_TITLE,
    examples: &[
        (
            strings::EXAMPLE_JOIN,
            "ring:ring;r1;s1;size=64;positions=5_20_41_52;names=a+b+c+d+e;key_positions=20_33_60;@10000join.n5;@10000do.n1.add.n5.35",
        ),
        (
            strings::EXAMPLE_CHORD,
            "ring:ring;r1;s1;typed_size=64;typed_servers=1+8+14+21+32+38+42+48+51+56;typed_keys=10+24+30+38+54;typed_chord=8+54",
        ),
        (
            strings::EXAMPLE_VIRTUAL,
            "ring:ring;r1;s1;positions=10.55_25.40_70.85;names=a+b+c;key_positions=18_48_62_95;replication_factor=2",
        ),
        (
            strings::EXAMPLE_WORDS,
            "ring:ring;r1;s1;positions=10_40_75;names=a+b+c;key_words=alice+bob+carol+dave",
        ),
    ],
    open,
};

const SIZE: &str = "size";
const SERVERS: &str = "servers";
const KEYS: &str = "keys";
const REPLICAS: &str = "replicas";
const CHANGE: &str = "change";
const HASH: &str = "hash";
const CHORD: &str = "chord";
const FAILED: &str = "failed";
/// The key of a change to the ring that the picture shows, which keeps the previous change.
const NEXT_CHANGE: &str = "next-change";
/// The start of the settings with which a link holds the fields' text, if a run cannot hold the case.
const TYPED_PREFIX: &str = "typed_";

/// The positions of the keys with which the editor opens.
const EXAMPLE_KEYS: [u32; 7] = [5, 22, 35, 48, 55, 68, 90];
/// The sizes at which a large or signed ring is played. The first that keeps its positions apart is used.
const SCALED_SIZES: [u32; 3] = [100, 1_000, RingSize::MAX.0];
const MAX_REPLICAS: u32 = 3;
/// The time of the change, by which every server has booted, in microseconds.
const CHANGE_AT_US: u64 = 10_000;
/// The greatest number of keys that the answer names.
const MAX_LISTED_KEYS: usize = 4;

/// A ring before and after a change.
pub(crate) struct Positions {
    lab: &'static Lab,
    /// The run that holds the case, if it has a run's positions and hash, and is small enough.
    pub(crate) spec: Option<RunSpec>,
    replicas: u32,
    change: Option<Change>,
    query: Option<Query>,
    /// The servers that have failed, and are still in the others' finger tables. There are none if there is a change.
    failed: Vec<NodeId>,
    before: Case,
    after: Case,
}

/// Opens a link that holds the fields' text.
fn open_typed(lab: &'static Lab, spec: &RunSpec) -> SetupResult {
    let mut edits = [SIZE, HASH, SERVERS, KEYS, REPLICAS, CHANGE, FAILED, CHORD]
        .map(|key| Edit { key, text: String::new() });
    for (key, value) in &spec.settings {
        match edits.iter_mut().find(|edit| key.strip_prefix(TYPED_PREFIX) == Some(edit.key)) {
            Some(edit) if spec.actions.is_empty() => {
                edit.text = text_setting::parse(value, text_setting::TextForm::VERBATIM);
            }
            _ => return Err(text!(strings::MIXED_LINK)),
        }
    }
    // The size, the hash, the servers and the keys can only be checked together.
    let (case_edits, other_edits) = edits.split_at(4);
    let mut case = Case::default();
    for edit in case_edits {
        read(edit, &mut case)?;
    }
    let mut setup: Box<dyn Setup> = Box::new(Positions::new(lab, case, 1, None)?);
    for edit in other_edits.iter().filter(|edit| !edit.text.is_empty()) {
        setup = setup.edit(edit)?;
    }
    Ok(setup)
}

/// Applies an edit of the size, the hash, the servers or the keys, without checking that they agree.
fn read(Edit { key, text }: &Edit, case: &mut Case) -> Result<(), Text> {
    match *key {
        SIZE => {
            case.size = notation::read_size(text).ok_or_else(|| text!(strings::NOT_A_SIZE))?;
        }
        SERVERS => servers::read_servers(text, case)?,
        KEYS => keys::read_keys(text, case)?,
        HASH => {
            case.hash = HashFunction::ALL.into_iter().find(|hash| hash.name.eq_ignore_ascii_case(text));
            if case.hash.is_none() && (case.hashes_names || !text.is_empty()) {
                return Err(text!(strings::NEEDS_A_HASH));
            }
        }
        _ => {}
    }
    if case.hashes_names {
        case.tokens = case.names.iter().map(|name| vec![case.position_of(name)]).collect();
    }
    Ok(())
}

fn open(lab: &'static Lab, spec: &RunSpec) -> SetupResult {
    if spec.settings.iter().any(|(key, _)| key.starts_with(TYPED_PREFIX)) {
        return open_typed(lab, spec);
    }
    let settings = resolve(lab, spec)?.settings;
    let mut layout = layout::read(&settings);
    if layout.is_empty() {
        let tokens = vec![vec![10], vec![40], vec![75]];
        let key_positions = EXAMPLE_KEYS.to_vec();
        let names = ('A'..='C').map(String::from).collect();
        let layout = Layout { tokens, names, key_positions, ..Layout::default() };
        return Ok(Box::new(Positions::new(lab, Case::new(&layout), 1, None)?));
    }
    if layout.tokens.is_empty() {
        layout.tokens =
            (0..layout.size.0).step_by(layout.size.0.div_ceil(3) as usize).map(|it| vec![it]).collect();
    }
    let actions: Vec<_> = spec.actions.iter().map(|it| it.action.clone()).collect();
    let change = Change::from_actions(&actions, &layout);
    Ok(Box::new(Positions::new(lab, Case::new(&layout), settings.read(setting::REPLICATION_FACTOR), change)?))
}

/// Returns the name of a server in a run. A run cannot hold an address, so a part of it or its position is used.
fn run_name(case: &Case, server: NodeId, position: Position) -> String {
    let name = case.short_name(server);
    let is_valid = layout::check(&Layout { names: vec![name.clone()], ..Layout::default() }).is_ok();
    if is_valid { name } else { format!("N{position}") }
}

/// Returns the run that plays a setup on `size` positions, unless that exceeds a run's limits or changes an owner.
fn run_spec(setup: &Positions, size: u32) -> Option<RunSpec> {
    let &Positions { lab, ref before, ref after, replicas, .. } = setup;
    let mut layout = before.layout(size, setup.keeps_words(size));
    let mut change = setup.change.clone();
    let keys = before.keys().into_iter().map(|key| key.position);
    let positions: VecSet<_> =
        before.tokens.iter().chain(&after.tokens).flatten().copied().chain(keys).collect();
    let scaled: VecSet<_> = positions.iter().map(|&it| before.scaled(it, size)).collect();
    if scaled.len() < positions.len() || replicas as usize > layout.tokens.len() {
        return None;
    }
    if before.hashes_names {
        let servers = layout.tokens.iter().zip((1..).map(NodeId::server));
        layout.names = servers.map(|(own, server)| run_name(after, server, own[0].into())).collect();
    }
    match &mut change {
        Some(Change::Join { node, to, .. }) => {
            *to = to.iter().map(|&it| before.scaled(it, size)).collect();
            layout.names.push(run_name(after, *node, to[0]));
            if to.len() > 1 {
                layout.joining_tokens.extend(to.iter().map(|&it| it as u32));
            }
        }
        Some(Change::Move { to, .. }) => *to = before.scaled(*to, size),
        // The first server of a run coordinates it and must stay. The order of the list affects no owner.
        Some(Change::Leave { node }) if *node == COORDINATOR => {
            layout.tokens.swap(0, 1);
            layout.names.swap(0, 1);
            *node = NodeId::server(2);
        }
        _ => {}
    }
    layout::check(&layout).ok()?;
    Some(RunSpec {
        settings: run_settings(&layout, replicas),
        actions: change.iter().flat_map(Change::actions).map(|it| at(CHANGE_AT_US, it)).collect(),
        ..RunSpec::new(lab.id, "ring")
    })
}

/// Returns the key and value of each setting that a run needs for `layout`.
fn run_settings(layout: &Layout, replicas: u32) -> Vec<(String, String)> {
    let mut settings = Vec::new();
    let mut set = |key: &str, value: String| settings.push((key.to_owned(), value));
    set(setting::SIZE.key, layout.size.0.to_string());

    let widen = |list: &[u32]| -> Vec<u64> { list.iter().copied().map(u64::from).collect() };
    let mut tokens: Vec<Vec<u64>> = layout.tokens.iter().map(|list| widen(list)).collect();
    let has_joining = !layout.joining_tokens.is_empty();
    if has_joining {
        tokens.push(widen(&layout.joining_tokens));
    }
    set(setting::POSITIONS.key, number_lists::encode(&tokens));
    if has_joining {
        set(setting::JOINING.key, "1".to_owned());
    }

    let has_names = (1..).map(NodeId::server).zip(&layout.names).any(|(id, name)| id.to_string() != *name);
    if has_names {
        set(setting::NAMES.key, text_setting::encode(&layout.names.join(" ")));
    }
    if !layout.key_positions.is_empty() {
        let keys: Vec<Vec<u64>> = layout.key_positions.chunks(1).map(widen).collect();
        set(setting::KEY_POSITIONS.key, number_lists::encode(&keys));
    }
    if !layout.key_words.is_empty() {
        set(setting::KEY_WORDS.key, text_setting::encode(&layout.key_words.join(" ")));
    }
    if replicas > 1 {
        set(setting::REPLICATION_FACTOR.key, replicas.to_string());
    }
    settings
}

fn listed_names(names: &[String]) -> Text {
    listed(names.iter().map(Localize::to_text).collect())
}

fn spaced(positions: &[Position]) -> String {
    positions.iter().map(Position::to_string).collect::<Vec<_>>().join(" ")
}

impl Positions {
    /// Checks a ring, before and after a change.
    pub(crate) fn new(
        lab: &'static Lab,
        mut before: Case,
        replicas: u32,
        change: Option<Change>,
    ) -> Result<Self, Text> {
        before.check_counts()?;
        let mut after = match &change {
            Some(change) => change.apply(before.clone()),
            None => before.clone(),
        };
        let first = before.needed_first().min(after.needed_first());
        before.first = first;
        after.first = first;
        before.check()?;
        after.check()?;
        let mut setup =
            Self { lab, spec: None, replicas, change, query: None, failed: Vec::new(), before, after };
        if setup.before.fits_run() && setup.keeps_words(setup.before.size as u32) {
            setup.spec = run_spec(&setup, setup.before.size as u32);
        }
        Ok(setup)
    }

    /// Lets the servers that `text` lists fail.
    fn with_failed(mut self, text: &str) -> Result<Self, Text> {
        for word in &change::without_nouns(&self.before, items(text)?.iter().map(String::as_str)) {
            let server = change::find(&self.before, word)?.node;
            if !self.failed.contains(&server) {
                self.failed.push(server);
            }
        }
        if self.failed.is_empty() {
            return Ok(self);
        }
        chord::check(&self.before)?;
        if self.change.is_some() {
            return Err(text!(strings::FAILED_AND_CHANGE));
        }
        if self.failed.len() == self.before.tokens.len() {
            return Err(text!(strings::NEEDS_A_SERVER));
        }
        Ok(Self { after: self.after.without(&self.failed), spec: None, ..self })
    }

    fn failed_names(&self) -> Vec<String> {
        self.failed.iter().map(|&server| self.name(server)).collect()
    }

    fn rings(&self) -> Rings<'_> {
        Rings::new(&self.before, &self.after, !self.failed.is_empty())
    }

    fn keeps_words(&self, size: u32) -> bool {
        [&self.before, &self.after].iter().all(|case| case.run_agrees_on_words(size, self.replicas))
    }

    /// Returns the run that plays the case, if any, and `hint` after a remark on how it differs or why there is none.
    fn played(&self, hint: Text) -> (Option<RunSpec>, Text) {
        if !self.failed.is_empty() {
            return (None, text!(strings::STALE_IS_NOT_PLAYED, hint));
        }
        let case = &self.before;
        let own_size = [self.before.size as u32];
        let sizes: &[u32] = if case.fits_run() { &own_size } else { &SCALED_SIZES };
        let run = sizes.iter().find_map(|&size| Some((size, run_spec(self, size)?)));
        let servers = layout::MAX_SERVERS;
        let tokens = layout::MAX_TOKENS;
        let is_large =
            case.tokens.len() > servers || [case, &self.after].iter().any(|it| it.clockwise().len() > tokens);
        let hint = match run {
            Some((size, _)) if !case.fits_run() => text!(strings::RUN_IS_SCALED, hint, size),
            Some(_) if self.spec.is_none() || !case.has_plain_keys() => {
                text!(strings::RUN_HAS_POSITIONS, hint)
            }
            Some(_) => hint,
            None if is_large => text!(strings::TOO_LARGE_TO_PLAY, hint, servers, tokens),
            None if self.replicas as usize > case.tokens.len() => text!(strings::TOO_FEW_TO_PLAY, hint),
            None => text!(strings::TOO_CLOSE_TO_PLAY, hint, size = RingSize::MAX.0),
        };
        (run.map(|(_, spec)| spec), hint)
    }

    pub(crate) fn name(&self, server: NodeId) -> String {
        self.after.name(server)
    }

    fn has_fingers(&self) -> bool {
        chord::check(&self.before).is_ok() && chord::check(&self.after).is_ok()
    }

    /// Returns the [fingers that change](Rings::changes), if the user has asked about Chord or uses its names.
    fn finger_changes(&self) -> Option<(Vec<String>, Table)> {
        let is_chord = self.query.is_some() || notation::has_chord_names(&self.before);
        if !is_chord || !self.has_fingers() || self.change.is_none() {
            return None;
        }
        let (servers, table) = self.rings().changes();
        if servers.is_empty() { None } else { Some((servers, table)) }
    }

    /// Returns the keys whose owner changes.
    fn moved_keys(&self) -> Vec<Key> {
        let moves = |key: &Key| self.before.owner(key.position) != self.after.owner(key.position);
        self.after.keys().into_iter().filter(moves).collect()
    }

    fn answer(&self) -> Text {
        let sentence = self.with_hash_note(self.main_sentence());
        match self.finger_changes() {
            Some((list, _)) => text!(strings::WITH_FINGER_CHANGES, sentence, list),
            None => sentence,
        }
    }

    /// Answers the Chord query if there is one, or else says what the change or the failures move.
    fn main_sentence(&self) -> Text {
        let change = self.change.as_ref().map(|change| change.clause(&self.before, &self.after));
        match (change, &self.query) {
            (None, None) if self.failed.is_empty() => self.first_lookup(),
            (None, None) => {
                self.movement(&text!(strings::IF_FAILED, servers = listed_names(&self.failed_names())))
            }
            (None, Some(query)) if self.failed.is_empty() => query.answer(&self.rings()),
            (None, Some(query)) => text!(strings::WHILE_STALE, sentence = query.answer(&self.rings())),
            (Some(change), None) => self.movement(&change),
            (Some(change), Some(query)) => {
                text!(strings::ONCE_STABLE, change, sentence = query.answer(&self.rings()))
            }
        }
    }

    /// Adds to `sentence` how names and words were hashed, if any were.
    fn with_hash_note(&self, sentence: Text) -> Text {
        let case = &self.before;
        let Some(hash) = case.hash else {
            return if case.key_words.is_empty() {
                sentence
            } else {
                text!(strings::WITH_HASHED_KEYS, sentence)
            };
        };
        if !case.hashes_names && case.key_words.is_empty() {
            return sentence;
        }
        let template =
            if case.hashes_names { strings::WITH_HASHED_NAMES } else { strings::WITH_HASHED_WORDS };
        let sentence = text!(template, sentence, hash = hash.name, size = case.size);
        // A key such as `K10` is placed at 10, although the user may expect it to be hashed.
        let unhashed =
            case.placed_keys.iter().find(|key| notation::position_in(&key.name, 'K') == Some(key.position));
        match unhashed {
            Some(Key { name, position }) => text!(strings::WITH_UNHASHED_KEY, sentence, name, position),
            None => sentence,
        }
    }

    /// Says which keys move, in a sentence that starts with `change`.
    fn movement(&self, change: &Text) -> Text {
        let moved = self.moved_keys();
        let [from, to] = [&self.before, &self.after].map(|case| {
            let owners: VecSet<_> = moved.iter().map(|key| case.owner(key.position)).collect();
            owners.into_iter().map(|it| case.name(it)).collect::<Vec<_>>()
        });
        let keys: Vec<_> = moved.iter().map(|key| key.name.clone()).collect();
        let template = match moved.len() {
            0 => strings::NO_KEY_MOVES,
            1 => strings::ONE_KEY_MOVES,
            2..=MAX_LISTED_KEYS if from.len() == 1 && to.len() == 1 => strings::LISTED_KEYS_MOVE,
            2..=MAX_LISTED_KEYS if to.len() == 1 => strings::LISTED_KEYS_ARRIVE,
            _ => strings::COUNTED_KEYS_MOVE,
        };
        let sentence = text!(template, change, keys, from, to, count = moved.len());
        let is_copied = |key: &Key| {
            let [old, new] =
                [&self.before, &self.after].map(|case| case.replicas(key.position, self.replicas));
            new.iter().any(|it| !old.contains(it))
        };
        match self.replicas {
            1 => sentence,
            _ => text!(
                strings::WITH_NEW_REPLICAS,
                sentence,
                count = self.after.keys().into_iter().filter(is_copied).count()
            ),
        }
    }

    /// Says where the first key is stored, which shows how to read the others from the picture.
    fn first_lookup(&self) -> Text {
        let Some(key) = self.before.keys().into_iter().next() else { return text!(strings::NO_KEYS_YET) };
        let servers = self.before.replicas(key.position, self.replicas);
        let others: Vec<_> = servers[1..].iter().map(|&it| self.name(it)).collect();
        let template = if others.is_empty() { strings::KEY_BELONGS } else { strings::KEY_IS_REPLICATED };
        text!(template, key = key.name, owner = self.name(servers[0]), others)
    }

    fn max_replicas(&self) -> u32 {
        MAX_REPLICAS.max(self.replicas)
    }

    fn fields(&self) -> Vec<Field> {
        let case = &self.before;
        let size = match case.size.ilog2() {
            bits @ 16.. if case.size == 1 << bits => format!("2^{bits}"),
            _ => case.size.to_string(),
        };
        let counts = (1..=self.max_replicas()).map(|count| (count.to_string(), count.to_text())).collect();
        let change = self.change.as_ref().map(|change| change.phrase(case)).unwrap_or_default();
        let query = self.query.as_ref().map(|query| query.phrase(&self.after)).unwrap_or_default();
        let hashes = HashFunction::ALL
            .map(|hash| (hash.name.to_owned(), text!(strings::HASH_OPTION, hash = hash.name)));
        let hashes = [(String::new(), text!(strings::DEFAULT_HASH))].into_iter().chain(hashes).collect();
        let failed = self.failed_names();
        let read_change = self.change.as_ref().map(|it| it.describe(case, &self.after)).unwrap_or_default();
        let read_query = self.query.as_ref().map(|it| it.describe(&self.after)).unwrap_or_default();
        let read_size = text!(strings::POSITION_RANGE, first = case.first, last = case.last());
        let read_failed = if failed.is_empty() {
            Text::default()
        } else {
            text!(strings::READ_FAILED, servers = listed_names(&failed))
        };
        let servers = servers::write_servers(case);
        let read_servers = servers::describe_servers(case);
        let keys = write_keys(case);
        let hash = case.hash.map_or("", |hash| hash.name).to_owned();
        vec![
            Field::lines(
                SERVERS,
                text!(strings::POSITIONS_FIELD),
                servers,
                strings::SERVERS_HELP,
                read_servers,
            ),
            Field::line(KEYS, text!(strings::OWN_KEYS_FIELD), keys, strings::KEYS_HELP, describe_keys(case)),
            Field::line(SIZE, text!(setting::SIZE.title), size, strings::SIZE_HELP, read_size),
            Field::line(CHANGE, text!(strings::WHAT_IF_FIELD), change, strings::CHANGE_HELP, read_change),
            Field::line(CHORD, text!(strings::CHORD_FIELD), query, strings::CHORD_HELP, read_query),
            Field::line(
                FAILED,
                text!(strings::FAILED_FIELD),
                failed.join(", "),
                strings::FAILED_HELP,
                read_failed,
            ),
            Field::menu(HASH, text!(strings::HASH_FIELD), hash, hashes),
            Field::menu(
                REPLICAS,
                text!(setting::REPLICATION_FACTOR.title),
                self.replicas.to_string(),
                counts,
            ),
        ]
    }
}

/// Writes the keys of `case` as they are typed.
fn write_keys(case: &Case) -> String {
    let placed = case.placed_keys.iter().map(|key| {
        if notation::is_named_by_position(key) {
            key.name.clone()
        } else {
            format!("{}={}", key.name, key.position)
        }
    });
    let keys: Vec<String> = placed.chain(case.key_words.iter().cloned()).collect();
    keys.join(if case.has_plain_keys() { " " } else { ", " })
}

/// Says where each key of `case` is.
fn describe_keys(case: &Case) -> Text {
    let describe = |key: &Key| {
        let Key { name, position } = key;
        if case.key_words.contains(name) {
            text!(strings::READ_HASHED, name, position)
        } else if *name == position.to_string() {
            name.to_text()
        } else {
            text!(strings::READ_POSITION, name, position)
        }
    };
    let keys: Vec<Text> = case.keys().iter().map(describe).collect();
    if keys.is_empty() { Text::default() } else { text!(strings::READ_KEYS, keys = listed(keys)) }
}

impl Setup for Positions {
    fn spec(&self) -> Option<RunSpec> {
        self.spec.clone()
    }

    fn link_spec(&self) -> Option<RunSpec> {
        if self.spec.is_some() && self.query.is_none() && self.before.has_plain_keys() {
            return self.spec();
        }
        let settings = self.fields().into_iter().filter(|field| !field.value.is_empty()).map(|field| {
            (format!("{TYPED_PREFIX}{}", field.key), text_setting::encode(&field.value.replace('\n', " ")))
        });
        let link = RunSpec { settings: settings.collect(), ..RunSpec::new(self.lab.id, "ring") };
        // Text that is too long for a link stays in the history entry.
        link.to_string().parse::<RunSpec>().is_ok().then_some(link)
    }

    fn folded_keys(&self) -> &'static [&'static str] {
        if self.has_fingers() { &[FAILED, HASH, REPLICAS] } else { &[CHORD, FAILED, HASH, REPLICAS] }
    }

    fn remarks(&self) -> Vec<Text> {
        let case = &self.before;
        let mut remarks = Vec::new();
        if let Some(hash) = case.hash
            && !case.hashes_names
            && case.key_words.is_empty()
        {
            remarks.push(text!(strings::UNUSED_HASH, hash = hash.name));
        }
        if !self.failed.is_empty() && self.query.as_ref().is_some_and(|query| query.key.is_some()) {
            remarks.push(text!(strings::SUCCESSOR_LISTS));
        }
        remarks
    }

    fn check_grammar(&self, edit: &Edit) -> Result<(), Text> {
        // With a hash function, names alone are a list of servers too.
        read(edit, &mut Case { hash: Some(HashFunction::ALL[0]), ..self.before.clone() })
    }

    fn assumptions(&self) -> Option<Text> {
        Some(text!(strings::POSITIONS_ASSUMPTIONS))
    }

    fn panel(&self) -> Panel {
        let label = match self.change {
            _ if !self.before.fits_run() => strings::PLAY_SCALED,
            Some(_) => strings::PLAY_CHANGE,
            None => strings::PLAY_RING,
        };
        let hint = match self.change {
            _ if self.has_fingers() => text!(strings::CHORD_HINT),
            None => text!(strings::POSITIONS_HINT),
            Some(_) => text!(strings::DASHED_HINT),
        };
        let (run, hint) = self.played(hint);
        let boot_steps = self.before.tokens.len() as u64 + 1;
        let play = run.map(|spec| (text!(label), RunSpec { cursor: Some(boot_steps), ..spec }));
        Panel { answer: self.answer(), play, fields: self.fields(), hint }
    }

    fn draw(&self, lang: Lang, width: f64) -> Drawing {
        picture::draw(self, lang, width)
    }

    fn drag(&self, target: &Edit, to: Point, lang: Lang, width: f64) -> Option<(String, Edit)> {
        picture::release(self, notation::position(&target.text)?, to, lang, width)
    }

    fn edit(&self, edit: &Edit) -> SetupResult {
        let key = edit.key;
        let text = edit.text.trim();
        let case = self.case_after(edit)?;
        let replicas = if key == REPLICAS { self.read_replicas(text)? } else { self.replicas };
        let unchanged = Self::new(self.lab, case.clone(), replicas, None)?;
        let with_change =
            |phrase: &str| Self::new(self.lab, case.clone(), replicas, Some(Change::parse(phrase, &case)?));
        let setup = match (key, &self.change) {
            (CHANGE | NEXT_CHANGE, _) if !text.is_empty() => with_change(text)?,
            (CHANGE, _) | (_, None) => unchanged,
            // A question about the old ring must not prevent typing a new one.
            (_, Some(change)) => with_change(&change.phrase(&self.before)).unwrap_or(unchanged),
        };
        let setup = match key {
            FAILED => setup.with_failed(text)?,
            // The failures are dropped here. The form applies their text again, and marks it if it no longer fits.
            SERVERS | CHANGE | NEXT_CHANGE if !text.is_empty() => setup,
            _ if chord::check(&setup.before).is_err() => setup,
            _ => setup.with_failed(&self.failed_names().join(" "))?,
        };
        let query = self.query_after(key, text, &setup)?;
        Ok(Box::new(Self { query, ..setup }))
    }
}

/// The steps of [`Setup::edit`].
impl Positions {
    /// Returns the servers and keys after an edit. They are not checked yet.
    fn case_after(&self, edit: &Edit) -> Result<Case, Text> {
        let mut case = self.before.clone();
        read(edit, &mut case)?;
        match edit.key {
            KEYS => keys::check_words(&case)?,
            NEXT_CHANGE => {
                let Case { names, tokens, .. } = self.after.clone();
                (case.names, case.tokens) =
                    names.into_iter().zip(tokens).filter(|(_, own)| !own.is_empty()).unzip();
            }
            // Keys that the user never typed must not prevent a smaller ring.
            SIZE | SERVERS if case.placed_keys.iter().map(|key| key.position).eq(widen(&EXAMPLE_KEYS)) => {
                let end = case.needed_first() + case.size;
                case.placed_keys.retain(|key| key.position < end);
            }
            _ => {}
        }
        // If typed names collide at the old size, the example's servers remain until the size changes. They are scaled
        // down, so that they do not prevent a smaller ring either.
        if edit.key == SIZE && case.hash.is_some() && case.tokens == [[10], [40], [75]] && case.size <= 75 {
            for position in case.tokens.iter_mut().flatten() {
                *position = *position * case.size / 100;
            }
        }
        Ok(case)
    }

    fn read_replicas(&self, text: &str) -> Result<u32, Text> {
        let max = self.max_replicas();
        let count = text.parse().ok().filter(|count| (1..=max).contains(count));
        count.ok_or_else(|| text!(strings::NUMBER_WITHIN, min = "1", max))
    }

    /// Parses a Chord query, and refuses one that starts at a failed server.
    fn read_query(&self, phrase: &str) -> Result<Query, Text> {
        match Query::parse(phrase, &self.before, &self.before) {
            Ok(query) if self.failed.contains(&query.from.server) => {
                Err(text!(strings::HAS_FAILED, node = self.name(query.from.server)))
            }
            _ => Query::parse(phrase, &self.before, &self.after),
        }
    }

    /// Returns the Chord query of `edited`, which results from setting the field `key` to `text`.
    fn query_after(&self, key: &str, text: &str, edited: &Self) -> Result<Option<Query>, Text> {
        match key {
            CHORD if text.is_empty() => Ok(None),
            CHORD => edited.read_query(text).map(Some),
            DRAGGABLE => {
                let position = notation::position(text).ok_or_else(|| notation::not_a_position(text))?;
                let query = edited.read_query(&edited.name(edited.after.owner(position)))?;
                // A second tap hides the fingers.
                Ok(if self.query.as_ref() == Some(&query) { None } else { Some(query) })
            }
            _ => {
                let Some(query) = &self.query else { return Ok(None) };
                let phrase = match edited.change {
                    // A server that has moved may have a new name.
                    Some(Change::Move { node, from, to, .. }) if from == query.from.position => {
                        let moved = Query { from: Token { position: to, server: node }, ..query.clone() };
                        moved.phrase(&edited.after)
                    }
                    _ => query.phrase(&self.after),
                };
                Ok(edited.read_query(&phrase).ok())
            }
        }
    }
}
