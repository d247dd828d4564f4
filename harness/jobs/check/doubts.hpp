// The assumptions of a reader that qualify a verdict or withhold it.
#pragma once

#include "harness/jobs/check/check_file.hpp"

namespace squall::harness::check {

/// Adds the assumptions behind the verdict to its details, with the flags that override them.
void add_doubts(const history::formats::Imported& imported,
                const checker::Model& model,
                const CheckFileOptions& options,
                checker::Check& check);

/// Replaces a verdict that would rest on a guess of the reader.
void withhold_if_in_doubt(const CheckedFile& checked, checker::Check& check);

}  // namespace squall::harness::check
