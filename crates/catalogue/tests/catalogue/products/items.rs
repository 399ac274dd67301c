//! Lists a lab's presets, settings, variants, algorithms and lessons, and finds the products that they name.

use faultscope_conformance::prelude::*;
use faultscope_conformance::testing::products;
use faultscope_lab::i18n::LocalizedText;
use faultscope_lab::schema::Setting;
use faultscope_lab::units::format_time;
use faultscope_protocol::ring::placement::Algorithm;

/// The products to look for, including some that no lab names yet. Words after a `/` are other names of the same
/// product. Case matters, because some names are also ordinary words.
const PRODUCTS: &str = "ActiveMQ Akka Alertmanager Automerge Caddy Cassandra Celery Ceph Chubby Cloudflare \
    CockroachDB Consul Corosync Curator Dapper Django dogpile.cache Dynamo DynamoDB Elasticsearch Envoy etcd Eureka \
    Finagle Flink Galera GFS GitHub Google gRPC Hadoop HAProxy HDFS Hystrix Istio Kafka kazoo keepalived/Keepalived \
    Kubernetes libketama/Ketama librdkafka Linkerd Linux Loro Maelstrom MariaDB memberlist memcached/Memcached \
    mongo-leader MongoDB Mosquitto MySQL Nagios NATS/JetStream nginx/NGINX nutcracker/twemproxy openraft Oracle \
    Pacemaker Patroni Pinpoint PostgreSQL/Postgres/postgres_fdw Prometheus Pulsar RabbitMQ raft-rs \
    Redis/Redlock/Sentinel/SETNX/SETEX/PX Riak ScyllaDB Seata serf/Serf Spanner Spark/PySpark SQLAlchemy Temporal \
    TiKV Traefik Twitter Valkey XA Yjs ZooKeeper";

/// Something in a lab that an entry can describe.
pub(super) struct Item {
    /// The kind and name, such as `lesson semi-sync`.
    pub(super) id: String,
    /// What the generated page adds to the id: a title, a default or a variant.
    pub(super) caption: String,
    pub(super) products: BTreeSet<&'static str>,
    /// Whether the item refers to a product even if it names none of [`PRODUCTS`].
    pub(super) needs_entry: bool,
}

impl Item {
    pub(super) fn new(id: String, caption: String, text: &str) -> Self {
        Self { id, caption, products: products_in(text), needs_entry: false }
    }
}

/// Returns the products that a text names, each by its first name in [`PRODUCTS`].
pub(super) fn products_in(text: &str) -> BTreeSet<&'static str> {
    let is_boundary = |ch: Option<char>| ch.is_none_or(|ch| !ch.is_ascii_alphanumeric());
    let is_named = |name: &str| {
        text.match_indices(name).any(|(start, _)| {
            is_boundary(text[..start].chars().next_back())
                && is_boundary(text[start + name.len()..].chars().next())
        })
    };
    let named = PRODUCTS.split_whitespace().filter(|names| names.split('/').any(is_named));
    named.filter_map(|names| names.split('/').next()).collect()
}

/// Returns all items of a lab, whether or not they name a product, in the order of the generated page.
pub(super) fn of(lab: &Lab) -> Vec<Item> {
    let mut items = Vec::new();
    for preset in products(lab) {
        let variant = preset.run.split(';').next().unwrap_or_default();
        let item = Item::new(format!("preset {}", preset.name), format!("Runs `{variant}`"), preset.name);
        items.push(Item { needs_entry: true, ..item });
    }
    items.extend(settings(lab));
    for variant in lab.variants {
        let info = variant.info();
        let title = info.title.get(Lang::En).to_owned();
        items.push(Item::new(format!("variant {}", info.id), title, &variant_text(*variant)));
    }
    if lab.tools.iter().any(|tool| tool.name == "ring") {
        // An algorithm has no text of its own, but is described by the variant of the same name.
        for name in Algorithm::ALL.map(Algorithm::name) {
            let text = lab.variant(name).map(variant_text).unwrap_or_default();
            items.push(Item::new(format!("algorithm {name}"), format!("`ring --algo {name}`"), &text));
        }
    }
    for tool in lab.tools {
        let text = all_languages([tool.about]) + &tool.help();
        items.push(Item::new(format!("tool {}", tool.name), "Command-line tool".to_owned(), &text));
    }
    for lesson in lab.lessons {
        let claims = lab.claims.iter().filter(|claim| claim.shown_by == lesson.id);
        let text =
            claims.flat_map(|claim| [claim.source, claim.statement.get(Lang::En)]).chain([lesson.text]);
        let title = lesson.title.get(Lang::En).to_owned();
        items.push(Item::new(format!("lesson {}", lesson.id), title, &Vec::from_iter(text).join("\n")));
    }
    items.push(Item::new("omitted".to_owned(), "Not modelled".to_owned(), ""));
    items
}

fn all_languages(texts: impl IntoIterator<Item = LocalizedText>) -> String {
    texts
        .into_iter()
        .flat_map(|text| Lang::ALL.map(|lang| text.get(lang)))
        .flat_map(|text| [text, "\n"])
        .collect()
}

fn variant_text(variant: &dyn Variant) -> String {
    let info = variant.info();
    let flaw = match info.correctness {
        Correctness::Correct => None,
        Correctness::Naive { flaw, .. } => Some(flaw),
    };
    let code: Vec<&str> = info.code.iter().map(|line| line.text).collect();
    all_languages([info.title, info.description].into_iter().chain(flaw)) + &code.join("\n")
}

fn setting_text(setting: &Setting) -> String {
    let options = if let SettingKind::Choice { options } = setting.kind { options } else { &[] };
    all_languages([setting.title, setting.help].into_iter().chain(options.iter().map(|option| option.1)))
}

/// Returns whether a setting's title ends with a product's configuration key, as in `Acknowledgements (acks)`.
fn has_configuration_key(setting: &Setting) -> bool {
    let key = setting.title.get(Lang::En).strip_suffix(')').and_then(|title| title.rsplit_once('('));
    key.is_some_and(|(_, key)| key == setting.key || (key.contains(['.', '_', '-']) && !key.contains(' ')))
}

fn format_default(setting: &Setting) -> String {
    let default = setting.default_value().to_string();
    if !setting.key.ends_with("_us") {
        return default;
    }
    let times: Vec<String> =
        default.split('-').map(|us| us.parse().map_or_else(|_| us.to_owned(), format_time)).collect();
    times.join(" to ").replace(".0 ", " ")
}

/// Returns one item for each key. Variants may describe a key differently, and give it different defaults.
fn settings(lab: &Lab) -> Vec<Item> {
    let mut by_key: BTreeMap<&str, Vec<Setting>> = BTreeMap::new();
    for setting in lab.variants.iter().flat_map(|variant| variant.settings()) {
        by_key.entry(setting.key).or_default().push(setting);
    }
    let item = |(key, settings): (&str, Vec<Setting>)| {
        let texts: BTreeSet<String> = settings.iter().map(setting_text).collect();
        let defaults: BTreeSet<String> = settings.iter().map(format_default).collect();
        let caption = format!("Default here: {}", Vec::from_iter(defaults).join(" or "));
        let item = Item::new(format!("setting {key}"), caption, &String::from_iter(texts));
        Item { needs_entry: settings.iter().any(has_configuration_key), ..item }
    };
    by_key.into_iter().map(item).collect()
}
