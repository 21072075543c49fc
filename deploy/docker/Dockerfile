# The image: one static binary, nothing else, run by a user without rights.
#
#   docker build --pull -f deploy/docker/Dockerfile --build-arg VERSION=1.2.3 -t rollcall .
#
# builds it from source in BUILDER; --pull takes the newest patch release of Go. Where that
# cannot be pulled, scripts/image.sh takes Dockerfile.prebuilt, which needs no other image.
ARG BUILDER=golang:1.27

FROM ${BUILDER} AS build
# A named volume takes the owner of the folder that it is mounted on, so the image has
# these two folders, owned by the user that the binary runs as.
WORKDIR /root-of-image/data
WORKDIR /root-of-image/secret
WORKDIR /src
ARG VERSION=
# No step here needs a shell, and the version reaches the linker by GOFLAGS.
ENV CGO_ENABLED=0 GOFLAGS="-trimpath '-ldflags=-s -w -X=main.version=${VERSION}'"
COPY . .
# The tags are those of scripts/goflags.sh.
RUN ["go", "build", "-tags=nomsgpack,grpcnotrace,validator_novalidatefn", \
     "-o", "/root-of-image/rollcall", "./cmd/rollcall"]

FROM scratch
COPY --from=build --chown=65532:65532 /root-of-image/ /
ARG VERSION=
ARG REVISION=
LABEL org.opencontainers.image.title="rollcall" \
      org.opencontainers.image.description="A service registry and configuration service for Nacos clients" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}"
USER 65532:65532
ENV ROLLCALL_DATA_DIR=/data
VOLUME /data
EXPOSE 8848 9848 7848
HEALTHCHECK --interval=5s --timeout=4s --start-period=60s CMD ["/rollcall", "health"]
ENTRYPOINT ["/rollcall"]
CMD ["serve"]
