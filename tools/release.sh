#!/usr/bin/env bash
# Builds the archives of a release, with their checksums, into a folder:
#   tools/release.sh dist
# Each has the program, the README, the docs, and the licences of the software that is built in.
# The same commit and Go version give the same archives.
set -euo pipefail
cd "$(dirname "$0")/.."
out=${1:?usage: tools/release.sh FOLDER [OS/ARCH ...]}
shift
platforms=("$@")
((${#platforms[@]})) || platforms=(linux/amd64 linux/arm64 darwin/amd64 darwin/arm64)

version=$(sed -n 's/^const release = "\(.*\)"$/\1/p' cmd/whitewater/version.go)
[ -n "$version" ] || { echo "release.sh: no version in cmd/whitewater/version.go" >&2; exit 1; }
time=$(git log -1 --format=%ct)
mkdir -p "$out"
out=$(cd "$out" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

for platform in "${platforms[@]}"; do
	name=whitewater-$version-${platform%/*}-${platform#*/}
	echo "$name"
	mkdir -p "$work/$name"
	export CGO_ENABLED=0 GOOS=${platform%/*} GOARCH=${platform#*/}
	go build -trimpath -ldflags=-s -o "$work/$name/whitewater" ./cmd/whitewater
	tools/notices.sh >"$work/$name/THIRD-PARTY-NOTICES.txt"
	cp -r README.md CHANGELOG.md CONTRIBUTING.md docs "$work/$name"
	tar --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$time" -C "$work" -c "$name" | gzip -n -9 >"$out/$name.tar.gz"
done
cd "$out"
sha256sum whitewater-"$version"-*.tar.gz >SHA256SUMS
cat SHA256SUMS
