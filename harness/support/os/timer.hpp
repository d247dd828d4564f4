// Timers whose callback is dropped when the wait is cancelled. A callback that is already due still
// runs, as always in Asio.
#pragma once

#include <chrono>
#include <utility>

#include <boost/asio/steady_timer.hpp>

namespace squall::harness::os {

void on_expiry(boost::asio::steady_timer& timer, auto callback) {
    timer.async_wait([call = std::move(callback)](const boost::system::error_code& error) {
        if (!error) {
            call();
        }
    });
}

void call_after(boost::asio::steady_timer& timer, std::chrono::nanoseconds delay, auto callback) {
    timer.expires_after(delay);
    on_expiry(timer, std::move(callback));
}

void call_at(boost::asio::steady_timer& timer,
             std::chrono::steady_clock::time_point time,
             auto callback) {
    timer.expires_at(time);
    on_expiry(timer, std::move(callback));
}

}  // namespace squall::harness::os
