squall_library(
  squall_history_formats
  SOURCES beginning.cpp
          caveats.cpp
          drains.cpp
          edn.cpp
          edn_history.cpp
          edn_scanner.cpp
          edn_transactions.cpp
          etcd_operations.cpp
          etcd_reader.cpp
          export.cpp
          format.cpp
          go_structs.cpp
          gzip.cpp
          hist_v1.cpp
          import.cpp
          jepsen_lines.cpp
          keys.cpp
          other_files.cpp
          porcupine.cpp
          processes.cpp
          shapes.cpp
          transactions.cpp
          unused_input.cpp
  DEPS squall_history
  THIRD_PARTY fmt::fmt nlohmann_json::nlohmann_json ZLIB::ZLIB)
