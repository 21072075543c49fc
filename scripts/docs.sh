#!/usr/bin/env bash
# Builds the manual's site from the Markdown files of this clone. A broken link or anchor, or a page that the
# navigation lacks, fails the build. Needs Node.js 26 and npm; the pinned generator goes into the user's cache folder.
#
#   scripts/docs.sh [build]        write the site to bin/site
#   scripts/docs.sh check          only check the links and the navigation
#   scripts/docs.sh serve [PORT]   build, then serve on 127.0.0.1:PORT (8000); needs Python 3
#
# $ROLLCALL_SITE_BASE is the path under which a built site will be published (/).
# $ROLLCALL_SITE_REPOSITORY is the repository on GitHub to which links to source files go.
set -euo pipefail
fail() { echo "docs.sh: $*" >&2; exit 2; }
usage() { sed -n '2,10p' "$0" | cut -c3-; }

action=${1:-build} port=${2:-8000} programs=(git node npm)
case $action:$# in
  build:[01] | check:1) ;;
  serve:[12]) programs+=(python3); unset ROLLCALL_SITE_BASE ;;
  -h:1 | --help:1) usage; exit ;;
  *) usage >&2; exit 2 ;;
esac
[[ $port =~ ^[1-9][0-9]{0,4}$ && $port -le 65535 ]] || fail "the port must be a number from 1 to 65535, not $port"
for program in "${programs[@]}"; do
  command -v "$program" >/dev/null || fail "$program is not installed"
done
cd "$(dirname "$0")/.."

tools=${XDG_CACHE_HOME:-$HOME/.cache}/rollcall-site/$(git hash-object scripts/site/package-lock.json)
if [ ! -e "$tools/installed" ]; then
  mkdir -p "$tools"
  cp scripts/site/{package.json,package-lock.json,.npmrc} "$tools"
  (cd "$tools" && npm ci --loglevel error && touch installed)
fi

# Node.js looks for packages in the folders above a file, so the configuration and the pages are copied below the tools.
work=$(mktemp -d "$tools/build.XXXXXX")
trap 'rm -rf "$work"' EXIT
cp -R scripts/site "$work/.vitepress"
node "$work/.vitepress/check.js"
[ "$action" != check ] || exit 0

git ls-files -z --cached --others --exclude-standard -- '*.md' '*.png' '*.svg' | while IFS= read -r -d '' file; do
  [ ! -e "$file" ] || printf '%s\0' "$file"
done | tar -c --null -T - | tar -x -C "$work"
mv "$work/docs/zh" "$work/docs/chinese" # for one search index; see scripts/site/search.js
mkdir "$work/public"
cp internal/console/web/src/app/logo.svg "$work/public"
"$tools/node_modules/.bin/vitepress" build "$work"
mkdir -p bin
rm -rf bin/site
mv "$work/.vitepress/dist" bin/site
echo "The site is in bin/site."

if [ "$action" = serve ]; then
  rm -rf "$work"
  exec python3 -m http.server --bind 127.0.0.1 --directory bin/site "$port"
fi
