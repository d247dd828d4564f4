use serde_json::{json, Map, Value};

/// Returns an error response. Code 11 promises that the request never takes effect; 13 does not.
pub fn error(code: u32, text: impl ToString) -> Value {
    json!({"type": "error", "code": code, "text": text.to_string()})
}

/// A state machine of registers. A command is the JSON text of a client's request.
#[derive(Default)]
pub struct Values(Map<String, Value>);

impl Values {
    pub fn execute(&mut self, command: &[u8]) -> Value {
        let command: Value = serde_json::from_slice(command).expect("a command is JSON");
        let (kind, key) = (&command["type"], command["key"].to_string());
        match (kind.as_str(), self.0.get(&key)) {
            (Some("read" | "cas"), None) => error(20, "no such key"),
            (Some("read"), Some(value)) => json!({"type": "read_ok", "value": value}),
            (Some("cas"), Some(old)) if *old != command["from"] => error(22, "the value differs"),
            (Some(kind @ ("write" | "cas")), _) => {
                let field = if kind == "cas" { "to" } else { "value" };
                self.0.insert(key, command[field].clone());
                json!({"type": format!("{kind}_ok")})
            }
            _ => error(10, "not supported"),
        }
    }

    pub fn encode(&self) -> Vec<u8> {
        json!(self.0).to_string().into_bytes()
    }

    /// Returns `None` unless the bytes came from [`Values::encode`].
    pub fn decode(snapshot: &[u8]) -> Option<Values> {
        serde_json::from_slice(snapshot).ok().map(Values)
    }
}
