#!/usr/bin/env bash
# Prints the licences and notices of everything that is compiled into the program, for the platform that GOOS and GOARCH name:
#   tools/notices.sh >THIRD-PARTY-NOTICES.txt
# It fails if a module has no licence file.
set -euo pipefail
cd "$(dirname "$0")/.."
export LC_ALL=C

# licences lists the licence files in a folder.
licences() {
	find "$1" -maxdepth 1 -type f \( -iname 'licen[cs]e*' -o -iname 'copying*' -o -iname 'notice*' -o -iname 'patents*' \) ! -name '*.go' | sort
}

show() {
	printf '\n%s\n%s\n%s\n\n' "$rule" "$1" "$rule"
	cat "$2"
}

rule=$(printf '=%.0s' {1..100})
echo "Whitewater contains the following software of others, under these terms."

root=$(go env GOROOT)
[ -f "$root/LICENSE" ] || root=$(dirname "$root") # as Homebrew installs Go
[ -f "$root/LICENSE" ] || { echo "notices.sh: Go's LICENSE is not in $(go env GOROOT)" >&2; exit 1; }
licences "$root" | while read -r file; do show "$(go env GOVERSION): ${file##*/}" "$file"; done

for file in $(find internal/reporting -name '*.LICENSE' | sort); do show "${file##*/}" "$file"; done

packages=$(go list -deps -f '{{with .Module}}{{if not .Main}}{{.Path}} {{.Version}}|{{.Dir}}|{{$.Dir}}{{end}}{{end}}' ./cmd/whitewater)
# Parts of a module may have licences of their own, so every folder from a package up to its module counts.
while IFS='|' read -r module top folder; do
	while [ "$folder" != "$top" ]; do
		echo "$module|$top|$folder"
		folder=${folder%/*}
	done
	echo "$module|$top|$top"
done <<<"$packages" | sort -u | while IFS='|' read -r module top folder; do
	files=$(licences "$folder")
	if [ -z "$files" ]; then
		[ "$folder" != "$top" ] || { echo "notices.sh: $module has no licence file" >&2; exit 1; }
		continue
	fi
	while read -r file; do show "$module: ${file#"$top"/}" "$file"; done <<<"$files"
done
