//! The presses in the editors of *Your case*.

use super::timer::{Size, Table, Timer};
use crate::harness::is_exhaustive;
use crate::prelude::*;

pub(super) fn longest_task_in_editors() {
    let mut table = Table::new();
    for lab in super::labs().into_iter().filter(|_| is_exhaustive()) {
        for editor in faultscope_catalogue::editors(lab.id) {
            Form::measure(&mut table, &format!("{}/{}", lab.id, editor.id), Size::Default, use_every_control);
        }
    }
    edit_largest_setups(&mut table);
    table.print();
}

/// An editor's page.
struct Form {
    timer: Timer,
}

impl Form {
    /// Opens a setup, and adds the edits to the table.
    fn measure(table: &mut Table, link: &str, size: Size, make_edits: impl FnOnce(&mut Self)) {
        let mut page = Timer::open(&format!("#setup:{link}"));
        page.wait_for("document.querySelector('.figure-picture')");
        let mut form = Self { timer: table.start(page, link, size) };
        make_edits(&mut form);
        table.finish(form.timer);
    }

    /// Makes an edit, and returns whether it was accepted.
    fn try_edit(&mut self, name: &str, text: &str) -> bool {
        let choice = self.timer.page.eval("document.querySelector('main select')?.value ?? ''");
        let is_first_menu = self.timer.page.eval("document.querySelector('main select')?.name") == name;
        let label = format!("{name} {}", if is_first_menu { text } else { choice.as_str().unwrap() });
        let script = format!("enter(document.querySelector('[name={name}]'), {})", json!(text));
        self.timer.press(&label, &script, "true");
        self.timer.page.eval("!document.querySelector('.bad:not(:empty)')") == true
    }

    fn edit(&mut self, name: &str, text: &str) {
        assert!(
            self.try_edit(name, text),
            "{name}: {}",
            self.timer.page.eval("document.querySelector('.bad:not(:empty)').textContent")
        );
    }

    fn options(&mut self, name: &str) -> Vec<String> {
        let script = format!("[...document.querySelectorAll('[name={name}] option')].map(it => it.value)");
        serde_json::from_value(self.timer.page.eval(&script)).unwrap()
    }
}

/// Retypes each text, chooses each menu's last option, taps the picture and opens each example.
fn use_every_control(form: &mut Form) {
    let fields = form
        .timer
        .page
        .eval("[...document.querySelectorAll('.setup-fields .field')].map(it => [it.name, it.value])");
    for (name, value) in serde_json::from_value::<Vec<(String, String)>>(fields).unwrap() {
        let other = form.options(&name).pop().unwrap_or_else(|| format!("{value} "));
        form.try_edit(&name, &other);
        form.edit(&name, &value);
    }
    form.timer.press("A tap", "document.querySelector('.setup-target button')?.click()", "true");
    let examples =
        form.timer.page.eval("[...document.querySelectorAll('.setup-links a')].map(it => it.hash)");
    for hash in examples.as_array().unwrap() {
        form.timer.press("An example", &format!("location.hash = {hash}"), "true");
    }
}

fn edit_largest_setups(table: &mut Table) {
    let list = |count: u32, separator: &str, item: &dyn Fn(u32) -> String| {
        Vec::from_iter((1..=count).map(item)).join(separator)
    };
    Form::measure(table, "raft", Size::Large, |form| {
        for round in 0..5_u32 {
            let log = |server: u32| format!("n{server}:{}", format!(" {}", server + round).repeat(12));
            form.edit("logs", &list(9, "\n", &log));
        }
    });
    Form::measure(table, "ring", Size::Large, |form| {
        form.edit("size", "1000");
        form.edit("keys", &list(32, " ", &|key| (31 * key).to_string()));
        for round in 0..5_u32 {
            let tokens = |server: u32| list(4, " ", &|token| (200 * token + 17 * server + round).to_string());
            form.edit("servers", &list(10, "\n", &|server| format!("S{server}: {}", tokens(server))));
        }
    });
    Form::measure(table, "commit", Size::Large, |form| {
        for variant in form.options("variant") {
            form.edit("variant", &variant);
            for name in ["votes", "crash"] {
                form.options(name).iter().rev().for_each(|option| form.edit(name, option));
            }
        }
    });
    Form::measure(table, "ring/servers", Size::Large, |form| {
        let servers = |weight: &str| list(200, "\n", &|host| format!("10.0.1.{host}:11211 {weight}"));
        form.edit("keys", &list(100, "\n", &|key| format!("user:{key}")));
        form.edit("change", "-10.0.1.1:11211");
        let backend = list(200, "\n", &|host| format!("server 10.0.1.{host}:11211 10.0.1.{host} weight 5"));
        // By default, a Cassandra node has 16 tokens.
        let tokens = list(200 * 16, "\n", &|row| {
            format!("10.0.1.{}:11211 rack1 Up Normal {}", row % 200 + 1, (i64::from(row) - 1600) << 52)
        });
        // These two take no plain list, so they come last, and refuse the previous client's.
        let configs = [("haproxy", backend), ("cassandra", tokens)];
        for client in form.options("client").into_iter().filter(|id| configs.iter().all(|it| it.0 != id)) {
            form.edit("client", &client);
            if form.timer.page.eval("!document.querySelector('[name=servers]')") == true {
                form.edit("partitions", "200");
            } else {
                // Some clients have no weights.
                form.try_edit("servers", &servers("5"));
                form.edit("servers", &servers(""));
            }
        }
        for (client, config) in configs {
            form.try_edit("client", client);
            form.edit("servers", &config);
        }
    });
}
