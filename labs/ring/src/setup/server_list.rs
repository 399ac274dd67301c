//! The editor for a real server list: where a client puts keys, and what a change would move.
//!
//! The user chooses a client such as twemproxy, and types its servers, some keys and a change such as `-10.0.1.3:11211`.
//! That text is a [`Form`]. A valid form gives a [`Solution`], which is drawn as a [`Chart`]. While the form has a
//! mistake, the last solution stays on the screen.

mod form;
mod picture;
mod solution;

use std::rc::Rc;

use faultscope_lab::i18n::Lang;
use faultscope_practice::setup::{Drawing, Edit, Editor, Field, Panel, Setup, SetupResult};
use faultscope_practice::text::Localize;
use faultscope_practice::{Text, text};
use faultscope_sim::RunSpec;

use self::form::Form;
use self::picture::{Chart, percent};
use self::solution::Solution;
use super::clients::CLIENTS;
use super::strings;

pub(super) const EDITOR: Editor = Editor {
    id: "servers",
    title: strings::LIST_TITLE,
    examples: &[],
    open: |_, _| {
        let form = Form::example();
        let solution = Rc::new(Solution::new(&form, None).map_err(|(_, reason)| reason)?);
        Ok(Box::new(ServerList { form, solution, mistake: None }))
    },
};

// The keys of the form's fields.
const CLIENT: &str = "client";
const SERVERS: &str = "servers";
const POOL: &str = "pool";
const CHANGE: &str = "change";
const PARTITIONS: &str = "partitions";
const LATER_PARTITIONS: &str = "later-partitions";
const KEYS: &str = "keys";

