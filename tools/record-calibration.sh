#!/usr/bin/env bash
# Records benchmarks of etcd, Consul, and Redis for the tests in harness/calibration, whose testdata/README.md has the method.
#
#     tools/record-calibration.sh DIRECTORY MINUTES
#
# It needs whitewater, consul, and redis-server in PATH. It ends after the time is up, or once DIRECTORY/stop exists.
set -euo pipefail

[ $# = 2 ] || { echo "usage: $0 DIRECTORY MINUTES" >&2; exit 64; }
examples=$(cd "$(dirname "$0")/../examples/stores" && pwd)
mkdir -p "$1"
directory=$(cd "$1" && pwd) deadline=$((SECONDS + 60 * $2))

# A script that wastes CPU time before each write stands for a regression in the server's code.
{
	cat "$examples/redis/single.yaml"
	echo "write: EVAL \"for i = 1, 60000 do end return redis.call('SET', KEYS[1], ARGV[1])\" 1 {key} {value}"
} >"$directory/slower-redis.yaml"

# record STORE VARIANT runs one benchmark. Its verdict doesn't matter: every run is kept.
record() {
	local flags
	case $1/$2 in
	etcd/slower) flags=(--rate 500/s --node-arg backend-batch-limit=2) ;;
	etcd/*) flags=(--rate 500/s) ;;
	consul/slower) flags=(--rate 0 --clients 8 --target "$examples/consul/target.yaml" --nodes 2) ;;
	consul/*) flags=(--rate 0 --clients 8 --target "$examples/consul/target.yaml" --nodes 1) ;;
	redis/slower) flags=(--rate 500/s --target "$directory/slower-redis.yaml") ;;
	redis/*) flags=(--rate 500/s --target "$examples/redis/single.yaml") ;;
	esac
	mkdir -p "$directory/$1/$2"
	(cd "$directory/$1/$2" && whitewater bench bench-puts --duration 10s --warmup 1s --quiet "${flags[@]}" >>log 2>&1) || true
}

# A block has six rounds, like the shortest comparison. The variants take turns, and no variant always comes first.
variants=(base unchanged slower)
while true; do
	for store in etcd consul redis; do
		[ $SECONDS -lt $deadline ] && [ ! -e "$directory/stop" ] || exit 0
		for round in 0 1 2 3 4 5; do
			for turn in 0 1 2; do
				record "$store" "${variants[(round + turn) % 3]}"
			done
		done
	done
done
