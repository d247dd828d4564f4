//! Stands in for the crate protobuf-src, which would compile `protoc` from C++ for ten minutes.

/// The crate protobuf-build calls this only if it finds no usable `protoc`.
pub fn protoc() -> std::path::PathBuf {
    panic!("the library needs protoc; install protobuf-compiler and libprotobuf-dev")
}
