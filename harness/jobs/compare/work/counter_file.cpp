#include "harness/jobs/compare/work/counter_file.hpp"

#include <filesystem>
#include <fstream>
#include <system_error>
#include <utility>
#include <vector>

#include "harness/support/failure.hpp"

namespace squall::harness::compare::work {

CounterFile::CounterFile(std::shared_ptr<const compare::ProbeMap> map)
    : map_(std::move(map)), path_(std::filesystem::absolute(directory_.path()) / "counters") {
    std::ofstream(path_).close();
    std::error_code error;
    std::filesystem::resize_file(path_, compare::probes_max * sizeof(std::uint64_t), error);
    if (error) {
        throw Failure("cannot write " + path_ + ": " + error.message());
    }
}

compare::RunCoverage CounterFile::take() {
    std::vector<std::uint64_t> counts(map_->probes.size());
    const std::string zeros(counts.size() * sizeof(std::uint64_t), '\0');
    const auto size = static_cast<std::streamsize>(zeros.size());
    std::fstream file(path_, std::ios::binary | std::ios::in | std::ios::out);
    file.read(reinterpret_cast<char*>(counts.data()), size);
    if (!file.seekp(0).write(zeros.data(), size).flush()) {
        throw Failure("cannot read the counters in " + path_);
    }
    return map_->of_run(std::move(counts));
}

}  // namespace squall::harness::compare::work
