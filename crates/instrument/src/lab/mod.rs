//! What a lab can say: its variants, each a typed unit behind one trait, and the words around them. Opens no run.

pub mod answered;
pub mod console;
pub mod experiment;
pub mod linear;
pub mod look;
pub mod open_error;
pub mod passage;
pub mod recipe;
pub mod schema;
pub mod tool;
pub mod units;
pub mod vital;
pub mod words;

use std::sync::Arc;

use faultscope_protocol::{NodeId, Protocol};
use faultscope_sim::{
    Factory, FaultKind, Finding, Node, Payload, Property, SeatPlan, Step, TypedFactory, World,
};
use serde_json::{Map, Value};

use self::answered::Cause;
use self::console::Console;
use self::experiment::{Experiment, Product};
use crate::lab::look::{Arrangement, Look, Sign, Stage};
use crate::lab::schema::{CommandSchema, Setting, Settings};
use crate::lab::tool::Tool;
use crate::lab::vital::{Claim, Trust, Vital};
use crate::lab::words::{Lang, Text, fill};

/// The families of labs, in the order of the home page.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Family {
    /// How do machines decide one thing?
    Agree,
    /// Who may act now?
    Coordinate,
    /// All of it, or none of it?
    Commit,
    /// Where does it live?
    Place,
    /// How do copies stay one?
    Replicate,
    /// Is it dead, or slow?
    Detect,
    /// Does the answer survive?
    Compute,
    /// How do we come back?
    Recover,
}

impl Family {
    /// The name, and the question that it asks.
    pub const fn words(self) -> (Text, Text) {
        match self {
            Self::Agree => (
                Text::new("Agree", "共识"),
                Text::new("How do machines decide one thing?", "多台机器如何做出同一个决定？"),
            ),
            Self::Coordinate => {
                (Text::new("Coordinate", "协调"), Text::new("Who may act now?", "现在轮到谁？"))
            }
            Self::Commit => (
                Text::new("Commit", "提交"),
                Text::new("All of it, or none of it?", "要么全做，要么全不做？"),
            ),
            Self::Place => (Text::new("Place", "放置"), Text::new("Where does it live?", "数据放在哪里？")),
            Self::Replicate => (
                Text::new("Replicate", "复制"),
                Text::new("How do copies stay one?", "多个副本如何保持一致？"),
            ),
            Self::Detect => {
                (Text::new("Detect", "检测"), Text::new("Is it dead, or slow?", "是宕机了，还是变慢了？"))
            }
            Self::Compute => {
                (Text::new("Compute", "计算"), Text::new("Does the answer survive?", "结果经得起故障吗？"))
            }
            Self::Recover => {
                (Text::new("Recover", "恢复"), Text::new("How do we come back?", "如何恢复如初？"))
            }
        }
    }
}

/// A lab: one subject, with right and naive variants.
pub struct Lab {
    /// The id in links, such as `raft`.
    pub id: &'static str,
    /// Its family.
    pub family: Family,
    /// Its name.
    pub title: Text,
    /// What it is about, in one sentence.
    pub sentence: Text,
    /// The problem that it solves, for who has never heard of it.
    pub problem: Text,
    /// What breaks it, to be read after "Broken by".
    pub broken_by: Text,
    /// Its variants; the first is opened first.
    pub variants: &'static [&'static dyn Variant],
    /// Every property that any of its variants checks, in words.
    pub properties: &'static [PropertyWords],
    /// The protocol's rules in our words: each that a note names.
    pub rules: &'static [Rule],
    /// The messages, each by the name that it has in the protocol, with their colours.
    pub kinds: &'static [MessageKind],
    /// What the marks of its pictures mean, in the order in which a newcomer meets them.
    pub signs: &'static [(Sign, Text)],
    /// The terms of the field that its stories use.
    pub terms: &'static [Term],
    /// The timers: each by the name that `Timer::name` gives, in words.
    pub timers: &'static [(&'static str, Text)],
    /// How fields of the state are spelled in the paper: key in traces, word on screen.
    pub spelling: &'static [(&'static str, &'static str)],
    /// The stories, as files.
    pub stories: &'static [StorySource],
    /// What it offers on the command line beside its runs.
    pub tools: &'static [Tool],
    /// What can be measured with it: figures of papers, and formulas.
    pub experiments: &'static [&'static Experiment],
    /// Real products by their settings, each with the experiment that has its figure.
    pub products: &'static [Product],
    /// How far to trust it; toys do not say.
    pub trust: Option<Trust>,
    /// What its texts say of real systems and papers, each with its source and with what shows it.
    pub claims: &'static [Claim],
    /// The few numbers that people watch in the real system.
    pub vitals: &'static [Vital],
    /// Words by which people look for it and that its own texts lack, in small letters.
    pub also: &'static str,
    /// For each rule that can be left out, the shortest run known that breaks without it: see [`crate::judge::need`].
    pub needs: &'static str,
    /// The run that the home page plays as a miniature: a run text, such as `raft:basic;r1;s4`.
    pub miniature: &'static str,
}

