// Changes of membership in a description.
#include "harness/systems/services/description_fields.hpp"

namespace squall::harness::services {

void read_members(TomlFields member, const KnownNames& of_a_node, Description& target) {
    for (const char* part : {"list", "remove"}) {
        if (!member.has(part)) {
            member.fail(part,
                        "is missing; changes of membership need [member.list] and [member.remove]");
        }
    }
    // A member that is paused or cut off may respond late, so the next one is asked soon.
    const auto read_step = [&target](
                               TomlFields& fields, const KnownNames& known, const char* name) {
        return read_hook(fields, known, target, {.name = name, .timeout = std::chrono::seconds(1)});
    };
    Members& members = target.members.emplace();
    TomlFields list = member.table("list");
    members.list = read_step(list, of_a_node, "member.list");
    read_pointer(list, "members", members.members);
    list.read("is", members.is);
    if (members.is.empty()) {
        list.fail("is",
                  "is missing; write what the entry of a node contains, such as "
                  "\"http://{host}:{peer_port}\"");
    }
    require_names(list, "is", members.is, names_of_one_node(target));
    list.read("id", members.id);
    if (members.id.empty()) {
        list.fail("id",
                  "is missing; give the location of the member's id in an entry, such as \"/ID\"");
    }
    if (members.id.find('(') != std::string::npos && !members.id.starts_with('/')) {
        read_pattern(list, "id", members.id_pattern.emplace());
        read_pattern(list, "joined", members.joined_pattern);
    } else {
        read_pointer(list, "id", members.id);
        read_pointer(list, "joined", members.joined);
    }
    list.read("check_roles", members.check_roles);
    list.finish();

    KnownNames known = of_a_node;
    for (const std::string& name : names_of_one_node(target)) {
        known.insert("via_" + name);
    }
    if (member.has("add")) {
        TomlFields add = member.table("add");
        if (add.has("start")) {
            members.start = read_command(add, "start", of_a_node);
        }
        if (add.has("request") || add.has("command") || add.has("op")) {
            members.add = read_step(add, known, "member.add");
        }
        add.finish();
    }
    TomlFields remove = member.table("remove");
    known.insert("id");
    members.remove = read_step(remove, known, "member.remove");
    remove.finish();
    member.finish();
}

}  // namespace squall::harness::services
