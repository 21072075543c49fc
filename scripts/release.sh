#!/usr/bin/env bash
# Builds the files of a release for Linux. It publishes nothing.
#
#   scripts/release.sh VERSION [ARCH...]     as 1.2.3 or 1.2.3-rc.1; amd64 and arm64 by default
#
# Writes to bin/release/VERSION, or to $ROLLCALL_RELEASE_DIR: an archive, a deb and an SBOM for each
# architecture, one image for all, and SHA256SUMS. Needs Go, GNU tar, jq and buildah. The same source, tools and
# $SOURCE_DATE_EPOCH (default: the time of the commit) give the same bytes.
set -euo pipefail
umask 022
die() { echo "release.sh: $*" >&2; exit 2; }
case ${1:--h} in -h | --help) sed -n '2,8p' "$0" | cut -c3-; exit $(($# ? 0 : 2)) ;; esac

version=${1#v}; shift
[[ $version =~ ^[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.]+)?$ ]] || die "version '$version': must be like 1.2.3"
[ $# -gt 0 ] || set -- amd64 arm64
for arch; do [[ $arch =~ ^(amd64|arm64)$ ]] || die "architecture '$arch': must be amd64 or arm64"; done
for tool in buildah jq; do command -v $tool >/dev/null || die "$tool is missing: apt-get install $tool"; done
dest=$(realpath -m "${ROLLCALL_RELEASE_DIR:-$(dirname "$0")/../bin/release/$version}")
[ ! -e "$dest" ] || die "$dest exists: remove it, or set ROLLCALL_RELEASE_DIR"

cd "$(dirname "$0")/.."
revision=$(git describe --always --dirty --abbrev=40 --exclude '*')
export LC_ALL=C ROLLCALL_VERSION=$version SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct)}
work=$(mktemp -d)
trap 'chmod -R u+w "$work"; rm -rf "$work"' EXIT
out=$work/out root=$work/context/bin/image
mkdir -p "$out" "$root/data" "$root/secret" "$(dirname "$dest")"

archive() { tar -c --sort=name --mtime="@$SOURCE_DATE_EPOCH" --owner=root:0 --group=root:0 --mode=u=rwX,go=rX "$@"; }
builder() { buildah --root "$work/storage" --runroot "$work/run" --storage-driver vfs "$@" >/dev/null; }

# add_image uses Docker's format, because OCI's has no health check.
add_image() { # architecture
  local dir=$work/image-$1 manifest digest
  builder build --quiet --format docker --isolation chroot --timestamp "$SOURCE_DATE_EPOCH" --tag "$1" \
    --platform "linux/$1" --build-arg "VERSION=$version" --build-arg "REVISION=$revision" \
    -f "$PWD/deploy/docker/Dockerfile.prebuilt" "$work/context"
  builder push --quiet --format v2s2 "localhost/$1" "dir:$dir"
  # In that format buildah records the random id and host name of its build container.
  manifest=$(<"$dir/manifest.json")
  digest=$(jq -r .config.digest <<<"$manifest")
  jq -c 'del(.container, .container_config, .config.Hostname)' "$dir/${digest#sha256:}" >"$work/config"
  digest=$(sha256sum <"$work/config" | cut -d' ' -f1)
  mv "$work/config" "$dir/$digest"
  jq -c --arg digest "sha256:$digest" --argjson size "$(wc -c <"$dir/$digest")" '.config += {$digest, $size}' \
    <<<"$manifest" >"$dir/manifest.json"
  builder manifest add rollcall "dir:$dir"
}

echo "building the packaging tools"
CGO_ENABLED=0 go build -C scripts/tools -trimpath -buildvcs=false -ldflags '-s -w' -o "$work/" tool

builder manifest create rollcall
for arch; do
  echo "building linux/$arch"
  name=$out/rollcall_${version}_linux_$arch
  GOOS=linux GOARCH=$arch scripts/build.sh "$root/rollcall"
  scripts/notices.sh "$root/rollcall" >"$root/THIRD_PARTY_NOTICES"
  archive README.md CHANGELOG.md deploy/systemd -C "$root" rollcall THIRD_PARTY_NOTICES | gzip -n >"$name.tar.gz"
  ARCH=$arch BINARY=$root/rollcall NOTICES=$root/THIRD_PARTY_NOTICES \
    "$work/nfpm" package -f deploy/package/nfpm.yaml -t "$name.deb" >/dev/null
  "$work/cyclonedx-gomod" bin -json -std -noserial -notimestamp -version "v$version" \
    -output "$name.cdx.json" "$root/rollcall"
  add_image "$arch"
done
builder manifest push --quiet --all --format v2s2 rollcall "dir:$work/image"
archive -C "$work" image | gzip -n >"$out/rollcall_${version}_image.tar.gz"

(cd "$out" && sha256sum rollcall_* | tee SHA256SUMS)
mv "$out" "$dest"
echo "made $dest"
