// What shrinking came to, on the terminal.
#pragma once

#include "harness/search/shrink/session.hpp"
#include "harness/verdict/judge/results.hpp"

namespace squall::harness::campaign {

/// `told`: the run that was shrunk, with `shrunk_to`, `reproduction` and its directory.
void print_shrunk(const Results& told, const shrink::Shrunk& shrunk, double seconds);

}  // namespace squall::harness::campaign
