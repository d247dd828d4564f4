#include "harness/campaign/side_by_side.hpp"

#include <algorithm>
#include <future>
#include <vector>

namespace squall::harness::campaign {

void side_by_side(unsigned workers, const std::function<void()>& work) {
    std::vector<std::future<void>> running;
    for (unsigned i = 0; i < std::max(1U, workers); ++i) {
        running.push_back(std::async(std::launch::async, work));
    }
    for (const std::future<void>& worker : running) {
        worker.wait();
    }
    for (std::future<void>& worker : running) {
        worker.get();
    }
}

}  // namespace squall::harness::campaign
