# The image of compose.yaml. Its build context is the root of the repository.
FROM docker.io/library/debian:12 AS build
RUN apt-get update && apt-get install -y --no-install-recommends g++ cmake ninja-build pkgconf \
    libboost-dev libfmt-dev nlohmann-json3-dev libcli11-dev libssl-dev libleveldb-dev
WORKDIR /squall
COPY . .
RUN cmake -B /build -G Ninja -D CMAKE_BUILD_TYPE=Release -D SQUALL_HARNESS=OFF -D SQUALL_ZOO=OFF \
 && cmake --build /build --target installation && cmake --install /build
RUN c++ -std=c++20 -O2 /usr/local/share/squall/examples/text_store_leveldb.cpp -o /build/text_store_leveldb \
    $(pkg-config --cflags --libs squall-raft) -lleveldb

FROM docker.io/library/debian:12-slim
RUN apt-get update && apt-get install -y --no-install-recommends libfmt9 libleveldb1d libssl3 \
 && rm -rf /var/lib/apt/lists/* && install -d -o nobody /data
COPY --from=build /build/text_store_leveldb /usr/local/bin/
USER nobody
ENTRYPOINT ["text_store_leveldb"]
