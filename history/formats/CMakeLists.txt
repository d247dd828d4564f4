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
          export.cpp
          format.cpp
          gzip.cpp
          hist_v1.cpp
          import.cpp
          jepsen_lines.cpp
          keys.cpp
          porcupine.cpp
          processes.cpp
          shapes.cpp
          transactions.cpp
  DEPS squall_history
  THIRD_PARTY fmt::fmt ZLIB::ZLIB)
