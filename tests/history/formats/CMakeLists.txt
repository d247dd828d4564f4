squall_test(
  checker_unit_tests
  SOURCES as_saved_test.cpp
          edn_test.cpp
          export_test.cpp
          formats_test.cpp
          gzip_test.cpp
          jepsen_test.cpp
          porcupine_test.cpp
          sniff_test.cpp
  DEPS squall_history_formats
       ZLIB::ZLIB)
