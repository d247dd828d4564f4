// The [[matrix]] tables of a suite file, with the [profile.NAME] and [configuration.NAME] that they
// name.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/jobs/suite/suite_file.hpp"
#include "harness/support/toml/fields.hpp"

namespace squall::harness::suite {

/// Reads the keys that the option table has for this kind of table, except for the lists of nodes,
/// workloads and faults, which are axes of a matrix.
[[nodiscard]] request::Request read_options(TomlFields& fields,
                                            std::string_view table,
                                            const Context& context);

class MatrixReader {
  public:
    /// All of them live longer.
    MatrixReader(TomlFields& root, const std::vector<Program>& programs, const Context& context);

    /// Throws UsageError.
    [[nodiscard]] std::vector<Matrix> read();

  private:
    void read_profiles();
    void read_configurations();
    [[nodiscard]] Matrix read_matrix(TomlFields& fields);
    void read_systems(TomlFields& fields, Matrix& matrix) const;

    void read_dimensions(TomlFields& fields, Matrix& matrix);
    void read_swarm(TomlFields& fields, Matrix& matrix);
    void require_faults(const std::string& place, const std::string& text) const;

    TomlFields& root_;
    const std::vector<Program>& programs_;
    const Context& context_;
    std::map<std::string, Profile> profiles_;
    std::map<std::string, Configuration> configurations_;
};

}  // namespace squall::harness::suite
