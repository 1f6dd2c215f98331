#!/bin/sh
# Runs every workload with every kind of fault on the newest release of each etcd branch, one cell after the other.
#
#   HOURS=3 tools/soak.sh      go on where the last call ended, for at most three hours (default: until all cells have run)
#
# Results are in docs/maintainers/soak.tsv, one line per cell: release, scenario, fault, seed, exit code, seconds, and reason. To run a cell
# again, delete its line. At the end, it prints a table of the results. Settings: STORE (for the runs), CELLS (the results),
# RELEASES, DURATION of each load, and WHITEWATER, the program.
set -eu
cd "$(dirname "$0")/.."

store=${STORE:-runs/soak}
duration=${DURATION:-20s}
end=$(($(date +%s) + $(awk "BEGIN { printf \"%d\", ${HOURS:-8760} * 3600 }")))
mkdir -p "$store"
cells=${CELLS:-docs/maintainers/soak.tsv}
touch "$cells"

program=${WHITEWATER:-$store/whitewater}
[ -n "${WHITEWATER:-}" ] || go build -o "$program" ./cmd/whitewater

# The newest release of each branch that can be built here.
releases=${RELEASES:-}
if [ -z "$releases" ]; then
	available=$("$program" etcd list --available | awk '{ print $1 }')
	for branch in 3.4 3.5 3.6 3.7; do
		for release in $(echo "$available" | grep "^$branch\.[0-9]*\$" | sort -t. -k3nr); do
			if "$program" etcd build "$release"; then
				releases="$releases $release"
				break
			fi
		done
	done
fi

faults=$("$program" list faults | awk '$1 !~ /grade$/ { print $1 }') # without upgrades
scenarios=$("$program" list scenarios | awk '$1 ~ /-chaos$/ { print $1 }')

# The cells in an order that looks random but is always the same, so that a part of them covers a bit of everything.
for release in $releases; do
	for scenario in $scenarios lock-etcd-set; do
		for fault in $faults; do
			cell="$release $scenario $fault"
			echo "$(echo "$cell" | cksum | cut -d' ' -f1) $cell"
		done
	done
done | sort -n | while read -r number release scenario fault; do
	if grep -q "^$release	$scenario	$fault	" "$cells"; then
		continue
	fi
	begun=$(date +%s)
	[ "$begun" -lt "$end" ] || break
	seed=$((number % 100000 + 1))
	code=0
	"$program" run "$scenario" --etcd "$release" --nemesis "$fault" --duration "$duration" --seed "$seed" \
		--store "$store" --json "$store/last.json" --quiet >"$store/last.txt" 2>&1 </dev/null || code=$?
	case $code in
	129 | 130 | 143) exit "$code" ;; # interrupted: the cell runs again next time
	esac
	reason=$(sed -n 's/^  "reason": "\(.*\)",$/\1/p' "$store/last.json" 2>/dev/null | head -1)
	printf '%s\t%s\t%s\t%s\t%s\t%s\t%s\n' "$release" "$scenario" "$fault" "$seed" "$code" $(($(date +%s) - begun)) \
		"${reason:-$(tail -1 "$store/last.txt")}" | tee -a "$cells"
	rm -f "$store/last.json"
done

awk -F'\t' '
	{ runs[$1]++; seconds[$1] += $6 }
	$5 == 0 { passed[$1]++ }
	$5 == 1 { failed[$1]++ }
	END {
		print "| etcd | cells | hours | passed | violations | without a verdict |"
		print "|---|--:|--:|--:|--:|--:|"
		for (release in runs)
			printf "| %s | %d | %.1f | %d | %d | %d |\n", release, runs[release], seconds[release] / 3600, passed[release],
				failed[release], runs[release] - passed[release] - failed[release] | "sort"
	}' "$cells"
