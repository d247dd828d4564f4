# An image with the .deb: podman build -t squall . && podman run --rm -v "$PWD:/work" squall run
FROM docker.io/library/debian:12 AS build
WORKDIR /squall
COPY . .
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates dpkg-dev file \
 && SQUALL_BUILD=release scripts/squall --version && cmake --build build/release --target installation \
 && cpack --config build/release/CPackConfig.cmake -B /package

FROM docker.io/library/debian:12-slim
COPY --from=build /package/*.deb /package/
RUN apt-get update && apt-get install -y --no-install-recommends /package/*.deb && rm -rf /var/lib/apt/lists/*
WORKDIR /work
ENTRYPOINT ["squall"]
