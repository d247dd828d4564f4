// The persistent state of Figure 2 with its journal, and the replicated key-value store.
// Neither does any I/O.
#pragma once

#include <map>
#include <set>

#include "tests/textbook/wire.hpp"

namespace textbook {

/// Each change adds the line `CHECKSUM [index,term,value]` to `unwritten`. Index 0 holds the vote.
class Journal {
  public:
    struct Entry {
        long term;
        std::string text;
    };

    long term = 0;
    std::string vote = "null";
    std::string unwritten;

    /// Replays a file, and returns the size of its intact prefix.
    std::size_t recover(Text file) {
        std::size_t size = 0;
        for (auto end = file.find('\n'); end != Text::npos; end = file.find('\n', size)) {
            const Text line = file.substr(size, end - size);
            const Text record = line.substr(line.find(' ') + 1);
            if (!line.starts_with(checksum(record))) {
                break;
            }
            const auto parts = elements(record);
            change(number(parts.at(0)), number(parts.at(1)), parts.at(2));
            size = end + 1;
        }
        return size;
    }

    [[nodiscard]] long last() const { return std::ssize(log_) - 1; }

    [[nodiscard]] const Entry& at(long index) const {
        return log_.at(static_cast<std::size_t>(index));
    }

    void set_term(long new_term, Text new_vote) { put(0, new_term, new_vote); }

    /// Replaces the entries from `index` on.
    void put(long index, long its_term, Text value) {
        std::string record = "[";
        record.append(std::to_string(index)).append(",").append(std::to_string(its_term));
        record.append(",").append(value).append("]");
        unwritten.append(checksum(record)).append(record).append("\n");
        change(index, its_term, value);
    }

  private:
    static std::string checksum(Text record) {
        return std::to_string(std::hash<Text>{}(record)) + ' ';
    }

    void change(long index, long its_term, Text value) {
        if (index == 0) {
            term = its_term;
            vote = value;
        } else {
            log_.resize(static_cast<std::size_t>(index));
            log_.push_back({its_term, std::string(value)});
        }
    }

    std::vector<Entry> log_{Entry{}};
};

class Store {
  public:
    explicit Store(bool deduplicates) : deduplicates_(deduplicates) {}

    /// Returns the members of the response, or nothing for a no-op or a repeated request. The
    /// network may duplicate a forwarded request.
    std::string execute(Text command) {
        const Text type = field(command, "type");
        const std::pair request{number(field(command, "client")), number(field(command, "msg_id"))};
        if (type.empty() || (deduplicates_ && !executed_.insert(request).second)) {
            return "";
        }
        std::string& value = values_[std::string(field(command, "key"))];
        if (type == R"("write")") {
            value = field(command, "value");
            return R"("type":"write_ok")";
        }
        if (value.empty()) {
            return R"("type":"error","code":20)";
        }
        if (type == R"("read")") {
            return R"("type":"read_ok","value":)" + value;
        }
        if (value != field(command, "from")) {
            return R"("type":"error","code":22)";
        }
        value = field(command, "to");
        return R"("type":"cas_ok")";
    }

  private:
    bool deduplicates_;
    std::map<std::string, std::string> values_;
    std::set<std::pair<long, long>> executed_;
};

}  // namespace textbook
