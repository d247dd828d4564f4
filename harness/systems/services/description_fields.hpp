// What the parts of a description have in common: requests, patterns, pointers and commands, read
// strictly from their fields.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "harness/support/toml/fields.hpp"
#include "harness/systems/services/description.hpp"
#include "harness/systems/services/template.hpp"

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

/// Accepts from 0.05 to `most` seconds.
void read_duration(TomlFields& fields, const std::string& field, Duration& target, double most);

void read_status_codes(TomlFields& fields, const std::string& field, std::vector<unsigned>& codes);

[[nodiscard]] std::vector<std::string> read_command(TomlFields& fields,
                                                    const std::string& field,
                                                    const KnownNames& known);

/// `redis`: a list of words instead of a method, a path and a body.
[[nodiscard]] RequestText read_request(TomlFields& fields, const KnownNames& known, bool redis);

/// Returns a step with one of `request`, `command` and `op`. `name` is its place in the definition.
/// A plain request stays unnamed unless `always_named`. `service` has its protocol and ports.
[[nodiscard]] RequestText read_hook(TomlFields& fields,
                                    const KnownNames& known,
                                    const Description& service,
                                    const Hook& defaults,
                                    bool always_named = false);

void read_decode(TomlFields& fields, bool& base64, const char* field = "decode");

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

/// Returns the placeholders that describe one node. `service` has its ports.
[[nodiscard]] KnownNames names_of_one_node(const Description& service);

/// Returns those, the lists, and the placeholders about the cluster.
[[nodiscard]] KnownNames names_of_a_node(const Description& service);

/// The fields of [node] besides its command line: files, prepare and stop.
void read_node_hooks(TomlFields& node, Description& target);

/// [transfer], [fault.NAME], [checker] and [upgrade].
void read_cluster_hooks(TomlFields& root, Description& target);

/// [client.tls], and `auth`.
void read_security(TomlFields& client, bool https, Description& target);

/// [client.local_read] and [client.digest].
void read_replica_requests(TomlFields& client, Description& target);

/// The optional tables of one request: write, append and increment.
void read_single_requests(TomlFields& client, bool redis, Description& target);

/// [[client.definite]].
void read_definite_rules(TomlFields& client, Description& target);

/// [client.watch].
void read_watch(TomlFields& client, bool redis, Description& target);

/// [client.delete] and [client.range].
void read_delete_and_range(TomlFields& client, bool redis, Description& target);

/// [[setup]] and [node.after_start].
void read_setup(TomlFields& root, Description& target);

/// Returns the placeholders that [[setup]] captures, with the values in `captured` so far.
[[nodiscard]] Names capture_values(const TomlNode& document,
                                   const std::string& file,
                                   const Names& captured);

/// [client.txn].
void read_transactions(TomlFields& client, bool redis, Description& target);

}  // namespace squall::harness::services
