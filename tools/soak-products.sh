#!/bin/sh
# Tests the packaged products of examples/stores, whose README says how to install them. Each gets a positive control, some default runs, and a hunt.
#
# It fails if a control isn't caught, if a run or a hunt finds a violation, or if fewer than 95 % of them reach a verdict.
# Settings: PRODUCTS, RUNS for each, BUDGET of each hunt, STORE (for the runs and their output), and WHITEWATER, the program.
set -eu
cd "$(dirname "$0")/.."

store=${STORE:-runs/products}
results=$store/results.tsv
mkdir -p "$store"
: >"$results"

program=${WHITEWATER:-$store/whitewater}
[ -n "${WHITEWATER:-}" ] || go build -o "$program" ./cmd/whitewater

# record NAME ARGUMENT... runs Whitewater on the current product, and adds a line to the results.
record() {
	name=$1
	shift
	output=$store/$product-$name.txt
	begun=$(date +%s)
	code=0
	"$program" "$@" --target "examples/stores/$product/target.yaml" --store "$store" --quiet >"$output" 2>&1 </dev/null || code=$?
	case $code in
	129 | 130 | 143) exit "$code" ;; # interrupted
	esac
	printf '%s\t%s\t%s\t%s\t%s\n' "$product" "$name" "$code" $(($(date +%s) - begun)) "$(grep -m1 . "$output")" | tee -a "$results"
}

# stale_read_control LEVEL judges a weak level as if it were linearizable.
stale_read_control() {
	record control run calm --level "$1" --judge linearizable --rate 60/s --duration 32s \
		--fault pause:leader@2s+8s --fault pause:leader@12s+8s --fault pause:leader@22s+8s
}

for product in ${PRODUCTS:-consul vault nomad zookeeper}; do
	case $product in
	consul | nomad) stale_read_control stale ;;
	vault) stale_read_control active ;;
	zookeeper) record control run calm --node-arg force-sync=no --rate 50/s --duration 10s --fault power-loss:all@5s+1s ;;
	*)
		echo "PRODUCTS: unknown product \"$product\"; allowed: consul, vault, nomad, zookeeper" >&2
		exit 64
		;;
	esac
	for number in $(seq "${RUNS:-10}"); do
		record "run-$number" run
	done
	record hunt hunt --simulate=false --budget "${BUDGET:-15m}"
done

awk -F'\t' '
	$2 == "control" { controls++; if ($3 == 1) caught++; next }
	{ total++ }
	$3 == 0 { passed++ }
	$3 == 1 { violations++ }
	END {
		printf "%d of %d controls were caught; of %d runs and hunts, %d passed, and %d found violations\n", caught, controls, total, passed, violations
		exit (caught < controls || violations > 0 || passed < 0.95 * total)
	}' "$results"