/// How long a healed world must have been left alone, at the least, before an *eventually* property counts as unmet,
/// in microseconds.
pub const QUIET_US: u64 = 3_000_000;

/// The properties that a run is checked for, fresh: the variant's own, and that commands are answered.
pub fn properties(variant: &dyn Variant, settings: &Settings) -> Vec<Property> {
    variant.properties(settings).into_iter().chain(answered::property(variant, settings)).collect()
}

/// How long a healed world must have been left alone, in microseconds.
pub fn needed_us(variant: &dyn Variant, settings: &Settings) -> u64 {
    variant.settles_us(settings).max(QUIET_US)
}

impl Lab {
    /// A variant by its id.
    pub fn variant(&self, id: &str) -> Option<&'static dyn Variant> {
        self.variants.iter().copied().find(|variant| variant.about().id == id)
    }

    /// A property's words by its id.
    pub fn property(&self, id: &str) -> Option<&'static PropertyWords> {
        self.properties.iter().chain([&answered::WORDS]).find(|words| words.id == id)
    }

    /// The sentence of a finding: what happened when a property broke or was seen.
    pub fn finding_words(&self, id: &str, finding: &Finding, lang: Lang) -> String {
        let values: Vec<(&str, &str)> = finding.iter().map(|(key, value)| (*key, value.as_str())).collect();
        self.property(id).map(|words| fill(words.finding.get(lang), &values)).unwrap_or_default()
    }

    /// A rule by its id.
    pub fn rule(&self, id: &str) -> Option<&'static Rule> {
        self.rules.iter().find(|rule| rule.id == id)
    }

    /// How a message is drawn, by its name.
    pub fn kind(&self, name: &str) -> Option<&'static MessageKind> {
        self.kinds.iter().find(|kind| kind.name == name)
    }

    /// A timer's words, by its name in the protocol.
    pub fn timer(&self, name: &'static str, lang: Lang) -> &'static str {
        self.timers.iter().find(|(known, _)| *known == name).map_or(name, |(_, words)| words.get(lang))
    }

    /// A field's word on screen.
    pub fn spell<'a>(&self, key: &'a str) -> &'a str
    where
        'static: 'a,
    {
        self.spelling.iter().find(|(known, _)| *known == key).map_or(key, |(_, word)| word)
    }
}

/// A property in words.
#[derive(Clone, Copy, Debug)]
pub struct PropertyWords {
    /// The id, as the variant's properties have it.
    pub id: &'static str,
    /// Its name.
    pub title: Text,
    /// What it says, in one sentence.
    pub sentence: Text,
    /// What happened when it broke or was seen, with holes for the finding's facts.
    pub finding: Text,
}

/// A rule of the protocol in our words.
#[derive(Clone, Copy, Debug)]
pub struct Rule {
    /// The id, as notes name it.
    pub id: &'static str,
    /// What it says.
    pub sentence: Text,
    /// Where it stands: paper and section.
    pub source: &'static str,
}

/// How a message is drawn.
#[derive(Clone, Copy, Debug)]
pub struct MessageKind {
    /// Its name in the protocol.
    pub name: &'static str,
    /// A short form, for narrow places.
    pub short: &'static str,
    /// Its colour: 1 to 4 are discs, 5 to 8 diamonds. A reply shares the colour of what it answers.
    pub ink: u8,
}

/// A term of the field: a story that uses it can explain it, and point at it.
#[derive(Clone, Copy, Debug)]
pub struct Term {
    /// How texts write it, in every language; Latin ones in small letters, for whole words.
    pub forms: &'static [&'static str],
    /// What it means, in one sentence.
    pub sentence: Text,
    /// The mark by which the stage shows it.
    pub sign: Option<Sign>,
}

