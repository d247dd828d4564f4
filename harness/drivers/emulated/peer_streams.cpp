#include "harness/drivers/emulated/peer_streams.hpp"

#include <utility>

#include <fmt/format.h>

#include "harness/drivers/process/service/hook_command.hpp"
#include "harness/systems/dialect/body.hpp"
#include "history/assert.hpp"

namespace squall::harness::emulated {

using process::Frame;

PeerStreams::PeerStreams(Helper::Context& context, const services::Description& service)
    : session_(context.session) {
    if (const auto command = process::decoder_command(service)) {
        decoder_ = std::make_shared<Helper>(context, Launch{*command});
    }
}

std::vector<Frame> PeerStreams::decode(const process::StreamPlace& place, std::string_view bytes) {
    decoder_->finish(decoder_request(place, bytes), services::usual_hook_timeout, true);
    const std::string response = std::exchange(decoder_->output, {});
    return session_.failed
               ? std::vector<Frame>()
               : process::frames_from_decoder(response, decoder_->wait_status, bytes.size());
}

std::vector<PeerStreams::Piece> PeerStreams::split(NodeId from, lockstep::PeerMessage&& message) {
    const std::string& connection = message.connection;
    const NodeId to = message.to;
    if (message.type == "connect") {
        const auto port = static_cast<std::uint16_t>(
            dialect::integer_of(dialect::value_at(message.line, "body.port")).value_or(0));
        streams_[{connection, from}] = {{++numbered_, from, to, port, true}};
        streams_[{connection, to}] = {{++numbered_, to, from, port, false}};
    } else if (lockstep::is_control(message)) {
        streams_.erase({connection, from});
    }
    const auto found = streams_.find({connection, from});
    if (lockstep::is_control(message) || found == streams_.end() ||
        (!decoder_ && found->second.framer.opaque())) {
        return {{std::move(message)}};
    }
    const std::string bytes = ClientLinks::bytes_of(message.line);
    std::vector<Frame> frames =
        decoder_ ? decode(found->second.place, bytes) : found->second.framer.feed(bytes);
    saw_opaque_ = saw_opaque_ || found->second.framer.opaque();
    if (frames.empty() || frames.back().end < bytes.size()) {
        frames.push_back({bytes.size(), {}});
    }
    std::vector<Piece> pieces;
    std::size_t begin = 0;
    for (const auto& [end, body] : frames) {
        SQUALL_ASSERT(begin < end);
        Piece piece{{to,
                     body.empty() ? "data" : process::type_of_body(body),
                     ClientLinks::data(fmt::format("n{}", from),
                                       fmt::format("n{}", to),
                                       connection,
                                       std::string_view(bytes).substr(begin, end - begin)),
                     connection},
                    body.empty()
                        ? ""
                        : fmt::format(R"({{"src":"n{}","dest":"n{}","body":{}}})", from, to, body)};
        piece.message.type = lockstep::is_control(piece.message) ? "message" : piece.message.type;
        pieces.push_back(std::move(piece));
        begin = end;
    }
    return pieces;
}

}  // namespace squall::harness::emulated
