// Written by scripts/refresh-digests; see recorded_seeds.hpp.