impl Term {
    /// A term.
    pub const fn new(forms: &'static [&'static str], sign: Option<Sign>, sentence: Text) -> Self {
        Self { forms, sentence, sign }
    }

    /// How a language writes it where it stands alone: its first form there, else the first of all.
    pub fn name(&self, lang: Lang) -> &'static str {
        let is_of = |form: &&&str| form.is_ascii() == (lang == Lang::En);
        self.forms.iter().find(is_of).or(self.forms.first()).copied().unwrap_or_default()
    }
}

/// A story file.
#[derive(Clone, Copy, Debug)]
pub struct StorySource {
    /// Its id.
    pub id: &'static str,
    /// Its name.
    pub title: Text,
    /// The file's text, where stories are compiled in; the page takes it from `stories/<lab>.json`.
    pub text: &'static str,
}

/// The text of a story file, where stories are compiled in: everywhere but in the page, which fetches them.
pub const fn embedded(text: &'static str) -> &'static str {
    if cfg!(target_arch = "wasm32") { "" } else { text }
}

/// Whether a variant is right.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// It keeps what it claims, under what it assumes.
    Right,
    /// It does not, and is there to be broken.
    Naive {
        /// What is wrong with it, in one sentence.
        flaw: Text,
        /// A run, as its text, that breaks at least one of the claims within ten seconds behind its last action.
        broken_by: &'static str,
    },
}

/// What a variant is, in words and in claims.
#[derive(Clone, Copy, Debug)]
pub struct About {
    /// The id in links, such as `basic`.
    pub id: &'static str,
    /// Its name on screen.
    pub title: Text,
    /// What it is, in one sentence.
    pub sentence: Text,
    /// Whether it is right.
    pub standing: Standing,
    /// What it assumes.
    pub assumes: Assumptions,
    /// The properties that it claims under these assumptions, by id. For a naive variant: those that it pretends
    /// to have and that the tests break.
    pub claims: &'static [&'static str],
    /// What a tutorial prints, in our own words; empty where it comes from none.
    pub code: &'static [CodeLine],
}

/// A line of a variant as tutorials print it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CodeLine {
    /// How deep it stands, from 0.
    pub depth: u8,
    /// The line.
    pub text: &'static str,
    /// Whether the mistake stands here.
    pub is_wrong: bool,
    /// The names of notes, and of messages that are sent, by which one sees that a step carries it out.
    pub steps: &'static [&'static str],
}

impl CodeLine {
    /// Whether a step carries it out.
    pub fn is_done_by(&self, step: &Step) -> bool {
        let sent = step.sent.iter().map(|sent| &sent.body);
        let mut told = step.notes.iter().chain(sent).map(Payload::name);
        told.any(|name| self.steps.contains(&name))
    }
}

/// What a lab's file of words says of a variant.
#[derive(Clone, Copy, Debug)]
pub struct VariantWords {
    /// The id in links, such as `basic`.
    pub id: &'static str,
    /// Its name on screen.
    pub title: Text,
    /// What it is, in one sentence.
    pub sentence: Text,
    /// What is wrong with it, if it is naive.
    pub flaw: Option<Text>,
    /// What a tutorial prints.
    pub code: &'static [CodeLine],
}

impl VariantWords {
    /// A variant that keeps its claims.
    ///
    /// # Panics
    /// While it is compiled, if it has a flaw.
    pub const fn right(self, assumes: Assumptions, claims: &'static [&'static str]) -> About {
        assert!(self.flaw.is_none(), "a right variant has no flaw");
        let Self { id, title, sentence, code, .. } = self;
        About { id, title, sentence, standing: Standing::Right, assumes, claims, code }
    }

    /// A variant that is there to be broken.
    ///
    /// # Panics
    /// While it is compiled, if nothing is wrong with it.
    pub const fn naive(
        self,
        broken_by: &'static str,
        assumes: Assumptions,
        claims: &'static [&'static str],
    ) -> About {
        let Self { id, title, sentence, flaw: Some(flaw), code } = self else {
            panic!("a naive variant has a flaw");
        };
        About { id, title, sentence, standing: Standing::Naive { flaw, broken_by }, assumes, claims, code }
    }
}

/// What a variant assumes of the world. Random faults stay within it.
#[derive(Clone, Copy, Debug)]
pub struct Assumptions {
    /// The faults that it is made for. The tests see to it that each is drawn, so with
    /// [`FaultKind::Crash`] at least one server may be down.
    pub faults: &'static [FaultKind],
    /// How many of its servers may be down at once: so many of a hundred, rounded down.
    pub most_down_percent: u8,
    /// What it assumes beside, in words.
    pub words: &'static [Text],
}

