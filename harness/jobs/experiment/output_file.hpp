// What the user names as output: written beside the file and renamed once it is whole. So nothing
// that was there is lost to an error, also if it is what is being read.
#pragma once

#include <fstream>
#include <ostream>
#include <string>

#include "harness/support/os/descriptor.hpp"

namespace squall::harness::experiment {

class OutputFile {
  public:
    /// Devices and pipes are written to directly. Throws UsageError when there can be no such file.
    explicit OutputFile(const std::string& path);

    /// Without `commit` nothing has changed.
    ~OutputFile();
    OutputFile(const OutputFile&) = delete;
    OutputFile& operator=(const OutputFile&) = delete;

    [[nodiscard]] std::ostream& stream() { return file_; }

    /// Returns the file that holds the output until `commit`; it is empty for a device or pipe.
    /// Only this process can use the path.
    [[nodiscard]] std::string temporary() const;

    /// Puts the file in its place. Throws Failure when not all of it could be written.
    void commit();

  private:
    std::string path_;    ///< Where links lead, if it is one.
    std::string beside_;  ///< Empty: there is nothing to rename.
    /// Holds the output if the file system supports unnamed files, which even SIGKILL removes.
    os::Descriptor unnamed_;
    std::ofstream file_;
};

/// Throws UsageError when `output`, given by `flag`, is the file that is read.
void refuse_to_replace(const std::string& input, const char* flag, const std::string& output);

}  // namespace squall::harness::experiment
