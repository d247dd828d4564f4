// Damages synced data in the plain files of a data directory.
#pragma once

#include <cstdint>
#include <string>

#include "harness/drivers/process/volume/file_io.hpp"

namespace squall::harness::process::volume {

enum class Damage : std::uint8_t { bit_flip, truncation };

/// Flips one bit, or cuts a file off, at a position that `bits` selects among all bytes in use.
/// Zeros at the end of a file are not in use. Returns false if there is no such byte.
/// With `any_file`, it first selects among the files, so that small ones are as likely as large
/// ones.
bool corrupt(const std::string& directory,
             Damage damage,
             std::uint64_t bits,
             LossReport& report,
             bool any_file = false);

}  // namespace squall::harness::process::volume
