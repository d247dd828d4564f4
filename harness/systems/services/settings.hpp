// Settings of a description: names of its own that its texts have in braces, with values that the
// user may change without touching the file.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "harness/support/toml/document.hpp"
#include "harness/systems/services/template.hpp"
#include "nemesis/fault.hpp"

namespace squall::harness::services {

/// Puts the values of all settings, and then `others`, into the texts of the document. Throws
/// UsageError.
void fill_settings(TomlNode& document, const std::string& name, const Names& others = {});

/// Returns the value of every setting.
[[nodiscard]] Names setting_values(const std::string& text, const std::string& name);

/// The text of a description in which settings have other values, each chosen as NAME=VALUE. Throws
/// UsageError when one is no setting of it.
[[nodiscard]] std::string with_settings(const std::string& text,
                                        const std::string& name,
                                        std::span<const std::string> chosen);

/// The choices that `with_settings` recorded in the text, each as NAME=VALUE.
[[nodiscard]] std::vector<std::string> chosen_settings(const std::string& text,
                                                       const std::string& name);

/// Returns NAME=VALUE for each setting that has a `sample` and no recorded choice.
[[nodiscard]] std::vector<std::string> draw_settings(const std::string& text,
                                                     const std::string& name,
                                                     std::uint64_t seed);

/// Returns the settings with the scope "start" and no recorded choice.
[[nodiscard]] std::vector<nemesis::ChangeableSetting> changeable_settings(const std::string& text,
                                                                          const std::string& name);

/// Those of `chosen_settings` that have a `sample`. The others may be secrets.
[[nodiscard]] std::vector<std::string> sampled_settings(const std::string& text,
                                                        const std::string& name);

}  // namespace squall::harness::services
