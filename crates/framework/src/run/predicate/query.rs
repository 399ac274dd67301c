//! Queries: the parts of a predicate that have a value, such as `n1.term`.

use faultscope_core::NodeId;
use faultscope_lab::Variant;
use faultscope_lab::fields::FieldOwners;
use faultscope_lab::schema::Settings;
use faultscope_sim::{SimState, Status};
use serde_json::{Map, Value};

use super::{
    FieldPath, FieldTest, ParsePredicateError, RUN, SETTING, Vocabulary, field_test, setting_value,
    split_field, status_name, tokenize,
};
use crate::run::names::{NameError, NodeNames};

/// A value of a run's state: `time`, `n1.log.len`, `run.missing_keys`, `setting.servers`, `count role = leader` or
/// `which role = leader`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Query(QueryKind);

#[derive(Clone, Debug, PartialEq, Eq)]
enum QueryKind {
    Time,
    /// A bound name may stand for another node once the run plays.
    Field {
        node: NodeId,
        path: FieldPath,
        is_bound: bool,
    },
    Summary(FieldPath),
    Setting(FieldPath),
    Count(FieldTest),
    /// The servers that match.
    Which(FieldTest),
}

impl Query {
    /// Parses a query. `resolve` returns the node that a bound name stands for. Returns `None` for any other text.
    pub fn parse(text: &str, names: &NodeNames, resolve: &dyn Fn(&str) -> Option<NodeId>) -> Option<Self> {
        Some(Self(match &tokenize(&names.hyphenate(text)).ok()?[..] {
            [time] if time.is("time") => QueryKind::Time,
            [count, path, op, value] if count.is("count") => {
                QueryKind::Count(field_test(&path.text, op, value, names).ok()?)
            }
            [which, path, op, value] if which.is("which") => {
                QueryKind::Which(field_test(&path.text, op, value, names).ok()?)
            }
            [field] if !field.is_quoted => match split_field(&field.text, names)? {
                (RUN, path) => QueryKind::Summary(FieldPath::parse(path, names).ok()?),
                (SETTING, key) => QueryKind::Setting(FieldPath::parse(key, names).ok()?),
                (word, path) => {
                    let named = names.node(word);
                    let node = resolve(word).or(named)?;
                    QueryKind::Field {
                        node,
                        path: FieldPath::parse(path, names).ok()?,
                        is_bound: named != Some(node),
                    }
                }
            },
            _ => return None,
        }))
    }

    pub(crate) fn check(&self, vocabulary: &Vocabulary<'_>) -> Result<(), NameError> {
        match &self.0 {
            QueryKind::Time => Ok(()),
            QueryKind::Field { node, path, is_bound } => {
                vocabulary.check_node(*node)?;
                let owners = if *is_bound { FieldOwners::NODES } else { vocabulary.owners(*node) };
                vocabulary.field_schema(path, owners).map(drop)
            }
            QueryKind::Summary(path) => vocabulary.field_schema(path, FieldOwners::RUN).map(drop),
            QueryKind::Setting(path) => vocabulary.setting(path).map(drop),
            QueryKind::Count(test) | QueryKind::Which(test) => {
                vocabulary.check_field(test, FieldOwners::SERVERS)
            }
        }
    }

    /// Returns whether the value is a time in microseconds, which the name of its field shows.
    pub fn is_time(&self) -> bool {
        match &self.0 {
            QueryKind::Time => true,
            QueryKind::Field { path, .. } | QueryKind::Summary(path) | QueryKind::Setting(path) => {
                path.keys.last().is_some_and(|key| key != "len")
                    && path.keys.iter().any(|key| key.ends_with("_us"))
            }
            QueryKind::Count(_) | QueryKind::Which(_) => false,
        }
    }

    /// Returns the node that the query reads, if it is down or has not started, and so lacks some of its state.
    pub fn stopped_node(&self, state: &SimState) -> Option<NodeId> {
        let QueryKind::Field { node: id, .. } = self.0 else { return None };
        matches!(state.world.node(id)?.status, Status::Down | Status::Absent).then_some(id)
    }

    /// Returns the value in `state`, or `None` if there is no such node or field.
    pub fn value(&self, variant: &dyn Variant, settings: &Settings, state: &SimState) -> Option<Value> {
        let field = |id: NodeId, path: &FieldPath| {
            let node = state.world.node(id)?;
            if path.keys == ["status"] {
                return Some(Value::from(status_name(node.status).unwrap_or("absent")));
            }
            let key = path.keys.first().filter(|_| node.status != Status::Absent)?;
            path.value_in(&variant.partial_state(node, key))
        };
        let matching = |test: &FieldTest| -> Vec<NodeId> {
            let is_match = |id: &NodeId| field(*id, &test.path).is_some_and(|value| test.matches(&value));
            state.world.servers().map(|node| node.id).filter(is_match).collect()
        };
        match &self.0 {
            QueryKind::Time => Some(state.world.now_us().into()),
            QueryKind::Field { node: id, path, .. } => field(*id, path),
            QueryKind::Summary(path) => path.value_in(&variant.summary(state, settings)),
            QueryKind::Setting(path) => setting_value(settings, &path.keys),
            QueryKind::Count(test) => Some(matching(test).len().into()),
            QueryKind::Which(test) => Some(matching(test).iter().map(ToString::to_string).collect()),
        }
    }
}

/// A comparison of one field of a note, message, command or reply, such as `term >= 2`.
pub struct BodyTest(FieldTest);

impl BodyTest {
    /// Parses a path, an operator and a value.
    pub fn parse(text: &str) -> Result<Self, ParsePredicateError> {
        match &tokenize(text)?[..] {
            [path, op, value] => field_test(&path.text, op, value, &NodeNames::default()).map(Self),
            _ => Err(ParsePredicateError::new(text, "body.FIELD = VALUE")),
        }
    }

    /// Returns whether the field exists and compares so.
    pub fn holds(&self, fields: &Map<String, Value>) -> bool {
        self.0.path.value_in(fields).is_some_and(|value| self.0.matches(&value))
    }
}
