// Work of one kind by several threads, which take what is next from a counter of their own.
#pragma once

#include <functional>

namespace squall::harness::campaign {

/// Calls `work` in so many threads at once and returns when all have ended. Throws what the first
/// of them threw that did.
void side_by_side(unsigned workers, const std::function<void()>& work);

}  // namespace squall::harness::campaign
