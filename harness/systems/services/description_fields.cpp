#include "harness/systems/services/description_fields.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

namespace squall::harness::services {

namespace {

constexpr std::uint32_t least_status = 100;
constexpr std::uint32_t most_status = 599;

/// Characters of a header's name (RFC 9110, 5.6.2).
constexpr const char* name_characters =
    "!#$%&'*+-.^_`|~0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

std::string unknown_name_words(const std::string& name, const KnownNames& known) {
    return fmt::format(
        "there is no {{{0}}} here; there are {{{1}}}; for literal braces, write {{{0}:literal}}",
        name,
        fmt::join(known, "}, {"));
}

}  // namespace

void require_names(const TomlFields& fields,
                   const std::string& field,
                   const std::string& text,
                   const KnownNames& known) {
    if (const auto unknown = unknown_name(text, known)) {
        fields.fail(field, unknown_name_words(*unknown, known));
    }
}

void read_pattern(TomlFields& fields,
                  const std::string& field,
                  Pattern& target,
                  const Names& names) {
    std::string text;
    fields.read(field, text);
    text = fill(text, names);
    try {
        target = Pattern(text);
    } catch (const BadPattern& error) {
        fields.fail(field, fmt::format("is not a regular expression: {}", error.what()));
    }
    if (const std::string warning = dialect_warning(text); !warning.empty()) {
        fields.warn(fields.place(field), warning);
    }
}

void read_pointer(TomlFields& fields, const std::string& field, std::string& target) {
    fields.read(field, target);
    try {
        static_cast<void>(nlohmann::json::json_pointer(target));
    } catch (const nlohmann::json::exception&) {
        fields.fail(field, "is not a JSON pointer; write for example \"/kvs/0/value\"");
    }
}

void read_duration(TomlFields& fields, const std::string& field, Duration& target, double most) {
    constexpr double shortest = 0.05;
    double seconds = history::to_seconds(target);
    fields.read_time(field, seconds, shortest, most);
    target = history::from_seconds(seconds);
}

void read_status_codes(TomlFields& fields, const std::string& field, std::vector<unsigned>& codes) {
    fields.read_whole_list(field, codes, least_status, most_status, entries_max);
}

std::vector<std::string> read_command(TomlFields& fields,
                                      const std::string& field,
                                      const KnownNames& known) {
    std::vector<Placed> words;
    fields.read_list(field, words, arguments_max);
    if (words.empty()) {
        fields.fail(field, "is missing; name the program and its arguments");
    }
    std::vector<std::string> command;
    for (const Placed& word : words) {
        if (const auto unknown = unknown_name(word.text, known)) {
            fields.fail(word, unknown_name_words(*unknown, known));
        }
        command.push_back(word.text);
    }
    return command;
}

RequestText read_request(TomlFields& fields, const KnownNames& known, bool redis) {
    if (redis) {
        RequestText request;
        request.words = read_command(fields, "request", known);
        return request;
    }
    std::string line;
    fields.read("request", line);
    const std::size_t space = line.find(' ');
    if (space == std::string::npos || space == 0 || !line.substr(space + 1).starts_with('/') ||
        line.find_first_of(" \r\n", space + 1) != std::string::npos) {
        fields.fail("request", "must be a method and a path, such as \"GET /key/{key}\"");
    }
    RequestText request{line.substr(0, space), line.substr(space + 1), {}};
    fields.read("body", request.body);
    require_names(fields, "request", request.path, known);
    require_names(fields, "body", request.body, known);
    return request;
}

void read_decode(TomlFields& fields, bool& base64, const char* field) {
    std::string decode;
    fields.read(field, decode);
    if (!decode.empty() && decode != "base64") {
        fields.fail(field, "can only be \"base64\"");
    }
    base64 = decode == "base64";
}

void read_value(TomlFields& fields, Read& target) {
    read_pointer(fields, "value", target.value);
    read_decode(fields, target.base64);
    fields.read("none", target.none);
    read_status_codes(fields, "none_status", target.none_status);
}

void read_security(TomlFields& client, bool https, Description& target) {
    std::vector<Placed> words;
    client.read_list("auth", words, 2);
    for (const Placed& word : words) {
        target.auth.push_back(word.text);
    }
    if (client.has("auth") && !target.redis) {
        client.fail("auth", R"(belongs to protocol "redis"; for HTTP, use headers)");
    }
    if (https) {
        target.tls.emplace();
    }
    if (!client.has("tls")) {
        return;
    }
    if (!https) {
        client.fail("tls", R"(needs protocol = "https")");
    }
    TomlFields fields = client.table("tls");
    Tls& tls = target.tls.emplace();
    for (const auto& [field, path] : {std::pair{"ca", &tls.ca},
                                      std::pair{"certificate", &tls.certificate},
                                      std::pair{"key", &tls.key}}) {
        fields.read(field, *path);
        require_names(fields, field, *path, {"folder", "first_config"});
    }
    fields.read("server_name", tls.server_name);
    if (tls.certificate.empty() != tls.key.empty()) {
        fields.fail(tls.key.empty() ? "key" : "certificate",
                    "is missing; a client certificate needs both certificate and key");
    }
    fields.finish();
}

void read_headers(TomlFields& client, bool redis, Description& target) {
    if (redis && client.has("headers")) {
        client.fail("headers", "belong to HTTP; protocol \"redis\" has none");
    }
    std::vector<Placed> lines;
    client.read_list("headers", lines, entries_max);
    for (const Placed& line : lines) {
        const std::size_t colon = line.text.find(": ");
        if (colon == 0 || colon == std::string::npos ||
            line.text.find_first_not_of(name_characters) != colon ||
            line.text.find_first_of("\r\n") != std::string::npos) {
            client.fail(line, "must have the form \"Name: value\"");
        }
        target.headers.emplace_back(line.text.substr(0, colon), line.text.substr(colon + 2));
    }
}

}  // namespace squall::harness::services