/// The key of a field, and what is wrong with it.
type Mistake = (&'static str, Text);

/// Joins two sentences. Chinese has no space between them.
fn join(first: Text, second: Text) -> Text {
    Text { en: first.en + " " + &second.en, zh: first.zh + &second.zh }
}

/// What the user has typed, with the solution of the last form that was valid.
struct ServerList {
    form: Form,
    solution: Rc<Solution>,
    mistake: Option<Mistake>,
}

impl ServerList {
    /// Returns the fields for the number of partitions before and after the change.
    fn partition_fields(&self) -> [Field; 2] {
        [
            Field::line(
                PARTITIONS,
                text!(strings::LIST_PARTITIONS),
                self.form.partitions.clone(),
                strings::LIST_COUNT_HELP,
                text!(strings::READ_PARTITIONS, count = self.solution.before.list.servers.len()),
            ),
            Field::line(
                LATER_PARTITIONS,
                text!(strings::LIST_LATER_PARTITIONS),
                self.form.later_partitions.clone(),
                strings::LIST_COUNT_HELP,
                text!(strings::READ_LATER_PARTITIONS, count = self.solution.after.list.servers.len()),
            ),
        ]
    }

    /// Returns the fields for the list of servers and for the change to it.
    fn server_fields(&self) -> [Field; 2] {
        [
            Field::lines(
                SERVERS,
                text!(strings::LIST_SERVERS),
                self.form.servers.clone(),
                strings::LIST_SERVERS_HELP,
                self.solution.describe_servers(),
            ),
            Field::line(
                CHANGE,
                text!(strings::LIST_CHANGE),
                self.form.change.clone(),
                strings::LIST_CHANGE_HELP,
                self.solution.describe_change(),
            ),
        ]
    }
}

impl Setup for ServerList {
    fn spec(&self) -> Option<RunSpec> {
        None
    }

    fn linked_text(&self, text: &str) -> String {
        super::clients::excerpt(text)
    }

    fn panel(&self) -> Panel {
        let form = &self.form;
        let clients = CLIENTS.iter().map(|client| (client.id.to_owned(), client.title.to_text())).collect();
        let client = Field::menu(CLIENT, text!(strings::LIST_CLIENT), form.client.id.to_owned(), clients);
        let keys = Field::lines(
            KEYS,
            text!(strings::LIST_KEYS),
            form.keys.clone(),
            strings::LIST_KEYS_HELP,
            self.solution.describe_keys(),
        );
        let [list, change] =
            if form.has_partitions() { self.partition_fields() } else { self.server_fields() };
        let hint = if form.has_partitions() { strings::LIST_PARTITIONS_HINT } else { strings::LIST_HINT };
        let mut fields = vec![client, list, keys, change];
        if let Some(pool) = &form.pool {
            let pools = form.pools.iter().map(|name| (name.clone(), name.to_text())).collect();
            fields.insert(2, Field::menu(POOL, text!(strings::LIST_POOL), pool.clone(), pools));
        }
        Panel { answer: self.solution.answer(), play: None, fields, hint: hint.to_text() }
    }

    fn remarks(&self) -> Vec<Text> {
        let Solution { form, before, after, .. } = &*self.solution;
        let mut remarks = before.list.notes.clone();
        // A key such as `"user:1"` was probably pasted with its quotes. They are hashed too, because a real key may
        // have them, and a remark says so.
        let is_mark = |ch: char| "\"'`[(<,".contains(ch) || !ch.is_ascii() && !ch.is_alphanumeric();
        if form.keys.contains(is_mark) {
            remarks.push(text!(strings::LIST_LITERAL_KEYS));
        }
        if before.ignores_weights() || after.ignores_weights() {
            remarks.push(text!(strings::LIST_IGNORES_WEIGHTS));
        }
        remarks
    }

    fn assumptions(&self) -> Option<Text> {
        let general = text!(strings::LIST_ASSUMPTIONS);
        Some(match self.solution.before.describe_servers() {
            Some(hashed) => join(general, hashed),
            None => general,
        })
    }

    fn mistake(&self) -> Option<Mistake> {
        self.mistake.clone()
    }

    fn draw(&self, lang: Lang, width: f64) -> Drawing {
        let rows = self.solution.rows();
        let largest = rows.iter().filter_map(|row| row.before).fold(0.0, f64::max);
        let (headline, caption) = match self.solution.moved_share {
            Some(share) if share >= 0.1 => (format!("≈ {:.0}%", 100.0 * share), strings::LIST_WOULD_MOVE),
            Some(share) => (format!("≈ {}", percent(share)), strings::LIST_WOULD_MOVE),
            None => (percent(largest), strings::LIST_LARGEST),
        };
        Chart { headline, caption, rows }.draw(lang, width)
    }

    fn edit(&self, edit: &Edit) -> SetupResult {
        let mut form = self.form.clone();
        let text = edit.text.clone();
        let unknown = || text!(strings::LIST_UNKNOWN_OPTION);
        match edit.key {
            CLIENT => form.client = CLIENTS.iter().find(|client| client.id == text).ok_or_else(unknown)?,
            POOL if !form.pools.is_empty() && !form.pools.contains(&text) => return Err(unknown()),
            SERVERS => form.servers = text,
            POOL => form.pool = Some(text),
            CHANGE => form.change = text,
            PARTITIONS => form.partitions = text,
            LATER_PARTITIONS => form.later_partitions = text,
            KEYS => form.keys = text,
            _ => {}
        }
        if edit.key == CLIENT {
            form.is_client_chosen = true;
        }
        if [CLIENT, SERVERS, POOL].contains(&edit.key) {
            form.follow_list();
        }
        // A change such as `-a:11211` may not fit a newly pasted list. It is dropped, so that the list is accepted.
        if [SERVERS, POOL].contains(&edit.key)
            && form.list().is_ok_and(|list| form.later_list(&list).is_err())
        {
            form.change.clear();
        }
        let (solution, mistake) = match Solution::new(&form, Some(&self.solution)) {
            Ok(solution) => (Rc::new(solution), None),
            Err((CHANGE, reason)) if edit.key == CHANGE => return Err(reason),
            Err(mistake) => (Rc::clone(&self.solution), Some(mistake)),
        };
        Ok(Box::new(Self { form, solution, mistake }))
    }
}
