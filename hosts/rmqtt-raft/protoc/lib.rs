//! Stands in for the crate protobuf-src, which would compile `protoc` from C++ for ten minutes.

pub fn protoc() -> std::path::PathBuf {
    "protoc".into()
}
