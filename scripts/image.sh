#!/usr/bin/env bash
# Makes the container image rollcall:latest, also named rollcall:VERSION as in the chart; or $ROLLCALL_IMAGE.
#
#   scripts/image.sh            from source inside the builder image, if that is here or can
#                               be pulled; else from a binary built on this machine
#   scripts/image.sh source     only the first; $ROLLCALL_BUILDER names the builder image
#   scripts/image.sh prebuilt   only the second: needs Go here, pulls nothing
set -euo pipefail
cd "$(dirname "$0")/.."
image=${ROLLCALL_IMAGE:-rollcall:latest}
builder=${ROLLCALL_BUILDER:-golang:1.27}
version=${ROLLCALL_VERSION:-$(cat cmd/rollcall/VERSION)}
labels=(--build-arg "VERSION=$version" --build-arg "REVISION=$(git rev-parse HEAD 2>/dev/null || true)")

# find_builder fails if there is no builder image. It pulls the default one even if it is here, because its tag
# moves with each patch release of Go. One that $ROLLCALL_BUILDER names may exist only on this machine.
find_builder() {
  if ! docker image inspect "$builder" >/dev/null 2>&1; then
    docker pull "$builder"
  elif [ -z "${ROLLCALL_BUILDER:-}" ]; then
    docker pull "$builder" || echo "warning: $builder cannot be pulled; the copy on this machine may lack security fixes of Go" >&2
  fi
}

source_image() {
  docker build -f deploy/docker/Dockerfile --build-arg "BUILDER=$builder" "${labels[@]}" -t "$image" .
}

prebuilt_image() {
  rm -rf bin/image
  mkdir -p bin/image/data bin/image/secret
  echo "building the binary with $(go env GOVERSION)"
  scripts/gopatch.sh
  GOOS=linux ROLLCALL_VERSION=$version scripts/build.sh bin/image/rollcall
  docker build -f deploy/docker/Dockerfile.prebuilt "${labels[@]}" -t "$image" .
}

case "${1:-auto}" in
  source)
    find_builder
    source_image ;;
  prebuilt) prebuilt_image ;;
  auto)
    if find_builder; then
      source_image
    else
      echo "$builder cannot be pulled: building the binary on this machine instead"
      prebuilt_image
    fi ;;
  *) sed -n '2,7p' "$0" | cut -c3-; exit 2 ;;
esac
[ -n "${ROLLCALL_IMAGE:-}${ROLLCALL_VERSION:-}" ] || docker tag "$image" "rollcall:$version"
echo "made $image, version $version; next: docker-compose up -d --no-build"
