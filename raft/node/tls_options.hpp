// The TLS flags that raft-node and `raft-node admin` share.
#pragma once

#include <array>
#include <optional>
#include <string>

#include <CLI/CLI.hpp>

#include "raft/net/tls_files.hpp"

namespace squall::raft::node {

/// Adds --tls-ca, --tls-cert and --tls-key, which need each other. `files` must outlive `app`, and
/// is set even by empty paths, so that an unset shell variable cannot turn TLS off.
inline void add_tls_options(CLI::App& app,
                            std::optional<net::TlsFiles>& files,
                            const char* ca_help) {
    const auto add = [&](const char* flag, std::string net::TlsFiles::*field, const char* help) {
        const auto set = [&files, field](const std::string& path) {
            (files ? *files : files.emplace()).*field = path;
        };
        return app.add_option_function<std::string>(flag, set, help)->type_name("FILE");
    };
    const std::array options{
        add("--tls-ca", &net::TlsFiles::ca, ca_help),
        add("--tls-cert", &net::TlsFiles::certificate, "This program's certificate (PEM)"),
        add("--tls-key", &net::TlsFiles::key, "Its private key (PEM, without a password)")};
    for (std::size_t i = 0; i < options.size(); ++i) {
        options[i]->needs(options[(i + 1) % options.size()]);
    }
}

}  // namespace squall::raft::node
