#include "harness/jobs/campaign/attempts_log.hpp"

#include <algorithm>
#include <sstream>

#include <fmt/format.h>

#include "harness/support/failure.hpp"
#include "history/random.hpp"

namespace squall::harness::campaign {
namespace {

constexpr const char* format = "squall_attempts 1 ";

/// Why the first line of a log is not the one that is wanted.
std::string difference(const std::string& line,
                       const std::string& subject,
                       const experiment::Fingerprint& fingerprint) {
    const std::size_t end = std::min(line.find(" {"), line.size());
    const std::string why = fingerprint.change_since(line.substr(end));
    const bool same = line.substr(0, end) == format + subject;
    return same || !why.empty() ? why : "they belong to another failure";
}

std::uint64_t hash_of(const Plan& plan) {
    return history::stream_hash(to_json(plan));
}

}  // namespace

AttemptsLog::AttemptsLog(const std::string& path,
                         const std::string& subject,
                         const experiment::Fingerprint& fingerprint) {
    const std::string header = format + subject + " " + fingerprint.text();
    {
        std::ifstream before(path);
        std::string line;
        if (std::getline(before, line) && line.starts_with(format)) {
            const std::string why = line == header ? "" : difference(line, subject, fingerprint);
            while (std::getline(before, line)) {
                if (!why.empty()) {
                    forgotten_ = why;
                    break;
                }
                std::istringstream words(line);
                std::uint64_t hash = 0;
                shrink::Rate rate;
                std::string end;
                words >> std::hex >> hash >> std::dec >> rate.failed >> rate.runs >> end;
                if (end == "." && rate.runs > 0) {  // Else a line that was cut short.
                    known_[hash] = rate;
                }
            }
        }
    }
    file_.open(path, std::ios::trunc);
    file_ << header << '\n';
    for (const auto& [hash, rate] : known_) {
        file_ << fmt::format("{:016x} {} {} .\n", hash, rate.failed, rate.runs);
    }
    if (!file_.flush()) {
        throw Failure("cannot write " + path);
    }
}

shrink::Rate AttemptsLog::recall(const Plan& plan) const {
    const auto found = known_.find(hash_of(plan));
    return found == known_.end() ? shrink::Rate{} : found->second;
}

void AttemptsLog::learn(const Plan& plan, const shrink::Rate& rate) {
    const std::uint64_t hash = hash_of(plan);
    known_[hash] = rate;
    file_ << fmt::format("{:016x} {} {} .\n", hash, rate.failed, rate.runs);
    file_.flush();
}

}  // namespace squall::harness::campaign
