// Carries out the decisions of harness/run/mistakes.hpp on real processes: keeps the directories of
// replaced nodes, runs stray machines, takes backups, and damages and restores files.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "harness/run/mistakes.hpp"
#include "harness/run/run.hpp"
#include "harness/support/os/child.hpp"

namespace squall::harness::process {

class CarelessMachines {
  public:
    /// Returns the command of a stray machine whose data and trace go under `directory`.
    using CommandOf =
        std::function<os::Command(NodeId, const Stray&, const std::string& directory)>;

    /// `io` and `mistakes` must outlive it.
    CarelessMachines(boost::asio::io_context& io, Mistakes& mistakes, CommandOf command_of)
        : io_(io), mistakes_(mistakes), command_of_(std::move(command_of)) {}

    /// Ends the stray machines and deletes their data. Their logs and traces stay.
    ~CarelessMachines();
    CarelessMachines(const CarelessMachines&) = delete;
    CarelessMachines& operator=(const CarelessMachines&) = delete;

    /// As Wiring::tamper. `directory` is the node's.
    void tamper(NodeId node,
                const std::string& directory,
                bool emptied,
                const std::function<void()>& detach);

    /// Carries out a step of the backup, before `tamper`.
    void back_up(const std::filesystem::path& directory, Backup::Step step);

    /// Returns whether `tamper` has left a damaged file for the node's next start.
    [[nodiscard]] bool is_damaged(NodeId node) const {
        return nodes_.contains(node) && !nodes_.at(node).damaged.empty();
    }

    /// As Wiring::excuse_refusal.
    [[nodiscard]] bool excuse_refusal(NodeId node, int code);
    /// Takes the status of a node, or of the stray machine beside it.
    void see_node(const Observed& observed);
    void see_stray(const Observed& observed);

  private:
    struct Node {
        std::filesystem::path directory;
        std::optional<Stray> started;
        std::unique_ptr<os::Child> stray;
        std::string damaged;  ///< A file of which there is an undamaged copy.
        bool refused = false;
    };

    void stop_unwanted(NodeId node);
    [[nodiscard]] std::filesystem::path stray_data(const Node& node, std::uint32_t directory);

    boost::asio::io_context& io_;
    Mistakes& mistakes_;
    CommandOf command_of_;
    std::map<NodeId, Node> nodes_;
    std::set<std::filesystem::path> temporary_;
};

}  // namespace squall::harness::process
