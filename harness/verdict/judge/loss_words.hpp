// Describes the files and byte ranges that a disk fault damaged. Pure.
#pragma once

#include <string>

#include "harness/run/node_names.hpp"
#include "history/event.hpp"

namespace squall::harness {

/// "n2 wal/0.wal: bytes 4096-4607 lost". The ranges are inclusive.
[[nodiscard]] std::string loss_words(const history::FileLoss& loss, const NodeNames& names);

}  // namespace squall::harness
