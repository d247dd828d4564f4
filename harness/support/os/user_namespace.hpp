// How whoever is not root gets networks of his own: in a user namespace, where his programs go on
// under his own name.
#pragma once

#include <functional>
#include <string>

namespace squall::harness::os {

/// What keeps this process from making network namespaces, with a remedy; empty: nothing. Tries it
/// in a process of its own, where `trial` builds a network or throws the obstacle.
[[nodiscard]] std::string obstacle_to_networks(const std::function<void()>& trial);

/// From here on this process may make network namespaces, if there is no obstacle, and reaches
/// nothing but those. Does nothing for those who may already. Call it while there is one thread
/// only. Throws Failure.
void gain_network_rights();

/// The part of that which needs a single thread. The process keeps its network, and a later thread
/// can call gain_network_rights for itself alone. Throws Failure.
void enter_user_namespace();

}  // namespace squall::harness::os
