//! Queries: the parts of a predicate that have a value, such as `n1.term`.

use faultscope_core::NodeId;
use faultscope_lab::Variant;
use faultscope_lab::schema::Settings;
use faultscope_sim::{SimState, Status};
use serde_json::Value;

use super::{
    FieldTest, RUN, SETTING, field_test, parse_path, setting_value, status_name, tokenize, value_at,
};

/// A value of a run's state: `time`, `n1.log.len`, `run.missing_keys`, `setting.servers` or `count role = leader`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Query(QueryKind);

#[derive(Clone, Debug, PartialEq, Eq)]
enum QueryKind {
    Time,
    Field(NodeId, Vec<String>),
    Summary(Vec<String>),
    Setting(Vec<String>),
    Count(FieldTest),
}

impl Query {
    /// Parses a query. `resolve` returns the node that a name stands for. Returns `None` for any other text.
    pub(crate) fn parse(text: &str, resolve: &dyn Fn(&str) -> Option<NodeId>) -> Option<Self> {
        Some(Self(match &tokenize(text).ok()?[..] {
            [time] if time.is("time") => QueryKind::Time,
            [count, path, op, value] if count.is("count") => {
                QueryKind::Count(field_test(&path.text, op, value).ok()?)
            }
            [field] if !field.is_quoted => match field.text.split_once('.')? {
                (RUN, path) => QueryKind::Summary(parse_path(path).ok()?),
                (SETTING, key) => QueryKind::Setting(parse_path(key).ok()?),
                (node, path) => QueryKind::Field(resolve(node)?, parse_path(path).ok()?),
            },
            _ => return None,
        }))
    }

    /// Returns whether the value is a time in microseconds, which the name of its field shows.
    pub(crate) fn is_time(&self) -> bool {
        match &self.0 {
            QueryKind::Time => true,
            QueryKind::Field(_, path) | QueryKind::Summary(path) | QueryKind::Setting(path) => {
                path.last().is_some_and(|key| key != "len") && path.iter().any(|key| key.ends_with("_us"))
            }
            QueryKind::Count(_) => false,
        }
    }

    /// Returns the node that the query reads, if it is down or has not started, and so lacks some of its state.
    pub(crate) fn stopped_node(&self, state: &SimState) -> Option<NodeId> {
        let QueryKind::Field(id, _) = self.0 else { return None };
        matches!(state.world.node(id)?.status, Status::Down | Status::Absent).then_some(id)
    }

    /// Returns the value in `state`, or `None` if there is no such node or field.
    pub(crate) fn value(
        &self,
        variant: &dyn Variant,
        settings: &Settings,
        state: &SimState,
    ) -> Option<Value> {
        let field = |id: NodeId, path: &[String]| {
            let node = state.world.node(id)?;
            if path == ["status"] {
                return Some(Value::from(status_name(node.status).unwrap_or("absent")));
            }
            let key = path.first().filter(|_| node.status != Status::Absent)?;
            value_at(&variant.partial_state(node, key), path)
        };
        match &self.0 {
            QueryKind::Time => Some(state.world.now_us().into()),
            QueryKind::Field(id, path) => field(*id, path),
            QueryKind::Summary(path) => value_at(&variant.summary(state, settings), path),
            QueryKind::Setting(path) => setting_value(settings, path),
            QueryKind::Count(test) => {
                let values = state.world.servers().filter_map(|node| field(node.id, &test.path));
                Some(values.filter(|value| test.matches(value)).count().into())
            }
        }
    }
}
