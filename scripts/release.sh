#!/usr/bin/env bash
# Builds the files of a release. It publishes nothing.
#
#   scripts/release.sh [VERSION] [TARGET...]     as 1.2.3 or 1.2.3-rc.1; by default that in cmd/rollcall/VERSION
#
# The targets are amd64 and arm64 for Linux, darwin/arm64, darwin/amd64 and windows/amd64, which needs zip; all by default.
# Writes to bin/release/VERSION, or to $ROLLCALL_RELEASE_DIR: an archive and an SBOM for each target, for Linux
# also debs and one image, and SHA256SUMS. Needs Go, GNU tar, jq and buildah. The same source, tools and
# $SOURCE_DATE_EPOCH (default: the time of the commit) give the same bytes.
set -euo pipefail
umask 022
die() { echo "release.sh: $*" >&2; exit 2; }
case ${1:-} in
  -h | --help) sed -n '2,9p' "$0" | cut -c3-; exit ;;
  '' | amd64 | arm64 | */*) version=$(cat "$(dirname "$0")/../cmd/rollcall/VERSION") ;;
  *) version=${1#v}; shift ;;
esac
[[ $version =~ ^[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.]+)?$ ]] || die "version '$version': must be like 1.2.3"
targets=(amd64 arm64 darwin/arm64 darwin/amd64 windows/amd64)
[ $# -gt 0 ] || set -- "${targets[@]}"
for target; do [[ $target != *' '* && " ${targets[*]} " == *" $target "* ]] || die "target '$target': must be one of ${targets[*]}"; done
tools=(buildah jq)
[[ $* != *windows* ]] || tools+=(zip)
for tool in "${tools[@]}"; do command -v "$tool" >/dev/null || die "$tool is missing: apt-get install $tool"; done
dest=$(realpath -m "${ROLLCALL_RELEASE_DIR:-$(dirname "$0")/../bin/release/$version}")
[ ! -e "$dest" ] || die "$dest exists: remove it, or set ROLLCALL_RELEASE_DIR"

cd "$(dirname "$0")/.."
revision=$(git describe --always --dirty --abbrev=40 --exclude '*')
export LC_ALL=C ROLLCALL_VERSION=$version SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct)}
work=$(mktemp -d)
trap 'chmod -R u+w "$work"; rm -rf "$work"' EXIT
out=$work/out root=$work/context/bin/image
mkdir -p "$out" "$root/data" "$root/secret" "$work/doc" "$(dirname "$dest")"

# The archives, the debs and the image carry the licence files. The release workflow looks for the same ones.
mapfile -t licences < <(find . -maxdepth 1 -type f -size +0 \( -iname 'licen[cs]e*' -o -iname 'copying*' \) -printf '%P\n' | sort)
for licence in "${licences[@]}"; do install -m 644 "$licence" "$root"; done
notices=("${licences[@]}" THIRD_PARTY_NOTICES)

archive() { tar -c --sort=name --mtime="@$SOURCE_DATE_EPOCH" --owner=root:0 --group=root:0 --mode=u=rwX,go=rX "$@"; }
builder() { buildah --root "$work/storage" --runroot "$work/run" --storage-driver vfs "$@" >/dev/null; }

# zip_for_windows passes the files through tar, which fixes their times and modes.
zip_for_windows() { # file
  mkdir -p "$work/zip"
  archive README.md CHANGELOG.md docs/development.md docs/guide/develop.md -C "$root" rollcall "${notices[@]}" | tar -x -C "$work/zip"
  (cd "$work/zip" && mv rollcall rollcall.exe && find . -type f | sort | TZ=UTC zip -qX "$1" -@)
}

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
CGO_ENABLED=0 go build -C scripts/tools -trimpath -buildvcs=false -gcflags 'github.com/...=-l -dwarf=false' -ldflags '-s -w' -o "$work/" tool

builder manifest create rollcall
has_image=false
for target; do
  [[ $target == */* ]] || target=linux/$target
  echo "building $target"
  os=${target%/*} arch=${target#*/}
  name=$out/rollcall_${version}_${os}_$arch
  GOOS=$os GOARCH=$arch scripts/build.sh "$root/rollcall"
  scripts/notices.sh "$root/rollcall" >"$root/THIRD_PARTY_NOTICES"
  "$work/cyclonedx-gomod" bin -json -std -noserial -notimestamp -version "v$version" \
    -output "$name.cdx.json" "$root/rollcall"
  case $os in
    linux)
      archive README.md CHANGELOG.md deploy/systemd -C "$root" rollcall "${notices[@]}" | gzip -n >"$name.tar.gz"
      (cd "$root" && cp "${notices[@]}" "$work/doc")
      ARCH=$arch BINARY=$root/rollcall NOTICES=$work/doc \
        "$work/nfpm" package -f deploy/package/nfpm.yaml -t "$name.deb" >/dev/null
      add_image "$arch"
      has_image=true
      ;;
    windows) zip_for_windows "$name.zip" ;;
    darwin) archive README.md CHANGELOG.md docs/development.md docs/guide/develop.md -C "$root" rollcall "${notices[@]}" | gzip -n >"$name.tar.gz" ;;
  esac
done
if $has_image; then
  builder manifest push --quiet --all --format v2s2 rollcall "dir:$work/image"
  archive -C "$work" image | gzip -n >"$out/rollcall_${version}_image.tar.gz"
fi

(cd "$out" && sha256sum rollcall_* | tee SHA256SUMS)
mv "$out" "$dest"
echo "made $dest"
scripts/gopatch.sh