/// What a variant assumes of its settings, such as a timeout that is longer than a round trip.
#[derive(Clone, Copy, Debug)]
pub struct SettingRule {
    /// What it assumes, in words.
    pub words: Text,
    /// Whether these settings keep it.
    pub holds: fn(&Settings) -> bool,
}

/// What a node has of something that only moves between nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Holding {
    /// How much it has itself.
    pub own: u64,
    /// For each other node, how much it has ever sent there, and received from there.
    pub links: Vec<(NodeId, u64, u64)>,
}

/// What a variant's world is built from.
pub struct Blueprint {
    /// The nodes: servers by number first, then clients by number. All servers are known to each other.
    pub seats: Vec<SeatPlan>,
    /// How many servers there may be, joiners included; those have the role 0.
    pub max_servers: usize,
    /// Makes the nodes and reads commands.
    pub factory: Arc<dyn Factory>,
    /// After how long an unforced write reaches the disk by itself, in microseconds.
    pub lazy_us: u64,
}

impl Blueprint {
    /// Servers of these roles, each so many, then clients; all run one machine. Nobody joins, and what is not forced
    /// reaches the disk after 50 ms.
    pub fn of<P: Protocol>(servers: &[(u16, u8)], clients: u16, machine: TypedFactory<P>) -> Self {
        let roles = servers.iter().flat_map(|&(count, role)| (0..count).map(move |_| role));
        let mut seats: Vec<SeatPlan> = (1..)
            .zip(roles)
            .map(|(number, role)| SeatPlan { id: NodeId::server(number), role, zone: 0 })
            .collect();
        let max_servers = seats.len();
        seats.extend((1..=clients).map(|number| SeatPlan { id: NodeId::client(number), role: 0, zone: 0 }));
        Self { seats, max_servers, factory: Arc::new(machine), lazy_us: 50_000 }
    }
}

/// The fields of these JSON objects, one after the other: for [`Variant::state`]. What is no object has none.
pub fn fields<const N: usize>(objects: [Value; N]) -> Map<String, Value> {
    let mut fields = Map::new();
    for object in objects {
        match object {
            Value::Object(first) if fields.is_empty() => fields = first,
            Value::Object(more) => fields.extend(more),
            _ => {}
        }
    }
    fields
}

