// Puts a program that is built on this Raft under test: `squall run --bin ./service` speaks
// Maelstrom's protocol with it, lines of JSON on standard input and output
// (docs/reference/maelstrom.md). This class is the program's side of it: who it is, messages to and
// from the other nodes, and requests of clients with their answers. It knows nothing of Raft. One
// thread calls `next`; everything else may be called from any thread, and never waits for whoever
// reads the output.
//
//     MaelstromNode node;                        // waits until the program is told who it is
//     while (true) {
//         const MaelstromNode::Event event = node.next(until_my_next_timer);
//         ...
//     }
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "raft/types.hpp"

namespace squall::raft::api {

class MaelstromNode {
  public:
    struct Names {
        std::string self;
        NodeId id = no_node;
        /// From 1, this node included. A name has the same id in every node and every life.
        std::vector<NodeId> everybody;
        /// This node replaces a removed member: it must wait to be added, not found a cluster.
        bool joins{};
    };

    /// Waits for the first message, `init`, and answers it. Throws std::runtime_error, in words,
    /// when the input ends or begins with anything else, and std::invalid_argument for a negative
    /// descriptor. The descriptors stay the caller's, and open until the node is destroyed.
    explicit MaelstromNode(int input_descriptor = 0, int output_descriptor = 1);
    /// Gives whoever reads the output a second to take what still waits.
    ~MaelstromNode();
    MaelstromNode(const MaelstromNode&) = delete;
    MaelstromNode& operator=(const MaelstromNode&) = delete;

    [[nodiscard]] const Names& names() const;
    /// Throws std::out_of_range unless `id` is in `names().everybody`. Valid as long as the node.
    [[nodiscard]] const std::string& name_of(NodeId id) const;

    /// Any bytes, to another node. Like every network this one may lose them: false says that it
    /// did at once, since `to` is unknown, they are more than 4 MiB or too much waits to be
    /// written.
    bool send(NodeId to, std::string_view bytes);

    struct Message {
        NodeId from = no_node;
        std::string bytes;
    };

    enum class Kind : std::uint8_t { read, write, cas, leader };

    /// Keys and values are JSON texts, so that different values have different texts.
    struct Request {
        Kind kind = Kind::read;
        std::string key;
        std::string value;     ///< write, cas: the new one.
        std::string expected;  ///< cas: the value that the key must hold.
        bool create = false;   ///< cas: a key that does not exist is set, too.
        std::string client;    ///< Who asked, and the number of the question: for the answer.
        std::string message_id;
    };

    struct Nothing {};  ///< The patience is over, or a signal came.

    struct Ended {};  ///< The input has ended: the program should, too.

    using Event = std::variant<Nothing, Message, Request, Ended>;

    /// The next event; waits for it as long as `patience` at most, so that a program with a single
    /// thread can serve its timers. Lines that make no sense are answered or skipped here; a
    /// request that `Kind` cannot express, such as `txn` or `generate`, gets error 10 (not
    /// supported). Throws std::runtime_error if the input cannot be read, and std::logic_error
    /// while another thread is in `next`.
    [[nodiscard]] Event next(std::chrono::nanoseconds patience);

    /// Makes `next` serve messages of a `type` that this class does not know: `respond` maps the
    /// JSON object of the body to that of the response. Call it on the thread of `next`, which
    /// passes on the exceptions of `respond`, and throws std::invalid_argument for other text.
    void serve(std::string type, std::function<std::string(std::string_view body)> respond);

    // The responses throw std::invalid_argument for a request that did not come from `next`.

    /// To a read. `value` is JSON text, such as a request brought; throws std::invalid_argument
    /// when it is not.
    void answer_value(const Request& request, std::string_view value);
    /// To a write or a cas: it took effect.
    void answer_done(const Request& request);
    /// To the question who leads; no_node: this node does not know. Throws as `name_of` does.
    void answer_leader(const Request& request, NodeId leader, Term term);

    /// Maelstrom's numbers. All but the last are promises that the request had no effect and never
    /// will have one.
    enum class Error : std::uint8_t {
        unavailable = 11,  ///< Another node may do it: this one does not lead, for example.
        no_such_key = 20,  ///< To a read or a cas.
        other_value = 22,  ///< To a cas: the key does not hold what was expected.
        may_have_happened = 13
    };
    void answer_error(const Request& request, Error error, std::string_view text = {});

  private:
    class Impl;
    std::unique_ptr<Impl> impl_;
};

/// The directory for this node's durable data, which a killed node finds again: SQUALL_DATA_DIR.
/// Throws std::runtime_error when that is not set.
[[nodiscard]] std::string data_directory();

}  // namespace squall::raft::api
