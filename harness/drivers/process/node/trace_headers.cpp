#include "harness/drivers/process/node/trace_headers.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <fstream>
#include <string>
#include <string_view>

#include <fmt/core.h>

#include "harness/support/failure.hpp"
#include "harness/support/os/files.hpp"

namespace squall::harness::process {

std::optional<history::NodeId> traced_number(const std::filesystem::path& file) {
    constexpr std::size_t header_bytes_max = 1000;
    constexpr std::string_view field = R"("node")";
    std::string line = os::part_of(file, 0, header_bytes_max);
    line.resize(line.find('\n') == std::string::npos ? 0 : line.find('\n'));
    const std::size_t key = line.find(field);
    const std::size_t value =
        line.find_first_not_of(" \t:", std::min(key, line.size()) + field.size());
    history::NodeId number = 0;
    if (value == std::string::npos ||
        std::from_chars(&line[value], line.data() + line.size(), number).ec != std::errc{}) {
        return std::nullopt;
    }
    return number;
}

std::string replacement_trace(history::NodeId number,
                              std::uint64_t incarnation,
                              std::chrono::nanoseconds now) {
    return fmt::format(R"({{"squall_trace":1,"node":{0},"inc":{1}}})"
                       "\n"
                       R"({{"seq":0,"t":{2},"node":{0},"inc":{1},"type":"init","term":0,"vote":0,)"
                       R"("snapshot_term":0,"snapshot_index":0,"last_term":0,"last_index":0,)"
                       R"("hash":"0000000000000000","replaced":true}})"
                       "\n",
                       number,
                       incarnation,
                       now.count());
}

void trace_replacement(const std::filesystem::path& directory) {
    std::filesystem::path file;
    std::uint64_t incarnation = 0;
    std::optional<history::NodeId> number;
    do {
        file = directory / fmt::format("trace-{}.jsonl", ++incarnation);
        const std::optional<history::NodeId> own = traced_number(file);
        number = own ? own : number;
    } while (std::filesystem::exists(file));
    if (!number) {
        return;
    }
    const std::chrono::nanoseconds now = std::chrono::steady_clock::now().time_since_epoch();
    std::ofstream out(file);
    out << replacement_trace(*number, incarnation, now);
    if (!out.flush()) {
        throw Failure("cannot write " + file.string());
    }
}

}  // namespace squall::harness::process
