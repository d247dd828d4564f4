use serde_json::Map;

use crate::{hash, json, Value};

/// Returns an error response. Code 11 promises that the request never takes effect; 13 does not.
pub fn error(code: u32, text: &str) -> Value {
    json!({"type": "error", "code": code, "text": text})
}

/// The state machine of [`Store::WORKLOADS`]. A command is the body of a client's request.
#[derive(Clone, Debug, Default)]
pub struct Store {
    values: Map<String, Value>,
    /// The hash of all applied commands, for traces.
    pub hash: u64,
}

impl Store {
    pub const WORKLOADS: [&'static str; 6] = [
        "lin-kv",
        "register",
        "lin-kv-create",
        "set",
        "append",
        "counter",
    ];

    /// Responds to a `read` that bypasses the log.
    pub fn read(&self, request: &Value) -> Value {
        match self.values.get(&request["key"].to_string()) {
            Some(value) => json!({"type": "read_ok", "value": value}),
            None => error(20, "no such key"),
        }
    }

    /// Executes a committed command and returns its response. Others, such as null for a no-op,
    /// change only the hash.
    pub fn apply(&mut self, command: &Value) -> Value {
        self.hash = hash(self.hash, command.to_string().as_bytes());
        let kind = command["type"].as_str().unwrap_or_default();
        let key = command["key"].to_string();
        let value = match (kind, self.values.get(&key)) {
            ("read", _) => return self.read(command),
            ("write", _) => command["value"].clone(),
            ("cas", None) if command["create_if_not_exists"] != true => {
                return error(20, "no such key")
            }
            ("cas", Some(old)) if *old != command["from"] => return error(22, "the value differs"),
            ("cas", _) => command["to"].clone(),
            ("add" | "append", old) => extended(old.unwrap_or(&Value::Null), command),
            _ => return error(10, "not supported"),
        };
        self.values.insert(key, value);
        json!({ "type": format!("{kind}_ok") })
    }

    /// Returns a snapshot, which includes the hash.
    pub fn encode(&self) -> Vec<u8> {
        json!([self.hash, self.values]).to_string().into_bytes()
    }

    /// Returns `None` unless the bytes came from [`Store::encode`].
    pub fn decode(snapshot: &[u8]) -> Option<Store> {
        let parts: Value = std::str::from_utf8(snapshot).ok()?.parse().ok()?;
        Some(Store {
            hash: parts[0].as_u64()?,
            values: parts[1].as_object()?.clone(),
        })
    }
}

/// Returns a counter, set or list after an `add` or `append`.
fn extended(old: &Value, command: &Value) -> Value {
    if let Some(delta) = command["delta"].as_i64() {
        return json!(old.as_i64().unwrap_or(0) + delta);
    }
    let mut elements = old.as_array().cloned().unwrap_or_default();
    if command["type"] == "append" || !elements.contains(&command["element"]) {
        elements.push(command["element"].clone());
    }
    Value::Array(elements)
}
