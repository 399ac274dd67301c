//! Challenge 2 in plain Rust: `rustc --edition 2024 -O --target wasm32-wasip1 unique_ids.rs`.
//!
//! An id is the server's name and a counter. That survives partitions, but a crash resets the counter.

use std::io;

/// Returns the JSON text of a field whose value is a number or a name. A larger program would use `serde_json`.
fn field<'a>(message: &'a str, key: &str) -> io::Result<&'a str> {
    let rest = message.split_once(&format!("\"{key}\":")).map(|(_, rest)| rest);
    let value = rest.and_then(|rest| rest.split([',', '}']).next());
    value.map(str::trim).ok_or_else(|| io::Error::other(format!("no {key} in {message}")))
}

fn main() -> io::Result<()> {
    for (count, line) in io::stdin().lines().enumerate() {
        let line = line?;
        let (client, server, msg_id) = (field(&line, "src")?, field(&line, "dest")?, field(&line, "msg_id")?);
        let fields = match field(&line, "type")? {
            r#""init""# => r#""type":"init_ok""#.to_owned(),
            _ => format!(r#""type":"generate_ok","id":[{server},{count}]"#),
        };
        println!(r#"{{"src":{server},"dest":{client},"body":{{{fields},"in_reply_to":{msg_id}}}}}"#);
    }
    Ok(())
}
