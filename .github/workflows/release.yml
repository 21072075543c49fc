# Publishes the files and the image of a release when its tag is pushed; see docs/releasing.md.
name: Release

on:
  push:
    tags: ["v*"]

permissions: {}

defaults:
  run:
    shell: bash

env:
  TAG: ${{ github.ref_name }}

jobs:
  # In the container of ci.yml, which tests scripts/release.sh there. This job runs other people's Go code, so it may only read.
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read
    container:
      image: golang:1.27-bookworm
      options: --privileged --init # buildah mounts file systems
    env:
      DEBIAN_FRONTEND: noninteractive
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Let root use the runner's checkout
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Refuse a release without a licence or with another version
        run: |
          status=0
          if [ -z "$(find . -maxdepth 1 -type f -size +0 \( -iname 'licen[cs]e*' -o -iname 'copying*' \))" ]; then
            echo "::error::There is no licence file, so nobody may use a release. Commit one as LICENSE, and move the tag to that commit."
            status=1
          fi
          version=$(cat cmd/rollcall/VERSION)
          if [ "$TAG" != "v$version" ]; then
            echo "::error::The tag is $TAG, but cmd/rollcall/VERSION asks for v$version. Delete the tag, and push one that agrees."
            status=1
          fi
          exit "$status"
      # The container's Go and the list of setup-go can both be days behind a security fix, so ask the module proxy.
      - name: Select the newest patch release of Go
        run: |
          minimum=$(go list -m -f '{{.GoVersion}}')
          newest=$(go -C / list -m -f '{{.Version}}' "go@${minimum%.*}")
          GOTOOLCHAIN=go$newest go version
          echo "GOTOOLCHAIN=go$newest" >>"$GITHUB_ENV"
      - run: apt-get update && apt-get install -y --no-install-recommends buildah jq zip
      - run: test/vulncheck/run latest
      - run: ROLLCALL_RELEASE_DIR=bin/files scripts/release.sh
      - uses: actions/upload-artifact@v7
        with:
          name: files
          path: bin/files
          overwrite: true

  # The release stays a draft until the last command. So a second run finishes a draft, and changes nothing after that.
  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    concurrency: release # two versions must not race for "latest"
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: files
          path: files
      - name: Publish the files and the image
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          REGISTRY: ghcr.io
          REGISTRY_AUTH_FILE: ${{ runner.temp }}/registry.json
        run: |
          version=${TAG#v} image=$REGISTRY/${GH_REPO,,}
          (cd files && sha256sum --check --strict SHA256SUMS)
          tar -xf "files/rollcall_${version}_image.tar.gz"

          gh release list --limit 1000 --json tagName,isDraft,isPrerelease >releases.json
          draft=$(jq '.[] | select(.tagName == env.TAG) | .isDraft' releases.json)
          if [ "$draft" = false ]; then
            echo "$TAG is already published, and stays as it is. Its files are:"
            gh release download "$TAG" --pattern SHA256SUMS --output - # fails for a release that was made without files
            exit
          fi

          highest=$(jq -r 'env.TAG, (.[] | select(.isDraft or .isPrerelease | not) | .tagName)' releases.json | sort -V | tail -n 1)
          prerelease=false latest=false
          if [[ $version == *-* ]]; then
            prerelease=true
          elif [ "$TAG" = "$highest" ]; then
            latest=true
          fi

          if [ -z "$draft" ]; then
            gh release create "$TAG" --draft --verify-tag --title "rollcall $version" \
              --notes "See the [changelog]($GITHUB_SERVER_URL/$GH_REPO/blob/$TAG/CHANGELOG.md). The image is \`$image:$version\`."
          fi
          gh release upload "$TAG" --clobber files/*
          skopeo login --username "$GITHUB_ACTOR" --password-stdin "$REGISTRY" <<<"$GH_TOKEN"
          skopeo copy --all dir:image "docker://$image:$version"
          if "$latest"; then
            skopeo copy --all dir:image "docker://$image:latest"
          fi
          gh release edit "$TAG" --draft=false --prerelease="$prerelease" --latest="$latest"
