// A register that counts its writes, as in Jepsen's etcd test and MIT's labs. The state is
// [version, value], initially [0, nil]. A version of nil is not checked.
//   read:  the result is [version, value]; nil stands for [0, nil].
//   write: the argument is [version, value], with the version after the write. The result may
//          repeat the argument, and fill in that version.
//   cas:   the same with [version, [expected, new]].
//   put:   the argument is [expected version, value]. It applies exactly at that version.
#pragma once

#include "checker/model.hpp"

namespace squall::checker {

class VersionedRegisterModel final : public Model {
  public:
    [[nodiscard]] std::string_view name() const override { return "versioned-register"; }

    [[nodiscard]] State initial() const override { return State::List{0, State()}; }

    [[nodiscard]] std::optional<State> apply(const State& state,
                                             const history::Operation& operation) const override;
    [[nodiscard]] bool is_read(const history::Operation& operation) const override;
    [[nodiscard]] std::optional<std::string> reject(
        const history::Operation& operation) const override;
};

/// Returns whether the value is [version, anything], with a version that can still grow.
[[nodiscard]] bool is_versioned(const history::Value& value);

}  // namespace squall::checker