/// A variant: machine, setup, picture and properties, behind one trait. Each variant of a lab may run another
/// machine.
pub trait Variant: Sync {
    /// What it is.
    fn about(&self) -> &'static About;
    /// Its settings: its own, then the engine's, which [`crate::lab::schema::engine_settings`] returns.
    fn settings(&self) -> Vec<Setting>;
    /// What clients, or people, can ask of its nodes.
    fn commands(&self) -> &'static [CommandSchema] {
        &[]
    }
    /// The world under these settings.
    fn blueprint(&self, settings: &Settings) -> Blueprint;
    /// The properties to check, fresh.
    fn properties(&self, settings: &Settings) -> Vec<Property>;
    /// Groups of interchangeable nodes, for the search: of states that differ only in which node of a group is which,
    /// it visits one. It is right to name a group where
    ///
    /// - the machine treats these nodes alike: none is first, none wins by its number, and nothing depends on the order
    ///   in which one step sends its messages;
    /// - the properties treat them alike;
    /// - whoever names a node in a state, a message or a command writes its [`NodeId`], alone: as a value or as a key,
    ///   never in a longer text and never as a number; and serializing leaves out nothing that decides the future;
    /// - a list, set or tuple of nothing but nodes is a set: its order says nothing.
    ///
    /// Where clients have commands left in their load the search uses no symmetry: what the run draws may name a node.
    /// `labs/tests/search/symmetry.rs` plays random paths with the names exchanged and finds out who is not.
    fn symmetry(&self, settings: &Settings) -> Vec<Vec<NodeId>> {
        let _ = settings;
        Vec::new()
    }

    /// How long a healed world may take, by these settings, until what must happen eventually has happened, in
    /// microseconds; never less than [`QUIET_US`].
    fn settles_us(&self, settings: &Settings) -> u64 {
        let _ = settings;
        QUIET_US
    }

    /// What it assumes of its settings. A run that leaves this behind says so beside its verdicts.
    fn assumes_of_settings(&self) -> &'static [SettingRule] {
        &[]
    }

    /// Why commands wait for their answers in this world, by facts that only this lab knows, such as a leader that no
    /// majority hears or a lock whose holder has crashed; none where it knows of nothing. The frame knows of nodes that
    /// are paused or cut off. It is asked where a command is late, and where the node that had it has crashed.
    fn unanswered(&self, world: &World, settings: &Settings) -> Option<Cause> {
        let _ = (world, settings);
        None
    }

    /// Whether it claims a property of this id, or pretends to: that commands are answered every variant does.
    fn claims(&self, id: &str) -> bool {
        id == answered::WORDS.id || self.about().claims.contains(&id)
    }

    /// How long a run is when it is opened, in microseconds.
    fn opening_us(&self) -> u64 {
        2_000_000
    }

    /// The node's state, as traces print it and the inspector shows it: no floats, and none of the keys `step`,
    /// `at_us`, `node`, `event` and `status`. It may be down: then what the disk holds, if anything. It is the node's alone:
    /// nothing but its own steps changes it.
    fn state(&self, node: &Node) -> Map<String, Value>;
    /// A message in a few words, such as `AppendEntries T2`; `roomy` allows its full name.
    fn message_words(&self, body: &Payload, roomy: bool) -> String;
    /// A note as a sentence without its node, such as `votes for n3 in term 2`.
    fn note_words(&self, note: &Payload, lang: Lang) -> String;
    /// A command or a reply, such as `x ← 3` or `ok`.
    fn command_words(&self, body: &Payload, lang: Lang) -> String {
        let _ = lang;
        body.name().to_owned()
    }

    /// What a node has of something that is never made or lost but only moves between nodes, such as money: then a cut
    /// through the run can be added up. None where it has nothing to do with that, or the lab has no such thing.
    fn holding(&self, node: &Node) -> Option<Holding> {
        let _ = node;
        None
    }

    /// What somebody on call sees of this world, by what one of its nodes has heard; none where nobody is on call.
    fn console(&self, world: &World, lang: Lang) -> Option<Console> {
        let _ = (world, lang);
        None
    }

    /// How the nodes stand on the stage: in a circle, if it does not say.
    fn arrangement(&self, world: &World) -> Arrangement {
        let _ = world;
        Arrangement::Circle
    }
    /// How a node looks.
    fn look(&self, world: &World, node: &Node, lang: Lang) -> Look;
    /// How much height at the bottom of a large stage is kept for what the lab draws there, in pixels.
    fn height_below(&self) -> f64 {
        0.0
    }
    /// What the picture has beside nodes, links and messages.
    fn draw_beside(&self, world: &World, stage: &mut Stage<'_>) {
        let _ = (world, stage);
    }
    /// The nodes between which a faint link is drawn though no message is on it.
    fn links(&self, world: &World) -> Vec<(NodeId, NodeId)> {
        let _ = world;
        Vec::new()
    }
    /// The era that the timeline shows as a tint: term, ballot, view; 0 for none yet.
    fn era(&self, world: &World) -> u64 {
        let _ = world;
        0
    }
    /// What the era is called, such as `T3`.
    fn era_words(&self, era: u64) -> String {
        let _ = era;
        String::new()
    }
}

/// The words of messages, notes, commands and replies, for an `impl Variant`: by the functions `message`, `note`, `command`
/// and `reply` that a file of words makes in the module `words`; `no commands` where it makes only the first two.
#[macro_export]
macro_rules! say_by_words {
    () => {
        $crate::lab::say_by_words!(no commands);

        fn command_words(&self, body: &$crate::sim::Payload, lang: $crate::lab::words::Lang) -> String {
            let command = body.get().map(|command| words::command(command, lang));
            let said = command.or_else(|| body.get().map(|reply| words::reply(reply, lang)));
            said.unwrap_or_else(|| body.name().to_owned())
        }
    };
    (no commands) => {
        fn message_words(&self, body: &$crate::sim::Payload, roomy: bool) -> String {
            body.get().map_or_else(|| body.name().to_owned(), |message| words::message(message, roomy))
        }

        fn note_words(&self, body: &$crate::sim::Payload, lang: $crate::lab::words::Lang) -> String {
            body.get().map_or_else(|| body.name().to_owned(), |note| words::note(note, lang))
        }
    };
}

pub use say_by_words;
