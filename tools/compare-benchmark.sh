#!/usr/bin/env bash
# Measures Whitewater's load generator side by side with other benchmark tools: the same load on the same server, in turns, so that
# whatever else the machine does falls on both. Prints a table in Markdown for each tool. See docs/MEASUREMENTS.md.
#
# PEERS ("etcd wrk vegeta redis-benchmark") chooses the tools, and ROUNDS (5) the number of turns of each. The server and the generator
# get one core each if there is taskset, unless PIN is "no". WHITEWATER names a program that is already built, and CHECKS is passed to
# its --checks. The files in tools/compare describe each load, and its own settings.
set -euo pipefail

peers=${PEERS:-etcd wrk vegeta redis-benchmark} rounds=${ROUNDS:-5} valsize=256
root=$(cd "$(dirname "$0")/.." && pwd)
for part in measure etcd http redis; do
	# shellcheck source=/dev/null
	. "$root/tools/compare/$part.sh"
done

for peer in $peers; do
	case $peer in
	etcd | vegeta) need "$peer" curl curl ;;
	wrk) need wrk curl curl && need wrk wrk wrk ;;
	redis-benchmark) need "$peer" redis-server redis-server && need "$peer" redis-benchmark redis-tools ;;
	*) fail "unknown peer $peer; allowed in PEERS: etcd, wrk, vegeta, redis-benchmark" ;;
	esac
done

temp=$(mktemp -d)
trap 'stop_server; rm -rf "$temp"' EXIT
whitewater=${WHITEWATER:-$temp/whitewater}
[ -n "${WHITEWATER:-}" ] || (cd "$root" && go build -o "$whitewater" ./cmd/whitewater)
choose_cores

echo "$rounds rounds, values of $valsize bytes; $placement."
echo "A ratio above 1 is in Whitewater's favor: min / **median** / max of the rounds. CPU time and memory are those of the whole process."
echo "\"After the load\" is Whitewater's time from the end of the load until it exits with a verdict, as a share of the load's duration."
for peer in $peers; do
	"compare_${peer//-/_}"
done
