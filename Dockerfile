ARG DEBIAN=trixie

FROM debian:${DEBIAN}-slim AS toolchain
WORKDIR /src
COPY dev ./
COPY tools/packages.sh tools/
RUN ./dev setup build && rm -rf /var/lib/apt/lists/*

FROM toolchain AS build
COPY . .
RUN ./dev package && rm -rf build/release && cd build/packages && sha256sum *.deb >../package.sha256

# Only the Debian package: docker build --target package --output build/packages .
FROM scratch AS package
COPY --from=build /src/build/packages /

FROM debian:${DEBIAN}-slim
# Buildah and Podman would reuse the next layer for another package, because they do not look into its mount.
COPY --from=build /src/build/package.sha256 /usr/share/quorate/
# The package knows which libraries it needs.
RUN --mount=type=bind,from=build,source=/src/build/packages,target=/packages \
  useradd --uid 10001 --user-group --home-dir /data --no-create-home --shell /usr/sbin/nologin quorate \
  && install -d -o quorate -g quorate /data \
  && apt-get update \
  && apt-get install -y --no-install-recommends ca-certificates /packages/*.deb \
  && apt-get clean && rm -rf /var/lib/apt/lists/*
USER 10001
WORKDIR /data
VOLUME /data
EXPOSE 8080
ENV QUORATE_LISTEN=0.0.0.0:8080 QUORATE_DATA_DIR=/data
HEALTHCHECK --interval=10s --timeout=3s --start-period=30s CMD ["quorate", "health"]
ENTRYPOINT ["quorate"]
CMD ["serve"]
