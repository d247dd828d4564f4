// Page faults take a fifth of the time of a short process that fills tens of megabytes.
#pragma once

namespace squall::harness::os {

/// Asks the kernel to back the next 60 MiB of the main thread's heap with transparent huge pages.
/// Only touched pages become resident. Without support for huge pages, nothing is lost. Call it
/// before any thread is started.
void prefer_huge_pages();

}  // namespace squall::harness::os
