#include "harness/jobs/check/history_mapping.hpp"

#include "harness/jobs/experiment/read_files.hpp"
#include "harness/support/toml/fields.hpp"
#include "history/formats/go_structs.hpp"

namespace squall::harness::check {
namespace {

constexpr std::size_t mapping_bytes_max = std::size_t{64} << 10U;
constexpr std::size_t ignored_names_max = 200;

void read_roles(TomlFields table,
                const std::string& side,
                history::formats::FieldMapping& mapping) {
    for (const std::string& role : history::formats::field_roles()) {
        if (role.starts_with(side + ".") && table.has(role.substr(side.size() + 1))) {
            table.read(role.substr(side.size() + 1), mapping.fields[role]);
        }
    }
    table.finish();
}

}  // namespace

history::formats::FieldMapping read_history_mapping(const std::string& file) {
    const TomlNode document = parse_toml(experiment::read_document(file, mapping_bytes_max), file);
    TomlFields root(document, file, "");
    read_format_version(root, "squall_history_mapping", 1);
    history::formats::FieldMapping mapping;
    std::vector<Placed> ignored;
    root.read_list("ignore", ignored, ignored_names_max);
    for (const Placed& name : ignored) {
        mapping.ignored.push_back(name.text);
    }
    for (const char* side : {"input", "output"}) {
        if (root.has(side)) {
            read_roles(root.table(side), side, mapping);
        }
    }
    if (const TomlNode* names = root.find("ops")) {
        TomlFields ops = root.table("ops");
        for (const TomlMember& member : names->members) {
            std::string name;
            ops.read(member.key, name);
            mapping.functions[member.key] = history::formats::function_named(name);
            if (mapping.functions[member.key].empty()) {
                ops.fail(member.key, "must be get, put, append, cas, delete or range");
            }
        }
    }
    root.finish();
    return mapping;
}

}  // namespace squall::harness::check
