//! The node's flat directory. Reads see every earlier write, as on a real disk.
//!
//! Changes are durable only after [`sync`](crate::sync), and names after
//! [`sync_directory`](crate::sync_directory). A failed operation cuts the node's power, so none
//! returns an error. Reads do not see changes that bypass this module with [`effect`].

use std::cell::RefCell;
use std::collections::BTreeMap;

use crate::{base64, effect, json, life::formatted};

type Files = BTreeMap<String, Vec<u8>>;

thread_local!(static FILES: RefCell<Files> = RefCell::default());

/// A destructor of a killed node may write after the files are gone.
fn change(action: impl FnOnce(&mut Files)) {
    let _ = FILES.try_with(|files| action(&mut files.borrow_mut()));
}

pub(crate) fn begin(recovered: &Files) {
    change(|files| files.clone_from(recovered));
}

/// Returns the names of all files, in order.
pub fn list() -> Vec<String> {
    FILES.with(|files| files.borrow().keys().cloned().collect())
}

/// Returns `None` if the file does not exist.
pub fn read(file: &str) -> Option<Vec<u8>> {
    read_at(file, 0, usize::MAX)
}

/// Returns fewer bytes at the end of the file.
pub fn read_at(file: &str, offset: usize, size: usize) -> Option<Vec<u8>> {
    FILES.with(|files| {
        let files = files.borrow();
        let rest = files.get(file)?.get(offset..).unwrap_or_default();
        Some(rest[..size.min(rest.len())].to_vec())
    })
}

/// Appends to the file, and creates it if necessary.
pub fn write(file: &str, data: &[u8]) {
    let (name, text) = (serde_json::to_string(file).unwrap(), base64::encode(data));
    formatted(format_args!(
        r#"{{"base64":"{text}","file":{name},"type":"write"}}"#
    ));
    change(|files| files.entry(file.into()).or_default().extend(data));
}

/// Overwrites or extends the file, and creates it if necessary.
pub fn write_at(file: &str, offset: usize, data: &[u8]) {
    let fields = json!({"file": file, "base64": base64::encode(data), "offset": offset});
    effect("write", fields);
    change(|files| {
        let (content, end) = (files.entry(file.into()).or_default(), offset + data.len());
        content.resize(content.len().max(end), 0);
        content[offset..end].copy_from_slice(data);
    });
}

/// Shortens the file, which must exist.
pub fn truncate(file: &str, size: usize) {
    effect("truncate", json!({"file": file, "size": size}));
    change(|files| files.entry(file.into()).or_default().truncate(size));
}

/// The file must exist. It replaces any file named `to`.
pub fn rename(file: &str, to: &str) {
    effect("rename", json!({"file": file, "to": to}));
    change(|files| {
        let content = files.remove(file).unwrap_or_default();
        files.insert(to.into(), content);
    });
}

pub fn remove(file: &str) {
    effect("remove", json!({ "file": file }));
    change(|files| drop(files.remove(file)));
}
