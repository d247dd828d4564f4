// What the parts of a description have in common: requests, patterns, pointers and commands, read
// strictly from their fields.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "harness/services/description.hpp"
#include "harness/services/template.hpp"
#include "harness/toml/fields.hpp"

namespace squall::harness::services {

using KnownNames = std::set<std::string, std::less<>>;

inline constexpr std::size_t arguments_max = 200;
inline constexpr std::size_t entries_max = 50;

/// Names that a template uses must exist, or the service would get the braces.
void require_names(const TomlFields& fields,
                   const std::string& field,
                   const std::string& text,
                   const KnownNames& known);

/// `names` have values where the pattern is used.
void read_pattern(TomlFields& fields,
                  const std::string& field,
                  Pattern& target,
                  const Names& names = {});

void read_pointer(TomlFields& fields, const std::string& field, std::string& target);

void read_status_codes(TomlFields& fields, const std::string& field, std::vector<unsigned>& codes);

[[nodiscard]] std::vector<std::string> read_command(TomlFields& fields,
                                                    const std::string& field,
                                                    const KnownNames& known);

/// `redis`: a list of words instead of a method, a path and a body.
[[nodiscard]] RequestText read_request(TomlFields& fields, const KnownNames& known, bool redis);

void read_decode(TomlFields& fields, bool& base64);

/// What stands for a value in an answer.
void read_value(TomlFields& fields, Read& target);

/// `headers`, a list of "Name: value".
void read_headers(TomlFields& client, bool redis, Description& target);

/// [client.enqueue] and [client.dequeue], which come together, and [client.create].
void read_queue(TomlFields& client, bool redis, Description& target);

/// [client.session], [client.renew], [client.acquire] and [client.release], which come together.
void read_locks(TomlFields& client, bool redis, Description& target);

/// [member.list], [member.add] and [member.remove]. `of_a_node`: the names that its command has.
void read_members(TomlFields member, const KnownNames& of_a_node, Description& target);

/// The optional tables of one request: write, append, increment, local_read and digest.
void read_single_requests(TomlFields& client, bool redis, Description& target);

/// [[client.definite]].
void read_definite_rules(TomlFields& client, Description& target);

/// [client.watch].
void read_watch(TomlFields& client, bool redis, Description& target);

/// [client.txn].
void read_transactions(TomlFields& client, bool redis, Description& target);

}  // namespace squall::harness::services
